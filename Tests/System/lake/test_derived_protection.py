# SPDX-License-Identifier: Apache-2.0
"""Masks, erasures and lineage follow a query into its output (docs/guides/derived-topics.md)."""

import json
import re
import secrets
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path

import pytest
from confluent_kafka import Message

from harness import links
from harness.portal.api import Portal
from harness.portal.regions import SitePortal
from harness.portal.tenant_clients import Team, answered
from harness.producer import Producer
from harness.restoring import QUICK, TIERED, Platform
from harness.waiting import PATIENCE, until
from lake.derived import Derived, Row, Source, committed, read_all
from lake.protection import SUBJECT, content, erase, gaps, masked_reader, start_erasure, status

PORTAL_SETTINGS = {"myelin.sql.timeout.ms": 120_000}


@pytest.fixture
def shop(portal: Portal) -> Team:
    return Team(portal, "shop")


def test_masks_follow_columns_into_output_and_letters_also_later(portal: Portal, shop: Team) -> None:
    fields = {"card": "long", "email": "string", "city": "string", "cents": "string"}
    orders = Source(shop, "orders", fields, classification="personal", maskedFields=["card", "email"])
    orders.write([{"card": 47114711, "email": "canary@example.com", "city": "Rome", "cents": cents} for cents in ("5", "many")])
    query = f"SELECT lower(email) AS contact, city AS town, cents::INT AS amount FROM {orders.topic}"
    assert "canary" not in str(answered(shop.account.post(f"tenants/{shop.name}/derived/preview", {"query": query})))
    sales = Derived(shop, "sales", query)
    assert sales.rows(1) == [{"contact": "canary@example.com", "town": "Rome", "amount": 5}] and sales.letters(1)
    ads = masked_reader(portal, shop, sales.topic, sales.dead_letter_topic)
    for topic in (sales.topic, sales.dead_letter_topic):
        assert shop.get(f"topics/{topic}")["classification"] == "personal"
        seen = content(ads, topic)
        assert "Rome" in seen and "canary" not in seen and "47114711" not in seen

    sales.edit(f"SELECT cents::INT AS amount FROM {orders.topic}")
    portal.node.myelin("topic", "alter", orders.topic, "--set", "myelin.masked.fields=card,email,city")
    until(lambda: "town" in shop.get(f"topics/{sales.topic}")["maskedFields"])
    assert [sales.decode(record) for record in committed(ads, sales.topic)] == [{"contact": None, "town": None, "amount": 5}]


@pytest.mark.long
def test_masks_follow_protobuf_fields_and_what_is_cut_out_of_their_json(portal: Portal, shop: Team) -> None:
    topic = shop.topic("orders", maskedFields=["email", "pin"])
    schema = 'syntax = "proto3"; message Order { int64 id = 1; string email = 2; string note = 3; }'
    version = answered(shop.account.post(f"topics/{topic}/schemas/value/versions", {"format": "PROTOBUF", "schema": schema}), 201)
    message = b"\x08\x07" + b"\x12\x06canary" + b'\x1a\x0c{"pin":4711}'
    assert not shop.application("writer").write(topic, [{"key": "7", "value": version["id"].to_bytes(5, "big") + b"\0" + message}])
    sales = Derived(shop, "sales", f"SELECT id, email AS contact, note AS remark, note[8:11] AS part FROM {topic}")
    assert sales.rows(1) == [{"id": 7, "contact": "canary", "remark": '{"pin":4711}', "part": "4711"}]
    [record] = committed(masked_reader(portal, shop, sales.topic), sales.topic)
    assert sales.decode(record) == {"id": 7, "contact": None, "remark": '{"pin":null}', "part": None}


