# SPDX-License-Identifier: Apache-2.0
"""The real psql, psycopg, pgJDBC and SQLAlchemy on the SQL port, and replays of other tools' statements."""

import json
import subprocess
from contextlib import closing
from datetime import UTC, date, datetime
from decimal import Decimal
from pathlib import Path

import psycopg
import psycopg2
import pytest
from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from psycopg.pq import TransactionStatus
from psycopg.rows import dict_row

from harness.lake.schemas import logical
from harness.node import clean_environment
from harness.portal.tenant_clients import Team, answered
from lake import sql_replays

PORTAL_SETTINGS = {"myelin.sql.timeout.ms": 120_000}
# Each field with its type in Avro, its value, its type in PostgreSQL, and its text there.
FIELDS = {
    "id": ("long", 2**63 - 1, "bigint", "9223372036854775807"),
    "store": ("string", "Zürich's \\_ 🙂", "text", "Zürich's \\_ 🙂"),
    "gift": ("boolean", True, "boolean", "t"),
    "units": ("int", -(2**31), "integer", "-2147483648"),
    "share": ("float", 0.375, "real", "0.375"),
    "weight": ("double", 0.1 + 0.2, "double precision", "0.30000000000000004"),
    "price": (logical("bytes", "decimal", precision=28, scale=2), Decimal("1234567.89"), "numeric(28,2)", "1234567.89"),
    "day": (logical("int", "date"), date(2027, 1, 5), "date", "2027-01-05"),
    "paid": (logical("long", "timestamp-micros"), datetime(2027, 1, 5, 23, 30, 0, 123456, UTC), "timestamp with time zone",
             "2027-01-05 23:30:00.123456+00"),
    "photo": ("bytes", b"\x00\xff'", "bytea", "\\x00ff27"),
    "tags": ({"type": "array", "items": "string"}, ["a b", 'c"'], "text[]", '{"a b","c\\""}'),
    "place": ({"type": "record", "name": "Place", "fields": [{"name": "floor", "type": "int"}]}, {"floor": 3}, "json", '{"floor":3}'),
}
VALUES = {name: field[1] for name, field in FIELDS.items()}
COLUMNS = ", ".join(FIELDS)


class Shop:
    """A team whose topic `orders` has one record and a masked field, beside a team whose topic it may not read."""

    def __init__(self, portal):
        self.team, self.other = Team(portal, "shop"), Team(portal, "bank")
        self.name, self.orders, self.loans = self.team.name, self.team.topic("orders"), self.other.topic("loans")
        fields = [{"name": name, "type": field[0]} for name, field in FIELDS.items()] + [{"name": "email", "type": "string"}]
        schema, account = json.dumps({"type": "record", "name": "Order", "fields": fields}), self.team.account
        assert account.post(f"topics/{self.orders}/schemas/value/versions", {"schema": schema}).ok
        answered(account.call("PATCH", f"topics/{self.orders}", {"maskedFields": ["email"]}))
        till = self.team.application("till")
        encode = AvroSerializer(SchemaRegistryClient(till.registry), schema, conf={"auto.register.schemas": False})
        value = encode(VALUES | {"email": "ann@example.org"}, SerializationContext(self.orders, MessageField.VALUE))
        assert till.write(self.orders, [{"value": value}]) == []
        (home,) = answered(account.get("environments"))["items"]
        token = account.session.headers["authorization"].removeprefix("Bearer ")
        self.login = {"host": "127.0.0.1", "port": portal.node.sql_port, "dbname": home["name"], "user": account.email, "password": token}

    def psql(self, *commands):
        """The cells of each line."""
        options = [f"--{name}={self.login[name]}" for name in ("host", "port", "dbname", "user")]
        done = subprocess.run(
            ["psql", "-XAt", "--set=ON_ERROR_STOP=1", *options, *(f"--command={command}" for command in commands)],
            env=clean_environment({"PGPASSWORD": self.login["password"], "PGCLIENTENCODING": "UTF8"}), capture_output=True, text=True)
        assert (done.returncode, done.stderr) == (0, "")
        return [line.split("|") for line in done.stdout.splitlines()]


