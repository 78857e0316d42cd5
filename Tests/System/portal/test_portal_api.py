# SPDX-License-Identifier: Apache-2.0
"""The portal's API as pipelines use it: who may do what, what is answered when something is wrong, and what is done once."""

import json
import os
import random
import re
import subprocess
import sys
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from typing import Any, NamedTuple
from urllib.parse import quote

import pytest
import requests
from openapi_spec_validator import validate

from harness.chance import choose_seed
from harness.extremes import EXTREME_NUMBERS, EXTREME_TEXTS
from harness.node import ROOT
from harness.portal.api import PASSWORD, Account, Portal
from harness.portal.api_world import (
    ISSUER,
    LOOPBACK_HOOKS,
    World,
    body_of,
    logs_in,
    new_key,
    numbers,
    problem,
    tenant_of,
)
from harness.portal.costs import ASKS_FOR_COST, check_costs
from harness.portal.receivers import HookServer, MailServer
from harness.waiting import PATIENCE, until

# The requests that are generated for each operation. `make nightly` asks for more, with a new seed each time.
IS_LONG_FUZZ = "API_FUZZ_EXAMPLES" in os.environ
FUZZ_EXAMPLES = int(os.environ.get("API_FUZZ_EXAMPLES", "2"))
FUZZ_SEED = int(os.environ.get("API_FUZZ_SEED", choose_seed(is_new=IS_LONG_FUZZ)))
FINAL_STEPS = ("/approve", "/reject", "/revoke", "/owner", "/retirement", "/retire", "/deprecate", "/workers")
PORTAL_SETTINGS = {"myelin.audit.enable": "true"} | ISSUER | LOOPBACK_HOOKS


# Who may do what


@pytest.fixture(scope="module")
def world(portal):
    return World(portal)


def call_routes(world, only_forbidden=False):
    """Every actor calls every route of the document. Returns each call as actor, method, path, operation, answer."""
    calls = []
    document = world.admin.get("openapi.json").json()
    for path, operations in document["paths"].items():
        for method, operation in operations.items():
            for actor, account in world.actors.items():
                if only_forbidden and world.may(actor, operation["x-myelin-role"], method.upper(), path):
                    continue
                real = path.lstrip("/")
                for parameter in operation.get("parameters", []):
                    if parameter["in"] == "path":
                        name = parameter["name"]
                        real = real.replace(f"{{{name}}}", str(world.thing(name, path, actor)))
                answer = account.call(method.upper(), real, body_of(document, operation, world), headers=ASKS_FOR_COST)
                calls.append((actor, method.upper(), path, operation, answer))
                if method != "get" and answer.ok:
                    world.known.clear()
    return calls


@pytest.fixture(scope="module")
def calls(world):
    return call_routes(world)


def check_rights(world, calls):
    wrong = []
    for actor, method, path, operation, answer in calls:
        role = operation["x-myelin-role"]
        is_let_in = answer.status_code not in (401, 403, 404)
        # That there is no such account, token or member is known to those who may ask alone.
        if answer.status_code == 404 and "{account}" in path and world.may(actor, role, method, path):
            is_let_in = True
        if reference_to_wrong_login(operation, answer):
            is_let_in = True
        if is_let_in != world.may(actor, role, method, path) or answer.status_code >= 500:
            wrong.append(f"{actor}: {method} {answer.url} ({role}): {answer.status_code} {answer.text}")
        if str(answer.status_code) not in operation["responses"]:
            wrong.append(f"{actor}: {method} {answer.url}: the document does not name {answer.status_code}")
        if actor == "anonymous" and role != "anybody":
            assert answer.status_code == 401 and answer.headers["www-authenticate"] == "Bearer"
    assert not wrong, "\n".join(wrong)
    assert len(calls) > 200


def test_every_route_refuses_those_whom_it_does_not_name(world):
    check_rights(world, call_routes(world, only_forbidden=True))


