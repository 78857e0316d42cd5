# SPDX-License-Identifier: Apache-2.0
"""The clients of a run whose fault stays, with the settings that users are told to use."""

import json
from collections.abc import Callable
from contextlib import closing
from pathlib import Path

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaError, TopicPartition

from faults import checker, clients, history
from harness.client_timeouts import SHORT_TIMEOUTS
from harness.cluster import Cluster
from harness.waiting import PATIENCE, turns_until

TIMEOUTS = {"default": {}, "short": SHORT_TIMEOUTS}
# Few records cost little CPU time, and large ones soon use up the space that a broker has preallocated.
RATE = 12
RECORD_BYTES = 16_000
# The offset that an idle group commits before the fault. An active group would overwrite a loss with its next commit.
IDLE_OFFSET = 1


class Application(clients.Clients):
    """A producer, a group's member and a transactional producer, whose coordinator is the broker `victim`."""

    def __init__(self, folder: Path, cluster: Cluster, timeouts: str, victim: int, debug: str) -> None:
        # Every broker leads one partition of each topic, and has a replica of all.
        broker_count = len(cluster.nodes("broker"))
        super().__init__(folder / timeouts, cluster.bootstrap, timeouts, broker_count, RATE, RECORD_BYTES, producers=1)
        self.cluster = cluster
        self.topics = [self.topic, f"{self.topic}-transactions"]

        def name(kind: str, coordinator: Callable[[str], int]) -> str:
            names = (f"{timeouts}-{kind}-{number}" for number in range(100))
            return next(name for name in names if coordinator(name) == victim)

        self.idle_group = name("idle", cluster.coordinator)
        self.roles = [
            ("produce", "0"), ("group", name("active", cluster.coordinator), "0"),
            ("transact", name("id", cluster.transaction_coordinator))]
        self.shared += ["--settings", json.dumps(TIMEOUTS[timeouts] | ({"debug": debug} if debug else {"log_level": 5}))]

    def start(self) -> "Application":
        for topic in self.topics:
            self.cluster.create(topic, self.partitions, replicas=self.partitions, **{"min.insync.replicas": "2"})
        super().start()
        with closing(self._consumer()) as consumer:
            consumer.commit(offsets=[TopicPartition(self.topic, 0, IDLE_OFFSET)], asynchronous=False)
        return self

    def waiting(self, since: float) -> list[str]:
        """What has not succeeded since that time. A commit counts only if it covers a record that was sent since."""
        by_kind = checker.History(history.load(self.folder)).by_kind
        sent = {checker.who(event) for event in by_kind[history.Sent] if event.time > since}
        missing = []
        for partition in range(self.partitions):
            written = [event.offset for event in by_kind[history.Acknowledged]
                       if event.partition == partition and checker.who(event) in sent and event.offset != history.UNKNOWN]
            if not written:
                missing.append(f"write to {self.topic}-{partition}")
            elif not any(event.partition == partition and event.offset > written[0] for event in by_kind[history.Committed]):
                missing.append(f"commit for {self.topic}-{partition}")
        # The first of them may have begun earlier.
        if sum(event.is_committed for event in by_kind[history.Transacted] if event.time > since) < 2:
            missing.append(f"transaction in {self.topics[1]}")
        return missing

    def check(self) -> list[str]:
        """Stops the clients, reads what the cluster has, and returns a sentence for each kind of violation."""
        wrong = self._end(list(self.processes))
        with closing(clients.recorder(self.folder, "log")) as recorder:
            clients.read_log(self.cluster, self.topic, self.partitions, recorder)
        events = history.load(self.folder)
        with closing(self._consumer()) as consumer:
            anomalies = checker.check(events) + checker.transactions(events, self._read_transactions(consumer))
            (idle,) = consumer.committed([TopicPartition(self.topic, 0)], PATIENCE)
        if idle.offset != IDLE_OFFSET:
            wrong.append(f"{self.idle_group} committed offset {IDLE_OFFSET}, and now has {idle.offset}")
        if repeats := checker.repeats(checker.History(events)):
            wrong.append(f"{repeats} records of {self.topic} were stored again under a new producer epoch")
        for name, found in checker.grouped(anomalies, lambda anomaly: anomaly.name):
            wrong.append(f"{len(found)} {name}; the first in {self.topic}-{found[0].partition}: {found[0].text}")
        return wrong

    def _read_transactions(self, consumer: Consumer) -> dict[int, list[int]]:
        read: dict[int, list[int]] = {partition: [] for partition in range(self.partitions)}
        ended: set[int] = set()
        consumer.assign([TopicPartition(self.topics[1], partition, OFFSET_BEGINNING) for partition in read])
        for _ in turns_until(lambda: len(ended) == self.partitions, "every transaction has ended and is read"):
            if (message := consumer.poll(0.1)) is None:
                continue
            if message.error() is None:
                read[message.partition()].append(int(message.value()))
            elif message.error().code() == KafkaError._PARTITION_EOF:
                # The markers of the last transaction may still be on their way.
                _, high = consumer.get_watermark_offsets(TopicPartition(self.topics[1], message.partition()), cached=True)
                if message.offset() >= high:
                    ended.add(message.partition())
        return read

    def _consumer(self) -> Consumer:
        return Consumer({
            **TIMEOUTS["short"], "bootstrap.servers": self.bootstrap, "group.id": self.idle_group, "log_level": 2,
            "enable.auto.commit": False, "enable.partition.eof": True, "isolation.level": "read_committed"})
