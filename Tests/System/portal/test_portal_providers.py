# SPDX-License-Identifier: Apache-2.0
"""The manual's recipes work with what the providers send. All settings come from the manual, and all data is made up."""

import re
from collections.abc import Iterator
from contextlib import ExitStack, closing
from pathlib import Path
from typing import Any
from urllib.parse import quote, urlsplit

import pytest
import yaml

from harness import manual
from harness.marks import long
from harness.portal.api import Account, Portal
from harness.portal.imitations import ImitatedDirectory, ImitatedProvider
from harness.portal.provider import make_renewal_due
from harness.provider_vectors import load
from harness.waiting import until

RECIPES = {"entra-id": "Microsoft Entra ID", "okta": "Okta", "keycloak": "Keycloak", "authentik": "authentik", "google": "Google Workspace"}
ANN, DEVELOPER = "ann@example.org", [{"tenant": "shop", "role": "developer"}]


def settings(page: str, heading: str) -> dict[str, Any]:
    (block,) = manual.blocks(page, heading, "yaml")
    return yaml.load(block, yaml.BaseLoader)


class Company:
    """Has followed a recipe. Only the addresses of the provider and the portal, and the provider's certificate, differ."""

    def __init__(self, name: str, folder: Path, stack: ExitStack) -> None:
        self.vector, self.folder, recipe = load(name), folder, settings("sso-providers.md", RECIPES[name])
        client = recipe["myelin.portal.oidc.client.id"], recipe["myelin.portal.oidc.client.secret"]
        self.provider = stack.enter_context(closing(ImitatedProvider(folder, self.vector, *client)))
        self.portal = stack.enter_context(closing(Portal(has_administrator=False, **recipe | {
            "myelin.portal.oidc.issuer": self.provider.url + urlsplit(recipe["myelin.portal.oidc.issuer"]).path,
            "myelin.portal.oidc.truststore.location": self.provider.certificate})))

    def sign_in(self, person: str, *groups: str) -> Account:
        """The browser of somebody who is in these groups at the provider."""
        self.provider.memberships[person] = list(groups)
        caller = Account(self.portal.address)
        caller.session = self.provider.sign_in(self.portal.address, self.vector["people"][person]["email"])
        return caller

    def found_team(self, *groups: str) -> Account:
        """The platform's administrator makes a personal token, and with it the team."""
        boss = self.sign_in("boss", *groups)
        assert me(boss)["isPlatformAdmin"]
        boss = boss.with_token(personal_token(boss))
        assert boss.post("tenants", {"name": "shop"}).ok
        return boss

    def turn_on_scim(self) -> ImitatedDirectory:
        directory = ImitatedDirectory(self.folder, self.vector)
        recipe = settings("sso.md", "Provision accounts with SCIM")
        recipe["myelin.portal.scim.token.file"] = self.folder / Path(recipe["myelin.portal.scim.token.file"]).name
        self.portal.node.settings |= recipe
        self.portal.node.restart()
        directory.address = self.portal.address
        return directory


@pytest.fixture
def company(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[Company]:
    with ExitStack() as stack:
        yield Company(request.param, tmp_path, stack)


def me(caller: Account) -> dict[str, Any]:
    answer = caller.get("me")
    assert answer.ok, answer.text
    return answer.json()


def personal_token(caller: Account) -> str:
    page = f"{caller.address}/account"
    csrf = re.search(r'name="csrf" value="(\w+)"', caller.session.get(page).text)[1]
    return re.search(r"myelin_\w{12}_\w{32}", caller.session.post(f"{page}/tokens", data={"label": "tool", "csrf": csrf}).text)[0]


def set_role(boss: Account, method: str, member: str) -> None:
    answer = boss.call(method, f"tenants/shop/members/{quote(member, safe='')}", {"role": "developer"} if method == "PUT" else None)
    assert answer.ok, answer.text


@pytest.mark.parametrize("company", ["entra-id", *long("okta", "keycloak", "authentik")], indirect=True)
def test_a_person_signs_in_gets_a_role_by_a_group_loses_it_and_leaves(company: Company) -> None:
    provider, vector, node = company.provider, company.vector, company.portal.node
    boss = company.found_team("admins")
    set_role(boss, "PUT", f"group:{vector['groups']['developers']['claim']}")
    newcomer = me(company.sign_in("ann"))
    assert (newcomer["email"], newcomer["isPlatformAdmin"], newcomer["tenants"]) == (ANN, False, [])
    assert "unknownGroupsCause" not in boss.get(f"accounts/{ANN}").text

    ann = company.sign_in("ann", "developers")
    assert me(ann)["tenants"] == me(ann.with_token(provider.access_token("ann")))["tenants"] == DEVELOPER
    provider.memberships["ann"] = []
    make_renewal_due(node, ANN)
    until(lambda: me(ann)["tenants"] == [])

    ann = company.sign_in("ann", "developers")
    if "too_many_groups" in vector:
        provider.has_too_many_groups = True
        assert me(company.sign_in("ann", "developers"))["tenants"] == DEVELOPER
        assert "200 groups" in boss.get(f"accounts/{ANN}").text
    if "scim" in vector:
        leave_by_scim(company, boss)
    else:
        # Also without a role that a group gives.
        ann = company.sign_in("ann")
        provider.disable("ann")
        make_renewal_due(node, ANN)
        until(lambda: ann.get("me").status_code == 401)


def leave_by_scim(company: Company, boss: Account) -> None:
    """The roles that were given by the names in tokens have to outlast the start of SCIM."""
    directory, events = company.turn_on_scim(), company.vector["scim"]
    directory.report(events["connect"])
    for person, group in (("boss", "admins"), ("ann", "developers")):
        directory.report(events["create user"], person)
        directory.report(events["create group"], group=group)
        directory.report(next(iter(events["dialects"].values()))["add member"], person, group)
    assert me(boss)["isPlatformAdmin"] and me(company.sign_in("boss", "admins"))["isPlatformAdmin"]

    for dialect in events["dialects"].values():
        directory.report(dialect["add member"], "ann", "developers")
        ann = company.sign_in("ann", "developers")
        agent = ann.with_token(company.provider.access_token("ann"))
        assert me(ann)["tenants"] == me(agent)["tenants"] == DEVELOPER
        directory.report(dialect["remove member"], "ann", "developers")
        assert me(ann)["tenants"] == me(agent)["tenants"] == []
        directory.report(dialect["deactivate"], "ann")
        assert ann.get("me").status_code == agent.get("me").status_code == 401
        directory.report(dialect["activate"], "ann")
    if "delete user" in events:
        ann = company.sign_in("ann")
        directory.report(events["delete user"], "ann")
        assert ann.get("me").status_code == 401


@pytest.mark.parametrize("company", ["google"], indirect=True)
def test_without_groups_a_person_gets_a_role_by_address_loses_it_and_leaves(company: Company) -> None:
    boss, ann = company.found_team(), company.sign_in("ann")
    assert not me(ann)["isPlatformAdmin"] and "unknownGroupsCause" not in boss.get(f"accounts/{ANN}").text
    set_role(boss, "PUT", ANN)
    assert me(ann)["tenants"] == DEVELOPER
    set_role(boss, "DELETE", ANN)
    assert me(ann)["tenants"] == []
    assert boss.call("PATCH", f"accounts/{ANN}", {"isDisabled": True}).ok
    assert ann.get("me").status_code == 401
