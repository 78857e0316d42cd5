"""The parts of the nightly run: every suite that `make test` leaves out, or runs at a smaller size."""

import functools
import json
import os
import random
import re
import shutil
import subprocess
from collections.abc import Callable, Sequence
from dataclasses import replace

from pipeline.nightly import Groups, Load, Part, Prerequisite, Work
from pipeline.plan import BUILD, BUILD_MAN_TOOL, BUILD_TESTS, DOCS, PACKAGE, PYTEST, checking
from pipeline.results import Night
from pipeline.selection import OTHER_AREAS
from pipeline.stage import PYTHON, ROOT, Stage, StageRun
from pipeline.units import RUNNER, SANITIZERS, pattern

# A simulation with brokers leaks memory, so a process runs only this many seeds.
SEEDS_PER_PROCESS = 1000

# A quick run takes one in so many of the files with long tests, and of the deployment stories.
LONG_FILES_SHARE = 8
STORIES_SHARE = 3

SWIFT_ROOT = "infra/container/swift-root"
SYSTEM_PACKAGES = ROOT / "infra/ci/system-packages"
PACKAGE_ROWS = re.findall(r"^([\w-]+):", (ROOT / "infra/ci/packages.txt").read_text(), re.MULTILINE)

# The first script that needs Kafka's and Debezium's jars installs them there.
PROGRAMS = ".build/programs"
# It needs a broker of Apache Kafka, so the part kafka-differential runs it.
KERBEROS_WITH_KAFKA = "test_a_link_mirrors_from_apache_kafka"


def system() -> str:
    return subprocess.run([SYSTEM_PACKAGES, "--system"], capture_output=True, text=True).stdout.strip()


AS_ROOT = Prerequisite("root", lambda: os.geteuid() == 0)
DEBIAN = Prerequisite("Debian", lambda: system().startswith("debian-"))
# The roots borrow this machine's toolchain, which must be the one for the official image.
DEBIAN_12 = Prerequisite("Debian 12", lambda: system() == "debian-12")
KAFKA = Prerequisite("Apache Kafka in KAFKA_HOME", lambda: bool(os.environ.get("KAFKA_HOME")))
MICROMAMBA = Prerequisite("micromamba", lambda: bool(shutil.which("micromamba")))
X86_64 = Prerequisite("an x86-64 machine", lambda: os.uname().machine == "x86_64")


@functools.cache
def install(purpose: str) -> Stage:
    return Stage(f"install-{purpose}", checking("infra/ci/install-dependencies", purpose))


def with_installations(groups: Groups) -> Groups:
    """Each part gets the tools of `make test`, and the rows of infra/ci/packages.txt with its name or its group's."""
    return {
        group: [replace(each, installs=[install(row) for row in ("test", group, each.name) if row in PACKAGE_ROWS])
                for each in parts]
        for group, parts in groups.items()}


def part(
    name: str, work: Work, minutes: int, load: Load, *prerequisites: Prerequisite, builds: Sequence[Stage] = (BUILD,),
    folders: Sequence[str] = (),
) -> Part:
    """By default, a part uses the release build of `make test`."""
    return Part(name, work, minutes, builds=builds, prerequisites=prerequisites, load=load, folders=frozenset(folders))


def slow(name: str, work: Work, minutes: int, *prerequisites: Prerequisite, builds: Sequence[Stage] = ()) -> Part:
    """A part with its own build or with QEMU."""
    return Part(name, work, minutes, builds=builds, prerequisites=prerequisites, is_slow=True)


def sample(night: Night, choices: Sequence[str], count: int = 1) -> list[str]:
    """All choices at the full size. At the quick size, the seed picks `count` of them."""
    picked = random.Random(night.seed).sample(choices, count) if night.is_quick else choices
    return [choice for choice in choices if choice in picked]


def files_of_tests(folder: str) -> list[str]:
    return sorted(str(path.relative_to(ROOT)) for path in (ROOT / "Tests/System" / folder).glob("test_*.py"))


