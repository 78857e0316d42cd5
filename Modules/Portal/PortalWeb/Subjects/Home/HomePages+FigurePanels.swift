// SPDX-License-Identifier: Apache-2.0

internal import Ledger
internal import PortalService
internal import Primitives
internal import Tenancy
internal import Usage

// The parts of the home page that show what an account's teams own, read and spend.
extension HomePages {
    fileprivate static let rowCountMax = 8

    func tiles(_ figures: TeamFigures) -> Tiles {
        let topicCount = Words.count(Int64(figures.topics.count), "topic")
        let isCut = figures.topics.count == TeamFigures.topicCountMax
        let traffic = Fact(
            fact: "Records",
            figure: Throughput(figures.traffic).text,
            meaning: "into \(isCut ? "the first" : "your") \(topicCount)", detailsHref: TopicPath.list)

        let groupCount = Words.count(Int64(figures.groups.count), "consumer group")
        let isTroubled = figures.groups.contains(where: \.status.cause.needsAttention)
        let lag = Fact(
            fact: "Lag", figure: Words.grouped(figures.groups.clampedSum(\.status.lag)),
            meaning: "records to read in \(groupCount)",
            isWarning: isTroubled, detailsHref: GroupPath.list)

        var cost = Fact(fact: "Cost this month", figure: "–", meaning: "not known yet", detailsHref: UsagePath.costs)
        if let money = figures.currency?.words, let time = figures.costsComputedAt {
            cost = Fact(
                fact: cost.fact, figure: money(figures.forecasts.clampedSum(\.spent)),
                meaning:
                    "as of \(TimeText(time).ago); \(figures.forecasts.words(money))",
                isWarning: figures.forecasts.contains(where: \.isNearBudget), detailsHref: UsagePath.costs)
        }
        return Tiles((figures.topics.isEmpty ? [] : [traffic]) + (figures.groups.isEmpty ? [] : [lag]) + [cost])
    }

    func topicsPanel(_ figures: TeamFigures) -> Panel? {
        let rows = figures.topics.prefix(Self.rowCountMax).map { topic, activity -> [TableView.Cell] in
            [
                .init(
                    topic.name, note: tags(in: topic.environment).first,
                    href: href(TopicPath.page(topic.name), in: topic.environment)),
                .init(
                    Throughput(activity).text,
                    note: activity.writtenAt.map { "written \(TimeText($0).ago)" }),
            ]
        }
        let link = figures.topics.count > rows.count ? PageLink("All topics", TopicPath.list) : nil
        return TableView(["Topic", "Records"], rows: rows).map {
            Panel(title: "Your topics", table: $0, link: link)
        }
    }

    func sourcesPanel(_ figures: TeamFigures) -> Panel? {
        let rows = figures.sources.map { source -> [TableView.Cell] in
            let (users, topic) = (source.applications, href(TopicPath.page(source.name), in: source.environment))
            let tags = (source.product?.stateTags ?? []) + Tag.breach(source.isInBreach)
            return [
                .init(
                    source.name,
                    note: "with \(users.prefix(3).joined(separator: ", "))\(users.count > 3 ? " and more" : "")",
                    href: source.product == nil ? topic : ProductPath.page(source.name),
                    tags: tags + environmentTags(source.environment)),
                .init(Throughput(source.activity).text),
            ]
        }
        let link = rows.count == TeamFigures.sourceCountMax ? PageLink("All requests", RequestPath.list) : nil
        return TableView(["Product or topic", "Records"], rows: rows).map {
            Panel(title: "What you read", table: $0, link: link)
        }
    }

    /// It has fewer columns than the list of consumer groups, so that it fits a phone.
    func groupsPanel(_ figures: TeamFigures) -> Panel? {
        let rows = figures.groups.prefix(Self.rowCountMax).map(\.status).map { group -> [TableView.Cell] in
            let isTroubled = group.cause.needsAttention
            return [
                .init(
                    group.name, note: tags(in: group.environment).first,
                    href: href(GroupPath.page(group.name), in: group.environment),
                    tags: [Tag(group.cause.label, isTroubled ? .warning : .neutral)]),
                .init(Words.grouped(group.lag), isWarning: isTroubled),
            ]
        }
        let link = figures.groups.count > rows.count ? PageLink("All consumer groups", GroupPath.list) : nil
        return TableView(["Consumer group", "Lag"], rows: rows).map {
            Panel(title: "Your consumer groups", table: $0, link: link)
        }
    }

    func spendingPanel(_ memberships: [Member], _ figures: TeamFigures) -> Panel? {
        let forecasts = Dictionary(figures.forecasts.map { ($0.tenant, $0) }) { $1 }
        let rows = memberships.map { member -> [TableView.Cell] in
            let forecast = forecasts[member.tenant]
            let money = figures.currency?.words ?? { _ in "–" }
            return [
                .init(member.tenant, note: member.role.summary, href: TenantPath.page(member.tenant)),
                .init(
                    money(forecast?.spent ?? 0), note: forecast?.budget.map { "of \(money($0.amount))" },
                    href: UsagePath.costs(of: member.tenant), isWarning: forecast?.isNearBudget == true),
            ]
        }
        return TableView(["Team", "This month"], rows: rows).map { Panel(title: "Your teams", table: $0) }
    }
}

extension Outlook.Forecast {
    fileprivate var isNearBudget: Bool { budget?.level(at: spent) ?? .within > .within }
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
