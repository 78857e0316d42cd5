# SPDX-License-Identifier: Apache-2.0
"""The standby of a local cluster: a second cluster in another region, and the link by which it mirrors the first."""

import json
from pathlib import Path

from clusters.model import Cluster, Trouble
from clusters.processes import Processes

LINK = "primary"
REGION = "myelin.region"


def folder(directory: Path) -> Path:
    """Where the standby of the cluster in `directory` is."""
    return directory / "standby"


def link(standby: Processes, primary: Cluster) -> None:
    """Has the standby mirror every topic of the primary and the rows of its portal, unless it has that link already."""
    def myelin(*words: str) -> str:
        result = standby.myelin("link", *words)
        if result.returncode:
            raise Trouble(f"myelin link {words[0]}: {result.stderr.strip()}")
        return result.stdout

    if any(one["name"] == LINK for one in json.loads(myelin("status", "--output", "json"))["links"]):
        return
    login = ["--source-config", str(primary.directory / "client.properties")] if primary.is_secure else []
    myelin("create", LINK, "--source", primary.bootstrap, "--topics", "*", *login, *(["--portal"] if primary.of("portal") else []))
