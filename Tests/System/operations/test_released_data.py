# SPDX-License-Identifier: Apache-2.0
"""What a released commit stored is whole for clients of today's: records, groups, quotas, and what is written afterwards.
Such a cluster can be made secure. Its passwords, tokens and keys still verify."""

from __future__ import annotations

import contextlib
import hashlib
import hmac
import io
import json
from datetime import UTC, datetime
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

import fastavro
import pytest
import requests
from confluent_kafka import AcknowledgeType, Consumer, ShareConsumer, TopicPartition
from confluent_kafka.admin import (
    AclBinding,
    AclBindingFilter,
    AclOperation,
    AclPermissionType,
    AdminClient,
    ResourcePatternType,
    ResourceType,
)

from harness.clocks import clock_at
from harness.cluster import Cluster
from harness.lake.workers import PROMPT
from harness.logins import add_user
from harness.marks import long
from harness.node import CLIENT_TIMEOUT_MS, Node
from harness.portal.api import Account
from harness.producer import Producer
from harness.registry import Registry
from harness.releases import (
    RELEASED,
    RELEASES,
    TIERED_AT,
    WITH_TIER,
    everything,
    metadata_level,
    read,
    signed_in,
    stored_records,
    unpack,
)
from harness.waiting import PATIENCE, briefly, turns_until, until

# The release whose data a portal and a registry wrote, and a time shortly afterwards.
WITH_PORTAL, WRITTEN_AT = RELEASED / "84dffe06", datetime(2026, 12, 26, 12, tzinfo=UTC)
# Soon after the last record of the stored audit log, which the node keeps for a year.
AUDITED_AT = datetime(2026, 12, 26, 15, tzinfo=UTC)
# The release that wrote a table, a masked grant and a privacy request, and a time shortly afterwards.
WITH_TABLE = RELEASED / "0b8326e5"
TABLE_WRITTEN_AT = datetime(2026, 12, 31, 8, tzinfo=UTC)
# The release that wrote a sender, a current state and a derived topic, and a time shortly afterwards.
WITH_QUERY, QUERY_WRITTEN_AT = RELEASED / "c476af8c", datetime(2027, 1, 3, 11, 15, tzinfo=UTC)
INEXACT_WRITTEN_AT = datetime(2027, 1, 9, 16, 10, tzinfo=UTC)
# The level of release 0.6.0. Older data is raised to it, and no further.
LEVEL_MIN = 14


def unpack_cluster(archive: Path, cluster: Cluster) -> None:
    unpack(archive, cluster.directory)
    for file in [cluster.directory / "cluster.json", *cluster.directory.glob("*/config.yaml")]:
        file.write_text(file.read_text().replace("@DIR@", str(cluster.directory)))


def start_from(archive: Path, cluster: Cluster) -> None:
    unpack_cluster(archive, cluster)
    cluster.tool("up")
    assert metadata_level(cluster.myelin) == LEVEL_MIN


def check(bootstrap: str, expected: Path) -> None:
    wanted = [json.loads(line) for line in expected.read_text().splitlines()]
    assert everything(bootstrap) == wanted
    producer = Producer({"bootstrap.servers": bootstrap, "transactional.id": "billing-1"})
    producer.init_transactions(PATIENCE)
    producer.begin_transaction()
    producer.produce("invoices", "of today")
    producer.commit_transaction(PATIENCE)
    for before, after in zip(wanted, everything(bootstrap), strict=True):
        assert after == before or before[1] == "invoices"


RULE = AclBinding(
    ResourceType.TOPIC, "invoices", ResourcePatternType.LITERAL, "User:auditor", "*", AclOperation.READ,
    AclPermissionType.ALLOW)
LOGIN = {
    "security.protocol": "SASL_PLAINTEXT", "sasl.mechanism": "SCRAM-SHA-256", "sasl.username": "auditor",
    "sasl.password": "of paper"}


