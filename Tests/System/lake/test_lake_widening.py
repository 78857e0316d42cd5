# SPDX-License-Identifier: Apache-2.0
"""A field keeps one column while its type changes, and the portal's SQL and pyiceberg give back each value as it was sent."""

import json
import random
import time
from datetime import date, datetime
from decimal import Decimal
from pathlib import Path
from typing import Any

import pytest
import requests

from harness.lake.sales import PROMPT
from harness.lake.workers import Table, produce, sql
from harness.portal.api import Portal
from harness.portal.command_line import tool
from harness.portal.tenant_clients import Team, answered
from harness.registry import Registry
from harness.waiting import PATIENCE, until

PORTAL_SETTINGS = PROMPT

# Made-up values as JSON text. Those of one kind share a type.
INTEGERS, AMOUNTS, DOUBLES = ["0", "-7", "10115"], ["19.99", "-0.5", "1e3"], ["3.3000000000000003", "1e-20"]
TIMES = ['"2027-01-05T08:00:00Z"', '"2027-01-05T13:30:00.25+05:30"']
KINDS = [
    INTEGERS, AMOUNTS, DOUBLES, TIMES, ["1.08345", "0.000000001"], ["9007199254740993"], ["37.774929500000002"],
    ["123456789012345678901234567890123456"], ["1e999"], ["true", "false"], ['"01067"', '""', '"K\\u00f6ln \\"1\\""'],
    ['"2027-01-05"'], ['"2027-01-05T08:00:00"'], ['"2027-01-05T08:00:00.123456789Z"'], ["null"], ["[]"], ["{}"]]
WRAPPERS = ["%s", "%s", "[%s, null]", '{"a": %s}', '{"a": {"b": 1, "c": %s}}', '{"17": %s}']
# These show that a column does not become text without need.
TYPED = {"amount": ([INTEGERS, AMOUNTS], "decimal(38, 4)"), "ratio": ([INTEGERS, AMOUNTS, DOUBLES], "double"),
         "at": ([["null"], TIMES], "timestamptz")}
SLICE_COUNT, DAY_MS = 4, 86_400_000


def parse(text: str) -> Any:
    return json.loads(text, parse_float=Decimal)


def is_same(sent: Any, read: Any) -> bool:
    if isinstance(sent, str):
        return sent == read or bool(moment(sent)) and moment(sent) == moment(str(read))
    if isinstance(read, str):
        return parse(read) == sent and sent is not None
    if isinstance(sent, dict) and read is not None:
        # A struct has a null for each member that the object lacks, and pyiceberg gives a map as pairs.
        return all(is_same(sent.get(name), dict(read).get(name)) for name in sent | dict(read))
    if isinstance(sent, list):
        return read is not None and len(sent) == len(read) and all(map(is_same, sent, read))
    if isinstance(sent, bool) or sent is None or read is None:
        return sent is read
    return not isinstance(read, bool) and sent == Decimal(str(read))


def moment(text: str) -> date | None:
    """None also for a time that Python would round."""
    try:
        return None if "123456789" in text else (date if len(text) == 10 else datetime).fromisoformat(text)
    except ValueError:
        return None


def slices_of(chance: random.Random) -> list[list[str]]:
    """Each field takes up its further kinds of values in slices of its own."""
    fields = {name: [("%s", kind) for kind in kinds] for name, (kinds, _) in TYPED.items()}
    for number in range(40):
        usual = chance.choice(WRAPPERS)
        fields[f"f{number}"] = [(usual if chance.random() < 0.8 else chance.choice(WRAPPERS), chance.choice(KINDS[:chance.choice([8, 99])]))
                                for _ in range(chance.randint(1, 3))]
    slices: list[list[dict[str, str]]] = [[{} for _ in range(chance.randint(3, 6))] for _ in range(SLICE_COUNT)]
    for name, forms in fields.items():
        records = [record for records in slices for record in records]
        for (wrapper, kind), record in zip(forms * 2, chance.sample(records, 2 * len(forms)), strict=True):
            record[name] = wrapper % chance.choice(kind)
    return [["{" + ", ".join(f'"{name}": {value}' for name, value in record.items()) + "}" for record in records] for records in slices]


