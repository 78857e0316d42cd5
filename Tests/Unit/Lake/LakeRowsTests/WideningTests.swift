// SPDX-License-Identifier: Apache-2.0

import Iceberg
import LakeRows
import Primitives
import RecordBatch
import SchemaRegistry
import Testing
import Text

/// Keeps the lines of a table, and treats them as a worker treats its files.
private final class StoredTable {
    let table: Table
    private(set) var rewriteCount = 0
    private let masks: [String]
    private var declared = DeclaredTypes()
    private var lines: [JSONValue] = []
    private var schema: IcebergSchema

    init(inferring: Bool = true, masking masks: [String] = []) {
        table = inferring ? Table.inferring(masking: masks) : Table(masking: masks)
        self.masks = masks
        schema = table.writer.schema
    }

    init(_ fields: [IcebergField], lines: String...) throws {
        (table, masks) = (Table.inferring(), [])
        schema = IcebergSchema(fields: fields + table.writer.schema.fields)
        self.lines = try lines.map { try JSONValue(parsing: $0) }
    }

    /// The cells of each row, without those of the table's own columns besides `_rest` and `_error`.
    var rows: [String] {
        get throws {
            try lines.map { line in
                let row = try Table.named(line, as: .structure(schema.fields))
                let names = schema.fields.filter { [nil, .rest, .error].contains(OwnColumn($0)) }.map(\.name)
                return JSONValue(names.compactMap { name in row[name].map { (name, $0) } }).text
            }
        }
    }

    func add(_ values: String...) throws { try add(values.map { SharedBytes($0) }) }

    func add(_ values: [SharedBytes]) throws {
        while true {
            let count = table.writer.wideningCount
            let written = try table.write([Batch(of: values.map { Record(value: $0) })])
            if !lines.isEmpty, table.writer.schema.dropsValues(of: schema) {
                try rewrite(to: table.writer.schema)
            } else if table.writer.wideningCount == count {
                schema = table.writer.schema
                lines += try written.days[0].lines.array.split(separator: 0x0a).map { try JSONValue(parsing: $0) }
                return
            }
        }
    }

    func declare(_ types: [String: String]) throws {
        declared = DeclaredTypes(types)
        try rewrite(to: nil)
    }

    func rewrite(to widened: IcebergSchema?) throws {
        let widener = RowWidener(
            from: schema, to: widened, lastColumnID: 0, topic: "sales", maskedFields: masks, learnedMasks: [],
            declared: declared)
        var (new, count) = ([JSONValue](), -1)
        while count != widener.wideningCount {
            count = widener.wideningCount
            new = try lines.map {
                try JSONValue(parsing: widener.line(for: StoredRow($0, in: RowLayout(schema))).array)
            }
        }
        (lines, schema) = (new, widener.schema)
        rewriteCount += 1
        try table.resume(masking: masks, schema: schema)
        table.writer.declare(declared)
    }
}

@Suite("Columns that widen")
struct WideningTests {
    private let stored = StoredTable()

