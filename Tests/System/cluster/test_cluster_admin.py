# SPDX-License-Identifier: Apache-2.0
"""An administrator's tools on three brokers: replicas, reassignments, elections, the quorum, the ops CLI."""

import json
from typing import Any

import pytest
from confluent_kafka import ElectionType, KafkaError, KafkaException, TopicPartition
from confluent_kafka.admin import AdminClient, NewPartitions, NewTopic
from kafka import KafkaAdminClient
from kafka import TopicPartition as Place

from harness.cluster_records import produce, stored
from harness.inspection import told
from harness.portal.api import Account, Pages
from harness.protocol import cluster_wire
from harness.waiting import PATIENCE, until


@pytest.fixture
def admin(cluster):
    return AdminClient({"bootstrap.servers": cluster.bootstrap})


@pytest.fixture
def python_admin(cluster):
    client = KafkaAdminClient(bootstrap_servers=cluster.bootstrap)
    yield client
    client.close()


# MARK: Topics

def test_replicas_are_on_distinct_brokers_and_racks(cluster, topic):
    cluster.create(topic, 12, replicas=2)
    replicas = [one.replicas for one in cluster.partitions(topic).values()]
    assert all(len(set(brokers)) == 2 for brokers in replicas)
    held = [broker for brokers in replicas for broker in brokers]
    assert {broker: held.count(broker) for broker in (1, 2, 3)} == {1: 8, 2: 8, 3: 8}


def test_more_replicas_than_brokers_are_refused(admin, topic):
    (future,) = admin.create_topics([NewTopic(topic, 1, 4)]).values()
    with pytest.raises(KafkaException) as raised:
        future.result(PATIENCE)
    assert raised.value.args[0].code() == KafkaError.INVALID_REPLICATION_FACTOR


def test_partitions_are_added(cluster, admin, topic):
    cluster.create(topic, 2)
    for future in admin.create_partitions([NewPartitions(topic, 5)]).values():
        future.result(PATIENCE)
    until(lambda: len(cluster.partitions(topic)) == 5, "five partitions")
    cluster.until_in_sync(topic)
    assert len(produce(cluster, topic, 50)) == 50


def test_a_deleted_topic_is_gone_on_every_broker(cluster, admin, topic):
    cluster.create(topic, 3)
    produce(cluster, topic, 30)
    for future in admin.delete_topics([topic]).values():
        future.result(PATIENCE)
    for node in cluster.nodes("broker"):
        client = AdminClient({"bootstrap.servers": node["kafka"]})
        until(lambda: topic not in client.list_topics(timeout=PATIENCE).topics, f"broker {node['id']} forgets it")


# MARK: The cluster

def test_the_cluster_is_described(cluster, admin):
    described = admin.describe_cluster().result(PATIENCE)
    assert described.cluster_id == cluster.metadata().cluster_id
    assert sorted((node.id, node.rack) for node in described.nodes) == [(1, "a"), (2, "b"), (3, "c")]
    addresses = {f"{node.host}:{node.port}" for node in described.nodes}
    assert addresses == set(cluster.bootstrap.split(","))


def test_the_quorum_is_described(cluster, python_admin):
    (topic,) = python_admin.describe_metadata_quorum()["topics"]
    (partition,) = topic["partitions"]
    voters = {voter["replica_id"]: voter["log_end_offset"] for voter in partition["current_voters"]}
    assert set(voters) == {1, 2, 3} and partition["leader_id"] in voters
    assert voters[partition["leader_id"]] >= partition["high_watermark"] > 0
    assert sorted(voters.values())[1] >= partition["high_watermark"], "a majority has what is committed"
    assert {observer["replica_id"] for observer in partition["observers"]} <= {1, 2, 3}


def test_another_controller_takes_over_and_clients_notice_nothing(cluster, topic):
    cluster.create(topic, 3)
    told = produce(cluster, topic, 30)
    before = cluster.partitions(topic)
    old = cluster.active_controller()
    cluster.kill("controller", old)
    new = until(
        lambda: (found := cluster.active_controller()) != old and found, "another controller is active")
    assert new != old
    assert {index: (one.leader, one.epoch) for index, one in cluster.partitions(topic).items()} == {
        index: (one.leader, one.epoch) for index, one in before.items()}
    assert stored(cluster, topic) == told
    cluster.create(f"{topic}-after", 3)


# MARK: Moving and electing

