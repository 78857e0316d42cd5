# SPDX-License-Identifier: Apache-2.0
"""Makes what each route of the OpenAPI document needs, so that tests can be generated from the document."""

import itertools
import json
from functools import cache

from harness import logins
from harness.portal.api import PASSWORD, Account
from harness.portal.fake_connect import SOURCE, FakeConnect, sink
from harness.ports import free_ports
from harness.today import this_month
from harness.waiting import PATIENCE, until

numbers = itertools.count()
# The routes of identities and of token bindings need issuers. Nobody logs in with a token here, so nothing serves its keys.
ISSUER = {
    "myelin.sasl.plaintext.secrets": "true", "sasl.oauthbearer.expected.issuer": "https://id.example",
    "sasl.oauthbearer.jwks.endpoint.url": f"https://127.0.0.1:{free_ports(1)[0]}/keys",
    "myelin.portal.pipeline.issuers": f"ci=https://127.0.0.1:{free_ports(1)[0]}"}

# A subscription is refused unless the portal may reach its URL, which is the portal's own here.
LOOPBACK_HOOKS = {"myelin.portal.webhook.hosts": "127.0.0.1"}


def tenant_of(account):
    name = f"team{next(numbers)}"
    answer = account.post("tenants", {"name": name})
    assert answer.status_code == 201, answer.text
    return name


def new_key(account, tenant):
    answer = account.post(f"tenants/{tenant}/applications", {"name": f"app{next(numbers)}"})
    assert answer.status_code == 201, answer.text
    return answer.json()


def problem(answer, status):
    """The details, after a look at what all of them have."""
    assert answer.status_code == status, answer.text
    assert answer.headers["content-type"] == "application/problem+json"
    details = answer.json()
    assert details["status"] == status and details["title"] and details["detail"]
    assert details["type"].startswith("urn:myelin:problem:")
    return details


def logs_in(config):
    settings = {name: value for name, value in config.items() if name != "ssl.ca.pem"}
    login = logins.Librdkafka(settings)
    return login.client.list_topics(timeout=PATIENCE).topics.keys() | {True} if login.asks() else set()


@cache
def shared_worker() -> FakeConnect:
    """The portal polls a registered worker, so this one lasts as long as the process."""
    return FakeConnect()


def new_registration() -> dict[str, object]:
    return {"url": f"{shared_worker().url}/workers/{next(numbers)}", "accept": ["keys"]}


