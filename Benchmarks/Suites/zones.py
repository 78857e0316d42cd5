# SPDX-License-Identifier: Apache-2.0
"""What replication through the object store saves in traffic between racks, and what it costs in latency and requests.

    KAFKA_HOME=/opt/kafka Benchmarks/run zones [--node DIR] [--seconds N] [--pairs N] [--only TEXT]...

Each of three racks has a broker, a controller, a producer and a consumer. The clients have the settings that the portal
hands out. MinIO answers after a random delay with a slow tail. The exit status is 1 if a target is missed.
The part 'neighbour' measures another topic's latency while the load's topic switches between network and store.
Needs a JDK, Java's Kafka client in KAFKA_HOME, and an idle machine, because MinIO runs at idle priority.
"""

import argparse
import os
import random
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing, contextmanager
from itertools import groupby
from pathlib import Path
from typing import Any, NamedTuple

from Driver.cloud_bill import KAFKA, Design, bill
from Driver.rack_traffic import RackTraffic
from Driver.rounds import Ratio, alternating, paired_ratio
from harness.apache_kafka.java_client import compiled
from harness.cluster import Cluster, total
from harness.node import BINARIES
from harness.object_store import Bucket, S3Server
from harness.portal.api import Account
from harness.portal.tenant_clients import Team, answered
from harness.waiting import until

CLIENTS = Path(__file__).resolve().parents[1] / "Clients"
RACKS = ["a", "b", "c"]
LIBRDKAFKA = [sys.executable, str(CLIENTS / "paced.py")]
# With its headers, one record is a batch of 16 KiB. At this rate even six partitions get less than one in a `linger.ms`.
RECORD_BYTES = 16_300
RECORDS_PER_SECOND = 48
WARM_UP_SECONDS = 3
NEIGHBOUR_RECORD_BYTES = 100
NEIGHBOUR_RECORDS_PER_SECOND = 100
ROUND_SECONDS = 3
# After a switch, the producers move at their next refresh of the metadata, and the batches on the old path drain.
REFRESH_MILLISECONDS = 1000
SWITCH_SECONDS = 2

CROSSING_MAX = 0.05
P99_SECONDS_MAX = 1.5
# Repeated requests make the count of two runs differ by some percent.
REQUEST_GROWTH_MAX = 1.15
SHARE_OF_KAFKA_MAX = 0.25
# Another topic's latency beside a load through the store, as a multiple of that beside the load over the network.
# The limits apply to the median of the pairs. A round's p99 rests on three records, so it has the wider margin.
NEIGHBOUR_P50_GROWTH_MAX = 1.1
NEIGHBOUR_P99_GROWTH_MAX = 1.5
# The share of the traffic between racks that the store's rounds may keep. Producers outside their zone keep a quarter.
ROUND_CROSSING_SHARE_MAX = 0.15


class Load(NamedTuple):
    via: str
    names_zone: bool
    client: str
    partition_count: int
    is_idempotent: bool = True

    def __str__(self) -> str:
        path = f"{self.via} and zone" if self.names_zone else self.via
        return f"{path}, {self.client}{'' if self.is_idempotent else ' without idempotence'}, {self.partition_count}"


NETWORK = Load("network", False, "java", 6)
STORE = Load("store", False, "java", 6)
FEW = Load("store", True, "java", 6)
MANY = Load("store", True, "java", 1000)
# Idempotent librdkafka has five batches in flight, and cannot reach the rate with a record in each.
LOADS = [
    NETWORK, STORE, FEW, Load("store", True, "librdkafka", 6),
    Load("network", False, "java", 1000), MANY, Load("store", True, "librdkafka", 1000, is_idempotent=False)]


class Traffic(NamedTuple):
    batch_bytes: float
    # For each byte produced.
    crossing: float
    crossing_with_headers: float
    fallback: float
    # For each second.
    objects: float
    writes: float
    reads: float


