# SPDX-License-Identifier: Apache-2.0
"""With only a portal login, the tool gives a team what the RPC port gives an operator, under the team's masks."""

import json
from pathlib import Path
from typing import Any

import pytest

from harness.portal.api import Portal
from harness.portal.command_line import Tool
from harness.portal.tenant_clients import Team
from harness.waiting import until

PORTAL_SETTINGS = {"group.initial.rebalance.delay.ms": 0, "myelin.audit.enable": "true"}
ORDER = {"type": "record", "name": "Order", "fields": [{"name": "id", "type": "long"}, {"name": "email", "type": "string"}]}


def agrees(team: Any, operator: Any) -> bool:
    """Whether two documents have the same fields, and the same values wherever the first has one."""
    if isinstance(team, dict):
        return team.keys() == operator.keys() and all(agrees(team[name], operator[name]) for name in team)
    if isinstance(team, list):
        return len(team) == len(operator) and all(map(agrees, team, operator))
    return team is None or team == operator


def test_a_team_works_with_its_topics_groups_and_schemas(portal: Portal, tmp_path: Path) -> None:
    shop, stranger = Team(portal, "shop"), Team(portal, "other")
    topic, subject, group = f"{shop.name}.orders", f"{shop.name}.orders-value", f"{shop.name}.billing"

    def tool(*arguments: str, team: Team = shop, **options: Any) -> str:
        return Tool(portal, team.account, tmp_path)(*arguments, "--portal", portal.address, **options)

    def compare(*arguments: str) -> None:
        team, operator = tool(*arguments, "-o", "json"), portal.node.myelin(*arguments, "-o", "json").stdout
        assert agrees(json.loads(team), json.loads(operator)), team + operator

    assert "with 2 partitions" in tool("topic", "create", topic, "-p", "2", "--config", "retention.ms=7d")
    tool("schema", "register", subject, "-", "--type", "avro", input=json.dumps(ORDER))
    orders = [{"id": number, "email": f"p{number}@example.com"} for number in range(600)]
    tool("produce", topic, "--schema", subject, "--partition", "1", input="\n".join(map(json.dumps, orders)))
    assert list(map(json.loads, tool("consume", topic, "--from-beginning").splitlines())) == orders
    assert tool("consume", topic, "--from", "-2", "--format", "%p/%o ") == "1/598 1/599 "

    copy = f"{shop.name}.copy"
    tool("topic", "create", copy, "-p", "1", "--config", "retention.ms=7d")
    tool("schema", "register", f"{copy}-value", "-", "--type", "avro", input=json.dumps(ORDER))
    tool("produce", copy, "--input", "records", input=tool("consume", topic, "--from", "-2", "--output", "json"))
    stored = (portal.node.myelin("consume", name, "--from", "-2", "--raw", "--format", "%T %S ").stdout for name in (topic, copy))
    assert next(stored) == next(stored)

    shop.application("billing").read(topic, 600, "billing", partition=1)
    tool("group", "reset-offsets", group, "--to-earliest")
    assert json.loads(tool("group", "lag", group, "-o", "json"))["groups"][0]["recordLag"] == 0
    compare("topic", "list", topic)
    compare("group", "describe", group)
    compare("group", "lag", group)
    compare("schema", "list", subject)
    compare("schema", "get", subject)
    tool("group", "reset-offsets", group, "--to-earliest", "--execute")
    assert json.loads(tool("group", "lag", group, "-o", "json"))["groups"][0]["recordLag"] == 600

    tool("topic", "alter", topic, "--set", "myelin.masked.fields=email", "--set", "myelin.classification=personal")
    assert json.loads(tool("consume", topic, "--max", "1")) == {"id": 0, "email": "•••"}
    for arguments in (
        ("consume", topic), ("produce", topic, "--value", "x"), ("topic", "delete", topic, "--yes"),
        ("schema", "get", subject), ("group", "delete", group, "--yes"),
    ):
        tool(*arguments, team=stranger, status=1)
    assert "600 records" in tool("topic", "delete", topic, "--yes")


@pytest.mark.long
def test_a_load_keeps_to_the_quota_and_fills_all_partitions(portal: Portal, tmp_path: Path) -> None:
    shop = Team(portal, "shop")
    topic, tool = f"{shop.name}.pages", Tool(portal, shop.account, tmp_path)
    tool("topic", "create", topic, "-p", "3", "--portal", portal.address)

    def limit(rate: int) -> None:
        assert portal.administrator.call("PUT", f"tenants/{shop.name}/quota", {"producedBytesPerSecond": rate}).ok

    limit(1)
    sent, refused = (shop.account.post(f"record-batches/{topic}", {"records": [{"value": "eHh4" * 1000}]}) for _ in range(2))
    assert sent.ok and refused.status_code == 429 and int(refused.headers["retry-after"]) > 1000
    until(lambda: "record-batches" in json.dumps(portal.audit()))
    limit(500_000)
    lines = [f"{number:01000}" for number in range(2000)]
    tool("produce", topic, "--portal", portal.address, input="\n".join(lines))
    assert sorted(tool("consume", topic, "--portal", portal.address).splitlines()) == lines + ["x" * 3000]
    assert all(partition["log"]["end"] for partition in shop.account.get(f"topics/{topic}/partitions").json()["partitions"])


def test_a_kafka_port_leads_to_the_rpc_port_of_its_cluster(portal: Portal, tmp_path: Path) -> None:
    topic = Team(portal, "shop").topic("orders")
    assert topic in Tool(portal, portal.account(), tmp_path)("topic", "--list", "--bootstrap-server", portal.node.bootstrap)
