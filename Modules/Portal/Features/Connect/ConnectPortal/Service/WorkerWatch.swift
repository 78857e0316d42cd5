// SPDX-License-Identifier: Apache-2.0

internal import ConnectModel
internal import PortalService
internal import Primitives
internal import Tenancy

/// Decides when the registered workers of one environment are asked about their connectors.
struct WorkerWatch {
    private static let callCountMax = 32
    /// Between two looks at a worker on which nothing has changed lately.
    private static let quietInterval = Duration.seconds(10)
    /// Lengthens that interval, so that a portal asks fewer than ten quiet workers a second on average.
    private static let intervalPerWorker = Duration.milliseconds(100)

    let portal: PortalWorker
    let environment: String
    let takesUnreachable: Bool
    /// A changed registration is another key, and so is due at once.
    var askedAt: [ConnectWorker: Duration] = [:]
    /// By topic id, the time of the last unclean election that the connectors' rows know of.
    var elections: [String: Timestamp] = [:]
    var heads = RowFollower(of: [LakeHead.kind])

    mutating func round() async throws -> Duration {
        let all = try await portal.store.read { [environment] rows in
            try rows.all(ConnectWorker.self, where: "environment", is: environment)
                .map { (worker: $0, status: try rows.connectors.status(of: $0)) }
        }
        let now = portal.clock.uptime
        let interval = Self.quietInterval + Self.intervalPerWorker * all.count
        let earlier = exchange(&askedAt, with: [:])
        var due: [ConnectWorker] = []
        for (worker, status) in all where (status.state == .unreachable) == takesUnreachable {
            let isDue = status.isSettling(at: portal.clock.now) || earlier[worker].map { $0 + interval <= now } ?? true
            askedAt[worker] = isDue ? now : earlier[worker]
            if isDue { due.append(worker) }
        }
        // The watch of the workers that answer does this for both watches.
        if !takesUnreachable, !all.isEmpty { try await noteLostRows() }
        try await look(at: due)
        if !due.isEmpty { try await noteElections() }
        return Job.rest(afterHandling: all.count)
    }

    /// Every election counts, because a replica that never returns never reports what it has lost.
    private mutating func noteElections() async throws {
        let cluster = try portal.service.environment(environment)
        guard cluster.health.answers else { return }
        let times = try await cluster.completeness.losses().map { ($0.topicId, Timestamp($0.timestamp)) }
        let latest = Dictionary(times) { max($0, $1) }
        guard latest != elections else { return }
        try await portal.store.changeIfNeeded { [environment] draft in
            for topic in try draft.all(OwnedTopic.self, where: "environment", is: environment) {
                guard let id = topic.topicID, let time = latest["\(id)"] else { continue }
                try draft.connectors.noteLostRecords(of: topic, at: time)
            }
        }
        elections = latest
    }

    /// Reads the heads of the tables that have changed since the last round.
    private mutating func noteLostRows() async throws {
        let (losing, follower) = try await portal.store.read { [heads, environment] rows in
            let news = try heads.news(in: rows)
            let changed = try rows.find(LakeHead.self, among: news.ids.map { Set($0.values.joined()) })
            return (changed.filter { $0.environment == environment && $0.lostRows != nil }, news.follower)
        }
        for head in losing {
            try await portal.store.changeIfNeeded { try $0.connectors.noteLostRows(in: head) }
        }
        heads = follower
    }

    /// A look that fails does not hold up the others.
    private func look(at workers: [ConnectWorker]) async throws {
        try await withThrowingTaskGroup(of: Void.self) { [portal] group in
            var failure: (any Error)?
            for (place, worker) in workers.enumerated() where !Task.isCancelled {
                if place >= Self.callCountMax, case .failure(let error)? = await group.nextResult() { failure = error }
                group.addTask { try await portal.service.connectors.look(at: worker, withTopics: true) }
            }
            try await group.waitForAll()
            if let failure { throw failure }
        }
    }
}
