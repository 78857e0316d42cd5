# SPDX-License-Identifier: Apache-2.0
"""Schemas in the portal: what teams see, what a change would break, and what stays hidden."""

import html
import json
import os
import re
import subprocess
from pathlib import Path

import pytest
import requests
from confluent_kafka import KafkaException
from confluent_kafka.schema_registry import Schema, SchemaRegistryClient

from harness import manual
from harness.portal.api import Pages, Portal
from harness.portal.api_world import problem
from harness.portal.browser import Browser
from harness.portal.first_steps import sign_in
from harness.portal.schemas import EMAIL, ID, NOTE, Team, record, registry, tag
from harness.waiting import PATIENCE, until

DEAD_LETTERS = "myelin.schema.dead.letter.topic"


def names(breakage):
    return [application["name"] for application in breakage["applications"]]


def test_versions_and_their_differences(portal):
    team = Team(portal)
    empty = team.account.get(team.schemas).json()
    assert (empty["versions"], empty["level"], empty["validation"], "latest" in empty) == ([], "BACKWARD", "off", False)
    problem(team.account.get(f"{team.schemas}/versions/latest"), 404)

    first = team.register(record(ID))
    assert team.register(record(ID, NOTE))["version"] == 2
    # As an editor on Windows saves it.
    assert team.register("\ufeff" + json.dumps(json.loads(record(ID)), indent=2).replace("\n", "\r\n")) == first
    subject = team.account.get(team.schemas).json()
    assert [item["version"] for item in subject["versions"]] == [2, 1] and subject["versions"][0]["registeredAt"]
    assert json.loads(subject["latest"]["schema"]) == json.loads(record(ID, NOTE))
    assert json.loads(team.account.get(f"{team.schemas}/versions/1").json()["schema"]) == json.loads(record(ID))

    diff = team.account.get(f"{team.schemas}/diff").json()
    assert (diff["from"], diff["to"]) == (1, 2) and '+      "name": "note",' in diff["diff"].splitlines()
    assert '-      "name": "note",' in team.account.get(f"{team.schemas}/diff?from=2&to=1").json()["diff"].splitlines()
    assert problem(team.account.get(f"{team.schemas}/diff?from=one"), 422)["field"] == "from"
    for path in (f"{team.schemas}/versions/3", f"{team.schemas}/versions/0", f"topics/{team.topic}/schemas/header"):
        problem(team.account.get(path), 404)
    for call in ("check", "versions"):
        assert problem(team.account.post(f"{team.schemas}/{call}", {"schema": "{"}), 422)["field"] == "schema"


@pytest.mark.long
def test_a_check_says_whom_a_change_would_break(portal):
    owner, reader, writer = Team(portal), Team(portal), Team(portal)
    owner.let_in(reader, "read")
    owner.let_in(writer, "write")
    reader.commit(owner.topic, f"{reader.name}.nightly")
    owner.register(record(ID, EMAIL))

    harmless = owner.check(record(ID, EMAIL, NOTE))
    assert harmless["isAllowed"] and not harmless.keys() & {"breaksReaders", "breaksWriters", "existingVersion"}
    assert owner.check(record(ID, EMAIL))["existingVersion"] == 1

    removed = owner.check(record(ID))
    assert removed["isAllowed"] and "breaksWriters" not in removed
    assert names(removed["breaksReaders"]) == [reader.key["name"], owner.key["name"]]
    assert removed["breaksReaders"]["groups"] == [f"{reader.name}.nightly"]
    assert [(one["kind"], one["path"]) for one in removed["breaksReaders"]["reasons"]] == [
        ("READER_FIELD_MISSING_DEFAULT_VALUE", "/fields/1")]

    demanding = record(ID, EMAIL, {"name": "total", "type": "long"})
    added = owner.check(demanding)
    assert not added["isAllowed"] and added["objections"][0]["path"] == "/fields/2" and "breaksReaders" not in added
    assert names(added["breaksWriters"]) == [writer.key["name"], owner.key["name"]]
    assert "total" in problem(owner.account.post(f"{owner.schemas}/versions", {"schema": demanding}), 409)["detail"]
    assert owner.account.get(owner.schemas).json()["versionCount"] == 1

    # A transitive level objects because of a version that is no longer the latest.
    owner.register(record(ID))
    assert owner.set(level="BACKWARD_TRANSITIVE").json()["level"] == "BACKWARD_TRANSITIVE"
    retyped = owner.check(record(ID, {"name": "email", "type": "int", "default": 0}))
    assert (retyped["isAllowed"], retyped["conflictingVersion"]) == (False, 1)


