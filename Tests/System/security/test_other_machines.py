# SPDX-License-Identifier: Apache-2.0
"""What a client on another machine reaches, in each way that the manual starts a node."""

import json
import subprocess
from collections.abc import Callable, Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import closing, suppress
from pathlib import Path
from typing import Any

import pytest
import requests
from confluent_kafka import Consumer, KafkaError, KafkaException, TopicPartition
from confluent_kafka.admin import (
    AclBinding,
    AdminClient,
    AlterConfigOpType,
    ConfigEntry,
    ConfigResource,
    NewTopic,
    ScramCredentialInfo,
    ScramMechanism,
    UserScramCredentialUpsertion,
)

from harness.certificates import Certificates
from harness.machines import CLIENT_ADDRESS, SERVER_ADDRESS, Machine, server_and_client
from harness.node import BINARIES, Node, clean_environment
from harness.portal.api import PASSWORD, Account, numbers
from harness.portal.tenant_clients import Team, answered
from harness.producer import Producer
from harness.protocol import postgres, wire
from harness.releases import RELEASED, unpack
from harness.waiting import PATIENCE, briefly, until

CARD = "4111111111111111"
SCHEMA = {"schema": json.dumps({"type": "record", "name": "Payment", "fields": [{"name": "card", "type": "string"}]})}
ADOPTED = "legacy-payments"
Settings = dict[str, Any]


class Shop:
    """A node with the teams `shop` and `ads`, and a team that has a topic and no application."""

    def __init__(self, server: Machine, client: Machine, folder: Path) -> None:
        self.server, self.client, self.folder = server, client, folder
        self.node = Node(settings={"myelin.portal.password.cost": 4, "group.initial.rebalance.delay.ms": 0})
        self.portal = f"http://127.0.0.1:{self.node.portal_port}"

    def account(self) -> Account:
        return Account(self.portal, f"ann-{next(numbers)}@example.com")

    def fill(self) -> None:
        with self.server.entered():
            self.node.start()
            administrator = self.account()
            team, young = Team(self, "shop"), Team(self, "young")
            self.member, self.team, self.owner = team.account, team.name, team.application("till")
            self.stranger = Team(self, "ads").application("web")
            self.topic = team.topic("payments", classification="personal", maskedFields=["card"])
            self.node.myelin("topic", "create", ADOPTED)
            answered(administrator.call("PUT", f"topics/{ADOPTED}/owner", {"tenant": team.name}))
            self.topics = [self.topic, ADOPTED, young.topic("plans")]
            assert self.owner.write(self.topic, [{"value": json.dumps({"card": CARD})}]) == []
            self.owner.read(self.topic, 1, "readers")
            self.group = f"{team.name}.readers"
            answered(call("POST", f"{self.node.registry}/subjects/{self.topic}-value/versions", json=SCHEMA))

    def restart(self, way: "Way") -> None:
        self.node.stop()
        way(self)
        # The machine's own name has no address in the namespaces.
        self.node.settings.setdefault("myelin.rpc.advertised.host", SERVER_ADDRESS if way is not on_loopback else "127.0.0.1")
        with self.server.entered():
            self.node.start()

    def listen(self, **listeners: str) -> None:
        """Takes the advertised host of each plaintext listener."""
        ports = [self.node.kafka_port, self.node.kafka_port + 20_000]
        self.node.settings |= {
            "listeners": ",".join(f"{name}://:{port}" for name, port in zip(listeners, ports, strict=False)),
            "advertised.listeners": ",".join(
                f"{name}://{host}:{port}" for (name, host), port in zip(listeners.items(), ports, strict=False)),
            "listener.security.protocol.map": ",".join(f"{name}:PLAINTEXT" for name in listeners)}


Way = Callable[[Shop], None]


def on_loopback(shop: Shop) -> None:
    """README.md"""


def for_other_machines(shop: Shop) -> None:
    """docs/guides/clients.md"""
    shop.listen(PLAINTEXT=SERVER_ADDRESS)


def in_docker(shop: Shop) -> None:
    """docs/start/docker.md"""
    shop.listen(PLAINTEXT="127.0.0.1")
    shop.node.settings |= {"myelin.portal.host": "::", "myelin.rpc.advertised.host": "127.0.0.1"}


