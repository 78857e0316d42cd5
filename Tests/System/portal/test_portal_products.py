# SPDX-License-Identifier: Apache-2.0
"""A team makes a product of its topics, others ask for it and read it, and it ends."""

import json
import re
from datetime import UTC, datetime, timedelta

import pytest

from harness.portal.api import Pages
from harness.portal.command_line import tool
from harness.portal.products import (
    PORTAL_SETTINGS,  # noqa: F401
    add_schema,
    change,
    described_topic,
    draft,
    grant,
    is_refused,
    published,
)
from harness.portal.tenant_clients import Team, answered
from harness.waiting import until

FACTORS = {"manageable", "understandable", "composable", "reliable", "measurable", "available", "valuable"}
OBJECTIVE = {"completeness": {"percent": "99"}}


def lacking(view):
    assert set(view["factors"]) == FACTORS
    assert all(factor["holds"] == (not factor["missing"]) for factor in view["factors"].values())
    return {name for name, factor in view["factors"].items() if not factor["holds"]}


def notices(account, kind):
    return [item for item in answered(account.get("notices"))["items"] if item["type"] == f"product.{kind}"]


def test_known_traffic_gives_the_factors_and_each_fact_takes_just_its_own(portal):
    shop, reports, owner = Team(portal, "shop"), Team(portal, "reports"), portal.account()
    change(shop, f"tenants/{shop.name}/members/{owner.email}", {"role": "developer"}, "PUT")
    topic = shop.topic("orders", description="Every paid order.", partitions=2)
    product = draft(shop, "sales", [topic], owner=owner.email, noticeDays=0)

    def lacks():
        return lacking(shop.get(f"products/{product}"))

    assert lacks() == FACTORS - {"manageable", "understandable"}
    add_schema(shop, topic, orderId=None)
    refusal = answered(shop.account.post(f"products/{product}/publish"), 422)["detail"]
    assert "understandable" in refusal and "orderId" in refusal
    record = add_schema(shop, topic, orderId="Printed on the receipt")
    answered(shop.account.post(f"products/{product}/publish"))
    change(shop, f"topics/{topic}/schemas/value", {"validation": "id"})
    change(shop, f"topics/{topic}/objectives", OBJECTIVE, "PUT")
    assert lacks() == {"available", "valuable"}
    till, daily = shop.application("till"), reports.application("daily")
    assert not till.write(topic, [record | {"partition": 0}] * 5)
    till.read(topic, 5, "own", partition=0)
    until(lambda: any(reader.get("lastRead") for reader in shop.get(f"products/{product}")["readers"]))
    until(lambda: lacks() == {"valuable"})

    # Its own team's reading counts for a use case in production, and another team's always.
    use_case = {"name": "receipts", "stage": "production", "applications": [till.name]}
    answered(shop.account.post(f"tenants/{shop.name}/use-cases", use_case), 201)
    assert not lacks()
    change(shop, f"use-cases/{shop.name}.receipts", {"stage": "ended"})
    assert lacks() == {"valuable"}
    grant(shop, daily, product)
    daily.read(topic, 5, "daily", partition=0)
    until(lambda: not lacks())
    until(lambda: not lacking(reports.get("products", tenant=shop.name)["items"][0]))

    rules, tenant = f"topics/{topic}/schemas/value", f"tenants/{shop.name}"
    for factor, method, path, taken, given in [
        ("manageable", "PATCH", tenant, {"contact": ""}, {"contact": "#shop"}),
        ("understandable", "PATCH", f"topics/{topic}", {"description": ""}, {"description": "Orders"}),
        ("composable", "PATCH", rules, {"level": "NONE"}, {"level": "FULL"}),
        ("reliable", "PATCH", rules, {"validation": "off"}, {"validation": "id"}),
        ("measurable", "PUT", f"topics/{topic}/objectives", {}, OBJECTIVE),
    ]:
        change(shop, path, taken, method)
        assert lacks() == {factor}
        change(shop, path, given, method)
    policy = f"policies/{shop.name}"
    assert portal.administrator.call("PUT", policy, {"topics": f"{shop.name}.*", "rules": {"partitions": "1..1"}}).ok
    assert lacks() == {"composable"}
    until(lambda: any(item["about"] == product and "composable" in item["text"] for item in notices(owner, "weakened")))
    assert portal.administrator.call("DELETE", policy).ok

    change(shop, f"{tenant}/members/{owner.email}", None, "DELETE")
    assert lacks() == {"manageable"} and shop.get(f"products/{product}")["state"] == "published"
    until(lambda: notices(shop.account, "weakened"))
    assert not notices(owner, "weakened")
    change(shop, f"products/{product}", {"owner": shop.account.email})
    assert not lacks()
    until(lambda: not notices(shop.account, "weakened"))


