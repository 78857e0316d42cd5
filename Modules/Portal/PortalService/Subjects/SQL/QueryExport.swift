// SPDX-License-Identifier: Apache-2.0

package import PortalAPI
internal import RecordSearch

/// All rows of a query that has ended, ready to be sent as CSV.
package struct QueryExport: Sendable {
    let rows: QueryRows
    let mixed: ResultCSV.MixedColumns
    package let tables: [QueryAnswer.Source]

    /// Passes the file to `send` in parts. If it throws, the caller has to break off its transfer.
    package func write(to send: ([UInt8]) async throws -> Void) async throws {
        defer { rows.close() }
        // Even the names of the columns may be gone with a new mask.
        try await rows.requireUnchanged()
        try await send(Array(RecordCSV.header(rows.columns).utf8))
        let csv = ResultCSV(types: rows.types, mixed: mixed)
        while let part = try await rows.next(converting: csv.lines) {
            try Task.checkCancellation()
            try await send(part)
        }
    }
}
