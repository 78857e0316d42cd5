# SPDX-License-Identifier: Apache-2.0
"""Matches a file's columns with the fields of a schema, and makes an event of each row."""

import argparse
from collections.abc import Callable
from pathlib import Path
from typing import Any, NamedTuple

import cells
import schemas
import table
from table import Unreadable, plain


class Row(NamedTuple):
    line: int
    cells: list[str]
    event: dict[str, Any]
    # Empty if the row is good.
    problem: str


def read(path: Path, schema: schemas.Type, options: argparse.Namespace) -> list[Row]:
    # By a column's name: its field, and by how many places the point moves. The column Amount fills amount_cents.
    fields = schema["fields"]
    known = {plain(field["name"])[:-5]: (field, 2) for field in fields if plain(field["name"])[1:].endswith("cents")}
    known |= {plain(name): (field, 0) for field in fields for name in field.get("aliases", [])}
    known |= {plain(field["name"]): (field, 0) for field in fields}
    for column, _, name in (pair.rpartition("=") for pair in options.column):
        if not column or plain(name) not in known:
            raise Unreadable(f"--column needs COLUMN=FIELD, with one of {', '.join(field['name'] for field in fields)}")
        known[plain(column)] = known[plain(name)]
    ignored = {plain(name) for name in options.ignore}
    header, lines = table.read(path, options.encoding, known)
    used = {index: known[name] for index, name in enumerate(map(plain, header)) if name in known and name not in ignored}
    filled = [field["name"] for field, _ in used.values()]
    further = [name for index, name in enumerate(header) if name and index not in used and plain(name) not in ignored]
    if wrong := [one["name"] for one in fields if filled.count(one["name"]) not in ((0, 1) if is_optional(one) else (1,))]:
        raise Unreadable(
            f"the header needs each of these columns once: {', '.join(wrong)}. It has {header[:30]}. "
            "For a column of another name, give --column COLUMN=FIELD")
    if further:
        raise Unreadable(f"the schema has no field for {further}: give --column COLUMN=FIELD, or --ignore COLUMN")
    nameless = [index for index, name in enumerate(header) if not name and "" not in ignored]

    def fits(row: list[str]) -> bool:
        return not any(header[len(row):] + row[len(header):] + [row[index] for index in nameless if index < len(row)])

    columns = []
    for index, (field, places) in sorted(used.items(), key=lambda entry: fields.index(entry[1][0])):
        column = [(line, row[index]) for line, row in lines if fits(row) and row[index]]
        columns.append((index, field, reader(header[index], field, places, column, options)))
    rows = []
    for line, row in lines:
        event, problems = {}, [] if fits(row) else ["the row does not have as many cells as the header has names"]
        for index, field, convert in [] if problems else columns:
            try:
                if row[index]:
                    event[field["name"]] = convert(row[index])
                elif not schemas.without_null(field["type"])[1] and field.get("default") != "":
                    raise ValueError("the cell is empty")
                elif field.get("default") != "":
                    event[field["name"]] = None
            except (ValueError, OverflowError) as error:
                problems.append(f"{header[index]}: {error}")
        rows.append(Row(line, row, event, "; ".join(problems)))
    if rows and all(row.problem for row in rows):
        raise Unreadable(f"no row can be read. Line {rows[0].line}: {rows[0].problem}")
    return rows


def is_optional(field: dict[str, Any]) -> bool:
    return "default" in field or schemas.without_null(field["type"])[1]


def reader(
    name: str, field: dict[str, Any], places: int, column: list[tuple[int, str]], options: argparse.Namespace
) -> Callable[[str], Any]:
    """Settles the conventions of a column from its cells and the options."""
    def stated(entries: list[tuple[str, str]]) -> str:
        return dict(entries).get(plain(name)) or dict(entries).get("", "")

    def decimal() -> str:
        marks = {mark for _, cell in column if any(map(str.isdigit, cell)) for mark in cells.CURRENCY.findall(cell)}
        if len(marks) > 1:
            raise Unreadable(f"column {name!r} has amounts in {' and '.join(sorted(marks))}, and its field has no currency")
        return cells.settle(name, column, cells.number, "--decimal", stated(options.decimal))

    def order() -> str:
        return cells.settle(name, column, cells.date, "--dates", stated(options.dates))

    declared = schemas.without_null(field["type"])[0]
    convert = cells.reader(declared, places, decimal, order, options.zone)
    if convert is None or places and declared["type"] not in ("int", "long"):
        raise Unreadable(f"column {name!r} cannot fill the field {field['name']}, which is of the type {declared['type']}")
    return convert
