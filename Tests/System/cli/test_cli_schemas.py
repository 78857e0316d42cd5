# SPDX-License-Identifier: Apache-2.0
"""Schemas through the tool: the life of a subject, records that Confluent's serializers write and read, and imports."""

import base64
import json
import subprocess
import threading
from contextlib import closing, contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest
import requests
from confluent_kafka import Consumer, TopicPartition
from confluent_kafka.schema_registry import SchemaRegistryClient, header_schema_id_serializer
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory

from harness.marks import long
from harness.node import BINARIES, Node, clean_environment
from harness.producer import Producer
from harness.records import create
from harness.waiting import PATIENCE

pytestmark = pytest.mark.without_portal

ID = {"name": "id", "type": "long"}
NOTE = {"name": "note", "type": ["null", "string"], "default": None}


def record(*fields, name="Order"):
    return json.dumps({"type": "record", "name": name, "fields": fields})


def schema(node, *arguments, input=None):
    return json.loads(node.myelin("schema", *arguments, "-o", "json", input=input).stdout)


def register(node, subject, text, *arguments):
    return schema(node, "register", subject, "-", *arguments, input=text)


def without_cluster(*arguments, **environment):
    return subprocess.run(
        [BINARIES / "myelin", *arguments], capture_output=True, text=True, timeout=PATIENCE, env=clean_environment(environment))


def test_a_subject_from_its_first_version_to_its_deletion(node, topic):
    assert register(node, topic, record(ID), "--dry-run")["registered"] is False
    first = register(node, topic, record(ID))
    assert (first["version"], first["registered"]) == (1, True)
    assert register(node, topic, record(ID)) == first | {"isNew": False, "registered": False}
    assert register(node, topic, record(ID, NOTE))["version"] == 2
    assert '+      "name": "note",' in node.myelin("schema", "diff", topic).stdout
    assert json.loads(node.myelin("schema", "get", f"{topic}:1").stdout) == json.loads(record(ID))
    assert json.loads(schema(node, "get", "--id", str(first["id"]))["schema"]) == json.loads(record(ID))
    assert f"Did you mean '{topic}'?" in node.myelin("schema", "get", f"{topic}x", check=False).stderr

    assert node.myelin("schema", "delete", f"{topic}:1", check=False).returncode == 2
    assert schema(node, "delete", f"{topic}:1", "--yes")["versions"] == [1]
    listed = schema(node, "list", topic, "--versions", "--deleted")["schemas"]
    assert [(one["version"], one["isDeleted"]) for one in listed] == [(1, True), (2, False)]
    assert schema(node, "delete", topic, "--permanent", "--yes")["versions"] == [1, 2]
    assert schema(node, "list", topic, "--deleted")["schemas"] == []


@pytest.mark.long
def test_check_and_register_agree_and_follow_the_level_and_the_mode(node, topic):
    register(node, topic, record(ID))
    breaking = record(ID, {"name": "price", "type": "int"})
    checked = node.myelin("schema", "check", topic, "-", "-o", "json", input=breaking, check=False)
    assert checked.returncode == 1
    assert [(one["path"], one["writer"]) for one in json.loads(checked.stdout)["reasons"]] == [("/fields/1", f"{topic}:1")]
    for options in ([], ["--dry-run"]):
        refused = node.myelin("schema", "register", topic, "-", *options, input=breaking, check=False)
        assert refused.returncode == 1 and "/fields/1" in refused.stderr
    assert schema(node, "check", topic, "-", "--level", "forward", input=breaking)["isCompatible"]

    assert schema(node, "config", topic, "--level", "forward", "--dry-run")["level"] == "BACKWARD"
    assert schema(node, "config", topic, "--level", "forward")["level"] == "FORWARD"
    assert schema(node, "check", topic, "-", input=breaking)["isCompatible"]
    assert schema(node, "mode", topic, "--set", "readonly")["mode"] == "READONLY"
    assert "read-only" in node.myelin("schema", "register", topic, "-", input=breaking, check=False).stderr
    assert schema(node, "mode", topic, "--reset")["isInherited"]
    assert register(node, topic, breaking)["version"] == 2
    assert schema(node, "config", topic, "--reset")["level"] == "BACKWARD"


