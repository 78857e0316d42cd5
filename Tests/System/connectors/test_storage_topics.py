# SPDX-License-Identifier: Apache-2.0
"""The storage topics of Kafka Connect belong to their worker under any name."""

from collections.abc import Iterator
from contextlib import closing

import pytest
from confluent_kafka import KafkaError
from confluent_kafka.admin import (
    AclBindingFilter,
    AclOperation,
    AclPermissionType,
    AdminClient,
    ResourcePatternType,
    ResourceType,
)

from harness.lake.outside_catalog import OutsideCatalog
from harness.lake.workers import PROMPT, Table
from harness.portal.api import Pages, Portal
from harness.portal.command_line import tool_json
from harness.portal.tenant_clients import Application, Team, answered
from harness.programs import create
from harness.waiting import PATIENCE, briefly, until

COMPACT = {"cleanup.policy": "compact"}
CONNECTOR = {"key": "connector-orders", "value": '{"properties":{"connector.class":"Postgres","password":"made-up-4711"}}'}


@pytest.fixture(scope="module")
def catalog() -> Iterator[OutsideCatalog]:
    with closing(OutsideCatalog()) as made:
        yield made


@pytest.fixture(scope="module")
def portal(catalog: OutsideCatalog) -> Iterator[Portal]:
    with closing(Portal(**PROMPT, **{"myelin.usage.interval.ms": 200, "myelin.lake.catalog.url": catalog.url})) as made:
        yield made


def is_denied(application: Application, topic: str) -> bool:
    admin = AdminClient(application.config)
    error = admin.list_topics(topic, timeout=PATIENCE).topics[topic].error
    return error is not None and error.code() == KafkaError.TOPIC_AUTHORIZATION_FAILED


def test_the_portal_recognizes_the_topics_of_an_undeclared_worker(portal: Portal) -> None:
    shop = Team(portal, "shop")
    worker = shop.application("cdc")
    other = shop.application("other")
    granted = Team(portal, "reports").application("sums")
    data, offsets, status, settings = (f"{shop.name}.{name}" for name in "abcd")
    for topic, partitions, records in (
        (data, 1, [{"key": "order-1", "value": "{}"}, CONNECTOR, {"key": "order-2", "value": "{}"}]),
        (offsets, 3, [{"key": '["orders",{"server":"db"}]', "value": '{"lsn":7}'}]),
        (status, 2, [{"key": "status-connector-orders", "value": '{"state":"RUNNING"}'}]),
        (settings, 1, []),
    ):
        create(worker.config, topic, COMPACT, partitions)
        assert not worker.write(topic, records)
    shop.get(f"topics/{settings}")
    shop.grant(granted, settings)
    assert not worker.write(settings, [CONNECTOR])

    until(lambda: all(is_denied(other, topic) for topic in (settings, offsets, status)))
    assert is_denied(granted, settings) and not is_denied(other, data)
    assert not any(is_denied(worker, topic) for topic in (settings, offsets, status))
    assert b"made-up-4711" in worker.read(settings, 1, "check", partition=0)[0].value()
    for person in (shop.account, portal.administrator):
        assert "storage topic" in answered(person.get(f"topics/{settings}/records"), 403)["detail"]
        assert f"Only {worker.name} can use it" in person.get("notices").text

    tool_json(portal, portal.administrator, "topic", "workers", settings, "--open")
    assert not is_denied(granted, settings) and not is_denied(other, settings)


def test_a_team_names_the_worker_before_it_starts(portal: Portal) -> None:
    shop = Team(portal, "shop")
    first = shop.application("first")
    second = shop.application("second")
    topic = shop.topic("connect-configs", settings=COMPACT)
    tool_json(portal, shop.account, "topic", "workers", topic, "--app", first.name)
    assert is_denied(second, topic) and not is_denied(first, topic)
    page = Pages(portal.address, shop.account).submit(f"/topics/{topic}/edit", f"/topics/{topic}/workers", applications=second.name)
    assert "It is withheld" in page and "needs no schema" in page and "Add a schema" not in page
    assert is_denied(first, topic) and not is_denied(second, topic)


@pytest.mark.long
def test_forged_records_only_withhold_a_table(portal: Portal, catalog: OutsideCatalog) -> None:
    shop = Team(portal, "shop")
    forger = shop.application("forger")
    topic = shop.topic("prices", settings=COMPACT)
    assert not forger.write(topic, [{"key": "tea", "value": "kept"}])
    table = Table(shop.account, topic)
    until(lambda: catalog.snapshots(table.name))
    assert not forger.write(topic, [CONNECTOR] * 2)
    until(lambda: table.name in catalog.emptied)
    assert "storage topic" in shop.account.post("sql", {"query": f"SELECT * FROM {table.name}"}).text

    Pages(portal.address, portal.administrator).submit(f"/topics/{topic}/edit", f"/topics/{topic}/open")
    assert "kept" in table.load().scan().to_arrow()["_value"].to_pylist()
    until(lambda: "current-snapshot-id" in catalog.tables[table.name])


def test_a_reader_of_all_topics_gets_neither_a_workers_passwords_nor_the_portals(portal: Portal) -> None:
    shop = Team(portal, "shop")
    key = shop.account.post(f"tenants/{shop.name}/applications", {"name": "cdc", "program": "connect"})
    worker, auditor = Application(shop, answered(key, 201)), Team(portal, "audit").application("reader")
    settings, offsets = f"{worker.name}-configs", f"{worker.name}-offsets"
    for topic in (settings, offsets):
        create(worker.config, topic, COMPACT, 1)
        assert not worker.write(topic, [CONNECTOR])
    portal.node.myelin("acl", "allow", "--user", auditor.name, "--operation", "describe,read", "--topic", "*", "--topic", f"{shop.name}.*")

    def is_refused(application: Application, topic: str) -> bool:
        with closing(application.consumer(topic, "check", partition=0)) as consumer:
            error = until(lambda: consumer.poll(briefly(0.2)), "an answer").error()
            return bool(error) and error.code() == KafkaError.TOPIC_AUTHORIZATION_FAILED

    assert is_refused(auditor, settings) and is_refused(auditor, "_portal")
    assert not is_refused(auditor, offsets) and not is_refused(worker, settings)

    admin = AdminClient({"bootstrap.servers": portal.node.bootstrap})
    every_rule = AclBindingFilter(ResourceType.TOPIC, settings, ResourcePatternType.LITERAL, None, None, AclOperation.ANY, AclPermissionType.ANY)
    assert admin.delete_acls([every_rule])[every_rule].exception(PATIENCE).args[0].code() == KafkaError.POLICY_VIOLATION

    # A worker of an earlier release has no mark.
    portal.node.myelin("acl", "remove", "--role", "myelin-wildcards", "--topic", settings, "--yes")
    portal.node.restart()
    until(lambda: settings in portal.node.myelin("acl", "list", "--role", "myelin-wildcards").stdout, "the portal marks the topic")