def in_compose(shop: Shop) -> None:
    """infra/compose/compose.yaml"""
    in_docker(shop)
    shop.listen(PLAINTEXT="127.0.0.1", CONTAINERS=SERVER_ADDRESS)
    shop.node.settings["myelin.sasl.plaintext.secrets"] = "true"


def with_a_declaration(shop: Shop) -> None:
    """docs/guides/testing.md"""
    shop.listen(PLAINTEXT="127.0.0.1", CONTAINERS=SERVER_ADDRESS)
    (shop.folder / "portal.yaml").write_text("tenants: [declared]\n")
    shop.node.arguments = ["--apply", str(shop.folder / "portal.yaml")]


def with_kafkas_logins(shop: Shop) -> None:
    """docs/guides/testing.md, for a Compose file that has SASL and no authorizer."""
    port = shop.node.kafka_port
    shop.node.environment |= {
        "KAFKA_LISTENERS": f"SASL_PLAINTEXT://:{port}", "KAFKA_ADVERTISED_LISTENERS": f"SASL_PLAINTEXT://{SERVER_ADDRESS}:{port}"}
    shop.node.settings["myelin.rpc.advertised.host"] = "127.0.0.1"


def with_tls(shop: Shop) -> None:
    """docs/guides/security.md"""
    port = shop.node.kafka_port
    shop.node.settings |= Certificates(shop.folder).settings("required") | {
        "listeners": f"SASL_SSL://:{port}", "advertised.listeners": f"SASL_SSL://127.0.0.1:{port}",
        "myelin.admin.tls": "true", "myelin.rpc.advertised.host": "127.0.0.1"}


@pytest.fixture
def shop(tmp_path: Path) -> Iterator[Shop]:
    with server_and_client() as (server, client):
        made = Shop(server, client, tmp_path)
        with closing(made.node):
            made.fill()
            yield made


def call(method: str, url: str, **options: Any) -> requests.Response:
    with requests.Session() as session:
        session.trust_env = False
        return session.request(method, url, timeout=PATIENCE, **options)


def code(futures: dict[Any, Future[Any]]) -> str:
    (future,) = futures.values()
    error = future.exception(PATIENCE)
    return error.args[0].name() if error else "done"


def change(kind: str, name: str, setting: str) -> list[ConfigResource]:
    return [ConfigResource(kind, name, incremental_configs=[ConfigEntry(setting, "1000", incremental_operation=AlterConfigOpType.SET)])]


def try_kafka(shop: Shop, settings: Settings) -> None:
    admin, hidden = AdminClient(settings), [*shop.topics, "_portal", "_schemas", "__audit", "__consumer_offsets"]
    assert not set(admin.list_topics(timeout=PATIENCE).topics) & set(hidden)
    assert shop.group not in [group.group_id for group in admin.list_consumer_groups().result(PATIENCE).valid]
    for topic in hidden:
        assert admin.list_topics(topic, timeout=PATIENCE).topics[topic].error.name() == "TOPIC_AUTHORIZATION_FAILED"
        assert code(admin.delete_topics([topic])) == "TOPIC_AUTHORIZATION_FAILED"
        assert code(admin.incremental_alter_configs(change("topic", topic, "retention.ms"))) == "TOPIC_AUTHORIZATION_FAILED"
    for topic in (f"{shop.team}.new", f"changelog__{shop.team}.new", "_encryption_keys"):
        assert code(admin.create_topics([NewTopic(topic, 1)])) == "TOPIC_AUTHORIZATION_FAILED"
    assert code(admin.describe_consumer_groups([shop.group])) == "GROUP_AUTHORIZATION_FAILED"
    assert code(admin.delete_consumer_groups([shop.group])) == "GROUP_AUTHORIZATION_FAILED"
    user = UserScramCredentialUpsertion(shop.owner.name, ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096), b"known")
    for futures in (
        admin.create_acls([AclBinding("topic", "*", "literal", "User:*", "*", "all", "allow")]),
        admin.alter_user_scram_credentials([user]), admin.incremental_alter_configs(change("broker", "1", "log.retention.ms")),
    ):
        assert code(futures) == "CLUSTER_AUTHORIZATION_FAILED"
    with pytest.raises(KafkaException, match="TRANSACTIONAL_ID_AUTHORIZATION_FAILED"):
        Producer(settings | {"transactional.id": f"{shop.team}.till"}).init_transactions(PATIENCE)


