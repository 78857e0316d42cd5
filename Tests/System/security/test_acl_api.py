# SPDX-License-Identifier: Apache-2.0
"""Kafka's own admin clients add, list and remove access rules, and a restart keeps them."""

import pytest
from confluent_kafka.admin import (
    AclBindingFilter,
    AclOperation,
    AclPermissionType,
    AdminClient,
    ResourcePatternType,
    ResourceType,
)
from kafka import KafkaAdminClient
from kafka.admin import ACL, ACLFilter, ACLOperation, ACLPermissionType, ACLResourcePatternType, ResourcePattern
from kafka.admin import ResourceType as Resource

from harness.acls import binding, create
from harness.node import Node
from harness.waiting import PATIENCE

pytestmark = pytest.mark.without_portal

INVALID_REQUEST, POLICY_VIOLATION, INVALID_PRINCIPAL_TYPE = 42, 44, 67


@pytest.fixture(scope="module")
def node():
    node = Node(settings={"authorizer.class.name": "StandardAuthorizer", "super.users": "User:ANONYMOUS"})
    node.start()
    yield node
    node.close()


@pytest.fixture
def admin(node):
    admin = AdminClient({"bootstrap.servers": node.bootstrap})
    yield admin
    remove(admin, anything())


def anything(**fields):
    wanted = {"restype": ResourceType.ANY, "name": None, "resource_pattern_type": ResourcePatternType.ANY,
              "principal": None, "host": None, "operation": AclOperation.ANY,
              "permission_type": AclPermissionType.ANY, **fields}
    return AclBindingFilter(**wanted)


def listed(admin, **fields):
    return set(admin.describe_acls(anything(**fields), request_timeout=PATIENCE).result(PATIENCE))


def remove(admin, wanted):
    return set(admin.delete_acls([wanted], request_timeout=PATIENCE)[wanted].result(PATIENCE))


def test_rules_are_added_found_by_every_kind_of_filter_and_removed(admin):
    pay, payments = binding("pay"), binding("pay", AclOperation.WRITE, ResourcePatternType.PREFIXED)
    every = binding("*", AclOperation.DESCRIBE, user="User:*")
    group = binding("billing", kind=ResourceType.GROUP, host="10.0.0.7", permission=AclPermissionType.DENY)
    cluster = binding("kafka-cluster", AclOperation.CREATE, kind=ResourceType.BROKER)
    assert create(admin, pay, payments, every, group, cluster) == create(admin, pay) * 5 == [0] * 5
    assert listed(admin) == {pay, payments, every, group, cluster}
    assert listed(admin, name="pay") == {pay, payments}
    assert listed(admin, name="pay", resource_pattern_type=ResourcePatternType.LITERAL) == {pay}
    assert listed(admin, restype=ResourceType.TOPIC, name="payroll",
                  resource_pattern_type=ResourcePatternType.MATCH) == {payments, every}
    assert listed(admin, principal="User:*") == {every}
    assert listed(admin, host="10.0.0.7") == listed(admin, permission_type=AclPermissionType.DENY) == {group}
    assert listed(admin, operation=AclOperation.CREATE) == {cluster}
    assert listed(admin, principal="User:bob") == set()
    assert remove(admin, anything(restype=ResourceType.TOPIC)) == {pay, payments, every}
    assert remove(admin, anything(restype=ResourceType.TOPIC)) == set()
    assert listed(admin) == {group, cluster}


def test_a_rule_that_means_nothing_is_refused_and_the_others_of_the_request_are_not(admin):
    good = binding("good")
    assert create(admin, binding("x", user="ann"), good, binding("x", host="example.com"),
                  binding("x", AclOperation.CLUSTER_ACTION), binding("mine", AclOperation.CREATE, kind=ResourceType.BROKER)
                  ) == [INVALID_PRINCIPAL_TYPE, 0, INVALID_REQUEST, INVALID_REQUEST, INVALID_REQUEST]
    assert listed(admin) == {good}


def test_a_filter_for_something_that_is_no_principal_matches_nothing(admin):
    assert create(admin, binding("pay"), binding("pay", user="User:*")) == [0, 0]
    assert listed(admin, principal="*") == remove(admin, anything(principal="*")) == set()
    assert len(listed(admin)) == 2


@pytest.mark.long
def test_one_request_adds_ten_thousand_rules_and_no_more(admin):
    rules = [binding(f"topic-{number}", user=f"User:app-{number % 100}") for number in range(10_001)]
    assert sorted(set(create(admin, *rules))) == [0, POLICY_VIOLATION]
    assert len(listed(admin)) == 10_000
    assert len(remove(admin, anything(principal="User:app-7"))) == 100


def test_rules_outlive_a_restart(node, admin):
    rule = binding("kept")
    assert create(admin, rule) == [0]
    node.restart(kill=True)
    assert listed(admin) == {rule}


def test_the_client_of_kafka_python_does_the_same(node, admin):
    client = KafkaAdminClient(bootstrap_servers=node.bootstrap)
    pattern = ResourcePattern(Resource.TOPIC, "pay", ACLResourcePatternType.PREFIXED)
    rule = ACL("User:ann", "*", ACLOperation.READ, ACLPermissionType.ALLOW, pattern)
    assert client.create_acls([rule])["failed"] == []
    wanted = ACLFilter("User:ann", None, ACLOperation.ANY, ACLPermissionType.ANY, pattern)
    assert client.describe_acls(wanted)[0] == [rule]
    assert listed(admin) == {binding("pay", pattern=ResourcePatternType.PREFIXED)}
    (_, removed, error), = client.delete_acls([wanted])
    assert removed == [rule] and error.errno == 0
    assert listed(admin) == set()
    client.close()


def test_the_log_warns_that_rules_do_not_bind_an_anonymous_super_user(node: Node, admin: AdminClient) -> None:
    assert create(admin, binding("orders", user="User:*", permission=AclPermissionType.DENY)) == [0]
    node.says("new ACLs have no effect on local clients without a login")
