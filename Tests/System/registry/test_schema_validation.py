# SPDX-License-Identifier: Apache-2.0
"""Topics that demand a schema of every producer, with real serializers and with producers that ignore the registry."""

import json
import time

import kafka
import pytest
import requests
from confluent_kafka import KafkaError, KafkaException
from confluent_kafka.schema_registry import (
    SchemaRegistryClient,
    header_schema_id_serializer,
    record_subject_name_strategy,
    topic_record_subject_name_strategy,
    topic_subject_name_strategy,
)
from confluent_kafka.schema_registry.avro import AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf.wrappers_pb2 import StringValue

from harness.certificates import as_admin, as_user
from harness.producer import Producer
from harness.waiting import PATIENCE
from registry.orders import ORDER, create, order, read, register

pytestmark = pytest.mark.without_portal

LEVEL, DEAD_LETTERS = "myelin.schema.validation", "myelin.schema.dead.letter.topic"
STRATEGIES = {
    "io.confluent.kafka.serializers.subject.TopicNameStrategy": topic_subject_name_strategy,
    "RecordNameStrategy": record_subject_name_strategy, "TopicRecordName": topic_record_subject_name_strategy,
}


def producer_of(node, **settings):
    return Producer({"bootstrap.servers": node.bootstrap, "linger.ms": 1000, **settings})


def send(producer, topic, values, is_refused=False, **record):
    """Sends the values as one batch; the offset or the error of each."""
    producer.list_topics(topic, PATIENCE)
    results = [None] * len(values)
    for place, value in enumerate(values):
        def note(error, message, place=place):
            results[place] = error or message.offset()
        producer.produce(topic, value, on_delivery=note, **record)
    assert bool(producer.refusals()) == is_refused, results
    return results


def reasons(node, topic, values, **record):
    """What kafka-python says of each value of a refused batch; confluent-kafka does not show the broker's reasons."""
    producer = kafka.KafkaProducer(bootstrap_servers=node.bootstrap, linger_ms=1000, enable_idempotence=False)
    futures = [producer.send(topic, value, **record) for value in values]
    producer.close(PATIENCE)
    return [str(future.exception) for future in futures]


@pytest.mark.parametrize("strategy", STRATEGIES)
def test_confluents_serializers_pass_with_the_tag_in_the_payload_or_in_a_header(node, topic, strategy):
    registry = SchemaRegistryClient({"url": node.registry})
    producer = producer_of(node)
    formats = {
        "avro": (lambda conf: AvroSerializer(registry, json.dumps(ORDER), conf=conf), {"count": 1}),
        "json": (lambda conf: JSONSerializer('{"title": "Note", "type": "object"}', registry, conf=conf), {"a": 1}),
        # Not the first message of its file, so it has indexes.
        "protobuf": (lambda conf: ProtobufSerializer(StringValue, registry, conf), StringValue(value="text")),
    }
    for name, (make, content) in formats.items():
        name = f"{topic}-{name}"
        create(node, name, {
            LEVEL: "payload", "confluent.key.schema.validation": "true",
            "confluent.key.subject.name.strategy": strategy, "confluent.value.subject.name.strategy": strategy})
        for offset, placing in enumerate([{}, {"schema.id.serializer": header_schema_id_serializer}]):
            serialize = make({"subject.name.strategy": STRATEGIES[strategy], **placing})
            headers = []
            key, value = (
                serialize(content, SerializationContext(name, field, headers))
                for field in (MessageField.KEY, MessageField.VALUE))
            assert send(producer, name, [value], key=key, headers=headers) == [offset]
        assert "the value does not match schema" in reasons(node, name, [value[:-1]], key=key, headers=headers)[0]


@pytest.mark.parametrize("codec", ["none", "zstd"])
def test_a_refusal_gives_each_invalid_record_its_reason_and_the_producer_goes_on(node, topic, codec):
    create(node, topic, {"confluent.value.schema.validation": "true"})
    known = register(node.registry, f"{topic}-value")
    foreign = register(node.registry, f"{topic}-other", {**ORDER, "doc": topic})
    producer = producer_of(node, **{"enable.idempotence": True, "compression.type": codec})
    values = [order(known, 1), b"text" * 99, order(99_999, 1), order(foreign, 1)]
    codes = [error.code() for error in send(producer, topic, values, is_refused=True)]
    assert codes == [KafkaError._INVALID_DIFFERENT_RECORD] + [KafkaError.INVALID_RECORD] * 3
    _, text, unknown, other = reasons(node, topic, values)
    assert "does not begin with a schema id" in text and "schema 99999, which does not exist" in unknown
    assert f"is not registered under subject '{topic}-value'" in other
    # At this level the bytes after the id are not looked at.
    assert send(producer, topic, [order(known, 1), None, order(known, 1) + b"rest"], key=b"any") == [0, 1, 2]


