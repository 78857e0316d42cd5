# SPDX-License-Identifier: Apache-2.0
"""What a derived topic with GROUP BY costs beside Apache Flink, and how soon a program sees a changed total.

    Benchmarks/run aggregates [--node DIR] [--records N] [--groups N] [--seconds N] [--heap-mebibytes N] [PART...]

    myelin      a backlog of --records JSON records in --groups groups, until a consumer has all totals
    flink       the same as a plain Flink job, with its state in RocksDB
    flink-heap  the same with the state on the heap
    lookup      the median time of a GET for one of the keys
    delay       at 1,000 records a second, the median time from a produce until a GET shows the changed total

The parts run in this order and share one backlog. Both engines may use all cores, which the node and the consumer share.
Flink needs a JDK 17, and is installed from PyPI. The status is 1 if a figure misses its target.
"""

import argparse
import http.client
import json
import os
import random
import re
import statistics
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Callable
from contextlib import closing, suppress
from functools import cached_property, partial
from pathlib import Path
from typing import NamedTuple

from confluent_kafka import Producer

from Driver.lake_bench import HOUR, Bench, derive
from harness import node as nodes
from harness.children import children, peak_kibibytes, seconds_with_children
from harness.lake.workers import Worker
from harness.portal.api import Portal
from harness.portal.tenant_clients import answered
from harness.waiting import until
from interop import flink_runner
from Suites.derived import reading

STORE_COUNT = 500
# Mini-batches save accesses to the state. With three records for each group, a local aggregate before that saves nothing.
FLINK_TUNING = {
    "execution.checkpointing.interval": "10 s", "pipeline.object-reuse": "true", "table.exec.mini-batch.enabled": "true",
    "table.exec.mini-batch.allow-latency": "1 s", "table.exec.mini-batch.size": "20000", "table.optimizer.agg-phase-strategy": "ONE_PHASE",
    "taskmanager.memory.managed.size": "256 mb", "parallelism.default": str(len(os.sched_getaffinity(0))),
    "restart-strategy.type": "none", "rest.bind-address": "127.0.0.1"}


class Cost(NamedTuple):
    cpu_seconds: float
    mebibytes: int


def key(group: int) -> str:
    return f"store{group % STORE_COUNT}/sku{group // STORE_COUNT}"


