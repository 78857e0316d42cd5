# SPDX-License-Identifier: Apache-2.0
"""Reaches the cluster and its schema registry with the addresses in client.json and the key in PASSWORD."""

import json
import os
import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaError, KafkaException, Message, TopicCollection, TopicPartition
from confluent_kafka.admin import AdminClient
from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.serialization import MessageField, SerializationContext

Record = dict[str, Any]

HERE = Path(__file__).resolve().parent
CLIENT = json.loads((HERE / "client.json").read_text())


def login() -> dict[str, Any]:
    """What every client needs to log in."""
    if not (key := os.environ.get("PASSWORD", "").strip()):
        sys.exit(f"Set PASSWORD to the key of {CLIENT['kafka']['sasl.username']}.")
    return {**CLIENT["kafka"], "sasl.password": key}


def kafka() -> dict[str, Any]:
    """Adds the timeouts with which a producer or consumer soon leaves a broker that has fallen silent."""
    return login() | CLIENT["timeouts"]


def producing() -> dict[str, Any]:
    """Adds what keeps a key's records in order, and in the partition that Java and Quix Streams choose for it."""
    return kafka() | CLIENT["producer"]


def registry() -> SchemaRegistryClient:
    if not CLIENT["registryURL"]:
        sys.exit("The cluster's schema registry has no HTTP listener. Ask your platform team for one.")
    user = login()
    config = {"url": CLIENT["registryURL"], "basic.auth.user.info": f"{user['sasl.username']}:{user['sasl.password']}"}
    if config["url"].startswith("https:") and "ssl.ca.pem" in user:
        config["ssl.ca.location"] = str(HERE / "myelin-ca.pem")
    return SchemaRegistryClient(config)


def require(topic: str) -> str:
    """Ends the program unless it may use the topic. Returns the id, which a later topic of that name does not have."""
    admin = AdminClient(login())
    try:
        return str(admin.describe_topics(TopicCollection([topic]))[topic].result(60).topic_id)
    except KafkaException as error:
        if error.args[0].code() == KafkaError.TOPIC_AUTHORIZATION_FAILED:
            sys.exit(f"{CLIENT['kafka']['sasl.username']} has no access to {topic}. The portal shows under Requests "
                     "whether it still waits for an approval, or has ended.")
        sys.exit(f"{topic}: {error.args[0].str()}. To create a missing topic of the project, use its pattern again.")


def latest(topic: str) -> dict[str, str]:
    """The committed value of each key of a compacted topic."""
    require(topic)
    consumer = Consumer(login() | {
        "group.id": topic, "enable.auto.commit": False, "isolation.level": "read_committed", "enable.partition.eof": True,
        "fetch.wait.max.ms": 50})
    unread = set(consumer.list_topics(topic, 60).topics[topic].partitions)
    consumer.assign([TopicPartition(topic, partition, OFFSET_BEGINNING) for partition in unread])
    values = {}
    while unread:
        message: Any = consumer.poll(60)
        if message is None:
            raise TimeoutError(f"{topic} does not answer")
        if message.error() and message.error().code() == KafkaError._PARTITION_EOF:
            unread.discard(message.partition())
        else:
            checked(message)
            values[message.key().decode()] = (message.value() or b"").decode()
    consumer.close()
    return {key: value for key, value in values.items() if value}


def encoder(topic: str) -> Callable[[Record], bytes]:
    """Encodes values with the topic's latest schema. It drops the fields that this lacks, unlike `schemas.encoder`."""
    serializer: Any = AvroSerializer(registry(), conf={"auto.register.schemas": False, "use.latest.version": True})
    return lambda record: serializer(record, SerializationContext(topic, MessageField.VALUE))


def decoder(topic: str) -> Callable[[bytes], Record]:
    """Decodes values with the schemas that they name."""
    deserializer: Any = AvroDeserializer(registry())
    return lambda value: deserializer(value, SerializationContext(topic, MessageField.VALUE))


def framed(value: bytes, headers: Any) -> bytes:
    """A value that begins with its schema's id, also if its writer has put that into a header."""
    return (dict(headers or []).get("__value_schema_id") or b"") + value


def checked(message: Message) -> Message:
    """Raises the error that a consumer has returned in place of a record."""
    if error := message.error():
        raise KafkaException(error)
    return message


def require_delivery(error: Any, _: Message) -> None:
    """As a producer's `on_delivery`, makes `flush` raise if the cluster has refused a record."""
    if error:
        raise KafkaException(error)
