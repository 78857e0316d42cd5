# SPDX-License-Identifier: Apache-2.0
"""The platform's own topics get their replicas as a cluster grows, so that its first broker can be lost."""

import json

from confluent_kafka.admin import AdminClient, ConfigResource
from portal import PASSWORD, Account
from registry import Registry, record
from waiting import PATIENCE, until

TOPICS = ["__usage", "_portal", "_schemas"]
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
