# SPDX-License-Identifier: Apache-2.0
"""What the tier costs and gives: uploading, reading through a slow store, many pieces, and adding a broker.

    Benchmarks/run tier [upload] [latency] [read] [pieces] [elastic] [--node DIR] [--mebibytes N] [--pieces N]

Needs MinIO (infra/ci/install-dependencies test) and confluent-kafka (.build/python has it). `elastic` needs free disk
space of twice --topic-mebibytes. The records are made up, and everything that is written is removed.
"""

import argparse
import itertools
import json
import os
import statistics
import struct
import threading
import time
from collections import defaultdict
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from pathlib import Path
from typing import Any

from confluent_kafka.admin import AdminClient, AlterConfigOpType, ConfigEntry, ConfigResource, NewTopic, ResourceType

from Driver import tier_lists
from harness import cluster as clusters
from harness import node as nodes
from harness.object_store import Bucket, S3Server
from harness.protocol import cluster_wire
from harness.waiting import until

MIB = 1 << 20
TOPIC = "history"
SECONDS = 3600
STORE_DELAY = 0.1
PLAIN = {"retention.ms": "-1", "segment.bytes": str(16 * MIB), "file.delete.delay.ms": "1000"}
TIERED = {**PLAIN, "remote.storage.enable": "true"}
SETTINGS = {"log.retention.check.interval.ms": 500, "remote.log.manager.task.interval.ms": 100}


class Tested:
    """The one broker of a new cluster, with a bucket in MinIO."""

    def __init__(self, cluster: Any) -> None:
        self.cluster, self.admin = cluster, AdminClient({**cluster.client, "log_level": 0})

    def tool(self, *words: str) -> Any:
        return json.loads(self.cluster.myelin(*words, "--output", "json", broker=1, seconds=SECONDS).stdout)

    def create(self, topic: str, settings: dict[str, str]) -> None:
        self.admin.create_topics([NewTopic(topic, 1, replica_assignment=[[1]], config=settings)])[topic].result(60)
        self.cluster.until_in_sync(topic, 1)

    def change(self, topic: str, settings: dict[str, str]) -> None:
        entries = [ConfigEntry(*pair, incremental_operation=AlterConfigOpType.SET) for pair in settings.items()]
        resource = ConfigResource(ResourceType.TOPIC, topic, incremental_configs=entries)
        self.admin.incremental_alter_configs([resource])[resource].result(60)

    def fill(self, topic: str, count: int) -> None:
        self.tool(
            "bench", "produce", "--topic", topic, "--records", str(count), "--record-size", "16KiB",
            "--batch-size", "256KiB", "--acks", "1")

    def flush(self, topic: str) -> None:
        self.cluster.myelin("tier", "flush", topic, "--timeout", "1h", broker=1, seconds=SECONDS)

    def local_byte_count(self, topic: str) -> int:
        folder = Path(self.cluster.node("broker", 1)["data"]) / f"{topic}-0"
        try:
            return sum(file.stat().st_size for file in folder.glob("*.log"))
        except FileNotFoundError:
            return self.local_byte_count(topic)

    def free(self, topic: str, byte_count: int) -> None:
        """Uploads everything, and waits until the broker has about `byte_count` left."""
        self.flush(topic)
        self.change(topic, {"local.retention.bytes": str(byte_count)})
        # Segments are freed whole, and the active one has reserved space.
        bound = byte_count + 32 * MIB if byte_count else 0
        until(lambda: self.local_byte_count(topic) <= bound, "the log is freed")

    def processor_seconds(self) -> float:
        tasks = Path(f"/proc/{self.cluster.node('broker', 1)['pid']}/task").glob("*/schedstat")
        return sum(int(file.read_text().split()[0]) for file in tasks) / 1e9

    def restart(self) -> float:
        """Seconds from the start of the process until it leads again."""
        self.cluster.stop("broker", 1)
        start = time.perf_counter()
        self.cluster.begin("broker", 1)
        self.cluster.until_in_sync(TOPIC, 1)
        return time.perf_counter() - start

    def add_broker(self) -> float:
        """Seconds from the order to copy the partition to a new broker until that one is in sync."""
        self.cluster.tool("add-broker")
        start = time.perf_counter()
        self.cluster.myelin("partition", "move", f"{TOPIC}:0", "--replicas", "1,2", "--yes", "--no-wait", broker=1)
        self.cluster.until_in_sync(TOPIC, 2, SECONDS)
        return time.perf_counter() - start


