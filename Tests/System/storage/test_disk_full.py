# SPDX-License-Identifier: Apache-2.0
"""A disk that is full, and one whose synchronize fails: errors that say so, no false acknowledgement, no need to restart."""

import os
from contextlib import closing

import pytest
from confluent_kafka import OFFSET_END, TopicPartition
from confluent_kafka.admin import (
    AclBinding,
    AclOperation,
    AclPermissionType,
    AdminClient,
    AlterConfigOpType,
    ConfigEntry,
    ConfigResource,
    ResourcePatternType,
    ResourceType,
)

from harness import needs
from harness.disks import KAFKA_STORAGE_ERROR, command, fill
from harness.durability import read_all
from harness.marks import long
from harness.node import Node
from harness.producer import Producer
from harness.protocol import wire
from harness.records import create, produce
from harness.waiting import PATIENCE, PATIENCE_MS, briefly, turns_until

NOT_LEADER_OR_FOLLOWER = 6


def test_a_full_disk_refuses_producers_and_heals_without_a_restart(mounts, topic):
    disk = mounts("disk", "-t", "tmpfs", "-o", "size=96m", "tmpfs")
    data = disk / "data"
    with closing(Node(data=data, settings={"log.segment.bytes": 1 << 20}).start()) as node:
        create(node, topic)
        create(node, topic + "-idle")
        expected = [(offset, b"%d" % offset) for offset in range(10)]
        assert produce(node, topic, [value for _, value in expected]) == list(range(10))
        ballast = fill(disk)

        # Some space is preallocated; write until it is used up, then all is refused with a code that clients retry.
        stored, refusals = [], []
        with wire.Connection(node.kafka_port) as connection:
            for _ in turns_until(lambda: len(refusals) >= 3, "the full disk refuses"):
                code, offset = wire.produce(connection, topic, wire.batch([wire.record(b"x" * 200_000)]))
                if code == 0:
                    stored.append((offset, b"x" * 200_000))
                else:
                    refusals.append(code)
            assert set(refusals) == {KAFKA_STORAGE_ERROR}
        assert [offset for offset, _ in stored] == list(range(10, 10 + len(stored)))

        # Reading and looking go on.
        assert read_all(node, topic) == expected + stored
        admin = AdminClient({"bootstrap.servers": node.bootstrap})
        assert topic in admin.list_topics(timeout=PATIENCE).topics
        node.says("full")

        # A client that retries gets through once there is space.
        told = []
        producer = Producer({
            "bootstrap.servers": node.bootstrap, "enable.idempotence": True, "message.timeout.ms": PATIENCE_MS,
            "retry.backoff.ms": 100, "retry.backoff.max.ms": 200})
        producer.produce(topic, b"patient", on_delivery=lambda error, message: told.append((error, message.offset())))
        producer.poll(briefly(1))
        ballast.unlink()
        assert producer.flush(PATIENCE) == 0
        assert told == [(None, 10 + len(stored))]
        create(node, topic + "-after")
        assert produce(node, topic + "-after", ["x"]) == [0]
        assert node.process.poll() is None

        node.restart(kill=True)
        assert produce(node, topic, ["last"]) == [11 + len(stored)]
        assert read_all(node, topic) == expected + stored + [
            (10 + len(stored), b"patient"), (11 + len(stored), b"last")]


@pytest.mark.parametrize("restart", ["SIGTERM", *long("SIGKILL")])
def test_a_node_starts_on_a_full_disk_and_deletes_a_topic(mounts, topic, restart):
    disk = mounts("disk", "-t", "tmpfs", "-o", "size=64m", "tmpfs")
    with closing(Node(data=disk / "data").start()) as node:
        create(node, topic)
        create(node, "kept")
        produce(node, topic, [b"x" * 500_000] * 40)
        produce(node, "kept", [b"old"])
        node.stop() if restart == "SIGTERM" else node.kill()
        fill(disk)
        node.start()
        assert read_all(node, "kept") == [(0, b"old")]
        # After a crash, recovery may have freed enough preallocated space.
        if restart == "SIGTERM":
            node.says("the disk is full")
            with wire.Connection(node.kafka_port) as connection:
                assert wire.produce(connection, "kept", wire.batch([wire.record(b"x")]))[0] == KAFKA_STORAGE_ERROR
        node.myelin("topic", "delete", topic, "--yes")
        assert produce(node, "kept", [b"new"]) == [1]
        assert (node.data / "space.reserve").stat().st_size == 8 << 20


