# SPDX-License-Identifier: Apache-2.0
"""Figures, the table of them, and the thresholds they are held to."""

import json
import statistics
from dataclasses import dataclass, field
from pathlib import Path

# The servers that the node is compared with, and the headings of their columns.
RIVALS = {"before": "before", "bare": "bare C", "kafka": "Kafka"}
# For all other units less is better.
RATE_UNITS = {"MiB/s"}


@dataclass
class Figure:
    """`runs` holds the values of each server that was measured. A figure that `is_worst` shows the highest of them."""

    name: str
    unit: str
    runs: dict[str, list[float]] = field(default_factory=dict)
    is_worst: bool = False

    def value(self, server: str, least: bool = False) -> float | None:
        """The median of the runs, or the least of them; for a rate, that of the run which took the least time."""
        if server not in self.runs:
            return None
        if self.is_worst or (least and self.unit in RATE_UNITS):
            return max(self.runs[server])
        return min(self.runs[server]) if least else statistics.median(self.runs[server])

    def ratio(self, rival: str, least: bool = False, server: str = "node") -> float | None:
        """Server ÷ rival; None where either was not measured, or the rival needs nothing at all."""
        ours, theirs = self.value(server, least), self.value(rival, least)
        return ours / theirs if ours is not None and theirs else None

    def as_json(self) -> dict[str, object]:
        found: dict[str, object] = {"name": self.name, "unit": self.unit}
        for server, runs in self.runs.items():
            found |= {server: self.value(server), f"{server}Runs": runs}
            if server in RIVALS:
                found["ratio" if server == "bare" else f"{server}Ratio"] = self.ratio(server)
        return found


@dataclass(frozen=True)
class Threshold:
    """The most that the median of a figure may be: a ratio to the bare broker, or a plain count. Never a time."""

    kind: str
    maximum: float

    def value(self, figure):
        return figure.ratio("bare") if self.kind == "ratioMax" else figure.value("node")

    def is_exceeded(self, figure):
        value = self.value(figure)
        return value is not None and value > self.maximum


def read_thresholds(folder, figure_names):
    """Every threshold by the name of its figure, one of `figure_names`."""
    thresholds = {}
    for path in sorted(Path(folder).glob("*.json")):
        for name, limit in json.loads(path.read_text()).items():
            if name not in figure_names:
                raise ValueError(f"{path}: there is no figure {name}")
            if name in thresholds or len(limit) != 1 or not set(limit) <= {"ratioMax", "countMax"}:
                raise ValueError(f"{path}: {name}: one ratioMax or countMax, once")
            (kind, maximum), = limit.items()
            thresholds[name] = Threshold(kind, maximum)
    return thresholds


def number(value):
    if value is None:
        return "-"
    if value >= 100:
        return f"{value:.0f}"
    return f"{value:.1f}" if value >= 10 else f"{value:.2f}"


def row(figure: Figure, threshold: Threshold | None, rivals: list[str], least: bool) -> list[str]:
    limit, verdict = "", ""
    if threshold:
        limit = ("× " if threshold.kind == "ratioMax" else "") + f"{threshold.maximum:g}"
        verdict = "EXCEEDED" if threshold.is_exceeded(figure) else ""
    compared = [number(value) for rival in rivals for value in (figure.value(rival, least), figure.ratio(rival, least))]
    return [figure.name, figure.unit, number(figure.value("node", least)), *compared, limit, verdict]


def table(figures: list[Figure], thresholds: dict[str, Threshold], least: bool) -> str:
    """Each rival that was measured has two columns: its figure, and the node's divided by it."""
    rivals = [rival for rival in RIVALS if any(rival in figure.runs for figure in figures)]
    compared = [heading for rival in rivals for heading in (RIVALS[rival], "ratio")]
    rows = [["figure", "unit", "node", *compared, "at most", ""]]
    rows += [row(figure, thresholds.get(figure.name), rivals, least) for figure in figures]
    # Where Kafka is one of several rivals, a second table lets the reader compare them all.
    if "kafka" in rivals and len(rivals) > 1:
        return f"{aligned(rows)}\n\n{aligned(ratios_to_kafka(figures, rivals, least))}"
    return aligned(rows)


def ratios_to_kafka(figures: list[Figure], rivals: list[str], least: bool) -> list[list[str]]:
    servers = {"node": "node"} | {rival: RIVALS[rival] for rival in rivals if rival != "kafka"}
    return [
        ["divided by Kafka's", "", *servers.values()],
        *([figure.name, "", *(number(figure.ratio("kafka", least, server)) for server in servers)]
          for figure in figures if "kafka" in figure.runs)]


def aligned(rows: list[list[str]]) -> str:
    """The first two columns hold text, and the others numbers."""
    widths = [max(map(len, column)) for column in zip(*rows)]
    return "\n".join(
        "  ".join(
            cell.ljust(width) if column < 2 else cell.rjust(width)
            for column, (cell, width) in enumerate(zip(cells, widths))).rstrip()
        for cells in rows)
