# SPDX-License-Identifier: Apache-2.0
"""The CPU time of each feature through each of its interfaces, for a small and a large input, beside a peer.

    Benchmarks/run interfaces [--node DIR] [--quick] [--list] [--profile DIR] [--record] [--seed N] [--turns N] [PATTERN...]

Needs kcat, curl, psql and nginx. Benchmarks/README.md has the method. The status is 1 if a row is not measured, if its ratio
for the large input is above its target, or if ten times the input costs more than eleven times as much.
"""

import argparse
import itertools
import signal
import sys
import tempfile
import time
from collections.abc import Callable
from contextlib import ExitStack
from fnmatch import fnmatch
from functools import partial
from pathlib import Path
from typing import Any, NamedTuple

from Driver import machine, manual, ratios, records
from Driver import works as w
from Driver.desk import Desk
from harness import node as nodes

Work = Callable[[Desk, int], None]
ROOT = Path(__file__).resolve().parents[2]
# No further turn of a row and size begins after this time, which bounds a whole run.
TURN_SECONDS = 1.5


class Row(NamedTuple):
    name: str
    sizes: tuple[int, ...]
    # A function of `works` with its first arguments. The peer's has its name in front.
    work: tuple[Any, ...]
    peer: tuple[Any, ...]
    target: float


def tenfold(small: int) -> tuple[int, int]:
    return small, 10 * small


KCAT_WRITES = ("kcat", w.produce_by_kcat, "json")
KCAT_READS = ("kcat", w.consume, "kcat", "json")
KCAT_LISTS = ("kcat", w.list_topics, "kcat")
FASTAVRO_READS = ("fastavro", w.in_python, w.decode_avro, "avro")
FASTAVRO_WRITES = ("fastavro", w.in_python, w.encode_avro, "json")
ONE_WORD = ("one word", w.search, "api", "word", "json")
HOME = ("Home", w.open_page, "/", "Home")
TOOL_WAYS = ("rpc", "portal")
BINARY_FORMS = ("avro", "protobuf")

