# SPDX-License-Identifier: Apache-2.0
"""The portal proposes a schema for plain JSON, and creates a table when a query asks for one."""

import html
import json
from pathlib import Path
from typing import Any

import pytest
import requests

from harness.lake.workers import sql
from harness.portal.api import Account, Pages, Portal
from harness.portal.command_line import Tool, tool
from harness.portal.tenant_clients import Application, Team, answered
from harness.waiting import PATIENCE, until

ORDERS = [
    {"store": "Rome", "cents": 250, "card": {"issuer": "Acme", "digits": 4711}, "pin": 1234},
    {"store": "Oslo", "cents": 100, "gift": True}]


def topic_of_orders(team: Team, name: str = "orders", **settings: Any) -> str:
    topic = team.topic(name, **settings)
    records = [{"value": json.dumps(order)} for order in ORDERS]
    assert not team.application(f"{name}-writer").write(topic, records)
    return topic


def properties(account: Account, topic: str) -> dict[str, Any]:
    return json.loads(answered(account.get(f"topics/{topic}/inferred-schema"))["schema"])["properties"]


def test_the_inferred_schema_is_registered_as_it_is(portal: Portal, tmp_path: Path) -> None:
    team = Team(portal, "shop")
    assert "no records yet" in answered(team.account.get(f"topics/{team.topic('empty')}/inferred-schema"), 409)["detail"]
    topic = topic_of_orders(team)
    answered(team.account.post(f"topics/{topic}/records", {"value": "not JSON"}), 201)
    proposal = team.get(f"topics/{topic}/inferred-schema")
    assert (sorted(proposal), proposal["format"]) == (["format", "schema"], "JSON")
    types = {name: field["type"] for name, field in properties(team.account, topic).items()}
    assert types == {"store": "string", "cents": "number", "card": "object", "pin": "number", "gift": "boolean"}
    assert json.loads(Tool(portal, team.account, tmp_path)("schema", "infer", topic)) == json.loads(proposal["schema"])

    pages = Pages(portal.address, team.account)
    assert proposal["schema"] in html.unescape(pages.text(f"/topics/{topic}/schemas/value/change"))
    assert 'name="mask-card.digits"' in pages.text(f"/topics/{topic}/edit")
    answered(team.account.post(f"topics/{topic}/schemas/value/versions", proposal), 201)


def test_the_inferred_schema_shows_no_more_than_the_records_do(portal: Portal) -> None:
    team, other = Team(portal, "shop"), Team(portal, "reports")
    topic = topic_of_orders(team)
    refusal = other.account.get(f"topics/{topic}/inferred-schema")
    assert refusal.status_code == 403 and "cents" not in refusal.text
    pages = Pages(portal.address, other.account)
    assert not [page for page in ("schemas/value/change", "edit", "publish") if "cents" in pages.text(f"/topics/{topic}/{page}")]

    answered(team.account.call("PATCH", f"topics/{topic}", {"maskedFields": ["card", "pin"]}))
    request = answered(other.account.post(f"topics/{topic}/access", {"purpose": "Reports"}), 202)["request"]
    answered(team.account.post(f"requests/{request}/approve"))
    # A masked field shows neither its type nor the fields within it.
    expected = {"store": {"type": "string"}, "cents": {"type": "number"}, "card": {}, "pin": {}, "gift": {"type": "boolean"}}
    assert properties(other.account, topic) == expected

    answered(team.account.post(f"topics/{topic}/schemas/value/versions", team.get(f"topics/{topic}/inferred-schema")), 201)
    assert properties(other.account, topic) == expected
    values = [json.loads(record["value"]) for record in other.get(f"topics/{topic}/records")["items"]]
    assert values == [ORDERS[1], {"store": "Rome", "cents": 250, "card": "•••", "pin": "•••"}]


def test_a_schema_that_was_inferred_before_a_mask_shows_masked_readers_no_key_within_it(portal: Portal) -> None:
    team, other = Team(portal, "shop"), Team(portal, "reports")
    topic, reader = topic_of_orders(team), other.application("daily")
    version = answered(team.account.post(f"topics/{topic}/schemas/value/versions", team.get(f"topics/{topic}/inferred-schema")), 201)
    until(lambda: topic in str(other.get("search", q="issuer")), "the search finds the key")
    answered(team.account.call("PATCH", f"topics/{topic}", {"maskedFields": ["card"]}))
    team.grant(reader, topic)

    def from_registry(application: Application, path: str) -> str:
        login = (application.name, application.config["sasl.password"])
        return requests.get(f"{portal.node.registry}/{path}", auth=login, timeout=PATIENCE).text
    own, by_id = team.application("audit"), f"schemas/ids/{version['id']}"
    for path in (f"subjects/{topic}-value/versions/latest", by_id, f"{by_id}/schema", f"schemas?subjectPrefix={topic}"):
        assert "cents" in (seen := from_registry(reader, path)) and "issuer" not in seen
        assert "issuer" in from_registry(own, path)
    for path in (f"topics/{topic}/schemas/value", f"topics/{topic}/schemas/value/versions/1"):
        assert "issuer" not in str(other.get(path)) and "issuer" in str(team.get(path))
    until(lambda: topic not in str(other.get("search", q="issuer")), "the search has forgotten the key")


