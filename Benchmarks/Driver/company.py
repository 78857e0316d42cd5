# SPDX-License-Identifier: Apache-2.0
"""A made-up company of any size on a standalone node, for all benchmarks of the portal.

Its teams, topics, applications, grants, schemas and consumer groups come through the public APIs, as a real company's do.
"""

import argparse
import json
import random
import subprocess
import time
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from confluent_kafka import ConsumerGroupTopicPartitions, Producer, TopicPartition
from confluent_kafka.admin import AdminClient

from harness.portal.api import Account, Portal

# So many teams are set up at once, because each call mostly waits for the disk.
WRITER_COUNT = 8
# A node whose jobs take less than this share of a processor has caught up.
QUIET_SHARE = 0.2
QUIET_SECONDS = 5
CATCH_UP_SECONDS_MAX = 900
WORDS = "orders payments stock prices refunds customers stores parcels invoices clicks suppliers vouchers".split()


def processor_milliseconds(pid: int) -> float:
    """Of all threads of a process, from its CPU clock."""
    return time.clock_gettime((~pid << 3) | 2) * 1_000


def sentence(seed: int) -> str:
    return f"Made-up events of {' '.join(random.Random(seed).sample(WORDS, 4))}."


def change(account: Account, method: str, path: str, body: object) -> Any:
    answer = account.call(method, path, body)
    assert answer.ok, (path, answer.status_code, answer.text)
    return answer.json() if answer.content else None


