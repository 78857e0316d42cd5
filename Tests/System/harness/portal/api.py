# SPDX-License-Identifier: Apache-2.0
"""Accounts that call the API of a node's portal."""

import itertools
import json
import re

import requests

from harness.node import Node

PASSWORD = "correct horse battery"
numbers = itertools.count()


class Account:
    """Somebody with a token; without an email, somebody who has none."""

    def __init__(self, address, email=None, name="Ann Lee", authorities=True):
        self.address, self.url, self.mcp_url = address, f"{address}/api/v1", f"{address}/mcp"
        self.email = email
        self.session = requests.Session()
        self.session.verify = authorities
        # Variables of the shell would come before that.
        self.session.trust_env = False
        if email:
            self.post("accounts", {"name": name, "email": email, "password": PASSWORD}).json()
            login = self.post("tokens", {"email": email, "password": PASSWORD})
            assert login.status_code == 201, login.text
            self.session.headers["authorization"] = f"Bearer {login.json()['token']}"

    def call(self, method, path, body=None, **options):
        return self.session.request(method, f"{self.url}/{path}", json=body, allow_redirects=False, **options)

    def get(self, path, **options):
        return self.call("GET", path, **options)

    def post(self, path, body=None, **options):
        return self.call("POST", path, body, **options)

    def verify(self, other: "Account") -> "Account":
        """As a platform administrator, has `other` prove its address, so that roles and grants reach it."""
        link = self.post(f"accounts/{other.email}/proof-link")
        # Benchmarks also measure 0.6.0, which needs no such link, and kept data, in which the address is proved already.
        if link.status_code not in (404, 409):
            assert link.status_code == 201, link.text
            proof = other.post("me/proof", {"code": link.json()["code"]})
            assert proof.ok, proof.text
        return other

    def with_token(self, token: str) -> "Account":
        """Another caller of the same portal."""
        other = Account(self.address, authorities=self.session.verify)
        other.session.headers["authorization"] = f"Bearer {token}"
        return other

    def team_token(self, team: str, role: str) -> "Account":
        """A pipeline with a new token of the team, which is named after its role."""
        answer = self.post(f"tenants/{team}/tokens", {"name": role, "role": role})
        assert answer.status_code == 201, answer.text
        return self.with_token(answer.json()["token"])

    def read_only(self):
        """The same person with a token that is limited to reading."""
        login = self.post("tokens", {"email": self.email, "password": PASSWORD, "isReadOnly": True})
        assert login.status_code == 201, login.text
        other = Account(self.address, authorities=self.session.verify)
        other.email, other.session.headers["authorization"] = self.email, f"Bearer {login.json()['token']}"
        return other


class Pages:
    """Reads pages and sends their forms without a browser, signed in as an account."""

    def __init__(self, address, account):
        self.address, self.session = address, requests.Session()
        self.session.trust_env, self.session.verify = False, account.session.verify
        self.submit("/sign-in", "/sign-in", email=account.email, password=PASSWORD)

    def text(self, page):
        return self.session.get(self.address + page).text

    def words(self, page: str) -> str:
        """The page without its markup, on one line."""
        return " ".join(re.sub(r"<[^>]*>", " ", self.text(page)).split())

    def submit(self, page, action, **fields):
        """Sends the page's form that has this action."""
        token = re.search(rf'action="{action}"[^>]*>\s*<input type="hidden" name="csrf" value="(\w+)"', self.text(page))[1]
        answer = self.session.post(self.address + action, data=fields | {"csrf": token})
        assert answer.status_code == 200, answer.text
        return answer.text


class Portal:
    """A node with a portal, and accounts there. Signing in costs less than it should."""

    def __init__(self, data=None, has_administrator=True, **settings):
        self.node = Node(data, settings={"myelin.portal.password.cost": 4, **settings})
        self.address = f"http://127.0.0.1:{self.node.portal_port}"
        self.node.settings["myelin.portal.address"] = self.address
        self.node.start()
        # The first account is the platform's administrator.
        self.administrator = self.claim() if has_administrator else None

    def claim(self) -> Account:
        """Registers the first account. Where a proxy may run on this machine, that needs a setup code."""
        email = f"ann-{next(numbers)}@example.com"
        if "myelin.portal.trusted.proxies" in self.node.settings:
            code = self.node.myelin("portal", "setup-code").stdout.strip()
            Account(self.address).post("accounts", {"name": "Ann Lee", "email": email, "password": PASSWORD, "setupCode": code})
        return Account(self.address, email)

    def account(self, is_verified: bool = True) -> Account:
        """A new account. The administrator, if there is one, has it verify its address."""
        account = Account(self.address, f"ann-{next(numbers)}@example.com")
        return self.administrator.verify(account) if is_verified and self.administrator else account

    def cost_viewer(self):
        """An account that sees all costs and no data."""
        account = self.account()
        assert self.administrator.call("PATCH", f"accounts/{account.email}", {"isCostViewer": True}).ok
        return account

    def privacy_officer(self) -> Account:
        """An account that makes privacy requests, sees all erasures and reads the audit log."""
        account = self.account()
        assert self.administrator.call("PATCH", f"accounts/{account.email}", {"isPrivacyOfficer": True}).ok
        return account

    def audit(self, *filters):
        """The entries that `myelin audit search` finds."""
        found = self.node.myelin("audit", "search", *filters, "--output", "json", check=False)
        return [json.loads(line) for line in found.stdout.splitlines()]

    def close(self):
        self.node.close()
