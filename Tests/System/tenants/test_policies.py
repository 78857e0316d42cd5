# SPDX-License-Identifier: Apache-2.0
"""Policies of topics hold for every client and on every way to make or change a topic."""

import json

import pytest
from confluent_kafka import KafkaError, KafkaException
from confluent_kafka.admin import (
    AdminClient,
    AlterConfigOpType,
    ConfigEntry,
    ConfigResource,
    NewPartitions,
    NewTopic,
    ResourceType,
)

from harness.certificates import as_admin, as_user
from harness.waiting import PATIENCE, until

POLICIES = """
policies:
  - name: names
    rules:
      name: "{word}.{word}"
  - name: sizes
    topics: payments.*
    rules:
      partitions: 1..4
      retention.ms: ..7d
      myelin.owner: required
"""
OWNED = {"myelin.owner": "payments"}


@pytest.fixture(scope="module")
def guarded(shared_node, tmp_path_factory):
    """The shared node with policies, and a topic from before them."""
    shared_node.myelin("topic", "create", "Old_Topic", "--partitions", "2")
    file = tmp_path_factory.mktemp("policies") / "policies.yaml"
    file.write_text(POLICIES)
    told = shared_node.myelin("policy", "set", "--file", str(file))
    assert "topics that exist break" in told.stderr
    yield shared_node
    shared_node.myelin("policy", "remove", "names", "sizes")
    shared_node.myelin("topic", "create", "Free_Again")


@pytest.fixture
def admin(guarded):
    return AdminClient({"bootstrap.servers": guarded.bootstrap})


def refusal(futures):
    """The message of a refusal by policy; None where there was none."""
    for future in futures.values():
        try:
            future.result(PATIENCE)
        except KafkaException as error:
            assert error.args[0].code() == KafkaError.POLICY_VIOLATION, error
            return error.args[0].str()
    return None


def test_a_topic_is_created_as_the_policies_want(admin):
    def create(name, partitions=1, **options):
        return refusal(admin.create_topics([NewTopic(name, partitions, 1, config=OWNED)], **options))

    expected = (
        "topic 'Payments_Orders' breaks the policy 'names': use a name like '{word}.{word}' (in a word: lower case "
        "letters, digits, '-'), for example 'payments.orders'")
    assert create("Payments_Orders") == expected
    assert create("Payments_Orders", validate_only=True) == expected
    assert create("payments.orders", 5) == (
        "topic 'payments.orders' breaks the policy 'sizes': partitions is 5; use 1 to 4, for example '4'")
    assert create("payments.orders", 2) is None
    ownerless = refusal(admin.create_topics([NewTopic("payments.returns", 1, 1)]))
    assert ownerless.endswith("myelin.owner must be set, for example 'payments'")


def test_a_topic_is_changed_as_the_policies_want(admin):
    admin.create_topics([NewTopic("payments.changes", 2, 1, config=OWNED)])["payments.changes"].result(PATIENCE)

    def alter(name, value, operation=AlterConfigOpType.SET):
        entry = ConfigEntry(name, value, incremental_operation=operation)
        resource = ConfigResource(ResourceType.TOPIC, "payments.changes", incremental_configs=[entry])
        return refusal(admin.incremental_alter_configs([resource]))

    assert "retention.ms is 30d; use 7d or less" in alter("retention.ms", str(30 * 86_400_000))
    assert "retention.ms is -1; use 7d or less" in alter("retention.ms", "-1")
    assert alter("retention.ms", "3600000") is None
    assert "myelin.owner must be set" in alter("myelin.owner", None, AlterConfigOpType.DELETE)
    replaced = ConfigResource(ResourceType.TOPIC, "payments.changes", set_config={"retention.ms": "1000"})
    assert "myelin.owner must be set" in refusal(admin.alter_configs([replaced]))
    assert "partitions is 5" in refusal(admin.create_partitions([NewPartitions("payments.changes", 5)]))
    assert refusal(admin.create_partitions([NewPartitions("payments.changes", 4)])) is None


def test_a_topic_of_before_can_change_in_other_respects(admin):
    entry = ConfigEntry("retention.ms", "1000", incremental_operation=AlterConfigOpType.SET)
    resource = ConfigResource(ResourceType.TOPIC, "Old_Topic", incremental_configs=[entry])
    assert refusal(admin.incremental_alter_configs([resource])) is None
    assert refusal(admin.create_partitions([NewPartitions("Old_Topic", 3)])) is None


