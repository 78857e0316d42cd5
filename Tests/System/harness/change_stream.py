# SPDX-License-Identifier: Apache-2.0
"""What a team does with the captured table of customers, and what must hold at each step.

test_change_streams.py runs this on replayed records, and Tests/System/interop/change-streams on real Debezium.
"""

import io
import json
import re
from collections.abc import Callable
from contextlib import closing
from dataclasses import dataclass
from datetime import UTC, date, datetime, time, timedelta
from decimal import Decimal
from typing import Any

import fastavro
from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaError, TopicPartition
from confluent_kafka.schema_registry import SchemaRegistryClient

from harness import captured
from harness.lake.workers import Table
from harness.portal.api import Account
from harness.portal.tenant_clients import answered
from harness.waiting import PATIENCE, until

Row = dict[str, Any]

# What a masked reader gets in each masked column. Debezium has a `name` too, and a sink must parse the NOT NULL ones.
BLANKS = {"name": "", "email": None, "born": 0, "token": "00000000-0000-0000-0000-000000000000", "ratio": None}
PERSONAL = re.compile("|".join(["@example", *re.findall(r"'\w+ (?:\w )?([A-Z]\w+)'", "".join(sql for _, sql in captured.STEPS))]))
# The first is still in the database, and the second was deleted there.
ERASED = (3, 4)
# The records before the first change of the columns.
UNALTERED_COUNT = captured.EVENTS.index(("c", 8))


def microseconds(interval: str) -> int:
    days, sign, hours, minutes, seconds = re.fullmatch(r"(?:(\d+) days? )?(-?)(\d+):(\d+):([\d.]+)", interval).groups()
    clock = timedelta(hours=int(hours), minutes=int(minutes), seconds=float(seconds))
    return (timedelta(days=int(days or 0)) + (-clock if sign else clock)) // timedelta(microseconds=1)


def utc_time(text: str) -> time:
    return datetime.combine(date(2000, 1, 1), time.fromisoformat(text)).astimezone(UTC).timetz()


def same(value: Any) -> Any:
    return value


# For a type of PostgreSQL: the type in a SQL answer, how to read PostgreSQL's text, and how to read the answer's value.
TEXT = ("VARCHAR", same, same)
TYPES: dict[str, tuple[str, Callable[[str], Any], Callable[[Any], Any]]] = {
    "smallint": ("INTEGER", int, same), "integer": ("INTEGER", int, same), "bigint": ("BIGINT", int, same),
    "numeric(14,2)": ("DECIMAL(14,2)", Decimal, same), "numeric": ("DECIMAL(38,18)", Decimal, same),
    "money": ("DECIMAL(38,2)", lambda text: Decimal(re.sub("[$,]", "", text)), same),
    "double precision": ("DOUBLE", float, float), "boolean": ("BOOLEAN", json.loads, same), "date": ("DATE", same, same),
    "time without time zone": ("VARCHAR", time.fromisoformat, time.fromisoformat),
    "time with time zone": ("VARCHAR", utc_time, time.fromisoformat),
    "timestamp without time zone": ("TIMESTAMP", datetime.fromisoformat, datetime.fromisoformat),
    "timestamp(3) without time zone": ("TIMESTAMP", datetime.fromisoformat, datetime.fromisoformat),
    "timestamp with time zone": ("TIMESTAMP WITH TIME ZONE", datetime.fromisoformat, datetime.fromisoformat),
    "interval": ("BIGINT", microseconds, same),
    "bytea": ("BLOB", lambda text: bytes.fromhex(text[2:]), lambda text: text.encode().decode("unicode_escape").encode("latin-1")),
    "text[]": ("VARCHAR[]", json.loads, same), "integer[]": ("INTEGER[]", json.loads, same),
}


def assert_equal(found: Row, wanted: Row, where: object) -> None:
    """Names the differences, which a plain assertion outside pytest would not."""
    pairs = {name: (found.get(name, "absent"), wanted.get(name, "absent")) for name in found | wanted}
    assert found == wanted, f"{where}, found and wanted: { {name: pair for name, pair in pairs.items() if pair[0] != pair[1]} }"


class Party:
    """A tenant's administrator, and a new Connect worker's key."""

    def __init__(self, account: Account, tenant: str, name: str, program: str) -> None:
        self.account, self.tenant = account, tenant
        self.key = answered(account.post(f"tenants/{tenant}/applications", {"name": name, "program": program}), 201)
        self.client = self.key["clientConfig"] | {"log_level": 0}
        authority = account.session.verify
        self.registry = SchemaRegistryClient(self.key["registryConfig"] | ({} if authority is True else {"ssl.ca.location": authority}))

    def read(self, topic: str) -> list[captured.Record]:
        """All committed records of the topic's only partition."""
        settings = {"group.id": self.key["name"], "enable.auto.commit": False, "enable.partition.eof": True, "fetch.wait.max.ms": 20}
        with closing(Consumer(self.client | settings)) as consumer:
            until(lambda: consumer.list_topics(topic, PATIENCE).topics[topic].error is None, f"access to {topic}")
            consumer.assign([TopicPartition(topic, 0, OFFSET_BEGINNING)])
            records = []
            while (one := consumer.poll(PATIENCE)) is not None and not one.error():
                records.append(captured.Record(one.key(), one.value(), one.headers() or []))
            assert one is not None and one.error().code() == KafkaError._PARTITION_EOF, one is not None and one.error()
            return records

    def schema(self, data: bytes) -> str:
        return self.registry.get_schema(captured.schema_id(data)).schema_str


