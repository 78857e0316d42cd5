// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Text

/// A date, a time of day, or both.
struct TimeValue {
    /// Where a text marks a year before 1: `0044-03-15 12:00:00 BC`, or `0044-03-15 (BC) 12:00:00`.
    enum Dialect { case postgres, duckDB }

    /// The binary formats count from 2000-01-01.
    private static let epochDay = 10_957
    private static let dayMicroseconds = 86_400_000_000
    private static let offsetSecondsMax = 16 * 3_600 - 1

    private let scalar: PostgresType.Scalar
    /// Days since 1970-01-01. The extremes of `Int` stand for the infinities.
    private var day = 0
    /// Since midnight.
    private var microseconds = 0
    /// East of UTC. Nil if the type has no zone, or if a client has left it to the session's.
    private var offsetSeconds: Int?

    private var hasDate: Bool { scalar != .time && scalar != .timetz }
    private var hasZone: Bool { scalar == .timetz || scalar == .timestamptz }
    private var isInfinite: Bool { day == .max || day == .min }

    /// Reads ISO 8601 as either dialect writes it. As in PostgreSQL, a type without a zone ignores an offset.
    init?(_ scalar: PostgresType.Scalar, text: SharedBytes) {
        self.scalar = scalar
        var scanner = ValueScanner(text)
        if hasDate, text.count <= 9, let sign = ["infinity": Int.max, "-infinity": .min][text.wholeText] {
            day = sign
            return
        }
        var (year, month, dayOfMonth, isBC) = (1970, 1, 1, false)
        if hasDate {
            guard let first = scanner.takeNumber(upTo: 9_999_999), scanner.take("-"),
                let second = scanner.takeNumber(upTo: 12), scanner.take("-"), let third = scanner.takeNumber(upTo: 31)
            else { return nil }
            (year, month, dayOfMonth, isBC) = (first, second, third, scanner.take(word: " (BC)"))
            if !scanner.take("T") { scanner.skipSpaces() }
        }
        var ahead = scanner
        if !hasDate || ahead.takeDigit() != nil {
            guard let time = scanner.takeClockTime(hoursMax: 24), time <= Self.dayMicroseconds else { return nil }
            microseconds = Int(time)
        }
        // pgJDBC writes the era of a date before its offset.
        for _ in 0..<2 {
            scanner.skipSpaces()
            if scanner.take(word: "BC") { isBC = true } else if !takeOffset(&scanner) { return nil }
        }
        guard scanner.isAtEnd, year > 0,
            let date = CivilDate(year: isBC ? 1 - year : year, month: month, day: dayOfMonth)
        else { return nil }
        day = date.dayNumber
        if !hasZone { offsetSeconds = nil }
        if hasDate, scalar != .date, microseconds == Self.dayMicroseconds { (day, microseconds) = (day + 1, 0) }
    }

    /// Returns false for a malformed offset.
    private mutating func takeOffset(_ scanner: inout ValueScanner) -> Bool {
        if scanner.take("Z") { offsetSeconds = 0 }
        guard scanner.next == UInt8(ascii: "+") || scanner.next == UInt8(ascii: "-") else { return true }
        let isWest = scanner.takeSign()
        guard let hours = scanner.takeNumber(upTo: 15),
            let minutes = scanner.take(":") ? scanner.takeNumber(upTo: 59) : 0,
            let seconds = scanner.take(":") ? scanner.takeNumber(upTo: 59) : 0
        else { return false }
        offsetSeconds = (isWest ? -1 : 1) * (hours * 3_600 + minutes * 60 + seconds)
        return true
    }

    /// - Precondition: `binary` has the type's `byteCount`.
    init?(_ scalar: PostgresType.Scalar, binary: SharedBytes) {
        self.scalar = scalar
        if scalar == .date {
            let days: Int32 = binary.loadBigEndian(at: 0)
            day = days == .max ? .max : days == .min ? .min : Int(days) + Self.epochDay
            return
        }
        let count = Int(binary.loadBigEndian(at: 0) as Int64)
        if !hasDate {
            microseconds = count
            // The binary format counts to the west.
            if scalar == .timetz { offsetSeconds = -Int(binary.loadBigEndian(at: 8) as Int32) }
            guard (0...Self.dayMicroseconds).contains(count), abs(offsetSeconds ?? 0) <= Self.offsetSecondsMax else {
                return nil
            }
        } else if count == .max || count == .min {
            day = count
        } else {
            let (days, rest) = Int128(count).floorDivided(by: Int128(Self.dayMicroseconds))
            (day, microseconds) = (Int(days) + Self.epochDay, Int(rest))
            if hasZone { offsetSeconds = 0 }
        }
    }

