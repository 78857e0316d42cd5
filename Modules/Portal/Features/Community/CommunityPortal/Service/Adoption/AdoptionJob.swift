// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import CommunityModel
internal import Ledger
internal import PortalAPI
internal import PortalService
internal import RowStore
internal import SchemaRegistry
internal import Synchronization
internal import Tenancy
internal import WireProtocol

extension Job {
    /// Computes the adoption after each round of `Job.recentUsage`, which follows the reports and the rows.
    static let adoption = Job("adoption", seconds: 1) { worker, _ in
        var watch = AdoptionWatch(worker: worker)
        return { _ in try await watch.look() }
    }
    .woken(by: [.round(of: .recentUsage), .round(of: .adoptionSettings)])

    /// Asks the clusters about the topics that adoption judges, so that a slow cluster does not delay the report.
    static let adoptionSettings = Job("adoption's topics", seconds: 1, in: .eachEnvironment) {
        worker, environment in
        var done: Int?
        return { _ in
            guard let round = worker.service.usage.usageRound, round.number != done, environment.health.answers else {
                return .zero
            }
            let names = try await worker.store.read { try round.usage.judgedTopics(in: environment.name, $0) }
            let settings = try await environment.settings(ofTopics: names)
            worker.service.adoption.memory.settings.withLock { $0[environment.name] = settings }
            done = round.number
            return Job.rest(afterHandling: names.count)
        }
    }
    .woken(by: [.round(of: .recentUsage), .cluster])
}

private struct AdoptionWatch {
    let worker: PortalWorker
    private var seen: (usageNumber: Int, settings: [String: [String: AdoptionFacts.TopicSettings]])?
    /// A portal stores a month when its own figures have changed. Two portals that disagree so do not take turns.
    private var stored: (month: AdoptionMonth, at: Duration)?
    /// How many more looks the first report waits for the settings of topics.
    private var patience = 30

    init(worker: PortalWorker) { self.worker = worker }

    private var service: SelfService { worker.service }

    mutating func look() async throws -> Duration {
        let settings = service.adoption.memory.settings.withLock { $0 }
        guard let usage = service.usage.usageRound, usage.number != seen?.usageNumber || settings != seen?.settings
        else {
            return .zero
        }
        // A report without the settings of a cluster that is about to tell them would show lower stages.
        if patience > 0, service.environments.contains(where: { settings[$0.name] == nil && $0.health.answers }) {
            patience -= 1
            worker.alarm?.pollAgain()
            return .zero
        }
        let round = try await service.adoption.computeReport(from: usage)
        service.adoption.memory.latest.withLock { $0 = round }
        seen = (usage.number, settings)
        try await keep(round.report)
        return Job.rest(afterHandling: round.size)
    }

    /// The curve begins with the first tenant that has traffic.
    private mutating func keep(_ report: AdoptionReport) async throws {
        let (month, leadTimes) = (report.runningMonth, Array(report.newLeadTimes.prefix(PortalWorker.batchCount)))
        guard month[.activeTeams] != 0 || report.months.count > 1 else { return }
        let isDue =
            stored.map { month.differs(from: $0.month) || $0.at + .seconds(3_600) < service.clock.uptime } ?? true
        guard isDue || !leadTimes.isEmpty else { return }
        try await service.adoption.store.change { try $0.adoption.note(month, leadTimes) }
        stored = (month, service.clock.uptime)
    }
}

extension RecentUsage {
    /// The topics that have traffic or an objective.
    fileprivate func judgedTopics(in environment: String, _ stored: StoredRows) throws -> Set<String> {
        let prefix = OwnedTopic.id(environment, "")
        let bound = try stored.rows.ids(TopicObjectives.kind).filter { $0.hasPrefix(prefix) }
        let used = entries.filter { $0.hasTraffic && $0.environment == environment }
        return Set(bound.map { String($0.dropFirst(prefix.count)) } + used.map(\.topic))
    }
}

extension ClusterEnvironment {
    /// Leaves out the topics that no longer exist.
    fileprivate func settings(ofTopics names: Set<String>) async throws -> [String: AdoptionFacts.TopicSettings] {
        let wanted = SchemaValidation.off.settings(for: .value).keys + ["min.insync.replicas"]
        var found: [String: AdoptionFacts.TopicSettings] = [:]
        var rest = names.sorted()[...]
        while !rest.isEmpty {
            let batch = Array(rest.prefix(PortalWorker.batchCount))
            rest = rest.dropFirst(batch.count)
            let topics = try await admin.topicsWithoutSizes(batch)
            let replicas = Dictionary(topics.map { ($0.name, Int($0.replicationFactor)) }) { $1 }
            for topic in try await admin.describeConfigs(batch.map { .topic($0) }, names: wanted) {
                guard topic.error == nil, let replicaCount = replicas[topic.resource.name] else { continue }
                let values = Dictionary(topic.entries.map { ($0.name, $0.value ?? "") }) { $1 }
                found[topic.resource.name] = AdoptionFacts.TopicSettings(
                    isValidated: SchemaValidation(of: .value, in: values) != .off, replicaCount: replicaCount,
                    inSyncCountMin: values["min.insync.replicas"].flatMap { Int($0) } ?? 1)
            }
        }
        return found
    }
}
