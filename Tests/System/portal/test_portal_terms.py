# SPDX-License-Identifier: Apache-2.0
"""A product keeps its promises: a loss waits for its notice, a change outside the portal is a breach, and a move cuts nobody off."""

import json
import time
from contextlib import closing
from datetime import UTC, datetime, timedelta

import pytest
import requests
from confluent_kafka.admin import AdminClient, NewTopic

from harness.portal.api import Pages, Portal
from harness.portal.command_line import tool
from harness.portal.products import (
    PORTAL_SETTINGS,  # noqa: F401
    Shop,
    change,
    grant,
    is_refused,
)
from harness.portal.tenant_clients import Team, answered
from harness.waiting import briefly, until

WEEK = 7 * 86_400_000


def test_each_way_to_take_something_is_proposed_and_then_made_as_it_was(portal, tmp_path):
    shop = Shop(portal, **{"retention.ms": str(2 * WEEK)})
    account, topic = shop.team.account, f"topics/{shop.topic}"
    fewer = json.dumps({"type": "record", "name": "Order", "fields": [{"name": "orderId", "type": ["null", "string"], "default": None}]})
    file = tmp_path / "shop.yaml"
    file.write_text(f"topics:\n  - {{name: {shop.topic}, settings: {{retention.ms: 3600000}}}}\n")
    assert shop.use_case in tool(portal, account, "plan", "-f", str(file)).stdout
    assert "myelin product announce" in tool(portal, account, "apply", "-f", str(file)).stdout
    for method, path, body, term, text in [
        ("PATCH", topic, {"settings": {"retention.ms": ""}}, "retention", "7 days"),
        ("PUT", f"{topic}/objectives", {"freshness": {"percent": "50", "silenceMinutes": 5}}, "freshness", "50 %"),
        ("POST", f"{topic}/schemas/value/versions", {"schema": fewer}, "schema", "version 2"),
        ("PATCH", f"{topic}/schemas/value", {"validation": "off", "level": "NONE"}, "compatibility", "NONE"),
        ("PATCH", shop.path, {"noticeDays": 1}, "noticeDays", "1 day"),
        ("POST", f"{shop.path}/retire", None, "end", "retired"),
    ]:
        problem = answered(account.call(method, path, body), 409)
        assert f"{shop.daily.name} (use case {shop.use_case}, critical)" in problem["detail"]
        assert shop.promised(term) != text and not shop.terms()["changes"]
        announce = f"{shop.path}/changes/{problem['change']}/announce"
        answered(account.post(announce, {"reason": "It saves money"}))
        assert len(shop.terms()["changes"]) == len(shop.told("terms.announced")) == 1
        answered(account.post(announce, {"now": True, "reason": "It cannot wait"}))
        assert shop.promised(term) == text and not shop.terms()["breaches"]
    events = json.loads(tool(portal, shop.reports.account, "product", "history", shop.product, "--output", "json").stdout)["events"]
    # Validation and compatibility change one after the other.
    assert [one["version"] for one in events if one["event"] == "published"] == [8, 7, 6, 5, 4, 3, 2, 1]
    assert not shop.team.get(f"{shop.path}/terms")["changes"]


@pytest.mark.long
def test_only_the_losing_part_of_a_change_waits(portal):
    shop = Shop(portal)
    account, topic = shop.team.account, f"topics/{shop.topic}"
    for settings in ({"retention.ms": "1s"}, {"retention.bytes": "1MiB"}, {"confluent.value.subject.name.strategy": "RecordName"}):
        assert answered(account.post(f"{topic}/check", {"settings": settings}))["readersLose"]
    edit = {"maskedFields": ["store"], "description": "Masked", "settings": {"retention.ms": "1h", "max.message.bytes": "2MiB"}}
    problem = answered(account.call("PATCH", topic, edit), 409)
    found = shop.team.get(topic)
    assert (found["maskedFields"], found["description"], found["live"]["settings"]["max.message.bytes"]) == (["store"], "Masked", "2097152")
    assert "retention.ms" not in found["live"]["settings"] and "except for one part" in problem["detail"]

    fields = [{"name": "phone", "type": "string", "default": "", "confluent:tags": ["PII"]}]
    fields += [{"name": name, "type": ["null", "string"], "default": None} for name in ("orderId", "store")]
    answered(account.post(f"{topic}/schemas/value/versions", {"schema": json.dumps({"type": "record", "name": "Order", "fields": fields})}), 409)
    assert shop.team.get(topic)["maskedFields"] == ["store", "phone"]
    answered(account.post(f"{shop.path}/changes/{problem['change']}/announce", {"now": True, "reason": "It cannot wait"}))
    terms = shop.terms()
    assert shop.team.get(topic)["maskedFields"] == ["store", "phone"] and shop.promised("retention") == "1 hour"
    assert terms["isCurrent"] and not terms["breaches"]


