// SPDX-License-Identifier: Apache-2.0

public import Primitives
public import WireProtocol

extension Admin {
    /// What the keeper of a link tells its source.
    public static let copyAnnounce =
        UnaryMethod<CopyAnnounceRequest, CopyAnnounceResponse>(0x01c4, "CopyAnnounce", isMutating: true)
    public static let portalReport = UnaryMethod<PortalReportRequest, PortalReportResponse>(0x01c5, "PortalReport")

    /// All mirrors that one link has of a cluster's topics, or is about to create. Its earlier ones are withdrawn.
    public struct CopyAnnounceRequest: Message {
        /// The target's cluster id, and the name of the link there.
        public var clusterID = ""  // field 1
        public var link = ""  // field 2
        /// The target's region; empty if it has none.
        public var region = ""  // field 3
        public var copies: [AnnouncedCopy] = []  // field 4
        public var validateOnly = false  // field 5
        /// The regions that the target's brokers name for their object store; "" if one names none.
        public var storeRegions: [String] = []  // field 6
        public init() {}
    }

    public struct AnnouncedCopy: Message {
        /// The topic at the source.
        public var topicID = TopicID.zero  // field 1
        /// The mirror's name at the target.
        public var name = ""  // field 2
        /// Whether the mirror is tiered, or may be once it is created.
        public var isTiered = false  // field 3
        /// Always true. Brokers of 0.6.0 read it.
        public var hasProtection = false  // field 4
        /// What protects the mirror.
        public var protection = TopicProtection()  // field 5
        /// Where the mirror's records go from there, besides its own tier.
        public var places: [AnnouncedPlace] = []  // field 6
        /// The name that the topic had at the source.
        public var sourceTopic = ""  // field 7
        public init() {}
    }

    public struct AnnouncedPlace: Message {
        /// As in `CopyNode`.
        public var kind = ""  // field 1
        public var cluster = ""  // field 2
        public var name = ""  // field 3
        public var region = ""  // field 4
        /// The earlier place from which the records come, counted from 1. The mirror is 0.
        public var parent: Int32 = 0  // field 5
        /// As `CopyEdge.kind`.
        public var route = ""  // field 6
        public init() {}
    }

    public struct CopyAnnounceResponse: Message {
        /// The copies that the source has not recorded.
        public var refused: [RefusedCopy] = []  // field 1
        public init() {}
    }

    public struct RefusedCopy: Message {
        public var topicID = TopicID.zero  // field 1
        /// How the topic's residency forbids the copy. Empty if the caller may not read the topic, or it is gone.
        public var residencyProblem = ""  // field 2
        /// Whether the copy is recorded, and may start once the source has a snapshot of that. `residencyProblem` then
        /// says so too.
        public var awaitsSnapshot = false  // field 3
        public init() {}
    }

    /// A portal that stands by says, every few seconds, whether it could go on with the mirrored rows.
    public struct PortalReportRequest: Message {
        public var link = ""  // field 1
        /// Empty if it could.
        public var problem = ""  // field 2
        public var remedy = ""  // field 3
        /// What a takeover makes of the first of the source's Iceberg tables, and the number of all.
        public var tables: [Flaw] = []  // field 4
        public var tableCount: Int32 = 0  // field 5
        public init() {}
    }

    public struct PortalReportResponse: Message {
        public init() {}
    }
}
