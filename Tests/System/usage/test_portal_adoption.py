# SPDX-License-Identifier: Apache-2.0
"""A made-up company with known traffic has the stages, links and costs that follow by hand, and shows them."""

import base64
import json
import os
import re
import shutil
import struct
from contextlib import closing
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest
from confluent_kafka import Consumer, TopicPartition

from harness.clocks import shift_clock
from harness.portal.api import Portal
from harness.portal.command_line import Tool
from harness.portal.tenant_clients import Team, answered
from harness.portal.visitor import Visitor
from harness.today import this_month
from harness.waiting import briefly, until

# 10 cents for a MiB that is written and 20 for one that is read, so that the headers of batches are rounded away.
PLAN = {"name": "basic", "rates": [
    {"meter": meter, "tiers": [{"from": 0, "price": price}]} for meter, price in (("bytesIn", "102.4"), ("bytesOut", "204.8"))]}
SCHEMA = json.dumps({"type": "record", "name": "Event", "fields": [{"name": "body", "type": "bytes", "doc": "All of it"}]})
RECORDS_PER_MIB = 4
MARKUP = "</text><b>\"&"
NEXT_YEAR = f"{datetime.now(UTC) + timedelta(days=365):%Y-%m-%d}"

BY_HAND = {
    "stage": 4, "stage of shop": 5, "stage of fraud": 4, "stage of stock": 4, "stage of hr": 1, "stage of legal": 0,
    "MiB from shop to fraud": 4, "MiB from shop to stock": 4, "MiB from stock to shop": 2,
    # The till writes 4 MiB for 40 cents. Pricing reads 2 MiB for 40 cents, which its two use cases share.
    "cost of checkout": 60, "cost of offers": 20, "cost of cards": 80, "cost of refill": 80 + 20, "cost of returns": 0,
    "cost of voice": 0, "cost of all": 60 + 20 + 80 + 100 + 10,
    "product-reads": (3, 3), "complete-products": (1, 2), "validated-topics": (1, 2), "serving-applications": (4, 5),
    "live-use-cases": (4, 5), "owned-topics": (3, 3), "replicated-topics": (0, 2),
}


def change(account, method, path, body=None):
    answer = account.call(method, path, body)
    assert answer.ok, answer.text


