// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import PortalWeb
internal import Primitives
internal import SubscriptionsModel
internal import Tenancy
internal import Text

// One subscription: its health, and what a team can do with it.
extension SubscriptionPages {
    var detailPages: [PageRoute] {
        [
            .get(SubscriptionPath.page(":subscription", of: ":team"), showSubscription),
            form("pause") { try await service.subscriptions.setPaused(true, $0, by: $1.account) },
            form("resume") { try await service.subscriptions.setPaused(false, $0, by: $1.account) },
            form("skip") { try await service.subscriptions.skip($1.values["record"], of: $0, by: $1.account) },
            form("accept-loss") {
                try await service.subscriptions.acceptLoss(named: $1.values["loss"], of: $0, by: $1.account)
            },
            form("edit") {
                let edit = SubscriptionEdit(url: $1.values["url"], region: $1.values.filled("region"))
                return try await service.subscriptions.edit($0, edit, by: $1.account)
            },
            .post(SubscriptionPath.step("secret")) { visit in
                secretPage(try await service.subscriptions.replaceSecret(of: address(visit), by: visit.account))
            },
            .post(SubscriptionPath.step("delete")) { visit in
                try visit.requireConfirmation(of: visit.part("subscription"))
                try await service.subscriptions.delete(address(visit), by: visit.account)
                return .seeOther(SubscriptionPath.list.with("environment", visit.environment), .deleted)
            },
        ]
    }

    private func form(
        _ step: String, _ act: @escaping @Sendable (SubscriptionAddress, Visit) async throws -> SubscriptionView
    ) -> PageRoute {
        .post(SubscriptionPath.step(step)) { .seeOther(href(of: try await act(address($0), $0)), .saved) }
    }

    private func address(_ visit: Visit) async throws -> SubscriptionAddress {
        try await service.subscriptions.address(
            visit.part("subscription"), of: visit.part("team"), in: visit.environment)
    }

    private func href(_ step: String, of view: SubscriptionView) -> PagePath {
        href(SubscriptionPath.step(step, of: view.name, in: view.tenant), in: view.environment)
    }

    @Sendable private func showSubscription(_ visit: Visit) async throws -> PageAnswer {
        let view = try await service.subscriptions.show(address(visit), for: visit.account)
        let role = try await service.tenants.role(of: visit.account, in: view.tenant) ?? .viewer
        let head = PageHead(
            heading: view.application, tags: [Tag("Subscription", icon: .sink)] + environmentTags(view.environment),
            note: "Team \(view.tenant) · from \(view.topic) to \(view.server)",
            mainAction: PageLink("Open the topic", href(TopicPath.page(view.topic), in: view.environment)))
        let trouble =
            view.health.cause == nil ? nil : Callout(view.health.text, view.health.state.tone, link: record(of: view))
        let live = Refreshing(
            id: "subscription", from: href(of: view), Stack([trouble, Tiles([state(of: view), lag(of: view)])]))
        let omissions = TableView(columns: [.text("Decision")], rows: view.omissions.reversed().map { [.init($0)] })
        let main = Stack([about(view), omissions.map { Panel(title: "Not delivered", table: $0) }])
        let side = Stack([role >= .developer ? actions(on: view, role: role, visit) : nil])
        var page = PageView(head, at: .subscriptions, [live, Stack([main, side], as: .two)])
        page.ancestors = [PageLink("Subscriptions", href(SubscriptionPath.list, in: view.environment))]
        return .page(page)
    }

    private func record(of view: SubscriptionView) -> PageLink? {
        guard let parts = view.failingRecord?.split(separator: "/").map(String.init), parts.count == 2 else {
            return nil
        }
        return PageLink(
            "See the record", href(RecordPath.page(of: view.topic, parts[0], parts[1]), in: view.environment))
    }

