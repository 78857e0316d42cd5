# SPDX-License-Identifier: Apache-2.0
"""A topic, its tier, its mirrors and its dead letters stay in the regions that it names, and refusals are audited."""

import json
import subprocess
from contextlib import closing

import pytest
from confluent_kafka import Consumer, KafkaError, TopicCollection, TopicPartition
from confluent_kafka.admin import AdminClient

from harness import links
from harness.links import Site
from harness.node import clean_environment
from harness.portal.api import Pages, Portal
from harness.portal.tenant_clients import Team, answered
from harness.protocol.share_wire import Member
from harness.waiting import PATIENCE, briefly, until

RESIDENCY = "myelin.residency"


@pytest.fixture(scope="module")
def home():
    """In eu-west, with an object store in America."""
    with closing(Site("eu-west", settings={"myelin.audit.enable": "true", "myelin.store.region.name": "us-east"})) as site:
        yield site.start()


@pytest.fixture(scope="module")
def abroad():
    with closing(Site("us-east")) as site:
        yield site.start()


def refusal(site, *words):
    result = site.myelin(*words, check=False)
    assert result.returncode != 0, result.stdout
    return result.stderr + result.stdout


def audited(site, topic, action, outcome):
    """Waits for such entries of the audit log, and returns their details."""
    def details():
        found = site.myelin("audit", "search", "--resource", f"topic:{topic}", "--output", "json", check=False)
        entries = [json.loads(line) for line in found.stdout.splitlines()]
        return [one["status_detail"] for one in entries if (one["activity_name"], one["status_code"]) == (action, outcome)]
    return until(details, f"{action} of {topic} is audited as {outcome}")


def copies(site, topic):
    return [(one["link"], one["region"]) for one in links.tool(site, "link", "status")["copies"] if one["topic"] == topic]


def fetch_error(site, topic, **settings):
    """The code of the first answer to a consumer; None if that is a record."""
    with closing(Consumer(links.quiet(site) | {"group.id": "residency", "enable.auto.commit": False} | settings)) as consumer:
        consumer.assign([TopicPartition(topic, 0, 0)])
        error = until(lambda: consumer.poll(briefly(0.2)), "an answer").error()
        return error and error.code()


def test_a_topic_and_its_tier_stay_inside(home):
    assert "broker 1 is in region eu-west" in refusal(home, "topic", "create", "alien", "--set", f"{RESIDENCY}=us-*")
    home.myelin("topic", "create", "local", "--set", f"{RESIDENCY}=EU-*, ch-north")
    assert "object store of broker 1 is in region us-east" in refusal(
        home, "topic", "alter", "local", "--set", "remote.storage.enable=true")
    assert "remote.storage.enable" in audited(home, "local", "ConfigAlter", "failed")[0]
    home.myelin("topic", "create", "tiered", "--set", "remote.storage.enable=true")
    assert "object store" in refusal(home, "topic", "alter", "tiered", "--set", f"{RESIDENCY}=eu-*")


def test_a_mirror_elsewhere_is_refused_audited_and_shown(home, abroad):
    links.create(home, "people", settings={RESIDENCY: "eu-*"})
    links.create(home, "prices")
    abroad.myelin("link", "create", "far", *links.source_flags(home), "--topics", "people,prices", check=False)
    until(lambda: copies(home, "prices") == [("far", "us-east")], "the open topic has its mirror")
    assert "keeps topic 'people' in eu-*" in abroad.myelin("link", "status", "far").stdout
    assert links.ends(abroad, "people") == {} and copies(home, "people") == []
    (detail,) = audited(home, "people", "CopyAnnounce", "denied")
    assert "link 'far'" in detail and "us-east" in detail

    # A copy that exists blocks a residency, until the target has deleted it.
    assert "the target of link 'far'" in refusal(home, "topic", "alter", "prices", "--set", f"{RESIDENCY}=eu-*")
    abroad.myelin("link", "alter", "far", "--remove-topics", "prices")
    abroad.myelin("topic", "delete", "prices", "--yes")
    until(lambda: copies(home, "prices") == [], "the copy is withdrawn")
    home.myelin("topic", "alter", "prices", "--set", f"{RESIDENCY}=eu-*")

    home.myelin("topic", "alter", "people", "--set", f"{RESIDENCY}=eu-*,us-east")
    links.produce(home, "people", [b"ann"])
    links.assert_same(home, abroad, "people")
    assert "keeps topic 'people' in eu-*,us-east" not in abroad.myelin("link", "status", "far").stdout
    # The mirror binds further copies like its source.
    assert "eu-*,us-east" in abroad.myelin("topic", "describe", "people").stdout
    abroad.myelin("link", "delete", "far", "--yes")
    assert copies(home, "people") == []


