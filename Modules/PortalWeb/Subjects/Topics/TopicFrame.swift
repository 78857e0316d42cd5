// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Tenancy

/// A tab of a topic's page. Each has an address of its own, which the subject that fills the tab serves.
enum TopicTab: String, CaseIterable, Sendable {
    case overview = "Overview"
    case records = "Records"
    case consumers = "Consumers"
    case schema = "Schema"
    case lineage = "Lineage"
    case completeness = "Completeness"
    case access = "Access"
    case settings = "Settings"

    fileprivate func path(of topic: String) -> PagePath {
        switch self {
        case .overview: .topic(topic)
        case .records: PagePath("topics", topic, "records")
        case .consumers: PagePath("topics", topic, "groups")
        case .schema: .schema(of: topic, "value")
        case .lineage: PagePath("topics", topic, "lineage")
        case .completeness: .completeness(of: topic)
        case .access: .access(to: topic)
        case .settings: .editTopic(topic)
        }
    }

    fileprivate func isOffered(in view: TopicView) -> Bool {
        switch self {
        case .overview, .lineage, .access: true
        case .schema: view.showsSchemas
        case .records, .consumers, .completeness: view.showsRecords
        case .settings: view.role != nil
        }
    }
}

/// A word beside a topic's name.
struct TopicTag: Sendable {
    let word: String
    /// The class that gives it its colour.
    let tone: String
}

/// What all tabs of a topic's page share.
struct TopicFrame: PageContent {
    static let template = Template("topic-frame", PackageResources.topic_frame_mustache)

    let topic, about, owner: String
    var ownerHref: PagePath?
    var contact: String?
    /// The contact, if it is a web or mail address.
    var contactHref: String?
    let tags: [TopicTag]
    var action: PageLink?
    /// Why the cluster does not match the topic's row yet.
    var trouble: String?
    var retirement: RetirementBanner?
    let tabs: [PageLink]
    /// The HTML of the current tab.
    let body: String
}

extension PortalPages {
    /// A topic's page with one tab open.
    ///
    /// - Parameter content: Has no `h1`.
    func topicPage(_ tab: TopicTab, of view: TopicView, _ visit: Visit, _ content: any PageContent) -> PageAnswer {
        let topic = view.topic
        let tabs = TopicTab.allCases.filter { $0 == tab || $0.isOffered(in: view) }.map {
            PageLink($0.rawValue, href($0.path(of: topic.name), in: topic.environment), isCurrent: $0 == tab)
        }
        var frame = TopicFrame(
            topic: topic.name, about: topic.description, owner: topic.tenant,
            tags: tags(topic, isRetiring: view.isRetiring), tabs: tabs, body: content.html)
        if view.role != nil { frame.ownerHref = .team(topic.tenant) }
        if let contact = view.owner?.contact, !contact.isEmpty {
            (frame.contact, frame.contactHref) = (contact, Self.address(ofContact: contact))
        }
        if !view.showsRecords, !view.isRetiring, !topic.tenant.isEmpty, tab != .access {
            frame.action = PageLink("Ask for access", href(.access(to: topic.name), in: topic.environment))
        }
        frame.trouble = topic.trouble.map {
            "The cluster does not have it like this yet: \($0.reason). It is tried again."
        }
        frame.retirement = view.retirement.flatMap { banner(for: $0, of: view, visit) }
        return .page(PageView(tab == .overview ? topic.name : "\(tab.rawValue) of \(topic.name)", at: .topics, frame))
    }

    func tags(_ topic: OwnedTopic, isRetiring: Bool) -> [TopicTag] {
        var tags = tags(in: topic.environment).map { TopicTag(word: $0, tone: "off") }
        if topic.classification != .internal {
            tags.append(TopicTag(word: topic.classification.tag, tone: topic.classification == .open ? "" : "warn"))
        }
        return tags + (isRetiring ? [TopicTag(word: "being retired", tone: "bad")] : [])
    }

    /// Nil unless the whole contact is a web or mail address. Other schemes could run a script.
    private static func address(ofContact contact: String) -> String? {
        guard !contact.contains(where: \.isWhitespace) else { return nil }
        if contact.lowercased().hasPrefix("https://") || contact.lowercased().hasPrefix("http://") { return contact }
        let parts = contact.split(separator: "@")
        return parts.count == 2 && parts[1].contains(".") && !contact.contains(":") ? "mailto:\(contact)" : nil
    }
}

extension TopicFrame {
    static let examples = [
        TopicFrame(
            topic: "payments.orders", about: "Orders as they come in", owner: "payments", ownerHref: .team("payments"),
            contact: "https://chat.example.com/payments", contactHref: "https://chat.example.com/payments",
            tags: [TopicTag(word: "personal data", tone: "warn")],
            trouble: "The cluster does not have it like this yet.",
            retirement: RetirementBanner(summary: "It is to be retired.", choices: [.example]),
            tabs: [PageLink("Overview", .topic("payments.orders"), isCurrent: true)], body: "<p>The tab</p>"),
        TopicFrame(
            topic: "payments.orders", about: "", owner: "payments", contact: "#payments", tags: [],
            action: PageLink("Ask for access", .access(to: "payments.orders")),
            tabs: [PageLink("Access", .access(to: "payments.orders"))], body: ""),
    ]
}
