# SPDX-License-Identifier: Apache-2.0
"""Once an aggregate has caught up, its output equals the same SELECT over all its input (docs/reference/derived-topics.md)."""

import json
import math
import os
import random
import secrets
import signal
import time
from collections.abc import Callable, Iterable
from contextlib import ExitStack, closing
from pathlib import Path
from threading import Event

import pytest

from harness import links
from harness.chance import choose_seed
from harness.lake.workers import PROMPT, Worker, produce
from harness.portal.api import Portal
from harness.portal.regions import SitePortal
from harness.portal.tenant_clients import Team, answered
from harness.restoring import QUICK, TIERED, Platform
from harness.waiting import briefly, until
from lake.derived import Derived, Row, Source, committed, run_once

# `make nightly` asks for more.
KILLS = int(os.environ.get("MYELIN_KILLS", "6"))
PORTAL_SETTINGS = {"myelin.sql.timeout.ms": 120_000, "myelin.lake.derived.max.groups": 1_000}
STOCK = "SELECT store, sum(qty) AS units FROM (SELECT store, qty FROM {deliveries} UNION ALL SELECT store, -qty FROM {sales}) GROUP BY ALL"


class Shop:
    """A team with two topics of plain JSON."""

    def __init__(self, team: Team) -> None:
        self.team = team
        self.topics = {name: team.topic(name, partitions=3) for name in ("deliveries", "sales")}
        self.writer = team.application("till")

    def write(self, name: str, rows: Iterable[Row]) -> None:
        assert not self.writer.write(self.topics[name], [{"value": json.dumps(row), "partition": number % 3} for number, row in enumerate(rows)])

    def derive(self, name: str, query: str) -> Derived:
        return Derived(self.team, name, query.format(**self.topics))


@pytest.fixture
def shop(portal: Portal) -> Shop:
    return Shop(Team(portal, "shop"))


def rome(quantity: float) -> list[Row]:
    return [{"store": "Rome", "qty": quantity}]


@pytest.mark.long
def test_a_backlog_gives_no_false_alert_and_a_row_is_written_only_when_it_changes(shop: Shop) -> None:
    shop.write("sales", rome(1) * 60_000)
    shop.write("deliveries", rome(1) * 60_020 + [{"store": "Oslo", "qty": 3}])
    low = shop.derive("low", STOCK + " HAVING units < 10")
    low.has({"Oslo": {"store": "Oslo", "units": 3}})
    shop.write("sales", rome(15))
    low.records(2)
    # The worker loads its groups again, and the column widens.
    low.post("pause")
    low.post("resume")
    shop.write("sales", rome(0))
    shop.write("deliveries", rome(0.5))
    low.records(3)
    shop.write("deliveries", rome(10))
    assert [(record.key(), record.value() and json.loads(record.value())["units"]) for record in low.records(4)] == [
        (b"Oslo", 3), (b"Rome", 5), (b"Rome", 5.5), (b"Rome", None)]


def test_it_keeps_avro_joins_a_lookup_and_counts_no_dead_letter(shop: Shop) -> None:
    stores = Source(shop.team, "stores", {"store": "string", "region": "string"})
    stores.write([{"store": "Rome", "region": "south"}])
    orders = Source(shop.team, "orders", {"store": "string", "cents": "string"}, partitions=2)
    # Too old to wait for a match, and too new for retention.
    earlier = int(time.time() - 60) * 1_000
    orders.write([{"store": "Rome", "cents": cents} for cents in ("5", "many", "7")] + [{"store": "Oslo", "cents": "9"}], timestamp=earlier)
    query = f"SELECT region, sum(cents::INT) AS cents FROM {orders.topic} JOIN {stores.lookup(1)} USING (store) GROUP BY region"
    totals = Derived(shop.team, "totals", query)
    totals.has({"south": {"region": "south", "cents": 12}})
    assert totals.records(1)[0].value()[0] == 0
    assert sorted(dict(letter.headers())["myelin.dead.letter.error"] for letter in totals.letters(2)) == [b"ConversionError", b"NoMatch"]


def test_it_stops_at_the_limit_of_groups(shop: Shop) -> None:
    shop.write("sales", [{"id": number} for number in range(1_000)])
    counts = shop.derive("counts", "SELECT id, count(*) AS n FROM {sales} GROUP BY id")
    counts.records(1_000)
    shop.write("sales", [{"id": 1_000}])
    assert f"myelin flink script {counts.topic}" in counts.reaches("stopped")["cause"]
    assert len(counts.latest()) == 1_000