# The first part of a name is the feature. Its rows follow each other, and share a node.
ROWS = [
    *(Row(f"produce/{way}", tenfold(1_500), (w.produce, way, "json"), KCAT_WRITES, 6) for way in TOOL_WAYS),
    *(Row(f"produce/{way}/csv", tenfold(3_000), (w.produce, way, "csv"), ("DuckDB, kcat", w.produce_by_kcat, "csv"), 6) for way in TOOL_WAYS),
    *(Row(f"produce/{way}/avro", tenfold(1_000), (w.produce, way, "avro"), FASTAVRO_WRITES, 6) for way in TOOL_WAYS),
    *(Row(f"produce/http/{form}", tenfold(1_000), (w.post_batches, form), KCAT_WRITES, 5) for form in ("json", *BINARY_FORMS)),

    Row("send/api", (40,), (w.send_by_api,), ("HTTP produce", w.post_singly, "avro", 1), 6),
    *(Row(f"send/http/{form}", (2_000,), (w.post_singly, form, w.CONNECTION_COUNT), ("nginx", w.post_to_nginx), 6) for form in ("json", "avro")),

    Row("validate/json-schema", tenfold(3_000), (w.validate, "json-schema"), ("jsonschema-rs", w.in_python, w.is_valid_json, "json"), 1),
    *(Row(f"validate/{form}", tenfold(2_000), (w.validate, form), FASTAVRO_READS, 1) for form in ("avro", "avro-rules")),
    Row("validate/protobuf", tenfold(2_000), (w.validate, "protobuf"), ("no validation", w.write_unchecked, "protobuf"), 4),

    *(Row(f"consume/{way}", tenfold(1_500), (w.consume, way, "json"), KCAT_READS, 10) for way in TOOL_WAYS),
    *(Row(f"consume/{way}/avro", tenfold(1_000), (w.consume, way, "avro"), FASTAVRO_READS, 10) for way in TOOL_WAYS),
    Row("consume/events", tenfold(1_500), (w.stream,), KCAT_READS, 10),
    Row("consume/subscription", tenfold(1_500), (w.subscribe,), KCAT_READS, 10),

    Row("copy/portal", tenfold(1_500), (w.copy, "portal"), ("kcat", w.copy, "kcat"), 6),

    Row("lookup/http", tenfold(5_000), (w.look_up_keys,), ("nginx", w.get_from_nginx), 8),

    Row("mask/json", tenfold(5_000), (w.read_masked, True, "json"), ("full read", w.read_masked, False, "json"), 6),
    *(Row(f"mask/{form}", tenfold(5_000), (w.read_masked, True, form), ("full read", w.read_masked, False, form), 4) for form in BINARY_FORMS),

    Row("erase/field", tenfold(5_000), (w.erase, "field:customer.id"), ("by key", w.erase, "key"), 3),

    *(Row(f"search/api/{kind}", tenfold(4_000), (w.search, "api", kind, "json"), ("kcat, grep", w.search_by_grep, kind, "json"), 8)
      for kind in ("key", "word")),
    *(Row(f"search/api/{kind}", tenfold(4_000), (w.search, "api", kind, "json"), ONE_WORD, 2) for kind in ("words", "accent")),
    *(Row(f"search/{way}/{kind}", tenfold(4_000), (w.search, way, kind, "json"), ("DuckDB", w.search_by_duckdb, kind), 3)
      for way, kind in (("api", "equal"), ("api", "number"), ("tool", "number"))),
    *(Row(f"search/api/{form}", tenfold(3_000), (w.search, "api", "email", form), ("kcat, grep", w.search_by_grep, "email", form), 8)
      for form in BINARY_FORMS),
    Row("search/api/masked", tenfold(4_000), (w.search, "api", "number", "masked"), ("no mask", w.search, "api", "number", "json"), 2),

    Row("page/topic", tenfold(1_000), (w.open_page, "/topics/{}", "Records"), HOME, 2),
    Row("page/records", tenfold(1_000), (w.open_page, "/topics/{}/records", "placedAt"), HOME, 2),

    *(Row(f"list/{way}/topics", tenfold(5), (w.list_topics, way), KCAT_LISTS, 3) for way in TOOL_WAYS),
    Row("list/rpc/clients", tenfold(5), (w.list_clients, "rpc"), KCAT_LISTS, 3),
    Row("list/portal/clients", tenfold(5), (w.list_clients, "administrator"), KCAT_LISTS, 3),

    Row("table/flat", tenfold(20_000), (w.fill_table, "trips"), ("DuckDB", w.write_parquet, "trips"), 4),
    *(Row(f"table/{form}", tenfold(4_000), (w.fill_table, form), ("DuckDB", w.write_parquet, "json"), 4) for form in ("json", "avro")),

    *(Row(f"sql/{way}/small", (100,), (w.group, way), ("DuckDB", w.group, "duckdb"), 2) for way in ("api", "psql", "tool")),
    Row("sql/psql/group", tenfold(10_000), (w.group, "psql"), ("DuckDB", w.group, "duckdb"), 1.5),
    Row("sql/tool/print", tenfold(100), (w.print_rows, "tool"), ("DuckDB", w.print_rows, "duckdb"), 5),
    *(Row(f"sql/{way}/export-{shape}", tenfold(small), (w.export, way, form), ("DuckDB", w.export, "duckdb", form), 3)
      for way in ("tool", "psql") for shape, form, small in (("flat", "trips", 10_000), ("nested", "json", 1_000))),

    *(Row(f"derived/{kind}", tenfold(5_000), (w.catch_up, kind), ("DuckDB", w.query_file, kind), 2) for kind in w.QUERIES),
    Row("derived/trickle", (4,), (w.trickle, "filter"), ("no query", w.trickle, None), 2),
]


