# SPDX-License-Identifier: Apache-2.0
"""People and programs ask questions in SQL, and get no more than their grants allow."""

import json
import socket
import struct
from contextlib import closing, suppress
from pathlib import Path

import pytest
import requests

from harness.clocks import clock_of_run
from harness.lake.workers import sql
from harness.portal.api import Pages, Portal
from harness.portal.command_line import tool
from harness.portal.tenant_clients import Team, answered
from harness.producer import Producer
from harness.waiting import until

PORTAL_SETTINGS = {
    "myelin.audit.enable": "true", "myelin.sql.max.rows": 50, "myelin.sql.timeout.ms": 120_000, "myelin.sql.cache.bytes": 40 << 20}
SECRET = "ann.lee@example.org"
ENDLESS = "SELECT sum(hash(range)) FROM range(1000000000000000)"


def table(team, name, records, **settings):
    """A topic with these records and a table that has them."""
    topic = team.topic(name)
    fields = [{"name": field, "type": "long" if isinstance(value, int) else "string"} for field, value in records[0].items()]
    schema = json.dumps({"type": "record", "name": "Row", "fields": fields})
    assert team.account.post(f"topics/{topic}/schemas/value/versions", {"schema": schema}).ok
    if settings:
        answered(team.account.call("PATCH", f"topics/{topic}", settings))
    for record in records:
        answered(team.account.post(f"topics/{topic}/records", {"value": json.dumps(record)}), 201)
    answered(team.account.call("PUT", f"topics/{topic}/table", {"lagSeconds": 1}))
    until(lambda: team.get(f"topics/{topic}/table")["records"] == len(records))
    return topic


def audited(portal, text, *filters):
    return [entry for entry in map(json.dumps, portal.audit("--action", "Query", *filters)) if text in entry]


def engines(portal):
    """The ids of the node's children that have become DuckDB."""
    found = []
    for path in Path(f"/proc/{portal.node.process.pid}/task").glob("*/children"):
        try:
            found += [child for child in path.read_text().split() if Path(f"/proc/{child}/comm").read_text() == "duckdb\n"]
        except OSError:
            continue
    return found


class Shop:
    def __init__(self, portal):
        self.team, self.places = Team(portal, "shop"), Team(portal, "places")
        sales = [("=1+1", 2**63 - 1), ("Rome", 5), ("Rome", 7)]
        self.orders = table(
            self.team, "orders", [{"store": store, "cents": cents, "email": SECRET} for store, cents in sales], maskedFields=["email"])
        self.stores = table(self.places, "stores", [{"store": "Rome", "country": "Italy"}])
        self.sums = f"SELECT store, sum(cents) AS cents FROM {self.orders} GROUP BY store ORDER BY store"


@pytest.fixture(scope="module")
def shop(portal):
    return Shop(portal)


def test_a_person_asks_for_access_and_joins_the_tables_of_two_teams(portal, shop):
    analyst = shop.places.account.read_only()
    query = f"SELECT country, sum(cents) FROM {shop.orders} JOIN {shop.stores} USING (store) WHERE store <> '{SECRET}' GROUP BY ALL"
    assert f"myelin request access me {shop.orders}" in sql(analyst, query, 403)["detail"]
    assert sql(analyst, "show tables;")["rows"] == [[shop.stores]]
    request = answered(shop.places.account.post(f"topics/{shop.orders}/access", {"purpose": "SQL"}), 202)["request"]
    answered(shop.team.account.post(f"requests/{request}/approve"))
    answer = sql(analyst, query)
    assert (answer["columns"], answer["rows"], answer["isCut"]) == (["country", "sum(cents)"], [["Italy", 12]], False)
    assert [(one["name"], "completeUntil" in one) for one in answer["tables"]] == [(shop.stores, True), (shop.orders, True)]
    everything = json.dumps(sql(analyst, f"FROM {shop.orders}"))
    assert "Rome" in everything and SECRET not in everything
    answered(shop.team.account.post(f"requests/{request}/revoke"))
    sql(analyst, query, 403)
    until(lambda: len(audited(portal, "USING", "--outcome", "denied")) == 2)
    (entry,) = until(lambda: audited(portal, "USING", "--outcome", "done"))
    assert "WHERE store <> ? GROUP BY ALL" in entry and analyst.email in entry and SECRET not in entry


