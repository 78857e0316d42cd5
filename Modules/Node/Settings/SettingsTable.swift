// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// All settings of one kind of resource, looked up by name.
public final class SettingsTable: Sendable, Equatable {
    /// Sorted by name.
    public let definitions: [SettingDefinition]
    private let indexByName: [String: Int]

    package init(_ rows: [SettingDefinition]) {
        definitions = rows.sorted { $0.name < $1.name }
        indexByName = Dictionary(
            definitions.enumerated().map { ($1.name, $0) },
            uniquingKeysWith: { first, second in
                preconditionFailure("setting \(first) and \(second) have the same name")
            })
    }

    /// The settings that brokers and controllers read. `BrokerSettings.table` has all that a process accepts.
    public static let broker = SettingsTable(
        nodeSettings + networkSettings + clusterSettings + logSettings + cleanerSettings + topicDefaultSettings
            + groupSettings + transactionSettings + securitySettings + registrySettings + usageSettings
            + groupProtocolSettings + tierSettings + regionSettings + listenerSettings + sharedServiceSettings)

    /// Settings of topics.
    public static let topic = SettingsTable(topicSettings)

    /// Settings of single groups.
    public static let group = SettingsTable(singleGroupSettings)

    /// Settings of subscriptions to metrics of clients.
    public static let clientMetrics = SettingsTable(clientMetricsSettings)

    public static func == (left: SettingsTable, right: SettingsTable) -> Bool { left === right }

    /// Also finds `listener.name.NAME.SETTING`, which `definitions` cannot list.
    public subscript(name: String) -> SettingDefinition? {
        if let index = indexByName[name] { return definitions[index] }
        return ListenerSetting(parsing: name).flatMap { own in self[own.commonName].map(own.definition) }
    }

    /// The definition, or an error that names the setting that was probably meant.
    package func definition(of name: String) throws(SettingError) -> SettingDefinition {
        guard let definition = self[name] else { throw .unknown(name: name, nearest: nearestName(to: name)) }
        return definition
    }

    /// The setting that was probably meant; nil when none looks like it.
    package func nearestName(to name: String) -> String? {
        Spelling.nearest(to: name, among: definitions.lazy.map(\.name))
    }
}
