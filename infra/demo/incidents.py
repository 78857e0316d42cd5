# SPDX-License-Identifier: Apache-2.0
"""Five things that go wrong for the made-up marketing team in its first month. docs/start/tour.md has the cures."""

import json
import time
from collections.abc import Callable
from contextlib import closing

from company import Company
from confluent_kafka import Consumer, Producer
from programs import Client

TOPICS = {
    "coupons": "Coupons that the mailer sends to customers",
    "clicks": "Each click in the newsletter",
    "sign-ups": "Readers who have signed up for the newsletter"}
QUOTA_BYTES_PER_SECOND = 8_192
POISON_NUMBER = 4
RESTART_SECONDS = 10
# The portal takes three minutes with records for a rhythm.
SIGN_UP_SECONDS = 190
# librdkafka would print each refusal.
SILENT = {"log_level": 0}


def stage(company: Company) -> None:
    for name, description in TOPICS.items():
        company.create("topics", f"marketing.{name}", {"description": description, "partitions": 1})
    for name in PROGRAMS:
        company.keys[name] = company.create("applications", name, {})
    company.administrator.call("PUT", "tenants/marketing/quota", {"producedBytesPerSecond": QUOTA_BYTES_PER_SECOND})
    company.create("alerts", "marketing.late-coupons", {"measure": "lag", "target": "marketing.mailer", "threshold": "1m"})


def campaign(client: Client) -> None:
    producer = client.producer()
    for number in client.ticks(0.2, at_once=2 * POISON_NUMBER):
        coupon = {"coupon": f"C-{number:04}", "percent": "ten" if number == POISON_NUMBER else 10}
        producer.produce("marketing.coupons", json.dumps(coupon))
        producer.poll(0)


def mailer(client: Client) -> None:
    """A poison record: it crashes on a coupon whose discount is no number, and is restarted again and again."""
    while not client.stopping.is_set():
        with closing(client.consumer("marketing.coupons", commits=False)) as consumer:
            while not client.stopping.is_set():
                if (message := consumer.poll(0.5)) is None or message.error():
                    continue
                if not isinstance(json.loads(message.value() or b"{}").get("percent"), int):
                    break
                consumer.commit(message=message)
            # The crash takes a moment, in which the group still has its member.
            client.stopping.wait(RESTART_SECONDS)
        client.stopping.wait(RESTART_SECONDS)


def reports(client: Client) -> None:
    """A wrong password."""
    producer = Producer(client.config | SILENT | {"sasl.password": "last-years-password"})
    for _ in client.ticks(1):
        producer.poll(0)


def segments(client: Client) -> None:
    """A missing grant: it reads another team's topic, and works as soon as that team has approved."""
    while not client.stopping.is_set():
        with closing(Consumer(client.config | SILENT | {"group.id": client.name})) as consumer:
            consumer.subscribe(["fulfilment.orders"])
            while not client.stopping.is_set() and not any(message.error() for message in consumer.consume(1_000, 0.5)):
                pass
        client.stopping.wait(RESTART_SECONDS)


def tracker(client: Client) -> None:
    """A throttled producer: since its last release, it sends the whole page with each click."""
    producer = Producer(client.config | SILENT | {"client.id": "click-tracker", "compression.type": "none"})
    for number in client.ticks(2):
        if len(producer) < 10:
            producer.produce("marketing.clicks", json.dumps({"click": number, "page": "<p>Offer</p>" * 1_000}))
        producer.poll(0)


def sign_up_form(client: Client) -> None:
    """A silent source: it writes steadily, and then hangs."""
    producer, end = client.producer(), time.monotonic() + SIGN_UP_SECONDS
    for number in client.ticks(1):
        if time.monotonic() < end:
            producer.produce("marketing.sign-ups", json.dumps({"reader": number}))
        producer.poll(0)


PROGRAMS: dict[str, Callable[[Client], None]] = {
    "marketing.campaign": campaign, "marketing.mailer": mailer, "marketing.reports": reports, "marketing.segments": segments,
    "marketing.tracker": tracker, "marketing.sign-up-form": sign_up_form}
