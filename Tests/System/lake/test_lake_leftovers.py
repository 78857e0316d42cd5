# SPDX-License-Identifier: Apache-2.0
"""What an erasure or a mask takes from a table stays in no dead letter, no late upload and no outside catalog."""

import json
import threading
from contextlib import ExitStack, closing

import pytest

from harness.erasure import erase_and_wait
from harness.lake.outside_catalog import OutsideCatalog
from harness.lake.sales import BY_KEY, PROMPT, filled, rows, stored, text_of, trim, until_doctor, write
from harness.lake.workers import Table, Worker, produce
from harness.links import tool
from harness.node import Node
from harness.object_store import Bucket
from harness.portal.api import Portal
from harness.portal.tenant_clients import Team, answered
from harness.registry import Registry, record
from harness.restoring import QUICK, Platform
from harness.waiting import PATIENCE, until

ORIGIN = "kafka_dlt-original-topic"


@pytest.fixture(scope="module")
def company():
    with closing(OutsideCatalog()) as catalog, closing(Portal(**PROMPT, **{"myelin.lake.catalog.url": catalog.url})) as portal:
        yield portal.node, Team(portal, "shop"), catalog


@pytest.fixture
def bucket(s3_server):
    """Each test has its own, because some hold its requests back."""
    with closing(Bucket(s3_server)) as made:
        yield made


def until_published(catalog, table):
    def has_latest() -> bool:
        """A table that was withheld continues there with its latest snapshot."""
        own = [one.snapshot_id for one in table.load().snapshots()]
        return {own[-1]} <= catalog.snapshots(table.name) <= set(own)

    until(has_latest, facts=lambda: catalog.tables)
    return catalog.snapshots(table.name)


def test_a_dead_letter_gets_the_earlier_and_later_masks_of_its_origin_and_no_other_row_changes(company):
    node, shop, catalog = company
    early, late, topic = (f"{shop.name}.{name}" for name in ("orders", "refunds", "letters"))
    shop.topic("letters")
    schema = Registry(node.registry).register(f"{topic}-value", record("Sale", "customer", "card"))
    for origin, card in ((early, "first-canary"), (late, "second-canary"), ("made-up", "kept")):
        produce(node.bootstrap, topic, [f"\0\0\0\0{chr(schema)}\6ann{chr(2 * len(card))}{card}", json.dumps({"card": card})],
                key=card, headers={ORIGIN: origin})
    # The origins come after their letters, which therefore have not made the whole topic a copy.
    shop.topic("orders", maskedFields=["card"])
    shop.topic("refunds")
    table = Table(shop.account, topic)
    # The letters in JSON do not fit the topic's Avro schema.
    table.until(state="current", records=6, errorRecords=3)
    assert "first-canary" not in stored(table.folder()) and "second-canary" in stored(table.folder())
    earlier = until_published(catalog, table)

    # Only the table has these letters now.
    trim(node, topic)
    answered(shop.account.call("PATCH", f"topics/{late}", {"maskedFields": ["card"]}))
    table.accept_loss()
    table.until(state="current", records=6)
    assert "canary" not in stored(table.folder())
    assert rows(table, "customer", "card", "_key")[::2] == [("ann", None, None), ("ann", None, None), ("ann", "kept", "kept")]
    assert table.name in catalog.emptied and not catalog.dropped and not earlier & until_published(catalog, table)

    produce(node.bootstrap, topic, ["{}"], headers=[(ORIGIN, f"forged-{number}") for number in range(1_100)])
    write(node, topic, "bob")
    table.until(state="current", records=8, errorRecords=4)
    assert rows(table, "card")[-1] == "card of bob"


def test_a_tag_that_hides_no_column_takes_its_values_from_earlier_rows(company):
    node, shop, _ = company
    topic = shop.topic("contacts")
    produce(node.bootstrap, topic, ['{"id":1,"mail":"ann-canary"}'], key="ann-canary")
    table = Table(shop.account, topic)
    table.until(state="current", records=1)
    assert "canary" in stored(table.folder())
    fields = [{"name": "mail", "type": "string", "confluent:tags": ["PII"]}]
    Registry(node.registry).register(f"{topic}-value", json.dumps({"type": "record", "name": "Contact", "fields": fields}))
    produce(node.bootstrap, topic, ['{"id":2}'])
    # The worker and the portal each find the tag, in either order, and the table is withheld after each.
    until(lambda: answered(shop.account.get(f"topics/{topic}"))["maskedFields"], "the portal has seen the tag")
    table.until(state="current", records=2)
    assert "canary" not in stored(table.folder()) and [json.loads(value)["id"] for value in table.values()] == [1, 2]


