# SPDX-License-Identifier: Apache-2.0
"""Repeats a case on the node and its rivals by turns."""

import tempfile
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from typing import Any

from Driver import machine
from Driver.benchmarks import Case
from Driver.kafka import Kafka, KafkaTopic
from Driver.programs import Bare, Before, BenchmarkFailed, Node, NodeCluster, Target
from Driver.report import Figure

# Three JVMs that share two processors with their clients need two minutes to reach their speed.
WARM_UP_SECONDS_PER_BROKER = 40


@dataclass
class Turns:
    """Myelin and the bare broker start anew for each run. Kafka stays up until `stop_kafka`."""

    folder: Path
    repetitions: int
    has_before: bool
    prepares: bool
    warm_up_seconds: float | None
    kafka: Kafka | None = None
    running: ExitStack = field(default_factory=ExitStack)

    def measure(self, case: Case) -> list[Figure]:
        servers = [rival for rival in case.rivals if rival != "kafka" or Kafka.home]
        servers += ["before", "node"] if self.has_before else ["node"]
        if "kafka" in servers:
            self.warm_up_kafka(case)
        else:
            self.stop_kafka()
        figures = {name: Figure(f"{case.name}/{name}", unit) for name, unit in case.units.items()}
        for _ in range(self.repetitions):
            for server in servers:
                for name, value in case.measure(partial(self.ready_target, server, case.brokers)).items():
                    figures[name].runs.setdefault(server, []).append(value)
            # So that no server is always the first or the last.
            servers.reverse()
        worst = [
            Figure(f"{case.name}/{name}, worst run", case.units[name], figures[name].runs, is_worst=True)
            for name in case.worst]
        return [*figures.values(), *worst]

    def warm_up_kafka(self, case: Case) -> None:
        if self.kafka is None or len(self.kafka.ports) != case.brokers:
            self.stop_kafka()
            self.kafka = self.running.enter_context(Kafka(self.folder / "kafka", case.brokers))
        seconds = WARM_UP_SECONDS_PER_BROKER * case.brokers if self.warm_up_seconds is None else self.warm_up_seconds
        end = time.monotonic() + seconds
        while time.monotonic() < end and self.kafka.is_running():
            # A cold JVM can fall too far behind a steady load. A failure that lasts shows in the first measured run.
            with suppress(BenchmarkFailed):
                case.measure(partial(self.target, "kafka", case.brokers))

    def stop_kafka(self) -> None:
        self.running.close()
        self.kafka = None

    @contextmanager
    def ready_target(self, server: str, brokers: int, **options: Any) -> Iterator[Target]:
        with self.target(server, brokers, **options) as target:
            if self.prepares:
                machine.prepare()
            yield target

    def target(self, server: str, brokers: int, counts: bool = False, **options: Any) -> Target:
        if server == "kafka":
            assert self.kafka, "Kafka is started before its warm-up"
            return KafkaTopic(self.kafka, **options)
        build = Before if server == "before" else Node
        if brokers > 1:
            return NodeCluster(build, brokers, **options)
        place = Path(tempfile.mkdtemp(prefix=f"{server}-", dir=self.folder))
        kind = Bare if server == "bare" else build
        return kind(place, counts=place.with_suffix(".counts") if counts else None, **options)