class Company:
    """
    shop.till      writes 4 MiB to shop.orders   the product shop.sales; validated, and with an objective
    shop.pricing   reads  2 MiB of stock.levels  the product stock.inventory
    fraud.scorer   reads  4 MiB of shop.orders
    stock.counter  reads  4 MiB of shop.orders, and writes 2 MiB to stock.levels
    hr.payroll     writes 1 MiB to hr.pay
    legal          has no traffic
    """

    def __init__(self, portal):
        self.portal, self.root, self.owner = portal, portal.administrator, portal.account()
        change(self.root, "PUT", f"prices/{this_month()}", {"plans": [PLAN]})
        self.teams = {name: Team(portal, name) for name in ("shop", "fraud", "stock", "hr", "legal")}
        shop, fraud, stock, hr, _ = self.shop, self.fraud, self.stock, self.hr, self.legal = self.teams.values()
        self.records, self.ends = {}, {}
        self.orders, self.levels, self.pay = self.topic(shop, "orders"), self.topic(stock, "levels"), self.topic(hr, "pay")
        self.till, self.pricing = shop.application("till"), shop.application("pricing")
        self.scorer, self.counter, self.payroll = fraud.application("scorer"), stock.application("counter"), hr.application("payroll")
        self.validate("id")
        change(shop.account, "PUT", f"topics/{self.orders}/objectives", {"completeness": {"percent": "50"}})
        self.seat_owner()
        self.sales = self.product(shop, "sales", self.orders, [self.scorer, self.counter], owner=self.owner.email)
        self.inventory = self.product(stock, "inventory", self.levels, [self.pricing])
        self.checkout = self.use_case(shop, "checkout", "critical", "make", 1_200_000, ["till", self.pricing.name])
        self.use_case(shop, "offers", "pilot", "make", 90_000, ["pricing"])
        self.cards = self.use_case(fraud, "cards", "production", "protect", 400_000, ["scorer"], description=MARKUP)
        self.use_case(stock, "refill", "production", "save", 250_000, ["counter"])
        self.use_case(stock, "returns", "pilot", "save", 60_000, [])
        self.use_case(shop, "voice", "idea", "make", 300_000, ["till"], effort="large")
        self.work()

    def topic(self, team, name):
        topic = team.topic(name, description=f"All {name}.", settings={"retention.ms": "-1"})
        schema = team.account.post(f"topics/{topic}/schemas/value/versions", {"schema": SCHEMA}).json()["id"]
        self.records[topic] = {"value": struct.pack(">bI", 0, schema).ljust(2**20 // RECORDS_PER_MIB, b"x")}
        return topic

    def product(self, team, name, topic, readers, **more):
        body = {"name": name, "description": f"The {name} of all stores.", "topics": [topic], "noticeDays": 0} | more
        product = answered(team.account.post(f"tenants/{team.name}/products", body), 201)["name"]
        answered(team.account.post(f"products/{product}/publish"))
        for reader in readers:
            wish = {"application": reader.name, "purpose": "Reports"}
            request = answered(reader.team.account.post(f"products/{product}/access", wish), 202)["request"]
            answered(team.account.post(f"requests/{request}/approve"))
        return product

    def use_case(self, team, name, stage, kind, dollars, applications, **more):
        body = {"name": name, "stage": stage, "value": {"kind": kind, "amountPerYear": 100 * dollars}, "applications": applications}
        name = answered(team.account.post(f"tenants/{team.name}/use-cases", body | more), 201)["name"]
        change(self.root, "PUT", f"use-cases/{name}/confirmation", body["value"])
        return name

    def validate(self, depth):
        change(self.shop.account, "PATCH", f"topics/{self.orders}/schemas/value", {"validation": depth})

    def seat_owner(self):
        change(self.shop.account, "PUT", f"tenants/{self.shop.name}/members/{self.owner.email}", {"role": "developer"})

    def work(self, without=None):
        """A month's traffic. Each reader reads what was written in it."""
        starts = dict(self.ends)
        for writer, topic, mib in [(self.till, self.orders, 4), (self.counter, self.levels, 2), (self.payroll, self.pay, 1)]:
            assert not writer.write(topic, [self.records[topic]] * mib * RECORDS_PER_MIB)
            self.ends[topic] = starts.get(topic, 0) + mib * RECORDS_PER_MIB
        for reader, topic in [(self.scorer, self.orders), (self.counter, self.orders), (self.pricing, self.levels)]:
            if reader is not without:
                read(reader, topic, starts.get(topic, 0), self.ends[topic])

    def sheet(self):
        """The figures that `BY_HAND` has; nothing while the portal is starting."""
        answers = [self.root.get("adoption"), self.root.get("use-cases")]
        if any(answer.status_code == 503 for answer in answers):
            return {}
        adoption, use_cases = map(answered, answers)
        short = {team.name: name for name, team in self.teams.items()}
        checks = [check for category in adoption["readiness"] for check in category["checks"]]
        return (
            {"stage": adoption["stage"], "cost of all": adoption["cost"]}
            | {f"stage of {short[team['tenant']]}": team["stage"] for team in adoption["tenants"]}
            | {f"MiB from {short[link['from']]} to {short[link['to']]}": round(link["bytes"] / 2**20)
               for link in adoption["network"]["links"]}
            | {f"cost of {item['name'].split('.')[1]}": item["cost"] for item in use_cases["items"]}
            | {check["name"]: (check["holdingCount"], check["factCount"]) for check in checks if check["name"] in BY_HAND})

    def shows(self, changes):
        """Waits until the figures are those by hand, but for `changes`. None stands for a figure that is gone."""
        expected = {name: value for name, value in (BY_HAND | changes).items() if value is not None}
        until(lambda: self.sheet() == expected, f"the sheet is {expected}", self.sheet)


def read(application, topic, start, end):
    consumer = Consumer(application.config | {"group.id": f"{application.team.name}.main", "fetch.wait.max.ms": 50})
    try:
        consumer.assign([TopicPartition(topic, 0, start)])
        until(lambda: any(record.offset() == end - 1 for record in consumer.consume(100, briefly(0.05))))
        consumer.commit(asynchronous=False)
    finally:
        consumer.close()


@pytest.fixture(scope="module")
def company():
    with closing(Portal(**{"myelin.usage.interval.ms": 200})) as portal:
        company = Company(portal)
        company.shows({})
        yield company


@pytest.fixture(scope="module")
def browser(company):
    with closing(Visitor(company.portal.address)) as browser:
        yield browser


def test_known_traffic_gives_what_follows_by_hand(company):
    adoption = company.legal.get("adoption")
    steps = {team["tenant"]: team["next"] for team in adoption["tenants"]}
    assert steps[company.shop.name] is None and "second team" in steps[company.stock.name]
    scores = {category["category"]: category["score"] for category in adoption["readiness"]}
    assert len(scores) == 9 and (scores["data as a product"], scores["community"]) == (1, None)
    for figure, count in [("first-record", 4), ("first-read", 3)]:
        waits = answered(company.root.get(f"adoption/figures/{figure}"))["items"]
        assert len(waits) == count and all(wait["unit"] == "seconds" and wait["value"] >= 0 for wait in waits)

    cards = company.fraud.get(f"use-cases/{company.cards}")
    assert (cards["products"], cards["cost"], cards["costPerYear"]) == ([company.sales], 80, 80)
    for observed in (cards["observed"], adoption["observed"]):
        assert observed["isTooEarly"] and observed["secondsNeeded"] == 7 * 86_400 > observed["seconds"]


@pytest.mark.long
def test_a_value_reaches_the_headline_with_a_second_person(company, browser):
    team, value = company.legal, {"kind": "make", "amountPerYear": 99_900_000_000}
    name = answered(team.account.post(f"tenants/{team.name}/use-cases", {"name": "dream", "stage": "pilot", "value": value}), 201)["name"]
    answered(team.account.call("PUT", f"use-cases/{name}/confirmation", value), 403)
    browser.sign_in(company.portal.cost_viewer())
    browser.visit("use-cases")
    assert "2,000,000 USD" in browser.text(".facts") and "without 1 unconfirmed" in browser.text(".facts")
    browser.click("=Unconfirmed (1)")
    browser.click(f"={name}")
    browser.click("=Confirm the value", loads=False)
    browser.examine("use-case-confirm")
    # The team changes the value while the form is open.
    change(team.account, "PATCH", f"use-cases/{name}", {"value": value | {"amountPerYear": 100_000}})
    browser.click("[action$=confirm] button")
    assert "states another value" in browser.text() and "confirmation" not in team.get(f"use-cases/{name}")
    browser.visit(f"use-cases/{name}")
    browser.click("=Confirm the value", loads=False)
    browser.click("[action$=confirm] button")
    browser.visit("adoption")
    assert "2,001,000 USD" in browser.text()
    browser.visit(f"use-cases/{name}")
    browser.click("=Withdraw the confirmation", loads=False)
    browser.click("[action$=unconfirm] button")
    assert "The value is unconfirmed" in browser.text()
    change(team.account, "DELETE", f"use-cases/{name}")
    company.shows({})


@pytest.mark.long
def test_a_fact_that_is_taken_away_changes_just_its_own_figures(company):
    shop = company.shop
    change(shop.account, "DELETE", f"tenants/{shop.name}/members/{company.owner.email}")
    company.shows({"complete-products": (0, 2)})
    company.seat_owner()
    company.shows({})

    company.validate("off")
    company.shows({
        "stage": 2, "stage of shop": 2, "stage of fraud": 2, "stage of stock": 2, "validated-topics": (0, 2),
        "complete-products": (0, 2)})
    company.validate("id")
    company.shows({})


def test_outsiders_see_no_costs_no_readers_of_topics_and_no_drafts(company, browser):
    shop, fraud, legal = company.shop, company.fraud, company.legal
    draft = answered(shop.account.post(
        f"tenants/{shop.name}/products", {"name": "secret", "description": "Not yet.", "topics": [company.orders]}), 201)["name"]
    assert shop.get(f"use-cases/{company.cards}")["products"] == [company.sales, draft]
    for path in ("adoption", "adoption/figures/products", "adoption/checks/complete-products", "use-cases", f"use-cases/{company.cards}"):
        assert draft not in fraud.account.get(path).text
        assert not re.search(r'"(cost|costPerYear|useCaseCost)":', legal.account.get(path).text)
    assert "cost" in answered(company.portal.cost_viewer().get(f"use-cases/{company.cards}"))
    assert [len(team.get("adoption/checks/product-reads")["items"]) for team in (legal, fraud, shop)] == [0, 1, 3]

    browser.sign_in(legal.account)
    for path in ("adoption", f"use-cases/{company.cards}"):
        browser.visit(path)
        assert "annual cost" not in browser.text().lower() and draft not in browser.text()
    browser.visit("adoption/checks/product-reads")
    assert "Not listed: 3 facts" in browser.text()
    company.shows({})


@pytest.mark.long
def test_a_team_describes_changes_and_deletes_a_use_case(company, browser):
    browser.sign_in(company.hr.account)
    browser.visit("use-cases")
    browser.examine("use-cases")
    browser.click("=Without traffic (1)")
    assert "returns" in browser.text(".listing")
    browser.click("=Create use case")
    browser.fill("#name", "pay-slips")
    browser.fill("#applications", company.scorer.name)
    browser.fill("#amount", "45.000,00 usd")
    browser.choose("#effort", "small")
    browser.click("=Create")
    assert "not an application of team" in browser.text("#applications-help")
    browser.examine("use-case-new")
    browser.fill("#applications", "Payroll, ")
    browser.click("=Create")
    assert "45,000 USD" in browser.text(".facts")
    ideas = company.hr.get("use-cases", stage="idea")["items"]
    assert [(idea["name"].split(".")[1], idea["rank"]) for idea in ideas] == [("pay-slips", 1), ("voice", 2)]

    browser.click("=Edit")
    browser.choose("#stage", "production")
    browser.click("=Save")
    assert "Too early" in browser.text(".facts") and "0.10 USD" in browser.text()
    assert {"tenant": company.hr.name, "stage": 2}.items() <= company.hr.get("adoption")["tenants"][1].items()
    browser.click("=Edit")
    browser.examine("use-case-edit")
    browser.click("=Delete the use case", loads=False)
    browser.click(f"=Delete {company.hr.name}.pay-slips")
    company.shows({})

    browser.sign_in(company.shop.account)
    browser.visit(f"use-cases/{company.cards}")
    assert MARKUP in browser.text()
    browser.visit(f"use-cases/{company.checkout}")
    assert "also serves" in browser.text() and company.inventory in browser.text()
    browser.examine("use-case")


@pytest.mark.long
def test_the_page_opens_its_facts_takes_a_goal_and_prints(company, browser):
    browser.sign_in(company.root)
    browser.visit("adoption")
    assert browser.text(".stages h2") == "Too early to name a stage"
    assert "Shared topics are validated" not in browser.text(".readiness") and "%" not in browser.text(".readiness")
    widths = browser.run("[...document.querySelectorAll('#network .across .flow > defs + use')].map(one => +one.getAttribute('stroke-width'))")
    assert sorted(widths) == [11, 16, 16]  # three fibres for half of the largest volume, and five for all of it
    assert browser.run("document.querySelectorAll('#network .across .node').length") == 4
    statuses = browser.run("""Promise.all([...new Set([...document.querySelectorAll('main a')].map(one => one.getAttribute('href')))]
        .map(address => fetch(address).then(answer => answer.status)))""")
    assert len(statuses) > 40 and set(statuses) == {200}

    browser.click("=Links between teams")
    browser.click("=Set goal")
    browser.fill("#target", "many")
    browser.choose("#by", NEXT_YEAR)
    browser.click("=Save")
    assert "number" in browser.text("#target-help")
    browser.examine("adoption-goal")
    browser.fill("#target", "12")
    browser.fill("#purpose", MARKUP)
    browser.click("=Save")
    assert "on course" in browser.text(".callout") and MARKUP in browser.text(".callout")
    browser.examine("adoption-figure")

    browser.visit("adoption")
    browser.examine("adoption")
    pdf = base64.b64decode(browser.call("Page.printToPDF")["data"])
    if folder := os.environ.get("MYELIN_SCREENSHOTS"):
        Path(folder, "adoption.pdf").write_bytes(pdf)
    assert len(re.findall(rb"/Type /Page\b", pdf)) in (2, 3, 4)
    browser.click("details:has([href$=validated-topics]) summary", loads=False)
    assert browser.text("[href$=validated-topics] + small").split() == "1 of 2 needs 80 %".split()
    browser.click("[href$=validated-topics]")
    assert company.levels in browser.text("tbody tr") and "1 of 2" in browser.text()
    browser.examine("adoption-check")


@pytest.mark.long
def test_the_tool_offers_the_same(company, tmp_path):
    hr, root = Tool(company.portal, company.hr.account, tmp_path), Tool(company.portal, company.root, tmp_path)
    name = f"{company.hr.name}.rota"
    hr("use-case", "create", "rota", "--save", "1.200,50", "--effort", "Small")
    hr("use-case", "update", name, "--stage", "pilot", "--applications", "payroll")
    assert "another value" in root("use-case", "confirm", name, "1200", status=1)
    root("use-case", "confirm", name, "1200.50")
    described = hr("use-case", "describe", name)
    assert all(text in described for text in ("to save 1200.50 USD a year", company.root.email, "too early"))
    root("use-case", "unconfirm", name)
    assert "1200.50 USD, unconfirmed" in hr("use-case", "list")
    assert "stage" in hr("use-case", "update", name, "--stage", "live", status=1)
    assert name in hr("use-case", "list", "--stage", "pilot")
    hr("use-case", "delete", name, "--yes")

    assert "unknown" in root("adoption", "set-goal", "first-record", "4h", "--by", NEXT_YEAR)
    goals = json.loads(hr("adoption", "--output", "json"))["goals"]
    assert [goal["target"] for goal in goals if goal["figure"] == "first-record"] == [4 * 3600]
    assert "4 connected" in hr("adoption") and f"read by {company.fraud.name}" in hr("adoption", "facts", "links")
    hr("adoption", "remove-goal", "first-record", status=1)
    root("adoption", "remove-goal", "first-record")


@pytest.mark.long
def test_a_reader_stops_and_the_curve_outlives_the_portals_folder(company, browser, tmp_path):
    """The last test, because it leaves the company a month later."""
    node = company.portal.node

    def stored_figures():
        rows = node.kcat("-C", "-t", "_portal", "-e", "-q", "-f", "%s\n", binary=True).stdout
        return [json.loads(figures) for figures in re.findall(rb'"figures":(\{.*?\})', rows)]

    company.shows({})
    until(lambda: any({"active-teams": 4, "links": 3}.items() <= figures.items() for figures in stored_figures()[-1:]))
    node.stop()
    shutil.rmtree(node.data / "portal")
    shift_clock(node, datetime.now(UTC) + timedelta(days=31), tmp_path)
    node.start()
    company.work(without=company.counter)
    company.shows({
        "MiB from shop to stock": None, "stage of shop": 4, "stage of stock": 2, "cost of refill": 20, "cost of all": 190,
        "product-reads": (2, 2)})
    months = company.legal.get("adoption")["months"][-2:]
    assert [figure["value"] for month in months for figure in month["figures"] if figure["figure"] == "links"] == [3, 2]

    cards = company.fraud.get(f"use-cases/{company.cards}")
    seconds = cards["observed"]["seconds"]
    assert 29 <= seconds / 86_400 <= 30 and cards["costPerYear"] == pytest.approx(80 * 365 * 86_400 / seconds, abs=1)
    browser.sign_in(company.root)
    browser.visit("adoption")
    assert browser.text(".stages h2") == "Stage 4 of 5: connected" and "29 days observed" in browser.text()
    browser.examine("adoption-after-a-month")
