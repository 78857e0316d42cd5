// SPDX-License-Identifier: Apache-2.0

package import Primitives

/// How a fetch names a topic: by id from version 13 on, by name before.
package enum FetchTopic: Hashable, Sendable {
    case id(TopicID)
    case name(String)
}

/// What one consumer wants from one partition.
package struct FetchTarget: Sendable, Equatable {
    package var topic: FetchTopic
    package var index: PartitionIndex
    package var fetchOffset: Offset
    package var byteCountMax: Int
    /// The leader epoch that the client knows, or `.none` if it sent none (KIP-320).
    package var currentLeaderEpoch: LeaderEpoch
    /// The epoch of the client's last record, for divergence checks, or `.none` if it sent none (KIP-595).
    package var lastFetchedEpoch: LeaderEpoch

    package init(
        topic: FetchTopic, index: PartitionIndex, fetchOffset: Offset, byteCountMax: Int,
        currentLeaderEpoch: LeaderEpoch = .none, lastFetchedEpoch: LeaderEpoch = .none
    ) {
        self.topic = topic
        self.index = index
        self.fetchOffset = fetchOffset
        self.byteCountMax = byteCountMax
        self.currentLeaderEpoch = currentLeaderEpoch
        self.lastFetchedEpoch = lastFetchedEpoch
    }
}
