// SPDX-License-Identifier: Apache-2.0

public import Primitives
public import WireProtocol

extension Admin {
    public static let groupList = UnaryMethod<GroupListRequest, GroupListResponse>(0x0130, "GroupList")
    public static let groupDescribe = UnaryMethod<GroupDescribeRequest, GroupDescribeResponse>(0x0131, "GroupDescribe")
    public static let groupLag = UnaryMethod<GroupLagRequest, GroupLagResponse>(0x0132, "GroupLag")
    public static let groupOffsetReset =
        UnaryMethod<GroupOffsetResetRequest, GroupOffsetResetResponse>(0x0133, "GroupOffsetReset", isMutating: true)
    public static let groupDelete =
        UnaryMethod<GroupDeleteRequest, GroupDeleteResponse>(0x0134, "GroupDelete", isMutating: true)

    /// Asks which groups there are.
    public struct GroupListRequest: Message {
        /// Limits the result to these states, by Kafka's names; empty means all.
        public var states: [String] = []  // field 1
        /// Only of these types: `classic`, `consumer`, `share`; empty gives all.
        public var types: [String] = []  // field 2
        /// Whether the broker handles only its own part, without asking other brokers.
        public var localOnly = false  // field 3
        /// Whether the caller asks for the next page while the response has `hasMore`.
        public var isPaged = false  // field 4
        /// The last group of the previous page.
        public var after: String?  // field 5
        /// If it is set, each broker includes only this many groups without members: the most active ones.
        public var memberlessCountMax: Int32?  // field 6
        /// Limits the result to the ids that begin with one of these; empty means all.
        public var prefixes: [String] = []  // field 7
        public init() {}
    }

    /// The groups, ascending by id.
    public struct GroupListResponse: Message {
        /// Ascending by id.
        public var groups: [GroupSummary] = []  // field 1
        /// Brokers that did not answer and whose data is therefore missing, ascending by id.
        public var unreachable: [BrokerFailure] = []  // field 2
        /// Whether another page follows.
        public var hasMore = false  // field 3
        /// The groups that `memberlessCountMax` has left out; 0 for a caller that may not describe the cluster.
        public var leftOutCount: Int64 = 0  // field 4
        public init() {}
    }

    /// One line about a group.
    public struct GroupSummary: Message {
        public var groupID = ""  // field 1
        /// Kafka's name: `Stable`, `Empty` …
        public var state = ""  // field 2
        /// `classic`, `consumer` or `share`.
        public var groupType = ""  // field 3
        /// `consumer` for consumers; empty for a group of offsets only.
        public var protocolType = ""  // field 4
        public var memberCount: Int32 = 0  // field 5
        /// The broker that coordinates it.
        public var coordinatorID = NodeID(0)  // field 6
        public init() {}
    }

    /// Asks for everything about some groups.
    public struct GroupDescribeRequest: Message {
        /// Must not be empty.
        public var groupIDs: [String] = []  // field 1
        /// Whether the broker handles only its own part, without asking other brokers.
        public var localOnly = false  // field 2
        public init() {}
    }

    /// One entry per id asked for, in that order.
    public struct GroupDescribeResponse: Message {
        /// In the order asked.
        public var groups: [GroupDescription] = []  // field 1
        public init() {}
    }

    /// Everything about a group but its offsets.
    public struct GroupDescription: Message {
        public var groupID = ""  // field 1
        /// The group's state, by Kafka's name for it.
        public var state = ""  // field 2
        /// `classic`, `consumer` or `share`.
        public var groupType = ""  // field 3
        /// `consumer` for consumers.
        public var protocolType = ""  // field 4
        /// The assignor in use.
        public var protocolName = ""  // field 5
        /// The broker that coordinates it.
        public var coordinatorID = NodeID(0)  // field 6
        /// The generation of a classic group, or the group epoch of the other types.
        public var generation: Int32 = 0  // field 7
        /// Ascending by member id.
        public var members: [GroupMember] = []  // field 8
        /// Why this id could not be described.
        public var error: RPCError?  // field 9
        /// The group epoch for which the members' targets were computed; nil for a classic group.
        public var assignmentEpoch: Int32?  // field 10
        /// The settings that the group has for itself, ascending by name. Empty for a caller that may not read them.
        public var configs: [ConfigEntry] = []  // field 11
        public init() {}
    }