@pytest.mark.long
def test_masks_and_erasures_follow_plain_json_into_a_plain_output(portal: Portal, shop: Team) -> None:
    topic, writer = shop.topic("orders", partitions=1, settings={SUBJECT: "field:buyer"}), shop.application("writer")
    orders = [{"buyer": buyer, "sales_value": 47.11, "card": {"holder.name": "canary", "kind": 1}} for buyer in ("ann", "bob")]
    assert not writer.write(topic, [{"value": json.dumps(order)} for order in orders])
    sales = Derived(shop, "sales", f'SELECT * RENAME (card AS payment, sales_value AS "net, due") FROM {topic}', key="net, due")
    assert sales.rows(2) == [{"buyer": order["buyer"], "net, due": 47.11, "payment": order["card"]} for order in orders]
    assert shop.account.get(f"topics/{sales.topic}/schemas/value/versions/1").status_code == 404

    portal.node.myelin("topic", "alter", topic, "--set", "myelin.masked.fields=card.holder.name,sales_value")
    until(lambda: "netdue" in shop.get(f"topics/{sales.topic}").get("maskedFields", []))
    assert erase(portal, topic, "ann") == []
    [record] = committed(ads := masked_reader(portal, shop, sales.topic), sales.topic)
    assert record.key() is None
    assert sales.decode(record) == {"buyer": "bob", "net, due": None, "payment": {"holder.name": None, "kind": 1}}

    # A new field reaches the output only after its mask.
    portal.node.myelin("topic", "alter", topic, "--set", "myelin.masked.fields=card.holder.name,sales_value,card.pin")
    assert not writer.write(topic, [{"value": json.dumps({"buyer": "eve", "card": {"pin": 1234}, "gift": True})}])
    assert [(row["payment"]["pin"], row["gift"]) for row in sales.rows(2)[1:]] == [(1234, True)]
    assert "1234" not in str([record.value() for record in committed(ads, sales.topic)])


@pytest.mark.long
def test_members_of_json_are_masked_once_they_can_be_attributes_of_cloudevents(portal: Portal, shop: Team) -> None:
    topic, writer = shop.topic("orders", maskedFields=["email"]), shop.application("writer")
    data = {"email": "canary@example.com", "city": "Rome"}
    assert not writer.write(topic, [{"key": "7", "value": json.dumps({"id": "7", "actor": "till", "data": data})}])
    columns = "_value->>'id' AS ticket, _value->>'actor' AS who, _value->>'$.data.city' AS town"
    sales = Derived(shop, "sales", f"SELECT {columns} FROM {topic}")
    ads = masked_reader(portal, shop, topic, sales.topic)

    def last_masked(count: int) -> Row:
        assert sales.records(count)
        return sales.decode(committed(ads, sales.topic)[-1])

    assert last_masked(1) == {"ticket": "7", "who": "till", "town": "Rome"}
    repeats = dict.fromkeys(["id", "actor"], data["email"])
    event = {"specversion": "1.0", "type": "sale", "source": "/shop", "data": data} | repeats
    assert not writer.write(topic, [{"key": "8", "value": json.dumps(event)}])
    assert last_masked(2) == {"ticket": None, "who": None, "town": "Rome"}
    assert "canary" in content(sales.reader, sales.topic)
    assert "canary" not in content(ads, topic) + content(ads, sales.topic)


@pytest.mark.long
def test_a_key_in_json_gives_no_masked_value_away(portal: Portal, shop: Team) -> None:
    orders = Source(shop, "orders", {"id": "long", "age": "int"}, maskedFields=["age"])
    orders.write([{"id": 1, "age": 42}], key='{"a":42}')
    kept = Derived(shop, "kept", f"SELECT id FROM {orders.topic}")
    built = Derived(shop, "built", f"""SELECT '{{"a":' || age || '}}' AS label FROM {orders.topic}""", key="label")
    ads = masked_reader(portal, shop, kept.topic, built.topic)
    for derived in (kept, built):
        assert [record.key() for record in derived.records(1)] == [b'{"a":42}']
        assert [record.key() for record in committed(ads, derived.topic)] == [None]


@pytest.mark.long
def test_a_later_mask_passes_a_deleted_topic_and_its_successor(portal: Portal, shop: Team) -> None:
    orders = Source(shop, "orders", {"id": "long", "phone": "string", "city": "string"})
    orders.write([{"id": 1, "phone": "555", "city": "Rome"}])
    middle = Derived(shop, "middle", f"SELECT id, phone AS mobile, city AS town FROM {orders.topic}")
    last = Derived(shop, "last", f"SELECT id, mobile AS line, town AS place FROM {middle.topic}")
    assert last.rows(1)
    ads = masked_reader(portal, shop, last.topic)

    def mask(fields: str, expected: Row) -> None:
        portal.node.myelin("topic", "alter", orders.topic, "--set", f"myelin.masked.fields={fields}")
        until(lambda: [last.decode(record) for record in committed(ads, last.topic)] == [expected])

    for path in (middle.path, f"topics/{middle.topic}", f"topics/{middle.dead_letter_topic}"):
        assert shop.account.call("DELETE", path).status_code == 204
    mask("phone", {"id": 1, "line": None, "place": "Rome"})
    Derived(shop, "middle", f"SELECT id FROM {orders.topic}")
    mask("phone,city", {"id": 1, "line": None, "place": None})


