# SPDX-License-Identifier: Apache-2.0
"""A cluster that has lost its controller quorum, and one whose folders come back from different times."""

import json
import re
import shutil
import subprocess
from pathlib import Path

import pytest
from confluent_kafka import Consumer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic

from harness.cluster_records import produce, stored
from harness.node import BINARIES, clean_environment
from harness.waiting import PATIENCE, until


def recover(cluster, number, *arguments):
    return subprocess.run(
        [BINARIES / "myelin-controller", "recover", "--config", cluster.node("controller", number)["config"], *arguments],
        capture_output=True, text=True, timeout=PATIENCE, env=clean_environment())


def until_quorum_is_missed(cluster, number):
    until(lambda: "quorum-is-lost: passed" in recover(cluster, number).stdout, "the brokers miss the quorum")


def topics(cluster):
    return {name for name in AdminClient(cluster.client).list_topics(timeout=PATIENCE).topics if name[0] != "_"}


def copy(source, target):
    subprocess.run(["cp", "-a", "--sparse=always", source, target], check=True)


def put_back(backup, folder):
    shutil.rmtree(folder)
    Path(backup).rename(folder)


def test_a_survivor_that_was_behind_gets_the_rest_from_the_brokers(own_cluster):
    cluster = own_cluster(controllers=3, brokers=2, secure=True)
    cluster.myelin("topic", "create", "early", "--replication-factor", "2")
    cluster.kill("controller", 3)
    until(lambda: cluster.myelin("topic", "create", "late", check=False).returncode == 0 or "late" in topics(cluster))
    cluster.myelin("acl", "deny", "--user", "guest", "--operation", "read", "--topic", "late")
    cluster.myelin("topic", "produce", "late", input="one\ntwo\n")
    refused = recover(cluster, 3, "--yes")
    assert refused.returncode == 2 and "controller:" in refused.stdout, refused
    brokers = [node["pid"] for node in cluster.nodes("broker")]

    cluster.kill("controller", 1)
    cluster.kill("controller", 2)
    until_quorum_is_missed(cluster, 3)
    done = recover(cluster, 3, "--yes")
    assert done.returncode == 0 and "metadata: passed: 2 of 2 brokers compared" in done.stdout, done
    assert "the broker at" in done.stdout
    cluster.begin("controller", 3)
    until(lambda: cluster.myelin("topic", "create", "after", check=False).returncode == 0 or "after" in topics(cluster))
    assert [node["pid"] for node in cluster.nodes("broker")] == brokers

    # A broker that starts has only what the rebuilt quorum tells it.
    cluster.stop("broker", 1)
    cluster.begin("broker", 1)
    assert "guest" in cluster.myelin("acl", "list", broker=1).stdout
    consumed = cluster.myelin("topic", "consume", "late", "--from", "earliest", "--until", "end", broker=1)
    assert sorted(consumed.stdout.split()) == ["one", "two"]
    assert cluster.tool("start", "controller", "1", check=False).returncode != 0
    assert "has since been rebuilt" in cluster.log("controller", 1)


def test_a_broker_that_cannot_vouch_for_the_metadata_is_a_loss_to_accept(own_cluster, topic):
    cluster = own_cluster(brokers=2)
    cluster.create(topic, replicas=2)
    produce(cluster, topic, 10)
    cluster.kill("controller", 1)
    cluster.kill("broker", 2)
    until_quorum_is_missed(cluster, 1)
    refused = recover(cluster, 1, "--yes")
    assert refused.returncode == 2 and "--accept broker:2" in refused.stderr, refused
    mistaken = recover(cluster, 1, "--yes", "--accept", "broker:2", "--accept", "broker:1")
    assert mistaken.returncode == 2 and "no loss 'broker:1'" in mistaken.stderr, mistaken
    assert recover(cluster, 1, "--yes", "--accept", "broker:2").returncode == 0
    cluster.begin("controller", 1)
    cluster.begin("broker", 2)
    # The unseen broker may have led in any of the next epochs.
    until(lambda: cluster.partitions(topic)[0].epoch > 65_000, "the epochs skip ahead", lambda: cluster.partitions(topic))
    cluster.until_in_sync(topic, 2)
    assert sorted(stored(cluster, topic)) == list(range(10))
    assert produce(cluster, topic, 1) == {0: (0, 10)}


