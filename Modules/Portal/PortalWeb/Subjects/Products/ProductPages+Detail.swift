// SPDX-License-Identifier: Apache-2.0

internal import Ledger
internal import PortalAPI
internal import PortalService
internal import Primitives
internal import SchemaRegistry
internal import Tenancy
internal import Text
internal import Usage

/// One topic of a product, with the fields of its values.
struct ProductTopicView: PageContent {
    static let template = Template("product-topic", PackageResources.product_topic_mustache)

    let topic: PageLink
    var topicTags: [Tag] = []
    let about: String
    var schema: SchemaTextView?
    /// Stands in place of the fields.
    var noFields: String?
}

/// What a product adds to an overview: to its own, or to that of its only topic.
struct ProductSummary {
    let alert: Stack
    /// The figures about the product's readers and their costs.
    let facts: [Fact]
    let quality: FactorRow
    let moves: Panel?
    let additions: [any PageContent]
}

// The tab Overview, and the tabs that lead on to the product's topics.
extension ProductPages {
    /// Further topics are shown without their fields.
    private static let detailedTopicCount = 5
    private static let productFieldCountMax = 20
    private static let readingTeamCountMax = 5

    @Sendable func showProduct(_ visit: Visit) async throws -> PageAnswer {
        let details = try await service.products.details(ofProduct: visit.part("product"), for: visit.account)
        let product = details.product
        guard product.state != .retired else {
            let text = product.topics.isEmpty ? "It had no topics left." : product.topics.joined(separator: ", ")
            return productPage(.overview, of: details, Panel(title: "The topics that it had", text: text))
        }
        if let topic = details.soleTopic?.topic {
            return try await TopicPages(self).overview(of: topic.name, in: topic.environment, product: details, visit)
        }
        async let traffic =
            details.topics.isEmpty
            ? nil : TopicPages(self).trafficPanel(of: details.topics.map(\.topic), at: visit.path, visit)
        let summary = try await summary(of: details, visit)
        var topics: [any PageContent] = []
        for (index, entry) in details.topics.enumerated() {
            let showsFields = details.isCurrent && index < Self.detailedTopicCount
            topics.append(await view(of: entry, withFields: showsFields, for: visit.account))
        }
        let activity = TopicActivity(sumOf: details.topics.compactMap(\.activity))
        let rate = Fact(rateOf: service.topics.recentActivity(of: details.topics.map(\.topic)) ?? activity)
        let parts: [(any PageContent)?] = [
            summary.alert, Tiles([rate, Fact(freshnessOf: activity)] + summary.facts),
            Stack.row(await traffic, AboutCard(topic: nil, product: details, in: self)), summary.moves, summary.quality,
            topics.isEmpty ? Panel(title: "Topics", text: "It has no topics.") : Stack(topics),
        ]
        return productPage(.overview, of: details, Stack(parts + summary.additions))
    }

    /// Lists the product's topics, each with a link to its own page `topicTab`.
    func showTopics(_ tab: ProductTab, _ topicTab: TopicTab, _ visit: Visit) async throws -> PageAnswer {
        let details = try await service.products.details(ofProduct: visit.part("product"), for: visit.account)
        if let topic = details.soleTopic?.topic {
            return .seeOther(href(topicTab.path(of: topic.name), in: topic.environment))
        }
        var rows: [[TableView.Cell]] = []
        for entry in details.topics {
            let topic = entry.topic
            let view = try await service.topics.entry(of: topic.name, in: topic.environment, for: visit.account)
            let isOffered = topicTab.isOffered(in: view, of: service)
            let activity = service.topics.recentActivity(of: [topic])
            let name = TableView.Cell(
                topic.name, note: topic.description.isEmpty ? nil : topic.description,
                href: isOffered ? href(topicTab.path(of: topic.name), in: topic.environment) : nil,
                tags: TopicPages(self).tags(topic, isRetiring: entry.isRetiring) + (isOffered ? [] : [Tag("No access")])
            )
            let partitions = TableView.Cell(activity?.partitionCount.map { "\($0)" } ?? "–")
            rows.append([name, partitions, .init(rateOf: activity), .init(lastWriteOf: activity)])
        }
        let table = TableView(["Topic", "Partitions", TopicActivity.rateCaption, "Last record"], rows: rows)
        let title = "Choose a topic to see its \(tab.rawValue.lowercased())"
        return productPage(tab, of: details, Panel(title, table, empty: "The product has no topics."))
    }

