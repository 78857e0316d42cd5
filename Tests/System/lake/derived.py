# SPDX-License-Identifier: Apache-2.0
"""Avro topics, and the derived topics that read them."""

import io
import json
import struct
import subprocess
import tempfile
from collections.abc import Iterable
from contextlib import closing
from functools import cached_property
from pathlib import Path
from typing import Any

import fastavro
from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaError, Message, TopicPartition
from confluent_kafka.schema_registry.confluent import meta_pb2
from confluent_kafka.schema_registry.confluent.type import decimal_pb2
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory, timestamp_pb2
from google.type import date_pb2, timeofday_pb2
from grpc_tools import protoc

from harness.node import DUCKDB
from harness.portal.tenant_clients import Application, Team, answered, numbers
from harness.waiting import PATIENCE, briefly, turns_until, until

Row = dict[str, Any]


def committed(application: Application, topic: str) -> list[Message]:
    return read_all(application, topic, "read_committed")


def read_all(application: Application, topic: str, isolation: str) -> list[Message]:
    """The records of a topic, sorted by partition and offset."""
    settings = {"group.id": f"{application.name}.all", "enable.partition.eof": True, "enable.auto.commit": False, "fetch.wait.max.ms": 10}
    records = []
    with closing(Consumer(application.config | settings | {"isolation.level": isolation})) as consumer:
        unfinished = set(consumer.list_topics(topic, timeout=PATIENCE).topics[topic].partitions)
        assert unfinished, f"{application.name} does not see {topic}"
        consumer.assign([TopicPartition(topic, index, OFFSET_BEGINNING) for index in unfinished])
        for _ in turns_until(lambda: not unfinished):
            if (record := consumer.poll(briefly(0.05))) is None:
                continue
            if record.error():
                assert record.error().code() == KafkaError._PARTITION_EOF, record.error()
                unfinished.discard(record.partition())
            else:
                records.append(record)
    return sorted(records, key=lambda record: (record.partition(), record.offset()))


def run_once(query: str, folder: Path, **tables: list[Row]) -> list[Row]:
    """DuckDB's answer. The query names each table in braces."""
    for name, rows in tables.items():
        (folder / f"{name}.json").write_text(json.dumps(rows))
    text = query.format(**{name: f"'{name}.json'" for name in tables})
    return json.loads(subprocess.run([DUCKDB, "-json", "-c", text], cwd=folder, check=True, capture_output=True).stdout or "[]")


def message_class(schema: str) -> Any:
    """What protoc makes of the first message of a schema, whose imports are those of Google's and Confluent's libraries."""
    libraries = (descriptor_pb2, timestamp_pb2, date_pb2, timeofday_pb2, meta_pb2, decimal_pb2)
    known = [descriptor_pb2.FileDescriptorProto.FromString(library.DESCRIPTOR.serialized_pb) for library in libraries]
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "known").write_bytes(descriptor_pb2.FileDescriptorSet(file=known).SerializeToString())
        Path(folder, "value.proto").write_text(schema)
        options = [f"-I{folder}", f"--descriptor_set_in={folder}/known", f"--descriptor_set_out={folder}/out"]
        assert protoc.main(["protoc", *options, "value.proto"]) == 0, schema
        [own] = descriptor_pb2.FileDescriptorSet.FromString(Path(folder, "out").read_bytes()).file
    pool = descriptor_pool.DescriptorPool()
    for file in [*known, own]:
        pool.Add(file)
    return message_factory.GetMessageClass(pool.FindFileByName(own.name).message_types_by_name[own.message_type[0].name])


