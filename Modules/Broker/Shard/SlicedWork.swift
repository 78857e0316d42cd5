// SPDX-License-Identifier: Apache-2.0

internal import DequeModule
internal import Primitives

/// A queue of work on many partitions. A shard does a limited number of its steps in one turn, in their order, so that
/// requests and heartbeats get their turns in between.
/// - SeeAlso: docs/contributing/decisions/0071-sleeping-partitions.md
final class SlicedWork {
    /// A shard that is this far behind does all that waits in one turn.
    private static let jobCountMax = 100_000

    private unowned let shard: BrokerShard
    /// A call does one step of a job, or returns false if the job has ended.
    private var jobs = Deque<() -> Bool>()
    private var isWorking = false
    private var isScheduled = false

    init(shard: BrokerShard) { self.shard = shard }

    var isDone: Bool { jobs.isEmpty && !isWorking }

    /// Queues one step for each item. Call `proceed` afterwards.
    func add<Items: Sequence>(_ items: Items, _ step: @escaping (Items.Element) -> Void) {
        var rest = items.makeIterator()
        jobs.append { rest.next().map(step) != nil }
    }

    /// Queues one step for each partition that the shard still has when its turn comes.
    func add(partitions: some Sequence<Partition>, _ step: @escaping (Partition) -> Void) {
        add(partitions) { [unowned shard] in if shard.partitions[$0.id] === $0 { step($0) } }
    }

    /// Calls `done` after all steps that are queued now, which may be before this returns.
    func proceed(then done: @escaping () -> Void) {
        guard !isDone else { return done() }
        jobs.append {
            done()
            return false
        }
        if jobs.count > Self.jobCountMax { finish() } else if !isScheduled { workSlice() }
    }

    /// Does all steps now.
    func finish() { work(stepCountMax: .max) }

    /// Drops the steps, which retain the shard and its partitions.
    func abandon() { jobs = [] }

    private func workSlice() {
        work(stepCountMax: shard.limits.sliceStepCountMax)
        guard !jobs.isEmpty, !isWorking, !isScheduled else { return }
        isScheduled = true
        // A timer that is already due would run in this turn.
        shard.schedule(at: Instant(nanoseconds: shard.now.nanoseconds + 1)) { [self] in
            isScheduled = false
            workSlice()
        }
    }

    private func work(stepCountMax: Int) {
        guard !isWorking else { return }
        isWorking = true
        defer { isWorking = false }
        var stepCount = 0
        while stepCount < stepCountMax, let job = jobs.first {
            if job() { stepCount += 1 } else { _ = jobs.popFirst() }
        }
    }
}

extension BrokerShard {
    /// Calls `step` for each of these partitions that the shard still has, and then `done`. The first slice runs before
    /// this returns, and the others in later turns.
    func walk(
        _ partitions: some Sequence<Partition>, _ step: @escaping (Partition) -> Void,
        then done: @escaping () -> Void = {}
    ) {
        let work = SlicedWork(shard: self)
        work.add(partitions: partitions, step)
        work.proceed(then: done)
    }

    /// Walks all partitions, and replies with what `find` has found in them.
    func collect<Finding>(_ find: @escaping (Partition) -> Finding?, reply: @escaping ([Finding]) -> Void) {
        var findings: [Finding] = []
        walk(partitions.values) {
            if let finding = find($0) { findings.append(finding) }
        } then: {
            reply(findings)
        }
    }
}
