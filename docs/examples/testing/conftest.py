# SPDX-License-Identifier: Apache-2.0
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest


@pytest.fixture(scope="session")
def keys(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Path]:
    """Runs a node on free ports, and returns the folder with its applications' settings."""
    folder = tmp_path_factory.mktemp("keys")
    command = ["myelin-standalone", "--temporary", "--keys", str(folder)]
    command += ["--apply", str(Path(__file__).with_name("portal.yaml"))]
    command += [f"--{name}-port=0" for name in ("kafka", "rpc", "admin", "portal", "registry")]
    command += ["--set", "group.initial.rebalance.delay.ms=0"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as node:
        try:
            assert node.stdout and node.stdout.readline() == "ready\n", "the node did not start: see its standard error"
            yield folder
        finally:
            node.terminate()
