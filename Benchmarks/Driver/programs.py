# SPDX-License-Identifier: Apache-2.0
"""The programs that a benchmark runs: the node or a cluster, the bare broker beside it, and the load on them."""

import ctypes
import json
import os
import resource
import shutil
import signal
import socket
import ssl
import struct
import subprocess
import time
import urllib.request
from collections.abc import Callable, Iterable, Sequence
from pathlib import Path
from typing import Any, Self

from harness.cluster import Cluster
from harness.ports import free_ports

BENCHMARKS = Path(__file__).resolve().parents[1]
BUILD = BENCHMARKS / ".build"
SETTLE_SECONDS = 1
START_SECONDS_MAX = 60
LOAD_SECONDS_MAX = 600
# Two requests of one record: the load measures from the first answer to the next.
LAST_PARTITION = {"value": 100, "batch": 100, "bytes": 200}
# The first account makes the portal start the metering.
ACCOUNT = {"name": "Ann", "email": "ann@example.com", "password": "a password of a benchmark"}

PROGRAMS = {
    "bare-broker": ("Baselines/broker.c", ["-lisal", "-luring"]),
    "copy_count.so": ("Baselines/copy_count.c", ["-shared", "-fPIC", "-fno-builtin"]),
    "fleet": ("Baselines/fleet.c", ["-lisal", "-lssl", "-lcrypto", "-pthread"]),
    "load": ("Baselines/load.c", ["-lisal"]),
    "loop_count.so": ("Baselines/loop_count.c", ["-shared", "-fPIC"]),
    "malloc_count.so": ("Baselines/malloc_count.c", ["-shared", "-fPIC"]),
    "producer": ("Clients/producer.c", ["-lrdkafka"]),
    "tail": ("Clients/tail.c", ["-lrdkafka", "-pthread"]),
    "writable_mask.so": ("Baselines/writable_mask.c", ["-shared", "-fPIC"]),
}
# Few rows need librdkafka's headers, and those rows compile their programs themselves.
COMMON_PROGRAMS = [name for name, (_, flags) in PROGRAMS.items() if "-lrdkafka" not in flags]


class BenchmarkFailed(Exception):
    """A program did not do what the benchmark needs; the message says which and what it said."""


def raise_descriptor_limit():
    """Servers and loads of many partitions and connections inherit it."""
    _, most = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))


def compile_all(names: Iterable[str] = COMMON_PROGRAMS) -> None:
    BUILD.mkdir(exist_ok=True)
    for program in names:
        source, flags = PROGRAMS[program]
        command = ["gcc", "-O2", "-std=gnu17", "-Wall", "-Wextra", "-Werror", "-o", str(BUILD / program)]
        subprocess.run([*command, str(BENCHMARKS / source), *flags], check=True)


def api_versions_answered(port):
    """Whether somebody answers the first request that every Kafka client sends."""
    body = struct.pack(">hhih", 18, 0, 1, -1)
    try:
        with socket.create_connection(("127.0.0.1", port), timeout=START_SECONDS_MAX) as connection:
            connection.sendall(struct.pack(">i", len(body)) + body)
            return len(connection.recv(8)) > 0
    except OSError:
        return False


def processor_seconds(pid: int) -> float:
    """Of all threads of a process so far. Its clock counts nanoseconds, where /proc counts hundredths of a second."""
    clock = ctypes.c_int()
    if ctypes.CDLL(None).clock_getcpuclockid(pid, ctypes.byref(clock)) != 0:
        raise BenchmarkFailed(f"process {pid}, whose time is measured, is gone")
    return time.clock_gettime(clock.value)


def resident_bytes(pid: int) -> int:
    return int(Path(f"/proc/{pid}/statm").read_text().split()[1]) * resource.getpagesize()


def anonymous_bytes(pid: int) -> int:
    """The resident memory without mapped files, such as the executable, which the kernel can take back."""
    resident, mapped = map(int, Path(f"/proc/{pid}/statm").read_text().split()[1:3])
    return (resident - mapped) * resource.getpagesize()


