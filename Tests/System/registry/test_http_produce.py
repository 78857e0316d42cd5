# SPDX-License-Identifier: Apache-2.0
"""Events over HTTP meet the checks of a Kafka produce, and reach their leaders through any broker."""

import itertools
import json
import socket
import threading
from collections import Counter
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from typing import Any

import pytest
import requests
from kafka.partitioner.default import murmur2

from harness.cluster import Cluster
from harness.node import Node
from harness.portal.api import Portal
from harness.portal.tenant_clients import Team
from harness.waiting import PATIENCE, briefly, until
from registry.orders import create, order, read, register

SHOP = "https://shop.example"


@pytest.fixture(scope="module")
def node() -> Iterator[Node]:
    """ACLs bind every client that logs in."""
    settings = {"authorizer.class.name": "StandardAuthorizer", "super.users": "User:ANONYMOUS"}
    with closing(Node(settings=settings).start()) as started:
        yield started


def post(url: str, topic: str, events: Any, query: str = "", **options: Any) -> requests.Response:
    return requests.post(f"{url}/topics/{topic}/events{query}", json=events, timeout=PATIENCE, **options)


def places(answer: requests.Response) -> list[tuple[int, int]]:
    assert answer.status_code == 200, answer.text
    return [(one["partition"], one["offset"]) for one in answer.json()["offsets"]]


def stored(site: Node | Cluster, topic: str, partitions: int) -> dict[tuple[int, int], Any]:
    return {(message.partition(), message.offset()): json.loads(message.value()) for message in read(site, topic, partitions)}


def writer(site: Node | Cluster, topic: str) -> tuple[str, str]:
    """The login of a new user who may only write to the topic."""
    site.myelin("user", "create", topic, "--password-file", "-", input="secret\n")
    site.myelin("acl", "allow", "--user", topic, "--operation", "write", "--topic", topic)
    return topic, "secret"


def urls(cluster: Cluster) -> list[str]:
    return (cluster.directory / "registry").read_text().strip().split(",")


def test_keys_choose_javas_partitions_and_keep_their_order_across_batches(node: Node, topic: str) -> None:
    create(node, topic, {"max.message.bytes": "500"}, partitions=3)
    events = [{"id": f"key-{number % 7}", "number": number} for number in range(60)]
    answered = places(post(node.registry, topic, events, "?key=id"))
    assert [partition for partition, _ in answered] == [(murmur2(event["id"].encode()) & 0x7FFFFFFF) % 3 for event in events]
    assert sorted(answered, key=lambda place: place[0]) == sorted(answered)
    assert stored(node, topic, 3) == dict(zip(answered, events, strict=True))
    metrics = requests.get(f"http://127.0.0.1:{node.admin_port}/metrics", timeout=PATIENCE).text
    assert 'myelin_http_produce_requests_total{status="200"}' in metrics


def test_a_record_that_breaks_a_rule_keeps_its_request_out_of_all_partitions(node: Node, topic: str) -> None:
    create(node, topic, partitions=3)
    rule = {"name": "small", "kind": "CONDITION", "type": "CEL", "mode": "WRITE", "expr": "message.count < 9"}
    schema_id = register(node.registry, f"{topic}-value", ruleSet={"domainRules": [rule]})
    refused = post(node.registry, topic, [{"count": count} for count in range(10)], "?key=count")
    assert (refused.status_code, refused.json()["record"]) == (422, 9)
    assert post(node.registry, topic, {"count": 1}, auth=writer(node, topic)).ok
    assert [message.value() for message in read(node, topic, 3)] == [order(schema_id, 1)]


def test_logins_acls_and_quotas_apply(node: Node, topic: str) -> None:
    create(node, topic)
    login = writer(node, topic)
    wrong = post(node.registry, topic, {}, auth=(topic, "wrong"))
    assert (wrong.status_code, wrong.headers["www-authenticate"].split()[0]) == (401, "Basic")
    assert post(node.registry, "absent", {}, auth=login).status_code == 403
    assert post(node.registry, "absent", {}).status_code == 404
    node.myelin("quota", "set", "--user", topic, "--produce", "1KiB")
    assert post(node.registry, topic, {"text": "x" * 900_000}, auth=login).ok
    throttled = post(node.registry, topic, {}, auth=login)
    assert throttled.status_code == 429 and int(throttled.headers["retry-after"]) > 60
    node.myelin("user", "delete", topic, "--yes")
    assert post(node.registry, topic, {}, auth=login).status_code == 401
    assert len(read(node, topic)) == 1


def test_only_pages_of_listed_origins_can_send(node: Node, topic: str) -> None:
    create(node, topic, {"myelin.http.origins": SHOP})
    asked = requests.options(f"{node.registry}/topics/{topic}/events", headers={"origin": SHOP}, timeout=PATIENCE)
    assert asked.ok and asked.headers["access-control-allow-origin"] == SHOP
    assert post(node.registry, topic, {}, headers={"origin": "https://other.example"}).status_code == 403
    form = post(node.registry, topic, {}, headers={"origin": SHOP, "content-type": "text/plain"})
    assert (form.status_code, form.headers["access-control-allow-origin"]) == (415, SHOP)
    assert places(post(node.registry, topic, {}, headers={"origin": SHOP})) == [(0, 0)]


