# SPDX-License-Identifier: Apache-2.0
"""Alert rules, with receivers of mail and webhooks on loopback (docs/guides/alerts.md)."""

import json
import subprocess
import time
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from typing import Any

import pytest
from confluent_kafka import TopicPartition

from harness.node import BINARIES, clean_environment
from harness.portal.api import Pages, Portal
from harness.portal.api_world import LOOPBACK_HOOKS
from harness.portal.command_line import Tool
from harness.portal.receivers import HookServer, MailServer
from harness.portal.tenant_clients import Team, answered, values
from harness.portal.visitor import Visitor
from harness.ports import free_ports
from harness.waiting import until

SETTINGS = LOOPBACK_HOOKS | {"myelin.usage.interval.ms": 200, "group.initial.rebalance.delay.ms": 0}


@pytest.fixture(scope="module")
def hooks() -> Iterator[HookServer]:
    with HookServer() as server:
        yield server


@pytest.fixture(scope="module")
def mail() -> Iterator[MailServer]:
    with MailServer() as server:
        yield server


@pytest.fixture(scope="module")
def portal(mail: MailServer) -> Iterator[Portal]:
    with closing(Portal(**SETTINGS, **mail.settings)) as made:
        yield made


class Shop(Team):
    def __init__(self, portal: Portal, hooks: HookServer) -> None:
        super().__init__(portal, "shop")
        self.hooks, self.till = hooks, self.application("till")

    def webhook(self, name: str, **more: Any) -> Any:
        wish = {"name": name, "url": f"{self.hooks.url}/{self.name}/{name}"} | more
        return answered(self.account.post(f"tenants/{self.name}/webhooks", wish), 201)

    def told(self, webhook: str) -> list[str]:
        return [post.body["type"] for post in self.hooks.at(f"/{self.name}/{webhook}")]

    def rule(self, name: str, measure: str, target: str, **more: str) -> Any:
        wish = {"name": name, "measure": measure, "target": target} | more
        return answered(self.account.post(f"tenants/{self.name}/alerts", wish), 201)

    def awaits(self, name: str, state: str) -> Any:
        return until(lambda: (rule := self.get(f"tenants/{self.name}/alerts/{name}"))["state"] == state and rule)

    def commit(self, topic: str, offset: int) -> None:
        with closing(self.till.consumer(topic, "billing", partition=0)) as consumer:
            consumer.commit(offsets=[TopicPartition(topic, 0, offset)], asynchronous=False)


def test_files_declare_export_and_prune_rules_and_webhooks(portal: Portal, hooks: HookServer, tmp_path: Path) -> None:
    shop = Shop(portal, hooks)
    team, tool, file = shop.name, Tool(portal, shop.account, tmp_path), tmp_path / "shop.yaml"
    tool.environment["PAGER"] = f"{hooks.url}/{team}/token"
    silence = {"name": f"{team}.quiet", "measure": "silence", "target": f"{team}.sales", "threshold": "1h30m", "webhook": "pager"}
    declared: dict[str, Any] = {
        "tenants": [team], "applications": [shop.till.name], "topics": [f"{team}.sales"],
        "alerts": [silence, {"name": f"{team}.behind", "measure": "lag-records", "target": f"{team}.billing"}],
        "webhooks": [{"name": f"{team}.pager", "url": {"env": "PAGER"}, "notices": []}]}

    def run(command: str, *more: str, status: int = 0, by: Tool = tool) -> str:
        file.write_text(json.dumps(declared))
        return str(by(command, "-f", file, *more, status=status))

    assert f"alert {team}.quiet" in run("plan", status=3)
    assert "token" not in run("apply")
    run("plan")
    assert "more than 90m" in tool("alert", "show", f"{team}.quiet")

    # A pipeline sees no URL, and needs none while the webhook stays as it is.
    pipeline = Tool(portal, shop.account.team_token(team, "admin"), tmp_path)
    assert "token" not in pipeline("webhook", "list", "--output", "json") and "/token" in tool("webhook", "list")
    declared = json.loads(pipeline("export", "--output", "json"))
    assert declared["webhooks"] == [{"name": f"{team}.pager", "format": "standard", "notices": []}]
    run("plan", "--prune", by=pipeline)

    declared["webhooks"][0]["notices"] = ["budget", "alert.firing"]
    assert "a team's token cannot" in run("apply", status=1, by=pipeline)
    run("apply")
    assert [each["notices"] for each in shop.get(f"tenants/{team}/webhooks")["items"]] == [["alert.firing", "budget"]]

    declared["alerts"] = [silence | {"webhook": "pagre"}]
    assert "no webhook 'pagre'" in run("plan", status=1)
    declared["alerts"] = [silence | {"threshold": "90"}]
    assert "needs a unit" in run("plan", status=2)
    declared["alerts"] = [silence | {"webhook": None}]
    del declared["webhooks"]
    run("apply", "--prune", "--yes", by=pipeline)
    assert [(each["name"], each.get("webhook")) for each in shop.get(f"tenants/{team}/alerts")["items"]] == [("quiet", None)]
    assert "pager" in tool("webhook", "list")
    declared["webhooks"] = []
    run("apply", "--prune", "--yes")
    tool("alert", "delete", f"{team}.quiet", "--yes")
    assert "no webhook" in tool("webhook", "list") and "no alert rule" in tool("alert", "list")


