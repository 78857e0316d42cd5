// SPDX-License-Identifier: Apache-2.0

/// The subject of a client quota: a user, a client id, both together, or a network address (KIP-13, KIP-55, KIP-612).
public struct QuotaEntity: Hashable, Sendable, Codable {
    /// The user, client id or address of an entity: either a name or the default.
    public enum Part: Hashable, Sendable, Codable {
        /// Matches every user, client id or address that has no quota under its own name.
        case byDefault
        case named(String)
    }

    public var user: Part?
    public var clientID: Part?
    /// An address is never combined with a user or a client id.
    public var address: Part?

    public init(user: Part? = nil, clientID: Part? = nil, address: Part? = nil) {
        self.user = user
        self.clientID = clientID
        self.address = address
    }
}

extension QuotaEntity.Part: Comparable {
    /// The default sorts before all names.
    public static func < (left: Self, right: Self) -> Bool {
        switch (left, right) {
        case (.byDefault, .named): true
        case (.named(let one), .named(let other)): one < other
        case (_, .byDefault): false
        }
    }
}

extension QuotaEntity: Comparable {
    /// Sorts by user, then client id, then address. An absent part sorts first.
    public static func < (left: QuotaEntity, right: QuotaEntity) -> Bool {
        for part in [\QuotaEntity.user, \.clientID, \.address] where left[keyPath: part] != right[keyPath: part] {
            guard let one = left[keyPath: part] else { return true }
            guard let other = right[keyPath: part] else { return false }
            return one < other
        }
        return false
    }
}

/// What a client quota limits. The raw values are Kafka's names.
public enum QuotaKey: String, CaseIterable, Comparable, Sendable, Codable {
    /// Bytes per second in produce requests.
    case producerByteRate = "producer_byte_rate"
    /// Bytes per second in fetch responses.
    case consumerByteRate = "consumer_byte_rate"
    /// Processor time in percent of one shard (KIP-124); 200 is two shards fully used.
    case requestPercentage = "request_percentage"
    /// Partitions created or deleted per second (KIP-599).
    case controllerMutationRate = "controller_mutation_rate"
    /// New connections per second from one address (KIP-612).
    case connectionCreationRate = "connection_creation_rate"

    public static func < (left: QuotaKey, right: QuotaKey) -> Bool { left.rawValue < right.rawValue }
}
