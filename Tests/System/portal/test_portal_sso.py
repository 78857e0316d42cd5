# SPDX-License-Identifier: Apache-2.0
"""Enforced single sign-on: no passwords, emergency access, the tool's login, and the JWTs of people and pipelines."""

import json
import re
import signal
import subprocess
import time
from collections.abc import Iterator
from contextlib import closing, contextmanager
from datetime import datetime, timedelta
from hashlib import sha256
from pathlib import Path
from typing import Any

import pytest
import requests

from harness.erasure import finished, request_privacy
from harness.node import BINARIES, clean_environment
from harness.portal.api import PASSWORD, Account, Pages, Portal, numbers
from harness.portal.provider import CLIENT, SignInProvider
from harness.portal.visitor import Visitor
from harness.ports import free_ports
from harness.tokens import Provider
from harness.waiting import PATIENCE, until

AUDIENCE, KUBERNETES, UNREACHABLE = "api://myelin", "https://kubernetes.example", "https://unreachable.example"
BOSS = "boss@example.com"


@pytest.fixture(scope="module")
def provider(tmp_path_factory: pytest.TempPathFactory) -> Iterator[SignInProvider]:
    with closing(SignInProvider(tmp_path_factory.mktemp("provider"))) as provider:
        yield provider


@pytest.fixture(scope="module")
def kubernetes(tmp_path_factory: pytest.TempPathFactory) -> Provider:
    return Provider(tmp_path_factory.mktemp("kubernetes"))


class EnforcingPortal(Portal):
    """A portal whose administrator had a password, a session and a token before passwords were switched off."""

    def __init__(self, provider: SignInProvider, kubernetes: Provider) -> None:
        super().__init__(**provider.settings | {
            "myelin.audit.enable": "true", "myelin.portal.oidc.audiences": AUDIENCE, "myelin.portal.registration": "true",
            "myelin.portal.pipeline.issuers": f"kubernetes={KUBERNETES},down={UNREACHABLE}",
            "myelin.portal.pipeline.jwks": f"kubernetes={kubernetes.url},down={kubernetes.url}.missing"})
        self.provider, self.old_session = provider, Pages(self.address, self.administrator).session
        self.old_link = self.administrator.post(f"accounts/{self.administrator.email}/password-link").json()
        self.node.settings |= {
            "myelin.portal.passwords": "false", "myelin.portal.admins": BOSS, "myelin.portal.token.days.max": 30,
            "myelin.portal.session.hours": 8}
        self.node.restart()
        self.node.says("single sign-on is enforced")
        self.boss = self.person(BOSS)[1]

    def jwt(self, email: str, **claims: Any) -> Account:
        token = self.provider.keys.token(email, **{"iss": self.provider.url, "aud": AUDIENCE, "seconds": 3600} | claims)
        return Account(self.address).with_token(token)

    def person(self, email: str | None = None) -> tuple[requests.Session, Account]:
        """The browser and the JWT of somebody who has signed in."""
        email = email or f"person-{next(numbers)}@example.com"
        browser, caller = self.provider.sign_in(self.address, email), self.jwt(email)
        caller.email = email
        return browser, caller


@pytest.fixture(scope="module")
def portal(provider: SignInProvider, kubernetes: Provider) -> Iterator[EnforcingPortal]:
    with closing(EnforcingPortal(provider, kubernetes)) as portal:
        yield portal


@pytest.fixture(scope="module")
def second(portal: EnforcingPortal, tmp_path_factory: pytest.TempPathFactory) -> Iterator[str]:
    """The address of another portal of the cluster, whose settings say nothing about single sign-on."""
    port, admin_port = free_ports(2)
    settings = {"portal.cluster": portal.node.cluster, "portal.port": port, "admin.port": admin_port}
    command = [BINARIES / "myelin-portal", "--data", tmp_path_factory.mktemp("second"),
               *(f"--set=myelin.{name}={value}" for name, value in settings.items())]
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True, env=clean_environment()) as process:
        try:
            assert "ready\n" in process.stdout
            until(lambda: not Account(f"http://127.0.0.1:{port}").get("sign-in-methods").json().get("hasPasswords", True))
            yield f"http://127.0.0.1:{port}"
        finally:
            process.kill()


def submit(browser: requests.Session, page: str, action: str, **fields: str) -> requests.Response:
    return browser.post(action, data=fields | {"csrf": re.search(r'name="csrf" value="(\w+)"', browser.get(page).text)[1]})


