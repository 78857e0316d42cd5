# SPDX-License-Identifier: Apache-2.0
"""People see in a browser what their topics cost, who uses them and whether everything arrives, and retire them."""

import base64
import re
import sqlite3
from contextlib import closing
from pathlib import Path

import pytest
from confluent_kafka import TopicPartition

from harness.node import PROMPT_PORTAL
from harness.portal.api import Portal
from harness.portal.tenant_clients import Team, answered, values
from harness.portal.visitor import Visitor
from harness.today import this_month
from harness.waiting import until

MARKUP = "</text><b>\"&"
CHECK = (Path(__file__).parents[1] / "harness/portal/accessibility.js").read_text()
# Dear enough that a few kilobytes cost more than a cent. Storage is free, so that the sums stand still.
PLAN = {"name": "basic", "rates": [
    {"meter": meter, "tiers": [{"from": 0, "price": price}]}
    for meter, price in (("bytesIn", "90000"), ("bytesOut", "50000"), ("reuse", "10000"))]}


class Company:
    """`shop` writes 200 orders, and `reports` reads them in a group with markup in its name."""

    def __init__(self, portal):
        self.portal, self.shop, self.reports = portal, Team(portal, "shop"), Team(portal, "reports")
        answered(portal.administrator.call("PUT", f"prices/{this_month()}", {"plans": [PLAN]}))
        answered(self.shop.account.call("PATCH", f"tenants/{self.shop.name}", {"costCentre": MARKUP}))
        self.topic = self.shop.topic("orders")
        self.writer, self.reader = self.shop.application("till"), self.reports.application("daily")
        self.shop.grant(self.reader, self.topic)
        assert not self.writer.write(self.topic, 200 * [{"value": 500 * "x"}])
        self.reader.read(self.topic, 200, MARKUP)
        until(lambda: any(user["groups"] for user in self.shop.get(f"topics/{self.topic}/lineage")["consumers"]))
        until(lambda: self.shop.get(f"topics/{self.topic}/completeness")["verdict"] == "complete")

    def sum(self, team):
        return f"{team.get(f'tenants/{team.name}/budget')['spent'] / 100:,.2f} USD"


@pytest.fixture(scope="module")
def portal():
    portal = Portal(**{"myelin.usage.interval.ms": 200, "group.initial.rebalance.delay.ms": 0, "myelin.audit.enable": "true"})
    yield portal
    portal.close()


@pytest.fixture(scope="module")
def company(portal):
    return Company(portal)


@pytest.fixture(scope="module")
def browser(portal):
    with closing(Visitor(portal.address, scripts=False)) as browser:
        yield browser


def test_a_team_sees_its_costs_and_sets_a_budget(company, browser):
    shop = company.shop
    assert company.portal.administrator.call("PUT", f"tenants/{shop.name}/quota", {"partitions": 40}).ok
    browser.sign_in(shop.account)
    browser.click("=Insights")
    assert company.sum(shop) in browser.text(".facts")
    assert f": {company.sum(shop)} in all" in browser.run("document.querySelector('.plot .drawn').ariaLabel")
    assert company.topic in browser.text() and "Partitions\t1\t40" in browser.text()
    browser.click("=As a table", loads=False)
    assert f"Total\t{company.sum(shop)}" in browser.text()

    browser.click("=Set budget")
    browser.fill("#amount", "a lot")
    browser.click("=Save")
    assert "Has to be an amount" in browser.text("#amount-help")
    browser.fill("#amount", "1,50 usd")
    browser.fill("#rate", "2.5")
    browser.click("=Save")
    assert "exceeded by" in browser.text(".facts") and "throttled to 2.5 MB/s" in browser.text(".callout[data-tone=warning]")

    # The form takes what it shows.
    browser.click("=Edit budget")
    browser.click("=Save")
    budget = shop.get(f"tenants/{shop.name}/budget")
    assert (budget["amount"], budget["slowToBytesPerSecond"]) == (150, 2_500_000)
    browser.click("=Edit budget")
    browser.run("document.querySelector('#amount').value = ''")
    browser.click("=Save")
    assert "amount" not in shop.get(f"tenants/{shop.name}/budget")


