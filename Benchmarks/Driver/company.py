# SPDX-License-Identifier: Apache-2.0
"""A large made-up company on a standalone node, whose tenants and topics go straight into the portal's topic."""

import json
import os
import random
import time
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from confluent_kafka import Producer
from confluent_kafka.admin import AdminClient, NewTopic

CREATION_BATCH_COUNT = 500
# A node whose jobs take less than this share of a processor has caught up.
QUIET_SHARE = 0.2
QUIET_SECONDS = 5
CATCH_UP_SECONDS_MAX = 900
WORDS = "orders payments stock prices refunds customers stores parcels invoices clicks suppliers vouchers".split()


def processor_milliseconds(pid: int) -> float:
    fields = Path(f"/proc/{pid}/stat").read_text().rsplit(")", 1)[1].split()
    return (int(fields[11]) + int(fields[12])) * 1_000 / os.sysconf("SC_CLK_TCK")


def topic_names(count: int, tenant_count: int) -> list[str]:
    return [f"team-{number % tenant_count:04}.events-{number}" for number in range(count)]


def fill(node: Any, descriptions: Mapping[str, str]) -> None:
    """Makes topics named `tenant.name` in the cluster and in the catalogue, and their tenants with an administrator each."""
    admin, names = AdminClient({"bootstrap.servers": node.bootstrap}), list(descriptions)
    producer = Producer({"bootstrap.servers": node.bootstrap, "linger.ms": 20})
    made = {"createdBy": "ann@example.com", "createdAt": 1_700_000_000_000}

    def put(kind: str, key: str, row: dict[str, object]) -> None:
        producer.produce("_portal", json.dumps(row), f"{kind}/{key}", partition=0)
        producer.poll(0)

    for first in range(0, len(names), CREATION_BATCH_COUNT):
        batch = [NewTopic(name, 1) for name in names[first:first + CREATION_BATCH_COUNT]]
        for creation in admin.create_topics(batch, operation_timeout=120, request_timeout=120).values():
            creation.result()
    for tenant in sorted({name.partition(".")[0] for name in names}):
        member = f"admin@{tenant}.example"
        put("tenant", tenant, {"name": tenant, "costCentre": tenant[-2:], "contact": f"#{tenant}", **made})
        put("member", f"{tenant}/{member}", {"tenant": tenant, "account": member, "role": "admin"})
    for name, description in descriptions.items():
        put("topic", f"production/{name}", {
            "environment": "production", "name": name, "tenant": name.partition(".")[0], "description": description,
            "classification": "internal", "maskedFields": [], "partitionCount": 0, "settings": {}, "state": "ready", **made})
    assert producer.flush(60) == 0


def meter_tables(node: Any, topics: Sequence[str]) -> None:
    """Writes 31 days of usage for a table of 1 GiB on each topic. The tables themselves do not exist."""
    producer, now = Producer({"bootstrap.servers": node.bootstrap, "linger.ms": 20}), int(time.time() * 1_000)
    use = {"environment": "production", "tenant": "", "createdAt": now - 30 * 86_400_000, "measuredAt": now, "byteCount": 1 << 30,
           "byteHours": [24 << 30] * 31, "readBytes": [1 << 25] * 31, "queriedBytes": [1 << 25] * 31}
    for topic in topics:
        producer.produce("_portal", json.dumps(use | {"topic": topic}), f"lake-use/{topic}/production/", partition=0)
        producer.poll(0)
    assert producer.flush(60) == 0


def await_quiet(node: Any) -> float:
    """Waits until the node's jobs have caught up, and returns the seconds that it took."""
    start = time.monotonic()
    while time.monotonic() < start + CATCH_UP_SECONDS_MAX:
        spent = processor_milliseconds(node.process.pid)
        time.sleep(QUIET_SECONDS)
        if processor_milliseconds(node.process.pid) - spent < QUIET_SHARE * QUIET_SECONDS * 1_000:
            return time.monotonic() - start - QUIET_SECONDS
    raise AssertionError(f"the node is still busy after {CATCH_UP_SECONDS_MAX} s")


def offer(administrator: Any, owner: Any, topics: Sequence[str]) -> None:
    """Publishes a product of each topic through the API, and gives every fourth a use case."""
    change(administrator, "PUT", "product-gate", {"factors": []})
    for tenant in sorted({topic.partition(".")[0] for topic in topics}):
        change(administrator, "PUT", f"tenants/{tenant}/members/{owner.email}", {"role": "developer"})
    for number, topic in enumerate(topics):
        tenant, _, name = topic.partition(".")
        change(owner, "POST", f"tenants/{tenant}/products", {
            "name": name, "description": sentence(number), "topics": [topic], "domain": WORDS[number % len(WORDS)]})
        change(owner, "POST", f"products/{topic}/publish", None)
        if number % 4 == 0:
            change(owner, "POST", f"tenants/{tenant}/use-cases", {
                "name": name, "description": sentence(number), "stage": "idea", "applications": [],
                "value": {"kind": "save", "amountPerYear": 100_000 * number}})


def post(administrator: Any, products: Sequence[str], numbers: range) -> None:
    """Writes posts through the API, every other one about a product."""
    for number in numbers:
        about = {"about": {"kind": "product", "name": products[number // 2 % len(products)]}} if number % 2 else {}
        body = " ".join(sentence(number + step) for step in range(8))
        kind = ["question", "story", "practice"][number % 3]
        change(administrator, "POST", "posts", {"kind": kind, "title": sentence(number), "body": body, **about})


def copy_posts(node: Any, count: int) -> None:
    """Writes `count` copies of the existing posts straight into the portal's topic."""
    lines = node.kcat("-C", "-t", "_portal", "-e", "-q", "-f", "%k\t%s\n").stdout.splitlines()
    posts = [json.loads(line.partition("\t")[2]) for line in lines if line.startswith("post/")]
    producer = Producer({"bootstrap.servers": node.bootstrap, "linger.ms": 20})
    for number in range(count):
        copy = posts[number % len(posts)] | {"id": f"{number:010}"}
        producer.produce("_portal", json.dumps(copy), f"post/{copy['id']}", partition=0)
        producer.poll(0)
    assert producer.flush(60) == 0


def sentence(seed: int) -> str:
    return f"Made-up events of {' '.join(random.Random(seed).sample(WORDS, 4))}."


def change(account: Any, method: str, path: str, body: object) -> None:
    answer = account.call(method, path, body)
    assert answer.ok, answer.text