def new_token(portal: Portal, browser: requests.Session) -> str:
    page = submit(browser, f"{portal.address}/account", f"{portal.address}/account/tokens", label="ci")
    return re.search(r"myelin_\w{12}_\w{32}", page.text)[0]


def list_tools(caller: Account) -> requests.Response:
    return caller.session.post(caller.mcp_url, json={"jsonrpc": "2.0", "id": 1, "method": "tools/list"})


def test_no_portal_takes_a_password_or_what_began_with_one(portal: EnforcingPortal, second: str) -> None:
    old, token = portal.administrator, new_token(portal, portal.person(BOSS)[0])
    for address in (portal.address, second):
        nobody, boss = Account(address), Account(address).with_token(token)
        answers = [
            nobody.post("tokens", {"email": old.email, "password": PASSWORD}),
            nobody.post("accounts", {"name": "Eve", "email": "eve@example.com", "password": PASSWORD}),
            nobody.post("forgotten-passwords", {"email": old.email}),
            nobody.post("password-resets", {"code": portal.old_link["code"], "newPassword": PASSWORD}),
            boss.call("PUT", "me/password", {"oldPassword": PASSWORD, "newPassword": PASSWORD}),
            nobody.session.get(f"{address}/password?code={portal.old_link['code']}")]
        # The sign-in page has no form any more, so this plays a page that was opened earlier.
        visitor = requests.Session()
        visitor.cookies["visitor"] = "v" * 32
        form = {"csrf": sha256(f"csrf {'v' * 32}".encode()).hexdigest(), "email": old.email, "name": "Eve", "password": PASSWORD}
        answers += [visitor.post(f"{address}/{page}", data=form) for page in ("sign-in", "register", "forgotten-password")]
        assert [(answer.status_code, "passwords are switched off" in answer.text) for answer in answers] == [(403, True)] * 9
        links = [boss.post("people", {"name": "Eve", "email": "eve@example.com"}), boss.post(f"accounts/{old.email}/password-link")]
        assert [(answer.status_code, "this is unavailable" in answer.text) for answer in links] == [(409, True)] * 2
        assert all('type="password"' not in visitor.get(f"{address}/{page}").text for page in ("sign-in", "register"))
        assert portal.old_session.get(f"{address}/api/v1/me").status_code == 401
    assert "paused until its holder signs in with SSO" in old.get("me").json()["detail"]
    assert portal.boss.call("DELETE", "sso-enforcement").status_code == 409


@pytest.mark.parametrize("settings, cause", [
    (["myelin.portal.passwords=false"], "needs myelin.portal.oidc.issuer"),
    (["myelin.portal.pipeline.issuers=ci=ci", "myelin.portal.address=http://127.0.0.1"], "needs myelin.portal.pipeline.jwks")])
def test_incomplete_settings_are_refused(portal: EnforcingPortal, tmp_path: Path, settings: list[str], cause: str) -> None:
    settings = [*settings, f"myelin.portal.cluster={portal.node.cluster}", "myelin.portal.port=0", "myelin.admin.port=0"]
    result = subprocess.run(
        [BINARIES / "myelin-portal", "--data", tmp_path, *(f"--set={each}" for each in settings)], capture_output=True,
        text=True, timeout=PATIENCE, env=clean_environment())
    assert result.returncode != 0 and cause in result.stderr, result.stderr


def test_sessions_and_tokens_have_their_limits(portal: EnforcingPortal) -> None:
    browser, person = portal.person()
    hours = (next(cookie.expires for cookie in browser.cookies if cookie.name == "session") - time.time()) / 3600
    assert round(hours) == 8
    new_token(portal, browser)
    [token] = person.get("tokens").json()["items"]
    assert (datetime.fromisoformat(token["expires"]) - datetime.fromisoformat(token["createdAt"]) + timedelta(hours=1)).days == 30
    assert "within 30 days" in person.post("device-logins", {"expires": "2099-12-31"}).text
    assert person.post("tenants", {"name": "limits"}).ok
    assert "from 1 to 30" in person.post("tenants/limits/tokens", {"name": "ci", "days": 31}).text


