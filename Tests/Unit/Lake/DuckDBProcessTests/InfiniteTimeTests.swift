// SPDX-License-Identifier: Apache-2.0
import DuckDBProcess
import Iceberg
import TestDuckDB
import Testing
import Text

@Suite(.needsDuckDB) struct InfiniteTimeTests {
    @Test("SQL has an infinity where _rest has one, also under a former name, and the last day elsewhere")
    func restored() async throws {
        let mark = ColumnMark.infinities(besideCutTimes: false).text
        let days = IcebergField(id: 5, name: "days", type: .list(field(6, "element", .date)), doc: mark)
        let schema = IcebergSchema(fields: [
            IcebergField(id: 1, name: "until", type: .date, doc: mark),
            IcebergField(id: 2, name: "since", type: .timestamptz, doc: mark),
            field(3, "items", .list(field(4, "element", .structure([days])))),
            IcebergField(
                id: 7, name: "m", type: .map(key: field(8, "key", .string), value: field(9, "value", .date)), doc: mark),
            field(10, "_rest", .string),
        ])
        let (last, first): (JSONValue, JSONValue) = (2_932_896, .number("-62135596800000000"))
        let lines: [JSONValue] = [
            ["1": last, "2": first, "10": #"{"until":"infinity","since":"-infinity"}"#],
            [
                "1": last, "3": [.null, ["5": [last, last]]], "7": [["k": "a", "v": last], ["k": "b", "v": last]],
                "10": #"{"items.1.days.1":"infinity","m.0":"infinity"}"#,
            ], ["1": last, "2": first], ["1": last, "2": 0, "10": #"{"former":"infinity"}"#],
        ]
        let fixture = try Fixture()
        let file = try await fixture.write(schema, lines.map(\.text).joined(separator: "\n")).content
        let query = try await Query(
            checking: "SELECT until, since, items, m, isinf(until) FROM a.b", by: fixture.duckDB, limits: Fixture.limits
        )
        let table = LocalTable(schema: schema, copies: [file])
        let expected: [[JSONValue]] = [
            ["infinity", "-infinity", .null, .null, true],
            [
                "9999-12-31", .null, [.null, ["days": ["9999-12-31", "infinity"]]],
                ["a": "infinity", "b": "9999-12-31"], false,
            ],
            ["9999-12-31", "0001-01-01T00:00:00Z", .null, .null, false],
            ["infinity", "1970-01-01T00:00:00Z", .null, .null, true],
        ]
        #expect(try await query.run(on: [query.tables[0]: table], limits: Fixture.limits).rows == expected)
    }
}