def test_references_metadata_and_rules_are_registered(node, topic, tmp_path):
    part, whole = f":.{topic}:money", f":.{topic}:a b/c"
    register(node, part, record(ID, name="Money"))
    text = record({"name": "price", "type": "Money"})
    assert "--reference Money=" in node.myelin("schema", "register", whole, "-", input=text, check=False).stderr
    metadata, rules = tmp_path / "metadata.json", tmp_path / "rules.yaml"
    metadata.write_text('{"owner": "ann"}')
    options = ["--reference", "Money=money", "--metadata", str(metadata), "--rules", str(rules)]
    assert "'owner' is none of" in node.myelin("schema", "register", whole, "-", *options, input=text, check=False).stderr
    metadata.write_text('{"properties": {"owner": "ann"}}', encoding="utf-8-sig")
    rules.write_text("domainRules:\n- {name: positive, kind: CONDITION, mode: WRITE, type: CEL, expr: message.price.id > 0}")
    register(node, whole, text, *options)

    found = schema(node, "get", whole)
    assert found["references"] == [{"name": "Money", "subject": "money", "version": 1}]
    assert found["metadata"] == {"properties": {"owner": "ann"}}
    assert found["ruleSet"]["domainRules"][0]["expr"] == "message.price.id > 0"
    assert "refers to it" in node.myelin("schema", "delete", part, "--dry-run", check=False).stderr
    assert {"name": f".{topic}", "subjectCount": 2, "level": "BACKWARD", "mode": "READWRITE"} in schema(
        node, "contexts")["contexts"]
    typed = ["myelin", "--cluster", node.cluster, "schema", "get", ""]
    assert whole in without_cluster("---completion", "schema", "get", "--", "positional@0", "5", "0", *typed).stdout


def line_class():
    """A message inside the second one of its file, so that its indexes are not the shortest form."""
    file = descriptor_pb2.FileDescriptorProto(name="shop.proto", package="shop", syntax="proto3")
    file.message_type.add(name="First")
    line = file.message_type.add(name="Order").nested_type.add(name="Line")
    line.field.add(name="count", number=1, type="TYPE_INT32", label="LABEL_OPTIONAL")
    pool = descriptor_pool.DescriptorPool()
    pool.AddSerializedFile(file.SerializeToString())
    return message_factory.GetMessageClass(pool.FindMessageTypeByName("shop.Order.Line"))


def serde(form, registry, conf):
    """Serializer, deserializer, a value, and the JSON that the tool shows for it."""
    if form == "avro":
        return (AvroSerializer(registry, record(ID, NOTE), conf=conf), AvroDeserializer(registry),
                {"id": 5, "note": "é\n"}, {"id": 5, "note": {"string": "é\n"}})
    if form == "bytes":
        return AvroSerializer(registry, '"bytes"', conf=conf), AvroDeserializer(registry), b"\xff\0", "\xff\0"
    if form == "json":
        text = '{"title": "Order", "type": "object", "required": ["id"]}'
        return JSONSerializer(text, registry, conf=conf), JSONDeserializer(None, None, registry), {"id": 5}, {"id": 5}
    line = line_class()
    return ProtobufSerializer(line, registry, conf), ProtobufDeserializer(line), line(count=10), {"count": 10}


def send(node, topic, *records):
    producer = Producer({"bootstrap.servers": node.bootstrap})
    for one in records:
        producer.produce(topic, **one)
    assert producer.flush(PATIENCE) == 0