def test_emergency_access_is_one_short_session_that_everybody_hears_of(portal: EnforcingPortal) -> None:
    email = portal.person()[1].email
    printed = portal.node.myelin("portal", "recover", email, "--appoint", "--portal", portal.address, "--output", "json")
    url = json.loads(printed.stdout)["url"]
    with closing(Visitor(portal.address)) as visitor:
        until(lambda: requests.get(url).ok)
        visitor.open(url)
        visitor.examine("emergency-access")
        visitor.click("=Sign in without SSO")
        [cookie] = [each for each in visitor.call("Network.getCookies")["cookies"] if each["name"] == "session"]
    assert cookie["expires"] <= time.time() + 3600 and requests.get(url).status_code == 409
    browser, home = requests.Session(), f"{portal.address}/account"
    browser.cookies["session"] = cookie["value"]
    code = Account(portal.address).post("device-logins", {}).json()["userCode"]
    for action in ("account/tokens", "device/approve"):
        assert submit(browser, home, f"{portal.address}/{action}", label="ci", code=code).status_code == 403
    assert portal.boss.post("tenants", {"name": "rescue"}).ok
    assert submit(browser, home, f"{portal.address}/teams/rescue/tokens", name="left", role="admin", days="7").ok
    told = [notice["text"] for notice in portal.boss.get("notices").json()["items"] if notice["type"] == "emergency.access"]
    assert len(told) == 2 and "wrote team-token rescue.left" in told[0] and "stays an enabled platform administrator" in told[1]
    audited = [entry["activity_name"] for entry in portal.audit("--outcome", "done") if "emergency access" in json.dumps(entry)]
    assert len(audited) == 2, audited


@contextmanager
def tool_login(address: str, folder: Path, *arguments: str) -> Iterator[tuple[subprocess.Popen[str], str]]:
    """The tool while it waits, and the code that it shows."""
    with subprocess.Popen(
            [BINARIES / "myelin", "portal", *arguments, address], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
            stderr=subprocess.PIPE, text=True, env=clean_environment({"HOME": folder, "XDG_CONFIG_HOME": folder})) as tool:
        try:
            line = tool.stderr.readline()
            assert line.startswith(f"Open {address}/device in a browser"), line
            yield tool, line.split()[-1]
        finally:
            tool.kill()


def test_the_tool_logs_in_at_one_portal_with_an_approval_at_another(portal: EnforcingPortal, second: str, tmp_path: Path) -> None:
    browser, _ = portal.person(BOSS)
    with tool_login(second, tmp_path, "login") as (tool, code), closing(Visitor(portal.address)) as visitor:
        visitor.visit("device")
        visitor.examine("sso-sign-in")
        visitor.call("Network.setCookie", name="session", value=browser.cookies["session"], url=portal.address)
        visitor.visit("device")
        visitor.fill("#code", "BBBB-BBBB")
        visitor.press("Enter", loads=True)
        assert "No login waits for this code" in visitor.text()
        visitor.examine("device-code")
        visitor.fill("#code", f" {code.lower().replace('-', ' ')}")
        visitor.press("Enter", loads=True)
        visitor.examine("device-approval")
        visitor.click("=Approve")
        assert f"logged in at {second} as {BOSS}" in tool.communicate(timeout=PATIENCE)[0]
    home = {"HOME": tmp_path, "XDG_CONFIG_HOME": tmp_path}
    assert BOSS in portal.node.myelin("portal", "accounts", environment=home).stdout
    with tool_login(portal.address, tmp_path, "token") as (tool, code):
        assert submit(browser, f"{portal.address}/device", f"{portal.address}/device/deny", code=code).ok
        assert "denied" in tool.communicate(timeout=PATIENCE)[1] and tool.returncode == 1


def test_only_the_program_that_asked_gets_the_token_and_only_once(portal: EnforcingPortal) -> None:
    (browser, _), program = portal.person(), Account(portal.address)
    login = program.post("device-logins", {"isReadOnly": True}).json()
    poll = {"deviceCode": login["deviceCode"]}
    assert program.post("device-logins/token", poll).json() == {}
    assert submit(browser, login["url"], f"{login['url']}/approve", code=login["userCode"]).ok
    assert program.post("device-logins/token", {"deviceCode": login["deviceCode"][:9]}).status_code == 409
    caller = program.with_token(program.post("device-logins/token", poll).json()["token"])
    assert caller.get("me").ok and caller.post("tenants", {"name": "read-only"}).status_code == 403
    assert program.post("device-logins/token", poll).status_code == 409


