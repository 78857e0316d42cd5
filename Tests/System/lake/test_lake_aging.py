# SPDX-License-Identifier: Apache-2.0
"""A table can grow old: rows and snapshots expire, and a query reads only the days that it asks about."""

import json
import os
import random
import subprocess
import time
from contextlib import closing
from pathlib import Path
from typing import Any

import pytest

from harness import node as nodes
from harness.clocks import IGNORED, set_clock
from harness.erasure import erase_and_wait, finished, request_privacy
from harness.lake.sales import BY_KEY, stored
from harness.lake.workers import PROMPT, Table, produce, sql
from harness.portal.api import Account, Pages, Portal
from harness.portal.command_line import tool
from harness.portal.tenant_clients import Team, answered
from harness.portal.visitor import Visitor
from harness.waiting import until

DAY = 86_400_000
PORTAL_SETTINGS = PROMPT | {"myelin.lake.snapshot.retention.ms": 500, "myelin.sql.timeout.ms": 120_000}


def ago(days: int) -> int:
    return int(time.time() * 1000) - days * DAY


def aged(portal: Portal, times: dict[str, int]) -> tuple[Team, Table]:
    """A table with a row for each name, which is its key and its value."""
    team = Team(portal, "shop")
    topic = team.topic("clicks", partitions=1, settings=BY_KEY)
    for name, timestamp in times.items():
        produce(portal.node.bootstrap, topic, [name], key=name, timestamp=timestamp)
    table = Table(team.account, topic)
    table.until(state="current", records=len(times))
    return team, table


def retain(account: Account, table: Table, days: int, status: int = 200, **query: str) -> Any:
    return answered(account.call("PUT", table.path, {"retentionDays": days}, params=query), status)


def test_a_table_of_personal_data_follows_the_retention_of_its_topic_and_obeys_its_policy(portal: Portal) -> None:
    team = Team(portal, "clinic")
    portal.node.myelin("policy", "set", team.name, "retention.ms=..30d", "--topics", f"{team.name}.*")
    topic = team.topic("visits", classification="personal", settings={"retention.ms": "30d"})
    for name, days in {"bygone": 20, "recent": 2}.items():
        produce(portal.node.bootstrap, topic, [name], timestamp=ago(days))
    table = Table(team.account, topic)
    table.until(records=2, retentionDays=30, inheritsRetention=True)
    for days in (0, 31):
        assert retain(team.account, table, days, 422)["validValue"] == "30"

    answered(team.account.call("PATCH", f"topics/{topic}", {"settings": {"retention.ms": "7d"}},
                               params={"accept": f"records:{topic}:retention.ms=604800000"}))
    table.until(records=1, retentionDays=7)
    assert table.values() == ["recent"]
    assert "inheritsRetention" not in retain(team.account, table, 14)


