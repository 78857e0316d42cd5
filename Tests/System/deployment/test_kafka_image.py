# SPDX-License-Identifier: Apache-2.0
"""Myelin's image in place of Kafka's, in Compose and in Testcontainers: docs/guides/testing.md."""

import re
import subprocess
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from deployment.container import DEBIAN, Container, volume
from deployment.try_compose import broker, served_addresses
from harness import needs
from harness.node import BINARIES
from harness.waiting import PATIENCE

COMBINED = {
    "KAFKA_NODE_ID": "1", "KAFKA_PROCESS_ROLES": "broker,controller", "KAFKA_CONTROLLER_LISTENER_NAMES": "CONTROLLER",
    "KAFKA_LISTENERS": "CONTROLLER://:9094,PLAINTEXT://:9092", "KAFKA_CONTROLLER_QUORUM_VOTERS": "1@localhost:9094",
    "KAFKA_ADVERTISED_LISTENERS": "PLAINTEXT://kafka:9092"}
ZOOKEEPER = {"KAFKA_ZOOKEEPER_CONNECT": "zookeeper:2181"}
CLUSTER_ID = "q1Sh-9_ISia_zwGINzRvyQ"
TOPICS = "kafka-topics --bootstrap-server kafka:9092"
Start = Callable[..., Container]


@pytest.fixture
def image(tmp_path: Path) -> Start:
    needs.network_namespaces()
    needs.need(DEBIAN.exists(), "this needs the Debian root that `infra/ci/install-dependencies long` makes")

    def container(environment: dict[str, str], **service: Any) -> Container:
        return Container({"environment": environment, **service}, tmp_path, BINARIES)
    return container


def check(variables: dict[str, str], program: str = "standalone") -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        [BINARIES / f"myelin-{program}", "--check"], env=variables, capture_output=True, text=True, timeout=PATIENCE)


@pytest.mark.parametrize(("base", "name", "value"), [
    (COMBINED, "KAFKA_CONTROLLER_QUORUM_VOTERS", "1@a:9094,2@b:9094,3@c:9094"),
    (COMBINED, "KAFKA_CONTROLLER_QUORUM_VOTERS", "2@b:9094"),
    (COMBINED, "KAFKA_PROCESS_ROLES", "broker"),
    (COMBINED, "KAFKA_DEFAULT_REPLICATION_FACTOR", "2"),
    ({"KAFKA_PROCESS_ROLES": "broker,controller"}, "KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS", "a:9094,b:9094"),
    (ZOOKEEPER, "KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR", "3"),
    (ZOOKEEPER, "KAFKA_BROKER_ID", "2"),
])
def test_a_member_of_a_cluster_is_refused(base: dict[str, str], name: str, value: str) -> None:
    done = check(base | {name: value})
    assert done.returncode == 2 and name in done.stderr and "myelin deploy init" in done.stderr, done.stderr


@pytest.mark.parametrize("variables", [
    COMBINED | {"KAFKA_NODE_ID": "2", "KAFKA_CONTROLLER_QUORUM_VOTERS": "2@kafka:9094"},
    {"KAFKA_PROCESS_ROLES": "broker,controller", "KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS": "127.0.0.1:9094"},
    ZOOKEEPER | {"KAFKA_BROKER_ID": "1001"},
    {"MYELIN_NODE_ID": "2", "MYELIN_CONTROLLER_QUORUM_VOTERS": "1@a:9191,2@b:9191", "MYELIN_DEFAULT_REPLICATION_FACTOR": "3"},
])
def test_a_single_node_is_accepted(variables: dict[str, str]) -> None:
    done = check(variables)
    assert done.returncode == 0, done.stderr


def test_dedicated_nodes_refuse_what_they_would_not_do() -> None:
    assert "is only a controller" in check(COMBINED, "controller").stderr
    assert "myelin.rpc.tls=required" in check({"KAFKA_SECURITY_INTER_BROKER_PROTOCOL": "SSL"}, "broker").stderr


