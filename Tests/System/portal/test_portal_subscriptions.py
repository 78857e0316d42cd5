# SPDX-License-Identifier: Apache-2.0
"""Subscriptions, which post a topic's records to a receiver on loopback (docs/guides/subscriptions.md)."""

import itertools
import json
import re
import subprocess
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import closing
from pathlib import Path
from typing import Any

import pytest
from confluent_kafka import TopicPartition
from confluent_kafka.admin import AdminClient

from harness import links
from harness.node import BINARIES, clean_environment
from harness.portal.api import Portal
from harness.portal.api_world import LOOPBACK_HOOKS
from harness.portal.command_line import run_tool, tool_json
from harness.portal.receivers import HookServer, Post
from harness.portal.regions import SitePortal
from harness.portal.tenant_clients import Team, answered
from harness.portal.visitor import Visitor
from harness.ports import free_ports
from harness.producer import Producer
from harness.waiting import PATIENCE, until

PORTAL_SETTINGS = LOOPBACK_HOOKS | {"myelin.region": "eu-west"}
numbers = itertools.count()


@pytest.fixture(scope="module")
def hooks() -> Iterator[HookServer]:
    with HookServer() as server:
        yield server


class Shop(Team):
    def __init__(self, portal: Portal) -> None:
        super().__init__(portal, "shop")
        self.till = self.application("till")

    def write(self, topic: str, values: list[Any], **more: Any) -> None:
        assert not self.till.write(topic, [{"value": json.dumps(value)} | more for value in values])


@pytest.fixture
def shop(portal: Portal) -> Shop:
    return Shop(portal)


class Receiver:
    """One path of the server. It takes the signed requests for which `judge` gives 204."""

    def __init__(self, hooks: HookServer, judge: Callable[[Post], int] = lambda _: 204) -> None:
        self.hooks, self.path, self.judge = hooks, f"/records-{next(numbers)}", judge
        self.url = hooks.url + self.path
        self.secret = ""
        self.knows_secret = threading.Event()
        self.records: list[dict[str, Any]] = []
        hooks.answers[self.path] = self.answer

    def trust(self, secret: str) -> None:
        self.secret = secret
        self.knows_secret.set()

    def answer(self, post: Post) -> int:
        self.knows_secret.wait(PATIENCE)
        status = self.judge(post) if post.is_signed_by(self.secret) else 401
        if status == 204:
            self.records += post.body["records"]
        return status

    @property
    def posts(self) -> list[Post]:
        return self.hooks.at(self.path)

    @property
    def distinct(self) -> list[dict[str, Any]]:
        """Without the duplicates, which a slow machine can cause."""
        return list({record["id"]: record for record in self.records}.values())

    @property
    def values(self) -> list[Any]:
        return [json.loads(record["value"]) for record in self.distinct]


class Subscription:
    def __init__(self, team: Team, topic: str, receiver: Receiver, start: str = "earliest", **more: Any) -> None:
        self.team, self.receiver, self.name = team, receiver, f"out{next(numbers)}"
        self.user, self.path = f"{team.name}.{self.name}", f"tenants/{team.name}/subscriptions/{self.name}"
        wish = {"name": self.name, "topic": topic, "url": receiver.url, "from": start} | more
        receiver.trust(answered(team.account.post(f"tenants/{team.name}/subscriptions", wish), 201)["secret"])

    def show(self) -> dict[str, Any]:
        return self.team.get(self.path)

    def post(self, step: str, status: int = 200, **body: str) -> dict[str, Any]:
        return answered(self.team.account.post(f"{self.path}/{step}", body or None), status)

    def awaits(self, values: list[Any]) -> None:
        until(lambda: self.receiver.values == values, "the records", lambda: (self.receiver.values[-5:], self.show()))

    def catches_up(self) -> None:
        until(lambda: self.show().get("lag") == 0, "no lag", self.show)


def refusing(value: Any) -> Callable[[Post], int]:
    return lambda post: 500 if any(json.loads(record["value"]) == value for record in post.body["records"]) else 204


