# SPDX-License-Identifier: Apache-2.0
"""Teams keep topics for ever in the object store, see what that costs, pay for it, and bring deleted topics back."""

import json
import os
import time
import urllib.request
from contextlib import closing

import pytest
from confluent_kafka import KafkaError
from confluent_kafka.admin import AdminClient, AlterConfigOpType, ConfigEntry, ConfigResource

from harness.cluster import WITH_ACLS, Cluster
from harness.portal.api import Portal
from harness.portal.tenant_clients import Team, answered
from harness.portal.visitor import Visitor
from harness.today import this_month
from harness.waiting import PATIENCE, until

GIB = 1 << 30
FOR_EVER = {
    "retention.ms": "-1", "retention.bytes": "-1", "remote.storage.enable": "true", "local.retention.ms": "86400000"}


@pytest.fixture(scope="module")
def portal():
    """Its environment `plain` has no object store."""
    with closing(Cluster(brokers=1, controllers=1, settings=WITH_ACLS | {"myelin.store.url": ""}).start()) as plain:
        with closing(Portal(**{
                "myelin.portal.environments": f"plain={plain.node('broker', 1)['rpc']}", "myelin.usage.interval.ms": 200,
                "group.initial.rebalance.delay.ms": 0})) as portal:
            until(lambda: stores(portal)[0])
            admin = AdminClient(portal.node.client | {"log_level": 0})
            until(lambda: "__usage" in admin.list_topics(timeout=PATIENCE).topics, "the broker counts")
            yield portal


def stores(portal):
    return [one["hasObjectStore"] for one in answered(portal.administrator.get("environments"))["items"]]


def tool(portal, account, *arguments):
    token = account.session.headers["authorization"].removeprefix("Bearer ")
    result = portal.node.myelin(
        *arguments, "--output", "json", environment={"MYELIN_PORTAL": portal.address, "MYELIN_TOKEN": token})
    return json.loads(result.stdout)


def fill(portal, application, topic, count=100):
    """Made-up records, which are all in the store afterwards."""
    records = [{"value": json.dumps({"email": "a@example.com", "noise": os.urandom(500).hex()})} for _ in range(count)]
    assert not application.write(topic, records)
    portal.node.myelin("tier", "flush", topic)
    return [record["value"].encode() for record in records]


def own_settings(team, topic):
    return {name: value for name, value in team.get(f"topics/{topic}")["live"]["settings"].items() if name != "myelin.owner"}


def test_api_tool_and_files_keep_for_ever_and_say_what_it_costs(portal, tmp_path):
    team = Team(portal, "shop")
    wish = {"name": "orders", "keepForEver": True, "expectedBytesPerDay": 10 * GIB}
    cost = answered(team.account.post(f"tenants/{team.name}/topics/check", wish))["storageCost"]
    # 3,650 GiB at 8 cents, against 2 cents and the last day on disk.
    assert cost["items"][1] == {"months": 12, "bytes": 3_650 * GIB, "onDisks": 29_200, "withStore": 7_380}
    assert (cost["basis"], cost["usesStore"]) == ("expected", True)
    orders = team.topic(**wish)
    assert own_settings(team, orders) == FOR_EVER
    for change, field in [
        ({"keepForEver": True, "settings": {"retention.ms": 5}}, "retention.ms"), ({"keepForEver": False}, "keepForEver"),
        ({"settings": {"retension.ms": ""}}, "retension.ms"),
    ]:
        assert answered(team.account.call("PATCH", f"topics/{orders}", change), 422)["field"] == field

    clicks = team.topic("clicks", settings={"local.retention.ms": 3_600_000})
    assert not team.application("web").write(clicks, [{"value": "x" * 1_000}] * 100)
    until(lambda: "observed" in tool(portal, team.account, "topic", "keep", clicks, "--dry-run")["storageCost"])
    cost = tool(portal, team.account, "topic", "keep", clicks, "--dry-run")["storageCost"]
    assert (cost["basis"], cost["bytesPerDay"], cost["observed"]["isTooEarly"]) == ("assumed", 10**9, True)
    assert "tier" not in team.get(f"topics/{clicks}")["live"]
    assert tool(portal, team.account, "topic", "keep", clicks, "--yes")["changed"]
    assert own_settings(team, clicks) == FOR_EVER | {"local.retention.ms": "3600000"}

    file = tmp_path / "portal.yaml"
    file.write_text(f"topics:\n  - {{name: {team.name}.log, keepForEver: true, expectedBytesPerDay: 10 GiB}}\n")
    (change,) = tool(portal, team.account, "apply", "-f", str(file))["changes"]
    assert "73.80 USD a month; on disks alone it would be 292.00 USD" in change["notes"][0]
    assert own_settings(team, f"{team.name}.log") == FOR_EVER
    assert tool(portal, team.account, "plan", "-f", str(file))["changes"] == []


def test_a_file_declares_a_tenant_together_with_a_topic_that_is_kept_for_ever(portal, tmp_path):
    file = tmp_path / "portal.yaml"
    file.write_text("{tenants: [archive], topics: [{name: archive.log, keepForEver: true}]}")
    assert len(tool(portal, Team(portal, "shop").account, "apply", "-f", str(file))["changes"]) == 2


