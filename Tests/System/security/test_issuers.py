# SPDX-License-Identifier: Apache-2.0
"""Tokens of several issuers, and their groups in ACLs and roles."""

import json
import socket
import threading
from collections.abc import Iterator
from contextlib import ExitStack, closing
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from typing import Any

import pytest
import requests
from confluent_kafka import Consumer, KafkaError
from confluent_kafka.admin import (
    AclBindingFilter,
    AclOperation,
    AclPermissionType,
    AdminClient,
    ResourcePatternType,
    ResourceType,
)

from harness import acls, links, logins, restoring
from harness.producer import Producer
from harness.protocol import wire
from harness.token_node import TokenNode
from harness.tokens import HTTPSServer, Provider
from harness.waiting import PATIENCE, until

pytestmark = pytest.mark.without_portal

FIRST, PODS, SILENT = "https://id.example", "https://pods.example", "https://silent.example"
SASL_HANDSHAKE, SASL_AUTHENTICATE = 17, 36
RECORD = b'{"card":"4242"}'


class Issuers:
    """The first has its keys in a file, `pods` serves them to the holder of a token, and `silent` never answers."""

    def __init__(self, folder: Path) -> None:
        self.first, self.pods = Provider(folder, "first"), Provider(folder, "pods")
        self.bearer = folder / "bearer"
        self.rotate("one")
        issuers = self

        class Handler(BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                self.send_response(200 if self.headers["authorization"] == f"Bearer {issuers.secret}" else 401)
                self.end_headers()
                self.wfile.write(issuers.pods.key_set.read_bytes())

            def log_message(self, *_: object) -> None:
                pass

        self.server = HTTPSServer(Handler, folder, "keys")
        self.silent = socket.create_server(("127.0.0.1", 0))
        self.settings = {
            "sasl.oauthbearer.jwks.endpoint.url": self.first.url, "sasl.oauthbearer.expected.issuer": FIRST,
            "sasl.oauthbearer.expected.audience": "kafka", "sasl.oauthbearer.jwks.endpoint.refresh.ms": 1000,
            "myelin.oauth.issuers": f"pods={PODS},silent={SILENT}", "myelin.oauth.audiences": "pods=kafka,silent=kafka",
            "myelin.oauth.jwks.urls": f"pods={self.server.url},silent=https://127.0.0.1:{self.silent.getsockname()[1]}",
            "myelin.oauth.jwks.truststores": f"pods={self.server.certificate}",
            "myelin.oauth.jwks.token.files": f"pods={self.bearer}", "myelin.oauth.groups.claims": "pods=realm.roles",
            "myelin.oauth.groups.optional": "pods"}

    def rotate(self, secret: str) -> None:
        self.secret = secret
        self.bearer.write_text(secret + "\n")

    def of(self, *groups: str, **claims: Any) -> str:
        return self.first.token("ann", **(claims or {"groups": groups}))

    def close(self) -> None:
        self.server.close()
        self.silent.close()


@pytest.fixture(scope="module")
def issuers(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Issuers]:
    with closing(Issuers(tmp_path_factory.mktemp("issuers"))) as made:
        yield made


@pytest.fixture(scope="module")
def node(issuers: Issuers) -> Iterator[TokenNode]:
    with closing(TokenNode(issuers.settings).start()) as started:
        started.myelin("user", "identity", "add", "billing", "--token-subject", "ann", "--issuer", "pods")
        started.myelin("acl", "allow", "--user", "*", "--operation", "read", "--group", "*")
        yield started


def offer(node: TokenNode, topic: str, settings: dict[str, str] | None = None) -> None:
    links.create(node, topic, settings=settings)
    node.myelin("topic", "produce", topic, input=RECORD.decode() + "\n")


def rule(node: TokenNode, permission: str, group: str, operation: str, topic: str) -> None:
    node.myelin("acl", permission, "--user-group", group, "--operation", operation, "--topic", topic)


def bearer(token: str) -> str:
    return f"n,,\1auth=Bearer {token}\1\1"


def begin_login(connection: wire.Connection, mechanism: str, message: str) -> wire.Connection:
    assert connection.ask(SASL_HANDSHAKE, 1, wire.string(mechanism)).int16() == 0
    connection.send(connection.request(SASL_AUTHENTICATE, 1, wire.byte_string(message.encode())))
    return connection


def succeeds(connection: wire.Connection) -> bool:
    answer = connection.receive()
    return answer is not None and (answer.int32(), answer.int16()) == (connection.correlation, 0)


def test_a_token_is_checked_only_with_the_keys_of_the_issuer_that_it_names(node: TokenNode, issuers: Issuers) -> None:
    assert node.admits(issuers.first.token("ann")) and node.admits(issuers.pods.token("ann", iss=PODS))
    assert not node.admits(issuers.first.token("ann", iss=PODS))
    assert not node.admits(issuers.pods.token("ann"))
    assert not node.admits(issuers.pods.token("unbound", iss=PODS))
    assert not node.admits(issuers.first.token("ann", iss="https://other.example"))
    node.says('its issuer is unknown: "https://other.example"')


def test_the_bearer_token_for_the_keys_is_read_anew(node: TokenNode, issuers: Issuers) -> None:
    issuers.rotate("two")
    issuers.pods.publish("pods", "next")
    until(lambda: node.admits(issuers.pods.token("ann", iss=PODS, key_name="next")), "the new key is read")


def test_equal_subjects_and_groups_of_two_issuers_do_not_meet(node: TokenNode, issuers: Issuers, topic: str) -> None:
    pod, other = issuers.pods.token("ann", iss=PODS, realm={"roles": "x, staff"}), f"{topic}-pods"
    for name, group in (topic, "staff"), (other, "pods::staff"):
        offer(node, name)
        assert acls.create(AdminClient(node.client), acls.binding(name, AclOperation.READ, user=f"Group:{group}")) == [0]
    assert [node.first_value(name, issuers.of("staff", "pods::staff")) for name in (topic, other)] == [RECORD, None]
    assert [node.first_value(name, pod) for name in (topic, other)] == [None, RECORD]


def test_masks_and_denies_hold_for_groups_and_their_roles(node: TokenNode, issuers: Issuers, topic: str) -> None:
    offer(node, topic, {"myelin.masked.fields": "card"})
    rule(node, "allow", "/eu/crm", "read-masked", topic)
    node.myelin("acl", "deny", "--role", "outsiders", "--operation", "read", "--topic", topic)
    node.myelin("role", "grant", "outsiders", "--user-group", "interns")
    assert json.loads(node.first_value(topic, issuers.of("/eu/crm")))["card"] != "4242"
    assert node.first_value(topic, issuers.of("/us/crm")) is None
    assert node.first_value(topic, issuers.of("/eu/crm", "interns")) is None
    check = ("acl", "check", "--user", "ann", "--operation", "read-masked", "--topic", topic, "--user-group", "/eu/crm")
    assert "Group:/eu/crm" in node.myelin(*check).stdout
    assert "Role:outsiders" in node.myelin(*check, "--user-group", "interns", check=False).stdout
    assert {"name": "outsiders", "users": [], "groups": ["interns"], "ruleCount": 1} in links.tool(node, "role", "list")["roles"]

    node.myelin("acl", "allow", "--user", "ann", "--operation", "read", "--topic", topic)
    assert node.first_value(topic, issuers.of()) == RECORD
    assert node.first_value(topic, issuers.of(_claim_names={"groups": "src1"})) is None
    node.says("a link in place of its groups")


def test_a_token_without_the_groups_claim_escapes_no_deny(node: TokenNode, issuers: Issuers, topic: str) -> None:
    offer(node, topic)
    node.myelin("acl", "allow", "--user", "*", "--operation", "read", "--topic", topic)
    misnamed, pod = issuers.of(memberOf=["interns"]), issuers.pods.token("ann", iss=PODS)
    rule(node, "deny", "pods::interns", "read", topic)
    assert [node.first_value(topic, token) for token in (misnamed, pod)] == [RECORD, RECORD]
    rule(node, "deny", "interns", "read", topic)
    assert [node.first_value(topic, token) for token in (misnamed, pod, issuers.of())] == [None, RECORD, RECORD]


def test_a_new_deny_reaches_open_connections_and_cached_http_logins(node: TokenNode, issuers: Issuers, topic: str) -> None:
    token = issuers.of("writers", "suspended")
    offer(node, topic)
    rule(node, "allow", "writers", "write", topic)
    producer = Producer(node.login(token) | {"enable.idempotence": False})

    def attempts() -> tuple[set[int], int, int]:
        producer.produce(topic, b"{}")
        options = {"headers": {"Authorization": f"Bearer {token}"}, "timeout": PATIENCE}
        return (
            {error.code() for error in producer.refusals()},
            requests.post(f"{node.registry}/topics/{topic}/events", json={}, **options).status_code,
            requests.post(f"{node.registry}/subjects/{topic}-key/versions", json={"schema": '"int"'}, **options).status_code)
    assert attempts() == (set(), 200, 200)
    rule(node, "deny", "suspended", "write", topic)
    assert attempts() == ({KafkaError.TOPIC_AUTHORIZATION_FAILED}, 403, 403)


def test_a_new_token_replaces_the_groups_of_an_open_connection(node: TokenNode, issuers: Issuers, topic: str) -> None:
    offer(node, topic)
    rule(node, "allow", "day-shift", "describe", topic)
    with wire.Connection(node.port) as connection:
        def sees_topic(group: str) -> bool:
            assert succeeds(begin_login(connection, logins.TOKEN, bearer(issuers.of(group))))
            answer = connection.ask(wire.METADATA, 1, wire.array([wire.string(topic)])).rest
            return wire.int16(KafkaError.TOPIC_AUTHORIZATION_FAILED) + wire.string(topic) not in answer
        assert [sees_topic(group) for group in ("day-shift", "night-shift", "day-shift")] == [True, False, True]


def test_a_pattern_subscription_finds_the_topics_of_its_groups(node: TokenNode, issuers: Issuers, topic: str) -> None:
    """The coordinator resolves the pattern with the principals that it has stored for the member."""
    offer(node, topic)
    rule(node, "allow", "readers", "read", topic)
    settings = {"group.id": topic, "group.protocol": "consumer", "auto.offset.reset": "earliest"}
    with closing(Consumer(node.login(issuers.of("readers")) | settings)) as consumer:
        consumer.subscribe([f"^{topic}$"])
        assert consumer.poll(PATIENCE).value() == RECORD


def test_a_silent_provider_takes_no_place_from_other_logins(node: TokenNode, issuers: Issuers) -> None:
    node.myelin("user", "create", "bob", "--password-file", "-", input="secret\n")
    stuck, good = issuers.first.token("ann", iss=SILENT), issuers.pods.token("ann", iss=PODS)
    with ExitStack() as stack:
        def begin(mechanism: str, message: str) -> wire.Connection:
            return begin_login(stack.enter_context(wire.Connection(node.port)), mechanism, message)
        # More than may wait for one issuer, or for the check of a password.
        for _ in range(520):
            begin(logins.TOKEN, bearer(stuck))
        assert succeeds(begin(logins.TOKEN, bearer(good)))
        assert succeeds(begin("PLAIN", "\0bob\0secret"))


@pytest.mark.long
def test_a_provider_that_falls_silent_delays_no_token_with_a_known_key(tmp_path: Path) -> None:
    provider, has_answered, has_ended = Provider(tmp_path), threading.Event(), threading.Event()

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            if has_answered.is_set():
                has_ended.wait()
                return
            self.send_response(200)
            self.end_headers()
            self.wfile.write(provider.key_set.read_bytes())

        def log_message(self, *_: object) -> None:
            pass

    with ExitStack() as stack:
        server = stack.enter_context(closing(HTTPSServer(Handler, tmp_path, "keys")))
        stack.callback(has_ended.set)
        node = stack.enter_context(closing(TokenNode({
            "sasl.oauthbearer.jwks.endpoint.url": server.url, "sasl.oauthbearer.expected.audience": "kafka",
            "myelin.oauth.jwks.truststores": f"default={server.certificate}"}).start()))
        known, rotated = bearer(provider.token("ann")), bearer(provider.token("ann", key_name="next"))
        early = stack.enter_context(wire.Connection(node.port))
        assert succeeds(begin_login(early, logins.TOKEN, known))
        has_answered.set()

        def is_full() -> bool:
            """The node closes a connection without an answer when too many wait for the keys."""
            with ExitStack() as attempt:
                waiting = [begin_login(attempt.enter_context(wire.Connection(node.port)), logins.TOKEN, rotated) for _ in range(520)]
                return waiting[-1].receive() is None
        until(is_full, "no more logins may wait for the provider")
        assert succeeds(begin_login(early, logins.TOKEN, known))
        assert succeeds(begin_login(stack.enter_context(wire.Connection(node.port)), logins.TOKEN, known))


def test_the_rules_of_groups_do_not_pass_to_another_provider(issuers: Issuers) -> None:
    stranger = issuers.pods.token("ann", iss=PODS, groups=["staff"])
    with closing(TokenNode({name: value for name, value in issuers.settings.items() if name.startswith("sasl.")}).start()) as node:
        offer(node, "wages")
        node.myelin("acl", "allow", "--user", "*", "--operation", "read", "--group", "*")
        rule(node, "allow", "staff", "read", "wages")
        node.settings |= {"sasl.oauthbearer.jwks.endpoint.url": issuers.pods.url, "sasl.oauthbearer.expected.issuer": PODS}
        node.restart(kill=True)
        assert node.first_value("wages", stranger) is None
        node.says(f"name groups of {FIRST}, such as Group:staff")
        assert f"default={FIRST}" in node.myelin("doctor", check=False).stdout
        node.settings["myelin.oauth.former.issuers"] = f"default={FIRST}"
        node.restart()
        assert node.first_value("wages", stranger) == RECORD


def test_a_link_carries_the_rules_and_roles_of_groups(node: TokenNode, issuers: Issuers, topic: str) -> None:
    offer(node, topic)
    node.myelin("acl", "allow", "--role", "analysts", "--operation", "read", "--topic", topic)
    node.myelin("role", "grant", "analysts", "--user-group", "pods::data")
    rule(node, "deny", "pods::temporary", "read", topic)
    member, temporary = (issuers.pods.token("ann", iss=PODS, realm={"roles": roles}) for roles in ("data", "data,temporary"))
    with closing(TokenNode(issuers.settings).start()) as standby:
        standby.myelin("link", "create", "dr", "--source", node.bootstrap, "--topics", topic)
        until(lambda: standby.admits(member) and standby.first_value(topic, member) == RECORD, "the role has followed")
        assert standby.first_value(topic, temporary) is None
        node.myelin("role", "revoke", "analysts", "--user-group", "pods::data")
        until(lambda: standby.first_value(topic, member) is None, "the revocation has followed")


@pytest.mark.long
def test_a_standby_that_has_other_groups_gets_no_allow_that_a_role_restricts(node: TokenNode, issuers: Issuers, topic: str) -> None:
    offer(node, topic)
    node.myelin("acl", "allow", "--user", "billing", "--operation", "read", "--topic", topic)
    node.myelin("acl", "deny", "--role", topic, "--operation", "read", "--topic", topic)
    node.myelin("role", "grant", topic, "--user-group", "pods::guests")
    guest = issuers.pods.token("ann", iss=PODS, realm={"roles": "guests"})
    assert node.first_value(topic, guest) is None

    def denied(client_id: str) -> set[str]:
        admin = AdminClient(node.client | {"client.id": client_id})
        denies = AclBindingFilter(
            ResourceType.TOPIC, topic, ResourcePatternType.LITERAL, None, None, AclOperation.ANY, AclPermissionType.DENY)
        return {one.principal for one in admin.describe_acls(denies).result(PATIENCE)}
    # The second principal tells a link that the role has groups.
    assert denied("myelin-link:dr@") == {f"Role:{topic}", f"GroupsInRole:{topic}"} and denied("tool") == {f"Role:{topic}"}

    with closing(TokenNode(issuers.settings | {"myelin.oauth.groups.claims": "pods=roles"}).start()) as standby:
        standby.myelin("link", "create", "dr", "--source", node.bootstrap, "--topics", topic)

        def flaws() -> set[str]:
            return restoring.flaws(json.loads(standby.myelin("link", "drill", "dr", "--output", "json", check=False).stdout))
        until(lambda: standby.admits(guest) and f"Role:{topic}" in standby.myelin("acl", "list", "--output", "json").stdout,
              "the binding and the rules have followed")
        assert {f"acl:User:billing/topic/{topic}", "role:Group:pods::guests"} <= flaws()
        assert standby.first_value(topic, guest) is None

        standby.settings |= issuers.settings
        standby.restart()
        until(lambda: standby.first_value(topic, issuers.pods.token("ann", iss=PODS)) == RECORD, "the allow has followed")
        assert standby.first_value(topic, guest) is None


@pytest.mark.long
def test_a_restore_brings_bindings_and_groups_back(issuers: Issuers, tmp_path: Path) -> None:
    store = restoring.QUICK | {"myelin.store.url": f"file://{tmp_path}/store"}
    with closing(TokenNode(issuers.settings | store).start()) as lost:
        offer(lost, "orders", restoring.TIERED)
        lost.myelin("user", "identity", "add", "billing", "--token-subject", "ann", "--issuer", "pods")
        lost.myelin("acl", "allow", "--user", "billing", "--consume", "--topic", "orders", "--group", "orders")
        lost.myelin("acl", "deny", "--role", "outsiders", "--operation", "read", "--topic", "orders")
        lost.myelin("role", "grant", "outsiders", "--user-group", "pods::guests")
        lost.myelin("tier", "flush")
        lost.kill()
    with closing(TokenNode(store).start()) as node:
        assert "--accept issuers" in node.myelin("cluster", "restore", "--yes", check=False).stderr
        plan = node.myelin("cluster", "restore", "--dry-run", "--output", "json", check=False)
        assert f"issuer:{PODS}" in restoring.flaws(json.loads(plan.stdout))
        node.settings |= issuers.settings
        node.restart()
        node.myelin("cluster", "restore", "--yes")
        tokens = [issuers.pods.token("ann", iss=PODS, realm={"roles": roles}) for roles in ("staff", "guests")]
        assert [node.first_value("orders", token) for token in (*tokens, issuers.of())] == [RECORD, None, None]


def test_the_deny_of_a_renamed_issuer_applies_to_every_token(node: TokenNode, issuers: Issuers, topic: str) -> None:
    offer(node, topic)
    node.myelin("acl", "allow", "--user", "*", "--operation", "read", "--topic", topic)
    assert node.first_value(topic, issuers.of(groups=["interns"])) == RECORD
    deny = acls.binding(topic, AclOperation.READ, user="Group:renamed::interns", permission=AclPermissionType.DENY)
    assert acls.create(AdminClient(node.client), deny) == [0]
    assert node.first_value(topic, issuers.of(groups=["interns"])) is None
    assert "Group:renamed::interns" in node.myelin("doctor", check=False).stdout
