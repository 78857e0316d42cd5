// SPDX-License-Identifier: Apache-2.0

internal import Text

/// Settings of a subscription to metrics of clients (KIP-714); the names are Kafka's.
let clientMetricsSettings: [SettingDefinition] = [
    SettingDefinition(
        "metrics", .list, default: "", scope: .clusterWide,
        meaning: "Prefixes of the metric names that clients are asked to push. * alone: all metrics. Empty: none."),
    SettingDefinition(
        "interval.ms", .int, default: "300000", .between(100, 3_600_000), .milliseconds, scope: .clusterWide,
        meaning: "How often a client pushes metrics. If several subscriptions match, the shortest interval applies."),
    SettingDefinition(
        "match", .list, default: "", .clientMatches, scope: .clusterWide,
        needs: [SettingGate(.fullClientPatterns, when: TraitPattern.exceedsBasicSyntax)],
        meaning: "Selects clients by KEY=PATTERN. KEY is client_id, client_instance_id, client_software_name, "
            + "client_software_version, client_source_address or client_source_port; PATTERN is a regular "
            + "expression (RE2) that must match the whole value. All conditions must hold. Empty: every client."),
]

/// The attributes by which a subscription selects clients. The raw values are Kafka's.
public enum ClientTrait: String, CaseIterable, Sendable {
    case clientID = "client_id"
    case instanceID = "client_instance_id"
    case softwareName = "client_software_name"
    case softwareVersion = "client_software_version"
    case sourceAddress = "client_source_address"
    case sourcePort = "client_source_port"
}

/// Selects the clients whose traits all match their patterns.
public struct ClientMatch: Hashable, Sendable {
    private struct Condition: Hashable {
        let trait: ClientTrait
        let pattern: TraitPattern
    }

    private let conditions: [Condition]

    /// - Parameter elements: Each is `KEY=PATTERN`.
    /// - Returns: nil for an unknown or duplicate key, or an invalid pattern.
    public init?(parsing elements: [String]) {
        var conditions: [Condition] = []
        for element in elements {
            guard let cut = element.firstIndex(of: "="),
                let trait = ClientTrait(rawValue: element[..<cut].trimmingSpaces),
                !conditions.contains(where: { $0.trait == trait }),
                let pattern = TraitPattern(String(element[element.index(after: cut)...]))
            else { return nil }
            conditions.append(Condition(trait: trait, pattern: pattern))
        }
        self.conditions = conditions
    }

    /// Whether every pattern matches the whole value that `value` returns for its trait.
    public func matches(_ value: (ClientTrait) -> String) -> Bool {
        conditions.allSatisfy { $0.pattern.matches(value($0.trait)) }
    }
}