def test_a_tiered_mirror_blocks_a_residency_that_excludes_its_store(home: Site) -> None:
    with closing(Site("eu-north")) as source:
        links.create(source.start(), "trades", settings={"remote.storage.enable": "true"})
        home.myelin("link", "create", "north", *links.source_flags(source), "--topics", "trades")
        until(lambda: links.ends(home, "trades"), "the mirror exists")
        refused = refusal(source, "topic", "alter", "trades", "--set", f"{RESIDENCY}=eu-*")
        assert "link 'north' is tiered" in refused and "us-east" in refused
        source.myelin("topic", "alter", "trades", "--set", f"{RESIDENCY}=eu-*,us-east")
        home.myelin("link", "delete", "north", "--yes")


def test_fetches_from_elsewhere_are_refused_and_audited(home):
    for topic, settings in [("bound", {RESIDENCY: "eu-*"}), ("free", {})]:
        links.create(home, topic, settings=settings)
        links.produce(home, topic, [b"record"])
    # The link in Europe may have the topic, but has yet to announce a mirror with the same residency.
    abroad = KafkaError.POLICY_VIOLATION
    for region, error in [("eu-north", KafkaError.INVALID_CONFIG), ("us-east", abroad), ("", abroad)]:
        client = {"client.id": f"myelin-link:x@{region}"}
        assert (fetch_error(home, "bound", **client), fetch_error(home, "free", **client)) == (error, None)
    assert "link 'x' is in region us-east" in " ".join(audited(home, "bound", "Fetch", "denied"))

    home.myelin("config", "alter", "--broker", "all", "--yes", "--set", "myelin.region.users=other=eu-west, User:ANONYMOUS = us-east")
    try:
        assert (fetch_error(home, "bound"), fetch_error(home, "free")) == (KafkaError.TOPIC_AUTHORIZATION_FAILED, None)
        admin = AdminClient(links.quiet(home))
        known = admin.describe_topics(TopicCollection(["bound"]))["bound"].result(PATIENCE).topic_id
        halves = known.get_most_significant_bits(), known.get_least_significant_bits()
        with Member(home.kafka_port, "queue", "bound", b"".join(half.to_bytes(8, "big", signed=True) for half in halves)) as member:
            until(member.finds_coordinator, "the group has a coordinator")
            assert member.heartbeat(0) == 0 and member.fetch(wait=0)[0] == KafkaError.TOPIC_AUTHORIZATION_FAILED
    finally:
        home.myelin("config", "alter", "--broker", "all", "--yes", "--unset", "myelin.region.users")
    assert fetch_error(home, "bound") is None


def test_dead_letters_inherit_the_residency(home):
    links.create(home, "checked", settings={
        RESIDENCY: "eu-*", "myelin.schema.validation": "id", "myelin.schema.dead.letter.topic": "letters"})
    assert "object store" in refusal(home, "topic", "create", "letters", "--set", "remote.storage.enable=true")
    links.create(home, "letters")
    links.produce(home, "checked", [b"no schema"])
    assert links.values(home, "letters") == [b"no schema"]
    assert "has to keep the residency eu-*" in refusal(home, "topic", "alter", "letters", "--set", f"{RESIDENCY}=*")


