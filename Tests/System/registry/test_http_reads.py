# SPDX-License-Identifier: Apache-2.0
"""Programs and pages read over HTTP with their own key: the latest value of a key, and server-sent events."""

import json
import socket
import struct
import threading
from collections.abc import Callable, Iterator
from contextlib import closing
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

import pytest
import requests
from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroSerializer
from confluent_kafka.serialization import MessageField, SerializationContext

from harness import compaction, links
from harness.cluster import STEADY, WITH_ACLS, Cluster
from harness.erasure import erase_and_wait
from harness.http_reads import Stream, look_up, value_of
from harness.links import PASSWORD
from harness.node import Node
from harness.portal.api import Portal
from harness.portal.browser import Browser
from harness.portal.tenant_clients import Team
from harness.producer import Producer
from harness.waiting import PATIENCE, until
from privacy.masked_shop import CARD, Shop

pytestmark = pytest.mark.without_portal

COMPACTED = {"cleanup.policy": "compact"}
CRM = ("crm", PASSWORD)


@pytest.fixture(scope="module")
def shop() -> Iterator[Shop]:
    with closing(Shop("eu-west")) as node:
        node.settings |= {"log.cleaner.backoff.ms": 50, "myelin.http.key.index.bytes": 8 << 20}
        yield node.open()


def write(site: Node | Cluster, topic: str, *records: tuple[Any, Any], **fields: Any) -> None:
    """Writes keys and values. A dictionary becomes JSON."""
    producer = Producer(links.quiet(site) | {"enable.idempotence": True})
    for key, value in records:
        producer.produce(topic, key=key, value=json.dumps(value) if isinstance(value, dict) else value, **{"partition": 0} | fields)
    assert producer.flush(PATIENCE) == 0


def reader(site: Node | Cluster, topic: str) -> tuple[str, str]:
    """The login of a new user who may only read the topic."""
    site.myelin("user", "create", topic, "--password-file", "-", input="secret\n")
    site.myelin("acl", "allow", "--user", topic, "--operation", "read", "--topic", topic)
    return topic, "secret"


def status(url: str, topic: str, path: str, **options: Any) -> int:
    return requests.get(f"{url}/topics/{topic}/{path}", timeout=PATIENCE, **options).status_code


def urls(cluster: Cluster) -> list[str]:
    return (cluster.directory / "registry").read_text().strip().split(",")


# MARK: Keys

def test_a_lookup_has_every_write_before_it_in_whichever_partition(shop: Shop, topic: str) -> None:
    links.create(shop, topic, 2, COMPACTED)
    write(shop, topic, ("New York", {"units": 1}), ("a/b", "plain text"), ("gone", {}), ("gone", None), timestamp=1_000)
    found = look_up(shop.registry, topic, "New%20York")
    assert (found.json(), found.headers["myelin-offset"]) == ({"units": 1}, "0")
    assert [value_of(shop.registry, topic, path) for path in ("a/b", "a%2Fb", "gone", "never")] == ["plain text"] * 2 + [None] * 2
    shop.myelin("topic", "alter", topic, "--partitions", "3")
    for number in range(2, 8):
        write(shop, topic, ("New York", {"units": number}), partition=number % 3, timestamp=number * 1_000)
        assert value_of(shop.registry, topic, "New%20York") == {"units": number}
    write(shop, topic, ("New York", None), partition=2, timestamp=9_000)
    assert value_of(shop.registry, topic, "New%20York") is None
    shop.myelin("topic", "delete", topic, "--yes")
    links.create(shop, topic, 1, COMPACTED)
    write(shop, topic, ("other", {}))
    assert [value_of(shop.registry, topic, path) for path in ("a/b", "other")] == [None, {}]
    shop.myelin("topic", "alter", topic, "--set", "cleanup.policy=delete", "--yes")
    assert look_up(shop.registry, topic, "other").status_code == 409