def receive(node, topic):
    with closing(Consumer({"bootstrap.servers": node.bootstrap, "group.id": topic})) as consumer:
        consumer.assign([TopicPartition(topic, 0, 0)])
        return consumer.poll(PATIENCE)


@pytest.mark.parametrize("in_header", [False, *long(True)])
@pytest.mark.parametrize("form", ["avro", *long("bytes", "json", "protobuf")])
def test_records_of_serializers_are_shown_as_json_and_written_back(node, topic, form, in_header):
    copy = f"{topic}-copy"
    create(node, topic)
    create(node, copy)
    conf = {"schema.id.serializer": header_schema_id_serializer} if in_header else {}
    serialize, deserialize, value, shown = serde(form, SchemaRegistryClient({"url": node.registry}), conf)
    headers: list = []
    stored = {part: serialize(value, SerializationContext(topic, part, headers)) for part in ("key", "value")}
    send(node, topic, stored | {"headers": headers})

    lines = node.myelin("topic", "consume", topic, "--format", "%k\\t%v\\n").stdout
    assert [json.loads(part) for part in lines.split("\t")] == [shown, shown]
    found = json.loads(node.myelin("topic", "consume", topic, "-o", "json", "--registry", node.registry).stdout)
    assert found["keyDecoded"] == found["valueDecoded"] == shown
    assert (base64.b64decode if found["valueEncoding"] == "base64" else str.encode)(found["value"]) == stored["value"]

    messages = ["--message", "Line", "--key-message", "shop.Order.Line"] if form == "protobuf" else []
    node.myelin(
        "topic", "produce", copy, "--key-separator", "\\t", "--schema", f"{topic}-value", "--key-schema", f"{topic}-key:1",
        *messages, input=lines)
    message = receive(node, copy)
    assert deserialize(message.key(), SerializationContext(topic, MessageField.KEY)) == value
    assert deserialize(message.value(), SerializationContext(topic, MessageField.VALUE)) == value
    if not in_header and form != "json":
        assert message.value() == stored["value"]


def test_other_records_stay_bytes_and_a_raw_copy_is_exact(node, topic):
    create(node, topic)
    create(node, f"{topic}-copy")
    tag = b"\0" + register(node, f":.{topic}:x", record(ID))["id"].to_bytes(4, "big")
    values = ["plain", "\0\0\x7f\0\0unknown", tag.decode() + "\x02too long", tag.decode() + "\x02"]
    send(node, topic, *({"value": value} for value in values))
    shown = node.myelin("topic", "consume", topic, "--schema-context", topic)
    assert shown.stdout.split("\n") == [*values[:3], '{"id":1}', ""]
    assert "the value at 0/2 does not fit" in shown.stderr
    assert "2 records were not decoded. For example, the value at 0/1 seems to name a schema" in shown.stderr
    raw = node.myelin("topic", "consume", topic, "--schema-context", topic, "--raw").stdout
    node.myelin("topic", "produce", f"{topic}-copy", "--raw", input=raw)
    assert node.myelin("topic", "consume", f"{topic}-copy", "--raw").stdout == "\n".join(values) + "\n"


@pytest.mark.parametrize("line, reason", [
    ('{"id": "x"}', 'line 3 does not fit {}:1: /id: "x" is not a value'), ("{id: 2}", "line 3 is not valid JSON: column 2")])
def test_a_bad_line_is_named_and_those_before_it_are_stored(node, topic, line, reason):
    create(node, topic)
    register(node, topic, record(ID))
    told = node.myelin("topic", "produce", topic, "--schema", topic, input=f'{{"id": 1}}\n\n{line}\n{{"id": 4}}\n', check=False)
    assert told.returncode == 1 and reason.format(topic) in told.stderr
    assert node.myelin("topic", "consume", topic).stdout == '{"id":1}\n'


