// SPDX-License-Identifier: Apache-2.0

/// Where clients reach a broker.
public struct BrokerListener: Hashable, Sendable, Codable {
    /// The protocol spoken on a listener; the names are Kafka's.
    public enum SecurityProtocol: UInt8, Sendable, CaseIterable, Codable {
        case plaintext = 0
        case ssl = 1
        case saslPlaintext = 2
        case saslSSL = 3

        /// As Kafka's settings and tools write it.
        public var name: String {
            switch self {
            case .plaintext: "PLAINTEXT"
            case .ssl: "SSL"
            case .saslPlaintext: "SASL_PLAINTEXT"
            case .saslSSL: "SASL_SSL"
            }
        }
    }

    public var name: String
    public var host: String
    public var port: UInt16
    public var securityProtocol: SecurityProtocol

    public init(name: String, host: String, port: UInt16, securityProtocol: SecurityProtocol) {
        self.name = name
        self.host = host
        self.port = port
        self.securityProtocol = securityProtocol
    }
}
