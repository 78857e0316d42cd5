# SPDX-License-Identifier: Apache-2.0
"""A mask deletes no value that only the table has until an administrator accepts it, and values return when it ends."""

import json
from collections.abc import Callable, Iterator
from contextlib import closing
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

import pytest
from pyiceberg.exceptions import ForbiddenError

from harness.clocks import clock_at
from harness.erasure import erase_and_wait
from harness.lake.sales import BY_KEY, PROMPT, filled, rows, stored, trim, until_doctor, until_refilled, write
from harness.lake.workers import Table, produce, samples
from harness.node import Node
from harness.portal.api import Account, Pages, Portal
from harness.portal.tenant_clients import Team, answered
from harness.registry import Registry, record
from harness.releases import RELEASED, unpack
from harness.waiting import until

PORTAL_SETTINGS = PROMPT | {"myelin.audit.enable": "true", "log.cleaner.backoff.ms": 500}


@pytest.fixture
def own_portal() -> Iterator[Portal]:
    """A renaming is suspected from every subject that has a record's schema, also from those of other tests."""
    with closing(Portal(**PROMPT)) as made:
        yield made


def until_served(check: Callable[[], bool]) -> None:
    """The catalog withholds a table while its rows get their values back."""
    def holds() -> bool:
        try:
            return check()
        except ForbiddenError:
            return False
    until(holds, "the table has the values again")


def set_masks(portal: Portal, team: Team, topic: str, *masks: str) -> None:
    answer = team.account.call("PATCH", f"topics/{topic}", {"maskedFields": masks, "reason": "Needed"})
    assert answer.ok, answer.text
    if answer.status_code == 202:
        answered(portal.administrator.post(f"requests/{answer.json()['request']}/approve"))


def counts(loss: dict[str, Any]) -> dict[str, int]:
    return {column["name"]: column["rows"] for column in loss["columns"]}


def notices(account: Account, topic: str) -> list[str]:
    return [one["text"] for one in answered(account.get("notices"))["items"] if (one["type"], one.get("about")) == ("table.loss", topic)]


def test_a_table_takes_records_and_erasures_while_it_waits_and_is_whole_after_a_withdrawal(portal: Portal) -> None:
    node, shop = portal.node, Team(portal, "shop")
    topic, table = filled(node, shop, "ann", "bob-canary", settings=BY_KEY)
    trim(node, topic)
    assert "withheld" in answered(shop.account.post(f"topics/{topic}/check", {"maskedFields": ["card"]}))["tablesLose"][0]
    set_masks(portal, shop, topic, "card")
    assert counts(table.loss()) == {"card": 2, "_headers": 2}
    assert "card in 2" in answered(shop.account.post("sql", {"query": f"FROM {table.name}"}), 409)["detail"]
    assert "card" not in portal.account().get(table.path).text
    assert all("card in 2" in notices(account, topic)[0] for account in (shop.account, portal.administrator))

    write(node, topic, "cy")
    table.until(state="withheld", records=3)
    assert erase_and_wait(node, topic, "bob-canary")["verdict"]["result"] == "passed"
    assert not any(text in stored(table.folder()) for text in ("canary", "card of cy"))

    set_masks(portal, shop, topic)
    until_refilled(table)
    assert rows(table, "_key", "card") == [("ann", "card of ann"), ("cy", "card of cy")]
    assert not notices(shop.account, topic)


@pytest.mark.long
def test_a_row_with_an_error_gets_its_bytes_back_when_the_mask_ends(portal: Portal) -> None:
    node, shop = portal.node, Team(portal, "shop")
    topic, table = filled(node, shop, "ann")
    produce(node.bootstrap, topic, ["no schema reads this canary"])
    table.until(state="current", records=2)
    before = rows(table, "_value", "_error")
    assert "canary" in str(before) and "names no schema" in str(before)
    set_masks(portal, shop, topic, "card")
    table.until(state="current")
    assert "canary" not in str(rows(table, "_value"))
    set_masks(portal, shop, topic)
    until_served(lambda: set(rows(table, "_value", "_error")) == set(before))


@pytest.mark.long
def test_an_acceptance_covers_only_what_was_shown(portal: Portal) -> None:
    node, shop = portal.node, Team(portal, "shop")
    topic, table = filled(node, shop, "ann", "bob", "cy")
    node.myelin("topic", "trim", topic, "--before", "1", "--yes")
    set_masks(portal, shop, topic, "card")
    first = table.loss()
    assert first["rows"] == 1 and "table describe" in until_doctor(node, first["name"])["remedy"]
    until(lambda: any(f'topic="{topic}",cause="loss"' in name for name in samples(node)))

    node.myelin("topic", "trim", topic, "--before", "2", "--yes")
    # The portal refuses the name if the worker has counted again by now.
    assert shop.account.post(f"{table.path}/accept-loss", {"loss": first["name"]}).status_code in (200, 409)
    second = table.loss()
    assert second["rows"] == 2 and "card of ann" in stored(table.folder())

    page = f"/topics/{topic}/table"
    Pages(portal.address, shop.account).submit(page, f"{page}/accept-loss", loss=second["name"])
    table.until(state="current")
    assert "card of" not in stored(table.folder())
    until(lambda: any(second["name"] in str(entry) and "card in 2 rows" in str(entry) for entry in portal.audit()))

    set_masks(portal, shop, topic)
    until_served(lambda: "card" in table.load().schema().column_names)
    assert rows(table, "customer", "card") == [("ann", None), ("bob", None), ("cy", "card of cy")]