@pytest.mark.long
def test_a_withheld_table_says_that_an_outside_catalog_still_has_it(company: tuple[Node, Team, OutsideCatalog]) -> None:
    node, shop, catalog = company
    topic = shop.topic("cards")
    write(node, topic, "ann")
    table = Table(shop.account, topic)
    table.until(records=1)
    until_published(catalog, table)
    trim(node, topic)
    catalog.is_away = True
    answered(shop.account.call("PATCH", f"topics/{topic}", {"maskedFields": ["card"]}))
    until(lambda: table.describe().get("loss"))
    assert "may still serve it" in str(table.describe()["warnings"])
    catalog.is_away = False
    table.until(state="withheld", warnings=[])
    assert catalog.is_withheld(table.name)


def test_an_outside_catalog_refuses_a_flawed_table_until_the_flaw_is_accepted(company: tuple[Node, Team, OutsideCatalog]) -> None:
    node, shop, catalog = company
    topic = shop.topic("retyped")
    write(node, topic, "ann")
    table = Table(shop.account, topic)
    table.until(records=1)
    until_published(catalog, table)
    registry = Registry(node.registry)
    registry.call("PUT", f"/config/{topic}-value", {"compatibility": "NONE"})
    schema = json.dumps({"type": "record", "name": "Sale", "fields": [{"name": "card", "type": "int"}]})
    produce(node.bootstrap, topic, [f"\0\0\0\0{chr(registry.register(f'{topic}-value', schema))}\2"])
    until(lambda: catalog.is_withheld(table.name), "the catalog refuses the table", table.describe)
    assert table.accept_flaws() == ["split"]
    until_published(catalog, table)


@pytest.mark.long
def test_an_outside_catalog_follows_an_erasure_and_its_outage_keeps_nobody_in_the_lake(company):
    node, shop, catalog = company
    topic, table = filled(node, shop, "ann-canary", "bob-canary", "cy", settings=BY_KEY)
    earlier = until_published(catalog, table)
    assert erase_and_wait(node, topic, "ann-canary")["verdict"]["result"] == "passed"
    assert (later := catalog.snapshots(table.name)) and not earlier & later

    catalog.is_away = True
    assert erase_and_wait(node, topic, "bob-canary")["verdict"]["result"] == "passed"
    assert "canary" not in stored(table.folder()) + json.dumps(catalog.tables)
    until_doctor(node, "outside catalog has an earlier version")
    catalog.is_away = False
    assert not later & until_published(catalog, table) and rows(table, "customer") == ["cy"]


@pytest.mark.long
@pytest.mark.parametrize("case", ["committed", "before the first commit", "deleted"])
def test_an_erasure_waits_for_the_upload_of_a_killed_worker(bucket, case):
    lake = PROMPT | {"myelin.lake.url": f"s3://{bucket.name}/lake", "myelin.store.endpoint": bucket.settings["myelin.store.endpoint"]}
    later = lake | {"myelin.store.request.timeout.ms": 2_000}
    if case == "before the first commit":
        later["myelin.lake.duckdb.location"] = "/nowhere"
    held, deleted, may_land = [], [], threading.Event()

    def hold(method, path):
        name = path.removeprefix(f"/{bucket.name}/")
        if method == "DELETE":
            deleted.append(name)
        elif method == "PUT" and name.endswith(".parquet") and not held:
            held.append(name)
            return may_land.wait(PATIENCE)

    with ExitStack() as stack:
        stack.callback(may_land.set)
        node = stack.enter_context(closing(
            Platform(settings=QUICK | lake | {"myelin.lake.concurrency": 0}, environment=bucket.environment))).start()
        victim, successor = (stack.enter_context(closing(Worker(node, one, environment=bucket.environment))) for one in (lake, later))
        node.account()
        shop, bucket.inspect = Team(node, "shop"), hold
        topic = shop.topic("sales", settings=BY_KEY)
        write(node, topic, "ann-canary", "bob")
        table = Table(shop.account, topic)
        victim.start()
        until(lambda: held)
        victim.kill()
        assert not victim.leftovers()
        successor.start()
        table.until(state="stopped" if case == "before the first commit" else "current")

        order = tool(node, "erase", "start", "--topic", topic, "--subject", "ann-canary", "--yes")["id"]
        until_doctor(node, "interrupted in an upload")
        if case == "committed":
            table.until(state="current", records=1)
        elif case == "deleted":
            assert shop.account.call("DELETE", f"{table.path}?confirm=true").ok
            until(lambda: not bucket.objects("lake/production/"), facts=lambda: (bucket.objects(), successor.last_errors()))
            lists = bucket.counts["LIST"]
            until(lambda: bucket.counts["LIST"] > lists + 3, "the worker keeps emptying the folder")
        may_land.set()
        until(lambda: held[0] in [*bucket.objects(), *deleted], "the file has arrived")
        assert "A lake worker has yet to erase" in node.myelin("erase", "status", order).stdout

        victim.settings |= later
        victim.start()
        assert tool(node, "erase", "status", order, "--wait")["verdict"]["result"] == "passed"
        assert not [name for name in bucket.objects("lake/production/") if "canary" in text_of(name, bucket.read(name))]
