// SPDX-License-Identifier: Apache-2.0

package import Primitives

/// The bounds of the rows that erasures have taken from one partition.
///
/// A restored cluster may have forgotten an order, and have those records again. They must not pass for new ones.
package struct ErasedSpan: Equatable, Sendable {
    private var offsets, times: ClosedRange<Int64>

    init(_ offset: Offset, at time: Timestamp, joining other: ErasedSpan?) {
        func widened(_ range: ClosedRange<Int64>?, to number: Int64) -> ClosedRange<Int64> {
            min(range?.lowerBound ?? number, number)...max(range?.upperBound ?? number, number)
        }
        offsets = widened(other?.offsets, to: offset.rawValue)
        times = widened(other?.times, to: time.rawValue)
    }

    init?(_ text: Substring) {
        let numbers = text.split(separator: " ").compactMap { Int64($0) }
        guard numbers.count == 4, numbers[0] <= numbers[1], numbers[2] <= numbers[3] else { return nil }
        offsets = numbers[0]...numbers[1]
        times = numbers[2]...numbers[3]
    }

    var text: String { "\(offsets.lowerBound) \(offsets.upperBound) \(times.lowerBound) \(times.upperBound)" }

    /// Whether the row of the offset 0 was erased.
    package var hasFirst: Bool { offsets.lowerBound == 0 }

    package func covers(_ offset: Offset, at time: Timestamp?) -> Bool {
        offsets.contains(offset.rawValue) && time.map { times.contains($0.rawValue) } == true
    }
}
