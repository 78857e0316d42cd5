# SPDX-License-Identifier: Apache-2.0
"""Tenants act at random, in the portal and with Kafka's admin calls. After every step the access rules, the keys, the
catalogue and the bill have to come to what ownership_model.py says.

    OWNERSHIP_SEEDS=1..50 OWNERSHIP_STEPS=300 pytest Tests/System/tenants/test_ownership_model.py

Few names are in use, so that the same ones come back all the time.
"""

import json
import os
import random
from contextlib import closing

import pytest

from harness.portal.api import Portal
from harness.portal.tenant_clients import answered
from harness.protocol import cluster_wire, key_wire, wire
from harness.waiting import until
from tenants.ownership_model import Application, Grant, Model, Tenant, Topic

FIRST_SEED, LAST_SEED = map(int, os.environ.get("OWNERSHIP_SEEDS", "1..1").split(".."))
STEP_COUNT = int(os.environ.get("OWNERSHIP_STEPS", "60"))
TENANTS, TOPICS, APPLICATIONS = ["pay", "pay-eu", "shop"], ["orders", "notes"], ["app", "job"]


class Key:
    def __init__(self, answer):
        self.config = answer["clientConfig"]
        self.connection = None

    def has_ended(self):
        """The broker takes no new login with it, and has closed the connection that it had."""
        if connection := key_wire.log_in(self.config):
            connection.socket.close()
            return False
        try:
            self.connection.ask(wire.API_VERSIONS, 0, b"")
        except (OSError, AssertionError):
            return True
        return False


def done(answer):
    assert answer.status_code in (200, 201, 202, 204), f"{answer.request.method} {answer.url}: {answer.text}"
    return answer.json() if answer.content else None


