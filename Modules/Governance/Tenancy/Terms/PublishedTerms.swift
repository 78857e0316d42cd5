// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// What a product promises its readers. It changes only by a new version.
///
/// - SeeAlso: docs/guides/data-products.md
public struct PublishedTerms: Row, Hashable {
    public static let kind = "product-terms"

    /// A value that the portal itself is about to set, and that is therefore no breach when it appears.
    struct Expectation: Codable, Hashable, Sendable {
        var promise: Promise
        var by: String
        var at: Timestamp
        var remark: String?
    }

    /// The product's name.
    public var id: String
    public var version = 0
    /// The terms in the cluster are missing for a topic that the portal has not read yet.
    public var promises: [Promise] = []
    /// Where the cluster gave less than promised at the last look.
    public var breaches: [TermDifference] = []
    var expected: [Expectation] = []
    /// The ids of its `PendingChange` rows.
    var pending: [String] = []
    /// The numbers of its newest `TermsEntry`, and of the one with the present version.
    var entryCount = 0, versionEntry = 0

    public func value(of term: TermKind, of topic: String = "") -> String? {
        promises.first { $0.term == term && $0.topic == topic }?.value
    }

    /// What the terms promise by lacking a term; nil for a term that the portal has yet to read.
    func impliedValue(of term: TermKind, of topic: String) -> String? {
        switch term {
        case .included, .table: ""
        case .tableRetention: value(of: .table, of: topic)?.isEmpty == false ? "-1" : ""
        default: nil
        }
    }
}

/// One event in the history of a product's terms.
public struct TermsEntry: Row {
    public static let kind = "product-history"
    /// A product keeps this many, so that a setting that flaps cannot fill the table.
    static let countMax = 1_000

    public enum Event: String, Codable, CaseIterable, Sendable {
        case published, announced, withdrawn, breached, mended, restricted
    }

    var product = ""
    var number = 0
    public var event: Event
    public var at: Timestamp
    /// Nil if it happened outside the portal, or by the passing of time.
    public var by: String?
    /// The version that is in force after it.
    public var version = 0
    public var differences: [TermDifference]
    public var remark: String?
    /// The whole version, if the event has published one.
    public var promises: [Promise]?

    public var id: String { "\(product)/\(number)" }
}

/// An application of another team that reads a product, with the use cases that it serves, or a person who does.
public struct Dependant: Hashable, Sendable {
    public var application, tenant: String
    /// Those that have not ended.
    public var useCases: [UseCase]

    /// `reports.daily (use case reports.closing, critical)`
    public var text: String {
        let cases = useCases.map { "use case \($0.name), \($0.stage.rawValue)" }.joined(separator: "; ")
        return cases.isEmpty ? application.readerName : "\(application) (\(cases))"
    }
}

extension [Dependant] {
    public var text: String { map(\.text).listed(atMost: 10) }
}

/// The terms of products: their versions, the one step by which they change, and their breaches.
public struct ProductTerms<Base: Rows>: TenancySubject {
    package var rows: Base

    package init(rows: Base) { self.rows = rows }
}

extension ProductTerms {
    /// Nil for a draft, and until a portal has looked at a product of an earlier release.
    public func published(_ product: String) throws -> PublishedTerms? { try find(PublishedTerms.self, product) }

    /// Those of the last look.
    public func breaches(of product: String) throws -> [TermDifference] { try published(product)?.breaches ?? [] }

    /// The changes that are proposed or announced, the oldest first.
    public func pending(for product: String) throws -> [PendingChange] {
        try (published(product)?.pending ?? []).compactMap { try find(PendingChange.self, $0) }
    }

    /// A part of a product's history, the newest first. What concerns one reader is for its team and the product's.
    ///
    /// - Returns: Also where the next part starts; nil after the last.
    public func history(of product: Product, from start: Int, atMost count: Int, for account: Account) throws
        -> (entries: [TermsEntry], next: Int?)
    {
        let newest = try published(product.name)?.entryCount ?? 0
        let end = min(newest, TermsEntry.countMax)
        let entries = try (min(start, end)..<min(start + count, end))
            .compactMap { try find(TermsEntry.self, "\(product.name)/\(newest - $0)") }
            .filter { try shows($0.differences, of: product, to: account) }
        return (entries, start + count < end ? start + count : nil)
    }

    public func shows(_ differences: [TermDifference], of product: Product, to account: Account) throws -> Bool {
        guard let access = differences.first(where: { $0.to.term == .access }) else { return true }
        return try access.to.topic == account.party
            || [product.tenant, String(access.to.topic.prefix { $0 != "." })]
                .contains { try rows.role(of: account, in: $0) != nil }
    }

    /// The applications of other teams that would feel these differences, sorted.
    public func dependants(of product: Product, on differences: [TermDifference]) throws -> [Dependant] {
        var (users, isWhole) = (Set<String>(), false)
        // By the id of a topic's row: whether those who read it through another product feel it too.
        var topics: [String: Bool] = [:]
        for promise in differences.map(\.to) {
            let ids = (promise.topic.isEmpty ? product.topics : [promise.topic])
                .map { OwnedTopic.id(product.environment, $0) }
            switch promise.term {
            case .access: users.insert(promise.topic)
            case .copy: topics[promise.topic] = true
            // A grant for the topic by itself outlasts these, but the promises do not.
            case .end, .included:
                isWhole = isWhole || promise.isBreaking == nil
                for id in ids { topics[id] = topics[id] == true || promise.isBreaking != nil }
            default: for id in ids { topics[id] = true }
            }
        }
        if isWhole {
            users.formUnion(
                try rows.products.liveRequests(for: product).filter { $0.state == .approved }.compactMap(\.application))
        }
        var byEnvironment = [product.environment: users]
        for (id, concernsAll) in topics {
            guard let topic = try find(OwnedTopic.self, id) else { continue }
            for each in try [topic] + rows.regions.allMirrors(of: topic.name, in: topic.environment) {
                let grants = try rows.access.grants(in: AccessScope(environment: each.environment, topic: each.name))
                    .filter { $0.operation == .read && $0.state != .removing && (concernsAll || $0.product == nil) }
                byEnvironment[each.environment, default: []].formUnion(grants.map(\.application))
            }
        }
        return try dependants(byEnvironment).filter { $0.tenant != product.tenant }
    }

