// SPDX-License-Identifier: Apache-2.0

internal import Ledger

package enum LedgerEndpoints {
    package static let bills = Endpoint<NoContent, List<BillView>>(
        .get, "tenants/{tenant}/statements", "The sums of a tenant's statements, the newest first", .costViewer,
        query: .paging)
    package static let statement = Endpoint<NoContent, StatementView>(
        .get, "tenants/{tenant}/statements/{month}", "A tenant's statement of a month, such as 2027-12", .costViewer,
        query: [.statementFormat, .grouping])
    package static let correct = Endpoint<NewCorrection, CorrectionView>(
        .post(retry: .resumed), "tenants/{tenant}/corrections", "Add an amount to the running month, or take one off",
        .platformAdmin)
    package static let allStatements = Endpoint<NoContent, AllStatements>(
        .get, "statements/{month}", "The statements of all tenants, by cost centre", .finance, query: [.statementFormat]
    )
    package static let outlook = Endpoint<NoContent, OutlookView>(
        .get, "outlook", "Forecasts and budgets of all tenants, and their reuse", .finance)
    package static let journal = Endpoint<NoContent, List<EntryView>>(
        .get, "journal/{month}", "The journal entries of a month", .finance, query: .paging)
    package static let trialBalance = Endpoint<NoContent, TrialBalance>(
        .get, "trial-balance/{month}", "The balance of each account", .finance)
    package static let metrics = Endpoint<NoContent, RawContent>(
        .get, "metrics", "Cost and budget of each tenant, for Prometheus", .finance)
    package static let prices = Endpoint<NoContent, PriceBookView>(
        .get, "prices", "The price book", .account)
    package static let setBooks = Endpoint<PriceBookEdit, PriceBookView>(
        .patch(retry: .resumed), "prices", "Set the currency, or switch chargeback on or off", .platformAdmin)
    package static let setPrices = Endpoint<NewPrices, PriceBookView>(
        .put, "prices/{month}", "Set the prices from a month on", .platformAdmin)
    package static let removePrices = Endpoint<NoContent, NoContent>(
        .delete, "prices/{month}", "Remove a version of the prices", .platformAdmin)
    package static let assignPlan = Endpoint<PlanChoice, NoContent>(
        .put, "tenants/{tenant}/plan", "Put a tenant on a plan", .platformAdmin)
}

extension Parameter {
    package static let statementFormat = Parameter(
        "format", StatementFormat.self, meaning: "`csv` gives a plain CSV file, and `focus` one in FOCUS 1.2")
    package static let grouping = Parameter(
        "by", Statement.Grouping.self, meaning: "How `groups` sums the lines up; absent: by application")
}
