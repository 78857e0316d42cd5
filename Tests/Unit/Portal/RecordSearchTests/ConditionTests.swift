// SPDX-License-Identifier: Apache-2.0

import Primitives
import RecordBatch
import RecordSearch
import SchemaRegistry
import Testing
import Text

/// Sifts records, of which those with a tag have the one schema.
private func search(_ filter: RecordFilter, in records: [Record], schema: ParsedSchema? = nil) -> (
    offsets: [Int64], flaw: ConditionFlaw?
) {
    var builder = BatchBuilder()
    for record in records { builder.append(record) }
    let batches = [builder.build(using: Compressor(), baseOffset: .zero)]
    var sieve = RecordSieve(filter: filter, period: Timestamp(.min)...Timestamp(.max), isBackward: false)
    var progress = RecordSieve.Progress(rest: .zero..<Offset(Int64(records.count)))
    repeat {
        if let missing = progress.missing { sieve.schemas.note(schema, for: missing) }
        sieve.sift(batches, &progress, confirms: { _ in true }, isEnough: { _ in false })
    } while progress.missing != nil
    let flaw = filter.flaw ?? filter.flaw(after: progress.findings, hasHits: !progress.hits.isEmpty)
    return (progress.hits.map(\.offset.rawValue), flaw)
}

private func record(_ value: String) -> Record { Record(timestamp: Timestamp(1), key: nil, value: SharedBytes(value)) }

@Suite("Unusual records")
struct UnusualRecordTests {
    private static let number: SharedBytes = [0, 0, 0, 0, 1, 0x81, 0x82, 3]

