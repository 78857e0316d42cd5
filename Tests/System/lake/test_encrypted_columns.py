# SPDX-License-Identifier: Apache-2.0
"""Records, tables and derived topics label encrypted fields, and their copies stay readable with the key."""

import json
from typing import Any

import pytest
import requests

from harness.encryption import ROTATING, Codec, card, contract, refusal_in
from harness.portal.api import Pages, Portal
from harness.portal.api_world import problem
from harness.portal.command_line import run_tool
from harness.portal.tenant_clients import Team, answered
from harness.waiting import PATIENCE, until
from lake.derived import Derived, committed

PORTAL_SETTINGS = {"myelin.sql.timeout.ms": 120_000}


class Payments:
    """A new team's topic whose field `card` is encrypted. Each record has another version of the DEK."""

    def __init__(self, portal: Portal) -> None:
        self.portal, self.team = portal, Team(portal, "shop")
        self.topic, self.till = self.team.topic("payments"), self.team.application("till")

    def register(self, encrypts: bool = True, key: str = "cards", rollout_until: str | None = None) -> None:
        body = contract(f"{self.team.name}__{key}", ROTATING)
        if rollout_until:
            body["metadata"] = {"properties": {"myelin.encryption.rollout.until": rollout_until}}
        url = f"{self.portal.node.registry}/subjects/{self.topic}-value/versions"
        answered(requests.post(url, json=body if encrypts else {"schema": body["schema"]}, timeout=PATIENCE))

    def write(self, count: int) -> list[str]:
        cards, codec = [card() for _ in range(count)], Codec(self.till.registry, rotates=True)
        assert not self.till.write(self.topic, [{"key": "k", "value": codec.encode(self.topic, one)} for one in cards])
        return cards

    def decrypted(self, topic: str, records: list[Any]) -> list[str]:
        codec = Codec(self.till.registry)
        return [codec.decode(topic, record.value()) for record in records]


@pytest.fixture
def payments(portal: Portal) -> Payments:
    made = Payments(portal)
    made.register()
    return made


def test_records_are_labelled_and_a_search_says_that_it_could_not_look(portal: Portal, payments: Payments) -> None:
    (number,), team, path = payments.write(1), payments.team, f"topics/{payments.topic}/records"
    found = team.get(path)
    assert found["items"][0]["encryptedFields"] == ["card"] and "warnings" not in found
    assert "warnings" not in team.get(path, key="k") and "warnings" not in team.get(path, field="card != null")

    for condition in (f"card={number}", f"card != {number}"):
        assert "is encrypted and cannot be searched" in problem(team.account.get(path, params={"field": condition}), 422)["detail"]
    ciphertext = json.loads(found["items"][0]["value"])["card"]
    for query, count in (({"contains": number}, 0), ({"field": f'card="{ciphertext}"'}, 1)):
        searched = team.get(path, **query)
        assert len(searched["items"]) == count and "could not look inside encrypted fields" in searched["warnings"][0]
    pages, page = Pages(portal.address, team.account), f"/topics/{payments.topic}/records"
    assert 'card</bdi> <span class="tag">encrypted' in pages.text(page)
    assert "No match outside of the encrypted fields" in pages.text(f"{page}?contains={number}")
    assert "shown as ciphertext: card" in run_tool(portal, team.account, "record", "search", payments.topic).stderr


def test_clear_text_under_an_encrypting_schema_is_not_called_ciphertext(portal: Portal, payments: Payments) -> None:
    team, topic = payments.team, payments.topic
    payments.register(rollout_until="9999-01-01T00:00:00Z")
    tag = Codec(payments.till.registry).encode(topic, card())[:5]
    assert not payments.till.write(topic, [{"key": "k", "value": tag + b"\x204111111111111111"}])
    (record,) = team.get(f"topics/{topic}/records")["items"]
    assert record["clearTextField"] == "Payment.card" and "encryptedFields" not in record
    pages, page = Pages(portal.address, team.account), f"/topics/{topic}/records"
    for text in (
            pages.text(page), pages.text(f"{page}/{record['partition']}/0"),
            run_tool(portal, team.account, "record", "search", topic).stderr,
            portal.node.myelin("topic", "consume", topic, "--from", "beginning", "--max", "1").stderr):
        assert "has clear text in Payment.card" in text and "encryption show" in text
        assert "shown as ciphertext" not in text and '<span class="tag">encrypted' not in text


