# SPDX-License-Identifier: Apache-2.0
"""What derived topics cost a lake worker that has one core, and how long their records take.

    Benchmarks/run derived [--node DIR] [--records N] [--keys N] [--seconds N] [--queries N] [PART...]

    rate    a backlog of Avro records of 1 KiB, each joined with a lookup of --keys rows; for a few columns, and for all
    delay   from produce to a read_committed consumer at 10 records a second; alone, and beside another team's runaway queries
    quiet   the CPU time that --queries queries without new records add to worker and node

Needs the Python of .build/python. The status is 1 if a figure misses its target.
"""

import argparse
import itertools
import random
import statistics
import sys
import time
from collections.abc import Iterator
from contextlib import closing, contextmanager, suppress
from pathlib import Path

from confluent_kafka import Consumer, TopicPartition

from Driver.lake_bench import HOUR, SALE, Bench, derive
from harness import node as nodes
from harness.lake.workers import Table, Worker
from harness.portal.api import Portal
from harness.portal.tenant_clients import Team
from harness.waiting import until

PARTITIONS = range(4)
RUNAWAY_COUNT = 4
# In seconds. By then, the worker has ended the DuckDB of a query without records, and the portal is idle.
SETTLING_TIME = 70


def family(node: nodes.Node) -> list[Path]:
    """The folders in /proc of a process and of its children."""
    folders = [Path(f"/proc/{node.process.pid}")]
    for listing in folders[0].glob("task/*/children"):
        with suppress(OSError):
            folders += [Path("/proc", child) for child in listing.read_text().split()]
    return folders


def cpu_seconds(node: nodes.Node) -> float:
    """Includes its children, whether they run or have ended."""
    ticks = 0
    for folder in family(node):
        with suppress(OSError):
            ticks += sum(map(int, (folder / "stat").read_text().rpartition(")")[2].split()[11:15]))
    return ticks / 100


def peak_mebibytes(node: nodes.Node) -> int:
    """The sum of the high-water marks of a process and its running children."""
    kibibytes = 0
    for folder in family(node):
        with suppress(OSError, IndexError):
            kibibytes += int((folder / "status").read_text().split("VmHWM:")[1].split()[0])
    return kibibytes >> 10


@contextmanager
def reading(bench: Bench, topic: str, partitions: range) -> Iterator[Consumer]:
    settings = {"bootstrap.servers": bench.node.bootstrap, "group.id": "benchmark", "enable.auto.commit": False,
                "isolation.level": "read_committed", "fetch.queue.backoff.ms": 10}
    with closing(Consumer(settings)) as consumer:
        consumer.assign([TopicPartition(topic, partition, 0) for partition in partitions])
        yield consumer


def make_customers(bench: Bench, count: int) -> None:
    topic, encode = bench.topic("customers", [{"name": "region", "type": "string"}, {"name": "id", "type": "string"}])
    prefixes = [encode({"region": f"region-{number}", "id": "x" * 16})[:-16] for number in range(20)]
    for number in range(count):
        key = b"customer%08d" % number
        bench.producer.produce(topic, prefixes[number % len(prefixes)] + key, key)
        if number % 50_000 == 0:
            bench.producer.flush(HOUR)
    assert bench.producer.flush(HOUR) == 0
    until(Table(bench.team.account, topic, 60, current=True).current_until, seconds=HOUR)


def rate(bench: Bench, options: argparse.Namespace) -> bool:
    """Times include the start of the query and the loading of its lookup."""
    make_customers(bench, options.keys)
    topic, encode = bench.topic("sales", [*SALE, {"name": "customer", "type": "string"}])
    # No text repeats within a slice.
    sales = [encode({field["name"]: random.randrange(1 << 14, 1 << 20) if field["type"] == "long" else random.randbytes(40).hex()
                     for field in SALE} | {"customer": "x" * 16})[:-16] for _ in range(20_000)]
    byte_count = bench.fill(topic, (sale + b"customer%08d" % random.randrange(options.keys)
                                    for sale in itertools.islice(itertools.cycle(sales), options.records)))
    is_met = True
    for name, columns in {"few": ["amount_0", "amount_1", "text_0"], "all": [field["name"] for field in SALE]}.items():
        # A new process has none of the memory that earlier work took.
        bench.worker.stop()
        output = derive(bench.team, name, f"SELECT {', '.join(columns)}, customer, region "
                                          f"FROM {topic} JOIN {bench.team.name}.customers_current ON customer = id")
        bench.worker.start()
        bench.pin_worker()
        before = cpu_seconds(bench.worker)
        began = time.monotonic()
        count = memory = 0
        with reading(bench, output, PARTITIONS) as consumer:
            while count < options.records:
                count += sum(not message.error() for message in consumer.consume(10_000, 0.1))
                memory = max(memory, peak_mebibytes(bench.worker))
                assert time.monotonic() - began < 60 + options.records / 1_000, f"only {count} records have arrived"
        spent = cpu_seconds(bench.worker) - before
        print(f"{len(columns) + 2} columns of {count:,} records of {byte_count // count} bytes, with a lookup in {options.keys:,} rows: "
              f"{count / spent:,.0f} a CPU second, {count / (time.monotonic() - began):,.0f} a second; {memory} MiB with DuckDB", flush=True)
        is_met &= count / spent >= 20_000 and memory <= 512
    return is_met


