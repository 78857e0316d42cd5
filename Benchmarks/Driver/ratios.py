# SPDX-License-Identifier: Apache-2.0
"""The verdict on each row of the suite `interfaces`, and the table of them."""

import math
from collections.abc import Iterable
from dataclasses import dataclass, field
from typing import NamedTuple

# Of the cost, for ten times the input.
GROWTH_MAX = 11
COLUMNS = ["row", "input", "Myelin, CPU ms", "peer", "peer, CPU ms", "ratio", "target", "growth", "verdict"]


class Costs(NamedTuple):
    """CPU seconds for one size of input."""

    size: int
    own: float
    peer: float


@dataclass
class Result:
    name: str
    peer: str
    target: float
    # From small to large.
    costs: list[Costs] = field(default_factory=list)
    # Why the row was not measured.
    failure: str = ""

    @property
    def ratio(self) -> float:
        """For the largest input, to which the target applies."""
        return math.inf if self.failure else self.costs[-1].own / self.costs[-1].peer

    @property
    def growth(self) -> float | None:
        return self.costs[-1].own / self.costs[0].own if len(self.costs) > 1 else None

    @property
    def verdict(self) -> str:
        if self.failure:
            return "not measured"
        misses = {"above target": self.ratio > self.target, "grows too fast": (self.growth or 0) > GROWTH_MAX}
        return ", ".join(miss for miss, is_so in misses.items() if is_so) or "met"

    def cells(self) -> list[str]:
        def each(values: Iterable[float], spec: str) -> str:
            return "" if self.failure else " → ".join(format(value, spec) for value in values)
        costs = self.costs
        return [
            self.name, each((one.size for one in costs), ","), each((1_000 * one.own for one in costs), ",.0f"), self.peer,
            each((1_000 * one.peer for one in costs), ",.0f"), each((one.own / one.peer for one in costs), ".1f"),
            f"{self.target:g}", each([self.growth] if self.growth else [], ".1f"), self.verdict]


def worst_first(results: Iterable[Result]) -> list[list[str]]:
    return [result.cells() for result in sorted(results, key=lambda result: -result.ratio)]


def aligned(rows: list[list[str]]) -> str:
    widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
    return "\n".join("  ".join(map(str.ljust, row, widths)).rstrip() for row in rows)
