# SPDX-License-Identifier: Apache-2.0
"""A team sees why its consumer is behind, replays it, sends its dead letters again, and follows its pipeline."""

import json
import struct
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from datetime import UTC, datetime
from urllib.parse import quote

import pytest
from confluent_kafka import Consumer, TopicPartition

from harness.portal import command_line
from harness.portal.api import Portal
from harness.portal.tenant_clients import Team, answered, values
from harness.producer import Producer
from harness.protocol import wire
from harness.waiting import PATIENCE, briefly, until

HOUR = 3_600_000
ADDRESS = "ann@secret.example"
PORTAL_SETTINGS = {"myelin.usage.interval.ms": 200, "group.initial.rebalance.delay.ms": 0}


def aged(*hours):
    """A record for each age."""
    now = int(time.time() * 1000)
    return [{"value": f"order {number}", "partition": 0, "timestamp": now - age * HOUR} for number, age in enumerate(hours)]


def commit(application, group, offsets):
    """Commits for a group without joining it, and returns its name. `offsets` has those of each topic's first partition."""
    name = f"{application.team.name}.{group}"
    consumer = Consumer(application.config | {"group.id": name})
    # This waits for the coordinator of a cluster's first group, which a commit does only briefly.
    consumer.committed([TopicPartition(topic, 0) for topic in offsets], timeout=PATIENCE)
    consumer.commit(offsets=[TopicPartition(topic, 0, offset) for topic, offset in offsets.items()], asynchronous=False)
    consumer.close()
    return name


def notices(team, kind):
    return [notice["about"] for notice in team.get("notices")["items"] if notice["type"] == kind]


def tool(portal, team, *arguments):
    token = team.account.session.headers["authorization"].split()[1]
    done = portal.node.myelin(*arguments, "--portal", portal.address, "--output", "json", environment={"MYELIN_TOKEN": token})
    return json.loads(done.stdout)


def reset_offsets(portal, team, group, *flags):
    """Runs the tool with only a portal login, and returns the new offsets."""
    done = command_line.tool(portal, team.account, "group", "reset-offsets", group, *flags, "--output", "json")
    assert done.returncode == 0, done.stderr
    return [each["newOffset"] for each in json.loads(done.stdout)["partitions"]]


def spring(topic, offset, message="For input string: ten"):
    return [
        ("trace", b"t1"), ("kafka_dlt-original-topic", topic), ("kafka_dlt-original-partition", struct.pack(">i", 1)),
        ("kafka_dlt-original-offset", struct.pack(">q", offset)), ("kafka_dlt-exception-message", message),
        ("kafka_dlt-exception-cause-fqcn", "java.lang.NumberFormatException")]


class Company:
    """`reports` reads the orders of `shop`, which are up to three days old."""

    def __init__(self, portal):
        self.shop, self.reports = Team(portal, "shop"), Team(portal, "reports")
        self.topic = self.shop.topic("orders")
        self.till, self.daily = self.shop.application("till"), self.reports.application("daily")
        self.shop.grant(self.daily, self.topic)
        assert not self.till.write(self.topic, aged(72, 71, 6, 5, 4))
        self.nightly = commit(self.daily, "nightly", {self.topic: 1})


@pytest.fixture(scope="module")
def company(portal):
    return Company(portal)


@pytest.mark.long
def test_see_lag(portal, company, browser):
    group = commit(company.daily, "main / <b>ü", {company.topic: 3})
    browser.sign_in(company.reports.account)
    browser.reload_until("groups", group)
    browser.examine("groups")
    browser.click(f"={group}")
    assert "It has stopped" in browser.text() and "5 hours" in browser.text(".facts")
    assert f"{company.topic}\t0\t2\t5 hours\t3\t5" in browser.text()
    browser.examine("group")
    assert [sample["lag"] for sample in tool(portal, company.reports, "group", "history", group)["samples"]][-1] == 2

    browser.sign_in(company.shop.account)
    browser.visit(f"topics/{company.topic}/groups")
    browser.examine("consumers")
    browser.click(f"={group}")
    assert "only its lag in the topics of your teams" in browser.text() and "Replay" not in browser.text()


