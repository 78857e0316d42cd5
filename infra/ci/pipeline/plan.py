"""The stages of a whole run, and their order."""

import os
from collections.abc import Callable, Sequence
from dataclasses import replace
from functools import partial

from pipeline.linters import FORMAT, INSTALLED_LINTERS, LINTERS, PIPELINE, WITHOUT_DEADLINES
from pipeline.selection import Selection
from pipeline.stage import PYTHON, ROOT, SWIFT, Stage, StageRun, Word
from pipeline.units import DUCKDB_UNITS, SANITIZERS, TIMED_UNITS, UNITS, stages_for, with_deadlines

PYTEST: list[Word] = [PYTHON, "-m", "pytest", "-q"]


def checking(*words: Word) -> Callable[[StageRun], None]:
    def work(run: StageRun) -> None:
        run.check(*words)
    return work


def build(run: StageRun) -> None:
    """The executables as they are released."""
    if run.check(SWIFT, "build", "-c", "release"):
        run.check("infra/ci/pins", "check")


def torture(run: StageRun) -> None:
    """Real clients on clusters under faults."""
    run.script(PYTHON, "Tests/System/faults/run", "--ci")


def exactly_once(run: StageRun) -> None:
    """A transactional job under kill -9, on a node and on a cluster."""
    run.script(PYTHON, "Tests/System/faults/exactly-once", "--ci")


def end_to_end(run: StageRun, files: Sequence[str] = ()) -> None:
    """Three files at a time. The compiler uses the time in which they wait, and more files only add idle nodes."""
    # The linters have run the tests of CI itself.
    places = files or ["Tests/System", "--ignore", "Tests/System/ci"]
    if not files:
        # This compiles the tests once. Each of the processes would otherwise do that at the same time.
        run.command(*PYTEST, *places, "--collect-only", "-qq")
    run.suite(
        *PYTEST, *places, "-m", "not long", "-n", str(min(3, len(files) or 3)), "--dist", "loadfile",
        report_option="--junitxml", if_none="all tests of the chosen files are marked long" if files else None)


def simulation(run: StageRun) -> None:
    """Seeds that once failed, then the same ones each time, so that chance does not judge a commit."""
    seeds = os.environ.get("MYELIN_SIMULATION_SEEDS", "1..10")
    run.check(".build/release/simulator", "--regressions", "Tests/Simulator/Seeds/found.txt", "--seeds", seeds)
    # One seed for each story.
    run.check(".build/release/simulator", "--scene", "liveness", "--seeds", "1..40")
    run.check(".build/release/simulator", "--scene", "storm", "--seeds", "1..3")
    run.check(".build/release/simulator", "--scene", "zones", "--seeds", "1..8")
    run.check(".build/release/simulator", "--scene", "mistakes", "--seeds", "1..12")


def scenes(run: StageRun) -> None:
    """An operator's steps on two simulated clusters, and on the lake's workers."""
    run.check(".build/release/simulator", "--scene", "recovery", "--seeds", "1..4")
    run.check(".build/release/simulator", "--scene", "erasure", "--seeds", "1..2")
    run.check(".build/release/simulator", "--scene", "tables", "--seeds", "1..30")
    run.check(".build/release/simulator", "--scene", "derived", "--seeds", "1..4")
    run.check(".build/release/simulator", "--scene", "scheduler", "--seeds", "1..6")
    run.check(".build/release/simulator", "--scene", "aggregates", "--seeds", "1..2")
    run.check(".build/release/simulator", "--scene", "sweep", "--seeds", "1..2")


def deployment(run: StageRun) -> None:
    """Units, alerts and the chart, as far as they can be checked without their machines."""
    run.check("infra/systemd/verify")
    run.check("promtool", "check", "config", "infra/prometheus/prometheus.yml")
    if (ROOT / ".build/helm/bin/helm").exists():
        run.check("infra/helm/verify")
    else:
        run.skipped.append("the chart and the Compose file: helm and docker-compose come from micromamba")


def package(run: StageRun) -> None:
    """The Debian package and the image, each with a node that runs from it."""
    # The checks expect one package, and that of an earlier commit has another name.
    run.command("rm", "-rf", ".build/package")
    run.check("env", "ARCHIVE_LEVEL=1", "infra/package/build")
    has_root, reason = run.command("infra/container/debian-root", "--check")
    if not has_root:
        run.skipped.append(f"installing the package and running the image: {reason.strip()}")
        return
    run.check("infra/package/verify")
    if run.check("infra/container/image", "--level", "0", ".build/release", ".build/container/image.oci.tar"):
        run.check("infra/container/verify", ".build/container/image.oci.tar")