@pytest.mark.long
def test_a_compose_file_serves_both_listeners_from_its_volume(image: Start, tmp_path: Path) -> None:
    (tmp_path / "compose.yaml").write_text(f"""
        services:
          kafka:
            image: apache/kafka:4.0.0
            ports: ["${{PORT:-19092}}:9093"]
            volumes: ["data:/var/lib/kafka/data"]
            healthcheck: {{test: /opt/kafka/bin/kafka-broker-api-versions.sh --bootstrap-server kafka:9092}}
            environment:
              CLUSTER_ID: {CLUSTER_ID}
              KAFKA_NODE_ID: 0
              KAFKA_PROCESS_ROLES: broker,controller
              KAFKA_CONTROLLER_QUORUM_VOTERS: 0@kafka:29093
              KAFKA_CONTROLLER_LISTENER_NAMES: QUORUM
              KAFKA_LISTENERS: QUORUM://:29093,INSIDE://kafka:9092,OUTSIDE://0.0.0.0:9093
              KAFKA_ADVERTISED_LISTENERS: INSIDE://kafka:9092,OUTSIDE://localhost:19092
              KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: QUORUM:PLAINTEXT,INSIDE:PLAINTEXT,OUTSIDE:PLAINTEXT
              KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: 0
        """)
    with image(**broker(tmp_path / "compose.yaml", tmp_path, None)[1]) as kafka:
        assert kafka.starts(), kafka.log()
        assert "kafka:9092 (id: 0 " in kafka.health().stdout
        assert served_addresses(kafka) == ["kafka:9092", "localhost:19092"]
        assert 29093 not in kafka.open_ports()
        assert kafka.execute("/usr/lib/myelin/healthcheck && myelin schema list").returncode == 0
        assert "the portal serves" in kafka.log()
    assert CLUSTER_ID in (volume(tmp_path, "data") / "meta.properties").read_text()


@pytest.mark.long
def test_commands_do_their_job_or_fail(image: Start) -> None:
    variables = ZOOKEEPER | {
        "KAFKA_BROKER_ID": "-1", "KAFKA_ADVERTISED_HOST_NAME": "kafka", "KAFKA_CREATE_TOPICS": "a:3:1, b:1:1:compact, skipped:1:3"}
    with image(variables, command="start-kafka.sh") as kafka:
        # An init container does not wait for the broker.
        assert kafka.execute(f"{TOPICS} --create --topic c --config retention.ms=1234567").returncode == 0, kafka.log()
        assert kafka.starts() and "a cluster of its own" in kafka.log()
        for command, status, text in [
            (f"{TOPICS} --list", 0, "a\nb\nc\n"), (f"{TOPICS} --describe --topic=a", 0, "PartitionCount: 3"),
            ("myelin topic describe b", 0, "compact"), ("myelin topic describe c -o json", 0, "1234567"),
            (f"{TOPICS} --create --topic c --if-not-exists", 0, ""), (f"{TOPICS} --create --topic c", 1, "exists"),
            (f"{TOPICS} --create --topic d --replication-factor 3", 1, "not created"),
            (f"{TOPICS} --describe --topic d", 1, "does not exist"), (f"{TOPICS} --delete --topic a", 1, "myelin topic"),
            ("kafka-cluster.sh cluster-id --bootstrap-server kafka:9092", 0, "Cluster ID: "),
            ("cub kafka-ready -b kafka:9092 1 0", 0, ""), ("cub kafka-ready -b kafka:9092 2 0", 1, "1 of 2 brokers"),
            ("cub kafka-ready -b kafka:9000 1 0", 1, "not ready"),
            ("nc -vz localhost 9092", 0, "succeeded"), ("nc -z -w 5 localhost 9000", 1, "no connection"),
            ("kafka-acls --list", 1, "myelin acl"), ("kafka-storage format --add-scram x", 1, "myelin user create"),
        ]:
            done = kafka.execute(command)
            assert done.returncode == status and text in done.stdout + done.stderr, (command, done.stdout, done.stderr)


@pytest.mark.long
def test_the_user_can_write_a_start_script_and_a_jaas_file(image: Start) -> None:
    with image({}, command="true") as kafka:
        written = kafka.execute("touch /opt/kafka/start.sh /opt/bitnami/kafka/config/kafka_jaas.conf")
        assert written.returncode == 0, written.stderr


@pytest.mark.long
@pytest.mark.parametrize("start", ["/opt/kafka/bin/kafka-server-start.sh $file", "/etc/kafka/docker/run"])
def test_a_set_up_can_append_to_server_properties(image: Start, start: str) -> None:
    lines = "listeners=PLAINTEXT://:9000,CONTROLLER://:9093 advertised.listeners=PLAINTEXT://kafka:9000"
    script = f"file=/opt/kafka/config/server.properties; for line in {lines}; do echo $line >>$file; done; exec {start}"
    with image({}, command=["sh", "-ec", script]) as kafka:
        assert kafka.starts(), kafka.log()
        assert served_addresses(kafka) == ["kafka:9000"]


