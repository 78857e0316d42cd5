# SPDX-License-Identifier: Apache-2.0
"""A reader with a masked grant gets a topic's records on every path, and the masked value in no byte."""

import json
import struct
from collections.abc import Iterator
from contextlib import closing
from typing import Any
from unittest.mock import Mock

import pytest
import requests
from confluent_kafka import Consumer, ShareConsumer, TopicCollection, TopicPartition
from confluent_kafka.admin import (
    AclBindingFilter,
    AclOperation,
    AclPermissionType,
    AdminClient,
    AlterConfigOpType,
    ConfigEntry,
    ConfigResource,
    ResourcePatternType,
    ResourceType,
)
from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from kafka import KafkaAdminClient, KafkaConsumer
from kafka import TopicPartition as PythonPartition
from kafka.admin import ACLFilter, ACLOperation, ACLPermissionType, ACLResourcePatternType, ResourcePatternFilter
from kafka.admin import ResourceType as PythonResource

from harness import links, logins
from harness.links import PASSWORD
from harness.producer import Producer
from harness.protocol import key_wire
from harness.protocol.share_wire import REJECT, Member
from harness.waiting import PATIENCE, briefly, turns_until, until
from privacy.masked_shop import CARD, Shop, consume

pytestmark = pytest.mark.without_portal

SCHEMA = json.dumps({"type": "record", "name": "Sale", "fields": [
    {"name": "sum", "type": "long"}, {"name": "card", "type": ["null", "string"], "default": None}]})
UNDECODABLE = f"paid with {CARD}".encode()


@pytest.fixture(scope="module")
def shared_shop() -> Iterator[Shop]:
    with closing(Shop("eu-west")) as shop:
        yield shop.open()


@pytest.fixture
def shop(shared_shop: Shop) -> Iterator[Shop]:
    shared_shop.recorder.streams.clear()
    yield shared_shop
    shared_shop.assert_nothing_leaked()


def sale(number: int) -> bytes:
    return json.dumps({"sum": number, "card": CARD}).encode()


def avro_sales(shop: Shop, topic: str, numbers: range, schema: str = SCHEMA) -> list[bytes]:
    serialize = AvroSerializer(SchemaRegistryClient({"url": shop.registry}), schema)
    return [serialize({"sum": number, "card": CARD}, SerializationContext(topic, MessageField.VALUE)) for number in numbers]


def sums(messages: list[Any]) -> list[int | None]:
    """None stands for a stand-in."""
    return [None if "myelin.withheld" in dict(message.headers() or []) else json.loads(message.value())["sum"] for message in messages]


@pytest.mark.parametrize(("protocol", "codec"), [("classic", "none"), ("consumer", "zstd")])
def test_a_consumer_reads_masked_avro_with_the_topics_schema_and_commits(
    shop: Shop, topic: str, protocol: str, codec: str,
) -> None:
    shop.offer(topic)
    # Large enough that an ordinary reader would be served by sendfile.
    links.produce(shop, topic, avro_sales(shop, topic, range(2_000)), settings={"compression.type": codec})
    messages = consume(shop, topic, lambda consumer: consumer.commit(asynchronous=False), **{"group.protocol": protocol})
    read = AvroDeserializer(SchemaRegistryClient({"url": shop.registry, "basic.auth.user.info": f"crm:{PASSWORD}"}))
    context = SerializationContext(topic, MessageField.VALUE)
    assert [read(message.value(), context) for message in messages] == [{"sum": n, "card": None} for n in range(2_000)]
    assert links.committed(shop, topic, topic) == {0: 2_000}
    assert all(CARD.encode() in value for value in links.values(shop, topic))


def test_the_keys_of_a_masked_object_stay_hidden_in_a_referenced_schema(shop: Shop, topic: str) -> None:
    def register(subject: str, schema: dict, login: Any = None, **more: Any) -> requests.Response:
        body = {"schemaType": "JSON", "schema": json.dumps(schema), **more}
        return requests.post(f"{shop.registry}/subjects/{subject}/versions", json=body, auth=login, timeout=PATIENCE)

    shop.offer(topic)
    common, crm = f"common.{topic}", ("crm", PASSWORD)
    references = [{"name": "card.json", "subject": common, "version": 1}]
    card = register(common, {"type": "object", "properties": {"flu": {}}}).json()["id"]
    assert register(f"{topic}-value", {"properties": {"card": {"$ref": "card.json"}}}, references=references).ok
    for path in (f"subjects/{common}/versions/1", f"schemas/ids/{card}"):
        shown = requests.get(f"{shop.registry}/{path}", auth=crm, timeout=PATIENCE).json()
        assert json.loads(shown["schema"]) == {"type": "object"}
    shop.myelin("acl", "allow", "--user", "crm", "--produce", "--topic", f"own.{topic}")
    refusal = register(f"own.{topic}-value", {"$ref": "card.json"}, crm, references=references)
    assert refusal.status_code == 403 and "is masked for" in refusal.text


