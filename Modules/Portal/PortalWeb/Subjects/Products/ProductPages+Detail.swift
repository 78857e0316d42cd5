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

// The tab Overview: is it alive, can I trust it, what is in it.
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
        async let traffic =
            details.topics.isEmpty
            ? nil : TopicPages(self).trafficPanel(of: details.topics.map(\.topic), at: visit.path, visit)
        let cost = try await service.products.cost(of: details, for: visit.account)
        var topics: [any PageContent] = []
        for (index, entry) in details.topics.enumerated() {
            let showsFields = details.isCurrent && index < Self.detailedTopicCount
            var part = await view(of: entry, withFields: showsFields, for: visit.account)
            // The head has the tags of a product's only topic.
            if details.soleTopic != nil { part.topicTags = [] }
            topics.append(part)
        }
        let contents = Panel("What is in it?", text: topics.isEmpty ? "It has no topics." : nil, topics)
        let terms = PageLink("See its terms", ProductTab.terms.path(of: product.name))
        let breach = ["It does not keep all that it has promised."] + details.breaches.prefix(3).map(\.sentence)
        let parts: [(any PageContent)?] = [
            details.breaches.isEmpty ? nil : Callout(breach.joined(separator: " "), .bad, link: terms),
            details.hasAnnouncedLoss
                ? Callout("Its team has announced that it will promise less.", .warning, link: terms) : nil,
            details.soleTopic.map { TopicPages(self).notes($0, visit) }, Tiles(signsOfLife(details, cost)),
            movePanel(details), factorRow(details, visit), contents, await traffic,
        ]
        let added = try await frame.additions(to: .product(product.name), visit)
        return productPage(.overview, of: details, Stack(parts + added.panels))
    }

    private func signsOfLife(_ details: ProductDetails, _ cost: ProductCost?) -> [Fact] {
        let activities = details.topics.compactMap(\.activity)
        var sum = activities.first
        sum?.recordsPerHour = activities.clampedSum(\.recordsPerHour)
        sum?.writtenAt = activities.compactMap(\.writtenAt).max()
        let others = details.readingTenants.filter { $0 != details.product.tenant }
        let names = others.prefix(Self.readingTeamCountMax).joined(separator: ", ")
        let readers = Fact(
            fact: "Read by", figure: Words.count(Int64(others.count), "other team"),
            meaning: "in 30 days" + (names.isEmpty ? "" : ": \(names)")
                + (others.count > Self.readingTeamCountMax ? ", …" : ""))
        let price = cost.map { cost in
            let paid = cost.total.map { "; all teams paid \(cost.currency.words($0))" } ?? ""
            return Fact(
                fact: "Cost of reading", figure: cost.currency.words(cost.ofReading),
                meaning:
                    "to read all \(Words.size(cost.writtenByteCount)) written in the last \(cost.period.length)\(paid)")
        }
        return [
            Fact(rateOf: sum), Fact(freshnessOf: sum), sum == nil ? Fact(unknown: readers.fact) : readers,
            price ?? Fact(unknown: "Cost of reading"),
        ]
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
                try await registry.subject(.value, of: topic.name, recent: 1).recent.first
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
