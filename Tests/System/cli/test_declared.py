# SPDX-License-Identifier: Apache-2.0
"""Teams and topics as files: what plan, apply and export do to a real portal and its cluster."""

import json
import re
import subprocess

import pytest
from confluent_kafka import Consumer

from harness.node import BINARIES, ROOT, clean_environment
from harness.portal.api import PASSWORD
from harness.waiting import PATIENCE

PORTAL_SETTINGS = {"group.initial.rebalance.delay.ms": 100}


class Person:
    """Somebody with an account and the tool."""

    def __init__(self, portal, home, email):
        self.environment = clean_environment({"HOME": str(home), "MYELIN_PORTAL": portal.address})
        self.myelin("portal", "register", "--email", email, "--password-file", "-", input=PASSWORD)

    def myelin(self, *arguments, input="", status=0):
        run = subprocess.run(
            [BINARIES / "myelin", *arguments], input=input, capture_output=True, text=True, timeout=PATIENCE, env=self.environment)
        assert run.returncode == status, run.stdout + run.stderr
        return run.stdout + run.stderr

    def plan(self, text, status=0):
        return self.myelin("plan", "-f", "-", input=text, status=status)

    def apply(self, text, status=0):
        return self.myelin("apply", "-f", "-", input=text, status=status)


@pytest.fixture
def person(portal, tmp_path_factory):
    return lambda email: Person(portal, tmp_path_factory.mktemp("home"), email)


def test_the_example_of_the_page(portal, person, tmp_path):
    """Applied once it is there, exported it is the same, and its applications can do what it says."""
    page = (ROOT / "docs/guides/automation.md").read_text()
    example = re.search(r"```yaml\n(.*?)```", page, re.S)[1]
    ann = person("ann@example.com")
    assert "+ topic payments.orders" in ann.plan(example, status=3)
    assert ann.apply(example).endswith("7 changes made\n")
    assert ann.plan(example) == "nothing to do\n"
    assert ann.plan(ann.myelin("export")) == "nothing to do\n"
    exported = json.loads(ann.myelin("export", "payments", "--output", "json"))
    assert exported["topics"][0]["settings"] == {"retention.ms": "604800000"}

    portal.node.kcat("-P", "-t", "payments.orders", input="first\n")
    ann.myelin("app", "rotate", "shop.reports", "--form", "json", "--file", str(tmp_path / "reports.json"))
    settings = json.loads((tmp_path / "reports.json").read_text())
    reader = Consumer({**settings, "group.id": "shop.reports", "auto.offset.reset": "earliest"})
    reader.subscribe(["payments.orders"])
    record = reader.poll(PATIENCE)
    assert record and record.error() is None and record.value() == b"first"
    reader.close()


@pytest.mark.long
def test_others_decide_on_access(person):
    owner, guest = person("olga@example.com"), person("gus@example.com")
    owner.apply("{tenants: [{name: stock}], topics: [stock.items]}")
    wish = "{tenants: [{name: guests}], applications: [guests.app], access: [{application: guests.app, topic: stock.items, purpose: x}]}"
    assert "the administrators of stock decide" in guest.apply(wish)
    assert "is open\nnothing to do" in guest.plan(wish)
    request = json.loads(owner.myelin("request", "list", "--output", "json"))["requests"][0]
    assert request["awaitsMe"]
    owner.myelin("request", "approve", request["id"])
    assert guest.plan(wish) == "nothing to do\n"
    owner.myelin("request", "revoke", request["id"])
    assert "? access of guests.app to stock.items: read" in guest.plan(wish, status=3)
    assert "no tenant 'stock' that you belong to" in guest.apply("topics: [{name: stock.items, description: x}]", status=1)


def test_a_topic_is_never_made_anew(portal, person):
    """More partitions and other settings leave the records; fewer partitions are refused, and then nothing is done."""
    olaf = person("olaf@example.com")
    olaf.apply("{tenants: [{name: kept}], topics: [{name: kept.log, partitions: 2}]}")
    portal.node.kcat("-P", "-t", "kept.log", "-p", "0", input="first\n")
    olaf.apply("topics: [{name: kept.log, partitions: 3, settings: {retention.ms: 1d}}]")
    fewer = "{applications: [kept.new], topics: [{name: kept.log, partitions: 1}]}"
    assert "has 3 partitions, and their number never falls" in olaf.apply(fewer, status=1)
    assert "no applications" in olaf.myelin("app", "list")
    olaf.apply("topics: [{name: kept.log, settings: {retention.ms: null}}]")
    assert "retention.ms" not in olaf.myelin("export", "kept")
    assert portal.node.kcat("-C", "-t", "kept.log", "-e", "-q").stdout == "first\n"
    wrong = olaf.apply("{applications: [kept.new], topics: [{name: kept.log, settings: {min.insync.replicas: 0}}]}", status=2)
    assert "standard input:1: min.insync.replicas" in wrong


