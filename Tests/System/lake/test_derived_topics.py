# SPDX-License-Identifier: Apache-2.0
"""A team keeps a query running, and operates it (docs/guides/derived-topics.md)."""

import json
import time
from contextlib import closing
from decimal import Decimal

import pytest
import requests
from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.confluent.type.decimal_utils import from_proto_decimal
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext

from harness.portal.api import Portal
from harness.portal.api_world import problem
from harness.portal.tenant_clients import Team, answered
from harness.today import this_month
from harness.waiting import PATIENCE, until
from lake.derived import Derived, Row, Source, committed, message_class

PORTAL_SETTINGS = {"myelin.sql.timeout.ms": 120_000}


@pytest.fixture
def shop(portal: Portal) -> Team:
    return Team(portal, "shop")


def numbered(*ids: int) -> list[Row]:
    return [{"id": number} for number in ids]


def counter(team: Team, *ids: int) -> Source:
    source = Source(team, "orders", {"id": "long"})
    source.write(numbered(*ids))
    return source


def preview(team: Team, query: str) -> Row:
    return answered(team.account.post(f"tenants/{team.name}/derived/preview", {"query": query}))


def refusal(team: Team, query: str, status: int, **more: str) -> str:
    answer = team.account.post(f"tenants/{team.name}/derived-topics", {"name": "refused", "query": query} | more)
    return problem(answer, status)["detail"]


def test_a_query_with_a_lookup_becomes_a_topic_and_failures_become_dead_letters(shop: Team) -> None:
    stores = Source(shop, "stores", {"store": "string", "region": "string"})
    stores.write([{"store": "Rome", "region": "south"}])
    orders = Source(shop, "web-orders", {"id": "long", "store": "string", "cents": "string"}, partitions=2)
    amounts = ["500", "5", "many", "700"]
    orders.write([{"id": number, "store": "Rome", "cents": cents} for number, cents in enumerate(amounts)], partition=1)
    query = f"SELECT id, region FROM {shop.name}.web_orders JOIN {stores.lookup(1)} USING (store) WHERE cents::INT > 100"

    assert "would lose the records" in refusal(shop, query.replace("id, region", "unnest(split(region, ' ')) AS region"), 422)
    tried = preview(shop, query)
    assert (tried["records"], tried["rows"]) == (4, [[0, "south"], [3, "south"]])
    assert [(failure["partition"], failure["offset"]) for failure in tried["failures"]] == [(1, 2)]

    large = Derived(shop, "large", query)
    assert [(record.partition(), record.key(), large.decode(record)) for record in large.records(2)] == [
        (1, b"0", {"id": 0, "region": "south"}), (1, b"3", {"id": 3, "region": "south"})]
    (letter,) = large.letters(1)
    assert letter.key() == b"2" and "Conversion" in str(letter.headers())
    assert large.reaches("running")["columns"][1]["sources"] == [f"{stores.topic}:region"]
    until(lambda: large.show().get("lag") == 0, facts=large.show)


@pytest.mark.long
def test_an_edit_keeps_the_scale_of_a_decimal(shop: Team) -> None:
    orders = Source(shop, "orders", {"amount": {"type": "bytes", "logicalType": "decimal", "precision": 10, "scale": 2}})
    gross = Derived(shop, "gross", f"SELECT amount * 1.19 AS gross FROM {orders.topic}")
    refusal = gross.edit(f"SELECT amount * 1.2 AS gross FROM {orders.topic}", 409)["detail"]
    assert "'gross' would go from 4 to 3 digits" in refusal and "CAST(… AS DECIMAL(13,4))" in refusal
    gross.edit(f"SELECT CAST(amount * 1.2 AS DECIMAL(13,4)) AS gross FROM {orders.topic}")
    assert shop.get(f"topics/{gross.topic}/schemas/value")["versionCount"] == 1

    gross.edit(f"SELECT amount FROM {orders.topic}")
    refusal = gross.edit(f"SELECT amount, amount * 1.2 AS gross FROM {orders.topic}", 409)["detail"]
    assert "'gross' would go from 4 to 3 digits" in refusal and "CAST(… AS DECIMAL(13,4))" in refusal
    gross.edit(f"SELECT amount, amount * 1.19 AS gross FROM {orders.topic}")


