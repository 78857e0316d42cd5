// SPDX-License-Identifier: Apache-2.0

import Primitives
import Tenancy
import TestRows
import Testing

/// Products with a made-up cluster, and what the portal's services and jobs do with their terms.
struct TermsWorld {
    static let day: Int64 = 86_400_000
    static let standard: [TermKind: String] = [
        .retention: "\(7 * day)", .validation: "payload", .compatibility: "FULL",
    ]

    /// The made-up cluster has one setting for each term.
    private static let settings: [String: TermKind] = [
        "retention.ms": .retention, "myelin.schema.validation": .validation, "level": .compatibility,
    ]

    var world: TenancyWorld
    var now: Int64 = 2_000
    /// By topic, what differs from `standard`.
    var cluster: [String: [TermKind: String]] = [:]
    private var idCount = 0

    var rows: MemoryRows { world.rows }

    /// `web.shop` reads `pay.sales`, which has `pay.orders`, for the critical use case `web.checkout`.
    init() throws {
        world = try TenancyWorld.withProduct()
        try world.act(as: .admin) { try $0.requests.revoke("done", reason: nil, by: $1) }
        try world.act(as: .stranger) {
            try $0.useCases.create(
                "checkout", of: "web", UseCaseEdit(stage: .critical, applications: ["shop"]),
                environments: ["production"], by: $1)
        }
    }

    mutating func newID() -> String {
        idCount += 1
        return "id\(idCount)"
    }

    @discardableResult
    mutating func act<Answer>(as person: TenancyWorld.Person, _ body: (inout Draft, Account) throws -> Answer) throws
        -> Answer
    {
        try world.act(as: person, at: now, body)
    }

    func inForce(_ topics: [String]) -> [Promise] {
        topics.flatMap { topic in
            Self.standard.merging(cluster[topic] ?? [:]) { $1 }.map { Promise($0, of: topic, $1) }
        }.sorted { $0.key < $1.key }
    }

    func terms(_ product: String = "pay.sales") throws -> PublishedTerms {
        try #require(try rows.terms.published(product))
    }

    func history(for person: TenancyWorld.Person = .admin) throws -> [TermsEntry] {
        try rows.terms.history(of: world.product(), from: 0, atMost: 100, for: world.account(person)).entries
    }

    func notices(_ type: NoticeType, for person: TenancyWorld.Person = .stranger) throws -> [String] {
        try rows.notices.list(for: world.account(person), at: Timestamp(now)).filter { $0.type == type }.map(\.text)
    }

    /// The step, and the operation if it passes.
    @discardableResult
    mutating func attempt(_ action: TermsAction, as person: TenancyWorld.Person = .developer) throws -> PendingChange? {
        try review()
        return try attempt(action, by: world.account(person))
    }

    @discardableResult
    mutating func set(
        _ term: TermKind, to value: String, of topic: String = "pay.orders", as person: TenancyWorld.Person = .developer
    )
        throws -> PendingChange?
    {
        var edit = TopicEdit()
        edit.settings[try #require(Self.settings.first { $0.value == term }?.key)] = value
        return try attempt(.editTopic(topic, edit), as: person)
    }

    private mutating func attempt(_ action: TermsAction, by account: Account) throws -> PendingChange? {
        var changed: [Promise] = []
        if case .editTopic(let topic, let edit) = action {
            changed = try edit.settings.map { Promise(try #require(Self.settings[$0]), of: topic, $1) }
        }
        var found = changed.filter { !inForce([$0.topic]).contains($0) }
        if case .accept(let name) = action { found = inForce(try world.product(name).topics) }
        let id = newID()
        let proposal = try world.rows.decide(at: now) {
            try $0.terms.admit(action, found, in: "production", id: id, by: account)
        }
        guard proposal == nil else { return proposal }
        for promise in changed { cluster[promise.topic, default: [:]][promise.term] = promise.value }
        try world.rows.decide(at: now) { draft in
            switch action {
            case .setObjectives(let topic, let completeness, let freshness):
                _ = try draft.objectives.set(
                    of: topic, in: "production", completeness: completeness, freshness: freshness, by: account)
            case .setTable(let topic, let lag?):
                try draft.lake.switchOn(topic, in: "production", lagSeconds: lag, by: account)
            case .setTable(let topic, nil): try draft.lake.switchOff(topic, in: "production", by: account)
            case .setTableRetention(let topic, let days):
                try draft.lake.set(LakeOptions(retentionDays: days), of: topic, in: "production", by: account)
            case .setTables(let name, let lag): try draft.lake.setTables(ofProduct: name, lagSeconds: lag, by: account)
            case .deleteTopic(let topic): _ = try draft.topics.delete(topic, in: "production", by: account)
            case .editProduct(let name, let edit): _ = try draft.products.update(name, edit, by: account)
            case .retire(let name): _ = try draft.products.retire(name, by: account)
            case .restrict(let id, let masks):
                _ = try draft.terms.restrict(request: id, masks: masks, reason: nil, by: account)
            case .editTopic, .setLevel, .register, .accept: break
            }
        }
        return nil
    }

    /// One round of each job.
    mutating func work() throws {
        for due in try rows.all(PendingChange.self, where: "environment", is: "production") {
            guard let (change, account) = try world.rows.decide(at: now, { try $0.terms.begin(due.id) }) else {
                continue
            }
            var refusal: String?
            do {
                if case .restrict(let id, let masks) = change.action {
                    // The service ends an access without asking the step again.
                    _ = try world.rows.decide(at: now) {
                        try $0.terms.restrict(request: id, masks: masks, reason: nil, by: account)
                    }
                } else if try attempt(change.action, by: account) != nil {
                    refusal = "readers would lose more."
                }
            } catch let error as TenancyRefusal {
                refusal = "\(error)"
            }
            try world.rows.decide(at: now) { try $0.terms.finish(due.id, refusal: refusal) }
        }
        for grant in try rows.all(TopicAccess.self, where: "environment", is: "production") {
            try world.rows.decide(at: now) { try $0.requests.warn(ofExpiring: grant.id) }
            try world.rows.decide(at: now) { try $0.requests.expire(grant.id) }
        }
        try review()
    }

    mutating func review() throws {
        for product in try rows.all(Product.self, where: "environment", is: "production") {
            while try world.rows.decide(at: now, { try $0.products.windDown(product.name) }) != nil {}
            let (seen, found) = (try rows.terms.published(product.name), inForce(product.topics))
            _ = try world.rows.decide(at: now) { try $0.terms.note(found, of: product.name, seen: seen) }
            while try !world.rows.decide(at: now, { try $0.terms.tell(about: product.name) }) {}
        }
        for notice in try rows.all(Notice.self, where: "audience", is: "users") where notice.state == .new {
            let tenants = try rows.notices.tenantsUsing(topicOf: notice, observed: [])
            try world.rows.decide(at: now) { try $0.notices.copy(notice, to: tenants) }
            try world.rows.decide(at: now) { try $0.notices.distribute(notice.id, mailingTo: []) }
        }
    }

    /// Whether the derived rules let an application read a topic.
    func reads(_ topic: String, _ application: String = "web.shop") throws -> Bool {
        let rules = try world.access(of: application, to: topic).rulesOfApplications.map(\.description)
        return rules.contains { $0.hasPrefix("allow") }
    }
}
