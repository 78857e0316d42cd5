# SPDX-License-Identifier: Apache-2.0
"""The right to write passes from one cluster to the other and back. A promotion loses nothing, and after a failover and
a failback every committed record is in the topic or in TOPIC.unmirrored."""

import json
import shlex
import threading
from contextlib import closing

import pytest
from confluent_kafka import KafkaError, KafkaException

from harness import links
from harness.cluster import Cluster
from harness.producer import Producer
from harness.waiting import PATIENCE, briefly, until

pytestmark = pytest.mark.without_portal


def switch(site, verb, name, *flags):
    return links.tool(site, "link", verb, name, "--yes", *flags)


def losses(result):
    return [flaw["name"] for check in result["verdict"]["checks"] for flaw in check["flaws"]]


def refuses(site, topic):
    try:
        links.produce(site, topic, [b"probe"])
    except KafkaException as refusal:
        assert refusal.args[0].code() == KafkaError.POLICY_VIOLATION
        return True
    return False


def state(site, name, topic):
    found = site.myelin("link", "status", name, "--output", "json", check=False)
    mirrors = json.loads(found.stdout)["links"][0]["mirrors"] if found.stdout else []
    return next((one["state"] for one in mirrors if one["topic"] == topic), None)


def until_superseded(site, name, topic):
    until(lambda: state(site, name, topic) == "superseded", f"{topic} is superseded")


def test_a_promotion_under_load_loses_and_repeats_nothing(source, target):
    links.create(source, "busy", 4)
    links.link(target, source, "planned", "busy")
    acknowledged, refused = {}, threading.Event()

    def note(error, sent):
        if error:
            refused.set()
        else:
            acknowledged[sent.partition(), sent.offset()] = sent.value()

    def write():
        producer, number = Producer({**links.quiet(source), "acks": 1, "linger.ms": 1}), 0
        while not refused.is_set():
            number += 1
            producer.produce("busy", b"%d" % number, partition=number % 4, on_delivery=note)
            producer.poll(briefly(0.002))
        producer.refusals()

    writer = threading.Thread(target=write, daemon=True)
    writer.start()
    try:
        until(lambda: len(acknowledged) > 100, "records flow")
        assert switch(target, "promote", "planned", "--dry-run")["changed"] is False
        assert not refused.is_set() and refuses(target, "busy")
        links.commit(source, "billing", "busy", {0: 7, 3: 9})
        done = switch(target, "promote", "planned")
        assert refused.wait(PATIENCE)
    finally:
        refused.set()
        writer.join()
    assert [(one["name"], one["generation"], one["unmirroredCount"]) for one in done["topics"]] == [("busy", 1, 0)]
    assert {place: record.value for place, record in links.dump(target, "busy").items()} == acknowledged
    assert links.committed(target, "billing", "busy") == {0: 7, 3: 9}
    assert not refuses(target, "busy") and refuses(source, "busy")
    assert switch(target, "promote", "planned")["topics"][0]["generation"] == 1
    assert switch(target, "failover", "planned")["warnings"] == ["the topics have taken over already"]

    # The way back that an operator names counts in a dry run too, and is not kept by it.
    for site in (source, target):
        refusal = site.myelin("link", "failback", "planned", "--dry-run", "--back-config", "/nowhere.properties", check=False)
        assert refusal.returncode != 0 and "the link cannot be reversed" in refusal.stderr
    assert switch(source, "failback", "planned")["topics"][0]["unmirroredCount"] == 0


