// SPDX-License-Identifier: Apache-2.0

/// What an application is. It decides which names the application may use, and which settings it is given.
public enum Program: String, Codable, CaseIterable, Sendable {
    /// A producer, a consumer, or anything else that lets its user choose all names.
    case client
    case kafkaStreams = "kafka-streams"
    /// Workers of Kafka Connect in distributed mode.
    case connect
    /// Workers of Kafka Connect that run Debezium's connectors.
    case debezium
    case quixStreams = "quix-streams"
    case flink

    /// Whether it runs in Kafka Connect.
    public var isWorker: Bool { self == .connect || self == .debezium }

    /// The name that people know.
    public var title: String {
        switch self {
        case .client: "Kafka client"
        case .kafkaStreams: "Kafka Streams"
        case .connect: "Kafka Connect"
        case .debezium: "Debezium"
        case .quixStreams: "Quix Streams"
        case .flink: "Apache Flink"
        }
    }
}