def test_administrators_say_whose_a_topic_is(portal, person):
    """At once, though the portal has not seen the topic before."""
    portal.node.myelin("topic", "create", "legacy")
    declared = "{tenants: [{name: heirs}], topics: [{name: legacy, owner: heirs, description: Old orders}]}"
    assert "only an administrator" in person("hans@example.com").apply(declared, status=1)
    admin = {"MYELIN_PORTAL": portal.address, "MYELIN_TOKEN": portal.administrator.session.headers["authorization"][7:]}
    for expected in ("2 changes made\n", "nothing to do\n"):
        assert portal.node.myelin("apply", "-f", "-", input=declared, environment=admin).stdout.endswith(expected)
    assert "name: legacy" in portal.node.myelin("export", "heirs", environment=admin).stdout


def test_a_lost_topic_is_made_again_with_its_access(portal, person):
    lena = person("lena@example.com")
    text = """{tenants: [lost, found], applications: [{name: found.app, program: kafka-streams}], topics: [lost.orders],
               access: [{application: found.app, topic: lost.orders, purpose: Sums}]}"""
    lena.apply(text)
    assert "program: kafka-streams" in lena.myelin("export", "found")
    portal.node.myelin("topic", "delete", "lost.orders", "--yes")
    planned = lena.plan(text, status=3)
    assert "+ topic lost.orders" in planned and "+ access of found.app to lost.orders: read" in planned
    lena.apply(text)
    assert lena.plan(text) == "nothing to do\n"
    assert "lost.orders" in portal.node.myelin("acl", "list", "--user", "found.app").stdout
    assert "kafka-streams → connect" in lena.apply(text.replace("kafka-streams", "connect"))
    assert lena.plan(text.replace("kafka-streams", "connect")) == "nothing to do\n"


@pytest.mark.long
def test_a_name_of_others_and_a_quota_are_found_before_anything_is_done(portal, person):
    quinn = person("quinn@example.com")
    portal.node.myelin("topic", "create", "taken.orders")
    assert "standard input:1: tenant taken" in quinn.apply("tenants: [first, taken]", status=1)
    quinn.apply("{tenants: [small], topics: [{name: small.old, partitions: 2}]}")
    assert portal.administrator.call("PUT", "tenants/small/quota", {"partitions": 5}).ok
    text = "topics: [{name: small.one, partitions: 2}, {name: small.two, partitions: 2}]"
    assert "would have 6 partitions, and its quota is 5" in quinn.apply(text, status=1)
    exported = quinn.myelin("export")
    assert "first" not in exported and "small.one" not in exported


def test_a_topic_that_needs_approval_keeps_its_masks(portal, person):
    mia = person("mia@example.com")
    portal.node.myelin("policy", "set", "sizes", "partitions=1..2", "--topics", "masked.*")
    text = "{tenants: [masked], topics: [{name: masked.users, partitions: 3, maskedFields: [email]}]}"
    assert "? topic masked.users" in mia.apply(text)
    request = json.loads(mia.myelin("request", "list", "--output", "json"))["requests"][0]
    assert portal.administrator.post(f"requests/{request['id']}/approve").ok
    assert portal.administrator.get("topics/masked.users").json()["maskedFields"] == ["email"]
    assert mia.plan(text) == "nothing to do\n"


def test_a_mask_that_hides_nothing_is_refused(portal, person):
    nora = person("nora@example.com")
    nora.apply("{tenants: [typo], topics: [typo.users]}")
    schema = {"type": "record", "name": "User", "fields": [{"name": "email", "type": "string"}]}
    portal.node.myelin("schema", "register", "typo.users-value", "-", input=json.dumps(schema))
    text = "topics: [{name: typo.users, maskedFields: [email, emial]}]"
    for command in (("plan", "-f", "-"), ("apply", "-f", "-")):
        assert "no field matches 'emial' (nearest: email)" in nora.myelin(*command, input=text, status=1)
    new = {"name": "typo.guests", "maskedFields": ["emial"], "schemas": {"value": {"text": json.dumps(schema)}}}
    assert "no field matches 'emial'" in nora.myelin("plan", "-f", "-", input=json.dumps({"topics": [new]}), status=1)

    # A mask may come with the schema that has its field.
    schema["fields"].append({"name": "phone", "type": "string", "default": ""})
    both = json.dumps({"topics": [{"name": "typo.users", "maskedFields": ["phone"], "schemas": {"value": {"text": json.dumps(schema)}}}]})
    assert "can escape its mask" in nora.apply(both)

    # The portal learns of an operator's mask only afterwards.
    portal.node.myelin("topic", "alter", "typo.users", "--append", "myelin.masked.fields=emial")
    told = nora.plan("topics: [typo.users]")
    assert re.findall(r"input:1: masked field '(\w+)' of topic 'typo.users' matches no field", told) == ["emial"]


