# SPDX-License-Identifier: Apache-2.0
"""Real tickets from MIT's KDC log in, with librdkafka and with Java, and a link logs in to a source with them."""

import json
import os
import socket
import subprocess
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path
from types import SimpleNamespace

import pytest

from harness import links, needs
from harness.apache_kafka.broker import HOME, KafkaBroker
from harness.inspection import scrape
from harness.kerberos import KDC, REALM, Initiator, login_module
from harness.links import Site
from harness.node import BINARIES, Node, clean_environment
from harness.ports import free_ports
from harness.process import run
from harness.protocol import wire
from harness.waiting import PATIENCE, briefly, until

pytestmark = pytest.mark.without_portal

SASL_HANDSHAKE, SASL_AUTHENTICATE, AUTHENTICATION_FAILED = 17, 36, 58
# Java finds the name of the address, and the other clients take the address itself.
BROKER, BROKER_BY_NAME = "kafka/127.0.0.1", "kafka/localhost"
# A principal with two components gets no name.
RULES = r"RULE:[1:$1@$0](.*@MYELIN\.TEST)s/@.*///L"
NO_LAYER = b"\1\0\0\0"


class Realm:
    """A KDC, and a node whose listener at `link_address` has only GSSAPI. Its other listener is for administrators."""

    def __init__(self, folder: Path) -> None:
        self.kdc = KDC(folder).start()
        self.keytab = self.kdc.keytab(BROKER, BROKER_BY_NAME)
        self.site = Site("eu-west", environment=self.kdc.environment, settings={
            "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,LINKS:SASL_PLAINTEXT", "sasl.enabled.mechanisms": "GSSAPI",
            "listener.name.links.gssapi.sasl.jaas.config":
                f'com.sun.security.auth.module.Krb5LoginModule required keyTab="{self.keytab}";',
            "sasl.kerberos.principal.to.local.rules": RULES, "authorizer.class.name": "StandardAuthorizer",
            "super.users": "User:ANONYMOUS;User:link"})
        self.address = self.site.link_address
        self.port = int(self.address.partition(":")[2])

    def close(self) -> None:
        self.site.close()
        self.kdc.close()

    def properties(self, principal: str, keytab: Path) -> Path:
        """The file of a Java client, for which GSSAPI is the default."""
        file = keytab.with_suffix(".properties")
        file.write_text(
            f"bootstrap.servers={self.address}\nsecurity.protocol=SASL_PLAINTEXT\nsasl.kerberos.service.name=kafka\n"
            f"sasl.jaas.config={login_module(principal, keytab)}\n")
        return file

    def kcat(self, *words: str) -> list[str]:
        """It takes the tickets of `KDC.kinit`."""
        settings = ["security.protocol=SASL_PLAINTEXT", "sasl.mechanism=GSSAPI", "sasl.kerberos.min.time.before.relogin=0"]
        return ["kcat", "-b", self.address, *(word for setting in settings for word in ("-X", setting)), *words]

    def logins(self, outcome: str) -> int:
        prefix = f'myelin_logins_total{{mechanism="GSSAPI",outcome="{outcome}"}} '
        return sum(int(line.removeprefix(prefix)) for line in scrape(self.site).splitlines() if line.startswith(prefix))

    def audits(self, *texts: str) -> None:
        def records() -> list[str]:
            return self.site.myelin("audit", "search", "--output", "json").stdout.splitlines()
        until(lambda: any(all(json.dumps(text) in line for text in texts) for line in records()), f"{texts} are audited", records)


@pytest.fixture(scope="module")
def realm(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Realm]:
    with closing(Realm(tmp_path_factory.mktemp("realm"))) as realm:
        realm.site.start()
        yield realm


