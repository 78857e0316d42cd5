# SPDX-License-Identifier: Apache-2.0
"""Derived topics in the portal's forms, the tool and YAML files (docs/guides/derived-topics.md)."""

import html
import json
import re
from contextlib import closing
from pathlib import Path

import pytest
import yaml

from harness.portal.api import Pages, Portal
from harness.portal.command_line import Tool
from harness.portal.tenant_clients import Team, answered
from harness.waiting import until
from lake.derived import Derived, Source, committed

NEW = "/derived-topics/new"
# A double would round it.
LARGE = 2**62 + 1


@pytest.fixture
def orders(portal: Portal) -> Source:
    source = Source(Team(portal, "shop"), "orders", {"id": "long", "note": "string", "cents": "string"}, partitions=1)
    source.write([{"id": LARGE, "note": "<b>gift</b>", "cents": "250"}, {"id": 2, "note": "", "cents": "many"}])
    return source


@pytest.mark.long
def test_a_query_is_failing_while_most_records_become_dead_letters(portal: Portal, orders: Source) -> None:
    team = orders.team
    derived = Derived(team, "priced", f"SELECT id, cents::INT AS cents FROM {orders.topic} WHERE note <> 'skip'")
    # The records that the query filters out do not count.
    orders.write({"id": number, "note": "skip" if number % 4 else "", "cents": "many"} for number in range(40))
    until(lambda: derived.dead_letter_topic in team.account.get("notices").text, "the notice", derived.show)
    assert (derived.show()["state"], derived.show()["health"]["state"]) == ("running", "failing")
    assert ">Failing<" in Pages(portal.address, team.account).text(f"/teams/{team.name}/derived-topics/priced")
    orders.write({"id": number, "note": "", "cents": "1"} for number in range(10))
    until(lambda: "derived.failing" not in team.account.get("notices").text, "the recovery", derived.show)
    assert derived.show()["health"] == {"state": "healthy"}


@pytest.mark.long
def test_the_forms_take_a_query_from_its_preview_to_its_deletion(portal: Portal, orders: Source) -> None:
    team = orders.team
    pages, page = Pages(portal.address, team.account), f"/teams/{team.name}/derived-topics/priced"
    query = f"SELECT id, note, cents::INT AS cents FROM {orders.topic} -- </textarea><b>"
    preview = pages.submit(NEW, NEW, query=query, preview="1")
    assert str(LARGE) in preview and html.escape("<b>gift</b>") in preview and "<b>" not in preview
    assert "Partition 0, offset 1" in preview and "No derived topics yet" in pages.text("/derived-topics")

    assert "<b>" not in pages.submit(NEW, NEW, query=query, name="priced")
    until(lambda: re.search(r"The last error was: .*many.*>Running<.*>1<", pages.text(page), re.DOTALL), "it has run into the dead letter")
    assert all(page in pages.text(address) for address in ("/derived-topics", f"/topics/{team.name}.priced"))
    assert ">Paused<" in pages.submit(page, f"{page}/pause")
    assert "TRY_CAST" in pages.submit(f"{page}/edit", f"{page}/edit", query=query.replace("cents::INT", "TRY_CAST(cents AS INT)"))
    pages.submit(page, f"{page}/replay", confirm="priced")
    pages.submit(page, f"{page}/resume")
    until(lambda: len(committed(orders.writer, f"{team.name}.priced")) == 3)
    assert "No derived topics yet" in pages.submit(page, f"{page}/delete", confirm="priced")


def test_a_refused_form_keeps_the_query_and_names_the_next_step(portal: Portal, orders: Source) -> None:
    for account, columns, advice in [
            (orders.team.account, "DISTINCT id", "Get a Flink script"), (orders.team.account, "price", "The query cannot be run"),
            (Team(portal, "other").account, "id", "Ask for access"), (portal.account(), "id", "Join or create one")]:
        query = f"SELECT {columns} FROM {orders.topic}"
        answer = Pages(portal.address, account).submit(NEW, NEW, query=query, name="refused")
        assert advice in answer and f"{query}</textarea>" in answer


@pytest.mark.long
def test_the_tool_keeps_the_key_in_an_edit_and_changes_nothing_in_a_dry_run(portal: Portal, orders: Source, tmp_path: Path) -> None:
    tool, name = Tool(portal, orders.team.account, tmp_path), f"{orders.team.name}.priced"
    query = f"SELECT id, cents::INT AS cents FROM {orders.topic}"
    preview = tool("derived", "preview", "--file", "-", input=query)
    assert str(LARGE) in preview and "offset 1 would become a dead letter" in preview
    assert f"{orders.topic}:cents" in tool("derived", "create", name, query, "--dry-run")
    tool("derived", "create", name, query, "--key", "id")
    assert "exists already" in tool("derived", "create", name, query, "--dry-run", status=1)
    assert tool.json("derived", "pause", name)["state"] == "paused"
    assert tool.json("derived", "edit", name, f"{query} WHERE id > 2")["key"] == "id"
    assert "WHERE id > 2" in tool("derived", "show", name)
    assert tool.json("derived", "replay", name, "--from", "2h", "--yes")["changed"]
    tool("derived", "delete", name, "--dry-run")
    assert tool.json("derived", "resume", name)["state"] != "paused"
    tool("derived", "delete", name, "--yes")
    assert tool.json("derived", "list") == {"derivedTopics": []}


