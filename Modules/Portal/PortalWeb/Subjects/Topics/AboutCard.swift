// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Tenancy

/// What a topic or a product is good for, and who owns it.
struct AboutCard: PageContent {
    static let template = Template("about", PackageResources.about_mustache)

    /// The product's description comes before the topic's.
    var descriptions: [String] = []
    /// Nil if no team owns it.
    var team: PageLink?
    /// The person who owns the product.
    var ownerName: String?
    var contact: String?
    /// The contact, if it is a web or mail address.
    var contactHref: String?
    /// The product's domain and its tags, each with the products that share it.
    var labels: [PageLink] = []
    var further: [Properties.Property] = []

    /// Nil unless the whole contact is a web or mail address. Other schemes could run a script.
    static func address(ofContact contact: String) -> String? {
        guard !contact.contains(where: \.isWhitespace) else { return nil }
        if contact.lowercased().hasPrefix("https://") || contact.lowercased().hasPrefix("http://") { return contact }
        let parts = contact.split(separator: "@")
        return parts.count == 2 && parts[1].contains(".") && !contact.contains(":") ? "mailto:\(contact)" : nil
    }

    mutating func add(_ name: String, _ cell: TableView.Cell) { further.append(.init(property: name, cell: cell)) }
}

extension AboutCard {
    init(topic view: TopicView?, product details: ProductDetails?, in pages: some SubjectPages) {
        let product = details?.product
        for case let text? in [product?.description, view?.topic.description]
        where !text.isEmpty && !descriptions.contains(text) {
            descriptions.append(text)
        }
        if let tenant = view?.topic.tenant ?? product?.tenant, !tenant.isEmpty {
            team = PageLink(tenant, TenantPath.page(tenant))
        }
        if let text = details?.contact ?? view?.owner?.contact, !text.isEmpty {
            contact = text
            contactHref = Self.address(ofContact: text)
        }
        if let product {
            ownerName = details?.ownerName ?? "No longer in the team"
            labels = product.tags.map { PageLink("#\($0)", ProductPath.list.with("search", $0)) }
            if !product.domain.isEmpty {
                labels.insert(PageLink(product.domain, ProductPath.list.with("domain", product.domain)), at: 0)
            }
        }
        guard let view else { return }
        for other in view.products where other.name != product?.name {
            add("In product", .init(other.name, href: ProductPath.page(other.name), tags: other.stateTags))
        }
        if let mirror = view.mirror {
            let source = mirror.sourceEnvironment
            let href = source.flatMap {
                view.followsSource ? pages.href(TopicPath.page(mirror.sourceTopic), in: $0) : nil
            }
            add("Mirror of", .init("\(mirror.sourceTopic) in \(source ?? "a cluster outside this portal")", href: href))
        }
    }
}
