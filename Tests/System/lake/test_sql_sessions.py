# SPDX-License-Identifier: Apache-2.0
"""A model of who may read what, against the portal's warm DuckDB processes and its spooled results."""

import json
import os
import random
import signal
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, suppress
from dataclasses import dataclass, field
from pathlib import Path

import pytest
import requests

from harness.lake.workers import produce, sql
from harness.marks import long
from harness.portal.api import Portal
from harness.portal.tenant_clients import Team, answered
from harness.registry import Registry, record
from harness.waiting import PROMISED, until

SESSION_COUNT_MAX = 3
PORTAL_SETTINGS = {"myelin.sql.sessions": SESSION_COUNT_MAX, "myelin.sql.timeout.ms": 120_000}
FIELDS = ("email", "phone")


def sessions(portal):
    """The node's children that run queries, each with the number of its writes. The lake worker's are not niced."""
    found, node = {}, portal.node.process.pid
    for path in Path(f"/proc/{node}/task").glob("*/children"):
        with suppress(OSError):
            for child in map(int, path.read_text().split()):
                if os.getpriority(os.PRIO_PROCESS, child) > os.getpriority(os.PRIO_PROCESS, node):
                    found[child] = Path(f"/proc/{child}/io").read_text().split("syscw:")[1].split()[0]
    return found


def spools(portal):
    """The names of the node's unnamed files that are larger than any table here."""
    found = set()
    for descriptor in Path(f"/proc/{portal.node.process.pid}/fd").iterdir():
        with suppress(OSError):
            if "/sql-cache/" in (target := str(descriptor.readlink())) and descriptor.stat().st_size > 1 << 20:
                found.add(target)
    return found


@dataclass
class Topic:
    name: str
    people: list
    masks: list = field(default_factory=list)
    #: Whether its table may be withheld, because an erasure or a mask has not reached the files yet.
    is_unsettled: bool = False


@dataclass
class Holder:
    """A process or a slow reader, with the topics that it may have been given."""

    account: object
    topics: set
    export: requests.Response | None = None


class World:
    def __init__(self, portal, chance):
        self.portal, self.chance, self.owner = portal, chance, Team(portal, "shop")
        self.topics = [self.topic(f"people{number}", has_table=number > 0) for number in range(3)]
        self.accounts = [Team(portal, "analysts").account for _ in range(3)]
        self.grants = {}
        #: By the id of the process, and by the name of the spool's file.
        self.processes, self.readers = {}, {}
        for account in self.accounts:
            for topic in chance.sample(self.topics, 2):
                self.grant(account, topic)

    def topic(self, name, has_table):
        people, account = [f"person{number}" for number in range(8)], self.owner.account
        name = self.owner.topic(name, settings={"myelin.erasure.subject": "key"})
        for person in people:
            value = json.dumps({"id": person} | {one: f"{one} of {person}" for one in FIELDS})
            answered(account.post(f"topics/{name}/records", {"key": person, "value": value}), 201)
        if has_table:
            answered(account.call("PUT", f"topics/{name}/table", {"lagSeconds": 1, "infer": True}))
            until(lambda: self.owner.get(f"topics/{name}/table")["records"] == len(people))
        return Topic(name, people)

    def grant(self, account, topic):
        if (account, topic.name) not in self.grants:
            request = answered(account.post(f"topics/{topic.name}/access", {"purpose": "SQL"}), 202)["request"]
            answered(self.owner.account.post(f"requests/{request}/approve"))
            self.grants[account, topic.name] = request

    def revoke(self, account, topic):
        if request := self.grants.pop((account, topic.name), None):
            answered(self.owner.account.post(f"requests/{request}/revoke"))
            self.expect_end(lambda holder: holder.account is account and topic.name in holder.topics)

    def mask(self, _, topic):
        if len(topic.masks) < len(FIELDS):
            topic.masks, topic.is_unsettled = list(FIELDS[:len(topic.masks) + 1]), True
            answered(self.owner.account.call("PATCH", f"topics/{topic.name}", {"maskedFields": topic.masks}))
            self.expect_end(lambda holder: topic.name in holder.topics)

    def erase(self, _, topic):
        if len(topic.people) > 1:
            person, topic.is_unsettled = topic.people.pop(), True
            order = answered(self.owner.account.post("erasures", {"topic": topic.name, "subjects": [person]}), 202)
            self.expect_end(lambda holder: topic.name in holder.topics)
            until(lambda: self.owner.get(f"erasures/{order['id']}")["stage"] == "certified")

    def disable(self, account, _):
        answered(self.portal.administrator.call("PATCH", f"accounts/{account.email}", {"isDisabled": True}))
        self.expect_end(lambda holder: holder.account is account)
        self.accounts[self.accounts.index(account)] = Team(self.portal, "analysts").account

    def expect_end(self, is_denied):
        """Without a further query, the processes end and the spools are freed. Their readers get no more."""
        processes, readers = ({key for key, holder in held.items() if is_denied(holder)} for held in (self.processes, self.readers))
        until(lambda: not processes & sessions(self.portal).keys() and not readers & spools(self.portal))
        for name in readers:
            with self.readers.pop(name).export as export, pytest.raises(requests.exceptions.ChunkedEncodingError):
                list(export.iter_content(1 << 20))

    def ask(self, account, topic, query, **options):
        """Returns the answer if it has rows, and notes which process has served it."""
        before = sessions(self.portal)
        answer = account.session.post(f"{account.address}/api/v1/sql", json={"query": query}, **options)
        if (account, topic.name) in self.grants:
            assert answer.ok or answer.status_code == 409 and topic.is_unsettled, answer.text
        else:
            assert answer.status_code == 403, answer.text
        after = until(lambda: [now] if len(now := sessions(self.portal)) <= SESSION_COUNT_MAX else None)[0]
        # A process gets the files of the one that it replaces, unless a rewritten table has ended that one.
        ended = [self.processes[process] for process in before.keys() - after.keys() if process in self.processes]
        inherited = {name for holder in ended if holder.account is account for name in holder.topics}
        if any(one.is_unsettled and one.name in inherited for one in self.topics):
            inherited = set()
        for process in (process for process, writes in after.items() if writes != before.get(process)):
            holder = self.processes.setdefault(process, Holder(account, inherited))
            assert holder.account is account
            if answer.ok:
                holder.topics.add(topic.name)
        return answer if answer.ok else None

    def query(self, account, topic):
        if answer := self.ask(account, topic, f"FROM {topic.name}"):
            assert sorted(row[answer.json()["columns"].index("id")] for row in answer.json()["rows"]) == topic.people
            assert [one for one in FIELDS if f"{one} of " not in answer.text] == topic.masks

    def read_slowly(self, account, topic):
        """The sockets hold only a part of the 20 MB, so the portal waits for this reader."""
        before, query = spools(self.portal), f"SELECT repeat(id, 15000) FROM (FROM {topic.name} LIMIT 1), range(200)"
        if len(self.readers) < 3 and (export := self.ask(account, topic, query, params={"format": "csv"}, stream=True)):
            (name,) = spools(self.portal) - before
            self.readers[name] = Holder(account, {topic.name}, export)

    def step(self):
        weights = {
            self.query: 14, self.read_slowly: 3, self.grant: 4, self.revoke: 3, self.mask: 1, self.erase: 1, self.disable: 1}
        (action,) = self.chance.choices(list(weights), list(weights.values()))
        action(self.chance.choice(self.accounts), self.chance.choice(self.topics))


