# SPDX-License-Identifier: Apache-2.0
"""The key registry, as Confluent's serializer and the portal's applications use it."""

import json
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from threading import Barrier
from typing import Any

import pytest
import requests
from confluent_kafka import KafkaError, TopicPartition

from harness import links
from harness.encryption import KEKS, ROTATING, Codec, card, contract, refusal_in, register, rewrap, wrapped_key
from harness.portal.tenant_clients import Application, Team, answered
from harness.registry import Registry, read_topic
from harness.waiting import PATIENCE, briefly, until

PORTAL_SETTINGS = {"myelin.audit.enable": "true"}


def create_kek(registry: Registry, name: str, **more: Any) -> Any:
    return registry.send("POST", KEKS, {"name": name, "kmsType": "local-kms", "kmsKeyId": "test", **more})


def test_a_key_is_deleted_in_two_steps_and_never_overwritten(portal: Any, topic: str) -> None:
    registry, kek = Registry(portal.node.registry), f"{KEKS}/{topic}"
    dek = f"{kek}/deks/{topic}-value"
    assert [registry.error_code("GET", kek), registry.error_code("POST", dek, wrapped_key())] == [40470, 40470]
    for refused in ({"shared": True}, {"kmsProps": {"token.id": "s.1"}}, {"kmsType": ""}, {"doc": "x" * 5_000}):
        assert create_kek(registry, topic, **refused).json["error_code"] == 42271
    assert f"Name the KEK '{topic}__cards'" in create_kek(registry, f"{topic}.cards").json["message"]
    assert [create_kek(registry, topic).status for _ in range(2)] == [200, 409]
    assert registry.call("PUT", kek, {"doc": "Cards"})["doc"] == "Cards"
    for refused in ({}, {"encryptedKeyMaterial": "?"}, wrapped_key(keyMaterial="AAAA"), wrapped_key(algorithm="DES"), wrapped_key(subject="b")):
        assert registry.error_code("POST", dek, refused) == 42271

    first = registry.call("POST", f"{kek}/deks", wrapped_key(subject=f"{topic}-value"))
    second = registry.call("POST", dek, wrapped_key(version=2, ts=1))
    assert second["ts"] >= first["ts"] > 0
    assert [registry.get(dek + end) for end in ("", "/versions/-1", "/versions/latest", "/versions")] == [first, second, second, [1, 2]]
    assert registry.error_code("GET", f"{dek}?algorithm=AES256_SIV") == 40470
    assert (registry.get(f"{KEKS}?subjectPrefix={topic}-"), registry.get(f"{kek}/deks")) == ([topic], [f"{topic}-value"])
    assert [registry.error_code("DELETE", path) for path in (kek, f"{dek}?permanent=true")] == [42272, 40471]

    assert registry.send("DELETE", f"{dek}/versions/2").status == 204
    assert (registry.get(f"{dek}/versions/-1"), registry.get(f"{dek}/versions/2?deleted=True")) == (first, second | {"deleted": True})
    assert [registry.error_code("POST", dek, wrapped_key(version=version)) for version in (1, 2)] == [40971, 40971]
    assert [registry.send("DELETE", path).status for path in (dek, kek)] == [204, 204]
    assert [registry.error_code("POST", f"{dek}/undelete"), registry.error_code("DELETE", f"{kek}?permanent=true")] == [40472, 42272]
    assert [registry.send("POST", f"{path}/undelete").status for path in (kek, dek)] == [204, 204]
    assert registry.get(f"{dek}/versions/2") == second
    for path in (dek, kek, f"{dek}?permanent=true", f"{kek}?permanent=true"):
        assert registry.send("DELETE", path).status == 204
    assert registry.error_code("GET", f"{kek}?deleted=true") == 40470


def test_a_wrong_rewrap_is_undone_with_the_former_material(portal: Any, topic: str) -> None:
    node, text = portal.node, card()
    registry, dek = Registry(node.registry), f"{KEKS}/{topic}/deks/{topic}-value"
    register(node, topic, topic)
    value = Codec(node.registry).encode(topic, text)
    rewrap(node, topic, lambda material: material[::-1])
    with pytest.raises(Exception) as failure:
        Codec(node.registry).decode(topic, value)
    assert "failed to decrypt" in refusal_in(failure.value)
    registry.call("POST", f"{dek}?rewrap=true", {"encryptedKeyMaterial": registry.get(dek)["formerKeyMaterials"][-1]})
    assert Codec(node.registry).decode(topic, value) == text
    name = f"key:{topic}/{topic}-value/AES256_GCM/1"
    until(lambda: sum("RewrapDek" in str(entry) for entry in portal.audit("--resource", name)) == 2, "both rewraps are audited")


