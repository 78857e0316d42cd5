# SPDX-License-Identifier: Apache-2.0
"""A mirror follows trims, keeps the history that only it has, and stops or says so when it may have missed something."""

import json
import shutil
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest
import requests
from confluent_kafka import TopicPartition
from confluent_kafka.admin import AdminClient, OffsetSpec

from harness import erasure, links
from harness.links import Site, assert_same, until_trouble
from harness.waiting import PATIENCE, until

pytestmark = pytest.mark.without_portal

QUICK = {
    "log.cleaner.backoff.ms": 50, "log.retention.check.interval.ms": 100, "remote.log.manager.task.interval.ms": 50,
    "myelin.tier.commit.pace.ms": 0}
TIERED = {"remote.storage.enable": "true", "local.retention.ms": "1", "file.delete.delay.ms": "100"}
ONE_BATCH = {"linger.ms": 100}
LONG_AGO = {"retention.ms": "1"}


@pytest.fixture(scope="module")
def source() -> Iterator[Site]:
    with closing(Site("eu-west", settings=QUICK)) as site:
        yield site.start()


@pytest.fixture(scope="module")
def target() -> Iterator[Site]:
    with closing(Site("eu-north", settings=QUICK)) as site:
        yield site.start()


def start(site: Site, topic: str) -> int:
    admin = AdminClient(links.quiet(site))
    (answer,) = admin.list_offsets({TopicPartition(topic, 0): OffsetSpec.earliest()}).values()
    return answer.result(PATIENCE).offset


def until_start(site: Site, topic: str, offset: int) -> None:
    until(lambda: start(site, topic) == offset, f"{topic} begins at {offset}", facts=lambda: start(site, topic))


def alter(site: Site, topic: str, settings: dict[str, str]) -> None:
    site.myelin("topic", "alter", topic, *(f"--set={name}={value}" for name, value in settings.items()), "--yes")


def trim(site: Site, topic: str, offset: int) -> None:
    site.myelin("topic", "trim", topic, "--before", str(offset), "--yes")


def free(site: Site, topic: str) -> None:
    site.myelin("tier", "flush", topic)
    until(lambda: links.tool(site, "tier", "status", topic)["topics"][0]["localByteCount"] == 0, "only the store has it")


def link_records(target: Site, source: Site, name: str, topics: str) -> None:
    links.link(target, source, name, topics, "--without", "settings,groups,acls,quotas,users,schemas")
    for topic in topics.split(","):
        links.until_mirrored(source, target, topic)


def drill(site: Site, name: str) -> dict[str, list[str]]:
    """The names in the drill's check of records, by kind."""
    done = site.myelin("link", "drill", name, "--timeout", "500ms", "--output", "json", check=False)
    found: dict[str, list[str]] = {}
    for one in json.loads(done.stdout)["checks"][0]["findings"]:
        if one["resource"]:
            found.setdefault(one["kind"], []).append(one["resource"])
    return found


def until_failover_names(site: Site, name: str, topic: str) -> None:
    until(
        lambda: f"{topic}-0 lacks the oldest records" in site.myelin("link", "failover", name, "--dry-run").stdout,
        f"a failover names the history of {topic}")


def test_only_a_mirror_with_the_retention_of_its_source_follows_a_start(source: Site, target: Site) -> None:
    topics = ("purged", "archived", "unseen")
    for topic in topics:
        links.create(source, topic, settings={"retention.ms": "-1"} if topic == "purged" else {})
        links.produce(source, topic, map(str, range(10)), settings=ONE_BATCH)
    links.link(target, source, "starts", ",".join(topics), "--without", "groups,acls,quotas,users,schemas")
    for topic in topics:
        links.until_mirrored(source, target, topic)
    alter(target, "archived", {"retention.ms": "-1"})
    question = source.myelin("topic", "trim", "purged", "--before", "10", check=False)
    assert question.returncode != 0 and "link starts" in question.stderr
    trim(source, "purged", 10)
    trim(source, "archived", 4)
    until_start(target, "purged", 10)
    assert drill(target, "starts") == {"lack": ["history:archived"]}
    assert len(links.values(target, "archived")) == 10
    assert "myelin topic trim archived" in target.myelin("link", "status", "starts", "--output", "json", check=False).stdout
    trim(target, "archived", 4)

    target.myelin("link", "pause", "starts")
    until(lambda: links.mirror(target, "starts", "purged")["lagMilliseconds"] > 0, "the mirrors have stopped")
    links.produce(source, "purged", ["never", "copied"])
    trim(source, "purged", 12)
    trim(source, "unseen", 10)
    links.produce(source, "unseen", ["next"])
    target.myelin("link", "resume", "starts")
    for topic in topics:
        links.until_mirrored(source, target, topic)
    found = drill(target, "starts")
    assert set(found["lack"]) == {"history:unseen"} and "history:purged" in found["note"]
    assert len(links.values(target, "unseen")) == 11
    links.commit(target, "late-reader", "purged", {0: 10})
    assert set(drill(target, "starts")["lack"]) == {"history:unseen", "history:purged"}


