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
    package var forecast: Outlook.Forecast
    /// The rate in bytes per second that the budget has slowed the tenant to; nil if it has not.
    package var slowedTo: Int64?

    /// Nil if the tenant has no budget.
    package var terms: Budget.Terms? { forecast.budget }
    package var level: Budget.Level? { terms?.level(at: bill.sum) }
}

// MARK: Prices and corrections

extension LedgerService {
    /// Every account may see the prices.
    package func priceBook() async throws -> PriceBook {
        try await store.read { rows in
            let books = try rows.billing.books(at: clock.now)
            return PriceBook(
                books: books, versions: try rows.billing.priceVersions(of: books),
                current: try rows.billing.prices(in: clock.today.month, of: books))
        }
    }

    /// A nil argument leaves that setting unchanged.
    package func setBooks(currency: Currency?, mode: BillingMode?, by account: Account) async throws {
        try await store.change { try $0.billing.setBooks(currency: currency, mode: mode, by: account) }
    }

    /// - Parameter plans: Nil removes the version that begins in `month`.
    package func setPrices(_ plans: [Plan]?, from month: Month, by account: Account) async throws {
        try await store.change { try $0.billing.setPrices(plans, from: month, by: account) }
    }

    /// Adds or replaces one plan from `month` on. The other plans stay as they are in that month.
    ///
    /// - Parameter isNew: Whether a plan of this name is a mistake, and not the one to replace.
    package func setPlan(_ plan: Plan, isNew: Bool, from month: Month, by account: Account) async throws {
        try await store.change { draft in
            try draft.check(isName: plan.name, field: "name", example: "premium")
            var plans = try draft.billing.prices(in: month, of: try draft.billing.books(at: clock.now)).plans
            if let index = plans.firstIndex(where: { $0.name == plan.name }) {
                guard !isNew else { throw TenancyRefusal.alreadyExists("plan", name: plan.name) }
                plans[index] = plan
            } else {
                plans.append(plan)
            }
            try draft.billing.setPrices(plans, from: month, by: account)
        }
    }

    package func removePlan(_ name: String, from month: Month, by account: Account) async throws {
        try await store.change { draft in
            let plans = try draft.billing.prices(in: month, of: try draft.billing.books(at: clock.now)).plans
            guard plans.contains(where: { $0.name == name }) else { throw TenancyRefusal.notFound("plan", name: name) }
            try draft.billing.setPrices(plans.filter { $0.name != name }, from: month, by: account)
        }
    }

    package func assignPlan(_ plan: String, to tenant: String, from month: Month, by account: Account) async throws {
        try await store.change { try $0.billing.assignPlan(plan, to: tenant, from: month, by: account) }
    }

    /// - Parameter corrects: The month that was wrong; nil for the running one.
    package func correct(
        _ tenant: String, by amount: Int64, corrects: Month?, reason: String, by account: Account
    ) async throws -> Correction {
        try await store.change {
            try $0.billing.correct(tenant, by: amount, corrects: corrects, reason: reason, by: account)
        }
    }
}

// MARK: The accounts that see costs

extension Account {
    package func checkSeesAllCosts() throws {
        guard seesAllCosts else { throw TenancyRefusal.forbidden(needs: "a platform administrator or a cost viewer") }
    }
}

extension StoredRows {
    func tenant(_ name: String, showingCostsTo account: Account) throws -> Tenant {
        if account.seesAllCosts, let tenant = try find(Tenant.self, name) { return tenant }
        return try tenant(name, for: account, as: .viewer)
    }
}

extension LedgerService {
    /// The tenant, for its members and for accounts that see all costs.
    package func tenant(_ name: String, showingCostsTo account: Account) async throws -> Tenant {
        try await store.read { try $0.tenant(name, showingCostsTo: account) }
    }
}

// MARK: Budgets

extension LedgerService {
    package func budget(of tenant: String, for account: Account) async throws -> BudgetStatus {
        let owner = try await self.tenant(tenant, showingCostsTo: account)
        let bill = try await runningBill(of: tenant)
        let period = try await usageService.observedPeriod(in: bill.month.days)
        return try await store.read { rows in
            BudgetStatus(
                bill: bill, forecast: try rows.budgets.forecast(of: bill, during: period, at: clock.now),
                slowedTo: owner.slowedTo)
        }
    }

    /// Nil if the tenant has no budget. The caller checks access.
    package func budgetTerms(of tenant: String) async throws -> Budget.Terms? {
        try await store.read { try $0.budgets.budget(of: tenant)?.terms }
    }

    /// - Parameter terms: Nil removes the budget.
    package func setBudget(_ terms: Budget.Terms?, of tenant: String, by account: Account) async throws {
        try await store.read { _ = try $0.tenant(tenant, for: account, as: .admin) }
        let bill = try await runningBill(of: tenant)
        try await store.change { try $0.budgets.set(terms, after: bill, by: account) }
    }

    func runningBill(of tenant: String) async throws -> Bill {
        try await rate(tenant, under: try await tariff(of: clock.today.month)).bill
    }
}
