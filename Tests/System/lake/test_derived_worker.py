# SPDX-License-Identifier: Apache-2.0
"""A derived topic has the results of each input record once, or says why not (docs/reference/derived-topics.md)."""

import itertools
import os
import random
import signal
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing
from pathlib import Path
from threading import Event

import pytest
from confluent_kafka import ConsumerGroupTopicPartitions, TopicPartition
from confluent_kafka.admin import (
    AclBinding,
    AclOperation,
    AclPermissionType,
    AdminClient,
    NewPartitions,
    ResourcePatternType,
    ResourceType,
)

from harness.chance import choose_seed
from harness.lake.workers import PROMPT, Worker, samples
from harness.node import BINARIES, Node, clean_environment
from harness.portal.api import Pages, Portal
from harness.portal.command_line import Tool
from harness.portal.tenant_clients import Team, answered
from harness.producer import Producer
from harness.waiting import PATIENCE, briefly, until
from lake.derived import Derived, Row, Source, committed, run_once

# `make nightly` asks for 100.
KILLS = int(os.environ.get("MYELIN_KILLS", "3"))
PORTAL_SETTINGS = {"myelin.sql.timeout.ms": 120_000}
WITHOUT_WORKER = PORTAL_SETTINGS | {"myelin.lake.concurrency": 0}


@pytest.fixture
def shop(portal: Portal) -> Team:
    return Team(portal, "shop")


@pytest.fixture
def admin(portal: Portal) -> AdminClient:
    return AdminClient(portal.node.client)


def numbered(*ids: int) -> list[Row]:
    return [{"id": number} for number in ids]


def copy_of_one_record(team: Team) -> tuple[Source, Derived]:
    orders = Source(team, "orders", {"id": "long"})
    orders.write(numbered(0))
    copy = Derived(team, "copy", f"SELECT id FROM {orders.topic}")
    assert copy.rows(1) == numbered(0)
    return orders, copy


def metric(node: Node, name: str, *labels: str) -> float:
    return sum(value for series, value in samples(node).items()
               if series.startswith(f"myelin_derived_{name}{{") and all(f'"{label}"' in series for label in labels))


def pause(portal: Portal, derived: Derived) -> None:
    derived.post("pause")
    until(lambda: metric(portal.node, "state", derived.topic, "paused"), "the worker has paused it")


def test_deleted_input_stops_it_until_the_loss_is_accepted_and_new_partitions_are_read(portal: Portal, shop: Team, admin: AdminClient) -> None:
    orders, copy = copy_of_one_record(shop)
    pause(portal, copy)
    orders.write(numbered(1, 2, 3))
    for deletion in admin.delete_records([TopicPartition(orders.topic, 0, 3)]).values():
        deletion.result(PATIENCE)
    copy.post("resume")
    stopped = copy.reaches("stopped")
    assert f"accept-loss {copy.topic} {stopped['loss']['name']}" in stopped["cause"] and copy.rows(1) == numbered(0)
    copy.post("accept-loss", {"loss": "records:2:other"}, 409)
    page = f"/teams/{shop.name}/derived-topics/copy"
    Pages(portal.address, shop.account).submit(page, f"{page}/accept-loss", loss=stopped["loss"]["name"])
    assert copy.rows(2) == numbered(0, 3)
    assert any("Offsets 1 to 2 of input partition 0 were deleted" in warning for warning in copy.show()["warnings"])

    admin.create_partitions([NewPartitions(orders.topic, 2)])[orders.topic].result(PATIENCE)
    orders.write(numbered(4), partition=1)
    assert copy.rows(3) == numbered(0, 3, 4)


def test_deletions_that_compaction_may_have_removed_stop_it_until_that_is_accepted(portal: Portal, shop: Team, tmp_path: Path) -> None:
    stores = Source(shop, "stores", {"id": "long"}, settings={"cleanup.policy": "compact", "delete.retention.ms": "1"})
    stores.write(numbered(0))
    copy = Derived(shop, "copy", f"SELECT id FROM {stores.topic}")
    assert copy.rows(1) == numbered(0)
    pause(portal, copy)
    # An aborted record leaves an offset without a record, as a removed tombstone does.
    producer = Producer(portal.node.client | {"transactional.id": stores.topic})
    producer.init_transactions(PATIENCE)
    producer.begin_transaction()
    producer.produce(stores.topic, key="0")
    assert producer.flush(PATIENCE) == 0
    producer.abort_transaction(PATIENCE)
    stores.write(numbered(1))
    assert len(until(lambda: committed(copy.reader, stores.topic)[1:])) == 1
    copy.post("resume")
    loss = copy.reaches("stopped")["loss"]
    assert "delete.retention.ms" in loss["problem"] and copy.rows(1) == numbered(0)
    Tool(portal, shop.account, tmp_path).json("derived", "accept-loss", copy.topic, loss["name"])
    assert copy.rows(2) == numbered(0, 1)


