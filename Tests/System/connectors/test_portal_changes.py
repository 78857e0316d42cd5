# SPDX-License-Identifier: Apache-2.0
"""The portal shows, searches and exports what real Debezium wrote, by the columns of the table."""

import csv
import io
import json
from contextlib import closing
from typing import Any

import pytest

from harness import captured
from harness.erasure import finished, request_privacy
from harness.portal.api import Pages, Portal
from harness.portal.browser import Browser
from harness.portal.first_steps import sign_in
from harness.portal.schemas import ID, Team, found, parts, record, tag
from harness.producer import Producer
from harness.waiting import until

FORMS = [one if one == "avro" else pytest.param(one, marks=pytest.mark.long) for one in captured.FORMS]
# It changes the columns email and visits, and has the former row.
UPDATE = captured.EVENTS.index(("u", 3))


def replayed(portal: Portal, form: str, **topic: Any) -> Team:
    team = Team(portal, **topic)
    captured.replay(form, team.topic, team.key["clientConfig"], {"url": portal.node.registry})
    return team


def events(team: Team, **query: str) -> str:
    return " ".join("{}{}".format(*captured.EVENTS[one["offset"]]) for one in found(team, order="oldest", **query))


@pytest.mark.parametrize("form", FORMS)
def test_a_change_event_is_its_row_with_and_without_masks(portal: Portal, form: str) -> None:
    team = replayed(portal, form)
    path, prefix = f"topics/{team.topic}/records", "payload." if form == "json" else ""
    for masks in ([], ["name", "email", "value?"]):
        assert team.account.call("PATCH", f"topics/{team.topic}", {"maskedFields": masks}).ok
        until(lambda: events(team, field="id=10") == "c10", "the review of the columns, since none is called value")
        assert events(team, field="city=Bath") == events(team, field=f"{prefix}after.city=Bath") == "u1"
        assert events(team, field="_operation=delete") == events(team, field=f"{prefix}op=d") == "d2 d4 d6"
        assert events(team, key='{"id": 4}') == "r4 d4 x4"
        assert events(team, field="_changed=email") == ("" if masks else "u3")
        assert events(team, contains="customer1@") == ("" if masks else "r1 u1")
        assert events(team, field="after.born=3711") == "r1 u1"
        text = team.account.get(f"{path}/download?format=csv&order=oldest").text
        line = list(csv.DictReader(io.StringIO(text)))[UPDATE]
        assert (line["_operation"], line["visits"], line[f"{prefix}before.visits"], line[f"{prefix}op"]) == ("update", "31", "30", "u")
        assert json.loads(line["_changed"]) == (["visits"] if masks else ["email", "visits"])
        assert line["email"] == line[f"{prefix}after.email"] == ("•••" if masks else "customer3@example.org")
        assert events(team, field=f"source.name={line[prefix + 'source.name']} and id=5") == "r5"
        if form != "schemaless":
            assert (line["born"], line["balance"], line["ratio"]) == ("1980-03-02", "37.50", "0.429")
            assert events(team, field="born < 1950-01-01 and balance < -5") == "c7"
        for shown in (found(team, order="oldest"), found(team, order="oldest", form="plain")):
            assert shown[0]["value"].startswith('{"schema":') == (form == "json")
        for answer in (text, team.account.get(f"{path}/download").text, Pages(portal.address, team.account).text(f"/{path}")):
            assert ("customer3@" in answer) == ("Ashgrove" in answer) == (not masks)


@pytest.mark.parametrize("form", FORMS)
def test_a_privacy_request_exports_the_captured_rows(portal: Portal, form: str) -> None:
    officer = portal.privacy_officer()
    by_key, by_column = (replayed(portal, form, settings={"myelin.erasure.subject": place}) for place in ("key", "field:email"))
    request = request_privacy(officer, "export", "4", "customer4@example.com")
    finished(officer, request)
    lines = [json.loads(line) for line in officer.get(f"privacy-requests/{request}/export").text.splitlines()]
    rows = [[one.get("row", {}).get("name") for one in lines if one["topic"] == team.topic] for team in (by_key, by_column)]
    assert rows == [["Dara Dunmoor", "Dara Dunmoor", None], ["Dara Dunmoor", "Dara Dunmoor"]]


def test_a_search_counts_and_names_the_records_that_it_cannot_decode(portal: Portal) -> None:
    team = Team(portal)
    schema = team.register(record(ID))
    for value in (tag(schema) + b"\x0e", tag(schema) + b"\xff", b"\x0e"):
        team.produce(value)
    # The last value has no schema id. Under a mask, no schema is assumed for it.
    for masks, offsets, count in (([], [0, 2], "1 record was"), (["email?"], [0], "2 records were")):
        assert team.account.call("PATCH", f"topics/{team.topic}", {"maskedFields": masks}).ok
        [part] = parts(team, field="id=7", order="oldest")
        [warning] = part["warnings"]
        assert [one["offset"] for one in part["items"]] == offsets
        assert warning.startswith(f"{count} not decoded") and "the value at 0/1 does not fit its schema" in warning


