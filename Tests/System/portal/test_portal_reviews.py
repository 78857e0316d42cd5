# SPDX-License-Identifier: Apache-2.0
"""Owners keep or revoke access by its last use, and auditors get the report (docs/guides/access-reviews.md)."""

import csv
import hashlib
import json
import socket
import time
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from typing import Any

import pytest

from harness.portal.api import Account, Portal
from harness.portal.api_world import logs_in, problem
from harness.portal.command_line import run_tool, tool_json
from harness.portal.tenant_clients import Team, answered, values
from harness.portal.visitor import Visitor
from harness.producer import Producer
from harness.waiting import until

PORTAL_SETTINGS = {"myelin.audit.enable": "true", "myelin.usage.interval.ms": "100"}


@pytest.fixture(autouse=True)
def no_review_stays_open(portal: Portal) -> Iterator[None]:
    yield
    run_tool(portal, portal.administrator, "review", "close", "--yes", check=False)


def items(account: Account, kind: str) -> dict[str, Any]:
    """The latest review's items of one kind, by their holders."""
    found = answered(account.get("access-reviews/latest/items", params={"limit": 500}))["items"]
    return {item["holder"]: item for item in found if item["kind"] == kind}


def await_use(team: Team, application: str) -> None:
    until(lambda: "lastUsedAt" in team.get(f"applications/{application}/activity"))


def test_an_owner_tells_a_used_grant_from_an_unused_one_and_the_auditor_gets_the_report(portal: Portal, tmp_path: Path) -> None:
    root, auditor, pay, web = portal.administrator, portal.privacy_officer(), Team(portal, "pay"), Team(portal, "web")
    orders, writer = pay.topic("orders"), pay.application("tills")
    # Metering has to be older than a grant to show that it was never used.
    assert not writer.write(orders, values(1))
    await_use(pay, writer.name)
    busy, idle, reader = (web.application(name) for name in ("busy", "idle", "reader"))
    for application in (busy, idle):
        pay.grant(application, orders)
    assert root.call("PUT", "product-gate", {"factors": []}).ok
    product = answered(pay.account.post(f"tenants/{pay.name}/products", {"name": "sales", "topics": [orders]}), 201)["name"]
    answered(pay.account.post(f"products/{product}/publish"))
    request = answered(web.account.post(f"products/{product}/access", {"application": reader.name, "purpose": "=cmd()"}), 202)
    answered(pay.account.post(f"requests/{request['request']}/approve"))
    assert not writer.write(orders, values(3))
    busy.read(orders, 4, "busy")
    await_use(web, busy.name)

    review = tool_json(portal, root, "review", "start")["id"]
    grants = items(pay.account, "grant")
    assert [(name, item["use"]) for name, item in grants.items()] == [(idle.name, "unused"), (reader.name, "unused"), (busy.name, "used")]
    assert grants[busy.name]["lastUsedAt"] and grants[busy.name]["approvedBy"] == pay.account.email
    assert not items(web.account, "grant") and "counts" not in web.get("access-reviews/latest")
    until(lambda: "access.review-open" in [notice["type"] for notice in pay.get("notices")["items"]])

    run_tool(portal, pay.account, "review", "keep", grants[busy.name]["id"])
    revoked = tool_json(portal, pay.account, "review", "revoke", grants[idle.name]["id"], grants[reader.name]["id"], "--yes")
    assert [item["status"] for item in revoked["decided"]] == ["revoked", "revocation-pending"]
    until(lambda: orders not in logs_in(idle.config))
    assert orders in logs_in(reader.config)
    run_tool(portal, web.account, "review", "revoke", items(web.account, "key")[idle.name]["id"], "--yes")
    until(lambda: not logs_in(idle.config))
    (own,) = tool_json(portal, root, "review", "keep", items(root, "platform-role")[root.email]["id"])["decided"]
    assert own["comment"] == "Self-confirmed by the only platform administrator."

    problem(auditor.get(f"access-reviews/{review}/report"), 409)
    assert tool_json(portal, root, "review", "close", "--yes")["isComplete"]
    problem(pay.account.post(f"access-reviews/{review}/decisions", {"items": [grants[busy.name]["id"]], "decision": "revoke"}), 409)
    problem(pay.account.get(f"access-reviews/{review}/report"), 403)
    for name in ("report.json", "report.csv"):
        run_tool(portal, auditor, "review", "report", "--to", str(tmp_path / name))
        digest = hashlib.sha256((tmp_path / name).read_bytes()).hexdigest()
        until(lambda: digest in json.dumps(portal.audit("--outcome", "done")))  # noqa: B023
    report = json.loads((tmp_path / "report.json").read_text())
    rows = list(csv.DictReader((tmp_path / "report.csv").read_text("utf-8-sig").splitlines()))
    assert [row["status"] for row in rows if row["status"]] == [item["status"] for item in report["items"]]
    assert {row["holder"]: (row["status"], row["purpose"]) for row in rows if row["kind"] == "grant"} == {
        busy.name: ("kept", "Reports"), idle.name: ("revoked", "Reports"), reader.name: ("revocation-pending", "'=cmd()")}
    assert report["review"]["counts"]["notReviewed"] > 0 and report["review"]["clusters"][0]["superUsers"]