def test_a_group_is_for_its_team_and_its_lag_for_the_owners_of_the_topic(portal, company):
    own = company.reports.topic("private")
    group = commit(company.daily, "rights", {company.topic: 1, own: 0})
    path, stranger = f"groups/{group}", Team(portal, "stranger")
    seen = company.reports.get(path)
    assert (seen["name"], seen["state"], seen["members"]) == (group, "Empty", [])
    (shared,) = [each for each in seen["partitions"] if each["topic"] == company.topic]
    assert shared.pop("lagMilliseconds") > 0
    assert shared == {"topic": company.topic, "partition": 0, "committed": 1, "start": 0, "end": 5, "lag": 4}
    assert len(seen["partitions"]) == len(answered(portal.administrator.get(path))["partitions"]) == 2
    assert [each["topic"] for each in company.shop.get(path)["partitions"]] == [company.topic]
    assert own not in json.dumps(company.shop.get("groups", topic=company.topic))
    assert company.shop.get("groups", topic=own)["items"] == []
    assert stranger.account.get(path).status_code == 404
    assert stranger.get("groups")["items"] == stranger.get("groups", topic=company.topic)["items"] == []

    wish = {"topic": company.topic, "to": "earliest"}
    assert company.shop.account.post(f"{path}/reset", wish).status_code == 403
    assert company.shop.account.call("DELETE", path).status_code == 403
    for field, value in (("topic", stranger.topic("secret")), ("to", "soon"), ("to", "20260301"), ("type", "classic")):
        assert answered(company.reports.account.post(f"{path}/reset", wish | {field: value}), 422)["field"] == field
    assert company.reports.account.call("DELETE", path).status_code == 204
    assert company.reports.account.get(path).status_code == 404


@pytest.mark.long
def test_replay_from_yesterday(company, browser):
    group = commit(company.daily, "replay", {company.topic: 5})
    browser.sign_in(company.reports.account)
    browser.visit(f"groups/{group}")
    browser.click("=Replay")
    browser.fill("#to", "last Tuesday")
    browser.click("=Show what changes")
    assert "Has to be earliest, latest" in browser.text() and browser.run("document.querySelector('#to').value") == "last Tuesday"
    browser.fill("#to", "Yesterday")
    browser.click("=Show what changes")
    assert "reads 3 records again" in browser.text()
    assert company.reports.get(f"groups/{group}")["lag"] == 0
    browser.examine("replay")
    browser.click("=Move the offsets")
    assert "Start the consumers again" in browser.text()
    assert [record.offset() for record in company.daily.read(company.topic, 3, "replay")] == [2, 3, 4]


def test_the_portal_takes_every_reset_of_the_tool(portal, company):
    team = company.reports
    own, group = team.topic("wide", partitions=3), f"{team.name}.fresh"
    assert not company.daily.write(own, [{"value": "order", "partition": number % 3} for number in range(12)])

    def reset(*flags):
        return reset_offsets(portal, team, group, "--yes", *flags)

    def refusal(status, **wish):
        return answered(team.account.post(f"groups/{group}/reset", {"to": "+1"} | wish), status)

    assert reset("--to", "2", "--topic", f"{own}:0-1", "--topic", company.topic, "--type", "consumer") == [2, 2, 2]
    assert reset("--to", "+1", "--topic", f"{own}:1") == [3]
    assert reset("--to", "-1", "--dry-run") == [1, 2, 1]
    assert reset("--to", "70h", "--topic", company.topic, "--dry-run") == [2]
    assert "nothing is committed" in refusal(409, topic=own)["detail"]
    assert refusal(409, selection=[{"topic": own, "partitions": [1], "from": 2}])["type"].endswith("outdated")
    assert "is a classic group" in refusal(409, type="share")["detail"]
    for selection in ([], *([{"topic": own, "partitions": each}] for each in ([], [-1], [3])), [{"topic": company.shop.topic("closed")}]):
        assert refusal(422, selection=selection)["field"] == "selection"
    assert "could mean '2026-03-01T12:00:00Z'" in refusal(422, to="1772366400000")["detail"]
    assert reset("--to", "current") == [2, 3, 2]
    single = f"{team.name}.single"
    assert reset_offsets(portal, team, single, "--yes", "--to", "1", "--topic", f"{own}:0") == [1]
    assert reset_offsets(portal, team, single, "--yes", "--to", "+1") == [2]
    assert company.shop.account.post(f"groups/{team.name}.foreign/reset", {"topic": company.topic, "to": "0"}).status_code == 404


