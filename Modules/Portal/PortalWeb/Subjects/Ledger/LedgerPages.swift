// SPDX-License-Identifier: Apache-2.0

internal import Ledger
internal import PortalService
internal import Tenancy
internal import Text
internal import Transport
internal import Usage

/// Statements, prices, and the costs of all teams.
struct LedgerPages: SubjectPages {
    let frame: PageFrame

    var routes: [PageRoute] {
        pricePages + payerPages + [
            .get(LedgerPath.statement(of: ":team", in: ":month"), showStatement),
            .get(LedgerPath.trialBalance, showTrialBalance),
        ]
    }

    @Sendable private func showStatement(_ visit: Visit) async throws -> PageAnswer {
        let (team, month) = (try visit.part("team"), try Month.read(try visit.part("month")))
        let monthly = try await service.ledger.statement(of: team, in: month, for: visit.account)
        let (statement, bill) = (monthly.value, monthly.value.bill)
        let money = bill.currency.words
        func panel(_ title: String, _ heading: String, by grouping: Statement.Grouping, rest: String) -> Panel {
            let rows = statement.groups(by: grouping).map {
                [TableView.Cell($0.name.isEmpty ? rest : $0.name), .init(money($0.amount))]
            }
            return Panel(
                title: title, table: TableView([heading, "Amount"], rows: rows, sum: ["Total", money(bill.sum)]))
        }
        let centre = try await service.tenants.costCentre(bill.costCentre)?.words ?? bill.costCentre
        let tiles = Tiles([
            Fact(fact: "Total", figure: money(bill.sum), meaning: bill.mode.meaning),
            Fact(
                fact: "Cost centre", figure: bill.costCentre.isEmpty ? "None" : centre,
                meaning: bill.costCentre.isEmpty ? "the team has named none" : "of the team"),
            Fact(
                fact: "Plan", figure: bill.plan,
                meaning: bill.hasDefaultPrices ? "built-in prices" : "from the price book"),
        ])
        let isPresent = try await service.tenants.hasTenant(team)
        var links = [PageLink("Prices", LedgerPath.prices)]
        if isPresent { links.insert(PageLink("Costs of \(team)", UsagePath.costs(of: team)), at: 0) }
        if visit.account.isPlatformAdmin {
            if isPresent { links.append(PageLink("Change the plan", LedgerPath.plan(of: team))) }
            links.append(PageLink("Post a correction", LedgerPath.correction(of: team).with("corrects", month)))
        }
        let shares = Stack([
            panel("By application", "Application", by: .application, rest: "Storage, credits and everything else"),
            panel("By topic", "Topic", by: .product, rest: "Minimum and corrections"),
        ])
        let charges = Panel(title: "By resource", table: statement.meterTable(under: monthly.tariff))
        let details: any PageContent =
            bill.isEmpty
            ? EmptyState(.insights, "Nothing was used in this month", text: UsagePages.whoPays)
            : Stack([Stack([charges]), shares], as: .two)
        let head = PageHead(
            heading: "Statement of \(bill.payerName), \(Words.month(month))",
            buttons: Self.downloads("tenants/\(team.formEncoded)/statements/\(month)"))
        let warnings = monthly.warnings.map { Callout($0, .warning) }
        let parts: [(any PageContent)?] = [tiles, details, Callout(monthly.tariff.explanation), Links(links)]
        return .page(PageView(head, at: .costs, warnings + parts).belowCosts)
    }

    /// The API serves the files, and accepts the browser's session.
    static func downloads(_ path: String) -> [PageLink] {
        [("Download CSV", "csv"), ("Download FOCUS", "focus")].map {
            PageLink($0, PagePath(APIServer.root, path).with("format", $1), icon: .download)
        }
    }
}

extension Statement {
    fileprivate func meterTable(under tariff: Tariff) -> TableView? {
        let money = bill.currency.words
        let rates = tariff.prices.plans.first { $0.name == bill.plan }?.effectiveRates ?? []
        let charges = bill.charges.map { charge -> [TableView.Cell] in
            let rate = rates.first { $0.meter == charge.meter }
            return [.init(charge.meter.words, note: calculation(of: charge, at: rate)), .init(money(charge.amount))]
        }
        let others = lines.filter { $0.item == nil }.map { [TableView.Cell($0.description), .init(money($0.amount))] }
        return TableView(["Item", "Amount"], rows: charges + others, sum: ["Total", money(bill.sum)])
    }

    /// The quantity as it was metered and as it was priced, and the price, so that a reader can check the amount.
    private func calculation(of charge: Bill.Charge, at rate: Rate?) -> String {
        let metered = charge.meter.words(Int64(clamping: charge.quantity))
        guard let rate else { return "\(metered), free" }
        let prices = rate.tiers.map {
            ($0.from > 0 ? "from \(Wording.grouped($0.from)): " : "") + rate.price(of: $0, in: bill.currency)
        }
        let quantity = charge.decimalQuantity(at: rate, in: bill.month, bill.currency)
        return "\(metered) = \(quantity) \(rate.unit.plural) × \(prices.joined(separator: "; "))"
    }
}
