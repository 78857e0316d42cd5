# SPDX-License-Identifier: Apache-2.0
"""A query sees every record that was committed before it began, with a table or without one."""

import json
import random
import time
from concurrent.futures import ThreadPoolExecutor, wait
from contextlib import ExitStack, closing
from datetime import datetime
from decimal import Decimal
from pathlib import Path

import psycopg
import pytest

from harness import links
from harness.lake.schemas import Story
from harness.lake.workers import PROMPT, Table, Worker, produce, sql
from harness.marks import long
from harness.portal.api import Portal
from harness.portal.command_line import Tool
from harness.portal.regions import LinkedPortal
from harness.portal.tenant_clients import Team, answered
from harness.producer import Producer
from harness.registry import Registry, record
from harness.waiting import PATIENCE, briefly, until

RECORD_COUNT_MAX = 2_000
PORTAL_SETTINGS = PROMPT | {"myelin.sql.tail.records": RECORD_COUNT_MAX, "myelin.sql.timeout.ms": 120_000}
DAY = 86_400
VALUES = [1, -7, 2.5, 1e-20, 2**63, "n/a", "2027-01-05", "2027-01-05T08:00:00Z", True, None, [1], [0.5], {"a": 1}, {"a": "x"}]


def rows(team, query):
    answer = sql(team.account, query)
    assert "warnings" not in answer, answer["warnings"]
    return answer["rows"]


def everything(team, name):
    """The columns that do not depend on a table's secret, with their types and values."""
    answer = team.account.post("sql", {"query": f"FROM {name} ORDER BY _partition, _offset"}).json(parse_float=Decimal)
    assert "rows" in answer, answer
    columns = {name: (kind, values) for name, kind, *values in zip(answer["columns"], answer["types"], *answer["rows"], strict=True)}
    return {name: column for name, column in columns.items() if name not in ("_key_hash", "_subject_hashes")}, answer.get("warnings")


def connect(portal, team):
    (home,) = team.get("environments")["items"]
    token = team.account.session.headers["authorization"].removeprefix("Bearer ")
    return closing(psycopg.connect(host="127.0.0.1", port=portal.node.sql_port, dbname=home["name"], user=team.account.email, password=token))


