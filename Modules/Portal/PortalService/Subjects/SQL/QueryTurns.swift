// SPDX-License-Identifier: Apache-2.0

internal import Synchronization
package import Tenancy

/// Lets a few queries run at a time. The next turn goes to the account that has the fewest, so that one person's
/// script does not shut others out.
package final class QueryTurns: Sendable {
    package final class Turn: Sendable {
        let account: String

        init(of account: String) { self.account = account }
    }

    /// Its stream ends when the turn begins.
    private typealias Waiter = (turn: Turn, start: AsyncStream<Never>.Continuation)

    private struct Turns {
        var running: [Turn] = [], paused: [Turn] = []
        /// Of those whose accounts have equally many running, the first is next.
        var waiting: [Waiter] = []

        mutating func admit(upTo countMax: Int) {
            while running.count < countMax, let next = waiting.min(by: { load(of: $0.turn) < load(of: $1.turn) }) {
                remove(next.turn)
                running.append(next.turn)
                next.start.finish()
            }
        }

        mutating func remove(_ turn: Turn) {
            running.removeAll { $0 === turn }
            paused.removeAll { $0 === turn }
            waiting.removeAll { $0.turn === turn }
        }

        private func load(of turn: Turn) -> Int { running.count { $0.account == turn.account } }
    }

    /// Both include the paused queries.
    private static let waitingCountMax = 64, waitingCountMaxOfAccount = 16

    private let countMax: Int
    private let turns = Mutex(Turns())

    package init(countMax: Int) { self.countMax = countMax }

    /// Nil if the queue is full, or `patience` runs out. The caller has to `end` its turn.
    package func take(for account: Account, within patience: Duration, _ clock: PortalClock) async throws -> Turn? {
        let turn = Turn(of: account.email)
        let isRunning = try await wait(for: turn, within: patience, clock) { turns, waiter in
            let queued = turns.waiting.map(\.turn) + turns.paused
            guard queued.count < Self.waitingCountMax,
                queued.count(where: { $0.account == turn.account }) < Self.waitingCountMaxOfAccount
            else { return }
            turns.waiting.append(waiter)
        }
        return isRunning ? turn : nil
    }

    /// Lets another query run. This one keeps a place in the queue until `resume` or `end`.
    package func pause(_ turn: Turn) {
        turns.withLock { turns in
            turns.remove(turn)
            turns.paused.append(turn)
            turns.admit(upTo: countMax)
        }
    }

    /// Waits at the head of the queue; false if `patience` runs out.
    package func resume(_ turn: Turn, within patience: Duration, _ clock: PortalClock) async throws -> Bool {
        try await wait(for: turn, within: patience, clock) { turns, waiter in
            turns.remove(turn)
            turns.waiting.insert(waiter, at: 0)
        }
    }

    package func end(_ turn: Turn) {
        turns.withLock { turns in
            turns.remove(turn)
            turns.admit(upTo: countMax)
        }
    }

    /// - Returns: Whether the turn has begun. Otherwise it has ended.
    private func wait(
        for turn: Turn, within patience: Duration, _ clock: PortalClock, enqueue: (inout Turns, Waiter) -> Void
    ) async throws -> Bool {
        let (stream, start) = AsyncStream.makeStream(of: Never.self)
        let isWaiting = turns.withLock { turns in
            enqueue(&turns, (turn, start))
            turns.admit(upTo: countMax)
            return turns.waiting.contains { $0.turn === turn }
        }
        if isWaiting {
            await withTaskGroup { group in
                group.addTask { for await _ in stream {} }
                group.addTask { try? await clock.sleep(for: patience) }
                await group.next()
                group.cancelAll()
            }
        }
        if !Task.isCancelled, turns.withLock({ $0.running.contains { $0 === turn } }) { return true }
        end(turn)
        try Task.checkCancellation()
        return false
    }
}
