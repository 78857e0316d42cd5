// SPDX-License-Identifier: Apache-2.0

internal import DuckDBProcess
package import PortalAPI
package import Tenancy

extension SQLService {
    /// All rows of a query, or a refusal if they exceed a limit.
    ///
    /// - Parameters:
    ///   - host: The address of the client, for the audit log.
    ///   - timeZone: As DuckDB calls it; nil for UTC.
    package func rows(
        of text: String, in environment: String?, for account: Account, from host: String, timeZone: String? = nil
    ) async throws
        -> QueryRows
    {
        try rows(
            of: await runAudited(
                NewQuery(query: text), in: environment, as: .rows, for: account, from: host, timeZone: timeZone))
    }

    /// The rows of a query that reads no topic, but only tables that the caller defines for it.
    ///
    /// - Parameters:
    ///   - definitions: Trusted statements without line breaks. What they create ends with the query.
    ///   - tables: Those of them that the query may name, as `namespace.name`.
    ///   - isDescription: Whether the caller needs only the columns.
    package func rows(
        of text: String, after definitions: [String], reading tables: Set<String>, isDescription: Bool,
        in environment: String?, for account: Account, timeZone: String?
    ) async throws -> QueryRows {
        try await withCatalogSession(in: environment, for: account, timeZone: timeZone) { session, timeLeft in
            let query = try await Query(checking: text, in: session, limits: timeLeft())
            if let other = query.tables.first(where: { !tables.contains($0.description) }) {
                throw DuckDBFault.refused("there is no table \(other.description.prefix(200)) in the catalog")
            }
            let spool = try spool(for: account)
            var limits = timeLeft()
            (limits.rowCountMax, limits.byteCountMax) = (
                isDescription ? 0 : .max, try requireState().exports.byteCountMaxOfAccount
            )
            let result = try await query.run(on: [:], after: definitions, into: spool, limits: limits)
            guard !result.isCutOff else {
                throw DuckDBFault.refused("it has more rows than myelin.sql.cache.bytes holds")
            }
            return QueryRows(
                columns: result.columns, types: result.types, warnings: [], spool: spool, clock: clock, check: nil)
        }
    }

    /// Like `rows`, as CSV.
    package func export(_ query: NewQuery, in environment: String?, for account: Account, from host: String)
        async throws -> QueryExport
    {
        let outcome = try await runAudited(query, in: environment, as: .export, for: account, from: host)
        return QueryExport(rows: try rows(of: outcome), mixed: outcome.mixed, tables: outcome.answer.tables)
    }

    /// The names and types of a query's columns. It needs the rights of `rows`, but runs and bills nothing.
    package func describe(_ text: String, in environment: String?, for account: Account, from host: String)
        async throws -> (columns: [String], types: [String])
    {
        let query = NewQuery(query: text)
        let answer = try await runAudited(query, in: environment, as: .description, for: account, from: host).answer
        return (answer.columns, answer.types)
    }

    func spool(for account: Account) throws -> ResultSpool {
        ResultSpool(
            in: state.cache.folder, sharing: try requireState().exports, for: account.email)
    }

    private func rows(of outcome: Outcome) throws -> QueryRows {
        guard let spool = outcome.spool else { preconditionFailure("a query for all rows has a spool") }
        let answer = outcome.answer
        return QueryRows(
            columns: answer.columns, types: answer.types, warnings: answer.warnings ?? [], spool: spool, clock: clock,
            check: outcome.check)
    }
}
