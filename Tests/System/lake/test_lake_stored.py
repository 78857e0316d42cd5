# SPDX-License-Identifier: Apache-2.0
"""The tables, rows and totals that an earlier build has stored are served, continued and erased by today's."""

import json
from datetime import UTC, datetime

from harness.clocks import clock_at
from harness.erasure import erase_and_wait
from harness.http_reads import value_of
from harness.lake.sales import PROMPT, rows, stored, write
from harness.lake.workers import Table, produce
from harness.portal.api import Account
from harness.portal.tenant_clients import answered
from harness.releases import RELEASED, WRITTEN_AT, unpack
from harness.waiting import until


def test_a_stored_table_keeps_its_rows_masks_and_offsets(own_node, tmp_path):
    unpack(RELEASED / "lake-1.tar.zst", tmp_path)
    expected = json.loads((tmp_path / "expected.json").read_text())
    node = own_node(data=tmp_path / "data", settings=PROMPT, environment=clock_at(WRITTEN_AT, tmp_path))
    account, topic = Account(f"http://127.0.0.1:{node.portal_port}"), expected["topic"]
    account.session.headers["authorization"] = expected["authorization"]
    until(lambda: account.get(f"topics/{topic}/table").ok)
    table = Table(account, topic)
    until(lambda: table.load().schema().find_field("_type").doc, "the table is migrated")
    answer = answered(account.post("sql", {"query": expected["query"]}))
    assert [row[:-1] for row in answer["rows"]] == expected["rows"]
    assert answer["columns"][-1] == "_key_hash" and None not in rows(table, "_key_hash")

    # The broker refuses a timestamp that is an hour ahead of its own clock.
    write(node, topic, "eve", timestamp=int(WRITTEN_AT.timestamp()) * 1_000)
    table.until(state="current", records=4, gaps=[])
    assert str(table.load().metadata.table_uuid) == expected["uuid"]
    assert erase_and_wait(node, topic, "bob-canary")["verdict"]["result"] == "passed"
    table.until(state="current", records=3)
    assert rows(table, "_offset", "customer") == [(2, "cy"), (3, "dan"), (4, "eve")]
    assert not any(text in stored(table.folder()) for text in ("canary", "card of"))


def test_stored_totals_continue_without_their_input(own_node, tmp_path):
    unpack(RELEASED / "aggregate-1.tar.zst", tmp_path)
    now = datetime(2027, 1, 10, 4, tzinfo=UTC)
    node = own_node(data=tmp_path / "data", settings=PROMPT, environment=clock_at(now, tmp_path))
    sales = [{"store": store, "day": "2027-01-09", "sku": "C", "qty": 3, "price": 3.0} for store in ("Rome", "Köln/Süd")]
    produce(node.bootstrap, "shop0.sales", map(json.dumps, sales), timestamp=int(now.timestamp()) * 1_000)

    def totals():
        rows = [value_of(node.registry, "shop0.sold", f"{store}/2027-01-09") or {} for store in ("Rome", "K%C3%B6ln%2FS%C3%BCd")]
        return [[row.get(name) for name in ("units", "price", "best", "articles", "spread")] for row in rows]
    until(lambda: totals() == [[10, 2.25, "B", 3, 1.53], [4, 3.5, "C", 2, 1.41]], facts=totals)
