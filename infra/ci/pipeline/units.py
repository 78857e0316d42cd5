"""The stages that run the unit tests."""

import json
import re
import subprocess
from collections import defaultdict
from dataclasses import replace
from functools import partial
from pathlib import Path

from pipeline.stage import PYTHON, ROOT, Stage, StageRun

SANITIZED = ROOT / ".build" / "sanitized"
SUPPRESSIONS = ROOT / "infra/ci/address-sanitizer.supp"
# All the run-time checks of a debug build. SwiftPM compiles a module in one piece only in its release configuration.
SANITIZED_FLAGS = [
    "-Onone", "-DDEBUG", "-no-emit-module-separately-wmo", "-enforce-exclusivity=checked", "-gline-tables-only",
    "-Xfrontend", "-sil-verify-none", "-Xfrontend", "-disable-sil-ownership-verifier", "-Xfrontend", "-disable-llvm-verify",
    "-use-ld=lld"]
# Otherwise all tests begin at once, and each waits for a thread while its clock runs.
RUNNER = [".build/release/myelinPackageTests.xctest", "--testing-library", "swift-testing", "--no-parallel"]
# Tests with deadlines wait most of their time, so this many processes share their modules.
TIMED_SHARE_COUNT = 3
# These are dealt out first, in this order, so that the processes end at about the same time.
SLOWEST = ["MyelinClientTests", "CLITests", "BrokerNodeTests", "ControllerNodeTests", "PortalTests", "TransportTests"]
# Not DuckDBProcess: its child shares memory after vfork, which ThreadSanitizer replaces with fork.
THREADED_WITHOUT_SOCKETS = [
    "ErasingTests", "LakeWorkerTests", "LinkingTests", "PrimitivesTests", "RestoringTests",
    "TelemetryTests", "UsageStoreTests"]


def importing(*names: str) -> list[str]:
    """The test modules that import one of these modules."""
    return sorted({
        path.relative_to(ROOT / "Tests/Unit").parts[1] for path in (ROOT / "Tests/Unit").glob("*/*Tests/**/*.swift")
        if re.search(rf"^(\w+ )?import ({'|'.join(names)})$", path.read_text(), re.MULTILINE)})


def with_deadlines() -> list[str]:
    """The test modules that start nodes or use sockets."""
    return importing("TestNode", "Transport")


def with_duckdb() -> list[str]:
    """The test modules without deadlines that start DuckDB. They take about as long as all other modules without deadlines."""
    return sorted(set(importing("TestDuckDB")) - set(with_deadlines()))


def pattern(modules: list[str]) -> str:
    return rf"^({'|'.join(modules)})\."


def cores(run: StageRun, modules: list[str] | None = None) -> None:
    """Runs these modules, or else all that have no deadlines and do not start DuckDB."""
    selection = ["--filter", pattern(modules)] if modules else ["--skip", pattern(with_deadlines() + with_duckdb())]
    run.suite(*RUNNER, *selection, report_option="--xunit-output")


def duckdb_modules(run: StageRun) -> None:
    cores(run, with_duckdb())


def beside_object_store(run: StageRun, modules: list[str]) -> None:
    run.suite(PYTHON, "Tests/System/harness/object_store.py", *RUNNER, "--filter", pattern(modules), report_option="--xunit-output")


def shares(modules: list[str]) -> list[list[str]]:
    ordered = sorted(modules, key=lambda name: SLOWEST.index(name) if name in SLOWEST else len(SLOWEST))
    return [ordered[share::TIMED_SHARE_COUNT] for share in range(TIMED_SHARE_COUNT)]


def timed(share: int) -> Stage:
    def work(run: StageRun) -> None:
        beside_object_store(run, shares(with_deadlines())[share])
    return Stage(f"timed-units-{share + 1}", work, budget=55, needs="build-tests")