@pytest.mark.long
def test_listeners_may_have_the_ports_of_other_services(image: Start) -> None:
    ports = [8080, 8081, 9190, 9191, 9644]
    with image(ZOOKEEPER | {
        "KAFKA_ADVERTISED_LISTENERS": ",".join(f"L{port}://kafka:{port}" for port in ports),
        "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP": ",".join(f"L{port}:PLAINTEXT" for port in ports),
        "KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS": "0",
    }, user="1000:1000") as kafka:
        assert kafka.starts(), kafka.log()
        assert served_addresses(kafka) == [f"kafka:{port}" for port in ports]
        assert (volume(kafka.folder, "anonymous") / "meta.properties").exists(), "any user's data is in the image's volume"
        assert kafka.health().returncode == 0


@pytest.mark.long
def test_a_node_with_logins_opens_no_other_port(image: Start) -> None:
    with image({
        "KAFKA_CFG_LISTENERS": "SASL_PLAINTEXT://:9092,CONTROLLER://:9093", "KAFKA_CFG_NODE_ID": "0",
        "KAFKA_CLIENT_USERS": "ann", "KAFKA_CLIENT_PASSWORDS": "a-long-password",
    }) as kafka:
        assert kafka.starts(), kafka.log()
        assert kafka.open_ports() == {9092} and kafka.health().returncode == 0
        assert served_addresses(kafka) == []
        login = "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-256\nsasl.username=ann\nsasl.password=a-long-password"
        kafka.put("/login", login)
        assert kafka.execute(f"{TOPICS} --command-config /login --create --topic trial").returncode == 0
        assert kafka.round_trip("kafka:9092", *(f"-X{line}" for line in login.split()))


@pytest.mark.long
def test_mounted_properties_with_acls_open_no_other_port(image: Start, tmp_path: Path) -> None:
    file = volume(tmp_path, "./server.properties")
    file.parent.mkdir()
    file.write_text("listeners=PLAINTEXT://:9000\nauthorizer.class.name=kafka.security.authorizer.AclAuthorizer\n")
    file.chmod(0o644)
    with image({}, volumes={"/opt/kafka/config/server.properties": "./server.properties"}) as kafka:
        assert kafka.starts(), kafka.log()
        assert kafka.open_ports() == {9000}


@pytest.mark.long
def test_an_earlier_release_keeps_ignoring_mounted_properties(image: Start, tmp_path: Path) -> None:
    volume(tmp_path, "old").mkdir(parents=True)
    (volume(tmp_path, "old") / "meta.properties").write_text("product=myelin\nversion=1\n")
    with image({}, volumes={"/data": "old"}, command="true") as kafka:
        kafka.put("/etc/kafka/server.properties", "log.retention.ms=soon")
        ignored = kafka.execute("myelin-standalone --check --data /data 2>&1")
        assert ignored.returncode == 0 and "server.properties is not read" in ignored.stdout
        assert "soon" in kafka.execute("MYELIN_KAFKA_VARIABLES=read myelin-standalone --check --data /data").stderr


@pytest.mark.long
def test_a_controller_finds_the_volume_too(image: Start) -> None:
    with image({"KAFKA_LOG_DIRS": "/tmp/kafka-logs"}, volumes={"/var/lib/kafka/data": "data"}, command="true") as kafka:
        assert "the data is in /var/lib/kafka/data" in kafka.execute("myelin-controller --check 2>&1").stdout


@pytest.mark.long
def test_data_is_never_left_behind(image: Start, tmp_path: Path) -> None:
    with image({}) as first:
        assert first.starts() and first.open_ports() == {8080, 8081, 9092, 9093, 9190, 9432, 9644}
        assert first.execute("myelin topic create old && myelin topic produce old --value kept").returncode == 0
    with image(COMBINED | {"KAFKA_LOG_DIRS": "/bitnami/kafka/data"}, volumes={"/bitnami": "new"}) as second:
        assert second.starts() and "is not used" in second.log()
        assert second.execute("myelin topic consume old").stdout == "kept\n"
    (volume(tmp_path, "new") / "kafka/data/meta.properties").write_text("product=myelin\n")
    with image(COMBINED, volumes={"/bitnami": "new"}) as third:
        assert not third.starts() and "hold different data" in third.log()


