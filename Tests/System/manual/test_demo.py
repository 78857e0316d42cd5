# SPDX-License-Identifier: Apache-2.0
"""`make demo`: what the portal says of the made-up retailer follows from infra/demo/retailer.yaml and its programs."""

import itertools
import re
import subprocess
import sys
import textwrap
from collections.abc import Iterator
from contextlib import closing
from datetime import date, timedelta
from pathlib import Path
from typing import Any
from urllib.parse import urlencode, urlsplit

import pytest
import yaml

from harness.extremes import EXTREME_TEXTS
from harness.node import ROOT, clean_environment
from harness.portal.api import PASSWORD, Account
from harness.portal.api_world import new_registration
from harness.portal.browser import LOOKS
from harness.portal.costs import check_costs
from harness.portal.fake_connect import SOURCE, sink
from harness.portal.tenant_clients import answered
from harness.portal.visitor import Visitor
from harness.waiting import PATIENCE, until
from manual.demo_tour import API, Guest, archive_usage, queries, registered
from manual.running_demo import Demo, running_demo

# The pages that can only refuse in the demo, with the reason.
CLOSED = {"/topics/{topic}/promotion": "The demo has one environment."}
# The addresses that lead on to another page. The demo's product has one topic.
REDIRECTS = {
    "/admin": "/cluster", "/products/{product}/table": "/topics/tills.sales/table",
    "/products/{product}/records": "/topics/tills.sales/records", "/products/{product}/schemas": "/topics/tills.sales/schemas/value",
    "/products/{product}/consumers": "/topics/tills.sales/groups", "/products/{product}/lineage": "/topics/tills.sales/lineage",
    "/products/{product}/partitions": "/topics/tills.sales/partitions"}
# The demo and its tour need more of the day than other files.
FILE_TIME = timedelta(minutes=12)


@pytest.fixture(scope="module")
def demo() -> Iterator[Demo]:
    with running_demo() as started:
        yield started


@pytest.fixture(scope="module")
def administrator(demo: Demo) -> Account:
    return demo.administrator


def test_the_teams_reach_their_stages(administrator):
    def report():
        found = answered(administrator.get("adoption"))
        return found if len(found["network"]["links"]) == 6 and found["stage"] == 4 else None

    found = until(report)
    assert {(link["from"], link["to"]) for link in found["network"]["links"]} == {
        ("tills", "inventory"), ("tills", "fraud"), ("tills", "marketing"), ("inventory", "fulfilment"),
        ("inventory", "marketing"), ("fulfilment", "marketing")}
    stages = {team["tenant"]: team["stage"] for team in found["tenants"]}
    assert stages == {"tills": 4, "inventory": 5, "fulfilment": 4, "fraud": 1, "marketing": 1}


@pytest.mark.parametrize("product, lacking", [
    ("tills.sales", set()), ("fulfilment.click-and-collect", {"reliable", "measurable"})])
def test_a_product_has_its_factors(administrator, product, lacking):
    def missing():
        return {name for name, factor in answered(administrator.get(f"products/{product}"))["factors"].items() if not factor["holds"]}

    until(lambda: missing() == lacking)


def test_a_reader_without_a_rack_could_save(demo: Demo) -> None:
    def estimate() -> dict[str, Any] | None:
        found = answered(demo.administrator.get("topics/tills.sales/costs")).get("savings")
        return found if found and found["observed"]["seconds"] > 6 * 86_400 else None

    savings = until(estimate)
    (item,) = (item for item in savings["items"] if item["change"] == "readerRacks")
    gibibytes_a_month = item["bytes"] / 2**30 * 30 * 86_400 / savings["observed"]["seconds"]
    assert item["applications"] == ["fraud.detector"]
    # Two thirds of the bytes cross, at the demo's 200 cents a GiB.
    assert 0 < item["net"] == pytest.approx(gibibytes_a_month * 200 * 2 / 3, rel=0.1)


def test_the_open_review_lists_the_access_of_the_teams(administrator: Account) -> None:
    until(lambda: answered(administrator.get("access-reviews/latest"))["state"] == "open")
    items = answered(administrator.get("access-reviews/latest/items", params={"limit": 500}))["items"]
    assert {"grant", "key", "member", "platform-role"} <= {item["kind"] for item in items}
    assert not [cluster for cluster in answered(administrator.get("access-reviews/latest"))["clusters"] if cluster["gaps"]]


