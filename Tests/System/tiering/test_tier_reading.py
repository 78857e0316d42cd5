# SPDX-License-Identifier: Apache-2.0
"""Records that only the object store has are read like any others, and replicas begin where the tier ends."""

import json
import time
from contextlib import closing
from pathlib import Path

import pytest
from confluent_kafka import Consumer, ShareConsumer, TopicPartition
from confluent_kafka.admin import AdminClient, AlterConfigOpType, ConfigEntry, ConfigResource, NewTopic, ResourceType

from harness.cluster import Cluster
from harness.producer import Producer
from harness.protocol import cluster_wire, wire
from harness.waiting import PATIENCE, briefly, turns_until, until

LATEST, EARLIEST, LARGEST_TIME, EARLIEST_LOCAL, LATEST_TIERED, EARLIEST_PENDING = -1, -2, -3, -4, -5, -6
OFFSET_OUT_OF_RANGE = 1
TIERED = {
    "remote.storage.enable": "true", "retention.ms": "-1", "min.insync.replicas": "1",
    "myelin.tier.piece.bytes": str(2_000_000)}


@pytest.fixture(scope="module")
def cluster():
    """With so little memory for reading, a piece takes several ranges."""
    with closing(Cluster(controllers=1, settings={
            "myelin.tier.read.buffer.bytes": 3 << 20, "num.network.threads": 1,
            "remote.log.manager.task.interval.ms": 100,
            "myelin.tier.commit.pace.ms": 0,
            "log.retention.check.interval.ms": 200, "offsets.topic.num.partitions": 1,
            "transaction.state.log.num.partitions": 1, "auto.leader.rebalance.enable": "false",
            "myelin.balance.enable": "false",
            "group.share.min.heartbeat.interval.ms": 100, "group.share.heartbeat.interval.ms": 100,
            "group.share.assignment.interval.ms": 0})) as cluster:
        yield cluster.start()
        cluster.kill_all()


def create(cluster, topic, replicas):
    admin = AdminClient(cluster.client)
    admin.create_topics([NewTopic(topic, 1, replica_assignment=[replicas], config=TIERED)])[topic].result(
        PATIENCE)
    cluster.until_in_sync(topic, len(replicas))


def at_leader(cluster, topic, question):
    """Repeats `question`, which returns an error code and a value, until the partition's leader has no error."""
    def answered():
        try:
            with cluster_wire.connect(cluster.address(cluster.leader(topic))) as connection:
                error, value = question(connection)
        except OSError:
            return None
        return None if error else [value]
    return until(answered, f"the leader of {topic} answers")[0]


def append(cluster, topic, value, **fields):
    batch = wire.batch([wire.record(value)], **fields)
    return at_leader(cluster, topic, lambda connection: wire.produce(connection, topic, batch))


def offset(cluster, topic, question):
    place = wire.int32(0) + wire.int32(-1) + wire.int64(question) + b"\0"
    topics = wire.compact_array([wire.compact_string(topic) + wire.compact_array([place]) + b"\0"])

    def ask(connection):
        answer = connection.ask(
            wire.LIST_OFFSETS, 11, wire.int32(-1) + wire.int8(0) + topics + wire.int32(30_000) + b"\0", flexible=True)
        answer.int32(), answer.compact_count(), answer.compact_string(), answer.compact_count(), answer.int32()
        error, _, found = answer.int16(), answer.int64(), answer.int64()
        return error, found
    return at_leader(cluster, topic, ask)


def epoch_end(cluster, topic, epoch):
    def ask(connection):
        answer = connection.ask(23, 1, wire.array([wire.string(topic) + wire.array([wire.int32(0) + wire.int32(epoch)])]))
        answer.int32(), answer.string(), answer.int32()
        error, _, found, end = answer.int16(), answer.int32(), answer.int32(), answer.int64()
        return error, (found, end)
    return at_leader(cluster, topic, ask)


def free(cluster, topic):
    """Moves all records into the tier and off the leader's disk; the end. Later records stay in the log alone."""
    end, leader = offset(cluster, topic, LATEST), cluster.leader(topic)
    cluster.myelin("topic", "alter", topic, "--set", "local.retention.bytes=0", broker=leader)
    until(lambda: offset(cluster, topic, EARLIEST_LOCAL) >= end, "the leader has freed its log")
    cluster.myelin("topic", "alter", topic, "--set", "local.retention.bytes=-1", broker=leader)
    return end


def fetch(cluster, broker, topic, start, wait=30_000):
    with cluster_wire.connect(cluster.address(broker)) as connection:
        return cluster_wire.fetch(connection, topic, 0, start, wait=wait)


def values(fetched):
    return [value for batch in cluster_wire.batches(fetched.content) for _, _, value in batch.records]


