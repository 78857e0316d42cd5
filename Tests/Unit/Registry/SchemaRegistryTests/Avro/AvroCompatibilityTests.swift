// SPDX-License-Identifier: Apache-2.0

import SchemaRegistry
import Testing

@Suite("Avro compatibility")
struct AvroCompatibilityTests {
    @Test("the verdicts of Avro's own library are ours", arguments: try Verdict.read("avro.jsonl"))
    func verdicts(verdict: Verdict) throws {
        let reasons = try verdict.incompatibilities(in: .avro)
        #expect(reasons.isEmpty == verdict.compatible, "\(reasons)")
    }

    @Test(
        "each reason tells its kind and its place in the reader",
        arguments: [
            (#""int""#, #""long""#, ["TYPE_MISMATCH"]),
            (#"{"type":"array","items":"int"}"#, #"{"type":"array","items":"null"}"#, ["TYPE_MISMATCH /items"]),
            (#"["int"]"#, #"["int","string","long"]"#, ["MISSING_UNION_BRANCH /1", "MISSING_UNION_BRANCH /2"]),
            (#""int""#, #"["int","string"]"#, ["TYPE_MISMATCH /1"]),
            (
                #"{"type":"fixed","name":"A","size":1}"#, #"{"type":"fixed","name":"B","size":2}"#,
                ["NAME_MISMATCH /name", "FIXED_SIZE_MISMATCH /size"]
            ),
            (
                #"{"type":"enum","name":"E","symbols":["A"]}"#, #"{"type":"enum","name":"n.E","symbols":["A","B"]}"#,
                ["MISSING_ENUM_SYMBOLS /symbols"]
            ),
            (
                #"{"type":"record","name":"R","fields":[{"name":"a","type":"int"},{"name":"b","type":"int"}]}"#,
                #"{"type":"record","name":"R","fields":[{"name":"a","type":"string"}]}"#,
                ["TYPE_MISMATCH /fields/0/type", "READER_FIELD_MISSING_DEFAULT_VALUE /fields/1"]
            ),
        ])
    func reasons(reader: String, writer: String, expected: [String]) throws {
        let reasons = try AvroSchema(SchemaSource(reader)).incompatibilities(
            readingDataOf: AvroSchema(SchemaSource(writer)))
        #expect(reasons.map { $0.path.isEmpty ? $0.kind : "\($0.kind) \($0.path)" } == expected)
    }

    @Test(
        "a decimal with another scale is compatible, and is found at any depth",
        arguments: [
            (#"{"type":"bytes",DECIMAL}"#, "a"), (#"["null",{"type":"fixed","name":"F","size":8,DECIMAL}]"#, "a"),
            (#"{"type":"array","items":{"type":"map","values":["null",{"type":"bytes",DECIMAL}]}}"#, "a"),
            (#"["null",{"type":"record","name":"S","fields":[{"name":"b","type":{"type":"bytes",DECIMAL}}]}]"#, "a.b"),
        ])
    func scales(type: String, field: String) throws {
        func schema(precision: Int, scale: Int) throws -> ParsedSchema {
            let type = type.replacing(
                "DECIMAL", with: #""logicalType":"decimal","precision":\#(precision),"scale":\#(scale)"#)
            return try ParsedSchema(
                .avro, SchemaSource(#"{"type":"record","name":"R","fields":[{"name":"a","type":\#(type)}]}"#))
        }
        let (reader, writer) = try (schema(precision: 13, scale: 4), schema(precision: 12, scale: 3))
        #expect(CompatibilityLevel.fullTransitive.incompatibilities(of: writer, after: reader).isEmpty)
        let changes = reader.scaleChanges(readingDataOf: writer)
        #expect(
            changes.map { "\($0.field) \($0.readerPrecision) \($0.readerScale) \($0.writerScale)" } == [
                "\(field) 13 4 3"
            ])
        #expect(try reader.scaleChanges(readingDataOf: schema(precision: 18, scale: 4)).isEmpty)
    }

    @Test("schemas made to be slow are compared soon, and few of their reasons are told")
    func entangled() throws {
        func schema(_ last: String, count: Int) throws -> AvroSchema {
            let records = (1..<count).map {
                #"{"type":"record","name":"R\#($0)","fields":["#
                    + #"{"name":"a","type":"R\#($0 - 1)"},{"name":"b","type":"R\#($0 - 1)"}]}"#
            }
            let first = #"{"type":"record","name":"R0","fields":[{"name":"a","type":"\#(last)"}]}"#
            let text =
                #"{"type":"record","name":"R","fields":[{"name":"all","type":["#
                + ([first] + records).joined(separator: ",") + #"]},{"name":"top","type":"R\#(count - 1)"}]}"#
            return try AvroSchema(SchemaSource(text))
        }
        let reasons = try schema("int", count: 100).incompatibilities(readingDataOf: schema("string", count: 100))
        #expect((1...100).contains(reasons.count))
        #expect(try schema("int", count: 100).incompatibilities(readingDataOf: schema("int", count: 100)).isEmpty)
    }
}
