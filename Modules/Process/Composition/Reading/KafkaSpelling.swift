// SPDX-License-Identifier: Apache-2.0

import Foundation
import Settings

/// Turns values as people type them for Kafka, and Kafka's older names, into what Myelin's table takes.
enum KafkaSpelling {
    private static let booleans = [
        "true": "true", "yes": "true", "on": "true", "false": "false", "no": "false", "off": "false",
    ]

    static func normalize(_ draft: inout SettingsDraft) {
        for var setting in draft.take(where: \.form.isKafkas) {
            setting.value = value(of: setting)
            if setting.value.isEmpty, setting.isKnown, !OwnVariables.meaningfulWhenEmpty.contains(setting.name) {
                draft.ignore(setting, "it is empty")
            } else if setting.value.contains("_{"), setting.value.contains("_COMMAND}"), draft[setting.name] == nil {
                draft.refuse(setting, "Myelin runs no commands from variables. Write the result into the value.")
            } else {
                draft.add(setting)
            }
        }
        for setting in draft.take(where: { $0.name == "broker.id" }) {
            if setting.value == "-1" {
                draft.ignore(setting, "Myelin generates no ids, and node.id is 1 by default")
            } else {
                draft.add(setting.implying("node.id", setting.value))
            }
        }
    }

    private static func value(of setting: GivenSetting) -> String {
        let text = setting.value.unquoted
        guard let definition = setting.definition else { return booleans[text.lowercased()] ?? text }
        func choice(_ word: String, of words: [String]) -> String {
            words.first { $0.lowercased() == word.lowercased() } ?? word
        }
        let elements = [String].split(text).map(\.unquoted)
        switch (definition.kind, definition.allowed) {
        case (.password, _): return setting.value
        case (.boolean, _): return booleans[text.lowercased()] ?? text
        case (_, .oneOf(let words)):
            return text == "kafka.security.auth.SimpleAclAuthorizer" ? "StandardAuthorizer" : choice(text, of: words)
        case (_, .someOf(let words)), (_, .oneOrMoreOf(let words)):
            return elements.map { choice($0, of: words) }.joined(separator: ",")
        case (_, .listenerProtocols):
            // Kafka takes an entry that is repeated.
            return Set(elements.map { $0.filter { !$0.isWhitespace }.uppercased() }).sorted().joined(separator: ",")
        case (.list, _): return elements.joined(separator: ",")
        default: return text
        }
    }
}

extension String {
    var trimmed: String { trimmingCharacters(in: .whitespacesAndNewlines) }

    /// Without the quotes that Compose's list syntax and Docker's `--env-file` leave around a value.
    var unquoted: String {
        let text = trimmed
        guard text.count >= 2, let quote = text.first, "\"'".contains(quote), text.last == quote,
            !text.contains("\(quote),")
        else { return text }
        return String(text.dropFirst().dropLast()).trimmed
    }
}
