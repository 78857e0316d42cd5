// SPDX-License-Identifier: Apache-2.0

public import Primitives
public import WireProtocol

extension Admin {
    /// What one broker asks another, to answer for the cluster.
    public static let brokerState = UnaryMethod<BrokerStateRequest, BrokerStateResponse>(0x0160, "BrokerState")
    public static let offsetLookup = UnaryMethod<OffsetLookupRequest, OffsetLookupResponse>(0x0161, "OffsetLookup")

    /// Asks a broker what it alone knows: its process, its disk, its partitions.
    public struct BrokerStateRequest: Message {
        /// Limits `partitions` to these topics; empty means all.
        public var topics: [String] = []  // field 1
        /// Whether to list the partitions as well as the totals.
        public var includesPartitions = false  // field 2
        /// Asks for `changes`. Pass their last `nextOffset`, or 0 at first.
        public var changesSince: Offset?  // field 3
        public init() {}
    }

    /// One broker at one moment.
    public struct BrokerStateResponse: Message {
        /// Software version, `0.1.0`.
        public var version = ""  // field 1
        /// When its process began.
        public var startedAt = Timestamp(0)  // field 2
        /// Its clock when it answered.
        public var wallClock = Timestamp(0)  // field 3
        /// Size of all its logs.
        public var byteCount: Int64 = 0  // field 4
        /// The free space on the broker's disk; nil if the file system did not report it.
        public var freeByteCount: Int64?  // field 5
        /// The directory that holds the broker's logs.
        public var logDirectory = ""  // field 6
        /// First record of the metadata log that it does not know yet.
        public var imageOffset = Offset(0)  // field 7
        /// Replicas that are open there, ascending by topic id, then index.
        public var partitions: [ReplicaState] = []  // field 8
        public var folder: BrokerFolder?  // field 9
        /// When the broker has got a `LakeClaim`, if that was in the last ten minutes.
        public var lakeClaimedAt: Timestamp?  // field 10
        /// Nil unless they were asked for.
        public var changes: MetadataChanges?  // field 11
        public var counters: BrokerCounters?  // field 12
        public init() {}
    }

    /// What the latest metadata records have touched. The two lists have at most 2,000 names together.
    public struct MetadataChanges: Message {
        /// The offset after the last of these records.
        public var nextOffset = Offset(0)  // field 1
        /// If false, the lists are empty and anything may have changed.
        public var isComplete = false  // field 2
        /// The topics that were created, deleted or configured.
        public var topics: [String] = []  // field 3
        /// The principals whose ACLs or roles have changed.
        public var principals: [String] = []  // field 4
        public init() {}
    }

    /// One replica as its broker has it.
    public struct ReplicaState: Message {
        public var topicID = TopicID.zero  // field 1
        public var partition = PartitionIndex(0)  // field 2
        /// Whether this replica leads. A follower's high watermark is the last one that its leader sent.
        public var isLeader = false  // field 3
        /// First offset that can be read.
        public var logStartOffset = Offset(0)  // field 4
        /// First offset that consumers do not see yet.
        public var highWatermark = Offset(0)  // field 5
        /// The offset that the next record will get.
        public var logEndOffset = Offset(0)  // field 6
        /// Size of its log.
        public var byteCount: Int64 = 0  // field 7
        /// Whether the log has failed and accepts no records.
        public var isFailed = false  // field 8
        /// The smoothed rate from producers; set for leaders only.
        public var bytesInPerSecond: Int64 = 0  // field 9
        /// The smoothed rate to consumers.
        public var bytesOutPerSecond: Int64 = 0  // field 10
        /// First offset that consumers of committed records do not see yet.
        public var lastStableOffset = Offset(0)  // field 11
        public init() {}
    }

    /// Asks the leaders of partitions for offsets and times.
    public struct OffsetLookupRequest: Message {
        /// Must not be empty.
        public var lookups: [OffsetLookup] = []  // field 1
        public init() {}
    }

    /// One question about one partition.
    public struct OffsetLookup: Message {
        public var topic = ""  // field 1
        public var partition = PartitionIndex(0)  // field 2
        /// Find the first record at or after this time.
        public var timestamp: Timestamp?  // field 3
        /// Find the first record at or after this offset, and its time.
        public var offset: Offset?  // field 4
        /// Find the header of the batch that holds `offset` instead.
        public var wantsBatchHeader = false  // field 5
        public init() {}
    }

    /// An answer for each question, in the order asked.
    public struct OffsetLookupResponse: Message {
        /// In the order asked.
        public var answers: [OffsetAnswer] = []  // field 1
        public init() {}
    }

    /// What a leader found.
    public struct OffsetAnswer: Message {
        /// First offset that can be read.
        public var logStartOffset = Offset(0)  // field 1
        /// First offset that consumers do not see yet.
        public var highWatermark = Offset(0)  // field 2
        /// The offset of the first record at or after the requested time or offset; nil if there is none.
        public var offset: Offset?  // field 3
        /// The timestamp of the first record at or after the requested offset; nil if there is none.
        public var timestamp: Timestamp?  // field 4
        /// Why the lookup failed.
        public var error: RPCError?  // field 5
        /// First offset that consumers of committed records do not see yet.
        public var lastStableOffset = Offset(0)  // field 6
        /// The header that was asked for; empty if the leader's disk does not have that offset.
        public var batchHeader = SharedBytes.empty  // field 7
        public var logEndOffset: Offset?  // field 8
        public init() {}
    }
}
