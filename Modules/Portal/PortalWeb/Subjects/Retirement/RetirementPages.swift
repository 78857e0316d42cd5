// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Primitives
internal import Tenancy
internal import Text

/// What a topic's page says about its retirement.
struct RetirementBanner: Sendable {
    let summary: String
    var choices: [PostButton] = []
}

/// Things that no client uses, and the retirement of topics.
struct RetirementPages: SubjectPages {
    let frame: PageFrame

    /// For how long a topic's page says why the topic was kept.
    private static let keptMilliseconds: Int64 = 7 * 86_400_000

    /// What a retirement on the default schedule does.
    static var retirementSteps: String {
        let schedule = Retirement.Schedule()
        func time(_ seconds: Int64) -> String { Wording.duration(milliseconds: seconds * 1_000) }
        return
            "The team, and all teams that use it, are told first. After \(time(schedule.askedSeconds)) the topic becomes read-only, "
            + "\(time(schedule.readOnlySeconds)) later it is hidden, and after \(time(schedule.hiddenSeconds)) more it "
            + "is archived and deleted. Any use of it ends this."
    }

    var routes: [PageRoute] {
        [
            .get(RetirementPath.idle) { try await showIdle(of: nil, $0) },
            .get(RetirementPath.idle(of: ":team")) { try await showIdle(of: try $0.part("team"), $0) },
            step(RetirementPath.retire(":topic")) {
                try await service.retirement.begin($0, in: $1.environment, by: $1.account)
            },
            step(RetirementPath.advance(":topic")) {
                try await service.retirement.advance(
                    of: $0, from: Retirement.Step(rawValue: $1.values["step"]), in: $1.environment,
                    reason: $1.values["reason"], by: $1.account)
            },
            step(RetirementPath.keep(":topic")) {
                try await service.retirement.keep($0, in: $1.environment, by: $1.account)
            },
            step(RetirementPath.restore(":topic")) {
                try await service.retirement.restore($0, in: $1.environment, by: $1.account)
            },
            .post(RetirementPath.purge(":topic")) { visit in
                let name = try visit.part("topic")
                try visit.requireConfirmation(of: name)
                try await service.retirement.deleteArchive(of: name, in: visit.environment, by: visit.account)
                return .seeOther(RetirementPath.idle, .deleted)
            },
        ]
    }

    /// The route of a button that moves a topic's retirement on.
    private func step(_ path: PagePath, _ act: @escaping @Sendable (String, Visit) async throws -> Retirement)
        -> PageRoute
    {
        .post(path) { visit in
            let retirement = try await act(try visit.part("topic"), visit)
            // A topic that is being archived may be gone before its page loads.
            if retirement.step == .archiving { return .seeOther(RetirementPath.idle(of: retirement.tenant)) }
            return .seeOther(href(TopicPath.page(retirement.topic), in: retirement.environment))
        }
    }

    /// - Parameter team: Nil for all teams that the account may see.
    private func showIdle(of team: String?, _ visit: Visit) async throws -> PageAnswer {
        let dayCount =
            try visit.values.number("days", unit: "days", in: 0...3_650, else: "has to be from 0 to 3650") ?? 30
        let account = visit.account
        let administered = Set(
            try await service.home.overview(for: account).memberships.filter { $0.role == .admin }.map(\.tenant))
        func button(_ label: String, _ path: (String) -> PagePath, _ topic: String, of owner: String, in place: String)
            -> PostButton?
        {
            guard account.isPlatformAdmin || administered.contains(owner) else { return nil }
            return PostButton(
                csrf: visit.session.csrfToken, label: label, href: href(path(topic), in: place),
                subject: topic)
        }

        var idle: [[TableView.Cell]] = []
        var warnings: [Callout] = []
        for environment in service.environments {
            let place = environment.name
            guard environment.health.answers else {
                warnings.append(
                    Callout("The cluster \(place) does not answer, so its idle resources are missing.", .warning))
                continue
            }
            let things = try await service.retirement.idleThings(
                of: team, in: place, forSeconds: dayCount * 86_400, for: account)
            idle += things.filter { $0.step == nil }.map { thing in
                let retire = button("Retire", RetirementPath.retire, thing.name, of: thing.tenant, in: place)
                return row(of: thing, in: place, retire: retire)
            }
        }
        let retirements = try await service.retirement.list(of: team, for: account).prefix(TableView.rowCountMax)
        let steps = retirements.map { retirement -> [TableView.Cell] in
            let (topic, place) = (retirement.topic, retirement.environment)
            let isDeleted = retirement.step == .deleted
            let restore = button("Restore", RetirementPath.restore, topic, of: retirement.tenant, in: place)
            return [
                .init(topic, href: isDeleted ? nil : href(TopicPath.page(topic), in: place)), .init(retirement.summary),
                .init("", button: isDeleted ? restore : nil),
            ]
        }
        let purges = retirements.filter {
            [.deleted, .restored].contains($0.step) && (account.isPlatformAdmin || administered.contains($0.tenant))
        }
        let retiring = Panel(
            title: "Retirements", text: Self.retirementSteps,
            table: TableView(columns: [.text("Topic"), .text("State"), .figure("Action")], rows: steps),
            inside: purges.map { purge(of: $0, visit).html })

        let query = ListQuery(visit)
        var list = ListView(
            query, columns: [.text("Resource"), .text("Kind"), .text("Team"), .figure("Idle for"), .figure("Action")],
            rows: query.page(of: idle), total: idle.count, empty: "")
        list.emptyState = EmptyState(
            .clock, "Nothing has been idle for \(Wording.count(dayCount, "day"))",
            text: "An unused topic still costs money, and an unused key can still be stolen. Both appear here.")
        let periods = [1, 7, 30, 90].map {
            PageLink(Wording.count($0, "day"), visit.path.with("days", $0), isCurrent: $0 == dayCount)
        }
        let head = PageHead(
            heading: "Idle resources of \(team ?? (account.isPlatformAdmin ? "all teams" : "your teams"))",
            choice: Switch("Idle for at least", periods))
        return .page(PageView(head, at: .topics, warnings + [list, retiring]))
    }

