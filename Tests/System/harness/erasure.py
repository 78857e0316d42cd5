# SPDX-License-Identifier: Apache-2.0
"""Orders erasures, waits for their certificates, and searches files for what should be gone."""

import gzip
import json
import re
from contextlib import suppress
from pathlib import Path
from typing import Any

import cramjam

from harness.links import Site, tool
from harness.portal.api import Account
from harness.portal.tenant_clients import answered
from harness.waiting import until

CODECS = ["none", "gzip", "snappy", "lz4", "zstd"]
DECOMPRESS = {1: gzip.decompress, 2: cramjam.snappy.decompress_raw, 3: cramjam.lz4.decompress, 4: cramjam.zstd.decompress}
BY_KEY = {"myelin.erasure.subject": "key"}
SETTINGS = {
    "myelin.audit.enable": "true", "transaction.state.log.num.partitions": 1, "offsets.topic.num.partitions": 1,
    "remote.log.manager.task.interval.ms": 50, "log.retention.check.interval.ms": 200,
    "myelin.tier.commit.pace.ms": 0}


def contents(data: bytes):
    """The bytes of a file, and those of every compressed batch anywhere in it."""
    yield data
    # The magic byte, the checksum and the attributes of a batch. Its length stands eight bytes before them.
    for match in re.finditer(rb"\x02(?=....\x00(.))", data, re.DOTALL):
        start, decompress = match.start(), DECOMPRESS.get(match[1][0] & 7)
        length = int.from_bytes(data[max(0, start - 8):start - 4])
        if decompress and 49 < length <= len(data) - start + 4:
            with suppress(Exception):
                yield bytes(decompress(data[start + 45:start - 4 + length]))


def holders(folder: Path, canary: bytes) -> list[str]:
    """The files below `folder` that have the canary."""
    found = []
    for path in folder.rglob("*"):
        with suppress(FileNotFoundError, IsADirectoryError):
            if path.is_file() and any(canary in content for content in contents(path.read_bytes())):
                found.append(str(path.relative_to(folder)))
    return sorted(found)


def erase(site, topic, canary, *flags):
    return tool(site, "erase", "start", "--topic", topic, "--subject", canary.decode(), "--yes", *flags)


def certified(site, order):
    def status():
        return tool(site, "erase", "status", order["id"])
    until(lambda: status()["stage"] == "certified", "the order is certified", facts=status)
    return tool(site, "erase", "certificate", order["id"])


def awaited(site: Any, *words: str) -> Any:
    """The order that `myelin erase … --wait` prints. The command must exit with 0 exactly if the order has no gap."""
    run = site.myelin("erase", *words, "--wait", "--output", "json", check=False)
    assert run.stdout, run.stderr
    order = json.loads(run.stdout)
    assert (run.returncode, order["verdict"]["result"]) in [(0, "passed"), (1, "unknown")], run.stdout + run.stderr
    return order


def erase_and_wait(site: Site, topic: str, *subjects: str) -> Any:
    return awaited(site, "start", "--topic", topic, *(f"--subject={one}" for one in subjects), "--yes")


def finished(officer: Account, request: str) -> dict[str, Any]:
    """The request, with its places by environment and topic."""
    path = f"privacy-requests/{request}"
    until(lambda: answered(officer.get(path))["state"] != "running", facts=lambda: officer.get(path).text)
    places = answered(officer.get(f"{path}/places"))["items"]
    return answered(officer.get(path)) | {"places": {(one["environment"], one["topic"]): one for one in places}}


def request_privacy(officer: Account, kind: str, *subjects: str, **more: Any) -> str:
    return answered(officer.post("privacy-requests", {"kind": kind, "subjects": subjects} | more), 202)["id"]