@pytest.mark.parametrize("fetch_bytes", [100_000, 50_000_000])
def test_partitions_that_take_many_steps_or_fetches_arrive_whole_and_in_order(shop: Shop, topic: str, fetch_bytes: int) -> None:
    shop.offer(topic, partitions=2)
    values = [json.dumps({"sum": number, "card": CARD, "note": "x" * 2_000}).encode() for number in range(300)]
    for partition, codec in enumerate(["none", "gzip"]):
        links.produce(shop, topic, values, partition, {"compression.type": codec, "batch.num.messages": 20})
    # librdkafka ends a connection on which a response is larger than this.
    limits = {"fetch.max.bytes": fetch_bytes, "message.max.bytes": fetch_bytes, "receive.message.max.bytes": fetch_bytes + 512}
    messages = consume(shop, topic, partitions=2, **limits)
    for partition in range(2):
        assert sums([message for message in messages if message.partition() == partition]) == list(range(300))


def test_transactions_hold_and_consumers_get_stand_ins_for_withheld_records(shop: Shop, topic: str) -> None:
    shop.offer(topic)
    producer = links.transactional(shop, topic)
    for values, commits in (([sale(1), UNDECODABLE], True), ([sale(2)], False), ([sale(3)], True)):
        links.transact(producer, topic, values, commits)
    unknown_schema = b"\0" + struct.pack(">i", 999_999) + CARD.encode()
    for value in (UNDECODABLE, unknown_schema, sale(4), UNDECODABLE):
        links.produce(shop, topic, [value])
    assert sums(consume(shop, topic, **{"isolation.level": "read_uncommitted"})) == [1, None, 2, 3, None, None, 4, None]

    shop.myelin("acl", "allow", "--user", "crm", "--operation", "write", "--transactional-id", f"{topic}-crm")

    def commit_in_a_transaction(consumer: Consumer) -> None:
        own = Producer({**shop.crm, "transactional.id": f"{topic}-crm"})
        own.init_transactions(PATIENCE)
        own.begin_transaction()
        own.send_offsets_to_transaction([TopicPartition(topic, 0, 11)], consumer.consumer_group_metadata(), PATIENCE)
        own.commit_transaction(PATIENCE)
    assert sums(consume(shop, topic, commit_in_a_transaction)) == [1, None, 3, None, None, 4, None]
    until(lambda: links.committed(shop, topic, topic) == {0: 11} == links.ends(shop, topic))

    with closing(KafkaConsumer(**logins.python_settings(shop.address, "SCRAM-SHA-512", "crm", PASSWORD))) as python:
        python.assign([partition := PythonPartition(topic, 0)])
        python.seek(partition, 0)
        for _ in turns_until(lambda: python.position(partition) == 11, "kafka-python passes the last record"):
            python.poll(briefly(20))
    assert shop.metric(f'myelin_masked_withheld_records_total{{topic="{topic}"') >= 12
    shop.says("that cannot be masked")


@pytest.mark.parametrize("reader", ["masked", "full"])
def test_librdkafka_passes_many_fetches_of_empty_batches_without_an_error(shop: Shop, topic: str, reader: str) -> None:
    links.create(shop, f"{topic}.dead", 1)
    settings = {"myelin.schema.validation": "id", "myelin.schema.dead.letter.topic": f"{topic}.dead"}
    if reader == "masked":
        shop.offer(topic, settings)
        client, batch_count, fetch_bytes = shop.crm, 15, 1
    else:
        links.create(shop, topic, 1, settings)
        # So many empty batches are a range of a file.
        client, batch_count, fetch_bytes = shop.client, 600, 20_000
    links.produce(shop, topic, [UNDECODABLE] * batch_count, settings={"batch.num.messages": 1})
    links.produce(shop, topic, avro_sales(shop, topic, range(1)))
    sizes = []
    with closing(Consumer({
            **client, "group.id": topic, "check.crcs": True, "max.partition.fetch.bytes": fetch_bytes, "debug": "fetch",
            "logger": Mock(log=lambda *line: sizes.extend(text for text in map(str, line) if "Increasing max fetch" in text)),
    })) as consumer:
        consumer.assign([TopicPartition(topic, 0, 0)])
        message = until(lambda: consumer.consume(1, briefly(0.05)))[0]
        assert (message.error(), message.offset()) == (None, batch_count)
    # The error comes only after the fetch size has been doubled to 1 GiB.
    assert sizes == []


