// SPDX-License-Identifier: Apache-2.0

internal import Dispatch
internal import Synchronization

/// Runs the steps of scans one at a time on a thread of its own, so that they take at most one processor and none of
/// the threads that serve pages.
final class ScanWorker: Sendable {
    /// There are two, so that a list of records never waits behind searches.
    static let searching = ScanWorker(name: "searches", scanCountMax: 12)
    static let browsing = ScanWorker(name: "records", scanCountMax: 64)

    private let queue: DispatchQueue
    /// Bounds the memory, since each scan holds what it has fetched.
    private let scanCountMax: Int
    private let scanCount = Atomic(0)

    private init(name: String, scanCountMax: Int) {
        (queue, self.scanCountMax) = (DispatchQueue(label: name), scanCountMax)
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

    func run<Value: Sendable>(_ step: @escaping @Sendable () -> Value) async -> Value {
        await withCheckedContinuation { done in queue.async { done.resume(returning: step()) } }
    }
}
