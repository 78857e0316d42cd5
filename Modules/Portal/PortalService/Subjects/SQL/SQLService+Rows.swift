// SPDX-License-Identifier: Apache-2.0

internal import DuckDBProcess
package import PortalAPI
package import Tenancy

extension SQLService {
    /// All rows of a query, or a refusal if they exceed a limit.
    ///
    /// - Parameter host: The address of the client, for the audit log.
    package func rows(of text: String, in environment: String?, for account: Account, from host: String) async throws
        -> QueryRows
    {
        try rows(of: await runAudited(NewQuery(query: text), in: environment, as: .rows, for: account, from: host))
    }

    /// Like `rows`, as CSV.
    package func export(_ query: NewQuery, in environment: String?, for account: Account, from host: String)
        async throws -> QueryExport
    {
        let outcome = try await runAudited(query, in: environment, as: .export, for: account, from: host)
        return QueryExport(rows: try rows(of: outcome), mixed: outcome.mixed)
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
            columns: answer.columns, types: answer.types, warnings: answer.warnings ?? [], spool: spool, clock: clock
        ) { [tables = outcome.tables] in try await tables?.requireUnchanged() }
    }
}
