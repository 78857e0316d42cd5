# SPDX-License-Identifier: Apache-2.0
"""A log or a data folder that has gone back in time neither leads nor reuses its offsets, unless an operator accepts that."""

import os
import re
import shutil
import time
from collections.abc import Callable
from pathlib import Path

import pytest

from harness.cluster import Cluster
from harness.durability import read_all
from harness.node import Node
from harness.producer import Producer
from harness.protocol import wire
from harness.records import create
from harness.waiting import PATIENCE, briefly, until

ACCEPT = "myelin.journal.accept.loss"
Nodes = Callable[..., Node]
Clusters = Callable[..., Cluster]


def write(target: Node | Cluster, topic: str, count: int, value: bytes = b"x") -> None:
    producer = Producer({**target.client, "acks": "all", "linger.ms": 0})
    for _ in range(count):
        producer.produce(topic, value, partition=0)
        assert producer.flush(PATIENCE) == 0


def until_witnessed(data: Path, offset: int, index: int = 0) -> None:
    """The tests choose offsets that no other partition ends at."""
    until(lambda: index.to_bytes(4) + offset.to_bytes(8) in (data / "witness").read_bytes()[46:], "the witness has the offset")


def refusal(node: Node) -> str:
    with pytest.raises(AssertionError, match="before ready"):
        node.start()
    return "".join(node.errors)


def replace(folder: Path, backup: Path) -> None:
    shutil.rmtree(folder)
    shutil.copytree(backup, folder)


def test_a_standalone_node_names_every_log_that_has_gone_back(own_node: Nodes, tmp_path: Path) -> None:
    # The journal would put back what is cut off.
    node = own_node(settings={"myelin.journal.bytes": 0})
    ends = {"folder": 31, "old": 32, "only": 33, "newest": 34, "cut": 35, "unnamed": 36}
    for topic in ends:
        create(node, topic, **{"segment.bytes": str(1 << 20)})
    write(node, "old", 10)
    node.stop()
    shutil.copytree(node.data / "old-0", tmp_path / "old")
    node.start()
    for topic, end in ends.items():
        write(node, topic, end - 10 * (topic == "old"), b"x" * (40_000 if topic == "newest" else 1))
    for end in ends.values():
        until_witnessed(node.data, end)
    node.kill()
    (node.data / "folder-0").rename(tmp_path / "folder")
    replace(node.data / "old-0", tmp_path / "old")
    for topic in ("only", "newest"):
        max(node.data.glob(f"{topic}-0/*.log")).unlink()
    os.truncate(max(node.data.glob("cut-0/*.log")), 1_000)
    (node.data / "unnamed-0/partition.metadata").unlink()

    first = refusal(node)
    named = {topic: int(end) for topic, end in re.findall(r"(\w+)-0 reached offset (\d+)", first)}
    assert named == {topic: end for topic, end in ends.items() if topic != "unnamed"}
    # A value accepts only the losses that its refusal has named.
    node.settings[ACCEPT] = re.findall(rf"{ACCEPT}=([\w-]+)", first)[-1]
    replace(node.data / "folder-0", tmp_path / "folder")
    second = refusal(node)
    assert "folder-0 reached" not in second
    node.settings[ACCEPT] = re.findall(rf"{ACCEPT}=([\w-]+)", second)[-1]
    node.start().says("the loss of committed records is accepted")
    del node.settings[ACCEPT]
    node.restart(kill=True)
    assert [len(read_all(node, topic)) for topic in ("folder", "unnamed", "old")] == [31, 36, 10]


def test_an_accepted_loss_aborts_a_transaction_whose_marker_it_takes(own_node: Nodes, tmp_path: Path) -> None:
    node = own_node()
    create(node, "orders")
    producer = Producer({**node.client, "transactional.id": "till"})
    producer.init_transactions(PATIENCE)
    producer.begin_transaction()
    producer.produce("orders", "aborted")
    producer.flush()
    node.stop()
    shutil.copytree(node.data / "orders-0", tmp_path / "old")
    node.start()
    producer.abort_transaction(PATIENCE)
    write(node, "orders", 3)
    node.stop()
    replace(node.data / "orders-0", tmp_path / "old")
    node.settings[ACCEPT] = re.findall(rf"{ACCEPT}=([\w-]+)", refusal(node))[-1]
    node.start().says("aborts the transactions that are open")
    producer.begin_transaction()
    producer.produce("orders", "committed")
    producer.commit_transaction(PATIENCE)
    assert until(lambda: node.myelin("topic", "consume", "orders").stdout) == "committed\n"


def test_a_log_whose_folder_is_deleted_soon_acknowledges_no_more(own_node: Nodes) -> None:
    node = own_node(settings={"log.retention.check.interval.ms": 3_600_000})
    create(node, "orders")
    write(node, "orders", 37)
    until_witnessed(node.data, 37)
    shutil.rmtree(node.data / "orders-0")
    with wire.Connection(node.kafka_port) as connection:
        until(lambda: wire.produce(connection, "orders", wire.batch([wire.record(b"x")]))[0] != 0, "a write is refused")
    node.says("files of this log")


