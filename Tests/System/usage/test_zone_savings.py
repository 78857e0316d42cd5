# SPDX-License-Identifier: Apache-2.0
"""A team sees which of a topic's traffic crosses zones, switches the topic to the store, and gets producer settings."""

import html
import json
import re
import subprocess
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from typing import Any

import pytest

from harness.cluster import STEADY, Cluster
from harness.metering import SETTINGS
from harness.node import BINARIES, clean_environment
from harness.portal.api import Account, Pages, numbers
from harness.portal.tenant_clients import Application, Team, answered, values
from harness.waiting import PATIENCE, until

VIA = "myelin.replication.via"


class Site:
    """A portal of two brokers in two racks."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster, self.address = cluster, cluster.node("portal", 1)["portal"]
        self.administrator = self.account()

    def account(self) -> Account:
        return Account(self.address, f"ann-{next(numbers)}@example.com")

    def topic_and_job(self, team: Team) -> tuple[str, Application]:
        """The topic comes last, so that a broker that knows it also accepts the job's login."""
        job = team.application("job")
        topic = team.topic("orders")
        self.cluster.until_known(topic)
        return topic, job


@pytest.fixture(scope="module")
def site(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Site]:
    settings = SETTINGS | STEADY | {
        "myelin.store.url": f"file://{tmp_path_factory.mktemp('savings')}/store", "default.replication.factor": 2,
        "offsets.topic.num.partitions": 1, "myelin.region": "eu-west", "myelin.store.region.name": "us-east"}
    with closing(Cluster(brokers=2, controllers=1, portals=1, racks=["a", "b"], settings=settings)) as cluster:
        site = Site(cluster.start())
        until(lambda: answered(site.administrator.get("environments"))["items"][0]["hasObjectStore"])
        until(lambda: "__usage" in cluster.metadata().topics, "the brokers count")
        yield site


def tool(team: Team, *arguments: str, status: int = 0) -> str:
    token = team.account.session.headers["authorization"].removeprefix("Bearer ")
    result = subprocess.run(
        [BINARIES / "myelin", *arguments], stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=PATIENCE,
        env=clean_environment({"MYELIN_PORTAL": team.account.address, "MYELIN_TOKEN": token}))
    assert result.returncode == status, result.stderr
    return result.stderr if status else result.stdout


def savings(team: Team, topic: str) -> dict[str, dict[str, Any]]:
    return {item["change"]: item for item in team.get(f"topics/{topic}/costs").get("savings", {}).get("items", [])}


def live(team: Team, topic: str) -> dict[str, Any]:
    return until(lambda: team.get(f"topics/{topic}").get("live"), "the cluster describes the topic")


def awaits_path(team: Team, topic: str, via: str | None) -> None:
    until(lambda: live(team, topic)["settings"].get(VIA) == via, f"{VIA} is {via}")


def test_a_topic_names_its_avoidable_traffic_to_its_team(site: Site) -> None:
    team = Team(site, "shop")
    topic, job = site.topic_and_job(team)
    assert not savings(team, topic)
    assert not job.write(topic, values(10))
    job.read(topic, 10, "daily", partition=0)
    until(lambda: list(savings(team, topic)) == ["readerRacks", "storeReplication", "producerZones"])
    for item in savings(team, topic).values():
        assert item["bytes"] > 0 and item["applications"] == [job.name] and "net" not in item
    assert re.search(rf"client.rack=ZONE .* too early +{job.name}", tool(team, "topic", "costs", topic))
    assert "UNKNOWN RACK" in tool(team, "usage", team.name)

    stranger = site.account()
    assert stranger.get(f"topics/{topic}/costs").status_code == 403
    assert "Traffic between zones" not in Pages(stranger.address, stranger).text(f"/topics/{topic}")
    pages = Pages(team.account.address, team.account)
    until(lambda: f"{VIA}=store" in html.unescape(pages.text(f"/topics/{topic}")))

    tool(team, "topic", "replication", topic, "--via", "store", "--yes")
    until(lambda: list(savings(team, topic)) == ["readerRacks", "producerZones"])


