# SPDX-License-Identifier: Apache-2.0
"""One order of five fields in each schema format: what to register, and the bytes that follow the schema's id."""

import json

TEXTS = {"id": "7f3c9a52-1b6e-4d08-9c77-52e1a0b4c3d9", "customer": "ann.example@example.org", "item": "coffee grinder"}
# Below 64, so that each is one byte in Avro and in Protobuf.
NUMBERS = {"count": 2, "price": 49}

AVRO = {
    "type": "record", "name": "Order",
    "fields": [{"name": name, "type": "string" if name in TEXTS else "long"} for name in TEXTS | NUMBERS],
}
RULE = {"name": "positive", "kind": "CONDITION", "mode": "WRITE", "type": "CEL", "expr": "message.count > 0"}
JSON = {
    "type": "object", "required": list(TEXTS | NUMBERS),
    "properties": {name: {"type": "string" if name in TEXTS else "integer"} for name in TEXTS | NUMBERS},
}
PROTOBUF = """syntax = "proto3";
message Order { string id = 1; string customer = 2; string item = 3; int64 count = 4; int64 price = 5; }
"""


def avro_value():
    texts = b"".join(bytes([2 * len(text)]) + text.encode() for text in TEXTS.values())
    return texts + bytes(2 * number for number in NUMBERS.values())


def protobuf_value():
    """Begins with the index of the first message."""
    texts = (bytes([field << 3 | 2, len(text)]) + text.encode() for field, text in enumerate(TEXTS.values(), 1))
    numbers = (bytes([field << 3, number]) for field, number in enumerate(NUMBERS.values(), 4))
    return b"".join([b"\0", *texts, *numbers])


FORMATS = {
    "avro": ({"schema": json.dumps(AVRO)}, avro_value()),
    "protobuf": ({"schemaType": "PROTOBUF", "schema": PROTOBUF}, protobuf_value()),
    "json": ({"schemaType": "JSON", "schema": json.dumps(JSON)}, json.dumps(TEXTS | NUMBERS).encode()),
}