@pytest.mark.long
def test_another_scale_is_allowed_with_a_warning_to_the_owner_and_the_readers(portal):
    def amounts(scale):
        return record(ID, {"name": "total", "type": {"type": "bytes", "logicalType": "decimal", "precision": 9, "scale": scale}})

    owner, reader = Team(portal), Team(portal)
    owner.let_in(reader, "read")
    owner.register(amounts(2))
    check = owner.check(amounts(3))
    assert check["isAllowed"] and "'total' has the scale 2, in the data 3" in check["warnings"][0]
    assert reader.key["name"] in names(check["breaksReaders"])
    assert owner.register(amounts(3))["version"] == 2

    def told(team):
        return [one["text"] for one in team.account.get("notices").json()["items"] if one["type"] == "schema.breaking"]

    until(lambda: told(owner) and told(reader))
    assert "scale of a decimal" in told(reader)[0]


def test_a_confidential_schema_stays_hidden(portal):
    owner, other = Team(portal, classification="confidential"), Team(portal)
    secret = owner.register(record({"name": "diagnosis", "type": "int"}, name="Secret"))
    for path in ("", "/versions/1", "/diff"):
        problem(other.account.get(owner.schemas + path), 403)

    # A reference to it is refused like one to nothing, also by way of a schema that everybody sees.
    def refer(subject, name="Secret"):
        return {
            "schema": record({"name": "inner", "type": name}, name="Outer"),
            "references": [{"name": name, "subject": subject, "version": 1}]}

    public = owner.create("public")
    through = refer(f"{owner.topic}-value") | {"schema": record({"name": "inner", "type": "Secret"}, name="Public")}
    assert owner.account.post(f"topics/{public}/schemas/value/versions", through).status_code == 201
    seen = other.account.get(f"topics/{public}/schemas/value")
    assert seen.status_code == 200 and "diagnosis" not in seen.text
    for proposal in (
        refer(f"{owner.topic}-value"), refer(f":.:{owner.topic}-value"), refer(f"{other.name}.nothing"),
        refer(f"{public}-value", "Public"),
    ):
        for call in ("check", "versions"):
            details = problem(other.account.post(f"{other.schemas}/{call}", proposal), 422)
            assert "does not exist or which you may not see" in details["detail"]

    # Nor does an event of one's own that names its id reveal it, or an alias.
    other.produce(tag(secret) + b"\x02")
    assert "diagnosis" not in other.records()[0]["value"]
    alias = {"alias": f"{owner.topic}-value"}
    assert requests.put(f"{portal.node.registry}/config/{other.topic}-value", json=alias, timeout=PATIENCE).ok
    problem(other.account.get(other.schemas), 403)
    problem(other.account.post(f"{other.schemas}/versions", {"schema": record(name="Secret")}), 409)
    assert other.account.call("DELETE", f"topics/{other.topic}").status_code == 204

    owner.let_in(other, "write")
    assert other.account.get(owner.schemas).json()["versionCount"] == 1


def test_the_keys_of_a_masked_object_stay_hidden_in_a_referenced_schema(portal: Portal) -> None:
    owner, other = Team(portal, maskedFields=["diagnoses"]), Team(portal)
    common = f"{owner.topic}-diagnoses"
    body = {"schemaType": "JSON", "schema": json.dumps({"properties": {"influenza": {}}})}
    assert requests.post(f"{portal.node.registry}/subjects/{common}/versions", json=body, timeout=PATIENCE).ok
    visit = {
        "schema": json.dumps({"properties": {"diagnoses": {"$ref": "diagnoses.json"}}}), "format": "JSON",
        "references": [{"name": "diagnoses.json", "subject": common, "version": 1}]}
    owner.register(**visit)
    owner.let_in(other, "read", masked=True)
    assert ["influenza" in Pages(portal.address, team.account).text(f"/schemas/{common}") for team in (owner, other)] == [True, False]
    assert "which you may not see" in problem(other.account.post(f"{other.schemas}/versions", visit), 422)["detail"]


def listed(pages: Pages, address: str) -> list[str]:
    """The subjects on all pages of a list."""
    text = pages.text(address)
    following = re.search(r'href="([^"]*)">Next<', text)
    subjects = re.findall(r'<th scope="row"><a href="/schemas/[^"]*"><bdi>([^<]*)', text)
    return subjects + (listed(pages, html.unescape(following[1])) if following else [])