def add_reader(bootstrap: str) -> None:
    """Adds a user who may read `invoices`, which the first release could not store."""
    admin = AdminClient({"bootstrap.servers": bootstrap})
    admin.create_acls([RULE])[RULE].result(PATIENCE)
    add_user(admin, LOGIN["sasl.username"], LOGIN["sasl.password"])


def has_reader(bootstrap: str) -> bool:
    admin = AdminClient({"bootstrap.servers": bootstrap})
    every = AclBindingFilter(
        ResourceType.ANY, None, ResourcePatternType.ANY, None, None, AclOperation.ANY, AclPermissionType.ANY)
    users = admin.describe_user_scram_credentials().result(PATIENCE)
    return admin.describe_acls(every).result(PATIENCE) == [RULE] and list(users) == [LOGIN["sasl.username"]]


@pytest.mark.parametrize("release", RELEASES, ids=lambda release: release.name)
def test_the_data_of_a_released_node_opens_whole(own_node, tmp_path, release):
    unpack(release / "standalone.tar.zst", tmp_path / "data")
    node = own_node(data=tmp_path / "data")
    node.says("was raised from level 3 to 14")
    assert metadata_level(node.myelin) == LEVEL_MIN
    check(node.bootstrap, release / "expected.jsonl")
    quotas = json.loads(node.myelin("quota", "list", "--output", "json").stdout)["quotas"]
    assert [(one["consumer_byte_rate"], one["producer_byte_rate"]) for one in quotas] == [(20971520, 10485760)]
    node.restart(kill=True)
    assert ["group", "audit"] in [one[:2] for one in everything(node.bootstrap)]
    add_reader(node.bootstrap)
    node.settings |= {
        "listeners": f"SASL_PLAINTEXT://{node.bootstrap}", "authorizer.class.name": "StandardAuthorizer"}
    node.restart(kill=True)
    login = [f"-X{name}={value}" for name, value in LOGIN.items()]
    assert "of today" in node.kcat("-C", "-t", "invoices", "-e", *login).stdout
    assert "authorization failed" in node.kcat("-C", "-t", "state", "-e", *login, check=False).stderr


def test_journals_of_version_1_restore_their_records_with_another_number_of_shards(own_node, tmp_path):
    unpack(RELEASED / "journal-1.tar.zst", tmp_path / "data")
    node = own_node(data=tmp_path / "data", settings={"num.network.threads": 1})
    node.says("bytes were restored from the journal")
    for partition in range(3):
        values = node.kcat("-C", "-t", "orders", "-p", str(partition), "-e").stdout.split()
        assert values == [str(number) for number in range(partition, 30, 3)]


def test_links_takeovers_and_erasures_of_level_11_open_whole(own_node, tmp_path):
    unpack(RELEASED / "links-11.tar.zst", tmp_path / "data")
    node = own_node(data=tmp_path / "data")
    assert metadata_level(node.myelin) == LEVEL_MIN
    (link,) = json.loads(node.myelin("link", "status", "--output", "json").stdout)["links"]
    assert {(one["topic"], one["state"], one["generation"]) for one in link["mirrors"]} == {
        ("copied", "mirroring", 0), ("orders", "writable", 1)}
    node.kcat("-P", "-t", "orders", "-X", "enable.idempotence=true", input="today")
    assert node.kcat("-C", "-t", "orders", "-e", "-f", "%o %s,").stdout == "0 mirrored,5 after,6 today,"
    assert node.kcat("-C", "-t", "copied", "-e").stdout.split() == ["mirrored"]
    (order,) = json.loads(node.myelin("erase", "status", "--output", "json").stdout)["erasures"]
    assert "orders" in node.myelin("erase", "certificate", order["id"]).stdout


