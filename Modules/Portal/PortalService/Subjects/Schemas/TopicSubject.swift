// SPDX-License-Identifier: Apache-2.0

package import PortalAPI
package import SchemaRegistry
internal import Primitives
internal import Settings
internal import Tenancy

/// The schemas of one part of a topic's records.
package struct TopicSubject: Sendable {
    package let part: RecordPart
    package let name: SubjectName
    package let level: CompatibilityLevel
    /// The numbers of all versions, ascending. Empty if the part has no schema.
    package let numbers: [Int32]
    /// The most recent versions, newest first.
    package let recent: [SchemaVersion]
}

extension SchemaValidation {
    package static let deadLetterSetting = OwnedTopic.deadLetterSetting
    /// Turns the validation of values on, and sets its depth. Keys that are validated follow that depth.
    private static let depthSetting = "myelin.schema.validation"

    private static func switchSetting(_ part: RecordPart) -> String { "confluent.\(part.rawValue).schema.validation" }

    package init(of part: RecordPart, in settings: [String: String]) {
        let depth = Self(rawValue: settings[Self.depthSetting] ?? "")
        let isOn = settings[Self.switchSetting(part)] == "true" || part == .value && depth != nil
        self = isOn ? depth ?? .id : .off
    }

    /// The topic settings to change for this validation. An empty value restores the default.
    package func settings(for part: RecordPart) -> [String: String] {
        var settings = [Self.switchSetting(part): self == .off ? "" : "true"]
        guard part == .value else { return settings }
        settings[Self.depthSetting] = self == .off ? "" : rawValue
        return settings
    }
}

extension RecordRequirements {
    /// What the brokers demand of a topic with these settings; nil if nothing.
    init?(ofTopic topic: String, _ settings: [String: String]) {
        let levels = RecordPart.allCases.map { SchemaValidation(of: $0, in: settings) }
        guard levels.contains(where: { $0 != .off }) else { return nil }
        func strategy(_ part: RecordPart) -> SubjectNameStrategy? {
            guard SchemaValidation(of: part, in: settings) != .off else { return nil }
            return switch SubjectStrategyChoice.read(settings["confluent.\(part.rawValue).subject.name.strategy"]) {
            case .topicName?, nil: .topicName
            case .recordName?: .recordName
            case .topicRecordName?: .topicRecordName
            }
        }
        let context = settings["confluent.schema.validation.context.name"] ?? "default"
        self.init(
            topic: topic,
            level: levels.contains(.payload) ? .payload : .id,
            keyStrategy: strategy(.key), valueStrategy: strategy(.value),
            context: context == "default" ? .default : ContextName(context))
    }
}

/// A change of the rules for one part of a topic's records. nil leaves a rule as it is.
package struct SchemaRulesEdit: Sendable {
    package var level: CompatibilityLevel?
    package var validation: SchemaValidation?
    /// Empty makes the brokers refuse invalid records.
    package var deadLetterTopic: String?

    package init(
        level: CompatibilityLevel?, validation: SchemaValidation?, deadLetterTopic: String?
    ) {
        (self.level, self.validation, self.deadLetterTopic) = (level, validation, deadLetterTopic)
    }
}

extension SchemaVersion {
    /// Reads a positive number, or `latest`.
    package static func number(_ text: String) -> Int32? {
        text.lowercased() == "latest" ? latest : Int32(text).flatMap { $0 > 0 ? $0 : nil }
    }
}

extension SchemaDefinition {
    /// Takes a text as editors and browsers deliver it, perhaps with a byte order mark and CRLF line ends.
    package init(_ format: SchemaFormat, typed text: String, references: [SchemaReference]) {
        let bare = String(text.unicodeScalars.trimmingPrefix(["\u{FEFF}"]))
        self.init(format, bare.replacing("\r\n", with: "\n"), references: references)
    }
}
