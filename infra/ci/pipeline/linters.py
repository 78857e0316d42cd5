"""The stages that only read sources."""

import re
import subprocess
from collections import defaultdict
from pathlib import Path

from pipeline.stage import PYTHON, ROOT, Stage, StageRun, Word

# The benchmarks import these too.
TEST_HELPERS = ROOT / "Tests/System"


def files(suffix: str, interpreter: str | None = None) -> list[Path]:
    """The files with this suffix, and the scripts whose first line names an interpreter that matches."""
    def is_script(path: Path) -> bool:
        with (ROOT / path).open(errors="replace") as file:
            return bool(re.match(rf"#!.*\b({interpreter})\b", file.readline(200)))

    command = ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"]
    names = subprocess.check_output(command, cwd=ROOT, text=True).split("\0")
    paths = [Path(name) for name in names if (ROOT / name).is_file()]
    return [path for path in paths if path.suffix == suffix or (interpreter and is_script(path))]


def import_folder(path: Path) -> Path:
    """The folder from which Python imports this file: the nearest one that is not a package."""
    return next(folder for folder in path.parents if not (ROOT / folder / "__init__.py").exists())


def formatting(run: StageRun) -> None:
    run.check("swift", "format", "lint", "--strict", "--parallel", *files(".swift"))


def mypy(run: StageRun, folder: Path, *words: Word) -> None:
    run.check(
        "env", f"MYPYPATH={folder}:{TEST_HELPERS}", PYTHON, "-m", "mypy", "--ignore-missing-imports",
        "--follow-imports=silent", *words)


def python(run: StageRun) -> None:
    """All of it is linted, and what is not a test is type-checked."""
    paths = files(".py", "python3?")
    run.check(PYTHON, "-m", "ruff", "check", *paths)
    folders = defaultdict(list)
    for path in paths:
        if not path.is_relative_to("Tests"):
            folders[import_folder(path)].append(path)
    # One call for each folder, because their modules have the same names.
    for folder, members in folders.items():
        mypy(run, folder, "--scripts-are-modules", *members)


def c_modules(run: StageRun) -> None:
    """The compiler's warnings and its static analyzer, on the C that is released."""
    paths = [path for path in files(".c") if path.is_relative_to("Modules")]
    includes = sorted({f"-I{path.parent}/include" for path in paths})
    run.check("clang", "-fsyntax-only", "-Wall", "-Wextra", "-Werror", *includes, *paths)
    # The SQL sandbox confines its child between vfork and exec, which posix_spawn cannot do.
    allowed = ["-Xclang", "-analyzer-disable-checker=security.insecureAPI.vfork,unix.Vfork"]
    run.check("clang", "--analyze", "--analyzer-output", "text", "-Xclang", "-analyzer-werror", *allowed, *includes, *paths)


def from_conda(run: StageRun, subject: str, linter: str, *words: Word) -> None:
    program = ROOT / ".build" / linter / "bin" / linter
    if program.exists():
        run.check(program, *words)
    else:
        run.skipped.append(f"{subject}: {linter} is installed only where micromamba is")


def javascript(run: StageRun) -> None:
    # The first two are matters of style. The scripts of a page share their top-level names, which look unused in one file.
    skipped = [f"--skip={rule}" for rule in ("complexity", "suspicious/noAssignInExpressions", "correctness/noUnusedVariables")]
    from_conda(run, "JavaScript", "biome", "lint", "--error-on-warnings", *skipped, *files(".js"))


def sources(run: StageRun) -> None:
    """The project's own rules, the generated code, and the other languages."""
    run.check("infra/ci/architecture")
    run.check("infra/ci/tidy")
    run.check("infra/ci/waits")
    run.check("infra/ci/generated")
    run.check("Tests/Simulator/run-mutants", "--check")
    run.check("infra/container/verify-sources")
    run.check("shellcheck", *files(".sh", "bash|sh"))
    c_modules(run)
    javascript(run)
    from_conda(run, "the workflows", "actionlint")


def site(run: StageRun) -> None:
    """The manual, with its links, anchors and navigation."""
    run.check("infra/site/build")


def pipeline(run: StageRun) -> None:
    """The tests of infra/ci itself, which need no build."""
    run.suite(PYTHON, "-m", "pytest", "-q", "Tests/System/ci", report_option="--junitxml")


FORMAT = Stage("format", formatting, budget=70)
# These run programs that the stage `install` brings.
PIPELINE = Stage("pipeline", pipeline, budget=20)
WITHOUT_DEADLINES = [Stage("python", python, budget=20), Stage("sources", sources, budget=55), Stage("site", site, budget=15)]
INSTALLED_LINTERS = [PIPELINE, *WITHOUT_DEADLINES]
LINTERS = [FORMAT, *INSTALLED_LINTERS]