def test_the_join_picks_from_the_stores(administrator):
    until(lambda: answered(administrator.get("topics/fulfilment.picks/records", params={"contains": "Ashford"}))["items"])


def test_the_derived_product_has_refunds_and_masks_the_card(administrator: Account) -> None:
    records = until(lambda: answered(administrator.get("topics/tills.refunds/records"))["items"])
    topic = answered(administrator.get("topics/tills.refunds"))
    assert topic["classification"] == "personal" and "card" in topic["maskedFields"] and "card-" not in str(records)


def test_queries_keep_the_stock_the_sales_and_the_alert(administrator: Account) -> None:
    def rows(query: str) -> list[list[Any]]:
        return answered(administrator.post("sql", {"query": query}))["rows"]

    until(lambda: administrator.get("topics/inventory.low-stock/records").json().get("items"), "an article has run low")
    until(lambda: rows("SELECT count(*), count(DISTINCT (store, article)) FROM inventory.stock") == [[42, 42]])
    assert all(on_hand < 50 for _, _, on_hand in rows("FROM inventory.low_stock"))
    yesterday = "SELECT store, sum(cents) FROM {} WHERE {}::DATE = current_date - 1 GROUP BY store ORDER BY store"
    until(lambda: rows(yesterday.format("tills.five_minute_sales", "period")) == rows(yesterday.format("tills.sales", "soldAt")) != [])


def test_the_company_has_grown_in_every_month(administrator: Account) -> None:
    months = until(lambda: administrator.get("adoption").json().get("months"))
    teams = [figure["value"] for month in months for figure in month["figures"] if figure["figure"] == "active-teams"]
    assert len(teams) >= 3 and teams == sorted(set(teams)) and teams[-1] == 5


def test_the_history_skips_no_month_on_any_date() -> None:
    """A month gets its figures only if the node runs in it. The first run has no traffic yet, and stores none."""
    teams = yaml.safe_load((ROOT / "infra/demo/retailer.yaml").read_text())["teams"]
    runs = sorted({0, *(team["daysAgo"] for team in teams.values())})[:-1]
    for today in (date(2027, 1, 1) + timedelta(days) for days in range(365 + 366)):
        months = [(today - timedelta(days_ago)).month for days_ago in range(runs[-1] + 1)]
        assert {months[days_ago] for days_ago in runs} == set(months) and len(set(months)) >= 3, today


def test_the_past_is_billed_and_agrees_with_the_logs(demo: Demo) -> None:
    for days_ago in (89, 60, 30, 1):
        statement = answered(demo.administrator.get(f"tenants/tills/statements/{demo.first_day - timedelta(days_ago):%Y-%m}"))
        assert any(line["amount"] for line in statement["lines"]) and not statement.get("warnings")
    audit = answered(demo.administrator.get("topics/tills.sales/completeness"))
    assert audit["verdict"] in ("complete", "pending"), audit["gaps"]


def test_the_demo_refuses_a_folder_that_has_data(tmp_path: Path) -> None:
    (tmp_path / "orders-0").mkdir()
    command = [sys.executable, ROOT / "infra/demo/run", "--node", tmp_path, "--data", tmp_path]
    done = subprocess.run(command, capture_output=True, text=True, timeout=PATIENCE, check=False)
    assert done.returncode == 2 and "is not empty" in done.stderr


# The tests below add usage and things to the demo, so they come last.


def count_with_the_tour(demo: Demo) -> Iterator[int]:
    """Runs its `kcat` commands."""
    for command in re.findall(r"^ *(kcat -Cqe -F \$KEYS/.*?) *#", (ROOT / "docs/start/tour.md").read_text(), re.MULTILINE):
        done = subprocess.run(
            command, shell=True, env=clean_environment() | {"KEYS": demo.keys}, capture_output=True, text=True, timeout=PATIENCE, check=False)
        assert not done.stderr
        yield int(done.stdout)