def test_tiered_records_and_the_rpc_port_are_masked(shop: Shop, topic: str) -> None:
    shop.offer(topic, {"remote.storage.enable": "true", "local.retention.bytes": "0"})
    links.produce(shop, topic, map(sale, range(10)))

    def is_only_in_the_store() -> bool:
        shop.myelin("tier", "flush", topic, check=False)
        return [int(file.stem) for file in (shop.data / f"{topic}-0").glob("*.log")] == [10]
    until(is_only_in_the_store)
    assert sums(consume(shop, topic)) == list(range(10))
    told = shop.myelin("topic", "consume", topic, "--max", "10", environment={"MYELIN_USER": "crm", "MYELIN_PASSWORD": PASSWORD})
    assert told.stdout.count("sum") == 10 and CARD not in told.stdout


def configure_queue(shop: Shop, topic: str) -> str:
    """Gives the share group of the topic's name a dead-letter topic, which `crm` reads in full."""
    links.create(shop, letters := f"{topic}.dead", settings={"errors.deadletterqueue.group.enable": "true"})
    shop.myelin("acl", "allow", "--user", "crm", "--operation", "read,write", "--topic", letters)
    settings = {
        "share.auto.offset.reset": "earliest", "errors.deadletterqueue.topic.name": letters,
        "errors.deadletterqueue.copy.record.enable": "true"}
    entries = [ConfigEntry(name, value, incremental_operation=AlterConfigOpType.SET) for name, value in settings.items()]
    resource = ConfigResource(ResourceType.GROUP, topic, incremental_configs=entries)
    admin = AdminClient(shop.client)
    admin.incremental_alter_configs([resource])[resource].result(PATIENCE)
    return letters


def member(shop: Shop, topic: str, is_masked: bool) -> Member:
    admin = AdminClient(shop.client)
    uuid = admin.describe_topics(TopicCollection([topic]))[topic].result(PATIENCE).topic_id
    topic_id = struct.pack(">qq", uuid.get_most_significant_bits(), uuid.get_least_significant_bits())
    joined = Member(shop.kafka_port, topic, topic, topic_id, "crm" if is_masked else "owner")
    until(joined.finds_coordinator)
    if is_masked:
        joined.socket.close()
        joined.socket = key_wire.log_in(shop.crm).socket
    until(lambda: joined.heartbeat(0) == 0)
    return joined


def test_a_queue_goes_on_past_withheld_records_whose_letters_are_empty(shop: Shop, topic: str) -> None:
    shop.offer(topic)
    letters = configure_queue(shop, topic)
    for values in ([UNDECODABLE], [sale(1), UNDECODABLE, sale(2)], [UNDECODABLE]):
        links.produce(shop, topic, values)
    found: list[Any] = []
    with ShareConsumer({**shop.crm, "group.id": topic, "fetch.wait.max.ms": 20}) as consumer, member(shop, topic, False) as owner:
        consumer.subscribe([topic])
        for _ in turns_until(lambda: owner.offsets() == {topic: (5, 0)}, "the queue is empty", owner.offsets):
            found += consumer.poll(briefly(0.02))
    assert sums(found) == [1, 2]
    assert links.values(shop, letters) == [None] * 3


def test_a_record_that_is_withheld_from_one_member_goes_to_another(shop: Shop, topic: str) -> None:
    shop.offer(topic)
    configure_queue(shop, topic)
    with member(shop, topic, False) as owner, member(shop, topic, True) as crm:
        links.produce(shop, topic, [sale(1)])
        assert until(owner.take) == [(0, 0, 1)]
        links.produce(shop, topic, [UNDECODABLE, sale(2)])
        assert until(crm.take) == [(2, 2, 1)]
        assert until(owner.take) == [(1, 1, 1)]


