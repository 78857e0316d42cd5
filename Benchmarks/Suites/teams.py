# SPDX-License-Identifier: Apache-2.0
"""Whether one action in the portal costs more in a large company than in a small one, and what the idle node costs.

    Benchmarks/run teams [--node DIR] [--data DIR] [--small N] [--tenants N] [--topics N] [--applications N] [--actions N] [--seconds N]

One node has --small teams, and another --tenants. On both, a newcomer founds teams, a team creates topics, and
another team is granted access to them. The cost of an action is the node's CPU time during the actions and the
background work that follows them, less what the node uses in as long a time without actions.

Exit status 1 if an action costs more than 1.5 times as much in the large company, or if the idle node uses more than
3 % of a CPU.
"""

import argparse
import sys
import time
from collections.abc import Callable
from contextlib import closing
from pathlib import Path

from Driver import company
from harness import node as nodes
from harness.portal.api import Portal

ROOT = Path(__file__).resolve().parents[2]
GROWTH_MAX = 1.5
IDLE_PERCENT_MAX = 3
# Longer than the pause of the portal's reconciliation, so that each action has its own round.
PAUSE_SECONDS = 2.5
# A portal is idle only after a minute without a request.
SETTLE_SECONDS = 90


def spent(portal: Portal, action: Callable[[int], object], count: int) -> float:
    """Milliseconds of CPU time for each action and the pause after it."""
    before = company.processor_milliseconds(portal.node.process.pid)
    for number in range(count):
        action(number)
        time.sleep(PAUSE_SECONDS)
    return (company.processor_milliseconds(portal.node.process.pid) - before) / count


def measure_actions(made: company.Company, team_count: int, count: int) -> dict[str, float]:
    """The last two teams act, so they have the same history at each size."""
    made.grow(team_count)
    portal, newcomer = made.portal, made.portal.account()
    # A company that is kept has the names of earlier runs.
    new = f"new-{int(time.time())}"
    owner, reader = team_count - 2, team_count - 1
    owners, readers = company.team_name(owner), company.team_name(reader)
    actions: dict[str, Callable[[int], object]] = {
        "founding a team": lambda number: company.change(newcomer, "POST", "tenants", {"name": f"{new}-{number}"}),
        "creating a topic": lambda number: company.change(
            made.lead(owner), "POST", f"tenants/{owners}/topics", {"name": f"{new}-{number}", "partitions": 1}),
        "granting access": lambda number: company.grant(
            made.lead(reader), f"{readers}.service-0", made.lead(owner), f"{owners}.{new}-{number}")}
    # A cheap request keeps the portal's jobs at the pace that they have during the actions.
    rest = spent(portal, lambda _: newcomer.get("health"), count)
    costs = {name: spent(portal, action, count) - rest for name, action in actions.items()}
    for name, cost in costs.items():
        print(f"{team_count:,} teams, {name}: {cost:.1f} ms of CPU time, beside {rest:.1f} ms without it", flush=True)
    return costs


def idle_percent(portal: Portal, seconds: int) -> float:
    time.sleep(SETTLE_SECONDS)
    before = company.processor_milliseconds(portal.node.process.pid)
    time.sleep(seconds)
    return (company.processor_milliseconds(portal.node.process.pid) - before) / seconds / 10


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--node", type=Path, default=ROOT / ".build" / "release", help="folder of executables")
    parser.add_argument("--data", type=Path, help="keeps the large company in this folder, for the next run")
    parser.add_argument("--small", type=int, default=10, help="teams of the small company")
    company.Size().add_options(parser)
    parser.add_argument("--actions", type=int, default=40, help="of each kind at each size")
    parser.add_argument("--seconds", type=int, default=900, help="of the idle node")
    options = parser.parse_args()
    if min(options.small, options.tenants) < 2 or options.applications < 1:
        parser.error("each size needs two teams with an application")
    nodes.BINARIES = options.node
    # The tests' short leases are renewed more often than those of a real node.
    nodes.SHORT_LEASE.clear()
    size = company.Size.of(options)
    # The kept company comes first, so that its administrator has the same address in every run.
    with closing(Portal(options.data)) as portal:
        large = measure_actions(company.Company(portal, size), options.tenants, options.actions)
        percent = idle_percent(portal, options.seconds)
        health = portal.administrator.get("health").json()["items"][0]
    with closing(Portal()) as portal:
        small = measure_actions(company.Company(portal, size), options.small, options.actions)
    for name, cost in small.items():
        print(f"{name}: {large[name] / cost:.2f} times the CPU time")
    print(f"idle with {options.tenants:,} teams: {percent:.2f} % of a CPU; the cluster is {health['state']}")
    is_flat = all(large[name] <= GROWTH_MAX * cost for name, cost in small.items())
    return 0 if is_flat and percent <= IDLE_PERCENT_MAX and health["state"] == "healthy" else 1


sys.exit(main())