FLEET = """\
tenants:
  - {name: fleet, members: {fay@example.com: admin, fritz@example.com: viewer}}
  - {name: depot}
applications: [fleet.tracker, fleet.planner]
topics: [fleet.trips, fleet.stops, depot.parts]
access:
  - {application: fleet.tracker, topic: depot.parts, purpose: x}
  - {application: fleet.planner, topic: depot.parts, purpose: y}
"""


def test_prune_removes_only_what_was_named_and_confirmed(person, tmp_path) -> None:
    fay = person("fay@example.com")
    fay.apply(FLEET)

    def prune(text: str, *flags: str, status: int = 0) -> str:
        return str(fay.myelin("apply", "-f", "-", "--prune", *flags, input=text, status=status))

    assert prune(FLEET) == "nothing to do\n  in no file: member fay@example.com of depot\n"
    assert "list no tenant" in prune("", "--yes", status=2)
    assert "did you mean 'access'" in prune(FLEET.replace("access:", "acess:"), "--yes", status=2)
    assert "may be a misspelling of 'application fleet.planner'" in prune(FLEET.replace("planner", "planer"), "--yes", status=2)
    assert "ends in the middle of a line" in prune(FLEET[:FLEET.index("ccess:") - 2], "--yes", status=2)
    assert "none of the topics of fleet" in prune(FLEET[:FLEET.index("topics")], "--yes", status=2)
    assert "would lose more" in prune("tenants: [fleet]\ntopics: [fleet.trips]\n", "--yes", status=2)
    head, access = FLEET.split("access:")
    assert "write 'access: []'" in prune(head + "access:\n", "--yes", status=2)
    (tmp_path / "fleet.yaml").write_text(head)
    (tmp_path / "access.ymal").write_text("access:" + access)
    assert "access.ymal has declarations" in fay.myelin("apply", "-f", tmp_path, "--prune", "--yes", status=2)
    edited = "".join(FLEET.splitlines(keepends=True)[:-1])
    for text in ", fleet.planner", ", fritz@example.com: viewer", "fleet.trips, ":
        edited = edited.replace(text, "")
    removed = ["- access of fleet.planner to depot.parts: read", "- application fleet.planner", "- member fritz@example.com of fleet"]
    refusal = prune(edited, status=2)
    assert all(item in refusal for item in removed)
    assert fay.plan(FLEET) == "nothing to do\n"

    output = prune(edited, "--yes")
    assert [line for line in output.splitlines() if line.startswith("-")] == removed
    assert "in no file: topic fleet.trips" in output
    left = json.loads(fay.myelin("export", "fleet", "--output", "json"))
    assert [entry["application"] for entry in left["access"]] == ["fleet.tracker"] and left["applications"] == [{"name": "fleet.tracker"}]
    assert left["tenants"][0]["members"] == {"fay@example.com": "admin"} and len(left["topics"]) == 2

    of_the_owner = "tenants: [depot]\ntopics: [depot.parts]\napplications: [fleet.tracker]\n"
    assert "removes no grant or application of fleet" in prune(of_the_owner, "--yes")
    assert json.loads(fay.myelin("export", "fleet", "--output", "json")) == left


def test_the_resource_of_the_page_about_strimzi_is_applied(person) -> None:
    example = re.findall(r"```yaml\n(.*?)```", (ROOT / "docs/guides/strimzi-and-terraform.md").read_text(), re.S)[0]
    resource = example.replace("payments.", "ledger.")
    lee = person("lee@example.com")
    assert "+ topic ledger.orders" in lee.apply(f"tenants: [ledger]\n---\n{resource}")
    assert lee.plan("topics: [{name: ledger.orders, partitions: 6, settings: {retention.ms: 7d}}]") == "nothing to do\n"
    listed = "apiVersion: v1\nkind: List\nitems:\n- " + (resource + "status: {topicId: x}\n").replace("\n", "\n  ")
    assert lee.plan(listed) == "nothing to do\n"
    assert "'replicas: 3' is not applied" in lee.plan(resource + "  replicas: 3\n")
    assert "did you mean 'replicas'" in lee.plan(resource + "  replica: 3\n", status=2)
    assert "kind 'KafkaUser' cannot be applied" in lee.plan(resource.replace("KafkaTopic", "KafkaUser"), status=2)
    assert "Add --owner" in lee.plan(resource.replace("ledger.orders", "orders"), status=2)
