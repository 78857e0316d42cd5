// SPDX-License-Identifier: Apache-2.0

extension DerivedTopics<Draft> {
    /// Records of which aggregates a worker may have people's groups on its disk.
    public mutating func noteGroups(of ids: [String], heldBy worker: String) throws {
        var workers = try workers()
        guard workers.personalGroups(of: worker) != ids else { return }
        var holders = workers.groupHolders ?? [:]
        holders[worker] = ids.isEmpty ? nil : ids
        workers.groupHolders = holders.isEmpty ? nil : holders
        put(workers)
    }

    /// Has all workers drop the groups of an aggregate, from which an erasure may have removed some. The changed row
    /// wakes even an idle worker, and lets the next one accept a state topic with fewer groups than were counted.
    ///
    /// - Parameter isRepeated: Whether the caller has done so for this erasure before.
    /// - Returns: Whether no live worker has the groups any more.
    public mutating func dismissGroups(of id: String, isRepeated: Bool) throws -> Bool {
        let workers = try workers()
        let isHeld = workers.live(at: now).contains { workers.personalGroups(of: $0).contains(id) }
        if isHeld || !isRepeated, var derived = try find(DerivedTopic.self, id) {
            derived.erasureCount = (derived.erasureCount ?? 0) + 1
            put(derived)
        }
        return !isHeld
    }
}

extension DerivedWorkers {
    /// The ids of the aggregates of which the worker may have people's groups on its disk, sorted.
    public func personalGroups(of worker: String) -> [String] { groupHolders?[worker] ?? [] }
}
