# SPDX-License-Identifier: Apache-2.0
"""A cluster that is secure from its first start, the settings of clients in docs/guides/security.md, and a cluster that
becomes secure while clients work."""

import json
import re
import ssl
import subprocess
import sys
import threading
from contextlib import closing

import pytest
from confluent_kafka import Consumer, KafkaError
from confluent_kafka.admin import AdminClient

from harness import manual, needs
from harness.cluster import Cluster
from harness.node import ROOT
from harness.producer import Producer
from harness.waiting import PATIENCE, PATIENCE_MS, briefly, turns_until, until

MANUAL = ROOT / "docs/guides/security.md"


@pytest.fixture(scope="module")
def secure():
    """With the user and the rules of the manual."""
    with closing(Cluster(controllers=1, secure=True)) as cluster:
        cluster.start()
        cluster.myelin("user", "create", "shop", "--password-file", "-", input="a secret\n")
        cluster.myelin("acl", "allow", "--user", "shop", "--produce", "--topic", "shop.*")
        cluster.myelin("topic", "create", "shop.orders", "--replication-factor", "3")
        yield cluster


def log_in(cluster, user, password):
    return cluster.client | {"sasl.username": user, "sasl.password": password, "log_level": 0}


def produce(settings, topic):
    """The code of the error that a record comes back with; None when it is stored."""
    producer = Producer(settings | {"message.timeout.ms": PATIENCE_MS})
    producer.produce(topic, "hello")
    return next((error.code() for error in producer.refusals()), None)


def records(cluster, topic):
    return cluster.myelin("topic", "consume", topic, "--until", "end").stdout.splitlines()


# MARK: What the administrator gets

def test_files_of_the_administrator_are_all_that_clients_need(secure, topic):
    configuration = secure.directory / "librdkafka.conf"
    needs.program("kcat")
    subprocess.run(["kcat", "-F", configuration, "-P", "-t", topic], input=b"hello", check=True, timeout=PATIENCE)
    assert records(secure, topic) == ["hello"]
    for name in ("librdkafka.conf", "client.properties", "myelin.env", "certs/ca.key", "certs/admin.pem"):
        assert (secure.directory / name).stat().st_mode & 0o077 == 0, name


def first_error(settings):
    """The code of what a client is told first when it is not let in."""
    errors = []
    client = AdminClient(settings | {"error_cb": errors.append})
    for _ in turns_until(lambda: errors, "the client hears of an error"):
        client.poll(briefly(0.1))
    return errors[0].code()


def test_strangers_are_not_let_in(secure):
    assert first_error(log_in(secure, "shop", "guessed")) == KafkaError._AUTHENTICATION
    assert first_error(log_in(secure, "nobody", "a secret")) == KafkaError._AUTHENTICATION
    plain = {"bootstrap.servers": secure.bootstrap, "log_level": 0}
    assert first_error(plain) in (KafkaError._TRANSPORT, KafkaError._ALL_BROKERS_DOWN)


def test_users_may_do_what_rules_say_and_see_nothing_else(secure, topic):
    secure.myelin("topic", "create", topic)
    shop = log_in(secure, "shop", "a secret")
    assert produce(shop, "shop.orders") is None
    assert produce(shop, topic) == KafkaError.TOPIC_AUTHORIZATION_FAILED
    assert set(AdminClient(shop).list_topics(timeout=PATIENCE).topics) == {"shop.orders"}


def test_rights_and_passwords_end_on_open_connections_of_every_broker(secure, topic):
    secure.myelin("user", "create", "guest", "--password-file", "-", input="a secret\n")
    secure.myelin("acl", "allow", "--user", "guest", "--produce", "--topic", topic)
    secure.myelin("topic", "create", topic, "--partitions", "3", "--replication-factor", "1")
    listed = json.loads(secure.myelin("partition", "list", topic, "--output", "json").stdout)["partitions"]
    assert len({partition["leaderId"] for partition in listed}) == 3
    errors = []
    producer = Producer(log_in(secure, "guest", "a secret") | {"error_cb": errors.append, "message.timeout.ms": PATIENCE_MS})

    def answers():
        """What each broker says to a record that comes on a connection it has."""
        told = {}
        for number in range(3):
            producer.produce(
                topic, "hello", partition=number,
                on_delivery=lambda error, record: told.update({record.partition(): error and error.code()}))
        producer.refusals()
        return set(told.values())

    assert answers() == {None}
    secure.myelin("acl", "remove", "--user", "guest", "--yes")
    until(lambda: answers() == {KafkaError.TOPIC_AUTHORIZATION_FAILED}, "no broker takes a record")
    secure.myelin("user", "remove", "guest", "--yes")
    until(
        lambda: producer.poll(briefly(0.1)) is not None and KafkaError._AUTHENTICATION in [error.code() for error in errors],
        "the client is let in no more")