def test_a_damaged_state_stops_it_and_a_replay_repairs_it(portal: Portal, shop: Shop) -> None:
    shop.write("sales", rome(2))
    sold = shop.derive("sold", "SELECT store, sum(qty) AS units FROM {sales} GROUP BY store")
    sold.has({"Rome": {"store": "Rome", "units": 2}})
    sold.post("pause")
    links.produce(portal.node, f"{sold.topic}-state", [("Oslo", '{"v0":"Oslo","v1":99}')])
    shop.write("sales", rome(3))
    sold.post("resume")
    assert "myelin derived replay" in sold.reaches("stopped")["cause"]
    sold.post("replay", {})
    sold.has({"Rome": {"store": "Rome", "units": 5}})


class Model:
    """Random queries on random records, and DuckDB's answers to them."""

    GROUPS = ("store", "sku", "sku % 3", "qty > 4", "upper(left(store, 2))", "epoch(time_bucket(INTERVAL 5 MINUTES, sold::TIMESTAMPTZ))::BIGINT")
    TOTALS = (
        "count(*)", "count(price)", "count_if(qty > 2)", "sum(qty)", "sum(qty * price)", "avg(qty)", "avg(price)", "min(store)", "max(price)",
        "arg_max(sku, id)", "arg_min(store, id)", "bool_and(qty > 0)", "bool_or(price > 9)", "stddev(qty)", "approx_count_distinct(sku)",
        "sum(qty) FILTER (sku < 5)", "max(qty) - min(qty)", "coalesce(sum(price) / nullif(sum(qty), 0), 0)")
    SOURCES = (
        "{sales}", "(FROM {sales} WHERE qty <> 3)",
        "(SELECT id, store, sku, qty, price, sold FROM {deliveries} UNION ALL SELECT id, store, sku, -qty, price, sold FROM {sales})")

    def __init__(self, shop: Shop, seed: int, query_count: int) -> None:
        self.shop, self.chance, self.count = shop, random.Random(seed), 0
        self.write()
        self.queries = {query: shop.derive(f"totals{number}", query) for number, query in enumerate({self._query(): 0 for _ in range(query_count)})}

    def _query(self) -> str:
        chance = self.chance
        groups = [f"{group} AS g{number}" for number, group in enumerate(chance.sample(self.GROUPS, chance.choice([0, 1, 1, 2, 2])))]
        totals = [f"{total} AS t{number}" for number, total in enumerate(chance.sample(self.TOTALS, chance.randint(1, 5)))]
        having = chance.choice(["", "", " HAVING count(*) % 2 = 0", " HAVING sum(qty) < 40"])
        return f"SELECT {', '.join(groups + totals)} FROM {chance.choice(self.SOURCES)}{' GROUP BY ALL' if groups else ''}{having}"

    def _record(self) -> Row:
        chance = self.chance
        self.count += 1
        return {"id": self.count, "store": chance.choice(["Rome", "Oslo", "New York", "Köln/Süd", "", None]), "sku": chance.randrange(12),
                "qty": chance.randrange(9), "price": chance.choice([None, chance.randrange(1_200) / 100 + 0.25]),
                "sold": f"2027-01-09T10:{chance.randrange(60):02}:00Z"}

    def write(self) -> None:
        for name in self.shop.topics:
            self.shop.write(name, [self._record() for _ in range(self.chance.randint(30, 200))])

    def check(self, folder: Path) -> None:
        def order(row: Row) -> str:
            return str([value for name, value in row.items() if name.startswith("g")])

        def is_close(found: object, expected: object) -> bool:
            # DuckDB's shell prints a sum of integers as text.
            is_number = isinstance(found, int | float) and not isinstance(found, bool) and expected is not None
            return math.isclose(found, float(expected), rel_tol=1e-9, abs_tol=1e-9) if is_number else found == expected

        records = {name: [json.loads(one.value()) for one in committed(self.shop.writer, topic)] for name, topic in self.shop.topics.items()}
        for query, derived in self.queries.items():
            expected = sorted(run_once(query, folder, **records), key=order)

            def agrees(derived: Derived = derived, expected: list[Row] = expected) -> bool:
                found = sorted(derived.latest().values(), key=order)
                return len(found) == len(expected) and all(
                    is_close(row[name], value) for row, other in zip(found, expected, strict=True) for name, value in other.items())
            until(agrees, query, lambda derived=derived, expected=expected: (expected, derived.latest(), derived.show()))