def sale(group: int, quantity: int) -> bytes:
    return b'{"store": "store%d", "sku": "sku%d", "qty": %d}' % (group % STORE_COUNT, group // STORE_COUNT, quantity)


def mebibytes(pid: int) -> int:
    """The sum of the high-water marks of a process and its running children."""
    kibibytes = peak_kibibytes(pid)
    for child in children(pid):
        with suppress(OSError, IndexError):
            # Until it has started its program, a child has the memory of its parent.
            kibibytes += peak_kibibytes(child) if Path(f"/proc/{child}/comm").read_text() == "duckdb\n" else 0
    return kibibytes >> 10


class Sales:
    """A backlog, and the totals that a query has to make of it."""

    def __init__(self, bench: Bench, options: argparse.Namespace) -> None:
        self.bench, self.options = bench, options
        self.topic = bench.team.topic("sales", partitions=4)
        self.query = f"SELECT store, sku, sum(qty) AS units, count(*) AS n FROM {self.topic} GROUP BY ALL"
        self.costs: dict[str, Cost] = {}
        groups = [*range(options.groups), *random.choices(range(options.groups), k=options.records - options.groups)]
        random.shuffle(groups)
        quantities = random.choices(range(1, 10), k=options.records)
        self.units, self.counts = [0] * options.groups, [0] * options.groups
        for group, quantity in zip(groups, quantities, strict=True):
            self.units[group] += quantity
            self.counts[group] += 1
        bench.fill(self.topic, map(sale, groups, quantities))

    def is_right(self, rows: dict[bytes | None, bytes | None]) -> bool:
        def has(group: int) -> bool:
            store, sku = key(group).split("/")
            row = json.loads(rows.get(key(group).encode()) or "null")
            return row == {"store": store, "sku": sku, "units": self.units[group], "n": self.counts[group]}
        return len(rows) == self.options.groups and all(map(has, range(self.options.groups)))

    def measure(self, name: str, start: Callable[[], tuple[subprocess.Popen, str]]) -> float:
        """`start` gives the engine's new process and its output. The figures end at the last record. Returns the rate."""
        node = self.bench.node.process.pid
        began, node_before = time.monotonic(), seconds_with_children(node)
        process, output = start()
        rows: dict[bytes | None, bytes | None] = {}
        memory, is_checked = 0, True
        partitions = self.bench.producer.list_topics(output, 60).topics[output].partitions
        with reading(self.bench, output, range(len(partitions))) as consumer:
            while True:
                assert process.poll() is None, f"{name} has ended with {process.returncode}"
                assert time.monotonic() - began < 120 + self.options.records / 2_000, f"{name}: the {len(rows)} rows are not right"
                memory = max(memory, mebibytes(process.pid))
                if messages := consumer.consume(20_000, 0.1):
                    rows.update((message.key(), message.value()) for message in messages if not message.error())
                    elapsed, spent = time.monotonic() - began, seconds_with_children(process.pid)
                    node_spent, is_checked = seconds_with_children(node) - node_before, False
                elif not is_checked:
                    if self.is_right(rows):
                        break
                    is_checked = True
        self.costs[name] = Cost(spent, memory)
        print(f"{name}: {self.options.records:,} records in {self.options.groups:,} groups take {elapsed:.1f} s, or "
              f"{self.options.records / elapsed:,.0f} a second; {spent:.1f} CPU s and {memory} MiB; the node {node_spent:.1f} CPU s", flush=True)
        return self.options.records / elapsed

    @cached_property
    def totals(self) -> tuple[str, float]:
        """The derived topic once it has caught up, and its rate."""
        output = derive(self.bench.team, "totals", self.query)
        return output, self.measure("myelin", lambda: (self.bench.worker.start().process, output))

    @cached_property
    def connection(self) -> http.client.HTTPConnection:
        return http.client.HTTPConnection("127.0.0.1", self.bench.node.registry_port, timeout=60)

    def count(self, group: int) -> int | None:
        """What a lookup shows; None while the broker builds its index."""
        self.connection.request("GET", f"/topics/{self.totals[0]}/keys/{key(group)}")
        answer = self.connection.getresponse()
        body = answer.read()
        assert answer.status in (200, 503), body
        return json.loads(body)["n"] if answer.status == 200 else None


def myelin(sales: Sales) -> bool:
    return sales.totals[1] >= 50_000


def plain_job(script: str, settings: dict[str, str]) -> str:
    """The query as a user of Flink would write it, between the tables of `myelin flink script`.

    That script also reads names in other letter cases, which would cost Flink more CPU time.
    """
    source, sink = re.findall(r"^CREATE TABLE (\S+)", script, re.MULTILINE)
    tables = re.sub(r"`_value_bytes` BYTES,\n.*", "store STRING, sku STRING, qty BIGINT,", script.partition("\nINSERT INTO ")[0])
    return (
        tables.replace("'value.format' = 'raw'", "'value.format' = 'json'") + f"\n{flink_runner.statements(settings)}"
        f"INSERT INTO {sink} SELECT store, sku, sum(qty), count(*), store || '/' || sku FROM {source} GROUP BY store, sku;\n")


def flink(sales: Sales, name: str, backend: str) -> bool:
    """One JVM has the job manager and the task manager. Its start and its planning count."""
    team = sales.bench.team
    job = answered(team.account.post(f"tenants/{team.name}/flink/script", {"name": name, "query": sales.query}))
    flink_runner.install(flink_runner.PACKAGES)
    with tempfile.TemporaryDirectory(prefix="myelin-flink-") as folder:
        classes = flink_runner.compiled(flink_runner.PACKAGES, Path(folder))
        settings = FLINK_TUNING | {"state.backend.type": backend, "execution.checkpointing.dir": Path(folder, "checkpoints").as_uri()}
        Path(folder, "job.sql").write_text(plain_job(job["text"], settings))
        command = ["java", f"-Xmx{sales.options.heap_mebibytes}m", "-XX:+UseParallelGC", f"-Djava.io.tmpdir={folder}", "-cp", classes,
                   "FlinkRunner", "job.sql"]
        with subprocess.Popen(command, cwd=folder) as process:
            try:
                sales.measure(name, lambda: (process, job["topic"]))
            finally:
                process.kill()
    if (own := sales.costs.get("myelin")) is None:
        return True
    cpu, memory = (mine / theirs for mine, theirs in zip(own, sales.costs[name], strict=True))
    print(f"Myelin needs {cpu:.2f} of that CPU time, and {memory:.2f} of that memory", flush=True)
    return cpu <= 0.5 and memory <= 0.25


def lookup(sales: Sales) -> bool:
    until(lambda: sales.count(0), "the index is built")
    times = []
    for group in random.choices(range(sales.options.groups), k=2_000):
        began = time.monotonic()
        count = sales.count(group)
        times.append(time.monotonic() - began)
        assert count == sales.counts[group]
    print(f"a lookup among {sales.options.groups:,} keys: p50 {statistics.median(times) * 1_000:.2f} ms, "
          f"p99 {statistics.quantiles(times, n=100)[-1] * 1_000:.2f} ms", flush=True)
    return statistics.median(times) <= 0.002


def delay(sales: Sales) -> bool:
    """Only the timed records change group 0. Its key is looked up every 2 ms."""
    count = until(lambda: sales.count(0), "the index is built")
    producer = Producer({"bootstrap.servers": sales.bench.node.bootstrap, "linger.ms": 0, "socket.nagle.disable": True})
    first = time.monotonic()
    end = first + sales.options.seconds

    def sell() -> None:
        for number in range(1_000 * sales.options.seconds):
            time.sleep(max(0.0, first + number / 1_000 - time.monotonic()))
            producer.produce(sales.topic, sale(random.randrange(1, sales.options.groups), 1))
            producer.poll(0)

    (load := threading.Thread(target=sell, daemon=True)).start()
    delays = []
    while time.monotonic() < end:
        # A record that followed the last change at once would always meet the worker at the same point of its round.
        time.sleep(random.uniform(0, 0.1))
        began, count = time.monotonic(), count + 1
        producer.produce(sales.topic, sale(0, 1))
        while sales.count(0) != count:
            assert time.monotonic() - began < 60, "the total has not changed"
            time.sleep(0.002)
        delays.append(time.monotonic() - began)
    load.join()
    assert producer.flush(HOUR) == 0
    print(f"from a produce to the changed total, {len(delays)} times: p50 {statistics.median(delays) * 1_000:.0f} ms, "
          f"most {max(delays) * 1_000:.0f} ms", flush=True)
    return statistics.median(delays) <= 0.1


def main() -> int:
    # The last part adds records.
    parts: dict[str, Callable[[Sales], bool]] = {
        "myelin": myelin, "flink": partial(flink, name="flink", backend="rocksdb"),
        "flink-heap": partial(flink, name="flink-heap", backend="hashmap"), "lookup": lookup, "delay": delay}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--node", type=Path, default=nodes.BINARIES, help="the folder of the executables")
    for name, default in {"records": 3_000_000, "groups": 1_000_000, "seconds": 30, "heap-mebibytes": 1_024}.items():
        parser.add_argument(f"--{name}", type=int, default=default)
    parser.add_argument("parts", nargs="*", metavar="PART", help="default: all")
    options = parser.parse_args()
    if unknown := set(options.parts) - set(parts):
        parser.error(f"no such part: {', '.join(unknown)}")
    if not 2 <= options.groups <= options.records:
        parser.error("--groups has to be from 2 to --records")
    nodes.BINARIES = options.node
    random.seed(1)
    with closing(Portal(**{"myelin.lake.concurrency": 0})) as portal, closing(Worker(portal.node)) as worker:
        sales = Sales(Bench(portal, worker), options)
        outcomes = [part(sales) for name, part in parts.items() if name in (options.parts or parts)]
    return int(not all(outcomes))


if __name__ == "__main__":
    sys.exit(main())