def test_a_statement_adds_up_and_is_downloaded_and_printed(company, browser):
    browser.sign_in(company.shop.account)
    browser.click("=Insights")
    browser.click("=Statement")
    assert browser.run("[...document.querySelectorAll('.sum td:last-child')].map(one => one.innerText)") == 3 * [
        company.sum(company.shop)]
    assert company.writer.name in browser.text() and MARKUP in browser.text(".facts")

    session = {one["name"]: one["value"] for one in browser.call("Network.getCookies")["cookies"]}
    plain, focus = (
        company.shop.account.session.get(link, cookies=session, headers={"authorization": None}).text
        for link in browser.run("[...document.querySelectorAll('main > .head .button')].map(one => one.href)"))
    assert company.topic in plain and "BilledCost" in focus

    pdf = base64.b64decode(browser.call("Page.printToPDF")["data"])
    assert len(re.findall(rb"/Type /Page\b", pdf)) == 1
    browser.call("Emulation.setEmulatedMedia", media="print")
    assert browser.text("body").startswith("Statement") and "Download" not in browser.text()
    browser.call("Emulation.setEmulatedMedia", media="")


def test_only_the_platform_sees_the_costs_of_other_teams(company, browser):
    browser.sign_in(company.portal.administrator)
    browser.click("=Insights")
    assert f"{MARKUP}\t{company.sum(company.shop)}" in browser.text()
    assert "Too early" in browser.text(".facts") and "1 day needed" in browser.text(".facts")
    answered(company.portal.administrator.call("PUT", "cost-centres/200", {"name": "Supply chain"}))
    answered(company.reports.account.call("PATCH", f"tenants/{company.reports.name}", {"costCentre": "200"}))
    browser.reload_until("costs?search=supply+chain", f"Supply chain (200)\t{company.sum(company.reports)}")
    browser.click(f"={company.reports.name}")
    assert "Supply chain (200)" in browser.text(".facts")
    assert company.sum(company.reports) in browser.text(".facts")
    browser.click("=Prices")
    assert "90000 USD" in browser.text()

    browser.sign_in(company.reports.account)
    for page in ("costs", "budget", "idle", f"statements/{this_month()}"):
        browser.visit(f"teams/{company.shop.name}/{page}")
        assert browser.text("h1") in ("Access denied", "Not found"), page
    browser.reload_until(f"topics/{company.topic}/lineage", company.writer.name)
    browser.click("=Overview")
    assert "Cost by application" not in browser.text() and "this month so far" not in browser.text()


@pytest.mark.long
def test_an_empty_page_teaches(portal, browser):
    browser.sign_in(portal.account())
    browser.click("=Insights")
    assert "Create team" in browser.text()
    browser.sign_in(Team(portal, "new").account)
    browser.click("=Insights")
    assert "Send the first record" in browser.text()
    browser.click("=Idle resources")
    assert "Nothing has been idle for 30 days" in browser.text()


@pytest.mark.long
def test_a_topic_shows_who_uses_it_and_who_would_break(company, browser):
    browser.sign_in(company.shop.account)
    for text in ("every record is stored", f"{company.reports.name} pays"):
        browser.reload_until(f"topics/{company.topic}", text)
    browser.reload_until(f"topics/{company.topic}/lineage", "200 records")
    assert browser.run("document.querySelector('#lineage .across svg').ariaLabel") == (
        f"{company.topic} is written by {company.writer.name}, and read by {company.reader.name}.")
    assert MARKUP in browser.run("document.querySelector('#lineage .across svg').textContent")
    browser.reload_until(f"topics/{company.topic}/edit", "These would break")
    browser.click("=Delete the topic", loads=False)
    assert f"{company.reader.name}, which read it" in browser.text(".reasons")


