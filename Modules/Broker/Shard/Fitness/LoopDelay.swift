// SPDX-License-Identifier: Apache-2.0

package import Primitives

/// Measures how long work waits for a broker's shards, by a question that goes to all of them at intervals.
package struct LoopDelay {
    /// A probe needs several turns of the loops at each end, so delays of this length can add up to its timeout.
    private static let noticedMilliseconds: Int64 = 250
    /// A probe that a delay has failed is reported until the next one has ended.
    private static let memoryMilliseconds: Int64 = 5_000

    /// When the next or the open question was due.
    private var due = Instant.distantFuture
    private var longest: (milliseconds: Int64, until: Instant)?

    package init() {}

    package mutating func asked(at now: Instant) { due = min(due, now) }

    /// Notes that all shards have answered, and when they are asked again.
    package mutating func answered(at now: Instant, nextDue: Instant) {
        if let waited = waited(at: now) {
            longest = (milliseconds(at: now) ?? waited, now.advanced(byMilliseconds: Self.memoryMilliseconds))
        }
        due = nextDue
    }

    /// The longest recent delay, including one that still lasts. Nil if there was none that matters.
    package func milliseconds(at now: Instant) -> Int64? {
        guard let longest, now < longest.until else { return waited(at: now) }
        return max(longest.milliseconds, waited(at: now) ?? 0)
    }

    private func waited(at now: Instant) -> Int64? {
        guard due < now, now.milliseconds(since: due) >= Self.noticedMilliseconds else { return nil }
        return now.milliseconds(since: due)
    }
}
