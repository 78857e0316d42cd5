# SPDX-License-Identifier: Apache-2.0
"""A tiered topic comes back after it is deleted or its cluster is lost, and leaves no object when its time is up."""

from contextlib import closing
from pathlib import Path

import pytest

from harness.node import Node
from harness.waiting import until
from tiering.restorable import QUICK, ask, fill, objects, refusal, values_in, words, write

pytestmark = pytest.mark.without_portal


@pytest.fixture(scope="module")
def store(tmp_path_factory):
    return tmp_path_factory.mktemp("store")


def node_on(store):
    with closing(Node(settings=QUICK | {"myelin.store.url": f"file://{store}"})) as one:
        yield one.start()


@pytest.fixture(scope="module")
def node(store):
    yield from node_on(store)


@pytest.fixture
def rivals(tmp_path):
    """Two clusters with the same store, which the first owns."""
    with closing(Node(settings=QUICK | {"myelin.store.url": f"file://{tmp_path}"})) as first:
        first.start().myelin("tier", "check")
        with closing(Node(settings=first.settings)) as second:
            yield first, second.start()


def test_a_deleted_topic_comes_back_beside_its_namesakes(node, store, topic):
    fill(node, topic, words("first"), "--partitions", "2", "--set", "retention.ms=-1")
    assert f"myelin topic restore {topic}" in node.myelin("topic", "delete", topic, "--yes").stderr
    fill(node, topic, words("second"))
    assert values_in(node, topic) == words("second")
    assert "--as" in refusal(node, "topic", "restore", topic, "--yes")
    node.myelin("topic", "delete", topic, "--yes")
    second, first = ask(node, "tier", "list", topic)["topics"]
    assert (second["partitionCount"], first["partitionCount"]) == (1, 2)
    assert first["expiresAt"] - first["time"] == 86_400_000

    plan = ask(node, "topic", "restore", topic, "--dry-run")
    assert not plan["restored"] and plan["source"] == second and plan["partitions"][0]["endOffset"] == 20
    restored = ask(node, "topic", "restore", topic, "--id", first["id"], "--as", f"{topic}-old", "--yes")
    assert restored["configs"]["retention.ms"] == "-1" and restored["partitionCount"] == 2
    write(node, f"{topic}-old", words("more"))
    assert values_in(node, f"{topic}-old") == words("first") + words("more")

    assert ask(node, "tier", "purge", topic, "--yes")["isRemoved"]
    assert {path.parent.parent.name for path in objects(store, topic)} == {first["id"]}
    assert "no deleted or lost topic" in refusal(node, "topic", "restore", topic, "--yes")
    node.myelin("tier", "verify", f"{topic}-old")


def test_a_topic_is_uploaded_whole_before_its_deletion(node, topic):
    fill(node, topic, words("early"))
    write(node, topic, words("late"))
    node.myelin("topic", "delete", topic, "--yes")
    node.myelin("topic", "restore", topic, "--yes")
    assert values_in(node, topic) == words("early") + words("late")

    node.myelin("topic", "alter", topic, "--set", "remote.log.copy.disable=true")
    write(node, topic, words("local", 3))
    for flag in ("--dry-run", "--yes"):
        assert "lacks 3 of its records" in refusal(node, "topic", "delete", topic, flag)
    node.myelin("topic", "delete", topic, "--yes", "--skip-upload")


def test_no_object_stays_after_the_time_is_up_or_the_tier_is_switched_off(node, store, topic):
    fill(node, topic, words("kept"))
    node.myelin(
        "topic", "alter", topic, "--set", "remote.storage.enable=false", "--set", "remote.log.delete.on.disable=true", "--yes")
    until(lambda: not objects(store, topic))
    node.myelin("topic", "alter", topic, "--set", "remote.storage.enable=true")
    node.myelin("tier", "flush", topic)
    # The consent of the first time is still set, and is not enough.
    for change in ("--unset=remote.storage.enable", "--set=remote.storage.enable= false"):
        unasked = node.myelin("topic", "alter", topic, change, check=False)
        assert unasked.returncode == 2 and "deletes up to 20 records" in unasked.stderr
    node.myelin("topic", "delete", topic, "--yes")
    node.restart(kill=True)
    assert objects(store, topic, ".piece") and ask(node, "tier", "list", topic, "--deleted")["topics"]
    node.myelin("config", "alter", "--broker", "all", "--set", "myelin.tier.deleted.retention.ms=0")
    try:
        until(lambda: not objects(store, topic))
    finally:
        node.myelin("config", "alter", "--broker", "all", "--unset", "myelin.tier.deleted.retention.ms")
    assert ask(node, "tier", "list", topic)["topics"] == []


