// SPDX-License-Identifier: Apache-2.0

import Iceberg
import LakeRows
import Primitives
import RecordBatch
import RecordPrivacy
import SchemaRegistry
import Testing
import Text

extension IcebergSchema {
    fileprivate func columns(marked mark: ColumnMark) -> [String] {
        markedColumns.filter { $0.field.mark == mark }.map { $0.path.joined(separator: ".") }
    }
}

/// Keeps the lines of a table, and treats them as a worker treats its files.
private final class StoredTable {
    let table: Table
    private(set) var rewriteCount = 0
    var isInferring: Bool
    private let masks: [String]
    private var declared = DeclaredTypes()
    private var lines: [JSONValue] = []
    private var schema: IcebergSchema

    init(inferring: Bool = true, masking masks: [String] = []) {
        table = inferring ? Table.inferring(masking: masks) : Table(masking: masks)
        self.masks = masks
        isInferring = inferring
        schema = table.writer.schema
    }

    /// A table as an earlier release has left it. In its lines, the table's own columns have their names.
    ///
    /// - Parameter rules: The comment of `_type`.
    init(_ fields: [IcebergField], rules: String? = "Column rules 3", lines: [JSONValue]) throws {
        table = Table()
        masks = []
        isInferring = rules == "Column rules 3"
        var own = table.writer.schema.fields
        own[try #require(own.firstIndex { $0.name == "_type" })].doc = rules
        schema = IcebergSchema(fields: fields + own)
        self.lines = try lines.map { line in
            var text = line.text
            for field in own { text.replace("\"\(field.name)\":", with: "\"\(field.id)\":") }
            return try JSONValue(parsing: text)
        }
    }

    /// Each column of mixed kinds, such as `at.n: numbers and strings`.
    var marks: [String] {
        schema.mixedColumns.map { "\($0.path.joined(separator: ".")): \($0.field.mark?.kinds ?? [])" }
    }

    var roundedColumns: [String] { schema.columns(marked: .roundedNumbers) }

    /// The columns with the marks that a worker gives to a table of an earlier release.
    var surveyed: IcebergSchema {
        var survey = MarkSurvey(of: schema, declared: declared)
        for line in lines { survey.note(StoredRow(line, in: RowLayout(schema))) }
        return survey.schema
    }

    /// One of the table's own cells in each row.
    func cells(_ column: OwnColumn) -> [String?] {
        lines.map { $0["\(column.field(in: schema)?.id ?? 0)"]?.stringValue }
    }

    func migrate() throws {
        try rewrite(to: nil) { [table, schema] widener in
            guard !OwnColumn.infersColumns(schema) else { return widener.inferAgain() }
            try widener.applySchemas(home: RowWriter.Home(), withdrawnMasks: [], in: table.scope, table.image)
        }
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

    func rewrite(to widened: IcebergSchema?, prepare: (RowWidener) throws -> Void = { _ in }) throws {
        let widener = RowWidener(
            from: schema, to: widened, lastColumnID: 0, topic: "sales", maskedFields: masks, learnedMasks: [],
            infers: isInferring, declared: declared)
        try prepare(widener)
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

    @Test(
        "a column of text names the kinds of its values, whichever came first",
        arguments: [
            ["12.5", #""n/a""#, "n: numbers and strings"], [#""2027-01-05T08:00Z""#, #""""#, "n: times and strings"],
            [#""2027-01-05""#, #""2027-01-05T08:00Z""#, "n: times"], ["9007199254740993", "1e-30", "n: numbers"],
            ["[true]", #"["x"]"#, "n: booleans and strings"], ["{}", "[1]", "n: objects and lists"],
            [#"{"a":1}"#, #"{"a":"x"}"#, "n.a: numbers and strings"], [#""12""#, #""2027-01-05-x""#],
        ], [false, true])
    func marks(texts: [String], isReversed: Bool) throws {
        for index in isReversed ? [1, 0] : [0, 1] { try stored.add(#"{"n":\#(texts[index])}"#) }
        #expect(stored.marks == Array(texts.dropFirst(2)))
    }

    @Test("the mark of a column grows without a rewrite, outlasts a schema's comment, and ends with a declaration")
    func markChanges() throws {
        try stored.add(#"{"n":"x"}"#)
        try stored.add(#"{"n":1}"#)
        stored.table.register(.json, #"{"type":"object","properties":{"n":{"description":"Counts times."}}}"#)
        try stored.table.writer.prepare(in: stored.table.scope, stored.table.image)
        try stored.add(#"{"n":true}"#)
        #expect(stored.marks == ["n: numbers, booleans and strings"] && stored.rewriteCount == 0)
        #expect(stored.table.writer.schema.fields[0].doc?.hasSuffix("strings. Counts times.") == true)
        try stored.declare(["n": "string"])
        try stored.add(#"{"n":2}"#)
        #expect(stored.marks.isEmpty)
        try stored.declare([:])
        #expect(stored.marks == ["n: numbers, booleans and strings"])
    }

    @Test("names that differ in case share a column, until one object has two of them")
    func spellings() throws {
        try stored.add(#"{"amt":1,"at":{"ärzte":1}}"#, #"{"AMT":3}"#)
        try stored.add(#"{"Amt":2.5,"AT":{"Ärzte":2}}"#)
        #expect(stored.table.columns == "amt decimal(38, 4), at {ärzte long}")
        let others = [#"{"amt":"1","at":{"ärzte":1}}"#, #"{"amt":"3"}"#, #"{"amt":"2.5","at":{"ärzte":2}}"#]
        #expect(try stored.rows == others)
        try stored.add(#"{"AMT":4,"amt":5}"#)
        #expect(
            try stored.rows == [
                others[0], #"{"AMT__2":3}"#, #"{"at":{"ärzte":2},"Amt__3":"2.5"}"#, #"{"amt":"5","AMT__2":4}"#,
            ])
    }

    @Test("one record with more nested fields than a table has columns loses no value")
    func wideRecord() throws {
        let wide = "{" + (0..<150).map { #""k\#($0)":1"# }.joined(separator: ",") + "}"
        try stored.add(#"{"a":\#(wide),"b":\#(wide),"c":\#(wide),"d":{"x":1}}"#)
        #expect(try stored.rows == [#"{"a":\#(wide),"b":\#(wide),"c":\#(wide),"d":{"x":1}}"#])
    }

    @Test("the rows from before a table inferred columns get them too")
    func laterInference() throws {
        let stored = StoredTable(inferring: false)
        try stored.add(#"{"n":1}"#, "text", #"{"n":0.5}"#)
        stored.isInferring = true
        try stored.rewrite(to: nil)
        #expect(try stored.rows == [#"{"n":"1"}"#, "{}", #"{"n":"0.5"}"#])
        #expect(stored.cells(.type) == ["JSON", nil, "JSON"] && stored.cells(.value)[1] == "text")
    }

    @Test("the rows from before a JSON Schema get its columns if they fit it")
    func laterSchema() throws {
        let stored = StoredTable(inferring: false)
        try stored.add(#"{"n":1,"more":true}"#, #"{"n":"x"}"#)
        stored.table.register(.json, #"{"type":"object","properties":{"n":{"type":"integer"}}}"#)
        try stored.migrate()
        #expect(try stored.rows == [#"{"n":1,"_rest":"{\"more\":true}"}"#, "{}"])
        #expect(stored.cells(.value) == [nil, #"{"n":"x"}"#])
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

    @Test("the declared type of a list or a map is that of its elements, also before it has a column")
    func declaredElements() throws {
        try stored.add(#"{"l":[9,"n/a"],"m":{"2026":9,"2027":"10"}}"#)
        try stored.declare(["l": "long", "m": "long", "later": "long"])
        try stored.add(#"{"l":[1],"later":[["2"]]}"#)
        #expect(stored.table.columns == "l [long], m [string: long], later [[long]]" && stored.marks.isEmpty)
        let error = "'l.1' does not fit the type that is declared for its column."
        let first = #"{"l":[9,null],"m":{"2026":9,"2027":10},"_error":"\#(error)"}"#
        #expect(try stored.rows == [first, #"{"l":[1],"later":[[2]]}"#])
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
        try stored.add([stored.table.encode(#"{"n":0.5,"all":[1.5]}"#, register("double"))])
        #expect(stored.roundedColumns == ["n"])
        try stored.add([old])
        let rounded = #"{"n":9007199254740993,"all":[1],"_rest":"{\"n\":9007199254740993}"}"#
        #expect(try stored.rows == [rounded, #"{"n":0.5,"all":[1.5]}"#, rounded])
        #expect(stored.table.columns == "n double, all [double]")
    }

    @Test("a rounded number marks its column, also if its field has had another name")
    func roundedAlias() throws {
        let stored = StoredTable(inferring: false)
        func register(_ field: String) -> SchemaVersion {
            stored.table.register(.avro, #"{"type":"record","name":"Sale","fields":[\#(field)]}"#)
        }
        let former = register(#"{"name":"n","type":"long"}"#)
        let latest = register(#"{"name":"total","aliases":["n"],"type":"double"}"#)
        try stored.add([stored.table.encode(#"{"total":0.5}"#, latest), stored.table.encode(#"{"n":1}"#, former)])
        #expect(stored.roundedColumns.isEmpty)
        try stored.add([stored.table.encode(#"{"n":9007199254740993}"#, former)])
        #expect(stored.roundedColumns == ["total"])
    }

    @Test(
        "a double that is printed with up to 17 digits is not rounded, in a new row or in a stored one",
        arguments: [
            ("0.10000000000000001", false), ("-0.29999999999999999", false), ("9.9999999999999992e+22", false),
            ("4.9406564584124654e-324", false), ("1.7976931348623157e+308", false), ("1.0000000000000001e-05", false),
            ("0.10000000000000002", false), ("0.10000000000000003", false), ("0.099999999999999999", true),
            ("0.30000000000000001", true), ("0.100000000000000006", true), ("9007199254740993", true),
            ("36028797018963968", true), ("9007199254740992.5", true), ("1e-400", true),
        ])
    func printedDoubles(text: String, isRounded: Bool) throws {
        let stored = StoredTable(inferring: false)
        let schema = stored.table.register(.json, #"{"type":"object","properties":{"n":{"type":"number"}}}"#)
        try stored.add([stored.table.encode(#"{"n":\#(text)}"#, schema)])
        #expect(stored.roundedColumns == (isRounded ? ["n"] : []) && (stored.cells(.rest) != [nil]) == isRounded)
        let cell = JSONValue.number(try #require(Double(text)).description)
        let released = try StoredTable(
            [IcebergField(id: 31, name: "n", type: .double)], rules: "Column rules 2",
            lines: [["31": cell, "_rest": .string(#"{"n":\#(text)}"#)]])
        #expect(released.surveyed.columns(marked: .roundedNumbers) == stored.roundedColumns)
    }

    @Test("a table of version 0.6.0 gets its marks from the originals in _rest")
    func releasedMarks() throws {
        func field(_ id: Int, _ name: String, _ type: IcebergType) -> IcebergField {
            IcebergField(id: id, name: name, type: type)
        }
        let item = IcebergType.structure([field(42, "price", .decimal(precision: 38, scale: 2))])
        let fields = [
            field(31, "total", .double), field(32, "later", .double), field(33, "paid", .timestamptz),
            field(34, "sent", .timestamptz), field(35, "items", .list(field(41, "element", item))),
            field(36, "small", .float),
        ]
        // `total` was called `n`, `later` had no column yet, and `sent` lacked only its zone.
        let rest: JSONValue = [
            "n": .number("9007199254740993"), "later": .number("1.00000000000000000001"), "small": 16_777_217,
            "paid": "1970-01-01T00:00:01.000000001Z", "sent": "1970-01-01T00:00:01", "items.0.price": .number("0.125"),
        ]
        let line: JSONValue = [
            "31": .number("9007199254740992.0"), "33": 1_000_000, "34": 1_000_000, "35": [["42": "0.12"]],
            "36": .number("16777216.0"), "_rest": .string(rest.text),
        ]
        let schema = try StoredTable(fields, rules: "Column rules 2", lines: [line]).surveyed
        #expect(schema.columns(marked: .roundedNumbers) == ["total", "items.price", "small"])
        #expect(schema.columns(marked: .cutTimes) == ["paid"])
    }

    @Test("that holds for infinities, also beside cut times, and not for a day that is meant as it is")
    func releasedInfinities() throws {
        let fields = zip(31..., [("until", IcebergType.date), ("last", .date), ("since", .timestamp)])
            .map { IcebergField(id: $0, name: $1.0, type: $1.1) }
        let lines: [JSONValue] = [
            [
                "31": 2_932_896, "32": 2_932_896, "33": .number("-62135596800000000"),
                "_rest": #"{"until":"infinity","since":"-infinity"}"#,
            ], ["33": 1_000_000, "_rest": #"{"since":"1970-01-01T00:00:01.000000001"}"#],
        ]
        let schema = try StoredTable(fields, rules: "Column rules 2", lines: lines).surveyed
        #expect(
            schema.fields.prefix(3).map(\.mark) == [
                .infinities(besideCutTimes: false), nil, .infinities(besideCutTimes: true),
            ])
    }

    @Test("an infinity keeps its word when its column becomes text")
    func infinityAsText() throws {
        let fields = ["until": #"{"type":"int","connect.name":"io.debezium.time.Date"}"#] as KeyValuePairs
        let schema = stored.table.register(.avro, avroRecord(fields))
        try stored.add([-2_147_472_692, 2_932_896].map { try stored.table.encode(#"{"until":\#($0)}"#, schema) })
        try stored.add(#"{"until":"never"}"#)
        #expect(
            try stored.rows.map { $0.prefix(20) } == [
                #"{"until":"infinity","#, #"{"until":"9999-12-31"#, #"{"until":"never"}"#,
            ])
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
        let stored = try StoredTable(
            fields, lines: [["31": 1, "34": .number("0.5")], ["33": "1.5", "32": 2, "35": 7]])
        try stored.migrate()
        #expect(stored.table.columns == "n decimal(38, 9), x double, N__3 double")
        #expect(try stored.rows == [#"{"n":"1","x":0.5}"#, #"{"n":"1.5","x":2,"N__3":7}"#])
    }

    @Test("a table of version 0.6.0 gets the columns of a new one, and the values that it has left out")
    func releasedInference() throws {
        let fields = [
            IcebergField(id: 31, name: "v", type: .string), IcebergField(id: 32, name: "amt", type: .long),
            IcebergField(id: 33, name: "Amt__2", type: .long), IcebergField(id: 34, name: "day", type: .string),
        ]
        let error: JSONValue = "'v' has another type than its column."
        let lines: [JSONValue] = [
            ["31": "n/a", "32": 1, "_type": "JSON", "_value": #"{"v":"n/a","amt":1}"#],
            [
                "33": 2, "34": "1970-01-03", "_type": "JSON", "_value": #"{"v":9,"Amt":2,"day":"1970-01-03"}"#,
                "_error": error,
            ],
        ]
        let stored = try StoredTable(fields, lines: lines)
        try stored.migrate()
        #expect(try stored.rows == [#"{"v":"n/a","amt":1}"#, #"{"v":"9","amt":2,"day":2}"#])
        #expect(stored.table.columns == "v string, amt long, day date")
        #expect(stored.marks == ["v: numbers and strings"])
    }

    @Test("a table of version 0.4.0 gets Debezium's types, and keeps a field whose unit has changed")
    func firstRulesOfAvro() throws {
        func time(_ base: String, _ name: String) -> String {
            #"{"type":"\#(base)","connect.name":"io.debezium.time.\#(name)"}"#
        }
        let element = IcebergField(id: 35, name: "element", type: .long)
        let fields = [
            IcebergField(id: 31, name: "due", type: .int), IcebergField(id: 32, name: "at", type: .string),
            IcebergField(id: 33, name: "all", type: .list(element)), IcebergField(id: 34, name: "unit", type: .long),
        ]
        let line: JSONValue = ["31": 2, "32": "1970-01-01T01:00:01+01:00", "33": [3], "34": 4, "_type": "Sale"]
        let stored = try StoredTable(fields, rules: nil, lines: [line])
        for unit in ["Timestamp", "MicroTimestamp"] {
            let schema = avroRecord([
                "due": #"["null",\#(time("int", "Date"))]"#, "at": time("string", "ZonedTimestamp"),
                "all": #"{"type":"array","items":\#(time("long", "Timestamp"))}"#, "unit": time("long", unit),
            ])
            stored.table.register(.avro, schema)
        }
        try stored.migrate()
        #expect(stored.table.columns == "due date, at timestamptz, all [timestamp], unit long")
        #expect(try stored.rows == [#"{"due":2,"at":1000000,"all":[3000],"unit":4}"#])
        #expect(!OwnColumn.hasFirstRules(stored.table.writer.schema))
    }

    @Test("a table of version 0.4.0 gets the columns and keys of Connect's JSON, and keeps any other value")
    func firstRulesOfJSON() throws {
        let connect = #"{"schema":{"type":"struct","fields":[{"field":"id","type":"int32"}]},"payload":{"id":4}}"#
        let lines: [JSONValue] = [["_key": .string(connect), "_value": .string(connect)], ["_value": #"{"id":5}"#]]
        let stored = try StoredTable([], rules: nil, lines: lines)
        try stored.migrate()
        #expect(try stored.rows == [#"{"id":4}"#, "{}"])
        #expect(stored.cells(.key) == [#"{"id":4}"#, nil] && stored.cells(.value) == [nil, #"{"id":5}"#])
    }
}
