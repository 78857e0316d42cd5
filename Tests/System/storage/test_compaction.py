# SPDX-License-Identifier: Apache-2.0
"""Compacted topics, written and read by real clients while the node compacts, dies and starts again."""

import random
import time

import pytest
from confluent_kafka import Consumer, TopicPartition
from confluent_kafka.admin import AdminClient, AlterConfigOpType, ConfigEntry, ConfigResource, NewTopic, OffsetSpec

from harness.compaction import (
    SETTINGS,
    TOPIC,
    close_segment,
    last_values,
    messages,
    produce,
    random_records,
    read,
    table,
    until_small,
)
from harness.producer import Producer
from harness.waiting import PATIENCE, briefly, until

pytestmark = pytest.mark.without_portal


@pytest.mark.long
def test_last_values_stay_at_their_offsets_with_every_codec(own_node):
    node = own_node(settings=SETTINGS)
    admin = AdminClient({"bootstrap.servers": node.bootstrap})
    # Each topic is named after its codec.
    topics = ["none", "gzip", "snappy", "lz4", "zstd"]
    for future in admin.create_topics([NewTopic(topic, 1, config=TOPIC) for topic in topics]).values():
        future.result(PATIENCE)
    records, compacted = random_records(1, 2000, 50), {}
    for topic in topics:
        produce(node.bootstrap, topic, records, codec=topic)
        before = read(node.bootstrap, topic)
        close_segment(node.bootstrap, topic)
        found = compacted[topic] = until_small(node.bootstrap, topic, 60)
        assert [record for record in found if record[1] != "end"] == sorted(
            {key: (offset, key, value) for offset, key, value in before}.values()), topic
        # From inside what was compacted away, at a time, and to the end.
        assert read(node.bootstrap, topic, start=7)[0] == found[0], topic
        partition = TopicPartition(topic, 0)
        earliest = admin.list_offsets({partition: OffsetSpec.earliest()})[partition].result(PATIENCE)
        latest = admin.list_offsets({partition: OffsetSpec.latest()})[partition].result(PATIENCE)
        assert (earliest.offset, latest.offset) == (0, len(records) + 1), topic
    for kill in (False, True):
        node.restart(kill=kill)
        assert {topic: read(node.bootstrap, topic) for topic in topics} == compacted


def test_a_quiet_topic_is_compacted_after_its_maximum_lag(own_node, topic):
    node = own_node(settings=SETTINGS)
    node.myelin("topic", "create", topic, "--set=cleanup.policy=compact", "--set=max.compaction.lag.ms=300")
    produce(node.bootstrap, topic, [("alice", b"Bath"), ("alice", None)])
    until(lambda: read(node.bootstrap, topic) == [(1, "alice", None)], "the deleted value is gone")
    produce(node.restart(kill=True).bootstrap, topic, [("bob", b"York")])
    assert read(node.bootstrap, topic) == [(1, "alice", None), (2, "bob", b"York")]


def test_last_values_survive_kill_9_in_the_middle_of_compaction(own_node, topic):
    # Slow enough that a kill falls into passes and exchanges, now here, now there.
    node = own_node(settings={**SETTINGS, "log.cleaner.io.max.bytes.per.second": 4_000_000})
    settings = [f"--set={name}={value}" for name, value in TOPIC.items()]
    node.myelin("topic", "create", topic, *settings)
    expected, entropy = {}, random.Random(7)
    for round_number in range(8):
        records = random_records(round_number, 3000, 200)
        produce(node.bootstrap, topic, records, random.Random(round_number).choice(["none", "lz4", "zstd"]))
        expected = last_values(records, expected)
        time.sleep(briefly(entropy.random()))
        node.restart(kill=True)
        found = table(read(node.bootstrap, topic))
        found.pop("end", None)
        assert found == expected
    close_segment(node.bootstrap, topic)
    until_small(node.bootstrap, topic, 220)
    found = table(read(node.bootstrap, topic))
    found.pop("end")
    assert found == expected
    findings = node.myelin("doctor", check=False).stdout
    assert "cannot be compacted" not in findings and "at byte" not in findings


