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
TRANSACTIONAL = 0x10
# One connection can then fill the whole table.
ONE_SHARD = {"num.network.threads": 1}


def long_id(number: int) -> str:
    return f"{number:0200}"[::-1]


def flood_of_ids(node: Node, name: Callable[[int], str], count: int, connections: ExitStack) -> None:
    """Each client has the longest id and software that are kept. The last ones fill the table with a topic and a refusal."""
    node.myelin("topic", "create", "logs")
    connection = connections.enter_context(wire.Connection(node.kafka_port))
    connection.ask(wire.API_VERSIONS, 3, wire.compact_string("s" * 100) + wire.compact_string("1") + b"\0", flexible=True)
    refused = wire.produce_body("logs", wire.batch([wire.record(b"x")], attributes=TRANSACTIONAL))
    for start in range(0, count, 200):
        requests = []
        for number in range(start, start + 200):
            connection.client_id = name(number)
            request = (wire.PRODUCE, 3, refused) if number >= count - 10_000 else (wire.METADATA, 1, NO_TOPICS)
            requests.append(connection.request(*request))
        connection.send(b"".join(requests))
        assert all(connection.receive() for _ in requests)


def flood_of_connections(node: Node, name: Callable[[int], str], count: int, connections: ExitStack) -> None:
    limit = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (limit, limit))
    # The node keeps half of its descriptors for files.
    for number in range(min(count, limit // 2 - 500)):
        connections.enter_context(wire.Connection(node.kafka_port, client_id=name(number))).ask(wire.METADATA, 1, NO_TOPICS)


@pytest.mark.long
@pytest.mark.parametrize(("flood", "count"), [(flood_of_ids, 1_000_000), (flood_of_connections, 20_000)])
def test_a_flood_takes_little_more_memory_than_one_client(own_node: Callable[..., Node], flood: Callable[..., None], count: int) -> None:
    sizes = []
    for name, requests in ((lambda _: long_id(0), 20_000), (long_id, count)):
        node = own_node(settings=ONE_SHARD)
        with ExitStack() as connections:
            flood(node, name, requests, connections)
            sizes.append(node.allocated_kibibytes())
    print(f"one client: {sizes[0]} KiB, many: {sizes[1]} KiB")
    assert sizes[1] - sizes[0] < KIBIBYTES_MAX
    answer = node.myelin("client", "list", "--output", "json", check=False)
    assert answer.returncode != 0 and json.loads(answer.stdout)["isCut"] and "the list is cut" in answer.stderr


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
