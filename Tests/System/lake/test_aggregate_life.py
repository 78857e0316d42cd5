# SPDX-License-Identifier: Apache-2.0
"""A team creates, edits, replays and deletes a derived topic with groups (docs/reference/derived-topics.md)."""

import json
import re
from datetime import timedelta
from pathlib import Path

import pytest
import yaml

from harness.portal.api import Pages, Portal
from harness.portal.api_world import problem
from harness.portal.command_line import Tool
from harness.portal.tenant_clients import Team, answered
from harness.today import this_date
from harness.waiting import until
from lake.derived import Derived, Row, Source

PORTAL_SETTINGS = {"myelin.sql.timeout.ms": 120_000}


class Shop(Team):
    """A team with plain JSON in two topics. It has 7 of A and 2 of B in stock."""

    def __init__(self, portal: Portal) -> None:
        super().__init__(portal, "shop")
        self.portal, self.writer = portal, self.application("writer")
        self.deliveries, self.sales = self.topic("deliveries"), self.topic("sales")
        self.write(self.deliveries, {"sku": "A", "qty": 10}, {"sku": "B", "qty": 2})
        self.write(self.sales, {"sku": "A", "qty": 3})

    def write(self, topic: str, *rows: Row) -> None:
        assert not self.writer.write(topic, [{"key": row["sku"], "value": json.dumps(row)} for row in rows])

    def stock(self, columns: str = "sku, sum(qty) AS units", having: str = "") -> str:
        moves = f"SELECT sku, -qty AS qty FROM {self.sales} UNION ALL SELECT sku, qty FROM {self.deliveries}"
        return f"SELECT {columns} FROM ({moves}) GROUP BY ALL {having}"

    def trim(self, topic: str, offset: int) -> None:
        self.portal.node.myelin("topic", "trim", topic, "--before", str(offset), "--yes")

    def refusal(self, query: str, status: int, **more: object) -> str:
        return problem(self.account.post(f"tenants/{self.name}/derived-topics", {"name": "refused", "query": query} | more), status)["detail"]


@pytest.fixture
def shop(portal: Portal) -> Shop:
    return Shop(portal)


def reaches(derived: Derived, column: str, wanted: Row) -> None:
    """Waits until the output's latest rows have these values in a column."""
    until(lambda: {key: row.get(column) for key, row in derived.latest().items()} == wanted, facts=lambda: (derived.latest(), derived.show()))


def loss_in(text: str) -> str:
    return re.search(r"records:[0-9a-f:]+", text)[0]


def test_it_is_previewed_created_edited_replayed_and_deleted(shop: Shop) -> None:
    tried = answered(shop.account.post(f"tenants/{shop.name}/derived/preview", {"query": shop.stock()}))
    assert (tried["records"], tried["rows"]) == (3, [["A", 7], ["B", 2]])
    assert "only recent records" in str(tried["warnings"])

    stock = Derived(shop, "stock", shop.stock())
    reaches(stock, "units", {"A": 7, "B": 2})
    assert stock.reaches("running")["aggregate"]["groups"] == 2
    view = until(lambda: (view := stock.show()).get("lag") == 0 and view, facts=stock.show)
    assert (view["aggregate"]["inputs"], view["aggregate"]["keyColumns"]) == ([shop.deliveries, shop.sales], ["sku"])
    until(lambda: shop.account.get(f"topics/{stock.topic}/table").json().get("retentionDays") == 1, "the output has its table")

    # The totals outlast their records, so only an edit that keeps the states gets by without a loss.
    shop.trim(shop.sales, 1)
    stock.edit(shop.stock("sku, 2 * sum(qty) AS units", "HAVING sum(qty) > 5"))
    reaches(stock, "units", {"A": 14})
    counted = shop.stock("sku, sum(qty) AS units, count(*) AS moves")
    refusal = stock.edit(counted, 409)["detail"]
    assert f"1 record of {shop.sales}" in refusal and loss_in(refusal) == loss_in(stock.post("replay", {}, 409)["detail"])
    stock.edit(counted, 409, acceptLoss="records:1:00000000")
    assert "The totals lack" in str(stock.edit(counted, acceptLoss=loss_in(refusal))["warnings"])
    reaches(stock, "units", {"A": 10, "B": 2})
    stock.post("replay", {})
    shop.write(shop.sales, {"sku": "B", "qty": 1})
    reaches(stock, "moves", {"A": 1, "B": 2})

    state = view["aggregate"]["stateTopic"]
    assert shop.writer.write(state, [{"key": "A", "value": "{}"}])
    assert state not in shop.account.get("topics", params={"tenant": shop.name}).text
    problem(shop.account.get(f"topics/{state}/records"), 403)
    problem(shop.account.call("DELETE", f"topics/{state}"), 409)
    assert "only shows its progress" in problem(shop.account.call("DELETE", f"groups/{view['group']}"), 409)["detail"]
    assert shop.account.call("DELETE", stock.path).status_code == 204
    until(lambda: shop.account.get(f"topics/{state}").status_code == 404, "the state is deleted")
    shop.get(f"topics/{stock.topic}")


