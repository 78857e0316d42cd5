# SPDX-License-Identifier: Apache-2.0
"""A standby from `deploy init --standby-of`, and the replacement of the CA that it shares with its primary."""

import json
import re
import shutil
import subprocess
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path
from typing import Any

import pytest
import yaml

from deployment.deploy_folder import HOSTS, Folder
from harness.node import BINARIES, DEADLINE_FACTOR, clean_environment
from harness.ports import free_ports
from harness.producer import Producer
from harness.waiting import PATIENCE, until

PRIMARY = HOSTS.replace("myelin.portal.registration: false", "myelin.portal.environment: live") + "bootstrap: events.example.org\n"
STANDBY = "name: standby\ncontrollers: [s1.example.org]\nbrokers: [s1.example.org]\nportals: [s1.example.org]\n"
S1 = "s1.example.org"


@pytest.fixture
def primary(tmp_path: Path) -> Folder:
    folder = Folder(tmp_path)
    folder.init(PRIMARY)
    return folder


@pytest.fixture
def standby(primary: Folder) -> Folder:
    folder = Folder(primary.path, "standby")
    folder.init(STANDBY, "--standby-of", "out")
    return folder


def test_a_standby_shares_trust_name_and_login_with_its_primary(primary: Folder, standby: Folder) -> None:
    ours, theirs = standby.files(), primary.files()
    for name in ("ca.pem", "ca.crl", "link.properties"):
        assert ours[f"hosts/{S1}/{name}"] == theirs[f"hosts/m1.example.org/{name}"]
    assert "hosts/m3.example.org/link.properties" not in theirs
    variables = yaml.safe_load(ours["inventory.yaml"])["myelin"]["vars"]
    assert variables["myelin_primary"]["brokers"] == "m1.example.org:9093,m2.example.org:9093,[2001:db8::3]:9093"
    portal = yaml.safe_load(ours[f"hosts/{S1}/portal.yaml"])
    assert (portal["myelin.portal.environment"], portal["myelin.bootstrap.name"]) == ("live", "events.example.org")
    assert not variables["myelin_administrator"]
    assert standby.check("broker-1", "advertised.listeners=SASL_SSL://events.example.org:9093", host=S1).returncode == 0
    standby.init(STANDBY)
    primary.init(PRIMARY)
    assert (standby.files(), primary.files()) == (ours, theirs)


def test_a_node_that_one_cluster_removes_is_revoked_in_both(primary: Folder, standby: Folder) -> None:
    shutil.copy(standby.out / "certs/broker-1.pem", primary.path / "former.pem")
    standby.init(STANDBY.replace("brokers: [s1", "brokers: [s2"), "--remove")
    primary.init(PRIMARY)
    assert "certificate revoked" in primary.check("broker-1", "ssl.keystore.location=former.pem").stderr
    assert len(primary.files("to-revoke/*")) == 1 and f"hosts/{S1}/link.properties" not in standby.files()


def test_a_standby_that_would_be_unsafe_is_refused(primary: Folder) -> None:
    other, before = Folder(primary.path, "other"), primary.files()
    for hosts, message in (
        (STANDBY.replace("standby", "production"), "would accept the standby's nodes"),
        (STANDBY.replace("s1.", "m1."), "is a machine of 'production'"),
        (STANDBY + "bootstrap: other.example.org", "does not have the bootstrap name"),
    ):
        assert message in other.attempt(hosts, "--standby-of", "out").stderr
    assert not other.out.exists()
    other.init(STANDBY + "administrator: ann@example.org")
    assert "was not made as a standby" in other.attempt(STANDBY, "--standby-of", "out").stderr
    assert primary.files() == before


def test_a_standby_needs_a_bucket_of_its_own(tmp_path: Path) -> None:
    hosts = STANDBY + "settings: {brokers: {myelin.store.url: 's3://events/a', myelin.store.endpoint: 'https://127.0.0.1:1'}}\n"
    Folder(tmp_path).init(hosts.replace("standby", "production").replace("s1.", "m1.") + "administrator: ann@example.org")
    other = Folder(tmp_path, "other")
    assert "a standby needs its own" in other.attempt(hosts, "--standby-of", "out").stderr
    other.init(hosts.replace("events/a", "events/b"), "--standby-of", "out")


def test_dropping_a_ca_says_so_if_none_is_being_replaced(primary: Folder) -> None:
    assert "no CA was dropped" in primary.attempt(PRIMARY, "--replace-ca", "drop").stderr


