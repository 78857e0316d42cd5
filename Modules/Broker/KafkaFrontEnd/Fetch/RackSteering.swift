// SPDX-License-Identifier: Apache-2.0

package import Primitives

/// Decides whether a consumer without `client.rack` is sent to the followers in its rack.
///
/// Such a consumer has not asked for that. It may ignore the redirect, or be unable to reach the follower, and would
/// then never get a record. So the leader serves a connection itself when it keeps coming back without progress.
package struct RackSteering {
    private struct Redirect {
        let offset: Offset
        let time: Instant
        /// How many in a row were at this offset.
        let count: Int
    }

    /// A client that follows redirects can come back once or twice, while it refreshes its metadata.
    private static let futileCountMax = 4
    private static let pauseMilliseconds: Int64 = 60_000
    /// Clients return to the leader every few minutes. Without new records, only a quicker return is futile.
    private static let idleMilliseconds: Int64 = 1_000
    /// Further partitions are not watched.
    private static let partitionCountMax = 10_000

    private var latest: [PartitionID: Redirect] = [:]
    private var pausedUntil: Instant?

    package init() {}

    package func isActive(at now: Instant) -> Bool { pausedUntil.map { now >= $0 } ?? true }

    /// - Parameter hasRecords: Whether the consumer could have read something at `offset`.
    package mutating func redirected(from partition: PartitionID, offset: Offset, hasRecords: Bool, at now: Instant) {
        var count = 1
        if let last = latest[partition] {
            let isQuick = now < last.time.advanced(byMilliseconds: Self.idleMilliseconds)
            if last.offset == offset, hasRecords || isQuick { count += last.count }
        } else if latest.count >= Self.partitionCountMax {
            return
        }
        latest[partition] = Redirect(offset: offset, time: now, count: count)
        guard count >= Self.futileCountMax else { return }
        latest = [:]
        pausedUntil = now.advanced(byMilliseconds: Self.pauseMilliseconds)
    }
}
