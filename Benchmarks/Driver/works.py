# SPDX-License-Identifier: Apache-2.0
"""The work of the suite `interfaces`, for Myelin and for its peers.

Each function prepares what it needs, does the work within `desk.measured`, and then checks the answer. Its last arguments are
the desk and the size of the input, and the suite's table gives the others.
"""

import csv
import http.client
import io
import json
import socket
import struct
import time
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, closing, contextmanager
from typing import Any

import fastavro
import jsonschema_rs
from confluent_kafka import Consumer, KafkaError, KafkaException, TopicPartition

from Driver import records
from Driver.desk import SECONDS_MAX, Desk, program
from Driver.lake_bench import derive, parquet
from harness.http_reads import look_up
from harness.lake.workers import Table, sql
from harness.portal.api import PASSWORD, Pages
from harness.portal.receivers import HookServer
from harness.waiting import until

CONNECTION_COUNT = 32
EVENTS_PER_BATCH = 1_000
# Work that takes a few milliseconds is repeated, because Linux counts the time of ended children in hundredths of a second.
CALL_COUNT = 10
LOOKUP_COUNT = 1_000
MASKS = "myelin.masked.fields=email,phone"


def expect(found: object, wanted: object) -> None:
    assert found == wanted, f"the answer is {str(found)[:100]} instead of {str(wanted)[:100]}"


def expect_orders(desk: Desk, count: int, found: Sequence[Any]) -> None:
    """Takes each order as JSON or decoded."""
    def essence(order: Any) -> tuple[str, str]:
        order = order if isinstance(order, dict) else json.loads(order)
        return order["id"], order["customer"]["name"]
    expect(len(found), count)
    expect(sorted(map(essence, found)), sorted(map(essence, desk.data.rows(count))))


def exchange(port: int, calls: Sequence[tuple[str, bytes | None]], connection_count: int = 1) -> list[bytes]:
    """Takes paths, each with a body to post or without one. Every connection has one request in flight."""
    answers = []
    with ExitStack() as stack:
        connections = [stack.enter_context(closing(http.client.HTTPConnection("127.0.0.1", port, timeout=SECONDS_MAX)))
                       for _ in range(connection_count)]
        for first in range(0, len(calls), connection_count):
            wave = list(zip(connections, calls[first:first + connection_count], strict=False))
            for connection, (path, body) in wave:
                connection.request("POST" if body else "GET", path, body)
            for connection, _ in wave:
                answers.append((answer := connection.getresponse()).read())
                assert answer.status == 200, answers[-1]
    return answers


def in_python(work: Callable[[bytes], object], form: str, desk: Desk, count: int) -> None:
    """A library's work on each value, which has to succeed."""
    values = desk.data.values(count, form)
    work(values[0])
    with desk.measured(server=None, in_python=True):
        assert all(map(work, values))


def decode_avro(value: bytes) -> object:
    return fastavro.schemaless_reader(io.BytesIO(value), records.PARSED_AVRO)


def encode_avro(line: bytes) -> object:
    return records.as_avro(json.loads(line))


def is_valid_json(value: bytes, validator: Any = jsonschema_rs.validator_for(records.JSON_SCHEMA)) -> object:
    return validator.is_valid(json.loads(value))


# MARK: Writing

def produce(way: str, form: str, desk: Desk, count: int) -> None:
    topic, file = desk.topic(form), desk.file(count, "csv" if form == "csv" else "json")
    options = {"json": [], "csv": ["--input", "csv"]}.get(form, ["--schema", f"{topic}-value"])
    with desk.measured():
        desk.tool(way, "topic", "produce", topic, "--file", file, *options)
    expect(desk.stored(topic), count)


def produce_by_kcat(form: str, desk: Desk, count: int) -> None:
    """DuckDB first turns CSV into JSON."""
    topic, file = desk.topic(), desk.file(count, form)
    with desk.measured():
        if form == "csv":
            desk.duckdb(f"COPY (FROM '{file}') TO '{(file := file.with_suffix('.jsonl'))}'")
        desk.kcat("-P", "-t", topic, "-l", file)
    expect(desk.stored(topic), count)


def post_batches(form: str, desk: Desk, count: int) -> None:
    topic, values = desk.topic(form), desk.data.values(count)
    calls = [(f"/topics/{topic}/events", b"\n".join(values[first:first + EVENTS_PER_BATCH])) for first in range(0, count, EVENTS_PER_BATCH)]
    with desk.measured():
        exchange(desk.node.registry_port, calls)
    expect(desk.stored(topic), count)


