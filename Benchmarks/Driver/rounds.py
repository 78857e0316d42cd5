# SPDX-License-Identifier: Apache-2.0
"""Compares two states of one system in short rounds, on a machine whose speed drifts by more than they differ."""

from collections.abc import Iterator, Sequence
from statistics import quantiles
from typing import NamedTuple


def alternating(first: str, second: str, pair_count: int) -> Iterator[str]:
    """Every other pair is reversed, so that a drift favours neither state."""
    for pair in range(pair_count):
        yield from (second, first) if pair % 2 else (first, second)


class Ratio(NamedTuple):
    lower_quartile: float
    median: float
    upper_quartile: float

    def __str__(self) -> str:
        return f"{self.median:.2f} (quartiles {self.lower_quartile:.2f} to {self.upper_quartile:.2f})"


def paired_ratio(values: Sequence[float], bases: Sequence[float]) -> Ratio:
    """Divides each value by the base of its own pair. Needs at least two pairs."""
    return Ratio(*quantiles((value / base for value, base in zip(values, bases, strict=True)), method="inclusive"))
