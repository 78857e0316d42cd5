// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Tenancy
internal import Text

// Moves a group's offsets in two steps: the form shows what would change, and a button below that does it.
extension GroupPages {
    var replayPages: [PageRoute] {
        [.get(GroupPath.replay(of: ":group"), showReplay), .post(GroupPath.replay(of: ":group"), replay)]
    }

    @Sendable private func showReplay(_ visit: Visit) async throws -> PageAnswer {
        let group = try await service.groups.editableGroup(
            try visit.groupName(), in: visit.environment, by: visit.account)
        return page(replaying: group, form(replaying: group, to: "yesterday", visit))
    }

    @Sendable private func replay(_ visit: Visit) async throws -> PageAnswer {
        let group = try await service.groups.editableGroup(
            try visit.groupName(), in: visit.environment, by: visit.account)
        var form = form(replaying: group, to: visit.values["to"], visit)
        do {
            let replay = try await service.groups.reset(
                group: group.name, topic: visit.values.filled("topic"), to: visit.values["to"],
                isDryRun: visit.isPreview,
                in: group.environment, by: visit.account)
            guard visit.isPreview else {
                return .seeOther(href(GroupPath.page(group.name), in: group.environment).with("moved", 1))
            }
            return page(replaying: group, form, preview(of: replay, for: group, visit))
        } catch let refusal as TenancyRefusal {
            RequestTrail.note { $0.refusal = refusal }
            form.note(refusal)
            return page(replaying: group, form)
        }
    }

    private func page(replaying group: GroupStatus, _ form: FormView, _ preview: Panel? = nil) -> PageAnswer {
        let head = PageHead(
            heading: "Replay \(group.name)",
            intro:
                "This moves the group’s offsets, so that its consumers continue from there. No other group is affected."
        )
        let running = "Stop its consumers first: it has \(Wording.count(group.members.count, "member"))."
        let warning = group.members.isEmpty || form.problem != nil ? nil : Callout(running, .warning)
        var page = PageView(head, at: .groups, [warning, Stack([form, preview], as: .columns)])
        page.tab = "Replay"
        return .page(page)
    }

    private func form(replaying group: GroupStatus, to target: String, _ visit: Visit) -> FormView {
        let topics = group.topics.map { ($0.name, $0.name) }
        let fields: [FormField] = [
            .hidden("preview", "1"),
            .choice(
                "topic", "Topic", visit.values["topic"], (topics.count == 1 ? [] : [("", "All its topics")]) + topics),
            FormField(
                name: "to", label: "Read from", value: target,
                help: "“yesterday”, an age such as 2h, or a time such as 2027-12-31 18:00 (UTC). “earliest” reads "
                    + "all records again, and “latest” skips all that wait.", isName: true, autocomplete: "off"),
        ]
        return FormView(
            heading: "", action: href(GroupPath.replay(of: group.name), in: group.environment),
            csrf: visit.session.csrfToken,
            groups: [.init(fields: fields)], submit: "Show what changes",
            cancelHref: href(GroupPath.page(group.name), in: group.environment), isPart: true)
    }

    private func preview(of replay: Replay, for group: GroupStatus, _ visit: Visit) -> Panel {
        let start = replay.time.map { TimeText($0).exact } ?? (replay.target == "latest" ? "the end" : "the beginning")
        let effects = [
            replay.repeatedCount > 0 ? "reads \(Wording.count(replay.repeatedCount, "record")) again" : nil,
            replay.skippedCount > 0 ? "skips \(Wording.count(replay.skippedCount, "record"))" : nil,
        ].compactMap(\.self)
        let effect =
            "Going on from \(start), the group "
            + (effects.isEmpty ? "neither repeats nor skips a record." : "\(effects.joined(separator: " and ")).")
        let rows = replay.moves.map { move -> [TableView.Cell] in
            let distance = move.distance
            let change =
                distance == 0
                ? "–" : "\(Wording.grouped(Int64(clamping: distance.magnitude))) \(distance < 0 ? "again" : "skipped")"
            return [
                .init(move.topic), .init("\(move.partition)"), .init(move.from.map { "\($0)" } ?? "nothing"),
                .init("\(move.to)"), .init(change, isWarning: distance > 0),
            ]
        }
        // The button carries the time that was shown, since "2h" means another one a moment later.
        let target = href(GroupPath.replay(of: group.name), in: group.environment)
            .with("topic", visit.values.filled("topic")).with("to", replay.target)
        let parts: [(any PageContent)?] = [
            Callout(effect, replay.skippedCount > 0 ? .warning : .neutral),
            TableView(["Topic", "Partition", "Committed", "Afterwards", "Records"], rows: rows),
            PostButton(csrf: visit.session.csrfToken, label: "Move the offsets", href: target, style: ""),
        ]
        return Panel("What changes", parts)
    }
}
