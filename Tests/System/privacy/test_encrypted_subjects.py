# SPDX-License-Identifier: Apache-2.0
"""An erasure cannot find a person in a field that producers encrypt, and says so."""

import json

import requests

from harness.erasure import finished, request_privacy
from harness.portal.api import Portal
from harness.portal.tenant_clients import Team, answered
from harness.waiting import PATIENCE, until

CARD = {"type": "record", "name": "Card", "fields": [{"name": "email", "type": "string", "confluent:tags": ["PII"]}]}
RULE = {"name": "encrypt", "kind": "TRANSFORM", "mode": "WRITEREAD", "type": "ENCRYPT", "tags": ["PII"]}
CIPHERTEXT = b"bWFkZS11cCBieXRlcyBpbiBwbGFjZSBvZiBhbiBhZGRyZXNz"


def test_an_order_and_a_privacy_request_are_incomplete_until_a_pseudonym_names_people(portal: Portal) -> None:
    shop, officer = Team(portal, "shop"), portal.privacy_officer()
    topic = shop.topic("cards", settings={"myelin.erasure.subject": "field:email"})
    version = requests.post(
        f"http://127.0.0.1:{portal.node.registry_port}/subjects/{topic}-value/versions", timeout=PATIENCE,
        json={"schema": json.dumps(CARD), "ruleSet": {"domainRules": [RULE]}})
    value = b"\0" + answered(version)["id"].to_bytes(4) + bytes([2 * len(CIPHERTEXT)]) + CIPHERTEXT
    assert not shop.application("till").write(topic, [{"key": "p-1", "value": value}])

    order = portal.node.myelin("erase", "start", "--topic", topic, "--subject=ann@example.com", "--yes", "--wait", "--output", "json", check=False)
    (gap,) = [check for check in json.loads(order.stdout)["verdict"]["checks"] if check["result"] != "passed"]
    assert gap["name"] == f"undecoded:{topic}" and "clear pseudonym" in gap["remedy"]
    until(lambda: any(one["type"] == "erasure.incomplete" and "clear pseudonym" in one["text"] for one in shop.get("notices")["items"]))
    request = finished(officer, request_privacy(officer, "erase", "ann@example.com", reference="T-1"))
    assert (request["state"], request["isCertified"]) == ("incomplete", False)
    assert "clear pseudonym" in json.dumps(request["verdict"])

    portal.node.myelin("topic", "alter", topic, "--set", "myelin.erasure.subject=key")
    assert finished(officer, request_privacy(officer, "erase", "p-1", reference="T-2"))["isCertified"]
    assert not shop.get(f"topics/{topic}/records")["items"]


def test_an_encrypted_field_of_a_topic_without_people_is_a_limit_of_the_certificate(portal: Portal) -> None:
    shop, officer = Team(portal, "shop"), portal.privacy_officer()
    topic = shop.topic("payments")
    schema = {"type": "record", "name": "Payment", "fields": [{"name": "token", "type": "string", "confluent:tags": ["TOKEN"]}]}
    version = requests.post(
        f"http://127.0.0.1:{portal.node.registry_port}/subjects/{topic}-value/versions", timeout=PATIENCE,
        json={"schema": json.dumps(schema), "ruleSet": {"domainRules": [RULE | {"tags": ["TOKEN"]}]}})
    value = b"\0" + answered(version)["id"].to_bytes(4) + bytes([2 * len(CIPHERTEXT)]) + CIPHERTEXT
    assert not shop.application("till").write(topic, [{"key": "1", "value": value}])
    request = request_privacy(officer, "erase", "bob@example.com")
    assert finished(officer, request)["isCertified"]
    assert "The encrypted fields" in answered(officer.get(f"privacy-requests/{request}/report"))["text"]
