# SPDX-License-Identifier: Apache-2.0
"""No value in an admin request, and no value of a setting, ends or stalls a node.

Every request starts out valid and names things that exist, so that it gets past the first checks. Each field then takes
each of its extremes, alone and in seeded combinations. EXTREME_SEED and EXTREME_MIXES choose other and more of those.
"""

import base64
import contextlib
import json
import math
import os
import random
import re
from collections.abc import Iterator
from typing import Any

import pytest
import requests

from harness.node import Node
from harness.producer import Producer
from harness.protocol import wire
from harness.protocol.admin_wire import ROOT, Field, Operation, RPCConnection, kafka_admin_apis, kafka_bytes
from harness.waiting import PATIENCE, until

SEED, MIX_COUNT = int(os.environ.get("EXTREME_SEED", "1")), int(os.environ.get("EXTREME_MIXES", "6"))
FLOATS = [0.0, -1.0, 5e-324, 2.0**63, 1.7e308, math.inf, math.nan]
ODD_TEXT = "\0*\u0301é/.."
# An address or a file stays as it is, so that the node calls nobody but itself.
FIXED = r"(Link|Voter).*\.(source|addresses|host|propertiesPath|config)$"
# These contradict their neighbours, so a request has them only while they are the subject.
RARE = r"\.(assignments|cursor|deletions|removed(Topics|Exclusions|Parts)|addedExclusions)$|^PolicyAlter\.removed$"


def known_values(node: Node, ids: dict[str, bytes]) -> list[tuple[str, Any]]:
    """The valid value of a field, by the first pattern that its path matches. Other fields are 0, false or "orders"."""
    order = {
        "version": 1, "id": "old", "subjectField": "key", "key": "0" * 32, "hashes": ["f" * 32], "reference": "",
        "orderedBy": "", "orderedAt": -2**63,
        "topics": [{"name": "orders", "id": "A" * 22, "ends": [2**63 - 1], "lettersOf": []}]}
    return [
        (r"^Link.*\.(source|addresses)$", node.bootstrap), (FIXED, ""), (r"\.order$", json.dumps(order)),
        (r"^BrokerStop\.brokerID", 2), (r"(broker|node)Ids?$|\.replicas$", 1), (r"^(Add|Remove).*\.clusterId", None),
        (r"Create.*\.validateOnly", True), (r"(TopicCreate|CreateTopics)\.topics\.name", "fresh"), (r"\.newName", "fresh"),
        (r"^CreateTopics.*(numPartitions|replicationFactor)", -1), (r"^(TopicAlter.*partitionCount|.*\.count)$", 3),
        (r"^(TopicDelete|DeleteTopics|TopicRestore|Restorable|TierPurge)\w*\.(topics|topicNames|name|topics\.name)$", "doomed"),
        (r"^DeleteTopics.*topicId", ids["doomed"]), (r"folderID", None), (r"\.predecessor", ids["replaced"]),
        (r"(topicId|successors\.id)$", ids["orders"]), (r"successors\.generation", 1),
        (r"^AlterConfigs.*resourceName", "replaced"), (r"^(GroupDelete|DeleteGroups)\.", "doomed"), (r"ShareGroup.*groupIds?$", "workers"),
        (r"Acls\.(\w+\.)?(resourceType|operation)", 3), (r"(patternType|PatternType|permissionType)(Filter)?$", 3),
        (r"^Access.*\.resourceType", "topic"), (r"^Access.*\.operation", "read"), (r"\.permission$", "allow"),
        (r"patternType", "literal"), (r"principal", "User:ann"), (r"\.host", "*"), (r"\.resourceTypes?$", 2),
        (r"(configs|alterations)\.name|^Config\w+\.names?$|configurationKeys|removedConfigs", "segment.ms"),
        (r"(configs|alterations)\.value", "100000"), (r"\.subject$", "partitions"), (r"\.constraint", "1..100"),
        (r"entity\.type|entityType", "client-id"), (r"\.key$", "consumer_byte_rate"), (r"\.(limit|value|amount)$", 1e6),
        (r"^(User|Auth).*mechanism", "SCRAM-SHA-256"), (r"mechanism", 1), (r"iterations", 4096),
        (r"updates\.name|\.feature$", "transaction.version"), (r"level$", 2), (r"(upgrade|endpoint)Type", 1),
        (r"^Group.*states|statesFilter", "Empty"), (r"\.states|stateFilters", "Ongoing"), (r"\.types", "classic"),
        (r"\.groupType$", ""),
        (r"Parts$|\.parts", "groups"), (r"\.prefix", ""), (r"\.duties", "topics"), (r"\.checks", "disk-space"),
        (r"^Link(Create|Delete)\.name", "doomed"), (r"^Erasure\w+\.ids?$", "first"), (r"\.reference", "ticket"),
        (r"^DescribeQuorum.*topicName", "__cluster_metadata"), (r"\.method", "GET"), (r"^Registry\.path", "/subjects"),
        (r"\.safeguards$", "acls"), (r"\.serialNumber$", "0A1B"),
        (r"^ErasureStart\.(digest|lowercase)?hash", b""), (r"timeoutM", 1000), (r"endOffset|(before|\.)offset$", 1)]


