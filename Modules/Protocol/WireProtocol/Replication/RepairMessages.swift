// SPDX-License-Identifier: Apache-2.0

public import Primitives

extension Replicas {
    /// Asks a replica for a range of batches that is damaged or missing in the caller's log.
    public struct FetchLogRequest: Message {
        public var topicID = TopicID.zero  // field 1 as topicId
        public var partitionIndex = PartitionIndex(0)  // field 2
        /// First offset that is missing.
        public var startOffset = Offset(0)  // field 3
        /// Offset after the last that is missing.
        public var endOffset = Offset(0)  // field 4
        /// The size limit of the response. The first batch is returned whole even if it is larger.
        public var byteCountMax: Int32 = 0  // field 5
        /// Further partitions, of which the caller only wants to know where their logs end.
        public var others: [OtherLog] = []  // field 6 since 2 ignorable
        public init() {}
    }

    public struct OtherLog: Message {
        public var topicID = TopicID.zero  // field 1 as topicId since 2
        public var partitionIndex = PartitionIndex(0)  // field 2 since 2
        public init() {}
    }

    public struct OtherLogEnd: Message {
        /// Nil if the broker has no open log of the partition.
        public var logEndOffset: Offset?  // field 1 since 2
        public var latestEpoch = LeaderEpoch(0)  // field 2 since 2
        public init() {}
    }

    /// The attachment holds whole batches exactly as in the log, starting with the one that contains `startOffset`.
    public struct FetchLogResponse: Message {
        public var outcome = FetchLogOutcome.unspecified  // field 1
        /// The offset after the last batch returned, or after the damage. If it is before `endOffset`, the caller asks
        /// for the rest from here.
        public var nextOffset = Offset(0)  // field 2
        public var logStartOffset = Offset(0)  // field 3
        /// This replica's high watermark. Batches beyond it are returned too, so a caller that needs them to belong to
        /// its own history must compare leader epochs.
        public var highWatermark = Offset(0)  // field 4
        /// Where this replica's log ends.
        public var logEndOffset = Offset(0)  // field 5
        /// The epoch of the replica's last record; −1 if its log never had one.
        public var latestEpoch = LeaderEpoch(0)  // field 6
        /// Whether the replica knows of no damage in its log.
        public var isWhole = false  // field 7
        /// If the start offset lies before the log of a tiered partition: the snapshot of the producers before the log.
        public var producers: SharedBytes?  // field 8
        public var compaction: CompactionState?  // field 9
        /// In the order asked. Version 0.6.0 leaves it empty.
        public var others: [OtherLogEnd] = []  // field 10 since 2
        public init() {}
    }

    /// Whether a replica could give what was asked for.
    public enum FetchLogOutcome: UInt32, MessageEnum {
        case unspecified = 0
        case given = 1
        /// It has no replica of the partition.
        case notHere = 2
        /// It does not have these offsets.
        case outOfRange = 3
        /// They are damaged here too.
        case damaged = 4
    }
}