def test_a_policy_demands_a_residency(home):
    home.myelin("policy", "set", "europe", f"{RESIDENCY}=eu-*", "--topics", "hr.*")
    assert "breaks the policy 'europe'" in refusal(home, "topic", "create", "hr.staff")
    assert "breaks the policy 'europe'" in refusal(home, "topic", "create", "hr.staff", "--set", f"{RESIDENCY}=eu-*,us-*")
    home.myelin("topic", "create", "hr.staff", "--set", f"{RESIDENCY}=eu-west")


def test_a_node_does_not_start_outside_a_residency(own_site):
    site = own_site("eu-west")
    links.create(site, "people", settings={RESIDENCY: "eu-*"})
    site.stop()
    site.settings["myelin.region"] = "us-east"
    moved = subprocess.run(site.command(), capture_output=True, text=True, timeout=PATIENCE, env=clean_environment())
    assert moved.returncode != 0 and "keeps topic 'people' in eu-*, and broker 1 is in region us-east" in moved.stderr


def test_the_portal_demands_a_residency_of_personal_data(tmp_path):
    with closing(Portal(**{"myelin.region": "eu-west"})) as portal:
        def tool(account, *words):
            token = account.session.headers["authorization"].removeprefix("Bearer ")
            variables = {"MYELIN_PORTAL": portal.address, "MYELIN_TOKEN": token}
            return json.loads(portal.node.myelin(*words, "--output", "json", environment=variables).stdout)

        team = Team(portal, "hr")
        first, plain = team.topic("first", classification="personal"), team.topic("plain")
        assert team.account.call("PUT", "personal-data-rule", {"residency": "eu-*"}).status_code == 403
        # A rule without regions keeps an older topic where it is.
        assert tool(portal.administrator, "policy", "personal-data", "--residency", "*")["residency"] == "*"
        until(lambda: team.get(f"topics/{first}").get("residency") == "eu-west")
        tool(portal.administrator, "policy", "personal-data", "--residency", "none")
        early = team.topic("early", classification="personal")
        # The rule's regions become the older topic's own, which binds an operator's link too.
        assert tool(portal.administrator, "policy", "personal-data", "--residency", "EU-*")["residency"] == "eu-*"
        until(lambda: team.get(f"topics/{early}").get("residency") == "eu-*")

        for wish in [{}, {"residency": "*"}, {"residency": "eu-west,us-east"}]:
            new = {"name": "staff", "classification": "personal"} | wish
            problem = answered(team.account.post(f"tenants/{team.name}/topics", new), 422)
            assert (problem["field"], problem["validValue"]) == (RESIDENCY, "eu-*")
        staff = team.topic("staff", classification="personal", residency="eu-west")
        assert team.get(f"topics/{staff}")["residency"] == "eu-west"
        answered(team.account.call("PATCH", f"topics/{staff}", {"residency": ""}), 422)
        problem = answered(team.account.call("PATCH", f"topics/{staff}", {"residency": "eu-north"}), 422)
        assert "broker 1 is in region eu-west" in problem["detail"]

        # A residency that an operator has set counts.
        answered(team.account.call("PATCH", f"topics/{plain}", {"classification": "personal"}), 422)
        portal.node.myelin("topic", "alter", plain, "--set", f"{RESIDENCY}=eu-*")
        answered(team.account.call("PATCH", f"topics/{plain}", {"classification": "personal"}))

        file = tmp_path / "portal.yaml"
        file.write_text(f"topics:\n  - {{name: {early}, residency: [eu-west, eu-north]}}\n")
        tool(team.account, "apply", "-f", str(file))
        assert tool(team.account, "plan", "-f", str(file))["changes"] == []
        assert team.get("personal-data-rule")["breaking"] == []

        pages = Pages(portal.address, team.account)
        form = {"team": team.name, "name": "typed", "classification": "personal", RESIDENCY: " EU-west "}
        assert "Stays in eu-west" in pages.submit("/topics/new", "/topics/new", **form)
