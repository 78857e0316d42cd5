# SPDX-License-Identifier: Apache-2.0
"""What is measured. A case measures one server once; the driver repeats it, the node and its rivals by turns."""

from collections.abc import Callable
from contextlib import AbstractContextManager
from dataclasses import dataclass
from functools import partial
from typing import Any

from Driver import clients, pairs, power_cut, production, records, sites, tools
from Driver.programs import Server, anonymous_bytes

KIB, MIB, GIB = 1 << 10, 1 << 20, 1 << 30

MakeServer = Callable[..., AbstractContextManager[Any]]


@dataclass(frozen=True)
class Case:
    """`measure(make_server)` returns the figures of one run by name; `units` names them all, in the table's order."""

    name: str
    units: dict[str, str]
    measure: Callable[..., dict[str, float]]
    is_quick: bool = False
    # The servers besides Myelin for which the case makes sense.
    rivals: tuple[str, ...] = ("bare",)
    # Each broker holds a replica of every partition.
    brokers: int = 1
    # Figures that get a second row, for the run in which they were highest.
    worst: tuple[str, ...] = ()
    needs_kafka: bool = False
    # `make_server` then gives a `Site`, which stays up from run to run.
    is_production: bool = False
    # The case that finds each server's full rate. `measure` then also takes half of the lowest one, in MiB/s.
    full_load: "Case | None" = None


BOTH_RIVALS = ("bare", "kafka")


def size(count):
    for unit, name in ((MIB, "MiB"), (KIB, "KiB")):
        if count % unit == 0:
            return f"{count // unit}{name}"
    return f"{count}B"


def cost(report):
    gibibytes = report["bytes"] / GIB
    return {
        "cpu": report["processorSeconds"] / gibibytes,
        "rate": report["bytes"] / MIB / report["seconds"],
    }


COST_UNITS = {"cpu": "CPU s/GiB", "rate": "MiB/s"}


# MARK: Ingest

# Batch bytes: bytes to send, and requests in flight with 1 and with 16 connections.
INGEST = {
    1 * KIB: (48 * MIB, {1: 64, 16: 8}),
    16 * KIB: (192 * MIB, {1: 32, 16: 8}),
    64 * KIB: (384 * MIB, {1: 8, 16: 4}),
    1 * MIB: (768 * MIB, {1: 8, 16: 1}),
}


def ingest(value, batch, connections, acks):
    total, depths = INGEST[batch]
    # Waiting for the disk makes a run long without making its figure better.
    total = total // 4 if acks == "all" else total
    warmup = total // 8

    def measure(make_server):
        # Connections take their share of the bytes as they come, so one may send far more than another.
        capacity = (total + warmup) * 2 // connections + 8 * MIB
        with make_server(partitions=connections, synchronizes=acks == "all", capacity=capacity) as server:
            return cost(server.load(
                "produce", connections=connections, depth=depths[connections], value=value, batch=batch,
                acks=-1 if acks == "all" else 1, bytes=total, warmup=warmup))

    name = f"ingest/{size(value)}/{size(batch)}/x{connections}/acks={acks}"
    return Case(name, COST_UNITS, measure, is_quick=(value, connections, acks) == (KIB, 1, "1"), rivals=BOTH_RIVALS)


def ingest_cases():
    return [
        ingest(value, batch, connections, acks)
        for value in (100, KIB) for batch in INGEST for connections in (1, 16) for acks in ("1", "all")
    ]


# MARK: Fetch

