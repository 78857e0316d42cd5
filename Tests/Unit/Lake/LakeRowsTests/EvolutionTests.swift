// SPDX-License-Identifier: Apache-2.0

import Iceberg
import LakeRows
import Primitives
import RecordBatch
import SchemaRegistry
import Testing
import Text

@Suite("Columns as schemas change")
struct EvolutionTests {
    let table = Table()

    @Test("columns are added and widened, and a type that cannot be widened gets another", arguments: [false, true])
    func changes(resumes: Bool) throws {
        func decimal(_ precision: Int, _ scale: Int) -> String {
            logical("bytes", "decimal", #","precision":\#(precision),"scale":\#(scale)"#)
        }
        let first = table.register(.avro, avroRecord(["n": "int", "x": "float", "d": decimal(4, 1), "gone": "int"]))
        let second = table.register(.avro, avroRecord(["new": "int", "n": "long", "x": "double", "d": decimal(9, 1)]))
        let third = table.register(.avro, avroRecord(["n": "string", "d": decimal(9, 2)]))
        let old = (#"{"n":1,"x":0.5,"d":"\u0001","gone":1}"#, first, #"{"n":1,"x":0.5,"d":"0.1","gone":1}"#)
        for (value, version, row) in [
            old, (#"{"new":1,"n":2,"x":2,"d":"\u0002"}"#, second, #"{"new":1,"n":2,"x":2.0,"d":"0.2"}"#),
            (#"{"n":"a","d":"\u0003"}"#, third, #"{"n__2":"a","d":"0.03"}"#), old,
        ] {
            #expect(try table.row(value, version) == row)
            if resumes { try table.resume() }
        }
        #expect(table.columns == "n long, x double, d decimal(10, 2), gone int, new int, n__2 string")
        #expect(table.writer.schema.highestFieldID == 23)
    }

    @Test(
        "a renamed field keeps its column, whichever version comes first", arguments: [SchemaFormat.avro, .protobuf],
        0..<3)
    func renames(format: SchemaFormat, first: Int) throws {
        let names = ["a", "b", "c"]
        let versions = names.indices.map { index in
            let alias = index == 0 ? "" : #","aliases":["\#(names[index - 1])"]"#
            return table.register(
                format,
                format == .avro
                    ? #"{"type":"record","name":"R","fields":[{"name":"\#(names[index])","type":"int"\#(alias)}]}"#
                    : "message R { int32 \(names[index]) = 1; }")
        }
        for index in [first, 2, 0, 1] {
            #expect(try table.row(#"{"\#(names[index])":5}"#, versions[index]) == #"{"\#(names[first])":5}"#)
            try table.resume()
        }
    }

    @Test("another message with the same numbers, or another team's subject, renames nothing")
    func noRenames() throws {
        let sale = "message Sale { int32 amount = 1; }"
        _ = try table.row(#"{"amount":1}"#, table.register(.protobuf, sale))
        let visit = table.register(.protobuf, "message Visit { int32 floor = 1; }")
        table.register(.protobuf, "message Visit { int32 amount = 1; }", under: "other-value")
        table.image.replay(.version(SchemaVersion(VersionKey("other-value", 2), id: visit.id, visit.definition)))
        #expect(try table.row(#"{"floor":2}"#, visit) == #"{"floor":2}"#)
    }

    @Test("names that readers would confuse get a number, and keep it")
    func names() throws {
        func register(_ names: [String]) -> SchemaVersion {
            table.register(
                .json, #"{"properties":{\#(names.map { #""\#($0)":{"type":"integer"}"# }.joined(separator: ","))}}"#)
        }
        let first = register(["id", "ID", "_offset", "_file", "_id", "a.b", ""])
        let second = register(["ID", "ID__2"])
        _ = try table.row("{}", first)
        try table.resume()
        #expect(try table.row(#"{"ID":1,"ID__2":2}"#, second) == #"{"ID__2":1,"ID__2__2":2}"#)
        #expect(
            table.columns
                == "id long, ID__2 long, _offset__2 long, _file__2 long, _id long, a_x2Eb long, _x long, ID__2__2 long")
    }

    @Test("a new table has the columns of the latest version before any record")
    func prepared() throws {
        table.register(.avro, avroRecord(["old": "int"]))
        table.register(.avro, avroRecord(["id": "long"]))
        try table.writer.prepare(in: table.scope, table.image)
        table.register(.avro, avroRecord(["unused": "int"]))
        try table.writer.prepare(in: table.scope, table.image)
        #expect(table.columns == "id long")
    }

    @Test("the deepest levels of a schema with too many become JSON text")
    func deepAndWide() throws {
        let deep = (0..<20).reduce(#""int""#) { avroRecord("R\($1)", ["f": $0]) }
        let row = try table.row(Record(value: table.tagged([2], table.register(.avro, deep))))
        #expect(row.hasPrefix(String(repeating: #"{"f":"#, count: 15) + #""{\"f\""#))
        let doubling =
            (0..<14).map { "message M\($0) { M\($0 + 1) a = 1; M\($0 + 1) b = 2; }" }.joined() + "message M14 {}"
        #expect(try table.row(#"{"a":{}}"#, table.register(.protobuf, doubling)) == #"{"a":{}}"#)
        #expect((500..<600).contains(table.writer.schema.allFields.count))
    }

    @Test("the records of a schema that cannot be mapped keep their bytes, and others their columns")
    func refusals() throws {
        let wide = table.register(.protobuf, "message M { \((1...1_001).map { "int32 f\($0) = \($0);" }.joined()) }")
        let long = table.register(.protobuf, "message L { int32 \(String(repeating: "n", count: 256)) = 1; }")
        for (version, refusal) in [(wide, SchemaRefusal.tooManyColumns(wide.key)), (long, .nameTooLong(long.key))] {
            let written = try table.write([Batch(of: [Record(value: table.encode("{}", version))])])
            #expect(written.refusal == refusal && written.firstError?.text == refusal.description)
            #expect(try table.rows(of: written)[0]["_value_bytes"] != nil)
        }
        #expect(try table.row(#"{"a":1}"#, table.register(.avro, avroRecord(["a": "int"]))) == #"{"a":1}"#)
        #expect(table.columns == "a int")
    }
}
