# SPDX-License-Identifier: Apache-2.0
"""The SQL port admits only its users, sends every value exactly, and ends what it should."""

import json
import math
import select
import socket
import ssl
from collections.abc import Iterator
from contextlib import ExitStack, closing
from datetime import UTC, date, datetime, time, timedelta, timezone
from decimal import Decimal
from pathlib import Path
from typing import Any
from uuid import UUID

import psycopg
import pytest

from harness.certificates import Certificates
from harness.node import Node
from harness.portal.api import PASSWORD, Account, Portal
from harness.portal.tenant_clients import Team, answered
from harness.protocol.postgres import (
    FLUSH,
    GSS_REQUEST,
    SSL_REQUEST,
    SYNC,
    Connection,
    bind,
    execute,
    message,
    parse,
    startup,
)
from harness.waiting import PATIENCE, until

PORTAL_SETTINGS = {"myelin.audit.enable": "true", "myelin.sql.timeout.ms": 600_000, "myelin.sql.concurrency": 1}
ENDLESS = "SELECT sum(hash(range)) FROM range(1000000000000000)"
UTC_PLUS = timezone(timedelta(hours=5, minutes=30))
#: An expression, PostgreSQL's type for it, and what psycopg makes of it.
VALUES: list[tuple[str, str, Any]] = [
    ("true", "bool", True), ("(-128)::TINYINT", "int2", -128), ("255::UTINYINT", "int2", 255),
    ("(-32768)::SMALLINT", "int2", -32768), ("65535::USMALLINT", "int4", 65535), ("2147483647", "int4", 2**31 - 1),
    ("4294967295::UINTEGER", "int8", 2**32 - 1), (f"{2**63 - 1}", "int8", 2**63 - 1),
    *((f"'{number}'::{name}", "numeric", Decimal(number))
      for name, number in [("UBIGINT", 2**64 - 1), ("HUGEINT", -2**127), ("UHUGEINT", 2**128 - 1), ("BIGNUM", 10**50 + 1)]),
    ("0.0000001::DECIMAL(9, 8)", "numeric", Decimal("0.00000010")), ("(-10000)::DECIMAL(5, 0)", "numeric", Decimal(-10000)),
    (f"'{'9' * 28}.{'9' * 10}'::DECIMAL(38, 10)", "numeric", Decimal(f"{'9' * 28}.{'9' * 10}")),
    ("1.5::FLOAT4", "float4", 1.5), ("5e-324::DOUBLE", "float8", 5e-324), ("'-inf'::DOUBLE", "float8", -math.inf),
    ("'nan'::DOUBLE", "float8", math.nan),
    ("""'ü"\\''{, 🦆' || chr(10)""", "text", "ü\"\\'{, 🦆\n"), ("''", "text", ""), ("'null'", "text", "null"),
    ("'a'::ENUM('a', 'b')", "text", "a"), ("from_hex('005c27ff41')", "bytea", b"\0\\'\xffA"),
    ("'0123abcd-0000-4000-8000-ffffffffffff'::UUID", "uuid", UUID("0123abcd-0000-4000-8000-ffffffffffff")),
    ("DATE '0001-01-01'", "date", date.min), ("TIME '23:59:59.999999'", "time", time.max),
    ("'01:02:03+05:30'::TIMETZ", "timetz", time(1, 2, 3, tzinfo=UTC_PLUS)),
    ("TIMESTAMP '9999-12-31 23:59:59.999999'", "timestamp", datetime.max),
    ("'1969-12-31 23:59:59.5'::TIMESTAMP_MS", "timestamp", datetime(1969, 12, 31, 23, 59, 59, 500_000)),
    ("TIMESTAMPTZ '2027-01-05 05:30:00.25+05:30'", "timestamptz", datetime(2027, 1, 5, 0, 0, 0, 250_000, UTC)),
    ("'2027-01-05 00:00:00.123456789'::TIMESTAMP_NS", "text", "2027-01-05T00:00:00.123456789"),
    ("to_days(-3) + to_microseconds(1)", "interval", timedelta(days=-3, microseconds=1)),
]
DOCUMENTS = [
    ("[[1], [2, NULL], []]", [[1], [2, None], []]), ("{'a': 'nan'::DOUBLE, 'b': [1]}", {"a": "NaN", "b": [1]}),
    ("MAP {1: 'x'}", {"1": "x"}), ("union_value(a := 1)", {"a": 1}), ("""'"a"'::JSON""", "a"), ("[{'a': 1}]", [{"a": 1}])]


def token_of(account: Account) -> str:
    return str(account.session.headers["authorization"]).removeprefix("Bearer ")


