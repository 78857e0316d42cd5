# SPDX-License-Identifier: Apache-2.0
"""Only people whom the directory counts as active can use any portal of a cluster."""

import json
import re
import subprocess
import time
from collections.abc import Iterator
from contextlib import ExitStack, closing
from pathlib import Path
from typing import Any

import pytest
import requests

from harness.erasure import finished, request_privacy
from harness.node import BINARIES, clean_environment
from harness.portal.api import PASSWORD, Account, Portal
from harness.portal.directory import Directory
from harness.portal.provider import SignInProvider
from harness.portal.tenant_clients import answered
from harness.ports import free_ports
from harness.waiting import until

pytestmark = pytest.mark.long
AUDIENCE, BOSS = "api://myelin", "boss@example.com"


class Company:
    """Two portals, of which only the first serves SCIM."""

    def __init__(self, folder: Path, stack: ExitStack) -> None:
        self.directory, self.provider = Directory(folder, exempt=BOSS), stack.enter_context(closing(SignInProvider(folder)))
        shared: dict[str, Any] = self.provider.settings | {
            "myelin.portal.oidc.audiences": AUDIENCE, "myelin.portal.admins": BOSS, "myelin.portal.registration": "true"}
        self.portal = stack.enter_context(closing(Portal(has_administrator=False, **shared, **self.directory.settings)))
        self.directory.address = self.portal.address
        self.provider.sign_in(self.portal.address, BOSS)
        self.boss = Account(self.portal.address).with_token(self.jwt(BOSS))
        port, admin_port = free_ports(2)
        self.addresses = [self.portal.address, f"http://127.0.0.1:{port}"]
        settings = shared | {
            "myelin.portal.cluster": self.portal.node.cluster, "myelin.portal.port": port, "myelin.admin.port": admin_port,
            "myelin.portal.address": self.addresses[1], "log.dirs": folder / "second", "myelin.portal.deadline.factor": 5,
            "myelin.lake.url": f"file://{folder}/lake"}
        command = [BINARIES / "myelin-portal", *(f"--set={key}={value}" for key, value in settings.items())]
        second = stack.enter_context(subprocess.Popen(command, stdout=subprocess.PIPE, text=True, env=clean_environment()))
        stack.callback(second.kill)
        assert any("ready" in line for line in second.stdout or [])

    def jwt(self, email: str) -> str:
        return self.provider.keys.token(email, iss=self.provider.url, aud=AUDIENCE, seconds=3600)


@pytest.fixture(scope="module")
def company(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Company]:
    with ExitStack() as stack:
        yield Company(tmp_path_factory.mktemp("company"), stack)


def test_five_seconds_after_a_deactivation_nothing_works_on_any_portal(company: Company) -> None:
    email, home = "lea@example.com", company.portal.address
    user, browser = company.directory.user(email), company.provider.sign_in(home, email)
    csrf = re.search(r'name="csrf" value="(\w+)"', browser.get(f"{home}/account").text)[1]
    token = re.search(r"myelin_\w{12}_\w{32}", browser.post(f"{home}/account/tokens", data={"csrf": csrf, "label": "ci"}).text)[0]
    callers = [Account(address).with_token(each) for address in company.addresses for each in (token, company.jwt(email))]
    leaver = callers[0]
    assert company.boss.call("PATCH", f"accounts/{email}", {"isPrivacyOfficer": True}).ok
    assert leaver.post("tenants", {"name": "left"}).ok
    pipeline = leaver.team_token("left", "viewer")
    assert leaver.post("tenants/left/topics", {"name": "all", "partitions": 1, "settings": {"myelin.erasure.subject": "key"}}).ok
    # More than the sockets can buffer.
    company.portal.node.kcat("-P", "-t", "left.all", "-k", "ann", input=f"{'x' * 100_000}\n" * 300)
    export = request_privacy(leaver, "export", "ann")
    finished(leaver, export)

    def statuses() -> list[int]:
        answers = [browser.get(f"{address}/api/v1/me") for address in company.addresses]
        for caller in callers:
            answers += [
                caller.get("me"), caller.post("sql", {"query": "SELECT 1"}), caller.session.get(f"{caller.address}/iceberg/v1/config"),
                caller.session.post(caller.mcp_url, json={"jsonrpc": "2.0", "id": 1, "method": "tools/list"})]
        return [answer.status_code for answer in answers]

    until(lambda: statuses() == [200] * 18, facts=statuses)
    streams = [caller.get(f"privacy-requests/{export}/export", stream=True) for caller in (callers[0], callers[-1])]
    assert [stream.status_code for stream in streams] == [200, 200]
    company.directory.set_active(user, False)
    # This is no matter of speed: a portal refuses a managed account unless it has confirmed its rows since.
    time.sleep(5)
    assert statuses() == [401] * 18
    for stream in streams:
        with stream, pytest.raises(requests.exceptions.ChunkedEncodingError):
            list(stream.iter_content(1 << 20))
    notices = {one["type"]: one["text"] for one in answered(company.boss.get("notices"))["items"]}
    assert "left" in notices["directory.team-orphaned"] and "has stopped" in pipeline.get("me").text


def test_a_person_whom_the_directory_has_not_sent_is_refused_with_the_cause(company: Company) -> None:
    company.directory.user("somebody@example.com")
    login = {"email": "guest@example.com", "password": PASSWORD}
    assert Account(company.portal.address).post("accounts", login | {"name": "Guest"}).ok
    for address in company.addresses:
        until(lambda: "has not sent this account" in Account(address).post("tokens", login).text)
        browser = requests.Session()
        browser.trust_env = False
        csrf = re.search(r'name="csrf" value="(\w+)"', browser.get(f"{address}/sign-in").text)[1]
        assert "has not sent this account" in browser.post(f"{address}/sign-in", data=login | {"csrf": csrf}).text
        url = browser.get(f"{address}/sign-in/provider", allow_redirects=False).headers["location"]
        answer = browser.get(company.provider.confirm(url, email="stranger@example.com"))
        assert answer.status_code == 403 and "has not sent this account" in answer.text
    company.directory.user(login["email"])
    assert Account(company.portal.address).post("tokens", login).ok


def test_emergency_access_works_for_an_account_that_the_directory_keeps_out(company: Company) -> None:
    email, home = "rescuer@example.com", company.portal.address
    assert Account(home).post("accounts", {"name": "Rescuer", "email": email, "password": PASSWORD}).ok
    printed = company.portal.node.myelin("portal", "recover", email, "--appoint", "--portal", home, "--output", "json")
    url, browser = json.loads(printed.stdout)["url"], requests.Session()
    browser.trust_env = False
    until(lambda: "Emergency access" in browser.get(url).text)
    assert browser.post(url, data={"csrf": re.search(r'name="csrf" value="(\w+)"', browser.get(url).text)[1]}).ok
    assert browser.get(f"{home}/api/v1/accounts").ok


def test_a_portal_without_the_token_file_refuses_scim(company: Company) -> None:
    assert Account(company.addresses[1]).with_token(company.directory.token).session.get(
        f"{company.addresses[1]}/scim/v2/Users").status_code == 403