@pytest.mark.long
def test_one_approval_follows_the_topics_and_ends_with_the_product(portal):
    shop, reports = Team(portal, "shop"), Team(portal, "reports")
    (orders, _), (buyers, _) = described_topic(shop, "orders"), described_topic(shop, "buyers", classification="personal")
    product, daily = published(shop, "sales", [orders], noticeDays=0), reports.application("daily")
    path = f"products/{product}"
    request = grant(shop, daily, product)
    assert reports.get(f"requests/{request}")["product"] == product
    until(lambda: not is_refused(daily, orders))
    assert is_refused(daily, buyers)

    refusal = answered(shop.account.call("PATCH", path, {"topics": [orders, buyers]}), 422)
    assert refusal["field"] == "sharesRestricted" and reports.name in refusal["detail"]
    change(shop, path, {"topics": [orders, buyers], "sharesRestricted": True})
    until(lambda: not is_refused(daily, buyers))
    assert reports.account.get(f"topics/{buyers}/schemas/value").ok

    change(shop, f"topics/{orders}", None, "DELETE")
    shop.topic("orders")
    assert reports.get(path)["topics"] == [buyers] and is_refused(daily, orders)
    assert [item["about"] for item in notices(reports.account, "changed")] == [product]

    answered(shop.account.post(f"requests/{request}/revoke"))
    until(lambda: is_refused(daily, buyers))
    request = grant(shop, daily, product)
    until(lambda: not is_refused(daily, buyers))
    # On a busy machine, a time so near may have passed before the portal reads it.
    until(lambda: shop.account.post(f"{path}/deprecate", {"until": (datetime.now(UTC) + timedelta(seconds=2)).isoformat()}).ok)
    until(lambda: is_refused(daily, buyers))
    # The controller ends the access on time, and the portal's job follows.
    until(lambda: (reports.get(path)["state"], reports.get(f"requests/{request}")["state"]) == ("retired", "revoked"))


def test_drafts_and_confidential_fields_are_found_by_no_outsider(portal, browser):
    staff, other = Team(portal, "staff"), Team(portal, "other")
    topic, _ = described_topic(staff, "wages", classification="confidential")
    hidden, shown = draft(staff, "merger", [topic], domain="Takeovers"), published(staff, "payroll", [topic])
    add_schema(staff, topic, orderId="Of the run", store="Of the employee", bonusAmount=None)
    change(staff, f"products/{shown}", {"domain": "People"})
    assert "bonusAmount" in staff.account.get(f"products/{shown}").text
    for path in ["products", "products?search=merger", "products?state=draft", f"products/{shown}", f"topics/{topic}"]:
        text = json.dumps(other.get(path))
        assert "merger" not in text and "bonusAmount" not in text, path
    for method, step in [("GET", ""), ("PATCH", ""), ("DELETE", ""), ("POST", "/publish"), ("POST", "/retire")]:
        assert other.account.call(method, f"products/{hidden}{step}", headers={"if-match": '"1"'}).status_code == 404
    browser.sign_in(other.account)
    for page in ["products", f"products/{shown}", f"topics/{topic}", f"teams/{staff.name}"]:
        browser.visit(page)
        html = browser.run("document.body.innerHTML")
        assert shown in html and not any(word in html for word in ("merger", "Takeovers", "bonusAmount", "orderId", "the employee")), page


