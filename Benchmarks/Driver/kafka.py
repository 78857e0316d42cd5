# SPDX-License-Identifier: Apache-2.0
"""Apache Kafka from the installation that KAFKA_HOME names. A JVM is slow until it has compiled its hot code, so the
brokers stay up and each run gets a new topic."""

import itertools
import os
import shutil
import subprocess
import time
from collections.abc import Callable
from concurrent.futures import Future
from pathlib import Path
from typing import Self

from harness.protocol import cluster_wire
from confluent_kafka import KafkaException
from confluent_kafka.admin import AdminClient, NewTopic
from harness.node import free_ports

from Driver.programs import BenchmarkFailed, Target, api_versions_answered

CLUSTER_ID = "bXllbGluLWJlbmNobWFyaw"
WAIT_SECONDS_MAX = 120
# By default Kafka would keep the files of a deleted topic for a minute, which fills the disk, and then remove them
# during a later run.
SETTINGS = {"log.segment.delete.delay.ms": 500, "log.initial.task.delay.ms": 1000}


class Kafka:
    """Brokers on loopback, each of which is also a KRaft controller.

    With `certificates`, a folder that Tests/Support/make-certificates made, they heed access rules, replicate over TLS, and have
    listeners at which clients log in. Clients at `ports` may do everything.
    """

    home = Path(os.environ["KAFKA_HOME"]).resolve() if os.environ.get("KAFKA_HOME") else None

    @classmethod
    def script(cls, name: str) -> Path:
        assert cls.home, "KAFKA_HOME is not set"
        return cls.home / "bin" / f"kafka-{name}.sh"

    @classmethod
    def version(cls) -> str:
        assert cls.home, "KAFKA_HOME is not set"
        jars = (cls.home / "libs").glob("kafka-clients-*.jar")
        return next((jar.stem.removeprefix("kafka-clients-") for jar in jars), "of unknown version")

    def __init__(self, folder: Path, brokers: int, certificates: Path | None = None) -> None:
        self.folder, self.certificates = folder, certificates
        protocols = ("SSL", "SASL_SSL", "SASL_PLAINTEXT") if certificates else ()
        self.secure_ports: dict[str, list[int]] = {protocol: free_ports(brokers) for protocol in protocols}
        ports = free_ports(2 * brokers)
        self.ports: list[int] = ports[:brokers]
        self.controller_ports: list[int] = ports[brokers:]
        self.bootstrap = ",".join(f"127.0.0.1:{port}" for port in self.ports)
        self.processes: list[subprocess.Popen[bytes]] = []
        self.topic_numbers = itertools.count()

    def __enter__(self) -> Self:
        try:
            for index in range(len(self.ports)):
                self.start(index)
            self.until("its brokers answer", lambda: all(map(api_versions_answered, self.ports)))
            self.until("its brokers know each other", lambda: all(
                len(self.metadata(port, []).brokers) == len(self.ports) for port in self.ports))
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        for process in self.processes:
            process.kill()
            process.wait()
        shutil.rmtree(self.folder, ignore_errors=True)

    def start(self, index: int) -> None:
        folder = self.folder / str(index)
        folder.mkdir(parents=True)
        voters = (f"{voter}@127.0.0.1:{port}" for voter, port in enumerate(self.controller_ports))
        listener = ",".join(
            f"{protocol}://127.0.0.1:{ports[index]}"
            for protocol, ports in ({"PLAINTEXT": self.ports} | self.secure_ports).items())
        settings = SETTINGS | self.security_settings() | {
            "process.roles": "broker,controller", "node.id": index, "log.dirs": folder / "data",
            "listeners": f"{listener},CONTROLLER://127.0.0.1:{self.controller_ports[index]}",
            "advertised.listeners": listener,
            # With its default of three replicas, a single broker has no consumer groups.
            "offsets.topic.replication.factor": len(self.ports),
            "controller.listener.names": "CONTROLLER", "controller.quorum.voters": ",".join(voters)}
        file = folder / "server.properties"
        file.write_text("".join(f"{key}={value}\n" for key, value in settings.items()))
        environment = os.environ | {"LOG_DIR": str(folder / "logs")}
        with open(folder / "output", "wb") as log:
            formatted = subprocess.run(
                [self.script("storage"), "format", "--cluster-id", CLUSTER_ID, "--config", file],
                stdin=subprocess.DEVNULL, stdout=log, stderr=log, env=environment, check=False)
            if formatted.returncode != 0:
                raise BenchmarkFailed(f"Kafka did not format its folder:\n{self.output()}")
            # The script replaces itself with the JVM, so this is the process whose time counts.
            self.processes.append(subprocess.Popen(
                [self.script("server-start"), file], stdin=subprocess.DEVNULL, stdout=log, stderr=log, env=environment))

    def security_settings(self) -> dict[str, str]:
        if not self.certificates:
            return {}
        login = "org.apache.kafka.common.security.scram.ScramLoginModule required;"
        return {
            "listener.security.protocol.map": ",".join(
                ["CONTROLLER:PLAINTEXT", *(f"{name}:{name}" for name in ("PLAINTEXT", *self.secure_ports))]),
            "inter.broker.listener.name": "SSL",
            "ssl.keystore.type": "PEM", "ssl.keystore.location": str(self.certificates / "server.pem"),
            "ssl.truststore.type": "PEM", "ssl.truststore.location": str(self.certificates / "ca.pem"),
            "sasl.enabled.mechanisms": "SCRAM-SHA-512",
            "listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config": login,
            "listener.name.sasl_plaintext.scram-sha-512.sasl.jaas.config": login,
            "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users": "User:ANONYMOUS"}

    def create(self, partitions: int) -> str:
        """Makes a topic with a replica on every broker; returns its name once every leader serves it."""
        topic = f"bench-{next(self.topic_numbers)}"
        self.administer(lambda admin: admin.create_topics([NewTopic(topic, partitions, len(self.ports))])[topic])
        self.until(f"{topic} has leaders", lambda: all(self.is_served(topic, index) for index in range(partitions)))
        return topic

    def delete(self, topic: str) -> None:
        self.administer(lambda admin: admin.delete_topics([topic])[topic])
        self.until(f"the files of {topic} are gone", lambda: not any(self.folder.glob(f"*/data/{topic}-*")))

    def administer(self, request: Callable[[AdminClient], Future]) -> None:
        admin = AdminClient({"bootstrap.servers": self.bootstrap, "log_level": 3})
        try:
            request(admin).result()
        except KafkaException as error:
            raise BenchmarkFailed(f"Kafka refused a request: {error}\n{self.output()}") from error

    def metadata(self, port: int, topics: list[str]) -> cluster_wire.Metadata:
        with cluster_wire.connect(f"127.0.0.1:{port}", WAIT_SECONDS_MAX) as connection:
            return cluster_wire.metadata(connection, topics)

    def is_served(self, topic: str, index: int) -> bool:
        """Whether every broker knows the partition and its leader has opened the log, which happens later."""
        known = [self.metadata(port, [topic]).topics[topic][1].get(index) for port in self.ports]
        if not all(partition and partition.leader >= 0 for partition in known):
            return False
        with cluster_wire.connect(f"127.0.0.1:{self.ports[known[0].leader]}", WAIT_SECONDS_MAX) as connection:
            error, _ = cluster_wire.list_offsets(connection, topic, {index: -1})[index]
        return error == cluster_wire.NONE

    def is_running(self) -> bool:
        return all(process.poll() is None for process in self.processes)

    def until(self, text: str, condition: Callable[[], bool]) -> None:
        deadline = time.monotonic() + WAIT_SECONDS_MAX
        while not condition():
            if time.monotonic() > deadline or not self.is_running():
                raise BenchmarkFailed(f"gave up waiting for Kafka until {text}:\n{self.output()}")
            time.sleep(0.05)

    def output(self) -> str:
        return "\n".join(path.read_text(errors="replace")[-2000:] for path in sorted(self.folder.glob("*/output")))


class KafkaTopic(Target):
    """One run's topic. Kafka acknowledges from memory, as it does by default, whatever the case asks of the others."""

    name = "kafka"

    def __init__(self, kafka: Kafka, partitions: int = 1, **_: object) -> None:
        self.kafka, self.partitions = kafka, partitions
        self.bootstrap, self.port = kafka.bootstrap, kafka.ports[0]
        self.pids = [process.pid for process in kafka.processes]

    def __enter__(self) -> Self:
        self.topic = self.kafka.create(self.partitions)
        return self

    def __exit__(self, failure: object, *_: object) -> None:
        if failure in (None, BenchmarkFailed) and self.kafka.is_running():
            self.kafka.delete(self.topic)

    def output(self) -> str:
        return self.kafka.output()
