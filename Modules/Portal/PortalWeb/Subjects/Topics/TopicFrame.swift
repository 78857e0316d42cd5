// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Primitives
internal import Tenancy
internal import Text

/// The header and the tabs around every page of a topic or a product.
///
/// A product with one topic shares the frame with that topic. The address decides which of the two the header names.
struct TopicFrame {
    enum Section: Equatable {
        case topic(TopicTab)
        case product(ProductTab)

        var label: String {
            switch self {
            case .topic(let tab): tab.rawValue
            case .product(let tab): tab.rawValue
            }
        }
    }

    /// The tabs, each with its pages. A tab leads to the first of them that the viewer may open.
    private static let tabs: [(label: String, sections: [Section])] = [
        ("Overview", [.topic(.overview), .topic(.table), .product(.overview), .product(.tables)]),
        ("Records", [.topic(.records), .product(.records)]),
        ("Schema", [.topic(.schema), .topic(.keySchema), .product(.schemas), .product(.contract)]),
        ("Consumers", [.topic(.consumers), .topic(.completeness), .product(.consumers)]),
        ("Partitions", [.topic(.partitions), .topic(.copies), .product(.partitions)]),
        ("Lineage", [.topic(.lineage), .product(.lineage)]),
        ("Access", [.topic(.access), .topic(.connect), .product(.access), .product(.terms)]),
        ("Settings", [.topic(.settings), .product(.settings), .topic(.erasure)]),
    ]

    let pages: TopicPages
    let open: Section
    /// Nil for a product that is not shown as one thing with a topic.
    let view: TopicView?
    let details: ProductDetails?
    /// Whether the address is that of the product.
    let namesProduct: Bool

    private var service: SelfService { pages.service }
    private var environment: String { view?.topic.environment ?? details?.product.environment ?? "" }
    private var name: String { (namesProduct ? details?.product.name : view?.topic.name) ?? "" }

    func page(_ parts: [(any PageContent)?], buttons added: [PageLink] = []) -> PageAnswer {
        var head = PageHead(heading: name, tags: tags, note: note, buttons: added + buttons, mainAction: mainAction)
        var siblings: [PageLink] = []
        var title: String?
        for (label, sections) in Self.tabs {
            let links = sections.compactMap(link)
            guard let first = links.first else { continue }
            let isCurrent = sections.contains(open)
            head.tabs.append(PageLink(label, first.href, isCurrent: isCurrent))
            guard isCurrent else { continue }
            siblings = links
            title = first.isCurrent ? label : open.label
        }
        let choice = siblings.count > 1 ? Switch("Pages of this tab", siblings) : nil
        var page = PageView(head, at: namesProduct ? .products : .topics, [productAlert, choice] + parts)
        page.tab = title == Self.tabs[0].label ? nil : title
        page.ancestors = [namesProduct ? PageLink("Products", ProductPath.list) : PageLink("Topics", TopicPath.list)]
        return .page(page)
    }

    /// Nil unless the page is open, or the viewer may open it.
    private func link(to section: Section) -> PageLink? {
        let isCurrent = section == open
        switch section {
        case .topic(let tab):
            guard let view, isCurrent || tab.isOffered(in: view, of: service) else { return nil }
            let path = tab == .overview && namesProduct ? ProductPath.page(name) : href(tab.path(of: view.topic.name))
            return PageLink(section.label, path, isCurrent: isCurrent)
        case .product(let tab):
            guard let details else { return nil }
            guard isCurrent || (view == nil || tab.addsToTopic) && tab.isOffered(in: details, of: service) else {
                return nil
            }
            return PageLink(section.label, tab.path(of: details.product.name), isCurrent: isCurrent)
        }
    }

    private func href(_ path: PagePath) -> PagePath { pages.href(path, in: environment) }

    private var tags: [Tag] {
        var tags: [Tag] = []
        if let product = details?.product {
            tags = [Tag(product.name == name ? "Product" : "Product \(product.name)", .good, icon: .product)]
            tags += product.stateTags
        }
        guard let view else {
            return tags + pages.environmentTags(environment) + Tag.restrictions(of: details?.topics.map(\.topic) ?? [])
        }
        tags += pages.tags(view.topic, isRetiring: view.isRetiring)
        if view.mirror != nil { tags.append(Tag("Read-only mirror")) }
        if let region = view.residency { tags.append(Tag("Stays in \(region)", .sensitive)) }
        if let storage = view.storage {
            let user = (storage.isOfConnect ? "the worker " : "the query of ") + storage.worker
            tags.append(Tag(storage.isWithheld ? "Withheld" : "Only for \(user)", .sensitive))
        }
        return tags
    }

    /// `Team tills · 3,712 records/s`
    private var note: String {
        let team = view?.topic.tenant ?? details?.product.tenant ?? ""
        let topics = view.map { [$0.topic] } ?? details?.topics.map(\.topic) ?? []
        var parts = [team.isEmpty ? "No owner" : "Team \(team)"]
        if view == nil, !topics.isEmpty { parts.append(Wording.count(topics.count, "topic")) }
        if let topic = view?.topic.name, topic != name { parts.append("Topic \(topic)") }
        if let rate = service.topics.recentActivity(of: topics)?.recordsPerSecond {
            parts.append(Throughput(perSecond: rate).text(of: "records"))
        }
        return parts.joined(separator: " · ")
    }

