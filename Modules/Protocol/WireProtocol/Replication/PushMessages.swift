// SPDX-License-Identifier: Apache-2.0

public import Primitives

extension Replicas {
    /// Opens the stream from a leader's shard to a follower.
    public struct PushRequest: Message {
        /// The node id that the sender expects the receiver to have. Any other node refuses the stream.
        public var recipient = NodeID(0)  // field 1
        /// The epoch of the sender's registration with the controller.
        public var brokerEpoch: Int64 = 0  // field 2
        /// The sender's shard, from 0.
        public var shard: Int32 = 0  // field 3
        /// How many shards the sender has; 0 if it does not say which of them sends.
        public var shardCount: Int32 = 0  // field 4 since 2 ignorable
        public init() {}
    }

    /// Ends the stream: the follower is going away.
    public struct PushResponse: Message {
        public init() {}
    }

    /// A leader's updates for some of its partitions. The attachment holds their batches, in the order of the list.
    public struct AppendFrame: Message {
        public var partitions: [PartitionAppend] = []  // field 1
        /// In the order of the list. Only a follower that has answered `loadRelayObject` is sent any.
        public var splices: [Splice] = []  // field 2

        public init() {}

        /// Where each partition's batches lie in the attachment, in the order of the list; nothing is copied.
        ///
        /// - Throws: `.invalidValue` when the byte counts do not add up to the attachment.
        public func batches(in attachment: SharedBytes) throws(DecodeError) -> [SharedBytes] {
            var slices: [SharedBytes] = []
            slices.reserveCapacity(partitions.count)
            var position = 0
            for partition in partitions {
                let count = Int(partition.byteCount)
                guard count >= 0, count <= attachment.count - position else {
                    throw DecodeError(.invalidValue(Int64(count)), at: position)
                }
                slices.append(attachment.slice(from: position, count: count))
                position += count
            }
            guard position == attachment.count else {
                throw DecodeError(.invalidValue(Int64(attachment.count)), at: position)
            }
            return slices
        }
    }

    /// One partition in an `AppendFrame`. Reading one allocates nothing.
    public struct PartitionAppend: Message {
        public var topicID = TopicID.zero  // field 1 as topicId
        public var partitionIndex = PartitionIndex(0)  // field 2
        public var leaderEpoch = LeaderEpoch(0)  // field 3
        /// Where the batches begin.
        public var previousOffset = Offset(0)  // field 4
        /// Epoch of the record before; −1 where none is known.
        public var previousEpoch = LeaderEpoch(0)  // field 5
        public var order = AppendOrderKind.unspecified  // field 6
        /// For `cut` and `restart`: the offset to truncate to or restart at.
        public var targetOffset = Offset(0)  // field 7
        /// For `cut`: the epoch that ends at the target offset.
        public var targetEpoch = LeaderEpoch(0)  // field 8
        /// For `cut` and `restart`: the follower's log end that the leader based the order on.
        public var endingOffset = Offset(0)  // field 9
        public var endingEpoch = LeaderEpoch(0)  // field 10
        public var highWatermark = Offset(0)  // field 11
        public var logStartOffset = Offset(0)  // field 12
        /// Bytes of this partition's batches in the attachment.
        public var byteCount: Int32 = 0  // field 13
        /// For `restart` in a tiered partition: the snapshot of the producers before the target offset.
        public var producers: SharedBytes?  // field 14
        /// Absent if the log has nothing to do with compaction.
        public var compaction: CompactionState?  // field 15
        public init() {}
    }

    /// How far compaction had changed the sender's log when it read the batches.
    public struct CompactionState: Message {
        /// Records below this offset may have replaced earlier ones.
        public var compactedEnd = Offset(0)  // field 1
        /// Tombstones and markers below this offset may be gone.
        public var purgedEnd = Offset(0)  // field 2
        /// Rises whenever the sender removes more of them.
        public var purgeCount: Int64 = 0  // field 3
        /// Whether the sender knows that the topic is tiered.
        public var isTiered = false  // field 4
        public init() {}
    }

    /// What the follower must do. A follower answers an unknown order with `failed`.
    public enum AppendOrderKind: UInt32, MessageEnum {
        case unspecified = 0
        /// Append the batches. Without batches, the order only updates the high watermark and the log start.
        case append = 1
        /// Only report whether the follower's log ends where the leader expects.
        case compare = 2
        /// Truncate the log to the end of an epoch.
        case cut = 3
        /// Drop everything and begin at another offset.
        case restart = 4
    }

    /// A follower's answers. The first one of a stream comes at once and has no partitions.
    public struct AppendFrameReply: Message {
        /// The epoch of the follower's registration, which the leader includes in ISR changes (KIP-903).
        public var brokerEpoch: Int64 = 0  // field 1
        public var partitions: [PartitionAnswer] = []  // field 2
        public init() {}
    }

    /// The answer about one partition; fields that its outcome does not need are absent.
    public struct PartitionAnswer: Message {
        public var topicID = TopicID.zero  // field 1 as topicId
        public var partitionIndex = PartitionIndex(0)  // field 2
        /// The leader epoch of the append being answered.
        public var leaderEpoch = LeaderEpoch(0)  // field 3
        public var outcome = AppendOutcome.unspecified  // field 4
        /// Set with `diverged`.
        public var logStartOffset = Offset(0)  // field 5
        /// Set with `accepted` and `diverged`.
        public var logEndOffset = Offset(0)  // field 6
        /// Set with `accepted` and `diverged`. All records before it are on stable storage.
        public var durableEndOffset = Offset(0)  // field 7
        /// With `diverged`, the epoch of the last record, or −1 if the log never had one. With `fenced`, the newer
        /// leader's epoch.
        public var epoch = LeaderEpoch(0)  // field 8
        public init() {}
    }

    /// The result of one partition's append. A leader treats an unknown outcome as `failed`.
    public enum AppendOutcome: UInt32, MessageEnum {
        case unspecified = 0
        case accepted = 1
        case diverged = 2
        case fenced = 3
        case notHere = 4
        case failed = 5
        /// The follower keeps committed records that the leader lacks. `logEndOffset` is the first of them.
        case conflict = 6

        public var since: FeatureLevel { self == .conflict ? FeatureLevel(2) : .first }
    }
}
