// SPDX-License-Identifier: Apache-2.0

import Primitives
import ServiceSettings
import Settings

/// Judges every setting by Myelin's table and by the table of Kafka's settings, and keeps the valid ones.
enum SettingsCheck {
    /// Without one of these, a node could lose records that its operator meant to keep.
    private static let protectionsOfData: [BrokerSetting] = [
        .logDirectories, .logRetentionMilliseconds, .logRetentionMinutes, .logRetentionHours, .logCleanupPolicy,
        .inSyncReplicasMinDefault, .defaultReplicationFactor, .deletesTopics, .offsetsRetentionMinutes,
    ]

    static func run(on draft: inout SettingsDraft) {
        for var setting in draft.take(where: { _ in true }) {
            let fitted = KafkaSettings.fitted(name: setting.name, value: setting.value)
            setting.value = fitted.value
            if let warning = fitted.warning { draft.notes.remark(setting.message(warning), isWarning: true) }
            switch KafkaSettings.verdict(name: setting.name, value: setting.value) {
            case .refused(let advice): draft.refuse(setting, advice)
            case .harmless(let reason):
                if setting.followsKafka, fitted.warning == nil { draft.ignore(setting, reason) }
                // DescribeConfigs shows a setting that has a row.
                if setting.definition != nil { keep(setting, in: &draft) }
            case nil where setting.form.isKafkas && setting.definition == nil && !setting.name.hasPrefix("myelin."):
                judge(unknown: setting, in: &draft)
            case .applied, nil: keep(setting, in: &draft)
            }
        }
    }

    private static func keep(_ setting: GivenSetting, in draft: inout SettingsDraft) {
        do {
            _ = try SettingsTable.node.definition(of: setting.name).checked(setting.value)
            draft.add(setting)
        } catch { draft.refuse(setting.message("\(error)")) }
    }

    /// Kafka ignores a name that it does not know, so files that work have such names.
    private static func judge(unknown setting: GivenSetting, in draft: inout SettingsDraft) {
        // A line that was meant to continue the one before it may be part of a secret.
        let isName =
            setting.form == .kafkaVariable || setting.name.contains(".") && setting.name == setting.name.lowercased()
        let nearest = Spelling.nearest(to: setting.name, among: KafkaSettings.names)
        let text = "unknown setting" + (isName ? " '\(setting.name)'" : "")
        let hint = nearest.map { "; did you mean '\($0)'?" } ?? ""
        if setting.protectsAccess || nearest.map({ isMisspeltProtection(setting, of: $0) }) == true {
            draft.refuse(
                setting.message("\(text) looks like a protection of access or data, so correct or remove it\(hint)"))
        } else {
            draft.notes.remark(setting.message("\(text) is ignored, as on Kafka\(hint)"), isWarning: true)
        }
    }

    private static func isMisspeltProtection(_ setting: GivenSetting, of name: String) -> Bool {
        let meant = setting.implying(name, setting.value)
        // A name that is much longer or shorter is another name, and the default needs no setting.
        guard abs(name.count - setting.name.count) <= 2, !meant.value.isEmpty,
            meant.value != meant.definition?.defaultValue
        else { return false }
        return meant.protectsAccess || protectionsOfData.contains { $0.name == name }
    }
}

extension GivenSetting {
    private static let wordsOfProtection: Set<Substring> = [
        "ssl", "tls", "mtls", "sasl", "jaas", "scram", "kerberos", "oauth", "auth", "authentication", "authorization",
        "authorizer", "acl", "acls", "rbac", "security", "keystore", "truststore", "encrypt", "encryption",
    ]

    /// Whether, going by its words, the setting switches on encryption, logins or access rules.
    var protectsAccess: Bool {
        let text = value.lowercased()
        if name.hasSuffix("listeners") || name.hasSuffix("protocol.map") {
            return text.contains("ssl") || text.contains("sasl")
        }
        if name.hasPrefix("allow.everyone.") { return text == "false" }
        return !["", "false", "off", "none", "plaintext"].contains(text)
            && name.lowercased().split { !$0.isLetter }.contains(where: Self.wordsOfProtection.contains)
    }
}