def try_records(shop: Shop, port: int) -> None:
    """A real client sends neither request after its metadata were refused."""
    with wire.Connection(port) as connection:
        for topic in [*shop.topics, "_portal"]:
            assert wire.produce(connection, topic, wire.batch([wire.record(b"{}")]))[0] == KafkaError.TOPIC_AUTHORIZATION_FAILED
            partition = wire.int32(0) + wire.int64(0) + wire.int32(1 << 20)
            limits = wire.int32(-1) + wire.int32(0) + wire.int32(0) + wire.int32(1 << 20) + wire.int8(0)
            answer = connection.ask(wire.FETCH, 4, limits + wire.array([wire.string(topic) + wire.array([partition])]))
            assert (answer.take(8), answer.string(), answer.take(8), answer.int16())[3] == KafkaError.TOPIC_AUTHORIZATION_FAILED


def try_rpc(shop: Shop, login: dict[str, str]) -> None:
    def tool(*words: str) -> subprocess.CompletedProcess[str]:
        return shop.node.myelin(*words, check=False, input="{}\n", environment=login)
    assert shop.team not in tool("topic", "list").stdout + tool("group", "list").stdout
    for words in (
        f"topic consume {shop.topic}", "topic consume _portal", f"topic produce {shop.topic}", f"topic delete {ADOPTED} --yes",
        f"topic create {shop.team}.new", "acl list", "acl allow --user ads --produce --topic *", "user list",
        "user create root --password-file -", "link list", "doctor",
    ):
        done = tool(*words.split())
        said = done.stdout + done.stderr
        assert done.returncode != 0 and any(why in said for why in ("may not", "authoriz", "authenticated")), (words, said)


def try_to_be_a_node(shop: Shop) -> None:
    """A portal says in its hello that it is a node, which would make it a super user."""
    log = shop.folder / "log"
    command = [BINARIES / "myelin-portal", "--data", shop.folder / "portal", f"--set=myelin.portal.cluster={shop.node.cluster}"]
    with log.open("w") as file, subprocess.Popen(command, stderr=file, env=clean_environment()) as portal:
        try:
            until(lambda: "on another machine needs a certificate" in log.read_text(), "the portal is refused", log.read_text)
        finally:
            portal.kill()


def try_http(shop: Shop, scheme: str, ports: set[int], **login: Any) -> None:
    def status(port: int, method: str, path: str, body: Any = None) -> int:
        answer = call(method, f"{scheme}://127.0.0.1:{port}/{path}", json=body, **login)
        assert not answer.ok or shop.team not in answer.text, answer.text
        return answer.status_code
    if (port := shop.node.registry_port) in ports:
        subject = f"subjects/{shop.topic}-value"
        status(port, "GET", "subjects")
        assert {
            status(port, "GET", f"{subject}/versions/1"), status(port, "GET", "schemas/ids/1"),
            status(port, "POST", f"{subject}/versions", SCHEMA), status(port, "DELETE", subject),
            status(port, "PUT", "config", {"compatibility": "NONE"}),
            *(status(port, "POST", f"topics/{topic}/events", [{}]) for topic in shop.topics)} <= {401, 403}
    if shop.node.admin_port in ports:
        assert status(shop.node.admin_port, "GET", "metrics") in (200, 401, 403)
    if shop.node.portal_port in ports:
        assert status(shop.node.portal_port, "GET", f"api/v1/topics/{shop.topic}/records") == 401


@pytest.mark.parametrize("way", [for_other_machines] + [
    pytest.param(way, marks=pytest.mark.long)
    for way in (on_loopback, in_docker, in_compose, with_a_declaration, with_kafkas_logins, with_tls)])