def test_tombstones_go_after_their_time(own_node, topic):
    node = own_node(settings=SETTINGS)
    settings = [f"--set={name}={value}" for name, value in {**TOPIC, "delete.retention.ms": "1500"}.items()]
    node.myelin("topic", "create", topic, *settings)
    produce(node.bootstrap, topic, [("a", b"1"), ("b", b"1"), ("a", None)])
    close_segment(node.bootstrap, topic)
    found = until_small(node.bootstrap, topic, 3)
    assert [(key, value) for _, key, value in found][:2] == [("b", b"1"), ("a", None)]
    time.sleep(2)
    close_segment(node.bootstrap, topic)
    until(lambda: not any(key == "a" for _, key, _ in read(node.bootstrap, topic)))
    assert table(read(node.bootstrap, topic)) == {"b": b"1", "end": b"x"}


def test_an_idempotent_producer_goes_on_after_its_records_are_compacted_away(own_node, topic):
    node = own_node(settings=SETTINGS)
    settings = [f"--set={name}={value}" for name, value in TOPIC.items()]
    node.myelin("topic", "create", topic, *settings)
    producer = Producer({"bootstrap.servers": node.bootstrap, "enable.idempotence": True})
    for number in range(20):
        producer.produce(topic, key="mine", value=str(number), partition=0)
        assert producer.flush(PATIENCE) == 0
    produce(node.bootstrap, topic, [("mine", b"others'")])
    close_segment(node.bootstrap, topic)
    until_small(node.bootstrap, topic, 2)
    node.restart(kill=True)
    producer.produce(topic, key="mine", value="20", partition=0)
    assert producer.flush(PATIENCE) == 0
    assert table(read(node.bootstrap, topic))["mine"] == b"20"


def transactional(bootstrap, name):
    producer = Producer({
        "bootstrap.servers": bootstrap, "transactional.id": name, "retry.backoff.ms": 50, "reconnect.backoff.max.ms": 500})
    producer.init_transactions(PATIENCE)
    return producer


def write(producer, topic, records):
    for key, value in records:
        producer.produce(topic, key=key, value=value, partition=0)
        producer.poll(0)


def aborted(records):
    """The same keys, with what no reader of committed records may see; no tombstone, which would look like a lost value."""
    return [(key, b"aborted") for key, _ in records]


@pytest.mark.long
def test_a_transactional_log_is_compacted_to_what_was_committed(own_node, topic):
    # Slow enough that a kill falls into passes and exchanges, now here, now there.
    node = own_node(settings={**SETTINGS, "log.cleaner.io.max.bytes.per.second": 4_000_000})
    settings = [f"--set={name}={value}" for name, value in TOPIC.items()]
    node.myelin("topic", "create", topic, *settings)
    expected, entropy = {}, random.Random(11)

    def committed(isolation="read_committed"):
        found = table(read(node.bootstrap, topic, isolation=isolation))
        found.pop("end", None)
        return found

    for round_number in range(6):
        # Fences the one before, and aborts what it left open.
        producer = transactional(node.bootstrap, "writer")
        for part in range(4):
            records = random_records(10 * round_number + part, 300, 60)
            producer.begin_transaction()
            if part % 2 == 1:
                write(producer, topic, aborted(records))
                assert producer.flush(PATIENCE) == 0
                producer.abort_transaction(PATIENCE)
            else:
                write(producer, topic, records)
                producer.commit_transaction(PATIENCE)
                expected = last_values(records, expected)
        producer.begin_transaction()
        write(producer, topic, aborted(random_records(round_number, 200, 60)))
        assert producer.flush(PATIENCE) == 0
        time.sleep(briefly(entropy.random()))
        node.restart(kill=True)
        assert committed() == expected
    transactional(node.bootstrap, "writer")
    close_segment(node.bootstrap, topic)

    def is_compacted():
        # Nobody is shown an aborted record any more, who asks for all of them either.
        found = read(node.bootstrap, topic, isolation="read_uncommitted")
        return len(found) <= 64 and all(value != b"aborted" for _, _, value in found)
    until(is_compacted, facts=lambda: len(read(node.bootstrap, topic, isolation="read_uncommitted")))
    assert committed() == committed("read_uncommitted") == expected
    node.restart(kill=True)
    assert committed() == committed("read_uncommitted") == expected
    findings = node.myelin("doctor", check=False).stdout
    assert "cannot be compacted" not in findings and "at byte" not in findings