@pytest.fixture(scope="module")
def shop(portal):
    return Shop(portal)


@pytest.fixture
def connection(shop):
    with psycopg.connect(**shop.login, autocommit=True) as made:
        yield made


def one(connection, query, *values):
    (value,) = connection.execute(query, values or None).fetchone()
    return value


def refusal(connection, query):
    with pytest.raises(psycopg.Error) as caught:
        connection.execute(query)
    return caught.value.sqlstate


def test_psql_lists_describes_and_reads_topics(shop):
    listed = [[shop.name, "orders", "table", shop.login["user"]]]
    assert shop.psql(r"\d", r"\dt *.*") == listed * 2
    assert [row[0] for row in shop.psql(r"\dn", r"\l")] == ["public", shop.name, shop.login["dbname"]]
    described = {row[0]: row[1] for row in shop.psql(rf"\d {shop.orders}") if not row[0].startswith("_")}
    assert described == {name: field[2] for name, field in FIELDS.items()}
    assert shop.psql(f"SELECT {COLUMNS} FROM {shop.orders}") == [[field[3] for field in FIELDS.values()]]


@pytest.mark.parametrize("binary", [False, True])
def test_psycopg_reads_every_type_and_finds_it_by_a_parameter(shop, connection, binary):
    keys = [name for name in FIELDS if name != "place"]
    query = f"SELECT {COLUMNS} FROM {shop.orders} WHERE " + " AND ".join(f"{name} = %({name})s" for name in keys if name != "tags")
    rows = connection.cursor(row_factory=dict_row, binary=binary).execute(query + " AND tags[1] = ANY(%(tags)s)", VALUES)
    assert rows.fetchall() == [VALUES]


def test_psycopg2_reads_every_type_and_finds_it_by_a_literal(shop):
    with closing(psycopg2.connect(**shop.login)) as connection, connection.cursor() as cursor:
        keys = ["id", "store", "price", "day", "paid", "photo", "tags"]
        cursor.execute(f"SELECT {COLUMNS} FROM {shop.orders} WHERE " + " AND ".join(f"{name} = %({name})s" for name in keys), VALUES)
        row = dict(zip(FIELDS, cursor.fetchone(), strict=True))
        assert row | {"photo": bytes(row["photo"])} == VALUES


@pytest.mark.parametrize("driver", ["psycopg2", "psycopg"])
def test_sqlalchemy_reflects_a_topic_and_pandas_reads_it(shop, driver):
    # They take seconds to import, which only this test should pay.
    import pandas
    import sqlalchemy

    engine = sqlalchemy.create_engine(f"postgresql+{driver}://", connect_args=shop.login)
    catalog = sqlalchemy.inspect(engine)
    assert (shop.name in catalog.get_schema_names(), catalog.get_table_names(shop.name)) == (True, ["orders"])
    (reflected,) = pandas.read_sql_table("orders", engine, schema=shop.name, columns=list(FIELDS)).to_dict("records")
    (queried,) = pandas.read_sql_query(f"SELECT {COLUMNS} FROM {shop.orders}", engine, coerce_float=False).to_dict("records")
    engine.dispose()
    # For a whole table, pandas itself makes floats of decimals, and times of dates.
    assert reflected == VALUES | {"price": float(VALUES["price"]), "day": datetime(2027, 1, 5)}
    assert queried | {"photo": bytes(queried["photo"])} == VALUES


