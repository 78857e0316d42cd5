# SPDX-License-Identifier: Apache-2.0
"""A schema, a condition or a validation level is tried on a topic's recent records before it applies."""

import json
import os
import subprocess
import time

import pytest
import requests

from harness import manual
from harness.marks import long
from harness.portal.api import Pages
from harness.portal.api_world import problem
from harness.portal.first_steps import sign_in
from harness.portal.products import Shop
from harness.portal.schemas import EMAIL, ID, NOTE, Team, record, tag
from harness.producer import Producer
from harness.waiting import PATIENCE, until

PORTAL_SETTINGS = {"myelin.audit.enable": "true"}
CENTS = {"name": "cents", "type": "long"}
PROTO = 'syntax = "proto3"; message Order { int32 id = 1; sint64 cents = 2; string email = 3; }'
POSITIVE = "positive: message.cents > 0"


def number(value):
    """As Avro and Protobuf's sint write it."""
    rest, written = value << 1 ^ value >> 63, b""
    while rest > 127:
        rest, written = rest >> 7, written + bytes([rest & 127 | 128])
    return written + bytes([rest])


def json_schema(**properties):
    return json.dumps({"type": "object", "properties": {"id": {}, "cents": {}, "email": {"type": "string"}} | properties})


FORMATS = {
    "AVRO": (record(ID, CENTS, EMAIL), lambda cents, email: b"\2" + number(cents) + number(len(email)) + email.encode()),
    "PROTOBUF": (PROTO, lambda cents, email: b"\0\x08\1\x10" + number(cents) + b"\x1a" + bytes([len(email)]) + email.encode()),
    "JSON": (json_schema(), lambda cents, email: json.dumps({"id": 1, "cents": cents, "email": email}).encode()),
}


def write(team, records, **settings):
    """Each record is a value, or the arguments of `produce`."""
    producer = Producer(team.key["clientConfig"] | {"linger.ms": 1} | settings)
    for one in records:
        producer.produce(team.topic, **one if type(one) is dict else {"value": one})
    assert producer.flush(PATIENCE) == 0


def ask(team, part="value", account=None, **wish):
    return (account or team.account).post(f"topics/{team.topic}/schemas/{part}/traffic/check", wish)


def trial(team, part="value", **wish):
    answer = ask(team, part, **wish)
    assert answer.status_code == 200, answer.text
    return answer.json()


def outcome(answer):
    return answer["verdict"]["result"], answer["failed"], answer["records"]


def evidence(answer):
    return answer["verdict"]["checks"][0]["evidence"]


@pytest.mark.parametrize("strategy", ["TopicName", *long("TopicRecordName")])
def test_a_trial_fails_the_records_that_the_brokers_then_refuse(portal, strategy):
    team, other = Team(portal, settings={"confluent.value.subject.name.strategy": strategy}), Team(portal, classification="confidential")
    schema, encode = FORMATS["AVRO"]

    def register(**more):
        team.register(schema, **more)
        version = requests.get(f"{portal.node.registry}/subjects/{team.topic}-value/versions/latest", timeout=PATIENCE).json()
        named = {name: version[name] for name in ("schema", "ruleSet") if name in version}
        assert requests.post(f"{portal.node.registry}/subjects/{team.topic}-Order/versions", json=named, timeout=PATIENCE).ok
        return version

    own, foreign = register(), other.register(record({"name": "margin", "type": "int"}))
    guid = {"__value_schema_id": b"\1" + bytes.fromhex(own["guid"].replace("-", ""))}
    records = [
        tag(own) + encode(5, "a"), {"value": encode(5, "a"), "headers": guid}, {"key": b"k", "value": None}, b"text",
        tag({"id": 1 << 30}), tag(foreign) + b"\2", tag(own) + b"\2", tag(own) + encode(-5, "a")]
    write(team, records)
    dead = team.create("dead")

    trials = [trial(team, validation=depth) for depth in ("id", "payload")]
    assert [outcome(one) for one in trials] == [("failed", count, 8) for count in (3, 4)]
    for depth in ("id", "payload"):
        assert team.set(deadLetterTopic=dead, validation=depth).status_code == 200
        write(team, records)
    register(rules=POSITIVE)
    # It reads the eight records, and what the brokers have kept of each round: five, then four.
    ruled = trial(team, validation="payload")
    assert outcome(ruled) == ("failed", 5 + 2 + 1, 8 + 5 + 4)
    write(team, records)
    assert trials[0]["empty"] == 1 and "margin" not in json.dumps([*trials, ruled])
    expected = [cause["kind"] for tried in (*trials, trials[1]) for cause in tried["causes"] for _ in range(cause["records"])]
    letters = team.account.get(f"topics/{dead}/records").json()["items"]
    assert sorted(letter["headers"]["myelin.dead.letter.error"] for letter in letters) == sorted([*expected, "broken_rule"])


