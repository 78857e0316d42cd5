// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// A connection whose batches may be forwarded.
package final class ForwardOrigin {
    /// The batches of each partition that are neither admitted nor failed. They all wait for the same leader.
    private var waiting: [PartitionID: (leader: NodeID, count: Int)] = [:]
    private(set) var isClosed = false
    /// Whether its batches take the lanes that bypass the object store.
    private(set) var isUrgent = false

    package init() {}

    /// Whether no batch waits that a later one could overtake.
    package var isIdle: Bool { waiting.isEmpty }

    package func close() { isClosed = true }

    /// The lanes change only while no batch waits, so that none is overtaken.
    func chooseLanes(for records: ProducedRecords) {
        if isIdle { isUrgent = records.isUrgent }
    }

    func awaitedLeader(of id: PartitionID) -> NodeID? { waiting[id]?.leader }

    func beginWaiting(for leader: NodeID, of id: PartitionID) { waiting[id, default: (leader, 0)].count += 1 }

    func endWaiting(of id: PartitionID) {
        guard let (leader, count) = waiting[id] else { preconditionFailure("no batch of \(id) waits") }
        waiting[id] = count == 1 ? nil : (leader, count - 1)
    }
}
