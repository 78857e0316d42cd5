// SPDX-License-Identifier: Apache-2.0

import Iceberg
import LakeRows
import Primitives
import RecordBatch
import SchemaRegistry
import Testing
import Text

@Suite("The columns of Kafka Connect's records")
struct ConnectColumnTests {
    private static let decimal = #""type":"bytes","name":"org.apache.kafka.connect.data.Decimal","parameters":"#
    private static let anyScale =
        #""name":"io.debezium.data.VariableScaleDecimal","#
        + structure(["scale": #""type":"int32""#, "value": #""type":"bytes""#])
    private static let text = #""type":"string","optional":true"#
    private static let event =
        #"{"before":null,"after":{"name":"SECRET","city":"Bath"},"source":{"version":"3","connector":"pg","name":"shop"},"op":"c"}"#

    private static func structure(_ fields: KeyValuePairs<String, String>) -> String {
        #""type":"struct","optional":true,"fields":[\#(fields.map { #"{"field":"\#($0)",\#($1)}"# }.joined(separator: ","))]"#
    }

    private static func time(_ base: String, _ name: String) -> String {
        #""type":"\#(base)","name":"io.debezium.time.\#(name)""#
    }

    private static func wrapped(_ payload: String, _ fields: KeyValuePairs<String, String>) -> SharedBytes {
        SharedBytes(#"{"schema":{\#(structure(fields))},"payload":\#(payload)}"#)
    }

    private static var change: Record {
        let row = structure(["name": text, "city": text])
        let source = structure(["version": text, "connector": text, "name": text])
        return Record(value: wrapped(event, ["before": row, "after": row, "source": source, "op": text]))
    }

    @Test("the writer tells when change events last had each set of columns")
    func rowTimes() throws {
        func event(_ row: String, at time: Int64) -> Record {
            let source = Self.structure(["version": Self.text, "connector": Self.text, "name": Self.text])
            let value = Self.wrapped(Self.event, ["before": row, "after": row, "source": source, "op": Self.text])
            return Record(timestamp: Timestamp(time), value: value)
        }
        let records = [
            event(Self.structure(["name": Self.text, "city": Self.text]), at: 1),
            event(Self.structure(["name": Self.text, "city": Self.text, "plan": Self.text]), at: 2),
            event(Self.structure(["city": Self.text, "name": Self.text]), at: 3),
            Record(timestamp: Timestamp(4), value: Self.wrapped("{}", ["__deleted": Self.text])),
            Record(timestamp: Timestamp(5), value: Self.wrapped("{}", ["city": Self.text])),
        ]
        #expect(try Table().write([Batch(of: records)]).rowTimes.values.sorted() == [2, 3, 4])
        #expect(try Table().write([Batch(of: Array(records[..<3]))]).commonRowNames == ["name", "city"])
    }

    @Test("logical types have their columns, and `_rest` has what those cannot hold")
    func types() throws {
        let cases: [(String, String, String, String)] = [
            (Self.decimal + #"{"scale":"2"}"#, #""BOI=""#, "decimal(38, 2)", #""12.50""#),
            (Self.decimal + #"{"scale":"2","connect.decimal.precision":"9"}"#, "12.5", "decimal(9, 2)", #""12.50""#),
            (Self.decimal + #"{"scale":"2","connect.decimal.precision":"50"}"#, #""BOI=""#, "string", #""12.50""#),
            (Self.decimal + #"{"scale":"-2"}"#, #""AQ==""#, "decimal(38, 18)", #""100.000000000000000000""#),
            (Self.anyScale, #"{"scale":3,"value":"BOI="}"#, "decimal(38, 18)", #""1.250""#),
            (
                Self.anyScale, #"{"scale":20,"value":"BOI="}"#, "decimal(38, 18)",
                #""0.000000000000000012","_rest":"{\"f\":0.00000000000000001250}""#
            ),
            (Self.time("int32", "Date"), "20513", "date", "20513"),
            (Self.time("int32", "Date"), "-2147472692", "date", #"2932896,"_rest":"{\"f\":\"infinity\"}""#),
            (Self.time("string", "IsoDate"), #""1970-01-03Z""#, "date", "2"),
            (Self.time("int64", "MicroTime"), "86400000001", "string", #""24:00:00.000001""#),
            (Self.time("int64", "Timestamp"), "-1", "timestamp", "-1000"),
            (Self.time("string", "ZonedTimestamp"), #""1970-01-01T01:00:00.5+01:00""#, "timestamptz", "500000"),
            (#""type":"double""#, #""NaN""#, "double", #""NaN""#),
        ]
        for (schema, stored, column, cell) in cases {
            let table = Table()
            #expect(
                try table.row(Record(value: Self.wrapped(#"{"f":\#(stored)}"#, ["f": schema]))) == #"{"f":\#(cell)}"#)
            #expect(table.columns == "f \(column)")
            #expect((table.writer.schema.fields[0].mark?.hasInfinities == true) == cell.contains("infinity"))
            #expect(table.writer.schema.mixedColumns.isEmpty != (column == "string" && schema.hasPrefix(Self.decimal)))
            for wrong in ["true", "[]", #""?""#, #"{"scale":2147483647,"value":"AQ=="}"#] {
                let row = try table.row(Record(value: Self.wrapped(#"{"f":\#(wrong)}"#, ["f": schema])))
                #expect(row.hasPrefix(#"{"_value_bytes":"#) && row.contains(#""_error":"'f' "#))
            }
        }
    }

    @Test(
        "a masked column is absent, and the envelope keeps its own",
        arguments: ["name", "after.name", "payload.after.name"])
    func masks(mask: String) throws {
        let early = Table(masking: [mask])
        #expect(try !early.row(Self.change).contains("SECRET"))
        #expect(
            early.columns.hasSuffix(
                "after {city string}, source {version string, connector string, name string}, op string"))
        let late = Table()
        _ = try late.row(Self.change)
        try late.resume(masking: [mask])
        let found = #expect(throws: MaskedColumns.self) { try late.writer.prepare(in: late.scope, late.image) }
        try late.resume(masking: [mask], schema: found?.remaining)
        #expect(try late.row(Self.change) == early.row(Self.change) && late.columns == early.columns)
    }

    @Test("the mask 'payload' means a column of that name, if there is one")
    func outbox() throws {
        let table = Table(masking: ["payload"])
        let value = Self.wrapped(#"{"id":"7","payload":"SECRET"}"#, ["id": Self.text, "payload": Self.text])
        for _ in 0..<2 {
            #expect(try table.row(Record(value: value)) == #"{"id":"7"}"#)
            try table.resume(masking: ["payload"])
        }
        #expect(try !table.row(Self.change).contains("SECRET") && table.columns == "id string")
    }

    @Test("one record of Connect takes no column away from other records")
    func strayRecord() throws {
        let table = Table(masking: ["payload.name"])
        _ = try table.row(#"{"name":"a"}"#, table.register(.avro, avroRecord(["name": "string"])))
        #expect(try !table.row(Self.change).contains("SECRET") && table.columns == "name string")
    }

    @Test("a change event without a schema has its rows as JSON text")
    func schemaless() throws {
        let table = Table(masking: ["name"])
        let row = try JSONValue(parsing: table.row(Record(value: SharedBytes(Self.event))))
        #expect(row["after"] == #"{"name":null,"city":"Bath"}"# && row["op"] == "c" && row["_value"] == nil)
        #expect(try table.row(Record(value: SharedBytes(#"{"before":1}"#))).hasPrefix(#"{"_value":"#))
    }
}
