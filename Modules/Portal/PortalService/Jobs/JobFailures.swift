// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Synchronization

/// A job whose rounds keep failing in one environment.
struct FailingJob: Hashable, Sendable {
    let name: String
    let environment: String
    /// The error of its last round.
    var reason: String
    let since: Timestamp
}

/// Remembers the jobs of this portal whose last round has failed.
final class JobFailures: Sendable {
    private struct Streak {
        var job: FailingJob
        var roundCount = 0
        /// An uptime.
        let beganAt: Duration
        /// The uptime from which a job that is still in its next round counts as recovered; nil for most jobs.
        var endsAt: Duration?
    }

    /// Fewer or shorter failures pass by themselves, as when a broker restarts.
    private static let roundCountMin = 3
    static let patience = Duration.seconds(60)

    private let clock: PortalClock
    /// By the job's name and environment.
    private let streaks = Mutex<[[String]: Streak]>([:])

    init(clock: PortalClock) { self.clock = clock }

    /// False from a job's first failure on, long before it counts as failing.
    var isEmpty: Bool {
        let now = clock.uptime
        return streaks.withLock { $0.values.allSatisfy { streak in streak.endsAt.map { $0 <= now } ?? false } }
    }

    /// Sorted by name.
    var failing: [FailingJob] {
        let now = clock.uptime
        return streaks.withLock { Array($0.values) }.filter { streak in
            streak.roundCount >= Self.roundCountMin && streak.beganAt + Self.patience <= now
                && streak.endsAt.map { now < $0 } ?? true
        }.map(\.job).sorted { ($0.name, $0.environment) < ($1.name, $1.environment) }
    }

    /// - Parameter isContinuous: Whether a round of the job lasts for as long as it works well.
    func noteFailure(of name: String, in environment: String, reason: String, isContinuous: Bool) {
        let (now, key) = (clock.uptime, [name, environment])
        let first = Streak(
            job: FailingJob(name: name, environment: environment, reason: reason, since: clock.now), beganAt: now)
        streaks.withLock { streaks in
            var streak = streaks[key] ?? first
            if let end = streak.endsAt, end <= now { streak = first }
            streak.job.reason = reason
            streak.roundCount += 1
            streak.endsAt = isContinuous ? now + Self.patience : nil
            streaks[key] = streak
        }
    }

    func forget(_ name: String, in environment: String) { streaks.withLock { $0[[name, environment]] = nil } }
}
