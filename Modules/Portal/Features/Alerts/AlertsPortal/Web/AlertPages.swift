// SPDX-License-Identifier: Apache-2.0

internal import AlertsModel
internal import PortalAPI
internal import PortalService
internal import PortalWeb
internal import Primitives
internal import Tenancy
internal import Text

/// The list of alert rules, the page of each, and the buttons that other pages get.
struct AlertPages: SubjectPages {
    static let intro =
        "An alert rule tells your team when a consumer group lags, a topic falls silent, an application is refused "
        + "or dead letters arrive."

    let frame: PageFrame

    var routes: [PageRoute] {
        [.get(AlertPath.list, showList)] + forms + [.get(AlertPath.page(":alert", of: ":team"), showRule)]
    }

    func additions(to page: CorePage, _ visit: Visit) async throws -> PageAdditions {
        func button(_ measure: AlertMeasure, _ target: String, team: String?, in environment: String) -> PageAdditions {
            let form = href(AlertPath.new, in: environment).with("measure", measure.rawValue).with("target", target)
            return PageAdditions(buttons: [PageLink("Create alert", form.with("team", team), icon: .bell)])
        }

        switch page {
        case .group(let group) where group.role != .viewer:
            return button(
                .lag, group.status.name, team: group.role == nil ? nil : group.tenant, in: group.status.environment)
        case .topicHead(let view) where !view.topic.tenant.isEmpty:
            let topic = view.topic
            let granted = view.ownAccess.first { $0.person == nil }.map { String($0.application.prefix { $0 != "." }) }
            guard let team = view.role ?? .viewer >= .developer ? topic.tenant : granted else { break }
            let measure: AlertMeasure = DeadLetter.isUsualName(topic.name) ? .deadLetters : .silence
            return button(measure, topic.name, team: team, in: topic.environment)
        case .application(let application):
            let team = application.tenant
            guard try await service.tenants.role(of: visit.account, in: team) ?? .viewer >= .developer else { break }
            return button(.refusals, application.user, team: team, in: application.environment)
        default: break
        }
        return PageAdditions()
    }

    func href(of view: AlertView) -> PagePath { href(AlertPath.page(view.name, of: view.tenant), in: view.environment) }

    func address(_ visit: Visit) throws -> AlertAddress {
        try service.alerts.address(visit.part("alert"), of: visit.part("team"), in: visit.environment)
    }

    private func targetHref(of view: AlertView) -> PagePath? {
        view.state == .unknown ? nil : href(AlertPath.target(view.target, of: view.measure), in: view.environment)
    }

    @Sendable private func showList(_ visit: Visit) async throws -> PageAnswer {
        let (environment, query) = (try service.environment(visit.environment).name, ListQuery(visit))
        let all = try await service.alerts.rules(of: nil, in: environment, for: visit.account)
        let ordered = all.filter { $0.status.firingSince != nil } + all.filter { $0.status.firingSince == nil }
        let views = try await service.alerts.views(of: Array(ordered.dropFirst(query.start).prefix(query.count)))
        let rows: [[TableView.Cell]] = views.map { view in
            [
                .init(view.fullName, note: view.problem, href: href(of: view)), .init("", tags: [view.stateTag]),
                .init(view.measure.label), .init(view.target, href: targetHref(of: view)), .init(view.threshold),
                .init(view.value.map(view.measure.words) ?? "–"), .init(view.destination),
            ]
        }
        let columns: [TableView.Column] = [
            .text("Rule"), .text("State"), .text("Measure"), .text("Watches"), .figure("Threshold"), .figure("Now"),
            .text("Tells"),
        ]
        var list = ListView(query, columns: columns, rows: rows, total: all.count, empty: "No further alert rules.")
        let create = PageLink("Create alert", href(AlertPath.new, in: environment), icon: .plus)
        if all.isEmpty { list.emptyState = EmptyState(.bell, "No alert rules yet", text: Self.intro, action: create) }
        let tabs = service.environments.map {
            PageLink($0.name, href(AlertPath.list, in: $0.name), isCurrent: $0.name == environment)
        }
        let head = PageHead(
            heading: "Alerts", note: visit.account.isPlatformAdmin ? "All teams" : "Your teams",
            mainAction: all.isEmpty ? nil : create, tabs: tabs.count > 1 ? tabs : [])
        return .page(PageView(head, at: .alerts, [list]))
    }

    @Sendable private func showRule(_ visit: Visit) async throws -> PageAnswer {
        let view = try await service.alerts.show(address(visit), for: visit.account)
        let role = try await service.tenants.role(of: visit.account, in: view.tenant) ?? .viewer
        let head = PageHead(
            heading: view.fullName, tags: [Tag("Alert rule", icon: .bell)] + environmentTags(view.environment),
            note: "Changed by \(view.changedBy) on \(Words.date(view.changedAt.timestamp))",
            mainAction: targetHref(of: view).map { PageLink("Open the \(view.measure.targetNoun)", $0) },
            intro:
                "It fires when \(view.condition)\(view.duration == "0s" ? "" : ", and that lasts for \(view.duration)")."
        )
        let since = view.firingSince.map { "since \(TimeText($0.timestamp).exact)" }
        let facts = [
            Fact(
                fact: "State", figure: view.stateTag.word, meaning: since ?? "tells \(view.destination)",
                isWarning: view.state == .firing),
            Fact(
                fact: view.measure.label, figure: view.value.map(view.measure.words) ?? "–",
                meaning: "threshold: \(view.threshold)"),
        ]
        let live = Refreshing(
            id: "alert", from: href(of: view), Stack([view.problem.map { Callout($0, .warning) }, Tiles(facts)]))
        var parts: [(any PageContent)?] = [live]
        if role >= .developer {
            let deletion = ActionView(
                csrf: visit.session.csrfToken, does: "Delete the rule",
                consequence: "If it is firing, it tells that its alert has ended.", button: "Delete \(view.name)",
                href: href(AlertPath.delete(view.name, of: view.tenant), in: view.environment), isDanger: true)
            parts += [try await editForm(of: view, visit), deletion]
        }
        var page = PageView(head, at: .alerts, parts)
        page.ancestors = [PageLink("Alerts", href(AlertPath.list, in: view.environment))]
        return .page(page)
    }
}

extension AlertView {
    fileprivate var destination: String { webhook.map { "webhook \($0)" } ?? "the team" }

    fileprivate var stateTag: Tag {
        switch state {
        case .ok: Tag("OK", .good)
        case .pending: Tag("Pending", .warning)
        case .firing: Tag("Firing", .bad)
        case .unknown: Tag("Unknown", .warning)
        }
    }
}

extension AlertMeasure {
    var label: String {
        switch self {
        case .lag: "Lag in time"
        case .lagRecords: "Lag in records"
        case .silence: "Silence"
        case .refusals: "Refusals"
        case .deadLetters: "Dead letters"
        }
    }
}
