// SPDX-License-Identifier: Apache-2.0

internal import ConnectModel
internal import PortalAPI
internal import PortalService
internal import PortalWeb
internal import Tenancy

// One connector: its state, its offsets, and what a team can do with it.
extension ConnectorPages {
    var detailPages: [PageRoute] {
        let pages: [PageRoute] = [
            .get(ConnectorPath.page(":connector", of: ":team"), showConnector),
            .get(ConnectorPath.step("offsets"), showOffsets),
            .post(ConnectorPath.step("reset")) { visit in
                try visit.requireConfirmation(of: visit.part("connector"))
                let entry = try await service.connectors.resetOffsets(
                    of: visit.part("connector"), of: visit.part("team"), in: visit.environment,
                    accepting: ConnectorLoss.unreadChanges.names(in: visit.values), by: visit.account)
                return .seeOther(href(of: entry), .sentToWorker)
            },
            .post(ConnectorPath.step("delete")) { visit in
                try visit.requireConfirmation(of: visit.part("connector"))
                try await service.connectors.delete(
                    visit.part("connector"), of: visit.part("team"), in: visit.environment,
                    isForced: visit.values.filled("force") != nil, by: visit.account)
                return .seeOther(href(of: try await team(visit)), .deleted)
            },
        ]
        return pages + ConnectorAction.allCases.map(route(for:))
    }

    private func route(for action: ConnectorAction) -> PageRoute {
        .post(ConnectorPath.step(action.rawValue)) { visit in
            let entry = try await service.connectors.perform(
                action, on: visit.part("connector"), of: visit.part("team"), in: visit.environment, by: visit.account)
            return .seeOther(href(of: entry), .sentToWorker)
        }
    }

    private func address(_ step: String, of connector: Connector) -> PagePath {
        href(ConnectorPath.step(step, of: connector.name, in: connector.tenant), in: connector.environment)
    }

    @Sendable private func showConnector(_ visit: Visit) async throws -> PageAnswer {
        let entry = try await entry(visit)
        let role = try await service.tenants.role(of: visit.account, in: entry.tenant) ?? .viewer
        let csrf = visit.session.csrfToken
        var head = PageHead(heading: entry.name, tags: environmentTags(entry.environment))
        let state = statePanel(of: entry, role: role, csrf: csrf)
        guard let connector = entry.connector else {
            head.intro = "It was made directly on \(entry.worker ?? "the worker"), so the portal only watches it."
            return .page(PageView(head, at: .connectors, [state, topicsPanel(of: entry)]))
        }
        let tables = try await service.captures.tables(of: connector)
        let system = connector.system?.description ?? "another system"
        head.intro =
            connector.direction == .source ? "It copies from \(system) to topics." : "It copies topics to \(system)."
        if role >= .developer {
            head.buttons = tables.isEmpty ? [] : [PageLink("Login and tables", address("database", of: connector))]
            head.buttons.append(PageLink("Edit settings", address("settings", of: connector)))
            head.buttons.append(PageLink("Offsets", address("offsets", of: connector)))
        }
        let flow = tables.isEmpty ? topicsPanel(of: entry) : tablesPanel(tables, in: entry.environment, csrf: csrf)
        let live = Refreshing(id: "connector", from: href(of: entry), everySeconds: 3, Stack([state, flow]))
        let settings = CodeBlock(connector.config.sorted(by: <).map { "\($0.key)=\($0.value)" }.joined(separator: "\n"))
        let main = Stack([live, Panel("Settings", text: "Only the worker has the secrets.", [settings])])
        let side = Stack([
            about(connector), role == .admin ? Panel("Reset or delete", actions(on: connector, csrf: csrf)) : nil,
        ])
        return .page(PageView(head, at: .connectors, [Stack([main, side], as: .two)]))
    }

