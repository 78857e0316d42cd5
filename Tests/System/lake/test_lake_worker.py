# SPDX-License-Identifier: Apache-2.0
"""A table has each committed record of its topic once, or says what it lacks and why."""

import itertools
import os
import random
import signal
import subprocess
import threading
import time
from contextlib import ExitStack, closing
from datetime import UTC, datetime, timedelta

import pytest

from harness.chance import choose_seed
from harness.clocks import clock_at
from harness.cluster import WITH_ACLS
from harness.lake.workers import PROMPT, Table, Worker, produce, samples
from harness.node import DUCKDB
from harness.object_store import CREDENTIALS, KEY_ID, REGION, SECRET_KEY, Bucket
from harness.portal.api import Account, Portal
from harness.portal.tenant_clients import Team, answered
from harness.producer import Producer
from harness.waiting import PATIENCE, briefly, turns_until, until

# `make nightly` asks for 100.
KILLS = int(os.environ.get("MYELIN_KILLS", "3"))
PORTAL_SETTINGS = PROMPT


@pytest.fixture
def bucket(s3_server):
    """Each test has its own, because some hold its requests back."""
    with closing(Bucket(s3_server)) as made:
        yield made


def texts(numbers):
    return sorted(map(str, numbers))


def transactional(node, name):
    producer = Producer({"bootstrap.servers": node.bootstrap, "transactional.id": name, "transaction.timeout.ms": 900_000})
    producer.init_transactions(PATIENCE)
    return producer


def head_writes(node):
    return node.kcat("-C", "-e", "-q", "-X", "fetch.wait.max.ms=10", "-t", "_portal", "-f", "%k\n").stdout.count("lake-head/")


def test_a_table_follows_its_topic_and_leaves_nothing_behind(portal):
    node, team = portal.node, Team(portal, "shop")
    topic = team.topic("orders")
    produce(node.bootstrap, topic, range(10))
    assert not (node.data / "lake").exists() and not any("_lake_table" in name for name in samples(node))
    table = Table(team.account, topic)
    table.until(state="current", records=10)

    # An open transaction holds back what follows it, so the table cannot be complete beyond it.
    producer = transactional(node, "till")
    producer.begin_transaction()
    producer.produce(topic, "aborted")
    assert producer.flush(PATIENCE) == 0
    produce(node.bootstrap, topic, [10])
    node.myelin("topic", "alter", topic, "--partitions", "2", "--yes")
    produce(node.bootstrap, topic, [11], partition=1, timestamp=86_400_000)
    held = table.until(records=11)["completeUntil"]
    produce(node.bootstrap, topic, [12], partition=1)
    assert table.until(records=12)["completeUntil"] == held
    producer.abort_transaction(PATIENCE)
    table.until(records=13, lagRecords=0)
    assert table.values() == texts(range(13))

    def passes_quietly():
        writes, complete = head_writes(node), table.describe()["completeUntil"]
        until(lambda: table.describe()["completeUntil"] > complete)
        return head_writes(node) == writes
    until(passes_quietly)

    folder = table.folder()
    assert team.account.call("DELETE", f"{table.path}?confirm=true").ok
    until(lambda: not folder.exists())

    def rows():
        lines = node.kcat("-C", "-e", "-q", "-X", "fetch.wait.max.ms=10", "-t", "_portal", "-f", "%k %S\n").stdout.splitlines()
        return [key for key, size in dict(line.rsplit(" ", 1) for line in lines).items()
                if size != "-1" and key.startswith(("lake-head", "lake-worker"))]
    until(lambda: not rows(), facts=rows)


