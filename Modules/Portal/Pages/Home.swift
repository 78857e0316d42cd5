// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import Tenancy

/// The home page: what waits for the account's decision and, for new users, the steps to a first event.
struct HomeView: Sendable {
    struct Steps: Sendable {
        let isFirstVisit: Bool
        let all: [Step]
    }

    struct Step: Sendable {
        let step, meaning: String
        var isDone = false
        var isNext = false
        /// The button's label; nil unless this is the next step.
        var action: String?
        var href: String
    }

    struct Team: Sendable {
        let team, summary: String
    }

    /// nil once the first event has arrived.
    var steps: Steps?
    var toDecide: [RequestRow]
    var asked: [RequestRow]
    var teams: [Team]
}

extension HomeView.Steps {
    /// - Parameter topic: The topic for the first event; nil if the team has no topic yet.
    init(hasTeam: Bool, hasKey: Bool, topic: String?) {
        var all = [
            HomeView.Step(
                step: "Name your team", meaning: "Topics and programs belong to a team, not to a person.",
                isDone: hasTeam, action: "Begin", href: "/start"),
            HomeView.Step(
                step: "Get a topic, and a key for your program",
                meaning: "A topic is where events of one kind go, such as orders.", isDone: hasKey && topic != nil,
                action: "Go on", href: "/start"),
            HomeView.Step(
                step: "Send the first event", meaning: "Paste a few lines in the language you like.",
                action: "Show me how", href: topic.map { "/topics/\($0)#write" } ?? ""),
        ]
        let next = all.firstIndex { !$0.isDone } ?? 0
        for index in all.indices {
            all[index].isNext = index == next
            if index != next { all[index].action = nil }
        }
        self.init(isFirstVisit: !hasTeam, all: all)
    }
}

extension PortalPages {
    private static let topicsLookedAtMax = 5

    @Sendable func showHome(_ visit: Visit) async throws -> PageAnswer {
        let overview = try await service.overview(for: visit.account)
        let view = HomeView(
            steps: try await steps(overview), toDecide: overview.toDecide.map { RequestRow($0) },
            asked: overview.asked.map { RequestRow($0) },
            teams: overview.memberships.map { HomeView.Team(team: $0.tenant, summary: $0.role.summary) })
        return .page(PageView("Home", at: .home, "home", view))
    }

    /// nil when a topic of the account's first team with topics has events.
    private func steps(_ overview: Overview) async throws -> HomeView.Steps? {
        var topics: [OwnedTopic] = []
        for member in overview.memberships where topics.isEmpty {
            topics = try await service.topics(tenant: member.tenant, atMost: Self.topicsLookedAtMax).items
        }
        for topic in topics {
            // If the cluster does not answer, hide the steps rather than ask for an event that may exist.
            guard let environment = try? service.environment(topic.environment),
                let live = try? await environment.topic(topic.name, readers: false), live.byteCount == 0
            else { return nil }
        }
        return HomeView.Steps(hasTeam: overview.hasTenant, hasKey: overview.hasApplication, topic: topics.first?.name)
    }
}

extension TenantRole {
    var summary: String {
        switch self {
        case .viewer: "You may look"
        case .developer: "You make topics and keys"
        case .admin: "You are its administrator"
        }
    }
}