    private func state(of view: SubscriptionView) -> Fact {
        let meaning =
            switch view.health.state {
            case .healthy: "delivers records as they arrive"
            case .behind, .failing: "needs attention"
            case .paused: "continues where it was when you resume it"
            case .unknown: "starts by itself"
            }
        return Fact(
            fact: "State", figure: Words.capitalized(view.shownState), meaning: meaning,
            isWarning: view.health.alarm != nil)
    }

    private func lag(of view: SubscriptionView) -> Fact {
        guard let lag = view.lag else { return Fact(fact: "Lag", figure: "Unknown", meaning: "not measured yet") }
        return Fact(
            fact: "Lag", figure: Wording.count(lag, "record"),
            meaning: lag == 0 ? "up to date" : "\(Wording.duration(milliseconds: view.lagMilliseconds ?? 0)) behind")
    }

    private func about(_ view: SubscriptionView) -> Panel {
        func link(_ text: String, _ path: PagePath) -> TableView.Cell {
            .init(text, href: href(path, in: view.environment))
        }

        var facts: [(String, TableView.Cell)] = [
            ("Topic", link(view.topic, TopicPath.page(view.topic))),
            (view.url == nil ? "Server" : "URL", .init(view.url ?? view.server, isCode: true)),
            ("Application", link(view.application, ApplicationPath.page(view.application))),
        ]
        if let region = view.region { facts.append(("Region", .init(region))) }
        // The group and the sink exist once it has begun to read.
        if view.lag != nil {
            facts.append(("Consumer group", link(view.group, GroupPath.page(view.group))))
            facts.append(("Its copy", link("Erasures and residency", SinkPath.page(view.application))))
        }
        facts.append(("Changed", .init(Words.date(view.changedAt.timestamp), note: view.changedBy)))
        return Panel("About", [Properties(facts)])
    }

    private func actions(on view: SubscriptionView, role: TenantRole, _ visit: Visit) -> Panel {
        let csrf = visit.session.csrfToken
        let isPaused = view.health.state == .paused
        var buttons = [
            PostButton(
                csrf: csrf, label: isPaused ? "Resume" : "Pause", href: href(isPaused ? "resume" : "pause", of: view))
        ]
        if view.failingRecord != nil, !isPaused {
            buttons.append(PostButton(csrf: csrf, label: "Try again now", href: href("resume", of: view)))
        }
        let skip = view.failingRecord.map { record in
            ActionView(
                csrf: csrf, does: "Skip the record", consequence: "The receiver never gets record \(record).",
                button: "Skip record \(record)", href: href("skip", of: view), isDanger: true,
                fields: [.hidden("record", record)])
        }
        let acceptance = view.loss.map { loss in
            ActionView(
                csrf: csrf, does: "Accept the loss", consequence: "The subscription continues without those records.",
                button: "Accept the loss", href: href("accept-loss", of: view), isDanger: true,
                fields: [FormField(name: "loss", label: "Type \(loss.name) to confirm", isName: true)])
        }
        // An empty region stays with its server, and a filled one would follow the URL to another.
        let fields = [FormField(name: "url", label: "URL", value: view.url ?? "", isName: true, autocomplete: "off")]
        let edit = ActionView(
            csrf: csrf, does: "Change the URL", consequence: "The next record goes there, with the same secret.",
            button: "Save", href: href("edit", of: view),
            fields: fields + (visit.account.isPlatformAdmin ? [.region("")] : []))
        let secret = ActionView(
            csrf: csrf, does: "Replace the secret",
            consequence: "The present one ends at once. Requests that the receiver refuses meanwhile are repeated.",
            button: "Create the new secret", href: href("secret", of: view))
        let deletion = ActionView(
            csrf: csrf, does: "Delete the subscription",
            consequence: "Its position and its access end. Certificates of erasure keep naming it as a sink.",
            button: "Delete \(view.name)", href: href("delete", of: view), isDanger: true,
            fields: [.confirmation(of: view.name)])
        let isAdmin = role == .admin
        return Panel(
            "Actions",
            [ButtonRow(buttons: buttons), skip, isAdmin ? acceptance : nil, edit, secret, isAdmin ? deletion : nil])
    }
}
