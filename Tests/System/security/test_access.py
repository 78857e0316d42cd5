# SPDX-License-Identifier: Apache-2.0
"""Real clients do what access rules allow, and are told Kafka's errors for all else."""

import asyncio
import itertools

import pytest
from aiokafka import AIOKafkaConsumer, AIOKafkaProducer
from aiokafka.errors import KafkaError as AsyncKafkaError
from confluent_kafka import Consumer, KafkaException, TopicCollection, TopicPartition
from confluent_kafka.admin import (
    AclBinding,
    AclBindingFilter,
    AclOperation,
    AclPermissionType,
    AdminClient,
    ConfigResource,
    NewTopic,
    ResourcePatternType,
    ResourceType,
)
from kafka import KafkaConsumer, KafkaProducer
from kafka.errors import KafkaError as PythonKafkaError

from harness.logins import add_user, librdkafka_settings, python_settings
from harness.node import Node, free_ports
from harness.producer import Producer
from harness.waiting import PATIENCE, PATIENCE_MS

pytestmark = pytest.mark.without_portal

TOPIC_REFUSED, GROUP_REFUSED, CLUSTER_REFUSED, TRANSACTION_REFUSED = 29, 30, 31, 53
LOGIN = "SCRAM-SHA-256"
numbers = itertools.count()


class Guarded:
    """A node that heeds access rules. Clients log in at one listener; at the other everybody is an administrator."""

    def __init__(self):
        inside, clients = free_ports(2)
        self.inside, self.bootstrap = f"127.0.0.1:{inside}", f"127.0.0.1:{clients}"
        self.node = Node(settings={
            "listeners": f"PLAINTEXT://{self.inside},CLIENTS://{self.bootstrap}",
            "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,CLIENTS:SASL_PLAINTEXT",
            "authorizer.class.name": "StandardAuthorizer", "super.users": "User:ANONYMOUS",
            "group.initial.rebalance.delay.ms": 0}).start()
        self.admin = AdminClient({"bootstrap.servers": self.inside})

    def user(self):
        """What a new user logs in with."""
        name = f"user-{next(numbers)}"
        add_user(self.admin, name, "secret")
        return self.bootstrap, LOGIN, name, "secret"

    def topic(self):
        name = f"topic-{next(numbers)}"
        self.admin.create_topics([NewTopic(name, 1, 1)])[name].result(PATIENCE)
        return name

    def allow(self, user, operation, kind, name, *, pattern="LITERAL", permission="ALLOW"):
        rule = AclBinding(
            ResourceType[kind], name, ResourcePatternType[pattern], f"User:{user[2]}", "*", AclOperation[operation],
            AclPermissionType[permission])
        self.admin.create_acls([rule])[rule].result(PATIENCE)

    def revoke(self, user):
        rules = AclBindingFilter(
            ResourceType.ANY, None, ResourcePatternType.ANY, f"User:{user[2]}", None, AclOperation.ANY,
            AclPermissionType.ANY)
        assert self.admin.delete_acls([rules])[rules].result(PATIENCE)


@pytest.fixture(scope="module")
def guarded():
    guarded = Guarded()
    yield guarded
    assert guarded.node.process.poll() is None, "".join(guarded.node.errors[-30:])
    guarded.node.close()


def refusal(future):
    """The error that something asked of an admin client ends with; 0 for none."""
    try:
        future.result(PATIENCE)
        return 0
    except KafkaException as error:
        return error.args[0].code()


def send(producer, topic, value=b"x"):
    """The error that a record is answered with; 0 for none."""
    try:
        producer.produce(topic, value)
    except KafkaException as error:
        # The client refuses the record itself if the topic's metadata has arrived first.
        return error.args[0].code()
    return next((error.code() for error in producer.refusals()), 0)


def receive(consumer):
    """The next record, or the error that comes instead."""
    message = consumer.poll(PATIENCE)
    assert message is not None, "neither a record nor an error"
    return message.value() if message.error() is None else message.error().code()


def confluent_consumer(user, group, **settings):
    return Consumer(librdkafka_settings(*user) | {
        "group.id": group, "auto.offset.reset": "earliest", "log_level": 0, **settings})


class Confluent:
    @staticmethod
    def produce(user, topic):
        return send(Producer(librdkafka_settings(*user)), topic)

    @staticmethod
    def consume(user, topic, group):
        consumer = confluent_consumer(user, group)
        consumer.subscribe([topic])
        try:
            answer = receive(consumer)
            return 0 if answer == b"x" else answer
        finally:
            consumer.close()


