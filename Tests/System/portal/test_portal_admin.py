# SPDX-License-Identifier: Apache-2.0
"""What a platform administrator sees and changes, and what everybody sees of an outage."""

import json
import os
import re

import pytest
import requests
from confluent_kafka.admin import AdminClient, NewTopic

from harness.node import PROMPT_PORTAL
from harness.portal.api import PASSWORD, Account, Pages
from harness.portal.tenant_clients import Team, answered, values
from harness.portal.visitor import Visitor
from harness.today import this_month
from harness.waiting import PATIENCE, until

PAGES = ["admin", "admin/risks", "admin/teams", "admin/default-quota", "admin/policies", "admin/policies/new",
         "admin/access-rules", "admin/audit"]
PORTAL_SETTINGS = {"myelin.audit.enable": "true", "myelin.usage.interval.ms": 1_000}


@pytest.fixture(scope="module")
def window():
    window = Visitor()
    window.show(1280)
    yield window
    window.close()


@pytest.fixture
def browser(window, portal):
    window.sign_in(portal.administrator)
    return window


def items(account, path, **query):
    """A survey that is still running answers with 503."""
    answer = account.get(path, params=query)
    return [] if answer.status_code == 503 else answered(answer)["items"]


def tool(portal, *words):
    token = portal.administrator.session.headers["authorization"].removeprefix("Bearer ")
    variables = {"MYELIN_PORTAL": portal.address, "MYELIN_TOKEN": token}
    return json.loads(portal.node.myelin(*words, "--output", "json", environment=variables).stdout)


def test_see_brokers_and_their_health(portal, browser):
    browser.click("=Cluster")
    browser.wait_for("#cluster", "Broker 1 Fit")
    assert "1 of 1 up" in browser.text("#cluster") and "Active" in browser.text("#cluster")
    browser.examine("admin-clusters")
    (health,) = answered(portal.account().get("health"))["items"]
    assert health["environment"] == "production" and health["state"] in ("healthy", "degraded")

    def checks(findings):
        return sorted({finding["check"] for finding in findings})

    until(lambda: checks(answered(portal.administrator.get("cluster")).get("findings", [{"check": None}])) == checks(
        json.loads(portal.node.myelin("doctor", "--output", "json", check=False).stdout)["findings"]))


@pytest.mark.long
def test_see_risks_and_the_most_important_topics(portal, browser):
    admin, shop, reports = portal.administrator, Team(portal, "shop"), Team(portal, "reports")
    orders, clicks = shop.topic("orders"), shop.topic("clicks", partitions=3)
    answered(shop.account.post(f"topics/{orders}/schemas/value/versions", {"schema": '"string"'}), 201)
    portal.node.myelin("topic", "create", "legacy")
    plan = {"name": "basic", "rates": [{"meter": "bytesIn", "tiers": [{"from": 0, "price": "1000"}]}]}
    answered(admin.call("PUT", f"prices/{this_month()}", {"plans": [plan]}))
    slip = admin.call("PUT", "policies/small", {"topics": f"{shop.name.upper()}.*", "rules": {"partitions": "1..2"}})
    assert (slip.status_code, slip.json()["field"]) == (422, "topics")
    assert admin.call("PUT", "policies/small", {"topics": f"{shop.name}.*", "rules": {"partitions": "1..2"}}).ok
    checkout, daily = shop.application("checkout"), reports.application("daily")
    shop.grant(daily, orders)
    assert not checkout.write(orders, values(10)) + checkout.write(clicks, [{"key": "one", "value": os.urandom(100_000)}] * 15)
    for reader in (checkout, daily):
        reader.read(orders, 10, "readers", partition=0)

    def risks_of(topic):
        return [risk["kind"] for risk in items(admin, "risks", limit=500) if risk["topic"] == topic]

    until(lambda: risks_of(clicks) == ["oneReplica", "breaksPolicy", "skewed", "noSchema"])
    until(lambda: risks_of("legacy") == ["oneReplica", "noOwner", "noSchema"])
    assert risks_of(orders) == ["oneReplica"]
    assert [risk["topic"] for risk in tool(portal, "risks", "--kind", "skewed")["risks"]] == [clicks]
    until(lambda: [(one["topic"], one["readerCount"], one["readingTenantCount"])
                   for one in items(admin, "important-topics", limit=1)] == [(orders, 2, 1)])
    until(lambda: [one["topic"] for one in items(admin, "important-topics", by="traffic", limit=1)] == [clicks])
    until(lambda: [one["cost"] > 100 for one in items(admin, "important-topics", by="cost", limit=2)] == [True, False])
    assert tool(portal, "ranking", "--by", "cost")["topics"][0]["topic"] == clicks

    browser.visit("admin/risks")
    browser.wait_for("#risks", "Partition")
    browser.wait_for("#important tbody tr", orders)
    browser.examine("admin-risks")
    pages = Pages(portal.address, admin)
    for link in browser.run("[...document.querySelectorAll('#risks td:last-child a')].map(one => one.href)"):
        assert pages.session.get(link).status_code == 200, link
    browser.click("=Traffic")
    browser.wait_for("#important tbody tr", clicks)
    browser.click("=See its partitions")
    assert "1.5 MB" in browser.text()
    browser.examine("admin-replicas")
    browser.visit("admin/risks?kind=noOwner")
    browser.click("=Give it a team")
    assert browser.run("document.querySelector('form[action$=\"/owner\"]') !== null")