class Latency(NamedTuple):
    p50: float
    p99: float

    def __str__(self) -> str:
        return " / ".join(f"{1000 * one:,.{1 if one < 0.01 else 0}f}" for one in self) + " ms"


class Result(NamedTuple):
    traffic: Traffic
    acknowledged: Latency
    consumed: Latency


class Round(NamedTuple):
    neighbour: Latency
    crossed_bytes: float


class Comparison(NamedTuple):
    """The rounds of each path, in the order of their pairs."""

    network: list[Round]
    store: list[Round]

    def ratio(self, figure: Callable[[Round], float]) -> Ratio:
        return paired_ratio([figure(one) for one in self.store], [figure(one) for one in self.network])


ROUND_TARGETS: list[tuple[str, Callable[[Round], float], float]] = [
    ("p50", lambda one: one.neighbour.p50, NEIGHBOUR_P50_GROWTH_MAX),
    ("p99", lambda one: one.neighbour.p99, NEIGHBOUR_P99_GROWTH_MAX),
    # A switch without effect would meet the other two.
    ("bytes between racks", lambda one: one.crossed_bytes, ROUND_CROSSING_SHARE_MAX)]


def delay_request(method: str, _: str) -> None:
    """Log-normal, with a p99 of four times the median. One request in a hundred also stalls for two seconds."""
    median = 0.1 if method == "PUT" else 0.04
    time.sleep(median * random.lognormvariate(0, 0.6) + (2 if random.random() < 0.01 else 0))


class Client:
    """A process of Clients/paced.py or Clients/PacedProducer.java."""

    def __init__(self, command: list[str], settings: dict[str, Any], *arguments: object) -> None:
        self.output = tempfile.NamedTemporaryFile()
        lines = "".join(f"{name}={value}\n" for name, value in settings.items())
        self.process = subprocess.Popen([*command, lines, *map(str, arguments)], stdout=self.output)

    def close(self) -> None:
        self.process.kill()
        self.process.wait()
        self.output.close()

    def waits(self, begin: float = 0, end: float = float("inf")) -> list[float]:
        """The latencies of the records that were due in this time, as far as they are known."""
        assert self.process.poll() is None, "a client has failed"
        rows = (line.split() for line in Path(self.output.name).read_text().split("\n")[:-1])
        return [float(wait) for due, wait in rows if begin <= float(due) < end]


def latency(clients: list[Client], begin: float, end: float, rate: int) -> Latency:
    """Waits for all records of that time, so that the slowest ones count. Each rack's schedule can round one away."""
    count = int((end - begin) * rate) - len(RACKS)
    until(lambda: all(len(one.waits(begin, end)) >= count for one in clients), "the clients have all records")
    percentiles = statistics.quantiles((wait for one in clients for wait in one.waits(begin, end)), n=100)
    return Latency(percentiles[49], percentiles[98])


def measure_round(neighbour: Client, racks: dict[int, str]) -> Round:
    sockets = RackTraffic(racks)
    begin = time.monotonic()
    time.sleep(ROUND_SECONDS)
    crossed = sockets.so_far()
    # `latency` would not wait for the last three records, which can be a round's whole p99.
    until(lambda: neighbour.waits(begin + ROUND_SECONDS), "the neighbour has a later record")
    return Round(latency([neighbour], begin, begin + ROUND_SECONDS, NEIGHBOUR_RECORDS_PER_SECOND), crossed.payload)


class RunningLoad(NamedTuple):
    topic: str
    producers: list[Client]
    consumers: list[Client]
    # The rack of each client and node, by process id.
    racks: dict[int, str]