@pytest.mark.long
def test_each_step_of_the_tour_shows_what_it_promises(demo: Demo) -> None:
    tour = (ROOT / "docs/start/tour.md").read_text()
    assert re.findall(r"^(\d+)\. ", tour, re.MULTILINE) == [str(step) for step in range(1, 14)]
    too_early: set[str] = set()
    with closing(Visitor(demo.administrator.address)) as browser:
        def shows(step: str, *patterns: str, reloading: bool = True) -> None:
            """Jobs compute many of the figures, so a page may have to be loaded again."""
            def missing() -> list[str]:
                text = " ".join(browser.text().split())
                return [pattern for pattern in patterns if not re.search(pattern, text)]

            until(
                lambda: not missing() or reloading and browser.open(browser.run("location.href")), f"step {step}",
                lambda: f"{missing()} missing from: {browser.text()}")
            assert "history are made up" in browser.text(".site-banner")
            if "too early" in browser.text().lower():
                too_early.add(step)
            browser.screenshots(f"tour-{step}")

        browser.visit("")
        browser.continue_as("ann")
        shows("1-home", "Request to decide")
        browser.click("=Review request")
        shows("1-request", "marketing.offers", "Masked")
        browser.click("=Approve")

        browser.continue_as("sara")
        shows("2-home", "Product deprecated: tills.receipts", "Data flows.*tills.receipts.*deprecated")
        assert "Create topic" not in browser.text() and "0 topics" not in browser.text()

        browser.click("=Products")
        shows("3-catalogue", "tills.sales Personal data")
        browser.click("=tills.sales")
        shows("3-product", "Connect a client", "Completeness .* 99.99 %", r"Freshness .*5 minutes.* 99 % [\d.]+ % (met|at risk) [\d,]+ minute",
              "fraud, inventory", "Cost of reading [0-9]", "loyaltyCard string, optional masked", "negative for a refund", "How do I tell a refund.* answered")
        browser.click("=Schema")
        browser.click("=Contract")
        shows("3-contract", "name: quantity")

        cards_for_fraud, sales_for_marketing, cards_for_marketing = count_with_the_tour(demo)
        assert cards_for_fraud > 0 and sales_for_marketing > 0 and cards_for_marketing == 0

        browser.click("=Records")
        browser.fill("#filter", "cents > 2500")
        browser.press("Enter", loads=True)
        shows("5-records", "loyaltyCard", "••••••••", "kettle")
        assert "milk" not in browser.text()
        assert not re.search(r"card-\d", browser.run("document.body.textContent"))
        browser.click("=Overview")
        shows("5-overview", r"Throughput [\d.,]+ records/s", "tills.sales-rejected")
        browser.click("=Lineage")
        shows("5-lineage", "tills.checkout", "marketing.offers")

        browser.fill("header [name=q]", "refund")
        browser.press("Enter", loads=True)
        shows("6-search", "Product", "quantity in tills.sales Pieces; negative for a refund", "fraud.refund-watch", "How do I tell a refund")

        browser.open_tab("Community", "Patterns")
        browser.click("=Import a CSV file as events")
        browser.click("=Use this pattern")
        browser.fill("#name", "coupons")
        browser.click("=Show the plan")
        browser.click("=Create it and show the key")
        shows("7-pattern", "The key of marketing.coupons", "Download", reloading=False)

        browser.continue_as("priya")
        shows("8-home", "Data flows", "tills.checkout", "fulfilment.picker")
        browser.click("=Cluster")
        shows("8-cluster", "Throughput", "Brokers")
        browser.open_tab("Insights", "Use cases")
        shows("8-use-cases", "inventory.full-shelves .* 900,000 USD to make [0-9,]+ USD .* tills.sales")
        browser.click("=Adoption")
        shows("8-adoption", "Links between teams 6", "Stage 4 of 5", "By month", "Network of teams", "next step inventory 5 · nervous system")
        browser.click("=Costs")
        shows("8-costs", "Forecast", "Supply chain")
        browser.click("=Idle resources")
        shows("8-idle", "inventory.nightly-file .*Topic inventory 3[56] days")

        until(lambda: answered(demo.administrator.get("topics/tills.sales-rejected/records"))["items"], "the old till has sent a dead letter")
        browser.find_page("privacy")
        browser.click("=Create request")
        browser.choose("#kind", "erase")
        browser.fill("#subjects", "card-0042")
        browser.fill("#confirm", "erase")
        browser.click("=Create request")
        shows("9-privacy", "certified", "records found for 1", "Download the certificate", "tills.sales-rejected")

        (query, customers, large_orders), sara = re.findall(r"```sql\n(.*?) *```", tour, re.DOTALL), demo.person("sara")
        until(lambda: len(sara.post("sql", {"query": query}).json().get("rows", [])) == 6, "the table has yesterday's sales")
        assert "card-" not in str(answered(sara.post("sql", {"query": "FROM tills.sales"}))["rows"])
        browser.continue_as("sara")
        browser.click("=SQL")
        browser.fill("#query", textwrap.dedent(query).strip())
        browser.click("=Run")
        shows("10-sql", r"Ashford [\d,.]+", r"Frome [\d,.]+", "tills.sales", reloading=False)
        browser.click("[name=view][value=chart]", loads=False)
        assert browser.run("document.querySelectorAll('.result .drawn > rect').length") == 6 and "Ashford" in browser.text(".categories")

        browser.click("=Products")
        browser.click("=fulfilment.customers")
        browser.click("=Records")
        shows("11-changes", "update", "••••••••")
        assert not re.search(r"customer\d+@", browser.run("document.body.textContent"))
        until(lambda: len(sara.post("sql", {"query": customers}).json().get("rows", [])) == 30, "the current state has each customer")
        assert answered(sara.post("sql", {"query": customers}))["columns"] == ["id", "store", "orders"]

        browser.continue_as("mei")
        browser.click("=SQL")
        browser.fill("#query", textwrap.dedent(large_orders).strip())
        browser.click("=Create derived topic")
        shows("12-preview", r"rows? from the latest [\d,]+ records of fulfilment.orders", "homeStore", reloading=False)
        browser.fill("#name", "large-orders")
        browser.click("=Create derived topic")
        shows("12-derived", "State Running", "Dead letters None")
        assert "have a gap" not in browser.text()
        browser.click("=Records")
        shows("12-records", "homeStore", "Ashford|Bexley|Carlow|Dunmore|Elgin|Frome")

        browser.continue_as("omar")
        browser.open_tab("Topics", "Derived topics")
        browser.click("=inventory.stock")
        until(lambda: browser.run("document.querySelector('#groups .changed') !== null"), "the page marks a count without a reload")
        shows("13-stock", "Groups 42", r"Ashford \w+ -?\d+", "/topics/inventory.stock/keys/")
    # No month has a forecast on its first day.
    assert too_early <= ({"1-home", "2-home", "8-home", "8-costs"} if demo.first_day.day == 1 else set())