@pytest.mark.parametrize("options", [[], ["--expect-end", "0"]])
def test_lines_that_the_broker_finds_invalid_are_named_with_its_reason(node, topic, options):
    create(node, topic, **{"cleanup.policy": "compact"})
    told = node.myelin(
        "topic", "produce", topic, "--key-separator", ":", "-o", "json", *options, input="a:1\n\nno key\n", check=False)
    invalid = json.loads(told.stdout)["invalidLines"]
    assert [one["line"] for one in invalid] == [3]
    assert f"line 3: {invalid[0]['reason']}" in told.stderr and "key" in invalid[0]["reason"]


@pytest.fixture(scope="module")
def source():
    """A registry with a reference, gaps in ids and versions, soft deletes, a context, configs and modes."""
    with closing(Node().start()) as node:
        register(node, "gone", record(ID, name="Gone"))
        register(node, "money", record(ID, name="Money"))
        register(node, "bills", record({"name": "price", "type": "Money"}), "--reference", "Money=money:1")
        register(node, "orders", record(ID))
        register(node, "orders", record(ID, NOTE))
        register(node, "orders", record(NOTE))
        register(node, ":.staging:orders", 'syntax = "proto3"; message Order { int64 id = 1; }')
        for deleted in (["gone", "--permanent"], ["orders:1", "--permanent"], ["orders:2"], ["bills"]):
            schema(node, "delete", *deleted, "--yes")
        for scope, level in (("orders", "full"), ("", "forward"), (":.staging:", "none")):
            schema(node, "config", scope, "--level", level)
        schema(node, "mode", "money", "--set", "readonly")
        yield node


@pytest.mark.parametrize("form", ["url", *long("json", "yaml", "console", "records", "list")])
def test_an_import_keeps_all_that_its_source_has(source, node_without_schemas, tmp_path, form):
    target, expected, path = node_without_schemas, schema(source, "export"), tmp_path / "dump"
    texts = {
        "json": lambda: json.dumps(expected, indent=2),
        "yaml": lambda: source.myelin("schema", "export", "-o", "yaml").stdout,
        "console": lambda: source.myelin("topic", "consume", "_schemas", "--format", "%k\\t%v\\r\\n").stdout,
        "records": lambda: source.myelin("topic", "consume", "_schemas", "-o", "json").stdout,
        "list": lambda: requests.get(f"{source.registry}/schemas?deleted=true&subjectPrefix=:*:", timeout=PATIENCE).text,
    }
    if form != "url":
        path.write_text(texts[form](), encoding="utf-16" if form == "console" else "utf-8")
    origin = source.registry if form == "url" else str(path)
    assert schema(target, "import", origin)["addedVersionCount"] == len(expected["schemas"]) == 5
    assert schema(target, "export") == expected | ({"configs": [], "modes": []} if form == "list" else {})
    again = schema(target, "import", origin)
    assert {name for name, count in again.items() if count} == {"presentVersionCount", "imported"}


def test_conflicts_are_named_before_anything_changes(source, node_without_schemas):
    target = node_without_schemas
    register(target, "orders", record(ID, name="Other"))
    register(target, "mine", record(ID, name="Mine"))
    before = schema(target, "export")
    told = target.myelin("schema", "import", source.registry, check=False)
    assert told.returncode == 1 and "money:1: its id 2 belongs to another schema, mine:1" in told.stdout
    assert schema(target, "export") == before


def test_a_mirrored_topic_brings_the_registry_along(source, node_without_schemas):
    target = node_without_schemas
    target.myelin("topic", "create", "_schemas", "--partitions", "1", "--set", "cleanup.policy=compact")
    lines = source.myelin("topic", "consume", "_schemas", "--format", "%k\\t%v\\n").stdout
    target.myelin("topic", "produce", "_schemas", "--key-separator", "\\t", "--empty-as-null", input=lines)
    assert schema(target, "export") == schema(source, "export")


