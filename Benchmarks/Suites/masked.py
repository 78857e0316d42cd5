# SPDX-License-Identifier: Apache-2.0
"""The broker's processor time and peak memory for a reader with a masked grant, beside an ordinary reader's.

    Benchmarks/run masked [--node DIR] [--records N] [--codec NAME] [--keys] [--readers N] [--runs N]

Needs confluent-kafka and fastavro (.build/python has them). The records are Avro of 1 KiB with 20 fields, of which two are
masked, and come from the page cache. The last line compares a full reader of the masked topic, while a masked grant exists,
with a reader of a second node that has neither masks nor masked grants. The status is 1 if masked reads stay below
100 MiB/s for one core.
"""

import argparse
import io
import json
import random
import statistics
import struct
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path
from typing import Any

import fastavro
from confluent_kafka import Consumer, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic

from harness import node as nodes
from harness.logins import librdkafka_settings
from harness.ports import free_ports
from harness.registry import Registry

TOPIC, PARTITION_COUNT, PASSWORD, SECONDS = "sales", 4, "a made-up password", 60
CARD = "9276-4711-0815-4242"
TRACE = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01"
MIB = 1 << 20
RATE_MIN = 100
SCHEMA = {"type": "record", "name": "Sale", "fields": [
    {"name": "card", "type": ["null", "string"], "default": None}, {"name": "email", "type": "string"},
    *({"name": f"amount_{index}", "type": "long"} for index in range(8)),
    *({"name": f"text_{index}", "type": "string"} for index in range(10))]}


def processor_nanoseconds(pid: int) -> int:
    """Of all threads, also those that have ended. The clock's id is the one that Linux's clock_getcpuclockid gives."""
    return time.clock_gettime_ns(~pid << 3 | 2)


def sale(schema_id: int) -> bytes:
    fields: dict[str, Any] = {"card": CARD, "email": "somebody@example.org"}
    fields |= {f"amount_{index}": random.randrange(1 << 14, 1 << 20) for index in range(8)}
    fields |= {f"text_{index}": random.randbytes(47).hex()[:93] for index in range(10)}
    fastavro.schemaless_writer(content := io.BytesIO(), SCHEMA, fields)
    return b"\0" + struct.pack(">i", schema_id) + content.getvalue()


def fill(node: nodes.Node, count: int, codec: str, has_keys: bool, settings: dict[str, str]) -> int:
    """Returns the bytes of the values."""
    admin = AdminClient({"bootstrap.servers": node.bootstrap})
    topic = NewTopic(TOPIC, PARTITION_COUNT, 1, config=settings)
    admin.create_topics([topic])[TOPIC].result(SECONDS)
    schema_id = Registry(node.registry).register(f"{TOPIC}-value", json.dumps(SCHEMA))
    values = [sale(schema_id) for _ in range(1_000)]
    # Batches of 100 records, as a producer at a moderate rate writes them.
    producer = Producer({"bootstrap.servers": node.bootstrap, "batch.num.messages": 100, "compression.type": codec})
    for number in range(count):
        key = f"order-{number}" if has_keys else None
        headers: dict[str, Any] | None = {"traceparent": TRACE} if has_keys else None
        producer.produce(TOPIC, values[number % len(values)], key, partition=number % PARTITION_COUNT, headers=headers)
        if number % 50_000 == 49_999:
            producer.flush(SECONDS)
    assert producer.flush(SECONDS) == 0
    return count * len(values[0])


def read(config: dict[str, Any], count: int, sees_card: bool) -> None:
    with closing(Consumer({**config, "group.id": "unused", "enable.auto.commit": False, "fetch.queue.backoff.ms": 5})) as consumer:
        consumer.assign([TopicPartition(TOPIC, index, 0) for index in range(PARTITION_COUNT)])
        while count > 0:
            messages = consumer.consume(min(count, 5_000), SECONDS)
            assert messages and not messages[0].error(), f"{count} records are missing"
            value = messages[0].value()
            assert value and (CARD.encode() in value) == sees_card
            count -= len(messages)