@pytest.mark.long
def test_a_skip_shows_the_masked_record_waits_for_the_consumers_and_passes_only_that_record(portal, browser):
    team = Team(portal, "poison")
    topic, job = team.topic("orders", maskedFields=["email"]), team.application("job")
    assert not job.write(topic, [{"value": json.dumps({"email": ADDRESS, "note": f"<b>order {number}"})} for number in range(4)])
    group = commit(job, "billing", {topic: 1})
    browser.sign_in(team.account)
    with ThreadPoolExecutor() as pool, closing(Consumer(job.config | {"group.id": group, "enable.auto.commit": False})) as consumer:
        consumer.subscribe([topic])
        until(lambda: consumer.poll(briefly(0.05)) or consumer.assignment())
        waiting = pool.submit(reset_offsets, portal, team, group, "--to", "3", "--dry-run", "--wait")
        browser.visit(f"groups/{group}")
        browser.click("a[href$='#next-record']")
        assert "<b>order 1" in browser.text("#next-record") and ADDRESS not in browser.text()
        browser.examine("next-record")
        browser.click("=Skip")
        assert "Waiting for the consumers to stop" in browser.text()
        browser.examine("skip-waits")
    assert waiting.result() == [3]
    until(lambda: "skips 1 record" in browser.text())
    skip = browser.run("location.pathname.slice(1) + location.search")
    browser.click("=Move the offsets")
    assert "Start the consumers again" in browser.text()
    browser.visit(skip)
    assert "and not offset 1" in browser.text() and "Move the offsets" not in browser.text()

    browser.visit(f"groups/{group}/replay?to=%2B1")
    answered(team.account.post(f"groups/{group}/reset", {"to": "+1"}))
    browser.click("=Move the offsets")
    assert "has moved since the preview" in browser.text()
    assert team.get(f"groups/{group}")["partitions"][0]["committed"] == 3


@pytest.mark.long
def test_a_group_is_moved_over_a_gap_and_its_record_to_dead_letters(portal, browser):
    team = Team(portal, "stuck")
    topic, job = team.topic("orders", maskedFields=["email"]), team.application("job")
    producer = Producer(job.config | {"transactional.id": f"{team.name}.till"})
    producer.init_transactions(PATIENCE)
    for end in (producer.abort_transaction, producer.commit_transaction):
        producer.begin_transaction()
        producer.produce(topic, json.dumps({"email": ADDRESS}), headers={"trace": "t1"})
        producer.flush(PATIENCE)
        end(PATIENCE)
    group = commit(job, "billing", {topic: 0})
    page = f"groups/{group}?topic={topic}&partition=0"
    browser.sign_in(team.account)
    browser.visit(f"groups/{group}")
    browser.click("=Move to this record")
    browser.click("=Move the offsets")
    assert team.get(f"groups/{group}")["partitions"][0]["committed"] == 2

    with closing(Consumer(job.config | {"group.id": group, "enable.auto.commit": False})) as consumer:
        consumer.subscribe([topic])
        until(lambda: consumer.poll(briefly(0.05)) or consumer.assignment())
        browser.visit(page)
        browser.examine("next-record-actions")
        browser.click("=Move to dead letters")
        assert "Waiting for the consumers to stop" in browser.text()
    until(lambda: f"the new topic {topic}.dlt" in browser.text())
    browser.examine("dead-letter-move")
    browser.click("=Move the record")
    assert "Start the consumers again" in browser.text()
    (letter,) = team.get(f"topics/{topic}.dlt/dead-letters")["items"]
    assert (letter["originalTopic"], letter["originalOffset"]) == (topic, 2) and ADDRESS not in letter["value"]
    (stored,) = job.read(f"{topic}.dlt", 1, "letters", partition=0)
    assert ADDRESS in stored.value().decode() and ("trace", b"t1") in stored.headers()


