# SPDX-License-Identifier: Apache-2.0
"""Only an operator gives up committed records, whatever happens to one replica's folder."""

import shutil
import subprocess
from pathlib import Path

from harness.cluster_records import produce
from harness.marks import long
from harness.waiting import until


def test_the_only_replica_waits_for_an_operator_when_its_folder_is_deleted(own_node):
    node = own_node(settings={"log.retention.check.interval.ms": 200})
    node.myelin("topic", "create", "orders", "--partitions", "1")
    node.myelin("topic", "produce", "orders", input="first\n")
    shutil.rmtree(node.data / "orders-0")

    def is_offline():
        return "no leader for orders-0" in node.myelin("doctor", "offline-partitions", check=False).stdout

    until(is_offline)
    node.myelin("partition", "elect-leader", "orders:0", "--unclean", "--yes")
    node.myelin("topic", "produce", "orders", input="second\n")
    node.restart()
    assert node.myelin("topic", "consume", "orders", "--from", "earliest").stdout == "second\n"


@long
def test_followers_keep_what_a_leader_from_a_snapshot_lacks(own_cluster, topic, tmp_path):
    cluster = own_cluster()
    cluster.create(topic, **{"min.insync.replicas": "1"})
    leader = cluster.leader(topic)
    followers = [number for number in (1, 2, 3) if number != leader]
    data = {number: Path(cluster.node("broker", number)["data"]) for number in (1, 2, 3)}
    produce(cluster, topic, 10)
    cluster.pause("broker", leader)
    subprocess.run(["cp", "-a", "--sparse=always", data[leader], tmp_path / "snapshot"], check=True)
    cluster.resume("broker", leader)
    cluster.until_in_sync(topic)
    # The last of these tells the followers that the others are committed.
    for count in (10, 1):
        produce(cluster, topic, count)
    for number in followers:
        cluster.stop("broker", number)
    cluster.kill("broker", leader)
    shutil.rmtree(data[leader])
    shutil.move(tmp_path / "snapshot", data[leader])
    cluster.begin("broker", leader)
    produce(cluster, topic, 1)
    for number in followers:
        cluster.begin("broker", number)

    until(lambda: len(cluster.findings("damaged-partitions")) == 2, "both followers report the conflict")
    assert "lacks the committed offsets 10 to" in cluster.myelin("cluster", "health", check=False).stdout
    for number in followers:
        shutil.move(data[number] / f"{topic}-0", tmp_path / f"saved-{number}")
    cluster.until_in_sync(topic)
    assert not cluster.findings("damaged-partitions")


@long
def test_a_partition_that_waits_for_a_dead_broker_counts_as_offline(own_cluster, topic):
    cluster = own_cluster()
    cluster.create(topic, 6, **{"min.insync.replicas": "3"})
    cluster.kill_all()
    cluster.begin("controller", 1, wait=False)
    for number in (1, 2):
        cluster.begin("broker", number)

    def is_waiting():
        return any("is elected" in finding["summary"] for finding in cluster.findings("offline-partitions"))

    until(is_waiting)
    assert sum(cluster.sample(cluster.node("broker", number), "myelin_partitions_offline") for number in (1, 2)) >= 6
    cluster.begin("broker", 3)
    until(lambda: not cluster.findings("offline-partitions"))
