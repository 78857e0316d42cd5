# SPDX-License-Identifier: Apache-2.0
"""Counts the instructions of single requests with callgrind, and the journal's writes for a request of six partitions.

    Benchmarks/run instructions [--node DIR] [--profile DIR] [ROW ...]

Times drift by more than most changes gain, but these counts hardly do. For the instructions, the node has one shard,
the disk's threads and no portal, and each record has 1 KiB. A round trip is what kafka-e2e-latency sends for each
record: a produce, a fetch of that record, and an empty fetch. In `round-trip-java` the producer is idempotent and the
consumer has a fetch session, as in that tool. What the node runs during an equally long pause is subtracted.
"""

import argparse
import re
import shutil
import subprocess
import sys
import tempfile
import time
import urllib.request
from collections.abc import Callable, Iterable
from contextlib import ExitStack
from pathlib import Path
from statistics import median

from Driver import counts, programs
from Driver.programs import BenchmarkFailed
from harness.protocol import cluster_wire, wire

ROOT = Path(__file__).resolve().parents[2]
TOPIC = programs.Target.topic
RECORDS = [wire.record(bytes(1024))]
BATCH = wire.batch(RECORDS)
INIT_PRODUCER_ID = 22
# A shard changes how it writes after its first thousands of writes.
WARM_UP_ROUND_TRIPS = 2_500
RUNS, REQUESTS = 3, 300
JOURNAL_ROW, JOURNAL_PARTITIONS, JOURNAL_SHARDS, JOURNAL_RUNS, JOURNAL_REQUESTS = "journal", 6, (2, 8), 10, 20


class QuietNode(programs.Node):
    def command(self) -> list[str]:
        return [*super().command(), "--no-portal"]


# MARK: Instructions

class ProfiledNode(QuietNode):
    # Valgrind makes the node so slow that it would fence itself, or take its disk for unfit.
    settings = ("broker.session.timeout.ms=600000", "myelin.fitness.enable=false")
    start_seconds_max = 600

    def command(self) -> list[str]:
        return ["env", f"LD_PRELOAD={programs.BUILD / 'writable_mask.so'}", "valgrind", "--tool=callgrind",
                "--instr-atstart=no", f"--callgrind-out-file={self.folder}.profile", *super().command()]

    def tell_callgrind(self, *words: str) -> None:
        command = ["vgdb", f"--pid={self.pids[0]}", *words]
        subprocess.run(command, check=True, capture_output=True, timeout=programs.LOAD_SECONDS_MAX)

    def count(self, work: Callable[[], object], kept: Path | None = None) -> tuple[int, float]:
        """Returns the instructions of all threads during `work`, and the seconds that it took."""
        self.tell_callgrind("zero")
        began = time.monotonic()
        work()
        seconds = time.monotonic() - began
        self.tell_callgrind("dump")
        (profile,) = self.folder.parent.glob(f"{self.folder.name}.profile.*")
        (total,) = re.findall(rb"^totals: (\d+)", profile.read_bytes(), re.MULTILINE)
        if kept:
            shutil.copy(profile, kept)
        profile.unlink()
        return int(total), seconds