@pytest.mark.long
def test_data_rules_are_terms(portal):
    shop = Shop(portal)
    account, schemas = shop.team.account, f"topics/{shop.topic}/schemas/value"
    schema = shop.team.get(schemas)["latest"]["schema"]
    for rules in ("named: message.orderId != ''", "renamed: message.orderId != ''\nplaced: message.store != ''"):
        answered(account.post(f"{schemas}/versions", {"schema": schema, "rules": rules}), 201)
    change(shop.team, schemas, {"validation": "payload"})
    assert "to id." in answered(account.call("PATCH", schemas, {"validation": "id"}), 409)["detail"]
    for rules in ("placed: message.store != ''", ""):
        problem = answered(account.post(f"{schemas}/versions", {"schema": schema, "rules": rules}), 409)
        assert "lacks a data rule of version 3" in problem["detail"]
    answered(account.post(f"{shop.path}/changes/{problem['change']}/announce", {"now": True, "reason": "It refuses too much"}))
    terms, contract = shop.terms(), account.get(f"{shop.path}/contract").text
    assert shop.promised("schema") == "version 4" and not terms["breaches"] and f"version: {terms['version']}.0.0+" in contract


@pytest.mark.long
def test_the_tool_names_who_loses_by_a_move_or_an_early_retirement(portal, tmp_path):
    shop, heir = Shop(portal), Team(portal, "heir")
    till, file = shop.team.application("till"), tmp_path / "heir.yaml"
    file.write_text(f"topics: [{{name: {shop.topic}, owner: {heir.name}}}]")
    for arguments in (("plan", "-f", str(file)), ("product", "move", shop.product, "--to", heir.name, "--dry-run")):
        assert till.name in tool(portal, portal.administrator, *arguments).stdout
    answered(shop.team.account.post(f"topics/{shop.topic}/retirement"), 201)
    advance = "retire", "advance", shop.topic, "--yes"
    assert shop.use_case in tool(portal, shop.team.account, *advance).stderr
    assert tool(portal, shop.team.account, *advance, "--reason", "It leaks").returncode == 0
    pages, page = Pages(portal.address, shop.team.account), f"/topics/{shop.topic}"
    pages.submit(f"{page}/edit", f"{page}/advance", step="read-only", reason="It still leaks")
    assert shop.team.get(f"{shop.path}/history")["items"][0]["remark"].endswith("It still leaks")
    assert till.name in Pages(portal.address, portal.administrator).text(f"/teams/{shop.team.name}/handover")
    assert tool(portal, portal.administrator, "product", "move", shop.product, "--to", heir.name, "--yes").returncode == 0
    assert any(till.name in one["text"] for one in shop.team.get("notices")["items"] if "has given" in one["text"])


@pytest.mark.long
@pytest.mark.long
def test_a_large_quiet_cluster_reviews_its_products_after_each_change():
    with closing(Portal(**PORTAL_SETTINGS)) as portal:
        shop, admin = Shop(portal), AdminClient({"bootstrap.servers": portal.node.bootstrap})
        for future in admin.create_topics([NewTopic(f"filler-{number}", 1) for number in range(1_000)]).values():
            future.result()
        for retention, text in ((7_200_000, "2 hours"), (3_600_000, "1 hour")):
            # The review pauses once a whole round has seen no change.
            time.sleep(briefly(30))
            portal.node.myelin("topic", "alter", shop.topic, "--set", f"retention.ms={retention}", "--yes")
            until(lambda: any(text in notice for notice in shop.told("terms.breached")))


