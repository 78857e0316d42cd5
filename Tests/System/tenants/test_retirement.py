# SPDX-License-Identifier: Apache-2.0
"""Retiring a topic: whatever still uses it brings it back, and what is deleted can be restored."""

import json
import random
from contextlib import closing

import pytest
import requests
from confluent_kafka import KafkaError
from confluent_kafka.admin import AdminClient

from harness.encryption import KEKS, Codec, card, register
from harness.portal.api import Portal
from harness.portal.tenant_clients import Team, answered, values
from harness.producer import Producer
from harness.registry import Registry
from harness.waiting import PATIENCE, briefly, until

SETTINGS = {"myelin.usage.interval.ms": 200, "group.initial.rebalance.delay.ms": 0}
PORTAL_SETTINGS = {**SETTINGS, "myelin.audit.enable": "true"}


class Retiree:
    """A topic of a new tenant, and an application that may use it."""

    def __init__(self, portal, **topic):
        self.node, self.team = portal.node, Team(portal, "shop")
        self.topic, self.job = self.team.topic("orders", **topic), self.team.application("job")
        self.path = f"topics/{self.topic}/retirement"

    def fill(self, records):
        """Waits until the writes are reported, since a later report would count as a use."""
        assert not self.job.write(self.topic, records)
        self.await_writes(len(records))

    def await_writes(self, count):
        until(lambda: sum(user["records"] for user in self.team.get(f"topics/{self.topic}/lineage")["producers"]) == count)

    def retire(self, advances=0, **schedule):
        retirement = answered(self.team.account.post(self.path, schedule), 201)
        for _ in range(advances):
            retirement = self.do("advance")
        return retirement

    def do(self, verb, status=200):
        return answered(self.team.account.post(f"{self.path}/{verb}"), status)

    def reaches(self, step):
        def look():
            retirement = self.team.get(self.path)["retirement"]
            assert "trouble" not in retirement and retirement["step"] in (step, *passing), retirement
            return retirement["step"] == step and retirement["state"] == "ready" and retirement

        passing = ("asked", "read-only", "hidden", "archiving", "restoring")
        return until(look)

    def denied(self):
        rules = json.loads(self.node.myelin("--output", "json", "acl", "list").stdout)
        denied = [rule["operation"] for rule in rules["rules"] if rule["permission"] == "deny" and rule["resourceName"] == self.topic]
        # No key may delete a topic that people made, whether it is being retired or not.
        return sorted(operation for operation in denied if operation != "delete")

    def cluster_topics(self):
        return AdminClient({"bootstrap.servers": self.node.bootstrap}).list_topics(timeout=PATIENCE).topics


def test_a_hidden_monthly_consumer_is_caught_and_loses_nothing(portal):
    old = Retiree(portal)
    monthly = Team(portal, "finance").application("monthly")
    old.team.grant(monthly, old.topic)
    old.fill(values(50))
    hidden = old.retire(advances=2)
    assert (hidden["step"], hidden["deniesAccess"]) == ("hidden", True) and old.denied() == ["read", "write"]
    # It reads without joining a group, so its refused fetch is the only trace of it.
    errors = []
    records = monthly.read(old.topic, 50, "close", errors, partition=0)
    assert {error.code() for error in errors} == {KafkaError.TOPIC_AUTHORIZATION_FAILED}
    assert [record.value().decode() for record in records] == [record["value"] for record in values(50)]
    assert old.reaches("kept")["reason"] == f"'{monthly.name}' tried to use it (Fetch)" and old.denied() == []


def test_erasures_reach_the_archive_before_and_after_a_restore(portal: Portal) -> None:
    old, officer = Retiree(portal, settings={"myelin.erasure.subject": "key"}), portal.privacy_officer()
    old.fill([{"key": key, "value": "1"} for key in ("archived-ann", "archived-bob", "cy")])
    archive = f"_archive.{old.retire(advances=3)['id']}"
    old.reaches("deleted")
    request = answered(officer.post("privacy-requests", {"kind": "erase", "subjects": ["archived-ann"]}), 202)["id"]
    until(lambda: officer.get(f"privacy-requests/{request}/report").ok)
    places = answered(officer.get(f"privacy-requests/{request}/places"))["items"]
    assert [(one["topic"], one["erased"]) for one in places if one["erased"]] == [(archive, [1])]
    old.do("restore")
    old.reaches("restored")
    order = answered(old.team.account.post("erasures", {"topic": old.topic, "subjects": ["archived-bob"]}), 202)["id"]
    until(lambda: old.team.get(f"erasures/{order}")["stage"] == "certified")
    assert [record["key"] for record in old.team.get(f"topics/{old.topic}/records")["items"]] == ["cy"]
    assert "archived-" not in portal.node.myelin("topic", "consume", archive, "--from", "earliest", "--output", "json").stdout