@pytest.mark.long
def test_nodes_stop_start_and_are_added(secure, topic):
    secure.stop("broker", 2)
    secure.begin("broker", 2)
    secure.tool("add-broker")
    for node in secure.nodes("broker"):
        assert node["state"] == "ready"
        # A broker that has just started knows the users and their rules.
        shop = log_in(secure, "shop", "a secret") | {"bootstrap.servers": node["kafka"]}
        assert set(AdminClient(shop).list_topics(timeout=PATIENCE).topics) == {"shop.orders"}
    secure.myelin("topic", "create", topic, "--replication-factor", "4")
    assert produce(secure.client, topic) is None


# MARK: The manual

def snippets(language):
    return re.findall(rf"```{language}\n(.*?)```", MANUAL.read_text(), re.DOTALL)


def filled_in(secure, text):
    """The example with the addresses and names of this cluster."""
    for example, real in (
        ("b1.example.org:9093", secure.bootstrap), ("/etc/myelin/ca.pem", str(secure.directory / "ca.pem")),
        ("the-password", "a secret"),
    ):
        assert example in text
        text = text.replace(example, real)
    return text


@pytest.mark.parametrize("number", range(3))
def test_python_clients_of_the_manual_write_a_record(secure, number):
    before = len(records(secure, "shop.orders"))
    programs = manual.blocks("../reference/security.md", "Python clients with SASL", "python")
    program = filled_in(secure, programs[number])
    subprocess.run([sys.executable, "-c", program], check=True, timeout=PATIENCE)
    assert len(records(secure, "shop.orders")) == before + 1


def test_kcat_of_the_manual_writes_a_record(secure, tmp_path):
    before = len(records(secure, "shop.orders"))
    (configuration,) = snippets("ini")
    (tmp_path / "client.conf").write_text(filled_in(secure, configuration))
    (command,) = re.findall(r"^echo .* \| kcat -F client.conf -P .*$", MANUAL.read_text(), re.MULTILINE)
    subprocess.run(command, shell=True, cwd=tmp_path, check=True, timeout=PATIENCE)
    assert len(records(secure, "shop.orders")) == before + 1


# MARK: While clients work

class Load:
    """A producer and a consumer that never rest, and what went wrong for them."""

    def __init__(self, settings, topic, group):
        self.settings, self.topic, self.group = settings | {"log_level": 0}, topic, group
        self.sent, self.stored, self.read, self.errors = 0, 0, 0, []
        self.stopping = threading.Event()
        self.producing, self.consuming = (
            threading.Thread(target=work, daemon=True) for work in (self.produce, self.consume))
        self.producing.start()
        self.consuming.start()

    def told(self, error, _):
        self.stored += error is None
        self.errors += [error] if error else []

    def produce(self):
        producer = Producer(self.settings | {"enable.idempotence": True, "linger.ms": 5})
        while not self.stopping.is_set():
            producer.produce(self.topic, str(self.sent), on_delivery=self.told)
            self.sent += 1
            producer.poll(briefly(0.005))
        assert producer.flush(PATIENCE) == 0

    def consume(self):
        consumer = Consumer(self.settings | {"group.id": self.group, "auto.offset.reset": "earliest"})
        consumer.subscribe([self.topic])
        while self.producing.is_alive() or self.read < self.stored and not self.errors:
            message = consumer.poll(briefly(0.1))
            if message is not None:
                self.read += message.error() is None
                self.errors += [message.error()] if message.error() else []
        consumer.close()

    def finish(self):
        """Stops when all that was stored is read."""
        self.stopping.set()
        self.consuming.join(PATIENCE)
        assert not self.consuming.is_alive(), f"{self.stored} of {self.sent} records are stored, {self.read} are read"
        assert self.errors == []
        assert self.sent == self.stored