def test_the_life_and_the_compaction_bounds_of_level_13_open_whole() -> None:
    with contextlib.closing(Cluster()) as cluster:
        start_from(RELEASED / "cluster-13.tar.zst", cluster)
        (life,) = json.loads(cluster.myelin("cluster", "lives", "--output", "json").stdout)["lives"]
        assert (life["name"], life["isCurrent"]) == ("PdftjoOoWuzmu93MKKUmMg.8189eaf4", True)
        cluster.until_in_sync("state", 2)
        cluster.stop("broker", 2)
        until(lambda: cluster.leader("state") == 1, "the replica that has missed the deletion leads")
        assert set(cluster.kcat("-C", "-t", "state", "-e", "-f", "%k ").stdout.split()) == {"kept", "end"}


@pytest.mark.long
def test_a_snapshot_of_level_13_is_restored_at_the_newest_level(own_node: Any, tmp_path: Path) -> None:
    unpack(RELEASED / "cluster-13.tar.zst", tmp_path / "lost")
    node = own_node(settings={"myelin.store.url": f"file://{tmp_path}/lost/store"})
    until(lambda: node.myelin("cluster", "restore", "--yes", check=False).returncode == 0, "the lost cluster's lease has ended")
    assert "compact" in node.myelin("topic", "describe", "state").stdout
    assert metadata_level(node.myelin) > LEVEL_MIN


def test_a_cluster_that_was_never_finalized_opens_whole_while_an_older_broker_is_dead() -> None:
    with contextlib.closing(Cluster()) as cluster:
        unpack_cluster(RELEASED / "acf3b4a9/unfinalized.tar.zst", cluster)
        cluster.begin("controller", 1)
        cluster.begin("broker", 2)
        assert metadata_level(cluster.myelin) == LEVEL_MIN
        assert "was raised from level 13 to 14" in cluster.log("controller", 1)
        assert cluster.kcat("-C", "-t", "sales", "-e").stdout.split() == [str(number) for number in range(1, 21)]
        finalize = ("cluster", "upgrade", "--finalize", "--yes")
        assert "broker 1 does not support the level" in cluster.myelin(*finalize, check=False).stderr
        cluster.begin("broker", 1)
        cluster.until_in_sync("state", 2)
        cluster.myelin(*finalize)
        assert metadata_level(cluster.myelin) > LEVEL_MIN
        cluster.myelin("cluster", "upgrade", "--rollback", "--yes")
        assert metadata_level(cluster.myelin) == LEVEL_MIN


@pytest.mark.parametrize("release", RELEASES, ids=lambda release: release.name)
def test_the_data_of_a_released_cluster_opens_whole(release):
    with contextlib.closing(Cluster()) as cluster:
        start_from(release / "cluster.tar.zst", cluster)
        check(cluster.bootstrap, release / "cluster-expected.jsonl")
        add_reader(cluster.bootstrap)
        assert has_reader(cluster.bootstrap)
        cluster.kill_all()
        cluster.tool("up")
        assert has_reader(cluster.bootstrap)


def without_additions(answer: object, stored: object) -> object:
    """`answer` without the members that `stored` lacks, because a later release may add some."""
    if isinstance(answer, dict) and isinstance(stored, dict):
        return {name: without_additions(value, stored[name]) for name, value in answer.items() if name in stored}
    if isinstance(answer, list) and isinstance(stored, list) and len(answer) == len(stored):
        return list(map(without_additions, answer, stored))
    return answer


