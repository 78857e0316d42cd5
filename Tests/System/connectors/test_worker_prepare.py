# SPDX-License-Identifier: Apache-2.0
"""'myelin worker prepare', alone and in the chart's Job. Tests/System/interop/connectors starts real workers from its files."""

import subprocess
from pathlib import Path

import pytest

from harness.node import BINARIES, ROOT, clean_environment
from harness.portal.api import PASSWORD, Portal
from harness.portal.tenant_clients import Team, answered
from harness.waiting import PATIENCE

# Keeps each Secret in a folder, and gives the portal an address on this machine in place of the Service's.
KUBERNETES = """
myelin() {
    case "$1 $2" in
        "kubernetes read") [ ! -e "$3/$4" ] || cat "$3/$4" ;;
        "kubernetes secret") mkdir -p "$3" ;;
        "kubernetes remember") (cd "$3"; shift 3; for pair; do printf %s "${pair#*=}" >"${pair%%=*}"; done) ;;
        "worker prepare") command myelin "$@" --url "$URL" ;;
        "portal login") echo "$PASSWORD" | command myelin "$@" --password-file - ;;
        *) command myelin "$@" ;;
    esac
}
wait_for() { "$@"; }
"""


def shell(portal: Portal, folder: Path, script: str, **variables: str) -> subprocess.CompletedProcess[str]:
    variables |= {"MYELIN_PORTAL": portal.address, "XDG_CONFIG_HOME": str(folder), "PATH": f"{BINARIES}:/usr/bin:/bin"}
    return subprocess.run(["sh", "-ec", script], cwd=folder, env=clean_environment(variables), capture_output=True, text=True,
                          timeout=PATIENCE)


def files(folder: Path) -> dict[str, str]:
    return {file.name: file.read_text() for file in folder.iterdir()}


def test_a_second_run_keeps_valid_secrets_and_no_run_takes_a_teams_own_key(portal: Portal, tmp_path: Path) -> None:
    team = Team(portal, "shop").name
    platform = portal.administrator
    token = platform.session.headers["authorization"].removeprefix("Bearer ")

    def prepare(first: str = ":", options: str = "") -> subprocess.CompletedProcess[str]:
        command = f"{first}; myelin worker prepare {team} --url https://127.0.0.1:{portal.node.portal_port} --dir worker {options}"
        return shell(portal, tmp_path, command, MYELIN_TOKEN=token)

    assert "may be using" in prepare(f"myelin app create {team}.connect-worker --program connect").stderr
    assert "region" in prepare(f"myelin app delete {team}.connect-worker --yes", "--region 'no region'").stderr
    assert (run := prepare()).returncode == 0, run.stderr
    before = files(tmp_path / "worker")
    assert f'password="{before["key"].split()[0]}"' in before["worker.properties"]
    assert {file.stat().st_mode & 0o777 for file in (tmp_path / "worker").iterdir()} == {0o600}
    assert prepare().returncode == 0 and files(tmp_path / "worker") == before

    assert prepare(f"myelin app key add {team}.connect-worker").returncode == 0
    assert {name for name, _ in files(tmp_path / "worker").items() - before.items()} == {"key", "worker.properties"}
    assert len(answered(platform.get(f"applications/{team}.connect-worker"))["keys"]) == 1


@pytest.mark.long
def test_the_charts_job_fills_the_secret_and_signs_in_only_for_a_change(portal: Portal, tmp_path: Path) -> None:
    team = Team(portal, "risk").name
    common, connect = ((ROOT / "infra/helm/myelin/files" / name).read_text() for name in ("common.sh", "connect.sh"))
    start = 'MYELIN_CA=/dev/null; TMPDIR=$(mktemp -d "$PWD/pod-XXXX"); XDG_CONFIG_HOME=$TMPDIR\n'

    def finish(region: str, password: str) -> dict[str, str]:
        run = shell(portal, tmp_path, common + KUBERNETES + start + connect, RELEASE="myelin", NAMESPACE="streams",
                    WORKERS=f"{team}={region}", PORTAL_ADMIN=portal.administrator.email, PASSWORD=password,
                    URL=f"https://localhost:{portal.node.portal_port}")
        assert run.returncode == 0, run.stderr
        return files(tmp_path / f"myelin-connect-{team}")

    first = finish("", PASSWORD)
    assert first["worker.properties"].endswith("bootstrap.servers=myelin.streams.svc:9092")
    assert finish("", "a wrong password") == first
    assert {name for name, _ in finish("eu", PASSWORD).items() - first.items()} == {"wish", "rest.p12.base64", "key", "worker.properties"}
    assert answered(portal.administrator.get(f"tenants/{team}/connect"))["region"] == "eu"