    /// One member of a group.
    public struct GroupMember: Message {
        /// Given by the coordinator.
        public var memberID = ""  // field 1
        /// The instance id of a static member (KIP-345); empty for other members.
        public var groupInstanceID = ""  // field 2
        /// The `client.id` that the client sent.
        public var clientID = ""  // field 3
        public var clientHost = ""  // field 4
        /// What it holds now, including the partitions that it has yet to give up. Ascending by topic.
        public var assignment: [TopicPartitions] = []  // field 5
        /// The member epoch. It is nil in a classic group, where fields 7 to 10 are empty.
        public var epoch: Int32?  // field 6
        /// What it will read when the group is stable, ascending by topic.
        public var targetAssignment: [TopicPartitions] = []  // field 7
        /// Whether it still speaks the classic protocol in a group of the type `consumer`.
        public var isClassic = false  // field 8
        /// The topics that it has subscribed to by name, ascending.
        public var subscribedTopics: [String] = []  // field 9
        /// The regular expression that it has subscribed to; empty if there is none.
        public var subscribedPattern = ""  // field 10
        /// Whether a rebalance waits for it to give up partitions, to rejoin, or to send the assignments.
        public var blocksRebalance = false  // field 11
        public init() {}
    }

    /// Partitions of one topic.
    public struct TopicPartitions: Message {
        public var topic = ""  // field 1
        /// Ascending. In a selection empty means all.
        public var partitions: [PartitionIndex] = []  // field 2
        public init() {}
    }

    /// Asks how far groups are behind.
    public struct GroupLagRequest: Message {
        /// Empty asks for all.
        public var groupIDs: [String] = []  // field 1
        /// Limits the result to these topics; empty means all.
        public var topics: [String] = []  // field 2
        /// Whether the broker handles only its own part, without asking other brokers.
        public var localOnly = false  // field 3
        /// Whether the caller asks for the next page while the response has `hasMore`.
        public var isPaged = false  // field 4
        /// The last group of the previous page.
        public var after: String?  // field 5
        /// If it is set, each broker includes only this many groups without members: the most active ones among
        /// the readers of `topics`. Like the two fields above, it applies only if `groupIDs` is empty.
        public var memberlessCountMax: Int32?  // field 6
        public init() {}
    }

    /// Lag by group and partition.
    public struct GroupLagResponse: Message {
        /// In the order requested, or ascending by id if all groups were requested.
        public var groups: [GroupLag] = []  // field 1
        /// Brokers that did not answer a request for all groups, ascending by id.
        public var unreachable: [BrokerFailure] = []  // field 2
        /// Whether another page follows.
        public var hasMore = false  // field 3
        /// The groups that `memberlessCountMax` has left out; 0 for a caller that may not describe the cluster.
        public var leftOutCount: Int64 = 0  // field 4
        public init() {}
    }

    /// How far one group is behind.
    public struct GroupLag: Message {
        public var groupID = ""  // field 1
        /// The group's state, by Kafka's name for it.
        public var state = ""  // field 2
        /// Every partition of the topics that the group has committed offsets for or is assigned, by topic and then
        /// index.
        public var partitions: [PartitionLag] = []  // field 3
        /// The sum over the partitions whose lag is known; −1 if no partition's lag is known.
        public var recordLag: Int64 = 0  // field 4
        /// The largest that is known; −1 where none is.
        public var timeLagMilliseconds: Int64 = 0  // field 5
        /// Why this id could not be described.
        public var error: RPCError?  // field 6
        /// `classic`, `consumer` or `share`.
        public var groupType = ""  // field 7
        /// What keeps its members from their work, ascending by topic.
        public var obstacles: [GroupObstacle] = []  // field 8
        public init() {}
    }

    /// A topic that a group's members may not read, or a dead-letter topic that they cannot write.
    public struct GroupObstacle: Message {
        public var topic = ""  // field 1
        /// Completes "the group is blocked: …".
        public var reason = ""  // field 2
        /// What to do, as a sentence.
        public var remedy = ""  // field 3
        public init() {}
    }