def test_a_mirror_cannot_be_made_unfit_to_take_over(source, target):
    links.create(source, "kept")
    for value in (b"old", b"new"):
        links.produce(source, "kept", [value])
    links.link(target, source, "guarded", "kept")
    links.until_mirrored(source, target, "kept")
    refusal = target.myelin("topic", "alter", "kept", "--partitions", "2", "--yes", check=False)
    assert refusal.returncode != 0 and "add the partitions at its source" in refusal.stdout + refusal.stderr

    def trim(site):
        return site.myelin("topic", "trim", "kept", "--before", "1", "--yes", check=False)
    refusal = trim(target)
    assert refusal.returncode != 0 and "only as far as its source" in refusal.stdout + refusal.stderr
    assert trim(source).returncode == 0
    until(lambda: links.values(target, "kept") == [b"new"], "the mirror follows the source's trim")
    assert trim(target).returncode == 0


@pytest.mark.long
def test_a_reversed_promotion_can_go_back_and_forth(source, target):
    links.create(source, "swing", 2)
    links.create(source, "stays")
    links.link(target, source, "both", "swing,stays")
    written = []
    for generation, (old, new) in enumerate([(source, target), (target, source), (source, target)], 1):
        open_one = links.transactional(old, "swinger")
        links.transact(open_one, "swing", [b"kept %d" % generation], True)
        links.transact(open_one, "swing", [b"open %d" % generation], None)
        written.append(b"kept %d" % generation)
        back = ["--back-source", new.link_address]
        done = switch(new, "promote", "both", "--reverse", "--topics", "swing", *back)
        assert [one["generation"] for one in done["topics"]] == [generation]
        written += [b"new %d" % generation]
        links.produce(new, "swing", written[-1:], settings={"enable.idempotence": True})
        links.assert_same(new, old, "swing")
        assert links.values(old, "swing", committed=True) == written and refuses(old, "swing")
    links.produce(source, "stays", [b"still mirrored"])
    links.assert_same(source, target, "stays")
    assert links.ends(source, "swing.unmirrored") == links.ends(target, "swing.unmirrored") == {}


def test_a_former_source_stays_writable_only_if_both_links_are_deleted(source, target):
    links.create(source, "parted")
    links.produce(source, "parted", [b"both"])
    links.link(target, source, "parting", "parted")
    back = ["--back-source", target.link_address]
    switch(target, "promote", "parting", "--reverse", *back)
    source.proxy.cut()
    try:
        (warning,) = links.tool(source, "link", "delete", "parting")["warnings"]
        assert "Delete that cluster's link too" in warning
        links.produce(source, "parted", [b"alone"])
    finally:
        source.proxy.heal()

    # A new keeper looks at the source at once.
    target.stop()
    target.start()
    until_superseded(source, "parting", "parted")
    assert links.values(source, "parted") == [b"both", b"alone"]
    switch(target, "failback", "parting", *back)
    assert links.values(source, "parted.unmirrored") == [b"alone"]

    assert links.tool(target, "link", "delete", "parting")["warnings"] == []
    source.myelin("link", "delete", "parting")
    assert not refuses(source, "parted") and not refuses(target, "parted")


def test_a_promotion_that_cannot_drain_leaves_everything_as_it_was(source, target):
    links.create(source, "undrained")
    links.link(target, source, "stuck", "undrained")
    target.myelin("link", "pause", "stuck")
    refusal = target.myelin("link", "promote", "stuck", "--yes", check=False)
    assert refusal.returncode != 0 and "link resume stuck" in refusal.stderr
    assert any("link promote stuck" in warning for warning in switch(target, "failover", "stuck", "--dry-run")["warnings"])
    target.myelin("link", "resume", "stuck")
    refusal = target.myelin("link", "promote", "stuck", "--yes", "--reverse", "--back-config", "/nowhere.properties", check=False)
    assert refusal.returncode != 0 and "--back-config" in refusal.stderr
    # The mirror cannot follow a partition that the target's policy forbids.
    target.myelin("policy", "set", "narrow", "partitions=1..1", "--topics", "undrained")
    source.myelin("topic", "alter", "undrained", "--partitions", "2", "--yes")
    refusal = target.myelin("link", "promote", "stuck", "--yes", check=False)
    assert refusal.returncode != 0 and "--accept topic:undrained" in refusal.stderr
    refusal = target.myelin("link", "promote", "stuck", "--yes", "--accept", "topic:undrained", check=False)
    assert refusal.returncode != 0 and "other partitions" in refusal.stderr
    assert not refuses(source, "undrained") and refuses(target, "undrained")