@pytest.mark.long
def test_all_teams_are_listed_and_their_quotas_changed(portal, browser):
    team = Team(portal, "billing")
    browser.visit(f"admin/teams?team={team.name.upper()}")
    assert team.account.email in browser.text()
    browser.click("=Edit quota")
    browser.fill("#produced", "1,5")
    browser.fill("#partitions", "many")
    browser.click("=Save")
    assert "number of partitions above 0" in browser.text()
    browser.examine("admin-quota")
    browser.fill("#partitions", "40")
    browser.click("=Save")
    assert team.get(f"tenants/{team.name}")["quota"] == {"producedBytesPerSecond": 1_500_000, "partitions": 40}
    assert "writes 1.5 MB/s, 40 partitions" in browser.text()
    browser.examine("admin-teams")

    # A limit that the tool has set in binary units survives the form.
    assert portal.administrator.call("PUT", "default-quota", {"storedBytes": 1 << 40}).ok
    browser.click("=Edit default quota")
    browser.fill("#consumed", "500 MB/s")
    browser.click("=Save")
    assert team.get("default-quota") == {"storedBytes": 1 << 40, "consumedBytesPerSecond": 500_000_000}


@pytest.mark.long
def test_a_policy_is_previewed_saved_and_removed(portal, browser):
    team = Team(portal, "media")
    wide = team.topic("wide", partitions=4)
    browser.visit("admin/policies")
    browser.click("=Create policy")
    browser.fill("#name", "narrow")
    browser.fill("#topics", f"{team.name}.*")
    browser.fill("#rules", "partitions=lots")
    browser.click("=Save")
    assert "lots" in browser.text("#problem")
    browser.fill("#rules", "Partitions = 1..2\r\n\r\nretention.ms=..30d")
    browser.wait_for("#summary", wide)
    browser.examine("admin-policy")
    browser.click("=Save")
    browser.examine("admin-policies")
    policy = {"name": "narrow", "topics": f"{team.name}.*", "rules": {"partitions": "1..2", "retention.ms": "..30d"}}
    assert policy in json.loads(portal.node.myelin("policy", "list", "--output", "json").stdout)["policies"]
    assert policy in team.get("policies")["items"]
    browser.click("=narrow")
    browser.click("=Delete the policy", loads=False)
    browser.click("=Delete policy")
    assert policy not in team.get("policies")["items"]


@pytest.mark.long
def test_drift_is_listed_and_a_topic_that_a_client_makes_is_none(portal, browser):
    team, guests = Team(portal, "stock"), Team(portal, "guests")
    maker, guest = team.application("maker"), guests.application("reader")
    # The name is outside the team's prefix, so the topic needs rules of its own.
    portal.node.myelin("topic", "create", "inventory", "--set", f"myelin.owner={team.name}")
    client = AdminClient(maker.config)
    client.create_topics([NewTopic(f"{team.name}.made", 1)])[f"{team.name}.made"].result(PATIENCE)
    until(lambda: "inventory" in client.list_topics(timeout=PATIENCE).topics)
    topic = team.topic("levels")
    team.grant(guest, topic)
    portal.node.myelin("acl", "remove", "--user", guest.name, "--yes")

    def repaired():
        return [one["application"] for one in items(portal.administrator, "access-drift") if "lastRepair" in one]

    until(lambda: guest.name in repaired())
    assert maker.name not in repaired()
    browser.reload_until("admin/access-rules", f"allow read on topic {topic}")
    browser.examine("admin-access-rules")