def test_a_jwt_that_proves_nothing_is_refused_with_its_cause(portal: EnforcingPortal, kubernetes: Provider) -> None:
    nobody = Account(portal.address)
    forged = kubernetes.token(BOSS, key_name="sign-in", iss=portal.provider.url, aud=AUDIENCE)
    causes = {
        "wrong audience: the portal expects api://myelin": portal.jwt(BOSS, aud=CLIENT), "has expired": portal.jwt(BOSS, exp=1),
        'no JWTs of this issuer, "https://other.example"': portal.jwt(BOSS, iss="https://other.example"),
        "version 1 token": portal.jwt(BOSS, iss="https://sts.windows.net/tenant/"), "wrong signature": nobody.with_token(forged),
        "nobody has signed in": portal.jwt("stranger@example.com"), "nor a signed JWT": nobody.with_token("opaque"),
        "bound to no team": nobody.with_token(kubernetes.token(BOSS, iss=KUBERNETES, aud=portal.address))}
    for cause, caller in causes.items():
        answer = caller.get("me")
        assert answer.status_code == 401 and cause in answer.json()["detail"], answer.text
    unchecked = portal.jwt(BOSS, iss=UNREACHABLE, aud=portal.address).get("me")
    assert unchecked.status_code == 503 and "cannot be read now" in unchecked.text


def test_an_mcp_client_learns_where_to_get_a_token(portal: EnforcingPortal) -> None:
    for caller, error in ((Account(portal.address), ""), (portal.jwt(BOSS, exp=1), 'error="invalid_token", ')):
        challenge = list_tools(caller).headers["www-authenticate"]
        metadata = requests.get(re.fullmatch(f'Bearer {error}resource_metadata="(.*)"', challenge)[1]).json()
        assert (metadata["resource"], metadata["authorization_servers"]) == (caller.mcp_url, [portal.provider.url])
    assert list_tools(portal.boss).json()["result"]["tools"]


def test_a_pipeline_acts_for_the_one_team_to_which_it_is_bound(
        portal: EnforcingPortal, kubernetes: Provider, tmp_path: Path) -> None:
    owner, subject = portal.person()[1], "system:serviceaccount:shop:deploy"
    assert owner.post("tenants", {"name": "shop"}).ok and portal.boss.post("tenants", {"name": "pay"}).ok
    binding = {"name": "deploy", "issuer": KUBERNETES, "subject": subject}
    assert owner.post("tenants/shop/token-bindings", binding).status_code == 403
    boss = {"MYELIN_PORTAL": portal.address, "MYELIN_TOKEN": portal.boss.session.headers["authorization"].split()[1]}
    portal.node.myelin("tenant", "token", "bind", "shop", "deploy", "--issuer", "Kubernetes", "--subject", subject, environment=boss)
    for taken in (binding, binding | {"issuer": "sso", "subject": owner.email}):
        assert portal.boss.post("tenants/pay/token-bindings", taken).status_code == 409
    (tmp_path / "token").write_text(kubernetes.token(subject, iss=KUBERNETES, aud=[portal.address]) + "\n")
    pod = {"MYELIN_PORTAL": portal.address, "MYELIN_TOKEN_FILE": tmp_path / "token"}
    portal.node.myelin("app", "create", "shop.billing", environment=pod)
    assert portal.node.myelin("app", "create", "pay.billing", environment=pod, check=False).returncode == 1
    assert portal.jwt(subject).get("me").status_code == 401
    assert owner.with_token("myelin_shop.deploy_").get("me").status_code == 401
    with closing(Visitor(portal.address)) as visitor:
        visitor.call("Network.setCookie", name="session", value=portal.person(BOSS)[0].cookies["session"], url=portal.address)
        visitor.visit("teams/shop/tokens")
        assert subject in visitor.text()
        visitor.examine("token-bindings")
    assert owner.call("DELETE", "tenants/shop/tokens/deploy").ok
    assert "bound to no team" in portal.node.myelin("app", "list", environment=pod, check=False).stderr


def test_a_disabled_account_is_refused_everywhere(portal: EnforcingPortal, second: str) -> None:
    browser, person = portal.person()
    token = new_token(portal, browser)
    callers = [person, person.with_token(token), Account(second).with_token(token)]

    def refusals() -> set[bool]:
        answers = [browser.get(f"{address}/api/v1/me") for address in (portal.address, second)]
        for caller in callers:
            answers += [caller.get("me"), list_tools(caller), caller.session.get(f"{caller.address}/iceberg/v1/config")]
        return {answer.status_code == 401 for answer in answers}

    until(lambda: refusals() == {False})
    assert portal.boss.call("PATCH", f"accounts/{person.email}", {"isDisabled": True}).ok
    assert "the account is disabled" in person.get("me").text
    until(lambda: person.email in json.dumps(portal.audit("--outcome", "denied")))
    until(lambda: refusals() == {True})