@pytest.mark.long
def test_workers_that_are_killed_lose_nothing_and_repeat_nothing():
    seed = choose_seed(is_new="MYELIN_KILLS" in os.environ)
    chance, committed, is_over = random.Random(seed), [], threading.Event()
    with ExitStack() as stack:
        portal = stack.enter_context(closing(Portal(**{"myelin.lake.concurrency": 0})))
        workers = [stack.enter_context(closing(Worker(portal.node, PROMPT))).start() for _ in range(2)]
        team = Team(portal, "shop")
        topic = team.topic("orders", partitions=3)
        table = Table(team.account, topic)

        def transact():
            """Two producers, so that a transaction is always open."""
            producers, numbers, values = [transactional(portal.node, name) for name in "ab"], itertools.count(), {}
            for producer in itertools.cycle(producers):
                if producer in values:
                    commits = chance.random() < 0.6
                    producer.commit_transaction(PATIENCE) if commits else producer.abort_transaction(PATIENCE)
                    committed.extend(values[producer] if commits else [])
                    del values[producer]
                if not is_over.wait(briefly(0.1)):
                    producer.begin_transaction()
                    values[producer] = list(itertools.islice(numbers, 12))
                    for value in values[producer]:
                        producer.produce(topic, str(value), partition=value % 3)
                    assert producer.flush(PATIENCE) == 0
                elif not values:
                    return committed.append(None)
        writer = threading.Thread(target=transact)
        writer.start()
        stack.callback(is_over.set)

        def facts():
            shown = table.describe() | {"columns": None, "committed": len(committed)}
            return "\n".join([*(f"{name}: {value}" for name, value in shown.items()), *(one.last_errors() for one in workers)])

        def working():
            """Waits for a worker that writes, and lets it get to some step of its commit."""
            for _ in turns_until(lambda: False, "a worker writes", facts):
                for one in workers:
                    if one.process.poll() is None and one.is_writing():
                        time.sleep(briefly(chance.uniform(0, 0.2)))
                        return one
                time.sleep(briefly(0.01))

        def progress():
            count = table.describe()["records"]
            until(lambda: table.describe()["records"] > count, facts=facts)

        for number in range(KILLS):
            assert all(one.process.poll() is None for one in workers), facts()
            victim = working()
            if number % 3 == 1:
                # It comes back in the middle of a commit that the other one has overtaken.
                victim.process.send_signal(signal.SIGSTOP)
                progress()
                progress()
                victim.process.send_signal(signal.SIGCONT)
                victim = working()
            victim.kill()
            assert not victim.leftovers()
            if number % 3 == 2:
                progress()
            victim.start()
        is_over.set()
        writer.join(PATIENCE)
        assert committed.pop() is None
        until(lambda: (shown := table.describe())["records"] >= len(committed) and not shown["lagRecords"], facts=facts)
        until(lambda: not table.orphans(), facts=table.orphans)
        assert table.values() == texts(committed) and not table.describe()["gaps"]
        assert [one.stop() for one in workers] == [0, 0] and not any(one.leftovers() for one in workers)


@pytest.mark.long
def test_of_two_workers_that_both_keep_a_table_the_first_to_finish_commits(bucket, tmp_path):
    """Under load, heartbeats come late and rounds take long. A wrong clock and a slow store stand for that."""
    lake = PROMPT | {"myelin.lake.url": f"s3://{bucket.name}/lake", "myelin.store.endpoint": bucket.settings["myelin.store.endpoint"]}
    gates, deleted = [], []

    def hold(method, path):
        if method == "DELETE" and path.endswith(".parquet"):
            deleted.append(path)
        elif method == "PUT" and path.endswith(".parquet"):
            gates.append(gate := threading.Event())
            return gate.wait(PATIENCE)

    with ExitStack() as stack:
        portal = stack.enter_context(closing(Portal(**{"myelin.lake.concurrency": 0})))
        team, bucket.inspect = Team(portal, "shop"), hold
        topic = team.topic("orders")
        produce(portal.node.bootstrap, topic, [1])
        table = Table(team.account, topic)
        for count, clock in enumerate([{}, clock_at(datetime.now(UTC) + timedelta(seconds=8), tmp_path)], start=1):
            stack.enter_context(closing(Worker(portal.node, lake, environment=bucket.environment | clock))).start()
            until(lambda: len(gates) == count)
        stack.callback(lambda: [gate.set() for gate in gates])
        gates[0].set()
        until(lambda: table.describe()["records"] or deleted)
        assert not deleted, "the second worker has ended the commit of the first, which would now do the same to it"


@pytest.mark.long
def test_a_table_says_what_stops_it_and_what_it_has_missed(bucket, monkeypatch, tmp_path):
    for name, value in CREDENTIALS.items():
        monkeypatch.setenv(name, value)
    monkeypatch.setenv("AWS_EC2_METADATA_DISABLED", "true")
    duckdb = tmp_path / "duckdb"
    settings = PROMPT | {
        "myelin.lake.url": f"s3://{bucket.name}/lake", "myelin.store.endpoint": bucket.settings["myelin.store.endpoint"],
        "myelin.lake.duckdb.location": duckdb}
    with closing(Portal(**settings)) as portal:
        node, team = portal.node, Team(portal, "shop")
        topic = team.topic("orders", settings={"remote.storage.enable": "true"})
        labels = f'environment="production",topic="{topic}"'
        produce(node.bootstrap, topic, range(10))
        node.myelin("topic", "alter", topic, "--set", "local.retention.ms=1", "--yes")
        node.myelin("tier", "flush", topic)
        table = Table(team.account, topic, **{
            "s3.endpoint": f"http://127.0.0.1:{bucket.s3.port}", "s3.region": REGION, "s3.access-key-id": KEY_ID,
            "s3.secret-access-key": SECRET_KEY})
        assert "DuckDB is not installed" in table.until(state="stopped")["reason"]
        duckdb.symlink_to(DUCKDB)
        table.until(state="current", records=10)

        with bucket.failing("refuses"):
            produce(node.bootstrap, topic, range(10, 20))
            assert "object store refuses" in table.until(state="stopped")["reason"]
            until(lambda: f'myelin_lake_table_trouble{{{labels},cause="store"}}' in samples(node))
            node.myelin("topic", "trim", topic, "--before", "14", "--yes")
            failures = samples(node)["myelin_lake_failed_rounds_total"]
            until(lambda: samples(node)["myelin_lake_failed_rounds_total"] > failures + 1)
        (gap,) = table.until(state="withheld", records=16)["gaps"]
        assert table.accept_flaws() == ["gap"]
        assert (gap["partition"], gap["from"], gap["to"]) == (0, 10, 14)
        assert table.values() == texts([*range(10), *range(14, 20)])
        until(lambda: samples(node)[f"myelin_lake_table_missing_records{{{labels}}}"] == 4)
        assert team.account.call("DELETE", f"{table.path}?confirm=true").ok
        until(lambda: not bucket.objects("lake/production/"), facts=bucket.objects)


