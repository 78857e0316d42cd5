# SPDX-License-Identifier: Apache-2.0
"""Accounts, teams and applications in a browser: joining, leaving, a forgotten password, tokens and cost centres."""

import json
import re
from urllib.parse import quote

import pytest

from harness.portal.api import PASSWORD, Account, Portal
from harness.portal.browser import Browser
from harness.portal.command_line import tool_json
from harness.portal.receivers import MailServer
from harness.portal.tenant_clients import Team, answered, values
from harness.waiting import until

NEW_PASSWORD = "staple of the day"


@pytest.fixture(scope="module")
def mail():
    with MailServer() as server:
        yield server


@pytest.fixture(scope="module")
def portal(mail):
    portal = Portal(**{"myelin.usage.interval.ms": 200, "group.initial.rebalance.delay.ms": 0}, **mail.settings)
    yield portal
    portal.close()


@pytest.fixture(scope="module")
def browser():
    browser = Browser()
    browser.show(1280)
    yield browser
    browser.close()


def visit(browser, portal, account, page):
    """Opens a page as somebody else; as nobody if `account` is None."""
    browser.call("Network.clearBrowserCookies")
    browser.open(page if "://" in page else f"{portal.address}/{page}")
    if account:
        browser.fill("#email", account.email)
        browser.fill("#password", PASSWORD)
        browser.press("Enter", loads=True)


def look(browser, name):
    browser.check()
    browser.screenshots(name)


def act(browser, action, button, fields=None):
    browser.click(f"={action}", loads=False)
    for field, text in (fields or {}).items():
        browser.fill(f"details[open] [name={field}]", text)
    browser.click(f"={button}")


def choose(browser, field, value):
    browser.run(f"document.querySelector({json.dumps(field)}).value = {json.dumps(value)}")


def logs_in(portal, email, password):
    return Account(portal.address).post("tokens", {"email": email, "password": password}).status_code == 201


def link_in(letter):
    return re.search(r"http\S+", letter.text)[0]


def roles(team):
    return {one["email"]: one["role"] for one in team.get(f"tenants/{team.name}/members")["items"]}


@pytest.mark.long
def test_manage_users_and_reset_a_password(portal, browser):
    leaver, heir = Account(portal.address, "m.rossi@example.com", "Märta Rossi"), portal.account()
    answered(leaver.post("tenants", {"name": "claims"}), 201)
    answered(leaver.post("tenants/claims/applications", {"name": "intake"}), 201)
    leaver.read_only()

    visit(browser, portal, portal.administrator, "accounts")
    look(browser, "accounts")
    browser.fill("#filter-search", "marta")
    browser.press("Enter", loads=True)
    assert heir.email not in browser.text()
    browser.click("=Märta Rossi")
    for text in ("nobody administers the team claims", "claims.intake", "read-only"):
        assert text in browser.text()
    look(browser, "person")
    shown = tool_json(portal, portal.administrator, "portal", "account", leaver.email)
    assert (shown["lastAdministratorOf"], [key["application"] for key in shown["keys"]]) == (["claims"], ["claims.intake"])

    act(browser, "Reset password", "Create link")
    link = browser.text(".warning code")
    look(browser, "password-link")
    visit(browser, portal, None, link)
    browser.fill("#newPassword", NEW_PASSWORD)
    browser.click("=Set password")
    assert logs_in(portal, leaver.email, NEW_PASSWORD) and not logs_in(portal, leaver.email, PASSWORD)

    person = f"accounts/{quote(leaver.email)}"
    visit(browser, portal, portal.administrator, person)
    act(browser, "Disable the account", "Disable account")
    assert leaver.get("me").status_code == 401
    browser.open(f"{portal.address}/teams/claims")
    assert f"{leaver.email} disabled" in browser.text(".members")
    browser.open(f"{portal.address}/{person}")
    act(browser, "Delete the account", "Delete account", {"confirm": leaver.email})
    assert "last administrator of 'claims'" in browser.text()
    browser.open(f"{portal.address}/{person}")
    act(browser, "Name a successor", "Name the successor", {"email": heir.email})
    assert "nobody administers" not in browser.text()
    act(browser, "Delete the account", "Delete account", {"confirm": leaver.email})
    assert portal.administrator.get(person).status_code == 404
    assert answered(heir.get("me"))["tenants"] == [{"tenant": "claims", "role": "admin"}]

    # The administrator is in no team, and sees them all.
    for page, name in (("teams", "claims"), ("applications", "claims.intake")):
        browser.open(f"{portal.address}/{page}?search=claim")
        assert name in browser.text(".listing")
        browser.open(f"{portal.address}/{page}")
        look(browser, page)


