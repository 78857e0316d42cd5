# SPDX-License-Identifier: Apache-2.0
"""What a link costs and gives: its lag over a long way, the target's processor time, and the time of a takeover.

    Benchmarks/run link [lag] [cost] [takeover] [--node DIR] [--mebibytes N] [--seconds N] [--partitions N]

Source and target are standalone nodes on this machine. Needs kcat, and confluent-kafka (.build/python has it). The
records are made up, and everything that is written is removed.
"""

import argparse
import base64
import multiprocessing
import os
import statistics
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ProcessPoolExecutor
from contextlib import closing, contextmanager
from pathlib import Path

from confluent_kafka import Producer

from Driver import machine
from harness import links
from harness import node as nodes
from harness.links import Site
from harness.protocol import cluster_wire, wire
from harness.waiting import PATIENCE, until

MIB = 1 << 20
TOPIC = "orders"
# Of the topics that carry load.
PARTITIONS = 6
# Between two looks at the ends of the logs, and so the precision of the lag.
LOOK_SECONDS = 0.005


@contextmanager
def sites() -> Iterator[tuple[Site, Site]]:
    with closing(Site("eu-west")) as source, closing(Site("eu-north")) as target:
        yield source.start(), target.start()


def ends(connection: wire.Connection, topic: str) -> list[int]:
    found = cluster_wire.list_offsets(connection, topic, dict.fromkeys(range(PARTITIONS), -1))
    return [found[index][1] for index in range(PARTITIONS)]


def has_reached(mirrored: list[int], wanted: list[int]) -> bool:
    return all(have >= want for have, want in zip(mirrored, wanted, strict=True))


def summary(values: list[float]) -> str:
    return f"{statistics.median(values):.2f} (median; from {min(values):.2f} to {max(values):.2f})"


def write_steadily(settings: dict[str, object], rate: int, seconds: float) -> float:
    """Writes `rate` MiB a second in records of 16 KiB, and returns the rate that it reached."""
    producer, value = Producer({**settings, "linger.ms": 5}), os.urandom(16 << 10)
    count, start = 0, time.perf_counter()
    while (elapsed := time.perf_counter() - start) < seconds:
        for _ in range(int(elapsed * rate * 64) - count):
            producer.produce(TOPIC, value, partition=count % PARTITIONS)
            count += 1
        time.sleep(0.002)
    assert producer.flush(PATIENCE) == 0
    return count / 64 / (time.perf_counter() - start)


def lag(options: argparse.Namespace) -> None:
    """The lag is the time from a look that sees records on the source until a look sees them on the target."""
    # In this process the producer would hold up the proxy's threads, and add to the round trip.
    with sites() as (source, target), ProcessPoolExecutor(1, multiprocessing.get_context("spawn")) as producer:
        source.proxy.round_trip = options.round_trip / 1000
        links.create(source, TOPIC, PARTITIONS)
        links.link(target, source, "far", TOPIC)
        for index in range(PARTITIONS):
            links.produce(source, TOPIC, ["first"], index)
        links.until_mirrored(source, target, TOPIC)
        machine.prepare()
        writing = producer.submit(write_steadily, links.quiet(source), options.rate, options.seconds)
        waiting: list[tuple[float, list[int]]] = []
        lags = []
        with cluster_wire.connect(source.bootstrap, 60) as near, cluster_wire.connect(target.bootstrap, 60) as far:
            while not writing.done() or waiting:
                if not writing.done():
                    waiting.append((time.perf_counter(), ends(near, TOPIC)))
                mirrored, now = ends(far, TOPIC), time.perf_counter()
                while waiting and has_reached(mirrored, waiting[0][1]):
                    lags.append((now - waiting.pop(0)[0]) * 1000)
                assert not waiting or now - waiting[0][0] < PATIENCE, links.status(target, "far")
                time.sleep(LOOK_SECONDS)
        cuts = statistics.quantiles(lags, n=100, method="inclusive")
        print(
            f"lag at {writing.result():.1f} MiB/s and a round trip of {options.round_trip} ms: p50 {cuts[49]:.0f} ms, "
            f"p99 {cuts[98]:.0f} ms, most {max(lags):.0f} ms ({len(lags):,} looks)", flush=True)


def processor_seconds(site: Site) -> float:
    assert site.process is not None
    tasks = Path(f"/proc/{site.process.pid}/task").glob("*/schedstat")
    return sum(int(file.read_text().split()[0]) for file in tasks) / 1e9


