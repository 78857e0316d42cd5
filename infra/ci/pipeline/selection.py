"""Chooses the tests that changed files can affect. It does no I/O; sources.py reads what it needs.

Each rule may choose too much, but never too little. A path that no rule knows selects everything.
"""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from fnmatch import fnmatchcase
from pathlib import PurePosixPath

SYSTEM = "Tests/System"
# CI runs no test of these areas, except that the linters run those of the first.
OTHER_AREAS = ("ci", "encryption", "identities", "lakehouse", "patterns")
MANUAL_AREA = f"{SYSTEM}/manual/"
OBJECT_STORE = f"{SYSTEM}/harness/object_store.py"

# The stages that run as a whole, by the Swift target or the script that they run.
STAGES_OF_TARGET = {"simulator": {"simulation", "scenes"}}
STAGES_OF_SCRIPT = {f"{SYSTEM}/faults/run": {"torture"}, f"{SYSTEM}/faults/exactly-once": {"exactly-once"}}
STAGES_OF_EXECUTABLES = {"torture", "exactly-once", "deployment"}

# In these patterns, a star also matches slashes.
DOCUMENTS = [
    "README.md", "CHANGELOG.md", "CONTRIBUTING.md", "SECURITY.md", "docs/*.md", "docs/*.png", "docs/*.svg",
    "Apps/README.md", "Modules/README.md", "Modules/Portal/Features/README.md", "Tests/README.md", "infra/README.md"]
# Only the linters and the tests of CI itself read these, unless a test imports or names them.
LINTED = [
    ".github/*", "Benchmarks/*", "ruff.toml", "infra/ci/architecture", "infra/ci/flakes", "infra/ci/generated",
    "infra/ci/nightly", "infra/ci/tidy", "infra/ci/waits", "infra/ci/pipeline/nightly.py", "infra/ci/pipeline/results.py",
    "infra/ci/pipeline/suites.py", f"{SYSTEM}/ci/*"]


@dataclass(frozen=True)
class SwiftTarget:
    folder: str
    # As SwiftPM calls it: `regular`, `executable` or `test`.
    kind: str = "regular"
    dependencies: frozenset[str] = frozenset()
    # The files of other folders that it compiles through symbolic links.
    linked: frozenset[str] = frozenset()
    # The words of a test's strings that may name a file. A star stands for an interpolation.
    named: frozenset[str] = frozenset()


@dataclass(frozen=True)
class PythonFile:
    # Dotted names. For `from a import b`, both `a` and `a.b`.
    imports: frozenset[str] = frozenset()
    named: frozenset[str] = frozenset()


@dataclass(frozen=True)
class Sources:
    targets: Mapping[str, SwiftTarget]
    # By path from the repository's root.
    python: Mapping[str, PythonFile]


@dataclass
class Selection:
    """What runs besides the linters."""

    is_everything: bool = False
    stages: set[str] = field(default_factory=set)
    unit_modules: set[str] = field(default_factory=set)
    system_files: set[str] = field(default_factory=set)
    # The object store of the unit tests with deadlines has changed.
    has_timed_units: bool = False

    def add(self, other: "Selection") -> None:
        self.is_everything |= other.is_everything
        self.stages |= other.stages
        self.unit_modules |= other.unit_modules
        self.system_files |= other.system_files
        self.has_timed_units |= other.has_timed_units

    def __str__(self) -> str:
        if self.is_everything:
            return "everything"
        parts = [
            *listed("unit tests of", "modules", {name.removesuffix("Tests") for name in self.unit_modules}),
            *(["the unit tests with deadlines"] if self.has_timed_units else []),
            *listed("system tests in", "files", {PurePosixPath(path).name for path in self.system_files}),
            *sorted(self.stages)]
        return "; ".join(parts) or "only the linters"


def listed(title: str, plural: str, names: set[str]) -> list[str]:
    return [f"{title} {', '.join(sorted(names)) if len(names) <= 5 else f'{len(names)} {plural}'}"] if names else []


def select(paths: Iterable[str], sources: Sources) -> tuple[Selection, dict[str, list[str]]]:
    """Returns the selection, and the paths under each reason."""
    whole = Selection()
    reasons: dict[str, list[str]] = {}
    for path in sorted(paths):
        reason, part = _rule(path, sources)
        if path.endswith(".swift"):
            part.stages.add("format")
        whole.add(part)
        reasons.setdefault(f"{reason}: {part}", []).append(path)
    return whole, reasons


