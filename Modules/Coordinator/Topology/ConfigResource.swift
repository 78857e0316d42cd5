// SPDX-License-Identifier: Apache-2.0

/// What a configuration entry belongs to.
public enum ConfigResource: Hashable, Comparable, Sendable {
    case topic(String)
    /// One broker, by its id in decimal.
    case broker(Int32)
    /// Every broker that has no value of its own; clients name it by the empty broker name.
    case brokerDefaults
    /// A subscription to metrics of clients, by its name (KIP-714).
    case clientMetrics(String)
    /// A consumer group or share group, by its id. It need not exist, and its settings outlast it.
    case group(String)
    /// The values of `SettingAgreement.names` that a broker was started with. No client can name this or the next two.
    case brokerProposals(Int32)
    /// The same of the active controller.
    case controllerProposals
    /// The values that the controller has chosen from all proposals.
    case agreed
    /// The settings of a topic whose present values a Kafka client has declared. See `HeldSettings`.
    case declarations(ofTopic: String)

    /// Whether the entries are broker settings that clients have set.
    public var isOfBrokers: Bool {
        if case .broker = self { true } else { self == .brokerDefaults }
    }

    /// Whether the entries follow from the configuration of this cluster's nodes.
    public var isOfAgreement: Bool {
        switch self {
        case .brokerProposals, .controllerProposals, .agreed: true
        case .topic, .broker, .brokerDefaults, .clientMetrics, .group, .declarations: false
        }
    }

    /// In the order of the cases, and then by name or id.
    public static func < (left: ConfigResource, right: ConfigResource) -> Bool {
        switch (left, right) {
        case (.topic(let one), .topic(let other)): one < other
        case (.broker(let one), .broker(let other)): one < other
        case (.clientMetrics(let one), .clientMetrics(let other)): one < other
        case (.group(let one), .group(let other)): one < other
        case (.brokerProposals(let one), .brokerProposals(let other)): one < other
        case (.declarations(let one), .declarations(let other)): one < other
        default: left.rank < right.rank
        }
    }

    private var rank: Int {
        switch self {
        case .topic: 0
        case .broker: 1
        case .brokerDefaults: 2
        case .clientMetrics: 3
        case .group: 4
        case .brokerProposals: 5
        case .controllerProposals: 6
        case .agreed: 7
        case .declarations: 8
        }
    }
}
