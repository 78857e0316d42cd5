// SPDX-License-Identifier: Apache-2.0

package import Primitives

/// Predicts how far a log will have filled its active segment when the file is next written to the device.
///
/// Padding is free only if batches replace the zeros before then. A period lasts from one synchronize of the file to
/// the next. A wrong prediction costs processor time or one folio at the device, and never changes the file.
package struct WritePace: Sendable {
    /// Linux also writes a file back on its own, after 30 s by default. Much shorter periods keep that from mattering.
    private static let periodMillisecondsMax: Int64 = 5_000
    /// Once a period has this many folios, the half of one that padding wastes on average is at most 3 % of it.
    private static let ampleFolioCount: Int64 = 16

    /// The position at which the current period began; `.max` before the first write.
    private var start = Int64.max
    private var deadline = Timestamp.none
    /// Falls at once after a small period. It rises over four periods, so that one burst does not count as the pace.
    private var expectedByteCount: Int64 = 0

    package init() {}

    /// Notes a write at `position` of a file whose first `durableByteCount` bytes are synchronized.
    package mutating func noteWrite(at position: Int64, durableByteCount: Int64, now: Timestamp) {
        if position < start {
            // The log was opened, rolled or truncated.
            beginPeriod(at: position, now: now)
        } else if durableByteCount > start || now > deadline {
            let end = durableByteCount > start ? durableByteCount : position
            expectedByteCount = min(end - start, expectedByteCount + (end - start) / 4)
            beginPeriod(at: end, now: now)
        }
    }

    /// Whether the log should reach `end` in this period with half a folio to spare, or can afford not to.
    package func allowsPadding(upTo end: Int64, folioByteCount: Int64) -> Bool {
        end - start <= expectedByteCount - folioByteCount / 2 || end - start > Self.ampleFolioCount * folioByteCount
    }

    private mutating func beginPeriod(at position: Int64, now: Timestamp) {
        start = position
        deadline = now.advanced(byMilliseconds: Self.periodMillisecondsMax)
    }
}