def test_no_port_gives_away_what_a_team_owns(shop: Shop, way: Way) -> None:
    shop.restart(way)
    node, ports = shop.node, shop.server.open_ports()
    assert bool(ports) == (way is not on_loopback)
    key = shop.stranger.config
    user, password = key["sasl.username"], key["sasl.password"]
    authority = str(shop.folder / "ca.pem") if way is with_tls else None
    if authority:
        key = key | {"security.protocol": "SASL_SSL", "ssl.ca.location": authority}
    sql_port = node.sql_port if node.portal_port in ports else None
    with shop.client.entered():
        if sql_port:
            with postgres.Connection(sql_port) as tool:
                assert tool.ask(postgres.startup(shop.member.email)) == "(28000)." and "TLS" in tool.error["M"]
        for port in ports - {node.rpc_port, node.registry_port, node.admin_port, node.portal_port, sql_port}:
            address = {"bootstrap.servers": f"127.0.0.1:{port}", "log_level": 0}
            if port in (node.login_port, node.login_port + 1) or way in (with_kafkas_logins, with_tls):
                with wire.Connection(port) as connection:
                    connection.send(connection.request(wire.METADATA, 1, wire.int32(-1)))
                    assert authority or connection.is_closed_by_node()
                try_kafka(shop, key | address)
            else:
                try_kafka(shop, address)
                try_records(shop, port)
        if node.rpc_port in ports:
            trust = {"MYELIN_CA": authority} if authority else {}
            try_rpc(shop, trust)
            try_rpc(shop, trust | {"MYELIN_USER": user, "MYELIN_PASSWORD": password})
            if not authority:
                try_to_be_a_node(shop)
        for login in ({}, {"auth": (user, password)}):
            try_http(shop, "https" if authority else "http", ports, verify=authority or True, **login)
    if ports and not authority:
        with shop.server.entered():
            search = ["audit", "search", "--outcome", "denied"]
            until(lambda: CLIENT_ADDRESS in node.myelin(*search, check=False).stdout, "the audit log has the refusals")


def first_write(port: int, topic: str) -> int:
    """Writes to a topic from the moment that the port and the topic are there, and returns the first error code."""
    def attempt() -> list[int] | None:
        with suppress(ConnectionRefusedError), wire.Connection(port) as connection:
            code = wire.produce(connection, topic, wire.batch([wire.record(b"{}")]))[0]
            return None if code == KafkaError.UNKNOWN_TOPIC_OR_PART else [code]
        return None
    return until(attempt, f"the node answers for {topic}")[0]


def test_the_teams_of_an_earlier_release_are_closed_from_the_first_moment(tmp_path: Path) -> None:
    unpack(RELEASED / "acf3b4a9/standalone.tar.zst", tmp_path)
    with server_and_client() as (server, client), closing(Node(tmp_path / "data")) as node, ThreadPoolExecutor() as pool:
        def start() -> None:
            with server.entered():
                node.start()
        node.settings = {
            "listeners": f"PLAINTEXT://:{node.kafka_port}", "advertised.listeners": f"PLAINTEXT://{SERVER_ADDRESS}:{node.kafka_port}",
            "myelin.rpc.advertised.host": SERVER_ADDRESS}
        started = pool.submit(start)
        with client.entered():
            assert first_write(node.kafka_port, "shop.sales") == KafkaError.TOPIC_AUTHORIZATION_FAILED
        started.result(PATIENCE)


@pytest.mark.long
def test_a_mirror_of_a_teams_topic_is_closed_from_the_first_moment(shop: Shop) -> None:
    def rules() -> set[str]:
        listed = json.loads(standby.myelin("acl", "list", "--user", "ANONYMOUS", "--output", "json").stdout)["rules"]
        return {rule["resourceName"] for rule in listed if rule["resourceType"] == "topic"}
    with closing(Node()) as standby:
        standby.settings = {"listeners": f"PLAINTEXT://:{standby.kafka_port}", "myelin.rpc.advertised.host": SERVER_ADDRESS,
                            "advertised.listeners": f"PLAINTEXT://{SERVER_ADDRESS}:{standby.kafka_port}"}
        with shop.server.entered():
            standby.start().myelin("link", "create", "dr", "--source", shop.node.bootstrap, "--topics", shop.topic)
        with shop.client.entered():
            assert first_write(standby.kafka_port, shop.topic) == KafkaError.TOPIC_AUTHORIZATION_FAILED
        with shop.server.entered():
            until(lambda: rules() == {f"{shop.team}.", "_schemas"}, "the link has put the source's rule in the place of its own", rules)