@pytest.mark.long
def test_every_route_is_for_those_whom_it_names(world, calls):
    check_rights(world, calls)


@pytest.mark.long
def test_every_route_keeps_its_budget(calls):
    check_costs((f"{method} /api/v1{path}", answer) for _, method, path, _, answer in calls)


def test_every_tool_of_agents_is_for_those_whom_its_route_names(world):
    wrong = []
    document = world.admin.get("openapi.json").json()

    def send(account, method, **params):
        return account.session.post(account.mcp_url, json={"jsonrpc": "2.0", "id": 1, "method": method, "params": params})

    for tool in send(world.admin, "tools/list").json()["result"]["tools"]:
        method, path = tool["_meta"]["myelin/route"].split()
        operation = document["paths"][path][method.lower()]
        for actor, account in world.actors.items():
            arguments = {name: world.thing(name, path, actor) for name in re.findall(r"\{(\w+)\}", path)}
            answer = send(account, "tools/call", name=tool["name"], arguments=arguments | (body_of(document, operation, world) or {}))
            result = answer.json()["result"] if answer.ok else None
            status = answer.status_code if not result else result["structuredContent"]["status"] if result["isError"] else 200
            if (status not in (401, 403, 404)) != world.may(actor, operation["x-myelin-role"], method, path) or status >= 500:
                wrong.append(f"{actor}: {tool['name']}: {answer.text}")
    assert not wrong, "\n".join(wrong)


@pytest.mark.long
def test_every_change_and_refusal_is_in_the_audit_log_with_its_person(portal, world, calls):
    changes, refusals = set(), set()
    for actor, method, path, operation, answer in calls:
        action = f"{method} /api/v1{path}"
        if answer.status_code in (401, 403) and operation["operationId"] != "postTokens":
            refusals.add(action)
        elif answer.ok and method != "GET" and not path.endswith("/check") and operation["x-myelin-role"] != "anybody":
            changes.add((world.actors[actor].email, "Query" if path.endswith(("/sql", "/preview")) else action))
    done = {(entry["actor"]["user"]["name"], entry["activity_name"]) for entry in portal.audit("--outcome", "done")}
    assert len(changes) > 50 and not changes - done
    # Brokers write refusals shortly after the answer, and leave the names out when there are this many.
    until(lambda: refusals <= {entry["activity_name"] for entry in portal.audit("--outcome", "denied")})


def reference_to_wrong_login(operation, answer):
    """The document's example names somebody who is not registered."""
    return operation["operationId"] == "postTokens" and answer.status_code == 401


# The document


@pytest.mark.long
def test_the_document_is_openapi(portal):
    validate(portal.administrator.get("openapi.json").json())


def test_the_generated_pages_of_the_manual_are_up_to_date(portal: Portal, tmp_path: Path) -> None:
    document = tmp_path / "openapi.json"
    document.write_bytes(portal.administrator.get("openapi.json").content)
    check = subprocess.run(
        [sys.executable, "-m", "infra.reference", "--check", "--openapi", document], cwd=ROOT, capture_output=True, text=True)
    assert check.returncode == 0, check.stdout + check.stderr


class Target(NamedTuple):
    """An operation of the document, with things that exist for its path, and an administrator who may call it."""

    method: str
    path: str
    operation: dict[str, Any]
    names: dict[str, str]
    body: dict[str, Any] | None
    account: Account


