# SPDX-License-Identifier: Apache-2.0
"""A table of sales with personal data, and what its files and the doctor show of it."""

import io
import json

import pyarrow.parquet

from harness.lake.workers import Table
from harness.producer import Producer
from harness.registry import Registry, record
from harness.waiting import PATIENCE, until

# Replaced files would stay for an hour, so what goes is the protection's work.
PROMPT = {"myelin.lake.lease.ms": 1000}
BY_KEY = {"myelin.erasure.subject": "key"}


def until_refilled(table: Table) -> None:
    table.until(state="current", flaws=[])


def text_of(name, content):
    return repr(pyarrow.parquet.read_table(io.BytesIO(content)).to_pylist()) if name.endswith(".parquet") else repr(content)


def stored(folder):
    """All that the files in a folder have, whether or not a snapshot uses them."""
    return " ".join(text_of(path.name, path.read_bytes()) for path in folder.rglob("*.*"))


def rows(table, *columns):
    found = table.load().scan().to_arrow().sort_by("_offset").to_pylist()
    return [tuple(row[name] for name in columns) if len(columns) > 1 else row[columns[0]] for row in found]


def write(node, topic, *people, timestamp=0):
    """Avro records whose keys are their customers."""
    schema = Registry(node.registry).register(f"{topic}-value", record("Sale", "customer", "card"))
    producer = Producer({"bootstrap.servers": node.bootstrap})
    for person in people:
        fields = b"".join(bytes([2 * len(text)]) + text.encode() for text in (person, f"card of {person}"))
        value, headers = b"\0" + schema.to_bytes(4) + fields, {"paid": f"card of {person}"}
        producer.produce(topic, value, person, headers=headers, timestamp=timestamp)
    assert producer.flush(PATIENCE) == 0


def filled(node, team, *people, **more):
    topic = team.topic("sales", **more)
    write(node, topic, *people)
    table = Table(team.account, topic)
    table.until(state="current", records=len(people))
    return topic, table


def trim(node, topic):
    node.myelin("topic", "trim", topic, "--before", "end", "--yes")


def delete(table, topic):
    for path in (f"{table.path}?confirm=true", f"topics/{topic}"):
        answer = table.account.call("DELETE", path)
        assert answer.ok, answer.text


def doubts(order):
    return [check["name"].rpartition("/")[2] for check in order["verdict"]["checks"] if check["result"] != "passed"]


def findings(node):
    return json.loads(node.myelin("doctor", "tables", "--output", "json", check=False).stdout)["findings"]


def until_doctor(node, text):
    return until(lambda: [one for one in findings(node) if text in one["summary"]], text, lambda: findings(node))[0]


def until_forked(table, old, count):
    until(lambda: table.account.get(table.path).ok and table.folder() != old, "the table has a new folder", table.describe)
    table.until(state="current", records=count)
