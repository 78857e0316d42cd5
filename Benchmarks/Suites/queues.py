# SPDX-License-Identifier: Apache-2.0
"""The broker's processor time for each record that a share group works through, beside a plain consumer's.

    Benchmarks/run queues [--node DIR] [--records N] [--bytes N] [--runs N]

Needs confluent-kafka 2.15 or later (.build/python has it). All readers get the same records from the page cache.
"""

import argparse
import os
import statistics
import time
import uuid
from collections.abc import Callable
from contextlib import closing
from pathlib import Path
from typing import Any

from confluent_kafka import Consumer, Producer, ShareConsumer
from confluent_kafka.admin import AdminClient, AlterConfigOpType, ConfigEntry, ConfigResource, NewTopic, ResourceType

from harness import node as nodes

TOPIC = "jobs"
PARTITION_COUNT = 4
SECONDS = 60
# Returns how many records one poll has brought.
Poll = Callable[[], int]


def processor_nanoseconds(pid: int) -> int:
    """Of all threads. /proc/PID/stat counts in ticks of 10 ms, which is too coarse for a plain consumer."""
    return sum(int(file.read_text().split()[0]) for file in Path(f"/proc/{pid}/task").glob("*/schedstat"))


def fill(config: dict[str, Any], count: int, byte_count: int) -> None:
    admin = AdminClient(config)
    admin.create_topics([NewTopic(TOPIC, PARTITION_COUNT, 1)])[TOPIC].result(SECONDS)
    # Batches of 100 records, as a producer at a moderate rate writes them.
    producer = Producer({**config, "batch.num.messages": 100, "linger.ms": 50})
    value = os.urandom(byte_count)
    for number in range(count):
        producer.produce(TOPIC, value, partition=number % PARTITION_COUNT)
        if number % 50_000 == 49_999:
            producer.flush(SECONDS)
    assert producer.flush(SECONDS) == 0


def plain(config: dict[str, Any]) -> tuple[Consumer, Poll]:
    consumer = Consumer({**config, "group.id": uuid.uuid4().hex, "auto.offset.reset": "earliest"})
    return consumer, lambda: len(consumer.consume(500, 0.1))


def shared(config: dict[str, Any], poll_count: int) -> tuple[ShareConsumer, Poll]:
    """Each poll accepts the records of the one before."""
    group = uuid.uuid4().hex
    entry = ConfigEntry("share.auto.offset.reset", "earliest", incremental_operation=AlterConfigOpType.SET)
    resource = ConfigResource(ResourceType.GROUP, group, incremental_configs=[entry])
    admin = AdminClient(config)
    admin.incremental_alter_configs([resource])[resource].result(SECONDS)
    consumer = ShareConsumer({**config, "group.id": group, "max.poll.records": poll_count})
    return consumer, lambda: len(consumer.poll(0.1))


def measure(consumer: Consumer | ShareConsumer, poll: Poll, count: int, pid: int) -> tuple[float, float]:
    """Nanoseconds of the broker for each record, joining included; and records a second from the first one on."""
    spent = processor_nanoseconds(pid)
    consumer.subscribe([TOPIC])
    read, start, latest = 0, 0.0, time.perf_counter()
    while read < count:
        if polled := poll():
            read, latest = read + polled, time.perf_counter()
            start = start or latest
        assert time.perf_counter() - latest < SECONDS, f"no more records after {read} of {count}"
    cost = (processor_nanoseconds(pid) - spent) / count
    consumer.close()
    return cost, count / max(latest - start, 1e-3)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--node", type=Path, default=nodes.BINARIES, help="the folder of the executables")
    parser.add_argument("--records", type=int, default=1_000_000)
    parser.add_argument("--bytes", type=int, default=200, help="of each record")
    parser.add_argument("--runs", type=int, default=3)
    options = parser.parse_args()
    nodes.BINARIES = options.node
    with closing(nodes.Node(settings={"group.initial.rebalance.delay.ms": 0}).start()) as node:
        config = {"bootstrap.servers": node.bootstrap}
        fill(config, options.records, options.bytes)
        readers: dict[str, Callable[[], tuple[Consumer | ShareConsumer, Poll]]] = {
            "consumer group": lambda: plain(config),
            "share group, 500 records a poll": lambda: shared(config, 500),
            "share group, 100 records a poll": lambda: shared(config, 100),
        }
        print(f"{options.records:,} records of {options.bytes} bytes; medians of {options.runs} runs")
        for name, make in readers.items():
            runs = [measure(*make(), options.records, node.process.pid) for _ in range(options.runs)]
            cost, rate = (statistics.median(figures) for figures in zip(*runs, strict=True))
            print(f"{name:<32} {cost:8,.0f} ns of processor time a record {rate:12,.0f} records/s", flush=True)


if __name__ == "__main__":
    main()
