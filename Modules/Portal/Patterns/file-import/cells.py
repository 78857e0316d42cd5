# SPDX-License-Identifier: Apache-2.0
"""Reads a cell as a value of an Avro type, by a convention that holds for its whole column."""

import contextlib
import datetime
import re
import shlex
import uuid
from collections.abc import Callable
from decimal import Decimal
from typing import Any

from schemas import Type
from table import Unreadable

DECIMALS, ORDERS = ("point", "comma"), ("day-first", "month-first")
CURRENCY = re.compile(r"[€$£¥]|\b[A-Z]{3}\b")
TRUTH = {"true": True, "yes": True, "1": True, "false": False, "no": False, "0": False}


def settle(column: str, cells: list[tuple[int, str]], parse: Callable[[str, str], Any], option: str, stated: str) -> str:
    """The one convention that fits a column's cells. Cells that fit neither convention say nothing.

    A `stated` convention decides a doubt, but does not overrule cells that show only the other one.
    """
    choices = DECIMALS if option == "--decimal" else ORDERS
    advice = f"state it with {option} {choices[0]} or {option} {choices[1]}"
    needs: dict[str, str] = {}
    doubt = ""
    for line, cell in cells:
        values = {}
        for choice in choices:
            with contextlib.suppress(ValueError):
                values[choice] = parse(cell, choice)
        is_open = len(set(values.values())) == 2
        # Dates with dots have the day first, unless the file or an option shows that it is otherwise.
        if len(values) == 1 or is_open and not stated and choices == ORDERS and re.match(r"\d+\.", cell):
            needs.setdefault(next(iter(values)), f"{cell!r} in line {line}")
        elif is_open:
            doubt = doubt or f"{cell!r} in line {line} can be {' or '.join(map(str, values.values()))}"
    if stated and needs and stated not in needs:
        shown, example = needs.popitem()
        correction = shlex.quote(f"{column}={shown}")
        raise Unreadable(f"in column {column!r}, {example} contradicts {option} {stated}: correct the file, or give {option} {correction}")
    if stated:
        return stated
    if len(needs) == 2:
        raise Unreadable(f"column {column!r} has both {' and '.join(needs.values())}: correct the file, or {advice}")
    if doubt and not needs:
        raise Unreadable(f"in column {column!r}, {doubt}: {advice}")
    return next(iter(needs), choices[0])


def number(cell: str, decimal: str) -> Decimal:
    """Reads 1234.5, $1,234.50, 1'234, -80, 80- and (80); with `comma`, 1.234,50 €."""
    bare = re.sub(r"\s+", " ", CURRENCY.sub("", cell)).replace("−", "-").strip()
    signed = re.fullmatch(r"-(.*)|(.*)-|\((.*)\)", bare)
    digits = (signed[signed.lastindex or 0] if signed else bare.removeprefix("+")).strip()
    point, group = ".," if decimal == "point" else ",."
    parts = re.fullmatch(
        rf"(\d*|[1-9]\d{{0,2}}([{group}'’ ])\d{{3}}(?:\2\d{{3}})*)(?:[{point}](\d+))?([eE][+-]?\d{{1,3}})?", digits, re.ASCII)
    if not parts or not (parts[1] or parts[3]):
        raise ValueError(f"{cell!r} is not a number like 1234{point}50")
    whole = re.sub(r"\D", "", parts[1]) or "0"
    return Decimal(f"{'-' if signed else ''}{whole}.{parts[3] or ''}{parts[4] or ''}")


def units(cell: str, decimal: str, places: int, limit: int) -> int:
    """A number times 10 to the power of `places`, unless that would round it."""
    numerator, denominator = number(cell, decimal).as_integer_ratio()
    count, rest = divmod(numerator * 10**places, denominator)
    if re.search(r"\d[eE][+-]?\d", cell):
        raise ValueError(f"{cell!r} has an exponent, so a spreadsheet may have rounded it")
    if rest:
        raise ValueError(f"{cell!r} has more than {places} decimals" if places else f"{cell!r} is not a whole number")
    if abs(count) >= limit:
        raise ValueError(f"{cell!r} is too large")
    return count


