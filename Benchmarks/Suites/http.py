# SPDX-License-Identifier: Apache-2.0
"""How many events of 1 KiB a node on one core takes over HTTP, singly and in batches, and how fast it finds a key.

    Benchmarks/run http [--node DIR] [--seconds N] [--keys N] [--only TEXT]

Each connection sends its next request when the last one is answered. The sender logs in with a password, has an ACL, and
names a key. The topics have six partitions, and there is no TLS. The figure for a CPU second counts all threads of the node,
so it depends less on the disk and the sender than the rate does. The exit status is 1 if that figure misses its target.

The row `lookup` asks for random keys among a million, one at a time. They are in transactional batches of 16 KiB with LZ4, as
an aggregate writes them. Its target is a median of 2 ms.
"""

import argparse
import base64
import json
import os
import random
import selectors
import socket
import statistics
import sys
import time
from collections import Counter
from contextlib import closing
from pathlib import Path
from typing import Any, NamedTuple

import requests

from harness import node as nodes
from harness.cluster import cpu_seconds
from harness.producer import Producer

SETTINGS = {"authorizer.class.name": "StandardAuthorizer", "super.users": "User:ANONYMOUS"}
LOGIN = base64.b64encode(b"sender:secret").decode()
LOOKUP_TARGET_MILLISECONDS = 2


class Load(NamedTuple):
    name: str
    topic: str
    events_per_request: int
    connection_count: int
    # Events for each CPU second. A load without a target sends more than the node may hold, so 503 is expected.
    target: int | None


LOADS = [
    Load("single JSON", "json", 1, 64, 5_000),
    Load("single Avro", "avro", 1, 64, 5_000),
    Load("batched JSON", "json", 500, 8, 50_000),
    Load("batched Avro", "avro", 500, 8, 50_000),
    Load("overload", "json", 4_000, 200, None),
]


def event(number: int) -> dict[str, Any]:
    """Twenty fields, and 1,024 bytes as JSON."""
    fields = {"id": f"order-{number:08}", "note": ""} | {f"amount_{index}": 1_000 * index + number for index in range(8)}
    fields |= {f"text_{index}": "lorem ipsum " * 4 for index in range(10)}
    return fields | {"note": "x" * (1_024 - len(json.dumps(fields)))}


def request(load: Load, first: int) -> bytes:
    body = "\n".join(json.dumps(event(first + number)) for number in range(load.events_per_request))
    return (
        f"POST /topics/{load.topic}/events?key=id HTTP/1.1\r\nHost: node\r\nAuthorization: Basic {LOGIN}\r\n"
        f"Content-Type: application/x-ndjson\r\nContent-Length: {len(body)}\r\n\r\n{body}").encode()


class Sender:
    """One connection, which repeats one request."""

    def __init__(self, selector: selectors.BaseSelector, port: int, text: bytes) -> None:
        self.selector = selector
        self.port = port
        self.text = text
        self.connect()

    def connect(self) -> None:
        self.socket = socket.create_connection(("127.0.0.1", self.port))
        self.socket.setblocking(False)
        self.selector.register(self.socket, selectors.EVENT_WRITE, self)
        self.unsent = memoryview(self.text)
        self.answer = b""

    def close(self) -> None:
        self.selector.unregister(self.socket)
        self.socket.close()

    def send(self) -> None:
        self.unsent = self.unsent[self.socket.send(self.unsent):]
        self.selector.modify(self.socket, selectors.EVENT_WRITE if self.unsent else selectors.EVENT_READ, self)

    def receive(self) -> int | None:
        """The status, once the answer is whole. The next request then begins."""
        part = self.socket.recv(1 << 16)
        assert part, "the node closed the connection"
        self.answer += part
        if not self.answer.endswith(b"}\n"):
            return None
        status = int(self.answer[9:12])
        if b"connection: close" in self.answer[:256]:
            self.close()
            self.connect()
        else:
            self.unsent = memoryview(self.text)
            self.answer = b""
            self.send()
        return status


def run(selector: selectors.BaseSelector, seconds: float) -> Counter[int]:
    statuses: Counter[int] = Counter()
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        for key, _ in selector.select(0.1):
            if key.data.unsent:
                key.data.send()
            elif status := key.data.receive():
                statuses[status] += 1
    return statuses