@pytest.mark.parametrize("client", ["librdkafka", "Java"])
def test_a_principal_has_the_name_of_its_rule_or_of_its_binding(realm: Realm, topic: str, client: str, java: Callable) -> None:
    def writes(principal: str, keytab: Path) -> bool:
        """Writes a record, and returns whether the login succeeded."""
        if client == "Java":
            result = java(realm.properties(principal, keytab), "write", topic, "a", options=realm.kdc.environment["KAFKA_OPTS"])
        else:
            result = subprocess.run(
                realm.kcat("-P", "-t", topic), input="a\n", capture_output=True, text=True, timeout=PATIENCE,
                env=os.environ | realm.kdc.kinit(principal, keytab))
        assert result.returncode == 0 or "Kerberos ticket or its principal is not valid" in result.stderr, result.stderr
        return result.returncode == 0

    site, person, program = realm.site, topic.upper(), f"{topic}/host"
    links.create(site, topic)
    for user in (topic, f"shop.{topic}"):
        site.myelin("acl", "allow", "--user", user, "--produce", "--topic", topic)
    assert writes(person, realm.kdc.keytab(person))
    realm.audits("Login", topic, f"{person}@{REALM}", "GSSAPI")

    keytab = realm.kdc.keytab(program)
    assert not writes(program, keytab)
    realm.audits(f"{program}@{REALM}", "unbound_identity")
    site.myelin("user", "identity", "add", f"shop.{topic}", "--kerberos-principal", f"{program}@{REALM}")
    assert writes(program, keytab)
    realm.audits("Login", f"shop.{topic}", f"{program}@{REALM}")
    assert links.values(site, topic) == [b"a", b"a"]


@pytest.fixture
def tickets(realm: Realm, topic: str, monkeypatch: pytest.MonkeyPatch) -> None:
    """Gives this process the tickets of a new principal."""
    for name, value in realm.kdc.kinit(topic, realm.kdc.keytab(topic)).items():
        monkeypatch.setenv(name, value)


def present(realm: Realm, token: bytes) -> int | None:
    """The error code for a first message; None if the node closes the connection, after which clients try again."""
    with wire.Connection(realm.port) as connection:
        assert connection.ask(SASL_HANDSHAKE, 1, wire.string("GSSAPI")).int16() == 0
        connection.send(connection.request(SASL_AUTHENTICATE, 1, wire.byte_string(token)))
        if (answer := connection.receive()) is None:
            return None
        assert answer.int32() == connection.correlation
        return answer.int16()


@pytest.mark.usefixtures("tickets")
@pytest.mark.parametrize("has_handshake", [True, False])
def test_after_version_0_of_the_handshake_or_none_the_tokens_have_no_headers(realm: Realm, has_handshake: bool) -> None:
    client = Initiator(BROKER)
    with wire.Connection(realm.port) as connection:
        def exchange(token: bytes) -> bytes:
            connection.send(wire.byte_string(token))
            return connection.receive().rest

        # sarama before 1.46.1 begins with its ticket.
        assert not has_handshake or connection.ask(SASL_HANDSHAKE, 0, wire.string("GSSAPI")).int16() == 0
        assert client.step(exchange(client.step())) == b""
        assert NO_LAYER in exchange(b"")
        # kafka-python appends the broker's name.
        connection.send(wire.byte_string(client.wrap(NO_LAYER + b"kafka@127.0.0.1")))
        assert connection.ask(wire.METADATA, 0, wire.array([])).int32() == 1


@pytest.mark.usefixtures("tickets")
def test_a_session_ends_with_its_ticket(realm: Realm) -> None:
    client = Initiator(BROKER)
    with wire.Connection(realm.port) as connection:
        def exchange(token: bytes) -> tuple[bytes, int]:
            """The broker's token, and the lifetime of the session in milliseconds."""
            answer = connection.ask(SASL_AUTHENTICATE, 1, wire.byte_string(token))
            assert answer.int16() == 0
            answer.string()
            return answer.rest[4:-8], int.from_bytes(answer.rest[-8:], "big")

        assert connection.ask(SASL_HANDSHAKE, 1, wire.string("GSSAPI")).int16() == 0
        client.step(exchange(client.step())[0])
        exchange(b"")
        # The ticket lasts an hour, and Kerberos allows five minutes for the clocks.
        assert 0 < exchange(client.wrap(NO_LAYER))[1] <= (3_600 + 300) * 1_000


