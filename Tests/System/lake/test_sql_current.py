# SPDX-License-Identifier: Apache-2.0
"""A query of a current state, and the join of a derived topic, see every change that was committed before them."""

import json
import random
import time

import pytest

from harness.lake.workers import Table, sql
from harness.marks import long
from harness.portal.api import Portal
from harness.portal.tenant_clients import Team, answered
from harness.producer import Producer
from harness.waiting import PATIENCE, until
from lake.derived import Derived

RECORD_COUNT_MAX = 2_000
# Queries run while the worker commits, so replaced files have to stay for the usual time.
PORTAL_SETTINGS = {"myelin.lake.lease.ms": 1000, "myelin.sql.tail.records": RECORD_COUNT_MAX, "myelin.sql.timeout.ms": 120_000}
DAY = 86_400


class Stream:
    """A new topic with two partitions."""

    def __init__(self, portal: Portal, team: Team, name: str = "items", **topic: object) -> None:
        self.team, self.topic = team, team.topic(name, partitions=2, **topic)
        self._producer, self._position = Producer(portal.node.client), 0

    def write(self, values: dict[str | None, object]) -> None:
        for key, value in values.items():
            self._producer.produce(self.topic, value and json.dumps(value), key)
        assert self._producer.flush(PATIENCE) == 0

    def send(self, op: str, row: dict[str, object] | None = None, snapshot: str = "false") -> None:
        """An event of Debezium without a schema, whose key is the row's first column."""
        self._position += 1
        source = {"connector": "postgresql", "name": "shop", "table": "items", "snapshot": snapshot, "lsn": self._position}
        event = {"before": None, "after": None if op == "d" else row, "source": source, "op": op, "ts_ms": int(time.time() * 1000)}
        self.write({row and json.dumps(dict([next(iter(row.items()))])): event})

    def rows(self, columns: str) -> list[list[object]]:
        answer = sql(self.team.account, f"SELECT {columns} FROM {self.topic}_current ORDER BY ALL")
        assert "warnings" not in answer, answer["warnings"]
        return answer["rows"]

    def refusal(self, status: int = 422) -> str:
        return sql(self.team.account, f"FROM {self.topic}_current", status)["detail"]


def test_a_query_has_each_change_without_a_table_without_a_state_and_with_both(portal: Portal) -> None:
    team = Team(portal, "shop")
    items = Stream(portal, team, settings={"cleanup.policy": "compact"})
    assert items.rows("count(*)") == [[0]]
    items.write({"a": {"n": 1}, "b": {"n": 2}, "c": {"n": 3}})
    items.write({"a": {"n": 4}, "b": None})
    assert items.rows("_key, n") == [["a", 4], ["c", 3]]
    sql(Team(portal, "other").account, f"FROM {items.topic}_current", 403)
    Table(team.account, items.topic, lag_seconds=DAY, infer=True).until(records=5)
    items.write({"c": None, "d": {"n": 5}})
    assert items.rows("_key, n") == [["a", 4], ["d", 5]]
    table = Table(team.account, items.topic, lag_seconds=DAY, current=True)
    table.until_served()
    count = table.describe()["records"]
    items.write({"a": None, "b": {"n": 0.5, "note": "new"}})
    assert items.rows("_key, n::DOUBLE, note") == [["b", 0.5, "new"], ["d", 5, None]]
    assert table.describe()["records"] == count
    # Only the worker can give the earlier rows their text.
    items.write({"e": {"n": "n/a"}})
    assert items.rows("_key, n::VARCHAR") == [["b", "0.5"], ["d", "5"], ["e", "n/a"]]


@pytest.mark.parametrize("has_state", [False, *long(True)])
def test_a_change_stream_follows_snapshots_truncates_and_unsent_values_at_once(portal: Portal, has_state: bool) -> None:
    team = Team(portal, "shop")
    items, columns = Stream(portal, team), "after->>'id', after->>'text'"
    items.send("r", {"id": 1, "text": "a"}, "first")
    items.send("r", {"id": 2, "text": "b"}, "last")
    if has_state:
        Table(team.account, items.topic, lag_seconds=DAY, current=True).until_served()
    items.send("u", {"id": 1, "text": "__debezium_unavailable_value"})
    items.send("d", {"id": 2})
    assert items.rows(columns) == [["1", "a"]]
    items.send("t")
    items.send("c", {"id": 3, "text": "c"})
    assert items.rows(columns) == [["3", "c"]]
    items.send("u", {"item_id": 3, "text": "c"})
    assert ("fields of the key" in items.refusal(409)) if has_state else ("--current" in items.refusal())
    if not has_state:
        items.send("r", {"item_id": 3, "text": "d"}, "last")
        assert items.rows("after->>'text'") == [["d"]]


