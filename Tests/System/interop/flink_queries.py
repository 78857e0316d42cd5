# SPDX-License-Identifier: Apache-2.0
"""Queries that have each kind of expression that the portal translates for Flink, and DuckDB's answers."""

import json
import re
import subprocess
from collections.abc import Iterable
from datetime import datetime
from typing import Any

from harness.node import DUCKDB

# The columns and the records of each table.
Tables = dict[str, tuple[str, list[dict[str, Any]]]]

ITEM_COLUMNS = ("store VARCHAR, name VARCHAR, qty BIGINT, price DECIMAL(38, 4), rate DECIMAL(38, 9), weight DOUBLE, "
                "ok BOOLEAN, code VARCHAR, due DATE, sold TIMESTAMPTZ, seen TIMESTAMP")
ITEMS = [
    ("Rome", " Straße 'İΣ' a\\b\n😀\u00a0", 7, 1.005, 0.000000001, 2.5, True, "12.5", "2027-01-31", "2027-01-05T23:30:00.123456-05:30",
     "2027-01-31T10:07:59.5"),
    ("Rome", "a,b", -7, -2.5, 1.123456789, 3.5, False, "30d", "1969-12-31", "1969-12-31T23:59:59.999999Z", "1969-12-31 23:59:59"),
    ("Oslo", "", 0, 0, 0, 0.0, None, " -1e2 ", "2024-02-29", "2045-06-30T12:00:00+02:00", "2024-02-29T00:00:00"),
    ("Oslo", "ab_", 3_000_000_000, 19.99, 2, 1.2345678901234567e-7, True, "7", "2000-01-02", "2000-01-02T00:00:00Z", "2000-01-02T00:00:00"),
    (None,) * 11]
STORE_CHANGES = [{"_key": "Rome", "id": "Rome", "region": "north"}, {"_key": "Bern", "id": "Bern", "region": "west"},
                 {"_key": "Rome", "id": "Rome", "region": "south"}, {"_key": "Oslo", "id": "Oslo", "region": "north"}, {"_key": "Oslo"}]
EXPRESSIONS = r"""
    qty / 2; qty // 2; qty % 4; qty * qty; -qty + 1; qty / 0; qty / qty > 5; abs(qty); greatest(qty, 1); nullif(qty, 0); qty * 0
    price * qty; price * 1.19; price * 0.075; rate * 3; rate + rate; price + qty; price / 3; round(price, 2); floor(price); ceil(price)
    round(weight); round(price::DOUBLE, 2); round(1 / weight, 1); floor(weight); weight::INT; price::INT; price::DOUBLE::DECIMAL(9, 2)
    price::DECIMAL(9, 1); TRY_CAST(qty AS INT); TRY_CAST(code AS DOUBLE); TRY_CAST(code AS BIGINT); TRY_CAST(code AS DECIMAL(4, 1))
    qty::VARCHAR; price::VARCHAR; ok::VARCHAR; ok::INT; qty::BOOLEAN; due::VARCHAR; qty::FLOAT; NULL
    qty IN (7, NULL); store NOT IN ('Rome', 'Amsterdam'); qty + 1 BETWEEN 1 AND weight; ok IS TRUE; store IS DISTINCT FROM 'Rome'
    CASE WHEN ok THEN 'yes' WHEN NOT ok THEN 'never' END; coalesce(store, 'x'); ok OR qty > 0; name = ''; store = 'Rome '; store < 'P'
    lower(name); upper(name); length(name); trim(name); ltrim(name); substr(name, 2, 3); substring(name, 17); left(name, 2)
    right(name, 2); left(name, 0); replace(name, 'a', '$1'); split_part(name, ',', 2); name || e'\n\\;'; concat(name, qty); md5(name)
    concat_ws('-', store, name); starts_with(name, 'a'); name LIKE '%b'; contains(name, ','); strpos(name, '😀'); name LIKE '%a\b_%_'
    name ILIKE 'A_B'; name NOT LIKE 'a__'
    due; sold; seen; _timestamp; sold::DATE; sold::TIMESTAMP; due + 1; due - DATE '2000-01-01'; due + INTERVAL 1 MONTH
    seen - INTERVAL '1 year 90 minutes'; sold - seen > INTERVAL 40 DAY; sold > '2027-01-06 05:00'; epoch(sold - seen); epoch(seen)
    epoch_ms(sold); epoch_ms(qty); to_timestamp(qty); to_timestamp(weight); time_bucket(INTERVAL '5 minutes', sold)
    time_bucket(INTERVAL 7 HOUR, seen); time_bucket(INTERVAL 30 MINUTE, _timestamp); time_bucket(INTERVAL 2 DAY, due)
    time_bucket(INTERVAL 3 MONTH, sold); date_trunc('hour', sold); date_trunc('week', seen); date_trunc('month', due)
    date_trunc('year', sold); date_diff('minute', seen, sold); year(sold); quarter(due); extract(month FROM seen); day(sold); hour(sold)
    minute(seen); second(seen); dayofweek(due); strftime(sold, 'Y%Y-%m-%d %H:%M:%S'); (due::VARCHAR || ' 10:30')::TIMESTAMPTZ"""
