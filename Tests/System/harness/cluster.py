# SPDX-License-Identifier: Apache-2.0
"""A cluster of real processes under a test's control: infra/local/cluster, and what a test wants to know."""

import json
import os
import re
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
import urllib.request
from pathlib import Path
from typing import Any

from clusters import model, processes, status, world
from confluent_kafka.admin import AdminClient, NewTopic

from harness import needs, ports
from harness.node import BINARIES, CLIENT_TIMEOUT_MS, DEADLINE_FACTOR, ROOT, SHORT_LEASE, clean_environment
from harness.protocol import cluster_wire, wire
from harness.waiting import PATIENCE, briefly, until

TOOL = ROOT / "infra" / "local" / "cluster"
# Failures and not slow machines are what tests wait for: shorter than in production where a session ends.
SETTINGS = {"group.initial.rebalance.delay.ms": 100}
# For tests that count on who leads and who is in sync. A pause of a few seconds would otherwise change both.
STEADY = {"replica.lag.time.max.ms": 60_000, "myelin.fitness.enable": "false", "myelin.balance.enable": "false"}
# For a cluster that is an environment of another one's portal, which gives teams nothing without ACLs.
WITH_ACLS = {"authorizer.class.name": "StandardAuthorizer", "super.users": "User:ANONYMOUS"}
PATIENT_PORTAL = {"myelin.portal.deadline.factor": DEADLINE_FACTOR, "myelin.portal.client.timeout.ms": CLIENT_TIMEOUT_MS}