def test_a_worker_names_what_its_settings_lack(portal):
    with closing(Worker(portal.node, arguments=["--check"])) as worker:
        def check():
            return subprocess.run(worker.command(), env=worker.environment, capture_output=True, text=True, timeout=PATIENCE)
        assert check().stdout.endswith("the settings are valid\n")
        for name in ("myelin.lake.url", "myelin.portal.cluster"):
            del worker.settings[name]
            assert (result := check()).returncode == 2 and f"{name} must be set" in result.stderr


@pytest.mark.long
def test_small_files_are_merged_and_a_backfill_has_all_partitions_and_days(portal):
    node, team = portal.node, Team(portal, "shop")
    topic = team.topic("orders")
    node.myelin("topic", "alter", topic, "--partitions", "100", "--yes")
    producer = Producer({"bootstrap.servers": node.bootstrap})
    for number in range(4_000):
        producer.produce(topic, str(number), partition=number % 100, timestamp=1 + number // 100 * 86_400_000)
    assert producer.flush(PATIENCE) == 0
    table = Table(team.account, topic)
    # The partitions share the files of a day.
    assert table.until(state="current", records=4_000)["files"] < 400
    for number in range(4_000, 4_010):
        produce(node.bootstrap, topic, [number])
        table.until(records=number + 1)
    until(lambda: any(one.summary.operation.value == "replace" for one in table.load().snapshots()))
    assert table.values() == texts(range(4_010))


@pytest.mark.long
def test_a_table_keeps_the_records_that_an_unclean_election_has_lost(own_cluster):
    """The portal's rows are in another cluster, which keeps all its replicas."""
    cluster = own_cluster(brokers=2, settings=WITH_ACLS)
    brokers = ",".join(f"far={node['rpc']}" for node in cluster.nodes("broker"))
    with closing(Portal(**PROMPT, **{"myelin.portal.environments": brokers})) as portal:
        team = Team(portal, "shop")
        topic = team.topic("orders", environment="far")
        cluster.myelin("topic", "alter", topic, "--set", "min.insync.replicas=1", "--yes")
        team.account.session.params = {"environment": "far"}
        table = Table(team.account, topic, warehouse="far")
        produce(cluster.bootstrap, topic, range(10))
        leader = cluster.leader(topic)
        cluster.kill("broker", 3 - leader)
        until(lambda: cluster.partitions(topic)[0].isr == [leader])
        produce(cluster.bootstrap, topic, range(10, 20))
        table.until(records=20)
        cluster.kill("broker", leader)
        assert "cannot be read" in table.until(state="stopped")["reason"]

        # The log is longer than before when the worker sees it again.
        portal.node.stop()
        cluster.begin("broker", 3 - leader)
        until(lambda: cluster.partitions(topic)[0].leader < 0)
        cluster.myelin("partition", "elect-leader", topic, "--unclean", "--yes")
        produce(cluster.bootstrap, topic, range(100, 115))
        portal.node.start()
        table.until(state="current", records=35, lostRecords=10)
        assert table.values() == texts([*range(20), *range(100, 115)])


@pytest.mark.long
def test_workers_of_a_secure_cluster_share_its_tables(own_cluster):
    cluster = own_cluster(brokers=1, secure=True, portals=1, lakes=2, settings=PROMPT | {"myelin.portal.password.cost": 4})
    account = Account(cluster.node("portal", 1)["portal"], "ann@example.com", authorities=str(cluster.directory / "ca.pem"))
    answered(account.post("tenants", {"name": "shop"}), 201)
    topics = [answered(account.post("tenants/shop/topics", {"name": f"orders-{number}", "partitions": 1}), 201)["name"]
              for number in range(12)]
    tables, producer = [Table(account, topic) for topic in topics], Producer(cluster.client)
    for count in (1, 2):
        for topic in topics:
            producer.produce(topic, "paid")
        assert producer.flush(PATIENCE) == 0
        for table in tables:
            table.until(state="current", records=count)
        cluster.stop("lake", count)