@pytest.mark.parametrize("masks", [*long([]), ["email"]])
@pytest.mark.parametrize("form", FORMATS)
def test_conditions_are_tried_on_the_data_and_learn_nothing_of_a_masked_field(portal, form, masks):
    team = Team(portal, maskedFields=masks)
    schema, encode = FORMATS[form]
    version = team.register(schema, format=form)
    write(team, [tag(version) + encode(cents, "planted@example.com") for cents in (5, -7, 9)])

    failed = trial(team, rules=POSITIVE)
    assert outcome(failed) == ("failed", 1, 3) and ("planted" in json.dumps(failed)) == (not masks)
    [cause] = failed["causes"]
    assert cause["cause"] == "the value breaks the rule 'positive' of the proposed schema"
    assert [example["offset"] for example in cause["examples"]] == [1] and "-7" in cause["examples"][0]["value"]
    assert outcome(trial(team, rules="small: message.cents < 10")) == ("passed", 0, 3)

    assert "cannot decide" in problem(ask(team, rules="odd: foo(message.cents)"), 409)["detail"]
    # Only a record shows that this index is negative.
    odd = "[true][message.cents - 99]"
    for rule in (odd, f"{odd}; false", f"message.cents > 0 || {odd}"):
        undecided = trial(team, rules=f"odd: {rule}")
        assert outcome(undecided)[0] == "unknown" and "the rule 'odd' undecided" in json.dumps(undecided), rule
    for body, result in (("[true][size(value) - 99]", "unknown"), ("value != ''", "unknown" if masks else "passed")):
        rule = {"name": "each", "kind": "CONDITION", "type": "CEL_FIELD", "expr": f"name == 'email' ? {body} : true"}
        assert outcome(trial(team, rules=json.dumps({"domainRules": [rule]})))[0] == result
    assert outcome(trial(team, rules="guarded: message.cents > 0; message.cents > 4"))[0] == "passed"

    right, wrong = (trial(team, rules=f"guess: message.email != '{guess}@example.com'") for guess in ("planted", "other"))
    assert (outcome(right)[0], outcome(wrong)[0]) == (("unknown", "unknown") if masks else ("failed", "passed"))
    assert outcome(trial(team, rules="guess: message['em' + 'ail'] == ''"))[0] == ("unknown" if masks else "failed")
    assert team.account.get(team.schemas).json()["versionCount"] == 1


@pytest.mark.parametrize("form", ["AVRO", "PROTOBUF"])
def test_a_masked_field_stays_masked_under_a_new_name(portal, form):
    team = Team(portal, maskedFields=["email"])
    schema, encode = FORMATS[form]
    write(team, [tag(team.register(schema, format=form)) + encode(5, "planted")])
    renamed = PROTO.replace("email", "other") if form == "PROTOBUF" else record(EMAIL | {"name": "other", "aliases": ["email"]})
    right, wrong = (
        trial(team, format=form, schema=renamed, rules=f"guess: message.other != '{guess}'") for guess in ("planted", "another"))
    assert outcome(right) == outcome(wrong) == ("unknown", 0, 1)


def test_a_proposal_learns_nothing_of_a_record_that_the_brokers_withhold(portal):
    team = Team(portal, maskedFields=["email"])
    write(team, [b'{"id": 1, "cents": 5,}', tag(team.register(json_schema(), format="JSON")) + b'{"cents": 5,}'])
    for guess in (5, 6):
        answer = trial(team, format="JSON", schema=json_schema(cents={"const": guess}))
        assert outcome(answer) == ("unknown", 0, 2) and "the masks hide whole were not tried (2)" in evidence(answer)


def test_a_tiered_topic_is_read_from_the_store(portal):
    team = Team(portal, settings={"remote.storage.enable": "true", "local.retention.bytes": 0})
    version = team.register('"long"')
    write(team, [b"bad", tag(version) + b"\2"])
    portal.node.myelin("tier", "flush", team.topic)
    until(lambda: not (portal.node.data / f"{team.topic}-0" / f"{0:020}.log").exists())
    assert outcome(trial(team, validation="payload")) == ("failed", 1, 2)