def test_erasures_in_the_input_and_in_a_lookup_reach_the_output(portal: Portal, shop: Team) -> None:
    sellers = Source(shop, "sellers", {"name": "string", "home": "string"}, settings={SUBJECT: "field:name"})
    sellers.write([{"name": "sam", "home": "Rome"}, {"name": "sue", "home": "Oslo"}])
    orders = Source(shop, "orders", {"buyer": "string", "seller": "string", "cents": "string"}, settings={SUBJECT: "key"})

    def order(buyer: str, seller: str, cents: str) -> Row:
        return {"buyer": buyer, "seller": seller, "cents": cents}

    orders.write([order("ann", "sam", "1"), order("bob", "sam", "2"), order("bob", "sue", "3"), order("ann", "sue", "many")])
    query = f"SELECT cents::INT AS amount, home FROM {orders.topic} LEFT JOIN {sellers.lookup(2)} ON name = seller"
    sales = Derived(shop, "sales", query, key="amount")
    assert sales.rows(3) and sales.letters(1)
    assert not re.search(r"b'(ann|bob|sam|sue)'", content(sales.reader, sales.topic))
    placed = [start_erasure(portal, orders.topic, "ann"), start_erasure(portal, sellers.topic, "sue")]
    assert [gaps(portal, one) for one in placed] == [[], []]
    assert committed(sales.reader, sales.dead_letter_topic) == []
    orders.write([order("bob", "sue", "4")])
    assert sales.rows(2) == [{"amount": 2, "home": "Rome"}, {"amount": 4, "home": None}]


def test_an_operators_mask_reaches_renamed_columns_before_the_next_read(portal: Portal, shop: Team) -> None:
    orders = Source(shop, "orders", {"store": "string", "email": "string"})
    orders.write([{"store": "Rome", "email": "ann@example.com"}])
    contacts = Derived(shop, "contacts", f"SELECT store, email AS contact FROM {orders.topic}")
    letters = Derived(shop, "letters", f"SELECT store, contact AS recipient FROM {contacts.topic}")
    reader = Team(portal, "ads").application("reader")
    shop.grant(reader, letters.topic)
    assert letters.records(1) and "example.com" in content(reader, letters.topic)
    portal.node.myelin("topic", "alter", orders.topic, "--set", "myelin.masked.fields=email")
    with ThreadPoolExecutor() as pool:
        page = pool.submit(reader.team.get, f"topics/{letters.topic}/records")
        (record,) = reader.read(letters.topic, 1, "after", errors=[], partition=0)
    for seen in (str(record.value()), str(page.result()["items"])):
        assert "Rome" in seen and "example.com" not in seen


@pytest.mark.long
def test_a_record_with_odd_escapes_does_not_pass_for_an_event(portal: Portal, shop: Team) -> None:
    topic = shop.topic("odd")
    values = ['{"uid": 6, "email": "a", "s": "b"}', r'{"uid": 7, "em\u0061il": "c", "s": "\ud83d"}']
    assert not shop.application("odd-writer").write(topic, [{"value": value} for value in values])
    copy = Derived(shop, "uids", f"SELECT uid, upper(email) AS up FROM {topic}")
    assert copy.records(2)
    answered(shop.account.call("PATCH", f"topics/{topic}", {"maskedFields": ["email"]}))
    given = masked_reader(portal, shop, copy.topic).read(copy.topic, 2, "odd", errors=[], partition=0)
    assert [json.loads(record.value()) for record in given] == [{"uid": 6, "up": None}, {"uid": 7, "up": None}]


def test_no_header_or_key_names_a_person_whom_the_query_leaves_out(portal: Portal, shop: Team) -> None:
    orders = Source(shop, "orders", {"email": "string", "store": "string"}, settings={SUBJECT: "field:email"})
    for email, key in (("ann@example.com", "ann@example.com"), ("ann@example.com", "order-2"), ("bob@example.com", "order-3")):
        orders.write([{"email": email, "store": "Rome"}], key=key)
    sales = Derived(shop, "sales", f"SELECT store FROM {orders.topic}")
    stores = Derived(shop, "stores", f"SELECT store FROM {sales.topic}")
    records = sales.records(3)
    assert [record.key() for record in records] == [None, b"order-2", b"order-3"]
    assert len({dict(record.headers())["myelin.subject"] for record in records}) == 3
    assert stores.records(3) and "example.com" not in content(sales.reader, sales.topic) + content(stores.reader, stores.topic)

    # Release 0.6.0 has written the subject itself.
    earlier = Producer(portal.node.client)
    earlier.produce(stores.topic, records[0].value(), headers={"myelin.subject": "ann@example.com"})
    assert earlier.flush(PATIENCE) == 0
    assert erase(portal, orders.topic, "ann@example.com") == []
    assert [[record.key() for record in committed(one.reader, one.topic)] for one in (sales, stores)] == [[b"order-3"]] * 2


