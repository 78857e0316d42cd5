# SPDX-License-Identifier: Apache-2.0
"""People sign in to the portal through an identity provider, which the test runs itself."""

import re

import pytest
import requests

from harness.portal.api import PASSWORD, Account, Pages, Portal
from harness.portal.provider import SignInProvider, make_renewal_due
from harness.waiting import until


@pytest.fixture(scope="module")
def provider(tmp_path_factory):
    provider = SignInProvider(tmp_path_factory.mktemp("provider"))
    yield provider
    provider.server.shutdown()


@pytest.fixture(scope="module")
def portal(provider):
    portal = Portal(**provider.settings | {
        "myelin.portal.trusted.proxies": "127.0.0.0/8", "myelin.portal.registration": "true", "myelin.audit.enable": "false"})
    yield portal
    portal.close()


def begin(portal):
    """A browser, and where the portal sends it."""
    browser = requests.Session()
    answer = browser.get(f"{portal.address}/sign-in/provider", allow_redirects=False)
    assert answer.status_code == 303, answer.text
    return browser, answer.headers["location"]


def test_somebody_of_the_provider_signs_in(portal, provider):
    browser, url = begin(portal)
    answer = browser.get(provider.confirm(url, email="Bob@example.com", name="Bob"), allow_redirects=False)
    assert answer.status_code == 303 and answer.headers["location"] == "/", answer.text
    cookie = next(part for part in answer.headers["set-cookie"].split(", ") if part.startswith("session="))
    assert "HttpOnly" in cookie and "SameSite=Lax" in cookie
    me = browser.get(f"{portal.address}/api/v1/me").json()
    assert (me["email"], me["name"]) == ("bob@example.com", "Bob")
    # Another site could send this too, but not with the token of the portal's forms.
    assert browser.post(f"{portal.address}/api/v1/tenants", json={"name": "bobs"}).status_code == 401


@pytest.mark.parametrize("wanted, reached", [("/topics/a.b?key=c%3Bd", "/topics/a.b?key=c%3Bd"), ("//other.example", "/")])
def test_a_sign_in_leads_back_to_the_page_that_asked_for_it(portal, provider, wanted, reached):
    browser = requests.Session()
    url = browser.get(f"{portal.address}/sign-in/provider", params={"next": wanted}, allow_redirects=False).headers["location"]
    answer = browser.get(provider.confirm(url, email="Bob@example.com", name="Bob"), allow_redirects=False)
    assert answer.headers["location"] == reached


@pytest.mark.parametrize("claims", [
    {"nonce": "another"}, {"aud": "another"}, {"iss": "https://another.example"}, {"exp": 1}, {"email_verified": False},
    {"email": None}])
def test_a_token_that_does_not_prove_it_signs_nobody_in(portal, provider, claims):
    browser, url = begin(portal)
    answer = browser.get(provider.confirm(url, **{"email": "nobody@example.com", **claims}), allow_redirects=False)
    assert answer.status_code == 403, answer.text
    assert "session" not in browser.cookies


def test_a_sign_in_ends_in_the_browser_where_it_began(portal, provider):
    _, url = begin(portal)
    other, _ = begin(portal)
    for browser in (other, requests.Session()):
        answer = browser.get(provider.confirm(url, email="bob@example.com"), allow_redirects=False)
        assert answer.status_code == 400 and "session" not in browser.cookies


def test_a_stranger_who_registered_the_address_before_is_shut_out(portal, provider):
    stranger = portal.account(is_verified=False)
    browser, url = begin(portal)
    answer = browser.get(provider.confirm(url, email=stranger.email), allow_redirects=False)
    assert answer.status_code == 303, answer.text
    assert stranger.get("me").status_code == 401
    assert stranger.post("tokens", {"email": stranger.email, "password": PASSWORD}).status_code == 401


def me_at_provider(portal, provider, **claims):
    """What the portal knows of somebody who signs in with these claims; the status if it refuses."""
    browser, url = begin(portal)
    answer = browser.get(provider.confirm(url, **claims), allow_redirects=False)
    return browser.get(f"{portal.address}/api/v1/me").json() if answer.status_code == 303 else answer.status_code


def test_an_account_belongs_to_its_sub_until_an_administrator_unlinks_it(portal, provider):
    assert me_at_provider(portal, provider, sub="1", email="cat@example.com")["email"] == "cat@example.com"
    assert me_at_provider(portal, provider, sub="1", email="married@example.com")["email"] == "cat@example.com"
    for verified in (True, None):
        assert me_at_provider(portal, provider, sub="2", email="cat@example.com", email_verified=verified) == 403
    admin, path = portal.administrator, "accounts/cat@example.com"
    tool = {"MYELIN_PORTAL": portal.address, "MYELIN_TOKEN": admin.session.headers["authorization"].split()[1]}
    portal.node.myelin("portal", "accounts", "--unlink", "cat@example.com", environment=tool)
    assert admin.get(path).json()["account"]["isLinked"] is False
    assert me_at_provider(portal, provider, sub="2", email="cat@example.com", email_verified=None) == 403
    browser = provider.sign_in(portal.address, "cat@example.com", sub="2")
    Pages(portal.address, admin).submit("/accounts/cat%40example.com", "/accounts/cat%40example.com/unlink")
    assert browser.get(f"{portal.address}/api/v1/me").status_code == 401
    for route in ("DELETE /api/v1/accounts/{account}/sso-link", "/unlink"):
        assert "cat@example.com" in portal.node.says(route)


