# SPDX-License-Identifier: Apache-2.0
"""Identity providers that send what real ones send, by the shapes in Tests/Vectors/providers."""

import time
from pathlib import Path
from typing import Any
from urllib.parse import parse_qs, urlsplit

from harness.portal.directory import Directory, id_of
from harness.portal.provider import SignInProvider, numbers
from harness.provider_vectors import filled


class ImitatedProvider(SignInProvider):
    """Knows the vector's people and groups by their keys there, such as "ann" and "developers"."""

    def __init__(self, folder: Path, vector: dict[str, Any], client: str, secret: str) -> None:
        super().__init__(folder)
        self.vector, self.client, self.secret = vector, client, secret
        self.people = {person["email"]: name for name, person in vector["people"].items()}
        self.memberships: dict[str, list[str]] = {name: [] for name in vector["people"]}
        self.has_too_many_groups = False

    @property
    def discovery(self) -> dict[str, Any]:
        return filled(self.vector["discovery"], origin=self.url)

    @property
    def key_set(self) -> dict[str, Any]:
        return {"keys": filled(self.vector["keys"], n=super().key_set["keys"][0]["n"], issuer=self.discovery["issuer"])}

    def confirm(self, url, user_info=None, **claims):
        scopes = parse_qs(urlsplit(url).query)["scope"][0].split()
        assert set(scopes) <= set(self.discovery["scopes_supported"])
        return super().confirm(url, user_info, scopes=scopes, **claims)

    def signed(self, claims: dict[str, Any]) -> dict[str, str]:
        person, shape, access_token = self.people[claims["email"]], self.vector["id_token"], f"opaque-{next(numbers)}"
        identity, info = (self.fill(part, person, nonce=claims["nonce"]) for part in (shape["claims"], self.vector["userinfo"]))
        is_empty = not self.memberships[person] and self.vector.get("omits_empty_groups")
        if is_empty or self.has_too_many_groups or self.vector.get("scope_of_groups", "openid") not in claims["scopes"]:
            for part in (identity, info):
                part.pop("groups", None)
        if self.has_too_many_groups:
            identity |= self.fill(self.vector["too_many_groups"], person)
        self.user_info[f"Bearer {access_token}"] = info
        return {"id_token": self.keys.sign(shape["header"], identity), "access_token": access_token}

    def access_token(self, person: str) -> str:
        """One for the portal's API."""
        shape = self.vector["access_token"]
        return self.keys.sign(shape["header"], self.fill(shape["claims"], person))

    def disable(self, person: str) -> None:
        """Refuses the person's refresh tokens from now on."""
        self.refresh_tokens = {token: claims for token, claims in self.refresh_tokens.items() if self.people[claims["email"]] != person}

    def fill(self, shape: Any, person: str, **values: Any) -> Any:
        now, groups = int(time.time()), [self.vector["groups"][group]["claim"] for group in self.memberships[person]]
        return filled(
            shape, origin=self.url, issuer=self.discovery["issuer"], client=self.client, now=now, later=now + 3600, groups=groups,
            **self.vector["people"][person], **values)


class ImitatedDirectory(Directory):
    """The SCIM client of a vector."""

    def __init__(self, folder: Path, vector: dict[str, Any]) -> None:
        super().__init__(folder)
        self.vector = vector
        # The portal's ids of people and groups.
        self.ids: dict[str, str] = {}

    def report(self, requests: list[dict[str, Any]], person: str | None = None, group: str | None = None) -> None:
        """Sends the requests of one event, each of which has to succeed."""
        for shape in requests:
            values = self.vector["people"].get(person, {}) | self.vector["groups"].get(group, {})
            request = filled(shape, **values, user=self.ids.get(person), group=self.ids.get(group))
            method, path = request["method"], request["path"]
            if method == "POST":
                self.ids[person or group] = id_of(self.create(path, request["body"]))
                continue
            if method == "PATCH":
                answer = self.try_patch(path, *request["operations"])
            else:
                answer = self.call(method, path, self.get(path) | request["changes"] if "changes" in request else request.get("body"))
            assert answer.ok, f"{request}: {answer.text}"
            if "finds" in request:
                assert answer.json()["totalResults"] == request["finds"], request