def test_kcat_and_the_tool_are_refused_until_validation_is_turned_off(node, topic):
    create(node, topic, {LEVEL: "id"})
    assert "Broker failed to validate record" in node.kcat("-P", "-t", topic, input="text\n", check=False).stderr
    refused = node.myelin("topic", "produce", topic, input="text\n", check=False)
    assert refused.returncode != 0 and "does not begin with a schema id" in refused.stderr
    node.myelin("topic", "alter", topic, "--set", f"{LEVEL}=none")
    node.kcat("-P", "-t", topic, input="text\n")
    assert [message.value() for message in read(node, topic)] == [b"text"]


def test_rules_and_contexts_hold_at_the_broker(node, topic):
    create(node, topic, {"confluent.schema.validation.context.name": ".staging"})
    earlier = register(node.registry, f":.staging:{topic}-value")
    rule = {"name": "positive", "kind": "CONDITION", "mode": "WRITE", "type": "CEL", "expr": "message.count > 0"}
    known = register(node.registry, f":.staging:{topic}-value", ruleSet={"domainRules": [rule]})
    producer = producer_of(node)
    assert send(producer, topic, [order(known, 1)]) == [0]
    own, older, untagged = reasons(node, topic, [order(known, -1), order(earlier, -1), b"text"])
    assert "positive" in own and "positive" in older and "does not begin with a schema id" in untagged


def test_dead_letters_keep_the_record_and_the_others_keep_their_offsets(node, topic):
    dead = f"{topic}-dead"
    create(node, dead)
    create(node, topic, {LEVEL: "payload", DEAD_LETTERS: dead})
    good = order(register(node.registry, f"{topic}-value"), 1)
    now = int(time.time() * 1000)
    record = {"key": b"key", "headers": [("trace", b"7")], "timestamp": now}
    idempotent = producer_of(node, **{"enable.idempotence": True, "compression.type": "lz4"})
    assert send(idempotent, topic, [b"bad" * 99, good, good + b"!"], **record) == [0, 1, 2]
    assert send(idempotent, topic, [b"a", b"b"]) == [3, 4]
    assert send(idempotent, topic, [good]) == [5]
    assert send(producer_of(node), topic, [b"c"]) == [6]
    assert [message.offset() for message in read(node, topic)] == [1, 5]
    assert node.kcat("-C", "-t", topic, "-e", "-f", "%o ").stdout == "1 5 "
    other = kafka.KafkaConsumer(topic, bootstrap_servers=node.bootstrap, auto_offset_reset="earliest")
    assert [next(other).offset for _ in range(2)] == [1, 5]
    other.close()
    letters = read(node, dead)
    assert [letter.value() for letter in letters] == [b"bad" * 99, good + b"!", b"a", b"b", b"c"]
    headers = {name.removeprefix("myelin.dead.letter."): value.decode() for name, value in letters[1].headers()}
    assert "does not match schema" in headers.pop("reason") and letters[1].key() == b"key"
    assert headers == {
        "trace": "7", "topic": topic, "partition": "0", "timestamp": str(now), "error": "invalid_payload"}
    metrics = requests.get(f"http://127.0.0.1:{node.admin_port}/metrics", timeout=PATIENCE).text
    assert f'invalid_records_total{{topic="{topic}",error="missing_schema_id",outcome="dead_letter"}} 4' in metrics


def test_a_transaction_may_begin_with_dead_letters_and_they_outlive_its_abort(node, topic):
    dead = f"{topic}-dead"
    create(node, dead)
    create(node, topic, {LEVEL: "id", DEAD_LETTERS: dead})
    known = register(node.registry, f"{topic}-value")
    producer = producer_of(node, **{"transactional.id": topic})
    producer.init_transactions(PATIENCE)
    for count, end in enumerate([producer.abort_transaction, producer.commit_transaction]):
        producer.begin_transaction()
        send(producer, topic, [b"first"])
        send(producer, topic, [order(known, count), b"second"])
        end(PATIENCE)
    assert [(message.offset(), message.value()) for message in read(node, topic)] == [(5, order(known, 1))]
    assert [letter.value() for letter in read(node, dead)] == [b"first", b"second"] * 2


