# SPDX-License-Identifier: Apache-2.0
"""Records in the portal: browsing, searching, following and sending, and the sample programs of topics with a schema."""

import csv
import html
import io
import json
import os
import re
import subprocess
import sys
from collections.abc import Callable
from contextlib import closing

import pytest
import requests

from harness.node import BINARIES
from harness.portal.api import Pages, Portal
from harness.portal.api_world import problem
from harness.portal.browser import Browser
from harness.portal.command_line import tool
from harness.portal.first_steps import run, sign_in, snippet
from harness.portal.schemas import EMAIL, ID, Team, found, parts, record, registry, tag
from harness.producer import Producer
from harness.waiting import PATIENCE, until

# 2026-03-01T12:00:00Z
NOON = 1_772_366_400_000
FOR_EVER = {"retention.ms": "-1"}
ORDER = record(
    ID, {"name": "amount", "type": {"type": "bytes", "logicalType": "decimal", "precision": 9, "scale": 2}},
    {"name": "placed", "type": {"type": "long", "logicalType": "timestamp-millis"}},
    {"name": "customer", "type": {"type": "record", "name": "Customer", "fields": [EMAIL, {"name": "city", "type": "string"}]}},
    {"name": "paid", "type": ["null", "boolean"], "default": None})
PORTAL_SETTINGS = {
    "myelin.audit.enable": "true", "group.initial.rebalance.delay.ms": 0, "myelin.usage.interval.ms": 200,
    "log.cleaner.backoff.ms": 200,
    "myelin.portal.banner": "Fernhill Stores and its 90 days of history are made up. Only the traffic since the demo started is real."}


def order(number, email="ann@example.com", city="Rome"):
    return json.dumps({
        "id": number, "amount": 53.09, "placed": "2026-03-01T12:00:00.000Z", "customer": {"email": email, "city": city}})


def assert_the_tool_prints_what_the_api_lists(portal, team):
    for form, options in (("encoded", []), ("plain", ["--readable"])):
        printed = tool(portal, team.account, "topic", "consume", team.topic, "-o", "json", *options)
        assert [
            (one["offset"], one["key"], one["value"], {header["name"]: header["value"] for header in one["headers"]})
            for one in map(json.loads, printed.stdout.splitlines())
        ] == [(one["offset"], one.get("key"), one.get("value"), one["headers"]) for one in found(team, order="oldest", whole="true", form=form)]


@pytest.fixture(scope="module")
def window():
    browser = Browser()
    yield browser
    browser.close()


@pytest.fixture
def browse(portal, window):
    """Opens a page below a team's topic, as its member."""
    def as_member_of(team, page):
        window.call("Network.clearBrowserCookies")
        window.show(1280)
        sign_in(window, portal, team.account.email)
        window.open(f"{portal.address}/topics/{team.topic}{page}")
        return window

    return as_member_of


def numbers(team, **query):
    return [json.loads(item["value"])["id"] for item in found(team, **query)]


def send(team, value, **more):
    answer = team.account.post(f"topics/{team.topic}/records", {"value": value, **more})
    assert answer.status_code == 201, answer.text
    return answer.json()


def rows(browser):
    return browser.run("[...document.querySelectorAll('#records tbody tr')].map(row => row.innerText)")


def search(browser: Browser, text: str) -> None:
    browser.fill("#filter", text)
    browser.press("Enter", loads=True)


@pytest.fixture(scope="module")
def shop(portal):
    """Order n is at n seconds after noon, in partition n % 3. Each hundred has another codec."""
    team = Team(portal, partitions=3, settings=FOR_EVER)
    for hundred, codec in enumerate(["none", "gzip", "snappy", "lz4", "zstd"]):
        producer = Producer(team.key["clientConfig"] | {"compression.type": codec, "batch.num.messages": 20})
        for number in range(100 * hundred, 100 * hundred + 100):
            value = json.dumps({"id": number, "customer": {"city": "Köln" if number % 200 == 7 else "Rome"}})
            producer.produce(
                team.topic, value, f"order-{number % 250}", number % 3, timestamp=NOON + 1_000 * number,
                headers={"trace": f"t{number}"})
        assert producer.flush(PATIENCE) == 0
    return team


def test_records_come_in_the_order_of_their_time_and_each_once(shop):
    assert numbers(shop, limit=70) == list(range(499, -1, -1))
    assert numbers(shop, limit=70, order="oldest") == list(range(500))
    first = next(parts(shop, limit=2))
    assert (first["scanned"], first["remaining"]) == (2, 498)
    assert first["items"][0] == {
        "partition": 1, "offset": 166, "timestamp": "2026-03-01T12:08:19Z", "timestampMilliseconds": NOON + 499_000,
        "key": "order-249", "value": '{"id": 499, "customer": {"city": "Rome"}}', "headers": {"trace": "t499"}, "format": "text"}