def post_singly(form: str, connection_count: int, desk: Desk, count: int) -> None:
    topic = desk.once(("single", form), lambda: desk.fill(100, form))
    calls, before = [(f"/topics/{topic}/events", value) for value in desk.data.values(count)], desk.stored(topic)
    with desk.measured():
        exchange(desk.node.registry_port, calls, connection_count)
    expect(desk.stored(topic), before + count)


def post_to_nginx(desk: Desk, count: int) -> None:
    calls = [("/", value) for value in desk.data.values(count)]
    with desk.measured("nginx"):
        exchange(desk.nginx[1], calls, CONNECTION_COUNT)


def send_by_api(desk: Desk, count: int) -> None:
    topic = desk.once(("single", "avro"), lambda: desk.fill(100, "avro"))
    before = desk.stored(topic)
    with desk.measured():
        for value in desk.data.values(count):
            desk.account.post(f"topics/{topic}/records", {"value": value.decode()}).raise_for_status()
    expect(desk.stored(topic), before + count)


def validate(form: str, desk: Desk, count: int) -> None:
    topic, values, keys = desk.topic(form, "myelin.schema.validation=payload"), desk.data.values(count, form), desk.data.keys(count)
    # The broker compiles the schema for the first record.
    desk.write(topic, values[:1], keys[:1])
    with desk.measured():
        desk.write(topic, values, keys)
    try:
        desk.write(topic, [values[0][:9]], keys[:1])
    except KafkaException as error:
        expect(error.args[0].code(), KafkaError.INVALID_RECORD)
    expect(desk.stored(topic), count + 1)


def write_unchecked(form: str, desk: Desk, count: int) -> None:
    topic, values, keys = desk.fill(1, form), desk.data.values(count, form), desk.data.keys(count)
    with desk.measured():
        desk.write(topic, values, keys)
    expect(desk.stored(topic), count + 1)


def copy(way: str, desk: Desk, count: int) -> None:
    source, target = desk.filled(count), desk.topic()
    with desk.measured():
        if way == "kcat":
            desk.kcat("-C", "-t", source, "-e", "-K", "\t")
            desk.kcat("-P", "-t", target, "-K", "\t", "-l", desk.output)
        else:
            desk.tool(way, "topic", "copy", source, target, "--yes")
    desk.kcat("-C", "-t", target, "-e")
    expect_orders(desk, count, desk.lines())


def erase(subject: str, desk: Desk, count: int) -> None:
    topic, keys = desk.fill(count, "json", f"myelin.erasure.subject={subject}"), desk.data.keys(count)
    with desk.measured():
        desk.tool("rpc", "erase", "start", "--topic", topic, "--subject", keys[0], "--yes", "--wait")
    desk.kcat("-C", "-t", topic, "-e", "-f", "%k\n")
    expect(Counter(desk.lines()), Counter(key.encode() for key in keys if key != keys[0]))


# MARK: Reading

def consume(way: str, form: str, desk: Desk, count: int) -> None:
    topic = desk.filled(count, form)
    with desk.measured():
        if way == "kcat":
            desk.kcat("-C", "-t", topic, "-e")
        else:
            desk.tool(way, "topic", "consume", topic)
    expect_orders(desk, count, desk.lines())


def stream(desk: Desk, count: int) -> None:
    url = f"{desk.node.registry}/topics/{desk.filled(count)}/events?from=earliest&limit={count}"
    with desk.measured():
        desk.run(program("curl"), "--silent", "--show-error", "--fail", "--noproxy", "*", url)
    expect_orders(desk, count, [json.loads(line[6:])["value"] for line in desk.lines() if line.startswith(b"data: ")])


def subscribe(desk: Desk, count: int) -> None:
    topic, name = desk.filled(count), desk.name()
    found: list[Any] = []

    def has_all() -> bool:
        while hooks.posts:
            found.extend(record["value"] for record in hooks.posts.pop().body["records"])
        return len(found) >= count
    with HookServer() as hooks:
        with desk.measured():
            desk.tool("portal", "subscription", "create", f"{desk.team.name}.{name}", "--topic", topic, "--url", hooks.url, "--from", "earliest")
            until(has_all, "the receiver has all records", seconds=SECONDS_MAX)
        desk.account.call("DELETE", f"tenants/{desk.team.name}/subscriptions/{name}").raise_for_status()
    expect_orders(desk, count, found)


