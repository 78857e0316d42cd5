// SPDX-License-Identifier: Apache-2.0

/// What AlterConfigs makes of Kafka's broker settings that Myelin does not change while a broker runs.
package enum RunTimeChange {
    /// Myelin's way to the same end, in whole sentences. nil if the table decides, or if Kafka has no such name.
    package static func advice(onSetting name: String, to value: String) -> String? {
        let hasRow = SettingsTable.broker[name] != nil || KafkaSettings.dynamicDefinition(of: name) != nil
        if let advice = alternative(to: name) { return advice }
        return switch KafkaSettings.verdict(name: name, value: value) {
        case .refused(let advice)?: advice
        case .harmless(let reason)? where !hasRow: "It would have no effect. \(reason)"
        case .applied? where !hasRow: restart
        default: nil
        }
    }

    private static let restart = "Change it in each broker's configuration, and restart the brokers one at a time."

    /// For the settings that Kafka changes at run time, and that are read at the start here.
    private static func alternative(to name: String) -> String? {
        let common = ListenerSetting(parsing: name)?.commonName ?? name
        if reloaded.contains(where: { $0.name == common }) {
            return "Replace the PEM files where they are, and the broker loads them without a restart."
        }
        if restarted.contains(where: { $0.name == common }) { return restart }
        guard common == BrokerSetting.numNetworkThreads.name else { return nil }
        return "It is the number of shards, which own the partitions. \(restart)"
    }

    private static let reloaded: [BrokerSetting] = [
        .tlsCertificatePath, .tlsCertificateFormat, .tlsTrustPath, .tlsTrustFormat,
    ]
    private static let restarted: [BrokerSetting] = [
        .listeners, .listenerProtocols, .saslMechanisms, .tlsClientCertificates, .tlsCipherSuites, .tlsVersions,
        .tlsKeyPassword, .kerberosServiceName, .kerberosNameRules,
    ]
}
