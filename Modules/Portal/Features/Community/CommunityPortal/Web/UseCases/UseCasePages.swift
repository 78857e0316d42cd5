// SPDX-License-Identifier: Apache-2.0

internal import CommunityModel
internal import Ledger
internal import PortalService
internal import PortalWeb
internal import Tenancy
internal import Usage

struct UseCasePages: SubjectPages {
    let frame: PageFrame

    var routes: [PageRoute] { portfolioPages + useCasePages + useCaseForms + confirmationForms }

    private var portfolioPages: [PageRoute] {
        [
            .get(UseCasePath.list) { visit in
                let team = visit.values.filled("team")?.lowercased()
                let (portfolio, onlooker) = try await service.useCases.portfolio(of: team, for: visit.account)
                return .page(PortfolioPage(portfolio: portfolio, onlooker: onlooker, visit: visit).view)
            }
        ]
    }
}

/// All use cases, with a tab for each question that a manager has.
private struct PortfolioPage {
    private enum Tab: String, CaseIterable { case running, ideas, silent, unconfirmed, ended }

    let portfolio: Portfolio
    let onlooker: Onlooker
    let visit: Visit

    var view: PageView {
        var head = PageHead(
            heading: "Use cases", note: onlooker.seesAllCosts ? "" : "You see only the costs of your own teams",
            mainAction: PageLink("Create use case", UseCasePath.new, icon: .plus))
        let team = visit.values.filled("team")
        guard !portfolio.all.isEmpty || team != nil else { return PageView(head, at: .useCases, [Self.introduction]) }
        let current = Tab(rawValue: visit.values["show"]) ?? Tab.allCases.first { !useCases($0).isEmpty } ?? .running
        head.below = tiles.html
        head.tabs = Tab.allCases.map { tab in
            PageLink(
                "\(tab == .silent ? "Without traffic" : tab.rawValue.asHeading) (\(useCases(tab).count))",
                UseCasePath.list.with("show", tab.rawValue).with("team", team), isCurrent: tab == current)
        }
        return PageView(head, at: .useCases, [list(current)])
    }

    private static var introduction: EmptyState {
        EmptyState(
            .insights, "No use cases yet",
            text: "A use case is a business reason, such as stopping stolen cards. Say what it should make, save or "
                + "protect in a year, and name its applications. The portal then shows which products it reads and "
                + "what it costs, and ranks the ideas by value and effort.",
            action: PageLink("Create use case", UseCasePath.new, icon: .plus))
    }

    private func useCases(_ tab: Tab) -> [ObservedUseCase] {
        switch tab {
        case .running: portfolio.running
        case .ideas: portfolio.ideas
        case .silent: portfolio.running.filter { !$0.hasTraffic }
        case .unconfirmed: (portfolio.running + portfolio.ideas).filter(\.declared.isUnconfirmed)
        case .ended: portfolio.ended
        }
    }

    private var tiles: Tiles {
        let facts = ValueFacts(portfolio: portfolio, onlooker: onlooker)
        return Tiles([facts.value, facts.cost, facts.withoutTraffic, facts.ideas].compactMap(\.self))
    }

    private func list(_ tab: Tab) -> ListView {
        let (query, all) = (ListQuery(visit), useCases(tab))
        let columns: [TableView.Column] =
            tab == .ideas
            ? [
                .text("Idea"), .figure("Rank"), .figure("Expected annual value"), .text("Effort"),
                .figure("Value per month of effort"),
            ]
            : [
                .text("Use case"), .text("Stage"), .figure("Expected annual value"), .figure("Annual cost"),
                .text("Reads"),
            ]
        return ListView(
            query, columns: columns, rows: query.page(of: all).map(tab == .ideas ? cells(ofIdea:) : cells(of:)),
            total: all.count, filters: [.name("team", "Team", visit.values, help: "")], empty: "No use case matches.")
    }

    private func cells(ofIdea idea: ObservedUseCase) -> [TableView.Cell] {
        [
            idea.nameCell, .init("\(idea.rank ?? 0)"), idea.hopeCell(in: portfolio.currency),
            .init(idea.declared.effort?.words ?? "not estimated"),
            .init(portfolio.currency.roundWords(idea.hopePerMonthOfWork)),
        ]
    }

    private func cells(of useCase: ObservedUseCase) -> [TableView.Cell] {
        let products = useCase.products(for: onlooker)
        let cost: TableView.Cell =
            onlooker.seesCosts(of: useCase.declared.tenant)
            ? .init(
                useCase.costPerYear.map(portfolio.currency.roundWords), during: useCase.period,
                warning: useCase.costWarning)
            : .init("–")
        return [
            useCase.nameCell, .init("", tags: useCase.tags), useCase.hopeCell(in: portfolio.currency), cost,
            .init(
                products.prefix(2).joined(separator: ", "),
                note: products.count > 2 ? "and \(products.count - 2) more" : nil),
        ]
    }
}

extension ObservedUseCase {
    var tags: [Tag] {
        let stage = Tag(declared.stage.rawValue, declared.stage.isInProduction ? .good : .neutral)
        return [stage] + (declared.stage.isRunning && !hasTraffic ? [Tag("no traffic", .warning)] : [])
    }

    /// Why the cost is marked; nil if it is not.
    var costWarning: String? {
        if declared.stage == .ended { return cost > 0 ? "although it has ended" : nil }
        return hope > 0 && costPerYear ?? 0 > hope ? "above its value" : nil
    }

    /// `to save`, or `to save, unconfirmed`; nil if it states no value.
    var valueNote: String? { declared.value.map { "to \($0.kind)" + (declared.isUnconfirmed ? ", unconfirmed" : "") } }

    fileprivate var nameCell: TableView.Cell {
        let text = declared.description
        return .init(
            declared.name, note: text.count > 110 ? text.prefix(100) + "…" : text, href: UseCasePath.page(declared.name)
        )
    }

    fileprivate func hopeCell(in currency: Currency) -> TableView.Cell {
        declared.value.map { .init(currency.roundWords($0.amountPerYear), note: valueNote) } ?? .init("–")
    }
}

extension UseCase.Effort {
    var words: String {
        switch self {
        case .small: "about a month"
        case .medium: "about a quarter"
        case .large: "about a year"
        }
    }
}