def test_what_cannot_be_totalled_is_refused_with_a_way_out(shop: Shop) -> None:
    prices = shop.topic("prices", settings={"cleanup.policy": "compact"})
    shop.write(prices, {"sku": "A", "qty": 1})
    assert f"Query {prices}_current" in shop.refusal(f"SELECT sum(qty) AS n FROM {prices}", 409)
    assert "Flink" in shop.refusal(f"SELECT sku, count(*) AS n FROM {shop.sales} JOIN {shop.deliveries} USING (sku) GROUP BY sku", 409)
    assert "reads the output" in shop.refusal(shop.stock(having="ORDER BY units"), 409)
    assert "DATE or a TIMESTAMP" in shop.refusal(shop.stock(), 422, keep="30d")
    assert "no GROUP BY" in shop.refusal(f"SELECT sku FROM {shop.sales}", 422, keep="30d")
    assert "-state" in shop.refusal(shop.stock(), 422, name="stock-state")
    assert shop.get(f"tenants/{shop.name}/derived-topics")["items"] == []


@pytest.mark.long
def test_it_reads_no_change_event_and_no_masked_field(shop: Shop) -> None:
    changes = shop.topic("changes")
    shop.write(changes, {"sku": "A", "op": "c", "before": None, "after": {"qty": 1}, "source": {"connector": "postgresql"}})
    assert "would count each version" in shop.refusal(f"SELECT sum(after.qty) AS n FROM {changes}", 409)
    cards = shop.topic("cards", maskedFields=["holder"])
    shop.write(cards, {"sku": "A", "holder": "Ann"})
    assert "reads no masked field" in shop.refusal(f"SELECT holder, count(*) AS n FROM {cards} GROUP BY holder", 422)


@pytest.mark.long
def test_an_edit_keeps_the_inputs_the_key_and_the_columns_that_the_states_have_seen(shop: Shop) -> None:
    shop.write(shop.sales, {"sku": "B", "qty": 0.5})
    stock = Derived(shop, "stock", shop.stock())
    reaches(stock, "units", {"A": 7, "B": 1.5})
    for query in (shop.stock("sku AS article, sum(qty) AS units"), f"SELECT sku, sum(qty) AS units FROM {shop.sales} GROUP BY sku",
                  f"SELECT sku FROM {shop.deliveries}"):
        assert "create another derived topic" in stock.edit(query, 422)["detail"]
    # No record is left that has a fraction, or any field at all.
    shop.trim(shop.sales, 2)
    stock.edit(shop.stock(having="HAVING units < 5"))
    reaches(stock, "units", {"B": 1.5})


@pytest.mark.long
def test_the_output_has_a_schema_only_if_all_inputs_have_one(shop: Shop) -> None:
    returns, gifts = (Source(shop, name, {"sku": "string", "qty": "long"}) for name in ("returns", "gifts"))
    for other, has_schema in ((gifts.topic, True), (shop.sales, False)):
        query = f"SELECT sku, sum(qty) AS units FROM (SELECT sku, qty FROM {returns.topic} UNION ALL SELECT sku, qty FROM {other}) GROUP BY sku"
        assert bool(answered(shop.account.post(f"tenants/{shop.name}/derived/check", {"name": "all", "query": query}))["schema"]) == has_schema