@pytest.mark.parametrize("query, expected", [
    ({"key": "order-7"}, [257, 7]), ({"key": "order-7", "limit": 1}, [257, 7]), ({"key": "order"}, []),
    ({"contains": "KÖLN"}, [407, 207, 7]), ({"contains": '"id": 42,'}, [42]), ({"header": "trace=t12"}, [12]),
    ({"field": "customer.city=Köln", "partition": 0}, [207]), ({"field": "id=499"}, [499]),
    ({"field": "id>497"}, [499, 498]), ({"field": "id >= 207 and city != Rome", "limit": 1}, [407, 207]),
    ({"from": "2026-03-01T12:08:17Z"}, [497, 498, 499]), ({"to": "2026-03-01 13:00:01+01:00"}, [1, 0]),
    ({"from": NOON + 100_500, "to": NOON + 103_000}, [101, 102, 103]), ({"from": "1h"}, []),
    ({"from": "2026-03-01", "to": "2026-03-01", "key": "order-0"}, [0, 250]),
    ({"partition": 2, "offset": 164}, [494, 497]), ({"partition": 2, "offset": 1, "order": "newest"}, [5, 2]),
], ids=str)
def test_a_search_finds_what_it_names(shop, query, expected):
    assert numbers(shop, **query) == expected


def test_a_wrong_query_names_its_parameter_and_strangers_get_nothing(portal, shop):
    wrong = {"from": "lately", "partition": 3, "offset": -1, "order": "up", "cursor": "!", "limit": 0, "key": 2_000 * "k"}
    for name, value in wrong.items():
        assert problem(shop.account.get(f"topics/{shop.topic}/records", params={name: value}), 422)["field"] == name
    for condition, cause in (("id >", "no value"), ("idd > 5", "fields id, customer"), ("id > five", "has numbers")):
        for path in ("", "/download"):
            assert cause in problem(shop.account.get(f"topics/{shop.topic}/records{path}", params={"field": condition}), 422)["detail"]
    assert "has numbers" in next(parts(shop, field="id=abc"))["warnings"][0]
    assert shop.account.get(f"topics/{shop.topic}/records/download", params={"field": "id=abc"}).status_code == 200
    assert "names 'refund'" in next(parts(shop, field="refund=1"))["warnings"][0]
    problem(shop.account.get(f"topics/{shop.topic}/records/0/999"), 404)
    reader = Team(portal)
    for path in ("", "/0/0", "/download"):
        problem(reader.account.get(f"topics/{shop.topic}/records{path}"), 403)
    shop.let_in(reader, "read")
    assert reader.account.get(f"topics/{shop.topic}/records/0/0").json()["key"] == "order-0"
    problem(reader.account.post(f"topics/{shop.topic}/records", {"value": "1"}), 403)


def test_odd_records_show_sensibly_and_uncommitted_ones_not_at_all(portal):
    team = Team(portal)
    huge = "é" * 300_000
    for key, value in ((b"\0\0\0\7", b"\xff\0order"), (b"gone", None), (None, huge)):
        team.produce(value, key=key)
    producer = Producer(team.key["clientConfig"] | {"transactional.id": f"{team.name}.tx"})
    producer.init_transactions(PATIENCE)
    for value, end in (("aborted", producer.abort_transaction), ("committed", producer.commit_transaction), ("open", None)):
        producer.begin_transaction()
        producer.produce(team.topic, value)
        assert producer.flush(PATIENCE) == 0
        end and end(PATIENCE)
    until(lambda: len(found(team)) == 4)
    binary, tombstone, cut, committed = found(team, order="oldest", limit=1)
    assert (binary["key"], binary["value"], binary["format"]) == (r"\x00\x00\x00\x07", r"\xff\x00order", "binary")
    assert found(team, key=binary["key"]) == found(team, contains="ORDER") == [binary]
    assert tombstone["key"] == "gone" and "value" not in tombstone and committed["value"] == "committed"
    assert cut["isCut"] and len(cut["value"]) == 4_000
    assert team.account.get(f"topics/{team.topic}/records/0/2").json()["value"] == huge
    assert "There is no record at offset 3" in Pages(portal.address, team.account).text(f"/topics/{team.topic}/records/0/3")
    assert_the_tool_prints_what_the_api_lists(portal, team)

    team.produce("behind")
    records, pages = f"topics/{team.topic}/records", Pages(portal.address, team.account)
    hidden = "An open transaction hides the records from offset 7 on in partition 0"
    assert hidden in team.account.get(f"{records}?contains=behind").json()["warnings"][0]
    assert hidden in problem(team.account.get(f"{records}/0/8"), 409)["detail"]
    assert hidden in (page := pages.text(f"/{records}")) and "no more" not in page
    assert "warnings" not in team.account.get(f"{records}?offset=2&order=newest").json()
    assert hidden in problem(team.account.get(f"{records}/download"), 409)["detail"]
    producer.abort_transaction(PATIENCE)
    until(lambda: found(team, contains="behind"))
    assert "There are no more" in pages.text(f"/{records}")
    download = team.account.get(f"{records}/download")
    assert f'filename="{team.topic}.jsonl"' in download.headers["content-disposition"]
    assert [json.loads(line).get("value") for line in download.content.splitlines()] == ["behind", "committed", huge, None, binary["value"]]