def date(cell: str, order: str) -> datetime.date:
    """Reads 2026-02-03, 3 Feb 2026, and 3/2/2026 or 3.2.2026 in the given order. A time of day is dropped."""
    day = " ".join(re.findall(r"[^\W_]+", re.split(r"[ T]\d+:", cell)[0]))
    for layout in ["%d %m %Y" if order == "day-first" else "%m %d %Y", "%Y %m %d", "%d %b %Y", "%b %d %Y", "%d %B %Y", "%B %d %Y"]:
        with contextlib.suppress(ValueError):
            return datetime.datetime.strptime(day, layout).date()
    raise ValueError(f"{cell!r} is not a date like 2026-02-03")


def time(cell: str, logical: str) -> datetime.time:
    clock = re.sub(r"^(?=\d:)|\s+", lambda found: "" if found[0] else "0", cell.upper()).replace("UTC", "Z")
    value = datetime.time.fromisoformat(clock.removesuffix("AM").removesuffix("PM"))
    if logical.endswith("millis") and value.microsecond % 1000:
        raise ValueError(f"{cell!r} is finer than milliseconds")
    if value.tzinfo and not logical.startswith("timestamp"):
        raise ValueError(f"{cell!r} has a time zone, unlike its field")
    return value.replace(hour=value.hour % 12 + 12 * clock.endswith("PM")) if clock.endswith("M") else value


def moment(cell: str, order: str, logical: str, zone: datetime.tzinfo | None) -> datetime.datetime:
    clock = re.search(r"[ T](\d+:.*)", cell)
    value = datetime.datetime.combine(date(cell, order), time(clock[1] if clock else "00:00", logical))
    if logical.startswith("local"):
        return value
    if value.tzinfo is None:
        if zone is None:
            raise Unreadable(f"{cell!r} has no time zone: state it, as in --zone Europe/Berlin or --zone UTC")
        value = value.replace(tzinfo=zone)
        if value.utcoffset() != value.replace(fold=1).utcoffset():
            raise ValueError(f"{cell!r} is in the hour in which the clocks change: add its offset")
    return value.astimezone(datetime.UTC)


def word(cell: str, meanings: dict[str, Any]) -> Any:
    found = [meaning for name, meaning in meanings.items() if name.casefold() == cell.casefold()]
    if cell not in meanings and len(found) != 1:
        raise ValueError(f"{cell!r} is not one of {', '.join(meanings)}")
    return meanings[cell] if cell in meanings else found[0]


def reader(
    declared: Type, places: int, decimal: Callable[[], str], order: Callable[[], str], zone: datetime.tzinfo | None
) -> Callable[[str], Any] | None:
    """What reads a column's cells; None if a cell cannot hold the type. `places` is 2 for amounts that become cents."""
    kind, logical = declared["type"], declared.get("logicalType", "")
    if logical == "date" or re.fullmatch("(local-)?timestamp-(millis|micros)", logical):
        first = order()
        return lambda cell: date(cell, first) if logical == "date" else moment(cell, first, logical, zone)
    if logical.startswith("time-"):
        return lambda cell: time(cell, logical)
    if logical == "decimal":
        mark, scale = decimal(), declared.get("scale", 0)
        return lambda cell: Decimal(f"{units(cell, mark, scale, 10 ** declared['precision'])}E-{scale}")
    if kind in ("int", "long"):
        mark = decimal()
        return lambda cell: units(cell, mark, places, 2**31 if kind == "int" else 2**63)
    if kind in ("float", "double"):
        mark = decimal()
        return lambda cell: float(number(cell, mark))
    if kind in ("boolean", "enum"):
        meanings = TRUTH if kind == "boolean" else {symbol: symbol for symbol in declared["symbols"]}
        return lambda cell: word(cell, meanings)
    if kind == "string":
        return lambda cell: str(uuid.UUID(cell)) if logical == "uuid" else cell
    return None
