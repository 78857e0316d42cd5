# SPDX-License-Identifier: Apache-2.0
"""Real myelin-lake processes, and a topic's table as pyiceberg and the lake's folder show it."""

import time
from contextlib import suppress
from datetime import datetime
from pathlib import Path
from typing import Any

import requests
from pyiceberg.catalog import load_catalog

from harness import node as nodes
from harness.portal.api import Account
from harness.portal.tenant_clients import answered
from harness.producer import Producer
from harness.waiting import PATIENCE, until

# Workers take over, and delete what no table uses, within about a second.
PROMPT = {"myelin.lake.lease.ms": 1000, "myelin.lake.delete.delay.ms": 0}


class Worker(nodes.Node):
    """A worker for the portal of a standalone node, whose lake it shares."""

    def __init__(self, node, settings=None, **options):
        own = {"myelin.portal.cluster": node.cluster, "myelin.lake.url": f"file://{node.data}/lake"}
        super().__init__(settings=own | (settings or {}), **options)

    def command(self):
        settings = self.settings | {"myelin.admin.port": self.admin_port, "myelin.portal.host": "127.0.0.1"}
        return [
            *self.wrapper, str(nodes.BINARIES / "myelin-lake"), "--data", str(self.data),
            *(f"--set={key}={value}" for key, value in settings.items()), *self.arguments]

    def is_writing(self):
        with suppress(OSError):
            return any("/lake-scratch/" in str(file.readlink()) for file in Path(f"/proc/{self.process.pid}/fd").iterdir())
        return False

    def children(self) -> list[str]:
        """The ids of its DuckDB processes."""
        found = []
        for thread in Path(f"/proc/{self.process.pid}/task").iterdir():
            with suppress(OSError):
                found += (thread / "children").read_text().split()
        return found

    def leftovers(self):
        return [file for file in (self.data / "lake-scratch").rglob("*") if file.stat().st_size]


def samples(node):
    """The metrics of a worker or a standalone node, by name with labels."""
    lines = requests.get(f"http://127.0.0.1:{node.admin_port}/metrics").text.splitlines()
    return {line.rpartition(" ")[0]: float(line.rpartition(" ")[2]) for line in lines if not line.startswith("#")}


def produce(bootstrap, topic, values, **more):
    producer = Producer({"bootstrap.servers": bootstrap})
    for value in values:
        producer.produce(topic, str(value), **more)
    assert producer.flush(PATIENCE) == 0


def accept_flaws(account: Account, table_path: str) -> list[str]:
    """Returns the kinds of those that were open."""
    names = [flaw["name"] for flaw in answered(account.get(table_path))["flaws"] if not flaw["isAccepted"]]
    for name in names:
        answered(account.post(f"{table_path}/accept-loss", {"loss": name}))
    return [name.partition(":")[0] for name in names]


def accept_splits(account: Account, topic: str) -> None:
    """Lets readers have a table whose schemas may have given a field several types."""
    before = account.post("sql", {"query": f"DESCRIBE {topic.replace('-', '_')}"})
    kinds = accept_flaws(account, f"topics/{topic}/table")
    assert (kinds, before.status_code) in (([], 200), (["split"], 409)), (kinds, before.text)


class Table:
    """Switches a topic's table on."""

    def __init__(self, account, topic, lag_seconds=1, current: bool = False, infer: bool = False, **catalog):
        self.account, self.path, self.properties = account, f"topics/{topic}/table", catalog
        options = {name: True for name, is_on in {"current": current, "infer": infer}.items() if is_on}
        made = answered(account.call("PUT", self.path, {"lagSeconds": lag_seconds} | options))
        self.name = f"{made['namespace']}.{made['name']}"

    def describe(self):
        return answered(self.account.get(self.path))

    def until(self, seconds=PATIENCE, **wanted):
        """Waits until the API shows these values, and returns all that it shows."""
        return until(lambda: wanted.items() <= (shown := self.describe()).items() and shown, str(wanted), self.describe,
                     seconds=seconds)

    def loss(self) -> dict[str, Any]:
        """Waits until a mask would delete values that only the table has."""
        return until(lambda: self.describe().get("loss"), "the table waits for a decision", self.describe)

    def accept_loss(self) -> None:
        answered(self.account.post(f"{self.path}/accept-loss", {"loss": self.loss()["name"]}))

    def accept_flaws(self) -> list[str]:
        return accept_flaws(self.account, self.path)

    def until_current(self, seconds: float = PATIENCE) -> dict[str, Any]:
        """Waits until its current state has all records so far, and returns what the API shows of that."""
        now = time.time()
        until(lambda: self.current_until() >= now, "the current state", self.describe, seconds=seconds)
        return self.describe()["currentTable"]

    def until_served(self) -> None:
        """Waits until its worker has computed a current state, whatever its lag is."""
        until(self.current_until, "the current state", self.describe)

    def current_until(self) -> float:
        moment = self.describe()["currentTable"].get("completeUntil")
        return datetime.fromisoformat(moment).timestamp() if moment else 0

    def load(self, suffix: str = ""):
        token = self.account.session.headers["authorization"].removeprefix("Bearer ")
        return load_catalog("myelin", uri=f"{self.account.address}/iceberg", token=token, **self.properties).load_table(self.name + suffix)

    def values(self):
        """Those of records without a schema, sorted."""
        return sorted(self.load().scan(selected_fields=("_value",)).to_arrow()["_value"].to_pylist())

    def folder(self):
        return Path(self.describe()["location"].removeprefix("file://"))

    def orphans(self):
        """The files in its folder that its metadata does not lead to."""
        present, table = {f"file://{path}" for path in self.folder().rglob("*.*")}, self.load()
        used = {table.metadata_location, *(entry.metadata_file for entry in table.metadata.metadata_log)}
        for snapshot in table.snapshots():
            used.add(snapshot.manifest_list)
            for manifest in snapshot.manifests(table.io):
                if manifest.manifest_path not in used:
                    used |= {manifest.manifest_path, *(entry.data_file.file_path for entry in manifest.fetch_manifest_entry(table.io))}
        return present - used


def sql(account, query, status=200, **parameters):
    return answered(account.post("sql", {"query": query}, params=parameters), status)