@pytest.mark.long
def test_other_teams_do_not_get_the_subjects_that_were_written_without_stamps() -> None:
    def lowers_level() -> bool:
        """At level 14 the workers write what those of release 0.6.0 did."""
        portal.node.myelin("config", "alter", "--broker", "all", "--unset", "myelin.erasure.stamp.secret", "--yes")
        lowering = ("cluster", "features", "--set", "myelin.metadata=14", "--allow-downgrade", "--yes")
        return portal.node.myelin(*lowering, check=False).returncode == 0

    with closing(Portal()) as portal:
        shop, reader = Team(portal, "shop"), Team(portal, "ads").application("reader")
        orders = Source(shop, "orders", {"email": "string", "store": "string"}, settings={SUBJECT: "field:email"})
        sales = Derived(shop, "sales", f"SELECT store FROM {orders.topic}")
        shop.grant(reader, sales.topic)
        until(lowers_level, "the portal has shared its secret for the last time")
        until(lambda: "read-masked" in portal.node.myelin("acl", "list", "--user", reader.name).stdout, "the grant is masked")
        orders.write([{"email": "ann@example.com", "store": "Rome"}], key="opaque")
        (stored,) = sales.records(1)
        assert dict(stored.headers())["myelin.subject"] == b"ann@example.com"
        (given,) = committed(reader, sales.topic)
        assert (given.key(), given.value()) == (b"opaque", stored.value()) and not dict(given.headers())["myelin.subject"]
        assert "example.com" not in str(reader.team.get(f"topics/{sales.topic}/records")["items"])
        query = {"query": f"SELECT _key, _headers::TEXT FROM {sales.topic}"}
        answered(shop.account.call("PUT", f"topics/{sales.topic}/table", {"lagSeconds": 1}))
        until(lambda: shop.get(f"topics/{sales.topic}/table")["records"], "the table has the record")
        ((key, headers),) = until(lambda: reader.team.account.post("sql", query).json().get("rows"), "the table is served")
        assert key == "opaque" and "example.com" not in headers
        assert erase(portal, orders.topic, "ann@example.com") == [] and committed(sales.reader, sales.topic) == []


def test_an_erasure_waits_for_a_stalled_transaction_and_reaches_its_aborted_records(portal: Portal, shop: Team) -> None:
    orders = Source(shop, "orders", {"buyer": "string"}, settings={SUBJECT: "key"}, partitions=2)
    orders.write([{"buyer": "ann"}, {"buyer": "bob"}], partition=0)
    copy = Derived(shop, "copy", f"SELECT buyer FROM {orders.topic}")
    ann, bob = copy.records(2)
    copy.reaches("running")
    # It plays the worker of the empty partition, in which the real one has no reason to fence it.
    stalled = Producer(portal.node.client | {"transactional.id": f"{copy.show()['group']}.1", "transaction.timeout.ms": 900_000})
    stalled.init_transactions(PATIENCE)
    stalled.begin_transaction()

    def write(row: Message) -> None:
        stalled.produce(copy.topic, row.value(), row.key(), partition=1, headers=row.headers(), timestamp=row.timestamp()[1])
        assert stalled.flush(PATIENCE) == 0
    write(bob)
    order = start_erasure(portal, orders.topic, "ann")
    until(lambda: "A lake worker has yet" in str(status(portal, order)))
    assert erase(portal, shop.topic("unrelated", settings={SUBJECT: "key"}), "ann") == []
    assert status(portal, order)["stage"] != "certified"
    write(ann)
    stalled.abort_transaction(PATIENCE)
    assert gaps(portal, order) == []
    # The worker may have aborted an attempt of its own, which leaves a further copy.
    left = read_all(copy.reader, copy.topic, "read_uncommitted")
    assert {(record.partition(), record.value()) for record in left} == {(bob.partition(), bob.value()), (1, bob.value())}