def test_another_cluster_reads_a_topic_and_takes_it_over_only_once_its_owner_has_stopped(rivals, tmp_path, topic):
    node, other = rivals
    # The records are older than the default retention, which the second cluster must not apply.
    node.myelin("config", "alter", "--broker", "all", "--set", "log.retention.ms=-1")
    fill(node, topic, words("old"), timestamp=1_600_000_000_000)
    fill(node, "history", words("read"))
    node.myelin("topic", "alter", topic, "--partitions", "3")
    node.myelin("tier", "flush", topic)

    assert "--read-only" in refusal(other, "topic", "restore", topic, "--yes")
    other.myelin("topic", "restore", "history", "--read-only", "--yes")
    assert values_in(other, "history") == words("read")
    write(node, "history", words("later") + words("latest"))
    node.myelin("tier", "flush", "history")
    node.kill()
    history = objects(tmp_path, "history")
    # A newer manifest that is not whole, as a full disk below a folder may leave it.
    (objects(tmp_path, topic, ".manifest")[0].parent / "0000000007-000000000099.manifest").write_bytes(b"torn")

    restored = ask(other, "topic", "restore", topic, "--yes")
    assert [part["endOffset"] for part in restored["partitions"]] == [20, 0, 0] and restored["configs"]["retention.ms"] == "-1"
    assert "can only read" in restored["warnings"][0] and "is damaged" in str(restored["verdict"])
    write(other, topic, words("new"))
    other.myelin("tier", "flush", topic)
    assert ask(other, "topic", "describe", topic)["topics"][0]["partitions"][0]["leaderEpoch"] > 7
    # What the first cluster has uploaded since the read-only restore is not taken for garbage.
    other.says("tiered storage of history-0 has stopped")
    assert objects(tmp_path, "history") == history

    node.start().myelin("topic", "delete", topic, "--yes")
    node.myelin("config", "alter", "--broker", "all", "--set", "myelin.tier.deleted.retention.ms=0")
    assert node.myelin("cluster", "snapshot", check=False).returncode == 1
    assert values_in(other, topic) == words("old") + words("new")
    other.myelin("tier", "verify", topic)


def test_only_its_id_purges_the_topic_of_a_lost_cluster(rivals, tmp_path, topic):
    node, other = rivals
    fill(node, topic, words("old"))
    node.kill()
    lost = ask(other, "tier", "list", topic)["topics"][0]
    # The receipt of a commit whose manifest is gone.
    (objects(tmp_path, topic, ".manifest")[0].parent / "0000000000-000000000099-1.receipt").write_bytes(b"made up")
    assert "000000000099-1.manifest" in str(ask(other, "topic", "restore", topic, "--dry-run")["verdict"])
    other.myelin("tier", "claim", "--yes")
    assert "--id" in refusal(other, "tier", "purge", topic, "--yes") and objects(tmp_path, topic)
    other.myelin("tier", "purge", topic, "--id", lost["id"], "--yes")
    until(lambda: not objects(tmp_path, topic))


def test_verify_names_what_is_missing_damaged_or_garbage(node, store, topic):
    fill(node, topic, words("checked"))
    assert ask(node, "tier", "check")["brokers"][0]["error"] is None and not list(store.glob("checks/*"))
    node.myelin("doctor", "object-store", "store-setup", "tier-uploads")
    assert ask(node, "tier", "verify", topic)["topics"][0]["pieceCount"] == len(objects(store, topic, ".piece"))

    missing, damaged, *_ = objects(store, topic, ".piece")
    missing.unlink()
    flipped = bytearray(damaged.read_bytes())
    flipped[100] ^= 1
    damaged.write_bytes(flipped)
    (damaged.parent / "notes").write_text("made up")

    def flaws(*options):
        found = ask(node, "tier", "verify", topic, *options)["topics"][0]["flaws"]
        # The leader may not have deleted its replaced manifests yet.
        replaced = (".manifest", ".receipt")
        return {(flaw["kind"], Path(flaw["object"]).name) for flaw in found if not flaw["object"].endswith(replaced)}

    assert flaws("--quick") == {("missing", missing.name), ("garbage", "notes")}
    assert flaws() == flaws("--quick") | {("damaged", damaged.name)}