def test_a_forgotten_password_is_mailed_and_tells_strangers_nothing(portal, browser, mail):
    account, nobody, answers = portal.account(is_verified=False), Account(portal.address), []
    for email in ("nobody@example.com", account.email):
        visit(browser, portal, None, "sign-in")
        browser.click("=Forgot your password?")
        browser.fill("#email", email.upper())
        browser.click("=Send reset link")
        answers.append(browser.text().replace(email.upper(), ""))
    assert answers[0] == answers[1] and "on its way" in answers[0]
    mail.wait_for(account.email, "password")
    assert nobody.post("forgotten-passwords", {"email": account.email}, headers={"host": "example.org"}).status_code == 204
    until(lambda: len(mail.to(account.email)) == 2)
    link = link_in(mail.wait_for(account.email))
    assert link.startswith(f"{portal.address}/password?code=") and not mail.to("nobody@example.com")
    for email in ("nobody@example.com", account.email):
        assert [nobody.post("forgotten-passwords", {"email": email}).status_code for _ in range(3)][-1] == 429
    until(lambda: len(mail.to(account.email)) == 3)

    browser.open(link_in(mail.wait_for(account.email)))
    browser.fill("#newPassword", NEW_PASSWORD)
    browser.click("=Set password")
    assert answered(portal.administrator.get(f"accounts/{account.email}"))["account"]["isProved"]
    assert logs_in(portal, account.email, NEW_PASSWORD)
    for page in ("sign-in", "forgotten-password"):
        visit(browser, portal, None, page)
        look(browser, page)


@pytest.mark.long
def test_a_mailed_invitation_and_a_mailed_proof_give_the_roles_that_wait(portal, browser, mail):
    hr, ops, email = Team(portal, "hr"), Team(portal, "ops"), "nia@example.com"
    for team in (hr, ops):
        assert team.account.call("PUT", f"tenants/{team.name}/members/{email}", {"role": "viewer"}).ok
    visit(browser, portal, hr.account, f"teams/{hr.name}")
    browser.click("=Email invitation")
    assert "on its way" in browser.text()
    nia = Account(portal.address, email)
    visit(browser, portal, nia, link_in(mail.wait_for(email, "Join the team")))
    browser.click("=Join the team")
    assert [one["tenant"] for one in answered(nia.get("me"))["tenants"]] == [hr.name]

    browser.open(f"{portal.address}/account")
    browser.click("=Send verification link")
    link = link_in(mail.wait_for(email, "Confirm"))
    assert hr.account.post("me/proof", {"code": link.rpartition("=")[2]}).status_code == 409
    browser.open(link)
    browser.check()
    browser.click("=Confirm address")
    assert ops.name in browser.text() and "not verified" not in browser.text()


@pytest.mark.long
def test_an_outsider_sees_who_a_team_is_and_asks_to_join(portal, browser):
    team, newcomer, other = Team(portal, "shop"), portal.account(), portal.account()
    team.application("checkout")
    visit(browser, portal, newcomer, f"teams/{team.name}")
    assert f"#{team.name}" in browser.text() and "Ann Lee" in browser.text()
    assert team.account.email not in browser.text() and "checkout" not in browser.text()
    look(browser, "team-outside")
    browser.fill("#note", "I start on Monday")
    browser.click("=Request to join")
    assert "Join request pending" in browser.text()
    tool_json(portal, other, "tenant", "join", team.name)
    assert len(tool_json(portal, team.account, "tenant", "join-requests", team.name, "--decline", other.email)["requests"]) == 1

    def notices():
        return [one["text"] for one in team.get("notices")["items"]]

    assert notices() == [f"{newcomer.email} asks to join the team {team.name}."]
    assert team.account.call("PUT", f"tenants/{team.name}/members/new.hire@example.com", {"role": "viewer"}).ok
    visit(browser, portal, team.account, f"teams/{team.name}")
    assert "I start on Monday" in browser.text()
    look(browser, "team")
    browser.click("=Approve")
    assert roles(team)[newcomer.email] == "developer" and not notices()
    choose(browser, f"[aria-label='Role of {newcomer.email}']", "viewer")
    browser.click(f"[aria-label='Role of {newcomer.email}'] + button")
    assert roles(team)[newcomer.email] == "viewer"

    browser.click("=Settings")
    look(browser, "team-settings")
    act(browser, "Delete the team", f"Delete {team.name}", {"confirm": team.name})
    assert "still has 1 application:" in browser.text()


