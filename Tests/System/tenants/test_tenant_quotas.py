# SPDX-License-Identifier: Apache-2.0
"""Quotas of tenants: one limit for all brokers together, and clear refusals where it is an amount."""

import json
import re
import subprocess
import time
from contextlib import closing

import pytest
import requests
from confluent_kafka import Consumer, KafkaError, KafkaException
from confluent_kafka.admin import AdminClient, NewPartitions, NewTopic

from harness.cluster import Cluster
from harness.node import BINARIES, clean_environment
from harness.portal.api import Portal
from harness.producer import Producer
from harness.quotas import Quotas
from harness.waiting import PATIENCE, briefly, until

RATE = 300_000


@pytest.fixture(scope="module")
def secure():
    with closing(Cluster(controllers=1, secure=True)) as cluster:
        yield cluster.start()


def create(cluster, topic, partition_count):
    cluster.myelin("topic", "create", topic, "--partitions", str(partition_count), "--replication-factor", "3")


def application(cluster, user):
    """The settings of a new user that may use all topics and groups of its tenant."""
    prefix = user.split(".")[0] + ".*"
    cluster.myelin("user", "create", user, "--password-file", "-", input="a secret\n")
    cluster.myelin("acl", "allow", "--user", user, "--produce", "--consume", "--topic", prefix, "--group", prefix)
    return cluster.client | {"sasl.username": user, "sasl.password": "a secret", "log_level": 0}


def produce(settings, topic, count, partitions=(0, 1, 2)):
    """Writes `count` kilobytes to the partitions in turn, and returns the errors."""
    producer = Producer(settings | {"batch.size": 20_000})
    for number in range(count):
        producer.produce(topic, b"x" * 1_000, partition=partitions[number % len(partitions)])
    return producer.refusals()


def consume(settings, topic, count):
    consumer = Consumer(settings | {"group.id": f"{topic}-readers", "auto.offset.reset": "earliest"})
    consumer.subscribe([topic])
    records = []
    until(lambda: records.extend(consumer.consume(1_000, briefly(0.05))) or len(records) >= count, "all records are read")
    consumer.close()
    assert not any(record.error() for record in records)


def seconds_of(work):
    start = time.monotonic()
    assert not work()
    return time.monotonic() - start


def numbers(cluster, name, tenant, quota="producer_byte_rate"):
    """A metric of a tenant on each running broker, by broker id."""
    series = re.escape(f'myelin_tenant_{name}{{tenant="{tenant}",quota="{quota}"}}')
    admin = cluster.client

    def sample(node):
        text = requests.get(f"https://{node['admin']}/metrics", auth=(admin["sasl.username"], admin["sasl.password"]),
                            verify=admin["ssl.ca.location"], timeout=PATIENCE).text
        return sum(map(float, re.findall(series + r" (\S+)", text)))

    return {node["id"]: sample(node) for node in cluster.nodes("broker") if node["pid"]}


def listed(node, tenant):
    quotas = json.loads(node.myelin("quota", "list", "--tenant", tenant, "--output", "json").stdout)["quotas"]
    return quotas[0] if quotas else {}


def test_rates_hold_for_all_brokers_together(secure):
    create(secure, "shop.orders", 3)
    secure.myelin("quota", "set", "--tenant", "shop", "--produce", str(RATE), "--fetch", str(RATE))
    writer, reader = application(secure, "shop.writer"), application(secure, "shop.reader")
    # Ten seconds' worth. With the quota on each of the three brokers it would take about three. The rest of the margin
    # is for the burst, and for the two seconds in which the brokers find their shares.
    assert seconds_of(lambda: produce(writer, "shop.orders", 3_000)) > 5
    assert seconds_of(lambda: consume(reader | {"max.partition.fetch.bytes": 20_000}, "shop.orders", 3_000)) > 5
    for quota in ("producer_byte_rate", "consumer_byte_rate"):
        assert sum(numbers(secure, "throttle_seconds_total", "shop", quota).values()) > 0


@pytest.mark.long
def test_only_the_tenant_is_charged_and_a_users_own_quota_still_applies(secure):
    create(secure, "shopping.carts", 3)
    secure.myelin("quota", "set", "--tenant", "shop", "--produce", str(RATE))
    secure.myelin("quota", "set", "--tenant", "shopping", "--produce", "1TiB")
    waits = []
    settings = application(secure, "shopping.web") | {"throttle_cb": lambda event: waits.append(event.throttle_time)}
    assert produce(settings, "shopping.carts", 1_200) == [] and not any(waits)
    secure.myelin("quota", "set", "--user", "shopping.web", "--produce", "100000")
    assert produce(settings, "shopping.carts", 1_100, partitions=[0]) == [] and any(waits)