@pytest.mark.long
def test_a_table_keeps_the_ciphertext_and_labels_its_column(portal: Portal, payments: Payments) -> None:
    (number,), account, topic = payments.write(1), payments.team.account, payments.topic
    answered(account.call("PUT", f"topics/{topic}/table", {"lagSeconds": 1}))
    until(lambda: payments.team.get(f"topics/{topic}/table")["records"])
    rows = answered(account.post("sql", {"query": f"SELECT card FROM {topic}"}))["rows"]
    assert {"card": rows[0][0]} == json.loads(payments.team.get(f"topics/{topic}/records")["items"][0]["value"])
    refusal = answered(account.post("sql", {"query": f"SELECT 1 FROM {topic} WHERE card = '{number}'"}), 422)
    assert "'card' is encrypted, so the query sees only its ciphertext" in refusal["detail"]
    assert "varchar, encrypted" in Pages(portal.address, account).text(f"/sql/columns?table={topic}")


@pytest.mark.long
def test_a_derived_topic_and_its_dead_letters_are_decrypted_with_the_key_of_the_origin(portal: Portal, payments: Payments) -> None:
    cards, team = payments.write(3), payments.team
    query = f"SELECT card, CASE WHEN _offset = 1 THEN error('no') ELSE _offset END AS place FROM {payments.topic}"
    first = Derived(team, "first", query)
    second = Derived(team, "second", f"SELECT card FROM {first.topic}")
    view = first.show()
    assert [column.get("isEncrypted") for column in view["columns"]] == [True, None] and "encrypt" not in str(view["warnings"])
    for derived in (first, second):
        assert payments.decrypted(derived.topic, derived.records(2)) == cards[::2]
    assert payments.decrypted(first.dead_letter_topic, first.letters(1)) == cards[1:2]
    assert team.get(f"topics/{second.topic}/records")["items"][0]["encryptedFields"] == ["card"]

    # A grant on the copy gives no key of the origin.
    reader = Team(portal, "bank").application("reports")
    team.grant(reader, first.topic)
    until(lambda: requests.get(
        f"{reader.registry['url']}/subjects/{first.topic}-value/versions", timeout=PATIENCE,
        auth=tuple(reader.registry["basic.auth.user.info"].split(":", 1))).ok)
    with pytest.raises(Exception) as failure:
        Codec(reader.registry).decode(first.topic, committed(reader, first.topic)[0].value())
    assert "denied" in refusal_in(failure.value)

    edited = second.edit(f"SELECT upper(card) AS card FROM {first.topic}")
    assert "computes on encrypted fields" in str(edited["warnings"]) and "isEncrypted" not in edited["columns"][0]


@pytest.mark.long
def test_a_query_is_told_of_a_rule_that_comes_later(portal: Portal) -> None:
    payments = Payments(portal)
    payments.register(encrypts=False)
    query = f"SELECT card FROM {payments.topic}"
    derived = Derived(payments.team, "copy", query)
    payments.register()
    until(lambda: "now encrypts card" in str(derived.show()["warnings"]), facts=derived.show)
    warnings = str(derived.edit(query)["warnings"])
    assert "encrypts" not in warnings
    cards = payments.write(1)
    assert payments.decrypted(derived.topic, derived.records(1)) == cards

    payments.register(key="other")
    until(lambda: "now encrypts card with another key" in str(derived.show()["warnings"]), facts=derived.show)
    warnings = str(derived.edit(query)["warnings"])
    assert "now encrypts" not in warnings and "Another version" in warnings
    cards = payments.write(1)
    assert payments.decrypted(derived.topic, derived.records(2)[1:]) == cards


@pytest.mark.long
def test_an_aggregate_stops_when_its_field_becomes_encrypted(portal: Portal) -> None:
    payments = Payments(portal)
    payments.register(encrypts=False)
    uses = Derived(payments.team, "uses", f"SELECT card, count(*) AS n FROM {payments.topic} GROUP BY card")
    uses.reaches("running")
    payments.register()
    payments.write(2)
    assert f"encrypted now: {payments.topic}:card" in uses.reaches("stopped")["cause"]
    assert uses.latest() == {}
