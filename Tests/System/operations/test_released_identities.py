# SPDX-License-Identifier: Apache-2.0
"""What the release acf3b4a9 stored is whole: inferred columns, identities, reviews, wrapped keys and the second journal."""

import hashlib
import json
from contextlib import closing
from datetime import UTC, datetime

import pytest
import requests
from confluent_kafka import Consumer

from harness.clocks import clock_at
from harness.lake.workers import PROMPT
from harness.logins import TOKEN, librdkafka_settings
from harness.marks import long
from harness.node import CLIENT_TIMEOUT_MS
from harness.producer import Producer
from harness.registry import Registry
from harness.releases import RELEASED, read, signed_in, unpack
from harness.tokens import Provider
from harness.waiting import PATIENCE, until

WRITTEN_AT = datetime(2027, 1, 5, 16, tzinfo=UTC)
ISSUER, SUBJECT, SCIM_TOKEN = "https://login.example.org", "made-up-subject", "a-made-up-token-" + "0" * 48
TOTALS = "select count(*)::text, sum(total)::decimal(18,2)::text, min(store.zip), max(store.town), sum(len(tags))::text from shop.sales"


def count_and_digest(key, topic, partition_count=1):
    settings = key | {"group.id": "shop.dump", "enable.auto.commit": False, "enable.partition.eof": True, "fetch.wait.max.ms": 10}
    with closing(Consumer(settings)) as consumer:
        records = [(index, one.offset(), one.value()) for index in range(partition_count) for one in read(consumer, topic, index)]
    return [len(records), hashlib.sha256(repr(records).encode()).hexdigest()]


@pytest.mark.parametrize("has_indexes", [True, *long(False)], ids=["indexes", "topics-only"])
def test_all_is_as_stored_and_the_identity_the_query_and_the_table_go_on(own_node, tmp_path, has_indexes):
    unpack(RELEASED / "acf3b4a9/standalone.tar.zst", tmp_path)
    for file in [] if has_indexes else list(tmp_path.glob("data/portal/*.sqlite*")):
        file.unlink()
    expected, provider = json.loads((tmp_path / "expected.json").read_text()), Provider(tmp_path)
    (tmp_path / "scim.token").write_text(SCIM_TOKEN)
    node = own_node(data=tmp_path / "data", environment=clock_at(WRITTEN_AT, tmp_path), settings=PROMPT | {
        "sasl.oauthbearer.jwks.endpoint.url": provider.url, "sasl.oauthbearer.expected.audience": "kafka",
        "sasl.oauthbearer.expected.issuer": ISSUER, "myelin.sasl.plaintext.secrets": "true",
        "myelin.portal.scim.token.file": tmp_path / "scim.token", "myelin.portal.scim.exempt": "*"})
    logins, bootstrap, shop = expected["logins"], f"127.0.0.1:{node.login_port}", signed_in(node, "shop")
    key = logins["key"] | {
        "bootstrap.servers": bootstrap, "socket.timeout.ms": CLIENT_TIMEOUT_MS, "socket.connection.setup.timeout.ms": CLIENT_TIMEOUT_MS}

    def totals():
        return shop.post("sql", {"query": TOTALS}).json().get("rows", [[]])[0]

    person = requests.get(
        f"{shop.address}/scim/v2/Users/{logins['person']}", headers={"Authorization": f"Bearer {SCIM_TOKEN}"}, timeout=PATIENCE)
    wrapped_key = Registry(node.registry).get("/dek-registry/v1/keks/shop.cards/deks/shop.cards-value/versions/-1")
    assert Registry(node.registry).get("/dek-registry/v1/keks/shop__cards/deks/shop.cards-value/versions/-1") == wrapped_key | {"kekName": "shop__cards"}
    assert expected["values"] == {
        "totals": until(totals, "the table can be queried"), "sales": count_and_digest(key, "shop.sales"),
        "derived": count_and_digest(key, logins["derived"]), "clicks": count_and_digest(key, "shop.clicks", 12),
        "person": person.json()["userName"], "wrapped key": wrapped_key["encryptedKeyMaterial"],
        "review": "2027-12-31" in signed_in(node, "platform").get("access-reviews").text}

    # The token and the record have the node's time.
    token = provider.token(SUBJECT, iss=ISSUER, exp=WRITTEN_AT.timestamp() + 3_600)
    producer = Producer(librdkafka_settings(bootstrap, TOKEN, SUBJECT, token))
    sale = {"n": 110, "store": {"town": "Leeds", "zip": "01067"}, "total": 0.25, "tags": []}
    producer.produce("shop.sales", json.dumps(sale), timestamp=int(WRITTEN_AT.timestamp()) * 1_000)
    assert producer.flush(PATIENCE) == 0
    until(lambda: count_and_digest(key, logins["derived"])[0] == 56, "the query has read the new sale")
    until(lambda: totals()[:2] == ["111", "4965.25"], "the table has the new sale", totals)
    columns = {column["name"]: column["type"] for column in shop.get("topics/shop.sales/table").json()["columns"]}
    assert columns["total"] == "decimal(38, 9)" and "total__2" not in columns
