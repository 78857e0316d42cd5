// SPDX-License-Identifier: Apache-2.0

internal import DuckDBProcess

/// One turn to run DuckDB in the portal.
struct QuerySlot: Sendable {
    let duckDB: DuckDB
    /// An uptime.
    let end: Duration
    let memoryBytes: Int
    let processorCount: Int
    let clock: PortalClock
    let release: @Sendable () -> Void
    /// Lets another query have the turn. The caller must not run DuckDB until `resume` has returned.
    let pause: @Sendable () -> Void
    let resume: @Sendable () async throws -> Void

    /// With the time that is left.
    func limits(rowCountMax: Int, byteCountMax: Int) -> QueryLimits {
        QueryLimits(
            timeoutMilliseconds: Int((end - clock.uptime) / .milliseconds(1)), memoryBytes: memoryBytes,
            threadCount: max(1, min(processorCount, memoryBytes >> 27)), rowCountMax: rowCountMax,
            byteCountMax: byteCountMax)
    }
}
