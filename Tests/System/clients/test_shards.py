# SPDX-License-Identifier: Apache-2.0
"""A request stays on one shard: a small topic has one owner, and connections move there."""

from collections.abc import Callable

import pytest

from harness.durability import read_all
from harness.inspection import scrape
from harness.node import Node
from harness.protocol import wire
from harness.records import create
from harness.waiting import until

pytestmark = pytest.mark.without_portal


def move_count(node: Node) -> int:
    return int(scrape(node).partition("\nmyelin_connections_moved_total ")[2].split()[0])


def test_connections_move_to_the_owner_and_lose_no_request(own_node: Callable[..., Node], topic: str) -> None:
    node = own_node(settings={"num.network.threads": 8})
    create(node, topic, 32)
    values = [str(number).encode() * 1_000 for number in range(200)]
    batches = [wire.batch([wire.record(value)]) for value in values]
    with wire.Connection(node.kafka_port) as connection:
        # The two partitions have different owners, so the connection moves once or twice.
        for partition in (0, 16):
            for offset, batch in enumerate(batches[:50]):
                assert wire.produce(connection, topic, batch, partition, acks=1) == (0, offset)
        assert move_count(node) in (1, 2)
    # These producers wait for no answer, and have closed before their move is due.
    for partition in (1, 2, 17):
        with wire.Connection(node.kafka_port) as connection:
            bodies = [wire.produce_body(topic, batch, partition, acks=0) for batch in batches]
            connection.send(b"".join(connection.request(wire.PRODUCE, 3, body) for body in bodies))
        until(lambda partition=partition: read_all(node, topic, partition) == list(enumerate(values)))
