// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Tenancy
internal import Text

// Moves a group's offsets in two steps: the form shows what would change, and a button below that does it. While the
// group has members, the preview waits for them to leave.
extension GroupPages {
    var replayPages: [PageRoute] {
        [
            .get(GroupPath.replay(of: ":group"), showReplay), .post(GroupPath.replay(of: ":group"), replay),
            .get(GroupPath.deadLetter(of: ":group")) { try await moveToDeadLetters($0, isPreview: true) },
            .post(GroupPath.deadLetter(of: ":group")) { try await moveToDeadLetters($0, isPreview: $0.isPreview) },
        ]
    }

    static let previewPart = "reset-preview"

    /// An address with a target shows its preview, so that a link can propose a reset, and the script can ask again.
    @Sendable private func showReplay(_ visit: Visit) async throws -> PageAnswer {
        guard visit.values.filled("to") == nil else { return try await answer(visit, isPreview: true) }
        let group = try await service.groups.editableGroup(
            try visit.groupName(), in: visit.environment, by: visit.account)
        return page(replaying: group, form(replaying: group, to: "yesterday", visit))
    }

    @Sendable private func replay(_ visit: Visit) async throws -> PageAnswer {
        try await answer(visit, isPreview: visit.isPreview)
    }

    private func answer(_ visit: Visit, isPreview: Bool) async throws -> PageAnswer {
        let group = try await service.groups.editableGroup(
            try visit.groupName(), in: visit.environment, by: visit.account)
        var form = form(replaying: group, to: visit.values["to"], visit)
        do {
            let replay = try await onceStopped(waits: !isPreview) {
                try await service.groups.reset(
                    group: group.name, try NewOffsets(visit.values, isDryRun: isPreview),
                    origin: visit.values.filled("origin"), in: group.environment, by: visit.account)
            }
            guard isPreview else {
                return .seeOther(href(GroupPath.page(group.name), in: group.environment).with("moved", 1))
            }
            let preview = preview(of: replay, for: group, visit)
            return page(replaying: group, form, Refreshing(id: Self.previewPart, from: nil, preview))
        } catch let refusal as TenancyRefusal {
            if visit.refreshedPart == nil { RequestTrail.note { $0.refusal = refusal } }
            switch refusal {
            case .conflict(.hasMembers, _):
                let again = address(resetting: group, to: visit.values["to"], visit)
                return page(replaying: group, form, waiting(for: group, at: again))
            case .invalid("selection", let message, _): form.note(message, at: "partitions")
            default: form.note(refusal)
            }
            guard visit.refreshedPart != nil else { return page(replaying: group, form) }
            return Self.part(refusing: refusal)
        }
    }

    /// Repeats a confirmed change for some seconds while the group has members. A consumer that crashes on a record and
    /// restarts is often back between the preview and the click.
    func onceStopped<Value>(waits: Bool, _ change: () async throws -> Value) async throws -> Value {
        let deadline = service.clock.end(of: .call)
        while true {
            do {
                return try await change()
            } catch TenancyRefusal.conflict(.hasMembers, _) where waits && service.clock.uptime < deadline {
                try await service.clock.sleep(for: .milliseconds(250))
            }
        }
    }

    /// The script replaces only the preview, so a refusal has to stand there.
    static func part(refusing refusal: TenancyRefusal) -> PageAnswer {
        let reason = Words.sentence(Problem(refusal)?.details.detail ?? "the change is refused")
        return .part(Refreshing(id: previewPart, from: nil, Panel("What changes", [Callout(reason, .bad)])))
    }

    /// The address of this page with the reset that the visitor has asked for.
    private func address(resetting group: GroupStatus, to target: String, _ visit: Visit) -> PagePath {
        ["topic", "partitions", "from"].reduce(href(GroupPath.replay(of: group.name), in: group.environment)) {
            $0.with($1, visit.values.filled($1))
        }.with("to", target)
    }