def test_a_download_loads_back_with_its_headers_or_is_refused(portal: Portal) -> None:
    team, copy = Team(portal), Team(portal).topic
    producer = Producer(team.key["clientConfig"])

    def load(form: str) -> str:
        assert producer.flush(PATIENCE) == 0
        text = team.account.get(f"topics/{team.topic}/records/download", params={"format": form}).content.decode()
        return portal.node.myelin("topic", "produce", copy, "--input", form, input=text, check=False).stderr

    producer.produce(team.topic, b'{"n":1}', b"k", headers=[("z", b"1"), ("a", None), ("z", b"2")])
    said = load("csv")
    sent, loaded = (json.loads(portal.node.myelin("topic", "consume", topic, "--output", "json").stdout) for topic in (team.topic, copy))
    assert all(sent[part] == loaded[part] for part in ("key", "value", "headers", "timestamp")), said
    assert "--input records" in load("jsonl")


def test_a_download_has_all_records(portal: Portal) -> None:
    team, count = Team(portal), 16_000
    producer = Producer(team.key["clientConfig"])
    for number in range(count):
        producer.produce(team.topic, json.dumps({"n": number} | ({"late": True} if number == count - 1 else {})), partition=0)
    assert producer.flush(PATIENCE) == 0
    path = f"topics/{team.topic}/records/download"
    lines = team.account.get(path).content.splitlines()
    assert [json.loads(line)["offset"] for line in lines] == list(reversed(range(count)))
    header, *rows = team.account.get(path, params={"format": "csv", "order": "oldest"}).content.decode().splitlines()
    assert header.endswith("_key,n,_value,_headers") and [row.split(",")[4] for row in rows] == [str(number) for number in range(count)]
    # A field that the first records lack has no column, and is not lost.
    assert '""late""' in rows[-1]


def test_a_table_drops_the_padding_of_decimals_and_shows_markup_as_text(portal: Portal) -> None:
    team = Team(portal)
    team.produce('{"a": 12.500000000, "b": 1200, "c": 0.123450, "d": 1.5000e10, "<e>": "<b>1.5000"}')
    text = Pages(portal.address, team.account).text(f"/topics/{team.topic}/records?contains=<b>&record=0-0")
    assert re.findall(r'class="n"><bdi>([^<]*)</bdi></td>', text) == ["12.50", "1200", "0.12345", "1.5000e10"]
    # The panel has the text that the producer wrote.
    assert ">12.500000000<" in text and text.count("<mark>&lt;b&gt;</mark>1.5000") == 2 and "<e>" not in text


def test_headers_whose_names_differ_only_in_their_unicode_form_are_refused(portal):
    team = Team(portal)
    answer = team.account.post(f"topics/{team.topic}/records", {"value": "open", "headers": {"\u00e9": "1", "e\u0301": "2"}})
    assert problem(answer, 422)["field"].startswith("headers.")