def measure(node: nodes.Node, config: dict[str, Any], options: argparse.Namespace, sees_card: bool) -> tuple[int, float]:
    """Nanoseconds of the broker, and seconds in all."""
    spent, began = processor_nanoseconds(node.process.pid), time.perf_counter()
    with ThreadPoolExecutor(options.readers) as pool:
        list(pool.map(lambda _: read(config, options.records, sees_card), range(options.readers)))
    return max(1, processor_nanoseconds(node.process.pid) - spent), time.perf_counter() - began


def start(node: nodes.Node, *operations: str) -> list[dict[str, Any]]:
    """Returns the client settings of a user for each operation on the topic."""
    address = f"127.0.0.1:{free_ports(1)[0]}"
    node.settings = {
        "listeners": f"PLAINTEXT://{node.bootstrap},SASL_PLAINTEXT://{address}",
        "authorizer.class.name": "StandardAuthorizer", "super.users": "User:ANONYMOUS"}
    node.start()
    for operation in operations:
        node.myelin("user", "create", operation, "--password-file", "-", input=PASSWORD + "\n")
        node.myelin("acl", "allow", "--user", operation, "--operation", operation, "--topic", TOPIC)
        node.myelin("acl", "allow", "--user", operation, "--operation", "read", "--group", "unused")
    return [librdkafka_settings(address, "SCRAM-SHA-512", operation, PASSWORD) for operation in operations]


def compare(node: nodes.Node, config: dict[str, Any], options: argparse.Namespace) -> None:
    """The nodes take turns, so that a change in the machine's load affects both."""
    with closing(nodes.Node()) as plain:
        [plain_config] = start(plain, "read")
        fill(plain, options.records, options.codec, options.keys, {})
        # The first pair warms the second node up.
        pairs = [(measure(node, config, options, True)[0], measure(plain, plain_config, options, True)[0])
                 for _ in range(options.runs + 1)][1:]
    ratios = [masks / none for masks, none in pairs]
    masks, none = (statistics.median(figures) / 1e6 for figures in zip(*pairs, strict=True))
    print(f"a full reader with masks / without any: {masks:,.0f} / {none:,.0f} ms of processor time, "
          f"ratio {statistics.median(ratios):.2f} (from {min(ratios):.2f} to {max(ratios):.2f})")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--node", type=Path, default=nodes.BINARIES, help="the folder of the executables")
    parser.add_argument("--records", type=int, default=500_000)
    parser.add_argument("--codec", default="none", choices=["none", "gzip", "snappy", "lz4", "zstd"])
    parser.add_argument("--keys", action="store_true", help="a key and a header, which are compared with the masked values")
    parser.add_argument("--readers", type=int, default=2, help="that each read all records at the same time")
    parser.add_argument("--runs", type=int, default=3)
    options = parser.parse_args()
    nodes.BINARIES = options.node
    random.seed(1)
    with closing(nodes.Node()) as node:
        operations = ("read", "read-masked")
        configs = start(node, *operations)
        masks = {"myelin.masked.fields": "card,email"}
        byte_count = fill(node, options.records, options.codec, options.keys, masks) * options.readers
        print(f"{options.readers} readers of {options.records:,} records of {byte_count // options.readers // options.records} "
              f"bytes, codec {options.codec}; medians of {options.runs} runs")
        for operation, config in zip(operations, configs, strict=True):
            # This resets the peak to what is resident now.
            Path(f"/proc/{node.process.pid}/clear_refs").write_text("5")
            before = node.resident_kibibytes()
            runs = [measure(node, config, options, operation == "read") for _ in range(options.runs)]
            nanoseconds, seconds = (statistics.median(figures) for figures in zip(*runs, strict=True))
            rate = byte_count / MIB / (nanoseconds / 1e9)
            print(f"{operation:<12} {nanoseconds / byte_count:6.2f} ns of processor time a byte {rate:8,.0f} MiB/s a core "
                  f"{byte_count / MIB / seconds:6,.0f} MiB/s   resident {before // 1024} MiB, "
                  f"at the peak {node.resident_kibibytes(at_peak=True) // 1024} MiB", flush=True)
        compare(node, configs[0], options)
    return int(rate < RATE_MIN)


if __name__ == "__main__":
    sys.exit(main())
