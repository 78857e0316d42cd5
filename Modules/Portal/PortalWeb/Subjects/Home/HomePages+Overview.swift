// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Primitives
internal import Tenancy
internal import UsageStore

// The home page: live figures, the map, what needs attention, and recent activity.
extension HomePages {
    private static let topicsLookedAtMax = 5
    /// How soon the page asks again while the map is being built.
    private static let buildingSeconds = 2

    @Sendable func showHome(_ visit: Visit) async throws -> PageAnswer {
        let account = visit.account
        let choice = MapChoice(visit.query)
        async let troubled = ClientPages(self).attention(visit)
        let overview = try await service.home.overview(for: account)
        let figures = try await service.home.teamFigures(of: account)
        let steps = try await firstSteps(of: account, overview, figures)
        let (map, card) = try await mapAndCard(choice, visit)
        let notices = try await service.notices.list(for: account)
        var withoutPeriod = choice
        withoutPeriod.period = nil
        let periods = PeriodSwitch(
            HomeFigures.periods(for: account), standard: .hour, at: withoutPeriod.path, visit.query)

        // A new user sees the first steps at the top, and then only the parts that have something to show.
        let showsMap = steps == nil || map?.graph.nodes.isEmpty == false
        var parts: [(any PageContent)?] = [steps]
        if showsMap {
            let hasTeam = overview.hasTenant && steps == nil
            parts += [try await tiles(figures, map, over: periods.chosen, hasTeam: hasTeam, visit), card]
        }
        let clients = try await troubled
        if showsMap || !notices.isEmpty || !overview.asked.isEmpty || !clients.rows.isEmpty {
            let attention = try await attention(notices, clients, overview, figures, map, choice, visit)
            parts.append(Stack([attention, try await activity(notices, map, choice, visit)], as: .two))
        }
        let seconds = map == nil ? Self.buildingSeconds : try service.map.refreshSeconds(in: visit.environment)
        let source = choice.path.with("from", visit.query.filled("from"))
            .with("attention", visit.query.filled("attention"))
        let content = Refreshing(id: "home", from: source, everySeconds: seconds, Stack(parts))
        guard visit.refreshedPart == nil else { return .part(content) }

        var head = PageHead(heading: "Home", choice: try environments(choice))
        if steps == nil {
            if overview.hasTenant || account.isPlatformAdmin { head.controls = periods.html }
            head.mainAction = mainAction(overview, figures, account)
        }
        return .page(PageView(head, at: .home, [content]))
    }

    /// Home still loads while the usage cannot be read, so that it can show the cause.
    private func mapAndCard(_ choice: MapChoice, _ visit: Visit) async throws -> (SeenMap?, any PageContent) {
        do {
            guard let map = try await service.map.map(in: visit.environment, for: visit.account) else {
                return (nil, MapCard.empty(saying: "The map is being built, and appears in a few seconds."))
            }
            let card = MapCard(map.graph, for: map.viewer, choice, isLive: map.isLive)
            return (map, card.content(from: ListQuery(visit).start))
        } catch let unavailable as UsageUnavailable {
            return (nil, MapCard.empty(saying: "The map is not available: \(unavailable.reason)."))
        }
    }

    private func tiles(
        _ team: TeamFigures, _ map: SeenMap?, over period: ChartPeriod, hasTeam: Bool, _ visit: Visit
    ) async throws -> Tiles {
        let figures = HomeFigures(frame: frame)
        var facts: [Fact] = []
        if visit.account.isPlatformAdmin {
            facts = try figures.ofCluster(over: period, visit)
        } else if hasTeam {
            facts = try await figures.ofTeams(team, map, over: period, visit)
        }
        if visit.account.seesAllCosts {
            facts.append(await figures.platformCost(for: visit.account))
        } else if hasTeam {
            facts.append(figures.teamCost(team))
        }
        return Tiles(facts)
    }

    private func attention(
        _ notices: [Notice], _ clients: (rows: [Attention], isChecked: Bool), _ overview: Overview,
        _ figures: TeamFigures, _ map: SeenMap?, _ choice: MapChoice, _ visit: Visit
    ) async throws -> Panel {
        var rows = AttentionPanel(choice, showsAll: visit.query.filled("attention") == "all")
        rows.add(clients: clients.rows, areChecked: clients.isChecked)
        let topics = visit.account.isPlatformAdmin ? nil : figures.topics.map(\.topic)
        let silent = await unlessSlow {
            try await service.topics.silentTopics(among: topics, in: visit.environment, for: visit.account)
        }
        rows.add(silent ?? [])
        rows.add(notices.filter(\.wantsAttention), features: service.featureRules)
        if visit.account.isPlatformAdmin {
            rows.add(try await service.clusters.recentFindings(in: visit.environment, for: visit.account)?.value)
        }
        if let map { rows.add(map, at: service.clock.now) }
        rows.add(asked: overview.asked)
        return rows.panel
    }

    private func activity(_ notices: [Notice], _ map: SeenMap?, _ choice: MapChoice, _ visit: Visit) async throws
        -> Panel
    {
        let news = Array(notices.filter { !$0.wantsAttention }.prefix(ActivityList.countMax))
        let deprecated = notices.filter { $0.type == .productDeprecated }.map(\.about)
        let events = map?.events.filter { $0.kind != .productDeprecated || !deprecated.contains($0.name) } ?? []
        var activities = news.map { Activity($0, features: service.featureRules) } + events.map { Activity($0, choice) }
        activities += try await frame.additions(to: .homeNews(news), visit).activities
        let link = visit.account.isPlatformAdmin ? PageLink("Audit log", PlatformPath.auditLog) : nil
        return Panel("Recent activity", link: link, [ActivityList(activities, now: service.clock.now)])
    }

    /// Nil unless the portal has several.
    private func environments(_ choice: MapChoice) throws -> Switch? {
        guard service.environments.count > 1 else { return nil }
        let shown = try service.environment(choice.environment).name
        let names = service.environments.map(\.name)
        return Switch("Environment", names.map { PageLink($0, href(.home, in: $0), isCurrent: $0 == shown) })
    }

    private func mainAction(_ overview: Overview, _ figures: TeamFigures, _ account: Account) -> PageLink? {
        if figures.topics.isEmpty, figures.usesOthers { return PageLink("Find data", ProductPath.list, icon: .search) }
        let mayCreate = account.isPlatformAdmin || overview.memberships.contains { $0.role >= .developer }
        return mayCreate ? PageLink("Create topic", TopicPath.new, icon: .plus) : nil
    }

    /// Nil unless the account is a beginner: none of its teams has written a record or has access to others' topics.
    private func firstSteps(of account: Account, _ overview: Overview, _ figures: TeamFigures) async throws
        -> FirstSteps?
    {
        guard !figures.usesOthers, figures.groups.isEmpty,
            figures.topics.allSatisfy({ $0.activity.writtenAt == nil })
        else { return nil }
        // The first account of a new platform is both its administrator and its first developer.
        if account.seesAllCosts, !overview.hasTenant {
            guard account.isPlatformAdmin, try await !service.home.hasTenants() else { return nil }
        }
        // The usage is late by up to a minute, and the steps have to go as soon as the first record is there.
        for (topic, _) in figures.topics.prefix(Self.topicsLookedAtMax) {
            guard let environment = try? service.environment(topic.environment), environment.health.answers,
                await unlessSlow({ try await environment.topics.describe(topic.name, readers: false).isEmpty }) == true
            else { return nil }
        }
        return FirstSteps(
            hasTeam: overview.hasTenant, hasKey: overview.hasApplication, topic: figures.topics.first?.topic.name)
    }
}
