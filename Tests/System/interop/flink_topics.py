# SPDX-License-Identifier: Apache-2.0
"""Topics for which the portal writes Flink's tables, shared by test_flink.py and Tests/System/interop/flink."""

import json
from typing import Any

from harness.portal.api import Account
from harness.portal.tenant_clients import answered

ORDER = {"type": "object", "properties": {
    "id": {"type": "integer"}, "store": {"type": "string"}, "email": {"type": "string"}, "weight": {"type": "number"},
    "is-gift": {"type": "boolean"}, "tags": {"type": "array", "items": {"type": "string"}}}}
PARCEL = {"type": "record", "name": "Parcel", "doc": "It's on its way;", "fields": [
    {"name": "_offset", "type": "long"},
    {"name": "at", "type": {"type": "long", "logicalType": "timestamp-micros"}},
    {"name": "price", "type": ["null", {"type": "bytes", "logicalType": "decimal", "precision": 9, "scale": 2}]},
    {"name": "stops", "type": {"type": "array", "items": {"type": "record", "name": "Stop", "fields": [
        {"name": "notes", "type": {"type": "map", "values": "int"}}]}}}]}
SHIPMENT: dict[str, Any] = {"type": "record", "name": "Shipment", "fields": [
    {"name": "id", "type": "int"}, {"name": "weight", "type": "double"}, {"name": "ok", "type": "boolean"},
    {"name": "kind", "type": {"type": "enum", "name": "Kind", "symbols": ["LETTER", "BOX"]}},
    {"name": "price", "type": {"type": "bytes", "logicalType": "decimal", "precision": 9, "scale": 2}},
    {"name": "due", "type": {"type": "int", "logicalType": "date"}},
    {"name": "at", "type": {"type": "long", "logicalType": "timestamp-micros"}},
    {"name": "seen", "type": {"type": "long", "logicalType": "timestamp-millis"}},
    {"name": "to", "type": ["null", {"type": "record", "name": "Place", "fields": [{"name": "town", "type": "string"}]}]},
    {"name": "note", "type": ["null", "string"], "default": None}]}


def register(account: Account, topic: str, schema: dict[str, Any]) -> int:
    """Returns the id of the topic's new schema."""
    body = {"schema": json.dumps(schema), "format": "AVRO" if schema["type"] == "record" else "JSON"}
    return answered(account.post(f"topics/{topic}/schemas/value/versions", body), 201)["id"]