def test_records_arrive_signed_in_order_and_as_the_tool_prints_them(portal: Portal, shop: Shop, hooks: HookServer) -> None:
    topic, receiver, name = shop.topic("orders", partitions=3), Receiver(hooks), f"{shop.name}.out"
    shop.write(topic, ["before"])
    created = tool_json(portal, shop.account, "subscription", "create", name, "--topic", topic, "--url", receiver.url)
    receiver.trust(created["secret"])
    records = [{"key": f"k{number % 7}", "value": str(number), "headers": {"h": b"\xff"}} for number in range(3_000)]
    assert not shop.till.write(topic, records)
    until(lambda: len(receiver.values) == 3_000)
    assert sorted(receiver.values) == list(range(3_000)) and len(receiver.posts) < 300
    assert len({post.headers["webhook-id"] for post in receiver.posts}) == len({post.raw for post in receiver.posts})
    printed = [json.loads(line) for line in portal.node.myelin("topic", "consume", topic, "--output", "json").stdout.splitlines()]
    for partition in range(3):
        delivered = [record for record in receiver.distinct if record["partition"] == partition]
        expected = [record for record in printed if record["partition"] == partition and record["value"] != '"before"']
        assert [{name: value for name, value in record.items() if name != "id"} for record in delivered] == expected

    until(lambda: tool_json(portal, shop.account, "subscription", "show", name).get("lag") == 0)
    listing = run_tool(portal, shop.account, "subscription", "list", shop.name).stdout
    assert re.search(rf"{name} +{topic} +127.0.0.1:\d+ +healthy", listing)
    assert "whsec_" not in json.dumps(shop.get(f"tenants/{shop.name}/subscriptions"))
    assert "belongs to a subscription" in answered(shop.account.post(f"applications/{name}/key"), 409)["detail"]
    run_tool(portal, shop.account, "subscription", "delete", name, "--yes")
    answered(shop.account.get(f"applications/{name}"), 404)


def test_only_committed_records_arrive_and_those_with_a_schema_are_decoded(shop: Shop, hooks: HookServer) -> None:
    topic, receiver = shop.topic("orders"), Receiver(hooks)
    subscription = Subscription(shop, topic, receiver)
    schema = json.dumps({"type": "record", "name": "Order", "fields": [{"name": "cents", "type": "long"}]})
    number = answered(shop.account.post(f"topics/{topic}/schemas/value/versions", {"schema": schema}), 201)["id"]
    producer = Producer(shop.till.config | {"transactional.id": f"{shop.name}.till"})
    producer.init_transactions(PATIENCE)
    for cents, end in ((1, producer.abort_transaction), (2, producer.commit_transaction)):
        producer.begin_transaction()
        producer.produce(topic, b"\0" + number.to_bytes(4) + bytes([2 * cents]))
        producer.flush(PATIENCE)
        end(PATIENCE)
    until(lambda: receiver.records, "the record", subscription.show)
    subscription.catches_up()
    assert [record["valueDecoded"] for record in receiver.distinct] == [{"cents": 2}]


def test_a_poison_record_stops_it_until_it_is_skipped_by_name(portal: Portal, shop: Shop, hooks: HookServer) -> None:
    topic = shop.topic("orders")
    shop.write(topic, [0, 1, "poison", 3])
    subscription = Subscription(shop, topic, Receiver(hooks, refusing("poison")))
    shown = until(lambda: (view := subscription.show()).get("failingRecord") == "0/2" and view.get("lag") == 2 and view, facts=subscription.show)
    assert (shown["health"]["state"], subscription.receiver.values) == ("failing", [0, 1])
    assert "status 500" in shown["health"]["cause"] and f"subscription skip {subscription.user} 0/2" in shown["health"]["remedy"]
    subscription.post("skip", 409, record="0/3")
    run_tool(portal, shop.account, "subscription", "skip", subscription.user, "0/2")
    subscription.awaits([0, 1, 3])
    assert subscription.show()["omissions"] == [f"{shop.account.email} has skipped record 0/2."]


def test_deleted_records_stop_it_until_the_loss_is_accepted(portal: Portal, shop: Shop, hooks: HookServer) -> None:
    topic = shop.topic("orders")
    subscription = Subscription(shop, topic, Receiver(hooks))
    shop.write(topic, [0])
    subscription.awaits([0])
    subscription.catches_up()
    subscription.post("pause")
    shop.write(topic, [1, 2, 3])
    client = AdminClient(portal.node.client)
    for deletion in client.delete_records([TopicPartition(topic, 0, 3)]).values():
        deletion.result(PATIENCE)
    subscription.post("resume")
    loss = until(lambda: subscription.show().get("loss"), "the loss", subscription.show)
    assert "Offsets 1 to 2 of partition 0" in loss["problem"] and subscription.receiver.values == [0]
    subscription.post("accept-loss", 409, loss="records:2:00000000")
    run_tool(portal, shop.account, "subscription", "accept-loss", subscription.user, loss["name"])
    subscription.awaits([0, 3])


class Gate:
    """Holds the first request until it is opened. The subscription has fetched the later records by then."""

    def __init__(self) -> None:
        self.is_reached, self.is_open = threading.Event(), threading.Event()

    def __call__(self, _: Post) -> int:
        self.is_reached.set()
        self.is_open.wait(PATIENCE)
        return 204


