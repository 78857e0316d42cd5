// SPDX-License-Identifier: Apache-2.0

internal import DuckDBProcess
internal import Primitives
internal import Text
internal import Transport

/// Sends a file in parts, so that neither its size nor a slow reader costs memory.
struct ExportTransfer: Sendable {
    /// Reading and converting block, so they stay off the threads that serve pages.
    private static let lane = WorkLane(
        queueLength: ResultSpool.Room.fileCountMax + RecordExport.countMax, timeLimit: .seconds(3_600))

    private let clock: PortalClock
    private let close: @Sendable () -> Void
    /// An uptime.
    private let end: Duration

    /// - Parameter close: Frees what the export holds. It may be called more than once.
    init(clock: PortalClock, close: @escaping @Sendable () -> Void) {
        (self.clock, self.close, end) = (clock, close, clock.end(of: .export))
    }

    var isOverdue: Bool { clock.uptime >= end }

    static func convert<Value: Sendable>(_ work: @escaping @Sendable () throws -> Value) async throws -> Value {
        try await lane.run(within: .record) { _ in try work() }
    }

    /// If it throws, the caller has to break off its response.
    ///
    /// - Parameter next: Gives nil after the last part, and has to fail after `close`.
    func run(to send: (String) async throws -> Void, next: () async throws -> String?) async throws {
        defer { close() }
        while let text = try await next() {
            try Task.checkCancellation()
            guard !isOverdue else { throw CancellationError() }
            guard !text.isEmpty else { continue }
            let watch = watchReader()
            defer { watch.cancel() }
            try await send(text)
        }
    }

    /// Closes the export unless the caller cancels the task in time. A reader that stands still never asks for its next
    /// part, and must not keep the room of other exports.
    func watchReader() -> Task<Void, any Error> {
        Task {
            try await clock.sleep(for: min(clock.duration(of: .exportPart), end - clock.uptime))
            close()
        }
    }
}