def one_size(work: Callable[[StageRun], None]) -> Work:
    return lambda run, _: work(run)


def pytest(run: StageRun, *words: str, **variables: object) -> None:
    environment = [f"{name}={value}" for name, value in variables.items()]
    run.suite("env", *environment, *PYTEST, *words, report_option="--junitxml")


# MARK: Longer runs of the tests

def long_tests(run: StageRun, night: Night) -> None:
    """The quick size takes whole files, because the tests of a file share their nodes."""
    paths = ["Tests/System"]
    if night.is_quick:
        files = [
            file for folder in sorted(os.listdir(ROOT / "Tests/System")) if folder not in OTHER_AREAS
            for file in files_of_tests(folder) if re.search(r"mark\.long|\blong\(", (ROOT / file).read_text())]
        paths = sample(night, files, len(files) // LONG_FILES_SHARE)
    pytest(run, *paths, "-m", "long", "-n", str(night.size(4, 2)), "--dist", "loadfile")


def scaled(
    name: str, file: str, variable: str, full: int, quick: int, only: str = "", minutes: int = 40,
    load: Load = Load.WAITING, quick_choices: Sequence[str] = (),
) -> Part:
    """End-to-end tests that take their size from `variable`. The part's deadline replaces that of each test.

    `only` selects tests as pytest's -k does. The quick size uses one of `quick_choices` instead, if there are any.
    """
    def work(run: StageRun, night: Night) -> None:
        variables = {variable: night.size(full, quick), "API_FUZZ_SEED": night.seed, "EXTREME_SEED": night.seed}
        selection = sample(night, quick_choices)[0] if night.is_quick and quick_choices else only
        pytest(run, f"Tests/System/{file}", "-k", selection, "--timeout", "0", **variables)
    return part(name, work, minutes, load)


def ownership_model(run: StageRun, night: Night) -> None:
    last = night.seed + night.size(50, 1) - 1
    pytest(run, "Tests/System/tenants/test_ownership_model.py", OWNERSHIP_SEEDS=f"{night.seed}..{last}")


def large_units(run: StageRun, night: Night) -> None:
    """The unit tests that CI runs on a sample of their faults, or on a small table or cluster."""
    variables = [
        f"LAKE_COMMITS={night.size(10_000, 600)}", f"LARGE_CLUSTER={night.size(200, 30)},{night.size(200_000, 6_000)}"]
    if not night.is_quick:
        variables.append("MYELIN_TEST_FULL=1")
    modules = pattern(["LakeFilesTests", "MetadataTests", "StorageEngineTests"])
    run.suite("env", *variables, *RUNNER, "--filter", modules, report_option="--xunit-output")


# MARK: Torture

def torture_rows(file: str = "rows.py") -> list[str]:
    """Read from the source, because importing it needs the Kafka clients."""
    return re.findall(r'\bRow\(\s*"([\w-]+)"', (ROOT / "Tests/System/faults" / file).read_text())


def torture_row(row: str) -> Part:
    def work(run: StageRun, night: Night) -> None:
        if row == "upgrade" and not run.command("Tests/System/faults/build-release")[0]:
            run.failed.append("the last release does not build")
            return
        size = ["--ci", "--seconds", "20"] if night.is_quick else []
        run.script(PYTHON, "Tests/System/faults/run", *size, "--seed", str(night.seed), row)
    if row == "upgrade":
        return slow("torture-upgrade", work, 120, builds=[BUILD])
    return replace(part(f"torture-{row}", work, 60 if row == "tier" else 30, Load.WAITING), is_timed_in_full=True)


def torture_script(name: str, *rows: str) -> Part:
    def work(run: StageRun, night: Night) -> None:
        size = ["--seconds", str(night.size(120, 40)), *sample(night, rows)]
        run.script(PYTHON, f"Tests/System/faults/{name}", "--seed", str(night.seed), *size)
    return part(name, work, 30, Load.WAITING)


def exactly_once_in_zones(run: StageRun, night: Night) -> None:
    run.script(PYTHON, "Tests/System/faults/exactly-once", "--seconds", str(night.size(300, 60)), "--seed", str(night.seed), "zones")


def lasting_faults(run: StageRun, night: Night) -> None:
    size = ["--ci", *sample(night, torture_rows("lasting_rows.py"), 3)] if night.is_quick else []
    run.script(PYTHON, "Tests/System/faults/lasting", *size)


# MARK: Searches

def scenes() -> list[str]:
    """Read from the source, because the parts are listed before the simulator is built."""
    source = (ROOT / "Tests/Support/SimulatedCluster/World/SwarmOptions.swift").read_text()
    cases = source.partition("enum Scene")[2].partition("}")[0]
    return re.findall(r"^ +case (\w+)$", cases, re.MULTILINE)


def simulation(scene: str) -> Part:
    sizes = {"recovery": (10_000, 260), "erasure": (3_000, 130), "liveness": (5_000, 60), "tables": (3_000, 15),
             "zones": (5_000, 120), "mistakes": (3_000, 120)}
    count, minutes = sizes.get(scene, (1_000, 60))

    def work(run: StageRun, night: Night) -> None:
        end = night.seed + night.size(count, 10)
        for first in range(night.seed, end, SEEDS_PER_PROCESS):
            seeds = f"{first}..{min(first + SEEDS_PER_PROCESS, end) - 1}"
            run.check(".build/release/simulator", "--scene", scene, "--seeds", seeds, "--jobs", str(os.cpu_count()))
    return part(f"simulator-{scene}", work, minutes, Load.BUSY)


def fixed_seeds(run: StageRun, night: Night) -> None:
    """CI runs the first of these seeds, which are too few to reach every fault and milestone."""
    if night.is_quick:
        first = 11 + night.seed % 100
        run.check(".build/release/simulator", "--seeds", f"{first}..{first + 9}")
        return
    run.check(".build/release/simulator", "--regressions", "Tests/Simulator/Seeds/found.txt", "--seeds", "1..120", "--floor")
    run.check(".build/release/simulator", "--scene", "recovery", "--seeds", "1..36")
    run.check(".build/release/simulator", "--scene", "erasure", "--seeds", "1..16")


def mutants(run: StageRun, night: Night) -> None:
    short_scenes = ["quorum", "replicas", "transactions", "groups", "tables"]
    run.check("Tests/Simulator/run-mutants", *(short_scenes if night.is_quick else []))


def fuzz(run: StageRun, night: Night) -> None:
    run.check("Tests/Fuzz/run", str(night.size(120, 5)))


# MARK: Programs of other projects

def interop(name: str, *choices: str) -> Work:
    """A script in Tests/System/interop. The quick size runs one of its `choices`."""
    def work(run: StageRun, night: Night) -> None:
        run.check(PYTHON, f"Tests/System/interop/{name}", *(sample(night, choices) if night.is_quick and choices else []))
    return work


def librdkafka(run: StageRun, night: Night) -> None:
    run.script(PYTHON, "Tests/System/interop/librdkafka/run", *(["--only", "0001,0030,0135"] if night.is_quick else []))


def oracles(run: StageRun, night: Night) -> None:
    run.check(PYTHON, "Tests/System/interop/schemas/run", "--count", str(night.size(5_000, 200)), "--seed", str(night.seed))


def contracts(run: StageRun, _: Night) -> None:
    pytest(run, "Tests/System/portal/test_portal_contracts.py", DATACONTRACT=ROOT / ".build/datacontract/bin/datacontract")


def patterns(run: StageRun, night: Night) -> None:
    pytest(run, *sample(night, files_of_tests("patterns")))
    pytest(run, "Tests/System/portal/test_portal_patterns.py", "-k", "killed")


def encryption(run: StageRun, _: Night) -> None:
    pytest(run, "Tests/System/encryption")


def identities(run: StageRun, _: Night) -> None:
    pytest(run, "Tests/System/identities", "-k", f"not {KERBEROS_WITH_KAFKA}")


def current_state(run: StageRun, night: Night) -> None:
    size = ["--changes", "5000", "--kills", "5", "--readers", "PyIceberg", "DuckDB"] if night.is_quick else []
    run.check(PYTHON, "Tests/System/interop/current-state", *size, "--seed", str(night.seed))


def database_model(run: StageRun, night: Night) -> None:
    size = ["--rounds", "2", "--forms", *sample(night, ["avro", "json", "schemaless", "flattened"])] if night.is_quick else []
    run.check(PYTHON, "Tests/System/interop/database-model", *size, "--seed", str(night.seed))


def lakehouse(run: StageRun, night: Night) -> None:
    pytest(run, *sample(night, files_of_tests("lakehouse")), LAKE_SEEDS=os.environ.get("LAKE_SEEDS", night.size(5, 1)))


def kafka_differential(run: StageRun, _: Night) -> None:
    pytest(run, "Tests/System/links/test_link_differential.py", "Tests/System/operations/test_kafka_settings.py",
           "Tests/System/manual/test_try_with_kafka.py")
    pytest(run, "Tests/System/identities/test_kerberos.py", "-k", KERBEROS_WITH_KAFKA)


def kafka_tools(run: StageRun, _: Night) -> None:
    pytest(run, "Tests/System/interop/test_kafka_tools.py")


# MARK: Deployment and speed

def stories(place: str, names: Sequence[str], *prerequisites: Prerequisite) -> list[Part]:
    """A story takes up to 15 minutes and cannot be shortened, so the stories take turns in quick runs."""
    def story(index: int, name: str) -> Part:
        story_part = part(f"{place}-{name}", one_size(follow(place, name)), 40, Load.BUSY, AS_ROOT, *prerequisites)
        return replace(story_part, has_turn=lambda seed: (seed - index) % STORIES_SHARE == 0)

    def upgrade(run: StageRun) -> None:
        if run.command("Tests/System/faults/build-release")[0]:
            follow(place, "upgrade")(run)
        else:
            run.failed.append("the last release does not build")

    return [
        *(story(index, name) for index, name in enumerate(names)),
        slow(f"{place}-upgrade", one_size(upgrade), 120, AS_ROOT, *prerequisites, builds=[BUILD])]


def follow(place: str, story: str) -> Callable[[StageRun], None]:
    return checking(PYTHON, f"Tests/System/deployment/{place}", "--binaries", ".build/release", story)


def guest(supervisor: str, *prerequisites: Prerequisite) -> Part:
    work = checking(PYTHON, "Tests/System/deployment/guest", supervisor)
    return slow(f"guest-{supervisor}", one_size(work), 60, AS_ROOT, X86_64, *prerequisites, builds=[BUILD, BUILD_MAN_TOOL])


def release(run: StageRun, night: Night) -> None:
    run.check("env", *(["ARCHIVE_LEVEL=1"] if night.is_quick else []), "make", "release")


def manifests(run: StageRun, _: Night) -> None:
    """Every overlay of Kubernetes, and every alert on made-up series."""
    run.check("infra/kubernetes/verify")
    run.check("infra/prometheus/verify")


def thresholds(run: StageRun, night: Night) -> None:
    """Only the benchmarks that have a threshold, and at the quick size one of each file. None is judged against Kafka."""
    names = []
    for file in sorted((ROOT / "Benchmarks/Thresholds").glob("*.json")):
        names += sample(night, sorted({figure.rpartition("/")[0] for figure in json.loads(file.read_text())}))
    run.check("env", "-u", "KAFKA_HOME", "Benchmarks/run", "--check", "--repetitions", str(night.size(5, 3)), *names)
    run.check("Benchmarks/run", "batch")
    run.check("Benchmarks/run", "interfaces", "--quick")
    run.check("Benchmarks/run", "slow", "--rounds", str(night.size(3, 1)))


def soak(run: StageRun, night: Night) -> None:
    run.check("Benchmarks/run", "soak", "--minutes", str(night.size(60, 15)))


# MARK: Other machines and conditions

def official_image(run: StageRun, _: Night) -> None:
    """A newcomer's two commands, where nothing is installed but the packages of the official Swift image."""
    root = ".build/roots/bookworm"
    inside = [SWIFT_ROOT, "run", root]
    if run.check(SWIFT_ROOT, "create", root) and run.check("infra/ci/try-run", *inside, "make", "run", "ARGS=--temporary"):
        run.script(*inside, "make", "test")


def debian_13(run: StageRun, night: Night) -> None:
    """The installation step. Of the packages for the other nightly parts, apt only resolves the names."""
    root = ".build/roots/trixie"
    inside = [SWIFT_ROOT, "run", root]
    purpose = "build" if night.is_quick else "test"
    if run.check(SWIFT_ROOT, "create", root, "trixie") and run.check(*inside, "infra/ci/install-dependencies", purpose):
        rows = {stage.name.removeprefix("install-") for parts in GROUPS.values() for each in parts for stage in each.installs}
        run.check(*inside, "sh", "-c", 'apt-get install --simulate $(infra/ci/system-packages "$@")', "sh", *sorted(rows))


def plain_swift(run: StageRun, _: Night) -> None:
    """SwiftPM's own commands in a fresh clone of the last commit, without the project's scripts and variables."""
    clone = ".build/fresh-clone"
    swift = ["env", "--unset", "BUILD_FUZZERS", "--chdir", clone, "swift"]
    run.command("rm", "-rf", clone)
    if run.check("git", "clone", "--quiet", "--shared", ".", clone) and run.check(*swift, "build"):
        run.check(*swift, "test")


def month_end(run: StageRun, night: Night) -> None:
    """`make test` on a clock that passes the end of a month."""
    run.script("infra/ci/test", "--month-end", *(["0.5", "torture"] if night.is_quick else ["10"]))


def busy_machine(run: StageRun, night: Night) -> None:
    """`make test` beside two busy loops."""
    run.script("infra/ci/test", "--busy", *(["exactly-once"] if night.is_quick else []))


GROUPS: Groups = with_installations({
    "long": [
        part("long-tests", long_tests, 120, Load.BUSY),
        part("large-units", large_units, 120, Load.BUSY, builds=[BUILD_TESTS]),
    ],
    "scaled": [
        scaled("metering", "usage/test_metering.py", "METERING_SECONDS", 120, 20),
        scaled("durability", "storage/test_durability.py", "MYELIN_KILLS", 100, 20),
        scaled("partitions", "storage/test_many_partitions.py", "MYELIN_PARTITIONS", 100_000, 5_000, load=Load.BUSY),
        scaled("lake-kills", "lake/test_lake_worker.py", "MYELIN_KILLS", 100, 10, only="workers_that_are_killed"),
        scaled("derived-kills", "lake/test_derived_worker.py", "MYELIN_KILLS", 100, 15, only="after_kills"),
        scaled("aggregate-kills", "lake/test_aggregates.py", "MYELIN_KILLS", 60, 9, only="after_kills"),
        scaled("lake-columns", "lake/test_lake_columns.py", "LAKE_SEEDS", 150, 35, load=Load.BUSY),
        scaled("portal-kills", "portal/test_portal_faults.py", "PORTAL_ROUNDS", 200, 5, only="once_while", minutes=120),
        scaled("registry-kills", "registry/test_registry_cluster.py", "REGISTRY_REGISTRATIONS", 10_000, 600, only="killed"),
        scaled("masks", "privacy/test_masked_formats.py", "MASK_SEEDS", 1_000, 150, minutes=60, load=Load.BUSY),
        scaled("api-fuzz", "portal/test_portal_api.py", "API_FUZZ_EXAMPLES", 50, 2, minutes=120, load=Load.BUSY,
               quick_choices=["no_extreme_value", "nothing_is_answered"]),
        scaled("extreme-values", "operations/test_extreme_values.py", "EXTREME_MIXES", 100, 6, load=Load.BUSY,
               quick_choices=["every_rpc_method", "every_admin_api", "every_setting"]),
        part("ownership-model", ownership_model, 90, Load.WAITING),
    ],
    "torture": [
        *map(torture_row, torture_rows()),
        torture_script("groups", "consumer", "migration", "share"),
        torture_script("exactly-once", "node", "cluster"),
        replace(part("lasting-faults", lasting_faults, 45, Load.WAITING), is_timed_in_full=True),
    ],
    "simulator": [*map(simulation, scenes()), part("fixed-seeds", fixed_seeds, 30, Load.BUSY)],
    "searches": [slow("mutants", mutants, 260), slow("fuzz", fuzz, 180)],
    "sanitizers": [slow(stage.name, one_size(stage.work), 130) for stage in SANITIZERS],
    "outside": [
        part("librdkafka", librdkafka, 90, Load.BUSY, AS_ROOT, DEBIAN),
        part("common-programs", interop("common-programs", "streams", "quix", "connect"), 40, Load.BUSY, folders=[PROGRAMS]),
        part("change-streams", interop("change-streams", "avro", "json", "schemaless"), 30, Load.BUSY, folders=[PROGRAMS]),
        part("flink", interop("flink", "windows", "totals", "starter", "stock", "join"), 20, Load.BUSY),
        part("client-examples", interop("client-examples"), 20, Load.BUSY, MICROMAMBA, folders=[PROGRAMS]),
        slow("oracles", oracles, 90),
        part("contracts", contracts, 30, Load.WAITING),
        part("patterns", patterns, 60, Load.WAITING),
        part("encryption", encryption, 5, Load.WAITING, MICROMAMBA),
        part("identities", identities, 15, Load.WAITING, MICROMAMBA, folders=[PROGRAMS]),
        part("current-state", current_state, 30, Load.BUSY, MICROMAMBA, folders=[PROGRAMS]),
        part("database-model", database_model, 60, Load.BUSY, MICROMAMBA, folders=[PROGRAMS]),
        part("connectors", interop("connectors"), 20, Load.BUSY, MICROMAMBA, folders=[PROGRAMS]),
        part("superset", interop("superset"), 15, Load.BUSY),
        part("lakehouse", lakehouse, 90, Load.BUSY, MICROMAMBA),
        part("kafka-differential", kafka_differential, 30, Load.BUSY, KAFKA),
        part("kafka-tools", kafka_tools, 20, Load.BUSY, KAFKA),
        part("exactly-once-zones", exactly_once_in_zones, 30, Load.WAITING, KAFKA),
    ],
    "deployment": [
        *stories("machines", ["maintenance", "total-loss", "failover"]),
        *stories("kubernetes", ["broker-down", "maintenance", "total-loss", "failover", "policies", "overlays"], MICROMAMBA),
        part("manifests", manifests, 10, Load.WAITING, MICROMAMBA),
    ],
    "guest": [guest("systemd"), guest("kubelet", MICROMAMBA)],
    "packages": [
        part("package", one_size(PACKAGE.work), 30, Load.BUSY, builds=[BUILD, BUILD_MAN_TOOL]),
        # It replaces the Debian root that other parts use.
        part("release", release, 90, Load.ALONE, AS_ROOT),
        part("client-reference", one_size(DOCS.work), 10, Load.BUSY),
        slow("verify-client", one_size(checking(PYTHON, "infra/package/verify-client")), 40, builds=[BUILD]),
    ],
    "benchmarks": [part("thresholds", thresholds, 90, Load.ALONE), part("soak", soak, 70, Load.WAITING)],
    "newcomer": [
        slow("official-image", official_image, 240, AS_ROOT, DEBIAN_12),
        part("debian-13", debian_13, 40, Load.BUSY, AS_ROOT, DEBIAN_12, builds=[]),
        slow("plain-swift", plain_swift, 200),
    ],
    "steadiness": [part("month-end", month_end, 120, Load.ALONE), part("busy-machine", busy_machine, 180, Load.ALONE)],
})
