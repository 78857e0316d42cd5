// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// `retention.ms` as people read and type it: `7 days`, `36 hours`, `for ever`.
public enum RetentionText {
    private static let forEver = "forever"
    private static let yearsMax: Int64 = 100

    /// Exact, in the largest unit up to days that divides the time.
    public static func text(milliseconds: Int64) -> String {
        guard milliseconds >= 0 else { return forEver }
        let units: [DurationText.Unit] = [.day, .hour, .minute, .second]
        let unit = units.first { milliseconds.isMultiple(of: $0.rawValue) } ?? .millisecond
        let count = milliseconds / unit.rawValue
        return "\(count) \(unit)\(count == 1 ? "" : "s")"
    }

    /// Whether a retention is written as one without an end.
    public static func isUnlimited(_ typed: String) -> Bool {
        [forEver, "-1", "−1", "unlimited", "infinite", "indefinite"]
            .contains(typed.lowercased().filter { !$0.isWhitespace })
    }

    /// Reads a duration. A number alone counts days.
    ///
    /// - Returns: Milliseconds; -1 for "for ever".
    public static func milliseconds(_ typed: String) throws(TenancyRefusal) -> Int64 {
        func refusal(_ rule: String, _ valid: String = "") -> TenancyRefusal {
            .invalid(field: "retention.ms", rule, validValue: valid)
        }
        if isUnlimited(typed) { return -1 }
        let tooLong = refusal("is more than \(yearsMax) years", forEver)
        let milliseconds: Int64
        do throws(DurationText.Refusal) {
            milliseconds = try DurationText.read(typed, plainUnit: .day)
        } catch {
            switch error {
            case .ambiguous: throw refusal(error.description)
            case .tooLong: throw tooLong
            case .malformed, .lacksUnit:
                throw refusal("has to be a number with its unit, such as 7 days or 36 hours, or “forever”")
            }
        }
        guard milliseconds <= yearsMax * DurationText.Unit.year.rawValue else { throw tooLong }
        guard milliseconds > 0 else {
            throw refusal("zero would delete records at once: name a time, or write “forever”")
        }
        return milliseconds
    }

    /// Rewrites what a policy says of the setting: `retention.ms is 365d; use 30d or less` gives
    /// `retention is 365 days; use 30 days or less`.
    public static func rewriting(_ message: String) -> String {
        message.replacing("retention.ms", with: "retention").split(separator: " ").map { word in
            let value = word.filter { !";,'".contains($0) }
            guard let milliseconds = value == "-1" ? -1 : DurationText.parse(String(value)) else { return String(word) }
            return String(word.replacing(value, with: text(milliseconds: milliseconds)))
        }.joined(separator: " ")
    }
}
