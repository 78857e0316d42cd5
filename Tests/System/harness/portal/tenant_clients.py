# SPDX-License-Identifier: Apache-2.0
"""Tenants of a portal, whose applications write and read with a real Kafka client."""

import itertools

from confluent_kafka import Consumer, KafkaError, KafkaException, TopicPartition

from harness.producer import Producer
from harness.waiting import briefly, turns_until

numbers = itertools.count()


def answered(answer, status=200):
    assert answer.status_code == status, answer.text
    return answer.json()


class Team:
    """A new tenant and its administrator."""

    def __init__(self, portal, name, account=None):
        self.account, self.name = account or portal.account(), f"{name}{next(numbers)}"
        answered(self.account.post("tenants", {"name": self.name, "contact": f"#{self.name}"}), 201)

    def get(self, path, **query):
        return answered(self.account.get(path, params=query))

    def topic(self, name, **more):
        return answered(self.account.post(f"tenants/{self.name}/topics", {"name": name, "partitions": 1} | more), 201)["name"]

    def application(self, name):
        return Application(self, answered(self.account.post(f"tenants/{self.name}/applications", {"name": name}), 201))

    def grant(self, application, topic, operation="read", **terms):
        """With `masked=False`, both sides choose full access."""
        wish = {"application": application.name, "operation": operation, "purpose": "Reports", **terms}
        request = answered(application.team.account.post(f"topics/{topic}/access", wish), 202)["request"]
        answered(self.account.post(f"requests/{request}/approve", {"masked": terms.get("masked")}))
        return request


class Application:
    def __init__(self, team, key):
        self.team, self.name, self.registry = team, key["name"], key.get("registryConfig")
        self.config = key["clientConfig"] | {"log_level": 0}

    def write(self, topic, records):
        """Takes the arguments of `Producer.produce` for each record, and returns the errors."""
        producer = Producer(self.config)
        try:
            for record in records:
                producer.produce(topic, **record)
            return producer.refusals()
        except KafkaException as error:
            # An idempotent producer without any right to write gets no id, which is fatal to it.
            if error.args[0].code() != KafkaError._FATAL and not error.args[0].fatal():
                raise
            return [error.args[0]]

    def consumer(self, topic, group, partition=None):
        """With a partition, it reads that one and does not join the group."""
        consumer = Consumer(self.config | {
            "group.id": f"{self.team.name}.{group}", "auto.offset.reset": "earliest", "fetch.wait.max.ms": 50})
        if partition is None:
            consumer.subscribe([topic])
        else:
            consumer.assign([TopicPartition(topic, partition)])
        return consumer

    def read(self, topic, count, group, errors=None, partition=None):
        """Reads and commits `count` records. It goes on after errors if it has a list to put them in."""
        consumer, records = self.consumer(topic, group, partition), []
        try:
            for _ in turns_until(lambda: len(records) >= count, facts=lambda: f"read {len(records)} of {count} records"):
                if (record := consumer.poll(briefly(0.05))) is None:
                    continue
                if record.error():
                    assert errors is not None, record.error()
                    errors.append(record.error())
                else:
                    records.append(record)
            consumer.commit(asynchronous=False)
        finally:
            consumer.close()
        return records


def values(count):
    return [{"value": f"record {number}"} for number in range(count)]
