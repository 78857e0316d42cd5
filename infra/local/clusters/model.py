# SPDX-License-Identifier: Apache-2.0
"""What a local cluster is: its folder, its nodes, their addresses, settings and files."""

import base64
import fcntl
import json
import os
import secrets
import shutil
import sys
from dataclasses import asdict, dataclass, field
from pathlib import Path

VERSION = 1
# Where ports begin, counted from the base of the cluster, and how many there are.
PORTS = {("broker", "kafka"): 0, ("broker", "rpc"): 100, ("broker", "admin"): 200,
         ("controller", "rpc"): 300, ("controller", "admin"): 400, ("portal", "portal"): 390, ("portal", "admin"): 490,
         ("lake", "admin"): 480}
PORT_COUNT = 500
# How many nodes of each role there can be; the last number of their addresses begins here, where they have their own.
COUNT_MAX = {"broker": 50, "controller": 80, "portal": 10, "lake": 10}
HOSTS = {"broker": 0, "controller": 100, "portal": 200, "lake": 220}
ROLES = tuple(COUNT_MAX)
# A lake worker has a portal's settings, and a certificate of the role portal.
LIKE_PORTALS = ("portal", "lake")
# From the Kafka port of a broker to where applications of a portal log in, if nobody else has to.
LOGIN_PORT = 50
# From the Kafka port of a broker to its schema registry.
REGISTRY_PORT = 150
# From the port of a portal's pages to that for SQL tools.
SQL_PORT = -10
# With one of these, clients are somebody already, and may have rules.
ACCESS_SETTINGS = {"listeners", "authorizer.class.name", "super.users", "ssl.client.auth", "myelin.rpc.tls", "myelin.admin.tls"}
# The administrator of a secure cluster: the owner of a certificate, and the user with a password.
SUPER_USERS = "User:CN=admin;User:admin"


class Trouble(Exception):
    """What the caller has to know, in a sentence, with the exit status."""

    def __init__(self, text, status=1):
        super().__init__(text)
        self.status = status


def say(text):
    print(f"cluster: {text}", file=sys.stderr, flush=True)


def write_whole(path, text, mode=0o666):
    """A reader sees the old file or the new one."""
    temporary = path.with_name(path.name + ".new")
    temporary.touch(mode)
    temporary.write_text(text)
    temporary.replace(path)


@dataclass
class Node:
    role: str
    id: int
    host: str
    rpc_port: int | None
    admin_port: int
    kafka_port: int | None = None
    portal_port: int | None = None
    rack: str | None = None
    # Joined after the first start; its voter set comes from the others, not from its settings.
    is_added: bool = False

    @property
    def name(self):
        return f"{self.role} {self.id}"

    @property
    def rpc(self):
        return f"{self.host}:{self.rpc_port}"

    @property
    def sql_port(self) -> int | None:
        return self.portal_port and self.portal_port + SQL_PORT

    @property
    def kafka(self):
        return f"{self.host}:{self.kafka_port}"

    @property
    def registry_port(self):
        return None if self.kafka_port is None else self.kafka_port + REGISTRY_PORT