def add_usage(demo: Demo, millisecond: int, reading: int) -> None:
    """Returns once the statement and the figures that jobs keep in memory have the usage."""
    get, month = demo.administrator.get, f"{demo.first_day:%Y-%m}"
    # The demo's own reports cover the day up to now, so this is a late one from the next evening.
    archive_usage(demo.bootstrap, "production", demo.first_day, 47 * 3_600_000 + millisecond, reading)
    until(lambda: any(line.get("quantity", 0) >= reading for line in answered(get(f"tenants/tills/statements/{month}"))["lines"]))
    until(lambda: any(link["bytes"] >= reading for link in answered(get("adoption"))["network"]["links"]))


def when_open(demo: Demo, review: str) -> str:
    until(lambda: answered(demo.administrator.get(f"access-reviews/{review}"))["state"] == "open")
    return review


@pytest.fixture(scope="module")
def addresses(demo: Demo) -> dict[str, str]:
    """For each registered page and GET route, an address that names things which the demo has."""
    add_usage(demo, 0, 1 << 37)
    ann, diego, month = demo.person("ann"), demo.person("diego"), f"{demo.first_day:%Y-%m}"
    cards = {"name": "cards", "partitions": 1, "settings": {"myelin.erasure.subject": "key"}}
    answered(ann.post("tenants/tills/topics", cards), 201)
    pattern = answered(ann.get("patterns"))["items"][0]["name"]
    post = answered(ann.post("posts", {"kind": "event", "title": "Tour", "body": "Of all pages"}), 201)["id"]
    record = until(lambda: answered(ann.get("topics/tills.sales/records"))["items"])[0]
    names = {
        "tenant": "tills", "team": "tills", "topic": "tills.sales", "product": "tills.sales", "name": "tills.takings",
        "application": "tills.checkout", "group": "inventory.buyer", "account": "tom@fernhill.example", "month": month,
        "key": 1, "part": "value", "version": 1, "partition": record["partition"], "offset": record["offset"], "figure": "links",
        "derived": "refunds", "check": "owned-topics", "policy": "partitions", "pattern": pattern, "post": post,
        "reply": answered(ann.post(f"posts/{post}/replies", {"body": "Welcome"}), 201)["id"],
        "request": answered(diego.get("requests"))["items"][0]["id"],
        "project": answered(ann.post(f"tenants/tills/patterns/{pattern}", {"name": "tour"}), 201)["name"],
        "privacy": answered(demo.administrator.post("privacy-requests", {"kind": "export", "subjects": ["card-1"]}), 202)["id"],
        "erasure": answered(ann.post("erasures", {"topic": "tills.cards", "subjects": ["card-1"]}), 202)["id"]}
    until(lambda: ann.get(f"erasures/{names['erasure']}/certificate").ok)
    until(lambda: demo.administrator.get(f"privacy-requests/{names['privacy']}/report").ok)
    answered(ann.post("tenants/tills/applications", {"name": "connect", "program": "connect"}), 201)
    assert demo.administrator.call("PUT", "tenants/tills/connect", new_registration()).ok
    answered(ann.call("PUT", "tenants/tills/connectors/capture", {"config": SOURCE}))
    answered(ann.call("PUT", "tenants/tills/connectors/archive", {"config": sink("tills.cards"), "format": "json"}))
    receiver = f"{demo.administrator.address}/hook"
    answered(ann.post("tenants/tills/subscriptions", {"name": "cards-out", "topic": "tills.cards", "url": receiver}), 201)
    answered(ann.post("tenants/tills/alerts", {"name": "no-sales", "measure": "silence", "target": "tills.sales"}), 201)
    names |= {"subscription": "cards-out", "alert": "no-sales"}
    names |= {"connector": "capture", "sink": "tills.archive", "subject": "tills.sales-value"}
    bound = answered(demo.administrator.post("applications/tills.checkout/identities", {"subject": "tour"}), 201)
    # The demo has started a review, and only a closed one has a report.
    closed = when_open(demo, until(lambda: answered(demo.administrator.get("access-reviews"))["items"])[0]["id"])
    assert demo.administrator.post(f"access-reviews/{closed}/close").ok
    until(lambda: demo.administrator.get(f"access-reviews/{closed}/report").ok)
    review = when_open(demo, answered(demo.administrator.post("access-reviews", {}), 202)["id"])
    names |= {"identity": bound["identity"]["number"], "review": review}
    answered(diego.post("tenants", {"name": "gone"}), 201)
    assert diego.call("DELETE", "tenants/gone").ok
    pipeline = "/completeness?topics=tills.sales,inventory.deliveries"
    links = [
        demo.administrator.post("accounts/lena@fernhill.example/password-link"),
        ann.post("tenants/tills/members/tom@fernhill.example/invitation")]
    special = {link.path: f"{link.path}?{link.query}" for link in (urlsplit(answered(each, 201)["url"]) for each in links)}
    # A schema is inferred only from JSON, which the demo has in its dead letters.
    inferred = "topics/tills.sales-rejected/inferred-schema"
    until(lambda: ann.get(inferred).ok)
    special |= {
        f"{API}/topics/{{topic}}/inferred-schema": f"{API}/{inferred}",
        f"{API}/access-reviews/{{review}}/report": f"{API}/access-reviews/{closed}/report",
        f"{API}/topics/{{topic}}/records/trace": f"{API}/topics/tills.cards/records/trace?id=card-2",
        "/groups/{group}/dead-letter": "/groups/inventory.buyer/dead-letter?topic=tills.sales&partition=0",
        "/completeness": pipeline, f"{API}/completeness": API + pipeline,
        "/applications/{application}/program": "/applications/tills.connect/program",
        f"{API}/deleted-tenants/{{name}}": f"{API}/deleted-tenants/gone"}
    return {each: special.get(each) or each.format_map(names) for each in registered(answered(ann.get("openapi.json")))}