def _rule(path: str, sources: Sources) -> tuple[str, Selection]:
    if owners := {name for name, one in sources.targets.items() if path.startswith(f"{one.folder}/") or path in one.linked}:
        return f"part of {' and '.join(sorted(owners))}", _of_targets(owners, sources)
    if _matches(path, DOCUMENTS):
        readers = {file for file, one in sources.python.items() if file.startswith(MANUAL_AREA) or _may_read(one.named, path)}
        selection = _of_python(readers, sources)
        selection.unit_modules = {name for name, one in sources.targets.items() if _may_read(one.named, path)}
        return "documentation", selection
    if _matches(path, LINTED):
        return "not part of the product", _of_python({path}, sources)
    if path.startswith("infra/demo/"):
        return "the demo", _of_python({path, *(file for file in sources.python if file.startswith(MANUAL_AREA))}, sources)
    if path.startswith("Tests/Fuzz/Corpus/"):
        return "an input of the fuzzers", Selection(stages={"fuzzers"})
    if path.startswith(f"{SYSTEM}/") and (path.endswith(".py") or path in sources.python):
        return "code of the system tests", _of_python({path}, sources)
    if area := _area(path):
        members = {file for file in sources.python if _area(file) == area}
        return f"data of the area {area}", _of_python({path, *members}, sources)
    return "no rule knows it", Selection(is_everything=True)


def _of_targets(changed: set[str], sources: Sources) -> Selection:
    selection = Selection()
    for name in _with_users(changed, {name: one.dependencies for name, one in sources.targets.items()}):
        target = sources.targets[name]
        if target.kind == "test":
            selection.unit_modules.add(name)
        elif name in STAGES_OF_TARGET:
            selection.stages |= STAGES_OF_TARGET[name]
        elif target.folder.startswith("Tests/Fuzz/"):
            selection.stages.add("fuzzers")
        elif target.kind == "executable":
            selection.stages |= STAGES_OF_EXECUTABLES
            selection.system_files |= set(filter(_is_test_of_ci, sources.python))
    return selection


def _of_python(changed: set[str], sources: Sources) -> Selection:
    """A changed file may be gone, so its users are found by its names."""
    by_name: dict[str, set[str]] = {}
    for path in changed | sources.python.keys():
        for name in _names(path):
            by_name.setdefault(name, set()).add(path)
    uses = {
        path: {used for name in one.imports | one.named for used in by_name.get(name, ())} | set(_loaded_with(path))
        for path, one in sources.python.items()}
    affected = _with_users(changed, uses)
    return Selection(
        stages={stage for path in affected for stage in STAGES_OF_SCRIPT.get(path, ())},
        system_files=set(filter(_is_test_of_ci, affected & sources.python.keys())),
        has_timed_units=OBJECT_STORE in affected)


def _names(path: str) -> Iterator[str]:
    """How another file can name this one: by its file name, or as a module."""
    place = PurePosixPath(path)
    yield place.name
    if place.suffix == ".py":
        parts = place.with_suffix("").parts
        # Python searches the root of the system tests and that of the benchmarks. A relative import has the whole path.
        starts = [0, len(PurePosixPath(SYSTEM).parts) if path.startswith(f"{SYSTEM}/") else 1]
        yield from (".".join(parts[start:]).removesuffix(".__init__") for start in starts)


def _loaded_with(path: str) -> Iterator[str]:
    """The files that Python and pytest load without an import."""
    place = PurePosixPath(path)
    for folder in place.parents:
        yield str(folder / "__init__.py")
        if place.name.startswith("test_"):
            yield str(folder / "conftest.py")


def _with_users(changed: set[str], uses: Mapping[str, Iterable[str]]) -> set[str]:
    affected = set(changed)
    while more := {user for user, used in uses.items() if user not in affected and not affected.isdisjoint(used)}:
        affected |= more
    return affected


def _may_read(named: Iterable[str], path: str) -> bool:
    place = PurePosixPath(path)
    return any(word.endswith(place.suffix) and fnmatchcase(place.name, word) for word in named)


def _matches(path: str, patterns: list[str]) -> bool:
    return any(fnmatchcase(path, pattern) for pattern in patterns)


def _area(path: str) -> str | None:
    area, slash, _ = path.removeprefix(f"{SYSTEM}/").partition("/")
    return area if slash and path.startswith(f"{SYSTEM}/") else None


def _is_test_of_ci(path: str) -> bool:
    return _area(path) not in (None, *OTHER_AREAS) and PurePosixPath(path).match("test_*.py")
