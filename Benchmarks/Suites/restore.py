# SPDX-License-Identifier: Apache-2.0
"""How long it takes to serve again: from the object store, from copies of the folders, and after a lost quorum.

    Benchmarks/run restore [store] [folders] [quorum] [--node DIR] [--topics N] [--partitions N] [--schemas N] [--groups N]

Needs confluent-kafka (.build/python has it). The store is a folder, the records are made up, and everything that is
written is removed.
"""

import argparse
import secrets
import shutil
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager
from pathlib import Path

from confluent_kafka import Producer
from confluent_kafka.admin import AdminClient, NewTopic

from harness import links
from harness import node as nodes
from harness.cluster import Cluster
from harness.registry import Registry, record
from harness.waiting import until

SECONDS = 3600


@contextmanager
def timed(what: str) -> Iterator[None]:
    start = time.monotonic()
    yield
    print(f"{time.monotonic() - start:8.2f} s  {what}", flush=True)


def fill(site: links.Site, topics: list[str], options: argparse.Namespace) -> None:
    admin, producer = AdminClient(links.quiet(site)), Producer(links.quiet(site))
    for first in range(0, len(topics), 100):
        wishes = [NewTopic(name, options.partitions, config={"remote.storage.enable": "true"}) for name in topics[first:][:100]]
        for answer in admin.create_topics(wishes).values():
            answer.result(SECONDS)
    for topic in topics:
        for partition in range(options.partitions):
            producer.produce(topic, secrets.token_bytes(1_000), partition=partition)
        producer.poll(0)
    assert producer.flush(SECONDS) == 0
    registry = Registry(site.registry)
    for number in range(options.schemas):
        registry.register(f"subject-{number}", record(f"Event{number}", "id", "name"))
    for number in range(options.groups):
        links.commit(site, f"group-{number}", topics[number % len(topics)], dict.fromkeys(range(options.partitions), 1))
    site.myelin("tier", "flush")


def store(options: argparse.Namespace) -> None:
    topics = [f"topic-{number}" for number in range(options.topics)]
    with tempfile.TemporaryDirectory(prefix="myelin-restore-") as folder:
        Path(folder, "key").write_text(secrets.token_hex(32))
        settings = {"myelin.store.url": f"file://{folder}/store", "myelin.snapshot.key.file": f"{folder}/key"}
        # The default, in place of the short lease that the tests' nodes have.
        settings["myelin.store.lease.ms"] = "12000"
        with closing(links.Site(settings=settings).start()) as lost:
            fill(lost, topics, options)
            with timed("a snapshot in which nothing has changed"):
                snapshot = links.tool(lost, "cluster", "snapshot")
            print(f"{sum(part['byteCount'] for part in snapshot['parts']):8} B  in the snapshot, {snapshot['uploadedByteCount']} uploaded")
        with closing(links.Site(settings=settings)) as site, timed("from the start of an empty node to its first record"):
            site.start()
            with timed("myelin cluster restore, with the wait for the lease"):
                site.myelin("cluster", "restore", "--yes")
            until(lambda: len(links.values(site, topics[-1])) == options.partitions)


@contextmanager
def filled_cluster(options: argparse.Namespace) -> Iterator[Cluster]:
    """Three brokers and three controllers, with a record in each partition of `orders`."""
    with closing(Cluster(binaries=options.node).start()) as cluster:
        count = options.topics * options.partitions
        cluster.create("orders", count)
        producer = Producer(cluster.client | {"log_level": 0})
        for partition in range(count):
            producer.produce("orders", secrets.token_bytes(1_000), partition=partition)
        assert producer.flush(SECONDS) == 0
        yield cluster


def folders(options: argparse.Namespace) -> None:
    with filled_cluster(options) as cluster:
        cluster.kill_all()
        for node in cluster.nodes():
            subprocess.run(["cp", "-a", "--sparse=always", node["data"], node["data"] + ".copy"], check=True)
            shutil.rmtree(node["data"])
            Path(node["data"] + ".copy").rename(node["data"])
        with timed("from the start of six nodes on copied folders until every partition has a leader"):
            cluster.tool("up")
            until(lambda: all(one.leader > 0 for one in cluster.partitions("orders").values()))


def quorum(options: argparse.Namespace) -> None:
    with filled_cluster(options) as cluster:
        cluster.tool("kill", "controller", "all")
        recover = [options.node / "myelin-controller", "recover", "--config", cluster.node("controller", 1)["config"]]
        until(lambda: subprocess.run(recover, capture_output=True, check=False).returncode == 0, "the quorum is missed")
        with timed("from myelin-controller recover until a topic is created"):
            subprocess.run([*recover, "--yes"], capture_output=True, check=True)
            cluster.begin("controller", 1)
            cluster.myelin("topic", "create", "next")


PARTS: dict[str, Callable[[argparse.Namespace], None]] = {"store": store, "folders": folders, "quorum": quorum}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("parts", nargs="*", metavar="PART", help=f"{', '.join(PARTS)}; by default all")
    parser.add_argument("--node", type=Path, default=nodes.BINARIES, help="the folder of the executables")
    for name, default in {"topics": 100, "partitions": 10, "schemas": 1_000, "groups": 100}.items():
        parser.add_argument(f"--{name}", type=int, default=default)
    options = parser.parse_args()
    if unknown := [part for part in options.parts if part not in PARTS]:
        parser.error(f"there is no part '{unknown[0]}'")
    nodes.BINARIES, nodes.PATIENCE = options.node, SECONDS
    for part in options.parts or PARTS:
        PARTS[part](options)


if __name__ == "__main__":
    main()
