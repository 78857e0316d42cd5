# SPDX-License-Identifier: Apache-2.0
"""Consumer groups whose coordinator dies: members and committed offsets are with the next one."""


import pytest
from confluent_kafka import Consumer, ConsumerGroupTopicPartitions, KafkaException, TopicPartition
from confluent_kafka.admin import AdminClient

from harness.cluster_records import produce
from harness.group_members import consumer, poll_until
from harness.waiting import briefly, until


def committed(cluster, group, topic, partitions):
    """Committed offsets as the present coordinator tells them."""
    asked = ConsumerGroupTopicPartitions(group, [TopicPartition(topic, partition) for partition in range(partitions)])
    admin = AdminClient({"bootstrap.servers": cluster.bootstrap})
    failures = []

    def answers():
        try:
            return [future.result(briefly(10)) for future in admin.list_consumer_group_offsets([asked]).values()]
        except (KafkaException, TimeoutError) as failure:
            failures.append(failure)
    (answer,) = until(answers, "the coordinator tells the offsets", lambda: failures[-1])
    return {place.partition: place.offset for place in answer.topic_partitions}


def places(read):
    """A rebalance in the middle may give records twice."""
    return {(message.partition(), message.offset()) for part in read for message in part}


def commit(member):
    """Commits what was read; a coordinator on its way makes the client try again."""
    return {place.partition: place.offset for place in member.commit(asynchronous=False) if place.error is None}


def classic_member(cluster, group):
    return consumer(cluster, group, **{"session.timeout.ms": 30_000})


def modern_member(cluster, group):
    return Consumer({
        "bootstrap.servers": cluster.bootstrap, "group.id": group, "group.protocol": "consumer",
        "auto.offset.reset": "earliest", "enable.auto.commit": False})


# Not "pause": of a frozen coordinator, which keeps its connections open, a client hears nothing until its own clock ends
# the session, whatever the next coordinator does.
@pytest.mark.parametrize("end, make", [("kill", classic_member), ("stop", classic_member), ("kill", modern_member)])
def test_members_and_offsets_survive_their_coordinator(cluster, topic, end, make):
    cluster.create(topic, 4)
    produce(cluster, topic, 400)
    revocations = []
    members = [make(cluster, topic) for _ in range(2)]
    for member in members:
        member.subscribe([topic], on_revoke=lambda _, places: revocations.append(places))
    poll_until(
        members, lambda read: len(places(read)) == 400 and all(len(one.assignment()) == 2 for one in members))
    done = {}
    for member in members:
        done |= commit(member)
    assert done == {partition: 100 for partition in range(4)}
    revocations.clear()

    old = cluster.coordinator(topic)
    getattr(cluster, end)("broker", old)
    until(lambda: cluster.coordinator(topic) != old, "another broker coordinates")
    assert committed(cluster, topic, topic, 4) == done
    produce(cluster, topic, 40)
    new = {(partition, offset) for partition in range(4) for offset in range(100, 110)}
    poll_until(members, lambda more: places(more) >= new)
    # The next coordinator knows the members: nobody lost a partition.
    assert revocations == [] and all(len(member.assignment()) == 2 for member in members)
    done = {}
    for member in members:
        done |= commit(member)
    assert committed(cluster, topic, topic, 4) == {partition: 110 for partition in range(4)} == done
    for member in members:
        member.close()


@pytest.mark.long
def test_offsets_survive_all_nodes(cluster, topic):
    cluster.create(topic, 2)
    produce(cluster, topic, 100)
    member = consumer(cluster, topic)
    member.subscribe([topic])
    poll_until([member], lambda read: len(read[0]) == 100)
    assert commit(member) == {0: 50, 1: 50}
    member.close()
    cluster.tool("kill", "broker", "all")
    cluster.tool("kill", "controller", "all")
    cluster.tool("up")
    assert committed(cluster, topic, topic, 2) == {0: 50, 1: 50}
    again = consumer(cluster, topic)
    again.subscribe([topic])
    produce(cluster, topic, 10)
    (rest,) = poll_until([again], lambda rest: len(rest[0]) == 10)
    assert sorted(message.offset() for message in rest) == sorted([50, 51, 52, 53, 54] * 2)
    again.close()


@pytest.mark.long
def test_groups_are_spread_over_the_brokers_also_one_that_was_down_at_first(own_cluster):
    cluster = own_cluster(controllers=1, settings={"myelin.balance.interval.ms": 1000})
    cluster.stop("broker", 3)
    cluster.coordinator("group")
    cluster.begin("broker", 3)
    cluster.until_in_sync("__consumer_offsets")

    def are_spread():
        cluster.myelin("partition", "elect-leader", "--all", check=False)
        return {cluster.coordinator(f"group-{number}") for number in range(40)} == {1, 2, 3}

    until(are_spread, "every broker coordinates a group")
