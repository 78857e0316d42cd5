# SPDX-License-Identifier: Apache-2.0
"""The tables and rows that an earlier build has stored are served, continued and erased by today's."""

import json

from harness.clocks import clock_at
from harness.erasure import erase_and_wait
from harness.lake.sales import PROMPT, rows, stored, write
from harness.lake.workers import Table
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
