# SPDX-License-Identifier: Apache-2.0
"""A request that is sent again with its Idempotency-Key takes effect once (docs/guides/automation.md)."""

import json
import re
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from dataclasses import dataclass
from functools import cache
from typing import Any, NamedTuple

import pytest
from requests import Response

from harness.node import ROOT, Node
from harness.portal.api import PASSWORD, Account, Portal
from harness.portal.api_world import ISSUER, World, body_of, logs_in, new_key, numbers, problem, tenant_of
from harness.portal.receivers import HookServer, MailServer
from harness.waiting import until

# These need a second cluster, an object store or a history. They are sent twice too, and get the same refusal.
REFUSED_HERE = {
    "POST /topics/{topic}/promotion", "POST /topics/{topic}/copies", "POST /topics/{topic}/undelete",
    "POST /topics/{topic}/retirement/restore", "DELETE /topics/{topic}/archive", "POST /privacy-requests/{privacy}/repeat",
    "POST /topics/{topic}/dead-letters/resend", "POST /topics/{topic}/table/accept-loss", "POST /topics/{topic}/table/withdraw-masks",
    "POST /sinks/{sink}/confirmations", "POST /tenants/{tenant}/derived-topics/{derived}/accept-loss",
    "POST /tenants/{tenant}/subscriptions/{subscription}/skip", "POST /tenants/{tenant}/subscriptions/{subscription}/accept-loss",
}


@pytest.fixture(scope="module")
def mail() -> Iterator[MailServer]:
    with MailServer() as server:
        yield server


@pytest.fixture(scope="module")
def portal(mail: MailServer) -> Iterator[Portal]:
    settings = mail.settings | {"myelin.portal.webhook.hosts": "127.0.0.1", "myelin.audit.enable": "true"}
    with closing(Portal(**settings, **ISSUER)) as made:
        yield made


def fresh_key() -> dict[str, str]:
    return {"idempotency-key": f"key-{next(numbers)}"}


def code(answer: Response, status: int) -> str:
    return problem(answer, status)["type"].rpartition(":")[2]


@cache
def with_another_token(account: Account, password: str = PASSWORD) -> Account:
    """Its retries cannot read the stored response, so they take the path of a retry after a crash."""
    return account.with_token(account.post("tokens", {"email": account.email, "password": password}).json()["token"])


@dataclass
class Call:
    account: Account
    names: dict[str, Any]
    body: dict[str, Any] | None
    query: str = ""
    # The account's password after the call.
    password: str = PASSWORD


def prepare(call: Call, route: str, world: World, mail: MailServer) -> None:
    """Gives a route what it needs to succeed, beyond the things that its path names."""
    tenant = f"tenants/{world.tenant}"
    match route:
        case ("PATCH /accounts/{account}" | "DELETE /accounts/{account}" | "POST /accounts/{account}/password-link"
              | "DELETE /accounts/{account}/sso-link"):
            call.account = world.portal.administrator
            call.names["account"] = world.portal.account().email
        case "POST /accounts/{account}/proof-link":
            call.names["account"] = world.portal.account(is_verified=False).email
        case "PUT /me/password":
            call.account, call.password = world.portal.account(), f"another {PASSWORD}"
            call.body = {"oldPassword": PASSWORD, "newPassword": call.password}
        case "POST /me/memberships":
            call.account = world.portal.account()
            member = f"{tenant}/members/{call.account.email}"
            assert world.admin.call("PUT", member, {"role": "viewer"}).ok
            call.body = {"code": world.admin.post(f"{member}/invitation").json()["code"]}
        case "POST /me/proof/mail":
            call.account = world.portal.account(is_verified=False)
        case "POST /me/proof":
            call.account = world.portal.account(is_verified=False)
            assert call.account.post("me/proof/mail").ok
            call.body = {"code": re.findall(r"code=(\S+)", mail.wait_for(call.account.email, "Confirm").text)[0]}
        case "DELETE /tenants/{tenant}":
            call.names["tenant"] = tenant_of(call.account)
        case "POST /tenants/{tenant}/join-requests":
            call.account = world.stranger
        case "DELETE /tenants/{tenant}/join-requests/{account}":
            call.names["account"] = world.stranger.email
        case "POST /applications/{application}/secret":
            sender = {"name": "signing", "topic": world.lasting_topic, "signature": "stripe"}
            call.names["application"] = call.account.post(f"{tenant}/senders", sender).json()["name"]
        case "DELETE /tenants/{tenant}/connectors/{connector}/offsets":
            call.query = "?accept=unread-changes"
        case "POST /erasures":
            subject = {"settings": {"myelin.erasure.subject": "key"}}
            assert call.account.call("PATCH", f"topics/{world.lasting_topic}", subject).ok
        case "POST /groups/{group}/reset":
            call.body = {"to": "latest"}
        case "PATCH /topics/{topic}/schemas/{part}":
            call.body = {"validation": "id"}
        case "POST /requests/{request}/mask" | "POST /requests/{request}/unmask":
            assert call.account.post(f"requests/{call.names['request']}/approve").ok
        case "POST /topics/{topic}/retirement/advance" | "POST /topics/{topic}/retirement/keep":
            assert call.account.post(f"topics/{call.names['topic']}/retirement").ok
        case "DELETE /products/{product}":
            draft = {"name": "draft", "topics": [world.lasting_topic]}
            call.names["product"] = call.account.post(f"{tenant}/products", draft).json()["name"]
        case "PUT /use-cases/{name}/confirmation":
            assert world.admin.call("PATCH", f"use-cases/{call.names['name']}", {"value": call.body}).ok