def certificates(cluster):
    """What every port of every node shows."""
    ports = [node[service] for node in cluster.nodes() for service in ("kafka", "rpc", "admin") if node[service]]
    return {port: ssl.get_server_certificate(tuple(port.rsplit(":", 1))) for port in ports}


@pytest.mark.long
def test_certificates_of_all_nodes_change_under_load(secure, topic):
    secure.myelin("topic", "create", topic, "--replication-factor", "3")
    load = Load(secure.client, topic, topic)
    before = certificates(secure)
    names = [f"{node['role']}-{node['id']}" for node in secure.nodes()]
    secure.myelin("certs", "renew", *names, "--dir", str(secure.directory / "certs"))
    until(lambda: not before.items() & certificates(secure).items(), "every port shows its new certificate")
    load.finish()


def restart_in_turn(cluster, settings):
    """Gives every node new settings, one after the other."""
    cluster.set(settings)
    for role in ("controller", "broker"):
        for node in cluster.nodes(role):
            cluster.stop(role, node["id"])
            cluster.begin(role, node["id"])
            until(lambda: is_healthy(cluster), "the cluster is healthy")


def is_healthy(cluster):
    found = cluster.myelin("cluster", "health", "--output", "json", check=False)
    return found.returncode == 0 and json.loads(found.stdout)["status"] == "healthy"


def waived(cluster, user):
    """What rules would have kept a user from."""
    found = cluster.myelin("audit", "search", "--outcome", "waived", "--user", user, "--output", "json").stdout
    resources = [one for line in found.splitlines() for one in json.loads(line)["resources"]]
    return {f"{one['type']}:{one['name']}" for one in resources}


@pytest.mark.long
def test_a_running_cluster_becomes_secure_without_an_error_for_clients(own_cluster, topic):
    """As docs/guides/security.md has it."""
    cluster = own_cluster(controllers=1)
    cluster.create(topic, partitions=3)
    old_way = Load(cluster.client, topic, "old")

    # TLS is served beside plain text, clients get a second listener, and rules are rehearsed.
    tens = int(cluster.address(1).rpartition(":")[2]) // 10 + 1
    restart_in_turn(cluster, cluster.certify() | {
        "listeners": f"PLAINTEXT://127.0.0.1:{{port}},SASL_SSL://127.0.0.1:{tens}{{id}}", "myelin.rpc.tls": "accepted",
        "authorizer.class.name": "StandardAuthorizer", "myelin.authorizer.rehearsal": "true",
        "super.users": "User:CN=admin"})
    certs = cluster.directory / "certs"
    (cluster.directory / "myelin.env").write_text(
        f"export MYELIN_CA={certs}/ca.pem MYELIN_CERTIFICATE={certs}/admin.pem")
    restart_in_turn(cluster, {"myelin.rpc.tls": "preferred"})

    # Clients get users and rules, and the audit tells who lacks them.
    until(lambda: waived(cluster, "ANONYMOUS") >= {f"topic:{topic}", "group:old"}, "the old clients are told of")
    cluster.myelin("user", "create", "shop", "--password-file", "-", input="a secret\n")
    cluster.myelin("acl", "allow", "--user", "shop", "--produce", "--consume", "--topic", topic, "--group", "new")
    new_way = Load({
        "bootstrap.servers": ",".join(f"127.0.0.1:{tens}{number}" for number in (1, 2, 3)),
        "security.protocol": "SASL_SSL", "ssl.ca.location": str(certs / "ca.pem"),
        "sasl.mechanism": "SCRAM-SHA-512", "sasl.username": "shop", "sasl.password": "a secret"}, topic, "new")
    old_way.finish()
    assert waived(cluster, "shop") == set()

    # Nothing else is served any more.
    restart_in_turn(cluster, {
        "listeners": f"SASL_SSL://127.0.0.1:{tens}{{id}}", "myelin.rpc.tls": "required",
        # The cluster's script keeps asking the admin ports without TLS.
        "myelin.admin.tls": "false", "myelin.authorizer.rehearsal": "false"})
    new_way.finish()
