# SPDX-License-Identifier: Apache-2.0
"""Tokens and certificates log in as the users that they are bound to: on every port, and after a failover."""

import json
import ssl
import subprocess
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from typing import Any

import pytest
import requests

from harness import links
from harness.links import Site
from harness.logins import TOKEN, librdkafka_settings, present_token
from harness.ports import free_ports
from harness.protocol import wire
from harness.tokens import Provider, openssl
from harness.waiting import PATIENCE, until

pytestmark = pytest.mark.without_portal

FIRST, FURTHER = "https://id.example", "https://k8s.example"
METADATA = 3


class Company:
    """Two issuers of tokens."""

    def __init__(self, folder: Path) -> None:
        self.providers = {FIRST: Provider(folder, "first"), FURTHER: Provider(folder, "further")}
        self.first = {
            "sasl.oauthbearer.jwks.endpoint.url": self.providers[FIRST].url, "sasl.oauthbearer.expected.issuer": FIRST,
            "sasl.oauthbearer.expected.audience": "kafka"}
        self.further = {
            "myelin.oauth.issuers": f"k8s={FURTHER}", "myelin.oauth.audiences": "k8s=kafka",
            "myelin.oauth.jwks.urls": f"k8s={self.providers[FURTHER].url}"}

    def token(self, subject: str, issuer: str = FURTHER) -> str:
        return self.providers[issuer].token(subject, iss=issuer)


class Secured(Site):
    """Has a listener for tokens and one for certificates. Its HTTP ports take both."""

    def __init__(self, settings: dict[str, Any]) -> None:
        super().__init__(secure=True, settings=settings)
        (self.certificate_port,) = free_ports(1)
        for name in ("listeners", "advertised.listeners"):
            self.settings[name] += f",SSL://127.0.0.1:{self.certificate_port}"
        self.settings["listener.security.protocol.map"] += ",SSL:SSL"
        self.settings |= {"ssl.client.auth": "requested", "myelin.registry.listener": "SSL", "myelin.admin.tls": "true"}
        self.authority = str(self.folder / "ca.pem")

    def identity(self, verb: str, user: str, *flags: str, **options: Any) -> subprocess.CompletedProcess[str]:
        return self.myelin("user", "identity", verb, user, *flags, **options)

    def bindings(self) -> dict[str, str]:
        return {one["subject"]: one["user"] for one in links.tool(self, "user", "identity", "list")["identities"]}

    def writer(self, topic: str) -> str:
        """Creates the topic, and a user of its name who may write to it and describe the cluster."""
        self.myelin("topic", "create", topic)
        self.myelin("acl", "allow", "--user", topic, "--operation", "write", "--topic", topic)
        self.myelin("acl", "allow", "--user", topic, "--operation", "describe", "--whole-cluster")
        return topic

    def issue(self, name: str, uri: str | None = None) -> str:
        """The file with a client's certificate and key."""
        key, own = self.folder / f"{name}.key", self.folder / f"{name}.pem"
        openssl("req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", str(key),
                "-out", str(own), "-subj", f"/O=Shop/CN={name}", "-CA", self.authority, "-CAkey", str(self.folder / "ca.key"),
                "-addext", "basicConstraints=CA:FALSE", *(["-addext", f"subjectAltName=URI:{uri}"] if uri else []))
        own.write_text(own.read_text() + key.read_text())
        return str(own)

    def connect(self, token: str | None = None, certificate: str | None = None) -> wire.Connection | None:
        """A Kafka connection; None if the login is refused."""
        context = ssl.create_default_context(cafile=self.authority)
        context.verify_flags &= ~ssl.VERIFY_X509_STRICT
        if certificate:
            context.load_cert_chain(certificate)
        connection = wire.Connection(self.certificate_port if certificate else self.kafka_port)
        connection.socket = context.wrap_socket(connection.socket, server_hostname="localhost")
        if is_served(connection) if certificate else log_in(connection, token):
            return connection
        connection.socket.close()
        return None

    def post(self, topic: str, token: str | None = None, certificate: str | None = None) -> int:
        return self._call("POST", self.registry_port, f"/topics/{topic}/events", token, certificate, json={"a": 1})

    def statuses(self, topic: str, token: str | None = None, certificate: str | None = None) -> list[int]:
        """Of HTTP produce, a new schema in the registry, and the metrics."""
        schema = {"schemaType": "JSON", "schema": "{}"}
        return [
            self.post(topic, token, certificate),
            self._call("POST", self.registry_port, f"/subjects/{topic}-value/versions", token, certificate, json=schema),
            self._call("GET", self.admin_port, "/metrics", token, certificate)]

    def _call(self, method: str, port: int, path: str, token: str | None, certificate: str | None, **options: Any) -> int:
        return requests.request(
            method, f"https://127.0.0.1:{port}{path}", headers={"Authorization": f"Bearer {token}"} if token else {},
            cert=certificate, verify=self.authority, timeout=PATIENCE, **options).status_code

    def produce(self, topic: str, token: str) -> None:
        settings = librdkafka_settings(self.bootstrap, TOKEN, None, token, "SASL_SSL") | {"ssl.ca.location": self.authority}
        links.produce(type("Client", (), {"client": settings}), topic, [b"by token"])


