// SPDX-License-Identifier: Apache-2.0

public import Primitives
public import Tenancy

/// A topic whose records the portal posts to a URL. It reads as the application of the same name.
///
/// - SeeAlso: docs/guides/subscriptions.md
public struct Subscription: Row, Hashable {
    public static let kind = "subscription"

    /// Where the records go.
    public struct Receiver: Codable, Hashable, Sendable {
        /// It may contain a token, so viewers and other teams see only `server`.
        public let url: String
        /// The URL's host and port.
        public let server: String
        /// Where a platform administrator has said that the server is. Without it, it is outside every residency.
        public internal(set) var region: String?

        public init(url: String, server: String, region: String? = nil) {
            self.url = url
            self.server = server
            self.region = region
        }

        var system: ExternalSystem { ExternalSystem(webServer: server) }
    }

    public let environment, tenant, name: String
    public let topic: String
    /// That of the topic's row. A failover keeps it, and a new topic of the same name has another.
    public let topicCreatedAt: Timestamp
    /// Random. It begins the ids of the records, so that those of two subscriptions differ.
    public let token: String
    public internal(set) var receiver: Receiver
    /// The key that signs its requests.
    public internal(set) var secret: String
    /// The time of the first record. Nil for the earliest one, and if it was created with a `SubscriptionCheckpoint`.
    public let start: Timestamp?
    public internal(set) var isPaused = false
    /// Grows with each decision of its team, after which sending starts anew.
    public internal(set) var revision = 0
    public let createdBy: String
    public let createdAt: Timestamp
    public internal(set) var changedBy: String
    public internal(set) var changedAt: Timestamp

    public var user: String { "\(tenant).\(name)" }
    public var group: String { user + Sink.groupSuffix }
    /// Its application, its sink, its status and its checkpoint have the same id.
    public var id: String { ClientApplication.id(environment, user) }
    public var topicRowID: String { OwnedTopic.id(environment, topic) }
}

/// A position from which no record is missed. The consumer group has the exact one, but its offsets expire.
public struct SubscriptionCheckpoint: Row, Hashable {
    public static let kind = "subscription-checkpoint"

    public let id: String
    /// The topic that has these offsets and epochs. After a failover, the subscription reads a mirror with another id.
    public let topicID: TopicID?
    /// By partition. One that was added later begins at 0.
    public var offsets: [Int64]
    /// The leader epochs before the offsets, by which brokers tell that an election or a restore has lost records.
    public var epochs: [Int32]
    /// Whether the group's offsets are this subscription's, and not those of an earlier one of its name.
    public var hasBegun: Bool
    /// All records that the topic had at this time are delivered, or its first reading began then. Nil from an accepted
    /// loss of tombstones until it has caught up.
    public var caughtUpAt: Timestamp?

    public init(
        id: String, topicID: TopicID?, offsets: [Int64], epochs: [Int32] = [], hasBegun: Bool, caughtUpAt: Timestamp?
    ) {
        self.id = id
        self.topicID = topicID
        self.offsets = offsets
        self.epochs = epochs
        self.hasBegun = hasBegun
        self.caughtUpAt = caughtUpAt
    }
}

/// Names the one portal that sends. There is no such row while no subscription has to run.
public struct SubscriptionLease: Row {
    /// `positionBesidesHeartbeats` names it, so that a renewal wakes no job.
    public static let kind = "subscription-lease"
    /// A portal that has crashed delays all subscriptions for this long.
    public static let milliseconds: Int64 = 12_000
    static let onlyID = "sender"

    let holder: String
    let endsAt: Timestamp

    public var id: String { Self.onlyID }
}
