# SPDX-License-Identifier: Apache-2.0
"""What SQL takes through the portal, beside DuckDB alone on the same Parquet files.

    Benchmarks/run sql [--node DIR] [--rows N] [--turns N] [PART...]

    small       the median time of a sum over 1,000 rows, by HTTP and by psql, each on one connection. By psql, it is also
                measured without a table, after a new record, and with a bound on _timestamp, which has no target
    aggregate   the CPU time of a sum for each town over --rows rows
    export      the CPU time of all rows as CSV through the tool, for flat columns and for all, which are nested too
    psql        the CPU time of the same rows through psql

CPU time is that of the node, its DuckDB and the client. DuckDB alone is a new process with one thread. The two take turns,
and the least cost of each counts. Needs psql. The lake is a folder. The status is 1 if a figure misses its target.
"""

import argparse
import os
import re
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from contextlib import closing
from functools import cached_property
from pathlib import Path

from Driver.lake_bench import Bench
from harness import node as nodes
from harness.children import seconds_with_children
from harness.lake.workers import Table, Worker, sql
from harness.portal.api import Portal
from harness.ports import free_ports
from Suites.lake import filled_table, sale

SHAPES = {"flat": '_offset, _timestamp, id, total, customer, paid, "at"', "nested": "*"}
SMALL_QUERY_COUNT = 200


def parquet(table: Table) -> str:
    return f"read_parquet({[task.file.file_path.removeprefix('file://') for task in table.load().scan().plan_files()]})"


def duckdb(statement: str) -> list[str]:
    return [str(nodes.DUCKDB), "-no-init", "-csv", "-noheader", "-c", f"SET threads=1; SET TimeZone='UTC'; {statement}"]