def read_masked(is_masked: bool, form: str, desk: Desk, count: int) -> None:
    """By kcat, as a reader with a masked grant or with a full one."""
    topic = desk.filled(count, form, MASKS)
    desk.once("reader", lambda: desk.node.myelin("user", "create", "reader", "--password-file", "-", input=f"{PASSWORD}\n"))
    desk.once(("grant", topic), lambda: desk.node.myelin(
        "acl", "allow", "--user", "reader", "--consume", "--masked", "--topic", topic, "--group", "reader"))
    login = ["security.protocol=SASL_PLAINTEXT", "sasl.mechanisms=SCRAM-SHA-512", "sasl.username=reader", f"sasl.password={PASSWORD}"]
    as_reader = ["-b", f"127.0.0.1:{desk.node.login_port}", *(f"-X{setting}" for setting in login)]
    words = [*(as_reader if is_masked else []), "-C", "-t", topic, "-e"]
    with desk.measured():
        desk.kcat(*words, "-f", "%o\n")
    expect(len(desk.lines()), count)
    desk.kcat(*words, "-c", "100")
    sample = desk.output.read_bytes()
    expect((b"SKU-" in sample, b"@example.com" in sample), (True, not is_masked))


def look_up_keys(desk: Desk, count: int) -> None:
    """A lookup fetches a whole batch, so the batches have the default size of Java's producer."""
    topic = desk.filled(count, "json", "cleanup.policy=compact", batch_bytes=16 << 10)
    latest, keys = dict(zip(desk.data.keys(count), desk.data.rows(count), strict=True)), desk.data.keys(LOOKUP_COUNT)
    # This waits for the index.
    look_up(desk.node.registry, topic, keys[0])
    with desk.measured():
        answers = exchange(desk.node.registry_port, [(f"/topics/{topic}/keys/{key}", None) for key in keys], CONNECTION_COUNT)
    expect(list(map(json.loads, answers)), [latest[key] for key in keys])


def get_from_nginx(desk: Desk, _: int) -> None:
    with desk.measured("nginx"):
        exchange(desk.nginx[1], [("/", None)] * LOOKUP_COUNT, CONNECTION_COUNT)


def open_page(path: str, text: str, desk: Desk, count: int) -> None:
    path, pages = path.format(desk.filled(count)), desk.once("pages", lambda: Pages(desk.portal.address, desk.account))
    with desk.measured():
        answers = [pages.session.get(pages.address + path) for _ in range(CALL_COUNT)]
    expect({(answer.status_code, text in answer.text) for answer in answers}, {(200, True)})


def run_list(way: str, noun: str, names: list[str], desk: Desk) -> None:
    with desk.measured():
        if way == "kcat":
            desk.kcat("-L")
        else:
            desk.tool(way, noun, "list")
    printed = desk.output.read_text()
    expect([name for name in names if name not in printed], [])


def list_topics(way: str, desk: Desk, count: int) -> None:
    run_list(way, "topic", [desk.once(("listed", number), desk.topic) for number in range(count)], desk)


def list_clients(way: str, desk: Desk, count: int) -> None:
    """The clients are anonymous, so no team sees them."""
    def connect(name: str) -> socket.socket:
        connection = desk.cleanup.enter_context(socket.create_connection(("127.0.0.1", desk.node.kafka_port), SECONDS_MAX))
        # Metadata, version 1, for no topics.
        request = struct.pack(f">hhih{len(name)}si", 3, 1, 1, len(name), name.encode(), 0)
        connection.sendall(len(request).to_bytes(4) + request)
        assert connection.recv(1 << 16)
        return connection
    names = [f"till-{number:04}" for number in range(count)]
    for name in names:
        desk.once(name, lambda: connect(name))
    run_list(way, "client", names, desk)


# MARK: Searching

def question(kind: str, desk: Desk, count: int) -> tuple[str, str, set[str]]:
    """The parameter of a search, its value, and the ids of the few orders that it has to find."""
    orders = desk.data.rows(count)
    customers = [order["customer"] for order in orders]
    rare = max(customers, key=lambda customer: int(customer["id"][2:]))
    if kind == "number":
        limit = sorted(order["total"] for order in orders)[-4]
        return "field", f"total > {limit}", {order["id"] for order in orders if order["total"] > limit}
    if kind in ("words", "accent"):
        street = next(text for one in customers if (text := one["address"]["street"]).isascii() == (kind == "words"))
        return "contains", street, {order["id"] for order in orders if order["customer"]["address"]["street"] == street}
    parameter, value = {
        "key": ("key", rare["id"]), "word": ("contains", rare["email"].partition("@")[0]), "email": ("contains", rare["email"]),
        "equal": ("field", f"customer.id = {rare['id']}")}[kind]
    return parameter, value, {order["id"] for order in orders if order["customer"]["id"] == rare["id"]}


