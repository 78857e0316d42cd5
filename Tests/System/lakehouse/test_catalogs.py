# SPDX-License-Identifier: Apache-2.0
"""Tables in moto's Glue and in Iceberg's own REST catalog, and vended credentials. No client gets an address of AWS."""

import os
import subprocess
import sys
from collections.abc import Callable, Iterator
from contextlib import closing, suppress
from pathlib import Path
from typing import Any

import pytest
import requests
from pyiceberg.catalog import load_catalog
from pyiceberg.exceptions import NoSuchPropertyException, NoSuchTableError

from harness.lake.sales import filled, trim, write
from harness.lake.workers import Table
from harness.node import ROOT
from harness.object_store import KEY_ID, REGION, SECRET_KEY, Bucket, S3Server
from harness.portal.api import Portal
from harness.portal.tenant_clients import Team, answered
from harness.ports import free_ports
from harness.waiting import PATIENCE, until
from lakehouse.readers import Catalog, DuckDB, Trino, reference_catalog

MOTO = ROOT / ".build" / "moto-python"
sys.path.append(str(next(MOTO.glob("lib/*/site-packages"))))


@pytest.fixture(scope="module")
def s3() -> Iterator[S3Server]:
    with closing(S3Server()) as server:
        yield server


@pytest.fixture
def lake(s3: S3Server) -> Iterator[dict[str, str]]:
    """The settings of a lake in a new bucket."""
    with closing(Bucket(s3)) as bucket:
        yield {
            "myelin.lake.url": f"s3://{bucket.name}/lake", "myelin.store.endpoint": f"http://127.0.0.1:{s3.port}",
            "myelin.store.region": REGION}


@pytest.fixture(scope="module")
def moto() -> Iterator[str]:
    (port,) = free_ports(1)
    url = f"http://127.0.0.1:{port}"

    def is_ready() -> bool:
        with suppress(requests.ConnectionError):
            return requests.get(f"{url}/moto-api/", timeout=PATIENCE).ok
        return False

    command = [MOTO / "bin" / "python", "-m", "moto.server", "-H", "127.0.0.1", "-p", str(port)]
    with subprocess.Popen(command, env=os.environ | {"AWS_ENDPOINT_URL": url}) as process:
        try:
            until(is_ready)
            yield url
        finally:
            process.kill()


def glue_client(moto: str, lake: dict[str, str]) -> Any:
    return load_catalog("glue", **{
        "type": "glue", "glue.endpoint": moto, "s3.endpoint": lake["myelin.store.endpoint"], "client.region": REGION,
        "client.access-key-id": KEY_ID, "client.secret-access-key": SECRET_KEY})


def glue_portal(moto: str, lake: dict[str, str]) -> Portal:
    return Portal(**lake, **{"myelin.lake.catalog.type": "glue", "myelin.lake.catalog.url": moto})


def until_served(catalog: Any, table: Table, history: int | None, current: int | None, has_cards: bool = True) -> None:
    """Waits for these numbers of rows in the table and its current state. None stands for a table that cannot be read."""
    def seen(name: str) -> list[bool] | None:
        try:
            return [bool(row.get("card")) for row in catalog.load_table(name).scan().to_arrow().to_pylist()]
        except (NoSuchPropertyException, NoSuchTableError, FileNotFoundError):
            return None

    for name, count in ((table.name, history), (f"{table.name}_current", current)):
        until(lambda: seen(name) == (None if count is None else [has_cards] * count), f"{name} has {count} rows", lambda: (seen(name), table.describe()))


