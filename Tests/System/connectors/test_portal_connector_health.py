# SPDX-License-Identifier: Apache-2.0
"""What keeps a capture safe, and the health of running connectors (docs/reference/connectors.md)."""

import re
from contextlib import closing

import pytest
from confluent_kafka import Consumer, TopicPartition

from connectors.teams import Team, notices
from harness.portal.api import Portal
from harness.portal.fake_connect import SOURCE, sink
from harness.portal.tenant_clients import answered
from harness.producer import Producer
from harness.waiting import PATIENCE, until

FORM = {"host": "127.0.0.1", "database": "shop", "user": "capture", "password": "my-s3cret-4711", "tables": ["customers"]}


def test_the_portal_creates_and_keeps_the_schema_history_of_mysql(portal: Portal, team: Team) -> None:
    policy = ["policy", "set", team.name, "myelin.owner=required"]
    portal.node.myelin(*policy, "retention.ms=..7d", "--topics", f"{team.name}.*")
    assert "schema history" in answered(team.call("PUT", "crm/mysql", FORM), 409)["detail"] and not team.worker.connectors
    portal.node.myelin("policy", "remove", team.name)
    portal.node.myelin(*policy, "--topics", f"{team.name}.*")
    answered(team.call("PUT", "crm/mysql", FORM))
    config = team.worker.connectors["crm"].config
    assert (config["table.include.list"], config["bigint.unsigned.handling.mode"]) == ("shop.customers", "precise")
    topic = config["schema.history.internal.kafka.topic"]
    assert "retentionMilliseconds" not in answered(team.admin.get(f"topics/{topic}"))["live"]
    assert "schema history" in answered(team.admin.call("DELETE", f"topics/{topic}"), 409)["detail"]
    assert "does not fit" in answered(team.call("PUT", "crm/postgresql", FORM), 409)["detail"]


def test_the_form_refuses_a_table_whose_topic_a_policy_forbids(portal: Portal, team: Team) -> None:
    answered(team.admin.post(f"tenants/{team.name}/topics", {"name": "crm.public.order_items", "partitions": 1}), 201)
    portal.node.myelin("policy", "set", team.name, "name={tenant}.[a-z.-]+", "--topics", f"{team.name}.*")
    refusal = answered(team.call("PUT", "crm/postgresql", FORM | {"tables": ["customers", "Orders"]}), 422)["detail"]
    assert f"'{team.name}.crm.public.Orders' breaks the policy" in refusal and not team.worker.connectors
    answered(team.call("PUT", "crm/postgresql", FORM | {"tables": ["customers", "order_items"]}))


def test_a_source_that_is_resumed_with_a_lost_slot_fails_and_names_it(team: Team) -> None:
    answered(team.call("PUT", "crm/postgresql", FORM))
    config = team.worker.connectors["crm"].config
    error = re.search(r"RAISE ''(.+?)''", config["database.initial.statements"])[1]
    answered(team.call("POST", "crm/stop"))
    team.worker.fail("crm", f"org.postgresql.util.PSQLException: ERROR: {error}")
    health = answered(team.call("POST", "crm/resume"))["health"]
    assert health["state"] == "failing" and config["slot.name"] in health["cause"] and "Drop the slot" in health["remedy"]


@pytest.mark.long
def test_an_old_debezium_is_refused_and_then_keeps_a_warning(team: Team) -> None:
    team.worker.version = "3.1.1.Final"
    assert "skipped-changes" in answered(team.call("PUT", "crm/postgresql", FORM), 409)["detail"] and not team.worker.connectors
    team.put("crm", SOURCE, "skipped-changes")
    assert "version 3.2" in until(lambda: notices(team.admin, "connector.gap"))[0]
    assert "version 3.2" in team.put("crm", SOURCE)["warnings"][0]


@pytest.mark.long
def test_a_source_is_healthy_once_its_position_moves(team: Team) -> None:
    assert team.put("crm", SOURCE)["health"]["state"] == "unknown"
    source = team.worker.connectors["crm"]

    def beat() -> bool:
        source.offsets = [{"partition": {"server": "crm"}, "offset": {"lsn": len(team.worker.calls)}}]
        return answered(team.call("GET", "crm"))["health"] == {"state": "healthy"}
    until(beat)


@pytest.mark.long
def test_a_sink_is_failing_while_its_records_become_dead_letters(team: Team) -> None:
    topic = answered(team.admin.post(f"tenants/{team.name}/topics", {"name": "orders", "partitions": 1}), 201)["name"]
    letters = team.put("out", sink(topic) | {"errors.tolerance": "all"})["deadLetterTopic"]
    login = team.key("out")
    producer = Producer({name: value for name, value in login.items() if name.startswith(("bootstrap.", "security.", "sasl."))})
    with closing(Consumer(login)) as consumer:
        for end, written, state in (10, [topic, letters], "failing"), (20, [topic], "healthy"):
            for name in written * 10:
                producer.produce(name, "{}")
            assert producer.flush(PATIENCE) == 0
            consumer.commit(offsets=[TopicPartition(topic, 0, end)], asynchronous=False)
            until(lambda state=state: answered(team.call("GET", "out"))["health"]["state"] == state)
            assert [letters in text for text in notices(team.admin, "connector.failed")] == [True] * (state == "failing")