def targets_in(portal: Portal) -> list[Target]:
    world, targets = World(portal), []
    document = world.admin.get("openapi.json").json()
    # So that nobody makes 10,000 partitions.
    portal.node.myelin("policy", "set", "sizes", "partitions=1..4")
    for path, operations in document["paths"].items():
        for method, operation in operations.items():
            role = operation["x-myelin-role"]
            actor = "admin" if world.may("admin", role, method.upper(), path) else "platform administrator"
            # What ends or hands over a thing gets one of its own, which the other operations do not miss.
            is_final = method == "delete" or (method != "get" and path.endswith(FINAL_STEPS))
            shared, world.known = world.known, {} if is_final else world.known
            names = {name: str(world.thing(name, path, actor)) for name in re.findall(r"\{(\w+)\}", path)}
            if path.startswith("/accounts/{account}"):
                names["account"] = portal.account().email
            if path.endswith("/connect") and method != "get":
                # The connectors of the other operations keep a worker that answers.
                names["tenant"] = tenant_of(world.admin)
            body = body_of(document, operation, world)
            world.known = shared
            targets.append(Target(method.upper(), path, operation, names, body, world.actors[actor]))
    return targets


@pytest.fixture(scope="module")
def fuzzed() -> Iterator[tuple[list[Target], HookServer]]:
    """A portal of its own. All its mail goes to one server on loopback, and its webhooks may name only another."""
    with MailServer() as mail, HookServer() as hooks:
        with closing(Portal(**ISSUER | mail.settings | LOOPBACK_HOOKS)) as portal:
            yield targets_in(portal), hooks
            assert portal.node.process.poll() is None, "the portal died:\n" + "".join(portal.node.errors[-30:])


def variants(value: Any) -> Iterator[Any]:
    """The value with one of its parts replaced by an extreme of the same type, in every way."""
    if isinstance(value, dict):
        # The portal calls the `url` of a webhook.
        yield from (value | {name: other} for name in value if name != "url" for other in variants(value[name]))
    elif isinstance(value, list):
        yield from ([], value * 2)
        yield from ([other, *value[1:]] for first in value[:1] for other in variants(first))
    elif isinstance(value, str):
        yield from EXTREME_TEXTS
    elif not isinstance(value, bool):
        yield from EXTREME_NUMBERS


@pytest.mark.long
def test_no_extreme_value_is_a_fault_of_the_portal(fuzzed: tuple[list[Target], HookServer]) -> None:
    """Generated requests seldom get past the first check. These are valid but for one value."""
    chance, wrong = random.Random(FUZZ_SEED), []
    for method, path, operation, names, body, account in fuzzed[0]:
        queries = [each["name"] for each in operation.get("parameters", []) if each["in"] == "query"]
        calls = [(names, {}, other) for other in variants(body or {})]
        calls += [(names, {name: text}, body) for name in queries for text in EXTREME_TEXTS]
        calls += [(other, {}, body) for other in variants(names) if all(other.values())]
        for steps, query, content in chance.sample(calls, min(len(calls), 2 * FUZZ_EXAMPLES)):
            real = path.lstrip("/").format_map({name: quote(step, safe="") for name, step in steps.items()})
            if content and "name" in content and content["name"] == body["name"]:
                content = content | {"name": f"new{next(numbers)}"}
            answer = account.call(method, real, content, params=query)
            if answer.status_code >= 500 or str(answer.status_code) not in operation["responses"]:
                wrong.append(f"{method} {answer.url} {content}: {answer.status_code} {answer.text}")
    assert not wrong, f"seed {FUZZ_SEED}:\n" + "\n".join(wrong)


