# SPDX-License-Identifier: Apache-2.0
"""Repeats a benchmark on a JVM until its figures stop improving."""

import time
from collections.abc import Callable
from statistics import median

from Driver.report import RATE_UNITS

# A smaller gain is within the noise of two runs.
GAIN_MIN = 1.05
# A warm-up that has not settled after this many times its least duration is given up.
PATIENCE = 15


def has_settled(runs: list[dict[str, float]], units: dict[str, str]) -> bool:
    """Whether no figure is better in the last third of the runs than in the third before it."""
    width = max(2, len(runs) // 3)
    if len(runs) < 2 * width:
        return False

    def improves(name: str) -> bool:
        values = [run[name] for run in runs]
        earlier, later = median(values[-2 * width:-width]), median(values[-width:])
        return later > earlier * GAIN_MIN if units[name] in RATE_UNITS else earlier > later * GAIN_MIN

    return not any(map(improves, runs[-1]))


def warm_up(run: Callable[[], dict[str, float] | None], units: dict[str, str], seconds_min: float,
            clock: Callable[[], float] = time.monotonic) -> bool:
    """Returns whether the figures have settled. `run` returns None for a run that does not count."""
    began = clock()
    runs: list[dict[str, float]] = []
    while clock() - began < PATIENCE * seconds_min:
        if figures := run():
            runs.append(figures)
            if clock() - began >= seconds_min and has_settled(runs, units):
                return True
    return False