@dataclass
class Cluster:
    directory: Path
    cluster_id: str
    base_port: int
    settings: dict = field(default_factory=dict)
    racks: list = field(default_factory=list)
    # Each node in a network namespace of its own; the first two numbers of their addresses.
    has_namespaces: bool = False
    disk_size: str | None = None
    # TLS on every port, logins, and rules without which nobody but the administrator may do anything.
    is_secure: bool = False
    nodes: list = field(default_factory=list)

    # Files

    @staticmethod
    def file(directory):
        return directory / "cluster.json"

    @classmethod
    def load(cls, directory):
        try:
            content = json.loads(cls.file(directory).read_text())
        except FileNotFoundError:
            raise Trouble(f"there is no cluster in {directory}: 'cluster up --dir {directory}' makes one", 2) from None
        if content.pop("version") != VERSION:
            raise Trouble(f"{cls.file(directory)} was written by another version: remove {directory}", 2)
        nodes = [Node(**node) for node in content.pop("nodes")]
        return cls(directory=directory, nodes=nodes, **content)

    def save(self):
        content = {"version": VERSION, **asdict(self)}
        content.pop("directory")
        write_whole(self.file(self.directory), json.dumps(content, indent=2) + "\n")
        write_whole(self.directory / "bootstrap", self.bootstrap + "\n")
        write_whole(self.directory / "portal", self.portal + "\n" if self.portal else "")
        write_whole(self.directory / "registry", self.registry + "\n")

    def folder(self, node):
        return self.directory / f"{node.role}-{node.id}"

    def data(self, node):
        # On a file system of its own the data lies beside lost+found, not around it.
        return self.folder(node) / ("disk/data" if self.disk_size else "data")

    def log(self, node):
        return self.folder(node) / "log"

    def config(self, node):
        return self.folder(node) / "config.yaml"

    @property
    def certificates(self):
        return self.directory / "certs"

    def certificate(self, node):
        """Of a node of a secure cluster, with its key."""
        return self.certificates / f"{node.role}-{node.id}.pem"

    @property
    def tool_variables(self):
        """By which the myelin tool finds the cluster, and shows who it is."""
        variables = {"MYELIN_CLUSTER": ",".join(node.rpc for node in self.of("broker"))}
        if self.is_secure:
            variables |= {"MYELIN_CA": str(self.certificates / "ca.pem"),
                          "MYELIN_CERTIFICATE": str(self.certificates / "admin.pem")}
        return variables

    # Nodes

    @property
    def bootstrap(self):
        """Where Kafka clients begin."""
        return ",".join(node.kafka for node in self.of("broker"))

    @property
    def portal(self):
        """Where browsers and the API's users begin; empty where there is no portal."""
        return ",".join(self.portal_of(node) for node in self.of("portal"))

    @property
    def registry(self):
        """The schema registries of all brokers, as schema.registry.url takes them."""
        scheme = "https" if self.is_secure else "http"
        return ",".join(f"{scheme}://{node.host}:{node.registry_port}" for node in self.of("broker"))

    def portal_of(self, node):
        return f"{'https' if self.is_secure else 'http'}://{node.host}:{node.portal_port}"

    def of(self, role):
        return [node for node in self.nodes if node.role == role]

    def select(self, role, ids):
        """The nodes that `all`, a number or numbers between commas name."""
        nodes = self.of(role)
        if ids == "all":
            return nodes
        try:
            wanted = [int(part) for part in ids.split(",")]
        except ValueError:
            raise Trouble(f"{ids} names no {role}: write a number, numbers between commas, or all", 2) from None
        found = {node.id: node for node in nodes}
        for number in wanted:
            if number not in found:
                known = ", ".join(str(node.id) for node in nodes) or "none"
                raise Trouble(f"there is no {role} {number}; there are {known}", 2)
        return [found[number] for number in wanted]

    def add(self, role, rack=None, is_added=False):
        """A new node, not started; the next free number."""
        number = max((node.id for node in self.of(role)), default=0) + 1
        if number > COUNT_MAX[role]:
            raise Trouble(f"a local cluster has at most {COUNT_MAX[role]} {role}s", 2)

        def port(service):
            start = PORTS.get((role, service))
            return None if start is None else self.base_port + start + number - 1

        node = Node(
            role=role, id=number, host=self.host(role, number), rpc_port=port("rpc"), admin_port=port("admin"),
            kafka_port=port("kafka"), portal_port=port("portal"), is_added=is_added)
        if role == "broker":
            node.rack = rack or (self.racks[(number - 1) % len(self.racks)] if self.racks else None)
        self.nodes.append(node)
        return node

    def host(self, role, number):
        if not self.has_namespaces:
            return "127.0.0.1"
        return f"{self.subnet}.{HOSTS[role] + number}"

    @property
    def subnet(self):
        """The first three numbers of the addresses, from the base port, so that clusters differ."""
        return f"10.{64 + self.base_port // 256 % 64}.{self.base_port % 256}"

    # Settings

    def node_settings(self, node):
        if node.role in LIKE_PORTALS:
            return self.portal_settings(node)
        controllers = self.of("controller")
        settings = {
            "node.id": node.id,
            "log.dirs": self.data(node),
            "myelin.rpc.port": node.rpc_port,
            "myelin.rpc.advertised.host": node.host,
            "myelin.admin.port": node.admin_port,
            "controller.quorum.bootstrap.servers": ",".join(one.rpc for one in controllers),
        }
        if self.is_secure:
            settings |= self.tls_settings(node) | {
                "authorizer.class.name": "StandardAuthorizer",
                "super.users": SUPER_USERS,
            }
        elif self.of("portal"):
            # A portal needs ACLs. Clients without a login are on this machine, and may do everything.
            settings |= {"authorizer.class.name": "StandardAuthorizer", "super.users": "User:ANONYMOUS"}
        if node.role == "broker":
            settings["listeners"] = f"{'SASL_SSL' if self.is_secure else 'PLAINTEXT'}://{node.kafka}"
            if self.has_logins_beside:
                settings["listeners"] += f",SASL_PLAINTEXT://{node.host}:{node.kafka_port + LOGIN_PORT}"
            settings["myelin.registry.port"] = node.registry_port
            if node.rack:
                settings["broker.rack"] = node.rack
            return settings | self.chosen_settings(node)
        # A local cluster also runs the release before this one, whose built-in values are 1.
        replicas = min(3, len(self.of("broker")))
        settings |= {"default.replication.factor": replicas, "min.insync.replicas": max(1, replicas - 1)}
        if not node.is_added:
            first = [one for one in controllers if not one.is_added]
            settings["controller.quorum.voters"] = ",".join(f"{one.id}@{one.rpc}" for one in first)
        return settings | self.chosen_settings(node)

    @property
    def has_logins_beside(self):
        """Whether applications of a portal log in, while everybody else needs no login."""
        return bool(self.of("portal")) and not self.is_secure and not ACCESS_SETTINGS & self.settings.keys()

    def portal_settings(self, node):
        settings = {
            "node.id": node.id,
            "log.dirs": self.data(node),
            "myelin.rpc.advertised.host": node.host,
            "myelin.portal.cluster": ",".join(one.rpc for one in self.of("broker")),
            "myelin.portal.host": node.host,
            "myelin.admin.port": node.admin_port,
        }
        if node.portal_port:
            settings |= {"myelin.portal.port": node.portal_port, "myelin.portal.address": self.portal_of(node)}
        if node.host == "127.0.0.1":
            # Only this machine reaches the portal, so SQL may run on a kernel without Landlock.
            settings["myelin.sql.sandbox"] = "best-effort"
        if self.of("lake"):
            settings["myelin.lake.url"] = (self.directory / "lake").as_uri()
        if self.is_secure:
            settings |= self.tls_settings(node) | {"myelin.portal.ssl.keystore.location": self.certificate(node)}
        return settings | self.chosen_settings(node)

    def tls_settings(self, node):
        return {
            "myelin.rpc.tls": "required",
            "myelin.admin.tls": "true",
            "ssl.keystore.location": self.certificate(node),
            "ssl.truststore.location": self.certificates / "ca.pem",
            "myelin.ssl.crl.location": self.certificates / "ca.crl",
        }

    def node_variables(self, node: Node) -> dict[str, str]:
        """Settings that an older release must not find in its file: it refuses those, but only warns of a variable."""
        if node.sql_port and "myelin.portal.sql.port" not in self.settings:
            return {"MYELIN_PORTAL_SQL_PORT": str(node.sql_port)}
        if node.role != "broker" or "myelin.store.url" in self.settings:
            return {}
        variables = {"MYELIN_STORE_URL": (self.directory / "store").as_uri()}
        if "myelin.snapshot.key.file" not in self.settings:
            variables["MYELIN_SNAPSHOT_KEY_FILE"] = str(self.snapshot_key())
        return variables

    def snapshot_key(self) -> Path:
        """The file with the key of the snapshots in the cluster's own store. It is made on first use."""
        path = self.directory / "snapshot.key"
        if not path.exists():
            write_whole(path, secrets.token_hex(32) + "\n", 0o600)
        return path

    def chosen_settings(self, node):
        """Those of `--set`, in which {role}, {id} and {port}, the one for Kafka clients, stand for the node's own."""
        settings = {key: value for key, value in self.settings.items() if value or key != "myelin.store.url"}
        for name, own in (("role", node.role), ("id", node.id), ("port", node.kafka_port or 0)):
            settings = {key: value.replace(f"{{{name}}}", str(own)) for key, value in settings.items()}
        return settings

    def write_config(self, node):
        self.folder(node).mkdir(parents=True, exist_ok=True)
        # A JSON string is a YAML string, whatever is in it.
        lines = [f"{key}: {json.dumps(str(value))}\n" for key, value in self.node_settings(node).items()]
        write_whole(self.config(node), "".join(lines))


def new_cluster_id():
    """22 characters, as Kafka makes them: 16 random bytes, none of which makes a leading dash."""
    while True:
        text = base64.urlsafe_b64encode(secrets.token_bytes(16)).decode().rstrip("=")
        if not text.startswith("-"):
            return text


class Lock:
    """One command at a time changes a cluster; a second one waits for the first."""

    def __init__(self, directory):
        directory.mkdir(parents=True, exist_ok=True)
        self.path = directory / "lock"

    def __enter__(self):
        self.file = open(self.path, "w")
        try:
            fcntl.flock(self.file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            say(f"another command works on {self.path.parent}: waiting")
            fcntl.flock(self.file, fcntl.LOCK_EX)
        return self

    def __exit__(self, *_):
        self.file.close()


def remove(directory):
    for child in sorted(directory.iterdir()):
        if child.is_dir() and not child.is_symlink():
            shutil.rmtree(child)
        else:
            os.unlink(child)
    directory.rmdir()
