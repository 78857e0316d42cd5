// SPDX-License-Identifier: Apache-2.0

internal import Ledger
internal import Metering
internal import PortalAPI
internal import PortalService
internal import Primitives
internal import Tenancy
internal import Text
internal import Usage

/// What a team costs and uses.
struct UsagePages: SubjectPages {
    let frame: PageFrame

    var routes: [PageRoute] {
        [
            .get(UsagePath.costs) {
                try await $0.account.seesAllCosts ? LedgerPages(self).showAllCosts($0) : showOwnTeams($0)
            },
            .get(UsagePath.costs(of: ":team")) { try await showCosts(of: $0.part("team"), $0) },
            .get(UsagePath.budget(of: ":team"), showBudgetForm),
            .post(UsagePath.budget(of: ":team"), setBudget),
        ]
    }

    private func showOwnTeams(_ visit: Visit) async throws -> PageAnswer {
        let teams = try await service.home.overview(for: visit.account).memberships.map(\.tenant)
        if teams.count == 1 { return try await showCosts(of: teams[0], visit) }
        var rows: [[TableView.Cell]] = []
        for team in teams {
            let status = try await service.ledger.budget(of: team, for: visit.account)
            let currency = status.bill.currency
            let budget = status.terms.map { "of \(currency.words($0.amount)); warns at \($0.warningPercent) %" }
            rows.append([
                .init(team, href: UsagePath.costs(of: team)),
                .init(currency.words(status.bill.sum), note: budget, isWarning: status.level ?? .within > .within),
                status.forecast.cell(in: currency),
            ])
        }
        let table = TableView(["Team", "This month", "Forecast"], rows: rows)
        let invitation = EmptyState(
            .insights, "You are in no team yet", text: Self.whoPays,
            action: PageLink("Create team", TenantPath.new, icon: .plus))
        let head = PageHead(heading: "Costs", buttons: [PageLink("Prices", LedgerPath.prices)])
        return .page(PageView(head, at: .costs, [table == nil ? invitation : Panel(title: "Your teams", table: table)]))
    }

    static let whoPays = "A team pays for what its applications write and read, and for what its topics keep."

    private func showCosts(of name: String, _ visit: Visit) async throws -> PageAnswer {
        let account = visit.account
        let team = try await service.ledger.tenant(name, showingCostsTo: account)
        let role = try await service.tenants.role(of: account, in: team.name)
        let periods = PeriodSwitch([.week, .month, .quarter], standard: .month, at: visit.path, visit.query)
        let days = periods.chosen.days(until: .now)
        async let quota = quotaPanel(of: team, for: account)
        let status = try await service.ledger.budget(of: team.name, for: account)
        let usage = try await service.usage.summary(of: team.name, in: days, byDay: true, for: account)
        let (trend, currency) = try await service.ledger.costs(of: team.name, in: days, for: account)
        let bills = try await service.ledger.bills(of: team.name, for: account)

        var head = PageHead(
            heading: "Costs of \(team.name)", controls: periods.html,
            buttons: [PageLink("Statement", status.bill.href)])
        if role != nil { head.buttons.append(PageLink("Idle resources", RetirementPath.idle(of: team.name))) }
        if role == .admin {
            head.mainAction = PageLink(
                status.terms == nil ? "Set budget" : "Edit budget", UsagePath.budget(of: team.name))
        }
        var panels: [(any PageContent)?] = []
        var invitation: EmptyState?
        if usage.items.isEmpty, trend.movers.isEmpty {
            invitation = EmptyState(
                .insights, "Nothing was used in the last \(days.count) days",
                text: "Create a topic and send a record. Within a minute or two, this page shows cost and traffic "
                    + "by day, and which topics cause them.",
                action: PageLink("Send the first record", HomePath.start))
        } else {
            panels = [
                Panel("Cost by day", chart: Chart(costs: trend.amounts, on: days, in: currency)),
                Panel("Traffic by day", chart: Chart(.stackedBars, over: .days(days), usage.series, unit: .bytes)),
                moversPanel(trend, in: currency),
            ]
        }
        panels.append(Stack([await quota, Self.monthsPanel(bills)]))
        let warnings = (team.warnings + usage.warnings).map { Callout($0, .warning) }
        let parts: [(any PageContent)?] = [
            Tiles(status.facts), invitation, Stack(panels, as: .columns),
            Callout(Self.whoPays, link: PageLink("Prices", LedgerPath.prices)),
        ]
        let page = PageView(head, at: .costs, warnings + parts)
        return .page(role == nil ? page.belowCosts : page)
    }

