// SPDX-License-Identifier: Apache-2.0

package import ClusterControl
internal import Metadata
package import Primitives

/// Decides what another thread tells the controller while the shard that sends the heartbeats is late.
///
/// A shard that is blocked on the disk is reported as such. One that is busy, or gets too little CPU time, keeps its
/// session for a limited time. After that it counts as stuck, nothing more is sent, and the session expires.
/// - SeeAlso: docs/contributing/decisions/0071-sleeping-partitions.md
package struct HeartbeatStandIn {
    /// How late a heartbeat may be, and the pause between two that stand in for it.
    private static let latenessMilliseconds: Int64 = 400
    /// After this long, a broker that is blocked on the disk asks to be fenced.
    private static let fenceMilliseconds: Int64 = 3_000

    private let last: BrokerHeartbeat
    /// When the shard should have sent its next heartbeat.
    private let due: Instant
    /// Whether the shard was seen blocked on the disk since then.
    package private(set) var isBlocked = false
    /// When to call `heartbeat`.
    package private(set) var nextCheck: Instant

    /// Nil for a broker that is stopping.
    package init?(after last: BrokerHeartbeat, due: Instant) {
        guard !last.wantsShutdown else { return nil }
        self.last = last
        self.due = due
        nextCheck = due.advanced(byMilliseconds: Self.latenessMilliseconds)
    }

    /// The heartbeat to send now, if any.
    package mutating func heartbeat(at now: Instant, waitsForDisk: Bool) -> BrokerHeartbeat? {
        nextCheck = now.advanced(byMilliseconds: Self.latenessMilliseconds)
        isBlocked = isBlocked || waitsForDisk
        let lateMilliseconds = now.milliseconds(since: due)
        var heartbeat = last
        heartbeat.loads = nil
        heartbeat.systemTime = nil
        guard isBlocked else {
            // A late shard misses answers that have arrived, so repeating these would confirm a false suspicion.
            heartbeat.symptoms?.faults.removeAll { $0 == .cutOffFromController }
            heartbeat.symptoms?.peers = []
            heartbeat.symptoms?.droppedFollowers = nil
            heartbeat.symptoms?.loopDelayMilliseconds = lateMilliseconds
            return lateMilliseconds < DiskHealth.stallMilliseconds ? heartbeat : nil
        }
        guard let symptoms = last.symptoms else { return nil }
        heartbeat.wantsFence = last.wantsFence || lateMilliseconds >= Self.fenceMilliseconds
        heartbeat.symptoms = Symptoms(
            faults: [.diskFrozen], diskMilliseconds: max(lateMilliseconds, symptoms.diskMilliseconds))
        return heartbeat
    }
}
