# SPDX-License-Identifier: Apache-2.0
"""A table keeps the rows whose records a restore has lost, and erasures still reach them."""

import secrets
import shutil
import time
from collections.abc import Callable
from contextlib import closing
from pathlib import Path

import pytest

from harness.chance import unique_id
from harness.cluster import WITH_ACLS
from harness.erasure import awaited, erase_and_wait
from harness.lake.sales import BY_KEY, PROMPT, doubts, filled, findings, rows, stored, until_doctor, until_forked, write
from harness.lake.workers import Table, produce
from harness.links import tool
from harness.portal.api import Portal
from harness.portal.tenant_clients import Team, answered
from harness.restoring import QUICK, TIERED, Platform
from harness.waiting import until

LAKE_SETTING = "myelin.erasure.lake.cluster.ids"
NO_WORKER = {"myelin.lake.concurrency": 0}


def stores(folder: Path) -> dict[str, object]:
    (folder / "key").write_text(secrets.token_hex(32))
    return QUICK | PROMPT | {
        "myelin.lake.url": f"file://{folder}/lake", "myelin.store.url": f"file://{folder}/store",
        "myelin.snapshot.key.file": folder / "key"}


def restore(node: Platform, team: Team) -> str:
    node.start()
    report = until(lambda: (done := node.myelin("cluster", "restore", "--yes", check=False)).returncode == 0 and done.stdout,
                   "the lost node's lease has ended")
    team.account.address = f"http://127.0.0.1:{node.portal_port}"
    team.account.url = f"{team.account.address}/api/v1"
    return report


def until_lake_is_known(node: Platform) -> None:
    until(lambda: LAKE_SETTING in node.myelin("config", "describe", "--broker", "all").stdout, "a worker has called")


def order_awaiting_search(node: Platform, topic: str) -> str:
    order = tool(node, "erase", "start", "--topic", topic, "--subject", "ann", "--yes")["id"]
    until(lambda: "has yet to search the lake" in node.myelin("erase", "status", order).stdout, "the brokers have finished")
    assert tool(node, "erase", "status", order)["verdict"]["result"] == "unknown"
    return order


@pytest.mark.long
def test_a_restore_keeps_all_rows_and_an_erasure_tells_their_generations_apart(tmp_path: Path) -> None:
    settings = stores(tmp_path)
    with closing(Platform(settings=settings).start()) as lost, closing(Platform(settings=settings)) as node:
        lost.account()
        shop = Team(lost, "shop")
        topic, table = filled(lost, shop, "ann-canary", "bob", settings=BY_KEY)
        lost.myelin("cluster", "snapshot")
        # No snapshot knows this commit. The row is beyond a later order's end offset, and after its time.
        write(lost, topic, "cy-canary", timestamp=int(time.time() + 1_800) * 1_000)
        table.until(records=3)
        folder = table.folder()
        lost.kill()

        assert f"the table of '{topic}' keeps all the rows" in restore(node, shop)
        until_forked(table, folder, 3)
        write(node, topic, "dan", "eve-canary")
        (span,) = table.until(state="current", records=5, lostRecords=3)["lostRanges"]
        assert (span["generation"], span["from"], span["to"]) == (0, 0, 3)
        answer = answered(shop.account.post("sql", {"query": f"SELECT count(*) FROM {topic}"}), 200)
        assert answer["rows"] == [[5]] and "has lost 3 of the records" in str(table.describe()["warnings"])
        assert "table.only-copy" in shop.account.get("notices").text

        shutil.rmtree(folder)
        assert "knows no table" in node.myelin("table", "forget", topic, "--yes", check=False).stderr
        node.myelin("table", "forget", f"{topic}-{folder.name[-36:]}", "--yes")
        for person in ("ann-canary", "cy-canary", "eve-canary"):
            assert erase_and_wait(node, topic, person)["verdict"]["result"] == "passed"
        table.until(state="current", records=2)
        assert rows(table, "customer", "_offset", "_generation") == [("dan", 0, 1), ("bob", 1, None)]
        assert "canary" not in stored(table.folder())