@pytest.mark.long
def test_a_client_without_a_login_uses_what_no_team_owns(shop: Shop) -> None:
    shop.restart(in_compose)
    settings = shop.node.client | {"log_level": 0}
    with shop.client.entered():
        admin = AdminClient(settings)
        assert len(admin.describe_cluster().result(PATIENCE).nodes) == 1
        assert code(admin.describe_configs([ConfigResource("broker", "1")])) == "done"
        assert code(admin.create_topics([NewTopic("app.orders", 1)])) == "done"
        assert code(admin.incremental_alter_configs(change("topic", "app.orders", "delete.retention.ms"))) == "done"
        writer = Producer(settings | {"transactional.id": "app"})
        writer.init_transactions(PATIENCE)
        writer.begin_transaction()
        writer.produce("app.orders", "first")
        writer.commit_transaction(PATIENCE)
        with closing(Consumer(settings | {"group.id": "app", "auto.offset.reset": "earliest"})) as reader:
            reader.subscribe(["^app.*"])
            assert until(lambda: reader.poll(briefly(0.1)), "the record is read").value() == b"first"
            reader.commit(offsets=[TopicPartition("app.orders", 0, 1)], asynchronous=False)
        assert code(admin.delete_consumer_groups(["app"])) == "done"
        assert call("POST", f"{shop.node.registry}/topics/app.orders/events", json=[{}]).ok
        assert call("POST", f"{shop.node.registry}/subjects/app.orders-value/versions", json=SCHEMA).ok
        assert 'topic="app.orders"' in call("GET", f"http://127.0.0.1:{shop.node.admin_port}/metrics").text
        assert "first" in shop.node.myelin("topic", "consume", "app.orders").stdout
        shop.node.myelin("cluster", "info")
        assert code(admin.delete_topics(["app.orders"])) == "done"


@pytest.mark.long
def test_the_users_of_a_node_without_an_authorizer_use_what_no_team_owns(shop: Shop) -> None:
    with shop.server.entered():
        shop.node.myelin("user", "create", "ann", "--password-file", "-", input="a-long-password\n")
    shop.restart(with_kafkas_logins)
    ann = shop.stranger.config | shop.node.client | {"sasl.username": "ann", "sasl.password": "a-long-password"}
    with shop.client.entered():
        try_kafka(shop, ann)
        producer = Producer(ann)
        producer.produce("trial", b"record")
        assert producer.refusals() == []


@pytest.mark.long
def test_a_member_on_the_host_of_a_container_works_through_the_portal(shop: Shop) -> None:
    def tool(*words: str, text: str = "") -> subprocess.CompletedProcess[str]:
        variables = clean_environment({"XDG_CONFIG_HOME": str(shop.folder), "MYELIN_PORTAL": shop.portal})
        return subprocess.run([BINARIES / "myelin", *words], input=text, capture_output=True, text=True, timeout=PATIENCE, env=variables)
    shop.node.arguments = ["--rpc-port", "9190"]
    shop.restart(in_docker)
    with shop.client.entered():
        assert "--portal" in tool("topic", "create", f"{shop.team}.new").stderr
        assert tool("portal", "login", "--email", shop.member.email, "--password-file", "-", text=PASSWORD).returncode == 0
        assert shop.topic in tool("topic", "list").stdout


CLUSTER = {"controller.quorum.bootstrap.servers": "127.0.0.1:9191"}
ACLS = {"authorizer.class.name": "StandardAuthorizer"}


@pytest.mark.parametrize(("program", "settings"), [
    ("broker", CLUSTER | ACLS | {"listeners": "PLAINTEXT://:9092"}),
    ("controller", ACLS | {"myelin.rpc.host": "::"}),
    ("standalone", {"listeners": "SASL_PLAINTEXT://:9092"}),
])
def test_a_node_whose_rpc_port_bypasses_the_others_does_not_start(program: str, settings: Settings, tmp_path: Path) -> None:
    command = [BINARIES / f"myelin-{program}", "--data", tmp_path, *(f"--set={name}={value}" for name, value in settings.items())]
    for words in (["--check"], []):
        done = subprocess.run([*command, *words], capture_output=True, text=True, timeout=PATIENCE, env=clean_environment())
        assert done.returncode == 2 and "myelin.rpc.tls to required" in done.stderr, done.stderr