def test_only_committed_records_are_values_and_events(shop: Shop, topic: str) -> None:
    links.create(shop, topic, 1, COMPACTED | {"myelin.aggregate": "true"})
    producer = links.transactional(shop, topic)
    with Stream(shop.registry, topic) as stream:
        for units, end in ((1, producer.commit_transaction), (2, producer.abort_transaction), (3, producer.commit_transaction)):
            producer.begin_transaction()
            producer.produce(topic, key="K%C3%B6ln/A%2F1", value=str(units))
            assert producer.flush(PATIENCE) == 0
            assert value_of(shop.registry, topic, "K%c3%b6ln/%41%2f1") in (None, 1)
            end(PATIENCE)
        assert stream.values(2) == ["1", "3"]
    assert value_of(shop.registry, topic, "K%C3%B6ln/A%2F1") == 3
    assert look_up(shop.registry, topic, "K%C3%B6ln/A/1").status_code == 400
    shop.myelin("topic", "alter", topic, "--set", "myelin.aggregate.loading=true")
    until(lambda: "first totals" in requests.get(f"{shop.registry}/topics/{topic}/keys/Rome/A1", timeout=PATIENCE).text)
    assert value_of(shop.registry, topic, "K%C3%B6ln/A%2F1") == 3


def test_keys_and_values_are_read_by_their_schemas_and_binary_keys_are_never_missing(shop: Shop, topic: str) -> None:
    def avro(part: str, fields: list[dict[str, Any]], value: dict[str, Any]) -> bytes:
        schema = json.dumps({"type": "record", "name": part, "fields": fields})
        return AvroSerializer(SchemaRegistryClient({"url": shop.registry}), schema)(value, SerializationContext(topic, part))
    links.create(shop, topic, 1, COMPACTED)
    key = avro(MessageField.KEY.value, [{"name": "id", "type": "long"}], {"id": 7})
    write(shop, topic, (key, avro(MessageField.VALUE.value, [{"name": "name", "type": ["null", "string"]}], {"name": "Ann"})))
    assert [value_of(shop.registry, topic, path) for path in ("7", "%7B%22id%22:7%7D", "8")] == [{"name": "Ann"}] * 2 + [None]
    printed = json.loads(shop.myelin("topic", "consume", topic, "--output", "json").stdout)
    with Stream(shop.registry, topic, "from=earliest&limit=1") as stream:
        assert [event.data for event in stream] == [printed] and "valueDecoded" in printed

    links.create(shop, numbers := f"{topic}.numbers", 1, COMPACTED)
    write(shop, numbers, (struct.pack(">q", 7), struct.pack(">q", 42)))
    assert "myelin.key.format" in look_up(shop.registry, numbers, "7").text
    shop.myelin("topic", "alter", numbers, "--set", "myelin.key.format=long")
    assert (look_up(shop.registry, numbers, "7").content, value_of(shop.registry, numbers, "8")) == (struct.pack(">q", 42), None)


def test_lookups_follow_compaction_and_erasure(shop: Shop, topic: str) -> None:
    links.create(shop, topic, 1, compaction.TOPIC | {"myelin.erasure.subject": "key"})
    first, second = compaction.random_records(1, 300, 20), compaction.random_records(2, 300, 10)
    write(shop, topic, *first, ("ann", {"city": "Rome"}))
    assert value_of(shop.registry, topic, "ann") == {"city": "Rome"}
    write(shop, topic, *second)
    compaction.close_segment(shop.bootstrap, topic)
    compaction.until_small(shop.bootstrap, topic, 22)
    erase_and_wait(shop, topic, "ann")
    expected = {key: value.decode() for key, value in compaction.last_values(first + second).items()}
    keys = ["ann", *(f"key-{number}" for number in range(20))]
    assert {key: value_of(shop.registry, topic, key) for key in keys} == {key: expected.get(key) for key in keys}


