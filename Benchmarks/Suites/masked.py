# SPDX-License-Identifier: Apache-2.0
"""The broker's peak memory for masked readers, and what masks cost a reader that sees everything.

    Benchmarks/run masked [--node DIR] [--records N] [--codec NAME] [--keys] [--readers N] [--runs N]

The records are the shared orders as Avro, of which two fields are masked, and come from the page cache. The last line compares
a full reader of the masked topic, while a masked grant exists, with a reader of a second node that has neither masks nor masked
grants. The suite `interfaces` has the CPU time of a masked read.
"""

import argparse
import statistics
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path
from typing import Any

from confluent_kafka import Consumer, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic

from Driver import records
from harness import node as nodes
from harness.logins import librdkafka_settings
from harness.ports import free_ports
from harness.registry import Registry

TOPIC, PARTITION_COUNT, PASSWORD, SECONDS = "sales", 4, "a made-up password", 60
TRACE = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01"


def processor_nanoseconds(pid: int) -> int:
    """Of all threads, also those that have ended. The clock's id is the one that Linux's clock_getcpuclockid gives."""
    return time.clock_gettime_ns(~pid << 3 | 2)


def fill(node: nodes.Node, count: int, codec: str, has_keys: bool, settings: dict[str, str]) -> None:
    admin = AdminClient({"bootstrap.servers": node.bootstrap})
    topic = NewTopic(TOPIC, PARTITION_COUNT, 1, config=settings)
    admin.create_topics([topic])[TOPIC].result(SECONDS)
    schema_id = Registry(node.registry).register(f"{TOPIC}-value", **records.REGISTRATIONS["avro"])
    values = [records.header(schema_id) + value for value in records.Records().values(1_000, "avro")]
    # Batches of 100 records, as a producer at a moderate rate writes them.
    producer = Producer({"bootstrap.servers": node.bootstrap, "batch.num.messages": 100, "compression.type": codec})
    for number in range(count):
        key = f"order-{number}" if has_keys else None
        headers: dict[str, Any] | None = {"traceparent": TRACE} if has_keys else None
        producer.produce(TOPIC, values[number % len(values)], key, partition=number % PARTITION_COUNT, headers=headers)
        if number % 50_000 == 49_999:
            producer.flush(SECONDS)
    assert producer.flush(SECONDS) == 0


def read(config: dict[str, Any], count: int, sees_email: bool) -> None:
    with closing(Consumer({**config, "group.id": "unused", "enable.auto.commit": False, "fetch.queue.backoff.ms": 5})) as consumer:
        consumer.assign([TopicPartition(TOPIC, index, 0) for index in range(PARTITION_COUNT)])
        while count > 0:
            messages = consumer.consume(min(count, 5_000), SECONDS)
            assert messages and not messages[0].error(), f"{count} records are missing"
            value = messages[0].value()
            assert value and (b"@example.com" in value) == sees_email
            count -= len(messages)


def measure(node: nodes.Node, config: dict[str, Any], options: argparse.Namespace, sees_email: bool) -> int:
    """Nanoseconds of the broker."""
    spent = processor_nanoseconds(node.process.pid)
    with ThreadPoolExecutor(options.readers) as pool:
        list(pool.map(lambda _: read(config, options.records, sees_email), range(options.readers)))
    return max(1, processor_nanoseconds(node.process.pid) - spent)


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
        pairs = [(measure(node, config, options, True), measure(plain, plain_config, options, True))
                 for _ in range(options.runs + 1)][1:]
    ratios = [masks / none for masks, none in pairs]
    masks, none = (statistics.median(figures) / 1e6 for figures in zip(*pairs, strict=True))
    print(f"a full reader with masks / without any: {masks:,.0f} / {none:,.0f} ms of processor time, "
          f"ratio {statistics.median(ratios):.2f} (from {min(ratios):.2f} to {max(ratios):.2f})")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--node", type=Path, default=nodes.BINARIES, help="the folder of the executables")
    parser.add_argument("--records", type=int, default=500_000)
    parser.add_argument("--codec", default="none", choices=["none", "gzip", "snappy", "lz4", "zstd"])
    parser.add_argument("--keys", action="store_true", help="a key and a header, which are compared with the masked values")
    parser.add_argument("--readers", type=int, default=2, help="that each read all records at the same time")
    parser.add_argument("--runs", type=int, default=3)
    options = parser.parse_args()
    nodes.BINARIES = options.node
    with closing(nodes.Node()) as node:
        operations = ("read", "read-masked")
        configs = start(node, *operations)
        fill(node, options.records, options.codec, options.keys, {"myelin.masked.fields": "email,phone"})
        print(f"{options.readers} readers of {options.records:,} records, codec {options.codec}, {options.runs} runs")
        for operation, config in zip(operations, configs, strict=True):
            # This resets the peak to what is resident now.
            Path(f"/proc/{node.process.pid}/clear_refs").write_text("5")
            before = node.resident_kibibytes()
            for _ in range(options.runs):
                measure(node, config, options, operation == "read")
            print(f"{operation:<12} resident {before // 1024} MiB, "
                  f"at the peak {node.resident_kibibytes(at_peak=True) // 1024} MiB", flush=True)
        compare(node, configs[0], options)


if __name__ == "__main__":
    main()
