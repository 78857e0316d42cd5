# SPDX-License-Identifier: Apache-2.0
"""A store has one owner. A copy of its data folder reads the history and harms nothing, and a backup takes over only
when an operator says so."""

import json
import os
import shutil
import signal
import urllib.request
from collections.abc import Callable
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest

from harness.clocks import clock_at, shift_clock
from harness.node import Node
from harness.releases import TIERED_AT, WITH_TIER, stored_records, unpack
from harness.waiting import PATIENCE, until
from tiering.restorable import QUICK, ask, fill, objects, refusal, values_in, words, write

pytestmark = pytest.mark.without_portal

FREED = ["--set", "retention.ms=-1", "--set", "local.retention.bytes=0"]


def standing(node: Node) -> str:
    return str(ask(node, "tier", "status")["brokers"][0]["owner"]["standing"])


def results(node: Node, *arguments: str) -> dict[str, str]:
    return {check["name"]: check["result"] for check in ask(node, "tier", "verify", *arguments)["verdict"]["checks"]}


def assert_no_loss_and_no_garbage(reader: Node, topic: str) -> None:
    report = ask(reader, "tier", "verify", topic)
    (manifests,) = (check for check in report["verdict"]["checks"] if check["name"] == "manifests")
    assert manifests["result"] == "unknown" and "owner has moved on" in manifests["evidence"]
    assert report["topics"][0]["flaws"] == []


def free(node: Node, topic: str) -> None:
    node.myelin("tier", "flush", topic)
    until(lambda: ask(node, "tier", "status", topic)["topics"][0]["localByteCount"] == 0)


def back_up(node: Node, folder: Path) -> Path:
    node.stop()
    shutil.copytree(node.data, folder)
    node.start()
    return folder


def test_a_copy_reads_the_history_and_touches_no_object(own_node: Callable[..., Node], tmp_path: Path) -> None:
    store = tmp_path / "store"
    settings = QUICK | {"myelin.store.url": f"file://{store}", "myelin.tier.deleted.retention.ms": 0}
    live = own_node(settings=settings)
    for topic in ("orders", "trimmed"):
        fill(live, topic, words("old"), *FREED, "--set", "myelin.erasure.subject=key")
        free(live, topic)
    data, known = back_up(live, tmp_path / "copy"), objects(store, "orders", ".manifest")
    write(live, "orders", words("real"))
    free(live, "orders")
    live.myelin("topic", "trim", "trimmed", "--before", "9", "--yes")
    until(lambda: not any(path.exists() for path in known) and len(objects(store, "trimmed", ".manifest")) == 1)
    until(lambda: not any(topic["flaws"] for topic in ask(live, "tier", "verify", "--quick")["topics"]))
    before = objects(store, "")

    copy = own_node(data=data, settings=settings)
    copy.says("may only read the object store")
    write(copy, "orders", words("test"))
    assert values_in(copy, "orders") == words("old") + words("test")
    earliest = copy.kcat("-C", "-e", "-q", "-t", "trimmed", "-X", "auto.offset.reset=earliest", "-f", "%o\n")
    assert earliest.stdout.split() == [str(offset) for offset in range(9, 20)]

    assert standing(copy) == "reader" and results(copy)["ownership"] == "failed"
    assert_no_loss_and_no_garbage(copy, "orders")
    assert "may only read" in refusal(copy, "tier", "flush", "orders")
    assert "is running" in refusal(copy, "tier", "claim", "--yes")
    assert "may only read" in ask(copy, "tier", "check")["brokers"][0]["error"]["message"]
    assert "may only read" in copy.myelin("doctor", "object-store", check=False).stdout
    with urllib.request.urlopen(f"http://127.0.0.1:{copy.admin_port}/metrics", timeout=PATIENCE) as metrics:
        assert b"\nmyelin_store_read_only 1\n" in metrics.read()
    order = ask(copy, "erase", "start", "--topic", "trimmed", "--subject", "ann", "--yes")["id"]
    until(lambda: "may only read" in copy.myelin("erase", "status", order, check=False).stdout)
    copy.myelin("topic", "delete", "orders", "--yes")

    # The copy stays a reader while the original is away for longer than a lease.
    live.restart(kill=True)
    assert set(results(live).values()) == {"passed"} and standing(copy) == "reader"
    assert objects(store, "") == before and values_in(live, "orders") == words("old") + words("real")