def test_a_copy_has_the_key_of_its_only_origin(portal: Any, topic: str) -> None:
    node, other = portal.node, f"{topic}.other"
    for name in (topic, other):
        register(node, name, topic)
    links.create(node, f"{topic}.dead", settings={"myelin.copy.of": f"dead-letters:{topic}"})
    links.create(node, f"{topic}.old", settings={"myelin.copy.of": f"archive:{topic}.dead"})
    links.create(node, f"{topic}.both", settings={"myelin.copy.of": f"dead-letters:{topic},dead-letters:{other}"})
    codec, text = Codec(node.registry), card()
    value = codec.encode(topic, text)
    assert [codec.decode(f"{topic}.{end}", value) for end in ("dead", "old", "both")] == [text] * 3
    assert Registry(node.registry).error_code("POST", f"{KEKS}/{topic}/deks/{topic}.dead-value", wrapped_key(version=2)) == 40971
    codec.encode(other, card())
    with pytest.raises(Exception) as failure:
        Codec(node.registry).decode(f"{topic}.both", value)
    assert "copy of several topics" in refusal_in(failure.value)


def test_an_export_has_the_keys_and_an_import_replaces_none(portal: Any, own_node: Any, topic: str, tmp_path: Path) -> None:
    source, target, file = portal.node, own_node(), tmp_path / "schemas.json"
    register(source, topic, topic, ROTATING)
    writer, cards = Codec(source.registry, rotates=True), [card() for _ in range(3)]
    values = [writer.encode(topic, one) for one in cards]
    # More than one page of an export, and one batch of an import.
    many = [wrapped_key(kekName=topic, subject=f"{topic}.many-value", version=number, ts=number) for number in range(1, 701)]
    assert len(Registry(source.registry).call("POST", "/dek-registry/v1/import", {"deks": many})) == 700
    file.write_text(source.myelin("schema", "export").stdout)
    assert "deks" not in json.loads(source.myelin("schema", "export", "--without-keys").stdout)

    assert links.tool(target, "schema", "import", str(file), "--dry-run")["keyCount"] > 700
    assert Registry(target.registry).get(KEKS) == []
    target.myelin("schema", "import", str(file))
    assert json.loads(target.myelin("schema", "export").stdout) == json.loads(file.read_text())
    reader = Codec(target.registry)
    assert [reader.decode(topic, value) for value in values] == cards

    first = f"{KEKS}/{topic}/deks/{topic}.new-value"
    for node in (source, target):
        Registry(node.registry).call("POST", first, wrapped_key())
    before = target.myelin("schema", "export").stdout
    refused = target.myelin("schema", "import", source.registry, check=False)
    assert refused.returncode == 1 and f"key:{topic}/{topic}.new-value/AES256_GCM/1" in refused.stdout
    assert target.restart(kill=True).myelin("schema", "export").stdout == before

    # Both registries rotate the key, and their versions differ.
    values = [Codec(node.registry, rotates=True).encode(topic, cards[0]) for node in (source, target)]
    assert target.myelin("schema", "import", source.registry, "--only-keys", check=False).returncode == 1
    assert [Codec(target.registry).decode(topic, value) for value in values] == [cards[0]] * 2


def test_the_topic_of_the_keys_cannot_be_deleted(own_node: Any) -> None:
    node = own_node()
    assert create_kek(Registry(node.registry), "cards").status == 200
    assert node.myelin("topic", "delete", "_encryption_keys", "--yes", check=False).returncode == 1


def test_producers_that_create_a_key_at_once_through_two_brokers_end_with_the_same(own_cluster: Any) -> None:
    urls = (own_cluster(brokers=2).directory / "registry").read_text().strip().split(",")
    for topic in ("first", "second", "third"):
        Registry(urls[0]).call("POST", f"/subjects/{topic}-value/versions", contract(topic, {"encrypt.dek.algorithm": "AES256_SIV"}))
        start = Barrier(4)

        def encode(codec: Codec, topic: str = topic, start: Barrier = start) -> bytes:
            start.wait(PATIENCE)
            return codec.encode(topic, "4111111111111111")
        with ThreadPoolExecutor(4) as pool:
            # This algorithm is deterministic, so equal records mean equal keys.
            (value,) = set(pool.map(encode, [Codec(url) for url in urls * 2]))
        assert Codec(urls[1]).decode(topic, value) == "4111111111111111"


@pytest.mark.long
def test_no_acknowledged_key_is_lost_or_replaced_when_the_leader_is_killed(own_cluster: Any) -> None:
    cluster = own_cluster(controllers=1)
    urls = (cluster.directory / "registry").read_text().strip().split(",")
    assert create_kek(Registry(urls[0]), "cards").status == 200
    cluster.until_in_sync("_encryption_keys")
    leader, dek = cluster.leader("_encryption_keys"), f"{KEKS}/cards/deks/orders-value"
    survivors = [url for number, url in enumerate(urls, 1) if number != leader]
    start = Barrier(4)

    def race(place: int) -> list[Any]:
        registry, answers = Registry(survivors[place % 2]), []
        for version in range(1, 21):
            start.wait(PATIENCE)
            if (place, version) == (0, 10):
                cluster.kill("broker", leader)
            answers.append(registry.send("POST", dek, wrapped_key(version=version)))
        return [answer.json for answer in answers if answer.status == 200]
    with ThreadPoolExecutor(4) as pool:
        acknowledged = [key for keys in pool.map(race, range(4)) for key in keys]
    assert {1, 20} <= {key["version"] for key in acknowledged}
    assert [Registry(survivors[0]).get(f"{dek}/versions/{key['version']}") for key in acknowledged] == acknowledged


