// SPDX-License-Identifier: Apache-2.0

internal import PortalService

extension Subject {
    /// Prices, statements and the journal.
    static let ledger = Subject(
        routes: \.ledgerRoutes,
        pages: \.ledgerPages,
        jobs: [.bookkeeping],
        indexedMembers: ["endsOn", "month", "tenant"])
}

extension PagePath {
    static let prices = PagePath("prices")
    static func statement(of team: String, in month: String) -> PagePath {
        PagePath("teams", team, "statements", month)
    }
}
