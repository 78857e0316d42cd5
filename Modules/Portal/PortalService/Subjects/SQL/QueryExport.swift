// SPDX-License-Identifier: Apache-2.0

internal import DuckDBProcess
internal import PortalAPI
internal import Primitives
internal import RecordSearch
internal import Text
internal import Transport

/// All rows of a query that has ended, ready to be sent as CSV.
package struct QueryExport: Sendable {
    /// Reading and converting block, so they stay off the threads that serve pages.
    private static let lane = WorkLane(queueLength: ResultSpool.Room.spoolCountMax, timeLimit: .seconds(3_600))

    let answer: QueryAnswer
    /// Nil if the answer has the rows.
    let spool: ResultSpool?
    let clock: PortalClock
    /// Refuses after an erasure, a mask or a revocation.
    let requireUnchanged: @Sendable () async throws -> Void

    package var warnings: [String]? { answer.warnings }

    /// Passes the file to `send` in parts. If it throws, the caller has to break off its transfer.
    package func write(to send: (String) async throws -> Void) async throws {
        defer { spool?.close() }
        let end = clock.end(of: .export)
        var part: String? = RecordCSV.header(answer.columns) + RecordCSV.lines(answer.rows)
        while let text = part {
            try await requireUnchanged()
            // A reader that stands still never returns from `send`, and must not keep the room of other exports.
            let watch = Task {
                try await clock.sleep(for: min(clock.duration(of: .exportPart), end - clock.uptime))
                spool?.close()
            }
            defer { watch.cancel() }
            if !text.isEmpty { try await send(text) }
            part = try await Self.lane.run(within: .record) { _ in try spool?.read().map(RecordCSV.lines) }
        }
    }
}