def test_what_a_mirror_has_missed_stays_named_until_it_is_accepted(source: Site, target: Site) -> None:
    compacted = {"cleanup.policy": "compact", "segment.ms": "50", "min.cleanable.dirty.ratio": "0.01"}
    topics = {
        "expired": {}, "consents": compacted | {"delete.retention.ms": "100"},
        "idle": compacted | {"delete.retention.ms": "100"}, "table": compacted}
    for topic, settings in topics.items():
        links.create(source, topic, settings=settings)
        links.produce(source, topic, [("ann", "first")])
    link_records(target, source, "gaps", ",".join(topics))
    target.myelin("link", "pause", "gaps")
    until(lambda: links.mirror(target, "gaps", "idle")["lagMilliseconds"] > 0, "the mirrors have stopped")
    assert links.status(target, "gaps")["lagRecordCount"] is None
    assert 'lag_records{link="gaps"' not in requests.get(f"http://127.0.0.1:{target.admin_port}/metrics", timeout=PATIENCE).text
    for topic in ("expired", "consents", "table"):
        links.produce(source, topic, [("ann", None), ("bob", "second")])
    alter(source, "expired", LONG_AGO)

    def is_compacted() -> bool:
        for topic in ("consents", "table"):
            links.produce(source, topic, [("tick", "rolls the segment")])
        return (0, 0) not in links.dump(source, "table") and min(links.dump(source, "consents")) > (0, 1)

    until(is_compacted, "the tombstone is gone")
    until_start(source, "expired", 3)
    alter(source, "expired", {"retention.ms": "86400000"})
    target.myelin("link", "resume", "gaps")
    until_trouble(target, "gaps", "consents", "missed-deletes")
    links.produce(source, "expired", ["after the gap"])
    until(lambda: links.mirror(target, "gaps", "expired")["skippedOffsetCount"], "the mirror has found the gap")
    links.until_mirrored(source, target, "table")
    target.restart(kill=True)
    assert [links.mirror(target, "gaps", topic)["trouble"]["cause"] for topic in ("consents", "expired")] == ["missed-deletes", "expired"]
    assert links.mirror(target, "gaps", "expired")["skippedOffsetCount"] == 2
    assert links.values(target, "consents") == links.values(target, "expired") == [b"first"]
    assert set(drill(target, "gaps")["lack"]) == {"records:consents", "records:expired", "history:expired"}
    plan = target.myelin("link", "failover", "gaps", "--dry-run").stdout
    assert "history:expired" in plan and "records:consents" in plan

    assert target.myelin("link", "resume", "gaps", "--accept", "records:idle", check=False).returncode != 0
    target.myelin("link", "resume", "gaps", "--accept", "records:consents", "--accept", "history:expired")
    for topic in ("consents", "expired"):
        links.until_mirrored(source, target, topic)
    assert links.values(target, "expired") == [b"first", b"after the gap"]
    trim(target, "expired", 3)
    assert set(drill(target, "gaps")["lack"]) == {"records:consents"}
    target.myelin("topic", "delete", "consents", "--yes")
    assert_same(source, target, "consents")


def test_a_mirror_without_local_records_notices_a_source_from_a_backup(source: Site, target: Site, tmp_path: Path) -> None:
    topics = ("tiered", "emptied")
    for topic in topics:
        links.create(source, topic)
        links.produce(source, topic, ["common"])
    source.stop()
    shutil.copytree(source.data, tmp_path / "backup")
    source.start()
    for topic in topics:
        links.produce(source, topic, ["undone"])
    link_records(target, source, "restored", ",".join(topics))
    alter(target, "tiered", TIERED)
    alter(target, "emptied", LONG_AGO)
    free(target, "tiered")
    until_start(target, "emptied", 2)
    assert "lack" not in drill(target, "restored")
    until_failover_names(target, "restored", "emptied")

    for site in (target, source):
        site.kill()
    shutil.rmtree(source.data)
    shutil.copytree(tmp_path / "backup", source.data)
    source.start()
    for topic in topics:
        for value in ("real", "more"):
            links.produce(source, topic, [value])
    target.start()
    for topic in topics:
        until_trouble(target, "restored", topic, "other records than the mirror at offset 1")
    trim(source, "tiered", 3)
    until_trouble(target, "restored", "tiered", "has lost the mirror's record")
    assert links.values(target, "tiered") == [b"common", b"undone"]


