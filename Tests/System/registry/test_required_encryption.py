# SPDX-License-Identifier: Apache-2.0
"""A topic whose schema encrypts fields takes all that Confluent's serializers encrypt, and no clear card number."""

import json
from collections.abc import Callable
from copy import deepcopy
from typing import Any

import pytest
from confluent_kafka import KafkaError, KafkaException
from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufSerializer
from confluent_kafka.schema_registry.rule_registry import RuleOverride, RuleRegistry
from confluent_kafka.schema_registry.rules.encryption.encrypt_executor import (
    EncryptionExecutor,
    FieldEncryptionExecutor,
)
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory, text_format

from harness import links
from harness.encryption import LOCAL_KMS, ROTATING, Codec, contract, register
from harness.node import Node
from harness.registry import Registry
from harness.waiting import until

pytestmark = pytest.mark.without_portal

CARD = "4111111111111111"
TAGGED = {"confluent:tags": ["PCI"]}
SIV = {"encrypt.dek.algorithm": "AES256_SIV"}

AVRO = {"type": "record", "name": "Sale", "namespace": "shop", "fields": [
    {"name": "store", "type": "string"},
    {"name": "card", "type": ["null", "string"], **TAGGED},
    {"name": "omitted", "type": "string", "default": "none", **TAGGED},
    {"name": "track", "type": "bytes", **TAGGED},
    {"name": "former", "type": {"type": "map", "values": {"type": "array", "items": "string"}}, **TAGGED},
    {"name": "lines", "type": {"type": "array", "items": {"type": "record", "name": "Line", "fields": [{"name": "voucher", "type": "string"}]}}}]}
JSON = {"title": "Sale", "type": "object", "properties": {
    "store": {"type": "string"},
    "card": {"type": ["null", "string"], **TAGGED},
    "former": {"type": "array", "items": {"type": "string"}, **TAGGED},
    "lines": {"type": "array", "items": {"type": "object", "properties": {"voucher": {"type": "string"}}}}}}
PROTOBUF = """syntax = "proto3"; package shop; import "confluent/meta.proto";
    message Line { string voucher = 1; }
    message Sale {
      string store = 1;
      string card = 2 [(confluent.field_meta).tags = "PCI"];
      bytes track = 3 [(confluent.field_meta).tags = "PCI"];
      repeated string former = 4 [(confluent.field_meta).tags = "PCI"];
      repeated Line lines = 5;
    }"""
DESCRIPTOR = """name: "sale.proto" package: "shop" syntax: "proto3"
    message_type { name: "Line" field { name: "voucher" number: 1 type: TYPE_STRING } }
    message_type { name: "Sale"
      field { name: "store" number: 1 type: TYPE_STRING }
      field { name: "card" number: 2 type: TYPE_STRING }
      field { name: "track" number: 3 type: TYPE_BYTES }
      field { name: "former" number: 4 type: TYPE_STRING label: LABEL_REPEATED }
      field { name: "lines" number: 5 type: TYPE_MESSAGE type_name: ".shop.Line" label: LABEL_REPEATED } }"""

TEXTS = {"AVRO": json.dumps(AVRO), "JSON": json.dumps(JSON), "PROTOBUF": PROTOBUF}
EMPTY: dict[str, dict[str, Any]] = {
    "AVRO": {"card": None, "track": b"", "former": {}, "lines": []}, "JSON": {"card": None}, "PROTOBUF": {}}
SECRETS: dict[str, list[dict[str, Any]]] = {
    "AVRO": [{"card": CARD}, {"track": CARD.encode()}, {"former": {"visa": [CARD]}}, {"lines": [{"voucher": CARD}]}],
    "JSON": [{"card": CARD}, {"former": ["", CARD]}, {"lines": [{"voucher": CARD}]}],
    "PROTOBUF": [{"card": CARD}, {"track": CARD.encode()}, {"former": ["", CARD]}, {"lines": [{"voucher": CARD}]}],
}


def serializer(node: Node, topic: str, kind: str, encrypts: bool) -> Callable[[dict[str, Any]], bytes]:
    rules = RuleRegistry()
    for executor in (FieldEncryptionExecutor(), EncryptionExecutor()):
        rules.register_executor(executor)
        rules.register_override(RuleOverride(executor.type(), None, None, not encrypts))
    client = SchemaRegistryClient({"url": node.registry})
    options: dict[str, Any] = {
        "conf": {"auto.register.schemas": False, "use.latest.version": True, "subject.name.strategy.type": "TOPIC"},
        "rule_conf": {"secret": "of the local KMS"}, "rule_registry": rules}
    context = SerializationContext(topic, MessageField.VALUE)
    if kind != "PROTOBUF":
        made = AvroSerializer(client, **options) if kind == "AVRO" else JSONSerializer(None, client, **options)
        return lambda value: made(deepcopy(value), context)
    pool = descriptor_pool.DescriptorPool()
    pool.Add(text_format.Parse(DESCRIPTOR, descriptor_pb2.FileDescriptorProto()))
    sale = message_factory.GetMessageClass(pool.FindMessageTypeByName("shop.Sale"))
    made = ProtobufSerializer(sale, client, **options)
    return lambda value: made(sale(**value), context)


