// SPDX-License-Identifier: Apache-2.0

import Foundation
import Settings
import Testing

/// The page for people who bring a settings file of Kafka, written from the table.
private struct KafkaSettingsPage {
    /// The documented settings of Kafka 4.3, sorted.
    let documented: [String]

    var text: String {
        """
        # Kafka's broker settings

        Search this page for a line of your `server.properties` to see what Myelin does with it. It has all \(documented.count) broker
        settings of Apache Kafka 4.3, and common ones of earlier versions and of Confluent Platform.

        | example | result |
        |---|---|
        | `delete.topic.enable=false` | It is [applied](#applied). |
        | `message.max.bytes=104857600` | The node uses [the nearest value](#values-that-only-kafka-allows) and logs a warning. |
        | `create.topic.policy.class.name=com.example.Rules` | It is [refused](#refused-except-for-some-values): the node does not start, and says what to do instead. |
        | `num.io.threads=8` | It is [harmless](#harmless): the node starts, and the setting has no effect. |

        A setting that protects data or access is never harmless. `listener.name.NAME.SETTING` is treated like `SETTING`, but
        is refused where Myelin applies one value to all listeners. Most TLS settings can be given
        [for one listener](../../guides/security.md#a-certificate-for-each-listener).

        `RECORD=1 swift test --filter KafkaSettingsPageTests` writes this page from `Modules/Node/Settings/Kafka`.

        ## Applied

        [Settings](settings.md) has their meanings, ranges and defaults. Some defaults differ from Kafka's.

        \(applied)

        These are translated when the [configuration](../../guides/configuration.md) is read: \(code(KafkaSettings.translated)).

        ### Values that only Kafka allows

        | setting | Myelin allows | at the start, another value |
        |---|---|---|
        \(KafkaSettings.clamped.map { valueRow($0.name, "becomes the nearest one, with a warning.") }.joined(separator: "\n"))
        \(valueRow("unclean.leader.election.enable", "becomes `false`, with a warning."))
        \(KafkaSettings.adviceOnValues.map { valueRow($0, "is refused. \($1)") }.sorted().joined(separator: "\n"))

        TLS versions before 1.2 and Java's older cipher suites are left out of a list that also has current ones.

        ## Refused, except for some values

        The accepted values ask for what Myelin does anyway. For a setting marked †, another value causes a warning and no
        refusal, because earlier builds started with it. A name with `*` covers the settings that no other row has.

        | settings | accepted | why | instead |
        |---|---|---|---|
        \(KafkaSettings.restricted.map(restrictedRow).joined(separator: "\n"))

        ## Harmless

        | settings | why |
        |---|---|
        \(KafkaSettings.harmless.map { "| \(code(names(of: $0))) | \(prose($0.reason)) |" }.joined(separator: "\n"))

        """
    }

    /// One line for each first word.
    private var applied: String {
        let names = documented.filter { SettingsTable.broker[$0].map { $0.effect != .none } ?? false }
        return Dictionary(grouping: names) { $0.prefix { $0 != "." } }.values.map { "- \(code($0))" }.sorted()
            .joined(separator: "\n")
    }

    private func valueRow(_ name: String, _ result: String) -> String {
        "| `\(name)` | \(SettingsTable.broker[name]?.allowed ?? .any) | \(result) |"
    }

    private func restrictedRow(_ group: KafkaSettingGroup) -> String {
        let names = names(of: group).map { "`\($0)`\(SettingsTable.broker[$0] == nil ? "" : " †")" }
        let accepted =
            switch group.accepted {
            case .all: "any value"
            case .words(let words): code(words)
            case .including(let elements): "a list with \(code(elements))"
            case .numbers(let range) where range.lowerBound == range.upperBound: "\(range.lowerBound)"
            case .numbers(let range) where range.upperBound == .max: "\(range.lowerBound) or more"
            case .numbers(let range): "\(range.lowerBound) to \(range.upperBound)"
            }
        return
            "| \(names.joined(separator: ", ")) | \(accepted) | \(prose(group.reason)) | \(prose(group.advice ?? "")) |"
    }

    /// A family of Kafka 4.3 is spelt out, so that a search finds each name.
    private func names(of group: KafkaSettingGroup) -> [String] {
        group.names.flatMap { name in
            let members = name.hasSuffix("*") ? documented.filter { $0.hasPrefix(name.dropLast()) } : []
            return members.isEmpty ? [name] : members
        }
    }

    private func code(_ words: [String]) -> String {
        words.map { $0.isEmpty ? "empty" : "`\($0)`" }.joined(separator: ", ")
    }

    /// Marks the commands, settings and topics in a message as code.
    private func prose(_ text: String) -> String {
        text.replacing(/'(myelin [a-z -]+)'/) { "`\($0.1)`" }.replacing(/[a-z]+(?:[.=_][a-z]+)+|__\w+/) {
            "`\($0.output)`"
        }
    }
}

@Suite("the page of Kafka's settings")
struct KafkaSettingsPageTests {
    @Test("docs/reference/generated/kafka-settings.md says what the table says, and names every setting")
    func fresh() throws {
        let documented = try kafkaUpdateModes().filter { $0.value != "internal" }.keys.sorted()
        let text = KafkaSettingsPage(documented: documented).text
        let file = URL(filePath: #filePath).deletingLastPathComponent()
            .appending(path: "../../../../docs/reference/generated/kafka-settings.md")
        if ProcessInfo.processInfo.environment["RECORD"] == "1" { try Data(text.utf8).write(to: file) }
        #expect(try String(contentsOf: file, encoding: .utf8) == text)
        #expect(documented.filter { !text.contains("`\($0)`") } == [])
    }
}
