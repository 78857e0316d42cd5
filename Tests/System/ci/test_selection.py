# SPDX-License-Identifier: Apache-2.0
"""`make test ARGS=--changed` chooses all that a change can affect, and little else."""

import subprocess
from pathlib import Path

import pytest
from pipeline import plan
from pipeline.selection import (
    STAGES_OF_EXECUTABLES,
    STAGES_OF_SCRIPT,
    STAGES_OF_TARGET,
    Selection,
    Sources,
    SwiftTarget,
    select,
)
from pipeline.sources import changed_paths, default_base, named_in_swift, python_file
from pipeline.stage import ROOT


def target(folder: str, kind: str = "regular", uses: str = "", linked: str = "", text: str = "") -> SwiftTarget:
    return SwiftTarget(folder, kind, frozenset(uses.split()), frozenset(linked.split()), named_in_swift(text))


TARGETS = {
    "Text": target("Modules/Base/Text"),
    "TextFiles": target("Modules/Base/TextFiles"),
    "Groups": target("Modules/Broker/Groups", uses="Text"),
    "World": target("Tests/Support/World", uses="Groups"),
    "myelin-broker": target("Apps/broker", "executable", "Groups Logging"),
    "simulator": target("Tests/Simulator", "executable", "World"),
    "ParserFuzz": target("Tests/Fuzz/ParserFuzz", "executable", linked="Modules/Base/TextFiles/YAML.swift"),
    "TextTests": target("Tests/Unit/Base/TextTests", "test", "Text", text='// See "groups.md".'),
    "GroupsTests": target("Tests/Unit/Broker/GroupsTests", "test", "Groups World", text=r'read("docs/\(name)-table.md")')}
PYTHON = {
    "conftest.py": "from harness.node import Node",
    "harness/__init__.py": "",
    "harness/node.py": '"""See lag.md."""\nfrom harness import ports',
    "harness/ports.py": "",
    "harness/tokens.py": "",
    "harness/object_store.py": "",
    "faults/run": "from faults import checker",
    "faults/checker.py": "from .history import load",
    "faults/history.py": "",
    "faults/test_checker.py": "import faults.checker",
    "groups/member.py": "",
    "groups/test_groups.py": "from harness.gone import join\nPROGRAM = HERE / 'member.py'",
    "groups/test_lag.py": "PAGE = ROOT / 'docs/operations/lag.md'",
    "security/test_login.py": "def test():\n    from harness.tokens import sign",
    "manual/test_documents.py": "",
    "ci/test_pins.py": "",
    "lakehouse/test_readers.py": "from harness import tokens"}
SOURCES = Sources(TARGETS, {f"Tests/System/{name}": python_file(f"Tests/System/{name}", text) for name, text in PYTHON.items()})
ALL_FILES = "test_checker test_groups test_lag test_login test_documents"
WITH_EXECUTABLES = f"{ALL_FILES} torture exactly-once deployment"


def chosen(*paths: str) -> set[str]:
    selection, _ = select(paths, SOURCES)
    assert not selection.is_everything
    return selection.stages | selection.unit_modules | {Path(file).stem for file in selection.system_files}


@pytest.mark.parametrize(("path", "expected"), [
    ("Modules/Base/Text/JSON.swift", f"format TextTests GroupsTests simulation scenes {WITH_EXECUTABLES}"),
    ("Modules/Broker/Groups/Templates/page.html", f"GroupsTests simulation scenes {WITH_EXECUTABLES}"),
    ("Modules/Base/TextFiles/YAML.swift", "format fuzzers"),
    ("Tests/Support/World/Disk.swift", "format GroupsTests simulation scenes"),
    ("Tests/Unit/Base/TextTests/JSONTests.swift", "format TextTests"),
    ("Tests/Simulator/Seeds/found.txt", "simulation scenes"),
    ("Tests/Fuzz/Corpus/yaml/1", "fuzzers"),
    ("Tests/System/groups/test_lag.py", "test_lag"),
    ("Tests/System/groups/test_deleted.py", ""),
    ("Tests/System/groups/member.py", "test_groups"),
    ("Tests/System/groups/cases.txt", "test_groups test_lag"),
    ("Tests/System/groups/conftest.py", "test_groups test_lag"),
    ("Tests/System/harness/tokens.py", "test_login"),
    ("Tests/System/harness/gone.py", "test_groups"),
    ("Tests/System/harness/ports.py", ALL_FILES),
    ("Tests/System/harness/released/old.tar.zst", ALL_FILES),
    ("Tests/System/faults/history.py", "test_checker torture"),
    ("Tests/System/lakehouse/test_readers.py", ""),
    ("docs/groups.md", "test_documents"),
    ("docs/operations/lag.md", "test_documents test_lag"),
    ("docs/reference/settings-table.md", "test_documents GroupsTests"),
    ("infra/demo/run", "test_documents"),
    (".github/workflows/test.yml", ""),
])
def test_a_change_chooses_what_depends_on_it(path: str, expected: str) -> None:
    assert chosen(path) == set(expected.split())


