// SPDX-License-Identifier: Apache-2.0

import MyelinClient
import Primitives
import RecordBatch
import SchemaRegistry
import Testing
import Text
import ToolRecords

/// A file that has made the passes of `topic produce --input`.
private struct LoadedFile {
    private(set) var notes: [String] = []
    private(set) var noun = ""
    private(set) var records: [LineRecord] = []

    init(
        _ bytes: [UInt8], _ options: FileOptions, chunkSize: Int = 1 << 18, schema: RecordEncoder.Part? = nil,
        fields: RowFields = RowFields()
    ) throws {
        let starts = stride(from: 0, to: bytes.count, by: chunkSize)
        let chunks: [[UInt8]?] = starts.map { Array(bytes[$0...].prefix(chunkSize)) } + [nil]
        var survey = options.survey(for: schema)
        var found = try survey.advance()
        for chunk in chunks where found == nil {
            try survey.input.append(chunk)
            found = try survey.advance()
        }
        let reading = try #require(found)
        (notes, noun) = (reading.notes, reading.noun)
        var rows = RowRecords(reading, RecordLine(), to: "t", nil, fields: fields)
        for chunk in chunks {
            try rows.append(chunk)
            while let batch = try rows.nextBatch() { records += batch }
        }
    }

    init(_ text: String, as format: FileFormat = .csv, _ configure: (inout FileOptions) -> Void = { _ in }) throws {
        var options = FileOptions(format)
        configure(&options)
        try self.init(Array(text.utf8), options)
    }

    var values: [String] { records.map { String(decoding: $0.record.value?.array ?? [], as: UTF8.self) } }
}

private func refusal(_ text: String, as format: FileFormat = .csv) -> String {
    #expect(throws: Failure.self) { try LoadedFile(text, as: format) }?.message ?? ""
}

@Suite("CSV files as records")
struct CSVLoadingTests {
    private static let clean = "zip,name,amount\n01067,Zoë,12.50\n80331,\"a \"\"b\"\", c\",-1200\n"
    private static let values = [
        #"{"zip":"01067","name":"Zoë","amount":12.50}"#, #"{"zip":"80331","name":"a \"b\", c","amount":-1200}"#,
    ]

    @Test("every way to save a table gives the same records, wherever the bytes are cut", arguments: [1, 2, 7, 1_000])
    func forms(chunkSize: Int) throws {
        let texts = [
            Self.clean, String(Self.clean.dropLast()), "\u{feff}" + Self.clean.replacing("\n", with: "\r\n"),
            Self.clean.replacing("\n", with: "\r"), Self.clean.replacing("\n", with: ",,\n") + ",,,,\n \n",
            "Sales,,\n,,\n" + Self.clean, "# exported today\n" + Self.clean,
            "sep=;\nzip;name;amount\n01067;Zoë;12,50\n\n80331;\"a \"\"b\"\", c\";-1.200\n",
            "zip\tname\tamount\n=\"01067\"\tZoë\t 12.50 \n\u{feff}zip\tname\tamount\n80331\ta \"b\", c\t\"-1,200\"\n",
        ]
        let utf16 = "\u{feff}\(Self.clean)".utf16.flatMap { [UInt8($0 & 0xff), UInt8($0 >> 8)] }
        for bytes in texts.map({ Array($0.utf8) }) + [utf16] {
            #expect(try LoadedFile(bytes, FileOptions(.csv), chunkSize: chunkSize).values == Self.values)
        }
    }

    @Test("a code page is read only if it is named")
    func codePage() throws {
        let bytes = Array("name\nok\nZo".utf8) + [0xeb, 0x80]
        var options = FileOptions(.csv)
        let failure = #expect(throws: Failure.self) { try LoadedFile(bytes, options) }
        #expect(failure?.message.hasPrefix("line 3 is not UTF-8") == true)
        options.encoding = .windows1252
        #expect(try LoadedFile(bytes, options).values.last == #"{"name":"Zoë€"}"#)
    }