class Site:
    """The cluster, and a team with one application."""

    def __init__(self, cluster: Cluster, bucket: Bucket, java: list[str]) -> None:
        self.cluster = cluster
        self.bucket = bucket
        self.producers = {"java": java, "librdkafka": [*LIBRDKAFKA, "produce"]}
        self.team = Team(self, "shop")
        self.key = self.team.application("job").config
        until(lambda: answered(self.team.account.get("environments"))["items"][0]["hasObjectStore"])
        self.topics: dict[int, str] = {}
        self.neighbour = self.topic("network", 3)
        # The first such topic makes the cluster take the store's lease, which takes a while.
        self.topic(FEW.via, FEW.partition_count)

    def account(self) -> Account:
        return Account(self.cluster.node("portal", 1)["portal"], "ann@example.com")

    def topic(self, via: str, partition_count: int) -> str:
        """Loads with the same partitions share a topic, which is switched for them."""
        if partition_count not in self.topics:
            self.topics[partition_count] = self.team.topic(f"load-{partition_count}", partitions=partition_count)
        topic = self.topics[partition_count]
        self.cluster.until_in_sync(topic)
        self.switch(topic, via)
        return topic

    def switch(self, topic: str, via: str) -> None:
        answered(self.team.account.call("PATCH", f"topics/{topic}", {"settings": {"myelin.replication.via": via}}))

    def producer(self, load: Load, topic: str, rack: str, more_settings: dict[str, Any]) -> Client:
        settings = self.key | more_settings
        if load.client == "java":
            login = f'username="{settings["sasl.username"]}" password="{settings["sasl.password"]}"'
            settings["sasl.jaas.config"] = f"org.apache.kafka.common.security.scram.ScramLoginModule required {login};"
        if load.via == "store":
            settings |= until(lambda: self.team.get(f"topics/{topic}").get("live", {}).get("producerSettings"))[load.client]
        if load.names_zone:
            settings["client.id"] = f"job,zone={rack}"
        if not load.is_idempotent:
            settings["enable.idempotence"] = "false"
        return Client(self.producers[load.client], settings, topic, RECORDS_PER_SECOND, RECORD_BYTES)

    def consumer(self, topic: str, rack: str) -> Client:
        settings = {"group.id": f"{self.team.name}.readers", "enable.auto.commit": "false", "client.rack": rack}
        return Client([*LIBRDKAFKA, "consume"], self.key | settings, topic)

    def counts(self, topic: str) -> dict[str, float]:
        brokers = [self.cluster.metrics(node) for node in self.cluster.nodes("broker")]
        counts = {verb: float(self.bucket.counts[verb]) for verb in ("PUT", "LIST", "GET")}
        for name in ("bytes", "batches"):
            counts[name] = sum(one.get(f'myelin_produced_{name}_total{{topic="{topic}"}}', 0) for one in brokers)
        for name in ("objects", "referenced_bytes", "fallback_bytes"):
            counts[name] = sum(total(one, f"myelin_relay_{name}_total") for one in brokers)
        return counts | {"seconds": time.monotonic()}

    def traffic(self, topic: str, racks: dict[int, str], seconds: float) -> Traffic:
        sockets = RackTraffic(racks)
        before = self.counts(topic)
        time.sleep(seconds)
        crossed = sockets.so_far()
        grown = {name: count - before[name] for name, count in self.counts(topic).items()}
        return Traffic(
            batch_bytes=grown["bytes"] / grown["batches"], crossing=crossed.payload / grown["bytes"],
            crossing_with_headers=crossed.with_headers / grown["bytes"], fallback=grown["fallback_bytes"] / grown["bytes"],
            objects=grown["objects"] / grown["seconds"], writes=(grown["PUT"] + grown["LIST"]) / grown["seconds"],
            reads=grown["GET"] / grown["seconds"])

    @contextmanager
    def running(self, load: Load, producer_settings: dict[str, Any]) -> Iterator[RunningLoad]:
        topic = self.topic(load.via, load.partition_count)
        referenced = self.counts(topic)["referenced_bytes"]
        with ExitStack() as stack:
            consumers = [stack.enter_context(closing(self.consumer(topic, rack))) for rack in RACKS]
            producers = [stack.enter_context(closing(self.producer(load, topic, rack, producer_settings))) for rack in RACKS]
            until(lambda: all(one.waits() for one in producers + consumers), "all clients work")
            until(lambda: load.via == "network" or self.counts(topic)["referenced_bytes"] > referenced, "the store is in use")
            # A partition's first write creates its files. The producers take the partitions in the same order.
            until(lambda: self.counts(topic)["batches"] >= len(RACKS) * load.partition_count, "all partitions have records")
            time.sleep(WARM_UP_SECONDS)
            racks = {one.process.pid: rack for one, rack in zip(producers + consumers, RACKS * 2, strict=True)}
            racks |= {node["pid"]: node["rack"] or RACKS[(node["id"] - 1) % len(RACKS)] for node in self.cluster.nodes()}
            yield RunningLoad(topic, producers, consumers, racks)

    def measure(self, load: Load, seconds: float) -> Result:
        with self.running(load, {}) as running:
            begin = time.monotonic()
            traffic = self.traffic(running.topic, running.racks, seconds)
            end = begin + seconds
            return Result(traffic, latency(running.producers, begin, end, RECORDS_PER_SECOND),
                          latency(running.consumers, begin, end, RECORDS_PER_SECOND * len(RACKS)))

    def neighbour_producer(self) -> Client:
        return Client(self.producers["librdkafka"], self.key | {"linger.ms": 0}, self.neighbour,
                      NEIGHBOUR_RECORDS_PER_SECOND, NEIGHBOUR_RECORD_BYTES)

    def compare_neighbour(self, pair_count: int) -> Comparison:
        """All clients keep running, so the rounds differ only in the setting of the load's topic."""
        rounds: dict[str, list[Round]] = {"network": [], "store": []}
        refresh = {"metadata.max.age.ms": REFRESH_MILLISECONDS}
        with closing(self.neighbour_producer()) as neighbour, self.running(FEW, refresh) as running:
            until(neighbour.waits, "the neighbour has connected")
            for via, turns in groupby(alternating("network", "store", pair_count)):
                self.switch(running.topic, via)
                time.sleep(SWITCH_SECONDS)
                rounds[via] += [measure_round(neighbour, running.racks) for _ in turns]
            assert all(one.waits() for one in running.producers + running.consumers)
        return Comparison(**rounds)