def test_records_that_cannot_be_masked_leave_letters_without_content_and_erased_ones_none(portal: Portal, shop: Team) -> None:
    orders = Source(shop, "orders", {"id": "long", "email": "string"}, maskedFields=["email"], settings={SUBJECT: "key"})
    garbage = {"key": "canary", "value": b"\xffcanary"}
    orders.write({"id": number, "email": "canary"} for number in range(3))
    assert erase(portal, orders.topic, "1") == []
    assert not orders.writer.write(orders.topic, [garbage] * 2)
    orders.write([{"id": 5, "email": "canary"}])
    ads = masked_reader(portal, shop, orders.topic).team
    refusal = answered(ads.account.post(f"tenants/{ads.name}/derived-topics", {"name": "mails", "query": f"SELECT email FROM {orders.topic}"}), 422)
    assert f"'email' is masked in '{orders.topic}'" in refusal["detail"] and "full grant" in refusal["detail"]
    copy = Derived(ads, "copy", f"SELECT id FROM {orders.topic}")
    assert [row["id"] for row in copy.rows(3)] == [0, 2, 5]
    assert not orders.writer.write(orders.topic, [garbage])
    letters = [dict(letter.headers()) for letter in copy.letters(3)]
    assert [letter["myelin.dead.letter.offset"] for letter in letters] == [b"3", b"4", b"6"]
    assert all(b"cannot mask" in letter["myelin.dead.letter.reason"] for letter in letters)
    assert "canary" not in content(copy.reader, copy.dead_letter_topic)


@pytest.mark.long
def test_the_inputs_owner_sees_the_columns_and_which_schema_breaks_them(portal: Portal, shop: Team) -> None:
    orders, risk = Source(shop, "orders", {"id": "long", "cents": "int", "note": "string"}), Team(portal, "risk")
    shop.grant(risk.application("scores"), orders.topic)
    large = Derived(risk, "large", f"SELECT id AS number FROM {orders.topic} WHERE cents > 100")
    lineage = f"topics/{orders.topic}/lineage"
    assert [(edge["field"], edge["derivedTopic"], edge.get("column")) for edge in shop.get(lineage)["columns"]] == [
        ("id", large.topic, "number"), ("cents", large.topic, None)]
    assert "columns" not in masked_reader(portal, shop, orders.topic).team.get(lineage)

    def broken(*fields: Row) -> list[tuple[str, list[str]]]:
        schema = json.dumps({"type": "record", "name": "Row", "fields": [{"name": "id", "type": "long"}, *fields]})
        check = answered(shop.account.post(f"topics/{orders.topic}/schemas/value/check", {"schema": schema}))
        return [(one["topic"], one["reasons"]) for one in check.get("breaksDerivedTopics", [])]

    assert broken() == [(large.topic, ["cents is removed"])]
    assert broken({"name": "cents", "type": "double"}) == [(large.topic, ["cents gets another type"])]
    assert broken({"name": "amount", "type": "int", "aliases": ["cents"]}) == []


@pytest.mark.long
def test_a_masked_grant_passes_on_no_masked_value_and_admits_whom_it_cannot_name(portal: Portal, shop: Team) -> None:
    fields = {"email": "string", "cents": "string"}
    orders = Source(shop, "orders", fields, maskedFields=["email"], settings={SUBJECT: "key"})
    orders.write([{"email": "canary@example.com", "cents": cents} for cents in ("5", "many")], headers={"to": "canary@example.com"})
    ads = masked_reader(portal, shop, orders.topic).team
    query = f"SELECT *, cents::INT AS amount FROM {orders.topic}"
    copy = Derived(ads, "copy", query)
    assert copy.rows(1)[0]["amount"] == 5 and copy.letters(1)
    preview = answered(ads.account.post(f"tenants/{ads.name}/derived/preview", {"query": query}))
    written = [copy.topic, copy.dead_letter_topic]
    assert "canary" not in str([preview, copy.show(), [content(copy.reader, topic) for topic in written]])
    assert sorted(erase(portal, orders.topic, "canary@example.com")) == [f"undecoded:{topic}" for topic in written]


