// SPDX-License-Identifier: Apache-2.0

/// How long a request may take before it is sent a second time: twice as long as is usual.
public struct HedgeDelay: Sendable {
    /// An earlier hedge would cost requests and save no time that matters.
    private static let millisecondsMin: Int64 = 100

    /// A moving average. It starts at a guess for an object store in the same region.
    private var usualMilliseconds = 150.0

    public init() {}

    public var milliseconds: Int64 { max(Self.millisecondsMin, Int64(2 * usualMilliseconds)) }

    /// Notes how long a request took. The slow tail is cut off, so that it does not put off the hedges against it.
    public mutating func note(milliseconds taken: Int64) {
        usualMilliseconds += (Double(min(taken, milliseconds)) - usualMilliseconds) / 8
    }
}
