# SPDX-License-Identifier: Apache-2.0
"""A real myelin-standalone process under a test's control."""

import os
import shutil
import signal
import subprocess
import tempfile
import threading
from pathlib import Path

from harness import needs
from harness.ports import free_pair, free_ports, release
from harness.waiting import PATIENCE, PATIENCE_MS, until

ROOT = Path(__file__).resolve().parents[3]
BINARIES = Path(os.environ.get("MYELIN_BINARIES", ROOT / ".build" / "release"))
DUCKDB = ROOT / ".build" / "duckdb" / "duckdb"
# With these a node never closes a connection for being slow, so a test that waits for a close sees the one it caused.
PATIENT = {"myelin.connection.first.request.ms": 2 * PATIENCE_MS, "myelin.request.receive.timeout.ms": 2 * PATIENCE_MS}
# A busy machine must not decide what a page shows, so the portals of tests have longer deadlines.
DEADLINE_FACTOR = 5
# With the default of 2 s, a producer on a busy machine would send records twice.
CLIENT_TIMEOUT_MS = 30_000
PATIENT_CLIENTS = {"MYELIN_PORTAL_CLIENT_TIMEOUT_MS": str(CLIENT_TIMEOUT_MS)}
# Uploads begin a lease after a restart. This is a variable, which an earlier release ignores.
SHORT_LEASE = {"MYELIN_STORE_LEASE_MS": "1000"}
# For a test of an outage, which waits for those deadlines to pass.
PROMPT_PORTAL = {"myelin.portal.deadline.factor": 1}


def clean_environment(additions=None):
    """Ours without the variables that a node would read as settings. Executables from any folder find DuckDB."""
    inherited = {name: value for name, value in os.environ.items() if not name.startswith(("MYELIN_", "KAFKA_"))}
    return {**inherited, "PATH": f"{DUCKDB.parent}:{os.environ['PATH']}", **(additions or {})}


class Node:
    """Starts, stops, kills and restarts one node on the same data and ports."""

    # False during the tests of a file that is marked `without_portal`.
    runs_portal = True

    def __init__(self, data=None, settings=None, arguments=None, wrapper=None, environment=None):
        self.owns_data = data is None
        self.data = Path(data or tempfile.mkdtemp(prefix="myelin-test-"))
        self.kafka_port, self.rpc_port, self.admin_port, self.portal_port, self.registry_port = free_ports(5)
        # The node would choose one by chance, which another test may have claimed. A second listener takes the next.
        self.login_port = free_pair()
        self.settings = dict(settings or {})
        self.arguments = list(arguments or [])
        self.wrapper = list(wrapper or [])
        # A flag overrides the variable, and an earlier release ignores it.
        self.environment = clean_environment(
            {"MYELIN_PORTAL_DEADLINE_FACTOR": str(DEADLINE_FACTOR), **SHORT_LEASE, **PATIENT_CLIENTS, **(environment or {})})
        self.process = None
        self.output = []
        self.errors = []

    @property
    def bootstrap(self):
        return f"127.0.0.1:{self.kafka_port}"

    @property
    def client(self) -> dict[str, str]:
        """What librdkafka needs to reach a node that has no logins."""
        return {"bootstrap.servers": self.bootstrap}

    @property
    def cluster(self):
        return f"127.0.0.1:{self.rpc_port}"

    @property
    def registry(self):
        return f"http://127.0.0.1:{self.registry_port}"

    @property
    def sql_port(self) -> int:
        """The node chooses it at each start, because all nodes of a machine have the same default."""
        return int(self.says("the portal answers SQL tools").partition(" -p ")[2].split()[0])

    def command(self):
        settings = [f"--set={key}={value}" for key, value in self.settings.items()]
        # The port stands in one of the two only.
        kafka = [] if "listeners" in self.settings or "KAFKA_LISTENERS" in self.environment else ["--kafka-port", str(self.kafka_port)]
        portal = ["--portal-port", str(self.portal_port)] if self.runs_portal else ["--no-portal"]
        return [
            *self.wrapper, str(BINARIES / "myelin-standalone"), "--data", str(self.data), *kafka,
            "--rpc-port", str(self.rpc_port), "--admin-port", str(self.admin_port), *portal,
            "--registry-port", str(self.registry_port), "--default-login-port", str(self.login_port), *settings, *self.arguments,
        ]

    def start(self, seconds=PATIENCE):
        self.output, self.errors = [], []
        self.process = subprocess.Popen(
            self.command(), stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True,
            env=self.environment)
        # Set when the node says that it is ready, or ends without having said so.
        settled = threading.Event()
        self._follow(self.process.stdout, self.output, settled)
        error_reader = self._follow(self.process.stderr, self.errors, threading.Event())
        assert settled.wait(seconds), f"not ready after {seconds} s:\n{self.last_errors()}"
        if "ready\n" not in self.output:
            status = self.process.wait(PATIENCE)
            error_reader.join(PATIENCE)
            raise AssertionError(f"exit {status} before ready:\n{self.last_errors()}")
        return self

    @staticmethod
    def _follow(stream, lines, settled):
        def read():
            for line in stream:
                lines.append(line)
                if line == "ready\n":
                    settled.set()
            settled.set()
        reader = threading.Thread(target=read, daemon=True)
        reader.start()
        return reader

    def last_errors(self):
        return "".join(self.errors[-20:])

    def says(self, text):
        """Waits for a line on stderr that contains `text`, and returns it."""
        return until(
            lambda: next((line for line in list(self.errors) if text in line), None), f"the node says {text!r}",
            self.last_errors)

    def stop(self):
        """SIGTERM; the exit status."""
        self.process.send_signal(signal.SIGTERM)
        return self.process.wait(PATIENCE)

    def kill(self):
        self.process.kill()
        self.process.wait()

    def restart(self, kill=False):
        self.kill() if kill else self.stop()
        return self.start()

    def close(self):
        if self.process is not None and self.process.poll() is None:
            self.kill()
        if self.owns_data:
            shutil.rmtree(self.data, ignore_errors=True)
        # The Kafka port stays claimed, because a client that a test has not closed goes on calling it.
        release(self.rpc_port, self.admin_port, self.portal_port, self.registry_port, self.login_port, self.login_port + 1)

    def allocated_kibibytes(self) -> int:
        """Resident memory without mapped files. A quiet node unmaps its code, and any request brings some of it back."""
        return int(Path(f"/proc/{self.process.pid}/status").read_text().partition("RssAnon:")[2].split()[0])

    def resident_kibibytes(self, at_peak=False):
        for line in Path(f"/proc/{self.process.pid}/status").read_text().splitlines():
            if line.startswith("VmHWM:" if at_peak else "VmRSS:"):
                return int(line.split()[1])
        raise AssertionError("no VmRSS")

    def myelin(self, *arguments, check=True, input=None, environment=None):
        """Runs the ops CLI against this node."""
        result = subprocess.run(
            [str(BINARIES / "myelin"), "--cluster", self.cluster, *arguments], input=input, text=True,
            capture_output=True, timeout=PATIENCE, env=clean_environment(environment))
        if check and result.returncode != 0:
            raise AssertionError(f"myelin {' '.join(arguments)}: exit {result.returncode}\n{result.stderr}")
        return result

    def kcat(self, *arguments, input=None, check=True, binary=False):
        needs.program("kcat")
        result = subprocess.run(
            ["kcat", "-b", self.bootstrap, *arguments], input=input, capture_output=True, text=not binary, timeout=PATIENCE)
        if check and result.returncode != 0:
            raise AssertionError(f"kcat {' '.join(arguments)}: exit {result.returncode}\n{result.stderr}")
        return result
