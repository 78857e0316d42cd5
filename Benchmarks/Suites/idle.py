# SPDX-License-Identifier: Apache-2.0
"""What a standalone node uses while no client calls it: memory when it is empty, and CPU time with many topics.

    Benchmarks/run idle [--node DIR] [--data DIR] [--tenants N] [--topics N] [--applications N] [--seconds N]

The topics belong to a made-up company, so all of the portal's jobs run. Exit status 1 if a figure is beyond its budget.
"""

import argparse
import sys
import time
from contextlib import closing
from pathlib import Path

from Driver import company
from harness import node as nodes
from harness.portal.api import Portal

ROOT = Path(__file__).resolve().parents[2]
EMPTY_BUDGET_MEBIBYTES = 70
BUDGET_PERCENT = 1
# The jobs' first rounds are part of the start, and a portal is idle only after a minute.
SETTLE_SECONDS = 90
EMPTY_SECONDS = 60


def watch(node: nodes.Node, seconds: int, label: str) -> tuple[float, float]:
    """Prints and returns the share of one CPU in percent, and the resident MiB at the end."""
    pid = node.process.pid
    time.sleep(SETTLE_SECONDS)
    before = company.processor_milliseconds(pid)
    time.sleep(seconds)
    percent = (company.processor_milliseconds(pid) - before) / seconds / 10
    status = dict(line.split(":", 1) for line in Path(f"/proc/{pid}/status").read_text().splitlines())
    resident, mapped, peak = (int(status[name].split()[0]) / 1_024 for name in ("VmRSS", "RssFile", "VmHWM"))
    print(f"{label}: {percent:.2f} % of a CPU; {resident:.0f} MiB resident, {mapped:.0f} of them mapped files; "
          f"{peak:.0f} MiB at the peak", flush=True)
    return percent, resident


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--node", type=Path, default=ROOT / ".build" / "release", help="folder of executables")
    parser.add_argument("--data", type=Path, help="keeps the company in this folder, for the next run")
    company.Size(topics=10, applications=2, grants=1, groups=1, schemas=1).add_options(parser)
    parser.add_argument("--seconds", type=int, default=900, help="with the topics; the slowest jobs run once in 900")
    options = parser.parse_args()
    nodes.BINARIES = options.node
    # The tests' short leases are renewed more often than those of a real node.
    nodes.SHORT_LEASE.clear()
    with closing(nodes.Node()) as node:
        _, mebibytes = watch(node.start(), EMPTY_SECONDS, "empty")
    with closing(Portal(options.data)) as portal:
        company.Company(portal, company.Size.of(options)).grow()
        percent, _ = watch(portal.node, options.seconds, f"{options.topics:,} topics")
    return 1 if mebibytes > EMPTY_BUDGET_MEBIBYTES or percent > BUDGET_PERCENT else 0


sys.exit(main())
