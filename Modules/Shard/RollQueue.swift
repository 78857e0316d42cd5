// SPDX-License-Identifier: Apache-2.0

internal import DequeModule
internal import Primitives

/// The partitions whose staged appends begin a segment. A shard writes a few of them and then pauses for a millisecond,
/// so that the rounds of other clients are free of them.
struct RollQueue {
    private var waiting = Deque<Partition>()
    /// How many have been taken since the last pause.
    private var takenCount = 0
    private(set) var pauseEnd = Instant(nanoseconds: 0)

    var isEmpty: Bool { waiting.isEmpty }

    func contains(_ partition: Partition) -> Bool { waiting.contains { $0 === partition } }

    mutating func append(_ partition: Partition) { waiting.append(partition) }

    /// The next partition to write, or nil once `countMax` have been taken without a pause.
    mutating func next(among countMax: Int, at now: Instant) -> Partition? {
        if now >= pauseEnd { takenCount = 0 }
        guard takenCount < countMax else { return nil }
        takenCount += 1
        return waiting.popFirst()
    }

    mutating func written(at now: Instant) { pauseEnd = now.advanced(byMilliseconds: 1) }
}
