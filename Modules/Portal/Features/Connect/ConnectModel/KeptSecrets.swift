// SPDX-License-Identifier: Apache-2.0

/// The settings of an update, completed with the secrets that only the worker has.
///
/// A secret is kept only if nothing changes that could send it elsewhere. Any setting of a plug-in might name a host or
/// a proxy, so the harmless ones are listed, and not the dangerous ones.
public struct KeptSecrets: Sendable {
    private static let harmlessNames: Set = [
        "tasks.max", "topics", "topic.prefix", "collection", "database", "snapshot.mode", "skipped.operations",
        "tombstones.on.delete", "time.precision.mode", "insert.mode", "message.key.columns", "slot.drop.on.stop",
    ]
    private static let harmlessPrefixes = ["errors.", "topic.creation.", "publication.", "transforms", "predicates"]
    private static let harmlessSuffixes = [
        ".include.list", ".exclude.list", ".ms", ".size", ".handling.mode", ".adjustment.mode", ".password",
    ]

    /// Without the settings that the update removes by an empty value.
    public private(set) var settings: [String: String]
    /// Why secrets have to be given again, by their settings.
    public private(set) var problems: [String: String] = [:]

    /// - Parameters:
    ///   - copy: The worker's config of the connector; empty if it has none.
    ///   - complete: Adds the portal's settings, which the copy has too.
    public init(
        _ asked: [String: String], after earlier: Connector?, copy: [String: String],
        complete: ([String: String]) -> [String: String]
    ) {
        settings = asked.filter { !$0.value.isEmpty }
        let kept = (earlier?.secretNames ?? []).filter { asked[$0] == nil || asked[$0] == earlier?.config[$0] }
        for (name, value) in asked where value.contains(ConnectorSecrets.hidden) && !kept.contains(name) {
            refuse(name, "has to be given with its secret in place of \(ConnectorSecrets.hidden)")
        }
        for name in kept { settings[name] = copy[name] }
        // The comparison is with the worker's copy, because the row may be older.
        let next = complete(settings)
        let ofPortal = ConnectorSetup.harmlessDefaults.filter { [settings] in settings[$0] == nil }
        let changed = Set(next.keys).union(copy.keys).subtracting(ofPortal).filter { next[$0] != copy[$0] }.sorted()
        for name in kept {
            if copy[name] == nil {
                refuse(name, "has to be given again, because the worker does not have it")
            } else if let cause = changed.first(where: { !Self.isHarmless($0, to: name) }) {
                refuse(name, "has to be given again, because the change of '\(cause)' could send it elsewhere")
            }
        }
    }

    private mutating func refuse(_ name: String, _ reason: String) {
        settings[name] = nil
        problems[name] = reason
    }

    private static func isHarmless(_ setting: String, to secret: String) -> Bool {
        guard setting != ConnectorPolicy.errorHeadersSetting else { return false }
        return ConnectorPolicy.isReserved(setting) || harmlessNames.contains(setting)
            || harmlessSuffixes.contains(where: setting.hasSuffix)
            || harmlessPrefixes.contains { setting.hasPrefix($0) && !secret.hasPrefix($0) }
    }
}