def log_in(connection: wire.Connection, token: str | None) -> bool:
    assert (code := present_token(connection, token)) is not None, "the node closed the connection"
    return code == 0


def is_served(connection: wire.Connection) -> bool:
    try:
        connection.send(connection.request(METADATA, 1, wire.array([])))
        return connection.receive() is not None
    except (ConnectionError, ssl.SSLError):
        return False


@pytest.fixture(scope="module")
def company(tmp_path_factory: pytest.TempPathFactory) -> Company:
    return Company(tmp_path_factory.mktemp("company"))


@pytest.fixture(scope="module")
def site(company: Company) -> Iterator[Secured]:
    with closing(Secured(company.first | company.further)) as made:
        yield made.start()


def test_a_token_is_its_user_on_every_port_until_the_binding_ends(site: Secured, company: Company, topic: str) -> None:
    user, subject = site.writer(topic), "system:serviceaccount:shop:billing"
    token = company.token(subject)
    assert site.connect(token) is None and site.statuses(topic, token) == [401] * 3

    site.identity("add", user, "--token-subject", subject, "--issuer", "k8s")
    site.produce(topic, token)
    assert site.statuses(topic, token) == [200] * 3
    assert site.statuses(topic, company.token(subject, FIRST)) == [403] * 3

    with site.connect(token) as connection:
        assert log_in(connection, company.token(subject)) and is_served(connection)
        site.identity("remove", user, "--token-subject", subject)
        assert connection.is_closed_by_node()
    assert site.connect(token) is None and site.statuses(topic, token) == [401] * 3

    def actors() -> list[Any]:
        return [json.loads(line)["actor"] for line in site.myelin("audit", "search", "--output", "json").stdout.splitlines()]
    both = {"user": {"name": user, "type": "User", "uid_alt": subject}, "idp": {"name": FURTHER}}
    until(lambda: both in actors(), "the audit log names both identities", facts=actors)


def test_a_new_binding_ends_the_logins_under_the_unbound_name(site: Secured, company: Company, topic: str) -> None:
    user, token = site.writer(topic), company.token(topic, FIRST)
    assert site.post(topic, token) == 200
    with site.connect(token) as connection, site.connect(company.token("bystander", FIRST)) as bystander:
        site.identity("add", "another", "--token-subject", user, "--issuer", FIRST)
        assert connection.is_closed_by_node() and is_served(bystander)
        assert not log_in(bystander, token)
    assert site.post(topic, token) == 403


@pytest.mark.parametrize("uri", [None, "spiffe://shop.example/billing"])
def test_a_certificate_is_its_user_on_every_port(site: Secured, topic: str, uri: str | None) -> None:
    user, certificate = site.writer(topic), site.issue(topic, uri)
    name, tool = uri or f"CN={topic}, O=Shop", {"MYELIN_CA": site.authority, "MYELIN_CERTIFICATE": certificate}
    site.identity("add", user, "--certificate-name", name, "--issuer", "CN=Another CA")
    assert site.statuses(topic, certificate=certificate) == [401 if uri else 403] * 3
    refusal = site.myelin("user", "list", environment=tool, check=False)
    assert refusal.returncode != 0 and ("outside its chain" in " ".join(refusal.stderr.split())) == bool(uri)
    site.identity("remove", user, "--certificate-name", name)

    with site.connect(certificate=certificate) as unbound:
        site.identity("add", user, "--certificate-name", name)
        assert unbound.is_closed_by_node()
    assert site.statuses(topic, certificate=certificate) == [200] * 3
    site.myelin("topic", "produce", topic, input="{}\n", environment=tool)

    with site.connect(certificate=certificate) as bound:
        assert wire.produce(bound, topic, wire.batch([wire.record(b"{}")]))[0] == 0
        site.myelin("user", "remove", user, "--yes")
        assert bound.is_closed_by_node()
    assert site.statuses(topic, certificate=certificate) == [403] * 3


