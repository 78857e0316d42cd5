# SPDX-License-Identifier: Apache-2.0
"""People find, judge, share, change, promote and retire topics in a browser."""

import json
from contextlib import closing

import pytest

from harness.node import Node
from harness.portal.api import Portal
from harness.portal.command_line import tool
from harness.portal.first_steps import register, run, snippet, start
from harness.portal.tenant_clients import Team, answered, values
from harness.portal.visitor import Visitor
from harness.waiting import until

DAY = 86_400_000


@pytest.fixture(scope="module")
def portal():
    with closing(Node().start()) as staging:
        with closing(Portal(**{
                "myelin.portal.environments": f"staging={staging.cluster}", "myelin.usage.interval.ms": 200,
                "group.initial.rebalance.delay.ms": 0})) as portal:
            yield portal


class Window(Visitor):
    """The one browser of this file, in which people take turns."""

    def become(self, account):
        self.call("Network.clearBrowserCookies")
        if account:
            self.sign_in(account)

    def visit(self, page):
        super().visit(page)
        return self.text()

    def await_text(self, page, text):
        return until(lambda: text in (found := self.visit(page)) and found)

    def value(self, field):
        return self.run(f"document.querySelector({json.dumps(field)}).value")

    def listed(self):
        return self.run("[...document.querySelectorAll('.listing tbody th a')].map(one => one.innerText)")


@pytest.fixture(scope="module")
def browser(portal):
    with closing(Window(portal.address)) as browser:
        yield browser


def record_of(*fields, name="Order"):
    return json.dumps({"type": "record", "name": name, "fields": [
        field if isinstance(field, dict) else {"name": field, "type": "string", "default": ""} for field in fields]})


def add_schema(team, topic, schema, environment=None, **more):
    answer = team.account.post(
        f"topics/{topic}/schemas/value/versions", {"schema": schema} | more, params={"environment": environment})
    assert answer.status_code in (200, 201), answer.text


@pytest.mark.long
def test_get_a_team_topic_and_key_and_send_an_event(portal, browser, tmp_path):
    browser.become(None)
    register(browser, portal, "Tess")
    start(browser, "bakery", " loaves_sold ", "till")
    browser.click("=Create all three")
    done = run(snippet(browser, "kcat"), "kcat", tmp_path)
    assert done.returncode == 0, done.stderr
    browser.wait_for("#arrival", "Your record has arrived")
    assert "Rome" in browser.await_text("topics/bakery.loaves_sold", "average of ")
    assert "None yet" not in browser.text(".facts")


@pytest.mark.long
def test_ask_for_and_approve_access(portal, browser):
    shop, newcomer = Team(portal, "shop"), portal.account()
    answered(shop.account.call("PATCH", f"tenants/{shop.name}", {"contact": "https://chat.example.com/shop"}))
    topic = shop.topic("orders", description="Every order once it is paid.", classification="personal", maskedFields=["email"])
    add_schema(shop, topic, record_of("orderId", "email", "amount"))
    assert not shop.application("checkout").write(topic, [{"key": "4711", "value": '{"email": "a@example.com"}'}] * 1200)

    # A newcomer sees signs of life, and makes a team and an application on the way.
    browser.become(newcomer)
    assert "orderId" not in browser.await_text(f"topics/{topic}", "average of ")
    assert browser.run("document.querySelector('main a[rel=noreferrer]').href") == "https://chat.example.com/shop"
    browser.examine("topics-outsider")
    browser.click("=Ask for access")
    browser.click("=Create an application")
    browser.fill("#team", "parcels")
    browser.fill("#name", "sender")
    browser.press("Enter", loads=True)
    browser.click("=Continue")
    browser.fill("#purpose", "Parcels leave\nonce an order is paid.")
    browser.choose("#expires", "2090-01-31")
    browser.examine("topics-ask")
    browser.click("=Ask for access")
    first = browser.run("location.pathname").rpartition("/")[2]
    assert "request.opened" in [notice["type"] for notice in shop.get("notices")["items"]]

    browser.become(shop.account)
    assert "holds personal data" in browser.visit(f"requests/{first}")
    browser.examine("topics-request")
    browser.click("=Approve")
    assert "parcels.sender\tread masked\t31 January 2090" in browser.visit(f"topics/{topic}/access")
    browser.examine("topics-access")
    assert "a@example.com" not in browser.visit(f"topics/{topic}")
    browser.examine("topics-overview")
    assert "request.settled" in [notice["type"] for notice in answered(newcomer.get("notices"))["items"]]

    # A later date extends the access, and an earlier one is refused in words.
    browser.become(newcomer)
    assert "Ask for access" not in browser.visit(f"topics/{topic}")
    browser.visit(f"topics/{topic}/access")
    browser.fill("#purpose", "Another year")
    browser.choose("#expires", "2089-01-31")
    browser.click("=Ask for access")
    browser.wait_for("main", "has this access already")
    assert browser.value("#purpose") == "Another year"
    browser.choose("#expires", "2091-01-31")
    browser.click("=Ask for access")
    assert "ends on 31 January 2090" in browser.text()
    (second,) = [request["id"] for request in shop.get("requests", open="true")["items"]]
    answered(shop.account.post(f"requests/{second}/approve"))
    (access,) = shop.get(f"topics/{topic}")["access"]
    assert (access["request"], access["expires"]) == (second, "2091-01-31T23:59:59Z")
    newest = shop.get("requests", limit=1)
    oldest = shop.get("requests", limit=1, cursor=newest["next"])
    assert [(one["id"], one["state"]) for one in newest["items"] + oldest["items"]] == [(second, "approved"), (first, "expired")]
    assert "next" not in oldest