def test_avro_data_is_carried_over_to_the_new_version(portal):
    team = Team(portal)
    version = team.register(record(CENTS, NOTE))
    write(team, [tag(version) + number(5) + b"\2\2x", tag(version) + number(1 << 40) + b"\0", b'{"cents": 1, "note": "plain"}'])
    for fields, cause in [
        ([CENTS | {"type": "int"}, NOTE], "at cents"), ([CENTS, {"name": "note", "type": "string"}], "at note"),
    ]:
        tried = trial(team, schema=record(*fields))
        assert outcome(tried) == ("failed", 1, 3) and tried["causes"][0]["cause"].endswith(cause)
    assert outcome(trial(team, schema=record(CENTS, NOTE, EMAIL))) == ("failed", 3, 3)
    wider = record(CENTS | {"type": ["null", "double"]}, NOTE, EMAIL | {"default": ""})
    assert outcome(trial(team, schema=wider)) == ("passed", 0, 3)
    assert outcome(trial(team, schema="{}", format="JSON")) == ("unknown", 0, 3)

    # A new version inherits the conditions, unless they are removed.
    team.register(record(CENTS, NOTE), rules="\ufeff small : message.cents < 10\r\n\r\n")
    assert team.account.get(team.schemas).json()["latest"]["rules"] == "small: message.cents < 10"
    assert outcome(trial(team, schema=wider)) == ("failed", 1, 3)
    assert outcome(trial(team, schema=wider, rules="")) == ("passed", 0, 3)
    team.register(record(CENTS, NOTE), rules="")
    assert "rules" not in team.account.get(team.schemas).json()["latest"]


def test_no_message_quotes_a_masked_value_and_the_reading_is_audited(portal):
    team = Team(portal, classification="personal", maskedFields=["salary", "cards"])
    schema = json_schema(salary={"maximum": 100}, cards={"additionalProperties": {"type": "string"}})
    version = team.register(schema, format="JSON")
    values = [{"salary": 987654, "cents": -1}, {"cards": {"987654": 1}}]
    write(team, [tag(version) + json.dumps(value).encode() for value in values] + [b"\0" + (987654).to_bytes(4, "big"), b"987654"])
    stored = trial(team, validation="payload")
    assert outcome(stored) == ("failed", 4, 4)
    assert f"the value does not match schema {version['id']} at salary" in [cause["cause"] for cause in stored["causes"]]
    proposed = [
        trial(team, format="JSON", schema=json_schema(**properties))
        for properties in ({"salary": {"maximum": 987653}}, {"salary": {"maximum": 987655}}, {"cents": {"minimum": 0}})]
    assert proposed[0] == proposed[1] and "the property 'salary' is masked" in evidence(proposed[0])
    assert [outcome(one)[:2] for one in proposed] == [("unknown", 0), ("unknown", 0), ("failed", 1)]
    assert "987654" not in json.dumps([stored, proposed])

    reader = Team(portal)
    team.let_in(reader, "read")
    problem(ask(team, account=reader.account, validation="id"), 403)
    until(lambda: sum(team.topic in json.dumps(entry) for entry in portal.audit("--action", "ReadRecords")) == 4)


@pytest.mark.long
def test_what_was_not_looked_at_is_unknown(portal):
    team = Team(portal, settings={"cleanup.policy": "compact"})
    version, key = team.register('"long"'), team.register('"string"', part="key")
    empty = trial(team, validation="payload")
    assert outcome(empty) == ("unknown", 0, 0) and "from" not in empty
    write(team, [{"key": b"plain", "value": None}])
    assert outcome(trial(team, validation="payload")) == ("unknown", 0, 1)
    write(team, [{"key": tag(key) + b"\2k", "value": tag(version) + b"\2"}])
    passed = trial(team, validation="payload")
    assert outcome(passed) == ("passed", 0, 2) and [one["name"] for one in passed["verdict"]["leftOut"]] == ["compaction"]
    assert outcome(trial(team, "key", validation="id")) == ("failed", 1, 2)
    assert outcome(trial(team, "key", rules="short: size(message) < 3")) == ("failed", 1, 2)
    skipped = {"enableAt": "CLIENT", "domainRules": [{"name": "no", "kind": "CONDITION", "type": "CEL", "expr": "false"}]}
    assert outcome(trial(team, rules=json.dumps(skipped)))[0] == "unknown"
    write(team, [{"key": b"k", "value": b"bad", "headers": [("h", b"")] * 10_001}])
    assert outcome(trial(team, validation="payload")) == ("unknown", 0, 2)

    for wish, field in [
        ({}, "validation"), ({"validation": "id", "rules": POSITIVE}, "validation"), ({"rules": "message > 0"}, "rules"),
        ({"rules": "a: >"}, "rules"), ({"schema": "{"}, "schema"), ({"validation": "id", "from": "soon"}, "from"),
        ({"validation": "id", "limit": 0}, "limit"),
    ]:
        assert problem(ask(team, **wish), 422)["field"] == field