def test_user_info_completes_an_id_token_of_the_same_person(portal, provider):
    owner = portal.account()
    owner.post("tenants", {"name": "invites"})
    owner.call("PUT", "tenants/invites/members/dan@example.com", {"role": "viewer"})
    info = {"email": "dan@example.com", "email_verified": "true", "name": "Dan"}
    assert me_at_provider(portal, provider, sub="3", user_info=info | {"sub": "4"}) == 403
    me = me_at_provider(portal, provider, sub="3", user_info=info)
    assert (me["name"], me["tenants"]) == ("Dan", [{"tenant": "invites", "role": "viewer"}])


def test_groups_give_roles_and_take_them_away(portal, provider):
    owner = portal.account()
    owner.post("tenants", {"name": "grouped"})
    assert owner.call("PUT", "tenants/grouped/members/group:%2Fpay%2FDev", {"role": "developer"}).status_code == 204
    me = me_at_provider(portal, provider, email="eve@example.com", groups=["staff", "/pay/Dev"])
    assert me["tenants"] == [{"tenant": "grouped", "role": "developer"}]
    assert owner.get("tenants/grouped/members").json()["items"][-1] == {
        "email": "group:/pay/dev", "role": "developer", "standing": "group", "accounts": ["eve@example.com"]}
    browser = provider.sign_in(portal.address, "eve@example.com", hasgroups=True)
    assert browser.get(f"{portal.address}/api/v1/me").json()["tenants"] == me["tenants"]
    for page in (browser.get(f"{portal.address}/account"), portal.administrator.get("notices")):
        assert "above 200 groups" in page.text
    assert me_at_provider(portal, provider, email="eve@example.com", groups="staff,/pay/Dev")["tenants"] == []


def test_the_provider_is_asked_again_for_the_groups(portal, provider):
    email, owner = "fay@example.com", portal.account()
    owner.post("tenants", {"name": "renewed"})
    for group, role in (("leads", "admin"), ("readers", "viewer")):
        assert owner.call("PUT", f"tenants/renewed/members/group:{group}", {"role": role}).ok
    browser, me = provider.sign_in(portal.address, email, groups=["leads"]), f"{portal.address}/api/v1/me"

    def refresh_token():
        return next(token for token, claims in provider.refresh_tokens.items() if claims.get("email") == email)

    provider.refresh_tokens[refresh_token()]["groups"] = ["readers"]
    make_renewal_due(portal.node, email)
    until(lambda: browser.get(me).json()["tenants"] == [{"tenant": "renewed", "role": "viewer"}])
    del provider.refresh_tokens[refresh_token()]
    make_renewal_due(portal.node, email)
    until(lambda: browser.get(me).status_code == 401)
    assert not owner.get("tenants/renewed/members").json()["items"][-1].get("accounts")


def test_the_reasons_of_the_provider_are_told(portal, provider, monkeypatch):
    browser, url = begin(portal)
    denied = browser.get(re.sub(r"code=[\w-]+", "error=access_denied", provider.confirm(url)), allow_redirects=False)
    assert denied.status_code == 403 and "access_denied" in denied.text
    monkeypatch.setattr(provider, "refusal", {"error": "invalid_client", "error_description": "The secret has expired."})
    assert me_at_provider(portal, provider, email="bob@example.com") == 403
    portal.node.says("invalid_client: The secret has expired.")


def test_without_an_audit_log_the_portal_logs_each_change(portal):
    account = portal.account()
    teams = [f"logged{number}" for number in range(5)]
    for team in teams:
        account.post("tenants", {"name": team})
    assert all(account.email in portal.node.says(f"tenant:{team}") for team in teams)


def test_clients_behind_a_proxy_guess_at_their_own_cost(portal):
    email = portal.account().email

    def log_in(client, password):
        login = {"email": email, "password": password}
        return Account(portal.address).post("tokens", login, headers={"x-forwarded-for": client}).status_code

    assert 429 in (log_in("192.0.2.1", "not this one") for _ in range(50))
    assert log_in("192.0.2.2", PASSWORD) == 201


def sign_in(portal, account):
    """A browser in which somebody filled in the form."""
    browser = requests.Session()
    token = re.search(r'name="csrf" value="(\w+)"', browser.get(f"{portal.address}/sign-in").text)[1]
    form = {"email": account.email, "password": PASSWORD}
    assert browser.post(f"{portal.address}/sign-in", data=form).status_code == 403
    answer = browser.post(f"{portal.address}/sign-in", data={**form, "csrf": token}, allow_redirects=False)
    assert answer.status_code == 303, answer.text
    return browser


def test_a_new_password_ends_what_the_old_one_opened(portal):
    account = portal.account()
    browsers, script = [sign_in(portal, account) for _ in range(2)], account.read_only()
    me = f"{portal.address}/api/v1/me"
    assert [browser.get(me).json()["email"] for browser in browsers] == [account.email] * 2
    change = {"oldPassword": PASSWORD, "newPassword": "staple of the day"}
    assert account.call("PUT", "me/password", change).status_code == 204
    assert [browser.get(me).status_code for browser in browsers] == [401, 401]
    assert [token.get("me").status_code for token in (script, account)] == [401, 200]
    assert account.post("tokens", {"email": account.email, "password": PASSWORD}).status_code == 401