@pytest.mark.long
def test_the_audit_log_tells_two_accounts_of_one_address_apart(portal, browser):
    admin, email = portal.administrator, "twice@example.com"
    assert Account(portal.address, email).get("accounts").status_code == 403
    assert admin.call("DELETE", f"accounts/{email}").ok
    assert Account(portal.address, email).get("audit").status_code == 403

    def search(**query):
        found, cursor = [], {}
        while cursor is not None:
            page = answered(admin.get("audit", params=query | cursor | {"limit": 1}))
            found, cursor = found + page["items"], {"cursor": page["next"]} if "next" in page else None
        return found

    later, earlier = search(user=email.upper(), outcome="denied", source="portal", since="2020-01-01")
    assert [(one["action"], one["isFormerAccount"]) for one in (later, earlier)] == [
        ("GET /api/v1/audit", False), ("GET /api/v1/accounts", True)]
    assert search(user=earlier["accountID"], outcome="denied") == [earlier]
    assert search(user=email, until="2020-01-01") == []
    assert answered(admin.get("audit", params={"since": "lately"}), 422)["field"] == "since"

    browser.visit("admin/audit")
    browser.fill("#filter-user", email)
    browser.press("Enter", loads=True)
    browser.wait_for("main", "deleted account")
    browser.examine("admin-audit")
    browser.click("main tbody tr a")
    assert email in browser.text() and "deleted account" not in browser.text()


def test_the_administration_is_closed_to_other_accounts(portal):
    team = Team(portal, "guests")
    pages = Pages(portal.address, team.account)
    csrf = re.search(r'name="csrf" value="([^"]+)"', pages.text("/account"))[1]
    for page in [*PAGES, f"admin/teams/{team.name}/quota", f"admin/risks/{team.topic('own')}"]:
        assert pages.session.get(f"{portal.address}/{page}").status_code == 403, page
    for form in (f"teams/{team.name}/quota", "default-quota", "policies/new", "policies/small/remove"):
        fields = {"csrf": csrf, "name": "mine", "rules": "partitions=1", "partitions": "1"}
        assert pages.session.post(f"{portal.address}/admin/{form}", data=fields).status_code == 403, form


@pytest.mark.long
def test_an_outage_shows_on_every_page_and_refuses_changes_with_its_cause(own_cluster, window):
    cluster = own_cluster(brokers=3, controllers=1, portals=1, settings=PROMPT_PORTAL | {"myelin.portal.password.cost": 4})
    admin = Account(cluster.node("portal", 1)["portal"], "root@example.com")
    answered(admin.post("tenants", {"name": "shop"}), 201)
    cluster.create("shop.orders", partitions=3, **{"min.insync.replicas": 2})
    until(lambda: admin.get("topics/shop.orders").ok)
    cluster.until_in_sync("_portal")
    window.sign_in(admin)

    def health():
        return answered(admin.get("health"))["items"][0]

    def notices():
        return [notice["text"] for notice in items(admin, "notices") if notice["type"] == "cluster.unhealthy"]

    cluster.kill("broker", 3)
    until(lambda: health()["state"] == "degraded" and "1 of 3 brokers does not answer" in health()["summary"])
    cluster.kill("broker", 1)
    until(lambda: health()["state"] == "down" and " cannot " in health()["summary"])
    assert "2 of 3 brokers do not answer" in "".join(notices())
    for page in ("", "topics", "topics/shop.orders", "teams/shop", "admin"):
        window.visit(page)
        assert "2 of 3 brokers do not answer" in window.text("body"), page
        assert "Temporarily unavailable" not in window.text() and "is stored" not in window.text(), page
    window.wait_for("#cluster", "1 of 3 up")
    window.examine("admin-outage")
    refusal = requests.post(f"{admin.url}/tokens", json={"email": admin.email, "password": PASSWORD})
    assert "2 of 3 brokers do not answer, so the portal cannot store changes" in answered(refusal, 503)["detail"]

    for broker in (1, 3):
        cluster.begin("broker", broker, wait=False)
    until(lambda: "brokers" not in health()["summary"] and "brokers" not in "".join(notices()))
    until(lambda: admin.post("tenants", {"name": "later"}).status_code in (201, 409))
