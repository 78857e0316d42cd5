# SPDX-License-Identifier: Apache-2.0
"""A link copies each wrapped key ahead of the records that need it, and names the keys that a switch would lose."""

import json
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

import pytest

from harness import links
from harness.encryption import KEKS, ROTATING, Codec, card, contract, refusal_in, register, wrapped_key
from harness.inspection import scrape
from harness.links import Site, tool
from harness.protocol import wire
from harness.registry import Registry
from harness.restoring import flaws
from harness.waiting import PATIENCE, until

pytestmark = pytest.mark.without_portal


def versions(site: Site, kek: str, topic: str) -> Any:
    return Registry(site.registry).send("GET", f"{KEKS}/{kek}/deks/{topic}-value/versions").json


class OtherRegistry(ThreadingHTTPServer):
    """Shows a site's registry with Confluent's routes alone, and with KEKs that are shared and have a credential."""

    def __init__(self, site: Site) -> None:
        super().__init__(("127.0.0.1", 0), Relay)
        self.site, self.url, self.denies_keys = site, f"http://127.0.0.1:{self.server_port}", False
        self.hides_schemas = False
        # While it is clear, a request for the latest DEK gets no answer.
        self.answers = threading.Event()
        self.answers.set()


class Relay(BaseHTTPRequestHandler):
    server: OtherRegistry

    def do_GET(self) -> None:
        if "/versions/-1" in self.path:
            self.server.answers.wait(PATIENCE)
        path = self.path.replace("/v1/export", "/v1/unknown").replace("/v1/import", "/v1/unknown")
        sent = self.rfile.read(int(self.headers.get("Content-Length", 0))) or None
        answer = Registry(self.server.site.registry).send(self.command, path, sent)
        status, body = answer.status, answer.json
        if self.server.denies_keys and self.path.startswith(KEKS):
            status, body = 403, {"error_code": 40301, "message": "denied"}
        elif self.server.hides_schemas and not self.path.startswith(KEKS):
            status, body = 503, {"error_code": 50001, "message": "not now"}
        elif "kmsType" in body:
            body |= {"shared": True, "kmsProps": {"token.id": "CREDENTIAL"}}
        elif "encryptedKeyMaterial" in body:
            body |= {"keyMaterial": "CLEARKEY"}
        content = json.dumps(body).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(content)))
        self.end_headers()
        self.wfile.write(content)

    def do_POST(self) -> None:
        self.do_GET()

    def log_message(self, *_: Any) -> None:
        pass


@pytest.fixture
def other_registry(source: Site) -> Iterator[OtherRegistry]:
    with OtherRegistry(source) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield server
        server.shutdown()


@pytest.mark.long
def test_keys_come_ahead_of_records_and_no_version_is_made_twice(source: Site, target: Site) -> None:
    for topic, parameters in (("orders", ROTATING), ("refunds", {})):
        links.create(source, topic)
        register(source, topic, "cards", parameters)
    links.link(target, source, "dr", "orders,refunds")
    until(lambda: len(Registry(target.registry).get("/subjects")) == 2, "the schemas are copied")
    writer, cards = Codec(source.registry, rotates=True), []
    for count in range(1, 4):
        cards += writer.write(source, "orders")
        links.until_mirrored(source, target, "orders")
        assert versions(target, "cards", "orders") == list(range(1, count + 1))
    assert Registry(target.registry).error_code("POST", f"{KEKS}/cards/deks/orders-value", wrapped_key(version=4)) == 42205
    drill = json.loads(target.myelin("link", "drill", "dr", "--output", "json", check=False).stdout)
    assert not any(name.startswith("key") for name in flaws(drill))

    source.proxy.cut()
    tail = writer.write(source, "orders")
    unmirrored = writer.encode("refunds", "only at the source")
    assert "keys:refunds-value" in flaws(tool(target, "link", "failover", "dr", "--yes"))
    cards += Codec(target.registry, rotates=True).write(target, "orders")
    assert Codec(target.registry).read(target, "orders") == cards
    assert versions(target, "cards", "orders")[3] > 1_000_000
    with pytest.raises(Exception) as failure:
        Codec(target.registry).encode("refunds", "a key of version 1")
    assert "--only-keys" in refusal_in(failure.value)

    # Rotation lifts the refusal, and a producer of the earlier rule still gets no key that it cannot name.
    register(target, "refunds", "cards", ROTATING)
    first = f"{KEKS}/cards/deks/refunds-value"
    assert [Registry(target.registry).error_code(*call) for call in (("POST", first, wrapped_key()), ("GET", first))] == [40971, 40470]

    source.proxy.heal()
    refusal = target.myelin("link", "failback", "dr", "--yes", check=False)
    assert refusal.returncode == 1 and "key:cards/orders-value/AES256_GCM/4" in refusal.stderr
    target.myelin("schema", "import", source.registry, "--only-keys")
    target.myelin("link", "failback", "dr", "--yes")
    links.until_mirrored(target, source, "orders")
    assert [Codec(source.registry).read(source, topic) for topic in ("orders", "orders.unmirrored")] == [cards, tail]
    assert Codec(target.registry).decode("refunds", unmirrored) == "only at the source"


