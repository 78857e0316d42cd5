# SPDX-License-Identifier: Apache-2.0
"""A mirror has the records of its source at the same offsets, whatever happens to either side or between them."""

import threading
from collections.abc import Iterator
from contextlib import closing, contextmanager

import pytest
from confluent_kafka import KafkaException

from harness import links
from harness.cluster import Cluster
from harness.http_reads import look_up, value_of
from harness.links import Site, assert_same, until_trouble
from harness.producer import Producer
from harness.waiting import PATIENCE, briefly, until

pytestmark = pytest.mark.without_portal


@pytest.fixture(scope="module")
def source():
    with closing(Site("eu-west", settings={"log.cleaner.backoff.ms": 50})) as site:
        yield site.start()


@pytest.fixture
def mirrored(source, target, topic):
    """A topic with three records, which a link of the same name has mirrored."""
    links.create(source, topic)
    links.produce(source, topic, ["a", "b", "c"])
    links.link(target, source, topic, topic)
    links.until_mirrored(source, target, topic)
    yield topic
    source.proxy.heal()
    target.myelin("link", "pause", topic)


@contextmanager
def writing(site, topic, partitions) -> Iterator[None]:
    """An idempotent producer writes all the time, also while its cluster is down."""
    producer = Producer({**links.quiet(site), "enable.idempotence": True, "reconnect.backoff.max.ms": 200})
    done = threading.Event()

    def write():
        number = 0
        while not done.wait(briefly(0.005)):
            producer.produce(topic, f"{number}", partition=number % partitions)
            number += 1

    thread = threading.Thread(target=write)
    thread.start()
    try:
        yield
    finally:
        done.set()
        thread.join()
    assert producer.flush(PATIENCE) == 0


def until_it_grows(site, topic):
    before = until(lambda: links.ends(site, topic), f"{topic} has leaders")
    until(lambda: (now := links.ends(site, topic)) and all(now[index] > before[index] for index in now), f"{topic} grows")


def until_well(target, name, topic):
    until(lambda: links.mirror(target, name, topic)["trouble"] is None, f"{topic} has no trouble")


def test_every_codec_and_every_part_of_a_record_arrives(source, target, topic):
    links.create(source, topic, 2)
    links.link(target, source, topic, topic)
    for codec in ("none", "gzip", "snappy", "lz4", "zstd"):
        producer = Producer({**source.client, "compression.type": codec})
        for number in range(50):
            value = None if number == 7 else f"{codec} {'x' * number}"
            producer.produce(
                topic, value, f"key-{number}", number % 2, timestamp=1_700_000_000_000 + number, headers=[("n", f"{number}")])
        assert producer.flush(PATIENCE) == 0
    links.produce(source, topic, [b"\xff" * 900_000])
    assert_same(source, target, topic)
    assert len(links.dump(target, topic)) == 251


def test_readers_of_a_mirror_see_transactions_as_on_the_source(source, target, mirrored):
    first, second = links.transactional(source, "first"), links.transactional(source, "second")
    links.transact(first, mirrored, ["aborted"], commit=False)
    links.transact(first, mirrored, ["open"], commit=None)
    links.transact(second, mirrored, ["committed"], commit=True)
    assert_same(source, target, mirrored)
    assert links.values(target, mirrored) == [b"a", b"b", b"c", b"aborted", b"open", b"committed"]
    assert links.values(target, mirrored, committed=True) == [b"a", b"b", b"c"]
    first.commit_transaction()
    until(lambda: links.values(target, mirrored, committed=True)[3:] == [b"open", b"committed"], "the commit arrives")
    assert_same(source, target, mirrored)


def test_the_gaps_of_compaction_stay(source, target, topic):
    links.create(source, topic, settings={"cleanup.policy": "compact", "segment.ms": "100", "min.cleanable.dirty.ratio": "0.01"})
    links.produce(source, topic, [("once", "kept")])
    for turn in range(4):
        links.produce(source, topic, [(f"key-{number % 5}", f"{turn}") for number in range(40)])
    later = iter(range(10_000))

    def is_compacted():
        links.produce(source, topic, [(f"later-{next(later)}", "rolls the segment")])
        return sum(record.key.startswith(b"key-") for record in links.dump(source, topic).values()) == 5

    until(is_compacted, "the source is compacted")
    links.link(target, source, topic, topic)
    assert_same(source, target, topic)
    assert sorted(links.dump(target, topic))[:2] == [(0, 0), (0, 156)]
    # A key that the mirror lacks may be on its way.
    assert [look_up(site.registry, topic, "never").status_code for site in (source, target)] == [404, 409]
    assert value_of(target.registry, topic, "once") == "kept"


def test_a_log_that_begins_inside_a_batch_begins_there_on_the_mirror(source, target, topic):
    links.create(source, topic, 2)
    for partition in (0, 1):
        for _ in range(2):
            links.produce(source, topic, map(str, range(10)), partition, {"linger.ms": 100})
    source.myelin("topic", "trim", topic, "--partitions", "0", "--before", "13", "--yes")
    source.myelin("topic", "trim", topic, "--partitions", "1", "--before", "20", "--yes")
    links.link(target, source, topic, topic)
    assert_same(source, target, topic)
    assert min(links.dump(target, topic)) == (0, 13)
    assert links.produce(source, topic, ["next"], 1) == [20]
    assert_same(source, target, topic)