@contextmanager
def tested(options: argparse.Namespace, through_proxy: bool = False, aside: bool = False) -> Iterator[tuple[Tested, Bucket]]:
    with closing(S3Server(aside)) as server, closing(Bucket(server)) as bucket:
        assert server.is_strict, "figures need MinIO: run infra/ci/install-dependencies test"
        # The proxy takes processor time from the broker, so it is used only to delay and count requests.
        direct = {} if through_proxy else {"myelin.store.endpoint": f"http://127.0.0.1:{server.port}"}
        rates = {f"myelin.move.rate.{end}": options.move_rate * MIB for end in ("min", "max")}
        settings = {**SETTINGS, **bucket.settings, **direct, **rates, "myelin.balance.enable": "false"}
        cluster = clusters.Cluster(
            brokers=1, controllers=1, settings=settings, binaries=options.node, environment=bucket.environment)
        with closing(cluster):
            yield Tested(cluster.start()), bucket


@contextmanager
def other_uploads(bucket: Bucket) -> Iterator[None]:
    """This process gives the store as much work as the tiered topic does, since that work disturbs this machine."""

    def run() -> None:
        os.sched_setscheduler(0, os.SCHED_IDLE, os.sched_param(0))
        piece, start = os.urandom(32 * MIB), time.monotonic()
        for number in itertools.count(1):
            if done.wait(start + 2 * number - time.monotonic()):
                return
            bucket.write(f"other/{start}-{number}", piece)

    done = threading.Event()
    with ThreadPoolExecutor(1) as thread:
        uploading = thread.submit(run)
        try:
            yield
        finally:
            done.set()
        uploading.result()


def upload(options: argparse.Namespace) -> None:
    with tested(options, aside=True) as (broker, _):
        costs = []
        for topic in [f"{TOPIC}{run}" for run in range(options.runs)]:
            broker.create(topic, PLAIN)
            broker.fill(topic, options.mebibytes * 64)
            os.sync()
            before = broker.processor_seconds()
            broker.change(topic, TIERED)
            broker.flush(topic)
            costs.append((broker.processor_seconds() - before) * 1024 / options.mebibytes)
        print(f"uploading, seconds of the broker's processor time a GiB: {summary(costs)}", flush=True)


def latency(options: argparse.Namespace) -> None:
    with tested(options, aside=True) as (broker, bucket):
        broker.create("plain", {})
        broker.create("tiered", {"remote.storage.enable": "true"})

        def p99(topic: str) -> float:
            report = broker.tool(
                "bench", "latency", "--topic", topic, "--rate", "1000", "--record-size", "16KiB",
                "--duration", f"{options.seconds}s")
            broker.flush("tiered")
            return report["acknowledgedNanoseconds"]["p99"] / 1e6

        found = defaultdict(list)
        for _ in range(options.runs):
            found["without the tier"].append(p99("plain"))
            with other_uploads(bucket):
                found["without the tier, while the store is as busy"].append(p99("plain"))
            found["with the tier"].append(p99("tiered"))
        for case, values in found.items():
            print(f"p99 of produce at 16 MiB/s {case}, ms: {summary(values)}", flush=True)


def summary(values: list[float]) -> str:
    return f"{statistics.median(values):.2f} (median; from {min(values):.2f} to {max(values):.2f})"


def next_offset(content: bytes, offset: int) -> int:
    """Reads only headers, so that the client is not what is measured."""
    position = 0
    while position < len(content):
        base, length, delta = struct.unpack_from(">qi11xi", content, position)
        offset, position = base + delta + 1, position + 12 + length
    return offset