def test_a_node_that_is_only_read_writes_no_witness(own_node: Nodes) -> None:
    node = own_node()
    create(node, "orders")
    write(node, "orders", 41)
    until_witnessed(node.data, 41)

    def stays() -> bool:
        written = (node.data / "witness").stat().st_mtime_ns
        assert len(node.myelin("topic", "consume", "orders").stdout.splitlines()) == 41
        time.sleep(briefly(3))
        return (node.data / "witness").stat().st_mtime_ns == written
    until(stays, "the witness stays for three of its intervals")


@pytest.mark.long
def test_an_old_copy_of_a_data_folder_waits_for_a_whole_replica(own_cluster: Clusters, topic: str, tmp_path: Path) -> None:
    cluster = own_cluster(brokers=2, controllers=1)
    cluster.create(topic, 1, 2, **{"min.insync.replicas": 2})
    data = Path(cluster.node("broker", 1)["data"])
    write(cluster, topic, 10)
    cluster.stop("broker", 1)
    shutil.copytree(data, tmp_path / "backup")
    cluster.begin("broker", 1)
    cluster.until_in_sync(topic, 2)
    write(cluster, topic, 10)
    cluster.stop("broker", 2)
    cluster.stop("broker", 1)
    replace(data, tmp_path / "backup")
    cluster.begin("broker", 1)
    assert cluster.partitions(topic)[0].leader < 0
    assert "the data folder is older than this broker's last run" in cluster.log("broker", 1)
    cluster.begin("broker", 2)
    cluster.until_in_sync(topic, 2)
    assert len(read_all(cluster, topic)) == 20


@pytest.mark.long
def test_a_lost_partition_is_copied_or_waits_for_an_unclean_election(own_cluster: Clusters) -> None:
    cluster = own_cluster(brokers=2, controllers=1)
    cluster.create("pair", 1, 2, **{"min.insync.replicas": 2})
    cluster.create("single", 1, 1)
    holder = cluster.leader("single")
    for topic in ("pair", "single"):
        write(cluster, topic, 10)
    cluster.stop("broker", 3 - holder)
    cluster.stop("broker", holder)
    for topic in ("pair", "single"):
        shutil.rmtree(Path(cluster.node("broker", holder)["data"]) / f"{topic}-0")
    cluster.begin("broker", holder)
    until(lambda: all(cluster.partitions(topic)[0].leader < 0 for topic in ("pair", "single")), "the broker has resigned")
    cluster.begin("broker", 3 - holder)
    cluster.until_in_sync("pair", 2)
    assert len(read_all(cluster, "pair")) == 10
    until(lambda: [one["subject"] for one in cluster.findings("offline-partitions")] == ["topic single"])
    cluster.myelin("partition", "elect-leader", "single", "--unclean", "--yes")
    until(lambda: any("Offsets 0 to 9 are lost" in one["summary"] for one in cluster.findings("losses")), "the loss is named")
    write(cluster, "single", 1)


def test_a_snapshot_of_a_running_broker_waits_and_its_open_transaction_is_aborted(own_cluster: Clusters, tmp_path: Path) -> None:
    cluster = own_cluster(brokers=1, controllers=1)
    cluster.create("orders", 1, 1)
    data = Path(cluster.node("broker", 1)["data"])
    producer = Producer({**cluster.client, "transactional.id": "till", "transaction.timeout.ms": 900_000})
    producer.init_transactions(PATIENCE)
    producer.begin_transaction()
    producer.produce("orders", "aborted")
    producer.flush()
    cluster.pause("broker", 1)
    shutil.copytree(data, tmp_path / "snapshot")
    cluster.resume("broker", 1)
    producer.abort_transaction(PATIENCE)
    write(cluster, "orders", 35)
    until_witnessed(data, 37)
    # The next write of the witness proves that this one is durable, so the last heartbeat reports it.
    write(cluster, "orders", 4)
    until_witnessed(data, 41)
    cluster.stop("broker", 1)
    replace(data, tmp_path / "snapshot")
    cluster.begin("broker", 1)
    assert cluster.partitions("orders")[0].leader < 0
    assert "aborts the transactions" in cluster.myelin("partition", "elect-leader", "--all", "--unclean", "--dry-run").stderr
    cluster.myelin("partition", "elect-leader", "--all", "--unclean", "--yes")
    write(cluster, "orders", 2)
    assert len(until(lambda: cluster.myelin("topic", "consume", "orders").stdout).splitlines()) == 2


@pytest.mark.long
def test_committed_records_stay_readable_when_the_last_replica_crashes(own_cluster: Clusters, topic: str) -> None:
    cluster = own_cluster(brokers=2, controllers=1)
    cluster.create(topic, 1, 2, **{"min.insync.replicas": 2})
    write(cluster, topic, 37)
    cluster.stop("broker", 2)
    until_witnessed(Path(cluster.node("broker", 1)["data"]), 37)
    cluster.kill("broker", 1)
    cluster.begin("broker", 1)
    # The broker first waits 30 s for the other one.
    until(lambda: not cluster.findings("offline-partitions"), "the broker leads", seconds=2 * PATIENCE)
    assert len(read_all(cluster, topic)) == 37
