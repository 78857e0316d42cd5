// SPDX-License-Identifier: Apache-2.0

internal import Ledger
internal import PortalService
internal import Tenancy
internal import Text
internal import Usage

// The price book: everybody reads it, and the platform's administrators edit it.
extension LedgerPages {
    var pricePages: [PageRoute] {
        [
            .get(LedgerPath.prices, showPrices), .get(LedgerPath.priceBook, showPriceBook),
            .get(LedgerPath.plan, showPlanForm), .post(LedgerPath.plan, setPlan),
            .post(LedgerPath.planRemoval, removePlan),
            .post(LedgerPath.priceRemoval, removePrices), .get(LedgerPath.books, showBooksForm),
            .post(LedgerPath.books, setBooks),
        ]
    }

    @Sendable private func showPrices(_ visit: Visit) async throws -> PageAnswer {
        let book = try await service.ledger.priceBook()
        let version = try book.version(for: visit)
        let head = PageHead(
            heading: "Prices",
            buttons: visit.account.isPlatformAdmin ? [PageLink("Edit prices", LedgerPath.priceBook)] : [])
        let parts: [(any PageContent)?] = [
            Links(book.links(to: LedgerPath.prices, at: version)),
            Stack(version.plans.map { $0.panel(in: book.books.currency) }, as: .columns),
            Callout(book.explanation(of: version)),
        ]
        return .page(PageView(head, at: .costs, parts))
    }

    @Sendable private func showPriceBook(_ visit: Visit) async throws -> PageAnswer {
        let book = try await editableBook(visit)
        let (version, books, csrf) = (try book.version(for: visit), book.books, visit.session.csrfToken)
        // A closed month never changes, so an edit of older prices begins a new version.
        let month = max(version.month, version.month == book.current.month ? .current : books.firstOpenMonth)
        let plans = version.plans.map { plan in
            var panel = plan.panel(in: books.currency)
            panel.link = PageLink(
                "Edit plan \(plan.name)", LedgerPath.plan.with("plan", plan.name).with("month", month))
            if version.plans.count > 1 {
                let removal = ActionView(
                    csrf: csrf, does: "Delete plan \(plan.name)",
                    consequence: "From \(Words.month(month)) on, its teams are on the first of the other plans.",
                    button: "Delete plan", href: LedgerPath.planRemoval.with("plan", plan.name).with("month", month),
                    isDanger: true
                )
                panel.inside.append(removal.html)
            }
            return panel
        }
        let removal = ActionView(
            csrf: csrf, does: "Delete these prices", consequence: "The previous prices then continue to apply.",
            button: "Delete the prices from \(Words.month(version.month))",
            href: LedgerPath.priceRemoval.with("month", version.month), isDanger: true)
        let tiles = Tiles([
            Fact(
                fact: "Currency", figure: "\(books.currency)", meaning: "of all open months",
                detailsHref: LedgerPath.books),
            Fact(fact: "Billing", figure: books.mode.title, meaning: books.mode.meaning, detailsHref: LedgerPath.books),
            Fact(
                fact: "First open month", figure: Words.month(books.firstOpenMonth),
                meaning: "earlier ones never change"),
        ])
        let head = PageHead(
            heading: "Prices", buttons: [PageLink("Currency and chargeback", LedgerPath.books)],
            mainAction: PageLink("Create plan", LedgerPath.plan.with("month", month), icon: .plus))
        let parts: [(any PageContent)?] = [
            tiles, Links(book.links(to: LedgerPath.priceBook, at: version)),
            Stack(plans, as: plans.count > 1 ? .columns : .stack), Callout(book.explanation(of: version)),
            version.month >= books.firstOpenMonth ? removal : nil,
        ]
        return .page(PageView(head, at: .prices, parts))
    }

    private func editableBook(_ visit: Visit) async throws -> PriceBook {
        try visit.account.checkKeepsBooks()
        return try await service.ledger.priceBook()
    }

    // MARK: Plans

    @Sendable private func showPlanForm(_ visit: Visit) async throws -> PageAnswer {
        let book = try await editableBook(visit)
        let month = try visit.values.filled("month").map(Month.read) ?? .current
        let plans = book.version(in: month).plans
        // A new plan begins as a copy of the first.
        let name = visit.values.filled("plan") ?? plans[0].name
        guard let plan = plans.first(where: { $0.name == name }) else {
            throw TenancyRefusal.notFound("plan", name: name)
        }
        var values = plan.formValues(in: book.books.currency)
        values["month"] = "\(month)"
        return .page(PageView(planForm(values, book, visit), at: .prices))
    }

    @Sendable private func setPlan(_ visit: Visit) async throws -> PageAnswer {
        let book = try await editableBook(visit)
        let form = planForm(visit.values, book, visit)
        if visit.isPreview { return .page(PageView(form, at: .prices)) }
        return try await submit(form, at: .prices) {
            let (month, edited) = (try Month.read(visit.values["month"]), visit.values.filled("plan"))
            let name = edited ?? visit.values["name"]
            let plan = try Plan(named: name, visit.values, in: book.books.currency)
            try await service.ledger.setPlan(plan, isNew: edited == nil, from: month, by: visit.account)
            return .seeOther(LedgerPath.priceBook.with("from", month), .saved)
        }
    }