    @Test(
        "a condition sees every occurrence of a name, numbers that are not finite, and tombstones",
        arguments: [
            ("n = 1", [0]), ("n = 2", [0]), ("n > 1", [0, 2]), ("n = 0", []), ("n = NaN", [1]), ("a = x", [1, 2]),
            ("_tombstone = true", [3]), ("_tombstone", [3]), ("_tombstone = false", [0, 1, 2, 4]),
            ("n = 1 or _tombstone = true", [0, 3]),
        ] as [(String, [Int64])])
    func conditions(field: String, offsets: [Int64]) {
        let values = [#"{"n":1,"n":2}"#, #"{"n":NaN,"a":"x"}"#, #"{"n":Infinity,"a":"x","b":"\ud83d"}"#]
        let records = values.map(record) + [Record(timestamp: Timestamp(1), value: nil), record("")]
        #expect(search(RecordFilter(field: field), in: records).offsets == offsets)
    }

    @Test("a number finds its binary key, but not a text with the same bytes")
    func binaryKeys() {
        let keys: [SharedBytes] = [[0, 0, 0x12, 0x67], [0, 0, 0, 0, 0, 0, 0x12, 0x67], SharedBytes("abcd")]
        let records = keys.map { Record(timestamp: Timestamp(1), key: $0, value: nil) }
        #expect(search(RecordFilter(key: "4711"), in: records).offsets == [0, 1])
        #expect(search(RecordFilter(key: "1633837924"), in: records).offsets == [])
    }

    @Test(
        "a key of eight bytes is shown by its topic's format, or by a schema of its topic",
        arguments: [
            (KeyFormat.auto, false, #"\x00\x00\x00\x00\x01\x81\x82\x03"#), (.auto, true, "-24705"),
            (.schema, false, "-24705"), (.long, true, "25264643"),
        ])
    func shownKeys(format: KeyFormat, isOwn: Bool, text: String) throws {
        var schemas = RecordSchemas()
        let missing = try #require(schemas.missing(.id(SchemaID(1)), for: .key))
        schemas.note(try ParsedSchema(.avro, SchemaSource(#""long""#)), for: missing)
        if isOwn { schemas.note(ownKeyTag: missing.tag) }
        schemas.keyFormat = format
        let stored = Record(timestamp: Timestamp(1), key: Self.number, value: nil)
        #expect(RecordTexts(stored, schemas, through: nil, WorkBudget(.record)).key?.encoded == text)
    }
}

@Suite("Comparisons of fields")
struct ComparisonTests {
    private let sales = [
        #"{"cents":3000,"store":"Frome","at":"2027-01-31T23:30:00Z","tip":null,"zip":"007","card":"•••","to":null}"#,
        #"{"cents":2500,"store":"war and peace","at":"2027-02-01","tip":1.50,"zip":"7","card":"•••","paid":true}"#,
        #"{"cents":-4e1,"store":"elgin","at":"2027-02-01T01:00:00+02:00","to":{"cents":9000},"n":"9007199254740993"}"#,
    ].map(record)

    @Test(
        "a comparison finds the records whose value meets it",
        arguments: [
            ("cents>2500", [0]), (" cents  >=  2500 ", [0, 1]), ("cents ≤ +2500.0", [1, 2]), ("cents<-39,5", [2]),
            ("cents != 2500", [0, 2]), ("cents<>2500", [0, 2]), ("cents == '3000'", [0]), ("cents=-40", [2]),
            ("cents=9000", [2]), ("to.cents > 1", [2]), ("n > 9007199254740992", [2]), ("tip = 1.5", [1]),
            ("zip=007", [0]), ("zip=7", [1]), ("zip >= 7", [0, 1]), ("store > f", [0, 1]), ("STORE = “FROME”", [0]),
            ("store=war and peace", [1]), (#""store": "Frome","#, [0]), ("paid=TRUE", [1]), ("paid != true", [0, 2]),
            ("tip = null", [0, 2]), ("tip is not null", [1]), (#""tip" IS NULL"#, [0, 2]), ("to.cents=null", [0, 1]),
            ("at = 2027-01-31", [0, 2]), ("at > 2027-01-31", [1]), ("at<=2027-01-31 23:00", [2]),
            ("at >= '2027-02-01T00:30+01:00'", [0, 1]), ("cents > 0 AND cents < 3000", [1]),
            (#"to={"cents":9e3}"#, [2]),
            ("store=Elgin or cents>0 && tip>1", [1, 2]), ("cents > 5000", []),
        ] as [(String, [Int64])])
    func finding(condition: String, offsets: [Int64]) {
        let found = search(RecordFilter(field: condition), in: sales)
        #expect(found.offsets == offsets && found.flaw == nil, "\(found)")
    }

    @Test(
        "a condition that is not understood has a flaw that names the cause",
        arguments: [
            ("cents >", "no value"), ("> 5", "names no field"), ("cents => 5", "'=>'"), ("cents >> 5", "'>>'"),
            ("cents ~ 5", "no comparison"), ("cents between 1 and 5", "no comparison"), ("tip < null", "null"),
            ("cents > 2,500", "comma"), ("cents = 2,500 or tip > 1", "comma"), ("cents > 25 EUR", "has numbers"),
            ("at > 31.01.2027", "has times"), ("store > 5", "has text"), ("paid > 0", "true or false"),
            ("cnts > 5", "fields cents, store"), ("store != Frome, cents>5", "one value"),
            ("(cents>5 or tip>1) and zip=7", "'(cents'"), ("card > 5", "masked"), ("card.number = 5", "masked"),
        ])
    func flaws(condition: String, cause: String) throws {
        let flaw = try #require(search(RecordFilter(field: condition), in: sales).flaw)
        #expect(flaw.isCertain && flaw.message.contains(cause), "\(flaw)")
    }

    @Test("a condition that may only be ahead of its records is questioned, and not refused")
    func doubts() {
        let filters = [
            RecordFilter(field: "refund=1"), RecordFilter(field: "refund"), RecordFilter(text: "cents>2500"),
            RecordFilter(field: "cents=abc"), RecordFilter(field: "cents=2,500"), RecordFilter(field: "a:b=1"),
            RecordFilter(field: "store=Frome, cents>5"), RecordFilter(field: #"store = "Frome"#),
        ]
        #expect(filters.allSatisfy { search($0, in: sales).flaw?.isCertain == false })
        #expect(RecordFilter(header: "tries>5").flaw?.condition == "header")
    }

    @Test("no comparison holds for a masked value", arguments: ["> a", "< \u{ffff}", "!= 5", "!= null", "= null"])
    func masked(comparison: String) {
        #expect(search(RecordFilter(field: "card \(comparison)"), in: Array(sales.prefix(2))).offsets == [])
    }

    @Test("an optional value of Avro is found in its plain and in its encoded form")
    func avro() throws {
        let text = #"{"type":"record","name":"S","fields":[{"name":"tip","type":["null","long"]}]}"#
        let schema = try ParsedSchema(.avro, SchemaSource(text))
        let records = [[0, 0, 0, 0, 9, 0], [0, 0, 0, 0, 9, 2, 14]].map {
            Record(timestamp: Timestamp(1), key: nil, value: SharedBytes($0))
        }
        let fields = ["tip>6", "tip.long=7", #"tip={"long":7}"#, "tip!=null"].map { RecordFilter(field: $0) }
        for filter in fields + [#""tip": 7"#, #"{"long":7}"#].map({ RecordFilter(text: $0) }) {
            #expect(search(filter, in: records, schema: schema).offsets == [1])
        }
    }

    @Test("a field that Protobuf leaves out is compared as its default")
    func protobuf() throws {
        let text = #"syntax = "proto3"; message S { int64 net_cents = 1; optional int32 tip = 2; }"#
        let schema = try ParsedSchema(.protobuf, SchemaSource(text))
        let records = [[0, 0, 0, 0, 9, 0, 16, 0], [0, 0, 0, 0, 9, 0, 8, 100]].map {
            Record(timestamp: Timestamp(1), key: nil, value: SharedBytes($0))
        }
        let found = ["net_cents < 20", "netCents > 20", "tip = 0", "tip = null", "tip"].map {
            search(RecordFilter(field: $0), in: records, schema: schema).offsets
        }
        #expect(found == [[0], [1], [0], [1], [0]])
    }
}

@Suite("Whatever is shown of a record finds it")
struct ShownRecordTests {
    private static let pieces = [
        "a", "Z", "paid", "007", "12", ".", "_", " ", "  ", "\"", "'", "\\", "\\n", "/", "=", ">", ":", ", ", "{", "]",
        " and ", "\n", "\t", "ö", "Ä", "😀", "null", "2027-01-31",
    ]

    private func text(_ entropy: inout Entropy) -> String {
        (0...entropy.index(below: 4)).map { _ in Self.pieces[entropy.index(below: Self.pieces.count)] }.joined()
    }

    private func value(_ entropy: inout Entropy, depth: Int) -> JSONValue {
        switch depth == 0 ? 0 : entropy.index(below: depth < 3 ? 7 : 5) + (depth < 3 ? 0 : 2) {
        case 0:
            return .object(
                (0...entropy.index(below: 4)).map {
                    JSONMember("f\($0)" + text(&entropy), value(&entropy, depth: depth + 1))
                })
        case 1: return .array((0..<entropy.index(below: 3)).map { _ in value(&entropy, depth: depth + 1) })
        case 2: return [.null, true, false, ""][entropy.index(below: 4)]
        case 3: return .number("\(entropy.index(below: 2_000) - 1_000)" + ["", ".50", "E3"][entropy.index(below: 3)])
        default: return .string(text(&entropy))
        }
    }

    /// As some writer of JSON might spell it.
    private func spelled(_ value: JSONValue, _ entropy: inout Entropy) -> String {
        let space = ["", " ", "\r\n\t"][entropy.index(below: 3)]
        switch value {
        case .string(let text):
            let scalars = text.unicodeScalars.map { scalar in
                entropy.chance(1, in: 3)
                    ? scalar.utf16.map { #"\u"# + $0.zeroPadded(to: 4, radix: 16) }.joined()
                    : String(
                        String.UnicodeScalarView(
                            JSONValue.string("\(scalar)").text.unicodeScalars.dropFirst().dropLast()))
            }
            return "\"\(scalars.joined())\""
        case .array(let elements): return "[\(elements.map { spelled($0, &entropy) }.joined(separator: "," + space))]"
        case .object(let members):
            let parts = members.map { "\(spelled(.string($0.name), &entropy))\(space):\(spelled($0.value, &entropy))" }
            return "{\(space)\(parts.joined(separator: space + ","))}"
        default: return value.text
        }
    }

    @Test("any text is either a condition, or finds nothing and has a flaw")
    func anyText() {
        var entropy = Entropy(seed: 1)
        let filters = (0..<500).map { _ in RecordFilter(field: text(&entropy) + text(&entropy)) }
        let hits = filters.filter { $0.matches(key: nil, value: #"{"a":[12,"z"],"paid":null}"#, headers: []) }
        #expect(!hits.isEmpty && hits.allSatisfy { $0.flaw == nil } && filters.contains { $0.flaw != nil })
    }

    @Test("each cell, each line of the indented value, and the key and header as they are shown", arguments: 0..<100)
    func shown(seed: UInt64) throws {
        var entropy = Entropy(seed: seed)
        let document = value(&entropy, depth: 0)
        let stored = spelled(document, &entropy)
        let key = [0xff] + (0..<4).map { _ in UInt8(truncatingIfNeeded: entropy.next()) }
        let (name, header) = ("h" + text(&entropy).filter { $0 != ">" } + "h", "v" + text(&entropy) + "v")
        let headers = [RecordHeader(key: SharedBytes(name), value: SharedBytes(header))]
        let record = Record(
            timestamp: Timestamp(1), key: SharedBytes(key), value: SharedBytes(stored), headers: headers)
        // The sieve looks at the stored record, and its caller at the shown one.
        func expect(_ filter: RecordFilter, _ typed: String) {
            let isConfirmed = filter.matches(key: ByteText.escaped(key), value: stored, headers: headers)
            #expect(search(filter, in: [record]).offsets == [0] && isConfirmed, "\(typed) in \(stored)")
        }
        for typed in [ByteText.escaped(key), key.map { #"\x"# + $0.zeroPadded(to: 2, radix: 16) }.joined()] {
            expect(RecordFilter(key: typed), typed)
            expect(RecordFilter(text: typed), typed)
        }
        for typed in [name, "\(name)=\(header)", "\(name): \(header)"] { expect(RecordFilter(header: typed), typed) }
        for line in document.indentedText.split(separator: "\n").map(String.init) + [
            document.text, document.indentedText,
        ] {
            expect(RecordFilter(text: line), line)
        }
        for field in try #require(RecordFields(of: stored, WorkBudget())).all {
            if field.text.contains(where: { !$0.isWhitespace }) { expect(RecordFilter(text: field.text), field.text) }
            let literal = field.kind == .text ? JSONValue.string(field.text).text : field.text
            let signs = field.kind == .text || field.kind == .number ? ["=", ">=", " <= "] : ["="]
            for typed in signs.map({ JSONValue.string(field.name).text + $0 + literal }) {
                expect(RecordFilter(field: typed), typed)
            }
        }
    }
}

@Suite("Records as a table")
struct RecordTableTests {
    private func fields(_ values: [String]) -> [RecordFields] {
        values.compactMap { RecordFields(of: $0, WorkBudget()) }
    }

    @Test("columns keep the order of the fields, and an optional object has those of its own fields")
    func columns() {
        let rows = fields([#"{"id":1,"to":null,"z":[1]}"#, #"{"id":2,"tip":3,"to":{"city":"Rome"},"z":[]}"#])
        let columns = RecordColumns(of: rows, countMax: 9)
        #expect(columns.names == ["id", "tip", "to.city", "z"] && !columns.hasMore)
        #expect(columns.cells(of: rows[0]).map { $0?.text } == ["1", nil, nil, "[1]"])
    }

    @Test("a wide record has a bounded number of columns, among which is its masked field")
    func wide() {
        let wide = "{\((0..<1_000).map { "\"f\($0)\":0," }.joined())\"card\":\"•••\"}"
        let columns = RecordColumns(of: fields([wide]), countMax: 2)
        #expect(columns.names == ["f0", "f1", "card"] && columns.hasMore)
        #expect(
            RecordColumns(of: fields([wide]), countMax: 4, countInView: 4).names == ["f0", "f1", "card", "f2", "f3"])
    }

    @Test(
        "a cell of CSV is marked if a spreadsheet would run or change it",
        arguments: [
            (#""=1+1""#, #""'=1+1""#), (#"" @SUM(A1)""#, #""' @SUM(A1)""#), (#""-x""#, #""'-x""#),
            (#""'a""#, #""''a""#),
            (#""007""#, #""'007""#), (#""12E3""#, #""'12E3""#), (#""1-Mar""#, #""'1-Mar""#), (#""TRUE""#, #""'TRUE""#),
            (#""[1]""#, #""'[1]""#), ("[1]", "[1]"), (#""4006381333931""#, #""'4006381333931""#),
            ("4006381333931", "'4006381333931"), ("-12.50", "-12.50"), ("true", "true"),
            (#""""#, #""""#), (#""2027-01-31""#, "2027-01-31"), (#""R-7""#, "R-7"), (#""a\"\nb""#, "\"a\"\"\nb\""),
        ])
    func cells(value: String, cell: String) {
        let rows = fields([#"{"=v":\#(value)}"#])
        let csv = RecordCSV(for: rows)
        let line = csv.line(time: "t", partition: 1, offset: 2, key: "k", value: "whole", fields: rows[0], headers: nil)
        let head = "\u{feff}_timestamp,_partition,_offset,_key,\"'=v\",_value,_headers\r\n"
        #expect(csv.header + line == "\(head)t,1,2,k,\(cell),,\r\n")
    }

    @Test(
        "a download escapes a text that could be taken for escaped bytes",
        arguments: [
            (#"\xff"#, #"\x5cxff"#), (#"\x5cxff"#, #"\x5cx5cxff"#), (#"\x41"#, #"\x41"#), (#"é\xff"#, #"é\xff"#),
            (#"\xff\n"#, #"\xff\n"#),
        ])
    func escapedText(text: String, cell: String) { #expect(ByteText.unmistakable(text) == cell) }

    @Test("CSV has the whole value of a record that its columns do not hold")
    func rest() {
        let rows = fields([#"{"a.b":1,"a":{"b":2}}"#])
        let csv = RecordCSV(for: rows)
        let lines = [rows[0], nil, fields([#"{"later":3}"#])[0]].map {
            csv.line(time: "t", partition: 1, offset: 2, key: nil, value: "whole", fields: $0, headers: nil)
        }
        #expect(lines == ["t,1,2,,1,whole,\r\n", "t,1,2,,,whole,\r\n", "t,1,2,,,whole,\r\n"])
    }

    @Test(
        "CSV has the whole value if its cells could stand for another record",
        arguments: [
            (#"{"a":null}"#, ",whole"), (#"{"a.b":1}"#, "1,whole"), (#"{"a":null,"b":1}"#, ",1,whole"),
            (#"{"a":{"b":null,"c":1}}"#, ",1,whole"), (#"{"a":[null]}"#, "[null],"),
        ])
    func ambiguous(value: String, cells: String) {
        let rows = fields([value])
        let line = RecordCSV(for: rows)
            .line(time: "t", partition: 1, offset: 2, key: nil, value: "whole", fields: rows[0], headers: nil)
        #expect(line == "t,1,2,,\(cells),\r\n")
    }
}
