# SPDX-License-Identifier: Apache-2.0
"""A single produce, fetch or offset commit stays within the counts that the benchmark `request` allows it."""

import subprocess
import sys
from pathlib import Path

from harness.node import BINARIES
from harness.waiting import PATIENCE

ROOT = Path(__file__).resolve().parents[3]


def test_single_requests_stay_within_their_budgets() -> None:
    command = [sys.executable, "-P", ROOT / "Benchmarks/Suites/request.py", "--node", BINARIES]
    run = subprocess.run(command, capture_output=True, text=True, timeout=PATIENCE, check=False)
    assert run.returncode == 0, run.stdout + run.stderr