def test_a_grant_decides_what_arrives_also_for_records_that_are_fetched(portal: Portal, shop: Shop, hooks: HookServer) -> None:
    topic = shop.topic("sales", classification="personal", maskedFields=["card"])
    shop.write(topic, [{"id": number, "card": "4111", "phone": "555-0100"} for number in range(3)])
    gate = Gate()
    subscription = Subscription(Team(portal, "reports"), topic, Receiver(hooks, gate), purpose="Reports.")
    assert "waits for its access" in subscription.show()["health"]["cause"]
    [asked] = [each for each in shop.get("requests")["items"] if each.get("application") == subscription.user]
    assert asked["purpose"].endswith(f"posts it to {hooks.url.removeprefix('http://')}. Reports.")
    request = asked["id"]
    answered(shop.account.post(f"requests/{request}/approve"))
    [port] = free_ports(1)
    moved = subscription.team.account.call("PATCH", subscription.path, {"url": f"http://127.0.0.1:{port}/elsewhere"})
    assert "decides which server" in answered(moved, 409)["detail"]
    assert gate.is_reached.wait(PATIENCE), subscription.show()
    answered(shop.account.call("PATCH", f"topics/{topic}", {"maskedFields": ["card", "phone"]}))
    gate.is_open.set()

    def offsets() -> set[int]:
        """The open request is repeated under the new mask, where its record has another id."""
        return {record["offset"] for record in subscription.receiver.records}
    until(lambda: offsets() == {0, 1, 2}, "the records", subscription.show)
    assert not any(b"4111" in post.raw for post in subscription.receiver.posts)
    assert not any("555" in record["value"] for record in subscription.receiver.records if record["offset"] > 0)

    assert shop.account.post(f"requests/{request}/revoke", {"reason": "Not needed"}).ok
    until(lambda: "no grant" in subscription.show()["health"].get("cause", ""), facts=subscription.show)
    shop.write(topic, [{"id": 3}])
    # A subscription of the owner shows that the record has had its time.
    Subscription(shop, topic, owner := Receiver(hooks))
    until(lambda: len(owner.values) == 4)
    assert offsets() == {0, 1, 2}


def test_an_erasure_reaches_fetched_records_and_its_certificate_names_the_sink(shop: Shop, hooks: HookServer) -> None:
    topic, gate = shop.topic("people", settings={"myelin.erasure.subject": "key"}), Gate()
    assert not shop.till.write(topic, [{"key": name, "value": json.dumps(name)} for name in ("bob", "ann", "eve")])
    subscription = Subscription(shop, topic, Receiver(hooks, gate))
    assert gate.is_reached.wait(PATIENCE), subscription.show()
    path = "erasures/" + answered(shop.account.post("erasures", {"topic": topic, "subjects": ["ann"]}), 202)["id"]
    until(lambda: shop.get(path)["stage"] == "certified")
    gate.is_open.set()
    subscription.awaits(["bob", "eve"])
    assert shop.get(path)["result"] == "unknown" and subscription.user in shop.get(f"{path}/certificate")["certificate"]
    assert shop.get(f"sinks/{subscription.user}")["systems"] == [f"HTTP {hooks.url.removeprefix('http://')}"]


@pytest.mark.long
def test_a_retry_lacks_the_record_that_an_order_at_the_brokers_has_erased(portal: Portal, shop: Shop, hooks: HookServer) -> None:
    topic, gate = shop.topic("people", settings={"myelin.erasure.subject": "key"}), Gate()
    assert not shop.till.write(topic, [{"key": name, "value": json.dumps(name)} for name in ("ann", "bob")])
    subscription = Subscription(shop, topic, Receiver(hooks, lambda post: gate(post) and refusing("ann")(post)))
    assert gate.is_reached.wait(PATIENCE), subscription.show()
    order = links.tool(portal.node, "erase", "start", "--topic", topic, "--subject", "ann", "--yes")["id"]
    until(lambda: subscription.user in portal.node.myelin("erase", "certificate", order, check=False).stdout, "the certificate")
    earlier = len(subscription.receiver.posts)
    gate.is_open.set()
    subscription.awaits(["bob"])
    assert not any(b'"ann"' in post.raw for post in subscription.receiver.posts[earlier:])


