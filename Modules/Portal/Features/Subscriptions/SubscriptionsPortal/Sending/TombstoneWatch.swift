// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import MyelinClient
internal import Primitives

/// Tells whether compaction may have removed a tombstone that a subscription has not delivered.
///
/// Compaction keeps a tombstone for `delete.retention.ms`. So all is well if the subscription has delivered everything
/// that the topic had at some moment within that time, or has begun its first reading within it.
struct TombstoneWatch {
    /// A topic at one moment.
    struct TopicState {
        let time: Timestamp
        /// By partition. Nil if one of them is unknown.
        let ends: [Offset]?
        /// Nil unless the topic is compacted.
        let retentionMilliseconds: Int64?

        /// - Parameter time: Shortly before the topic was described.
        init(_ topic: Admin.TopicDescription, at time: Timestamp) {
            self.time = time
            ends = topic.partitions.allSatisfy { $0.error == nil } ? topic.partitions.map(\.lastStableOffset) : nil
            let isCompacted = topic.setting("cleanup.policy")?.contains("compact") == true
            retentionMilliseconds = isCompacted ? topic.setting("delete.retention.ms").flatMap { Int64($0) } : nil
        }
    }

    private(set) var caughtUpAt: Timestamp?
    private var retentionMilliseconds: Int64?
    /// The oldest state that the subscription has yet to reach.
    private var goal: TopicState?

    init(caughtUpAt: Timestamp?) { self.caughtUpAt = caughtUpAt }

    /// - Parameter state: Nil if there is no news of the topic.
    mutating func note(_ state: TopicState?, reading positions: [TopicPartition: ReadPosition]) {
        if let state { retentionMilliseconds = state.retentionMilliseconds }
        for candidate in [goal.take(), state] {
            guard let candidate, let ends = candidate.ends else { continue }
            let reached = positions.count { partition, position in
                let index = Int(partition.partition.rawValue)
                return ends.indices.contains(index) && ends[index] <= position.offset
            }
            if reached == ends.count { caughtUpAt = candidate.time } else { goal = goal ?? candidate }
        }
    }

    func mayBeLost(at now: Timestamp) -> Bool {
        guard let caughtUpAt, let retentionMilliseconds else { return false }
        return now.rawValue - caughtUpAt.rawValue > retentionMilliseconds
    }

    /// `usual`, or less if the time has to be noted more often to stay within the retention.
    func interval(atMost usual: Duration) -> Duration {
        retentionMilliseconds.map { min(usual, .milliseconds(max($0 / 4, 10_000))) } ?? usual
    }
}
