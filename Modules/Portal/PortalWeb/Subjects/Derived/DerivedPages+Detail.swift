// SPDX-License-Identifier: Apache-2.0

internal import Ledger
internal import PortalAPI
internal import PortalService
internal import Primitives
internal import Tenancy
internal import Text

// One derived topic: its state, its query, and what a team can do with it.
extension DerivedPages {
    /// The page counts dead letters by reading them, every few seconds.
    private static let deadLetterCountMax = 1_000

    var detailPages: [PageRoute] {
        [
            .get(DerivedPath.page(":derived", of: ":team"), showDerived),
            .post(DerivedPath.step("pause")) { try await setPaused(true, $0) },
            .post(DerivedPath.step("resume")) { try await setPaused(false, $0) },
            .post(DerivedPath.step("replay"), replay),
            .post(DerivedPath.step("accept-loss"), acceptLoss),
            .post(DerivedPath.step("delete"), delete),
        ]
    }

    private func setPaused(_ isPaused: Bool, _ visit: Visit) async throws -> PageAnswer {
        let derived = try await service.derived.setPaused(
            isPaused, visit.part("derived"), of: visit.part("team"), in: visit.environment, by: visit.account)
        return .seeOther(href(of: derived))
    }

    @Sendable private func replay(_ visit: Visit) async throws -> PageAnswer {
        try visit.requireConfirmation(of: visit.part("derived"))
        let derived = try await service.derived.replay(
            visit.part("derived"),
            DerivedReplay(from: visit.values.filled("from"), acceptLoss: visit.values.filled("acceptLoss")),
            of: visit.part("team"),
            in: visit.environment, by: visit.account)
        return .seeOther(href(of: derived), .saved)
    }

    @Sendable private func acceptLoss(_ visit: Visit) async throws -> PageAnswer {
        let derived = try await service.derived.acceptLoss(
            named: visit.values["loss"], for: visit.part("derived"), of: visit.part("team"), in: visit.environment,
            by: visit.account)
        return .seeOther(href(of: derived), .saved)
    }

    @Sendable private func delete(_ visit: Visit) async throws -> PageAnswer {
        try visit.requireConfirmation(of: visit.part("derived"))
        try await service.derived.delete(
            visit.part("derived"), of: visit.part("team"), in: visit.environment, by: visit.account)
        return .seeOther(DerivedPath.list.with("environment", visit.environment), .deleted)
    }

    @Sendable private func showDerived(_ visit: Visit) async throws -> PageAnswer {
        let derived = try await derived(visit)
        let showsGroups = derived.aggregate != nil && (visit.refreshedPart ?? Self.groupsPart) == Self.groupsPart
        let groups = showsGroups ? await changedGroups(of: derived, visit) : nil
        if showsGroups, visit.refreshedPart != nil { return .part(part(showing: groups, of: derived)) }
        let role = try await service.tenants.role(of: visit.account, in: derived.tenant) ?? .viewer
        let csrf = visit.session.csrfToken
        var head = PageHead(
            heading: derived.topic, tags: [Tag("Derived topic", icon: .derived)] + environmentTags(derived.environment),
            note: "Team \(derived.tenant) · from \(derived.inputs.joined(separator: ", "))",
            buttons: [PageLink("Lineage", href(LineagePath.page(of: derived.topic), in: derived.environment))],
            mainAction: PageLink("Records", href(RecordPath.list(of: derived.topic), in: derived.environment)))
        if role >= .developer { head.buttons.append(PageLink("Change the query", address("edit", of: derived))) }
        let trouble = derived.health?.remedy == nil ? derived.cause : derived.health?.text
        var live: [(any PageContent)?] = [trouble.map { Callout($0, derived.tone) }]
        live += derived.warnings.map { Callout($0, .warning) }
        let letters = await deadLetters(of: derived, visit)
        live.append(lastError(among: letters, derived))
        let rate = Fact(rateOf: service.topics.recentActivity(of: derived.topic, in: derived.environment))
        var facts = [state(of: derived), rate, lag(of: derived), count(of: letters, derived), cost(of: derived)]
        if let aggregate = derived.aggregate { facts.insert(count(ofGroupsIn: aggregate), at: 1) }
        live.append(Tiles(facts))
        let main = Stack([
            role == .admin ? lossPanel(of: derived, csrf: csrf) : nil,
            showsGroups ? part(showing: groups, of: derived) : nil,
            Panel("Query", [CodeBlock(derived.query)]),
            DerivedPanels.columns(derived.columns, key: derived.key, lookups: derived.lookups),
        ])
        let commands = showsGroups ? try await commands(toRead: derived, key: groups?.exampleKey) : nil
        let side = Stack([
            commands, about(derived), role >= .developer ? actions(on: derived, role: role, csrf: csrf) : nil,
        ])
        var page = PageView(
            head, at: .derived,
            [Refreshing(id: "derived", from: href(of: derived), Stack(live)), Stack([main, side], as: .two)])
        page.ancestors = [listLink(in: derived.environment)]
        return .page(page)
    }

    private func state(of derived: DerivedTopicView) -> Fact {
        let meaning =
            switch derived.state {
            case .starting: "waits for a worker"
            case .running where derived.health?.state == .failing: "needs attention"
            case .running: "processes each record exactly once"
            case .paused: "continues where it was when you resume it"
            case .held: "continues by itself once the cause is gone"
            case .stopped: "needs attention"
            }
        return Fact(
            fact: "State", figure: Words.capitalized(derived.shownState), meaning: meaning,
            isWarning: derived.health?.alarm != nil)
    }

