# SPDX-License-Identifier: Apache-2.0
"""A deactivation that a restore or a failover loses does not give the person access again."""

import secrets
import shutil
from contextlib import closing
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

import pytest

from harness import links
from harness.clocks import shift_clock
from harness.portal.api import PASSWORD, Account, Pages
from harness.portal.directory import Directory, members
from harness.restoring import QUICK, Platform
from harness.waiting import until

pytestmark = pytest.mark.long


class Company:
    """An administrator whom the directory does not manage, and two people whom it does."""

    def __init__(self, site: Platform, directory: Directory) -> None:
        self.directory = directory
        directory.address = f"http://127.0.0.1:{site.portal_port}"
        self.administrator, emails = site.account(), ["leaver@example.com", "stayer@example.com"]
        self.users = [directory.user(email) for email in emails]
        self.leaver, self.stayer = (self.with_password(email) for email in emails)
        self.group = directory.group("staff", *self.users)
        assert self.administrator.post("tenants", {"name": "shop"}).ok
        assert self.administrator.call("PUT", "tenants/shop/members/group:staff", {"role": "viewer"}).ok
        until(lambda: self.stayer.get("me").json()["tenants"])

    def with_password(self, email: str) -> Account:
        code = self.administrator.post(f"accounts/{email}/password-link").json()["code"]
        assert Account(self.directory.address).post("password-resets", {"code": code, "newPassword": PASSWORD}).ok
        return Account(self.directory.address, email)

    def dismiss(self) -> None:
        self.directory.set_active(self.users[0], False)

    def check(self, site: Platform, cause: str) -> None:
        self.directory.address = f"http://127.0.0.1:{site.portal_port}"
        for person in (self.administrator, self.leaver, self.stayer):
            person.url = f"{self.directory.address}/api/v1"
        until(lambda: cause in self.administrator.get("notices").text, facts=lambda: self.administrator.get("notices").text)
        assert self.directory.get(self.users[0])["active"], "the deactivation was to be lost"
        assert is_paused(self.leaver) and is_paused(self.stayer)
        self.directory.set_active(self.users[1], True)
        assert self.stayer.get("me").json()["tenants"] == [] and is_paused(self.leaver)
        assert "members" not in self.directory.get(self.group)
        self.directory.patch(self.group, {"op": "add", "path": "members", "value": members(self.users[1])})
        assert len(self.stayer.get("me").json()["tenants"]) == len(self.directory.get(self.group)["members"]) == 1
        site.says("the directory's deactivations may be missing")


def is_paused(person: Account) -> bool:
    answer = person.get("me")
    return answer.status_code == 401 and "a deactivation may have been lost" in answer.text


def test_a_restore_from_the_object_store(tmp_path: Path) -> None:
    directory = Directory(tmp_path)
    (tmp_path / "key").write_text(secrets.token_hex(32))
    settings: dict[str, Any] = QUICK | directory.settings | {
        "myelin.store.url": f"file://{tmp_path}/store", "myelin.snapshot.key.file": tmp_path / "key"}
    with closing(Platform(settings=settings)) as lost, closing(Platform(settings=settings)) as new:
        company = Company(lost.start(), directory)
        lost.myelin("cluster", "snapshot")
        company.dismiss()
        lost.kill()
        new.start().myelin("cluster", "restore", "--yes")
        company.check(new, "was restored")


def test_a_failover_to_a_standby_that_lags(tmp_path: Path) -> None:
    directory = Directory(tmp_path)
    settings = QUICK | directory.settings
    with closing(Platform(settings=settings)) as old, closing(Platform(settings=settings)) as new:
        company = Company(old.start(), directory)
        links.create(old, "orders")
        links.link(new.start(), old, "dr", "orders", "--portal")
        until(lambda: new.myelin("link", "drill", "dr", check=False).returncode == 0, "the drill passes")
        new.stop()
        company.dismiss()
        old.kill()
        new.start().myelin("link", "failover", "dr", "--yes")
        company.check(new, "by a failover")


def test_a_restore_of_all_folders_from_a_recent_backup(tmp_path: Path) -> None:
    directory = Directory(tmp_path)
    with closing(Platform(settings=QUICK | directory.settings)) as site:
        company = Company(site.start(), directory)
        site.stop()
        shutil.copytree(site.data, tmp_path / "backup")
        site.start()
        company.dismiss()
        site.stop()
        shutil.rmtree(site.data)
        shutil.move(tmp_path / "backup", site.data)
        company.check(site.start(), "was restored from a copy")


def test_a_restart_pauses_nobody_until_an_administrator_reports_a_rollback(tmp_path: Path) -> None:
    """A rollback of all disks leaves the same files as a restart, so the test needs none."""
    directory = Directory(tmp_path)
    with closing(Platform(settings=QUICK | directory.settings)) as site:
        company = Company(site.start(), directory)
        site.stop()
        shift_clock(site, datetime.now(UTC) + timedelta(hours=5), tmp_path)
        site.start()
        assert until(lambda: company.leaver.get("me").json().get("tenants"))
        assert "directory.doubted" not in company.administrator.get("notices").text
        Pages(directory.address, company.administrator).submit("/directory", "/directory/rollback")
        company.check(site, "was rolled back")
