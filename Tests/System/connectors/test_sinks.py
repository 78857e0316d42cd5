# SPDX-License-Identifier: Apache-2.0
"""Sinks in the graph of copies, and lineage through connectors. Kafka clients stand in for the connectors' tasks."""

import json
import re
from collections.abc import Iterator
from contextlib import closing
from typing import Any

import pytest
from confluent_kafka import KafkaError
from requests import Response

from harness.portal.api import Pages, Portal
from harness.portal.fake_connect import SOURCE, FakeConnect, sink
from harness.portal.tenant_clients import Application, Team, answered, values
from harness.waiting import briefly, until

ERASABLE = {"myelin.erasure.subject": "key"}
IN_EUROPE = {"myelin.residency": "eu-*"}


@pytest.fixture(scope="module")
def portal() -> Iterator[Portal]:
    with closing(Portal(**{"myelin.region": "eu-west", "myelin.usage.interval.ms": 200})) as made:
        yield made


class Shop(Team):
    """A team with a worker."""

    def __init__(self, portal: Portal, worker: FakeConnect) -> None:
        super().__init__(portal, "shop")
        self.portal = portal
        self.worker = worker
        self.till = self.application("till")
        self.move("eu-west")

    def move(self, region: str, **more: str) -> None:
        registration = {"url": self.worker.url, "region": region, "accept": ["keys"]}
        answered(self.portal.administrator.call("PUT", f"tenants/{self.name}/connect", registration | more))

    def put(self, name: str, config: dict[str, str]) -> Response:
        return self.account.call("PUT", f"tenants/{self.name}/connectors/{name}", {"config": config, "format": "json"})

    def task(self, name: str) -> Application:
        """A client with the login and the client id that the worker got."""
        config = self.worker.connectors[name].config
        login = dict(re.findall(r'(\w+)="([^"]+)"', config["producer.override.sasl.jaas.config"]))
        own = {f"sasl.{part}": text for part, text in login.items()} | {"client.id": config.get("consumer.override.client.id", name)}
        return Application(self, {"name": login["username"], "clientConfig": self.till.config | own})

    def is_barred(self, name: str, topic: str) -> bool:
        with closing(self.task(name).consumer(topic, "probe", partition=0)) as consumer:
            [record] = until(lambda: consumer.consume(1, briefly(0.05)))
            return record.error() is not None and record.error().code() == KafkaError.TOPIC_AUTHORIZATION_FAILED

    def erase(self, topic: str) -> dict[str, Any]:
        path = "erasures/" + answered(self.account.post("erasures", {"topic": topic, "subjects": ["ann"]}), 202)["id"]
        until(lambda: self.get(path)["stage"] == "certified")
        return self.get(path)

    def sinks_of(self, topic: str) -> list[str]:
        return [place["topic"] for place in self.get(f"topics/{topic}/places")["places"] if place["kind"] == "sink"]

    def tool(self, *arguments: str) -> str:
        token = self.account.session.headers["authorization"].split()[1]
        return self.portal.node.myelin(*arguments, environment={"MYELIN_PORTAL": self.portal.address, "MYELIN_TOKEN": token}).stdout


@pytest.fixture
def shop(portal: Portal) -> Iterator[Shop]:
    with FakeConnect() as worker:
        yield Shop(portal, worker)


def test_a_residency_and_a_sink_refuse_each_other_and_a_sink_reads_only_what_is_announced(shop: Shop) -> None:
    bound, free = shop.topic("bound", settings=IN_EUROPE), shop.topic("free")
    assert not shop.till.write(bound, values(1)) + shop.till.write(free, values(1))
    shop.move("us-east")
    assert "us-east" in answered(shop.put("out", sink(bound)), 409)["detail"]
    assert not shop.worker.connectors and not shop.sinks_of(bound)
    answered(shop.put("out", sink(free)))
    assert shop.sinks_of(free) == [f"{shop.name}.out"]
    later = shop.account.call("PATCH", f"topics/{free}", {"settings": IN_EUROPE})
    assert 400 <= later.status_code < 500 and f"sink {shop.name}.out" in later.text, later.text
    assert shop.is_barred("out", bound) and not shop.is_barred("out", free)