@pytest.mark.long
@pytest.mark.parametrize("cause", ["renaming", "tag"])
def test_a_learned_mask_is_withdrawn_by_a_platform_administrator(own_portal: Portal, cause: str) -> None:
    portal = own_portal
    node, shop = portal.node, Team(portal, "shop")
    topic, table = filled(node, shop, "ann")
    trim(node, topic)
    schema = json.loads(record("Sale", "customer", "phone" if cause == "renaming" else "card"))
    schema["fields"][1]["confluent:tags"] = ["PII"]
    number = Registry(node.registry).register(f"{topic}-value", json.dumps(schema))
    until(lambda: answered(shop.account.get(f"topics/{topic}"))["maskedFields"], "the portal has seen the tag")
    produce(node.bootstrap, topic, [f"\0\0\0\0{chr(number)}\6bob\14canary"])
    table.until(state="withheld", records=2)
    if cause == "tag":
        set_masks(portal, shop, topic)
    until(lambda: table.loss()["learnedMasks"] == ["card"], "the mask is a learned one", table.describe)
    answered(shop.account.post(f"{table.path}/withdraw-masks", {"masks": ["card"]}), 403)
    answered(portal.administrator.post(f"{table.path}/withdraw-masks", {"masks": ["card"]}))
    until_refilled(table)
    assert rows(table, "card") == ["card of ann", "canary" if cause == "tag" else None]
    assert ("canary" in stored(table.folder())) == (cause == "tag")


@pytest.mark.long
def test_a_suspected_renaming_that_needs_no_acceptance_is_told_and_can_be_undone(own_portal: Portal) -> None:
    portal = own_portal
    shop = Team(portal, "shop")
    topic, table = filled(portal.node, shop, "ann", maskedFields=["phone"])
    answered(shop.account.post(f"topics/{topic}/schemas/value/versions", {"format": "AVRO", "schema": record("Sale", "customer", "phone")}), 201)
    write(portal.node, topic, "bob")
    until(lambda: f"{topic} no longer has card" in shop.account.get("notices").text, "the owner is told", table.describe)
    table.until(state="current", records=2)
    assert "card of" not in stored(table.folder())
    answered(portal.administrator.post(f"{table.path}/withdraw-masks", {"masks": ["card"]}))
    until_served(lambda: "card" in table.load().schema().column_names)
    assert rows(table, "card") == ["card of ann", "card of bob"]


@pytest.mark.long
@pytest.mark.parametrize("is_permanent", [False, True])
def test_rows_count_once_their_schema_is_permanently_deleted(own_portal: Portal, is_permanent: bool) -> None:
    shop, registry = Team(own_portal, "shop"), Registry(own_portal.node.registry)
    topic, table = filled(own_portal.node, shop, "ann")
    registry.register(f"{topic}-value", record("Sale", "customer", "card", "store"))
    registry.call("DELETE", f"/subjects/{topic}-value/versions/1")
    if is_permanent:
        registry.call("DELETE", f"/subjects/{topic}-value/versions/1?permanent=true")
    set_masks(own_portal, shop, topic, "card")
    if is_permanent:
        assert counts(table.loss())["card"] == 1
    else:
        table.until(state="current")
    assert ("card of ann" in stored(table.folder())) == is_permanent


@pytest.mark.long
def test_text_lines_count_once_compaction_has_removed_their_records(portal: Portal) -> None:
    node, shop = portal.node, Team(portal, "shop")
    topic = shop.topic("lines", settings={"cleanup.policy": "compact"})
    produce(node.bootstrap, topic, ["first line", "second line"], key="k")
    table = Table(shop.account, topic)
    table.until(state="current", records=2)
    node.myelin("topic", "alter", topic, "--set=segment.ms=100", "--set=min.cleanable.dirty.ratio=0.01", "--yes")

    def is_compacted() -> bool:
        produce(node.bootstrap, topic, ["{}"], key="1")
        return "first line" not in node.myelin("topic", "consume", topic, "--from", "earliest", "--max", "1").stdout

    until(is_compacted)
    set_masks(portal, shop, topic, "email")
    assert counts(table.loss()) == {"_key": 1, "_value": 1, "_tombstone": 1}


@pytest.mark.long
def test_values_that_an_earlier_masker_has_left_go_through_the_gate(own_node: Callable[..., Node], tmp_path: Path) -> None:
    unpack(RELEASED / "lake-masked-any.tar.zst", tmp_path)
    expected = json.loads((tmp_path / "expected.json").read_text())
    node = own_node(data=tmp_path / "data", settings=PROMPT, environment=clock_at(datetime(2027, 1, 1, 0, 45, tzinfo=UTC), tmp_path))
    account = Account(f"http://127.0.0.1:{node.portal_port}")
    account.session.headers["authorization"] = expected["authorization"]
    until(lambda: account.get(f"topics/{expected['whole']}/table").ok)
    whole, trimmed = (Table(account, expected[name]) for name in ("whole", "trimmed"))
    assert counts(trimmed.loss()) == {"data.value": 2} and "canary" in stored(trimmed.folder())
    trimmed.accept_loss()
    for table in (trimmed, whole):
        query = {"query": f"SELECT data FROM {table.name}"}
        until(lambda query=query: (answer := account.post("sql", query)).ok and "canary" not in answer.text)
        assert "canary" not in stored(table.folder()) and "gold" in stored(table.folder())