def test_a_move_to_dead_letters_can_be_repeated_and_the_letter_returns_edited(portal):
    team = Team(portal, "again")
    topic, job = team.topic("orders"), team.application("job")
    letters, small = team.topic("orders-dlq"), team.topic("small", settings={"max.message.bytes": "100"})
    assert not job.write(topic, values(3))
    group = commit(job, "billing", {topic: 1})
    path, move = f"groups/{group}/dead-letters", {"topic": topic, "partition": 0, "offset": 1}
    assert "was not stored" in answered(team.account.post(path, move | {"deadLetterTopic": small}), 409)["detail"]
    command = "dead-letter", "move", group, "--topic", f"{topic}:0", "--yes"
    assert tool(portal, team, *command) == move | {"deadLetterTopic": letters, "dryRun": False}
    assert answered(team.account.post(path, move), 409)["type"].endswith(":outdated")
    # This is the state after a failure between the letter and the offset.
    assert reset_offsets(portal, team, group, "--to", "1", "--yes") == [1]
    answered(team.account.post(path, move))
    assert team.get(f"groups/{group}")["partitions"][0]["committed"] == 2
    assert [letter["value"] for letter in team.get(f"topics/{letters}/dead-letters")["items"]] == ["record 1"]

    resend = f"topics/{letters}/records/0/0/resend"
    assert answered(team.account.post(resend, {"value": "repaired"}), 201) == {"topic": topic}
    assert answered(team.account.post(resend, {"value": "repaired"}), 409)["type"].endswith(":already-done")
    latest = team.get(f"topics/{topic}/records")["items"][0]
    assert (latest["value"], list(latest["headers"])) == ("repaired", ["myelin.resent.from"])


def test_a_reset_is_tried_first_and_waits_for_the_members_to_stop(company):
    group, account = commit(company.daily, "busy", {company.topic: 4}), company.reports.account
    path, since = f"groups/{group}", datetime.fromtimestamp(time.time() - 71.5 * 3600, UTC).isoformat()
    trial = answered(account.post(f"{path}/reset", {"topic": company.topic, "to": since, "dryRun": True}))
    assert trial["partitions"] == [{"topic": company.topic, "partition": 0, "from": 4, "to": 1}]
    assert company.reports.get(path)["lag"] == 1
    assert answered(account.post(f"{path}/reset", {"to": "Latest"}))["skipped"] == 1

    with closing(company.daily.consumer(company.topic, "busy")) as consumer:
        until(lambda: consumer.poll(briefly(0.05)) or consumer.assignment())
        assert len(company.reports.get(path)["members"]) == 1
        assignment = [{"topic": company.topic, "partitions": [0]}]
        assert company.shop.get(path)["members"] == [{"id": "", "clientId": "", "host": "", "assignment": assignment}]
        assert answered(account.post(f"{path}/reset", {"to": "earliest"}), 409)["type"].endswith(":has-members")
        assert account.call("DELETE", path).status_code == 409


def test_offsets_at_the_ends_of_their_range_are_followed_audited_and_reset(portal: Portal) -> None:
    team = Team(portal, "odd")
    topic = team.topic("orders", partitions=2)
    group = commit(team.application("job"), "job", {topic: 0})
    # The clients' libraries send no negative offset.
    with wire.Connection(portal.node.kafka_port) as connection:
        for offset, repeated in [(-2**63, 0), (2**63 - 1, 2**63 - 1), (-2**63, 0)]:
            places = [wire.int32(partition) + wire.int64(offset) + wire.string("") for partition in range(2)]
            body = wire.string(group) + wire.int32(-1) + wire.string("") + wire.int64(-1)
            assert connection.ask(8, 2, body + wire.array([wire.string(topic) + wire.array(places)])).rest[-2:] == bytes(2)
            trial = answered(team.account.post(f"groups/{group}/reset", {"to": "latest", "dryRun": True}))
            assert (trial["repeated"], trial["skipped"]) == (repeated, 0)
            until(lambda: team.account.get(f"topics/{topic}/completeness").ok)