def test_a_prefixed_link_copies_only_wrapped_keys_from_another_registry(source: Site, target: Site, other_registry: OtherRegistry) -> None:
    links.create(source, "visits")
    register(source, "visits", "people", ROTATING)
    cards = Codec(source.registry, rotates=True).write(source, "visits", 3)
    register(source, "trips", "people")
    Codec(source.registry).encode("trips", "not mirrored")
    other_registry.denies_keys = True
    properties = source.properties(more={"schema.registry.url": other_registry.url})
    links.link(target, source, "west", "visits", "--prefix", "west.", "--source-config", str(properties))
    until(lambda: "keys:visits-value" in flaws(links.status(target, "west")), "the link names the keys that it may not get")
    assert "--without-keys" in target.myelin("schema", "import", other_registry.url, check=False).stderr

    other_registry.denies_keys = False
    target.myelin("link", "promote", "west", "--yes")
    for url in (target.registry, f"{target.registry}/contexts/.west"):
        assert Codec(url).read(target, "west.visits") == cards
    # The readers of the standby's own topic 'trips' get no key of the source's.
    assert [name for name in Registry(target.registry).get(f"{KEKS}/people/deks") if "trips" in name] == [":.west:west.trips-value"]
    stored = b"".join(filter(None, links.values(target, "_encryption_keys")))
    assert b"people" in stored and b"CLEARKEY" not in stored and b"CREDENTIAL" not in stored


def test_only_encrypted_records_wait_for_a_registry(source: Site, target: Site, other_registry: OtherRegistry) -> None:
    for topic in ("calls", "tones"):
        links.create(source, topic)
    register(source, "calls", "phones", ROTATING)
    properties = source.properties(more={"schema.registry.url": other_registry.url})
    links.link(target, source, "slow", "calls,tones", "--prefix", "slow.", "--source-config", str(properties))
    until(lambda: ":.slow:slow.calls-value" in Registry(target.registry).get("/subjects"), "the schema is copied")
    other_registry.answers.clear()
    other_registry.denies_keys = True
    cards = Codec(source.registry).write(source, "calls")
    until(lambda: links.mirror(target, "slow", "slow.calls").get("lagRecordCount") == 1, "the record has been fetched")
    links.produce(source, "tones", [b"ring"])
    links.until_mirrored(source, target, "tones", "slow.tones")
    other_registry.answers.set()
    links.until_trouble(target, "slow", "slow.calls", "keys-missing")
    assert links.values(target, "slow.calls") == []
    other_registry.denies_keys = False
    links.until_mirrored(source, target, "calls", "slow.calls")
    assert Codec(target.registry).read(target, "slow.calls") == cards


def test_records_do_not_arrive_before_their_encrypting_schema(source: Site, target: Site, other_registry: OtherRegistry) -> None:
    for topic in ("bills", "notes"):
        links.create(source, topic)
    properties = source.properties(more={"schema.registry.url": other_registry.url})
    links.link(target, source, "late", "bills,notes", "--prefix", "late.", "--source-config", str(properties))
    other_registry.hides_schemas = True
    register(source, "bills", "payers")
    cards = Codec(source.registry).write(source, "bills")
    links.produce(source, "notes", [b"plain"])
    links.until_mirrored(source, target, "notes", "late.notes")
    links.until_trouble(target, "late", "late.bills", "has copied the schemas")
    assert links.values(target, "late.bills") == []
    other_registry.hides_schemas = False
    links.until_mirrored(source, target, "bills", "late.bills")
    assert Codec(f"{target.registry}/contexts/.late").read(target, "late.bills") == cards
    assert "myelin schema import" in str(tool(target, "link", "failover", "late", "--yes")["warnings"])


@pytest.mark.long
def test_a_promotion_does_not_wait_for_a_schema_that_cannot_be_copied(own_site: Any) -> None:
    source, target = own_site(), own_site()
    links.create(source, "fees")
    register(source, "fees", "payers")
    Codec(source.registry).write(source, "fees")
    Registry(target.registry).call("POST", "/subjects/other-value/versions", {"schema": '"int"'})
    links.link(target, source, "clash", "fees")
    links.until_trouble(target, "clash", "fees", "keys-missing")
    assert "has copied the schemas" in target.myelin("link", "promote", "clash", "--yes", check=False).stderr


@pytest.mark.long
def test_links_in_both_directions_do_not_wait_for_each_others_copies(own_site: Any) -> None:
    east, west = own_site(), own_site()
    for site in (east, west):
        links.create(site, "orders")
        register(site, "orders", "east" if site is east else "west")
    for site, other, name in ((east, west, "west"), (west, east, "east")):
        links.link(site, other, name, "orders", "--prefix", f"{name}.")
    register(east, "secrets", "east")
    links.create(west, "secrets")
    until(lambda: ":.east:secrets-value" in Registry(west.registry).get("/subjects?subjectPrefix=:*:"), "the schema is copied")
    cards = Codec(west.registry).write(west, "orders")
    links.link(east, west, "more", "secrets", "--prefix", "more.")
    links.produce(west, "secrets", [b"plain"])
    links.until_mirrored(west, east, "secrets", "more.secrets")
    links.until_mirrored(west, east, "orders", "west.orders")
    assert Codec(f"{east.registry}/contexts/.west").read(east, "west.orders") == cards


