# SPDX-License-Identifier: Apache-2.0
"""Each request of a transaction is lost once, or its answer is, while real clients go on or abort.

What was committed is there once and in order, what was aborted is not, and no transaction is left open.
"""

import asyncio
import contextlib
import itertools
import json
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass

import pytest
from aiokafka import AIOKafkaProducer
from aiokafka import TopicPartition as AsyncTopicPartition
from confluent_kafka import Consumer, KafkaException, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic
from kafka import KafkaProducer
from kafka.structs import OffsetAndMetadata
from kafka.structs import TopicPartition as PythonTopicPartition

from harness.node import Node, free_ports
from harness.producer import Producer
from harness.waiting import PATIENCE, briefly, until
from transactions.lossy_proxy import (
    ADD_OFFSETS,
    ADD_PARTITIONS,
    END_TXN,
    INIT_PRODUCER_ID,
    PRODUCE,
    TXN_OFFSET_COMMIT,
    LossyProxy,
)

pytestmark = pytest.mark.without_portal

REQUESTS = {
    "InitProducerId": INIT_PRODUCER_ID, "AddPartitionsToTxn": ADD_PARTITIONS, "AddOffsetsToTxn": ADD_OFFSETS,
    "TxnOffsetCommit": TXN_OFFSET_COMMIT, "Produce": PRODUCE, "EndTxn": END_TXN}
# A client that is stuck after a loss gives up after this time, and its application tries again.
ATTEMPT_SECONDS = briefly(30)


class Again(Exception):
    """The same call may succeed."""


class Abortable(Exception):
    """The transaction can only be aborted."""


class Useless(Exception):
    """The application needs a new producer."""


class Confluent:
    """librdkafka, as in Python, Go, .NET, Node and Rust."""

    def __init__(self, bootstrap, name):
        self.topic = name
        self.producer = Producer({
            "bootstrap.servers": bootstrap, "client.id": name, "transactional.id": name, "linger.ms": 0,
            "retry.backoff.ms": 50, "reconnect.backoff.ms": 50, "reconnect.backoff.max.ms": 100, "log_level": 0,
            # Version 2.16 bootstraps anew when no broker is left, and then waits for ever for the old one as the
            # coordinator of the group.
            "metadata.recovery.strategy": "none"})
        self.group = Consumer({"bootstrap.servers": bootstrap, "group.id": name, "log_level": 0})

    @staticmethod
    def call(step, *arguments):
        try:
            return step(*arguments)
        except KafkaException as failure:
            error = failure.args[0]
            if error.txn_requires_abort():
                raise Abortable(error.str()) from failure
            if error.retriable():
                raise Again(error.str()) from failure
            raise Useless(error.str()) from failure

    def begin(self, is_first):
        if is_first:
            self.call(self.producer.init_transactions, ATTEMPT_SECONDS)
        self.call(self.producer.begin_transaction)

    def send(self, value):
        self.call(lambda: self.producer.produce(self.topic, value, partition=0))
        self.producer.poll(0)

    def send_offset(self, offset):
        self.call(
            self.producer.send_offsets_to_transaction, [TopicPartition(self.topic, 0, offset)],
            self.group.consumer_group_metadata(), ATTEMPT_SECONDS)

    def commit(self):
        self.call(self.producer.commit_transaction, ATTEMPT_SECONDS)

    def abort(self):
        self.call(self.producer.abort_transaction, ATTEMPT_SECONDS)

    def close(self):
        self.group.close()