def extremes(of: Field, longest: int) -> list[Any]:
    if bits := re.fullmatch(r"(u?)int(\d+)", of.kind):
        size = int(bits[2])
        return [0, 2**size - 1] if bits[1] else [-2**(size - 1), -1, 0, 2**(size - 1) - 1]
    return {
        "bool": [False, True], "enum": list(range(of.case_count + 1)), "double": FLOATS, "float64": FLOATS,
        "string": ["", ODD_TEXT, "x" * longest], "bytes": [b"", b"\xff" * longest], "struct": [],
    }.get(of.kind, [bytes(16), b"\xff" * 16])


class Requests:
    """The requests for one operation. A change is the path of a field, and a value or a number of copies."""

    def __init__(self, operation: Operation, known: list[tuple[str, Any]], longest: int) -> None:
        self.operation, self.known, self.longest = operation, known, longest

    def all_changes(self) -> list[dict[str, Any]]:
        single = list(self._changes(self.operation.fields, self.operation.name))
        chance = random.Random(f"{SEED} {self.operation.name}")
        mixed = [dict(chance.sample(single, 3)) for _ in range(MIX_COUNT if len(single) > 8 else 0)]
        return [{}, *({path: value} for path, value in single), *mixed]

    def _changes(self, fields: list[Field], above: str) -> Iterator[tuple[str, Any]]:
        for of in fields:
            path = f"{above}.{of.name}"
            if of.is_list:
                yield from ((f"{path}[]", count) for count in (0, 2, None)[:2 + of.is_optional])
            elif of.is_optional:
                yield path, None
            if not re.search(FIXED, path):
                yield from ((path, value) for value in extremes(of, self.longest) if value != self._valid(of, path))
            yield from self._changes(of.fields, path)

    def build(self, changes: dict[str, Any], fields: list[Field] | None = None, above: str = "") -> dict[str, Any]:
        values = {}
        for of in self.operation.fields if fields is None else fields:
            path = f"{above or self.operation.name}.{of.name}"
            value = changes[path] if path in changes else self._valid(of, path)
            if of.kind == "struct" and path not in changes:
                value = self.build(changes, of.fields, path)
            is_left_out = re.search(RARE, path) and not any(changed.startswith(path) for changed in changes)
            count = changes.get(f"{path}[]", 0 if is_left_out else 1)
            values[of.name] = (None if count is None else [value] * count) if of.is_list else value if count else None
        return values

    def _valid(self, of: Field, path: str) -> Any:
        usual = {"string": "orders", "bytes": b"k" * 32, "bool": False, "enum": 1, "double": 1.0, "float64": 1.0}.get(
            of.kind, 0 if "int" in of.kind else bytes(16))
        fitting = (
            value for pattern, value in self.known
            if (type(value) is type(usual) or value is None and of.is_optional) and re.search(pattern, path, re.IGNORECASE))
        return next(fitting, usual)


