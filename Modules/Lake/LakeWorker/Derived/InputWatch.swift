// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import MyelinClient
internal import Primitives

/// Waits at the brokers for the next committed record of a query's inputs.
struct InputWatch: Sendable {
    private struct Origin: Hashable {
        let topic: TopicID
        let leader: NodeID
    }

    /// The query's next round begins no sooner.
    let earliest: Instant
    /// As they were when the query had read them all. Without any, the round is due in any case.
    let partitions: [Admin.PartitionInfo]

    /// Calls `wake` as soon as a partition has more, or the brokers cannot tell. It runs until it is cancelled.
    func run(in source: SourceCluster, wake: @escaping @Sendable () async -> Void) async {
        guard await source.runtime.pause(for: max(earliest - source.runtime.now, .zero)) else { return }
        guard !partitions.isEmpty else { return await wake() }
        let origins = Dictionary(grouping: partitions) { Origin(topic: $0.topicID, leader: $0.leaderID) }
        await withDiscardingTaskGroup { group in
            for own in origins.values.sorted(by: { ($0[0].topic, $0[0].partition) < ($1[0].topic, $1[0].partition) }) {
                group.addTask { if await awaitRecord(in: own, of: source) { await wake() } }
            }
        }
    }

    /// - Returns: False if it is cancelled.
    private func awaitRecord(in partitions: [Admin.PartitionInfo], of source: SourceCluster) async -> Bool {
        let positions = partitions.map {
            (
                TopicPartition(topic: $0.topic, partition: $0.partition),
                ReadPosition(offset: $0.lastStableOffset, epoch: .none)
            )
        }
        while !Task.isCancelled {
            // The client divides the bytes among the leaders that it knows, and a fetch of none would not wait.
            let answers = await source.brokers.continuations(
                of: positions, in: partitions[0].topicID, byteCountMax: positions.count)
            let isQuiet = positions.allSatisfy { partition, position in
                if case .batches(_, position)? = answers[partition] { true } else { false }
            }
            if !isQuiet { break }
        }
        return !Task.isCancelled
    }
}