def test_replicas_move_and_records_with_them(own_cluster, topic):
    cluster = own_cluster(brokers=4)
    cluster.create(topic, 2)
    told = produce(cluster, topic, 2000)
    before = cluster.partitions(topic)
    client = KafkaAdminClient(bootstrap_servers=cluster.bootstrap)
    wanted = {}
    for index, one in before.items():
        spare = next(broker for broker in (1, 2, 3, 4) if broker not in one.replicas)
        wanted[index] = [spare, *one.replicas[1:]]
    answers = client.alter_partition_reassignments({Place(topic, index): brokers for index, brokers in wanted.items()})
    assert set(answers.values()) == {None}
    until(
        lambda: {index: one.replicas for index, one in cluster.partitions(topic).items()} == wanted,
        "the replicas are there")
    cluster.until_in_sync(topic)
    assert client.list_partition_reassignments() == {}
    assert stored(cluster, topic) == told
    client.close()


def brokers_known_by(address):
    with cluster_wire.connect(address) as connection:
        return cluster_wire.metadata(connection, None).brokers


@pytest.mark.long
def test_a_reassignment_is_cancelled(own_cluster, topic):
    """The new replica's broker is away, so that the move cannot end by itself."""
    cluster = own_cluster(brokers=4)
    cluster.create(topic)
    produce(cluster, topic, 100)
    before = cluster.partitions(topic)[0].replicas
    spare = next(broker for broker in (1, 2, 3, 4) if broker not in before)
    cluster.kill("broker", spare)
    addresses = [cluster.address(broker) for broker in before]
    # The client asks whatever broker it is told of, and gives up when that one does not answer.
    until(lambda: all(spare not in brokers_known_by(address) for address in addresses), "nobody names it")
    running = ",".join(addresses)
    client = KafkaAdminClient(bootstrap_servers=running)
    client.alter_partition_reassignments({Place(topic, 0): [*before[:2], spare]})
    moves = until(client.list_partition_reassignments, "it is under way")
    (move,) = moves.values()
    assert (move["adding_replicas"], move["removing_replicas"]) == ([spare], [before[2]])
    assert client.alter_partition_reassignments({Place(topic, 0): None}) == {Place(topic, 0): None}
    until(lambda: client.list_partition_reassignments() == {}, "it is over")
    assert cluster.partitions(topic)[0].replicas == before
    client.close()


def test_a_reassignment_to_a_broker_that_is_not_there_is_refused(cluster, python_admin, topic):
    cluster.create(topic)
    before = cluster.partitions(topic)[0].replicas
    answers = python_admin.alter_partition_reassignments({Place(topic, 0): [1, 2, 9]})
    assert answers[Place(topic, 0)].errno == KafkaError.INVALID_REPLICA_ASSIGNMENT
    assert cluster.partitions(topic)[0].replicas == before


def test_the_preferred_leader_is_elected(cluster, admin, topic):
    cluster.create(topic)
    preferred = cluster.partitions(topic)[0].replicas[0]
    cluster.kill("broker", preferred)
    until(lambda: cluster.leader(topic) != preferred, "another leads")
    cluster.begin("broker", preferred)
    cluster.until_in_sync(topic)
    answer = admin.elect_leaders(ElectionType.PREFERRED, [TopicPartition(topic, 0)]).result(PATIENCE)
    assert list(answer.values()) in ([None], [KafkaError.ELECTION_NOT_NEEDED]) or cluster.leader(topic) == preferred
    until(lambda: cluster.leader(topic) == preferred, "the preferred replica leads")


# MARK: The ops CLI


def doctor_results(cluster: Any, *checks: str) -> dict[str, str]:
    return {check["name"]: check["result"] for check in told(cluster, "doctor", *checks)["verdict"]["checks"]}


def test_the_tool_tells_the_same_of_the_cluster_through_every_broker(cluster, topic):
    cluster.create(topic, 3)
    facts = {
        index: (one.leader, one.epoch, one.replicas, sorted(one.isr))
        for index, one in cluster.partitions(topic).items()}
    active = cluster.active_controller()
    for node in cluster.nodes("broker"):
        brokers = told(cluster, "cluster", "brokers", broker=node["id"])["brokers"]
        assert sorted(broker["nodeId"] for broker in brokers) == [1, 2, 3]
        quorum = told(cluster, "cluster", "controllers", broker=node["id"])
        assert quorum["controllerId"] == active
        assert sorted(one["nodeId"] for one in quorum["controllers"] if one["isVoter"]) == [1, 2, 3]
        assert [one["nodeId"] for one in quorum["controllers"] if one["isActive"]] == [active]
        partitions = told(cluster, "partition", "list", topic, broker=node["id"])["partitions"]
        assert {
            one["partition"]: (one["leaderId"], one["leaderEpoch"], one["replicas"], sorted(one["inSyncReplicas"]))
            for one in partitions} == facts