class Subject:
    """A node with one of each thing that admin requests are about."""

    def __init__(self) -> None:
        self.node = Node(settings={
            "offsets.topic.num.partitions": 1, "transaction.state.log.num.partitions": 1, "myelin.audit.enable": "true",
            "log.retention.check.interval.ms": 20, "log.cleaner.backoff.ms": 20, "remote.log.manager.task.interval.ms": 20})

    def prepare(self) -> None:
        self.rpc = RPCConnection(self.node.start().rpc_port)
        configs = [{"name": "remote.storage.enable", "value": "true"}, {"name": "myelin.erasure.subject", "value": "key"}]
        names = ["orders", "doomed", "replaced", "tuned"]
        topics = [{"name": name, "configs": [] if name == "replaced" else configs} for name in names]
        assert self.rpc.call("TopicCreate", {"topics": topics})[0]
        producer = Producer({"bootstrap.servers": self.node.bootstrap, "transactional.id": "orders", "log_level": 0})
        producer.init_transactions(PATIENCE)
        producer.begin_transaction()
        for name in names * 3:
            producer.produce(name, b"value", b"key")
        producer.commit_transaction(PATIENCE)
        listed = json.loads(self.node.myelin("topic", "list", "--output", "json").stdout)["topics"]
        self.known = known_values(self.node, {one["name"]: base64.urlsafe_b64decode(one["topicId"] + "==") for one in listed})
        for method in ("TierFlush", "GroupOffsetReset", "LinkSupersede", "CopyAnnounce", "ErasureStart"):
            request = Requests(self.rpc.methods[method], self.known, 0).build({})
            until(lambda method=method, request=request: self.rpc.call(method, request)[0], method)

    @contextlib.contextmanager
    def surviving(self, *what: object) -> Iterator[None]:
        try:
            yield
        except (OSError, AssertionError) as fault:
            pytest.fail(f"{fault!r} at {str(what)[:600]}:\n" + self.node.last_errors(), pytrace=False)

    def use(self, topic: str) -> None:
        """Writes to the topic and reads it. The settings decide whether that succeeds."""
        with wire.Connection(self.node.kafka_port) as connection:
            wire.produce(connection, topic, wire.batch([wire.record(b"value", b"key")]))
        self.rpc.call("OffsetLookup", {"lookups": [{"topic": topic, "timestamp": 0}]})


@pytest.fixture(scope="module")
def shared_subject() -> Iterator[Subject]:
    subject = Subject()
    with contextlib.closing(subject.node):
        subject.prepare()
        subject.rpc.close()
        yield subject
        assert requests.get(f"http://127.0.0.1:{subject.node.admin_port}/metrics", timeout=PATIENCE).ok
        # What the requests have stored is replayed.
        assert subject.node.stop() == 0, subject.node.last_errors()
        subject.node.start().myelin("topic", "list")


@pytest.fixture
def subject(shared_subject: Subject) -> Iterator[Subject]:
    """Each test has its own RPC connection, because nothing answers the node's pings between the tests."""
    shared_subject.rpc = RPCConnection(shared_subject.node.rpc_port)
    with contextlib.closing(shared_subject.rpc):
        yield shared_subject


@pytest.mark.long
def test_every_field_of_every_rpc_method(subject: Subject) -> None:
    for method in subject.rpc.methods.values():
        # Longer than Kafka's protocol can carry, should the node store it and list it there.
        generated = Requests(method, subject.known, 40_000)
        for changes in generated.all_changes():
            with subject.surviving(method.name, changes):
                _, answer = subject.rpc.call(method.name, generated.build(changes))
                assert b"does not decode" not in answer, answer


@pytest.mark.long
def test_every_field_of_every_admin_api_of_kafka(subject: Subject) -> None:
    for api in kafka_admin_apis():
        # The node closes an RPC connection that leaves its pings unanswered.
        subject.rpc.call("Health", {})
        generated = Requests(api, subject.known, 32_767)
        for changes in generated.all_changes():
            with subject.surviving(api.name, api.version, changes), wire.Connection(subject.node.kafka_port) as connection:
                body = kafka_bytes(api.fields, generated.build(changes), api.is_flexible)
                connection.send(connection.request(api.number, api.version, body, api.is_flexible))
                if connection.receive() is None:
                    assert None in changes.values(), "only a null can be malformed, in a version that allows none"
                    subject.rpc.call("Health", {})


def documented_settings(heading: str) -> Iterator[tuple[str, list[str], str]]:
    """The name, the bounds and the whole row of each setting in a section of the manual, which is generated."""
    section = (ROOT / "docs/reference/generated/settings.md").read_text().split(f"## {heading}")[1].split("\n## ")[0]
    for row, name, allowed in re.findall(r"^(\| `(\S+)` \|.*?\| (.*?) \|.*)", section, re.MULTILINE):
        yield name, re.findall(r"-?\d+", allowed) if re.match(r"-?\d", allowed) else [], row


