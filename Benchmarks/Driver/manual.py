# SPDX-License-Identifier: Apache-2.0
"""Writes the figures of one run into the manual."""

import textwrap
from itertools import groupby
from pathlib import Path
from typing import Any

from Driver.report import Figure, number

# What the manual shows unless the command names other benchmarks.
NAMES = ["clients/java", "clients/tail", "production"]
BEGIN, END = "<!-- Benchmarks/run --manual writes from here. -->", "<!-- Up to here. -->"


def cell(figure: Figure) -> str:
    ours = number(figure.value("node"))
    if "kafka" not in figure.runs:
        return ours
    return f"{ours} · {number(figure.value('kafka'))} · **{number(figure.ratio('kafka'))}**"


def tables(figures: list[Figure]) -> list[str]:
    """A row for each benchmark, and a table for each set of columns."""
    rows: dict[tuple[str, ...], list[list[str]]] = {}
    for name, group in groupby(figures, lambda figure: figure.name.rpartition("/")[0]):
        columns = {f"{figure.name.rpartition('/')[2]} ({figure.unit})": cell(figure) for figure in group}
        rows.setdefault(("benchmark", *columns), []).append([f"`{name}`", *columns.values()])
    return [
        "\n".join(f"| {' | '.join(cells)} |" for cells in (headings, ["---"] * len(headings), *lines))
        for headings, lines in rows.items()]


def write(page: Path, about: dict[str, Any], figures: list[Figure], arguments: str) -> None:
    method = textwrap.fill(
        f"Myelin is a release build of commit {about['commit']}, and Kafka has version {about['kafka']}. The machine has "
        f"{about['processorCount']} CPUs ({about['processor']}), {about['memoryGiB']} GiB of memory, Linux "
        f"{about['kernel'].partition('-')[0]} and {about['fileSystem']}. Each cell has Myelin · Kafka · **their ratio**, "
        f"as medians of {about['repetitions']}.", 120)
    command = f'```\nKAFKA_HOME=/opt/kafka make bench ARGS="{arguments}"\n```'
    text = page.read_text()
    before, after = text[:text.index(BEGIN) + len(BEGIN)], text[text.index(END):]
    page.write_text("\n\n".join([before, method, command, *tables(figures), after]))
