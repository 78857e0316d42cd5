# SPDX-License-Identifier: Apache-2.0
"""SQL on a kernel without Landlock: it runs for the users of this machine, and for no others."""

import sys
from contextlib import closing

import pytest

from harness.marks import long
from harness.node import Node
from harness.portal.api import Account
from harness.portal.tenant_clients import answered
from portal import without_call

# These numbers are the same on every architecture.
LANDLOCK_CREATE_RULESET, LANDLOCK_RESTRICT_SELF = 444, 446
QUERY = {"query": "SELECT 6 * 7"}


def node_without(call: int, settings: dict[str, str]) -> Node:
    return Node(settings=settings | {"myelin.portal.password.cost": 4}, wrapper=[sys.executable, without_call.__file__, str(call)])


def first_account(node: Node) -> Account:
    return Account(f"http://127.0.0.1:{node.start().portal_port}", "ann@example.com")


@pytest.mark.parametrize("settings", [{"myelin.portal.host": "0.0.0.0"}, *long({"myelin.sql.sandbox": "required"})], ids=str)
def test_a_portal_that_other_machines_reach_or_that_is_told_so_refuses_sql(settings: dict[str, str]) -> None:
    with closing(node_without(LANDLOCK_RESTRICT_SELF, settings)) as node:
        refusal = answered(first_account(node).post("sql", QUERY), 409)
        assert "its sandbox lacks Landlock and myelin.sql.sandbox is 'required'" in refusal["detail"]
        node.says("the portal refuses SQL queries, because its sandbox lacks Landlock")


def test_a_portal_on_loopback_warns_and_answers() -> None:
    with closing(node_without(LANDLOCK_CREATE_RULESET, {})) as node:
        assert answered(first_account(node).post("sql", QUERY))["rows"] == [[42]]
        node.says("DuckDB runs in a sandbox that lacks Landlock")