def test_a_test_record_follows_its_key(portal):
    team = Team(portal, partitions=3)
    producer = Producer(team.key["clientConfig"])
    for partition in range(3):
        producer.produce(team.topic, "open", f"order-{7 + partition}", partition=2)
    assert producer.flush(PATIENCE) == 0
    until(lambda: len(found(team)) == 3)

    def send(**body):
        return team.account.post(f"topics/{team.topic}/records", body)

    assert [send(key=f"order-{number}", isTombstone=True).json()["partition"] for number in (7, 8, 9)] == [2, 2, 2]
    assert send(key="order-7", value="open", partition=1).json()["partition"] == 1
    assert problem(send(value="open", partition=3), 422)["field"] == "partition"
    assert [send(value="open").json()["partition"] for _ in range(2)] == [0, 0]
    # The portal keeps its producer, which has to notice what an operator changes.
    portal.node.myelin("topic", "alter", team.topic, "--partitions", "4", "--yes")
    assert send(value="open", partition=3).json() == {"partition": 3, "offset": 0}
    assert send(key="17", value="open", partition=3).json() == {"partition": 3, "offset": 1}
    portal.node.myelin("topic", "alter", team.topic, "--set", "myelin.key.format=long", "--yes")
    assert problem(send(key="order-7", value="open"), 422)["field"] == "key"


@pytest.mark.long
def test_a_search_crosses_large_records_and_the_gaps_of_compaction(portal, browse):
    """Many small records come last, so the scan backward guesses far too many of the large ones for its next step."""
    team = Team(portal, settings={"cleanup.policy": "compact", "segment.ms": "1", "min.cleanable.dirty.ratio": "0"})
    producer = Producer(team.key["clientConfig"] | {"linger.ms": 50})
    values = [*((f"large-{number}", 500_000) for number in range(46)), *((f"small-{number}", 1) for number in range(300))]
    for key, size in [("first", 1), *(("again", 1) for _ in range(100)), *values]:
        producer.produce(team.topic, size * "x", key, headers={key.partition("-")[0]: ""})
    assert producer.flush(PATIENCE) == 0
    until(lambda: team.produce("x", key="last") or len(found(team, key="again")) == 1)
    assert [item["offset"] for item in found(team, key="first")] == [0]
    assert next(parts(team, offset=1, limit=1))["items"][0]["offset"] == 100
    # The hits are more than one scan may hold, so the page has to go on by itself.
    assert "Search further" in Pages(portal.address, team.account).text(f"/topics/{team.topic}/records?header=large")
    browser = browse(team, "/records?header=large")
    browser.wait_for("#scan", "Found 46 records. Searched all")
    assert [row.split('\t')[3] for row in rows(browser)] == [f"large-{number}" for number in range(45, -1, -1)]


def test_a_masked_value_is_in_no_page_download_hit_or_answer(portal):
    secret = "planted@secret.example"
    team = Team(portal, classification="personal", maskedFields=["customer.email", "mail"])
    team.register(ORDER)
    send(team, order(1, secret), key=secret, headers={"mail": secret, "user": json.dumps({"mail": secret})})
    send(team, order(2, secret, city="Oslo"), key="order-2")
    for value in (order(3, secret), f"mail to {secret}", b"\xff" + secret.encode()):
        team.produce(value, headers={"raw": b"\xff" + secret.encode()})
    pages, records = Pages(portal.address, team.account), f"topics/{team.topic}/records"
    paths = [records, f"{records}?form=plain", f"{records}/download", f"{records}/download?format=csv", *(f"{records}/0/{offset}" for offset in range(5))]
    texts = [team.account.get(path).text for path in paths] + [pages.text(f"/{path}") for path in [*paths, f"{records}?live=1", f"{records}?record=0-0"]]
    assert all("•••" in text for text in texts)
    assert not any("planted" in text for text in [*texts, pages.text(f"/topics/{team.topic}")])
    assert_the_tool_prints_what_the_api_lists(portal, team)

    # A right guess has the same answer as a wrong one.
    for name, text in (("key", "{}"), ("contains", "{}"), ("field", "customer={}"), ("header", "mail={}")):
        right, wrong = (list(parts(team, **{name: text.format(guess)})) for guess in (secret, "other@secret.example"))
        assert right == wrong and not right[0]["items"]
        assert "masked" in problem(team.account.get(records, params={name: text.format("•••")}), 422)["detail"]
    for condition in (f"customer.email={secret}", "customer.email > p", "email > p", "email < p"):
        assert "is masked" in problem(team.account.get(records, params={"field": condition}), 422)["detail"]
    assert numbers(team, key="order-2") == numbers(team, contains="oslo") == [2]

    def searches():
        return [entry for entry in map(json.dumps, portal.audit("--action", "SearchRecords")) if team.topic in entry]

    until(lambda: len(searches()) == 12)
    assert all(team.account.email in entry and "planted" not in entry for entry in searches())
    # So has a count of matches, which reads on from a position.
    start = next(parts(team, limit=1))["end"]
    for text, count in ((secret, "No matches"), ("other@secret.example", "No matches"), ("oslo", "1 match")):
        assert f"<h2>{count}</h2>" in pages.text(f"/{records}?contains={text}&only=count&count={start}~0~0.0")
    until(lambda: len(searches()) == 15)
    schema = pages.text(f"/topics/{team.topic}/schemas/value")
    assert schema.count(">masked<") == 1 and "Masked, but not a field" in schema and "by <bdi>Ann Lee" in schema


