# SPDX-License-Identifier: Apache-2.0
"""A topic's protection is the same in catalogue and cluster, copies inherit it, and a second person weakens it."""

import json
import time
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from typing import Any

import pytest
import requests
from confluent_kafka.admin import AdminClient, ConfigResource

from harness.portal.api import Pages, Portal
from harness.portal.regions import notices
from harness.portal.tenant_clients import Team, answered
from harness.waiting import PATIENCE, until

CLASS, MASKS, SUBJECT = "myelin.classification", "myelin.masked.fields", "myelin.erasure.subject"
PERSONAL = {"classification": "personal", "maskedFields": ["email"]}


@pytest.fixture(scope="module")
def portal() -> Iterator[Portal]:
    with closing(Portal()) as portal:
        yield portal


def in_cluster(portal: Portal, topic: str) -> tuple[str, str]:
    admin = AdminClient({"bootstrap.servers": portal.node.bootstrap})
    (answer,) = admin.describe_configs([ConfigResource("topic", topic)]).values()
    settings = answer.result(PATIENCE)
    return settings[CLASS].value, settings[MASKS].value


def in_catalogue(team: Team, topic: str) -> tuple[str, str]:
    found = team.get(f"topics/{topic}")
    return found["classification"], ",".join(found["maskedFields"])


def avro(*names: str, **tagged: str) -> dict[str, Any]:
    fields: list[dict[str, Any]] = [{"name": name, "type": "string", "default": ""} for name in names]
    fields += [{"name": name, "type": "string", "default": "", "confluent:tags": [tag]} for name, tag in tagged.items()]
    return {"schema": json.dumps({"type": "record", "name": "Order", "fields": fields})}


def test_every_way_to_weaken_a_topic_leads_to_a_request(portal: Portal, tmp_path: Path) -> None:
    shop = Team(portal, "shop")
    topic = shop.topic("orders", **PERSONAL)
    assert in_cluster(portal, topic) == ("personal", "email")
    request = answered(shop.account.call("PATCH", f"topics/{topic}", {"maskedFields": []}), 409)["request"]
    assert answered(shop.account.call("PATCH", f"topics/{topic}", {"maskedFields": [], "reason": "Why"}), 202)["request"] == request
    assert answered(shop.account.call("PATCH", f"topics/{topic}", {"settings": {MASKS: ""}}), 422)["field"] == MASKS

    contract = {"apiVersion": "v3.1.0", "kind": "DataContract", "id": "sales", "schema": [
        {"name": "orders", "customProperties": [{"property": "maskedFields", "value": []}]}]}
    assert answered(shop.account.post("contracts", {"contract": json.dumps(contract), "tenant": shop.name}), 409)["request"] == request
    assert shop.account.get(f"products/{shop.name}.sales").status_code == 404

    page = f"/topics/{topic}/edit"
    assert "personal → internal" in Pages(portal.address, shop.account).submit(page, page, classification="internal", maskedFields="email")

    file = tmp_path / "shop.yaml"
    file.write_text(f"topics: [{{name: {topic}, classification: open, maskedFields: [], partitions: 2}}]")
    token = shop.account.session.headers["authorization"].removeprefix("Bearer ")
    for action in ("ask", "wait"):
        applied = portal.node.myelin(
            "apply", "-f", str(file), "--output", "json", environment={"MYELIN_PORTAL": portal.address, "MYELIN_TOKEN": token})
        assert [change["action"] for change in json.loads(applied.stdout)["changes"]] == [action]
    assert in_cluster(portal, topic) == in_catalogue(shop, topic) == ("personal", "email")

    (waiting,) = shop.get("requests", open="true")["items"]
    assert [one["field"] for one in waiting["weakening"]["differences"]] == ["classification", "maskedFields", "partitions"]
    answered(shop.account.post(f"requests/{waiting['id']}/approve"), 403)
    answered(portal.administrator.post(f"requests/{waiting['id']}/approve"))
    assert in_cluster(portal, topic) == in_catalogue(shop, topic) == ("open", "")


def test_the_catalogue_follows_an_operator_upwards_only(portal: Portal) -> None:
    shop = Team(portal, "shop")
    topic = shop.topic("orders", classification="confidential", maskedFields=["email"])
    portal.node.myelin("topic", "alter", topic, "--set", f"{CLASS}=personal", "--set", f"{MASKS}=iban")
    until(lambda: in_cluster(portal, topic) == ("personal", "iban,email"))
    assert in_catalogue(shop, topic) == ("personal", "email,iban")
    assert "the mask on email" in notices(shop, "protection.changed")[0]["text"]


