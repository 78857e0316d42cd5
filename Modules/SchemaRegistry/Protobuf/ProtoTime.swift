// SPDX-License-Identifier: Apache-2.0

/// Times as text (RFC 3339) and as seconds since 1970.
enum ProtoTime {
    /// The years 1 to 9999.
    static let timestamps: ClosedRange<Int64> = -62_135_596_800...253_402_300_799
    /// 10,000 years in both directions.
    static let durations: ClosedRange<Int64> = -315_576_000_000...315_576_000_000

    static func timestamp(seconds: Int64, nanoseconds: Int64) -> String? {
        guard timestamps.contains(seconds), (0..<1_000_000_000).contains(nanoseconds) else { return nil }
        let day = Int((seconds - timestamps.lowerBound) / 86_400)
        let second = Int((seconds - timestamps.lowerBound) % 86_400)
        let date = date(ofDay: day)
        let time = [second / 3600, second / 60 % 60, second % 60].map { padded($0, to: 2) }.joined(separator: ":")
        return "\(padded(date.year, to: 4))-\(padded(date.month, to: 2))-\(padded(date.day, to: 2))"
            + "T\(time)\(fraction(nanoseconds))Z"
    }

    static func duration(seconds: Int64, nanoseconds: Int64) -> String? {
        guard durations.contains(seconds), (-999_999_999...999_999_999).contains(nanoseconds),
            seconds.signum() * nanoseconds.signum() >= 0
        else { return nil }
        return
            "\(seconds < 0 || nanoseconds < 0 ? "-" : "")\(seconds.magnitude)\(fraction(Int64(nanoseconds.magnitude)))s"
    }

    /// Reads a time with `Z` or an offset in hours and minutes.
    static func timestamp(_ text: String) -> (seconds: Int64, nanoseconds: Int64)? {
        let bytes = Array(text.utf8)
        func number(_ range: Range<Int>) -> Int? { digits(bytes, range) }
        guard bytes.count >= 20, let year = number(0..<4), let month = number(5..<7), let day = number(8..<10),
            let hour = number(11..<13), let minute = number(14..<16), let second = number(17..<19),
            [4, 7, 10, 13, 16].map({ bytes[$0] }) == Array("--T::".utf8), year > 0, (1...12).contains(month),
            (1...dayCount(ofMonth: month, year)).contains(day), hour < 24, minute < 60, second < 60
        else { return nil }
        var rest = bytes[19...]
        var nanoseconds: Int64 = 0
        if rest.first == UInt8(ascii: ".") {
            let fraction = rest.dropFirst().prefix { (0x30...0x39).contains($0) }
            guard let value = Self.nanoseconds(fraction) else { return nil }
            nanoseconds = value
            rest = rest[fraction.endIndex...]
        }
        guard let offset = offset(Array(rest)) else { return nil }
        let seconds =
            timestamps.lowerBound + Int64(Self.day(year, month, day)) * 86_400
            + Int64(hour * 3600 + minute * 60 + second - offset)
        return timestamps.contains(seconds) ? (seconds, nanoseconds) : nil
    }

    /// Reads a number of seconds followed by `s`.
    static func duration(_ text: String) -> (seconds: Int64, nanoseconds: Int64)? {
        guard text.utf8.last == UInt8(ascii: "s") else { return nil }
        let isNegative = text.hasPrefix("-")
        let parts = text.utf8.dropFirst(isNegative ? 1 : 0).dropLast().split(
            separator: UInt8(ascii: "."), maxSplits: 1, omittingEmptySubsequences: false)
        let whole = Array(parts[0])
        guard let seconds = digits(whole, whole.indices), durations.contains(Int64(seconds)),
            let nanoseconds = parts.count == 1 ? 0 : Self.nanoseconds(parts[1])
        else { return nil }
        return isNegative ? (-Int64(seconds), -nanoseconds) : (Int64(seconds), nanoseconds)
    }

    // MARK: Parts

    /// The number that at most 18 digits make.
    private static func digits(_ bytes: [UInt8], _ range: Range<Int>) -> Int? {
        guard (1...18).contains(range.count) else { return nil }
        var value = 0
        for byte in bytes[range] {
            guard (0x30...0x39).contains(byte) else { return nil }
            value = value * 10 + Int(byte - 0x30)
        }
        return value
    }

    private static func nanoseconds(_ fraction: some Collection<UInt8>) -> Int64? {
        guard (1...9).contains(fraction.count) else { return nil }
        let padded = Array(fraction) + repeatElement(0x30, count: 9 - fraction.count)
        return digits(padded, 0..<9).map(Int64.init)
    }

    /// Seconds east of Greenwich.
    static func offset(_ bytes: [UInt8]) -> Int? {
        if bytes == [UInt8(ascii: "Z")] { return 0 }
        guard bytes.count == 6, bytes[3] == UInt8(ascii: ":"), let hours = digits(bytes, 1..<3), hours < 24,
            let minutes = digits(bytes, 4..<6), minutes < 60
        else { return nil }
        switch bytes[0] {
        case UInt8(ascii: "+"): return hours * 3600 + minutes * 60
        case UInt8(ascii: "-"): return -hours * 3600 - minutes * 60
        default: return nil
        }
    }

    /// Nothing, or 3, 6 or 9 digits behind a point.
    private static func fraction(_ nanoseconds: Int64) -> String {
        if nanoseconds == 0 { return "" }
        if nanoseconds % 1_000_000 == 0 { return ".\(padded(Int(nanoseconds / 1_000_000), to: 3))" }
        if nanoseconds % 1000 == 0 { return ".\(padded(Int(nanoseconds / 1000), to: 6))" }
        return ".\(padded(Int(nanoseconds), to: 9))"
    }

    private static func padded(_ number: Int, to digitCount: Int) -> String {
        let digits = String(number)
        return String(repeating: "0", count: max(0, digitCount - digits.count)) + digits
    }

    private static func isLeap(_ year: Int) -> Bool { year % 4 == 0 && (year % 100 != 0 || year % 400 == 0) }

    private static func dayCount(ofMonth month: Int, _ year: Int) -> Int {
        [31, isLeap(year) ? 29 : 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31][month - 1]
    }

    /// Days from the first of January of the year 1.
    static func day(_ year: Int, _ month: Int, _ day: Int) -> Int {
        let before = year - 1
        return before * 365 + before / 4 - before / 100 + before / 400
            + (1..<month).reduce(0) { $0 + dayCount(ofMonth: $1, year) } + day - 1
    }

    static func date(ofDay day: Int) -> (year: Int, month: Int, day: Int) {
        // 400 years have 146,097 days; the guess is at most one year too late.
        var year = day * 400 / 146_097 + 1
        if Self.day(year, 1, 1) > day { year -= 1 } else if Self.day(year + 1, 1, 1) <= day { year += 1 }
        var rest = day - Self.day(year, 1, 1)
        var month = 1
        while rest >= dayCount(ofMonth: month, year) {
            rest -= dayCount(ofMonth: month, year)
            month += 1
        }
        return (year, month, rest + 1)
    }
}
