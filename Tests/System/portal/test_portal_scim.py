# SPDX-License-Identifier: Apache-2.0
"""A directory provisions accounts and groups by SCIM. The forms of Entra ID and Okta follow their documentation."""

from collections.abc import Iterator
from contextlib import closing
from typing import Any

import httpx2
import pytest
import requests
from scim2_client.engines.httpx2 import SyncSCIMClient
from scim2_tester import Status, check_server

from harness.portal.api import Account, Pages, Portal
from harness.portal.directory import GROUP, USER, Directory, id_of, members
from harness.portal.provider import SignInProvider
from harness.portal.tenant_clients import Team
from harness.portal.visitor import Visitor
from harness.waiting import PATIENCE, until

ENTERPRISE = "urn:ietf:params:scim:schemas:extension:enterprise:2.0:User"


@pytest.fixture(scope="module")
def provider(tmp_path_factory: pytest.TempPathFactory) -> Iterator[SignInProvider]:
    provider = SignInProvider(tmp_path_factory.mktemp("provider"))
    yield provider
    provider.server.shutdown()


@pytest.fixture(scope="module")
def directory(tmp_path_factory: pytest.TempPathFactory) -> Directory:
    return Directory(tmp_path_factory.mktemp("directory"))


@pytest.fixture(scope="module", autouse=True)
def portal(provider: SignInProvider, directory: Directory) -> Iterator[Portal]:
    settings: dict[str, Any] = directory.settings | provider.settings | {
        "myelin.audit.enable": "true", "myelin.portal.scim.claim": "oid", "myelin.portal.registration": "true"}
    with closing(Portal(**settings)) as portal:
        directory.address = portal.address
        yield portal


def me_at_provider(portal: Portal, provider: SignInProvider, **claims: Any) -> Any:
    """What the portal knows of somebody who signs in with these claims; the status if it refuses."""
    browser = requests.Session()
    url = browser.get(f"{portal.address}/sign-in/provider", allow_redirects=False).headers["location"]
    answer = browser.get(provider.confirm(url, **claims), allow_redirects=False)
    return browser.get(f"{portal.address}/api/v1/me").json() if answer.status_code == 303 else answer.status_code


def holders(team: Team, group: str) -> list[str]:
    """The accounts that have their role in the team through the group."""
    roster = team.get(f"tenants/{team.name}/members")["items"]
    return [email for one in roster if one["email"] == f"group:{group}" for email in one.get("accounts", [])]


def admit(team: Team, group: str) -> None:
    assert team.account.call("PUT", f"tenants/{team.name}/members/group:{group}", {"role": "developer"}).ok


@pytest.mark.long
def test_the_conformance_checks_pass(directory: Directory) -> None:
    headers = {"authorization": f"Bearer {directory.token}"}
    with httpx2.Client(base_url=f"{directory.address}/scim/v2", headers=headers, trust_env=False, timeout=PATIENCE) as http:
        results = check_server(SyncSCIMClient(http), seed=1)
    others = [(one.status, one.title, one.reason) for one in results if one.status != Status.SUCCESS]
    # A search by POST is optional.
    assert [one for one in others if one[0] != Status.SKIPPED or "/.search" not in str(one[2])] == []
    assert len(results) - len(others) >= 99


