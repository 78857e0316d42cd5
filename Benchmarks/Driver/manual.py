# SPDX-License-Identifier: Apache-2.0
"""Records the figures of one run in the file from which the manual's tables are generated."""

import json
import re
import shlex
from pathlib import Path
from typing import Any

from Driver.report import Figure, number

# What the manual shows unless the command names other benchmarks.
NAMES = [
    "tools", "clients/light-producer", "pairs/memory/burst", "pairs/disk/burst/write-tls", "pairs/defaults/burst/write-tls",
    "pairs/defaults/burst/java-plaintext", "pairs/defaults/burst/small-batches", "pairs/defaults/sustained/write-tls",
    "pairs/defaults/half-load/write-tls", "pairs/defaults/half-load/java-plaintext", "production/rf3/write-tls"]
# The manual describes these rows only if it has their figures. Each prefix has the sentence for either case.
DESCRIPTIONS = {
    "tools/threads/": (
        "In `tools/threads`, Myelin writes through threads, as it does in containers that forbid io_uring.",
        "Myelin writes through io_uring here, which most containers forbid."),
    "pairs/defaults/half-load/": (
        "In `half-load`, both servers get a steady load of half the rate that the slower one reached in its burst. `p50` "
        "and `p99` count from the moment a request was due until its acknowledgement.",
        "The comparison has no tail latency."),
    "production/rf3/": (
        "In `rf3`, three brokers share the machine, and each has a replica of every partition. They replicate over TLS, "
        "and a run writes a third of a burst. `cpu` is the time of all three, which for Kafka includes its controllers.",
        "The comparison has no replicated cluster."),
}


def method(figures: list[Figure]) -> str:
    return " ".join(
        present if any(figure.name.startswith(prefix) for figure in figures) else absent
        for prefix, (present, absent) in DESCRIPTIONS.items())


def row(figure: Figure) -> list[str]:
    rival = [number(figure.value("kafka")), number(figure.ratio("kafka"))] if "kafka" in figure.runs else ["", ""]
    return [figure.name, figure.unit, number(figure.value("node")), *rival]


def save(file: Path, results: dict[str, Any]) -> None:
    """Keeps each row on one line, because people edit the file too."""
    text = json.dumps(results, indent=2, ensure_ascii=False)
    file.write_text(re.sub(r'\[\n(?: +".*\n)+ +\]', lambda cells: json.dumps(json.loads(cells[0]), ensure_ascii=False), text) + "\n")


def command(arguments: list[str]) -> str:
    """Leaves out `--before`, whose build is not in the manual and whose path means nothing on another machine."""
    kept = [word for previous, word in zip(["", *arguments], arguments) if previous != "--before" and not word.startswith("--before")]
    return f'KAFKA_HOME=/opt/kafka make bench ARGS="{shlex.join(kept)}"'


def described(about: dict[str, Any]) -> str:
    return (
        f"{about['processorCount']} CPUs ({about['processor']}), {about['memoryGiB']} GiB of memory, "
        f"Linux {about['kernel'].partition('-')[0]} and {about['fileSystem']}")


def write_interfaces(file: Path, about: dict[str, Any], seed: int, columns: list[str], rows: list[list[str]]) -> None:
    results = json.loads(file.read_text())
    results["tables"] = [table for table in results["tables"] if table["block"] != "interfaces"] + [{
        "page": "contributing/benchmarks.md", "block": "interfaces", "title": "", "commit": about["commit"],
        "method": (
            f"The figures are from one run of `Benchmarks/run interfaces --seed {seed} --record`. The machine has "
            f"{described(about)}. Its load average before the run was {about['loadBefore']}."),
        "columns": columns, "rows": [[f"`{name}`", *cells] for name, *cells in rows]}]
    save(file, results)


def write(file: Path, about: dict[str, Any], figures: list[Figure], arguments: list[str]) -> None:
    """Replaces the whole comparison, so that its figures are from one commit and one machine."""
    results = json.loads(file.read_text())
    results["comparison"] = {
        "commit": about["commit"], "kafka": about["kafka"],
        "machine": described(about),
        "method": method(figures),
        "parts": [{
            "command": command(arguments), "runs": about["repetitions"],
            "unsettled": about["unsettled"], "rows": [row(figure) for figure in figures if figure.runs]}]}
    save(file, results)
