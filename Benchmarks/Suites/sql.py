# SPDX-License-Identifier: Apache-2.0
"""How long a small query takes through the portal, beside a running DuckDB on the same Parquet files.

    Benchmarks/run sql [--node DIR]

The figure is the median time of a sum over 1,000 rows, by HTTP and by psql, each on one connection. By psql, it is also
measured without a table, after a new record, and with a bound on _timestamp, which has no target. The suite `interfaces` has
the CPU time of queries and exports.

Needs psql. The lake is a folder. The status is 1 if a figure misses its target.
"""

import argparse
import re
import statistics
import subprocess
import sys
import time
from contextlib import closing
from pathlib import Path

from Driver.lake_bench import Bench, parquet
from harness import node as nodes
from harness.children import seconds_with_children
from harness.lake.workers import Worker, sql
from harness.portal.api import Portal
from harness.ports import free_ports
from Suites.lake import filled_table, sale

SMALL_QUERY_COUNT = 200


class Queries:
    def __init__(self, bench: Bench, sql_port: int) -> None:
        self.bench, self.account = bench, bench.team.account
        token = self.account.session.headers["authorization"].removeprefix("Bearer ")
        self.environment = nodes.clean_environment({"PGPASSWORD": token})
        (home,) = self.account.get("environments").json()["items"]
        self.psql = ["psql", "--no-psqlrc", "--set=ON_ERROR_STOP=1", "--host=127.0.0.1", f"--port={sql_port}",
                     f"--username={self.account.email}", "--csv", home["name"]]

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


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--node", type=Path, default=nodes.BINARIES, help="the folder of the executables")
    options = parser.parse_args()
    nodes.BINARIES, (sql_port,) = options.node, free_ports(1)
    settings = {"myelin.lake.concurrency": 0, "myelin.portal.sql.port": sql_port}
    with closing(Portal(**settings)) as portal, closing(Worker(portal.node)) as worker:
        return int(not Queries(Bench(portal, worker.start()), sql_port).small())


if __name__ == "__main__":
    sys.exit(main())
