// SPDX-License-Identifier: Apache-2.0

package import DuckDBProcess
package import Iceberg
internal import LakeRows
internal import Text

/// Refuses a query, for SQL or for a derived topic, that would silently misread a column of its tables.
package struct ColumnRefusals {
    package struct Table {
        let topic: String
        let schema: IcebergSchema

        package init(topic: String, schema: IcebergSchema) {
            self.topic = topic
            self.schema = schema
        }
    }

    private let tables: [TableName: Table]
    private let coversCiphertext: Bool

    /// - Parameter coversCiphertext: Whether a condition or a function on ciphertext is refused too. The portal judges
    ///   those of derived topics by other rules.
    package init(tables: [TableName: Table], coversCiphertext: Bool) {
        self.tables = tables
        self.coversCiphertext = coversCiphertext
    }

    /// - Throws: `.refused` with the column, the cause and the remedies.
    package func require(_ check: ColumnCheck, limits: QueryLimits) async throws(DuckDBFault) {
        try await require(check, showsResult: false, limits: limits)
    }

    /// For SQL. A derived topic has no `_rest` in its `*`, and `ExactnessNeeds` judges it by its records.
    ///
    /// - Throws: What `require` does, and `.refused` if the query would read rounded numbers or show cut times, and
    ///   does not accept that.
    package func requireExactAnswer(_ check: ColumnCheck, limits: QueryLimits) async throws(DuckDBFault) {
        if let (name, column) = try await check.roundedColumn(on: tables.mapValues(\.schema), limits: limits) {
            let path = column.path.joined(separator: ".")
            let cause = ColumnMark.roundedNumbers.advice(at: path, topic: tables[name]?.topic ?? "")
            let originals = Self.originals(of: column) { $0 }
            let cast = "cast \(column.ownCast) wherever the query reads it"
            throw .refused("in \(name), \(cause). To accept that, \(cast). \(originals)")
        }
        try await require(check, showsResult: true, limits: limits)
    }

    private func require(_ check: ColumnCheck, showsResult: Bool, limits: QueryLimits) async throws(DuckDBFault) {
        try requireDistinctNames(check)
        let schemas = tables.mapValues(\.schema)
        let encrypted = schemas.flatMap { name, schema in
            (coversCiphertext ? schema.encryptedPaths : []).map { MarkedColumn(table: name, path: $0, mark: nil) }
        }
        let marked = MarkedColumn.all(in: schemas) + encrypted
        guard let misuse = try await check.misuse(of: marked, on: schemas, showsResult: showsResult, limits: limits)
        else { return }
        let remedies = misuse.column.map { advice(for: $0, offersOriginals: showsResult) }
        var problem = misuse.problem
        // DuckDB ends some of its own messages with a full stop.
        if remedies != nil, problem.last == "." { problem.removeLast() }
        throw .refused(([problem] + [remedies].compactMap(\.self)).joined(separator: ". "))
    }

    /// How SQL reads a column with all digits. `_rest` has only the values that their column has changed.
    ///
    /// - Parameter accepting: Gives the expression that a query may cast to text, for that of a value.
    private static func originals(of column: LeafColumn, accepting: (String) -> String) -> String {
        guard let value = column.firstValue else { return "Or select _rest, which has the originals" }
        let member = column.steps.map { $0.map(ColumnName.field) ?? "0" }.joined(separator: ".")
        let note = column.steps.contains(nil) ? ". _rest counts the elements of a list from 0, and SQL from 1" : ""
        return "Or read the originals, as in "
            + "coalesce(_rest->>'\(member.replacing("'", with: "''"))', \(accepting(value))::VARCHAR)\(note)"
    }

    package static func isAboutMissingColumn(_ error: String) -> Bool {
        let cause = error.prefix { $0 != "\n" }.lowercased()
        return ["not found", "does not have a column", "could not find key"].contains { cause.contains($0) }
    }

    /// The mask that explains why DuckDB has not found a column; nil for any other error.
    package static func mask(among masks: [String], missedIn error: String) -> String? {
        guard isAboutMissingColumn(error) else { return nil }
        let cause = error.prefix { $0 != "\n" }.lowercased()
        return masks.first { cause.contains("\"\(($0.split(separator: ".").last ?? "").lowercased())\"") }
    }

    private func advice(for column: MarkedColumn, offersOriginals: Bool) -> String {
        let path = column.path.joined(separator: ".")
        guard let mark = column.mark, let table = tables[column.table] else {
            return "'\(path)' is encrypted, so the query sees only its ciphertext. Decrypt it in a consumer, or write "
                + "\(path)::VARCHAR to work on the ciphertext"
        }
        // A query cannot write a path that leads through a list or a map.
        var shape: IcebergType? = .structure(table.schema.fields)
        for name in column.path {
            if case .structure(let members)? = shape {
                shape = members.first { $0.name == name }?.type
            } else {
                shape = nil
            }
        }
        let value = shape == nil ? "VALUE" : path
        let declaration = mark.advice(at: path, topic: table.topic)
        guard let kinds = mark.kinds else {
            let cause = "In \(column.table), \(declaration)"
            guard let leaf = LeafColumn.all(in: table.schema.fields).first(where: { $0.path == column.path }) else {
                return cause
            }
            let originals = Self.originals(of: leaf) { "date_trunc('microseconds', \($0))" }
            return "\(cause). To accept that precision, write \(leaf.truncation)"
                + (offersOriginals ? ". \(originals)" : "")
                + ". A comparison by >= or < is exact only if its other side has whole microseconds"
        }
        let isDecimal = mark.isDecimalText
        let (number, caveat) = Self.numberType(for: mark)
        let type = kinds.contains(.numbers) ? number : kinds.contains(.times) ? "TIMESTAMPTZ" : "BOOLEAN"
        let target = "(\(value) AS \(Self.name(of: shape, holding: type)))"
        let cast = isDecimal ? "CAST\(target)\(caveat), or " : "TRY_CAST\(target), or "
        let casts = kinds.isDisjoint(with: [.numbers, .times, .booleans]) ? "" : cast
        let subject = shape == nil ? "each of its values" : "it"
        let text = "\(value)::\(Self.name(of: shape, holding: "VARCHAR")) if you mean its text"
        return "\(declaration). \(isDecimal ? "Cast" : "Or cast") \(subject) in the query: \(casts)\(text)"
    }

    /// The SQL type for the numbers of a mixed column, and what the author has to know about a cast to it.
    private static func numberType(for mark: ColumnMark) -> (name: String, caveat: String) {
        guard case .decimalText(let scale) = mark else { return ("DOUBLE", "") }
        guard let scale else {
            return ("DECIMAL(38, 9)", " with as many decimal places as it needs, because it rounds to those")
        }
        guard scale <= 38 else { return ("DOUBLE", ", which rounds, because no decimal type has \(scale) places") }
        return ("DECIMAL(38, \(scale))", "")
    }

    /// The SQL type that has the lists and maps of `shape`, with `element` innermost.
    private static func name(of shape: IcebergType?, holding element: String) -> String {
        switch shape {
        case .list(let inner)?: return name(of: inner.type, holding: element) + "[]"
        case .map(_, let inner)?: return "MAP(VARCHAR, \(name(of: inner.type, holding: element)))"
        default: return element
        }
    }

    /// SQL ignores letter case, so `E` would find the column of the field `e`.
    private func requireDistinctNames(_ check: ColumnCheck) throws(DuckDBFault) {
        let collisions = tables.values.flatMap { ColumnCoverage.collisions(in: $0.schema) }
        guard !collisions.isEmpty else { return }
        let spelled = check.spelledNames
        for paths in collisions {
            let names = paths.map { String($0.split(separator: ".").last ?? "") }
            let field = ColumnName.field(of: names[1])
            guard field != names[0], spelled.contains(field) else { continue }
            throw .refused(
                "the records have both '\(names[0])' and '\(field)', and SQL ignores letter case. Write \(names[1]) "
                    + "for the field '\(field)', or \(names[0]) for the other")
        }
    }
}
