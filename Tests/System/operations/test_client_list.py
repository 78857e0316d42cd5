# SPDX-License-Identifier: Apache-2.0
"""The brokers' list of clients stays small under floods, and says what it lacks."""

import json
import resource
from collections.abc import Callable
from contextlib import ExitStack

import pytest

from harness.cluster import Cluster
from harness.node import Node
from harness.protocol import cluster_wire, wire

KIBIBYTES_MAX = 20 << 10
NO_TOPICS = wire.array([])


def long_id(number: int) -> str:
    return f"{number:0200}"[::-1]


def assert_cut(node: Node) -> None:
    answer = node.myelin("client", "list", "--output", "json", check=False)
    assert answer.returncode != 0 and json.loads(answer.stdout)["isCut"] and "the list is cut" in answer.stderr


@pytest.mark.parametrize("count", [20_000, pytest.param(1_000_000, marks=pytest.mark.long)])
def test_a_flood_of_client_ids_takes_little_memory(own_node: Callable[..., Node], count: int) -> None:
    """Each client has the longest id and software that are kept, and a refusal."""
    node = own_node()
    node.myelin("topic", "create", "logs")
    software = wire.compact_string("s" * 100) + wire.compact_string("1") + b"\0"
    refused = wire.produce_body("logs", wire.batch([wire.record(b"x")], checksum=0, attributes=0x10))
    before = node.allocated_kibibytes()
    with wire.Connection(node.kafka_port) as connection:
        connection.ask(wire.API_VERSIONS, 3, software, flexible=True)
        for start in range(0, count, 100):
            requests = []
            for number in range(start, start + 100):
                connection.client_id = long_id(number)
                requests.append(connection.request(wire.PRODUCE, 3, refused))
            connection.send(b"".join(requests))
            assert all(connection.receive() for _ in requests)
    grown = node.allocated_kibibytes() - before
    print(f"{count} client ids took {grown} KiB")
    assert grown < KIBIBYTES_MAX
    assert_cut(node)


@pytest.mark.long
def test_many_connections_take_little_more_memory_with_an_id_each(own_node: Callable[..., Node]) -> None:
    limit = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (limit, limit))
    count, grown = min(20_000, limit // 2 - 500), []
    for name in (lambda _: long_id(0), long_id):
        node = own_node()
        before = node.allocated_kibibytes()
        with ExitStack() as connections:
            for number in range(count):
                connection = connections.enter_context(wire.Connection(node.kafka_port, client_id=name(number)))
                connection.ask(wire.METADATA, 1, NO_TOPICS)
            grown.append(node.allocated_kibibytes() - before)
    print(f"{count} connections took {grown} KiB")
    assert grown[1] - grown[0] < KIBIBYTES_MAX
    assert_cut(node)


def test_the_list_adds_up_the_brokers_and_names_one_that_does_not_answer(cluster: Cluster) -> None:
    def listed() -> tuple[list[list[int]], list[str]]:
        answer = json.loads(cluster.myelin("client", "list", "--output", "json", check=False, broker=1).stdout)
        return [one["brokers"] for one in answer["clients"] if one["clientId"] == "everywhere"], answer["notChecked"]

    for broker in (1, 2, 3):
        with cluster_wire.connect(cluster.address(broker)) as connection:
            connection.client_id = "everywhere"
            connection.ask(wire.METADATA, 1, NO_TOPICS)
    assert listed() == ([[1, 2, 3]], [])
    cluster.kill("broker", 3)
    brokers, (gap,) = listed()
    assert brokers == [[1, 2]] and gap.startswith("broker 3 was not checked")
