# SPDX-License-Identifier: Apache-2.0
"""Plain JSON has columns in a table, its current state and a derived topic, through a first schema, a mask and an erasure."""

import json
from typing import Any

import pytest

from harness.erasure import erase_and_wait
from harness.lake.sales import PROMPT, doubts, rows, stored, trim
from harness.lake.workers import Table, sql
from harness.portal.api import Portal
from harness.portal.command_line import tool
from harness.portal.tenant_clients import Team, answered
from harness.waiting import until
from lake.derived import Derived

PORTAL_SETTINGS = PROMPT


@pytest.mark.long
def test_plain_json_keeps_its_columns_and_its_protection(portal: Portal) -> None:
    shop = Team(portal, "shop")
    topic = shop.topic("orders", settings={"myelin.erasure.subject": "field:who"})
    writer = shop.application("web")

    def write(*values: Any, frame: bytes = b"") -> None:
        records = [{"key": one["id"], "value": frame + json.dumps(one).encode()} for one in values]
        assert not writer.write(topic, records)

    def ask(query: str) -> tuple[list[Any], str]:
        answer = sql(shop.account, query)
        return answer["rows"], str(answer.get("warnings"))

    write({"id": "a", "total": 5, "who": "ann-canary", "card": "card-1", "votes": {"ann-canary": 1}})
    assert tool(portal, shop.account, "table", "create", topic, "--lag", "1s", "--current").returncode == 0
    table = Table(shop.account, topic)
    table.until(records=1, infer=True)
    derived = Derived(shop, "ids", f"SELECT id, _value->>'total' AS amount FROM {topic}")

    write({"id": "b", "total": 0.1, "who": "bob", "store": "Rome"}, {"id": "c", "total": "many", "who": "cy"})
    assert not writer.write(topic, [{"key": "d", "value": "hello"}])
    table.until(records=4, state="current", errorRecords=0)
    assert ask(f"SELECT total FROM {table.name} WHERE id IS NOT NULL ORDER BY id")[0] == [["5"], ["0.1"], ["many"]]
    refusals = [sql(shop.account, f"SELECT {function}(total) FROM {table.name}", 422) for function in ("sum", "max")]
    larger = {"name": "larger", "query": f"SELECT id FROM {topic} WHERE total > '1'"}
    for refusal in (*refusals, answered(shop.account.post(f"tenants/{shop.name}/derived-topics", larger), 422)):
        assert f"myelin table create {topic} --column total:double" in refusal["detail"] and "TRY_CAST(total AS DOUBLE)" in refusal["detail"]
    assert "unknown type" in tool(portal, shop.account, "table", "create", topic, "--column", "total:money").stderr
    assert tool(portal, shop.account, "table", "create", topic, "--column", "total:decimal(9,2)").returncode == 0
    assert "1 record was not read in full" in str(table.until(errorRecords=1, columnTypes={"total": "decimal(9,2)"})["warnings"])
    answer, warnings = ask(f"SELECT sum(total), count(store), count(_value->>'id'), count(_value) FROM {table.name}")
    assert answer == [[5.1, 1, 3, 4]] and "1 record was" in warnings and "split" not in warnings
    preview = answered(shop.account.post(f"tenants/{shop.name}/derived/preview", {"query": larger["query"]}))
    assert preview["rows"] == [["a"]]
    assert "total" not in json.dumps(answered(Team(portal, "other").account.get(table.path)))

    subject = f"topics/{topic}/schemas/value"
    retyped = {"format": "JSON", "schema": json.dumps({"type": "object", "properties": {"id": {"type": "integer"}}})}
    check = answered(shop.account.post(f"{subject}/check", retyped))
    assert check["breaksTable"] == check["breaksDerivedTopics"][0]["reasons"] == ["id gets another type"]
    proposal = {name: shop.get(f"topics/{topic}/inferred-schema")[name] for name in ("format", "schema")}
    assert not {"breaksTable", "breaksDerivedTopics"} & answered(shop.account.post(f"{subject}/check", proposal)).keys()
    schema_id = answered(shop.account.post(f"{subject}/versions", proposal), 201)["id"]
    write({"id": "b", "total": 0.2, "who": "bob", "card": "card-2"}, frame=b"\0" + schema_id.to_bytes(4))
    table.until(records=5)
    table.until_current()
    assert ask(f"SELECT sum(total), count(_value->>'id') FROM {table.name}")[0] == [[5.3, 4]]
    assert ask(f"SELECT sum(total), count(*) FROM {table.name}_current")[0] == [[5.2, 4]]
    assert [(row["id"], row["amount"]) for row in derived.rows(4)] == [("a", "5"), ("b", "0.1"), ("c", "many"), ("b", "0.2")]

    trim(portal.node, topic)
    assert "columns" in doubts(erase_and_wait(portal.node, topic, "ann-canary"))
    table.until(state="current", records=4)
    answered(shop.account.call("PATCH", f"topics/{topic}", {"maskedFields": ["card?", "votes?"]}))
    table.accept_loss()
    table.until(state="current")
    until(lambda: "card-" not in (files := stored(table.folder())) and "canary" not in files, "no file has the values")
    assert rows(table, "id", "store") == [("b", "Rome"), ("c", None), (None, None), ("b", None)]