class Python:
    @staticmethod
    def produce(user, topic):
        producer = KafkaProducer(**python_settings(*user), max_block_ms=PATIENCE_MS)
        try:
            producer.send(topic, b"x").get(PATIENCE)
            return 0
        except PythonKafkaError as error:
            return error.errno
        finally:
            producer.close()

    @staticmethod
    def consume(user, topic, group):
        consumer = KafkaConsumer(
            topic, **python_settings(*user), group_id=group, auto_offset_reset="earliest",
            consumer_timeout_ms=PATIENCE_MS)
        try:
            assert next(consumer).value == b"x"
            return 0
        except PythonKafkaError as error:
            return error.errno
        finally:
            consumer.close(autocommit=False)


class Async:
    @staticmethod
    def produce(user, topic):
        async def run():
            async with AIOKafkaProducer(**python_settings(*user)) as producer:
                await producer.send_and_wait(topic, b"x")

        return Async.run(run())

    @staticmethod
    def consume(user, topic, group):
        async def run():
            consumer = AIOKafkaConsumer(
                topic, **python_settings(*user), group_id=group, auto_offset_reset="earliest",
                enable_auto_commit=False)
            try:
                await consumer.start()
                assert (await consumer.getone()).value == b"x"
            finally:
                await consumer.stop()

        return Async.run(run())

    @staticmethod
    def run(work):
        try:
            asyncio.run(asyncio.wait_for(work, PATIENCE))
            return 0
        except AsyncKafkaError as error:
            return error.errno


@pytest.mark.parametrize("client", [Confluent, Python, Async], ids=lambda client: client.__name__)
def test_each_right_opens_one_step(guarded, client):
    user, topic, group = guarded.user(), guarded.topic(), f"group-{next(numbers)}"
    assert client.produce(user, topic) == TOPIC_REFUSED
    guarded.allow(user, "WRITE", "TOPIC", topic)
    assert client.produce(user, topic) == 0
    assert client.consume(user, topic, group) == GROUP_REFUSED
    guarded.allow(user, "READ", "GROUP", "group-", pattern="PREFIXED")
    assert client.consume(user, topic, group) == TOPIC_REFUSED
    guarded.allow(user, "READ", "TOPIC", "*")
    assert client.consume(user, topic, group) == 0
    guarded.allow(user, "READ", "TOPIC", topic, permission="DENY")
    assert client.consume(user, topic, group + "-2") == TOPIC_REFUSED


def test_transactions(guarded):
    user, topic, name = guarded.user(), guarded.topic(), f"transaction-{next(numbers)}"

    def begin():
        producer = Producer(librdkafka_settings(*user) | {"transactional.id": name, "log_level": 0})
        producer.init_transactions(PATIENCE)
        producer.begin_transaction()
        return producer

    with pytest.raises(KafkaException) as refused:
        begin()
    assert refused.value.args[0].code() == TRANSACTION_REFUSED
    guarded.allow(user, "WRITE", "TRANSACTIONAL_ID", name)
    producer = begin()
    assert send(producer, topic) == TOPIC_REFUSED
    producer.abort_transaction(PATIENCE)
    guarded.allow(user, "WRITE", "TOPIC", topic)
    guarded.allow(user, "READ", "TOPIC", topic)
    producer = begin()
    assert send(producer, topic, b"whole") == 0
    group = f"group-{next(numbers)}"
    consumer = Consumer({"bootstrap.servers": guarded.inside, "group.id": group})
    with pytest.raises(KafkaException) as refused:
        producer.send_offsets_to_transaction(
            [TopicPartition(topic, 0, 1)], consumer.consumer_group_metadata(), PATIENCE)
    assert refused.value.args[0].code() == GROUP_REFUSED
    producer.abort_transaction(PATIENCE)
    guarded.allow(user, "READ", "GROUP", group)
    producer.begin_transaction()
    assert send(producer, topic, b"whole") == 0
    producer.send_offsets_to_transaction([TopicPartition(topic, 0, 3)], consumer.consumer_group_metadata(), PATIENCE)
    producer.commit_transaction(PATIENCE)
    assert consumer.committed([TopicPartition(topic, 0)], PATIENCE)[0].offset == 3
    consumer.close()