def fetch(connections):
    stored, read = 256 * MIB, 2 * GIB
    records = {"value": KIB, "batch": 64 * KIB}

    def measure(make_server):
        with make_server(synchronizes=False, capacity=stored + 2 * MIB) as server:
            server.load("produce", depth=8, bytes=stored, **records)
            return cost(server.load("fetch", connections=connections, bytes=read, warmup=read // 16, **records))

    return Case(f"fetch/catch-up/x{connections}", COST_UNITS, measure, is_quick=connections == 1, rivals=BOTH_RIVALS)


# MARK: Latency

LATENCY_UNITS = {"p50": "µs", "p99": "µs", "cpu": "CPU µs/request"}
PACED_REQUESTS = 3000


def latency(name: str, follow: bool, synchronizes: bool, has_one_shard: bool = False) -> Case:
    def measure(make_server):
        with make_server(synchronizes=synchronizes, capacity=32 * MIB, has_one_shard=has_one_shard) as server:
            report = server.load("pace", rate=1000, requests=PACED_REQUESTS, warmup=500, follow=int(follow), acks=-1)
            return {
                "p50": report["latencyMicroseconds"]["p50"],
                "p99": report["latencyMicroseconds"]["p99"],
                "cpu": report["processorSeconds"] * 1e6 / report["requests"],
            }

    kind = "fsync" if synchronizes else "write.caching"
    if has_one_shard:
        return Case(f"{name}/1000 per s/one shard/{kind}", LATENCY_UNITS, measure, is_quick=True)
    return Case(f"{name}/1000 per s/{kind}", LATENCY_UNITS, measure, is_quick=name == "produce", rivals=BOTH_RIVALS)


# MARK: Start and memory

def start(partitions):
    def measure(make_server):
        with make_server(partitions=partitions) as server:
            server.stop()
            return {"time": server.start() * 1000}

    return Case(f"start/{partitions} partitions", {"time": "ms"}, measure, is_quick=True)


MEMORY_UNITS = {"resident": "MiB", "anonymous": "MiB"}


def footprint(server: Server) -> dict[str, float]:
    return {"resident": server.resident_bytes() / MIB, "anonymous": anonymous_bytes(server.process.pid) / MIB}


def memory(partitions):
    def measure(make_server):
        with make_server(partitions=partitions) as server:
            return footprint(server)

    return Case(f"memory/{partitions} partitions", MEMORY_UNITS, measure, is_quick=True)


def memory_after_load():
    def measure(make_server):
        with make_server(partitions=16, synchronizes=False, capacity=64 * MIB) as server:
            server.load("produce", connections=16, depth=8, value=KIB, batch=64 * KIB, bytes=512 * MIB)
            return footprint(server)

    return Case("memory/after 512 MiB over x16", MEMORY_UNITS, measure)


# MARK: Allocations

def allocations(value: int, batch: int, depth: int, has_one_shard: bool = False) -> Case:
    requests = 20_000 if batch == KIB else 2_000

    def measure(make_server):
        total = requests * batch
        with make_server(synchronizes=False, capacity=2 * total, counts=True, has_one_shard=has_one_shard) as server:
            report = server.load(
                "produce", depth=depth, value=value, batch=batch, bytes=total, warmup=total // 4)
            return {"count": (report["allocations"] + report["reallocations"]) / report["requests"]}

    kind = "alone" if depth == 1 else f"{depth} in flight"
    if has_one_shard:
        kind = f"one shard/{kind}"
    return Case(f"allocations/{size(value)}/{size(batch)}/{kind}", {"count": "a request"}, measure, is_quick=True)


# MARK: Scale

SCALE_UNITS = COST_UNITS | {
    "resident": "MiB", "descriptors": "open files", "start": "ms", "start after kill -9": "ms"}
SCALE_BYTES, SCALE_CONNECTIONS = 512 * MIB, 16


def scale(partitions, connections):
    """Requests of 16 KiB in turn to all partitions; then both ways to start again on what was written."""
    def measure(make_server):
        # Connections take their share as they come, so one partition may get more than another.
        capacity = 2 * SCALE_BYTES // partitions + (8 * MIB if partitions < 1000 else MIB)
        with make_server(partitions=partitions, synchronizes=False, capacity=capacity) as server:
            figures = cost(server.load(
                "produce", connections=connections, depth=max(1, 128 // connections), value=KIB, batch=16 * KIB,
                bytes=SCALE_BYTES, warmup=SCALE_BYTES // 8, spread=partitions))
            figures |= {"resident": server.resident_bytes() / MIB, "descriptors": server.descriptor_count()}
            server.stop()
            figures["start"] = server.start_until_written() * 1000
            server.kill()
            figures["start after kill -9"] = server.start_until_written() * 1000
            return figures

    return measure


def scale_cases():
    return [
        *(Case(f"scale/{count} partitions", SCALE_UNITS, scale(count, SCALE_CONNECTIONS))
          for count in (1, 100, 1000, 10_000)),
        *(Case(f"scale/{count} producers", SCALE_UNITS, scale(100, count)) for count in (1, 100, 2000)),
    ]


# MARK: Schema validation

def validation(level):
    """Records of about 100 bytes in batches of 64 KiB. The registry of a new node gives its first schema the id 1.

    These levels read no payload. The suite `interfaces` has the one that does.
    """
    total = 256 * MIB

    def measure(make_server):
        with make_server(synchronizes=False, capacity=2 * total) as server:
            server.demand_schema("orders", f"myelin.schema.validation={level}", records.REGISTRATIONS["avro"])
            content = server.folder / "value"
            content.write_bytes(records.header(1) + bytes(78))
            report = server.load(
                "produce", topic="orders", content=content, depth=8, batch=64 * KIB, bytes=total, warmup=total // 8)
            return {"cpu": report["processorSeconds"] * 1e9 / (report["requests"] * report["batchRecords"])}

    return Case(f"validation/{level}/avro", {"cpu": "CPU ns/record"}, measure)


def validation_cases():
    return [validation("none"), validation("id")]


# MARK: Real clients

# More than any of Kafka's tools writes.
TOOL_BYTES = 768 * MIB


def tool_case(row: tools.Row) -> Case:
    def measure(make_server: MakeServer) -> dict[str, float]:
        # Preparing memory can stall the disk, and single records need none.
        with make_server(partitions=row.partitions, capacity=TOOL_BYTES // row.partitions, has_disk_threads=row.has_disk_threads,
                         prepares="rate" in row.units, prepared_bytes=sites.PREPARED_BYTES) as target:
            return row.measure(target)

    return Case(f"tools/{row.name}", row.units, measure, rivals=row.rivals, needs_kafka=True)


def light_producer() -> Case:
    def measure(make_server: MakeServer) -> dict[str, float]:
        with make_server(partitions=clients.PARTITIONS, capacity=production.run_bytes // clients.PARTITIONS,
                         prepared_bytes=sites.PREPARED_BYTES) as target:
            return cost(clients.light_producer(target, production.run_bytes))

    return Case("clients/light-producer", COST_UNITS, measure, rivals=BOTH_RIVALS)


def client_throughput(brokers: int) -> Case:
    def measure(make_server: MakeServer) -> dict[str, float]:
        with make_server(partitions=clients.PARTITIONS) as target:
            return cost(clients.librdkafka_producer(target))

    return Case(f"clients/librdkafka/rf{brokers}", COST_UNITS, measure, rivals=("kafka",), brokers=brokers)


def client_tail(brokers: int) -> Case:
    def measure(make_server: MakeServer) -> dict[str, float]:
        # Preparing memory can stall the disk, and this load needs none.
        with make_server(partitions=clients.PARTITIONS, prepares=False) as target:
            report = clients.librdkafka_tail(target, rate=1000)
            cpu = report["processorSeconds"] * 1e6 / report["records"]
            return {"cpu": cpu, "p50": report["p50"], "p99": report["p99"], "late": report["late"]}

    units = {"cpu": "CPU µs/record", "p50": "µs", "p99": "µs", "late": "µs"}
    return Case(f"clients/tail/rf{brokers}", units, measure, rivals=("kafka",), brokers=brokers, worst=("p99",))


def client_cases() -> list[Case]:
    """Those with one broker come first: Kafka starts anew when the number of brokers changes."""
    return [
        *map(tool_case, tools.ROWS), light_producer(), client_throughput(1), client_tail(1),
        client_throughput(3), client_tail(3)]


# MARK: Production

def production_case(group: str, row: production.Row) -> Case:
    def measure(make_site: MakeServer, *rate: float) -> dict[str, float]:
        with make_site() as site:
            return row.measure(site, *rate)

    return Case(f"{group}/{row.name}", row.units, measure, rivals=row.rivals, brokers=row.brokers, is_production=True,
                full_load=production_case(group, row.full_load) if row.full_load else None)


def all_cases():
    return [
        *ingest_cases(),
        fetch(1), fetch(16),
        *(latency(name, follow, synchronizes)
          for name, follow in (("produce", False), ("tail", True)) for synchronizes in (True, False)),
        latency("produce", follow=False, synchronizes=False, has_one_shard=True),
        start(0), start(1000),
        *(Case(f"power-cut/{length}/{count} partitions", power_cut.UNITS, partial(power_cut.measure, count, laps), rivals=())
          for length, laps in (("burst", 1), ("sustained", 4)) for count in (6, 1000)),
        memory(0), memory(1000), memory_after_load(),
        *scale_cases(),
        *validation_cases(),
        *(allocations(KIB, KIB, depth, has_one_shard=True) for depth in (1, 64)),
        *(allocations(value, batch, depth)
          for value, batch, deep in ((KIB, KIB, 64), (KIB, 64 * KIB, 8), (100, 64 * KIB, 8)) for depth in (1, deep)),
        *client_cases(),
        *(production_case("pairs", row) for row in pairs.rows()),
        *(production_case(f"production/rf{row.brokers}", row) for row in production.rows()),
    ]


def figure_names():
    return {f"{case.name}/{figure}" for case in all_cases() for figure in case.units}