def test_an_input_that_ends_before_its_position_stops_it_and_no_new_record_is_skipped(portal: Portal, shop: Team, admin: AdminClient) -> None:
    orders, copy = copy_of_one_record(shop)
    pause(portal, copy)
    group = copy.show()["group"]
    admin.list_consumer_group_offsets([ConsumerGroupTopicPartitions(group)], require_stable=True)[group].result(PATIENCE)
    # The query stands where it would after the loss of two records that it has read.
    beyond = ConsumerGroupTopicPartitions(group, [TopicPartition(orders.topic, 0, 3)])
    admin.alter_consumer_group_offsets([beyond])[group].result(PATIENCE)
    copy.post("resume")
    until(lambda: metric(portal.node, "state", copy.topic, "stopped"), facts=copy.show)
    orders.write(numbered(1, 2, 3))
    loss = copy.show()["loss"]
    assert "has lost offsets 1 to 2" in loss["problem"] and copy.rows(1) == numbered(0)
    copy.post("accept-loss", {"loss": loss["name"]})
    assert copy.rows(4) == numbered(0, 1, 2, 3)


@pytest.mark.long
def test_its_metrics_go_with_it(portal: Portal, shop: Team) -> None:
    _, copy = copy_of_one_record(shop)
    until(lambda: metric(portal.node, "records_total", copy.topic))
    assert shop.account.call("DELETE", copy.path).status_code == 204
    until(lambda: not any(series.startswith("myelin_derived") and f'"{copy.topic}"' in series for series in samples(portal.node)))


def test_lost_offsets_stop_it_instead_of_repeating_the_output(portal: Portal, shop: Team, admin: AdminClient) -> None:
    orders, copy = copy_of_one_record(shop)
    pause(portal, copy)
    group = copy.show()["group"]
    # A stable offset shows that the marker of the last transaction has arrived.
    admin.list_consumer_group_offsets([ConsumerGroupTopicPartitions(group)], require_stable=True)[group].result(PATIENCE)
    admin.delete_consumer_groups([group])[group].result(PATIENCE)
    orders.write(numbered(1))
    copy.post("resume")
    assert "have expired or were lost" in copy.reaches("stopped")["cause"]

    reset = ConsumerGroupTopicPartitions(group, [TopicPartition(orders.topic, 0, 1)])
    admin.alter_consumer_group_offsets([reset])[group].result(PATIENCE)
    assert copy.rows(2) == numbered(0, 1)


@pytest.mark.long
def test_a_record_that_is_too_large_for_both_topics_leaves_a_short_letter(portal: Portal, shop: Team) -> None:
    notes = Source(shop, "notes", {"id": "long", "text": "string"})
    copy = Derived(shop, "copy", f"SELECT id, text FROM {notes.topic}")
    copy.reaches("running")
    for topic in (copy.topic, copy.dead_letter_topic):
        portal.node.myelin("topic", "alter", topic, "--set", "max.message.bytes=10000")
    notes.write({"id": number, "text": os.urandom(size).hex()} for number, size in enumerate([3_000, 20_000, 3_000]))
    assert [row["id"] for row in copy.rows(2)] == [0, 2]
    (letter,) = copy.letters(1)
    assert (letter.value(), dict(letter.headers())["myelin.dead.letter.offset"]) == (None, b"1")


