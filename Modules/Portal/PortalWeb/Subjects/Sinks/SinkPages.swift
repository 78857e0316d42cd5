// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Tenancy

/// The list of sinks, and the page on which a sink's team confirms erasures.
struct SinkPages: SubjectPages {
    let frame: PageFrame

    var routes: [PageRoute] {
        [
            .get(SinkPath.list, showSinks), .get(SinkPath.page(":sink"), showSink),
            .post(SinkPath.page(":sink"), confirm), .post(SinkPath.forget(":sink"), forget),
        ]
    }

    /// What the teams of an erasure's sinks have stated, for the erasure's page.
    static func panel(of sinks: [SinkErasureView]) -> Panel {
        let rows = sinks.map { each -> [TableView.Cell] in
            [
                .init(each.sink, note: each.systems.joined(separator: ", ")),
                .init(each.confirmedBy ?? "nobody yet", note: each.note, isWarning: each.confirmedBy == nil),
                .init(each.confirmedAt.map { TimeText($0.timestamp).exact } ?? "–"),
            ]
        }
        return Panel(
            title: "Sinks",
            text:
                "Each team erases the people in its own system. Myelin cannot check that, so the verdict does not change.",
            table: TableView(columns: ["Sink", "Confirmed by", "When"].map { .text($0) }, rows: rows))
    }

    @Sendable private func showSinks(_ visit: Visit) async throws -> PageAnswer {
        let list = ListQuery(visit)
        let page = try await service.sinks.list(
            in: visit.environment, from: list.start, atMost: list.count, for: visit.account)
        let rows = page.items.map { sink -> [TableView.Cell] in
            [
                .init(sink.name, note: sink.systems.last, href: href(SinkPath.page(sink.name), in: sink.environment)),
                .init(sink.standing, isWarning: !sink.refusals.isEmpty),
                .init("\(sink.openErasures.count)", isWarning: !sink.openErasures.isEmpty),
            ]
        }
        let panel = Panel(
            title: "Systems with records",
            text: rows.isEmpty ? "No sink connector or subscription of your teams has read a topic." : nil,
            table: TableView(columns: [.text("Sink"), .text("State"), .figure("Erasures to confirm")], rows: rows),
            link: page.next.map {
                PageLink("More", SinkPath.list.with("environment", visit.environment).with("from", $0))
            })
        let head = PageHead(
            heading: "Sinks", intro: "Where connectors and subscriptions have taken records, including deleted ones.")
        return .page(PageView(head, at: .topics, [panel]))
    }

    @Sendable private func showSink(_ visit: Visit) async throws -> PageAnswer {
        let (sink, role) = try await service.sinks.sink(visit.part("sink"), in: visit.environment, for: visit.account)
        let facts = Properties([
            ("State", .init(sink.standing)),
            ("Systems", .init(sink.systems.isEmpty ? "not known" : sink.systems.joined(separator: ", "))),
            ("Region of its worker", .init(sink.region ?? "none")),
            ("May have records of", .init(sink.topics.isEmpty ? "no topic" : sink.topics.joined(separator: ", "))),
        ])
        var parts: [(any PageContent)?] = sink.refusals.map { Callout("\($0).", .warning) }
        parts += [Panel("Sink", [facts]), erasures(of: sink, mayConfirm: role == .admin, visit)]
        if role == .admin, !sink.hasConnector { parts.append(forgetForm(sink, visit)) }
        let head = PageHead(heading: sink.name, tags: environmentTags(sink.environment))
        return .page(PageView(head, at: .topics, [Stack(parts)]))
    }

    private func erasures(of sink: SinkView, mayConfirm: Bool, _ visit: Visit) -> any PageContent {
        let title = "Erasures to confirm"
        guard !sink.openErasures.isEmpty else { return Panel(title: title, text: "None.") }
        guard mayConfirm else {
            let orders = sink.openErasures.map { "\($0.erasure) of \($0.topic)" }.joined(separator: ", ")
            return Panel(title: title, text: "An administrator of \(sink.tenant) has yet to confirm \(orders).")
        }
        let boxes = sink.openErasures.map {
            FormField.checkbox(
                $0.field, "\($0.erasure) of \($0.topic)", isOn: visit.values.filled($0.field) != nil,
                help: "Certified \(TimeText($0.since.timestamp).ago).")
        }
        let note = FormField.text("note", "Note", visit.values, help: "Such as a ticket. Do not include personal data.")
        var form = FormView(
            heading: title,
            intro:
                "Ask the topic’s owner who the people are, and erase them in your system. Your name then appears beside the certificate.",
            action: href(SinkPath.page(sink.name), in: sink.environment), csrf: visit.session.csrfToken,
            groups: [.init(fields: boxes + [note])], submit: "Confirm that they are erased")
        form.isPart = true
        return form
    }

    private func forgetForm(_ sink: SinkView, _ visit: Visit) -> FormView {
        var form = FormView(
            heading: "Forget this sink",
            intro:
                "First delete all that it has written. Certificates then no longer name it, and the topics’ owners are told.",
            action: href(SinkPath.forget(sink.name), in: sink.environment), csrf: visit.session.csrfToken,
            groups: [.init(fields: [.confirmation(of: sink.name)])], submit: "Its records are deleted")
        form.isPart = true
        return form
    }

    @Sendable private func confirm(_ visit: Visit) async throws -> PageAnswer {
        let sink = try await service.sinks.sink(visit.part("sink"), in: visit.environment, for: visit.account).view
        let orders = sink.openErasures.filter { visit.values.filled($0.field) != nil }.map(\.erasure)
        let statement = SinkConfirmation(erasures: orders, note: visit.values.filled("note"))
        try await service.sinks.confirm(statement, of: sink.name, in: sink.environment, by: visit.account)
        return .seeOther(href(SinkPath.page(sink.name), in: sink.environment), .saved)
    }

    @Sendable private func forget(_ visit: Visit) async throws -> PageAnswer {
        let name = try visit.part("sink")
        try visit.requireConfirmation(of: name)
        try await service.sinks.forget(name, in: visit.environment, by: visit.account)
        return .seeOther(SinkPath.list.with("environment", visit.environment), .saved)
    }
}

extension SinkErasureView {
    /// The name of its checkbox.
    fileprivate var field: String { "erasure-\(erasure)" }
}
