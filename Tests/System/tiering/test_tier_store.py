# SPDX-License-Identifier: Apache-2.0
"""A store that is away, slow, full or that refuses: one line in the log, no failed produce, no consumer that is reset,
and a recovery without an operator."""

import subprocess
from contextlib import closing

import pytest
from confluent_kafka import Consumer, TopicPartition

from harness import needs
from harness.node import Node
from harness.object_store import KEY_ID, SECRET_KEY, Bucket
from harness.tiering import CLIENT, QUICK, create, local_start, numbers_in, value, write
from harness.waiting import PATIENCE, briefly, until

pytestmark = pytest.mark.without_portal

FAILS, WORKS = "fails, so new records stay on the local disk", "works again"


@pytest.fixture(scope="module")
def node(bucket):
    with closing(Node(settings=QUICK | bucket.settings, environment=bucket.environment)) as one:
        yield one.start()


def lines(node, start=0):
    """What the node has logged about outages of the store, or about any tier that has stopped."""
    return [line for line in node.errors[start:] if FAILS in line or WORKS in line or "tiered storage of" in line]


def recovers(node, topic, start, cause):
    node.myelin("tier", "flush", topic)
    until(lambda: any(WORKS in line for line in lines(node, start)))
    logged = lines(node, start)
    assert len(logged) == 2, "\n".join(logged)
    began, ended = logged
    assert FAILS in began and cause in began and WORKS in ended


def test_the_store_is_not_asked_until_a_topic_is_tiered_and_then_over_few_connections(node, bucket, topic):
    create(node, f"{topic}-local", {"remote.storage.enable": "false"})
    write(node, f"{topic}-local", range(3))
    assert not bucket.counts
    node.myelin("doctor", check=False)
    assert set(bucket.counts) <= {"CONNECT", "LIST"}, "the doctor only lists objects"
    before = bucket.counts["LIST"]
    node.myelin("doctor", "object-store")
    assert bucket.counts["LIST"] > before, "a check passes only if it has asked"

    create(node, topic, {"myelin.tier.piece.bytes": "100000"})
    write(node, topic, range(90))
    node.myelin("tier", "flush", topic)
    assert bucket.counts["PUT"] >= 30 and bucket.counts["CONNECT"] <= 20


@pytest.mark.parametrize("fault, cause", [
    ("away", "it is unavailable"), pytest.param("full", "it is full", marks=pytest.mark.long),
    pytest.param("refuses", "AccessDenied", marks=pytest.mark.long)])
def test_clients_outlast_a_fault(node, bucket, topic, fault, cause):
    create(node, topic)
    write(node, topic, range(90))
    node.myelin("tier", "flush", topic)
    until(lambda: local_start(node, topic) > 0)
    start, found = len(node.errors), []
    consumer = Consumer(CLIENT | {
        "bootstrap.servers": node.bootstrap, "group.id": "none", "enable.auto.commit": False,
        "auto.offset.reset": "error", "fetch.wait.max.ms": 10})

    def has_read(count):
        for message in consumer.consume(200, briefly(0.05)):
            assert not message.error(), message.error()
            found.append(message.value())
        return len(found) >= count

    with closing(consumer):
        with bucket.failing(fault):
            consumer.assign([TopicPartition(topic, 0, 0)])
            write(node, topic, range(90, 180))
            until(lambda: lines(node, start))
            request_count = bucket.counts.total()
            until(lambda: has_read(0) and bucket.counts.total() > request_count)
            assert local_start(node, topic) <= 90
            for command in (("tier", "status"), ("doctor",)):
                assert cause in node.myelin(*command, check=False).stdout
        recovers(node, topic, start, cause)
        until(lambda: has_read(180))
    assert found == [value(number) for number in range(180)]


@pytest.mark.long
def test_a_store_that_does_not_answer_misses_its_deadline(s3_server, own_node, topic):
    with closing(Bucket(s3_server)) as bucket:
        settings = QUICK | bucket.settings | {"myelin.store.request.timeout.ms": 500}
        node = own_node(settings=settings, environment=bucket.environment)
        with bucket.failing("hangs"):
            create(node, topic)
            write(node, topic, range(40))
            node.says("it is too slow")
            assert sum(FAILS in line for line in node.errors) == 1
            assert numbers_in(node, topic) == list(range(40))
        node.says(WORKS)


@pytest.mark.long
def test_wrong_credentials_are_named_and_can_be_replaced_in_their_file(s3_server, own_node, topic, tmp_path):
    needs.need(s3_server.is_strict, "MinIO is not installed (it comes from micromamba), and moto checks no signatures")
    file = tmp_path / "credentials"
    file.write_text(f"[default]\naws_access_key_id = {KEY_ID}\naws_secret_access_key = made-up-and-wrong\n")
    with closing(Bucket(s3_server)) as bucket:
        environment = dict.fromkeys([*bucket.environment, "AWS_PROFILE", "AWS_ROLE_ARN"], "")
        node = own_node(
            settings=QUICK | bucket.settings, environment=environment | {"AWS_SHARED_CREDENTIALS_FILE": str(file)})
        start = len(node.errors)
        create(node, topic)
        write(node, topic, range(3))
        assert "made-up-and-wrong" not in node.says(FAILS)
        file.write_text(file.read_text().replace("made-up-and-wrong", SECRET_KEY))
        node.says(WORKS)
        recovers(node, topic, start, "SignatureDoesNotMatch")


@pytest.mark.parametrize("settings, message", [
    ({"myelin.store.url": "http://127.0.0.1:9/bucket"}, "must be s3://BUCKET/PREFIX or file:///FOLDER"),
    ({"myelin.store.url": "s3://b", "myelin.store.endpoint": "127.0.0.1:9"}, "must be http://HOST:PORT"),
    ({"myelin.store.url": "s3://b--euw1-az1--x-s3", "myelin.store.endpoint": "http://127.0.0.1:9"}, "S3 Express"),
    ({"myelin.store.endpoint": "http://127.0.0.1:9"}, "needs myelin.store.url")])
def test_a_node_does_not_start_with_a_store_that_it_cannot_name(bucket, settings, message):
    with closing(Node(settings=settings, environment=bucket.environment)) as node:
        result = subprocess.run(node.command(), capture_output=True, text=True, timeout=PATIENCE, env=node.environment)
    assert result.returncode != 0 and message in result.stderr