def test_protobuf_does_not_tell_that_a_masked_field_is_zero(portal):
    team = Team(portal, maskedFields=["debt"])
    schema = team.register('syntax = "proto3"; message Loan { int64 id = 1; int32 debt = 2; bool paid = 3; }', format="PROTOBUF")
    for debt in (b"", b"\x10\x05"):
        team.produce(tag(schema) + b"\0\x08\x07" + debt)
    assert [item["value"] for item in found(team)] == 2 * ['{"id":"7","debt":"•••"}']
    assert [item["value"] for item in found(team, form="plain", field="paid = false")] == 2 * ['{"id":7,"debt":"•••","paid":false}']


def test_a_dead_letter_has_the_masks_of_its_original_topic(portal):
    team = Team(portal)
    # The producer may not read the origin, so the topic as a whole inherits nothing.
    origin = Team(portal).create("people", maskedFields=["email"])
    failure = {"__connect.errors.topic": origin, "__connect.errors.exception.message": "bad address planted"}
    for value, headers in (({"id": 1, "email": "planted"}, failure), ({"id": 2, "email": "public"}, {})):
        team.produce(json.dumps(value), headers=headers)
    text = team.account.get(f"topics/{team.topic}/records/download").text
    assert "planted" not in text and "public" in text
    assert_the_tool_prints_what_the_api_lists(portal, team)
    assert (numbers(team, contains="planted"), numbers(team, field="id=1")) == ([], [1])


@pytest.mark.long
def test_a_record_is_sent_by_the_schemas_and_the_tool_does_the_same(portal):
    team = Team(portal)
    team.register(ORDER)
    team.register('"string"', part="key")
    assert team.set(validation="payload").status_code == 200
    for body in ({"value": "hello"}, {"value": '{"id": 1}'}, {"key": "1"}, {"value": order(1), "isTombstone": True}):
        assert problem(team.account.post(f"topics/{team.topic}/records", body), 422)["field"] == "value"
    token = team.account.session.headers["authorization"].partition(" ")[2]

    def tool(*arguments):
        done = subprocess.run(
            [BINARIES / "myelin", "record", *arguments, team.topic, "--portal", portal.address, "--output", "json"],
            env=os.environ | {"MYELIN_TOKEN": token}, capture_output=True, text=True, timeout=PATIENCE)
        assert done.returncode == 0, done.stderr
        return json.loads(done.stdout)

    assert tool("send", "--key", "4711", "--value", order(4711), "--header", "trace=a=b") == {"partition": 0, "offset": 0}
    hit = tool("search", "--key", "4711", "--field", "amount=53.090")
    assert hit == tool("show", "--partition", "0", "--offset", "0")
    assert (hit["key"], hit["format"], hit["headers"]) == ('"4711"', "avro", {"trace": "a=b"})
    assert json.loads(hit["value"]) == json.loads(order(4711)) | {"paid": None}


@pytest.mark.parametrize("format, schema", [
    ("AVRO", ORDER), ("JSON", '{"type": "object", "properties": {"email": {"type": "string"}, "paid": {"type": "boolean"}}}'),
    ("PROTOBUF", 'syntax = "proto3"; package shop; message Order { string email = 1; repeated int64 items = 2; }'),
], ids=["Avro", "JSON", "Protobuf"])
@pytest.mark.long
def test_the_sample_programs_use_the_schema(portal, browse, tmp_path, format, schema):
    team = Team(portal)
    team.register(schema, format=format)
    assert team.set(validation="payload").status_code == 200
    if format == "PROTOBUF":
        (tmp_path / "record.proto").write_text(schema)
        subprocess.run([sys.executable, "-m", "grpc_tools.protoc", "-I.", "--python_out=.", "record.proto"], cwd=tmp_path, check=True)
    browser = browse(team, "/connect")
    until(lambda: "does not answer now" not in browser.text() or browser.open(browser.run("location.href")))
    assert '"store": "Rome"' not in browser.run("document.body.textContent")
    password = team.key["clientConfig"]["sasl.password"]
    done = run(snippet(browser, "Python"), "Python", tmp_path, PASSWORD=password)
    assert done.returncode == 0, done.stderr
    assert [item["format"] for item in found(team)] == [format.lower()]
    done = run(snippet(browser, "Python", "read") + "; break", "Python", tmp_path, PASSWORD=password)
    assert "ann@example.com" in done.stdout, done.stderr


