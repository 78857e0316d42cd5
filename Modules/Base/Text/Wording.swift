// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// Numbers, sizes and durations as people read them, whatever the locale. Programs get plain numbers in the base unit.
public enum Wording {
    // MARK: Numbers

    /// `1,234,567`
    public static func grouped(_ number: some BinaryInteger) -> String {
        var digits = Array(String(number.magnitude))
        for place in stride(from: digits.count - 3, to: 0, by: -3) { digits.insert(",", at: place) }
        return (number < 0 ? "-" : "") + String(digits)
    }

    /// `1 topic`, `1,240 topics`
    ///
    /// - Parameter plural: For a noun that does not just take an s.
    public static func count(_ number: some BinaryInteger, _ noun: String, plural: String? = nil) -> String {
        "\(grouped(number)) \(form(for: number, noun, plural: plural))"
    }

    /// The word that agrees with a number, without the number: `topic` or `topics`, `is` or `are`.
    public static func form(for number: some BinaryInteger, _ singular: String, plural: String? = nil) -> String {
        number == 1 ? singular : plural ?? "\(singular)s"
    }

    /// `digits` digits behind the point, rounded half away from zero.
    public static func fixed(_ value: Double, digits: Int) -> String {
        let scale = (0..<digits).reduce(1.0) { scale, _ in scale * 10 }
        let scaled = (value * scale).rounded()
        guard scaled.magnitude < 1e18 else { return Int64(exactly: value.rounded()).map { "\($0)" } ?? "\(value)" }
        let (whole, fraction) = Int64(scaled.magnitude).quotientAndRemainder(dividingBy: Int64(scale))
        return (scaled < 0 ? "-" : "") + "\(whole)" + (digits > 0 ? ".\(fraction.zeroPadded(to: digits))" : "")
    }

    /// Three significant digits, at most two behind the point.
    public static func significant(_ value: Double) -> String {
        fixed(value, digits: value < 9.995 ? 2 : value < 99.95 ? 1 : 0)
    }

    // MARK: Sizes

    /// `999 B`, `1.0 KiB`, `12 MiB`: powers of 1024, as settings count.
    public static func bytes(_ count: Int64) -> String {
        guard count.magnitude >= 1024 else { return "\(count) B" }
        let (number, unit) = scaled(count, by: 1024, units: ["KiB", "MiB", "GiB", "TiB", "PiB", "EiB"])
        return "\(number) \(unit)"
    }

    /// `999 B`, `1 kB`, `1.2 GB`: powers of 1000, as the portal's pages count.
    public static func decimalBytes(_ count: Int64) -> String {
        guard count.magnitude >= 1000 else { return "\(count) B" }
        let (number, unit) = scaled(count, by: 1000, units: ["kB", "MB", "GB", "TB", "PB", "EB"])
        return "\(number.dropLast(number.hasSuffix(".0") ? 2 : 0)) \(unit)"
    }

    /// The number has one digit behind the point if it is below ten.
    private static func scaled(_ count: Int64, by base: Double, units: [String]) -> (number: String, unit: String) {
        var (value, index) = (Double(count) / base, 0)
        // What rounds up to the base belongs to the next unit.
        while value.magnitude >= base - 0.5, index + 1 < units.count { (value, index) = (value / base, index + 1) }
        return (fixed(value, digits: value.magnitude < 9.95 ? 1 : 0), units[index])
    }

    // MARK: Durations

    /// `3 hours`, for sentences. It has the largest unit that fits at least twice or exactly once, and is rounded down,
    /// but not below one second.
    public static func duration(milliseconds: Int64) -> String {
        let units = [(Milliseconds.day, "day"), (Milliseconds.hour, "hour"), (Milliseconds.minute, "minute")]
        let (length, name) =
            units.first { milliseconds >= 2 * $0.0 || milliseconds == $0.0 } ?? (Milliseconds.second, "second")
        return count(max(1, milliseconds / length), name)
    }

    /// `850 ms`, `12.3 s`, `4m 05s`, `3h 12m`, `2d 04h`, for tables.
    public static func compactDuration(milliseconds: Int64) -> String {
        if milliseconds < 0 { return "-" + compactDuration(milliseconds: Int64(clamping: milliseconds.magnitude)) }
        let seconds = milliseconds / 1000
        let (minutes, hours) = (seconds / 60, seconds / 3600)
        if seconds < 1 { return "\(milliseconds) ms" }
        if minutes < 1 { return "\(fixed(Double(milliseconds) / 1000, digits: 1)) s" }
        if hours < 1 { return "\(minutes)m \((seconds % 60).zeroPadded(to: 2))s" }
        if hours < 24 { return "\(hours)h \((minutes % 60).zeroPadded(to: 2))m" }
        return "\(hours / 24)d \((hours % 24).zeroPadded(to: 2))h"
    }

    /// `850 ns`, `12.3 µs`, `1.05 ms`, `2.50 s`, for measurements.
    public static func compactDuration(nanoseconds: Int64) -> String {
        let value = Double(nanoseconds)
        switch nanoseconds {
        case ..<1000: return "\(nanoseconds) ns"
        case ..<1_000_000: return "\(significant(value / 1000)) µs"
        case ..<1_000_000_000: return "\(significant(value / 1_000_000)) ms"
        default: return "\(significant(value / 1_000_000_000)) s"
        }
    }
}