def post(url: str, body: object, output: Callable[[], str], trust: ssl.SSLContext | None = None) -> None:
    """Tries until it succeeds, because registry and portal start after the Kafka port. `output` gives the logs."""
    request = urllib.request.Request(url, json.dumps(body).encode(), {"Content-Type": "application/json"})
    deadline = time.monotonic() + START_SECONDS_MAX
    while True:
        try:
            urllib.request.urlopen(request, timeout=START_SECONDS_MAX, context=trust).close()
            return
        except OSError as error:
            if time.monotonic() > deadline:
                raise BenchmarkFailed(f"POST {url} failed: {error}\n{output()}") from error
            time.sleep(0.05)


class Target:
    """What one run puts its load on: a topic, and the brokers that serve it. It exists within a `with` statement."""

    name = ""
    topic = "bench"
    counts: Path | None = None
    bootstrap: str
    port: int
    pids: list[int]

    def __enter__(self) -> Self:
        raise NotImplementedError

    def __exit__(self, failure: object, *_: object) -> None:
        raise NotImplementedError

    def output(self) -> str:
        """The end of the brokers' logs."""
        raise NotImplementedError

    def processor_seconds(self) -> float:
        return sum(map(processor_seconds, self.pids))

    def run_client(self, words: Sequence[object]) -> str:
        """Runs a program to its end; returns what it printed."""
        command = [str(word) for word in words]
        done = subprocess.run(
            command, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=LOAD_SECONDS_MAX, check=False)
        if done.returncode != 0:
            said = (done.stderr.strip() or done.stdout)[-2000:]
            raise BenchmarkFailed(f"{' '.join(command)}\nagainst {self.name}: {said}\n{self.output()}")
        return done.stdout

    def load(self, mode: str, **options: object) -> dict[str, Any]:
        """Runs the load of prebuilt frames, which knows one broker only; returns its report."""
        options = {"topic": self.topic, "port": self.port} | options
        if mode != "create":
            (options["pid"],) = self.pids
            if self.counts:
                options |= {"counts": self.counts}
        output = self.run_client([BUILD / "load", mode, *(f"{name}={value}" for name, value in options.items())])
        return json.loads(output) if output else {}


class Server(Target):
    """A broker process on an empty folder of its own, or on one that an earlier process left."""

    start_seconds_max = START_SECONDS_MAX

    def __init__(self, folder, partitions=1, synchronizes=True, capacity=0, counts=None, has_one_shard=False,
                 has_disk_threads=False):
        self.folder, self.partitions, self.counts = Path(folder), partitions, counts
        self.synchronizes, self.capacity = synchronizes, capacity
        self.has_one_shard, self.has_disk_threads = has_one_shard, has_disk_threads
        self.port, self.registry_port, self.portal_port, self.admin_port = free_ports(4)
        self.bootstrap = f"127.0.0.1:{self.port}"
        self.process = None

    def command(self):
        raise NotImplementedError

    def create_topic(self):
        """Makes the topic that the load uses; the bare broker has its partitions from the start."""

    def demand_schema(self, topic, setting, registration):
        """Makes a topic with a setting of schema validation, and its schema; the bare broker validates nothing."""

    def __enter__(self):
        self.folder.mkdir(parents=True, exist_ok=True)
        try:
            self.start()
            self.create_topic()
        except BaseException:
            if self.process:
                self.kill()
            raise
        return self

    def __exit__(self, *_):
        self.stop()
        shutil.rmtree(self.folder)

    def start(self):
        """Starts the process; returns the seconds until it answered a request."""
        environment = dict(os.environ)
        if self.counts:
            environment |= {"LD_PRELOAD": str(BUILD / "malloc_count.so"), "MALLOC_COUNT_FILE": str(self.counts)}
        log = open(self.folder.with_suffix(".log"), "wb")
        started = time.monotonic()
        self.process = subprocess.Popen(
            self.command(), stdin=subprocess.DEVNULL, stdout=log, stderr=log, env=environment)
        log.close()
        self.pids = [self.process.pid]
        while not api_versions_answered(self.port):
            if self.process.poll() is not None or time.monotonic() - started > self.start_seconds_max:
                raise BenchmarkFailed(f"{self.name} did not start:\n{self.output()}")
            time.sleep(0.0005)
        return time.monotonic() - started

    def stop(self):
        self.process.send_signal(signal.SIGTERM)
        try:
            self.process.wait(timeout=30)
        except subprocess.TimeoutExpired:
            self.process.kill()
            self.process.wait()

    def kill(self):
        """Ends the process as the kernel would."""
        self.process.kill()
        self.process.wait()

    def start_until_written(self):
        """Starts the process; returns the seconds until a record was written to the last partition."""
        started = time.monotonic()
        self.start()
        while True:
            try:
                self.load("produce", first=self.partitions - 1, **LAST_PARTITION)
                return time.monotonic() - started
            except BenchmarkFailed:
                if time.monotonic() - started > self.start_seconds_max:
                    raise
                time.sleep(0.005)

    def output(self):
        return self.folder.with_suffix(".log").read_text(errors="replace")[-2000:]

    def resident_bytes(self):
        if self.process.poll() is not None:
            raise BenchmarkFailed(f"{self.name} is gone:\n{self.output()}")
        return resident_bytes(self.process.pid)

    def descriptor_count(self):
        return len(os.listdir(f"/proc/{self.process.pid}/fd"))


