# SPDX-License-Identifier: Apache-2.0
"""Measures the node beside a bare C broker, Apache Kafka or another build in the same run, and prints one table.

    Benchmarks/run                      every benchmark, 5 runs of each
    Benchmarks/run --quick              the figures that matter most, 3 runs of each; a few minutes
    Benchmarks/run ingest 'fetch/*'     those whose name begins so or matches
    Benchmarks/run --check              and exit with 1 where a committed threshold is exceeded
    Benchmarks/run --before PATH        and the same with another build of myelin-standalone
    KAFKA_HOME=DIR Benchmarks/run       and the same with that installation of Apache Kafka
    Benchmarks/run --manual             with KAFKA_HOME: record the figures for 'make reference'

The servers take turns, so that a machine that becomes slow becomes slow for all. The table shows medians, and the
node's divided by each other's; all runs are in the JSON file. See Benchmarks/README.md.
"""

import argparse
import fnmatch
import json
import os
import shutil
import signal
import sys
import tempfile
from pathlib import Path

from Driver import benchmarks, clients, machine, manual, pairs, production, report, tools
from Driver.kafka import Kafka
from Driver.programs import BENCHMARKS, Before, BenchmarkFailed, Node, compile_all, raise_descriptor_limit
from Driver.turns import Turns

ROOT = Path(__file__).resolve().parents[2]
EXECUTABLE = ROOT / ".build" / "release" / "myelin-standalone"
CLUSTER_EXECUTABLES = ("myelin-broker", "myelin-controller", "myelin")
# Three replicas of four seconds at full speed take the most.
FREE_BYTES_MIN = 8 << 30


