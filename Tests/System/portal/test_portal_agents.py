# SPDX-License-Identifier: Apache-2.0
"""Agents use the portal through the official SDK of the Model Context Protocol, and finance uses its pages."""

import asyncio
import csv
import io
import json
import re
from decimal import ROUND_HALF_UP, Decimal

import pytest

from harness.portal.tenant_clients import Team, answered
from harness.today import this_month
from harness.waiting import PATIENCE, until

LATEST = "2026-07-28"
SECRET = "ann.lee@example.org"
# Dear enough that a few kilobytes cost more than a cent. Storage is free, so that the sums stand still.
PLAN = {"name": "basic", "rates": [
    {"meter": meter, "tiers": [{"from": 0, "price": price}]}
    for meter, price in (("bytesIn", "90000"), ("bytesOut", "50000"), ("reuse", "10000"))]}
PORTAL_SETTINGS = {"myelin.usage.interval.ms": 200, "group.initial.rebalance.delay.ms": 0, "myelin.audit.enable": "true"}


class Company:
    """`shop` writes orders with a masked field, and `reports` reads them. Both book to one cost centre."""

    def __init__(self, portal):
        self.portal, self.shop, self.reports = portal, Team(portal, "shop"), Team(portal, "reports")
        self.finance = portal.cost_viewer()
        answered(portal.administrator.call("PUT", f"prices/{this_month()}", {"plans": [PLAN]}))
        for team, centre in ((self.shop, "CC-100"), (self.reports, "cc-100")):
            answered(team.account.call("PATCH", f"tenants/{team.name}", {"costCentre": centre}))
        self.topic = self.shop.topic("orders", description="Orders as they come in")
        answered(self.shop.account.call("PATCH", f"topics/{self.topic}", {"maskedFields": ["email"]}))
        answered(self.shop.account.call("PUT", f"topics/{self.topic}/objectives", {"completeness": {"percent": "99"}}))
        self.writer, self.reader = self.shop.application("till"), self.reports.application("daily")
        orders = [{"key": str(number), "value": json.dumps({"id": number, "email": SECRET, "note": 400 * "x"})} for number in range(200)]
        assert not self.writer.write(self.topic, orders)
        self.shop.grant(self.reader, self.topic)
        self.reader.read(self.topic, 200, "daily")
        until(lambda: self.shop.get(f"topics/{self.topic}/completeness")["verdict"] == "complete")
        until(lambda: self.reports.get(f"tenants/{self.reports.name}/usage")["total"]["recordsOut"] >= 200)


@pytest.fixture(scope="module")
def company(portal):
    return Company(portal)


# Agents


def with_client(account, use, mode="auto"):
    """What `use` gives, which is called with a client of the SDK that has the account's token."""
    # Here, because every worker collects this file, and the import takes a second.
    import httpx2
    from mcp import Client
    from mcp.client.streamable_http import streamable_http_client

    async def run():
        headers = {"authorization": account.session.headers["authorization"]}
        async with (
            httpx2.AsyncClient(headers=headers, trust_env=False, timeout=PATIENCE) as http,
            Client(streamable_http_client(account.mcp_url, http_client=http), mode=mode) as client,
        ):
            return await use(client)

    return asyncio.run(run())


def call(account, tool, **arguments):
    result = with_client(account, lambda client: client.call_tool(tool, arguments))
    assert json.loads(result.content[0].text) == result.structured_content
    return result


def ask(account, tool, **arguments):
    result = call(account, tool, **arguments)
    assert not result.is_error, result.content
    return result.structured_content


def refusal(account, tool, **arguments):
    result = call(account, tool, **arguments)
    assert result.is_error, result.content
    return result.structured_content


@pytest.mark.parametrize(("mode", "version"), [("auto", LATEST), ("legacy", "2025-11-25")])
def test_clients_of_both_eras_list_and_call_the_tools(company, mode, version):
    async def use(client):
        return client.protocol_version, (await client.list_tools()).tools, await client.call_tool("whoami")

    spoken, tools, me = with_client(company.shop.account, use, mode)
    assert spoken == version and me.structured_content["email"] == company.shop.account.email
    assert 10 <= len(tools) <= 20
    assert [tool.name for tool in tools if not tool.annotations.read_only_hint] == ["request_access", "request_product_access"]
    assert all(len(tool.description) > 60 for tool in tools)


def test_an_agent_finds_a_topic_and_asks_for_access(company):
    team = Team(company.portal, "agents")
    application = team.application("bot").name
    (found,) = ask(team.account, "search_topics", search="orders come")["items"]
    assert ask(team.account, "describe_topic", topic=found["name"])["tenant"] == company.shop.name
    assert refusal(team.account, "find_records", topic=found["name"])["status"] == 403
    assert [one["name"] for one in ask(team.account, "list_applications", tenant=team.name)["items"]] == [application]
    asked = ask(team.account, "request_access", topic=found["name"], application=application, operation="read", purpose="Fraud")
    assert company.shop.get(f"requests/{asked['request']}")["purpose"] == "Fraud"
    assert any(company.topic in notice["text"] for notice in ask(company.shop.account, "list_notices")["items"])