class PurePython:
    """kafka-python."""

    def __init__(self, bootstrap, name):
        self.topic = name
        self.producer = KafkaProducer(
            bootstrap_servers=bootstrap, client_id=name, transactional_id=name, retry_backoff_ms=50,
            reconnect_backoff_ms=50, reconnect_backoff_max_ms=100, max_block_ms=ATTEMPT_SECONDS * 1000)

    @staticmethod
    def call(step, *arguments, **options):
        try:
            return step(*arguments, **options)
        except Exception as failure:
            if "atal" in str(failure) or "Fenced" in type(failure).__name__:
                raise Useless(repr(failure)) from failure
            raise Abortable(repr(failure)) from failure

    def begin(self, is_first):
        if is_first:
            self.call(self.producer.init_transactions)
        self.call(self.producer.begin_transaction)

    def send(self, value):
        self.call(self.producer.send, self.topic, value, partition=0)

    def send_offset(self, offset):
        self.call(
            self.producer.send_offsets_to_transaction,
            {PythonTopicPartition(self.topic, 0): OffsetAndMetadata(offset, "", -1)}, self.topic)

    def commit(self):
        self.call(self.producer.commit_transaction)

    def abort(self):
        self.call(self.producer.abort_transaction)

    def close(self):
        self.producer.close(briefly(1))


class Async:
    """aiokafka."""

    def __init__(self, bootstrap, name):
        self.topic = name
        self.loop = asyncio.new_event_loop()
        self.thread = threading.Thread(target=self.loop.run_forever, daemon=True)
        self.thread.start()
        self.producer = self.run(self.make(bootstrap, name))

    async def make(self, bootstrap, name):
        return AIOKafkaProducer(
            bootstrap_servers=bootstrap, client_id=name, transactional_id=name, retry_backoff_ms=50)

    def run(self, step):
        try:
            return asyncio.run_coroutine_threadsafe(asyncio.wait_for(step, ATTEMPT_SECONDS), self.loop).result()
        except Exception as failure:
            if "Fenced" in type(failure).__name__ or "fatal" in str(failure):
                raise Useless(repr(failure)) from failure
            raise Abortable(repr(failure)) from failure

    def begin(self, is_first):
        if is_first:
            self.run(self.producer.start())
        self.run(self.producer.begin_transaction())

    def send(self, value):
        self.run(self.producer.send(self.topic, value, partition=0))

    def send_offset(self, offset):
        self.run(self.producer.send_offsets_to_transaction(
            {AsyncTopicPartition(self.topic, 0): offset}, self.topic))

    def commit(self):
        self.run(self.producer.commit_transaction())

    def abort(self):
        self.run(self.producer.abort_transaction())

    def close(self):
        try:
            self.run(self.producer.stop())
        except (Abortable, Useless):
            pass
        self.loop.call_soon_threadsafe(self.loop.stop)


class Application:
    """Writes transactions as applications do: what cannot be committed is aborted and written again."""

    def __init__(self, make, name):
        self.make, self.name = make, name
        self.client, self.is_first = make(), True
        self.replaced = []

    def renew(self, failure):
        self.replaced.append(str(failure))
        self.client.close()
        time.sleep(0.2)
        self.client, self.is_first = self.make(), True

    def begin(self):
        self.client.begin(self.is_first)
        self.is_first = False

    def finish(self, step):
        def finished():
            with contextlib.suppress(Again):
                return [step()]
        return until(finished, f"{self.name} needs no more retries")[0]

    def commit(self, value, offset):
        for _ in range(20):
            try:
                self.begin()
                self.client.send(value)
                self.client.send_offset(offset)
                return self.finish(self.client.commit)
            except Abortable:
                try:
                    self.finish(self.client.abort)
                except (Abortable, Useless) as failure:
                    self.renew(failure)
            except Useless as failure:
                self.renew(failure)
        raise AssertionError(f"{self.name}: {value} could not be committed; replaced: {self.replaced}")

    def abandon(self, value, offset, loss):
        """Begins, and aborts as soon as something has been lost."""
        try:
            self.begin()
            self.client.send(value)
            if loss.api in (PRODUCE, ADD_PARTITIONS):
                loss.happened.wait(PATIENCE)
            else:
                self.client.send_offset(offset)
        except (Abortable, Again):
            pass
        try:
            self.finish(self.client.abort)
        except (Abortable, Useless) as failure:
            self.renew(failure)


@pytest.fixture(scope="module")
def lossy():
    (port,) = free_ports(1)
    node = Node(settings={"advertised.listeners": f"PLAINTEXT://127.0.0.1:{port}"}).start()
    proxy = LossyProxy(port, node.kafka_port)
    yield node, proxy
    proxy.close()
    node.close()


