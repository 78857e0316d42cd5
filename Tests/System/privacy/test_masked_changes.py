# SPDX-License-Identifier: Apache-2.0
"""The brokers mask and erase what real Debezium wrote, by the names of the table's columns."""

import json
from collections.abc import Iterator
from contextlib import closing
from datetime import datetime
from typing import Any

import pytest
from confluent_kafka import Consumer, TopicPartition
from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer
from confluent_kafka.serialization import MessageField, SerializationContext

from harness import captured, links
from harness.erasure import erase_and_wait
from harness.inspection import doctor
from harness.producer import Producer
from harness.waiting import briefly, turns_until
from privacy.masked_shop import Shop, consume

pytestmark = pytest.mark.without_portal

REQUIRED = ["name", "country", "balance", "born", "joined", "token", "mood"]
MASKED = [*REQUIRED, "email", "city", "ratio"]


@pytest.fixture(scope="module")
def shop() -> Iterator[Shop]:
    with closing(Shop("eu-west")) as shop:
        yield shop.open()


def replay(shop: Shop, form: str, topic: str) -> list[captured.Record]:
    return captured.replay(form, topic, {"bootstrap.servers": shop.bootstrap}, {"url": shop.registry})


@pytest.mark.parametrize("form", captured.FORMS)
def test_only_the_masked_columns_change(shop: Shop, topic: str, form: str) -> None:
    avro = AvroDeserializer(SchemaRegistryClient({"url": shop.registry}))

    def event(value: bytes) -> Any:
        if form == "avro":
            return avro(value, SerializationContext(topic, MessageField.VALUE))
        return json.loads(value)["payload"] if form == "json" else json.loads(value)

    # Three masks name no column, and no portal lists the known ones.
    known = " ".join([*captured.database()["types"], "fax"])
    shop.offer(topic, {"myelin.masked.fields": ",".join([*MASKED, "version", "table", "type"]), "myelin.masked.columns": known})
    for written, read in zip(replay(shop, form, topic), consume(shop, topic), strict=True):
        assert (read.key(), read.headers(), read.value() is None) == (written.key, written.headers, written.value is None)
        if written.value is None:
            continue
        assert not any(text in read.value() for text in (b"example.", b"Frome", b"Ashgrove", b"neutral"))
        original, shown = event(written.value), event(read.value())
        for side in filter(original.get, ("before", "after")):
            row = shown[side]
            assert [name for name in MASKED if row[name] is not None] == ([] if form == "schemaless" else REQUIRED)
            assert form == "schemaless" or datetime.fromisoformat(row["joined"]).timestamp() == 0
            original[side] |= {name: row[name] for name in MASKED}
        assert shown == original


def stops(shop: Shop, topic: str) -> list[Any]:
    return [one for one in doctor(shop, "blocked-groups")["findings"] if one["subject"] == f"partition {topic}-0"]


def test_a_reader_stops_where_it_cannot_tell_which_row_was_deleted(shop: Shop, topic: str) -> None:
    shop.offer(topic, {"myelin.masked.fields": "id"})
    replay(shop, "avro", topic)
    offset = captured.EVENTS.index(("d", 2))
    with closing(Consumer({**shop.crm, "group.id": topic})) as consumer:
        consumer.assign([TopicPartition(topic, 0, offset)])
        for _ in turns_until(lambda: f"deletion at offset {offset} of {topic}" in "".join(shop.errors), "the log has the reason"):
            message = consumer.poll(briefly(0.02))
            assert message is None or message.error()
    [finding] = stops(shop, topic)
    assert f"offset {offset} of {topic}-0, a deletion" in finding["summary"] and "myelin.masked.keys" in finding["remedy"]
    shop.myelin("topic", "alter", topic, "--set", "myelin.masked.keys=best-effort")
    assert not stops(shop, topic)
    assert len(consume(shop, topic)) == len(captured.EVENTS)


@pytest.mark.parametrize("form", [one if one == "json" else pytest.param(one, marks=pytest.mark.long) for one in captured.FORMS])
@pytest.mark.parametrize(("place", "subject", "operations"), [("key", "4", "rdx"), ("field:email", "customer4@example.com", "rd")])
def test_an_erasure_finds_the_row(shop: Shop, topic: str, form: str, place: str, subject: str, operations: str) -> None:
    links.create(shop, topic, 1, {"myelin.erasure.subject": place})
    replay(shop, form, topic)
    order = erase_and_wait(shop, topic, subject)
    left = [captured.EVENTS[offset] for _, offset in links.dump(shop, topic)]
    assert left == [(operation, row) for operation, row in captured.EVENTS if row != 4 or operation not in operations]
    assert [(one["found"], one["unreadRecordCount"]) for one in order["findings"]] == [([1], 0)]


@pytest.mark.parametrize("form", ["json", pytest.param("schemaless", marks=pytest.mark.long)])
def test_a_renamed_column_escapes_neither_its_mask_nor_an_erasure(shop: Shop, topic: str, form: str) -> None:
    shop.offer(topic, {"myelin.masked.fields": "email", "myelin.erasure.subject": "field:email"})
    producer = Producer({"bootstrap.servers": shop.bootstrap})
    for key, value, _ in captured.Capture.load(form).records[:2]:
        producer.produce(topic, value.replace(b'"email"', b'"contact"'), key, partition=0)
    assert producer.flush() == 0
    with closing(Consumer({**shop.crm, "group.id": topic})) as consumer:
        consumer.assign([TopicPartition(topic, 0, 0)])
        for _ in turns_until(lambda: f"waits at offset 0 of {topic}" in "".join(shop.errors), "the log has the reason"):
            message = consumer.poll(briefly(0.02))
            assert message is None or message.error()
    assert [f"offset 0 of {topic}-0" in one["summary"] for one in stops(shop, topic)] == [True]
    shop.myelin("topic", "alter", topic, "--set", "myelin.masked.fields=contact")
    assert [b"@example" in one.value() for one in consume(shop, topic)] == [False, False]
    order = erase_and_wait(shop, topic, "customer1@example.com")
    assert [one["unreadRecordCount"] for one in order["findings"]] == [1]