@pytest.mark.long
def test_a_join_sees_earlier_rows_of_a_slow_lookup_and_an_unmatched_record_is_retried_alone(shop: Team) -> None:
    stores = Source(shop, "stores", {"id": "long", "region": "string"})
    stores.write([{"id": 1, "region": "south"}])
    orders = Source(shop, "orders", {"id": "long"})
    placed = Derived(shop, "placed", f"SELECT id FROM {orders.topic} JOIN {stores.lookup(1, lag_seconds=3600)} USING (id)")
    stores.write([{"id": 2, "region": "north"}])
    # An old record gets no further time for its match.
    orders.write(numbered(1, 2, 3, 4), timestamp=int(time.time() - 60) * 1000)
    assert placed.rows(2) == numbered(1, 2)
    letters = placed.letters(2)
    assert [dict(letter.headers())["myelin.dead.letter.error"] for letter in letters] == [b"NoMatch"] * 2

    stores.write([{"id": 3, "region": "west"}])
    wish = {"letters": [{"partition": 0, "offset": letter.offset()} for letter in letters]}
    path = f"topics/{placed.dead_letter_topic}/dead-letters/resend"
    assert [len(answered(shop.account.post(path, wish))["sent"]) for _ in range(2)] == [2, 0]
    assert [letter.key() for letter in placed.letters(3)] == [b"3", b"4", b"4"]
    orders.write(numbered(1))
    assert placed.rows(4) == numbered(1, 2, 3, 1)
    assert len(committed(placed.reader, orders.topic)) == 5

    assert shop.account.call("DELETE", placed.path).status_code == 204
    assert "was deleted" in answered(shop.account.post(path, wish), 409)["detail"]


@pytest.mark.long
def test_a_lookup_that_cannot_catch_up_holds_the_query_back(portal: Portal, shop: Team) -> None:
    stores = Source(shop, "stores", {"id": "long", "region": "string"})
    stores.write([{"id": 1, "region": "south"}])
    orders = Source(shop, "orders", {"id": "long"})
    placed = Derived(shop, "placed", f"SELECT region FROM {orders.topic} JOIN {stores.lookup(1)} USING (id)")
    # The table cannot get past an open transaction.
    blocker = Producer(portal.node.client | {"transactional.id": "blocker", "transaction.timeout.ms": 900_000})
    blocker.init_transactions(PATIENCE)
    blocker.begin_transaction()
    blocker.produce(stores.topic, key="2")
    assert blocker.flush(PATIENCE) == 0
    stores.write([{"id": 1, "region": "north"}])
    orders.write(numbered(1))
    assert "behind its topic" in placed.reaches("held")["cause"]
    blocker.abort_transaction(PATIENCE)
    assert placed.rows(1) == [{"region": "north"}]
    placed.reaches("running")


@pytest.mark.long
def test_queries_take_turns_in_a_worker_with_memory_for_one() -> None:
    with (closing(Portal(**WITHOUT_WORKER)) as portal,
          closing(Worker(portal.node, PORTAL_SETTINGS | {"myelin.lake.memory.bytes": 1 << 44})) as worker):
        worker.start()
        shop = Team(portal, "shop")
        orders = Source(shop, "orders", {"id": "long"})
        copies = [Derived(shop, f"copy{number}", f"SELECT id FROM {orders.topic}") for number in range(3)]
        counts = itertools.count(1)

        def processes_after_a_record() -> list[str]:
            """The record keeps all queries from resting."""
            count = next(counts)
            orders.write(numbered(count))
            assert [len(copy.records(count)) for copy in copies] == [count] * 3
            return worker.children()
        for _ in range(2):
            until(lambda: len(processes_after_a_record()) == 1)


@pytest.mark.long
def test_runaway_queries_leave_room_for_another_team(portal: Portal, shop: Team) -> None:
    orders, copy = copy_of_one_record(shop)
    greedy = Team(portal, "greedy")
    seeds = Source(greedy, "seeds", {"id": "long"})
    query = f"SELECT levenshtein(repeat('a', id), repeat('b', id)) AS distance FROM {seeds.topic}"
    runaways = [Derived(greedy, f"slow{number}", query) for number in range(4)]
    for runaway in runaways:
        runaway.reaches("running")
    seeds.write(numbered(*[1_000_000] * 8))
    until(lambda: any(metric(portal.node, "cpu_seconds_total", runaway.topic) for runaway in runaways))
    orders.write(numbered(1))
    assert copy.rows(2) == numbered(0, 1)
    for runaway in runaways[1:]:
        runaway.post("pause")
    assert "exceeds its limit" in runaways[0].reaches("stopped")["cause"]


