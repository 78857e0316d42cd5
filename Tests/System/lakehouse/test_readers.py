# SPDX-License-Identifier: Apache-2.0
"""Each reader returns what was produced, for generated schemas and their evolutions. LAKE_SEEDS=5 makes more of them."""

import os
from contextlib import ExitStack, closing
from dataclasses import dataclass
from decimal import Decimal

import pytest

from harness.lake.schemas import FORMATS, Story
from harness.lake.workers import accept_splits
from harness.object_store import Bucket, S3Server
from harness.portal.api import Portal
from harness.portal.tenant_clients import Team, answered
from harness.waiting import until
from lakehouse.readers import Catalog, DuckDB, PyIceberg, Spark, Trino, reference_catalog

SEEDS = range(int(os.environ.get("LAKE_SEEDS", "1")))


@dataclass
class Lake:
    catalog: Catalog
    # By the names of their tables.
    stories: dict[str, Story]
    empty_table: str


def filled(name: str, portal: Portal, formats: list[str], endpoint: str | None = None) -> Lake:
    """Each version of a schema has its own commit, so the tables have files of all versions, and merged ones."""
    team, stories = Team(portal, "shop"), {f"{format}{seed}": Story(seed, format) for format in formats for seed in SEEDS}
    topics = {table: team.topic(table) for table in [*stories, "unused"]}
    for topic in topics.values():
        answered(team.account.call("PUT", f"topics/{topic}/table", {"lagSeconds": 1}))
    for version in range(Story.version_count):
        for table, story in stories.items():
            story.produce(portal.node.bootstrap, portal.node.registry, topics[table], version)
        for table, story in stories.items():
            path, count = f"topics/{topics[table]}/table", len(story.expected)
            until(lambda: team.get(path)["records"] == count, facts=lambda: team.get(path))
    for table in stories:
        accept_splits(team.account, topics[table])
    token = team.account.session.headers["authorization"].removeprefix("Bearer ")
    catalog = Catalog(name, f"{portal.address}/iceberg", token, endpoint=endpoint)
    return Lake(catalog, {topics[table]: story for table, story in stories.items()}, topics["unused"])


@pytest.fixture(scope="module")
def lakes(tmp_path_factory):
    with ExitStack() as stack:
        company = stack.enter_context(closing(reference_catalog(tmp_path_factory.mktemp("company"))))
        s3 = stack.enter_context(closing(S3Server()))
        bucket, endpoint = stack.enter_context(closing(Bucket(s3))), f"http://127.0.0.1:{s3.port}"
        with_folder = stack.enter_context(closing(Portal(**{"myelin.lake.catalog.url": company.url})))
        settings = {"myelin.lake.url": f"s3://{bucket.name}/lake", "myelin.store.endpoint": endpoint}
        with_bucket = stack.enter_context(closing(Portal(**settings)))
        folder = filled("folder", with_folder, FORMATS)
        copied = Lake(Catalog("company", company.url, "unchecked"), folder.stories, folder.empty_table)
        reader = PyIceberg([copied.catalog], tmp_path_factory.mktemp("waiting"))
        for table, story in copied.stories.items():
            until(lambda: len(reader.rows(copied.catalog, table)) == len(story.expected), "the company's catalog has caught up")
        yield {"folder": folder, "company": copied, "bucket": filled("bucket", with_bucket, ["avro"], endpoint)}


@pytest.fixture(scope="module", params=[PyIceberg, DuckDB, Spark, Trino], ids=lambda kind: kind.__name__)
def reader(request, lakes, tmp_path_factory):
    with closing(request.param([lake.catalog for lake in lakes.values()], tmp_path_factory.mktemp("reader"))) as reader:
        yield reader


def test_a_reader_returns_the_records_as_they_were_produced(reader, lakes):
    is_pyiceberg = isinstance(reader, PyIceberg)
    # PyPI does not have Iceberg's AWS bundle, so docs/guides/tables.md lists Spark with a bucket as not tested.
    for place in ["folder", "company"] if isinstance(reader, Spark) else lakes:
        lake = lakes[place]
        found = {
            table: story.differences(reader.rows(lake.catalog, table), is_pyiceberg)[:5]
            for table, story in lake.stories.items()}
        assert not any(found.values()), (place, found)
        assert reader.rows(lake.catalog, lake.empty_table) == [], place


def test_a_filter_that_skips_files_misses_no_row(reader, lakes, tmp_path):
    lake = lakes["folder"]
    for table in lake.stories:
        rows = PyIceberg([lake.catalog], tmp_path).rows(lake.catalog, table)
        middle = sorted(row["_timestamp"] for row in rows)[len(rows) * 3 // 4]
        filters = {
            f"_timestamp >= {reader.moment.format(middle)}": [row for row in rows if row["_timestamp"] >= middle],
            "_partition = 0 AND _error IS NOT NULL": [row for row in rows if row["_error"]]}
        for name in filter(str.isidentifier, rows[0].keys() - {"_partition"}):
            if kinds := {type(row[name]) for row in rows} & {int, float, Decimal}:
                # Trino 434 fails on the statistics of such a column that was widened, and uses none for an expression.
                plus = " + 0" if isinstance(reader, Trino) and kinds & {float, Decimal} else ""
                where = f"{reader.column.format(name)}{plus} < {'25.00' if Decimal in kinds else 25}"
                filters[where] = [row for row in rows if row[name] is not None and row[name] < 25]
        for where, expected in filters.items():
            offsets = [row["_offset"] for row in reader.rows(lake.catalog, table, where)]
            assert sorted(offsets) == sorted(row["_offset"] for row in expected), f"{table} WHERE {where}"
