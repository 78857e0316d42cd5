# SPDX-License-Identifier: Apache-2.0
"""Figures of a cluster of three brokers and three controllers on this machine, acks=all, durable when acknowledged.

    Benchmarks/run cluster                          everything
    Benchmarks/run cluster replication              RF 3 beside RF 1: wait at 1,000/s, throughput, CPU of all brokers
    Benchmarks/run cluster failover --partitions 1000,10000
    Benchmarks/run cluster balance                  wait at 80 % load, alone and while the cluster evens out its brokers
    Benchmarks/run cluster start                    seconds until a cluster is ready, memory of each broker

RF 1 and RF 3 take turns on the same cluster, so that a machine that becomes slow becomes slow for both. Clients,
brokers and controllers share the processors. All runs go to a JSON file whose path is printed last.
`infra/ci/install-dependencies bench` installs what this needs.
"""

import argparse
import json
import os
import statistics
import subprocess
import sys
import time
import urllib.request
from contextlib import closing
from pathlib import Path

from confluent_kafka.admin import AdminClient, NewTopic

from Driver import machine
from harness.cluster import Cluster
from harness.waiting import until

BENCHMARKS = Path(__file__).resolve().parents[1]
ROOT = BENCHMARKS.parent
PRODUCER = BENCHMARKS / ".build" / "cluster-producer"
PARTITIONS = 6
# On one broker, until balancing moves them.
FULL_PARTITIONS = 12
# Of 10,000 records of 10,000 bytes each second: more than can be moved meanwhile.
FULL_SECONDS = 30
# Each broker leads some of so many, and a failure of one is seen by a third of the records. Nearly every record is the only
# one of its partition in a round, so that each costs three synchronizes: the rate is one that a disk shared by all keeps up with.
FAILOVER_RATE = 300
FAILOVER_SECONDS = 20
# The two settings for each rate of moves. The second is the default rate.
PACES = {"at 2 MiB/s": (2 << 20, 2 << 20), "at 16 MiB/s": (16 << 20, 16 << 20)}
QUIET_RATE = 1_000


def compile_producer():
    PRODUCER.parent.mkdir(exist_ok=True)
    subprocess.run(
        ["gcc", "-O2", "-std=gnu17", "-Wall", "-Wextra", "-Werror", "-o", PRODUCER, BENCHMARKS / "Clients/producer.c", "-lrdkafka"],
        check=True)


def produce(cluster, topic, partitions, size, rate, seconds):
    """A started producer; its JSON is on its standard output when it ends."""
    return subprocess.Popen(
        [PRODUCER, cluster.bootstrap, topic, str(partitions), str(size), str(rate), str(seconds)],
        stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True)


def finish(process):
    output, _ = process.communicate(timeout=300)
    assert output, f"the producer ended with {process.returncode} and no figures"
    return json.loads(output)


def measured(cluster, topic, size, rate, seconds):
    """The producer's figures, with the brokers' processor time for each GiB of values."""
    before = cluster.cpu_seconds("broker")
    figures = finish(produce(cluster, topic, PARTITIONS, size, rate, seconds))
    figures["brokerSeconds"] = cluster.cpu_seconds("broker") - before
    figures["rate"] = figures["bytes"] / figures["seconds"] / (1 << 20)
    figures["cpuPerGiB"] = figures["brokerSeconds"] / (figures["bytes"] / (1 << 30))
    return figures


def replication(options):
    """Names → figures of each repetition."""
    cluster, found = Cluster(), {}
    try:
        cluster.start()
        works = [("wait at 1,000/s", 1024, 1000), ("throughput, 1 KiB", 1024, 0), ("throughput, 100 B", 100, 0)]
        for replicas in (1, 3):
            cluster.create(f"warm-{replicas}", PARTITIONS, replicas)
            measured(cluster, f"warm-{replicas}", 1024, 1000, 3)
        for repetition in range(options.repetitions):
            for name, size, rate in works:
                for replicas in (1, 3):
                    topic = f"bench-{repetition}-{size}-{rate}-{replicas}"
                    minimum = {"min.insync.replicas": str(min(2, replicas))}
                    cluster.create(topic, PARTITIONS, replicas, **minimum)
                    figures = measured(cluster, topic, size, rate, options.seconds)
                    found.setdefault(f"RF {replicas}, {name}", []).append(figures)
                    time.sleep(1)
    finally:
        cluster.close()
    return found


