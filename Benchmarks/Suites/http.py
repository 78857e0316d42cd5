# SPDX-License-Identifier: Apache-2.0
"""How a node on one core behaves when HTTP senders offer more events than it may hold.

    Benchmarks/run http [--node DIR] [--seconds N]

Each of 200 connections sends its next 4,000 orders when the last request is answered. The sender logs in with a password, has
an ACL, and names a key. The topic has six partitions, and there is no TLS. The run fails unless the node takes some requests,
and refuses the others with 503. The suite `interfaces` has the CPU time of an event.
"""

import argparse
import base64
import os
import selectors
import socket
import time
from collections import Counter
from contextlib import closing
from pathlib import Path

from Driver.records import Records
from harness import node as nodes
from harness.cluster import cpu_seconds

SETTINGS = {"authorizer.class.name": "StandardAuthorizer", "super.users": "User:ANONYMOUS"}
LOGIN = base64.b64encode(b"sender:secret").decode()
CONNECTION_COUNT = 200
EVENTS_PER_REQUEST = 4_000


def request() -> bytes:
    body = b"\n".join(Records().values(EVENTS_PER_REQUEST))
    return (
        f"POST /topics/orders/events?key=id HTTP/1.1\r\nHost: node\r\nAuthorization: Basic {LOGIN}\r\n"
        f"Content-Type: application/x-ndjson\r\nContent-Length: {len(body)}\r\n\r\n").encode() + body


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


def measure(node: nodes.Node, seconds: float) -> None:
    text = request()
    with selectors.DefaultSelector() as selector:
        senders = [Sender(selector, node.registry_port, text) for _ in range(CONNECTION_COUNT)]
        run(selector, 1)
        before = cpu_seconds(node.process.pid)
        statuses = run(selector, seconds)
        used = cpu_seconds(node.process.pid) - before
        for sender in senders:
            sender.close()
    assert statuses[200] and set(statuses) <= {200, 503}, statuses
    count = statuses[200] * EVENTS_PER_REQUEST
    print(f"{count / seconds:,.0f} events/s, {count / used:,.0f} for each CPU second, {statuses[503]:,} requests refused, "
          f"peak memory {node.resident_kibibytes(at_peak=True) // 1024} MiB", flush=True)


def prepare(node: nodes.Node) -> None:
    node.myelin("user", "create", "sender", "--password-file", "-", input="secret\n")
    node.myelin("topic", "create", "orders", "--partitions", "6")
    node.myelin("acl", "allow", "--user", "sender", "--operation", "write", "--topic", "orders")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--node", type=Path, default=nodes.BINARIES, help="the folder of the executables")
    parser.add_argument("--seconds", type=float, default=5)
    options = parser.parse_args()
    nodes.BINARIES = options.node
    core = max(os.sched_getaffinity(0))
    with closing(nodes.Node(settings=SETTINGS, wrapper=["taskset", "--cpu-list", str(core)]).start()) as node:
        os.sched_setaffinity(0, os.sched_getaffinity(0) - {core} or {core})
        prepare(node)
        measure(node, options.seconds)


if __name__ == "__main__":
    main()
