// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import Primitives
internal import WireProtocol

/// One partition in the list of a whole cluster.
package struct PartitionRow: Sendable {
    /// The worst first.
    package enum State: Comparable, Sendable {
        case offline, underMinInSync, underReplicated, moving, inSync
    }

    package let topic: String
    package let index: Int
    package let state: State
    package let leader: Int?
    package let replicas: [Int]
    /// As in `TopicHealth`, a replica on a broker that does not answer is out of sync at once.
    package let inSync: [Int]
    /// Nil if the leader did not answer.
    package let byteCount: Int64?

    fileprivate init(_ partition: Admin.PartitionInfo, isRefusing: Bool, silent: [NodeID]) {
        let isLed = partition.leaderID != .none
        topic = partition.topic
        index = Int(partition.partition.rawValue)
        leader = isLed ? Int(partition.leaderID.rawValue) : nil
        replicas = partition.replicas.map { Int($0.rawValue) }
        inSync = isLed ? partition.inSyncReplicas.filter { !silent.contains($0) }.map { Int($0.rawValue) } : []
        byteCount = partition.error == nil ? partition.byteCount : nil
        state =
            if inSync.isEmpty {
                .offline
            } else if isRefusing {
                .underMinInSync
            } else if inSync.count < replicas.count - partition.addingReplicas.count {
                .underReplicated
            } else {
                partition.addingReplicas.isEmpty && partition.removingReplicas.isEmpty ? .inSync : .moving
            }
    }
}

extension ClusterEnvironment {
    /// The troubled partitions first, and those of internal topics last among their like.
    func partitionRows() async throws -> [PartitionRow] {
        async let short = admin.partitions(filter: .underMinInSync, includingInternal: true)
        let partitions = try await admin.partitions(includingInternal: true)
        let refusing = Dictionary(grouping: try await short, by: \.topic).mapValues { Set($0.map(\.partition)) }
        let silent = health.info.silentBrokers
        let rows = partitions.map {
            PartitionRow($0, isRefusing: refusing[$0.topic]?.contains($0.partition) == true, silent: silent)
        }
        let internalTopics = Set(InternalTopic.allCases.map(\.name))
        return Dictionary(grouping: rows, by: \.state).sorted { $0.key < $1.key }.flatMap { _, rows in
            rows.filter { !internalTopics.contains($0.topic) } + rows.filter { internalTopics.contains($0.topic) }
        }
    }
}