    private func lag(of derived: DerivedTopicView) -> Fact {
        guard let lag = derived.lag else { return Fact(fact: "Lag", figure: "Unknown", meaning: "not measured yet") }
        let age = derived.lagMilliseconds.map { "\(Wording.duration(milliseconds: $0)) behind" }
        return Fact(
            fact: "Lag", figure: Wording.count(lag, "record"),
            meaning: lag == 0 ? "up to date" : age ?? "still to process")
    }

    /// The latest dead letters, newest first. Nil if they cannot be read now, or not by this account.
    private func deadLetters(of derived: DerivedTopicView, _ visit: Visit) async -> FoundRecords? {
        await unlessSlow {
            var query = RecordQuery()
            query.count = Self.deadLetterCountMax
            return try await service.records.records(
                of: derived.deadLetterTopic, in: derived.environment, matching: query, for: visit.account,
                from: visit.host, isRefresh: visit.refreshedPart != nil)
        }
    }

    private func count(of letters: FoundRecords?, _ derived: DerivedTopicView) -> Fact {
        let figure = letters.map { found in
            let count = Wording.grouped(found.records.count)
            return found.records.isEmpty ? "None" : found.next == nil ? count : "At least \(count)"
        }
        return Fact(
            fact: "Dead letters", figure: figure ?? "Unknown", meaning: "records that failed",
            isWarning: letters?.records.isEmpty == false, detailsHref: deadLettersHref(of: derived))
    }

    /// The topic's masks have been applied to the error, which may quote the record.
    private func lastError(among letters: FoundRecords?, _ derived: DerivedTopicView) -> Callout? {
        guard let letter = letters?.records.first?.deadLetter else { return nil }
        let error = [letter.error, letter.reason].compactMap(\.self).joined(separator: ": ")
        return Callout(
            "The last error was: \(error)", .warning,
            link: PageLink("See the dead letters", deadLettersHref(of: derived)))
    }

    private func deadLettersHref(of derived: DerivedTopicView) -> PagePath {
        href(GroupPath.deadLetters(in: derived.deadLetterTopic), in: derived.environment)
    }

    private func cost(of derived: DerivedTopicView) -> Fact {
        let amount = derived.cost.flatMap { derived.currency.flatMap { Currency($0) }?.text($0) }
        return Fact(
            fact: "Cost", figure: amount ?? "Unknown", meaning: "in the last 30 days",
            detailsHref: UsagePath.costs(of: derived.tenant))
    }

    private func about(_ derived: DerivedTopicView) -> Panel {
        func link(_ name: String, _ path: (String) -> PagePath) -> TableView.Cell {
            .init(name, href: href(path(name), in: derived.environment))
        }
        var facts = derived.inputs.map { ("Input", link($0, TopicPath.page)) }
        let groupKey = derived.aggregate.map { $0.keyColumns.isEmpty ? "all" : $0.keyColumns.joined(separator: "/") }
        facts += derived.lookups.map { ("Lookup", TableView.Cell($0)) }
        facts += [
            ("Output", link(derived.topic, TopicPath.page)),
            ("Key", .init(groupKey ?? derived.key ?? "that of the input record")),
            ("Application", link(derived.application, ApplicationPath.page)),
            ("Changed", .init(Words.date(derived.changedAt.timestamp), note: derived.changedBy)),
        ]
        return Panel("About", [Properties(facts)])
    }

    private func lossPanel(of derived: DerivedTopicView, csrf: String) -> Panel? {
        guard let loss = derived.loss else { return nil }
        let acceptance = ActionView(
            csrf: csrf, does: "Accept the loss",
            consequence: "The query continues, and the output keeps this difference from its input.",
            button: "Accept the loss", href: address("accept-loss", of: derived), isDanger: true,
            fields: [FormField(name: "loss", label: "Type \(loss.name) to confirm", isName: true)])
        return Panel("Input that is gone", text: loss.problem, [acceptance])
    }

    private func actions(on derived: DerivedTopicView, role: TenantRole, csrf: String) -> Panel {
        let step = derived.state == .paused ? "resume" : "pause"
        let button = PostButton(csrf: csrf, label: Words.capitalized(step), href: address(step, of: derived))
        let start = FormField(
            name: "from", label: "Read from", value: "earliest",
            help: "“earliest”, “yesterday”, an age such as 2h, or a time such as 2027-12-31 18:00 (UTC).")
        var confirmation = FormField.confirmation(of: derived.name)
        confirmation.idPrefix = "replay-"
        let isAggregate = derived.aggregate != nil
        let replay = ActionView(
            csrf: csrf, does: "Replay the input",
            consequence: isAggregate
                ? "The query computes its totals again from that time on, and then replaces the rows that differ."
                : "The query continues from that time and appends to the output, so readers get rows again.",
            button: "Replay", href: address("replay", of: derived), isDanger: true,
            fields: [start] + (isAggregate ? [DerivedPanels.lossField] : []) + [confirmation])
        let deletion = ActionView(
            csrf: csrf, does: "Delete the query",
            consequence: "The output gets no more records. It stays as an ordinary topic, and so do the dead letters."
                + (isAggregate ? " The states of its groups are deleted, so the totals cannot continue." : ""),
            button: "Delete \(derived.name)", href: address("delete", of: derived), isDanger: true,
            fields: [.confirmation(of: derived.name)])
        return Panel("Actions", [ButtonRow(buttons: [button]), replay, role == .admin ? deletion : nil])
    }
}