def test_pgjdbc_reads_the_catalog_and_every_type_in_the_time_zone_of_its_jvm(shop):
    address = "jdbc:postgresql://{host}:{port}/{dbname}".format(**shop.login)
    done = subprocess.run(
        ["java", "-XX:TieredStopAtLevel=1", "-Dfile.encoding=UTF-8", "-Dstdout.encoding=UTF-8", "-Duser.timezone=Europe/Rome",
         "-cp", "/usr/share/java/postgresql.jar", Path(__file__).with_name("JdbcClient.java"), address, shop.login["user"],
         shop.login["password"], shop.name], capture_output=True, text=True)
    assert done.returncode == 0, done.stderr
    printed = {}
    for label, text in (line.split("\t") for line in done.stdout.splitlines()):
        printed.setdefault(label, []).append(text)
    assert shop.name in printed["schemas"] and "int8" in printed["types"] and "keys" not in printed
    assert (printed["tables"], printed["escaped"]) == (["orders"], ["_offset"])
    types = "int8 text bool int4 float4 float8 numeric date timestamptz bytea _text json".split()
    assert printed["columns"][:len(FIELDS)] == [f"{name} {type}" for name, type in zip(FIELDS, types, strict=True)]
    texts = {name: field[3] for name, field in FIELDS.items()}
    texts |= {"gift": "true", "paid": "2027-01-05T23:30:00.123456Z", "photo": "00ff27", "tags": '[a b, c"]'}
    assert printed["row"] == [f"[{', '.join(texts.values())}]"] * 7
    assert (printed["day"], printed["sum"]) == (["2027-01-06"], [str(sum(range(25_000)))])


@pytest.mark.parametrize("tool", ["GRAFANA", "METABASE", "DBEAVER"])
def test_replays_of_a_tool_that_does_not_run_here_get_their_rows(shop, connection, tool):
    for statement, row in getattr(sql_replays, tool):
        rows = connection.cursor(row_factory=dict_row).execute(statement.replace("{shop}", shop.name)).fetchall()
        wanted = {name: value.format(shop=shop.name) if isinstance(value, str) else value for name, value in (row or {}).items()}
        assert any(wanted.items() <= found.items() for found in rows) if row else rows == [], (statement, rows)


def test_the_catalog_follows_grants_and_keeps_its_oids(shop, connection):
    listing = "SELECT relname, oid FROM pg_class ORDER BY 1"
    (orders,) = connection.execute(listing).fetchall()
    request = answered(shop.team.account.post(f"topics/{shop.loans}/access", {"purpose": "SQL"}), 202)["request"]
    answered(shop.other.account.post(f"requests/{request}/approve"))
    loans, again = connection.execute(listing).fetchall()
    assert (loans[0], again) == ("loans", orders)
    # The first needs the columns of one topic, and the others need those of both.
    for query, names in (
        ("SELECT table_name FROM information_schema.columns WHERE table_name = 'loans' AND column_name = '_offset'", ["loans"]),
        ("SELECT table_name FROM information_schema.columns WHERE table_name = 'loans' OR column_name = 'id'", ["loans", "orders"]),
        ("SELECT relname FROM pg_class c LEFT JOIN pg_attribute ON attrelid = c.oid AND attname = 'id' WHERE attrelid IS NULL", ["loans"]),
        ("SELECT relname FROM pg_class c WHERE EXISTS (SELECT 1 FROM pg_attribute WHERE attrelid = c.oid AND attname = 'id')", ["orders"]),
    ):
        assert sorted({name for (name,) in connection.execute(query)}) == names, query
    answered(shop.other.account.post(f"requests/{request}/revoke"))
    assert connection.execute(listing).fetchall() == [orders]
    assert one(connection, "SELECT count(*) FROM pg_attribute WHERE attrelid = %s OR attname = 'email'", loans[1]) == 0
    assert (refusal(connection, f"FROM {shop.loans}"), refusal(connection, "FROM loans")) == ("42501", "42P01")


def test_the_catalog_shows_nothing_of_the_process(connection):
    for query in ("FROM duckdb_settings()", "FROM pg_catalog.pg_shadow", "FROM temp.topics", "SELECT current_setting('allowed' || '_paths')"):
        assert refusal(connection, query).startswith("42"), query