class Visitor:
    """Asks a node the questions of `84dffe06/expected.jsonl`, with the secrets that the release gave out."""

    def __init__(self, node, logins: dict):
        self.node, self.accounts, self.keys = node, logins["accounts"], logins["applications"]
        self.api = f"http://127.0.0.1:{node.portal_port}/api/v1"

    def answer(self, question: str) -> object:
        match question.split():
            case [path]:
                return Registry(self.node.registry).get(path)
            case [account, path]:
                return self.get(path, self.accounts[account]["token"]).json()
            case [account, "signs", "in"]:
                return self.sign_in(account, self.accounts[account]["password"])
            case ["key", "and", "grant", "of", "risk.main"]:
                return self.offsets_of_scoring()
        raise AssertionError(f"an unknown question: {question}")

    def get(self, path: str, token: str) -> requests.Response:
        return requests.get(self.api + path, headers={"authorization": f"Bearer {token}"}, timeout=PATIENCE)

    def sign_in(self, account: str, password: str) -> int:
        body = {"email": self.accounts[account]["email"], "password": password}
        return requests.post(f"{self.api}/tokens", json=body, timeout=PATIENCE).status_code

    def offsets_of_scoring(self) -> list[object]:
        port = (self.node.data / "portal" / "login.port").read_text()
        consumer = Consumer(self.keys["risk"] | {"bootstrap.servers": f"127.0.0.1:{port}", "group.id": "risk.scoring"})
        partitions = [TopicPartition("shop.orders", index) for index in range(3)]
        try:
            committed = [one.offset for one in consumer.committed(partitions, PATIENCE)]
            return [committed, [list(consumer.get_watermark_offsets(one, PATIENCE)) for one in partitions]]
        finally:
            consumer.close()


def portal_rows(node: Node) -> dict[str, Any]:
    """The portal's rows by their keys. They must have passed all migrations."""
    lines = node.kcat("-C", "-t", "_portal", "-e", "-q", "-f", "%k %s\n").stdout.splitlines()
    rows = {key: json.loads(value or "null") for key, _, value in (line.partition(" ") for line in lines)}
    assert list(rows["migrations/portal"]) == ["finished"]
    return rows


@pytest.mark.parametrize("has_indexes", [True, *long(False)], ids=["indexes", "topics-only"])
def test_the_accounts_keys_bills_and_schemas_of_a_release_are_whole(own_node, tmp_path, has_indexes):
    unpack(WITH_PORTAL / "standalone.tar.zst", tmp_path)
    for file in [] if has_indexes else list(tmp_path.glob("data/portal/*.sqlite*")):
        file.unlink()
    # At a later date the node would close the month and drop the usage reports.
    node = own_node(data=tmp_path / "data", environment=clock_at(WRITTEN_AT, tmp_path))
    assert metadata_level(node.myelin) == LEVEL_MIN
    visitor = Visitor(node, json.loads((tmp_path / "logins.json").read_text()))
    for line in (WITH_PORTAL / "expected.jsonl").read_text().splitlines():
        question, stored = json.loads(line)
        assert without_additions(visitor.answer(question), stored) == stored, question
    waiting = portal_rows(node)["request/NseNSdWrRhyW"]
    assert (waiting["topic"], waiting["application"]) == ("shop.customers", "risk.main")
    assert visitor.sign_in("viewer", "another password") == 401
    assert visitor.get("/me", visitor.accounts["shop"]["token"][:-1] + "0").status_code == 401


def test_the_audit_chain_of_a_release_verifies_and_is_continued(own_node, tmp_path):
    unpack(WITH_PORTAL / "audit.tar.zst", tmp_path)
    stored = (tmp_path / "audit.jsonl").read_text().splitlines()
    last_hash = json.loads(stored[-1])["hash"]
    clock = clock_at(AUDITED_AT, tmp_path)
    node = own_node(data=tmp_path / "data", settings={"myelin.audit.enable": "true"}, environment=clock)

    def verify(*arguments: object) -> dict:
        return json.loads(node.myelin("audit", "verify", *map(str, arguments), "--output", "json", check=False).stdout)

    copy = verify("--file", tmp_path / "audit.jsonl")
    assert copy["isWhole"] and [one["lastHash"] for one in copy["writers"]] == [last_hash]
    (tmp_path / "forged.jsonl").write_text("\n".join(stored).replace("orders", "others", 1) + "\n")
    assert not verify("--file", tmp_path / "forged.jsonl")["isWhole"]

    node.myelin("topic", "create", "of-today")
    report = verify("--known", last_hash)
    assert report["isWhole"] and report["hasBeginning"] and len(report["writers"]) == 2
    lines = node.myelin("audit", "search", "--output", "json").stdout.splitlines()
    assert list(map(json.loads, lines[:len(stored)])) == list(map(json.loads, stored))
    assert "continues" in lines[len(stored)] and "of-today" in lines[-1]