class Bare(Server):
    name = "bare"

    def command(self):
        mode = ["sync"] if self.synchronizes else []
        return [str(BUILD / "bare-broker"), str(self.port), str(self.folder), str(self.partitions),
                str(self.capacity)] + mode


class Node(Server):
    name = "node"
    executable: Path
    settings: Sequence[str] = ()
    is_metered = False

    def command(self):
        has_listeners = any(setting.startswith("listeners=") for setting in self.settings)
        port = [] if has_listeners else ["--kafka-port", str(self.port)]
        command = [str(self.executable), "--data", str(self.folder), *port,
                   "--rpc-port", str(free_ports(1)[0]), "--admin-port", str(self.admin_port),
                   "--registry-port", str(self.registry_port), "--portal-port", str(self.portal_port)]
        if self.has_one_shard:
            command += ["--set", "num.network.threads=1"]
        if self.has_disk_threads:
            command += ["--set", "myelin.disk.mechanism=threads"]
        return command + [word for setting in self.settings for word in ("--set", setting)]

    def __enter__(self):
        super().__enter__()
        # The portal starts after the Kafka port, and its work must not count as that of the load.
        time.sleep(SETTLE_SECONDS)
        if self.is_metered:
            self.post(self.portal_port, "api/v1/accounts", ACCOUNT)
            time.sleep(2 * SETTLE_SECONDS)
        return self

    def create_topic(self):
        caching = {} if self.synchronizes else {"config": "write.caching=true"}
        if self.partitions > 0:
            self.load("create", partitions=self.partitions, **caching)

    def demand_schema(self, topic, setting, registration):
        self.load("create", topic=topic, config=setting)
        self.post(self.registry_port, f"subjects/{topic}-value/versions", registration)

    def post(self, port, path, body):
        post(f"http://127.0.0.1:{port}/{path}", body, self.output)


class Before(Node):
    """Another build of the node, with the same settings."""

    name = "before"


class NodeCluster(Target):
    """New brokers and three controllers, from the executables beside that of `build`. Only the brokers' time counts."""

    def __init__(self, build: type[Node], brokers: int, partitions: int) -> None:
        self.name, self.brokers, self.partitions = build.name, brokers, partitions
        settings = dict(setting.split("=", 1) for setting in build.settings)
        self.cluster = Cluster(brokers=brokers, settings=settings, binaries=build.executable.parent)

    def __enter__(self) -> Self:
        try:
            self.cluster.start()
            self.cluster.create(self.topic, self.partitions, self.brokers)
            self.bootstrap = self.cluster.bootstrap
            self.pids = [broker["pid"] for broker in self.cluster.nodes("broker")]
        except BaseException as failure:
            self.cluster.close()
            if isinstance(failure, AssertionError):
                raise BenchmarkFailed(f"{self.name}: {failure}") from failure
            raise
        return self

    def __exit__(self, *_: object) -> None:
        self.cluster.close()

    def output(self) -> str:
        return "\n".join(self.cluster.log("broker", broker["id"])[-2000:] for broker in self.cluster.nodes("broker"))
