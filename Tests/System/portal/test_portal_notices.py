# SPDX-License-Identifier: Apache-2.0
"""Notices on Home, in the API, by webhook and by mail, with a real SMTP server and real HTTP servers on loopback."""

import re
import subprocess

import pytest

from harness.node import BINARIES, clean_environment
from harness.portal.api import PASSWORD, Account, Portal
from harness.portal.browser import Browser
from harness.portal.receivers import HookServer, MailServer
from harness.portal.tenant_clients import Team, answered, values
from harness.ports import free_ports
from harness.today import this_month
from harness.waiting import until

PURPOSE = "Größe der 订单 <!channel> [pay here](https://example.com) & <b>more</b>"


@pytest.fixture(scope="module")
def mail(tmp_path_factory):
    with MailServer("starttls", tmp_path_factory.mktemp("mail") / "certs") as server:
        yield server


@pytest.fixture(scope="module")
def hooks():
    with HookServer() as server:
        yield server


@pytest.fixture(scope="module")
def portal(mail):
    portal = Portal(**mail.settings, **{
        "myelin.usage.interval.ms": 200, "group.initial.rebalance.delay.ms": 0,
        "myelin.portal.webhook.hosts": "127.0.0.1"})
    yield portal
    assert portal.node.process.poll() is None, "the portal died:\n" + "".join(portal.node.errors[-30:])
    portal.close()


@pytest.fixture(scope="module")
def browser():
    browser = Browser()
    yield browser
    browser.close()


def sign_in(browser, portal, account):
    browser.call("Network.clearBrowserCookies")
    browser.open(f"{portal.address}/sign-in")
    browser.fill("#email", account.email)
    browser.fill("#password", PASSWORD)
    browser.press("Enter", loads=True)


def home_with(browser, portal, *texts):
    """Loads Home until it has all these texts."""
    def look():
        browser.open(portal.address)
        return all(text in browser.text() for text in texts)
    until(look)
    return browser.text()


def prove(team, account=None):
    """Proves a member's address by an invitation link of the team."""
    account = account or team.account
    link = answered(team.account.post(f"tenants/{team.name}/members/{account.email}/invitation"), 201)
    assert account.post("me/memberships", {"code": link["code"]}).ok


def join(portal, team, role, email=None):
    account = Account(portal.address, email) if email else portal.account()
    assert team.account.call("PUT", f"tenants/{team.name}/members/{account.email}", {"role": role}).ok
    return account


def ask(application, topic, purpose="Reports"):
    wish = {"application": application.name, "operation": "read", "purpose": purpose}
    return answered(application.team.account.post(f"topics/{topic}/access", wish), 202)["request"]


def link_in(mail):
    return next(line for line in mail.text.splitlines() if line.startswith("http"))


def notices(team, kind):
    return [notice for notice in team.get("notices")["items"] if notice["type"] == kind]


def add_webhook(team, url, **more):
    return answered(team.account.post(f"tenants/{team.name}/webhooks", {"url": url} | more), 201)


def test_get_an_email_about_a_request(portal, mail, browser):
    owner, reader = (Team(portal, name, portal.account(is_verified=False)) for name in ("shop", "shipping"))
    topic = owner.topic("orders")
    prove(reader)
    sign_in(browser, portal, owner.account)
    browser.open(f"{portal.address}/notices")
    browser.click("=Verify email address")
    browser.open(link_in(mail.wait_for(owner.account.email, "Confirm")))
    browser.click("=Confirm address")
    request = ask(reader.application("tracker"), topic, PURPOSE)

    asked = mail.wait_for(owner.account.email, "Request")
    assert asked.subject == f"[Myelin] Request to decide: {topic}" and PURPOSE in asked.text
    assert asked.message["from"].addresses[0].display_name == "Myelin Zürich" and asked.raw.isascii()
    assert asked.message["date"].datetime and not asked.message.defects
    assert link_in(asked) == f"{portal.address}/requests/{request}"
    browser.open(portal.address)
    assert f"Request to decide: {topic}" in browser.text() and PURPOSE in browser.text()
    browser.open(link_in(asked))
    browser.click("=Approve")
    assert not notices(owner, "request.opened")

    assert f"was approved by {owner.account.email}" in mail.wait_for(reader.account.email, "settled").text
    sign_in(browser, portal, reader.account)
    assert "was approved" in browser.text() and "Nothing waits for you" in browser.text()
    assert "three steps" not in browser.text() and "On the way" not in browser.text()
    [notice] = reader.get("notices")["items"]
    assert (notice["type"], notice["about"]) == ("request.settled", topic) and "approved" in notice["text"]


