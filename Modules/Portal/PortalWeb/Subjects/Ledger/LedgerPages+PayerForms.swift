// SPDX-License-Identifier: Apache-2.0

internal import Ledger
internal import PortalService
internal import Tenancy
internal import Usage

// What the platform's administrators change about one team's statements: its plan, and corrections.
extension LedgerPages {
    var payerPages: [PageRoute] {
        [
            .get(LedgerPath.plan(of: ":team")) { .page(PageView(try await planChoiceForm($0), at: .costs)) },
            .post(LedgerPath.plan(of: ":team"), assignPlan),
            .get(LedgerPath.correction(of: ":team")) { .page(PageView(try await correctionForm($0), at: .costs)) },
            .post(LedgerPath.correction(of: ":team"), correct),
        ]
    }

    @Sendable private func assignPlan(_ visit: Visit) async throws -> PageAnswer {
        let (team, form) = (try visit.part("team"), try await planChoiceForm(visit))
        if visit.isPreview { return .page(PageView(form, at: .costs)) }
        return try await submit(form, at: .costs) {
            let month = try Month.read(visit.values["from"])
            try await service.ledger.assignPlan(visit.values["plan"], to: team, from: month, by: visit.account)
            return .seeOther(LedgerPath.statement(of: team, in: "\(Month.current)"), .saved)
        }
    }

    private func planChoiceForm(_ visit: Visit) async throws -> FormView {
        let (bill, book) = try await runningBill(visit)
        let plans = Set(book.versions.filter { $0.month >= book.current.month }.flatMap(\.plans).map(\.name)).sorted()
        let fields: [FormField] = [
            .choice("plan", "Plan", visit.values.filled("plan") ?? bill.plan, plans.map { ($0, $0) }),
            book.monthChoice("from", visit.values, help: "The plan prices that whole month, and all later ones."),
        ]
        return FormView(
            heading: "Plan of \(bill.payerName)", intro: "In this month it is on the plan \(bill.plan).",
            action: LedgerPath.plan(of: bill.tenant), csrf: visit.session.csrfToken, groups: [.init(fields: fields)],
            submit: "Save", cancelHref: bill.href)
    }

    @Sendable private func correct(_ visit: Visit) async throws -> PageAnswer {
        let (team, form) = (try visit.part("team"), try await correctionForm(visit))
        if visit.isPreview { return .page(PageView(form, at: .costs)) }
        let currency = try await service.ledger.priceBook().books.currency
        return try await submit(form, at: .costs) {
            let amount = try visit.values.number(
                "amount", digitCount: currency.digitCount, unit: "\(currency)", in: 1...Int64.amountMax,
                else: "has to be an amount from \(currency.words(1)) to \(currency.words(.amountMax))")
            let correction = try await service.ledger.correct(
                team, by: (amount ?? 0) * (visit.values["kind"] == "charge" ? 1 : -1),
                corrects: try Month.read(visit.values["corrects"]), reason: visit.values["reason"], by: visit.account)
            return .seeOther(LedgerPath.statement(of: team, in: "\(correction.month)"), .saved)
        }
    }

    private func correctionForm(_ visit: Visit) async throws -> FormView {
        let (bill, book) = try await runningBill(visit)
        let months = stride(from: Month.current, through: min(book.books.firstMonth, .current), by: -1)
        let values = visit.values
        let fields: [FormField] = [
            .choice("kind", "Kind", values["kind"], [("refund", "Refund"), ("charge", "Further charge")]),
            .text("amount", "Amount in \(bill.currency)", values, isOptional: false),
            .choice("corrects", "Month to correct", values["corrects"], months.map { ("\($0)", Words.month($0)) }),
            .text("reason", "Reason", values, help: "The statement shows it to the team.", isOptional: false),
        ]
        return FormView(
            heading: "Correction for \(bill.payerName)",
            intro: "It appears on the statement of \(Words.month(.current)). Only another correction can undo it.",
            action: LedgerPath.correction(of: bill.tenant), csrf: visit.session.csrfToken,
            groups: [.init(fields: fields)],
            submit: "Post correction", cancelHref: bill.href)
    }

    private func runningBill(_ visit: Visit) async throws -> (Bill, PriceBook) {
        try visit.account.checkKeepsBooks()
        let statement = try await service.ledger.statement(of: try visit.part("team"), in: .current, for: visit.account)
        return (statement.value.bill, try await service.ledger.priceBook())
    }
}