    /// Nil unless a product has only this topic.
    func summary(ofProductWith view: TopicView, _ known: ProductDetails?, _ visit: Visit) async throws
        -> ProductSummary?
    {
        if let known { return try await summary(of: known, visit) }
        guard let name = view.asProduct?.product.name else { return nil }
        return try await summary(of: service.products.details(ofProduct: name, for: visit.account), visit)
    }

    private func summary(of details: ProductDetails, _ visit: Visit) async throws -> ProductSummary {
        let name = details.product.name
        let terms = PageLink("See its terms", ProductTab.terms.path(of: name))
        let breach = ["It does not keep all that it has promised."] + details.breaches.prefix(3).map(\.sentence)
        let alert = Stack([
            details.breaches.isEmpty ? nil : Callout(breach.joined(separator: " "), .bad, link: terms),
            details.hasAnnouncedLoss
                ? Callout("Its team has announced that it will promise less.", .warning, link: terms) : nil,
        ])
        let cost = try await service.products.cost(of: details, for: visit.account)
        return ProductSummary(
            alert: alert, facts: [readersFact(details), Fact(costOfReading: cost)], quality: factorRow(details, visit),
            moves: movePanel(details), additions: try await frame.additions(to: .product(name), visit).panels)
    }

    private func readersFact(_ details: ProductDetails) -> Fact {
        guard details.topics.contains(where: { $0.activity != nil }) else { return Fact(unknown: "Read by") }
        let others = details.readingTenants.filter { $0 != details.product.tenant }
        let names = others.prefix(Self.readingTeamCountMax).joined(separator: ", ")
        return Fact(
            fact: "Read by", figure: Wording.count(others.count, "other team"),
            meaning: "in 30 days" + (names.isEmpty ? "" : ": \(names)")
                + (others.count > Self.readingTeamCountMax ? ", …" : ""))
    }

    private func view(of entry: CatalogueEntry, withFields: Bool, for account: Account) async -> ProductTopicView {
        let topic = entry.topic
        var view = ProductTopicView(
            topic: PageLink(topic.name, href(topic)),
            topicTags: TopicPages(self).tags(topic, isRetiring: entry.isRetiring),
            about: topic.description)
        guard withFields else { return view }
        do {
            let registry = try service.schemas.registry(of: topic, for: account)
            let latest = try await registry.environment.schemas.askRegistry {
                try await registry.latest(.value, of: topic.name)
            }
            if let latest {
                view.schema = try await SchemaTextView.of(
                    latest.definition, masking: FieldMask(topic.maskedFields), fieldCountMax: Self.productFieldCountMax)
            }
            if view.schema?.fields.isEmpty ?? true {
                view.noFields = latest == nil ? "Its values have no schema." : "The topic’s page has its schema."
            }
        } catch TenancyRefusal.forbidden {
            view.noFields =
                "Its fields are shown to teams with access, because the topic is marked “\(topic.classification.tag)”."
        } catch is WorkRefusal {
            view.noFields = "The topic’s page has its schema."
        } catch {
            view.noFields = "The schema registry does not answer now."
        }
        return view
    }
}

extension Fact {
    fileprivate init(costOfReading cost: ProductCost?) {
        guard let cost else {
            self.init(unknown: "Cost of reading")
            return
        }
        let paid = cost.total.map { "; all teams paid \(cost.currency.words($0))" } ?? ""
        self.init(
            fact: "Cost of reading", figure: cost.currency.words(cost.ofReading),
            meaning: "for \(Wording.decimalBytes(cost.writtenByteCount)) in \(cost.period.length)\(paid)")
    }
}