@pytest.mark.parametrize("config, problem", [
    (None, "does not exist"), ({LEVEL: "id"}, "validates schemas itself"),
    ({"cleanup.policy": "compact"}, "is compacted"), ({"max.message.bytes": "100"}, "raise max.message.bytes"),
])
def test_a_dead_letter_topic_that_cannot_keep_a_record_makes_the_batch_fail(node, topic, config, problem):
    if config:
        create(node, f"{topic}-dead", config)
    create(node, topic, {LEVEL: "id", DEAD_LETTERS: f"{topic}-dead"})
    (reason,) = reasons(node, topic, [b"text"])
    assert "InvalidRecordError" in reason and problem in reason


def test_dead_letters_need_the_producers_right_to_write_them(certificates, secure_node):  # noqa: F811
    ann, admin = as_user(certificates, "ann", "secret"), as_admin(certificates)
    secure_node.myelin("topic", "create", "payments", environment=admin)
    creation = ("topic", "create", "orders", "--set", f"{LEVEL}=id", "--set", f"{DEAD_LETTERS}=payments")
    # Naming the topic would change its protection.
    assert "may not write topic 'payments'" in secure_node.myelin(*creation, environment=ann, check=False).stderr
    secure_node.myelin(*creation, environment=admin)
    refused = secure_node.myelin("topic", "produce", "orders", input="text\n", environment=ann, check=False)
    assert "the dead-letter topic 'payments' may not be written by User:ann" in refused.stderr
    secure_node.myelin("acl", "allow", "--user", "ann", "--operation", "write", "--topic", "payments",
                       environment=admin)
    secure_node.myelin("topic", "produce", "orders", input="text\n", environment=ann)


def test_a_policy_can_demand_validation(node, topic):
    node.myelin("policy", "set", topic, f"{LEVEL}=id|payload", "--topics", f"{topic}.*")
    with pytest.raises(KafkaException, match=f"breaks the policy '{topic}'"):
        create(node, f"{topic}.orders")
    create(node, f"{topic}.orders", {LEVEL: "payload"})
    assert "breaks the policy" in node.myelin("topic", "alter", f"{topic}.orders", "--unset", LEVEL, check=False).stderr
    node.myelin("policy", "remove", topic)


def test_a_schema_is_accepted_at_once_whichever_broker_registered_it(cluster, topic):
    cluster.create(topic, **{LEVEL: "payload"})
    registries = (cluster.directory / "registry").read_text().strip().split(",")
    producer = producer_of(cluster, retries=0)
    for number in range(12):
        known = register(registries[number % 3], f"{topic}-value", {**ORDER, "doc": f"{topic} {number}"})
        assert send(producer, topic, [order(known, number)]) == [number]


def test_no_acknowledged_record_is_lost_when_a_leader_is_killed(cluster, topic):
    dead = f"{topic}-dead"
    cluster.create(dead)
    cluster.create(topic, partitions=3, **{LEVEL: "payload", DEAD_LETTERS: dead})
    known = register((cluster.directory / "registry").read_text().split(",")[0], f"{topic}-value")
    values = [order(known, number) if number % 3 else b"bad %d" % number for number in range(3000)]
    producer = producer_of(cluster, **{"enable.idempotence": True, "linger.ms": 2, "batch.num.messages": 20})
    victim, reports = cluster.leader(dead), []
    for number, value in enumerate(values):
        producer.produce(topic, value, partition=number // 10 % 3, on_delivery=lambda *report: reports.append(report))
        if number == 500:
            assert producer.flush(PATIENCE) == 0
        if number == 2000:
            cluster.kill("broker", victim)
    assert producer.flush(PATIENCE) == 0

    def places(messages):
        return sorted((one.partition(), one.offset(), one.value()) for one in messages if one.value()[0] == 0)

    assert places(read(cluster, topic, 3)) == places(message for _, message in reports)
    assert {letter.value() for letter in read(cluster, dead)} == set(values[::3])