@pytest.mark.long
def test_a_backup_from_before_a_fork_gets_that_forks_rows_and_names_its_folder(tmp_path: Path) -> None:
    settings = stores(tmp_path)
    with closing(Platform(settings=settings).start()) as lost:
        lost.account()
        shop = Team(lost, "shop")
        topic, table = filled(lost, shop, "ann", settings=BY_KEY)
        lost.myelin("cluster", "snapshot")
        first = table.folder()
        lost.kill()
    shutil.copytree(tmp_path / "store", tmp_path / "backup")
    with closing(Platform(settings=settings)) as lost:
        restore(lost, shop)
        until_forked(table, first, 1)
        write(lost, topic, "bob")
        table.until(state="current", records=2)
        second = table.folder()
        lost.kill()
    shutil.rmtree(tmp_path / "store")
    (tmp_path / "backup").rename(tmp_path / "store")

    with closing(Platform(settings=settings)) as node:
        restore(node, shop)
        until_forked(table, first, 2)
        assert sorted(rows(table, "customer")) == ["ann", "bob"]
        notices = shop.account.get("notices").text
        assert all(text in notices for text in ("table.follows-fork", first.name, second.name))
        assert f"table:{topic}-{second.name[-36:]}" in doubts(erase_and_wait(node, topic, "bob"))


@pytest.mark.long
@pytest.mark.parametrize("backup", ["folders", "snapshot"])
def test_tables_that_are_newer_than_the_backup_become_former_tables(tmp_path: Path, backup: str) -> None:
    lake = PROMPT | {"myelin.lake.url": f"file://{tmp_path}/lake"}
    settings = stores(tmp_path) if backup == "snapshot" else lake
    with closing(Portal(**lake)) as stranger:
        foreign = filled(stranger.node, Team(stranger, "shop"), "ann")[1].folder()
    with closing(Platform(settings=settings).start()) as lost:
        lost.account()
        shop = Team(lost, "shop")
        topic = shop.topic("sales", settings=BY_KEY)
        write(lost, topic, "ann", "bob")
        until_lake_is_known(lost)
        if backup == "snapshot":
            lost.myelin("cluster", "snapshot")
        lost.stop()
        saved = shutil.copytree(tmp_path / "store" if backup == "snapshot" else lost.data, tmp_path / "backup")
        lost.start()
        later = shop.topic("late-sales")
        write(lost, later, "ann", "bob")
        tables = [Table(shop.account, name) for name in (topic, later)]
        for table in tables:
            table.until(state="current", records=2)
        folder, later_folder = (table.folder() for table in tables)
        lost.kill()

    with closing(Platform(settings=settings | NO_WORKER, data=saved if backup == "folders" else None)) as node:
        if backup == "snapshot":
            shutil.rmtree(tmp_path / "store")
            saved.rename(tmp_path / "store")
            restore(node, shop)
        else:
            node.start()
        order = order_awaiting_search(node, topic)
        node.stop()
        node.settings["myelin.lake.concurrency"] = 1
        node.start()
        assert doubts(awaited(node, "status", order)) == [f"table:{shop.name}.{folder.name}", "orphans"]
        assert folder.name in str(findings(node))
        shutil.rmtree(folder)
        node.myelin("table", "forget", f"{shop.name}.{folder.name}", "--yes")

        # The snapshot is restored under a new cluster id, so only the lost id tells this folder from the stranger's.
        node.says(f"has rows of {later}, a topic that does not exist")
        node.myelin("topic", "create", later)
        until(lambda: later_folder.name in str(findings(node)), "the doctor lists the later topic's folder")
        assert foreign.name not in str(findings(node))
        assert erase_and_wait(node, topic, "bob")["verdict"]["result"] == "passed"


@pytest.mark.long
def test_an_erasure_stops_waiting_for_a_lake_that_the_operator_has_given_up(tmp_path: Path) -> None:
    with closing(Platform(settings=PROMPT | {"myelin.lake.url": f"file://{tmp_path}/lake"}).start()) as node:
        node.account()
        topic = Team(node, "shop").topic("sales", settings=BY_KEY)
        until_lake_is_known(node)
        assert "the lake: searched" in node.myelin("erase", "certificate", erase_and_wait(node, topic, "bob")["id"]).stdout
        node.stop()
        del node.settings["myelin.lake.url"]
        node.start()
        order = order_awaiting_search(node, topic)
        node.myelin("config", "alter", "--broker", "all", "--unset", LAKE_SETTING, "--yes")
        assert tool(node, "erase", "status", order, "--wait")["verdict"]["result"] == "passed"
        assert "the lake: searched" not in node.myelin("erase", "certificate", order).stdout


