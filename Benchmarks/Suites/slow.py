# SPDX-License-Identifier: Apache-2.0
"""What slow consumers of cold data do to a broker's memory, and to the latency of another team's writes.

    Benchmarks/run slow [--node DIR] [--consumers N] [--seconds S] [--rounds N]

Each consumer fetches 50 partitions with the default sizes, and reads 200 kB a second. The topic is dropped from the page
cache twice a second, so the temporary folder must be on a disk. The other team writes 1 KiB every 5 ms with acks=all.
Turns with and without the consumers alternate, and each latency is the median of its turns. The exit status is 1 if the
node reaches 1 GiB, or if the median latency doubles.
"""

import argparse
import functools
import multiprocessing
import os
import statistics
import sys
import time
from contextlib import closing, suppress
from pathlib import Path

from clients import slow_readers
from harness import node as nodes
from harness.protocol import wire
from harness.records import create
from harness.waiting import until

ROOT = Path(__file__).resolve().parents[2]
PARTITIONS = range(50)
MEBIBYTES_MAX, FACTOR_MAX = 1_024, 2
# Each consumer reads this much in each pass, twice a second.
READ_BYTES, PASS_SECONDS = 100_000, 0.5
# Long enough for the consumers to connect and to fill their share.
WARM_UP_SECONDS = 4


def consume(port: int, data: Path, count: int) -> None:
    """Each consumer fetches again when it has read a response."""
    connections = [slow_readers.connect(port, "history") for _ in range(count)]
    # The bytes that are left of each response; None before its size has come.
    left: list[int | None] = [0] * count
    for connection in connections:
        connection.socket.setblocking(False)
    while True:
        end = time.monotonic() + PASS_SECONDS
        slow_readers.evict(data, "history")
        for place, connection in enumerate(connections):
            with suppress(BlockingIOError):
                rest = left[place]
                if rest is None:
                    rest = left[place] = int.from_bytes(connection.socket.recv(4))
                if rest:
                    rest = left[place] = rest - len(connection.socket.recv(min(rest, READ_BYTES)))
                if not rest:
                    slow_readers.begin_fetch(connection, "history", PARTITIONS)
                    left[place] = None
            time.sleep(max(0, end - time.monotonic()) / (count - place))


def is_stored(connection: wire.Connection, batch: bytes, partition: int) -> bool:
    return wire.produce(connection, "history", batch, partition)[0] == 0


def write(connection: wire.Connection, seconds: float) -> list[float]:
    """The percentiles of the latency, in milliseconds."""
    batch, latencies, end = wire.batch([wire.record(bytes(1_024))]), [], time.monotonic() + seconds
    while (start := time.monotonic()) < end:
        assert wire.produce(connection, "orders", batch)[0] == 0
        latencies.append(1e3 * (time.monotonic() - start))
        time.sleep(0.005)
    return statistics.quantiles(latencies, n=100)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--node", type=Path, default=ROOT / ".build" / "release", help="folder of executables")
    parser.add_argument("--consumers", type=int, default=500)
    parser.add_argument("--seconds", type=float, default=8, help="length of one turn")
    parser.add_argument("--rounds", type=int, default=3, help="turns with the consumers, and without")
    options = parser.parse_args()
    nodes.BINARIES = options.node.resolve()
    alone, beside = [], []
    with closing(nodes.Node()) as node, wire.Connection(node.start().kafka_port, client_id="orders") as writer:
        create(node, "history", partitions=len(PARTITIONS))
        create(node, "orders")
        batch = wire.batch([wire.record(os.urandom(250_000))])
        for partition in [*PARTITIONS] * 4:
            until(functools.partial(is_stored, writer, batch, partition))
        for _ in range(options.rounds):
            alone.append(write(writer, options.seconds))
            crowd = multiprocessing.get_context("spawn").Process(target=consume, args=(node.kafka_port, node.data, options.consumers))
            crowd.start()
            try:
                time.sleep(WARM_UP_SECONDS)
                beside.append(write(writer, options.seconds))
                assert crowd.is_alive(), "a consumer has failed"
            finally:
                crowd.kill()
                crowd.join()
        peak = node.resident_kibibytes(at_peak=True) >> 10
    print(f"resident memory with {options.consumers} slow consumers: at most {peak} MiB")
    factors = {}
    for percentile in (50, 99):
        without, with_them = (statistics.median(cuts[percentile - 1] for cuts in turns) for turns in (alone, beside))
        factors[percentile] = with_them / without
        print(f"p{percentile} of the other team's writes: {without:.2f} ms alone, {with_them:.2f} ms beside them")
    return int(peak >= MEBIBYTES_MAX or factors[50] > FACTOR_MAX)


if __name__ == "__main__":
    sys.exit(main())
