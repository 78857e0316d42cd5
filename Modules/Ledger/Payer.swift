// SPDX-License-Identifier: Apache-2.0

internal import Primitives
public import Tenancy
public import Usage

/// A tenant as the ledger knows it. The row outlives the tenant until the month after its deletion is closed, so that
/// a deleted tenant gets its last statement.
public struct Payer: Row {
    public static let kind = "payer"

    struct Assignment: Codable, Hashable, Sendable {
        var from: Month
        var plan: String
    }

    public var tenant: String
    public var costCentre: String
    /// Tells the tenant from an earlier one of the same name.
    var createdAt: Timestamp
    public var deletedIn: Month?
    /// Ascending.
    var assignments: [Assignment] = []
    public var id: String { tenant }

    /// Whether the tenant existed at some time of the month.
    func exists(in month: Month) -> Bool { Day(createdAt).month <= month && month <= deletedIn ?? month }

    func plan(in month: Month) -> String? { assignments.last { $0.from <= month }?.plan }
}

extension Rows {
    /// The stored payer, brought up to date with its tenant; nil if there is neither.
    public func payer(_ name: String) throws -> Payer? {
        let stored = try find(Payer.self, name)
        guard let tenant = try find(Tenant.self, name) else { return stored }
        return Payer(
            tenant: name, costCentre: tenant.costCentre, createdAt: tenant.createdAt,
            assignments: stored?.createdAt == tenant.createdAt ? stored?.assignments ?? [] : [])
    }
}

extension Payer {
    /// The names for which `Draft.notePayer` would change something.
    public static func outdated(_ payers: [Payer], of tenants: [Tenant], in books: Books) -> [String] {
        var orphans = Dictionary(payers.map { ($0.tenant, $0) }) { $1 }
        let changed = tenants.filter { tenant in
            guard let payer = orphans.removeValue(forKey: tenant.name) else { return true }
            return (payer.costCentre, payer.createdAt) != (tenant.costCentre, tenant.createdAt)
                || payer.deletedIn != nil
        }
        return changed.map(\.name)
            + orphans.values.filter { $0.deletedIn == nil || $0.isSettled(in: books) }
            .map(\.tenant).sorted()
    }

    /// Closing a month begins by moving `firstOpenMonth`, so the month before that one may still be being closed.
    fileprivate func isSettled(in books: Books) -> Bool {
        deletedIn.map { $0.advanced(by: 1) < books.firstOpenMonth } ?? false
    }
}

extension Draft {
    /// Records that a tenant was created, changed or deleted.
    public mutating func notePayer(_ name: String) throws {
        guard var payer = try payer(name) else { return }
        if try find(Tenant.self, name) == nil {
            if let budget = try find(Budget.self, name) { delete(budget) }
            if payer.isSettled(in: try books(at: now)) { return delete(payer) }
            payer.deletedIn = payer.deletedIn ?? Day(now).month
        }
        put(payer)
    }

    /// Puts a tenant on a plan from `month` on, which replaces any later assignments.
    public mutating func assignPlan(_ plan: String, to tenant: String, from month: Month, by account: Account) throws {
        try account.checkKeepsBooks()
        guard try find(Tenant.self, tenant) != nil, var payer = try payer(tenant) else {
            throw TenancyRefusal.notFound("tenant", name: tenant)
        }
        let books = try books(at: now)
        try books.check(isOpen: month, field: "from")
        let plans = try prices(in: month, of: books).plans
        guard plans.contains(where: { $0.name == plan }) else {
            throw TenancyRefusal.invalid(
                field: "plan", "is not in the price book of \(month)", validValue: plans[0].name)
        }
        payer.assignments = payer.assignments.filter { $0.from < month } + [Payer.Assignment(from: month, plan: plan)]
        put(payer)
    }
}