# What a person came to do


@pytest.mark.long
def test_find_a_record_by_key_or_time(shop, browse):
    browser = browse(shop, "")
    browser.click("=Records")
    assert len(rows(browser)) == 50 and "order-249" in rows(browser)[0]
    browser.click("=Older records", loads=False)
    browser.wait_for("#scan", "100 records, newest first")
    assert len(rows(browser)) == 100

    search(browser, "KEY:“order-7”")
    browser.wait_for("#scan", "Found 2 records. Searched all 500 offsets.")
    assert browser.run("location.search") == "?key=order-7" and browser.text("#records mark") == "order-7"
    browser.run("window.isSamePage = true")
    for key in ("j", "ArrowDown", "k", "Enter"):
        browser.press(key)
    assert "trace t257" in browser.wait_for("#record", '"id": 257')
    browser.run("navigator.clipboard.writeText = text => { window.copied = text }; null")
    browser.click("=Copy JSON", loads=False)
    assert json.loads(browser.run("copied")) == {"id": 257, "customer": {"city": "Rome"}}
    browser.press("j")
    browser.wait_for("#record", '"id": 7,')
    browser.click("#record [data-step='-1']", loads=False)
    browser.wait_for("#record", '"id": 257')
    assert browser.run("[isSamePage, location.search]") == [True, "?key=order-7&record=2-85"]
    browser.check()
    browser.screenshots("records-search")
    browser.press("Escape")
    browser.press("f")
    assert browser.run("[document.querySelector('#record'), location.search, document.activeElement.id]") == [None, "?key=order-7", "filter"]
    browser.click("#records tbody td:last-child", loads=False)
    browser.wait_for("#record", '"id": 257')
    browser.click("#record dd a")
    assert browser.run("location.pathname").endswith("/records/2/85") and '"id": 257' in browser.text()
    browser.check()

    browser.click("=Records")
    search(browser, "from:noon")
    assert "is not a time" in browser.text("#filter-problem") and browser.run("filter.value") == "from:noon"
    search(browser, "2026-03-01 12:08:18")
    assert [row.split()[-2:] for row in rows(browser)] == [["498", "Rome"], ["499", "Rome"]]
    assert not browser.errors


def test_the_histogram_counts_what_was_read_or_the_offsets_and_marks_the_rest(portal: Portal, shop: Team) -> None:
    pages = Pages(portal.address, shop.account)

    def page(query: str) -> str:
        return pages.text(f"/topics/{shop.topic}/records{query}")

    def bars(text: str) -> list[str]:
        return re.findall(r'aria-label="[\d:]+ UTC, (\d+|no data)', text)

    def link(text: str, pattern: str) -> str:
        return html.unescape(re.search(pattern.replace("QUERY", r'/topics/[^"?]+(\?[^"]+)'), text)[1])

    latest = page("")
    assert "About 500 records" in latest and bars(latest) == 33 * ["15"] + ["5"]
    narrowed = page(link(latest, '<a href="QUERY" tabindex="-1" aria-label="12:01:00'))
    assert ">15 records<" in narrowed and bars(narrowed) == 15 * ["1"] and "12:01:00 to 12:01:14.999" in narrowed

    first = page("?field=id>=100")
    assert "50 matches so far" in first and "Not searched yet" in first and bars(first)[0] == "no data"
    assert sum(int(bar) for bar in bars(first) if bar != "no data") == 50
    assert "100 matches so far" in page(link(first, 'rel="next" href="QUERY"'))
    counted = page(link(first, 'id="count" href="QUERY"'))
    assert ">400 matches<" in counted and "Not searched yet" not in counted and sum(map(int, bars(counted))) == 400


