# SPDX-License-Identifier: Apache-2.0
"""What teams ask of portals while portals, controllers and brokers die: each thing is done once or not at all, and can be tried again.

PORTAL_ROUNDS=200 makes a long run of it.
"""

import itertools
import json
import os
import shutil
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path

import pytest
import requests
from confluent_kafka.admin import AdminClient

from harness.cluster import Cluster
from harness.node import Node, free_ports
from harness.portal.api import PASSWORD, Account
from harness.waiting import PATIENCE, briefly, until

ROUNDS = int(os.environ.get("PORTAL_ROUNDS", "3"))
numbers = itertools.count()


@pytest.fixture(scope="module")
def cluster():
    """Two portals for three brokers and three controllers."""
    with closing(Cluster(secure=True, portals=2, settings={"myelin.portal.password.cost": 4})) as cluster:
        yield cluster.start()


class Person:
    """Somebody who tries again at the other portal when one does not answer."""

    def __init__(self, cluster):
        self.email = f"ann-{next(numbers)}@example.com"
        trust = str(cluster.directory / "ca.pem")
        self.portals = [Account(node["portal"], authorities=trust) for node in cluster.nodes("portal")]
        self.persist("accounts", {"name": "Ann Lee", "email": self.email, "password": PASSWORD})
        token = self.persist("tokens", {"email": self.email, "password": PASSWORD})["token"]
        for portal in self.portals:
            portal.session.headers["authorization"] = f"Bearer {token}"

    def persist(self, path, body=None):
        """The answer once something is done; what was begun and not answered is not begun anew."""
        key = {"idempotency-key": f"{self.email} {next(numbers)}"}
        portals, told = itertools.cycle(self.portals), []

        def attempt():
            try:
                answer = next(portals).post(path, body, headers=key, timeout=briefly(60))
                if answer.ok:
                    return answer
                assert answer.status_code >= 500, f"{path}: {answer.text} after {told}"
                told.append(answer.text)
            except requests.RequestException as error:
                told.append(type(error).__name__)
        return until(attempt, path, lambda: told).json()

    def get(self, path):
        return self.portals[0].get(path).json()


class Killer:
    """Kills a node again and again, and starts it each time."""

    def __init__(self, cluster, role):
        self.cluster, self.role, self.count = cluster, role, 0
        self.is_over = threading.Event()
        self.thread = threading.Thread(target=self.run)

    def run(self):
        while not self.is_over.wait(0.1 * (self.count % 5)):
            number = self.count % 2 + 1
            self.cluster.kill(self.role, number)
            self.cluster.begin(self.role, number)
            self.count += 1

    def __enter__(self):
        self.thread.start()

    def __exit__(self, *_):
        self.is_over.set()
        self.thread.join()


@pytest.mark.long
@pytest.mark.parametrize("role", ["portal", "broker", "controller"])
def test_each_thing_is_done_once_while_nodes_die(cluster, role):
    ann, bob, grants = Person(cluster), Person(cluster), []
    with Killer(cluster, role):
        for count in range(ROUNDS):
            sales, reports = f"sales-{role}-{count}", f"reports-{role}-{count}"
            ann.persist("tenants", {"name": sales})
            bob.persist("tenants", {"name": reports})
            topic = ann.persist(f"tenants/{sales}/topics", {"name": "orders", "partitions": 2})
            assert topic == {"name": f"{sales}.orders", "state": "ready"}
            daily = bob.persist(f"tenants/{reports}/applications", {"name": "daily"})
            request = bob.persist(f"topics/{sales}.orders/access", {
                "application": daily["name"], "operation": "read", "purpose": "Sales of the day"})["request"]
            assert ann.persist(f"requests/{request}/approve")["state"] == "approved"
            # The one before ends.
            for old, _, _ in grants[-1:]:
                assert ann.persist(f"requests/{old}/revoke")["state"] == "revoked"
            grants.append((request, daily["clientConfig"], topic["name"]))
    # What the portals say is what the cluster has, once.
    tenants = [tenant["name"] for tenant in ann.get("tenants?limit=500")["items"]]
    assert sorted(tenants) == sorted(f"sales-{role}-{count}" for count in range(ROUNDS))
    assert [item["name"] for item in bob.get(f"tenants/{reports}/applications")["items"]] == [daily["name"]]
    for _, config, name in grants[-2:]:
        client, count = AdminClient(config), 2 if name == topic["name"] else 0
        until(lambda: partitions(client, name) == count, f"{name} has {count} partitions for the application")