def test_it_is_paused_edited_replayed_and_deleted(shop: Team) -> None:
    orders = counter(shop, 1)
    copy = Derived(shop, "copy", f"SELECT id FROM {orders.topic}")
    assert copy.rows(1) == numbered(1)
    assert copy.post("pause")["state"] == "paused"
    assert "incompatible-schema" in copy.edit(f"SELECT id::TEXT AS id FROM {orders.topic}", 409)["type"]
    assert copy.edit(f"SELECT id, -id AS minus FROM {orders.topic}", key="minus")["state"] == "paused"
    orders.write(numbered(2))
    until(lambda: copy.show().get("lag") == 1, facts=copy.show)
    copy.post("resume")
    assert copy.rows(2) == [{"id": 1}, {"id": 2, "minus": -2}]
    copy.post("replay", {"from": "17"}, 422)
    assert "6 months" in copy.post("replay", {"from": "6M"}, 422)["detail"]
    copy.post("replay", {})
    assert [record.key() for record in copy.records(4)] == [b"1", b"-2", b"-1", b"-2"]

    group = f"groups/{copy.show()['group']}"
    application = f"applications/{copy.topic}"
    for method, path in [("POST", f"{application}/keys"), ("DELETE", application), ("DELETE", f"topics/{copy.topic}"), ("DELETE", group)]:
        assert "derived topic 'copy'" in problem(shop.account.call(method, path), 409)["detail"]
    assert shop.account.call("DELETE", copy.path).status_code == 204
    assert [shop.account.get(path).status_code for path in (copy.path, application, group)] == [404] * 3
    assert len(committed(copy.reader, copy.topic)) == 4


def test_it_reads_by_its_teams_grant_and_stops_without_it(portal: Portal, shop: Team) -> None:
    orders, risk = counter(shop, 1), Team(portal, "risk")
    query = f"SELECT id FROM {orders.topic}"
    assert f"access to topic '{orders.topic}'" in refusal(risk, query, 403)
    scoring = risk.application("scoring")
    request = shop.grant(scoring, orders.topic)
    copy = Derived(risk, "copy", query)
    assert copy.rows(1) == numbered(1)

    def may_read() -> bool:
        return orders.topic in portal.node.myelin("acl", "list", "--user", copy.topic).stdout

    assert may_read()
    answered(shop.account.post(f"requests/{request}/revoke"))
    assert not may_read() and "no grant" in copy.reaches("stopped")["cause"]
    orders.write(numbered(2))
    until(lambda: "derived.stopped" in risk.account.get("notices").text)
    assert copy.rows(1) == numbered(1)
    shop.grant(scoring, orders.topic)
    assert copy.rows(2) == numbered(1, 2)


@pytest.mark.long
def test_a_refused_query_leaves_nothing_behind(shop: Team) -> None:
    topic = counter(shop).topic
    assert f"myelin flink script {shop.name}." in refusal(shop, f"SELECT count(DISTINCT id) AS n FROM {topic}", 409)
    # These have no script, so their refusals offer none.
    for query in ("SELECT id FROM {} ORDER BY id", "SELECT rank() OVER (ORDER BY id) AS n FROM {}", "SELECT median(id) AS n FROM {}",
                  "SELECT id, count(*) AS n FROM {} GROUP BY ROLLUP (id)", "SELECT reverse(id::VARCHAR) AS r FROM {0} JOIN {0} b USING (id)"):
        assert "myelin flink" not in refusal(shop, query.format(topic), 409)
    assert "nowhere" in refusal(shop, f"SELECT id FROM {topic}", 422, key="nowhere")
    assert "single value" in refusal(shop, f"SELECT [id] AS ids FROM {topic}", 422, key="ids")
    assert "VARCHAR" in refusal(shop, f"SELECT id > 1 AS large FROM {topic}", 422, key="large")
    assert "topic's schema" in refusal(shop, f"SELECT id FROM {topic} WHERE (_rest->>'city') = 'Rome'", 422)
    assert "is taken" in refusal(shop, f"SELECT id FROM {topic}", 409, name="orders")
    assert shop.get(f"tenants/{shop.name}/derived-topics")["items"] == []
    problem(shop.account.get(f"topics/{shop.name}.refused"), 404)


