// SPDX-License-Identifier: Apache-2.0

package import Primitives
internal import Text

/// An operator's acceptance of one finding of the doctor, until a time.
///
/// It is stored as `v1|CHECK|SUBJECT|SEVERITY|UNTIL|REASON`, an element of a cluster-wide list.
/// - SeeAlso: docs/reference/generated/doctor.md
package struct AcknowledgedFinding: Hashable, Sendable {
    /// In ascending order.
    package enum Severity: String, CaseIterable, Sendable {
        case warning, error, critical
    }

    package static let settingName = BrokerSetting.acknowledgedFindings.name
    /// These two keep the setting below the 32 KiB that a string of Kafka's protocol can have.
    package static let countMax = 50
    package static let byteCountMax = 600
    /// A year, with room for a leap day and the rest of the last day.
    private static let millisecondsMax: Int64 = 367 * 86_400_000
    private static let escapes = [("%", "%25"), (",", "%2C"), ("|", "%7C")]

    package let check: String
    package let subject: String
    /// The worst severity that it covers.
    package let severity: Severity
    package let until: Timestamp
    package let reason: String

    package init(check: String, subject: String, severity: Severity, until: Timestamp, reason: String) {
        self.check = check
        self.subject = subject
        self.severity = severity
        self.until = until
        self.reason = reason.trimmingSpaces
    }

    /// Accepts only the spelling of `text`, so that subtracting `text` from the list removes the element.
    package init?(_ element: String) {
        guard element.utf8.count <= Self.byteCountMax else { return nil }
        let parts = element.split(separator: "|").map { part in
            Self.escapes.reversed().reduce(String(part)) { $0.replacing($1.1, with: $1.0) }
        }
        guard parts.count == 6, let severity = Severity(rawValue: parts[3]), let until = Int64(parts[4]) else {
            return nil
        }
        self.init(check: parts[1], subject: parts[2], severity: severity, until: Timestamp(until), reason: parts[5])
        guard text == element else { return nil }
    }

    package static func list(_ setting: String?) -> [Self] { [String].split(setting ?? "").compactMap { Self($0) } }

    package var text: String {
        let parts = ["v1", check, subject, severity.rawValue, "\(until.rawValue)", reason]
        return parts.map { part in Self.escapes.reduce(part) { $0.replacing($1.0, with: $1.1) } }.joined(separator: "|")
    }

    /// An end that is more than a year away does not count, so that no finding is accepted forever.
    package func isInForce(at now: Timestamp) -> Bool {
        now <= until && until <= now.advanced(byMilliseconds: Self.millisecondsMax)
    }
}