class Queries:
    def __init__(self, bench: Bench, sql_port: int, options: argparse.Namespace) -> None:
        self.bench, self.options, self.account = bench, options, bench.team.account
        token = self.account.session.headers["authorization"].removeprefix("Bearer ")
        self.environment = nodes.clean_environment({"MYELIN_PORTAL": self.account.address, "MYELIN_TOKEN": token, "PGPASSWORD": token})
        (home,) = self.account.get("environments").json()["items"]
        self.psql = ["psql", "--no-psqlrc", "--set=ON_ERROR_STOP=1", "--host=127.0.0.1", f"--port={sql_port}",
                     f"--username={self.account.email}", "--csv", home["name"]]

    @cached_property
    def large(self) -> Table:
        return filled_table(self.bench, self.bench.team.topic("large", partitions=4), self.options.rows)

    def run(self, command: list[str], line_count: int) -> float:
        """Returns the CPU time of the program."""
        with tempfile.TemporaryFile() as output:
            _, status, usage = os.wait4((process := subprocess.Popen(command, stdout=output, env=self.environment)).pid, 0)
            process.returncode = status
            output.seek(0)
            assert (status, found := sum(1 for _ in output)) == (0, line_count), (command, status, found)
        return usage.ru_utime + usage.ru_stime

    def compare(self, what: str, client: Callable[[], float], peer: Callable[[], float]) -> float:
        """Prints both costs, and returns their ratio."""
        pid, ours, theirs = self.bench.node.process.pid, [], []
        for _ in range(self.options.turns):
            before, own = seconds_with_children(pid), client()
            ours.append((seconds_with_children(pid) - before + own, own))
            theirs.append(peer())
        (cost, own), alone = min(ours), min(theirs)
        print(f"{what}: {cost:.3f} CPU s, of which the client has {own:.3f}; DuckDB alone {alone:.3f}, ratio {cost / alone:.2f}", flush=True)
        return cost / alone

    def median_by_psql(self, what: str, topic: str, query: str, adds_records: bool = False) -> float:
        """Prints the median time of a query that counts the topic's records first, and the CPU time of the node and its DuckDB."""
        pid, times = self.bench.node.process.pid, []
        with subprocess.Popen([*self.psql, "--quiet", "--tuples-only"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True,
                              env=self.environment | {"LC_ALL": "C"}) as psql:
            assert psql.stdin and psql.stdout
            print("\\timing on", file=psql.stdin)
            before = seconds_with_children(pid)
            for number in range(1, SMALL_QUERY_COUNT + 1):
                if adds_records:
                    self.bench.fill(topic, iter([sale(number, 0)]))
                print(query, file=psql.stdin, flush=True)
                assert (row := psql.stdout.readline()) == f"{1_000 + number * adds_records},49500\n", row
                times.append(float(psql.stdout.readline().split()[1]))
            cost = (seconds_with_children(pid) - before) / SMALL_QUERY_COUNT * 1000
        print(f"{what}: {statistics.median(times):.1f} ms by psql, with {cost:.1f} ms of CPU time", flush=True)
        return statistics.median(times)

    def small(self) -> bool:
        topic, bare = self.bench.team.topic("small", partitions=4), self.bench.team.topic("bare", partitions=4)
        table = filled_table(self.bench, topic, 1_000)
        self.bench.fill(bare, (sale(number, number % 100) for number in range(1_000)))
        query, by_http = "SELECT count(*), sum(total) FROM {};", []
        for _ in range(SMALL_QUERY_COUNT):
            began = time.perf_counter()
            assert sql(self.account, query.format(table.name))["rows"] == [[1_000, 49_500]]
            by_http.append((time.perf_counter() - began) * 1000)
        script = ".timer on\n" + f"{query.format(parquet(table))}\n" * SMALL_QUERY_COUNT
        printed = subprocess.check_output([str(nodes.DUCKDB), "-no-init", "-csv"], input=script, text=True)
        assert printed.count("1000,49500") == SMALL_QUERY_COUNT, printed
        alone = statistics.median(map(float, re.findall(r"real ([\d.]+)", printed)))
        print(f"a sum over 1,000 rows: {statistics.median(by_http):.1f} ms by HTTP; {alone * 1000:.0f} ms in a running DuckDB", flush=True)
        medians = []
        for kind, name, source in (("a table", table.name, topic), ("a topic without a table", bare, bare)):
            self.median_by_psql(f"{kind}, with a bound", source, query.format(f"{name} WHERE _timestamp > now() - INTERVAL 1 DAY"))
            medians.append(self.median_by_psql(kind, source, query.format(name)))
            medians.append(self.median_by_psql(f"{kind}, after a new record", source, query.format(name), adds_records=True))
        return max(medians) <= 30

    def aggregate(self) -> bool:
        query, files = "SELECT store.town, sum(total) FROM {} GROUP BY ALL", parquet(self.large)

        def ask() -> float:
            assert len(sql(self.account, query.format(self.large.name))["rows"]) == 97
            return 0.0
        print(f"DuckDB's start takes {min(self.run(duckdb(''), 0) for _ in range(self.options.turns)):.3f} CPU s")
        what = f"a sum for each town over {self.options.rows:,} rows"
        return self.compare(what, ask, lambda: self.run(duckdb(query.format(files)), 97)) <= 1.5

    def rows(self, way: str, command: list[str]) -> float:
        """Returns the higher of the two ratios."""
        files, line_count = parquet(self.large), self.options.rows + 1

        def ratio(shape: str) -> float:
            select = f"SELECT {SHAPES[shape]} FROM"
            copy = f"COPY ({select} {files}) TO '/proc/self/fd/1' (FORMAT csv, USE_TMP_FILE false)"
            return self.compare(
                f"{self.options.rows:,} {shape} rows {way}", lambda: self.run([*command, f"{select} {self.large.name}"], line_count),
                lambda: self.run(duckdb(copy), line_count))
        return max(map(ratio, SHAPES))

    def export(self) -> bool:
        return self.rows("as an export", [str(nodes.BINARIES / "myelin"), "sql", "--format", "csv"]) <= 3

    def through_psql(self) -> bool:
        """It has no target of its own."""
        self.rows("through psql", [*self.psql, "--command"])
        return True


def main() -> int:
    parts = {"small": Queries.small, "aggregate": Queries.aggregate, "export": Queries.export, "psql": Queries.through_psql}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--node", type=Path, default=nodes.BINARIES, help="the folder of the executables")
    parser.add_argument("--rows", type=int, default=1_000_000)
    parser.add_argument("--turns", type=int, default=3)
    parser.add_argument("parts", nargs="*", metavar="PART", help="default: all")
    options = parser.parse_args()
    if unknown := set(options.parts) - set(parts):
        parser.error(f"no such part: {', '.join(unknown)}")
    nodes.BINARIES, (sql_port,) = options.node, free_ports(1)
    settings = {"myelin.lake.concurrency": 0, "myelin.portal.sql.port": sql_port, "myelin.sql.timeout.ms": 600_000}
    with closing(Portal(**settings)) as portal, closing(Worker(portal.node)) as worker:
        queries = Queries(Bench(portal, worker.start()), sql_port, options)
        missed = [name for name in options.parts or parts if not parts[name](queries)]
    return int(bool(missed))


if __name__ == "__main__":
    sys.exit(main())
