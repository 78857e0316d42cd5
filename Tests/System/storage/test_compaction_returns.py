# SPDX-License-Identifier: Apache-2.0
"""What was deleted stays deleted when a broker or a portal returns after compaction has removed the deletion."""

import shutil
from collections.abc import Callable
from pathlib import Path

import pytest
from confluent_kafka.admin import ResourceType

from harness.cluster import Cluster
from harness.compaction import SETTINGS, TOPIC, close_segment, produce, read, table
from harness.object_store import Bucket
from harness.portal.api import PASSWORD, Account
from harness.producer import Producer
from harness.tiering import QUICK, alter
from harness.waiting import PATIENCE, until

FORGETFUL = TOPIC | {"delete.retention.ms": "1", "min.cleanable.dirty.ratio": "0", "min.insync.replicas": "1"}
PAIR = SETTINGS | {"transaction.state.log.num.partitions": 1, "min.insync.replicas": 1}
Clusters = Callable[..., Cluster]


def compact(cluster: Cluster, topic: str, broker: int) -> None:
    """Has `broker` make the passes that remove a transaction's records, give its marker a horizon, and remove that."""
    def pass_count() -> int:
        return cluster.log("broker", broker).count(f"{topic}-0: compacted")

    def is_done() -> bool:
        close_segment(cluster.bootstrap, topic)
        return pass_count() >= goal
    goal = pass_count() + 5
    until(is_done)


def hand_over(cluster: Cluster, topic: str, broker: int) -> None:
    """Starts one of two brokers, and stops the other once both are in sync."""
    cluster.begin("broker", broker)
    cluster.until_in_sync(topic, 2)
    cluster.stop("broker", 3 - broker)
    until(lambda: cluster.leader(topic) == broker)


def values(cluster: Cluster, topic: str) -> dict[str, bytes]:
    return {key: value for key, value in table(read(cluster.bootstrap, topic)).items() if key != "end"}


def test_a_returning_replica_revives_no_key_and_commits_no_aborted_record(own_cluster: Clusters, topic: str) -> None:
    cluster = own_cluster(brokers=2, settings=PAIR)
    cluster.create(topic, 1, 2, **FORGETFUL)
    produce(cluster.bootstrap, topic, [("deleted", b"1"), ("kept", b"1")])
    producer = Producer({"bootstrap.servers": cluster.bootstrap, "transactional.id": "ledger"})
    producer.init_transactions(PATIENCE)
    producer.begin_transaction()
    producer.produce(topic, key="aborted", value="1")
    producer.flush(PATIENCE)
    cluster.stop("broker", 1)
    producer.abort_transaction(PATIENCE)
    producer.begin_transaction()
    producer.produce(topic, key="committed", value="1")
    producer.commit_transaction(PATIENCE)
    produce(cluster.bootstrap, topic, [("deleted", None)])
    compact(cluster, topic, 2)
    assert "deleted" not in [key for _, key, _ in read(cluster.bootstrap, topic)], "an absent replica holds nothing back"
    hand_over(cluster, topic, 1)
    assert values(cluster, topic) == {"kept": b"1", "committed": b"1"}


def test_a_revoked_token_stays_revoked_when_a_broker_and_a_portal_return(own_cluster: Clusters) -> None:
    cluster = own_cluster(brokers=2, portals=2, settings=PAIR | {"myelin.portal.password.cost": 4})
    ann = Account(cluster.node("portal", 1)["portal"], "ann@example.com")
    leaked = ann.post("tokens", {"email": ann.email, "password": PASSWORD, "label": "leaked"}).json()["token"]
    identity = next(one["id"] for one in ann.get("tokens").json()["items"] if one.get("label") == "leaked")

    def status(portal: int) -> int:
        thief = Account(cluster.node("portal", portal)["portal"])
        return thief.get("tokens", headers={"authorization": f"Bearer {leaked}"}).status_code

    def is_purged() -> bool:
        ann.read_only()
        return f"token/{identity}" not in [key for _, key, _ in read(cluster.bootstrap, "_portal")]

    until(lambda: status(2) == 200)
    alter(cluster, "_portal", FORGETFUL)
    cluster.until_in_sync("_portal", 2)
    cluster.stop("portal", 2)
    cluster.stop("broker", 1)
    ann.call("DELETE", f"tokens/{identity}").raise_for_status()
    until(is_purged)
    cluster.kill("portal", 1)
    shutil.rmtree(cluster.node("portal", 1)["data"])
    hand_over(cluster, "_portal", 1)
    cluster.begin("portal", 1)
    assert status(1) == 401
    cluster.begin("portal", 2)
    until(lambda: status(2) == 401, "the portal that kept its index refuses the token")