class World:
    """A tenant with a member of each role, an administrator of another tenant, and things in the tenant, made when they are asked for."""

    ROLES = ["viewer", "developer", "admin"]

    def __init__(self, portal):
        self.portal = portal
        self.actors = {role: portal.account() for role in self.ROLES} | {
            "anonymous": Account(portal.address), "stranger": portal.account(),
            "platform administrator": portal.administrator, "cost viewer": portal.cost_viewer(),
            "privacy officer": portal.privacy_officer(), "read-only token": portal.administrator.read_only()}
        self.admin, self.stranger, self.third = self.actors["admin"], self.actors["stranger"], portal.account()
        self.tenant, self.foreign = tenant_of(self.admin), tenant_of(self.third)
        tenant_of(self.stranger)
        for role in self.ROLES[:2]:
            member = f"tenants/{self.tenant}/members/{self.actors[role].email}"
            assert self.admin.call("PUT", member, {"role": role}).status_code == 204
        self.foreign_topic = self._topic(self.third, self.foreign)
        self.foreign_application = new_key(self.third, self.foreign)["name"]
        self.foreign_product = self._product(self.third, self.foreign, self.foreign_topic)
        # So that nobody can delete the tenant. All its products share this topic, which spares its quota.
        self.lasting_topic = self._topic(self.admin, self.tenant)
        self.known = {}

    def may(self, actor, role, method, path):
        if role == "anybody" or actor == "platform administrator":
            return True
        if actor == "read-only token":
            return (method == "GET" and not path.endswith("{privacy}/export")) or path.endswith(("/check", "/sql", "/preview"))
        if role in ("privacy officer", "viewer of erasures"):
            return actor == "privacy officer" or (role != "privacy officer" and actor in self.ROLES)
        if role in ("finance", "viewer of costs"):
            return actor == "cost viewer" or (role != "finance" and actor in self.ROLES)
        if role == "account":
            return actor != "anonymous"
        return actor in self.ROLES and role in self.ROLES and self.ROLES.index(actor) >= self.ROLES.index(role)

    @staticmethod
    def _topic(account, tenant):
        answer = account.post(f"tenants/{tenant}/topics", {"name": f"t{next(numbers)}", "partitions": 1})
        assert answer.status_code == 201, answer.text
        return answer.json()["name"]

    def _product(self, account, tenant, topic):
        """A published one, since others do not learn of a draft."""
        assert self.portal.administrator.call("PUT", "product-gate", {"factors": []}).ok
        wish = {"name": f"p{next(numbers)}", "topics": [topic]}
        name = account.post(f"tenants/{tenant}/products", wish).json()["name"]
        assert account.post(f"products/{name}/publish").ok
        return name

    def _post(self, path, actor):
        """With a reply. Only their author may change them."""
        author = self.admin if actor in ("anonymous", "read-only token") else self.actors[actor]
        kind = "event" if path == "/posts/{post}" else "question"
        post = author.post("posts", {"kind": kind, "title": "Why", "body": "So"}).json()["id"]
        self.reply = author.post(f"posts/{post}/replies", {"body": "Because"}).json()["id"]
        return post

    def _pattern(self):
        declaration = {"title": "x", "summary": "x", "applications": [{"name": "{{name}}"}]}
        files = {"pattern.json": json.dumps(declaration), "pattern.md": "x", "README.md": "x"}
        assert self.portal.administrator.call("PUT", "patterns/example", {"files": files}).ok
        return "example"

    def _made(self, path, **body):
        """The name of a new thing of the tenant."""
        answer = self.admin.post(f"tenants/{self.tenant}/{path}", {"name": f"n{next(numbers)}"} | body)
        assert answer.status_code == 201, answer.text
        return answer.json()["name"]

    def _group(self):
        """Setting its offsets makes a group. The first one of a cluster has to wait for its coordinator."""
        group, topic = f"{self.tenant}.g{next(numbers)}", self._topic(self.admin, self.tenant)
        reset = "group", "reset-offsets", group, "--topic", topic, "--to", "earliest", "--yes"
        until(lambda: self.portal.node.myelin(*reset, check=False).returncode == 0)
        return group

    def _request(self, path, actor):
        """Of the tenant, for the one who may end it; for another tenant's wish where the tenant decides."""
        asks, application, topic = self.admin, self.thing("application", path, actor), self.foreign_topic
        if path.endswith(("approve", "reject", "mask")):
            asks, application, topic = self.third, self.foreign_application, self.thing("topic", path, actor)
        answer = asks.post(f"topics/{topic}/access", {"application": application, "operation": "read", "purpose": "x"})
        assert answer.status_code == 202, answer.text
        return answer.json()["request"]

    def _change(self, path, actor):
        """A proposal to retire a product that another tenant reads."""
        product = f"products/{self.thing('product', path, actor)}"
        request = self.third.post(f"{product}/access", {"application": self.foreign_application, "purpose": "x"}).json()["request"]
        assert self.admin.post(f"requests/{request}/approve").ok
        return self.admin.post(f"{product}/retire").json()["change"]

    def _erasure(self):
        topic = self._made("topics", partitions=1, settings={"myelin.erasure.subject": "key"})
        answer = self.admin.post("erasures", {"topic": topic, "subjects": ["ann"]})
        assert answer.status_code == 202, answer.text
        return answer.json()["id"]

    def _identity(self) -> int:
        path = f"applications/{self.thing('application', '', 'admin')}/identities"
        answer = self.portal.administrator.post(path, {"subject": f"id{next(numbers)}"})
        assert answer.status_code == 201, answer.text
        return answer.json()["identity"]["number"]

    def _delegation(self) -> str:
        answer = self.portal.administrator.post(f"tenants/{self.tenant}/delegations", {"prefix": f"team{next(numbers)}:"})
        assert answer.status_code == 201, answer.text
        return answer.json()["id"]

    def _worker(self) -> str:
        assert self.portal.administrator.call("PUT", f"tenants/{self.tenant}/connect", new_registration()).ok
        return self.tenant

    def _connector(self) -> str:
        name = f"of-{self.thing('worker', '', 'admin')}"
        answer = self.admin.call("PUT", f"tenants/{self.tenant}/connectors/{name}", {"config": SOURCE})
        assert answer.status_code == 200, answer.text
        return name

    def _sink(self) -> str:
        """Its connector is deleted, so that it can be forgotten."""
        name = f"to-{self.thing('worker', '', 'admin')}"
        if not self.admin.get(f"sinks/{self.tenant}.{name}").ok:
            path = f"tenants/{self.tenant}/connectors/{name}"
            answer = self.admin.call("PUT", path, {"config": sink(self.thing("topic", "", "admin")), "format": "json"})
            assert answer.status_code == 200, answer.text
            assert self.admin.call("DELETE", path).ok
        return f"{self.tenant}.{name}"

    def _derived(self) -> str:
        """All calls share one until it is deleted, because each takes several runs of DuckDB."""
        present = self.admin.get(f"tenants/{self.tenant}/derived-topics").json()["items"]
        return present[0]["name"] if present else self._made("derived-topics", query=self.derived_query)

    def _alert(self) -> str:
        """All calls share one until it is deleted, because a tenant can have only a few."""
        present = self.admin.get(f"tenants/{self.tenant}/alerts").json()["items"]
        return present[0]["name"] if present else self._made("alerts", measure="lag", target="readers")

    def _subscription(self) -> str:
        """All calls share one until it is deleted, because a tenant can have only a few."""
        present = self.admin.get(f"tenants/{self.tenant}/subscriptions").json()["items"]
        if present:
            return present[0]["name"]
        wish = {"name": f"n{next(numbers)}", "topic": self._topic(self.admin, self.tenant), "url": self.hook}
        answer = self.admin.post(f"tenants/{self.tenant}/subscriptions", wish)
        assert answer.status_code == 201, answer.text
        return wish["name"]

    @property
    def derived_query(self) -> str:
        return f"SELECT _offset AS id FROM {self.lasting_topic}"

    def thing(self, name, path, actor):
        """What a path names, with all that it needs."""
        if name == "tenant" and "/connect" in path:
            name = "worker"
        if path.endswith("/access") and name in ("topic", "product"):
            return self.foreign_topic if name == "topic" else self.foreign_product
        if path.startswith("/me/follows/"):
            return {"kind": "topic", "name": self.foreign_topic}[name]
        if name == "topic" and "/table" in path:
            topic = self.thing("topic", "", actor)
            assert self.admin.call("PUT", f"topics/{topic}/table", {}).ok
            return topic
        if name == "topic" and "/encryption" in path:
            self.thing("part", "", actor)
        if name in ("post", "reply"):
            return self._post(path, actor) if name == "post" else self.reply
        if name in ("part", "subject", "version"):
            # The topic gets a schema, so that there is a version to read.
            topic = self.thing("topic", path, actor)
            assert self.admin.post(f"topics/{topic}/schemas/value/versions", {"schema": '"long"'}).status_code == 201
            return {"part": "value", "subject": f"{topic}-value", "version": 1}[name]
        if name in ("partition", "offset"):
            # The same key always goes to the same partition.
            topic = self.thing("topic", path, actor)
            return self.admin.post(f"topics/{topic}/records", {"key": "1", "value": "1"}).json()[name]
        if path.startswith("/deleted-tenants"):
            tenant = tenant_of(self.admin)
            assert self.admin.call("DELETE", f"tenants/{tenant}").ok
            return tenant
        if name == "connector" and path.endswith("/mysql"):
            # The shared connector reads PostgreSQL.
            return f"mysql-{self.thing('worker', '', 'admin')}"
        if name == "policy":
            policy = {"topics": "example.*", "rules": {"partitions": "1..12"}}
            assert self.portal.administrator.call("PUT", "policies/example", policy).ok
            return "example"
        if name == "review":
            # At most one review is open, so all calls share the latest one.
            assert self.portal.administrator.post("access-reviews", {}).status_code in (202, 409)
            return "latest"
        if name == "code":
            # An open cost centre would bind the other tests to the list.
            assert self.portal.administrator.call("PUT", "cost-centres/old", {"state": "closed"}).ok
            return "old"
        if name == "token" and path.startswith("/tenants/"):
            # A tenant has few tokens, so all calls share this one. It may exist already.
            assert self.admin.post(f"tenants/{self.tenant}/tokens", {"name": "shared"}).status_code in (201, 409)
            return "shared"
        if name == "token":
            account = self.actors[actor] if actor != "anonymous" else self.admin
            return account.post("tokens", {"email": account.email, "password": PASSWORD}).json()["token"].split("_")[1]
        if name == "account":
            email = f"new{next(numbers)}@example.com"
            if "members" in path:
                self.admin.call("PUT", f"tenants/{self.tenant}/members/{email}", {"role": "viewer"})
            return email
        make = {
            "tenant": lambda: self.tenant,
            "worker": self._worker,
            "connector": self._connector,
            "sink": self._sink,
            "derived": self._derived,
            "subscription": self._subscription,
            "alert": self._alert,
            "key": lambda: 1,
            "identity": self._identity,
            "delegation": self._delegation,
            "month": this_month,
            "application": lambda: new_key(self.admin, self.tenant)["name"],
            "topic": lambda: self._topic(self.admin, self.tenant),
            "change": lambda: self._change(path, actor),
            "group": self._group,
            "erasure": self._erasure,
            "privacy": lambda: self.portal.administrator.post("privacy-requests", {"kind": "find", "subjects": ["ann"]}).json()["id"],
            "product": lambda: self._product(self.admin, self.tenant, self.lasting_topic),
            "name": lambda: self._made("use-cases"),
            "pattern": self._pattern,
            "project": lambda: self._made(f"patterns/{self._pattern()}"),
            "figure": lambda: "links",
            "check": lambda: "owned-topics",
            "request": lambda: self._request(path, actor),
            "webhook": lambda: self.admin.post(f"tenants/{self.tenant}/webhooks", {"url": self.hook}).json()["id"],
        }[name]
        # Who decides on a request depends on who asks.
        key = name, name == "request" and path.endswith(("approve", "reject", "mask"))
        if key not in self.known:
            self.known[key] = make()
        return self.known[key]

    @property
    def hook(self):
        """The portal itself, so that no message of a test leaves this machine."""
        return f"{self.portal.address}/hook"


