"""Runs the suites that `make test` leaves out, continues after a failure, and prints one table.

    infra/ci/nightly                          every part
    infra/ci/nightly mutants torture-kill     the parts or groups named

The exit status is 0 only if every part in the table has passed. Runs of different parts may overlap.
"""

import argparse
import fcntl
import random
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path

from pipeline.report import show_stage
from pipeline.results import Night, Result, Verdict, judge, load, present_commit, table
from pipeline.stage import ROOT, Stage, StageRun

PREPARATION_MINUTES = 90
# Above the seeds that continuous integration and the mutants use.
NEW_SEEDS = range(1_000_000, 1 << 31)

Work = Callable[[StageRun, Night], None]


@dataclass(frozen=True)
class Prerequisite:
    """Something that the machine must have, and that the run does not install."""
    name: str
    is_met: Callable[[], bool]


@dataclass(frozen=True)
class Part:
    name: str
    work: Work
    # The deadline. It only ends a part that hangs.
    minutes: float
    installs: Sequence[Stage] = ()
    builds: Sequence[Stage] = ()
    prerequisites: Sequence[Prerequisite] = ()

    def lacks(self) -> list[str]:
        return [f"needs {prerequisite.name}" for prerequisite in self.prerequisites if not prerequisite.is_met()]


Groups = dict[str, list[Part]]


def select(groups: Groups, names: list[str]) -> list[Part]:
    """The parts or groups that are named, in that order. Without names, all. Raises `KeyError` for an unknown name."""
    known = {part.name: [part] for parts in groups.values() for part in parts} | groups
    return list({part.name: part for name in names or groups for part in known[name]}.values())


def execute(stage: Stage, minutes: float, folder: Path) -> StageRun:
    run = StageRun(stage, time.monotonic() + 60 * minutes, folder)
    print(f"{stage.name} … ({run.log})", flush=True)
    try:
        run.execute()
    except Exception as error:
        run.failed.append(repr(error))
    show_stage(run)
    return run


def failed_preparations(parts: list[Part], folder: Path, should_build: bool) -> list[Stage]:
    """Installs and builds each thing once. Builds come last, since a new C header makes SwiftPM compile again."""
    stages = [stage for part in parts for stage in part.installs]
    if should_build:
        stages += [stage for part in parts for stage in part.builds]
    with (folder / "preparation.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        return [stage for stage in dict.fromkeys(stages) if execute(stage, PREPARATION_MINUTES, folder).failed]


def run_parts(parts: list[Part], night: Night, folder: Path, should_build: bool) -> None:
    folder.mkdir(parents=True, exist_ok=True)
    for part in parts:
        Result(Verdict.NOT_RUN, "the run has not finished this part", night).save(folder, part.name)
    failed = failed_preparations([part for part in parts if not part.lacks()], folder, should_build)
    for part in parts:
        reasons = part.lacks() + [f"{stage.name} failed" for stage in [*part.installs, *part.builds] if stage in failed]
        if reasons:
            Result(Verdict.NOT_RUN, ", ".join(reasons), night).save(folder, part.name)
            continue
        run = execute(Stage(part.name, lambda run: part.work(run, night)), part.minutes, folder)
        verdict, detail = judge(run)
        if part.builds and not should_build:
            detail = f"(--no-build) {detail}"
        Result(verdict, detail, night, run.seconds).save(folder, part.name)


def choose_night(parts: list[Part], options: argparse.Namespace) -> Night:
    """A resumed run keeps the seed of the first part that has not passed, so that chance does not hide its failure."""
    seeds = [] if options.seed is None else [options.seed]
    if options.resume:
        recorded = [load(options.folder, part.name) for part in parts]
        seeds += [result.night.seed for result in recorded if result.night and result.verdict != Verdict.PASSED]
    return Night(present_commit(), seeds[0] if seeds else random.choice(NEW_SEEDS), options.quick)


def make_parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("names", nargs="*", metavar="NAME", help="a part or a group")
    parser.add_argument("--list", action="store_true", help="print the groups and their parts")
    parser.add_argument("--report", action="store_true", help="only print the table of the recorded results")
    parser.add_argument("--resume", action="store_true", help="leave out the parts that have passed at this commit")
    parser.add_argument("--quick", action="store_true", help="run each part at its smallest size")
    parser.add_argument("--seed", type=int, help="the seed of an earlier run (default: a new one)")
    parser.add_argument("--no-build", action="store_true", help="use the executables in .build/release as they are")
    parser.add_argument(
        "--folder", type=lambda text: Path(text).resolve(), default=ROOT / ".build/nightly",
        help="where results and logs are kept (default: .build/nightly)")
    return parser


def main(groups: Groups, words: list[str]) -> int:
    parser = make_parser()
    options = parser.parse_intermixed_args(words)
    try:
        parts = select(groups, options.names)
    except KeyError as name:
        parser.error(f"there is no part or group {name}; --list names them")
    if options.list:
        for group, members in groups.items():
            for part in filter(parts.__contains__, members):
                print(f"{group:12}{part.name:26}at most {part.minutes:3} minutes  {', '.join(part.lacks())}".rstrip())
        return 0
    if not options.report:
        night = choose_night(parts, options)
        print(f"commit {night.commit}, seed {night.seed}", flush=True)
        due = [part for part in parts if not (options.resume and load(options.folder, part.name).covers(night))]
        run_parts(due, night, options.folder, should_build=not options.no_build)
    results = {part.name: load(options.folder, part.name) for part in parts}
    print(f"\n{table(results)}")
    return 0 if all(result.verdict == Verdict.PASSED for result in results.values()) else 1
