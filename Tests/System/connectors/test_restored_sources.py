# SPDX-License-Identifier: Apache-2.0
"""No source goes on beyond records that its cluster may have lost (docs/reference/connectors.md)."""

from contextlib import closing
from pathlib import Path

import pytest

from connectors.teams import LOGIN, Team
from harness.portal.api_world import problem, tenant_of
from harness.portal.fake_connect import SOURCE, FakeConnect
from harness.portal.tenant_clients import answered
from harness.restoring import QUICK, Platform
from harness.waiting import until

OFFSETS = [{"partition": {"server": "crm"}, "offset": {"lsn": 17}}]


@pytest.mark.long
def test_after_a_restore_a_source_waits_until_it_is_reset_or_the_loss_is_accepted(tmp_path: Path) -> None:
    (tmp_path / "key").write_text(64 * "a")
    settings = QUICK | {"myelin.store.url": f"file://{tmp_path}/store", "myelin.snapshot.key.file": tmp_path / "key"}
    with closing(Platform(settings=settings).start()) as lost, closing(Platform(settings=settings)) as node, FakeConnect(LOGIN) as worker:
        admin = lost.account()
        team = Team(admin, tenant_of(admin), worker)
        answered(admin.call("PUT", f"tenants/{team.name}/connect", {"url": worker.url, "user": LOGIN[0], "password": LOGIN[1]}))
        for name in ("reset", "accepted", "paused", "moved"):
            team.put(name, SOURCE)
            worker.connectors[name].offsets = OFFSETS
        answered(team.call("POST", "paused/pause"))
        lost.myelin("cluster", "snapshot")
        lost.kill()
        del worker.connectors["moved"]

        node.start()
        until(lambda: node.myelin("cluster", "restore", "--yes", check=False).returncode == 0, "the lost node's lease has ended")
        admin.url = f"http://127.0.0.1:{node.portal_port}/api/v1"
        until(lambda: all(team.call("GET", name).json().get("state") == "WAITING" for name in ("reset", "accepted")))
        assert team.put("moved", SOURCE)["state"] == "WAITING"
        assert [one.state for one in worker.connectors.values()] == ["STOPPED", "STOPPED", "PAUSED", "STOPPED"]
        for name in worker.connectors:
            assert "may lack records" in problem(team.call("POST", f"{name}/resume"), 409)["detail"]

        assert answered(team.call("DELETE", "reset/offsets?accept=unread-changes"))["state"] == "RUNNING"
        assert team.put("accepted", SOURCE, answered(team.call("GET", "accepted"))["openLoss"])["state"] == "RUNNING"
        assert [worker.connectors[name].offsets for name in ("reset", "accepted")] == [[], OFFSETS]
