// SPDX-License-Identifier: Apache-2.0

internal import Text

/// How a chart writes its values.
package struct ChartUnit: Sendable {
    package static let number = ChartUnit(words: { decimal($0) }, brief: { brief($0) })
    package static let count = ChartUnit(whole: { Wording.grouped($0) }, brief: { brief(Double($0)) })
    package static let records = ChartUnit(whole: { Wording.count($0, "record") }, brief: { brief(Double($0)) })
    package static let bytes = ChartUnit(whole: { Wording.decimalBytes($0) })
    package static let milliseconds = ChartUnit(words: { "\(decimal($0)) ms" }, brief: { "\(brief($0)) ms" })
    package static let percent = ChartUnit(words: { "\(decimal($0)) %" }, brief: { "\(brief($0)) %" })
    package static let recordsPerSecond = ChartUnit(
        words: { Throughput(perSecond: $0).text(of: "records") }, brief: { "\(brief($0))/s" })
    package static let bytesPerSecond = ChartUnit(
        stepMin: 1, words: { Throughput(perSecond: $0).byteText }, brief: { Throughput(perSecond: $0).byteText })

    /// The levels of the axis are 1, 2, 5, 10, 20 or more times this far apart.
    let stepMin: Double
    let words: @Sendable (Double) -> String
    /// For the levels of the axis, which are round.
    let brief: @Sendable (Double) -> String

    private init(
        stepMin: Double = 1e-6, words: @escaping @Sendable (Double) -> String,
        brief: @escaping @Sendable (Double) -> String
    ) {
        (self.stepMin, self.words, self.brief) = (stepMin, words, brief)
    }

    /// A unit of whole numbers, such as an amount of money in its smallest part.
    ///
    /// - Parameter brief: Writes a level of the axis; nil to write it like any other value.
    package init(whole words: @escaping @Sendable (Int64) -> String, brief: (@Sendable (Int64) -> String)? = nil) {
        let brief = brief ?? words
        self.init(stepMin: 1, words: { words(Self.whole($0)) }, brief: { brief(Self.whole($0)) })
    }

    /// Durations in seconds, on an axis of whole days, hours or minutes.
    package static func seconds(upTo most: Int64) -> ChartUnit {
        let units: [(seconds: Double, name: String)] = [(86_400, "d"), (3_600, "h"), (60, "min")]
        let unit = units.first { Double(most) >= 2 * $0.seconds } ?? (1, "s")
        return ChartUnit(
            stepMin: unit.seconds, words: { Wording.duration(milliseconds: whole($0 * 1_000)) },
            brief: { "\(decimal($0 / unit.seconds)) \(unit.name)" })
    }

    private static func whole(_ value: Double) -> Int64 {
        Int64(exactly: value.rounded()) ?? (value < 0 ? -.max : .max)
    }

    /// `1,240`, `85.12` or `0.004`: at most two decimals, or three digits of a value below 1.
    private static func decimal(_ value: Double) -> String {
        let size = abs(value)
        guard size == 0 || (1e-6..<1e15).contains(size) else { return "\(value)" }
        var (decimalCount, scale): (Int, Int64) = (2, 100)
        while size > 0, size * Double(scale) < 100 {
            decimalCount += 1
            scale *= 10
        }
        let (integer, rest) = whole(size * Double(scale)).quotientAndRemainder(dividingBy: scale)
        var fraction = String(scale + rest).suffix(decimalCount)
        while fraction.last == "0" { fraction.removeLast() }
        return (value < 0 ? "−" : "") + Wording.grouped(integer) + (fraction.isEmpty ? "" : ".\(fraction)")
    }

    /// `2k`, `1.5M`
    private static func brief(_ value: Double) -> String {
        let units: [(size: Double, letter: String)] = [(1e12, "T"), (1e9, "G"), (1e6, "M"), (1e3, "k")]
        guard abs(value) < 1e15, let unit = units.first(where: { abs(value) >= $0.size }) else { return decimal(value) }
        return decimal(value / unit.size) + unit.letter
    }
}
