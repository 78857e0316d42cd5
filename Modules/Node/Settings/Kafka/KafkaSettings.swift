// SPDX-License-Identifier: Apache-2.0

/// What Myelin does with each broker setting of Kafka 4.3, of earlier versions, and of Confluent's distribution.
///
/// A setting that Myelin applies has a row in `SettingsTable.broker`. Any other is in `harmless` or in `restricted`.
/// - SeeAlso: docs/reference/generated/kafka-settings.md
public enum KafkaSettings {
    /// The texts are whole sentences, and contain neither the setting's name nor its value.
    public enum Verdict: Hashable, Sendable {
        /// The setting's row still has to check the value.
        case applied
        /// The value changes nothing, for this reason.
        case harmless(String)
        /// The node must not start. The text says how to do the same in Myelin.
        case refused(String)
    }

    /// Settings without a row, which the reader of settings translates.
    package static let translated = words(
        """
        broker.id port host.name advertised.host.name advertised.port sasl.jaas.config ssl.keystore.password
        ssl.truststore.password
        """)

    /// Settings whose forms for one listener the reader of settings accepts, if all listeners have the same value.
    private static let united = words(
        "sasl.enabled.mechanisms sasl.kerberos.service.name sasl.kerberos.principal.to.local.rules")

    /// The names that have a verdict, sorted, without families such as `zookeeper.*` and the forms for one listener.
    public static let names: [String] = {
        let rows = SettingsTable.broker.definitions.map(\.name).filter { !$0.hasPrefix("myelin.") }
        return Set(rows + translated + groupsByName.keys.filter { !$0.hasSuffix("*") }).sorted()
    }()

    /// Nil for a name that neither Kafka nor Confluent has. A value that the setting's row allows is never refused.
    public static func verdict(name: String, value: String) -> Verdict? {
        // AlterConfigs brings any name, and the search below tries each of its dots.
        guard !name.hasPrefix("myelin."), name.utf8.count <= 255,
            name.utf8.count(where: { $0 == UInt8(ascii: ".") }) <= 16
        else { return nil }
        if let row = SettingsTable.broker[name] {
            if let advice = adviceOnValues[name], (try? row.checked(value)) == nil { return .refused(advice) }
            return row.effect == .none ? .harmless(group(of: name)?.explanation ?? row.documentation) : .applied
        }
        if translated.contains(name) { return .applied }
        if name.hasPrefix("listener.name.") { return verdict(ofListenerSetting: name, value: value) }
        return group(of: name).map { $0.accepted.contains(value) ? .harmless($0.reason) : .refused($0.explanation) }
    }

    /// A row for a harmless setting that Kafka changes at run time, so that AlterConfigs can accept it.
    public static func dynamicDefinition(of name: String) -> SettingDefinition? {
        guard let kind = dynamicKinds[name], let group = group(of: name) else { return nil }
        return SettingDefinition(
            name, kind, default: nil, scope: .clusterWide, effect: .none, meaning: "\(group.reason) \(acceptedOnly)")
    }

    /// The group that has the name itself, or else its narrowest family. No family has a setting that Myelin applies.
    package static func group(of name: String) -> KafkaSettingGroup? {
        if let row = SettingsTable.broker[name], row.effect != .none { return groupsByName[name] }
        let families = name.indices.reversed().filter { name[$0] == "." }.map { "\(name[...$0])*" }
        return ([name] + families).lazy.compactMap { groupsByName[$0] }.first
    }

    /// The name is `listener.name.LISTENER[.MECHANISM].SETTING`. In a name that was a variable, the listener and the
    /// mechanism may contain dots too, so the setting is the longest ending that is known.
    private static func verdict(ofListenerSetting name: String, value: String) -> Verdict? {
        for dot in name.indices.filter({ name[$0] == "." }).dropFirst(2) {
            let common = String(name[dot...].dropFirst())
            guard !common.hasPrefix("listener."), let verdict = verdict(name: common, value: value) else { continue }
            let isTranslated = translated.contains(common) && (common.hasPrefix("ssl.") || common.hasPrefix("sasl."))
            guard verdict == .applied, !isTranslated, !united.contains(common) else { return verdict }
            return .refused("Myelin has one value for all listeners. Set \(common).")
        }
        return nil
    }

    private static let groupsByName = Dictionary(
        uniqueKeysWithValues: (harmless + restricted).flatMap { group in group.names.map { ($0, group) } })

    static func words(_ text: String) -> [String] { text.split(whereSeparator: \.isWhitespace).map(String.init) }
}
