// SPDX-License-Identifier: Apache-2.0

internal import Ledger
internal import PortalAPI
internal import PortalService
internal import Primitives
internal import Tenancy
internal import Usage

// The home page. It opens with what the account's role is there for: the clusters, the costs, or its teams' work.
extension HomePages {
    private static let noticeCountMax = 5
    private static let topicsLookedAtMax = 5

    @Sendable func showHome(_ visit: Visit) async throws -> PageAnswer {
        let account = visit.account
        let overview = try await service.home.overview(for: account)
        let figures = try await service.home.teamFigures(of: account)
        // The panel of clusters says the same as their notices.
        let notices = try await service.notices.list(for: account).filter { $0.type != .clusterUnhealthy }
        let (urgent, news) = (notices.filter(\.wantsAttention), notices.filter { !$0.wantsAttention })

        let lately = news.isEmpty ? nil : panel("New for you", news)
        let moreNews: [(any PageContent)?] =
            try await frame.additions(to: .homeNews(Array(news.prefix(Self.noticeCountMax))), visit).panels

        var head = PageHead(heading: "Home")
        var parts: [(any PageContent)?] = []
        if account.isPlatformAdmin {
            parts.append(clustersPanel)
        } else if account.seesAllCosts {
            parts.append(await platformCostsPanel(for: account))
        }
        parts += try await frame.additions(to: .homeTop, visit).panels
        if var steps = try await firstSteps(of: account, overview, figures) {
            if parts.isEmpty { (head.heading, steps.heading) = (steps.heading ?? head.heading, nil) }
            parts += [urgent.isEmpty ? nil : panel("Needs you", urgent), steps, askedPanel(overview.asked)]
            parts += [lately] + moreNews + [spendingPanel(overview.memberships, figures)]
            return .page(PageView(head, at: .home, parts))
        }
        if figures.topics.isEmpty, figures.usesOthers {
            head.mainAction = PageLink("Find data", ProductPath.list)
        } else if overview.memberships.contains(where: { $0.role >= .developer }) {
            head.mainAction = PageLink("New topic", TopicPath.new)
        }
        guard overview.hasTenant else {
            parts += [panel("Needs you", urgent), lately] + moreNews
            if account.isPlatformAdmin { parts.append(await platformCostsPanel(for: account)) }
            return .page(PageView(head, at: .home, parts))
        }
        let work = Stack([
            panel("Needs you", urgent), askedPanel(overview.asked), topicsPanel(figures), sourcesPanel(figures),
            groupsPanel(figures),
        ])
        // For a single team, the tile of the cost says the same.
        let teams = overview.memberships.count > 1 ? spendingPanel(overview.memberships, figures) : nil
        let side = Stack([lately] + moreNews + [teams])
        let columns = side.parts.isEmpty ? work : Stack([work, side], as: .two)
        return .page(PageView(head, at: .home, parts + [tiles(figures), columns]))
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

    private func panel(_ title: String, _ notices: [Notice]) -> Panel {
        let more = notices.count - Self.noticeCountMax
        return Panel(
            title, text: notices.isEmpty ? "Nothing waits for you." : nil,
            link: PageLink(more > 0 ? "\(more) more" : "All notices", NoticePath.list),
            [NoticeList(notices.prefix(Self.noticeCountMax), features: service.featureRules)])
    }

    private func askedPanel(_ requests: [ApprovalRequest]) -> Panel? {
        let items = requests.prefix(Self.noticeCountMax).map {
            NoticeList.Item(
                title: $0.topicName, text: "Waits for \($0.decider.isEmpty ? "the platform" : $0.decider).",
                tone: Tone.neutral.rawValue, href: RequestPath.page($0.id).description, at: TimeText($0.createdAt))
        }
        let link = requests.count > items.count ? PageLink("All requests", RequestPath.list) : nil
        return items.isEmpty ? nil : Panel("You asked for", link: link, [NoticeList(items: items)])
    }

    private var clustersPanel: Panel {
        let rows = service.platform.health.map { health -> (String, TableView.Cell) in
            let tone: Tone = health.state == .healthy ? .good : health.state == .down ? .bad : .warning
            let state = health.checkedAt == nil ? Tag("not checked yet") : Tag(health.state.rawValue, tone)
            let brokers = Words.count(Int64(health.answeringBrokers.count), "broker")
            let note = health.summary.isEmpty ? nil : health.summary
            return (health.environment, .init(health.state == .healthy ? brokers : "", note: note, tags: [state]))
        }
        return Panel(
            "Clusters", link: PageLink("Brokers, controllers and findings", PlatformPath.admin), [Properties(rows)])
    }

    private func platformCostsPanel(for account: Account) async -> Panel {
        let (title, link) = ("Costs of all teams", PageLink("By team and cost centre", UsagePath.costs))
        guard let outlook = await unlessSlow({ try await service.ledger.outlook(for: account) }) else {
            return Panel(title: title, text: "The costs are not known yet.", link: link)
        }
        let money = outlook.currency.words
        let overCount = Int64(outlook.forecasts.count { $0.amount > $0.budget?.amount ?? .max })
        var panel = Panel(title, chart: Chart(costs: outlook.amounts, on: outlook.days, in: outlook.currency))
        panel.text =
            "\(money(outlook.forecasts.clampedSum(\.spent))) so far this month; "
            + "\(outlook.forecasts.words(money))."
            + (overCount > 0 ? " That takes \(Words.count(overCount, "team")) over budget." : "")
        panel.link = link
        return panel
    }
}