@pytest.mark.parametrize("path", [
    "Package.swift", "Makefile", "Modules/Base/Textile/New.swift", "Tests/System/pyproject.toml", "Tests/Vectors/one.hex",
    "docs/examples/testing/portal.yaml", "infra/ci/pipeline/plan.py", "infra/local/cluster", "something-new"])
def test_a_path_that_no_rule_knows_chooses_everything(path: str) -> None:
    selection, reasons = select(["docs/groups.md", path], SOURCES)
    assert plan.selected(selection) == plan.EVERYTHING
    assert reasons["no rule knows it: everything"] == [path]


def test_the_choices_of_several_files_add_up() -> None:
    assert chosen("docs/groups.md", "Tests/System/faults/run") == {"test_documents", "torture"}


def stage_names(selection: Selection) -> set[str]:
    return {stage.name for phase in plan.selected(selection) for lane in phase for stage in lane}


def test_the_linters_always_run_and_a_build_only_for_what_needs_it() -> None:
    linters = {stage.name for stage in [plan.INSTALL, *plan.INSTALLED_LINTERS]}
    assert stage_names(Selection()) == linters
    assert stage_names(Selection(unit_modules={"TextTests"})) == linters | {"build", "build-tests", "units"}
    assert stage_names(Selection(unit_modules={"DerivationTests"})) == linters | {"build", "build-tests", "duckdb-units"}
    assert stage_names(Selection(unit_modules={"PortalTests"})) == linters | {"build", "build-tests", "timed-units-1"}
    assert stage_names(Selection(system_files={"test_lag.py"})) == linters | {"build", "end-to-end"}
    assert {stage.name for stage in plan.TIMED_UNITS} <= stage_names(select(["Tests/System/harness/object_store.py"], SOURCES)[0])


def test_some_rule_chooses_each_stage_of_a_whole_run() -> None:
    """A new stage needs a rule, or else `--changed` would never run it."""
    stages = {"format", "fuzzers"}.union(STAGES_OF_EXECUTABLES, *STAGES_OF_SCRIPT.values(), *STAGES_OF_TARGET.values())
    selection = Selection(stages=stages, unit_modules={"TextTests", "DerivationTests"}, system_files={"test_lag.py"}, has_timed_units=True)
    assert stage_names(selection) == {stage.name for phase in plan.EVERYTHING for lane in phase for stage in lane}
    assert all((ROOT / script).exists() for script in STAGES_OF_SCRIPT)


def test_committed_uncommitted_untracked_and_renamed_files_count(tmp_path: Path) -> None:
    def git(*words: str) -> None:
        settings = ["-c", "user.name=Test", "-c", "user.email=test@example.org", "-c", "commit.gpgsign=false"]
        subprocess.run(["git", *settings, *words], cwd=tmp_path, check=True, capture_output=True)

    git("init", "--initial-branch=main")
    for name in ("same", "edited", "old name", ".gitignore"):
        (tmp_path / name).write_text(f"{name}\nignored\n" if name != ".gitignore" else "ignored\n")
    git("add", ".")
    git("commit", "-m", "Begin")
    assert default_base(tmp_path) == "HEAD"
    git("switch", "--create", "work", "--track", "main")
    git("mv", "old name", "new name")
    git("commit", "-m", "Rename")
    for name in ("edited", "untracked", "ignored"):
        (tmp_path / name).write_text("new")
    assert changed_paths("HEAD", tmp_path) == {"edited", "untracked"}
    assert changed_paths(default_base(tmp_path), tmp_path) == {"edited", "untracked", "old name", "new name"}
