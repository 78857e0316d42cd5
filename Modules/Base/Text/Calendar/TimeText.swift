// SPDX-License-Identifier: Apache-2.0

package import Primitives

/// Points in time as ISO 8601 writes them.
package enum TimeText {
    /// Reads `2026-03-01`, `2026-03-01T12:30`, `2026-03-01T12:30:05.250` with `Z`, `+02:00`, `+0200` or nothing behind,
    /// which means UTC; a space may stand for the `T`.
    ///
    /// - Returns: nil for anything else, a day that is not in the calendar included.
    package static func parse(_ text: String) -> Timestamp? {
        guard let parts = parts(of: text), let date = parts.date else { return nil }
        let seconds = Int64(date.dayNumber) * 86_400 - (parts.zoneSeconds ?? 0)
        return Timestamp(seconds * 1000 + (parts.clockNanoseconds ?? 0) / 1_000_000)
    }

    /// What a text says about a time. It has a date, a time of day, or both.
    package struct Parts: Sendable {
        package var date: CivilDate?
        /// Since midnight.
        package var clockNanoseconds: Int64?
        /// How far the zone's clocks are ahead of UTC.
        package var zoneSeconds: Int64?
    }

    /// Reads what `parse` reads, and also a time of day alone. Digits finer than nanoseconds are dropped.
    package static func parts(of text: String) -> Parts? {
        var text = text
        // Proof: the bytes without an owner do not leave this closure.
        return text.withUTF8 { parts(of: unsafe SharedBytes(base: $0.baseAddress, count: $0.count, owner: nil)) }
    }

    package static func parts(of bytes: SharedBytes) -> Parts? {
        var (scanner, parts) = (Scanner(bytes), Parts())
        if bytes.count < 3 || bytes[2] != UInt8(ascii: ":") {
            guard let year = scanner.digits(4), scanner.skip("-"), let month = scanner.digits(2), scanner.skip("-"),
                let day = scanner.digits(2), let date = CivilDate(year: Int(year), month: Int(month), day: Int(day))
            else { return nil }
            parts.date = date
            if scanner.isAtEnd { return parts }
            guard scanner.skip("T") || scanner.skip("t") || scanner.skip(" ") else { return nil }
        }
        guard let clock = clock(&scanner) else { return nil }
        parts.clockNanoseconds = clock
        if scanner.isAtEnd { return parts }
        parts.zoneSeconds = zone(&scanner)
        return parts.zoneSeconds != nil && scanner.isAtEnd ? parts : nil
    }

    /// `2026-03-01T12:30:05.250Z`; `-` for no time.
    package static func format(_ timestamp: Timestamp) -> String {
        // A time that lies 100 million days from 1970 is a marker, such as the largest integer.
        guard timestamp != .none, timestamp.rawValue.magnitude < 86_400_000 * 100_000_000 else { return "-" }
        let (seconds, milliseconds) = timestamp.rawValue.floorDivided(by: 1000)
        return "\(CivilTime(secondsSince1970: seconds)).\(milliseconds.zeroPadded(to: 3))Z"
    }

    /// Nanoseconds since midnight.
    private static func clock(_ scanner: inout Scanner) -> Int64? {
        guard let hour = scanner.digits(2), hour < 24, scanner.skip(":"), let minute = scanner.digits(2), minute < 60
        else { return nil }
        let minutes = (hour * 60 + minute) * 60_000_000_000
        guard scanner.skip(":") else { return minutes }
        guard let second = scanner.digits(2), second < 60 else { return nil }
        guard scanner.skip(".") || scanner.skip(",") else { return minutes + second * 1_000_000_000 }
        guard let fraction = scanner.fraction() else { return nil }
        return minutes + second * 1_000_000_000 + fraction
    }

    /// Seconds that the zone's clocks are ahead of UTC.
    private static func zone(_ scanner: inout Scanner) -> Int64? {
        if scanner.skip("Z") || scanner.skip("z") { return 0 }
        let sign: Int64
        if scanner.skip("+") { sign = 1 } else if scanner.skip("-") { sign = -1 } else { return nil }
        guard let hour = scanner.digits(2), hour < 24 else { return nil }
        _ = scanner.skip(":")
        guard let minute = scanner.isAtEnd ? 0 : scanner.digits(2), minute < 60 else { return nil }
        return sign * (hour * 60 + minute) * 60
    }

    /// Scans a text from left to right.
    private struct Scanner {
        private let bytes: SharedBytes
        private var position = 0

        init(_ bytes: SharedBytes) { self.bytes = bytes }

        var isAtEnd: Bool { position == bytes.count }

        @inline(__always)
        mutating func skip(_ character: Unicode.Scalar) -> Bool {
            guard position < bytes.count, bytes[position] == UInt8(ascii: character) else { return false }
            position += 1
            return true
        }

        @inline(__always)
        mutating func digits(_ count: Int) -> Int64? {
            guard count <= bytes.count - position else { return nil }
            var value: Int64 = 0
            for index in position..<position + count {
                guard case let digit = bytes[index] &- 0x30, digit < 10 else { return nil }
                value = value * 10 + Int64(digit)
            }
            position += count
            return value
        }

        /// Nanoseconds from one or more digits; what is finer is dropped.
        mutating func fraction() -> Int64? {
            var value: Int64 = 0
            var count = 0
            while let digit = digits(1) {
                if count < 9 { value = value * 10 + digit }
                count += 1
            }
            guard count > 0 else { return nil }
            return (count..<max(count, 9)).reduce(value) { value, _ in value * 10 }
        }
    }
}
