# SPDX-License-Identifier: Apache-2.0
"""Lineage as brokers observe it: a pipeline of three teams, what each may see of it, and what is idle beside it."""

import time
from types import SimpleNamespace

import pytest

from harness.portal.tenant_clients import Team, answered, values
from harness.waiting import briefly, until

PORTAL_SETTINGS = {"myelin.usage.interval.ms": 200, "group.initial.rebalance.delay.ms": 0}


@pytest.fixture(scope="module")
def world(portal):
    """till → orders → check → scores → daily → totals → board. `audit` reads orders too, in two groups."""
    shop, risk, reports = (Team(portal, name) for name in ("shop", "risk", "reports"))
    orders, scores, totals = shop.topic("orders"), risk.topic("scores"), reports.topic("totals")
    till, audit, check = shop.application("till"), shop.application("audit"), risk.application("check")
    daily, board = reports.application("daily"), reports.application("board")
    shop.grant(check, orders)
    risk.grant(daily, scores)
    for writer, topic, reader, count in [(till, orders, check, 30), (check, scores, daily, 20), (daily, totals, board, 10)]:
        assert not writer.write(topic, values(count))
        reader.read(topic, count, "main")
    for group in ("first", "second"):
        audit.read(orders, 30, group)
    until(lambda: any(len(user["groups"]) == 2 for user in shop.get(f"topics/{orders}/lineage")["consumers"]))
    return SimpleNamespace(**locals())


def arrows(lineage):
    return {(edge["from"].partition(":")[2], edge["to"].partition(":")[2]): edge for edge in lineage["graph"]["edges"]}


def test_producers_and_consumers_have_their_volumes_and_groups(world):
    lineage = world.shop.get(f"topics/{world.orders}/lineage")
    [producer], [check, audit] = lineage["producers"], lineage["consumers"]
    assert (producer["application"], producer["principal"], producer["tenant"], producer["records"]) == (
        world.till.name, f"User:{world.till.name}", world.shop.name, 30)
    assert (check["application"], check["records"], check["group"]) == (world.check.name, 30, f"{world.risk.name}.main")
    assert check["bytes"] == producer["bytes"] > 0 and check["lastSeen"] >= producer["lastSeen"]
    assert audit["records"] == 60 and "group" not in audit
    assert audit["groups"] == [f"{world.shop.name}.first", f"{world.shop.name}.second"]


def test_the_graph_goes_as_deep_as_asked(world):
    def distances(topic, depth):
        nodes = world.portal.administrator.get(f"topics/{topic}/lineage", params={"depth": depth}).json()["graph"]["nodes"]
        return {node["name"]: node["distance"] for node in nodes}

    chain = [world.till.name, world.orders, world.check.name, world.scores, world.daily.name, world.totals, world.board.name]
    assert distances(world.scores, 1) == dict(zip(chain[1:6], range(-2, 3), strict=True))
    assert distances(world.orders, 3) == dict(zip(chain, range(-1, 6), strict=True)) | {world.audit.name: 1}
    assert answered(world.shop.account.get(f"topics/{world.orders}/lineage?depth=0"), 422)["field"] == "depth"


def test_each_tenant_sees_its_share(world):
    path = f"topics/{world.orders}/lineage"
    owners, users = arrows(world.shop.get(path)), arrows(world.risk.get(path))
    assert (world.orders, world.audit.name) in owners and set(users) == set(owners) - {(world.orders, world.audit.name)}
    onward = (world.check.name, world.scores)
    assert "records" not in owners[onward] and users[onward]["records"] == 20
    assert world.reports.account.get(path).status_code == 403
    assert world.risk.account.get(f"topics/{world.orders}/impact").status_code == 403


def test_impact_names_everybody_downstream(world):
    impact = world.shop.get(f"topics/{world.orders}/impact")
    assert [user["application"] for user in impact["producers"]] == [world.till.name]
    assert [(user["application"], user["reads"], user["hops"]) for user in impact["consumers"]] == [
        (world.check.name, world.orders, 1), (world.audit.name, world.orders, 1), (world.daily.name, world.scores, 2),
        (world.board.name, world.totals, 3)]
    assert [(topic["name"], topic["hops"]) for topic in impact["topics"]] == [(world.scores, 1), (world.totals, 2)]
    assert impact["tenants"] == [
        {"name": team.name, "contact": f"#{team.name}"} for team in (world.reports, world.risk, world.shop)]


