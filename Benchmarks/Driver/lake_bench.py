# SPDX-License-Identifier: Apache-2.0
"""What the benchmarks of tables and of derived topics share."""

import io
import json
import os
import struct
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from typing import Any

import fastavro
from confluent_kafka import Producer
from harness.lake.workers import Table, Worker
from harness.portal.api import Portal
from harness.registry import Registry
from harness.portal.tenant_clients import Team, answered

HOUR = 3_600
# The published figures and the targets of `lake backfill` and `derived rate` are for this flat record of 1 KiB.
SALE = [*({"name": f"amount_{index}", "type": "long"} for index in range(8)),
        *({"name": f"text_{index}", "type": "string"} for index in range(12))]


def derive(team: Team, name: str, query: str) -> str:
    return answered(team.account.post(f"tenants/{team.name}/derived-topics", {"name": name, "query": query}), 201)["topic"]


def parquet(table: Table) -> str:
    """How DuckDB alone reads the files that have the table's rows now."""
    return f"read_parquet({[task.file.file_path.removeprefix('file://') for task in table.load().scan().plan_files()]})"


class Bench:
    """A node that leaves its tables to one worker, so that the worker can be measured alone."""

    def __init__(self, portal: Portal, worker: Worker) -> None:
        self.portal = portal
        self.node, self.worker, self.team = portal.node, worker, Team(portal, "shop")
        self.producer = Producer({"bootstrap.servers": self.node.bootstrap, "batch.num.messages": 500})

    def topic(self, name: str, fields: list[dict[str, str]], partitions: int = 4) -> tuple[str, Any]:
        """Returns the topic, and a function that encodes its records."""
        topic = self.team.topic(name, partitions=partitions)
        schema = {"type": "record", "name": "Sale", "fields": fields}
        prefix = b"\0" + struct.pack(">i", Registry(self.node.registry).register(f"{topic}-value", json.dumps(schema)))
        parsed = fastavro.parse_schema(schema)

        def encode(record: dict[str, Any]) -> bytes:
            fastavro.schemaless_writer(content := io.BytesIO(), parsed, record)
            return prefix + content.getvalue()
        return topic, encode

    def fill(self, topic: str, values: Iterator[bytes]) -> int:
        """Returns the bytes of the values."""
        byte_count = 0
        for number, value in enumerate(values):
            self.producer.produce(topic, value, partition=number // 500 % 4)
            byte_count += len(value)
            if number % 50_000 == 49_999:
                self.producer.flush(HOUR)
        assert self.producer.flush(HOUR) == 0
        return byte_count

    def pin_worker(self) -> None:
        """Confines the worker to one core. Later threads, and DuckDB, inherit it."""
        for task in Path(f"/proc/{self.worker.process.pid}/task").iterdir():
            with suppress(ProcessLookupError):
                os.sched_setaffinity(int(task.name), {max(os.sched_getaffinity(0))})
