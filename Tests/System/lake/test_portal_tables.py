# SPDX-License-Identifier: Apache-2.0
"""A team switches a table on, others find it in the catalog, and it appears in the terms, the lineage and the bill."""

import json

import pytest
import requests
from pyiceberg.catalog import load_catalog
from pyiceberg.exceptions import ForbiddenError, NoSuchTableError

from harness.portal.api import Pages
from harness.portal.command_line import tool
from harness.portal.products import described_topic, published
from harness.portal.tenant_clients import Team, answered
from harness.today import this_month
from harness.waiting import until

PORTAL_SETTINGS = {"myelin.audit.enable": "true"}


def token(account):
    return account.session.headers["authorization"].removeprefix("Bearer ")


def catalog(portal, account):
    return load_catalog("myelin", uri=f"{portal.address}/iceberg", token=token(account))


def test_a_person_asks_for_a_product_and_reads_its_table_until_the_access_ends(portal):
    shop, analyst = Team(portal, "shop"), portal.account()
    topic, _ = described_topic(shop, "paid-orders.eu")
    product, path, name = published(shop, "sales", [topic]), f"topics/{topic}/table", f"{shop.name}.paid_orders_eu"
    assert shop.account.post(f"topics/{topic}/records", {"value": json.dumps({"orderId": "7", "store": "Oslo"})}).ok
    made = answered(shop.account.call("PUT", path, {"lagSeconds": 1}))
    assert f"{made['namespace']}.{made['name']}" == name
    until(lambda: shop.get(path)["records"] == 1)
    assert {"name": "store", "type": "string"} in shop.get(path)["columns"]

    theirs = catalog(portal, analyst)
    assert not theirs.list_namespaces() and "columns" not in answered(analyst.get(path))
    with pytest.raises(ForbiddenError, match="access to topic"):
        theirs.load_table(name)
    answered(analyst.post(f"topics/{topic}/access", {"operation": "write", "purpose": "x"}), 422)
    request = answered(analyst.post(f"products/{product}/access", {"purpose": "SQL"}), 202)["request"]
    assert answered(shop.account.get(f"requests/{request}"))["person"] == analyst.email
    answered(shop.account.post(f"requests/{request}/approve"))
    assert theirs.list_namespaces() == [(shop.name,)] and theirs.list_tables(shop.name) == [tuple(name.split("."))]
    for _ in range(2):
        assert theirs.load_table(name).scan().to_arrow()["store"].to_pylist() == ["Oslo"]
    assert theirs.table_exists(name) and not theirs.table_exists(f"{shop.name}.other")
    with pytest.raises(NoSuchTableError):
        theirs.load_table(f"{shop.name}.other")
    refusal = analyst.session.delete(f"{portal.address}/iceberg/v1/production/namespaces/{shop.name}/tables/paid_orders_eu")
    assert refusal.status_code == 403 and "read-only" in refusal.json()["error"]["message"]
    assert requests.get(f"{portal.address}/iceberg/v1/config").json()["error"]["type"] == "NotAuthorizedException"
    until(lambda: [len(portal.audit("--action", "LoadTable", "--outcome", one)) for one in ("denied", "done")] == [1, 1])
    assert "catalog.load_table" in Pages(portal.address, analyst).text(f"/topics/{topic}/table")

    assert f"table:{name}" in [node["id"] for node in shop.get(f"topics/{topic}/lineage")["graph"]["nodes"]]
    month = f"tenants/{shop.name}/statements/{this_month()}"
    until(lambda: {"tableStorage", "tableReads"} <= {line["meter"] for line in shop.get(month)["lines"]})

    assert "deletes 1 row" in answered(shop.account.call("DELETE", path), 409)["detail"]
    assert analyst.email in answered(shop.account.call("DELETE", f"{path}?confirm=true"), 409)["detail"]
    rebuild = f"{path}/rebuild"
    assert "deletes 1 row" in answered(shop.account.post(rebuild), 409)["detail"]
    portal.node.myelin("topic", "trim", topic, "--before", "end", "--yes")
    assert analyst.email in answered(shop.account.post(f"{rebuild}?confirm=true"), 409)["detail"]
    assert "deletes 1 row" in answered(portal.administrator.post(rebuild), 409)["detail"]
    answered(shop.account.post(f"requests/{request}/revoke"))
    with pytest.raises(ForbiddenError):
        theirs.load_table(name)
    assert tool(portal, shop.account, "table", "delete", topic, "--yes").returncode == 0
    answered(shop.account.get(path), 404)


@pytest.mark.long
def test_a_file_declares_tables_and_the_catalog_gives_them_in_pages(portal, tmp_path):
    team, file = Team(portal, "desk"), tmp_path / "desk.yaml"
    file.write_text(f"""
topics:
  - {{name: {team.name}.a-b, partitions: 1, table: {{name: first, lagSeconds: 5}}}}
  - {{name: {team.name}.a.b, partitions: 1}}
  - {{name: {team.name}.a_c, partitions: 1, table: true}}
products:
  - {{name: {team.name}.all, topics: [a-b, a.b], table: {{lagSeconds: 30}}}}
""")
    applied = tool(portal, team.account, "apply", "-f", str(file))
    assert applied.returncode == 0, applied.stdout + applied.stderr
    listed = json.loads(tool(portal, team.account, "table", "list", "--output", "json").stdout)["tables"]
    assert [(one["name"], one["lagSeconds"]) for one in listed] == [("a_b", 30), ("a_c", 60), ("first", 5)]
    file.write_text(tool(portal, team.account, "export").stdout)
    assert "first" in file.read_text() and tool(portal, team.account, "plan", "-f", str(file)).returncode == 0

    def page(after):
        address = f"{portal.address}/iceberg/v1/namespaces/{team.name}/tables"
        answer = answered(team.account.session.get(address, params={"pageToken": after, "pageSize": 2}))
        return [one["name"] for one in answer["identifiers"]], answer["next-page-token"]

    names, after = page("")
    assert names == ["a_b", "a_c"] and page(after) == (["first"], None)
