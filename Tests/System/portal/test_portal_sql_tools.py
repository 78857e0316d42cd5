# SPDX-License-Identifier: Apache-2.0
"""The SQL page tells tools how to connect, and what it tells them works (docs/guides/sql-tools.md)."""

import html
import re
import subprocess
from contextlib import closing
from pathlib import Path

import pytest
import yaml

from harness import needs
from harness.cluster import Cluster
from harness.node import BINARIES, clean_environment
from harness.portal.api import Account, Pages, Portal
from harness.portal.tenant_clients import Team, answered
from harness.ports import free_ports
from harness.waiting import PATIENCE


def examples(address: str, account: Account) -> dict[str, str]:
    """The texts to copy, by their headings."""
    page = Pages(address, account).text("/sql/connect")
    sections = (re.search(r"<h2>(.+?)</h2>.*<pre[^>]*>(.*?)</pre>", part, re.S) for part in page.split("<section"))
    return {found[1]: html.unescape(found[2]) for found in sections if found}


def token_for_sql(team: Team) -> str:
    return answered(team.account.post(f"tenants/{team.name}/tokens", {"name": "dashboards", "sql": True}), 201)["token"]


def psql(command: str, token: str, folder: Path, query: str = "SELECT 6 * 7") -> str:
    needs.program("psql")
    done = subprocess.run(
        ["bash", "-c", f"{command} -XAtwc '{query}'"], cwd=folder, env=clean_environment({"PGPASSWORD": token}),
        capture_output=True, text=True, timeout=PATIENCE, check=False)
    return (done.stdout + done.stderr).strip()


def own_token(account: Account) -> str:
    return account.session.headers["authorization"].removeprefix("Bearer ")


def test_the_examples_connect_as_the_person_and_as_the_team(portal: Portal, tmp_path: Path) -> None:
    team = Team(portal, "shop")
    orders = team.topic("orders")
    answered(team.account.post(f"topics/{orders}/records", {"value": '{"total": 12}'}), 201)
    pages = Pages(portal.address, team.account)
    assert 'href="/sql/connect"' in pages.text("/sql") and f'data-table="{orders}"' in pages.text("/sql")
    assert "total" in pages.text(f"/sql/columns?table={orders}")
    assert "only tools on its own machine" in pages.text("/sql/connect")

    shown, query = examples(portal.address, team.account), f"SELECT sum(total) FROM {orders}"
    assert psql(shown["psql"], own_token(team.account), tmp_path, query) == "12"
    assert psql(f"psql '{shown['Superset'].replace('TOKEN', token_for_sql(team))}'", "", tmp_path, query) == "12"
    [source] = yaml.safe_load(shown["Grafana"])["datasources"]
    assert f"//{source['user']}:TOKEN@{source['url']}/{source['jsonData']['database']}?" in shown["Superset"]


@pytest.mark.long
def test_the_page_can_be_read_by_everybody(portal: Portal, browser) -> None:
    account = Team(portal, "shop").account
    second = Team(portal, "stock", account)
    browser.sign_in(account)
    browser.visit("/sql")
    browser.click("=Connect a tool")
    browser.click(f"={second.name}")
    assert f"myelin tenant token create {second.name} dashboards --sql" in browser.text()
    browser.examine("sql-connect")


@pytest.mark.long
def test_a_portal_without_the_port_shows_no_connection() -> None:
    with closing(Portal(**{"myelin.portal.sql.port": -1})) as portal:
        pages = Pages(portal.address, portal.administrator)
        assert "Connect a tool" not in pages.text("/sql") + pages.text("/sql/connect")


@pytest.mark.long
def test_tools_verify_the_portal_also_if_a_proxy_ends_the_tls_of_browsers(tmp_path: Path) -> None:
    with closing(Cluster(brokers=1, controllers=1, portals=1, secure=True)) as cluster:
        node = cluster.start().node("portal", 1)
        ann = Account(node["portal"], "ann@example.com", authorities=str(cluster.directory / "ca.pem"))
        shown = examples(node["portal"], ann)
        (tmp_path / "myelin-ca.pem").write_text(shown["Certificate"])
        assert f"@{node['sql']}/" in shown["psql"] and "sslmode=verify-full" in shown["psql"]
        assert psql(shown["psql"], own_token(ann), tmp_path) == "42"

        port, sql_port, admin_port = free_ports(3)
        settings = yaml.safe_load(Path(node["config"]).read_text()) | {
            "myelin.portal.address": "https://portal.example.org", "myelin.portal.port": port,
            "myelin.portal.sql.port": sql_port, "myelin.admin.port": admin_port, "log.dirs": tmp_path / "data"}
        del settings["myelin.portal.ssl.keystore.location"]
        flags = [f"--set={name}={value}" for name, value in settings.items()]
        with subprocess.Popen([BINARIES / "myelin-portal", *flags], stdout=subprocess.PIPE, text=True, env=clean_environment()) as proxied:
            try:
                assert any("ready" in line for line in proxied.stdout or [])
                command = shown["psql"].replace(node["sql"], f"127.0.0.1:{sql_port}")
                assert psql(command, own_token(ann), tmp_path) == "42"
                assert "has to use TLS" in psql(command.replace("verify-full", "disable"), own_token(ann), tmp_path)
            finally:
                proxied.kill()