def search(way: str, kind: str, form: str, desk: Desk, count: int) -> None:
    """The form `masked` is JSON with masks."""
    topic = desk.filled(count, "json", MASKS) if form == "masked" else desk.filled(count, form)
    parameter, value, wanted = question(kind, desk, count)
    hits: list[Any] = []
    cursor = ""
    with desk.measured():
        if way == "tool":
            desk.tool("portal", "record", "search", topic, f"--{parameter}", value, "--output", "json")
            hits = desk.lines()
        while way == "api" and cursor is not None:
            page = desk.team.get(f"topics/{topic}/records", **{parameter: value}, cursor=cursor)
            hits, cursor = hits + page["items"], page.get("next")
    expect((len(hits), {one for one in wanted if one in str(hits)}), (len(wanted), wanted))


def search_by_grep(kind: str, form: str, desk: Desk, count: int) -> None:
    topic, (parameter, value, wanted) = desk.filled(count, form), question(kind, desk, count)
    with desk.measured():
        desk.kcat("-C", "-t", topic, "-e", "-f", "%k\n" if parameter == "key" else "%s\n")
        desk.run("grep", "-aFx" if parameter == "key" else "-aFio", value, desk.output, LC_ALL="C")
    expect(len(desk.lines()), len(wanted))


def search_by_duckdb(kind: str, desk: Desk, count: int) -> None:
    file, (_, condition, wanted) = desk.file(count), question(kind, desk, count)
    field, operator, value = condition.split()
    column = "total: 'DOUBLE'" if kind == "number" else "customer: 'STRUCT(id VARCHAR)'"
    with desk.measured(server=None):
        desk.duckdb(f"SELECT id FROM read_json('{file}', columns={{id: 'VARCHAR', {column}}}) WHERE {field} {operator} '{value}'",
                    "-csv", "-noheader")
    expect(set(desk.output.read_text().split()), wanted)


# MARK: Tables and SQL

def make_table(desk: Desk, topic: str, form: str, count: int) -> Table:
    table = Table(desk.account, topic, 60, infer=form not in records.REGISTRATIONS)
    table.until(SECONDS_MAX, records=count, errorRecords=0)
    return table


def fill_table(form: str, desk: Desk, count: int) -> None:
    topic = desk.fill(count, form)
    with desk.measured():
        table = make_table(desk, topic, form, count)
    expect(sql(desk.account, f"SELECT count(DISTINCT id) FROM {table.name}")["rows"], [[count]])


def write_parquet(form: str, desk: Desk, count: int) -> None:
    file = desk.file(count, form)
    with desk.measured(server=None):
        desk.duckdb(f"COPY (FROM '{file}') TO '{file}.parquet' (COMPRESSION zstd, COMPRESSION_LEVEL 1)")
    desk.duckdb(f"SELECT count(DISTINCT id) FROM '{file}.parquet'", "-csv", "-noheader")
    expect(desk.lines(), [b"%d" % count])


def table_and_files(desk: Desk, count: int, form: str) -> tuple[str, str]:
    table = desk.once(("table", count, form), lambda: make_table(desk, desk.filled(count, form), form, count))
    return table.name, desk.once(("files", count, form), lambda: parquet(table))


def csv_rows(desk: Desk) -> list[list[str]]:
    return list(csv.reader(io.StringIO(desk.output.read_text("utf-8-sig"))))


def group(way: str, desk: Desk, count: int) -> None:
    """One psql sends all queries. The tool and DuckDB start for each."""
    table, files = table_and_files(desk, count, "trips")
    query = "SELECT origin, sum(line) FROM {} WHERE _timestamp > now() - INTERVAL 1 HOUR GROUP BY ALL"
    with desk.measured(server=None if way == "duckdb" else "node"):
        if way == "psql":
            desk.psql(*[query.format(table)] * CALL_COUNT)
        for _ in range(CALL_COUNT):
            if way == "api":
                rows = sql(desk.account, query.format(table))["rows"]
            elif way == "tool":
                desk.tool("portal", "sql", query.format(table), "--format", "csv")
            elif way == "duckdb":
                desk.duckdb(query.format(files), "-csv", "-noheader")
    sums: Counter[str] = Counter()
    for trip in desk.data.rows(count, "trips"):
        sums[trip["origin"]] += trip["line"]
    expect({town: int(total) for town, total in (rows if way == "api" else csv_rows(desk)) if town != "origin"}, sums)