def test_a_failback_keeps_the_history_that_the_new_primary_lacks(source: Site, target: Site) -> None:
    topics = {"ledger": TIERED, "latest": {"cleanup.policy": "compact,delete"}}
    for topic, settings in topics.items():
        links.create(source, topic, settings=settings)
        links.produce(source, topic, [("gone", "trimmed"), ("old", "old")], settings=ONE_BATCH)
        trim(source, topic, 1)
    link_records(target, source, "home", ",".join(topics))
    for topic in topics:
        assert links.values(target, topic) == [b"old"]
        alter(target, topic, LONG_AGO)
        until_start(target, topic, 2)
        alter(target, topic, {"retention.ms": "-1"})
        links.produce(source, topic, [("new", "new")])
        links.until_mirrored(source, target, topic)
    source.proxy.cut()
    for topic in topics:
        links.produce(source, topic, [("new", "tail")])
    free(source, "ledger")
    assert links.values(source, "ledger") == [b"old", b"new", b"tail"]
    target.myelin("link", "failover", "home", "--yes")
    for topic in topics:
        links.produce(target, topic, [("after", "after")])
    source.proxy.heal()

    refusal = target.myelin("link", "failback", "home", "--yes", check=False)
    assert refusal.returncode == 1 and "history:latest" in refusal.stderr and "history:ledger" not in refusal.stderr
    target.myelin("link", "failback", "home", "--yes", "--accept", "history:latest")
    free(source, "ledger")
    assert links.values(source, "ledger") == [b"old", b"new", b"after"]
    assert links.values(source, "ledger.unmirrored") == [b"tail"]
    assert links.values(source, "latest") == [b"new", b"after"]
    assert links.values(source, "latest.unmirrored") == [b"old", b"tail"]
    source.myelin("tier", "verify", "ledger")


def replace_data(site: Site, backup: Path) -> None:
    site.kill()
    shutil.rmtree(site.data)
    shutil.copytree(backup, site.data)
    site.start()


def test_a_log_that_restarts_at_its_tier_ends_the_transactions_that_are_open_there(source: Site, target: Site) -> None:
    links.create(source, "payments", settings={"remote.storage.enable": "true"})
    paid, undone, slow = (links.transactional(source, name) for name in ("paid", "undone", "slow"))
    links.transact(paid, "payments", ["paid"], None)
    links.transact(undone, "payments", ["undone"], None)
    # Uploads stop at this one, and so before the markers of the others.
    links.transact(slow, "payments", ["slow"], None)
    paid.commit_transaction()
    undone.abort_transaction()
    until(lambda: links.ends(source, "payments") == {0: 5}, "both markers are written")
    source.myelin("tier", "flush", "payments")
    source.stop()
    shutil.rmtree(Path(source.data) / "payments-0")
    # The node would refuse to start without the records after the tier's end.
    (Path(source.data) / "witness").unlink()
    source.start()
    assert links.produce(source, "payments", ["next"]) == [4]
    link_records(target, source, "markers", "payments")
    for site in (source, target):
        assert links.values(site, "payments", committed=True) == [b"paid", b"next"]


