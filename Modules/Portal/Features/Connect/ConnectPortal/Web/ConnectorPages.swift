// SPDX-License-Identifier: Apache-2.0

internal import ConnectModel
internal import PortalAPI
internal import PortalService
internal import PortalWeb
internal import Tenancy

/// The lists of connectors, and what all their pages share.
struct ConnectorPages: SubjectPages {
    private static let intro =
        "Connectors copy data between topics and other systems, in the team’s Kafka Connect worker."
    private static let guide = PagePath.manual(mentionedIn: "docs/guides/connectors.md").map {
        PageLink("Open the guide", $0)
    }

    let frame: PageFrame

    var routes: [PageRoute] {
        let lists: [PageRoute] = [
            .get(ConnectorPath.teams, showTeams),
            .get(ConnectorPath.list(of: ":team")) { list(of: try await team($0), $0) },
        ]
        return lists + detailPages + settingsPages + capturePages + workerPages
    }

    func team(_ visit: Visit) async throws -> TeamConnectors {
        try await service.connectors.team(visit.part("team"), in: visit.environment, for: visit.account)
    }

    func entry(_ visit: Visit) async throws -> ConnectorEntry {
        try await service.connectors.entry(
            visit.part("connector"), of: visit.part("team"), in: visit.environment, for: visit.account)
    }

    /// The connector that the address names, if the portal manages it.
    func connector(_ visit: Visit) async throws -> Connector {
        guard let connector = try await entry(visit).connector else {
            throw TenancyRefusal.conflict(
                .wrongState, "this connector was made directly on a worker, so change it there")
        }
        return connector
    }

    func href(of entry: ConnectorEntry) -> PagePath {
        href(ConnectorPath.page(entry.name, of: entry.tenant), in: entry.environment)
    }

    func href(of team: TeamConnectors) -> PagePath { href(ConnectorPath.list(of: team.tenant), in: team.environment) }

    /// A page that needs the worker. It does not wait for one that is known to be unreachable.
    func withWorker(_ heading: String, _ visit: Visit, _ show: (TeamConnectors) async throws -> PageView) async throws
        -> PageAnswer
    {
        let team = try await team(visit)
        guard team.role >= .developer else { throw TenancyRefusal.forbidden(needs: "the role developer in the team") }
        guard let obstacle = obstacle(of: team, visit) else { return .page(try await show(team)) }
        return .page(PageView(PageHead(heading: heading), at: .connectors, [obstacle]))
    }

    func additions(to page: CorePage, _ visit: Visit) async throws -> PageAdditions {
        if case .team(let team) = page {
            return PageAdditions(buttons: [PageLink("View connectors", ConnectorPath.list(of: team))])
        }
        guard case .application(let application) = page else { return PageAdditions() }
        // Only the worker gets a connector's key, and the application ends with the connector.
        let isManaged = try await service.connectors.connector(of: application) != nil
        return PageAdditions(panels: try await panel(of: application, visit).map { [$0] } ?? [], isManaged: isManaged)
    }

    /// The part of an application's page that names the connectors which it runs; nil if there are none.
    private func panel(of application: ClientApplication, _ visit: Visit) async throws -> Panel? {
        let entries = try await service.connectors.list(
            of: application.tenant, in: application.environment, for: visit.account)
        return table(of: entries.filter { [$0.worker, $0.connector?.user].contains(application.user) })
            .map { Panel(title: "Connectors", table: $0) }
    }

    @Sendable private func showTeams(_ visit: Visit) async throws -> PageAnswer {
        let query = ListQuery(visit, count: 25)
        let word = visit.values["search"].lowercased()
        let page = try await service.connectors.teams(
            matching: word, in: visit.environment, from: query.start, atMost: query.count, for: visit.account)
        if page.items.count == 1, word.isEmpty, query.start == 0 { return list(of: page.items[0], visit) }
        // An administrator's list begins with the teams that have a worker.
        let hasWorkers = page.items.contains { $0.worker != nil }
        let rows: [[TableView.Cell]] = page.items.map { team in
            let name = TableView.Cell(team.tenant, href: href(of: team))
            guard let worker = team.worker else {
                let form = href(ConnectorPath.worker(of: team.tenant), in: team.environment)
                let offer: TableView.Cell =
                    visit.account.isPlatformAdmin ? .init("Register a worker", href: form) : .init("none")
                return [name, offer] + (hasWorkers ? [.init("–"), .init("–")] : [])
            }
            let troubled = team.entries.count { $0.tone == .bad }
            return [
                name, .init("", tags: [worker.state.tag]), .init("\(team.entries.count)"),
                .init("\(troubled)", isWarning: troubled > 0),
            ]
        }
        let figures: [TableView.Column] = hasWorkers ? [.figure("Connectors"), .figure("Failing")] : []
        var list = ListView(
            query, columns: [.text("Team"), .text("Worker")] + figures, rows: rows, hasMore: page.next != nil,
            filters: [.text("search", "Team", visit.values)], empty: "No team matches.")
        if !hasWorkers, !rows.isEmpty, word.isEmpty, query.start == 0 {
            let step =
                visit.account.isPlatformAdmin
                ? "Deploy one as the guide shows, or register one that a team runs."
                : "Ask a platform administrator for one."
            let invitation = EmptyState(
                .connector, "Connectors need a worker", text: "\(Self.intro) \(step)", action: Self.guide)
            return .page(PageView(head("Connectors", visit), at: .connectors, [invitation, list]))
        }
        if word.isEmpty {
            list.emptyState = EmptyState(
                .connector, "Connectors belong to a team", text: Self.intro,
                action: PageLink("Join or create a team", TenantPath.list))
        }
        let remark = rows.isEmpty ? nil : Callout(Self.intro, link: Self.guide)
        return .page(PageView(head("Connectors", visit), at: .connectors, [list, remark]))
    }