def connect(node: Node, user: str, token: str, **options: Any) -> psycopg.Connection[Any]:
    given: dict[str, Any] = {"host": "127.0.0.1", "port": node.sql_port, "dbname": "production", "connect_timeout": int(PATIENCE)}
    return psycopg.connect(**given | options, user=user, password=token, autocommit=True)


def raw(portal: Portal, account: Account) -> Connection:
    return Connection(portal.node.sql_port).log_in(account.email, token_of(account))


@pytest.fixture(scope="module")
def ann(portal: Portal) -> Account:
    return portal.account()


@pytest.fixture
def database(portal: Portal, ann: Account) -> Iterator[psycopg.Connection[Any]]:
    with connect(portal.node, ann.email, token_of(ann)) as connection:
        yield connection


@pytest.mark.parametrize("binary", [False, True])
def test_every_type_arrives_exactly(database: psycopg.Connection[Any], binary: bool) -> None:
    def same(found: Any, expected: Any) -> bool:
        return bool(found == expected and str(found) == str(expected) or found != found and expected != expected)

    cursor = database.execute("SELECT " + ", ".join(one[0] for one in VALUES), binary=binary)
    lists = database.execute("SELECT " + ", ".join(f"[{one[0]}, NULL]" for one in VALUES), binary=binary)
    assert cursor.description and lists.description
    for (expression, name, expected), found, pair, column, array in zip(
            VALUES, cursor.fetchall()[0], lists.fetchall()[0], cursor.description, lists.description, strict=True):
        known = psycopg.postgres.types[name]
        assert (column.type_code, array.type_code) == (known.oid, known.array_oid), expression
        assert same(found, expected) and same(pair[0], expected) and pair[1:] == [None], (expression, found, pair)
    row = database.execute("SELECT NULL, " + ", ".join(one[0] for one in DOCUMENTS), binary=binary).fetchone()
    assert row == (None, *(one[1] for one in DOCUMENTS))
    with pytest.raises(psycopg.errors.CharacterNotInRepertoire, match='"note"'):
        database.execute("SELECT chr(0) AS note", binary=binary)


def test_times_that_python_lacks_have_postgresqls_spelling(database: psycopg.Connection[Any]) -> None:
    result = database.pgconn.exec_(
        b"SELECT 'infinity'::DATE, '-infinity'::TIMESTAMPTZ, '0044-03-15 (BC) 12:00:00'::TIMESTAMP, to_months(-14) + to_days(1), '101'::BIT")
    assert [result.get_value(0, index) for index in range(5)] == [
        b"infinity", b"-infinity", b"0044-03-15 12:00:00 BC", b"-1 years -2 mons +1 day", b"101"]


@pytest.mark.parametrize("placeholder", ["%t", "%b"])
def test_a_parameter_comes_back_as_it_was_sent(database: psycopg.Connection[Any], placeholder: str) -> None:
    values = [one[2] for one in VALUES if one[2] == one[2]] + ["'; DROP TABLE x; --", "\\' $1", [1, None, 2**40], [Decimal("1.25"), Decimal(300)]]
    assert database.execute("SELECT " + ", ".join([placeholder] * len(values)), values).fetchone() == tuple(values)
    assert database.execute(f"SELECT 'b,' = ANY({placeholder})", [["a'", "b,"]]).fetchone() == (True,)


def test_an_error_has_its_state_and_position(database: psycopg.Connection[Any]) -> None:
    text = "SELECT 'é' ;\n/* a */ SELECT\n  nothing FROM range(1)"
    with pytest.raises(psycopg.errors.UndefinedColumn) as caught:
        database.execute(text)
    assert caught.value.diag.statement_position == str(text.index("nothing") + 1)
    for write in ("CREATE TABLE a (b int)", "COPY a FROM STDIN"):
        with pytest.raises(psycopg.errors.ReadOnlySqlTransaction):
            database.execute(write)