def cost(options: argparse.Namespace) -> None:
    """librdkafka writes the same records of 1 KiB to the target, and to the source for the target to mirror."""
    with sites() as (source, target):
        file = source.folder / "records"
        file.write_bytes(b"".join(base64.b64encode(os.urandom(768)) + b"\n" for _ in range(1024)) * options.mebibytes)
        links.create(source, TOPIC, PARTITIONS)
        links.create(target, "direct", PARTITIONS)
        # Without the proxy, whose work would compete for the processors.
        target.myelin("link", "create", "near", "--source", source.bootstrap, "--topics", TOPIC)

        def write(site: Site, topic: str) -> None:
            site.kcat("-P", "-t", topic, "-X", "acks=all", "-l", str(file))

        def until_mirrored() -> None:
            with cluster_wire.connect(source.bootstrap, 60) as near, cluster_wire.connect(target.bootstrap, 60) as far:
                wanted = ends(near, TOPIC)
                until(lambda: has_reached(ends(far, TOPIC), wanted), "the mirror has caught up")

        @contextmanager
        def measured(costs: list[float]) -> Iterator[None]:
            machine.prepare()
            before = processor_seconds(target)
            yield
            costs.append((processor_seconds(target) - before) * 1024 / options.mebibytes)

        produced: list[float] = []
        mirrored: dict[str, list[float]] = {"as they are written": [], "from a backlog": []}
        for _ in range(options.runs):
            with measured(produced):
                write(target, "direct")
            with measured(mirrored["as they are written"]):
                write(source, TOPIC)
                until_mirrored()
            target.myelin("link", "pause", "near")
            write(source, TOPIC)
            with measured(mirrored["from a backlog"]):
                target.myelin("link", "resume", "near")
                until_mirrored()
        print(f"the target's processor seconds a GiB, produced: {summary(produced)}", flush=True)
        for case, costs in mirrored.items():
            ratio = statistics.median(costs) / statistics.median(produced)
            print(f"the same, mirrored {case}: {summary(costs)}, {ratio:.2f} times as much", flush=True)


def takeover(options: argparse.Namespace) -> None:
    for command in ("promote", "failover"):
        with sites() as (source, target):
            source.proxy.round_trip = options.round_trip / 1000
            links.create(source, TOPIC, options.partitions)
            producer = Producer(links.quiet(source))
            for index in range(options.partitions):
                producer.produce(TOPIC, "a record", partition=index)
            assert producer.flush(PATIENCE) == 0
            links.link(target, source, "far", TOPIC)
            links.until_mirrored(source, target, TOPIC)
            if command == "failover":
                source.kill()
            start = time.perf_counter()
            target.myelin("link", command, "far", "--yes")
            seconds = time.perf_counter() - start
            links.produce(target, TOPIC, ["the next record"], options.partitions - 1)
            print(f"{command} of {options.partitions:,} partitions: {seconds:.2f} s", flush=True)
            if command == "promote":
                start = time.perf_counter()
                target.myelin("link", "failback", "far", "--yes")
                print(f"failback of {options.partitions:,} partitions: {time.perf_counter() - start:.2f} s", flush=True)


PARTS: dict[str, Callable[[argparse.Namespace], None]] = {"lag": lag, "cost": cost, "takeover": takeover}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("parts", nargs="*", metavar="PART", help=f"{', '.join(PARTS)}; by default all")
    parser.add_argument("--node", type=Path, default=nodes.BINARIES, help="the folder of the executables")
    parser.add_argument("--rate", type=int, default=50, help="MiB/s while the lag is measured")
    parser.add_argument("--seconds", type=int, default=15, help="for which the lag is measured")
    parser.add_argument("--round-trip", type=int, default=80, help="milliseconds between the clusters")
    parser.add_argument("--mebibytes", type=int, default=256, help="of each run that measures processor time")
    parser.add_argument("--runs", type=int, default=5)
    parser.add_argument("--partitions", type=int, default=1000, help="of the topic that is taken over")
    options = parser.parse_args()
    if unknown := [part for part in options.parts if part not in PARTS]:
        parser.error(f"there is no part '{unknown[0]}'")
    nodes.BINARIES = options.node
    for part in options.parts or PARTS:
        PARTS[part](options)


if __name__ == "__main__":
    main()