def parse(arguments):
    parser = argparse.ArgumentParser(
        prog="Benchmarks/run", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("names", nargs="*", metavar="NAME", help="beginning or pattern of benchmark names")
    parser.add_argument("--list", action="store_true", help="print the names and stop")
    parser.add_argument("--quick", action="store_true", help="fewer benchmarks, 3 runs each")
    parser.add_argument("--check", action="store_true", help="exit with 1 where a threshold is exceeded")
    parser.add_argument("--manual", action="store_true", help="run the benchmarks of the manual, and record them")
    parser.add_argument("--repetitions", type=int, metavar="N", help="runs of each (default 5, with --quick 3)")
    parser.add_argument("--least", action="store_true",
                        help="show the least of the runs (of rates the highest); thresholds still judge the median")
    parser.add_argument("--node", type=Path, default=EXECUTABLE, metavar="PATH",
                        help="a release build of myelin-standalone; the executables of a cluster lie beside it")
    parser.add_argument("--before", type=Path, metavar="PATH", help="another such build to compare with")
    parser.add_argument("--no-bare", action="store_true", help="leave out the bare broker, to save time")
    parser.add_argument("--warm-up", type=float, metavar="SECONDS",
                        help="the least time for which Kafka warms up before each benchmark (default 40 a broker)")
    parser.add_argument("--seconds", type=int, default=clients.run_seconds, metavar="N",
                        help="about how long a run with real clients takes (default %(default)s)")
    parser.add_argument("--scale", type=float, default=tools.scale, metavar="FACTOR",
                        help="multiplies the number of records that Kafka's tools send (default %(default)s)")
    parser.add_argument("--mebibytes", type=int, default=production.run_bytes >> 20, metavar="N",
                        help="how much a burst, the light producer or a production row writes (default %(default)s)")
    parser.add_argument("--sustained-mebibytes", type=int, metavar="N",
                        help="how much a sustained run writes (default: four times the journals of all shards)")
    parser.add_argument("--profile", type=Path, metavar="DIR",
                        help="record the node with perf in the production rows, one file for each run")
    parser.add_argument("--no-prepare", action="store_true",
                        help="do not write dirty pages back and touch free memory before each run")
    parser.add_argument("--set", action="append", default=[], metavar="KEY=VALUE", help="a setting of the node")
    parser.add_argument("--metered", action="store_true", help="with usage being counted, as beside a portal in use")
    parser.add_argument("--data", type=Path, default=BENCHMARKS / ".build", metavar="DIR",
                        help="where the data goes meanwhile: on a disk, not in memory")
    return parser.parse_args(arguments)


def selected(options):
    cases = [case for case in benchmarks.all_cases() if case.is_quick or not options.quick]
    names = options.names or (manual.NAMES if options.manual else [])
    if not names:
        return cases
    return [
        case for case in cases
        if any(case.name.startswith(name) or fnmatch.fnmatch(case.name, name) for name in names)]


def refusal(options, cases):
    """Why nothing can be measured, or None."""
    if not cases:
        return f"no benchmark is called {' or '.join(options.names)}; see --list"
    if options.repetitions is not None and options.repetitions < 1:
        return "at least one repetition"
    if options.seconds < 1:
        return "at least one second"
    if not 0 < options.scale <= 1:
        return "--scale takes a factor above 0 and up to 1"
    if options.manual and options.scale != 1:
        return "the manual names the numbers of records, so --manual takes no --scale"
    if options.check and options.no_bare:
        return "--check needs the bare broker, because most thresholds are ratios to it"
    if options.manual and not Kafka.home:
        return "--manual needs KAFKA_HOME"
    if options.manual and machine.commit(ROOT).endswith("-dirty"):
        return "--manual names the commit that it has measured: commit your changes first"
    if options.profile and not shutil.which("perf"):
        return "--profile needs perf"
    if Kafka.home and not Kafka.script("server-start").is_file():
        return f"KAFKA_HOME names no installation of Kafka: there is no {Kafka.script('server-start')}"
    if not Kafka.home and all(case.needs_kafka for case in cases):
        return f"{cases[0].name} needs Kafka's tools; name an installation with KAFKA_HOME"
    beside = CLUSTER_EXECUTABLES if any(case.brokers > 1 for case in cases) else ()
    if any(case.brokers > 1 and case.is_production for case in cases):
        beside += ("myelin-portal",)
    for node in filter(None, (options.node, options.before)):
        for path in (node, *(node.resolve().with_name(name) for name in beside)):
            if not path.is_file():
                return f"no release build at {path}; make it with: infra/local/swift build -c release"
    if malformed := [setting for setting in options.set if "=" not in setting]:
        return f"--set takes KEY=VALUE, not {malformed[0]}"
    try:
        if min(options.mebibytes, sustained_mebibytes(options)) < 16:
            return "at least 16 MiB"
    except ValueError as error:
        return f"--set: {error}"
    options.data.mkdir(parents=True, exist_ok=True)
    kind = machine.mount_of(options.data)[1]
    if kind in ("tmpfs", "ramfs"):
        return f"{options.data} is in memory ({kind}); name a folder on a disk with --data"
    needed = FREE_BYTES_MIN
    lengths = {"burst": options.mebibytes, "half-load": options.mebibytes, "sustained": sustained_mebibytes(options)}
    for length, mebibytes in lengths.items():
        if any(f"/{length}/" in case.name for case in cases):
            # One run with its warm-up, the space that it reserves, and the journals.
            needed = max(needed, 3 * mebibytes << 20)
    if any(case.name.startswith("production/") for case in cases):
        # Each server keeps all runs of a row, and may reserve as much again.
        servers = 1 + bool(options.before) + bool(Kafka.home)
        needed = max(needed, 2 * servers * repetitions_of(options) * options.mebibytes << 20)
    if shutil.disk_usage(options.data).free < needed:
        return f"less than {needed >> 30} GiB is free at {options.data}"
    return None


def sustained_mebibytes(options: argparse.Namespace) -> int:
    if options.sustained_mebibytes is not None:
        return options.sustained_mebibytes
    return pairs.four_journals(options.set, len(os.sched_getaffinity(0))) >> 20


def repetitions_of(options: argparse.Namespace) -> int:
    return options.repetitions or (3 if options.quick else 5)


def tell_progress(text):
    """One line that is written over, on a terminal only."""
    if sys.stderr.isatty():
        print(f"\r{text}\033[K", end="", file=sys.stderr, flush=True)


def show(about):
    print(f"{about['processor']}, {about['processorCount']} processors, {about['memoryGiB']} GiB; "
          f"Linux {about['kernel']}; {about['fileSystem']} on {about['disk']}; commit {about['commit']}")
    if about["kafka"]:
        print(f"Apache Kafka {about['kafka']} with its defaults: it acknowledges from memory, except in pairs/disk")
    print(f"load {about['loadBefore']}" + (
        "  (busy: times and rates say little, CPU ratios somewhat more)" if about["loadBefore"] > 1 else ""))


def write(about, figures):
    results = BENCHMARKS / "results"
    results.mkdir(exist_ok=True)
    path = results / f"{about['date'].replace(':', '')}.json"
    path.write_text(json.dumps({"about": about, "figures": [figure.as_json() for figure in figures]}, indent=1) + "\n")
    return path


def main(arguments):
    options = parse(arguments)
    cases = selected(options)
    if options.list:
        print("\n".join(case.name for case in cases))
        return 0
    if reason := refusal(options, cases):
        print(reason, file=sys.stderr)
        return 2
    try:
        thresholds = report.read_thresholds(BENCHMARKS / "Thresholds", benchmarks.figure_names())
    except ValueError as error:
        print(error, file=sys.stderr)
        return 2
    compile_all()
    raise_descriptor_limit()
    Node.executable, Node.settings, Node.is_metered = options.node.resolve(), options.set, options.metered
    clients.run_seconds, production.run_bytes, tools.scale = options.seconds, options.mebibytes << 20, options.scale
    pairs.sustained_bytes = sustained_mebibytes(options) << 20
    if options.profile:
        options.profile.mkdir(parents=True, exist_ok=True)
    if options.before:
        Before.executable = options.before.resolve()
    about = machine.describe(ROOT, options.data) | {
        "settings": options.set, "metered": options.metered, "prepared": not options.no_prepare,
        "kafka": Kafka.version() if Kafka.home else None, "warmUpSeconds": options.warm_up,
        "clientSeconds": options.seconds, "productionMiB": options.mebibytes, "profiled": bool(options.profile),
        "toolScale": options.scale, "sustainedMiB": sustained_mebibytes(options),
        "before": options.before and str(options.before)}
    repetitions = repetitions_of(options)
    about["repetitions"] = repetitions
    show(about)
    figures = []
    folder = Path(tempfile.mkdtemp(prefix="data-", dir=options.data.resolve()))
    # A cluster keeps its data in a temporary folder.
    tempfile.tempdir = str(folder)
    # Unwinding stops the servers, which would otherwise outlive this process.
    signal.signal(signal.SIGTERM, lambda number, _: sys.exit(128 + number))
    wanted = {"bare": not options.no_bare, "kafka": Kafka.home, "before": options.before}
    rivals = {rival for rival, is_wanted in wanted.items() if is_wanted}
    turns = Turns(folder, repetitions, rivals, not options.no_prepare, options.warm_up, options.profile)
    try:
        for number, case in enumerate(cases, 1):
            if case.needs_kafka and not Kafka.home:
                tell_progress("")
                print(f"{case.name} is left out: it needs KAFKA_HOME")
                continue
            tell_progress(f"{number}/{len(cases)} {case.name}")
            figures += turns.measure(case)
    except (BenchmarkFailed, KeyboardInterrupt, SystemExit) as failure:
        tell_progress("")
        # The benchmarks that have finished may have taken hours.
        if figures:
            print(report.table(figures, thresholds, options.least), flush=True)
        if not isinstance(failure, BenchmarkFailed):
            raise
        print(failure, file=sys.stderr)
        return 2
    finally:
        turns.stop()
        shutil.rmtree(folder, ignore_errors=True)
    tell_progress("")
    about["loadAfter"] = round(machine.load_average(), 2)
    about["unsettled"] = turns.unsettled
    print(report.table(figures, thresholds, options.least))
    if turns.unsettled:
        print(f"Kafka's figures had not settled, so raise --warm-up for: {', '.join(turns.unsettled)}")
    shown = "least" if options.least else "medians"
    print(f"{shown} of {repetitions}; load afterwards {about['loadAfter']}; all runs: {write(about, figures)}")
    if options.manual:
        manual.write(ROOT / "Benchmarks/figures.json", about, figures, arguments)
    exceeded = [
        figure.name for figure in figures if figure.name in thresholds and thresholds[figure.name].is_exceeded(figure)]
    if options.check and exceeded:
        print(f"exceeded: {', '.join(exceeded)}", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