def failover(options):
    """The longest time without an acknowledgement when nobody dies, after kill -9 of a leader, and of the active controller."""
    found = {}
    for partitions in options.partitions:
        for role in ("nobody", "broker", "controller"):
            for repetition in range(options.repetitions):
                figures = one_failover(partitions, role)
                found.setdefault(f"kill -9 of {role}, {partitions} partitions", []).append(figures)
    return found


def one_failover(partitions, role):
    with closing(Cluster(settings={"offsets.topic.num.partitions": 3})) as cluster:
        cluster.start()
        began = time.monotonic()
        cluster.create("failover", partitions, 3, **{"min.insync.replicas": "2"})
        created = time.monotonic() - began
        process = produce(cluster, "failover", partitions, 100, FAILOVER_RATE, FAILOVER_SECONDS)
        time.sleep(FAILOVER_SECONDS / 2)
        if role != "nobody":
            cluster.kill(role, cluster.leader("failover") if role == "broker" else cluster.active_controller())
        return finish(process) | {"createdInSeconds": created}


def balance(options):
    """The wait of records at four fifths of what the cluster holds, alone and while balancing moves partitions off a full
    broker, in turn."""
    cluster = Cluster(settings={"myelin.balance.enable": "false", "myelin.balance.interval.ms": 1000})
    found = {}
    seconds = max(20, options.seconds)
    try:
        cluster.start()
        cluster.create("steady", PARTITIONS, 3, **{"min.insync.replicas": "2"})
        admin = AdminClient({"bootstrap.servers": cluster.bootstrap})
        full = NewTopic("full", FULL_PARTITIONS, replica_assignment=[[1]] * FULL_PARTITIONS)
        for future in admin.create_topics([full]).values():
            future.result(30)
        finish(produce(cluster, "full", FULL_PARTITIONS, 10_000, 10_000, FULL_SECONDS))
        held = held_rate(cluster, "steady", seconds)
        rate = int(0.8 * held)
        for repetition in range(options.repetitions):
            alone = finish(produce(cluster, "steady", PARTITIONS, 1024, rate, seconds))
            found.setdefault(f"balance: 80 % load, {rate}/s, alone", []).append(alone)
            for pace in PACES:
                moving = measured_while_moving(cluster, pace, rate, seconds)
                found.setdefault(f"balance: 80 % load, {rate}/s, moving {pace}", []).append(moving)
        # The fastest goes last, because it leaves little to move.
        for pace in reversed(PACES):
            moving = measured_while_moving(cluster, pace, QUIET_RATE, seconds // 2)
            found.setdefault(f"balance: {QUIET_RATE}/s, moving {pace}", []).append(moving)
    finally:
        cluster.close()
    return found


def held_rate(cluster, topic, seconds):
    """The highest rate found at which the producer keeps up for the whole time: nothing is left to be sent at its end, and
    no more than one record of a hundred waits a tenth of a second."""
    def is_held(rate):
        figures = finish(produce(cluster, topic, PARTITIONS, 1024, int(rate), seconds))
        holds = figures["seconds"] < seconds + 0.25 and figures["p99"] < 100
        print(f"{int(rate)}/s {'is' if holds else 'is not'} held: p99 {figures['p99']:.1f} ms, "
              f"{figures['seconds']:.2f} s for {seconds}", flush=True)
        return holds
    low, high = 0, measured(cluster, topic, 1024, 0, seconds)["records"] / seconds
    rate = high / 2
    while high - low > max(low / 8, 100):
        low, high = (rate, high) if is_held(rate) else (low, rate)
        rate = (low + high) / 2 if low else high / 2
    assert low, "no rate was held"
    return low


def measured_while_moving(cluster, pace, rate, seconds):
    """The producer's figures while balancing is under way from the end of its first fifth, which does not count, to its end."""
    least, most = PACES[pace]
    cluster.myelin("config", "alter", "--broker", "all", "--set", f"myelin.move.rate.min={least}",
                   "--set", f"myelin.move.rate.max={most}")
    process = produce(cluster, "steady", PARTITIONS, 1024, rate, seconds)
    time.sleep(seconds / 5 - 2)
    cluster.myelin("config", "alter", "--broker", "all", "--set", "myelin.balance.enable=true")
    until(lambda: in_motion(cluster), "partitions move")
    before, began = moved(cluster), time.monotonic()
    figures = finish(process)
    after, elapsed = moved(cluster), time.monotonic() - began
    still = in_motion(cluster)
    cluster.myelin("config", "alter", "--broker", "all", "--set", "myelin.balance.enable=false")
    assert still, "the moves have ended before the measurement: fill more"
    until(lambda: not in_motion(cluster) or cancel(cluster), "nothing moves")
    return figures | {"moved": (after["bytes"] - before["bytes"]) / elapsed / (1 << 20),
                      "slowdowns": after["slowdowns"] - before["slowdowns"]}


def in_motion(cluster):
    return json.loads(cluster.myelin("cluster", "balance", "--status", "--output", "json").stdout)["moves"]


def cancel(cluster):
    # A step of the balancer may have been under way, and what has just ended is refused.
    cluster.myelin("partition", "cancel", "--all", "--yes", check=False)


def moved(cluster):
    """What brokers have sent for moves so far, and how often they slowed it down."""
    found = {"bytes": 0, "slowdowns": 0}
    for node in cluster.nodes("broker"):
        with urllib.request.urlopen(f"http://{node['admin']}/metrics", timeout=20) as answer:
            for line in answer.read().decode().splitlines():
                name, _, value = line.rpartition(" ")
                if name == 'myelin_move_copied_bytes_total{direction="sent"}':
                    found["bytes"] += float(value)
                elif name == "myelin_move_slowdowns_total":
                    found["slowdowns"] += float(value)
    return found


def start(options):
    found = {}
    for repetition in range(options.repetitions):
        with closing(Cluster()) as cluster:
            began = time.monotonic()
            cluster.start()
            seconds = time.monotonic() - began
            time.sleep(1)
            memory = max(resident_mebibytes(node["pid"]) for node in cluster.nodes("broker"))
            found.setdefault("start of three brokers and three controllers", []).append(
                {"seconds": seconds, "brokerMiB": memory})
    return found


def resident_mebibytes(pid):
    (line,) = [line for line in Path(f"/proc/{pid}/status").read_text().splitlines() if line.startswith("VmRSS:")]
    return int(line.split()[1]) / 1024


SHOWN = {"p50": "p50 ms", "p99": "p99 ms", "p999": "p99.9 ms", "rate": "MiB/s", "cpuPerGiB": "broker CPU s/GiB", "max": "longest wait ms",
         "gapOfAll": "no ack at all ms", "seconds": "s", "brokerMiB": "MiB a broker",
         "createdInSeconds": "created in s", "moved": "MiB/s moved", "slowdowns": "slowdowns"}
FIGURES = {"wait": ["p50", "p99", "cpuPerGiB"], "throughput": ["rate", "cpuPerGiB"],
           "kill": ["p50", "p99", "max", "gapOfAll", "createdInSeconds"], "start": ["seconds", "brokerMiB"],
           "moving": ["p50", "p99", "p999", "moved", "slowdowns"], "balance": ["p50", "p99", "p999"]}


def table(found):
    lines = []
    for name, runs in found.items():
        kind = next(kind for kind in FIGURES if kind in name)
        values = [f"{statistics.median(run[key] for run in runs):.4g} {SHOWN[key]}" for key in FIGURES[kind]]
        lines.append(f"{name:48}  " + ", ".join(values))
    return "\n".join(lines)


WORKS = {"start": start, "replication": replication, "failover": failover, "balance": balance}


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("works", nargs="*", metavar="WORK", help=", ".join(WORKS))
    parser.add_argument("--repetitions", type=int, default=3)
    parser.add_argument("--seconds", type=int, default=10)
    parser.add_argument(
        "--partitions", type=lambda text: [int(part) for part in text.split(",")], default=[1000, 10_000])
    options = parser.parse_args()
    unknown = [name for name in options.works if name not in WORKS]
    if unknown:
        print(f"no work {unknown[0]}; there are {', '.join(WORKS)}", file=sys.stderr)
        return 2
    compile_producer()
    about = machine.describe(ROOT, os.environ.get("TMPDIR", "/tmp")) | {"repetitions": options.repetitions}
    print(f"{about['processor']}, {about['processorCount']} processors; load {about['loadBefore']}")
    found = {}
    for name in options.works or WORKS:
        part = WORKS[name](options)
        print(table(part), flush=True)
        found |= part
    (BENCHMARKS / "results").mkdir(exist_ok=True)
    path = BENCHMARKS / "results" / f"cluster-{about['date'].replace(':', '')}.json"
    path.write_text(json.dumps({"about": about, "figures": found}, indent=1) + "\n")
    print(f"medians of {options.repetitions}; all runs: {path}")
    return 0


sys.exit(main())
