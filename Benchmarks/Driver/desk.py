# SPDX-License-Identifier: Apache-2.0
"""A standalone node with one team, the programs that its users have, and a clock for the CPU time of both."""

import itertools
import os
import resource
import shutil
import socket
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, closing, contextmanager
from functools import cached_property
from pathlib import Path
from typing import Any, TypeVar

from Driver import records
from Driver.sites import profiled
from harness import node as nodes
from harness.children import children, seconds_with_children
from harness.portal.api import Account, Portal
from harness.portal.tenant_clients import Team
from harness.ports import free_ports
from harness.producer import Producer
from harness.registry import Registry
from harness.waiting import until

Value = TypeVar("Value")
Word = str | Path

PARTITION_COUNT = 3
# For any one step.
SECONDS_MAX = 120
# A server is at rest when it uses less than this share of a CPU during one look.
REST_SHARE, REST_LOOK_SECONDS, REST_LOOKS_MAX = 0.05, 0.05, 40
NGINX = """daemon off; master_process off; pid pid; events {}
http {
    access_log off; keepalive_requests 1000000;
    client_body_temp_path .; proxy_temp_path .; fastcgi_temp_path .; uwsgi_temp_path .; scgi_temp_path .;
    server { listen 127.0.0.1:%d; return 200 '{}'; }
}
"""


def program(name: str) -> str:
    found = shutil.which(name, path=f"{nodes.DUCKDB.parent}:{os.environ['PATH']}:/usr/sbin")
    assert found, f"{name} is not installed"
    return found


def token(account: Account) -> str:
    return str(account.session.headers["authorization"]).removeprefix("Bearer ")


def await_rest(pid: int) -> None:
    for _ in range(REST_LOOKS_MAX):
        before = seconds_with_children(pid)
        time.sleep(REST_LOOK_SECONDS)
        if seconds_with_children(pid) - before < REST_SHARE * REST_LOOK_SECONDS:
            return


