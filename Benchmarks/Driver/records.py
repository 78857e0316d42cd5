# SPDX-License-Identifier: Apache-2.0
"""The made-up records that the benchmarks share: nested orders in each format, and flat trips.

They are untidy on purpose, so that a fast path for one shape does not pass for the speed of a feature. Members are absent or
null, lists have any length, and texts have accents, other scripts and escapes. A seed gives the same records everywhere, and
fewer records are the beginning of more.
"""

import csv
import io
import itertools
import json
import random
import tempfile
from collections.abc import Callable, Iterator
from datetime import datetime, timedelta
from functools import cache
from pathlib import Path
from typing import Any

import fastavro
from google.protobuf import descriptor_pb2, message_factory
from grpc_tools import protoc

Record = dict[str, Any]

WORDS = (
    "blue cotton shirt lamp garden chair steel bottle wireless mouse paper notebook café crème Größe naïve 東京 🎁 delivery "
    'please leave at the door gift wrap second floor bell broken call first fragile 27" and/or').split()
NAMES = ["Ann Lee", "Zoë Müller", "José Núñez", "Łukasz Wójcik", "Tom O'Neill", "Mei Chen", "Søren Holm", "Ольга Белова"]
STREETS = ["Mill Road", "High Street", "Via Appia", "Königsallee", "Rue de l'Église", "Østergade"]
CITIES = "Rome Oslo Zürich Lyon Kraków Porto Leeds Malmö Turku Graz Ghent München".split()
STATES = ["NEW", "PAID", "SHIPPED", "RETURNED"]
START = datetime(2026, 11, 1)


def orders(seed: int) -> Iterator[Record]:
    """As JSON, they have about 0.3 to 3 KiB. Some customers order much more often than others."""
    chance = random.Random(seed)

    def text(word_count_max: int) -> str:
        return " ".join(chance.choices(WORDS, k=chance.randint(2, word_count_max)))

    def sometimes(share: float, name: str, value: str) -> Record:
        return {name: value} if chance.random() < share else chance.choice([{}, {name: None}])

    for number in itertools.count():
        customer = int(50_000 * chance.random() ** 2)
        yield {
            "id": f"{chance.getrandbits(96):024x}", "placedAt": f"{(START + timedelta(seconds=7 * number)).isoformat()}Z",
            "status": chance.choice(STATES), "total": round(chance.lognormvariate(4, 1), 2),
            "customer": {
                "id": f"c-{customer}", "name": NAMES[customer % len(NAMES)], "email": f"p{customer * 7_919:08x}@example.com",
                **sometimes(0.6, "phone", f"+39 06 {chance.randrange(10 ** 7):07}"),
                "address": {"city": chance.choice(CITIES), "street": f"{chance.choice(STREETS)} {chance.randint(1_000, 9_999)}"}},
            "items": [
                {"sku": f"SKU-{chance.randrange(9_000)}", "title": text(6), "quantity": chance.randint(1, 5),
                 "price": round(chance.uniform(1, 300), 2), "tags": chance.choices(WORDS, k=chance.randint(0, 3))}
                for _ in range(min(20, 1 + int(chance.expovariate(0.4))))],
            **sometimes(0.2, "coupon", f"SAVE{chance.randrange(50)}"), **sometimes(0.3, "note", f"{text(20)}\n{text(10)}"),
            "gift": chance.random() < 0.1}


def trips(seed: int) -> Iterator[Record]:
    """Like public transport data: 14 columns of numbers, codes and times, with gaps."""
    chance = random.Random(seed)

    def below(limit: int) -> int:
        return int(limit * chance.random())

    for number in itertools.count():
        month, day = 1 + below(12), 1 + below(28)
        yield {
            "id": number, "month": month, "day": day, "departure": below(2_400), "arrival": below(2_400),
            "departure_delay": below(220) - 20 if below(30) else None, "arrival_delay": below(240) - 40,
            "carrier": "UA AA B6 DL".split()[below(4)], "line": below(6_000), "vehicle": f"N{100 + below(900)}XY",
            "origin": CITIES[below(len(CITIES))], "destination": CITIES[below(len(CITIES))], "distance": (800 + below(39_000)) / 10,
            "planned": f"2026-{month:02}-{day:02}T{below(24):02}:00:00Z"}


# MARK: The schemas of an order

def avro_record(title: str, /, **fields: object) -> Record:
    return {"type": "record", "name": title, "fields": [
        {"name": name, "type": kind} | ({"default": None} if isinstance(kind, list) else {}) for name, kind in fields.items()]}


def json_object(*optional: str, **members: object) -> Record:
    return {"type": "object", "properties": members, "additionalProperties": False,
            "required": [name for name in members if name not in optional]}


