// SPDX-License-Identifier: Apache-2.0

public import Primitives
public import WireProtocol

extension Admin {
    public static let topicList = UnaryMethod<TopicListRequest, TopicListResponse>(0x0110, "TopicList")
    public static let topicDescribe = UnaryMethod<TopicDescribeRequest, TopicDescribeResponse>(0x0111, "TopicDescribe")
    public static let topicCreate =
        UnaryMethod<TopicCreateRequest, TopicCreateResponse>(0x0112, "TopicCreate", isMutating: true)
    public static let topicAlter =
        UnaryMethod<TopicAlterRequest, TopicAlterResponse>(0x0113, "TopicAlter", isMutating: true)
    public static let topicDelete =
        UnaryMethod<TopicDeleteRequest, TopicDeleteResponse>(0x0114, "TopicDelete", isMutating: true)
    public static let topicTrim =
        UnaryMethod<TopicTrimRequest, TopicTrimResponse>(0x0115, "TopicTrim", isMutating: true)
    public static let partitionList = UnaryMethod<PartitionListRequest, PartitionListResponse>(0x0118, "PartitionList")

    /// Asks which topics there are.
    public struct TopicListRequest: Message {
        /// Limits the result to these names; empty means all.
        public var names: [String] = []  // field 1
        /// Also topics whose name begins with `__`.
        public var includesInternal = false  // field 2
        /// Answers from the metadata alone, without a look at any replica. Sizes are then −1, and `tier` is nil.
        public var skipsReplicas = false  // field 3
        /// Whether the caller asks for the next page while the response has `hasMore`.
        public var isPaged = false  // field 4
        /// The last topic of the previous page.
        public var after: String?  // field 5
        /// Limits the result to the names that begin with one of these; empty means all.
        public var prefixes: [String] = []  // field 6
        public init() {}
    }

    /// The topics, ascending by name. A name asked for that does not exist comes with an error.
    public struct TopicListResponse: Message {
        /// Ascending by name.
        public var topics: [TopicSummary] = []  // field 1
        /// Brokers that did not answer and whose data is therefore missing, ascending by id.
        public var unreachable: [BrokerFailure] = []  // field 2
        /// Whether another page follows.
        public var hasMore = false  // field 3
        public init() {}
    }

    /// One line about a topic.
    public struct TopicSummary: Message {
        public var name = ""  // field 1
        /// Its id (KIP-516).
        public var topicID = TopicID.zero  // field 2
        /// Whether the cluster uses the topic for its own data.
        public var isInternal = false  // field 3
        public var partitionCount: Int32 = 0  // field 4
        /// Replicas a partition should have.
        public var replicationFactor: Int16 = 0  // field 5
        /// The size of the leaders' logs; −1 if a leader did not report it.
        public var byteCount: Int64 = 0  // field 6
        /// The sum of high watermark minus log start over all partitions, which is an upper bound for logs that
        /// are compacted or have transaction markers; −1 if a leader did not report it.
        public var recordCount: Int64 = 0  // field 7
        /// `delete`, `compact` or both.
        public var cleanupPolicy = ""  // field 8
        /// The number of partitions with fewer in-sync than assigned replicas, or without a leader that answers.
        public var underReplicatedPartitionCount: Int32 = 0  // field 9
        /// The number of partitions without a leader.
        public var offlinePartitionCount: Int32 = 0  // field 11
        /// Whether `recordCount` may include offsets without a record: transaction markers or compacted records.
        public var isRecordCountUpperBound = false  // field 12
        /// Why this topic could not be described.
        public var error: RPCError?  // field 10
        /// nil unless the topic is tiered.
        public var tier: TierSummary?  // field 13
        /// nil unless a link fills the topic or has filled it. It says nothing of lag or troubles.
        public var mirror: MirrorStatus?  // field 14
        /// The topic's own settings of protection, and `myelin.copy.of`, if the caller may describe its configs.
        public var protection: [ConfigSetting] = []  // field 15
        public init() {}
    }

    /// What the object store has of a topic.
    public struct TierSummary: Message {
        public var byteCount: Int64 = 0  // field 1
        /// Counts offsets, as `TopicSummary.recordCount` does.
        public var recordCount: Int64 = 0  // field 2
        /// How long it can be restored after the topic is deleted.
        public var restorableMilliseconds: Int64 = 0  // field 3
        public init() {}
    }

    /// Asks for everything about some topics.
    public struct TopicDescribeRequest: Message {
        /// Names; at least one.
        public var topics: [String] = []  // field 1
        public init() {}
    }

    /// One entry per name asked for, in that order.
    public struct TopicDescribeResponse: Message {
        /// In the order asked.
        public var topics: [TopicDescription] = []  // field 1
        public init() {}
    }

