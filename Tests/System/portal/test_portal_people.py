# SPDX-License-Identifier: Apache-2.0
"""People join teams, find a way back in and leave, and the audit log tells who did what."""

import json
import re
from contextlib import closing
from pathlib import Path

import pytest
import requests

from harness.cluster import Cluster
from harness.node import PROMPT_PORTAL, Node
from harness.portal.api import PASSWORD, Account, Portal
from harness.waiting import until

NEW_PASSWORD = "staple of the day"


@pytest.fixture(scope="module")
def portal():
    settings = {"myelin.audit.enable": "true", "myelin.portal.trusted.proxies": "127.0.0.1", "myelin.portal.registration": "true"}
    with closing(Portal(**settings)) as portal:
        yield portal


class Visitor:
    """A browser without scripts."""

    def __init__(self, portal, email=None):
        self.address, self.session = portal.address, requests.Session()
        if email:
            assert self.send(self.open("/sign-in"), "/sign-in", email=email, password=PASSWORD).ok

    def open(self, url):
        return self.session.get(url if "://" in url else self.address + url)

    def send(self, page, action, **fields):
        """Submits the page's form whose action begins with `action`."""
        target = re.search(rf'method="post" action="({re.escape(action)}[^"]*)"', page.text)[1].replace("&amp;", "&")
        fields = dict(re.findall(r'type="hidden" name="(csrf|next)" value="([^"]*)"', page.text)) | fields
        return self.session.post(self.address + target, data=fields)


def link_on(page):
    return re.search(r'<code translate="no" data-copy>(http[^<]*)</code>', page.text)[1]


def tool(portal, account, *arguments, **options):
    """The document that `myelin portal` prints for an account."""
    token = account.session.headers.get("authorization", "").removeprefix("Bearer ")
    result = portal.node.myelin(
        "portal", *arguments, "--output", "json", environment={"MYELIN_PORTAL": portal.address, "MYELIN_TOKEN": token},
        **options)
    return json.loads(result.stdout)


def logs_in(portal, email, password):
    return Account(portal.address).post("tokens", {"email": email, "password": password}).status_code == 201


def test_an_invited_address_needs_the_link(portal):
    owner = portal.account()
    owner.post("tenants", {"name": "hr"})
    owner.call("PUT", "tenants/hr/members/new-hire@example.com", {"role": "admin"})
    hire = Account(portal.address, "new-hire@example.com")
    assert hire.get("tenants/hr").status_code == 404
    link = tool(portal, owner, "invite", "hr", "New-Hire@example.com")
    assert portal.account().post("me/memberships", {"code": link["code"]}).status_code == 409
    assert tool(portal, hire, "accept", link["url"]) == {"tenant": "hr", "role": "admin"}
    assert hire.get("tenants/hr").status_code == 200
    assert hire.post("me/memberships", {"code": link["code"]}).status_code == 409


def test_an_account_that_has_only_typed_an_address_gets_no_role_until_it_verifies_it(portal):
    owner, bob, root = portal.account(), portal.account(is_verified=False), portal.administrator
    owner.post("tenants", {"name": "payroll"})
    assert owner.call("PUT", f"tenants/payroll/members/{bob.email}", {"role": "developer"}).ok
    assert bob.get("tenants/payroll").status_code == 404
    assert "verification-link" in root.call("PATCH", f"accounts/{bob.email}", {"isPlatformAdmin": True}).text
    assert owner.post(f"accounts/{bob.email}/proof-link").status_code == 403
    admin, path = Visitor(portal, root.email), f"/accounts/{bob.email.replace('@', '%40')}"
    older = link_on(admin.send(admin.open(path), f"{path}/proof-link"))
    link = tool(portal, root, "verification-link", bob.email)["url"]
    assert bob.post("me/proof", {"code": older.rpartition("=")[2]}).status_code == 409
    tool(portal, bob, "prove", link)
    assert bob.get("me").json()["tenants"] == [{"tenant": "payroll", "role": "developer"}]


def test_an_invitation_leads_a_newcomer_through_the_registration(portal):
    owner = portal.account(is_verified=False)
    owner.post("tenants", {"name": "ops"})
    owner.call("PUT", "tenants/ops/members/newcomer@example.com", {"role": "viewer"})
    admin, newcomer = Visitor(portal, owner.email), Visitor(portal)
    link = link_on(admin.send(admin.open("/teams/ops"), "/teams/ops/invitations", email="newcomer@example.com"))
    form = newcomer.open(re.search(r'href="(/register[^"]*)"', newcomer.open(link).text)[1])
    offer = newcomer.send(form, "/register", name="Nia", email="newcomer@example.com", password=PASSWORD)
    assert newcomer.send(offer, "/invitation").url == f"{portal.address}/teams/ops"
    assert [one["standing"] for one in owner.get("tenants/ops/members").json()["items"]] == ["unproved", "proved"]


