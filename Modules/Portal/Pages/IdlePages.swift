// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import Primitives
internal import Tenancy

/// A button that submits a form without fields.
struct PostButton: Sendable {
    let csrf, label, href: String
    /// Completes the label for a screen reader, where a page has several buttons with the same label.
    var subject = ""
    var style = "plain"
    /// The step of the retirement that the page shows; empty if it shows none.
    var step = ""
}

/// What a topic's page says about its retirement.
struct RetirementBanner: Sendable {
    let summary: String
    var choices: [PostButton] = []
}

private struct IdleView: Sendable {
    struct Item: Sendable {
        let name, about: String
        var topicHref: String?
        var command: String?
        var choice: PostButton?
    }

    let heading, period, steps: String
    let links: [PageLink]
    let idle: [Item]
    let omittedCount: Int?
    let retirements: [Item]
}

// Things that no client uses, and the retirement of topics.
extension PortalPages {
    /// For how long a topic's page says why the topic was kept.
    private static let keptMilliseconds: Int64 = 7 * 86_400_000

    /// What a retirement on the default schedule does.
    static var retirementSteps: String {
        let schedule = Retirement.Schedule()
        func time(_ seconds: Int64) -> String { Words.duration(milliseconds: seconds * 1_000) }
        return "The team is told first. After \(time(schedule.askedSeconds)) the topic becomes read-only, "
            + "\(time(schedule.readOnlySeconds)) later it is hidden, and after \(time(schedule.hiddenSeconds)) more it "
            + "is archived and deleted. Any use of it ends this."
    }

    func addRetirements(to routes: SignedInRoutes) {
        routes.get("idle") { try await showIdle(of: nil, $0) }
        routes.get("teams/:team/idle") { try await showIdle(of: try $0.part("team"), $0) }
        func post(_ verb: String, _ act: @escaping @Sendable (String, Visit) async throws -> Retirement) {
            routes.post("topics/:topic/\(verb)") { visit in
                let retirement = try await act(try visit.part("topic"), visit)
                // A topic that is being archived may be gone before its page loads.
                if retirement.step == .archiving { return .seeOther("/teams/\(retirement.tenant)/idle") }
                return .seeOther(href("/topics/\(retirement.topic)", in: retirement.environment))
            }
        }
        post("retire") { try await service.retireTopic($0, in: $1.environment, by: $1.account) }
        post("advance") {
            try await service.advanceRetirement(
                of: $0, from: Retirement.Step(rawValue: $1.values["step"]), in: $1.environment, by: $1.account)
        }
        post("keep") { try await service.keepTopic($0, in: $1.environment, by: $1.account) }
        post("restore") { try await service.restoreTopic($0, in: $1.environment, by: $1.account) }
    }

    /// - Parameter team: Nil for all teams that the account may see.
    private func showIdle(of team: String?, _ visit: Visit) async throws -> PageAnswer {
        let dayCount =
            try visit.values.number("days", unit: "days", in: 0...3_650, else: "has to be from 0 to 3650") ?? 30
        let account = visit.account
        let administered = Set(
            try await service.overview(for: account).memberships.filter { $0.role == .admin }.map(\.tenant))
        func button(_ label: String, _ verb: String, _ topic: String, of owner: String, in place: String) -> PostButton?
        {
            guard account.isPlatformAdmin || administered.contains(owner) else { return nil }
            return PostButton(
                csrf: visit.session.csrfToken, label: label, href: href("/topics/\(topic)/\(verb)", in: place),
                subject: topic)
        }

        var idle: [IdleView.Item] = []
        for place in service.environments.map(\.name) {
            let things = try await service.idleThings(of: team, in: place, forSeconds: dayCount * 86_400, for: account)
            for thing in things where thing.step == nil {
                var item = IdleView.Item(
                    name: thing.name, about: thing.about(in: tags(in: place)), command: thing.command)
                if thing.kind == .topic {
                    item.topicHref = href("/topics/\(thing.name)", in: place)
                    item.choice = button("Retire", "retire", thing.name, of: thing.tenant, in: place)
                }
                idle.append(item)
            }
        }
        let retirements = try await service.retirements(of: team, for: account).prefix(TableView.rowCountMax).map {
            var item = IdleView.Item(name: $0.topic, about: $0.summary)
            if $0.step == .deleted {
                item.choice = button("Restore", "restore", $0.topic, of: $0.tenant, in: $0.environment)
            } else {
                item.topicHref = href("/topics/\($0.topic)", in: $0.environment)
            }
            return item
        }
        let path = team.map { "/teams/\($0)/idle" } ?? "/idle"
        let view = IdleView(
            heading: "Idle things of \(team ?? (account.isPlatformAdmin ? "all teams" : "your teams"))",
            period: Words.count(dayCount, "day"), steps: Self.retirementSteps,
            links: [1, 7, 30, 90].map {
                PageLink(Words.count($0, "day"), "\(path)?days=\($0)", isCurrent: $0 == dayCount)
            },
            idle: Array(idle.prefix(TableView.rowCountMax)),
            omittedCount: idle.count > TableView.rowCountMax ? idle.count - TableView.rowCountMax : nil,
            retirements: retirements)
        return .page(PageView(view.heading, at: .costs, "idle", view))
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
        if let end = retirement.stepEndsAt {
            banner = RetirementBanner(summary: "\(retirement.summary) This step ends on \(Words.date(end)).")
        }
        guard view.role == .admin else { return banner }
        func button(_ label: String, _ verb: String, style: String) -> PostButton {
            PostButton(
                csrf: visit.session.csrfToken, label: label,
                href: href("/topics/\(retirement.topic)/\(verb)", in: retirement.environment), style: style,
                step: retirement.step.rawValue)
        }
        banner.choices = [button("Keep it", "keep", style: "")]
        if let next {
            banner.choices.append(button(next, "advance", style: retirement.step == .hidden ? "danger" : "plain"))
        }
        return banner
    }
}

extension IdleThing {
    fileprivate func about(in environment: [String]) -> String {
        let noun =
            switch kind {
            case .topic: "Topic"
            case .group: "Group of readers"
            case .application: "Application"
            case .subject: "Schema subject"
            }
        let owner = tenant.isEmpty ? "without an owner" : "of \(tenant)"
        return "\(noun) \(owner)\(environment.map { " in \($0)" }.joined()), "
            + "unused for \(Words.duration(milliseconds: idleSeconds * 1_000)). \(evidence)"
    }
}