@pytest.mark.long
def test_output_and_dead_letters_take_the_timestamps_that_the_input_takes(shop: Team) -> None:
    day, ahead = 86_400_000, "message.timestamp.after.max.ms"
    orders = Source(shop, "orders", {"n": "string"}, settings={ahead: str(30 * day), "message.timestamp.before.max.ms": str(day)})
    later = int(time.time() * 1000) + 2 * day
    orders.write([{"n": "1"}, {"n": "many"}], timestamp=later)
    numbers = Derived(shop, "numbers", f"SELECT n::INT AS n FROM {orders.topic}")
    assert [record.timestamp()[1] for record in numbers.records(1) + numbers.letters(1)] == [later, later]
    assert shop.get(f"topics/{numbers.topic}")["live"]["settings"]["message.timestamp.before.max.ms"] == str(2**63 - 1)
    assert numbers.show()["warnings"] == []
    answered(shop.account.call("PATCH", f"topics/{orders.topic}", {"settings": {ahead: str(60 * day)}}))
    assert [ahead in warning for warning in numbers.show()["warnings"]] == [True, True]


@pytest.mark.long
def test_readers_of_the_output_get_the_schemas_of_the_keys_that_it_keeps(portal: Portal, shop: Team) -> None:
    orders = counter(shop, 1)
    reader = Team(portal, "risk").application("reader")

    def register(kind: str) -> int:
        url = f"{reader.registry['url']}/subjects/{orders.topic}-key/versions?force=true"
        return int(answered(requests.post(url, json={"schema": json.dumps(kind)}, timeout=PATIENCE))["id"])

    def may_read(schema_id: int) -> bool:
        login = tuple(reader.registry["basic.auth.user.info"].split(":", 1))
        return requests.get(f"{reader.registry['url']}/schemas/ids/{schema_id}", auth=login, timeout=PATIENCE).ok

    first = register("int")
    keyed = Derived(shop, "keyed", f"SELECT id FROM {orders.topic}", key="id")
    copy = Derived(shop, "copy", f"SELECT id FROM {orders.topic}")
    assert shop.get(f"topics/{copy.topic}/schemas/key/versions/1")["id"] == first
    shop.grant(reader, keyed.topic)
    assert not may_read(first)
    shop.grant(reader, copy.topic)
    incompatible = register("string")
    until(lambda: may_read(first) and may_read(incompatible))


@pytest.mark.long
def test_a_tombstone_gives_a_row_only_if_the_query_asks_for_it(shop: Team) -> None:
    orders = counter(shop, 1)
    assert not orders.writer.write(orders.topic, [{"key": "1", "value": None}])
    assert preview(shop, f"SELECT id FROM {orders.topic}")["rows"] == [[1]]
    assert preview(shop, f"SELECT _key AS gone FROM {orders.topic} WHERE _tombstone")["rows"] == [["1"]]


@pytest.mark.long
def test_a_delete_of_debezium_is_an_ordinary_record(shop: Team) -> None:
    row = {"type": "struct", "optional": True, "fields": [{"field": "id", "type": "int64"}]}
    fields = [row | {"field": "before"}, row | {"field": "after"}, {"field": "op", "type": "string"}]
    schema = {"type": "struct", "name": "db.public.orders.Envelope", "fields": fields}
    event = json.dumps({"schema": schema, "payload": {"before": {"id": 7}, "after": None, "op": "d"}})
    topic = shop.topic("changes")
    assert not shop.application("source").write(topic, [{"key": "7", "value": event}, {"key": "7", "value": None}])
    assert Derived(shop, "deletes", f"SELECT op, before.id FROM {topic}").rows(1) == [{"op": "d", "id": 7}]


@pytest.mark.long
def test_a_replay_can_begin_at_a_time(shop: Team) -> None:
    orders = counter(shop)
    orders.write(numbered(1), timestamp=int(time.time() - 7200) * 1000)
    orders.write(numbered(2))
    copy = Derived(shop, "copy", f"SELECT id FROM {orders.topic}")
    assert copy.rows(2) == numbered(1, 2)
    copy.post("pause")
    assert "lag" not in copy.post("replay", {"from": "1h"})
    copy.post("resume")
    assert copy.rows(3) == numbered(1, 2, 2)


@pytest.mark.long
def test_a_new_topic_of_the_inputs_name_is_read_only_after_an_edit(shop: Team) -> None:
    query = f"SELECT id FROM {counter(shop, 1).topic}"
    copy = Derived(shop, "copy", query)
    chained = Derived(shop, "chained", f"SELECT id FROM {copy.topic}")
    assert chained.rows(1) == numbered(1)
    assert shop.account.call("DELETE", f"topics/{shop.name}.orders").status_code == 204
    counter(shop, 2)
    assert "was deleted" in copy.reaches("stopped")["cause"]
    copy.edit(query)
    assert chained.rows(2) == numbered(1, 2)