    private func row(of thing: IdleThing, in environment: String, retire: PostButton?) -> [TableView.Cell] {
        let command = TableView.Cell(thing.command ?? "", isCode: true)
        let (kind, page, action): (String, PagePath?, TableView.Cell) =
            switch thing.kind {
            case .topic: ("Topic", TopicPath.page(thing.name), retire.map { .init("", button: $0) } ?? command)
            case .group: ("Consumer group", GroupPath.page(thing.name), command)
            case .application: ("Application", ApplicationPath.page(thing.name), .init(""))
            case .subject: ("Schema subject", nil, command)
            }
        return [
            .init(
                thing.name, note: thing.evidence, href: page.map { href($0, in: environment) },
                tags: environmentTags(environment)),
            .init(kind), .init(thing.tenant.isEmpty ? "no owner" : thing.tenant),
            .init(Wording.duration(milliseconds: thing.idleSeconds * 1_000)), action,
        ]
    }

    private func purge(of retirement: Retirement, _ visit: Visit) -> ActionView {
        var confirmation = FormField.confirmation(of: retirement.topic)
        confirmation.idPrefix = "archive-\(retirement.id)-"
        return ActionView(
            csrf: visit.session.csrfToken, does: "Delete the archive of \(retirement.topic)",
            consequence: "The topic’s latest archive is deleted permanently.", button: "Delete archive",
            href: href(RetirementPath.purge(retirement.topic), in: retirement.environment), isDanger: true,
            fields: [confirmation])
    }

    /// The action that cuts short the notice period of a product's readers; empty for a topic without a product.
    func earlySteps(of view: TopicView, _ visit: Visit) -> [ActionView] {
        guard let retirement = view.retirement, retirement.step != .archiving,
            view.products.contains(where: \.isOffered)
        else { return [] }
        var reason = FormField.text("reason", "Reason", FormValues(""), help: "The readers see it.", isOptional: false)
        reason.idPrefix = "early-"
        return [
            ActionView(
                csrf: visit.session.csrfToken, does: "Retire it sooner",
                consequence:
                    "The next step begins, even if that cuts short the notice period of its product’s readers.",
                button: "Begin the next step",
                href: href(RetirementPath.advance(retirement.topic), in: retirement.environment),
                isDanger: true, fields: [.hidden("step", retirement.step.rawValue), reason])
        ]
    }

    /// Nil unless the topic is being retired or restored, or was kept lately.
    func banner(for retirement: Retirement, of view: TopicView, _ visit: Visit) -> RetirementBanner? {
        var banner = RetirementBanner(summary: retirement.summary)
        let next: String?
        switch retirement.step {
        case .deleted, .restored: return nil
        case .restoring: return banner
        case .kept:
            // The retirement may be that of an earlier topic with the same name.
            let start = max(view.topic.createdAt, Timestamp.now.advanced(byMilliseconds: -Self.keptMilliseconds))
            return retirement.stepBeganAt >= start ? banner : nil
        case .asked: next = retirement.deniesAccess ? "Make it read-only now" : "Begin the next step now"
        case .readOnly: next = retirement.deniesAccess ? "Hide it now" : "Begin the next step now"
        case .hidden: next = "Archive and delete it now"
        case .archiving: next = nil
        }
        let summary = view.role == nil ? retirement.summaryForUsers : retirement.summary
        banner = RetirementBanner(
            summary: summary + (retirement.stepEndsAt.map { " This step ends on \(Words.date($0))." } ?? ""))
        guard view.role == .admin else { return banner }
        func button(_ label: String, _ path: (String) -> PagePath, style: String) -> PostButton {
            PostButton(
                csrf: visit.session.csrfToken, label: label,
                href: href(path(retirement.topic), in: retirement.environment), style: style,
                step: retirement.step.rawValue)
        }
        banner.choices = [button("Cancel retirement", RetirementPath.keep, style: "")]
        if let next {
            banner.choices.append(
                button(next, RetirementPath.advance, style: retirement.step == .hidden ? "danger" : "plain"))
        }
        return banner
    }
}