    func writeText(in dialect: Dialect, to writer: inout ByteWriter) {
        guard !isInfinite else { return writer.writeUTF8(day > 0 ? "infinity" : "-infinity") }
        let date = CivilDate(dayNumber: day)
        let isBC = hasDate && date.year < 1
        if hasDate {
            writer.writeDecimal(isBC ? 1 - date.year : date.year, digitCountMin: 4)
            writer.write("-")
            writer.writeDecimal(date.month, digitCountMin: 2)
            writer.write("-")
            writer.writeDecimal(date.day, digitCountMin: 2)
            if isBC, dialect == .duckDB { writer.writeUTF8(" (BC)") }
            if scalar != .date { writer.write(" ") }
        }
        if scalar != .date { writer.writeClockTime(UInt(microseconds)) }
        if let offsetSeconds {
            let seconds = abs(offsetSeconds)
            writer.write(offsetSeconds < 0 ? "-" : "+")
            writer.writeDecimal(seconds / 3_600, digitCountMin: 2)
            if seconds % 3_600 > 0 { writer.writeSexagesimal(seconds / 60 % 60) }
            if seconds % 60 > 0 { writer.writeSexagesimal(seconds % 60) }
        }
        if isBC, dialect == .postgres { writer.writeUTF8(" BC") }
    }

    func writeBinary(to writer: inout ByteWriter) throws(PostgresError) {
        func write<Count: FixedWidthInteger>(_ type: Count.Type, perDay: Int, plus rest: Int) throws(PostgresError) {
            guard !isInfinite else { return writer.writeInteger(day > 0 ? Count.max : Count.min) }
            guard let count = Count(exactly: Int128(day - Self.epochDay) * Int128(perDay) + Int128(rest)),
                count != .min, count != .max
            else {
                throw PostgresError(
                    .datetimeFieldOverflow, "a \(scalar) is beyond the range of PostgreSQL's binary format",
                    hint: "Cast the column to VARCHAR.")
            }
            writer.writeInteger(count)
        }
        if scalar == .date { return try write(Int32.self, perDay: 1, plus: 0) }
        let offset = offsetSeconds ?? 0
        if hasDate {
            return try write(Int64.self, perDay: Self.dayMicroseconds, plus: microseconds - offset * 1_000_000)
        }
        writer.writeInt64(Int64(microseconds))
        if scalar == .timetz { writer.writeInt32(Int32(-offset)) }
    }
}

extension ValueScanner {
    /// Reads `04:05`, `04:05:06` or `04:05:06.789` as microseconds.
    mutating func takeClockTime(hoursMax: Int) -> Int128? {
        guard let hours = takeNumber(upTo: hoursMax), take(":"), let minutes = takeNumber(upTo: 59),
            let seconds = take(":") ? takeNumber(upTo: 59) : 0, let fraction = takeMicroseconds()
        else { return nil }
        return Int128(hours) * 3_600_000_000 + Int128((minutes * 60 + seconds) * 1_000_000 + fraction)
    }
}

extension ByteWriter {
    mutating func writeClockTime(_ microseconds: UInt) {
        let seconds = Int(microseconds / 1_000_000)
        var fraction = Int(microseconds % 1_000_000)
        writeDecimal(seconds / 3_600, digitCountMin: 2)
        writeSexagesimal(seconds / 60 % 60)
        writeSexagesimal(seconds % 60)
        guard fraction > 0 else { return }
        var digitCount = 6
        while fraction % 10 == 0 { (fraction, digitCount) = (fraction / 10, digitCount - 1) }
        write(".")
        writeDecimal(fraction, digitCountMin: digitCount)
    }

    fileprivate mutating func writeSexagesimal(_ number: Int) {
        write(":")
        writeDecimal(number, digitCountMin: 2)
    }
}