@pytest.mark.long
@pytest.mark.parametrize(("name", "operation"), [("orders", "read"), ("copy", "write")])
def test_after_a_handover_the_new_owner_decides(portal: Portal, shop: Team, name: str, operation: str) -> None:
    orders, heir, topic = counter(shop, 1), Team(portal, "heir"), f"{shop.name}.{name}"
    copy = Derived(shop, "copy", f"SELECT id FROM {orders.topic}")
    assert copy.rows(1) == numbered(1)
    answered(portal.administrator.call("PUT", f"topics/{topic}/owner", {"tenant": heir.name}, params={"confirm": "true"}))
    assert topic in copy.reaches("stopped")["cause"]
    if operation == "read":
        orders.writer = heir.application("writer")
    else:
        copy.reader = heir.application("reader")
    orders.write(numbered(2))
    wish = {"application": copy.topic, "operation": operation, "purpose": "As before"}
    request = answered(shop.account.post(f"topics/{topic}/access", wish), 202)["request"]
    answered(heir.account.post(f"requests/{request}/approve"))
    assert copy.rows(2) == numbered(1, 2)


@pytest.mark.long
def test_a_creation_that_fails_halfway_is_finished_later(portal: Portal, shop: Team) -> None:
    orders, path = counter(shop, 1), f"tenants/{shop.name}/derived-topics"
    mode = f"http://127.0.0.1:{portal.node.registry_port}/mode/{shop.name}.copy-value"
    answered(requests.put(mode, json={"mode": "READONLY"}))
    problem(shop.account.post(path, {"name": "copy", "query": f"SELECT id FROM {orders.topic}"}), 503)
    assert "cannot prepare it yet" in shop.get(f"{path}/copy")["cause"]
    answered(requests.delete(mode))
    assert len(until(lambda: committed(orders.writer, f"{shop.name}.copy"))) == 1


@pytest.mark.long
def test_its_reads_are_on_its_page_as_its_cost() -> None:
    with closing(Portal(**PORTAL_SETTINGS, **{"myelin.usage.interval.ms": 200})) as portal:
        plan = {"name": "basic", "rates": [{"meter": "bytesOut", "tiers": [{"from": 0, "price": "90000"}]}]}
        assert portal.administrator.call("PUT", f"prices/{this_month()}", {"plans": [plan]}).ok
        shop = Team(portal, "shop")
        copy = Derived(shop, "copy", f"SELECT id FROM {counter(shop, *range(1000)).topic}")
        until(lambda: copy.show().get("cost", 0) > 0, facts=copy.show)


def test_the_old_records_of_a_compacted_input_do_not_expire_in_the_output(shop: Team) -> None:
    source = Source(shop, "stores", {"id": "long"}, settings={"cleanup.policy": "compact"})
    derived = Derived(shop, "copy", f"SELECT id FROM {source.topic}")
    for topic in (derived.topic, derived.dead_letter_topic):
        assert shop.get(f"topics/{topic}")["live"].get("retentionMilliseconds") is None
    assert not derived.show()["warnings"]
    answered(shop.account.call("PATCH", f"topics/{derived.topic}", {"settings": {"cleanup.policy": "delete", "retention.ms": "3600000"}}))
    assert "shorter retention" in derived.show()["warnings"][0]


@pytest.mark.long
def test_the_deletions_of_a_compacted_input_reach_a_compacted_output(shop: Team) -> None:
    stores = Source(shop, "stores", {"id": "long", "staff": "long"}, settings={"cleanup.policy": "compact"})
    query = f"SELECT staff FROM {stores.topic} WHERE staff > 0"
    assert "would keep deleted rows" in refusal(shop, query, 422, key="staff")
    staffed = Derived(shop, "staffed", query)
    policies = [shop.get(f"topics/{topic}")["live"]["settings"].get("cleanup.policy") for topic in (staffed.topic, staffed.dead_letter_topic)]
    assert policies == ["compact", None]
    stores.write([{"id": 1, "staff": 5}, {"id": 2, "staff": 3}, {"id": 1, "staff": 0}])
    assert not stores.writer.write(stores.topic, [{"key": "2", "value": None}])
    assert [(record.key(), record.value() is None) for record in staffed.records(4)] == [
        (b"1", False), (b"2", False), (b"1", True), (b"2", True)]

    staffed.edit(f"SELECT unnest([staff, staff]) AS staff FROM {stores.topic}")
    stores.write([{"id": 3, "staff": 1}])
    (letter,) = staffed.letters(1)
    assert dict(letter.headers())["myelin.dead.letter.error"] == b"SeveralRows"
    wish = {"letters": [{"partition": 0, "offset": letter.offset()}]}
    assert "Replay" in problem(shop.account.post(f"topics/{staffed.dead_letter_topic}/dead-letters/resend", wish), 409)["detail"]


