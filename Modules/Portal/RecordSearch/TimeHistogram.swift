// SPDX-License-Identifier: Apache-2.0

package import Primitives
internal import Text

/// How many records lie in each step of time. The steps are round, and grow so that there are never too many.
package struct TimeHistogram: Equatable, Sendable {
    package static let stepCountMax = 72
    /// Each length divides the next, so that steps can be merged without the records. The last spans all times.
    private static let stepMilliseconds: [Int64] =
        [1, 5, 15, 30, 60, 300, 900, 1_800, 3_600, 10_800, 21_600, 43_200].map { $0 * 1_000 }
        + (0...16).map { 86_400_000 << $0 }
    /// Producers can set any timestamp. One outside of the years 1970 to 9999 counts at that end.
    private static let times: ClosedRange<Int64> = 0...253_402_300_799_999

    private var level = 0
    /// The number of the first step since 1970.
    private var first: Int64 = 0
    package private(set) var counts: [Int64] = []

    package init() {}

    package var total: Int64 { counts.reduce(0, +) }

    /// The first and the last millisecond of each step.
    package var steps: [ClosedRange<Timestamp>] {
        (first..<first + Int64(counts.count)).map { Timestamp($0 * length)...Timestamp(($0 + 1) * length - 1) }
    }

    private var length: Int64 { Self.stepMilliseconds[level] }

    /// With a count of 0, this only makes the histogram reach the time.
    package mutating func add(_ count: Int64, at timestamp: Timestamp) {
        let time = min(max(timestamp.rawValue, Self.times.lowerBound), Self.times.upperBound)
        if counts.isEmpty { first = time / length }
        while max(time / length, first + Int64(counts.count) - 1) - min(time / length, first) >= Self.stepCountMax {
            lengthenSteps()
        }
        let step = time / length
        if step < first {
            counts.insert(contentsOf: repeatElement(0, count: Int(first - step)), at: 0)
            first = step
        }
        while first + Int64(counts.count) <= step { counts.append(0) }
        counts[Int(step - first)] += count
    }

    /// The histogram from its first record on.
    package var trimmed: TimeHistogram {
        var trimmed = self
        let emptyCount = counts.prefix { $0 == 0 }.count
        trimmed.counts.removeFirst(emptyCount)
        trimmed.first += Int64(emptyCount)
        return trimmed
    }

    /// Merges steps until there are at most so many, which must be at least two.
    package mutating func limitSteps(to countMax: Int) {
        precondition(countMax >= 2, "two times can lie in two steps of any length")
        while counts.count > countMax, level + 1 < Self.stepMilliseconds.count { lengthenSteps() }
    }

    private mutating func lengthenSteps() {
        let factor = Self.stepMilliseconds[level + 1] / length
        var merged: [Int64] = []
        for (step, count) in zip(first..., counts) {
            if merged.isEmpty || step % factor == 0 { merged.append(0) }
            merged[merged.count - 1] += count
        }
        counts = merged
        first /= factor
        level += 1
    }
}

/// A long search carries its histogram from one address to the next.
extension TimeHistogram: LosslessStringConvertible {
    package init?(_ text: String) {
        let parts = text.split(separator: ".", maxSplits: Self.stepCountMax + 1)
        let numbers = parts.compactMap { Int64($0) }.filter { (0..<1 << 50).contains($0) }
        guard numbers.count == parts.count, numbers.count >= 2, numbers[0] < Self.stepMilliseconds.count else {
            return nil
        }
        level = Int(numbers[0])
        first = numbers[1]
        counts = Array(numbers.dropFirst(2))
        guard first + Int64(counts.count) - 1 <= Self.times.upperBound / length else { return nil }
    }

    package var description: String { ([Int64(level), first] + counts).map(String.init).joined(separator: ".") }
}
