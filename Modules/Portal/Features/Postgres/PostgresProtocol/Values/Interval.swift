// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Text

/// A value of the type `interval`. Both systems keep its three parts apart, each with a sign of its own.
struct Interval {
    private let months: Int32
    private let days: Int32
    private let microseconds: Int64

    var duckDBText: String { "\(months) months \(days) days \(microseconds) microseconds" }

    /// Reads amounts with units and a time of the clock, as in `1 year 2 mons -3 days +04:05:06`.
    init?(text: SharedBytes) {
        var scanner = ValueScanner(text)
        var (months, days, microseconds): (Int128, Int128, Int128) = (0, 0, 0)
        repeat {
            let sign: Int128 = scanner.takeSign() ? -1 : 1
            var clock = scanner
            if let time = clock.takeClockTime(hoursMax: .max) {
                (scanner, microseconds) = (clock, microseconds + sign * time)
            } else {
                guard let whole = scanner.takeNumber(upTo: .max), let fraction = scanner.takeMicroseconds() else {
                    return nil
                }
                scanner.skipSpaces()
                let word = scanner.take { (UInt8(ascii: "a")...UInt8(ascii: "z")).contains($0) }
                let unit = word.wholeText[...]
                let amount = sign * Int128(whole)
                switch (unit.last == "s" ? unit.dropLast() : unit, fraction) {
                case ("year", 0): months += 12 * amount
                case ("mon", 0), ("month", 0): months += amount
                case ("week", 0): days += 7 * amount
                case ("day", 0): days += amount
                case ("hour", 0): microseconds += 3_600_000_000 * amount
                case ("min", 0), ("minute", 0): microseconds += 60_000_000 * amount
                case ("sec", _), ("second", _): microseconds += 1_000_000 * amount + sign * Int128(fraction)
                case ("millisecond", 0): microseconds += 1_000 * amount
                case ("microsecond", 0): microseconds += amount
                default: return nil
                }
            }
            scanner.skipSpaces()
        } while !scanner.isAtEnd
        guard let months = Int32(exactly: months), let days = Int32(exactly: days),
            let microseconds = Int64(exactly: microseconds)
        else { return nil }
        (self.months, self.days, self.microseconds) = (months, days, microseconds)
    }

    /// - Precondition: `binary` has 16 bytes.
    init(binary: SharedBytes) {
        microseconds = binary.loadBigEndian(at: 0)
        days = binary.loadBigEndian(at: 8)
        months = binary.loadBigEndian(at: 12)
    }

    /// The style `postgres`, in which a positive part that follows a negative one has a plus sign.
    func writeText(to writer: inout ByteWriter) {
        var separator = ""
        for (amount, unit) in [(months / 12, "year"), (months % 12, "mon"), (days, "day")] where amount != 0 {
            writer.writeUTF8("\(amount < 0 ? separator.prefix(1) : separator[...])\(amount) \(unit)")
            if amount != 1 { writer.write("s") }
            separator = amount < 0 ? " +" : " "
        }
        guard microseconds != 0 || separator.isEmpty else { return }
        writer.writeUTF8(microseconds < 0 ? "\(separator.prefix(1))-" : separator)
        writer.writeClockTime(UInt(microseconds.magnitude))
    }

    func writeBinary(to writer: inout ByteWriter) {
        writer.writeInt64(microseconds)
        writer.writeInt32(days)
        writer.writeInt32(months)
    }
}