@contextmanager
def started(binaries: Path) -> Iterator[Site]:
    with tempfile.TemporaryDirectory() as folder, closing(S3Server(aside=True)) as server, closing(Bucket(server)) as bucket:
        java = compiled(CLIENTS / "PacedProducer.java", Path(folder))
        bucket.inspect = delay_request
        # The product's default, in place of the tests' short lease.
        environment = bucket.environment | {"MYELIN_STORE_LEASE_MS": "12000"}
        cluster = Cluster(racks=RACKS, portals=1, settings=bucket.settings, environment=environment, binaries=binaries)
        with closing(cluster):
            yield Site(cluster.start(), bucket, java)


def show(load: Load, result: Result) -> None:
    traffic = result.traffic
    print(f"{load} partitions, batches of {traffic.batch_bytes / 1024:.0f} KiB\n"
          f"    between racks, for each byte: {traffic.crossing:.3f}, {traffic.crossing_with_headers:.3f} with TCP and IP "
          f"headers, {traffic.fallback:.3f} by fallback\n"
          f"    each second: {traffic.objects:.1f} objects, {traffic.writes:.1f} PUTs and LISTs, {traffic.reads:.1f} GETs\n"
          f"    p50 / p99: acknowledged {result.acknowledged}, consumed {result.consumed}", flush=True)


def design(traffic: Traffic) -> Design:
    """References travel in small packets, so their headers count."""
    if not traffic.objects:
        return Design(traffic.crossing)
    return Design(
        traffic.crossing_with_headers, objects_per_second=traffic.objects,
        writes_per_object=traffic.writes / traffic.objects, reads_per_object=traffic.reads / traffic.objects)


