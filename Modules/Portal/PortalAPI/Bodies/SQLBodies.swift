// SPDX-License-Identifier: Apache-2.0

package import FoundationEssentials
package import Text

package struct NewQuery: APIBody {
    /// One SELECT in DuckDB's SQL.
    package var query: String
    /// The most rows of the answer, if that is less than the portal's own limit. CSV has no such limit.
    package var limit: Int?

    package init(query: String, limit: Int? = nil) { (self.query, self.limit) = (query, limit) }

    package static let example = NewQuery(query: "SELECT store, sum(cents) FROM shop.orders GROUP BY store", limit: 100)
    package static let rules: [String: JSONValue] = ["limit": .positive]
}

package struct QueryAnswer: APIBody {
    /// A table that the query has read.
    package struct Source: Codable, Sendable {
        package var name, topic: String
        /// Whether the name stands for the topic's current state. A portal of 0.6.0 does not say.
        package var isCurrentState: Bool?
        /// It has all records that were committed before this time, for a mirror at its source. Absent if an open
        /// transaction or a link hides that.
        package var completeUntil: Moment?
        package var records, sizeBytes: Int64
        /// The size of the files that the query needed, for which it is billed.
        package var scannedBytes: Int64

        package init(
            name: String, topic: String, isCurrentState: Bool, completeUntil: Moment?, records: Int64, sizeBytes: Int64,
            scannedBytes: Int64
        ) {
            (self.name, self.topic, self.completeUntil) = (name, topic, completeUntil)
            (self.records, self.sizeBytes) = (records, sizeBytes)
            (self.isCurrentState, self.scannedBytes) = (isCurrentState, scannedBytes)
        }
    }

    /// Without the rows, whose long integers and decimals a coder would round.
    private enum CodingKeys: CodingKey { case columns, types, isCut, tables, milliseconds, warnings }

    package var columns: [String]
    /// DuckDB's names, one for each column.
    package var types: [String]
    package var rows: [[JSONValue]] = []
    /// Whether the query has more rows than these.
    package var isCut: Bool
    package var tables: [Source]
    package var milliseconds: Int64
    /// Counts the rows with `_error` in each table; absent if there are none.
    package var warnings: [String]?

    package init(
        columns: [String], types: [String], rows: [[JSONValue]], isCut: Bool, tables: [Source], milliseconds: Int64,
        warnings: [String] = []
    ) {
        self.warnings = warnings.isEmpty ? nil : warnings
        (self.columns, self.types, self.rows) = (columns, types, rows)
        (self.isCut, self.tables, self.milliseconds) = (isCut, tables, milliseconds)
    }

    package func json() throws -> Data {
        let rest = try JSONValue(parsing: JSONEncoder().encode(self)).withSortedMembers
        return Data(rest.adding(["rows": .array(rows.map(JSONValue.array))]).bytes(in: JSONStyle(.compact)))
    }

    /// Whether the column has numbers.
    package func isFigure(_ column: Int) -> Bool {
        let type = types[column]
        return type.hasPrefix("DECIMAL") && type.hasSuffix(")") || type.hasSuffix("INT") || type.hasSuffix("INTEGER")
            || type == "DOUBLE" || type == "FLOAT"
    }

    package static let example = QueryAnswer(
        columns: ["store", "sum(cents)"], types: ["VARCHAR", "HUGEINT"], rows: [["Rome", 125_050]], isCut: false,
        tables: [
            Source(
                name: "shop.orders", topic: "shop.orders", isCurrentState: false, completeUntil: .example,
                records: 4_711, sizeBytes: 81_920,
                scannedBytes: 4_096)
        ], milliseconds: 140,
        warnings: ["shop.orders: 1 record was not read in full."])
}