def test_a_mask_that_is_set_on_the_cluster_holds_for_the_next_request(portal, shop):
    account, topic = shop.team.account, table(shop.team, "guests", [{"id": 7, "email": SECRET}])
    address = f"{account.address}/iceberg/v1/namespaces/{shop.team.name}/tables/guests"
    assert '"email"' in account.session.get(address).text
    portal.node.myelin("topic", "alter", topic, "--set", "myelin.masked.fields=email")
    loaded = account.session.get(address)
    assert loaded.status_code == 403 or all('"email"' not in json.dumps(one) for one in loaded.json()["metadata"]["schemas"])
    assert SECRET not in account.post("sql", {"query": f"FROM {topic}"}).text


def test_a_query_reads_nothing_but_tables(shop, tmp_path):
    (tmp_path / "notes.csv").write_text(f"email\n{SECRET}\n")
    for query, status in (
        (f"FROM read_csv('{tmp_path}/notes.csv')", 422), (f"COPY {shop.orders} TO '{tmp_path}/out.csv'", 422),
        ("SELECT getenv('PATH')", 422), ("FROM information_schema.tables", 404), (f"SELECT email FROM {shop.orders}", 422),
    ):
        assert SECRET not in sql(shop.team.account, query, status)["detail"]
    assert [path.name for path in tmp_path.iterdir()] == ["notes.csv"]


def test_the_tool_and_an_agent_get_exact_and_bounded_answers(portal, shop, tmp_path):
    (tmp_path / "sums.sql").write_bytes(f"\ufeff{shop.sums};\r\n".encode("utf-16-le"))
    shown = tool(portal, shop.team.account, "sql", "--file", str(tmp_path / "sums.sql"), "--format", "csv")
    assert shown.stdout.splitlines() == ["\ufeffstore,cents", f"\"'=1+1\",'{2**63 - 1}", "Rome,12"]
    long = tool(portal, shop.team.account, "sql", "SELECT 1::HUGEINT << 100 FROM range(51)", "--output", "json")
    assert json.loads(long.stdout)["rows"] == 50 * [[2**100]] and "cut off" in long.stderr and long.returncode == 1
    for options, expected in (([], (0, 52)), (["--max", "5"], (0, 6))):
        export = tool(portal, shop.team.account, "sql", "FROM range(51)", "--format", "csv", *options)
        assert (export.returncode, len(export.stdout.splitlines())) == expected
    call = {"name": "query_sql", "arguments": {"query": "SELECT repeat('x', 10000) FROM range(9)"}}
    agent = shop.team.account.read_only()
    reply = agent.session.post(agent.mcp_url, json={"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": call})
    answer = reply.json()["result"]["structuredContent"]
    assert len(answer["rows"]) == 3 and answer["isCut"]


def test_the_tool_prints_the_hints_of_an_error_on_their_own_lines(portal, shop):
    refused = tool(portal, shop.team.account, "sql", "SELECT sale.stor FROM (SELECT {'store': 1} AS sale)")
    problem, hint = refused.stderr.splitlines()
    assert refused.returncode == 1 and 'Could not find key "stor"' in problem and '"store"' in hint


def test_an_export_has_all_rows_or_is_refused_before_its_first_byte(portal, shop):
    account, query = shop.team.account, "SELECT range AS id, repeat('x', 100) AS note FROM range({})"
    expected = ["\ufeffid,note", *(f"{number},{100 * 'x'}" for number in range(6_000))]
    assert tool(portal, account, "sql", query.format(6_000), "--format", "csv").stdout.splitlines() == expected
    assert Pages(portal.address, account).submit("/sql", "/sql", query=query.format(6_000), format="csv").splitlines() == expected
    assert "myelin.sql.cache.bytes" in sql(account, query.format(400_000), 422, format="csv")["detail"]
    late = tool(portal, account, "sql", "SELECT if(range < 9000, 'a', error('late')) FROM range(9001)", "--format", "csv")
    assert (late.returncode, late.stdout) == (1, "") and "late" in late.stderr


def test_a_revocation_breaks_an_export_off(portal, shop):
    analyst = Team(portal, "analysts").account
    request = answered(analyst.post(f"topics/{shop.stores}/access", {"purpose": "SQL"}), 202)["request"]
    answered(shop.places.account.post(f"requests/{request}/approve"))
    query = f"SELECT repeat(store, 25000) FROM {shop.stores}, range(300)"
    until(lambda: analyst.post("sql", {"query": f"FROM {shop.stores}"}).ok)
    # The sockets hold only a part of the 30 MB, so the portal waits for this reader.
    with analyst.session.post(f"{analyst.address}/api/v1/sql?format=csv", json={"query": query}, stream=True) as export:
        assert export.status_code == 200
        answered(shop.places.account.post(f"requests/{request}/revoke"))
        with pytest.raises(requests.exceptions.ChunkedEncodingError):
            list(export.iter_content(1 << 20))


