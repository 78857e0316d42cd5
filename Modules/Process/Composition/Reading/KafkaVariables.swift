// SPDX-License-Identifier: Apache-2.0

import Foundation
import Settings

/// Whose conventions settings in Kafka's forms follow.
package enum KafkaDialect: Sendable {
    /// The variables of Apache's and Confluent's images, which are alike.
    case apache
    case bitnami
    case wurstmeister
    /// A properties file, and no variables.
    case properties
}

/// The variables of the Kafka images of Apache, Confluent, Bitnami and wurstmeister.
struct KafkaVariables {
    private let values: [String: String]
    /// Returns the text of a file that a variable names.
    let read: (_ path: String) throws -> String

    /// Other programs use these names too, so they count only beside a setting of Kafka.
    private static let unprefixed = [
        "CLUSTER_ID", "ALLOW_PLAINTEXT_LISTENER", "HOSTNAME_COMMAND", "PORT_COMMAND", "RACK_COMMAND",
        "BROKER_ID_COMMAND", "CUSTOM_INIT_SCRIPT", "EXTRA_ARGS", "JAVA_TOOL_OPTIONS",
    ]

    init(_ environment: [String: String], read: @escaping (_ path: String) throws -> String) {
        let prefixed = environment.filter { $0.key.hasPrefix("KAFKA_") }
        let hasSettings = prefixed.contains { KafkaVariableKind($0.key, $0.value).isSetting }
        let others = environment.filter { variable, _ in
            Self.unprefixed.contains(variable)
                || ["CONFLUENT_METRICS_", "CONFLUENT_SUPPORT_"].contains(where: variable.hasPrefix)
        }
        values = hasSettings ? prefixed.merging(others) { $1 } : prefixed
        self.read = read
    }

    var names: [String] { values.keys.sorted() }
    var hasSettings: Bool { values.contains { KafkaVariableKind($0.key, $0.value).isSetting } }

    /// The value without quotes around it; nil if it is empty.
    subscript(variable: String) -> String? { values[variable].map(\.unquoted).flatMap { $0.isEmpty ? nil : $0 } }

    /// The variable as a value of the setting `name`.
    func setting(_ name: String, from variable: String) -> GivenSetting? {
        self[variable].map { GivenSetting(name: name, value: $0, form: .kafkaVariable, origin: variable) }
    }

    /// The same for a secret, which Bitnami also takes from the file in `VARIABLE_FILE`.
    func secret(_ name: String, from variable: String, in draft: inout SettingsDraft) -> GivenSetting? {
        guard let path = setting(name, from: variable + "_FILE") else { return setting(name, from: variable) }
        return contents(of: path, in: &draft)
    }

    /// The setting with the text of the file that it names. A file that cannot be read is a fault.
    func contents(of path: GivenSetting, in draft: inout SettingsDraft) -> GivenSetting? {
        do { return path.implying(path.name, try read(path.value)) } catch {
            // The path is not shown, because it is easy to put the secret itself into such a variable.
            draft.refuse(path.message("the file that it names cannot be read"))
            return nil
        }
    }

    func dialect(of draft: SettingsDraft) -> KafkaDialect? {
        guard draft.settings.contains(where: { $0.form == .kafkaVariable && $0.isKnown }) else {
            return draft.settings.contains { $0.form == .properties } ? .properties : nil
        }
        func has(_ prefixes: String...) -> Bool { values.keys.contains { prefixes.contains(where: $0.hasPrefix) } }
        if has("KAFKA_CFG_", "ALLOW_PLAINTEXT_LISTENER", "KAFKA_ENABLE_KRAFT") { return .bitnami }
        return has("KAFKA_ADVERTISED_HOST_NAME", "KAFKA_CREATE_TOPICS", "HOSTNAME_COMMAND") ? .wurstmeister : .apache
    }

    func add(to draft: inout SettingsDraft, of role: SettingsInput.Role) {
        if let topics = setting("the list of topics", from: "KAFKA_CREATE_TOPICS") {
            if role == .standalone {
                draft.translated.append(topics)
            } else {
                draft.ignore(topics, "in a cluster, use 'myelin topic create'", isWarning: true)
            }
        }
        var others: [String] = []
        // KAFKA_X wins over KAFKA_CFG_X: Bitnami copies the first over the second, and the others know only the first.
        for variable in names.filter({ !$0.hasPrefix("KAFKA_CFG_") }) + names.filter({ $0.hasPrefix("KAFKA_CFG_") }) {
            let value = values[variable] ?? ""
            switch KafkaVariableKind(variable, value) {
            case .setting(let name):
                // The images write the value into a properties file, from which Kafka reads it.
                let text = PropertiesText.unescaped(value)
                draft.add(GivenSetting(name: name, value: text, form: .kafkaVariable, origin: variable))
            case .readElsewhere: break
            case .other: others.append(variable)
            case .command:
                draft.notes.remark("\(variable) has no effect: Myelin runs no commands from variables", isWarning: true)
            case .clientLogin:
                draft.notes.remark(
                    "\(variable) has no effect: it is for clients, and protects no listener", isWarning: true)
            }
        }
        guard !others.isEmpty else { return }
        draft.notes.remark("these variables are not settings of a broker: \(others.joined(separator: ", "))")
    }
}
