// SPDX-License-Identifier: Apache-2.0

public import Primitives
public import WireProtocol

extension Admin {
    public static let linkStatus = UnaryMethod<LinkStatusRequest, LinkStatusResponse>(0x01b0, "LinkStatus")
    /// What one broker asks the others, to tell how far the mirrors of the whole cluster are.
    public static let mirrorProgress =
        UnaryMethod<MirrorProgressRequest, MirrorProgressResponse>(0x01b5, "MirrorProgress")

    /// Asks for the links of a cluster, and for the copies that other clusters have of its topics.
    public struct LinkStatusRequest: Message {
        /// Empty means all links.
        public var names: [String] = []  // field 1
        /// Lists only the mirrors and copies of these topics. Empty means all.
        public var topics: [String] = []  // field 2
        public var includesPartitions = false  // field 3
        /// Answers from the metadata alone: without lag, troubles and what the standby lacks.
        public var skipsProgress = false  // field 4
        /// Whether the caller asks for the next page while the response has `hasMore`.
        public var isPaged = false  // field 5
        /// The last topic of the previous page.
        public var after: String?  // field 6
        public init() {}
    }

    /// A cluster as a target and as a source.
    public struct LinkStatusResponse: Message {
        public var clusterID = ""  // field 1
        /// Empty if the cluster names no region.
        public var region = ""  // field 2
        /// Ascending by name.
        public var links: [LinkStatus] = []  // field 3
        /// Ascending by topic, cluster and link.
        public var copies: [TopicCopyInfo] = []  // field 4
        /// The mirrors that no link feeds any more, also those of deleted topics. Ascending by topic, cluster and name.
        public var formerCopies: [FormerCopy] = []  // field 5
        /// Always true. Tools and portals of 0.6.0 read it.
        public var knowsFormerCopies = false  // field 6
        /// Whether another page follows. Only the first page has the links' `duties` and `verdict`.
        public var hasMore = false  // field 7
        public init() {}
    }

    public enum LinkState: UInt32, MessageEnum {
        case unspecified = 0
        case active = 1
        case paused = 2
        /// This cluster has taken over, so nothing follows any more.
        case idle = 3
    }

    /// A link on its target.
    public struct LinkStatus: Message {
        public var name = ""  // field 1
        public var state = LinkState.unspecified  // field 2
        /// Kafka listeners of the source, as `host:port`.
        public var source: [String] = []  // field 3
        public var sourceClusterID = ""  // field 4
        /// Empty if the link has no file of properties.
        public var propertiesPath = ""  // field 5
        /// Names at the source, or patterns.
        public var topics: [String] = []  // field 6
        public var exclusions: [String] = []  // field 7
        public var prefix = ""  // field 8
        /// What follows besides records, such as `groups` or `acls`.
        public var parts: [String] = []  // field 9
        /// The broker that copies those parts; nil while no broker can.
        public var keeperID: NodeID?  // field 10
        public var lastDrill: DrillSummary?  // field 11
        /// Ascending by topic.
        public var mirrors: [MirrorStatus] = []  // field 12
        /// The keeper's last results, which say what the standby lacks besides the records of its lag.
        public var duties: [LinkDutyReport] = []  // field 13
        /// Whether the standby could take over, by those results. Empty for an idle link, and without progress.
        public var verdict = Verdict()  // field 14
        /// Topic settings that the mirrors get in place of the source's, as `NAME=VALUE`, sorted.
        public var mirrorSettings: [String] = []  // field 15
        public init() {}
    }

    /// How the last drill of a link ended.
    public struct DrillSummary: Message {
        public var time = Timestamp(0)  // field 1
        public var hasPassed = false  // field 2
        public var summary = ""  // field 3
        public init() {}
    }

    public enum MirrorState: UInt32, MessageEnum {
        case unspecified = 0
        case mirroring = 1
        case takingOver = 2
        case writable = 3
        /// Another cluster has taken the topic over, so it is read-only here.
        case superseded = 4
        /// A failback copies aside what only this cluster has.
        case savingTail = 5
    }

