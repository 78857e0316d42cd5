// SPDX-License-Identifier: Apache-2.0

internal import KafkaProtocol
internal import Metadata
internal import Primitives
internal import Replication
internal import Settings

/// Sets the rate at which this broker copies for partition moves, from how long producers and leaders wait for it.
///
/// It runs on the controller's shard.
/// - SeeAlso: docs/decisions/0023-moves-give-way.md
final class MovePacer {
    private static let windowMilliseconds: Int64 = 1_000

    private unowned let shard: BrokerShard
    private var pace: MovePace?
    /// The counters of each shard at the end of the previous window.
    private var before: [MoveFacts] = []
    private var isLooking = false

    init(shard: BrokerShard) { self.shard = shard }

    func begin() {
        shard.schedule(afterMilliseconds: Self.windowMilliseconds) { [weak self] in
            guard let self else { return }
            begin()
            look()
        }
    }

    private func look() {
        guard !isLooking, shard.image.brokers().count > 1 else { return }
        isLooking = true
        shard.askAll({ shard, reply in reply(shard.moveFacts) }) { [weak self] (found: [MoveFacts]) in
            self?.isLooking = false
            self?.decide(on: found)
        }
    }

    private func decide(on facts: [MoveFacts]) {
        let pairs = zip(facts, before.isEmpty ? facts : before)
        let windows = pairs.map { $0.window(since: $1) }
        let ordered = pairs.map { $0.owesOrdered || $0.orderedStepCount > $1.orderedStepCount }
        before = facts
        let settings = shard.configs.settings
        let (least, greatest) = (Int64(settings[.moveRateMin]), Int64(settings[.moveRateMax]))
        var pace = pace ?? MovePace(least: least, greatest: greatest)
        pace.change(least: least, greatest: greatest)
        pace.ended(windows.reduce(MovePace.Window(), +))
        self.pace = pace
        shard.replicator.metrics.moveRate = pace.bytesPerSecond
        shard.replicator.metrics.moveSlowdownCount = pace.slowdownCount
        share(pace.bytesPerSecond, among: windows.map(\.isCopying), ordered)
    }

    /// Divides the move rate and the operator's throttle rates among the shards that are copying. A shard that starts
    /// copying later gets an even share of the whole until the next window.
    private func share(_ rate: Int64, among moving: [Bool], _ ordered: [Bool]) {
        for (index, (movers, sharers)) in zip(Self.sharers(moving), Self.sharers(ordered)).enumerated() {
            let moveRate = max(1, rate / Int64(movers))
            shard.ask(
                index,
                { shard, reply in
                    (shard.replicator.moveRate, shard.replicator.orderedSharers) = (moveRate, sharers)
                    reply(())
                }, then: { (_: Void) in })
        }
    }

    /// For each shard, the number of shards that it shares the rate with.
    private static func sharers(_ copying: [Bool]) -> [Int] {
        let count = copying.count { $0 }
        return copying.map { $0 ? count : copying.count }
    }
}

/// The counters of one shard that decide how fast moves may copy.
struct MoveFacts: Sendable {
    fileprivate var producers = Waits()
    fileprivate var leaders = Waits()
    fileprivate var copiedByteCount: UInt64 = 0
    fileprivate var heldBackCount: UInt64 = 0
    fileprivate var orderedStepCount: UInt64 = 0
    /// Whether the shard is still waiting for the operator's throttle, as after a large batch.
    fileprivate var owesOrdered = false
    fileprivate var isHeldBack = false

    fileprivate func window(since before: MoveFacts) -> MovePace.Window {
        MovePace.Window(
            producers: producers - before.producers, leaders: leaders - before.leaders,
            copiedByteCount: Int64(copiedByteCount - before.copiedByteCount),
            isHeldBack: isHeldBack || heldBackCount > before.heldBackCount)
    }
}

extension BrokerShard {
    fileprivate var moveFacts: MoveFacts {
        let produced = metrics.latencies[APIPlace.of(.produce)]
        let replication = replicator.metrics
        return MoveFacts(
            producers: Waits(
                count: produced.counts.reduce(0) { $0 + Int64($1) }, nanoseconds: produced.sumNanoseconds),
            leaders: replication.leaderWaits,
            copiedByteCount: replication.moveSentByteCount + replication.moveReceivedByteCount,
            heldBackCount: replication.moveHeldBackCount, orderedStepCount: replication.orderedStepCount,
            owesOrdered: replicator.owesOrdered(at: now),
            isHeldBack: replicator.isHeldBack(at: now))
    }
}