@pytest.mark.long
def test_a_gap_is_named_and_objectives_are_set(portal, browser):
    team = Team(portal, "gaps")
    topic, job = team.topic("orders"), team.application("job")
    assert not job.write(topic, values(10))
    job.read(topic, 10, "skipper")
    assert not job.write(topic, values(5))
    consumer = job.consumer(topic, "skipper", partition=0)
    consumer.unassign()
    consumer.commit(offsets=[TopicPartition(topic, 0, 15)], asynchronous=False)
    consumer.close()

    browser.sign_in(team.account)
    browser.reload_until(f"topics/{topic}/completeness", "Incomplete")
    assert f"Skipped by {team.name}.skipper\npartition 0, offsets 10 to 14" in browser.text()
    browser.click("=Set SLOs")
    browser.fill("[name='completeness.percent']", "99,9 %")
    browser.fill("[name='freshness.percent']", "99")
    browser.click("=Save")
    browser.click("=Take")
    browser.click("=Save")
    assert "99.9 % of records reach every group" in browser.text()
    assert "99 % of the time, every group is at most 5 minutes behind" in browser.text()


@pytest.mark.long
def test_an_idle_topic_is_retired_kept_deleted_and_restored(portal, browser):
    team = Team(portal, "old")
    topic = team.topic("faxes")
    assert not team.application("job").write(topic, values(3))
    until(lambda: team.get(f"topics/{topic}/lineage")["producers"])
    idle = f"teams/{team.name}/idle?days=0"
    browser.sign_in(team.account)
    browser.visit(idle)
    browser.click("=Retire")
    assert "proposes to retire" in browser.text(".banner")
    browser.click("=Cancel retirement")
    assert "kept it" in browser.text(".banner")

    # Looking at the topic's page is not a use.
    browser.click("=Settings")
    browser.click("=Retire the topic in steps", loads=False)
    browser.click(f"=Retire {topic}")
    assert browser.run(CHECK) == []

    # A colleague begins the next step first, so the button no longer says what it would do.
    answered(team.account.post(f"topics/{topic}/retirement/advance"))
    browser.click("=Make it read-only now")
    assert "has moved on" in browser.text()
    browser.visit(f"topics/{topic}")
    browser.click("=Hide it now")
    browser.click("=Archive and delete it now")
    browser.reload_until(idle, "can be restored")
    until(lambda: team.get(f"topics/{topic}/retirement")["retirement"]["state"] == "ready")
    browser.click("=Restore")
    browser.reload_until(f"topics/{topic}", "record 2")


@pytest.mark.long
def test_every_page_is_for_everybody(company, browser):
    team, topic = f"teams/{company.shop.name}", f"topics/{company.topic}"
    browser.sign_in(company.portal.administrator)
    for page in (
            "costs", "prices", "idle?days=0", f"{team}/costs", f"{team}/budget", f"{team}/statements/{this_month()}", topic,
            f"{topic}/completeness", f"{topic}/objectives"):
        browser.errors.clear()
        browser.visit(page)
        browser.run("document.querySelectorAll('details').forEach(one => one.open = true)")
        for width, dark in ((360, False), (1280, True)):
            browser.show(width, dark)
            assert browser.run(CHECK) == [], f"/{page}, {width} pixels wide, {'dark' if dark else 'light'}"
        assert not browser.errors, page


@pytest.mark.long
def test_a_topic_has_its_page_while_usage_is_unavailable(company, browser):
    node = company.portal.node
    node.stop()
    node.settings |= PROMPT_PORTAL
    (index,) = node.data.rglob("usage-*.sqlite")
    with closing(sqlite3.connect(index)) as lock:
        lock.execute("BEGIN IMMEDIATE")
        node.start()
        browser.sign_in(company.shop.account)
        browser.reload_until(f"topics/{company.topic}", 500 * "x")
        assert browser.run("document.body.textContent").count("currently unavailable") == 5