def test_publishing_registers_no_key_of_a_masked_object(portal: Portal) -> None:
    team, other = Team(portal, "shop"), Team(portal, "reports")
    topic = topic_of_orders(team)
    form = f"/topics/{topic}/publish"
    Pages(portal.address, team.account).submit(form, form, name="orders", description="Orders", **{"mask-card": "on"})
    fields = json.loads(other.get(f"topics/{topic}/schemas/value/versions/1")["schema"])["properties"]
    assert (fields["card"], fields["cents"]) == ({"type": "object"}, {"type": "number"})


def test_a_derived_topic_shows_strangers_only_the_names_in_its_query(portal: Portal) -> None:
    team, other = Team(portal, "shop"), Team(portal, "reports")
    topic = topic_of_orders(team)
    # The outputs get schemas because the input has one, and its columns stay inferred because its table's are.
    answered(team.account.call("PUT", f"topics/{topic}/table", {"infer": True}))
    answered(team.account.post(f"topics/{topic}/schemas/value/versions", {"format": "JSON", "schema": '{"type":"object"}'}), 201)
    derived = f"tenants/{team.name}/derived-topics"
    for columns in ("*", "card", "[card] AS cards", "card.*", "unnest(card)"):
        refusal = answered(team.account.post(derived, {"name": "all", "query": f"SELECT {columns} FROM {topic}"}), 409)
        assert "-- Fields: digits, issuer" in refusal["detail"]
    for name, columns, status in (
            ("all", "* /* digits, issuer */", 403), ("cards", "to_json(card) AS card", 200), ("issuers", "card.issuer", 200)):
        answered(team.account.post(derived, {"name": name, "query": f"SELECT {columns} FROM {topic}"}), 201)
        schema = other.account.get(f"topics/{team.name}.{name}/schemas/value/versions/1")
        assert schema.status_code == status and "digits" not in schema.text
    everything = f"SELECT card.issuer, * EXCLUDE (card) FROM {topic}"
    assert "gift" in answered(team.account.call("PUT", f"{derived}/issuers", {"query": everything}), 409)["detail"]
    wider = f"SELECT card.issuer, card FROM {topic}"
    assert "digits" in answered(team.account.call("PUT", f"{derived}/issuers", {"query": wider}), 409)["detail"]
    answered(team.account.call("PUT", f"{derived}/issuers", {"query": f"{wider} -- The card has digits too."}))


@pytest.mark.long
def test_a_query_creates_a_table_only_on_request(portal: Portal, tmp_path: Path) -> None:
    team, other = Team(portal, "shop"), Team(portal, "reports")
    topic = topic_of_orders(team, "paid-orders")
    table = f"{team.name}.paid_orders"
    query = f"SELECT sum(cents) AS cents FROM {table}"
    assert f"is called {table}" in sql(team.account, f'FROM {team.name}."paid-orders"', 404)["detail"]
    assert "myelin request access" in Tool(portal, other.account, tmp_path)("sql", "--create-table", query, status=1)

    myelin = Tool(portal, team.account, tmp_path)
    assert myelin.json("sql", query)["rows"] == [[350]]
    assert team.account.get(f"topics/{topic}/table").status_code == 404
    assert myelin("sql", "--create-table", "--format", "csv", query).split() == ["\ufeffcents", "350"]
    assert team.get(f"topics/{topic}/table")["name"] == "paid_orders"
    myelin("table", "create", topic, "--lag", "1s")
    assert myelin.json("sql", "--create-table", query)["rows"] == [[350]]
    assert team.get(f"topics/{topic}/table")["lagSeconds"] == 1
    until(lambda: team.get(f"topics/{topic}/table")["records"])

    pages = Pages(portal.address, team.account)
    form = f"/topics/{topic}/schemas/value/change"
    assert "Allowed. This becomes the first version." in pages.text(form)
    as_text = json.dumps({"type": "object", "properties": {"cents": {"type": "string"}}})
    assert "It would break queries on the table" in pages.submit(form, f"{form}#outlook", format="JSON", schema=as_text, preview="1")
    (tmp_path / "text.json").write_text(as_text)
    for command in (["check"], ["register", "--dry-run"]):
        run = tool(portal, team.account, "schema", *command, f"{topic}-value", str(tmp_path / "text.json"))
        assert run.returncode == 0 and "breaks the table: cents gets another type" in run.stderr, run.stderr

    # The query follows the creation at once, also of a table that stays empty.
    empty = team.topic("empty")
    myelin("table", "create", empty)
    assert myelin.json("sql", f"SELECT count(*) FROM {empty}")["rows"] == [[0]]
    assert "has no rows" in sql(team.account, f"SELECT cents FROM {empty}", 422)["detail"]
