"""How the tests wait.

A test waits for a fact, never for a time: a loaded machine is slow, but not wrong. So every wait has the same long
deadline, which costs nothing unless the test fails.
"""

import time
from collections.abc import Callable
from typing import TypeVar

Value = TypeVar("Value")

PATIENCE = 180
"""The seconds after which a test gives up, whatever it waits for. Give it to libraries as their time-out too."""
PATIENCE_MS = PATIENCE * 1000

FIRST_PAUSE = 0.01
LONGEST_PAUSE = 1.0


def until(condition: Callable[[], Value | None], what: str = "", facts: Callable[[], object] | None = None) -> Value:
    """Returns the first true value of `condition`.

    After `PATIENCE` seconds it fails with `what`, or else the condition's place in the source, and with the result of
    `facts`, or else the last value. It pauses for a quarter of the time that it has waited, so a long wait asks seldom.
    """
    began = time.monotonic()
    while True:
        asked = time.monotonic()
        if value := condition():
            return value
        now = time.monotonic()
        if asked - began > PATIENCE:
            last = facts() if facts else value
            raise AssertionError(f"waited {PATIENCE} s in vain for {what or _place(condition)}; last seen: {last!r}")
        time.sleep(min(max(FIRST_PAUSE, (now - began) / 4), LONGEST_PAUSE))


def _place(condition: Callable[[], object]) -> str:
    code = getattr(condition, "__code__", None)
    return f"the condition at {code.co_filename}:{code.co_firstlineno}" if code else repr(condition)
