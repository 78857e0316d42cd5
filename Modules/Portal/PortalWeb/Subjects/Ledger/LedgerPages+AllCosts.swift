// SPDX-License-Identifier: Apache-2.0

internal import Ledger
internal import PortalService
internal import Primitives
internal import Tenancy
internal import Text
internal import Usage

// What all teams cost. For platform administrators and cost viewers.
extension LedgerPages {
    func showAllCosts(_ visit: Visit) async throws -> PageAnswer {
        let month = try visit.month()
        let monthly = try await service.ledger.recentBills(in: month, for: visit.account)
        var outlook = month == .current ? try await service.ledger.outlook(for: visit.account) : nil
        outlook?.catchUp(with: monthly.value)
        let costs = AllCosts(monthly, outlook, try await service.tenants.costCentres())
        var head = try await head(of: .costs, in: month)
        let related =
            visit.account.isPlatformAdmin
            ? PageLink("Idle resources", RetirementPath.idle) : PageLink("Prices", LedgerPath.prices)
        head.buttons = [related] + Self.downloads("statements/\(month)")
        if visit.account.isPlatformAdmin, monthly.tariff.prices.isDefault {
            head.buttons.insert(PageLink("Set prices", LedgerPath.priceBook), at: 0)
        }
        let details: [(any PageContent)?] =
            monthly.value.isEmpty
            ? [EmptyState(.insights, "No team has used anything in this month", text: UsagePages.whoPays)]
            : [Stack([costs.chart, costs.centres], as: outlook == nil ? .stack : .columns), costs.teams(visit)]
        let warnings = monthly.warnings.map { Callout($0, .warning) }
        return .page(PageView(head, at: .costs, warnings + [costs.tiles] + details + [Callout(monthly.explanation)]))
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
        let head = try await head(of: .trialBalance, in: monthly.tariff.month)
        return .page(PageView(head, at: .trialBalance, warnings + [panel, Callout(monthly.explanation)]))
    }

    private func head(of place: Place, in month: Month) async throws -> PageHead {
        let link = place.link ?? PageLink("Costs", UsagePath.costs)
        let first = try await service.ledger.priceBook().books.firstMonth
        let months = (-1...1).map { month.advanced(by: $0) }
            .filter { $0 == month || first <= $0 && $0 <= .current }
            .map { PageLink(Words.month($0), link.href.with("month", $0), isCurrent: $0 == month) }
        return PageHead(heading: link.label, choice: Switch("Month", months))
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
        "observed \(Wording.duration(milliseconds: Swift.max(1_000, Timestamp.now.rawValue - rawValue))) ago"
    }
}