def test_a_residency_needs_an_administrators_word_on_the_server(portal: Portal, shop: Shop, hooks: HookServer) -> None:
    topic, receiver = shop.topic("bound", settings={"myelin.residency": "eu-*"}), Receiver(hooks)
    path, wish = f"tenants/{shop.name}/subscriptions", {"name": "out", "topic": topic, "url": receiver.url}
    assert "region" in answered(shop.account.post(path, wish), 409)["detail"]
    answered(shop.account.post(path, wish | {"region": "eu-west"}), 403)
    answered(portal.administrator.post(path, wish | {"region": "us-east"}), 409)
    receiver.trust(answered(portal.administrator.post(path, wish | {"region": "eu-west"}), 201)["secret"])
    [port] = free_ports(1)
    answered(shop.account.call("PATCH", f"{path}/out", {"url": f"http://127.0.0.1:{port}/elsewhere"}), 409)
    shop.write(topic, [1])
    until(lambda: receiver.values == [1])


def test_a_refusal_names_its_cause(shop: Shop, hooks: HookServer) -> None:
    path, wish = f"tenants/{shop.name}/subscriptions", {"name": "out", "topic": shop.topic("orders"), "url": hooks.url}
    for change, status, cause in [
            ({"url": "https://127.0.0.2/in"}, 409, "myelin.portal.webhook.hosts"), ({"url": "ftp://127.0.0.1/in"}, 422, "web server"),
            ({"topic": "orders"}, 422, "'orders', which does not exist: give its full name"), ({"from": "2999-01-01"}, 422, "in the past"),
            ({"name": "till"}, 409, "its own")]:
        assert cause in answered(shop.account.post(path, wish | change), status)["detail"]
    assert not shop.get(path)["items"]


def test_the_pages_take_it_from_the_form_past_a_poison_record(shop: Shop, hooks: HookServer, browser: Visitor) -> None:
    topic, receiver = shop.topic("orders"), Receiver(hooks, refusing("poison"))
    shop.write(topic, ["poison", 1])
    browser.sign_in(shop.account)
    browser.find_page("subscriptions")
    browser.click("=Create subscription")
    for field, text in (("name", "out"), ("topic", topic), ("url", receiver.url), ("from", "earliest")):
        browser.fill(f"main [name={field}]", text)
    browser.click("=Create it and show its secret")
    receiver.trust(re.search(r"whsec_\S+", browser.text())[0])
    browser.click(f"=Go to {shop.name}.out")
    browser.wait_for("main", "Record 0/0 was not delivered")
    browser.visit(f"teams/{shop.name}/subscriptions/out")
    assert "whsec_" not in browser.text()
    browser.examine("subscription")
    browser.click("=Skip the record", loads=False)
    browser.click("=Skip record 0/0")
    browser.wait_for("main", "Healthy")
    until(lambda: receiver.values == [1])


@pytest.mark.long
def test_a_pause_a_new_url_a_new_secret_and_a_replay_lose_nothing(portal: Portal, shop: Shop, hooks: HookServer) -> None:
    topic = shop.topic("orders")
    subscription = Subscription(shop, topic, first := Receiver(hooks))
    shop.write(topic, [0])
    subscription.awaits([0])
    subscription.catches_up()
    reset = f"groups/{subscription.show()['group']}/reset"
    assert "pause that first" in answered(shop.account.post(reset, {"to": "earliest"}), 409)["detail"]
    run_tool(portal, shop.account, "subscription", "pause", subscription.user)
    shop.write(topic, [1])
    subscription.receiver = second = Receiver(hooks)
    run_tool(portal, shop.account, "subscription", "edit", subscription.user, "--url", second.url)
    second.trust(tool_json(portal, shop.account, "subscription", "replace-secret", subscription.user)["secret"])
    run_tool(portal, shop.account, "subscription", "resume", subscription.user)
    subscription.awaits([1])
    assert first.values == [0] and first.secret != second.secret
    subscription.catches_up()
    subscription.post("pause")
    answered(shop.account.post(reset, {"to": "earliest"}))
    subscription.post("resume")
    subscription.awaits([1, 0])


@pytest.mark.long
def test_slow_receivers_of_one_team_do_not_hold_up_another(portal: Portal, shop: Shop, hooks: HookServer) -> None:
    topic, gate = shop.topic("orders"), Gate()
    shop.write(topic, [0])
    slow = [Subscription(shop, topic, Receiver(hooks, gate)) for _ in range(10)]
    until(lambda: sum(bool(each.receiver.posts) for each in slow) >= 8)
    other = Shop(portal)
    own = other.topic("orders")
    subscription = Subscription(other, own, Receiver(hooks))
    other.write(own, [1])
    subscription.awaits([1])
    gate.is_open.set()
    for each in slow:
        each.awaits([0])