def test_the_newest_records_of_all_partitions_are_tried(portal):
    team = Team(portal, partitions=3)
    version, now = team.register('"long"'), int(time.time()) * 1_000
    # One record a minute, of which only the oldest 100 are bad. The last partition has been quiet since.
    write(team, [
        {"value": b"old" if age >= 1_100 else tag(version) + b"\2", "partition": 2 if age >= 1_100 else age % 2,
         "timestamp": now - age * 60_000 - 30_000} for age in reversed(range(1_200))])
    assert outcome(trial(team, validation="id", limit=1_100)) == ("passed", 0, 1_100)
    assert outcome(trial(team, validation="id")) == ("failed", 100, 1_200)
    recent = trial(team, validation="id", **{"from": time.strftime("%FT%TZ", time.gmtime(now / 1_000 - 3_600))})
    assert outcome(recent) == ("passed", 0, 60) and f"from {recent['from']} to {recent['to']}" in evidence(recent)


@pytest.mark.long
def test_only_committed_records_count_and_their_writers_are_named(portal):
    team, writer = Team(portal), Team(portal)
    team.let_in(writer, "write")
    version = team.register('"long"')
    write(team, [tag(version) + b"\2"])
    producer = Producer(writer.key["clientConfig"] | {"transactional.id": f"{writer.name}.till"})
    producer.init_transactions(PATIENCE)
    for end in (producer.abort_transaction, producer.commit_transaction, None):
        producer.begin_transaction()
        producer.produce(team.topic, b"bad")
        assert producer.flush(PATIENCE) == 0
        if end:
            end(PATIENCE)
    tried = trial(team, validation="id")
    assert outcome(tried) == ("failed", 1, 2) and tried["verdict"]["leftOut"][0]["name"] == "open transactions"
    assert [(one["transactionalID"], one["failed"], one["records"]) for one in tried["producers"]] == [(f"{writer.name}.till", 1, 1)]
    assert {one["name"] for one in tried["writers"]} == {team.key["name"], writer.key["name"]}
    producer.abort_transaction(PATIENCE)


def test_the_step_of_the_manual_runs_as_it_stands(portal, tmp_path):
    team = Team(portal)
    write(team, [b'{"id": 1}'])
    (script,) = manual.blocks("schemas.md", "Test a schema change on real traffic", "bash")
    variables = {
        "PATH": os.environ["PATH"], "PORTAL": portal.address, "TOPIC": team.topic,
        "TOKEN": team.account.read_only().session.headers["authorization"].partition(" ")[2]}
    for schema, status in ((record(ID, NOTE), 0), (record(ID, EMAIL), 1)):
        (tmp_path / "order.avsc").write_text(schema)
        assert subprocess.run(["bash", "-c", script], cwd=tmp_path, env=variables, timeout=PATIENCE).returncode == status


@pytest.mark.long
def test_a_form_leads_to_the_change_that_waits_for_its_notice(portal):
    shop = Shop(portal)
    pages, rules = Pages(portal.address, shop.team.account), f"/topics/{shop.topic}/schemas/value/rules"
    assert f"/products/{shop.product}/terms" in pages.submit(rules, rules, level="NONE", validation="id")


@pytest.mark.long
def test_both_forms_try_before_they_apply(portal, browser):
    team = Team(portal, maskedFields=["email"])
    schema, encode = FORMATS["AVRO"]
    version = team.register(schema)
    write(team, [tag(version) + encode(cents, "planted") for cents in (5, -7)] + [b'{"id": 1, "cents": 1, "note": "<b>"}'])
    sign_in(browser, portal, team.account.email)

    browser.open(f"{portal.address}/topics/{team.topic}/schemas/value/change")
    browser.fill("#rules", POSITIVE)
    browser.click("=Try it on recent records")
    assert "Failed. 2 of 3 records" in browser.text("#trial") and f"+{POSITIVE}" in browser.text("#effects")
    assert "have to meet its new conditions" in browser.text("#verdict")
    assert all(text in browser.text("#trial") for text in ("•••", "<b>", team.key["name"])) and "planted" not in browser.text()
    browser.check()
    assert team.account.get(team.schemas).json()["versionCount"] == 1
    browser.click("=Register it")
    assert POSITIVE in browser.text(".schema")

    browser.click("=Change the rules")
    browser.run("document.querySelector('#validation').value = 'payload'")
    browser.click("=Try it on recent records")
    assert "Failed. 2 of 3 records" in browser.text("#trial") and team.account.get(team.schemas).json()["validation"] == "off"
    browser.click("=Save")
    assert "check its conditions too" in browser.text("#rules") and not browser.errors