    private func planForm(_ values: FormValues, _ book: PriceBook, _ visit: Visit) -> FormView {
        let (name, currency) = (visit.values.filled("plan"), book.books.currency)
        let terms: [FormField] = [
            book.monthChoice(
                "month", values, help: "The prices apply to that whole month, and until the next ones begin."),
            .text("minimum", "Monthly minimum, in \(currency)", values, help: "Empty: no minimum."),
        ]
        let naming = FormField.name("name", "Name", values, help: "For example premium.")
        let prices = FormView.Group(
            title: "Prices",
            explanation:
                "What is left empty is free, but the object store then costs a quarter of the price of storage, "
                + "and data from other clusters costs as much as data written. "
                + "For a discount on volume, write tiers: 0.04; from 1000: 0.03",
            fields: Plan.fields(values, in: currency))
        return FormView(
            heading: name.map { "Plan \($0)" } ?? "New plan", action: LedgerPath.plan.with("plan", name),
            csrf: visit.session.csrfToken, groups: [.init(fields: (name == nil ? [naming] : []) + terms), prices],
            submit: "Save", cancelHref: LedgerPath.priceBook)
    }

    @Sendable private func removePlan(_ visit: Visit) async throws -> PageAnswer {
        let month = try Month.read(visit.values["month"])
        try await service.ledger.removePlan(visit.values["plan"], from: month, by: visit.account)
        return .seeOther(LedgerPath.priceBook.with("from", month), .removed)
    }

    @Sendable private func removePrices(_ visit: Visit) async throws -> PageAnswer {
        try await service.ledger.setPrices(nil, from: try Month.read(visit.values["month"]), by: visit.account)
        return .seeOther(LedgerPath.priceBook, .removed)
    }

    // MARK: Currency and billing

    @Sendable private func showBooksForm(_ visit: Visit) async throws -> PageAnswer {
        let books = try await editableBook(visit).books
        let values = FormValues("currency=\(books.currency)&mode=\(books.mode.rawValue)")
        return .page(PageView(booksForm(values, visit), at: .prices))
    }

    @Sendable private func setBooks(_ visit: Visit) async throws -> PageAnswer {
        try visit.account.checkKeepsBooks()
        let form = booksForm(visit.values, visit)
        if visit.isPreview { return .page(PageView(form, at: .prices)) }
        return try await submit(form, at: .prices) {
            guard let currency = Currency(visit.values["currency"]) else {
                throw TenancyRefusal.invalid(field: "currency", "has to be three letters, such as EUR", validValue: "")
            }
            guard let mode = BillingMode(rawValue: visit.values["mode"]) else {
                throw TenancyRefusal.invalid(field: "mode", "has to be showback or chargeback", validValue: "")
            }
            try await service.ledger.setBooks(currency: currency, mode: mode, by: visit.account)
            return .seeOther(LedgerPath.priceBook, .saved)
        }
    }

    private func booksForm(_ values: FormValues, _ visit: Visit) -> FormView {
        let modes = BillingMode.allCases.map { ($0.rawValue, "\($0.title): \($0.meaning)") }
        let fields: [FormField] = [
            .name("currency", "Currency", values, help: "Prices and budgets keep their numbers: nothing is converted."),
            .choice("mode", "Billing", values["mode"], modes),
        ]
        return FormView(
            heading: "Currency and chargeback", intro: "Both apply to all open months.", action: LedgerPath.books,
            csrf: visit.session.csrfToken, groups: [.init(fields: fields)], submit: "Save",
            cancelHref: LedgerPath.priceBook)
    }
}

extension PriceBook {
    func version(in month: Month) -> PriceVersion { versions.last { $0.month <= month } ?? current }

    /// Offers the open months up to a year ahead, and any later one that the form was opened with.
    func monthChoice(_ field: String, _ values: FormValues, help: String) -> FormField {
        let chosen = Month(values[field]) ?? .current
        let months = Set(stride(from: books.firstOpenMonth, through: Month.current.advanced(by: 12), by: 1)).union([
            chosen
        ])
        return .choice(field, "From", "\(chosen)", help: help, months.sorted().map { ("\($0)", Words.month($0)) })
    }

    fileprivate func version(for visit: Visit) throws -> PriceVersion {
        try visit.values.filled("from").map { version(in: try Month.read($0)) } ?? current
    }

    fileprivate func links(to page: PagePath, at shown: PriceVersion) -> [PageLink] {
        guard versions.count > 1 else { return [] }
        return versions.map { PageLink($0.title, page.with("from", $0.month), isCurrent: $0.month == shown.month) }
    }

    fileprivate func explanation(of version: PriceVersion) -> String {
        "\(version.title)\(version.month == current.month ? ", which apply now" : ""). "
            + "A team is on the first plan unless the platform’s administrators have chosen another. "
            + "A GiB is about 1.07 GB."
    }
}

extension Plan {
    fileprivate func panel(in currency: Currency) -> Panel {
        let rows = effectiveRates.flatMap { rate in
            rate.tiers.map { tier in
                [
                    TableView.Cell(
                        rate.meter.words,
                        note: tier.from > 0 ? "beyond \(Wording.grouped(tier.from)) \(rate.unit.plural) a month" : nil),
                    .init(rate.price(of: tier, in: currency)), .init("per \(rate.unit.words)"),
                ]
            }
        }
        let least = minimum > 0 ? "A month costs at least \(currency.words(minimum)). " : ""
        return Panel(
            title: "Plan \(name)", text: "\(least)What is not listed is free.",
            table: TableView(columns: [.text("Item"), .figure("Price"), .text("Unit")], rows: rows))
    }
}

extension PriceVersion {
    fileprivate var title: String { isDefault ? "Built-in prices" : "Prices from \(Words.month(month))" }
}