@pytest.mark.long
def test_a_sink_is_held_back_while_its_worker_is_abroad(shop: Shop) -> None:
    topic = shop.topic("orders", settings=IN_EUROPE)
    assert not shop.till.write(topic, values(1))
    answered(shop.put("out", sink(topic)))
    for region, is_abroad in [("us-east", True), ("eu-north", False)]:
        shop.move(region)
        until(lambda: shop.get(f"sinks/{shop.name}.out")["region"] == region)
        # The move has ended its key, and only a save gives it another.
        answered(shop.put("out", sink(topic)), 409 if is_abroad else 200)
        assert shop.get(f"tenants/{shop.name}/connectors/out")["needsKey"] if is_abroad else not shop.is_barred("out", topic)
        assert ("sink.refused" in json.dumps(shop.get("notices"))) == is_abroad


@pytest.mark.long
def test_certificates_name_a_sink_until_it_is_forgotten(portal: Portal, shop: Shop) -> None:
    topic, name = shop.topic("people", settings=ERASABLE), f"{shop.name}.out"
    assert not shop.till.write(topic, [{"key": "ann", "value": "{}"}])
    answered(shop.put("out", sink(topic)))
    first = shop.erase(topic)
    assert first["result"] == "unknown" and name in shop.get(f"erasures/{first['id']}/certificate")["certificate"]
    assert "sink.erasure" in json.dumps(shop.get("notices"))
    pages = Pages(portal.address, shop.account)
    pages.submit(f"/sinks/{name}", f"/sinks/{name}", **{f"erasure-{first['id']}": "on", "note": "TICKET-1"})
    assert "TICKET-1" in pages.text(f"/erasures/{first['id']}") and name in pages.text("/sinks")
    assert shop.get(f"erasures/{first['id']}")["result"] == "unknown" and "sink.erasure" not in json.dumps(shop.get("notices"))

    answered(shop.account.call("DELETE", f"sinks/{name}"), 409)
    assert shop.account.call("DELETE", f"tenants/{shop.name}/connectors/out").ok
    second = shop.erase(topic)
    assert second["result"] == "unknown" and second["id"] in shop.tool("sink", "show", name)
    shop.tool("sink", "confirm", name, second["id"], "--yes")
    assert shop.get(f"erasures/{second['id']}")["sinks"][0]["confirmedBy"] == shop.account.email
    request = portal.administrator.post("privacy-requests", {"kind": "find", "subjects": ["ann"]}).json()["id"]
    until(lambda: "behind a sink connector" in portal.administrator.get(f"privacy-requests/{request}").text)

    assert "deleted" in shop.tool("sink", "list")
    shop.tool("sink", "forget", name, "--yes")
    assert shop.erase(topic)["result"] == "passed"


@pytest.mark.long
def test_lineage_runs_from_the_source_system_to_the_sink(portal: Portal, shop: Shop) -> None:
    answered(shop.put("cdc", SOURCE))
    topic = shop.topic("cdc.public.customers")
    answered(shop.put("out", sink(topic)))
    assert not shop.task("cdc").write(topic, values(1))
    shop.task("out").read(topic, 1, "out", partition=0)
    until(lambda: len(shop.get(f"topics/{topic}/lineage")["graph"].get("systems", [])) == 2)
    for text in Pages(portal.address, shop.account).text(f"/topics/{topic}/lineage"), shop.tool("lineage", topic):
        assert "PostgreSQL 127.0.0.1:5432/shop" in text and "MongoDB 127.0.0.1:27017/reports" in text and "s3cret" not in text
    source, target = shop.get(f"tenants/{shop.name}/openlineage")["items"]
    assert source["inputs"] == [{"namespace": "postgres://127.0.0.1:5432", "name": "shop.public.customers"}]
    assert source["outputs"] == target["inputs"]
    assert target["outputs"] == [{"namespace": "mongodb://127.0.0.1:27017", "name": "reports"}]


@pytest.mark.long
def test_connectors_that_were_made_on_a_worker_are_kept_apart(shop: Shop) -> None:
    people, captured = shop.topic("people", settings=IN_EUROPE | ERASABLE), shop.topic("captured")
    key = shop.account.post(f"tenants/{shop.name}/applications", {"name": "connect", "program": "connect"})
    worker = Application(shop, answered(key, 201))
    shop.worker.add("out", sink(people))
    shop.worker.add("cdc", SOURCE).topics = [captured]
    shop.move("us-east", application=worker.name)
    assert not shop.till.write(people, values(1)) + worker.write(captured, values(1))
    worker.read(people, 1, "out", partition=0)
    until(lambda: all("systems" in shop.get(f"topics/{topic}/lineage")["graph"] for topic in (people, captured)))
    assert not shop.get(f"topics/{people}/impact")["topics"]
    until(lambda: "sink.refused" in json.dumps(shop.get("notices")))
    assert [each["sink"] for each in shop.erase(people)["sinks"]] == [f"{worker.name}.out"]