@dataclass
class ChangeStream:
    form: str
    topic: str
    owner: Party
    reader: Party

    def keep_table(self) -> None:
        """Call this after `UNALTERED_COUNT` records, so that the table lives through the changes of the schema."""
        until(lambda: self.owner.account.get(f"topics/{self.topic}").ok, "the portal knows the topic")
        self.table = Table(self.owner.account, self.topic, current=True)
        self.table.until(state="current", records=UNALTERED_COUNT)

    def check_table(self, database: dict[str, Any]) -> None:
        """Call this after the last change."""
        self.events, self.masks = captured.EVENTS, []
        self.values = self._values(self.owner)
        if self.form == "schemaless":
            # Nothing tells the types, so the table has the values as Debezium wrote them.
            written = {value["after"]["id"]: value["after"] for value in self.values if value and value["after"]}
            self.rows = {int(row["id"]): written[int(row["id"])] for row in database["rows"]}
            self._compare_table(self.rows)
            return
        self.types = {name: TYPES.get(kind, TEXT) for name, kind in database["types"].items()}
        stored = {int(row["id"]): {name: None if text is None else self.types[name][1](text) for name, text in row.items()}
                  for row in database["rows"]}
        # ADD COLUMN sends no event for existing rows. Only a rebuild gives them the default, which only Avro registers.
        sent = {value["after"]["id"] for value in self.values if value and "plan" in (value["after"] or {})}
        self.rows = {number: row if number in sent else row | {"plan": None} for number, row in stored.items()}
        self._compare_table(self.rows)
        if self.form == "avro":
            before = self.table.describe()["location"]
            self._call("POST", f"topics/{self.topic}/table/rebuild?confirm=true")
            until(lambda: self.table.describe().get("location", before) != before, "a new table", self.table.describe)
            self.rows = stored
            self._compare_table(self.rows)

    def share_masked(self) -> None:
        self.masks = list(BLANKS)
        self._call("PATCH", f"topics/{self.topic}", {"description": "Each change of a customer.", "maskedFields": self.masks})
        # Connect's JSON registers no schema, which a product needs.
        offer = self._publish() if self.form == "avro" else f"topics/{self.topic}"
        wish = {"application": self.reader.key["name"], "purpose": "Reports", "masked": True}
        wish |= {} if self.form == "avro" else {"operation": "read"}
        request = answered(self.reader.account.post(f"{offer}/access", wish), 202)["request"]
        self._call("POST", f"requests/{request}/approve")
        self._compare_masked_records()
        self._compare_table(self.rows)

    def erase(self, sink: str | None = None) -> None:
        """Myelin cannot look into the system that `sink` has written to, so only that check may stay unknown."""
        if sink:
            until(lambda: self.topic in self.reader.account.get(f"sinks/{sink}").text, "the portal has seen the sink")
        self._call("PATCH", f"topics/{self.topic}", {"settings": {"myelin.erasure.subject": "key"}})
        path = "erasures/" + self._call("POST", "erasures", {"topic": self.topic, "subjects": list(map(str, ERASED))})["id"]
        until(lambda: self._call("GET", path)["stage"] in ("certified", "failed"), "the erasure", lambda: self._call("GET", path))
        order = self._call("GET", path)
        assert order["result"] == ("unknown" if sink else "passed") and not order.get("notFound"), order
        unproven = [check["name"] for check in order["verdict"]["checks"] if check["result"] != "passed"]
        assert unproven == ([f"sink:{sink}"] if sink else []), order
        self.values = [value for value, (_, number) in zip(self.values, self.events, strict=True) if number not in ERASED]
        self.events = [event for event in self.events if event[1] not in ERASED]
        assert self._values(self.owner) == self.values
        self._compare_masked_records()
        self._compare_table({number: row for number, row in self.rows.items() if number not in ERASED})

    def check_renaming(self) -> None:
        """Call this last, after `email` has become `contact` and one more record has the row of customer 1."""
        self.events = [*self.events, ("u", 1)]
        assert b"@example" in self.owner.read(self.topic)[-1].value
        assert not PERSONAL.search(self.owner.account.get(f"topics/{self.topic}/records/download").text)
        records = self.reader.read(self.topic)
        assert len(records) == len(self.events) and not PERSONAL.search(str(records)), PERSONAL.findall(str(records))
        until(lambda: "contact" in str(self._call("GET", f"topics/{self.topic}")["maskedFields"]), "the mask on the new name")
        until(lambda: "contact" in str(self._call("GET", "notices")), "the owner's notice")
        assert self.table.until(state="current", records=len(self.events))["errorRecords"] == 0
        row = str(self._call("POST", "sql", {"query": f"SELECT * FROM {self.table.name} ORDER BY _offset DESC LIMIT 1"})["rows"])
        assert "192.0.2.1" in row and not PERSONAL.search(row), row

    def _call(self, method: str, path: str, body: object = None) -> Any:
        answer = self.owner.account.call(method, path, body)
        assert answer.ok, f"{method} {path}: {answer.text}"
        return json.loads(answer.text, parse_float=Decimal)

    def _publish(self) -> str:
        """Only the row's columns need documentation, once each. Returns the product's path."""
        draft = {"name": "customers", "description": "All customers, as the shop's database has them.", "topics": [self.topic]}
        product = "products/" + self._call("POST", f"tenants/{self.owner.tenant}/products", draft)["name"]
        schema = json.loads(self.owner.registry.get_latest_version(f"{self.topic}-value").schema.schema_str)

        def document(but: tuple[str, ...] = ()) -> None:
            for column in schema["fields"][0]["type"][1]["fields"]:
                if column["name"] not in but:
                    column["doc"] = f"The customer's {column['name']}."
            self._call("POST", f"topics/{self.topic}/schemas/value/versions", {"schema": json.dumps(schema)})

        document(but=("email", "ratio"))
        refusal = answered(self.owner.account.post(f"{product}/publish"), 422)["detail"]
        assert re.findall(r"\b(email|ratio|scale|before|after|source|id)\b", refusal) == ["email", "ratio"], refusal
        document()
        assert self._call("POST", f"{product}/publish")["state"] == "published"
        return product

    def _values(self, party: Party) -> list[Row | None]:
        """The envelopes that the party reads, which must be those of `events`, with their keys."""
        def decoded(data: bytes) -> Row:
            if self.form == "avro":
                return fastavro.schemaless_reader(io.BytesIO(data[5:]), json.loads(party.schema(data)))
            return json.loads(data)["payload"] if self.form == "json" else json.loads(data)

        records = party.read(self.topic)
        assert bool(PERSONAL.search(str(records))) == (party is self.owner), PERSONAL.findall(str(records))
        values = [record.value and decoded(record.value) for record in records]
        events = [(value["op"] if value else "x", decoded(record.key)["id"]) for record, value in zip(records, values, strict=True)]
        assert events == self.events, events
        return values

    def _compare_masked_records(self) -> None:
        blanks = dict.fromkeys(BLANKS) if self.form == "schemaless" else BLANKS
        for event, masked, full in zip(self.events, self._values(self.reader), self.values, strict=True):
            if full:
                assert_equal(masked, full | {side: full[side] and full[side] | blanks for side in ("before", "after")}, event)

    def _compare_table(self, wanted: dict[int, Row]) -> None:
        assert self.table.until(state="current", records=len(self.events))["errorRecords"] == 0, self.table.describe()
        history = self._call("POST", "sql", {"query": f"""
            SELECT coalesce(op, 'x'), (_key->>'id')::INT, source::JSON->>'name', * FROM {self.table.name} ORDER BY _offset"""})
        assert "warnings" not in history, history["warnings"]
        assert [tuple(row[:2]) for row in history["rows"]] == self.events, [row[:2] for row in history["rows"]]
        assert [row[2] for row in history["rows"]] == [value and value["source"]["name"] for value in self.values]
        assert bool(PERSONAL.search(str(history))) != bool(self.masks), PERSONAL.findall(str(history))
        state = self._state()
        assert sorted(row["id"] for row in state) == sorted(wanted), state
        for row in state:
            assert all(row.pop(name, None) is None for name in self.masks), row
            assert_equal(row, {name: value for name, value in wanted[row["id"]].items() if name not in self.masks}, row["id"])

    def _state(self) -> list[Row]:
        """The rows of the current state, without the column that the database has dropped."""
        assert self.table.until_current()["skippedRecords"] == 0
        query = f"SELECT * FROM {self.table.name}_current"
        # Some rows are older than the table's ALTER statements.
        before = self.owner.account.post("sql", {"query": query})
        kinds = self.table.accept_flaws()
        assert (kinds, before.status_code) in (([], 200), (["former-columns"], 409)), (kinds, before.text)
        if self.form == "schemaless":
            return [json.loads(row) for (row,) in self._call("POST", "sql", {"query": query})["rows"]]
        answer = self._call("POST", "sql", {"query": query})
        types = {name: kind for name, kind in zip(answer["columns"], answer["types"], strict=True) if name != "fax"}
        assert_equal(types, {name: kind[0] for name, kind in self.types.items() if name not in self.masks}, "types")
        return [{name: None if value is None else self.types[name][2](value)
                 for name, value in zip(answer["columns"], row, strict=True) if name in types} for row in answer["rows"]]