def test_an_archive_keeps_the_key_of_its_encrypted_fields(portal: Portal) -> None:
    old, number = Retiree(portal), card()
    register(portal.node, old.topic, f"{old.team.name}__cards")
    old.fill([{"value": Codec(portal.node.registry).encode(old.topic, number)}])
    archive = f"_archive.{old.retire(advances=3)['id']}"
    old.reaches("deleted")
    # The schemas are in the archive's manifest, and the keys stay in the registry.
    deks = f"{KEKS}/{old.team.name}__cards/deks"
    keys = [Registry(portal.node.registry).get(f"{deks}/{name}-value")["encryptedKeyMaterial"] for name in (archive, old.topic)]
    assert keys[0] == keys[1]
    old.do("restore")
    old.reaches("restored")
    assert Codec(portal.node.registry).read(portal.node, old.topic) == [number]


def test_a_refused_write_brings_a_read_only_topic_back(portal):
    old = Retiree(portal)
    assert old.retire(advances=1)["step"] == "read-only" and old.denied() == ["write"]
    assert [error.code() for error in old.job.write(old.topic, values(1))] == [KafkaError.TOPIC_AUTHORIZATION_FAILED]
    assert old.job.name in old.reaches("kept")["reason"]
    assert not old.job.write(old.topic, values(1))


def test_a_waiting_consumer_and_a_super_user_are_noticed(portal):
    old = Retiree(portal)
    old.retire()
    consumer = old.job.consumer(old.topic, "waiting")
    until(lambda: consumer.poll(briefly(0.05)) or consumer.assignment())
    assert f"{old.team.name}.waiting" in old.reaches("kept")["reason"]
    consumer.close()
    old.retire(advances=2)
    portal.node.kcat("-P", "-t", old.topic, input="past the rules\n")
    old.reaches("kept")


def test_keeping_a_topic_removes_the_retirements_rules_alone(portal):
    old = Retiree(portal)
    portal.node.myelin("acl", "deny", "--user", "*", "--operation", "write", "--topic", old.topic)
    portal.node.myelin("acl", "deny", "--user", "eve", "--operation", "read", "--topic", old.topic)
    old.retire(advances=2)
    assert old.denied() == ["read", "read", "write"]
    assert old.team.account.post(old.path).status_code == 409
    assert old.do("keep")["reason"] == f"{old.team.account.email} kept it"
    assert old.denied() == ["read", "write"]
    old.do("advance", 409)


def test_an_archive_has_its_topics_protection_and_brings_back_nobody_who_was_erased(portal):
    old = Retiree(portal, classification="personal", maskedFields=["email"], settings={"myelin.erasure.subject": "key"})
    old.fill([{"key": key, "value": "{}"} for key in ("ann", "bob", "cy", "ann")])
    old.retire(askedSeconds=1, readOnlySeconds=1, hiddenSeconds=1)
    archive = old.reaches("deleted")["archive"]
    described = portal.node.myelin("topic", "describe", archive).stdout
    assert all(text in described for text in (f"archive:{old.topic}", "personal", "email"))
    portal.node.myelin("erase", "start", "--topic", archive, "--subject", "ann", "--yes", "--wait")
    old.do("restore")
    old.reaches("restored")
    assert portal.node.kcat("-C", "-e", "-q", "-t", old.topic, "-f", "%o:%k ").stdout.split() == ["0:bob", "1:cy"]