def read(cluster, topic, count, level="read_uncommitted"):
    """The first `count` values. Being told that an offset is out of range is an error."""
    consumer = Consumer({
        **cluster.client, "group.id": "none", "enable.auto.commit": False, "auto.offset.reset": "error",
        "isolation.level": level, "check.crcs": True, "fetch.wait.max.ms": 100})
    consumer.assign([TopicPartition(topic, 0, offset(cluster, topic, EARLIEST))])
    found = []
    for _ in turns_until(lambda: len(found) >= count, facts=lambda: found[-3:]):
        for message in consumer.consume(count - len(found), briefly(0.2)):
            assert message.error() is None, message.error()
            found.append(message.value())
    consumer.close()
    return found


def local_offsets(cluster, broker, topic):
    files = sorted((Path(cluster.node("broker", broker)["data"]) / f"{topic}-0").glob("*.log"))
    return [batch.offset for file in files for batch in cluster_wire.batches(file.read_bytes())]


def test_both_isolation_levels_read_from_the_tier_into_the_log(cluster, topic):
    create(cluster, topic, [1, 2, 3])
    producer = Producer({**cluster.client, "transactional.id": topic, "batch.size": 50_000})
    producer.init_transactions(PATIENCE)
    everything, committed = [], []
    for number in range(7):
        if number == 5:
            free(cluster, topic)
        # The transactions in the tier span blocks and pieces.
        written = [b"%d.%d " % (number, index) + b"x" * 10_000 for index in range(45 if number < 5 else 2)]
        producer.begin_transaction()
        for value in written:
            producer.produce(topic, value, partition=0)
        assert producer.flush(PATIENCE) == 0
        (producer.abort_transaction if number % 2 else producer.commit_transaction)(PATIENCE)
        everything += written
        committed += [] if number % 2 else written
    assert read(cluster, topic, len(everything)) == everything
    assert read(cluster, topic, len(committed), "read_committed") == committed
    printed = cluster.myelin("topic", "consume", topic, "--max", "45").stdout
    assert printed.encode().splitlines() == committed[:45]

    # A group that stands at an aborted transaction is behind from the next committed record on.
    consumer = Consumer({**cluster.client, "group.id": topic})
    consumer.commit(offsets=[TopicPartition(topic, 0, 46)], asynchronous=False)
    consumer.close()

    def lag():
        (found,) = json.loads(cluster.myelin("group", "lag", topic, "--output", "json").stdout)["groups"][0]["partitions"]
        return found if found["timeLagMilliseconds"] is not None else None
    found = until(lag, "the first unread record is found")
    assert (found["logStartOffset"], found["recordLag"]) == (0, found["highWatermark"] - 92)


def test_offsets_are_found_by_time_and_trimmed(cluster, topic):
    create(cluster, topic, [1, 2, 3])
    times = [1_000, 9_000, 2_000, 3_000, 7_000, 4_000]
    for moment in times:
        append(cluster, topic, b"x" * 400_000, timestamp=moment)
    assert free(cluster, topic) == 6
    append(cluster, topic, b"tail", timestamp=5_000)
    questions = [EARLIEST, EARLIEST_LOCAL, LATEST_TIERED, EARLIEST_PENDING, LARGEST_TIME, 0, 8_000, 9_001]
    assert [offset(cluster, topic, question) for question in questions] == [0, 6, 5, 6, 1, 0, 1, -1]

    admin = AdminClient(cluster.client)
    (trimmed,) = admin.delete_records([TopicPartition(topic, 0, 2)]).values()
    assert trimmed.result(PATIENCE).low_watermark == 2
    questions = [EARLIEST, LARGEST_TIME, 0, 2_001, 3_001, 8_000]
    assert [offset(cluster, topic, question) for question in questions] == [2, 4, 2, 3, 4, -1]
    assert fetch(cluster, cluster.leader(topic), topic, 1).error == OFFSET_OUT_OF_RANGE
    assert fetch(cluster, cluster.leader(topic), topic, 2).log_start == 2

    # A start beyond the tier's end.
    (trimmed,) = admin.delete_records([TopicPartition(topic, 0, 7)]).values()
    assert trimmed.result(PATIENCE).low_watermark == 7
    assert [offset(cluster, topic, question) for question in (EARLIEST, LATEST_TIERED, 0)] == [7, -1, -1]


def test_a_follower_reads_the_tier_and_has_an_empty_answer_while_a_piece_is_damaged(cluster, topic):
    create(cluster, topic, [1, 2, 3])
    append(cluster, topic, b"old")
    free(cluster, topic)
    leader = cluster.leader(topic)
    follower = leader % 3 + 1
    until(lambda: freed(cluster, follower, topic), "the follower has freed its log")
    (piece,) = (cluster.directory / "store").glob(f"topics/{topic}/*/0/*.piece")
    whole = piece.read_bytes()
    piece.write_bytes(whole.replace(b"old", b"odd"))

    def is_reported():
        fetched = fetch(cluster, follower, topic, 0, wait=100)
        assert (fetched.error, fetched.content, fetched.log_start) == (0, b"", 0)
        return f"{piece.name} is damaged" in cluster.log("broker", follower)
    until(is_reported, "the damage is reported")

    def is_in_status():
        assert fetch(cluster, leader, topic, 0, wait=100).content == b""
        return piece.name in cluster.myelin("tier", "status", topic, "--output", "json", check=False).stdout
    until(is_in_status, "the status names the piece")
    piece.write_bytes(whole)
    assert values(fetch(cluster, follower, topic, 0)) == [b"old"]


