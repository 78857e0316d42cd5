# SPDX-License-Identifier: Apache-2.0
"""A standby has the portal's teams, accounts, keys and grants, and its portal goes on after a takeover."""

import itertools
import json
import time
from collections.abc import Callable
from contextlib import closing

import pytest
import requests
from confluent_kafka import KafkaError
from confluent_kafka.admin import AdminClient

from harness import links
from harness.cluster import Cluster
from harness.portal.api import PASSWORD, Account, Pages
from harness.portal.regions import SitePortal
from harness.portal.tenant_clients import Application, Team, answered, values
from harness.portal.webhook_senders import Sender
from harness.waiting import PATIENCE, briefly, until

QUICK = {"myelin.portal.password.cost": 4}
numbers = itertools.count()


def findings(site, *command):
    """What the duty `portal` finds in a drill or in the status."""
    found = json.loads(site.myelin("link", *command, "dr", "--output", "json", check=False).stdout)
    (duty,) = [one for one in found.get("checks") or found["links"][0]["duties"] if one["duty"] == "portal"]
    return {(one["kind"], one["problem"]) for one in duty["findings"]}


def until_lacks(site, text):
    def lacks():
        return any(kind == "lack" and text in problem for kind, problem in findings(site, "status"))
    until(lacks, f"the standby lacks {text!r}", facts=lambda: findings(site, "status"))


def switch(site, verb):
    site.myelin("link", verb, "dr", "--yes")


def read(application, topic, count):
    return [record.value() for record in application.read(topic, count, f"reader-{next(numbers)}", partition=0)]


def is_refused(application, topic):
    with closing(application.consumer(topic, "refused", partition=0)) as consumer:
        first = until(lambda: consumer.poll(briefly(0.2)), "an answer")
        return bool(first.error()) and first.error().code() == KafkaError.TOPIC_AUTHORIZATION_FAILED


def granted(team, topic):
    return [one["application"] for one in team.get(f"topics/{topic}")["access"]]


def test_a_standby_ends_a_grant_without_its_source(own_site):
    source, target = own_site("eu-west", settings=QUICK), own_site("eu-north")
    portal = SitePortal(source)
    shop = Team(portal, "shop")
    orders, daily = shop.topic("orders"), Team(portal, "reports").application("daily")
    links.link(target, source, "dr", orders)

    def ends():
        rules = links.tool(target, "acl", "list", "--user", daily.name, "--topic", orders)["rules"]
        return ["expiresAt" in rule for rule in rules if rule["resourceName"] == orders]

    shop.grant(daily, orders, expires=time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + briefly(15))))
    until(lambda: ends() == [True, True], "the standby has the grant with its end", facts=ends)
    source.kill()
    until(lambda: ends() == [], "the standby ends the grant", facts=ends)


def test_keys_and_grants_outlive_a_failover_and_a_failback(own_site):
    old, new = own_site("eu-west", settings=QUICK), own_site("eu-north", settings=QUICK)
    primary, standby = SitePortal(old), SitePortal(new)
    shop, reports = Team(primary, "shop"), Team(primary, "reports")
    orders, refunds, drafts = shop.topic("orders"), shop.topic("refunds"), shop.topic("drafts", description="Not mirrored")
    till, daily = shop.application("till"), reports.application("daily")
    deleted, revoked, rotated = (shop.application(name).name for name in ("deleted", "revoked", "rotated"))
    grants = {topic: shop.grant(daily, topic) for topic in (orders, refunds, drafts)}
    for topic in grants:
        assert till.write(topic, values(1)) == []
    hook = Sender(shop, refunds, "github")
    pipeline = shop.account.team_token(shop.name, "developer")
    pipeline.url = f"{standby.address}/api/v1"

    links.link(new, old, "dr", f"{orders},{refunds}", "--portal")
    standby.until_refuses("this portal is a standby")
    assert pipeline.get("me").status_code == 503
    until(
        lambda: new.myelin("link", "drill", "dr", check=False).returncode == 0, "the drill passes",
        facts=lambda: new.myelin("link", "drill", "dr", check=False).stdout)
    assert findings(new, "drill") == {
        ("note", f"the standby's portal would list topics that the link does not mirror: 1, such as '{drafts}'")}

    old.kill()
    switch(new, "failover")
    # The portal is stopped before or while it moves the rows to the mirrors' ids.
    new.restart(kill=True)
    standby.serve([shop, reports], [till, daily])
    assert till.write(orders, values(1)) == [] and len(read(daily, orders, 2)) == 2
    assert orders in Pages(standby.address, shop.account).text("/topics")
    assert pipeline.get(f"tenants/{shop.name}").ok
    assert hook.deliver(url=shop.get(f"applications/{hook.name}/settings")["eventsUrl"]) == 200

    # The rules are the standby's portal's now: one that an operator removes comes back.
    new.myelin("acl", "remove", "--user", daily.name, "--topic", orders, "--yes")
    until(lambda: not is_refused(daily, orders), "the portal repairs the rule")
    assert [granted(shop, topic) for topic in grants] == [[daily.name]] * 3
    answered(shop.account.post(f"requests/{grants[refunds]}/revoke"))
    assert is_refused(daily, refunds) and len(read(daily, orders, 2)) == 2
    late = shop.application("late")
    assert shop.account.call("DELETE", f"applications/{deleted}").ok and shop.account.call("DELETE", f"applications/{revoked}/key").ok
    renewed = Application(shop, answered(shop.account.post(f"applications/{rotated}/key"), 201))

    old.start()
    primary.until_refuses("another cluster has taken over")
    switch(new, "failback")
    primary.until_refuses("this portal is a standby")
    # The keys that have ended on the new primary end here too. The drill names the ACL that is left.
    admin = AdminClient(old.client)
    until(lambda: not {deleted, revoked} & set(admin.describe_user_scram_credentials().result(PATIENCE)), "they end")
    old.myelin("acl", "remove", "--user", deleted, "--yes")
    switch(old, "promote")
    primary.serve([shop, reports], [till, daily, late, renewed])
    assert renewed.write(refunds, values(1)) == []
    standby.until_refuses("another cluster has taken over")
    assert late.write(orders, values(1)) == [] and len(read(daily, orders, 3)) == 3
    assert [granted(shop, topic) for topic in grants] == [[daily.name], [], [daily.name]]
    # A consumer that starts while the rule is being removed may get neither a record nor an error.
    until(lambda: not links.tool(old, "acl", "list", "--user", daily.name, "--topic", refunds)["rules"], "the grant is revoked here too")
    assert is_refused(daily, refunds)
    assert len(read(daily, drafts, 1)) == 1 and shop.get(f"topics/{drafts}")["description"] == "Not mirrored"


