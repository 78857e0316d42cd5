// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import Governance
internal import PortalAPI
internal import Primitives
internal import Tenancy
internal import Usage
internal import UsageStore
internal import WireProtocol

/// Looks into the compacted topics of one cluster that have one partition or that a worker writes, when they change.
struct StorageWatch {
    /// The most topics that a pass reads for the first time, and the most that it reads again.
    private static let firstLookCountMax = 500
    private static let furtherLookCountMax = 50
    /// When a pass takes up the topics that the last one could not read.
    private static let retryDelay = Duration.seconds(60)

    let worker: PortalWorker
    let environment: ClusterEnvironment
    private var looks: [TopicID: StorageLook] = [:]
    private var quiet = QuietUsage()
    /// The time of the latest report of usage before the last pass.
    private var reportedAt: Timestamp?
    /// When a pass is due even without a new report; nil if the last one has left no work.
    private var dueAt: Duration?

    init(worker: PortalWorker, environment: ClusterEnvironment) {
        self.worker = worker
        self.environment = environment
    }

    mutating func round() async throws -> Duration {
        defer { if let dueAt { worker.alarm?.wake(at: dueAt) } }
        let isDue = dueAt.map { $0 <= worker.clock.uptime } ?? false
        if try await quiet.maySkipRound(of: worker), !isDue { return QuietUsage.rest }
        // The job that follows the usage logs why it cannot be read.
        guard environment.health.answers,
            let latest = await worker.orLater({ [environment] in
                try await environment.usage.read { try $0.span()?.upperBound }
            }),
            latest != reportedAt || isDue
        else { return .zero }
        reportedAt = latest
        dueAt = worker.clock.uptime + Self.retryDelay
        let topics = try await environment.admin.topicsWithoutSizes()
        try await pass(
            over: topics.filter { $0.cleanupPolicy.contains("compact") && !TopicNamespace.isPlatform($0.name) })
        quiet.noteRound(of: worker.service)
        return min(Job.rest(afterHandling: topics.count), .seconds(30))
    }

    /// Withholds what earlier passes have found, after a look at the other topics of the same workers.
    private mutating func pass(over compacted: [Admin.TopicSummary]) async throws {
        let ids = Set(compacted.map(\.topicID))
        looks = looks.filter { ids.contains($0.key) }
        let name = environment.name
        let settings = try await users(of: compacted.filter { looks[$0.topicID]?.isSettings == true })
        let leaders = try await worker.store.read { try $0.workers.users(in: name) }
            .union(settings.flatMap(\.users.writers)).subtracting([""])
        let written = try await environment.usage.read { rows in
            Set(
                try leaders.flatMap { try rows.contacts(of: .principal($0)) }.filter { $0.writtenAt != nil }.map(
                    \.topic))
        }
        func isState(_ topic: Admin.TopicSummary) -> Bool {
            looks[topic.topicID]?.isState == true && written.contains(topic.name)
        }
        func isStorage(_ topic: Admin.TopicSummary) -> Bool {
            looks[topic.topicID]?.isSettings == true || isState(topic)
        }
        let candidates = compacted.filter { ($0.partitionCount == 1 || written.contains($0.name)) && !isStorage($0) }
        let hasReadAll = try await read(candidates)
        let states = try await users(of: compacted.filter(isState))
        let workers = leaders.union(states.flatMap(\.users.writers))
        for (topic, users) in settings + states {
            let rows = try await worker.store.change {
                try $0.workers.recognize(topic.name, id: topic.topicID, in: name, usedBy: users, workers: workers)
            }
            for row in rows { try await worker.provisioner.settle(row) }
        }
        let isWaiting = try await !undecided(compacted.filter(isStorage)).isEmpty
        if isWaiting { dueAt = .zero }
        if try hasReadAll.get(), !isWaiting { dueAt = nil }
    }

    private func undecided(_ topics: [Admin.TopicSummary]) async throws -> [Admin.TopicSummary] {
        try await worker.store.read { [name = environment.name] rows in
            try topics.filter { try rows.workers.undecided($0.name, id: $0.topicID, in: name) != nil }
        }
    }

    /// Leaves out the topics that are settled, and those whose writers are not reported yet.
    private func users(of topics: [Admin.TopicSummary]) async throws -> [(
        topic: Admin.TopicSummary, users: StorageUsers
    )] {
        let topics = try await undecided(topics)
        return try await environment.usage.read { [looks] rows in
            try topics.compactMap { topic in try looks[topic.topicID]?.users(in: rows).map { (topic, $0) } }
        }
    }

    /// Looks at the topics that have changed, first at those that have waited longest.
    ///
    /// - Returns: Whether it has read them all. A topic that fails does not hold up the others.
    private mutating func read(_ topics: [Admin.TopicSummary]) async throws -> Result<Bool, any Error> {
        var changed: [Admin.TopicSummary] = []
        for start in stride(from: 0, to: topics.count, by: PortalWorker.batchCount) {
            let sized = try await environment.admin.topics(topics[start...].prefix(PortalWorker.batchCount).map(\.name))
            changed += sized.filter { $0.recordCount > 0 && looks[$0.topicID]?.isCurrent(for: $0) != true }
        }
        let known = changed.compactMap { topic in looks[topic.topicID].map { (topic: topic, time: $0.time) } }
        let due =
            changed.filter { looks[$0.topicID] == nil }.prefix(Self.firstLookCountMax)
            + known.sorted { $0.time < $1.time }.prefix(Self.furtherLookCountMax).map(\.topic)
        var outcome = Result<Bool, any Error>.success(due.count == changed.count)
        for topic in due {
            var look = StorageLook(at: topic, worker.clock.now)
            do {
                try await look.read(in: environment)
                if look.isSettings || look.isState {
                    try await worker.provisioner.refresh([topic.name], in: environment)
                }
            } catch {
                // A topic that was deleted meanwhile is no fault.
                let current = try await environment.admin.topicsWithoutSizes([topic.name])
                if current.first?.topicID == topic.topicID { outcome = .failure(error) }
            }
            looks[topic.topicID] = look
        }
        return outcome
    }
}