def test_an_administrator_helps_with_a_forgotten_password(portal):
    account = portal.account()
    before, admin, after = Visitor(portal, account.email), Visitor(portal, portal.administrator.email), Visitor(portal)
    path = f"/accounts/{account.email.replace('@', '%40')}"
    assert path in admin.open("/accounts").text and before.open(path).status_code == 403
    link = link_on(admin.send(admin.open(path), f"{path}/password-link"))
    assert after.send(after.open(link), "/password", newPassword="short").status_code == 422
    after.send(after.open(link), "/password", newPassword=NEW_PASSWORD)
    assert [one.open("/api/v1/me").status_code for one in (before, after)] == [401, 200]
    assert account.get("me").status_code == 401
    assert logs_in(portal, account.email, NEW_PASSWORD) and not logs_in(portal, account.email, PASSWORD)
    assert after.open(link).status_code == 409
    stored = portal.node.kcat("-C", "-t", "_portal", "-e", "-f", "%k %s\n").stdout
    audit = portal.node.myelin("audit", "search", "--output", "json").stdout
    for secret in (link.rpartition("=")[2], NEW_PASSWORD, PASSWORD):
        assert secret not in stored + audit + "".join(portal.node.errors)


def test_the_operator_of_the_cluster_lets_an_administrator_back_in(portal):
    account, nobody = portal.account(), Account(portal.address)
    assert "no account" in portal.node.myelin("portal", "recover", "nobody@example.com", check=False).stderr
    link = tool(portal, nobody, "recover", account.email.upper(), "--appoint")["url"]
    until(lambda: requests.get(link).ok)
    tool(portal, nobody, "reset-password", link, "--password-file", "-", input=NEW_PASSWORD)
    account = account.with_token(nobody.post("tokens", {"email": account.email, "password": NEW_PASSWORD}).json()["token"])
    assert account.get("me").json()["isPlatformAdmin"]


def test_the_next_account_of_an_address_inherits_nothing(portal):
    owner, leaver = portal.account(), portal.account()
    for team in ("sales", "reports"):
        owner.post("tenants", {"name": team})
    owner.post("tenants/reports/applications", {"name": "daily"})
    portal.administrator.post("tenants", {"name": "foreign"})
    portal.administrator.post("tenants/foreign/topics", {"name": "orders", "partitions": 1})
    owner.call("PUT", f"tenants/reports/members/{leaver.email}", {"role": "developer"})
    wish = {"application": "reports.daily", "operation": "read", "purpose": "Totals"}
    key = {"idempotency-key": "once"}
    request = leaver.post("topics/foreign.orders/access", wish, headers=key).json()["request"]
    assert portal.administrator.call("DELETE", f"accounts/{owner.email}").status_code == 409
    assert owner.call("DELETE", f"accounts/{leaver.email}").status_code == 404
    assert tool(portal, leaver, "delete-account", leaver.email, "--yes")["changed"]
    successor = Account(portal.address, leaver.email)
    assert leaver.get("me").status_code == 401
    assert successor.get("me").json()["tenants"] == successor.get("requests").json()["items"] == []
    assert successor.get(f"requests/{request}").status_code == 404
    assert successor.post("topics/foreign.orders/access", wish, headers=key).status_code == 404


def test_forms_sign_ins_and_refusals_are_in_the_audit_log(portal):
    account = portal.account()
    visitor = Visitor(portal, account.email)
    form = visitor.open("/teams/new")
    for name in ("audited", "No Name"):
        visitor.send(form, "/teams/new", name=name)
    visitor.open("/accounts")
    # From an address of its own, because brokers merge the failed sign-ins of one address.
    account.post("tokens", {"email": account.email, "password": "not this one"}, headers={"x-forwarded-for": "192.0.2.1"})
    portal.administrator.call("PATCH", f"accounts/{account.email}", {"isPlatformAdmin": True})
    appointment = portal.audit("--user", portal.administrator.email)[-1]
    assert appointment["resources"] == [{"type": "account", "name": account.email}]
    assert "isPlatformAdmin=true" in appointment["status_detail"]
    expected = {
        ("POST /api/v1/accounts", "done"), ("Login", "done"), ("Login", "failed"), ("POST /teams/new", "done"),
        ("POST /teams/new", "failed"), ("GET /accounts", "denied"), ("PATCH /api/v1/accounts/{account}", "done"),
        ("POST /api/v1/accounts/{account}/proof-link", "done"), ("POST /api/v1/me/proof", "done")}
    until(lambda: {(one["activity_name"], one["status_code"]) for one in portal.audit("--user", account.email)} == expected)
    failures = portal.audit("--user", account.email.upper(), "--outcome", "failed")
    (refused,) = [one for one in failures if one["activity_name"] == "POST /teams/new"]
    assert refused["status_detail"].startswith("form refused")