def test_dead_letters_inherit_and_go_to_further_readers_only_by_approval(portal: Portal) -> None:
    shop = Team(portal, "shop")
    topic, quiet, shared = shop.topic("orders", **PERSONAL), shop.topic("quiet"), shop.topic("shared")
    reader = Team(portal, "reports").application("daily")
    shop.grant(reader, shared)
    rules = f"topics/{topic}/schemas/value"
    answered(shop.account.call("PATCH", rules, {"deadLetterTopic": quiet}))
    assert quiet in [one["name"] for one in shop.get("topics", classification="personal")["items"]]
    request = answered(shop.account.call("PATCH", rules, {"deadLetterTopic": shared}), 409)["request"]
    assert reader.name in shop.get(f"requests/{request}")["weakening"]["losses"][0]
    assert "has to keep" in answered(shop.account.call("PATCH", f"topics/{quiet}", {"maskedFields": []}), 422)["detail"]


def test_the_topics_of_a_project_are_copies_of_its_source(portal: Portal) -> None:
    shop = Team(portal, "shop")
    for pattern, name in (("retries", "pay"), ("stream-table-join", "join"), ("file-import", "bills")):
        answered(shop.account.post(f"tenants/{shop.name}/patterns/{pattern}", {"name": name}), 201)
    changelog = f"changelog__{shop.name}.join--{shop.name}.join-customers--join"
    portal.node.myelin("topic", "create", changelog)
    for source in ("pay", "join-customers", "bills"):
        answered(shop.account.call("PATCH", f"topics/{shop.name}.{source}", PERSONAL | {"maskedFields": ["email?"]}))
    for copy in ("pay-retry-1", "pay-retry-2", "pay-dead-letters", "pay-done", "join-enriched"):
        assert in_catalogue(shop, f"{shop.name}.{copy}") == ("personal", "email?")
    until(lambda: in_cluster(portal, changelog) == ("personal", "email?,encoded"))
    until(lambda: in_cluster(portal, f"{shop.name}.bills-rejected") == ("personal", "email?,cells,problem"))
    for source in ("pay", "bills"):
        answered(shop.account.call("PATCH", f"topics/{shop.name}.{source}", {"settings": {SUBJECT: "key"}}))

    def subject(copy: str) -> str | None:
        return answered(shop.account.get(f"topics/{shop.name}.{copy}/places"))["places"][0]["protection"].get("erasureSubject")

    until(lambda: subject("pay-done") == "key")
    assert not subject("bills-rejected")


def test_a_letter_that_an_erasure_has_missed_is_not_sent_again(portal: Portal) -> None:
    shop = Team(portal, "shop")
    topic, letters = shop.topic("orders", settings={SUBJECT: "key"}), shop.topic("dlq")
    letter = {"key": "ann", "value": "1", "timestamp": int(time.time() - 60) * 1_000, "headers": {"__connect.errors.topic": topic}}
    answered(shop.account.post("erasures", {"topic": topic, "subjects": ["ann"], "reference": "P-1"}), 202)
    # A consumer that had fetched the record before the order writes its letter afterwards.
    assert not shop.application("job").write(letters, [letter])
    wish = {"letters": [{"partition": 0, "offset": 0}]}
    assert "erased person" in answered(shop.account.post(f"topics/{letters}/dead-letters/resend", wish), 409)["detail"]


def test_a_schema_version_takes_no_field_out_of_reach(portal: Portal) -> None:
    shop = Team(portal, "shop")
    topic = shop.topic("orders", maskedFields=["email"], settings={SUBJECT: "field:who"})
    schemas = f"topics/{topic}/schemas/value"
    answered(shop.account.post(f"{schemas}/versions", avro("who", "email")), 201)
    assert not answered(shop.account.post(f"{schemas}/check", avro("email")))["isAllowed"]
    assert "field:who" in answered(shop.account.post(f"{schemas}/versions", avro("email")), 409)["detail"]
    renamed = avro("who", "contact")
    assert "masks contact" in answered(shop.account.post(f"{schemas}/check", renamed))["warnings"][0]
    answered(shop.account.post(f"{schemas}/versions", renamed), 201)
    assert in_cluster(portal, topic) == ("internal", "email,contact")
    past_the_portal = f"{portal.node.registry}/subjects/{topic}-value/versions"
    assert requests.post(past_the_portal, json=avro("who", "contact", phone="PII"), timeout=PATIENCE).ok
    until(lambda: in_cluster(portal, topic) == ("personal", "email,contact,phone"))


def test_outsiders_learn_no_field_and_a_new_owner_is_told_what_it_gets(portal: Portal) -> None:
    staff, other = Team(portal, "staff"), Team(portal, "other")
    topic = staff.topic("leave", classification="personal", maskedFields=["diagnosis"], settings={SUBJECT: "field:patient"})
    pages = Pages(portal.address, other.account)
    seen = [other.account.get(f"topics/{topic}{path}").text for path in ("", "/copies", "/places", "/lineage", "/schemas/value")]
    seen += [pages.text(f"/topics/{topic}{path}") for path in ("", "/access")]
    assert not [text for text in seen if "diagnosis" in text or "patient" in text]
    assert other.get("search", q="diagnosis")["items"] == []
    given = answered(portal.administrator.call("PUT", f"topics/{topic}/owner", {"tenant": other.name}))
    assert "personal data" in given["exposure"] and given["exposure"] in notices(other, "owner.changed")[0]["text"]
