// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import RowStore
internal import Settings
internal import Tenancy

/// Keeps each cluster's sinks in line with the connectors, their grants, their topics and their workers' regions.
package struct SinkWatch {
    package static let job = Job("sinks", seconds: 1, in: .eachEnvironment) { worker, environment in
        var watch = SinkWatch(SinkAnnouncer(context: worker.service.context, cluster: environment))
        return { _ in try await watch.round() }
    }.woken(by: [.any(Sink.self), .anyFlow])

    private static let kinds = [Sink.kind, TopicAccess.kind, OwnedTopic.kind]
    /// How often a sink is announced again that the cluster has refused, or has lost.
    private static let retryInterval = Duration.seconds(10)

    private let announcer: SinkAnnouncer
    private var known: (position: Int64, plans: [SinkPlan])?
    private var nextRetry = Duration.zero

    init(_ announcer: SinkAnnouncer) { self.announcer = announcer }

    mutating func round() async throws -> Duration {
        let cluster = announcer.cluster
        let info = cluster.health.info
        guard cluster.health.answers else { return .zero }
        let current = try await announcer.store.read { [known] rows -> (position: Int64, plans: [SinkPlan]) in
            let position = try rows.rows.position(of: Self.kinds + rows.sinks.flowKinds())
            if let known, known.position == position { return known }
            return (position, try rows.sinks.plans(in: cluster.name))
        }
        known = current
        let sighting = cluster.regions.memory.sighting
        let retries = sighting.isCurrent && nextRetry <= announcer.clock.uptime
        if retries { nextRetry = announcer.clock.uptime + Self.retryInterval }
        var failure: (any Error)?
        for plan in current.plans {
            let differs = retries && sighting.sinks[plan.name, default: []] != Set((plan.demand?.topics ?? [:]).keys)
            guard differs || !plan.isKnown(to: info.clusterID) else { continue }
            try Task.checkCancellation()
            // One sink must not hold up the others.
            do { try await announcer.announce(plan) } catch { failure = error }
        }
        if let failure { throw failure }
        return Job.rest(afterHandling: current.plans.count)
    }
}