@pytest.mark.long
def test_a_replay_from_a_time_or_after_an_erasure_needs_its_loss_accepted(shop: Shop) -> None:
    stock = Derived(shop, "stock", shop.stock())
    reaches(stock, "units", {"A": 7, "B": 2})
    time, loss = re.search(r"--from (\S+) --accept-loss (\S+)", stock.post("replay", {"from": "now"}, 409)["detail"]).groups()
    assert loss.startswith("records:3:")
    shop.write(shop.deliveries, {"sku": "C", "qty": 4})
    page = f"/teams/{shop.name}/derived-topics/stock"
    Pages(shop.portal.address, shop.account).submit(page, f"{page}/replay", confirm="stock", acceptLoss=loss, **{"from": time})
    reaches(stock, "units", {"C": 4})

    stock.post("pause")
    shop.write(shop.deliveries, {"sku": "C", "qty": 1})
    stock.post("replay", {"from": time})
    shop.trim(shop.deliveries, 3)
    stock.post("resume")
    assert "were deleted before the query read them" in stock.reaches("stopped")["cause"]

    shop.portal.node.myelin("topic", "alter", shop.sales, "--set", "myelin.erasure.subject=key")
    shop.portal.node.myelin("erase", "start", "--topic", shop.sales, "--subject", "A", "--yes")
    assert f"erasures have removed from {shop.sales}" in stock.post("replay", {}, 409)["detail"]


@pytest.mark.long
def test_groups_expire_until_an_edit_keeps_them_for_ever(shop: Shop, tmp_path: Path) -> None:
    today, old = (str(this_date() - timedelta(days=days)) for days in (0, 40))
    visits = shop.topic("visits")
    shop.write(visits, {"sku": "A", "day": old}, {"sku": "A", "day": today})
    query = f"SELECT day, count(*) AS n FROM {visits} GROUP BY day"
    monthly = f"SELECT make_date(year(day), month(day), 1) AS month, count(*) AS n FROM {visits} GROUP BY ALL"
    assert "when the period of 'month' ends" in shop.refusal(monthly, 422, keep="7d")
    assert "Cast all but one" in shop.refusal(f"SELECT day, day + 1 AS next, count(*) AS n FROM {visits} GROUP BY ALL", 422, keep="30d")
    # The second counts from the end of the day.
    daily = Derived(shop, "daily", query, keep="1s")
    reaches(daily, "n", {today: 1})
    until(lambda: daily.show()["aggregate"].get("skippedRows") == 1, facts=daily.show)

    tool = Tool(shop.portal, shop.account, tmp_path)
    assert tool.json("derived", "edit", daily.topic, f"{query} HAVING n > 0")["aggregate"]["keepMilliseconds"] == 1_000
    assert "only with a replay" in tool("derived", "edit", daily.topic, query, "--keep", "forever")
    tool("derived", "replay", daily.topic, "--yes")
    reaches(daily, "n", {old: 1, today: 1})


@pytest.mark.long
def test_a_file_declares_an_aggregate_and_accepts_the_loss_of_an_edit(shop: Shop, tmp_path: Path) -> None:
    tool, file = Tool(shop.portal, shop.account, tmp_path), tmp_path / "shop.yaml"

    def declare(total: str) -> dict[str, str]:
        query = f"SELECT _timestamp::DATE AS day, {total} AS n FROM {shop.deliveries} GROUP BY ALL"
        declared = {"name": f"{shop.name}.daily", "query": query, "keep": "30d"}
        file.write_text(yaml.safe_dump({"derivedTopics": [declared]}))
        return declared
    declared = declare("count(*)")
    tool("apply", "-f", str(file))
    tool("plan", "-f", str(file))
    exported = tool("export", shop.name)
    assert yaml.safe_load(exported)["derivedTopics"] == [declared] and "daily-state" not in exported

    shop.trim(shop.deliveries, 1)
    declare("sum(qty)")
    loss = loss_in(tool("plan", "-f", str(file), status=3))
    tool("apply", "-f", str(file), status=2)
    tool("apply", "-f", str(file), "--accept", loss)
    tool("plan", "-f", str(file))