def test_an_account_that_is_enabled_again_has_to_sign_in_again(portal: EnforcingPortal, second: str) -> None:
    (browser, person), program = portal.person(), Account(portal.address)
    token, login = new_token(portal, browser), program.post("device-logins", {}).json()
    question = submit(browser, login["url"], login["url"], code=login["userCode"]).text
    assert question.index("Approve only if") < question.index(login["userCode"]) < question.index("device/approve")
    assert submit(browser, login["url"], f"{login['url']}/approve", code=login["userCode"]).ok

    assert portal.boss.call("PATCH", f"accounts/{person.email}", {"isDisabled": True}).ok
    refused = subprocess.run(
        [BINARIES / "myelin", "portal", "accounts"], capture_output=True, text=True, timeout=PATIENCE,
        env=clean_environment() | {"MYELIN_PORTAL": portal.address, "MYELIN_TOKEN": token})
    assert "the account is disabled" in refused.stderr and "portal login" not in refused.stderr, refused.stderr
    assert portal.boss.call("PATCH", f"accounts/{person.email}", {"isDisabled": False}).ok

    fresh = new_token(portal, portal.person(person.email)[0])
    for address in (portal.address, second):
        until(lambda address=address: Account(address).with_token(fresh).get("me").ok)
        assert Account(address).with_token(token).get("me").status_code == 401
        assert browser.get(f"{address}/api/v1/me").status_code == 401
    assert program.post("device-logins/token", {"deviceCode": login["deviceCode"]}).status_code == 409


def test_a_download_ends_with_its_account(portal: EnforcingPortal) -> None:
    officer = portal.person()[1]
    assert portal.boss.call("PATCH", f"accounts/{officer.email}", {"isPrivacyOfficer": True}).ok
    assert officer.post("tenants", {"name": "bulk"}).ok
    assert officer.post("tenants/bulk/topics", {"name": "all", "partitions": 1, "settings": {"myelin.erasure.subject": "key"}}).ok
    # More than the sockets can buffer.
    portal.node.kcat("-P", "-t", "bulk.all", "-k", "ann", input=f"{'x' * 100_000}\n" * 300)
    request = request_privacy(officer, "export", "ann")
    finished(officer, request)
    with officer.get(f"privacy-requests/{request}/export", stream=True) as download:
        assert download.ok and portal.boss.call("PATCH", f"accounts/{officer.email}", {"isDisabled": True}).ok
        with pytest.raises(requests.exceptions.ChunkedEncodingError):
            list(download.iter_content(1 << 20))
    portal.node.says("a download was cut short: the account is disabled")


def test_a_portal_that_could_miss_a_deactivation_refuses_people(portal: EnforcingPortal, second: str) -> None:
    person = Account(second).with_token(new_token(portal, portal.person()[0]))
    until(lambda: person.get("me").ok)
    portal.node.process.send_signal(signal.SIGSTOP)
    try:
        # No request that begins five seconds after the portal was cut off may succeed.
        time.sleep(5)
        answer = person.get("me")
    finally:
        portal.node.process.send_signal(signal.SIGCONT)
    assert answer.status_code == 503 and "cannot confirm that your account is active" in answer.text
    until(lambda: person.get("me").ok)


def test_passwords_return_only_when_an_administrator_says_so(portal: EnforcingPortal) -> None:
    """It changes the portal, so it comes last."""
    token, login = new_token(portal, portal.person(BOSS)[0]), {"email": portal.administrator.email, "password": PASSWORD}
    portal.node.settings = {name: value for name, value in portal.node.settings.items() if name != "myelin.portal.passwords"}
    portal.node.restart()
    assert Account(portal.address).post("tokens", login).status_code == 403
    portal.node.myelin("portal", "allow-passwords", "--yes", environment={"MYELIN_PORTAL": portal.address, "MYELIN_TOKEN": token})
    assert Account(portal.address).post("tokens", login).status_code == 201
    assert portal.old_session.get(f"{portal.address}/api/v1/me").status_code == 401