@pytest.mark.long
def test_records_come_first_and_need_no_scripts(portal: Portal, shop: Team, browse: Callable[[Team, str], Browser]) -> None:
    visible = """[...document.querySelectorAll('#records tbody a')].filter(link => {
        const box = link.getBoundingClientRect()
        return [box.top + 1, box.bottom - 1].every(y => document.elementFromPoint(box.left + 1, y)?.closest('a') === link)
    }).length"""
    browser = browse(shop, "/records?field=id>=100&record=1-166")
    browser.wait_for("#summary", "400 matches")
    browser.run("document.body.style.fontFamily = 'DejaVu Sans'; document.documentElement.style.setProperty('--mono', 'DejaVu Sans Mono')")
    browser.show(1440)
    assert "made up" in browser.text(".site-banner") and browser.run("document.querySelector('#summary .plot').checkVisibility()")
    assert browser.run(visible) >= 18
    browser.press("Escape")
    browser.show(400)
    assert browser.run(f"scrollTo(0, 0), {visible}") >= 10

    with closing(Browser(scripts=False)) as plain:
        sign_in(plain, portal, shop.account.email)
        plain.open(f"{portal.address}/topics/{shop.topic}/records")
        search(plain, "köln id < 400")
        plain.click("=Columns", loads=False)
        plain.click("#columns label", loads=False)
        plain.click("=Apply")
        plain.click("#records tbody a")
        plain.click("#record [data-step='1']")
        assert plain.text("#records thead").split()[2:] == ["Offset", "Key", "id", "customer.city"]
        assert '"id": 7,' in plain.text("#record") and plain.text("#record mark") == "Köln" and len(rows(plain)) == 2
        plain.click("[aria-label='Remove the filter id < 400']")
        assert len(rows(plain)) == 3 and "Partition" not in plain.text("#records thead")


@pytest.mark.long
def test_ask_a_question_of_the_table_and_take_the_answer_along(portal, browse):
    team = Team(portal, maskedFields=["email"])
    team.register(ORDER)
    for number, (city, paid) in enumerate([("Rome", None), ("=1+1", True), ("007", False)]):
        send(team, json.dumps(json.loads(order(number, city=city)) | {"paid": paid}), key=str(number))
    assert [json.loads(found(team, **form)[0]["value"])["paid"] for form in ({}, {"form": "plain"})] == [{"boolean": False}, False]
    browser = browse(team, "/records")
    search(browser, "amount > lots")
    assert "that field has numbers" in browser.text("#filter-problem") and "Found" not in browser.text()
    search(browser, "amount>50 and placed < yesterday and paid != null")
    assert browser.text("#records thead").split()[5:] == ["id", "amount", "placed", "customer.email", "customer.city", "paid"]
    assert [row.split()[-3:] for row in rows(browser)] == [[8 * "•", "007", "false"], [8 * "•", "=1+1", "true"]]
    assert browser.run("[...document.querySelectorAll('#records tbody :first-child mark')].map(one => one.innerText)") == [
        "53.09", "2026-03-01T12:00:00.000Z", "false"]
    browser.screenshots("records-table")
    text = browser.run("fetch([...document.links].find(one => one.textContent == 'CSV').href).then(one => one.text())")
    assert [(line["amount"], line["customer.email"], line["customer.city"], line["paid"]) for line in csv.DictReader(io.StringIO(text))] == [
        ("53.09", "•••", "'007", "false"), ("53.09", "•••", "'=1+1", "true")]

    # A record with another field arrives.
    browser.click("=Records")
    browser.click("=Live tail")
    team.produce('{"coupon": "SPRING", "id": 9}')
    browser.wait_for("#records thead", "coupon")
    cells = browser.run("[...document.querySelectorAll('#records tbody tr')].map(row => [4, 10].map(place => row.cells[place].innerText))")
    assert cells == [["9", "SPRING"], ["2", ""], ["1", ""], ["0", ""]] and not browser.errors


@pytest.mark.long
def test_send_a_test_event_from_the_page(portal, browse):
    team = Team(portal, classification="personal", maskedFields=["customer.email"])
    team.register(ORDER)
    browser = browse(team, "/records")
    assert "no records yet" in browser.text("#scan")
    browser.click("=Send a test record")
    example = browser.run("document.querySelector('#value').value")
    browser.check()
    browser.screenshots("records-send")
    browser.fill("#key", "4711")
    browser.fill("#headers", "trace: 7f3a")
    browser.fill("#value", example.replace('"id"', '"number"'))
    browser.click("=Send the record")
    assert "'id'" in browser.text("#value-help") and browser.run("document.querySelector('#key').value") == "4711"
    browser.errors.clear()
    browser.fill("#value", example)
    browser.click("=Send the record")
    assert "stored at offset 0" in browser.text() and '"amount": 1.50' in browser.text() and "7f3a" in browser.text("#record .headers")

    browser.click("=Records")
    browser.click("=Live tail")
    for number in (2, 3):
        send(team, order(number, city=f"Town {number}"), key=str(number))
        browser.wait_for("#records", f"Town {number}")
    assert [f"Town {number}" in row for number, row in zip((3, 2, 1), rows(browser), strict=True)] == [True, True, False]
    browser.check()
    browser.screenshots("records-live")
    assert not browser.errors


