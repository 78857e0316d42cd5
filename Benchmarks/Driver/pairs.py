# SPDX-License-Identifier: Apache-2.0
"""Myelin beside Kafka when both acknowledge from memory, when both do from disk, and with their defaults."""

from collections.abc import Sequence
from functools import partial

from Driver import production, sites
from Driver.production import JAVA_PARTITIONS, KIB, MIB, PARTITIONS, READERS, WRITERS, Row

# The topic's settings in Myelin and in Kafka.
PAIRS: dict[str, tuple[dict[str, str], dict[str, str]]] = {
    "memory": ({"write.caching": "true"}, {}),
    "disk": ({}, {"flush.messages": "1"}),
    "defaults": ({}, {}),
}
# The number of partitions, whether clients use TLS, and the options of Baselines/fleet.c.
LOADS: dict[str, tuple[int, bool, dict[str, int]]] = {
    "write-tls": (PARTITIONS, True, {"writers": WRITERS}),
    "java-plaintext": (JAVA_PARTITIONS, False, {"writers": 1}),
    "follow-tls": (PARTITIONS, True, {"writers": 1, "readers": READERS}),
    "small-batches": (PARTITIONS, True, {"writers": WRITERS, "batch": KIB, "request": 64 * KIB}),
}
LENGTHS = ("burst", "sustained")
HALF_LOAD_UNITS = {"cpu": "CPU s/GiB", "rate": "MiB/s", "p50": "ms", "p99": "ms"}
# The defaults of myelin.journal.bytes, for each shard, and of myelin.journal.burst.bytes, for all together.
JOURNAL_BYTES, BURST_BYTES = 256 * MIB, 1536 * MIB
# Kafka is slow when it syncs each batch, but then it defers no work, so a shorter run is fair to it.
FLUSHING_DIVISOR = 8
# What a sustained run writes; Benchmarks/run sets it.
sustained_bytes = 0


def four_journals(settings: Sequence[str], processor_count: int) -> int:
    """Four times what the journals of all shards hold. Smaller journals than the default do not shorten the run."""
    given = dict(setting.split("=", 1) for setting in settings)
    shard_count = int(given.get("num.network.threads", 0)) or processor_count
    return 4 * max(shard_count * JOURNAL_BYTES, BURST_BYTES, int(given.get("myelin.journal.burst.bytes", 0)))


def run(pair: str, length: str, load: str, site: sites.Site, prepares: bool = True, **pace: int) -> dict[str, float]:
    """Each run has a topic of its own, so that it inherits no deferred work, and the disk holds one run at a time."""
    partitions, tls, shape = LOADS[load]
    of_myelin, of_kafka = PAIRS[pair]
    settings = of_kafka if site.name == "kafka" else of_myelin
    total = production.run_bytes if length == "burst" else sustained_bytes
    if "flush.messages" in settings:
        total //= FLUSHING_DIVISOR
    topic = site.create(partitions, settings)
    site.fill(topic, writers=1, bytes=partitions * 16 * KIB)
    # Before a sustained run, the journals go round once.
    warmup = total // (16 if length == "burst" else 4)
    report = site.measure(topic, tls, prepares, "", bytes=total, warmup=warmup, **shape, **pace)
    sites.clear(site)
    return report


def measure(pair: str, length: str, load: str, site: sites.Site) -> dict[str, float]:
    return production.write_cost(run(pair, length, load, site))


def measure_latency(load: str, site: sites.Site, mebibytes_per_second: float) -> dict[str, float]:
    """The rate among the figures is the one that the server reached, so it shows whether the server kept up."""
    # Preparing memory can stall the disk.
    report = run("defaults", "burst", load, site, prepares=False, rate=round(mebibytes_per_second * MIB))
    cost = production.cost(report, report["written"])
    return {"cpu": cost["cpu"], "rate": cost["rate"], "p50": 1000 * report["p50Seconds"], "p99": 1000 * report["p99Seconds"]}


def full_row(pair: str, length: str, load: str) -> Row:
    return Row(f"{pair}/{length}/{load}", 1, partial(measure, pair, length, load), production.WRITE_UNITS)


def rows() -> list[Row]:
    return [
        *(full_row(pair, length, load) for pair in PAIRS for length in LENGTHS for load in LOADS),
        *(Row(f"defaults/half-load/{load}", 1, partial(measure_latency, load), HALF_LOAD_UNITS,
              full_load=full_row("defaults", "burst", load)) for load in LOADS)]