def test_entra_id_provisions_a_person_and_a_group(portal: Portal, directory: Directory, provider: SignInProvider) -> None:
    team, claims = Team(portal, "entra"), {"sub": "pairwise", "oid": "7f3a", "email": "e.n@example.com", "email_verified": None}
    admit(team, "engineers")
    assert directory.get("Users", filter='userName eq "eva@tenant.example"')["totalResults"] == 0
    eva = directory.create("Users", {
        "schemas": [USER, ENTERPRISE], "externalId": "7f3a", "userName": "Eva@tenant.example", "active": True, "roles": [],
        "emails": [{"primary": True, "type": "work", "value": "eva@example.com"}], "meta": {"resourceType": "User"},
        "name": {"givenName": "Eva", "familyName": "Berg"}, "title": "Engineer", ENTERPRISE: {"department": "Payments"}})
    group = directory.create("Groups", {
        "schemas": [GROUP, "http://schemas.microsoft.com/2006/11/ResourceManagement/ADSCIM/2.0/Group"],
        "externalId": "8aa1", "displayName": "Engineers", "meta": {"resourceType": "Group"}})
    listed = [{"$ref": None, "value": id_of(eva)}]
    directory.patch(group, {"op": "Add", "path": "members", "value": listed})
    (found,) = directory.get("Groups", filter='displayName eq "Engineers"', excludedAttributes="members")["Resources"]
    assert found["id"] == id_of(group) and "members" not in found
    assert holders(team, "engineers") == ["eva@example.com"]

    directory.patch(
        eva, {"op": "Replace", "path": 'emails[type eq "work"].value', "value": "e.n@example.com"},
        {"op": "Replace", "path": "name.familyName", "value": "Nord"}, {"op": "Add", "path": f"{ENTERPRISE}:manager", "value": "1"})
    assert directory.get("Users", filter='emails[type eq "work"].value eq "e.n@example.com"')["totalResults"] == 1
    assert me_at_provider(portal, provider, **claims | {"oid": "another"}) == 403
    me = me_at_provider(portal, provider, **claims, groups=[])
    assert (me["email"], me["name"], len(me["tenants"])) == ("eva@example.com", "Eva Nord", 1)

    directory.patch(group, {"op": "Remove", "path": "members", "value": listed})
    assert me_at_provider(portal, provider, **claims, groups=["engineers"])["tenants"] == []
    directory.patch(eva, {"op": "Replace", "path": "active", "value": "False"})
    assert directory.get(eva)["active"] is False and me_at_provider(portal, provider, **claims) == 403
    for _ in range(2):
        directory.patch(eva, {"op": "Replace", "path": "active", "value": "True"})
        assert me_at_provider(portal, provider, **claims)["email"] == "eva@example.com"
    assert [directory.call("DELETE", eva).status_code for _ in range(2)] == [204, 404]
    assert me_at_provider(portal, provider, **claims) == 403
    directory.user("eva@example.com", externalId="9c1d")
    assert me_at_provider(portal, provider, sub="namesake", oid="9c1d", email="eva@example.com")["email"] == "eva@example.com"


def test_okta_provisions_people_and_a_group(portal: Portal, directory: Directory) -> None:
    team = Team(portal, "okta")
    ola, otto = (
        directory.user(
            f"{name}@example.com", externalId=f"00u{name}", displayName=name, locale="en-US", groups=[], password="1mz050nq",
            active=True, emails=[{"primary": True, "value": f"{name}@example.com", "type": "work"}])
        for name in ("ola", "otto"))
    assert directory.call("POST", "Users", {"userName": "OLA@example.com"}).json()["scimType"] == "uniqueness"
    everybody = directory.get("Users", startIndex=1, count=100)
    second = directory.get("Users", startIndex=2, count=1)
    assert (second["Resources"], second["totalResults"]) == (everybody["Resources"][1:2], everybody["totalResults"])

    group = directory.group("Analysts", ola)
    admit(team, "analysts")
    until(lambda: holders(team, "analysts") == ["ola@example.com"])
    directory.patch(group, {"op": "replace", "value": {"id": id_of(group), "displayName": "Data"}})
    directory.patch(
        group, {"op": "remove", "path": f'members[value eq "{id_of(ola)}"]'},
        {"op": "add", "path": "members", "value": members(otto)})
    assert holders(team, "analysts") == ["otto@example.com"]
    assert directory.call("PUT", group, {"schemas": [GROUP], "displayName": "Data", "members": members(ola)}).ok
    assert holders(team, "analysts") == ["ola@example.com"]
    with closing(Visitor()) as visitor:
        visitor.sign_in(portal.administrator)
        visitor.visit("directory")
        assert "group:analysts" in visitor.text() and team.account.email in visitor.text()
        visitor.examine("directory")
    assert directory.call("DELETE", group).status_code == 204
    assert [one["email"] for one in team.get(f"tenants/{team.name}/members")["items"]] == [team.account.email]

    assert directory.call("PUT", ola, directory.get(ola) | {"active": False}).json()["active"] is False
    refusal = portal.administrator.call("PATCH", "accounts/ola@example.com", {"isDisabled": False})
    assert refusal.status_code == 409 and "the directory has deactivated" in refusal.text
    assert portal.administrator.call("DELETE", "accounts/otto@example.com").status_code == 409
    assert "managed by the directory" in Pages(portal.address, portal.administrator).text("/accounts/otto%40example.com")
    entries = [str(one) for one in portal.audit("--portal", "--user", "scim")]
    for words in (["SCIM remove members", "otto@example.com"], ["PUT /scim/v2/Users", "ola@example.com", "active=false"]):
        assert any(all(word in entry for word in words) for entry in entries), words