@pytest.mark.long
def test_a_reader_gets_a_team_and_an_application_on_the_way_and_comes_back(portal, browser):
    topic = Team(portal, "pay").topic("orders")
    visit(browser, portal, portal.account(), f"applications/new?next=/topics/{topic}")
    browser.fill("#team", "Parcels Süd")
    browser.fill("#name", "Tracker!")
    browser.click("=Create it and show the key")
    assert "parcels-sued" in browser.text("#team-help") and "tracker" in browser.text("#name-help")
    look(browser, "application-new")
    browser.fill("#team", "parcels")
    browser.fill("#name", "tracker")
    browser.click("=Create it and show the key")
    assert len(browser.text(".warning code")) == 32
    look(browser, "key")
    browser.click("=Continue")
    assert browser.run("location.pathname") == f"/topics/{topic}"


def test_a_suggested_name_makes_no_team_until_it_is_sent(portal, browser):
    account = portal.account()
    visit(browser, portal, account, "teams/new?next=/topics/new")
    browser.fill("#name", "Shop Größe")
    browser.click("=Create team")
    browser.click("=Take")
    assert account.get("tenants/shop-groesse").status_code == 404
    browser.click("=Create team")
    assert account.get("tenants/shop-groesse").ok and browser.run("location.pathname") == "/topics/new"


@pytest.mark.long
def test_an_application_shows_its_address_its_use_and_its_groups(portal, browser):
    team = Team(portal, "stock")
    topic, application = team.topic("counts"), team.application("counter")
    assert "lastUsedAt" not in team.get(f"applications/{application.name}/activity")
    assert not application.write(topic, values(25))
    application.read(topic, 25, "recount")
    until(lambda: team.get(f"applications/{application.name}/activity")["readBytes"])
    assert tool_json(portal, team.account, "app", "activity", application.name)["lastUsedAt"]
    visit(browser, portal, team.account, f"applications/{application.name}")

    def shows_all():
        browser.open(f"{portal.address}/applications/{application.name}")
        return f"{team.name}.recount" in browser.text() and "25 records" in browser.text()

    until(shows_all)
    assert application.config["bootstrap.servers"] in browser.text()
    assert application.config["sasl.password"] not in browser.text()
    look(browser, "application")


def test_a_token_expires_shows_its_last_use_and_may_only_read(portal, browser):
    team, script = Team(portal, "audit"), Account(portal.address)
    visit(browser, portal, team.account, "account")
    assert team.name in browser.text()
    browser.fill("#label", "dashboard")
    choose(browser, "#may", "read")
    browser.click("=Create token")
    script.session.headers["authorization"] = f"Bearer {browser.text('.warning code')}"
    look(browser, "account")

    def token():
        return next(one for one in team.get("tokens")["items"] if one["label"] == "dashboard")

    assert token()["expires"] and "lastUsedAt" not in token()
    assert script.get(f"tenants/{team.name}").ok and script.post("tenants", {"name": "more"}).status_code == 403
    until(lambda: token().get("lastUsedAt"))
    left = tool_json(portal, team.account, "portal", "tokens", "--revoke", token()["id"])["tokens"]
    assert len(left) == 1 and script.get("me").status_code == 401


@pytest.mark.long
def test_cost_centres_become_a_list_and_earlier_ones_keep_working(portal, browser):
    first, second, third = (Team(portal, "unit") for _ in range(3))

    def book(team, code):
        return team.account.call("PATCH", f"tenants/{team.name}", {"costCentre": code})

    for team, code in ((first, "CC-100"), (second, "cc-100"), (third, "Marketing / North")):
        answered(book(team, code))
    visit(browser, portal, portal.administrator, "admin/cost-centres")
    assert f"{first.name}, {second.name}" in browser.text(".listing")
    browser.fill("#code", "CC-100")
    browser.fill("#name", "Sales")
    browser.click("=Save")
    tool_json(portal, portal.administrator, "cost-centre", "set", "CC-200", "--name", "Logistics")
    browser.open(f"{portal.address}/admin/cost-centres")
    look(browser, "cost-centres")
    assert second.get(f"tenants/{second.name}")["costCentre"] == "CC-100"
    assert answered(book(first, "CC-101"), 422)["validValue"] == "CC-100"

    visit(browser, portal, third.account, f"teams/{third.name}/edit")
    browser.click("=Save")
    assert "Marketing / North" in browser.text()
    browser.open(f"{portal.address}/start")
    for field, text in (("team", "fleet"), ("topic", "trips"), ("application", "meter")):
        browser.fill(f"#{field}", text)
    choose(browser, "#costCentre", "CC-200")
    look(browser, "start")
    browser.click("=Create all three")
    assert third.get("tenants/fleet")["costCentre"] == "CC-200"