def unfinished_jobs(node: Node) -> list[int]:
    """The offsets that the share group gets again."""
    settings = {"bootstrap.servers": node.bootstrap, "group.id": "workers", "share.acknowledgement.mode": "explicit"}
    offsets: list[int] = []
    with ShareConsumer(settings) as consumer:
        consumer.subscribe(["jobs"])
        for _ in turns_until(lambda: offsets, "records for the share group"):
            for message in consumer.poll(briefly(0.5)):
                offsets.append(message.offset())
                consumer.acknowledge(message, AcknowledgeType.ACCEPT)
    return sorted(offsets)


def stored_products(node: Node) -> dict[str, object]:
    shop = signed_in(node, "shop")
    (post,) = shop.get("posts").json()["items"]
    paths = {"product": "products/shop.sales", "use case": "use-cases/shop.checkout", "post": f"posts/{post['id']}"}
    terms = until(lambda: (found := shop.get("products/shop.sales/terms").json())["isCurrent"] and found, "the product's first terms")
    assert (terms["version"], terms["breaches"]) == (1, []) and "retention" in {one["term"] for one in terms["promises"]}
    return {name: shop.get(path).json() for name, path in paths.items()}


def test_the_tier_mirrors_erasures_queues_and_products_of_a_release_are_whole(own_node: Any, tmp_path: Path) -> None:
    # The metadata names the object store by the path that it had then. The node must find it inside its new folder.
    unpack(WITH_TIER / "standalone.tar.zst", tmp_path)
    # At a later date the node would expire the groups' offsets.
    node = own_node(data=tmp_path / "data", environment=clock_at(TIERED_AT, tmp_path))
    assert metadata_level(node.myelin) == LEVEL_MIN

    def tool(*words: str) -> Any:
        return json.loads(node.myelin(*words, "--output", "json").stdout)

    (order,) = tool("erase", "status")["erasures"]
    found = stored_records(node) | stored_products(node) | {
        "links": [link["name"] for link in tool("link", "list")["links"]],
        "certificate": tool("erase", "certificate", order["id"]), "unfinished jobs": unfinished_jobs(node)}
    for name, stored in json.loads((tmp_path / "expected.json").read_text()).items():
        assert without_additions(found[name], stored) == stored, name


def stored_sales(key: dict[str, str], group: str) -> list[object]:
    """How many sales the key reads, how many of them show a card, and the digest of all."""
    settings = key | {"group.id": group, "enable.auto.commit": False, "enable.partition.eof": True}
    with contextlib.closing(Consumer(settings)) as consumer:
        sales = [(one.offset(), one.value()) for one in read(consumer, "shop.sales", 0)]
    return [len(sales), sum(b"CARD" in value for _, value in sales), hashlib.sha256(repr(sales).encode()).hexdigest()]


def sums_of_sales(analyst: Account, row_count: int) -> list[int]:
    """The table's rows and cents, once it has at least `row_count` rows."""
    def ask() -> requests.Response:
        return analyst.post("sql", {"query": "select count(*), sum(cents) from shop.sales"})

    def sums() -> list[int] | None:
        # SQL would also count the records that only the topic has.
        is_filled = analyst.get("topics/shop.sales/table").json().get("records", 0) >= row_count
        rows = is_filled and ask().json().get("rows")
        return list(map(int, rows[0])) if rows and int(rows[0][0]) >= row_count else None
    return until(sums, f"the table has {row_count} rows", lambda: ask().text)


