# SPDX-License-Identifier: Apache-2.0
"""Applications get the timeouts with which Tests/System/faults/lasting measures a failover, and what makes those safe."""

import re
import signal
from collections.abc import Iterator
from contextlib import closing

import pytest
from confluent_kafka import Consumer

from harness.client_timeouts import SHORT_TIMEOUTS
from harness.portal.api import Portal
from harness.portal.tenant_clients import Team
from harness.producer import Producer
from harness.waiting import PATIENCE, until


@pytest.fixture(scope="module")
def portal() -> Iterator[Portal]:
    """Unlike the portals of other tests, this one has the default timeout."""
    with closing(Portal()) as made:
        del made.node.environment["MYELIN_PORTAL_CLIENT_TIMEOUT_MS"]
        made.node.restart()
        yield made


def timeouts(config: dict[str, str]) -> dict[str, int]:
    return {name: int(value) for name, value in config.items() if name.endswith(".ms")}


def test_producers_and_consumers_load_the_measured_timeouts(portal: Portal, capfd: pytest.CaptureFixture[str]) -> None:
    config = Team(portal, "shop").application("till").config | {"log_level": 5}
    assert timeouts(config) == SHORT_TIMEOUTS
    Producer(config)
    Producer(config | {"transactional.id": "shop.till"})
    assert "CONFWARN" not in capfd.readouterr().err
    for protocol in ("classic", "consumer"):
        Consumer(config | {"group.id": "shop.till", "group.protocol": protocol}).close()
    assert set(re.findall(r"CONFWARN.* property (\S+) is a", capfd.readouterr().err)) <= {"enable.idempotence", "partitioner"}


def test_a_request_that_times_out_is_stored_once_and_in_the_partition_of_java(portal: Portal) -> None:
    team = Team(portal, "bank")
    topic, till, places = team.topic("payments", partitions=6), team.application("till"), []
    errors = []
    producer = Producer(till.config | {"error_cb": errors.append})

    def send(key: str) -> None:
        producer.produce(topic, "paid", key, on_delivery=lambda _, message: places.append((message.partition(), message.offset())))

    # Kafka's own tests give murmur2("21") as -973932308, which is partition 0 of 6. The default partitioner chooses 4.
    send("21")
    producer.flush(PATIENCE)
    portal.node.process.send_signal(signal.SIGSTOP)
    try:
        send("21")
        until(lambda: producer.poll(0) >= 0 and errors, "the request has timed out")
    finally:
        portal.node.process.send_signal(signal.SIGCONT)
    producer.flush(PATIENCE)
    send("21")
    producer.flush(PATIENCE)
    assert places == [(0, 0), (0, 1), (0, 2)]


def test_the_tool_writes_them_by_the_names_of_java(portal: Portal) -> None:
    team = Team(portal, "java")
    login = {"MYELIN_PORTAL": portal.address, "MYELIN_TOKEN": team.account.session.headers["authorization"].split()[1]}
    lines = portal.node.myelin("app", "create", f"{team.name}.till", environment=login).stdout.splitlines()
    assert timeouts(dict(line.split("=", 1) for line in lines)) == {
        "request.timeout.ms": 2000, "socket.connection.setup.timeout.ms": 2000, "socket.connection.setup.timeout.max.ms": 2000,
        "reconnect.backoff.max.ms": 1000}


def test_a_team_with_a_rate_quota_gets_no_request_timeout(portal: Portal) -> None:
    team = Team(portal, "slow")
    assert portal.administrator.call("PUT", f"tenants/{team.name}/quota", {"producedBytesPerSecond": 100_000}).ok
    assert SHORT_TIMEOUTS.keys() - timeouts(team.application("till").config).keys() == {"socket.timeout.ms"}