def test_mail_goes_only_to_those_who_may_get_it_and_want_it(portal, mail, browser):
    unproved = portal.account(is_verified=False)
    owner, reader = Team(portal, "shop", unproved), Team(portal, "web")
    silent, developer = (join(portal, owner, role) for role in ("admin", "developer"))
    # Mails are queued in the order of the addresses, so this one is the last.
    last = join(portal, owner, "admin", "zoë@example.com")
    for account in (silent, developer, last):
        prove(owner, account)
    sign_in(browser, portal, silent)
    browser.open(f"{portal.address}/notices")
    browser.click("=Disable email")
    assert answered(silent.get("me/mail"))["on"] is False

    ask(reader.application("shop"), owner.topic("orders"))
    mail.wait_for(last.email, "Request")
    assert [mail.to(account.email, "[Myelin]") for account in (unproved, silent, developer)] == [[], [], []]
    assert unproved.post("me/mail/test").status_code == 409
    assert [notice["type"] for notice in answered(silent.get("notices"))["items"]] == ["request.opened"]


@pytest.mark.filterwarnings("ignore:Requiring AUTH")
@pytest.mark.long
def test_a_test_mail_shows_what_the_mail_server_has_answered(portal, mail, browser, monkeypatch):
    team = Team(portal, "shop")
    prove(team)
    sign_in(browser, portal, team.account)
    browser.open(f"{portal.address}/notices")
    browser.click("=Send test")
    assert "Delivered" in browser.text() and len(mail.to(team.account.email, "Test")) == 1

    mail.refusals[team.account.email] = "550 5.1.1 No such user"
    browser.click("=Send test")
    assert "Failed" in browser.text() and "550 5.1.1 No such user" in browser.text()
    browser.check()
    del mail.refusals[team.account.email]

    with monkeypatch.context() as patch:
        patch.setattr(mail, "password", "another")
        assert "535" in answered(team.account.post("me/mail/test"))["trouble"]
    with monkeypatch.context() as patch:
        for name, value in {"tls_context": None, "auth_require_tls": False}.items():
            patch.setitem(mail.controller.SMTP_kwargs, name, value)
        assert "STARTTLS" in answered(team.account.post("me/mail/test"))["trouble"]
    assert len(mail.to(team.account.email, "Test")) == 1


def test_each_format_of_webhook_keeps_text_as_text_while_another_receiver_hangs(portal, hooks):
    owner, reader = Team(portal, "shop"), Team(portal, "web")
    slow = add_webhook(owner, f"{hooks.url}/slow")
    secret = add_webhook(owner, f"{hooks.url}/standard")["secret"]
    for name in ("slack", "teams"):
        add_webhook(owner, f"{hooks.url}/{name}", format=name)
    application, topic = reader.application("shop"), owner.topic("orders")
    request = ask(application, topic, PURPOSE)
    standard, slack, teams, _ = (until(lambda: hooks.at(f"/{name}"))[0] for name in ("standard", "slack", "teams", "slow"))

    assert standard.body["type"] == "request.opened" and standard.body["data"] == {
        "application": application.name, "createdBy": reader.account.email, "link": f"{portal.address}/requests/{request}",
        "operation": "read", "purpose": PURPOSE, "request": request, "state": "open", "tenant": reader.name, "topic": topic}
    assert standard.is_signed_by(secret)

    heading, words = (block["text"] for block in slack.body["blocks"])
    assert heading["text"] == f"*<{portal.address}/requests/{request}|Request to decide>*"
    assert words["type"] == "plain_text" and words["text"].endswith(PURPOSE) and slack.body["text"] == "Request to decide"
    [attachment] = teams.body["attachments"]
    assert (teams.body["type"], attachment["contentType"]) == ("message", "application/vnd.microsoft.card.adaptive")
    [run] = attachment["content"]["body"][1]["inlines"]
    assert run["type"] == "TextRun" and run["text"].endswith(PURPOSE)

    ask(application, owner.topic("refunds"))
    until(lambda: len(hooks.at("/standard")) == 2)
    listed = {webhook["id"]: webhook for webhook in owner.get(f"tenants/{owner.name}/webhooks")["items"]}
    assert not listed[slow["id"]].get("last", {}).get("delivered")
    hooks.release.set()