def share_of_kafka(one: Design, rate: float) -> float:
    return sum(bill(one, rate).values()) / sum(bill(KAFKA, rate).values())


def show_bills(results: dict[Load, Result]) -> None:
    designs = {str(load): design(results[load].traffic) for load in (NETWORK, STORE, MANY) if load in results}
    for rate in (1, 10, 100):
        print(f"modelled dollars a month at {rate} MiB/s")
        for name, one in ({"Kafka": KAFKA} | designs).items():
            parts = bill(one, rate)
            items = ", ".join(f"{part} {dollars:,.0f}" for part, dollars in parts.items())
            print(f"    {name}: {sum(parts.values()):,.0f}, {share_of_kafka(one, rate):.1%} of Kafka's ({items})")


def show_neighbour(comparison: Comparison) -> None:
    print(f"neighbour, medians of {len(comparison.store)} pairs of rounds")
    for via, rounds in comparison._asdict().items():
        p50 = statistics.median(one.neighbour.p50 for one in rounds)
        p99 = statistics.median(one.neighbour.p99 for one in rounds)
        print(f"    p50 / p99 beside the {via}: {Latency(p50, p99)}")
    for name, figure, _ in ROUND_TARGETS:
        print(f"    store ÷ network, {name}: {comparison.ratio(figure)}", flush=True)


def missed_round_targets(comparison: Comparison) -> Iterator[str]:
    for name, figure, ratio_max in ROUND_TARGETS:
        if comparison.ratio(figure).median > ratio_max:
            yield f"neighbour: store ÷ network is above {ratio_max} for the {name}"


def missed_targets(results: dict[Load, Result]) -> Iterator[str]:
    for load, result in results.items():
        if load.names_zone and result.traffic.crossing > CROSSING_MAX:
            yield f"{load}: more than {CROSSING_MAX} bytes cross racks for each byte"
        if result.acknowledged.p99 > P99_SECONDS_MAX:
            yield f"{load}: the p99 of an acknowledgement is above {P99_SECONDS_MAX} s"
    requests = {load: result.traffic.writes + result.traffic.reads for load, result in results.items()}
    if FEW in results and MANY in results and requests[MANY] > REQUEST_GROWTH_MAX * requests[FEW]:
        yield "the requests grow with the partitions"
    if MANY in results and share_of_kafka(design(results[MANY].traffic), 100) > SHARE_OF_KAFKA_MAX:
        yield f"the bill at 100 MiB/s is above {SHARE_OF_KAFKA_MAX:.0%} of Kafka's"


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--node", type=Path, default=BINARIES, help="the folder of the executables")
    parser.add_argument("--seconds", type=float, default=36, help="how long each load runs")
    parser.add_argument("--pairs", type=int, default=16, help="the number of pairs of rounds in the part 'neighbour'")
    parser.add_argument("--only", action="append", help="runs the parts whose name contains this text; can be repeated")
    options = parser.parse_args()
    if not os.environ.get("KAFKA_HOME"):
        parser.error("KAFKA_HOME must name an installation of Apache Kafka")
    if options.pairs < 2:
        parser.error("--pairs must be at least 2")
    names = ["neighbour", *map(str, LOADS)]
    if not (chosen := [name for name in names if any(text in name for text in options.only or [""])]):
        parser.error(f"the parts are: {'; '.join(names)}")
    results = {}
    missed: list[str] = []
    with started(options.node) as site:
        if "neighbour" in chosen:
            comparison = site.compare_neighbour(options.pairs)
            show_neighbour(comparison)
            missed += missed_round_targets(comparison)
        for load in LOADS:
            if str(load) in chosen:
                results[load] = site.measure(load, options.seconds)
                show(load, results[load])
    if results:
        show_bills(results)
    missed += missed_targets(results)
    for text in missed:
        print(f"MISSED: {text}")
    return 1 if missed else 0


if __name__ == "__main__":
    sys.exit(main())