def test_an_environment_without_a_store_says_so(portal):
    team = Team(portal, "shop")
    assert stores(portal) == [True, False]
    path, wish = f"tenants/{team.name}/topics", {"name": "orders", "environment": "plain"}
    assert "'plain' has no object store" in answered(team.account.post(path, wish | {"keepForEver": True}), 422)["detail"]
    cost = answered(team.account.post(f"{path}/check", wish | {"settings": {"retention.ms": -1}}))["storageCost"]
    assert cost["basis"] == "assumed" and not cost["usesStore"] and "withStore" not in cost["items"][0]


def test_a_policy_on_disks_allows_for_ever_only_in_the_store(portal):
    team = Team(portal, "shop")
    portal.node.myelin("policy", "set", team.name, "local.retention.ms=..7d", "--topics", f"{team.name}.*")
    wish = {"name": "disks", "settings": {"retention.ms": -1}}
    (violation,) = answered(team.account.post(f"tenants/{team.name}/topics/check", wish))["violations"]
    assert (violation["field"], violation["validValue"]) == ("retention.ms", "7d")
    topic = team.topic("store", keepForEver=True)
    off = {"remote.storage.enable": False, "remote.log.delete.on.disable": True}
    assert "breaks the policy" in answered(team.account.call("PATCH", f"topics/{topic}", {"settings": off}), 422)["detail"]


@pytest.mark.long
def test_bytes_in_the_store_are_metered_billed_exported_and_limited(portal):
    team = Team(portal, "shop")
    kept, other, job = team.topic("kept", keepForEver=True), team.topic("other"), team.application("job")
    began = time.monotonic()
    fill(portal, job, kept)
    size = team.get(f"topics/{kept}")["live"]["tier"]["sizeBytes"]
    with urllib.request.urlopen(f"http://127.0.0.1:{portal.node.admin_port}/metrics", timeout=PATIENCE) as answer:
        assert size > 100_000 and f'myelin_tier_size_bytes{{topic="{kept}"}} {size}\n' in answer.read().decode()

    def write():
        """An idle partition is reported seldom."""
        return job.write(kept, [{"value": "x"}])
    hours = until(lambda: not write() and team.get(f"tenants/{team.name}/usage")["total"]["tieredByteHours"])
    assert hours <= 1 + size * (time.monotonic() - began) / 3_600
    until(lambda: team.get(f"tenants/{team.name}/usage")["total"]["storeWriteRequests"] >= 2, "piece and manifest are billed")
    statement = f"tenants/{team.name}/statements/{this_month()}"
    until(lambda: not write() and ",tieredStorage," in team.account.get(statement, params={"format": "focus"}).text)

    assert tool(portal, portal.administrator, "tenant", "quota", team.name, "--tiered", "50kB")["tieredBytes"] == 50_000
    assert until(write)[0].code() == KafkaError.POLICY_VIOLATION
    assert not job.write(other, [{"value": "x"}])
    tool(portal, portal.administrator, "tenant", "quota", team.name, "--tiered", "unlimited")
    until(lambda: not write())


def test_a_team_restores_its_own_deleted_topic_and_nobody_else_does(portal):
    team, reader = Team(portal, "shop"), Team(portal, "reports")
    topic, job = team.topic("orders", keepForEver=True, maskedFields=["email"]), team.application("job")
    schemas = f"topics/{topic}/schemas/value/versions"
    schema = answered(team.account.post(schemas, {"schema": '"string"'}), 201)
    team.grant(reader.application("daily"), topic)
    written = fill(portal, job, topic, 99) + [b"the deletion uploads this"]
    assert not job.write(topic, [{"value": written[-1]}])
    assert team.account.call("DELETE", f"topics/{topic}").ok
    (deleted,) = tool(portal, team.account, "topic", "deleted")["topics"]
    assert (deleted["name"], deleted["deletedBy"]) == (topic, team.account.email) and deleted["sizeBytes"] > 100_000
    assert reader.get("deleted-topics")["items"] == []
    answered(reader.account.post(f"topics/{topic}/undelete"), 404)

    # A namesake stands in the way, and is not mistaken for it afterwards.
    fill(portal, job, team.topic("orders", keepForEver=True), 1)
    assert "delete it first" in answered(team.account.post(f"topics/{topic}/undelete"), 409)["detail"]
    assert team.account.call("DELETE", f"topics/{topic}").ok
    assert tool(portal, team.account, "topic", "undelete", topic, "--id", deleted["id"])["state"] == "ready"
    restored = team.get(f"topics/{topic}")
    assert (restored["maskedFields"], restored["access"]) == (["email"], []) and own_settings(team, topic) == FOR_EVER
    assert team.get(f"{schemas}/latest")["id"] == schema["id"]
    assert [record.value() for record in job.read(topic, 100, "again", partition=0)] == written
    assert deleted["id"] not in [one["id"] for one in team.get("deleted-topics")["items"]]

    # Its history was billed when it was written.
    assert not job.write(topic, [{"value": "x"}])
    until(lambda: team.get(f"topics/{topic}/completeness")["written"] == 1)
    assert team.get(f"topics/{topic}/completeness")["uncounted"] == 0