def test_search_by_field_or_tag(portal, browser):
    bank, guest = Team(portal, "bank"), Team(portal, "guest")
    public, secret = bank.topic("branches", description="Where we are"), bank.topic("accounts", classification="personal")
    own = guest.topic("visits")
    add_schema(bank, secret, record_of("holderIban", "postcode"))
    add_schema(bank, public, record_of("postcode"))
    assert not bank.application("feed").write(public, values(50))

    def found(team, **query):
        return [item["name"] for item in team.get("topics", **query)["items"]]

    until(lambda: found(bank, search="postcode") == [secret, public])
    assert found(bank, search="IBAN") == found(bank, search="accounts iban") == [secret]
    assert found(guest, search="iban") == []
    assert "matchedFields" not in guest.get("topics", search=f"{bank.name} accounts")["items"][0]

    browser.become(guest.account)
    assert "has postcode" in browser.visit("topics?search=postcode")
    assert browser.listed() == [public]
    browser.visit(f"topics?search=personal+data&team={bank.name}")
    assert browser.listed() == [secret]
    browser.visit("topics?mine=on")
    assert browser.listed() == [own]
    until(lambda: found(guest, tenant=bank.name, sort="rate") == [public, secret])
    browser.visit(f"topics?team={bank.name}")
    browser.click("th a[href*=rate]")
    assert browser.listed() == [public, secret]
    browser.visit("topics")
    browser.examine("topics-list")

    bank.grant(guest.application("reader"), secret)
    listed = json.loads(tool(portal, guest.account, "topic", "search", "iban", "--output", "json").stdout)
    assert [(item["name"], item["matchedFields"]) for item in listed["topics"]] == [(secret, ["holderIban"])]


@pytest.mark.long
def test_change_retention_or_partitions(portal, browser):
    team = Team(portal, "books")
    topic = team.topic("ledger", settings={"compression.type": "zstd"})
    retention = "[name='retention.ms']"

    def live():
        return team.get(f"topics/{topic}")["live"]

    browser.become(team.account)
    browser.visit(f"topics/{topic}/edit")
    assert browser.value(retention) == "7 days"
    browser.examine("topics-settings")
    browser.fill("#description", "Bookings")
    browser.fill(retention, "0")
    browser.click("=Save")
    assert "would delete records at once" in browser.text() and browser.value("#description") == "Bookings"
    browser.fill(retention, "For ever")
    browser.fill("#partitions", "3")
    browser.fill("#settings", "max.message.bytes = 2MiB")
    browser.wait_for("#summary", "Retention becomes forever. It gets 3 partitions")
    browser.click("=Save")
    until(lambda: live()["partitions"] == 3)
    assert live()["settings"] == {"retention.ms": "-1", "max.message.bytes": "2097152", "myelin.owner": team.name}

    # A change by other means is neither overwritten unseen, nor undone by the next one in the portal.
    browser.visit(f"topics/{topic}/edit")
    portal.node.myelin("topic", "alter", topic, "--set", "max.message.bytes=3000000")
    until(lambda: live()["settings"]["max.message.bytes"] == "3000000")
    browser.click("=Save")
    assert "has changed since you opened" in browser.text()
    browser.visit(f"topics/{topic}/edit")
    browser.choose("[name='cleanup.policy']", "compact")
    browser.click("=Save")
    assert "3 partitions" in browser.await_text(f"topics/{topic}", "Compacted")
    assert live()["settings"]["max.message.bytes"] == "3000000"


@pytest.mark.long
def test_a_new_topic_is_told_its_policy_in_days_and_an_exception_has_a_reason(portal, browser):
    team = Team(portal, "tax")
    portal.node.myelin("policy", "set", team.name, "retention.ms=..30d", "--topics", f"{team.name}.*")
    browser.become(team.account)
    browser.visit("topics/new")
    browser.fill("#name", "Tax Refunds")
    browser.wait_for("#name-help", "Take tax-refunds")
    browser.fill("#name", "refunds")
    browser.wait_for("#summary", f"Creates {team.name}.refunds at once, with 1 partition, each with 1 replica.")
    assert "It keeps records for 7 days. Its partitions cost" in browser.text("#summary")
    browser.fill("[name='retention.ms']", "-1")
    browser.wait_for("[id='retention.ms-help']", "Retention is forever; use 30 days or less. Take 30 days")
    browser.examine("topics-new")
    browser.click("=Create the topic")
    assert "needs an exception" in browser.text("#reason-help")
    browser.fill("#reason", "The law demands it.")
    browser.click("=Create the topic")
    assert "Purpose\tThe law demands it." in browser.text() and "Retention\tforever" in browser.text()