@pytest.mark.long
def test_nothing_is_answered_that_the_document_does_not_say(fuzzed: tuple[list[Target], HookServer], tmp_path: Path) -> None:
    """Schemathesis: what nobody thought of."""
    targets, hooks = fuzzed
    # A generated If-Match is refused with 412 before the body is judged.
    refusals = [400, 401, 403, 404, 405, 406, 409, 412, 415, 422, 428, 429, 503]
    lines = ["warnings = false", f"checks.negative_data_rejection.expected-statuses = {refusals}"]
    for method, path, operation, names, _, account in targets:
        steps = ", ".join(f'"path.{name}" = {json.dumps(step)}' for name, step in names.items())
        lines += [
            "[[operations]]", f'include-operation-id = "{operation["operationId"]}"', f"parameters = {{ {steps} }}",
            f'headers = {{ Authorization = "{account.session.headers["authorization"]}" }}']
        if method == "POST" and path.endswith("/check"):
            # What is wrong is their answer.
            lines.append("checks.negative_data_rejection.enabled = false")
        if path in ("/erasures/check", "/privacy-requests/check"):
            # Its Allow is right to name GET, which reads an erasure or a request with the id `check`.
            lines.append("checks.allow_header_conformance.enabled = false")
    (tmp_path / "schemathesis.toml").write_text("\n".join(lines))
    environment = {"SCHEMATHESIS_HOOKS": str(Path(__file__).with_name("api_fuzz_hooks.py")), "WEBHOOK_RECEIVER": hooks.url}
    result = subprocess.run(
        [str(Path(sys.executable).parent / "schemathesis"), "run", f"{targets[0].account.url}/openapi.json", "--no-color",
         "--phases", "examples,coverage,fuzzing" if IS_LONG_FUZZ else "examples,fuzzing",
         "--max-examples", str(FUZZ_EXAMPLES), "--seed", str(FUZZ_SEED), "--exclude-checks", "positive_data_acceptance"],
        # The coverage phase takes as long as about ten examples.
        capture_output=True, text=True, cwd=tmp_path, env=os.environ | environment, timeout=PATIENCE * (FUZZ_EXAMPLES + 10))
    assert result.returncode == 0, result.stdout[-12_000:] + result.stderr[-2_000:]
    assert f"Tested: {len(targets)}\n" in result.stdout, result.stdout[-2_000:]
    listing = next(each for each in targets if each.method == "GET" and each.path.endswith("/webhooks"))
    stored = listing.account.get(listing.path.lstrip("/").format_map(listing.names)).json()["items"]
    assert all(each["url"].startswith((f"{hooks.url}/", f"{listing.account.address}/")) for each in stored), stored


# Pages, API and tool offer the same operations

# What is not an operation on the portal's rows or its clusters, and so has no route.
FORMS_WITHOUT_ROUTE = {
    "/topics/:/records/trace": "It changes nothing, and searches as the GET route of that name does.",
    "/sign-out": "A session belongs to a browser. Programs revoke their token.",
    "/cluster/drain": "Programs drain a broker through the RPC port, as 'cluster drain' does.",
    "/directory/rollback": "A person has to know that all disks were rolled back, and the report pauses every managed account.",
}
COMMANDS_WITHOUT_ROUTE = {
    "portal recover": "It is for the day when no account can sign in, so it writes to the cluster.",
    "link create": "Its --portal names no portal: it has the link copy the portal's rows.",
    "link prepare": "Its --portal is that of link create.",
    "worker prepare": "It writes files, and combines the routes of worker register, app create and app rotate.",
}


def pattern(path):
    return re.sub(r":\w+", ":", path.partition("?")[0].partition("#")[0])


def commands_of(command, names=()):
    """Each command that does something, with whether it talks to a portal."""
    if not command.get("subcommands"):
        options = [name["name"] for argument in command.get("arguments", []) for name in argument.get("names", [])]
        yield " ".join(names), "portal" in options
    for subcommand in command.get("subcommands", []):
        yield from commands_of(subcommand, (*names, subcommand["commandName"]))
        if subcommand["commandName"] == command.get("defaultSubcommand"):
            yield " ".join(names), False


