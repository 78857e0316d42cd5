"""The stages that only read sources."""

import subprocess

from pipeline.stage import PYTHON, ROOT, Stage, StageRun

SCRIPTS = [
    "infra/ansible/roles/myelin/library/myelin_settings.py",
    "infra/ci/architecture", "infra/ci/flakes", "infra/ci/supervise", "infra/ci/test", "infra/ci/tidy", "infra/ci/waits",
    "infra/container/verify", "infra/container/verify-sources", "infra/local/cluster", "infra/kubernetes/check.py",
    "infra/package/advisories", "infra/package/bill-of-materials", "infra/package/relocate", "infra/container/image"]
ACTIONLINT = ROOT / ".build/actionlint/bin/actionlint"
BENCHMARKS = ["changes", "groups", "idle", "lake", "link", "neighbour", "pages", "queues", "tier", "usage", "run", "Driver"]


def git(*words: str) -> list[str]:
    return subprocess.run(["git", *words], cwd=ROOT, capture_output=True, text=True, check=True).stdout.split()


def formatting(run: StageRun) -> None:
    run.check("swift", "format", "lint", "--strict", "--parallel", *git("ls-files", "*.swift"))


def python(run: StageRun) -> None:
    """All of it is linted, and what is not a test is type-checked."""
    run.check(PYTHON, "-m", "ruff", "check", ".")
    mypy = [str(PYTHON), "-m", "mypy", "--scripts-are-modules", "--ignore-missing-imports"]
    run.check("env", "MYPYPATH=infra/ci", *mypy, *SCRIPTS)
    # The benchmarks import the helpers of the tests, of which one is also called `cluster`.
    benchmarks = [f"Benchmarks/{name}" for name in BENCHMARKS]
    run.check("env", "MYPYPATH=Tests/EndToEnd", *mypy, "--follow-imports=silent", *benchmarks)
    run.check("env", "MYPYPATH=Apps/demo", *mypy, "Apps/demo/run")
    # One call for each, because their modules have the same names.
    for folder in sorted((ROOT / "Modules/Portal/Patterns").iterdir()):
        if folder.is_dir():
            run.check(*mypy, folder)


def sources(run: StageRun) -> None:
    """The project's own rules, the generated code, and the shell scripts."""
    run.check("infra/ci/architecture")
    run.check("infra/ci/tidy")
    run.check("infra/ci/waits")
    run.check("infra/ci/generated")
    run.check("Tests/simulator/mutants", "--check")
    run.check("infra/container/verify-sources")
    run.check("shellcheck", *git("grep", "-lE", "^#!.*bash", "--", "infra", ".ci", "Tests"))
    if ACTIONLINT.exists():
        run.check(ACTIONLINT)
    else:
        run.skipped.append("the release workflow: actionlint is installed only where micromamba is")


FORMAT = Stage("format", formatting, budget=60)
# These run programs that the stage `install` brings.
INSTALLED_LINTERS = [Stage("python", python, budget=40), Stage("sources", sources, budget=40)]
LINTERS = [FORMAT, *INSTALLED_LINTERS]
