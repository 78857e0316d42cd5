// SPDX-License-Identifier: Apache-2.0

internal import MaskedReading
internal import Primitives
internal import RegistryClient
internal import RowStore
internal import SchemaRegistry
internal import Tenancy

package enum DerivedJobs {
    package static let all = [preparing, notices, health, keySchemas]

    /// A running derived topic cannot halt while these stay the same. Its worker reports a grant that has expired.
    private struct Circumstances: Equatable {
        let position: Int64
        let workers: Set<String>

        init(_ rows: StoredRows) throws {
            position = try rows.positionBesidesHeartbeats()
            workers = Set(try rows.derived.workers().live(at: rows.now))
        }
    }

    /// How long a change is left to the portal that has stored it.
    private static let graceMilliseconds: Int64 = 10_000
    /// Long enough for the restart of a worker, or for a mask to reach a lookup table.
    private static let patience = Duration.seconds(300)
    private static let phase = DerivedTopic.Phase.preparing.rawValue

    /// Finishes what a crashed portal, an unreachable cluster or a takeover has left.
    static let preparing = Job.inEachEnvironment("derived topics", seconds: 1) { portal, cluster in
        let due = try await portal.store.read { rows in
            try rows.all(DerivedTopic.self, where: "phase", is: phase).filter {
                let time = $0.trouble?.nextAttemptAt ?? $0.changedAt.advanced(byMilliseconds: graceMilliseconds)
                return $0.environment == cluster.name && time <= rows.now
            }
        }
        let preparation = portal.service.derived.preparation(in: cluster)
        for derived in due { try await preparation.finish(derived.id) }
    }
    .woken(by: [.having(DerivedTopic.self, "phase", among: [phase])])

    /// Finds the derived topics that run without getting their work done. Its period limits the rate of their notices.
    static let health = Job("derived health", seconds: 30, in: .eachEnvironment) { portal, cluster in
        { _ in
            let groups = await cluster.groups.memory.all.filter { $0.name.hasSuffix(DerivedTopic.groupSuffix) }
            let byName = Dictionary(groups.map { ($0.name, $0) }) { $1 }
            let (count, due) = try await portal.store.read { rows in
                let draft = Draft(rows, at: rows.now)
                let told = try rows.notices.conditionKeys(of: .derivedFailing, at: rows.now)
                let all = try rows.all(DerivedTopic.self, where: "environment", is: cluster.name)
                return (
                    all.count, try all.filter { try draft.derived.needsJudging($0, by: byName[$0.group], told: told) }
                )
            }
            for derived in due {
                try await portal.store.changeIfNeeded { try $0.derived.judge(derived.id, by: byName[derived.group]) }
            }
            return Job.rest(afterHandling: count + 50 * due.count)
        }
    }
    .woken(by: [.any(DerivedTopic.self)])

    /// Passes on later versions of the inputs' key schemas, also to the outputs that earlier releases have made.
    static let keySchemas = Job("derived keys", seconds: 2, in: .eachEnvironment) { portal, cluster in
        let schemas = InheritedKeySchemas(cluster: cluster)
        var settled: (rows: Int64, registry: Offset)?
        return { _ in
            guard cluster.health.answers else { return .zero }
            let position = try await portal.store.read {
                try $0.rows.position(of: [DerivedTopic.kind, TopicAccess.kind])
            }
            let registry = try await cluster.registryCopy.latest()
            guard position != settled?.rows || registry.position != settled?.registry else { return .zero }
            let all = try await portal.store.read {
                try $0.all(DerivedTopic.self, where: "environment", is: cluster.name)
            }
            var failure: (any Error)?
            for derived in all where !InheritedKeySchemas.missing(in: derived, registry).isEmpty {
                // The input may belong to another team by now, whose schemas the output's readers must not see.
                guard try await portal.store.read({ try $0.derived.obstacle(to: derived, at: $0.now) }) == nil else {
                    continue
                }
                // One output must not hold up the others.
                do { try await schemas.give(to: derived) } catch { failure = error }
            }
            if let failure { throw failure }
            settled = (position, registry.position)
            return Job.rest(afterHandling: all.count)
        }
    }
    .woken(by: [.any(DerivedTopic.self)])

    /// Tells teams of derived topics that have stopped, or have been waiting for long.
    static let notices = Job("derived notices", seconds: 5) { portal, _ in
        var waitingSince: [String: Duration] = [:]
        var judged: Circumstances?
        return { _ in
            let circumstances = try await portal.store.read { try Circumstances($0) }
            guard circumstances != judged || !waitingSince.isEmpty else { return .zero }
            let found = try await portal.store.read { rows in
                try rows.page(DerivedTopic.self, atMost: .max).map {
                    ($0, try rows.derived.condition(of: $0, at: rows.now))
                }
            }
            let now = portal.clock.uptime
            let earlier = waitingSince
            waitingSince = [:]
            for (derived, condition) in found {
                guard ![.running, .paused].contains(condition.state) else {
                    try await portal.store.changeIfNeeded { try $0.notices.end(derived.noticeKey) }
                    continue
                }
                let since = earlier[derived.id] ?? now
                waitingSince[derived.id] = since
                guard condition.state == .stopped || now - since >= patience else { continue }
                let cause = condition.cause ?? "No lake worker has taken it up."
                try await portal.store.changeIfNeeded { try $0.derived.tell(of: derived, haltedBy: cause) }
            }
            judged = circumstances
            // Each derived topic takes a few dozen rows to judge.
            return Job.rest(afterHandling: 50 * found.count)
        }
    }
    .woken(by: [.any(DerivedTopic.self)])
}
