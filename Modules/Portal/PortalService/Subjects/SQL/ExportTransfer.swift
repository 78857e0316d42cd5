// SPDX-License-Identifier: Apache-2.0

internal import DuckDBProcess
internal import Primitives
internal import Text
internal import Transport

/// Sends a file in parts, so that neither its size nor a slow reader costs memory.
struct ExportTransfer {
    /// Reading and converting block, so they stay off the threads that serve pages.
    private static let lane = WorkLane(
        queueLength: ResultSpool.Room.spoolCountMax + RecordExport.countMax, timeLimit: .seconds(3_600))

    let clock: PortalClock
    /// Frees what the export holds. It may be called more than once.
    let close: @Sendable () -> Void

    static func convert<Value: Sendable>(_ work: @escaping @Sendable () throws -> Value) async throws -> Value {
        try await lane.run(within: .record) { _ in try work() }
    }

    /// If it throws, the caller has to break off its response.
    ///
    /// - Parameter next: Gives nil after the last part, and has to fail after `close`.
    func run(to send: (String) async throws -> Void, next: () async throws -> String?) async throws {
        defer { close() }
        let end = clock.end(of: .export)
        while let text = try await next() {
            try Task.checkCancellation()
            guard clock.uptime < end else { throw CancellationError() }
            guard !text.isEmpty else { continue }
            // A reader that stands still never returns from `send`, and must not keep the room of other exports.
            let watch = Task { [clock, close] in
                try await clock.sleep(for: min(clock.duration(of: .exportPart), end - clock.uptime))
                close()
            }
            defer { watch.cancel() }
            try await send(text)
        }
    }
}