def test_a_state_without_a_worker_tells_masked_keys_apart_and_is_refused_if_it_would_lack_keys(portal: Portal) -> None:
    team = Team(portal, "shop")
    people = Stream(portal, team, "people", maskedFields=["email"])
    for number, name in enumerate(["ann", "bob", "ann"]):
        people.write({json.dumps({"email": f"{name}@example.org"}): {"email": f"{name}@example.org", "n": number}})
    assert people.rows("n") == [[1], [2]] and "example.org" not in str(people.rows("*"))
    people.write({None: {"n": 3}})
    assert "no key" in sql(team.account, f"FROM {people.topic}_current")["warnings"][0]
    trimmed, many = Stream(portal, team, "trimmed"), Stream(portal, team, "many")
    trimmed.write({str(key): {"n": 1} for key in range(20)})
    portal.node.myelin("topic", "trim", trimmed.topic, "--before", "1", "--yes")
    assert "keys may be missing" in trimmed.refusal()
    many.write({str(key): {"n": 1} for key in range(RECORD_COUNT_MAX + 1)})
    assert f"myelin table create {many.topic} --current" in many.refusal()


def test_a_query_outlasts_a_rewrite_and_waits_for_a_state_far_behind(portal: Portal) -> None:
    items = Stream(portal, Team(portal, "shop"))
    items.write({"a": {"n": 1}})
    table = Table(items.team.account, items.topic, current=True, infer=True)
    table.until_served()
    items.write({"b": {"n": 0.5}})
    now = time.time()
    until(lambda: (items.rows("sum(n)::DOUBLE") == [[1.5]] or pytest.fail("the sum is wrong")) and table.current_until() >= now)
    Table(items.team.account, items.topic, lag_seconds=DAY)
    items.write({str(key): {"n": 1} for key in range(RECORD_COUNT_MAX + 1)})
    assert items.rows("count(*)") == [[RECORD_COUNT_MAX + 3]]


def test_a_join_needs_no_set_up_and_sees_the_row_before_its_record(portal: Portal) -> None:
    team = Team(portal, "shop")
    prices, orders = Stream(portal, team, "prices"), Stream(portal, team, "orders")
    prices.write({"1": {"id": 1, "price": 10}})
    orders.write({"o": {"id": 1}})
    query = f"SELECT price FROM {orders.topic} LEFT JOIN {prices.topic}_current USING (id)"
    assert answered(team.account.post(f"tenants/{team.name}/derived/preview", {"query": query}))["rows"] == [[10]]
    assert team.get("tables")["items"] == []
    priced = Derived(team, "priced", query)
    assert priced.rows(1) == [{"price": 10}]
    for count in (2, 3):
        prices.write({"1": {"id": 1, "price": count}})
        orders.write({"o": {"id": 1}})
        assert priced.rows(count)[-1] == {"price": count}


@pytest.mark.long
def test_another_teams_lookup_needs_the_state_of_its_owner(portal: Portal) -> None:
    owner, team = Team(portal, "crm"), Team(portal, "shop")
    prices, orders = Stream(portal, owner, "prices"), Stream(portal, team, "orders")
    prices.write({"1": {"id": 1, "price": 10}})
    orders.write({"o": {"id": 1}})
    owner.grant(team.application("reports"), prices.topic)
    body = {"name": "priced", "query": f"SELECT price FROM {orders.topic} JOIN {prices.topic}_current USING (id)"}
    assert f"Ask team {owner.name}" in answered(team.account.post(f"tenants/{team.name}/derived-topics", body), 422)["detail"]


@pytest.mark.long
def test_each_answer_is_right_across_the_commits_of_the_worker(portal: Portal) -> None:
    team, numbers, wanted = Team(portal, "shop"), random.Random(1), {}
    items = Stream(portal, team)
    items.write({"0": {"n": 0}})
    items.write({"0": None})
    table = Table(team.account, items.topic, current=True, infer=True)
    for number in range(60):
        key, value = str(numbers.randrange(20)), numbers.choice([None, {"n": number}, {"n": number}])
        items.write({key: value})
        wanted[key] = value
        assert items.rows("_key, n") == sorted([key, value["n"]] for key, value in wanted.items() if value)
    table.until_current()
    stored = table.load("_current").scan().to_arrow().to_pylist()
    assert sorted([row["_key"], row["n"]] for row in stored) == items.rows("_key, n")
