// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import Tenancy
internal import Transport

private struct TopicsView: Sendable {
    struct Row: Sendable {
        let href, topic, about: String
        /// nil where the topic's name begins with it.
        let owner: String?
        let tags: [String]
    }

    let heading, explanation: String
    let topics: [Row]
    let emptyTitle, emptyHint: String
    var previous: String?
    var following: String?
}

extension PortalPages {
    private static let pageSize = 50

    func addTopics(to routes: SignedInRoutes) {
        routes.get("topics", showTopics)
        routes.get("topics/new") { .page(PageView(try await newTopicForm($0), at: .topics)) }
        routes.post("topics/new", createTopic)
        routes.get("topics/:topic", showTopic)
        routes.get("topics/:topic/arrival") {
            .part(PageTemplates.all.render("arrival", try await arrival(at: $0.part("topic"), $0)))
        }
        routes.get("topics/:topic/edit") { .page(PageView(try await topicEditForm($0), at: .topics)) }
        routes.post("topics/:topic/edit", editTopic)
        routes.post("topics/:topic/delete") { visit in
            try await service.deleteTopic(try visit.part("topic"), in: visit.environment, by: visit.account)
            return .seeOther("/topics", .deleted)
        }
        routes.post("topics/:topic/owner") { visit in
            let topic = try await service.adoptTopic(
                try visit.part("topic"), of: visit.values["team"], in: visit.environment, by: visit.account)
            return .seeOther(href(topic), .saved)
        }
        routes.get("topics/:topic/access") { .page(PageView(try await accessForm($0), at: .topics)) }
        routes.post("topics/:topic/access", askForAccess)
    }

    @Sendable private func showTopics(_ visit: Visit) async throws -> PageAnswer {
        let (search, team) = (visit.values["search"], visit.values.filled("team"))
        let start = max(0, Int(visit.values["from"]) ?? 0)
        let found = try await service.topics(search: search, tenant: team, from: start, atMost: Self.pageSize)
        let query = "/topics?search=\(search.formEncoded)&team=\((team ?? "").formEncoded)&from="
        let view = TopicsView(
            heading: team.map { "Topics of \($0)" } ?? "Topics",
            explanation: "What programs tell each other, in all teams.",
            topics: found.items.map(row),
            emptyTitle: search.isEmpty ? "There are no topics yet." : "Nothing is called “\(search)”.",
            emptyHint: search.isEmpty
                ? "A topic holds events of one kind, such as every paid order."
                : "Search finds words of names, descriptions and teams from their first letters on.",
            previous: start == 0 ? nil : "\(query)\(max(0, start - Self.pageSize))",
            following: found.next.map { "\(query)\($0)" })
        var page = PageView(view.heading, at: .topics, "topics", view)
        page.search = search
        return .page(page)
    }

    private func row(_ topic: OwnedTopic) -> TopicsView.Row {
        let owner = topic.tenant.isEmpty ? "no owner" : topic.tenant
        return TopicsView.Row(
            href: href(topic), topic: topic.name, about: topic.description,
            owner: topic.name.hasPrefix("\(owner).") ? nil : owner, tags: tags(topic))
    }

    /// The address of a topic's page. It names the environment unless that is the default one.
    func href(_ topic: OwnedTopic) -> String { href("/topics/\(topic.name)", in: topic.environment) }

    func href(_ path: String, in environment: String) -> String {
        environment == service.environments[0].name ? path : "\(path)?environment=\(environment.formEncoded)"
    }

    func tags(_ topic: OwnedTopic) -> [String] {
        tags(in: topic.environment) + (topic.classification.tag.map { [$0] } ?? [])
    }

    /// A tag with the environment's name, if the portal has more than one.
    func tags(in environment: String) -> [String] { service.environments.count > 1 ? [environment] : [] }
}

extension OwnedTopic.Classification {
    /// nil for the default classification, which gets no tag.
    fileprivate var tag: String? {
        switch self {
        case .open: "open"
        case .internal: nil
        case .confidential: "confidential"
        case .personal: "personal data"
        }
    }

    var meaning: String {
        switch self {
        case .open: "Open: it may leave the company"
        case .internal: "Internal: for everybody here"
        case .confidential: "Confidential: for those who need it"
        case .personal: "Personal data: about people, protected by law"
        }
    }
}