def test_the_list_of_schemas_has_only_the_subjects_that_the_viewer_may_read(portal: Portal) -> None:
    owner, other = Team(portal, classification="confidential"), Team(portal)
    public = f"{owner.create('public')}-value"
    # With this many hidden subjects, the list changes to its faster way of skipping them.
    hidden = [f"{owner.topic}-example.Kind{number:03}" for number in range(105)]
    own = [f"{owner.name}.shared/money", f"{other.name}.shared"]
    for subject in (*hidden, public, *own):
        registry(portal, "POST", f"subjects/{subject.replace('/', '%2F')}/versions", {"schema": record(ID)})
    member, stranger = Pages(portal.address, owner.account), Pages(portal.address, other.account)

    assert listed(member, f"/schemas?search={owner.name.upper()}.") == [*hidden, public, own[0]]
    assert listed(stranger, f"/schemas?search={owner.name}.") == [public]
    assert {public, own[1]} <= set(listed(stranger, "/schemas")) and "Kind" not in stranger.text("/schemas")
    # Neither a search nor an address tells a hidden subject from one that does not exist.
    for address in ("/schemas?search={}", "/schemas?after={}", "/schemas/{}"):
        there, absent = (stranger.text(address.format(name)).replace(name, "") for name in (hidden[-1], hidden[-1] + "0"))
        assert there == absent

    address = f"/schemas/{owner.name}.shared%2Fmoney"
    for fields in ((ID, NOTE), (NOTE,)):
        registry(portal, "POST", f"subjects{address.removeprefix('/schemas')}/versions", {"schema": record(*fields)})
    assert "Fields: 1 removed" in member.text(address) and "Fields: 1 added, 1 removed" in member.text(f"{address}?from=1&to=3")
    assert stranger.session.get(portal.address + address).status_code == 403


@pytest.mark.long
def test_events_with_a_schema_are_shown_as_json(portal):
    team = Team(portal)
    team.set(level="NONE")
    team.account.call("PATCH", f"topics/{team.topic}", {"maskedFields": ["email", "card_number"]})
    avro, key = team.register(record(ID, EMAIL)), team.register(record(EMAIL, name="Key"), part="key")
    proto = team.register('syntax = "proto3"; message Order { int32 id = 1; string card_number = 2; }', format="PROTOBUF")
    plain = team.register('{"type": "object"}', format="JSON")
    guid = requests.get(f"{portal.node.registry}/subjects/{team.topic}-value/versions/1", timeout=PATIENCE).json()["guid"]

    team.produce(tag(avro) + b"\x0e\x06a@b", key=tag(key) + b"\x06a@b")
    team.produce(b"\x0e\x06a@b", headers={"__value_schema_id": b"\1" + bytes.fromhex(guid.replace("-", ""))})
    team.produce(tag(proto) + b"\0\x08\x07\x12\x044711")
    team.produce(tag(plain) + b'{"id": 7, "email": "a@b"}')
    team.produce(tag(avro) + b"\x0e\x7fa@b")
    *decoded, broken = team.records()
    masked = {"id": 7, "email": "•••"}
    assert [json.loads(one["value"]) for one in decoded] == [masked, masked, {"id": 7, "cardNumber": "•••"}, masked]
    assert json.loads(decoded[0]["key"]) == {"email": "•••"} and broken["value"] == "•••"


def test_masks_hold_in_plain_json_and_those_that_match_nothing_are_refused(portal):
    team = Team(portal)
    team.register(record(ID, EMAIL))
    changed = team.account.call("PATCH", f"topics/{team.topic}", {"maskedFields": ["E-Mail, customer.phone"]})
    assert changed.status_code == 422 and "no field matches 'E-Mail, customer.phone'" in changed.json()["detail"]
    assert team.account.call("PATCH", f"topics/{team.topic}", {"maskedFields": ["E-Mail", "customer.phone?"]}).ok
    assert "unmatchedMaskedFields" not in team.account.get(f"topics/{team.topic}").json()
    team.produce(b'{"customer": {"Phone": "1", "id": 2}}', key=b'{"email": "a@b"}')
    [shown] = team.records()
    assert json.loads(shown["key"]) == {"email": "•••"}
    assert json.loads(shown["value"]) == {"customer": {"Phone": "•••", "id": 2}}


def test_a_check_names_what_the_brokers_would_not_check(portal):
    team = Team(portal)
    answer = team.account.post(f"{team.schemas}/check", {"format": "JSON", "schema": '{"prefixItems": [{}]}'}).json()
    assert answer["isAllowed"] and "'prefixItems' is ignored" in answer["warnings"][0]


