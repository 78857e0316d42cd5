# SPDX-License-Identifier: Apache-2.0
"""Publishes each row that is inserted into the table `outbox`. PGHOST and its kin name the database, as for psql."""

import datetime
import getpass
import hashlib
import json
import os
import sys
import traceback
from decimal import Decimal
from typing import Any

import connection
import schemas
from confluent_kafka import Producer
from pydbzengine import BasePythonChangeHandler, ChangeEvent, DebeziumJsonEngine

NAME = "{{tenant}}.{{name}}"
EVENTS = "{{topic:target}}"
REJECTED = f"{NAME}-rejected"
# A slot's name has at most 63 small letters, digits and underscores.
SLOT = f"outbox_{hashlib.sha256(NAME.encode()).hexdigest()[:16]}"
PLAIN_TYPES: dict[str, list[type]] = {
    "boolean": [bool], "int": [int], "long": [int], "float": [int, Decimal], "double": [int, Decimal]}


def typed(value: Any, declared: schemas.Type) -> Any:
    """A JSON value as the encoder needs it for a type. The encoder refuses the other values that do not fit."""
    declared, is_optional = schemas.without_null(declared)
    kind, logical = declared.get("type", ""), declared.get("logicalType", "")
    if value is None and is_optional:
        return None
    if isinstance(value, str) and "timestamp" in logical:
        moment = datetime.datetime.fromisoformat(value)
        if (moment.tzinfo is None) != logical.startswith("local"):
            raise ValueError(f"{value} {'has a' if moment.tzinfo else 'has no'} time zone, unlike its field")
        return moment
    if isinstance(value, str) and logical.startswith(("date", "time-")):
        return (datetime.date if logical == "date" else datetime.time).fromisoformat(value)
    if logical == "decimal":
        return Decimal(str(value))
    if kind in PLAIN_TYPES and type(value) not in PLAIN_TYPES[kind] or kind == "int" and not -2**31 <= value < 2**31:
        raise ValueError(f"{value!r} is no {kind}")
    if isinstance(value, dict):
        fields = {field["name"]: field["type"] for field in declared.get("fields", [])}
        return {name: typed(member, fields.get(name) or declared.get("values", {})) for name, member in value.items()}
    if isinstance(value, list):
        return [typed(item, declared.get("items", {})) for item in value]
    return float(value) if isinstance(value, Decimal) else value


class Relay(BasePythonChangeHandler):
    def __init__(self) -> None:
        connection.require(EVENTS)
        self.schema = schemas.latest(EVENTS)
        self.encode = schemas.encoder(EVENTS)
        self.producer = Producer(connection.producing() | {"on_delivery": connection.require_delivery})

    def handleJsonBatch(self, records: list[ChangeEvent]) -> None:
        """Debezium stores its position only after this returns, when the cluster has all the events."""
        try:
            for record in records:
                if str(record.destination()) == f"{NAME}.public.outbox":
                    self.publish(json.loads(str(record.value()))["after"])
            self.producer.flush()
        except BaseException:
            # The engine must not go on to a later batch, whose position would skip this one.
            traceback.print_exc()
            os._exit(1)

    def publish(self, row: connection.Record) -> None:
        headers: Any = {"event_id": row["event_id"], "type": row["type"]}
        own = {field["name"]: headers[field["name"]] for field in self.schema["fields"] if field["name"] in headers}
        try:
            value = self.encode(typed(own | json.loads(row["payload"], parse_float=Decimal), self.schema))
        except (TypeError, ValueError, ArithmeticError, AttributeError) as error:
            print(f"Rejected {row['event_id']}: {error}", file=sys.stderr)
            self.producer.produce(REJECTED, key=row["key"], value=json.dumps(row | {"problem": str(error)}))
        else:
            self.producer.produce(EVENTS, key=row["key"], value=value, headers=headers)


def tls(host: str) -> dict[str, str]:
    """Verifies a server on another machine by PGSSLROOTCERT, or else by Java's trust store. PGSSLMODE overrides that."""
    mode = os.environ.get("PGSSLMODE", "prefer" if host in ("127.0.0.1", "::1", "localhost") else "verify-full")
    if "PGSSLROOTCERT" in os.environ:
        return {"database.sslmode": mode, "database.sslrootcert": os.environ["PGSSLROOTCERT"]}
    if mode.startswith("verify") and not os.path.exists(os.path.expanduser("~/.postgresql/root.crt")):
        return {"database.sslmode": mode, "database.sslfactory": "org.postgresql.ssl.DefaultJavaSSLFactory"}
    return {"database.sslmode": mode}


def database() -> dict[str, str]:
    user = os.environ.get("PGUSER") or getpass.getuser()
    host = os.environ.get("PGHOST", "127.0.0.1")
    return {
        "connector.class": "io.debezium.connector.postgresql.PostgresConnector",
        "database.hostname": host,
        "database.port": os.environ.get("PGPORT", "5432"),
        "database.user": user,
        "database.password": os.environ.get("PGPASSWORD", ""),
        "database.dbname": os.environ.get("PGDATABASE", user),
        **tls(host),
        "plugin.name": "pgoutput",
        "slot.name": SLOT,
        "publication.name": "outbox",
        "publication.autocreate.mode": "disabled",
        "table.include.list": r"public\.outbox,public\.outbox_heartbeat",
        "skipped.operations": "u,d,t",
        "snapshot.mode": "initial",
        "snapshot.select.statement.overrides": "public.outbox",
        "snapshot.select.statement.overrides.public.outbox": "select * from public.outbox order by created_at",
        "heartbeat.interval.ms": "10000",
        "heartbeat.action.query": (
            f"insert into outbox_heartbeat values ('{SLOT}', now()) on conflict (slot) do update set beat_at = now()"),
    }


def offset_store() -> dict[str, str]:
    """Debezium keeps its position in a topic, so the relay needs no disk. Java's client has its own names."""
    login = connection.login()
    user, key = login.pop("sasl.username"), login.pop("sasl.password")
    login["sasl.jaas.config"] = (
        f'org.apache.kafka.common.security.scram.ScramLoginModule required username="{user}" password="{key}";')
    if authority := login.pop("ssl.ca.pem", None):
        login |= {"ssl.truststore.type": "PEM", "ssl.truststore.certificates": authority}
    return login | {
        "offset.storage": "org.apache.kafka.connect.storage.KafkaOffsetBackingStore",
        "offset.storage.topic": f"{NAME}-offsets",
        "offset.storage.partitions": "1",
        "offset.storage.replication.factor": "-1",
        "offset.flush.interval.ms": "1000",
    }


if __name__ == "__main__":
    engine = {"name": NAME, "topic.prefix": NAME, "converter.schemas.enable": "false"}
    DebeziumJsonEngine(engine | database() | offset_store(), Relay()).run()
    sys.exit("Debezium has stopped. Its log above says why.")