def test_records_that_only_the_object_store_has_are_read(shop: Shop, topic: str) -> None:
    links.create(shop, topic, 1, COMPACTED | {"remote.storage.enable": "true", "local.retention.bytes": "0"})
    write(shop, topic, ("a", "1"), ("b", "2"))

    def is_only_in_the_store() -> bool:
        shop.myelin("tier", "flush", topic, check=False)
        return [int(file.stem) for file in (shop.data / f"{topic}-0").glob("*.log")] == [2]
    until(is_only_in_the_store)
    assert value_of(shop.registry, topic, "b") == 2
    with Stream(shop.registry, topic, "from=earliest") as stream:
        assert stream.values(2) == ["1", "2"]


@pytest.mark.long
def test_an_index_that_does_not_fit_is_refused(shop: Shop, topic: str) -> None:
    links.create(shop, topic, 1, COMPACTED)
    for start in range(0, 300_000, 50_000):
        write(shop, topic, *((str(number), "1") for number in range(start, start + 50_000)))
    refusal = look_up(shop.registry, topic, "7")
    assert refusal.status_code == 507 and "myelin.http.key.index.bytes" in refusal.text


# MARK: Rights

def test_logins_acls_and_quotas_apply(shop: Shop, topic: str) -> None:
    links.create(shop, topic, 1, COMPACTED)
    write(shop, topic, ("large", "x" * 900_000))
    login = reader(shop, topic)
    for path in ("keys/large", "keys/missing", "events"):
        assert status(shop.registry, topic, path, auth=(topic, "wrong")) == 401
        assert status(shop.registry, topic, path, auth=CRM) == status(shop.registry, "absent", path, auth=CRM) == 403
        assert status(shop.registry, "absent", path) == 404
        # Anonymous clients on loopback are super users, which neither a proxy nor another site's page may borrow.
        for headers in ({"X-Forwarded-For": "192.0.2.1"}, {"Host": "rebound.example"}):
            assert status(shop.registry, topic, path, headers=headers) == 401
    shop.myelin("quota", "set", "--user", topic, "--fetch", "1KiB")
    assert look_up(shop.registry, topic, "large", auth=login).ok
    throttled = look_up(shop.registry, topic, "large", auth=login)
    assert throttled.status_code == 429 and int(throttled.headers["retry-after"]) > 60
    assert shop.metric('myelin_http_read_requests_total{status="429"}') == 1


def test_a_masked_reader_gets_masked_values_and_cannot_tell_a_hidden_key_from_a_missing_one(shop: Shop, topic: str) -> None:
    shop.offer(topic, COMPACTED)
    write(shop, topic, ("Rome", {"store": "Rome", "card": CARD}), (CARD, {"store": "Oslo", "card": CARD}))
    assert value_of(shop.registry, topic, "Rome", auth=CRM) == {"store": "Rome", "card": None}
    hidden, missing = (look_up(shop.registry, topic, key, auth=CRM) for key in (CARD, "1111-2222-3333-4444"))
    assert (hidden.status_code, hidden.text) == (missing.status_code, missing.text) and hidden.status_code == 403
    assert value_of(shop.registry, topic, CARD)["store"] == "Oslo"
    with Stream(shop.registry, topic, "from=earliest&limit=2", auth=CRM) as stream:
        events = list(stream)
    assert len(events) == 2 and CARD not in str(events)
    shop.myelin("topic", "alter", topic, "--set", "myelin.masked.keys=visible", "--yes")
    assert value_of(shop.registry, topic, "Paris", auth=CRM) is None