OPTIONAL = ["null", "string"]
AVRO = avro_record(
    "Order", id="string", placedAt="string", status={"type": "enum", "name": "Status", "symbols": STATES}, total="double",
    customer=avro_record(
        "Customer", id="string", name="string", email="string", phone=OPTIONAL,
        address=avro_record("Address", city="string", street="string")),
    items={"type": "array", "items": avro_record(
        "Item", sku="string", title="string", quantity="int", price="double", tags={"type": "array", "items": "string"})},
    coupon=OPTIONAL, note=OPTIONAL, gift="boolean")
TEXT, TEXT_OR_NULL = {"type": "string"}, {"type": OPTIONAL}
JSON_SCHEMA = {"$schema": "http://json-schema.org/draft-07/schema#"} | json_object(
    "coupon", "note", id=TEXT, placedAt=TEXT, status={"enum": STATES}, total={"type": "number", "minimum": 0},
    customer=json_object("phone", id=TEXT, name=TEXT, email=TEXT, phone=TEXT_OR_NULL, address=json_object(city=TEXT, street=TEXT)),
    items={"type": "array", "items": json_object(
        sku=TEXT, title=TEXT, quantity={"type": "integer", "minimum": 1}, price={"type": "number"},
        tags={"type": "array", "items": TEXT})},
    coupon=TEXT_OR_NULL, note=TEXT_OR_NULL, gift={"type": "boolean"})
PROTOBUF = """syntax = "proto3";
message Order {
  enum Status { NEW = 0; PAID = 1; SHIPPED = 2; RETURNED = 3; }
  message Address { string city = 1; string street = 2; }
  message Customer { string id = 1; string name = 2; string email = 3; optional string phone = 4; Address address = 5; }
  message Item { string sku = 1; string title = 2; int32 quantity = 3; double price = 4; repeated string tags = 5; }
  string id = 1; string placedAt = 2; Status status = 3; double total = 4; Customer customer = 5; repeated Item items = 6;
  optional string coupon = 7; optional string note = 8; bool gift = 9;
}
"""
RULE = {"name": "positive", "kind": "CONDITION", "mode": "WRITE", "type": "CEL", "expr": "message.total >= 0.0"}
# What the schema registry is sent for each form that has a schema.
REGISTRATIONS: dict[str, Record] = {
    "avro": {"schema": json.dumps(AVRO)},
    "avro-rules": {"schema": json.dumps(AVRO), "ruleSet": {"domainRules": [RULE]}},
    "protobuf": {"schemaType": "PROTOBUF", "schema": PROTOBUF},
    "json-schema": {"schemaType": "JSON", "schema": json.dumps(JSON_SCHEMA)},
}
PARSED_AVRO = fastavro.parse_schema(AVRO)


@cache
def protobuf_class() -> Any:
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "order.proto").write_text(PROTOBUF)
        assert protoc.main(["protoc", f"-I{folder}", f"--descriptor_set_out={folder}/set", "order.proto"]) == 0
        return message_factory.GetMessages(descriptor_pb2.FileDescriptorSet.FromString(Path(folder, "set").read_bytes()).file)["Order"]


# MARK: Their bytes

def as_json(record: Record) -> bytes:
    return json.dumps(record, ensure_ascii=False, separators=(",", ":")).encode()


def as_avro(order: Record) -> bytes:
    fastavro.schemaless_writer(content := io.BytesIO(), PARSED_AVRO, order)
    return content.getvalue()


def as_protobuf(order: Record) -> bytes:
    """Begins with the index of the first message, as Confluent's serializer writes it."""
    return b"\0" + protobuf_class()(**order).SerializeToString()


def as_csv(rows: list[Record]) -> bytes:
    writer = csv.DictWriter(text := io.StringIO(), rows[0], lineterminator="\n")
    writer.writeheader()
    writer.writerows(rows)
    return text.getvalue().encode()


def header(schema_id: int) -> bytes:
    return b"\0" + schema_id.to_bytes(4)


# The form `trips` is plain JSON of the trips. All others are orders.
ENCODERS: dict[str, Callable[[Record], bytes]] = {
    "json": as_json, "json-schema": as_json, "avro": as_avro, "avro-rules": as_avro, "protobuf": as_protobuf, "trips": as_json}


class Records:
    """The first records of a seed. Each is made and encoded only once."""

    def __init__(self, seed: int = 1) -> None:
        self._sources = {"orders": orders(seed), "trips": trips(seed)}
        self._rows: dict[str, list[Record]] = {name: [] for name in self._sources}
        self._values: dict[str, list[bytes]] = {form: [] for form in ENCODERS}

    def rows(self, count: int, form: str = "json") -> list[Record]:
        name = "trips" if form == "trips" else "orders"
        made = self._rows[name]
        made += itertools.islice(self._sources[name], max(0, count - len(made)))
        return made[:count]

    def values(self, count: int, form: str = "json") -> list[bytes]:
        """Without the header that names a schema."""
        made = self._values[form]
        made += map(ENCODERS[form], self.rows(count, form)[len(made):])
        return made[:count]

    def keys(self, count: int, form: str = "json") -> list[str]:
        return [row["vehicle"] if form == "trips" else row["customer"]["id"] for row in self.rows(count, form)]
