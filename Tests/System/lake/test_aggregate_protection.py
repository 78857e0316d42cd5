# SPDX-License-Identifier: Apache-2.0
"""Masks and erasures follow an aggregate into its rows, states and dead letters (docs/reference/derived-topics.md)."""

import json
from concurrent.futures import ThreadPoolExecutor
from types import SimpleNamespace

import pytest
from confluent_kafka import Message

from harness import links
from harness.lake.workers import sql
from harness.portal.api import Portal
from harness.portal.tenant_clients import Team, answered
from harness.producer import Producer
from harness.waiting import PATIENCE, until
from lake.derived import Derived, Row, Source, read_all
from lake.protection import SUBJECT, content, erase, gaps, masked_reader, start_erasure

PORTAL_SETTINGS = {"myelin.sql.timeout.ms": 120_000}
SALE = {"buyer": "string", "store": "string", "units": "string"}
BY_BUYER = {SUBJECT: "field:buyer"}


@pytest.fixture
def shop(portal: Portal) -> Team:
    return Team(portal, "shop")


def sale(buyer: str, units: object, store: str = "Rome") -> Row:
    return {"buyer": buyer, "store": store, "units": str(units)}


def totals(derived: Derived) -> dict[str, int]:
    return {key: row["total"] for key, row in derived.latest().items()}


def reach(derived: Derived, expected: dict[str, int]) -> None:
    until(lambda: totals(derived) == expected, facts=lambda: (totals(derived), derived.show()))


def all_records(portal: Portal, topic: str) -> list[Message]:
    """Read as an operator, because no application of the team may read a state topic."""
    return read_all(SimpleNamespace(name="operator", config=portal.node.client), topic, "read_uncommitted")


def stored(portal: Portal, derived: Derived) -> str:
    """All that its topics have, also of aborted transactions."""
    topics = (derived.topic, f"{derived.topic}-state", derived.dead_letter_topic)
    return str([(one.key(), one.value()) for topic in topics for one in all_records(portal, topic)])


def table(derived: Derived, columns: str = "*") -> list[list[object]]:
    def answer() -> Row | None:
        # The table is withheld while a worker applies a mask or an erasure.
        found = derived.team.account.post("sql", {"query": f"SELECT {columns} FROM {derived.topic} ORDER BY ALL"})
        return found.json() if found.status_code == 200 else None
    return until(answer, facts=lambda: sql(derived.team.account, f"FROM {derived.topic}"))["rows"]


def refusal(team: Team, query: str, **more: object) -> str:
    return answered(team.account.post(f"tenants/{team.name}/derived-topics", {"name": "refused", "query": query} | more), 422)["detail"]


def test_an_erasure_removes_a_persons_groups_and_a_later_record_starts_anew(portal: Portal, shop: Team) -> None:
    sales = Source(shop, "sales", SALE, settings=BY_BUYER)
    returns = Source(shop, "returns", SALE, classification="personal", settings={SUBJECT: "key"})
    sales.write([sale("ann@x", 5), sale("ann@x", 1, "Oslo"), sale("bob", 2), sale("ann@x", "many")])
    rows = f"SELECT store, buyer, units::INT AS units FROM {sales.topic} UNION ALL SELECT store, _key, -units::INT FROM {returns.topic}"
    spent = Derived(shop, "spent", f"SELECT store, buyer, sum(units) AS total FROM ({rows}) GROUP BY ALL HAVING total > 0")
    reach(spent, {"Rome/ann%40x": 5, "Oslo/ann%40x": 1, "Rome/bob": 2})
    returns.write([sale("ann@x", 1, "Oslo"), sale("eve", "some")])
    reach(spent, {"Rome/ann%40x": 5, "Rome/bob": 2})
    assert all("myelin.subject" in dict(letter.headers()) for letter in spent.letters(2))
    for topic in (spent.topic, f"{spent.topic}-state", spent.dead_letter_topic):
        assert shop.get(f"topics/{topic}")["classification"] == "personal"

    placed = [start_erasure(portal, sales.topic, "ann@x"), start_erasure(portal, returns.topic, "eve")]
    assert [gaps(portal, order) for order in placed] == [[], []]
    assert "ann" not in stored(portal, spent) and "eve" not in stored(portal, spent)
    assert table(spent) == [["Rome", "bob", 2]]
    sales.write([sale("ann@x", 3), sale("bob", 1)])
    reach(spent, {"Rome/ann%40x": 3, "Rome/bob": 3})


