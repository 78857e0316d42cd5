// SPDX-License-Identifier: Apache-2.0

internal import Ledger
internal import PortalService
internal import Tenancy

extension UsagePages {
    /// The form takes rates in MB, and the budget holds them in bytes.
    private static let megabyteDigitCount = 6

    @Sendable func showBudgetForm(_ visit: Visit) async throws -> PageAnswer {
        let (team, currency) = try await budgetOwner(visit)
        var values = FormValues("")
        if let terms = try await service.ledger.budgetTerms(of: team) {
            values["amount"] = currency.decimal(terms.amount)
            values["warningPercent"] = "\(terms.warningPercent)"
            values["rate"] = terms.slowToBytesPerSecond.map { "\(Double($0) / 1e6)" } ?? ""
        }
        return .page(PageView(budgetForm(of: team, in: currency, values, visit), at: .costs))
    }

    @Sendable func setBudget(_ visit: Visit) async throws -> PageAnswer {
        let (team, currency) = try await budgetOwner(visit)
        let form = budgetForm(of: team, in: currency, visit.values, visit)
        if visit.isPreview { return .page(PageView(form, at: .costs)) }
        return try await submit(form, at: .costs) {
            let terms = try Self.terms(visit.values, in: currency)
            try await service.ledger.setBudget(terms, of: team, by: visit.account)
            return .seeOther(UsagePath.costs(of: team), terms == nil ? .removed : .saved)
        }
    }

    private func budgetOwner(_ visit: Visit) async throws -> (team: String, Currency) {
        let team = try await service.tenants.tenant(visit.part("team"), for: visit.account, as: .admin)
        return (team.name, try await service.ledger.priceBook().books.currency)
    }

    private func budgetForm(of team: String, in currency: Currency, _ values: FormValues, _ visit: Visit) -> FormView {
        let fields: [FormField] = [
            .text("amount", "\(currency) a month", values, help: "For example 500. Empty: no budget."),
            .text("warningPercent", "Warning threshold, in %", values, help: "Empty: at 80 %."),
            .text(
                "rate", "Throttle when exceeded, in MB/s", values,
                help: "Its applications then wait longer, and lose nothing. Empty: the team is only notified."),
        ]
        return FormView(
            heading: "Budget of \(team)",
            intro: "The team is notified when it nears its budget, and when it exceeds it.",
            action: UsagePath.budget(of: team), csrf: visit.session.csrfToken, groups: [.init(fields: fields)],
            submit: "Save", cancelHref: UsagePath.costs(of: team))
    }

    /// Nil if the form has no amount.
    private static func terms(_ values: FormValues, in currency: Currency) throws -> Budget.Terms? {
        let amount = try values.number(
            "amount", digitCount: currency.digitCount, unit: "\(currency)", in: 1...Int64.amountMax,
            else: "has to be an amount from \(currency.words(1)) to \(currency.words(.amountMax))")
        let percent = try values.number(
            "warningPercent", unit: "%", in: 1...100, else: "has to be a whole number from 1 to 100")
        let rate = try values.number(
            "rate", digitCount: megabyteDigitCount, unit: "MB/s", in: 1_024...Int64.max,
            else: "has to be a number of at least 0.001024, such as 1.5")
        return amount.map { .init(amount: $0, warningPercent: percent.map { Int($0) }, slowToBytesPerSecond: rate) }
    }
}
