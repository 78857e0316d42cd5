# SPDX-License-Identifier: Apache-2.0
"""The parts of `make site` that need no Zensical."""

import runpy
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
contents, dialect, links = (runpy.run_path(str(ROOT / f"infra/site/{name}.py")) for name in ("contents", "dialect", "links"))


def test_dead_links_and_other_hosts_are_found(tmp_path: Path) -> None:
    (tmp_path / "a.html").write_text(
        '<h1 id="top"><a href="a.html#top"><a href="https://example.org"><a href="#end"><a href="b.html"><img src="//example.org/c">')
    assert list(links["findings"](tmp_path)) == [
        "a.html: a.html has no anchor #end", "a.html: there is no b.html", "a.html: loads //example.org/c from another host"]


def test_a_page_outside_the_navigation_is_found() -> None:
    manual = contents["Contents"]()
    manual.texts["new.md"] = "# New"
    assert "docs/new.md: add the page to infra/site/navigation.yml" in manual.findings()


def test_code_and_lists_stay_inside_their_step() -> None:
    written = "Steps:\n1. Write:\n   ```\n   a:\n     - b\n   ```\n2. Check\n   - one\n"
    strict = "Steps:\n\n1. Write:\n\n    ```\n    a:\n      - b\n    ```\n\n2. Check\n    - one\n"
    assert dialect["with_strict_blocks"](written) == strict


def test_a_link_that_leaves_the_manual_becomes_a_path() -> None:
    text = dialect["without_repository_links"]("[the rules](../../ruff.toml), [SQL](sql.md#limits)", "guides/tables.md", ROOT / "docs")
    assert text == "the rules (`ruff.toml`), [SQL](sql.md#limits)"


def test_a_reference_page_has_the_name_of_its_guide() -> None:
    guides, references = ({page.stem for page in (ROOT / "docs" / folder).glob("*.md")} for folder in ("guides", "reference"))
    assert references - guides == {"benchmarks", "copies", "glossary", "kafka-differences"}
