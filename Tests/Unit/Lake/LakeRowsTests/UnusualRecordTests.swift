// SPDX-License-Identifier: Apache-2.0

import LakeRows
import Primitives
import RecordBatch
import SchemaRegistry
import Testing
import Text

@Suite("Rows of unusual records")
struct UnusualRecordTests {
    private func rows(_ values: [String], in table: Table) throws -> [JSONValue] {
        try table.rows(of: table.write([Batch(of: values.map { Record(value: SharedBytes($0)) })]))
    }

    @Test("JSON that only the lenient dialect reads has columns, and keeps its text")
    func lenient() throws {
        let values = [
            #"{"id":1,"n":5,"n":6}"#, #"{"id":2,"text":"cut \ud83d"}"#, #"{"id":3,"n":NaN}"#,
            #"{"id":4,"n":-Infinity}"#,
        ]
        let table = Table.inferring()
        let rows = try rows(values, in: table)
        #expect(rows.map { $0["id"]?.text } == ["1", "2", "3", "4"])
        #expect(rows.map { $0["n"]?.text } == ["6", nil, nil, #""-Infinity""#] && table.columns.contains("n double"))
        #expect(rows[1]["text"] == "cut \u{fffd}" && rows.map { $0["_value"]?.stringValue } == values)
        #expect(rows.allSatisfy { $0["_error"] == nil })
    }

    @Test("a mask takes every occurrence of a name, and leaves the other columns")
    func masked() throws {
        let row = try rows([#"{"card":"SECRET","id":1,"n":NaN,"card":"SECRET"}"#], in: .inferring(masking: ["card"]))[0]
        #expect(row["id"]?.text == "1" && row["_value"] == #"{"card":null,"id":1,"n":NaN,"card":null}"#)
    }

    @Test(
        "a key of eight bytes is read by its topic's format, or by a schema of its topic",
        arguments: [
            (KeyFormat.auto, "other-key", nil), (.auto, "sales-value", nil), (.auto, "sales-key", "-24705"),
            (.auto, "origin-key", "-24705"), (.schema, "other-key", "-24705"), (.long, "sales-key", "25264643"),
        ] as [(KeyFormat, String, String?)])
    func keys(format: KeyFormat, subject: String, text: String?) throws {
        let table = Table()
        table.register(.avro, #""long""#, under: SubjectName(subject))
        table.writer.home.keyFormat = format
        table.writer.home.origins = ["origin"]
        let record = Record(key: [0, 0, 0, 0, 1, 0x81, 0x82, 3], value: nil)
        let row = try table.rows(of: table.write([Batch(of: [record])]))[0]
        #expect(row["_key"]?.stringValue == text && row["_key_bytes"] == "AAAAAAGBggM=")
    }
}
