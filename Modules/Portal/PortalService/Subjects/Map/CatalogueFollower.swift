// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Tenancy

/// Keeps the `CompanyCatalogue` of one environment. After its first reading, it decodes only the changed rows.
struct CatalogueFollower: Sendable {
    private struct TopicNotes {
        var name: String
        var topic: CompanyCatalogue.Topic
        var deadLetterTopic: String?
    }

    private let environment: String
    private var follower = RowFollower(of: [
        OwnedTopic.kind, ClientApplication.kind, Tenant.kind, Product.kind, TopicAccess.kind, LakeTable.kind,
        WorkerTopic.kind,
    ])
    // Each by the id of its row.
    private var topics: [String: TopicNotes] = [:]
    private var applications: [String: (user: String, kind: CompanyCatalogue.Application)] = [:]
    private var products: [String: Product] = [:]
    private var grants: [String: (holder: String, topic: String)] = [:]
    private var tables: [String: (topic: String, name: String)] = [:]
    /// Whether each team holds its name in the environment, so that the consumer groups of that name are its own.
    private(set) var holdsName: [String: Bool] = [:]
    private(set) var catalogue = CompanyCatalogue()

    init(environment: String) { self.environment = environment }

    mutating func follow(_ rows: StoredRows) throws {
        let (news, environment) = (try follower.news(in: rows), environment)
        follower = news.follower
        guard news.ids?.isEmpty != true else { return }
        try news.update(&topics, from: rows) { (row: OwnedTopic) in
            guard row.environment == environment, row.state != .removing else { return nil }
            var topic = CompanyCatalogue.Topic(team: row.tenant, createdAt: row.createdAt)
            topic.isPersonal = row.classification == .personal
            return TopicNotes(name: row.name, topic: topic, deadLetterTopic: row.settings[OwnedTopic.deadLetterSetting])
        }
        try news.update(&applications, from: rows) { (row: ClientApplication) in
            guard row.environment == environment else { return nil }
            return (row.user, row.isDerived ? .derived : row.sender == nil ? .client : .sender)
        }
        try news.update(&holdsName, from: rows) { (row: Tenant) in row.holdsName(in: environment) }
        try news.update(&products, from: rows) { (row: Product) in row.state == .retired ? nil : row }
        try news.update(&grants, from: rows) { (row: TopicAccess) in
            guard row.environment == environment, row.state != .removing else { return nil }
            guard row.application.person != nil else { return (row.application.tenantPrefix, row.topic) }
            return row.operation == .read && row.state == .ready ? (row.application, row.topic) : nil
        }
        try news.update(&tables, from: rows) { (row: LakeTable) in
            row.environment == environment ? (row.topic, row.fullName) : nil
        }
        catalogue = assembled(without: try rows.storageTopics(in: environment))
    }

    private func assembled(without storage: Set<String>) -> CompanyCatalogue {
        var catalogue = CompanyCatalogue()
        for notes in topics.values where !storage.contains(notes.name) { catalogue.topics[notes.name] = notes.topic }
        for notes in topics.values {
            guard let letters = notes.deadLetterTopic, catalogue.topics[letters]?.team == notes.topic.team else {
                continue
            }
            catalogue.topics[letters]?.holdsDeadLetters = true
        }
        // Of several products with one topic, a published one counts before a deprecated one, and a draft last.
        for state in [Product.State.draft, .deprecated, .published] {
            for product in products.values where product.state == state && product.environment == environment {
                for topic in product.topics { catalogue.topics[topic]?.productState = state }
            }
        }
        for (topic, name) in tables.values { catalogue.topics[topic]?.table = name }
        catalogue.topicsWithTables = tables.values.map(\.topic)
        for (user, kind) in applications.values { catalogue.applications[user] = kind }
        for (holder, topic) in grants.values { catalogue.grants[holder, default: []].append(topic) }
        catalogue.domains = holdsName.mapValues { _ in "" }.merging(domainsOfTeams) { $1 }
        addEvents(to: &catalogue)
        return catalogue
    }

    private func addEvents(to catalogue: inout CompanyCatalogue) {
        for (name, topic) in catalogue.topics where !topic.team.isEmpty {
            let event = CompanyCatalogue.Event(kind: .topicCreated, name: name, time: topic.createdAt)
            catalogue.newTopicsOfTeam[topic.team, default: []].keepIfRecent(event)
            catalogue.newTopics.keepIfRecent(event)
        }
        for product in products.values where product.isOffered {
            let isPublished = product.state == .published
            guard let time = isPublished ? product.publishedAt : product.deprecatedAt else { continue }
            catalogue.productEvents.keepIfRecent(
                CompanyCatalogue.Event(
                    kind: isPublished ? .productPublished : .productDeprecated, name: product.name, time: time))
        }
    }

    /// Only products name a domain. A team has the one that most of its offered products name, which everybody may see.
    private var domainsOfTeams: [String: String] {
        let named = products.values.filter { $0.isOffered && !$0.domain.isEmpty }
        let spellings = Dictionary(named.map { ($0.domainKey, $0.domain) }, uniquingKeysWith: min)
        return Dictionary(grouping: named, by: \.tenant).compactMapValues { products in
            let counts = Dictionary(grouping: products, by: \.domainKey).mapValues(\.count)
            return counts.min { ($1.value, $0.key) < ($0.value, $1.key) }.flatMap { spellings[$0.key] }
        }
    }
}

extension RowFollower.News {
    /// Brings a summary of each row of one type up to date.
    ///
    /// - Parameter summary: Nil leaves the row out.
    fileprivate func update<R: Row, Summary>(
        _ summaries: inout [String: Summary], from rows: StoredRows, summary: (R) -> Summary?
    ) throws {
        let changed = ids.map { Set($0[R.kind] ?? []) }
        if changed == nil { summaries = [:] }
        for id in changed ?? [] { summaries[id] = nil }
        for row in try rows.find(R.self, among: changed) { summaries[row.id] = summary(row) }
    }
}