@pytest.mark.long
def test_a_later_subject_is_found_in_the_columns_or_is_a_gap(portal: Portal, shop: Team) -> None:
    orders = Source(shop, "orders", {"id": "long", "buyer": "string"}, settings={SUBJECT: "key"})
    orders.write([{"id": 1, "buyer": "ann"}, {"id": 2, "buyer": "bob"}])
    named = Derived(shop, "named", f"SELECT buyer AS person FROM {orders.topic}")
    loud = Derived(shop, "loud", f"SELECT upper(buyer) AS person FROM {orders.topic}")
    assert named.rows(2) and loud.rows(2)
    portal.node.myelin("topic", "alter", orders.topic, "--set", f"{SUBJECT}=field:buyer")
    until(lambda: "field:person" in str(shop.get(f"topics/{named.topic}")))
    until(lambda: "have a gap" in str(loud.show()["warnings"]))
    assert erase(portal, orders.topic, "ann") == [f"table:lake/derived:{loud.topic}"]
    assert named.rows(1) == [{"person": "bob"}]


@pytest.mark.long
def test_a_tag_and_an_erasure_pass_through_a_busy_chain(portal: Portal, shop: Team) -> None:
    orders = Source(shop, "orders", {"buyer": "string", "phone": "string"}, settings={SUBJECT: "field:buyer"})
    first = Derived(shop, "first", f"SELECT phone AS mobile FROM {orders.topic}")
    second = Derived(shop, "second", f"SELECT mobile AS line FROM {first.topic}")
    second.reaches("running")
    orders.write([{"buyer": "ann", "phone": "canary"}] * 20_000)
    order = start_erasure(portal, orders.topic, "ann")
    until(lambda: orders.write([{"buyer": "bob", "phone": "555"}]) or status(portal, order)["stage"] == "certified")
    assert gaps(portal, order) == []
    assert {row["line"] for row in second.rows(1)} == {row["mobile"] for row in first.rows(1)} == {"555"}

    fields = [{"name": "buyer", "type": "string"}, {"name": "phone", "type": "string", "confluent:tags": ["PII"]}]
    schema = json.dumps({"type": "record", "name": "Row", "fields": fields})
    answered(shop.account.post(f"topics/{orders.topic}/schemas/value/versions", {"schema": schema}), 201)
    until(lambda: "line" in shop.get(f"topics/{second.topic}")["maskedFields"])


def continue_after_recovery(site: links.Site, orders: Source, copy: Derived) -> None:
    SitePortal(site).serve([copy.team], [orders.writer, copy.reader])
    copy.reaches("paused")
    assert "after a failover or a restore" in str(copy.team.get("notices"))
    orders.write([{"id": 2}])
    copy.post("resume")
    until(lambda: {row["id"] for row in copy.rows(1)} == {1, 2}, facts=copy.show)


@pytest.mark.long
def test_it_is_paused_after_a_failover_and_can_be_resumed(own_site: Callable[..., links.Site]) -> None:
    old, new = (own_site(region, settings=QUICK | PORTAL_SETTINGS) for region in ("eu-west", "eu-north"))
    shop = Team(SitePortal(old), "shop")
    orders = Source(shop, "orders", {"id": "long"}, settings={"myelin.residency": "eu-*"})
    orders.write([{"id": 1}])
    copy = Derived(shop, "copy", f"SELECT id FROM {orders.topic}")
    assert copy.rows(1) and "eu-*" in str(shop.get(f"topics/{copy.topic}"))
    links.link(new, old, "dr", "shop*", "--portal")
    until(lambda: new.myelin("link", "drill", "dr", check=False).returncode == 0 and links.ends(new, copy.topic) == links.ends(old, copy.topic))
    old.kill()
    new.myelin("link", "failover", "dr", "--yes")
    continue_after_recovery(new, orders, copy)


@pytest.mark.long
def test_it_is_paused_after_a_restore_and_can_be_resumed(tmp_path: Path) -> None:
    (tmp_path / "key").write_text(secrets.token_hex(32))
    shared = QUICK | PORTAL_SETTINGS | {"myelin.store.url": f"file://{tmp_path}/store", "myelin.snapshot.key.file": tmp_path / "key"}
    with closing(Platform(settings=shared).start()) as lost, closing(Platform(settings=shared)) as node:
        shop = Team(lost, "shop")
        orders = Source(shop, "orders", {"id": "long"}, settings=TIERED)
        orders.write([{"id": 1}])
        copy = Derived(shop, "copy", f"SELECT id FROM {orders.topic}")
        answered(shop.account.call("PATCH", f"topics/{copy.topic}", {"settings": TIERED}))
        assert copy.rows(1)
        lost.myelin("tier", "flush")
        lost.myelin("cluster", "snapshot")
        lost.kill()
        node.start()
        until(lambda: node.myelin("cluster", "restore", "--yes", check=False).returncode == 0, "the lost node's lease has ended")
        continue_after_recovery(node, orders, copy)
