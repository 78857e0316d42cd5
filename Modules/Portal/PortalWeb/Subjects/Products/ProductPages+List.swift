// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Tenancy
internal import Text

// The lists of products.
extension ProductPages {
    /// The domains with the most products. The search finds the others.
    private static let domainCountMax = 100
    private static let teamProductCount = 10

    @Sendable func showProducts(_ visit: Visit) async throws -> PageAnswer {
        let (values, list) = (visit.values, ListQuery(visit))
        var query = ProductQuery()
        (query.search, query.tenant) = (values.filled("search"), values.filled("team"))
        query.domain = values.filled("domain")
        query.states = Product.State(rawValue: values["state"]).map { [$0] } ?? [.draft] + Product.State.offered
        let (found, total) = try await service.products.list(
            query, from: list.start, atMost: list.count, for: visit.account)

        let isFiltered = ["search", "team", "domain", "state"].contains { values.filled($0) != nil }
        let isEmpty = total == 0 && !isFiltered
        var table = ListView(
            list,
            columns: [
                .text("Product"), .text("Domain"), .text("Team"), .figure("Topics"), .figure(TopicActivity.rateCaption),
                .figure("Last record"), .text("Quality checks"),
            ], rows: found.items.map(cells), total: total, filters: isEmpty ? [] : try await filters(query, visit),
            empty: "No product matches. The search finds words of names, descriptions, domains and tags.")
        table.isDense = true
        if isEmpty {
            table.emptyState = EmptyState(
                .product, "No products yet",
                text: "A product offers a team’s topics to other teams, with an owner, a contract and SLOs.")
        }
        let head = PageHead(
            heading: query.tenant.map { "Products of \($0)" } ?? "Products",
            note: Wording.count(Int64(total), "product") + (isFiltered ? " found" : ""),
            buttons: [PageLink("Import a contract", ContractPath.importContract)]
                + (visit.account.isPlatformAdmin ? [PageLink("What publishing needs", ProductPath.gate)] : []),
            mainAction: PageLink("Create product", ProductPath.new, icon: .plus))
        return .page(PageView(head, at: .products, [table]))
    }

    /// For a team's page; nil if it has none that the account may see, and the account cannot make one.
    func productsPanel(ofTeam team: String, mayCreate: Bool, _ visit: Visit) async throws -> Panel? {
        var query = ProductQuery()
        (query.tenant, query.states) = (team, [.draft] + Product.State.offered)
        let (found, total) = try await service.products.list(query, atMost: Self.teamProductCount, for: visit.account)
        guard total > 0 || mayCreate else { return nil }
        let rows: [[TableView.Cell]] = found.items.map {
            let name = TableView.Cell(
                $0.product.name, href: ProductPath.page($0.product.name), tags: $0.product.stateTags)
            return [name, checksCell($0)]
        }
        let link =
            found.next != nil
            ? PageLink("All \(total) products", ProductPath.list.with("team", team))
            : mayCreate ? PageLink("Create product", ProductPath.new.with("team", team)) : nil
        return Panel(
            "Products", TableView(["Product", "Quality checks"], rows: rows), empty: "It offers none yet.", link: link)
    }

    private func filters(_ query: ProductQuery, _ visit: Visit) async throws -> [FormField] {
        let values = visit.values
        let domains = try await service.products.domains(query, for: visit.account)
        let chosen = domains.first { $0.name.lowercased() == query.domain?.lowercased() }?.name ?? query.domain
        let largest = Set(domains.sorted { $0.count > $1.count }.prefix(Self.domainCountMax).map(\.name))
        var options = domains.filter { largest.contains($0.name) }.map { ($0.name, "\($0.name) (\($0.count))") }
        if let chosen, !largest.contains(chosen) { options.append((chosen, chosen)) }
        let states = Product.State.allCases.map { ($0.rawValue, Words.capitalized($0.rawValue)) }
        return [
            .text("search", "Name, word or tag", values), .name("team", "Team", values, help: ""),
            .choice("domain", "Domain", chosen ?? "", [("", "All domains")] + options),
            .choice("state", "State", values["state"], [("", "All but retired")] + states),
        ]
    }

    private func cells(_ entry: ProductEntry) -> [TableView.Cell] {
        let product = entry.product
        let isRetired = product.state == .retired
        var tags = product.stateTags + Tag.breach(entry.isInBreach) + environmentTags(product.environment)
        if !isRetired {
            tags += Tag.restrictions(of: entry.topics)
            // A check that a product does not aim at is no fault. Only a broken promise gets a warning.
            let missesObjective = entry.gaps.contains { $0.factor == .available && $0.remedy == .objectives }
            if missesObjective { tags.append(Tag("SLO missed", .bad)) }
        }
        let activity = isRetired ? nil : service.topics.recentActivity(of: entry.topics)
        let description = product.description.isEmpty ? nil : String(product.description.prefix(300))
        return [
            .init(product.name, note: description, href: ProductPath.page(product.name), tags: tags),
            .init(product.domain.isEmpty ? "–" : product.domain), .init(product.tenant),
            .init("\(product.topics.count)"), .init(rateOf: activity), .init(lastWriteOf: activity),
            isRetired ? .init("–") : checksCell(entry),
        ]
    }

    private func checksCell(_ entry: ProductEntry) -> TableView.Cell {
        let (passed, count) = (entry.gaps.holding.count, Factor.allCases.count)
        return .init("\(passed) of \(count) passed", drawing: MeterBar(Double(passed) / Double(count)).html)
    }
}

extension Tag {
    static func breach(_ isInBreach: Bool) -> [Tag] { isInBreach ? [Tag("Terms breached", .bad)] : [] }
}
