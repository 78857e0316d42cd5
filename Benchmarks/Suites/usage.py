# SPDX-License-Identifier: Apache-2.0
"""What a long history of usage costs a portal: the size of `__usage` and of its index, the time to build the index, and
the time of a statement.

    Benchmarks/run usage [--node DIR] [--tenants N] [--topics N] [--days N] [--minutes N]

Every topic has three partitions, each written and read in every interval of --minutes. The defaults write about 45 GB.
"""

import argparse
import datetime
import random
import statistics
import time
from contextlib import closing
from pathlib import Path
from typing import Any

from Driver import company
from harness import node as nodes
from harness.portal.api import Portal

ROOT = Path(__file__).resolve().parents[2]
DAY_MILLISECONDS = 86_400_000


def mebibytes(files: list[Path]) -> str:
    return f"{sum(file.stat().st_blocks for file in files) / 2_048:,.0f} MiB"


def measure_statements(when: str, account: Any, month: str, count: int, options: argparse.Namespace) -> None:
    times = []
    for _ in range(count):
        began = time.perf_counter()
        answer = account.get(f"tenants/team-{random.randrange(options.tenants):04}/statements/{month}")
        times.append((time.perf_counter() - began) * 1_000)
        assert answer.json()["lines"], answer.text
    cuts = statistics.quantiles(times, n=100)
    print(f"statement {when}: p50 {cuts[49]:.1f} ms, p99 {cuts[98]:.1f} ms, longest {max(times):.1f} ms", flush=True)


def measure(portal: Any, options: argparse.Namespace) -> None:
    node, ann = portal.node, portal.administrator
    ann.post("tenants", {"name": "first"})
    company.Company(portal, company.Size.of(options)).grow()
    start = int(time.time() * 1_000 - options.days * DAY_MILLISECONDS)
    company.stop_and_write_usage(
        node, options.node, tenants=options.tenants, topics=options.topics, start=start, minutes=options.minutes,
        count=int(options.days * 1_440 / options.minutes))
    print(f"__usage, one replica: {mebibytes(list(node.data.glob('__usage-0/*.log')))}", flush=True)
    month = datetime.datetime.now(datetime.UTC).strftime("%Y-%m")
    node.start(seconds=600)
    began = time.perf_counter()
    while ann.get(f"tenants/first/statements/{month}").status_code == 503:
        pass
    print(f"building the index: {time.perf_counter() - began:,.0f} s; resident: {node.resident_kibibytes() // 1024} MiB")
    measure_statements("while the portal archives the days and closes a month", ann, month, options.statements // 10, options)
    print(f"the jobs have caught up after {company.await_quiet(node):,.0f} s more", flush=True)
    measure_statements("afterwards", ann, month, options.statements, options)
    node.stop()
    print(f"index: {mebibytes(list(node.data.glob('portal/usage-*')))}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--node", type=Path, default=ROOT / ".build" / "release", help="folder of executables")
    company.Size(topics=10, applications=2, grants=1, groups=1, schemas=1).add_options(parser)
    parser.add_argument("--days", type=float, default=31)
    parser.add_argument("--minutes", type=int, default=1, help="between two reports of a broker")
    parser.add_argument("--statements", type=int, default=2_000)
    options = parser.parse_args()
    nodes.BINARIES = options.node
    random.seed(1)
    with closing(Portal()) as portal:
        measure(portal, options)


main()