def measure(node: nodes.Node, load: Load, seconds: float) -> bool:
    texts = [request(load, first) for first in range(8)]
    with selectors.DefaultSelector() as selector:
        senders = [Sender(selector, node.registry_port, texts[index % len(texts)]) for index in range(load.connection_count)]
        run(selector, 1)
        before = cpu_seconds(node.process.pid)
        statuses = run(selector, seconds)
        used = cpu_seconds(node.process.pid) - before
        for sender in senders:
            sender.close()
    assert set(statuses) <= ({200} if load.target else {200, 503}), statuses
    count = statuses[200] * load.events_per_request
    print(f"{load.name}: {count / seconds:,.0f} events/s, {count / used:,.0f} for each CPU second, {statuses[503]:,} requests refused, "
          f"peak memory {node.resident_kibibytes(at_peak=True) // 1024} MiB", flush=True)
    return count / used >= (load.target or 1)


def fill_stock(node: nodes.Node, key_count: int) -> None:
    node.myelin("topic", "create", "stock", "--partitions", "6", "--set", "cleanup.policy=compact", "--set", "myelin.aggregate=true")
    node.myelin("acl", "allow", "--user", "sender", "--operation", "read", "--topic", "stock")
    producer = Producer(node.client | {"transactional.id": "stock", "batch.size": 16 << 10, "compression.type": "lz4"})
    producer.init_transactions()
    for first in range(0, key_count, 50_000):
        producer.begin_transaction()
        for number in range(first, min(first + 50_000, key_count)):
            row = {"store": f"S{number % 500}", "sku": f"A{number}", "units": number}
            producer.produce("stock", json.dumps(row), f"{row['store']}/{row['sku']}")
        producer.commit_transaction()


def measure_lookups(node: nodes.Node, key_count: int, seconds: float) -> bool:
    fill_stock(node, key_count)
    with socket.create_connection(("127.0.0.1", node.registry_port)) as connection:
        def is_found(number: int) -> bool:
            path = f"/topics/stock/keys/S{number % 500}/A{number}"
            connection.sendall(f"GET {path} HTTP/1.1\r\nHost: node\r\nAuthorization: Basic {LOGIN}\r\n\r\n".encode())
            answer = b""
            while not answer.endswith(b"}\n"):
                part = connection.recv(1 << 16)
                assert part, "the node closed the connection"
                answer += part
            # The markers of the last transaction follow its commit.
            assert answer.endswith(b": %d}\n" % number) or int(answer[9:12]) in (404, 503), answer
            return int(answer[9:12]) == 200

        began = time.monotonic()
        while not all(is_found(number) for number in range(key_count - 1, max(0, key_count - 100), -1)):
            pass
        built, before, entropy, times = time.monotonic(), cpu_seconds(node.process.pid), random.Random(1), []
        while (asked := time.monotonic()) < built + seconds:
            assert is_found(entropy.randrange(key_count))
            times.append(1_000 * (time.monotonic() - asked))
    used, percentiles = cpu_seconds(node.process.pid) - before, statistics.quantiles(times, n=100)
    print(f"lookup among {key_count:,} keys: median {percentiles[49]:.2f} ms, p99 {percentiles[98]:.2f} ms, "
          f"{1_000 * used / len(times):.2f} ms of CPU time each, index built in {built - began:.1f} s", flush=True)
    return percentiles[49] <= LOOKUP_TARGET_MILLISECONDS


def prepare(node: nodes.Node) -> None:
    node.myelin("user", "create", "sender", "--password-file", "-", input="secret\n")
    for topic in ("json", "avro"):
        node.myelin("topic", "create", topic, "--partitions", "6")
        node.myelin("acl", "allow", "--user", "sender", "--operation", "write", "--topic", topic)
    fields = [{"name": name, "type": "long" if isinstance(value, int) else "string"} for name, value in event(0).items()]
    schema = json.dumps({"type": "record", "name": "Order", "fields": fields})
    requests.post(f"{node.registry}/subjects/avro-value/versions", json={"schema": schema}, timeout=60).raise_for_status()


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--node", type=Path, default=nodes.BINARIES, help="the folder of the executables")
    parser.add_argument("--seconds", type=float, default=5, help="for each load")
    parser.add_argument("--keys", type=int, default=1_000_000, help="for the lookups")
    parser.add_argument("--only", default="", help="runs the loads whose name contains this text")
    options = parser.parse_args()
    nodes.BINARIES = options.node
    core = max(os.sched_getaffinity(0))
    with closing(nodes.Node(settings=SETTINGS, wrapper=["taskset", "--cpu-list", str(core)]).start()) as node:
        os.sched_setaffinity(0, os.sched_getaffinity(0) - {core} or {core})
        prepare(node)
        results = [measure(node, load, options.seconds) for load in LOADS if options.only in load.name]
        if options.only in "lookup":
            results.append(measure_lookups(node, options.keys, options.seconds))
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