def measure(desk: Desk, row: Row, size: int, options: argparse.Namespace) -> ratios.Costs:
    """The sides take turns, in reverse order each time. Other work only ever adds to a cost, so the least of each counts."""
    sides: list[tuple[Work, list[float]]] = [(partial(work, *first), []) for work, *first in (row.work, row.peer[1:])]
    profile = options.profile and options.profile / f"{row.name.replace('/', '-')}-{size}.data"
    began = time.monotonic()
    for turn in range(options.turns):
        for work, costs in sides[::-1] if turn % 2 else sides:
            desk.profile = profile if work is sides[0][0] else None
            work(desk, size)
            costs.append(desk.seconds)
        # The first turn also prepares the input, so only a long one is the last.
        if time.monotonic() - began > (TURN_SECONDS if turn else 3 * TURN_SECONDS):
            break
    return ratios.Costs(size, *(min(costs) for _, costs in sides))


def run_feature(rows: list[Row], data: records.Records, options: argparse.Namespace) -> list[ratios.Result]:
    """All small inputs come first, because a list shows whatever the node has."""
    results = [ratios.Result(row.name, row.peer[0], row.target) for row in rows]
    with ExitStack() as cleanup:
        desk = None
        for step, (row, result) in itertools.product(range(1 if options.quick else 2), zip(rows, results, strict=True)):
            if result.failure or step >= len(row.sizes):
                continue
            began = time.monotonic()
            try:
                desk = desk or Desk(data, cleanup)
                result.costs.append(measure(desk, row, row.sizes[step], options))
            except Exception as error:
                result.failure = " ".join(f"{type(error).__name__}: {error}".split())
            outcome = result.failure or f"ratio {result.ratio:.1f}"
            print(f"{row.name}, {row.sizes[step]:,}: {outcome}, after {time.monotonic() - began:.1f} s", file=sys.stderr, flush=True)
    return results


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--node", type=Path, default=nodes.BINARIES, help="the folder of the executables")
    parser.add_argument("--quick", action="store_true", help="small inputs and one turn; only a row that is not measured fails")
    parser.add_argument("--list", action="store_true", help="shows the rows, and runs none")
    parser.add_argument("--profile", type=Path, metavar="DIR", help="keeps a file of perf for each row and size")
    parser.add_argument("--record", action="store_true", help="writes the table into Benchmarks/figures.json")
    parser.add_argument("--seed", type=int, default=1, help="of the records")
    parser.add_argument("--turns", type=int, default=5, help="the most for each row and size")
    parser.add_argument("patterns", nargs="*", metavar="PATTERN", help="the beginning of a name, with * for any text; default: all")
    options = parser.parse_args()
    matches = {pattern: [row for row in ROWS if fnmatch(row.name, f"{pattern}*")] for pattern in options.patterns or [""]}
    if unknown := [pattern for pattern, found in matches.items() if not found]:
        parser.error(f"no such row: {', '.join(unknown)}")
    if options.record and (options.patterns or options.quick or options.profile):
        parser.error("--record needs a whole run without --quick and --profile")
    if options.turns < 1:
        parser.error("--turns has to be at least 1")
    rows = [row for row in ROWS if any(row in found for found in matches.values())]
    if options.list:
        cells = [[row.name, " → ".join(f"{size:,}" for size in row.sizes), row.peer[0], f"{row.target:g}"] for row in rows]
        print(ratios.aligned([["row", "input", "peer", "target"], *cells]))
        return 0
    nodes.BINARIES, options.turns = options.node.resolve(), 1 if options.quick else options.turns
    if options.profile:
        options.profile.mkdir(parents=True, exist_ok=True)
    signal.signal(signal.SIGTERM, lambda number, _: sys.exit(128 + number))
    about, data = machine.describe(ROOT, tempfile.gettempdir()), records.Records(options.seed)
    results = [result for _, feature in itertools.groupby(rows, lambda row: row.name.partition("/")[0])
               for result in run_feature(list(feature), data, options)]
    table = ratios.worst_first(results)
    print(ratios.aligned([ratios.COLUMNS, *table]))
    for result in results:
        if result.failure:
            print(f"{result.name} was not measured: {result.failure}")
    print(f"The load average before the run was {about['loadBefore']}.")
    if options.record:
        manual.write_interfaces(ROOT / "Benchmarks/figures.json", about, options.seed, ratios.COLUMNS, table)
    return int(any(result.failure if options.quick else result.verdict != "met" for result in results))


if __name__ == "__main__":
    sys.exit(main())
