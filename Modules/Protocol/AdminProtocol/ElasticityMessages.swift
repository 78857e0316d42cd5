// SPDX-License-Identifier: Apache-2.0

public import Primitives
public import WireProtocol

extension Admin {
    public static let balance = UnaryMethod<BalanceRequest, BalanceResponse>(0x0105, "Balance", isMutating: true)
    public static let featureUpdate =
        UnaryMethod<FeatureUpdateRequest, FeatureUpdateResponse>(0x0106, "FeatureUpdate", isMutating: true)
    public static let brokerDrain =
        UnaryMethod<BrokerDrainRequest, BrokerDrainResponse>(0x0107, "BrokerDrain", isMutating: true)
    public static let brokerStop =
        UnaryMethod<BrokerStopRequest, BrokerStopResponse>(0x0108, "BrokerStop", isMutating: true)
    public static let brokerUnregister =
        UnaryMethod<BrokerUnregisterRequest, BrokerUnregisterResponse>(0x0109, "BrokerUnregister", isMutating: true)
    public static let voterChange =
        UnaryMethod<VoterChangeRequest, VoterChangeResponse>(0x010a, "VoterChange", isMutating: true)

    /// A broker that did not answer, so that its numbers are missing.
    public struct BrokerFailure: Message {
        public var nodeID = NodeID(0)  // field 1
        public var error = RPCError()  // field 2
        public init() {}
    }

    /// Moves leaderships and replicas off a broker so that it can be retired, or cancels that.
    ///
    /// The response comes when the request is durable; `ClusterInfo` and `PartitionMoveList` report the progress.
    public struct BrokerDrainRequest: Message {
        public var brokerID = NodeID(0)  // field 1
        /// Cancels the drain, so that the broker can have partitions again.
        public var undo = false  // field 2
        /// Checks everything, changes nothing.
        public var validateOnly = false  // field 3
        public init() {}
    }

    /// What the broker still holds.
    public struct BrokerDrainResponse: Message {
        /// Partitions it leads now.
        public var leaderCount: Int32 = 0  // field 1
        /// Partitions it stores now.
        public var replicaCount: Int32 = 0  // field 2
        public init() {}
    }

    /// Forgets a broker that has no replicas (Kafka's UnregisterBroker).
    public struct BrokerUnregisterRequest: Message {
        public var brokerID = NodeID(0)  // field 1
        /// Checks everything, changes nothing.
        public var validateOnly = false  // field 2
        public init() {}
    }

    /// Confirms that the broker is unregistered.
    public struct BrokerUnregisterResponse: Message {
        public init() {}
    }

    /// Asks a broker to hand over its leaderships and stop, as SIGTERM does. Its supervisor is expected to restart it.
    public struct BrokerStopRequest: Message {
        public var brokerID = NodeID(0)  // field 1
        /// Checks everything, changes nothing.
        public var validateOnly = false  // field 2
        public init() {}
    }

    /// Confirms that the broker has begun to stop.
    public struct BrokerStopResponse: Message {
        public init() {}
    }

    /// Plans the placement of replicas and leaderships by load and rack.
    public struct BalanceRequest: Message {
        /// Checks everything, changes nothing.
        public var validateOnly = false  // field 1
        public init() {}
    }

    /// What the planner found.
    public struct BalanceResponse: Message {
        /// In the order in which they are made.
        public var moves: [BalanceMove] = []  // field 1
        /// Ascending by id.
        public var brokers: [BrokerLoad] = []  // field 2
        /// The moves have begun.
        public var isApplied = false  // field 3
        /// Partitions that go back to their preferred leader, which is in sync and does not lead.
        public var electionCount: Int32 = 0  // field 4
        public init() {}
    }

    /// One change of the plan, and why.
    public struct BalanceMove: Message {
        public var topic = ""  // field 1
        public var partition = PartitionIndex(0)  // field 2
        /// The replicas before the move.
        public var previousReplicas: [NodeID] = []  // field 3
        /// The replicas after the move; the first is the preferred leader.
        public var replicas: [NodeID] = []  // field 4
        /// Bytes to copy; 0 for a change of leader only, or where the leader did not say.
        public var byteCount: Int64 = 0  // field 5
        /// One sentence.
        public var reason = ""  // field 6
        public init() {}
    }

    /// What a broker carries now and after the plan.
    public struct BrokerLoad: Message {
        public var nodeID = NodeID(0)  // field 1
        /// `broker.rack`; empty when not set.
        public var rack = ""  // field 2
        /// The number of partitions that the broker leads now.
        public var leaderCount: Int32 = 0  // field 3
        /// The number of replicas that the broker stores now.
        public var replicaCount: Int32 = 0  // field 4
        /// The current size of the broker's logs; 0 if it did not report it.
        public var byteCount: Int64 = 0  // field 5
        /// After the plan.
        public var plannedLeaderCount: Int32 = 0  // field 6
        /// After the plan.
        public var plannedReplicaCount: Int32 = 0  // field 7
        /// After the plan.
        public var plannedByteCount: Int64 = 0  // field 8
        /// The current write rate to the broker's disk, as leader and as follower.
        public var bytesInPerSecond: Int64 = 0  // field 9
        /// After the plan.
        public var plannedBytesInPerSecond: Int64 = 0  // field 10
        /// The current rate to consumers of the partitions that the broker leads.
        public var bytesOutPerSecond: Int64 = 0  // field 11
        /// After the plan, when preferred replicas lead.
        public var plannedBytesOutPerSecond: Int64 = 0  // field 12
        public init() {}
    }

    /// Raises or lowers levels of features (KIP-584); all of them or none.
    public struct FeatureUpdateRequest: Message {
        /// Must not be empty.
        public var updates: [FeatureUpdate] = []  // field 1
        /// Levels may be lowered.
        public var allowsDowngrade = false  // field 2
        /// Checks everything, changes nothing.
        public var validateOnly = false  // field 3
        /// Unused. It keeps its number from being taken.
        public var awaitsTeamRoles = false  // field 4
        public init() {}
    }

    /// The level that a feature is to have.
    public struct FeatureUpdate: Message {
        /// `metadata.version` …
        public var name = ""  // field 1
        /// 0 turns it off.
        public var level: Int32 = 0  // field 2
        public init() {}
    }

    /// The features afterwards.
    public struct FeatureUpdateResponse: Message {
        /// Ascending by name.
        public var features: [FeatureInfo] = []  // field 1
        public init() {}
    }

    /// Adds a controller to the quorum, removes one (KIP-853), or changes the address of one.
    public struct VoterChangeRequest: Message {
        public var action = VoterAction.unspecified  // field 1
        /// The controller's id.
        public var nodeID = NodeID(0)  // field 2
        /// The id of the controller's data folder, 22 characters; empty means the only one known for `nodeID`.
        public var directoryID = ""  // field 3
        /// Where it answers RPC; for adding and moving.
        public var host = ""  // field 4
        /// TCP port; for adding and moving.
        public var port: Int32 = 0  // field 5
        /// Checks everything, changes nothing.
        public var validateOnly = false  // field 6
        public init() {}
    }

    /// How the voters change.
    public enum VoterAction: UInt32, MessageEnum {
        /// Not set; the request is refused.
        case unspecified = 0
        /// Adds a voter.
        case add = 1
        /// Removes a voter.
        case remove = 2
        /// Changes a voter's address.
        case move = 3
    }

    /// The voters afterwards.
    public struct VoterChangeResponse: Message {
        /// Ascending by node id.
        public var controllers: [ControllerInfo] = []  // field 1
        public init() {}
    }
}