def test_the_token_opens_only_scim_and_can_be_rotated(portal: Portal, directory: Directory) -> None:
    assert Account(portal.address).with_token(directory.token).get("me").status_code == 401
    assert portal.administrator.session.get(f"{portal.address}/scim/v2/Users").status_code == 401
    old, directory.token = directory.token, "n" * 32
    for content, expected in (("short\n", [503, 503]), (f"\ufeff{old}\r\n {directory.token} \r\n", [200, 200]), ("n" * 32, [401, 200])):
        directory.file.write_text(content)
        assert [directory.call("GET", "Users", token=token).status_code for token in (old, directory.token)] == expected


def test_a_refused_request_still_takes_access_away(portal: Portal, directory: Directory) -> None:
    ron, roy = directory.user("ron@example.com"), directory.user("roy@example.com")
    group = directory.group("Leaving", ron, roy)
    directory.group("Taken")
    for path, body in ((ron, {"userName": "roy@example.com", "active": False}), (group, {"displayName": "Taken", "members": members(ron)})):
        answer = directory.call("PUT", path, body)
        assert answer.status_code == 409 and "nevertheless" in answer.json()["detail"]
    assert portal.administrator.get("accounts/ron@example.com").json()["account"]["isDisabled"]
    assert [member["value"] for member in directory.get(group)["members"]] == [id_of(ron)]
    until(lambda: any("SCIM deactivate user" in str(one) and "ron@" in str(one) for one in portal.audit("--portal", "--user", "scim")))
    assert directory.try_patch(roy, {"op": "replace", "path": "active", "value": "off"}).status_code == 400
    notices = portal.administrator.get("notices").json()["items"]
    assert any(one["type"] == "directory.refused" and "roy@example.com" in one["text"] for one in notices)


def test_an_oversized_request_of_the_directory_raises_a_notice(portal: Portal, directory: Directory) -> None:
    stranger, own = directory.user("rex@example.com"), directory.user("ria@example.com")
    for path, token in ((stranger, "x" * 32), (own, directory.token)):
        assert directory.call("PUT", path, {"active": False, "photo": "p" * (1 << 20)}, token=token).status_code == 413

    def refused() -> str:
        return " ".join(one["text"] for one in portal.administrator.get("notices").json()["items"] if one["type"] == "directory.refused")

    until(lambda: "ria@example.com" in refused(), "the notice")
    assert "too large" in refused() and "rex@" not in refused()


def test_a_refusal_names_its_cause_and_changes_nothing(directory: Directory) -> None:
    user = directory.user("rita@example.com")
    rename = {"op": "replace", "path": "displayName", "value": "R"}
    for answer, status, cause in [
        (directory.try_patch(user, rename, {"op": "replace", "path": "active", "value": "no"}), 400, "true or false"),
        (directory.call("GET", "Users", filter='userName sw "r"'), 400, "'eq'"),
        (directory.call("POST", "Users", {"userName": "rita"}), 400, "email address"),
        (directory.call("POST", "Users", {"userName": "r" * (1 << 20)}), 413, ""), (directory.call("POST", "Bulk", {}), 501, "Bulk"),
    ]:
        assert answer.headers["content-type"] == "application/scim+json"
        assert answer.json()["status"] == str(answer.status_code) == str(status) and cause in answer.json()["detail"]
    assert "displayName" not in directory.get(user)