def test_the_name_of_an_application_needs_a_binding(site: Secured, company: Company) -> None:
    token = company.token("shop.app", FIRST)
    with site.connect(token) as early:
        site.myelin("role", "grant", "myelin-team-shop", "shop.app")
        assert early.is_closed_by_node()
    assert site.connect(token) is None
    assert "myelin app identity" in site.identity("add", "shop.app", "--token-subject", "shop.app", "--issuer", FIRST).stderr
    with site.connect(token) as bound:
        assert is_served(bound)


def test_a_binding_takes_no_login_away_and_makes_no_super_user(site: Secured) -> None:
    def refusal(user: str, *flags: str, **options: Any) -> str:
        result = site.identity("add", user, *flags, check=False, **options)
        assert result.returncode != 0
        return " ".join(result.stderr.split())
    assert "administers the cluster" in refusal("ann", "--certificate-name", "CN=admin")
    assert "administers the cluster" in refusal("ann", "--token-subject", "admin", "--issuer", FIRST)
    assert "certificate of a node" in refusal("ann", "--certificate-name", "myelin://site/broker")
    assert "takes no tokens" in refusal("ann", "--token-subject", "x", "--issuer", "https://elsewhere.example")
    site.identity("add", "ann", "--token-subject", "taken", "--issuer", "k8s")
    assert "already bound to user 'ann'" in refusal("bob", "--token-subject", "taken", "--issuer", "k8s")

    helper = {"MYELIN_CA": site.authority, "MYELIN_CERTIFICATE": site.issue("helper")}
    flags = ("--token-subject", "operator", "--issuer", "k8s")
    site.myelin("acl", "allow", "--user", "CN=helper,O=Shop", "--operation", "describe", "--whole-cluster")
    assert "may not alter" in refusal("ann", *flags, environment=helper)
    site.myelin("acl", "allow", "--user", "CN=helper,O=Shop", "--operation", "alter", "--whole-cluster")
    assert "only a super user" in refusal("admin", *flags, environment=helper)
    site.identity("add", "admin", *flags)


@pytest.mark.long
def test_bindings_follow_a_link_and_survive_a_failover(company: Company) -> None:
    with closing(Secured(company.first | company.further)) as source, closing(Secured(company.first)) as standby:
        source.start()
        standby.start()
        user = source.writer("orders")
        for subject in ("stays", "ends"):
            source.identity("add", user, "--token-subject", subject, "--issuer", "k8s")
        links.link(standby, source, "dr", "orders")
        until(lambda: standby.bindings() == {"stays": user, "ends": user}, "the bindings are copied")
        source.identity("remove", user, "--token-subject", "ends")
        until(lambda: standby.bindings() == {"stays": user}, "the removal is copied")

        def flaws() -> list[str]:
            drill = json.loads(standby.myelin("link", "drill", "dr", "--output", "json", check=False).stdout)
            return [flaw["name"] for check in drill["verdict"]["checks"] if check["name"] == "users" for flaw in check["flaws"]]
        assert flaws() == [f"issuer:{FURTHER}"]
        standby.settings |= company.further
        standby.restart()
        assert flaws() == []

        source.kill()
        standby.myelin("link", "failover", "dr", "--yes")
        standby.produce("orders", company.token("stays"))
        assert standby.connect(company.token("ends")) is None
        assert standby.post("orders", company.token("stays", FIRST)) == 403

        standby.identity("add", user, "--token-subject", "new", "--issuer", "k8s")
        source.start()
        back = ["--back-source", standby.link_address, "--back-config", str(standby.properties())]
        standby.myelin("link", "failback", "dr", "--yes", *back)
        until(lambda: source.bindings() == {"stays": user, "new": user}, "the former source follows")
        standby.identity("remove", user, "--token-subject", "stays")
        until(lambda: source.bindings() == {"new": user}, "a binding that was its own ends there too")