def test_a_rewritten_source_is_named_after_compaction_and_loses_nothing_in_a_failback(
    source: Site, target: Site, tmp_path: Path,
) -> None:
    compacted = {"cleanup.policy": "compact", "segment.ms": "50", "min.cleanable.dirty.ratio": "0.01"}
    topics = {"intact": compacted, "rewritten": compacted, "seen": {}, "unnoticed": {}}
    for topic, settings in topics.items():
        links.create(source, topic, settings=settings)
        links.produce(source, topic, [("ann", "common"), ("tick", "old")], settings=ONE_BATCH)
    links.produce(source, "intact", [("tick", "last")])
    source.stop()
    shutil.copytree(source.data, tmp_path / "backup")
    source.start()
    for topic in ("rewritten", "seen", "unnoticed"):
        links.produce(source, topic, [("bob", "undone")])
    link_records(target, source, "tables", "intact,rewritten,seen")
    link_records(target, source, "away", "unnoticed")
    for name, topic in (("tables", "seen"), ("away", "unnoticed")):
        target.myelin("link", "pause", name)
        until(lambda: links.mirror(target, name, topic)["lagMilliseconds"] > 0, "the mirrors have stopped")  # noqa: B023
    replace_data(source, tmp_path / "backup")
    # The first start repeats the leader epoch of the lost records.
    source.restart()
    for topic in ("seen", "unnoticed"):
        links.produce(source, topic, ["real"])

    def is_compacted() -> bool:
        for topic in ("intact", "rewritten"):
            links.produce(source, topic, [("tick", "rolls the segment")], settings={"enable.idempotence": False})
        return all((0, 2) not in links.dump(source, topic) for topic in ("intact", "rewritten"))

    until(is_compacted, "the mirrors' last offsets are compacted away")
    target.restart(kill=True)
    target.myelin("link", "resume", "tables")
    until_trouble(target, "tables", "seen", "other records")
    for topic in ("intact", "rewritten"):
        links.until_mirrored(source, target, topic)
    assert set(drill(target, "tables")["lack"]) == {"history:rewritten", "records:seen"}

    for name, topic in (("tables", "seen"), ("away", "unnoticed")):
        target.myelin("link", "failover", name, "--topics", topic, "--yes")
    # Only the stored divergence is left to show that these two logs differ.
    trim(target, "seen", 3)
    for name, topic in (("tables", "seen"), ("away", "unnoticed")):
        target.myelin("link", "failback", name, "--topics", topic, "--yes")
        assert b"real" in links.values(source, f"{topic}.unmirrored")
    assert_same(target, source, "unnoticed")


def test_a_source_that_repeats_an_epoch_is_named_if_a_key_differs(source: Site, target: Site, tmp_path: Path) -> None:
    compacted = {"cleanup.policy": "compact", "segment.ms": "50", "min.cleanable.dirty.ratio": "0.01"}
    lost_keys = {"forked": "bob", "overwritten": "tick"}
    for topic in lost_keys:
        links.create(source, topic, settings=compacted)
        links.produce(source, topic, [("ann", "common")])
    source.stop()
    shutil.copytree(source.data, tmp_path / "backup")
    source.start()
    for topic, key in lost_keys.items():
        links.produce(source, topic, [(key, "undone")])
    link_records(target, source, "epochs", ",".join(lost_keys))
    target.myelin("link", "pause", "epochs")
    until(lambda: links.mirror(target, "epochs", "forked")["lagMilliseconds"] > 0, "the mirrors have stopped")
    replace_data(source, tmp_path / "backup")

    def is_compacted() -> bool:
        for topic in lost_keys:
            links.produce(source, topic, [("tick", "rolls the segment")], settings={"enable.idempotence": False})
        return all((0, 1) not in links.dump(source, topic) for topic in lost_keys)

    until(is_compacted, "the mirrors' last offsets are compacted away")
    target.myelin("link", "resume", "epochs")
    for topic in lost_keys:
        links.until_mirrored(source, target, topic)
    assert drill(target, "epochs")["lack"] == ["history:forked"]


@pytest.mark.long
def test_a_restored_source_is_noticed_after_erasure_and_in_a_failback_after_compaction(
    source: Site, target: Site, tmp_path: Path,
) -> None:
    compacted = {"cleanup.policy": "compact", "segment.ms": "50", "min.cleanable.dirty.ratio": "0.01"}
    erasable = {"myelin.erasure.subject": "key"}
    topics = {"erased-alike": erasable, "erased-other": erasable, "left-alike": compacted, "left-other": compacted}
    for topic, settings in topics.items():
        links.create(source, topic, settings=settings)
        links.produce(source, topic, [("bob", "common")])
    links.produce(source, "erased-alike", [("ann", "common")])
    links.produce(source, "left-alike", [("tick", "common")])
    source.stop()
    shutil.copytree(source.data, tmp_path / "backup")
    source.start()
    for topic in ("erased-other", "left-other"):
        links.produce(source, topic, [("tick", "undone")])
    for name in ("erased", "left"):
        link_records(target, source, name, f"{name}-alike,{name}-other")
        target.myelin("link", "pause", name)
    for name in ("erased", "left"):
        until(lambda: links.mirror(target, name, f"{name}-other")["lagMilliseconds"] > 0, "the mirrors have stopped")  # noqa: B023
    replace_data(source, tmp_path / "backup")
    for topic in ("erased-other", "left-other"):
        links.produce(source, topic, [("ann", "real")])

    for topic in ("erased-alike", "erased-other"):
        erasure.erase(source, topic, b"ann")
        until(lambda: links.values(source, topic) == [b"common"], "the source has erased its last record")  # noqa: B023
    target.myelin("link", "resume", "erased")
    until_trouble(target, "erased", "erased-other", "other records than the mirror at offset 1")
    links.produce(source, "erased-alike", [("bob", "next")])
    until(lambda: links.values(target, "erased-alike") == [b"common", b"next"], "the other mirror continues")
    assert set(drill(target, "erased")["lack"]) == {"records:erased-other"}

    def is_compacted() -> bool:
        for topic in ("left-alike", "left-other"):
            links.produce(target, topic, [("tick", "rolls the segment")], settings={"enable.idempotence": False})
        return all((0, 1) not in links.dump(target, topic) for topic in ("left-alike", "left-other"))

    target.myelin("link", "failover", "left", "--yes")
    for topic in ("left-alike", "left-other"):
        alter(target, topic, compacted)
    until(is_compacted, "the last mirrored records are compacted away")
    target.myelin("link", "failback", "left", "--yes")
    assert drill(source, "left")["lack"] == ["history:left-other"]