def test_a_new_mask_and_a_revocation_reach_open_streams(shop: Shop, topic: str) -> None:
    shop.offer(topic)
    login = reader(shop, topic)
    with Stream(shop.registry, topic, auth=CRM) as masked, Stream(shop.registry, topic, auth=login) as full:
        write(shop, topic, (None, {"card": CARD, "city": "Rome"}))
        assert json.loads(masked.values(1)[0]) == {"card": None, "city": "Rome"} and CARD in full.values(1)[0]
        shop.myelin("topic", "alter", topic, "--set", "myelin.masked.fields=card,city")
        shop.myelin("user", "delete", topic, "--yes")
        write(shop, topic, (None, {"card": CARD, "city": "Oslo"}))
        assert json.loads(masked.values(1)[0]) == {"card": None, "city": None}
        shop.myelin("acl", "remove", "--user", "crm", "--topic", topic, "--yes")
        assert [[(event.name, event.data["error_code"]) for event in one] for one in (masked, full)] == [[("error", 403)], [("error", 401)]]


# MARK: Streams

def test_a_stream_begins_where_it_is_told_and_resumes_after_any_event(shop: Shop, topic: str) -> None:
    links.create(shop, topic, 2, {"retention.ms": "-1"})
    for number in range(6):
        write(shop, topic, (None, f"line\n{number}"), partition=number % 2, timestamp=(number + 1) * 60_000)
    everything = [f"line\n{number}" for number in range(6)]
    with Stream(shop.registry, topic, "from=earliest&limit=6") as stream:
        events = list(stream)
    assert sorted(event.data["value"] for event in events) == everything
    for count, event in enumerate(events[:-1], 1):
        with Stream(shop.registry, topic, "from=earliest", after=event.id) as stream:
            assert sorted(stream.values(6 - count)) == sorted(later.data["value"] for later in events[count:])
    with Stream(shop.registry, topic, "from=1970-01-01T00:05:00Z") as stream:
        assert sorted(stream.values(2)) == everything[4:]
    with Stream(shop.registry, topic) as live:
        opening = live.id
        shop.myelin("topic", "alter", topic, "--partitions", "3")
        write(shop, topic, (None, "new"), partition=2)
        assert live.values(1) == ["new"]
    with Stream(shop.registry, topic, f"after={opening}") as stream:
        assert stream.values(1) == ["new"]


def test_a_gap_stops_a_stream_until_its_reader_accepts_it(shop: Shop, topic: str) -> None:
    links.create(shop, topic)
    with Stream(shop.registry, topic) as stream:
        before = stream.id
    write(shop, topic, *((None, str(number)) for number in range(4)))
    shop.myelin("topic", "trim", topic, "--before", "3", "--partitions", "0", "--yes")
    with Stream(shop.registry, topic, after=before) as stream:
        (gap,) = stream
    assert (gap.name, gap.data["reason"], gap.data["from"], gap.data["to"]) == ("gap", "deleted", 0, 3)
    assert status(shop.registry, topic, "events", headers={"Last-Event-ID": gap.id}) == 410
    with Stream(shop.registry, topic, after=gap.data["resume"]) as stream:
        assert stream.values(1) == ["3"]
    shop.myelin("topic", "delete", topic, "--yes")
    links.create(shop, topic)
    write(shop, topic, (None, "again"))
    with Stream(shop.registry, topic, "gaps=continue", after=gap.id) as stream:
        assert stream.next().data["reason"] == "recreated" and stream.values(1) == ["again"]


def stalled_reader(node: Node, topic: str) -> socket.socket:
    """A connection that asks for 40 MB of events, and takes only their beginning."""
    links.create(node, topic)
    write(node, topic, *((None, "x" * 100_000) for _ in range(400)))
    connection = socket.create_connection(("127.0.0.1", node.registry_port), PATIENCE)
    connection.sendall(f"GET /topics/{topic}/events?from=earliest HTTP/1.1\r\nHost: localhost\r\n\r\n".encode())
    assert connection.recv(100).startswith(b"HTTP/1.1 200")
    return connection