def test_a_loss_is_refused_until_it_is_accepted_by_its_name(source, target):
    for topic in ("named.a", "named.taken"):
        links.create(source, topic)
    links.create(target, "named.taken")
    links.link(target, source, "named", "named.*")
    links.until_mirrored(source, target, "named.a")
    assert losses(links.status(target, "named")) == ["topic:named.taken"]
    assert "topic:named.taken" in losses(links.tool(target, "link", "delete", "named", "--dry-run"))
    refusal = target.myelin("link", "promote", "named", "--yes", "--accept", "topic:*", check=False)
    assert refusal.returncode == 1 and not refuses(source, "named.a") and refuses(target, "named.a")
    words = shlex.split(refusal.stderr.rpartition("in spite of them: ")[2])
    done = links.tool(target, *words[words.index("link"):])
    assert losses(done) == ["topic:named.taken"] and done["unaccepted"] == [] and not refuses(target, "named.a")


def test_a_failback_names_what_the_former_source_would_lose(source, target):
    links.create(source, "long.kept", 1, {"retention.ms": "-1"})
    links.produce(source, "long.kept", [b"both"])
    links.link(target, source, "long", "long.*")
    links.until_mirrored(source, target, "long.kept")
    target.myelin("link", "pause", "long")
    links.produce(source, "long.kept", [b"tail"] * 3)
    links.commit(source, "long.late", "long.kept", {0: 4})
    switch(target, "failover", "long")
    again = target.myelin("link", "promote", "long", "--yes", check=False)
    assert again.returncode == 1 and "records:long.kept" in again.stderr
    target.myelin("topic", "alter", "long.kept", "--set", "retention.ms=86400000", "--yes")
    wanted = ["history:long.kept", "group:long.late"]
    for site in (source, target):
        plan = site.myelin("link", "failback", "long", "--dry-run", "--output", "json", check=False)
        assert (plan.returncode, json.loads(plan.stdout)["unaccepted"]) == (1, wanted)
    refusal = target.myelin("link", "failback", "long", "--yes", "--accept", wanted[0], check=False)
    assert refusal.returncode == 1 and state(source, "long", "long.kept") == "superseded"
    assert losses(switch(target, "failback", "long", "--accept", wanted[0], "--accept", wanted[1])) == wanted

    # The pattern must leave long.kept.unmirrored alone, or the next failback could not write to it.
    switch(source, "promote", "long", "--reverse")
    assert [one["topic"] for one in links.status(target, "long")["mirrors"]] == ["long.kept"]