@pytest.mark.usefixtures("tickets")
def test_a_refused_ticket_has_its_cause_in_the_metrics_the_audit_and_the_log(realm: Realm) -> None:
    realm.kdc.keytab("kafka/elsewhere")
    used = Initiator(BROKER).step()
    assert present(realm, used) == 0
    # The replay cache outlasts the process.
    realm.site.restart()
    for token, cause, words in [
        (used, "replayed_ticket", "replay"), (b"no ticket", "invalid_ticket", "not a GSSAPI token"), (b"", "malformed", "no ticket"),
        (Initiator("kafka/elsewhere").step(), "unknown_key", "kafka/elsewhere"),
    ]:
        # As on Kafka, a replay may be tried again, because two logins of one client can look like one.
        assert present(realm, token) == (None if token is used else AUTHENTICATION_FAILED)
        assert realm.logins(cause) == 1
        realm.audits("Login", cause)
        assert "a Kerberos login from 127.0.0.1 is refused" in realm.site.says(words)


@pytest.mark.usefixtures("tickets")
def test_a_ticket_is_not_wrong_while_the_keytab_is_missing_or_empty(realm: Realm) -> None:
    aside = realm.keytab.rename(realm.keytab.with_suffix(".aside"))
    try:
        assert present(realm, Initiator(BROKER).step()) is None
        realm.keytab.touch()
        assert present(realm, Initiator(BROKER).step()) is None
    finally:
        aside.replace(realm.keytab)
    assert realm.logins("kerberos_unavailable") == 2
    assert present(realm, Initiator(BROKER).step()) == 0


def test_a_bad_keytab_or_rule_stops_the_start_with_its_cause(realm: Realm, tmp_path: Path) -> None:
    keytab = f"myelin.sasl.kerberos.keytab={realm.keytab}"
    for settings, cause in [
        ([], "no keytab is named"), ([f"{keytab}-missing"], "No such file"),
        ([f"myelin.sasl.kerberos.keytab={realm.kdc.config}"], "is not a keytab"),
        ([keytab, "myelin.sasl.kerberos.principal=kafka/b9"], f"kafka/b9@{REALM}"),
        ([keytab, "sasl.kerberos.service.name=log"], f"keytab {realm.keytab}, principal log/HOST"),
        ([keytab, "sasl.kerberos.principal.to.local.rules=R"], "'R'"),
    ]:
        with closing(Node(tmp_path, environment=realm.kdc.environment)) as node:
            node.settings = {"listeners": f"SASL_PLAINTEXT://{node.bootstrap}", "sasl.enabled.mechanisms": "GSSAPI"}
            for flags in ([], ["--check"]):
                words = [*node.command()[1:], *(f"--set={setting}" for setting in settings), *flags]
                result = run(*words, environment=realm.kdc.environment)
                assert result.returncode != 0 and "GSSAPI is enabled" in result.stderr and cause in result.stderr, result.stderr


def test_kafkas_tools_of_the_image_log_in_and_the_rpc_port_says_that_it_cannot(realm: Realm, topic: str) -> None:
    file = realm.properties(topic, realm.kdc.keytab(topic))
    words = ["--as-kafka-tool", "kafka-cluster", "cluster-id", "-b", realm.address, "-c", str(file)]
    output = subprocess.check_output(
        [BINARIES / "myelin", *words], text=True, timeout=PATIENCE, env=clean_environment(realm.kdc.environment))
    assert output.startswith("Cluster ID")
    refused = realm.site.myelin("topic", "list", check=False, environment={"MYELIN_USER": topic, "MYELIN_MECHANISM": "GSSAPI"})
    assert "takes no Kerberos logins" in refused.stderr


def link(target: Site, address: str, topic: str, file: Path) -> str:
    """The refusal, or nothing."""
    result = target.myelin("link", "create", topic, "--source", address, "--source-config", str(file), "--topics", topic, check=False)
    return " ".join(result.stderr.split()) if result.returncode else ""


