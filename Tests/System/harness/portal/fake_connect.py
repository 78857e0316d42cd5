# SPDX-License-Identifier: Apache-2.0
"""The REST API of a Kafka Connect worker on loopback. It moves no records; the nightly suite has a real one."""

import base64
import json
import threading
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any, Self
from urllib.parse import unquote

from harness.waiting import briefly

POSTGRES = "io.debezium.connector.postgresql.PostgresConnector"
MYSQL = "io.debezium.connector.mysql.MySqlConnector"
MONGO_SINK = "com.mongodb.kafka.connect.MongoSinkConnector"
FILE_SINK = "org.apache.kafka.connect.file.FileStreamSinkConnector"

COMMON = {"name": "STRING", "connector.class": "STRING", "tasks.max": "INT", "value.converter": "CLASS", "errors.tolerance": "STRING"}
SETTINGS = {
    POSTGRES: {
        "topic.prefix": "STRING", "database.hostname": "STRING", "database.port": "INT", "database.user": "STRING",
        "database.password": "PASSWORD", "database.dbname": "STRING", "table.include.list": "LIST", "slot.name": "STRING",
        "tombstones.on.delete": "BOOLEAN"},
    MYSQL: {"database.hostname": "STRING", "database.user": "STRING", "database.password": "PASSWORD"},
    MONGO_SINK: {"topics": "LIST", "topics.regex": "STRING", "connection.uri": "PASSWORD", "database": "STRING", "collection": "STRING"},
    FILE_SINK: {"topics": "LIST", "file": "STRING"},
}
EXACTLY_ONCE = "exactly.once.support"
NO_TRANSACTIONS = "This worker does not have exactly-once source support enabled."
REQUIRED = {"name", "connector.class", "database.hostname", "database.user", "database.dbname", "database"}
SOURCE = {
    "connector.class": POSTGRES, "database.hostname": "127.0.0.1", "database.user": "capture", "database.password": "pg-s3cret-4711",
    "database.dbname": "shop", "table.include.list": "public.customers"}


def sink(topics: str | list[str]) -> dict[str, str]:
    return {
        "connector.class": MONGO_SINK, "topics": topics if isinstance(topics, str) else ",".join(topics), "database": "reports",
        "connection.uri": "mongodb://writer:mongo-s3cret-4711@127.0.0.1:27017"}


def direction(class_name: str) -> str:
    return "sink" if "Sink" in class_name else "source"


@dataclass
class FakeConnector:
    config: dict[str, str]
    state: str = "RUNNING"
    # Its only task has failed while this is set.
    trace: str | None = None
    heals: bool = False
    topics: list[str] = field(default_factory=list)
    offsets: list[dict[str, Any]] = field(default_factory=list)
    restarts: int = 0

    def status(self) -> dict[str, Any]:
        task = {"id": 0, "state": "FAILED", "trace": self.trace} if self.trace else {"id": 0, "state": self.state}
        return {
            "name": self.config["name"], "type": direction(self.config["connector.class"]), "connector": {"state": self.state},
            "tasks": [] if self.state == "STOPPED" else [task]}


