// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// What a client asks of its coordinator. Groups of other coordinators must have been split off before.
public enum GroupRequest: Equatable, Sendable {
    case join(JoinRequest)
    case sync(SyncRequest)
    case heartbeat(HeartbeatRequest)
    case leave(LeaveRequest)
    case modernHeartbeat(ModernHeartbeat)
    /// Makes an empty share group if the id is free. It is refused if the group has members or another type.
    case createShareGroup(GroupID)
    case commitOffsets(OffsetCommitRequest)
    /// Answered with `.commitOffsets`.
    case commitTransactionalOffsets(TransactionalCommitRequest)
    case fetchOffsets([OffsetFetchRequest])
    case deleteOffsets(OffsetDeleteRequest)
    case describe([GroupID])
    case list(ListRequest)
    case deleteGroups([GroupID])
}

/// Identifies the sender of a request by its member id and, for a static member, its instance id.
public struct MemberIdentity: Equatable, Sendable {
    public var memberID: MemberID
    public var instanceID: GroupInstanceID?

    public init(_ memberID: MemberID, instanceID: GroupInstanceID? = nil) {
        self.memberID = memberID
        self.instanceID = instanceID
    }
}

/// A protocol (assignor) that a member offers, with its metadata for it.
public struct MemberProtocol: Equatable, Sendable {
    public var name: String
    public var metadata: SharedBytes

    public init(name: String, metadata: SharedBytes) {
        self.name = name
        self.metadata = metadata
    }
}

/// JoinGroup.
public struct JoinRequest: Equatable, Sendable {
    public var group: GroupID
    public var member: MemberIdentity
    public var clientID: String
    /// Address as text, with the slash that Kafka's tools expect (`/10.0.0.7`).
    public var clientHost: String
    public var sessionTimeoutMilliseconds: Int32
    /// JoinGroup 0 has no such field; pass the session timeout instead.
    public var rebalanceTimeoutMilliseconds: Int32
    public var protocolType: String
    /// In order of preference.
    public var protocols: [MemberProtocol]
    /// True from JoinGroup 4 on: a dynamic member without an id is given one and must join again (KIP-394).
    public var requiresKnownMemberID: Bool
    /// True from JoinGroup 9 on: a returning static leader may be told to skip the assignment (KIP-814).
    public var supportsSkippingAssignment: Bool

    public init(
        group: GroupID, member: MemberIdentity, clientID: String, clientHost: String,
        sessionTimeoutMilliseconds: Int32, rebalanceTimeoutMilliseconds: Int32, protocolType: String,
        protocols: [MemberProtocol], requiresKnownMemberID: Bool = true, supportsSkippingAssignment: Bool = true
    ) {
        self.group = group
        self.member = member
        self.clientID = clientID
        self.clientHost = clientHost
        self.sessionTimeoutMilliseconds = sessionTimeoutMilliseconds
        self.rebalanceTimeoutMilliseconds = rebalanceTimeoutMilliseconds
        self.protocolType = protocolType
        self.protocols = protocols
        self.requiresKnownMemberID = requiresKnownMemberID
        self.supportsSkippingAssignment = supportsSkippingAssignment
    }
}

/// SyncGroup. Only the leader's carries assignments.
public struct SyncRequest: Equatable, Sendable {
    public struct Assignment: Equatable, Sendable {
        public var memberID: MemberID
        public var bytes: SharedBytes

        public init(_ memberID: MemberID, _ bytes: SharedBytes) {
            self.memberID = memberID
            self.bytes = bytes
        }
    }

    public var group: GroupID
    public var generation: GenerationID
    public var member: MemberIdentity
    /// From SyncGroup 5 on; nil is not compared.
    public var protocolType: String?
    public var protocolName: String?
    public var assignments: [Assignment]

    public init(
        group: GroupID, generation: GenerationID, member: MemberIdentity, protocolType: String? = nil,
        protocolName: String? = nil, assignments: [Assignment] = []
    ) {
        self.group = group
        self.generation = generation
        self.member = member
        self.protocolType = protocolType
        self.protocolName = protocolName
        self.assignments = assignments
    }
}

public struct HeartbeatRequest: Equatable, Sendable {
    public var group: GroupID
    public var generation: GenerationID
    public var member: MemberIdentity
    /// The names under which the client logged in.
    public var principals: [String] = []