@pytest.mark.long
def test_the_tool_switches_a_topic_and_its_producer_settings_work(site: Site) -> None:
    team = Team(site, "shop")
    topic, job = site.topic_and_job(team)
    switch = ["topic", "replication", topic, "--via", "store"]
    assert "request timeout" in tool(team, *switch, status=2)
    assert "batch.size=262144" in tool(team, *switch, "--dry-run")
    assert "producerSettings" not in live(team, topic)

    printed = json.loads(tool(team, *switch, "--yes", "--output", "json"))["producerSettings"]
    until(lambda: live(team, topic).get("producerSettings") == printed)
    job.config |= printed["librdkafka"]
    until(lambda: not job.write(topic, values(1)) and team.get(f"tenants/{team.name}/usage")["total"]["storeReplicatedBytes"])
    tool(team, "topic", "replication", topic, "--via", "network")
    awaits_path(team, topic, None)


def test_a_switch_warns_of_producers_and_later_keys_suit_it(site: Site) -> None:
    team = Team(site, "shop")
    topic = team.topic("orders")
    site.cluster.until_known(topic)
    path, switch = f"topics/{topic}", {"settings": {VIA: "store"}}
    assert "socket.timeout.ms" in team.application("early").config
    assert "producerWarning" not in team.account.post(f"{path}/check", {"description": "Orders"}).json()
    assert "request timeout" in team.account.post(f"{path}/check", switch).json()["producerWarning"]
    assert "request timeout" in team.account.call("PATCH", path, {"settings": {VIA: " store"}}).json()["producerWarning"]
    assert "socket.timeout.ms" not in team.application("late").config


def test_keys_suit_a_topic_that_was_switched_without_the_portal(site: Site) -> None:
    team = Team(site, "shop")
    topic = team.topic("orders")
    site.cluster.until_known(topic)
    refused = site.cluster.myelin("topic", "alter", topic, "--set", f"{VIA}=Store", check=False)
    assert "is not allowed" in refused.stderr and "request timeout" not in refused.stderr
    assert "request timeout" in site.cluster.myelin("topic", "alter", topic, "--set", f"{VIA}= store").stderr
    awaits_path(team, topic, "store")
    # The other broker may learn of the switch later.
    until(lambda: "socket.timeout.ms" not in team.application(f"job{next(numbers)}").config)


def test_a_residency_refuses_the_switch_by_its_name(site: Site) -> None:
    team = Team(site, "shop")
    topic = team.topic("orders", residency="eu-*")
    site.cluster.until_known(topic)
    problem = answered(team.account.call("PATCH", f"topics/{topic}", {"settings": {VIA: "store"}}), 422)
    assert problem["field"] == VIA and "us-east" in problem["detail"]


def test_the_store_is_among_the_places_of_a_switched_topic(site: Site) -> None:
    topic = Team(site, "shop").topic("orders")
    site.cluster.until_known(topic)

    def places() -> list[tuple[str, str]]:
        graph = json.loads(site.cluster.myelin("topic", "copies", topic, "--graph", "--output", "json").stdout)
        return [(node["kind"], node["region"]) for node in graph["nodes"]]

    assert places() == [("topic", "eu-west")]
    site.cluster.myelin("topic", "alter", topic, "--set", f"{VIA}=store")
    until(lambda: places() == [("topic", "eu-west"), ("relay", "us-east")])


def test_the_form_sets_the_path_and_the_samples_follow(site: Site) -> None:
    team = Team(site, "shop")
    team.application("job")
    topic, pages = f"{team.name}.orders", Pages(team.account.address, team.account)
    pages.submit("/topics/new", "/topics/new", team=team.name, name="orders", **{VIA: "store"})
    site.cluster.until_known(topic)
    tuned = ['"socket.timeout.ms": "60000"', 'settings.put("batch.size", "262144")', "client.rack=ZONE"]
    until(lambda: all(line in html.unescape(pages.text(f"/topics/{topic}/connect")) for line in tuned))

    form = f"/topics/{topic}/edit"
    page = pages.text(form)
    assert '<option value="store" selected>' in page
    fields = {VIA: "", "cleanup.policy": "delete", "seen": html.unescape(re.findall(r'name="seen" value="([^"]+)"', page)[0])}
    pages.submit(form, form, **fields)
    awaits_path(team, topic, None)


def test_a_file_declares_the_path(site: Site, tmp_path: Path) -> None:
    team, file = Team(site, "shop"), tmp_path / "portal.yaml"
    file.write_text(f"topics:\n  - {{name: {team.name}.log, settings: {{{VIA}: store}}}}\n")
    tool(team, "apply", "-f", str(file))
    awaits_path(team, f"{team.name}.log", "store")
    until(lambda: f"{VIA}: store" in tool(team, "export"))
    wrong = team.account.call("PATCH", f"topics/{team.name}.log", {"settings": {VIA: "s3"}})
    assert answered(wrong, 422)["field"] == VIA
