# SPDX-License-Identifier: Apache-2.0
"""Records the figures of one run in the file from which the manual's tables are generated."""

import json
import re
from pathlib import Path
from typing import Any

from Driver.report import Figure, number

# What the manual shows unless the command names other benchmarks.
NAMES = ["clients/java", "clients/tail", "production"]


def row(figure: Figure) -> list[str]:
    rival = [number(figure.value("kafka")), number(figure.ratio("kafka"))] if "kafka" in figure.runs else ["", ""]
    return [figure.name, figure.unit, number(figure.value("node")), *rival]


def save(file: Path, results: dict[str, Any]) -> None:
    """Keeps each row on one line, because people edit the file too."""
    text = json.dumps(results, indent=2, ensure_ascii=False)
    file.write_text(re.sub(r'\[\n(?: +".*\n)+ +\]', lambda cells: json.dumps(json.loads(cells[0]), ensure_ascii=False), text) + "\n")


def write(file: Path, about: dict[str, Any], figures: list[Figure], arguments: str) -> None:
    """The new figures replace those of the same names. An earlier series stays while it has others."""
    results = json.loads(file.read_text())
    names = {figure.name for figure in figures}
    unsettled = ", ".join(f"`{name}`" for name in about["unsettled"])
    for series in results["comparison"]:
        series["rows"] = [cells for cells in series["rows"] if cells[0] not in names]
    results["comparison"] = [series for series in results["comparison"] if series["rows"]] + [{
        "commit": about["commit"],
        "method": (
            f"The next figures are medians of {about['repetitions']} runs of a release build and of Kafka {about['kafka']}. "
            f"The machine has {about['processorCount']} CPUs ({about['processor']}), {about['memoryGiB']} GiB of memory, "
            f"Linux {about['kernel'].partition('-')[0]} and {about['fileSystem']}."),
        "command": f'KAFKA_HOME=/opt/kafka make bench ARGS="{arguments}"',
        "caveat": f"Kafka may not have reached its full speed in {unsettled}." if unsettled else "",
        "rows": [row(figure) for figure in figures if figure.runs]}]
    save(file, results)