@pytest.mark.long
def test_an_agent_finds_a_product_and_asks_for_all_of_it(company):
    shop, team = company.shop, Team(company.portal, "agents")
    topic = shop.topic("returns", description="Parcels that came back")
    schema = {"type": "record", "name": "Return", "fields": [{"name": "parcel", "type": "long", "doc": "Its number"}]}
    answered(shop.account.post(f"topics/{topic}/schemas/value/versions", {"schema": json.dumps(schema)}), 201)
    wish = {"name": "logistics", "description": "Boomerangs", "topics": [topic]}
    product = answered(shop.account.post(f"tenants/{shop.name}/products", wish), 201)["name"]
    assert ask(team.account, "search", q="boomerangs")["items"] == []
    assert refusal(team.account, "get_contract", product=product)["status"] == 404
    answered(shop.account.post(f"products/{product}/publish"))
    assert [one["name"] for one in until(lambda: ask(team.account, "search", q="boomerangs")["items"])] == [product]
    assert not ask(team.account, "describe_product", product=product)["factors"]["measurable"]["holds"]
    assert "description: Its number" in ask(team.account, "get_contract", product=product)["contract"]
    asked = ask(team.account, "request_product_access", product=product, application=team.application("bot").name, purpose="Fraud")
    assert shop.get(f"requests/{asked['request']}")["product"] == product


def test_an_agent_looks_into_a_pipeline(company):
    shop, reports, group = company.shop.account, company.reports.account, f"{company.reports.name}.daily"
    until(lambda: [one["name"] for one in ask(reports, "list_consumer_groups")["items"]] == [group])
    assert sum(one["committed"] for one in ask(reports, "describe_consumer_group", group=group)["partitions"]) == 200
    assert company.reader.name in json.dumps(ask(shop, "get_lineage", topic=company.topic)["consumers"])
    assert ask(shop, "get_costs", tenant=company.shop.name)["sum"] > 0
    until(lambda: [one["state"] for one in ask(shop, "get_health")["items"]] == ["healthy"])


def test_an_agent_checks_a_schema_before_it_is_registered(company):
    shop, topic = company.shop.account, company.shop.topic("counts")
    answered(shop.post(f"topics/{topic}/schemas/value/versions", {"schema": '"long"'}), 201)
    assert "long" in json.dumps(ask(shop, "get_schema", topic=topic))
    checked = ask(shop, "check_schema", topic=topic, schema='"string"')
    assert checked == answered(shop.post(f"topics/{topic}/schemas/value/check", {"schema": '"string"'}))


def test_a_masked_value_reaches_no_agent(company):
    shop = company.shop.account
    (record,) = ask(shop, "find_records", topic=company.topic, key="47")["items"]
    assert "47" in json.dumps(record["value"]) and SECRET not in json.dumps(record)
    assert ask(shop, "find_records", topic=company.topic, contains=SECRET)["items"] == []


def test_an_agent_gets_all_records_in_parts_of_a_bounded_size(company):
    async def use(client):
        arguments, results = {"topic": company.topic, "field": "id >= 20", "limit": 500}, []
        while arguments.get("cursor", "") is not None:
            results.append(await client.call_tool("find_records", arguments))
            arguments["cursor"] = json.loads(results[-1].content[0].text).get("next")
        return results

    results = with_client(company.shop.account, use)
    # A result has its part twice, and a client gives its model one of the two.
    assert len(results) > 2 and all(len(one.model_dump_json(exclude={"structured_content"})) < 40_000 for one in results)
    assert all(one.structured_content == json.loads(one.content[0].text) for one in results)
    assert sorted(int(item["key"]) for one in results for item in json.loads(one.content[0].text)["items"]) == list(range(20, 200))
    assert refusal(company.shop.account, "find_records", topic=company.topic, field="id ~ 20")["field"] == "field"


def test_a_client_of_the_revision_with_batches_may_send_one(portal):
    def send(messages, **headers):
        account = portal.administrator
        return account.session.post(account.mcp_url, json=[{"jsonrpc": "2.0"} | one for one in messages], headers=headers)

    told, ping = {"method": "notifications/initialized"}, {"id": 1, "method": "ping"}
    whoami = {"id": "me", "method": "tools/call", "params": {"name": "whoami"}}
    replies = send([told, ping, {"id": 2, "method": "initialize"}, {}, whoami]).json()
    assert [(one["id"], one.get("error", {}).get("code")) for one in replies] == [(1, None), (2, -32600), (None, -32600), ("me", None)]
    assert replies[-1]["result"]["structuredContent"]["email"] == portal.administrator.email
    assert send([told, {"id": 5, "result": {}}]).status_code == 202
    assert send([ping], **{"mcp-protocol-version": "2025-06-18"}).status_code == send(21 * [ping]).status_code == 400


