# SPDX-License-Identifier: Apache-2.0
"""Counts what a node does, by preloaded libraries and by /proc. Unlike times, the counts hardly depend on the machine."""

import re
import struct
from collections.abc import Callable, Mapping
from pathlib import Path

from Driver import programs

Counts = Mapping[str, float]
# The variable that names each library's file, and the counts at the start of that file.
LIBRARIES = {
    "malloc_count.so": ("MALLOC_COUNT_FILE", ("allocations",)),
    "copy_count.so": ("COPY_COUNT_FILE", ("copied bytes", "retains")),
    "loop_count.so": ("LOOP_COUNT_FILE", ("thread hops", "loop calls", "socket calls")),
}


class CountedNode(programs.Node):
    settings = ("num.network.threads=2",)

    def command(self) -> list[str]:
        preloaded = ":".join(str(programs.BUILD / library) for library in LIBRARIES)
        files = [f"{variable}={self.folder}.{library}" for library, (variable, _) in LIBRARIES.items()]
        return ["env", f"LD_PRELOAD={preloaded}", *files, *super().command()]


def so_far(folder: Path, pid: int) -> Counts:
    """The counts of the `CountedNode` that has this folder and process."""
    counts: dict[str, int] = {}
    for library, (_, names) in LIBRARIES.items():
        counts |= zip(names, struct.unpack_from(f"{len(names)}Q", Path(f"{folder}.{library}").read_bytes()), strict=True)
    file_calls = sum(map(int, re.findall(r"sysc[rw]: (\d+)", Path(f"/proc/{pid}/io").read_text())))
    counts["read and write calls"] = file_calls + counts["socket calls"]
    counts["system calls"] = counts["read and write calls"] + counts["loop calls"]
    counts["wake-ups"] = sum(map(wake_ups, Path(f"/proc/{pid}/task").iterdir()))
    return counts


def wake_ups(thread: Path) -> int:
    """Only event loops count, because other threads come and go."""
    try:
        status = (thread / "status").read_text()
    except (FileNotFoundError, ProcessLookupError):
        return 0
    return int(re.findall(r"^voluntary_ctxt_switches:\s+(\d+)", status, re.MULTILINE)[0]) if "NIO-" in status else 0


def during(work: Callable[[], object], folder: Path, pid: int, divisor: int) -> Counts:
    before = so_far(folder, pid)
    work()
    return {name: (count - before[name]) / divisor for name, count in so_far(folder, pid).items()}


def least(run: Callable[[], Counts], run_count: int) -> Counts:
    """Background work only ever adds to a count, so each figure is the least of several runs."""
    runs = [run() for _ in range(run_count)]
    return {name: min(counts[name] for counts in runs) for name in runs[0]}


def report(load: str, counts: Counts, budgets: Counts) -> bool:
    """Prints the counts that have a budget, and returns whether all are within theirs."""
    for name, budget in budgets.items():
        verdict = "OVER" if counts[name] > budget else "within"
        print(f"{load:12}{name:22}{counts[name]:12,.2f}  {verdict} {budget:,}", flush=True)
    return all(counts[name] <= budget for name, budget in budgets.items())
