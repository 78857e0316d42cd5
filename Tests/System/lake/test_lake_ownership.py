# SPDX-License-Identifier: Apache-2.0
"""Neither a clone of a cluster nor a rollback of its disks deletes files that the lake needs."""

import json
import shutil
from collections.abc import Callable
from contextlib import closing
from datetime import UTC, datetime
from pathlib import Path

import pytest

from harness.clocks import clock_at
from harness.lake.sales import BY_KEY, filled, findings, rows, stored, until_doctor, until_forked, write
from harness.lake.workers import PROMPT, Table
from harness.node import Node
from harness.portal.api import Portal
from harness.portal.tenant_clients import Team
from harness.releases import RELEASED, unpack
from harness.restoring import Platform
from harness.waiting import until


def point(table: Table, node: Node) -> None:
    table.account.address = f"http://127.0.0.1:{node.portal_port}"
    table.account.url = f"{table.account.address}/api/v1"


def claim(node: Node) -> None:
    node.myelin("tier", "claim", "--only", "lake", "--yes")


@pytest.mark.long
def test_a_disk_clone_that_starts_first_deletes_nothing_and_the_original_claims_the_lake_back(tmp_path: Path) -> None:
    with closing(Portal(**PROMPT, **{"myelin.lake.url": f"file://{tmp_path}/lake"})) as portal:
        original = portal.node
        topic, table = filled(original, Team(portal, "shop"), "ann")
        folder = table.folder()
        original.stop()
        before = set(folder.rglob("*"))
        # The clone of a volume has the inodes of its original, as a hard link does.
        identity = shutil.copytree(original.data, tmp_path / "clone") / "meta.properties"
        identity.unlink()
        identity.hardlink_to(original.data / "meta.properties")

        with closing(Platform(settings=original.settings, data=tmp_path / "clone").start()) as clone:
            until_doctor(clone, "may be clones")
            clone.stop()
            point(table, clone.start())
            assert table.account.call("DELETE", f"{table.path}?confirm=true").ok
            until_doctor(clone, "its files are not deleted yet")
            original.start()
            until_doctor(original, "Another installation")
            claim(original)
            original.says("the claim of the lake is refused")
        assert before <= set(folder.rglob("*"))

        claim(original)
        point(table, original)
        write(original, topic, "bob")
        table.until(state="current", records=2)
        assert rows(table, "customer") == ["ann", "bob"] and table.folder() == folder


def test_after_a_reboot_the_current_state_continues_and_an_erasure_waits_for_the_claim(tmp_path: Path) -> None:
    with closing(Portal(**PROMPT, **{"myelin.lake.url": f"file://{tmp_path}/lake"})) as portal:
        node = portal.node
        topic, table = filled(node, Team(portal, "shop"), "ann-canary", settings=BY_KEY)
        Table(table.account, topic, current=True).until_current()
        folder = table.folder()
        node.stop()
        before = set(folder.rglob("*"))
        # This changes the folder's mark as a reboot does.
        (node.data / "meta.properties").touch()
        node.start()
        write(node, topic, "bob")
        assert table.until_current()["records"] == 2
        replaced = set(folder.glob("current/data/*.parquet")) - before
        write(node, topic, "cy")
        until(lambda: replaced and not any(path.exists() for path in replaced), "the worker deletes its own files of the state")

        started = node.myelin("erase", "start", "--topic", topic, "--subject=ann-canary", "--yes", "--output", "json")
        command = "tier claim --only lake"
        assert command in until_doctor(node, "an erasure is not applied")["remedy"]
        assert "doctor tables" in " ".join(node.myelin("erase", "status", json.loads(started.stdout)["id"]).stdout.split())
        write(node, topic, "dan")
        assert command in table.until(state="withheld", records=4)["reason"]
        until_doctor(node, "may be clones")
        assert before <= set(folder.rglob("*"))

        assert json.loads(node.myelin("tier", "claim", "--yes", "--output", "json").stdout)["lakeRequested"]
        table.until(state="current", records=3)
        until(lambda: not findings(node), "the doctor finds nothing", lambda: findings(node))
        assert rows(table, "customer") == ["bob", "cy", "dan"] and "canary" not in stored(folder)


@pytest.mark.long
@pytest.mark.parametrize("is_dropped", [False, True])
def test_a_rollback_by_a_single_commit_deletes_none_of_its_files(tmp_path: Path, is_dropped: bool) -> None:
    with closing(Portal(**PROMPT, **{"myelin.lake.url": f"file://{tmp_path}/lake"})) as portal:
        node = portal.node
        topic, table = filled(node, Team(portal, "shop"), "ann")
        folder, version = table.folder(), table.load().metadata.last_sequence_number
        node.stop()
        # The folder keeps its mark, as on a file system that is rolled back without a reboot.
        backup = shutil.copytree(node.data, tmp_path / "backup", ignore=shutil.ignore_patterns("meta.properties"))
        write(node.start(), topic, "bob")
        table.until(state="current", records=2)
        assert table.load().metadata.last_sequence_number == version + 1
        node.stop()
        before = set(folder.rglob("*"))
        for path in list(node.data.rglob("*")):
            if path.is_file() and path.name != "meta.properties":
                path.unlink()
        shutil.copytree(backup, node.data, dirs_exist_ok=True)

        write(node.start(), topic, "cy")
        until_doctor(node, "rolled back")
        if is_dropped:
            assert table.account.call("DELETE", f"{table.path}?confirm=true").ok
        claim(node)
        if is_dropped:
            until_doctor(node, "No lake worker keeps it any more")
        else:
            until_forked(table, folder, 3)
            assert sorted(rows(table, "customer")) == ["ann", "bob", "cy"]
        assert set(folder.rglob("*")) == before


@pytest.mark.long
def test_data_that_has_only_a_stamp_in_its_lake_deletes_nothing_before_a_claim(own_node: Callable[..., Node], tmp_path: Path) -> None:
    unpack(RELEASED / "lake-masked-any.tar.zst", tmp_path)
    lake = (tmp_path / "data/lake").rename(tmp_path / "lake")
    [stamp] = lake.glob("_claim-*")
    clock = clock_at(datetime(2027, 1, 1, 0, 45, tzinfo=UTC), tmp_path)
    node = own_node(data=tmp_path / "data", settings=PROMPT | {"myelin.lake.url": f"file://{lake}"}, environment=clock)
    node.says("deletions in the lake pause")
    assert stamp.exists()
    claim(node)
    until(lambda: not stamp.exists(), "the claim has removed the stamp")