def test_neither_a_developer_nor_a_key_shortens_what_is_kept_for_ever(portal):
    team, developer = Team(portal, "shop"), portal.account()
    assert team.account.call("PUT", f"tenants/{team.name}/members/{developer.email}", {"role": "developer"}).ok
    kept, restored, job = team.topic("kept"), team.topic("restored", keepForEver=True), team.application("job")
    fill(portal, job, restored, 1)
    assert team.account.call("DELETE", f"topics/{restored}").ok
    assert "'admin'" in answered(developer.post(f"topics/{restored}/undelete"), 403)["detail"]
    assert team.account.post(f"topics/{restored}/undelete").ok
    answered(developer.call("PATCH", f"topics/{kept}", {"keepForEver": True}))
    admin, shorter = AdminClient(job.config), {"settings": {"retention.ms": "2d"}}

    def refusal_of_key(topic):
        entry = ConfigEntry("retention.ms", "259200000", incremental_operation=AlterConfigOpType.SET)
        (change,) = admin.incremental_alter_configs([ConfigResource("topic", topic, incremental_configs=[entry])]).values()
        return change.exception(60)

    for topic in (kept, restored):
        assert "retention.ms would delete" in answered(developer.call("PATCH", f"topics/{topic}", shorter), 403)["detail"]
        assert refusal_of_key(topic).args[0].code() == KafkaError.TOPIC_AUTHORIZATION_FAILED
        answered(team.account.call("PATCH", f"topics/{topic}", shorter))
        assert refusal_of_key(topic) is None

    # The portal's row does not know what an operator has set.
    portal.node.myelin("topic", "alter", kept, "--set", "retention.ms=-1")
    answered(developer.call("PATCH", f"topics/{kept}", shorter), 403)


def test_a_later_team_of_the_same_name_gets_nothing(portal):
    team, later = Team(portal, "hr"), portal.account()
    topic = team.topic("salaries", keepForEver=True)
    answered(team.account.post(f"topics/{topic}/records", {"value": "1"}), 201)
    portal.node.myelin("tier", "flush", topic)
    assert team.account.call("DELETE", f"topics/{topic}").ok and team.account.call("DELETE", f"tenants/{team.name}").ok
    assert portal.administrator.call("DELETE", f"deleted-tenants/{team.name}").ok
    answered(later.post("tenants", {"name": team.name}), 201)
    assert answered(later.get("deleted-topics"))["items"] == []
    answered(later.post(f"topics/{topic}/undelete"), 404)
    assert "was deleted" in answered(portal.administrator.post(f"topics/{topic}/undelete"), 409)["detail"]


@pytest.mark.long
def test_the_archive_of_a_tiered_topic_is_tiered(portal):
    team = Team(portal, "shop")
    topic = team.topic("old", keepForEver=True)
    path = f"topics/{topic}/retirement"
    answered(team.account.post(path, {}), 201)
    for _ in range(3):
        answered(team.account.post(f"{path}/advance"))
    archive = until(lambda: (one := team.get(path)["retirement"])["step"] == "deleted" and one["state"] == "ready" and one)["archive"]
    assert archive in portal.node.myelin("tier", "status").stdout
    assert team.account.call("DELETE", f"topics/{topic}/archive").ok
    assert team.get("deleted-topics")["items"] == []


@pytest.mark.long
def test_the_pages(portal):
    team = Team(portal, "shop")
    topic, browser = f"{team.name}.orders", Visitor()
    try:
        browser.sign_in(team.account)
        browser.visit("topics/new")
        browser.fill("#name", "orders")
        browser.click("#keepForEver", loads=False)
        browser.fill("#expectedBytesPerDay", "10 GiB")
        browser.wait_for("#summary", "73.80 USD a month; on disks alone it would be 292.00 USD")
        browser.screenshots("tier-new")
        browser.click("=Create the topic")
        fill(portal, team.application("job"), topic)
        browser.reload_until(f"topics/{topic}", "too early for its own rate")
        assert "In the object store" in browser.text() and "the last 1 day" in browser.text()
        browser.screenshots("tier-topic")

        browser.visit(f"topics/{team.topic('clicks')}/edit")
        browser.click("#keepForEver", loads=False)
        browser.wait_for("#summary", "It keeps its records forever, in the object store. The time on disks becomes 1 day.")
        assert "too early for its own rate" in browser.text()
        browser.screenshots("tier-settings")
        browser.click("=Save")
        assert own_settings(team, f"{team.name}.clicks") == FOR_EVER
        assert "For 1 day you can restore" in browser.run("document.body.textContent")

        assert team.account.call("DELETE", f"topics/{topic}").ok
        browser.visit("topics")
        browser.click("=Deleted")
        assert "plain has no object store" in browser.text()
        browser.examine("tier-deleted")
        browser.click("main table button")
        assert "Restored." in browser.text() and "In the object store" in browser.text()
    finally:
        browser.close()
