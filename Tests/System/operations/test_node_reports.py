# SPDX-License-Identifier: Apache-2.0
"""`version`, the doctor and an upgrade treat the broker, the controller and the portal of a secure cluster alike."""

import json
import sys
from collections.abc import Callable
from contextlib import closing
from datetime import UTC, datetime, timedelta

import pytest

from harness.cluster import TOOL, Cluster
from harness.node import BINARIES
from harness.portal.api import Account
from harness.waiting import until

ROLES = ("broker", "controller", "portal")


@pytest.fixture(scope="module")
def secure():
    settings = {"broker.session.timeout.ms": 3000, "num.partitions": 2, "myelin.portal.password.cost": 4}
    with closing(Cluster(brokers=1, controllers=1, portals=1, secure=True, settings=settings)) as cluster:
        cluster.start()
        until(lambda: told(cluster, "version")["portals"], "the portal has reported")
        yield cluster


def told(cluster, *words):
    return json.loads(cluster.myelin(*words, "--output", "json", check=False).stdout)


def roles_with(cluster, text):
    findings = told(cluster, "doctor", "certificates")["findings"]
    return tuple(sorted(one["subject"].split()[0] for one in findings if text in one["summary"]))


def test_every_role_reports_its_build(secure):
    versions = told(secure, "version")
    for role in ROLES:
        (node,) = versions[f"{role}s"]
        assert (node["version"], node["error"]) == (versions["tool"], None) and node["startedAt"], node
    assert told(secure, "doctor", "builds", "certificates")["verdict"]["result"] == "passed"


@pytest.mark.long
def test_the_only_portal_is_down_and_an_operator_acknowledges_it(secure: Cluster) -> None:
    def is_well() -> bool:
        return secure.myelin("doctor", "processes", check=False).returncode == 0

    until(is_well, "every process is ready")
    # The first account creates the portal's topic.
    Account(secure.node("portal", 1)["portal"], "ann@example.com", authorities=str(secure.directory / "ca.pem"))
    secure.stop("portal", 1)
    until(lambda: not is_well(), "the portal is missed")
    reason = "moving, 50% done"
    words = ("doctor", "acknowledge", "processes", "portals", "--reason", reason, "--until")
    day = f"{datetime.now(UTC) + timedelta(days=2):%Y-%m-%d}"
    assert secure.myelin(*words, "2001-01-01", check=False).returncode == 2
    secure.myelin(*words, day, "--severity", "warning")
    assert not is_well(), "the finding is an error"
    secure.myelin(*words, day)
    assert reason in secure.myelin("doctor", "processes").stdout
    assert [one["severity"] for one in told(secure, "doctor", "acknowledgements")["acknowledgements"]] == ["error"]
    until(lambda: "processes|portals|error" in secure.myelin("audit", "search", "--output", "json", check=False).stdout, "it is audited")
    secure.myelin("doctor", "withdraw", "processes", "portals")
    assert not is_well()
    secure.begin("portal", 1)
    until(is_well, "the portal is back")


@pytest.mark.long
def test_a_lake_worker_reports_and_is_missed(own_cluster: Callable[..., Cluster]) -> None:
    cluster = own_cluster(brokers=1, controllers=1, portals=1, lakes=1)
    (worker,) = until(lambda: told(cluster, "version")["lakeWorkers"], "the worker has reported")
    until(lambda: told(cluster, "doctor", "processes", "lake-store", "builds")["isWell"], "every process is ready")
    for node in cluster.nodes():
        assert any("myelin_log_directory_free_bytes" in name for name in cluster.metrics(node)), node
    cluster.kill("lake", 1)
    until(lambda: [one["subject"] for one in cluster.findings("processes")] == [worker["name"]], "the worker is missed")


def test_settings_that_all_nodes_share_are_in_force(secure):
    ignored = {one["summary"].split()[0] for one in told(secure, "doctor", "settings-without-effect")["findings"]}
    assert "num.partitions" not in ignored and "broker.session.timeout.ms" not in ignored


@pytest.mark.long
def test_an_upgrade_restarts_a_portal(secure):
    (before,) = told(secure, "version")["portals"]
    tool = f"{sys.executable} {TOOL} --dir {secure.directory} --binaries {BINARIES}"
    done = told(
        secure, "cluster", "upgrade", "--only", "portals", "--yes",
        "--restart-command", f"{tool} stop {{role}} {{id}} && {tool} start {{role}} {{id}}")
    assert [(one["role"], one["isVerified"]) for one in done["nodes"]] == [("portal", True)]
    assert done["verdict"]["result"] == "passed"
    assert told(secure, "version")["portals"][0]["startedAt"] > before["startedAt"]


def test_an_upgrade_notices_a_controller_that_was_not_restarted(secure):
    done = secure.myelin(
        "cluster", "upgrade", "--only", "controllers", "--yes", "--timeout", "1s", "--restart-command", "true", check=False)
    assert done.returncode == 1 and "controller 1 has not started again" in done.stderr, done.stderr


@pytest.mark.long
def test_the_doctor_finds_ending_certificates_and_refused_renewals(secure):
    secure.certs("renew", *(f"{role}-1" for role in ROLES), "--days", "2")
    until(lambda: roles_with(secure, "expires in") == ROLES, "all three certificates are found to end")
    for role in ("broker", "controller"):
        secure.certs("issue", f"{role}-1", "--force", "--node", role, "--cluster", "local", "--host", "elsewhere.example.org")
    until(lambda: roles_with(secure, "refuses its changed TLS files") == ROLES[:2], "both renewals are refused")