@pytest.mark.parametrize("seed", [1, *(pytest.param(seed, marks=pytest.mark.long) for seed in range(2, 7))])
def test_each_value_comes_back_as_it_was_sent(portal: Portal, seed: int) -> None:
    team, chance = Team(portal, "shop"), random.Random(seed)
    topic = team.topic("events")
    table, sent = Table(team.account, topic, infer=True), []
    for records in slices_of(chance):
        produce(portal.node.bootstrap, topic, records, timestamp=int(time.time() * 1_000) - chance.randrange(3) * DAY_MS)
        sent += map(parse, records)
        columns = table.until(records=len(sent), errorRecords=0, warnings=[])["columns"]
        answer = parse(team.account.post("sql", {"query": f"FROM {table.name} ORDER BY _offset"}).text)
        by_sql = [dict(zip(answer["columns"], row, strict=True)) for row in answer["rows"]]
        by_pyiceberg = table.load().scan().to_arrow().sort_by("_offset").to_pylist()
        names = {name for record in sent for name in record}
        assert names == {name for name in answer["columns"] if not name.startswith("_")}
        for rows in (by_sql, by_pyiceberg):
            for record, row in zip(sent, rows, strict=True):
                # pyiceberg reads a null list of structs as an empty list.
                known = [name for name in names if rows is by_sql or record.get(name) is not None or row[name] != []]
                assert not {name: (record.get(name), row[name]) for name in known if not is_same(record.get(name), row[name])}
    assert {column["name"]: column["type"] for column in columns if column["name"] in TYPED} == {name: kind for name, (_, kind) in TYPED.items()}


@pytest.mark.long
def test_a_schema_that_changes_long_to_double_keeps_one_column(portal: Portal) -> None:
    team, node = Team(portal, "shop"), portal.node
    topic = team.topic("payments")
    table = Table(team.account, topic, current=True)
    for count, (kind, encoded) in enumerate([("long", "\2"), ("double", "\0" * 6 + "\4@")], start=1):
        schema = json.dumps({"type": "record", "name": "Payment", "fields": [{"name": "amount", "type": kind}]})
        produce(node.bootstrap, topic, [f"\0\0\0\0{chr(Registry(node.registry).register(f'{topic}-value', schema))}{encoded}"], key=kind)
        table.until(records=count, warnings=[])
        table.until_current()
    for suffix in ("", "_current"):
        assert sql(team.account, f"SELECT sum(amount) FROM {table.name}{suffix}")["rows"] == [[3.5]]
        assert sorted(table.load(suffix).scan().to_arrow()["amount"].to_pylist()) == [1, 2.5]
    assert table.load().scan(snapshot_id=table.load().snapshots()[-3].snapshot_id).to_arrow()["amount"].to_pylist() == [1]


def test_a_file_declares_a_type_and_ends_that_without_losing_a_value(portal: Portal, tmp_path: Path) -> None:
    team, file = Team(portal, "shop"), tmp_path / "tables.yaml"
    topic = team.topic("orders")
    produce(portal.node.bootstrap, topic, ['{"total": 1, "email": "ann@example.com"}', '{"total": "n/a"}'], key="a")
    answered(team.account.call("PATCH", f"topics/{topic}", {"maskedFields": ["email"]}))
    table = Table(team.account, topic, infer=True, current=True)
    for types, error_count, totals in (("{Total: long}", 1, [1, None]), ("{}", 0, ["1", "n/a"])):
        file.write_text(f"topics: [{{name: {topic}, table: {{columnTypes: {types}}}}}]")
        assert [tool(portal, team.account, "apply", "--yes", "-f", str(file)).stdout.endswith(end)
                for end in ("1 change made\n", "nothing to do\n")] == [True, True]
        assert "email" not in str(table.until(records=2, errorRecords=error_count)["columns"])
        assert table.load().scan().to_arrow().sort_by("_offset")["total"].to_pylist() == totals
        table.until_current()
        assert sql(team.account, f"SELECT total FROM {table.name}_current")["rows"] == [totals[1:]]


@pytest.mark.long
def test_earlier_rows_get_columns_and_the_table_says_why_one_is_text(portal: Portal) -> None:
    team = Team(portal, "shop")
    topic = team.topic("days")
    produce(portal.node.bootstrap, topic, ['{"amt": 1.5, "zip": "n/a"}', '{"Amt": 7, "ZIP": 10115}'])
    table = Table(team.account, topic)
    table.until(records=2)
    assert tool(portal, team.account, "table", "create", topic, "--infer").returncode == 0
    until(lambda: "amt" in str(table.describe().get("columns")), "the table has columns", table.describe)
    assert sql(team.account, f"SELECT sum(amt), count(zip) FROM {table.name}")["rows"] == [[8.5, 2]]
    advice = f"numbers and strings. To declare its type, run 'myelin table create {topic} --column zip:double'"
    assert advice in tool(portal, team.account, "table", "describe", topic).stdout
    assert [column["name"] for column in table.describe()["columns"] if "notes" in column] == ["zip"]