class Attempts(NamedTuple):
    route: str
    rule: str
    first: Response
    second: Response
    without_response: Response


@pytest.fixture(scope="module")
def attempts(portal: Portal, mail: MailServer) -> list[Attempts]:
    """Sends every route that takes a key twice."""
    world = World(portal)
    document = world.admin.get("openapi.json").json()

    def send(method: str, path: str, operation: dict[str, Any]) -> Attempts:
        world.known.clear()
        actor = "admin" if world.may("admin", operation["x-myelin-role"], method, path) else "platform administrator"
        names = {name: world.thing(name, path, actor) for name in re.findall(r"\{(\w+)\}", path)}
        call = Call(world.actors[actor], names, body_of(document, operation, world))
        prepare(call, f"{method} {path}", world, mail)
        request = method, path[1:].format_map(call.names) + call.query, call.body
        key = fresh_key()
        rule = operation["x-myelin-retry"]
        first, second = (call.account.call(*request, headers=key) for _ in range(2))
        third = with_another_token(call.account, call.password).call(*request, headers=key)
        return Attempts(f"{method} {path}", rule, first, second, third)

    return [
        send(method.upper(), path, operation) for path, operations in document["paths"].items()
        for method, operation in operations.items() if operation["x-myelin-retry"] not in ("safe", "unprotected")]


def test_every_changing_route_of_an_account_takes_a_key(portal: Portal) -> None:
    for path, operations in portal.administrator.get("openapi.json").json()["paths"].items():
        for method, operation in operations.items():
            changes = method != "get" and not path.endswith(("/check", "/sql", "/preview")) and operation["x-myelin-role"] != "anybody"
            assert ("Idempotency-Key" in json.dumps(operation)) == changes, (method, path)
            assert (operation["x-myelin-retry"] not in ("safe", "unprotected")) == changes, (method, path)


def test_only_routes_that_derive_an_id_from_the_key_run_again(portal: Portal) -> None:
    paths = portal.administrator.get("openapi.json").json()["paths"]
    repeated = {(method, path) for path in paths for method, operation in paths[path].items() if operation["x-myelin-retry"] == "repeated"}
    assert repeated == {("post", "/erasures"), ("post", "/privacy-requests")}


@pytest.mark.long
def test_every_changing_route_answers_its_retry_as_before_without_running(attempts: list[Attempts]) -> None:
    for route, _, first, second, _ in attempts:
        assert first.status_code < 500, f"{route}: {first.text}"
        assert (second.status_code, second.text) == (first.status_code, first.text), route
        for header in ("etag", "content-type"):
            assert second.headers.get(header) == first.headers.get(header), route
        assert "idempotent-replayed" not in first.headers
        assert not first.ok or second.headers["idempotent-replayed"] == "true", route
    refused = {each.route: each.first.json()["detail"] for each in attempts if not each.first.ok}
    assert refused.keys() == REFUSED_HERE, {route: refused.get(route, "accepted") for route in refused.keys() ^ REFUSED_HERE}


@pytest.mark.long
def test_every_retry_without_the_response_follows_the_rule_of_its_route(attempts: list[Attempts]) -> None:
    wrong = []
    for route, rule, first, _, retry in attempts:
        if not first.ok:
            continue
        if retry.status_code == 409 and code(retry, 409) == "already-done":
            continue
        if rule != "resumed" or retry.status_code != first.status_code or any(
                retry.json().get(name) != first.json().get(name) for name in ("id", "name", "request", "number")):
            wrong.append(f"{route}: {first.text}, then {retry.text}")
    assert not wrong, "\n".join(wrong)