def test_a_backup_needs_a_claim_and_then_keeps_what_is_newer(own_node: Callable[..., Node], tmp_path: Path) -> None:
    store = tmp_path / "store"
    settings = QUICK | {"myelin.store.url": f"file://{store}"}
    lost = own_node(settings=settings)
    fill(lost, "quiet", words("old"), *FREED)
    # The backup is from just before this topic's first commit.
    lost.myelin("topic", "create", "late", "--set", "remote.storage.enable=true")
    fill(lost, "busy", words("old"))
    data = back_up(lost, tmp_path / "backup")
    for topic in ("late", "busy"):
        write(lost, topic, words("newer"))
    lost.myelin("tier", "flush", "late", "busy")
    lost.kill()

    node, newer = own_node(data=data, settings=settings), objects(store, "late")
    assert not ask(node, "tier", "claim", "--dry-run")["claimed"] and standing(node) == "reader"
    assert_no_loss_and_no_garbage(node, "late")
    assert ask(node, "tier", "claim", "--yes")["claimed"]
    write(node, "quiet", words("more"))
    node.myelin("tier", "flush", "quiet")
    write(node, "late", words("local", 1))
    assert "newer than the metadata" in refusal(node, "tier", "flush", "late")
    assert results(node, "late")["manifests"] == "failed" and objects(store, "late") == newer
    assert ask(node, "tier", "verify", "late", "--quick")["topics"][0]["flaws"] == [], "the newer objects are not garbage"
    assert "contents were not checked" in node.myelin("tier", "verify", "quiet", "--quick").stdout

    assert "newer than the metadata" in refusal(node, "topic", "delete", "late", "--yes")
    node.myelin("topic", "delete", "late", "--yes", "--skip-upload")
    node.myelin("topic", "restore", "late", "--yes")
    assert values_in(node, "late") == words("newer")

    # Disabling a tier removes its objects, but not those of a folder that is newer than the metadata.
    node.myelin("topic", "alter", "busy", "--set", "remote.storage.enable=false", "--set", "remote.log.delete.on.disable=true", "--yes")
    node.says("they are newer than the metadata")
    until(lambda: ask(node, "tier", "list", "busy")["topics"])
    node.myelin("topic", "restore", "busy", "--as", "busy-old", "--yes")
    assert values_in(node, "busy") == words("old") and values_in(node, "busy-old") == words("old") + words("newer")


def test_a_short_rollback_keeps_the_last_commit(own_node: Callable[..., Node], tmp_path: Path) -> None:
    store, snapshot = tmp_path / "store", tmp_path / "snapshot"
    node = own_node(settings=QUICK | {"myelin.store.url": f"file://{store}"})
    # The manifests that the snapshot names must still be there after the rollback.
    topics, kept = ("deleted", "disabled"), ["--set", "file.delete.delay.ms=3600000"]
    for topic in (*topics, "uploaded", "cached", "retired", "unfinished"):
        node.myelin("topic", "create", topic, "--set", "remote.storage.enable=true", *kept)
        write(node, topic, words("old"))
    node.myelin("topic", "alter", "cached", "--set", "write.caching=true")
    node.myelin("tier", "flush", *topics, "cached")
    node.process.send_signal(signal.SIGSTOP)
    os.waitpid(node.process.pid, os.WUNTRACED)
    shutil.copytree(node.data, snapshot, ignore=shutil.ignore_patterns("meta.properties"))
    owner = (store / "owner").read_bytes()
    node.process.send_signal(signal.SIGCONT)
    for topic in (*topics, "cached"):
        write(node, topic, words("newer"))
    node.myelin("tier", "flush", *topics, "uploaded", "cached", "retired", "unfinished")
    node.kill()
    # As if the node had been killed before these receipts.
    for topic in ("disabled", "unfinished"):
        objects(store, topic, ".receipt")[-1].unlink()
    retired = objects(store, "retired")

    # The identity keeps its inode, and the store its token, as if no time had passed.
    for path in node.data.iterdir():
        if path.is_dir():
            shutil.rmtree(path)
    shutil.copytree(snapshot, node.data, dirs_exist_ok=True)
    (store / "owner").write_bytes(owner)
    node.start()
    # No leader has checked this folder yet, because the node waits for its lease.
    node.myelin("topic", "alter", "retired", "--set", "remote.storage.enable=false", "--set", "remote.log.delete.on.disable=true", "--yes")
    # The log of "uploaded" has the offsets and the epoch of the lost commit, which proves nothing about the records.
    for topic in (*topics, "uploaded", "cached"):
        write(node, topic, words("local", 30))
        assert "newer than the metadata" in refusal(node, "tier", "flush", topic)
        assert results(node, topic)["manifests"] == "failed"
    node.myelin("tier", "flush", "unfinished")
    node.says("they are newer than the metadata")
    assert objects(store, "retired") == retired

    node.myelin("topic", "delete", "deleted", "--yes", "--skip-upload")
    node.myelin("topic", "restore", "deleted", "--yes")
    write(node, "deleted", words("more"))
    node.myelin("tier", "flush", "deleted")
    assert values_in(node, "deleted") == words("old") + words("newer") + words("more")

    node.myelin("topic", "alter", "disabled", "--set", "remote.storage.enable=false", "--set", "remote.log.delete.on.disable=true", "--yes")
    until(lambda: ask(node, "tier", "list", "disabled")["topics"])
    node.myelin("topic", "restore", "disabled", "--as", "stored", "--yes")
    assert values_in(node, "disabled") == words("old") + words("local", 30)
    assert values_in(node, "stored") == words("old") + words("newer")