    @Test("all cells of a column decide its type, and each decision is stated")
    func types() throws {
        let file = try LoadedFile(
            "id,phone,n,ok,mixed,N,\n1,+4930,.5,TRUE,1,,x\n12345678901234567890,+331,NA,false,b,1E+05,\n")
        #expect(
            file.values == [
                #"{"id":"1","phone":"+4930","n":0.5,"ok":true,"mixed":"1","N_2":null,"column7":"x"}"#,
                #"{"id":"12345678901234567890","phone":"+331","n":null,"ok":false,"mixed":"b","N_2":1E+05,"#
                    + #""column7":null}"#,
            ])
        #expect(
            file.notes == [
                "line 1 has empty or repeated names, which become 'N_2', 'column7'",
                "in 'n', words for a missing value are read as empty: line 3 has 'NA'",
                "in 'id', 'phone', numbers stay text to keep their exact form: line 3 has '12345678901234567890'",
                "in 'mixed', numbers stay text because other cells are not numbers: line 3 has 'b'",
            ])
    }

    @Test(
        "a column starts from the type that the topic has",
        arguments: [
            (#""01067""#, "10115", #""10115""#), (#""yes""#, "true", #""true""#), ("1", "NA", "null"),
            (#""n/a""#, "100", "100"),
            ("1", "01067", #""01067""#), ("1", "12E3", #""12E3""#), ("0.5", "12E3", "12E3"), ("true", "NA", "null"),
            ("[]", "[1]", "[1]"), ("[]", "x", #""x""#), (#""•••""#, "7", "7"), ("null", "7", "7"),
        ])
    func knownTypes(stored: String, cell: String, value: String) throws {
        let file = try LoadedFile("id,a\n1,\(cell)\n") { $0.knownTypes.add(SharedBytes(#"{"a":\#(stored)}"#)) }
        #expect(file.values == [#"{"id":1,"a":\#(value)}"#])
    }

    @Test("a column gets the name that its field has in the topic, or had before a table escaped it")
    func knownNames() throws {
        let file = try LoadedFile("ZIP,No_x2E\n10115,1\n") { $0.knownTypes.add(SharedBytes(#"{"zip":"01067"}"#)) }
        #expect(file.values == [#"{"zip":"10115","No.":1}"#])
    }

    @Test(
        "an export loads back into the fields from which a table makes the same columns",
        arguments: [
            ("v,V__2", ["v", "V"]), ("v,V__2,V__2__2", ["v", "V", "V__2"]), ("_offset__2,a_x2Eb", ["_offset", "a.b"]),
            ("a_x5Fx2Eb,a_x2Eb", ["a_x2Eb", "a.b"]), ("n,n__2", ["n", "n__2"]), ("a,_x", ["a", ""]),
            ("race___1,X__2", ["race___1", "X__2"]),
        ])
    func exportedNames(columns: String, fields: [String]) throws {
        let names = columns.split(separator: ",")
        func object(_ names: [some StringProtocol]) -> String {
            "{\(names.map { "\"\($0)\":1" }.joined(separator: ","))}"
        }
        let row = names.map { _ in "1" }.joined(separator: ",")
        #expect(try LoadedFile("\u{feff}\(columns)\r\n\(row)\r\n").values == [object(fields)])
        let nested = try LoadedFile("\u{feff}id,at\r\n1,\(CSVWriter.cell(object(names)))\r\n")
        #expect(nested.values == [#"{"id":1,"at":\#(object(fields))}"#])
    }

    @Test("the topic's records show which field a numbered column is, and a download has the fields' own names")
    func exportedKnownNames() throws {
        let alone = try LoadedFile("\u{feff}V__2\n1\n") { $0.knownTypes.add(SharedBytes(#"{"v":1,"V":1}"#)) }
        #expect(alone.values == [#"{"V":1}"#])
        let both = try LoadedFile("\u{feff}v,V__2\n1,2\n") { $0.knownTypes.add(SharedBytes(#"{"v":1}"#)) }
        #expect(both.values == [#"{"v":1,"V":2}"#])
        let download = try LoadedFile(
            "\u{feff}_timestamp,_partition,_offset,_key,v,V,V__2,a_x2Eb,_value,_headers\n-,0,0,k,1,2,3,4,,\n")
        #expect(download.values == [#"{"v":1,"V":2,"V__2":3,"a_x2Eb":4}"#])
    }

    @Test("the decimal comma of one column does not make a fraction of a list in another")
    func listsBesideDecimalComma() throws {
        let text = "share,areas\n\"2,5\",1\n3,\"91,267\"\n4,250\n"
        func row(_ configure: (inout FileOptions) -> Void) throws -> String {
            try LoadedFile(text) {
                $0.decimalMark = .comma
                configure(&$0)
            }.values[1]
        }
        let failure = #expect(throws: Failure.self) { try row { _ in } }
        #expect(failure?.message.hasPrefix("line 3 has '91,267' in column 'areas', which can be") == true)
        #expect(try row { $0.textColumns = ["areas"] } == #"{"share":3,"areas":"91,267"}"#)
        #expect(try row { $0.numberColumns = ["areas"] } == #"{"share":3,"areas":91.267}"#)
        let word = #expect(throws: Failure.self) { try LoadedFile("a,b\nx,y\n") { $0.numberColumns = ["b"] } }
        #expect(word?.message == "column 'b' cannot be read as numbers: line 2 has 'y'")
    }

    @Test("a word in a column that has numbers in the topic is refused")
    func wordAmongKnownNumbers() {
        let failure = #expect(throws: Failure.self) {
            try LoadedFile("id,a\n1,open\n") { $0.knownTypes.add(SharedBytes(#"{"a":1}"#)) }
        }
        #expect(failure?.message == "line 2 has 'open' in column 'a', which has numbers in the topic")
    }

    @Test("an export shows which long numbers and which JSON are text")
    func exports() throws {
        let row = #"'1712238412889,"'1712238412889","{""a"":[1]}","'{""a"":[1]}""#
        let file = try LoadedFile("\u{feff}n,code,tags,text\r\n\(row)\r\n")
        #expect(file.values == [#"{"n":1712238412889,"code":"1712238412889","tags":{"a":[1]},"text":"{\"a\":[1]}"}"#])
    }

    @Test("an export keeps the kind of each value in a mixed column")
    func mixedColumns() throws {
        let file = try LoadedFile("\u{feff}id,v\r\n1,9\r\n2,\"n/a\"\r\n3,true\r\n4,1.50\r\n5,\"?\"\r\n")
        #expect(
            file.values
                == ["9", #""n/a""#, "true", "1.50", #""?""#].enumerated().map { #"{"id":\#($0 + 1),"v":\#($1)}"# })
        let guarded = try LoadedFile("\u{feff}v,d\r\n'123456789012,NaN\r\n\"'1,5\",0.5\r\n")
        #expect(guarded.values == [#"{"v":123456789012,"d":null}"#, #"{"v":"1,5","d":0.5}"#])
        #expect(try LoadedFile("\u{feff}id,v\r\n1,9\r\n2,x\r\n").values[0] == #"{"id":1,"v":"9"}"#)
    }

    @Test("a download loads back as its records")
    func download() throws {
        let rows = [
            "_timestamp,_partition,_offset,_key,n,at.town,value._key,_value,_headers",
            #"2027-01-05T08:00:00.250Z,0,7,"'12",1,Rome,x,,"{""h"":""v""}""#, "-,0,8,k,n/a,,,,", "-,0,9,k,,,,,",
            #"-,0,10,,,Oslo,,"{""at.town"": ""Oslo""}","#, "-,0,11,,,,,hello,",
        ]
        let records = try LoadedFile("\u{feff}" + rows.joined(separator: "\r\n")).records.map(\.record)
        let values = [
            #"{"n":1,"at":{"town":"Rome"},"_key":"x"}"#, #"{"n":"n/a"}"#, nil, #"{"at.town": "Oslo"}"#, "hello",
        ]
        #expect(records.map(\.value) == values.map { $0.map { SharedBytes($0) } })
        #expect(
            records[0].key == SharedBytes("12") && records[0].timestamp == TimeText.parse("2027-01-05T08:00:00.25Z"))
        #expect(records[0].headers.map(\.value) == [SharedBytes("v")])
    }

    @Test("a download keeps repeated headers in their order, and a text with a backslash")
    func downloadedHeaders() throws {
        let cells = [#"[{"key":"h","value":"b"},{"key":"h","value":null}]"#, #"{"z":null,"a":""}"#]
        let rows = cells.map { #"-,0,7,C:\x,,\#(CSVWriter.cell($0))\#r\#n"# }.joined()
        let file = try LoadedFile("\u{feff}_timestamp,_partition,_offset,_key,_value,_headers\r\n" + rows)
        let headers = file.records.flatMap(\.record.headers)
        #expect(headers.map(\.key) == ["h", "h", "z", "a"].map { SharedBytes($0) })
        #expect(headers.map(\.value) == [SharedBytes("b"), nil, nil, SharedBytes("")])
        #expect(file.records[0].record.key == SharedBytes(#"C:\x"#))
    }

    @Test(
        "a download gives back bytes that are not text, and texts that look like them",
        arguments: [
            (#"a\xff\x00"#, [0x61, 0xff, 0]), (#"\x5cxff"#, Array(#"\xff"#.utf8)), (#"\x41"#, Array(#"\x41"#.utf8)),
            (#"é\xff"#, Array(#"é\xff"#.utf8)), (#"\xff\n"#, Array(#"\xff\n"#.utf8)),
        ] as [(String, [UInt8])])
    func downloadedBytes(cell: String, bytes: [UInt8]) throws {
        let headers = CSVWriter.cell(JSONValue.object([JSONMember(cell, .string(cell))]).text)
        let names = "\u{feff}_timestamp,_partition,_offset,_key,_value,_headers\r\n"
        let record = try LoadedFile(names + "-,0,7,\(cell),\(cell),\(headers)\r\n").records[0].record
        let parts = [record.key, record.value, record.headers[0].key, record.headers[0].value]
        #expect(parts.allSatisfy { $0 == SharedBytes(bytes) })
    }

    @Test("a downloaded change event loads back without the columns that repeat its row")
    func changeEvent() throws {
        let event = #"{"after":{"id":1,"transaction":"x"},"op":"c","source":{"connector":"mysql"}}"#
        let head =
            "\u{feff}_timestamp,_partition,_offset,_key,_operation,id,transaction,after.id,op,source.connector,_value,"
            + "_headers\r\n-,0,7,k,insert,1,x,1,c,mysql,"
        #expect(try LoadedFile(head + CSVWriter.cell(event) + ",\r\n").values == [event])
        #expect(refusal(head + ",\r\n") == "line 2 is a change event without its '_value'")
    }

    @Test("an export gives back a key, a value and a header that are not text")
    func exportedBytes() throws {
        let names = "\u{feff}_partition,_offset,_timestamp,_key,_key_bytes,_headers,_value,_value_bytes\r\n"
        let headers = CSVWriter.cell(#"[{"key":"h","value":null,"bytes":"\\xFF\\x22"}]"#)
        let record = try LoadedFile(names + #"0,7,,,\xFE \x5C,\#(headers),,\x00a\x27\#r\#n"#).records[0].record
        #expect(record.key?.array == [0xfe, 0x20, 0x5c] && record.value?.array == [0, 0x61, 0x27])
        #expect(record.headers.map(\.value?.array) == [[0xff, 0x22]])
    }

    @Test(
        "an export gives back the bytes of a field",
        arguments: [
            (
                SchemaFormat.avro,
                #"{"type":"record","name":"R","fields":[{"name":"b","type":"bytes"},{"name":"s","type":"string"},"#
                    + #"{"name":"m","type":{"type":"map","values":"bytes"}}]}"#,
                #"{"b":"ÿa","s":"\\xFF","m":{"k":"þ"}}"#
            ),
            (
                .protobuf, #"syntax = "proto3"; message R { bytes b = 1; string s = 2; map<string, bytes> m = 3; }"#,
                #"{"b":"/2E=","s":"\\xFF","m":{"k":"/g=="}}"#
            ),
        ])
    func exportedFields(format: SchemaFormat, text: String, value: String) throws {
        let part = RecordEncoder.Part(
            try ParsedSchema(format, SchemaSource(text)), id: SchemaID(1), name: "s", messageIndexes: [0])
        let file = "\u{feff}b,s,m\r\n" + #"\xFFa,\xFF,\#(CSVWriter.cell(#"{"k":"\\xFE"}"#))"#
        #expect(try LoadedFile(Array(file.utf8), FileOptions(.csv), schema: part).values == [value])
    }

    @Test(
        "Protobuf's bytes without an escape load only if the file or the user tells whether they are Base64",
        arguments: [
            ("b\r\nabcd", [], nil), ("m\r\n" + CSVWriter.cell(#"{"k":"abcd"}"#), [], nil),
            ("b\r\nabcd", ["b"], [#"{"b":"abcd"}"#]), ("b,_key\r\nabcd,k", [], [#"{"b":"YWJjZA=="}"#]),
            ("b\r\nabcd\r\n\\xFF", [], [#"{"b":"YWJjZA=="}"#, #"{"b":"/w=="}"#]),
        ] as [(String, [String], [String]?)])
    func plainBytes(file: String, textColumns: [String], values: [String]?) throws {
        let text = #"syntax = "proto3"; message R { bytes b = 1; map<string, bytes> m = 3; }"#
        let part = RecordEncoder.Part(
            try ParsedSchema(.protobuf, SchemaSource(text)), id: SchemaID(1), name: "s", messageIndexes: [0])
        var options = FileOptions(.csv)
        options.textColumns = textColumns
        do {
            let loaded = try LoadedFile(Array("\u{feff}\(file)".utf8), options, schema: part)
            #expect(loaded.values == values)
        } catch {
            #expect(values == nil && "\(error)".contains("which can be Base64"), "\(error)")
        }
    }

    @Test("an export with an infinity loads back")
    func exportedInfinity() throws {
        let file = "\u{feff}until,_rest\r\ninfinity," + CSVWriter.cell(#"{"until":"infinity"}"#, marksAsText: true)
        #expect(try LoadedFile(Array(file.utf8), FileOptions(.csv)).values == [#"{"until":"infinity"}"#])
    }

    @Test(
        "an export gets back what `_rest` has, if the file tells where it belongs",
        arguments: [
            (#"{"n":1.25}"#, #"{"n":1.25,"l":[{"at":"2027-01-05T08:00:00Z"}]}"#),
            (
                #"{"l.0.at":"2027-01-05T08:00:00.000000001Z","c.d":{"e":1}}"#,
                #"{"n":1.2,"l":[{"at":"2027-01-05T08:00:00.000000001Z"}],"c.d":{"e":1}}"#
            ), (#"{"n":7.25}"#, nil), (#"{"l.0.x":1}"#, nil), (#"{"former":1.25}"#, nil),
            (#"{"_unknown":"CAE="}"#, nil),
        ] as [(String, String?)])
    func rest(members: String, value: String?) throws {
        let cells = [CSVWriter.cell(#"[{"at":"2027-01-05T08:00:00Z"}]"#), CSVWriter.cell(members, marksAsText: true)]
        let text = "\u{feff}n,l,_rest\r\n1.2,\(cells.joined(separator: ","))\r\n"
        if let value {
            #expect(try LoadedFile(text).values == [value])
        } else {
            #expect(refusal(text).hasSuffix("in '_rest', and does not tell which field that is"))
        }
    }

    @Test("the JSON lines of a download load as whole records, and not as values")
    func downloadedLines() throws {
        let start = #"{"partition":0,"offset":7,"timestamp":"t","timestampMilliseconds":1,"key":"\\xff","headers":{}"#
        let line = start + #","value":"\\xff","exact":{"key":"\\x5cxff","headers":{"h":null}}}"#
        let record = try LoadedFile(line, as: .records).records[0].record
        #expect(
            record.key == SharedBytes(#"\xff"#) && record.value?.array == [0xff] && record.timestamp == Timestamp(1))
        #expect(record.headers.map(\.key) == [SharedBytes("h")] && record.headers[0].value == nil)
        #expect(try LoadedFile(start + #","exact":{}}"#, as: .records).records.map(\.record.value) == [nil])
        #expect(throws: Failure.self) { try LoadedFile(start + "}", as: .records) }
        let failure = #expect(throws: Failure.self) { try LoadedFile(line, as: .jsonl) }
        #expect(failure?.advice.first?.contains("--input records") == true)
    }

    @Test(
        "the export of whole rows gives each value as it was sent, unless a cell has another",
        arguments: [
            ("1.5", "2027-01-05T08:00:00Z", #"{"N": 1.50, "at": "2027-01-05 09:00+01:00", "rare": 1}"#),
            ("", "2027-01-06T08:00:00Z", #"{"N":1.50,"at":"2027-01-06T08:00:00Z","rare":1}"#),
        ])
    func wholeRows(number: String, time: String, value: String) throws {
        let original = CSVWriter.cell(#"{"N": 1.50, "at": "2027-01-05 09:00+01:00", "rare": 1}"#, marksAsText: true)
        let names = "\u{feff}n,at,_offset__2,_partition,_offset,_timestamp,_key,_tombstone,_value,_value_bytes\r\n"
        let file = try LoadedFile(names + "\(number),\(time),,0,7,,k,false,\(original),\r\n,,5,0,8,,k,false,,\r\n")
        #expect(file.values == [value, #"{"n":null,"at":null,"_offset":5}"#])
        #expect(try LoadedFile(names + ",,,0,7,,k,true,,\r\n").records.map(\.record.value) == [nil])
        #expect(refusal(names + ",,,0,7,,k,false,,\\xZZ\r\n").hasSuffix("where an export has bytes"))
    }

    @Test(
        "text keeps its spaces, unless the file has them beside every delimiter",
        arguments: [
            ("a,b\n x ,y\n", Bool?.none, #"{"a":" x ","b":"y"}"#), ("a,b\n x ,y\n", true, #"{"a":"x","b":"y"}"#),
            ("a, b\nx, y\n", nil, #"{"a":"x","b":"y"}"#), ("a, b\nx, y\n", false, #"{"a":"x","b":" y"}"#),
            ("a,b\n 1 , 2027-01-05\n", nil, #"{"a":1,"b":"2027-01-05"}"#),
        ])
    func spaces(text: String, trims: Bool?, value: String) throws {
        #expect(try LoadedFile(text) { $0.trims = trims }.values == [value])
    }

    @Test("a sign in place of a number is null only if an option says so", arguments: ["?", "-", "..", "None"])
    func placeholders(sign: String) throws {
        let text = "a,b\nx,1\ny,\(sign)\nz,\(sign)\n"
        #expect(refusal(text) == "line 3 has '\(sign)' in column 'b', which takes numbers")
        #expect(try LoadedFile(text) { $0.nullTexts = [sign] }.values[1] == #"{"a":"y","b":null}"#)
        #expect(try LoadedFile(text) { $0.textColumns = ["b"] }.values[1] == #"{"a":"y","b":"\#(sign)"}"#)
    }

    @Test("amounts with a unit stay text, and a note says so")
    func units() throws {
        let file = try LoadedFile("price,share,street\n$5,7.5 %,1 Main St\n")
        #expect(file.notes == ["in 'price', 'share', amounts stay text because of their unit: line 2 has '$5'"])
    }

    @Test("a cell far beyond the first rows counts like those")
    func lateCell() throws {
        let start = "n,text\n" + String(repeating: "7,\(String(repeating: "x", count: 500))\n", count: 3_000)
        #expect(try LoadedFile(start + "007,y\n").values[0].hasPrefix(#"{"n":"7","#))
        #expect(refusal(start + "seven,y\n") == "line 3002 has 'seven' in column 'n', which otherwise has numbers")
    }

    @Test(
        "what is broken or ambiguous is refused with its line",
        arguments: [
            ("a,b\n\"x\ny\",1\nz,2\nz\n", "line 5 has 1 cell, but the table has 2 columns"),
            ("a,b,c\nx,1,\nDoe, J,2,\nz,3,\n", "line 3 has 4 cells"),
            ("a,b\nx,1\n\"y,2\n", "line 3 has a quotation mark that is not closed"),
            ("a,b\n\"x\"y,1\n", "line 2 has a quoted cell with text after"),
            ("a;b\nx;1.234\n", "the decimal mark is unclear: line 2 has '1.234'"),
            ("a,b\nx,\"1,234\"\n", "the decimal mark is unclear: line 2 has '1,234' in column 'b'"),
            ("a;b\n1.5;2,5\n", "the decimal mark is unclear: line 2 has '1.5' in column 'a', but line 2 has '2,5'"),
            ("a,b\nx,2\ny,\"2,2\"\n", "line 3 has '2,2' in column 'b', which can be a number with a decimal comma"),
            ("a;b,c\nx;y,z\n", "both ',' and ';' could separate"),
            ("tags\nred;blue\ngreen;blue\n", "line 1 has fewer values than line 2"),
            ("a,b\nw,x,y,z\nw,x,y,z\n", "line 1 has fewer values than line 2"),
            ("Table 1,,,,Jobs\na,b,c,d,e\nv,w,x,y,z\n", "line 1 should name the columns, but most"),
            ("a\tb\n1\t\"x\n2\ty\n3\t12\"\n", "line 2 has a quotation mark that joins it"),
            ("ids,n\n\"101,205\",1.5\n307,2\n", "line 2 has '101,205' in column 'ids', which can be one number or"),
            ("\u{feff}_offset,n\n1,2\n", "column '_offset' cannot keep its name"),
            ("x,1.5\ny,2\n", "line 1 should name the columns"),
            ("a,b\nx,1\ny,2\nTotal,3\n", "line 4 has 'Total'"),
            ("[{\"a\":1}]", "line 1 begins like JSON"), ("PK\u{3}\u{4}", "the input is a workbook"),
            ("", "the input has no rows"),
        ])
    func refusals(text: String, start: String) { #expect(refusal(text).hasPrefix(start)) }

    @Test("a row of units is refused until an option leaves it out", arguments: [",EUR", "-,-", "---,---"])
    func units(row: String) throws {
        let text = "name,total\n\(row)\nann,1\nbob,2\n"
        #expect(refusal(text).hasPrefix("line 2 has "))
        #expect(try LoadedFile(text) { $0.firstLine = 3 }.values.first == #"{"name":"ann","total":1}"#)
    }

    @Test("options settle what a file leaves open")
    func options() throws {
        let file = try LoadedFile("\"x;1.234;5\ny;?!;6\nTotal;1.234;11\n") { options in
            (options.namesLine, options.lastLine, options.decimalMark) = (0, 2, .comma)
            (options.hasQuotes, options.nullTexts, options.textColumns) = (false, ["?!"], ["column3"])
        }
        #expect(
            file.values == [
                #"{"column1":"\"x","column2":1234,"column3":"5"}"#, #"{"column1":"y","column2":null,"column3":"6"}"#,
            ])
    }

    @Test(
        "a cell is reinterpreted only on evidence",
        arguments: [
            ("a,b\n12E3,1e-3\n15E2,2E3\n", #"{"a":"12E3","b":1e-3}"#),
            ("a;b\nx;10.100.200.250\n", #"{"a":"x","b":"10.100.200.250"}"#),
            ("a;b\nx;1.100.200.950\ny;3,5\n", #"{"a":"x","b":1100200950}"#),
            ("a,b\n\"101,205\",1.5\n\"1,000\",2\n", #"{"a":101205,"b":1.5}"#),
            ("People\n\na,b\nx,y\n", #"{"a":"x","b":"y"}"#),
            ("a,b\n1,\"x\ny,z\"\n2,\"u,v\"\n", #"{"a":1,"b":"x\ny,z"}"#),
            ("a,b\n\"\",x\n", #"{"a":"","b":"x"}"#), ("\"a\",\"b\"\n\"\",\"x\"\n", #"{"a":null,"b":"x"}"#),
            ("\u{feff}a,b\n\"'tis, he said\",x\n", #"{"a":"'tis, he said","b":"x"}"#),
        ])
    func evidence(text: String, first: String) throws { #expect(try LoadedFile(text).values.first == first) }

    @Test("a row beyond the limit is refused")
    func limit() {
        let long = String(repeating: "x", count: InputBuffer.rowByteCountMax + 1)
        #expect(refusal("a\n" + long) == "the row that begins in line 2 is longer than the limit of 8 MiB")
    }

    @Test(
        "a schema's fields give the names and the types",
        arguments: [
            (
                SchemaFormat.avro,
                #"{"type":"record","name":"R","fields":[{"name":"order_id","type":"string"},"#
                    + #"{"name":"n","type":["null","long"]},{"name":"paid","type":"boolean"}]}"#,
                #"{"order_id":"2","n":null,"paid":false}"#
            ),
            (
                .protobuf, #"syntax = "proto3"; message R { string order_id = 1; int64 n = 2; bool paid = 3; }"#,
                #"{"order_id":"2","paid":false}"#
            ),
            (
                .json,
                #"{"properties":{"order_id":{"type":"string"},"n":{"type":"integer"},"paid":{"type":"boolean"}}}"#,
                #"{"order_id":"2","paid":false}"#
            ),
        ])
    func schemas(format: SchemaFormat, text: String, second: String) throws {
        var encoder = RecordEncoder()
        encoder.value = .init(
            try ParsedSchema(format, SchemaSource(text)), id: SchemaID(1), name: "s", messageIndexes: [0])
        func load(_ text: String) throws -> LoadedFile {
            try LoadedFile(Array(text.utf8), FileOptions(.csv), schema: encoder.value)
        }
        let file = try load("Order ID,n,paid\n1,007,yes\n2,,0\n")
        #expect(file.values == [#"{"order_id":"1","n":7,"paid":true}"#, second])
        let failure = #expect(throws: Failure.self) { try load("order_id,n\n1,x\n") }
        #expect(failure?.message == "line 2 has 'x' in column 'n', which takes a number")
        let flaw = encoder.encode(file.records, noun: "line").flaw
        #expect(flaw == nil)
    }
}

@Suite("JSON files as records")
struct JSONLoadingTests {
    private static let values = [#"{"id":12345678901234567890,"s":"a \"} "}"#, #"{"l":[{"x":1.50},{"x":true}]}"#]

    @Test("every layout gives the same records, wherever the bytes are cut", arguments: [1, 2, 7, 1_000])
    func forms(chunkSize: Int) throws {
        let (lines, array) = (Self.values.joined(separator: "\r\n"), "[\(Self.values.joined(separator: ","))]")
        let files: [(FileFormat, String)] = [
            (.jsonl, "\u{feff}\(lines)\r\n \n"), (.json, lines), (.json, "\u{feff}\(array)"),
            (.json, try JSONValue(parsing: array).indentedText),
            (.json, #"{"errors": [], "data": {"items": \#(array), "next": null}}"#),
        ]
        for (format, text) in files {
            #expect(try LoadedFile(Array(text.utf8), FileOptions(format), chunkSize: chunkSize).values == Self.values)
        }
    }

    @Test("the choice of an array is stated, or left to the user")
    func wrapped() throws {
        #expect(try LoadedFile(#"{"a":[{}]}"#, as: .json).notes.first?.contains("the elements of 'a'") == true)
        #expect(try LoadedFile(#"{"a":[]}"#, as: .json).notes.first?.hasSuffix("so it is one record") == true)
        #expect(refusal(#"{"lines":[{}],"id":7}"#, as: .json).hasPrefix("the input has 'id' beside the array 'lines'"))
        let text = #"{"a":[{"n":1}],"b":[{"n":2}]}"#
        #expect(refusal(text, as: .json).hasSuffix("could be its records: a, b"))
        #expect(try LoadedFile(text, as: .json) { $0.recordsPath = "b" }.values == [#"{"n":2}"#])
        #expect(try LoadedFile(text, as: .json) { $0.recordsPath = "." }.values == [text])
    }

    @Test("records have the numbers of their lines, unless they share lines")
    func numbers() throws {
        let pretty = try LoadedFile("[\n{\n},\n{}\n]", as: .json)
        #expect(pretty.noun == "line" && pretty.records.map(\.line) == [2, 4])
        let dense = try LoadedFile("[{},{}]", as: .json)
        #expect(dense.noun == "record" && dense.records.map(\.line) == [1, 2])
    }

    @Test(
        "what is broken is refused with its line",
        arguments: [
            (FileFormat.json, "[{},\n{\"a\":\nnan}]", "line 3 is not valid JSON"),
            (.json, "[{},\n]", "line 2 is not valid JSON"), (.json, "[{}\n{}]", "line 2 is not valid JSON"),
            (.json, "[{},\n{}", "the input ends in line 2"), (.json, " ", "the input has no JSON"),
            (.jsonl, "{}\n\n{} x\n", "line 3 is not valid JSON"), (.jsonl, "[{}]", "line 1 is an array of objects"),
        ])
    func refusals(format: FileFormat, text: String, start: String) {
        #expect(refusal(text, as: format).hasPrefix(start))
    }

    @Test("a field can be the key")
    func keys() throws {
        var fields = RowFields()
        fields.keys = ["k"]
        func keys(_ text: String) throws -> [SharedBytes?] {
            try LoadedFile(Array(text.utf8), FileOptions(.jsonl), fields: fields).records.map(\.record.key)
        }
        #expect(try keys("{\"a\":{\"k\":0},\"k\":\"x\"}\n{\"k\":7}") == [SharedBytes("x"), SharedBytes("7")])
        #expect(throws: Failure("line 1 has no value for the key field 'k'")) { try keys(#"{"k":null}"#) }
        fields.keys = ["k", "n"]
        #expect(try keys(#"{"n":1,"k":"a/b","n":2}"#) == [SharedBytes(#"{"k":"a/b","n":2}"#)])
    }

    @Test("what common producers write is stored as it stands", arguments: [1, 2, 1_000])
    func lenient(chunkSize: Int) throws {
        let values = [#"{"a":NaN,"a":-Infinity}"#, #"{"b":"\ud83d"}"#]
        for (format, text) in [
            (FileFormat.jsonl, values.joined(separator: "\n")), (.json, "[\(values[0]),\(values[1])]"),
        ] {
            #expect(try LoadedFile(Array(text.utf8), FileOptions(format), chunkSize: chunkSize).values == values)
        }
    }

    @Test("a field can be the timestamp, unless retention would delete the record")
    func timestamps() throws {
        var fields = RowFields()
        (fields.timestamp, fields.oldestRetained) = ("t", Timestamp(1_772_366_400_000))
        func time(_ value: String) throws -> Timestamp? {
            try LoadedFile(Array("{\"t\":\(value)}".utf8), FileOptions(.jsonl), fields: fields).records[0].record
                .timestamp
        }
        for value in ["1772366400", "1772366400000", #""2026-03-01T13:00+01:00""#] {
            #expect(try time(value) == fields.oldestRetained)
        }
        for (value, cause) in [("20260301", "'20260301'"), ("null", "no value"), ("1772366399", "retention")] {
            let failure = #expect(throws: Failure.self) { try time(value) }
            #expect(failure?.message.contains(cause) == true)
        }
    }
}
