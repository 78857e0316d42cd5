# SPDX-License-Identifier: Apache-2.0
"""Runs myelin-standalone to its end, as a script does."""

import os
import subprocess

from harness.node import BINARIES, clean_environment
from harness.waiting import PATIENCE

PROGRAM = str(BINARIES / "myelin-standalone")


def run(*arguments, environment=None, wrapper=()):
    return subprocess.run(
        [*wrapper, PROGRAM, *map(str, arguments)], capture_output=True, text=True, timeout=PATIENCE,
        # A node without --data then fails, and does not write into the home folder of whoever runs the tests.
        env=clean_environment({"XDG_DATA_HOME": os.devnull, **(environment or {})}))


def assert_refused(result, *words):
    """Exit status 2, one line on stderr that says what is wrong, nothing on stdout."""
    assert result.returncode == 2, (result.returncode, result.stderr)
    assert result.stdout == ""
    lines = result.stderr.splitlines()
    assert len(lines) == 1, result.stderr
    for word in words:
        assert word in lines[0], lines[0]


def limited(flag, count):
    """Starts a process with a limit of open files, as shells and containers do."""
    return ["bash", "-c", f'ulimit {flag} {count} && exec "$@"', "bash"]