@pytest.mark.long
def test_a_consumers_dead_letter_that_is_sent_again_counts_once(shop: Team) -> None:
    orders, dead = counter(shop, 1), shop.topic("orders-dlq")
    copy = Derived(shop, "copy", f"SELECT id FROM {orders.topic}")
    (failed,) = committed(copy.reader, orders.topic)
    assert not orders.writer.write(dead, [{"value": failed.value(), "headers": {"myelin.dead.letter.topic": orders.topic}}])
    assert answered(shop.account.post(f"topics/{dead}/dead-letters/resend", {"letters": [{"partition": 0, "offset": 0}]}))["sent"]
    orders.write(numbered(2))
    assert len(committed(copy.reader, orders.topic)) == 3 and copy.rows(2) == numbered(1, 2)
    answered(shop.account.call("PUT", f"topics/{orders.topic}/table", {"lagSeconds": 1}))
    query = {"query": f"SELECT id FROM {orders.topic} ORDER BY _offset"}
    assert answered(shop.account.post("sql", query))["rows"] == [[1], [2]]
    assert until(lambda: shop.get(f"topics/{orders.topic}/table")["records"]) == 2
    assert answered(shop.account.post("sql", query))["rows"] == [[1], [2]]


def test_a_query_of_plain_json_misses_no_record_after_the_topic_gets_a_schema(shop: Team) -> None:
    topic, writer = shop.topic("plain"), shop.application("writer")
    derived = Derived(shop, "copy", f"SELECT (_value->>'id')::BIGINT AS id FROM {topic} WHERE id > 0")
    schema = {"format": "JSON", "schema": json.dumps({"type": "object", "properties": {"id": {"type": "integer"}}})}
    version = answered(shop.account.post(f"topics/{topic}/schemas/value/versions", schema), 201)
    tagged = version["id"].to_bytes(5, "big") + b'{"id":1}'
    assert not writer.write(topic, [{"key": "a", "value": value} for value in (tagged, b'{"id":2}')])
    assert derived.rows(2) == numbered(1, 2)


@pytest.mark.long
def test_an_input_with_a_json_schema_gives_an_output_with_one(shop: Team) -> None:
    topic, writer = shop.topic("typed"), shop.application("writer")
    schema = {"type": "object", "properties": {"id": {"type": "integer"}, "email": {"type": "string"}}}
    version = answered(shop.account.post(f"topics/{topic}/schemas/value/versions", {"format": "JSON", "schema": json.dumps(schema)}), 201)
    order = {"key": "a", "value": version["id"].to_bytes(5, "big") + b'{"id":1,"email":"ann@example.com"}'}
    assert not writer.write(topic, [order])
    derived = Derived(shop, "copy", f"SELECT id FROM {topic} -- id: The number of the order")
    own = shop.get(f"topics/{derived.topic}/schemas/value/versions/1")
    assert own["format"] == "JSON" and json.loads(own["schema"])["properties"]["id"]["description"] == "The number of the order"
    assert derived.records(1)[0].value() == own["id"].to_bytes(5, "big") + b'{"id":1}'
    assert "To drop a column" in derived.edit(f"SELECT email FROM {topic}", 409)["detail"]
    answered(shop.account.call("PATCH", f"topics/{topic}", {"maskedFields": ["email"]}))
    derived.edit(f"SELECT id, upper(email) AS contact FROM {topic}")
    assert not writer.write(topic, [order])
    assert derived.rows(2)[1] == {"id": 1, "contact": "ANN@EXAMPLE.COM"}
    assert json.loads(shop.get(f"topics/{derived.topic}/records")["items"][0]["value"]) == {"id": 1, "contact": "•••"}