@pytest.mark.long
def test_no_transaction_under_way_keeps_an_erased_total(portal: Portal, shop: Team) -> None:
    topic = shop.topic("sales", settings=BY_BUYER)
    producer = Producer(shop.application("writer").config)

    def send(*rows: Row) -> None:
        for row in rows:
            producer.produce(topic, json.dumps(row))
        assert producer.flush(PATIENCE) == 0
    send({"buyer": "ann", "units": 10**9}, {"buyer": "bob", "units": 1})
    spent = Derived(shop, "spent", f"SELECT buyer, sum(units) AS total FROM {topic} GROUP BY ALL")
    reach(spent, {"ann": 10**9, "bob": 1})
    count = 1
    with ThreadPoolExecutor() as pool:
        erasure = pool.submit(erase, portal, topic, "ann")
        while not erasure.done():
            send({"buyer": "ann", "units": 1}, {"buyer": "bob", "units": 1})
            count += 1
    assert erasure.result() == []
    until(lambda: totals(spent)["bob"] == count, facts=spent.show)
    for name in (spent.topic, f"{spent.topic}-state"):
        left = [json.loads(record.value()) for record in all_records(portal, name) if record.key() == b"ann"]
        assert left and all(row.get("total", row.get("v1")) < count for row in left)


def test_totals_stay_if_the_team_declares_them_anonymous(portal: Portal, shop: Team) -> None:
    sales = Source(shop, "sales", SALE, settings=BY_BUYER)
    sales.write([sale("ann", 5), sale("bob", 2)])
    query = f"SELECT store, sum(units::INT) AS total FROM {sales.topic} GROUP BY ALL"
    ways = refusal(shop, query)
    assert "field:buyer" in ways and "--anonymous" in ways
    assert "arg_max keeps the erasure subject" in refusal(shop, query.replace("sum(units::INT)", "arg_max(units::INT, buyer)"), anonymous=True)
    stock = Derived(shop, "stock", query, anonymous=True)
    reach(stock, {"Rome": 7})
    order = start_erasure(portal, sales.topic, "ann")
    assert gaps(portal, order) == []
    assert f"\n  The totals of the aggregate {stock.topic}," in links.tool(portal.node, "erase", "certificate", order)["certificate"]
    sales.write([sale("bob", 1)])
    reach(stock, {"Rome": 8})


def test_a_new_mask_stops_an_idle_aggregate_and_hides_its_keys(portal: Portal, shop: Team) -> None:
    sales = Source(shop, "sales", {"store": "string", "price": "double"})
    sales.write([{"store": "Canary", "price": 4711.0}])
    query = f"SELECT store AS shop, price AS level, count(*) AS total FROM {sales.topic} GROUP BY ALL"
    stock = Derived(shop, "stock", query)
    reach(stock, {"Canary/4711": 1})
    ads = masked_reader(portal, shop, stock.topic)
    wish = {"application": ads.name, "operation": "read", "masked": True, "purpose": "Reports"}
    assert "internal storage" in answered(ads.team.account.post(f"topics/{stock.topic}-state/access", wish), 403)["detail"]

    portal.node.myelin("topic", "alter", sales.topic, "--set", "myelin.masked.fields=price")
    assert f"{sales.topic}:price" in stock.reaches("stopped")["cause"]
    until(lambda: "level" in shop.get(f"topics/{stock.topic}")["maskedFields"])

    def is_served() -> bool:
        assert "4711" not in (text := content(ads, stock.topic))
        return "Canary" in text
    until(is_served)
    assert "4711" not in str(table(stock))
    assert "masked" in refusal(shop, f"SELECT _key AS shop, count(*) AS total FROM {sales.topic} GROUP BY ALL")
    sales.write([{"store": "Canary", "price": 4711.0}])
    removal = answered(shop.account.call("PATCH", f"topics/{sales.topic}", {"maskedFields": [], "reason": "Prices are public"}), 202)
    answered(portal.administrator.post(f"requests/{removal['request']}/approve"))
    reach(stock, {"Canary/4711": 2})


