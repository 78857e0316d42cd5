// SPDX-License-Identifier: Apache-2.0

internal import Synchronization
internal import Tenancy

/// Lets a few queries run at a time. The next turn goes to the account that has the fewest, so that one person's
/// script does not shut others out.
final class QueryTurns: Sendable {
    final class Turn: Sendable {
        let account: String
        /// Ends when the turn begins.
        fileprivate let wait = AsyncStream.makeStream(of: Never.self)

        init(of account: String) { self.account = account }
    }

    private struct Turns {
        /// Each oldest first.
        var running: [Turn] = [], waiting: [Turn] = []

        mutating func admit(upTo countMax: Int) {
            while running.count < countMax, let next = waiting.min(by: { load(of: $0) < load(of: $1) }) {
                waiting.removeAll { $0 === next }
                running.append(next)
                next.wait.continuation.finish()
            }
        }

        private func load(of turn: Turn) -> Int { running.count { $0.account == turn.account } }
    }

    private static let waitingCountMax = 64
    private static let waitingCountMaxOfAccount = 16

    private let countMax: Int
    private let turns = Mutex(Turns())

    init(countMax: Int) { self.countMax = countMax }

    /// Nil if the queue is full, or `patience` runs out. The caller has to `end` its turn.
    func take(for account: Account, within patience: Duration, _ clock: PortalClock) async throws -> Turn? {
        let turn = Turn(of: account.email)
        let isWaiting = turns.withLock { turns in
            guard turns.waiting.count < Self.waitingCountMax,
                turns.waiting.count(where: { $0.account == turn.account }) < Self.waitingCountMaxOfAccount
            else { return false }
            turns.waiting.append(turn)
            turns.admit(upTo: countMax)
            return turns.waiting.last === turn
        }
        if isWaiting {
            await withTaskGroup { group in
                group.addTask { for await _ in turn.wait.stream {} }
                group.addTask { try? await clock.sleep(for: patience) }
                await group.next()
                group.cancelAll()
            }
        }
        if !Task.isCancelled, turns.withLock({ $0.running.contains { $0 === turn } }) { return turn }
        end(turn)
        try Task.checkCancellation()
        return nil
    }

    func end(_ turn: Turn) {
        turns.withLock { turns in
            turns.running.removeAll { $0 === turn }
            turns.waiting.removeAll { $0 === turn }
            turns.admit(upTo: countMax)
        }
    }
}
