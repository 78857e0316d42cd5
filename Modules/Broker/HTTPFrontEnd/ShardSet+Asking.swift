// SPDX-License-Identifier: Apache-2.0

internal import Shard
internal import Transport

extension ShardSet {
    /// Runs `question` on a shard's loop, and waits until it has replied, which it must do once and within a deadline.
    func ask<Answer: Sendable>(
        _ index: Int, _ question: @escaping @Sendable (BrokerShard, @escaping @Sendable (Answer) -> Void) -> Void
    ) async -> Answer {
        await withCheckedContinuation { done in
            loops[index].execute { question(self[index]) { done.resume(returning: $0) } }
        }
    }
}