def stages_for(modules: set[str]) -> list[Stage]:
    """The usual stages, with only these modules. None of them is empty."""
    with_deadline = modules.intersection(with_deadlines())
    duckdb = modules.intersection(with_duckdb())
    untimed = [(UNITS, modules - with_deadline - duckdb), (DUCKDB_UNITS, duckdb)]
    return [replace(stage, work=partial(cores, modules=sorted(share))) for stage, share in untimed if share] + [
        replace(stage, work=partial(beside_object_store, modules=share))
        for stage, share in zip(TIMED_UNITS, shares(sorted(with_deadline))) if share]


def build_options(sanitizer: str) -> list[str]:
    flags = [word for flag in SANITIZED_FLAGS for word in ("-Xswiftc", flag)]
    coverage = ["--enable-code-coverage"] if sanitizer == "address" else []
    return ["-c", "release", "--sanitize", sanitizer, "--scratch-path", str(SANITIZED / sanitizer), *flags, *coverage]


def sanitized(run: StageRun, sanitizer: str, *options: str) -> None:
    """The unit tests in a build of their own, one at a time. Each finding counts as a failure."""
    # Not infra/local/swift, which would leave the line numbers out of the stack traces.
    if not run.command("swift", "build", "--build-tests", *build_options(sanitizer))[0]:
        run.failed.append("the tests do not build")
        return
    good, output = run.command(
        # All findings in one run, with enough history for both stacks. What the Swift runtime keeps is not a leak.
        "env", "TSAN_OPTIONS=halt_on_error=0:history_size=4", f"ASAN_OPTIONS=detect_leaks=0:suppressions='{SUPPRESSIONS}'",
        "swift", "test", "--skip-build", "--no-parallel", *build_options(sanitizer), *options)
    failed = set(re.findall(r"✘ Test (?!run|case)(.*?) failed after", output))
    run.passed += sum(map(int, re.findall(r"Test run with (\d+) tests", output))) - len(failed)
    run.failed += sorted(failed | set(re.findall(r"SUMMARY: (\w+Sanitizer: .*)", output)))
    if not good and not run.failed:
        run.failed.append("the tests did not run to their end")


def thread_sanitizer(run: StageRun) -> None:
    """Only where there are threads: the cores have none, and their tests take longest."""
    modules = pattern(with_deadlines() + THREADED_WITHOUT_SOCKETS)
    disks = r"^StorageEngineTests\.(FileDisk|DirectoryLock|DiskConformance|DiskModel)Tests"
    sanitized(run, "thread", "--filter", f"{modules}|{disks}")


def address_sanitizer(run: StageRun) -> None:
    sanitized(run, "address")
    if not run.failed:
        show_coverage()


def show_coverage() -> None:
    """Prints the lines of each module that the unit tests reach. End-to-end tests reach more, and do not count here."""
    path = subprocess.run(
        ["swift", "test", *build_options("address"), "--show-codecov-path"],
        cwd=ROOT, capture_output=True, text=True, check=True).stdout.strip()
    modules: dict[str, list[int]] = defaultdict(lambda: [0, 0])
    for file in json.loads(Path(path).read_text())["data"][0]["files"]:
        name = Path(file["filename"])
        if name.is_relative_to(ROOT / "Modules"):
            total = modules[name.relative_to(ROOT / "Modules").parts[1]]
            total[0] += file["summary"]["lines"]["covered"]
            total[1] += file["summary"]["lines"]["count"]
    modules["all"] = [sum(column) for column in zip(*modules.values())]
    for module, (covered, count) in modules.items():
        print(f"  {module:16} {covered:7,} of {count:7,} lines  {covered / count:4.0%}", flush=True)


UNITS = Stage("units", cores, budget=140, needs="build-tests")
DUCKDB_UNITS = Stage("duckdb-units", duckdb_modules, budget=140, needs="build-tests")
TIMED_UNITS = [timed(share) for share in range(TIMED_SHARE_COUNT)]
SANITIZERS = [
    Stage("thread-sanitizer", thread_sanitizer, compiles=True), Stage("address-sanitizer", address_sanitizer, compiles=True)]
