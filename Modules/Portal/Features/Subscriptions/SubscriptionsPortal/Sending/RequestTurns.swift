// SPDX-License-Identifier: Apache-2.0

internal import Synchronization

/// Bounds the subscriptions that hold records or have a request open, and so the portal's memory and connections.
///
/// Half of the turns are only for teams that have none, so a few teams with slow receivers cannot take them all.
package final class RequestTurns: Sendable {
    /// A quarter of the transfers that a process may have under way.
    package static let countMax = 64
    package static let teamCountMax = 8

    private struct Waiter {
        let number: Int
        let team: String
        let bell: AsyncStream<Void>.Continuation
    }

    private struct State {
        var counts: [String: Int] = [:]
        var total = 0
        /// The oldest first. Each subscription waits at most once, and none of them could have a turn now.
        var waiters: [Waiter] = []
        var waiterCount = 0

        mutating func maybeTake(for team: String) -> Bool {
            let count = counts[team] ?? 0
            let limit = count == 0 ? RequestTurns.countMax : RequestTurns.countMax / 2
            guard count < RequestTurns.teamCountMax, total < limit else { return false }
            counts[team] = count + 1
            total += 1
            return true
        }
    }

    private let state = Mutex(State())

    package init() {}

    package func maybeTake(for team: String) -> Bool { state.withLock { $0.maybeTake(for: team) } }

    /// Waits for a turn. Each holder gives its turn back within the deadlines of a fetch and a request.
    ///
    /// - Throws: `CancellationError`, and the caller then has no turn.
    package func take(for team: String) async throws {
        let (rings, bell) = AsyncStream<Void>.makeStream()
        let number: Int? = state.withLock { state in
            if state.maybeTake(for: team) { return nil }
            state.waiterCount += 1
            state.waiters.append(Waiter(number: state.waiterCount, team: team, bell: bell))
            return state.waiterCount
        }
        guard let number else { return }
        for await _ in rings { return }
        // The turn may have come together with the cancellation.
        try state.withLock { state in
            guard let index = state.waiters.firstIndex(where: { $0.number == number }) else { return }
            state.waiters.remove(at: index)
            throw CancellationError()
        }
    }

    package func giveBack(of team: String) {
        state.withLock { state in
            guard let count = state.counts[team] else { preconditionFailure("\(team) gives back a turn that it lacks") }
            state.counts[team] = count > 1 ? count - 1 : nil
            state.total -= 1
            var waiting: [Waiter] = []
            for waiter in state.waiters {
                if state.maybeTake(for: waiter.team) { waiter.bell.yield() } else { waiting.append(waiter) }
            }
            state.waiters = waiting
        }
    }
}