@pytest.mark.long
def test_a_tag_on_the_field_of_a_condition_stops_it(shop: Team) -> None:
    sales = Source(shop, "sales", SALE)
    sales.write([sale("ann", 5)])
    stock = Derived(shop, "stock", f"SELECT store, count(*) AS total FROM {sales.topic} WHERE buyer <> 'bob' GROUP BY ALL")
    reach(stock, {"Rome": 1})
    fields = [{"name": name, "type": "string"} | ({"confluent:tags": ["PII"]} if name == "buyer" else {}) for name in SALE]
    schema = json.dumps({"type": "record", "name": "Row", "fields": fields})
    answered(shop.account.post(f"topics/{sales.topic}/schemas/value/versions", {"schema": schema}), 201)
    assert f"{sales.topic}:buyer" in stock.reaches("stopped")["cause"]
    until(lambda: "total" in shop.get(f"topics/{stock.topic}")["maskedFields"])


@pytest.mark.long
def test_orders_reach_a_paused_aggregate_through_a_lookup_its_output_and_its_states(portal: Portal, shop: Team) -> None:
    names = ("ann", "bob", "eve", "joe")
    people = Source(shop, "people", {"name": "string", "home": "string"}, settings={SUBJECT: "field:name"})
    people.write({"name": name, "home": "Oslo"} for name in names)
    sales = Source(shop, "sales", SALE, settings=BY_BUYER)
    sales.write(sale(name, 1) for name in names)
    copy = Derived(shop, "copy", f"SELECT buyer AS who FROM {sales.topic}")
    assert copy.rows(4)
    query = f"SELECT who, max(home) AS town, count(*) AS total FROM {copy.topic} JOIN {people.lookup(4)} ON name = who GROUP BY ALL"
    assert "is not anonymous" in refusal(shop, query, anonymous=True)
    spent = Derived(shop, "spent", query)
    reach(spent, dict.fromkeys(names, 1))
    assert erase(portal, spent.topic, "eve") == [] and "eve" not in stored(portal, spent)
    spent.post("pause")
    assert erase(portal, people.topic, "ann") == [] and erase(portal, f"{spent.topic}-state", "joe") == []
    spent.post("resume")
    sales.write([sale("bob", 1)])
    reach(spent, {"bob": 2})
    assert "ann" not in stored(portal, spent) and "eve" not in stored(portal, spent)


@pytest.mark.long
def test_a_later_subject_is_a_gap_until_the_totals_are_declared_anonymous(portal: Portal, shop: Team) -> None:
    sales = Source(shop, "sales", SALE)
    sales.write([sale("ann", 5), sale("bob", 2)])
    query = f"SELECT store, count(*) AS total FROM {sales.topic} GROUP BY ALL"
    stock, spent = Derived(shop, "stock", query), Derived(shop, "spent", query.replace("store", "buyer"))
    reach(stock, {"Rome": 2})
    reach(spent, {"ann": 1, "bob": 1})
    portal.node.myelin("topic", "alter", sales.topic, "--set", f"{SUBJECT}=field:buyer")
    for derived in (stock, spent):
        until(lambda derived=derived: "header:myelin.subject" in str(shop.get(f"topics/{derived.topic}-state")))
        assert "have a gap" in str(derived.show()["warnings"])
    stock.edit(query, anonymous=True)
    assert erase(portal, sales.topic, "ann") == [f"table:lake/derived:{spent.topic}"]
    assert totals(stock) == {"Rome": 2}