def test_a_request_that_relies_on_an_idempotency_key_is_refused(node: Node, topic: str) -> None:
    create(node, topic)
    refusal = post(node.registry, topic, {}, headers={"Idempotency-Key": "p-17"})
    assert refusal.status_code == 400 and "Idempotency-Key" in refusal.text
    assert places(post(node.registry, topic, {})) == [(0, 0)]


def test_a_large_body_is_refused_before_it_is_sent(node: Node) -> None:
    with socket.create_connection(("127.0.0.1", node.registry_port), PATIENCE) as connection:
        connection.sendall(b"POST /topics/any/events HTTP/1.1\r\nHost: node\r\nContent-Length: 4194305\r\n\r\n")
        assert connection.recv(100).startswith(b"HTTP/1.1 413")


@pytest.mark.long
def test_any_broker_of_a_secure_cluster_writes_to_all_leaders(own_cluster: Callable[..., Cluster], topic: str) -> None:
    cluster = own_cluster(brokers=2, secure=True)
    cluster.myelin("topic", "create", topic, "--partitions", "4")
    login = writer(cluster, topic)
    trust = str(cluster.directory / "ca.pem")
    # Nearly the largest body, whose batches do not fit into one message between brokers.
    events = [{"id": number, "text": "x" * 1_000} for number in range(4_000)]
    answered = []
    for url in urls(cluster):
        until(lambda url=url: post(url, topic, [], auth=login, verify=trust).ok, "the broker knows the ACL")
        answered += places(post(url, topic, events, "?key=id", auth=login, verify=trust))
        assert post(url, topic, {}, verify=trust).status_code == 401
        assert post(url, "other", {}, auth=login, verify=trust).status_code == 403
    counts = Counter(partition for partition, _ in answered)
    assert sorted(answered) == [(partition, offset) for partition in range(4) for offset in range(counts[partition])]
    until(lambda: topic in cluster.myelin("audit", "search", "--resource", "topic:other", "--output", "json").stdout, "the refusal is audited")


@pytest.mark.long
def test_no_event_is_lost_or_repeated_while_leaders_stop_and_crash(own_cluster: Callable[..., Cluster], topic: str) -> None:
    cluster = own_cluster()
    cluster.create(topic, partitions=6)
    acknowledged: dict[int, tuple[int, int]] = {}
    numbers = itertools.count()
    done = threading.Event()

    def send(url: str) -> None:
        while not done.wait(briefly(0.01)):
            events = [{"id": next(numbers)} for _ in range(10)]
            answer = post(url, topic, events, "?key=id")
            assert answer.status_code in (200, 503), answer.text
            for event, place in zip(events, answer.json().get("offsets", []), strict=False):
                if place:
                    acknowledged[event["id"]] = (place["partition"], place["offset"])

    def await_progress() -> None:
        count = len(acknowledged)
        until(lambda: len(acknowledged) > count + 500, "events are acknowledged")

    with ThreadPoolExecutor() as pool:
        senders = [pool.submit(send, urls(cluster)[0]) for _ in range(4)]
        try:
            for end, broker in ((cluster.stop, 2), (cluster.kill, 3)):
                await_progress()
                end("broker", broker)
                await_progress()
                cluster.begin("broker", broker)
                cluster.until_in_sync(topic)
        finally:
            done.set()
        for sender in senders:
            sender.result()
    records = stored(cluster, topic, 6)
    found = {event["id"]: place for place, event in records.items()}
    assert len(found) == len(records) and acknowledged.items() <= found.items()


@pytest.mark.long
def test_an_answer_names_the_stored_records_when_a_partition_stays_offline(own_cluster: Callable[..., Cluster], topic: str) -> None:
    cluster = own_cluster(brokers=2)
    cluster.create(topic, partitions=2, replicas=1)
    events = [{"id": number} for number in range(20)]
    url = urls(cluster)[0]
    leaders = [cluster.leader(topic, partition) for partition, _ in places(post(url, topic, events, "?key=id"))]
    cluster.kill("broker", 2)
    answer = post(url, topic, events, "?key=id")
    assert answer.status_code == 503
    assert [place is None for place in answer.json()["offsets"]] == [leader == 2 for leader in leaders]
    assert post(url, topic, events).ok


@pytest.mark.long
def test_usage_and_lineage_name_the_application() -> None:
    with closing(Portal(**{"myelin.usage.interval.ms": 200})) as portal:
        shop = Team(portal, "shop")
        orders = shop.topic("orders")
        key = shop.account.post(f"tenants/{shop.name}/applications", {"name": "till"}).json()
        login = (key["clientConfig"]["sasl.username"], key["clientConfig"]["sasl.password"])
        assert post(key["httpUrl"], orders, [{}] * 7, auth=login).ok

        def producers() -> list[tuple[str, int]]:
            return [(one["application"], one["records"]) for one in shop.get(f"topics/{orders}/lineage")["producers"]]
        until(lambda: producers() == [(key["name"], 7)], "the records are metered")