class Desk:
    def __init__(self, data: records.Records, cleanup: ExitStack) -> None:
        self.data, self.cleanup = data, cleanup
        self.folder = Path(cleanup.enter_context(tempfile.TemporaryDirectory(prefix="myelin-interfaces-")))
        self.portal = cleanup.enter_context(closing(Portal(**{"myelin.portal.webhook.hosts": "127.0.0.1"})))
        self.node, self.team = self.portal.node, Team(self.portal, "shop")
        self.account = self.team.account
        self.environment = nodes.clean_environment({"HOME": str(self.folder), "XDG_CONFIG_HOME": str(self.folder)})
        self.output = self.folder / "output"
        # The result of the last `measured`, and the file for the next one's profile.
        self.seconds = 0.0
        self.profile: Path | None = None
        self._numbers = itertools.count()
        self._kept: dict[object, Any] = {}
        self._headers: dict[str, bytes] = {}

    @contextmanager
    def measured(self, server: str | None = "node", in_python: bool = False) -> Iterator[None]:
        """Counts the server with its children, and the programs that end within the block. This process counts only if the
        work is `in_python`."""
        pids = [self.nginx[0] if server == "nginx" else self.node.process.pid] if server else []

        def so_far() -> float:
            ended = resource.getrusage(resource.RUSAGE_CHILDREN)
            return sum(map(seconds_with_children, pids)) + ended.ru_utime + ended.ru_stime + in_python * time.thread_time()
        for pid in pids:
            await_rest(pid)
        self.output.unlink(missing_ok=True)
        # perf follows this process into the programs that it starts.
        with profiled([os.getpid(), *pids, *(child for pid in pids for child in children(pid))], self.profile):
            before = so_far()
            yield
            self.seconds = so_far() - before

    def once(self, key: object, make: Callable[[], Value]) -> Value:
        if key not in self._kept:
            self._kept[key] = make()
        return self._kept[key]

    def name(self) -> str:
        return f"n{next(self._numbers)}"

    # MARK: Records

    def topic(self, form: str = "json", *settings: str) -> str:
        """A new topic, with the schema of the form."""
        topic = self.team.topic(self.name(), partitions=PARTITION_COUNT)
        if registration := records.REGISTRATIONS.get(form):
            self._headers[topic] = records.header(Registry(self.node.registry).register(f"{topic}-value", **registration))
        if settings:
            self.node.myelin("topic", "alter", topic, *(f"--set={setting}" for setting in settings))
        return topic

    def write(self, topic: str, values: Sequence[bytes], keys: Sequence[str], batch_bytes: int = 256 << 10) -> None:
        producer = Producer(self.node.client | {
            "linger.ms": 50, "batch.size": batch_bytes, "queue.buffering.max.messages": 0, "delivery.report.only.error": True})
        header = self._headers.get(topic, b"")
        for value, key in zip(values, keys, strict=True):
            producer.produce(topic, header + value, key)
        assert producer.flush(SECONDS_MAX) == 0

    def fill(self, count: int, form: str = "json", *settings: str, **batches: int) -> str:
        """A new topic with records."""
        topic = self.topic(form, *settings)
        self.write(topic, self.data.values(count, form), self.data.keys(count, form), **batches)
        return topic

    def filled(self, count: int, form: str = "json", *settings: str, **batches: int) -> str:
        """A topic with records, for all who only read it."""
        return self.once(("topic", count, form, settings), lambda: self.fill(count, form, *settings, **batches))

    def file(self, count: int, form: str = "json") -> Path:
        """JSON lines, or for the form `csv` the trips."""
        path = self.folder / f"{form}-{count}.{'csv' if form == 'csv' else 'jsonl'}"
        if not path.exists():
            path.write_bytes(
                records.as_csv(self.data.rows(count, "trips")) if form == "csv" else b"\n".join(self.data.values(count, form)) + b"\n")
        return path

    def stored(self, topic: str) -> int:
        return sum(one["log"]["end"] for one in self.team.get(f"topics/{topic}/partitions")["partitions"])

    # MARK: Programs

    def run(self, *command: Word, **variables: str) -> None:
        """What the program prints replaces `output`."""
        with (printed := self.folder / "printed").open("wb") as file:
            result = subprocess.run(
                command, stdin=subprocess.DEVNULL, stdout=file, stderr=subprocess.PIPE, env=self.environment | variables,
                timeout=SECONDS_MAX, check=False)
        assert result.returncode == 0, f"{Path(command[0]).name}: {result.stderr.decode(errors='replace')[-300:]}"
        printed.replace(self.output)

    def lines(self) -> list[bytes]:
        return self.output.read_bytes().splitlines()

    def tool(self, way: str, *words: Word) -> None:
        """`way` is `rpc`, `portal` for the team's login, or `administrator` for that of the platform's administrator."""
        if way == "rpc":
            self.run(nodes.BINARIES / "myelin", *words, "--cluster", self.node.cluster)
        else:
            account = self.account if way == "portal" else self.portal.administrator
            self.run(nodes.BINARIES / "myelin", *words, "--portal", self.portal.address, MYELIN_TOKEN=token(account))

    def kcat(self, *words: Word) -> None:
        self.run(program("kcat"), "-q", "-b", self.node.bootstrap, "-X", "fetch.wait.max.ms=10", *words)

    def duckdb(self, statement: str, *options: str) -> None:
        """With one thread, so that waiting threads do not count."""
        settings = "SET autoinstall_known_extensions=false; SET threads=1; SET TimeZone='UTC'"
        self.run(program("duckdb"), "-no-init", "-batch", "-bail", *options, "-c", f"{settings}; {statement}")

    def psql(self, *queries: str) -> None:
        """Prints rows as CSV, without a heading."""
        database = self.once("database", lambda: self.team.get("environments")["items"][0]["name"])
        self.run(program("psql"), "--no-psqlrc", "--set=ON_ERROR_STOP=1", "--host=127.0.0.1", f"--port={self.node.sql_port}", "--csv",
                 "--tuples-only", f"--username={self.account.email}", *(f"--command={query}" for query in queries), database,
                 PGPASSWORD=token(self.account))

    @cached_property
    def nginx(self) -> tuple[int, int]:
        """The process and the port of a server that answers every request with an empty object, and stores nothing."""
        (port,) = free_ports(1)
        (self.folder / "nginx.conf").write_text(NGINX % port)
        process = self.cleanup.enter_context(subprocess.Popen([program("nginx"), "-e", "stderr", "-p", self.folder, "-c", "nginx.conf"]))
        self.cleanup.callback(process.kill)

        def listens() -> bool:
            assert process.poll() is None, "nginx has ended"
            with socket.socket() as probe:
                return probe.connect_ex(("127.0.0.1", port)) == 0
        until(listens, "nginx listens", seconds=SECONDS_MAX)
        return process.pid, port
