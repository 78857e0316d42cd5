# SPDX-License-Identifier: Apache-2.0
"""Teams see the copies of their topics in other regions, ask for more, and pay for them."""

import json
import re
from contextlib import closing

import pytest

from harness.node import PROMPT_PORTAL
from harness.portal.api import Pages
from harness.portal.regions import OVERSEAS, LinkedPortal, copies, notices, reader_overseas, until_copied
from harness.portal.tenant_clients import Team, answered, values
from harness.portal.visitor import Visitor
from harness.today import this_month
from harness.waiting import until


@pytest.fixture(scope="module")
def portal():
    with closing(LinkedPortal()) as portal:
        yield portal.link()


def offered(team, topic):
    return until(lambda: team.get(f"topics/{topic}/copies")["regions"])


def ask(team, topic, region="us-east"):
    return team.account.post(f"topics/{topic}/copies", {"region": region, "purpose": "Our shop there reads it"})


def test_a_reader_asks_for_a_copy_and_the_owner_grants_pays_and_ends_it(portal):
    shop, reports, stranger = Team(portal, "shop"), Team(portal, "reports"), Team(portal, "stranger")
    orders = shop.topic("orders", description="Orders", classification="personal", maskedFields=["email"])
    till = shop.application("till")
    assert not till.write(orders, values(50))
    shop.grant(reports.application("daily"), orders, masked=False)
    assert offered(reports, orders) == [{"environment": "overseas", "region": "us-east"}]
    assert ask(stranger, orders).status_code == 403
    assert "only to us-east (overseas)" in answered(ask(reports, orders, "mars"), 422)["detail"]

    asked = portal.tool(reports.account, "request", "copy", orders, "--region", "US-East", "--purpose", "Shop", "--output", "json")
    (request,) = [one["request"] for one in json.loads(asked.stdout)["requests"]]
    assert [one["state"] for one in copies(shop, orders)] == ["asked"] and orders not in portal.mirrors()
    assert "waits for a decision" in answered(ask(reports, orders), 409)["detail"]
    assert f"a copy of {orders} in us-east (overseas)" in notices(shop, "request.opened")[0]["text"]
    answered(shop.account.post(f"requests/{request}/approve"))
    until_copied(shop, orders)
    assert "us-east" in portal.tool(shop.account, "topic", "copies", orders).stdout

    # The mirror has the source's entry, and refuses what its link would undo.
    until(lambda: shop.get(f"topics/{orders}", environment="overseas")["maskedFields"] == ["email"])
    assert shop.get(f"topics/{orders}/copies", environment="overseas")["mirrorOf"]["environment"] == "production"
    for method, path, body in [
        ("PATCH", "", {"partitions": 2}), ("PATCH", "", {"maskedFields": []}), ("DELETE", "", None),
        ("POST", "/records", {"value": "1"}), ("POST", "/schemas/value/versions", {"schema": '"long"'}),
        ("POST", "/schemas/value/traffic/check", {"schema": '"long"'}),
    ]:
        assert "is a mirror of" in answered(shop.account.call(method, f"topics/{orders}{path}{OVERSEAS}", body), 409)["detail"]

    def places() -> list[tuple[str, str, str, bool | None]]:
        found = shop.get(f"topics/{orders}/places")["places"]
        return [(one["kind"], one["environment"], one["topic"], one.get("protection", {}).get("hasMasks")) for one in found]
    until(lambda: places() == [("topic", "production", orders, True), ("mirror", "overseas", orders, True)], facts=places)

    abroad = reader_overseas(reports, shop, orders)
    assert len(abroad.read(orders, 50, "abroad")) == 50
    wish = {"application": abroad.name, "operation": "write", "purpose": "Corrections"}
    assert "is a mirror of" in answered(reports.account.post(f"topics/{orders}/access{OVERSEAS}", wish), 409)["detail"]

    def edges(team, **query):
        return {(edge["from"], edge["to"]) for edge in team.get(f"topics/{orders}/lineage", **query)["graph"]["edges"]}
    source, mirror = f"topic:{orders}", f"topic:{orders}@overseas"
    wanted = {(f"application:{till.name}", source), (source, mirror), (mirror, f"application:{abroad.name}@overseas")}
    until(lambda: edges(shop) == wanted)
    assert (f"topic:{orders}@production", source) in edges(shop, environment="overseas")
    assert reports.name in [one["name"] for one in shop.get(f"topics/{orders}/impact")["tenants"]]

    def metered():
        lines = shop.get(f"tenants/{shop.name}/statements/{this_month()}")["lines"]
        return {(one["environment"], one["meter"]): one["quantity"] for one in lines if one["meter"].startswith(("bytes", "link"))}
    written = metered()["production", "bytesIn"]
    assert metered() == {("production", "bytesIn"): written, ("overseas", "linkTraffic"): written}
    total = shop.get(f"tenants/{shop.name}/usage")["total"]
    assert (total["bytesIn"], total["linkBytes"], total["bytesOut"]) == (written, written, 0)

    assert reports.account.post(f"requests/{request}/revoke").status_code == 403
    answered(shop.account.post(f"requests/{request}/revoke"))
    until(lambda: not copies(shop, orders) and shop.account.get(f"topics/{orders}{OVERSEAS}").status_code == 404)
    assert orders not in portal.mirrors() and offered(shop, orders)


