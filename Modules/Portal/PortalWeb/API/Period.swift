// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Primitives
internal import Tenancy
internal import Usage

extension Call {
    /// The days that the `from` and `to` parameters select.
    func days() throws -> ClosedRange<Day> { try ClosedRange(from: query(.firstDay), to: query(.lastDay)) }

    /// The `month` parameter of the path.
    func month() throws -> Month { try Month.read(path("month")) }
}

extension ClosedRange<Day> {
    /// The UTC days that a period touches, from its ends as people write them.
    ///
    /// - Parameters:
    ///   - from: Nil for the start of the running month, or of the month of an earlier `to`.
    ///   - to: Nil for today. A date includes that day; a time of exactly midnight ends the day before.
    init(from: String?, to: String?) throws {
        let today = Day(.now)
        let (start, end) = (try from.map { try Self.span($0, "from") }, try to.map { try Self.span($0, "to") })
        if let start, let end, start.lowerBound > end.upperBound {
            throw TenancyRefusal.invalid(field: "to", "is before 'from'", validValue: "\(Day(start.lowerBound))")
        }
        let last = end.map { Day($0.upperBound.advanced(byMilliseconds: -1)) } ?? today
        let first = start.map { Day($0.lowerBound) } ?? Swift.min(last, today).month.days.lowerBound
        self = first...Swift.max(first, last)
    }

    /// The first and the last millisecond of a day or month; both are the same for a time.
    private static func span(_ text: String, _ field: String) throws -> ClosedRange<Timestamp> {
        // In a query, a plus sign may stand for a space, or a space for the plus sign of a time zone.
        let words = text.split { $0.isWhitespace || $0 == "+" }.map(String.init)
        var text = words.joined(separator: " ")
        if text.count == 8, Int(text) != nil {
            text = "\(text.prefix(4))-\(text.dropFirst(4).prefix(2))-\(text.suffix(2))"
        }
        if let days = Day(text).map({ $0...$0 }) ?? Month(text)?.days {
            return days.lowerBound.start...days.upperBound.end.advanced(byMilliseconds: -1)
        }
        let zoned = words.dropLast().joined(separator: " ") + "+" + (words.last ?? "")
        guard let time = Int64(text).flatMap(epochTime) ?? (Moment(zoned) ?? Moment(text))?.timestamp else {
            throw TenancyRefusal.invalid(
                field: field, "is not a date, an ISO 8601 time or epoch milliseconds", validValue: "\(Day(.now))")
        }
        return time...time
    }

    /// Ten digits are seconds, since as milliseconds they would be in early 1970. Times after 9999 are clamped.
    private static func epochTime(_ number: Int64) -> Timestamp? {
        guard number >= 0 else { return nil }
        return Timestamp(String(number).count == 10 ? number * 1_000 : Swift.min(number, 253_402_300_799_999))
    }
}

extension Month {
    /// - Throws: `TenancyRefusal.invalid` unless the text is a month such as `2027-12`.
    static func read(_ text: String) throws -> Month {
        guard let month = Month(text.filter { !$0.isWhitespace }) else {
            throw TenancyRefusal.invalid(field: "month", "is not a year and a month", validValue: "\(current)")
        }
        return month
    }
}
