# SPDX-License-Identifier: Apache-2.0
"""A team copies records, edits one and sends it again, and follows an id through a lineage."""

import json
import time

import pytest

from harness.portal.command_line import run_tool, tool_json
from harness.portal.schemas import EMAIL, ID, record
from harness.portal.tenant_clients import Team, answered
from harness.producer import Producer
from harness.waiting import PATIENCE, until

ADDRESS = "ann@secret.example"
START = int(time.time() * 1000) - 3_600_000
PORTAL_SETTINGS = {"myelin.usage.interval.ms": 200, "group.initial.rebalance.delay.ms": 0}


class Shop(Team):
    """Order n is in partition n % 2. An aborted record and a tombstone follow in partition 0."""

    def __init__(self, portal):
        super().__init__(portal, "shop")
        self.portal, self.till, self.orders = portal, self.application("till"), self.topic("orders", partitions=2)
        assert not self.till.write(self.orders, [
            {"key": f"o-{number}", "value": json.dumps({"total": number}), "partition": number % 2, "timestamp": START + number,
             "headers": [("till", b"\xff"), ("till", None)]} for number in range(12)])
        producer = Producer(self.till.config | {"transactional.id": f"{self.name}.till"})
        producer.init_transactions(PATIENCE)
        producer.begin_transaction()
        producer.produce(self.orders, "aborted", "o-1", partition=0)
        producer.flush(PATIENCE)
        producer.abort_transaction(PATIENCE)
        assert not self.till.write(self.orders, [{"key": "o-0", "value": None, "partition": 0, "timestamp": START + 20}])

    def tool(self, *arguments, **options):
        return tool_json(self.portal, self.account, *arguments, **options)

    def stored(self, topic):
        """The records as an operator reads them, without their offsets."""
        lines = self.portal.node.myelin("topic", "consume", topic, "--output", "json").stdout.splitlines()
        records = [{name: part for name, part in json.loads(line).items() if name not in ("topic", "offset")} for line in lines]
        return sorted(records, key=lambda one: one["timestamp"])

    def refusal(self, source, target, account=None):
        return answered((account or self.account).post(f"topics/{source}/records/copy", {"target": target}), 409)["detail"]


@pytest.fixture(scope="module")
def shop(portal):
    return Shop(portal)


def test_a_copy_has_the_committed_records_of_its_selection_as_they_are(shop):
    target = shop.topic("whole", partitions=2)
    copy = "topic", "copy", shop.orders, target
    for selection, count in [
            (("--partitions", "1", "--from", "2", "--until", "5"), 3), (("--from", "-2"), 4), (("--max", "5"), 5),
            (("--from", f"@{START + 3}", "--until", f"@{START + 7}"), 4), (("--key", "o-0"), 2), (("--field", "total > 8"), 3)]:
        assert shop.tool(*copy, *selection, "--dry-run")["count"] == count, selection
    assert not shop.stored(target) and "copies" not in shop.get(f"topics/{shop.orders}/lineage")
    assert shop.tool(*copy, "--yes")["count"] == 13
    assert shop.stored(target) == shop.stored(shop.orders)
    assert shop.get(f"topics/{target}/lineage")["copies"] == [{"from": shop.orders, "to": target}]


def test_a_copy_that_would_lose_records_is_refused_or_says_how_far_it_came(shop):
    assert "would delete the record" in shop.refusal(shop.orders, shop.topic("short", settings={"retention.ms": "600000"}))
    assert "replace the time" in shop.refusal(shop.orders, shop.topic("now", settings={"message.timestamp.type": "LogAppendTime"}))
    source, small = shop.topic("uneven", partitions=2), shop.topic("small", partitions=2, settings={"max.message.bytes": "500"})
    assert not shop.till.write(source, [{"value": "a", "partition": 0}, {"value": "b" * 1_000, "partition": 1}])
    done = run_tool(shop.portal, shop.account, "topic", "copy", source, small, "--yes", check=False)
    assert done.returncode == 1 and "stopped after 1 record:" in done.stderr and len(shop.stored(small)) == 1


def test_a_copy_inherits_masks_and_erasures_and_reaches_no_further_reader(portal, shop):
    people, target = shop.topic("people", maskedFields=["email"]), shop.topic("people-test")
    assert not shop.till.write(people, [{"key": name, "value": json.dumps({"id": name, "email": ADDRESS})} for name in ("ann", "bob")])
    other = Team(portal, "other")
    reader, theirs, shared = other.application("reader"), other.topic("loot"), shop.topic("shared")
    assert "has no access" in shop.refusal(people, theirs, portal.administrator)
    shop.grant(reader, shared)
    assert reader.name in shop.refusal(people, shared) and reader.name in shop.refusal(shop.orders, shared)
    shop.grant(reader, people, masked=True)
    assert "the masked values" in shop.refusal(people, theirs, other.account)

    assert "the mask on email" in " ".join(shop.tool("topic", "copy", people, target, "--yes")["effects"])
    assert ADDRESS not in json.dumps(shop.get(f"topics/{target}/records")) and shop.stored(target) == shop.stored(people)
    answered(shop.account.call("PATCH", f"topics/{people}", {"settings": {"myelin.erasure.subject": "key"}}))
    assert "myelin.erasure.subject" in shop.refusal(people, shop.orders)
    answered(shop.account.post("erasures", {"topic": people, "subjects": ["ann"]}), 202)
    until(lambda: [one["key"] for one in shop.stored(target)] == ["bob"])


