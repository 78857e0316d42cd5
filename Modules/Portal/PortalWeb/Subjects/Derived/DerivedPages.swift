// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Tenancy
internal import Text

/// The list of derived topics, and what all their pages share.
struct DerivedPages: SubjectPages {
    let frame: PageFrame

    var routes: [PageRoute] { [.get(DerivedPath.list, showList)] + editorPages + detailPages }

    /// The derived topic that the address names.
    func derived(_ visit: Visit) async throws -> DerivedTopicView {
        try await service.derived.show(
            visit.part("derived"), of: visit.part("team"), in: visit.environment, for: visit.account)
    }

    func href(of derived: DerivedTopicView) -> PagePath {
        href(DerivedPath.page(derived.name, of: derived.tenant), in: derived.environment)
    }

    func address(_ step: String, of derived: DerivedTopicView) -> PagePath {
        href(DerivedPath.step(step, of: derived.name, in: derived.tenant), in: derived.environment)
    }

    func listLink(in environment: String) -> PageLink {
        PageLink("Derived topics", href(DerivedPath.list, in: environment))
    }

    /// The part of a topic's page that leads its team to the query which writes it; nil for any other topic.
    func origin(of view: TopicView, for account: Account) async throws -> Callout? {
        guard view.role != nil, let derived = try await service.derived.writer(of: view.topic, for: account) else {
            return nil
        }
        let inputs = derived.inputs.joined(separator: ", ")
        let sentence =
            switch view.topic.name {
            case derived.topic: "A query derives this topic from \(inputs). The query is \(derived.shownState)."
            case derived.deadLetterTopic:
                "This topic has the records of \(inputs) on which the query of \(derived.topic) has failed."
            default: "The query of \(derived.topic) keeps the states of its groups in this topic."
            }
        let tone = derived.tone == .good ? .neutral : derived.tone
        return Callout(sentence, tone, link: PageLink("Open the query", href(of: derived)))
    }

    @Sendable private func showList(_ visit: Visit) async throws -> PageAnswer {
        let environment = try service.environment(visit.environment).name
        let query = ListQuery(visit)
        let search = visit.values["search"]
        let found = try await service.derived.list(
            in: environment, matching: search, from: query.start, atMost: query.count + 1, for: visit.account)
        let isEmpty = found.isEmpty && search.isEmpty && query.start == 0
        let rows: [[TableView.Cell]] = found.prefix(query.count).map { derived in
            [
                .init(derived.topic, note: derived.cause, href: href(of: derived)),
                .init(
                    derived.input,
                    note: derived.inputs.count > 1 ? "and \(derived.inputs.dropFirst().joined(separator: ", "))" : nil,
                    href: href(TopicPath.page(derived.input), in: environment)),
                .init("", tags: [Tag(derived.shownState, derived.tone)]),
                .init(derived.lag.map(Wording.grouped) ?? "–"),
                .init(rateOf: service.topics.recentActivity(of: derived.topic, in: environment)),
            ]
        }
        var list = ListView(
            query,
            columns: [
                .text("Derived topic"), .text("Input"), .text("State"), .figure("Lag"),
                .figure(TopicActivity.rateCaption),
            ],
            rows: rows,
            hasMore: found.count > query.count,
            filters: isEmpty ? [] : [.text("search", "Name or input", visit.values)],
            empty: "No derived topic has such a name or input.")
        if isEmpty {
            list.emptyState = EmptyState(
                .derived, "No derived topics yet",
                text: "A derived topic has the rows of a SQL query that keeps running, such as a filter or a total.")
        }
        let tabs = service.environments.map {
            PageLink($0.name, href(DerivedPath.list, in: $0.name), isCurrent: $0.name == environment)
        }
        let head = PageHead(
            heading: "Derived topics", note: visit.account.isPlatformAdmin ? "All teams" : "Your teams",
            mainAction: PageLink("Create derived topic", href(DerivedPath.new, in: environment)),
            tabs: tabs.count > 1 ? tabs : [])
        return .page(PageView(head, at: .derived, [list]))
    }
}

extension DerivedTopicView {
    var tone: Tone {
        switch state {
        case .running: health?.state.tone ?? .good
        case .starting: .neutral
        case .paused, .held: .warning
        case .stopped: .bad
        }
    }
}