def test_an_export_loads_back_with_its_mixed_columns_and_the_fields_that_have_no_column(portal: Portal, tmp_path: Path) -> None:
    team, file = Team(portal, "shop"), tmp_path / "export.csv"
    topic = team.topic("wide", partitions=1)
    values = [json.dumps({"v": 9, "at": {"zip": "x"}} | {f"f{number}": number for number in range(500)}), '{"v": "n/a", "at": {"zip": 1}}']
    produce(portal.node.bootstrap, topic, values, key="k")
    table = Table(team.account, topic, infer=True)
    table.until(records=2)

    def copy(name: str, columns: str) -> list[str]:
        file.write_text(tool(portal, team.account, "sql", f"SELECT {columns} FROM {table.name} ORDER BY _offset", "--format", "csv").stdout)
        portal.node.myelin("topic", "produce", target := team.topic(name, partitions=1), "--input", "csv", "--file", str(file))
        return portal.node.myelin("topic", "consume", target).stdout.splitlines()

    assert copy("whole", "*") == values
    assert copy("some", 'v, "at"') == ['{"v":9,"at":{"zip":"x"}}', '{"v":"n/a","at":{"zip":1}}']
    for columns in ("f499", "* EXCLUDE (_value)"):
        refused = team.account.post("sql", {"query": f"SELECT {columns} FROM {table.name}"})
        assert not refused.ok and "further fields are only in _value" in refused.text


@pytest.mark.long
def test_rows_from_before_a_json_schema_get_its_columns(portal: Portal) -> None:
    team, node = Team(portal, "shop"), portal.node
    topic = team.topic("totals")
    produce(node.bootstrap, topic, ['{"total": 1}'])
    table = Table(team.account, topic)
    table.until(records=1)
    schema = json.dumps({"type": "object", "properties": {"total": {"type": "integer"}}})
    Registry(node.registry).register(f"{topic}-value", schema, schemaType="JSON")
    refused = tool(portal, team.account, "table", "create", topic, "--infer")
    assert refused.returncode == 1 and "has a schema" in refused.stderr
    produce(node.bootstrap, topic, ['{"total": 2}'])
    table.until(records=2, warnings=[])
    assert sql(team.account, f"SELECT sum(total) FROM {table.name}")["rows"] == [[3]]


def test_a_schema_that_is_only_associated_overrules_the_wish_to_infer_and_refuses_the_demand(portal: Portal) -> None:
    team, node = Team(portal, "shop"), portal.node
    topic = team.topic("linked")
    Registry(node.registry).register(f"{topic}.Order", '"string"')
    link = {"resourceName": topic, "resourceNamespace": "test", "resourceId": topic, "associations": [{"subject": f"{topic}.Order"}]}
    assert requests.post(f"{node.registry}/associations", json=link, timeout=PATIENCE).ok
    refused = tool(portal, team.account, "table", "create", topic, "--infer")
    assert refused.returncode == 1 and "has a schema" in refused.stderr
    for _ in ("creates it", "repeats that"):
        assert not Table(team.account, topic, infer=True).describe().get("infer")


@pytest.mark.long
def test_decimals_of_protobuf_are_compared_only_with_the_cast_that_the_refusal_names(portal: Portal) -> None:
    team, node = Team(portal, "shop"), portal.node
    topic = team.topic("prices")
    schema = 'syntax = "proto3"; import "confluent/type/decimal.proto"; message Offer { confluent.type.Decimal price = 1; }'
    Registry(node.registry).register(f"{topic}-value", schema, schemaType="PROTOBUF")
    node.myelin("topic", "produce", topic, "--input", "jsonl", input='{"price": 9.5}\n{"price": 10.25}\n')
    table = Table(team.account, topic)
    table.until(records=2)
    refusal, cast = sql(team.account, f"SELECT max(price) FROM {table.name}", 422)["detail"], "CAST(price AS DECIMAL(38, 9))"
    assert cast in refusal and "--column" not in refusal + json.dumps(table.describe())
    assert Decimal(str(sql(team.account, f"SELECT max({cast}) FROM {table.name}")["rows"][0][0])) == Decimal("10.25")
