# SPDX-License-Identifier: Apache-2.0
"""The table of a topic with generated schemas and their evolutions has what was sent, for pyiceberg and for SQL."""

import os
from decimal import Decimal

import pytest
from pyiceberg.catalog import load_catalog

from harness.lake.schemas import FORMATS, Story
from harness.lake.workers import accept_splits
from harness.portal.tenant_clients import Team, answered
from harness.waiting import until

PORTAL_SETTINGS = {"myelin.sql.timeout.ms": 300_000}
SEED_COUNT = int(os.environ.get("LAKE_SEEDS", "30"))


def check(portal, seed):
    """With an even seed the table follows the versions, and with an odd one it is switched on after the last."""
    team, node = Team(portal, "shop"), portal.node
    stories = {team.topic(format): Story(seed, format) for format in FORMATS}

    def catch_up():
        for topic in stories:
            answered(team.account.call("PUT", f"topics/{topic}/table", {"lagSeconds": 1}))
        for topic, story in stories.items():
            until(lambda: team.get(f"topics/{topic}/table")["records"] == len(story.expected))

    for version in range(Story.version_count):
        for topic, story in stories.items():
            story.produce(node.bootstrap, node.registry, topic, version)
        if version == Story.version_count - 1 or version == 0 and seed % 2 == 0:
            catch_up()

    token = team.account.session.headers["authorization"].removeprefix("Bearer ")
    catalog = load_catalog("myelin", uri=f"{portal.address}/iceberg", token=token)
    for topic, story in stories.items():
        accept_splits(team.account, topic)
        name = topic.replace("-", "_")
        assert story.differences(catalog.load_table(name).scan().to_arrow().to_pylist(), is_pyiceberg=True) == [], topic
        answer = team.account.post("sql", {"query": f"SELECT * FROM {name}"}).json(parse_float=Decimal)
        assert "rows" in answer, answer
        assert story.differences([dict(zip(answer["columns"], row)) for row in answer["rows"]]) == [], topic
        assert team.account.call("DELETE", f"topics/{topic}/table?confirm=true").ok


@pytest.mark.long
@pytest.mark.parametrize("seed", range(SEED_COUNT))
def test_readers_get_what_was_sent_for_many_schemas(portal, seed):
    check(portal, seed)
