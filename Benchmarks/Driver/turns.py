# SPDX-License-Identifier: Apache-2.0
"""Repeats a case on the node and its rivals by turns."""

import itertools
import tempfile
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, nullcontext
from dataclasses import dataclass, field, replace
from functools import partial
from pathlib import Path
from statistics import median
from typing import Any

from Driver import machine, sites
from Driver.benchmarks import Case
from Driver.kafka import Kafka, KafkaTopic
from Driver.programs import Bare, Before, BenchmarkFailed, Node, NodeCluster, Target
from Driver.report import Figure
from Driver.warm_up import warm_up

# Three JVMs that share two processors with their clients need two minutes to reach their speed.
WARM_UP_SECONDS_PER_BROKER = 40


@dataclass
class Turns:
    """Myelin and the bare broker start anew for each run. Kafka and the sites of production stay up until `stop`."""

    folder: Path
    repetitions: int
    # The servers besides the node that take part wherever a case allows it.
    rivals: set[str]
    prepares: bool
    warm_up_seconds: float | None
    profiles: Path | None = None
    kafka: Kafka | None = None
    running_sites: dict[str, sites.Site] = field(default_factory=dict)
    running: ExitStack = field(default_factory=ExitStack)
    # The cases that were measured although Kafka's figures had not settled.
    unsettled: list[str] = field(default_factory=list)
    # By the names of their cases.
    figures: dict[str, list[Figure]] = field(default_factory=dict)

    def measure(self, case: Case) -> list[Figure]:
        """A case runs once, even if another one needs its rate."""
        if case.name not in self.figures:
            self.figures[case.name] = self.take_turns(self.at_half_load(case, case.full_load) if case.full_load else case)
        return self.figures[case.name]

    def at_half_load(self, case: Case, full_load: Case) -> Case:
        """Latencies are comparable only under the same load, so all servers get half of what the slowest can take.

        An older build does not count, because the manual does not show it.
        """
        (rates,) = (figure.runs for figure in self.measure(full_load) if figure.name == f"{full_load.name}/rate")
        rate = min(median(runs) for server, runs in rates.items() if server != "before") / 2
        return replace(case, measure=lambda make: case.measure(make, rate))

    def take_turns(self, case: Case) -> list[Figure]:
        servers = [*(rival for rival in (*case.rivals, "before") if rival in self.rivals), "node"]
        if case.is_production:
            self.start_sites(case, servers)
        elif "kafka" in servers:
            self.warm_up_kafka(case)
        else:
            self.stop()
        figures = {name: Figure(f"{case.name}/{name}", unit) for name, unit in case.units.items()}
        for run in range(1, self.repetitions + 1):
            for server in servers:
                make = (partial(self.ready_site, server, f"{case.name}/{run}") if case.is_production
                        else partial(self.ready_target, server, case.brokers))
                for name, value in case.measure(make).items():
                    figures[name].runs.setdefault(server, []).append(value)
            # So that no server is always the first or the last.
            servers.reverse()
        worst = [
            Figure(f"{case.name}/{name}, worst run", case.units[name], figures[name].runs, is_worst=True)
            for name in case.worst]
        return [*figures.values(), *worst]

    def warm_up_kafka(self, case: Case) -> None:
        if self.kafka is None or len(self.kafka.ports) != case.brokers:
            self.stop()
            self.kafka = self.running.enter_context(Kafka(self.folder / "kafka", case.brokers))
        kafka = self.kafka

        def run() -> dict[str, float] | None:
            try:
                return case.measure(partial(self.ready_target, "kafka", case.brokers, prepares=False))
            except BenchmarkFailed:
                if not kafka.is_running():
                    raise
                # A cold JVM can fall too far behind a steady load. A failure that lasts shows in the first measured run.
                return None

        self.repeat_until_warm(case, run)

    def warm_up_site(self, case: Case, kafka: sites.Site) -> None:
        numbers = itertools.count()

        def run() -> dict[str, float]:
            # As many runs share a topic as when they are measured, so the warm-up needs no more disk.
            if next(numbers) % self.repetitions == 0:
                sites.clear(kafka)
            return case.measure(lambda: nullcontext(kafka))

        kafka.prepares = False
        self.repeat_until_warm(case, run)
        sites.clear(kafka)

    def repeat_until_warm(self, case: Case, run: Callable[[], dict[str, float] | None]) -> None:
        seconds = WARM_UP_SECONDS_PER_BROKER * case.brokers if self.warm_up_seconds is None else self.warm_up_seconds
        if not warm_up(run, case.units, seconds):
            self.unsettled.append(case.name)

    def start_sites(self, case: Case, servers: list[str]) -> None:
        if {len(site.pids) for site in self.running_sites.values()} != {case.brokers} or set(servers) != set(self.running_sites):
            self.stop()
            self.running_sites = {server: self.start_site(server, case.brokers) for server in servers}
        sites.clear(*self.running_sites.values())
        if kafka := self.running_sites.get("kafka"):
            self.warm_up_site(case, kafka)

    def start_site(self, server: str, brokers: int) -> sites.Site:
        if server == "kafka":
            return sites.kafka_site(brokers, self.folder, self.running)
        build = Before if server == "before" else Node
        if brokers > 1:
            return sites.cluster_site(build, brokers, self.running)
        return sites.standalone_site(build, self.folder, self.running)

    def stop(self) -> None:
        self.running_sites.clear()
        self.running.close()
        self.kafka = None

    @contextmanager
    def ready_site(self, server: str, run: str) -> Iterator[sites.Site]:
        site = self.running_sites[server]
        site.prepares = self.prepares
        if self.profiles and server == "node":
            site.profile = self.profiles / f"{run.removeprefix('production/').replace('/', '-')}.data"
        yield site
        # What a server does after its load must not fall into the run of the next.
        site.rest()

    @contextmanager
    def ready_target(self, server: str, brokers: int, prepares: bool = True,
                     prepared_bytes: int = machine.PREPARED_BYTES_MAX, **options: Any) -> Iterator[Target]:
        with self.target(server, brokers, **options) as target:
            if self.prepares and prepares:
                machine.prepare(prepared_bytes)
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