def test_a_confirmed_retention_deletes_the_old_files_of_a_quiet_table(portal: Portal) -> None:
    team, table = aged(portal, {"ancient": ago(40), "bygone": ago(20), "recent": ago(2), "in-seconds": ago(0) // 1000})
    [source] = sql(team.account, f"FROM {table.name} WHERE _timestamp > now() - INTERVAL 7 DAY")["tables"]
    assert 0 < source["scannedBytes"] < source["sizeBytes"] / 3
    retain(team.account, table, -1, 422)
    assert retain(team.account, table, 60)["retentionDays"] == 60
    assert "deletes 2 rows" in retain(team.account, table, 7, 409)["detail"]
    command = ("table", "create", table.describe()["topic"], "--retention-days", "7")
    refusal = tool(portal, team.account, *command).stderr
    assert "deletes 2 rows" in refusal and "--yes" in refusal and table.describe()["retentionDays"] == 60
    assert tool(portal, team.account, *command, "--yes").returncode == 0
    until(lambda: len(list(table.folder().glob("data/*"))) == 2, facts=table.describe)
    assert table.values() == ["in-seconds", "recent"]
    assert "before 1971: 1." in str(table.describe()["warnings"])
    assert "7 days" in Pages(portal.address, team.account).text(f"/{table.path}")


@pytest.mark.long
def test_the_page_keeps_the_retention_while_it_asks_for_the_confirmation(portal: Portal, browser: Visitor) -> None:
    team, table = aged(portal, {"bygone": ago(20), "recent": ago(0)})
    browser.sign_in(team.account)
    browser.visit(table.path)
    browser.click("=Change the retention", loads=False)
    browser.run("document.querySelector('#retentionDays').value = '5'")
    browser.click("=Set the retention")
    assert "deletes 1 row" in browser.text()
    browser.fill("#retention-confirm", table.describe()["topic"])
    browser.click("=Set the retention")
    assert table.until(records=1)["retentionDays"] == 5


@pytest.mark.long
def test_an_erasure_reaches_expired_rows_in_earlier_snapshots() -> None:
    with closing(Portal(**PROMPT)) as portal:
        team, table = aged(portal, {"old-customer": ago(40), "new-customer": ago(0)})
        retain(team.account, table, 7, confirm="true")
        topic = table.until(records=1)["topic"]
        assert table.load().current_snapshot().summary.operation.value == "delete"
        assert "old-customer" in stored(table.folder())
        erase_and_wait(portal.node, topic, "old-customer")
        assert "old-customer" not in stored(table.folder())


@pytest.mark.long
def test_a_clock_that_jumps_expires_no_row(movable: dict[str, str], tmp_path: Path) -> None:  # noqa: F811
    with closing(Portal(tmp_path / "data", **PORTAL_SETTINGS)) as portal:
        team, table = aged(portal, {"first": ago(30), "second": ago(20), "kept": ago(0)})
        portal.node.stop()
        portal.node.environment |= movable
        portal.node.start()
        # The node takes the first jump for a sleep, and the second for a fault.
        for jump, line, days, count in ((3, "Retention does not count that time", 21, 2), (400, IGNORED, 1, 1)):
            set_clock(portal.node, jump)
            portal.node.says(line)
            retain(team.account, table, days, confirm="true")
            until(lambda: table.describe()["records"] <= count, facts=table.describe)
            assert table.describe()["records"] == count


@pytest.mark.long
def test_a_table_larger_than_the_cache_can_be_queried_and_searched(bucket: Any, monkeypatch: pytest.MonkeyPatch) -> None:
    for name, value in (bucket.environment | {"AWS_EC2_METADATA_DISABLED": "true"}).items():
        monkeypatch.setenv(name, value)
    lake = {"myelin.lake.url": f"s3://{bucket.name}/lake", "myelin.store.endpoint": bucket.settings["myelin.store.endpoint"]}
    with closing(Portal(**lake, **{"myelin.sql.cache.bytes": 1 << 20})) as portal:
        team, table = aged(portal, {"ann": ago(30), "bob": ago(0)})
        topic = table.describe()["topic"]
        produce(portal.node.bootstrap, topic, [os.urandom(500).hex() for _ in range(3000)], key="cy", timestamp=ago(9))
        assert table.until(records=3002)["sizeBytes"] > 1 << 20
        assert "Bound _timestamp" in sql(team.account, f"SELECT count(*) FROM {table.name}", 422)["detail"]
        assert "nothing" in sql(team.account, f"SELECT nothing FROM {table.name} WHERE _timestamp > now()", 422)["detail"]
        assert sql(team.account, f"SELECT _value FROM {table.name} WHERE _timestamp >= current_date - 1")["rows"] == [["bob"]]
        assert sql(team.account, f"DESCRIBE {table.name}")["tables"][0]["scannedBytes"] == 0
        portal.node.myelin("topic", "trim", topic, "--before", "end", "--yes")
        officer = portal.privacy_officer()
        places = finished(officer, request_privacy(officer, "find", "ann"))["places"].values()
        assert [one["found"] for one in places if "tableOf" in one] == [[1]]


class Questions:
    """Random queries. Each source has the columns `_timestamp` and `n`, whatever it has made of them."""

    def __init__(self, seed: int, table: str) -> None:
        self.random = random.Random(seed)
        self.table = table

    def moment(self) -> str:
        days = self.random.randrange(-1, 9)
        date = time.strftime("%F", time.gmtime(ago(days) / 1000))
        return self.random.choice([
            f"current_date - {days}", f"now() - INTERVAL ({days}) DAY", f"today() - INTERVAL ({days * 12}) HOUR", f"'{date}'",
            f"DATE '{date}'", f"TIMESTAMP '{date} 23:59:59.999'", f"TIMESTAMPTZ '{date} 02:00:00+02'",
            self.random.choice(["NULL", "'infinity'", "'-infinity'", f"(SELECT max(_timestamp) FROM {self.table})"])])

    def condition(self, prefix: str = "", depth: int = 2) -> str:
        pick = self.random.choice
        if depth and self.random.random() < 0.3:
            return pick(["({} AND {})", "({} OR {})", "NOT ({} OR {})"]).format(*(self.condition(prefix, depth - 1) for _ in range(2)))
        value = pick(["{}", "{}", "{}", "{}::DATE", "{}::DATE", "{}::TIMESTAMP", "date_trunc('day', {})", pick([
            "({} + INTERVAL 1 DAY)", "({} AT TIME ZONE 'Asia/Tokyo')::DATE", "{}::TIMESTAMP::TIMESTAMP_S::TIMESTAMP"])])
        value = value.format(f"{prefix}_timestamp")
        sign = pick(["<", "<=", "=", ">=", ">"])
        first, second = self.moment(), self.moment()
        return pick([
            f"{value} {sign} {first}", f"{first} {sign} {value}", f"{value} BETWEEN {first} AND {second}",
            f"{value} IN ({first}, {second})",
            pick([f"{value} IS NULL", f"{value} <> {first}", f"{value} NOT IN ({first}, {second})", f"{prefix}n % 2 = 0"])])

    def source(self, depth: int) -> str:
        pick = self.random.choice
        if depth == 0:
            return f"(SELECT _timestamp, _offset AS n FROM {self.table})"
        one, other = self.source(depth - 1), self.source(depth - 1)
        join = pick(["JOIN", "LEFT JOIN", "RIGHT JOIN", "FULL JOIN"])
        return "({})".format(pick([
            f"FROM {one} WHERE {self.condition()}",
            f"SELECT _timestamp + INTERVAL 2 DAY AS _timestamp, n FROM {one} WHERE {self.condition()}",
            f"SELECT _timestamp::DATE::TIMESTAMPTZ AS _timestamp, n FROM {one}",
            f"SELECT _timestamp, n FROM (SELECT n, _timestamp, _timestamp - INTERVAL 3 DAY FROM {one}) t(n, other, _timestamp)",
            f"SELECT {pick('ab')}._timestamp, a.n FROM {one} a {join} {other} b ON a.n = b.n + 4 AND {self.condition(pick(['a.', 'b.']))}",
            f"WITH c AS {one} SELECT a._timestamp, b.n FROM c a, c b WHERE {self.condition('a.')} AND {self.condition('b.')}",
            f"FROM {one} {pick(['UNION ALL', 'EXCEPT', 'INTERSECT'])} FROM {other} WHERE {self.condition()}",
            f"SELECT _timestamp, rank() OVER (ORDER BY _timestamp) AS n FROM {one}",
            f"FROM {one} ORDER BY ALL LIMIT 7",
            f"SELECT min(_timestamp) AS _timestamp, n % 5 AS n FROM {one} GROUP BY n % 5",
            f"FROM {one} a WHERE NOT EXISTS (FROM {other} b WHERE b.n = a.n + 3 AND {self.condition(pick(['a.', 'b.']))})"]))

    def query(self) -> str:
        return f"SELECT count(*), sum(hash(n, _timestamp) % 1000) FROM {self.source(self.random.randrange(3))} WHERE {self.condition()}"


@pytest.mark.long
def test_skipped_files_change_no_answer(portal: Portal) -> None:
    """MYELIN_SEEDS sets the number of queries."""
    midnight = ago(0) // DAY * DAY
    times = [midnight - days * DAY + part for days in range(1, 8) for part in (0, DAY // 2, DAY - 1)[days % 3 == 0:]]
    team, table = aged(portal, {str(one): one for one in [*times, midnight]})
    files = [task.file.file_path.removeprefix("file://") for task in table.load().scan().plan_files()]
    queries = [Questions(seed, table.name).query() for seed in range(int(os.environ.get("MYELIN_SEEDS", 100)))]

    def from_all_files() -> list[Any]:
        script = f"SET TimeZone='UTC'; CREATE SCHEMA {table.name.split('.')[0]}; CREATE VIEW {table.name} AS FROM read_parquet({files});"
        script += "".join(f"\nSELECT json_array(*COLUMNS(*)) FROM ({query});" for query in queries)
        lines = subprocess.check_output([nodes.DUCKDB, "-no-init", "-bail", "-list", "-noheader"], input=script, text=True)
        return [json.loads(line) for line in lines.splitlines()]

    # Noon or midnight may pass meanwhile.
    before = from_all_files()
    answers = [sql(team.account, query) for query in queries]
    for query, answer, *expected in zip(queries, answers, before, from_all_files(), strict=True):
        assert answer["rows"][0] in expected, query
    assert sum(0 < one["tables"][0]["scannedBytes"] < one["tables"][0]["sizeBytes"] for one in answers) >= len(queries) / 5