    private func head(_ heading: String, _ visit: Visit) -> PageHead {
        let current = visit.environment ?? service.environments[0].name
        let tabs = service.environments.map {
            PageLink($0.name, href(visit.path, in: $0.name), isCurrent: $0.name == current)
        }
        return PageHead(
            heading: heading, buttons: [PageLink("Sinks and erasures", href(SinkPath.list, in: current))],
            tabs: tabs.count > 1 ? tabs : [])
    }

    private func list(of team: TeamConnectors, _ visit: Visit) -> PageAnswer {
        func link(_ label: String, _ path: (String) -> PagePath) -> PageLink {
            PageLink(label, href(path(team.tenant), in: team.environment))
        }
        var head = head("Connectors of \(team.tenant)", visit)
        if team.worker != nil { head.buttons.append(link("Worker", ConnectorPath.worker)) }
        if team.worker != nil, team.role >= .developer {
            head.buttons.append(link("Other connector", ConnectorPath.new))
            head.buttons.append(link("From MySQL") { ConnectorPath.capture(from: .mysql, in: $0) })
            head.mainAction = link("From PostgreSQL") { ConnectorPath.capture(from: .postgresql, in: $0) }
        }
        let invitation = EmptyState(
            .connector, "No connectors yet", text: Self.intro, action: head.mainAction ?? Self.guide)
        let panel = table(of: team.entries).map { Panel(title: "Sources and sinks", table: $0) }
        let parts = Stack([obstacle(of: team, visit), panel ?? invitation])
        return .page(PageView(head, at: .connectors, [Refreshing(id: "connectors", from: href(of: team), parts)]))
    }

    private func table(of entries: [ConnectorEntry]) -> TableView? {
        let rows: [[TableView.Cell]] = entries.map { entry in
            let isDirect = entry.connector == nil
            let place =
                isDirect ? "made directly on \(entry.worker ?? "the worker")" : entry.connector?.system?.description
            let notes =
                [entry.direction?.rawValue, place, entry.cause ?? entry.health.failure].compactMap(\.self)
                + entry.warnings.filter { $0 != entry.health.cause }
            return [
                .init(entry.name, note: notes.joined(separator: " · "), href: isDirect ? nil : href(of: entry)),
                .init("", tags: [entry.tag]),
            ]
        }
        return TableView(["Connector", "State"], rows: rows)
    }

    /// Why the team cannot change connectors now.
    func obstacle(of team: TeamConnectors, _ visit: Visit) -> Callout? {
        guard let worker = team.worker else {
            let link = PageLink("Register a worker", href(ConnectorPath.worker(of: team.tenant), in: team.environment))
            return Callout(
                "The team has no registered worker. A platform administrator can deploy one, or register one that the team runs.",
                .neutral, link: visit.account.isPlatformAdmin ? link : nil)
        }
        guard worker.state == .unreachable else { return nil }
        return Callout(
            "The worker is unreachable, so connectors cannot be changed now. \(Words.sentence(worker.cause ?? ""))",
            .bad)
    }
}

extension TeamConnectors {
    /// A form for a new connector must not replace an existing one.
    func requireUnused(_ name: String) throws {
        if entries.contains(where: { $0.connector?.name == name }) {
            throw TenancyRefusal.alreadyExists("connector", name: name)
        }
    }
}

extension ConnectorLoss {
    var checkbox: FormField { .checkbox(Self.field, "Accept the loss “\(name)”", isOn: false, help: text) }

    /// What a form with this checkbox accepts.
    func names(in values: FormValues) -> [String] { values.filled(Self.field) == nil ? [] : [name] }
}

extension ConnectorEntry {
    /// A connector whose tasks run is green only if it gets its work done.
    var tone: Tone { state == .running ? health.state.tone : state.tone }
    var tag: Tag { Tag((state == .running ? health.alarm?.rawValue : nil) ?? state.rawValue.lowercased(), tone) }
}

extension ConnectorState {
    var tag: Tag { Tag(rawValue.lowercased(), tone) }

    var tone: Tone {
        switch self {
        case .running: .good
        case .starting, .restarting, .unknown: .neutral
        case .paused, .stopped, .unassigned, .waiting: .warning
        case .failed, .unreachable, .missing: .bad
        }
    }
}