def test_administration(guarded):
    user, other = guarded.user(), guarded.topic()
    admin = AdminClient(librdkafka_settings(*user))
    team = f"team-{next(numbers)}."
    mine = f"{team}orders"

    def create(name):
        return refusal(admin.create_topics([NewTopic(name, 1, 1)])[name])

    assert create(mine) == TOPIC_REFUSED
    guarded.allow(user, "ALL", "TOPIC", team, pattern="PREFIXED")
    assert create(mine) == 0
    assert create(f"x{mine}") == TOPIC_REFUSED
    # Others' topics do not exist for this user, whether or not they do.
    assert set(admin.list_topics(timeout=PATIENCE).topics) == {mine}
    for name in (other, "never-created"):
        assert admin.list_topics(name, timeout=PATIENCE).topics[name].error.code() == TOPIC_REFUSED
        assert refusal(admin.delete_topics([name])[name]) == TOPIC_REFUSED
        resource = ConfigResource(ConfigResource.Type.TOPIC, name)
        assert refusal(admin.describe_configs([resource])[resource]) == TOPIC_REFUSED
    broker = ConfigResource(ConfigResource.Type.BROKER, "1")
    assert refusal(admin.describe_configs([broker])[broker]) == CLUSTER_REFUSED
    rule = AclBinding(
        ResourceType.TOPIC, "*", ResourcePatternType.LITERAL, f"User:{user[2]}", "*", AclOperation.ALL,
        AclPermissionType.ALLOW)
    assert refusal(admin.create_acls([rule])[rule]) == CLUSTER_REFUSED
    assert refusal(admin.delete_topics([mine])[mine]) == 0


def test_what_a_client_may_do_is_told(guarded):
    user, topic = guarded.user(), guarded.topic()
    guarded.allow(user, "READ", "TOPIC", topic)
    admin = AdminClient(librdkafka_settings(*user))
    description = next(iter(admin.describe_topics(
        TopicCollection([topic]), include_authorized_operations=True).values())).result(PATIENCE)
    assert set(description.authorized_operations) == {AclOperation.READ, AclOperation.DESCRIBE}
    cluster = admin.describe_cluster(include_authorized_operations=True).result(PATIENCE)
    assert not cluster.authorized_operations
    guarded.allow(user, "ALTER", "BROKER", "kafka-cluster")
    cluster = admin.describe_cluster(include_authorized_operations=True).result(PATIENCE)
    assert set(cluster.authorized_operations) == {AclOperation.ALTER, AclOperation.DESCRIBE}


def test_listings_show_what_may_be_described(guarded):
    user, topic = guarded.user(), guarded.topic()
    groups = [f"listed-{next(numbers)}" for _ in range(2)]
    for group in groups:
        consumer = Consumer({"bootstrap.servers": guarded.inside, "group.id": group})
        consumer.commit(offsets=[TopicPartition(topic, 0, 1)], asynchronous=False)
        consumer.close()
    guarded.allow(user, "DESCRIBE", "GROUP", groups[0])

    admin = AdminClient(librdkafka_settings(*user))

    def listed():
        return {group.group_id for group in admin.list_consumer_groups().result(PATIENCE).valid}

    assert listed() == {groups[0]}
    guarded.allow(user, "DESCRIBE", "BROKER", "kafka-cluster")
    assert listed() >= set(groups)


def test_a_right_that_is_taken_away_is_gone_on_open_connections(guarded):
    user, topic, group = guarded.user(), guarded.topic(), f"group-{next(numbers)}"
    for kind, name, operations in (("TOPIC", topic, ("READ", "WRITE")), ("GROUP", group, ("READ",))):
        for operation in operations:
            guarded.allow(user, operation, kind, name)
    producer, inside = Producer(librdkafka_settings(*user)), Producer({"bootstrap.servers": guarded.inside})
    # A node that refused only later requests would answer the waiting fetch with the secret.
    consumer = confluent_consumer(user, group, **{"fetch.wait.max.ms": 8_000})
    consumer.subscribe([topic])
    assert send(producer, topic, b"before") == 0
    assert receive(consumer) == b"before"
    guarded.revoke(user)
    assert send(producer, topic, b"after") == TOPIC_REFUSED
    assert send(inside, topic, b"secret") == 0
    assert receive(consumer) in (TOPIC_REFUSED, GROUP_REFUSED)
    consumer.close()
