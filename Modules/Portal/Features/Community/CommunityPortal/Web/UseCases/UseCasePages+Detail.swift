// SPDX-License-Identifier: Apache-2.0

internal import CommunityModel
internal import Ledger
internal import Metering
internal import PortalService
internal import PortalWeb
internal import Tenancy
internal import Text
internal import Usage

extension UseCasePages {
    var useCasePages: [PageRoute] { [.get(UseCasePath.page(":name"), showUseCase)] }

    @Sendable private func showUseCase(_ visit: Visit) async throws -> PageAnswer {
        let (useCase, portfolio, onlooker) = try await service.useCases.useCase(visit.part("name"), for: visit.account)
        let (declared, currency) = (useCase.declared, portfolio.currency)
        let seesCosts = onlooker.seesCosts(of: declared.tenant)
        let mayEdit = try await service.tenants.role(of: visit.account, in: declared.tenant) ?? .viewer >= .developer
        let edit = mayEdit ? PageLink("Edit", UseCasePath.edit(declared.name)) : nil
        let head = PageHead(heading: declared.name, tags: useCase.tags, mainAction: edit, intro: declared.description)
        let silence = Callout(
            declared.applications.isEmpty
                ? "It names no application, so the portal cannot tell what it reads and costs."
                : "None of its applications has written or read in the last 30 days.", .warning, link: edit)
        let products = Panel(
            title: "Products that it reads",
            text: useCase.products(for: onlooker).isEmpty ? "None in the last 30 days." : nil,
            table: TableView(
                ["Product"], rows: useCase.products(for: onlooker).map { [.init($0, href: ProductPath.page($0))] }))
        let handover = Callout(
            "It has changed teams. For now, what it reads includes \(useCase.predecessors.joined(separator: ", ")), "
                + "whose cost stays with the former team.", .neutral)
        let parts: [(any PageContent)?] = [
            useCase.predecessors.isEmpty ? nil : handover,
            declared.stage.isRunning && !useCase.hasTraffic ? silence : nil,
            useCase.tiles(in: currency, showingCost: seesCosts),
            confirmationPanel(of: declared, in: currency, visit),
            Stack([useCase.applicationPanel(in: currency, showingCost: seesCosts), products], as: .two),
            seesCosts ? topics(of: useCase) : nil,
            try await CommunityPages(self).discussion(about: .useCase, declared.name, visit),
        ]
        return .page(PageView(head, at: .useCases, parts))
    }

    private func topics(of useCase: ObservedUseCase) -> Panel? {
        func size(_ traffic: Traffic) -> TableView.Cell {
            .init(traffic.byteCount > 0 ? Wording.decimalBytes(traffic.byteCount) : "–")
        }
        let rows = useCase.applications.flatMap(\.entries).filter(\.hasTraffic).map { entry -> [TableView.Cell] in
            let topic = TableView.Cell(
                entry.topic, note: service.environments.count > 1 ? entry.environment : nil,
                href: href(TopicPath.page(entry.topic), in: entry.environment))
            return [topic, .init(entry.application), size(entry.written), size(entry.read)]
        }
        return TableView(
            columns: [.text("Topic"), .text("Application"), .figure("Written"), .figure("Read")], rows: rows
        )
        .map { Panel(title: "Traffic in \(useCase.period.length)", table: $0) }
    }
}

extension ObservedUseCase {
    fileprivate func tiles(in currency: Currency, showingCost: Bool) -> Tiles {
        let value = Fact(
            fact: "Expected annual value", figure: hope > 0 ? currency.roundWords(hope) : "Not stated",
            meaning: valueNote ?? "the team can estimate it")
        let cost = Fact(
            "Annual cost", costPerYear.map(currency.roundWords), during: period, remark: costWarning,
            isWarning: costWarning != nil, href: UsagePath.costs(of: declared.tenant))
        let work =
            declared.stage == .idea
            ? Fact(
                fact: "Effort", figure: declared.effort?.words.asHeading ?? "Not estimated", meaning: "until production"
            )
            : Fact(
                fact: "Last traffic", figure: lastUsedOn.map { Words.day($0) } ?? "None",
                meaning: !hasTraffic ? "in 30 days" : hasProductionTraffic ? "in production" : "not in production")
        let team = Fact(
            fact: "Team", figure: declared.tenant, meaning: "answers for it",
            detailsHref: TenantPath.page(declared.tenant))
        return Tiles([value] + (showingCost ? [cost] : []) + [work, team])
    }

    fileprivate func applicationPanel(in currency: Currency, showingCost: Bool) -> Panel {
        let rows = applications.map { application -> [TableView.Cell] in
            let others = application.sharedWith.joined(separator: ", ")
            let tags = application.entries.contains(where: \.hasTraffic) ? [] : [Tag("no traffic")]
            return [
                .init(application.name, note: others.isEmpty ? nil : "also serves \(others)", tags: tags),
                .init(currency.words(application.cost)),
            ]
        }
        let isShared = showingCost && applications.contains { !$0.sharedWith.isEmpty }
        return Panel(
            title: "Applications",
            text: rows.isEmpty
                ? "None yet." : isShared ? "Running use cases share an application’s cost equally." : nil,
            table: TableView(["Application"] + (showingCost ? ["Cost in \(period.length)"] : []), rows: rows))
    }
}