def test_pages_api_and_tool_offer_the_same_operations(portal):
    document = portal.administrator.get("openapi.json").json()
    pages = {(method, pattern(path)) for method, path in map(str.split, document["x-myelin-pages"])}
    commands = dict(commands_of(json.loads(portal.node.myelin("--experimental-dump-help").stdout)["command"]))
    wrong, named_forms, named_commands, gaps = [], set(), set(), []
    for path, operations in document["paths"].items():
        for method, operation in operations.items():
            route, own = f"{method.upper()} {path}", operation["x-myelin-counterparts"]
            own_pages = {("GET" if method == "get" else "POST", pattern(page)) for page in own["pages"]}
            wrong += [f"{route} names {page}, which is no page" for page in own_pages - pages]
            wrong += [f"{route} names '{name}', which is no command" for name in own["commands"] if name not in commands]
            if ("gap" in own) == bool(own["pages"] and own["commands"]):
                wrong.append(f"{route} needs a page and a command, or else a reason: {own}")
            named_forms |= {page for kind, page in own_pages if kind == "POST"}
            named_commands |= set(own["commands"])
            gaps.append("gap" in own)
    forms = {page for kind, page in pages if kind == "POST"} - named_forms
    wrong += [f"the form {form} needs either a route or a reason" for form in forms ^ FORMS_WITHOUT_ROUTE.keys()]
    others = {name for name, is_for_portal in commands.items() if is_for_portal} - named_commands
    wrong += [f"the command '{name}' needs either a route or a reason" for name in others ^ COMMANDS_WITHOUT_ROUTE.keys()]
    assert not wrong, "\n".join(sorted(wrong))
    assert sum(gaps) <= len(gaps) / 6, "the exceptions are to stay few"


# What is wrong is said


def test_problems_name_field_rule_and_a_valid_value(portal):
    account = portal.account()
    tenant = tenant_of(account)
    for body, field, valid in [
        ({"name": "No Spaces"}, "name", "no-spaces"),
        ({"name": "orders", "partitions": "six"}, "partitions", "6"),
        ({"name": "orders", "partition": 6}, "partition", None),
        ({"partitions": 6}, "name", "orders"),
    ]:
        details = problem(account.post(f"tenants/{tenant}/topics", body), 422)
        assert details["field"] == field and details["rule"] and details.get("validValue") == valid, details


def test_problems_of_http_are_problem_details(portal):
    account = portal.administrator
    url = f"{account.url}/tenants"
    problem(account.get("nothing"), 404)
    problem(requests.get(f"{portal.address}/api/nothing", timeout=PATIENCE), 404)
    not_allowed = account.call("DELETE", "tenants")
    problem(not_allowed, 405)
    assert not_allowed.headers["allow"] == "POST, GET"
    problem(account.session.post(url, data="{", headers={"content-type": "application/json"}), 400)
    problem(account.session.post(url, data="name=x", headers={"content-type": "text/plain"}), 415)
    problem(account.session.post(url, data=b"[" * 60_000, headers={"content-type": "application/json"}), 400)
    problem(account.session.post(url, data=b" " * 70_000, headers={"content-type": "application/json"}), 413)
    problem(account.session.post(url, json=["name"]), 422)


def test_wrong_passwords_are_answered_ever_more_seldom(portal):
    email = portal.account().email
    statuses = [
        Account(portal.address).post("tokens", {"email": email, "password": "not this one"}) for _ in range(12)]
    assert [answer.status_code for answer in statuses[:10]] == [401] * 10
    problem(statuses[-1], 429)
    assert int(statuses[-1].headers["retry-after"]) > 0


# Done once


def test_a_repeated_request_is_done_once(portal):
    account = portal.account()
    tenant = tenant_of(account)
    key = {"headers": {"idempotency-key": f"key-{next(numbers)}"}}
    path, body = f"tenants/{tenant}/topics", {"name": "orders", "partitions": 1}
    answers = [account.post(path, body, **key) for _ in range(3)]
    assert [answer.status_code for answer in answers] == [201] * 3, answers[-1].text
    assert answers[0].json() == answers[1].json() == {"name": f"{tenant}.orders", "state": "ready"}
    problem(account.post(path, body), 409)
    problem(account.post(path, {"name": "others"}, **key), 422)
    # The same key of another account is another key.
    other = portal.account()
    assert other.post(f"tenants/{tenant_of(other)}/topics", body, **key).status_code == 201