@pytest.mark.long
def test_every_setting_that_a_request_can_change(subject: Subject) -> None:
    resources = {
        "Topic settings": (1, "tuned"), "Broker settings": (2, ""), "Settings of groups": (3, "orders"),
        "Settings of subscriptions": (4, "all")}
    for heading, (kind, resource) in resources.items():
        for name, bounds, row in documented_settings(heading):
            values = {*(bounds or ["0", ODD_TEXT, "a,a"]), "", "-1", str(-2**63), str(2**31 - 1), str(2**63 - 1)}
            for value in [] if "| read-only" in row else [*sorted(values), None]:
                change = {"name": name, "operation": 2 if value is None else 1, "value": value}
                request = {"resources": [{"resource": {"type": kind, "name": resource}, "alterations": [change]}]}
                with subject.surviving(name, value):
                    is_set = b"INVALID_CONFIG" not in subject.rpc.call("ConfigAlter", request)[1]
                    # A limit of no connections keeps this client out too.
                    if is_set and not (name.startswith("max.connections") and value == "0"):
                        subject.use("tuned")


def test_every_quota(subject: Subject) -> None:
    for entity, keys in [
        ({"type": "client-id", "name": "raw"}, ["producer_byte_rate", "request_percentage", "controller_mutation_rate"]),
        ({"type": "tenant", "name": "shop"}, ["producer_byte_rate", "storage_bytes", "partition_count"]),
    ]:
        for key in keys:
            for limit in [*FLOATS, 1.0, None]:
                with subject.surviving(entity, key, limit):
                    request = {"entity": [entity], "changes": [{"key": key, "limit": limit}]}
                    is_set, answer = subject.rpc.call("QuotaAlter", request)
                    assert is_set or limit not in (1.0, None), answer
                    subject.rpc.call("TopicCreate", {"topics": [{"name": "shop.orders"}]})
                    subject.use("shop.orders")


@pytest.mark.parametrize("end", [0, -1], ids=["lowest", "highest"])
@pytest.mark.long
def test_a_node_starts_and_stops_with_the_extremes_of_all_other_numbers(own_node: Any, end: int) -> None:
    sources = "".join(path.read_text() for path in (ROOT / "Modules/Node").glob("*Settings/*.swift"))
    settings = {}
    for name, bounds, row in documented_settings("Broker settings"):
        if bounds and "| read-only" in row and not re.search(r"\.port$|threads|node\.id", name):
            highest = bounds[1] if len(bounds) > 1 else 2**(63 if f'"{name}", .long' in sources else 31) - 1
            settings[name] = [bounds[0], highest][end]
    # A heartbeat must be shorter than its session.
    for kind in ("consumer", "share"):
        settings |= {f"group.{kind}.heartbeat.interval.ms": [1, 2**31 - 2][end], f"group.{kind}.session.timeout.ms": [2, 2**31 - 1][end]}
    node = own_node(settings=settings)
    node.myelin("topic", "create", "orders", check=False)
    node.myelin("topic", "produce", "orders", input="one", check=False)
    node.myelin("doctor", check=False)
    assert node.stop() == 0, node.last_errors()


def test_a_request_that_repeats_a_name_very_often_is_refused(subject: Subject) -> None:
    for method, request in {
        "TopicDescribe": {"topics": ["orders"] * 1000}, "GroupLag": {"groupIDs": ["orders"] * 1000},
        "LeaderElect": {"type": 1, "partitions": [{"topic": "orders"}] * 1000},
        "ConfigDescribe": {"resources": [{"type": 3, "name": str(number)} for number in range(20_001)]},
    }.items():
        is_done, answer = subject.rpc.call(method, request)
        assert not is_done and b"Send several requests" in answer, method


@pytest.mark.long
def test_only_unknown_topics_count_towards_the_limit_of_names(subject: Subject) -> None:
    unknown = [f"unknown-{number}" for number in range(20_000)]
    is_done, answer = subject.rpc.call("TopicDescribe", {"topics": ["orders", *unknown]})
    assert is_done, answer[:200]
    is_done, answer = subject.rpc.call("TopicDescribe", {"topics": ["unknown", *unknown]})
    assert not is_done and b"more than 20000 unknown topics" in answer
