// SPDX-License-Identifier: Apache-2.0

internal import RecordSearch
internal import ResultRows

/// All rows of a query that has ended, ready to be sent as CSV.
package struct QueryExport: Sendable {
    let rows: QueryRows
    let mixed: MixedOutputs

    /// Passes the file to `send` in parts. If it throws, the caller has to break off its transfer.
    package func write(to send: (String) async throws -> Void) async throws {
        defer { rows.close() }
        // Even the names of the columns may be gone with a new mask.
        try await rows.requireUnchanged()
        try await send(RecordCSV.header(rows.columns))
        while let part = try await rows.next(converting: lines) {
            try Task.checkCancellation()
            try await send(part)
        }
    }

    private func lines(of batch: RowBatch) throws -> String {
        RecordCSV.lines(mixed.restoringKinds(in: try batch.values(), types: rows.types), mixedColumns: mixed.positions)
    }
}