@pytest.mark.long
def test_see_whom_a_schema_change_or_deletion_breaks(portal, browse):
    owner, reader = Team(portal, maskedFields=["email"]), Team(portal)
    owner.let_in(reader, "read", masked=False)
    reader.commit(owner.topic, f"{reader.name}.nightly")
    owner.register(record(ID, EMAIL))
    owner.produce(b"only ever written")
    until(lambda: len(owner.check(record(ID))["breaksReaders"]["applications"]) == 1)
    browser = browse(owner, "/schemas/value")
    browser.check()
    browser.screenshots("schema")
    browser.click("=Propose a change")
    browser.fill("#schema", record(ID))
    browser.wait_for("#verdict", "readers have to be updated first")
    [broken] = browser.run("[...document.querySelectorAll('#effects .rows li')].map(row => row.innerText)")
    assert reader.key["name"] in broken and f"{reader.name}.nightly" in broken
    browser.click("=Register it")

    def is_told(team, text):
        return any(one["about"] == owner.topic and text in one["text"] for one in team.account.get("notices").json()["items"])

    until(lambda: is_told(reader, "Version 2 of the schema") and is_told(owner, "breaks readers"))
    # A serializer registers past the portal.
    subject = f"{portal.node.registry}/subjects/{owner.topic}-value/versions"
    assert requests.post(subject, json={"schema": record()}, timeout=PATIENCE).ok
    until(lambda: is_told(reader, "Version 3 of the schema"))

    browser.open(f"{portal.address}/topics/{owner.topic}/edit")
    assert reader.key["name"] in browser.run("document.querySelector('form[action*=delete]').closest('section').textContent")


def test_a_record_that_is_too_large_is_reported_and_never_shown_unmasked(portal: Portal) -> None:
    team = Team(portal, maskedFields=["card"])
    producer = Producer(team.key["clientConfig"] | {"compression.type": "zstd", "message.max.bytes": 30_000_000})
    for value in (json.dumps({"card": "4711", "note": 25_000_000 * "x"}), '{"note": "x"}'):
        producer.produce(team.topic, value)
    assert producer.flush(PATIENCE) == 0
    search = list(parts(team, contains="x"))
    assert [item["offset"] for part in search for item in part["items"]] == [1]
    assert [text for part in search for text in part.get("warnings", [])] == [
        f"The record at offset 0 of {team.topic}-0 is too large to search, and was left out."]
    listed = next(parts(team, offset=0, limit=1))
    assert (listed["items"][0]["value"], listed["items"][0]["isCut"]) == ("•••", True)
    assert "too large to show" in listed["warnings"][0]
    printed = tool(portal, team.account, "topic", "consume", team.topic)
    assert (printed.returncode, printed.stdout) == (1, '•••\n{"note":"x"}\n') and "were cut" in printed.stderr


@pytest.mark.parametrize("way", ["long history", "reference", "origin", "inside bytes"])
def test_a_field_is_masked_under_each_name_that_the_brokers_know(portal, way):
    team, planted = Team(portal, maskedFields=["email"]), b"\x0eplanted"
    subject = f"{team.topic}-value" if way == "long history" else f"{team.create('people')}-value"

    def add(subject, schema, **more):
        return tag(registry(portal, "POST", f"subjects/{subject}/versions", {"schema": schema, **more}))

    def person(name, doc="", **more):
        return record({"name": name, "type": "string", "doc": team.name + doc, **more}, name="Person")

    # Only the second version tells that `contact` is the masked field, and no tag or alias of the last one does.
    registry(portal, "PUT", f"config/{subject}", {"compatibility": "NONE"})
    add(subject, person("email"))
    add(subject, person("contact", aliases=["email"]))
    for number in range(51 if way == "long history" else 2):
        value = add(subject, person("contact", str(number))) + planted
    if way == "reference":
        references = [{"name": "Person", "subject": subject, "version": 4}]
        value = add(f"{team.topic}-value", record({"name": "buyer", "type": "Person"}), references=references) + planted
    if way == "inside bytes":
        value = add(f"{team.topic}-value", record({"name": "payload", "type": "bytes"})) + bytes([2 * len(value)]) + value
    if way == "origin":
        # Another subject has the schema too, without its history.
        add(f"{team.topic}-value", person("contact", "1"))
        portal.node.myelin("topic", "alter", team.topic, "--set", f"myelin.copy.of=dead-letters:{team.name}.people")
    team.produce(value)
    (shown,) = team.account.get(f"topics/{team.topic}/records").json()["items"]
    assert shown["value"].startswith("{") and "planted" not in json.dumps(shown)
