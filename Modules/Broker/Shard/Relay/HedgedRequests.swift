// SPDX-License-Identifier: Apache-2.0

internal import ObjectStorage
internal import Primitives
internal import Replication

/// Sends requests of one kind to the object store, and repeats each once if it is unusually slow or fails.
///
/// A store's slow answers are mostly independent of each other, so the second request cuts off the slow tail.
final class HedgedRequests {
    typealias Reply<Value> = (Result<Value, ObjectStoreFault>) -> Void

    private final class Race<Value> {
        let attempt: (@escaping Reply<Value>) -> Void
        let deadline: Instant
        /// Nil once it has been called.
        var reply: Reply<Value>?
        /// Nil once there will be no further attempt.
        var hedgeTimer: TimerID?
        var runningCount = 0

        init(_ attempt: @escaping (@escaping Reply<Value>) -> Void, deadline: Instant, reply: @escaping Reply<Value>) {
            self.attempt = attempt
            self.deadline = deadline
            self.reply = reply
        }
    }

    private unowned let shard: BrokerShard
    private var delay = HedgeDelay()

    init(shard: BrokerShard) { self.shard = shard }

    /// - Parameters:
    ///   - deadline: No second attempt begins later.
    ///   - reply: Gets the first success, or else the last failure.
    func send<Value>(
        until deadline: Instant, _ attempt: @escaping (@escaping Reply<Value>) -> Void, reply: @escaping Reply<Value>
    ) {
        let race = Race(attempt, deadline: deadline, reply: reply)
        race.hedgeTimer = shard.schedule(afterMilliseconds: delay.milliseconds) { [self] in hedge(race) }
        start(race)
    }

    private func start<Value>(_ race: Race<Value>) {
        let begin = shard.now
        race.runningCount += 1
        race.attempt { [self] result in
            race.runningCount -= 1
            switch result {
            case .success:
                delay.note(milliseconds: shard.now.milliseconds(since: begin))
                if let timer = race.hedgeTimer.take() { shard.cancel(timer) }
            case .failure:
                hedge(race)
                guard race.runningCount == 0 else { return }
            }
            let reply = race.reply.take()
            reply?(result)
        }
    }

    private func hedge<Value>(_ race: Race<Value>) {
        guard let timer = race.hedgeTimer.take() else { return }
        shard.cancel(timer)
        guard shard.now < race.deadline else { return }
        shard.relay.counters.hedgeCount += 1
        start(race)
    }
}