    private var buttons: [PageLink] {
        guard let view else { return [] }
        let topic = view.topic
        var buttons: [PageLink] = []
        if view.mayBePublished, view.products.isEmpty {
            buttons.append(PageLink("Publish as a product", href(ProductPath.publishing(of: topic.name))))
        }
        if view.mayEdit, view.mirror == nil, !topic.tenant.isEmpty, service.environments.count > 1 {
            buttons.append(PageLink("Promote", href(TopicPath.promotion(of: topic.name))))
        }
        if view.showsRecords, view.storage == nil {
            buttons.append(PageLink("Query", SQLPages(pages).href(querying: view), icon: .sql))
        }
        if let request = waitingRequest, details?.role == .admin { buttons.insert(request, at: 0) }
        return buttons
    }

    /// The product's oldest open request, for the viewer who has made it or may decide it.
    private var waitingRequest: PageLink? {
        guard let details, details.product.isOffered, let request = details.waiting.last else { return nil }
        return PageLink(details.role == nil ? "See your request" : "Review a request", RequestPath.page(request.id))
    }

    /// The viewer's next step towards the records: to ask for access, to wait for it, or to connect.
    private var mainAction: PageLink? {
        let isAsking = open == .topic(.access) || open == .product(.access)
        if details?.role == nil, let waitingRequest { return waitingRequest }
        if let view {
            if TopicTab.connect.isOffered(in: view, of: service) {
                return PageLink("Connect a client", href(TopicPath.connect(to: view.topic.name)))
            }
            let isClosed = view.storage != nil || view.isRetiring || details?.product.takesReaders == false
            guard !isAsking, !isClosed, !view.topic.tenant.isEmpty else { return nil }
            return PageLink("Ask for access", href(TopicPath.access(to: view.topic.name)))
        }
        guard let details, let first = details.product.topics.first else { return nil }
        if details.role == .admin, let waitingRequest { return waitingRequest }
        guard !isAsking, details.role == nil, details.product.takesReaders else { return nil }
        return details.requests.contains { $0.state == .approved }
            ? PageLink("Connect a client", href(TopicPath.connect(to: first)))
            : PageLink("Ask for access", ProductTab.access.path(of: name))
    }

    private var productAlert: Callout? {
        guard let details else { return nil }
        let successor = details.successor.map { PageLink("Its successor is \($0.name).", ProductPath.page($0.name)) }
        if let end = details.product.retiredAt {
            return Callout("It was retired on \(Words.date(end)).", .neutral, link: successor)
        }
        return details.product.endsAt.map {
            Callout("It is deprecated. Access to it ends on \(Words.date($0)).", .warning, link: successor)
        }
    }
}

/// What is wrong with a topic, above the content of each of its pages.
struct TopicAlerts: PageContent {
    static let template = Template("topic-alerts", PackageResources.topic_alerts_mustache)

    var warnings: [String] = []
    var retirement: RetirementBanner?
}

extension TopicPages {
    /// A page of a topic, in its frame.
    func topicPage(
        _ tab: TopicTab, of view: TopicView, _ visit: Visit, _ content: any PageContent, buttons: [PageLink] = []
    ) -> PageAnswer {
        let namesProduct = view.asProduct != nil && visit.path.steps.first == ProductPath.list.steps.first
        return TopicFrame(
            pages: self, open: .topic(tab), view: view, details: view.asProduct, namesProduct: namesProduct
        )
        .page([alerts(view, visit), content], buttons: buttons)
    }

    func tags(_ topic: OwnedTopic, isRetiring: Bool) -> [Tag] {
        var tags = environmentTags(topic.environment)
        if topic.classification != .internal { tags.append(Tag(topic.classification)) }
        return tags + (isRetiring ? [Tag("Being retired", .warning)] : [])
    }

    private func alerts(_ view: TopicView, _ visit: Visit) -> TopicAlerts? {
        let topic = view.topic
        var alerts = TopicAlerts()
        if topic.isLeftBehind == true {
            alerts.warnings.append("No link has mirrored it: it is only in the cluster from which this one took over.")
        }
        if let storage = view.storage, storage.isWithheld {
            alerts.warnings.append("It is withheld, because \(storage.reason). A platform administrator can open it.")
        }
        if let trouble = topic.trouble {
            alerts.warnings.append("The cluster does not have it like this yet: \(trouble.reason). It is tried again.")
        }
        if let impairment = try? service.environment(topic.environment).health.impairment(of: topic.name) {
            alerts.warnings.append(impairment.summary)
        }
        alerts.retirement = view.retirement.flatMap { RetirementPages(self).banner(for: $0, of: view, visit) }
        return alerts.warnings.isEmpty && alerts.retirement == nil ? nil : alerts
    }
}

extension ProductPages {
    /// A page of a product, in its frame.
    func productPage(_ tab: ProductTab, of details: ProductDetails, _ content: any PageContent) -> PageAnswer {
        TopicFrame(
            pages: TopicPages(self), open: .product(tab), view: details.soleTopic, details: details, namesProduct: true
        ).page([content])
    }
}

extension Tag {
    init(_ classification: OwnedTopic.Classification) {
        self.init(Words.capitalized(classification.tag), classification.isRestricted ? .sensitive : .neutral)
    }

    /// Says whether any of the topics is confidential, or has personal data.
    static func restrictions(of topics: [OwnedTopic]) -> [Tag] {
        OwnedTopic.Classification.allCases.filter { $0.isRestricted && topics.map(\.classification).contains($0) }
            .map { Tag($0) }
    }
}