@pytest.mark.long
def test_a_change_of_the_metadata_releases_the_reserve(mounts):
    disk = mounts("disk", "-t", "tmpfs", "-o", "size=64m", "tmpfs")
    with closing(Node(data=disk / "data").start()) as node:
        fill(disk)
        # The records of this change exceed what the metadata log has preallocated.
        admin = AdminClient({"bootstrap.servers": node.bootstrap})
        rules = [AclBinding(ResourceType.TOPIC, os.urandom(100).hex(), ResourcePatternType.LITERAL, "User:ann", "*",
                            AclOperation.READ, AclPermissionType.ALLOW) for _ in range(2_000)]
        for future in admin.create_acls(rules).values():
            future.result(PATIENCE)
        node.says("the disk is full")


@pytest.mark.long
def test_a_start_without_any_space_names_the_full_disk(mounts):
    disk = mounts("disk", "-t", "tmpfs", "-o", "size=64m", "tmpfs")
    with closing(Node(data=disk / "data").start()) as node:
        node.stop()
        (node.data / "space.reserve").unlink()
        fill(disk)
        with pytest.raises(AssertionError, match=f"the disk of {node.data} is full"):
            node.start()


def alter(admin, topic, name, value):
    entry = ConfigEntry(name, value, incremental_operation=AlterConfigOpType.SET)
    for future in admin.incremental_alter_configs([ConfigResource("topic", topic, incremental_configs=[entry])]).values():
        future.result(PATIENCE)


@pytest.mark.parametrize("way", ["trim", *long("retention.ms", "retention.bytes")])
def test_a_full_disk_has_room_as_soon_as_records_may_go(mounts, topic, way):
    """Not after the next regular look and the time that readers have: those are minutes."""
    disk = mounts("disk", "-t", "tmpfs", "-o", "size=64m", "tmpfs")
    with closing(Node(data=disk / "data").start()) as node:
        create(node, topic)
        batch = wire.batch([wire.record(b"x" * 500_000)])
        count = 0
        with wire.Connection(node.kafka_port) as connection:
            while (outcome := wire.produce(connection, topic, batch))[0] == 0:
                count += 1
                assert count < 200, "a full disk takes everything"
        assert outcome[0] == KAFKA_STORAGE_ERROR
        admin = AdminClient({"bootstrap.servers": node.bootstrap})
        if way == "trim":
            for future in admin.delete_records([TopicPartition(topic, 0, OFFSET_END)]).values():
                assert future.result(PATIENCE).low_watermark == count
        else:
            alter(admin, topic, way, "0")
        assert produce(node, topic, ["there is room"]) == [count]


def test_a_failed_synchronize_acknowledges_nothing(mounts, tmp_path, topic):
    """ext4 without a journal in a sparse file on a small tmpfs: writes are taken, and their write-back fails."""
    needs.disks()
    small = mounts("small", "-t", "tmpfs", "-o", "size=24m", "tmpfs")
    image = small / "image"
    with image.open("wb") as file:
        file.truncate(256 << 20)
    made = command("mkfs.ext4", "-q", "-F", "-O", "^has_journal", "-E", "lazy_itable_init=1,nodiscard", image)
    assert made.returncode == 0, made.stderr
    disk = mounts("disk", "-o", "loop", image)
    with closing(Node(data=disk / "data").start()) as node:
        create(node, topic)
        acknowledged = []
        failed = []
        with wire.Connection(node.kafka_port) as connection:
            for _ in turns_until(lambda: failed, "the disk fails"):
                code, offset = wire.produce(connection, topic, wire.batch([wire.record(os.urandom(500_000))]))
                acknowledged.append(offset) if code == 0 else failed.append(code)
            assert set(failed) == {KAFKA_STORAGE_ERROR}
            # A second synchronize would succeed and prove nothing: the partition stays out of service. The node also
            # gives up leading it, with its next heartbeat.
            for _ in range(3):
                code, _ = wire.produce(connection, topic, wire.batch([wire.record(b"x")]))
                assert code in (KAFKA_STORAGE_ERROR, NOT_LEADER_OR_FOLLOWER)
        assert acknowledged == list(range(len(acknowledged)))
        node.says(f"{topic}-0")
        assert node.process.poll() is None
