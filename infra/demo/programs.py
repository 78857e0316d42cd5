# SPDX-License-Identifier: Apache-2.0
"""The applications of the made-up retailer. Each runs with its own key, as a real one would."""

import itertools
import json
import random
import time
from collections.abc import Callable, Iterator
from threading import Event
from typing import Any, NamedTuple

from confluent_kafka import Consumer, KafkaException, Message, Producer
from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.serialization import MessageField, SerializationContext

STORES = ["Ashford", "Bexley", "Carlow", "Dunmore", "Elgin", "Frome"]
CENTS = {"bread": 240, "milk": 119, "coffee": 689, "apples": 299, "cheese": 450, "kettle": 2999, "umbrella": 1250}
# A sold piece of these is replaced at once. The others come by lorry when they run low.
SLOW_SELLERS = ["kettle", "umbrella"]
LORRY_SECONDS = 20
LORRY_QUANTITY = 150
DOUBTFUL_REFUND_CENTS = 2500
# The tills begin with this many receipts of the last two days, so that the tour can ask about yesterday.
EARLIER_RECEIPT_COUNT = 300
EARLIER_MILLISECONDS = 2 * 24 * 3_600_000
CUSTOMERS = [f"{first} {last}" for first in ("Ada", "Bruno", "Chloé", "Dara", "Emil", "Farah")
             for last in ("Ashgrove", "Birchall", "Cedarholm", "Elmsworth", "Hazelmere")]
CUSTOMERS_TOPIC = "fulfilment.cdc.public.customers"

Value = dict[str, Any]


class Record(NamedTuple):
    topic: str
    key: bytes
    # None for a tombstone.
    value: Any


class Client:
    """Writes and reads Avro records with one application's key, until `stopping` is set."""

    def __init__(self, key: dict[str, Any], stopping: Event, exists: Callable[[str], bool]) -> None:
        self.name, self.stopping, self.exists = key["name"], stopping, exists
        self.config = key["clientConfig"] | {"log_level": 3}
        registry = SchemaRegistryClient(key["registryConfig"])
        self.serialize = AvroSerializer(registry, conf={"auto.register.schemas": False, "use.latest.version": True})
        self.deserialize = AvroDeserializer(registry)

    def producer(self, is_transactional: bool = False) -> Producer:
        config = self.config | {"linger.ms": 100, "enable.idempotence": True}
        return Producer(config | ({"transactional.id": self.name} if is_transactional else {}))

    def consumer(self, *topics: str, commits: bool = True) -> Consumer:
        consumer = Consumer(self.config | {
            "group.id": self.name, "group.protocol": "consumer", "auto.offset.reset": "earliest",
            "enable.auto.commit": commits})
        consumer.subscribe(list(filter(self.exists, topics)))
        return consumer

    def send(self, producer: Producer, topic: str, key: str | bytes, value: Value, partition: int = -1) -> None:
        producer.produce(topic, self.serialize(value, SerializationContext(topic, MessageField.VALUE)), key, partition)
        producer.poll(0)

    def batches(self, consumer: Consumer) -> Iterator[list[Record]]:
        """The records, up to half a second's worth at a time."""
        while not self.stopping.is_set():
            if messages := consumer.consume(1_000, 0.5):
                yield [self.decoded(message) for message in messages]
        consumer.close()

    def records(self, *topics: str) -> Iterator[Value]:
        for batch in self.batches(self.consumer(*topics)):
            yield from (record.value for record in batch)

    def decoded(self, message: Message) -> Record:
        if message.error():
            raise KafkaException(message.error())
        topic = str(message.topic())
        return Record(topic, message.key() or b"", self.deserialize(message.value(), SerializationContext(topic, MessageField.VALUE)))

    def ticks(self, per_second: float, at_once: int = 0) -> Iterator[int]:
        for number in itertools.count(1):
            if self.stopping.wait(0 if number <= at_once else random.expovariate(per_second)):
                return
            yield number


def now() -> int:
    return round(time.time() * 1_000)


def checkout(client: Client) -> None:
    """The tills. One of them has old software, which now and then sends JSON; the broker sets that aside."""
    producer = client.producer()
    for number in client.ticks(15, at_once=EARLIER_RECEIPT_COUNT):
        sold_at = now() - max(EARLIER_RECEIPT_COUNT - number, 0) * EARLIER_MILLISECONDS // EARLIER_RECEIPT_COUNT
        receipt: Value = {"receipt": f"R-{number:06}", "store": random.choice(STORES), "cents": 0}
        # The tour erases the first customer's card, which therefore never comes back.
        card = "card-0042" if number == 1 else random.choice([None, f"card-{random.randrange(100, 10_000):04}"])
        sign = -1 if random.random() < 0.04 else 1
        for article in random.sample(list(CENTS), random.randint(1, 4)):
            quantity = sign * random.randint(1, 3)
            line = {"article": article, "quantity": quantity, "cents": quantity * CENTS[article]}
            sale = receipt | line | {"loyaltyCard": card, "soldAt": sold_at}
            # Six hashed keys would leave some of the six partitions empty.
            client.send(producer, "tills.sales", receipt["store"], sale, STORES.index(receipt["store"]))
            receipt["cents"] += line["cents"]
        client.send(producer, "tills.receipts", receipt["store"], receipt)
        if number % 500 == 50:
            producer.produce("tills.sales", json.dumps({"receipt": receipt["receipt"], "article": "milk", "loyaltyCard": card}), "Frome")