def follow_masks(portal: Portal, catalog: Any, identity: Callable[[str], object]) -> None:
    """`identity` gives what a drop of a table would change."""
    shop = Team(portal, "shop")
    topic, table = filled(portal.node, shop, "ann", "bob", "ann")
    answered(shop.account.call("PUT", table.path, {"current": True}))
    until_served(catalog, table, 3, 2)
    names = [table.name, f"{table.name}_current"]
    before = list(map(identity, names))

    def mask(*fields: str) -> None:
        answer = answered(shop.account.call("PATCH", f"topics/{topic}", {"maskedFields": fields}), 200 if fields else 409)
        if not fields:
            answered(portal.administrator.post(f"requests/{answer['request']}/approve"))

    # Only the table has the cards now, so it waits for a decision.
    trim(portal.node, topic)
    mask("card")
    table.loss()
    until_served(catalog, table, None, None)
    table.until(state="withheld", warnings=[])
    mask()
    until_served(catalog, table, 3, 2)
    write(portal.node, topic, "cy")
    until_served(catalog, table, 4, 3)
    mask("card")
    table.accept_loss()
    until_served(catalog, table, 4, 3, has_cards=False)
    assert list(map(identity, names)) == before

    assert shop.account.call("DELETE", f"{table.path}?confirm=true").ok
    until(lambda: not catalog.list_tables(shop.name))


def test_a_rest_catalog_keeps_its_tables_through_masks(tmp_path: Path) -> None:
    with closing(reference_catalog(tmp_path)) as company, closing(Portal(**{"myelin.lake.catalog.url": company.url})) as portal:
        catalog = load_catalog("company", uri=company.url)
        follow_masks(portal, catalog, lambda name: catalog.load_table(name).metadata.table_uuid)


def test_glue_keeps_its_tables_through_masks(moto: str, lake: dict[str, str]) -> None:
    catalog = glue_client(moto, lake)

    def created(name: str) -> object:
        database, table = name.split(".")
        return catalog.glue.get_table(DatabaseName=database, Name=table)["Table"]["CreateTime"]

    with closing(glue_portal(moto, lake)) as portal:
        follow_masks(portal, catalog, created)


def test_trino_reads_from_glue_once_the_name_is_free(moto: str, lake: dict[str, str], tmp_path: Path) -> None:
    glue = glue_client(moto, lake).glue
    with closing(glue_portal(moto, lake)) as portal:
        shop = Team(portal, "shop")
        glue.create_database(DatabaseInput={"Name": shop.name})
        glue.create_table(DatabaseName=shop.name, TableInput={"Name": "sales", "Owner": "finance"})
        theirs = glue.get_tables(DatabaseName=shop.name)["TableList"]
        _, table = filled(portal.node, shop, "ann")
        until(lambda: "another table of this name" in str(table.describe()["warnings"]), facts=table.describe)
        assert glue.get_tables(DatabaseName=shop.name)["TableList"] == theirs
        glue.delete_table(DatabaseName=shop.name, Name="sales")
        table.until(warnings=[])
    catalog = Catalog("glue", moto, "", endpoint=lake["myelin.store.endpoint"], is_glue=True)
    with closing(Trino([catalog], tmp_path)) as trino:
        assert [(row["customer"], row["_partition"]) for row in trino.rows(catalog, table.name)] == [("ann", 0)]


def test_duckdb_reads_with_vended_credentials_alone(lake: dict[str, str], tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    endpoint = lake["myelin.store.endpoint"]
    vending = {"myelin.lake.vending.role.arn": "arn:minio:iam:::role/readers", "myelin.lake.vending.endpoint": endpoint}
    with closing(Portal(**lake, **vending)) as portal:
        monkeypatch.setenv("AWS_ACCESS_KEY_ID", "unknown")
        shop = Team(portal, "shop")
        _, table = filled(portal.node, shop, "ann", "bob", "ann")
        answered(shop.account.call("PUT", table.path, {"current": True}))
        until(lambda: shop.account.session.head(f"{portal.address}/iceberg/v1/namespaces/{shop.name}/tables/sales_current").ok)
        token = shop.account.session.headers["authorization"].removeprefix("Bearer ")
        catalog = Catalog("vended", f"{portal.address}/iceberg", token, endpoint=endpoint, vends=True)
        reader = DuckDB([catalog], tmp_path)
        assert [len(reader.rows(catalog, table.name + suffix)) for suffix in ("", "_current")] == [3, 2]