class FakeConnect:
    """Also answers below `/workers/ANY`, for tests that need many addresses."""

    def __init__(self, login: tuple[str, str] | None = None) -> None:
        self.authorization = login and "Basic " + base64.b64encode(":".join(login).encode()).decode()
        self.connectors: dict[str, FakeConnector] = {}
        # What a validation finds, by setting.
        self.errors: dict[str, str] = {}
        # The status and message with which changes fail.
        self.refusal: tuple[int, str] | None = None
        self.calls: list[tuple[str, str]] = []
        self.validated: list[dict[str, str]] = []
        self.down = self.hangs = False
        self.is_exactly_once = False
        self.version = "3.6.3.Final"
        # It goes down at the next call whose path ends with this.
        self.down_at: str | None = None
        # Connect 4.3 never answers the reset of a source that uses transactions.
        self.drops_resets = False
        # Connect keeps the offsets of deleted connectors.
        self.former_offsets: dict[str, list[dict[str, Any]]] = {}
        self.closed = threading.Event()
        self.server = ThreadingHTTPServer(("127.0.0.1", 0), type("Bound", (Handler,), {"worker": self}))
        self.url = f"http://127.0.0.1:{self.server.server_port}"
        threading.Thread(target=self.server.serve_forever, args=(0.1,), daemon=True).start()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.closed.set()
        self.server.shutdown()
        self.server.server_close()

    def add(self, name: str, config: dict[str, str], state: str = "RUNNING") -> FakeConnector:
        connector = self.connectors.setdefault(name, FakeConnector(config | {"name": name}, state))
        connector.config = config | {"name": name}
        connector.offsets = self.former_offsets.pop(name, connector.offsets)
        if "topics" in config:
            connector.topics = config["topics"].split(",")
        return connector

    def fail(self, name: str, trace: str, heals: bool = False) -> None:
        """With `heals`, the next restart ends the failure."""
        self.connectors[name].heals = heals
        self.connectors[name].trace = trace

    def answer(self, method: str, steps: list[str], body: Any) -> tuple[int, Any]:
        """The status, and the body or the message of an error."""
        match method, steps:
            case _, ["workers", _, *rest]:
                return self.answer(method, rest, body)
            case "GET", ["connector-plugins"]:
                return 200, [{"class": name, "type": direction(name), "version": self.version} for name in SETTINGS]
            case "PUT", ["connector-plugins", name, "config", "validate"]:
                self.validated.append(body)
                configs = [self._validate(setting, kind, body.get(setting)) for setting, kind in (COMMON | SETTINGS[name]).items()]
                if body.get(EXACTLY_ONCE) == "required":
                    configs.append(self._validate(EXACTLY_ONCE, "STRING", "required"))
                    configs[-1]["value"]["errors"] = [] if self.is_exactly_once else [NO_TRANSACTIONS]
                return 200, {"name": name, "error_count": sum(len(each["value"]["errors"]) for each in configs), "configs": configs}
            case "GET", ["connectors"]:
                known = self.connectors.copy()
                return 200, {name: {"status": each.status(), "info": {"config": each.config}} for name, each in known.items()}
            case "PUT" | "POST" | "DELETE", _ if self.refusal:
                return self.refusal
            case "POST", ["connectors"]:
                if body["name"] in self.connectors:
                    return 409, "The connector exists"
                return 201, {"config": self.add(body["name"], body["config"], body.get("initial_state", "RUNNING")).config}
            case "PUT", ["connectors", name, "config"]:
                return 200, {"config": self.add(name, body).config}
            case _, ["connectors", name, *rest] if name in self.connectors:
                return self._operate(name, method, "/".join(rest))
        return 404, "Not found"

    def _operate(self, name: str, method: str, step: str) -> tuple[int, Any]:
        connector = self.connectors[name]
        match method, step:
            case "GET", "config":
                return 200, connector.config
            case "GET", "status":
                return 200, connector.status()
            case "GET", "topics":
                return 200, {name: {"topics": connector.topics}}
            case "GET", "offsets":
                return 200, {"offsets": connector.offsets}
            case "DELETE", "offsets":
                if connector.state != "STOPPED":
                    return 400, "The connector is not stopped"
                connector.offsets = []
            case "PUT", "pause" | "resume" | "stop":
                connector.state = {"pause": "PAUSED", "resume": "RUNNING", "stop": "STOPPED"}[step]
            case "POST", "restart":
                connector.restarts += 1
                connector.trace = None if connector.heals else connector.trace
            case "DELETE", "":
                self.former_offsets[name] = self.connectors.pop(name).offsets
            case _:
                return 404, "Not found"
        return 202, None

    def _validate(self, name: str, kind: str, value: str | None) -> dict[str, Any]:
        error = "A value is required" if name in REQUIRED and value is None else self.errors.get(name)
        return {
            "definition": {
                "name": name, "type": kind, "required": name in REQUIRED, "default_value": "1" if name == "tasks.max" else None,
                "importance": "LOW" if name in COMMON else "HIGH", "documentation": f"The setting {name}.",
                "group": "Common" if name in COMMON else "Connection", "display_name": name},
            "value": {
                "name": name, "value": "[hidden]" if kind == "PASSWORD" else value, "errors": [error] if error else [], "visible": True,
                "recommended_values": ["none", "all"] if name == "errors.tolerance" else []}}


class Handler(BaseHTTPRequestHandler):
    worker: FakeConnect

    def serve(self) -> None:
        worker = self.worker
        body = json.loads(self.rfile.read(int(self.headers.get("content-length", 0))) or "null")
        worker.calls.append((self.command, self.path))
        if worker.down_at and self.path.endswith(worker.down_at):
            worker.down = True
            worker.down_at = None
        is_dropped = worker.down or worker.hangs or (worker.drops_resets and self.command == "DELETE" and self.path.endswith("offsets"))
        while worker.hangs and not worker.closed.wait(briefly(0.1)):
            pass
        if is_dropped:
            return
        if worker.authorization and self.headers["authorization"] != worker.authorization:
            status, answer = 401, "Wrong login"
        else:
            status, answer = worker.answer(self.command, [unquote(step) for step in self.path.partition("?")[0].split("/")[1:]], body)
        text = "" if answer is None else json.dumps(answer if status < 400 else {"error_code": status, "message": answer})
        self.send_response(status)
        self.send_header("content-type", "application/json")
        self.send_header("content-length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())

    do_GET = do_PUT = do_POST = do_DELETE = serve

    def log_message(self, *_: Any) -> None:
        pass