def test_a_node_starts_duckdb_for_the_first_query_and_keeps_it_for_the_next(portal):
    account = portal.account()
    assert not sessions(portal)
    answered(account.post("sql", {"query": "SELECT 1"}))
    (process,) = sessions(portal)
    answered(account.post("sql", {"query": "SELECT nothing"}), 422)
    assert account.post("sql", {"query": "SELECT 2"}, params={"format": "csv"}).ok
    assert list(sessions(portal)) == [process]


def test_an_erasure_that_is_ordered_at_the_cluster_ends_an_idle_session(portal):
    team, before = Team(portal, "shop"), sessions(portal)
    topic = team.topic("people", settings={"myelin.erasure.subject": "key"})
    produce(portal.node.bootstrap, topic, ['{"name": "ann"}'], key="ann")
    started = until(lambda: sql(team.account, f"FROM {topic}") and sessions(portal).keys() - before.keys())
    portal.node.myelin("erase", "start", "--topic", topic, "--subject", "ann", "--yes")
    until(lambda: not started & sessions(portal).keys(), seconds=PROMISED)


def test_a_tag_of_which_the_portal_makes_no_mask_ends_an_idle_session(portal):
    team, registry = Team(portal, "shop"), Registry(portal.node.registry)
    topic, subject, schema = team.topic("people"), "org.example.Person", json.loads(record("Person", "email"))
    produce(portal.node.bootstrap, topic, [f"\0\0\0\0{chr(registry.register(subject, json.dumps(schema)))}\10ann@"])
    before = sessions(portal)
    assert sql(team.account, f"SELECT email FROM {topic}")["rows"] == [["ann@"]]
    # The first schema may end the process too, as soon as the portal hears of it.
    started = sessions(portal).keys() - before.keys()
    schema["fields"][0]["confluent:tags"] = ["PII"]
    registry.register(subject, json.dumps(schema))
    until(lambda: not started & sessions(portal).keys(), seconds=PROMISED)
    assert team.get(f"topics/{topic}")["maskedFields"] == []


def test_a_node_stops_cleanly_during_a_query():
    with closing(Portal(**PORTAL_SETTINGS)) as portal, ThreadPoolExecutor() as pool:
        pool.submit(portal.administrator.post, "sql", {"query": "SELECT sum(hash(range)) FROM range(1000000000000000)"})
        until(lambda: sessions(portal))
        portal.node.process.send_signal(signal.SIGINT)
        assert portal.node.process.wait(PROMISED) == 0
        assert "EventLoop" not in "".join(portal.node.errors)


@pytest.mark.parametrize("seed", [1, *long(2, 3, 4)])
def test_no_session_or_spool_keeps_what_its_account_may_not_read(portal, seed):
    world = World(portal, random.Random(seed))
    for _ in range(50):
        world.step()
    # No other change has broken these off.
    for reader in world.readers.values():
        with reader.export as export:
            assert export.content.count(b"\n") == 201
