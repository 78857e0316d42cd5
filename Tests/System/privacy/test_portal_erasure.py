# SPDX-License-Identifier: Apache-2.0
"""A team erases people from its topic and its copies, and the teams that read them are told."""

import hashlib
import json
from contextlib import closing

import pytest

from harness.portal.regions import OVERSEAS, LinkedPortal, notices, reader_overseas, until_copied
from harness.portal.tenant_clients import Team, answered
from harness.portal.visitor import Visitor
from harness.waiting import until

BY_KEY = {"myelin.erasure.subject": "key"}


@pytest.fixture(scope="module")
def portal():
    with closing(LinkedPortal()) as portal:
        yield portal.link()


def keys_of(team, topic, **query):
    return sorted(record["key"] for record in team.get(f"topics/{topic}/records", **query)["items"])


def test_an_order_reaches_the_copy_tells_the_readers_and_keeps_no_key(portal):
    shop, reports, abroad, stranger = (Team(portal, name) for name in ("shop", "reports", "abroad", "stranger"))
    orders = shop.topic("everywhere", settings=BY_KEY)
    assert not shop.application("till").write(orders, [{"key": key, "value": "1"} for key in ("canary-7301", "bob")])
    shop.grant(reports.application("daily"), orders)
    until_copied(shop, orders)
    reader_overseas(abroad, shop, orders)

    wish = {"topic": orders, "subjects": ["canary-7301"] + [f"nobody-{number:032}" for number in range(9_999)], "reference": "PRIVACY-1"}
    assert reports.account.post("erasures", wish).status_code == 403
    assert "order the erasure there" in answered(shop.account.post(f"erasures{OVERSEAS}", wish), 409)["detail"]
    assert answered(shop.account.post("erasures", wish | {"reference": "for canary-7301"}), 422)["field"] == "reference"

    portal.overseas.myelin("link", "pause", "home")
    try:
        order, again = (answered(shop.account.post("erasures", wish, headers={"Idempotency-Key": "one"}), 202) for _ in range(2))
        assert (again["id"], order["subjectCount"]) == (order["id"], 10_000)
        path = f"erasures/{order['id']}"
        until(lambda: shop.get(path)["stage"] == "awaitingMirrors")
        assert "home" in answered(shop.account.get(f"{path}/certificate"), 409)["detail"]
    finally:
        portal.overseas.myelin("link", "resume", "home")
    until(lambda: shop.get(path)["stage"] == "certified")
    assert keys_of(shop, orders) == keys_of(shop, orders, environment="overseas") == ["bob"]
    certificate = shop.account.get(f"{path}/certificate", params={"format": "text"}).content
    assert hashlib.sha256(certificate).hexdigest() == shop.get(path)["certificateHash"]
    assert portal.tool(shop.account, "topic", "certificate", order["id"]).stdout.encode() == certificate

    for team in (reports, abroad):
        (notice,) = until(lambda team=team: notices(team, "erasure.ordered"))
        assert "10000 people" in notice["text"] and team.account.get(path).status_code == 404
    assert len(notices(shop, "erasure.certified")) == 1 and not notices(stranger, "erasure.ordered")

    rows = portal.node.myelin("topic", "consume", "_portal", "--from", "earliest").stdout
    assert "PRIVACY-1" in rows and "canary" not in rows
    audit = json.dumps(portal.audit())
    assert "POST /api/v1/erasures" in audit and "canary" not in audit + "".join(portal.node.errors)


def test_the_tool_reads_a_file_and_the_certificate_outlives_the_topic(portal, tmp_path):
    shop = Team(portal, "shop")
    orders, file = shop.topic("orders", settings=BY_KEY), tmp_path / "people.txt"
    assert not shop.application("till").write(orders, [{"key": key, "value": "1"} for key in ("ann", "bob", "cy")])
    erase = "topic", "erase", orders, "--subjects-file", str(file)
    file.write_text("ann, bob\n")
    assert "line 1 has several cells" in portal.tool(shop.account, *erase, "--yes", check=False).stderr
    file.write_bytes(b"\xef\xbb\xbfann\r\n\r\n bob \r\nann\r\ndora\r\n")
    assert "would erase the records of 3 people" in portal.tool(shop.account, *erase, "--dry-run").stdout
    assert not shop.get("erasures")["items"]
    done = portal.tool(shop.account, *erase, "--yes", "--wait", "--output", "json")
    order = json.loads(done.stdout)
    assert (order["result"], order["foundCount"], order["notFound"]) == ("passed", 2, [3]) and "not found: line 5" in done.stderr
    assert order["stage"] == "certified" and keys_of(shop, orders) == ["cy"]

    assert shop.account.call("DELETE", f"topics/{orders}").ok
    assert order["id"] in portal.tool(shop.account, "topic", "erasures").stdout
    assert shop.get(f"erasures/{order['id']}/certificate")["hash"] == order["certificateHash"]


@pytest.mark.long
def test_pages_name_the_subject_order_an_erasure_and_offer_its_certificate(portal, tmp_path):
    shop, browser = Team(portal, "shop"), Visitor()
    orders = shop.topic("orders")
    records = [{"key": name, "value": "1", "headers": {"customer": name}} for name in ("ann", "bob")]
    assert not shop.application("till").write(orders, records)
    assert "myelin.erasure.subject" in answered(shop.account.post("erasures", {"topic": orders, "subjects": ["ann"]}), 409)["detail"]
    try:
        browser.sign_in(shop.account)
        browser.visit(f"topics/{orders}/erasure")
        browser.screenshots("erasure-subject")
        browser.choose("#place", "header")
        browser.fill("#header", "customer")
        browser.click("=Save")
        browser.fill("#subjects", "ann; cy")
        browser.fill("#confirm", orders)
        browser.click("=Erase records")
        assert "Line 1 has several cells" in browser.text()
        browser.examine("erasure-form")

        (tmp_path / "people.txt").write_bytes(b"\xef\xbb\xbfann\r\ncy\r\n")
        chooser = browser.call("Runtime.evaluate", expression="document.querySelector('.chooser')")["result"]["objectId"]
        browser.call("DOM.setFileInputFiles", files=[str(tmp_path / "people.txt")], objectId=chooser)
        until(lambda: browser.run("document.querySelector('#subjects').value") == "ann\ncy\n")
        browser.click("=Erase records")
        browser.wait_for("main", "Download the certificate")
        browser.screenshots("erasure-certified")
        link = "[...document.links].find(one => one.innerText.startsWith('Download')).href"
        (order,) = shop.get("erasures")["items"]
        assert order["id"] in browser.run(f"fetch({link}).then(answer => answer.ok && answer.text())")
        browser.visit(f"topics/{orders}/erasure")
        browser.screenshots("erasure-orders")
    finally:
        browser.close()
    assert keys_of(shop, orders) == ["bob"]