def test_a_group_whose_offsets_are_newer_than_the_restored_log_skips_nothing(own_cluster, topic, tmp_path):
    cluster = own_cluster(brokers=2, settings={"offsets.topic.num.partitions": 1, "offsets.topic.replication.factor": 1})
    other = 3 - cluster.coordinator("billing")
    admin = AdminClient(cluster.client)
    admin.create_topics([NewTopic(topic, 1, replica_assignment=[[other]])])[topic].result(PATIENCE)
    folder = cluster.node("broker", other)["data"]

    def with_group(group, action):
        consumer = Consumer(cluster.client | {"group.id": group})
        try:
            return action(consumer)
        finally:
            consumer.close()

    def commit(group, **epoch):
        with_group(group, lambda one: one.commit(offsets=[TopicPartition(topic, 0, 30, **epoch)], asynchronous=False))

    def committed(group):
        return with_group(group, lambda one: one.committed([TopicPartition(topic, 0)], PATIENCE)[0].offset)

    produce(cluster, topic, 10)
    cluster.pause("broker", other)
    copy(folder, tmp_path / "backup")
    cluster.resume("broker", other)
    produce(cluster, topic, 20)
    commit("billing", leader_epoch=cluster.partitions(topic)[0].epoch)
    commit("without-epoch")
    cluster.kill_all()
    put_back(tmp_path / "backup", folder)
    cluster.tool("up")

    until(lambda: committed("billing") == 10, "the group is back at the log's end", lambda: committed("billing"))
    result = cluster.myelin("doctor", "stranded-groups", "--output", "json", check=False)
    assert result.returncode == 1, result
    doctor = json.loads(result.stdout)
    (check,) = doctor["verdict"]["checks"]
    assert check["result"] == "failed" and [flaw["name"] for flaw in check["flaws"]] == ["group:without-epoch"]
    cluster.myelin(*doctor["findings"][0]["command"].split()[1:], "--yes")
    assert committed("without-epoch") == 10
    assert "2 of 2 brokers compared" in cluster.myelin("doctor", "stranded-groups", "--evidence").stdout


def test_brokers_refuse_a_restored_controller_until_its_loss_is_accepted(own_cluster, topic, tmp_path):
    cluster = own_cluster(brokers=2)
    cluster.create(topic, replicas=2)
    folder = cluster.node("controller", 1)["data"]
    cluster.stop("controller", 1)
    copy(folder, tmp_path / "backup")
    cluster.begin("controller", 1)
    cluster.create("late", replicas=2)
    produce(cluster, "late", 1)
    produce(cluster, topic, 10)
    cluster.stop("broker", 2)
    cluster.kill("controller", 1)
    put_back(tmp_path / "backup", folder)
    cluster.begin("controller", 1)
    cluster.begin("broker", 2, wait=False)
    for number in (1, 2):
        until(lambda: "lack metadata that this broker has seen" in cluster.log("broker", number), "the broker says why")

    # Broker 1 has run all the time, and would save the metadata if the recovery could reach it.
    cluster.stop("controller", 1)
    cluster.pause("broker", 1)
    done = recover(cluster, 1, "--yes", "--accept", "broker:1", "--accept", "broker:2")
    cluster.resume("broker", 1)
    assert done.returncode == 0, done
    cluster.begin("controller", 1)
    for broker in cluster.nodes("broker"):
        until(lambda: any(log.stat().st_size for log in Path(broker["data"]).glob("late-0.*.stray/*.log")), "it is kept")
    until(lambda: cluster.partitions(topic)[0].epoch > 65_000, "the epochs skip ahead")
    cluster.until_in_sync(topic, 2)
    assert produce(cluster, topic, 1) == {0: (0, 10)}


def test_a_standalone_node_refuses_an_older_metadata_log_until_its_loss_is_accepted(own_node, tmp_path):
    node = own_node()
    folder = Path(node.data) / "__cluster_metadata-0"
    node.myelin("topic", "create", "early")
    node.stop()
    copy(folder, tmp_path / "backup")
    node.start()
    node.myelin("topic", "create", "late")
    node.myelin("topic", "produce", "early", input="one\n")
    node.stop()
    put_back(tmp_path / "backup", folder)
    refused = subprocess.run(node.command(), capture_output=True, text=True, timeout=PATIENCE, env=node.environment)
    assert refused.returncode > 0 and "is older than the rest of the data folder" in refused.stderr, refused
    node.settings["myelin.journal.accept.loss"] = re.findall(r"accept\.loss=(metadata[\w-]+)", refused.stderr)[-1]
    node.start()
    node.myelin("topic", "produce", "early", input="two\n")
    assert node.myelin("topic", "consume", "early", "--from", "earliest", "--until", "end").stdout.split() == ["one", "two"]
    assert list(Path(node.data).glob("late-0.*.stray"))


@pytest.mark.long
def test_controllers_with_new_disks_and_the_initial_voters_begin_no_empty_cluster(own_cluster, topic):
    cluster = own_cluster(controllers=3, brokers=1)
    cluster.create(topic, replicas=1)
    for number in (1, 2, 3):
        cluster.kill("controller", number)
    for number in (1, 2):
        shutil.rmtree(cluster.node("controller", number)["data"])
        cluster.begin("controller", number, wait=False)
    for number in (1, 2):
        until(lambda: "this one has an empty folder" in cluster.log("controller", number), "the controller says why it waits")
        cluster.kill("controller", number)
    until_quorum_is_missed(cluster, 3)
    assert recover(cluster, 3, "--yes").returncode == 0
    cluster.begin("controller", 3)
    cluster.begin("controller", 1, wait=False)
    address = cluster.node("controller", 1)["rpc"]
    until(lambda: cluster.myelin("cluster", "controllers", "add", "1", address, "--yes", check=False).returncode == 0)
    assert topic in topics(cluster)
