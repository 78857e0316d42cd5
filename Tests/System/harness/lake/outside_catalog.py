# SPDX-License-Identifier: Apache-2.0
"""A stand-in for a company's Iceberg REST catalog. `make lakehouse` tries Iceberg's own implementation."""

import json
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

from harness.ports import free_ports, release


class OutsideCatalog(ThreadingHTTPServer):
    def __init__(self) -> None:
        (port,) = free_ports(1)
        super().__init__(("127.0.0.1", port), _Call)
        self.url, self.is_away = f"http://127.0.0.1:{port}", False
        # The metadata by `namespace.name`, and the names that were dropped or lost their branch.
        self.tables: dict[str, Any] = {}
        self.dropped: list[str] = []
        self.emptied: list[str] = []
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def close(self) -> None:
        self.shutdown()
        self.server_close()
        release(self.server_port)

    def snapshots(self, name: str) -> set[int]:
        """Those that can be read."""
        return {one["snapshot-id"] for one in self.tables.get(name, {}).get("snapshots", []) if "withheld" not in one["manifest-list"]}

    def is_withheld(self, name: str) -> bool:
        return "current-snapshot-id" in self.tables.get(name, {}) and not self.snapshots(name)

    def perform(self, method: str, path: str, body: Any) -> tuple[int, object]:
        if "/tables/" not in path:
            return 200, {"metadata": {"table-uuid": "u"}}
        name = path.removeprefix("/v1/namespaces/").replace("/tables/", ".")
        if method == "DELETE" and self.tables.pop(name, None):
            self.dropped.append(name)
        for update in body.get("updates", []):
            table = self.tables.setdefault(name, {"table-uuid": "u", "schemas": [], "snapshots": []})
            match update["action"]:
                case "set-properties":
                    table["properties"] = table.get("properties", {}) | update["updates"]
                case "remove-properties":
                    for key in update["removals"]:
                        del table["properties"][key]
                case "remove-snapshot-ref":
                    del table["current-snapshot-id"]
                    self.emptied.append(name)
                case "add-schema":
                    table["schemas"].append(update["schema"])
                case "set-current-schema":
                    table["current-schema-id"] = update["schema-id"]
                case "add-snapshot":
                    table["snapshots"].append(update["snapshot"])
                    table["last-sequence-number"] = update["snapshot"]["sequence-number"]
                case "set-snapshot-ref":
                    table["current-snapshot-id"] = update["snapshot-id"]
                case "remove-snapshots":
                    table["snapshots"] = [one for one in table["snapshots"] if one["snapshot-id"] not in update["snapshot-ids"]]
        return (200, {"metadata": self.tables[name]}) if name in self.tables else (404, {})


class _Call(BaseHTTPRequestHandler):
    server: OutsideCatalog

    def answer(self) -> None:
        body = json.loads(self.rfile.read(int(self.headers.get("content-length", 0))) or "{}")
        status, result = (503, {}) if self.server.is_away else self.server.perform(self.command, self.path.partition("?")[0], body)
        content = json.dumps(result).encode()
        self.send_response_only(status)
        self.send_header("content-length", str(len(content)))
        self.send_header("connection", "close")
        self.end_headers()
        self.wfile.write(content)

    do_GET = do_POST = do_DELETE = answer
