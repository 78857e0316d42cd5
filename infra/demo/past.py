# SPDX-License-Identifier: Apache-2.0
"""Gives the retailer its made-up past.

The node runs for a moment on each day on which a team joined, and the people do that day's work through the API. Only
the broker's reports between those days are made up. The portal computes every figure from them, as it always does.
"""

import itertools
import sys
import time
from contextlib import closing
from datetime import UTC, datetime, timedelta
from typing import Any

import usage
from company import CALL_SECONDS_MAX, RETAILER, Company, joined
from confluent_kafka import OFFSET_BEGINNING, Consumer, TopicPartition
from standalone import Standalone

DAYS_AGO = sorted({team["daysAgo"] for team in RETAILER["teams"].values()}, reverse=True)


def traffic(days_ago: int) -> dict[str, Any]:
    return {
        topic: flow | {"readers": [reader for reader in flow["readers"] if joined(reader) >= days_ago]}
        for topic, flow in RETAILER["traffic"].items() if days_ago > flow.get("endedDaysAgo", 0)}


def await_adoption(node: Standalone, since: datetime) -> None:
    """A job stores the month's figures, which cannot be computed afterwards. Only the portal's topic tells when it has."""
    deadline = time.monotonic() + CALL_SECONDS_MAX
    settings = {"group.id": "demo", "enable.auto.commit": False, "fetch.wait.max.ms": 50, "log_level": 3}
    with closing(Consumer(settings | {"bootstrap.servers": node.address("kafka")})) as consumer:
        consumer.assign([TopicPartition("_portal", 0, OFFSET_BEGINNING)])
        while time.monotonic() < deadline:
            row = consumer.poll(0.1)
            if row and row.key() == f"adoption-month/{since:%Y-%m}".encode() and row.timestamp()[1] >= since.timestamp() * 1_000:
                return
    sys.exit(f"the portal has stored no figures for {since:%Y-%m}:\n{node.log()}")


def live_through(node: Standalone, company: Company) -> None:
    # Far from midnight, so that a day's work stays in its day.
    morning = datetime.now(UTC).replace(hour=8, minute=59, second=0, microsecond=0)
    for days_ago, following in itertools.pairwise([*DAYS_AGO, 0]):
        moment, began = morning - timedelta(days=days_ago), time.monotonic()
        print(f"  {moment:%Y-%m-%d}  {', '.join(team for team in RETAILER['teams'] if joined(team) == days_ago)}", flush=True)
        with node.running(at=moment):
            company.work(node.address("portal"), days_ago, moment)
            partitions = node.partitions()
            if days_ago < DAYS_AGO[0]:
                await_adoption(node, moment)
        # The seconds of this start would be a lone point on the Cluster page.
        (node.data / "portal" / "history-production.bin").unlink(missing_ok=True)
        now = int(time.time())
        start = int(moment.timestamp() + time.monotonic() - began) + 1
        end = int((morning - timedelta(days=following)).timestamp()) - 1 if following else now
        usage.make_up(node.data, partitions, traffic(days_ago), start, end, now)