    public init(group: GroupID, generation: GenerationID, member: MemberIdentity) {
        self.group = group
        self.generation = generation
        self.member = member
    }
}

/// LeaveGroup, for one member or several. An empty member id with an instance id removes the static member.
public struct LeaveRequest: Equatable, Sendable {
    public var group: GroupID
    public var members: [MemberIdentity]

    public init(group: GroupID, members: [MemberIdentity]) {
        self.group = group
        self.members = members
    }
}

/// OffsetCommit. Topics and permissions have been checked before.
public struct OffsetCommitRequest: Equatable, Sendable {
    public struct Partition: Equatable, Sendable {
        public var partition: TopicPartition
        public var offset: Offset
        public var leaderEpoch: LeaderEpoch
        /// Nil is stored as the empty text.
        public var metadata: String?
        /// `.zero` where it is not known.
        public var topicID: TopicID

        public init(
            _ partition: TopicPartition, offset: Offset, leaderEpoch: LeaderEpoch = .none, metadata: String? = nil,
            topicID: TopicID = .zero
        ) {
            self.partition = partition
            self.offset = offset
            self.leaderEpoch = leaderEpoch
            self.metadata = metadata
            self.topicID = topicID
        }
    }

    public var group: GroupID
    /// In a consumer group, the member's epoch. `.none` from a client that does not use group membership.
    public var generation: GenerationID
    public var member: MemberIdentity
    /// How long to keep the offsets (OffsetCommit 2 to 4); nil for the broker's retention.
    public var retentionMilliseconds: Int64?
    public var partitions: [Partition]
    /// Whether a cluster link commits. No client can set it.
    public var isCopy = false

    public init(
        group: GroupID, generation: GenerationID = .none, member: MemberIdentity = MemberIdentity(.unknown),
        retentionMilliseconds: Int64? = nil, partitions: [Partition]
    ) {
        self.group = group
        self.generation = generation
        self.member = member
        self.retentionMilliseconds = retentionMilliseconds
        self.partitions = partitions
    }

    /// False for an admin tool, and for a transactional commit from before KIP-447.
    var namesMember: Bool { generation >= .zero || member.memberID != .unknown || member.instanceID != nil }
}

/// TxnOffsetCommit: offsets that take effect when the producer's transaction commits. The transaction coordinator has
/// already verified the transaction.
public struct TransactionalCommitRequest: Equatable, Sendable {
    public var producerID: ProducerID
    public var producerEpoch: ProducerEpoch
    public var offsets: OffsetCommitRequest

    public init(producerID: ProducerID, producerEpoch: ProducerEpoch, offsets: OffsetCommitRequest) {
        self.producerID = producerID
        self.producerEpoch = producerEpoch
        self.offsets = offsets
    }
}

/// One group of an OffsetFetch.
public struct OffsetFetchRequest: Equatable, Sendable {
    public struct Partition: Equatable, Sendable {
        public var partition: TopicPartition
        /// An offset committed for another topic of the same name is not returned; `.zero` matches any topic id.
        public var topicID: TopicID

        public init(_ partition: TopicPartition, topicID: TopicID = .zero) {
            self.partition = partition
            self.topicID = topicID
        }
    }

    public var group: GroupID
    /// Nil for every partition the group has committed.
    public var partitions: [Partition]?
    /// Whether to withhold the offset of a partition for which an open transaction has a pending one (KIP-447).
    public var requiresStable: Bool
    /// The member of a consumer group that asks, and its epoch (OffsetFetch 9); nil for any other client.
    public var memberID: MemberID?
    public var memberEpoch = MemberEpoch.leaving

    public init(group: GroupID, partitions: [Partition]?, requiresStable: Bool = false) {
        self.group = group
        self.partitions = partitions
        self.requiresStable = requiresStable
    }
}

public struct OffsetDeleteRequest: Equatable, Sendable {
    public var group: GroupID
    public var partitions: [TopicPartition]

    public init(group: GroupID, partitions: [TopicPartition]) {
        self.group = group
        self.partitions = partitions
    }
}

/// ListGroups. Filters ignore letter case and surrounding spaces. An empty list matches all groups; an
/// unknown word matches none.
public struct ListRequest: Equatable, Sendable {
    public var states: [String]
    public var types: [String]

    public init(states: [String] = [], types: [String] = []) {
        self.states = states
        self.types = types
    }
}
