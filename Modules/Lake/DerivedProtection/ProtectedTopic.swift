// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
internal import RecordPrivacy
internal import SchemaRegistry
package import Settings

/// The settings of a topic that decide what is derived from it, or what it has inherited.
package struct ProtectedTopic: Hashable, Sendable {
    package var protection: Protection
    package var origins: [CopyOrigin]
    var showsKeys: Bool
    var contextSetting: String?

    package init(settings: [String: String]) {
        protection = Protection(settings: settings)
        origins = CopyOrigin.list(settings[CopyOrigin.settingName])
        showsKeys = MaskedKeys(setting: settings[MaskedKeys.settingName]) == .visible
        contextSetting = settings[TopicSetting.schemaContext.name]
    }

    func scope(as name: String) -> SchemaScope { SchemaScope(topic: name, contextSetting: contextSetting ?? "default") }

    /// The fields that any version of its values' schema encrypts.
    func encryptedFields(as name: String, in registry: RegistryImage) throws -> [EncryptedFields.Field] {
        let subject = SubjectName(RecordPart.value.subject(of: name).rawValue, in: scope(as: name).context)
        return try registry.versions(of: registry.resolvingAlias(subject), includingDeleted: true)
            .filter { !$0.definition.ruleSet.encryptingRules.isEmpty }
            .flatMap { try EncryptedFields(of: registry.parse($0), $0.definition)?.fields ?? [] }
    }

    /// Those of the topics, by name.
    package static func of(_ topics: [Admin.TopicDescription]) -> [String: ProtectedTopic] {
        var facts: [String: ProtectedTopic] = [:]
        for topic in topics {
            var settings: [String: String] = [:]
            for config in topic.configs { settings[config.name] = config.value }
            facts[topic.name] = ProtectedTopic(settings: settings)
        }
        return facts
    }
}
