// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// Counts what a log writes, period by period.
struct WriteRate {
    private var periodEnd = Instant(nanoseconds: 0)
    /// Nil during a pause.
    private var byteCount: Int64?

    /// - Returns: The bytes of the current period, or nil during a pause.
    mutating func add(_ count: Int64, at now: Instant, periodMilliseconds: Int64) -> Int64? {
        if now >= periodEnd { (periodEnd, byteCount) = (now.advanced(byMilliseconds: periodMilliseconds), 0) }
        byteCount? += count
        return byteCount
    }

    mutating func pause(until end: Instant) { (periodEnd, byteCount) = (max(periodEnd, end), nil) }
}
