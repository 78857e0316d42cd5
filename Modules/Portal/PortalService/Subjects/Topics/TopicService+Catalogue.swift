// SPDX-License-Identifier: Apache-2.0

internal import Metering
package import PortalAPI
package import Primitives
package import RowStore
internal import Synchronization
package import Tenancy
package import Usage
internal import UsageStore

/// Which topics of the catalogue a caller wants, and in which order.
package struct TopicQuery: Sendable {
    /// Words that begin a word of the name, the description or a field of the schemas, or that are a tag.
    package var search = ""
    package var tenant: String?
    package var environment: String?
    package var classification: OwnedTopic.Classification?
    /// Whether to list only the topics that the account's tenants own.
    package var isMine = false
    /// Nil sorts by name, and puts matches of the search in the name first.
    package var order: TopicOrder?
    package var isDescending = false
    /// Whether the order by rate goes by the last minute first, for a list that shows that rate.
    package var ranksPresentRate = false

    package init() {}
}

/// A topic in a list.
package struct CatalogueEntry: Sendable {
    package var topic: OwnedTopic
    /// Nil until the topic has been measured.
    package var activity: TopicActivity?
    package var isRetiring: Bool
    /// The fields of its schemas that the search has matched.
    package var matchedFields: [String] = []
    /// The product that has only this topic.
    package var product: Product?
}

extension TopicService {
    /// A page of the catalogue, and the count of topics on all pages.
    ///
    /// - Complexity: Reads the rows of the page alone. Any order but the default reads the ids of all that match.
    package func catalogue(
        _ query: TopicQuery, from start: Int = 0, atMost count: Int = 50, for account: Account
    ) async throws -> (page: Page<CatalogueEntry>, total: Int) {
        _ = try environment(query.environment)
        let measured = environments.map { $0.topics.activitySnapshot }
        @Sendable func measurement(_ id: String) -> (id: TopicID, activity: TopicActivity)? {
            for topics in measured { if let found = topics.measurement(ofRow: id) { return found } }
            return nil
        }
        return try await store.read { rows in
            let search = TopicSearch(query.search)
            let hidden = search.words.isEmpty ? .never : try rows.hidesSchemas(from: account)
            let wanted = try rows.condition(query, search, hidingFieldsOf: hidden, for: account)
            let isRanked = query.order == nil && !search.words.isEmpty
            let order: RowOrder = isRanked ? .first(.words(query.search, inTitle: true)) : .byID
            var ids: [String]
            if query.order ?? .name == .name, !query.isDescending {
                ids = try rows.rows.ids(OwnedTopic.kind, where: wanted, in: order, from: start, atMost: count)
            } else {
                ids = try rows.rows.ids(OwnedTopic.kind, where: wanted, in: order)
                if let order = query.order, order != .name {
                    let isByPresentRate = order == .rate && query.ranksPresentRate
                    let sign: Int64 = query.isDescending ? -1 : 1
                    let figures = ids.map { id -> (Double, Int64) in
                        let activity = measurement(id)?.activity
                        let present = isByPresentRate ? activity?.recordsPerSecond ?? -1 : 0
                        return (Double(sign) * present, sign * (activity?.figure(order) ?? -1))
                    }
                    ids = ids.indices.sorted { figures[$0] < figures[$1] }.map { ids[$0] }
                } else {
                    ids.reverse()
                }
                ids = Array(ids.dropFirst(start).prefix(count))
            }
            let total =
                start == 0 && ids.count < count ? ids.count : try rows.rows.count(OwnedTopic.kind, where: wanted)
            let withoutFields = try rows.rows.ids(OwnedTopic.kind, where: .all([hidden, .id(among: ids)]))
            let entries = try ids.compactMap { id -> CatalogueEntry? in
                guard let topic = try rows.find(OwnedTopic.self, id) else { return nil }
                var entry = CatalogueEntry(
                    topic: topic, activity: measurement(id).flatMap { $0.id == topic.topicID ? $0.activity : nil },
                    isRetiring: try rows.retirements.isRetiring(topic))
                entry.product = try rows.products.list(ofTopic: topic.name, in: topic.environment).sole
                if !search.words.isEmpty, !withoutFields.contains(id) {
                    entry.matchedFields = try rows.find(TopicFields.self, id)?.names(matching: search.words) ?? []
                }
                return entry
            }
            return (Page(items: entries, next: total - start > count ? start + count : nil), total)
        }
    }

    /// A topic's signs of life as of the last report of usage, from memory. Nil until the topic has been measured.
    package func recentActivity(of name: String, in environment: String) -> TopicActivity? {
        let snapshot = try? self.environment(environment).topics.activitySnapshot
        return snapshot?.measurement(ofRow: OwnedTopic.id(environment, name))?.activity
    }

    /// The sum of some topics. Nil until each has been measured, so that a part never passes for the whole.
    package func recentActivity(of topics: [OwnedTopic]) -> TopicActivity? {
        let activities = topics.compactMap { try? environment($0.environment).topics.activitySnapshot.activity(of: $0) }
        return activities.count == topics.count ? TopicActivity(sumOf: activities) : nil
    }