@pytest.mark.long
def test_a_change_past_the_portal_is_a_breach_and_the_pages_lead_through_a_change(portal, browser):
    shop = Shop(portal)
    portal.node.myelin("topic", "alter", shop.topic, "--set", "retention.ms=3600000", "--yes")
    login = shop.team.application("pipeline").registry
    registry = requests.Session()
    registry.trust_env, registry.auth = False, tuple(login["basic.auth.user.info"].split(":", 1))
    wider = json.dumps({"type": "record", "name": "Order", "fields": [{"name": "orderId", "type": ["null", "string"], "default": None}]})
    assert registry.post(f"{login['url']}/subjects/{shop.topic}-value/versions", json={"schema": wider}).ok
    until(lambda: any("1 hour" in text and "cannot read" in text for text in shop.told("terms.breached")))

    browser.sign_in(shop.team.account)
    browser.visit(f"topics/{shop.topic}/edit")
    browser.fill("[name='retention.ms']", "5 minutes")
    browser.wait_for("main", shop.use_case)
    browser.click("=Save")
    assert "A change is proposed" in browser.text() and "It breaks its terms" in browser.text()
    browser.click("=Announce the change", loads=False)
    browser.examine("terms-proposed")
    browser.click("=Notify readers")
    browser.sign_in(shop.reports.account)
    browser.visit(f"{shop.path}/terms")
    assert "It changes on" in browser.text() and "Withdraw" not in browser.text()
    browser.examine("terms-announced")
    browser.visit(shop.path)
    assert "does not keep all that it has promised" in browser.text() and "will promise less" in browser.text()
    assert "goes from 7 days to 1 hour" in browser.text()
    browser.screenshots("terms-overview")
    for page in ("", f"products?team={shop.team.name}"):
        browser.visit(page)
        assert "Terms breached" in browser.text()

    change(shop.team, f"topics/{shop.topic}", {"settings": {"retention.ms": str(WEEK)}})
    answered(shop.team.account.post(f"{shop.path}/terms", {}))
    answered(shop.team.account.post(f"requests/{shop.request}/revoke", {"afterNotice": True}))
    assert len(shop.terms()["breaches"]) == 1 and len(shop.terms()["changes"]) == 3 and not is_refused(shop.daily, shop.topic)


@pytest.mark.long
def test_a_product_and_its_reader_move_to_other_teams(portal, browser, tmp_path):
    shop, heir, finance = Shop(portal), Team(portal, "heir"), Team(portal, "finance")
    till = shop.team.application("till")
    assert not till.write(shop.topic, [shop.record] * 3)
    shop.daily.read(shop.topic, 3, "totals", partition=0)
    till.read(shop.topic, 3, "own", partition=0)
    until(lambda: all(one.get("lastRead") for one in shop.team.get(shop.path)["readers"]) and len(shop.team.get(shop.path)["readers"]) == 2)
    until(lambda: f"{shop.reports.name}.totals" in shop.team.account.get(f"topics/{shop.topic}/lineage").text)

    browser.sign_in(portal.administrator)
    browser.visit(f"teams/{shop.team.name}/handover")
    browser.click("=Move a product", loads=False)
    browser.fill("#product-heir", heir.name)
    browser.examine("terms-handover")
    browser.click("=Move")
    assert heir.get(shop.path)["tenant"] == heir.name and not is_refused(shop.daily, shop.topic) and not is_refused(till, shop.topic)
    assert [one["version"] for one in heir.get(f"{shop.path}/history")["items"]] == [2, 1]
    contract = heir.account.get(f"{shop.path}/contract").text
    assert answered(heir.account.post("contracts/check", {"contract": contract}))["changes"] == []

    group = f"{finance.name}.totals"
    portal.node.myelin("group", "reset-offsets", group, "--topic", shop.topic, "--to", "earliest", "--yes")
    assert f"has a group '{group}' already" in tool(portal, portal.administrator, "app", "move", shop.daily.name, "--to", finance.name).stderr
    portal.node.myelin("group", "delete", group, "--yes")
    portal.node.myelin("group", "reset-offsets", f"{shop.reports.name}.unreported", "--topic", shop.topic, "--to", "earliest", "--yes")
    for kind, name in [("app", shop.daily.name), ("app", shop.daily.name), ("use-case", shop.use_case)]:
        moved = tool(portal, portal.administrator, kind, "move", name, "--to", finance.name)
        assert moved.returncode == 0, moved.stderr
    assert [one["useCases"] for one in finance.get(f"{shop.path}/terms")["readers"]] == [[{"name": shop.use_case, "stage": "critical"}]]
    assert [one["committed"] for one in finance.get(f"groups/{finance.name}.totals")["partitions"]] == [3]
    assert {one["committed"] for one in finance.get(f"groups/{finance.name}.unreported")["partitions"]} == {0}
    until(lambda: finance.get(f"use-cases/{shop.use_case}")["products"] == [shop.product])
    for team in (heir, finance):
        file = tmp_path / f"{team.name}.yaml"
        file.write_text(tool(portal, team.account, "export").stdout)
        assert tool(portal, team.account, "plan", "-f", str(file)).stdout == "nothing to do\n"
    until(lambda: shop.told("access.expiring"))
    grant(heir, shop.daily, shop.product, expires=(datetime.now(UTC) + timedelta(days=30)).isoformat())
    until(lambda: not shop.told("access.expiring"))