def test_an_edit_of_what_was_changed_meanwhile_is_refused(portal):
    account = portal.account()
    tenant = tenant_of(account)
    path = f"tenants/{tenant}"
    seen = {"headers": {"if-match": account.get(path).headers["etag"]}}
    first = account.call("PATCH", path, {"contact": "#first"}, **seen)
    assert first.status_code == 200 and first.json()["contact"] == "#first"
    problem(account.call("PATCH", path, {"contact": "#second"}, **seen), 412)
    assert account.get(path).json()["contact"] == "#first"
    now = {"headers": {"if-match": first.headers["etag"]}}
    assert account.call("DELETE", path, **now).status_code == 204
    problem(account.get(path), 404)


# From registration to access


def test_a_team_helps_itself_and_others(portal):
    owner, reader = portal.account(), portal.account()
    sales, reports = tenant_of(owner), tenant_of(reader)
    topic = owner.post(f"tenants/{sales}/topics", {
        "name": "orders", "partitions": 2, "settings": {"retention.ms": 86400000, "unclean.leader.election.enable": False},
        "description": "Orders <b>as they come in</b>"}).json()["name"]
    found = reader.get("topics", params={"search": f"orders {sales}"}).json()["items"]
    assert [(item["name"], item["tenant"], item["description"]) for item in found] == [
        (topic, sales, "Orders <b>as they come in</b>")]
    assert owner.get(f"topics/{topic}").json()["live"]["settings"]["retention.ms"] == "86400000"
    application = new_key(reader, reports)
    assert topic not in logs_in(application["clientConfig"])
    asked = reader.post(f"topics/{topic}/access", {
        "application": application["name"], "operation": "read", "purpose": "Reports", "expires": "2099-12-31"})
    assert asked.status_code == 202 and asked.json()["state"] == "open"
    request = f"requests/{asked.json()['request']}"
    waiting = [item for item in owner.get("requests").json()["items"] if item["awaitsMe"]]
    assert waiting[0]["expires"] == "2099-12-31T23:59:59Z" and waiting[0]["application"] == application["name"]
    problem(reader.post(f"{request}/approve"), 403)
    assert owner.post(f"{request}/approve").json()["state"] == "approved"
    until(lambda: topic in logs_in(application["clientConfig"]))
    assert owner.post(f"{request}/revoke", {"reason": "Done"}).json()["state"] == "revoked"
    until(lambda: topic not in logs_in(application["clientConfig"]))


def test_a_topic_outside_the_guardrails_is_asked_for(portal):
    account = portal.account()
    tenant = tenant_of(account)
    portal.node.myelin("policy", "set", tenant, "partitions=1..4", "--topics", f"{tenant}.*")
    wish = {"name": "clicks", "partitions": 5}
    violations = account.post(f"tenants/{tenant}/topics/check", wish).json()["violations"]
    assert [(found["field"], found["validValue"], found["isNegotiable"]) for found in violations] == [
        ("partitions", "4", True)]
    key = {"headers": {"idempotency-key": tenant}}
    asked = [account.post(f"tenants/{tenant}/topics", wish, **key) for _ in range(2)]
    assert [answer.status_code for answer in asked] == [202, 202] and asked[0].json() == asked[1].json()
    request = f"requests/{asked[0].json()['request']}"
    problem(account.post(f"{request}/approve"), 403)
    assert portal.administrator.post(f"{request}/approve").json()["state"] == "approved"
    assert account.get(f"topics/{tenant}.clicks").json()["live"]["partitions"] == 5
    assert account.post(f"tenants/{tenant}/topics", wish, **key).json() == asked[0].json()


@pytest.mark.long
def test_lists_come_in_parts(portal):
    account = portal.account()
    names = [tenant_of(account) for _ in range(5)]
    seen, cursor = [], {}
    while cursor is not None:
        part = account.get("tenants", params={"limit": 2, **cursor}).json()
        seen += [item["name"] for item in part["items"]]
        assert len(part["items"]) <= 2
        cursor = {"cursor": part["next"]} if "next" in part else None
    assert seen == sorted(names)