class Company:
    """Does each step to a real node and to the model. A step returns what it did, or nothing if it is not possible."""

    def __init__(self, portal, seed):
        self.portal, self.platform, self.random = portal, portal.administrator, random.Random(seed)
        self.operator = cluster_wire.connect(portal.node.bootstrap)
        self.model, self.guest, self.ended_keys = Model(), portal.account(), []

    def pick(self, things):
        things = list(things)
        return self.random.choice(things) if things else None

    # MARK: Tenants

    def found_tenant(self):
        name, stranger = self.pick(TENANTS), self.portal.account()
        answer = stranger.post("tenants", {"name": name})
        if name in self.model.tenants or self.model.is_taken(name):
            answered(answer, 409)
            return f"a stranger does not get the name {name}"
        answered(answer, 201)
        self.model.tenants[name] = Tenant(name, stranger)
        return f"a stranger founds {name}"

    def close_tenant(self):
        if tenant := self.pick(self.model.living()):
            for topic in [topic for topic in self.model.topics.values() if topic.owner is tenant]:
                self.delete_topic(topic)
            for application in [one for one in self.model.applications.values() if one.tenant is tenant]:
                self.delete_application(application)
            done(tenant.founder.call("DELETE", f"tenants/{tenant.name}"))
            tenant.is_deleted, tenant.members = True, set()
            return f"{tenant.name} deletes all it has, and itself"

    def bring_back_or_free(self):
        if tenant := self.pick(tenant for tenant in self.model.tenants.values() if tenant.is_deleted):
            if self.random.random() < 0.5:
                answered(tenant.founder.post("tenants", {"name": tenant.name}), 201)
                tenant.is_deleted = False
                return f"{tenant.name} is brought back"
            done(self.platform.call("DELETE", f"deleted-tenants/{tenant.name}"))
            del self.model.tenants[tenant.name]
            return f"the name {tenant.name} is freed"

    def join_or_leave(self):
        if tenant := self.pick(self.model.living()):
            path, is_member = f"tenants/{tenant.name}/members/{self.guest.email}", self.guest in tenant.members
            done(tenant.founder.call("DELETE", path) if is_member else tenant.founder.call("PUT", path, {"role": "developer"}))
            tenant.members ^= {self.guest}
            return f"the guest {'leaves' if is_member else 'joins'} {tenant.name}"

    # MARK: Applications

    def create_application(self):
        tenant, name = self.pick(self.model.living()), self.pick(APPLICATIONS)
        if tenant and f"{tenant.name}.{name}" not in self.model.applications:
            answer = done(tenant.founder.post(f"tenants/{tenant.name}/applications", {"name": name}))
            self.model.applications[answer["name"]] = Application(answer["name"], tenant, [Key(answer)])
            return f"{answer['name']} is created"

    def delete_application(self, application=None):
        if application := application or self.pick(self.model.applications.values()):
            done(application.tenant.founder.call("DELETE", f"applications/{application.name}"))
            self.ended_keys += application.keys
            self.model.remove_application(application)
            return f"{application.name} is deleted"

    def replace_key(self):
        if application := self.pick(self.model.applications.values()):
            self.ended_keys += application.keys
            application.keys = [Key(done(application.tenant.founder.post(f"applications/{application.name}/key")))]
            return f"the keys of {application.name} are replaced"

    def add_or_end_key(self):
        if application := self.pick(self.model.applications.values()):
            founder, path = application.tenant.founder, f"applications/{application.name}/keys"
            if len(application.keys) == 1:
                application.keys.append(Key(done(founder.post(path))))
                return f"{application.name} gets a second key"
            place = self.random.randrange(2)
            keys = answered(founder.get(f"applications/{application.name}"))["keys"]
            done(founder.call("DELETE", f"{path}/{keys[place]['number']}"))
            self.ended_keys.append(application.keys.pop(place))
            return f"{application.name} ends its {['older', 'newer'][place]} key"

    # MARK: Topics

    def create_topic(self):
        tenant = self.pick(self.model.living())
        if tenant and (name := f"{tenant.name}.{self.pick(TOPICS)}") not in self.model.topics:
            answered(tenant.founder.post(f"tenants/{tenant.name}/topics", {"name": name, "partitions": 1}), 201)
            self.model.topics[name] = Topic(name, tenant, is_made_by_program=False)
            return f"{name} is created in the portal"

    def create_topic_with_key(self):
        if application := self.pick(self.model.applications.values()):
            prefix = self.pick([application.tenant.name, application.tenant.name, self.pick(TENANTS)])
            if (name := f"{prefix}.{self.pick(TOPICS)}") in self.model.topics:
                return None
            payer = self.pick(self.model.living()).name
            error = key_wire.create_topic(application.keys[0].connection, name, {"myelin.owner": payer})
            if prefix != application.tenant.name:
                assert error == key_wire.TOPIC_AUTHORIZATION_FAILED
                return f"{application.name} may not create {name}"
            if error and payer != prefix:
                return f"{application.name} may not put {name} on the bill of {payer}"
            assert error == 0
            self.model.topics[name] = Topic(name, application.tenant, is_made_by_program=True)
            return f"{application.name} creates {name} with myelin.owner={payer}"

    def delete_topic(self, topic=None):
        if topic := topic or self.pick(self.model.topics.values()):
            done(topic.owner.founder.call("DELETE", f"topics/{topic.name}"))
            self.model.remove_topic(topic)
            return f"{topic.name} is deleted in the portal"

    def delete_topic_with_key(self):
        application, topic = self.pick(self.model.applications.values()), self.pick(self.model.topics.values())
        if application and topic:
            error = key_wire.delete_topic(application.keys[0].connection, topic.name)
            if not self.model.may(application, "delete", topic):
                assert error == key_wire.TOPIC_AUTHORIZATION_FAILED, f"{application.name} deleted {topic.name}"
                return f"{application.name} may not delete {topic.name}"
            assert error == 0
            self.model.remove_topic(topic)
            return f"{application.name} deletes {topic.name}"

    def make_topic_anew(self):
        """Faster than the portal can look. No grant opens the new topic, not even for a moment."""
        granted = [grant.topic for grant in self.model.grants if grant.is_approved]
        topic = self.pick(topic for topic in granted if topic.name.startswith(f"{topic.owner.name}."))
        if topic:
            assert key_wire.delete_topic(self.operator, topic.name) == 0
            assert key_wire.create_topic(self.operator, topic.name, {}) == 0
            self.model.remove_topic(topic)
            topic = self.model.topics[topic.name] = Topic(topic.name, topic.owner, is_made_by_program=True)
            for application in self.model.applications.values():
                assert application.tenant is topic.owner or not self.reads(application.keys[0], topic), application.name
            return f"an operator deletes {topic.name} and creates it again"

    def transfer_topic(self):
        topic, tenant = self.pick(self.model.topics.values()), self.pick(self.model.living())
        if topic and tenant is not topic.owner:
            done(self.platform.call("PUT", f"topics/{topic.name}/owner", {"tenant": tenant.name}))
            self.model.transfer(topic, tenant)
            return f"{topic.name} goes to {tenant.name}"

    # MARK: Access

    def ask_for_access(self):
        application, topic = self.pick(self.model.applications.values()), self.pick(self.model.topics.values())
        operation = self.pick(["read", "read", "write"])
        asked = [(grant.application, grant.topic, grant.operation) for grant in self.model.grants]
        if application and topic and topic.owner is not application.tenant and (application, topic, operation) not in asked:
            wish = {"application": application.name, "operation": operation, "purpose": "Reports"}
            request = done(application.tenant.founder.post(f"topics/{topic.name}/access", wish))["request"]
            self.model.grants.append(Grant(request, application, topic, operation))
            return f"{application.name} asks to {operation} {topic.name}"

    def approve(self):
        if grant := self.pick(grant for grant in self.model.grants if not grant.is_approved):
            for tenant in self.model.living():
                if tenant is not grant.topic.owner:
                    assert tenant.founder.post(f"requests/{grant.request}/approve").status_code in (403, 404), tenant.name
            done(grant.topic.owner.founder.post(f"requests/{grant.request}/approve"))
            grant.is_approved = True
            return f"{grant.application.name} may {grant.operation} {grant.topic.name}"

    def revoke(self):
        if grant := self.pick(self.model.grants):
            done(grant.topic.owner.founder.post(f"requests/{grant.request}/revoke"))
            self.model.grants.remove(grant)
            return f"{grant.application.name} may no longer {grant.operation} {grant.topic.name}"

    def lose_rules(self):
        if application := self.pick(self.model.applications.values()):
            key_wire.delete_rules(self.operator, f"User:{application.name}")
            return f"an operator removes the rules of {application.name}"

    WEIGHTS = {
        found_tenant: 6, close_tenant: 2, bring_back_or_free: 10, join_or_leave: 2, create_application: 12,
        delete_application: 1, replace_key: 2, add_or_end_key: 4, create_topic: 6, create_topic_with_key: 8, delete_topic: 1,
        delete_topic_with_key: 4, make_topic_anew: 4, transfer_topic: 4, ask_for_access: 16, approve: 16, revoke: 2,
        lose_rules: 1}

    def step(self):
        while not (told := self.random.choices(list(self.WEIGHTS), self.WEIGHTS.values())[0](self)):
            pass
        return told

    # MARK: Comparing

    def reads(self, key, topic):
        return cluster_wire.fetch(key.connection, topic.name, 0, 0).error != key_wire.TOPIC_AUTHORIZATION_FAILED

    def differences(self):
        model, rules = self.model, key_wire.access_rules(self.operator)
        roles = {f"Role:myelin-team-{application.tenant.name}" for application in model.applications.values()}
        users = json.loads(self.portal.node.myelin("user", "list", "--output", "json").stdout)["users"]
        roles_of = {user["name"]: {f"Role:{role}" for role in user["roles"]} for user in users}
        yield from (f"a role outlives its application: {name}" for name in roles_of.keys() - model.applications.keys() if roles_of[name])
        for rule in rules:
            is_reservation = (rule.principal, rule.operation, rule.allows) == ("User:ANONYMOUS", "all", False)
            if not is_reservation and rule.principal.removeprefix("User:") not in (*model.applications, *roles, "*"):
                yield f"a rule outlives its application: {rule}"
            if rule.resource == "topic" and not rule.is_prefix and rule.name not in (*model.topics, "_schemas"):
                yield f"a rule outlives its topic: {rule}"
        for application in model.applications.values():
            for key in application.keys:
                key.connection = key.connection or key_wire.log_in(key.config)
                if not key.connection:
                    yield f"{application.name} cannot log in"
            yield from self.differences_of_rights(application, rules, roles_of.get(application.name, ()))
        self.ended_keys = [key for key in self.ended_keys if not key.has_ended()]
        yield from (f"an ended key of {key.config['sasl.username']} works" for key in self.ended_keys)
        owners = {item["name"]: item.get("tenant") for item in answered(self.platform.get("topics"))["items"]}
        if owners != {topic.name: topic.owner.name for topic in model.topics.values()}:
            yield f"the catalogue has {owners}"
        for tenant in model.living():
            count = answered(tenant.founder.get(f"tenants/{tenant.name}/usage", params={"from": "2020-01-01"}))["total"]["recordsIn"]
            if count != tenant.record_count:
                yield f"{tenant.name} pays for {count} records, and wrote {tenant.record_count}"

    def differences_of_rights(self, application, rules, roles):
        principal = f"User:{application.name}"
        rules = [rule._replace(principal=principal) if rule.principal in roles else rule for rule in rules]
        for topic in self.model.topics.values():
            for operation in ("read", "write", "delete"):
                allowed = key_wire.allows(rules, principal, operation, "topic", topic.name)
                if allowed != self.model.may(application, operation, topic):
                    yield f"{application.name} may {'' if allowed else 'not '}{operation} {topic.name}"
        for name in TENANTS:
            for resource, operation in (("topic", "create"), ("group", "read"), ("transactionalId", "write")):
                if key_wire.allows(rules, principal, operation, resource, f"{name}.new") != (name == application.tenant.name):
                    yield f"{application.name} has the wrong right to the {resource} {name}.new"

    def settle(self):
        until(lambda: not list(self.differences()), "the cluster is like the model", lambda: "\n".join(self.differences()))

    def use(self):
        """Everybody tries everything, on connections that were open before the step."""
        for topic in self.model.topics.values():
            for application in self.model.applications.values():
                for key in application.keys:
                    assert self.reads(key, topic) == self.model.may(application, "read", topic), (application.name, topic.name)
                error, _ = wire.produce(application.keys[-1].connection, topic.name, wire.batch([wire.record(b"made up")]))
                assert (error == 0) == self.model.may(application, "write", topic), (application.name, topic.name, error)
                application.tenant.record_count += error == 0
            readers = {topic.owner} | {
                application.tenant for application in self.model.applications.values()
                if self.model.may(application, "read", topic)}
            if not any(self.guest in tenant.members for tenant in readers):
                assert self.guest.get(f"topics/{topic.name}/records").status_code == 403, f"the guest reads {topic.name}"


@pytest.mark.timeout(10 * STEP_COUNT)
@pytest.mark.parametrize("seed", range(FIRST_SEED, LAST_SEED + 1))
@pytest.mark.long
def test_rights_and_bills_are_what_the_model_says(seed):
    with closing(Portal(**{"myelin.usage.interval.ms": 100})) as portal:
        company = Company(portal, seed)
        for number in range(STEP_COUNT):
            print(number, company.step())
            company.settle()
            company.use()
            # So that the next step finds the records counted.
            company.settle()
