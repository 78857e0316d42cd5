# SPDX-License-Identifier: Apache-2.0
"""The commands of docs/guides/live-totals.md give what it shows. The later tests use the totals that they have left."""

import json
import re
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import requests

from harness import manual, needs
from harness.http_reads import value_of
from harness.node import BINARIES, ROOT, clean_environment
from harness.portal.api import Account, Pages, Portal
from harness.portal.api_world import LOOPBACK_HOOKS
from harness.portal.receivers import HookServer
from harness.portal.tenant_clients import answered
from harness.waiting import PATIENCE, until

PORTAL_SETTINGS = LOOPBACK_HOOKS
GUIDE = "live-totals.md"
LOOKUP, QUERY = "Look up a total by its key", "Query the totals with SQL"
SECTIONS = ["Load the files", "Keep the stock", "Add up sales for each five minutes", "Post a low-stock alert to a URL", LOOKUP, QUERY]
DEFAULT_REGISTRY, EXAMPLE_SERVER = "http://127.0.0.1:8081", "https://example.com"
STOCK_PAGE = "/teams/shop/derived-topics/stock"
MOMENT = re.compile(r"[\d-]{10}T[\d:]{8}Z")


class Retailer:
    """Has followed the guide, with an account that has no privileges."""

    def __init__(self, portal: Portal, hooks: HookServer, home: Path) -> None:
        self.portal, self.hooks = portal, hooks
        self.account: Account = portal.account()
        answered(self.account.post("tenants", {"name": "shop"}), 201)
        self.token = str(self.account.session.headers["authorization"]).removeprefix("Bearer ")
        self.variables = clean_environment({
            "XDG_CONFIG_HOME": str(home), "MYELIN_CLUSTER": portal.node.cluster, "MYELIN_PORTAL": portal.address,
            "MYELIN_TOKEN": self.token, "no_proxy": "127.0.0.1"})
        self.variables["PATH"] = f"{BINARIES.resolve()}:{self.variables['PATH']}"
        self.commands = [command for section in SECTIONS for command in manual.commands(GUIDE, section)]
        for command in self.commands:
            self.run(command)

    def run(self, command: str) -> str:
        command = command.replace(DEFAULT_REGISTRY, self.portal.node.registry).replace(EXAMPLE_SERVER, self.hooks.url)
        done = subprocess.run(
            ["bash", "-c", command], cwd=ROOT / "docs/examples/shop", env=self.variables, stdin=subprocess.DEVNULL,
            capture_output=True, text=True, timeout=PATIENCE, check=False)
        assert done.returncode == 0, command + done.stdout + done.stderr
        return done.stdout

    def sql(self, query: str) -> Any:
        return answered(self.account.post("sql", {"query": query}))

    def deliver(self, store: str, sku: str, qty: int) -> None:
        with requests.Session() as session:
            session.trust_env = False
            assert session.post(f"{self.portal.node.registry}/topics/shop.deliveries/events", json={"store": store, "sku": sku, "qty": qty}).ok

    def alerts(self) -> dict[str, int | None]:
        records = [record for post in self.hooks.at("/stock") for record in post.body["records"]]
        return {record["key"]: record.get("value") and json.loads(record["value"])["units"] for record in records}


@pytest.fixture(scope="module")
def shop(portal: Portal, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Retailer]:
    needs.program("curl", "psql")
    with HookServer() as hooks:
        yield Retailer(portal, hooks, tmp_path_factory.mktemp("home"))


def test_ten_commands_give_the_five_results(shop: Retailer) -> None:
    def prints_what_it_shows(section: str) -> None:
        """On a busy machine, the first totals can take longer than `derived create` waits."""
        (command,), shown = manual.commands(GUIDE, section), manual.blocks(GUIDE, section, "text")[0]
        until(lambda: MOMENT.sub("", shop.run(command)).strip() == MOMENT.sub("", shown).strip(), section, lambda: shop.run(command))

    assert len(shop.commands) == 10
    prints_what_it_shows(LOOKUP)
    prints_what_it_shows(QUERY)
    until(lambda: shop.alerts() == {"Oslo/B2": 6, "Rome/B1": 7}, "the alerts are posted", lambda: str(shop.alerts()))
    takings = "SELECT strftime(period, '%H:%M'), cents FROM shop.takings WHERE category = 'coffee' ORDER BY period"
    until(lambda: shop.sql(takings)["rows"] == [["10:00", 3_180], ["10:05", 690], ["10:10", 1_380]], "the late sale counts in its period")


