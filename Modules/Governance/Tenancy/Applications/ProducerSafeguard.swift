// SPDX-License-Identifier: Apache-2.0

/// A setting that a producer of librdkafka needs for right results. The raw value is librdkafka's name.
///
/// - SeeAlso: docs/guides/clients.md
public enum ProducerSafeguard: String, CaseIterable, Sendable {
    /// A request that has timed out is sent again, and must not be stored twice.
    case idempotence = "enable.idempotence"
    /// A key belongs in the partition that Java, the tool and HTTP produce choose for it.
    case partitioner

    /// By librdkafka's names.
    public static let settings = [idempotence.rawValue: "true", partitioner.rawValue: "murmur2_random"]
}

extension [String: String] {
    /// The safeguards among the settings of a librdkafka client.
    public var safeguards: [String: String] { filter { ProducerSafeguard(rawValue: $0.key) != nil } }

    /// How a librdkafka client reaches the cluster and logs in: all its settings but the timeouts and the safeguards.
    public var connection: [String: String] {
        filter { ClientTimeout(rawValue: $0.key) == nil && ProducerSafeguard(rawValue: $0.key) == nil }
    }
}
