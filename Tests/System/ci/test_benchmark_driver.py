# SPDX-License-Identifier: Apache-2.0
"""The decisions and the arithmetic of Benchmarks/run, without any server."""

from collections.abc import Iterable
from itertools import chain, count, repeat
from pathlib import Path
from unittest.mock import Mock

import pytest
from Driver import benchmarks, machine, manual, pairs, production, programs, ratios, report
from Driver.production import GIB, MIB
from Driver.rounds import alternating, paired_ratio
from Driver.turns import Turns
from Driver.warm_up import has_settled, warm_up

REPORT = {"written": GIB, "seconds": 4, "processorSeconds": 2, "machineSeconds": 3, "residentBytes": 100 * MIB}


@pytest.mark.parametrize(("unit", "values", "is_settled"), [
    ("CPU s/GiB", [5, 5, 5], False),
    ("CPU s/GiB", [9, 8, 7, 6], False),
    ("CPU s/GiB", [20, 9, 5, 5, 4.9, 4.9], True),
    ("CPU s/GiB", [0.98 ** run for run in range(30)], False),
    ("MiB/s", [6, 7, 8, 9], False),
    ("MiB/s", [9, 8, 7, 6], True),
])
def test_figures_have_settled_when_none_improves(unit: str, values: list[float], is_settled: bool) -> None:
    runs = [{"steady": 0, "figure": value} for value in values]
    assert has_settled(runs, {"steady": "ms", "figure": unit}) == is_settled


@pytest.mark.parametrize(("values", "seconds_min", "outcome"), [
    (repeat(5), 10, (True, 10)),
    (chain([None, 40, 20, 10], repeat(5)), 1, (True, 8)),
    ((0.5 ** run for run in count()), 2, (False, 30)),
    (repeat(None), 1, (False, 15)),
    (repeat(5), 0, (False, 0)),
])
def test_a_warm_up_has_a_least_and_a_longest_duration(
        values: Iterable[float | None], seconds_min: int, outcome: tuple[bool, int]) -> None:
    run = Mock(side_effect=(value and {"p99": value} for value in values))
    assert (warm_up(run, {"p99": "ms"}, seconds_min, clock=lambda: run.call_count), run.call_count) == outcome


@pytest.mark.parametrize(("pair", "server", "settings", "byte_count"), [
    ("memory", "node", {"write.caching": "true"}, GIB),
    ("memory", "before", {"write.caching": "true"}, GIB),
    ("memory", "kafka", {}, GIB),
    ("disk", "node", {}, GIB),
    ("disk", "kafka", {"flush.messages": "1"}, GIB // 8),
    ("defaults", "node", {}, GIB),
    ("defaults", "kafka", {}, GIB),
])
def test_each_server_gets_its_side_of_a_pair(pair: str, server: str, settings: dict[str, str], byte_count: int) -> None:
    site = Mock(measure=Mock(return_value=REPORT))
    site.name = server
    pairs.measure(pair, "burst", "small-batches", site)
    site.create.assert_called_once_with(1000, settings)
    assert site.measure.call_args.kwargs["bytes"] == byte_count


def test_a_sustained_run_fills_every_journal_four_times() -> None:
    assert pairs.four_journals([], 2) == pairs.four_journals(["myelin.journal.bytes=0"], 2) == 6 * GIB
    assert pairs.four_journals(["num.network.threads=8"], 64) == 8 * GIB
    assert pairs.four_journals([f"myelin.journal.burst.bytes={3 * GIB}"], 2) == 12 * GIB


def test_the_work_of_the_device_is_divided_by_the_bytes_produced() -> None:
    counts = machine.parse_device_counts("  11 12 13 14  2048 16 4194304 18  0 20 21  22 23 24 25  26 27\n")
    figures = production.write_cost(REPORT | counts)
    assert (figures["device bytes"], figures["device writes"]) == (2, 2)
    assert figures.keys() == production.WRITE_UNITS.keys()


def test_a_file_system_without_a_device_has_no_figures_of_one() -> None:
    assert production.write_cost(REPORT | machine.device_counts(Path("/proc"))).keys() == production.COST_UNITS.keys()


def test_all_servers_get_half_of_the_slowest_ones_rate(tmp_path: Path) -> None:
    # The bare broker begins, and the order is reversed after each turn.
    rates = Mock(side_effect=({"rate": rate} for rate in (100, 400, 500, 90, 10, 600)))
    full = benchmarks.Case("full", {"rate": "MiB/s"}, rates)
    half = benchmarks.Case("half", {"sent": "MiB/s"}, lambda _, rate: {"sent": rate}, full_load=full)
    turns = Turns(tmp_path, 3, {"bare"}, prepares=False, warm_up_seconds=None)
    turns.measure(full)
    assert [figure.runs for figure in turns.measure(half)] == [{"bare": [45] * 3, "node": [45] * 3}]


def test_the_manual_describes_a_row_only_if_it_has_its_figures() -> None:
    method = manual.method([report.Figure("production/rf3/write-tls/cpu", "CPU s/GiB")])
    assert "`rf3`" in method and "no replicated cluster" not in method
    assert "`half-load`" not in method and "no tail latency" in method


def test_every_program_has_its_source() -> None:
    assert [source for source, _ in programs.PROGRAMS.values() if not (programs.BENCHMARKS / source).is_file()] == []


def test_a_second_table_divides_the_median_of_every_server_by_kafkas() -> None:
    figures = [
        report.Figure("all", "ms", {"node": [1, 2, 9], "before": [6], "bare": [1], "kafka": [4]}),
        report.Figure("tls", "ms", {"node": [3], "kafka": [2]}),
        report.Figure("alone", "ms", {"node": [3]})]
    _, second = report.table(figures, {}, least=False).split("\n\n")
    assert [line.split() for line in second.splitlines()] == [
        ["divided", "by", "Kafka's", "node", "before", "bare", "C"], ["all", "0.50", "1.50", "0.25"], ["tls", "1.50", "-", "-"]]


@pytest.mark.parametrize("slowdown", [1, 1.3])
def test_paired_rounds_find_a_slowdown_despite_a_drift_and_a_stall(slowdown: float) -> None:
    waits: dict[str, list[float]] = {"old": [], "new": []}
    for number, state in enumerate(alternating("old", "new", 16)):
        waits[state].append(1.05 ** number * (slowdown if state == "new" else 1))
    waits["new"][0] *= 100
    assert paired_ratio(waits["new"], waits["old"]) == pytest.approx((slowdown / 1.05, slowdown, slowdown * 1.05), rel=0.01)


def test_the_rows_of_interfaces_have_verdicts_and_the_worst_comes_first() -> None:
    def result(name: str, small: float, large: float, failure: str = "") -> ratios.Result:
        return ratios.Result(name, "kcat", 6, [ratios.Costs(1, small, 0.01), ratios.Costs(10, large, 2)], failure)
    table = ratios.worst_first([result("a", 1, 11), result("b", 2, 13), result("c", 0.5, 6), result("d", 1, 1, "no kcat")])
    assert [(row[0], row[5], row[-1]) for row in table] == [
        ("d", "", "not measured"), ("b", "200.0 → 6.5", "above target"), ("a", "100.0 → 5.5", "met"),
        ("c", "50.0 → 3.0", "grows too fast")]
