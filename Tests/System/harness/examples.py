# SPDX-License-Identifier: Apache-2.0
"""Runs the programs of docs/examples, which do the same in each language."""

import subprocess
import tempfile
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager
from pathlib import Path

from confluent_kafka import Consumer, TopicPartition

from harness.node import ROOT, Node, clean_environment
from harness.waiting import PATIENCE, until

EXAMPLES = ROOT / "docs/examples"
ORDERS = [("alice", '{"item": "kettle"}'), ("alice", '{"item": "tea"}'), ("bob", '{"item": "milk"}')]
ITEMS = sorted(value for _, value in ORDERS)
SETTINGS = {"group.initial.rebalance.delay.ms": 0, "offsets.topic.num.partitions": 1, "transaction.state.log.num.partitions": 1}


@contextmanager
def shop() -> Iterator[Node]:
    """A node with the topics of the examples."""
    with closing(Node(settings=SETTINGS)) as node:
        node.start().myelin("topic", "create", "orders", "invoices", "--partitions", "3")
        yield node


def committed_count(node: Node, group: str) -> int:
    with closing(Consumer(node.client | {"group.id": group})) as consumer:
        partitions = consumer.committed([TopicPartition("orders", index) for index in range(3)], PATIENCE)
        return sum(max(partition.offset, 0) for partition in partitions)


def stored(node: Node, topic: str) -> list[str]:
    return sorted(node.myelin("topic", "consume", topic, "--format", r"%k %v\n").stdout.splitlines())


def run_until(node: Node, is_done: Callable[[], bool], *command: str | Path) -> list[str]:
    """Runs a program that never ends by itself, and returns its sorted lines."""
    with tempfile.TemporaryFile("w+") as output:
        with subprocess.Popen(command, stdout=output, env=clean_environment({"BROKERS": node.bootstrap})) as program:
            try:
                until(lambda: program.poll() is not None or is_done())
                assert program.poll() is None, f"{command} has ended"
            finally:
                program.kill()
        output.seek(0)
        return sorted(output.read().splitlines())


def check_producer(node: Node, *command: str | Path) -> None:
    subprocess.run(command, env=clean_environment({"BROKERS": node.bootstrap}), timeout=PATIENCE, check=True)
    assert stored(node, "orders") == [f"{key} {value}" for key, value in ORDERS]


def check_consumer(node: Node, *command: str | Path) -> None:
    assert run_until(node, lambda: committed_count(node, "billing") == len(ITEMS), *command) == ITEMS


def check_invoices(node: Node, *command: str | Path) -> None:
    run_until(node, lambda: committed_count(node, "invoices") == len(ITEMS), *command)
    until(lambda: stored(node, "invoices") == [f"{key} invoice for {value}" for key, value in ORDERS])
