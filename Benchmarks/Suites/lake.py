# SPDX-License-Identifier: Apache-2.0
"""What a lake worker costs, and how far its table lags.

    Benchmarks/run lake [--node DIR] [--records N] [--seconds N] [--rows N] [--commits N] [--sparse N] [--tables N] [PART...]

    backfill   processor time and peak memory of the worker and its DuckDB, for Avro records of 1 KiB
    widen      the time to widen a column of --rows rows of plain JSON, while SQL and pyiceberg have to give right sums
    lag        the time from a record's acknowledgement to its commit, at a setting of 5 s
    year       a question about today on a table of one day, and on one of 365 days
    commits    snapshots, manifests, files and orphans after many commits; with --sparse, one in N has a row
    current    how far the current state of --keys keys trails 1,000 changes a second, with the worker on one core
    quiet      the processor time that tables without new records add to worker and node, with metrics scraped

Needs the Python of .build/python. The lake is a folder. The status is 1 if a figure misses its target.
"""

import argparse
import random
import statistics
import sys
import time
from collections.abc import Sequence
from contextlib import closing
from decimal import Decimal
from pathlib import Path

import pyarrow.compute
from confluent_kafka import Producer

from Driver.lake_bench import HOUR, SALE, Bench
from harness import node as nodes
from harness.children import peak_of_children
from harness.lake.workers import Table, Worker, samples
from harness.portal.api import Portal
from harness.portal.tenant_clients import answered
from harness.waiting import until

MIB = 1 << 20
# In seconds, for the parts `commits` and `quiet`.
DELETE_DELAY = 10
SCRAPE_INTERVAL = 30


def processor_seconds(node: nodes.Node) -> tuple[float, float]:
    """Of the process itself, and of the children that it has waited for."""
    ticks = [int(field) / 100 for field in Path(f"/proc/{node.process.pid}/stat").read_text().rpartition(")")[2].split()[11:15]]
    return ticks[0] + ticks[1], ticks[2] + ticks[3]


def settle(table: Table, records: int) -> None:
    """Waits for the records, and for the merges that follow them."""
    before, files = None, table.until(HOUR * 10, records=records, errorRecords=0)["files"]
    while files != before:
        time.sleep(3)
        before, files = files, table.describe()["files"]


def backfill(bench: Bench, options: argparse.Namespace) -> bool:
    topic, encode = bench.topic("backfill", SALE)
    # No text repeats, so Parquet's dictionaries save nothing.
    byte_count = bench.fill(topic, (
        encode({field["name"]: random.randrange(1 << 14, 1 << 20) if field["type"] == "long" else random.randbytes(41).hex()[:81]
                for field in SALE}) for _ in range(options.records)))
    before, began = processor_seconds(bench.worker), time.monotonic()
    with peak_of_children(bench.worker.process.pid) as peaks:
        table = Table(bench.team.account, topic, 60)
        table.until(HOUR, records=options.records)
        seconds = time.monotonic() - began
        settle(table, options.records)
        until(lambda: not bench.worker.is_writing())
    own, duckdb = (after - first for after, first in zip(processor_seconds(bench.worker), before, strict=True))
    rate, memory = byte_count / MIB / (own + duckdb), (bench.worker.resident_kibibytes(at_peak=True) >> 10, max(peaks) >> 10)
    print(f"backfill of {options.records:,} records of {byte_count // options.records} bytes in {seconds:.1f} s: {rate:.1f} MiB/s a core "
          f"(worker {own:.1f} s, DuckDB {duckdb:.1f} s, with merges); peak memory {sum(memory)} MiB "
          f"(worker {memory[0]}, DuckDB {memory[1]}); {table.describe()['files']} files")
    return rate >= 25 and sum(memory) <= 512


def sale(number: int, amount: object) -> bytes:
    """A record whose amount the caller chooses, as `widen` needs. The published figures of the suite `sql` are for it."""
    return (f'{{"id":{number},"total":{amount},"customer":"customer-{number * 7919 % 1_000_003}","paid":{"true" if number % 3 else "false"},'
            f'"at":"2027-01-05T{number // 3_600 % 24:02}:{number // 60 % 60:02}:{number % 60:02}Z",'
            f'"store":{{"town":"town-{number % 97}","zip":"{number % 90_000:05}"}},"tags":["a","t{number % 11}"]}}').encode()


def spent(bench: Bench, before: tuple[float, float]) -> str:
    own, duckdb = (after - first for after, first in zip(processor_seconds(bench.worker), before, strict=True))
    return f"{own + duckdb:.1f} CPU seconds (worker {own:.1f}, DuckDB {duckdb:.1f})"


