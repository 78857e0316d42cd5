# SPDX-License-Identifier: Apache-2.0
"""Consumers that do not read hold only their share of a node's memory and descriptors."""

from collections.abc import Callable
from contextlib import ExitStack

import pytest

from clients import slow_readers
from harness.inspection import scrape
from harness.node import Node
from harness.protocol import cluster_wire, wire
from harness.records import create
from harness.waiting import PATIENCE, until

pytestmark = pytest.mark.without_portal

BUDGET, OPEN_FILES, PARTITIONS = 64 << 20, 2_048, range(200)
BATCH = wire.batch([wire.record(bytes(100_000))])


@pytest.mark.long
def test_paused_consumers_hold_their_share_and_give_it_back(own_node: Callable[..., Node], topic: str) -> None:
    node = own_node(settings={"myelin.response.buffer.bytes": BUDGET}, wrapper=["prlimit", f"--nofile={OPEN_FILES}"])

    def metric(name: str) -> float:
        return next(float(line.split()[-1]) for line in scrape(node).splitlines() if line.startswith(f"myelin_response_{name} "))

    create(node, topic, partitions=len(PARTITIONS))
    with wire.Connection(node.kafka_port, client_id="other") as other, ExitStack() as paused:
        for partition in PARTITIONS:
            until(lambda partition=partition: wire.produce(other, topic, BATCH, partition)[0] == cluster_wire.NONE)
        for _ in range(12):
            connection = paused.enter_context(slow_readers.connect(node.kafka_port, "slow"))
            # A socket takes the first few megabytes.
            for _ in range(60):
                slow_readers.begin_fetch(connection, topic, PARTITIONS, wait=int(PATIENCE * 1_000))
        until(lambda: metric("waits_total") > 0, "the slow consumers wait")
        assert metric("held_bytes") < BUDGET
        assert metric("held_descriptors") < OPEN_FILES / 8
        assert len(cluster_wire.fetch(other, topic, 0, 0).content) == len(BATCH)
    until(lambda: metric("held_bytes") == metric("held_descriptors") == 0, "the responses are released")