def test_the_manual_lists_every_code() -> None:
    sources = [ROOT / "Modules/Portal/PortalAPI/ProblemCode.swift", ROOT / "Modules/Governance/Tenancy/Conflict.swift"]
    text = "".join(source.read_text() for source in sources)
    codes = {"".join(found) for found in re.findall(r'(?:name:|=) "([a-z-]+)"|^    case ([a-z]+)$', text, re.M)}
    rows = re.findall(r"^\| [45]\d\d[^|]*\|([^|]*)", (ROOT / "docs/reference/automation.md").read_text(), re.M)
    assert set(re.findall(r"[a-z-]+", " ".join(rows))) == codes


def topic_of(account: Account) -> str:
    return account.post(f"tenants/{tenant_of(account)}/topics", {"name": "orders", "partitions": 1}).json()["name"]


def test_a_record_that_is_sent_eight_times_at_once_is_stored_once(portal: Portal) -> None:
    account = portal.account()
    path = f"topics/{topic_of(account)}/records"
    key = fresh_key()
    with ThreadPoolExecutor(8) as pool:
        answers = list(pool.map(lambda _: account.post(path, {"value": "refund 17"}, headers=key), range(8)))
    assert [(answer.status_code, answer.json()["offset"]) for answer in answers] == [(201, 0)] * 8
    assert code(account.post(path, {"value": "refund 18"}, headers=key), 422) == "reused-key"
    assert len(account.get(path).json()["items"]) == 1


def test_a_retried_reset_skips_no_new_record_and_a_refusal_frees_the_key(portal: Portal) -> None:
    account = portal.account()
    topic = topic_of(account)
    group = f"groups/{topic}-reader"
    key = fresh_key()
    assert account.post(f"topics/{topic}/records", {"value": "old"}).ok
    until(lambda: account.get(group).status_code == 404)
    assert code(account.post(f"{group}/reset", {"to": "latest"}, headers=key), 404) == "not-found"
    portal.node.myelin("group", "reset-offsets", f"{topic}-reader", "--topic", topic, "--to", "earliest", "--yes")
    for _ in range(2):
        assert account.post(f"{group}/reset", {"to": "latest"}, headers=key).json()["skipped"] == 1
        assert account.post(f"topics/{topic}/records", {"value": "new"}).ok
    assert account.post(f"{group}/reset", {"to": "latest", "dryRun": True}).json()["skipped"] == 2


def test_a_retried_deletion_spares_a_new_topic_of_that_name(portal: Portal) -> None:
    account = portal.account()
    topic = topic_of(account)
    key = fresh_key()
    assert account.call("DELETE", f"topics/{topic}", headers=key).status_code == 204
    assert account.post(f"tenants/{topic.partition('.')[0]}/topics", {"name": "orders", "partitions": 1}).ok
    assert account.call("DELETE", f"topics/{topic}", headers=key).status_code == 204
    assert account.get(f"topics/{topic}").ok


def test_the_retry_of_an_interrupted_request_spares_a_new_topic_and_a_new_key() -> None:
    with closing(Node()) as far, ThreadPoolExecutor(2) as pool, closing(Portal(**{
            "myelin.portal.environments": f"far={far.start().cluster}"})) as portal:
        account = portal.account()
        tenant = tenant_of(account)
        topic = f"topics/{tenant}.orders?environment=far"
        key = f"applications/{tenant}.billing/key?environment=far"
        new_topic = f"tenants/{tenant}/topics", {"name": "orders", "partitions": 1, "environment": "far"}
        assert account.post(*new_topic).ok
        assert account.post(f"tenants/{tenant}/applications", {"name": "billing", "environment": "far"}).ok

        def delete(path: str) -> Response:
            return account.call("DELETE", path, headers={"idempotency-key": path})

        def have_begun() -> bool:
            rows = portal.node.kcat("-C", "-t", "_portal", "-e", "-q").stdout
            return '"removing"' in rows and (first[0].done() or rows.count('"fingerprint"') == 2)

        # Without their cluster, the requests cannot complete before the portal dies.
        far.kill()
        first = [pool.submit(delete, path) for path in (key, topic)]
        until(have_begun)
        portal.node.kill()
        assert all(each.exception() or each.result().status_code == 503 for each in first)
        far.start()
        portal.node.start()
        until(lambda: account.post(*new_topic).ok, "the portal finishes the deletion")
        far.kcat("-P", "-t", f"{tenant}.orders", input="new\n")
        config = account.post(key).json()["clientConfig"]

        assert [code(delete(path), 409) for path in (topic, key)] == ["outcome-unknown"] * 2
        assert far.kcat("-C", "-t", f"{tenant}.orders", "-e", "-q").stdout == "new\n"
        assert logs_in(config)


