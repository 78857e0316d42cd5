# SPDX-License-Identifier: Apache-2.0
"""What was acknowledged is there: once, in order, at the offset that was told, whatever killed the node."""

import os

import pytest

from harness.durability import KILLS, check_kills_during_produce, read_all
from harness.producer import Producer
from harness.protocol import wire
from harness.records import create
from harness.waiting import PATIENCE

pytestmark = pytest.mark.without_portal


@pytest.mark.parametrize("partitions, kills", [(1, KILLS), pytest.param(6, max(5, KILLS // 3), marks=pytest.mark.long)])
def test_kill_in_the_middle_of_produce(own_node, topic, partitions, kills):
    check_kills_during_produce(own_node, topic, partitions, kills)


def test_records_survive_an_orderly_stop(own_node, topic):
    node = own_node()
    create(node, topic)
    node.kcat("-P", "-t", topic, input="".join(f"{index}\n" for index in range(1000)))
    assert node.stop() == 0
    node.start()
    assert [value for _, value in read_all(node, topic)] == [str(index).encode() for index in range(1000)]


def test_the_end_of_a_partition_does_not_go_back_with_a_crash(own_node, topic):
    """Also in the moment after `ready` in which what recovery found is not yet known to be durable."""
    node = own_node()
    create(node, topic, **{"segment.bytes": str(1 << 20)})
    with wire.Connection(node.kafka_port) as connection:
        for number in range(300):
            batch = wire.batch([wire.record(b"x" * 10_000)])
            assert wire.produce(connection, topic, batch) == (0, number)
    for _ in range(5):
        node.restart(kill=True)
        latest = wire.string(topic) + wire.array([wire.int32(0) + wire.int64(-1)])
        with wire.Connection(node.kafka_port) as connection:
            answer = connection.ask(wire.LIST_OFFSETS, 1, wire.int32(-1) + wire.array([latest]))
        assert (answer.int32(), answer.string(), answer.int32(), answer.int32()) == (1, topic, 1, 0)
        assert (answer.int16(), answer.int64(), answer.int64()) == (0, -1, 300)


@pytest.mark.parametrize("mechanism, shards, later_shards", [("auto", 3, 1), ("threads", 1, 3)])
def test_the_journal_restores_what_a_power_cut_took_from_the_segments(own_node, topic, mechanism, shards, later_shards):
    """The node comes back with another number of shards, as after a change of its CPU limit."""
    node = own_node(settings={"myelin.disk.mechanism": mechanism, "num.network.threads": shards})
    create(node, topic, 33)
    partitions = [0, 16, 32]  # Each of three shards owns one of them.
    producer = Producer({"bootstrap.servers": node.bootstrap, "acks": "all", "linger.ms": 0})
    # One record at a time: the first of each partition goes to its own file, and the others to the journal.
    for number in range(30):
        producer.produce(topic, str(number), partition=partitions[number % 3])
        assert producer.flush(PATIENCE) == 0
    node.kill()
    for segment in [path for partition in partitions for path in node.data.glob(f"{topic}-{partition}/*.log")]:
        length = int.from_bytes(segment.read_bytes()[8:12])
        os.truncate(segment, 12 + length)
    node.settings["num.network.threads"] = later_shards
    node.start()
    node.says("bytes were restored from the journal")
    for first, partition in enumerate(partitions):
        assert [int(value) for _, value in read_all(node, topic, partition)] == list(range(first, 30, 3))
    node.stop()
    assert not [*node.data.glob("*.journal"), *node.data.glob("*/*.key")]