    /// A topic's signs of life, without its size. Nil while the usage cannot be read.
    package func activity(of topic: OwnedTopic) async -> TopicActivity? {
        guard let id = topic.topicID, let environment = try? environment(topic.environment) else { return nil }
        let (metered, now) = (MeteredTopic(topic.name, id), clock.now)
        var activity = try? await environment.within(.activity) {
            try await environment.usage.read { try $0.activity(of: metered, at: now) }
        }
        activity?.recordsPerSecond = environment.topics.activitySnapshot.recordsPerSecond(of: metered)
        return activity
    }

    /// The records written to some topics of one environment in each of the last hours, up to the running one.
    package func hours(of topics: [OwnedTopic], count: Int) async throws -> [(start: Timestamp, recordCount: Int64)] {
        let environment = try self.environment(topics.first?.environment)
        let metered = topics.compactMap { topic in topic.topicID.map { MeteredTopic(topic.name, $0) } }
        let now = clock.now
        let starts = (0..<Int64(count)).reversed().map {
            WriteWindow.hour(of: now).advanced(byMilliseconds: -$0 * WriteWindow.milliseconds)
        }
        return try await environment.within(.activity) {
            try await environment.usage.read { rows in
                var counts: [Timestamp: Int64] = [:]
                for topic in metered {
                    for window in try rows.windows(of: topic, in: (starts.first ?? now)...now) {
                        counts[window.start, default: 0].addClamping(window.traffic.recordCount)
                    }
                }
                return starts.map { ($0, counts[$0] ?? 0) }
            }
        }
    }

    /// The records written to some topics of one environment in each minute of the last hours. Every account may see
    /// them, like the other signs of life.
    package func minutes(of topics: [OwnedTopic]) async throws -> [WriteMinute] {
        let environment = try self.environment(topics.first?.environment)
        let metered = topics.compactMap { topic in topic.topicID.map { MeteredTopic(topic.name, $0) } }
        let now = clock.now
        return try await environment.within(.activity) {
            try await environment.usage.read { try $0.minutes(of: metered, before: now) }
        }
    }
}

extension TopicActivity {
    fileprivate func figure(_ order: TopicOrder) -> Int64? {
        switch order {
        case .name: nil
        case .rate: recordsPerHour
        case .size: size
        case .written: writtenAt?.rawValue
        }
    }
}

extension StoredRows {
    fileprivate func condition(
        _ query: TopicQuery, _ search: TopicSearch, hidingFieldsOf hidden: RowCondition, for account: Account
    ) throws -> RowCondition {
        var conditions: [RowCondition] = [.not(.namesake(WorkerTopic.kind, .always))]
        if let name = query.environment { conditions.append(.idBegins(with: OwnedTopic.id(name, ""))) }
        if let tenant = query.tenant { conditions.append(.member("tenant", is: tenant)) }
        if let wanted = query.classification { conditions.append(.member("classification", is: wanted.rawValue)) }
        if query.isMine { conditions.append(try belongs(toTenantOf: account)) }
        for word in search.words {
            let byField = RowCondition.all([.namesake(TopicFields.kind, .words(word)), .not(hidden)])
            let byTag = search.classification(namedBy: word).map {
                RowCondition.member("classification", is: $0.rawValue)
            }
            conditions.append(.any([.words(word), byTag ?? .never, byField]))
        }
        return .all(conditions)
    }

    /// The topics for which `TopicView.showsSchemas` is false.
    func hidesSchemas(from account: Account) throws -> RowCondition {
        guard !account.isPlatformAdmin else { return .never }
        let granted = try readyGrants(heldBy: account).map { OwnedTopic.id($0.environment, $0.topic) }
        let restricted = OwnedTopic.Classification.allCases.filter(\.isRestricted).map(\.rawValue)
        return .all([
            .member("classification", among: restricted), .not(try belongs(toTenantOf: account)),
            .not(.id(among: granted)),
        ])
    }

    /// The products that are drafts of other tenants.
    package func hidesProducts(from account: Account) throws -> RowCondition {
        guard !account.isPlatformAdmin else { return .never }
        return .all([.member("state", is: Product.State.draft.rawValue), .not(try belongs(toTenantOf: account))])
    }

    /// The grants in force for the account itself, and for the applications of its tenants.
    func readyGrants(heldBy account: Account) throws -> [TopicAccess] {
        try parties(of: account)
            .flatMap { try all(ApprovalRequest.self, matching: ["tenant": $0, "state": "approved"], atMost: .max) }
            .flatMap(products.grants(of:)).filter { $0.state == .ready }
    }

    /// The rows of the tenants in which the account is a member.
    func belongs(toTenantOf account: Account) throws -> RowCondition {
        .member("tenant", among: Array(try tenantNames(of: account)))
    }
}
