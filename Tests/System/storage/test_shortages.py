# SPDX-License-Identifier: Apache-2.0
"""A node that is short of descriptors, disk space or room for producers gives back what it can, and keeps serving."""

import itertools
import resource
from collections.abc import Callable
from contextlib import ExitStack, closing
from pathlib import Path

import pytest

from harness.disks import KAFKA_STORAGE_ERROR
from harness.durability import read_all
from harness.inspection import doctor, scrape
from harness.node import Node
from harness.process import limited
from harness.producer import Producer
from harness.protocol import wire
from harness.records import create
from harness.waiting import turns_for, until

NOT_ENOUGH_REPLICAS = 19
SHARDS = {"num.network.threads": 2}
# Each batch of this value begins a segment.
VALUE = b"x" * 600_000
ROLLING = {"segment.bytes": 1 << 20}


def write(connection: wire.Connection, topic: str, value: bytes = b"x", partition: int = 0) -> int:
    return wire.produce(connection, topic, wire.batch([wire.record(value)]), partition)[0]


def first_batch(producer: int) -> bytes:
    return wire.batch([wire.record(b"x")], producer=(producer, 0, 0))


def metric(node: Node, series: str) -> int:
    return int(scrape(node).partition(f"\n{series} ")[2].split()[0])


def is_served(connection: wire.Connection) -> bool:
    try:
        connection.send(connection.request(wire.API_VERSIONS, 0, b""))
    except ConnectionError:
        return False
    return connection.receive() is not None


@pytest.mark.long
def test_a_node_has_more_segments_than_it_may_open_files(own_node: Callable[..., Node], topic: str) -> None:
    node = own_node(settings=SHARDS, wrapper=limited("-n", 256))
    create(node, topic, **ROLLING)
    with wire.Connection(node.kafka_port) as connection:
        assert {write(connection, topic, VALUE) for _ in range(260)} == {0}
    assert read_all(node, topic) == list(enumerate([VALUE] * 260))
    node.restart(kill=True)
    assert read_all(node, topic) == list(enumerate([VALUE] * 260))


def test_clients_are_refused_before_the_limit_of_open_files(own_node: Callable[..., Node], topic: str) -> None:
    node = own_node(settings=SHARDS, wrapper=limited("-n", 512))
    create(node, topic, **ROLLING)
    with wire.Connection(node.kafka_port) as old, ExitStack() as crowd:
        assert write(old, topic, VALUE) == 0
        served = [is_served(crowd.enter_context(wire.Connection(node.kafka_port))) for _ in range(520)]
        assert 256 < sum(served) < 448
        # More segments than the reserve has descriptors.
        assert {write(old, topic, VALUE) for _ in range(70)} == {0}
        assert metric(node, "myelin_process_refused_connections_total") >= served.count(False)
        assert "open-files" in {one["check"] for one in doctor(node, "open-files")["findings"]}
        node.says("connections were refused near the limit of open files")
    assert len(read_all(node, topic)) == 71


@pytest.mark.long
def test_a_node_survives_a_limit_that_is_lowered_under_it(own_node: Callable[..., Node], topic: str) -> None:
    node = own_node(settings=SHARDS)
    create(node, topic, **ROLLING)
    with wire.Connection(node.kafka_port) as old:
        assert write(old, topic, VALUE) == 0
        limits = resource.prlimit(node.process.pid, resource.RLIMIT_NOFILE)
        resource.prlimit(node.process.pid, resource.RLIMIT_NOFILE, (3, limits[1]))
        with wire.Connection(node.kafka_port), wire.Connection(node.portal_port), wire.Connection(node.rpc_port):
            for _ in turns_for(10):
                assert write(old, topic, VALUE) == KAFKA_STORAGE_ERROR
        resource.prlimit(node.process.pid, resource.RLIMIT_NOFILE, limits)
        until(lambda: write(old, topic, VALUE) == 0)
    assert len(read_all(node, topic)) == 2


@pytest.mark.long
def test_preallocated_space_does_not_fill_a_disk(mounts: Callable[..., Path], topic: str) -> None:  # noqa: F811
    disk = mounts("disk", "-t", "tmpfs", "-o", "size=300m", "tmpfs")
    with closing(Node(data=disk / "data", settings=SHARDS).start()) as node:
        create(node, topic, partitions=30)
        with wire.Connection(node.kafka_port) as connection:
            for count in range(400):
                until(lambda partition=count // 14: write(connection, topic, VALUE, partition) == 0)
        node.says("preallocation pauses")


def test_new_producers_wait_for_room_and_no_retry_is_stored_twice(own_node: Callable[..., Node]) -> None:
    node = own_node(settings={"num.network.threads": 1, "myelin.producer.states.max": 100})
    for topic in ("quiet", "busy", "flooded"):
        create(node, topic)
    ids = itertools.count(20_000)
    with wire.Connection(node.kafka_port) as connection:
        for offset in range(60):
            assert wire.produce(connection, "busy", first_batch(10_000 + offset), acks=1) == (0, offset)
        until(lambda: NOT_ENOUGH_REPLICAS in (wire.produce(connection, "flooded", first_batch(next(ids)), acks=1)[0] for _ in range(50)))
        assert wire.produce(connection, "flooded", first_batch(20_000)) == (0, 0)
        assert wire.produce(connection, "quiet", first_batch(9_000)) == (0, 0)
        until(lambda: metric(node, "myelin_producer_refusals_total") == 1)
        node.says("flooded-0 has too many producers")
        assert any("flooded-0" in one["summary"] for one in doctor(node, "producer-states")["findings"])

        producer = Producer({"bootstrap.servers": node.bootstrap, "enable.idempotence": True})
        producer.produce("busy", b"waits")
        until(lambda: metric(node, "myelin_producer_refusals_total") > 1)
        node.myelin("topic", "delete", "flooded", "--yes")
        assert producer.flush() == 0
        assert wire.produce(connection, "busy", first_batch(10_000)) == (0, 0)
        assert wire.produce(connection, "busy", first_batch(9_000)) == (0, 61)


@pytest.mark.long
def test_expired_producers_free_their_memory(own_node: Callable[..., Node], topic: str) -> None:
    node = own_node(settings={
        **SHARDS, "producer.id.expiration.ms": 20_000, "log.retention.check.interval.ms": 1_000, "myelin.journal.bytes": 0})
    create(node, topic, partitions=50, **{"retention.ms": -1})
    before = node.allocated_kibibytes()
    with wire.Connection(node.kafka_port) as connection:
        for producer in range(4_000):
            content = wire.byte_string(first_batch(producer))
            topics = wire.array([wire.string(topic) + wire.array([wire.int32(index) + content for index in range(50)])])
            connection.ask(wire.PRODUCE, 3, wire.string(None) + wire.int16(1) + wire.int32(10_000) + topics)
    assert metric(node, "myelin_producer_states") > 1_000
    until(lambda: metric(node, "myelin_producer_states") < 50)
    until(lambda: node.allocated_kibibytes() - before < 25 << 10, facts=lambda: (before, node.allocated_kibibytes()))
