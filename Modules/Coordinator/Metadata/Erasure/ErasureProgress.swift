// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// How far an order has come.
///
/// The brokers work in rounds. In each they read all that they hold of the order's topics, and remove what they find.
/// A round begins when all have finished the one before, so no replica can copy a record from a peer that a later round
/// has yet to visit. The rounds end with the first one, after the first, in which no broker finds a record.
public struct ErasureProgress: Hashable, Sendable {
    public enum Stage: String, Sendable, CaseIterable {
        case running, awaitingMirrors, recording, certified
    }

    /// What one broker has done in the present round.
    public struct Account: Hashable, Sendable {
        public let broker: NodeID
        public var replicas: Set<PartitionID> = []
        /// The partitions whose tiers it has visited as their leader.
        public var tiers: Set<PartitionID> = []
        /// Whether it has visited its strays and renewed its journals after those.
        public var isSwept = false
        /// Why it cannot go on; nil while it can.
        public var obstacle: String?

        public init(of broker: NodeID) { self.broker = broker }
    }

    /// A link of another cluster that has certified the order for its mirrors.
    public struct Confirmation: Hashable, Sendable, Codable {
        public var cluster: String
        public var link: String
        /// The id of the order in that cluster, and the hash of its certificate.
        public var id: String
        public var certificateHash: String

        public init(cluster: String, link: String, id: String, certificateHash: String) {
            (self.cluster, self.link, self.id, self.certificateHash) = (cluster, link, id, certificateHash)
        }
    }

    public var stage = Stage.running
    /// From 1.
    public var round: Int32 = 1
    /// Whether a broker has found a record in the present round.
    public var hasFound = false
    /// Ascending by broker.
    public var accounts: [Account] = []
    /// Sorted.
    public var places: [ErasedPlace] = []
    /// The mirrors that the order's topics had when it was placed.
    public var copies: [TopicCopy] = []
    public var confirmations: [Confirmation] = []
    /// What the certificate cannot vouch for, as sentences. Complete from the stage `recording` on.
    public var limits: [String] = []
    /// Whose records were found in which topic, sorted. A broker reports them before it removes them.
    public var findings: [ErasureFinding] = []
    /// Whether a record of this cluster was found that a comparison of raw bytes would have missed.
    public var hasDecodedMatch = false
    /// Whether the order knows whom it has found. Set when the order loses its subjects.
    public var hasDecoded = false
    /// The old versions of objects that were deleted after the last round; nil until the store has been searched.
    public var deletedVersionCount: Int64?
    /// What brokers and mirrors have reported, and from the stage `recording` on also what the order could not reach.
    public var gaps: [ErasureGap] = []
    /// Whether the order has reached the stage `recording` at a metadata level that keeps its gaps.
    public var isJudged = false
    /// When the stage `recording` began.
    public var finishedAt: Timestamp?
    /// Empty until the order is certified.
    public var certificate = ""

    public init() {}

    public func account(of broker: NodeID) -> Account { accounts.first { $0.broker == broker } ?? Account(of: broker) }
}

/// What an order has done in one place.
public struct ErasedPlace: Hashable, Comparable, Sendable, Codable {
    public enum Kind: String, Sendable, Codable {
        case replicas, strays, journal, tier
    }

    /// Empty for this cluster.
    public var cluster: String
    public var kind: Kind
    /// Empty for a journal.
    public var topic: String
    /// `.none` for a tier.
    public var broker: NodeID
    /// In all rounds.
    public var erasedCount: Int64 = 0
    /// The records that the latest round has read.
    public var scannedCount: Int64 = 0
    /// Those among them that could not be decoded; nil if there are none.
    public var unreadCount: Int64?

    public init(_ kind: Kind, of topic: String, on broker: NodeID, in cluster: String = "") {
        (self.cluster, self.kind, self.topic, self.broker) = (cluster, kind, topic, broker)
    }

    /// The counts take no part in the order. The journals follow the topics.
    public static func < (left: ErasedPlace, right: ErasedPlace) -> Bool { left.position < right.position }

    public func isSamePlace(as other: ErasedPlace) -> Bool { position == other.position }

    private var position: (String, Int, String, String, NodeID) {
        (cluster, kind == .journal ? 1 : 0, topic, kind.rawValue, broker)
    }
}
