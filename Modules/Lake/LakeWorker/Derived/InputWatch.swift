// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import MyelinClient
internal import Primitives

/// Waits at the brokers for the next committed record of a query's inputs.
struct InputWatch: Sendable {
    /// The query's next round begins no sooner.
    let earliest: Instant
    /// As they were when the query had read them to their ends. Without any, the round is due in any case.
    let inputs: [Admin.TopicDescription]

    /// Calls `wake` as soon as an input has more, or the brokers cannot tell.
    func run(in source: SourceCluster, wake: @escaping @Sendable () async -> Void) async {
        guard await source.runtime.pause(for: max(earliest - source.runtime.now, .zero)) else { return }
        guard !inputs.isEmpty else { return await wake() }
        await withDiscardingTaskGroup { group in
            for input in inputs {
                let ends = input.partitions.map {
                    (
                        TopicPartition(topic: input.name, partition: $0.partition),
                        ReadPosition(offset: $0.lastStableOffset, epoch: .none)
                    )
                }
                group.addTask {
                    await source.brokers.awaitBatch(after: Dictionary(ends) { $1 }, in: input.topicID)
                    if !Task.isCancelled { await wake() }
                }
            }
        }
    }
}