def test_a_slow_reader_holds_one_fetch_and_does_not_keep_the_node_from_stopping(own_node: Callable[..., Node], topic: str) -> None:
    node = own_node()

    def metric(name: str) -> float:
        return Shop.metric(node, f"myelin_http_read_{name}")
    with stalled_reader(node, topic), Stream(node.registry, topic, "from=earliest&limit=400") as quick:
        assert len(list(quick)) == 400
        until(lambda: 0 < metric("held_bytes") < 2 << 20, "only the slow reader holds records")
        assert metric("records_total") < 400 + 200
        assert node.stop() == 0


@pytest.mark.long
def test_a_reader_that_takes_nothing_is_dropped(shop: Shop, topic: str) -> None:
    before = shop.metric("myelin_http_read_held_bytes")
    with stalled_reader(shop, topic):
        until(lambda: shop.metric("myelin_http_read_held_bytes") > before, "the reader holds records")
        until(lambda: shop.metric("myelin_http_read_held_bytes") <= before, "the reader is dropped")


@pytest.mark.long
def test_a_quiet_stream_has_heartbeats(shop: Shop, topic: str) -> None:
    links.create(shop, topic)
    with requests.get(f"{shop.registry}/topics/{topic}/events", stream=True, timeout=PATIENCE) as answer:
        assert any(line == b": heartbeat" for line in answer.iter_lines(None))


# MARK: Browsers