def test_each_count_has_the_record_before_it_without_a_table_and_across_commits(portal):
    team, count = Team(portal, "shop"), 0
    topic, producer = team.topic("orders", partitions=3), Producer(portal.node.client)

    def write_and_count():
        nonlocal count
        count += 1
        producer.produce(topic, json.dumps({"n": count}), partition=count % 3)
        assert producer.flush(PATIENCE) == 0
        assert rows(team, f"SELECT count(*), sum(n) FROM {topic}") == [[count, count * (count + 1) // 2]]

    assert rows(team, f"SELECT count(*) FROM {topic}") == [[0]] and rows(team, "SHOW TABLES") == [[topic]]
    for _ in range(5):
        write_and_count()
    assert sql(team.account, f"FROM {topic}")["tables"][0]["scannedBytes"] > 0
    sql(Team(portal, "other").account, f"FROM {topic}", 403)
    table, sizes = Table(team.account, topic, infer=True), {0}
    until(lambda: write_and_count() or sizes.add(table.describe()["records"]) or len(sizes) > 2)


def test_a_tail_that_widens_a_column_of_the_table_gives_exact_answers(portal):
    team = Team(portal, "shop")
    topic = team.topic("prices", partitions=1)
    produce(portal.node.bootstrap, topic, ['{"id": 1, "n": 9007199254740993, "box": {"n": 1}}'])
    table = Table(team.account, topic, lag_seconds=DAY, infer=True)
    table.until(records=1)
    produce(portal.node.bootstrap, topic, ['{"id": 2, "n": 0.5, "box": {"n": 0.5}}'])
    assert rows(team, f"SELECT sum(n)::VARCHAR, sum(box.n)::DOUBLE FROM {topic}") == [["9007199254740993.5000", 1.5]]
    produce(portal.node.bootstrap, topic, ['{"id": 3, "n": "n/a"}'])
    assert rows(team, f"SELECT sum(id) FROM {topic}") == [[6]] and table.describe()["records"] == 1
    # Only the worker can give the earlier rows their text.
    assert rows(team, f"SELECT n FROM {topic} ORDER BY id") == [["9007199254740993"], ["0.5"], ["n/a"]]
    assert "is text" in sql(team.account, f"SELECT max(n) FROM {topic}", 422)["detail"]


def test_a_long_topic_needs_a_bound_or_a_table_and_waits_for_a_table_far_behind(portal):
    team, count = Team(portal, "shop"), RECORD_COUNT_MAX + 1
    topic = team.topic("clicks", partitions=2)
    produce(portal.node.bootstrap, topic, count * ['{"n": 0}'], timestamp=1_700_000_000_000)
    produce(portal.node.bootstrap, topic, ['{"n": 1}', '{"n": 2}'])
    refusal = sql(team.account, f"SELECT count(*) FROM {topic}", 422)["detail"]
    assert "Bound _timestamp" in refusal and f"myelin table create {topic}" in refusal
    assert rows(team, f"SELECT sum(n), count(*) FROM {topic} WHERE _timestamp > now() - INTERVAL 1 HOUR") == [[3, 2]]
    sql(team.account, f"SELECT count(*) FROM {topic} WHERE _timestamp > now() - INTERVAL 1 HOUR OR n = 0", 422)
    table = Table(team.account, topic, lag_seconds=DAY, infer=True)
    table.until(state="current", records=count + 2)
    produce(portal.node.bootstrap, topic, count * ['{"n": 0}'])
    assert rows(team, f"SELECT count(*) FROM {topic}") == [[2 * count + 2]]


def test_a_quiet_period_of_a_long_topic_has_the_latest_columns_and_the_tool_creates_what_it_needs(portal, tmp_path):
    team, count = Team(portal, "shop"), RECORD_COUNT_MAX + 1
    topic, lately = team.topic("visits", partitions=1), "WHERE _timestamp >= now() - INTERVAL 1 HOUR"
    produce(portal.node.bootstrap, topic, ['{"early": 1}'] + count * ['{"n": 1}'], key="a", timestamp=1_700_000_000_000)
    assert rows(team, f"SELECT sum(n) FROM {topic} {lately}") == [[None]]
    assert ["n"] in rows(team, f"SELECT column_name FROM (DESCRIBE {topic})")
    assert f"myelin table create {topic}" in sql(team.account, f"SELECT early FROM {topic} {lately}", 422)["detail"]
    assert "lower bound" in sql(team.account, f"FROM {topic} WHERE _timestamp >= TIMESTAMPTZ '2023-11-14'", 422)["detail"]
    myelin = Tool(portal, team.account, tmp_path)
    assert f"the query reads {topic}" in myelin("sql", f"FROM {topic}", status=1)
    assert myelin.json("sql", "--create-table", f"SELECT sum(n) FROM {topic}")["rows"] == [[count]]
    assert myelin("sql", "--create-table", "--format", "csv", f"SELECT count(*) FROM {topic}_current").split()[1:] == ["1"]
    assert team.get(f"topics/{topic}/table")["current"]


@pytest.mark.long
def test_only_an_answer_in_json_comes_from_a_table_that_no_worker_brings_up_to_date():
    with ExitStack() as stack:
        portal = stack.enter_context(closing(Portal(**PORTAL_SETTINGS, **{"myelin.lake.concurrency": 0})))
        worker, team = stack.enter_context(closing(Worker(portal.node, PROMPT))).start(), Team(portal, "shop")
        topic = team.topic("clicks")
        produce(portal.node.bootstrap, topic, ['{"n": 0}'])
        Table(team.account, topic, infer=True).until(state="current", records=1)
        worker.kill()
        produce(portal.node.bootstrap, topic, (RECORD_COUNT_MAX + 1) * ['{"n": 0}'])
        answer = sql(team.account, f"SELECT count(*) FROM {topic}")
        assert answer["rows"] == [[1]] and "complete only until" in answer["warnings"][0]
        assert "would lack" in sql(team.account, f"SELECT count(*) FROM {topic}", 409, format="csv")["detail"]


def test_a_gap_is_refused_before_the_worker_has_seen_it(portal):
    team = Team(portal, "shop")
    topic = team.topic("trimmed", partitions=1)
    produce(portal.node.bootstrap, topic, ['{"n": 1}'], key="a")
    table = Table(team.account, topic, lag_seconds=DAY, infer=True)
    table.until(state="current", records=1)
    produce(portal.node.bootstrap, topic, ['{"n": 2}', '{"n": 4}'], key="a")
    portal.node.myelin("topic", "trim", topic, "--before", "2", "--yes")
    for name in (f"{topic}_current", topic):
        assert f"accept-loss {topic}" in sql(team.account, f"SELECT sum(n) FROM {name}", 409)["detail"]
    table.until(state="withheld")
    assert table.accept_flaws() == ["gap"] and sql(team.account, f"SELECT sum(n) FROM {topic}")["rows"] == [[5]]


def test_an_open_cursor_ends_with_a_mask_that_was_set_in_the_cluster(portal):
    team = Team(portal, "shop")
    topic = team.topic("people")
    produce(portal.node.bootstrap, topic, 3 * ['{"email": "ann@example.org"}'])
    with connect(portal, team) as connection:
        cursor = connection.cursor("people").execute(f"SELECT email FROM {topic}")
        assert cursor.fetchone() == ("ann@example.org",)
        portal.node.myelin("topic", "alter", topic, "--set=myelin.masked.fields=email", "--yes")
        with pytest.raises(psycopg.Error, match="mask"):
            cursor.fetchone()
        cursor.close()


def person(team, email):
    """A schema whose field `email` has these further members."""
    schema = json.loads(record(f"Person{team.name}", "name", "email"))
    schema["fields"][1] |= email
    return json.dumps(schema)


@pytest.mark.parametrize(("change", "is_own"), [("tag", False), ("alias", False), ("alias", True)])
def test_a_schema_that_masks_a_field_ends_a_cursor_and_a_kept_tail_but_that_of_another_topic_does_not(portal, change, is_own):
    team, registry = Team(portal, "shop"), Registry(portal.node.registry)
    topic, column = team.topic("people"), {"tag": "email", "alias": "mail"}[change]
    subject = topic + "-value" if is_own else f"org.example.Person{team.name}"
    masks = ["email?"] if change == "alias" else []
    answered(team.account.call("PATCH", f"topics/{topic}", {"maskedFields": masks}))
    number = registry.register(subject, record(f"Person{team.name}", "name", column))
    produce(portal.node.bootstrap, topic, 3 * [f"\0\0\0\0{chr(number)}\6ann\10ann@"])
    with connect(portal, team) as connection:
        cursor = connection.cursor("people").execute(f"SELECT {column} FROM {topic}")
        assert cursor.fetchone() == ("ann@",)
        registry.register(f"{team.name}.other-value", record(f"Other{team.name}", "name"))
        # The portal asks the cluster once a reader has paused.
        time.sleep(briefly(0.05))
        assert cursor.fetchone() == ("ann@",)
        registry.register(subject, person(team, {"aliases": ["mail"]} if masks else {"confluent:tags": ["PII"]}))
        time.sleep(briefly(0.05))
        with pytest.raises(psycopg.Error, match="mask"):
            cursor.fetchone()
        cursor.close()
    assert "ann@" not in str(rows(team, f"FROM {topic}"))


def table_with_an_alias(portal, **options):
    """Its column `mail` is `email` in a later version under another subject. The topic gets no further record."""
    team, registry = Team(portal, "shop"), Registry(portal.node.registry)
    topic, subject = team.topic("people"), f"org.example.Person{team.name}"
    number = registry.register(subject, record(f"Person{team.name}", "name", "mail"))
    registry.register(subject, person(team, {"aliases": ["mail"]}))
    produce(portal.node.bootstrap, topic, [f"\0\0\0\0{chr(number)}\6ann\10ann@"], key="a")
    table = Table(team.account, topic, **options)
    table.until(state="current", records=1)
    return team, topic, table


def expect_mask_by_alias(team, topic, table):
    answered(team.account.call("PATCH", f"topics/{topic}", {"maskedFields": ["email?"]}))
    table.until(state="current")
    assert table.load().scan().to_arrow().column_names[:2] == ["name", "_partition"]
    assert rows(team, f"SELECT name FROM {topic}") == [["ann"]]


def test_a_new_mask_takes_the_column_of_an_alias_under_another_subject(portal):
    expect_mask_by_alias(*table_with_an_alias(portal))


@pytest.mark.long
def test_schemas_mask_a_table_that_has_not_listed_them_and_a_state_that_no_worker_keeps():
    with ExitStack() as stack:
        portal = stack.enter_context(closing(Portal(**PORTAL_SETTINGS, **{"myelin.lake.concurrency": 0})))
        worker = stack.enter_context(closing(Worker(portal.node, PROMPT))).start()
        team, topic, table = table_with_an_alias(portal, current=True)
        worker.kill()
        file = Path(table.load().metadata_location.removeprefix("file://"))
        assert "myelin.used-schemas" in file.read_text()
        file.write_text(file.read_text().replace("myelin.used-schemas", "myelin.unknown-data"))
        worker.start()
        expect_mask_by_alias(team, topic, table)

        table.until_served()
        worker.kill()
        schema = json.loads(person(team, {"aliases": ["mail"]}))
        schema["fields"][0]["confluent:tags"] = ["PII"]
        Registry(portal.node.registry).register(f"org.example.Person{team.name}", json.dumps(schema))
        assert "new mask" in sql(team.account, f"FROM {topic}_current", 409)["detail"]


@pytest.mark.parametrize("suffix", ["-value", ".Person"])
def test_a_tag_holds_at_once_for_a_table_that_has_no_tail(portal, suffix):
    team, registry = Team(portal, "shop"), Registry(portal.node.registry)
    topic = team.topic("people")
    subject, schema = topic + suffix, json.loads(record(f"Person{team.name}", "name", "email"))
    number = registry.register(subject, json.dumps(schema))
    produce(portal.node.bootstrap, topic, [f"\0\0\0\0{chr(number)}\6ann\10ann@"])
    Table(team.account, topic).until(state="current", records=1)
    assert rows(team, f"SELECT email FROM {topic}") == [["ann@"]]
    schema["fields"][1]["confluent:tags"] = ["PII"]
    registry.register(subject, json.dumps(schema))

    def is_served():
        answer = team.account.post("sql", {"query": f"FROM {topic}"})
        assert answer.status_code in (200, 409) and "ann@" not in answer.text, answer.text
        return answer.ok

    until(is_served)


@pytest.mark.parametrize("kind", ["topic", "table", "copy"])
def test_an_erasure_that_is_ordered_at_the_cluster_ends_a_cursor_before_its_next_part(portal, kind):
    team = Team(portal, "shop")
    topic = origin = team.topic("people", settings={"myelin.erasure.subject": "key"})
    if kind == "copy":
        topic = f"{team.name}.copy"
        portal.node.myelin("topic", "create", topic, f"--set=myelin.copy.of=archive:{origin}")
    produce(portal.node.bootstrap, topic, ['{"name": "ann"}'], key="ann")
    if kind == "table":
        Table(team.account, topic, infer=True).until(records=1)
    with connect(portal, team) as connection, ThreadPoolExecutor() as pool:
        cursor = connection.cursor("people").execute(f"SELECT repeat(name, 10) FROM {topic}, range(60000)")
        assert cursor.fetchone()
        order = pool.submit(links.tool, portal.node, "erase", "start", "--topic", origin, "--subject", "ann", "--yes")
        with pytest.raises(psycopg.Error, match="erasure|rewritten"):
            # A reader that paused would have the portal ask the cluster for that reason alone.
            while not wait([order], briefly(0.002)).done:
                cursor.fetchone()
            cursor.fetchall()
        order.result()
        cursor.close()
    answer = team.account.post("sql", {"query": f"SELECT count(*) FROM {topic}"})
    assert answer.json()["rows"] == [[0]] if answer.ok else kind == "table" and answer.status_code == 409, answer.text


@pytest.mark.long
def test_a_paused_mirror_is_complete_only_until_its_link_was():
    def ask():
        answer = portal.administrator.post("sql", {"query": f"SELECT count(*) FROM {topic}"}, params={"environment": "overseas"})
        moment = answer.ok and answer.json()["tables"][0].get("completeUntil")
        return (answer.json()["rows"], datetime.fromisoformat(moment).timestamp()) if moment else (None, 0)

    with closing(LinkedPortal()) as portal:
        topic = Team(portal, "shop").topic("everywhere")
        produce(portal.node.bootstrap, topic, ['{"n": 1}'])
        portal.link()
        assert until(lambda: ask()[0]) == [[1]]
        portal.overseas.myelin("link", "pause", "home")
        paused = time.time()
        produce(portal.node.bootstrap, topic, ['{"n": 2}'])
        assert 0 < ask()[1] <= paused
        written = time.time()
        portal.overseas.myelin("link", "resume", "home")
        assert until(lambda: (answer := ask())[1] > written and answer[0]) == [[2]]


def test_an_export_of_a_table_and_its_tail_has_whole_rows(portal):
    team, count = Team(portal, "shop"), RECORD_COUNT_MAX // 2
    topic = team.topic("notes")
    produce(portal.node.bootstrap, topic, [json.dumps({"n": number}) for number in range(count)])
    Table(team.account, topic, lag_seconds=DAY, infer=True).until(records=count)
    produce(portal.node.bootstrap, topic, [json.dumps({"n": number}) for number in range(count, 2 * count)])
    export = team.account.post("sql", {"query": f"SELECT n, repeat('x', 5000) FROM {topic}"}, params={"format": "csv"})
    assert sorted(export.text.splitlines()[1:]) == sorted(f"{number},{5000 * 'x'}" for number in range(2 * count))


def test_a_name_means_one_topic_or_none(portal):
    team = Team(portal, "shop")
    first, name = team.topic("a-b"), f"{team.name}.a_b"
    produce(portal.node.bootstrap, first, ['{"n": 1}'])
    assert rows(team, f"SELECT n FROM {name}") == [[1]]
    second = team.topic("a_b")
    produce(portal.node.bootstrap, second, ['{"n": 2}'])
    assert first in sql(team.account, f"FROM {name}", 409)["detail"] and rows(team, "SHOW TABLES") == []
    assert first in answered(team.account.call("PUT", f"topics/{second}/table", {}), 422)["detail"]
    answered(team.account.call("PUT", f"topics/{second}/table", {"name": "later", "infer": True}))
    assert rows(team, f"SELECT a.n, b.n AS m FROM {name} a, {team.name}.later b") == [[1, 2]]


def test_only_a_table_settles_a_name_that_a_topic_shares_with_a_state(portal):
    team = Team(portal, "shop")
    stock, rates = team.topic("stock"), team.topic("rates")
    produce(portal.node.bootstrap, stock, ['{"n": 1}'], key="a")
    assert rows(team, f"SELECT n FROM {stock}_current") == [[1]]
    for name in ("stock_current", "rates_current", "alone_current"):
        produce(portal.node.bootstrap, team.topic(name), ['{"n": 2}'])
    assert rows(team, "SHOW TABLES") == [[f"{team.name}.alone_current"], [rates], [stock]]
    assert rows(team, f"SELECT n FROM {team.name}.alone_current") == [[2]]
    assert f"myelin table create {rates}_current --name rates_current" in sql(team.account, f"FROM {rates}_current", 409)["detail"]
    assert "current state" in answered(team.account.call("PUT", f"topics/{rates}_current/table", {}), 422)["detail"]
    answered(team.account.call("PUT", f"topics/{rates}_current/table", {"name": "rates_current", "infer": True}))
    assert rows(team, f"SELECT n FROM {rates}_current") == [[2]]
    answered(team.account.call("PUT", f"topics/{stock}_current/table", {"name": "later", "infer": True}))
    assert f"myelin table create {stock} --current" in sql(team.account, f"FROM {stock}_current", 409)["detail"]
    Table(team.account, stock, current=True, infer=True)
    assert rows(team, f"SELECT a.n, b.n AS m FROM {stock}_current a, {team.name}.later b") == [[1, 2]]


def test_dead_letters_have_the_present_masks_of_their_origin(portal):
    team = Team(portal, "shop")
    origin, letters = team.topic("orders"), team.topic("letters")
    produce(portal.node.bootstrap, letters, ['{"email": "ann@example.org"}'], headers={"__connect.errors.topic": origin})
    assert "ann@" in str(rows(team, f"FROM {letters}"))
    answered(team.account.call("PATCH", f"topics/{origin}", {"maskedFields": ["email"]}))
    assert "ann@" not in str(sql(team.account, f"FROM {letters}"))


@pytest.mark.parametrize("seed", [1, *long(2, 3, 4, 5)])
def test_the_tail_gives_what_the_table_gives_later(portal, seed):
    team, chance, node = Team(portal, "shop"), random.Random(seed), portal.node
    plain, masked, avro = (team.topic(name, partitions=1) for name in ("plain", "masked", "avro"))
    answered(team.account.call("PATCH", f"topics/{masked}", {"maskedFields": ["email"]}))
    story = Story(seed, "avro")
    producer = Producer(node.client | {"transactional.id": team.name})
    producer.init_transactions(PATIENCE)
    kinds, count = {f"f{number}": chance.sample(VALUES, 2) for number in range(12)}, 0
    for step in range(4):
        commits = step != 1
        producer.begin_transaction()
        for _ in range(5):
            record = {name: chance.choice(values[:step // 2 + 1]) for name, values in kinds.items()} | {"email": "ann@example.org"}
            value = json.dumps(record) if chance.random() < 0.9 else "no JSON"
            for topic in (plain, masked):
                producer.produce(topic, value, "ann@example.org", headers={"to": "ann@example.org"})
        assert producer.flush(PATIENCE) == 0
        producer.commit_transaction(PATIENCE) if commits else producer.abort_transaction(PATIENCE)
        count += 5 * commits
        # The markers follow the answer to the producer.
        for topic in (plain, masked):
            until(lambda topic=topic, count=count: sql(team.account, f"SELECT count(*) FROM {topic}")["rows"] == [[count]])
    story.produce(node.bootstrap, node.registry, avro, 0)
    for topic in (plain, masked, avro):
        from_tail = everything(team, topic)
        assert topic != masked or "ann@" not in str(from_tail)
        Table(team.account, topic, infer=topic != avro).until(state="current", records=len(from_tail[0]["_offset"][1]))
        assert everything(team, topic) == from_tail


@pytest.mark.long
def test_a_thousand_counts_are_right_across_commits_compaction_an_erasure_and_a_killed_worker():
    with ExitStack() as stack:
        portal = stack.enter_context(closing(Portal(**{"myelin.lake.concurrency": 0, "log.cleaner.backoff.ms": 500})))
        worker, node = stack.enter_context(closing(Worker(portal.node, PROMPT))).start(), portal.node
        team, producer = Team(portal, "shop"), Producer(node.client)
        settings = {"myelin.erasure.subject": "key", "cleanup.policy": "compact"}
        tabled, bare = topics = [team.topic(name, partitions=2, settings=settings) for name in ("tabled", "bare")]
        table = Table(team.account, tabled, infer=True)
        expected = {topic: [] for topic in topics}

        def write(number, key):
            for topic in topics:
                producer.produce(topic, json.dumps({"n": number}), key, partition=number % 2)
                expected[topic].append(number)
            assert producer.flush(PATIENCE) == 0

        def check(topic):
            assert rows(team, f"SELECT count(*), sum(n) FROM {topic}") == [[len(expected[topic]), sum(expected[topic])]]

        def compact():
            """A table keeps the record that compaction replaces."""
            write(2_002, "person2")
            table.until(records=len(expected[tabled]))
            for topic in topics:
                node.myelin("topic", "alter", topic, "--set=segment.ms=100", "--set=min.cleanable.dirty.ratio=0.01", "--yes")

            def is_compacted():
                write(number := 4_000 + 2 * len(expected[bare]), f"person{number}")
                return all('{"n": 2}' not in node.myelin("topic", "consume", topic).stdout for topic in topics)

            until(is_compacted)
            expected[bare].remove(2)
            for topic in topics:
                node.myelin("topic", "alter", topic, "--set=segment.ms=86400000", "--yes")

        for number in range(1_000):
            write(number, f"person{number}")
            if number == 250:
                compact()
            if number == 500:
                for topic in topics:
                    order = answered(team.account.post("erasures", {"topic": topic, "subjects": ["person499"]}), 202)
                    expected[topic].remove(499)
                    until(lambda order=order: team.get(f"erasures/{order['id']}")["stage"] == "certified")
                table.until(state="current")
            if number == 700:
                worker.kill()
            if number == 850:
                worker.start()
            for topic in topics:
                check(topic)
        table.until(records=len(expected[tabled]))
        check(tabled)