@pytest.mark.long
def test_a_kill_loses_no_record_and_one_of_two_portals_sends(hooks: HookServer, tmp_path: Path) -> None:
    gate = Gate()

    def judge(post: Post) -> int:
        """The node is killed while it waits for the answer to a request that is then not taken."""
        if post.body["records"][0]["offset"] <= 100 or gate.is_open.is_set():
            return 204
        gate(post)
        return 500

    with closing(Portal(**LOOPBACK_HOOKS)) as portal:
        shop = Shop(portal)
        topic = shop.topic("orders")
        shop.write(topic, list(range(1_000)))
        subscription = Subscription(shop, topic, Receiver(hooks, judge))
        assert gate.is_reached.wait(PATIENCE), subscription.show()
        portal.node.restart(kill=True)
        gate.is_open.set()
        subscription.awaits(list(range(1_000)))
        subscription.catches_up()

        port, admin_port = free_ports(2)
        settings = LOOPBACK_HOOKS | {
            "myelin.portal.cluster": portal.node.cluster, "myelin.portal.port": port, "myelin.admin.port": admin_port,
            "log.dirs": tmp_path / "data"}
        command = [BINARIES / "myelin-portal", *(f"--set={key}={value}" for key, value in settings.items())]
        with subprocess.Popen(command, stdout=subprocess.PIPE, text=True, env=clean_environment()) as second:
            try:
                assert any("ready" in line for line in second.stdout)
                before = len(subscription.receiver.records)
                # Each pause ends the lease, for which both portals then compete.
                for number in range(1_000, 1_005):
                    subscription.post("pause")
                    subscription.post("resume")
                    shop.write(topic, [number])
                    subscription.awaits(list(range(number + 1)))
                    subscription.catches_up()
                assert len(subscription.receiver.records) == before + 5
            finally:
                second.terminate()


@pytest.mark.long
def test_a_standby_sends_nothing_and_skips_nothing_after_a_failover(hooks: HookServer, own_site: Callable[..., links.Site]) -> None:
    settings = LOOPBACK_HOOKS | {"myelin.portal.password.cost": 4}
    old, new = own_site("eu-west", settings=settings), own_site("eu-north", settings=settings)
    primary, standby = SitePortal(old), SitePortal(new)
    shop = Team(primary, "shop")
    orders, refunds, returns = shop.topic("orders"), shop.topic("refunds"), shop.topic("returns")
    # The source's leader epochs then differ from those that the mirrors stamp.
    old.restart()
    primary.serve([shop], [])
    links.link(new, old, "dr", orders, "--portal")
    late = {"late": refunds, "gone": returns}
    for link, topic in late.items():
        links.link(new, old, link, topic)
    standby.until_refuses("this portal is a standby")

    links.produce(old, orders, ["0", "1", "2", "3"])
    stuck = Subscription(shop, orders, Receiver(hooks, refusing(2)))
    until(lambda: stuck.show().get("failingRecord") == "0/2", "the failure", stuck.show)
    # The positions of these two reach the standby in the rows, but the records before those positions do not.
    for link, topic in late.items():
        links.produce(old, topic, ["0"])
        links.until_mirrored(old, new, topic)
        new.myelin("link", "pause", link)
        links.produce(old, topic, ["1"] * 5)
    ahead, untied = (Subscription(shop, topic, Receiver(hooks), "latest") for topic in late.values())
    ahead.catches_up()
    untied.catches_up()
    untied.post("pause")
    for topic in (orders, "_portal"):
        links.until_mirrored(old, new, topic)

    old.kill()
    stuck.receiver.judge = lambda _: 204
    # Only the end of the dead portal's lease, after 12 s, would let a standby send.
    time.sleep(14)
    assert stuck.receiver.values == [0, 1]

    for link, topic in late.items():
        new.myelin("link", "failover", link, "--yes")
        links.produce(new, topic, [str(number) for number in range(10, 20)])
    new.myelin("link", "failover", "dr", "--yes")
    standby.serve([shop], [])
    links.produce(new, orders, ["4"])
    stuck.awaits([0, 1, 2, 3, 4])
    ahead.awaits(list(range(10, 20)))
    new.myelin("link", "delete", "gone", "--yes")
    untied.post("resume")
    loss = until(lambda: untied.show().get("loss"), "the stop", untied.show)
    assert "Offsets 0 to 5 of partition 0 may have records" in loss["problem"] and not untied.receiver.posts
    untied.post("accept-loss", loss=loss["name"])
    untied.awaits([int(record.value) for (_, offset), record in links.dump(new, returns).items() if offset >= 6])
    sent = [record for post in stuck.receiver.posts for record in post.body["records"]]
    assert len({record["id"] for record in sent}) == 5