@pytest.fixture(scope="module")
def guests(demo: Demo) -> dict[str, Guest]:
    address, ann = demo.administrator.address, demo.person("ann")
    people = {"platform administrator": "priya", "team administrator": "ann", "developer": "tom", "reading team": "omar"}
    roles = {role: Guest(address, f"{name}@fernhill.example", demo.password) for role, name in people.items()}
    for role in ("viewer", "cost viewer", "privacy officer", "without a team"):
        email = demo.administrator.verify(Account(address, f"{role.replace(' ', '-')}@fernhill.example")).email
        roles[role] = Guest(address, email, PASSWORD)
    assert ann.call("PUT", "tenants/tills/members/viewer@fernhill.example", {"role": "viewer"}).ok
    assert demo.administrator.call("PATCH", "accounts/cost-viewer@fernhill.example", {"isCostViewer": True}).ok
    assert demo.administrator.call("PATCH", "accounts/privacy-officer@fernhill.example", {"isPrivacyOfficer": True}).ok
    return roles | {"anonymous": Guest(address)}


@pytest.mark.long
def test_every_meter_has_an_amount(demo: Demo, addresses: dict[str, str]) -> None:
    schemas = answered(demo.administrator.get("openapi.json"))["components"]["schemas"]
    meters = schemas["NewPrices"]["properties"]["plans"]["items"]["properties"]["rates"]["items"]["properties"]["meter"]["enum"]
    lines = answered(demo.administrator.get(f"tenants/tills/statements/{demo.first_day:%Y-%m}"))["lines"]
    lines += answered(demo.administrator.get(f"tenants/fraud/statements/{demo.first_day:%Y-%m}"))["lines"]
    # The demo's tables are too small to cost a cent at once, and their usage does not come from the archive.
    of_tables = {"tableStorage", "tableReads", "queries"}
    assert {line["meter"] for line in lines if line["amount"]} | of_tables == set(meters)


