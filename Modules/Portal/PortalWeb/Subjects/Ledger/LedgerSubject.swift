// SPDX-License-Identifier: Apache-2.0

internal import PortalService

/// Prices, statements and the journal.
enum LedgerSubject {
    static let definition = Subject(
        api: LedgerAPI.self, pages: LedgerPages.self,
        jobs: [.payers, .budgets, .closing],
        indexedMembers: ["endsOn", "month", "tenant"])
}

enum LedgerPath {
    static let prices = PagePath("prices")
    static let trialBalance = PagePath("costs", "trial-balance")
    static let priceBook = PagePath("admin", "prices")
    static let priceRemoval = PagePath("admin", "prices", "remove")
    static let books = PagePath("admin", "prices", "billing")
    static let plan = PagePath("admin", "prices", "plan")
    static let planRemoval = PagePath("admin", "prices", "plan", "remove")
    static func plan(of team: String) -> PagePath { PagePath("teams", team, "plan") }
    static func correction(of team: String) -> PagePath { PagePath("teams", team, "correction") }
    static func statement(of team: String, in month: String) -> PagePath {
        PagePath("teams", team, "statements", month)
    }
}

extension PageView {
    /// The page with *Costs* in its breadcrumbs in place of the team, whose page a cost viewer may not see.
    var belowCosts: PageView {
        var page = self
        page.ancestors = [PageLink("Costs", UsagePath.costs)]
        return page
    }
}
