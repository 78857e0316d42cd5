# SPDX-License-Identifier: Apache-2.0
"""A node with more partitions than it may open files."""

import os
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path

import pytest

from harness import needs
from harness.node import Node
from harness.process import limited
from harness.protocol import wire
from harness.records import create
from harness.waiting import PATIENCE_MS, until

pytestmark = pytest.mark.without_portal

# `make nightly` asks for 100,000, which gives a limit of 20,000.
PARTITION_COUNT = int(os.environ.get("MYELIN_PARTITIONS", "600"))
OPEN_FILE_COUNT = max(384, PARTITION_COUNT // 5)
TOPIC_SIZE = min(PARTITION_COUNT, 10_000)
# The records have an old timestamp, which must neither remove them nor begin a segment.
SETTINGS = {"num.network.threads": 2, "myelin.cluster.partitions.max": 150_000, "log.retention.ms": -1, "log.roll.ms": 1 << 50}


def value(topic: str, partition: int, offset: int) -> bytes:
    return f"<{topic} {partition} {offset}>".encode()


def write_all(node: Node, topic: str, count: int, offset: int) -> None:
    """Sends one request with a record for each partition, and expects that it gets `offset`."""
    batches = [wire.batch([wire.record(value(topic, index, offset))]) for index in range(count)]
    parts = wire.array([wire.int32(index) + wire.byte_string(batch) for index, batch in enumerate(batches)])
    body = wire.string(None) + wire.int16(-1) + wire.int32(PATIENCE_MS) + wire.array([wire.string(topic) + parts])
    with wire.Connection(node.kafka_port) as connection:
        answer = connection.ask(wire.PRODUCE, 3, body)
    assert (answer.int32(), answer.string(), answer.int32()) == (1, topic, count)
    for index in range(count):
        assert (answer.int32(), answer.int16(), answer.int64(), answer.int64()) == (index, 0, offset, -1)


def check_all(node: Node, topic: str, count: int, end: int) -> None:
    """Reads every partition from its start. After a crash, records become visible once they are durable again."""
    parts = wire.array([wire.int32(index) + wire.int64(0) + wire.int32(4096) for index in range(count)])
    body = wire.int32(-1) + wire.int32(0) + wire.int32(0) + wire.int32(1 << 24) + wire.int8(0) + wire.array([wire.string(topic) + parts])

    def first_incomplete() -> tuple[int, bytes] | None:
        with wire.Connection(node.kafka_port) as connection:
            answer = connection.ask(wire.FETCH, 4, body)
        assert (answer.int32(), answer.int32(), answer.string(), answer.int32()) == (0, 1, topic, count)
        # Otherwise each step would copy the rest.
        answer.rest = memoryview(answer.rest)
        for index in range(count):
            assert (answer.int32(), answer.int16()) == (index, 0)
            answer.take(20)
            records = bytes(answer.take(max(0, answer.int32())))
            if not all(value(topic, index, offset) in records for offset in range(end)):
                return index, records
        return None
    until(lambda: first_incomplete() is None, f"all records of {topic} are read", first_incomplete)


def open_segment_count(node: Node, topic: str) -> int:
    count = 0
    for descriptor in Path(f"/proc/{node.process.pid}/fd").iterdir():
        with suppress(FileNotFoundError):
            count += descriptor.readlink().parent.name.startswith(topic)
    return count


def test_a_node_serves_more_partitions_than_it_may_open_files(own_node: Callable[..., Node]) -> None:
    needs.open_files(OPEN_FILE_COUNT)
    node = own_node(settings=SETTINGS, wrapper=limited("-n", OPEN_FILE_COUNT))
    topics = [f"orders{number}" for number in range(PARTITION_COUNT // TOPIC_SIZE)]
    for topic in topics:
        create(node, topic, TOPIC_SIZE)
    # The first record of a partition syncs its file, and the second one relies on the journal.
    for offset in range(2):
        for topic in topics:
            write_all(node, topic, TOPIC_SIZE, offset)
    for topic in topics:
        check_all(node, topic, TOPIC_SIZE, 2)
    lines = list(node.errors)
    node.restart(kill=True)
    for topic in topics:
        check_all(node, topic, TOPIC_SIZE, 2)
        write_all(node, topic, TOPIC_SIZE, 2)
        check_all(node, topic, TOPIC_SIZE, 3)
    assert not [line for line in lines + node.errors if "error 24" in line or "errno: 24" in line]


def test_an_idle_partition_holds_no_descriptor(own_node: Callable[..., Node]) -> None:
    node = own_node(settings={**SETTINGS, "log.retention.check.interval.ms": 200})
    create(node, "orders", 20)
    for offset in range(3):
        write_all(node, "orders", 20, offset)
        until(lambda: open_segment_count(node, "orders") == 0)
    node.restart()
    check_all(node, "orders", 20, 3)
    until(lambda: open_segment_count(node, "orders") == 0)