def partitions(client, topic):
    """As many as an application may see."""
    found = client.list_topics(timeout=PATIENCE).topics.get(topic)
    return len(found.partitions) if found else 0


@pytest.mark.long
def test_of_two_who_want_the_same_name_one_gets_it(cluster):
    ann, bob = Person(cluster), Person(cluster)
    with ThreadPoolExecutor(8) as pool:
        for name in ("first", "second", "third"):
            askers = [account for _ in range(2) for account in ann.portals + bob.portals]
            answers = list(pool.map(lambda account, name=name: account.post("tenants", {"name": name}), askers))
            assert sorted(answer.status_code for answer in answers) == [201] + [409] * (len(askers) - 1)
        # Different things do not get into each other's way.
        names = [f"team-{number}" for number in range(20)]
        made = pool.map(lambda name: ann.portals[len(name) % 2].post("tenants", {"name": name}).status_code, names)
        assert set(made) == {201}
    listed = [account.get("tenants", params={"limit": 500}).json()["items"] for account in ann.portals]
    assert listed[0] == listed[1] and set(names) <= {tenant["name"] for tenant in listed[0]}


@pytest.mark.long
def test_a_portal_that_was_away_knows_what_the_other_has_done(cluster):
    ann = Person(cluster)
    first, second = ann.portals
    cluster.pause("portal", 1)
    try:
        for number in range(20):
            assert second.post("tenants", {"name": f"meanwhile-{number}"}).status_code == 201
        with ThreadPoolExecutor(1) as pool:
            # The request waits in the portal's socket, beside the news of the tenants.
            asked = pool.submit(first.post, "tenants/meanwhile-19/applications", {"name": "shop"})
            time.sleep(0.2)
            cluster.resume("portal", 1)
            assert asked.result().status_code == 201, asked.result().text
    finally:
        cluster.resume("portal", 1)
    cluster.kill("portal", 1)
    assert second.post("tenants", {"name": "meanwhile-last"}).status_code == 201
    cluster.begin("portal", 1)
    assert first.get("tenants/meanwhile-last").status_code == 200


@pytest.mark.long
def test_an_index_can_be_deleted(cluster):
    ann = Person(cluster)
    ann.persist("tenants", {"name": "keepers"})
    before = ann.get("tenants")
    cluster.kill("portal", 1)
    shutil.rmtree(cluster.node("portal", 1)["data"])
    cluster.begin("portal", 1)
    assert ann.get("tenants") == before
    # Also while the portal runs.
    for file in Path(cluster.node("portal", 1)["data"]).glob("index.sqlite*"):
        file.unlink()
    ann.persist("tenants", {"name": "keepers-too"})
    assert {tenant["name"] for tenant in ann.get("tenants")["items"]} == {"keepers", "keepers-too"}


@pytest.mark.long
def test_applications_log_in_where_nobody_else_has_to(own_cluster):
    cluster = own_cluster(brokers=1, controllers=1, portals=1, settings={"myelin.portal.password.cost": 4})
    ann = Account(cluster.node("portal", 1)["portal"], "ann@example.com")
    ann.post("tenants", {"name": "sales"})
    config = ann.post("tenants/sales/applications", {"name": "shop"}).json()["clientConfig"]
    assert ann.post("tenants/sales/topics", {"name": "orders"}).status_code == 201
    cluster.create("others", replicas=1)
    assert AdminClient(config).list_topics(timeout=PATIENCE).topics.keys() == {"sales.orders"}
    assert {"others", "sales.orders"} <= AdminClient(cluster.client).list_topics(timeout=PATIENCE).topics.keys()


