# SPDX-License-Identifier: Apache-2.0
"""Whether a standalone node's memory levels off while a team keeps creating, using and deleting things.

    Benchmarks/run soak [--node DIR] [--minutes N]

A round has a topic with a schema, an application and a consumer group. Some rounds also have a table and a derived topic.
Exit status 1 if memory, descriptors or threads grow by more than a tenth from the middle third of the run to the last.
"""

import argparse
import itertools
import statistics
import sys
import time
from contextlib import closing
from pathlib import Path

from Driver import company
from harness import node as nodes
from harness.lake.workers import Table
from harness.portal.api import Portal
from harness.portal.tenant_clients import Team
from lake.derived import Derived, Source

ROOT = Path(__file__).resolve().parents[2]
GROWTH_MAX = 1.1
ROUND_SECONDS = 3
ROUNDS_PER_TABLE = 12
RECORD_COUNT = 200


def usage(pid: int) -> dict[str, float]:
    status = dict(line.split(":", 1) for line in Path(f"/proc/{pid}/status").read_text().splitlines())
    return {
        "MiB without mapped files": int(status["RssAnon"].split()[0]) / 1_024,
        "descriptors": len(list(Path(f"/proc/{pid}/fd").iterdir())),
        "threads": int(status["Threads"]),
    }


def run_round(team: Team, number: int) -> None:
    source = Source(team, f"orders{number}", {"id": "long"})
    source.write({"id": place} for place in range(RECORD_COUNT))
    source.writer.read(source.topic, RECORD_COUNT, f"group{number}")
    made = [f"applications/{source.writer.name}", f"topics/{source.topic}"]
    if number % ROUNDS_PER_TABLE == 0:
        table = Table(team.account, source.topic)
        derived = Derived(team, f"copy{number}", f"SELECT id FROM {source.topic}")
        table.until(state="current", records=RECORD_COUNT)
        derived.records(RECORD_COUNT)
        made = [derived.path, table.path, f"applications/{derived.reader.name}", f"topics/{derived.topic}",
                f"topics/{derived.dead_letter_topic}", *made]
    for path in made:
        company.change(team.account, "DELETE", f"{path}?confirm=true", None)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--node", type=Path, default=ROOT / ".build" / "release", help="folder of executables")
    parser.add_argument("--minutes", type=int, default=60)
    options = parser.parse_args()
    nodes.BINARIES = options.node
    samples = []
    with closing(Portal()) as portal:
        team, numbers, start = Team(portal, "shop"), itertools.count(), time.monotonic()
        for minute in range(1, options.minutes + 1):
            while (began := time.monotonic()) < start + 60 * minute:
                run_round(team, next(numbers))
                time.sleep(max(0, began + ROUND_SECONDS - time.monotonic()))
                samples.append(usage(portal.node.process.pid))
            figures = ", ".join(f"{value:.0f} {name}" for name, value in samples[-1].items())
            print(f"minute {minute}, round {len(samples)}: {figures}", flush=True)
    third = len(samples) // 3
    is_level = True
    for name in samples[0]:
        middle, last = (statistics.median(one[name] for one in part) for part in (samples[third:-third], samples[-third:]))
        print(f"{name}: {middle:.1f} in the middle third, {last:.1f} in the last")
        is_level &= last <= GROWTH_MAX * middle
    return 0 if is_level else 1


sys.exit(main())