def test_the_table_masks_privacy_request_and_terms_of_a_release_are_whole(own_node: Any, tmp_path: Path) -> None:
    unpack(WITH_TABLE / "standalone.tar.zst", tmp_path)
    expected = json.loads((tmp_path / "expected.json").read_text())
    logins = expected["logins"]
    # At a later date the analyst's access would have ended.
    node = own_node(data=tmp_path / "data", environment=clock_at(TABLE_WRITTEN_AT, tmp_path))
    assert metadata_level(node.myelin) == LEVEL_MIN
    address = {"bootstrap.servers": f"127.0.0.1:{node.login_port}"}
    analyst = signed_in(node, "analyst")
    shop = signed_in(node, "shop")
    found = {
        "sums": sums_of_sales(analyst, 1),
        "in full": stored_sales(logins["shop"] | address, "shop.dump"),
        "masked": stored_sales(logins["ads"] | address, "ads.dump"),
        "certificate": signed_in(node, "platform").get(f"privacy-requests/{logins['request']}/report").json(),
        "terms": until(lambda: (terms := shop.get("products/shop.till/terms").json())["isCurrent"] and terms)}
    for name, stored in expected["values"].items():
        assert without_additions(found[name], stored) == stored, name

    # In Avro, 7 cents and the card `CARD`. The broker refuses a timestamp that is an hour ahead of its own clock.
    sale = b"\0" + logins["schema"].to_bytes(4) + b"\x0e\x08CARD"
    producer = Producer(logins["shop"] | address)
    producer.produce("shop.sales", sale, "p0", timestamp=int(TABLE_WRITTEN_AT.timestamp()) * 1_000)
    assert producer.flush(PATIENCE) == 0
    row_count, cents = found["sums"]
    assert sums_of_sales(analyst, row_count + 1) == [row_count + 1, cents + 7]


class StoredShop:
    """The team of the release c476af8c, with the key and the sender's secret that the release gave out."""

    def __init__(self, node: Node, logins: dict[str, Any]) -> None:
        self.node, self.logins = node, logins
        self.account = signed_in(node, "shop")
        timeouts = {"socket.timeout.ms": CLIENT_TIMEOUT_MS, "socket.connection.setup.timeout.ms": CLIENT_TIMEOUT_MS}
        self.key = logins["key"] | timeouts | {"bootstrap.servers": f"127.0.0.1:{node.login_port}"}

    def records(self, topic: str) -> list[tuple[int, bytes]]:
        settings = self.key | {"group.id": "shop.dump", "enable.auto.commit": False, "enable.partition.eof": True, "fetch.wait.max.ms": 10}
        with contextlib.closing(Consumer(settings)) as consumer:
            return [(one.offset(), one.value()) for one in read(consumer, topic, 0)]

    def rows(self, topic: str) -> list[object]:
        """Decoded with the schema that the registry has stored. A tombstone is None."""
        schema = fastavro.parse_schema(json.loads(Registry(self.node.registry).get(f"/subjects/{topic}-value/versions/latest")["schema"]))
        return [value and fastavro.schemaless_reader(io.BytesIO(value[5:]), schema) for _, value in self.records(topic)]

    def query(self, text: str) -> list[object] | None:
        return self.account.post("sql", {"query": text}).json().get("rows")

    def state(self) -> dict[str, Any]:
        """What the worker has committed of the customers' current state."""
        return self.account.get("topics/shop.customers/table").json().get("currentTable", {})

    def towns(self) -> list[object] | None:
        return self.query("select town, count(*)::int from shop.customers_current group by town order by town")

    def order(self, number: int, customer: int, secret: str | None = None) -> int:
        """Sends an order as a signed webhook, and returns the status."""
        url, body = urlsplit(self.logins["sender"]["url"]), json.dumps({"n": number, "customer": customer}).encode()
        code = hmac.digest((secret or self.logins["sender"]["secret"]).encode(), body, "sha256").hex()
        headers = {"Content-Type": "application/json", "X-Hub-Signature-256": f"sha256={code}"}
        return requests.post(f"{self.node.registry}{url.path}?{url.query}", data=body, headers=headers, timeout=PATIENCE).status_code