def test_an_unused_topic_is_archived_deleted_and_restored(portal):
    settings = {"retention.ms": "-1", "max.message.bytes": "900000"}
    old = Retiree(portal, partitions=3, settings=settings, description="Orders of the old shop")
    schema = f"{portal.node.registry}/subjects/{old.topic}-value/versions/1"
    answered(old.team.account.post(f"topics/{old.topic}/schemas/value/versions", {"schema": '"long"'}), 201)
    schema_id = requests.get(schema, timeout=PATIENCE).json()["id"]
    chance = random.Random(1)
    written = [
        {"partition": number % 2, "key": None if number % 7 == 0 else b"key %d" % number,
         "value": None if number % 5 == 0 else chance.randbytes(700_000 if number == 3 else 4_000),
         "headers": [("myelin.offset", b"mine"), ("empty", None)][:number % 3], "timestamp": 1_000_000 + number}
        for number in range(1_000)]
    producer = Producer(old.job.config | {"transactional.id": old.job.name, "batch.size": 100_000})
    producer.init_transactions(PATIENCE)
    for records, end in [(written[:500], producer.commit_transaction), (values(3), producer.abort_transaction),
                         (written[500:], producer.commit_transaction)]:
        producer.begin_transaction()
        for record in records:
            producer.produce(old.topic, **{"partition": 0} | record)
        assert producer.flush(PATIENCE) == 0
        end(PATIENCE)
    old.await_writes(1_003)
    # The records have no schema ids, so they would be refused on their way back.
    settings["confluent.value.schema.validation"] = "true"
    answered(old.team.account.call("PATCH", f"topics/{old.topic}", {"settings": settings}))

    old.retire(askedSeconds=1, readOnlySeconds=1, hiddenSeconds=1)
    deleted = old.reaches("deleted")
    assert deleted["archivedRecords"] == 1_000 and old.topic not in old.cluster_topics() and old.denied() == []
    assert requests.get(schema, timeout=PATIENCE).status_code == 404
    manifest = json.loads(portal.node.kcat("-C", "-e", "-q", "-t", deleted["archive"], "-p", "3").stdout)
    assert (manifest["version"], manifest["topic"], manifest["recordCount"]) == (1, old.topic, 1_000)
    # Two markers and the three aborted records lie between the halves.
    assert portal.node.kcat("-C", "-q", "-t", deleted["archive"], "-p", "0", "-o", "250", "-c", "1", "-f", "%h").stdout.endswith(
        "myelin.offset=255")
    assert portal.account().post(f"{old.path}/restore").status_code == 404

    assert old.do("restore")["step"] == "restoring"
    portal.node.restart(kill=True)
    old.reaches("restored")
    read = [
        {"partition": record.partition(), "key": record.key(), "value": record.value(), "headers": record.headers() or [],
         "timestamp": record.timestamp()[1]} for record in old.job.read(old.topic, 1_000, "check")]
    assert sorted(read, key=lambda record: record["partition"]) == sorted(written, key=lambda record: record["partition"])
    topic = old.team.get(f"topics/{old.topic}")
    assert topic["live"]["settings"] == settings | {"myelin.owner": old.team.name}
    assert (topic["description"], topic["live"]["partitions"]) == ("Orders of the old shop", 3)
    assert requests.get(schema, timeout=PATIENCE).json()["id"] == schema_id
    assert old.team.account.call("DELETE", f"topics/{old.topic}/archive").status_code == 204
    assert deleted["archive"] not in old.cluster_topics()


@pytest.mark.long
def test_an_archive_is_deleted_when_its_time_is_up(portal):
    old = Retiree(portal)
    retirement = old.retire(advances=3, archiveSeconds=1)
    until(lambda: not old.team.get("retirements")["items"])
    until(lambda: not {old.topic, f"_archive.{retirement['id']}"} & old.cluster_topics().keys())


def test_nothing_is_denied_where_a_refusal_would_go_unnoticed():
    with closing(Portal(**SETTINGS, **{"myelin.audit.enable": "false"})) as portal:
        old = Retiree(portal)
        old.fill(values(1))
        assert old.retire(advances=2)["deniesAccess"] is False and old.denied() == []
        old.job.read(old.topic, 1, "monthly", partition=0)
        assert old.reaches("kept")["reason"] == f"'{old.job.name}' read it"
