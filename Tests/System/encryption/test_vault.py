# SPDX-License-Identifier: Apache-2.0
"""Fields that Confluent's serializer encrypts with a key in a real Vault stay readable, and Myelin never has their text."""

import base64
import json
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from typing import Any

import pytest
from confluent_kafka import AcknowledgeType, ShareConsumer
from confluent_kafka.schema_registry.rules.encryption.hcvault.hcvault_driver import HcVaultKmsDriver

from harness import links
from harness.encryption import ROTATING, Codec, refusal_in, register, rewrap
from harness.links import Site
from harness.object_store import Bucket
from harness.registry import Registry
from harness.restoring import QUICK, TIERED
from harness.vault import Vault
from harness.waiting import briefly, until

pytestmark = pytest.mark.without_portal
HcVaultKmsDriver.register()


@pytest.fixture
def vault(monkeypatch: pytest.MonkeyPatch) -> Iterator[Vault]:
    with Vault() as running:
        # hvac's session prefers this variable to the CA that it is given.
        monkeypatch.setenv("REQUESTS_CA_BUNDLE", str(running.ca_file))
        monkeypatch.setenv("no_proxy", "127.0.0.1")
        running.call("POST", "sys/mounts/transit", {"type": "transit"})
        running.call("POST", "transit/keys/cards")
        yield running


def reject_first(site: Site, topic: str, letters: str) -> None:
    links.create(site, letters, settings={"errors.deadletterqueue.group.enable": "true"})
    for setting in ("share.auto.offset.reset=earliest", f"errors.deadletterqueue.topic.name={letters}", "errors.deadletterqueue.copy.record.enable=true"):
        site.myelin("config", "alter", "--group", "workers", "--set", setting)
    with ShareConsumer({**links.quiet(site), "group.id": "workers", "share.acknowledgement.mode": "explicit"}) as member:
        member.subscribe([topic])
        for record in until(lambda: list(member.poll(briefly(0.1))), "the queue delivers"):
            member.acknowledge(record, AcknowledgeType.REJECT if record.offset() == 0 else AcknowledgeType.ACCEPT)
        member.commit_sync()
    until(lambda: links.values(site, letters), "the dead letter is written")


def wrapped_keys(site: Site) -> list[Any]:
    return [(dek["encryptedKeyMaterial"], dek.get("formerKeyMaterials")) for dek in json.loads(site.myelin("schema", "export").stdout)["deks"]]


def retire_first_version(site: Site, vault: Vault) -> None:
    def wrap_again(material: bytes) -> bytes:
        return str(vault.call("POST", "transit/rewrap/cards", {"ciphertext": material.decode()})["data"]["ciphertext"]).encode()
    rewrap(site, "shop__cards", wrap_again)
    vault.call("POST", "transit/keys/cards/config", {"min_decryption_version": 2})


def clear_keys(site: Site, vault: Vault) -> list[bytes]:
    """Each DEK as Vault unwraps it, raw and in Base64."""
    keys = []
    for material, _ in wrapped_keys(site):
        wrapped = {"ciphertext": base64.b64decode(material).decode()}
        text = vault.call("POST", "transit/decrypt/cards", wrapped)["data"]["plaintext"]
        keys += [text.encode(), base64.b64decode(text)[-32:]]
    return keys


def test_through_a_rotation_a_rewrap_a_dead_letter_a_failover_and_a_restore(vault: Vault, s3_server: Any, own_site: Any) -> None:
    login = {"token.id": vault.token, "ssl.ca.location": str(vault.ca_file)}
    key = {"encrypt.kms.type": "hcvault", "encrypt.kms.key.id": f"{vault.url}/transit/keys/cards"}
    with closing(Bucket(s3_server)) as bucket:
        def with_store() -> Any:
            return own_site(settings=QUICK | bucket.settings | {"myelin.store.lease.ms": 5_000}, environment=bucket.environment)

        first, standby = with_store(), own_site()
        links.create(first, "payments", 1, TIERED)
        register(first, "payments", "shop__cards", key | ROTATING)
        links.link(standby, first, "dr", "payments")
        until(lambda: Registry(standby.registry).get("/subjects"), "the schema is copied")
        # This shows below that the search can find a text.
        links.create(first, "plain", 1, TIERED)
        links.produce(first, "plain", [b"a clear record"])

        cards = Codec(first.registry, login).write(first, "payments", 100)
        vault.call("POST", "transit/keys/cards/rotate")
        cards += Codec(first.registry, login, rotates=True).write(first, "payments", 3)
        assert Codec(first.registry, login).read(first, "payments") == cards

        reject_first(first, "payments", "payments.dead")
        assert Codec(first.registry, login).read(first, "payments.dead") == cards[:1]

        first.myelin("tier", "flush")
        cards += Codec(first.registry, login, rotates=True).write(first, "payments")
        first.myelin("tier", "flush")
        links.until_mirrored(first, standby, "payments")
        retire_first_version(first, vault)
        rewrapped = wrapped_keys(first)
        assert all(former for _, former in rewrapped)
        until(lambda: wrapped_keys(standby) == rewrapped, "the link has copied the rewraps")
        first.kill()
        standby.myelin("link", "failover", "dr", "--yes")
        later = Codec(standby.registry, login, rotates=True).write(standby, "payments", 2)
        assert Codec(standby.registry, login).read(standby, "payments") == cards + later

        restored = with_store()
        restored.myelin("cluster", "restore", "--yes")
        assert wrapped_keys(restored) == rewrapped
        last = Codec(restored.registry, login).write(restored, "payments")
        assert Codec(restored.registry, login).read(restored, "payments") == cards + last

        keys = clear_keys(standby, vault)
        assert len(keys) == 2 * 7
        hidden = [text.encode() for text in (*cards, *later, *last, vault.token)] + keys
        vault.call("POST", "transit/keys/cards/config", {"deletion_allowed": True})
        vault.call("DELETE", "transit/keys/cards")
        with pytest.raises(Exception) as failure:
            Codec(restored.registry, login).read(restored, "payments")
        assert "failed to decrypt" in refusal_in(failure.value)

        for site in (standby, restored):
            site.kill()
        sites = (first, standby, restored)
        files = {str(path): path.read_bytes() for site in sites for path in Path(site.data).rglob("*") if path.is_file()}
        files |= {f"log {site.data}": "".join(site.errors).encode() for site in sites}
        for stored in (files, {name: bucket.read(name) for name in bucket.objects()}):
            assert any(b"a clear record" in content for content in stored.values())
            assert [name for name, content in stored.items() if any(text in content for text in hidden)] == []
