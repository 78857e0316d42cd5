// SPDX-License-Identifier: Apache-2.0

import Foundation
import ServiceSettings
import Settings
import Testing

/// The page for operators, written from the tables.
private struct SettingsPage {
    var text: String {
        """
        # Settings

        <!-- Generated from Modules/Node/Settings by 'RECORD=1 make unit MODULE=Settings'. Do not edit. -->

        A flag (`--set num.partitions=3`) overrides an environment variable (`MYELIN_NUM_PARTITIONS=3`), which overrides the
        configuration file. A *read-only* setting is read when the node starts. You can change a *cluster-wide* setting while
        the brokers run, for all of them or for one, and that change overrides all other values. A setting that is marked
        *controllers* has [one value for the whole cluster](../../guides/configuration.md#one-value-for-the-cluster).

        You can write a duration or a size [with a unit](../../guides/cli.md#times-offsets-sizes), such as `7d` or `1GiB`.
        Kafka's admin clients can send such values too, and read them back as plain numbers.

        ## Broker settings

        Most TLS settings can also be given [for one listener](../../guides/security.md#a-certificate-for-each-listener), as in
        `listener.name.external.ssl.keystore.location`.

        | name | default | allowed | changed | meaning |
        |---|---|---|---|---|
        \(SettingsTable.node.definitions.filter { $0.effect != .none }.map(brokerRow).joined(separator: "\n"))

        ## Topic settings

        | name | default | allowed | meaning |
        |---|---|---|---|
        \(SettingsTable.topic.definitions.filter { $0.effect == .active }.map(topicRow).joined(separator: "\n"))

        ## Settings of groups

        See [consumer groups](../../guides/consumer-groups.md#settings). A number must lie within the broker's `min` and `max` for it.

        | name | default | allowed | meaning |
        |---|---|---|---|
        \(SettingsTable.group.definitions.filter { $0.effect == .active }.map(topicRow).joined(separator: "\n"))

        ## Settings of subscriptions to metrics of clients

        See [client metrics](../../guides/monitoring.md#collect-client-metrics-kip-714).

        | name | default | allowed | meaning |
        |---|---|---|---|
        \(SettingsTable.clientMetrics.definitions.map(topicRow).joined(separator: "\n"))

        ## Accepted, without effect

        Clients and tools of Kafka send these. They are checked, stored and shown, and nothing reads them.
        [Kafka's broker settings](kafka-settings.md) lists those that Myelin does not have.

        \([unused(SettingsTable.node, "Broker"), unused(SettingsTable.topic, "Topic"), unused(SettingsTable.group, "Group")].compactMap(\.self).joined(separator: " "))

        """
    }

    private func brokerRow(_ definition: SettingDefinition) -> String {
        "| `\(definition.name)` | \(value(definition.defaultValue)) | \(allowed(definition)) | "
            + "\(definition.scope.rawValue)\(definition.effect == .onControllers ? ", controllers" : "") | "
            + "\(meaning(definition)) |"
    }

    private func topicRow(_ definition: SettingDefinition) -> String {
        let origin = definition.brokerSettings.map { "`\($0.name)`" }.joined(separator: ", else ")
        return "| `\(definition.name)` | \(origin.isEmpty ? value(definition.defaultValue) : origin) | "
            + "\(allowed(definition)) | \(meaning(definition)) |"
    }

    /// A meaning is plain text, in which Markdown must find neither a link nor the end of a cell.
    private func meaning(_ definition: SettingDefinition) -> String {
        definition.documentation.replacing("](", with: #"]\("#).replacing("|", with: #"\|"#)
    }

    private func value(_ text: String?) -> String { text.map { $0.isEmpty ? "empty" : "`\($0)`" } ?? "not set" }

    private func allowed(_ definition: SettingDefinition) -> String {
        let kind = definition.allowed == .any ? definition.kind.rawValue : definition.allowed.description
        return definition.unit == .none ? kind : "\(kind) (\(definition.unit.rawValue))"
    }

    private func unused(_ table: SettingsTable, _ kind: String) -> String? {
        let names = table.definitions.filter { $0.effect == .none }.map { "`\($0.name)`" }
        return names.isEmpty ? nil : "\(kind): \(names.joined(separator: ", "))."
    }
}

@Suite("the settings page")
struct SettingsPageTests {
    @Test("docs/reference/generated/settings.md says what the tables say")
    func fresh() throws {
        let file = URL(filePath: #filePath).deletingLastPathComponent()
            .appending(path: "../../../../docs/reference/generated/settings.md")
        if ProcessInfo.processInfo.environment["RECORD"] == "1" {
            try Data(SettingsPage().text.utf8).write(to: file)
        }
        #expect(try String(contentsOf: file, encoding: .utf8) == SettingsPage().text)
    }
}
