# SPDX-License-Identifier: Apache-2.0
"""A team finds its refused and throttled clients in the portal, and sees no other team's."""

import re
from typing import Any

import requests

from harness.portal.api import Pages, Portal
from harness.portal.command_line import run_tool, tool, tool_json
from harness.portal.tenant_clients import Team, answered, values
from harness.portal.visitor import Visitor
from harness.producer import Producer
from harness.protocol import key_wire, wire
from harness.waiting import until

MARKUP = "<b id=own>\x1b[31m"


def clients(team: Team, **query: Any) -> list[dict[str, Any]]:
    answer = team.get("clients", **query)
    assert not answer["isCut"] and not answer["notChecked"]
    return answer["clients"]


def test_three_incidents_are_found_from_home(portal: Portal, browser: Visitor) -> None:
    shop, crm = Team(portal, "shop"), Team(portal, "crm")
    people, logs = crm.topic("people"), shop.topic("logs")
    web, till, logger = (shop.application(name) for name in ("web", "till", "logger"))
    web.config["client.id"] = MARKUP
    assert web.write(people, values(1))
    assert key_wire.log_in(till.config | {"sasl.password": "outdated"}) is None
    assert key_wire.log_in(till.config | {"sasl.username": f"{shop.name}.made-up"}) is None
    portal.node.myelin("quota", "set", "--user", logger.name, "--produce", "1KiB")
    producer = Producer(logger.config | {"client.id": "chatty"})
    producer.produce(logs, b"x" * 300_000)
    until(lambda: producer.poll(0) is None or clients(shop, throttled="true"))

    browser.sign_in(shop.account)
    browser.reload_until("", f"{logger.name} is throttled")
    home = browser.text()
    assert f"Logins as {till.name} fail" in home and f"{web.name} is refused on {people}" in home and "made-up" not in home
    browser.screenshots("clients-home")
    browser.click("=Inspect client")
    assert "The password is wrong" in browser.text("#clients") and "Login failed" in browser.text()
    browser.screenshots("clients-login")
    browser.visit(f"applications/{logger.name}")
    assert re.search(r"producer_byte_rate \(now 1(.0)? KiB/s on each broker\).*chatty\s+confluent-kafka-python \d", browser.text("#clients"), re.DOTALL)
    browser.screenshots("clients-throttled")
    browser.visit(f"applications/{web.name}")
    assert "no write, read or commit" not in browser.text() and "<b id=own>" in browser.text("#clients")
    assert browser.run("document.querySelector('#own') === null")
    browser.examine("clients-refused")
    activity = run_tool(portal, shop.account, "app", "activity", web.name).stdout
    assert people in activity and "never used" not in activity
    listed = tool(portal, shop.account, "client", "list", "--refused").stdout
    assert "<b id=own>" in listed and "\x1b" not in listed and "chatty" not in listed and "the password is wrong" in listed

    browser.visit("")
    browser.click("=Request access")
    browser.fill("#purpose", "Greetings")
    browser.click("main form button")
    request = browser.run("location.pathname").rpartition("/")[2]
    answered(crm.account.post(f"requests/{request}/approve", {}))
    assert not web.write(people, values(1))
    until(lambda: "is refused" not in Pages(portal.address, shop.account).words("/"))
    assert [one["refusal"]["isGranted"] for one in clients(shop, user=web.name)] == [True]

    browser.sign_in(portal.administrator)
    browser.open_tab("Cluster", "Clients")
    assert "chatty" in browser.text() and "made-up" in browser.text()
    browser.examine("clients-cluster")
    portal.node.myelin("quota", "set", "--user", logger.name, "--produce", "1GiB")
    assert producer.flush() == 0 and not clients(shop, throttled="true")


def test_a_team_sees_only_its_own_clients_on_every_port(portal: Portal) -> None:
    shop, rival = Team(portal, "shop"), Team(portal, "rival")
    orders, secret = shop.topic("orders"), shop.topic("secret")
    till, spy = shop.application("till"), rival.application("spy")
    shop.grant(spy, orders)
    assert not till.write(orders, values(3))
    spy.read(orders, 3, "main", partition=0)
    key = (spy.config["sasl.username"], spy.config["sasl.password"])
    with requests.Session() as http:
        http.trust_env, http.headers["user-agent"] = False, "hook/1.0"
        for login, status in ((key, 403), ((spy.name, "wrong"), 401)):
            assert http.post(f"{portal.node.registry}/topics/{orders}/events", json={}, auth=login).status_code == status
    variables = {"MYELIN_USER": key[0], "MYELIN_PASSWORD": key[1]}
    assert portal.node.myelin("client", "list", environment=variables, check=False).returncode != 0
    assert portal.node.myelin("topic", "consume", orders, environment=variables).stdout.count("record") == 3

    (writer,) = clients(shop, topic=orders)
    assert (writer["user"], writer["writtenTopics"], writer["address"]) == (till.name, [orders], "127.0.0.1")
    assert writer["writtenBytesPerSecond"] > 0 and clients(shop) and not clients(shop, refused="true")
    seen = clients(rival)
    assert {one["protocol"] for one in seen if one["readTopics"] == [orders] and one["readBytesPerSecond"]} == {"kafka", "rpc"}
    assert {(one["isLoginFailed"], one["software"], one["refusal"]["cause"]) for one in seen if one["protocol"] == "http"} == {
        (False, "hook/1.0", "no ACL lets it write this topic"), (True, "hook/1.0", "the password is wrong")}
    assert [one["refusal"]["action"] for one in seen if one["protocol"] == "rpc" and "refusal" in one] == ["ClientList"]
    for query in ({"user": spy.name}, {"tenant": rival.name}):
        assert shop.account.get("clients", params=query).status_code == 404
    assert portal.account().get("clients").json()["clients"] == []
    assert "hook/1.0" not in Pages(portal.address, shop.account).text(f"/topics/{orders}")
    both = tool_json(portal, portal.administrator, "client", "list", "--topic", orders)["clients"]
    assert {one["user"] for one in both} == {till.name, spy.name}

    # A refusal reads the same whether the topic exists or not.
    with key_wire.log_in(spy.config) as connection:
        for name in (secret, f"{shop.name}.missing"):
            connection.client_id = name
            wire.produce(connection, name, wire.batch([wire.record(b"x")]))
    causes = [clients(rival, topic=name)[0]["refusal"]["cause"] for name in (secret, f"{shop.name}.missing")]
    assert causes == ["no ACL lets it write this topic"] * 2
