# SPDX-License-Identifier: Apache-2.0
"""A portal with the settings of a new installation: registration is closed, and SQL needs the whole sandbox."""

import sys
from collections.abc import Iterator
from contextlib import closing

import pytest

from harness.node import Node
from harness.portal.api import PASSWORD, Account, Pages
from harness.portal.tenant_clients import answered
from portal import without_call

ADMIN = "ann@example.com"
SETTINGS = {
    "myelin.portal.registration": "false", "myelin.sql.sandbox": "required",
    "myelin.portal.password.cost": 4}
# These numbers are the same on every architecture.
LANDLOCK_CREATE_RULESET, LANDLOCK_RESTRICT_SELF = 444, 446
QUERY = {"query": "SELECT 6 * 7"}


def address(node: Node) -> str:
    return f"http://127.0.0.1:{node.portal_port}"


def assert_closed(portal: str, email: str) -> None:
    answer = Account(portal).post("accounts", {"name": "Eve", "email": email, "password": PASSWORD})
    assert "registration is closed" in answered(answer, 403)["detail"]


def node_without(call: int, sandbox: str) -> Node:
    return Node(settings=SETTINGS | {"myelin.sql.sandbox": sandbox}, wrapper=[sys.executable, without_call.__file__, str(call)])


@pytest.fixture(scope="module")
def locked() -> Iterator[Node]:
    with closing(Node(settings=SETTINGS)) as node:
        yield node.start()


@pytest.fixture(scope="module")
def first(locked: Node) -> Account:
    return Account(address(locked), ADMIN)


def test_only_the_first_administrator_registers_and_then_adds_people(locked: Node, first: Account) -> None:
    assert_closed(first.address, ADMIN)
    assert_closed(first.address, "bob@example.com")
    login = {"MYELIN_PORTAL": first.address, "MYELIN_TOKEN": first.session.headers["authorization"].split()[1]}
    link = locked.myelin("portal", "add", "bob@example.com", environment=login).stdout
    assert Account(first.address).post("password-resets", {"code": link.strip().split("code=")[1], "newPassword": PASSWORD}).ok
    bob = Account(first.address, "bob@example.com")
    answered(bob.post("people", {"name": "Eve", "email": "eve@example.com"}), 403)
    assert "code=" in Pages(first.address, first).submit("/accounts", "/accounts", name="Cy", email="cy@example.com")


def test_sql_runs_under_a_complete_sandbox(first: Account) -> None:
    assert answered(first.post("sql", QUERY))["rows"] == [[42]]


def test_a_required_sandbox_refuses_sql_without_landlock() -> None:
    with closing(node_without(LANDLOCK_RESTRICT_SELF, "required")) as node:
        refusal = answered(Account(address(node.start()), ADMIN).post("sql", QUERY), 409)
        assert "its sandbox lacks Landlock and myelin.sql.sandbox is 'required'" in refusal["detail"]
        node.says("the portal refuses SQL queries, because its sandbox lacks Landlock")


def test_a_best_effort_sandbox_warns_and_answers_without_landlock() -> None:
    with closing(node_without(LANDLOCK_CREATE_RULESET, "best-effort")) as node:
        assert answered(Account(address(node.start()), ADMIN).post("sql", QUERY))["rows"] == [[42]]
        node.says("DuckDB runs in a sandbox that lacks Landlock")
