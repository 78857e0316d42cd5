// SPDX-License-Identifier: Apache-2.0

internal import Ledger
internal import PortalAPI
internal import Primitives
internal import Tenancy
internal import Usage

/// The ledger's settings and all versions of its prices.
struct PriceBook: Sendable {
    var books: Books
    /// Ascending; the first is the built-in one.
    var versions: [PriceVersion]
    /// The version of the running month.
    var current: PriceVersion
}

/// A tenant's cost of the running month, and its budget.
struct BudgetStatus: Sendable {
    var bill: Bill
    /// What the whole month is expected to cost, in minor units.
    var forecast: Int64
    /// Nil if the tenant has no budget.
    var terms: Budget.Terms?
    /// The rate in bytes per second that the budget has slowed the tenant to; nil if it has not.
    var slowedTo: Int64?

    var level: Budget.Level? { terms?.level(at: bill.sum) }
}

// MARK: Prices and corrections

extension PortalService {
    /// Every account may see the prices.
    func priceBook() async throws -> PriceBook {
        try await store.read { rows in
            let books = try rows.books(at: .now)
            return PriceBook(
                books: books, versions: try rows.priceVersions(of: books),
                current: try rows.prices(in: .current, of: books))
        }
    }

    /// A nil argument leaves that setting unchanged.
    func setBooks(currency: Currency?, mode: BillingMode?, by account: Account) async throws {
        try await store.change { try $0.setBooks(currency: currency, mode: mode, by: account) }
    }

    /// - Parameter plans: Nil removes the version that begins in `month`.
    func setPrices(_ plans: [Plan]?, from month: Month, by account: Account) async throws {
        try await store.change { try $0.setPrices(plans, from: month, by: account) }
    }

    func assignPlan(_ plan: String, to tenant: String, from month: Month, by account: Account) async throws {
        try await store.change { try $0.assignPlan(plan, to: tenant, from: month, by: account) }
    }

    /// - Parameter corrects: The month that was wrong; nil for the running one.
    func correct(
        _ tenant: String, by amount: Int64, corrects: Month?, reason: String, by account: Account
    ) async throws -> Correction {
        try await store.change { try $0.correct(tenant, by: amount, corrects: corrects, reason: reason, by: account) }
    }
}

// MARK: Budgets

extension PortalService {
    func budget(of tenant: String, for account: Account) async throws -> BudgetStatus {
        let owner = try await self.tenant(tenant, for: account)
        let bill = try await runningBill(of: tenant)
        return try await store.read { rows in
            BudgetStatus(
                bill: bill, forecast: try rows.forecast(of: bill, at: .now), terms: try rows.budget(of: tenant)?.terms,
                slowedTo: owner.slowedTo)
        }
    }

    /// - Parameter terms: Nil removes the budget.
    func setBudget(_ terms: Budget.Terms?, of tenant: String, by account: Account) async throws {
        try await store.read { _ = try $0.tenant(tenant, for: account, as: .admin) }
        let bill = try await runningBill(of: tenant)
        try await store.change { try $0.setBudget(terms, after: bill, by: account) }
    }

    func runningBill(of tenant: String) async throws -> Bill {
        try await rate(tenant, under: try await tariff(of: .current)).bill
    }
}
