// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import PortalWeb
internal import SubscriptionsModel
internal import Tenancy
internal import Text

/// The list of subscriptions, the form for a new one, and what all their pages share.
struct SubscriptionPages: SubjectPages {
    private static let intro = "A subscription posts the records of a topic to a URL, in order and at least once."

    let frame: PageFrame

    var routes: [PageRoute] {
        let pages: [PageRoute] = [
            .get(SubscriptionPath.list, showList),
            .get(SubscriptionPath.new) { .page(PageView(try await newForm($0), at: .subscriptions)) },
            .post(SubscriptionPath.new, create),
        ]
        return pages + detailPages
    }

    func href(of view: SubscriptionView) -> PagePath {
        href(SubscriptionPath.page(view.name, of: view.tenant), in: view.environment)
    }

    /// Only the portal has the key of a subscription's application, which ends with the subscription.
    func additions(to page: CorePage, _ visit: Visit) async throws -> PageAdditions {
        guard case .application(let application) = page, try await service.subscriptions.owns(application) else {
            return PageAdditions()
        }
        let path = href(SubscriptionPath.page(application.name, of: application.tenant), in: application.environment)
        let remark = Callout("A subscription reads as this application.", link: PageLink("Open the subscription", path))
        return PageAdditions(panels: [remark], isManaged: true)
    }

    /// The only page that ever shows a secret.
    func secretPage(_ shown: SubscriptionSecret) -> PageAnswer {
        let view = shown.subscription
        let head = PageHead(
            heading: "The secret of \(view.application)",
            mainAction: PageLink("Go to \(view.application)", href(of: view)))
        let warning = Callout("Your server checks the signatures with this secret. It is shown this once.", .warning)
        return .page(PageView(head, at: .subscriptions, [warning, CodeBlock(shown.secret)]))
    }

    @Sendable private func showList(_ visit: Visit) async throws -> PageAnswer {
        let environment = try service.environment(visit.environment).name
        let (query, search) = (ListQuery(visit), visit.values["search"])
        let found = try await service.subscriptions.list(
            in: environment, matching: search, from: query.start, atMost: query.count + 1, for: visit.account)
        let isEmpty = found.isEmpty && search.isEmpty && query.start == 0
        let rows: [[TableView.Cell]] = found.prefix(query.count).map { view in
            [
                .init(view.application, note: view.health.cause, href: href(of: view)),
                .init(view.topic, href: href(TopicPath.page(view.topic), in: environment)), .init(view.server),
                .init("", tags: [Tag(view.shownState, view.health.state.tone)]),
                .init(view.lag.map(Wording.grouped) ?? "–"),
            ]
        }
        var list = ListView(
            query, columns: [.text("Subscription"), .text("Topic"), .text("Server"), .text("State"), .figure("Lag")],
            rows: rows, hasMore: found.count > query.count,
            filters: isEmpty ? [] : [.text("search", "Name or topic", visit.values)],
            empty: "No subscription has such a name or topic.")
        if isEmpty { list.emptyState = EmptyState(.sink, "No subscriptions yet", text: Self.intro) }
        let tabs = service.environments.map {
            PageLink($0.name, href(SubscriptionPath.list, in: $0.name), isCurrent: $0.name == environment)
        }
        let head = PageHead(
            heading: "Subscriptions", note: visit.account.isPlatformAdmin ? "All teams" : "Your teams",
            mainAction: PageLink("Create subscription", href(SubscriptionPath.new, in: environment)),
            tabs: tabs.count > 1 ? tabs : [])
        return .page(PageView(head, at: .subscriptions, [list]))
    }

    private func newForm(_ visit: Visit) async throws -> FormView {
        let values = visit.values
        let teams = try await service.home.overview(for: visit.account).memberships.filter { $0.role >= .developer }
        var fields: [FormField] = [
            teams.isEmpty
                ? .name("team", "Team", values, help: "You need the role developer in it.")
                : .choice("team", "Team", values["team"], teams.map { ($0.tenant, $0.tenant) }),
            .name("name", "Name of the subscription", values, help: "For example alerts."),
            .name("topic", "Topic", values, help: "Its full name. The owner of another team’s topic gets a request."),
            .name("url", "URL", values, help: "It gets signed POST requests with JSON."),
            .name(
                "from", "Begin at", values,
                help: "“latest” by default, “earliest”, an age such as 2h, or a time in UTC.",
                isOptional: true),
        ]
        if visit.account.isPlatformAdmin { fields.append(.region(values["region"])) }
        if service.environments.count > 1 {
            let names = service.environments.map { ($0.name, $0.name) }
            fields.append(.choice("environment", "Cluster", visit.environment ?? names[0].0, names))
        }
        return FormView(
            heading: "Create subscription", intro: Self.intro, action: SubscriptionPath.new,
            csrf: visit.session.csrfToken, groups: [FormView.Group(fields: fields)],
            submit: "Create it and show its secret", cancelHref: SubscriptionPath.list)
    }

    @Sendable private func create(_ visit: Visit) async throws -> PageAnswer {
        try await submit(newForm(visit), at: .subscriptions) {
            let values = visit.values
            let new = NewSubscription(
                name: values["name"].lowercased(), topic: values["topic"], url: values["url"],
                from: values.filled("from"), region: values.filled("region"))
            return secretPage(
                try await service.subscriptions.create(
                    new, of: values["team"].lowercased(), in: visit.environment, by: visit.account))
        }
    }
}

extension FormField {
    static func region(_ value: String) -> FormField {
        FormField(
            name: "region", label: "Region of the server", value: value,
            help: "Only a topic with a residency needs it. Myelin cannot check it.", isOptional: true, isName: true)
    }
}
