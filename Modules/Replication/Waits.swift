// SPDX-License-Identifier: Apache-2.0

/// The number of waits and their total duration.
public struct Waits: Hashable, Sendable {
    public private(set) var count: Int64
    public private(set) var nanoseconds: Int64

    public init(count: Int64 = 0, nanoseconds: Int64 = 0) {
        (self.count, self.nanoseconds) = (count, nanoseconds)
    }

    public mutating func add(nanoseconds duration: Int64) {
        count += 1
        nanoseconds &+= max(0, duration)
    }

    /// The mean wait in nanoseconds; nil if there were no waits.
    var mean: Int64? { count > 0 ? nanoseconds / count : nil }

    public static func + (left: Waits, right: Waits) -> Waits {
        Waits(count: left.count + right.count, nanoseconds: left.nanoseconds &+ right.nanoseconds)
    }

    /// The difference between two readings of monotonic counters.
    public static func - (later: Waits, earlier: Waits) -> Waits {
        Waits(count: later.count - earlier.count, nanoseconds: later.nanoseconds &- earlier.nanoseconds)
    }
}