def test_an_application_that_calls_itself_a_link_pays_for_its_reads(portal):
    shop = Team(portal, "shop")
    orders, till = shop.topic("orders"), shop.application("till")
    assert not till.write(orders, values(5))
    till.config["client.id"] = "myelin-link:home@eu-west"
    till.read(orders, 5, "till")
    until(lambda: shop.get(f"tenants/{shop.name}/usage")["total"]["recordsOut"] == 5)


def test_the_cluster_page_shows_the_link_at_both_ends(portal: LinkedPortal) -> None:
    shop, pages = Team(portal, "shop"), Pages(portal.address, portal.administrator)
    until_copied(shop, shop.topic("everywhere"))
    assert re.search(r"home production Active [1-9]", pages.words(f"/cluster/links{OVERSEAS}"))
    assert f"myelin --cluster {portal.overseas.cluster} link status" in pages.words(f"/cluster/links{OVERSEAS}")
    until(lambda: re.search(r"home overseas us-east [1-9]", pages.words("/cluster/links")))


def test_residency_refuses_a_request_and_its_approval(portal):
    shop, reports = Team(portal, "shop"), Team(portal, "reports")
    orders = shop.topic("orders")
    shop.grant(reports.application("daily"), orders)
    offered(shop, orders)
    request = answered(ask(reports, orders), 202)["request"]
    answered(shop.account.call("PATCH", f"topics/{orders}", {"settings": {"myelin.residency": "eu-*"}}))
    reason = "must stay in eu-*, and 'overseas' is in us-east"
    assert reason in answered(shop.account.post(f"requests/{request}/approve"), 422)["detail"]
    answered(shop.account.post(f"requests/{request}/reject"))
    assert reason in answered(ask(shop, orders), 422)["detail"]
    assert orders not in portal.mirrors()
    until(lambda: not shop.get(f"topics/{orders}/copies")["regions"])


@pytest.mark.long
def test_pages_make_a_copy_and_tell_of_its_stop_until_it_goes_on(portal):
    shop, browser = Team(portal, "shop"), Visitor()
    orders = shop.topic("orders")
    assert not shop.application("till").write(orders, values(5))
    offered(shop, orders)
    try:
        browser.sign_in(shop.account)
        browser.visit(f"topics/{orders}/copies")
        browser.screenshots("copies-none")
        browser.fill("#purpose", "Our shop there reads it")
        browser.click("=Create the copy")
        assert "Delete this copy" in browser.text()
        browser.screenshots("copy-request")
        until_copied(shop, orders)
        reader_overseas(Team(portal, "reports"), shop, orders).read(orders, 5, "abroad")
        browser.reload_until(f"topics/{orders}/lineage", ".abroad")
        browser.screenshots("lineage-with-copy")
        browser.visit(f"topics/{orders}")
        assert "up to date" in browser.text()
        browser.screenshots("topic-with-copy")
        answered(shop.account.post(f"tenants/{shop.name}/applications", {"name": "there", "environment": "overseas"}), 201)
        for tab, absent in [("", "Promote"), ("/connect", "Send a record"), ("/records", "Send a test record"), ("/edit", "Delete"), ("/edit", "Save")]:
            browser.visit(f"topics/{orders}{tab}{OVERSEAS}")
            assert "Read-only mirror" in browser.text() and absent not in browser.text()
            assert tab or f"{orders} in production" in browser.text(".about")
        browser.screenshots("mirror-settings")

        portal.overseas.myelin("link", "pause", "home")
        try:
            (notice,) = until(lambda: notices(shop, "copy.stopped"))
            assert notice["ongoing"] and orders in notice["text"] and "paused" in notice["text"]
            browser.visit(notice["path"][1:])
            assert "Paused" in browser.text()
            browser.examine("copy-paused")
        finally:
            portal.overseas.myelin("link", "resume", "home")
        until(lambda: not notices(shop, "copy.stopped"))
    finally:
        browser.close()


@pytest.mark.long
def test_a_copy_outlives_its_link_and_a_silent_cluster_shows_no_error(portal):
    """The last test: it removes the link, and stops the cluster."""
    shop = Team(portal, "shop")
    orders, kept = shop.topic("orders"), shop.topic("everywhere")
    offered(shop, orders)
    request = answered(ask(shop, orders), 202)["request"]
    until_copied(shop, orders)
    until_copied(shop, kept)
    assert "request" not in copies(shop, kept)[0]

    portal.node.settings |= PROMPT_PORTAL
    portal.node.restart()
    until_copied(shop, orders)
    portal.overseas.stop()
    until(lambda: [one["state"] for one in copies(shop, orders)] == ["unknown"])
    portal.overseas.start()
    until_copied(shop, orders)

    portal.overseas.myelin("link", "delete", "home", "--yes")
    until(lambda: shop.get(f"requests/{request}")["state"] == "expired")
    assert shop.get(f"topics/{orders}/copies") == {"copies": [], "regions": []}
    answered(shop.account.post(f"topics/{orders}/records{OVERSEAS}", {"value": "1"}), 201)
