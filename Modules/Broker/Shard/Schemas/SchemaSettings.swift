// SPDX-License-Identifier: Apache-2.0

package import Metadata
internal import Primitives
package import SchemaRegistry
internal import Settings

/// The settings by which a topic's records are checked. A class, so that a topic with the defaults carries only a null
/// pointer.
final class SchemaSettings: Sendable {
    let requirements: RecordRequirements
    /// As `requirements` tell, but without a search for each batch.
    let validates: Bool
    /// nil: a batch with an invalid record is refused.
    let deadLetterTopic: String?

    init(_ requirements: RecordRequirements, deadLetterTopic: String? = nil) {
        self.requirements = requirements
        self.deadLetterTopic = deadLetterTopic
        validates = requirements.validates
    }

    /// nil for a topic that has the defaults.
    convenience init?(_ configs: EffectiveConfigs, topic: String) {
        let (requirements, deadLetters) = (RecordRequirements(of: topic, configs), configs[.deadLetterTopic, of: topic])
        guard requirements != RecordRequirements(defaultsOf: topic) || !deadLetters.isEmpty else { return nil }
        self.init(requirements, deadLetterTopic: deadLetters.isEmpty ? nil : deadLetters)
    }
}

extension RecordRequirements {
    /// Those of a topic without settings, which only the rules of its subjects bind.
    init(defaultsOf topic: String) {
        self.init(topic: topic, keyStrategy: .topicName)
        unvalidatedParts = [.key, .value]
    }

    package init(of topic: String, _ configs: EffectiveConfigs) {
        self.init(defaultsOf: topic)
        // The registry could never write again if its own topic demanded a schema.
        guard topic != RegistryRecord.topic else { return }
        let (choice, context) = (configs[.schemaValidation, of: topic], configs[.schemaContext, of: topic])
        if context != "default" { self.context = ContextName(context) }
        keyStrategy = SubjectNameStrategy(configs[.keySubjectStrategy, of: topic])
        valueStrategy = SubjectNameStrategy(configs[.valueSubjectStrategy, of: topic])
        if choice == .payload { level = .payload }
        if configs[.keySchemaValidation, of: topic] { unvalidatedParts.remove(.key) }
        if choice != .off || configs[.valueSchemaValidation, of: topic] { unvalidatedParts.remove(.value) }
    }
}

extension SubjectNameStrategy {
    fileprivate init(_ choice: SubjectStrategyChoice) {
        self =
            switch choice {
            case .topicName: .topicName
            case .recordName: .recordName
            case .topicRecordName: .topicRecordName
            }
    }
}