def test_wrong_arguments_are_explained_to_the_model(company):
    shop = company.shop.account
    for tool, arguments, field in [
        ("describe_topic", {}, "topic"), ("describe_topic", {"topic": ""}, "topic"),
        ("describe_topic", {"name": company.topic}, "name"), ("search_topics", {"limit": 0}, "limit"),
        ("request_access", {"topic": company.topic, "application": "a.b", "operation": "all", "purpose": "x"}, "operation"),
    ]:
        assert refusal(shop, tool, **arguments)["field"] == field
    # A name stays a name, whatever characters it has.
    assert refusal(shop, "describe_topic", topic=f"{company.topic}/records?limit=1")["status"] == 404
    assert ask(shop, "search_topics", search=None, tenant="", limit=1)["items"]


def test_a_token_that_only_reads_is_offered_no_change(company):
    reader = company.reports.account.read_only()
    tools = with_client(reader, lambda client: client.list_tools()).tools
    assert tools and all(tool.annotations.read_only_hint for tool in tools)
    wish = {"topic": company.topic, "application": company.reader.name, "operation": "write", "purpose": "x"}
    assert "limited to reading" in refusal(reader, "request_access", **wish)["detail"]


def test_each_call_is_in_the_audit_log(company):
    account = company.portal.account()
    ask(account, "describe_topic", topic=company.topic)
    refusal(account, "find_records", topic=company.topic, key="a private search")

    def entries(outcome):
        found = company.portal.audit("--outcome", outcome)
        return [one for one in found if one["actor"]["user"].get("name") == account.email and "mcp" in one["activity_name"].lower()]

    until(lambda: entries("done") and entries("denied"))
    (done,), (denied,) = entries("done"), entries("denied")
    assert (done["activity_name"], denied["activity_name"]) == ("MCP describe_topic", "MCP find_records")
    assert company.topic in json.dumps(done) and "private" not in json.dumps(denied)


def test_the_transport_refuses_what_the_specification_says(portal):
    account = portal.administrator

    def send(method="tools/list", version=LATEST, params=None, **headers):
        meta = {"io.modelcontextprotocol/protocolVersion": version, "io.modelcontextprotocol/clientCapabilities": {}}
        body = {"jsonrpc": "2.0", "id": 7, "method": method, "params": {"_meta": meta} | (params or {})}
        return account.session.post(account.mcp_url, json=body, headers={"mcp-protocol-version": version, "mcp-method": method} | headers)

    def error(answer):
        return answer.status_code, answer.json()["error"]["code"]

    assert send().json()["result"]["resultType"] == "complete" and "mcp-session-id" not in send().headers
    assert error(send(version="1900-01-01")) == (400, -32022)
    assert LATEST in send(version="1900-01-01").json()["error"]["data"]["supported"]
    assert error(send(**{"mcp-method": "tools/call"})) == (400, -32020)
    assert error(send("tools/call", params={"name": "whoami"}, **{"mcp-name": "get_health"})) == (400, -32020)
    assert send("tools/call", params={"name": "whoami"}, **{"mcp-name": "=?base64?d2hvYW1p?="}).status_code == 200
    assert error(send("tools/call", params={"name": "nothing"}, **{"mcp-name": "nothing"})) == (400, -32602)
    assert error(send("prompts/list")) == (404, -32601)
    earlier = {"jsonrpc": "2.0", "id": 7, "method": "tools/call", "params": {"name": "nothing"}}
    assert error(account.session.post(account.mcp_url, json=earlier)) == (200, -32602)
    assert error(account.session.post(account.mcp_url, data="{")) == (400, -32700)
    assert error(account.session.post(account.mcp_url, json=[])) == (400, -32600)
    assert send(origin="https://example.com").status_code == 403
    assert send(authorization=None).status_code == 401
    assert account.session.get(account.mcp_url).status_code == 405


# Money


