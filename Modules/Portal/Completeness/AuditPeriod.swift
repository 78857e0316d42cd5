// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
package import Primitives
internal import Tenancy
internal import Usage

/// Reads the period of an audit as people type it.
package enum AuditPeriod {
    private static let units: [(words: [String], milliseconds: Int64)] = [
        (["m", "min", "minute", "minutes"], 60_000), (["h", "hour", "hours"], 3_600_000),
        (["d", "day", "days"], Day.milliseconds), (["w", "week", "weeks"], 7 * Day.milliseconds),
    ]

    /// The period from the start of its first hour, cut to the hours whose windows are kept.
    ///
    /// - Parameters:
    ///   - from: Nil for 24 hours before the end.
    ///   - to: Nil for the present.
    package static func times(from: String?, to: String?, at now: Timestamp) throws -> ClosedRange<Timestamp> {
        let end = min(now, try time(to, "to", at: now) ?? now)
        let start = try time(from, "from", at: now) ?? end.advanced(byMilliseconds: -Day.milliseconds)
        guard start <= end else {
            throw TenancyRefusal.invalid(field: "from", "has to be in the past, and before 'to'", validValue: "24h")
        }
        let oldest = now.advanced(byMilliseconds: -WriteWindow.keptMilliseconds)
        guard end >= oldest else {
            throw TenancyRefusal.invalid(field: "to", "has to be within the last 7 days", validValue: "now")
        }
        let first = WriteWindow.hour(of: max(start, oldest))
        // A period that ends at 18:00 does not include the hour that begins then.
        return first...max(first, end.advanced(byMilliseconds: -1))
    }

    private static func time(_ text: String?, _ field: String, at now: Timestamp) throws -> Timestamp? {
        var words = (text ?? "").lowercased().split(whereSeparator: \.isWhitespace)
        if ["ago", "utc"].contains(words.last) { words.removeLast() }
        guard let first = words.first else { return nil }
        if words == ["now"] { return now }
        let joined = words.joined().trimmingPrefix("now").trimmingPrefix("-")
        let digits = joined.prefix(while: \.isNumber)
        if let count = Int32(digits),
            let unit = units.first(where: { $0.words.contains(String(joined.dropFirst(digits.count))) })
        {
            return now.advanced(byMilliseconds: -Int64(count) * unit.milliseconds)
        }
        let named = ["today": Day(now), "yesterday": Day(now).advanced(by: -1)]
        if words.count == 1, let day = named[String(first)] ?? Day(String(first)) {
            return field == "from" ? day.start : day.end
        }
        // The plus sign of a zone arrives as a space unless the client has encoded it.
        let parts = words.flatMap { $0.split(separator: "t") }
        let zone = parts.dropFirst(2).map { $0.first?.isNumber == true ? "+\($0)" : "\($0)" }.joined()
        guard let moment = Moment(parts.prefix(2).joined(separator: "T") + zone) else {
            throw TenancyRefusal.invalid(
                field: field, "has to be a date, a time such as 2027-12-31T18:00, or an age such as 90m, 24h or 7d",
                validValue: "24h")
        }
        return moment.timestamp
    }
}