def filled_table(bench: Bench, topic: str, count: int) -> Table:
    bench.fill(topic, (sale(number, number % 100) for number in range(count)))
    before, began = processor_seconds(bench.worker), time.monotonic()
    table = Table(bench.team.account, topic, infer=True)
    table.until(HOUR, records=count, errorRecords=0)
    print(f"filled {count:,} rows of plain JSON in {time.monotonic() - began:.1f} s with {spent(bench, before)}", flush=True)
    settle(table, count)
    until(lambda: not bench.worker.is_writing(), seconds=HOUR)
    print(f"with the merges into {table.describe()['files']} files: {spent(bench, before)}", flush=True)
    return table


def widen(bench: Bench, options: argparse.Namespace) -> bool:
    """Each reader has to get the count and the sum from before the fraction, until it gets those from after it."""
    def by_sql() -> tuple[int, Decimal]:
        answer = answered(bench.team.account.post("sql", {"query": f"SELECT count(total), sum(total)::VARCHAR FROM {table.name}"}))
        return answer["rows"][0][0], Decimal(answer["rows"][0][1])

    def by_pyiceberg() -> tuple[int, Decimal]:
        totals = table.load().scan(selected_fields=("total",)).to_arrow()["total"]
        return len(totals) - totals.null_count, Decimal(pyarrow.compute.sum(totals).as_py())

    count, topic = options.rows, bench.team.topic("widen", partitions=4)
    table = filled_table(bench, topic, count)
    old = (count, Decimal(sum(number % 100 for number in range(count))))
    new = (count + 1, old[1] + Decimal("0.5"))
    before, began = processor_seconds(bench.worker), time.monotonic()
    bench.fill(topic, iter([sale(count, 0.5)]))
    waiting, answer_count = [by_sql, by_pyiceberg], 0
    while waiting:
        assert time.monotonic() - began < HOUR, table.describe()
        answers = {read: read() for read in waiting}
        assert all(found in (old, new) for found in answers.values()), answers
        waiting = [read for read, found in answers.items() if found == old]
        answer_count += len(waiting)
        time.sleep(min(2, count / 2_000_000))
    print(f"widened a column in {time.monotonic() - began:.1f} s with {spent(bench, before)}, and gave {answer_count} right answers "
          f"meanwhile; worker's peak memory {bench.worker.resident_kibibytes(at_peak=True) >> 10} MiB")
    return table.describe()["errorRecords"] == 0


def lag(bench: Bench, options: argparse.Namespace) -> bool:
    topic, encode = bench.topic("lag", SALE)
    value = encode({field["name"]: 1 if field["type"] == "long" else "x" * 83 for field in SALE})
    table, lags, count = Table(bench.team.account, topic, 5), [], 0
    sent: list[tuple[int, float]] = []
    table.until(state="current")
    end = time.monotonic() + options.seconds
    while sent or time.monotonic() < end:
        if time.monotonic() < end:
            count += bench.fill(topic, iter([value] * 200)) // len(value)
            sent.append((count, time.monotonic()))
        time.sleep(0.2)
        records = table.describe()["records"]
        while sent and sent[0][0] <= records:
            lags.append(time.monotonic() - sent.pop(0)[1])
    print(f"lag at a setting of 5 s and {count / options.seconds:,.0f} records a second: "
          f"median {statistics.median(lags):.1f} s, at most {max(lags):.1f} s")
    return max(lags) <= 15


