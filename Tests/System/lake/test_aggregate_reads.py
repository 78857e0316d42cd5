# SPDX-License-Identifier: Apache-2.0
"""An aggregate's output gives each group's latest row in SQL, by key and on its page, and so does any topic with its mark."""

import json
from contextlib import closing
from urllib.parse import quote

import pytest
import requests

from harness import links
from harness.http_reads import value_of
from harness.lake.workers import sql
from harness.portal.api import Pages, Portal
from harness.portal.api_world import problem
from harness.portal.tenant_clients import Team, answered
from harness.waiting import PATIENCE, until
from lake.derived import Derived

PORTAL_SETTINGS = {"myelin.sql.timeout.ms": 120_000}
MARK = "myelin.aggregate"
STORES = ["Rome", "", None, "\0", "''", "Köln/Süd: 5% & more+?#"]


@pytest.fixture(scope="module")
def sold(portal: Portal) -> Derived:
    """Each store has had the total 1, and has 2 now."""
    team = Team(portal, "shop")
    sales, writer = team.topic("sales"), team.application("till")
    records = [{"value": json.dumps({"store": store})} for store in STORES]
    assert not writer.write(sales, records)
    sold = Derived(team, "sold", f"SELECT store, count(*) AS units FROM {sales} GROUP BY store")
    sold.records(len(STORES))
    assert not writer.write(sales, records)
    until(lambda: [row["units"] for row in sold.latest().values()] == [2] * len(STORES), facts=sold.show)
    return sold


def total(team: Team, topic: str) -> int:
    return int(sql(team.account, f"SELECT sum(units) FROM {topic}")["rows"][0][0])


def test_each_group_is_found_by_its_key_and_by_its_value(portal: Portal, sold: Derived) -> None:
    for key, row in sold.latest().items():
        path = "%00" if row.get("store") is None else quote(row["store"], safe="").replace("%00", "%C0%80")
        assert [value_of(portal.node.registry, sold.topic, one) for one in (key, path)] == [row, row]
    assert value_of(portal.node.registry, sold.topic, "Oslo") is None


def test_a_key_is_missing_once_an_aggregate_without_rows_has_caught_up(portal: Portal, sold: Derived) -> None:
    many = Derived(sold.team, "many", f"SELECT store FROM {sold.team.name}.sales GROUP BY store HAVING count(*) > 9")
    assert value_of(portal.node.registry, many.topic, "Rome") is None


def test_no_key_is_missing_while_no_worker_has_computed_the_totals() -> None:
    with closing(Portal(**{"myelin.lake.concurrency": 0})) as idle:
        team = Team(idle, "shop")
        count = Derived(team, "count", f"SELECT count(*) AS n FROM {team.topic('sales')}")
        until(lambda: "first totals" in requests.get(f"{idle.node.registry}/topics/{count.topic}/keys/all", timeout=PATIENCE).text)


def test_the_name_adds_up_no_history_and_neither_does_that_of_a_filtered_copy(sold: Derived) -> None:
    team = sold.team
    assert (sql(team.account, f"FROM {sold.topic}")["columns"], total(team, sold.topic)) == (["store", "units"], 2 * len(STORES))
    copy = Derived(team, "rome", f"SELECT store, units FROM {sold.topic} WHERE store = 'Rome'")
    copy.has({"Rome": {"store": "Rome", "units": 2}})
    assert total(team, copy.topic) == 2
    assert MARK in problem(team.account.call("PATCH", f"topics/{sold.topic}", {"settings": {MARK: ""}}), 422)["detail"]


def test_the_mark_holds_from_the_first_query_of_a_topic_that_the_portal_has_not_made(portal: Portal) -> None:
    team = Team(portal, "shop")
    links.create(portal.node, topic := f"{team.name}.arrived", 1, {MARK: "true"})
    links.produce(portal.node, topic, [("Rome", '{"store": "Rome", "units": 1}'), ("Rome", '{"store": "Rome", "units": 5}')])
    assert sql(team.account, f"FROM {topic}")["rows"] == [["Rome", 5]]
    refused = team.account.post(f"tenants/{team.name}/derived-topics", {"name": "all", "query": f"SELECT sum(units) AS units FROM {topic}"})
    assert "would count each version" in problem(refused, 409)["detail"]
    answered(team.account.call("PATCH", f"topics/{topic}", {"settings": {MARK: ""}}))
    assert total(team, topic) == 6


def test_a_visit_of_its_page_is_audited_once_however_often_the_page_refreshes(portal: Portal, sold: Derived) -> None:
    team = sold.team
    answered(team.account.call("PATCH", f"topics/{sold.topic}", {"classification": "personal"}))
    pages, page = Pages(portal.address, team.account), f"/teams/{team.name}/derived-topics/sold"

    def read(count: int, headers: dict[str, str]) -> None:
        for _ in range(count):
            until(lambda: "Köln" in pages.session.get(pages.address + page, headers=headers).text, "the page has its rows")

    def entry_count() -> int:
        return sum(sold.topic in json.dumps(entry) for entry in portal.audit("--action", "ReadRecords"))
    read(3, {"Refresh-Part": "groups"})
    assert until(entry_count) == 1
    read(1, {})
    until(lambda: entry_count() > 1, "a new visit has its own entry")