def error_of_an_earlier_release(source: Site, topic: str, wait: int = 0) -> int:
    """Fetches as a link of 0.5.0 does."""
    partition = wire.int32(0) + wire.int32(-1) + wire.int64(0) + wire.int32(-1) + wire.int64(-1) + wire.int32(1 << 20) + b"\0"
    topics = wire.compact_array([wire.compact_string(topic) + wire.compact_array([partition]) + b"\0"])
    limits = wire.int32(-1) + wire.int32(wait) + wire.int32(1) + wire.int32(1 << 20) + wire.int8(0) + wire.int32(0) + wire.int32(-1)
    with wire.Connection(int(source.bootstrap.rpartition(":")[2]), client_id="myelin-link:old@") as connection:
        answer = connection.ask(wire.FETCH, 12, limits + topics + wire.compact_array([]) + wire.compact_string("") + b"\0", flexible=True)
    # The topic's name and the partition's index stand between the session and the error.
    answer.take(10 + 2 + len(topic) + 1 + 4)
    return int(answer.int16())


def test_a_waiting_fetch_of_an_earlier_release_gets_no_record_that_is_encrypted_meanwhile(own_site: Any) -> None:
    source = own_site()
    links.create(source, "tips")
    with ThreadPoolExecutor(1) as pool:
        error = pool.submit(error_of_an_earlier_release, source, "tips", int(PATIENCE * 1000))
        until(lambda: "\nmyelin_fetches_waiting 1\n" in scrape(source), "the fetch waits")
        register(source, "tips", "waiters")
        Codec(source.registry).write(source, "tips")
        assert error.result() != 0


@pytest.mark.long
def test_a_link_that_copies_no_keys_is_refused_and_a_standby_keeps_deleted_ones(source: Site, own_site: Any) -> None:
    standby = own_site()
    for topic in ("wages", "menus"):
        links.create(source, topic)
    register(source, "wages", "staff")
    cards = Codec(source.registry).write(source, "wages")
    assert [error_of_an_earlier_release(source, topic) != 0 for topic in ("wages", "menus")] == [True, False]
    source.says("link 'old' gets no records of wages")
    links.link(standby, source, "old", "wages")
    links.until_mirrored(source, standby, "wages")
    assert Codec(standby.registry).read(standby, "wages") == cards

    dek = f"{KEKS}/staff/deks/wages-value"
    assert [Registry(source.registry).send("DELETE", dek + end).status for end in ("", "?permanent=true")] == [204, 204]
    until(lambda: "only this cluster has the DEK staff/wages-value" in json.dumps(links.status(standby, "old")), "the link names the key")
    assert Codec(standby.registry).read(standby, "wages") == cards


def test_the_tool_moves_keys_into_another_registry(source: Site, target: Site, other_registry: OtherRegistry) -> None:
    dek = wrapped_key(kekName="moved", subject="moved-value", version=3)
    file = json.dumps({"schemas": [], "keks": [{"name": "moved", "kmsType": "local-kms", "kmsKeyId": "test"}], "deks": [dek]})
    for count in (2, None):
        done = target.myelin("schema", "import", "-", "--registry", other_registry.url, "--output", "json", input=file)
        assert json.loads(done.stdout).get("keyCount") == count
    moved = Registry(source.registry).get(f"{KEKS}/moved/deks/moved-value/versions/3")
    assert moved["encryptedKeyMaterial"] == dek["encryptedKeyMaterial"]


def test_a_prefixed_mirror_of_a_copy_alone_has_the_keys_of_its_origin(source: Site, target: Site) -> None:
    links.create(source, "sales")
    register(source, "sales", "sales", ROTATING)
    codec, cards = Codec(source.registry, rotates=True), [card(), card()]
    passing = contract("sales", ROTATING)
    passing["ruleSet"]["domainRules"][0]["mode"] = "READ"
    schema = Registry(source.registry).call("POST", "/subjects/copy.derived-value/versions", passing)["id"]
    for kind in ("derived", "dead-letters"):
        links.create(source, f"copy.{kind}", settings={"myelin.copy.of": f"{kind}:sales"})
    links.link(target, source, "east", "copy.derived,copy.dead-letters", "--prefix", "east.")
    until(lambda: ":.east:east.copy.derived-value" in Registry(target.registry).get("/subjects?subjectPrefix=:*:"))
    for value in [codec.encode("sales", one) for one in cards]:
        links.produce(source, "copy.dead-letters", [value])
        links.produce(source, "copy.derived", [b"\0" + schema.to_bytes(4) + value[5:]])
    for copy in ("copy.derived", "copy.dead-letters"):
        links.until_mirrored(source, target, copy, f"east.{copy}")
        assert Codec(f"{target.registry}/contexts/.east").read(target, f"east.{copy}") == cards