def freed(cluster, broker, topic):
    """Whether the replica's log starts at offset 1."""
    path = Path(cluster.node("broker", broker)["data"]) / f"{topic}-0" / "leader-epoch-checkpoint"
    return path.exists() and path.read_text().endswith(" 1\n")


def test_a_share_group_starts_in_the_tier(cluster, topic):
    create(cluster, topic, [1, 2, 3])
    append(cluster, topic, b"old")
    free(cluster, topic)
    append(cluster, topic, b"new")
    entry = ConfigEntry("share.auto.offset.reset", "earliest", incremental_operation=AlterConfigOpType.SET)
    resource = ConfigResource(ResourceType.GROUP, topic, incremental_configs=[entry])
    admin = AdminClient(cluster.client)
    admin.incremental_alter_configs([resource])[resource].result(PATIENCE)
    consumer = ShareConsumer({**cluster.client, "group.id": topic})
    consumer.subscribe([topic])
    found = []

    def has_both():
        found.extend(message.value() for message in consumer.poll(briefly(0.2)))
        return len(found) >= 2
    until(has_both, "both records are delivered")
    consumer.close()
    assert found == [b"old", b"new"]


def test_a_new_broker_copies_only_the_tail_and_knows_the_earlier_producers(cluster, topic):
    create(cluster, topic, [1])
    assert append(cluster, topic, b"old", producer=(70_000, 0, 0), timestamp=int(time.time() * 1000)) == 0
    free(cluster, topic)
    append(cluster, topic, b"new")
    cluster.tool("add-broker")
    cluster.myelin("partition", "move", f"{topic}:0", "--replicas", "4", "--yes")
    until(lambda: cluster.leader(topic) == 4, "the new broker leads")
    assert local_offsets(cluster, 4, topic) == [1]
    assert append(cluster, topic, b"old", producer=(70_000, 0, 0)) == 0
    assert read(cluster, topic, 2) == [b"old", b"new"] and offset(cluster, topic, LATEST) == 2


@pytest.mark.long
def test_the_tier_survives_its_leader_and_wins_an_unclean_election(cluster, topic):
    # Broker 2 misses the records of this topic, and is elected all the same.
    unclean, mended = f"{topic}-unclean", f"{topic}-mended"
    create(cluster, unclean, [1, 2])
    create(cluster, topic, [2, 1, 3])
    create(cluster, mended, [2])
    for value in (b"damaged", b"whole"):
        append(cluster, mended, value)
    cluster.myelin("tier", "flush", mended)
    append(cluster, topic, b"first")
    append(cluster, unclean, b"both")
    first_epoch = cluster.partitions(topic)[0].epoch
    cluster.stop("broker", 2)
    (segment,) = (Path(cluster.node("broker", 2)["data"]) / f"{mended}-0").glob("*.log")
    segment.write_bytes(segment.read_bytes().replace(b"damaged", b"DAMAGED"))
    until(lambda: cluster.partitions(unclean)[0].isr == [1], "broker 1 is alone")
    assert append(cluster, unclean, b"tiered", producer=(70_001, 0, 0)) == 1
    append(cluster, topic, b"second")
    assert (free(cluster, unclean), free(cluster, topic)) == (2, 2)
    append(cluster, unclean, b"lost")
    cluster.kill("broker", 1)
    cluster.begin("broker", 2)

    until(lambda: cluster.partitions(unclean)[0].leader < 0, "nobody leads")
    cluster.myelin("partition", "elect-leader", unclean, "--unclean", "--yes")

    append(cluster, topic, b"third")
    assert read(cluster, topic, 3) == [b"first", b"second", b"third"]
    assert epoch_end(cluster, topic, first_epoch) == (first_epoch, 1)

    # The only replica has damage that the tier can supply.
    assert read(cluster, mended, 2) == [b"damaged", b"whole"]
    until(lambda: b"damaged" in segment.read_bytes(), "the segment is mended")

    assert append(cluster, unclean, b"tiered", producer=(70_001, 0, 0)) == 1
    assert append(cluster, unclean, b"after") == 2
    cluster.begin("broker", 1)
    cluster.until_in_sync(unclean, 2)
    assert read(cluster, unclean, 3) == [b"both", b"tiered", b"after"]

    def losses():
        printed = cluster.myelin("topic", "consume", "__loss_manifest", check=False).stdout
        return [one for one in map(json.loads, printed.splitlines()) if one["topic"] == unclean and one["isComplete"]]
    loss = until(losses, "the loss is written down")[-1]
    assert (loss["logEndOffset"], loss["firstLostOffset"], loss["endLostOffset"]) == (2, 2, 3)
