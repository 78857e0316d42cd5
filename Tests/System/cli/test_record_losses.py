# SPDX-License-Identifier: Apache-2.0
"""A change by the tool or the portal counts the records that it would destroy, and waits for acceptance."""

import html
import re
import time
from pathlib import Path

import pytest

from harness.portal.api import Pages, Portal
from harness.portal.command_line import Tool
from harness.portal.tenant_clients import Team, answered

DAY = 86_400_000


@pytest.fixture
def team(portal: Portal) -> Team:
    return Team(portal, "shop")


@pytest.fixture
def orders(team: Team) -> str:
    """Keeps 30 days, and has three records of ten days ago and two of yesterday."""
    topic, now = team.topic("orders", settings={"retention.ms": "30d"}), int(time.time()) * 1_000
    records = [{"key": "a", "value": "x", "timestamp": now - days * DAY} for days in (10, 10, 10, 1, 1)]
    assert not team.application("app").write(topic, records)
    return topic


def retention(team: Team, topic: str) -> int:
    return team.get(f"topics/{topic}")["live"]["retentionMilliseconds"]


@pytest.mark.parametrize(("setting", "count"), [
    ("retention.ms=5d", 3), ("retention.ms=7m", 5), ("retention.bytes=1", 5), ("cleanup.policy=compact", 5),
    ("retention.ms=20d", 0), ("retention.ms=-1", 0), ("retention.bytes=1GiB", 0)])
def test_the_dry_run_and_the_command_have_one_count(portal: Portal, orders: str, setting: str, count: int) -> None:
    planned = portal.node.myelin("topic", "alter", orders, "--set", setting, "--dry-run")
    done = portal.node.myelin("topic", "alter", orders, "--set", setting, check=False)
    assert done.returncode == (2 if count else 0), done.stderr
    for said in (planned.stderr, done.stderr):
        assert re.findall(r"deletes up to (\d+) records", said) == ([str(count)] if count else [])


def test_apply_takes_only_the_name_of_the_loss(portal: Portal, team: Team, orders: str, tmp_path: Path) -> None:
    myelin, loss = Tool(portal, team.account, tmp_path), f"records:{orders}:retention.ms=420000"
    file = f"topics:\n  - name: {orders}\n    settings:\n      retention.ms: 7m\n"
    assert f"--accept {loss}" in myelin("plan", "-f", "-", input=file, status=3)
    for flags in ([], ["--yes"], ["--accept", f"records:{orders}:retention.ms=1"]):
        assert "up to 5 records" in myelin("apply", "-f", "-", *flags, input=file, status=2)
    assert retention(team, orders) == 30 * DAY
    myelin("apply", "-f", "-", "--accept", loss, input=file)
    assert retention(team, orders) == 420_000


def test_the_api_and_the_tool_through_the_portal_ask(portal: Portal, team: Team, orders: str, tmp_path: Path) -> None:
    change = {"settings": {"retention.ms": "5d"}}
    loss = answered(team.account.post(f"topics/{orders}/check", change))["recordsLost"]
    assert loss["name"] in answered(team.account.call("PATCH", f"topics/{orders}", change), 409)["detail"]
    myelin = Tool(portal, team.account, tmp_path)
    assert loss["problem"] in myelin("topic", "alter", orders, "--set", "retention.ms=5d", status=2)
    assert retention(team, orders) == 30 * DAY
    myelin("topic", "alter", orders, "--set", "retention.ms=5d", "--yes")
    assert retention(team, orders) == 5 * DAY


def test_the_page_saves_only_with_a_tick(portal: Portal, team: Team, orders: str) -> None:
    pages, edit = Pages(portal.address, team.account), f"/topics/{orders}/edit"
    fields = dict(re.findall(r'<input[^>]* name="([\w.]+)"[^>]* value="([^"]*)"', pages.text(edit)))
    fields |= {"cleanup.policy": "delete", "retention.ms": "5 days"}
    asked = pages.session.post(portal.address + edit, data=fields).text
    (box,) = re.findall(r'name="(records:[^"]+)"', html.unescape(asked))
    assert "up to 3 records" in asked and retention(team, orders) == 30 * DAY
    pages.submit(edit, edit, **fields | {box: "on"})
    assert retention(team, orders) == 5 * DAY


def test_a_default_of_all_brokers_counts_the_topics_that_follow_it(portal: Portal) -> None:
    node = portal.node
    node.myelin("topic", "create", "plain")
    node.myelin("topic", "produce", "plain", input="a\nb\n")
    change = "config", "alter", "--broker", "all", "--set", "log.retention.ms=7m", "--yes"
    refused = node.myelin(*change, check=False)
    assert refused.returncode == 2 and "up to 2 records of topic 'plain'" in refused.stderr, refused.stderr
    node.myelin(*change, "--accept", "records:all-topics:retention.ms=420000")
    node.myelin("config", "alter", "--broker", "all", "--unset", "log.retention.ms")
