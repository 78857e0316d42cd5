// SPDX-License-Identifier: Apache-2.0

/// Counts durations in buckets whose width is at most 1/32 of their lower bound, so that a percentile of any size is at
/// most 3.2 % too high.
package struct LatencyHistogram: Sendable, Equatable {
    /// Each power of two is divided into 2^`stepBits` buckets.
    private static let stepBits = 5
    private static let stepCount = 1 << stepBits

    private var counts: [Int64] = []
    package private(set) var count: Int64 = 0
    package private(set) var minimum: Int64 = .max
    package private(set) var maximum: Int64 = 0
    private var sum: Double = 0

    package init() {}

    package var mean: Int64 { count == 0 ? 0 : Int64(sum / Double(count)) }

    /// - Parameter nanoseconds: A negative value counts as 0, because the clocks of two processes may differ slightly.
    package mutating func add(_ nanoseconds: Int64) {
        let value = max(nanoseconds, 0)
        let index = Self.index(of: value)
        if index >= counts.count { counts += Array(repeating: 0, count: index + 1 - counts.count) }
        counts[index] += 1
        count += 1
        sum += Double(value)
        minimum = min(minimum, value)
        maximum = max(maximum, value)
    }

    package mutating func add(_ other: LatencyHistogram) {
        let missing = other.counts.count - counts.count
        if missing > 0 { counts += Array(repeating: 0, count: missing) }
        for (index, count) in other.counts.enumerated() { counts[index] += count }
        count += other.count
        sum += other.sum
        minimum = min(minimum, other.minimum)
        maximum = max(maximum, other.maximum)
    }

    /// The smallest bound that `fraction` of the durations do not exceed; 0 when there are none.
    package func quantile(_ fraction: Double) -> Int64 {
        precondition((0...1).contains(fraction), "quantile \(fraction)")
        let rank = max(Int64((fraction * Double(count)).rounded(.up)), 1)
        var seen: Int64 = 0
        for (index, count) in counts.enumerated() {
            seen += count
            if seen >= rank { return min(Self.upperBound(of: index), maximum) }
        }
        return maximum
    }

    /// Buckets that are not empty, merged into powers of two: upper bound, inclusive, and count.
    package var octaves: [(upperBound: Int64, count: Int64)] {
        var result: [(upperBound: Int64, count: Int64)] = []
        for begin in stride(from: 0, to: counts.count, by: Self.stepCount) {
            let sum = counts[begin..<min(begin + Self.stepCount, counts.count)].reduce(0, +)
            if sum > 0 || !result.isEmpty {
                result.append((Self.upperBound(of: begin + Self.stepCount - 1), sum))
            }
        }
        return result
    }

    private static func index(of value: Int64) -> Int {
        guard value >= stepCount else { return Int(value) }
        let exponent = Int64.bitWidth - 1 - value.leadingZeroBitCount
        let step = Int(value >> Int64(exponent - stepBits)) & (stepCount - 1)
        return (exponent - stepBits + 1) * stepCount + step
    }

    private static func upperBound(of index: Int) -> Int64 {
        guard index >= stepCount else { return Int64(index) }
        let shift = Int64(index / stepCount - 1)
        let (next, overflow) = Int64(stepCount + index % stepCount + 1).multipliedReportingOverflow(by: 1 << shift)
        return overflow ? .max : next - 1
    }
}