class Cluster:
    def __init__(
        self, brokers=3, controllers=3, settings=None, namespaces=False, disk_size=None, racks=None, secure=False,
        binaries=BINARIES, portals=0, environment=None, lakes=0,
    ):
        self.binaries, self.claims, self.environment = binaries, [], SHORT_LEASE | (environment or {})
        self.directory = Path(tempfile.mkdtemp(prefix="myelin-cluster-"))
        patient = PATIENT_PORTAL if portals else {}
        self.settings = {**SETTINGS, **patient, **(settings or {})}
        self.flags = ["--brokers", str(brokers), "--controllers", str(controllers), "--portals", str(portals)]
        self.flags += ["--lakes", str(lakes)]
        self.flags += ["--netns"] if namespaces else []
        self.flags += ["--disk-size", disk_size] if disk_size else []
        self.flags += ["--racks", ",".join(racks)] if racks else []
        self.flags += ["--secure"] if secure else []

    # MARK: Life

    def start(self):
        """Takes the first base port whose ports nobody has."""
        settings = [f"--set={key}={value}" for key, value in self.settings.items()]
        for base in ports.claimed(ports.CLUSTER_BASES):
            self.claims.append(base)
            result = self.tool("up", *self.flags, "--kafka-base-port", str(base), *settings, check=False)
            if result.returncode == 0:
                return self
            # A program that is no test has one of the ports.
            if "use another --kafka-base-port" not in result.stderr:
                break
            self.tool("down", "--remove", check=False)
            shutil.rmtree(self.directory, ignore_errors=True)
        raise AssertionError(f"the cluster did not start:\n{result.stderr}")

    def close(self):
        """Ends all processes, whatever state they are in, and removes every file, mount and namespace."""
        result = self.tool("down", "--remove", check=False)
        if result.returncode != 0:
            for node in self.nodes():
                if node["pid"]:
                    subprocess.run(["kill", "-9", str(node["pid"])], check=False)
            result = self.tool("down", "--remove", check=False)
        shutil.rmtree(self.directory, ignore_errors=True)
        ports.release(*self.claims)
        assert result.returncode == 0, result.stderr

    def tool(self, *arguments, check=True):
        result = subprocess.run(
            [sys.executable, TOOL, "--dir", str(self.directory), "--binaries", str(self.binaries),
             "--timeout", str(PATIENCE), *arguments],
            # The tool gives up first, because it says which node is not ready.
            capture_output=True, text=True, timeout=2 * PATIENCE, env=clean_environment(self.environment))
        if check and result.returncode != 0:
            raise AssertionError(f"cluster {' '.join(arguments)}: exit {result.returncode}\n{result.stderr}")
        return result

    def set(self, settings):
        """Settings that every node takes up when it starts next."""
        self.tool("up", *(f"--set={name}={value}" for name, value in settings.items()))

    def kill(self, role, number):
        self.tool("kill", role, str(number))

    def kill_all(self):
        """At once; returns when all nodes are gone, with the locks and ports that they held."""
        for node in self.nodes():
            if node["pid"]:
                os.kill(node["pid"], signal.SIGKILL)
        until(lambda: not any(node["pid"] for node in self.nodes()), "all nodes are gone")

    def begin(self, role, number, wait=True):
        self.tool("start", role, str(number), *([] if wait else ["--no-wait"]))

    def stop(self, role, number):
        self.tool("stop", role, str(number))

    def pause(self, role, number):
        self.tool("pause", role, str(number))

    def resume(self, role, number):
        self.tool("resume", role, str(number))

    # MARK: Facts

    def nodes(self, role=None):
        """What `cluster status` tells of each process. Starting the tool for that would cost more than the nodes do."""
        cluster = model.Cluster.load(self.directory)
        found = status.document(cluster, processes.Processes(cluster, self.binaries, world.World(cluster)))["nodes"]
        return [node for node in found if role in (None, node["role"])]

    def node(self, role, number):
        (found,) = [node for node in self.nodes(role) if node["id"] == number]
        return found

    @property
    def bootstrap(self):
        return (self.directory / "bootstrap").read_text().strip()

    @property
    def client(self):
        """What librdkafka needs to reach the cluster, as its administrator where it is secure."""
        file = self.directory / "librdkafka.conf"
        if not file.exists():
            return {"bootstrap.servers": self.bootstrap}
        return dict(line.split("=", 1) for line in file.read_text().splitlines())

    @property
    def variables(self):
        """By which the myelin tool shows that it is the administrator of a secure cluster."""
        file = self.directory / "myelin.env"
        words = shlex.split(file.read_text()) if file.exists() else []
        return dict(word.split("=", 1) for word in words if "=" in word)

    def address(self, broker):
        return self.node("broker", broker)["kafka"]

    def log(self, role, number):
        return Path(self.node(role, number)["log"]).read_text(errors="replace")

    def ask(self, question):
        """The answer of the first broker that has one to `question`, a function of a connection."""
        troubles = {}

        def answers():
            for address in self.bootstrap.split(","):
                try:
                    # A paused broker accepts the connection and never answers.
                    with cluster_wire.connect(address, briefly(3)) as connection:
                        return [question(connection)]
                except (OSError, AssertionError) as error:
                    troubles[address] = error
        return until(answers, "a broker answers", lambda: troubles)[0]

    def metadata(self, topics=None):
        return self.ask(lambda connection: cluster_wire.metadata(connection, topics))

    def partitions(self, topic):
        return self.metadata([topic]).topics[topic][1]

    def leader(self, topic, partition=0):
        return until(
            lambda: max(self.partitions(topic)[partition].leader, 0), f"{topic}-{partition} has a leader")

    def active_controller(self):
        return self.ask(active_controller)

    def coordinator(self, group):
        """The broker that leads the group's partition of the offsets topic."""
        def find():
            answer = self.ask(lambda connection: connection.ask(cluster_wire.FIND_COORDINATOR, 0, wire.string(group)))
            return 0 if answer.int16() else answer.int32()
        return until(find, f"{group} has a coordinator")

    def transaction_coordinator(self, transactional_id: str) -> int:
        def find() -> int:
            request = wire.string(transactional_id) + b"\1"
            answer = self.ask(lambda connection: connection.ask(cluster_wire.FIND_COORDINATOR, 1, request))
            _throttle, error, _message = answer.int32(), answer.int16(), answer.string()
            return 0 if error else answer.int32()
        return until(find, f"{transactional_id} has a coordinator")

    def until_known(self, topic: str) -> None:
        """Waits until every broker knows the topic, and so all metadata that is older."""
        def knows(address: str) -> bool:
            with cluster_wire.connect(address) as connection:
                return topic in cluster_wire.metadata(connection, None).topics
        until(lambda: all(knows(address) for address in self.bootstrap.split(",")), f"every broker knows {topic}")

    def until_in_sync(self, topic, count=3, seconds=PATIENCE):
        """Waits until every partition has a leader and `count` replicas in sync."""
        def whole():
            partitions = self.partitions(topic).values()
            return partitions and all(one.leader > 0 and len(one.isr) == count for one in partitions)
        until(whole, f"{count} replicas of {topic} are in sync", lambda: self.partitions(topic), seconds=seconds)

    def cpu_seconds(self, role):
        return sum(cpu_seconds(node["pid"]) for node in self.nodes(role) if node["pid"])

    def metrics(self, node):
        """name{labels} → value."""
        with urllib.request.urlopen(f"http://{node['admin']}/metrics", timeout=PATIENCE) as answer:
            lines = answer.read().decode().splitlines()
        found = (re.fullmatch(r"(\S+) (\S+)", line) for line in lines if not line.startswith("#"))
        return {match[1]: float(match[2]) for match in found if match}

    def sample(self, node, name):
        """The sum of a metric's samples on one node."""
        return total(self.metrics(node), name)

    def unfit_brokers(self) -> list[tuple[int, str, str]]:
        """(broker, reason, stage) of each sample of the active controller's `myelin_broker_unfit`."""
        samples = self.metrics(self.node("controller", self.active_controller()))
        found = [dict(re.findall(r'(\w+)="(.*?)"', name)) for name, value in samples.items()
                 if name.startswith("myelin_broker_unfit{") and value]
        return sorted((int(labels["broker"]), labels["reason"], labels["stage"]) for labels in found)

    # MARK: Tools

    def certs(self, *words: str) -> None:
        """Runs `myelin certs` on the cluster's folder of certificates."""
        subprocess.run(
            [BINARIES / "myelin", "certs", *words, "--dir", self.directory / "certs"], check=True, capture_output=True,
            timeout=PATIENCE, env=clean_environment())

    def certify(self):
        """Makes an authority, and certificates for an administrator and every node; the settings by which nodes find theirs."""
        folder = self.directory / "certs"
        self.certs("init")
        self.certs("issue", "admin")
        for node in self.nodes():
            self.certs(
                "issue", f"{node['role']}-{node['id']}", "--node", node["role"], "--cluster", "production", "--host", node["host"])
        return {"ssl.keystore.location": f"{folder}/{{role}}-{{id}}.pem", "ssl.truststore.location": f"{folder}/ca.pem"}

    def create(self, topic, partitions=1, replicas=3, **config):
        admin = AdminClient(self.client)
        for future in admin.create_topics([NewTopic(topic, partitions, replicas, config=config)]).values():
            future.result(PATIENCE)
        self.until_in_sync(topic, replicas)

    def myelin(self, *arguments, check=True, broker=None, input=None, seconds=PATIENCE):
        """Runs the ops CLI against one broker, the first that runs when none is named."""
        running = [node for node in self.nodes("broker") if node["pid"] and broker in (None, node["id"])]
        result = subprocess.run(
            [str(BINARIES / "myelin"), "--cluster", running[0]["rpc"], *arguments], input=input, text=True,
            capture_output=True, timeout=seconds, env=clean_environment(self.variables))
        if check and result.returncode != 0:
            raise AssertionError(f"myelin {' '.join(arguments)}: exit {result.returncode}\n{result.stderr}")
        return result

    def findings(self, check: str) -> list[dict[str, Any]]:
        """What one check of the doctor finds."""
        result = self.myelin("doctor", check, "--output", "json", check=False)
        assert result.stdout, f"myelin doctor {check}: exit {result.returncode}\n{result.stderr}"
        return json.loads(result.stdout)["findings"]

    def kcat(self, *arguments, input=None):
        needs.program("kcat")
        result = subprocess.run(
            ["kcat", "-b", self.bootstrap, *arguments], input=input, capture_output=True, text=True, timeout=PATIENCE)
        assert result.returncode == 0, f"kcat {' '.join(arguments)}: exit {result.returncode}\n{result.stderr}"
        return result


def total(numbers, name):
    """The sum of a metric over its labels."""
    return sum(value for key, value in numbers.items() if key.split("{")[0] == name)


def cpu_seconds(pid):
    """User and system time of a process so far; 0 when it is gone."""
    try:
        fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    except (FileNotFoundError, ProcessLookupError):
        return 0.0
    return (int(fields[11]) + int(fields[12])) / 100


def active_controller(connection):
    """DescribeQuorum version 0: the leader of the metadata log."""
    partition = wire.int32(0) + b"\0"
    topic = wire.compact_string("__cluster_metadata") + wire.compact_array([partition]) + b"\0"
    answer = connection.ask(55, 0, wire.compact_array([topic]) + b"\0", flexible=True)
    error = answer.int16()
    assert error == 0, f"DescribeQuorum answers {error}"
    assert (answer.compact_count(), answer.compact_string(), answer.compact_count()) == (1, "__cluster_metadata", 1)
    index, error, leader = answer.int32(), answer.int16(), answer.int32()
    assert (index, error) == (0, 0) and leader > 0, f"DescribeQuorum answers {error}, leader {leader}"
    return leader