def test_only_a_token_of_the_user_logs_in(portal: Portal, ann: Account) -> None:
    team, other = Team(portal, "shop"), portal.account()
    topic = team.topic("orders")
    answered(team.account.post(f"topics/{topic}/records", {"value": '{"store": "Rome"}'}), 201)
    dashboard = team.account.post(f"tenants/{team.name}/tokens", {"name": "grafana", "sql": True}).json()["token"]
    with connect(portal.node, team.name, dashboard, dbname="postgres") as database:
        assert database.execute(f"SELECT store FROM {topic}").fetchall() == [("Rome",)]
    with connect(portal.node, ann.email, token_of(ann.read_only())) as database, pytest.raises(psycopg.errors.InsufficientPrivilege):
        database.execute(f"SELECT store FROM {topic}")
    pipeline = token_of(team.account.team_token(team.name, "admin"))
    for user, token in [(other.email, PASSWORD), (other.email, token_of(ann)), (other.email, dashboard), (team.name, pipeline)]:
        with pytest.raises(psycopg.OperationalError, match="password authentication failed"):
            connect(portal.node, user, token)
    with pytest.raises(psycopg.OperationalError, match="an environment of the portal: production"):
        connect(portal.node, ann.email, token_of(ann), dbname="staging")
    until(lambda: any("SQL port" in entry and other.email in entry and "failed" in entry
                      for entry in map(json.dumps, portal.audit("--action", "Login"))))

    def guess() -> str:
        with Connection(portal.node.sql_port) as connection:
            return connection.ask(startup("guesser"), message("p", "myelin_a_b"))
    assert guess() == "R(28P01)."
    until(lambda: guess() == "R(53000).")


def test_a_revoked_token_ends_its_connections_and_their_results(portal: Portal) -> None:
    account = portal.account()
    token = account.post("tokens", {"email": account.email, "password": PASSWORD, "label": "tool"}).json()["token"]
    with ExitStack() as stack:
        idle, suspended, slow = (stack.enter_context(Connection(portal.node.sql_port)).log_in(account.email, token) for _ in range(3))
        assert suspended.ask(parse("FROM range(3)"), bind(), execute(count=1), FLUSH, until="s") == "12Ds"
        # The result is larger than the kernel's buffers, and its reader does not hold the portal's only turn.
        assert slow.ask(message("Q", "SELECT repeat('a', 50000) FROM range(1000)"), until="D") == "TD"
        assert idle.ask(message("Q", "SELECT 1")) == "TDCZ"
        row = next(item for item in account.get("tokens").json()["items"] if item["label"] == "tool")
        assert account.call("DELETE", f"tokens/{row['id']}").status_code == 204
        assert idle.ask(message("Q", "SELECT 1")) == suspended.ask(execute(), SYNC) == "(28000)."
        assert slow.ask().lstrip("D") == "(28000)."


def test_a_query_ends_when_it_is_cancelled_or_its_client_leaves(portal: Portal, ann: Account) -> None:
    def cancel(key: bytes) -> None:
        with Connection(portal.node.sql_port) as connection:
            assert connection.ask(message("", b"\x04\xd2\x16\x2e", key)) == "."

    def has_answer(connection: Connection) -> bool:
        return bool(select.select([connection.socket], [], [], 0)[0])

    def is_turn_taken() -> bool:
        return "(57014)" in probe.ask(message("Q", "SET statement_timeout = 200; SELECT 1"))

    with raw(portal, ann) as probe, raw(portal, ann) as connection:
        key = connection.last["K"]
        connection.socket.sendall(message("Q", ENDLESS))
        until(is_turn_taken)
        cancel(key[:7] + bytes([key[7] ^ 1]))
        assert is_turn_taken() and not has_answer(connection)
        until(lambda: cancel(key) or has_answer(connection))
        assert connection.ask() == "(57014)Z"
        with raw(portal, ann) as leaver:
            leaver.socket.sendall(message("Q", ENDLESS))
            until(is_turn_taken)
        until(lambda: connection.ask(message("Q", "SELECT 1")) == "TDCZ")


def test_the_extended_protocol_keeps_its_order(portal: Portal, ann: Account) -> None:
    with raw(portal, ann) as connection:
        ask = connection.ask
        assert ask(parse("FROM range(3)", "three"), message("D", b"S", "three"), message("Q", "BEGIN")) == "1tTCZ"
        assert ask(bind("a", "three"), bind("b", "three"), execute("a", 2), execute("b", 1), SYNC) == "22DDsDsZ"
        assert ask(execute("a", 2), message("C", b"P", "a"), execute("a"), execute("b"), SYNC) == "DC3(34000)Z"
        assert connection.last["Z"] == b"E" and ask(message("Q", "ROLLBACK")) == "CZ"
        assert ask(parse("SELECT 1", "three"), bind(), message("Q", "SELECT 1"), SYNC, parse(""), bind(), execute(), SYNC) == "(42P05)Z"
        assert ask() == "12IZ"
        assert ask(parse("SELECT 1; SELECT 2"), SYNC) == "(42601)Z"
        assert ask(parse("SELECT $1"), bind(), SYNC) == "1(08P01)Z"
        # Some 1 MiB of rows span several parts, and the limit falls inside one.
        assert ask(parse("FROM range(100000)"), bind(), execute(count=99_999), execute(), SYNC) == "12" + "D" * 99_999 + "sDCZ"
        assert connection.last["D"].endswith(b"99999")
        assert ask(message("F", bytes(10))) == "(0A000)Z"
        assert ask(message("d", b"left over"), message("c"), message("Q", "SET application_name = 'a'")) == "CSZ"