def test_a_producer_cannot_create_what_the_policies_forbid(guarded):
    assert guarded.kcat("-P", "-t", "Made_By_Kcat", input="a\n", check=False).returncode != 0
    # The producer names the broker's error only if it has queued the record before the metadata arrives.
    assert "Broker: Invalid topic" in guarded.kcat("-L", "-t", "Made_By_Kcat").stdout
    search = ["audit", "search", "--resource", "topic:Made_By_Kcat", "--output", "json"]
    until(lambda: "breaks the policy 'names'" in guarded.myelin(*search, check=False).stdout, "the audit log has the reason")
    guarded.kcat("-P", "-t", "made.by-kcat", input="a\n")
    topics = guarded.kcat("-L").stdout
    assert '"made.by-kcat"' in topics and "Made_By_Kcat" not in topics


def test_the_tool_tests_and_lists(guarded, tmp_path):
    tested = guarded.myelin("policy", "test", "--output", "json", check=False)
    assert tested.returncode == 1
    broken = json.loads(tested.stdout)["violations"]
    assert ("Old_Topic", "names", "name", "old.topic") in [
        (one["topic"], one["policy"], one["subject"], one["validValue"]) for one in broken]
    planned = guarded.myelin("policy", "test", "payments.new", "-p", "9", "-s", "retention.ms=30d", check=False)
    assert [line.split(": ")[1].split()[0] for line in planned.stdout.splitlines()] == [
        "myelin.owner", "partitions", "retention.ms"]
    assert guarded.myelin("policy", "test", "payments.new", "-s", "myelin.owner=a").stdout == "no policy is broken\n"

    listed = guarded.myelin("policy", "list", "--output", "yaml").stdout
    (tmp_path / "again.yaml").write_text(listed)
    guarded.myelin("policy", "set", "-f", str(tmp_path / "again.yaml"))
    assert guarded.myelin("policy", "list", "--output", "yaml").stdout == listed

    (tmp_path / "slip.yaml").write_text(POLICIES.replace("topics:", "topic:"))
    slip = guarded.myelin("policy", "set", "-f", str(tmp_path / "slip.yaml"), check=False)
    assert slip.returncode == 2 and "'topic' is not one of name, topics, rules" in slip.stderr
    wrong = guarded.myelin("policy", "set", "sizes", "retention.m=..7d", check=False)
    assert wrong.returncode == 1 and "did you mean 'retention.ms'" in wrong.stderr


def test_policies_survive_a_crash_and_a_restart(own_node):
    node = own_node()
    node.myelin("policy", "set", "sizes", "partitions=..2")
    node.restart(kill=True)
    refused = node.myelin("topic", "create", "a", "--partitions", "3", check=False)
    assert refused.returncode == 1 and "use 2 or less" in refused.stderr
    node.restart()
    assert "partitions=..2" in node.myelin("policy", "list").stdout


def test_who_may_not_alter_the_cluster_cannot_change_policies(certificates, secure_node):  # noqa: F811
    ann, admin = as_user(certificates, "ann", "secret"), as_admin(certificates)
    refused = secure_node.myelin("policy", "set", "sizes", "partitions=..2", environment=ann, check=False)
    assert refused.returncode == 1 and "may not alter the cluster" in refused.stderr
    secure_node.myelin("policy", "set", "sizes", "partitions=..2", environment=admin)
    told = secure_node.myelin("topic", "create", "orders", "-p", "3", environment=ann, check=False)
    assert "partitions is 3; use 2 or less" in told.stderr
    secure_node.myelin("policy", "remove", "sizes", environment=admin)

    def audited(resource):
        found = secure_node.myelin("audit", "search", "--resource", resource, "--output", "json", environment=admin)
        return [(one["activity_name"], one["status_code"], one.get("status_detail", "")) for one in map(
            json.loads, found.stdout.splitlines())]

    assert [event[:2] for event in audited("policy:sizes")] == [
        ("PolicyAlter", "denied"), ("PolicyAlter", "done"), ("PolicyAlter", "done")]
    assert audited("topic:orders") == [("TopicCreate", "failed", "POLICY_VIOLATION")]