    /// How far a group is behind in one partition.
    public struct PartitionLag: Message {
        public var topic = ""  // field 1
        public var partition = PartitionIndex(0)  // field 2
        /// nil while nothing is committed. For a share group the start offset, below which all records are finished.
        public var committedOffset: Offset?  // field 3
        /// First offset that can be read.
        public var logStartOffset = Offset(0)  // field 4
        /// End of what consumers see.
        public var highWatermark = Offset(0)  // field 5
        /// Records from the first unread one to the high watermark; nil while nothing is committed.
        public var recordLag: Int64?  // field 6
        /// Age of the first unread record, by its timestamp; 0 when there is none, nil when it is not known.
        public var timeLagMilliseconds: Int64?  // field 7
        /// The member that consumes the partition; empty if there is none.
        public var memberID = ""  // field 8
        /// That member's client id.
        public var clientID = ""  // field 9
        /// That member's host.
        public var clientHost = ""  // field 10
        /// Why numbers are missing.
        public var error: RPCError?  // field 11
        /// For a share group, the records that were delivered and are not finished yet; nil for other groups.
        public var inFlightCount: Int64?  // field 12
        public init() {}
    }

    /// Moves the committed offsets, or a share group's start offsets, of a group that has no members.
    public struct GroupOffsetResetRequest: Message {
        public var groupID = ""  // field 1
        /// Which partitions; empty takes all of the topics that the group has committed offsets for.
        public var selection: [TopicPartitions] = []  // field 2
        public var target = OffsetTarget()  // field 3
        /// Says what would be committed, commits nothing.
        public var validateOnly = false  // field 4
        /// Whether the broker handles only its own part, without asking other brokers.
        public var localOnly = false  // field 5
        /// `share` or `consumer`: what the group must be, and becomes if it does not exist. Empty takes the group as it
        /// is, and makes a new one a share group only if all its settings are those of share groups.
        public var groupType = ""  // field 6
        public init() {}
    }

    /// What an offset reset aims at.
    public enum OffsetTargetKind: UInt32, MessageEnum {
        /// Not set; the request is refused.
        case unspecified = 0
        /// The log start.
        case earliest = 1
        /// The high watermark.
        case latest = 2
        /// `offset`, clamped to the log's range.
        case offset = 3
        /// First record at or after `timestamp`.
        case timestamp = 4
        /// `shiftBy` records from the committed offset, clamped to the log's range.
        case shiftBy = 5
        /// First record younger than `durationMilliseconds`.
        case duration = 6
        /// The committed offset, clamped to the log's range.
        case current = 7
    }

    /// Where an offset reset moves to.
    public struct OffsetTarget: Message {
        /// Selects which of the other fields applies.
        public var kind = OffsetTargetKind.unspecified  // field 1
        /// For `offset`.
        public var offset = Offset(0)  // field 2
        /// For `timestamp`.
        public var timestamp = Timestamp(0)  // field 3
        /// For `shiftBy`; negative goes back.
        public var shiftBy: Int64 = 0  // field 4
        /// For `duration`.
        public var durationMilliseconds: Int64 = 0  // field 5
        public init() {}
    }

    /// The outcome for each partition.
    public struct GroupOffsetResetResponse: Message {
        /// By topic, then index.
        public var partitions: [OffsetReset] = []  // field 1
        /// `share` or `consumer`.
        public var groupType = ""  // field 2
        /// Whether the reset creates the group.
        public var isNew = false  // field 3
        public init() {}
    }

    /// What was, or would be, committed for one partition.
    public struct OffsetReset: Message {
        public var topic = ""  // field 1
        public var partition = PartitionIndex(0)  // field 2
        /// nil when nothing was committed.
        public var previousOffset: Offset?  // field 3
        /// Committed now.
        public var newOffset = Offset(0)  // field 4
        /// Why the operation failed. If set, nothing was changed.
        public var error: RPCError?  // field 5
        public init() {}
    }

    /// Deletes groups that have no members, with their offsets; each succeeds or fails alone.
    public struct GroupDeleteRequest: Message {
        /// Must not be empty.
        public var groupIDs: [String] = []  // field 1
        /// Checks everything, changes nothing.
        public var validateOnly = false  // field 2
        /// Whether the broker handles only its own part, without asking other brokers.
        public var localOnly = false  // field 3
        public init() {}
    }

    /// The outcome for each group, in the order asked.
    public struct GroupDeleteResponse: Message {
        /// In the order asked.
        public var groups: [GroupOutcome] = []  // field 1
        public init() {}
    }

    /// The outcome for one group.
    public struct GroupOutcome: Message {
        public var groupID = ""  // field 1
        /// Why the operation failed. If set, nothing was changed.
        public var error: RPCError?  // field 2
        public init() {}
    }
}
