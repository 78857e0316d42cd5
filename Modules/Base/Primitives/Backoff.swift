// SPDX-License-Identifier: Apache-2.0

/// Exponential backoff: pauses that double from a first one up to a limit. The caller has the clock and any chance.
public struct Backoff: Hashable, Sendable {
    private let firstMilliseconds: Int64
    private let millisecondsMax: Int64
    /// The pauses that were handed out since the start or the last `reset`.
    public private(set) var pauseCount = 0

    public init(firstMilliseconds: Int64, atMost millisecondsMax: Int64) {
        self.firstMilliseconds = max(firstMilliseconds, 0)
        self.millisecondsMax = millisecondsMax
    }

    /// The pause that follows `count` earlier ones, for a caller that stores the count itself.
    public func milliseconds(afterPauses count: Int) -> Int64 {
        let doubled = Int128(firstMilliseconds) << min(max(count, 0), 63)
        return min(Int64(clamping: doubled), millisecondsMax)
    }

    public mutating func nextMilliseconds() -> Int64 {
        defer { pauseCount += 1 }
        return milliseconds(afterPauses: pauseCount)
    }

    /// Varies the next pause by up to 20% either way, so that clients which failed together do not retry together.
    ///
    /// - Parameter chance: A random number from 0 to 1.
    public mutating func nextMilliseconds(chance: Double) -> Int64 {
        Int64(clamping: Int128(Double(nextMilliseconds()) * (0.8 + 0.4 * chance)))
    }

    /// Begins with the first pause again, after a success.
    public mutating func reset() { pauseCount = 0 }
}
