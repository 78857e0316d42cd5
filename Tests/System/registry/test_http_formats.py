# SPDX-License-Identifier: Apache-2.0
"""What is sent over HTTP is read by the CloudEvents SDK and by Confluent's deserializers."""

import json
import socket
from contextlib import closing
from datetime import UTC, datetime
from decimal import Decimal
from typing import Any
from uuid import UUID

import pytest
import requests
from cloudevents.core.bindings import http, kafka
from cloudevents.core.v1.event import CloudEvent
from confluent_kafka import Consumer, TopicPartition
from confluent_kafka.admin import AdminClient
from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf.source_context_pb2 import SourceContext

from harness.node import Node
from harness.registry import Registry
from harness.waiting import PATIENCE

pytestmark = pytest.mark.without_portal

NOON = datetime(2026, 1, 31, 12, tzinfo=UTC)
ID = "123e4567-e89b-12d3-a456-426614174000"
ORDER = json.dumps({"type": "record", "name": "Order", "fields": [
    {"name": "id", "type": {"type": "string", "logicalType": "uuid"}},
    {"name": "total", "type": {"type": "bytes", "logicalType": "decimal", "precision": 9, "scale": 2}},
    {"name": "at", "type": ["null", {"type": "long", "logicalType": "timestamp-millis"}]},
    {"name": "currency", "type": "string", "default": "EUR"}]})


@pytest.fixture
def events(node: Node, topic: str) -> str:
    """The address of a new topic with one partition."""
    node.myelin("topic", "create", topic, "--partitions", "1")
    return f"{node.registry}/topics/{topic}/events"


def post(url: str, **content: Any) -> requests.Response:
    answer = requests.post(url, timeout=PATIENCE, **content)
    assert answer.status_code == 200, answer.text
    return answer


def stored(node: Node, topic: str, count: int) -> list[Any]:
    with closing(Consumer({**node.client, "group.id": topic, "enable.auto.commit": False, "fetch.wait.max.ms": 10})) as consumer:
        consumer.assign([TopicPartition(topic, 0, 0)])
        records = consumer.consume(count, PATIENCE)
    assert [record.offset() for record in records] == list(range(count))
    return records


def test_cloud_events_arrive_as_the_sdk_would_have_produced_them(node: Node, topic: str, events: str) -> None:
    attributes = {"id": "1", "source": "/shop", "type": "order.placed", "time": NOON, "partitionkey": "k", "subject": 'Zoë "5 %41"'}
    contents: list[tuple[str, Any]] = [("application/json", {"total": 12.5}), ("image/png", b"\x89\xff\0"), ("text/plain", "é")]
    sent = [CloudEvent({**attributes, "datacontenttype": kind}, data) for kind, data in contents]
    structured = [http.to_structured_event(event) for event in sent]
    batch = http.HTTPMessage({"content-type": "application/cloudevents-batch+json"}, b"[%b]" % b",".join(one.body for one in structured))
    for message in [*map(http.to_binary_event, sent), *structured, batch]:
        post(f"{events}?key=partitionkey", data=message.body, headers=message.headers)

    expected = [*map(kafka.to_binary_event, sent), *map(kafka.to_structured_event, 2 * sent)]
    for record, produced, event in zip(stored(node, topic, 9), expected, 3 * sent, strict=True):
        assert dict(record.headers()) == produced.headers
        assert (record.key(), record.value()) == (b"k", produced.value)
        read = kafka.from_kafka_event(kafka.KafkaMessage(dict(record.headers()), record.key(), record.value()))
        assert (read.get_attributes(), read.get_data()) == (event.get_attributes(), event.get_data())


def test_text_in_latin_1_is_refused_where_it_would_be_stored(node: Node, topic: str, events: str) -> None:
    name = "Müller".encode("latin-1")
    event: dict[str, Any] = {"ce-specversion": "1.0", "ce-id": "1", "ce-source": "/shop", "ce-type": "visit", "user-agent": name}
    refused = requests.post(events, json={}, headers=event | {"ce-subject": name}, timeout=PATIENCE)
    assert (refused.status_code, refused.json()["field"]) == (400, "subject")
    post(f"{events}?key=subject", json={}, headers=event | {"ce-subject": "Müller".encode()})
    assert stored(node, topic, 1)[0].key().decode() == "Müller"

    # Client libraries would percent-encode the path.
    with socket.create_connection(("127.0.0.1", node.registry_port), PATIENCE) as connection:
        body = json.dumps({"schema": '"int"'}).encode()
        connection.sendall(b"POST /subjects/%b/versions HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: %d\r\n\r\n%b" % (name, len(body), body))
        with connection.makefile("rb") as answer:
            assert answer.readline().startswith(b"HTTP/1.1 400")


@pytest.mark.parametrize("kind, schema, sent, expected", [
    ("AVRO", ORDER, {"id": ID, "total": "12.50", "at": "2026-01-31T13:00:00+01:00"},
     {"id": UUID(ID), "total": Decimal("12.50"), "at": NOON, "currency": "EUR"}),
    ("JSON", '{"title":"A","type":"object","properties":{"id":{"type":"integer"}}}', {"id": 1, "é": 2}, {"id": 1, "é": 2}),
    ("PROTOBUF", 'syntax = "proto3"; message SourceContext { string file_name = 1; }', {"file_name": "é"}, SourceContext(file_name="é")),
], ids=["avro", "json", "protobuf"])
def test_deserializers_read_plain_json(node: Node, topic: str, events: str, kind: str, schema: str, sent: Any, expected: Any) -> None:
    Registry(node.registry).register(f"{topic}-value", schema, schemaType=kind)
    refused = requests.post(events, json=[sent, sent | {"id": True}], timeout=PATIENCE)
    assert (refused.status_code, refused.json()["record"], refused.json()["field"]) == (422, 1, "id")
    assert post(events, json=sent).json() == {"offsets": [{"partition": 0, "offset": 0}]}

    client = SchemaRegistryClient({"url": node.registry})
    deserializers: dict[str, Any] = {
        "AVRO": lambda: AvroDeserializer(client), "JSON": lambda: JSONDeserializer(None, schema_registry_client=client),
        "PROTOBUF": lambda: ProtobufDeserializer(SourceContext)}
    value = stored(node, topic, 1)[0].value()
    assert deserializers[kind]()(value, SerializationContext(topic, MessageField.VALUE)) == expected


@pytest.mark.usefixtures("events")
def test_the_rest_proxy_call_reports_on_each_record_of_a_chunked_body(node: Node, topic: str) -> None:
    cluster = AdminClient({**node.client}).list_topics(timeout=PATIENCE).cluster_id
    records = [
        {"value": {"type": "BINARY", "data": "?"}},
        {"headers": [{"name": "a", "value": "Yg=="}], "timestamp": NOON.isoformat(),
         "key": {"type": "STRING", "data": "k"}, "value": {"type": "JSON", "data": {"id": 1}}}]
    answer = post(f"{node.registry}/v3/clusters/{cluster}/topics/{topic}/records", data=(json.dumps(one).encode() for one in records))
    failure, success = map(json.loads, answer.text.splitlines())
    assert failure == {"error_code": 400, "message": "value.data: Bytes in base64 are expected."}
    assert success == {
        "error_code": 200, "cluster_id": cluster, "topic_name": topic, "partition_id": 0, "offset": 0,
        "timestamp": "2026-01-31T12:00:00.000Z", "key": {"type": "STRING", "size": 1}, "value": {"type": "JSON", "size": 8}}
    [record] = stored(node, topic, 1)
    assert (record.key(), record.value(), record.headers()) == (b"k", b'{"id":1}', [("a", b"b")])
