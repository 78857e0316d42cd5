# SPDX-License-Identifier: Apache-2.0
"""`topic produce --input` stores all rows of a file or a pipe, or none."""

import json
import time
from pathlib import Path

import pytest

from harness.node import Node
from harness.producer import Producer
from harness.records import create
from harness.waiting import PATIENCE

pytestmark = pytest.mark.without_portal

SALE = {"type": "record", "name": "Sale", "fields": [
    {"name": "zip", "type": "int"},
    {"name": "amount", "type": {"type": "bytes", "logicalType": "decimal", "precision": 9, "scale": 2}}]}


def test_rows_are_checked_and_then_stored_as_json_or_in_the_topic_s_schema(node: Node, topic: str, tmp_path: Path) -> None:
    create(node, topic)
    produce = ("topic", "produce", topic, "--partition", "0", "--input")
    sheet = tmp_path / "sales.csv"
    sheet.write_text("ZIP;Amount\r\n01067;12,50\r\n", encoding="utf-16")

    # The bad row comes long after the first batch would have been sent.
    refused = node.myelin(*produce, "csv", input="zip,amount\n" + "80331,1.5\n" * 200_000 + "80331\n", check=False)
    assert refused.returncode == 1 and "line 200002 has 1 cell" in refused.stderr
    assert "decimal comma" in node.myelin(*produce, "csv", "--file", str(sheet), "--key-field", "ZIP").stderr
    node.myelin(*produce, "json", input=json.dumps({"sales": [{"n": 1}]}, indent=2))

    node.myelin("schema", "register", f"{topic}-value", "-", input=json.dumps(SALE))
    refused = node.myelin(*produce, "csv", input="zip,amount\n1,1.5\n2,0.125\n", check=False)
    assert refused.returncode == 1 and "line 3 does not fit" in refused.stderr
    node.myelin(*produce, "csv", "--file", str(sheet))
    node.myelin(*produce, "jsonl", input='{"zip": 2, "amount": 3}\n')

    assert node.myelin("topic", "consume", topic, "--format", "%k %v\\n").stdout.splitlines() == [
        '01067 {"ZIP":"01067","Amount":12.50}', ' {"n":1}', ' {"zip":1067,"amount":12.50}', ' {"zip":2,"amount":3.00}']
    assert "add --input csv" in node.myelin("topic", "produce", topic, "--file", str(sheet)).stderr


def test_a_further_file_keeps_the_topic_s_types_and_the_format_of_its_keys(node: Node, topic: str) -> None:
    node.myelin("topic", "create", topic, "--partitions", "1", "--set", "myelin.key.format=long")
    load = ("topic", "produce", topic, "--input", "csv", "--key-field", "id")
    node.myelin(*load, input="id,zip,total\n4711,01067,5\n")
    assert "stay text as in the topic" in node.myelin(*load, input="id,zip,total\n7,10115,NA\n").stderr
    assert "is not in the format 'long'" in node.myelin("topic", "produce", topic, "--key", "x", "--value", "1", check=False).stderr
    node.myelin("topic", "produce", topic, "--key", "7", "--value", "", "--empty-as-null")
    assert node.myelin("topic", "consume", topic, "--format", "%K %k %v\\n").stdout.splitlines() == [
        '8 4711 {"id":4711,"zip":"01067","total":5}', '8 7 {"id":7,"zip":"10115","total":null}', "8 7 "]
    assert node.myelin("topic", "consume", topic, "--from", "-1", "--verbose").stdout.endswith("  7    (tombstone)\n")


def test_printed_records_are_copied_whole_and_not_stored_as_values(node: Node, topic: str) -> None:
    copy, now = f"{topic}-copy", int(time.time() * 1000)
    create(node, topic)
    create(node, copy)
    producer = Producer({"bootstrap.servers": node.bootstrap})
    for age, (key, value) in enumerate([(b"k", b'{"id": 1}'), (b"\xff", b"\x00\xfe\n"), (None, b""), (b"k", None)]):
        producer.produce(topic, value, key, headers=[("h", b"\x80"), ("h", None)], timestamp=now - age)
    assert producer.flush(PATIENCE) == 0
    printed = node.myelin("topic", "consume", topic, "--output", "json").stdout

    refused = node.myelin("topic", "produce", copy, "--input", "jsonl", input=printed, check=False)
    assert refused.returncode == 1 and "--input records" in refused.stderr
    node.myelin("topic", "produce", copy, "--input", "records", input=printed)
    assert node.myelin("topic", "consume", copy, "--output", "json").stdout == printed.replace(topic, copy)


def test_a_dry_run_shows_what_a_load_stores_and_a_period_has_exactly_its_records(node: Node, topic: str) -> None:
    create(node, topic)
    load = ("topic", "produce", topic, "--input", "csv", "--timestamp-field", "at")
    rows = "at,n\n" + "".join(f"2020-01-0{day},{day}\n" for day in (1, 3, 9, 4, 1, 5, 6))
    assert "retention would delete" in node.myelin(*load, input=rows, check=False).stderr
    node.myelin("topic", "alter", topic, "--set", "retention.ms=-1")

    preview = json.loads(node.myelin(*load, "--dry-run", "--output", "json", input=rows).stdout)
    assert preview["recordCount"] == 7 and preview["columns"] == [{"name": "at", "type": "text"}, {"name": "n", "type": "number"}]
    assert preview["firstRecords"][0] == {"timestamp": 1_577_836_800_000, "key": None, "value": '{"at":"2020-01-01","n":1}'}
    assert node.myelin("topic", "consume", topic).stdout == ""

    node.myelin(*load, input=rows)
    period = node.myelin("topic", "consume", topic, "--from", "2020-01-02", "--until", "2020-01-06").stdout
    assert [json.loads(line)["n"] for line in period.splitlines()] == [3, 4, 5]
