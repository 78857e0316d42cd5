// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import ClusterSecurity
internal import Primitives
internal import RowStore
internal import Tenancy
internal import WireProtocol

/// The topics and teams of one environment for which the cluster may differ from the rows.
struct TouchedNames: Sendable {
    var topics: Set<String> = []
    var teams: Set<String> = []
    /// Whether something has changed that the names do not cover.
    var isIncomplete = false

    var isEmpty: Bool { topics.isEmpty && teams.isEmpty }

    mutating func add(_ other: TouchedNames) {
        topics.formUnion(other.topics)
        teams.formUnion(other.teams)
        isIncomplete = isIncomplete || other.isIncomplete
    }
}

/// Follows what clients and operators change in one cluster.
struct MetadataFollower {
    private var mayAsk = true
    /// The start of its process tells the brokers apart, of which one may lag behind another.
    private var seen: (brokerStartedAt: Timestamp, nextOffset: Offset)?

    /// What has changed since the last call.
    mutating func news(in environment: ClusterEnvironment) async throws(RPCError) -> TouchedNames {
        guard mayAsk else { return TouchedNames(isIncomplete: true) }
        let state: Admin.BrokerStateResponse
        do throws(RPCError) {
            state = try await environment.admin.call(
                Admin.brokerState, .with { $0.changesSince = seen?.nextOffset ?? .zero })
        } catch {
            guard error.reason == "CLUSTER_AUTHORIZATION_FAILED" else { throw error }
            mayAsk = false
            return TouchedNames(isIncomplete: true)
        }
        let earlier = seen
        seen = (state.startedAt, state.changes?.nextOffset ?? state.imageOffset)
        guard earlier?.brokerStartedAt == state.startedAt, let changes = state.changes else {
            return TouchedNames(isIncomplete: true)
        }
        let teams = changes.principals.compactMap { Principal(parsing: $0).flatMap(AccessScope.team(of:)) }
        return TouchedNames(topics: Set(changes.topics), teams: Set(teams), isIncomplete: !changes.isComplete)
    }
}

extension TouchedNames {
    /// The second part of their ids is a topic's name.
    private static let topicKinds = [OwnedTopic.kind, WorkerTopic.kind, TopicMirror.kind, TopicAccess.kind]
    /// The second part of their ids is a team's name, or that of one of its applications.
    private static func teamKinds(with features: [any FeatureRules]) -> [String] {
        [ClientApplication.kind, DerivedTopic.kind] + features.flatMap(\.accessRows).map { $0.kind }
    }
    /// Their ids are names of products. They announce when the grants for a product end.
    private static let productKinds = [Product.kind, PublishedTerms.kind]
    /// Administrators change these seldom, and they bear on every team.
    private static let platformKinds = [Pattern.kind, PersonalDataRule.kind]

    /// The kinds of rows on which the catalogue, the access rules and the protection depend.
    static func rowKinds(with features: [any FeatureRules]) -> [String] {
        topicKinds + teamKinds(with: features) + productKinds + platformKinds + [Tenant.kind, Retirement.kind]
    }

    /// What changed rows have touched. Those of other environments count, because a mirror follows its source.
    init(by news: RowFollower.News, in environment: String, _ stored: StoredRows) throws {
        self.init()
        guard let ids = news.ids, !Self.platformKinds.contains(where: ids.keys.contains) else {
            isIncomplete = true
            return
        }
        func names(of kinds: [String]) -> [String] {
            let changed: [String] = kinds.flatMap { ids[$0, default: []] }
            return changed.compactMap { id in id.split(separator: "/").dropFirst().first.map { String($0) } }
        }
        topics = Set(names(of: Self.topicKinds))
        teams = Set(names(of: Self.teamKinds(with: stored.features)).map(AccessScope.team(ofUser:)))
        for team in ids[Tenant.kind] ?? [] {
            teams.insert(team)
            // A team gets the topics without an owner that have its prefix.
            for claim in NameClaim.all(of: team) where claim.resource == .topic {
                let found = try stored.rows.ids(OwnedTopic.kind, beginningWith: OwnedTopic.id(environment, claim.name))
                topics.formUnion(found.map { String($0.dropFirst(OwnedTopic.id(environment, "").count)) })
            }
        }
        for name in Set(Self.productKinds.flatMap { ids[$0, default: []] }) {
            topics.formUnion(try stored.find(Product.self, name)?.topics ?? [])
        }
        for case let retirement? in try ids[Retirement.kind]?.map({ try stored.find(Retirement.self, $0) }) ?? [] {
            topics.insert(retirement.topic)
        }
    }
}
