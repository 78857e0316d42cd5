# SPDX-License-Identifier: Apache-2.0
"""What belongs to whom: the rules that the portal derives, and the names of tenants."""

import json
import re

import pytest
from confluent_kafka import KafkaError, KafkaException, TopicCollection
from confluent_kafka.admin import AdminClient, NewTopic

from harness.node import PROMPT_PORTAL, Node
from harness.portal.api import Pages, Portal
from harness.portal.tenant_clients import Team, answered, values
from harness.waiting import PATIENCE, until

PORTAL_SETTINGS = {"group.initial.rebalance.delay.ms": 0}


def kafka_error(application, call):
    """The code with which an admin call of the application fails; None if it succeeds."""
    client = AdminClient(application.config)
    (future,) = call(client).values()
    try:
        future.result(PATIENCE)
    except KafkaException as error:
        return error.args[0].code()
    return None


def sees(application, topic):
    return kafka_error(application, lambda client: client.describe_topics(TopicCollection([topic]))) is None


def create(application, topic, **config):
    return kafka_error(application, lambda client: client.create_topics([NewTopic(topic, 1, config=config)]))


def delete(application, topic):
    return kafka_error(application, lambda client: client.delete_topics([topic]))


def ask(application, topic, operation="read"):
    wish = {"application": application.name, "operation": operation, "purpose": "Reports"}
    return answered(application.team.account.post(f"topics/{topic}/access", wish), 202)["request"]


def give(portal, topic, team):
    answered(portal.administrator.call("PUT", f"topics/{topic}/owner", {"tenant": team.name}))


def tool(portal, account, *arguments):
    token = account.session.headers["authorization"].removeprefix("Bearer ")
    result = portal.node.myelin(*arguments, "--output", "json", environment={"MYELIN_PORTAL": portal.address, "MYELIN_TOKEN": token})
    return json.loads(result.stdout)


def register(portal, subject, folder):
    (folder / "schema.avsc").write_text('"long"')
    portal.node.myelin("schema", "register", subject, str(folder / "schema.avsc"))


def test_a_key_deletes_only_the_topics_that_applications_made(portal):
    pay, shop = Team(portal, "pay"), Team(portal, "shop")
    earlier, orders, later = pay.application("earlier"), pay.topic("orders"), pay.application("later")
    assert [delete(application, orders) for application in (earlier, later)] == [KafkaError.TOPIC_AUTHORIZATION_FAILED] * 2
    own = f"{pay.name}.changelog"
    assert create(later, own, **{"myelin.owner": shop.name}) is None
    assert pay.get(f"topics/{own}")["owner"] == pay.name
    assert delete(later, own) is None
    until(lambda: own not in pay.account.get("topics", params={"tenant": pay.name}).text)


def test_rights_follow_the_owner(portal):
    pay, shop, web = Team(portal, "pay"), Team(portal, "shop"), Team(portal, "web")
    former, new, guest = pay.application("app"), shop.application("app"), web.application("app")
    portal.node.myelin("topic", "create", "legacy-orders")
    give(portal, "legacy-orders", shop)
    assert new.write("legacy-orders", values(1)) == []

    topic = pay.topic("moved")
    pay.grant(guest, topic)
    waiting = ask(guest, topic, "write")
    give(portal, topic, shop)
    assert sees(new, topic) and sees(guest, topic) and not sees(former, topic)
    assert pay.account.post(f"requests/{waiting}/approve").status_code == 404
    answered(shop.account.post(f"requests/{waiting}/reject"))
    details = shop.get(f"topics/{topic}")
    assert details["live"]["settings"]["myelin.owner"] == shop.name
    answered(shop.account.post(f"requests/{details['access'][0]['request']}/revoke"))
    assert not sees(guest, topic)

    shop.grant(former, topic, "write")
    assert former.write(topic, values(1)) == []
    assert delete(former, topic) == KafkaError.TOPIC_AUTHORIZATION_FAILED


def test_a_transfer_is_made_on_the_page_shows_on_the_applications_and_outlasts_an_old_file(portal, tmp_path):
    pay, shop = Team(portal, "pay"), Team(portal, "shop")
    former, new, topic = pay.application("app"), shop.application("app"), pay.topic("gift")
    pages = Pages(portal.address, portal.administrator)
    assert f"<li>{former.name}</li>" in pages.text(f"/topics/{topic}/edit")
    pages.submit(f"/topics/{topic}/edit", f"/topics/{topic}/owner", team=shop.name.upper())
    for team in (pay, shop):
        assert [one["about"] for one in team.get("notices")["items"] if one["type"] == "owner.changed"] == [topic]
    for application, right in ((former, f"only as {shop.name} grants it"), (new, "write and read")):
        assert re.search(rf"{topic}</bdi></a></th>\s*<td[^>]*><bdi>{right}", pages.text(f"/applications/{application.name}"))

    (file := tmp_path / "pay.yaml").write_text(f"topics: [{topic}]")
    token = portal.administrator.session.headers["authorization"].removeprefix("Bearer ")
    plan = portal.node.myelin(
        "plan", "-f", str(file), check=False, environment={"MYELIN_PORTAL": portal.address, "MYELIN_TOKEN": token})
    assert plan.returncode != 0 and f"belongs to tenant '{shop.name}'" in plan.stderr


