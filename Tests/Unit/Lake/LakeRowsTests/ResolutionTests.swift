// SPDX-License-Identifier: Apache-2.0

import Iceberg
import LakeRows
import Primitives
import RecordBatch
import SchemaRegistry
import Testing
import Text

@Suite("Records as a consumer of the latest version reads them")
struct ResolutionTests {
    @Test("older types are promoted to the columns of a new table")
    func promotions() throws {
        func decimal(_ scale: Int) -> String { logical("bytes", "decimal", #","precision":9,"scale":\#(scale)"#) }
        let table = Table()
        let old = table.register(.avro, avroRecord(["n": "long", "s": "bytes", "d": decimal(1)]))
        table.register(.avro, avroRecord(["n": #"["null","double"]"#, "s": "string", "d": decimal(3)]))
        try table.writer.prepare(in: table.scope, table.image)
        let row = try table.row(#"{"n":9007199254740993,"s":"a","d":"\u0001"}"#, old)
        #expect(ColumnCoverage.splits(in: table.writer.schema).isEmpty)
        #expect(row == #"{"n":9007199254740993,"s":"a","d":"0.1","_rest":"{\"n\":9007199254740993}"}"#)
        #expect(table.columns == "n double, s string, d decimal(11, 3)")
    }

    @Test("an added field has its default, unless it is masked or only renamed")
    func defaults() throws {
        let table = Table(masking: ["mail"])
        let old = table.register(.avro, avroRecord(["a": "int"]))
        table.register(
            .avro,
            avroRecord([
                "b": #""int","default":9,"aliases":["a"]"#, "currency": #"["string","null"],"default":"EUR""#,
                "mail": #""string","default":"none""#,
                "tax": avroRecord("Tax", ["rate": "int"]) + #","default":{"rate":7}"#,
                "note": #"["null","string"],"default":null"#,
            ]))
        try table.writer.prepare(in: table.scope, table.image)
        #expect(try table.row(#"{"a":1}"#, old) == #"{"b":1,"currency":"EUR","tax":{"rate":7}}"#)
    }

    @Test(
        "a value without a schema id has columns, or an error", arguments: [SchemaFormat.avro, .protobuf, .json],
        [false, true])
    func untagged(format: SchemaFormat, isMasked: Bool) throws {
        let table = Table(masking: isMasked ? ["mail"] : [])
        let value: SharedBytes
        switch format {
        case .avro:
            table.register(format, avroRecord(["n": "int", "mail": "string"]))
            value = [10, 2, 0x61]
        case .protobuf:
            table.register(format, "message Sale { int32 n = 1; string mail = 2; }")
            value = [8, 5, 0x12, 1, 0x61]
        case .json:
            table.register(format, #"{"title":"Sale","properties":{"n":{"type":"integer"},"mail":{"type":"string"}}}"#)
            value = SharedBytes(#"{"n":5,"mail":"a"}"#)
        }
        let rows = try table.rows(
            of: table.write([Batch(of: [Record(value: value), Record(value: SharedBytes("text"))])]))
        #expect(rows[1]["_error"] != nil && (rows[1]["_value"] == nil) == isMasked)
        #expect((rows[0]["mail"] == nil) == isMasked && rows[0]["_value_bytes"] == nil)
        if format == .avro, isMasked {
            #expect(rows[0]["n"] == nil && rows[0]["_error"] != nil)
        } else {
            #expect(rows[0]["n"] == 5 && rows[0]["_type"] == (format == .avro ? "Sale (assumed)" : "Sale"))
        }
    }

    @Test("the statistics of a file show values outside the columns", arguments: [9, 10])
    func rawValues(nullCount: Int) throws {
        let table = Table()
        let column = try #require(OwnColumn.value.field(in: table.writer.schema))
        let counts = ColumnStatistics(of: column, byteCount: 1, valueCount: 10, nullCount: nullCount)
        let files = [DataFile(path: "", day: 0, recordCount: 10, byteCount: 1, columns: [counts])]
        #expect(!ColumnCoverage.hasRawValues(files, table.writer.schema))
        _ = try table.row(#"{"a":1}"#, table.register(.avro, avroRecord(["a": "int"])))
        #expect(ColumnCoverage.hasRawValues(files, table.writer.schema) == (nullCount == 9))
    }
}