@pytest.mark.parametrize("is_second_key", [False, True])
def test_a_retry_gets_a_password_that_works_and_that_the_rows_do_not_reveal(portal: Portal, is_second_key: bool) -> None:
    account = portal.account()
    tenant = tenant_of(account)
    older = new_key(account, tenant)
    call = (f"applications/{older['name']}/keys", None) if is_second_key else (f"tenants/{tenant}/applications", {"name": "billing"})
    key = fresh_key()
    first, second = (account.post(*call, headers=key).json()["clientConfig"] for _ in range(2))
    assert first == second and logs_in(second)
    rows = portal.node.kcat("-C", "-t", "_portal", "-e", "-q").stdout
    assert '"response"' in rows and first["sasl.password"] not in rows
    third = with_another_token(account).post(*call, headers=key).json()["clientConfig"]
    assert logs_in(third) and not logs_in(first)
    assert logs_in(older["clientConfig"])
    assert len(account.get(f"tenants/{tenant}/applications").json()["items"]) == (1 if is_second_key else 2)


def test_an_erasure_is_ordered_once_although_its_generated_id_has_digits_of_its_people(portal: Portal) -> None:
    account = portal.account()
    topic = topic_of(account)
    assert account.call("PATCH", f"topics/{topic}", {"settings": {"myelin.erasure.subject": "key"}}).ok
    # The id is hexadecimal, and one in eight of all its runs of four digits is among these people.
    wish = {"topic": topic, "subjects": [f"{number:04x}" for number in range(0, 0x10000, 8)]}
    key = fresh_key()
    answers = [account.post("erasures", wish, headers=key) for _ in range(2)]
    assert [answer.status_code for answer in answers] == [202, 202], answers[0].text
    assert code(account.post("erasures", wish | {"subjects": ["ann"]}, headers=key), 422) == "reused-key"
    assert len(account.get("erasures").json()["items"]) == 1


def test_a_late_retry_undoes_no_later_change(portal: Portal) -> None:
    account = portal.account()
    tenant = tenant_of(account)
    topic = f"topics/{tenant}.orders"
    requests = [
        ("POST", f"tenants/{tenant}/topics", {"name": "orders", "partitions": 1, "settings": {"retention.ms": "1h"}}),
        ("PATCH", topic, {"settings": {"retention.ms": "2h"}}), ("POST", f"tenants/{tenant}/applications", {"name": "billing"})]

    def send_all(sender: Account) -> list[int]:
        return [sender.call(*request, headers={"idempotency-key": request[1]}).status_code for request in requests]

    def changes_in_cluster() -> int:
        return sum("retention.ms" in json.dumps(entry) for entry in portal.audit("--resource", f"topic:{tenant}.orders"))

    assert send_all(account) == [201, 200, 201]
    assert account.call("PATCH", topic, {"settings": {"retention.ms": "30d"}}).ok
    deployed = account.post(f"applications/{tenant}.billing/key").json()
    count = changes_in_cluster()
    assert send_all(with_another_token(account)) == [201, 200, 409]
    assert changes_in_cluster() == count > 0
    assert account.get(topic).json()["live"]["retentionMilliseconds"] == 30 * 86_400_000
    assert logs_in(deployed["clientConfig"])


def test_after_a_crash_a_response_is_replayed_and_an_interrupted_message_is_not_sent_again(portal: Portal) -> None:
    account = portal.account()
    topic = topic_of(account)
    record_key = fresh_key()
    test_key = fresh_key()
    with HookServer() as hooks, ThreadPoolExecutor(1) as pool:
        sent = account.post(f"topics/{topic}/records", {"value": "once"}, headers=record_key).json()
        hook = account.post(f"tenants/{topic.partition('.')[0]}/webhooks", {"url": f"{hooks.url}/slow"}).json()["id"]
        interrupted = pool.submit(account.post, f"webhooks/{hook}/test", headers=test_key)
        until(lambda: hooks.posts)
        portal.node.kill()
        assert interrupted.exception()
        portal.node.start()
        until(lambda: account.post("tenants", {"name": "after-the-crash"}).ok)
        assert account.post(f"topics/{topic}/records", {"value": "once"}, headers=record_key).json() == sent
        assert code(account.post(f"webhooks/{hook}/test", headers=test_key), 409) == "outcome-unknown"
        assert len(hooks.posts) == 1