@dataclass(frozen=True)
class Size:
    """The number of teams, and what each of them has."""

    teams: int = 1_000
    topics: int = 20
    applications: int = 20
    # So many applications each read one topic of the previous team, and so many of those have a consumer group.
    grants: int = 5
    groups: int = 2
    # So many topics have an Avro schema.
    schemas: int = 5

    def add_options(self, parser: argparse.ArgumentParser) -> None:
        """Adds an option for each count, with this size as its default."""
        parser.add_argument("--tenants", type=int, default=self.teams)
        parser.add_argument("--topics", type=int, default=self.teams * self.topics, help="of all teams together")
        for name in ("applications", "grants", "groups", "schemas"):
            parser.add_argument(f"--{name}", type=int, default=getattr(self, name), help="of each team")

    @classmethod
    def of(cls, options: argparse.Namespace) -> "Size":
        return cls(options.tenants, max(1, options.topics // options.tenants), options.applications, options.grants,
                   options.groups, options.schemas)

    def topic_names(self, team: int) -> list[str]:
        """The topics are numbered through the whole company."""
        return [f"{team_name(team)}.events-{team * self.topics + number}" for number in range(self.topics)]

    def some_topics(self, count: int) -> list[str]:
        """The first topic of every team, then the second, and so on."""
        by_team = [self.topic_names(team) for team in range(self.teams)]
        return [name for names in zip(*by_team, strict=True) for name in names][:count]


def team_name(team: int) -> str:
    return f"team-{team:04}"


class Company:
    """Each team has a lead, who is no platform administrator."""

    def __init__(self, portal: Portal, size: Size, describe: Callable[[int], str] = sentence) -> None:
        """`describe` gives the description of the topic with this number."""
        self.portal, self.size, self.describe = portal, size, describe
        self.leads: dict[int, Account] = {}

    def lead(self, team: int) -> Account:
        if team not in self.leads:
            self.leads[team] = Account(self.portal.address, f"lead@{team_name(team)}.example")
        return self.leads[team]

    def grow(self, team_count: int | None = None) -> None:
        """Adds the teams that the node lacks, by default up to the whole size, and waits for the portal's jobs."""
        exists = self.portal.administrator.get
        missing = [team for team in range(team_count or self.size.teams) if not exists(f"tenants/{team_name(team)}").ok]
        admin = AdminClient({"bootstrap.servers": self.portal.node.bootstrap})
        with ThreadPoolExecutor(WRITER_COUNT) as writers:
            list(writers.map(self.found, missing))
            # Two neighbours need the same lead, and a lead's session is not for two threads.
            for parity in (0, 1):
                list(writers.map(lambda team: self.connect(team, admin), [team for team in missing if team % 2 == parity]))
        await_quiet(self.portal.node)

    def found(self, team: int) -> None:
        lead, name = self.lead(team), team_name(team)
        change(lead, "POST", "tenants", {"name": name, "costCentre": name[-2:], "contact": f"#{name}"})
        for place, topic in enumerate(self.size.topic_names(team)):
            number = team * self.size.topics + place
            change(lead, "POST", f"tenants/{name}/topics", {
                "name": topic.partition(".")[2], "partitions": 1, "description": self.describe(number)})
            if place < self.size.schemas:
                fields = [{"name": word, "type": "string"} for word in random.Random(number).sample(WORDS, 5)]
                schema = {"type": "record", "name": f"Event{number}", "fields": fields}
                change(lead, "POST", f"topics/{topic}/schemas/value/versions", {"schema": json.dumps(schema)})
        for number in range(self.size.applications):
            change(lead, "POST", f"tenants/{name}/applications", {"name": f"service-{number}"})
        lead.session.close()

    def connect(self, team: int, admin: AdminClient) -> None:
        """Lets a team read topics of the previous one."""
        if team == 0:
            return
        count = min(self.size.grants, self.size.applications)
        for number, topic in enumerate(self.size.topic_names(team - 1)[:count]):
            application = f"{team_name(team)}.service-{number}"
            grant(self.lead(team), application, self.lead(team - 1), topic)
            if number < self.size.groups:
                offsets = ConsumerGroupTopicPartitions(application, [TopicPartition(topic, 0, 0)])
                admin.alter_consumer_group_offsets([offsets], request_timeout=120)[application].result()
        for neighbour in (team - 1, team):
            self.lead(neighbour).session.close()


def grant(reader: Account, application: str, owner: Account, topic: str) -> None:
    wish = {"application": application, "operation": "read", "purpose": "Made-up reports"}
    request = change(reader, "POST", f"topics/{topic}/access", wish)["request"]
    change(owner, "POST", f"requests/{request}/approve", None)


def meter_tables(node: Any, topics: Sequence[str]) -> None:
    """Writes 31 days of usage for a table of 1 GiB on each topic. The tables themselves do not exist.

    No API can write the past, so these rows go straight into the portal's topic.
    """
    producer, now = Producer({"bootstrap.servers": node.bootstrap, "linger.ms": 20}), int(time.time() * 1_000)
    use = {"environment": "production", "tenant": "", "createdAt": now - 30 * 86_400_000, "measuredAt": now, "byteCount": 1 << 30,
           "byteHours": [24 << 30] * 31, "readBytes": [1 << 25] * 31, "queriedBytes": [1 << 25] * 31}
    for topic in topics:
        producer.produce("_portal", json.dumps(use | {"topic": topic}), f"lake-use/{topic}/production/", partition=0)
        producer.poll(0)
    assert producer.flush(60) == 0


def stop_and_write_usage(node: Any, executables: Path, **options: int) -> None:
    """Appends made-up reports of traffic to `__usage`. The options are those of `usage-history`."""
    described = json.loads(node.myelin("topic", "describe", "__usage", "--output", "json").stdout)
    node.stop()
    subprocess.run(
        [executables / "usage-history", "--data", node.data, "--topic-id=" + described["topics"][0]["topicId"],
         *(f"--{name}={value}" for name, value in options.items())], check=True)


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
    """Writes `count` copies of the existing posts straight into the portal's topic, because the API limits their rate."""
    lines = node.kcat("-C", "-t", "_portal", "-e", "-q", "-f", "%k\t%s\n").stdout.splitlines()
    posts = [json.loads(line.partition("\t")[2]) for line in lines if line.startswith("post/")]
    producer = Producer({"bootstrap.servers": node.bootstrap, "linger.ms": 20})
    for number in range(count):
        copy = posts[number % len(posts)] | {"id": f"{number:010}"}
        producer.produce("_portal", json.dumps(copy), f"post/{copy['id']}", partition=0)
        producer.poll(0)
    assert producer.flush(60) == 0
