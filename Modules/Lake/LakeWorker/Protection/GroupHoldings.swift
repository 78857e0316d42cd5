// SPDX-License-Identifier: Apache-2.0

internal import Synchronization
internal import Tenancy

/// The aggregates of which this worker may have people's groups on its disk. The rows repeat the list, and an erasure
/// gets no certificate while a live worker has one of its aggregates there (`ErasureBarrier`).
final class GroupHoldings: Sendable {
    private let ids = Mutex<Set<String>>([])
    private let rows: WorkerRows
    private let worker: String

    init(of worker: String, rows: WorkerRows) {
        self.worker = worker
        self.rows = rows
    }

    /// Call it before the groups are loaded, and look for erasures afterwards.
    func add(_ derived: DerivedTopic) async throws {
        ids.withLock { _ = $0.insert(derived.id) }
        try await publish()
    }

    func contains(_ derived: DerivedTopic) -> Bool { ids.withLock { $0.contains(derived.id) } }

    /// Call it once the files are closed. The next `repair` tells the rows.
    func remove(_ derived: DerivedTopic) { ids.withLock { _ = $0.remove(derived.id) } }

    /// Corrects the rows, which may also have the list of an earlier process, or have dropped it with a late lease.
    func repair(_ seen: DerivedWorkers) async throws {
        if seen.personalGroups(of: worker) != ids.withLock({ $0.sorted() }) { try await publish() }
    }

    private func publish() async throws {
        try await rows.change { try $0.derived.noteGroups(of: self.ids.withLock { $0.sorted() }, heldBy: self.worker) }
    }
}
