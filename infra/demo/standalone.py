# SPDX-License-Identifier: Apache-2.0
"""The demo's node, which is started several times on one data folder."""

import json
import os
import re
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import datetime
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
SETTINGS = {
    "myelin.portal.banner": "Fernhill Stores and its 90 days of history are made up.",
    "myelin.audit.enable": "true",
    # Brokers usually report what they have counted once a minute.
    "myelin.usage.interval.ms": 2_000,
    # Otherwise the node takes the weeks between two starts for a wrong clock.
    "myelin.clock.sleep.max.ms": 100 * 86_400_000,
    # People sign in at each start, with a random password that ends with the demo.
    "myelin.portal.password.cost": 4}
START_SECONDS_MAX = 60


class Standalone:
    process: subprocess.Popen[bytes]

    def __init__(self, executables: Path, folder: Path, data: Path, flags: list[str]) -> None:
        self.executables, self.folder, self.data = executables, folder, data
        self.flags = [*(f"--set={name}={value}" for name, value in SETTINGS.items()), f"--data={data}", *flags]

    @contextmanager
    def running(self, at: datetime | None = None) -> Iterator[None]:
        """With `at`, the clock of the node alone is set back to that time."""
        environment = os.environ | ({"LD_PRELOAD": f"{self.clock(at)} {os.environ.get('LD_PRELOAD', '')}"} if at else {})
        with (self.folder / "node.log").open("wb") as log:
            # In a group of its own, so that Ctrl-C leaves it running until the programs have closed their connections.
            self.process = subprocess.Popen(
                [self.executables / "myelin-standalone", *self.flags], stdout=log, stderr=log, env=environment, process_group=0)
        try:
            self.await_start()
            # The applications' keys name the registry, so it has to keep a port that the node has chosen.
            self.flags.append(f"--registry-port={self.address('registry').rpartition(':')[2]}")
            yield
        finally:
            self.process.terminate()
            self.process.wait()

    def clock(self, moment: datetime) -> Path:
        library, shift = self.folder / "clock.so", round(moment.timestamp() - time.time())
        source = ROOT / "Tests/System/harness/shifted_clock.c"
        subprocess.run(["gcc", "-shared", "-fPIC", f"-DSHIFT_SECONDS={shift}", source, "-o", library], check=True)
        return library

    def await_start(self) -> None:
        deadline = time.monotonic() + START_SECONDS_MAX
        while "ready" not in self.log().splitlines():
            if self.process.poll() is not None or time.monotonic() > deadline:
                sys.exit(f"the node did not start:\n{self.log()}")
            time.sleep(0.05)

    def log(self) -> str:
        return (self.folder / "node.log").read_text(errors="replace")

    def address(self, listener: str) -> str:
        """Of `portal`, `registry`, `kafka` or `rpc`, from a log in text or in JSON."""
        return re.findall(rf'[ "]{listener}(?:=|":")([^",\s]+)', self.log())[0]

    def partitions(self) -> list[dict[str, Any]]:
        command = [str(self.executables / "myelin"), "partition", "list", "--output=json"]
        return json.loads(subprocess.check_output(command, env=os.environ | {"MYELIN_CLUSTER": self.address("rpc")}))["partitions"]
