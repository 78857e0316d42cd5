// SPDX-License-Identifier: Apache-2.0

internal import CommunityModel
internal import Ledger
internal import PortalService
internal import PortalWeb
internal import Tenancy
internal import Text
internal import Usage

struct AdoptionPages: SubjectPages {
    let frame: PageFrame

    var routes: [PageRoute] { adoptionPages + evidencePages }

    private var adoptionPages: [PageRoute] {
        [
            .get(AdoptionPath.page) { visit in
                let (report, onlooker) = try await service.adoption.report(for: visit.account)
                let page = AdoptionPage(
                    report: report, onlooker: onlooker, goals: try await service.adoption.goals(in: report))
                return .page(page.view(warnings: try await service.adoption.warnings(about: report), visit))
            }
        ]
    }
}

/// The one page for those who pay for the platform.
private struct AdoptionPage {
    private static let rowCountMax = 12
    private static let chartedFigures: [AdoptionFigure] = [
        .stage, .activeTeams, .links, .products, .useCases, .value, .firstRecord, .firstRead,
    ]

    let report: AdoptionReport
    let onlooker: Onlooker
    let goals: [GoalProgress]

    func view(warnings: [String], _ visit: Visit) -> PageView {
        let head = PageHead(
            heading: "Adoption",
            note: "What the teams did in \(report.period.length), up to "
                + TimeText(report.period.end ?? report.computedAt).exact)
        let parts: [(any PageContent)?] = [
            tiles(.activeTeams, .links, .products, .useCases, .firstRecord, .firstRead), StageLadder(report),
            Stack([network, teams], as: report.network.teams.count > Self.halfWidthTeamCountMax ? .stack : .columns),
            value, goalPanel,
            Panel(byMonth: Self.chartedFigures, of: report, visit),
            ReadinessGrid(report.readiness, during: report.period),
        ]
        return PageView(head, at: .adoption, warnings.map { Callout($0, .warning) } + parts)
    }

    private func tiles(_ figures: AdoptionFigure...) -> Tiles {
        Tiles(
            figures.map {
                Fact(
                    fact: $0.title, figure: report.words($0), meaning: context(of: $0),
                    detailsHref: AdoptionPath.figure($0))
            })
    }

    /// The figure a month ago, or else what it is a part of.
    private func context(of figure: AdoptionFigure) -> String {
        if report[figure].isTooEarly { return report.period.words }
        if let before = report.months.dropLast().last, let value = before[figure] {
            return "\(figure.words(value, in: report.currency)) in \(Words.month(before.month))"
        }
        let count = Int64(report[figure].evidence.count)
        return switch figure {
        case .activeTeams: "of \(Wording.count(count, "team"))"
        case .links: "one team reads from another"
        case .products: "that other teams can ask for"
        case .firstRecord: count == 0 ? "no team has begun lately" : "median of \(Wording.count(count, "team"))"
        case .firstRead: count == 0 ? "no new access was used lately" : "median of \(Wording.count(count, "request"))"
        default: "with traffic in production"
        }
    }

    private var value: Panel {
        guard !report.portfolio.running.isEmpty else {
            return Panel(
                title: "Value and cost",
                text: "No use case is running. A use case says what applications are for, and what they should earn.",
                link: PageLink("Create use case", UseCasePath.list))
        }
        let facts = ValueFacts(portfolio: report.portfolio, onlooker: onlooker)
        let usage = Fact(
            "Annual cost of all usage",
            report.usagePeriod.perYear(report.runningMonth.cost).map(report.currency.roundWords),
            during: report.usagePeriod, remark: "with storage", href: UsagePath.costs)
        let tiles = [facts.value, facts.cost, onlooker.seesAllCosts ? usage : nil, facts.withoutTraffic]
        return Panel("Value and cost", [Tiles(tiles.compactMap(\.self))])
    }

    private var goalPanel: Panel {
        let rows = goals.map { progress -> [TableView.Cell] in
            let (goal, figure) = (progress.goal, progress.goal.figure)
            let expected = "the plan expects \(figure.words(progress.expected, in: report.currency)) by today"
            return [
                .init(figure.title, note: goal.purpose, href: AdoptionPath.figure(figure)),
                .init(report.words(figure), note: [.behind, .onCourse].contains(progress.state) ? expected : nil),
                .init(figure.words(goal.target, in: report.currency)), .init(Words.date(goal.due.start)),
                .init("", tags: [report.tag(of: progress)]),
            ]
        }
        let unbound = AdoptionFigure.allCases.map { PageLink($0.title, AdoptionPath.figure($0)) }
        let table = TableView(
            columns: [.text("Figure"), .figure("Now"), .figure("Target"), .text("By"), .text("State")], rows: rows)
        return Panel(
            "Goals",
            text: goals.isEmpty
                ? "None yet. A platform administrator can bind a goal to any figure, on its page." : nil,
            [table, goals.isEmpty ? Links(unbound) : nil])
    }

    /// A larger network needs the whole width of the page.
    private static let halfWidthTeamCountMax = 8

    private var network: any PageContent {
        let links = report.network.links
        guard !report.network.teams.isEmpty else {
            return Panel(
                title: "Network of teams",
                text: "Teams appear here with their first record, and are linked when one reads from another.")
        }
        let rows = links.prefix(Self.rowCountMax).map { link -> [TableView.Cell] in
            [
                .init(link.from, href: TenantPath.page(link.from)), .init(link.to, href: TenantPath.page(link.to)),
                .init(Wording.decimalBytes(link.byteCount)),
            ]
        }
        var map = FlowMap(
            FlowGraph(networkOf: report, own: onlooker.tenants), id: "network", title: "Network of teams",
            moreHref: AdoptionPath.figure(.links))
        map.note = "A line leads from a team to one that reads its topics, and its width shows the bytes"
        map.listing = TableView(columns: [.text("From"), .text("Read by"), .figure("Volume")], rows: rows)
        if links.count > rows.count {
            map.link = PageLink("All \(Wording.count(links.count, "link"))", AdoptionPath.figure(.links))
        }
        return map
    }

    /// The onlooker's own teams, and then those that have come furthest.
    private var teams: Panel? {
        let (standings, tenants) = (report.standings, onlooker.tenants)
        let own = standings.filter { tenants.contains($0.tenant) }
        let others = Dictionary(grouping: standings.filter { !tenants.contains($0.tenant) }, by: \.stage)
        let shown = (own + AdoptionStage.allCases.reversed().flatMap { others[$0] ?? [] }).prefix(Self.rowCountMax)
        let rows = shown.map { team -> [TableView.Cell] in
            let tags = onlooker.tenants.contains(team.tenant) ? [Tag("yours")] : []
            return [
                .init(team.tenant, href: TenantPath.page(team.tenant), tags: tags),
                .init(team.stage.words, note: team.next),
            ]
        }
        guard
            let table = TableView(
                columns: [
                    .text("Team"), .text(report.period.isTooEarly ? "So far, and next step" : "Stage and next step"),
                ], rows: rows)
        else {
            return nil
        }
        let all = PageLink("All \(Wording.count(report.standings.count, "team"))", AdoptionPath.figure(.stage))
        return Panel("Teams", link: report.standings.count > rows.count ? all : nil, [table])
    }
}