@pytest.mark.parametrize("twist", ["revoked", "restarted"])
def test_dead_letters_reveal_nothing_that_a_masked_member_has_rejected(shop: Shop, topic: str, twist: str) -> None:
    shop.offer(topic)
    letters = configure_queue(shop, topic)
    # The letter has to wait, until a member that reads in full has been the last to fetch.
    shop.myelin("acl", "remove", "--user", "crm", "--operation", "write", "--topic", letters, "--yes")
    links.produce(shop, topic, [sale(1)])
    with member(shop, topic, True) as crm:
        assert until(crm.take) == [(0, 0, 1)]
        assert crm.acknowledge((0, 0, REJECT)) == 0
        if twist == "revoked":
            shop.myelin("acl", "remove", "--user", "crm", "--operation", "read-masked", "--yes")
    if twist == "restarted":
        shop.restart(kill=True)
    with member(shop, topic, False) as owner:
        until(lambda: not owner.take(wait=20) and links.ends(shop, letters) == {0: 1})
        links.produce(shop, topic, [sale(2)])
        assert until(owner.take) == [(1, 1, 1)]
        assert owner.acknowledge((1, 1, REJECT)) == 0
        until(lambda: links.ends(shop, letters) == {0: 2})
    masked, whole = links.values(shop, letters)
    assert json.loads(masked)["sum"] == 1 and CARD.encode() not in masked and whole == sale(2)


def test_clients_that_do_not_know_the_operation_list_and_remove_the_rule(shop: Shop, topic: str) -> None:
    shop.offer(topic)
    assert shop.myelin("acl", "check", "--user", "crm", "--operation", "read", "--topic", topic, check=False).returncode == 1
    with closing(KafkaAdminClient(bootstrap_servers=shop.bootstrap)) as python:
        pattern = ResourcePatternFilter(PythonResource.TOPIC, topic, ACLResourcePatternType.LITERAL)
        listed, _ = python.describe_acls(ACLFilter(None, None, ACLOperation.ANY, ACLPermissionType.ANY, pattern))
    assert [rule.operation for rule in listed] == [ACLOperation.UNKNOWN]
    admin = AdminClient(links.quiet(shop))
    rules = AclBindingFilter(
        ResourceType.TOPIC, topic, ResourcePatternType.LITERAL, None, None, AclOperation.ANY, AclPermissionType.ANY)
    assert [rule.operation for rule in admin.describe_acls(rules).result(PATIENCE)] == [AclOperation.UNKNOWN]
    assert len(admin.delete_acls([rules])[rules].result(PATIENCE)) == 1
    assert admin.describe_acls(rules).result(PATIENCE) == []


def test_a_grant_follows_a_link_with_its_effect_and_a_masked_link_copies_nothing(shop: Shop, topic: str, tmp_path: Any) -> None:
    shop.offer(topic)
    links.produce(shop, topic, avro_sales(shop, topic, range(3)))
    with closing(Shop("eu-north")) as standby:
        standby.open()
        # This takes the first id of the default context, and would decode the sales with their cards.
        avro = AvroSerializer(SchemaRegistryClient({"url": standby.registry}), SCHEMA.replace("card", "note"))
        avro({"sum": 0}, SerializationContext("notes", MessageField.VALUE))
        source = ("--source", shop.bootstrap, "--topics", topic)
        standby.myelin("link", "create", "west", *source, "--prefix", "dr.", "--without", "users")
        check = ("acl", "check", "--user", "crm", "--consume", "--masked", "--topic", f"dr.{topic}", "--group", topic)
        until(lambda: standby.myelin(*check, check=False).returncode == 0, "the grant has followed")
        # The link copies this record before its schema.
        evolved = SCHEMA.replace('"fields": [', '"fields": [{"name": "till", "type": "int", "default": 0}, ')
        links.produce(shop, topic, avro_sales(shop, topic, range(1), evolved))
        links.until_mirrored(shop, standby, topic, f"dr.{topic}")
        assert len(consume(standby, f"dr.{topic}", **{"group.id": topic})) == 4
        assert ".west" in standby.myelin("topic", "describe", f"dr.{topic}").stdout
        standby.assert_nothing_leaked()

        shop.myelin("acl", "allow", "--user", "crm", "--operation", "describe-configs", "--topic", topic)
        shop.myelin("acl", "allow", "--user", "crm", "--operation", "describe", "--whole-cluster")
        file = tmp_path / "crm.properties"
        file.write_text("".join(f"{name}={value}\n" for name, value in shop.crm.items() if name != "log_level"))
        standby.myelin(
            "link", "create", "masked", "--source", shop.address, "--source-config", str(file), "--topics", topic,
            "--without", "groups,acls,quotas,users,schemas")
        until(lambda: "A masked grant is not enough" in str(links.status(standby, "masked")))
        assert links.status(standby, "masked")["mirrors"] == []
