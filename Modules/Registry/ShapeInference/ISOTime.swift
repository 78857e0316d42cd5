// SPDX-License-Identifier: Apache-2.0

package import Primitives
internal import Text

/// A date or a time that a JSON string has in ISO 8601.
package struct ISOTime {
    package enum Kind: Sendable {
        case date
        /// A date and a time of day, without or with an offset from UTC.
        case local, zoned
    }

    private static let dayMicroseconds: Int64 = 86_400_000_000
    /// The years 1 to 9999, beyond which Python has no dates.
    private static let range = -719_162 * dayMicroseconds..<2_932_897 * dayMicroseconds
    /// Where the seventh digit after the point is in `2027-01-05T08:00:00.123456789Z`.
    private static let nanosecondsStart = 26

    package let kind: Kind
    /// Since 1970. A time without an offset counts as UTC.
    package let microseconds: Int64
    /// False if the text has finer digits.
    package let isExact: Bool

    package init?(_ text: String) { self.init(bytes: SharedBytes(text)) }

    package init?(bytes: SharedBytes) {
        guard let parts = TimeText.parts(of: bytes), let date = parts.date else { return nil }
        let clock = (parts.clockNanoseconds ?? 0) / 1_000 - (parts.zoneSeconds ?? 0) * 1_000_000
        microseconds = Int64(date.dayNumber) * Self.dayMicroseconds + clock
        guard Self.range.contains(microseconds) else { return nil }
        kind = parts.clockNanoseconds == nil ? .date : parts.zoneSeconds == nil ? .local : .zoned
        let digits = UInt8(ascii: "0")...UInt8(ascii: "9")
        isExact =
            bytes.count <= Self.nanosecondsStart
            || (20..<bytes.count).prefix { digits.contains(bytes[$0]) }.dropFirst(6)
                .allSatisfy { bytes[$0] == digits.lowerBound }
    }

    /// Since 1970.
    package var day: Int64 { microseconds.floorDivided(by: Self.dayMicroseconds).quotient }
}
