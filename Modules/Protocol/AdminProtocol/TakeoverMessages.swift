// SPDX-License-Identifier: Apache-2.0

public import Primitives
public import WireProtocol

extension Admin {
    public static let linkTakeOver =
        UnaryMethod<LinkTakeOverRequest, LinkSwitchResponse>(0x01b8, "LinkTakeOver", isMutating: true)
    public static let linkFailback =
        UnaryMethod<LinkFailbackRequest, LinkSwitchResponse>(0x01b9, "LinkFailback", isMutating: true)
    /// What one cluster asks of the other in a takeover or a failback.
    public static let successionList =
        UnaryMethod<SuccessionListRequest, SuccessionListResponse>(0x01ba, "SuccessionList")
    public static let linkSupersede =
        UnaryMethod<LinkSupersedeRequest, LinkSupersedeResponse>(0x01bb, "LinkSupersede", isMutating: true)

    /// Makes the mirrors of a link writable. The call returns when they are.
    public struct LinkTakeOverRequest: Message, LinkSourceRequest {
        public var link = ""  // field 1
        /// Names of mirrors in this cluster. Empty means all of the link, which then becomes idle.
        public var topics: [String] = []  // field 2
        /// `promote`: the source stops taking writes, and the mirrors drain first. Otherwise `failover`.
        public var isPlanned = false  // field 3
        /// With `isPlanned`: a Myelin source then mirrors the promoted topics.
        public var reverse = false  // field 4
        public var wayBack = WayBack()  // field 5
        /// With `isPlanned`: the operator has stopped the producers of a source that cannot be made to refuse them.
        public var producersAreStopped = false  // field 6
        /// How long the mirrors may take to drain.
        public var timeoutMilliseconds: Int64 = 0  // field 7
        public var validateOnly = false  // field 8
        /// With `isPlanned`: the losses that the operator accepts, by the names in `LinkSwitchResponse.unaccepted`.
        public var accepted: [String] = []  // field 9
        public init() {}

        public var deadlineMilliseconds: Int64? { timeoutMilliseconds + Self.sourceMilliseconds }
    }

    /// How the former source reaches the cluster that has taken over.
    public struct WayBack: Message {
        /// Kafka listeners as `HOST:PORT`. Empty means those that the brokers advertise.
        public var addresses: [String] = []  // field 1
        /// The path of a client's properties on the former source's brokers. Empty means the link's own path.
        public var config = ""  // field 2
        public init() {}
    }

    /// Turns the topics that a takeover has superseded into mirrors. Either of the two clusters can be asked.
    public struct LinkFailbackRequest: Message, LinkSourceRequest {
        public var link = ""  // field 1
        /// Names of topics in the cluster that is asked. Empty means all of the link.
        public var topics: [String] = []  // field 2
        public var wayBack = WayBack()  // field 3
        public var timeoutMilliseconds: Int64 = 0  // field 4
        public var validateOnly = false  // field 5
        /// Set by the cluster that has taken over, when it passes the request on to the former source.
        public var localOnly = false  // field 6
        /// The losses that the operator accepts, by the names in `LinkSwitchResponse.unaccepted`.
        public var accepted: [String] = []  // field 7
        public init() {}

        public var deadlineMilliseconds: Int64? { timeoutMilliseconds + Self.sourceMilliseconds }
    }

    /// What a promotion, failover or failback has done, or would do.
    public struct LinkSwitchResponse: Message {
        /// Ascending by name.
        public var topics: [SwitchedTopic] = []  // field 1
        /// What the operator should know or do, a sentence each.
        public var warnings: [String] = []  // field 2
        /// The plan. Its flaws are the losses.
        public var verdict = Verdict()  // field 3
        /// The names that a planned command has yet to get in `accepted`: flaws, `unknown:CHECK`, or whole sets.
        /// After a real run, the losses that showed only when the topics had taken over.
        public var unaccepted: [String] = []  // field 4
        /// The command line that accepts them; empty after a real run, or if there are none.
        public var acceptingCommand = ""  // field 5
        /// A failover: the mirrors have all records that the source had committed by this time. None if it is unknown.
        public var completeTime = Timestamp.none  // field 6
        /// The topics that are not listed. See `AbridgedResponse`.
        public var omittedCount: Int64 = 0  // field 7
        /// The sum of their `unmirroredCount`.
        public var omittedUnmirroredCount: Int64 = 0  // field 8
        public init() {}
    }