def test_a_grant_ends_with_its_topic_although_the_name_is_back(portal):
    hr, shop = Team(portal, "hr"), Team(portal, "shop")
    owner, guest, topic = hr.application("app"), shop.application("app"), f"{hr.name}.pay"
    assert create(owner, topic) is None
    hr.grant(guest, topic)
    waiting = ask(guest, topic, "write")
    assert sees(guest, topic)
    assert delete(owner, topic) is None and create(owner, topic) is None
    assert not sees(guest, topic)
    assert hr.account.post(f"requests/{waiting}/approve").status_code == 409
    assert [request["state"] for request in shop.get("requests")["items"]] == ["revoked"] * 2
    hr.grant(guest, topic)
    assert sees(guest, topic)


def test_a_topic_that_was_deleted_outside_can_be_made_again(portal):
    shop = Team(portal, "shop")
    for asks_first in (True, False):
        topic = shop.topic("orders")
        portal.node.myelin("topic", "delete", topic, "--yes")
        assert not asks_first or shop.account.get(f"topics/{topic}").status_code == 404
    assert shop.get(f"topics/{shop.topic('orders')}")["live"]["partitions"] == 1


def test_lost_rules_come_back_and_those_of_operators_stay(portal):
    shop, reports = Team(portal, "shop"), Team(portal, "reports")
    daily, topic = reports.application("daily"), shop.topic("orders")
    shop.grant(daily, topic)
    portal.node.myelin("acl", "remove", "--user", daily.name, "--yes")
    portal.node.myelin("acl", "allow", "--user", daily.name, "--operation", "read", "--group", "legacy")
    assert f"allow read on topic {topic}" in portal.node.says(f"repaired the ACLs of '{daily.name}'")
    assert sees(daily, topic)
    rules = tool(portal, reports.account, "tenant", "rules", reports.name, "--repair")["rules"]
    assert [rule["state"] for rule in rules] == ["extra"] + ["last-added"] * 4
    assert rules[0]["rule"] == f"allow read on group legacy to {daily.name}"


def test_a_name_that_is_in_use_cannot_be_taken(portal, tmp_path):
    portal.node.myelin("topic", "create", "__debezium-heartbeat.stock.db")
    portal.node.myelin("group", "reset-offsets", "billing.main", "--topic", "__debezium-heartbeat.stock.db", "--to", "earliest", "--yes")
    portal.node.myelin("acl", "allow", "--user", "eve", "--operation", "read", "--topic", "planned.*")
    register(portal, "com.example.Order", tmp_path)
    account = portal.account()
    for name, bearer in {"stock": "topic", "billing": "group", "planned": "ACL", "com": "subject"}.items():
        assert f"has the {bearer} '" in answered(account.post("tenants", {"name": name}), 409)["detail"]
        assert answered(account.post("tenant-names/check", {"name": name}))["violations"]
    answered(portal.administrator.post("tenants", {"name": "stock"}), 201)


def test_a_deleted_tenant_keeps_its_name_until_it_is_freed(portal, tmp_path):
    root, stranger, hr, shop = portal.administrator, portal.account(), Team(portal, "hr"), Team(portal, "shop")
    application, topic = hr.application("app"), shop.topic("orders")
    assert shop.application("app").write(topic, values(1)) == []
    shop.grant(application, topic)
    application.read(topic, 1, "readers")
    register(portal, f"{hr.name}.Salary", tmp_path)
    assert root.call("PUT", f"tenants/{hr.name}/quota", {"partitions": 3}).ok
    assert hr.account.call("DELETE", f"applications/{application.name}").ok
    assert hr.account.call("DELETE", f"tenants/{hr.name}").ok

    assert "deleted tenant" in answered(stranger.post("tenants", {"name": hr.name}), 409)["detail"]
    assert [tenant["name"] for tenant in tool(portal, hr.account, "tenant", "deleted")["tenants"]] == [hr.name]
    assert answered(hr.account.post("tenants", {"name": hr.name}), 201)["quota"] == {"partitions": 3}
    assert hr.account.call("DELETE", f"tenants/{hr.name}").ok

    assert tool(portal, root, "tenant", "free", hr.name, "--yes")["freed"]
    assert tool(portal, root, "tenant", "default-quota", "--partitions", "50")["partitions"] == 50
    assert answered(stranger.post("tenants", {"name": hr.name}), 201)["quota"] == {"partitions": 50}
    assert root.call("PUT", "default-quota", {}).ok
    assert answered(stranger.get("requests"))["items"] == []
    assert stranger.get(f"topics/{topic}/lineage").status_code == 403
    for kind in ("group", "schema"):
        assert f"{hr.name}." not in portal.node.myelin(kind, "list").stdout


@pytest.mark.long
def test_an_environment_that_is_down_or_removed_stops_nobody_and_gives_nothing_away():
    dev = Node().start()
    portal = Portal(**PROMPT_PORTAL, **{"myelin.portal.environments": f"dev={dev.cluster}"})
    try:
        dev.myelin("topic", "create", "stock.items")
        dev.stop()
        account = portal.account()
        answered(account.post("tenants", {"name": "stock"}), 201)
        dev.start()
        new = {"name": "app", "environment": "dev"}
        refusal = until(lambda: (answer := account.post("tenants/stock/applications", new)).status_code != 503 and [answer])[0]
        assert "has the topic 'stock.items'" in answered(refusal, 409)["detail"]
        assert answered(account.get("topics/stock.items?environment=dev"))["owner"] == ""
        dev.myelin("topic", "delete", "stock.items", "--yes")
        answered(account.post("tenants/stock/applications", new), 201)
        answered(account.post("tenants/stock/topics", new), 201)

        del portal.node.settings["myelin.portal.environments"]
        portal.node.restart()
        for path in ("applications/stock.app?environment=dev", "topics/stock.app?environment=dev", "tenants/stock"):
            assert account.call("DELETE", path).ok, path
    finally:
        portal.close()
        dev.close()
