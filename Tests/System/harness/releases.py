# SPDX-License-Identifier: Apache-2.0
"""Unpacks the data that releases have stored in `released`, and reads it as a client does."""

import contextlib
import hashlib
import json
import subprocess
from collections.abc import Callable
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

from confluent_kafka import Consumer, ConsumerGroupTopicPartitions, KafkaError, Message, TopicPartition
from confluent_kafka.admin import AdminClient

from harness.node import Node
from harness.portal.api import Account
from harness.waiting import PATIENCE, until

# Shortly after the folder was written. Later, its token and its records would have expired.
WRITTEN_AT = datetime(2026, 12, 31, 1, tzinfo=UTC)
RELEASED = Path(__file__).parents[1] / "harness/released"
# The releases whose data Kafka clients wrote.
RELEASES = sorted(path.parent for path in RELEASED.glob("*/cluster.tar.zst"))
# The release that wrote tiered topics, newer groups and products, and a time shortly afterwards.
WITH_TIER, TIERED_AT = RELEASED / "074d8dba", datetime(2026, 12, 29, 9, tzinfo=UTC)


def text(value: bytes | None) -> str | None:
    return None if value is None else value.decode()


def visible(message: Message) -> list[object]:
    """All that a client sees of a record; the time that a broker set differs from run to run, so only its kind."""
    time = message.timestamp()
    return [
        message.offset(), text(message.key()), text(message.value()),
        [[name, text(value)] for name, value in message.headers() or []],
        time[0] if message.topic() == "append-time" else time]


def read(consumer: Consumer, topic: str, partition: int) -> list[Message]:
    consumer.assign([TopicPartition(topic, partition, 0)])
    found = []
    while True:
        message = consumer.poll(PATIENCE)
        assert message is not None, f"no end of {topic}-{partition} after {len(found)} records"
        if message.error():
            assert message.error().code() == KafkaError._PARTITION_EOF, message.error()
            return found
        found.append(message)


def summary(messages: list[Message]) -> list[object]:
    digest = hashlib.sha256()
    for message in messages:
        digest.update(json.dumps(visible(message)).encode())
    return [len(messages), messages[0].offset(), messages[-1].offset(), digest.hexdigest()]


def last_values(messages: list[Message]) -> dict[str | None, str | None]:
    last = {text(message.key()): text(message.value()) for message in messages}
    return {key: value for key, value in sorted(last.items()) if value is not None}


def everything(bootstrap: str) -> list[object]:
    """One entry for each line of the expected file."""
    found: list[object] = []
    admin = AdminClient({"bootstrap.servers": bootstrap})
    for isolation in ("read_uncommitted", "read_committed"):
        consumer = Consumer({
            "bootstrap.servers": bootstrap, "group.id": "dump", "enable.auto.commit": False,
            "isolation.level": isolation, "enable.partition.eof": True, "auto.offset.reset": "earliest",
            "fetch.wait.max.ms": 10})
        for topic, metadata in sorted(consumer.list_topics(timeout=PATIENCE).topics.items()):
            for partition in sorted(metadata.partitions) if not topic.startswith("__") else []:
                messages = read(consumer, topic, partition)
                told = [last_values(messages)] if topic == "state" else summary(messages)
                found.append([isolation, topic, partition, *told])
        consumer.close()
    for group in ("audit", "billing"):
        offsets = admin.list_consumer_group_offsets([ConsumerGroupTopicPartitions(group)])[group].result(PATIENCE)
        found.append(["group", group, sorted(
            [one.topic, one.partition, one.offset, one.metadata] for one in offsets.topic_partitions)])
    return found


def unpack(archive: Path, folder: Path) -> None:
    folder.mkdir(exist_ok=True)
    subprocess.run(["tar", "--zstd", "-xf", archive, "-C", folder], check=True)


def stored_records(node: Node) -> dict[str, object]:
    """The count and the digest of each topic's committed records; of the compacted one, the last record of each key."""
    found: dict[str, object] = {}
    settings = {"bootstrap.servers": node.bootstrap, "group.id": "modern", "enable.auto.commit": False, "enable.partition.eof": True}
    with contextlib.closing(Consumer(settings)) as consumer:
        found["modern"] = consumer.committed([TopicPartition("jobs", 0)], PATIENCE)[0].offset
        for topic in ("history", "state", "people", "far"):
            records = {
                one.key() if topic == "state" else one.offset(): (one.offset(), one.key(), one.value(), one.timestamp())
                for one in read(consumer, topic, 0)}
            found[topic] = [len(records), hashlib.sha256(repr(sorted(records.values())).encode()).hexdigest()]
    return found


def metadata_level(myelin: Callable[..., Any]) -> int:
    features = json.loads(myelin("cluster", "features", "--output", "json").stdout)["features"]
    return next(one["finalizedLevel"] for one in features if one["name"] == "myelin.metadata")


def signed_in(node: Node, name: str) -> Account:
    account = Account(f"http://127.0.0.1:{node.portal_port}")
    login = {"email": f"{name}@example.org", "password": "a made-up test password"}
    token = until(lambda: account.post("tokens", login).json().get("token"), "the portal has read its rows")
    account.session.headers["authorization"] = f"Bearer {token}"
    return account
