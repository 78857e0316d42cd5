// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// The times of the latest durable writes of one kind, of which one is in flight at a time.
struct WriteTimes {
    /// The median of this many writes ignores two outliers.
    private static let sampleCount = 5
    /// After this long without a write, the times no longer describe the disk.
    private static let lifeMilliseconds: Int64 = 5_000

    private var sampleMilliseconds = [Int64](repeating: 0, count: sampleCount)
    private var nextIndex = 0
    private var beganAt: Instant?
    private var endedAt: Instant?

    var isWriting: Bool { beganAt != nil }

    mutating func began(at now: Instant) { beganAt = now }

    /// Does nothing unless a write has begun.
    mutating func ended(at now: Instant) {
        guard isWriting else { return }
        sampleMilliseconds[nextIndex] = waitedMilliseconds(at: now)
        nextIndex = (nextIndex + 1) % Self.sampleCount
        beganAt = nil
        endedAt = now
    }

    /// How long the write in flight has taken so far.
    func waitedMilliseconds(at now: Instant) -> Int64 { now.milliseconds(since: beganAt ?? now) }

    /// The median time of the latest writes; nil if none is recent.
    func medianMilliseconds(at now: Instant) -> Int64? {
        guard let endedAt, now.milliseconds(since: endedAt) < Self.lifeMilliseconds else { return nil }
        return sampleMilliseconds.sorted()[Self.sampleCount / 2]
    }

    /// The median, or the time of the write in flight if that is longer.
    func milliseconds(at now: Instant) -> Int64 { max(medianMilliseconds(at: now) ?? 0, waitedMilliseconds(at: now)) }
}
