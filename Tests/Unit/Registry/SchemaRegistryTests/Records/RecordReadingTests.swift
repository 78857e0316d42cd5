// SPDX-License-Identifier: Apache-2.0

import Primitives
import SchemaRegistry
import Testing
import Text

@Suite struct RecordReadingTests {
    private static let order = #"{"type":"record","name":"Order","fields":[{"name":"n","type":"long"}]}"#
    private static let source = #""source":{"version":"3","connector":"postgresql","name":"shop"}"#

    /// The readable value, `plain`, or the reason for a failure.
    private func read(
        _ bytes: some Sequence<UInt8>, _ schemas: RecordSchemas = RecordSchemas(), as part: RecordPart = .value,
        header: SharedBytes? = nil
    ) -> String {
        switch schemas.read(part, SharedBytes(Array(bytes)), header: header, WorkBudget()) {
        case .decoded(let decoded): decoded.readable(WorkBudget()).text
        case .plain: "plain"
        case .formatted(let text): text
        case .failed(let failure): failure.reason
        }
    }

    private func note(_ avro: String?, id: Int32, in schemas: inout RecordSchemas) throws {
        let missing = try #require(schemas.missing(.id(SchemaID(id)), for: .value))
        schemas.note(try avro.map { try ParsedSchema(.avro, SchemaSource($0)) }, for: missing)
    }

