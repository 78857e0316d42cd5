# SPDX-License-Identifier: Apache-2.0
"""How long a portal takes to search a large catalogue and to start, and how it serves ten searches of records at once.

    Benchmarks/run portal [--node DIR] [--tenants N] [--topics N] [--searches N]
    Benchmarks/run portal --records [--node DIR] [--mebibytes N]

Needs confluent-kafka (.build/python has it).
"""

import argparse
import http.client
import json
import random
import statistics
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path

from confluent_kafka import Producer

from Driver import company
from harness import node as nodes
from harness.portal import api

ROOT = Path(__file__).resolve().parents[2]
WORDS = (
    "orders payments refunds invoices customers shipments parcels clicks sessions prices stock returns reviews alerts "
    "events changes totals daily hourly raw clean europe asia north south mobile web store partner internal audit").split()
RECORDS_TOPIC = "shop.orders"
SEARCHER_COUNT = 10


class Portal:
    """One connection, as a browser keeps it."""

    def __init__(self, node, headers):
        self.connection = http.client.HTTPConnection("127.0.0.1", node.portal_port, timeout=60)
        self.headers = headers

    def call(self, method, path, body=None):
        self.connection.request(method, f"/api/v1/{path}", body and json.dumps(body), self.headers)
        answer = self.connection.getresponse()
        text = answer.read()
        assert answer.status < 300, (answer.status, text)
        return json.loads(text)

    def search(self, text):
        return self.call("GET", f"topics?search={text}")["items"]


def description(number):
    """Twelve words."""
    return " ".join(random.Random(number).choices(WORDS, k=12))


def wait_for_last(portal, options):
    size = company.Size.of(options)
    while not portal.search(f"{size.teams * size.topics - 1}"):
        time.sleep(0.01)


def measure_searches(node, portal, options):
    """Prints how long searches take, seen by the client, and how much processor time of broker and portal."""
    spent, times = company.processor_milliseconds(node.process.pid), []
    for _ in range(options.searches):
        # What people type: a word, its beginning, two words.
        text = random.choice([random.choice(WORDS), random.choice(WORDS)[:2], "+".join(random.sample(WORDS, 2))])
        start = time.perf_counter()
        assert portal.search(text)
        times.append((time.perf_counter() - start) * 1_000)
    spent = (company.processor_milliseconds(node.process.pid) - spent) / options.searches
    cuts = statistics.quantiles(times, n=100)
    print(f"search: p50 {cuts[49]:.1f} ms, p99 {cuts[98]:.1f} ms, longest {max(times):.1f} ms; processor time {spent:.1f} ms")


def measure_start(node, portal, options, lost=None):
    """Prints the time until the node is ready, and until a search finds the last topic; `lost` is deleted before."""
    node.stop()
    if lost:
        lost.unlink()
    start = time.perf_counter()
    node.start()
    ready = time.perf_counter()
    again = Portal(node, portal.headers)
    wait_for_last(again, options)
    complete = time.perf_counter()
    print(f"start {'without' if lost else 'with'} the index: node ready after {(ready - start) * 1_000:.0f} ms, "
          f"catalogue complete after {(complete - ready) * 1_000:.0f} ms more")


def fill_records(node, portal, mebibytes: int) -> int:
    """Writes uncompressed records of about 220 bytes, each with a key and a header, and returns their bytes.

    The published figures are for this size. A search by key reads no value.
    """
    portal.call("POST", "tenants", {"name": "shop"})
    portal.call("POST", "tenants/shop/topics", {"name": "orders", "partitions": 6})
    producer = Producer({"bootstrap.servers": node.bootstrap, "linger.ms": 50, "acks": 1})
    value = json.dumps({"items": WORDS})[:188].encode() + b'"]}'
    size = len("order-000000000") + len(value) + len("trace7f3a9c01")
    count = (mebibytes << 20) // size
    for number in range(count):
        producer.produce(RECORDS_TOPIC, value, b"order-%09d" % number, headers=[("trace", b"7f3a9c01")])
        if number % 50_000 == 0:
            assert producer.flush(60) == 0
    assert producer.flush(60) == 0
    return count * size


def search_records(portal, query: str) -> None:
    """Looks through the whole topic for one record."""
    found, cursor = [], ""
    while cursor is not None:
        part = portal.call("GET", f"topics/{RECORDS_TOPIC}/records?{query}&cursor={cursor}")
        found += part["items"]
        cursor = part.get("next")
    assert len(found) == 1, found


def measure_records(node, portal, options) -> None:
    """Prints the speed of ten searches at once, and how long other calls take meanwhile."""
    mebibytes = fill_records(node, portal, options.mebibytes) / (1 << 20)
    resident = node.resident_kibibytes()
    key = "key=order-000004711"
    paths = ["topics", f"topics/{RECORDS_TOPIC}", f"topics/{RECORDS_TOPIC}/records"]
    times: dict[str, list[float]] = {path: [] for path in paths}
    start, most = time.perf_counter(), resident

    def keep_searching() -> int:
        searcher, count = Portal(node, portal.headers), 0
        while time.perf_counter() < start + 8:
            search_records(searcher, key)
            count += 1
        return count

    with ThreadPoolExecutor(SEARCHER_COUNT) as pool:
        searchers = [pool.submit(keep_searching) for _ in range(SEARCHER_COUNT)]
        while not all(searcher.done() for searcher in searchers):
            for path in paths:
                asked = time.perf_counter()
                portal.call("GET", path)
                times[path].append((time.perf_counter() - asked) * 1_000)
            most = max(most, node.resident_kibibytes())
    rate = sum(searcher.result() for searcher in searchers) * mebibytes / (time.perf_counter() - start)
    print(f"{SEARCHER_COUNT} searches at once: {rate:.0f} MiB/s together; resident {resident // 1024} MiB before, at most {most // 1024} MiB")
    for path, spent in times.items():
        cuts = statistics.quantiles(spent, n=100, method="inclusive")
        print(f"  meanwhile GET {path}: p50 {cuts[49]:.1f} ms, p99 {cuts[98]:.1f} ms in {len(spent)} calls")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--node", type=Path, default=ROOT / ".build" / "release", help="folder of executables")
    company.Size(topics=10, applications=2, grants=1, groups=1, schemas=1).add_options(parser)
    parser.add_argument("--searches", type=int, default=2_000)
    parser.add_argument("--records", action="store_true", help="measure only the searches of records")
    parser.add_argument("--mebibytes", type=int, default=400, help="of the records")
    options = parser.parse_args()
    nodes.BINARIES = options.node
    random.seed(1)
    with closing(api.Portal()) as site:
        node, token = site.node, site.administrator.session.headers["authorization"]
        portal = Portal(node, {"content-type": "application/json", "authorization": token})
        if options.records:
            return measure_records(node, portal, options)
        company.Company(site, company.Size.of(options), description).grow()
        # The portal has closed a connection that was silent for so long.
        portal = Portal(node, portal.headers)
        measure_searches(node, portal, options)
        print(f"resident: {node.resident_kibibytes() // 1024} MiB, broker and portal")
        index = node.data / "portal" / "index.sqlite"
        print(f"index: {index.stat().st_size / (1 << 20):.1f} MiB")
        measure_start(node, portal, options)
        measure_start(node, portal, options, lost=index)


main()