def test_the_list_of_items_marks_a_disabled_account(portal: Portal) -> None:
    root, pay, left = portal.administrator, Team(portal, "pay"), portal.account()
    assert pay.account.call("PUT", f"tenants/{pay.name}/members/{left.email}", {"role": "viewer"}).ok
    assert root.call("PATCH", f"accounts/{left.email}", {"isDisabled": True}).ok
    run_tool(portal, root, "review", "start")
    lines = run_tool(portal, pay.account, "review", "items").stdout.splitlines()
    assert ["The account is disabled" in line for line in lines if left.email in line] == [True]


def test_a_grant_through_which_a_person_browses_is_used(portal: Portal) -> None:
    root, pay, web = portal.administrator, Team(portal, "pay"), Team(portal, "web")
    orders, viewer = pay.topic("orders"), web.application("viewer")
    pay.grant(viewer, orders)
    web.get(f"topics/{orders}/records")

    def is_used() -> bool:
        run_tool(portal, root, "review", "start")
        use = items(pay.account, "grant")[viewer.name]["use"]
        run_tool(portal, root, "review", "close", "--yes")
        return use == "used"
    until(is_used, "the read is noted")


@pytest.fixture
def closed_port() -> Iterator[int]:
    """It is bound, so that nothing else can listen on it."""
    with socket.socket() as held:
        held.bind(("127.0.0.1", 0))
        yield held.getsockname()[1]


@pytest.mark.long
def test_a_scheduled_review_is_incomplete_while_a_cluster_does_not_answer(closed_port: int) -> None:
    settings = {"myelin.portal.review.days": 90, "myelin.portal.environments": f"away=127.0.0.1:{closed_port}"}
    with closing(Portal(**settings)) as portal:
        root = portal.administrator
        answered(root.post("tenants", {"name": "pay"}), 201)
        until(lambda: root.get("access-reviews/latest").json().get("state") == "open")
        closed = tool_json(portal, root, "review", "close", "--yes")
        assert "startedBy" not in closed and closed["isComplete"] is False
        assert [cluster["environment"] for cluster in closed["clusters"] if cluster["gaps"]] == ["away"]
        assert ",gap,away," in root.get("access-reviews/latest/report", params={"format": "csv"}).text


