// SPDX-License-Identifier: Apache-2.0

internal import DequeModule
internal import Synchronization

/// The watches of one shard that wait for room in the `ResponseBudget`. Users take turns, and so do a user's watches.
///
/// A watch is listed at most once, and its fetch keeps its own deadline. Any shard can free room, so the queue looks at
/// short intervals while it is not empty. That spares each sent response a message to the other shards.
package final class RoomQueue {
    private static let pauseMilliseconds: Int64 = 5

    private final class Line {
        let account: ResponseAccount
        var watches = Deque<FetchWatch>()

        init(of account: ResponseAccount) { self.account = account }
    }

    private unowned let shard: BrokerShard
    private var lines: [ObjectIdentifier: Line] = [:]
    private var order = Deque<Line>()
    private var isScheduled = false
    /// How often a fetch has had to wait.
    package private(set) var waitCount: UInt64 = 0

    init(shard: BrokerShard) { self.shard = shard }

    func add(_ watch: FetchWatch, of account: ResponseAccount) {
        let line = lines[ObjectIdentifier(account)] ?? Line(of: account)
        if lines.updateValue(line, forKey: ObjectIdentifier(account)) == nil { order.append(line) }
        line.watches.append(watch)
        account.waitingCount.add(1, ordering: .relaxed)
        waitCount += 1
        scheduleTurns()
    }

    func remove(_ watch: FetchWatch, of account: ResponseAccount) {
        guard let line = lines[ObjectIdentifier(account)], let place = line.watches.firstIndex(where: { $0 === watch })
        else { return }
        line.watches.remove(at: place)
        account.waitingCount.subtract(1, ordering: .relaxed)
    }

    private func scheduleTurns() {
        guard !isScheduled, !order.isEmpty else { return }
        isScheduled = true
        shard.schedule(afterMilliseconds: Self.pauseMilliseconds) { [self] in
            giveTurns()
            isScheduled = false
            scheduleTurns()
        }
    }

    private func giveTurns() {
        var blocked: [Line] = []
        // A watch that comes back during its turn waits for the next call.
        var turnCount = order.reduce(0) { $0 + $1.watches.count + 1 }
        while turnCount > 0, let line = order.popFirst() {
            turnCount -= 1
            if line.watches.isEmpty {
                lines[ObjectIdentifier(line.account)] = nil
            } else if line.account.hasRoom {
                order.append(line)
                line.account.waitingCount.subtract(1, ordering: .relaxed)
                line.watches.removeFirst().takeTurn()
            } else {
                blocked.append(line)
            }
        }
        order.prepend(contentsOf: blocked)
    }
}