def ask(application: Application, method: str, path: str, body: Any = None) -> requests.Response:
    user, _, password = application.registry["basic.auth.user.info"].partition(":")
    return requests.request(method, application.registry["url"] + path, json=body, auth=(user, password), timeout=PATIENCE)


def test_only_a_full_grant_gives_the_key(portal: Any) -> None:
    shop, bank = Team(portal, "shop"), Team(portal, "bank")
    topic, kek = shop.topic("payments"), f"{shop.name}__cards"
    owner = shop.application("web")
    writer, reader, masked, stranger = (bank.application(name) for name in ("writer", "reader", "masked", "stranger"))
    answered(ask(owner, "POST", f"/subjects/{topic}-value/versions", contract(kek, ROTATING)))
    portal.node.myelin("acl", "allow", "--user", masked.name, "--operation", "read-masked", "--topic", "*")
    shop.grant(writer, topic, "write")
    shop.grant(reader, topic)
    dek = f"{KEKS}/{kek}/deks/{topic}-value"
    until(lambda: [ask(one, "GET", dek).status_code for one in (writer, reader)] == [404, 404], "the grants are in force")
    assert ask(writer, "POST", KEKS, {"name": kek, "kmsType": "local-kms", "kmsKeyId": "mine"}).status_code == 403

    cards = [card(), card()]
    values = [Codec(one.registry, rotates=True).encode(topic, text) for one, text in zip((owner, writer), cards, strict=True)]
    assert [Codec(reader.registry).decode(topic, value) for value in values] == cards
    assert answered(ask(reader, "GET", f"{dek}/versions")) == [1, 2]
    assert ask(reader, "POST", dek, wrapped_key(version=3)).status_code == 403
    for method, path in (("PUT", f"{KEKS}/{kek}"), ("DELETE", f"{KEKS}/{kek}"), ("DELETE", dek)):
        assert ask(writer, method, path, {}).status_code == 403
    assert "Alter on the cluster" in ask(owner, "DELETE", f"{KEKS}/{kek}?permanent=true").text
    assert "Alter on the cluster" in ask(owner, "POST", f"{dek}?rewrap=true", wrapped_key()).text
    first = answered(ask(owner, "GET", dek))
    rewrapped = first | wrapped_key(formerKeyMaterials=[first["encryptedKeyMaterial"]], rewrapTs=first["ts"] + 1)
    assert "Alter on the cluster" in answered(ask(owner, "POST", "/dek-registry/v1/import", {"deks": [rewrapped]}))[0]["conflict"]
    assert answered(ask(owner, "GET", dek)) == first

    # Neither a rule nor an import gives another team the KEK.
    own = f"{bank.name}.loans-value"
    answered(ask(stranger, "POST", f"/subjects/{own}/versions", contract(kek)))
    assert ask(stranger, "POST", f"{KEKS}/{kek}/deks/{own}", wrapped_key()).status_code == 403
    for one, subject in ((stranger, own), (writer, f"{topic}-value")):
        assert ask(one, "POST", "/dek-registry/v1/import", {"deks": [wrapped_key(kekName=kek, subject=subject, version=9)]}).status_code == 403

    # Calling its own topic a copy gives a team nothing.
    links.create(portal.node, f"{bank.name}.copy", settings={"myelin.copy.of": f"dead-letters:{topic}"})
    copy = f"{KEKS}/{kek}/deks/{bank.name}.copy-value"
    material = answered(ask(reader, "GET", copy))["encryptedKeyMaterial"]
    for one in (masked, stranger):
        assert {ask(one, "GET", path).status_code for path in (dek, f"{dek}/versions", f"{dek}/versions/-1", copy, f"/contexts/.a{dek}")} == {403}
        assert f"{topic}-value" not in ask(one, "GET", f"{KEKS}/{kek}/deks").text + ask(one, "GET", "/dek-registry/v1/export").text
    assert (ask(stranger, "GET", KEKS).json(), ask(stranger, "GET", f"{KEKS}/{kek}").status_code) == ([], 403)
    assert not any(material.encode() in (value or b"") for _, value in read_topic(portal.node.bootstrap))
    consumer = masked.consumer("_encryption_keys", "curious", partition=0)
    consumer.assign([TopicPartition("_encryption_keys", 0, 0)])
    first = until(lambda: [one] if (one := consumer.poll(briefly(0.1))) is not None else None)[0]
    consumer.close()
    assert first.error().code() == KafkaError.TOPIC_AUTHORIZATION_FAILED