def delay(bench: Bench, options: argparse.Namespace) -> bool:
    topic, encode = bench.topic("sales", SALE[:1])
    value = encode({"amount_0": 1})

    def measure(consumer: Consumer, case: str) -> bool:
        """The key of a record is the time at which it was sent, and its output keeps that."""
        delays: list[float] = []
        began = time.monotonic()
        total = 10 * options.seconds
        sent = 0
        while len(delays) < total:
            if sent < min(total, 10 * (time.monotonic() - began)):
                bench.producer.produce(topic, value, str(time.monotonic()))
                sent += 1
            if (message := consumer.poll(0.01)) is not None:
                delays.append(time.monotonic() - float(message.key() or "nan"))
            assert time.monotonic() - began < options.seconds + 60, f"only {len(delays)} records have arrived"
        bench.producer.flush(HOUR)
        p99 = statistics.quantiles(delays, n=100)[-1]
        print(f"delay of {total} records {case}: p50 {statistics.median(delays):.2f} s, p99 {p99:.2f} s", flush=True)
        return p99 <= 2

    bench.pin_worker()
    bench.fill(topic, iter([value]))
    with reading(bench, derive(bench.team, "copy", f"SELECT amount_0 FROM {topic}"), PARTITIONS) as consumer:
        assert consumer.poll(60) is not None
        is_met = measure(consumer, "alone")
        other = Team(bench.portal, "other")
        words = other.topic("words", partitions=len(PARTITIONS))
        for number in range(RUNAWAY_COUNT):
            derive(other, f"runaway-{number}", f"SELECT levenshtein(repeat(_value, 1000000), repeat('b', 1000000)) AS n FROM {words}")
        bench.fill(words, iter([b"a"] * 2_000))
        return measure(consumer, f"beside {RUNAWAY_COUNT} runaway queries") and is_met


def quiet(bench: Bench, options: argparse.Namespace) -> bool:
    """Each query has an input of its own, and has processed one record."""
    def shares() -> list[float]:
        time.sleep(SETTLING_TIME)
        before = {process: cpu_seconds(process) for process in (bench.worker, bench.node)}
        time.sleep(options.seconds)
        return [(cpu_seconds(process) - spent) / options.seconds * 100 for process, spent in before.items()]

    teams = itertools.cycle([Team(bench.portal, "team") for _ in range(10)])
    inputs = {team.topic(f"input{number}", partitions=1): team for number, team in zip(range(options.queries), teams, strict=False)}
    for topic in inputs:
        bench.fill(topic, iter([b"a"]))
    inputs_only = sum(shares())
    outputs = [derive(team, f"output{number}", f"SELECT _value AS text FROM {topic}") for number, (topic, team) in enumerate(inputs.items())]
    for output in outputs:
        with reading(bench, output, range(1)) as consumer:
            assert consumer.poll(60) is not None
    worker, node = shares()
    memory = bench.worker.resident_kibibytes() >> 10
    # The outputs and dead letters stay, and cost the portal what any topic does.
    for number, team in enumerate(inputs.values()):
        team.account.call("DELETE", f"tenants/{team.name}/derived-topics/output{number}").raise_for_status()
    without = shares()
    cost = worker + node - sum(without)
    print(f"{options.queries} quiet queries take {cost:.2f} % of a core: worker {worker:.2f} % and "
          f"{memory} MiB, node {node:.2f} %; with the same topics and no query {without[0]:.2f} % and {without[1]:.2f} %; "
          f"with only the inputs {inputs_only:.2f} % together")
    return cost <= 2


def main() -> int:
    parts = {"rate": rate, "delay": delay, "quiet": quiet}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--node", type=Path, default=nodes.BINARIES, help="the folder of the executables")
    for name, default in {"records": 500_000, "keys": 1_000_000, "seconds": 60, "queries": 100}.items():
        parser.add_argument(f"--{name}", type=int, default=default)
    parser.add_argument("parts", nargs="*", metavar="PART", help="default: all")
    options = parser.parse_args()
    if unknown := set(options.parts) - set(parts):
        parser.error(f"no such part: {', '.join(unknown)}")
    nodes.BINARIES = options.node
    random.seed(1)
    is_met = True
    for name in options.parts or parts:
        with closing(Portal(**{"myelin.lake.concurrency": 0})) as portal, closing(Worker(portal.node)) as worker:
            is_met &= parts[name](Bench(portal, worker.start()), options)
    return int(not is_met)


if __name__ == "__main__":
    sys.exit(main())