INSTALL = Stage("install", checking("infra/ci/install-dependencies", "test"))
BUILD = Stage("build", build, budget=1850)
BUILD_TESTS = Stage(
    "build-tests", checking(SWIFT, "build", "-c", "release", "--build-tests"), budget=800, gives_way=True, needs="build",
    compiles=True)
END_TO_END = Stage("end-to-end", end_to_end, budget=1300, needs="build")

# A run has phases. The lanes of a phase run side by side, and the stages of a lane one after another. SwiftPM runs one
# command at a time, so the stages that call it share a lane.
Phase = list[list[Stage]]
# Downloads, debootstrap and SwiftPM's first minute each use one processor at most, so they share a phase. The build ends
# with a chain of modules that leaves a processor idle, so the linters that can wait give way until then.
BUILDING: Phase = [[BUILD], [INSTALL, PIPELINE, *(replace(stage, gives_way=True) for stage in WITHOUT_DEADLINES)], [FORMAT]]
TESTING: Phase = [
    [END_TO_END],
    [
        Stage("torture", torture, budget=70, needs="build"),
        Stage("exactly-once", exactly_once, budget=30, needs="build"),
        Stage("deployment", deployment, budget=25, needs="build"),
        Stage("fuzzers", checking("Tests/Fuzz/run", "--replay"), budget=10, needs="build"),
    ],
    [BUILD_TESTS],
    [Stage("simulation", simulation, budget=120, gives_way=True, needs="build")],
]
# The unit tests with deadlines wait most of their time. The others compute, so they have a lane for each processor.
UNIT_TESTING: Phase = [
    *([stage] for stage in [UNITS, DUCKDB_UNITS, *TIMED_UNITS]),
    [Stage("scenes", scenes, budget=25, gives_way=True, needs="build")],
]
EVERYTHING: list[Phase] = [BUILDING, TESTING, UNIT_TESTING]
# The program that writes the man pages of the packages.
BUILD_MAN_TOOL = Stage(
    "build-man-tool", checking(SWIFT, "build", "-c", "release", "--product", "generate-manual"), needs="build", compiles=True)
PACKAGE = Stage("package", package, needs="build-man-tool", compiles=True)
DOCS = Stage("docs", checking("infra/ci/docs"), needs="build", compiles=True)
# These run only by name.
EXTRAS: Phase = [[
    *SANITIZERS, BUILD_MAN_TOOL, PACKAGE, DOCS, Stage("mutants", checking("Tests/Simulator/run-mutants"), compiles=True)]]

STAGES = {stage.name: stage for phase in [*EVERYTHING, EXTRAS] for lane in phase for stage in lane}
GROUPS = {"check": LINTERS, "timed-units": TIMED_UNITS, "sanitizers": SANITIZERS}


def phases(words: list[str]) -> list[Phase]:
    """The stages or groups that `words` name, with the builds that they need. Without words, everything."""
    if not words:
        return EVERYTHING
    return arranged([stage for word in words for stage in GROUPS.get(word) or [STAGES[word]]])


def selected(selection: Selection) -> list[Phase]:
    if selection.is_everything:
        return EVERYTHING
    modules = selection.unit_modules | set(with_deadlines() if selection.has_timed_units else [])
    stages = [INSTALL, *INSTALLED_LINTERS, *(STAGES[name] for name in selection.stages), *stages_for(modules)]
    if selection.system_files:
        stages.append(replace(END_TO_END, work=partial(end_to_end, files=sorted(selection.system_files))))
    return arranged(stages)


def arranged(stages: list[Stage]) -> list[Phase]:
    """Puts each stage in the place of the one with its name, and adds the builds that it needs."""
    chosen = {stage.name: stage for stage in stages}
    while missing := {stage.needs for stage in chosen.values() if stage.needs} - chosen.keys():
        chosen |= {name: STAGES[name] for name in missing}
    return [[[chosen[one.name] for one in lane if one.name in chosen] for lane in phase] for phase in [*EVERYTHING, EXTRAS]]


def without_idle_time(planned: list[Phase]) -> list[Phase]:
    """Beside busy loops, a stage that gives way would never end. The unit tests are built before those loops start."""
    building, *testing = [[[replace(stage, gives_way=False) for stage in lane] for lane in phase] for phase in planned]
    building[0] += [stage for phase in testing for lane in phase for stage in lane if stage.name == BUILD_TESTS.name]
    return [building, *([[stage for stage in lane if stage.name != BUILD_TESTS.name] for lane in phase] for phase in testing)]
