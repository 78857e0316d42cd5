"""Reads what has changed, and what depends on what."""

import ast
import json
import re
import subprocess
from collections.abc import Iterable
from pathlib import Path
from typing import Any

from pipeline.linters import files
from pipeline.selection import PythonFile, Sources, SwiftTarget
from pipeline.stage import ROOT

FILE_NAME = re.compile(r"[\w*-]+(?:\.[\w-]+)+")
SWIFT_COMMENT = re.compile(r"(?<!\S)//.*")
SWIFT_INTERPOLATION = re.compile(r"\\\((?:[^()]|\([^()]*\))*\)")


def _git(root: Path, *words: str) -> str:
    return subprocess.run(["git", *words], cwd=root, capture_output=True, text=True, check=True).stdout


def default_base(root: Path = ROOT) -> str:
    """The merge base with the upstream branch, or HEAD if there is no such branch."""
    try:
        return _git(root, "merge-base", "HEAD", "@{upstream}").strip()
    except subprocess.CalledProcessError:
        return "HEAD"


def changed_paths(base: str, root: Path = ROOT) -> set[str]:
    """With uncommitted, untracked and deleted files, and both names of a renamed one."""
    differing = _git(root, "diff", "--name-only", "--no-renames", "-z", "--end-of-options", base, "--")
    untracked = _git(root, "ls-files", "--others", "--exclude-standard", "-z")
    return set((differing + untracked).split("\0")) - {""}


def manifest_targets() -> list[dict[str, Any]]:
    # With a folder of its own, SwiftPM does not wait for the lock of a running build.
    command = ["swift", "package", "--scratch-path", ".build/manifest", "dump-package"]
    return json.loads(subprocess.run(command, cwd=ROOT, stdout=subprocess.PIPE, check=True).stdout)["targets"]


def dependencies_of(target: dict[str, Any]) -> set[str]:
    return {fields[0] for dependency in target["dependencies"] for fields in dependency.values()}


def file_names(texts: Iterable[str]) -> frozenset[str]:
    return frozenset(name for text in texts for name in FILE_NAME.findall(text))


def named_in_swift(text: str) -> frozenset[str]:
    return file_names(re.findall(r'"(.*)"', SWIFT_INTERPOLATION.sub("*", SWIFT_COMMENT.sub("", text))))


def swift_target(target: dict[str, Any]) -> SwiftTarget:
    paths = list((ROOT / target["path"]).rglob("*"))
    tests = [path for path in paths if path.suffix == ".swift" and target["type"] == "test"]
    return SwiftTarget(
        target["path"], target["type"], frozenset(dependencies_of(target)),
        linked=frozenset(str(path.resolve().relative_to(ROOT)) for path in paths if path.is_symlink()),
        named=frozenset(name for path in tests for name in named_in_swift(path.read_text())))


def python_file(path: str, text: str) -> PythonFile:
    """A file that does not parse uses nothing. The linters report it."""
    try:
        nodes = list(ast.walk(ast.parse(text)))
    except SyntaxError:
        return PythonFile()
    docstrings = {node.value for node in nodes if isinstance(node, ast.Expr)}
    imports: set[str] = set()
    strings: list[str] = []
    for node in nodes:
        if isinstance(node, ast.Import):
            imports |= {alias.name for alias in node.names}
        elif isinstance(node, ast.ImportFrom):
            package = Path(path).parts[:-node.level] if node.level else ()
            module = ".".join(filter(None, [*package, node.module]))
            imports |= {module, *(f"{module}.{alias.name}" for alias in node.names)}
        elif isinstance(node, ast.JoinedStr):
            strings.append("".join(str(part.value) if isinstance(part, ast.Constant) else "*" for part in node.values))
        elif isinstance(node, ast.Constant) and isinstance(node.value, str) and node not in docstrings:
            strings.append(node.value)
    return PythonFile(frozenset(imports), file_names(strings))


def read_sources() -> Sources:
    scripts = [path for path in files(".py", "python3?") if str(path).startswith(("Tests/", "Benchmarks/", "infra/demo/"))]
    return Sources(
        {target["name"]: swift_target(target) for target in manifest_targets()},
        {str(path): python_file(str(path), (ROOT / path).read_text()) for path in scripts})