def read(options: argparse.Namespace) -> None:
    with tested(options, through_proxy=True) as (broker, bucket):
        broker.create(TOPIC, TIERED)
        count = options.mebibytes * 64
        broker.fill(TOPIC, count)
        broker.free(TOPIC, 0)
        broker.restart()
        bucket.delay, requests = STORE_DELAY, bucket.counts["GET"]
        offset, byte_count, first, start = 0, 0, 0.0, time.perf_counter()
        with cluster_wire.connect(broker.cluster.address(1), 60) as connection:
            while offset < count:
                fetched = cluster_wire.fetch(connection, TOPIC, 0, offset, wait=30_000)
                assert fetched.error == 0 and fetched.content, f"error {fetched.error} and no records at {offset}"
                first = first or time.perf_counter() - start
                offset, byte_count = next_offset(fetched.content, offset), byte_count + len(fetched.content)
        rate = byte_count / MIB / (time.perf_counter() - start)
        requests = (bucket.counts["GET"] - requests) * 1024 * MIB // byte_count
        print(
            f"reading {options.mebibytes:,} MiB of one partition, {STORE_DELAY * 1000:.0f} ms a request: first record "
            f"after {first:.2f} s, {rate:,.0f} MiB/s, {requests:,} GETs a GiB", flush=True)


def pieces(options: argparse.Namespace) -> None:
    for count in (10, options.pieces):
        with tested(options) as (broker, bucket):
            # Uploading so many would take hours, so the broker restores their lists and appends to those.
            for path, content in tier_lists.objects(TOPIC, TIERED, count):
                bucket.write(path, content)
            broker.cluster.myelin("topic", "restore", TOPIC, "--yes", broker=1, seconds=SECONDS)
            broker.fill(TOPIC, 64)
            broker.flush(TOPIC)
            start = statistics.median(broker.restart() for _ in range(options.runs))
            copy = broker.add_broker()
            print(f"{count:,} pieces: a start takes {start:.2f} s, a new replica {copy:.2f} s", flush=True)


def elastic(options: argparse.Namespace) -> None:
    seconds = []
    for settings in (PLAIN, TIERED):
        with tested(options) as (broker, _):
            broker.create(TOPIC, settings)
            broker.fill(TOPIC, options.topic_mebibytes * 64)
            if settings is TIERED:
                broker.free(TOPIC, options.local_mebibytes * MIB)
            seconds.append(broker.add_broker())
    print(
        f"adding a broker to {options.topic_mebibytes:,} MiB at up to {options.move_rate:,} MiB/s: {seconds[0]:.2f} s "
        f"without the tier, {seconds[1]:.2f} s with {options.local_mebibytes} MiB local "
        f"({seconds[1] / seconds[0]:.1%})", flush=True)


PARTS: dict[str, Callable[[argparse.Namespace], None]] = {
    "upload": upload, "latency": latency, "read": read, "pieces": pieces, "elastic": elastic}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("parts", nargs="*", metavar="PART", help=f"{', '.join(PARTS)}; by default all")
    parser.add_argument("--node", type=Path, default=nodes.BINARIES, help="the folder of the executables")
    parser.add_argument("--mebibytes", type=int, default=1024, help="to upload, and to read")
    parser.add_argument("--seconds", type=int, default=10, help="of each run that measures latency")
    parser.add_argument("--runs", type=int, default=3)
    parser.add_argument("--pieces", type=int, default=1_000_000)
    parser.add_argument("--topic-mebibytes", type=int, default=10_240, help="of the topic that gets a new broker")
    parser.add_argument("--local-mebibytes", type=int, default=100, help="of that topic with the tier")
    parser.add_argument("--move-rate", type=int, default=1024, help="MiB/s that a new replica may copy")
    options = parser.parse_args()
    if unknown := [part for part in options.parts if part not in PARTS]:
        parser.error(f"there is no part '{unknown[0]}'")
    clusters.BINARIES = options.node
    for part in options.parts or PARTS:
        PARTS[part](options)


if __name__ == "__main__":
    main()