@pytest.mark.long
def test_the_page_tells_what_an_update_changed(portal: Portal) -> None:
    team = replayed(portal, "json", maskedFields=["email"])
    with closing(Browser()) as browser:
        browser.show(1280)
        sign_in(browser, portal, team.account.email)
        browser.open(f"{portal.address}/topics/{team.topic}/records")
        assert {"_operation", "_changed", "id", "email"} <= set(browser.text("#records thead").split())
        browser.screenshots("change-events")
        browser.open(f"{portal.address}/topics/{team.topic}/records/0/{UPDATE}")
        assert "visits: 30 → 31" in browser.text("#record .changes") and "email" not in browser.text("#record .changes")
        browser.screenshots("change-event")
        browser.check()


@pytest.mark.long
def test_a_renaming_is_found_between_the_oldest_and_the_newest_records(portal: Portal) -> None:
    team = Team(portal)
    key, value, _ = captured.Capture.load("json").records[0]
    producer = Producer(team.key["clientConfig"] | {"compression.type": "none", "batch.num.messages": 10})
    for name, count in ((b'"other"', (2 << 20) // len(value)), (b'"email"', 1), (b'"contact"', 100)):
        for _ in range(count):
            producer.produce(team.topic, value.replace(b'"email"', name), key, partition=0)
    assert producer.flush() == 0
    assert team.account.call("PATCH", f"topics/{team.topic}", {"maskedFields": ["email?"]}).ok
    until(lambda: "contact" in team.account.get(f"topics/{team.topic}").json()["maskedFields"], "the mask on the new name")


@pytest.mark.long
def test_a_mask_after_a_renaming_reaches_the_former_name(portal: Portal) -> None:
    team = Team(portal)
    key, value, _ = captured.Capture.load("json").records[0]
    producer = Producer(team.key["clientConfig"])
    for name in (b'"email"', b'"contact"'):
        producer.produce(team.topic, value.replace(b'"email"', name), key, partition=0)
    assert producer.flush() == 0
    assert team.account.call("PATCH", f"topics/{team.topic}", {"maskedFields": ["name"]}).ok
    until(lambda: "-email" in portal.node.myelin("topic", "describe", team.topic).stdout, "both names are listed")
    assert team.account.call("PATCH", f"topics/{team.topic}", {"maskedFields": ["name", "contact"]}).ok
    until(lambda: "email" in team.account.get(f"topics/{team.topic}").json()["maskedFields"], "the mask on the former name")


@pytest.mark.long
def test_a_masked_column_is_followed_by_its_position(portal: Portal) -> None:
    team = Team(portal, maskedFields=["email"])
    source = {"connector": "mysql", "name": "shop", "table": "t"}
    # The name email is reused, the column takes the name of a dropped one, and the second email is dropped.
    layouts = ("id email city notes", "id old city notes email", "id notes city email", "id notes city")
    for count, layout in enumerate(layouts, 1):
        row = dict(zip(layout.split(), (count, "secret", "Bath", None, None), strict=False))
        team.produce(json.dumps({"before": None, "after": row, "source": source, "op": "c"}).encode())
        assert "secret" not in str(found(team))
        until(lambda layout=layout: f"t:{layout} |" in portal.node.myelin("topic", "describe", team.topic).stdout, "the review")
        until(lambda count=count: len(found(team, field="city=Bath")) == count, "all rows are shown")
    assert "secret" not in str(found(team))
    assert team.account.get(f"topics/{team.topic}").json()["maskedFields"] == ["email", "old", "notes"]
    until(lambda: "matches the mask on email" in team.account.get("notices").text, "the notice of the vanished column")


@pytest.mark.long
def test_setting_a_mask_warns_of_renamings(portal: Portal) -> None:
    team, warning = Team(portal), "A renamed field can escape its mask"
    path, pages = f"topics/{team.topic}", Pages(portal.address, team.account)
    assert pages.text(f"/{path}/edit").count(warning) == 1
    assert warning in team.account.call("PATCH", path, {"maskedFields": ["email"]}).json()["maskWarning"]
    assert pages.text(f"/{path}/edit").count(warning) == 2
    assert "maskWarning" not in team.account.call("PATCH", path, {"description": "Customers"}).json()
    assert warning in team.account.post(f"tenants/{team.name}/topics", {"name": "users", "maskedFields": ["email"]}).json()["maskWarning"]
    tagged = '{"type": "record", "name": "Row", "fields": [{"name": "phone", "type": "string", "confluent:tags": ["PII"]}]}'
    assert team.account.post(f"{path}/schemas/value/versions", {"schema": tagged}).status_code == 201
    assert warning in team.account.get("notices").text
    for verb, option, setting in (("create", "--set", "email"), ("alter", "--append", "phone"), ("alter", "--set", "")):
        done = portal.node.myelin("topic", verb, f"{team.topic}-2", option, f"myelin.masked.fields={setting}")
        assert (warning in done.stderr, warning in done.stdout) == (bool(setting), False)