    /// - Parameter again: The preview that the page asks for until the group has no members.
    func waiting(for group: GroupStatus, at again: PagePath) -> Refreshing {
        let sentence =
            "Nothing has changed yet. Stop the group’s consumers now. This page waits until they have left, and then "
            + "shows what changes. A consumer that was killed, or a static member, leaves when its session ends."
        let rows = group.members.map { [TableView.Cell($0.clientID, note: $0.id), TableView.Cell($0.host)] }
        let parts: [(any PageContent)?] = [Callout(sentence, .warning), TableView(["Client", "Host"], rows: rows)]
        return Refreshing(
            id: Self.previewPart, from: again, everySeconds: 2,
            Panel("Waiting for the consumers to stop", link: PageLink("Look again", again), parts))
    }

    private func page(replaying group: GroupStatus, _ form: FormView, _ preview: Refreshing? = nil) -> PageAnswer {
        let head = PageHead(
            heading: "Replay \(group.name)",
            intro:
                "This moves the group’s offsets, so that its consumers continue from there. No other group is affected."
        )
        let running = "Stop its consumers first: it has \(Wording.count(group.members.count, "member"))."
        let warning = group.members.isEmpty || form.problem != nil || preview != nil ? nil : Callout(running, .warning)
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
            .name(
                "partitions", "Partitions", visit.values, help: "For example 2, or 0,2-5. Empty means all.",
                isOptional: true),
            FormField(
                name: "to", label: "Read from", value: target,
                help: "“yesterday”, an age such as 2h, a time such as 2027-12-31 18:00 (UTC), or an offset. +1 skips "
                    + "one record, and -100 repeats a hundred. “earliest” reads all records again, and “latest” skips "
                    + "all that wait.", isName: true, autocomplete: "off"),
        ]
        return FormView(
            heading: "", action: href(GroupPath.replay(of: group.name), in: group.environment),
            csrf: visit.session.csrfToken,
            groups: [.init(fields: fields)], submit: "Show what changes",
            cancelHref: href(GroupPath.page(group.name), in: group.environment), isPart: true)
    }

    private func preview(of replay: Replay, for group: GroupStatus, _ visit: Visit) -> Panel {
        let ends = ["earliest": "the beginning", "latest": "the end"]
        let start = replay.time.map { TimeText($0).exact } ?? ends[replay.target] ?? "there"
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
        let target = address(resetting: group, to: replay.target, visit).with("origin", replay.origin)
        let parts: [(any PageContent)?] = [
            Callout(effect, replay.skippedCount > 0 ? .warning : .neutral),
            TableView(["Topic", "Partition", "Committed", "Afterwards", "Records"], rows: rows),
            PostButton(csrf: visit.session.csrfToken, label: "Move the offsets", href: target, style: ""),
        ]
        return Panel("What changes", parts)
    }
}

extension NewOffsets {
    fileprivate init(_ values: FormValues, isDryRun: Bool) throws {
        var choice = Choice(topic: values["topic"])
        if let text = values.filled("partitions") {
            choice.partitions = TypedPartitions.read(
                text.filter { !$0.isWhitespace }, countMax: GroupService.resetPartitionCountMax)
            guard choice.partitions != nil else {
                throw TenancyRefusal.invalid(field: "partitions", "has to be a list such as 0,2-5", validValue: "")
            }
        }
        if let text = values.filled("from") {
            choice.from = Int64(text)
            guard choice.from != nil else {
                throw TenancyRefusal.invalid(field: "from", "the address has no valid offset", validValue: "")
            }
        }
        guard choice.partitions != nil || choice.from != nil else {
            self.init(topic: values.filled("topic"), selection: nil, to: values["to"], dryRun: isDryRun)
            return
        }
        guard !choice.topic.isEmpty else {
            throw TenancyRefusal.invalid(field: "topic", "choose the topic of these partitions", validValue: "")
        }
        self.init(selection: [choice], to: values["to"], dryRun: isDryRun)
    }
}