@pytest.mark.long
def test_make_publish_and_ask_for_a_product_in_a_browser(portal, browser):
    tills, fraud = Team(portal, "tills"), Team(portal, "fraud")
    (orders, record), refunds = described_topic(tills, "orders"), tills.topic("refunds")
    baskets, scorer = published(tills, "baskets", [described_topic(tills, "baskets")[0]], domain="RETAIL"), fraud.application("scorer")
    assert not tills.application("till").write(orders, [record] * 500)
    product = f"{tills.name}.sales"

    browser.sign_in(tills.account)
    browser.visit("products")
    browser.click("=Create product")
    browser.fill("#name", "Sales")
    browser.fill("#description", "Every paid order\nand each refund, within a second of the till.")
    browser.fill("#domain", "Retail")
    browser.fill("#tags", "orders, receipts")
    for topic in (orders, refunds):
        browser.click(f"={topic}", loads=False)
    browser.click("=Create the draft")
    assert "small letters" in browser.text()
    browser.examine("products-new")
    browser.fill("#name", "sales")
    browser.click("=Create the draft")
    assert f"{refunds} has no description" in browser.text(".factors")
    # A page leaves the fields out if the registry is slow.
    browser.reload_until(f"products/{product}", "Printed on the receipt")
    browser.examine("products-draft")
    for remedy in browser.run("[...document.querySelectorAll('.factor a')].map(one => one.href)"):
        assert browser.run(f"fetch({json.dumps(remedy)}).then(answer => answer.status)") == 200, remedy
    change(tills, f"topics/{refunds}", {"description": "Money that went back to a buyer."})
    add_schema(tills, refunds, orderId="The order that is refunded")
    browser.visit(f"products/{product}")
    browser.click("=Publish")

    browser.sign_in(fraud.account)
    browser.visit("products?domain=retail")
    assert browser.run("[...document.querySelectorAll('.listing tbody th a')].map(one => one.innerText)") == [baskets, product]
    browser.run("{ const domain = document.querySelector('#filter-domain'); domain.value = ''; "
                "domain.dispatchEvent(new Event('change', {bubbles: true})) }")
    browser.wait_for_next_page()
    assert "domain=&" in browser.run("location.search")
    browser.click(f"={product}")
    browser.click("=Ask for access")
    browser.fill("#purpose", "Stops stolen cards")
    browser.examine("products-ask")
    browser.click("=Ask for access")
    request = browser.run("location.pathname")[1:]

    browser.sign_in(tills.account)
    browser.visit(request)
    assert f"{orders}, {refunds}" in browser.text()
    browser.click("=Approve")
    scorer.read(orders, 500, "scorer", partition=0)


TABS = ["Overview", "Records", "Schema", "Consumers", "Partitions", "Lineage", "Access", "Settings"]


def tabs(pages: Pages, path: str) -> list[str]:
    return re.findall(r">([^<]+)</a>", pages.text(path).split('<nav class="tabs"')[1].split("</nav>")[0])