def test_a_folder_of_the_first_release_gets_the_settings_of_a_new_one(primary: Folder) -> None:
    settings = primary.settings("portal").read_text()
    identity = primary.out / "identity.yaml"
    first_release = ("name", "clusterId", "members", "lastIds")
    identity.write_text(yaml.safe_dump({key: yaml.safe_load(identity.read_text())[key] for key in first_release}))
    Folder(primary.path, "standby").init(STANDBY, "--standby-of", "out")
    primary.init(PRIMARY)
    assert primary.settings("portal").read_text() == settings


@pytest.mark.long
def test_a_ca_is_replaced_in_order_and_its_revocations_hold_to_the_end(primary: Folder, standby: Folder) -> None:
    def refusal(step: str) -> str:
        done = primary.attempt(PRIMARY, "--replace-ca", step)
        assert done.returncode == 2
        return done.stderr

    def take(step: str) -> list[str]:
        issued = primary.init(PRIMARY, "--replace-ca", step)["issued"]
        assert primary.init(PRIMARY, "--replace-ca", step)["issued"] == []
        return issued

    shutil.copy(primary.out / "certs/broker-1.pem", primary.path / "revoked.pem")
    primary.run("myelin", "certs", "revoke", "broker-1", "--dir", "out/certs", "--offline")
    assert "--replace-ca trust" in refusal("reissue")
    assert take("trust") == ["broker-1"]
    shutil.copytree(primary.out / "hosts/m1.example.org", primary.path / "old")
    assert "--replace-ca reissue" in refusal("drop") and "lacks the new CA" in refusal("reissue")
    standby.init(STANDBY)

    assert len(take("reissue")) == 9
    assert primary.check("broker-1", "ssl.keystore.location=old/broker-1.pem").returncode == 0
    assert primary.check("broker-1", "ssl.truststore.location=old/ca.pem", "myelin.ssl.crl.location=old/ca.crl").returncode == 0
    assert "certificate revoked" in primary.check("broker-1", "ssl.keystore.location=revoked.pem").stderr
    assert "standby/certs/broker-1.pem" in refusal("drop")
    standby.init(STANDBY)

    assert take("drop") == [] and primary.check("broker-1").returncode == 0
    assert "would refuse the certificate" in primary.check("broker-1", "ssl.keystore.location=old/broker-1.pem").stderr
    assert list(primary.files("ca.key")) == ["certs/ca.key"]


class Running(Folder):
    """The controller, broker and portal of a folder, on one loopback address."""

    def __init__(self, path: Path, name: str, host: str, kafka_port: int) -> None:
        super().__init__(path, name)
        self.host, self.kafka = host, f"{host}:{kafka_port}"
        ports = {"controllers": ["rpc", "admin"], "brokers": ["rpc", "admin", "registry"], "portals": ["portal", "admin"]}
        settings: dict = {role: {f"myelin.{one}.port": free_ports(1)[0] for one in names} for role, names in ports.items()}
        settings["brokers"] |= dict.fromkeys(("listeners", "advertised.listeners"), f"SASL_SSL://{self.kafka}")
        settings["portals"] |= {"myelin.portal.password.cost": 4, "myelin.portal.deadline.factor": DEADLINE_FACTOR}
        self.hosts = json.dumps({
            "name": name, "bootstrap": "localhost", "administrator": "ann@example.org", "settings": settings,
            **dict.fromkeys(ports, [host])})

    def start(self, stack: ExitStack, *flags: str) -> None:
        cluster = self.init(self.hosts, *flags)["clusterId"]
        self.run("myelin-controller", "format", "--cluster-id", cluster, "--node-id", "1", "--data", self.out / "controller")
        voters = dict([(self.out / "first-start.env").read_text().strip().split("=")])
        for node in ("controller", "broker-1", "portal"):
            config = self.settings(node, self.host).rename(self.out / f"{node}.yaml")
            log = stack.enter_context((self.out / f"{node}.log").open("w"))
            process = stack.enter_context(subprocess.Popen(
                [BINARIES / f"myelin-{node.split('-')[0]}", "--config", config, "--data", self.out / node],
                env=clean_environment(voters if node == "controller" else {}), stdout=log, stderr=log))
            stack.callback(process.kill)
        self.until_passes("cluster", "wait")

    def ask(self, *words: Any) -> subprocess.CompletedProcess:
        return self.run("myelin", "--profile", self.out.name, *words)

    def tool(self, *words: Any) -> str:
        done = self.ask(*words)
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout

    def until_passes(self, *words: Any) -> None:
        until(lambda: self.ask(*words).returncode == 0, f"{words} passes", lambda: self.ask(*words))