@pytest.mark.long
def test_see_cost_by_cost_centre_and_export_it(company, browser):
    answered(company.shop.account.call("PUT", f"tenants/{company.shop.name}/budget", {"amount": 100}))
    browser.sign_in(company.finance)
    browser.click("=Insights")
    browser.reload_until("costs", "exceeded")
    statements = answered(company.finance.get(f"statements/{this_month()}"))
    (centre,) = [one for one in statements["costCentres"] if one["name"]]
    assert f"CC-100\t{centre['amount'] / 100:,.2f} USD\t100 %" in browser.text() and "cc-100" not in browser.text()
    assert "1 of 1" in browser.text(".facts") and "at most" in browser.run("document.querySelector('.plot .drawn').ariaLabel")
    browser.examine("all-costs")

    plain = browser.run("fetch([...document.links].find(one => one.innerText == 'Download CSV').href).then(one => one.text())")
    lines = [line for line in csv.DictReader(io.StringIO(plain)) if line["costCentre"].upper() == "CC-100"]
    assert sum(Decimal(line["amount"]) for line in lines) * 100 == centre["amount"]

    browser.click("=CC-100")
    assert browser.run("[...document.querySelectorAll('main a[href*=statements][href^=\"/teams\"]')].map(one => one.innerText)") == [
        company.shop.name, company.reports.name]
    browser.click("=Trial balance")
    assert "Debit" in browser.text()
    browser.examine("trial-balance")


def test_finance_sees_the_value_and_no_data(company, browser):
    browser.sign_in(company.finance)
    until(lambda: answered(company.finance.get("outlook"))["value"]["links"])
    outlook = answered(company.finance.get("outlook"))
    assert [outlook["value"][name] for name in ("links", "objectives", "objectivesMet")] == [1, 1, 1]
    assert outlook["observed"]["isTooEarly"] and outlook["forecast"] == sum(each["spent"] for each in outlook["tenants"])
    browser.visit("adoption")
    assert browser.text("h1") == "Adoption"
    browser.visit("costs")
    browser.click(f"={company.shop.name}")
    browser.click(f"=Costs of {company.shop.name}")
    assert "Cost by day" in browser.text() and "Edit budget" not in browser.text()
    for page in (f"topics/{company.topic}/records", "admin/prices", f"teams/{company.shop.name}/correction"):
        browser.visit(page)
        assert "xxxx" not in browser.text() and not browser.run("!!document.querySelector('main form[method=post]')"), page

    token = company.finance.session.headers["authorization"].split()[1]
    shown = company.portal.node.myelin("statement", "outlook", "--portal", company.portal.address, environment={"MYELIN_TOKEN": token})
    assert company.shop.name in shown.stdout and "FORECAST" in shown.stdout


@pytest.mark.long
def test_each_line_of_a_statement_can_be_checked(company, browser):
    browser.sign_in(company.shop.account)
    browser.visit(f"teams/{company.shop.name}/statements/{this_month()}")
    priced = re.findall(r"= ([\d.]+) GiB × (-?\d+) USD\s+(-?[\d.]+) USD", browser.text().replace("−", "-"))
    assert len(priced) == 2
    for quantity, price, amount in priced:
        assert (Decimal(quantity) * Decimal(price)).quantize(Decimal("0.01"), ROUND_HALF_UP) == Decimal(amount)
    browser.examine("statement")


@pytest.mark.long
def test_set_prices(company, browser):
    administrator, team = company.portal.administrator, Team(company.portal, "large")

    def plans():
        return {plan["name"]: plan for plan in answered(administrator.get("prices"))["versions"][-1]["plans"]}

    browser.sign_in(administrator)
    browser.visit("prices")
    browser.click("=Edit prices")
    browser.click("=Create plan")
    browser.fill("#name", "basic")
    browser.click("=Save")
    assert "exists already" in browser.text("#name-help")
    browser.fill("#name", "volume")
    browser.fill("#minimum", "100")
    browser.fill("#bytesIn", "cheap")
    browser.click("=Save")
    assert "Has to be a price" in browser.text("#bytesIn-help")
    browser.fill("#bytesIn", "0,040; from 1,000: 0.03")
    browser.examine("plan")
    browser.click("=Save")
    assert plans()["volume"]["rates"][0]["tiers"] == [{"from": 0, "price": "0.04"}, {"from": 1000, "price": "0.03"}]
    browser.examine("prices")

    # The form takes what it shows.
    before = plans()
    browser.click("=Edit plan volume")
    browser.click("=Save")
    assert plans() == before and before["volume"]["minimum"] == 10_000

    browser.click("=Currency and chargeback")
    browser.choose("#mode", "chargeback")
    browser.examine("billing")
    browser.click("=Save")
    assert "Chargeback" in browser.text(".facts")

    browser.visit(f"teams/{team.name}/statements/{this_month()}")
    browser.click("=Change the plan")
    browser.choose("#plan", "volume")
    browser.check()
    browser.click("=Save")
    browser.click("=Post a correction")
    browser.fill("#amount", "12,50")
    browser.fill("#reason", "Our load test")
    browser.examine("correction")
    browser.click("=Post correction")
    assert "87.50 USD" in browser.text(".facts") and "Our load test" in browser.text()

    browser.visit("admin/prices")
    browser.click("=Delete plan volume", loads=False)
    browser.click("details[open] button")
    assert list(plans()) == ["basic"]