def test_the_tool_produces_and_consumes_through_every_broker(cluster, topic):
    """Whichever is named, the tool finds the leaders."""
    cluster.create(topic, 3)
    for node in cluster.nodes("broker"):
        for partition in range(3):
            cluster.myelin("topic", "produce", topic, "--partition", str(partition), broker=node["id"],
                           input=f"{node['id']}/{partition}\n")
    written = sorted(f"{broker}/{partition}" for broker in (1, 2, 3) for partition in range(3))
    for node in cluster.nodes("broker"):
        read = cluster.myelin("topic", "consume", topic, "--format", "%v\\n", broker=node["id"]).stdout
        assert sorted(read.split()) == written


@pytest.mark.long
def test_a_cluster_that_serves_without_a_broker_is_degraded(own_cluster, topic):
    cluster = own_cluster()
    cluster.create(topic, 3)
    until(lambda: told(cluster, "cluster", "health")["status"] == "healthy", "all is well")
    cluster.kill("broker", 3)
    until(lambda: all(3 not in one.isr for one in cluster.partitions(topic).values()), "it is out of sync")
    until(lambda: told(cluster, "cluster", "health")["status"] == "degraded", "the others lead")
    cluster.myelin("cluster", "health")  # with status 0
    checks = {one["name"]: one for one in told(cluster, "cluster", "health")["checks"]}
    behind = checks["under-replicated-partitions"]
    assert f"{topic}-0, {topic}-1, {topic}-2" in behind["summary"], behind
    assert behind["remedy"] == "Start the brokers that are down: 3."
    short = told(cluster, "partition", "list", topic, "--under-replicated")["partitions"]
    assert [one["partition"] for one in short] == [0, 1, 2]
    # The doctor names the cause, not each topic that suffers from it.
    findings = told(cluster, "doctor")["findings"]
    assert [one["subject"] for one in findings if one["severity"] != "info" and one["check"] != "disk-space"] == [
        "broker 3"], findings
    # It does not vouch for a broker that has told it nothing.
    assert doctor_results(cluster, "log-directory", "offline-partitions") == {"log-directory": "unknown", "offline-partitions": "passed"}


@pytest.mark.long
def test_health_notices_a_dead_controller_at_once_and_knows_what_it_cannot_know(own_cluster):
    cluster = own_cluster(controllers=3)
    until(lambda: told(cluster, "cluster", "health")["status"] == "healthy", "all is well")
    active = cluster.active_controller()
    first, second = (number for number in (1, 2, 3) if number != active)

    def checks():
        return {one["name"]: one for one in told(cluster, "cluster", "health")["checks"]}

    cluster.kill("controller", first)
    quorum = checks()["quorum"]
    assert quorum["status"] == "degraded" and f"Controller {first} does not answer" in quorum["summary"], quorum
    cluster.kill("controller", second)
    found = until(
        lambda: (now := checks())["quorum"]["status"] == "unhealthy" and now, "no controller is active")
    assert {name for name, one in found.items() if one["status"] == "unknown"} == {
        "offline-partitions", "under-replicated-partitions", "fenced-brokers", "under-min-in-sync"}
    assert doctor_results(cluster, "offline-partitions", "fenced-brokers", "log-directory") == {
        "offline-partitions": "unknown", "fenced-brokers": "unknown", "log-directory": "passed"}


def test_the_controllers_tell_the_settings_that_they_decide_by(cluster):
    explained = told(cluster, "config", "explain", "default.replication.factor")
    assert (explained["value"], explained["origin"]) == ("3", "file")
    alone = cluster.myelin("config", "alter", "--broker", "1", "--set", "default.replication.factor=1", "--dry-run")
    assert "changes nothing on one broker" in alone.stderr


def test_one_replica_takes_acks_all_whatever_min_insync_replicas_says(cluster, topic):
    cluster.create(topic, 1, 1, **{"min.insync.replicas": "2"})
    assert len(produce(cluster, topic, 5)) == 5
    assert told(cluster, "partition", "list", topic, "--under-min-in-sync")["partitions"] == []