@pytest.mark.parametrize("asked", ["the new primary", pytest.param("the former source", marks=pytest.mark.long)])
def test_failback_saves_what_only_the_former_source_has(own_site, asked):
    quick = {"remote.log.manager.task.interval.ms": 50}
    old, new = own_site("eu-west", settings=quick), own_site("eu-north")
    links.create(old, "orders", 2)
    links.create(old, "state", 1, {"cleanup.policy": "compact"})
    links.create(old, "history", 1, {"remote.storage.enable": "true"})
    links.link(new, old, "dr", "orders,state,history")
    split, abandoned = links.transactional(old, "split"), links.transactional(old, "abandoned")
    links.produce(old, "orders", [b"before"], settings={"enable.idempotence": True})
    links.transact(split, "orders", [b"split 1"], None)
    links.produce(old, "orders", [b"between"])
    links.produce(old, "state", [(b"k", b"mirrored")])
    links.produce(old, "history", [b"mirrored"])
    for topic in ("orders", "state", "history"):
        links.until_mirrored(old, new, topic)

    old.proxy.cut()
    split.produce("orders", b"split 2", partition=0)
    split.commit_transaction(PATIENCE)
    links.transact(abandoned, "orders", [b"never committed"], None, partition=1)
    links.produce(old, "orders", [b"late"], partition=1)
    links.produce(old, "state", [(b"k", b"late")])
    links.produce(old, "history", [b"late"])
    old.myelin("tier", "flush", "history")
    old.kill()

    done = switch(new, "failover", "dr")
    assert {one["name"]: one["abortedTransactionCount"] for one in done["topics"]} == {"history": 0, "orders": 1, "state": 0}
    assert "transaction:orders" in losses(done) and done["verdict"]["checks"][0]["result"] == "unknown"
    assert any("has not been told" in warning for warning in done["warnings"])
    # These get the producer ids that the source has used.
    for number in range(3):
        links.produce(new, "orders", [b"after %d" % number], settings={"enable.idempotence": True})
    expected = [b"before", b"between", b"after 0", b"after 1", b"after 2"]
    assert links.values(new, "orders", committed=True) == expected

    old.start()
    old.proxy.heal()
    until_superseded(old, "dr", "orders")
    assert refuses(old, "orders")
    site = new if asked == "the new primary" else old
    plan = {one["name"]: one for one in switch(site, "failback", "dr", "--dry-run")["topics"]}
    assert plan["orders"]["unmirroredCount"] >= 3 and links.ends(old, "orders.unmirrored") == {}
    done = {one["name"]: one for one in switch(site, "failback", "dr")["topics"]}
    assert {name: (one["unmirroredCount"], one["savedIn"], one["isCopiedAnew"]) for name, one in done.items()} == {
        "orders": (3, "orders.unmirrored", False), "state": (1, "state.unmirrored", True),
        "history": (1, "history.unmirrored", False)}
    assert [plan[name]["isCopiedAnew"] for name in done] == [one["isCopiedAnew"] for one in done.values()]

    saved = {record.value: dict(record.headers) for record in links.dump(old, "orders.unmirrored").values()}
    assert {value: (one["__unmirrored.partition"], one["__unmirrored.offset"]) for value, one in saved.items()} == {
        b"split 1": (b"0", b"1"), b"split 2": (b"0", b"3"), b"late": (b"1", b"1")}
    old.restart(kill=True)
    for topic in ("orders", "state", "history"):
        links.assert_same(new, old, topic)
    assert links.values(old, "orders", committed=True) == expected
    assert links.values(old, "state") == links.values(old, "history") == [b"mirrored"]
    assert links.values(old, "state.unmirrored") == links.values(old, "history.unmirrored") == [b"late"]

    def manifests():
        found = [json.loads(value) for value in links.values(old, "__loss_manifest")]
        return {(one["topic"], one["partition"], one["cause"], one["firstLostOffset"]) for one in found}
    wanted = {("orders", 0, "failback", 1), ("orders", 1, "failback", 0), ("state", 0, "failback", 1), ("history", 0, "failback", 1)}
    until(lambda: manifests() == wanted, "the manifests name the cut", facts=manifests)


@pytest.mark.long
def test_a_failback_does_not_multiply_the_acls_of_patterns(own_site):
    def rules(site):
        return {(rule["principal"], rule["resourceName"]) for rule in links.tool(site, "acl", "list")["rules"]}

    old, new = own_site("eu-west"), own_site("eu-north")
    links.create(old, "shop.orders")
    for user, pattern in (("web", "shop.*"), ("auditor", "*")):
        old.myelin("acl", "allow", "--user", user, "--operation", "read", "--topic", pattern)
    before = rules(old)
    links.link(new, old, "dr", "shop.orders")
    until(lambda: rules(new) == {("User:web", "shop."), ("User:auditor", "shop.orders")}, facts=lambda: rules(new))
    old.proxy.cut()
    links.produce(old, "shop.orders", [b"late"])
    switch(new, "failover", "dr")
    new.myelin("acl", "allow", "--user", "late", "--operation", "read", "--topic", "shop.*")
    old.proxy.heal()
    until_superseded(old, "dr", "shop.orders")
    switch(new, "failback", "dr")
    assert links.values(old, "shop.orders.unmirrored") == [b"late"]
    switch(old, "promote", "dr", "--reverse")
    assert rules(old) == before | {("User:late", "shop.")}


