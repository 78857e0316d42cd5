// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import Primitives
internal import Tenancy
internal import Text

package enum AlertMeasure: String, Choice, Codable {
    /// The age of a consumer group's oldest unread record.
    case lag
    case lagRecords = "lag-records"
    /// The time since the last write to a topic.
    case silence
    /// The refusals of an application's clients in the last minute.
    case refusals
    /// The records that a dead-letter topic has got in the last five minutes.
    case deadLetters = "dead-letters"

    /// Whether it counts milliseconds.
    var isTime: Bool { self == .lag || self == .silence }

    /// What it watches.
    package var targetNoun: String {
        switch self {
        case .lag, .lagRecords: "consumer group"
        case .silence, .deadLetters: "topic"
        case .refusals: "application"
        }
    }

    /// The threshold of a rule that names none.
    package var usualThreshold: String {
        switch self {
        case .lag: "5m"
        case .lagRecords: "10000"
        case .silence: "15m"
        case .refusals, .deadLetters: "0"
        }
    }

    /// A value in words.
    package func words(_ value: Int64) -> String {
        switch self {
        case .lag, .silence: value < 1_000 ? "0 seconds" : Wording.duration(milliseconds: value)
        case .lagRecords: Wording.count(value, "record")
        case .refusals: Wording.count(value, "refusal")
        case .deadLetters: Wording.count(value, "dead letter")
        }
    }
}

/// What a rule watches, when it fires, and whom it tells.
package struct AlertTerms: Codable, Hashable, Sendable {
    package let measure: AlertMeasure
    package let target: String
    /// In the measure's unit. The rule fires above it.
    package let threshold: Int64
    package let durationMilliseconds: Int64
    /// The name of a webhook of the team; nil for its people.
    package let webhook: String?

    /// Reads the terms as people write them, and throws `TenancyRefusal.invalid` for a fault.
    ///
    /// - Parameter old: Gives what `edit` leaves out, except for the threshold of another measure.
    package init(_ edit: AlertEdit, after old: AlertTerms? = nil) throws {
        guard let measure = edit.measure ?? old?.measure else {
            throw TenancyRefusal.invalid(field: "measure", "is missing", validValue: "lag")
        }
        self.measure = measure
        target = (edit.target ?? old?.target ?? "").trimmingSpaces
        guard (1...255).contains(target.utf8.count), !target.unicodeScalars.contains(where: { $0.value < 32 }) else {
            throw TenancyRefusal.invalid(
                field: "target", "has to name the \(measure.targetNoun), in one line of at most 255 bytes",
                validValue: "")
        }
        let kept = old?.measure == measure ? old?.thresholdText : nil
        let written = (edit.threshold ?? kept ?? measure.usualThreshold).trimmingSpaces
        if measure.isTime {
            threshold = try Self.time(written, "threshold", from: 1, toDays: 30, example: measure.usualThreshold)
        } else if let count = Int64(written), count >= 0 {
            threshold = count
        } else {
            throw TenancyRefusal.invalid(
                field: "threshold", "has to be a whole number from 0 on", validValue: measure.usualThreshold)
        }
        durationMilliseconds =
            try edit.duration.map { try Self.time($0, "duration", from: 0, toDays: 1, example: "5m") }
            ?? old?.durationMilliseconds ?? 0
        webhook = (edit.webhook ?? old?.webhook).flatMap { $0.isEmpty ? nil : $0 }
    }

    package var thresholdText: String { measure.isTime ? Self.text(of: threshold) : "\(threshold)" }
    package var durationText: String { Self.text(of: durationMilliseconds) }

    /// A clause that holds while the measure is above the threshold.
    package var condition: String {
        let amount = measure.isTime ? thresholdText : measure.words(threshold)
        let excess = threshold == 0 ? nil : "more than \(amount)"
        return switch measure {
        case .lag, .lagRecords: "consumer group '\(target)' is \(excess.map { "\($0) " } ?? "")behind"
        case .silence: "topic '\(target)' has had no record for more than \(amount)"
        case .refusals:
            "the clients of '\(target)' have had \(excess.map { "\($0) in the last minute" } ?? "a refusal in the last five minutes")"
        case .deadLetters: "topic '\(target)' has received \(excess ?? "a dead letter") in the last five minutes"
        }
    }

    private static func time(_ text: String, _ field: String, from seconds: Int64, toDays days: Int64, example: String)
        throws -> Int64
    {
        let milliseconds: Int64
        do {
            milliseconds = text == "0" ? 0 : try DurationText.read(text)
        } catch {
            throw TenancyRefusal.invalid(field: field, "\(error)", validValue: example)
        }
        guard (seconds * 1_000...days * 86_400_000).contains(milliseconds), milliseconds % 1_000 == 0 else {
            throw TenancyRefusal.invalid(
                field: field, "has to be whole seconds from \(seconds)s to \(days)d", validValue: example)
        }
        return milliseconds
    }

    /// Exact, in the largest unit that fits.
    private static func text(of milliseconds: Int64) -> String {
        let units: [(Int64, String)] = [(86_400_000, "d"), (3_600_000, "h"), (60_000, "m")]
        let (length, unit) = units.first { milliseconds > 0 && milliseconds % $0.0 == 0 } ?? (1_000, "s")
        return "\(milliseconds / length)\(unit)"
    }
}