def test_an_export_loads_back_with_its_values(portal, shop, tmp_path):
    query = """
        SELECT *, 1712238412889 AS time, '1712238412889' AS code, {'a': [id]} AS nested, '{"a":1}' AS text
        FROM (VALUES (1712238412889, '01067', '=1+1', ''), (7, '10115', $$'tis$$, ' a ')) AS t(id, zip, formula, note)"""
    rows = json.loads(tool(portal, shop.team.account, "sql", query, "--output", "json").stdout)["rows"]
    (tmp_path / "export.csv").write_text(tool(portal, shop.team.account, "sql", query, "--format", "csv").stdout)
    copy = shop.team.topic("copy", partitions=1)
    portal.node.myelin("topic", "produce", copy, "--input", "csv", "--file", str(tmp_path / "export.csv"))
    assert [list(json.loads(line).values()) for line in portal.node.myelin("topic", "consume", copy).stdout.splitlines()] == rows


@pytest.mark.parametrize(("form", "option"), [("csv", "csv"), ("jsonl", "records")])
def test_a_download_loads_back_with_its_bytes_and_the_texts_that_look_like_them(portal, shop, tmp_path, form, option):
    source, copy = (shop.team.topic(f"{name}-{form}", partitions=1) for name in ("bytes", "bytes-copy"))
    producer = Producer({"bootstrap.servers": portal.node.bootstrap})
    for part in (b"\xff", rb"\xff", rb"\x5cxff", b"a\0\\"):
        producer.produce(source, part, part, headers=[("h", part), (r"\xff", b"")])
    event = {"before": {"id": 1}, "after": {"id": 2}, "source": {"connector": "mysql", "name": "db", "table": "t"}, "op": "u"}
    producer.produce(source, json.dumps(event), b"k", headers=[("h", b"a, b"), ("h", None)])
    assert producer.flush() == 0
    (tmp_path / "download").write_bytes(shop.team.account.get(f"topics/{source}/records/download?format={form}").content)
    portal.node.myelin("topic", "produce", copy, "--input", option, "--file", str(tmp_path / "download"))

    def records(topic):
        lines = portal.node.myelin("topic", "consume", topic, "--output", "json").stdout.splitlines()
        return sorted(json.dumps(json.loads(line) | {"topic": None, "offset": None}) for line in lines)

    assert records(copy) == records(source) and len(records(copy)) == 5


def test_a_rounded_number_is_read_only_with_a_cast(shop):
    account, topic = shop.team.account, shop.team.topic("amounts")
    schema = json.dumps({"type": "object", "properties": {"n": {"type": "number"}}})
    assert account.post(f"topics/{topic}/schemas/value/versions", {"schema": schema, "format": "JSON"}).ok
    answered(account.post(f"topics/{topic}/records", {"value": '{"n": 9007199254740993}'}), 201)
    answered(account.call("PUT", f"topics/{topic}/table", {"lagSeconds": 1}))
    until(lambda: shop.team.get(f"topics/{topic}/table")["records"] == 1)
    assert "cast n::DOUBLE" in sql(account, f"SELECT n FROM {topic}", 422)["detail"]
    assert sql(account, f"SELECT n::DOUBLE FROM {topic}")["rows"] == [[2**53]]
    assert sql(account, f"SELECT _rest->>'n' FROM {topic}")["rows"] == [[str(2**53 + 1)]]


def test_a_runaway_query_is_confined_and_ends_when_its_caller_leaves(portal, shop):
    body = json.dumps({"query": ENDLESS})
    # The audit log would merge this failure with the recent ones of the team's account.
    account = portal.account()
    sql(shop.team.account, "SELECT 1")
    idle = set(engines(portal))
    with socket.create_connection(("127.0.0.1", portal.node.portal_port)) as connection:
        # Closing then resets the connection. A client that only ends its output may still wait for the answer.
        connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        connection.sendall(
            f"POST /api/v1/sql HTTP/1.1\r\nHost: portal\r\nAuthorization: {account.session.headers['authorization']}\r\n"
            f"Content-Length: {len(body)}\r\n\r\n{body}".encode())
        assert sql(shop.team.account, "SELECT 1")["rows"] == [[1]]

        def seen():
            try:
                process = Path("/proc", sorted(set(engines(portal)) - idle)[0])
                return (process / "environ").read_text(), len(list((process / "fd").iterdir())), (process / "status").read_text()
            except (IndexError, OSError):
                return None

        environment, descriptor_count, status = until(seen)
        assert environment == (f"LD_PRELOAD={clock_of_run()}\0" if clock_of_run() else "")
        # The three standard streams, its input as inherited and as opened, and a library that it may be loading.
        assert descriptor_count <= 6 and "NoNewPrivs:\t1" in status
    until(lambda: audited(portal, "hash(range)"))
    until(lambda: set(engines(portal)) <= idle)