def test_records_in_partitions_without_a_commit_are_told(portal, browser):
    team = Team(portal, "half")
    topic, job = team.topic("orders", partitions=2), team.application("job")
    assert not job.write(topic, [{"value": "order", "partition": partition} for partition in (0, 0, 1, 1, 1)])
    group = commit(job, "main", {topic: 1})
    assert answered(team.account.post(f"groups/{group}/reset", {"to": "latest", "dryRun": True}))["skipped"] == 4
    browser.sign_in(team.account)
    browser.visit(f"groups/{group}")
    assert "The lag leaves out 3 records in 1 partition" in browser.text()


def test_a_new_group_has_not_stalled_however_old_its_records_are(company):
    assert company.reports.get(f"groups/{company.nightly}")["cause"] == "stopped"
    assert not notices(company.reports, "group.stalled")


def test_dead_letters_show_their_reasons_and_are_sent_again_once(portal, browser):
    team = Team(portal, "pay")
    topic, dead, job = team.topic("orders", partitions=2), team.topic("orders-dlt"), team.application("job")
    connect = [("__connect.errors.topic", topic), ("__connect.errors.exception.message", "Unknown magic byte")]
    assert not job.write(dead, [
        {"key": "4711", "value": '{"order":4711,"amount":"ten"}', "headers": spring(topic, 1200)},
        {"key": "4712", "value": '{"order":4712,"amount":"two"}', "headers": spring(topic, 1207, "For input string: two")},
        {"key": "4713", "value": "order 4713", "headers": connect},
        {"headers": [("__dlq.errors.topic", topic), ("__dlq.errors.message", "Offset rejected by client.")]},
        {"value": "no headers"}])
    group = commit(job, "billing", {topic: 0})
    browser.sign_in(team.account)
    browser.visit(f"groups/{group}")
    browser.click(f"={dead}")
    for text in ("NumberFormatException", "partition 1, offset 1200", "Unknown magic byte", "no copy of the record"):
        assert text in browser.text()
    browser.click("form[action$='letters=0%3A0'] button")
    assert "Sent 1 record again" in browser.text()
    browser.examine("dead-letters")
    record, = job.read(topic, 1, "check", partition=1)
    assert (record.key(), record.headers()) == (
        b"4711", [("trace", b"t1"), ("myelin.resent.from", f"{dead}/0/0".encode()), ("myelin.resent.duplicate", b"true")])

    def resend(*offsets):
        return team.account.post(f"topics/{dead}/dead-letters/resend", {"letters": [{"partition": 0, "offset": each} for each in offsets]})

    assert [resend(1, 3).status_code, resend(4).status_code, resend(99).status_code, resend().status_code] == [409, 409, 422, 422]
    with ThreadPoolExecutor() as pool:
        answers = [answered(each) for each in pool.map(lambda _: resend(0, 1, 1), range(4))]
    assert sum(len(answer["sent"]) for answer in answers) == 1
    assert tool(portal, team, "dead-letter", "resend", dead, "--all", "--yes")["sent"] == [{"partition": 0, "offset": 2}]
    assert sum("resentAt" in letter for letter in tool(portal, team, "dead-letter", "list", dead)["letters"]) == 3
    assert sorted(each["key"] for each in team.get(f"topics/{topic}/records")["items"]) == ["4711", "4712", "4713"]


def test_a_letter_that_is_still_invalid_is_told_to_have_failed_again(portal):
    team = Team(portal, "strict")
    topic, dead = team.topic("orders"), team.topic("orders-dead")
    answered(team.account.post(f"topics/{topic}/schemas/value/versions", {"schema": '"long"'}), 201)
    answered(team.account.call("PATCH", f"topics/{topic}/schemas/value", {"validation": "id", "deadLetterTopic": dead}))
    job, path = team.application("job"), f"topics/{dead}/dead-letters"
    letter, *_ = until(lambda: not job.write(topic, [{"value": "no schema"}]) and team.get(path)["items"])
    outcome = answered(team.account.post(f"{path}/resend", {"letters": [{"partition": 0, "offset": letter["offset"]}]}))
    assert outcome["sent"] == [] and "new dead letter" in outcome["failed"][0]["reason"]