def read(bootstrap, topic):
    """All committed records, up to the end, and the offset of the group."""
    with contextlib.closing(Consumer({
            "bootstrap.servers": bootstrap, "group.id": topic, "auto.offset.reset": "earliest",
            "isolation.level": "read_committed", "enable.partition.eof": True, "enable.auto.commit": False})) as reader:
        _, end = reader.get_watermark_offsets(TopicPartition(topic, 0), PATIENCE)

        def whole():
            reader.assign([TopicPartition(topic, 0, 0)])
            values = []
            while (message := reader.poll(PATIENCE)) is not None and not message.error():
                values.append(message.value())
            if reader.position([TopicPartition(topic, 0)])[0].offset >= end:
                return values, reader.committed([TopicPartition(topic, 0)], PATIENCE)[0].offset
        return until(whole, f"no transaction is left open in {topic}, which ends at {end}")


@dataclass(frozen=True)
class Case:
    kind: type
    request: str
    is_answer: bool
    aborts: bool
    is_first: bool

    @property
    def name(self):
        """Of the topic, the group, the client and its transactional id."""
        return "-".join([
            self.kind.__name__, self.request, "answer" if self.is_answer else "request",
            "abort" if self.aborts else "commit", "first" if self.is_first else "later"])

    @property
    def may_need_new_producer(self):
        """After a commit the coordinator cannot tell whether the abort of a transaction that it never heard of is meant for
        the one that it committed: it has to refuse, which librdkafka takes for the end. aiokafka ends whenever it loses the
        connection while it looks for a coordinator."""
        is_unheard_of = self.request == "AddPartitionsToTxn" and self.aborts and not self.is_first
        return is_unheard_of or self.kind is Async


def cases(kind):
    for request, is_answer, aborts, is_first in itertools.product(REQUESTS, *[[False, True]] * 3):
        if is_first or request != "InitProducerId":
            yield Case(kind, request, is_answer, aborts, is_first)


def run(case, proxy):
    """Returns what went wrong, if anything."""
    bootstrap = f"127.0.0.1:{proxy.port}"
    application = Application(lambda: case.kind(bootstrap, case.name), case.name)
    wanted = []
    if not case.is_first:
        application.commit(b"before", 1)
        wanted.append(b"before")
    loss = proxy.lose(case.name, REQUESTS[case.request], case.is_answer)
    healer = heal_after(proxy, case.name, loss)
    if case.aborts:
        application.abandon(b"aborted", 2, loss)
    else:
        application.commit(b"committed", 2)
        wanted.append(b"committed")
    healer.join()
    application.commit(b"after", 3)
    application.client.close()
    found = read(bootstrap, case.name)
    if not loss.happened.is_set():
        return f"{case.name}: no such request"
    if found != ([*wanted, b"after"], 3):
        return f"{case.name}: {found}"
    if application.replaced and not case.may_need_new_producer:
        return f"{case.name}: a new producer was needed: {application.replaced}"
    return None


def heal_after(proxy, name, loss):
    """Lets the client through again half a second after the loss, when it has noticed."""
    def heal():
        loss.happened.wait(PATIENCE)
        time.sleep(0.5)
        proxy.heal(name)
    thread = threading.Thread(target=heal, daemon=True)
    thread.start()
    return thread


@pytest.mark.long
@pytest.mark.parametrize("kind", [Confluent, PurePython, Async])
def test_no_lost_request_or_answer_changes_what_was_committed(lossy, kind):
    node, proxy = lossy
    admin = AdminClient({"bootstrap.servers": f"127.0.0.1:{proxy.port}"})
    for future in admin.create_topics([NewTopic(case.name, 1, 1) for case in cases(kind)]).values():
        future.result(PATIENCE)
    with ThreadPoolExecutor(16) as pool:
        wrong = [one for one in pool.map(lambda case: run(case, proxy), cases(kind)) if one]
    assert not wrong, "\n".join(wrong)
    listed = json.loads(node.myelin("txn", "list", "--state", "Ongoing", "--output", "json").stdout)
    assert listed["transactions"] == []