def test_the_page_shows_a_result_as_text_and_leads_to_the_request_for_access(portal, shop):
    pages = Pages(portal.address, shop.team.account)
    assert shop.orders in pages.text("/sql") and shop.stores not in pages.text("/sql")
    assert "cents" in pages.text(f"/sql/columns?table={shop.orders}")
    assert "country" not in pages.text(f"/sql/columns?table={shop.stores}")
    page = pages.submit("/sql", "/sql", query=f"SELECT '<b>' || store, count(*) AS n FROM {shop.orders} GROUP BY ALL", preview=1)
    assert "&lt;b&gt;Rome" in page and "<b>Rome" not in page and ">&lt;b&gt;Rome</text>" in page and "Up to date" in page
    assert f"/topics/{shop.stores}/access" in pages.submit("/sql", "/sql", query=f"FROM {shop.stores}", preview=1)


@pytest.mark.long
def test_the_editor_completes_names_and_marks_an_error_at_its_place(portal, shop, browser):
    def type_and_see(text: str, completion: str) -> None:
        for letter in text:
            browser.call("Input.insertText", text=letter)
        browser.wait_for(".complete:not([hidden]) [aria-selected=true]", completion)

    browser.sign_in(shop.team.account)
    browser.visit("/sql")
    browser.fill("#query", "SELECT count(*) FROM ")
    type_and_see("ord", shop.orders)
    browser.press("Enter")
    type_and_see(" o\nWHERE o.", "store")
    assert "email" not in browser.text(".complete") and "email masked" in browser.wait_for(".tree", "email")
    browser.check()
    type_and_see("ce", "cents bigint")
    browser.press("Tab")
    assert browser.run("document.activeElement.value") == f"SELECT count(*) FROM {shop.orders} o\nWHERE o.cents"
    browser.call("Input.insertText", text=" > length('🙂') + o.price")
    browser.press("Tab")
    assert browser.run("document.activeElement.id") != "query"

    browser.click("=Run")
    assert "(line 2, column 31)" in browser.text("#query-help")
    assert browser.run("[...document.querySelectorAll('.painted .fault')].map(one => one.textContent).join('')") == "o.price"
    browser.fill("#query", f"SELECT store, count(*) AS orders FROM {shop.orders} GROUP BY store")
    browser.click("=Run")
    assert "Rome" in browser.text(".result tbody") and not browser.run("document.querySelector('.plot').checkVisibility()")
    browser.examine("sql")


@pytest.mark.long
def test_a_new_mask_or_a_deletion_empties_the_cache_of_a_bucket_without_a_query(bucket, tmp_path, monkeypatch):
    for name, value in (bucket.environment | {"AWS_EC2_METADATA_DISABLED": "true"}).items():
        monkeypatch.setenv(name, value)
    settings = {name: value for name, value in bucket.settings.items() if name != "myelin.store.url"}
    with closing(Portal(tmp_path, **settings, **{"myelin.lake.url": bucket.settings["myelin.store.url"]})) as portal:
        team = Team(portal, "shop")
        topic = table(team, "orders", [{"id": 7, "email": SECRET}])

        def cached():
            found = set()
            for descriptor in Path(f"/proc/{portal.node.process.pid}/fd").iterdir():
                with suppress(OSError):
                    found.add(str(descriptor.readlink()))
            return {target for target in found if "/sql-cache/" in target and target.endswith(" (deleted)")}

        assert sql(team.account, f"SELECT email FROM {topic}")["rows"] == [[SECRET]]
        before = cached()
        assert sql(team.account, f"SELECT id FROM {topic}")["rows"] == [[7]] and before and cached() == before
        assert not list(tmp_path.rglob("sql-cache/*"))
        answered(team.account.call("PATCH", f"topics/{topic}", {"maskedFields": ["email"]}))
        assert SECRET not in team.account.post("sql", {"query": f"FROM {topic}"}).text
        until(lambda: not cached() & before)
        until(lambda: team.account.post("sql", {"query": f"FROM {topic}"}).ok)
        assert cached()
        assert team.account.call("DELETE", f"topics/{topic}/table?confirm=true").ok
        until(lambda: not cached())