@pytest.mark.long
def test_a_link_whose_user_has_only_wildcards_and_alter_mirrors_the_portal(own_site: Callable[..., links.Site]) -> None:
    # A standalone node that requires TLS for RPC has no portal.
    source = own_site("eu-west", secure=True, settings=QUICK | {"myelin.rpc.tls": "accepted"})
    target = own_site("eu-north", settings=QUICK)
    SitePortal(source).account()
    source.add_user("link")
    source.myelin("acl", "allow", "--user", "link", "--operation", "read,describe-configs", "--topic", "*", "--group", "*")
    source.myelin("acl", "allow", "--user", "link", "--operation", "alter,describe-configs", "--whole-cluster")
    flags = ("--source", source.link_address, "--source-config", str(source.properties("link")))
    target.myelin("link", "create", "dr", *flags, "--topics", "*", "--portal")
    until(lambda: links.mirror(target, "dr", "_portal"), "the mirror exists")
    links.until_mirrored(source, target, "_portal")


@pytest.fixture
def primary(own_site):
    portal = SitePortal(own_site("eu-west", settings=QUICK))
    Team(portal, "shop").topic("orders")
    return portal.site


@pytest.mark.long
def test_a_standby_keeps_its_own_teams_and_says_what_it_lacks(primary, own_site):
    site = own_site("eu-north", settings=QUICK | {"myelin.portal.environment": "spare"})
    standby = SitePortal(site)
    lab = Team(standby, "lab")
    links.link(site, primary, "dr", "shop*", "--portal")
    until_lacks(site, "has rows of its own")
    assert site.myelin("link", "drill", "dr", check=False).returncode != 0
    assert [one["name"] for one in lab.get("tenants")["items"]] == [lab.name]

    # However long the link takes, the portal does not create its own topics again.
    site.myelin("link", "pause", "dr")
    for topic in ("_portal", "_portal_usage"):
        site.myelin("topic", "delete", topic, "--yes")

    def register():
        answer = Account(standby.address).post("accounts", {"name": "Ann", "email": "ann@example.com", "password": PASSWORD})
        assert answer.status_code == 503, answer.text
        return answer.text
    until(lambda: "is reserved for its mirror" in register(), "the portal names the link", facts=register)
    site.myelin("link", "resume", "dr")
    standby.until_refuses("this portal is a standby")
    until_lacks(site, "calls its cluster 'production', and this one 'spare'")


@pytest.mark.long
def test_the_portal_of_a_standby_is_ready_but_not_active(own_site: Callable[..., links.Site]) -> None:
    source = own_site("eu-west", settings=QUICK)
    SitePortal(source).account()
    with closing(Cluster(controllers=1, brokers=1, portals=1)) as standby:
        portal = standby.start().node("portal", 1)

        def status(page: str) -> int:
            return requests.get(f"http://{portal['admin']}/{page}").status_code

        until(lambda: status("activez") == 200, "the portal serves")
        standby.myelin("link", "create", "dr", "--source", source.bootstrap, "--topics", "*", "--portal")
        until(lambda: (status("readyz"), status("activez")) == (200, 503), "the portal stands by")
        until(lambda: standby.sample(portal, "myelin_portal_ready") == 1, "the metric says so")
        standby.myelin("link", "failover", "dr", "--yes")
        until(lambda: status("activez") == 200, "the portal takes over")