    @Test(
        "a column has each value, whichever came first",
        arguments: [
            ("1", "2.5", "decimal(38, 4)", #""1""#, #""2.5""#),
            ("2.5", "1.08345", "decimal(38, 9)", #""2.5""#, #""1.08345""#),
            ("19.99", "3.3000000000000003", "double", "19.99", "3.3000000000000003"),
            ("9007199254740993", "1e-10", "decimal(38, 18)", #""9007199254740993""#, #""0.000000000100000000""#),
            ("9007199254740993", "1e-30", "string", #""9007199254740993""#, #""1e-30""#),
            ("10115", #""01067""#, "string", #""10115""#, #""01067""#),
            (#""1970-01-02""#, #""1970-01-01T00:00Z""#, "string", #""1970-01-02""#, #""1970-01-01T00:00Z""#),
            (#""1970-01-01T01:00:01+01:00""#, #""1970-01-01T00:00Z""#, "timestamptz", "1000000", "0"),
            ("[1]", "[[2]]", "[string]", #"["1"]"#, #"["[2]"]"#),
            ("[]", "[1]", "[long]", "[]", "[1]"),
            ("{}", #"{"a":1}"#, "{a long}", "{}", #"{"a":1}"#),
            ("{}", "7", "string", #""{}""#, #""7""#),
            (#"{"a":1}"#, #"{"17":null}"#, "[string: long]", #"{"a":1}"#, #"{"17":null}"#),
            (#"[{"a":1}]"#, #"[{"a":true}]"#, "[{a string}]", #"[{"a":"1"}]"#, #"[{"a":"true"}]"#),
        ].map { [$0.0, $0.1, $0.2, $0.3, $0.4] }, [false, true])
    func pairs(texts: [String], isReversed: Bool) throws {
        let order = isReversed ? [1, 0] : [0, 1]
        for index in order { try stored.add(#"{"n":\#(texts[index]),"id":1}"#) }
        #expect(stored.table.columns == "n \(texts[2]), id long")
        #expect(try stored.rows == order.map { #"{"n":\#(texts[3 + $0]),"id":1}"# })
    }

    @Test("a field that has only been null has a column, and gets its type without a rewrite")
    func nulls() throws {
        try stored.add(#"{"n":null,"at":{"x":1,"y":null}}"#)
        #expect(stored.table.columns == "n string, at {x long, y string}")
        try stored.add(#"{"n":1,"at":{"y":[true]}}"#)
        #expect(stored.table.columns == "n long, at {x long, y [boolean]}")
        #expect(stored.rewriteCount == 0)
    }

    @Test("a struct for which the columns run out becomes a map")
    func limit() throws {
        func object(_ keys: Range<Int>) -> String { "{" + keys.map { #""k\#($0)":1"# }.joined(separator: ",") + "}" }
        let values = [0..<130, 130..<150].map { #"{"a":\#(object($0)),"b":\#(object($0)),"c":\#(object($0))}"# }
        for value in values { try stored.add(value) }
        #expect(try stored.rows == values)
        #expect(stored.table.columns.contains("a [string: long]"))
    }

    @Test("a rewrite reads JSON with a repeated name or NaN as the table has read it")
    func oddJSON() throws {
        try stored.add(#"{"n":1,"n":2,"x":NaN}"#)
        try stored.add(#"{"n":0.5}"#)
        #expect(try stored.rows == [#"{"n":"2"}"#, #"{"n":"0.5"}"#])
    }

    @Test("a rewrite gives a masked field no column")
    func masks() throws {
        let stored = StoredTable(masking: ["email"])
        try stored.add(#"{"n":1,"email":"SECRET","user":{"email":"SECRET"}}"#)
        try stored.add(#"{"n":{"email":"SECRET"}}"#)
        #expect(try stored.rows == [#"{"n":"1"}"#, #"{"n":"{\"email\":null}"}"#])
    }

    @Test("a declared column does not widen, and gets its values back when the declaration ends")
    func declarations() throws {
        try stored.add(#"{"Total":12}"#, #"{"Total":"n/a"}"#)
        try stored.declare(["total": "decimal(9,2)", "at.time": "timestamptz"])
        try stored.add(#"{"Total":"2.5","at":{"time":"1970-01-01T00:00:00.0000019"}}"#)
        let error = "'Total' does not fit the type that is declared for its column."
        #expect(
            try stored.rows == [#"{"Total":"12"}"#, #"{"_error":"\#(error)"}"#, #"{"Total":"2.5","at":{"time":1}}"#])
        #expect(stored.table.columns == "Total decimal(9, 2), at {time timestamptz}")
        try stored.declare([:])
        #expect(stored.table.columns == "Total string, at {time string}")
        #expect(try stored.rows[1] == #"{"Total":"n/a"}"#)
    }

    @Test("a schema's change from long to double keeps one column, and _rest has what that rounds")
    func schemas() throws {
        let stored = StoredTable(inferring: false)
        func register(_ type: String) -> SchemaVersion {
            stored.table.register(.avro, avroRecord(["n": type, "all": #"{"type":"array","items":"\#(type)"}"#]))
        }
        let whole = register("long")
        let old = try stored.table.encode(#"{"n":9007199254740993,"all":[1]}"#, whole)
        try stored.add([old])
        try stored.add([stored.table.encode(#"{"n":0.5,"all":[1.5]}"#, register("double")), old])
        let rounded = #"{"n":9007199254740993,"all":[1],"_rest":"{\"n\":9007199254740993}"}"#
        #expect(try stored.rows == [rounded, #"{"n":0.5,"all":[1.5]}"#, rounded])
        #expect(stored.table.columns == "n double, all [double]")
    }

    @Test("a row without _value keeps its cell when plain JSON widens the column")
    func mixedFormats() throws {
        let fields = ["n": "long", "at": logical("long", "timestamp-millis")] as KeyValuePairs
        try stored.add([stored.table.encode(#"{"n":5,"at":1000}"#, stored.table.register(.avro, avroRecord(fields)))])
        try stored.add(#"{"n":0.5,"at":"never"}"#)
        #expect(try stored.rows == [#"{"n":"5","at":"1970-01-01T00:00:01.000000Z"}"#, #"{"n":"0.5","at":"never"}"#])
    }

    @Test("the columns among which version 0.6.0 has split a field become one")
    func released() throws {
        let note = "Numbers that do not fit the column n"
        let fields = [
            IcebergField(id: 31, name: "n", type: .long), IcebergField(id: 32, name: "x", type: .long),
            IcebergField(id: 33, name: "n__2", type: .decimal(precision: 38, scale: 9), doc: note),
            IcebergField(id: 34, name: "x__2", type: .double), IcebergField(id: 35, name: "N__3", type: .double),
        ]
        let stored = try StoredTable(fields, lines: #"{"31":1,"34":0.5}"#, #"{"33":"1.5","32":2,"35":7}"#)
        try stored.rewrite(to: nil)
        #expect(stored.table.columns == "n decimal(38, 9), x double, N__3 double")
        #expect(try stored.rows == [#"{"n":"1","x":0.5}"#, #"{"n":"1.5","x":2,"N__3":7}"#])
    }
}