def test_random_queries_equal_one_run_over_the_whole_input(shop: Shop, tmp_path: Path) -> None:
    model = Model(shop, choose_seed(), query_count=4)
    for _ in range(2):
        model.write()
        model.check(tmp_path)


@pytest.mark.long
def test_so_they_do_after_kills_of_workers_and_brokers_and_a_failover(own_site: Callable[..., links.Site], tmp_path: Path) -> None:
    settings = QUICK | PORTAL_SETTINGS
    old, new = own_site("eu-west", settings=settings | {"myelin.lake.concurrency": 0}), own_site("eu-north", settings=settings)
    with ExitStack() as stack:
        shop = Shop(Team(SitePortal(old), "shop"))
        workers = [stack.enter_context(closing(Worker(old, PROMPT | PORTAL_SETTINGS))).start() for _ in range(2)]
        model = Model(shop, choose_seed(is_new="MYELIN_KILLS" in os.environ), query_count=10)
        readers = [derived.reader for derived in model.queries.values()]
        links.link(new, old, "dr", "shop*", "--portal")
        model.check(tmp_path)
        for number in range(KILLS):
            model.write()
            # The next rounds have come to some step by then.
            Event().wait(briefly(model.chance.uniform(0, 0.3)))
            victim = old if number % 3 == 2 else model.chance.choice(workers)
            if number % 3 == 1:
                # It wakes as a zombie, after the other worker has taken over.
                victim.process.send_signal(signal.SIGSTOP)
                try:
                    model.write()
                    model.check(tmp_path)
                finally:
                    victim.process.send_signal(signal.SIGCONT)
                model.write()
            victim.restart(kill=True)
        model.check(tmp_path)

        until(lambda: new.myelin("link", "drill", "dr", check=False).returncode == 0)
        model.write()
        # The mirrors of state and output end wherever they have got to.
        until(lambda: all(links.ends(new, topic) == links.ends(old, topic) for topic in shop.topics.values()))
        old.kill()
    new.myelin("link", "failover", "dr", "--yes")
    SitePortal(new).serve([shop.team], [shop.writer, *readers])
    model.write()
    model.check(tmp_path)


@pytest.mark.long
def test_totals_and_their_table_continue_after_a_restore_that_loses_the_lake(tmp_path: Path) -> None:
    (tmp_path / "key").write_text(secrets.token_hex(32))
    settings = QUICK | PROMPT | {"myelin.store.url": f"file://{tmp_path}/store", "myelin.snapshot.key.file": tmp_path / "key"}
    with closing(Platform(settings=settings).start()) as lost, closing(Platform(settings=settings)) as node:
        team = Team(lost, "shop")
        sales = team.topic("sales", settings=TIERED)
        produce(lost.bootstrap, sales, ['{"store": "Rome", "qty": 2}'])
        sold = Derived(team, "sold", f"SELECT store, sum(qty) AS units FROM {sales} GROUP BY store")
        sold.reaches("running")
        answered(team.account.call("PUT", f"topics/{sold.topic}/table", {"lagSeconds": 1, "current": True}))
        until(lambda: team.account.get(f"topics/{sold.topic}/table").json().get("records") == 1, "the table has a file", sold.show)
        # The restored state is behind the restored input.
        lost.myelin("tier", "flush")
        produce(lost.bootstrap, sales, ['{"store": "Rome", "qty": 3}'])
        lost.myelin("tier", "flush", sales)
        lost.myelin("cluster", "snapshot")
        lost.kill()

        node.start()
        until(lambda: node.myelin("cluster", "restore", "--yes", check=False).returncode == 0, "the lost node's lease has ended")
        team.account.url = f"http://127.0.0.1:{node.portal_port}/api/v1"
        produce(node.bootstrap, sales, ['{"store": "Rome", "qty": 4}'])

        def answer() -> Row:
            return team.account.post("sql", {"query": f"FROM {sold.topic}"}).json()
        until(lambda: answer().get("rows") == [["Rome", 9]], facts=lambda: (answer(), sold.show()))
