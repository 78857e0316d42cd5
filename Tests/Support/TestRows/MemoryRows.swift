// SPDX-License-Identifier: Apache-2.0

internal import OrderedCollections
internal import Primitives
package import Tenancy
internal import Testing

/// Rows in memory, found by their members as a table finds them.
package struct MemoryRows: WalkableRows {
    private var rows: [RowKey: any Row] = [:]
    package let features: [any FeatureRules]

    package init(features: [any FeatureRules] = []) { self.features = features }

    package func find<R: Row>(_ type: R.Type, _ id: String) throws -> R? { rows[RowKey(kind: R.kind, id: id)] as? R }

    package func all<R: Row>(_ type: R.Type, where member: String, is value: String) throws -> [R] {
        rows.values.compactMap { $0 as? R }.filter { Self.has($0, member, value) }.sorted { $0.id < $1.id }
    }

    package func ids(of kind: String, where filter: RowMigration.Filter?, after id: String, atMost count: Int)
        -> [String]
    {
        let found = rows.filter { key, row in
            key.kind == kind && key.id > id && filter.map { Self.has(row, $0.member, $0.value) } ?? true
        }
        return Array(found.keys.map(\.id).sorted().prefix(count))
    }

    private static func has(_ row: any Row, _ member: String, _ value: String) -> Bool {
        Mirror(reflecting: row).children.contains { $0.label == member && matches($0.value, value) }
    }

    /// As in a row's JSON, an optional and a case with a value stand for that value.
    private static func matches(_ field: Any, _ value: String) -> Bool {
        let mirror = Mirror(reflecting: field)
        if mirror.displayStyle != .optional, "\(field)" == value { return true }
        return [.optional, .enum].contains(mirror.displayStyle) && mirror.children.contains { matches($0.value, value) }
    }

    /// Decides and keeps what the decision changes.
    package mutating func decide<Answer>(
        at now: Int64 = 1_000, _ body: (inout Draft) throws -> Answer
    ) throws -> Answer {
        var draft = Draft(self, at: Timestamp(now))
        let answer = try body(&draft)
        for (key, row) in draft.changes { rows[key] = row }
        return answer
    }

    /// Takes all steps that are due.
    package mutating func migrate() throws {
        let migrations = RowMigrations(features: features)
        while try migrations.areDue(in: self) {
            _ = try decide { [rows = self] in try migrations.step(through: rows, in: &$0) }
        }
    }
}

/// Two tenants, people of every kind whose addresses are proved, and what they own.
package struct TenancyWorld {
    /// Who somebody is for the tenant `pay`.
    package enum Person: String, CaseIterable {
        case stranger, viewer, developer, admin, platformAdmin

        package var email: String { "\(rawValue.lowercased())@pay.example" }
    }

    package var rows: MemoryRows

    package func account(_ person: Person) throws -> Account { try #require(try rows.find(Account.self, person.email)) }

    package init(features: [any FeatureRules] = []) throws {
        rows = MemoryRows(features: features)
        for person in Person.allCases.reversed() {
            try rows.decide { draft in
                var account = try draft.accounts.register(
                    name: person.rawValue, email: person.email, passwordHash: nil, admins: [])
                account.provedAt = draft.now
                draft.put(account)
            }
        }
        let (root, outsider) = (try account(.platformAdmin), try account(.stranger))
        _ = try rows.decide { try $0.tenants.create("pay", by: root) }
        _ = try rows.decide { try $0.tenants.create("web", by: outsider) }
        for (person, role) in [(Person.viewer, TenantRole.viewer), (.developer, .developer), (.admin, .admin)] {
            try rows.decide { try $0.members.setRole(role, of: person.email, in: "pay", by: root) }
        }
        _ = try rows.decide { try $0.applications.create("bill", of: "pay", in: "production", by: root) }
        _ = try rows.decide { try $0.applications.create("shop", of: "web", in: "production", by: outsider) }
        for name in ["orders", "refunds"] {
            _ = try rows.decide { try $0.topics.create(TopicPlan(name: name), of: "pay", in: "production", by: root) }
        }
        _ = try rows.decide {
            try $0.topics.create(TopicPlan(name: "clicks"), of: "web", in: "production", by: outsider)
        }
        // `web` waits for the one, and has got the other.
        try ask(for: "pay.orders", id: "open", by: outsider)
        try ask(for: "pay.refunds", id: "done", by: outsider)
        _ = try rows.decide { try $0.requests.approve("done", reason: nil, by: root) }
    }

    private mutating func ask(for topic: String, id: String, by account: Account) throws {
        _ = try rows.decide {
            try $0.requests.requestAccess(
                id: id, to: topic, for: "web.shop", .read, in: "production", purpose: "Totals", expiresAt: nil,
                by: account)
        }
    }
}