    private func statePanel(of entry: ConnectorEntry, role: TenantRole, csrf: String) -> Panel {
        var states = [
            (
                "Connector",
                TableView.Cell("", note: entry.since.map { "changed \(TimeText($0).ago)" }, tags: [entry.tag])
            )
        ]
        for task in entry.tasks where entry.tasks.count > 1 {
            states.append(
                (
                    "Task \(task.id)",
                    .init("", note: task.cause == entry.cause ? nil : task.cause, tags: [task.state.tag])
                ))
        }
        let requests = entry.connector?.awaitsAccess == true ? PageLink("Requests", RequestPath.list) : nil
        var parts: [(any PageContent)?] = [
            Properties(states), entry.cause.map { Callout($0, entry.state.tone, link: requests) },
        ]
        if let remedy = entry.remedy {
            parts.append(Callout(remedy.advice))
            if !remedy.statements.isEmpty { parts.append(CodeBlock(remedy.statements.joined(separator: "\n"))) }
        }
        if entry.state == .running, entry.health.cause != nil { parts.append(Callout(entry.health.text, entry.tone)) }
        parts += entry.warnings.filter { $0 != entry.health.cause }.map { Callout($0, .warning) }
        guard let connector = entry.connector, role >= .developer else { return Panel("State", parts) }
        let actions: [ConnectorAction] =
            switch entry.state {
            case .waiting, .unreachable, .missing: []
            case .paused: [.resume, .stop]
            case .stopped: [.resume]
            case .failed: [.restart, .stop]
            case .running, .restarting, .unassigned, .starting, .unknown: [.pause, .stop, .restart]
            }
        let buttons = actions.map {
            PostButton(csrf: csrf, label: Words.capitalized($0.rawValue), href: address($0.rawValue, of: connector))
        }
        return Panel("State", parts + [buttons.isEmpty ? nil : ButtonRow(buttons: buttons)])
    }

    private func topicsPanel(of entry: ConnectorEntry) -> Panel {
        let rows: [[TableView.Cell]] = entry.topics.map {
            [.init($0, href: href(TopicPath.page($0), in: entry.environment))]
        }
        return Panel(
            title: "Topics", text: rows.isEmpty ? "The worker has reported none yet." : nil,
            table: TableView(columns: [.text("Topic")], rows: rows))
    }

    private func about(_ connector: Connector) -> Panel {
        func link(_ text: String, _ path: PagePath) -> TableView.Cell {
            .init(text, href: href(path, in: connector.environment))
        }
        var facts: [(String, TableView.Cell)] = [
            ("Plug-in", .init(PluginForm.title(of: connector.className))),
            ("Application", link(connector.user, ApplicationPath.page(connector.user))),
            ("Format", .init(connector.format.rawValue, note: "keys: \(connector.keyFormat.rawValue)")),
            ("Changed", .init(Words.date(connector.changedAt), note: connector.changedBy)),
        ]
        if let letters = connector.deadLetterTopic {
            facts.append(("Dead letters", link(letters, TopicPath.page(letters))))
            if !connector.awaitsAccess {
                facts.append(("Its copy", link("Erasures and residency", SinkPath.page(connector.user))))
            }
        }
        return Panel("About", [Properties(facts)])
    }

    private func actions(on connector: Connector, csrf: String) -> [ActionView] {
        var confirmation = FormField.confirmation(of: connector.name)
        confirmation.idPrefix = "reset-"
        let reset = ActionView(
            csrf: csrf, does: "Reset its offsets",
            consequence: connector.direction == .source
                ? "It reads its source from the beginning, so readers of its topics get the data a second time."
                : "It delivers all records that its topics still have a second time.",
            button: "Reset offsets", href: address("reset", of: connector), isDanger: true,
            fields: (connector.direction == .source ? [ConnectorLoss.unreadChanges.checkbox] : []) + [confirmation])
        let slot = "PostgreSQL keeps its log for the replication slot until you drop that slot, or the disk is full."
        let force = FormField.checkbox(
            "force", "Even if the worker is unreachable", isOn: false, help: "Its secrets then stay on the worker.")
        let deletion = ActionView(
            csrf: csrf, does: "Delete the connector",
            consequence: "Its key and its access end. Topics and the data that it has copied stay.",
            button: "Delete \(connector.name)", href: address("delete", of: connector), isDanger: true,
            affected: connector.product == .postgresql ? [slot] : [],
            fields: [force, .confirmation(of: connector.name)])
        return [reset, deletion]
    }

    @Sendable private func showOffsets(_ visit: Visit) async throws -> PageAnswer {
        let name = try await connector(visit).name
        return try await withWorker("Offsets", visit) { team in
            let found = try await service.connectors.offsets(
                of: name, of: team.tenant, in: team.environment, for: visit.account)
            func cell(_ values: [String: String]) -> TableView.Cell {
                .init(values.sorted(by: <).map { "\($0.key)=\($0.value)" }.joined(separator: ", "), isCode: true)
            }
            let table = TableView(
                columns: [.text("Partition"), .text("Offset")],
                rows: found.offsets.map { [cell($0.partition), cell($0.offset)] })
            let panel = Panel(
                title: "Where \(name) continues", text: table == nil ? "It has committed no offset yet." : nil,
                table: table)
            return PageView(PageHead(heading: "Offsets"), at: .connectors, [panel])
        }
    }
}