    /// Everything about a topic.
    public struct TopicDescription: Message {
        public var name = ""  // field 1
        public var topicID = TopicID.zero  // field 2
        /// Whether the cluster uses the topic for its own data.
        public var isInternal = false  // field 3
        /// Replicas a partition should have.
        public var replicationFactor: Int16 = 0  // field 4
        /// Ascending by index.
        public var partitions: [PartitionInfo] = []  // field 5
        /// Every topic config, ascending by name.
        public var configs: [ConfigEntry] = []  // field 6
        /// Why this topic could not be described.
        public var error: RPCError?  // field 7
        /// nil unless the topic is tiered.
        public var tier: TierSummary?  // field 8
        /// nil unless a link fills the topic or has filled it. It says nothing of lag or troubles.
        public var mirror: MirrorStatus?  // field 9
        /// The mirrors that other clusters have of the topic.
        public var copies: [TopicCopyInfo] = []  // field 10
        /// Whether the records may carry another registry's schema ids, by a setting or by the state of a link.
        public var hasForeignSchemaIDs = false  // field 11
        /// Whether a link copies the records' schemas, so that a record can arrive before its schema.
        public var awaitsSchemas = false  // field 12
        public init() {}
    }

    /// The state of one partition.
    public struct PartitionInfo: Message {
        public var topic = ""  // field 1
        public var topicID = TopicID.zero  // field 2
        public var partition = PartitionIndex(0)  // field 3
        /// The leader; −1 while there is none.
        public var leaderID = NodeID(0)  // field 4
        /// Increases with every change of leader.
        public var leaderEpoch = LeaderEpoch(0)  // field 5
        /// Increases with every change of the partition's state.
        public var partitionEpoch = PartitionEpoch(0)  // field 6
        /// As assigned; the first is the preferred leader.
        public var replicas: [NodeID] = []  // field 7
        /// The ISR.
        public var inSyncReplicas: [NodeID] = []  // field 8
        /// The replicas outside the ISR that can still safely become leader (KIP-966).
        public var eligibleLeaderReplicas: [NodeID] = []  // field 9
        /// On nodes or disks that are gone.
        public var offlineReplicas: [NodeID] = []  // field 10
        /// First offset that can be read.
        public var logStartOffset = Offset(0)  // field 11
        /// First offset that consumers do not see yet.
        public var highWatermark = Offset(0)  // field 12
        /// First offset that read_committed does not see yet.
        public var lastStableOffset = Offset(0)  // field 13
        /// The offset that the next record will get.
        public var logEndOffset = Offset(0)  // field 14
        /// Size of the leader's log.
        public var byteCount: Int64 = 0  // field 15
        /// Where the leader stores it.
        public var logDirectory = ""  // field 16
        /// Why offsets and size are missing.
        public var error: RPCError?  // field 17
        /// The new replicas of a move, which are still copying the log.
        public var addingReplicas: [NodeID] = []  // field 18
        /// The replicas that are removed once the new ones are in sync.
        public var removingReplicas: [NodeID] = []  // field 19
        /// The last leader of a partition that has neither a leader nor an eligible replica.
        public var lastKnownLeaderID: NodeID?  // field 20
        public init() {}
    }

    /// Asks for the state of partitions.
    public struct PartitionListRequest: Message {
        /// Limits the result to these topics; empty means all.
        public var topics: [String] = []  // field 1
        public var filter = PartitionFilter.unspecified  // field 2
        /// Whether to include the partitions of internal topics.
        public var includesInternal = false  // field 3
        /// Whether the caller asks for the next page while the response has `hasMore`.
        public var isPaged = false  // field 4
        /// The last partition of the previous page.
        public var after: PartitionCursor?  // field 5
        public init() {}
    }

    /// Where a page of partitions has ended.
    public struct PartitionCursor: Message {
        public var topic = ""  // field 1
        public var partition = PartitionIndex(0)  // field 2
        public init() {}
    }

    /// Which partitions to list.
    public enum PartitionFilter: UInt32, MessageEnum {
        /// All.
        case unspecified = 0
        /// Fewer in-sync than assigned replicas.
        case underReplicated = 1
        /// Fewer in-sync than `min.insync.replicas`: acks=all is refused.
        case underMinInSync = 2
        /// Without a leader.
        case offline = 3
        /// Replicas are being added or removed.
        case moving = 4
        /// Led by a replica other than the first.
        case notPreferred = 5
    }

    /// The partitions asked for.
    public struct PartitionListResponse: Message {
        /// Ascending by topic name, then index.
        public var partitions: [PartitionInfo] = []  // field 1
        /// Whether another page follows.
        public var hasMore = false  // field 2
        public init() {}
    }

    /// Creates topics; each succeeds or fails alone.
    public struct TopicCreateRequest: Message {
        /// Must not be empty.
        public var topics: [NewTopic] = []  // field 1
        /// Checks everything, changes nothing.
        public var validateOnly = false  // field 2
        /// Skips the topic policies, for an approved exception. Only nodes and super users may set it.
        public var ignoresPolicies = false  // field 3
        public init() {}
    }

