// SPDX-License-Identifier: Apache-2.0

public import Primitives

extension Replicas {
    /// The Kafka API that a client has called.
    public enum LeaderQueryKind: UInt32, MessageEnum {
        case unspecified = 0
        case listOffsets = 1
        case offsetForLeaderEpoch = 2
        case deleteRecords = 3
    }

    /// What a client has asked of a broker that it takes for the leader. The caller has checked the client's rights.
    public struct AskLeaderRequest: Message {
        public var kind = LeaderQueryKind.unspecified  // field 1
        /// The version and the isolation level of a ListOffsets request.
        public var version: Int16 = 0  // field 2
        public var readsCommitted = false  // field 3
        public var questions: [LeaderQuestion] = []  // field 4
        public init() {}
    }

    public struct LeaderQuestion: Message {
        public var topicID = TopicID.zero  // field 1 as topicId
        public var partitionIndex = PartitionIndex(0)  // field 2
        /// The leader epoch that the client knows, or -1.
        public var currentLeaderEpoch = LeaderEpoch(0)  // field 3
        /// The timestamp, leader epoch or offset of the client's request.
        public var argument: Int64 = 0  // field 4
        public init() {}
    }

    public struct AskLeaderResponse: Message {
        /// One for each question, in order.
        public var answers: [LeaderAnswer] = []  // field 1
        public init() {}
    }

    public struct LeaderAnswer: Message {
        /// Kafka's error code.
        public var errorCode: Int16 = 0  // field 1
        /// Nil if there is no such offset.
        public var offset: Offset?  // field 2
        public var timestamp = Timestamp(0)  // field 3
        public var leaderEpoch = LeaderEpoch(0)  // field 4
        public init() {}
    }
}
