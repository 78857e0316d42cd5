# SPDX-License-Identifier: Apache-2.0
"""Two teams who never met the platform team, on a secure cluster of three brokers: from registration to each other's events."""

import contextlib
import itertools
import subprocess
import time
from types import SimpleNamespace
from urllib.parse import unquote

import pytest
from confluent_kafka import Consumer, KafkaError, KafkaException, TopicPartition
from confluent_kafka.admin import AdminClient

from harness import needs
from harness.cluster import Cluster
from harness.portal.api import Account
from harness.portal.browser import Browser
from harness.portal.first_steps import register, run, snippet, start
from harness.producer import Producer
from harness.waiting import PATIENCE, PROMISED, briefly, until

numbers = itertools.count()


@pytest.fixture(scope="module")
def secure():
    with contextlib.closing(Cluster(secure=True, portals=1)) as cluster:
        yield cluster.start()


class Steps:
    """How long each step takes; printed with `pytest -s`, and when the test fails."""

    def __init__(self):
        self.total = 0

    @contextlib.contextmanager
    def __call__(self, name):
        start = time.monotonic()
        yield
        took = time.monotonic() - start
        self.total += took
        print(f"{took * 1000:7.0f} ms  {name}")


def portal_address(cluster):
    (address,) = [node["portal"] for node in cluster.nodes("portal")]
    return address


def newcomer(cluster):
    return Account(
        portal_address(cluster), f"new-{next(numbers)}@example.com", authorities=str(cluster.directory / "ca.pem"))


def made(answer):
    assert answer.status_code in (200, 201, 202), answer.text
    return answer.json()


def write(config, topic, text):
    """Returns when all replicas in sync have it."""
    producer = Producer(config)
    producer.produce(topic, text)
    assert producer.flush(PATIENCE) == 0


def reader(config, topic, partitions):
    consumer = Consumer(config | {"group.id": config["sasl.username"] + ".reader", "enable.partition.eof": True})
    consumer.assign([TopicPartition(topic, number, 0) for number in range(partitions)])
    return consumer


def read(consumer, partitions):
    """All records of a topic."""
    found, ended = [], 0
    while ended < partitions:
        record = consumer.poll(PATIENCE)
        assert record is not None, "no answer"
        if record.error() and record.error().code() == KafkaError._PARTITION_EOF:
            ended += 1
        elif record.error():
            raise KafkaException(record.error())
        else:
            found.append(record.value().decode())
    return sorted(found)


def is_refused(record):
    return record and record.error() and record.error().code() == KafkaError.TOPIC_AUTHORIZATION_FAILED


def kcat(config, *arguments, text=None):
    options = [part for name, value in config.items() for part in ("-X", f"{name}={value}")]
    needs.program("kcat")
    result = subprocess.run(["kcat", *arguments, *options], input=text, capture_output=True, text=True, timeout=PATIENCE)
    assert result.returncode == 0, result.stderr
    return result.stdout


def may_see(cluster, config, topic):
    """What each broker says when the application asks it for a topic."""
    for node in cluster.nodes("broker"):
        client = AdminClient(config | {"bootstrap.servers": node["kafka"], "log_level": 0})
        yield client.list_topics(topic, timeout=PATIENCE).topics[topic].error is None


@pytest.mark.long
def test_two_teams_help_themselves(secure):
    step = Steps()
    with step("Ann registers and signs in"):
        ann = newcomer(secure)
    with step("she makes a tenant"):
        made(ann.post("tenants", {"name": "sales"}))
    with step("she makes an application, and gets its key"):
        shop = made(ann.post("tenants/sales/applications", {"name": "shop"}))["clientConfig"]
    with step("she makes a topic"):
        topic = made(ann.post("tenants/sales/topics", {
            "name": "orders", "partitions": 3, "description": "Orders as they come in"}))
    assert topic == {"name": "sales.orders", "state": "ready"}
    with step("her application writes the first event"):
        write(shop, "sales.orders", "one coffee")
    print(f"{step.total * 1000:7.0f} ms  from nothing to the first event")
    kcat(shop, "-P", "-t", "sales.orders", text="one tea")

    bob = newcomer(secure)
    made(bob.post("tenants", {"name": "reports"}))
    daily = made(bob.post("tenants/reports/applications", {"name": "daily"}))["clientConfig"]
    with step("Bob finds the topic"):
        (found,) = made(bob.get("topics", params={"search": "orders come"}))["items"]
    assert (found["name"], found["tenant"]) == ("sales.orders", "sales")
    assert set(may_see(secure, daily, "sales.orders")) == {False}
    with step("he asks for access"):
        request = made(bob.post("topics/sales.orders/access", {
            "application": "reports.daily", "operation": "read", "purpose": "Sales of the day"}))["request"]
    assert [item["id"] for item in made(ann.get("requests"))["items"] if item["awaitsMe"]] == [request]
    with step("Ann grants it, and every broker knows"):
        made(ann.post(f"requests/{request}/approve"))
        until(lambda: all(may_see(secure, daily, "sales.orders")), "the application may read", seconds=PROMISED)
    with step("his application reads"):
        consumer = reader(daily, "sales.orders", 3)
        assert read(consumer, 3) == ["one coffee", "one tea"]
    assert sorted(kcat(daily, "-C", "-e", "-q", "-t", "sales.orders").split("\n")) == ["", "one coffee", "one tea"]
    with pytest.raises(KafkaException, match="TOPIC_AUTHORIZATION_FAILED"):
        write(daily, "sales.orders", "one that is not his to write")

    with step("Ann ends the access, and every broker refuses"):
        made(ann.post(f"requests/{request}/revoke"))
        until(lambda: not any(may_see(secure, daily, "sales.orders")), "no broker lets it read", seconds=PROMISED)
    until(lambda: is_refused(consumer.poll(briefly(1))), "the open consumer is refused too", seconds=PROMISED)
    assert read(reader(shop, "sales.orders", 3), 3) == ["one coffee", "one tea"]


@pytest.mark.long
def test_the_pages_lead_to_a_first_event(secure, tmp_path):
    # The first account administers the platform, and gets another Home.
    newcomer(secure)
    with contextlib.closing(Browser()) as browser:
        # The portal's certificate is signed by the cluster's own authority.
        browser.call("Security.setIgnoreCertificateErrors", ignore=True)
        browser.show(1280)
        register(browser, SimpleNamespace(address=portal_address(secure)), "Cleo")
        start(browser, "tickets", "sold", "office")
        browser.click("=Create all three")
        link = browser.run("document.querySelector('a[download]').href")
        (tmp_path / "myelin-ca.pem").write_text(unquote(link.split(",")[1]))
        for language in ("curl", "kcat", "Python"):
            done = run(snippet(browser, language), language, tmp_path)
            assert done.returncode == 0, done.stderr
        browser.wait_for("#arrival", 'Your record has arrived: {"store"')