def test_a_failover_names_what_retention_has_dropped_while_the_source_was_away(source: Site, target: Site) -> None:
    topics = ("brief", "brief-tiered")
    for topic in topics:
        links.create(source, topic)
        links.produce(source, topic, ["kept at the source"])
    link_records(target, source, "brevity", ",".join(topics))
    target.myelin("link", "pause", "brevity")
    until(lambda: links.mirror(target, "brevity", "brief")["lagMilliseconds"] > 0, "the mirrors have stopped")
    alter(target, "brief-tiered", TIERED)
    free(target, "brief-tiered")
    # The new leaders have never seen the source.
    target.restart()
    assert "history:" not in target.myelin("link", "failover", "brevity", "--dry-run").stdout
    for topic in topics:
        alter(target, topic, LONG_AGO)
        until_failover_names(target, "brevity", topic)


def test_a_failback_leaves_out_a_recreated_topic_only_if_that_is_accepted(source: Site, target: Site) -> None:
    for topic in ("steady", "recreated"):
        links.create(source, topic)
    link_records(target, source, "twins", "steady,recreated")
    target.myelin("link", "failover", "twins", "--yes")
    until(lambda: "superseded" in source.myelin("topic", "describe", "recreated").stdout, "the source knows")
    source.myelin("topic", "delete", "recreated", "--yes")
    links.create(source, "recreated")
    for site in (source, target):
        refusal = site.myelin("link", "failback", "twins", "--yes", check=False)
        assert refusal.returncode == 1 and "--accept topic:recreated" in refusal.stderr
    done = target.myelin("link", "failback", "twins", "--yes", "--accept", "topic:recreated")
    assert "accepts nothing" not in done.stdout + done.stderr
    links.produce(target, "steady", ["mirrored back"])
    assert_same(target, source, "steady")


def test_a_failback_saves_an_old_tail_and_names_what_expires_before_it_is_copied_again(source: Site, target: Site) -> None:
    links.create(source, "prices", settings={"cleanup.policy": "compact,delete"})
    links.produce(source, "prices", [("ann", "common")])
    link_records(target, source, "slow", "prices")
    source.proxy.cut()
    links.produce(source, "prices", [("bob", "tail")])
    target.myelin("link", "failover", "slow", "--yes")
    source.proxy.heal()
    until(lambda: "superseded" in source.myelin("topic", "describe", "prices").stdout, "the source knows")
    # Retention has had its turn at both topics once it has emptied the second.
    links.create(source, "witness")
    links.produce(source, "witness", ["expires"])
    for topic in ("prices", "witness"):
        alter(source, topic, LONG_AGO)
    until_start(source, "witness", 1)
    assert links.values(source, "prices") == [b"common", b"tail"]
    alter(source, "prices", {"retention.ms": "-1"})

    # A compacted topic refuses the tail, which holds the failback up.
    links.create(source, "prices.unmirrored", settings={"cleanup.policy": "compact"})
    held = target.myelin("link", "failback", "slow", "--yes", "--timeout", "1s", check=False)
    assert "not cut yet" in held.stderr
    trim(target, "prices", 1)
    alter(source, "prices.unmirrored", {"cleanup.policy": "delete"})
    until(lambda: links.mirror(source, "slow", "prices")["skippedOffsetCount"] == 1, "the missing record is counted")
    assert "history:prices" in drill(source, "slow")["lack"]
    assert links.values(source, "prices.unmirrored") == [b"tail"]
