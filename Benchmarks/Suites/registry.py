# SPDX-License-Identifier: Apache-2.0
"""What the schema registry of one node costs with few schemas and with many: start, memory, reads and registrations.

    Benchmarks/run registry [--node DIR] [--schemas N ...] [--reads N] [--registrations N]

Needs confluent-kafka (.build/python has it). The schemas are Avro records of ten fields, ten versions to a subject, written
to `_schemas` by a plain producer. One client sends one request at a time over a bare socket. The line for `GET /` shows how
much of a time is the client, the loopback and HTTP.
"""

import argparse
import json
import random
import socket
import statistics
import time
from contextlib import closing
from pathlib import Path
from urllib.parse import urlsplit

from harness import node as nodes
from harness.registry import MEDIA_TYPE, Registry, create_topic, record, schema_record, write_topic
from harness.waiting import until

ROOT = Path(__file__).resolve().parents[2]
VERSIONS_PER_SUBJECT = 10


def schema(subject, number):
    return record(f"Event{subject}", *(f"field_{index}" for index in range(9)), f"added_{number}")


def stored(index):
    subject, version = divmod(index, VERSIONS_PER_SUBJECT)
    return schema_record(f"topic-{subject}-value", version + 1, index + 1, schema(subject, index))


def request(method, path, body=None):
    content = json.dumps(body).encode() if body else b""
    head = f"{method} {path} HTTP/1.1\r\nHost: registry\r\nContent-Type: {MEDIA_TYPE}\r\nContent-Length: {len(content)}"
    return head.encode() + b"\r\n\r\n" + content


def exchange(connection, request):
    connection.sendall(request)
    answer = b""
    while True:
        part = connection.recv(65_536)
        assert part, "the registry closed the connection"
        answer += part
        head, found, body = answer.partition(b"\r\n\r\n")
        if found and len(body) >= int(head.lower().partition(b"content-length:")[2].split()[0]):
            assert head.startswith(b"HTTP/1.1 200"), answer
            return


def measure(title, node, requests):
    url, times = urlsplit(node.registry), []
    with socket.create_connection((url.hostname, url.port), timeout=60) as connection:
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        for one in requests:
            start = time.perf_counter()
            exchange(connection, one)
            times.append((time.perf_counter() - start) * 1_000)
    cuts = statistics.quantiles(times, n=100, method="inclusive")
    print(f"  {title}: p50 {cuts[49]:.3f} ms, p99 {cuts[98]:.3f} ms, longest {max(times):.1f} ms", flush=True)


def measure_start(node, count):
    node.stop()
    start = time.perf_counter()
    node.start()
    ready = time.perf_counter()
    registry = Registry(node.registry, seconds=600)
    until(lambda: registry.send("GET", f"/schemas/ids/{count}").status == 200, "the last schema is read", seconds=600)
    print(f"  start: node ready after {(ready - start) * 1_000:.0f} ms, "
          f"first answer after {(time.perf_counter() - start) * 1_000:.0f} ms")


def run(count, options):
    with closing(nodes.Node().start()) as node:
        print(f"{count:,} schemas of {len(schema(0, 0))} bytes", flush=True)
        empty = node.resident_kibibytes()
        create_topic(node.bootstrap)
        write_topic(node.bootstrap, map(stored, range(count)))
        measure_start(node, count)
        print(f"  resident: {node.resident_kibibytes() // 1024} MiB; the node without schemas {empty // 1024} MiB")
        measure("GET /", node, [request("GET", "/")] * options.reads)
        ids = random.choices(range(1, count + 1), k=options.reads)
        measure("read by id", node, [request("GET", f"/schemas/ids/{one}") for one in ids])
        subjects = [(one - 1) // VERSIONS_PER_SUBJECT for one in random.choices(ids, k=options.registrations)]
        registrations = [
            request("POST", f"/subjects/topic-{subject}-value/versions", {"schema": schema(subject, count + index)})
            for index, subject in enumerate(subjects)]
        measure("registration of a new version", node, registrations)
        measure("registration of a known schema", node, registrations)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--node", type=Path, default=ROOT / ".build" / "release", help="folder of executables")
    parser.add_argument("--schemas", type=int, nargs="+", default=[100, 100_000], help="one run for each count")
    parser.add_argument("--reads", type=int, default=20_000)
    parser.add_argument("--registrations", type=int, default=500)
    options = parser.parse_args()
    nodes.BINARIES = options.node
    random.seed(1)
    for count in options.schemas:
        run(count, options)


main()