def test_a_copy_or_a_clone_of_a_stopped_owner_destroys_nothing(own_node: Callable[..., Node], tmp_path: Path) -> None:
    store = tmp_path / "store"
    settings = QUICK | {"myelin.store.url": f"file://{store}", "myelin.tier.deleted.retention.ms": 0}
    live = own_node(settings=settings)
    fill(live, "orders", words("old"), *FREED)
    live.stop()
    before, owner = objects(store, "orders"), (store / "owner").read_bytes()

    copy = own_node(data=shutil.copytree(live.data, tmp_path / "copy"), settings=settings)
    copy.myelin("topic", "delete", "orders", "--yes")
    copy.says("belongs to another copy of this cluster's data folders")
    assert "another copy of this cluster" in copy.myelin("tier", "status", check=False).stdout
    assert "If this is the original" in copy.myelin("doctor", "object-store", check=False).stdout
    assert (store / "owner").read_bytes() == owner and objects(store, "orders") == before
    copy.stop()

    # The clone of a volume has the inodes of its original, as a hard link does.
    identity = shutil.copytree(live.data, tmp_path / "clone") / "meta.properties"
    identity.unlink()
    identity.hardlink_to(live.data / "meta.properties")
    clone = own_node(data=identity.parent, settings=settings)
    clone.myelin("topic", "delete", "orders", "--yes")
    fill(clone, "own", words("test"))
    assert "deletes nothing" in clone.myelin("doctor", "object-store", check=False).stdout
    assert standing(clone) == "owner" and objects(store, "orders") == before
    # No time ends the pause.
    clone.stop()
    shift_clock(clone, datetime.now(UTC) + timedelta(hours=2), tmp_path)
    clone.settings["myelin.clock.sleep.max.ms"] = 86_400_000
    clone.start()
    until(lambda: standing(clone) == "owner")
    assert "deletes nothing" in clone.myelin("doctor", "object-store", check=False).stdout
    assert objects(store, "orders") == before
    claim = ask(clone, "tier", "claim", "--yes")
    assert claim["claimed"] and "Deletions resume" in claim["warnings"][0]
    until(lambda: not objects(store, "orders"))


def test_a_store_of_an_earlier_release_gets_its_owner_with_the_upgrade(own_node: Callable[..., Node], tmp_path: Path) -> None:
    unpack(WITH_TIER / "standalone.tar.zst", tmp_path)
    store = (tmp_path / "data" / "store").rename(tmp_path / "store")
    settings = QUICK | {"myelin.store.url": f"file://{store}"}
    stranger = own_node(settings=settings)
    stranger.myelin("topic", "create", "other", "--set", "remote.storage.enable=true")
    write(stranger, "other", words("own", 1))
    assert "no owner record" in refusal(stranger, "tier", "flush", "other") and not (store / "owner").exists()

    node = own_node(data=tmp_path / "data", settings=settings, environment=clock_at(TIERED_AT, tmp_path))
    expected = json.loads((tmp_path / "expected.json").read_text())
    assert set(results(node).values()) == {"passed"} and all(expected[name] == found for name, found in stored_records(node).items())
    write(node, "history", words("more", 1), timestamp=int(TIERED_AT.timestamp()) * 1_000)
    node.myelin("tier", "flush", "history")
    assert len(objects(store, "history", ".manifest")[-1].stem.split("-")) == 3 and (store / "owner").exists()


def test_a_log_that_restarts_after_an_old_upload_names_its_transactions(own_node: Callable[..., Node], tmp_path: Path) -> None:
    unpack(WITH_TIER / "standalone.tar.zst", tmp_path)
    node = own_node(data=tmp_path / "data", settings=QUICK, environment=clock_at(TIERED_AT, tmp_path))
    node.stop()
    shutil.rmtree(node.data / "history-0")
    # The node would refuse to start without the records after the tier's end.
    (node.data / "witness").unlink()
    node.start()
    node.says("gets no marker")
    until(lambda: "has lost its outcome" in " ".join(node.myelin("doctor", check=False).stdout.split()))


def test_a_quiet_topic_that_is_tiered_later_frees_its_one_large_segment(own_node: Callable[..., Node]) -> None:
    node = own_node(settings=QUICK)
    node.myelin("topic", "create", "history")
    values = [f"{number}".ljust(200_000) for number in range(12)]
    write(node, "history", values)
    node.myelin("topic", "alter", "history", "--set", "remote.storage.enable=true", "--set", "local.retention.bytes=1MiB")
    free(node, "history")
    assert values_in(node, "history") == values