def test_a_statement_does_not_change_its_types_unseen(portal: Portal, ann: Account) -> None:
    with raw(portal, ann) as connection:
        assert connection.ask(parse("SELECT 1::int4 WHERE false UNION ALL SELECT $1"), message("D", b"S", ""), SYNC) == "1tTZ"
        assert connection.ask(message("B", "", "", b"\0\0\0\1\0\0\0\1a\0\0"), execute(), SYNC) == "2(0A000)Z"


def test_what_exceeds_a_bound_is_refused(portal: Portal) -> None:
    account = portal.account()
    with ExitStack() as stack:
        first, *_ = (stack.enter_context(raw(portal, account)) for _ in range(64))
        with pytest.raises(psycopg.OperationalError, match="has 64 connections"):
            connect(portal.node, account.email, token_of(account))
        assert first.ask(message("Q", " " * (3 << 20))) == "(54000)Z"
        assert first.ask(*(parse("SELECT 1", f"s{index}") for index in range(1_001)), SYNC) == "1" * 1_000 + "(54000)Z"
        assert first.ask(*(bind(f"p{index}", "s0") for index in range(17)), SYNC) == "2" * 16 + "(54000)Z"
        assert first.ask(message("Q", "DEALLOCATE ALL")) == "CZ"
        assert first.ask(*(parse("", f"{index}" * 1_000_000) for index in range(9)), SYNC) == "1" * 8 + "(54000)Z"


def test_a_malformed_message_ends_the_connection(portal: Portal, ann: Account) -> None:
    for wrong in (b"?\0\0\0\4", b"Q\0\0\0\3", message("Q", b"no end"), message("B", "", "", b"\xff\xff"), message("p", "again")):
        with raw(portal, ann) as connection:
            assert connection.ask(wrong) == "(08P01).", wrong
    for wrong in (b"GET / HTTP/1.1\r\n\r\n", startup(ann.email) + message("Q", "SELECT 1")):
        with Connection(portal.node.sql_port) as connection:
            assert connection.ask(wrong).endswith("(08P01)."), wrong
    with Connection(portal.node.sql_port) as connection:
        for request in (GSS_REQUEST, SSL_REQUEST):
            connection.socket.sendall(request)
            assert connection.input.read(1) == b"N"
        assert connection.ask(startup(ann.email, "_pq_.new", "on", minor=2), until="R") == "vR"
        assert connection.last["v"] == b"\0\3\0\0\0\0\0\1_pq_.new\0"


def test_tls_has_the_portals_certificate(tmp_path: Path) -> None:
    certificates = Certificates(tmp_path)
    settings = {"myelin.portal.ssl.keystore.location": certificates.path("broker"), "myelin.portal.password.cost": 4}
    with closing(Node(settings=settings, arguments=["--sql-port", "0"]).start()) as node:
        ann = Account(f"https://127.0.0.1:{node.portal_port}", "ann@example.com", authorities=certificates.path("ca"))
        with connect(node, ann.email, token_of(ann), sslmode="verify-full", sslrootcert=certificates.path("ca")) as database:
            assert database.pgconn.ssl_in_use
            assert sum(len(row[0]) for row in database.execute("SELECT repeat('a', 1000) FROM range(5000)")) == 5_000_000
            with pytest.raises(psycopg.errors.ProgramLimitExceeded):
                database.execute(" " * (3 << 20))
            with Connection(node.sql_port) as connection:
                assert connection.ask(SSL_REQUEST + startup(ann.email)) == "(08P01)."
            with socket.create_connection(("127.0.0.1", node.sql_port), PATIENCE) as plain:
                plain.sendall(SSL_REQUEST)
                assert plain.recv(1) == b"S"
                with ssl.create_default_context(cafile=certificates.path("ca")).wrap_socket(plain, server_hostname="localhost") as secure:
                    secure.sendall(SSL_REQUEST)
                    assert b"08P01" in secure.recv(1_000)
            assert node.stop() == 0


def test_only_the_default_port_gives_way(portal: Portal) -> None:
    with closing(Node().start()) as second:
        assert second.sql_port != portal.node.sql_port
    with closing(Node(arguments=["--sql-port", str(portal.node.sql_port)])) as third, pytest.raises(AssertionError, match="is in use"):
        third.start()