def buyer(client: Client) -> None:
    """Has the shelves filled. It counts nothing: the query of inventory.low-stock says what is running out."""
    producer = client.producer()

    def deliver(store: str, article: str, quantity: int) -> None:
        client.send(producer, "inventory.deliveries", store, {"store": store, "article": article, "quantity": quantity, "deliveredAt": now()})

    for store, article in itertools.product(STORES, CENTS):
        deliver(store, article, random.randint(80, 250))
    wanted: set[bytes] = set()
    departure = time.monotonic() + LORRY_SECONDS
    for batch in client.batches(client.consumer("tills.sales", "inventory.low-stock")):
        for topic, key, value in batch:
            if topic == "inventory.low-stock":
                (wanted.add if value else wanted.discard)(key)
            elif value["article"] in SLOW_SELLERS and value["quantity"] > 0:
                deliver(value["store"], value["article"], value["quantity"])
        if time.monotonic() >= departure:
            departure = time.monotonic() + LORRY_SECONDS
            while wanted:
                store, article = wanted.pop().decode().split("/")
                deliver(store, article, LORRY_QUANTITY)


def webshop(client: Client) -> None:
    producer = client.producer()
    for number in client.ticks(5):
        order = {"store": random.choice(STORES), "article": random.choice(list(CENTS)), "quantity": random.randint(1, 20)}
        order["customer"] = random.randint(1, len(CUSTOMERS))
        client.send(producer, "fulfilment.orders", f"O-{number:06}", order | {"order": f"O-{number:06}"})


def capture(client: Client) -> None:
    """Writes what Debezium would about the web shop's table `customers`: a snapshot, and then each update."""
    producer = client.producer()
    source = {"version": "3.6.3.Final", "connector": "postgresql", "name": "fulfilment.cdc", "db": "shop", "schema": "public", "table": "customers"}

    def send(operation: str, before: Value | None, after: Value, snapshot: str = "false") -> None:
        key = client.serialize({"id": after["id"]}, SerializationContext(CUSTOMERS_TOPIC, MessageField.KEY))
        client.send(producer, CUSTOMERS_TOPIC, key, {
            "before": before, "after": after, "source": source | {"ts_ms": now(), "snapshot": snapshot}, "op": operation, "ts_ms": now()})

    rows: list[Value] = [
        {"id": number, "name": name, "email": f"customer{number}@example.com", "store": random.choice(STORES), "orders": random.randrange(20)}
        for number, name in enumerate(CUSTOMERS, 1)]
    for row in rows:
        send("r", None, row, {1: "first", len(rows): "last"}.get(row["id"], "true"))
    for _ in client.ticks(1, at_once=5):
        row = random.choice(rows)
        before = row.copy()
        row["orders"] += 1
        send("u", before, row)


def picker(client: Client) -> None:
    """Joins the stream of orders with the table of stock. The picks and the orders' offsets are one transaction."""
    producer = client.producer(is_transactional=True)
    producer.init_transactions()
    consumer = client.consumer("fulfilment.orders", "inventory.stock", commits=False)
    stock: dict[tuple[str, str], int] = {}
    for batch in client.batches(consumer):
        producer.begin_transaction()
        for topic, _, value in batch:
            shelf = value["store"], value["article"]
            if topic == "inventory.stock":
                stock[shelf] = value["onHand"]
            else:
                place = value["store"] if stock.get(shelf, 0) >= value["quantity"] else "warehouse"
                client.send(producer, "fulfilment.picks", value["order"], value | {"pickFrom": place})
        producer.send_offsets_to_transaction(consumer.position(consumer.assignment()), consumer.consumer_group_metadata())
        producer.commit_transaction()


def detector(client: Client) -> None:
    producer = client.producer()
    for sale in client.records("tills.sales"):
        if sale["cents"] < -DOUBTFUL_REFUND_CENTS and sale["loyaltyCard"] is None:
            client.send(producer, "fraud.alerts", sale["receipt"], sale)


def reviewer(client: Client) -> None:
    """Takes ten seconds for an alert."""
    for _ in client.records("fraud.alerts"):
        client.stopping.wait(10)


def offers(client: Client) -> None:
    """Still reads the receipts, although their product is deprecated."""
    for _ in client.records("tills.receipts", "inventory.deliveries", "inventory.stock", CUSTOMERS_TOPIC):
        pass


PROGRAMS: dict[str, Callable[[Client], None]] = {
    "tills.checkout": checkout, "inventory.buyer": buyer, "fulfilment.webshop": webshop, "fulfilment.picker": picker,
    "fulfilment.cdc": capture, "fraud.detector": detector, "fraud.reviewer": reviewer, "marketing.offers": offers}