def assert_refused(node: Node, topic: str, value: bytes) -> None:
    with pytest.raises(KafkaException) as refusal:
        links.produce(node, topic, [value])
    assert refusal.value.args[0].code() == KafkaError.INVALID_RECORD


@pytest.mark.parametrize("kind", TEXTS)
@pytest.mark.parametrize(("rule_type", "parameters"), [("ENCRYPT", {}), ("ENCRYPT", SIV | ROTATING), ("ENCRYPT_PAYLOAD", SIV)])
def test_ciphertext_passes_and_clear_text_does_not(node: Node, topic: str, kind: str, rule_type: str, parameters: dict[str, str]) -> None:
    links.create(node, topic)
    rule = {
        "name": "encrypt", "kind": "TRANSFORM", "mode": "WRITEREAD", "type": rule_type, "tags": ["PCI"],
        "params": {"encrypt.kek.name": f"{topic}__cards", **LOCAL_KMS, **parameters}}
    Registry(node.registry).call("POST", f"/subjects/{topic}-value/versions", {
        "schemaType": kind, "schema": TEXTS[kind], "metadata": {"tags": {"**.voucher": ["PCI"]}},
        "ruleSet": {"domainRules" if rule_type == "ENCRYPT" else "encodingRules": [rule]}})
    encrypting, ignoring = serializer(node, topic, kind, True), serializer(node, topic, kind, False)
    empty = {"store": "Rome"} | EMPTY[kind]
    records = [empty | secret for secret in SECRETS[kind]]

    values = [encrypting(record) for record in (empty, *records)]
    assert len(links.produce(node, topic, values)) == len(values) and not any(CARD.encode() in value for value in values)
    for record in records:
        assert_refused(node, topic, ignoring(record))


def test_clear_text_reaches_neither_dead_letters_nor_the_log(own_node: Any) -> None:
    node = own_node()
    registry = Registry(node.registry)
    links.create(node, "dead")
    links.create(node, "cards", settings={"myelin.schema.dead.letter.topic": "dead"})
    body = contract("shop__cards")
    without_rule = registry.call("POST", "/subjects/cards-value/versions", {"schema": body["schema"]})["id"]
    body["ruleSet"]["domainRules"].append({"name": "never", "kind": "CONDITION", "mode": "WRITE", "type": "CEL", "expr": "false"})
    strict = registry.call("POST", "/subjects/cards-value/versions", body)["id"]
    register(node, "cards", "shop__cards")
    ciphertext = Codec(node.registry).encode("cards", CARD)[5:]

    for schema in (without_rule, strict):
        assert_refused(node, "cards", b"\0" + schema.to_bytes(4) + bytes([2 * len(CARD)]) + CARD.encode())
    assert_refused(node, "cards", json.dumps({"card": CARD}).encode())
    links.produce(node, "cards", [b"\0" + strict.to_bytes(4) + ciphertext])
    assert links.values(node, "cards") == [] and [value and value[5:] for value in links.values(node, "dead")] == [ciphertext]
    until(lambda: "does not encrypt 'card'" in "".join(node.errors), "the log has the reason")
    assert CARD not in "".join(node.errors)


def test_the_tool_labels_ciphertext_and_writes_no_clear_text(node: Node, topic: str) -> None:
    links.create(node, topic)
    register(node, topic, f"{topic}__cards")
    codec = Codec(node.registry)
    cards = codec.write(node, topic)
    printed = node.myelin("topic", "consume", topic, "--from", "earliest", "--output", "json")
    record = json.loads(printed.stdout)
    assert record["valueEncryptedFields"] == ["card"] and "shown as ciphertext: card" in printed.stderr

    produce = ("topic", "produce", topic, "--schema", f"{topic}-value")
    refusal = node.myelin(*produce, input=json.dumps({"card": CARD}), check=False)
    assert refusal.returncode == 1 and "clear text" in refusal.stderr and CARD not in refusal.stderr
    node.myelin(*produce, input=json.dumps(record["valueDecoded"]))
    assert codec.read(node, topic) == cards * 2
