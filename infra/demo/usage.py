# SPDX-License-Identifier: Apache-2.0
"""Makes up the reports that a broker would have written about the `traffic` of retailer.yaml.

The format is in docs/contributing/formats/usage.md. Times are seconds since 1970.
"""

import math
import random
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import logs

MINUTE, HOUR, DAY, WEEK = 60, 3_600, 86_400, 604_800
DOUBLING_SECONDS = 60 * DAY
RECORDS_PER_REQUEST = 3
VERSION = 1
TRANSFERS_VERSION = 3
# The kind of a write whose leader has stopped in order. After any other, the portal would suspect a crash.
LAST = 2

Field = int | str | bytes | list["Field"] | tuple["Field", ...]


def encoded(field: Field) -> bytes:
    """A list has its length in front, and a tuple has not."""
    match field:
        case int(): return logs.varint(field)
        case str(): return encoded((len(field.encode()), field.encode()))
        case list(): return encoded((len(field), *field))
        case tuple(): return b"".join(map(encoded, field))
        case _: return field


@dataclass
class Partition:
    folder: Path
    index: int
    leader_epoch: int
    end: int


@dataclass
class Topic:
    name: str
    partitions: list[Partition]
    traffic: dict[str, Any]

    @property
    def generation(self) -> bytes:
        return logs.topic_id(self.partitions[0].folder)[-4:]

    def transfers(self, seconds: int, level: float) -> list[Field]:
        """What brokers in several zones would have sent to the readers that name no rack."""
        sent = round(self.traffic.get("perSecond", 0) * level * seconds) * self.traffic.get("bytes", 0)
        readers = [reader for reader in self.traffic.get("readersWithoutRack", []) if reader in self.traffic["readers"]]
        return [(self.name, self.generation, reader, 0, 0, 0, sent, 0, 0, 0, 0) for reader in readers]

    def facts(self, seconds: int, level: float) -> Field:
        """Moves the partitions' ends on. Each reader keeps up, in a group of its own name."""
        per_second = self.traffic.get("perSecond", 0) * level / len(self.partitions)
        count, size = round(per_second * seconds), self.traffic.get("bytes", 0)
        moved = count * size, count, math.ceil(count / RECORDS_PER_REQUEST)
        writers, readers = ([self.traffic["writer"]], self.traffic["readers"]) if count else ([], [])
        writes: list[Field] = []
        reads: list[Field] = []
        for partition in self.partitions:
            offsets = partition.end, count
            partition.end += count
            byte_hours = round(min(partition.end, per_second * WEEK) * size * seconds / HOUR)
            shares: Field = [(writer, moved) for writer in writers]
            writes.append((LAST, partition.index, partition.leader_epoch, offsets, shares, 0, 0, byte_hours, seconds))
            reads += [(partition.index, reader, moved, 0, [offsets]) for reader in readers]
        return self.name, self.generation, writes, reads, [(reader, reader) for reader in readers]


def intervals(start: int, end: int, now: int) -> Iterator[tuple[int, int]]:
    """No shorter than the portal shows them at their age, which keeps the reports few."""
    while start < end:
        length = DAY if now - start > WEEK + DAY else HOUR if now - start > 4 * HOUR else MINUTE
        stop = min(end, start - start % length + length)
        yield start, stop
        start = stop


def level(age: int, seconds: int) -> float:
    """The traffic of an interval that ended `age` ago, where that of the live programs is 1."""
    def wave(period: int, depth: float) -> float:
        turn = math.tau / period
        return 1 - depth + depth * (math.sin(turn * (age + seconds)) - math.sin(turn * age)) / (turn * seconds)

    return 0.5 ** (age / DOUBLING_SECONDS) * wave(DAY, 0.35) * wave(WEEK, 0.1)


def make_up(data: Path, partitions: list[dict[str, Any]], traffic: dict[str, Any], start: int, end: int, now: int) -> None:
    """Fills the time from `start` to `end`. `partitions` is what `myelin partition list` said before the node stopped."""
    topics: dict[str, Topic] = {}
    for each in partitions:
        name, index = each["topic"], each["partition"]
        if not name.startswith("_"):
            topic = topics.setdefault(name, Topic(name, [], traffic.get(name, {})))
            topic.partitions.append(Partition(data / f"{name}-{index}", index, each["leaderEpoch"], each["logEndOffset"]))
    broker, run, chance = partitions[0]["leaderId"], start.to_bytes(8), random.Random(1)
    reports: list[tuple[int, bytes, bytes]] = []
    for begin, stop in intervals(start, end, now):
        share = level(now - stop, stop - begin) * chance.uniform(0.94, 1.06)
        # A report at midnight would count for the next day.
        millisecond = stop * 1_000 - 1
        facts = [topic.facts(stop - begin, share) for topic in topics.values()]
        transfers = [fact for topic in topics.values() for fact in topic.transfers(stop - begin, share)]
        bodies: dict[int, Field] = {VERSION: facts, TRANSFERS_VERSION: ([], transfers)}
        for version, body in bodies.items():
            report = encoded((version, broker, run, len(reports) + 1, millisecond, body))
            reports.append((millisecond, str(broker).encode(), report))
    logs.append(data / "__usage-0", reports)
    # The portal compares the reports with the logs, and would otherwise call the made-up records lost.
    for topic in topics.values():
        for partition in topic.partitions:
            logs.empty(partition.folder, partition.end)
    # So would the broker, which knows where its logs began.
    (data / "witness").unlink()
