# SPDX-License-Identifier: Apache-2.0
"""A pipeline acts for one team, with no person's account (docs/guides/automation.md)."""

import re
from pathlib import Path

import pytest

from harness.lake.workers import sql
from harness.portal.api import Account, Pages, Portal
from harness.portal.api_world import ISSUER, LOOPBACK_HOOKS, World, body_of, logs_in, problem, tenant_of
from harness.portal.command_line import run_tool
from harness.portal.tenant_clients import Team, answered
from harness.waiting import until

PORTAL_SETTINGS = {"myelin.audit.enable": "true"} | ISSUER | LOOPBACK_HOOKS


def second_admin(portal: Portal, admin: Account, team: str) -> Account:
    other = portal.account()
    assert admin.call("PUT", f"tenants/{team}/members/{other.email}", {"role": "admin"}).ok
    return other


def test_a_leavers_token_stops_until_a_teammate_rotates_it(portal: Portal, tmp_path: Path) -> None:
    ann = portal.account()
    team = tenant_of(ann)
    bob = second_admin(portal, ann, team)
    old = ann.with_token(run_tool(portal, ann, "tenant", "token", "create", team, "ci").stdout.strip())
    assert [one["name"] for one in portal.administrator.get(f"accounts/{ann.email}").json()["teamTokens"]] == ["ci"]
    assert ann.call("DELETE", f"accounts/{ann.email}").ok
    assert f"myelin tenant token rotate {team} ci" in problem(old.post(f"tenants/{team}/applications", {"name": "x"}), 401)["detail"]
    assert "has stopped" in bob.get("notices").text and "stopped" in run_tool(portal, bob, "tenant", "token", "list").stdout
    pipeline = bob.with_token(run_tool(portal, bob, "tenant", "token", "rotate", team, "ci").stdout.strip())
    problem(old.get("me"), 401)

    file = tmp_path / "team.yaml"
    file.write_text(f"""
tenants: [{{name: {team}, members: {{{bob.email}: admin}}}}]
applications: [{team}.billing]
topics: [{{name: {team}.orders, partitions: 1}}]
products: [{{name: {team}.sales, topics: [orders]}}]
useCases: [{{name: {team}.invoices, applications: [billing]}}]
""")
    run_tool(portal, pipeline, "apply", "-f", str(file))
    assert run_tool(portal, pipeline, "plan", "-f", str(file), check=False).returncode == 0
    assert pipeline.post(f"topics/{team}.orders/schemas/value/versions", {"schema": '"long"'}).status_code == 201
    key, retry = (pipeline.post(f"applications/{team}.billing/key", headers={"idempotency-key": "1"}).json() for _ in range(2))
    assert key == retry and f"{team}.orders" in logs_in(key["clientConfig"])
    assert bob.get(f"products/{team}.sales").json()["owner"] == bob.email
    entries = portal.administrator.get("audit", params={"user": f"token:{team}.ci"}).json()["items"]
    assert "POST /api/v1/tenants/{tenant}/topics" in {one["action"] for one in entries if not one["isFormerAccount"]}
    assert "denied" in {one["outcome"] for one in entries}, "the refusal of the stopped token names it"

    file.write_text(file.read_text().replace("members: {", "members: {eve@example.com: admin, "))
    refusal = run_tool(portal, pipeline, "apply", "-f", str(file), check=False)
    assert refusal.returncode == 1 and "a team's token cannot give eve@example.com a role" in refusal.stderr

    until(lambda: "lastUsedAt" in bob.get(f"tenants/{team}/tokens").json()["items"][0])
    assert bob.email in run_tool(portal, bob, "tenant", "token", "list").stdout
    run_tool(portal, bob, "tenant", "token", "revoke", team, "ci", "--yes")
    problem(pipeline.get("me"), 401)


def test_a_token_is_refused_wherever_a_person_is_needed(portal: Portal) -> None:
    root = portal.administrator
    pipeline = root.team_token(tenant_of(root), "admin")
    for path, operations in root.get("openapi.json").json()["paths"].items():
        for method, operation in operations.items():
            role = operation["x-myelin-role"]
            if operation["x-myelin-team-token"]:
                assert role in ("account", *World.ROLES), path
                assert not re.search(r"tokens|\{account\}|/me/|records|letters|^/sql|preview|approve|erasures", path)
            elif role != "anybody":
                answer = pipeline.call(method.upper(), re.sub(r"\{\w+\}", "x", path[1:]))
                assert ("a team's token for SQL" if path == "/sql" else "not a team's token") in problem(answer, 403)["detail"]
    assert pipeline.session.get(f"{portal.address}/iceberg/v1/config").status_code == 403
    tools = pipeline.session.post(pipeline.mcp_url, json={"jsonrpc": "2.0", "id": 1, "method": "tools/list"}).json()
    routes = {one["_meta"]["myelin/route"] for one in tools["result"]["tools"]}
    assert "GET /topics/{topic}" in routes and "GET /topics/{topic}/records" not in routes


