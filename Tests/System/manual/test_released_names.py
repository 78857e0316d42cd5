# SPDX-License-Identifier: Apache-2.0
"""Every name that the last release's manual shows still exists, or has an upgrade step in the changelog.

At a release, record its names: `python Tests/System/manual/test_released_names.py > Tests/Vectors/manual/released.txt`.
"""

import re
from collections import defaultdict
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
Names = dict[str, set[str]]


def names_in(page: Path) -> Names:
    """The names in the page's headings and in the first column of its tables, by what they belong to."""
    names: Names = defaultdict(set)
    has_own_headings = page.parent.name in ("commands", "rest-api")
    owner = page.stem
    for line in re.sub(r"```.*?```", "", page.read_text(), flags=re.S).splitlines():
        if has_own_headings and (heading := re.fullmatch(r"#+ `?(myelin .+?|[A-Z]+ /.*?|\w+)`?", line)):
            owner = heading[1]
            names.setdefault(owner, set())
        elif line.startswith("Alias"):
            names[owner].update(re.findall(r"`([^`]+)`", line))
        elif alert := re.fullmatch(r"## (Myelin\w+)", line):
            names[owner].add(alert[1])
        elif cell := re.match(r"\| ((?:\\\||[^|])*) \|", line):
            for span in re.findall(r"`([^`]+)`", cell[1]):
                # The name of a command's argument or of a flag's value is not part of the interface.
                is_argument = page.parent.name == "commands" or page.stem == "commands"
                names[owner].update(re.findall(r"(?<![\w-])--?[a-zA-Z][\w-]*", span) if is_argument else span.split()[:1])
    return names


def names_of_manual(root: Path) -> Names:
    """Commands and flags, routes, query parameters and JSON fields, settings, metrics, alerts, checks and chart values."""
    names: Names = defaultdict(set)
    for page in (root / "docs/reference/generated").rglob("*.md"):
        if page.stem not in ("kafka-settings", "rest-api"):
            for owner, own in names_in(page).items():
                names[owner] |= own
    return names


def test_released_names_exist_or_have_an_upgrade_step() -> None:
    current = names_of_manual(ROOT)
    newest = (ROOT / "CHANGELOG.md").read_text().split("\n## ")[1]
    steps = "".join(re.findall(r"^### Upgrading.*?(?=^### |\Z)", newest, re.S | re.M))
    code = " ".join(" ".join(re.findall(r"`([^`]+)`", steps)).split())
    missing = []
    for line in (ROOT / "Tests/Vectors/manual/released.txt").read_text().splitlines():
        owner, _, own = line.partition(":")
        gone = set(own.split()) - current[owner] if owner in current else {owner}
        # A step names a JSON field by its own name, and not by its path.
        words = {name: name.rpartition(".")[2].removesuffix("[]") if name.startswith(".") else name for name in gone}
        missing += [f"{owner}: {name}" for name in sorted(gone) if not re.search(rf"(?<![\w-]){re.escape(words[name])}(?![\w-])", code)]
    assert not missing, "gone without an upgrade step:\n" + "\n".join(missing)


if __name__ == "__main__":
    for owner, own in sorted(names_of_manual(Path.cwd()).items()):
        print(f"{owner}:", *sorted(own))
