// SPDX-License-Identifier: Apache-2.0

public import Primitives

extension Replicas {
    /// A group's coordinator asks a leader whether its logs still have the records that these commits follow.
    public struct CheckCommitsRequest: Message {
        public var commits: [Commit] = []  // field 1
        public init() {}
    }

    public struct Commit: Message {
        public var topicID = TopicID.zero  // field 1
        public var partitionIndex = PartitionIndex(0)  // field 2
        public var offset = Offset(0)  // field 3
        /// Of the last record that the consumer had read.
        public var leaderEpoch = LeaderEpoch(0)  // field 4
        public var committedAt = Timestamp(0)  // field 5
        public init() {}
    }

    public struct CheckCommitsResponse: Message {
        /// Where each group has to resume, in the order asked; -1 for a partition that the broker does not lead.
        public var offsets: [Int64] = []  // field 1
        public init() {}
    }

    /// A controller that rebuilds a lost quorum asks a broker for the metadata that it has in memory.
    public struct HeldMetadataRequest: Message {
        /// The first byte of the snapshot that is wanted; nil for none.
        public var position: Int64?  // field 1
        public init() {}
    }

    public struct HeldMetadataResponse: Message {
        /// The term of the last record in the broker's image, and the offset after it.
        public var term = Term(0)  // field 1
        public var nextOffset = Offset(0)  // field 2
        /// Whether this process has registered. If not, the broker's earlier process may have known more.
        public var isRegistered = false  // field 3
        /// Whether an active controller has answered its latest heartbeats.
        public var hasController = false  // field 4
        /// The size of the image's snapshot, and a part of it from `position` on.
        public var byteCount: Int64 = 0  // field 5
        public var piece = SharedBytes.empty  // field 6
        /// The position up to which the broker has followed the metadata's history as a member, in this process or
        /// an earlier one; all 0 if that is unknown.
        public var seenMarkStart: Int64 = 0  // field 7 since 2
        public var seenToken: Int64 = 0  // field 8 since 2
        public var seenEnd: Int64 = 0  // field 9 since 2
        public init() {}
    }
}