class Client:
    """A producer and a consumer of partition 0, each with its own connection."""

    def __init__(self, producer: wire.Connection, consumer: wire.Connection) -> None:
        self.producer, self.consumer = producer, consumer
        self.last_offset = -1
        self.session = self.session_epoch = self.sequence = 0
        answer = producer.ask(INIT_PRODUCER_ID, 1, wire.string(None) + wire.int32(60_000))
        _, error, self.producer_id, self.producer_epoch = answer.int32(), answer.int16(), answer.int64(), answer.int16()
        if error:
            raise BenchmarkFailed(f"the request for a producer id failed with error {error}")

    def produce(self, batch: bytes = BATCH) -> None:
        error, self.last_offset = wire.produce(self.producer, TOPIC, batch)
        if error:
            raise BenchmarkFailed(f"a produce request failed with error {error}")

    def fetch(self) -> None:
        expect(cluster_wire.fetch(self.consumer, TOPIC, 0, self.last_offset).content, len(BATCH))

    def empty_fetch(self) -> None:
        expect(cluster_wire.fetch(self.consumer, TOPIC, 0, self.last_offset + 1).content, 0)

    def round_trip(self) -> None:
        self.produce()
        self.fetch()
        self.empty_fetch()

    def java_round_trip(self) -> None:
        self.produce(wire.batch(RECORDS, producer=(self.producer_id, self.producer_epoch, self.sequence)))
        self.sequence += 1
        # The previous empty fetch has told the session this offset.
        expect(self.fetch_in_session(None if self.session else self.last_offset), len(BATCH))
        expect(self.fetch_in_session(self.last_offset + 1), 0)

    def fetch_in_session(self, offset: int | None) -> bytes:
        """Sends Fetch version 11, and returns the records. Without an offset, the request names no partition."""
        topics = [] if offset is None else [wire.string(TOPIC) + wire.array(
            [wire.int32(0) + wire.int32(-1) + wire.int64(offset) + wire.int64(-1) + wire.int32(1 << 20)])]
        answer = self.consumer.ask(
            wire.FETCH, 11, wire.int32(-1) + wire.int32(0) + wire.int32(1) + wire.int32(50 << 20) + wire.int8(0)
            + wire.int32(self.session) + wire.int32(self.session_epoch) + wire.array(topics) + wire.array([])
            + wire.string(""))
        _, error, self.session = answer.int32(), answer.int16(), answer.int32()
        if error or not self.session:
            raise BenchmarkFailed(f"a fetch got no session, and error {error}")
        self.session_epoch += 1
        if not answer.int32():
            return b""
        # The topic's name, the partition and its offsets, no aborted transactions, and the preferred replica.
        answer.take(len(wire.string(TOPIC)) + 4 + 4 + 2 + 3 * 8 + 4 + 4)
        return bytes(answer.take(max(answer.int32(), 0)))


def expect(records: bytes, byte_count: int) -> None:
    if len(records) != byte_count:
        raise BenchmarkFailed(f"a fetch got {len(records)} bytes of records instead of {byte_count}")


LOADS: dict[str, Callable[[Client], None]] = {
    "produce": Client.produce, "fetch": Client.fetch, "empty-fetch": Client.empty_fetch,
    "round-trip": Client.round_trip, "round-trip-java": Client.java_round_trip}


