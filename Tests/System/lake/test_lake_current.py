# SPDX-License-Identifier: Apache-2.0
"""The current state of a topic. test_change_streams.py has that of a captured stream, under a mask and an erasure."""

import json
import time
from contextlib import closing
from typing import Any

import pyarrow.parquet
import pytest
from pyiceberg.exceptions import ForbiddenError

from harness import compaction
from harness.erasure import erase_and_wait
from harness.lake.workers import PROMPT, Table, sql
from harness.portal.api import Pages, Portal
from harness.portal.command_line import tool
from harness.portal.tenant_clients import Team, answered
from harness.producer import Producer
from harness.waiting import until

PORTAL_SETTINGS = PROMPT | {"myelin.lake.file.bytes": 8192}


def write(portal: Portal, topic: str, values: dict[str | None, str | None], days_ago: int = 0, partition: int = 0) -> None:
    producer = Producer({"bootstrap.servers": portal.node.bootstrap})
    for key, value in values.items():
        producer.produce(topic, value, key, partition=partition, timestamp=int((time.time() - days_ago * 86_400) * 1000))
    producer.flush()


def state(table: Table) -> list[tuple[str, str]]:
    table.until_current()
    return sorted((row["_key"], row["_value"]) for row in table.load("_current").scan().to_arrow().to_pylist())


def test_the_state_has_the_last_value_of_each_key_for_the_topics_readers(portal: Portal) -> None:
    shop, other = Team(portal, "shop"), Team(portal, "other")
    topic = shop.topic("prices", partitions=2)
    write(portal, topic, {"a": "1", "b": "1", "c": "1", None: "1"})
    write(portal, topic, {"a": "2", "b": None}, partition=1)
    table = Table(shop.account, topic, current=True)
    assert state(table) == [("a", "2"), ("c", "1")]
    assert answered(shop.account.call("PUT", table.path, {"lagSeconds": 2}))["currentTable"]["skippedRecords"] == 1
    query = {"query": f"SELECT count(*), (SELECT count(*) FROM {table.name}) FROM {table.name}_current"}
    assert other.account.post("sql", query).status_code == 403
    shop.grant(other.application("reports"), topic)
    answer = answered(until(lambda: other.account.post("sql", query)))
    assert answer["rows"] == [[2, 6]]
    assert answered(other.account.post("sql", {"query": "SHOW TABLES"}))["rows"] == [[table.name], [f"{table.name}_current"]]
    assert [one["name"] for one in shop.get("tables")["items"]] == ["prices"]
    assert "current state" in tool(portal, shop.account, "table", "describe", f"{table.name}_current").stdout
    answered(shop.account.call("PUT", table.path, {"current": False}))
    assert answered(other.account.post("sql", {"query": "SHOW TABLES"}))["rows"] == [[table.name]]
    until(lambda: not list(table.folder().glob("*/*/*.*")), "the state's files are deleted")


@pytest.mark.long
def test_a_renamed_key_withholds_the_state_until_a_new_snapshot(portal: Portal) -> None:
    def send(op: str, name: str, number: int, snapshot: str = "false") -> None:
        source = {"connector": "postgresql", "name": "shop", "table": "items", "snapshot": snapshot}
        event = {"before": None, "after": {name: number}, "source": source, "op": op, "ts_ms": int(time.time() * 1000)}
        write(portal, topic, {json.dumps({name: number}): json.dumps(event)})

    def answer(status: int = 200) -> dict[str, Any]:
        table.until_current()
        return sql(shop.account, f"SELECT count(*) FROM {table.name}_current", status)

    shop = Team(portal, "shop")
    topic = shop.topic("items")
    send("c", "id", 1)
    table = Table(shop.account, topic, current=True)
    assert answer()["rows"] == [[1]]
    send("u", "item_id", 1)
    assert "fields of the key" in answer(409)["detail"]
    assert [flaw["name"] for flaw in table.describe()["flaws"]] == ["former-keys", "former-columns"]
    send("r", "item_id", 1, "last")
    assert answer()["rows"] == [[1]] and table.describe()["flaws"] == []


@pytest.mark.long
def test_an_added_column_withholds_only_itself_from_sql(portal: Portal) -> None:
    def struct(*names: str) -> dict[str, Any]:
        return {"type": "struct", "optional": True, "fields": [{"field": name, "type": "string", "optional": True} for name in names]}

    def send(row: dict[str, str]) -> None:
        source = {"connector": "postgresql", "name": "shop", "table": "items"}
        parts = {"before": struct(*row), "after": struct(*row), "source": struct(*source), "op": {"type": "string"}}
        schema = {"type": "struct", "fields": [{"field": name} | part for name, part in parts.items()]}
        write(portal, topic, {row["id"]: json.dumps({"schema": schema, "payload": {"before": None, "after": row, "source": source, "op": "c"}})})
        table.until_current()

    shop = Team(portal, "shop")
    topic = shop.topic("items")
    table = Table(shop.account, topic, current=True)
    send({"id": "a", "city": "Bath"})
    send({"id": "b", "city": "Rome", "plan": "gold"})
    assert sql(shop.account, f"SELECT city FROM {table.name}_current ORDER BY id")["rows"] == [["Bath"], ["Rome"]]
    for columns in ("plan", "*"):
        assert "columns have changed" in sql(shop.account, f"SELECT {columns} FROM {table.name}_current", 409)["detail"]
    with pytest.raises(ForbiddenError):
        table.load("_current")