def test_dead_letters_and_refusals_reach_only_their_destinations(portal: Portal, hooks: HookServer, mail: MailServer) -> None:
    shop, other = Shop(portal, hooks), Team(portal, "crm")
    shop.webhook("all")
    shop.webhook("pager", notices=[])
    pages, page = Pages(portal.address, shop.account), f"/teams/{shop.name}/webhooks"
    pages.submit(page, f"{page}/{shop.webhook('money')['id']}", notices="budget, request.opened")
    misspelled = shop.account.post(f"tenants/{shop.name}/webhooks", {"url": hooks.url, "notices": ["alert.fired"]})
    assert misspelled.status_code == 422 and "alert.firing" in misspelled.text
    letters, people = shop.topic("orders-dlq"), other.topic("people")
    shop.rule("letters", "lag", "any")
    page = f"/teams/{shop.name}/alerts/letters"
    pages.submit(page, page, measure="dead-letters", target=letters, threshold="2", webhook="pager")
    shop.rule("refused", "refusals", shop.till.name)

    assert not shop.till.write(letters, values(3))
    shop.till.config["client.id"] = "<b>till</b>\r\nSubject: x"
    assert shop.till.write(people, values(1))
    assert shop.awaits("letters", "firing")["value"] == 3
    sent = mail.wait_for(shop.account.email, "Alert")
    assert sent.subject == f"[Myelin] Alert: {shop.name}.refused"
    assert "<b>till</b>" in (line := sent.text.splitlines()[0]) and people in line
    until(lambda: shop.told("pager") and shop.told("all"))
    assert [post.body["data"]["link"] for post in hooks.at(f"/{shop.name}/pager")] == [f"{portal.address}/topics/{letters}/dead-letters"]
    assert [post.body["data"]["about"] for post in hooks.at(f"/{shop.name}/all")] == [f"{shop.name}.refused"]
    assert not shop.told("money") and len(mail.to(shop.account.email, "Alert")) == 1
    home = pages.text("/")
    assert f"Alert: {shop.name}.letters" in home and "<b>till" not in home


@pytest.mark.long
def test_the_pages_lead_from_a_topic_to_an_alert_on_its_silence(portal: Portal, hooks: HookServer, browser: Visitor) -> None:
    shop = Shop(portal, hooks)
    topic = shop.topic("sales")
    assert not shop.till.write(topic, values(1))
    shop.webhook("pager")
    browser.sign_in(shop.account)
    browser.visit(f"topics/{topic}")
    browser.click("=Create alert")
    browser.screenshots("alert-form")
    browser.fill("#threshold", "3")
    browser.press("Enter", loads=True)
    assert "needs a unit" in browser.text().lower()
    browser.fill("#threshold", "3s")
    browser.press("Enter", loads=True)
    shop.awaits("sales-silence", "firing")
    for name, page in (("alert", f"/teams/{shop.name}/alerts/sales-silence"), ("alerts", "/alerts"), ("alert-home", "/")):
        browser.open(portal.address + page)
        assert f"{shop.name}.sales-silence" in browser.text()
        browser.examine(name)
    assert f"last writer was '{shop.till.name}'" in browser.text()

    until(lambda: not shop.till.write(topic, values(1)) and shop.told("pager")[:2] == ["alert.firing", "alert.resolved"])
    assert shop.account.call("DELETE", f"topics/{topic}").ok
    assert "does not exist" in shop.awaits("sales-silence", "unknown")["problem"]
    until(lambda: "alert.unknown" in shop.told("pager"))


@pytest.mark.long
def test_a_stuck_group_is_told_once_across_a_kill_and_a_second_portal(hooks: HookServer, tmp_path: Path) -> None:
    with closing(Portal(**SETTINGS)) as portal:
        shop = Shop(portal, hooks)
        topic = shop.topic("orders")
        # By their timestamps, the records never get old.
        assert not shop.till.write(topic, [{"value": "x", "timestamp": int(time.time() + 1_800) * 1_000}] * 3)
        shop.commit(topic, 1)
        shop.webhook("pager", notices=["alert"])
        shop.rule("behind", "lag", f"{shop.name}.billing", threshold="4s", duration="1s")
        until(lambda: shop.told("pager"))
        portal.node.restart(kill=True)

        port, admin_port = free_ports(2)
        settings = LOOPBACK_HOOKS | {
            "myelin.portal.cluster": portal.node.cluster, "myelin.portal.port": port, "myelin.admin.port": admin_port,
            "log.dirs": tmp_path / "data"}
        command = [BINARIES / "myelin-portal", *(f"--set={key}={value}" for key, value in settings.items())]
        with subprocess.Popen(command, stdout=subprocess.PIPE, text=True, env=clean_environment()) as second:
            try:
                assert second.stdout and any("ready" in line for line in second.stdout)
                until(lambda: shop.awaits("behind", "firing").get("value", 0) > 8_000)
                shop.commit(topic, 3)
                shop.awaits("behind", "ok")
                shop.rule("marker", "silence", topic, threshold="1s")
                until(lambda: len(shop.told("pager")) >= 3)
            finally:
                second.terminate()
        told = [(post.body["type"], post.body["data"]["about"].partition(".")[2]) for post in hooks.at(f"/{shop.name}/pager")]
        assert told == [("alert.firing", "behind"), ("alert.resolved", "behind"), ("alert.firing", "marker")]
