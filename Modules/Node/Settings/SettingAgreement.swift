// SPDX-License-Identifier: Apache-2.0

/// How the cluster's one value of an `onControllers` setting follows from the values that its nodes were started with.
///
/// - SeeAlso: docs/contributing/decisions/0058-agreed-settings.md
package enum SettingAgreement: Sendable {
    /// The brokers' value replaces that of the controllers.
    case brokersFirst
    /// A switch or limit of the controllers' own work. The brokers' value counts only if the controllers have none.
    case controllersFirst
    /// The setting protects data, so a broker can make it stricter than the controllers have it, but not weaker.
    case strictest
    /// As in Kafka, only the controllers' value counts. A broker uses its own for its own waits.
    case controllersOnly

    /// nil for a setting that each node has for itself.
    package init?(of name: String) {
        guard let agreement = SettingsTable.broker[name]?.agreement else { return nil }
        self = agreement
    }

    /// The settings that have one value in a cluster, sorted.
    package static let names = SettingsTable.broker.definitions.filter { $0.effect == .onControllers }.map(\.name)

    /// The value in force; nil if no node sets one. Among brokers that disagree, the highest or `false` wins.
    package static func value(of name: String, controllers: String?, brokers: [String]) -> String? {
        guard let asked = brokers.max(by: isWeaker) else { return controllers }
        let own = controllers ?? SettingsTable.broker[name]?.defaultValue ?? asked
        switch SettingAgreement(of: name) {
        case .brokersFirst, nil: return asked
        case .controllersFirst: return controllers ?? asked
        case .strictest: return isWeaker(asked, than: own) ? own : asked
        case .controllersOnly: return own
        }
    }

    /// A lower number is weaker than a higher one, and `true`, which allows something, is weaker than `false`.
    package static func isWeaker(_ one: String, than other: String) -> Bool {
        if let one = Int64(one), let other = Int64(other) { return one < other }
        return Bool.read(one) == true && Bool.read(other) == false
    }
}

extension BrokerSettings {
    /// The values of `SettingAgreement.names` that this node was started with.
    package var proposals: [String: String] {
        SettingAgreement.names.reduce(into: [:]) { found, name in
            found[name] = sources[name]?.first(where: \.origin.isStatic)?.value
        }
    }

    /// These static settings with the cluster's values in place of the node's own.
    package func adopting(_ agreed: [(name: String, value: String)]) -> BrokerSettings {
        var result = self
        for (name, value) in agreed where table[name] != nil && text(of: name) != value {
            result.sources[name] = [SettingSource(origin: .file, value: value)]
        }
        return result
    }
}
