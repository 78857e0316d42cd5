# SPDX-License-Identifier: Apache-2.0
"""A team's topic with schemas, and its records as the portal finds them."""

import json

import requests
from confluent_kafka import Consumer, TopicPartition

from harness.portal.api_world import new_key, tenant_of
from harness.portal.tenant_clients import answered
from harness.producer import Producer
from harness.waiting import PATIENCE

ID = {"name": "id", "type": "int", "doc": "The order's number"}
EMAIL = {"name": "email", "type": "string"}
NOTE = {"name": "note", "type": ["null", "string"], "default": None}


def registry(portal, method, path, body=None):
    return answered(requests.request(method, f"{portal.node.registry}/{path}", json=body, timeout=PATIENCE))


def parts(team, **query):
    """The answers of a scan, until there is nothing more to scan."""
    while True:
        answer = team.account.get(f"topics/{team.topic}/records", params=query)
        assert answer.status_code == 200, answer.text
        yield answer.json()
        if "next" not in answer.json():
            return
        query["cursor"] = answer.json()["next"]


def found(team, **query):
    return [item for part in parts(team, **query) for item in part["items"]]


def record(*fields, name="Order"):
    return json.dumps({"type": "record", "name": name, "fields": fields})


class Team:
    """A tenant with one member, one application and one topic."""

    def __init__(self, portal, **topic):
        self.account = portal.account()
        self.name = tenant_of(self.account)
        self.key = new_key(self.account, self.name)
        self.topic = self.create("orders", **topic)
        self.schemas = f"topics/{self.topic}/schemas/value"

    def create(self, name, **topic):
        answer = self.account.post(f"tenants/{self.name}/topics", {"name": name, "partitions": 1, **topic})
        assert answer.status_code == 201, answer.text
        return answer.json()["name"]

    def register(self, schema, part="value", **more):
        answer = self.account.post(f"topics/{self.topic}/schemas/{part}/versions", {"schema": schema, **more})
        assert answer.status_code == 201, answer.text
        return answer.json()

    def check(self, schema):
        answer = self.account.post(f"{self.schemas}/check", {"schema": schema})
        assert answer.status_code == 200, answer.text
        return answer.json()

    def set(self, part="value", **rules):
        return self.account.call("PATCH", f"topics/{self.topic}/schemas/{part}", rules)

    def let_in(self, other, operation, **more):
        wish = {"application": other.key["name"], "operation": operation, "purpose": "Reports", **more}
        request = other.account.post(f"topics/{self.topic}/access", wish).json()["request"]
        assert self.account.post(f"requests/{request}/approve", {"masked": more.get("masked")}).status_code == 200

    def produce(self, value, **more):
        producer = Producer(self.key["clientConfig"])
        producer.produce(self.topic, value, **more)
        assert producer.flush(PATIENCE) == 0

    def commit(self, topic, group):
        consumer = Consumer(self.key["clientConfig"] | {"group.id": group})
        consumer.commit(offsets=[TopicPartition(topic, 0, 0)], asynchronous=False)
        consumer.close()

    def records(self):
        return self.account.get(f"topics/{self.topic}/records").json()["items"][::-1]


def tag(version):
    return b"\0" + version["id"].to_bytes(4, "big")