@pytest.mark.long
def test_writing_stops_over_the_storage_quota_and_resumes_by_itself(secure):
    create(secure, "logs.raw", 3)
    create(secure, "logs.small", 3)
    secure.myelin("quota", "set", "--tenant", "logs", "--storage", "200000")
    settings = application(secure, "logs.agent")
    # No broker leads more than half of the quota, and the replicas do not count.
    assert produce(settings, "logs.raw", 150) == []
    until(lambda: listed(secure, "logs").get("used", {}).get("storage_bytes", 0) > 150_000, "the use is known")
    assert produce(settings, "logs.small", 3) == []
    assert {error.code() for error in produce(settings, "logs.raw", 150)} <= {KafkaError.POLICY_VIOLATION}
    until(lambda: len(produce(settings, "logs.small", 3)) == 3, "every broker refuses")
    assert {error.code() for error in produce(settings, "logs.raw", 3)} == {KafkaError.POLICY_VIOLATION}
    refused = secure.myelin("topic", "produce", "logs.small", input="one more\n", check=False)
    assert all(words in refused.stderr for words in ("tenant 'logs'", "storage_bytes is 200000", "trim topics"))
    consume(settings, "logs.raw", 150)
    secure.myelin("topic", "delete", "logs.raw", "--yes")
    until(lambda: produce(settings, "logs.small", 3) == [], "every broker accepts")


def test_partitions_beyond_the_quota_are_refused_on_every_path(secure):
    secure.myelin("quota", "set", "--tenant", "tiny", "--partitions", "3")
    create(secure, "tiny.first", 2)
    admin = AdminClient(secure.client)
    for futures, advice in [
        (admin.create_topics([NewTopic("tiny.second", 2, 1)]), "at most 1"),
        (admin.create_partitions([NewPartitions("tiny.first", 4)]), "at most 3"),
    ]:
        with pytest.raises(KafkaException, match=f"POLICY_VIOLATION.*partition_count is 3.*{advice}"):
            next(iter(futures.values())).result(PATIENCE)
    assert "at most 1" in secure.myelin("topic", "create", "tiny.second", "--partitions", "2", check=False).stderr
    secure.myelin("topic", "alter", "tiny.first", "--partitions", "3")
    assert Producer(secure.client).list_topics("tiny.automatic", PATIENCE).topics["tiny.automatic"].error
    assert listed(secure, "tiny")["used"] == {"partition_count": 3}


@pytest.mark.long
def test_the_share_follows_the_demand_and_a_dead_broker_leaves_its_own_to_the_others(secure):
    create(secure, "skew.events", 1)
    secure.myelin("quota", "set", "--tenant", "skew", "--produce", str(RATE))
    leader = Producer(secure.client).list_topics("skew.events", PATIENCE).topics["skew.events"].partitions[0].leader
    producer = Producer(application(secure, "skew.writer") | {"batch.size": 20_000})

    def has_nearly_all():
        while len(producer) < 2_000:
            producer.produce("skew.events", b"x" * 1_000)
        producer.poll(0)
        shares = numbers(secure, "quota_share", "skew")
        return shares[leader] > 0.95 * RATE and sum(shares.values()) < 1.05 * RATE

    until(has_nearly_all, "the only busy broker has nearly all")
    producer.purge(blocking=False)
    secure.kill("broker", leader)
    until(lambda: list(numbers(secure, "quota_share", "skew").values()) == [RATE / 2] * 2, "two brokers divide the quota")
    secure.begin("broker", leader)


@pytest.mark.long
def test_the_portal_provisions_a_quota_and_takes_it_away_with_the_tenant(tmp_path):
    with closing(Portal()) as portal:
        root, node = portal.administrator, portal.node
        variables = {"HOME": str(tmp_path), "MYELIN_PORTAL": portal.address,
                     "MYELIN_TOKEN": root.session.headers["authorization"].removeprefix("Bearer ")}

        def tenant_quota(*options):
            return json.loads(subprocess.check_output(
                [BINARIES / "myelin", "tenant", "quota", "pay", *options, "--output", "json"],
                env=clean_environment(variables)))

        assert root.post("tenants", {"name": "pay"}).status_code == 201
        tenant_quota("--produce", "1MiB", "--fetch", "2MiB", "--partitions", "2")
        assert tenant_quota("--fetch", "unlimited", "--storage", "1GiB") == tenant_quota()
        assert root.get("tenants/pay").json()["quota"] == {
            "producedBytesPerSecond": 1 << 20, "storedBytes": 1 << 30, "partitions": 2}
        assert listed(node, "pay").items() >= {
            "producer_byte_rate": 1 << 20, "storage_bytes": 1 << 30, "partition_count": 2}.items()
        assert root.call("PUT", "tenants/pay/quota", {"partitions": 0}).status_code == 422
        refused = root.post("tenants/pay/topics", {"name": "orders", "partitions": 3})
        assert refused.status_code == 422 and "at most 2" in refused.text
        kafka = Quotas(node.bootstrap)
        assert kafka.all() == {} and kafka.alter({"tenant": "pay"}, {"producer_byte_rate": 1}) != 0
        kafka.client.close()
        assert root.call("DELETE", "tenants/pay").ok
        until(lambda: listed(node, "pay") == {}, "the worker has removed the quota")