def count_instructions(folder: Path, names: Iterable[str], profiles: Path | None) -> None:
    def repeat(request: Callable[[Client], None], times: int) -> None:
        for _ in range(times):
            request(client)

    def run(name: str) -> tuple[float, float]:
        total, seconds = node.count(lambda: repeat(LOADS[name], REQUESTS), profiles and profiles / f"{name}.out")
        background, _ = node.count(lambda: time.sleep(seconds))
        return (total - background) / REQUESTS, background / REQUESTS

    node = ProfiledNode(folder / "profiled", has_one_shard=True, has_disk_threads=True)
    # Valgrind 3.19 gives up at Swift's debug information. The copy keeps the names of its functions.
    node.executable = folder / "myelin-standalone"
    subprocess.run(["objcopy", "--strip-debug", QuietNode.executable, node.executable], check=True)
    with node, wire.Connection(node.port) as producer, wire.Connection(node.port) as consumer:
        client = Client(producer, consumer)
        repeat(Client.round_trip, WARM_UP_ROUND_TRIPS)
        node.tell_callgrind("instrumentation", "on")
        for name in names:
            # Valgrind translates the code of a request when it first runs, which would lengthen the first run.
            repeat(LOADS[name], REQUESTS // 10)
            runs = sorted(run(name) for _ in range(RUNS))
            own, background = map(median, zip(*runs))
            print(f"{name:18}{own:9,.0f} instructions ({runs[0][0]:,.0f} to {runs[-1][0]:,.0f}), "
                  f"without {background:,.0f} of background work", flush=True)


# MARK: The journal's writes

def produce_to_all(connection: wire.Connection) -> None:
    batches = [wire.int32(index) + wire.byte_string(BATCH) for index in range(JOURNAL_PARTITIONS)]
    topics = wire.array([wire.string(TOPIC) + wire.array(batches)])
    answer = connection.ask(wire.PRODUCE, 3, wire.string(None) + wire.int16(-1) + wire.int32(30_000) + topics)
    answer.take(4 + len(wire.string(TOPIC)) + 4)
    for _ in batches:
        index, error, _ = answer.int32(), answer.int16(), answer.take(16)
        if error:
            raise BenchmarkFailed(f"a write to partition {index} failed with error {error}")


def count_journal_writes(folder: Path, shards: int) -> None:
    def journal_writes() -> float:
        with urllib.request.urlopen(f"http://127.0.0.1:{node.admin_port}/metrics", timeout=programs.START_SECONDS_MAX) as page:
            (writes,) = re.findall(rb"^myelin_journal_writes_total (\S+)", page.read(), re.MULTILINE)
        return float(writes)

    def wake_ups() -> int:
        return sum(map(counts.wake_ups, Path(f"/proc/{node.pids[0]}/task").iterdir()))

    def run() -> counts.Counts:
        writes, woken = journal_writes(), wake_ups()
        for _ in range(JOURNAL_REQUESTS):
            produce_to_all(connection)
        # Reading the metrics wakes every shard, so it comes last.
        woken = wake_ups() - woken
        return {"writes": (journal_writes() - writes) / JOURNAL_REQUESTS, "wake-ups": woken / JOURNAL_REQUESTS}

    node = QuietNode(folder / f"shards-{shards}", partitions=JOURNAL_PARTITIONS)
    node.settings = (f"num.network.threads={shards}",)
    found = []
    with node, ExitStack() as connections:
        # The listener hands consecutive connections to consecutive shards.
        for connection in [connections.enter_context(wire.Connection(node.port)) for _ in range(shards)]:
            found.append(counts.least(run, JOURNAL_RUNS))
    writes, woken = (max(one[figure] for one in found) for figure in ("writes", "wake-ups"))
    print(f"{JOURNAL_ROW}, {shards} shards {writes:9.2f} writes and {woken:.2f} wake-ups for a request of "
          f"{JOURNAL_PARTITIONS} partitions", flush=True)


def main() -> int:
    rows = [*LOADS, JOURNAL_ROW]
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--node", type=Path, default=ROOT / ".build" / "release", help="the folder of the executables")
    parser.add_argument("--profile", type=Path, metavar="DIR",
                        help=f"keep each row's last run of {REQUESTS} requests as DIR/ROW.out, for callgrind_annotate")
    parser.add_argument("rows", nargs="*", metavar="ROW", default=rows, help=", ".join(rows))
    options = parser.parse_args()
    if unknown := set(options.rows) - set(rows):
        parser.error(f"there is no row named {unknown.pop()}")
    loads = [name for name in LOADS if name in options.rows]
    if loads and not shutil.which("valgrind"):
        parser.error("counting instructions needs valgrind")
    if options.profile:
        options.profile.mkdir(parents=True, exist_ok=True)
    QuietNode.executable = options.node.resolve() / "myelin-standalone"
    programs.compile_all(["load", "writable_mask.so"])
    with tempfile.TemporaryDirectory() as folder:
        if loads:
            count_instructions(Path(folder), loads, options.profile)
        for shards in JOURNAL_SHARDS if JOURNAL_ROW in options.rows else ():
            count_journal_writes(Path(folder), shards)
    return 0


if __name__ == "__main__":
    sys.exit(main())
