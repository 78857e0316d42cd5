// SPDX-License-Identifier: Apache-2.0

internal import Ledger
internal import PortalService
internal import Primitives
internal import Tenancy
internal import Usage

// What all teams cost. For platform administrators and cost viewers.
extension LedgerPages {
    func showAllCosts(_ visit: Visit) async throws -> PageAnswer {
        let month = try visit.month()
        let monthly = try await service.ledger.recentBills(in: month, for: visit.account)
        var outlook = month == .current ? try await service.ledger.outlook(for: visit.account) : nil
        outlook?.catchUp(with: monthly.value)
        let costs = AllCosts(monthly, outlook, try await service.tenants.costCentres())
        var head = try await head(of: UsagePath.costs, in: month, monthly.explanation, visit)
        head.buttons = Self.downloads("statements/\(month)")
        let details: [(any PageContent)?] =
            monthly.value.isEmpty
            ? [Panel(title: "No team has used anything in this month", text: UsagePages.whoPays)]
            : [Stack([costs.centres, costs.chart], as: outlook == nil ? .stack : .columns), costs.teams(visit)]
        let warnings = monthly.warnings.map { Callout($0, .warning) }
        return .page(PageView(head, at: .costs, warnings + [costs.tiles] + details))
    }

    @Sendable func showTrialBalance(_ visit: Visit) async throws -> PageAnswer {
        let monthly = try await service.ledger.recentBills(in: try visit.month(), for: visit.account)
        let (accounts, money) = (monthly.value.flatMap(\.entries).trialBalance, monthly.tariff.currency.words)
        let rows = accounts.map { [TableView.Cell($0.account), .init(money($0.debit)), .init(money($0.credit))] }
        let sums = [accounts.clampedSum(\.debit), accounts.clampedSum(\.credit)]
        let panel = Panel(
            title: "Balance of each account",
            text: rows.isEmpty ? "Nothing was booked in this month." : "Each statement is booked by double entry.",
            table: TableView(["Account", "Debit", "Credit"], rows: rows, sum: ["Total"] + sums.map(money)))
        let warnings = monthly.warnings.map { Callout($0, .warning) }
        let head = try await head(of: LedgerPath.trialBalance, in: monthly.tariff.month, monthly.explanation, visit)
        return .page(PageView(head, at: .costs, warnings + [panel]))
    }

    private func head(of tab: PagePath, in month: Month, _ intro: String, _ visit: Visit) async throws -> PageHead {
        let first = try await service.ledger.priceBook().books.firstMonth
        var links = [month.advanced(by: -1), month.advanced(by: 1)]
            .filter { first <= $0 && $0 <= .current }
            .map { PageLink(Words.month($0), tab.with("month", $0)) }
        if visit.account.isPlatformAdmin { links.append(PageLink("Idle resources", RetirementPath.idle)) }
        return PageHead(
            heading: "Costs of all teams, \(Words.month(month))", intro: intro,
            below: Links(links + [PageLink("Prices", LedgerPath.prices)]).html, tabs: Self.tabs(at: tab, in: month))
    }

    private static func tabs(at current: PagePath, in month: Month) -> [PageLink] {
        let other = month == .current ? nil : month
        return [
            PageLink(
                "Teams and cost centres", UsagePath.costs.with("month", other), isCurrent: current == UsagePath.costs),
            PageLink(
                "Trial balance", LedgerPath.trialBalance.with("month", other),
                isCurrent: current == LedgerPath.trialBalance),
        ]
    }
}

extension Visit {
    fileprivate func month() throws -> Month { try values.filled("month").map(Month.read) ?? .current }
}

extension Monthly {
    fileprivate var explanation: String {
        tariff.explanation + (computedAt.map { " The figures were \($0.asObservation)." } ?? "")
    }
}

extension Timestamp {
    fileprivate var asObservation: String {
        "observed \(Words.duration(milliseconds: Swift.max(1_000, Timestamp.now.rawValue - rawValue))) ago"
    }
}