def test_subjects_are_read_in_pages(node_without_schemas):
    node, names = node_without_schemas, [f"s{number:04}" for number in range(1, 1002)]
    create(node, "_schemas")
    keys = [{"keytype": "SCHEMA", "subject": name, "version": 1} for name in names]
    lines = [json.dumps(key) + "\t" + json.dumps(key | {"id": 1, "schema": '"int"'}) for key in keys]
    node.myelin("topic", "produce", "_schemas", "--key-separator", "\\t", input="\n".join(lines))
    assert [one["subject"] for one in schema(node, "list", "s100?")["schemas"]] == names[-2:]
    node.myelin("schema", "delete", names[0], "--yes")
    assert [one["subject"] for one in schema(node, "list")["schemas"]] == names[1:]
    listed = schema(node, "list", "--versions", "--deleted")["schemas"]
    assert [(one["subject"], one["isDeleted"]) for one in listed] == [(name, name == names[0]) for name in names]


@contextmanager
def in_front_of(node, interfere):
    """A server that passes requests on to a registry, unless `interfere` has a status and a body for them."""
    class Handler(BaseHTTPRequestHandler):
        def answer(self):
            body = self.rfile.read(int(self.headers.get("content-length", 0)))
            own = interfere(self)
            if own is None:
                passed = requests.request(
                    self.command, node.registry + self.path, data=body, headers={"content-type": "application/json"},
                    timeout=PATIENCE)
                own = passed.status_code, passed.json()
            content = json.dumps(own[1]).encode()
            self.send_response(own[0])
            self.send_header("content-length", str(len(content)))
            self.end_headers()
            self.wfile.write(content)

        do_GET = do_PUT = do_POST = do_DELETE = answer

        def log_message(self, *_):
            pass

    class Server(ThreadingHTTPServer):
        request_queue_size = 32

    with Server(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}"
        server.shutdown()


@pytest.mark.parametrize("stays_away", [False, True])
@pytest.mark.long
def test_an_import_that_fails_is_finished_by_the_same_command(source, node_without_schemas, stays_away):
    target, posts = node_without_schemas, []

    def interfere(request):
        if request.command == "POST":
            posts.append(request.path)
        if len(posts) > 2 and (stays_away or request.command == "POST"):
            return 500, {"error_code": 50001, "message": "The store is away"}

    with in_front_of(target, interfere) as url:
        told = without_cluster("schema", "import", source.registry, MYELIN_REGISTRY=url)
    assert told.returncode == 1 and "stopped after 2 of" in told.stderr and "The store is away" in told.stderr
    assert {one["mode"] for one in schema(target, "export")["modes"]} == ({"IMPORT"} if stays_away else set())
    assert schema(target, "import", source.registry)["presentVersionCount"] == 2
    assert schema(target, "export") == schema(source, "export")


@pytest.mark.long
def test_a_registry_with_a_login_and_without_contexts_and_modes_can_be_read(source):
    def interfere(request):
        if request.headers["authorization"] not in ("Basic " + base64.b64encode(b"ann:se:cret").decode(), "Bearer t"):
            return 401, {"error_code": 401, "message": "Unauthorized"}
        if request.path.startswith(("/contexts", "/mode")):
            return 404, {"detail": "Not Found"}

    with in_front_of(source, interfere) as url:
        refused = without_cluster("schema", "export", "--registry", url)
        assert refused.returncode == 1 and "--registry-user" in refused.stderr
        told = without_cluster(
            "schema", "export", "--registry", url, "--registry-user", "ann", MYELIN_REGISTRY_PASSWORD="se:cret")
        assert json.loads(told.stdout)["schemas"] == schema(source, "export")["schemas"]
        arguments = ["schema", "import", url, "--registry", source.registry, "--dry-run"]
        assert "MYELIN_SOURCE_TOKEN" in without_cluster(*arguments, MYELIN_REGISTRY_TOKEN="t").stderr
        assert without_cluster(*arguments, MYELIN_SOURCE_TOKEN="t").returncode == 0
