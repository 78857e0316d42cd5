# SPDX-License-Identifier: Apache-2.0
"""The README's chart: Myelin's throughput and CPU time, divided by Kafka's, with Kafka's tools and our own load."""

import math
from collections.abc import Iterator
from dataclasses import dataclass
from fractions import Fraction
from itertools import product

from .figures import COMPARISON
from .markdown import DOCS, Pages

TOOLS = {
    "tools/producer/1KiB": "producer, records of 1 KiB",
    "tools/producer/100B": "producer, records of 100 bytes",
    "tools/producer/one-partition": "producer, one partition",
    "tools/consumer": "consumer",
    "tools/latency": "end-to-end round trips",
}
PAIRS = {
    "defaults": "A light load generator, with the same defaults",
    "memory": "Both acknowledge from memory",
    "disk": "Both acknowledge from disk",
}
LOADS = {
    "write-tls": "1,000 partitions, TLS",
    "java-plaintext": "6 partitions, plaintext",
    "follow-tls": "1,000 partitions, TLS, 3 consumers",
    "small-batches": "1,000 partitions, TLS, 1 KiB batches",
}
# Bursts have no mark, because the README says what they are.
LENGTHS = {"burst": "", "sustained": ", sustained"}
WIDTH, LINE_HEIGHT, PIXELS_PER_DOUBLING = 760, 20, 40
BETTER, WORSE, MUTED = "#2f6fce", "#d9730d", "#566273"


@dataclass(frozen=True)
class Column:
    figure: str
    heading: str
    # Where a ratio of 1 lies. The scale is logarithmic, so half and double have bars of the same length.
    axis: int
    higher_is_better: bool
    ticks: tuple[float, ...]

    def position(self, ratio: float) -> int:
        return self.axis + round(math.log2(ratio) * PIXELS_PER_DOUBLING)

    def title(self, y: int) -> Iterator[str]:
        middle = (self.position(self.ticks[0]) + self.position(self.ticks[-1])) // 2
        direction = "higher" if self.higher_is_better else "lower"
        yield f'<text x="{middle}" y="{y}" text-anchor="middle" font-weight="bold">{self.heading}</text>'
        yield f'<text x="{middle}" y="{y + 16}" text-anchor="middle" fill="{MUTED}">{direction} is better</text>'

    def bar(self, ratio: float, y: int) -> Iterator[str]:
        left, right = sorted((self.axis, self.position(ratio)))
        colour = BETTER if (ratio > 1) == self.higher_is_better else WORSE
        yield f'<rect x="{left}" y="{y - 11}" width="{right - left}" height="13" fill="{colour}"/>'
        yield f'<path d="M{self.axis} {y - 14}v{LINE_HEIGHT}" stroke="{MUTED}"/>'
        yield f'<text x="{right + 5}" y="{y}">{ratio:.{1 if ratio >= 10 else 2}f}×</text>'

    def scale(self, y: int) -> Iterator[str]:
        yield f'<path d="M{self.position(self.ticks[0])} {y}H{self.position(self.ticks[-1])}" stroke="{MUTED}"/>'
        for ratio in self.ticks:
            x = self.position(ratio)
            yield f'<path d="M{x} {y}v4" stroke="{MUTED}"/>'
            yield f'<text x="{x}" y="{y + 17}" text-anchor="middle" fill="{MUTED}">{Fraction(ratio)}×</text>'
        yield f'<text x="{self.axis}" y="{y + 33}" text-anchor="middle">Kafka</text>'


COLUMNS = [
    Column("rate", "Myelin's throughput", 350, True, (1 / 2, 1, 2, 4, 8)),
    Column("cpu", "Myelin's CPU time", 680, False, (1 / 8, 1 / 4, 1 / 2, 1, 2))]


def legend(y: int) -> Iterator[str]:
    for x, colour, text in ((12, BETTER, "Myelin is better"), (150, WORSE, "Kafka is better")):
        yield f'<rect x="{x}" y="{y - 11}" width="13" height="13" fill="{colour}"/>'
        yield f'<text x="{x + 19}" y="{y}">{text}</text>'


def groups() -> Iterator[tuple[str, dict[str, str]]]:
    """Each heading, with the labels of the benchmarks that can stand below it."""
    yield "Kafka's tools, with the defaults: Myelin from disk, Kafka from memory", TOOLS
    for pair, heading in PAIRS.items():
        light = {"clients/light-producer": "6 partitions, no login"} if pair == "defaults" else {}
        yield heading, light | {
            f"pairs/{pair}/{length}/{load}": LOADS[load] + LENGTHS[length] for length, load in product(LENGTHS, LOADS)}


def measured_ratios() -> dict[str, float]:
    ratios = {row[0]: float(row[4]) for part in COMPARISON["parts"] for row in part["rows"] if row[4]}
    # The tool makes one round trip at a time, so its rate is the inverse of its latency.
    if latency := ratios.get("tools/latency/mean"):
        ratios["tools/latency/rate"] = 1 / latency
    return ratios


def pages() -> Pages:
    ratios = measured_ratios()
    y = LINE_HEIGHT
    shapes = [*legend(y), *(shape for column in COLUMNS for shape in column.title(y))]
    y += LINE_HEIGHT // 2
    for heading, labels in groups():
        if not (shown := {name: label for name, label in labels.items() if f"{name}/rate" in ratios}):
            continue
        y += LINE_HEIGHT + 4
        shapes.append(f'<text x="12" y="{y}" font-weight="bold">{heading}</text>')
        for name, label in shown.items():
            y += LINE_HEIGHT
            shapes.append(f'<text x="24" y="{y}">{label}</text>')
            for column in COLUMNS:
                shapes += column.bar(ratios[f"{name}/{column.figure}"], y)
    y += LINE_HEIGHT // 2
    for column in COLUMNS:
        shapes += column.scale(y)
    shapes.append(f'<text x="12" y="{y + 17}" fill="{MUTED}">Multiples of Kafka, on a logarithmic scale</text>')
    y += LINE_HEIGHT + 4
    height = y + LINE_HEIGHT
    lines = [
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH}" height="{height}" viewBox="0 0 {WIDTH} {height}" '
        'font-family="sans-serif" font-size="13" fill="#1c2430">',
        "<!-- Generated by 'make reference' from Benchmarks/figures.json. Do not edit. -->",
        "<title>Myelin's throughput and CPU time, divided by Kafka's</title>",
        f'<rect width="{WIDTH}" height="{height}" rx="8" fill="#fff"/>',
        *shapes]
    return {DOCS / "pictures/pairs.svg": "\n  ".join(lines) + "\n</svg>\n"}
