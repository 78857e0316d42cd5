// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
package import Primitives
internal import Text
package import Usage

/// A time in relative words ("3 hours ago") and in exact form.
package struct TimeText: Sendable {
    package let moment: String
    package let exact: String
    package let ago: String

    package init(_ time: Timestamp, now: Timestamp = .now) {
        moment = Moment(time).text
        let clock = moment.dropFirst(11).prefix(5)
        exact = "\(Words.date(time)), \(clock) UTC"
        let milliseconds = now.rawValue.clampedMinus(time.rawValue)
        ago =
            switch milliseconds {
            case ..<5_000: "just now"
            case ..<(30 * 86_400_000): "\(Wording.duration(milliseconds: milliseconds)) ago"
            default: "on \(Words.date(time))"
            }
    }
}

/// Dates and sentences in words, and the numbers that people type.
package enum Words {
    private static let months = [
        "January", "February", "March", "April", "May", "June", "July", "August", "September", "October", "November",
        "December",
    ]

    /// `24 December 2026`
    package static func date(_ time: Timestamp) -> String {
        let date = CivilTime(secondsSince1970: time.rawValue / 1_000).date
        return "\(date.day) \(months[date.month - 1]) \(date.year)"
    }

    /// `24 Dec`
    package static func day(_ day: Day) -> String { Self.day(day.start) }

    /// `24 Dec`
    package static func day(_ time: Timestamp) -> String {
        let date = CivilTime(secondsSince1970: time.rawValue / 1_000).date
        return "\(date.day) \(months[date.month - 1].prefix(3))"
    }

    /// `December 2026`
    package static func month(_ month: Month) -> String {
        let date = CivilDate(monthNumber: month.number)
        return "\(months[date.month - 1]) \(date.year)"
    }

    /// Reads a number as people type it: `1,240.50`, `1.240,5` or `1 240 EUR`. A mark before exactly three digits
    /// separates thousands, unless the number may have three decimals. Then a point is decimal, and `1,000` is refused.
    ///
    /// - Returns: The number times ten to the power of `digitCount`; nil if it is negative or has more decimals.
    package static func number(_ text: String, digitCount: Int, unit: String) -> Int64? {
        var whole = Substring(text.lowercased().replacing(unit.lowercased(), with: "").filter { !$0.isWhitespace })
        var fraction: Substring = ""
        if let mark = whole.lastIndex(where: ".,".contains) {
            let digits = whole[mark...].dropFirst()
            let isOnlyMark = whole.count(where: ".,'’".contains) == 1
            if digits.count == 3, digitCount >= 3, whole[mark] == ",", isOnlyMark, whole[..<mark] != "0" { return nil }
            if digits.count != 3 || digitCount >= 3 && (whole[mark] == "." || isOnlyMark) {
                guard !digits.isEmpty, !whole[..<mark].contains(whole[mark]) else { return nil }
                (whole, fraction) = (whole[..<mark], digits)
            }
        }
        let groups = whole.split(omittingEmptySubsequences: false, whereSeparator: ".,'’".contains)
        let isGrouped =
            (1...3).contains(groups[0].count) && groups[0].first != "0" && Set(whole.filter { !$0.isNumber }).count == 1
            && groups.dropFirst().allSatisfy { $0.count == 3 }
        let digits = String(groups.joined()) + fraction
        guard groups.count == 1 || isGrouped, fraction.count <= digitCount, !digits.isEmpty,
            digits.allSatisfy(\.isNumber)
        else { return nil }
        return Int64(digits + String(repeating: "0", count: digitCount - fraction.count))
    }

    package static func capitalized(_ text: String) -> String { text.prefix(1).uppercased() + text.dropFirst() }

    /// Turns a refusal's message into a sentence. The pages say "team" where the API says "tenant".
    package static func sentence(_ text: String) -> String {
        let text = text.split(separator: " ", omittingEmptySubsequences: false).map { word in
            ["tenant", "tenants", "tenant's"].contains(word) ? "team" + word.dropFirst(6) : String(word)
        }.joined(separator: " ")
        guard let first = text.first else { return "" }
        let end = ".!?".contains(text.last ?? ".") ? "" : "."
        return first.uppercased() + text.dropFirst() + end
    }
}