def test_a_token_for_sql_only_queries_what_its_team_may_read(portal: Portal) -> None:
    shop, places = Team(portal, "shop"), Team(portal, "places")
    orders, stores, plans = shop.topic("orders"), places.topic("stores"), places.topic("plans")
    for team, topic in ((shop, orders), (places, stores), (places, plans)):
        answered(team.account.post(f"topics/{topic}/records", {"value": '{"store": "Rome"}'}), 201)
    places.grant(shop.application("reports"), stores)

    # A platform administrator reads every topic.
    root, tokens = portal.administrator, f"tenants/{shop.name}/tokens"
    assert problem(root.post(tokens, {"name": "both", "sql": True, "role": "admin"}), 422)["field"] == "role"
    grafana = root.with_token(run_tool(portal, root, "tenant", "token", "create", shop.name, "grafana", "--sql").stdout.strip())
    assert [one["sql"] for one in shop.get(tokens)["items"]] == [True]
    assert "Rome" in run_tool(portal, grafana, "sql", f"SELECT store FROM {orders} JOIN {stores} USING (store)").stdout
    assert sql(grafana, "SHOW TABLES")["rows"] == [[stores], [orders]]
    sql(grafana, f"FROM {plans}", 403)
    entries = until(lambda: root.get("audit", params={"user": f"token:{shop.name}.grafana"}).json()["items"])
    assert "Query" in {one["action"] for one in entries}

    for path, operations in root.get("openapi.json").json()["paths"].items():
        for method, operation in operations.items():
            if operation["x-myelin-role"] != "anybody" and path != "/sql":
                answer = grafana.call(method.upper(), re.sub(r"\{\w+\}", "x", path[1:]))
                assert "not limited to SQL" in problem(answer, 403)["detail"]
    assert grafana.session.get(f"{portal.address}/iceberg/v1/config").status_code == 403

    page = f"/teams/{shop.name}/tokens"
    shown = Pages(portal.address, shop.account).submit(page, page, name="superset", role="sql", days="7")
    superset = root.with_token(re.search(rf"myelin_{shop.name}\.\w+", shown)[0])
    assert sql(superset, f"SELECT count(*) FROM {orders}")["rows"] == [[1]]
    problem(superset.get("me"), 403)


def test_a_token_and_its_creator_are_one_person(portal: Portal) -> None:
    root = portal.administrator
    team = tenant_of(root)
    bob = second_admin(portal, root, team)
    pipeline = root.team_token(team, "admin")
    topic = f"topics/{team}.people"
    assert pipeline.post(f"tenants/{team}/topics", {"name": "people", "partitions": 1, "classification": "personal"}).ok
    problem(pipeline.post(f"{topic}/schemas/value/traffic/check", {"schema": '"long"'}), 403)
    request = pipeline.call("PATCH", topic, {"classification": "open", "reason": "Test data"}).json()["request"]
    assert bob.get(f"requests/{request}").json()["createdBy"] == f"token:{team}.admin"
    assert f"token:{team}.admin asks for less protection" in bob.get("notices").text
    problem(root.post(f"requests/{request}/approve"), 403)
    assert bob.post(f"requests/{request}/approve").ok

    value = {"kind": "save", "amountPerYear": 100}
    assert pipeline.post(f"tenants/{team}/use-cases", {"name": "fraud", "value": value}).ok
    problem(root.call("PUT", f"use-cases/{team}.fraud/confirmation", value), 403)

    assert root.call("PUT", f"{topic}/owner", {"tenant": tenant_of(bob)}).ok
    assert pipeline.call("PATCH", topic, {"description": "Still ours"}).status_code in (403, 404)


def test_the_page_shows_a_token_once_and_it_ends_with_its_team(portal: Portal) -> None:
    ann = portal.account()
    team = tenant_of(ann)
    pages = Pages(portal.address, ann)
    page = f"/teams/{team}/tokens"
    first, second = (
        re.search(rf"myelin_{team}\.\w+", pages.submit(page, page, name=name, role="viewer", days="7"))[0]
        for name in ("first", "second"))
    assert first not in pages.text(page)
    pages.submit(page, f"{page}/first/revoke")
    problem(ann.with_token(first).get("me"), 401)
    replaced, second = second, re.search(rf"myelin_{team}\.\w+", pages.submit(page, f"{page}/second/rotate"))[0]
    problem(ann.with_token(replaced).get("me"), 401)
    problem(ann.with_token(second + "x").get("me"), 401)
    assert ann.with_token(second).get("me").json()["tenants"] == [{"tenant": team, "role": "viewer"}]
    assert ann.call("DELETE", f"tenants/{team}").ok and ann.post("tenants", {"name": team}).ok
    problem(ann.with_token(second).get("me"), 401)


@pytest.mark.long
def test_each_route_for_tokens_asks_for_its_role_in_the_own_team(portal: Portal) -> None:
    world = World(portal)
    tokens = {"stranger": world.admin.team_token(tenant_of(world.admin), "admin")}
    tokens |= {role: world.admin.team_token(world.tenant, role) for role in World.ROLES}
    document = world.admin.get("openapi.json").json()
    routes = [
        (method.upper(), path, operation) for path, operations in document["paths"].items()
        for method, operation in operations.items() if operation["x-myelin-team-token"]]
    wrong = []
    for method, path, operation in routes:
        for actor, token in tokens.items():
            names = {name: world.thing(name, path, actor) for name in re.findall(r"\{(\w+)\}", path)}
            answer = token.call(method, path[1:].format_map(names), body_of(document, operation, world))
            is_let_in = answer.status_code not in (401, 403, 404)
            if is_let_in != world.may(actor, operation["x-myelin-role"], method, path) or answer.status_code >= 500:
                wrong.append(f"{actor}: {method} {answer.url}: {answer.status_code} {answer.text}")
            if method != "GET" and answer.ok:
                world.known.clear()
    assert routes and not wrong, "\n".join(wrong)