def test_literals_and_parameters_keep_their_meaning(connection):
    raw = psycopg.RawCursor(connection)
    query = """SELECT 1-$1, '$1;', $$$1'$$, $2 AS "$1" /* $3 /* ' */ */ -- $4"""
    assert raw.execute(query, [-1, "'); --"]).fetchone() == (2, "$1;", "$1'", "'); --")
    for expression, value in {
        r"E'\u00e9\101\x42\\\''": "éAB\\'", r"'a_b' LIKE 'a\_b'": True, r"'\x00ff'::bytea": b"\x00\xff", "'{1,2}'::int[]": [1, 2],
        "1.23456::numeric": Decimal("1.23456"), "CAST('1.23456' AS decimal)": Decimal("1.23456"), "numeric '0.0005'": Decimal("0.0005"),
        "round(avg(1 / 3)::numeric, 5)": 0.33333, "CASE WHEN true THEN 0.1234 END::text::numeric": Decimal("0.1234"),
        "16777217::float": 16777217, "7 / 2": 3.5, "to_char(DATE '2027-01-05', 'DD Mon YYYY')": "05 Jan 2027",
    }.items():
        assert one(connection, f"SELECT {expression}") == value, expression
    for expression in ("'0.0000000000000000001'::numeric", "to_date('1', 'J')", "'a", "(1", "1" + "::numeric" * 30, "(" * 99 + ")" * 99):
        assert refusal(connection, f"SELECT {expression}") != "XX000"


def test_patterns_match_as_in_postgresql(connection):
    for condition in (
        "'ford t' SIMILAR TO 'ford%'", "'abc' NOT SIMILAR TO 'a.c'", "'a_1' SIMILAR TO '(a|b)[[:alpha:]_]_'::text",
        "'a%' SIMILAR TO 'a#%' ESCAPE '#'", r"'ab' NOT SIMILAR TO 'a\%'", "'abc' ~ 'b'", r"E'a\nb' ~* 'A.B'",
        r"'A_B' LIKE upper('a\_b')", r"'a_b' LIKE '%' || '\_' || '%' AND true",
    ):
        assert one(connection, f"SELECT {condition}") is True, condition
    for expression in ("'a' SIMILAR TO lower('A')", "substring('a12' FROM '2')", r"'a_' ~~ 'a\_'"):
        assert refusal(connection, f"SELECT {expression}") == "0A000", expression


def test_a_parameter_without_a_type_gets_that_of_its_place(shop, connection):
    query = f"""SELECT $1::numeric FROM {shop.orders} o WHERE o.id >= $2 AND day BETWEEN $3 AND $4 AND units = ANY($5)
        AND store IN ($6) AND paid > CAST($7 AS timestamp with time zone) LIMIT $8"""
    connection.pgconn.prepare(b"open", query.encode())
    described = connection.pgconn.describe_prepared(b"open")
    assert [described.param_type(place) for place in range(described.nparams)] == [1700, 20, 1082, 1082, 1007, 25, 1184, 20]
    connection.pgconn.prepare(b"id", f"SELECT count(*) FROM {shop.orders} WHERE id = $1".encode())
    assert connection.pgconn.exec_prepared(b"id", [VALUES["id"].to_bytes(8, "big")], [1]).get_value(0, 0) == b"1"
    # As pgJDBC's setTimestamp sends them.
    times = "2027-01-05 00:00:00+01", "2027-01-06 00:30:00.123456+01"
    assert one(connection, f"SELECT count(*) FROM {shop.orders} WHERE day = %s AND paid = %s", *times) == 1
    # asyncpg sends these.
    assert one(connection, "SELECT set_config('jit', 'off', false)") == "off"
    assert one(connection, "SELECT pg_advisory_unlock_all()") is None
    assert connection.execute("SELECT array_agg(oid) AS attrtypoids FROM pg_type").description[0].type_code == 1028