def test_the_topics_of_coordinators_are_compacted_and_load(own_node, topic):
    node = own_node(settings={**SETTINGS, "transaction.state.log.num.partitions": 1, "offsets.topic.num.partitions": 1})
    node.myelin("topic", "create", topic)
    producer = transactional(node.bootstrap, "writer")
    consumer = Consumer({
        "bootstrap.servers": node.bootstrap, "group.id": "readers", "enable.auto.commit": False,
        "auto.offset.reset": "earliest"})
    consumer.subscribe([topic])

    def step(number):
        """One record in, and its offset committed within the transaction that wrote it."""
        producer.begin_transaction()
        write(producer, topic, [("a", str(number))])
        producer.send_offsets_to_transaction(
            [TopicPartition(topic, 0, number)], consumer.consumer_group_metadata(), PATIENCE)
        producer.commit_transaction(PATIENCE)

    produce(node.bootstrap, topic, [("first", b"x")])
    assert consumer.poll(PATIENCE) is not None
    for number in range(30):
        step(number)
    admin = AdminClient({"bootstrap.servers": node.bootstrap})
    internal = ["__transaction_state", "__consumer_offsets"]
    for name in internal:
        entries = [
            ConfigEntry(key, value, incremental_operation=AlterConfigOpType.SET)
            for key, value in [("segment.ms", "50"), ("min.cleanable.dirty.ratio", "0.01")]]
        resource = ConfigResource(ConfigResource.Type.TOPIC, name, incremental_configs=entries)
        admin.incremental_alter_configs([resource])[resource].result(PATIENCE)
    time.sleep(0.1)
    # The record that closes the segments of before.
    step(30)
    for name in internal:
        until(lambda: len(raw(node.bootstrap, name)) <= 12, f"{name} is compacted", lambda: raw(node.bootstrap, name))
    node.restart(kill=True)
    # Loads what is left of its id; the consumer is still a member of what is left of its group.
    producer = transactional(node.bootstrap, "writer")
    step(31)
    found = consumer.committed([TopicPartition(topic, 0)], PATIENCE)
    assert found[0].offset == 31
    consumer.close()
    node.restart()
    transactional(node.bootstrap, "writer")
    described = node.myelin("txn", "describe", "writer").stdout
    assert "CompleteCommit" in described or "Empty" in described, described


def raw(bootstrap, topic):
    """Offsets of all records of a partition whose keys are nobody's text."""
    return [message.offset() for message in messages(bootstrap, topic, isolation="read_uncommitted")]


@pytest.mark.long
def test_a_follower_that_was_away_catches_up_from_a_compacted_leader(own_cluster, topic):
    cluster = own_cluster(brokers=3, controllers=1, settings=SETTINGS)
    cluster.create(topic, 1, **TOPIC)
    records = random_records(3, 1000, 50)
    produce(cluster.bootstrap, topic, records)
    away = next(node["id"] for node in cluster.nodes("broker") if node["id"] != cluster.leader(topic))
    cluster.kill("broker", away)
    more = random_records(4, 3000, 50)
    produce(cluster.bootstrap, topic, more)
    close_segment(cluster.bootstrap, topic)
    expected = last_values(records + more)
    until_small(cluster.bootstrap, topic, 60)
    cluster.begin("broker", away)
    cluster.until_in_sync(topic)
    # Whoever leads, readers see the same last values.
    for _ in range(3):
        found = table(read(cluster.bootstrap, topic))
        found.pop("end")
        assert found == expected
        leader = cluster.leader(topic)
        cluster.stop("broker", leader)
        until(lambda: cluster.leader(topic) not in (leader, -1), "another leads")
        found = table(read(cluster.bootstrap, topic))
        found.pop("end")
        assert found == expected
        cluster.begin("broker", leader)
        cluster.until_in_sync(topic)
