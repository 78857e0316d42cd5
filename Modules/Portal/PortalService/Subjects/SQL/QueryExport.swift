// SPDX-License-Identifier: Apache-2.0

internal import DuckDBProcess
internal import PortalAPI
internal import RecordSearch
internal import Text

/// All rows of a query that has ended, ready to be sent as CSV.
package struct QueryExport: Sendable {
    let answer: QueryAnswer
    /// Nil if the answer has the rows.
    let spool: ResultSpool?
    let mixed: MixedOutputs
    let clock: PortalClock
    /// Refuses after an erasure, a mask or a revocation.
    let requireUnchanged: @Sendable () async throws -> Void

    /// Passes the file to `send` in parts. If it throws, the caller has to break off its transfer.
    package func write(to send: (String) async throws -> Void) async throws {
        var first: String? = RecordCSV.header(answer.columns) + lines(of: answer.rows)
        try await ExportTransfer(clock: clock, close: { [spool] in spool?.close() }).run(to: send) {
            var part = first.take()
            if part == nil { part = try await ExportTransfer.convert { try spool?.read().map(lines) } }
            if part != nil { try await requireUnchanged() }
            return part
        }
    }

    private func lines(of rows: [[JSONValue]]) -> String {
        RecordCSV.lines(mixed.restoringKinds(in: rows, types: answer.types), mixedColumns: mixed.positions)
    }
}
