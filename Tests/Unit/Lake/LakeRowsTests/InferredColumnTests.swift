// SPDX-License-Identifier: Apache-2.0

import Iceberg
import LakeRows
import Primitives
import RecordBatch
import RecordPrivacy
import SchemaRegistry
import Testing
import Text

extension Table {
    static func inferring(masking fields: [String] = []) -> Table {
        let table = Table(masking: fields)
        table.writer.startInferring()
        return table
    }

    /// For each value, the cells of the inferred columns and `_error`. It also checks that `_value` is the JSON.
    @discardableResult
    fileprivate func cells(_ values: String...) throws -> [String] {
        let rows = try rows(of: write([Batch(of: values.map { Record(value: SharedBytes($0)) })]))
        if writer.learnedMasks.isEmpty, !values.joined().contains("SECRET") {
            #expect(rows.map { $0["_value"]?.stringValue } == values)
        }
        return rows.map(Self.cells)
    }

    fileprivate static func cells(of row: JSONValue) -> String {
        guard case .object(let members) = row else { return "" }
        return JSONValue.object(members.filter { OwnColumn(rawValue: $0.name) ?? .error == .error }).text
    }
}

@Suite("The inferred columns of plain JSON")
struct InferredColumnTests {
    private let table = Table.inferring()

    @Test("fields become columns as they appear, also for a worker that resumes")
    func growth() throws {
        let first = try table.cells(#"{"zip":"01","n":9007199254740993,"gone":null,"tags":[],"at":{"x":true}}"#)
        #expect(first == [#"{"zip":"01","n":9007199254740993,"tags":[],"at":{"x":true}}"#])
        try table.resume()
        let second = try table.cells(#"{ "tags":[{"t":"\u00e9"},null], "at":{"y":0.10}, "by":{"17":1e-20} }"#)
        #expect(second == [#"{"tags":[{"t":"é"},null],"at":{"y":"0.10"},"by":{"17":1e-20}}"#])
        #expect(
            table.columns
                == "zip string, n long, gone string, tags [{t string}], at {x boolean, y decimal(38, 4)}, by [string: double]"
        )
    }

    @Test("the comments by which stored tables are recognized stay as they are")
    func storedComments() throws {
        try table.cells(#"{"n":null,"o":{},"v":1}"#, #"{"v":"n/a"}"#)
        let comments = [
            "No value has told its type yet", "Only empty objects so far",
            "Text, because no other type holds all its numbers and strings.", "Column rules 3",
            "JSON has inferred columns, and all its fields in _value",
        ]
        #expect(table.writer.schema.fields.compactMap(\.doc) == comments)
    }

    @Test("_value lacks a byte order mark, and only an unchanged one stands for its record")
    func byteOrderMark() throws {
        let json = #"{"n":1}"#
        let marked = try table.stored(Record(value: SharedBytes("\u{feff}" + json)))
        #expect(marked.document["_value"] == .string(json))
        #expect(marked.verbatim?.value == nil)
        #expect(try table.stored(Record(value: SharedBytes(json))).verbatim?.value == SharedBytes(json))
    }

    @Test("a table that was not asked to infers nothing")
    func unasked() throws {
        let table = Table()
        #expect(try table.cells(#"{"id":1}"#) == ["{}"])
        #expect(table.columns == "")
    }

    @Test("the following records decide a type too, and values of several kinds are text")
    func mixed() throws {
        let cells = try table.cells(#"{"n": 2.50}"#, #"{"n":"n/a"}"#, #"{"n":true}"#, #"{"n":{"a": [1]}}"#)
        #expect(cells == [#"{"n":"2.50"}"#, #"{"n":"n/a"}"#, #"{"n":"true"}"#, #"{"n":"{\"a\": [1]}"}"#])
        #expect(table.writer.wideningCount == 0)
    }

    @Test("names that collide get a number, and keys that are data get no column")
    func names() throws {
        let record = #"{"id":1,"ID":2,"_value":3,"a.b":4,"":5,"a_x2Eb":6,"ann@example.com":7}"#
        let cells = #"{"id":1,"ID__2":2,"_value__2":3,"a_x2Eb":4,"_x":5,"a_x5Fx2Eb":6,"#
        for _ in 0..<2 {
            #expect(try table.cells(record) == [cells + #""_error":"The value has a key that cannot name a column."}"#])
            try table.resume()
        }
        try table.cells(#"{"id":1.5,"at":{"x":1,"X":2}}"#)
        let collisions = [["id", "ID__2"], ["_value", "_value__2"], ["at.x", "at.X__2"]]
        #expect(ColumnCoverage.collisions(in: table.writer.schema) == collisions)
    }

    @Test("anything but a JSON object stays in _value, without an error")
    func others() throws {
        #expect(try table.cells("hello", "[1]", "[NaN]", #"{"b":1"#) == ["{}", "{}", "{}", "{}"])
        #expect(table.columns == "")
    }

    @Test("a full table counts the records whose fields it lacks")
    func limit() throws {
        try table.cells("{" + (0..<500).map { #""f\#($0)":1"# }.joined(separator: ",") + "}")
        let error = "The value has the field 'more', for which the table has too many columns."
        #expect(try table.cells(#"{"more":1,"f7":2}"#) == [#"{"f7":2,"_error":"\#(error)"}"#])
    }

    @Test("large nested objects leave room for the fields beside them")
    func reserve() throws {
        let wide = "{" + (0..<150).map { #""f\#($0)":1"# }.joined(separator: ",") + "}"
        try table.cells(#"{"a":\#(wide),"b":\#(wide),"c":\#(wide),"d":\#(wide),"ref":"main"}"#)
        #expect(try table.cells(#"{"ref":"main","more":1}"#) == [#"{"ref":"main","more":1}"#])
    }

    @Test("after a JSON Schema, plain and framed records have the same columns and _value")
    func laterSchema() throws {
        let json = #"{"total":2.5,"day":"2027-01-04"}"#
        let before = try table.row(Record(value: SharedBytes(json)))
        let properties = #"{"total":{"type":"number"},"day":{"type":"string","format":"date"}}"#
        let version = table.register(.json, #"{"type":"object","properties":\#(properties)}"#)
        let rebuilt = Table.inferring()
        rebuilt.image = table.image
        for table in [table, rebuilt] {
            try table.writer.prepare(in: table.scope, table.image)
            #expect(try table.row(json, version) == before)
            #expect(try table.row(Record(value: SharedBytes(json))) == before)
            #expect(table.columns == "total decimal(38, 4), day date")
        }
    }

    @Test("Avro and Connect's JSON keep their own columns")
    func otherFormats() throws {
        let connect = #"{"schema":{"type":"struct","fields":[{"field":"id","type":"int32"}]},"payload":{"id":4}}"#
        #expect(try table.row(Record(value: SharedBytes(connect))) == #"{"id":4}"#)
        #expect(try table.row(#"{"id":5}"#, table.register(.avro, avroRecord(["id": "int"]))) == #"{"id":5}"#)
        #expect(!OwnColumn.hasInferredColumns(table.writer.schema))
    }

    // MARK: Privacy

    @Test("a masked field is in no column and not in _value, nor are the keys below it", arguments: [false, true])
    func masks(isFramed: Bool) throws {
        let table = Table.inferring(masking: ["email", "friends"])
        let properties = #"{"user":{"properties":{"email":{"type":"string"}}}}"#
        let version = isFramed ? table.register(.json, #"{"type":"object","properties":\#(properties)}"#) : nil
        let records = try [#"{"id":1}"#, #"{"id":2,"user":{"email":"SECRET"},"friends":{"SECRET":1}}"#].map { json in
            Record(value: try version.map { try table.encode(json, $0) } ?? SharedBytes(json))
        }
        let rows = try table.rows(of: table.write([Batch(of: records)]))
        #expect(rows.map(Table.cells) == [#"{"id":1}"#, #"{"id":2}"#])
        #expect(!(JSONValue.array(rows).text + table.writer.schema.json.text).contains("SECRET"))
    }

    @Test(
        "a later mask leaves the row that an earlier one would",
        arguments: ["email", "user", "items.price", "n", "note.phone", "phone", "any", "at", "nothing"])
    func laterMask(mask: String) throws {
        let json =
            #"{"n":1.50,"user":{"email":"a@b.c","age":7},"items":[{"price":2,"sku":"x"}],"by":{"1":{"email":"d@e.f","k":1}},"#
            + #""at":"2027-01-05T08:00+01:00","day":"2027-01-05","none":{},"any":[1,{"email":"g@h.i"}],"#
            + #""note":"{\"phone\":\"555\",\"ok\":1}"}"#
        let record = Record(value: SharedBytes(json))
        let row = try table.stored(record)
        let masker = RowMasker(
            topic: "sales", maskedFields: [mask], learnedMasks: [], schema: table.writer.schema, in: table.scope,
            table.image)
        let line = masker.mask(row)
        let early = try Table.inferring(masking: [mask]).stored(record)
        #expect(StoredRow(line, in: RowLayout(table.writer.schema)).document == early.document)
        #expect(RowDifference(from: row, to: line, after: .noMask).isChanged == (mask != "nothing"))
    }

    @Test("a later mask keeps the cell of a name that is spelled otherwise than its column")
    func laterMaskOfSpellings() throws {
        try table.cells(#"{"amt":1,"email":"a@b.c"}"#)
        let row = try table.stored(Record(value: SharedBytes(#"{"Amt":2,"EMAIL":"SECRET"}"#)))
        let masker = RowMasker(
            topic: "sales", maskedFields: ["email"], learnedMasks: [], schema: table.writer.schema, in: table.scope,
            table.image)
        let masked = StoredRow(masker.mask(row), in: RowLayout(table.writer.schema)).document
        #expect(masked["amt"] == 2 && !masked.text.contains("SECRET"))
    }

    @Test("an erasure reads a subject from _value, even if its column has rounded it or left it out")
    func subjects() throws {
        try table.cells(#"{"id":1e-20,"name":1}"#)
        let row = try table.stored(Record(value: SharedBytes(#"{"id":9007199254740993,"name":"ann"}"#)))
        for (path, subject) in [("id", "9007199254740993"), ("name", "ann")] {
            let reading = RowSieve([.field(path)], of: "sales", table.image, masked: .noRows).read(row)
            #expect(Set(reading.subjects) == [SharedBytes(subject)])
            #expect(!reading.isBlind)
        }
    }

    @Test("a dead letter adds no column, since the masks of its origin come later")
    func letters() throws {
        table.writer.watchedHeaders = [SharedBytes("from")]
        let letter = Record(value: SharedBytes(#"{"friends":{"ann":1}}"#), ["from": SharedBytes("people")])
        _ = try table.write([Batch(of: [Record(value: SharedBytes(#"{"id":1}"#)), letter, letter])])
        #expect(table.columns == "id long")
    }
}
