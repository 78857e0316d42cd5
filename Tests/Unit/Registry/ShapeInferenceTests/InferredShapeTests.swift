// SPDX-License-Identifier: Apache-2.0

import Primitives
import SchemaRegistry
import ShapeInference
import Testing
import Text

@Suite("The inferred shape of plain JSON")
struct InferredShapeTests {
    /// Also checks that the shape's schema is valid, and accepts every object.
    private func shape(of records: [String]) throws -> InferredShape {
        var shape = InferredShape()
        let objects = records.filter { shape.add(SharedBytes($0)) }
        guard case .json(let schema) = try ParsedSchema(.json, SchemaSource(shape.jsonSchema(title: "T").text)) else {
            throw ParseError("It is not a JSON Schema.")
        }
        for object in objects {
            let document = try JSONValue(record: InferredShape.withoutByteOrderMark(SharedBytes(object)))
            #expect(schema.validate(document.standardized).isEmpty)
        }
        return shape
    }

    private func properties(of records: String...) throws -> JSONValue? {
        try shape(of: records).jsonSchema(title: "T")["properties"]
    }

    @Test("text stays text, and later records add fields and types")
    func widening() throws {
        let found = try properties(
            of: #"{"zip":"01234","n":1,"gone":null,"tags":[]}"#, #"{"n":1.5,"zip":null,"tags":[{"a":true},7]}"#)
        let items: JSONValue = ["type": ["object", "number"], "properties": ["a": ["type": "boolean"]]]
        let expected: JSONValue = [
            "zip": ["type": ["string", "null"]], "n": ["type": "number"], "gone": [:],
            "tags": ["type": "array", "items": items],
        ]
        #expect(found == expected)
    }

    @Test("whole numbers are proposed as integers only if a double would round one")
    func integers() throws {
        let found = try properties(of: #"{"total":12,"id":1}"#, #"{"total":30,"id":9007199254740993}"#)
        #expect(found == ["total": ["type": "number"], "id": ["type": "integer"]])
    }

    @Test(
        "numbers get the first kind that holds them all exactly",
        arguments: [
            ("-9223372036854775808", NumberKind?.some(.integer)), ("9223372036854775808", .amount), ("5.0", .amount),
            ("1e3", .amount), ("0.1000000000000", .amount), ("12345678901234567890.123456789", .decimal),
            ("19.99,0.30000000000000004", .double), ("1e-10", .double), ("1e40", .double),
            ("9007199254740993,0.30000000000000004", .fineDecimal), ("37.774929500000002", .fineDecimal),
            ("123456789012345678901234567890123456", .wideInteger), ("9007199254740993,1e-30", nil), ("1e999", nil),
        ])
    func numbers(texts: String, kind: NumberKind?) throws {
        let elements = try #require(shape(of: [#"{"n":[\#(texts)]}"#]).root.fields[0].shape.elements)
        #expect(elements.numberKind(from: .integer) == kind)
    }

    @Test(
        "strings are times if all are of one kind, and none is finer than microseconds",
        arguments: [
            (["2027-01-05"], ISOTime.Kind?.some(.date)), (["2027-01-05 08:00", "2027-01-05T08:00:01.5"], .local),
            (["2027-01-05T08:00:00.123456000Z", "2027-01-05T08:00:00+05:30"], .zoned), (["08:00"], nil),
            (["2027-01-05T08:00:00.1234567Z"], nil), (["2027-01-05T08:00Z", "2027-01-05T08:00"], nil),
            (["", "2027-01-05"], nil), (["2027-02-30"], nil), (["0001-01-01T00:00+01:00"], nil),
        ])
    func times(texts: [String], kind: ISOTime.Kind?) throws {
        #expect(try shape(of: texts.map { #"{"at":"\#($0)"}"# }).root.fields[0].shape.timeKind == kind)
    }

    @Test("records that are not JSON objects are counted, and add no field")
    func others() throws {
        let records = ["hello", "", "[1]", "7", #"{"a":1,"#, #"{"b":1,"b":2}"#, #"{"c":1} x"#, "\u{feff} {\"d\":1}"]
        let found = try shape(of: records)
        #expect(found.otherCount == 6)
        #expect(found.objectCount == 2)
        #expect(found.paths == [["b"], ["d"]])
    }

    @Test("an object with very many keys, or with keys that are data, is a map")
    func maps() throws {
        let many = (0...InferredShape.keyCountMax).map { #"{"stock":{"k\#($0)":{"n":\#($0)}}}"# }
        let found = try shape(of: many + [#"{"by":{"all":1,"ann@example.com":2.5},"ids":{"17":true},"bo@x.org":1}"#])
        #expect(found.paths == [["stock"], ["by"], ["ids"]])
        #expect(found.root.fields[0].shape.mapValues?.paths == [["n"]])
        #expect(found.root.fields[1].shape.mapValues?.numberKind(from: .integer) == .amount)
        #expect(found.root.omitsFields)
        #expect(!found.jsonSchema(title: "T").text.contains("@"))
    }

    @Test("fields and nesting have limits")
    func limits() throws {
        let wide = try shape(of: (0..<600).map { #"{"f\#($0)":1}"# })
        #expect(wide.paths.count == InferredShape.fieldCountMax)
        #expect(wide.root.omitsFields)
        let deep = try shape(of: [String(repeating: #"{"a":"#, count: 40) + "1" + String(repeating: "}", count: 40)])
        #expect(deep.paths.last?.count == InferredShape.depthMax + 1)
    }

    @Test("names that differ in case or in the spelling of an accent are different fields")
    func names() throws {
        #expect(try shape(of: [#"{"id":1,"ID":"a","\u00e9":1,"e\u0301":"b","\u0069d2":1}"#]).paths.count == 5)
    }
}