    /// A topic that a link fills, or has filled.
    public struct MirrorStatus: Message {
        public var topic = ""  // field 1
        public var link = ""  // field 2
        public var sourceTopic = ""  // field 3
        public var sourceTopicID = TopicID.zero  // field 4
        public var state = MirrorState.unspecified  // field 5
        /// Rises each time that a cluster takes the topic over.
        public var generation: Int64 = 0  // field 6
        public var partitionCount: Int32 = 0  // field 7
        /// The sum over all partitions; nil if that of one is not known.
        public var lagRecords: Int64?  // field 8
        /// The longest of all partitions; nil if that of one is not known.
        public var lagMilliseconds: Int64?  // field 9
        /// The number of partitions with a trouble, and the first of those troubles.
        public var troubledPartitionCount: Int32 = 0  // field 10
        public var trouble: MirrorTrouble?  // field 11
        /// Ascending by index. Empty unless they were asked for.
        public var partitions: [MirrorPartition] = []  // field 12
        /// The sum over all partitions.
        public var skippedOffsetCount: Int64 = 0  // field 13
        public init() {}
    }

    /// Why a partition of a mirror gets no records.
    public struct MirrorTrouble: Message {
        /// A word for programs, such as `unreachable` or `leaderless`.
        public var cause = ""  // field 1
        public var message = ""  // field 2
        public var remedy = ""  // field 3
        public init() {}
    }

    /// How far one partition of a mirror is.
    public struct MirrorPartition: Message {
        public var topic = ""  // field 1
        public var partition = PartitionIndex(0)  // field 2
        /// The end of the mirror's log. It and the next two are nil if no leader has answered.
        public var endOffset: Offset?  // field 3
        public var highWatermark: Offset?  // field 4
        public var stableOffset: Offset?  // field 5
        /// The source's high watermark when it last answered; nil if it has not answered this leader yet.
        public var sourceEndOffset: Offset?  // field 6
        /// How long ago the mirror last had all that the source had.
        public var lagMilliseconds: Int64?  // field 7
        public var trouble: MirrorTrouble?  // field 8
        /// Whether the leader takes records from producers.
        public var isWritable = false  // field 9
        /// The offsets that the source's retention may have removed before the mirror could copy them.
        public var skippedOffsetCount: Int64 = 0  // field 10
        /// Whether the leader has found its records equal to those of the source's present leader, or has copied them
        /// from it.
        public var isVerified = false  // field 11
        /// The leader could not show that the source had the mirror's records below this offset.
        public var unverifiedEndOffset: Offset?  // field 12
        /// When the leader sent the last fetch that brought it to the source's end; none if no fetch of its own has.
        public var completeTime = Timestamp.none  // field 13
        /// Whether the source may have gone on since `sourceEndOffset`, without the leader hearing of it.
        public var isSourceEndStale = false  // field 14 since 2

        public init() {}

        /// Counts offsets, also those of markers and of compacted records. Nil if it is not known.
        public var lagRecords: Int64? {
            guard !isSourceEndStale, let highWatermark, let sourceEndOffset else { return nil }
            return max(0, sourceEndOffset.distance(from: highWatermark))
        }
    }

    /// A mirror of one of this cluster's topics, as its target has announced it.
    public struct TopicCopyInfo: Message {
        /// The name here.
        public var topic = ""  // field 1
        public var clusterID = ""  // field 2
        /// The name of the link on that cluster.
        public var link = ""  // field 3
        /// Empty if that cluster names no region.
        public var region = ""  // field 4
        /// The name there.
        public var mirrorName = ""  // field 5
        /// Why the mirror gets no records; empty if nothing is in the way.
        public var problem = ""  // field 6
        public init() {}
    }

    /// A mirror that may still have its records, and that no erasure of this cluster reaches.
    public struct FormerCopy: Message {
        /// Its topic may be deleted, or a later one of the name.
        public var copy = TopicCopyInfo()  // field 1
        /// False only if neither the mirror nor its topic is known to have had a subject or the class `personal`, and
        /// the mirror has reported its protection.
        public var mayBePersonal = false  // field 2
        /// The mirrors that its cluster has last reported of it and of its copies, each with only its cluster and name.
        public var furtherMirrors: [TopicCopyInfo] = []  // field 3
        public init() {}
    }

    /// Asks a broker for the mirror partitions that it leads.
    public struct MirrorProgressRequest: Message {
        /// Empty means all mirrors.
        public var topics: [String] = []  // field 1
        /// Whether the caller asks for the next page while the response has `hasMore`.
        public var isPaged = false  // field 2
        public var after: PartitionCursor?  // field 3
        public init() {}
    }

    /// The mirror partitions that one broker leads, ascending by topic and index.
    public struct MirrorProgressResponse: Message {
        public var partitions: [MirrorPartition] = []  // field 1
        /// Whether another page follows.
        public var hasMore = false  // field 2
        public init() {}
    }
}