def test_a_webhook_has_a_test_button_and_its_last_delivery_in_sight(portal, hooks, browser):
    team = Team(portal, "shop")
    sign_in(browser, portal, team.account)
    page = f"{portal.address}/teams/{team.name}/webhooks"
    browser.open(page)
    browser.fill("#url", "hooks.example.com")
    browser.click("=Create webhook")
    assert "not an address of a web server" in browser.text()
    assert browser.run("document.querySelector('#url').value") == "hooks.example.com"
    browser.fill("#url", f"{hooks.url}/button")
    browser.click("=Create webhook")
    assert "shown this once" in browser.text() and "whsec_" in browser.text()
    browser.click("=Send test")
    assert "Delivered" in browser.text() and "whsec_" not in browser.text()
    assert [post.body["type"] for post in hooks.at("/button")] == ["test"]

    # Only 127.0.0.1 is allowed, and not the same server under this name.
    private = add_webhook(team, hooks.url.replace("127.0.0.1", "localhost") + "/private")
    assert "myelin.portal.webhook.hosts" in private["trouble"]
    assert answered(team.account.post(f"webhooks/{private['id']}/test"))["trouble"] == private["trouble"]
    assert not hooks.at("/private")
    broken = add_webhook(team, f"{hooks.url}/broken", format="slack")
    environment = {"MYELIN_PORTAL": portal.address, "MYELIN_TOKEN": team.account.session.headers["authorization"].split()[1]}
    failed = portal.node.myelin("webhook", "test", broken["id"], environment=environment, check=False)
    assert failed.returncode == 1 and "status 500" in failed.stderr
    assert "failed: the server answered with status 500" in portal.node.myelin("webhook", "list", environment=environment).stdout
    browser.open(page)
    assert "status 500" in browser.text() and "private address" in browser.text()
    browser.check()
    browser.screenshots("webhooks")
    browser.click("=Remove")
    assert "/button" not in browser.text()


@pytest.mark.long
def test_readers_are_told_of_a_retirement_and_of_a_breaking_schema(portal):
    owner, reader, former, bystander = (Team(portal, name) for name in ("shop", "web", "reports", "other"))
    topic = owner.topic("orders")
    owner.grant(reader.application("shop"), topic)
    # This team has read the topic, and has no access any more.
    application = former.application("daily")
    request = ask(application, topic)
    answered(owner.account.post(f"requests/{request}/approve"))
    assert not owner.application("checkout").write(topic, values(1))
    application.read(topic, 1, "daily", errors=[], partition=0)
    until(lambda: former.get(f"tenants/{former.name}/usage")["items"])
    answered(owner.account.post(f"requests/{request}/revoke"))
    for schema in ('"long"', '"string"'):
        answered(owner.account.post(f"topics/{topic}/schemas/value/versions", {"schema": schema}), 201)
        assert owner.account.call("PATCH", f"topics/{topic}/schemas/value", {"level": "NONE"}).ok
    for team in (owner, reader, former):
        assert [notice["about"] for notice in until(lambda: notices(team, "schema.breaking"))] == [topic]

    topic = owner.topic("unused")
    owner.grant(reader.application("archive"), topic)
    answered(owner.account.post(f"topics/{topic}/retirement", {}), 201)
    [notice] = until(lambda: notices(reader, "retirement.changed"))
    assert notice["about"] == topic and notice["ongoing"] and "may retire" in notice["text"]
    answered(owner.account.post(f"topics/{topic}/retirement/keep"))
    until(lambda: [notice["ongoing"] for notice in notices(reader, "retirement.changed")] == [False])
    assert "is kept" in notices(reader, "retirement.changed")[0]["text"]
    assert not bystander.get("notices")["items"]