def test_tokens_end(portal):
    account = portal.account()
    token = account.post("tokens", {"email": account.email, "password": PASSWORD, "label": "ci"}).json()["token"]
    pipeline = {"headers": {"authorization": f"Bearer {token}"}}
    assert account.get("me", **pipeline).json()["email"] == account.email
    row = next(item for item in account.get("tokens").json()["items"] if item["label"] == "ci")
    problem(portal.account().call("DELETE", f"tokens/{row['id']}"), 404)
    assert account.call("DELETE", f"tokens/{row['id']}").status_code == 204
    problem(account.get("me", **pipeline), 401)
    assert row.get("expires") is None
    late = {"email": account.email, "password": PASSWORD, "expires": "2001-01-01"}
    assert problem(account.post("tokens", late), 422)["field"] == "expires"


@pytest.mark.parametrize(("written", "meant"), [
    ("2099-12-31", "2099-12-31T23:59:59Z"), ("2099-12-31T18:00", "2099-12-31T18:00:00Z"),
    ("2099-12-31 18:00:30.250", "2099-12-31T18:00:30Z"), ("2099-12-31T18:00:00Z", "2099-12-31T18:00:00Z"),
    ("2099-12-31T18:00:00+01:00", "2099-12-31T17:00:00Z"), ("2099-12-31t18:00:00-0130", "2099-12-31T19:30:00Z"),
    ("tomorrow", None), ("2099-13-01", None), ("2099-02-30", None), ("", None), ("31.12.2099", None)])
def test_dates_are_read_as_people_write_them(portal, written, meant):
    account = portal.administrator
    answer = account.post("tokens", {"email": account.email, "password": PASSWORD, "label": written, "expires": written})
    if meant is None:
        assert problem(answer, 422)["field"] == "expires"
        return
    assert answer.status_code == 201, answer.text
    assert meant in [item.get("expires") for item in account.get("tokens", params={"limit": 500}).json()["items"]]


def test_no_secret_and_no_line_of_a_user_is_in_the_log(portal):
    account = portal.account()
    tenant = tenant_of(account)
    password = new_key(account, tenant)["clientConfig"]["sasl.password"]
    account.post("accounts", {"name": "Eve\nforged line", "email": "eve@example.com", "password": PASSWORD})
    account.get("topics/%0Aforged%20line")
    account.get("topics", headers={"idempotency-key": "forged line"})
    log = "".join(portal.node.errors)
    token = account.session.headers["authorization"].partition(" ")[2]
    for secret in (PASSWORD, password, token, token.rpartition("_")[2]):
        assert secret not in log
    assert not any(line.startswith("forged line") for line in portal.node.errors)


def test_browsers_are_told_to_be_careful(portal):
    for path in ("/api/v1/openapi.json", "/api/v1/nothing", "/api/v1/tenants", "/"):
        headers = requests.get(portal.address + path, timeout=PATIENCE).headers
        assert "frame-ancestors 'none'" in headers["content-security-policy"]
        assert "unsafe-inline" not in headers["content-security-policy"]
        assert headers["x-content-type-options"] == "nosniff" and headers["referrer-policy"] == "same-origin"


def test_the_manual_of_the_api_runs_as_it_stands(portal, tmp_path):
    manual = (Path(__file__).parents[3] / "docs/guides/automation.md").read_text()
    script = manual.partition("```bash\n")[2].partition("```")[0]
    result = subprocess.run(
        ["bash", "-eu", "-c", script], capture_output=True, text=True, cwd=tmp_path, timeout=PATIENCE,
        env={"PATH": "/usr/bin:/bin", "PORTAL": portal.address, "EMAIL": f"new{next(numbers)}@example.com",
             "PASSWORD": PASSWORD, "TEAM": f"team{next(numbers)}"})
    assert result.returncode == 0, result.stderr
    assert json.loads(result.stdout.splitlines()[-1])["state"] == "ready"