def test_a_state_that_lacks_its_beginning_is_withheld_until_that_is_accepted(portal: Portal) -> None:
    shop = Team(portal, "shop")
    topic = shop.topic("prices", partitions=1)
    write(portal, topic, {"a": "1", "b": "1"})
    portal.node.myelin("topic", "trim", topic, "--before", "1", "--yes")
    table = Table(shop.account, topic, current=True)
    table.until_current()
    shown = table.describe()
    (flaw,) = shown["flaws"]
    assert (shown["state"], shown["health"]["state"]) == ("current", "failing") and table.values() == ["1"]
    assert f"accept-loss {topic} {flaw['name']}" in sql(shop.account, f"FROM {table.name}_current", 409)["detail"]
    with pytest.raises(ForbiddenError, match="lacks the keys"):
        table.load("_current")
    assert flaw["name"] in tool(portal, shop.account, "table", "describe", topic).stdout
    page = f"/topics/{topic}/table"
    Pages(portal.address, shop.account).submit(page, f"{page}/accept-loss", loss=flaw["name"])
    assert state(table) == [("b", "1")]


@pytest.mark.long
def test_a_table_notes_the_deletions_that_compaction_took_before_it_had_them() -> None:
    def restart(concurrency: int) -> None:
        portal.node.stop()
        portal.node.settings["myelin.lake.concurrency"] = concurrency
        portal.node.start()

    def is_compacted() -> bool:
        write(portal, topic, {"kept": "2"})
        return all(key == "kept" for _, key, _ in compaction.read(portal.node.bootstrap, topic))

    with closing(Portal(**PORTAL_SETTINGS | compaction.SETTINGS)) as portal:
        shop = Team(portal, "shop")
        topic = shop.topic("prices")
        settings = compaction.TOPIC | {"delete.retention.ms": "1"}
        portal.node.myelin("topic", "alter", topic, *(f"--set={name}={value}" for name, value in settings.items()), "--yes")
        write(portal, topic, {"deleted": "1", "kept": "1"})
        table = Table(shop.account, topic, current=True)
        table.until(records=2, gaps=[])
        restart(0)
        write(portal, topic, {"deleted": None})
        until(is_compacted)
        restart(1)
        gap = until(lambda: table.describe()["gaps"])[0]
        assert (gap["cause"], gap["from"]) == ("compacted", 2)
        table.until_current()
        assert "delete.retention.ms" in sql(shop.account, f"SELECT * FROM {table.name}_current", 409)["detail"]


@pytest.mark.long
def test_a_growing_state_gets_more_files_and_a_change_rewrites_one(portal: Portal) -> None:
    def files() -> set[str]:
        return {task.file.file_path for task in table.load("_current").scan().plan_files()}

    shop = Team(portal, "shop")
    topic = shop.topic("prices")
    table = Table(shop.account, topic, current=True)
    assert state(table) == []
    write(portal, topic, {"first": "1"})
    assert table.until_current()["files"] == 1
    write(portal, topic, values := {str(number): "1" for number in range(400)})
    assert table.until_current()["files"] > 1
    before = files()
    write(portal, topic, {"7": "2"})
    assert state(table) == sorted((values | {"first": "1", "7": "2"}).items())
    assert len(before - files()) == 1
    until(lambda: len(list(table.folder().glob("*/data/*"))) == 2 * len(before), "replaced files are deleted")
    for file in table.folder().glob("basis/data/*"):
        file.unlink()
    write(portal, topic, {"first": None})
    assert state(table) == sorted((values | {"7": "2"}).items())


@pytest.mark.parametrize("masks", [[], pytest.param(["seat"], marks=pytest.mark.long)])
def test_an_erasure_does_not_make_an_older_value_current(portal: Portal, masks: list[str]) -> None:
    shop = Team(portal, "shop")
    topic = shop.topic("seats", maskedFields=masks, settings={"cleanup.policy": "compact", "myelin.erasure.subject": "field:holder"})
    for seat, holder in ((1, "bob"), (2, "cy"), (1, "ann")):
        write(portal, topic, {json.dumps({"seat": seat}): json.dumps({"holder": holder})})
    table = Table(shop.account, topic, current=True)
    table.until(records=3)
    assert erase_and_wait(portal.node, topic, "ann")["verdict"]["result"] == "passed"
    table.until(records=1)
    assert [json.loads(value) for _, value in state(table)] == [{"holder": "cy"}]


@pytest.mark.long
def test_retention_keeps_the_rows_from_which_the_state_follows_after_an_erasure(portal: Portal) -> None:
    shop = Team(portal, "shop")
    topic = shop.topic("prices")
    answered(shop.account.call("PATCH", f"topics/{topic}", {"settings": {"myelin.erasure.subject": "key"}}))
    write(portal, topic, {"kept": "1", "changed": "2", "deleted": "3", "erased": "4"}, days_ago=5)
    write(portal, topic, {"deleted": None}, days_ago=4)
    write(portal, topic, {"changed": "5"})
    table = Table(shop.account, topic, current=True)
    table.until(records=6)
    answered(shop.account.call("PUT", f"{table.path}?confirm=true", {"retentionDays": 1}))
    table.until(records=3)
    assert shop.account.call("PUT", table.path, {"current": False}).status_code == 409
    order = "erasures/" + shop.account.post("erasures", {"topic": topic, "subjects": ["erased"]}).json()["id"]
    until(lambda: shop.get(order)["stage"] == "certified", facts=lambda: shop.get(order))
    assert state(table) == [("changed", "5"), ("kept", "1")]
    stored = str([pyarrow.parquet.read_table(file).to_pylist() for file in table.folder().rglob("*.parquet")])
    assert "kept" in stored and "erased" not in stored and "deleted" not in stored