def test_an_erasure_does_not_pass_beside_an_unknown_folder_of_its_table(tmp_path: Path) -> None:
    with closing(Portal(**PROMPT, **{"myelin.lake.url": f"file://{tmp_path}/lake"})) as portal:
        node = portal.node
        topic, table = filled(node, Team(portal, "shop"), "ann", "bob", settings=BY_KEY)
        other = unique_id()
        stray = shutil.copytree(table.folder(), table.folder().with_name(f"sales-{other}"))
        # The table's round and the search of the lake both look for the folder, and the first one names the gap.
        assert {"folders", f"table:{topic}-{other}"} & set(doubts(erase_and_wait(node, topic, "ann")))
        until_doctor(node, "No lake worker keeps it")
        shutil.rmtree(stray)
        node.myelin("table", "forget", f"{topic}-{other}", "--yes")
        assert erase_and_wait(node, topic, "bob")["verdict"]["result"] == "passed"


@pytest.mark.long
def test_an_order_that_the_restored_cluster_has_forgotten_stays_applied_to_the_table(tmp_path: Path) -> None:
    settings = stores(tmp_path)
    with closing(Platform(settings=settings).start()) as lost, closing(Platform(settings=settings)) as node:
        lost.account()
        shop = Team(lost, "shop")
        topic, table = filled(lost, shop, "ann-canary", "bob", "ann-canary", settings=BY_KEY | TIERED)
        lost.myelin("tier", "flush")
        lost.myelin("cluster", "snapshot")
        lost.stop()
        shutil.copytree(tmp_path / "store", tmp_path / "backup")
        lost.start()
        erase_and_wait(lost, topic, "ann-canary")
        folder = table.folder()
        lost.kill()
        shutil.rmtree(tmp_path / "store")
        (tmp_path / "backup").rename(tmp_path / "store")

        restore(node, shop)
        assert "ann-canary" in node.kcat("-C", "-e", "-q", "-t", topic, "-f", "%k ").stdout
        write(node, topic, "cy")
        until_forked(table, folder, 2)
        assert rows(table, "customer") == ["bob", "cy"] and table.describe()["lostRecords"] == 0


@pytest.mark.long
def test_an_old_disk_is_compared_with_the_table_when_its_epoch_is_forgotten(own_cluster: Callable, tmp_path: Path) -> None:
    cluster = own_cluster(brokers=2, settings=WITH_ACLS)
    brokers = ",".join(f"far={node['rpc']}" for node in cluster.nodes("broker"))

    def elect(broker: int) -> None:
        cluster.begin("broker", broker)
        until(lambda: cluster.myelin("partition", "elect-leader", topic, "--unclean", "--yes", check=False)
              and cluster.partitions(topic)[0].leader == broker, "the only replica leads")

    with closing(Portal(**PROMPT, **{"myelin.portal.environments": brokers})) as portal:
        team = Team(portal, "shop")
        topic = team.topic("orders", environment="far")
        cluster.myelin("topic", "alter", topic, "--set", "min.insync.replicas=1", "--yes")
        produce(cluster.bootstrap, topic, range(3))
        first = cluster.leader(topic)
        disk = cluster.node("broker", first)["data"]
        cluster.stop("broker", 3 - first)
        produce(cluster.bootstrap, topic, range(100, 110))
        cluster.stop("broker", first)
        shutil.copytree(disk, tmp_path / "disk")
        elect(3 - first)
        produce(cluster.bootstrap, topic, [3])
        cluster.begin("broker", first)
        team.account.session.params = {"environment": "far"}
        table = Table(team.account, topic, warehouse="far")
        for number in range(4, 9):
            cluster.until_in_sync(topic, 2)
            produce(cluster.bootstrap, topic, [number])
            table.until(records=number + 1)
            leader = cluster.leader(topic)
            cluster.stop("broker", leader)
            cluster.begin("broker", leader)
        assert "@3 " not in table.load().current_snapshot().summary["myelin.leader-epochs"]

        for broker in (first, 3 - first):
            cluster.stop("broker", broker)
        shutil.rmtree(disk)
        shutil.copytree(tmp_path / "disk", disk)
        elect(first)
        table.until(state="current", records=19, lostRecords=6)
        assert table.values() == sorted(map(str, [*range(9), *range(100, 110)]))
