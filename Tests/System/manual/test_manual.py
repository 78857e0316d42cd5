# SPDX-License-Identifier: Apache-2.0
"""The built manual, as the portal serves it and as a browser reads it from a disk."""

import re
import shutil
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import closing
from http.client import HTTPConnection, HTTPMessage
from pathlib import Path

import pytest
import yaml

from harness.node import BINARIES, PATIENCE, ROOT, Node
from harness.portal.browser import Browser

SITE = ROOT / ".build/site"


class Installed(Node):
    """A node whose executable and manual lie where a package puts them."""

    def __init__(self, prefix: Path) -> None:
        super().__init__()
        self.executable = prefix / "lib/myelin/myelin-standalone"
        self.executable.parent.mkdir(parents=True)
        self.executable.hardlink_to((BINARIES / "myelin-standalone").resolve())
        self.manual = shutil.copytree(SITE, prefix / "share/myelin/manual")

    def command(self) -> list[str]:
        return [str(self.executable), *super().command()[1:]]

    def get(self, path: str, headers: dict[str, str] | None = None) -> tuple[int, HTTPMessage, bytes]:
        """Sends the path as it is written."""
        with closing(HTTPConnection("127.0.0.1", self.portal_port, timeout=PATIENCE)) as connection:
            connection.request("GET", path, headers=headers or {})
            answer = connection.getresponse()
            return answer.status, answer.headers, answer.read()


@pytest.fixture(scope="module")
def installed() -> Iterator[Installed]:
    subprocess.run([ROOT / "infra/site/build"], check=True)
    # A hard link needs the same file system. The inner .build hides the checkout's own manual from the node.
    with tempfile.TemporaryDirectory(dir=BINARIES.resolve().parent) as folder, closing(Installed(Path(folder, ".build"))) as node:
        node.start()
        yield node


def test_the_portal_serves_the_manual_without_a_sign_in(installed: Installed) -> None:
    assert b'href="/docs/index.html"' in installed.get("/help")[2]
    for name, kind in (("guides/sql.html", "text/html"), ("assets/index-users.js", "text/javascript"), ("assets/icon.svg", "image/svg+xml")):
        status, headers, body = installed.get(f"/docs/{name}")
        assert (status, headers.get_content_type(), body) == (200, kind, (SITE / name).read_bytes())
        assert headers["content-security-policy"].startswith("default-src 'none'; script-src 'self';")
        assert installed.get(f"/docs/{name}", {"If-None-Match": headers["etag"]})[0] == 304


def test_folders_and_sources_lead_to_their_pages(installed: Installed) -> None:
    decisions = {"/contributing/decisions/README.md": "contributing/decisions/index"}
    for path, page in {"": "index", "/": "index", "/guides/sql.md": "guides/sql", **decisions}.items():
        assert installed.get(f"/docs{path}")[1]["location"] == f"/docs/{page}.html"


def test_no_file_outside_the_manual_is_served(installed: Installed) -> None:
    outside = installed.manual.with_name("manual.txt")
    outside.write_text("private")
    (installed.manual / "link.txt").symlink_to(outside)
    (installed.manual / "above").symlink_to(outside.parent)
    for path in ("../manual.txt", "%2e%2e/manual.txt", "guides/..%2f../manual.txt", outside, "link.txt", "above/manual.txt", "index.html%00", "assets"):
        status, _, body = installed.get(f"/docs/{path}")
        assert status == 404 and b"no such page" in body, path


def test_a_missing_manual_is_explained(installed: Installed) -> None:
    moved = installed.manual.rename(installed.manual.with_name("moved"))
    status, _, body = installed.get("/docs/")
    moved.rename(installed.manual)
    assert status == 404 and b"make site" in body


def test_every_alert_links_to_its_place_in_the_manual(installed: Installed) -> None:
    groups = yaml.safe_load((ROOT / "infra/prometheus/alerts.yml").read_text())["groups"]
    for rule in (rule for group in groups for rule in group["rules"]):
        page, anchor = re.fullmatch("file:///usr/share/myelin/manual/(.+)#(.+)", rule["annotations"]["runbook_url"]).groups()
        assert anchor == rule["alert"].lower() and f' id="{anchor}"' in (installed.manual / page).read_text(), rule["alert"]


@pytest.mark.parametrize("source", ["portal", pytest.param("disk", marks=pytest.mark.long)])
def test_the_search_leads_to_its_page(installed: Installed, source: str) -> None:
    base = f"http://127.0.0.1:{installed.portal_port}/docs" if source == "portal" else installed.manual.as_uri()
    with closing(Browser()) as browser:
        browser.open(f"{base}/guides/sql.html")
        browser.click("#search-opener", loads=False)
        browser.fill("#search-dialog input", "How are dead brokers replaced?")
        browser.wait_for("#search-dialog li", "guide")
        assert "contributors" not in browser.text("#search-dialog ol")
        browser.press("Enter", loads=True)
        assert browser.run("location.href").startswith(f"{base}/guides/nodes.html")
        assert not browser.errors
        if source == "portal":
            assert browser.run("fetch('/help').then(() => 'read', () => 'refused')") == "refused"