def test_a_dead_letter_keeps_the_masks_and_the_rights_of_its_original_topic(portal, company):
    topic, dead = company.shop.topic("customers", maskedFields=["email"]), company.reports.topic("dlq")
    letter = {"value": json.dumps({"email": ADDRESS, "city": "Rome"}), "headers": spring(topic, 0, f"Cannot mail {ADDRESS}")}
    assert not company.daily.write(dead, [letter])
    seen, = company.reports.get(f"topics/{dead}/dead-letters")["items"]
    assert "Rome" in seen["value"] and seen["error"] == "java.lang.NumberFormatException" and ADDRESS not in json.dumps(seen)
    assert company.shop.account.get(f"topics/{dead}/dead-letters").status_code == 403

    path, wish = f"topics/{dead}/dead-letters/resend", {"letters": [{"partition": 0, "offset": 0}]}
    assert not seen["canBeSent"] and company.reports.account.post(path, wish).status_code == 403
    company.shop.grant(company.daily, topic, "write")
    until(lambda: company.reports.get(f"topics/{dead}/dead-letters")["items"][0]["canBeSent"])
    assert len(answered(company.reports.account.post(path, wish))["sent"]) == 1


@pytest.mark.long
def test_follow_a_pipeline(portal, browser):
    team = Team(portal, "flow")
    carts, orders, invoices = (team.topic(name) for name in ("carts", "orders", "invoices"))
    web, checkout, billing, mail = (team.application(name) for name in ("web", "checkout", "billing", "mail"))
    assert not web.write(carts, values(4))
    checkout.read(carts, 4, "checkout", partition=0)
    assert not checkout.write(orders, aged(3, 3, 3, 3))
    billing.read(orders, 1, "billing", partition=0)
    assert not billing.write(invoices, values(1))
    mail.read(orders, 4, "mail", partition=0)
    until(lambda: sum(bool(edge["groups"]) for edge in team.get(f"topics/{carts}/lineage", depth=3)["graph"]["edges"]) == 3)

    browser.sign_in(team.account)
    for text in (invoices, "3 hours behind, stopped"):
        browser.reload_until(f"topics/{carts}/lineage", text)
    browser.examine("lineage")
    browser.click(f"#lineage .across a[href='/topics/{orders}/lineage']")
    assert browser.text("h1") == orders
    browser.click(f"#lineage .across a[href='/groups/{quote(billing.name)}']")
    assert "It has stopped" in browser.text()
    browser.visit(f"completeness?topics={carts},{orders},{invoices}")
    assert "The first hop that differs" in browser.text() and billing.name in browser.text()
    browser.examine("pipeline")

    browser.sign_in(Team(portal, "outside").account)
    browser.visit(f"topics/{orders}/lineage")
    assert "Only the teams that own or use" in browser.text() and billing.name not in browser.text()


@pytest.mark.long
def test_check_completeness(portal, browser):
    team = Team(portal, "late")
    topic, job = team.topic("orders"), team.application("job")
    assert not job.write(topic, aged(2, 2, 2))
    job.read(topic, 1, "slow", partition=0)
    browser.sign_in(team.account)
    # The brokers report the writes and the read a moment later.
    until(lambda: (audit := team.get(f"topics/{topic}/completeness"))["written"] == 3 and audit["groups"] and not audit["gaps"])
    browser.visit(f"topics/{topic}/completeness")
    assert "Complete so far" in browser.text() and "2 hours" in browser.text() and "Gaps" not in browser.text()
    browser.click("=Set SLOs")
    browser.fill("[name='freshness.percent']", "100")
    browser.fill("[name='freshness.lagMinutes']", "5")
    browser.click("=Save")
    until(lambda: notices(team, "objective.missed") == [topic])
    browser.visit(f"topics/{topic}/completeness")
    assert "SLO missed" in browser.text(".facts") and "Complete so far" not in browser.text()
    browser.examine("completeness")
    answered(team.account.call("PUT", f"topics/{topic}/objectives", {}))
    assert not notices(team, "objective.missed")
