// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Synchronization

/// Decides when one job has its next round in one environment.
///
/// It compares what the job has seen with what there is now, and notes the former before each round. So a change
/// during a round, a pause or a standby is never lost.
package final class JobAlarm: Sendable {
    /// What all alarms of a portal share at one moment.
    struct Moment {
        let service: SelfService
        let now: Timestamp
        let uptime: Duration
        let isIdle: Bool
        /// The greatest need that the portal meets.
        let metNeed: Job.Need
    }

    private struct State {
        /// Whether the last round has failed or was interrupted.
        var isOwed = false
        var pollsAgain = false
        /// An uptime.
        var deadline: Duration?
        /// The uptime at which the last round began.
        var beganAt: Duration?
        /// The sum of the counts of the job's triggers at that time.
        var changeCount: Int?
        /// From when on the rows meet one of the job's triggers.
        var rowsMetAt: Timestamp?
        /// A job whose rows have gone gets one more round, in which it forgets them.
        var hadRows = false
    }

    let job: Job
    let environment: ClusterEnvironment
    /// Has an element when a round may be due.
    let rings: AsyncStream<Void>
    private let bell: AsyncStream<Void>.Continuation
    private let state = Mutex(State())

    init(for job: Job, in environment: ClusterEnvironment) {
        (self.job, self.environment) = (job, environment)
        (rings, bell) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(1))
    }

    // MARK: For rounds

    /// Asks for a further round at the job's pace, because this one has left work, or watches what no trigger shows.
    package func pollAgain() { state.withLock { $0.pollsAgain = true } }

    /// Asks for a round at an uptime. Only the earliest such time is kept, so each round has to ask anew.
    package func wake(at uptime: Duration) { state.withLock { $0.deadline = min($0.deadline ?? uptime, uptime) } }

    // MARK: For the worker

    func noteUnfinishedRound() { state.withLock { $0.isOwed = true } }

    func note(_ stored: StoredRows) throws {
        let time = try job.triggers.compactMap { try $0.time(in: stored) }.min()
        state.withLock { $0.rowsMetAt = time }
    }

    func ringIfDue(at moment: Moment) {
        if isDue(state.withLock { $0 }, at: moment) { bell.yield() }
    }

    /// - Returns: False if no round is due.
    func beginRound(at moment: Moment) -> Bool {
        guard isDue(state.withLock { $0 }, at: moment) else { return false }
        let count = changeCount(at: moment)
        state.withLock { state in
            (state.isOwed, state.pollsAgain, state.beganAt, state.changeCount) = (false, false, moment.uptime, count)
            state.hadRows = state.rowsMetAt.map { $0 <= moment.now } ?? false
            if let deadline = state.deadline, deadline <= moment.uptime { state.deadline = nil }
        }
        return true
    }

    private func isDue(_ state: State, at moment: Moment) -> Bool {
        guard job.need <= moment.metNeed else { return false }
        if state.isOwed || state.hadRows { return true }
        if let time = state.rowsMetAt, time <= moment.now { return true }
        if moment.isIdle, case .usual = job.pace, let beganAt = state.beganAt,
            moment.uptime < beganAt + JobAlarms.idleInterval
        {
            return false
        }
        if job.triggers.isEmpty || state.pollsAgain { return true }
        if let deadline = state.deadline, deadline <= moment.uptime { return true }
        for case .pending(let isPending) in job.triggers where isPending(moment.service) { return true }
        return changeCount(at: moment) != state.changeCount
    }

    /// Nil if the job follows no count.
    private func changeCount(at moment: Moment) -> Int? {
        var sum: Int?
        for case .change(let count) in job.triggers { sum = (sum ?? 0) + count(moment.service, environment) }
        return sum
    }
}