def count_and_digest(records: list[tuple[int, bytes]]) -> list[object]:
    return [len(records), hashlib.sha256(repr(records).encode()).hexdigest()]


@pytest.mark.parametrize("has_indexes", [True, *long(False)], ids=["indexes", "topics-only"])
def test_the_sender_current_state_and_derived_topic_of_a_release_are_whole_and_go_on(
    own_node: Any, tmp_path: Path, has_indexes: bool,
) -> None:
    unpack(WITH_QUERY / "standalone.tar.zst", tmp_path)
    for file in [] if has_indexes else list(tmp_path.glob("data/portal/*.sqlite*")):
        file.unlink()
    expected = json.loads((tmp_path / "expected.json").read_text())
    # At a later date the node would expire the offsets of the query.
    node = own_node(data=tmp_path / "data", settings=PROMPT, environment=clock_at(QUERY_WRITTEN_AT, tmp_path))
    assert metadata_level(node.myelin) == LEVEL_MIN
    shop = StoredShop(node, expected["logins"])
    until(lambda: shop.state().get("completeUntil"), "the worker has the current state", shop.state)
    assert expected["values"] == {
        "towns": until(shop.towns, "the current state can be queried"),
        "orders": count_and_digest(shop.records("shop.orders")), "derived": count_and_digest(shop.records("shop.even")),
        "query": shop.account.get("tenants/shop/derived-topics/even").json()["query"]}
    customers = [{"id": number, "town": town} for town in ("Leeds", "Köln") for number in range(100)]
    assert shop.rows("shop.customers") == customers + [None] * 30
    assert shop.query("select count(town)::int from shop.customers") == [[len(customers)]]

    # In Avro, customer 99 from Leeds. The broker refuses a timestamp that is an hour ahead of its own clock.
    producer = Producer(shop.key)
    customer = b"\0" + expected["logins"]["shop.customers"].to_bytes(4) + b"\xc6\x01\x0aLeeds"
    producer.produce("shop.customers", customer, "99", timestamp=int(QUERY_WRITTEN_AT.timestamp()) * 1_000)
    assert producer.flush(PATIENCE) == 0
    until(lambda: shop.state().get("records") == 71, "the worker's state has the new customer", shop.state)
    until(lambda: shop.towns() == [["Köln", 70], ["Leeds", 1]], "a query has the new customer", shop.towns)

    assert shop.order(1000, customer=0, secret="another secret") == 401
    assert shop.order(1000, customer=0) == 200
    results = [{"n": number, "town": "Köln"} for number in range(0, 1001, 2) if number % 100 < 70]
    until(lambda: len(shop.records("shop.even")) >= len(results), "the query has read the new order")
    assert sorted(shop.rows("shop.even"), key=lambda row: row["n"]) == results
    assert shop.records("shop.even-dead-letters") == []


def test_the_rounded_numbers_and_cut_times_of_a_release_are_found(own_node, tmp_path):
    unpack(RELEASED / "acf3b4a9/inexact.tar.zst", tmp_path)
    node = own_node(data=tmp_path / "data", settings=PROMPT, environment=clock_at(INEXACT_WRITTEN_AT, tmp_path))
    ann = signed_in(node, "ann")

    def answer(query):
        return ann.post("sql", {"query": query}).json()

    until(lambda: "total::DOUBLE" in answer("select sum(total) from shop.json").get("detail", ""), "the rounding is found")
    for table in ("shop.json", "shop.protobuf"):
        until(lambda table=table: "nanoseconds" in answer(f"select epoch(paid) from {table}").get("detail", ""), "the cut is found")
        assert answer(f"select count(*), max(fine) from {table}")["rows"] == [[3, 0.1]]
    assert answer("select max(total) from shop.protobuf")["rows"] == [[2**53 + 2]]