    /// A topic to create.
    public struct NewTopic: Message {
        /// 1 to 249 of `[a-zA-Z0-9._-]`.
        public var name = ""  // field 1
        /// 0 takes `num.partitions`.
        public var partitionCount: Int32 = 0  // field 2
        /// 0 takes `default.replication.factor`.
        public var replicationFactor: Int16 = 0  // field 3
        /// What differs from the defaults.
        public var configs: [ConfigSetting] = []  // field 4
        /// The replicas of every partition; empty lets the controller place them.
        public var assignments: [ReplicaAssignment] = []  // field 5
        public init() {}
    }

    /// Replicas of one partition, chosen by hand.
    public struct ReplicaAssignment: Message {
        public var partition = PartitionIndex(0)  // field 1
        /// The first is the preferred leader.
        public var replicas: [NodeID] = []  // field 2
        public init() {}
    }

    /// A config and its value.
    public struct ConfigSetting: Message {
        /// `retention.ms` …
        public var name = ""  // field 1
        /// As Kafka writes it.
        public var value = ""  // field 2
        public init() {}
    }

    /// The outcome for each topic, in the order asked.
    public struct TopicCreateResponse: Message {
        /// In the order asked.
        public var topics: [TopicOutcome] = []  // field 1
        public init() {}
    }

    /// The outcome for one topic. Under `validateOnly` it is the outcome that would result.
    public struct TopicOutcome: Message {
        public var name = ""  // field 1
        /// Zero when nothing was created.
        public var topicID = TopicID.zero  // field 2
        /// The number of partitions after the change.
        public var partitionCount: Int32 = 0  // field 3
        /// The replication factor after the change.
        public var replicationFactor: Int16 = 0  // field 4
        /// Set on the topic, afterwards.
        public var configs: [ConfigSetting] = []  // field 5
        /// Why the operation failed. If set, nothing was changed.
        public var error: RPCError?  // field 6
        public init() {}
    }

    /// Changes configs or adds partitions; each topic succeeds or fails alone.
    public struct TopicAlterRequest: Message {
        /// Must not be empty.
        public var topics: [TopicAlteration] = []  // field 1
        /// Checks everything, changes nothing.
        public var validateOnly = false  // field 2
        public init() {}
    }

    /// Changes to one topic, all or none.
    public struct TopicAlteration: Message {
        public var name = ""  // field 1
        public var configs: [ConfigAlteration] = []  // field 2
        /// The new total number of partitions, which can only grow.
        public var partitionCount: Int32?  // field 3
        public init() {}
    }

    /// The outcome for each topic, in the order asked.
    public struct TopicAlterResponse: Message {
        /// In the order asked.
        public var topics: [TopicOutcome] = []  // field 1
        public init() {}
    }

    /// Deletes topics with their records; each succeeds or fails alone.
    ///
    /// A tiered topic is uploaded first. If that takes more than a few seconds, the upload goes on, and the topic's
    /// outcome is an error with `uploadPendingReason`.
    public struct TopicDeleteRequest: Message {
        public static let uploadPendingReason = "UPLOAD_PENDING"

        /// Names; internal topics are refused.
        public var topics: [String] = []  // field 1
        /// Checks everything, changes nothing.
        public var validateOnly = false  // field 2
        /// Deletes a tiered topic although the object store lacks some of its records.
        public var skipsUpload = false  // field 3 since 2 ignorable
        public init() {}
    }

    /// The outcome for each topic, in the order asked; counts are as before the deletion.
    public struct TopicDeleteResponse: Message {
        /// In the order asked.
        public var topics: [TopicOutcome] = []  // field 1
        public init() {}
    }

    /// Deletes the oldest records of partitions (Kafka's DeleteRecords).
    public struct TopicTrimRequest: Message {
        /// Must not be empty.
        public var partitions: [PartitionTrim] = []  // field 1
        /// Checks everything, changes nothing.
        public var validateOnly = false  // field 2
        /// Whether the broker handles only its own part, without asking other brokers.
        public var localOnly = false  // field 3
        public init() {}
    }

    /// Up to where to trim one partition.
    public struct PartitionTrim: Message {
        public var topic = ""  // field 1
        public var partition = PartitionIndex(0)  // field 2
        /// First offset to keep; −1 is the high watermark.
        public var beforeOffset = Offset(0)  // field 3
        public init() {}
    }

    /// The outcome for each partition, in the order asked.
    public struct TopicTrimResponse: Message {
        /// In the order asked.
        public var partitions: [PartitionTrimOutcome] = []  // field 1
        public init() {}
    }

    /// The outcome for one partition. Under `validateOnly` it is the outcome that would result.
    public struct PartitionTrimOutcome: Message {
        public var topic = ""  // field 1
        public var partition = PartitionIndex(0)  // field 2
        /// The log start offset before the trim.
        public var previousLogStartOffset = Offset(0)  // field 3
        /// The log start offset after the trim.
        public var logStartOffset = Offset(0)  // field 4
        /// Why the trim failed. If set, nothing was removed.
        public var error: RPCError?  // field 5
        public init() {}
    }
}
