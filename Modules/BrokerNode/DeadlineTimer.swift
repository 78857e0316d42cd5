// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// Goes with a deadline that moves: the next one of a coordinator.
final class DeadlineTimer {
    private var set: (id: TimerID, deadline: Instant)?

    /// Calls `fire` at `deadline` instead of what was to be called before.
    func follow(_ deadline: Instant?, on shard: BrokerShard, fire: @escaping () -> Void) {
        guard set?.deadline != deadline else { return }
        cancel(on: shard)
        guard let deadline else { return }
        let id = shard.schedule(at: deadline) { [weak self] in
            self?.set = nil
            fire()
        }
        set = (id, deadline)
    }

    func cancel(on shard: BrokerShard) {
        if let set { shard.cancel(set.id) }
        set = nil
    }
}