def test_the_settings_of_a_broker_that_there_is_not_are_refused(cluster):
    described = cluster.myelin("config", "describe", "--broker", "9", check=False)
    assert described.returncode == 1 and "there is no broker 9" in described.stderr, described.stderr


@pytest.mark.long
def test_a_controller_gets_a_vote_only_where_it_answers(own_cluster):
    cluster = own_cluster(brokers=1, controllers=1)
    cluster.tool("add-controller")
    newcomer, voter = cluster.node("controller", 2), cluster.node("controller", 1)

    def observers():
        controllers = told(cluster, "cluster", "controllers")["controllers"]
        return [one["endpoints"] for one in controllers if not one["isVoter"]]

    ((endpoint,),) = until(observers, "it follows")
    assert f"{endpoint['host']}:{endpoint['port']}" == newcomer["rpc"]
    refused = cluster.myelin("cluster", "controllers", "add", "2", voter["rpc"], "--yes", check=False)
    assert refused.returncode == 1 and "this is controller 1, not 2" in refused.stderr, refused.stderr
    cluster.myelin("cluster", "controllers", "add", "2", newcomer["rpc"], "--yes")


def test_the_tool_moves_replicas_and_elects_the_preferred_leader(cluster, topic):
    cluster.create(topic)
    first, second, third = cluster.partitions(topic)[0].replicas
    cluster.myelin("partition", "move", f"{topic}:0", "--replicas", f"{third},{first},{second}", "--yes")
    assert cluster.partitions(topic)[0].replicas == [third, first, second]
    cluster.myelin("partition", "elect-leader", f"{topic}:0")
    until(lambda: cluster.leader(topic) == third, "the first replica leads")


def test_a_partition_with_fewer_replicas_than_the_others_is_found(cluster, topic):
    cluster.create(topic, 3)
    cluster.myelin("partition", "move", f"{topic}:1", "--replicas", str(cluster.leader(topic, 1)), "--yes")
    findings = told(cluster, "doctor", "uneven-replication")["findings"]
    (finding,) = [one for one in findings if one["subject"] == f"topic {topic}"]
    assert finding["severity"] == "warning" and f"{topic}-1 " in finding["summary"], finding


@pytest.mark.long
def test_a_broker_is_drained_and_forgotten(own_cluster, topic):
    cluster = own_cluster(brokers=4, portals=1, settings={"myelin.portal.password.cost": 4})
    cluster.create(topic, 8)
    records = produce(cluster, topic, 800)
    address, page = cluster.node("portal", 1)["portal"], "/cluster/reassignments"
    operator = Pages(address, Account(address, "root@example.com"))
    until(lambda: "Broker 4, with" in operator.text(page), "the portal has seen the brokers")
    operator.submit(page, "/cluster/drain", broker="3")
    until(lambda: "Drain of broker 3" in operator.text(page), "the page shows the drain")
    operator.submit(page, "/cluster/drain", broker="3", undo="on")
    cluster.myelin("cluster", "drain", "4", "--yes")
    assert all(4 not in one.replicas for one in cluster.partitions(topic).values())
    cluster.stop("broker", 4)
    until(lambda: 4 not in cluster.metadata().brokers, "it is fenced")
    cluster.myelin("cluster", "brokers", "unregister", "4", "--yes")
    assert sorted(one["nodeId"] for one in told(cluster, "cluster", "brokers")["brokers"]) == [1, 2, 3]
    assert stored(cluster, topic) == records


@pytest.mark.long
def test_a_lone_controller_with_an_emptied_folder_is_found(own_cluster):
    cluster = own_cluster(brokers=1, controllers=1)
    # Each takes some records of the metadata log; a new one begins with fewer.
    for number in range(10):
        cluster.create(f"topic-{number}", 1, 1)
    folder = cluster.directory / "controller-1" / "data"
    cluster.stop("controller", 1)
    folder.rename(folder.with_name("old"))
    cluster.begin("controller", 1)

    def found():
        findings = told(cluster, "doctor", "quorum")["findings"]
        return [one for one in findings if "runs on a new or restored folder" in one["summary"]]

    (finding,) = until(found, "the doctor finds it")
    assert (finding["severity"], finding["subject"]) == ("critical", "controller 1")


def test_the_status_of_a_local_cluster_names_every_process(cluster):
    assert json.loads(cluster.tool("status", "--output", "json").stdout)["nodes"] == cluster.nodes()
    assert cluster.tool("status").stdout.count(" ready ") == 6