def body_of(document, operation, world):
    """The example of the document, with names that there are."""
    if "requestBody" not in operation:
        return None
    reference = operation["requestBody"]["content"]["application/json"]["schema"]["$ref"]
    body = dict(document["components"]["schemas"][reference.rpartition("/")[2]]["examples"][0])
    if reference.endswith("/WorkerRegistration"):
        return new_registration()
    if reference.endswith("/CaptureRequest"):
        return body | {"host": "127.0.0.1"}
    if reference.endswith("/ConnectorRequest"):
        return {"config": SOURCE}
    if reference.endswith("/IdentityWish"):
        return {"subject": f"id{next(numbers)}"}
    if reference.endswith("/NewTokenBinding"):
        return body | {"name": f"bound{next(numbers)}", "issuer": "ci", "subject": f"pipeline{next(numbers)}"}
    if reference.endswith("/NewDelegation"):
        return {"prefix": f"team{next(numbers)}:"}
    if reference.endswith("/NewApplication"):
        del body["identity"]
    if reference.endswith("/EncryptionChoice"):
        return {"fields": []}
    if reference.endswith("/FlinkJob"):
        return {"topics": [world.lasting_topic]}
    if reference.endswith("/NewSubscription"):
        return {"name": f"new{next(numbers)}", "topic": world.thing("topic", "", "admin"), "url": world.hook}
    if reference.endswith(("/NewAlert", "/AlertEdit")):
        del body["webhook"]
    if reference.endswith("/SubscriptionEdit"):
        return {"url": world.hook}
    if reference.endswith("/NewFlinkJob"):
        body = {"name": "", "query": world.derived_query}
    if "url" in body:
        body["url"] = world.hook
    if "application" in body:
        body["application"] = world.thing("application", "", "admin")
    if "applications" in body:
        body["applications"] = [world.thing("application", "", "admin")]
    if reference.endswith(("NewProduct", "ProductChange")):
        body = {name: body[name] for name in ("name", "description") if name in body}
        body["topics"] = [world.lasting_topic]
    if reference.endswith("/NewSender"):
        body["topic"] = world.lasting_topic
    if reference.endswith("/NewQuery"):
        body["query"] = "SHOW TABLES"
    if reference.endswith(("/NewDerivedTopic", "/DerivedEdit", "/DerivedTrial")):
        body["query"] = world.derived_query
    if reference.endswith("/TableWish"):
        del body["name"]
    if reference.endswith("NewProject"):
        del body["from"]
    if reference.endswith("/Quota"):
        # The example's 100 are too few for the topics of all later calls.
        body["partitions"] = 1_000
    if reference.endswith("Restriction"):
        del body["afterNotice"]
    if reference.endswith("Deprecation"):
        body = {"until": "2099-12-31"}
    if reference.endswith("PrivacyWish"):
        del body["due"]
    elif "subjects" in body:
        body["topic"] = world.lasting_topic
    if "about" in body:
        body["about"] = {"kind": "topic", "name": world.foreign_topic}
    if "reply" in body:
        body["reply"] = world.reply
    if "tenant" in body:
        body["tenant"] = world.tenant
    if "name" in body:
        body["name"] = f"new{next(numbers)}"
    if reference.endswith(("NewAccount", "NewPerson")):
        body["email"] = f"new{next(numbers)}@example.com"
    if "schema" in body:
        body = {"schema": '"long"'}
    if reference.endswith("CostCentreEdit"):
        body["state"] = "closed"
    if reference.endswith("/NewCopy"):
        body["target"] = world.lasting_topic
    if reference.endswith("/RecordEdit"):
        body = {}
    if reference.endswith("NewRecord"):
        body["value"] = "1"
    if "residency" in body:
        # This node is in no region.
        body["residency"] = ""
    if "oldPassword" in body:
        body["oldPassword"] = "not this one"
    return body