@pytest.mark.long
def test_a_protobuf_input_gives_protobuf_that_old_and_new_consumers_read_after_an_edit(shop: Team) -> None:
    topic, writer = shop.topic("orders"), shop.application("writer")
    order = message_class("""syntax = "proto3"; import "google/protobuf/timestamp.proto";
        message Order {
          enum State { OPEN = 0; PAID = 1; }
          message Line { string item = 1; sint32 count = 2; }
          uint64 id = 1; State state = 2; google.protobuf.Timestamp at = 3; repeated Line lines = 4; map<string, double> rates = 5;
          optional int32 cents = 6; bytes proof = 7;
        }""")
    sent = order(id=2**64 - 1, state=1, at={"seconds": -1, "nanos": 5000}, lines=[{"item": "é", "count": -2}], rates={"a": 0.5}, proof=b"\0")
    serialize = ProtobufSerializer(order, SchemaRegistryClient(writer.registry))
    record = {"value": serialize(sent, SerializationContext(topic, MessageField.VALUE))}
    assert not writer.write(topic, [record])
    more = '(-1.28)::DECIMAL(9,2) AS net, "at"::DATE AS day, TIME \'01:02:03\' AS due'
    derived = Derived(shop, "copy", f'SELECT *, {more} FROM {topic} -- id: The "number" of the order')
    derived.records(1)
    assert "would become string" in derived.edit(f"SELECT id::VARCHAR AS id FROM {topic}", 422)["detail"]
    derived.edit(f"SELECT 'new' AS note, state, id FROM {topic}")
    assert not writer.write(topic, [record])

    registry = SchemaRegistryClient(derived.reader.registry)
    schemas = [registry.get_version(f"{derived.topic}-value", number).schema.schema_str for number in (1, 2)]
    assert r'doc: "The \"number\" of the order"' in schemas[0]
    # The client would answer the deserializers with the texts in its cache, and they need descriptors.
    registry.clear_caches()
    readers = [ProtobufDeserializer(message_class(schema), schema_registry_client=registry) for schema in schemas]
    context = SerializationContext(derived.topic, MessageField.VALUE)
    (first, second), (first_by_new, second_by_new) = ([read(own.value(), context) for own in derived.records(2)] for read in readers)
    assert all((own.id, own.state) == (sent.id, "PAID") for own in (first, second, first_by_new, second_by_new))
    assert (first.at.seconds, first.at.nanos, first.proof, dict(first.rates)) == (-1, 5000, b"\0", {"a": 0.5})
    assert [(line.item, line.count) for line in first.lines] == [("é", -2)] and not first.HasField("cents")
    assert from_proto_decimal(first.net) == Decimal("-1.28")
    assert (first.day.year, first.day.month, first.day.day, first.due.hours, first.due.seconds) == (1969, 12, 31, 1, 3)
    assert second_by_new.note == "new" and not first_by_new.HasField("note") and not second.HasField("at")


@pytest.mark.long
def test_nanoseconds_stop_a_query_until_it_truncates_them(shop: Team) -> None:
    source = Source(shop, "ticks", {"id": "long", "paid": {"type": "long", "logicalType": "timestamp-nanos"}})
    query = f"SELECT id, paid FROM {source.topic}"
    derived = Derived(shop, "copy", query)
    source.write([{"id": 1, "paid": 1_000}, {"id": 2, "paid": 1_001}])
    assert "date_trunc('microseconds', paid)" in derived.reaches("stopped")["cause"] and len(derived.rows(1)) == 1
    assert "has nanoseconds in 'paid'" in derived.edit(query, 422)["detail"]
    assert "cast it to TIMESTAMP" in derived.edit(f"SELECT id, make_timestamp_ns(id) AS fine FROM {source.topic}", 422)["detail"]
    derived.edit(f"SELECT id, date_trunc('microseconds', paid) AS paid FROM {source.topic}")
    assert [row["id"] for row in derived.rows(2)] == [1, 2]


@pytest.mark.long
def test_nanoseconds_stop_a_comparison_in_sql_and_in_a_derived_topic(shop: Team) -> None:
    source = Source(shop, "ticks", {"id": "long", "paid": {"type": "long", "logicalType": "timestamp-nanos"}})
    source.write([{"id": 1, "paid": 1_000}])
    current = source.lookup(1)
    equal = Derived(shop, "equal", f"SELECT id FROM {source.topic} WHERE paid = '1970-01-01 00:00:00.000001'")
    since = Derived(shop, "since", f"SELECT id FROM {source.topic} WHERE paid >= '1970-01-01 00:00:00.000001'")
    source.write([{"id": 2, "paid": 1_001}])
    assert "depend on the nanoseconds of 'paid'" in equal.reaches("stopped")["cause"] and equal.rows(1) == numbered(1)
    assert since.rows(2) == numbered(1, 2)
    for table in (source.topic, current):
        recent = {"query": f"SELECT count(*) FROM {table} WHERE paid < now()"}
        until(lambda: shop.account.post("sql", recent).json().get("rows") == [[2]])
        refused = answered(shop.account.post("sql", {"query": f"SELECT count(DISTINCT paid) FROM {table}"}), 422)
        assert "date_trunc('microseconds', paid)" in refused["detail"]


