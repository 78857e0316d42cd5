// SPDX-License-Identifier: Apache-2.0

internal import Synchronization
internal import Text
internal import Transport

/// Runs the steps of scans one at a time on a thread of its own, so that they take at most one processor and none of
/// the threads that serve pages.
final class ScanWorker: Sendable {
    /// Searches have their own, so that a list of records never waits behind searches.
    static let searching = ScanWorker(scanCountMax: 12)
    static let browsing = ScanWorker(scanCountMax: 64)
    /// For privacy requests, whose scans take hours and delay nobody's search.
    static let privacy = ScanWorker(scanCountMax: 64)

    private let lane: WorkLane
    /// Bounds the memory, since each scan holds what it has fetched.
    private let scanCountMax: Int
    private let scanCount = Atomic(0)

    private init(scanCountMax: Int) {
        (lane, self.scanCountMax) = (WorkLane(queueLength: scanCountMax), scanCountMax)
    }

    /// Runs a scan, unless too many run already.
    func admitting<Value>(in environment: ClusterEnvironment, _ scan: () async throws -> Value) async throws -> Value {
        defer { scanCount.subtract(1, ordering: .relaxed) }
        guard scanCount.add(1, ordering: .relaxed).newValue <= scanCountMax else {
            throw ClusterTrouble.unable(
                environment: environment.name, because: "the portal runs \(scanCountMax) scans of records already")
        }
        return try await scan()
    }

    /// - Parameter step: Gets the budget of one record, and renews it after each.
    func run<Value: Sendable>(_ step: @escaping @Sendable (WorkBudget) -> Value) async throws -> Value {
        try await lane.run(within: .record, step)
    }
}
