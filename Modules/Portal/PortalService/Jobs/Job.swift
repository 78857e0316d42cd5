// SPDX-License-Identifier: Apache-2.0

/// Background work, which a `PortalWorker` runs in rounds from the portal's start until it stops.
///
/// Several portals run the same job at once, so a round has to be idempotent.
package struct Job: Sendable {
    /// One round. It may add tasks that outlast it.
    ///
    /// - Returns: How much longer than the job's period the worker rests afterwards.
    package typealias Round = (inout TaskGroup<Void>) async throws -> Duration

    package enum Scope {
        /// The rounds get the first environment.
        case portal
        /// Each environment has its own rounds, so that a cluster that does not answer delays no other.
        case eachEnvironment
    }

    /// Without this, the rounds wait. Each case includes the ones above it.
    package enum Need: Comparable {
        case nothing
        /// The portal does not stand by.
        case rows
        /// The portal has an account too. An unused portal must not create topics in the cluster.
        case account
    }

    /// How often a job has rounds while it has work. A job without triggers always has.
    package enum Pace {
        /// After each period, but only every `JobAlarms.idleInterval` while the portal is idle.
        case usual
        /// After each period, because it reacts to what clients do in a cluster.
        case vigilant
    }

    /// Unique among the jobs. It appears in the log beside the errors of a round, and in the portal's health.
    let name: String
    /// The pause after each round.
    let period: Duration
    let scope: Scope
    let need: Need
    /// Sets up what the rounds remember from one to the next.
    let begin: @Sendable (PortalWorker, ClusterEnvironment) -> Round
    private(set) var pace = Pace.usual
    private(set) var triggers: [JobTrigger] = []
    /// Whether a round lasts for as long as it works well.
    private(set) var isContinuous = false

    package init(
        _ name: String, seconds: Int, in scope: Scope = .portal, needs need: Need = .rows,
        begin: @escaping @Sendable (PortalWorker, ClusterEnvironment) -> Round
    ) {
        (self.name, period, self.scope, self.need, self.begin) = (name, .seconds(seconds), scope, need, begin)
    }

    /// A job whose rounds remember nothing.
    package static func repeating(
        _ name: String, seconds: Int, needs need: Need = .rows,
        _ round: @escaping @Sendable (PortalWorker) async throws -> Void
    ) -> Job {
        Job(name, seconds: seconds, needs: need) { worker, _ in
            { _ in
                try await round(worker)
                return .zero
            }
        }
    }

    /// Like `repeating`, for each environment.
    package static func inEachEnvironment(
        _ name: String, seconds: Int, needs need: Need = .rows,
        _ round: @escaping @Sendable (PortalWorker, ClusterEnvironment) async throws -> Void
    ) -> Job {
        Job(name, seconds: seconds, in: .eachEnvironment, needs: need) { worker, environment in
            { _ in
                try await round(worker, environment)
                return .zero
            }
        }
    }

    /// Lets the job sleep until one of the triggers is met. A round that depends on anything else, such as the time,
    /// says so to `PortalWorker.alarm`. A round that throws is repeated in any case.
    package func woken(by triggers: [JobTrigger]) -> Job {
        var job = self
        job.triggers = triggers
        return job
    }

    package func paced(_ pace: Pace) -> Job {
        var job = self
        job.pace = pace
        return job
    }

    package func continuous() -> Job {
        var job = self
        job.isContinuous = true
        return job
    }

    /// A second for every 200 things that a round has handled, and at most five minutes.
    ///
    /// A round's work grows with that count too, so its share of a processor does not. Unlike a multiple of the
    /// round's duration, the rest stays short in a small organisation on a busy machine.
    package static func rest(afterHandling count: Int) -> Duration { min(.milliseconds(5 * count), .seconds(300)) }
}