def test_records_with_a_schema_stay_readable_or_are_refused(shop):
    source, plain, different = shop.topic("avro"), shop.topic("avro-test"), shop.topic("avro-other")
    for topic, fields in ((source, [ID]), (different, [EMAIL])):
        answered(shop.account.post(f"topics/{topic}/schemas/value/versions", {"schema": record(*fields)}), 201)
    answered(shop.account.post(f"topics/{source}/records", {"value": '{"id": 1}'}), 201)
    assert "has another schema" in shop.refusal(source, different) and "names no schema" in shop.refusal(shop.orders, different)
    shop.tool("topic", "copy", source, plain, "--yes")
    shop.tool("record", "resend", source, "--partition", "0", "--offset", "0", "--value", '{"id": 2}', "--target", plain)
    assert [(one["format"], json.loads(one["value"])["id"]) for one in shop.get(f"topics/{plain}/records")["items"]] == [
        ("avro", 2), ("avro", 1)]


def test_an_edit_never_stores_a_mask_as_data(shop):
    topic = shop.topic("customers", maskedFields=["email"])
    assert not shop.till.write(topic, [{"key": "c-1", "value": json.dumps({"id": "c-1", "email": ADDRESS})}])
    path, shown = f"topics/{topic}/records/0/0/resend", shop.get(f"topics/{topic}/records/0/0")["value"]
    for edit in ({"value": shown}, {"value": json.dumps(json.loads(shown))}, {"key": "c-2"}, {"headers": {"__value_schema_id": "1"}}):
        answered(shop.account.post(path, edit), 422)
    answered(shop.account.post(path, {"headers": {"attempt": "2"}}), 201)
    answered(shop.account.post(path, {"value": '{"id": "c-1", "email": "new@example.com"}'}), 201)
    assert [ADDRESS in json.dumps(one["value"]) for one in shop.stored(topic)] == [True, True, False]


def test_a_search_follows_an_id_and_names_the_topic_that_it_may_not_read(portal, shop):
    billing = Team(portal, "billing")
    job, invoices, copy = billing.application("job"), billing.topic("invoices"), billing.topic("invoices-test")
    source = shop.topic("sales")
    assert not shop.till.write(source, [{"key": key, "value": "sold", "timestamp": START} for key in ("o-1", "o-10")])
    shop.grant(job, source)
    job.read(source, 2, "job")
    assert not job.write(invoices, [{"value": json.dumps({"order": "O-1"})}])
    answered(billing.account.post(f"topics/{invoices}/records/copy", {"target": copy}))

    def traced(team, topic):
        trace = team.get(f"topics/{topic}/records/trace", id="o-1")
        return [(one["name"], one["distance"], len(one["records"]), "gap" in one) for one in trace["topics"]]

    until(lambda: traced(billing, invoices) == [(source, -1, 1, False), (invoices, 0, 1, False), (copy, 1, 1, False)])
    assert traced(shop, source) == [(source, 0, 1, False), (invoices, 1, 0, True)]
    done = run_tool(portal, shop.account, "record", "trace", source, "o-1", check=False)
    assert done.returncode == 1 and "you have no access" in done.stdout and copy not in done.stdout


@pytest.mark.long
def test_the_pages_copy_a_search_edit_a_record_and_follow_its_key(shop, browser):
    target = shop.topic("slice")
    browser.sign_in(shop.account)
    browser.visit(f"topics/{shop.orders}/records?field=total>8&record=1-5")
    browser.examine("records-actions")
    browser.click("a[href*='/records/copy']")
    browser.fill("#target", target)
    browser.click("=Show what changes")
    assert "This copies 3 records" in browser.text()
    browser.examine("copy-preview")
    browser.click("=Copy the records")
    assert "Copied 3 records" in browser.text()

    browser.visit(f"topics/{target}/records/0/0")
    browser.click("=Edit and resend")
    browser.fill("#value", '{"total": "<b>90"}')
    browser.examine("edit-record")
    browser.click("=Send the record")
    assert "stored at offset 3" in browser.text()
    first, *_, edited = shop.stored(target)
    assert (edited["key"], edited["headers"]) == (first["key"], first["headers"])
    browser.click("=Follow an id")
    assert shop.orders in browser.text() and "<b>90" in browser.text()
    browser.examine("follow-id")
    browser.visit(f"topics/{target}/lineage")
    assert "was copied to" in browser.text()
    browser.examine("lineage-copy")
