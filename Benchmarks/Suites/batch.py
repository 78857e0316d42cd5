# SPDX-License-Identifier: Apache-2.0
"""Counts what one batch costs the broker from socket to answer, and fails if a count exceeds its budget.

    Benchmarks/run batch [--node DIR] [LOAD ...]

The node has two shards, logins, ACLs and metering, and one request is in flight.
"""

import argparse
import sys
import tempfile
from contextlib import ExitStack
from pathlib import Path
from typing import NamedTuple

from Driver import counts, programs, sites

ROOT = Path(__file__).resolve().parents[2]
KIB = 1024
# The warm-up makes both shards busy enough to buffer their writes.
WARM_UP_BYTES = 8 << 20
# Whole requests of every load.
BATCHES = 3_840
RUNS = 5
FIGURES = ("allocations", "retains", "copied bytes", "read and write calls")


class Load(NamedTuple):
    """A request has one batch for each partition."""

    partitions: int
    batch_bytes: int
    readers: int
    settings: dict[str, str]
    # In the order of FIGURES.
    budgets: tuple[float, ...]


LOADS = {
    "small": Load(64, KIB, 0, {}, (2, 80, 6_500, 0.4)),
    "java": Load(6, 16 * KIB, 0, {"write.caching": "true"}, (8, 110, 8_000, 2.5)),
    "follow": Load(64, KIB, 3, {"write.caching": "true"}, (8, 250, 12_000, 0.6)),
}


def measure(site: sites.Site, load: Load) -> counts.Counts:
    topic = site.create(load.partitions, load.settings)
    options: dict[str, object] = {
        "writers": 1, "depth": 1, "readers": load.readers, "batch": load.batch_bytes,
        "warmup": WARM_UP_BYTES, "bytes": BATCHES * load.batch_bytes}

    def count() -> counts.Counts:
        with site.fleet(topic, False, options) as run:
            return counts.during(run, site.folder, site.pids[0], BATCHES)

    return counts.least(count, RUNS)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--node", type=Path, default=ROOT / ".build" / "release", help="the folder of the executables")
    parser.add_argument("loads", nargs="*", metavar="LOAD", default=list(LOADS), help=", ".join(LOADS))
    arguments = parser.parse_args()
    if unknown := set(arguments.loads) - set(LOADS):
        parser.error(f"there is no load named {unknown.pop()}")
    counts.CountedNode.executable = arguments.node / "myelin-standalone"
    programs.compile_all()
    is_within = True
    with tempfile.TemporaryDirectory() as folder, ExitStack() as running:
        site = sites.standalone_site(counts.CountedNode, Path(folder), running)
        for name in arguments.loads:
            budgets = dict(zip(FIGURES, LOADS[name].budgets, strict=True))
            is_within &= counts.report(name, measure(site, LOADS[name]), budgets)
    return int(not is_within)


if __name__ == "__main__":
    sys.exit(main())
