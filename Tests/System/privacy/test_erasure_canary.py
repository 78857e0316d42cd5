# SPDX-License-Identifier: Apache-2.0
"""Random histories of two sites. A certified canary is in no file, object or answer, and everybody else's records stay."""

import json
import random
import secrets
from collections.abc import Callable
from pathlib import Path

import pytest

from harness import links
from harness.erasure import CODECS, certified, holders
from harness.links import Site, dump, tool
from harness.producer import Producer
from harness.waiting import PATIENCE, until

SUBJECTS = ["key", "header:person", "field:person"]
TIERED = {"remote.storage.enable": "true", "local.retention.ms": "1", "retention.ms": "-1"}
QUICK = {
    "myelin.store.lease.ms": 1_000, "remote.log.manager.task.interval.ms": 50, "log.retention.check.interval.ms": 200,
    "myelin.tier.commit.pace.ms": 0,
    "offsets.topic.num.partitions": 1}


class History:
    """Every step leaves the standby mirroring the primary."""

    def __init__(self, seed: int, own_site: Callable[..., Site], folder: Path) -> None:
        self.dice, self.stores = random.Random(seed), folder / "stores"
        (folder / "key").write_text(secrets.token_hex(32))
        self.primary, self.standby = (
            own_site(name, settings=QUICK | {
                "myelin.store.url": f"file://{self.stores}/{name}", "myelin.snapshot.key.file": folder / "key"})
            for name in ("eu-west", "eu-north"))
        # A failback copies a compacted topic anew, and cuts a tiered one.
        self.topics = {"people.compacted": {"cleanup.policy": "compact"}, "people.tiered": TIERED}
        for topic, settings in self.topics.items():
            links.create(self.primary, topic, 1, settings | {"myelin.erasure.subject": self.dice.choice(SUBJECTS)})
        links.link(self.standby, self.primary, "dr", "people.*")
        self.others: dict[str, set[bytes]] = {topic: set() for topic in self.topics}
        self.erased: list[bytes] = []
        self.count = 0

    def write(self, site: Site, topic: str, canary: bytes | None = None) -> bytes:
        """One compressed batch, in which a new canary, or the given one, stands among others."""
        self.count += 1
        canary = canary or b"canary.%d@example.com" % self.count
        producer = Producer({**links.quiet(site), "compression.type": self.dice.choice(CODECS[1:]), "linger.ms": 1000})
        people = [b"other.%d.%d" % (self.count, number) for number in range(4)] + [canary]
        for person in self.dice.sample(people, len(people)):
            value = json.dumps({"person": person.decode(), "text": "so that it compresses, " * 10}).encode()
            producer.produce(topic, value, person, partition=0, headers={"person": person})
            if person != canary:
                self.others.setdefault(topic, set()).add(value)
        assert producer.flush(PATIENCE) == 0
        # A tiered topic's disk keeps the batch only until it is uploaded, so the store is searched last.
        assert holders(site.data, canary) or holders(self.stores, canary)
        return canary

    def order(self, site: Site, topic: str, canary: bytes) -> dict:
        self.erased.append(canary)
        return tool(site, "erase", "start", "--topic", topic, "--subject", canary.decode(), "--yes")

    def mirrored(self, topic: str) -> bytes:
        canary = self.write(self.primary, topic)
        if topic == "people.tiered":
            self.primary.myelin("tier", "flush", topic)
        links.until_mirrored(self.primary, self.standby, topic)
        return canary

    def switch(self, site: Site, *words: str) -> None:
        plan = json.loads(site.myelin("link", *words, "--dry-run", "--output", "json", check=False).stdout)
        assert not any(name.startswith("erasure:") for name in plan["unaccepted"]), plan
        site.myelin("link", *words, "--yes", *(f"--accept={name}" for name in plan["unaccepted"]))

    def erase(self) -> None:
        topic = self.dice.choice(list(self.topics))
        certified(self.primary, self.order(self.primary, topic, self.mirrored(topic)))

    def fail_over_and_back(self) -> None:
        """Each site gets an order that the other lacks, and both have records of both canaries after they have parted."""
        old, new = self.primary, self.standby
        canaries = [(topic, self.mirrored(topic)) for topic in self.dice.sample(list(self.topics), 2)]
        new.myelin("link", "pause", "dr")
        for topic, canary in canaries:
            self.write(old, topic, canary)
        first = self.order(old, *canaries[0])
        new.myelin("link", "failover", "dr", "--yes")
        self.write(new, *canaries[1])
        second = self.order(new, *canaries[1])
        self.switch(self.dice.choice([old, new]), "failback", "dr")
        self.primary, self.standby = new, old
        assert not any(holders(site.data, canary) for site in (old, new) for _, canary in canaries)
        certified(old, first)
        certified(new, second)

    def erase_on_the_mirror_and_promote(self) -> None:
        topic = self.dice.choice(list(self.topics))
        order = certified(self.standby, self.order(self.standby, topic, self.mirrored(topic)))
        until(lambda: f"erase repeat {order['id']}" in str(links.status(self.standby, "dr")), "the source lacks the order",
              facts=lambda: self.standby.myelin("link", "status", "dr", check=False).stdout)

        def doctor() -> str:
            return self.standby.myelin("doctor", check=False).stdout
        # The doctor quotes only a link's first flaw, and a link that has just turned round can have others.
        until(lambda: order["id"] in doctor(), "the doctor names the order", facts=doctor)
        plan = json.loads(self.standby.myelin("link", "promote", "dr", "--dry-run", "--output", "json", check=False).stdout)
        assert f"erasure:{order['id']}" in plan["unaccepted"]
        self.standby.myelin("link", "promote", "dr", "--reverse", "--yes", *(f"--accept={name}" for name in plan["unaccepted"]))
        self.primary, self.standby = self.standby, self.primary

    def restore(self) -> None:
        """A topic is deleted before the order, and comes back under another name."""
        site, topic = self.primary, f"archive{self.count}"
        links.create(site, topic, 1, TIERED)
        canary = self.write(site, topic)
        site.myelin("tier", "flush", topic)
        site.myelin("topic", "delete", topic, "--yes")
        links.create(site, topic, 1, {"myelin.erasure.subject": self.dice.choice(SUBJECTS)})
        assert f"deleted topic {topic}" in certified(site, self.order(site, topic, canary))["certificate"]
        site.myelin("topic", "restore", topic, "--as", f"{topic}.old", "--yes")
        assert set(links.values(site, f"{topic}.old")) == self.others.pop(topic)
        until(lambda: {one["stage"] for one in tool(site, "erase", "status")["erasures"]} == {"certified"}, "it has run again")

    def crash(self) -> None:
        self.dice.choice([self.primary, self.standby]).restart(kill=True)

    def check(self) -> None:
        sites = (self.primary, self.standby)
        for canary in self.erased:
            assert [holders(folder, canary) for folder in (self.stores, *(site.data for site in sites))] == [[], [], []], canary
        for topic in self.topics:
            links.until_mirrored(self.primary, self.standby, topic)
            records = dump(self.primary, topic)
            assert dump(self.standby, topic) == records
            saved = [
                value for site in sites if (site.data / f"{topic}.unmirrored-0").exists()
                for value in links.values(site, f"{topic}.unmirrored")]
            assert {record.value for record in records.values()} | set(saved) == self.others[topic]


@pytest.mark.long
def test_no_certified_canary_comes_back(own_site: Callable[..., Site], tmp_path: Path) -> None:
    history = History(1, own_site, tmp_path)
    for step in history.dice.sample([history.fail_over_and_back, history.erase_on_the_mirror_and_promote, history.restore], 3):
        step()
    history.check()


@pytest.mark.long
@pytest.mark.parametrize("seed", range(2, 8))
def test_nor_in_a_long_history(seed: int, own_site: Callable[..., Site], tmp_path: Path) -> None:
    history = History(seed, own_site, tmp_path)
    steps = [history.erase, history.fail_over_and_back, history.erase_on_the_mirror_and_promote, history.restore, history.crash]
    for step in history.dice.choices(steps, k=15):
        step()
        history.check()
