# SPDX-License-Identifier: Apache-2.0
"""Three brokers with many partitions of three replicas: their CPU time when idle, and a failover on a busy machine.

    Benchmarks/run storm [--node DIR] [--partitions N] [--busy-loops N] [--runs N] [--seconds N]

It starts a large cluster and a small one. Each run kills the broker of each that leads the most partitions, beside the
same busy loops, and then starts it again. Exit status 1 if an idle broker uses more than 3 % of a CPU, another broker is
fenced or demoted, or an acknowledged record is lost.
"""

import argparse
import json
import os
import signal
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing, contextmanager
from functools import partial
from pathlib import Path
from typing import Any

from confluent_kafka import KafkaError, Message
from confluent_kafka.admin import AdminClient, NewTopic
from harness import cluster_records
from harness.cluster import Cluster, cpu_seconds
from harness.producer import Producer
from harness.waiting import PATIENCE, PATIENCE_MS, until

ROOT = Path(__file__).resolve().parents[2]
BUDGET_PERCENT = 3
# The small cluster has only this topic, and only this topic is written.
TOPIC, WRITTEN_COUNT = "orders", 30
IDLE_TOPIC_SIZE = 100
RECOVERY_SECONDS_MAX = 900


def start(stack: ExitStack, binaries: Path, idle_count: int) -> Cluster:
    cluster = stack.enter_context(closing(Cluster(binaries=binaries, settings={"min.insync.replicas": 2})))
    cluster.start().create(TOPIC, WRITTEN_COUNT)
    admin = AdminClient(cluster.client)
    for number in range(idle_count // IDLE_TOPIC_SIZE):
        for creation in admin.create_topics([NewTopic(f"archive-{number}", IDLE_TOPIC_SIZE, 3)]).values():
            creation.result(PATIENCE)
    await_info(cluster, is_in_sync, "all replicas are in sync")
    return cluster


def info_of(cluster: Cluster, broker: int | None = None) -> dict[str, Any]:
    return json.loads(cluster.myelin("cluster", "info", "--output", "json", broker=broker).stdout)


def await_info(cluster: Cluster, holds: Callable[[dict[str, Any]], bool], what: str, broker: int | None = None) -> None:
    """Waits for the totals of `myelin cluster info`, because Python reads all partitions too slowly beside busy loops."""
    until(lambda: holds(info_of(cluster, broker)), what, seconds=RECOVERY_SECONDS_MAX)


def is_in_sync(info: dict[str, Any]) -> bool:
    return info["underReplicatedPartitionCount"] == 0


def leader_count(info: dict[str, Any], broker: int) -> int:
    return next(one["leaderCount"] for one in info["brokers"] if one["nodeId"] == broker)


def busiest_broker(cluster: Cluster) -> int:
    return max((1, 2, 3), key=partial(leader_count, info_of(cluster)))


def survivor(victim: int) -> int:
    return victim % 3 + 1


def fencing_count(cluster: Cluster) -> float:
    return sum(cluster.sample(node, "myelin_controller_fenced_brokers_total") for node in cluster.nodes("controller"))


def idle_percent(cluster: Cluster, seconds: int) -> float:
    """Of one CPU, for the busiest broker. The first `seconds` let the brokers finish the creation of the topics."""
    pids = [node["pid"] for node in cluster.nodes("broker")]
    time.sleep(seconds)
    before = {pid: cpu_seconds(pid) for pid in pids}
    time.sleep(seconds)
    return max(cpu_seconds(pid) - before[pid] for pid in pids) / seconds * 100


@contextmanager
def busy_loops(count: int) -> Iterator[None]:
    # Linux can share the CPUs between sessions first, and each node has its own. Loops in one session would count as one.
    loops = [subprocess.Popen([sys.executable, "-c", "while True: pass"], start_new_session=True) for _ in range(count)]
    try:
        yield
    finally:
        for loop in loops:
            loop.kill()
            loop.wait()


class Writer:
    """Writes numbered records round the partitions, and remembers where each was acknowledged."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.producer = Producer({
            **cluster.client, "enable.idempotence": True, "retry.backoff.ms": 50, "reconnect.backoff.max.ms": 500,
            "message.timeout.ms": PATIENCE_MS, "log_level": 0})
        self.sent_count = 0
        self.acknowledged: dict[int, tuple[int | None, int | None]] = {}

    def send(self) -> None:
        for partition in range(WRITTEN_COUNT):
            report = partial(self.note, self.sent_count)
            self.producer.produce(TOPIC, str(self.sent_count), partition=partition, on_delivery=report)
            self.sent_count += 1

    def note(self, number: int, error: KafkaError | None, message: Message) -> None:
        if error is None:
            self.acknowledged[number] = (message.partition(), message.offset())

    def write(self) -> None:
        """Returns when every partition has acknowledged a new record."""
        self.send()
        assert self.producer.flush(PATIENCE) == 0, f"writes have not resumed after {PATIENCE} s"


def fail_over(writer: Writer, label: str, victim: int, seconds: int) -> bool:
    """Kills a broker, goes on writing for `seconds` after the failover, and returns whether all has held."""
    cluster = writer.cluster
    pid, fenced_before = cluster.node("broker", victim)["pid"], fencing_count(cluster)
    controller, unfit_before = cluster.active_controller(), cluster.unfit_brokers()
    led_count = leader_count(info_of(cluster), victim)
    writer.write()
    writer.send()
    os.kill(pid, signal.SIGKILL)
    killed = time.monotonic()
    writer.write()
    resumed = time.monotonic() - killed
    await_info(
        cluster, lambda info: leader_count(info, victim) == info["offlinePartitionCount"] == 0,
        "all partitions have live leaders", survivor(victim))
    moved = time.monotonic() - killed
    while time.monotonic() < killed + moved + seconds:
        writer.write()
        time.sleep(0.2)
    fenced = fencing_count(cluster) - fenced_before
    # A broker that has asked for its fence is not counted, but stays in this list for ten minutes.
    unfit = [entry for entry in cluster.unfit_brokers() if entry[0] != victim and entry not in unfit_before]
    stored = cluster_records.stored(cluster, TOPIC)
    lost_count = sum(stored.get(number) != place for number, place in writer.acknowledged.items())
    print(f"{label}: writes resume after {resumed:.1f} s, {led_count:,} leaders have moved after {moved:.1f} s; "
          f"fencings: {fenced:.0f}; unfit survivors: {unfit}; controller {controller}, then {cluster.active_controller()}; "
          f"{lost_count} of {len(writer.acknowledged):,} acknowledged records lost", flush=True)
    return fenced <= 1 and not unfit and not lost_count


def bring_back(cluster: Cluster, label: str, victim: int) -> None:
    started = time.monotonic()
    cluster.begin("broker", victim, wait=False)
    await_info(cluster, is_in_sync, "all replicas are in sync", survivor(victim))
    print(f"{label}: the broker is in sync {time.monotonic() - started:.1f} s after its start; "
          f"unfit: {cluster.unfit_brokers()}", flush=True)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--node", type=Path, default=ROOT / ".build" / "release", help="folder of executables")
    parser.add_argument("--partitions", type=int, default=30_000, help=f"idle ones, in topics of {IDLE_TOPIC_SIZE}")
    parser.add_argument("--busy-loops", type=int, default=20)
    parser.add_argument("--runs", type=int, default=10)
    parser.add_argument("--seconds", type=int, default=30, help="of the idle measurement, and of writes after a failover")
    options = parser.parse_args()
    labels = [f"{options.partitions + WRITTEN_COUNT:,} partitions", f"{WRITTEN_COUNT} partitions"]
    with ExitStack() as stack:
        clusters = [start(stack, options.node.resolve(), count) for count in (options.partitions, 0)]
        writers = [Writer(cluster) for cluster in clusters]
        percent = idle_percent(clusters[0], options.seconds)
        print(f"{labels[0]}: an idle broker uses {percent:.2f} % of a CPU", flush=True)
        verdicts = [percent <= BUDGET_PERCENT]
        for _ in range(options.runs):
            victims = [busiest_broker(cluster) for cluster in clusters]
            with busy_loops(options.busy_loops), ThreadPoolExecutor() as pool:
                verdicts += pool.map(partial(fail_over, seconds=options.seconds), writers, labels, victims)
            for cluster, label, victim in zip(clusters, labels, victims, strict=True):
                bring_back(cluster, label, victim)
    return 0 if all(verdicts) else 1


sys.exit(main())
