# SPDX-License-Identifier: Apache-2.0
"""What a process and its children use."""

import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from harness.waiting import briefly


def children(pid: int) -> list[int]:
    found: list[int] = []
    for path in Path(f"/proc/{pid}/task").glob("*/children"):
        with suppress(OSError):
            found += map(int, path.read_text().split())
    return found


def peak_kibibytes(pid: int) -> int:
    """The high-water mark of a process's resident memory."""
    return int(Path(f"/proc/{pid}/status").read_text().split("VmHWM:")[1].split()[0])


def seconds_with_children(pid: int) -> float:
    """The CPU time of a process and of its children, whether they live or have ended."""
    with suppress(OSError):
        ended = sum(map(int, Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[13:15])) / 100
        # This is the clock that clock_getcpuclockid gives.
        return time.clock_gettime(~pid << 3 | 2) + ended + sum(map(seconds_with_children, children(pid)))
    return 0.0


@contextmanager
def peak_of_children(pid: int) -> Iterator[list[int]]:
    """The high-water marks of a process's DuckDB children in KiB, read every 10 ms."""
    peaks, is_over = [0], threading.Event()

    def watch() -> None:
        while not is_over.wait(briefly(0.01)):
            for child in children(pid):
                with suppress(OSError, IndexError):
                    # Until it has started its program, a child has the memory of its parent.
                    if Path(f"/proc/{child}/comm").read_text() == "duckdb\n":
                        peaks.append(peak_kibibytes(child))
    threading.Thread(target=watch, daemon=True).start()
    yield peaks
    is_over.set()