def test_the_page_marks_the_cell_that_has_changed(shop: Retailer) -> None:
    pages = Pages(shop.portal.address, shop.account)
    # The page leaves out a part that is slow.
    until(lambda: "Rome A1 37" in pages.words(STOCK_PAGE))
    page = until(lambda: "/topics/shop.stock/keys/Oslo/A1" in (page := pages.text(STOCK_PAGE)) and page)
    assert 'class="changed"' not in page
    assert "and shop.sales" in pages.words("/derived-topics")
    (source,) = re.findall(r'id="groups" data-refresh="([^"]+)"', page)

    shop.deliver("Rome", "B1", 30)

    def marked() -> list[str]:
        return re.findall(r'class="changed">([^<]*)', pages.session.get(shop.portal.address + source, headers={"Refresh-Part": "groups"}).text)

    assert until(marked) == ["37"]
    until(lambda: shop.alerts()["Rome/B1"] is None, "the alert ends")


def test_the_editor_says_where_order_by_belongs(shop: Retailer) -> None:
    pages, path = Pages(shop.portal.address, shop.account), "/derived-topics/new"
    (csrf,) = set(re.findall(r'name="csrf" value="(\w+)"', pages.text(path)))
    form = {"csrf": csrf, "team": "shop", "name": "sold", "query": "SELECT sku, sum(qty) AS qty FROM shop.sales GROUP BY sku"}
    assert "Remove ORDER BY" in pages.session.post(shop.portal.address + path, data=form | {"query": form["query"] + " ORDER BY qty LIMIT 3"}).text
    assert pages.session.post(shop.portal.address + path, data=form).url.endswith("/teams/shop/derived-topics/sold")


def test_an_aggregate_without_rows_has_its_columns(shop: Retailer) -> None:
    shop.run("myelin derived create shop.huge 'SELECT sku, sum(qty) AS qty FROM shop.sales GROUP BY sku HAVING sum(qty) > 1000'")
    answer = shop.sql("SELECT * FROM shop.huge WHERE qty > 0")
    assert (answer["columns"], answer["types"], answer["rows"]) == (["sku", "qty"], ["VARCHAR", "BIGINT"], [])


def test_the_name_means_the_latest_rows_in_every_case(shop: Retailer) -> None:
    def check() -> Any:
        answer = shop.sql("SELECT * FROM shop.stock WHERE store = 'Oslo' AND sku = 'A1'")
        assert (answer["columns"], answer["rows"]) == (["store", "sku", "units"], [["Oslo", "A1", 23]])
        return answer

    shop.deliver("Oslo", "A1", 5)
    until(lambda: value_of(shop.portal.node.registry, "shop.stock", "Oslo/A1")["units"] == 23)
    until(lambda: not check().get("warnings"), facts=check)

    psql = f"PGPASSWORD={shop.token} psql -h 127.0.0.1 -p {shop.portal.node.sql_port} -U {shop.account.email} production -Atc"
    assert shop.run(f"{psql} 'SELECT count(*) FROM shop.stock'") == "8\n"
    columns = "SELECT column_name FROM information_schema.columns WHERE table_name = 'stock' ORDER BY ordinal_position"
    assert shop.run(f'{psql} "{columns}"').split() == ["store", "sku", "units"]

    answered(shop.account.call("PUT", "topics/shop.stock/table", {"lagSeconds": 1}))
    until(lambda: answered(shop.account.get("topics/shop.stock/table"))["currentTable"].get("records") == 8, "the worker has the state")
    assert "shop.stock_current" in Pages(shop.portal.address, shop.account).text("/topics/shop.stock/table?reader=duckdb").partition("ATTACH")[2]
    check()
    shop.run("myelin derived pause shop.stock")
    assert "its query is paused" in check()["warnings"][0]
    shop.run("myelin derived delete shop.stock --yes")
    assert not check().get("warnings")
    assert shop.account.call("DELETE", "topics/shop.stock/table", params={"confirm": "true"}).ok
    check()