@pytest.mark.long
def test_a_review_from_start_to_report_in_a_browser(portal: Portal, browser: Visitor) -> None:
    shop, other = Team(portal, "shop"), Team(portal, "other")
    shop.grant(other.application("reports"), shop.topic("sales"))
    shop.application("tills")
    assert shop.account.call("PUT", f"tenants/{shop.name}/members/{other.account.email}", {"role": "admin"}).ok
    assert shop.account.call("PUT", f"tenants/{shop.name}/members/<i>left@example.com", {"role": "viewer"}).ok

    browser.sign_in(portal.administrator)
    browser.find_page("access reviews")
    browser.click("=Start review")
    browser.examine("review-start")
    browser.click("form.sheet button")
    browser.wait_for("main", "Close the review")
    browser.examine("review-progress")

    browser.sign_in(shop.account)
    browser.reload_until("", "Access to review")
    browser.click("=Review access")
    browser.click("[data-select=unused]", loads=False)
    browser.examine("review-items")
    browser.click("=Revoke…")
    assert "<i>left@example.com" in browser.text() and other.account.email not in browser.text()
    browser.examine("review-revoke")
    browser.click("form.sheet button")
    assert "Revoked." in browser.text()
    assert len(shop.get(f"tenants/{shop.name}/members")["items"]) == 2

    browser.click("=All open", loads=False)
    browser.click(f"[aria-label^='{shop.account.email}']", loads=False)
    browser.click("=Keep")
    assert "nobody confirms their own access" in browser.text()
    assert items(shop.account, "member")[other.account.email]["status"] == "kept"
    browser.examine("review-refusal")

    browser.sign_in(portal.administrator)
    browser.visit("access-reviews")
    browser.click("details.action summary", loads=False)
    browser.click("=Close review")
    browser.wait_for("main", "SHA-256 of CSV")
    browser.examine("review-report")
    link = "document.querySelector('a[href$=csv]').href"
    assert "<i>left@example.com" in browser.run(f"fetch({link}).then(answer => answer.text())")


def made_up_team(team: str, now: int) -> Iterator[tuple[str, dict[str, Any]]]:
    """The rows of a team with 50 items, which would take far longer through the API."""
    yield f"tenant/{team}", {"name": team, "costCentre": "", "contact": "", "createdBy": "", "createdAt": now}
    for number in range(10):
        email = f"p{number}@{team}.example"
        yield f"account/{email}", {"email": email, "name": "P", "isPlatformAdmin": False, "isDisabled": False, "createdAt": now}
        yield f"member/{team}/{email}", {"tenant": team, "account": email, "role": "admin" if number < 2 else "viewer"}
    for number in range(40):
        request = f"{team}-{number}"
        access = {"environment": "production", "topic": f"{team}.t{number}", "application": "web.shop", "operation": "read",
                  "request": request, "state": "ready"}
        yield f"request/{request}", {
            "id": request, "subject": {"access": {"_0": access}}, "topic": access["topic"], "application": "web.shop", "tenant": "web",
            "decider": team, "purpose": "Made-up reports", "state": "approved", "createdBy": email, "createdAt": now}


@pytest.mark.long
def test_a_review_of_a_thousand_teams_and_fifty_thousand_items() -> None:
    with closing(Portal()) as portal:
        root, producer = portal.administrator, Producer({"bootstrap.servers": portal.node.bootstrap, "linger.ms": 20})
        for number in range(1_000):
            for key, row in made_up_team(f"team-{number:03}", int(time.time() * 1_000)):
                producer.produce("_portal", json.dumps(row), key, partition=0)
        assert not producer.refusals()
        until(lambda: root.get("tenants/team-999/members").ok)

        def await_state(state: str) -> dict[str, Any]:
            until(lambda: answered(root.get("access-reviews/latest"))["state"] == state, f"the review is {state}")
            return answered(root.get("access-reviews/latest"))

        answered(root.post("access-reviews", {}), 202)
        assert await_state("open")["counts"]["notReviewed"] == 50_001
        last = answered(root.get("access-reviews/latest/items", params={"cursor": 49_951}))
        assert {item["tenant"] for item in last["items"]} == {"team-999"} and "next" not in last
        decision = {"items": [item["id"] for item in last["items"]], "decision": "keep"}
        assert len(answered(root.post("access-reviews/latest/decisions", decision))["decided"]) == 50
        answered(root.post("access-reviews/latest/close"), 202)
        closed = await_state("closed")
        assert len(root.get("access-reviews/latest/report").json()["items"]) == 50_001 and closed["counts"]["kept"] == 50
        assert hashlib.sha256(root.get("access-reviews/latest/report?format=csv").content).hexdigest() == closed["csvSHA256"]
