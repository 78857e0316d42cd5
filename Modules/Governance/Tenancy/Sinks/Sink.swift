// SPDX-License-Identifier: Apache-2.0

public import Primitives
internal import Settings

/// What a sink connector or a subscription has taken out of a cluster. The row outlives either, as the records do.
///
/// - SeeAlso: docs/guides/erasure.md
public struct Sink: Row, Hashable {
    public static let kind = "sink"
    /// Ends the name of the consumer group of a sink that the portal runs itself.
    public static let groupSuffix = ".myelin-subscription"

    /// What a connector asks to read.
    public struct Demand: Codable, Hashable, Sendable {
        /// That of its worker.
        public var region: String?
        /// The existing topics to which it has access.
        public var topics: [String: TopicID]
        public var system: String?
        /// False if it was made directly on a worker, so that the brokers cannot hold it back.
        public var isManaged: Bool

        public init(topics: [String: TopicID], region: String?, system: String?, isManaged: Bool) {
            self.topics = topics
            self.region = region
            self.system = system
            self.isManaged = isManaged
        }
    }

    public let environment, name: String
    public let tenant: String
    public let createdAt: Timestamp
    /// All systems that it has written to, and all topics that it may have read.
    public internal(set) var systems: [String] = [], topics: [String] = []
    /// The id of the cluster that was last told of it.
    public internal(set) var cluster: String?
    /// What that cluster was told; nil once the connector is gone.
    public internal(set) var demand: Demand?
    /// The topics that the cluster lets it read, sorted.
    public internal(set) var reading: [String] = []
    /// How the residency of each other topic forbids it.
    public internal(set) var refusals: [String: String] = [:]

    public var id: String { Self.id(environment, name) }
    public static func id(_ environment: String, _ name: String) -> String { "\(environment)/\(name)" }

    /// Brokers serve a client with this id only the topics that have the sink among their copies.
    public static func clientID(of user: String) -> String { CopyKind.sinkClientIDPrefix + user }
}

/// An erasure that a sink's team has to repeat in its own system.
public struct SinkErasure: Row, Hashable {
    public static let kind = "sink-erasure"

    public enum State: String, Codable, Sendable { case open, confirmed }

    /// The ids of the `Sink` and of the `Erasure`.
    public let sink, erasure: String
    public let sinkName, order, topic: String
    public let systems: [String]
    public let createdAt: Timestamp
    public internal(set) var state = State.open
    /// A person's statement, which nothing has checked.
    public internal(set) var confirmedBy, note: String?
    public internal(set) var confirmedAt: Timestamp?

    public var id: String { Self.id(sink, order) }
    static func id(_ sink: String, _ order: String) -> String { "\(sink)/\(order)" }

    /// The sink that a check of a verdict is about; nil for another check.
    public static func sink(ofCheck name: String) -> String? {
        name.hasPrefix("sink:") ? String(name.trimmingPrefix("sink:")) : nil
    }
}