    @Test(
        "only an object of exactly a valid schema and a payload is Connect's JSON",
        arguments: [
            (#"{"schema":{"type":"string"},"payload":"a\"},"}"#, #""a\"},""#),
            (#" { "payload" : 7 , "schema" : {"type": "int8"} } "#, "7"),
            (#"{"schema":{"type":"int8"},"payload":7,"email":"a"}"#, "plain"),
            (#"{"schema":{"type":"int8"},"payload":7,"payload":8}"#, "plain"),
            (#"{"schema":{"type":"int8","email":"a"},"payload":7}"#, "plain"),
            (#"{"schema":{"type":"int8","items":{"email":"a"}},"payload":7}"#, "plain"),
            (#"{"schema":{"type":"int8"},"payload":7} 8"#, "plain"),
            (#"{"schema":null,"payload":7}"#, "plain"),
            (#"{"schema":{"type":"int8"},"payload":seven}"#, "does not fit its schema"),
        ])
    func framing(text: String, expected: String) {
        let schemas = RecordSchemas()
        for _ in 0..<2 { #expect(read(text.utf8, schemas) == expected) }
    }

    @Test("a record that is cut short is not Connect's JSON")
    func prefixes() {
        let bytes = Array(#"{"schema":{"type":"string"},"payload":"\\\""}"#.utf8)
        let schemas = RecordSchemas()
        for count in bytes.indices { #expect(read(bytes.prefix(count), schemas) == "plain") }
    }

    @Test("embedded schemas are parsed once, and bounded in depth, size and total memory")
    func cache() {
        var cache = ConnectSchemaCache()
        func schema(_ text: String) -> ConnectSchema? {
            let framing = RecordFraming(
                of: SharedBytes(#"{"schema":\#(text),"payload":null}"#), header: nil, cache: &cache)
            return if case .connect(let schema, _) = framing { schema } else { nil }
        }
        func documented(_ count: Int) -> String { #"{"type":"int8","doc":"\#(String(repeating: "x", count: count))"}"# }
        func nested(_ depth: Int) -> String {
            (1..<depth).reduce(#"{"type":"int8"}"#) { inner, _ in #"{"type":"array","items":\#(inner)}"# }
        }
        let first = (0..<10).compactMap { schema(documented($0)) }
        #expect(Set(first).count == 10)
        #expect((0..<10).compactMap { schema(documented($0)) } == first)
        #expect(schema(nested(ConnectSchema.depthMax)) != nil)
        #expect(schema(nested(ConnectSchema.depthMax + 1)) == nil)
        #expect(schema(documented(ConnectSchemaCache.textByteCountMax)) == nil)
        for index in 0..<5 { #expect(schema(documented(1_000_000 + index)) != nil) }
        #expect(cache.byteCount <= ConnectSchemaCache.byteCountMax)
    }

    @Test(
        "Debezium's times read the same in Avro and in JSON",
        arguments: [
            ["Date", "int", "20513", #""2026-03-01""#], ["Date", "int", "-2147472692", #""infinity""#],
            ["Date", "int", "-622191234", #""infinity""#], ["Date", "int", "-625821272", #""-infinity""#],
            ["Date", "long", "20513", "20513"], ["Time", "int", "45000250", #""12:30:00.250""#],
            ["MicroTime", "long", "86400000000", #""24:00:00.000000""#],
            ["NanoTime", "long", "1", #""00:00:00.000000001""#],
            ["Timestamp", "long", "-1", #""1969-12-31T23:59:59.999""#],
            ["MicroTimestamp", "long", "1772359200123456", #""2026-03-01T10:00:00.123456""#],
            ["MicroTimestamp", "long", "-9223372036832400000", #""-infinity""#],
            ["NanoTimestamp", "long", "1", #""1970-01-01T00:00:00.000000001""#],
            ["MicroDuration", "long", "-9223372036854775808", #""-2562047788:00:54.775808""#],
        ])
    func times(row: [String]) throws {
        let name = "io.debezium.time.\(row[0])"
        let type = row[1] == "int" ? "int32" : "int64"
        #expect(read(#"{"schema":{"type":"\#(type)","name":"\#(name)"},"payload":\#(row[2])}"#.utf8) == row[3])
        let text = #"{"type":"\#(row[1])","connect.name":"\#(name)"}"#
        let avro = try AvroSchema(SchemaSource(text))
        var schemas = RecordSchemas()
        try note(text, id: 1, in: &schemas)
        #expect(read(try [0, 0, 0, 0, 1] + avro.encode(.number(row[2])), schemas) == row[3])
        // The columns of existing tables and the subjects of erasures depend on this.
        #expect(AvroLogicalType(of: avro.type, among: avro.definitions) == nil)
    }

    @Test("decimals keep all their digits")
    func decimals() throws {
        let fixed = #"{"type":"bytes","name":"org.apache.kafka.connect.data.Decimal","parameters":{"scale":"2"}}"#
        let list = #"{"schema":{"type":"array","items":\#(fixed)},"payload":["BOI=","/w==",1.50,null,"•••"]}"#
        #expect(read(list.utf8) == #"[12.50,-0.01,1.50,null,"•••"]"#)
        let variable = """
            {"type":"record","name":"io.debezium.data.VariableScaleDecimal",
             "fields":[{"name":"scale","type":"int"},{"name":"value","type":"bytes"}]}
            """
        var schemas = RecordSchemas()
        try note(variable, id: 1, in: &schemas)
        #expect(read([0, 0, 0, 0, 1, 6, 4, 0x04, 0x65], schemas) == "1.125")
    }

    @Test("a record without an id is read by the latest version only where that fits")
    func latest() throws {
        var schemas = RecordSchemas()
        schemas.note(latest: try ParsedSchema(.avro, SchemaSource(Self.order)), of: .value)
        #expect(read([14], schemas) == #"{"n":7}"#)
        #expect(read([14], schemas, as: .key) == "plain")
        #expect(read([14, 0xff], schemas) == DecodingFailure.noSchemaID.reason)
        let message = #"syntax = "proto3"; message Order { int64 n = 1; string note = 2; }"#
        schemas.note(latest: try ParsedSchema(.protobuf, SchemaSource(message)), of: .value)
        #expect(read([8, 7], schemas) == #"{"n":7,"note":""}"#)
        #expect(read("hi".utf8, schemas) == "plain")
    }

    @Test("lookups end only after 100 unknown ids in a row, and the records after that are reported")
    func misses() throws {
        var schemas = RecordSchemas()
        for id in Int32(1)...200 { try note(id == 100 ? Self.order : nil, id: id, in: &schemas) }
        #expect(schemas.missing(.id(SchemaID(201)), for: .value) == nil)
        #expect(read([0, 0, 0, 0, 100, 14], schemas) == #"{"n":7}"#)
        #expect(read([14], schemas, header: [0, 0, 0, 0, 100]) == #"{"n":7}"#)
        #expect(read([14], schemas, header: [9]) == DecodingFailure.invalidHeader.reason)
        #expect(read([0, 0, 0, 0, 1, 14], schemas) == DecodingFailure.unknownSchema.reason)
        #expect(read([0, 0, 0, 0, 201, 14], schemas) == DecodingFailure.notLookedUp.reason)
        #expect(read([0, 0, 0, 0, 1, 0, 0, 0], schemas, as: .key) == "plain")
    }

    @Test("undecoded records are counted once and named without their content")
    func tally() {
        var undecoded = UndecodedRecords()
        #expect(undecoded.summary == nil)
        for (part, offset) in [(RecordPart.key, Offset(4)), (.value, Offset(4)), (.value, Offset(5))] {
            undecoded.note(.mismatch(ParseError("secret")), of: part, partition: PartitionIndex(0), offset: offset)
        }
        #expect(undecoded.summary == "2 records were not decoded. For example, the key at 0/4 does not fit its schema")
    }

    @Test("an update names its changed columns, and a value that was not sent is not among them")
    func update() throws {
        let rows = #""before":{"id":1,"a":1,"b":"x"},"after":{"id":1,"a":2,"b":"__debezium_unavailable_value"}"#
        let event = ChangeEvent(try JSONValue(parsing: #"{\#(rows),"op":"u",\#(Self.source)}"#))
        #expect(event?.operation == .update)
        #expect(event?.changedColumns == ["a"])
    }

    @Test(
        "a record that only resembles an envelope is no change event",
        arguments: [
            #""after":{},"op":"c","source":{"name":"Ann"}"#, #""after":{},"op":"c","email":"a",\#(source)"#,
            #""after":"Ann","op":"c",\#(source)"#, #""after":{},"op":"edit",\#(source)"#,
        ])
    func lookalike(members: String) throws {
        #expect(ChangeEvent(try JSONValue(parsing: #"{"before":null,\#(members)}"#)) == nil)
    }
}