@pytest.mark.long
def test_the_cut_binds_a_replica_that_was_away(own_site):
    new = own_site("eu-north")
    with closing(Cluster(controllers=1)) as old:
        old.start()
        old.create("ledger")
        links.produce(old, "ledger", [b"both"])
        links.link(new, old, "dr", "ledger")
        links.until_mirrored(old, new, "ledger")
        new.myelin("link", "pause", "dr")
        links.produce(old, "ledger", [b"only old %d" % number for number in range(5)])
        away = old.leader("ledger")
        old.stop("broker", away)
        switch(new, "failover", "dr")
        links.produce(new, "ledger", [b"only new"])
        assert switch(new, "failback", "dr")["topics"][0]["unmirroredCount"] == 5
        old.begin("broker", away)
        old.until_in_sync("ledger")
        old.myelin("partition", "elect-leader", "ledger")
        until(lambda: old.leader("ledger") == away, "the returned replica leads")
        links.produce(new, "ledger", [b"later"])
        links.assert_same(new, old, "ledger")
        assert links.values(old, "ledger") == [b"both", b"only new", b"later"]
        assert len(links.values(old, "ledger.unmirrored")) == 5


def test_a_source_that_is_not_myelin_is_closed_by_an_access_rule(own_site, target):
    old = own_site(settings={"authorizer.class.name": "StandardAuthorizer", "allow.everyone.if.no.acl.found": "true"})
    # A link knows Myelin by the name of this feature.
    old.proxy.replacement = (b"myelin.metadata", b"others.metadata")
    old.myelin("acl", "allow", "--user", "ANONYMOUS", "--operation", "all", "--topic", "*")
    for topic in ("moved", "frozen"):
        links.create(old, topic)
    old.myelin("acl", "deny", "--user", "*", "--operation", "write", "--topic", "frozen")
    producer = links.transactional(old, "slow")
    links.transact(producer, "moved", [b"first", b"second"], None)
    links.commit(old, "readers", "moved", {0: 1})
    links.link(target, old, "move", "moved,frozen", "--without", "acls,schemas")

    def denied():
        return {rule["resourceName"] for rule in links.tool(old, "acl", "list")["rules"] if rule["permission"] == "deny"}
    for flags, reason in [(["--reverse"], "only a Myelin source"), (["--timeout", "2s"], "has an open transaction")]:
        links.until_mirrored(old, target, "moved")
        refusal = target.myelin("link", "promote", "move", "--yes", *flags, check=False)
        assert refusal.returncode != 0 and reason in refusal.stderr
        assert denied() == {"frozen"}

    producer.commit_transaction(PATIENCE)
    switch(target, "promote", "move")
    with pytest.raises(KafkaException, match="TOPIC_AUTHORIZATION_FAILED"):
        links.produce(old, "moved", [b"too late"])
    links.produce(target, "moved", [b"third"])
    assert links.values(target, "moved", committed=True) == [b"first", b"second", b"third"]
    assert links.committed(target, "readers", "moved") == {0: 1}

    # The operator rolls back, and later promotes again.
    old.myelin("acl", "remove", "--user", "*", "--operation", "write", "--topic", "moved", "--yes")
    links.produce(old, "moved", [b"after the rollback"])
    refusal = target.myelin("link", "promote", "move", "--yes", check=False)
    assert refusal.returncode == 1 and "records:moved" in refusal.stderr and "To try again" in refusal.stderr
