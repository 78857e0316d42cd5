# SPDX-License-Identifier: Apache-2.0
"""What a tenant gets of its quota on one broker and on three, and what a noisy neighbour does to its latency.

    Benchmarks/run neighbour [--node DIR] [--quota BYTES] [--batch BYTES] [--seconds S] [--rounds N]

Needs confluent-kafka (.build/python has it). The clusters are secure (TLS and SCRAM), because a tenant is known by its
users. Both tenants have the same quota. The noisy one offers ten times that, and the quiet one half of it, with acks=all.
Phases in which the noisy tenant offers nothing, its quota and ten times that alternate, so that a change of the
machine's load hits all. Each latency is the median of its turns, so that one stall does not decide it. A run takes a
little over two minutes.
"""

import argparse
import multiprocessing
import statistics
import time
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path
from typing import Any

from confluent_kafka import OFFSET_BEGINNING, Consumer, Producer, TopicPartition

from harness import cluster as clusters

ROOT = Path(__file__).resolve().parents[2]
RECORD = b"x" * 1_000
PARTITIONS = [0, 1, 2]
# Long enough for the burst to be spent and the shares to follow the demand.
WARM_UP_SECONDS = 2.5

Settings = dict[str, Any]


@contextmanager
def running(broker_count: int, options: argparse.Namespace) -> Iterator[Any]:
    with closing(clusters.Cluster(brokers=broker_count, controllers=1, secure=True, binaries=options.node)) as cluster:
        yield cluster.start()


