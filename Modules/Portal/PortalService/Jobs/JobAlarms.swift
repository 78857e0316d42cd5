// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import Primitives
internal import RowStore
internal import Synchronization
internal import Tenancy
internal import Usage

/// Lets jobs sleep while they have nothing to do. It reads the rows only after they have changed, and asks no cluster.
/// - SeeAlso: docs/contributing/decisions/0092-sleeping-jobs.md
final class JobAlarms: Sendable {
    private struct State {
        var alarms: [JobAlarm] = []
        /// An uptime.
        var activeAt: Duration
        /// A portal that has had an account is in use.
        var hasAccount = false
        var rowChangeCount = 0
        var day: Day?
        var dayChangeCount = 0
        /// By the job's name.
        var roundCounts: [String: Int] = [:]
    }

    /// A portal is idle after this long without a request, a changed row or an unhealthy cluster.
    private static let idleDelay = Duration.seconds(60)
    /// Below the minute for which a broker trusts a portal's reports, with their own pauses.
    static let idleInterval = Duration.seconds(15)
    /// The clock can jump, so no sleep can end exactly at a time that a row names.
    private static let tick = Duration.seconds(1)

    private let clock: PortalClock
    private let state: Mutex<State>

    init(clock: PortalClock) {
        self.clock = clock
        state = Mutex(State(activeAt: clock.uptime))
    }

    var rowChangeCount: Int { state.withLock { $0.rowChangeCount } }
    var dayChangeCount: Int { state.withLock { $0.dayChangeCount } }
    func roundCount(of job: String) -> Int { state.withLock { $0.roundCounts[job] ?? 0 } }

    func noteRound(of job: Job) { state.withLock { $0.roundCounts[job.name, default: 0] += 1 } }

    /// - Returns: Whether the portal was idle.
    @discardableResult
    func noteActivity() -> Bool {
        state.withLock { exchange(&$0.activeAt, with: clock.uptime) + Self.idleDelay <= $0.activeAt }
    }

    /// Sets the alarms off when they are due, until the task is cancelled.
    func run(in service: SelfService) async {
        repeat { ring(in: service) } while (try? await clock.sleep(for: Self.tick)) != nil
    }

    /// Call this before the first round of `job`, which tells each alarm what the rows hold for it.
    func install(_ alarms: [JobAlarm]) { state.withLock { $0.alarms = alarms } }

    /// Sets off the alarms that are due. It looks only at memory.
    func ring(in service: SelfService) {
        if service.store.standing.hold != nil || service.environments.contains(where: { $0.health.state != .healthy }) {
            noteActivity()
        }
        let moment = moment(in: service)
        for alarm in state.withLock({ $0.alarms }) { alarm.ringIfDue(at: moment) }
    }

    func moment(in service: SelfService) -> JobAlarm.Moment {
        let (now, uptime) = (clock.now, clock.uptime)
        let (isIdle, hasAccount) = state.withLock { state in
            if exchange(&state.day, with: Day(now)) != Day(now) { state.dayChangeCount += 1 }
            return (state.activeAt + Self.idleDelay <= uptime, state.hasAccount)
        }
        return JobAlarm.Moment(
            service: service, now: now, uptime: uptime, isIdle: isIdle,
            metNeed: service.metNeed(hasAccount: hasAccount))
    }

    /// Finds out what changed rows mean for the other jobs.
    var job: Job {
        Job("alarms", seconds: 1, needs: .nothing) { [self] worker, _ in
            var seen: [Int64] = []
            return { [self] _ in
                let (version, hasAccount): ([Int64], Bool)
                do { (version, hasAccount) = try await worker.store.read { [self] in try review($0) } } catch {
                    noteActivity()
                    throw error
                }
                let isNews = exchange(&seen, with: version) != version
                if isNews { noteActivity() }
                state.withLock { state in
                    state.hasAccount = state.hasAccount || hasAccount
                    if isNews { state.rowChangeCount += 1 }
                }
                ring(in: worker.service)
                return .zero
            }
        }
        .woken(by: [.change { service, _ in service.store.table.changeCount }])
        .paced(.vigilant)
    }

    /// - Returns: A version of the rows that the renewal of a lease leaves alone, and whether they have an account.
    private func review(_ stored: StoredRows) throws -> ([Int64], Bool) {
        for alarm in state.withLock({ $0.alarms }) { try alarm.note(stored) }
        return ([stored.rows.mark.history, try stored.positionBesidesHeartbeats()], try stored.rows.has(Account.kind))
    }
}

extension SelfService {
    /// Gives the jobs of an idle portal their usual pace back.
    package func noteRequest() { if alarms.noteActivity() { alarms.ring(in: self) } }

    /// The greatest need of jobs that the portal meets now.
    func metNeed(hasAccount: Bool) -> Job.Need {
        guard store.standing.hold == nil, !clock.isInDoubt() else { return .nothing }
        return hasAccount ? .account : .rows
    }
}