@pytest.mark.long
def test_home_shows_what_needs_me_my_topics_my_lag_and_my_cost(portal, browser):
    plan = {"name": "standard", "rates": [{"meter": "bytesIn", "tiers": [{"from": 0, "price": "90000"}]}]}
    answered(portal.administrator.call("PUT", f"prices/{this_month()}", {"plans": [plan]}))
    team, reader = Team(portal, "payments"), Team(portal, "reports")
    sign_in(browser, portal, team.account)
    assert "On the way to your first record" in browser.text()
    browser.screenshots("home-beginner")

    orders, _, application = team.topic("orders"), team.topic("refunds"), team.application("checkout")
    assert not application.write(orders, values(10))
    application.read(orders, 10, "invoices", partition=0)
    assert not application.write(orders, values(1_234))
    reader.grant(application, reader.topic("totals"))
    ask(reader.application("daily"), orders, "Totals of the day for the board")
    ask(application, reader.topic("forecasts"))
    until(lambda: team.get(f"tenants/{team.name}/budget")["spent"] > 50)
    answered(team.account.call("PUT", f"tenants/{team.name}/budget", {"amount": 50}))
    text = home_with(browser, portal, "Lag\n1,234", f"{team.name}.invoices is behind on {orders}")
    for part in ("Budget exceeded", "Request to decide", "You asked for", "was approved", "Written to your topics", "Cost this month"):
        assert part in text
    browser.check()
    browser.screenshots("home")
    browser.click("=All notifications")
    browser.screenshots("notices")

    answered(team.account.call("PUT", f"tenants/{team.name}/budget", {"amount": 10**9}))
    assert not notices(team, "budget.exceeded")

    sign_in(browser, portal, portal.administrator)
    assert "Partitions in sync" in browser.text(".facts") and "three steps" not in browser.text()
    browser.check()
    browser.screenshots("home-administrator")
    finance = portal.account()
    answered(portal.administrator.call("PATCH", f"accounts/{finance.email}", {"isCostViewer": True}))
    sign_in(browser, portal, finance)
    assert re.search(r"Cost this month, USD\s+\d", browser.text(".facts")) and "Bytes in" not in browser.text()
    browser.check()
    browser.screenshots("home-costs")


@pytest.mark.filterwarnings("ignore:Requiring AUTH")
@pytest.mark.long
def test_two_portals_deliver_each_notice_once(portal, mail, hooks, tmp_path):
    """The second portal has a mail server of its own, which speaks TLS from the first byte."""
    owner, reader = Team(portal, "shop"), Team(portal, "web")
    prove(owner)
    add_webhook(owner, f"{hooks.url}/once")
    application, topics = reader.application("shop"), [owner.topic(f"orders{number}") for number in range(6)]
    port, admin_port = free_ports(2)
    with MailServer("tls", tmp_path / "certs") as other:
        settings = other.settings | {
            "myelin.portal.cluster": portal.node.cluster, "myelin.portal.port": port, "myelin.admin.port": admin_port,
            "log.dirs": tmp_path / "data", "myelin.portal.webhook.hosts": "127.0.0.1"}
        command = [BINARIES / "myelin-portal", *(f"--set={key}={value}" for key, value in settings.items())]
        with subprocess.Popen(command, stdout=subprocess.PIPE, text=True, env=clean_environment()) as second:
            try:
                assert any("ready" in line for line in second.stdout)
                there = Account(f"http://127.0.0.1:{port}")
                there.session.headers.update(owner.account.session.headers)
                until(lambda: there.get("me/mail").ok)
                assert answered(there.post("me/mail/test"))["delivered"] and other.to(owner.account.email, "Test")

                for topic in topics:
                    ask(application, topic)

                def subjects():
                    return [one.subject for server in (mail, other) for one in server.to(owner.account.email, "Request")]
                until(lambda: len(set(subjects())) == len({post.raw for post in hooks.at("/once")}) == len(topics))
            finally:
                second.terminate()
        assert len(subjects()) == len(hooks.at("/once")) == len(topics)
