# SPDX-License-Identifier: Apache-2.0
"""The README's session prints what the README shows. test_documents.py checks its links and its targets of make."""

import re
import subprocess
from pathlib import Path

from harness import manual, needs
from harness.node import BINARIES, ROOT, clean_environment
from harness.portal.api import Portal
from harness.waiting import PATIENCE

README = ROOT / "README.md"
SESSION = "From curl to a live total"
DEFAULT_REGISTRY = "http://127.0.0.1:8081"
DEFAULT_SQL_PORT = "-p 9432"


def test_the_session_leads_from_curl_to_a_live_total(portal: Portal, tmp_path: Path) -> None:
    """As after `make run`, the portal already has an administrator, so the session's account has no privileges."""
    needs.program("curl", "psql")
    session = "".join(manual.blocks(README, SESSION, "sh"))
    totals, live_total = manual.blocks(README, SESSION, "text")
    assert DEFAULT_REGISTRY in session and DEFAULT_SQL_PORT in session
    session = session.replace(DEFAULT_REGISTRY, portal.node.registry).replace(DEFAULT_SQL_PORT, f"-p {portal.node.sql_port}")
    # On a busy machine, the first totals can take longer than `derived create` waits.
    session = session.replace(f"curl {portal.node.registry}/topics/shop.totals/", f"curl --retry {PATIENCE} {portal.node.registry}/topics/shop.totals/")
    # The session finds the tool in a checkout, and saves its token in a profile.
    (tmp_path / ".build").mkdir()
    (tmp_path / ".build/release").symlink_to(BINARIES.resolve())
    variables = clean_environment({
        "XDG_CONFIG_HOME": str(tmp_path), "MYELIN_CLUSTER": portal.node.cluster, "MYELIN_PORTAL": portal.address,
        "no_proxy": "127.0.0.1"})

    done = subprocess.run(
        ["bash", "-exo", "pipefail", "-c", session], cwd=tmp_path,
        env=variables, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=PATIENCE, check=False)
    assert done.returncode == 0 and f"\n{totals}\n" in done.stdout, done.stdout + done.stderr
    assert re.search(r"count.*\n-+\n +3\n", done.stdout), done.stdout
    assert done.stdout.rstrip().endswith(live_total.rstrip()), done.stdout
