// SPDX-License-Identifier: Apache-2.0
import DuckDBProcess
import Foundation
import Iceberg
import TestDuckDB
import Testing

@Suite(.needsDuckDB)
struct ParquetFilesTests {
    @Test("the extremes of every type come back as they were written")
    func roundTrip() async throws {
        let pair = IcebergType.structure([field(22, "it's \"x\".y", .binary), field(23, "item21", .timestamptz)])
        let schema = IcebergSchema(fields: [
            field(1, "select", .long), field(2, "b", .decimal(precision: 38, scale: 12)), field(3, "c", .double),
            field(4, "d", .float), field(5, "e", .date), field(6, "f", .time), field(7, "g", .timestamp),
            field(8, "item21", .string), field(9, "i", .uuid), field(10, "j", .list(field(21, "element", pair))),
            field(
                11, "k",
                .map(key: field(24, "key", .int), value: field(25, "value", .list(field(26, "element", .date))))),
            field(12, "l", .boolean), field(13, "m", .decimal(precision: 4, scale: 2)),
        ])
        let lines = [
            #"{"1":-9223372036854775808,"2":"-12345678901234567890123456.123456789012","3":"NaN","4":"-Infinity","#
                + #""5":-2147483646,"6":86399999999,"7":-9000000000000000000,"8":"é\u0000\n","#
                + #""9":"00112233-4455-6677-8899-aabbccddeeff","10":[{"22":"AP8=","23":9000000000000000000},null,"#
                + #"{"22":null,"23":null}],"11":[{"k":1,"v":[3,null]},{"k":2,"v":null}],"12":true,"13":"-0.50"}"#,
            #"{"1":9223372036854775807,"2":null,"3":5e-324,"4":0.1,"5":2147483646,"6":0,"7":1,"8":"","9":null,"#
                + #""10":[],"11":null,"12":null,"13":null}"#,
        ]
        let fixture = try Fixture()
        let written = try await fixture.write(schema, lines[0], lines[1])
        #expect(try await fixture.scan(written, schema) == lines)
        #expect(written.recordCount == 2)
        #expect(written.byteCount == FileManager.default.contents(atPath: written.content.path)?.count)
        #expect(written.columns.count == 11)
    }

    @Test("a rewrite finds columns by id, drops rows and empties nested columns")
    func rewrite() async throws {
        let own = [field(1, "_partition", .int), field(2, "_offset", .long)]
        let person = { (fields: [IcebergField]) in field(4, "people", .list(field(5, "element", .structure(fields)))) }
        let old = IcebergSchema(
            fields: own + [field(3, "n", .int), person([field(6, "mail", .string), field(7, "age", .int)])])
        let new = IcebergSchema(
            fields: own + [
                field(3, "count", .long),
                person([field(6, "mail", .string), field(7, "years", .long), field(8, "age", .int)]),
                field(9, "n", .list(field(10, "element", .string))),
            ])
        let fixture = try Fixture()
        let first = try await fixture.write(
            old, #"{"1":0,"2":0,"3":7,"4":[{"6":"ann@example.com","7":30}]}"#, #"{"1":1,"2":0}"#)
        let second = try await fixture.write(new, #"{"1":0,"2":1,"9":["x"]}"#, #"{"1":0,"2":2}"#, #"{"1":0,"2":3}"#)
        let written = try await fixture.files.rewrite(
            [first.content, second.content], schema: new,
            dropping: [RowRange(partition: 1, offsets: 0...0), RowRange(partition: 0, offsets: 2...Int64.max)],
            emptying: [6, 10])
        #expect(written.recordCount == 2)
        #expect(
            try await fixture.scan(written, new) == [
                #"{"1":0,"2":0,"3":7,"4":[{"6":null,"7":30,"8":null}],"9":null}"#,
                #"{"1":0,"2":1,"3":null,"4":null,"9":null}"#,
            ])
        #expect(try FileManager.default.contentsOfDirectory(atPath: fixture.folder).isEmpty, "a kill would leave these")
    }

    @Test("a scan gives each row of several row groups once, and in order")
    func rowGroups() async throws {
        let schema = IcebergSchema(fields: [field(1, "n", .int)])
        let lines = (0..<130_000).map { #"{"1":\#(-$0)}"# }
        let fixture = try Fixture()
        let written = try await fixture.write(schema, lines.joined(separator: "\n"))
        let isSame = try await fixture.scan(written, schema) == lines
        #expect(isSame)
    }

    @Test("a file is read after its struct has gained a struct")
    func addedStruct() async throws {
        let old = [field(2, "n", .int)]
        let new = old + [field(3, "added", .structure([field(4, "n", .int)]))]
        let fixture = try Fixture()
        let written = try await fixture.write(
            IcebergSchema(fields: [field(1, "s", .structure(old))]), #"{"1":{"2":7}}"#, "{}")
        #expect(
            try await fixture.scan(written, IcebergSchema(fields: [field(1, "s", .structure(new))]))
                == [#"{"1":{"2":7,"3":null}}"#, #"{"1":null}"#])
    }

    @Test("a value that does not fit leaves no file, and is not in the fault")
    func misfit() async throws {
        let fixture = try Fixture()
        let fault = await #expect(throws: DuckDBFault.self) {
            try await fixture.write("a", IcebergSchema(fields: [field(1, "n", .int)]), #"{"1":"ann@example.com"}"#)
        }
        #expect(fault == .failed("Invalid Input Error in a row or file"))
        #expect(try FileManager.default.contentsOfDirectory(atPath: fixture.folder).isEmpty)
    }

    @Test("a column's name cannot begin a line of the shell")
    func lineBreak() async throws {
        await #expect(throws: DuckDBFault.failed("a name or path has a control character")) {
            try await Fixture().write("a", IcebergSchema(fields: [field(1, "a\n.print b", .int)]), "{}")
        }
    }

    @Test("without DuckDB the fault says what to install")
    func missing() {
        let fault = #expect(throws: DuckDBFault.self) { try DuckDB(setting: "/nowhere/duckdb") }
        #expect(fault?.description.contains("Install DuckDB") == true)
    }
}