@pytest.mark.long
def test_a_worker_with_a_certificate_runs_the_query_as_its_application(tmp_path: Path) -> None:
    issues = [["issue", role, "--node", role, "--cluster", "test", "--host", "127.0.0.1"] for role in ("broker", "portal")]
    for arguments in (["init"], *issues):
        subprocess.run([BINARIES / "myelin", "certs", *arguments, "--dir", tmp_path], check=True, env=clean_environment())

    def tls(role: str, mode: str) -> Row:
        return {"ssl.keystore.location": tmp_path / f"{role}.pem", "ssl.truststore.location": tmp_path / "ca.pem", "myelin.rpc.tls": mode}
    rules = {"authorizer.class.name": "StandardAuthorizer", "super.users": "User:ANONYMOUS"}
    with (closing(Portal(**WITHOUT_WORKER, **rules, **tls("broker", "accepted"))) as portal,
          closing(Worker(portal.node, PORTAL_SETTINGS | tls("portal", "required") | {"myelin.admin.tls": "false"})) as worker):
        worker.start()
        orders, copy = copy_of_one_record(Team(portal, "shop"))
        denial = AclBinding(
            ResourceType.TOPIC, orders.topic, ResourcePatternType.LITERAL, "User:*", "*", AclOperation.READ, AclPermissionType.DENY)
        admin = AdminClient(portal.node.client)
        admin.create_acls([denial])[denial].result(PATIENCE)
        orders.write(numbered(1))
        until(lambda: "TOPIC_AUTHORIZATION_FAILED" in copy.show().get("cause", ""), facts=copy.show)
        assert copy.rows(1) == numbered(0)


def kill_in_turns(workers: list[Worker], topic: str, chance: random.Random) -> None:
    """Kills workers that are at work. Some are first frozen until the other one has taken over, and wake as zombies."""
    def await_commit(among: list[Worker]) -> Worker:
        before = [metric(worker, "records_total", topic) for worker in among]
        return until(
            lambda: next((one for one, count in zip(among, before, strict=True) if metric(one, "records_total", topic) > count), None),
            "a worker commits", lambda: [worker.last_errors() for worker in workers])

    for number in range(KILLS):
        victim = await_commit(chance.sample(workers, 2))
        # The next round has come to some step by then.
        Event().wait(briefly(chance.uniform(0, 0.3)))
        if number % 4 == 0:
            victim.process.send_signal(signal.SIGSTOP)
            try:
                Event().wait(briefly(2))
                await_commit([worker for worker in workers if worker is not victim])
            finally:
                victim.process.send_signal(signal.SIGCONT)
            await_commit(workers)
        victim.restart(kill=True)
        print("kill", number + 1, flush=True)


@pytest.mark.long
def test_after_kills_of_two_workers_the_output_equals_one_run_of_the_query(tmp_path: Path) -> None:
    seed = choose_seed(is_new="MYELIN_KILLS" in os.environ)
    query = "SELECT id, region, unnest(items) AS item FROM {orders} JOIN {stores} USING (store) WHERE id % 5 > 0"
    regions = [{"store": number, "region": f"region {number % 3}"} for number in range(6)]
    written: list[Row] = []
    is_over = Event()
    with ExitStack() as stack:
        portal = stack.enter_context(closing(Portal(**WITHOUT_WORKER)))
        workers = [stack.enter_context(closing(Worker(portal.node, PROMPT | PORTAL_SETTINGS))).start() for _ in range(2)]
        shop = Team(portal, "shop")
        stores = Source(shop, "stores", {"store": "long", "region": "string"})
        stores.write(regions)
        orders = Source(shop, "orders", {"id": "long", "store": "long", "items": {"type": "array", "items": "long"}}, partitions=4)
        lines = Derived(shop, "lines", query.format(orders=orders.topic, stores=stores.lookup(len(regions))), key="region")

        def write() -> None:
            """The id of a record tells its partition."""
            for hundred in itertools.takewhile(lambda _: not is_over.wait(briefly(0.2)), itertools.count()):
                ids = range(100 * hundred, 100 * hundred + 20)
                rows = [{"id": number, "store": number % 7, "items": list(range(number % 3))} for number in ids]
                orders.write(rows, partition=hundred % 4)
                written.extend(rows)
        writing = stack.enter_context(ThreadPoolExecutor()).submit(write)
        stack.callback(is_over.set)
        kill_in_turns(workers, lines.topic, random.Random(seed))
        is_over.set()
        writing.result(PATIENCE)

        expected = run_once(query + " ORDER BY id, item", tmp_path, orders=written, stores=regions)
        found = lines.rows(len(expected))
        print(len(written), "records gave", len(found))
        assert sorted(found, key=lambda row: (row["id"], row["item"])) == expected
        for region, partition in itertools.product({row["region"] for row in regions}, range(4)):
            ids = [row["id"] for row in found if (row["region"], row["id"] // 100 % 4) == (region, partition)]
            assert ids == sorted(ids)
        unmatched = sorted(row["id"] for row in written if row["store"] == len(regions) and row["id"] % 5 and row["items"])
        assert sorted(int(letter.key()) for letter in lines.letters(len(unmatched))) == unmatched
        assert not any(worker.leftovers() for worker in workers)
