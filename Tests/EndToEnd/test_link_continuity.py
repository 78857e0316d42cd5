# SPDX-License-Identifier: Apache-2.0
"""A mirror follows trims, keeps the history that only it has, and stops or says so when it may have missed something."""

import json
import shutil
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import links
import pytest
from confluent_kafka import TopicPartition
from confluent_kafka.admin import AdminClient, OffsetSpec
from links import Site, assert_same, until_trouble
from waiting import PATIENCE, until

QUICK = {"log.cleaner.backoff.ms": 50, "log.retention.check.interval.ms": 100, "remote.log.manager.task.interval.ms": 50}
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
    for topic in ("expired", "consents", "table"):
        links.produce(source, topic, [("ann", None), ("bob", "second")])
    alter(source, "expired", LONG_AGO)

    def is_compacted() -> bool:
        for topic in ("consents", "table"):
            links.produce(source, topic, [("tick", "rolls the segment")])
        return (0, 0) not in links.dump(source, "table") and min(links.dump(source, "consents")) > (0, 1)

    until(is_compacted, "the tombstone is gone")
    until_start(source, "expired", 3)
    target.myelin("link", "resume", "gaps")
    until_trouble(target, "gaps", "consents", "missed-deletes")
    for topic in ("expired", "table"):
        links.until_mirrored(source, target, topic)
    target.restart(kill=True)
    assert links.mirror(target, "gaps", "consents")["trouble"]["cause"] == "missed-deletes"
    assert links.mirror(target, "gaps", "expired")["skippedOffsetCount"] == 2
    assert links.values(target, "consents") == [b"first"]
    assert set(drill(target, "gaps")["lack"]) == {"records:consents", "history:expired"}
    plan = target.myelin("link", "failover", "gaps", "--dry-run").stdout
    assert "history:expired" in plan and "records:consents" in plan

    assert target.myelin("link", "resume", "gaps", "--accept", "records:idle", check=False).returncode != 0
    target.myelin("link", "resume", "gaps", "--accept", "records:consents", "--accept", "history:expired")
    links.until_mirrored(source, target, "consents")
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