def test_a_mirror_refuses_producers(source, target, mirrored):
    for settings in ({}, {"enable.idempotence": True}):
        with pytest.raises(KafkaException) as refusal:
            links.produce(target, mirrored, ["mine"], settings=settings)
        assert not refusal.value.args[0].retriable()
    assert_same(source, target, mirrored)


@pytest.mark.long
def test_a_source_that_is_cut_off_is_reported_and_caught_up_with(source, target, mirrored):
    source.proxy.cut()
    links.produce(source, mirrored, ["meanwhile"])
    assert source.link_address in until_trouble(target, mirrored, mirrored, "unreachable")["message"]
    assert links.values(target, mirrored) == [b"a", b"b", b"c"]
    source.proxy.heal()
    assert_same(source, target, mirrored)
    until_well(target, mirrored, mirrored)


@pytest.mark.long
def test_a_source_that_falls_silent_is_reported_and_caught_up_with(source, target, mirrored):
    source.proxy.hold()
    links.produce(source, mirrored, ["meanwhile"])
    until_trouble(target, mirrored, mirrored, "unreachable")
    source.proxy.heal()
    assert_same(source, target, mirrored)


def test_a_topic_that_is_deleted_and_made_again_stops_its_mirror(source, target, mirrored):
    source.myelin("topic", "delete", mirrored, "--yes")
    until_trouble(target, mirrored, mirrored, "deleted")
    links.create(source, mirrored)
    links.produce(source, mirrored, map(str, range(10)))
    until_trouble(target, mirrored, mirrored, "recreated")
    assert links.values(target, mirrored) == [b"a", b"b", b"c"]


def test_kill_9_on_either_side_loses_and_repeats_nothing(source, target, topic):
    links.create(source, topic, 3)
    links.link(target, source, topic, topic)
    with writing(source, topic, 3):
        for victim in (target, source):
            until_it_grows(target, topic)
            victim.restart(kill=True)
        until_it_grows(target, topic)
    assert_same(source, target, topic)


@pytest.mark.long
def test_a_new_leader_on_the_target_goes_on(source, own_cluster, topic):
    target = own_cluster(controllers=1)
    links.create(source, topic, 3)
    links.link(target, source, topic, topic)
    target.until_in_sync(topic)
    with writing(source, topic, 3):
        until_it_grows(target, topic)
        leader = target.leader(topic)
        target.kill("broker", leader)
        until(lambda: target.leader(topic) != leader, "another broker leads")
        until_it_grows(target, topic)
        target.begin("broker", leader)
        target.until_in_sync(topic)
    assert_same(source, target, topic)


@pytest.mark.long
def test_a_new_leader_on_the_source_is_followed(own_cluster, target, topic):
    source = own_cluster(controllers=1)
    source.create(topic, 3)
    links.link(target, source, topic, topic)
    with writing(source, topic, 3):
        for end in (source.kill, source.stop):
            until_it_grows(target, topic)
            leader = source.leader(topic)
            end("broker", leader)
            until(lambda leader=leader: source.leader(topic) != leader, "another broker leads")
            until_it_grows(target, topic)
            source.begin("broker", leader)
            source.until_in_sync(topic)
    assert_same(source, target, topic)


@pytest.mark.long
def test_a_source_that_is_not_myelin_is_mirrored(target, topic):
    """librdkafka's mock cluster is another implementation of the protocol, with three brokers and older versions."""
    producer = Producer({"test.mock.num.brokers": 3, "log_level": 0})
    brokers = producer.list_topics(topic, timeout=PATIENCE).brokers.values()

    class Foreign:
        bootstrap = ",".join(f"{broker.host}:{broker.port}" for broker in brokers)
        client = {"bootstrap.servers": bootstrap}

    for partition in range(4):
        links.produce(Foreign, topic, map(str, range(20)), partition, {"compression.type": "lz4"})
    target.myelin("link", "create", topic, "--source", Foreign.bootstrap, "--topics", topic)
    links.produce(Foreign, topic, ["later"])
    assert_same(Foreign, target, topic)
    assert len(links.dump(target, topic)) == 81
    target.myelin("link", "pause", topic)


@pytest.mark.long
@pytest.mark.parametrize("secure", [False, True])
def test_a_local_cluster_starts_with_a_standby(secure):
    primary, standby = (Cluster(brokers=1, controllers=1, portals=1, secure=secure) for _ in range(2))
    standby.directory.rmdir()
    standby.directory = primary.directory / "standby"
    primary.flags += ["--region", "eu-west", "--standby", "eu-north"]
    with closing(primary.start()):
        links.create(primary, "orders")
        links.produce(primary, "orders", ["a"])
        assert_same(primary, standby, "orders")
        primary.tool("down")
        assert not any(node["pid"] for node in standby.nodes())
        primary.tool("up")
        links.produce(primary, "orders", ["b"])
        assert_same(primary, standby, "orders")
        assert [links.tool(one, "link", "status")["region"] for one in (primary, standby)] == ["eu-west", "eu-north"]
        assert "portal" in links.status(standby, "primary")["parts"]
