// SPDX-License-Identifier: Apache-2.0

internal import HTTPTypes
internal import PortalAPI
internal import Primitives
internal import SchemaRegistry

/// The schemas of one part of a topic's records.
struct TopicSubject: Sendable {
    let part: RecordPart
    let name: SubjectName
    let level: CompatibilityLevel
    /// The numbers of all versions, ascending. Empty if the part has no schema.
    let numbers: [Int32]
    /// The most recent versions, newest first.
    let recent: [SchemaVersion]
}

extension SchemaValidation {
    static let deadLetterSetting = "myelin.schema.dead.letter.topic"
    /// Turns the validation of values on, and sets its depth. Keys that are validated follow that depth.
    private static let depthSetting = "myelin.schema.validation"
    /// Implies `payload`.
    private static let rulesSetting = "myelin.schema.rules.enable"

    private static func switchSetting(_ part: RecordPart) -> String { "confluent.\(part.rawValue).schema.validation" }

    init(of part: RecordPart, in settings: [String: String]) {
        let depth = settings[Self.rulesSetting] == "true" ? .payload : Self(rawValue: settings[Self.depthSetting] ?? "")
        let isOn = settings[Self.switchSetting(part)] == "true" || part == .value && depth != nil
        self = isOn ? depth ?? .id : .off
    }

    /// The topic settings to change for this validation. An empty value restores the default.
    func settings(for part: RecordPart) -> [String: String] {
        var settings = [Self.switchSetting(part): self == .off ? "" : "true"]
        guard part == .value else { return settings }
        settings[Self.depthSetting] = self == .off ? "" : rawValue
        if self != .payload { settings[Self.rulesSetting] = "" }
        return settings
    }
}

/// A change of the rules for one part of a topic's records. nil leaves a rule as it is.
struct SchemaRulesEdit: Sendable {
    var level: CompatibilityLevel?
    var validation: SchemaValidation?
    /// Empty makes the brokers refuse invalid records.
    var deadLetterTopic: String?
}

extension RecordPart {
    /// Reads the step of a URL that names the part.
    init(path step: String) throws {
        guard let part = Self(rawValue: step.lowercased()) else {
            throw Problem(.notFound, "a topic has schemas for 'value' and 'key', not for '\(step)'")
        }
        self = part
    }
}

extension SchemaVersion {
    /// Reads a positive number, or `latest`.
    static func number(_ text: String) -> Int32? {
        text.lowercased() == "latest" ? latest : Int32(text).flatMap { $0 > 0 ? $0 : nil }
    }
}

extension SchemaDefinition {
    /// Takes a text as editors and browsers deliver it, perhaps with a byte order mark and CRLF line ends.
    init(_ format: SchemaFormat, typed text: String, references: [SchemaReference]) {
        let bare = String(text.unicodeScalars.trimmingPrefix(["\u{FEFF}"]))
        self.init(format, bare.replacing("\r\n", with: "\n"), references: references)
    }
}