@pytest.fixture
def pair(tmp_path: Path) -> Iterator[tuple[Running, Running]]:
    """Two linked clusters, set up with the playbook's commands."""
    (port,) = free_ports(1)
    first, second = Running(tmp_path, "production", "127.0.0.1", port), Running(tmp_path, "standby", "127.0.0.2", port)
    with ExitStack() as stack:
        first.start(stack)
        second.start(stack, "--standby-of", "production")
        first.until_passes("portal", "register", "--email", "ann@example.org", "--password-file", "production/admin/portal-password")
        (tmp_path / "shop.yaml").write_text("tenants: [shop]\ntopics: [shop.orders]\n")
        first.tool("apply", "-f", "shop.yaml")
        machine = first.out / "hosts" / first.host
        (tmp_path / "link.properties").write_text((machine / "link.properties").read_text().replace("/etc/myelin", str(machine)))
        prepare = ("link", "prepare", "--password-file", "standby/admin/link-password", "--output", "json")
        for cluster, flags in ((first, ()), (second, ("--source", first.kafka, "--source-config", "link.properties", "--portal"))):
            assert [json.loads(cluster.tool(*prepare, *flags))["changed"] for _ in range(2)] == [True, False]
        yield first, second


def application(cluster: Running) -> dict[str, str]:
    cluster.tool("app", "create", "shop.web", "--form", "librdkafka", "--file", "shop.conf")
    return dict(re.findall(r"^([\w.]+)=(.*)$", (cluster.path / "shop.conf").read_text(), re.MULTILINE))


def write(config: dict[str, str]) -> None:
    producer, errors = Producer(config), []
    producer.produce("shop.orders", b"order", on_delivery=lambda error, _: errors.append(error))
    assert producer.flush(PATIENCE) == 0 and errors == [None]


@pytest.mark.long
def test_a_tenant_keeps_its_login_and_trust_through_a_failover_and_the_return(pair: tuple[Running, Running]) -> None:
    first, second = pair
    config = application(first)
    assert config["bootstrap.servers"] == first.kafka.replace(first.host, "localhost")
    write(config)
    second.until_passes("link", "drill", "dr")
    assert "not prove that it is a node" in second.ask("user", "list", "--certificate", first.out / "certs/broker-1.pem").stderr

    first.run("myelin", "certs", "issue", "gone", "--dir", "production/certs")
    first.tool("certs", "revoke", "gone", "--dir", "production/certs")
    until(lambda: "CN=gone" in second.tool("certs", "revoked"), "the link copies the revocation")
    (first.path / "revoked.json").write_text(first.tool("certs", "revoked", "--output", "json"))
    assert "CN=gone" in second.tool("certs", "revoke-listed", "revoked.json", "--yes")
    second.until_passes("link", "drill", "dr")

    report = second.tool("link", "failover", "dr", "--yes")
    assert report.startswith("The mirrors are complete as of 2") and report.count("not checked") == 1, report
    write(config | {"bootstrap.servers": second.kafka})
    second.tool("link", "failback", "dr", "--yes")
    first.until_passes("link", "drill", "dr")
    first.tool("link", "promote", "dr", "--reverse", "--yes")
    write(config)
    second.until_passes("link", "drill", "dr")


@pytest.mark.long
def test_running_clusters_and_their_link_get_a_new_ca(pair: tuple[Running, Running]) -> None:
    first, second = pair
    config = application(first) | {"ssl.ca.location": str(first.out / "certs/ca.pem")}
    for step in ("trust", "reissue", "drop"):
        first.init(first.hosts, "--replace-ca", step)
        second.init(second.hosts)
        write(config)
        second.until_passes("link", "drill", "dr")
        for cluster in pair:
            cluster.until_passes("doctor", "certificates")
    first.tool("portal", "accounts")


def test_the_acls_of_a_link_do_not_lock_out_clients_that_have_none(own_node, tmp_path: Path) -> None:
    node = own_node(settings={"authorizer.class.name": "StandardAuthorizer", "allow.everyone.if.no.acl.found": "true"})
    (tmp_path / "password").write_text("a made-up password")
    refusal = node.myelin("link", "prepare", "--password-file", str(tmp_path / "password"), check=False)
    assert refusal.returncode == 1 and "lock out" in refusal.stderr
    assert "myelin-link" not in node.myelin("acl", "list").stdout
