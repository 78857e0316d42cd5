// SPDX-License-Identifier: Apache-2.0
package import Iceberg
import Text

/// Refuses the answer of a query that has read numbers which their column has rounded, unless the query accepts that.
///
/// Only `_rest` tells which numbers those are, so a second process searches that column.
/// - SeeAlso: docs/guides/sql.md
package struct RoundingCheck: Sendable {
    private static let rest = "_rest"

    private let check: ColumnCheck
    private let fieldName: @Sendable (String) -> String

    /// - Parameter fieldName: Gives the name that a column's field has in `_rest`.
    package init(of check: ColumnCheck, fieldName: @escaping @Sendable (String) -> String) {
        self.check = check
        self.fieldName = fieldName
    }

    /// Whether the statistics of the files leave open that a row has a `_rest`.
    package static func isNeeded(for files: [DataFile], _ schema: IcebergSchema) -> Bool {
        guard let id = schema.fields.first(where: { $0.name == rest })?.id else { return false }
        return files.contains { (try? $0.filledCounts(of: [id])) != [0] }
    }

    /// Starts no process unless the query reads a column of a type that can round.
    ///
    /// - Parameters:
    ///   - table: It has the column `_rest`.
    ///   - result: The names of the answer's columns.
    package func require(_ table: LocalTable, giving result: [String], limits: QueryLimits) async throws(DuckDBFault) {
        let columns = doubtfulColumns(of: table.schema, giving: result)
        guard !columns.isEmpty, let column = try await firstRounded(among: columns, in: table, limits) else { return }
        throw .refused(
            "'\(column.path.joined(separator: "."))' has numbers with more digits than its column, which has rounded "
                + "them. To accept that, cast \(column.ownCast). Or read the originals from _rest, as in "
                + "_rest->>\(SQL.literal(column.steps.map { $0.map(fieldName) ?? "0" }.joined(separator: ".")))")
    }

    private func doubtfulColumns(of schema: IcebergSchema, giving result: [String]) -> [LeafColumn] {
        let (outline, casts) = (QueryOutline(of: check.source.tree), WrittenCasts(in: check.source.tree))
        guard !outline.namesField(at: [Self.rest]) else { return [] }
        // A bare star shows the originals beside the columns.
        let readsAll = outline.mayPickUnnamedColumns && !result.contains(Self.rest)
        return LeafColumn.all(in: schema.fields).filter { column in
            switch column.type {
            case .float, .double, .decimal:
                (readsAll || outline.mayRead(column.path[0]) && outline.namesField(at: column.path))
                    && !casts.accept(column)
            default: false
            }
        }
    }

    private func firstRounded(among columns: [LeafColumn], in table: LocalTable, _ limits: QueryLimits)
        async throws(DuckDBFault) -> LeafColumn?
    {
        defer { withExtendedLifetime(table) {} }
        // A member that a later schema has declared is in `_rest` too, but its column is null.
        let cases = columns.enumerated().map { index, column in
            "WHEN regexp_full_match(\"_.member\",\(SQL.encoded(pattern(of: column)))) "
                + "AND \(SQL.name(column.path[0])) IS NOT NULL THEN \(index)"
        }
        // Most members are times with nanoseconds, whose rows need not be parsed.
        let members =
            "SELECT *,unnest(json_keys(_rest)) AS \"_.member\" FROM \(QueriedTable(table.schema).rows(of: table.files)) "
            + #"WHERE regexp_matches(_rest,'":[-0-9\[{]')"#
        let search = "SELECT to_json([min(CASE \(cases.joined(separator: " ")) END)]) FROM (\(members))"
        let script = Script(
            statements: [search], readable: table.files, memoryBytes: limits.memoryBytes,
            threadCount: limits.threadCount, timeoutMilliseconds: limits.timeoutMilliseconds, isQuery: true)
        let answers: [JSONValue]
        do { answers = try await script.values(by: check.duckDB) } catch {
            throw Query.fault(error, in: QuerySource(text: search, tree: .null), files: table.files)
        }
        guard case .array(let found)? = answers.first else { throw .failed("it left a question unanswered") }
        return columns.indices.first { found == [JSONValue($0)] }.map { columns[$0] }
    }

    /// The names that `_rest` gives the column's values. After a widening, it has a list or a map as a whole.
    private func pattern(of column: LeafColumn) -> String {
        func escaped(_ name: String) -> String {
            name.unicodeScalars.map { "\\x{\(String($0.value, radix: 16))}" }.joined()
        }
        let inner = column.steps.dropFirst().reversed().reduce("") { rest, step in
            step.map { #"\."# + escaped(fieldName($0)) + rest } ?? #"(\.\d+\#(rest))\#(rest.isEmpty ? "?" : "")"#
        }
        return escaped(fieldName(column.path[0])) + inner
    }
}