class Source:
    """A new topic whose values have these Avro fields. The first field is also the key."""

    def __init__(self, team: Team, name: str, fields: Row, **topic: object) -> None:
        self.team = team
        self.topic = team.topic(name, **topic)
        self.writer = team.application(f"writer{next(numbers)}")
        self.evolve(fields)

    def evolve(self, fields: Row) -> None:
        """Registers the schema of the following records."""
        schema = {"type": "record", "name": "Row", "fields": [{"name": field, "type": kind} for field, kind in fields.items()]}
        version = answered(self.team.account.post(f"topics/{self.topic}/schemas/value/versions", {"schema": json.dumps(schema)}), 201)
        self._header = struct.pack(">bi", 0, version["id"])
        self._schema = fastavro.parse_schema(schema)
        self._key = next(iter(fields))

    def write(self, rows: Iterable[Row], **options: object) -> None:
        assert not self.writer.write(self.topic, [{"key": str(row[self._key]), "value": self._encode(row)} | options for row in rows])

    def lookup(self, count: int, lag_seconds: int = 1) -> str:
        """Switches the current state on, waits until the worker has committed this many rows, and returns its name."""
        account, table = self.team.account, f"{self.topic}_current"
        answered(account.call("PUT", f"topics/{self.topic}/table", {"lagSeconds": lag_seconds, "current": True}))
        until(lambda: (state := self.team.get(f"topics/{self.topic}/table")["currentTable"]).get("completeUntil") and state["records"] == count)
        return table

    def _encode(self, row: Row) -> bytes:
        value = io.BytesIO()
        fastavro.schemaless_writer(value, self._schema, row)
        return self._header + value.getvalue()


class Derived:
    """A new derived topic."""

    def __init__(self, team: Team, name: str, query: str, **more: object) -> None:
        self.team = team
        self.path = f"tenants/{team.name}/derived-topics/{name}"
        made = answered(team.account.post(f"tenants/{team.name}/derived-topics", {"name": name, "query": query} | more), 201)
        self.topic, self.dead_letter_topic = made["topic"], made["deadLetterTopic"]
        self._schemas: dict[int, Any] = {}

    @cached_property
    def reader(self) -> Application:
        return self.team.application(f"reader{next(numbers)}")

    def show(self) -> Row:
        return self.team.get(self.path)

    def post(self, step: str, body: Row | None = None, status: int = 200) -> Row:
        return answered(self.team.account.post(f"{self.path}/{step}", body), status)

    def edit(self, query: str, status: int = 200, **more: object) -> Row:
        return answered(self.team.account.call("PUT", self.path, {"query": query} | more), status)

    def reaches(self, state: str) -> Row:
        return until(lambda: (view := self.show())["state"] == state and view, facts=self.show)

    def records(self, count: int, topic: str | None = None) -> list[Message]:
        """All records of the output, once it has at least `count`."""
        return until(lambda: len(found := committed(self.reader, topic or self.topic)) >= count and found, facts=self.show)

    def rows(self, count: int) -> list[Row]:
        return [self.decode(record) for record in self.records(count)]

    def latest(self) -> dict[str, Row]:
        """The row of each key that is not deleted."""
        last = {record.key().decode(): record for record in committed(self.reader, self.topic)}
        return {key: self.decode(record) for key, record in last.items() if record.value() is not None}

    def has(self, rows: dict[str, Row]) -> None:
        until(lambda: self.latest() == rows, str(rows), lambda: (self.latest(), self.show()))

    def letters(self, count: int) -> list[Message]:
        return self.records(count, self.dead_letter_topic)

    def decode(self, record: Message) -> Row:
        if record.value().startswith(b"{"):
            return json.loads(record.value())
        if record.value()[5:].startswith(b'{"'):
            return json.loads(record.value()[5:])
        _, schema_id = struct.unpack_from(">bi", record.value())
        while schema_id not in self._schemas:
            version = self.team.get(f"topics/{self.topic}/schemas/value/versions/{len(self._schemas) + 1}")
            is_protobuf = version["format"] == "PROTOBUF"
            self._schemas[version["id"]] = (message_class(version["schema"]) if is_protobuf
                                            else fastavro.parse_schema(json.loads(version["schema"])))
        if isinstance(kind := self._schemas[schema_id], type):
            message = kind.FromString(record.value()[6:])
            return dict.fromkeys(kind.DESCRIPTOR.fields_by_name) | {field.name: value for field, value in message.ListFields()}
        return fastavro.schemaless_reader(io.BytesIO(record.value()[5:]), self._schemas[schema_id])
