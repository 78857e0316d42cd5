# SPDX-License-Identifier: Apache-2.0
"""How long each page and each reading call of the portal takes in a large company.

    Benchmarks/run pages [--node DIR] [--data DIR] [--tenants N] [--topics N] [--products N] [--posts N] [--calls N]
                     [--applications N] [--tables N] [--only PATTERN]
    Benchmarks/run pages --home [the same options]

It finds the pages by following links, and the calls in the OpenAPI document. Exit status 1 if one is beyond the budget.
With --home, every topic and application has traffic, and it measures the processor time of Home and of open pages.
"""

import argparse
import html
import re
import statistics
import sys
import time
from pathlib import Path
from typing import Any
from urllib.parse import parse_qsl, urlsplit

from Driver import company, home
from harness import node as nodes
from harness.portal.api import Account, Pages, Portal
from harness.waiting import until

ROOT = Path(__file__).resolve().parents[2]
BUDGET_MILLISECONDS = 100
SEARCH_BUDGET_MILLISECONDS = 50
# A word of everything, one of a third, the start of a word, two words, a name, and nothing.
SEARCHES = ["events", "refunds", "pa", "stock prices", "team-0500", "zebra"]
# A slow page is called less often. The first call does not count for that: it may wait for a survey of the cluster.
MILLISECONDS_PER_ADDRESS = 2_000
TIMED_POST_COUNT = 500
# What the member's own team has, by the name of the API's path parameter.
NAMES = {
    "tenant": "shop", "topic": "shop.t0", "application": "shop.checkout", "product": "shop.t0", "pattern": "retries",
    "month": time.strftime("%Y-%m", time.gmtime())}


def kind(address: str) -> str:
    """The same for all addresses that differ only in the thing that they name."""
    parts = urlsplit(address)
    path = re.sub(r"^/posts/\w{10}\b", "/posts/0", parts.path)
    steps = ["*" if re.search(r"[\d.@%]|^shop$", step) else step for step in path.split("/")]
    return "/".join(steps) + "".join(f" {name}" for name in sorted(dict(parse_qsl(parts.query))))


def complete_text(pages: Pages, address: str) -> str:
    """A page has all its links only once its survey of the cluster has ended."""
    until(lambda: "is still looking" not in pages.text(address))
    return str(pages.text(address))


def find_pages(pages: Pages) -> list[str]:
    found, waiting = {"/": "/"}, ["/"]
    while waiting:
        for link in map(html.unescape, re.findall(r'<a [^>]*href="(/[^"#]*)', complete_text(pages, waiting.pop(0)))):
            if kind(link) not in found and not link.startswith("/api/"):
                found[kind(link)] = link
                waiting.append(link)
    return sorted(found.values()) + [f"/search?q={text}" for text in SEARCHES]


def find_calls(account: Account) -> list[str]:
    paths = [path for path, methods in account.get("openapi.json").json()["paths"].items() if "get" in methods]
    known = [path for path in paths if set(re.findall(r"{(\w+)}", path)) <= NAMES.keys()]
    known += [f"{path}?q={text}" for path in ("search", "topics") for text in SEARCHES]
    return ["/api/v1/" + path.removeprefix("/api/v1").lstrip("/").format(**NAMES) for path in known]


def budget(address: str) -> int:
    return SEARCH_BUDGET_MILLISECONDS if "?q=" in address else BUDGET_MILLISECONDS


def discuss(portal: Portal, products: list[str], post_count: int) -> None:
    """Writes the posts, and prints what the first and the last ones cost."""
    step = min(TIMED_POST_COUNT, post_count // 2)

    def cost(numbers: range) -> float:
        company.await_quiet(portal.node)
        before = company.processor_milliseconds(portal.node.process.pid)
        company.post(portal.administrator, products, numbers)
        return (company.processor_milliseconds(portal.node.process.pid) - before) / step

    first = cost(range(step))
    company.copy_posts(portal.node, post_count - 2 * step)
    last = cost(range(step, 2 * step))
    print(f"a post takes {first:.1f} ms of processor time at first, and {last:.1f} ms at last", flush=True)


def measure(session: Any, address: str, count: int) -> list[float]:
    """Milliseconds of each call; none if the caller gets no such page or call."""
    times: list[float] = []
    while len(times) < 2 or len(times) < count and sum(times[1:]) < MILLISECONDS_PER_ADDRESS:
        start = time.perf_counter()
        answer = session.get(address, allow_redirects=False)
        times.append((time.perf_counter() - start) * 1_000)
        assert answer.status_code < 500, (address, answer.text)
        if answer.status_code != 200:
            return []
    return times


def make_company(portal: Portal, member: Account, options: argparse.Namespace) -> None:
    changes = [("tenants", "shop"), ("tenants/shop/applications", "checkout")]
    for path, name in changes + [("tenants/shop/topics", f"t{number}") for number in range(10)]:
        answer = member.post(path, {"name": name})
        assert answer.ok, answer.text
    size = company.Size.of(options)
    company.Company(portal, size).grow()
    products = [NAMES["product"], *size.some_topics(options.products - 1)]
    company.offer(portal.administrator, portal.account(), products)
    discuss(portal, products, options.posts)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--node", type=Path, default=ROOT / ".build" / "release", help="folder of executables")
    parser.add_argument("--data", type=Path, help="keeps the company in this folder, for the next run")
    company.Size().add_options(parser)
    parser.add_argument("--products", type=int, default=2_000)
    parser.add_argument("--posts", type=int, default=20_000)
    parser.add_argument("--calls", type=int, default=100, help="of each page and route")
    parser.add_argument("--tables", type=int, default=10_000, help="topics whose table has been metered for 31 days")
    parser.add_argument("--only", default="", help="measures the addresses that this regular expression finds")
    parser.add_argument("--home", action="store_true", help="measures only Home, as processor time")
    options = parser.parse_args()
    nodes.BINARIES = options.node
    portal, results = Portal(options.data), []
    try:
        member = portal.account()
        if not member.get("tenants/shop").ok:
            make_company(portal, member, options)
        if options.home:
            return 0 if home.is_within_budget(portal, company.Size.of(options), options.node) else 1
        company.meter_tables(portal.node, company.Size.of(options).some_topics(options.tables))
        company.await_quiet(portal.node)
        for role, account in (("member", member), ("administrator", portal.administrator)):
            pages = Pages(portal.address, account)
            for session, addresses in ((pages.session, find_pages(pages)), (account.session, find_calls(account))):
                for address in filter(re.compile(options.only).search, addresses):
                    if times := measure(session, portal.address + address, options.calls):
                        p99 = statistics.quantiles(times, n=100, method="inclusive")[98]
                        results.append((p99, statistics.median(times), max(times), role, address))
    finally:
        portal.close()
    for p99, p50, longest, role, address in sorted(results):
        print(f"p50 {p50:6.1f} ms, p99 {p99:6.1f} ms, longest {longest:6.1f} ms  {role:13} {address}")
    slow = sum(p99 > budget(address) for p99, *_, address in results)
    print(f"{len(results)} pages and calls, {slow} of them beyond their budget")
    return 1 if slow else 0


sys.exit(main())
