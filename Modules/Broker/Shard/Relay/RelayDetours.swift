// SPDX-License-Identifier: Apache-2.0

internal import NodeRuntime
internal import Primitives

/// Tells the operator when batches bypass the object store, and when that has ended.
final class RelayDetours {
    /// A detour has ended when no batch has taken it for this long.
    private static let quietMilliseconds: Int64 = 10_000

    private unowned let shard: BrokerShard
    private(set) var current: RelayDetour?
    private var end = Instant(nanoseconds: .min)
    /// A detour also ends when the producers pause, so its end does not show that the store works.
    private var awaitsRecovery = false

    init(shard: BrokerShard) { self.shard = shard }

    /// Notes that a batch goes over the network without trying the store.
    func note(_ reason: String) {
        end = shard.now.advanced(byMilliseconds: Self.quietMilliseconds)
        awaitsRecovery = true
        if current == nil {
            shard.logger.warning(
                "replication bypasses the object store, so records cross racks: \(reason)", limitedBy: "relay detour")
            awaitEnd()
        }
        current = RelayDetour(since: current?.since ?? shard.wallClock, reason: reason)
    }

    /// Notes that another broker has loaded an object from the store.
    func noteDelivery() {
        guard awaitsRecovery, current == nil else { return }
        awaitsRecovery = false
        shard.logger.notice("replication no longer bypasses the object store", limitedBy: "relay detour ended")
    }

    private func awaitEnd() {
        shard.schedule(at: end) { [self] in
            guard end <= shard.now else { return awaitEnd() }
            current = nil
        }
    }
}