def print_rows(way: str, desk: Desk, count: int) -> None:
    table, files = table_and_files(desk, count, "json")
    with desk.measured(server=None if way == "duckdb" else "node"):
        if way == "duckdb":
            desk.duckdb(f"SELECT * FROM {files}", "-column")
        else:
            desk.tool("portal", "sql", f"SELECT * FROM {table}")
    printed = set(desk.output.read_text().split())
    expect(sum(order["id"] in printed for order in desk.data.rows(count)), count)


def export(way: str, form: str, desk: Desk, count: int) -> None:
    """DuckDB exports the columns that a query of the table gives."""
    table, files = table_and_files(desk, count, form)
    names = desk.once(("columns", table), lambda: [row[0] for row in sql(desk.account, f"DESCRIBE {table}")["rows"]])
    select = "SELECT " + ", ".join(f'"{name}"' for name in names)
    with desk.measured(server=None if way == "duckdb" else "node"):
        if way == "duckdb":
            desk.duckdb(f"COPY ({select} FROM {files}) TO '{desk.output}.csv' (HEADER false)")
            desk.output.with_suffix(".csv").replace(desk.output)
        elif way == "psql":
            desk.psql(f"{select} FROM {table}")
        else:
            desk.tool("portal", "sql", f"{select} FROM {table}", "--format", "csv")
    ids = [row[names.index("id")] for row in csv_rows(desk)[way == "tool":]]
    expect(sorted(ids), sorted(str(row["id"]) for row in desk.data.rows(count, form)))


# MARK: Derived topics

# Each gives a number `n` for an `id`.
QUERIES = {
    "filter": "SELECT id, len(items) AS n, customer.address.city AS city, total FROM {} WHERE status <> 'RETURNED'",
    "aggregate": "SELECT customer.id AS id, count(*) AS n, max(total) AS most FROM {} GROUP BY ALL"}


def numbers(kind: str, orders: list[records.Record]) -> dict[str, int]:
    if kind == "aggregate":
        return Counter(order["customer"]["id"] for order in orders)
    return {order["id"]: len(order["items"]) for order in orders if order["status"] != "RETURNED"}


@contextmanager
def derived(desk: Desk, kind: str, source: str) -> Iterator[Callable[[int], None]]:
    """Runs a query. The function waits until its output is right for this many orders."""
    name = desk.name()
    found: dict[str, int] = {}
    output = derive(desk.team, name, QUERIES[kind].format(source))

    def await_output(count: int) -> None:
        wanted, deadline = numbers(kind, desk.data.rows(count)), time.monotonic() + SECONDS_MAX
        while found != wanted:
            assert time.monotonic() < deadline, f"the output has {len(found)} rows, and differs from the {len(wanted)} right ones"
            rows = [json.loads(message.value() or b"") for message in consumer.consume(10_000, 0.05) if not message.error()]
            found.update((row["id"], row["n"]) for row in rows)
    try:
        with closing(Consumer(desk.node.client | {"group.id": name, "enable.auto.commit": False})) as consumer:
            partitions = consumer.list_topics(output, SECONDS_MAX).topics[output].partitions
            consumer.assign([TopicPartition(output, partition, 0) for partition in partitions])
            yield await_output
    finally:
        desk.account.call("DELETE", f"tenants/{desk.team.name}/derived-topics/{name}").raise_for_status()


def catch_up(kind: str, desk: Desk, count: int) -> None:
    source = desk.filled(count)
    with ExitStack() as query, desk.measured():
        query.enter_context(derived(desk, kind, source))(count)


def query_file(kind: str, desk: Desk, count: int) -> None:
    query = QUERIES[kind].format(f"'{desk.file(count)}'")
    with desk.measured(server=None):
        desk.duckdb(f"COPY ({query}) TO '{desk.output}.jsonl'")
    rows = map(json.loads, desk.output.with_suffix(".jsonl").read_bytes().splitlines())
    expect({row["id"]: row["n"] for row in rows}, numbers(kind, desk.data.rows(count)))


def trickle(kind: str | None, desk: Desk, count: int) -> None:
    """One record a second, to a topic with a query that has caught up, or without a query."""
    first = 100
    source = desk.fill(first)
    with ExitStack() as query:
        await_output = query.enter_context(derived(desk, kind, source)) if kind else lambda count: expect(desk.stored(source), count)
        await_output(first)
        with desk.measured():
            for value in desk.data.values(first + count)[first:]:
                exchange(desk.node.registry_port, [(f"/topics/{source}/events", value)])
                time.sleep(1)
        await_output(first + count)
