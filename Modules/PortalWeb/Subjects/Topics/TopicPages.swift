// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Tenancy

struct TopicsView: PageContent {
    static let template = Template("topics", PackageResources.topics_mustache)

    struct Row: Sendable {
        let href: PagePath
        let topic, about: String
        /// nil where the topic's name begins with it.
        let owner: String?
        let tags: [String]
    }

    let heading, explanation: String
    let topics: [Row]
    let emptyTitle, emptyHint: String
    var previous: PagePath?
    var following: PagePath?
    let newHref = PagePath.newTopic
}

extension PortalPages {
    private static let pageSize = 50

    var topicPages: [PageRoute] {
        [
            .get(.topics, showTopics),
            .get(.newTopic) { .page(PageView(try await newTopicForm($0), at: .topics)) },
            .post(.newTopic, createTopic),
            .get(.topic(":topic"), showTopic),
            .get(.arrival(at: ":topic")) { .part(try await arrival(at: $0.part("topic"), $0)) },
            .get(.editTopic(":topic")) { .page(PageView(try await topicEditForm($0), at: .topics)) },
            .post(.editTopic(":topic"), editTopic),
            .post(.deleteTopic(":topic")) { visit in
                try await service.deleteTopic(try visit.part("topic"), in: visit.environment, by: visit.account)
                return .seeOther(.topics, .deleted)
            },
            .post(.owner(of: ":topic")) { visit in
                let topic = try await service.adoptTopic(
                    try visit.part("topic"), of: visit.values["team"], in: visit.environment, by: visit.account)
                return .seeOther(href(topic), .saved)
            },
            .get(.access(to: ":topic")) { .page(PageView(try await accessForm($0), at: .topics)) },
            .post(.access(to: ":topic"), askForAccess),
        ]
    }

    @Sendable private func showTopics(_ visit: Visit) async throws -> PageAnswer {
        let (search, team) = (visit.values["search"], visit.values.filled("team"))
        let start = max(0, Int(visit.values["from"]) ?? 0)
        let found = try await service.topics(search: search, tenant: team, from: start, atMost: Self.pageSize)
        let query = PagePath.topics.with("search", search).with("team", team ?? "")
        let view = TopicsView(
            heading: team.map { "Topics of \($0)" } ?? "Topics",
            explanation: "What programs tell each other, in all teams.",
            topics: found.items.map(row),
            emptyTitle: search.isEmpty ? "There are no topics yet." : "Nothing is called “\(search)”.",
            emptyHint: search.isEmpty
                ? "A topic holds events of one kind, such as every paid order."
                : "Search finds words of names, descriptions and teams from their first letters on.",
            previous: start == 0 ? nil : query.with("from", max(0, start - Self.pageSize)),
            following: found.next.map { query.with("from", $0) })
        var page = PageView(view.heading, at: .topics, view)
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
    func href(_ topic: OwnedTopic) -> PagePath { href(.topic(topic.name), in: topic.environment) }

    func tags(_ topic: OwnedTopic) -> [String] {
        tags(in: topic.environment) + (topic.classification == .internal ? [] : [topic.classification.tag])
    }

    /// A tag with the environment's name, if the portal has more than one.
    func tags(in environment: String) -> [String] { service.environments.count > 1 ? [environment] : [] }
}

extension OwnedTopic.Classification {
    var meaning: String {
        switch self {
        case .open: "Open: it may leave the company"
        case .internal: "Internal: for everybody here"
        case .confidential: "Confidential: for those who need it"
        case .personal: "Personal data: about people, protected by law"
        }
    }
}