@pytest.mark.long
def test_every_page_and_route_opens_in_every_role(addresses: dict[str, str], guests: dict[str, Guest]) -> None:
    answers = {pattern: {role: guest.open(address) for role, guest in guests.items()} for pattern, address in addresses.items()}
    statuses = {pattern: {role: answer.status_code for role, answer in found.items()} for pattern, found in answers.items()}
    assert len(statuses) > 150
    assert not {pattern: found for pattern, found in statuses.items() if max(found.values()) >= 500}
    unreached = {pattern: set(found.values()) for pattern, found in statuses.items() if 200 not in found.values()}
    assert unreached.keys() == CLOSED.keys() | REDIRECTS.keys(), str(unreached)
    assert {each: guests["platform administrator"].open(addresses[each]).headers["location"] for each in REDIRECTS} == REDIRECTS
    check_costs((f"GET {pattern}", answer) for pattern, found in answers.items() for answer in found.values())


@pytest.mark.long
def test_axe_finds_nothing_on_any_page(demo: Demo, addresses: dict[str, str], guests: dict[str, Guest]) -> None:
    """`portal/test_portal_frame.py` examines the pages that links lead to, in a smaller company. These are all pages."""
    def is_whole_page(address: str, role: str) -> bool:
        answer = guests[role].open(address)
        return answer.status_code == 200 and answer.text.startswith("<!doctype html>")

    waiting, examined, found = [address for address in addresses.values() if not address.startswith(API)], [], []
    with closing(Visitor(demo.administrator.address)) as browser:
        browser.visit("")
        for person, role in (("ann", "team administrator"), ("priya", "platform administrator")):
            browser.continue_as(person)
            for address in [address for address in waiting if address not in examined and is_whole_page(address, role)]:
                examined.append(address)
                browser.visit(address[1:])
                for width, dark, options in LOOKS:
                    browser.show(width, dark)
                    found += [f"{address}, {width} px wide: {finding}" for finding in browser.findings(options)]
            browser.visit("")
    assert len(examined) > 120 and not found, "\n".join(found)


@pytest.mark.long
def test_every_query_of_a_page_takes_extreme_values(addresses: dict[str, str], guests: dict[str, Guest]) -> None:
    """Each link and search form as the page has it, and then with one value after the other replaced."""
    guest, extremes, seen, wrong = guests["platform administrator"], itertools.cycle(EXTREME_TEXTS), set(), []
    for page in (guest.open(address) for address in addresses.values() if not address.startswith(API)):
        for path, query in queries(page):
            if (kind := (re.sub(r"/[^/]*[.@\d][^/]*", "/", path), *sorted(query))) in seen:
                continue
            seen.add(kind)
            for values in [query, *(query | {name: next(extremes)} for name in query for _ in range(3))]:
                if (answer := guest.open(f"{path}?{urlencode(values)}")).status_code >= 500:
                    wrong.append(answer.url)
    assert len(seen) > 20 and not wrong


@pytest.mark.long
def test_the_largest_usage_is_shown_with_a_warning(demo: Demo, addresses: dict[str, str], guests: dict[str, Guest]) -> None:
    add_usage(demo, 1, (1 << 63) - 1)
    statement = answered(demo.administrator.get(f"tenants/tills/statements/{demo.first_day:%Y-%m}"))
    assert any("'storage' of 'tills'" in warning for warning in statement["warnings"])
    for role in ("platform administrator", "team administrator"):
        assert not [address for address in addresses.values() if guests[role].open(address).status_code >= 500]
