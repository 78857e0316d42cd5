# SPDX-License-Identifier: Apache-2.0
"""Lag alerts, listings, the doctor and the portal among many abandoned groups."""

import itertools
import re
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager

import pytest

from harness.cluster import Cluster, cpu_seconds
from harness.inspection import scrape
from harness.node import Node
from harness.portal.api import Pages, Portal
from harness.producer import Producer
from harness.protocol import wire
from harness.protocol.admin_wire import RPCConnection
from harness.waiting import PATIENCE, briefly, until

OFFSET_COMMIT, OFFSET_FETCH, FIND_COORDINATOR, LIST_GROUPS = 8, 9, 10, 16


def commit(ports: list[int], offsets: dict[str, int], topic: str, partition_count: int = 1) -> None:
    """Commits for groups without members. Each broker takes those that it coordinates."""
    left = set(offsets)

    def body(group: str) -> bytes:
        partitions = [wire.int32(index) + wire.int64(offsets[group]) + wire.string("") for index in range(partition_count)]
        return wire.string(group) + wire.int32(-1) + wire.string("") + wire.array([wire.string(topic) + wire.array(partitions)])

    def are_committed() -> bool:
        for port in ports:
            with wire.Connection(port) as connection:
                connection.ask(FIND_COORDINATOR, 0, wire.string("any"))
                groups = sorted(left)
                for start in range(0, len(groups), 200):
                    batch = groups[start:start + 200]
                    connection.send(b"".join(connection.request(OFFSET_COMMIT, 5, body(group)) for group in batch))
                    left.difference_update([group for group in batch if connection.receive().rest[-2:] == b"\0\0"])
        return not left
    until(are_committed)


def write_old_records(bootstrap: str, topic: str, count: int) -> None:
    producer = Producer({"bootstrap.servers": bootstrap, "batch.num.messages": 50})
    for _ in range(count):
        producer.produce(topic, b"x", partition=0, timestamp=int(time.time() - 3_600) * 1_000)
    producer.flush(PATIENCE)


def alerting(metrics: str) -> set[str]:
    series = re.findall(r'^myelin_group_topic_lag_seconds{group="(.*?)".*"live"} (\S+)', metrics, re.MULTILINE)
    return {group for group, seconds in series if float(seconds) > 600}


def unwatched(metrics: str) -> int:
    return int(re.findall(r'^myelin_group_lag_unwatched{activity="live"} (\d+)', metrics, re.MULTILINE)[0])


def listed(where: Node | Cluster, command: str) -> list[str]:
    return [line.split()[0] for line in where.myelin("group", command).stdout.splitlines()[1:]]


def test_groups_that_keep_moving_take_turns_to_have_their_age_read(own_node: Callable[..., Node]) -> None:
    node = own_node(settings={"offsets.topic.num.partitions": 2})
    node.myelin("topic", "create", "orders", "--partitions", "1")
    write_old_records(node.bootstrap, "orders", 1_200)
    groups = [f"job-{number}" for number in range(600)]
    commit([node.kafka_port], {group: number for number, group in enumerate(groups)}, "orders")
    metrics = scrape(node)
    assert len(alerting(metrics)) == 600 - unwatched(metrics) <= 500
    starts = itertools.cycle([600, 0])

    def all_alert() -> bool:
        # No offset is one whose record the broker remembers from the scrape before.
        commit([node.kafka_port], {group: number for number, group in enumerate(groups, next(starts))}, "orders")
        metrics = scrape(node)
        return alerting(metrics) == set(groups) and unwatched(metrics) == 0
    until(all_alert)


@pytest.mark.long
def test_listings_of_three_brokers_may_be_larger_than_a_message(own_cluster: Callable[..., Cluster]) -> None:
    cluster = own_cluster()
    cluster.create("orders")
    write_old_records(cluster.bootstrap, "orders", 1)
    groups = [f"{number:03}-{'x' * 15_000}" for number in range(300)]
    ports = [int(address.split(":")[1]) for address in cluster.bootstrap.split(",")]
    commit(ports, dict.fromkeys(groups, 0), "orders")
    assert listed(cluster, "list") == groups
    assert listed(cluster, "lag") == groups


@contextmanager
def measured(node: Node, what: str) -> Iterator[None]:
    """Prints the duration, the node's CPU time, and the longest wait for a hello and a small call meanwhile."""
    waits, is_over = [0.0], threading.Event()

    def probe() -> None:
        while not is_over.wait(briefly(0.1)):
            start = time.monotonic()
            with closing(RPCConnection(node.rpc_port)) as connection:
                connection.call("QuotaList", {})
            waits.append(time.monotonic() - start)
    prober = threading.Thread(target=probe)
    start, cpu = time.monotonic(), cpu_seconds(node.process.pid)
    prober.start()
    try:
        yield
    finally:
        is_over.set()
        prober.join()
    cpu = cpu_seconds(node.process.pid) - cpu
    print(f"{what}: {time.monotonic() - start:.1f} s, CPU {cpu:.1f} s, longest RPC wait {max(waits):.2f} s")


@pytest.mark.long
def test_a_live_group_is_watched_among_100000_abandoned_ones() -> None:
    with closing(Portal()) as portal:
        node, account, ports, topic = portal.node, portal.administrator, [portal.node.kafka_port], "shop.orders"
        assert account.post("tenants", {"name": "shop", "contact": "#shop"}).ok
        assert account.post("tenants/shop/topics", {"name": "orders", "partitions": 4}).ok
        write_old_records(node.bootstrap, topic, 10)
        commit(ports, {"stranded": 99}, topic)
        abandoned = [f"console-consumer-{number * 2_654_435_761 % 2**32:08x}" for number in range(100_000)]
        with measured(node, "commits"):
            for start in range(0, len(abandoned), 10_000):
                commit(ports, {"shop.flink": 1}, topic)
                commit(ports, dict.fromkeys(abandoned[start:start + 10_000], 0), topic, 4)
        with measured(node, "scrape"):
            metrics = scrape(node)
        assert unwatched(metrics) >= 95_002
        until(lambda: "shop.flink" in alerting(scrape(node)))
        with measured(node, "ListGroups"), wire.Connection(node.kafka_port) as connection:
            answer = connection.ask(LIST_GROUPS, 0, b"")
            assert (answer.int16(), answer.int32()) == (0, 100_002)
        with measured(node, "doctor"):
            until(lambda: "Group stranded has committed offset 99" in node.myelin("doctor", "-o", "json", check=False).stdout)
        with measured(node, "objective"):
            path = f"topics/{topic}/objectives"
            assert account.call("PUT", path, {"freshness": {"percent": "99", "group": "shop.flink", "lagMinutes": 5}}).ok
            until(lambda: account.get(path).json()["freshness"]["budget"]["bad"])
        until(lambda: "shop.flink" in Pages(portal.address, account).text("/groups?name=flink"))
        node.restart()
        with measured(node, "loading"):
            until(lambda: 'myelin_groups{state="Empty"} 100002' in scrape(node))
        for command in "list", "lag":
            with measured(node, f"group {command}"):
                assert listed(node, command) == sorted([*abandoned, "shop.flink", "stranded"])
        with measured(node, "deletion of the topic"):
            node.myelin("topic", "delete", topic, "--yes")
            with wire.Connection(node.kafka_port) as connection:
                # A fetch of all offsets answers with the number of their topics first.
                for group in sorted(abandoned[-10_000:])[-200:]:
                    until(lambda group=group: connection.ask(OFFSET_FETCH, 2, wire.string(group) + wire.int32(-1)).int32() == 0)