    private func moversPanel(_ trend: CostTrend, in currency: Currency) -> Panel {
        let rows = trend.movers.map { mover -> [TableView.Cell] in
            [
                .init(
                    mover.topic, note: tags(in: mover.environment).first,
                    href: href(TopicPath.page(mover.topic), in: mover.environment)),
                .init(
                    (mover.change > 0 ? "+" : "") + currency.words(mover.change),
                    note: "to \(currency.words(mover.amount))"),
            ]
        }
        let comparison = "in the last \(trend.days.count) days, against the \(trend.days.count) days before."
        return Panel(
            title: "Largest changes",
            text: rows.isEmpty ? "No topic’s cost has changed \(comparison)" : "The cost of topics \(comparison)",
            table: TableView(["Topic", "Change"], rows: rows))
    }

    private static func monthsPanel(_ bills: [Monthly<Bill>]) -> Panel {
        let rows = bills.map { bill -> [TableView.Cell] in
            [
                .init(Words.month(bill.value.month), href: bill.value.href), .init(bill.tariff.state),
                .init(bill.value.currency.words(bill.value.sum)),
            ]
        }
        return Panel(title: "Statements", table: TableView(["Month", "State", "Total"], rows: rows))
    }

    private func quotaPanel(of team: Tenant, for account: Account) async -> Panel {
        let quota = team.effectiveQuota
        guard !quota.isUnlimited else {
            return Panel(title: "Quota", text: "The team has no quota. The platform’s administrators can set one.")
        }
        let rate: (Int64) -> String = { "\(Wording.decimalBytes($0))/s" }
        let limits: [(name: String, key: QuotaKey, limit: Int64?, words: (Int64) -> String)] = [
            ("Produce rate", .producerByteRate, quota.produced, rate),
            ("Consume rate", .consumerByteRate, quota.consumed, rate),
            ("Storage", .storageBytes, quota.stored, Wording.decimalBytes),
            ("Object store", .tieredBytes, quota.tiered, Wording.decimalBytes),
            ("Partitions", .partitionCount, quota.partitions, Wording.grouped),
        ]
        var rows: [[TableView.Cell]] = []
        for environment in service.environments {
            var known = await unlessSlow { try await environment.tenants.quotaUse(of: team.name) }
            // The brokers give the rates of an instant, which are zero while a throttled client waits.
            if known != nil, quota.produced ?? quota.consumed != nil,
                let list = try? await service.clients.listIfAnswered(
                    ClientFilter(team: team.name), in: environment.name, for: account)
            {
                let rates: [QuotaKey: (ClientView) -> Double] = [
                    .producerByteRate: \.writtenBytesPerSecond, .consumerByteRate: \.readBytesPerSecond,
                ]
                known?.merge(
                    rates.mapValues { Int64(min(list.clients.map($0).reduce(0, +), 1e18)) }, uniquingKeysWith: max)
            }
            for (name, key, limit, words) in limits {
                guard let limit else { continue }
                let used = known?[key]
                let isNear = used ?? 0 >= limit - limit / 10
                let meter = used.map { MeterBar(Double($0) / Double(max(1, limit)), tone: isNear ? .warning : .good) }
                rows.append([
                    .init(name, note: tags(in: environment.name).first),
                    .init(used.map(words) ?? "unknown", isWarning: isNear, drawing: meter?.html),
                    .init(words(limit)),
                ])
            }
        }
        return Panel(
            title: "Quota",
            table: TableView(["On all brokers together", "Used", "Limit"], rows: rows))
    }
}

extension BudgetStatus {
    fileprivate var facts: [Fact] {
        let money = bill.currency.words
        var budget = Fact(fact: "Budget", figure: "None", meaning: "a budget warns the team in time")
        if let terms {
            let rest = terms.amount.clampedMinus(bill.sum)
            budget = Fact(
                fact: "Budget", figure: money(terms.amount),
                meaning: rest < 0
                    ? "exceeded by \(money(-rest))" : "\(money(rest)) are left; warns at \(terms.warningPercent) %",
                isWarning: level != .within)
            let share = Double(bill.sum) / Double(max(1, terms.amount))
            budget.drawing = MeterBar(share, tone: level == .within ? .good : .warning, isWide: true).html
        }
        return [
            Fact(fact: "This month so far", figure: money(bill.sum), meaning: bill.mode.meaning),
            Fact(
                "Forecast", money(forecast.amount), during: forecast.period,
                remark: forecast.isOverBudget ? "above the budget" : nil, isWarning: forecast.isOverBudget),
            budget,
        ]
    }
}

extension Tenant {
    fileprivate var warnings: [String] {
        guard let slowedTo else { return [] }
        return [
            "The budget is exceeded, so the team is throttled to \(Wording.decimalBytes(slowedTo))/s until the budget is "
                + "raised or the month ends. No record is lost."
        ]
    }
}

extension UsageSummary {
    fileprivate var series: [Chart.Series] {
        let sums = Dictionary(grouping: items, by: \.key.day).mapValues {
            $0.reduce(into: Consumption()) { $0 += $1.use }
        }
        return [
            .init("Written", whole: days.map { sums[$0]?.written.byteCount ?? 0 }),
            .init("Read", whole: days.map { sums[$0]?.read.byteCount ?? 0 }),
        ]
    }
}