    /// The applications of a team that may use a topic or its mirrors as their own, and so lose them with the topic.
    public func applications(of tenant: String, owning topic: OwnedTopic) throws -> [Dependant] {
        let environments = try ([topic] + rows.regions.allMirrors(of: topic.name, in: topic.environment)).map(
            \.environment)
        let own = try all(ClientApplication.self, where: "tenant", is: tenant)
            .filter { environments.contains($0.environment) && $0.state != .removing }
            .filter { !$0.isBarred(from: .write, topic.name) }
            .filter { each in try [.read, .write].contains { try !rows.derived.bars(each, from: $0, topic.name) } }
        return try dependants(Dictionary(grouping: own, by: \.environment).mapValues { Set($0.map(\.user)) })
    }

    /// Sorted. An application that has one name in several environments counts once.
    private func dependants(_ usersByEnvironment: [String: Set<String>]) throws -> [Dependant] {
        Set(try usersByEnvironment.flatMap { try dependants($1, in: $0) }).sorted { $0.application < $1.application }
    }

    /// All applications of other teams that may read one of a product's topics, or a mirror of one.
    public func dependants(of product: Product) throws -> [Dependant] {
        try dependants(of: product, on: [TermDifference(from: "", to: Promise(.noticeDays, ""))])
    }

    /// These applications with their use cases, sorted.
    public func dependants(_ users: Set<String>, in environment: String) throws -> [Dependant] {
        var useCases: [String: [UseCase]] = [:]
        return try users.sorted().compactMap { user in
            guard let tenant = try rows.grants.tenant(ofReader: user, in: environment) else { return nil }
            let own = try useCases[tenant] ?? all(UseCase.self, where: "tenant", is: tenant)
            useCases[tenant] = own
            return Dependant(
                application: user, tenant: tenant,
                useCases: own.filter { $0.stage != .ended && $0.applications.contains(user) })
        }
    }

    /// The terms that follow from the rows alone.
    ///
    /// - Parameter terms: Each of its topics that the product lacks gets an empty `TermKind.included`.
    func stated(by product: Product, after terms: PublishedTerms?) throws -> [Promise] {
        let end = product.state == .retired ? TermKind.retired : product.endsAt.map { "\($0.rawValue)" } ?? ""
        var promises = [
            Promise(.team, product.tenant), Promise(.owner, product.owner),
            Promise(.noticeDays, "\(product.noticeDays)"), Promise(.end, end),
        ]
        // A retired product's topics live on by themselves.
        guard product.state != .retired else { return promises }
        for topic in try rows.products.topics(of: product) {
            let objectives = try rows.objectives.declared(for: topic)
            let (completeness, freshness) = (objectives?.completeness?.target, objectives?.freshness?.target)
            let values: [(TermKind, String?)] = [
                (.included, "true"), (.completeness, completeness?.percentage.description),
                (.completenessGroup, completeness.map { $0.group ?? TermKind.everyGroup }),
                (.freshness, freshness?.percentage.description),
                (.freshnessGroup, freshness.map { $0.group ?? TermKind.everyGroup }),
                (.lagMinutes, freshness?.lagMinutesMax?.description),
                (.silenceMinutes, freshness?.silenceMinutesMax?.description),
            ]
            promises += values.map { Promise($0, of: topic.name, $1 ?? "") }
            // Only a topic that has had a table or a retention gets these terms, so that stored terms stay current.
            let table = try rows.lake.table(of: topic)
            let lag = table.map { "\($0.lagSeconds)" }
            if lag != nil || terms?.value(of: .table, of: topic.name) != nil {
                promises.append(Promise(.table, of: topic.name, lag ?? ""))
            }
            // An inherited retention is the topic's, which has its own term.
            let days = table?.inheritsRetention == true ? nil : table?.retentionDays
            if days != nil || terms?.value(of: .tableRetention, of: topic.name) != nil {
                promises.append(Promise(.tableRetention, of: topic.name, table == nil ? "" : "\(days ?? -1)"))
            }
        }
        let gone = (terms?.promises ?? []).filter { $0.term == .included && !product.topics.contains($0.topic) }
        return promises + gone.map { Promise(.included, of: $0.topic, "") }
    }
}

extension ProductTerms<Draft> {
    /// Adds an event to the history. The caller stores `terms`.
    mutating func record(_ entry: TermsEntry, in terms: inout PublishedTerms) throws {
        var entry = entry
        terms.entryCount += 1
        (entry.product, entry.number, entry.version) = (terms.id, terms.entryCount, terms.version)
        put(entry)
        if let oldest = try find(TermsEntry.self, "\(terms.id)/\(entry.number - TermsEntry.countMax)") {
            delete(oldest)
        }
    }

    /// Removes the terms of a product that is deleted with its team.
    mutating func forget(_ product: Product) throws {
        for change in try pending(for: product.name) { try remove(change) }
        guard let terms = try published(product.name) else { return }
        for number in max(0, terms.entryCount - TermsEntry.countMax)...terms.entryCount {
            if let entry = try find(TermsEntry.self, "\(terms.id)/\(number)") { delete(entry) }
        }
        try draft.notices.end(product.breachKey)
        delete(terms)
    }
}
