# SPDX-License-Identifier: Apache-2.0
"""Counts what a single request costs the broker from socket to answer, and fails if a count exceeds its budget.

    Benchmarks/run request [--node DIR]

The node has two shards and its default settings. Each request is measured on a new connection to either shard, and the
higher count is shown. A connection moves to the shard of its partition, but a commit may have to cross to its group's.
"""

import argparse
import sys
import tempfile
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path

from Driver import counts, programs
from harness.protocol import cluster_wire, wire
from harness.waiting import until

ROOT = Path(__file__).resolve().parents[2]
TOPIC, GROUP = programs.Target.topic, "bench"
BATCH = wire.batch([wire.record(bytes(1024))])
OFFSET_COMMIT, OFFSET_COMMIT_VERSION = 8, 2
# The runs are short, so that some of them meet no background work even on a busy machine.
RUNS, REQUESTS = 25, 20
FIGURES = ("wake-ups", "thread hops", "system calls", "allocations", "retains")


class Client:
    """A connection for its own requests, and one for the consumer that waits for its records."""

    def __init__(self, own: wire.Connection, consumer: wire.Connection, threads: ThreadPoolExecutor) -> None:
        self.own, self.consumer, self.threads = own, consumer, threads
        self.last_offset = -1

    def produce(self) -> None:
        error, self.last_offset = wire.produce(self.own, TOPIC, BATCH)
        if error:
            raise programs.BenchmarkFailed(f"a produce request failed with error {error}")

    def deliver(self) -> None:
        waiting = self.threads.submit(fetch, self.consumer, self.last_offset + 1)
        # The fetch has to reach the broker before the record does.
        time.sleep(0.001)
        self.produce()
        waiting.result()

    def fetch(self) -> None:
        fetch(self.own, self.last_offset)

    def poll(self) -> None:
        if cluster_wire.fetch(self.own, TOPIC, 0, self.last_offset + 1, wait=0).content:
            raise programs.BenchmarkFailed("a fetch at the end of the log got records")

    def commit(self) -> None:
        if error := commit(self.own):
            raise programs.BenchmarkFailed(f"an offset commit failed with error {error}")


def fetch(connection: wire.Connection, offset: int) -> None:
    if len(cluster_wire.fetch(connection, TOPIC, 0, offset, wait=30_000).content) != len(BATCH):
        raise programs.BenchmarkFailed(f"a fetch did not get the batch at offset {offset}")


def commit(connection: wire.Connection) -> int:
    """Returns the error code. The client is no member of the group, so it needs no heartbeats."""
    group = wire.string(GROUP) + wire.int32(-1) + wire.string("") + wire.int64(-1)
    offsets = wire.array([wire.string(TOPIC) + wire.array([wire.int32(0) + wire.int64(0) + wire.string("")])])
    answer = connection.ask(OFFSET_COMMIT, OFFSET_COMMIT_VERSION, group + offsets)
    # The error of the only partition ends the answer.
    answer.take(4 + len(wire.string(TOPIC)) + 8)
    return int(answer.int16())


# The budgets are in the order of FIGURES.
LOADS: dict[str, tuple[Callable[[Client], None], tuple[float, ...]]] = {
    "produce": (Client.produce, (5.5, 0.5, 14, 14, 360)),
    "deliver": (Client.deliver, (7, 0.5, 18, 26, 590)),
    "fetch": (Client.fetch, (1.5, 0.5, 5, 12, 235)),
    "poll": (Client.poll, (1.5, 0.5, 5, 10, 160)),
    # The client is no member of its group, so the audit log tallies each commit.
    "commit": (Client.commit, (5.5, 2.5, 19, 100, 670)),
}


def measure(node: counts.CountedNode, client: Client, request: Callable[[Client], None]) -> counts.Counts:
    def repeat() -> None:
        for _ in range(REQUESTS):
            request(client)

    client.produce()
    return counts.least(partial(counts.during, repeat, node.folder, node.pids[0], REQUESTS), RUNS)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--node", type=Path, default=ROOT / ".build" / "release", help="the folder of the executables")
    counts.CountedNode.executable = parser.parse_args().node / "myelin-standalone"
    programs.compile_all([*counts.LIBRARIES, "load"])
    is_within = True
    with tempfile.TemporaryDirectory() as folder, counts.CountedNode(Path(folder, "node")) as node, ThreadPoolExecutor(1) as threads:
        with wire.Connection(node.port) as connection:
            connection.ask(wire.FIND_COORDINATOR, 0, wire.string(GROUP))
            until(lambda: commit(connection) == cluster_wire.NONE, "the group's coordinator has started")
        for name, (request, budgets) in LOADS.items():
            # The listener hands consecutive connections to consecutive shards.
            with wire.Connection(node.port) as first, wire.Connection(node.port) as second:
                clients = [Client(first, second, threads), Client(second, first, threads)]
                found = [measure(node, client, request) for client in clients]
            highest = {figure: max(one[figure] for one in found) for figure in FIGURES}
            is_within &= counts.report(name, highest, dict(zip(FIGURES, budgets, strict=True)))
    return int(not is_within)


if __name__ == "__main__":
    sys.exit(main())
