# SPDX-License-Identifier: Apache-2.0
"""What Home costs in a company whose topics and applications all have traffic, as processor time of the whole node."""

import re
import statistics
import time
from pathlib import Path

from Driver import company
from harness.portal.api import Pages, Portal
from harness.waiting import until

BUDGET_MILLISECONDS = 100
BUDGET_SHARE = 0.1
NODE_COUNT_MAX = 40
CALL_COUNT = 15
OPEN_PAGE_COUNT = 100
# Of the open pages, and of the node without them.
WATCHED_SECONDS = 180
# The portal takes its rates from the latest reports. With a date in the future, these stay the latest while it runs.
REPORTS_AHEAD_MILLISECONDS = 1_200_000


def spent(portal: Portal) -> float:
    return company.processor_milliseconds(portal.node.process.pid)


def node_count(page: str) -> int:
    """Of the largest drawing on the page."""
    return max(drawing.count('<g class="node') for drawing in page.split('<div class="scroll'))


def measure_page(portal: Portal, role: str, pages: Pages, address: str) -> bool:
    times = []
    for _ in range(CALL_COUNT):
        before = spent(portal)
        page = pages.text(address)
        times.append(spent(portal) - before)
    assert "records/s" in page and "being built" not in page, page
    median = statistics.median(times)
    print(f"{median:6.1f} ms, {node_count(page):2} nodes  {role:13} {address}", flush=True)
    return median <= BUDGET_MILLISECONDS and node_count(page) <= NODE_COUNT_MAX


def share_while_open(portal: Portal, people: list[Pages], interval: int) -> float:
    """The share of one processor while each person's page refreshes as its script does, evenly spread."""
    start, before = time.monotonic(), spent(portal)
    for turn in range(len(people) * WATCHED_SECONDS // interval):
        time.sleep(max(0, start + turn * interval / len(people) - time.monotonic()))
        answer = people[turn % len(people)].session.get(portal.address, headers={"Refresh-Part": "home"})
        assert node_count(answer.text) > 0, answer.text
    time.sleep(max(0, start + WATCHED_SECONDS - time.monotonic()))
    return (spent(portal) - before) / 1_000 / (time.monotonic() - start)


def is_within_budget(portal: Portal, size: company.Size, executables: Path) -> bool:
    company.stop_and_write_usage(
        portal.node, executables, tenants=size.teams, topics=size.teams * size.topics, applications=size.applications,
        start=int(time.time() * 1_000) + REPORTS_AHEAD_MILLISECONDS, minutes=1, count=2)
    portal.node.start(seconds=600)
    leads = company.Company(portal, size)
    teams = range(0, size.teams, max(1, size.teams // OPEN_PAGE_COUNT))
    # Signing in leads to Home, which builds the map for the first time.
    people = [Pages(portal.address, leads.lead(team)) for team in teams[1:]] + [Pages(portal.address, portal.administrator)]
    member, administrator = people[len(people) // 2], people[-1]
    until(lambda: "records/s" in administrator.text("/"), seconds=company.CATCH_UP_SECONDS_MAX)
    company.await_quiet(portal.node)
    until(lambda: "records/s" in administrator.text("/"))

    team = company.team_name(size.teams // 2)
    addresses = ["/", "/?view=teams", "/?view=table", f"/?team={team}", f"/?domain={company.WORDS[0]}", "/?domain=-",
                 "/?period=24h"]
    fits = [measure_page(portal, role, pages, address)
            for role, pages in (("member", member), ("administrator", administrator))
            for address in addresses if role != "member" or "domain" not in address]

    interval = int(re.findall(r'data-seconds="(\d+)"', member.text("/"))[0])
    with_pages = share_while_open(portal, people, interval)
    without = share_while_open(portal, [], interval)
    print(f"{len(people)} open pages that refresh every {interval} s: {with_pages:.1%} of a processor, and {without:.1%} without them")
    return all(fits) and with_pages - without <= BUDGET_SHARE