@pytest.mark.long
def test_the_schema_of_an_output_gets_the_mark_of_a_column_that_becomes_mixed(shop: Team) -> None:
    sizes, writer = shop.topic("sizes"), shop.application("writer")
    assert not writer.write(sizes, [{"key": "1", "value": '{"id":1,"size":"small"}'}])
    answered(shop.account.call("PUT", f"topics/{sizes}/table", {"lagSeconds": 1, "current": True, "infer": True}))
    until(lambda: shop.account.post("sql", {"query": f"SELECT size FROM {sizes}_current"}).json().get("rows") == [["small"]])
    orders = counter(shop, 1)
    derived = Derived(shop, "sized", f"SELECT id, size FROM {orders.topic} JOIN {sizes}_current USING (id)")
    derived.records(1)
    assert not writer.write(sizes, [{"key": "2", "value": '{"id":2,"size":10}'}])
    orders.write(numbered(2))
    assert [row["size"] for row in derived.rows(2)] == ["small", "10"]
    assert "numbers and strings" in shop.get(f"topics/{derived.topic}/schemas/value/versions/2")["schema"]


@pytest.mark.long
def test_a_query_cannot_spell_a_field_that_sql_would_take_for_another(shop: Team) -> None:
    topic = shop.topic("trades")
    assert not shop.application("writer").write(topic, [{"key": "a", "value": '{"e":1,"E":2}'}])
    assert preview(shop, f"SELECT e, E__2 FROM {topic}")["rows"] == [[1, 2]]
    refusal = answered(shop.account.post(f"tenants/{shop.name}/derived/preview", {"query": f"SELECT E FROM {topic}"}), 422)
    assert "Write E__2 for the field 'E'" in refusal["detail"]


@pytest.mark.long
def test_the_advice_for_mixed_values_in_a_list_names_a_cast_that_keeps_them(shop: Team) -> None:
    topic = shop.topic("nested")
    assert not shop.application("writer").write(topic, [{"key": "a", "value": '{"l":[9,100,"n/a"],"items":[{"p":9},{"p":"n/a"}]}'}])
    for column, cast in (("list_max(l)", "TRY_CAST(l AS DOUBLE[])"), ("items[1].p > '1'", "TRY_CAST(VALUE AS DOUBLE)")):
        refusal = shop.account.post(f"tenants/{shop.name}/derived/preview", {"query": f"SELECT {column} AS x FROM {topic}"})
        assert cast in answered(refusal, 422)["detail"]
    assert preview(shop, f"SELECT list_max(TRY_CAST(l AS DOUBLE[])) AS x FROM {topic}")["rows"] == [[100]]


@pytest.mark.long
def test_the_types_of_plain_json_widen_until_the_query_needs_an_edit(shop: Team) -> None:
    topic, writer = shop.topic("plain"), shop.application("writer")

    def write(*totals: object) -> None:
        assert not writer.write(topic, [{"key": "a", "value": json.dumps({"total": total})} for total in totals])
    write(12)
    derived = Derived(shop, "large", f"SELECT total FROM {topic} WHERE total > 1")
    write(19.5, 1.1 * 3, "n/a", *[0] * 1000, 40)
    cause = derived.reaches("stopped")["cause"]
    assert "offset 3" in cause and "TRY_CAST(total AS DOUBLE)" in cause
    assert [row["total"] for row in derived.rows(3)] == [12, 19.5, 1.1 * 3]
    # Only the record that has stopped it, and none of the latest ones, makes the column text.
    derived.edit(f"SELECT total FROM {topic} WHERE total LIKE 'n/%' OR total::VARCHAR = '40'")
    assert [row["total"] for row in derived.rows(5)][3:] == ["n/a", 40]
    assert not committed(derived.reader, derived.dead_letter_topic)


