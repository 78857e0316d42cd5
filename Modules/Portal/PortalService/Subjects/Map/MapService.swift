// SPDX-License-Identifier: Apache-2.0

internal import Ledger
package import Primitives
internal import Synchronization
package import Tenancy
internal import Usage
internal import UsageStore

/// The map of one environment as one account may see it.
package struct SeenMap: Sendable {
    package let viewer: LineageViewer
    package let graph: VisibleGraph
    package let events: [CompanyCatalogue.Event]
    /// False while the rates are unknown, because the portal has just started or the cluster does not answer.
    package let isLive: Bool
    /// The time before which no use would have been noticed; nil if no broker has reported yet.
    package let watchedSince: Timestamp?
}

/// One drawing of an environment's map, which all viewers share.
struct MapRound: Sendable {
    let company: CompanyGraph
    /// All of it, for platform administrators. Filtering it for each request would take too long.
    let whole: VisibleGraph
    let isLive: Bool
    let watchedSince: Timestamp?
}

/// What one round of the map leaves to the next.
final class MapMemory: Sendable {
    let follower = Mutex<CatalogueFollower?>(nil)
}

/// The company's flows, for the map on Home. The graph is built only while somebody asks for it.
///
/// - SeeAlso: docs/contributing/decisions/0074-live-map.md
package struct MapService: SubjectService {
    package let context: ServiceContext
    @Given var lineageService: LineageService

    /// A flow stays on the map for this long after its last record, so that a nightly job is there by day.
    private static let flowMilliseconds = Day.milliseconds

    /// A table's head is a large row that changes with each commit. Beyond this, the map tells only of failing tables.
    private static let measuredTableCountMax = 200

    /// How often the graph is built at most, and so how often a page should ask.
    package func refreshSeconds(in environment: String?) throws -> Int {
        try self.environment(environment).isLarge ? 60 : 10
    }

    /// - Returns: Nil while the graph is being built for the first time after a pause.
    package func map(in name: String?, for account: Account) async throws -> SeenMap? {
        let environment = try self.environment(name)
        let interval = Duration.seconds(try refreshSeconds(in: name))
        let surveyed = try await environment.survey(\.map, within: nil, every: interval) {
            try await round(in: environment)
        }
        guard let round = surveyed?.value else { return nil }
        let viewer = try await store.read { try LineageViewer(account, in: $0) }
        let graph =
            viewer.isPlatformAdmin ? round.whole : VisibleGraph(round.company, seenBy: viewer, party: account.party)
        return SeenMap(
            viewer: viewer, graph: graph, events: round.company.catalogue.events(for: viewer), isLive: round.isLive,
            watchedSince: round.watchedSince)
    }

    private func round(in environment: ClusterEnvironment) async throws -> MapRound {
        let (name, now, memory) = (environment.name, clock.now, environment.surveys.mapMemory)
        let (follower, connectors, failing) = try await store.read { rows in
            var follower = memory.follower.withLock { $0 } ?? CatalogueFollower(environment: name)
            try follower.follow(rows)
            return (follower, try lineageService.connectors.ends(in: name, of: rows), try failures(in: name, of: rows))
        }
        memory.follower.withLock { $0 = follower }
        let contacts = try await lineageService.contacts(with: follower.catalogue.topics, in: environment)
        let rates = environment.health.answers ? environment.usage.recentReports?.rates(at: now) : nil
        let lags = lags(of: await environment.groups.memory.all, holdsName: follower.holdsName)
        let edges = (contacts.edges(.write) + contacts.edges(.read)).sorted { $0.topic < $1.topic }
        let uses = edges.map { edge in
            let measured = rates.map { edge.direction == .write ? $0.written[edge.topic] : $0.read[edge.topic] }
            var use = CompanyGraph.Use(edge, rate: measured.map { $0?[edge.principal] ?? 0 })
            use.system = connectors.flows(over: edge).first.map {
                CompanyGraph.System(product: $0.system?.product, location: $0.system?.location)
            }
            if edge.direction == .read { use.lags = edge.groups.compactMap { lags[$0]?[edge.topic] } }
            return use
        }
        let company = CompanyGraph(
            try await withTableLags(follower.catalogue, in: name), uses: uses,
            since: now.advanced(byMilliseconds: -Self.flowMilliseconds),
            failures: failing)
        return MapRound(
            company: company, whole: VisibleGraph(company, seenBy: LineageViewer(teams: [], isPlatformAdmin: true)),
            isLive: rates != nil, watchedSince: try await environment.usage.read { try $0.watchedTime(at: now)?.start })
    }

    private func withTableLags(_ catalogue: CompanyCatalogue, in environment: String) async throws -> CompanyCatalogue {
        guard catalogue.topicsWithTables.count <= Self.measuredTableCountMax else { return catalogue }
        return try await store.read { rows in
            var catalogue = catalogue
            for topic in catalogue.topicsWithTables {
                let completeUntil = try rows.lake.entry(OwnedTopic.id(environment, topic))?.completeUntil
                catalogue.topics[topic]?.tableLagMilliseconds = completeUntil.map {
                    max(0, rows.now.rawValue - $0.rawValue)
                }
            }
            return catalogue
        }
    }

    /// By group and then by topic. A lag that is not known is left out.
    private func lags(of groups: [GroupStatus], holdsName: [String: Bool]) -> [String: [String: CompanyGraph.Lag]] {
        var lags: [String: [String: CompanyGraph.Lag]] = [:]
        for group in groups where !group.isStale && !group.isAbandoned {
            for topic in group.topics {
                // The team of a topic may not learn how the group fares in other topics.
                let cause = group.lastingCause(in: topic)
                guard cause != .unknown else { continue }
                lags[group.name, default: [:]][topic.name] = CompanyGraph.Lag(
                    group: group.name, team: holdsName[group.claimant] == true ? group.claimant : "",
                    milliseconds: topic.lagMilliseconds, recordCount: topic.lag,
                    trouble: cause.needsAttention && !group.isManaged ? cause.label : nil)
            }
        }
        return lags
    }

    /// The tables, derived topics and connectors whose teams have been told that they fail.
    private func failures(in environment: String, of rows: StoredRows) throws -> Set<CompanyGraph.Failure> {
        var failures: Set<CompanyGraph.Failure> = []
        let types = try rows.notices.failingFlowCounts(at: rows.now).filter { $0.value > 0 }.keys
        for notice in try types.flatMap({ try rows.all(Notice.self, where: "type", is: $0) }) where notice.isCondition {
            // The key of such a notice is its kind and the id of a row, which begins with the environment.
            guard notice.key.drop(while: { $0 != "/" }).hasPrefix("/\(environment)/") else { continue }
            if let topic = notice.topic, [.tableFailing, .tableTroubled].contains(notice.type) {
                failures.insert(.table(ofTopic: topic.name))
            } else if notice.audience == .team(notice.about.tenantPrefix) {
                failures.insert(.application(notice.about))
            }
        }
        return failures
    }
}

extension GroupStatus {
    /// Such a group never has members, so it would seem to have stopped. Its derived topic or subscription has a
    /// health of its own.
    package var isManaged: Bool {
        members.isEmpty && [DerivedTopic.groupSuffix, Sink.groupSuffix].contains(where: name.hasSuffix)
    }
}

extension GroupStatus {
    /// The cause of the lag in one topic. A consumer that crashes on a record keeps its group rebalancing, which counts
    /// as stuck after the two minutes that a running group gets.
    package func lastingCause(in topic: TopicLag) -> LagCause {
        let cause = limited(to: [topic.name]).cause
        let waiting = topic.partitions.first { $0.waitMilliseconds(at: seenAt) >= 120_000 }
        guard cause == .rebalancing, let waiting else { return cause }
        return .stuck(topic: topic.name, partition: waiting.index)
    }
}