def year(bench: Bench, options: argparse.Namespace) -> bool:
    now, day_rows = int(time.time() * 1000), max(1, options.records // 365)
    times: dict[Table, list[float]] = {}
    for days in (1, 365):
        topic, encode = bench.topic(f"days-{days}", SALE[:1], partitions=1)
        values = [encode({"amount_0": number}) for number in range(day_rows)]
        for age in reversed(range(days)):
            for value in values:
                bench.producer.produce(topic, value, timestamp=now - age * 24 * HOUR * 1000)
            assert bench.producer.flush(HOUR) == 0
        settle(table := Table(bench.team.account, topic, 60), days * day_rows)
        times[table] = []
    processor, billed = dict.fromkeys(times, 0.0), {}
    for table in list(times) * 15:
        query = f"SELECT sum(amount_0) FROM {table.name} WHERE _timestamp >= current_date"
        before, began = sum(processor_seconds(bench.node)), time.perf_counter()
        answer = answered(bench.team.account.post("sql", {"query": query}))
        times[table].append(time.perf_counter() - began)
        processor[table] += sum(processor_seconds(bench.node)) - before
        billed[table] = answer["tables"][0]["scannedBytes"]
        assert answer["rows"] == [[sum(range(day_rows))]], "the answer is wrong, or midnight has passed"
    young, old = ((statistics.median(found) * 1000, processor[table] / len(found) * 1000, billed[table]) for table, found in times.items())
    print(f"a sum over today's {day_rows:,} rows after a day / a year: {young[0]:.0f} / {old[0]:.0f} ms, "
          f"{young[1]:.0f} / {old[1]:.0f} ms of CPU time, {young[2]:,} / {old[2]:,} bytes billed")
    return all(later <= 2 * first for first, later in zip(young, old, strict=True))


def commits(bench: Bench, options: argparse.Namespace) -> bool:
    """The worker does not wait for the lag. An aborted record makes a commit that needs no DuckDB."""
    def total() -> int:
        return int(samples(bench.worker).get("myelin_lake_commits_total", 0))
    topic, encode = bench.topic("commits", SALE[:1], partitions=1)
    table, count, turn, row_at = Table(bench.team.account, topic), 0, 0, 0
    producer = Producer({"bootstrap.servers": bench.node.bootstrap, "transactional.id": "commits", "linger.ms": 0})
    producer.init_transactions(HOUR)
    done = until(total)
    marks: list[tuple[int, float, float]] = []
    while done < options.commits:
        # The last commits all have rows, because that keeps the most manifests alive.
        has_row = options.sparse == 1 or done >= row_at or options.commits - done <= 100
        producer.begin_transaction()
        producer.produce(topic, encode({"amount_0": count}))
        producer.flush(HOUR)
        producer.commit_transaction(HOUR) if has_row else producer.abort_transaction(HOUR)
        count, turn, row_at = count + has_row, turn + 1, row_at + has_row * options.sparse
        time.sleep(0.01)
        if turn % 20 == 0:
            done = total()
            marks.append((done, *processor_seconds(bench.worker)))
    for middle in (100, done - 50):
        first, last = (min(marks, key=lambda mark: abs(mark[0] - middle - side)) for side in (-50, 50))
        own, duckdb = ((last[index] - first[index]) * 1000 / max(1, last[0] - first[0]) for index in (1, 2))
        print(f"CPU time of a commit around the {middle:,}th: worker {own:.0f} ms, DuckDB {duckdb:.0f} ms")
    settle(table, count)
    time.sleep(3 * DELETE_DELAY)
    loaded, orphans = table.load(), table.orphans()
    manifests, (own, duckdb) = len(list(table.folder().glob("metadata/*-m*.avro"))), processor_seconds(bench.worker)
    print(f"after {total():,} commits of {count:,} rows: {len(loaded.snapshots())} snapshots, {manifests} manifests, "
          f"{table.describe()['files']} data files, {len(orphans)} orphans; worker {own:.0f} s and "
          f"{bench.worker.resident_kibibytes(at_peak=True) >> 10} MiB, DuckDB {duckdb:.0f} s")
    assert sorted(loaded.scan().to_arrow()["amount_0"].to_pylist()) == list(range(count))
    return len(loaded.snapshots()) <= 300 and manifests <= 450 and not orphans


def current(bench: Bench, options: argparse.Namespace) -> bool:
    """A change's amount is the second in which it was made, so the rows themselves show how old the state is."""
    def ask(columns: str) -> list[int]:
        answer = answered(bench.team.account.post("sql", {"query": f"SELECT {columns} FROM {table.name}_current"}))
        return [int(cell) for cell in answer["rows"][0]]

    topic, encode = bench.topic("customers", [{"name": "amount", "type": "long"}, {"name": "text", "type": "string"}])
    pid = bench.worker.process.pid
    bench.pin_worker()

    def write(keys: Sequence[int], amount: int) -> None:
        prefix = encode({"amount": amount, "text": "x" * 32})[:-32]
        texts = random.randbytes(16 * len(keys)).hex().encode()
        for place, key in enumerate(keys):
            bench.producer.produce(topic, prefix + texts[32 * place:32 * place + 32], b"%d" % key)
        assert bench.producer.flush(HOUR) == 0

    for first in range(0, options.keys, 50_000):
        write(range(first, min(first + 50_000, options.keys)), 0)
    with peak_of_children(pid) as peaks:
        began = time.monotonic()
        table = Table(bench.team.account, topic, 60, current=True)
        until(table.current_until, seconds=HOUR)
        print(f"history and current state of {options.keys:,} keys in {time.monotonic() - began:.0f} s", flush=True)
        before = sum(processor_seconds(bench.worker))
        amounts: dict[int, int] = {}
        sent = seen = 0
        lag_max = 0.0
        version = table.current_until()
        began = time.monotonic()
        while seen < options.change_seconds and lag_max < HOUR:
            while sent < min(time.monotonic() - began, options.change_seconds):
                sent += 1
                write(keys := random.choices(range(options.keys), k=1_000), sent)
                amounts |= dict.fromkeys(keys, sent)
            time.sleep(1)
            lag_max = max(lag_max, time.monotonic() - began - seen)
            if version != (version := table.current_until()):
                (seen,) = ask("max(amount)")
        share = (sum(processor_seconds(bench.worker)) - before) / (time.monotonic() - began)
    until(lambda: ask("count(*), sum(amount)") == [options.keys, sum(amounts.values())], "the state has every change", seconds=300)
    memory = (bench.worker.resident_kibibytes(at_peak=True) + max(peaks)) >> 10
    shown = table.describe()["currentTable"]
    print(f"with 1,000 changes a second for {sent} s it trails by at most {lag_max:.0f} s, at {share:.0%} of one core; "
          f"peak memory {memory} MiB with DuckDB; {shown['files']} files of {shown['sizeBytes'] // MIB} MiB together")
    return lag_max <= 300 and memory <= 1024


def quiet(bench: Bench, options: argparse.Namespace) -> bool:
    """The default of --window covers the worker's inspection of quiet tables, which comes every five minutes."""
    def idle() -> list[float]:
        processes = (bench.worker, bench.node)
        before, began = [sum(processor_seconds(one)) for one in processes], time.monotonic()
        while (seconds := time.monotonic() - began) < options.window:
            for one in processes:
                samples(one)
            time.sleep(min(SCRAPE_INTERVAL, options.window - seconds))
        return [(sum(processor_seconds(one)) - first) / seconds * 100 for one, first in zip(processes, before, strict=True)]
    topics = [bench.team.topic(f"quiet-{number}") for number in range(options.tables)]
    # The work that follows new topics would raise the baseline.
    time.sleep(options.window / 5)
    without = idle()
    tables = [Table(bench.team.account, topic, 60) for topic in topics]
    for table in tables:
        table.until(HOUR, state="current")
    # A table counts as quiet after one lag without a record. Its sweeps are over by then.
    time.sleep(70)
    worker, node = idle()
    assert all(table.describe()["state"] == "current" for table in tables)
    cost = worker + node - sum(without)
    print(f"{options.tables:,} quiet tables take {cost:.2f} % of a core: worker {worker:.2f} % and "
          f"{bench.worker.resident_kibibytes() >> 10} MiB, node {node:.2f} %; without tables {without[0]:.2f} % and {without[1]:.2f} %")
    return cost <= 2


def main() -> int:
    parts = {"backfill": backfill, "lag": lag, "year": year, "commits": commits,
             "widen": widen, "current": current, "quiet": quiet}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--node", type=Path, default=nodes.BINARIES, help="the folder of the executables")
    for name, default in {"records": 500_000, "seconds": 30, "rows": 10_000_000, "commits": 300, "sparse": 1, "tables": 1_000}.items():
        parser.add_argument(f"--{name}", type=int, default=default)
    parser.add_argument("--window", type=int, default=300, help="the seconds of each measurement of quiet")
    parser.add_argument("--keys", type=int, default=10_000_000)
    parser.add_argument("--change-seconds", type=int, default=360, help="for how long the part current changes keys")
    parser.add_argument("parts", nargs="*", metavar="PART", help="default: all but widen, current and quiet")
    options = parser.parse_args()
    if unknown := set(options.parts) - set(parts):
        parser.error(f"no such part: {', '.join(unknown)}")
    nodes.BINARIES, is_met = options.node, True
    random.seed(1)
    for name in options.parts or list(parts)[:-3]:
        with closing(Portal(**{"myelin.lake.concurrency": 0})) as portal:
            settings = {"myelin.lake.delete.delay.ms": DELETE_DELAY * 1000} if name in ("commits", "quiet") else {}
            flags = ["--eager"] if name == "commits" else []
            with closing(Worker(portal.node, settings, arguments=flags)) as worker:
                is_met &= parts[name](Bench(portal, worker.start()), options)
                sys.stdout.flush()
    return int(not is_met)


if __name__ == "__main__":
    sys.exit(main())
