# SPDX-License-Identifier: Apache-2.0
"""The platform's own topics get their replicas as a cluster grows, so that its first broker can be lost. No client
destroys their records."""

import base64
import json
from typing import Any

import pytest
from confluent_kafka import KafkaError, KafkaException, TopicPartition
from confluent_kafka.admin import AdminClient, AlterConfigOpType, ConfigEntry, ConfigResource

from harness.node import Node
from harness.portal.api import PASSWORD, Account
from harness.protocol import wire
from harness.registry import Registry, record
from harness.waiting import PATIENCE, PATIENCE_MS, until

TOPICS = ["__audit", "__usage", "_portal", "_portal_usage", "_schemas"]
SERVICE_TOPICS = ["_portal", "_schemas"]


def in_sync_minimums(cluster):
    admin = AdminClient(cluster.client)
    answers = admin.describe_configs([ConfigResource("topic", topic) for topic in SERVICE_TOPICS])
    return [answer.result(PATIENCE)["min.insync.replicas"].value for answer in answers.values()]


def short_of_replicas(cluster):
    """The topics of which the doctor warns."""
    answer = cluster.myelin("doctor", "uneven-replication", "--output", "json", check=False)
    findings = json.loads(answer.stdout)["findings"]
    return sorted(one["subject"].removeprefix("topic ") for one in findings if one["severity"] == "warning")


def registry_of(cluster, broker):
    return Registry((cluster.directory / "registry").read_text().strip().split(",")[broker - 1])


def test_accounts_and_schemas_outlive_the_broker_that_a_cluster_began_with(own_cluster):
    cluster = own_cluster(
        brokers=1, controllers=1, portals=1,
        # No balancing, until the test shortens the interval; the controller sees that at its next check of leaders.
        settings={
            "myelin.portal.password.cost": 4, "myelin.balance.interval.ms": 3_600_000,
            "leader.imbalance.check.interval.seconds": 1})
    ann = Account(cluster.node("portal", 1)["portal"], "ann@example.com")
    order = registry_of(cluster, 1).register("orders", record("Order", "id"))
    until(lambda: "__usage" in cluster.metadata().topics, "the portal has started the metering")
    assert in_sync_minimums(cluster) == ["1", "1"]
    assert short_of_replicas(cluster) == []

    cluster.tool("add-broker")
    cluster.tool("add-broker")
    until(lambda: short_of_replicas(cluster) == TOPICS, "the doctor warns")
    cluster.myelin("config", "alter", "--broker", "all", "--set", "myelin.balance.interval.ms=1000")
    for topic in TOPICS:
        cluster.until_in_sync(topic)
    until(lambda: in_sync_minimums(cluster) == ["2", "2"], "two replicas have to acknowledge")
    assert short_of_replicas(cluster) == []

    until(lambda: len(ann.get("cluster").json()["brokers"]) == 3, "the portal knows all brokers")
    cluster.kill("broker", 1)
    until(lambda: all(cluster.leader(topic) != 1 for topic in TOPICS), "other brokers lead")
    registry = registry_of(cluster, 2)
    assert registry.get("/subjects/orders/versions/1")["id"] == order
    assert registry.register("parcels", record("Parcel", "id")) == order + 1
    # This portal was started with the address of the first broker alone.
    until(lambda: ann.post("tenants", {"name": "shop"}).status_code in (201, 409), "the portal takes changes")
    # A new portal has no index, so it knows only what the topic has.
    cluster.tool("add-portal")
    stranger = Account(cluster.node("portal", 2)["portal"])
    assert stranger.post("tokens", {"email": ann.email, "password": PASSWORD}).status_code == 201


def delete_by_id(node: Node, topic_id: str) -> int:
    """The error code of Kafka's DeleteTopics, version 6."""
    topic = b"\0" + base64.urlsafe_b64decode(topic_id + "==") + b"\0"
    with wire.Connection(node.kafka_port) as connection:
        answer = connection.ask(20, 6, wire.compact_array([topic]) + wire.int32(PATIENCE_MS) + b"\0", flexible=True)
    # The throttle time, the length of the list, a null for the name, and the id.
    answer.take(4 + 1 + 1 + 16)
    return answer.int16()


def test_neither_port_destroys_the_audit_log_the_usage_or_the_offsets(own_node: Any) -> None:
    node = own_node(settings={
        "myelin.audit.enable": "true", "myelin.audit.retention.min.ms": "30d", "offsets.topic.num.partitions": 1,
        "myelin.portal.password.cost": 4})
    Account(f"http://127.0.0.1:{node.portal_port}", "ann@example.com")
    node.myelin("topic", "create", "orders", "--set", "myelin.erasure.subject=key")
    admin = AdminClient({"bootstrap.servers": node.bootstrap})
    admin.describe_consumer_groups(["billing"])["billing"].exception(PATIENCE)
    until(lambda: "__usage" in admin.list_topics(timeout=PATIENCE).topics, "the portal has started the metering")

    def refusal(futures: dict) -> int:
        with pytest.raises(KafkaException) as refused:
            next(iter(futures.values())).result(PATIENCE)
        return refused.value.args[0].code()

    def is_refused(*words: str) -> bool:
        result = node.myelin("topic", *words, check=False)
        return result.returncode == 1 and "is internal" in result.stdout + result.stderr

    listed = json.loads(node.myelin("topic", "list", "--internal", "--output", "json").stdout)["topics"]
    ids = {topic["name"]: topic["topicId"] for topic in listed}
    for topic, name, value in [
        ("__audit", "retention.ms", "1"), ("__usage", "retention.bytes", "1"), ("__consumer_offsets", "cleanup.policy", "delete"),
    ]:
        assert refusal(admin.delete_topics([topic])) == delete_by_id(node, ids[topic]) == KafkaError.POLICY_VIOLATION
        assert is_refused("delete", topic, "--yes")
        assert refusal(admin.delete_records([TopicPartition(topic, 0, -1)])) == KafkaError.TOPIC_EXCEPTION
        assert is_refused("trim", topic, "--before", "end", "--yes")
        change = ConfigEntry(name, value, incremental_operation=AlterConfigOpType.SET)
        resource = ConfigResource("topic", topic, incremental_configs=[change])
        assert refusal(admin.incremental_alter_configs([resource])) == KafkaError.INVALID_CONFIG
        assert is_refused("alter", topic, "--set", f"{name}={value}")
    node.myelin("topic", "alter", "__audit", "--set", "retention.ms=30d")
    # Without its rows, the portal would make the next visitor who registers its administrator.
    assert refusal(admin.delete_topics(["_portal"])) == KafkaError.POLICY_VIOLATION
    assert is_refused("delete", "_portal", "--yes")

    # An erasure also covers the topics that take dead letters.
    node.myelin("topic", "alter", "__audit", "--set", "errors.deadletterqueue.group.enable=true")
    node.myelin("erase", "start", "--topic", "orders", "--subject", "ann", "--yes")
    (order,) = json.loads(node.myelin("erase", "status", "--output", "json").stdout)["erasures"]
    assert order["topics"] == ["orders"]
    assert json.loads(node.myelin("audit", "verify", "--output", "json").stdout)["hasBeginning"]
