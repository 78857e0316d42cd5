# SPDX-License-Identifier: Apache-2.0
"""A rolling restart leaves every broker with its share of the leaders."""

import json
import sys
from contextlib import closing

import pytest

from harness.cluster import STEADY, TOOL, Cluster


@pytest.mark.long
def test_a_restart_ends_with_the_preferred_leaders() -> None:
    with closing(Cluster(brokers=2, controllers=1, settings=STEADY)) as cluster:
        cluster.start()
        cluster.myelin("topic", "create", "orders", "--partitions", "4", "--replication-factor", "2")
        tool = f"{sys.executable} {TOOL} --dir {cluster.directory} --binaries {cluster.binaries}"
        command = f"{tool} stop {{role}} {{id}} && {tool} start {{role}} {{id}}"
        done = cluster.myelin("cluster", "restart", "--only", "brokers", "--restart-command", command, "--yes", "--output", "json")

        report = json.loads(done.stdout)
        assert [node["restarted"] for node in report["nodes"]] == [True, True]
        assert report["leaders"]["isBalanced"] and report["leaders"]["electedCount"] >= 2
        partitions = json.loads(cluster.myelin("partition", "list", "orders", "--output", "json").stdout)["partitions"]
        assert sorted(partition["leaderId"] for partition in partitions) == [1, 1, 2, 2]