def test_a_refusal_quotes_no_schema_of_another_team(portal):
    owner, other = Team(portal), Team(portal)
    version = owner.register(record({"name": "margin", "type": "string"}))
    other.register(record(ID))
    assert other.set(validation="payload", deadLetterTopic=other.create("dead")).status_code == 200
    login = tuple(other.key["registryConfig"]["basic.auth.user.info"].split(":", 1))
    alias = requests.put(f"{portal.node.registry}/config/{other.topic}-value", json={"alias": f"{owner.topic}-value"},
                         auth=login, timeout=PATIENCE)
    assert alias.status_code == 200
    other.produce(tag(version) + b"\x7e")
    letters = portal.node.myelin("topic", "consume", f"{other.name}.dead", "--raw", "--format", "%h").stdout
    assert "may not read schema" in letters and "margin" not in letters


def test_a_team_has_the_brokers_validate_its_topic(portal):
    team, other = Team(portal), Team(portal)
    assert problem(team.set(validation="id"), 422)["field"] == "validation"
    version = team.register(record(ID))
    team.register('"string"', part="key")
    assert problem(team.set("key", validation="payload"), 422)["validValue"] == "id"
    assert team.set(validation="payload").json()["validation"] == "payload"
    team.produce(tag(version) + b"\x0e")
    with pytest.raises(KafkaException, match="INVALID_RECORD"):
        team.produce(tag(version))

    foreign = {"settings": {DEAD_LETTERS: other.topic}}
    for answer in (
        team.set(deadLetterTopic=other.topic), team.account.call("PATCH", f"topics/{team.topic}", foreign),
        team.account.post(f"tenants/{team.name}/topics", {"name": "more", **foreign}),
    ):
        assert problem(answer, 422)["field"] == DEAD_LETTERS
    assert team.account.post(f"topics/{team.topic}/check", foreign).json()["violations"][0]["field"] == DEAD_LETTERS
    invalid = team.create("invalid")
    assert team.set(deadLetterTopic=invalid).json()["deadLetterTopic"] == invalid
    team.produce(b"no schema")
    until(lambda: team.account.get(f"topics/{invalid}/records").json()["items"])

    assert team.set(validation="off", deadLetterTopic="").json()["validation"] == "off"
    team.produce(b"no schema")
    assert team.records()[-1]["value"] == "no schema"


def test_a_key_opens_the_registry(portal):
    team = Team(portal)
    assert not team.key["clientConfig"].keys() & team.key["registryConfig"].keys()
    number = SchemaRegistryClient(team.key["registryConfig"]).register_schema(f"{team.topic}-value", Schema(record(ID)))
    assert team.account.get(team.schemas).json()["latest"]["id"] == number


def test_a_later_topic_of_the_same_name_inherits_nothing(portal):
    team = Team(portal)
    team.register(record(ID))
    team.register('"string"', part="key")
    team.register('"bytes"', part="key")
    team.set(level="FULL")
    associations = f"{portal.node.registry}/associations"
    link = {"resourceName": team.topic, "resourceNamespace": "test", "resourceId": team.name,
            "associations": [{"subject": f"{team.topic}-value", "lifecycle": "STRONG"}]}
    assert requests.post(associations, json=link, timeout=PATIENCE).ok
    referrer = {"schema": '"int"', "references": [{"name": "Key", "subject": f"{team.topic}-key", "version": 1}]}
    assert team.account.post(f"topics/{team.create('more')}/schemas/value/versions", referrer).status_code == 201

    assert team.account.call("DELETE", f"topics/{team.topic}").status_code == 204
    team.create("orders")
    fresh = team.account.get(team.schemas).json()
    assert (fresh["versions"], fresh["level"]) == ([], "BACKWARD")
    assert requests.get(f"{associations}/resources/-/{team.topic}", timeout=PATIENCE).json() == []
    assert team.register('"long"')["version"] == 1
    # The version that another schema needs has stayed.
    assert [item["version"] for item in team.account.get(f"topics/{team.topic}/schemas/key").json()["versions"]] == [1]