@pytest.mark.long
@pytest.mark.parametrize("is_elected", [False, True])
def test_an_old_copy_of_a_folder_revives_no_key(own_cluster: Clusters, topic: str, is_elected: bool) -> None:
    cluster = own_cluster(brokers=2, settings=PAIR)
    cluster.create(topic, 1, 2, **FORGETFUL)
    produce(cluster.bootstrap, topic, [("deleted", b"1"), ("kept", b"1")])
    folder, backup = cluster.node("broker", 1)["data"], cluster.directory / "backup"
    cluster.kill("broker", 1)
    shutil.copytree(folder, backup)
    cluster.begin("broker", 1)
    produce(cluster.bootstrap, topic, [("deleted", None)])
    cluster.until_in_sync(topic, 2)
    compact(cluster, topic, 2)
    if is_elected:
        cluster.stop("broker", 2)
    cluster.stop("broker", 1)
    shutil.rmtree(folder)
    shutil.copytree(backup, folder)
    if is_elected:
        cluster.begin("broker", 2)
        cluster.begin("broker", 1)
        # The old copy is not eligible, and neither is the replica that stopped first.
        cluster.myelin("partition", "elect-leader", "--all", "--unclean", "--yes")
        cluster.until_in_sync(topic, 2)
        cluster.stop("broker", 1)
    hand_over(cluster, topic, 1)
    assert values(cluster, topic) == {"kept": b"1"}


@pytest.mark.long
def test_an_unclean_election_brings_back_the_value_that_a_lost_one_replaced(own_cluster: Clusters, topic: str) -> None:
    cluster = own_cluster(brokers=2, settings=PAIR)
    cluster.create(topic, 1, 2, **FORGETFUL)
    produce(cluster.bootstrap, topic, [("key", b"old"), ("kept", b"1")])
    cluster.stop("broker", 2)
    produce(cluster.bootstrap, topic, [("key", b"lost")])
    compact(cluster, topic, 1)
    cluster.stop("broker", 1)
    cluster.begin("broker", 2)
    until(lambda: cluster.partitions(topic)[0].leader < 0)
    cluster.myelin("partition", "elect-leader", topic, "--unclean", "--yes")
    close_segment(cluster.bootstrap, topic)
    hand_over(cluster, topic, 1)
    assert values(cluster, topic) == {"key": b"old", "kept": b"1"}


@pytest.mark.long
def test_a_leader_keeps_tombstones_for_a_slow_copy_and_says_so(own_cluster: Clusters, topic: str) -> None:
    cluster = own_cluster(brokers=2, settings=PAIR)
    cluster.create(topic, 1, 2, **FORGETFUL, **{"leader.replication.throttled.replicas": "*"})
    cluster.stop("broker", 1)
    produce(cluster.bootstrap, topic, [("deleted", b"1")] + [(f"key-{number}", b"x" * 100_000) for number in range(40)])
    alter(cluster, "2", {"leader.replication.throttled.rate": 1_000}, ResourceType.BROKER)
    cluster.begin("broker", 1)
    until(lambda: cluster.sample(cluster.node("broker", 2), "myelin_cleaner_tombstones_held") == 1)
    assert "until broker 1 has caught up" in cluster.myelin("doctor", "uncleanable-partitions", check=False).stdout
    produce(cluster.bootstrap, topic, [("deleted", None)])
    compact(cluster, topic, 2)
    assert [value for _, key, value in read(cluster.bootstrap, topic) if key == "deleted"] == [None]
    cluster.stop("broker", 1)
    compact(cluster, topic, 2)
    assert "deleted" not in [key for _, key, _ in read(cluster.bootstrap, topic)]


@pytest.mark.long
def test_a_first_upload_does_not_join_two_logs(own_cluster: Clusters, bucket: Bucket, topic: str) -> None:
    cluster = own_cluster(brokers=2, settings=PAIR | QUICK | bucket.settings, environment=bucket.environment)
    cluster.create(topic, 1, 2, **FORGETFUL)
    # The preferred leader never compacts, and uploads for one turn only.
    first = cluster.leader(topic)
    cluster.set({"log.cleaner.backoff.ms": 3_600_000, "remote.log.manager.copy.max.bytes.per.second": 1})
    cluster.stop("broker", first)
    cluster.begin("broker", first)
    kept = {f"key-{number}": b"x" * 40_000 for number in range(20)}
    for record in [("deleted", b"1"), *kept.items(), ("deleted", None)]:
        produce(cluster.bootstrap, topic, [record])
    cluster.until_in_sync(topic, 2)
    compact(cluster, topic, 3 - first)
    cluster.myelin("partition", "elect-leader", topic)
    until(lambda: cluster.leader(topic) == first)
    alter(cluster, topic, {"remote.storage.enable": "true", "myelin.tier.piece.bytes": 50_000, "local.retention.ms": 1})
    until(lambda: any(name.endswith(".piece") and topic in name for name in bucket.objects()))
    cluster.stop("broker", first)
    cluster.myelin("tier", "flush", topic)
    folder = Path(cluster.node("broker", 3 - first)["data"]) / f"{topic}-0"
    until(lambda: not (folder / f"{0:020}.log").exists(), "the first records are only in the tier")
    assert values(cluster, topic) == kept