def test_the_time_filters_of_superset_work_on_a_topic(shop, connection):
    assert one(connection, f"""SELECT count(*) FROM {shop.orders} WHERE day >= TO_DATE('2027-01-05', 'YYYY-MM-DD')
        AND paid >= TO_TIMESTAMP('2027-01-05 23:30:00.123456', 'YYYY-MM-DD HH24:MI:SS.US') AND paid < to_timestamp(1799191801)""") == 1


def test_columns_have_the_names_that_postgresql_gives_them(shop, connection):
    query = f"SELECT count(*), max(o.id)::text, 1 + 1, o.id, id, id::text, 1 AS \"One\", current_user FROM {shop.orders} o GROUP BY id"
    names = [column.name for column in connection.execute(query).description]
    assert names == ["count", "max", "?column?", "id", "id", "id", "One", "current_user"]


def test_a_name_without_a_namespace_follows_the_search_path(shop, connection):
    query = "WITH orders AS (SELECT extract(year FROM day) AS year FROM orders) SELECT year FROM orders WHERE 1 IS DISTINCT FROM year"
    assert one(connection, query) == 2027
    connection.execute("SET search_path TO elsewhere")
    assert refusal(connection, query) == "42P01"
    with psycopg.connect(**shop.login, options=f"-csearch_path=elsewhere,{shop.name}") as other:
        assert one(other, query) == 2027


def test_a_setting_is_honoured_or_refused(shop, connection):
    day = f"SELECT paid::date FROM {shop.orders}"
    for zone, wanted in (("Asia/Tokyo", 6), ("UTC", 5), ("GMT-01:00", 6), ("GMT+01:00", 5)):
        connection.execute(f"SET TIME ZONE '{zone}'")
        assert (one(connection, day).day, connection.info.parameter_status("TimeZone")) == (wanted, zone)
    for setting, state in {"TIME ZONE 'Mars/Olympus'": "22023", "DateStyle = German": "22023", "ROLE admin": "22023", "a.b = 1": "42704"}.items():
        assert refusal(connection, f"SET {setting}") == state
    with pytest.raises(psycopg.OperationalError, match="client_encoding"):
        psycopg.connect(**shop.login, client_encoding="LATIN1")
    connection.execute("SET statement_timeout = 50")
    assert refusal(connection, "SELECT sum(hash(range)) FROM range(1000000000000000)") == "57014"
    connection.execute("DISCARD ALL")
    assert (one(connection, "SHOW statement_timeout"), one(connection, day).day) == ("0", 5)


def test_a_transaction_fails_and_undoes_settings_as_in_postgresql(shop, connection):
    name = "SHOW application_name"
    connection.execute("BEGIN; SET application_name = kept; SAVEPOINT a; SET application_name = undone")
    assert (refusal(connection, f"DELETE FROM {shop.orders}"), refusal(connection, name)) == ("25006", "25P02")
    assert connection.info.transaction_status == TransactionStatus.INERROR
    connection.execute("ROLLBACK TO a; SET LOCAL application_name = local")
    assert (one(connection, name), connection.execute("COMMIT").statusmessage, one(connection, name)) == ("local", "COMMIT", "kept")
    connection.execute(f"BEGIN ISOLATION LEVEL REPEATABLE READ; SET application_name = undone; FROM {shop.orders}; SELECT 1")
    assert refusal(connection, f"FROM {shop.orders}") == "0A000"
    assert (connection.execute("COMMIT").statusmessage, one(connection, name)) == ("ROLLBACK", "kept")
    assert (refusal(connection, "SAVEPOINT a"), refusal(connection, "COPY (SELECT 1) TO STDOUT")) == ("25P01", "0A000")


def test_named_cursors_fetch_all_rows_in_parts(shop):
    for connect in (psycopg.connect, psycopg2.connect):
        with closing(connect(**shop.login)) as connection, connection.cursor("numbers") as cursor:
            cursor.execute(f"SELECT range FROM {shop.orders}, range(%s) ORDER BY 1", [50_000])
            assert cursor.fetchmany(2) == [(0,), (1,)]
            cursor.itersize = 7_000
            assert [number for (number,) in cursor] == list(range(2, 50_000))
