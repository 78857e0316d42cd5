// SPDX-License-Identifier: Apache-2.0

import Iceberg
import LakeRows
import Primitives
import RecordBatch
import SchemaRegistry
import Testing
import Text

@Suite("The columns and values of each format")
struct FormatTests {
    let table = Table()

    @Test(
        "an Avro type has a column that holds its values exactly",
        arguments: [
            ("long", "-9223372036854775808", "long", "-9223372036854775808"),
            ("float", "0.1", "float", "0.10000000149011612"), ("double", #""NaN""#, "double", #""NaN""#),
            (
                "string", #""a long \"text\" \\ with \u0001\n and é""#, "string",
                #""a long \"text\" \\ with \u0001\n and é""#
            ),
            ("bytes", #""\u00ff\u0000ab""#, "binary", #""/wBhYg==""#),
            (#"{"type":"fixed","name":"F","size":2}"#, #""ab""#, "binary", #""YWI=""#),
            (#"{"type":"enum","name":"E","symbols":["A","B"]}"#, #""B""#, "string", #""B""#),
            (logical("int", "date"), "-1", "date", "-1"),
            (logical("int", "time-millis"), "3600001", "string", #""01:00:00.001""#),
            (logical("long", "timestamp-millis"), "-1", "timestamptz", "-1000"),
            (logical("long", "local-timestamp-micros"), "7", "timestamp", "7"),
            (logical("bytes", "decimal", #","precision":4,"scale":3"#), #""\u00fb""#, "decimal(4, 3)", #""-0.005""#),
            (
                logical("bytes", "decimal", #","precision":38,"scale":1"#),
                #""\u0001\#(String(repeating: "\\u0000", count: 15))""#,
                "decimal(38, 1)", #""132922799578491587290380706028034457.6""#
            ),
            (logical("bytes", "decimal", #","precision":64,"scale":2"#), #""\u0001""#, "string", #""0.01""#),
            (#"["null","int"]"#, #"{"int":1}"#, "int", "1"),
            (#"["null","int","string"]"#, #"{"string":"a"}"#, "{int int, string string}", #"{"string":"a"}"#),
            (#"{"type":"array","items":["null","int"]}"#, #"[null,{"int":1}]"#, "[int]", "[null,1]"),
            (#"{"type":"map","values":"int"}"#, #"{"a":1,"b":2}"#, "[string: int]", #"{"a":1,"b":2}"#),
            (avroRecord("Empty", [:]), "{}", "string as JSON", #""{}""#),
            (#"["null","Sale"]"#, #"{"Sale":{"f":null}}"#, "string as JSON", #""{\"f\":null}""#),
        ])
    func avro(type: String, value: String, column: String, written: String) throws {
        let version = table.register(.avro, avroRecord(["f": type]))
        #expect(try table.row(#"{"f":\#(value)}"#, version) == #"{"f":\#(written)}"#)
        #expect(table.columns == "f \(column)")
        #expect(table.writer.schema.mixedColumns.isEmpty != (column == "string" && type.contains("decimal")))
    }

    @Test(
        "a value that its column cannot hold is null, and the row has the error and the bytes",
        arguments: [
            ("string", [2, 0xff], "is not valid UTF-8"),
            (logical("int", "date"), [0xfe, 0xff, 0xff, 0xff, 0x0f], "is not in the years 1 to 9999"),
            (
                logical("long", "timestamp-millis"), [0xfe] + repeatElement(0xff, count: 8) + [1],
                "is not in the years 1 to 9999"
            ),
            (logical("bytes", "decimal", #","precision":2"#), [2, 100], "has more than 2 digits"),
            (
                logical("bytes", "decimal", #","precision":38"#), [40] + repeatElement(0x7f, count: 20),
                "has more than 38 digits"
            ),
            (logical("int", "time-millis"), [1], "is out of the range of its logical type"),
        ] as [(String, [UInt8], String)])
    func misfits(type: String, bytes: [UInt8], error: String) throws {
        let value = table.tagged(bytes + [14], table.register(.avro, avroRecord(["f": type, "id": "int"])))
        #expect(
            try table.row(Record(value: value))
                == #"{"id":7,"_value_bytes":"\#(Base64.encode(value.array))","_error":"'f' \#(error)."}"#)
    }

    @Test("of two entries with one key the last stays, and the row says so", arguments: [2, 40])
    func duplicateKeys(count: Int) throws {
        let version = table.register(.avro, avroRecord(["m": #"{"type":"map","values":"int"}"#]))
        let entries = (0..<UInt8(count)).flatMap { index -> [UInt8] in [2, 65 + index % UInt8(count - 1), 2 * index] }
        let row = try JSONValue(
            parsing: table.row(Record(value: table.tagged([UInt8(2 * count)] + entries + [0], version))))
        #expect(row["m"]?["A"] == JSONValue(count - 1))
        #expect(row["_error"] == "'m' has a key twice, and its last entry was kept.")
    }

    @Test("nanoseconds are kept beside the column")
    func nanoseconds() throws {
        let version = table.register(
            .avro, avroRecord(["at": #"{"type":"array","items":\#(logical("long", "timestamp-nanos"))}"#]))
        #expect(
            try table.row(#"{"at":[1000,-1]}"#, version)
                == #"{"at":[1,-1],"_rest":"{\"at.1\":\"1969-12-31T23:59:59.999999999Z\"}"}"#)
    }

    @Test("a column is marked from its first time with nanoseconds, and keeps its description")
    func cutTimes() throws {
        let type = logical("long", "timestamp-nanos")
        let fields = #"{"name":"at","type":\#(type),"doc":"When"},{"name":"other","type":\#(type)}"#
        let version = table.register(.avro, #"{"type":"record","name":"R","fields":[\#(fields)]}"#)
        _ = try table.row(#"{"at":1000,"other":1000}"#, version)
        #expect(table.writer.schema.markedColumns.isEmpty)
        let description = table.writer.schema.fields[0].doc
        for time in [1001, 2000] {
            _ = try table.row(#"{"at":\#(time),"other":1000}"#, version)
            #expect(table.writer.schema.markedColumns.map(\.path) == [["at"]])
            #expect(table.writer.schema.fields[0].unmarkedDoc == description)
        }
    }

    @Test("a value that is no record has the column 'value'")
    func bareValues() throws {
        #expect(try table.row(#""a""#, table.register(.avro, #""string""#)) == #"{"value":"a"}"#)
        #expect(try table.row(#""a""#, table.register(.avro, #""bytes""#)) == #"{"value__2":"YQ=="}"#)
        #expect(try table.row("[1]", table.register(.json, "{}")) == #"{"value__3":"[1]"}"#)
    }

    @Test("the types of a topic share their columns by name, and each row names its type")
    func severalTypes() throws {
        table.register(.avro, avroRecord("Refund", ["id": "long", "why": "string"]), under: "refund")
        let union = table.register(
            .avro, #"["null",\#(avroRecord(["id": "int"])),"Refund"]"#,
            references: [SchemaReference(name: "Refund", subject: "refund", version: 1)])
        let messages = table.register(.protobuf, "message A { int32 a = 1; message Inner { int32 id = 1; } }")
        let values = try [
            table.encode(#"{"Sale":{"id":1}}"#, union), table.encode(#"{"Refund":{"id":2,"why":"x"}}"#, union),
            table.encode("null", union), table.encode(#"{"id":3}"#, messages, message: [0, 0]),
        ]
        let rows = try table.rows(of: table.write([Batch(of: values.map { Record(value: $0) })]))
        #expect(rows.map { $0["_type"] } == ["Sale", "Refund", "null", "A.Inner"])
        #expect(rows.map { $0["id"] } == [1, 2, nil, 3])
        #expect(table.columns == "id long, why string")
    }

    @Test("Protobuf has its defaults, unsigned numbers, maps, oneofs and well-known types")
    func protobuf() throws {
        let version = table.register(
            .protobuf,
            """
            import "google/protobuf/timestamp.proto"; import "google/protobuf/wrappers.proto";
            import "google/protobuf/struct.proto"; import "confluent/type/decimal.proto";
            message M {
              uint64 big = 1; fixed32 small = 2; optional string note = 3; repeated sint32 list = 4; map<int32, E> m = 5;
              oneof pay { string card = 6; M next = 7; }
              google.protobuf.Timestamp at = 8; google.protobuf.BoolValue flag = 9; google.protobuf.Struct free = 10;
              confluent.type.Decimal price = 11;
            }
            enum E { A = 0; B = 1; }
            """)
        #expect(try table.row("{}", version) == #"{"big":"0","small":0,"list":[],"m":{}}"#)
        #expect(
            table.columns == "big decimal(20, 0), small long, note string, list [int], m [int: string], card string, "
                + "next string as JSON, at timestamptz, flag boolean, free string as JSON, price string")
        #expect(table.writer.schema.mixedColumns.map(\.path) == [["price"]])
        #expect(table.writer.schema.mixedColumns.map(\.field.mark?.isDecimalText) == [true])
        let full = """
            {"big":"18446744073709551615","small":4294967295,"note":"","list":[-1,2],"m":{"0":"A","5":7},
            "next":{"m":{"1":"B"}},"at":"1970-01-01T00:00:01.5Z","flag":false,"free":{"a":[null,1.5]},"price":-1.50}
            """
        #expect(
            try table.row(full, version)
                == #"{"big":"18446744073709551615","small":4294967295,"note":"","list":[-1,2],"#
                + #""m":{"0":"A","5":"7"},"next":"{\"big\":0,\"small\":0,\"list\":[],\"m\":{\"1\":\"B\"}}","#
                + #""at":1500000,"flag":false,"free":"{\"a\":[null,1.5]}","price":"-1.50"}"#)
    }

    @Test("the occurrences of a Protobuf field are merged as its libraries do, and unknown fields are kept")
    func protobufOccurrences() throws {
        let version = table.register(
            .protobuf,
            """
            syntax = "proto2";
            message M {
              optional int32 a = 1; repeated int32 l = 2; optional P p = 3; oneof o { int32 x = 4; int32 y = 5; }
              map<int32, int32> m = 6; optional group G = 7 { optional int32 g = 1; }
            }
            message P { optional int32 one = 1; optional int32 two = 2; }
            """)
        let fields: [[UInt8]] = [
            [0], [0x10, 1], [0x1a, 2, 0x08, 1], [0x28, 5], [0x08, 1], [0x12, 2, 2, 3], [0x20, 4], [0x1a, 2, 0x10, 2],
            [0x08, 2], [0x32, 2, 0x10, 1], [0x32, 4, 0x10, 2, 0x08, 0], [0x3b, 0x08, 9, 0x3c], [0x78, 1],
        ]
        #expect(
            try table.row(Record(value: table.tagged(fields.flatMap(\.self), version)))
                == #"{"a":2,"l":[1,2,3],"p":{"one":1,"two":2},"x":4,"m":{"0":2},"g":{"g":9},"#
                + #""_rest":"{\"_unknown\":\"eAE=\"}"}"#)
    }

    @Test(
        "a JSON Schema gives a value one type, or else JSON text",
        arguments: [
            (#"{"type":"integer","format":"int64"}"#, "1e3", "long", #"{"f":1000}"#),
            (#"{"type":["null","integer","number"]}"#, "1", "double", #"{"f":1.0}"#),
            (
                #"{"type":"number"}"#, "9007199254740993", "double",
                #"{"f":9007199254740992.0,"_rest":"{\"f\":9007199254740993}"}"#
            ),
            (#"{"enum":["a",null]}"#, #""a""#, "string", #"{"f":"a"}"#),
            (#"{"type":["string","integer"]}"#, #""1""#, "string as JSON", #"{"f":"\"1\""}"#),
            (#"{"type":["string","null"],"format":"date"}"#, #""1970-01-03""#, "date", #"{"f":2}"#),
            (
                #"{"type":"string","format":"date-time"}"#, #""1970-01-01T01:00:01+01:00""#, "timestamptz",
                #"{"f":1000000}"#
            ),
            (
                #"{"type":"string","format":"date-time"}"#, #""1970-01-01T00:00:01""#, "timestamptz",
                #"{"f":1000000,"_rest":"{\"f\":\"1970-01-01T00:00:01\"}"}"#
            ),
            (#"{"type":"object"}"#, #"{"a":1}"#, "string as JSON", #"{"f":"{\"a\":1}"}"#),
            (
                #"{"type":"object","additionalProperties":{"type":"boolean"}}"#, #"{"a":true}"#, "[string: boolean]",
                #"{"f":{"a":true}}"#
            ),
            (#"{"type":"array","items":[{"type":"string"}]}"#, #"["a",1]"#, "string as JSON", #"{"f":"[\"a\",1]"}"#),
            (##"{"anyOf":[{"type":"null"},{"$ref":"#"}]}"##, "{}", "string as JSON", #"{"f":"{}"}"#),
            (##"{"type":"array","items":{"$ref":"#"}}"##, "[{}]", "[string] as JSON", #"{"f":["{}"]}"#),
            (
                #"{"oneOf":[{"properties":{"z":{"const":1}}},{"properties":{"z":{"const":2},"a":{"type":"string"}}}]}"#,
                #"{"z":2,"other":[1]}"#, "{z long, a string}", #"{"f":{"z":2},"_rest":"{\"f.other\":[1]}"}"#
            ),
        ])
    func json(type: String, value: String, column: String, row: String) throws {
        let version = table.register(.json, #"{"type":"object","properties":{"f":\#(type)}}"#)
        #expect(try table.row(#"{"f":\#(value)}"#, version) == row)
        #expect(table.columns == "f \(column)")
    }

    @Test("JSON that breaks its schema fills the columns that fit", arguments: ["1.5", #""1""#, "9223372036854775808"])
    func invalidJSON(value: String) throws {
        let version = table.register(.json, #"{"properties":{"a":{"type":"integer"},"b":{"type":"integer"}}}"#)
        let row = try JSONValue(parsing: table.row(#"{"a":\#(value),"b":2}"#, version))
        #expect(row["a"] == nil && row["b"] == 2 && row["_value_bytes"] != nil)
        #expect(row["_error"]?.stringValue?.hasPrefix("'a' ") == true)
    }
}