QUERIES = {
    "expressions": "SELECT {} FROM payments.items".format(", ".join(
        f'{one} AS "{number}: {one[:12]}"' for number, one in enumerate(re.split(r";\s+|\n\s+", EXPRESSIONS.strip())))),
    "aggregates": """
        SELECT left(store, 1) AS initial, time_bucket(INTERVAL 1 DAY, _timestamp) AS day, qty > 0 AS is_sale, price, count(*) AS n,
          count(ok), count_if(ok), count(DISTINCT name), sum(qty) FILTER (WHERE ok), sum(rate), sum(weight), avg(qty), avg(price),
          min(name), max(sold), max(weight / weight), min(weight), bool_and(ok), bool_or(ok)
        FROM (FROM payments.items UNION ALL SELECT * REPLACE (qty * 2 AS qty, 'x' AS name, 1 AS weight) FROM payments.items)
        GROUP BY initial, 2, is_sale, price HAVING n > 1""",
    "statistics": """
        SELECT store, round(stddev(qty + 1e15), 3) AS far, round(stddev_pop(price), 6) AS spread, round(variance(weight), 6) AS variance,
          var_pop(qty) FILTER (WHERE ok) AS one, arg_max(name, sold) AS latest, arg_min(price, name) AS first, max_by(ok, qty) AS known,
          arg_min(due, weight) FILTER (WHERE qty > 0) AS due, arg_max(sold, weight / weight + weight) AS nan,
          approx_quantile(qty, 1) AS top, approx_quantile(price, 0) AS bottom, approx_quantile(weight, 0.5) AS middle,
          approx_quantile(seen, 0) AS earliest
        FROM payments.items GROUP BY ALL""",
    "joins": """
        WITH sums AS (SELECT store, sum(qty) AS units FROM payments.items GROUP BY ALL)
        SELECT 'full' AS kind, store, region, units FROM sums FULL JOIN payments.stores_current ON id = store
        UNION ALL SELECT 'left', a.store, b.name, b.qty FROM payments.items a LEFT JOIN payments.items b ON a.store = b.store AND a.qty < b.qty
        UNION ALL SELECT DISTINCT 'distinct', store, NULL, 0 FROM payments.items
        UNION ALL SELECT 'total', NULL, NULL, count(*) FROM sums""",
    # A script with one of these joins reads its JSON in another way.
    "filters": """
        WITH sums AS (SELECT store, sum(qty) AS units FROM payments.items GROUP BY ALL)
        SELECT 'anti' AS kind, store, name, qty, sold FROM payments.items ANTI JOIN payments.stores_current ON id = store
        UNION ALL SELECT 'semi', store, name, qty, sold FROM payments.items SEMI JOIN (FROM sums WHERE units > 0) USING (store)"""}


def tables(now_milliseconds: int) -> Tables:
    names = re.findall(r"(\w+) [A-Z]", ITEM_COLUMNS)
    items = [dict(zip(names, item, strict=True)) | {"_timestamp": now_milliseconds - number} for number, item in enumerate(ITEMS)]
    latest = {change["_key"]: change for change in STORE_CHANGES}
    return {"payments.items": (ITEM_COLUMNS, items),
            "payments.stores_current": ("id VARCHAR, region VARCHAR", [row for row in latest.values() if "id" in row])}


def comparable(rows: Iterable[str | bytes]) -> list[str]:
    """Rows of JSON in order, with one spelling for each number and time."""
    def plain(value: Any) -> Any:
        if isinstance(value, str) and re.fullmatch(r"\d{4}-\d\d-\d\d[T ][\d:.]+(Z|\+00)?", value):
            return datetime.fromisoformat(value).isoformat()
        is_number = type(value) in (int, float) or value in ("NaN", "Infinity", "-Infinity")
        return [str(int(value)) if float(value).is_integer() else f"{float(value):.15g}"] if is_number else value
    return sorted(json.dumps({name: plain(value) for name, value in json.loads(row).items()}) for row in rows)


def creation(tables: Tables) -> str:
    text = "SET TimeZone='UTC'; CREATE SCHEMA payments;"
    for name, (columns, records) in tables.items():
        rows = json.dumps([{"_timestamp": None} | {field: value for field, value in record.items() if field != "_key"} for record in records])
        text += (f"CREATE TABLE {name} AS SELECT * REPLACE (make_timestamptz(1000 * _timestamp) AS _timestamp) FROM ("
                 f"SELECT r.* FROM (SELECT unnest(CAST($${rows}$$::JSON AS STRUCT({columns}, _timestamp BIGINT)[])) AS r));")
    return text


def answer(query: str, tables: Tables) -> list[str]:
    statements = f"{creation(tables)} SELECT to_json(result) FROM ({query}) result;"
    lines = subprocess.check_output([DUCKDB, "-no-init", "-bail", "-list", "-noheader"], input=statements, text=True)
    return comparable(lines.split("\n")[:-1])