def add_tenant(cluster: Any, name: str, options: argparse.Namespace) -> Settings:
    """Creates a tenant's topic, user and quota, and returns the user's settings."""
    cluster.myelin("topic", "create", f"{name}.events", "--partitions", str(len(PARTITIONS)),
                   "--replication-factor", str(len(cluster.nodes("broker"))))
    cluster.myelin("user", "create", f"{name}.app", "--password-file", "-", input="a secret\n")
    cluster.myelin("acl", "allow", "--user", f"{name}.app", "--produce", "--consume", "--topic", f"{name}.*",
                   "--group", f"{name}.*")
    # Half the rate for reading, so that the records written before are enough.
    cluster.myelin("quota", "set", "--tenant", name, "--produce", str(options.quota), "--fetch", str(options.quota // 2))
    return {**cluster.client, "sasl.username": f"{name}.app", "sasl.password": "a secret", "log_level": 0}


def offer(settings: Settings, topic: str, partitions: list[int], rate: float, seconds: float) -> list[float]:
    """Offers `rate` bytes a second, and returns the latency of each record that is acknowledged after the warm-up.

    Records for which the producer's queue has no room are dropped.
    """
    producer = Producer({**settings, "acks": "all", "linger.ms": 1, "queue.buffering.max.kbytes": 8_192})
    producer.list_topics(topic, 30)
    latencies: list[float] = []
    start, count = time.monotonic(), 0

    def delivered(error: Any, record: Any) -> None:
        assert not error, error
        if 0 <= time.monotonic() - start - WARM_UP_SECONDS < seconds:
            latencies.append(record.latency())

    while (elapsed := time.monotonic() - start) < WARM_UP_SECONDS + seconds:
        due = int(elapsed * rate / len(RECORD))
        try:
            for number in range(count, due):
                producer.produce(topic, RECORD, partition=partitions[number % len(partitions)], on_delivery=delivered)
        except BufferError:
            pass
        count = due
        producer.poll(0)
        time.sleep(0.001)
    return latencies


def read(settings: Settings, topic: str, seconds: float) -> int:
    """Reads as fast as the brokers allow, and returns the number of records that arrive after the warm-up."""
    consumer = Consumer({**settings, "group.id": topic, "enable.auto.commit": False})
    consumer.assign([TopicPartition(topic, partition, OFFSET_BEGINNING) for partition in PARTITIONS])
    start, count = time.monotonic() + WARM_UP_SECONDS, 0
    while time.monotonic() < start + seconds:
        records = consumer.consume(1_000, 0.01)
        count += len(records) if time.monotonic() >= start else 0
    consumer.close()
    return count


def report_rate(title: str, record_count: int, seconds: float, quota: int) -> None:
    rate = record_count * len(RECORD) / seconds
    print(f"  {title}: {rate / 1e6:.2f} MB/s of values, {rate / quota:.1%} of the quota", flush=True)


def measure_rates(noisy: Settings, broker_count: int, options: argparse.Namespace) -> None:
    spreads = {"writes": PARTITIONS} | ({"writes to one broker": [0]} if broker_count > 1 else {})
    for title, partitions in spreads.items():
        latencies = offer(
            {**noisy, "batch.size": options.batch}, "noisy.events", partitions, 10 * options.quota, options.seconds)
        report_rate(title, len(latencies), options.seconds, options.quota)
    count = read({**noisy, "max.partition.fetch.bytes": options.batch}, "noisy.events", options.seconds)
    report_rate("reads", count, options.seconds, options.quota // 2)


@contextmanager
def offering(noisy: Settings, times: int, options: argparse.Namespace) -> Iterator[None]:
    """Keeps the noisy tenant offering so many times its quota, from a process of its own."""
    neighbour = multiprocessing.get_context("spawn").Process(target=offer, args=(
        {**noisy, "batch.size": options.batch}, "noisy.events", PARTITIONS, times * options.quota, options.seconds + 60))
    neighbour.start()
    try:
        yield
        assert neighbour.is_alive(), "the noisy tenant's producer failed"
    finally:
        neighbour.kill()
        neighbour.join()


def measure_latency(quiet: Settings, noisy: Settings, options: argparse.Namespace) -> None:
    """The neighbour at its quota shows how much of a rise comes from sharing the machine at all."""
    # The percentiles of each turn, in milliseconds, by the multiple of its quota that the neighbour offers.
    turns: dict[int, list[list[float]]] = {0: [], 1: [], 10: []}
    for _ in range(options.rounds):
        for times, found in turns.items():
            with offering(noisy, times, options):
                latencies = offer(quiet, "quiet.events", PARTITIONS, options.quota / 2, options.seconds / 2)
            found.append([cut * 1e3 for cut in statistics.quantiles(latencies, n=100)])
    tails = {}
    for times, found in turns.items():
        middle = statistics.median(cuts[49] for cuts in found)
        tails[times] = statistics.median(cuts[98] for cuts in found)
        each = " ".join(f"{cuts[98]:.2f}" for cuts in found)
        print(f"  quiet tenant beside {times} times the quota, medians of {len(found)}: p50 {middle:.2f} ms, "
              f"p99 {tails[times]:.2f} ms (each turn: {each})")
    print(f"  ten times the quota changes p99 by {tails[10] / tails[0] - 1:+.0%} against an idle neighbour, and by "
          f"{tails[10] / tails[1] - 1:+.0%} against one at its quota; the goal is at most +20%")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--node", type=Path, default=ROOT / ".build" / "release", help="folder of executables")
    parser.add_argument("--quota", type=int, default=1_000_000, help="bytes a second that each tenant may write")
    parser.add_argument("--batch", type=int, default=16_384, help="the noisy tenant's batch.size")
    parser.add_argument("--seconds", type=float, default=6, help="length of one measurement of a rate")
    parser.add_argument("--rounds", type=int, default=5, help="repetitions of the phases for the latency")
    options = parser.parse_args()
    clusters.BINARIES = options.node = options.node.resolve()
    for broker_count in (1, 3):
        print(f"brokers: {broker_count}, quota: {options.quota / 1e6:g} MB/s in, half of that out", flush=True)
        with running(broker_count, options) as cluster:
            noisy = add_tenant(cluster, "noisy", options)
            measure_rates(noisy, broker_count, options)
            if broker_count > 1:
                measure_latency(add_tenant(cluster, "quiet", options), noisy, options)


if __name__ == "__main__":
    main()
