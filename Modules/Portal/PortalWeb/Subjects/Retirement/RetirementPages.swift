// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Primitives
internal import Tenancy

/// What a topic's page says about its retirement.
struct RetirementBanner: Sendable {
    let summary: String
    var choices: [PostButton] = []
}

struct IdleView: PageContent {
    static let template = Template("idle", PackageResources.idle_mustache)

    struct Item: Sendable {
        let name, about: String
        var itemHref: PagePath?
        var command: String?
        var choice: PostButton?
        var purge: ActionView?
    }

    let heading, period, steps: String
    let links: [PageLink]
    let idle: [Item]
    let omittedCount: Int?
    let retirements: [Item]
    var warnings: [String] = []
}

/// Things that no client uses, and the retirement of topics.
struct RetirementPages: SubjectPages {
    let frame: PageFrame

    /// For how long a topic's page says why the topic was kept.
    private static let keptMilliseconds: Int64 = 7 * 86_400_000

    /// What a retirement on the default schedule does.
    static var retirementSteps: String {
        let schedule = Retirement.Schedule()
        func time(_ seconds: Int64) -> String { Words.duration(milliseconds: seconds * 1_000) }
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

        var idle: [IdleView.Item] = []
        var warnings: [String] = []
        for environment in service.environments {
            let place = environment.name
            guard environment.health.answers else {
                warnings.append("The cluster \(place) does not answer, so its idle resources are missing.")
                continue
            }
            let things = try await service.retirement.idleThings(
                of: team, in: place, forSeconds: dayCount * 86_400, for: account)
            for thing in things where thing.step == nil {
                var item = IdleView.Item(
                    name: thing.name, about: thing.about(in: tags(in: place)), command: thing.command)
                switch thing.kind {
                case .topic:
                    item.itemHref = href(TopicPath.page(thing.name), in: place)
                    item.choice = button("Retire", RetirementPath.retire, thing.name, of: thing.tenant, in: place)
                case .application:
                    (item.itemHref, item.command) = (href(ApplicationPath.page(thing.name), in: place), nil)
                case .group: item.itemHref = href(GroupPath.page(thing.name), in: place)
                case .subject: break
                }
                idle.append(item)
            }
        }
        let retirements = try await service.retirement.list(of: team, for: account).prefix(TableView.rowCountMax).map {
            var item = IdleView.Item(name: $0.topic, about: $0.summary)
            if $0.step == .deleted {
                item.choice = button("Restore", RetirementPath.restore, $0.topic, of: $0.tenant, in: $0.environment)
            } else {
                item.itemHref = href(TopicPath.page($0.topic), in: $0.environment)
            }
            if [.deleted, .restored].contains($0.step), account.isPlatformAdmin || administered.contains($0.tenant) {
                item.purge = purge(of: $0, visit)
            }
            return item
        }
        let path = team.map(RetirementPath.idle(of:)) ?? RetirementPath.idle
        let view = IdleView(
            heading: "Idle resources of \(team ?? (account.isPlatformAdmin ? "all teams" : "your teams"))",
            period: Words.count(dayCount, "day"), steps: Self.retirementSteps,
            links: [1, 7, 30, 90].map {
                PageLink(Words.count($0, "day"), path.with("days", $0), isCurrent: $0 == dayCount)
            },
            idle: Array(idle.prefix(TableView.rowCountMax)),
            omittedCount: idle.count > TableView.rowCountMax ? idle.count - TableView.rowCountMax : nil,
            retirements: retirements, warnings: warnings)
        return .page(PageView(view.heading, at: .topics, view))
    }

    private func purge(of retirement: Retirement, _ visit: Visit) -> ActionView {
        var confirmation = FormField.confirmation(of: retirement.topic)
        confirmation.idPrefix = "archive-\(retirement.id)-"
        return ActionView(
            csrf: visit.session.csrfToken, does: "Delete the archive now",
            consequence: "The topic’s latest archive is deleted permanently.", button: "Delete the archive",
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

extension IdleThing {
    fileprivate func about(in environment: [String]) -> String {
        let noun =
            switch kind {
            case .topic: "Topic"
            case .group: "Consumer group"
            case .application: "Application"
            case .subject: "Schema subject"
            }
        let owner = tenant.isEmpty ? "without an owner" : "of \(tenant)"
        return "\(noun) \(owner)\(environment.map { " in \($0)" }.joined()), "
            + "unused for \(Words.duration(milliseconds: idleSeconds * 1_000)). \(evidence)"
    }
}
