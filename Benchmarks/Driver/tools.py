# SPDX-License-Identifier: Apache-2.0
"""Kafka's own performance tools with their defaults, which are the first benchmark of most evaluations."""

import re
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial

from Driver.kafka import Kafka
from Driver.programs import BenchmarkFailed, Target

MIB, GIB = 1 << 20, 1 << 30
PARTITIONS = 6
RECORD_BYTES = 1024
CONSUMED_RECORDS = 600_000
ROUND_TRIPS = 6_000
THROUGHPUT_UNITS = {"cpu": "CPU s/GiB", "rate": "MiB/s"}
LATENCY_UNITS = {"cpu": "CPU µs/record", "mean": "µs"}
# A factor for the number of records; --scale changes it.
scale = 1.0


@dataclass(frozen=True)
class Row:
    name: str
    partitions: int
    measure: Callable[[Target], dict[str, float]]
    units: dict[str, str]
    rivals: tuple[str, ...] = ("bare", "kafka")
    # Myelin then writes through threads, as it does where io_uring is forbidden.
    has_disk_threads: bool = False


def scaled(records: int) -> int:
    return max(1, round(records * scale))


def run(target: Target, tool: str, result: str, *arguments: object) -> tuple[float, float]:
    """Returns the brokers' CPU seconds, and the number that the pattern `result` finds in the tool's output."""
    before = target.processor_seconds()
    output = target.run_client([Kafka.script(tool), "--bootstrap-server", target.bootstrap, "--topic", target.topic, *arguments])
    spent = target.processor_seconds() - before
    # The tools exit with 0 even if records failed, so the patterns include the count.
    found = re.search(result, output, re.MULTILINE)
    if not found:
        raise BenchmarkFailed(f"kafka-{tool} did not finish its work on {target.name}:\n{output[-2000:]}")
    return spent, float(found[1].replace(",", "."))


def produce(records: int, record_bytes: int, target: Target) -> dict[str, float]:
    records = scaled(records)
    # Only the last line, the total, has percentiles.
    spent, records_per_second = run(
        target, "producer-perf-test", rf"^{records} records sent, ([\d.,]+) records/sec.* 99th",
        "--num-records", records, "--record-size", record_bytes, "--throughput", -1)
    return {"cpu": spent * GIB / (records * record_bytes), "rate": records_per_second * record_bytes / MIB}


def consume(target: Target) -> dict[str, float]:
    """The rate is the tool's `fetch.MB.sec`, which leaves out the time to join the group."""
    produce(CONSUMED_RECORDS, RECORD_BYTES, target)
    records = scaled(CONSUMED_RECORDS)
    spent, rate = run(
        target, "consumer-perf-test", rf"^(?:\S[^,]*, ){{4}}{records}, (?:\S+, ){{3}}([\d.]+), ", "--num-records", records)
    return {"cpu": spent * GIB / (records * RECORD_BYTES), "rate": rate}


def round_trips(target: Target) -> dict[str, float]:
    """The tool sends one record, waits until it has consumed it, and sends the next."""
    records = scaled(ROUND_TRIPS)
    spent, milliseconds = run(
        target, "e2e-latency", r"^Avg latency: ([\d.,]+) ms",
        "--num-records", records, "--producer-acks", "all", "--record-size", RECORD_BYTES)
    return {"cpu": spent * 1e6 / records, "mean": milliseconds * 1000}


ROWS = [
    Row("producer/1KiB", PARTITIONS, partial(produce, 600_000, RECORD_BYTES), THROUGHPUT_UNITS),
    Row("producer/100B", PARTITIONS, partial(produce, 3_000_000, 100), THROUGHPUT_UNITS),
    Row("producer/one-partition", 1, partial(produce, 400_000, RECORD_BYTES), THROUGHPUT_UNITS),
    # The bare broker has no consumer groups.
    Row("consumer", PARTITIONS, consume, THROUGHPUT_UNITS, rivals=("kafka",)),
    Row("latency", 1, round_trips, LATENCY_UNITS),
    Row("threads/producer", PARTITIONS, partial(produce, 600_000, RECORD_BYTES), THROUGHPUT_UNITS, ("kafka",),
        has_disk_threads=True),
    Row("threads/latency", 1, round_trips, LATENCY_UNITS, ("kafka",), has_disk_threads=True),
]