@pytest.mark.long
def test_a_filter_stops_instead_of_comparing_numbers_as_text(shop: Team) -> None:
    topic, writer = shop.topic("plain"), shop.application("writer")

    def write(*pairs: tuple[object, object]) -> None:
        assert not writer.write(topic, [{"value": json.dumps({"price": price, "cost": cost})} for price, cost in pairs])
    write((2, 1))
    derived = Derived(shop, "gains", f"SELECT price FROM {topic} WHERE price > cost")
    write(("n/a", "n/a"), (9, 10), (100, 20))
    assert "change what the query computes" in derived.reaches("stopped")["cause"]
    price, cost = (f"TRY_CAST({name} AS DECIMAL(38,9))" for name in ("price", "cost"))
    derived.edit(f"SELECT {price} AS price FROM {topic} WHERE {price} > {cost}")
    assert derived.rows(2) == [{"price": 2}, {"price": 100}]


@pytest.mark.long
def test_a_number_in_a_column_of_text_stops_only_the_query_that_compares_it(shop: Team) -> None:
    topic, writer = shop.topic("plain", partitions=1), shop.application("writer")
    assert not writer.write(topic, [{"value": '{"size":"small"}'}])
    comparing = Derived(shop, "larger", f"SELECT size FROM {topic} WHERE size > '5'")
    copying = Derived(shop, "known", f"SELECT size FROM {topic} WHERE size <> 'n/a'")
    assert not writer.write(topic, [{"value": '{"size":10}'}])
    cause = comparing.reaches("stopped")["cause"]
    assert "offset 1" in cause and "compare 'size' as text" in cause and "TRY_CAST(size AS DOUBLE)" in cause
    assert copying.rows(2) == [{"size": "small"}, {"size": 10}]
    comparing.edit(f"SELECT size FROM {topic} WHERE TRY_CAST(size AS DOUBLE) > 5")
    assert comparing.rows(2)[1] == {"size": 10}


@pytest.mark.long
def test_an_output_with_a_schema_stops_when_its_input_outgrows_it(shop: Team) -> None:
    orders = Source(shop, "orders", {"id": "int"})
    orders.write([{"id": 1}])
    derived = Derived(shop, "copy", query := f"SELECT id FROM {orders.topic}")
    orders.evolve({"id": "long"})
    orders.write([{"id": 1 << 40}])
    assert "'id' no longer fits the output's schema. Save the query again" in derived.reaches("stopped")["cause"]
    derived.edit(query)
    assert derived.rows(2) == numbered(1, 1 << 40) and not committed(derived.reader, derived.dead_letter_topic)


@pytest.mark.long
def test_a_query_follows_the_wider_column_of_a_lookup(shop: Team) -> None:
    prices, writer = shop.topic("prices"), shop.application("writer")
    assert not writer.write(prices, [{"key": "1", "value": json.dumps({"id": 1, "price": 12})}])
    answered(shop.account.call("PUT", f"topics/{prices}/table", {"lagSeconds": 1, "current": True, "infer": True}))
    until(lambda: shop.account.post("sql", {"query": f"SELECT price FROM {prices}_current"}).json().get("rows") == [[12]])
    orders = shop.topic("orders")
    assert not writer.write(orders, [{"value": json.dumps({"id": 1})}])
    derived = Derived(shop, "priced", f"SELECT * FROM {orders} JOIN {prices}_current USING (id)")
    assert derived.rows(1) == [{"id": 1, "price": 12}]
    assert not writer.write(prices, [{"key": "2", "value": json.dumps({"id": 2, "price": 19.5})}])
    assert not writer.write(orders, [{"value": json.dumps({"id": 2})}])
    assert derived.rows(2)[1] == {"id": 2, "price": 19.5}


@pytest.mark.long
def test_a_query_stops_when_the_text_of_a_lookup_that_it_compares_gets_a_number(shop: Team) -> None:
    sizes, orders, writer = shop.topic("sizes"), shop.topic("orders"), shop.application("writer")
    assert not writer.write(sizes, [{"key": "1", "value": '{"id":1,"size":"small"}'}])
    answered(shop.account.call("PUT", f"topics/{sizes}/table", {"lagSeconds": 1, "current": True, "infer": True}))
    until(lambda: shop.account.post("sql", {"query": f"SELECT size FROM {sizes}_current"}).json().get("rows") == [["small"]])
    assert not writer.write(orders, [{"value": '{"id":1}'}])
    derived = Derived(shop, "larger", f"SELECT id, size > '5' AS large FROM {orders} JOIN {sizes}_current USING (id)")
    derived.records(1)
    assert not writer.write(sizes, [{"key": "2", "value": '{"id":2,"size":10}'}])
    assert not writer.write(orders, [{"value": '{"id":2}'}])
    assert "compare 'size' as text" in derived.reaches("stopped")["cause"]
    assert len(derived.records(1)) == 1