# One process for all


def portal_of(node):
    """Where the log says that it is."""
    return node.says("the portal serves").partition("portal=")[2].split()[0].strip('"')


class OldNode(Node):
    """Started as before there was a portal."""

    def command(self):
        words = super().command()
        place = words.index("--portal-port")
        return words[:place] + words[place + 2:]


@pytest.mark.long
def test_two_nodes_of_one_machine_start_without_a_word_about_portals():
    nodes = [OldNode(), OldNode()]
    try:
        addresses = {portal_of(node.start()) for node in nodes}
        assert len(addresses) == 2
        for address in addresses:
            assert requests.get(f"{address}/api/v1/openapi.json", timeout=PATIENCE).ok
        # A port that somebody asked for is not replaced.
        taken = str(nodes[0].admin_port)
        with pytest.raises(AssertionError, match="exit 2 before ready(.|\n)*in use by another process"):
            OldNode(data=nodes[1].data / "other", arguments=["--portal-port", taken]).start()
    finally:
        for node in nodes:
            node.close()


@pytest.mark.long
def test_a_node_serves_without_its_portal(own_node):
    node = own_node()
    node.kcat("-P", "-t", "greetings", input="hello\n")
    node.stop()
    shutil.rmtree(node.data / "portal")
    (node.data / "portal").write_text("no folder")
    node.start()
    assert "without its portal" in node.says("could not start")
    assert node.kcat("-C", "-t", "greetings", "-e", "-q").stdout == "hello\n"
    assert node.stop() == 0


def test_applications_find_a_node_after_a_restart(own_node):
    node = own_node(settings={"myelin.portal.password.cost": 4})
    ann = Account(f"http://127.0.0.1:{node.portal_port}", "ann@example.com")
    ann.post("tenants", {"name": "sales"})
    config = ann.post("tenants/sales/applications", {"name": "shop"}).json()["clientConfig"]
    assert config["bootstrap.servers"] != node.bootstrap
    node.restart(kill=True)
    assert AdminClient(config).list_topics(timeout=PATIENCE)
    # Programs of the machine need no login, as ever; nor do they see anything of the portal's.
    assert json.loads(node.myelin("user", "list", "--output", "json").stdout)["users"][0]["name"] == "sales.shop"
    assert AdminClient({"bootstrap.servers": node.bootstrap}).list_topics(timeout=PATIENCE)


@pytest.mark.parametrize("listeners", [
    {"listeners": "PLAINTEXT://127.0.0.1:{}"},
    {"listeners": "PLAINTEXT://127.0.0.1:{}", "advertised.listeners": "PLAINTEXT://localhost:{}"},
    {"listeners": "INSIDE://127.0.0.1:{},USERS://127.0.0.1:{}",
     "listener.security.protocol.map": "INSIDE:PLAINTEXT,USERS:SASL_PLAINTEXT"},
])
@pytest.mark.long
def test_listeners_of_a_node_stay_as_they_were_set(own_node, listeners):
    ports = free_ports(2)
    settings = {name: value.format(*ports) for name, value in listeners.items()}
    node = own_node(settings=settings | {"myelin.portal.password.cost": 4})
    ann = Account(f"http://127.0.0.1:{node.portal_port}", "ann@example.com")
    ann.post("tenants", {"name": "sales"})
    config = ann.post("tenants/sales/applications", {"name": "shop"}).json()["clientConfig"]
    port = int(config["bootstrap.servers"].rpartition(":")[2])
    assert port == ports[1] if "USERS" in settings["listeners"] else port not in ports
    assert AdminClient(config).list_topics(timeout=PATIENCE)
    assert AdminClient({"bootstrap.servers": f"127.0.0.1:{ports[0]}"}).list_topics(timeout=PATIENCE)
