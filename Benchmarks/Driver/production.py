# SPDX-License-Identifier: Apache-2.0
"""The load of production, from Baselines/fleet.c. Each function measures one run on a site that stays up."""

import time
from collections.abc import Callable
from dataclasses import dataclass

from Driver.programs import BenchmarkFailed
from Driver.sites import Site

KIB, MIB, GIB = 1 << 10, 1 << 20, 1 << 30
PARTITIONS, JAVA_PARTITIONS, QUIET_PARTITIONS = 1000, 6, 8
WRITERS, READERS = 4, 3
# What a run writes, all replicas together; --mebibytes changes it. The journals can hold that much, so only the
# machine's time and the device's counts include the work which they defer.
run_bytes = GIB
SESSION_SIZES, SESSION_RECORDS = (10, 10_000), 5000
# Batches of about 110 KiB, one to a request, and a TLS record for each KiB.
LIBRDKAFKA = {"batch": 110 * KIB, "request": 0, "piece": KIB, "depth": 16, "idempotent": 0}
# A batch of one small record for each partition.
TOUCH = {"writers": 1, "value": 100, "batch": 100, "bytes": 100 * PARTITIONS, "request": 100 * 64}
ROLL_SECONDS = 1

COST_UNITS = {"cpu": "CPU s/GiB", "machine": "CPU s/GiB", "rate": "MiB/s", "memory": "MiB"}
WRITE_UNITS = COST_UNITS | {"device bytes": "bytes/byte", "device writes": "writes/MiB"}
QUIET_UNITS = {"among 10": "CPU µs/record", "among 10,000": "CPU µs/record", "10,000 ÷ 10": "times"}
BYSTANDER_UNITS = {"first": "ms", "roll": "ms", "later": "ms", "first ÷ later": "times", "roll ÷ later": "times"}


@dataclass(frozen=True)
class Row:
    name: str
    brokers: int
    # Takes the site, and the MiB/s to send if there is a `full_load`.
    measure: Callable[..., dict[str, float]]
    units: dict[str, str]
    rivals: tuple[str, ...] = ("kafka",)
    # The row that finds the full rate, if this one sends half of it.
    full_load: "Row | None" = None


def cost(report: dict[str, float], byte_count: float) -> dict[str, float]:
    return {
        "cpu": report["processorSeconds"] * GIB / byte_count, "machine": report["machineSeconds"] * GIB / byte_count,
        "rate": byte_count / MIB / report["seconds"], "memory": report["residentBytes"] / MIB}


def write_cost(report: dict[str, float]) -> dict[str, float]:
    written = report["written"]
    figures = cost(report, written)
    if "deviceBytes" in report:
        figures |= {"device bytes": report["deviceBytes"] / written, "device writes": report["deviceWrites"] * MIB / written}
    return figures


def topic_of_row(site: Site, partitions: int, byte_count: int) -> str:
    """The row's first run makes the topic and writes to it, so that no measured run meets a new partition."""
    if not site.topics:
        site.fill(site.create(partitions), writers=1, bytes=max(byte_count, partitions * 16 * KIB))
    return site.topics[0]


def write(name: str, brokers: int = 1, partitions: int = PARTITIONS, tls: bool = True, **shape: int) -> Row:
    def measure(site: Site) -> dict[str, float]:
        total = run_bytes // brokers
        topic = topic_of_row(site, partitions, total // 8)
        report = site.measure(topic, tls, True, "", bytes=total, warmup=total // 16, **shape)
        return write_cost(report)

    return Row(name, brokers, measure, WRITE_UNITS)


def read(site: Site) -> dict[str, float]:
    report = site.measure(topic_of_row(site, PARTITIONS, run_bytes), readers=READERS)
    return cost(report, report["read"])


def lagging(site: Site) -> dict[str, float]:
    """One reader begins a whole run behind the writer, which is more than a broker keeps in its own memory."""
    topic = topic_of_row(site, PARTITIONS, run_bytes)
    report = site.measure(topic, writers=1, readers=1, bytes=run_bytes, lag=run_bytes // (16 * KIB * PARTITIONS))
    return cost(report, report["written"])


def quiet_partitions(site: Site) -> dict[str, float]:
    """One record at a time to one partition, which readers fetch in a session with all the others."""
    load = {"writers": 1, "busy": 1, "depth": 1, "batch": KIB, "readers": READERS, "warmup": 100 * KIB}
    topics = site.topics or [site.create(size) for size in SESSION_SIZES]
    reports = [site.measure(topic, True, False, f"-{topic}", bytes=SESSION_RECORDS * KIB, **load) for topic in topics]
    few, many = (1e6 * report["processorSeconds"] / SESSION_RECORDS for report in reports)
    return dict(zip(QUIET_UNITS, (few, many, many / few)))


def bystander(site: Site) -> dict[str, float]:
    def longest_wait(part: str) -> float:
        # Preparing memory can stall the disk, and this load needs none.
        return 1000 * site.measure(topic, True, False, f"-{part}", bystander=quiet, **TOUCH)["longestWaitSeconds"]

    quiet, topic = site.create(QUIET_PARTITIONS), site.create(PARTITIONS)
    first, later = longest_wait("first"), longest_wait("later")
    site.configure(topic, "segment.ms", 1000 * ROLL_SECONDS)
    time.sleep(ROLL_SECONDS)
    roll = longest_wait("roll")
    rolled = sum(len(list(folder.glob("*.log"))) > 1 for folder in site.partition_folders(topic))
    if rolled != PARTITIONS:
        raise BenchmarkFailed(f"{site.name} rolled {rolled} of {PARTITIONS} partitions")
    return {"first": first, "roll": roll, "later": later, "first ÷ later": first / later, "roll ÷ later": roll / later}


def rows() -> list[Row]:
    """Those with one broker come first: the servers start anew when the number of brokers changes."""
    return [
        write("write-tls", writers=WRITERS),
        Row("read-tls", 1, read, COST_UNITS),
        write("write-plaintext", tls=False, writers=WRITERS),
        write("java", partitions=JAVA_PARTITIONS, writers=1),
        write("java-plaintext", partitions=JAVA_PARTITIONS, tls=False, writers=1),
        write("small-records-tls", 1, PARTITIONS, True, writers=1, **LIBRDKAFKA),
        write("follow-tls", writers=1, readers=READERS),
        Row("lagging-tls", 1, lagging, COST_UNITS),
        Row("bystander", 1, bystander, BYSTANDER_UNITS),
        Row("quiet-partitions", 1, quiet_partitions, QUIET_UNITS, rivals=()),
        write("write-tls", brokers=3, writers=WRITERS),
        write("follow-tls", brokers=3, writers=1, readers=READERS),
    ]
