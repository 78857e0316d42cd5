# SPDX-License-Identifier: Apache-2.0
"""Runs Zensical on a copy of docs/, and fits its pages for use offline and in the portal. infra/site/build calls this."""

import hashlib
import html
import json
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from os.path import relpath
from pathlib import Path

import dialect
import links
from contents import DOCS, HERE, Contents

# A row of a table that begins with a name, such as that of a setting, a metric or an alert.
NAMED_ROW = re.compile(r"<tr>(?=\s*<td[^>]*><code>([\w.-]{6,})</code></td>)")
TAG_OR_LONG_NAME = re.compile(r"(<[^>]*>)|[^\s<]{20,}")


def address(page: str) -> str:
    return page.replace("README.md", "index.md").removesuffix(".md") + ".html"


def run_zensical(contents: Contents, work: Path) -> Path:
    shutil.copytree(DOCS, work / "docs", ignore=shutil.ignore_patterns(".*", "__pycache__"))
    shutil.copytree(HERE / "theme", work / "theme")
    for page, text in contents.texts.items():
        (work / "docs" / page).write_text(dialect.with_strict_blocks(dialect.without_repository_links(text, page, DOCS)))
    (work / "mkdocs.yml").write_text(f"{(HERE / 'zensical.yml').read_text()}nav: {json.dumps(contents.navigation)}\n")
    # Its warnings are about links, which `links` checks in the finished pages.
    built = subprocess.run([sys.executable, "-m", "zensical", "build"], cwd=work, capture_output=True, text=True)
    if built.returncode:
        sys.exit(built.stdout + built.stderr)
    for unused in ("404.html", "search.json", "sitemap.xml"):
        (work / "site" / unused).unlink()
    return work / "site"


def with_line_breaks(cell: re.Match[str]) -> str:
    """A long name may break after its punctuation, so that its table fits the page."""
    return TAG_OR_LONG_NAME.sub(lambda found: found[1] or re.sub(r"([._/,])", r"\1<wbr>", found[0]), cell[0])


def finish(page: Path, site: Path) -> None:
    text = page.read_text()
    anchors = set(re.findall(r' id="([^"]+)"', text))

    def script_file(script: re.Match[str]) -> str:
        """The portal's content security policy allows no inline script."""
        file = site / "assets" / f"{hashlib.sha256(script[1].encode()).hexdigest()[:12]}.js"
        file.write_text(script[1])
        return f'<script src="{relpath(file, page.parent)}"></script>'

    def anchored(row: re.Match[str]) -> str:
        if (name := row[1].lower()) in anchors:
            return row[0]
        anchors.add(name)
        return f'<tr id="{name}">'

    text = re.sub(r"<script>(.*?)</script>", script_file, text, flags=re.S)
    # Python-Markdown keeps the backslash that a bar needs in a table's code.
    text = re.sub(r"<td\b.*?</td>", lambda cell: cell[0].replace("\\|", "|"), text)
    page.write_text(re.sub(r"<td\b.*?</td>", with_line_breaks, NAMED_ROW.sub(anchored, text)))


def plain(markup: str) -> str:
    return " ".join(html.unescape(re.sub(r'<a class="headerlink".*?</a>|<[^>]*>', "", markup)).split())


def sections(page: Path, kind: str) -> Iterator[dict[str, str]]:
    """What the search can lead to: each heading, and each named row of the reference, with the text up to the next."""
    article = page.read_text().partition("<article")[2].partition("</article>")[0]
    tags = r"h\d|tr" if kind == "reference" else r"h\d"
    parts = re.split(rf'<(?:{tags}) id="([^"]+)">(.*?)</(?:h\d|td)>', article, flags=re.S)
    for anchor, heading, text in zip(parts[1::3], parts[2::3], parts[3::3], strict=True):
        yield {"anchor": anchor, "heading": plain(heading), "text": plain(text)}


def write_indexes(contents: Contents, site: Path) -> None:
    """An index is a script, because a page that is read from a disk cannot fetch a file."""
    indexes: dict[str, list[object]] = {"users": [], "contributors": []}
    for page, kind in contents.kinds.items():
        # The first page only names the others.
        if page in contents.texts and page != "index.md":
            indexes["contributors" if kind == "contributors" else "users"].append({
                "address": address(page), "title": contents.title(page), "kind": kind,
                "sections": list(sections(site / address(page), kind))})
    for name, pages in indexes.items():
        (site / f"assets/index-{name}.js").write_text(f"globalThis.indexedPages = {json.dumps(pages)}\n")


def main(destination: Path) -> int:
    contents = Contents()
    with tempfile.TemporaryDirectory(prefix="myelin-site-") as work:
        site = run_zensical(contents, Path(work))
        for page in site.rglob("*.html"):
            finish(page, site)
        write_indexes(contents, site)
        shutil.rmtree(destination, ignore_errors=True)
        shutil.move(site, destination)
    findings = [*contents.findings(), *links.findings(destination)]
    for finding in findings:
        print(finding, file=sys.stderr)
    return 1 if findings else 0


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1])))
