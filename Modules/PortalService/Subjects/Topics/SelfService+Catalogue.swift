// SPDX-License-Identifier: Apache-2.0

internal import Metering
package import PortalAPI
package import Primitives
internal import Synchronization
internal import Tables
package import Tenancy
internal import Usage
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
}

extension SelfService {
    /// A page of the catalogue, and the count of topics on all pages.
    ///
    /// - Complexity: Reads the ids of all topics that match, and the rows of the page alone.
    package func catalogue(
        _ query: TopicQuery, from start: Int = 0, atMost count: Int = 50, for account: Account
    ) async throws -> (page: Page<CatalogueEntry>, total: Int) {
        _ = try environment(query.environment)
        let measured = environments.map { $0.activityMemory.topics.withLock { $0 } }
        @Sendable func measurement(_ id: String) -> (id: TopicID, activity: TopicActivity)? {
            for topics in measured { if let found = topics[id] { return found } }
            return nil
        }
        return try await store.read { rows in
            let search = TopicSearch(query.search)
            let hidden = search.words.isEmpty ? [] : try rows.topicsWithHiddenSchemas(for: account)
            var ids = try rows.topicIDs(query, search, hidingFieldsOf: hidden, for: account)
            if let order = query.order, order != .name {
                let figures = ids.map { measurement($0)?.activity.figure(order) ?? -1 }
                let sign: Int64 = query.isDescending ? -1 : 1
                ids = ids.indices.sorted { sign * figures[$0] < sign * figures[$1] }.map { ids[$0] }
            } else if query.isDescending {
                ids.reverse()
            }
            let entries = try ids.dropFirst(start).prefix(count).compactMap { id -> CatalogueEntry? in
                guard let topic = try rows.find(OwnedTopic.self, id) else { return nil }
                var entry = CatalogueEntry(
                    topic: topic, activity: measurement(id).flatMap { $0.id == topic.topicID ? $0.activity : nil },
                    isRetiring: try rows.isRetiring(topic))
                if !search.words.isEmpty, !hidden.contains(id) {
                    entry.matchedFields = try rows.find(TopicFields.self, id)?.names(matching: search.words) ?? []
                }
                return entry
            }
            return (Page(items: entries, next: ids.count - start > count ? start + count : nil), ids.count)
        }
    }

    /// A topic's signs of life, without its size, and the records written in each of the last `hourCount` hours.
    /// Nil while the usage cannot be read.
    package func activity(
        of topic: OwnedTopic, hourCount: Int = 0
    ) async -> (activity: TopicActivity, hours: [(start: Timestamp, recordCount: Int64)])? {
        guard let id = topic.topicID, let environment = try? environment(topic.environment) else { return nil }
        let (metered, now) = (MeteredTopic(topic.name, id), Timestamp.now)
        let starts = (0..<Int64(hourCount)).reversed().map {
            WriteWindow.hour(of: now).advanced(byMilliseconds: -$0 * WriteWindow.milliseconds)
        }
        return try? await environment.within(.seconds(1)) {
            try await environment.usage.read { rows in
                var counts: [Timestamp: Int64] = [:]
                for window in try starts.first.map({ try rows.windows(of: metered, in: $0...now) }) ?? [] {
                    counts[window.start, default: 0] += window.traffic.recordCount
                }
                return (try rows.activity(of: metered, at: now), starts.map { ($0, counts[$0] ?? 0) })
            }
        }
    }
}

extension TopicActivity {
    fileprivate func figure(_ order: TopicOrder) -> Int64? {
        switch order {
        case .name: nil
        case .rate: recordsPerHour
        case .size: byteCount
        case .written: writtenAt?.rawValue
        }
    }
}

extension StoredRows {
    /// Ascending, unless the search decides the order.
    fileprivate func topicIDs(
        _ query: TopicQuery, _ search: TopicSearch, hidingFieldsOf hidden: Set<String>, for account: Account
    ) throws -> [String] {
        // Each is ascending. SQLite sorts thousands of ids much faster than this unoptimized module.
        var conditions: [[String]] = []
        if let tenant = query.tenant { conditions.append(try topicIDs(where: "tenant", is: tenant)) }
        if let wanted = query.classification { conditions.append(try topicIDs(classified: wanted)) }
        if query.isMine { conditions.append(try topicIDs(ofTenants: tenantNames(of: account)).sorted()) }
        var hasFieldHits = false
        for word in search.words {
            let byField = try rows.ids(TopicFields.kind, containing: word).filter { !hidden.contains($0) }
            let byTag = try search.classification(namedBy: word).map(topicIDs(classified:)) ?? []
            let byWord = try rows.ids(OwnedTopic.kind, containing: word)
            conditions.append(byField.isEmpty && byTag.isEmpty ? byWord : Set(byWord + byField + byTag).sorted())
            hasFieldHits = hasFieldHits || !byField.isEmpty
        }
        // A subject of the registry need not have a topic.
        if hasFieldHits { conditions.append(try rows.ids(OwnedTopic.kind)) }
        var ids = try conditions.first ?? rows.ids(OwnedTopic.kind)
        for condition in conditions.dropFirst() { ids = ids.filter(Set(condition).contains) }
        if let prefix = query.environment.map({ OwnedTopic.id($0, "") }) { ids.removeAll { !$0.hasPrefix(prefix) } }
        guard query.order == nil, !search.words.isEmpty else { return ids }
        let byName = Set(try rows.ids(OwnedTopic.kind, containing: query.search, inTitle: true))
        var (named, others): ([String], [String]) = ([], [])
        for id in ids { if byName.contains(id) { named.append(id) } else { others.append(id) } }
        return named + others
    }

    /// The topics for which `TopicView.showsSchemas` is false.
    fileprivate func topicsWithHiddenSchemas(for account: Account) throws -> Set<String> {
        guard !account.isPlatformAdmin else { return [] }
        var hidden = Set(try OwnedTopic.Classification.allCases.filter(\.isRestricted).flatMap(topicIDs(classified:)))
        let tenants = try tenantNames(of: account)
        hidden.subtract(try topicIDs(ofTenants: tenants))
        for tenant in tenants {
            for request in try all(
                ApprovalRequest.self, matching: ["tenant": tenant, "state": "approved"], atMost: .max)
            {
                guard let id = request.access?.id, let grant = try find(TopicAccess.self, id), grant.state == .ready
                else { continue }
                hidden.remove(OwnedTopic.id(grant.environment, grant.topic))
            }
        }
        return hidden
    }

    private func topicIDs(ofTenants tenants: Set<String>) throws -> [String] {
        try tenants.flatMap { try topicIDs(where: "tenant", is: $0) }
    }

    private func topicIDs(classified classification: OwnedTopic.Classification) throws -> [String] {
        try topicIDs(where: "classification", is: classification.rawValue)
    }

    private func topicIDs(where member: String, is value: String) throws -> [String] {
        try rows.ids(OwnedTopic.kind, where: member, is: value)
    }
}