def test_a_link_mirrors_across_new_tickets_new_keys_and_an_outage_of_the_kdc(
    tmp_path: Path, topic: str, own_site: Callable[..., Site],
) -> None:
    with closing(Realm(tmp_path)) as realm:
        source, kdc = realm.site.start(), realm.kdc
        target = own_site("eu-north", environment=kdc.environment)
        keytab = kdc.keytab("link", ticket_seconds=briefly(6))
        links.create(source, topic)
        links.produce(source, topic, "abc")
        links.commit(source, topic, topic, {0: 2})
        assert f"No key table entry found for nobody@{REALM}" in link(target, realm.address, topic, realm.properties("nobody", keytab))
        assert link(target, realm.address, topic, realm.properties("link", keytab)) == ""
        links.assert_same(source, target, topic)
        until(lambda: links.committed(target, topic, topic) == {0: 2}, "the group's offset follows")

        def reconnect() -> None:
            source.proxy.cut()
            source.proxy.heal()
            links.produce(source, topic, "d")
            links.until_mirrored(source, target, topic)

        def has_new_ticket() -> bool:
            reconnect()
            return kdc.log.count(f"link@{REALM} for krbtgt") >= 2
        until(has_new_ticket, "the link renews its ticket", lambda: kdc.log)
        realm.keytab.unlink()
        kdc.rotate(BROKER, realm.keytab)
        reconnect()

        # Whoever is logged in goes on without the KDC.
        source.myelin("acl", "allow", "--user", "ann", "--consume", "--topic", topic, "--group", "*")
        environment = os.environ | kdc.kinit("ann", kdc.keytab("ann"))
        with subprocess.Popen(realm.kcat("-C", "-u", "-t", topic), stdout=subprocess.PIPE, text=True, env=environment) as reader:
            try:
                assert reader.stdout and reader.stdout.readline() == "a\n"
                kdc.close()
                links.produce(source, topic, ["later"])
                assert "later\n" in reader.stdout
                links.assert_same(source, target, topic)
            finally:
                reader.kill()

        # The KDC's port now takes requests and never answers.
        with socket.socket(type=socket.SOCK_DGRAM) as silent, ThreadPoolExecutor() as pool:
            silent.bind(("127.0.0.1", kdc.port))
            silent.settimeout(PATIENCE)
            refusal = pool.submit(link, target, realm.address, "other", realm.properties("ann", tmp_path / "ann.keytab"))
            while b"ann" not in silent.recv(1 << 16):
                pass
            # While the target waits for the KDC, it mirrors and serves clients, and a ticket logs in at the source.
            links.produce(source, topic, "e")
            links.assert_same(source, target, topic)
            subprocess.run(realm.kcat("-L"), env=environment, capture_output=True, timeout=PATIENCE, check=True)
            assert "the KDC did not answer" in refusal.result()


def test_a_link_mirrors_from_apache_kafka(
    realm: Realm, topic: str, own_site: Callable[..., Site], monkeypatch: pytest.MonkeyPatch,
) -> None:
    needs.need(HOME, "KAFKA_HOME is not set")
    monkeypatch.setenv("KAFKA_OPTS", realm.kdc.environment["KAFKA_OPTS"])
    plain, guarded = free_ports(2)
    with closing(KafkaBroker(plain, {"listeners": f"PLAINTEXT://127.0.0.1:{plain},SASL_PLAINTEXT://127.0.0.1:{guarded}"})) as kafka:
        kafka.settings |= {
            "sasl.enabled.mechanisms": "GSSAPI", "sasl.kerberos.service.name": "kafka",
            "listener.name.sasl_plaintext.gssapi.sasl.jaas.config": login_module(BROKER, realm.keytab)}
        kafka.start()
        source = SimpleNamespace(client={"bootstrap.servers": f"127.0.0.1:{plain}"})
        links.create(source, topic)
        links.produce(source, topic, "abc")
        links.commit(source, topic, topic, {0: 2})
        target = own_site("eu-north", environment=realm.kdc.environment)
        assert link(target, f"127.0.0.1:{guarded}", topic, realm.properties(topic, realm.kdc.keytab(topic))) == ""
        links.assert_same(source, target, topic)
        until(lambda: links.committed(target, topic, topic) == {0: 2}, "the group's offset follows")
