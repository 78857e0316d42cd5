// SPDX-License-Identifier: Apache-2.0

package import Ledger
package import Tenancy
package import Usage

/// The ledger's settings and all versions of its prices.
package struct PriceBook: Sendable {
    package var books: Books
    /// Ascending; the first is the built-in one.
    package var versions: [PriceVersion]
    /// The version of the running month.
    package var current: PriceVersion
}

/// A tenant's cost of the running month, and its budget.
package struct BudgetStatus: Sendable {
    package var bill: Bill
    /// What the whole month is expected to cost, in minor units.
    package var forecast: Int64
    /// Nil if the tenant has no budget.
    package var terms: Budget.Terms?
    /// The rate in bytes per second that the budget has slowed the tenant to; nil if it has not.
    package var slowedTo: Int64?

    package var level: Budget.Level? { terms?.level(at: bill.sum) }
}

// MARK: Prices and corrections

extension SelfService {
    /// Every account may see the prices.
    package func priceBook() async throws -> PriceBook {
        try await store.read { rows in
            let books = try rows.books(at: .now)
            return PriceBook(
                books: books, versions: try rows.priceVersions(of: books),
                current: try rows.prices(in: .current, of: books))
        }
    }

    /// A nil argument leaves that setting unchanged.
    package func setBooks(currency: Currency?, mode: BillingMode?, by account: Account) async throws {
        try await store.change { try $0.setBooks(currency: currency, mode: mode, by: account) }
    }

    /// - Parameter plans: Nil removes the version that begins in `month`.
    package func setPrices(_ plans: [Plan]?, from month: Month, by account: Account) async throws {
        try await store.change { try $0.setPrices(plans, from: month, by: account) }
    }

    package func assignPlan(_ plan: String, to tenant: String, from month: Month, by account: Account) async throws {
        try await store.change { try $0.assignPlan(plan, to: tenant, from: month, by: account) }
    }

    /// - Parameter corrects: The month that was wrong; nil for the running one.
    package func correct(
        _ tenant: String, by amount: Int64, corrects: Month?, reason: String, by account: Account
    ) async throws -> Correction {
        try await store.change { try $0.correct(tenant, by: amount, corrects: corrects, reason: reason, by: account) }
    }
}

// MARK: Budgets

extension SelfService {
    package func budget(of tenant: String, for account: Account) async throws -> BudgetStatus {
        let owner = try await self.tenant(tenant, for: account)
        let bill = try await runningBill(of: tenant)
        return try await store.read { rows in
            BudgetStatus(
                bill: bill, forecast: try rows.forecast(of: bill, at: .now), terms: try rows.budget(of: tenant)?.terms,
                slowedTo: owner.slowedTo)
        }
    }

    /// Nil if the tenant has no budget. The caller checks access.
    package func budgetTerms(of tenant: String) async throws -> Budget.Terms? {
        try await store.read { try $0.budget(of: tenant)?.terms }
    }

    /// - Parameter terms: Nil removes the budget.
    package func setBudget(_ terms: Budget.Terms?, of tenant: String, by account: Account) async throws {
        try await store.read { _ = try $0.tenant(tenant, for: account, as: .admin) }
        let bill = try await runningBill(of: tenant)
        try await store.change { try $0.setBudget(terms, after: bill, by: account) }
    }

    func runningBill(of tenant: String) async throws -> Bill {
        try await rate(tenant, under: try await tariff(of: .current)).bill
    }
}