class EmptyPage(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.send_response(200)
        self.send_header("Content-Type", "text/html")
        self.end_headers()

    def log_message(self, *_: object) -> None:
        pass


FOLLOW = """new Promise(done => {
    const [values, source] = [[], new EventSource(`%s/events?from=earliest&limit=2`, {withCredentials: true})];
    source.onmessage = event => values.push(JSON.parse(event.data).value) == 3 && (source.close(), done(values));
    source.onerror = () => source.readyState == EventSource.CLOSED && done("refused");
})"""


def test_a_page_of_a_listed_origin_logs_in_and_follows_with_event_source(shop: Shop, topic: str) -> None:
    with ThreadingHTTPServer(("127.0.0.1", 0), EmptyPage) as site, closing(Browser()) as browser:
        threading.Thread(target=site.serve_forever, daemon=True).start()
        origin, address = f"http://localhost:{site.server_port}", f"{shop.registry}/topics/{topic}"
        shop.offer(topic, COMPACTED | {"myelin.http.origins": origin})
        write(shop, topic, *((store, {"store": store, "card": CARD}) for store in ("Rome", "Oslo", "Bern")))
        # The page does not retry while the broker builds its index.
        assert value_of(shop.registry, topic, "Bern")
        browser.open(origin)
        login = json.dumps(json.dumps({"user": "crm", "password": PASSWORD}))
        assert browser.run(f"fetch('{address}/login', {{method: 'POST', credentials: 'include', body: {login}}}).then(one => one.status)") == 204
        # The limit makes the browser reconnect, and the masks show that it has logged in.
        assert [json.loads(value) for value in browser.run(FOLLOW % address)] == [
            {"store": store, "card": None} for store in ("Rome", "Oslo", "Bern")]
        header = f"{{Authorization: 'Basic ' + btoa('crm:{PASSWORD}')}}"
        assert browser.run(f"fetch('{address}/keys/Rome', {{headers: {header}}}).then(one => one.json())") == {"store": "Rome", "card": None}
        browser.open(f"http://127.0.0.1:{site.server_port}")
        assert browser.run(FOLLOW % address) == "refused"
        site.shutdown()


# MARK: Clusters

def test_any_broker_reads_all_partitions_as_the_caller_while_leaders_change(own_cluster: Callable[..., Cluster], topic: str) -> None:
    cluster = own_cluster(settings=WITH_ACLS)
    cluster.create(topic, partitions=3, **COMPACTED, **{"myelin.masked.fields": "card"})
    cluster.myelin("user", "create", "crm", "--password-file", "-", input=PASSWORD + "\n")
    cluster.myelin("acl", "allow", "--user", "crm", "--consume", "--masked", "--topic", topic, "--group", topic)
    brokers = urls(cluster)
    for url in brokers:
        until(lambda url=url: "masks" in look_up(url, topic, "none", auth=CRM).text, "the broker knows the grant")

    def write_and_find(number: int, among: list[str]) -> list[dict[str, Any]]:
        masked = [{"store": f"store-{partition}", "number": number, "card": None} for partition in range(3)]
        for partition, value in enumerate(masked):
            write(cluster, topic, (value["store"], value | {"card": CARD}), partition=partition)
            assert [value_of(url, topic, value["store"], auth=CRM) for url in among] == [value] * len(among)
        return masked

    def next_three(stream: Stream) -> list[dict[str, Any]]:
        return sorted(map(json.loads, stream.values(3)), key=lambda value: value["store"])

    with Stream(brokers[0], topic, auth=CRM) as staying, Stream(brokers[1], topic, auth=CRM) as leaving:
        assert write_and_find(1, brokers) == next_three(staying) == next_three(leaving)
        cluster.kill("broker", 2)
        second = write_and_find(2, brokers[::2])
        with Stream(brokers[2], topic, after=leaving.id, auth=CRM) as resumed:
            assert second == next_three(staying) == next_three(resumed)


@pytest.mark.long
def test_readers_neither_keep_nor_skip_what_an_unclean_election_has_lost(own_cluster: Callable[..., Cluster], topic: str) -> None:
    cluster = own_cluster(settings=STEADY)
    cluster.create(topic, replicas=2, **COMPACTED, **{"min.insync.replicas": "1"})
    leader = cluster.leader(topic)
    (behind,) = set(cluster.partitions(topic)[0].replicas) - {leader}
    url = urls(cluster)[6 - leader - behind - 1]
    write(cluster, topic, ("kept", "1"))
    cluster.kill("broker", behind)
    until(lambda: cluster.partitions(topic)[0].isr == [leader], "the leader is alone")
    write(cluster, topic, ("kept", "2"), ("lost", "3"))
    assert value_of(url, topic, "lost") == 3
    with Stream(url, topic, "from=earliest") as stream:
        assert stream.values(3) == ["1", "2", "3"]
        cluster.kill("broker", leader)
        assert status(url, topic, "keys/missing") == 503
        assert next(iter(stream)).name == "stalled"
    cluster.begin("broker", behind)
    until(lambda: cluster.partitions(topic)[0].leader < 0, "nobody leads")
    cluster.myelin("partition", "elect-leader", topic, "--unclean", "--yes")
    write(cluster, topic, ("a", "4"), ("b", "5"), ("c", "6"))
    assert [value_of(url, topic, key) for key in ("kept", "lost", "a")] == [1, None, 4]
    with Stream(url, topic, "gaps=continue", after=stream.id) as resumed:
        assert resumed.next().data["reason"] == "truncated" and resumed.values(3) == ["4", "5", "6"]


@pytest.mark.long
def test_usage_and_lineage_name_the_application(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(Node, "runs_portal", True)
    with closing(Portal(**{"myelin.usage.interval.ms": 200})) as portal:
        team = Team(portal, "shop")
        orders = team.topic("orders")
        key = team.account.post(f"tenants/{team.name}/applications", {"name": "till"}).json()
        login = (key["clientConfig"]["sasl.username"], key["clientConfig"]["sasl.password"])
        assert requests.post(f"{key['httpUrl']}/topics/{orders}/events", json=[{}] * 7, auth=login, timeout=PATIENCE).ok
        with Stream(key["httpUrl"], orders, "from=earliest&limit=7", auth=login) as stream:
            assert len(list(stream)) == 7

        def consumers() -> list[tuple[str, int]]:
            return [(one["application"], one["records"]) for one in team.get(f"topics/{orders}/lineage")["consumers"]]
        until(lambda: consumers() == [(key["name"], 7)], "the records are metered", consumers)