@pytest.mark.long
def test_copies_and_comments_describe_the_fields_that_a_product_needs(portal: Portal) -> None:
    team = Team(portal, "shop")
    answered(team.account.call("PATCH", f"tenants/{team.name}", {"contact": "#shop"}))
    item = {"type": "record", "name": "Item", "fields": [{"name": "sku", "type": "string", "doc": "The article"}]}
    carts = Source(team, "carts", {"id": "long", "items": {"type": "array", "items": item}}, partitions=1)
    query = f"SELECT items[1].sku AS first, items, _offset, {{'n': len(items)}} AS size FROM {carts.topic}"
    derived = Derived(team, "sizes", query)
    answered(team.account.post(f"tenants/{team.name}/products", {"name": "sizes", "description": "Sizes", "topics": [derived.topic]}), 201)
    refusal = answered(team.account.post(f"products/{derived.topic}/publish"), 422)["detail"]
    assert "size.n" in refusal and "items.sku" not in refusal and "_offset" not in refusal
    derived.edit(f"-- first: On top\r\n--Items: All\n-- size: How large\n{query} -- size.n: Pieces")
    answered(team.account.post(f"products/{derived.topic}/publish"))


def declaration(team: str) -> str:
    """A chain of two queries in the wrong order, with things that need their outputs."""
    schema = {"type": "record", "name": "Order", "fields": [{"name": "id", "type": "long"}, {"name": "mail", "type": "string"}]}
    return yaml.safe_dump({
        "products": [{"name": f"{team}.best", "topics": ["largest"]}],
        "useCases": [{"name": f"{team}.care", "description": "Call the best customers", "applications": [f"{team}.largest"]}],
        "derivedTopics": [
            {"name": f"{team}.largest", "query": f"SELECT id -- only that\nFROM {team}.large_orders WHERE id > 100\n"},
            {"name": f"{team}.large-orders", "query": f"SELECT id, mail FROM {team}.orders WHERE id > 10", "key": "id"}],
        "topics": [
            {"name": f"{team}.largest", "description": "The largest orders"},
            {"name": f"{team}.orders", "partitions": 1, "maskedFields": ["mail"], "schemas": {"value": {"text": json.dumps(schema)}}}]})


@pytest.mark.long
def test_one_apply_makes_a_chain_and_its_product(portal: Portal, tmp_path: Path) -> None:
    team = Team(portal, "shop")
    tool, file = Tool(portal, team.account, tmp_path), declaration(team.name)
    assert "checked only after" in tool("plan", "-f", "-", input=file, status=3)
    tool("apply", "-f", "-", input=file)
    output = f"topics/{team.name}.largest"
    assert team.get(output)["description"] == "The largest orders"
    until(lambda: "unmatchedMaskedFields" not in team.get(output))
    assert tool("plan", "-f", "-", input=file) == "nothing to do\n"
    assert tool("plan", "--undeclared", "-f", "-", input=tool("export")) == "nothing to do\n"
    assert "reads the output" in tool("plan", "-f", "-", input=file.replace("id > 100", "id > 100 LIMIT 1"), status=1)
    assert "1 change made" in tool("apply", "-f", "-", input=file.replace("id > 100", "id > 200"))
    assert "id > 200" in team.get(f"tenants/{team.name}/derived-topics/largest")["query"]


def test_a_query_and_its_product_wait_for_a_grant(portal: Portal, orders: Source, tmp_path: Path) -> None:
    team = Team(portal, "reports")
    file = yaml.safe_dump({
        "applications": [f"{team.name}.reader"],
        "access": [{"application": f"{team.name}.reader", "topic": orders.topic, "purpose": "Reports"}],
        "derivedTopics": [{"name": f"{team.name}.ids", "query": f"SELECT id FROM {orders.topic}"}],
        "products": [{"name": f"{team.name}.ids", "topics": ["ids"]}]})
    changes = Tool(portal, team.account, tmp_path).json("apply", "-f", "-", input=file)["changes"]
    assert [change["action"] for change in changes] == ["create", "ask", "wait", "wait"]


@pytest.mark.long
def test_an_export_builds_the_same_on_an_empty_node(portal: Portal, tmp_path: Path) -> None:
    team = Team(portal, "shop")
    tool, file = Tool(portal, team.account, tmp_path), yaml.safe_load(declaration(team.name))
    file["topics"][1]["table"] = {"current": True, "lagSeconds": 1}
    tool("apply", "-f", "-", input=yaml.safe_dump(file))
    export = tool.json("export")
    with closing(Portal()) as empty:
        other = Tool(empty, empty.administrator, tmp_path)
        other("apply", "-f", "-", input=json.dumps(export | {"products": []}))
        copy = other.json("export")
    assert copy["topics"][-1]["table"]["current"]
    assert all(copy[section] == export[section] for section in ("topics", "derivedTopics"))