def test_openlineage_has_a_job_for_each_application(world):
    [event] = world.risk.get(f"tenants/{world.risk.name}/openlineage")["items"]
    namespace = f"kafka://{world.check.config['bootstrap.servers']}"
    assert event["job"]["name"] == world.check.name and event["schemaURL"].endswith("OpenLineage.json#/$defs/JobEvent")
    assert event["inputs"] == [{"namespace": namespace, "name": world.orders}]
    assert event["outputs"] == [{"namespace": namespace, "name": world.scores}]
    assert event["job"]["facets"]["ownership"]["owners"] == [{"name": f"team:{world.risk.name}"}]
    first = answered(world.portal.administrator.get("openlineage", params={"limit": 4, "namespace": "kafka://k:9092"}))
    assert len(first["items"]) == 4 and first["next"] == "4"
    assert first["items"][0]["inputs"][0]["namespace"] == "kafka://k:9092"


def test_a_team_whose_grant_has_ended_learns_nothing_about_later_producers(portal):
    shop, reports = Team(portal, "shop"), Team(portal, "reports")
    orders, totals = shop.topic("orders"), reports.topic("totals")
    till, later, daily = shop.application("till"), shop.application("later"), reports.application("daily")
    request = shop.grant(daily, orders)
    assert not till.write(orders, values(3))
    daily.read(orders, 3, "main")
    assert not daily.write(totals, values(1))
    until(lambda: (till.name, orders) in arrows(reports.get(f"topics/{totals}/lineage")))

    answered(shop.account.post(f"requests/{request}/revoke"))
    assert not later.write(orders, values(2))
    until(lambda: (later.name, orders) in arrows(shop.get(f"topics/{orders}/lineage")))
    assert reports.account.get(f"topics/{orders}/lineage").status_code == 403
    assert set(arrows(reports.get(f"topics/{totals}/lineage"))) == {(orders, daily.name), (daily.name, totals)}


def test_a_topic_that_is_made_again_has_no_lineage_of_the_earlier_one(portal):
    team = Team(portal, "again")
    topic, old, new = team.topic("orders"), team.application("old"), team.application("new")

    def producers():
        return [(user["application"], user["records"]) for user in team.get(f"topics/{topic}/lineage")["producers"]]

    assert not old.write(topic, values(3))
    until(lambda: producers() == [(old.name, 3)])
    assert team.account.call("DELETE", f"topics/{topic}").status_code == 204
    team.topic("orders")
    assert producers() == team.get(f"topics/{topic}/impact")["producers"] == []
    assert not new.write(topic, values(2))
    until(lambda: producers() == [(new.name, 2)])


def test_idle_things_come_with_evidence_and_a_command(world):
    began = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
    team = Team(world.portal, "old")
    used, unused, awaited = (team.topic(name) for name in ("used", "unused", "awaited"))
    job, spare = team.application("job"), team.application("spare")
    answered(team.account.post(f"topics/{unused}/schemas/value/versions", {"schema": '"long"'}), 201)
    assert not job.write(used, values(1))
    job.read(used, 1, "it's over")
    consumer = spare.consumer(awaited, "waiting")
    until(lambda: consumer.poll(briefly(0.05)) or consumer.assignment())

    def idle():
        items = {(item["kind"], item["name"]): item for item in team.get("idle", seconds=1)["items"]}
        return "lastUsed" in items.get(("group", f"{team.name}.it's over"), {}) and items

    items = until(idle)
    consumer.close()
    assert {key: (item.get("command"), "lastUsed" in item) for key, item in items.items()} == {
        ("topic", unused): (None, False), ("topic", used): (None, True),
        ("group", f"{team.name}.it's over"): (f"myelin group delete '{team.name}.it'\\''s over'", True),
        ("application", job.name): (f"myelin app revoke {job.name}", True),
        ("application", spare.name): (f"myelin app revoke {spare.name}", False),
        ("subject", f"{unused}-value"): (f"myelin schema delete {unused}-value", False)}
    assert min(item["idleSince"] for item in items.values()) >= began
    # Nothing has been watched for a day.
    assert team.get("idle", days=1)["items"] == team.get("idle")["items"] == []
    everything = answered(world.portal.administrator.get("idle", params={"days": 0}))["items"]
    assert {item["tenant"] for item in everything} >= {team.name, world.shop.name}
    assert team.account.get("idle", params={"tenant": world.shop.name}).status_code == 404
