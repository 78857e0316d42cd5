# SPDX-License-Identifier: Apache-2.0
"""The table of a change stream has the database's values, and a sum that may be partial comes with a warning."""

import json
import re
from collections.abc import Callable
from datetime import date, datetime
from decimal import Decimal
from pathlib import Path
from typing import Any

import pytest

from harness import captured
from harness.erasure import erase_and_wait, finished, request_privacy
from harness.lake.sales import delete, doubts, rows, stored, trim
from harness.lake.workers import Table, produce, sql
from harness.portal.api import Pages, Portal
from harness.portal.command_line import tool
from harness.portal.tenant_clients import Team, answered
from harness.registry import Registry
from harness.waiting import until

PORTAL_SETTINGS = {"myelin.sql.timeout.ms": 120_000}
MANUAL = (Path(__file__).parents[3] / "docs/reference/tables.md").read_text()
# How to read the database's text of a column.
READERS: dict[str, Callable[[str], Any]] = {
    **dict.fromkeys(["id", "children", "visits", "points"], int), **dict.fromkeys(["name", "email", "token", "wakes"], str),
    **dict.fromkeys(["seen", "billed", "joined"], datetime.fromisoformat), **dict.fromkeys(["active", "tags", "lucky"], json.loads),
    "balance": Decimal, "ratio": Decimal, "credit": lambda text: Decimal(re.sub("[$,]", "", text)), "height": float, "score": float,
    "born": date.fromisoformat, "photo": lambda text: bytes.fromhex(text[2:])}


def replayed(portal: Portal, form: str, **more: Any) -> tuple[str, Table]:
    team = Team(portal, "shop")
    topic = team.topic("customers", **more)
    captured.replay(form, topic, {"bootstrap.servers": portal.node.bootstrap}, {"url": portal.node.registry})
    table = Table(team.account, topic)
    assert table.until(state="current", records=len(captured.EVENTS))["errorRecords"] == 0, rows(table, "_error")
    return topic, table


@pytest.mark.parametrize("form", ["avro", "json"])
def test_the_table_has_the_values_of_the_database(portal: Portal, form: str) -> None:
    _, table = replayed(portal, form)
    state = {json.loads(key)["id"]: row for key, row in rows(table, "_key", "after")}
    wanted = [{name: row[name] and read(row[name]) for name, read in READERS.items()} for row in captured.database()["rows"]]
    assert [{name: row[name] for name in READERS} for _, row in sorted(state.items()) if row] == wanted
    assert state[1]["plan"] == ("basic" if form == "avro" else None)
    answer = sql(table.account, re.findall(r"SELECT after\.\*[^;]*", MANUAL)[0].replace("shop.customers", table.name))
    assert sorted(row[0] for row in answer["rows"]) == [row["id"] for row in wanted] and "warnings" not in answer


@pytest.mark.long
@pytest.mark.parametrize("form", captured.FORMS)
def test_masks_and_erasures_reach_the_columns(portal: Portal, form: str) -> None:
    topic, table = replayed(portal, form, maskedFields=["name"])
    assert "Ashgrove" not in stored(table.folder())
    query = f"SELECT count(*) FROM {table.name} WHERE (source::JSON->>'name') <> '' AND (after::JSON->>'city') = 'Bath'"
    assert sql(table.account, query)["rows"] == [[1]]
    portal.node.myelin("topic", "alter", topic, "--set", "myelin.erasure.subject=key")
    erase_and_wait(portal.node, topic, "3")
    table.until(state="current", records=sum(customer != 3 for _, customer in captured.EVENTS))
    assert "customer3@" not in stored(table.folder()) and "customer1@" in stored(table.folder())

    masks = ["name", "payload.email" if form == "json" else "email"]
    answered(table.account.call("PATCH", f"topics/{topic}", {"maskedFields": masks}))
    table.until(state="current", errorRecords=0)
    assert "@example" not in stored(table.folder()) and sql(table.account, query)["rows"] == [[1]]


@pytest.mark.long
@pytest.mark.parametrize("form", captured.FORMS)
def test_rows_are_found_erased_and_masked_after_their_records_have_left_the_topic(portal: Portal, form: str) -> None:
    node, officer = portal.node, portal.privacy_officer()
    topic, table = replayed(portal, form)
    trim(node, topic)
    whole_path = "field:payload.after.id" if form == "json" else "field:after.id"
    left = [customer for _, customer in captured.EVENTS]
    for source, subject, customer in (
            ("key", "2", 2), ("field:id", "4", 4), (whole_path, "10", 10), ("field:email", "customer9@example.com", 9)):
        node.myelin("topic", "alter", topic, "--set", f"myelin.erasure.subject={source}")
        assert doubts(erase_and_wait(node, topic, subject)) == [], source
        left = [one for one in left if one != customer]
        table.until(state="current", records=len(left))
        assert f"customer{customer}@" not in stored(table.folder())
    export = request_privacy(officer, "export", "customer7@example.com")
    finished(officer, export)
    lines = map(json.loads, officer.get(f"privacy-requests/{export}/export").text.splitlines())
    assert [line["row"]["after"]["id"] for line in lines if line["topic"] == topic] == [7]

    def content(*masked: str) -> list[Any]:
        images = [json.loads(one) if isinstance(one, str) else one for pair in rows(table, "before", "after") for one in pair]
        return [one and {name: one[name] for name in one if name not in masked} for one in images] + rows(table, "_key", "op", "source")

    wanted = content("name", "email")
    answered(table.account.call("PATCH", f"topics/{topic}", {"maskedFields": ["name", "email"]}))
    table.accept_loss()
    table.until(state="current", errorRecords=0)
    assert not re.search("@example|Ashgrove", stored(table.folder())) and content("name", "email") == wanted
    assert doubts(erase_and_wait(node, topic, "customer7@example.com")) == []
    table.until(state="current", records=len(left) - 1)
    delete(table, topic)


@pytest.mark.long
def test_everybody_is_told_of_a_split_column_until_a_rebuild_joins_it(portal: Portal) -> None:
    team, node = Team(portal, "shop"), portal.node
    topic = team.topic("payments")

    def pay(kind: str, encoded: str) -> None:
        schema = json.dumps({"type": "record", "name": "Payment", "fields": [{"name": "amount", "type": kind}]})
        produce(node.bootstrap, topic, [f"\0\0\0\0{chr(Registry(node.registry).register(f'{topic}-value', schema))}{encoded}"])

    pay("bytes", "\0021")
    table = Table(team.account, topic)
    table.until(records=1)
    pay("string", "\0022")
    produce(node.bootstrap, topic, ["no payment"])
    table.until(records=3, errorRecords=1)
    query, told = f"SELECT count(amount) FROM {table.name}", "amount and amount__2"
    assert sql(team.account, f"SELECT count(*), max(_offset) FROM {table.name}")["rows"] == [[3, 2]]
    assert "several types" in sql(team.account, f"FROM {table.name}", 409)["detail"]
    assert "several types" in sql(team.account, query, 409)["detail"] and table.accept_flaws() == ["split"]
    assert "1 record was not read" in tool(portal, team.account, "sql", query).stderr
    pages = Pages(portal.address, team.account)
    assert told in pages.text(f"/topics/{topic}/table")
    until(lambda: told in str(team.get("notices")))
    assert told not in Team(portal, "other").account.get(table.path).text

    answered(team.account.post(f"{table.path}/rebuild?confirm=true"))
    table.until(state="current", records=3, warnings=[])
    assert sql(team.account, query)["rows"] == [[2]]
