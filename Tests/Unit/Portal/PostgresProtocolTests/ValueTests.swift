// SPDX-License-Identifier: Apache-2.0

import PostgresProtocol
import Primitives
import ResultRows
import Testing
import Text

struct ValueTests {
    private func rows(_ lines: String, _ type: String, _ format: ValueFormat) throws -> DataRows {
        var scanner = RowScanner(types: [type])
        _ = try scanner.scan(SharedBytes(lines))
        let column = PostgresColumn(name: "c", type: PostgresType(duckDB: type))
        return try RowEncoder(columns: [column], formats: [format]).dataRows(of: scanner.take())
    }

    /// - Parameter cell: As DuckDB's JSON has it.
    private func sent(_ cell: String, _ type: String, _ format: ValueFormat) throws -> SharedBytes {
        let bytes = try rows("[\(cell)]", type, format).bytes
        return bytes.slice(11..<bytes.count)
    }

    /// DuckDB's type and JSON, and PostgreSQL's text and binary form.
    private static let values: [[String]] = [
        ["BOOLEAN", "false", "f", "00"],
        ["UINTEGER", "4294967295", "4294967295", "00000000ffffffff"],
        ["FLOAT", "0.10000000149011612", "0.1", "3dcccccd"],
        ["DOUBLE", "-Infinity", "-Infinity", "fff0000000000000"],
        ["DECIMAL(9,8)", "1e-7", "0.00000010", "0001fffe00000008000a"],
        ["DECIMAL(7,2)", "-12345.5", "-12345.50", "0003000140000002000109291388"],
        ["DECIMAL(5,0)", "10000.0", "10000", "00010001000000000001"],
        ["DECIMAL(4,1)", "0.0", "0.0", "0000000000000001"],
        ["DATE", #""0001-12-31 (BC)""#, "0001-12-31 BC", "fff4dbf8"],
        ["DATE", #""-infinity""#, "-infinity", "80000000"],
        ["TIME", #""24:00:00""#, "24:00:00", "000000141dd76000"],
        ["TIME WITH TIME ZONE", #""00:00:00.5+05:30""#, "00:00:00.5+05:30", "000000000007a120ffffb2a8"],
        ["TIMESTAMP", #""1999-12-31 23:59:59.999999""#, "1999-12-31 23:59:59.999999", "ffffffffffffffff"],
        ["TIMESTAMP WITH TIME ZONE", #""2000-01-01 00:00:01+00""#, "2000-01-01 00:00:01+00", "00000000000f4240"],
        ["INTERVAL", #""-1 month 3 days -00:00:01""#, "-1 mons +3 days -00:00:01", "fffffffffff0bdc000000003ffffffff"],
        ["INTERVAL", #""00:00:00""#, "00:00:00", "00000000000000000000000000000000"],
        ["BLOB", #""a\\x00\\x5C""#, #"\x61005c"#, "61005c"],
        ["BIT", #""101000001""#, "101000001", "00000009a080"],
        ["JSON", #""a""#, #""a""#, "226122"],
        ["INTEGER[]", "[]", "{}", "000000000000000000000017"],
        ["SMALLINT[2]", "[7,null]", "{7,NULL}", "0000000100000001000000150000000200000001000000020007ffffffff"],
    ]

    @Test("a value is sent exactly, and both forms mean the same as a parameter", arguments: values)
    func value(row: [String]) throws {
        let (text, binary) = (try sent(row[1], row[0], .text), try sent(row[1], row[0], .binary))
        #expect(text.text(in: 0..<text.count) == row[2])
        #expect(binary.array.hexadecimal == row[3])
        let type = PostgresType(duckDB: row[0])
        #expect(try Parameter(text, in: .text, as: type) == Parameter(binary, in: .binary, as: type))
    }

    @Test("a time keeps the session's offset in text, and is in UTC in binary")
    func zone() throws {
        let (cell, type) = (#""2000-01-01 05:30:00+05:30""#, "TIMESTAMP WITH TIME ZONE")
        #expect(try sent(cell, type, .text) == SharedBytes("2000-01-01 05:30:00+05:30"))
        #expect(try sent(cell, type, .binary) == [0, 0, 0, 0, 0, 0, 0, 0])
    }

    @Test("the elements of an array keep their text")
    func array() throws {
        let text = try sent(#"["","null",null,"a\"\\,{","it's"]"#, "VARCHAR[]", .text)
        #expect(text == SharedBytes(#"{"","null",NULL,"a\"\\,{",it's}"#))
        let list = try Parameter(text, in: .text, as: nil).asList
        #expect(list?.literal == #"CAST(['','null',NULL,'a"\,{','it''s'] AS VARCHAR[])"#)
    }

    @Test("types that PostgreSQL lacks become one that holds all their values")
    func types() {
        let expected: [String: PostgresType] = [
            "UBIGINT": .init(.numeric), "TIMESTAMP_NS": .text, "TIMESTAMPTZ_NS[]": .init(.text, isArray: true),
            "INTEGER[][]": .init(.json), "STRUCT(a INTEGER[])": .init(.json), "STRUCT(a INTEGER)[]": .init(.json),
            "ENUM('a[', ']')": .text, "DECIMAL(18,3)[]": .init(.numeric, isArray: true, modifier: 18 << 16 + 3 + 4),
        ]
        for (name, type) in expected { #expect(PostgresType(duckDB: name) == type, "\(name)") }
    }

    @Test("a value that PostgreSQL cannot hold is refused with its column")
    func refusals() {
        let nul = #expect(throws: PostgresError.self) { try sent(#"["a\u0000"]"#, "VARCHAR[]", .binary) }
        #expect(nul?.state == .characterNotInRepertoire && nul?.message.contains("\"c\"") == true)
        let early = #expect(throws: PostgresError.self) {
            try sent(#""290309-12-22 (BC) 00:00:00""#, "TIMESTAMP", .binary)
        }
        #expect(early?.state == .datetimeFieldOverflow)
    }

    @Test("rows are taken whole")
    func taking() throws {
        var all = try rows("[1]\n[22]\n[null]", "INTEGER", .text)
        #expect(try all.take(2).bytes == rows("[1]\n[22]", "INTEGER", .text).bytes)
        #expect(try all.take(2).bytes == rows("[null]", "INTEGER", .text).bytes && all.count == 0)
    }

    private static let parameters: [(PostgresType.Scalar, String, String?)] = [
        (.text, "'\u{301}; --\\", "'''\u{301}; --\\'"), (.text, "a\0", nil),
        (.int4, "-7", "CAST('-7' AS INTEGER)"), (.int4, "1.5", nil), (.int2, "32768", nil), (.int8, "1') OR (1", nil),
        (.numeric, "1.50E+1", "CAST('15.0' AS DECIMAL(3,1))"), (.numeric, "1e-39", nil), (.numeric, "NaN", nil),
        (.float4, "1e39", nil), (.float8, "Infinity", "CAST('inf' AS DOUBLE)"),
        (.date, "2027-01-05 +01", "CAST('2027-01-05' AS DATE)"), (.date, "2027-02-29", nil),
        (.timestamp, "0044-03-15 12:00:00 BC", "CAST('0044-03-15 (BC) 12:00:00' AS TIMESTAMP)"),
        (.timestamptz, "2027-01-01T00:30:00+01:00", "CAST('2027-01-01 00:30:00+01' AS TIMESTAMPTZ)"),
        (.timestamptz, "2027-01-01 24:00", "CAST('2027-01-02 00:00:00' AS TIMESTAMPTZ)"),
        (.timestamp, "2027-01-01 00:00:00.0000001", nil),
        (.interval, "1 years 0 mons -2 days 1.5 secs", "CAST('12 months -2 days 1500000 microseconds' AS INTERVAL)"),
        (.bytea, #"a\\\001"#, "from_hex('615c01')"), (.bytea, #"\x0"#, nil), (.uuid, "'", nil),
    ]

    @Test("a parameter becomes a literal of its exact value, or is refused", arguments: parameters)
    func parameter(scalar: PostgresType.Scalar, text: String, literal: String?) {
        #expect((try? Parameter(SharedBytes(text), in: .text, as: PostgresType(scalar)))?.literal == literal)
    }
}