    public struct SwitchedTopic: Message {
        public var name = ""  // field 1
        public var generation: Int32 = 0  // field 2
        public var partitionCount: Int32 = 0  // field 3
        /// A takeover: the records that the source was last known to have beyond the mirror. A failback: the records
        /// that only the former source had; its dry run counts offsets, which is at least as many.
        public var unmirroredCount: Int64 = 0  // field 4
        /// The source's transactions that were open in some partition, and are aborted by a takeover.
        public var abortedTransactionCount: Int32 = 0  // field 5
        /// The topic in which a failback has saved the unmirrored records; empty if there were none.
        public var savedIn = ""  // field 6
        /// Whether a failback empties partitions and copies them anew, because they are compacted or tiered.
        public var isCopiedAnew = false  // field 7
        public init() {}
    }

    /// What one cluster asks another about the topics at the two ends of a link.
    public struct SuccessionListRequest: Message {
        public var topics: [String] = []  // field 1
        public init() {}
    }

    public struct SuccessionListResponse: Message {
        /// Those of the topics that exist.
        public var topics: [Succession] = []  // field 1
        /// What the cluster's clients expect of a successor. Empty from a broker of the first release.
        public var listeners: [ClientListener] = []  // field 2
        /// Its `myelin.bootstrap.name`, or empty.
        public var bootstrapName = ""  // field 3
        public init() {}
    }

    /// A Kafka listener, as far as the settings of its clients depend on it.
    public struct ClientListener: Message {
        /// Such as `SASL_SSL`.
        public var securityProtocol = ""  // field 1
        /// The advertised one.
        public var port: Int32 = 0  // field 2
        /// The SASL mechanisms that it offers.
        public var mechanisms: [String] = []  // field 3
        public init() {}
    }

    /// A topic, and the topic of another cluster that it mirrors or has taken over from.
    public struct Succession: Message {
        public var name = ""  // field 1
        public var id = TopicID.zero  // field 2
        public var generation: Int32 = 0  // field 3
        /// The state of its mirror; empty for an ordinary topic.
        public var state = ""  // field 4
        public var predecessor = TopicID.zero  // field 5
        /// By partition, once the topic has taken over.
        public var handovers: [Handover] = []  // field 6
        /// Whether `changedSettings` is known.
        public var tracksSettings = false  // field 7
        /// The settings that were changed on the topic since it took over.
        public var changedSettings: [String] = []  // field 8
        public init() {}
    }

    /// Where the source's records ended in one partition of a mirror that took over.
    public struct Handover: Message {
        public var endOffset = Offset(0)  // field 1
        public var aborted: [HandoverTransaction] = []  // field 2
        /// When the mirror stopped copying; nil if that is not known.
        public var time: Timestamp?  // field 3
        public init() {}
    }

    public struct HandoverTransaction: Message {
        public var producerID: Int64 = 0  // field 1
        public var firstOffset = Offset(0)  // field 2
        public init() {}
    }

    /// Tells a source that mirrors in the caller's cluster take over from its topics.
    public struct LinkSupersedeRequest: Message {
        /// The caller's cluster id, and the name of its link.
        public var cluster = ""  // field 1
        public var link = ""  // field 2
        public var wayBack = WayBack()  // field 3
        /// What an operator has chosen of the way back. Unlike `wayBack`, it also changes a link back that exists.
        public var chosenWayBack = WayBack()  // field 4
        /// What the link back is to copy.
        public var topics: [String] = []  // field 5
        public var excluded: [String] = []  // field 6
        public var parts: [String] = []  // field 7
        public var successors: [Succession] = []  // field 8
        /// The promotion was given up, so the topics take writes again.
        public var resumesWrites = false  // field 9
        /// If above 0, the call waits this long for every record to be committed and every transaction to end.
        public var drainMilliseconds: Int64 = 0  // field 10
        public var validateOnly = false  // field 11
        /// Whether the source first logs in at the caller's cluster, and refuses if it cannot.
        public var triesWayBack = false  // field 12
        /// A random number of the promotion. The topics take writes again when all that have closed them have given up.
        public var attempt: Int64?  // field 13
        public init() {}
    }

    public struct LinkSupersedeResponse: Message {
        /// The name of the link back.
        public var link = ""  // field 1
        /// Always true. Brokers of 0.6.0 read it.
        public var keepsOwnSettings = false  // field 2
        /// Always true. Brokers of 0.6.0 read it.
        public var tracksAttempts = false  // field 3
        public init() {}
    }
}