def test_the_step_of_the_manual_runs_as_it_stands(portal, tmp_path):
    team = Team(portal)
    team.register(record(ID, EMAIL))
    (script,) = manual.blocks("schemas.md", "Check which consumers a schema change breaks", "bash")
    variables = {
        "PATH": os.environ["PATH"], "PORTAL": portal.address, "TOPIC": team.topic,
        "TOKEN": team.account.session.headers["authorization"].partition(" ")[2]}
    for schema, status in ((record(ID, EMAIL, NOTE), 0), (record(ID), 1)):
        (tmp_path / "order.avsc").write_text(schema)
        assert subprocess.run(["bash", "-c", script], cwd=tmp_path, env=variables, timeout=PATIENCE).returncode == status


# In a browser


def visit(browser, address):
    """On a busy machine a topic's page may give up waiting for the registry; a reload then has the schema."""
    def is_complete():
        browser.open(address)
        return "does not answer now" not in browser.text()

    until(is_complete)


@pytest.fixture
def browse(portal):
    browsers = []

    def as_member_of(team, **options):
        browsers.append(Browser(**options))
        browsers[-1].show(1280)
        sign_in(browsers[-1], portal, team.account.email)
        visit(browsers[-1], f"{portal.address}/topics/{team.topic}")
        return browsers[-1]

    yield as_member_of
    for browser in browsers:
        browser.close()


@pytest.mark.long
def test_a_schema_is_added_and_changed_in_the_form(portal, browse):
    owner, reader = Team(portal), Team(portal)
    owner.let_in(reader, "read")
    browser = browse(owner)
    assert f"{owner.topic}-value" in browser.text() and "No schema yet" in browser.text()
    browser.click("=Add a schema")
    browser.fill("#schema", record(ID, EMAIL))
    browser.wait_for("#verdict", "This becomes the first version")
    browser.click("=Register it")
    assert "The order's number" in browser.text(".fields")

    browser.click("=Propose a change")
    browser.fill("#schema", record(ID)[:-1])
    browser.wait_for("#schema-help", "not a valid schema")
    browser.fill("#schema", record(ID))
    browser.wait_for("#verdict", "readers have to be updated first")
    assert all(text in browser.text("#effects") for text in (reader.key["name"], "/fields/1", '-      "name": "email"'))
    browser.click("=Register it")
    assert "Changes from version 1 to 2" in browser.text("#changes")

    browser.click("=Change the rules")
    browser.run("document.querySelector('#level').value = 'FULL'")
    browser.click("=Save")
    assert "each other’s records" in browser.text("#rules")
    assert not browser.errors


@pytest.mark.long
def test_the_form_checks_without_scripts(portal, browse):
    team = Team(portal)
    team.register(record(ID))
    browser = browse(team, scripts=False)
    browser.click("=Schema")
    browser.click("=Propose a change")
    browser.click("=Check")
    assert "This is version 1" in browser.text("#verdict")
    for button in ("=Check", "=Register it"):
        browser.fill("#schema", record(ID, EMAIL))
        browser.click(button)
        assert "Not allowed" in browser.text("#verdict") and "It would break writers" in browser.text("#effects")
    browser.fill("#references", "\nMoney 1")
    browser.click("=Check")
    assert "needs a name, a subject and a version" in browser.text("#references-help")
    assert team.account.get(team.schemas).json()["versionCount"] == 1


@pytest.mark.long
def test_every_schema_page_is_for_everybody(portal, browse):
    text = "</textarea></pre><script>document.title = 'run'</script> {{csrf}} \u202eabc " + 300 * "x"
    long = {"name": 120 * "n", "type": "string", "doc": text}
    team = Team(portal)
    team.register(record(ID, EMAIL))
    team.register(record(ID, long | {"default": ""}))
    browser = browse(team)
    check = (Path(__file__).parents[1] / "harness/portal/accessibility.js").read_text()

    def look(page, shown):
        browser.run("document.querySelectorAll('details').forEach(one => { one.open = true })")
        for width, dark in ((360, False), (1280, True)):
            browser.show(width, dark)
            assert browser.run(check) == [], f"{page}, {width} pixels wide, {'dark' if dark else 'light'}"
        assert shown in browser.run("document.body.textContent") and browser.run("document.title") != "run", page

    visit(browser, f"{portal.address}/schemas/{team.topic}-value")
    look("its subject", text)
    pages = {"": text, "/schemas/key": "No schema yet", "/schemas/value": text, "/schemas/value/rules": "",
             "/schemas/value/change": text}
    for page, shown in pages.items():
        visit(browser, f"{portal.address}/topics/{team.topic}{page}")
        look(page, shown)
    browser.fill("#schema", record(long | {"type": "int"}))
    browser.wait_for("#verdict", "Not allowed")
    look("a check", "It would break readers")
    assert not browser.errors