@pytest.mark.long
def test_a_product_with_one_topic_is_one_thing_at_both_addresses(portal):
    tills, fraud = Team(portal, "tills"), Team(portal, "fraud")
    topic, scorer = described_topic(tills, "orders")[0], fraud.application("scorer")
    owner, reader = Pages(portal.address, tills.account), Pages(portal.address, fraud.account)
    unpublished = tabs(owner, f"/topics/{topic}")
    product = published(tills, "sales", [topic])

    def buttons(pages: Pages) -> tuple[str, ...]:
        """Those of the header, which are the same at every address."""
        texts = [pages.text(path) for path in (f"/products/{product}", f"/topics/{topic}", f"/topics/{topic}/schemas/value")]
        [found] = {tuple(re.findall(r'<a class="button[^>]*>([^<]+)', text.split('class="tabs"')[0])) for text in texts}
        return found

    def ask(operation):
        forms = [reader.text(path) for path in (f"/products/{product}/access", f"/topics/{topic}/access")]
        assert all(f'name="product" value="{product}"' in form for form in forms)
        reader.submit(f"/products/{product}/access", f"/topics/{topic}/access", product=product,
                      application=scorer.name, operation=operation, purpose="Scores")
        [request] = fraud.get("requests", open="true")["items"]
        return request

    assert tabs(owner, f"/topics/{topic}") == tabs(owner, f"/products/{product}") == unpublished == TABS
    assert tabs(reader, f"/products/{product}") == ["Overview", "Schema", "Access"]
    assert (buttons(owner), buttons(reader)) == (("Connect a client",), ("Ask for access",))
    request = ask("read")
    assert request["product"] == product
    assert (buttons(owner), buttons(reader)) == (("Review a request", "Connect a client"), ("See your request",))
    answered(tills.account.post(f"requests/{request['id']}/approve"))
    assert buttons(reader) == ("Connect a client",) and 'id="read"' in reader.text(f"/topics/{topic}/connect")
    assert tabs(reader, f"/products/{product}") == TABS[:-1]
    assert ask("write")["topic"] == topic and "waits for a decision" in owner.text(f"/products/{product}/access")

    # A second product of the topic stands alone, under the same tabs.
    second = published(tills, "all", [topic])
    assert f"<h1>{topic}</h1>" in reader.text(f"/topics/{topic}") and tabs(owner, f"/products/{second}") == TABS
    assert f'href="/topics/{topic}/partitions"' in owner.text(f"/products/{second}/partitions")


@pytest.mark.long
def test_deprecate_a_product_in_a_browser(portal, browser):
    tills, fraud = Team(portal, "tills"), Team(portal, "fraud")
    product, successor = (published(tills, name, [described_topic(tills, name)[0]]) for name in ("sales", "baskets"))
    scorer = fraud.application("scorer")
    request = grant(tills, scorer, product)
    browser.sign_in(tills.account)
    browser.visit(f"products/{product}/edit")
    browser.click("=Deprecate it", loads=False)
    browser.choose("#until", "2090-06-30")
    browser.fill("#successor", successor)
    browser.examine("products-settings")
    browser.click("form[action$=deprecate] button")
    assert "30 June 2090" in browser.wait_for("main", f"{scorer.name} has not moved")
    browser.examine("products-deprecated")
    [notice] = notices(fraud.account, "deprecated")
    assert notice["about"] == product and successor in notice["text"]
    answered(fraud.account.post(f"requests/{request}/revoke"))
    until(lambda: not notices(fraud.account, "deprecated"))


@pytest.mark.long
def test_the_tool_and_the_gate(portal):
    shop, reports = Team(portal, "shop"), Team(portal, "reports")
    product, daily = f"{shop.name}.raw", reports.application("daily")

    def myelin(account, *arguments):
        done = tool(portal, account, "product", *arguments)
        assert done.returncode == 0, done.stderr
        return done.stdout

    assert "is a draft" in myelin(shop.account, "create", product, "--topic", shop.topic("raw"), "--tag", "logs")
    myelin(shop.account, "edit", product, "--domain", "Machines")
    assert "has no schema" in tool(portal, shop.account, "product", "publish", product).stderr
    assert "has no schema" in myelin(shop.account, "describe", product)
    standard = json.loads(myelin(shop.account, "gate", "--output", "json"))["factors"]
    try:
        myelin(portal.administrator, "gate", "none")
        assert "is published" in myelin(shop.account, "publish", product)
    finally:
        myelin(portal.administrator, "gate", *standard)
    [found] = json.loads(myelin(reports.account, "list", "--domain", "machines", "--output", "json"))["products"]
    assert (found["name"], found["tags"]) == (product, ["logs"])
    assert "is open" in myelin(reports.account, "access", daily.name, product, "--purpose", "Counts")
    assert "is deprecated" in myelin(shop.account, "deprecate", product, "--until", "2090-01-01")
    myelin(shop.account, "retire", product, "--yes")
    assert [item["state"] for item in reports.get("requests")["items"]] == ["revoked"]
    myelin(shop.account, "delete", draft(shop, "spare", []), "--yes")
    assert [item["name"] for item in shop.get("products", tenant=shop.name)["items"]] == [product]
