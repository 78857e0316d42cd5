# SPDX-License-Identifier: Apache-2.0
"""Lag of groups, as docs/reference/generated/metrics.md defines it: the tool and the metrics say the same."""

import json
import re
import urllib.request

import pytest
from confluent_kafka import ConsumerGroupTopicPartitions, TopicPartition
from confluent_kafka.admin import AdminClient

from harness.compaction import SETTINGS, TOPIC, close_segment, produce, until_small
from harness.producer import Producer
from harness.records import create
from harness.waiting import PATIENCE, until

pytestmark = pytest.mark.without_portal


def commit(node, group, topic, offsets):
    places = [TopicPartition(topic, partition, offset) for partition, offset in offsets.items()]
    admin = AdminClient({"bootstrap.servers": node.bootstrap})
    for future in admin.alter_consumer_group_offsets([ConsumerGroupTopicPartitions(group, places)]).values():
        future.result(PATIENCE)


def lag(node, group):
    """What the tool says; the metrics must say the same of each partition."""
    (found,) = json.loads(node.myelin("group", "lag", group, "--output", "json").stdout)["groups"]
    with urllib.request.urlopen(f"http://127.0.0.1:{node.admin_port}/metrics", timeout=PATIENCE) as answer:
        text = answer.read().decode()

    def metric(name):
        lines = re.findall(rf'^myelin_group_{name}{{group="{group}",topic="\S+",partition="(\d+)"}} (\S+)$', text, re.M)
        return {int(partition): float(value) for partition, value in lines}

    known = [place for place in found["partitions"] if place["recordLag"] is not None]
    assert metric("lag_records") == {place["partition"]: place["recordLag"] for place in known}
    assert {partition for partition, age in metric("lag_seconds").items() if age > 0} == {
        place["partition"] for place in known if place["recordLag"]}
    assert sum(metric("uncommitted_records").values()) == found["uncommittedRecordCount"]
    return found


def test_a_partition_without_a_commit_is_listed_and_counted_apart(node, topic):
    create(node, topic, partitions=2)
    for partition in (0, 1):
        node.kcat("-P", "-t", topic, "-p", str(partition), input="\n".join("abcdefghij") + "\n")
    commit(node, topic, topic, {0: 10})
    found = lag(node, topic)
    assert [place["recordLag"] for place in found["partitions"]] == [0, None]
    assert (found["recordLag"], found["uncommittedPartitionCount"], found["uncommittedRecordCount"]) == (None, 1, 10)
    assert "and 1 partition without a commit, 10 records" in node.myelin("group", "lag", topic).stdout

    moved = json.loads(
        node.myelin("group", "reset-offsets", topic, "--to", "earliest", "--yes", "--output", "json").stdout)
    assert [place["newOffset"] for place in moved["partitions"]] == [0, 0]
    assert lag(node, topic)["recordLag"] == 20


def test_markers_and_aborted_records_are_no_lag(node, topic):
    create(node, topic)
    producer = Producer({"bootstrap.servers": node.bootstrap, "transactional.id": topic})
    producer.init_transactions(PATIENCE)

    def transaction(end):
        producer.begin_transaction()
        for value in "abc":
            producer.produce(topic, value)
        assert producer.flush(PATIENCE) == 0
        end(PATIENCE)

    transaction(producer.commit_transaction)
    commit(node, topic, topic, {0: 3})
    assert (lag(node, topic)["recordLag"], lag(node, topic)["timeLagMilliseconds"]) == (0, 0)
    transaction(producer.abort_transaction)
    assert lag(node, topic)["recordLag"] == 0
    # What an open transaction has written is there, and is waited for.
    producer.begin_transaction()
    producer.produce(topic, "d")
    assert producer.flush(PATIENCE) == 0
    assert lag(node, topic)["recordLag"] == 1
    producer.abort_transaction(PATIENCE)
    assert lag(node, topic)["recordLag"] == 0
    transaction(producer.commit_transaction)
    assert lag(node, topic)["recordLag"] == 4


@pytest.mark.long
def test_removed_and_compacted_records_are_no_lag(own_node, topic):
    node = own_node(settings=SETTINGS)
    create(node, topic)
    node.kcat("-P", "-t", topic, input="\n".join("abcdefghij") + "\n")
    commit(node, topic, topic, {0: 2})
    assert lag(node, topic)["recordLag"] == 8
    node.myelin("topic", "trim", topic, "--before", "6", "--yes")
    assert lag(node, topic)["recordLag"] == 4
    node.myelin("topic", "trim", topic, "--before", "end", "--yes")
    assert (lag(node, topic)["recordLag"], lag(node, topic)["timeLagMilliseconds"]) == (0, 0)

    compacted = topic + "-compacted"
    create(node, compacted, **TOPIC)
    produce(node.bootstrap, compacted, [("key", b"%d" % number) for number in range(100)])
    commit(node, compacted, compacted, {0: 0})
    close_segment(node.bootstrap, compacted)
    until_small(node.bootstrap, compacted, 2)
    until(lambda: lag(node, compacted)["recordLag"] == 2, facts=lambda: lag(node, compacted))