@pytest.mark.long
@pytest.mark.parametrize(("target", "below"), [("/bitnami/kafka", "data"), ("/kafka", "kafka-logs-4f2a")])
def test_kafkas_data_is_refused_untouched(image: Start, tmp_path: Path, target: str, below: str) -> None:
    folder = volume(tmp_path, "data") / below
    folder.mkdir(parents=True)
    (folder / "meta.properties").write_text("version=0\nbroker.id=1\n")
    with image(ZOOKEEPER, volumes={target: "data"}, user="root") as kafka:
        assert not kafka.starts() and "myelin link create" in kafka.log()
    assert sorted(folder.parent.rglob("*")) == [folder, folder / "meta.properties"]


@pytest.mark.long
def test_a_volume_that_cannot_be_written_is_refused(image: Start) -> None:
    with image(COMBINED, volumes={"/var/lib/kafka/data": "./data"}) as kafka:
        assert not kafka.starts() and "user 10001 cannot write" in kafka.log()


@pytest.mark.long
def test_no_data_begins_outside_a_volume(image: Start, tmp_path: Path) -> None:
    with image({}, command="myelin-standalone --no-portal --data /tmp/data") as kafka:
        assert not kafka.starts() and "/tmp/data is in no volume" in kafka.log()
    with image({}, command="myelin-standalone --no-portal --temporary") as kafka:
        assert kafka.starts() and not list(volume(tmp_path, "anonymous").iterdir()), kafka.log()
    with image({"MYELIN_LOG_DIRS": "/tmp/data"}, command="myelin-standalone --no-portal") as kafka:
        assert kafka.starts() and (volume(tmp_path, "anonymous") / "meta.properties").exists(), kafka.log()


STEPS = "/etc/confluent/docker"
FORMAT = f"sed -i /ZOOKEEPER/d {STEPS}/configure; echo kafka-storage format -g -t {CLUSTER_ID} -c x >>{STEPS}/configure"


@pytest.mark.long
@pytest.mark.parametrize(("variables", "script", "awaited"), [
    (COMBINED, "/etc/kafka/docker/run", "Transitioning from RECOVERY to RUNNING"),
    (ZOOKEEPER, f"echo >{STEPS}/ensure; echo >zookeeper.properties; zookeeper-server-start x & {STEPS}/run",
     r"\[KafkaServer id=\d+\] started"),
    (COMBINED, f". {STEPS}/bash-config; {FORMAT}; {STEPS}/configure; {STEPS}/launch", f"(?s){CLUSTER_ID}.*Kafka Server started"),
], ids=["apache", "zookeeper", "single steps"])
def test_the_start_of_testcontainers(image: Start, variables: dict[str, str], script: str, awaited: str) -> None:
    """Its modules learn the published port of a waiting container, and then copy a script into it."""
    variables = variables | {
        "KAFKA_LISTENERS": "BROKER://0.0.0.0:9092,PLAINTEXT://0.0.0.0:9093,CONTROLLER://0.0.0.0:9094",
        "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP": "BROKER:PLAINTEXT,PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT",
        "KAFKA_INTER_BROKER_LISTENER_NAME": "BROKER", "KAFKA_BROKER_ID": "1", "KAFKA_OFFSETS_TOPIC_NUM_PARTITIONS": "1",
        "KAFKA_LOG_FLUSH_INTERVAL_MESSAGES": str(2**63 - 1), "KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS": "0",
        "KAFKA_TRANSACTION_STATE_LOG_MIN_ISR": "1", "KAFKA_CONFLUENT_SUPPORT_METRICS_ENABLE": "false",
        "KAFKA_REST_BOOTSTRAP_SERVERS": "PLAINTEXT://0.0.0.0:9093"}
    with image(variables, ports={9093: 32768}, command="sh -c 'until [ -f /start ]; do sleep 0.1; done; /start'") as kafka:
        # The module for .NET leaves a comma at the end.
        advertised = "PLAINTEXT://localhost:32768,BROKER://$HOSTNAME:9092,"
        kafka.put("/start", f"#!/bin/bash -e\nexport KAFKA_ADVERTISED_LISTENERS={advertised}\n{script}\n")
        assert kafka.starts() and re.search(awaited, kafka.log()), kafka.log()
        assert kafka.round_trip("localhost:32768") == "localhost:32768"
        assert kafka.health().returncode == 0