def test_a_topic_is_promoted_with_its_schema(portal, browser):
    team = Team(portal, "fleet")
    staging = {"environment": "staging"}
    common = team.topic("common", **staging)
    topic = team.topic("trips", partitions=2, settings={"retention.ms": 3 * DAY}, maskedFields=["driver"], **staging)
    add_schema(team, common, record_of("city", name="Place"), **staging)
    add_schema(team, common, record_of("city", "street", name="Place"), **staging)
    references = [{"name": "Place", "subject": f"{common}-value", "version": 2}]
    add_schema(team, topic, record_of("driver", {"name": "start", "type": "Place"}), references=references, **staging)

    def promote(name, *more):
        return tool(portal, team.account, "topic", "promote", name, "--environment", "staging", "--to", "production", *more)

    refused = promote(topic, "--yes")
    assert refused.returncode == 1 and f"needs version 2 of '{common}-value'" in refused.stderr
    assert promote(common, "--dry-run").returncode == 0 and team.account.get(f"topics/{common}").status_code == 404
    assert promote(common, "--yes").returncode == 0

    browser.become(team.account)
    browser.visit(f"topics/{topic}?environment=staging")
    browser.click("=Promote")
    assert "Retention\t–\t3 days" in browser.text()
    assert "A renamed field can escape its mask" in browser.text()
    browser.examine("topics-promotion")
    browser.click("=Promote to production")
    there = team.get(f"topics/{topic}")
    assert (there["maskedFields"], there["live"]["partitions"], there["live"]["retentionMilliseconds"]) == (["driver"], 2, 3 * DAY)
    assert team.get(f"topics/{topic}/schemas/value/versions/latest")["references"][0]["version"] == 1

    def check(account):
        return account.post(f"topics/{topic}/promotion/check", {"to": "production"}, params=staging)

    assert answered(check(team.account))["changes"] == []
    assert check(portal.account()).status_code == 403
    answered(team.account.call("PATCH", f"topics/{topic}/schemas/value", {"level": "NONE"}, params=staging))
    add_schema(team, topic, record_of({"name": "fare", "type": "long"}), **staging)
    (violation,) = answered(check(team.account))["violations"]
    assert violation["field"] == "value schema" and "BACKWARD" in violation["rule"]


@pytest.mark.long
def test_retire_and_restore_a_topic(portal, browser):
    owner, reader = Team(portal, "old"), Team(portal, "reader")
    topic, application = owner.topic("faxes"), reader.application("archive")
    owner.grant(application, topic)
    assert not owner.application("job").write(topic, values(3))
    until(lambda: sum(user["records"] for user in owner.get(f"topics/{topic}/lineage")["producers"]) == 3)

    def reaches(step):
        until(lambda: (one := owner.get(f"topics/{topic}/retirement")["retirement"])["step"] == step and one["state"] == "ready")

    def told(text):
        until(lambda: any(notice["about"] == topic and text in notice["text"] for notice in reader.get("notices")["items"]))

    browser.become(owner.account)
    browser.visit(f"topics/{topic}/edit")
    browser.click("=Retire the topic in steps", loads=False)
    browser.click(f"=Retire {topic}")

    browser.become(reader.account)
    assert "Being retired" in browser.visit(f"topics?team={owner.name}")
    browser.visit(f"topics/{topic}")
    assert "may retire" in browser.text(".banner") and "Cancel retirement" not in browser.text()
    browser.examine("topics-retiring")
    told("may retire")
    wish = {"application": application.name, "operation": "write", "purpose": "More"}
    assert "being retired" in answered(reader.account.post(f"topics/{topic}/access", wish), 409)["detail"]

    for _ in range(3):
        answered(owner.account.post(f"topics/{topic}/retirement/advance"))
    reaches("deleted")
    told("was deleted")
    browser.become(owner.account)
    browser.visit("topics")
    browser.click("=Idle resources")
    browser.examine("topics-idle")
    browser.click("=Restore")
    reaches("restored")
    assert "record 2" in browser.visit(f"topics/{topic}")

    # Deleting it outright takes its name.
    browser.visit(f"topics/{topic}/edit")
    browser.click("=Delete the topic", loads=False)
    browser.run("document.querySelector('#confirm').removeAttribute('pattern')")
    browser.fill("#confirm", "faxes")
    browser.click(f"=Delete {topic}")
    browser.wait_for("#confirm-help", "to confirm")
    browser.fill("#confirm", topic)
    browser.click(f"=Delete {topic}")
    assert owner.account.get(f"topics/{topic}").status_code == 404
