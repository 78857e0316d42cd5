// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import Primitives
import Synchronization
import WireProtocol

/// Notices partitions that are added to a topic while it is read.
final class PartitionWatch: Sendable {
    private static let interval = Duration.seconds(5)

    private let node: NodeSession
    private let topic: String
    private let state: Mutex<(known: Set<TopicPartition>, added: [TopicPartition: Offset])>

    init(node: NodeSession, topic: String, known: Set<TopicPartition>) {
        self.node = node
        self.topic = topic
        state = Mutex((known, [:]))
    }

    /// Looks until the task is cancelled.
    func run() async {
        while true {
            do { try await Task.sleep(for: Self.interval) } catch { return }
            // A node that does not answer now may do so the next time.
            for found in (try? await node.client.partitions(of: [topic])) ?? [] where found.error == nil {
                let partition = TopicPartition(topic: topic, partition: found.partition)
                state.withLock { state in
                    guard state.known.insert(partition).inserted else { return }
                    state.added[partition] = found.logStartOffset
                }
            }
        }
    }

    /// What was added since the last call, and where each begins.
    func removeAdded() -> [TopicPartition: Offset] {
        state.withLock { state in
            defer { state.added = [:] }
            return state.added
        }
    }
}
