// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// What the limits on producer states have cost.
package struct ProducerPressure: Equatable, Sendable {
    /// How long after its last write a producer counts as active. By default, Java's client retries a batch for two
    /// minutes, and librdkafka for five.
    private static let activeMilliseconds: Int64 = 15 * 60_000

    /// The states of idle producers that were dropped before they expired.
    package var evictedCount = 0
    /// The batches that a `ProducerGate` has refused.
    package var refusedCount = 0

    package init() {}

    /// A producer is idle if its last write is older than this.
    static func idleEnd(at now: Timestamp) -> Timestamp { now.advanced(byMilliseconds: -activeMilliseconds) }

    /// Dates a producer by a batch that a replica gets late. Otherwise all producers of a log's history would count as
    /// active there. A timestamp far from `now` makes the producer just idle, so that it does not expire early.
    static func lastWrite(ofLateBatchAt timestamp: Timestamp, now: Timestamp) -> Timestamp {
        let recent = idleEnd(at: now)...now.advanced(byMilliseconds: activeMilliseconds)
        return recent.contains(timestamp) ? min(timestamp, now) : recent.lowerBound.advanced(byMilliseconds: -1)
    }

    /// The largest number of producers that each log may keep, so that all logs together have at most `budget`.
    ///
    /// Only the most crowded logs exceed it, so a flood of producers in one topic costs the other topics nothing.
    package static func fairShare(of budget: Int, among counts: [Int]) -> Int {
        var left = budget
        for (place, count) in counts.sorted().enumerated() {
            let share = left / (counts.count - place)
            guard count <= share else { return share }
            left -= count
        }
        return budget
    }
}