def test_the_audit_log_has_the_values_of_a_change_and_no_false_failure(portal):
    account, topic = portal.account(), "valued.orders"
    assert account.post("tenants", {"name": "valued"}).ok
    portal.node.myelin("topic", "create", topic, "--partitions", "1")
    until(lambda: account.get(f"topics/{topic}").ok)
    assert account.call("PATCH", f"topics/{topic}", {"maskedFields": ["email"]}).ok
    asked = account.call("PATCH", f"topics/{topic}", {"maskedFields": [], "partitions": 2, "reason": "No addresses"})
    assert portal.administrator.post(f"requests/{asked.json()['request']}/approve").ok
    entries = portal.audit("--resource", topic)
    change = [one for one in entries if one["activity_name"].startswith("PATCH")][-1]
    assert "masks changed from [email] to []" in change["status_detail"] and "partitions=2" in change["status_detail"]
    (approval,) = [one for one in entries if one["activity_name"].endswith("/approve")]
    assert "masks changed from [email] to []" in approval["status_detail"]
    assert "failed" not in [one["status_code"] for one in entries]


@pytest.mark.parametrize("setting", [
    ("myelin.portal.address", "https://tools.example.org/myelin"), ("myelin.portal.trusted.proxies", "proxy.example.org")])
def test_a_setting_that_the_portal_cannot_follow_is_refused(setting):
    with closing(Node(settings=dict([setting]))) as node:
        with pytest.raises(AssertionError, match=f"{setting[0]} .*'{setting[1]}'"):
            node.start()


@pytest.mark.long
def test_without_its_cluster_a_portal_is_not_ready_and_audits_later():
    settings = PROMPT_PORTAL | {"myelin.portal.password.cost": 4, "myelin.audit.enable": "true"}
    with closing(Cluster(brokers=1, controllers=1, portals=1, settings=settings)) as cluster:
        node = cluster.start().node("portal", 1)
        account = Account(node["portal"], "root@example.com")

        def readiness():
            return requests.get(f"http://{node['admin']}/readyz").status_code, cluster.sample(node, "myelin_portal_ready")

        assert readiness() == (200, 1)
        cluster.kill("broker", 1)
        assert account.post("tenants", {"name": "late"}).status_code == 503
        assert readiness() == (503, 0)
        until(lambda: "POST /api/v1/tenants" in cluster.log("portal", 1), "the portal logs the entry")
        cluster.begin("broker", 1)
        until(lambda: readiness() == (200, 1), "the portal is ready")
        until(lambda: "POST /api/v1/tenants" in cluster.myelin(
            "audit", "search", "--user", account.email, check=False).stdout, "the audit log has the entry")


@pytest.mark.long
def test_a_portal_keeps_its_audit_entries_on_disk_and_refuses_changes_while_it_cannot():
    settings = PROMPT_PORTAL | {"myelin.portal.password.cost": 4, "myelin.audit.enable": "true"}
    with closing(Cluster(brokers=1, controllers=1, portals=1, settings=settings)) as cluster:
        node = cluster.start().node("portal", 1)
        account, spool = Account(node["portal"], "root@example.com"), Path(node["data"]) / "audit-spool"
        # A file in the folder's place makes the spool unwritable.
        spool.touch()
        cluster.kill("broker", 1)
        assert account.post("tenants", {"name": "late"}).status_code == 503
        assert "cannot keep more of its entries" in account.post("tenants", {"name": "refused"}).text
        spool.unlink()
        until(lambda: list(spool.glob("*.v1")), "the portal saves the entry")
        cluster.kill("portal", 1)
        cluster.begin("broker", 1)
        cluster.begin("portal", 1)
        until(lambda: "POST /api/v1/tenants" in cluster.myelin(
            "audit", "search", "--user", account.email, check=False).stdout, "the audit log has the entry")
