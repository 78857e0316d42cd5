# SPDX-License-Identifier: Apache-2.0
"""Confluent's serializer and deserializer with field-level encryption. Only the local and Vault drivers are loaded."""

import base64
import json
import re
import secrets
from collections.abc import Callable
from typing import Any

from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.rule_registry import RuleRegistry
from confluent_kafka.schema_registry.rules.encryption.encrypt_executor import (
    MILLIS_IN_DAY,
    Clock,
    FieldEncryptionExecutor,
)
from confluent_kafka.schema_registry.rules.encryption.localkms.local_driver import LocalKmsDriver
from confluent_kafka.serialization import MessageField, SerializationContext

from harness import links
from harness.registry import Registry

KEKS = "/dek-registry/v1/keks"
LOCAL_KMS = {"encrypt.kms.type": "local-kms", "encrypt.kms.key.id": "test"}
ROTATING = {"encrypt.dek.expiry.days": "1"}

LocalKmsDriver.register()


def contract(kek: str, parameters: dict[str, str] | None = None) -> dict[str, Any]:
    """The body that registers a schema whose field `card` is encrypted."""
    fields = [{"name": "card", "type": "string", "confluent:tags": ["PCI"]}]
    rule = {
        "name": "encrypt", "kind": "TRANSFORM", "mode": "WRITEREAD", "type": "ENCRYPT", "tags": ["PCI"],
        "params": {"encrypt.kek.name": kek, **LOCAL_KMS, **(parameters or {})}}
    return {"schema": json.dumps({"type": "record", "name": "Payment", "fields": fields}), "ruleSet": {"domainRules": [rule]}}


def register(site: Any, topic: str, kek: str, parameters: dict[str, str] | None = None) -> None:
    Registry(site.registry).call("POST", f"/subjects/{topic}-value/versions", contract(kek, parameters))


def card() -> str:
    return f"card-{secrets.token_hex(8)}"


def wrapped_key(**more: Any) -> dict[str, Any]:
    """The body that creates a DEK which no KMS can unwrap."""
    return {"encryptedKeyMaterial": base64.b64encode(secrets.token_bytes(48)).decode(), **more}


def rewrap(site: Any, kek: str, wrap_again: Callable[[bytes], bytes]) -> None:
    """Sends the requests of Confluent's tool RewrapDeks, which is written in Java."""
    registry = Registry(site.registry)
    for subject in registry.get(f"{KEKS}/{kek}/deks?deleted=true"):
        assert not registry.get(f"{KEKS}/{kek}?deleted=true")["shared"]
        path = f"{KEKS}/{kek}/deks/{subject}"
        for algorithm in ("AES128_GCM", "AES256_GCM", "AES256_SIV"):
            for version in registry.get(f"{path}/versions?algorithm={algorithm}&deleted=true"):
                dek = registry.get(f"{path}/versions/{version}?algorithm={algorithm}&deleted=true")
                material = base64.b64encode(wrap_again(base64.b64decode(dek["encryptedKeyMaterial"]))).decode()
                body = {name: dek[name] for name in ("subject", "version", "algorithm", "deleted")}
                registry.call("POST", f"{path}?rewrap=true", body | {"encryptedKeyMaterial": material})


class _LaterClock(Clock):
    def now(self) -> int:
        return int(super().now() + 2 * MILLIS_IN_DAY)


class _StrictExecutor(FieldEncryptionExecutor):
    """Refuses the names that `EncryptionExecutor.getKekName` of Confluent's Java client refuses."""

    def new_transform(self, ctx: Any) -> Any:
        name = ctx.get_parameter("encrypt.kek.name")
        if not re.fullmatch(r"[A-Za-z_][A-Za-z0-9_-]*", name):
            raise ValueError(f"Java refuses the name {name}")
        return super().new_transform(ctx)


class Codec:
    """One application, with caches of its own. With `rotates`, every key has expired for it, so each record makes one.

    Like Java it takes no dot in the name of a KEK, unless it `takes_dots`. With `reads_latest`, it decrypts by the latest schema.
    """

    def __init__(
        self, registry: str | dict[str, str], kms: dict[str, str] | None = None, rotates: bool = False,
        takes_dots: bool = False, reads_latest: bool = False,
    ) -> None:
        client = SchemaRegistryClient({"url": registry} if isinstance(registry, str) else registry)
        rules = RuleRegistry()
        rules.register_executor((FieldEncryptionExecutor if takes_dots else _StrictExecutor)(_LaterClock() if rotates else Clock()))
        common = {"rule_conf": dict(kms or {"secret": "of the local KMS"}), "rule_registry": rules}
        by_topic = {"subject.name.strategy.type": "TOPIC"}
        self.serializer = AvroSerializer(client, conf={"auto.register.schemas": False, "use.latest.version": True, **by_topic}, **common)
        self.deserializer = AvroDeserializer(client, conf={"use.latest.version": reads_latest, **by_topic}, **common)

    def encode(self, topic: str, text: str) -> bytes:
        encoded: bytes = self.serializer({"card": text}, SerializationContext(topic, MessageField.VALUE))
        assert text.encode() not in encoded
        return encoded

    def decode(self, topic: str, value: bytes | None) -> str:
        return str(self.deserializer(value, SerializationContext(topic, MessageField.VALUE))["card"])

    def write(self, site: Any, topic: str, count: int = 1) -> list[str]:
        """Returns the clear texts."""
        cards = [card() for _ in range(count)]
        links.produce(site, topic, [self.encode(topic, one) for one in cards])
        return cards

    def read(self, site: Any, topic: str) -> list[str]:
        return [self.decode(topic, value) for value in links.values(site, topic)]


def refusal_in(error: BaseException | None) -> str:
    """The texts of an error and its causes. The deserializer wraps the registry's refusal several times."""
    return "" if error is None else f"{error} {refusal_in(error.__cause__)}"
