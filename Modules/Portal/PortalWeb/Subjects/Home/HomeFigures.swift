// SPDX-License-Identifier: Apache-2.0

internal import Ledger
internal import PortalAPI
internal import PortalService
internal import Primitives
internal import Tenancy
internal import Text

/// The figures above the map: those of the cluster for a platform administrator, and else those of the own teams.
struct HomeFigures: SubjectPages {
    /// With more topics, reading their hourly usage takes too long for a sparkline.
    private static let hourlyTopicCountMax = 100

    let frame: PageFrame

    var routes: [PageRoute] { [] }

    /// The portal keeps the lag of a team's consumer groups for a day.
    static func periods(for account: Account) -> [ChartPeriod] {
        account.isPlatformAdmin ? [.hour, .day, .week, .month] : [.hour, .threeHours, .day]
    }

    // MARK: The platform

    func ofCluster(over period: ChartPeriod, _ visit: Visit) throws -> [Fact] {
        let span: HistoryPeriod = period == .hour ? .hour : period == .day ? .day : period == .week ? .week : .month
        let figures = try service.clusters.figures(in: visit.environment, over: span, for: visit.account)
        let cluster = ClusterPath.overview.inEnvironment(of: visit)
        func fact(_ name: String, _ value: (ClusterSample) -> Double?, words: (Double) -> String) -> Fact {
            Fact(
                fact: name, figure: value(figures.latest).map(words) ?? "–", detailsHref: cluster,
                drawing: trend(figures.samples.map(value)))
        }
        func bytes(_ name: String, _ value: (ClusterSample) -> Double?) -> Fact {
            fact(name, value) { Throughput(perSecond: $0).byteText }.withUnitApart
        }
        var lag = fact("Worst lag", \.worstLagMilliseconds) { Words.briefDuration(milliseconds: Int64(min($0, 1e18))) }
        lag.detailsHref = GroupPath.list.inEnvironment(of: visit)
        lag.isWarning = figures.latest.worstLagMilliseconds ?? 0 >= 60_000
        var partitions = fact("Partitions in sync", \.inSyncPartitionCount) { Wording.grouped(Int64($0)) }
        if let inSync = figures.latest.inSyncPartitionCount, let all = figures.latest.partitionCount {
            partitions.unit = "of \(Wording.grouped(Int64(all)))"
            partitions.isWarning = inSync < all
        }
        var disk = fact("Disk used", \.diskUsedPercent) { "\(Int($0.rounded()))%" }
        disk.unit = figures.latest.diskUsedPercent.map { _ in "fullest broker" }
        return [bytes("Bytes in", \.bytesInPerSecond), bytes("Bytes out", \.bytesOutPerSecond), lag, partitions, disk]
    }

    /// The cost of all teams, for an account that sees it.
    func platformCost(for account: Account) async -> Fact {
        guard let outlook = await unlessSlow({ try await service.ledger.outlook(for: account) }) else {
            return cost(of: [], in: nil)
        }
        var fact = cost(of: outlook.forecasts, in: outlook.currency)
        var spent = 0.0
        var sums: [Double?] = [0]
        for amount in outlook.amounts {
            spent += Double(amount)
            sums.append(spent)
        }
        fact.drawing = trend(sums)
        return fact
    }

    // MARK: The own teams

    func ofTeams(_ figures: TeamFigures, _ map: SeenMap?, over period: ChartPeriod, _ visit: Visit) async throws
        -> [Fact]
    {
        let environment = try service.environment(visit.environment).name
        let topics = figures.topics.map(\.topic).filter { $0.environment == environment }
        let groups = figures.groups.filter { $0.environment == environment && !$0.isAbandoned }
        let teams = map.map { map in map.viewer.teams.compactMap { map.graph.teams[$0]?.sum } } ?? []
        func rate(_ name: String, _ rates: [Double?], _ path: PagePath, meaning: String = "") -> Fact {
            let total = map?.isLive == true ? Throughput(perSecond: rates.compactMap(\.self).reduce(0, +)) : nil
            return Fact(
                fact: name, figure: total?.figure ?? "–", meaning: meaning, detailsHref: path.inEnvironment(of: visit),
                unit: total.map { _ in "records/s" })
        }
        var written = rate("Written to your topics", teams.map(\.writeRate), TopicPath.list)
        written.drawing = await writeTrend(of: topics, over: period)
        let read = rate(
            "Read by your applications", teams.map(\.readRate), ApplicationPath.list, meaning: "in the last minute")
        return (topics.isEmpty ? [] : [written]) + [read] + lag(of: groups, over: period, visit)
    }

    func teamCost(_ figures: TeamFigures) -> Fact {
        let budgets = figures.forecasts.compactMap { forecast in
            forecast.budget.map { (terms: $0, spent: forecast.spent) }
        }
        var meaning = figures.forecasts.isEmpty ? "" : figures.forecasts.period.words
        if let share = budgets.map({ Double($0.spent) / Double(max(1, $0.terms.amount)) }).max() {
            let percent = Wording.grouped(Int64(min(100 * share, 1e9)))
            meaning = "\(percent)% of \(budgets.count == 1 ? "the" : "a team’s") budget"
        }
        var fact = cost(of: figures.forecasts, in: figures.currency, meaning: meaning)
        fact.isWarning = budgets.contains { $0.terms.level(at: $0.spent) > .within }
        return fact
    }

    /// The name has the currency, so that the figure and the forecast fit into one line.
    private func cost(of forecasts: [Outlook.Forecast], in currency: Currency?, meaning: String = "") -> Fact {
        guard let currency else {
            return Fact(fact: "Cost this month", figure: "–", detailsHref: UsagePath.costs, unit: "not known yet")
        }
        func number(_ amount: Int64) -> String { String(currency.words(amount).prefix { $0 != " " }) }
        let isForecast = !forecasts.isEmpty && !forecasts.period.isTooEarly
        return Fact(
            fact: "Cost this month, \(currency)", figure: number(forecasts.clampedSum(\.spent)), meaning: meaning,
            detailsHref: UsagePath.costs, unit: isForecast ? "est. \(number(forecasts.clampedSum(\.amount)))" : nil)
    }

    private func writeTrend(of topics: [OwnedTopic], over period: ChartPeriod) async -> String? {
        let countMax = period == .day ? Self.hourlyTopicCountMax : TeamFigures.topicCountMax - 1
        guard (1...countMax).contains(topics.count) else { return nil }
        return await TopicPages(self).writeRates(of: topics, during: period).flatMap { trend($0.map(\.perSecond)) }
    }

    private func lag(of groups: [GroupStatus], over period: ChartPeriod, _ visit: Visit) -> [Fact] {
        guard !groups.isEmpty else { return [] }
        let known = groups.filter { !$0.isStale && $0.cause != .unknown }
        let path = GroupPath.list.inEnvironment(of: visit)
        let isTroubled = known.contains { $0.cause.needsAttention && !$0.isManaged }
        var sums: [Timestamp: Double] = [:]
        for topic in groups.flatMap(\.topics) {
            let history = period == .hour ? topic.hour : period == .day ? topic.day : topic.hours
            for (time, lag) in history.samples { sums[time, default: 0] += Double(lag) }
        }
        let worst = known.map(\.lagMilliseconds).max()
        let all = Wording.count(groups.count, "consumer group")
        let gap = known.count < groups.count ? "in \(known.count) of \(all)" : nil
        return [
            Fact(
                fact: "Lag", figure: known.isEmpty ? "–" : Wording.grouped(known.clampedSum(\.lag)),
                meaning: gap ?? "", isWarning: isTroubled, detailsHref: path, unit: "records",
                drawing: trend(sums.sorted { $0.key < $1.key }.map(\.value))),
            Fact(
                fact: "Worst lag", figure: worst.map { Words.briefDuration(milliseconds: $0) } ?? "–",
                meaning: gap ?? "of \(all)", isWarning: isTroubled, detailsHref: path),
        ]
    }

    /// It begins with the first measurement, since a young history would be a sliver. Nil for less than two values.
    private func trend(_ values: [Double?]) -> String? {
        let measured = Array(values.drop { $0 == nil })
        return measured.count > 1 ? Sparkline(measured).html : nil
    }
}

extension Fact {
    /// The last word of a figure such as `724 kB/s` becomes its unit.
    fileprivate var withUnitApart: Fact {
        guard let space = figure.lastIndex(of: " ") else { return self }
        return Fact(
            fact: fact, figure: String(figure[..<space]), detailsHref: detailsHref,
            unit: String(figure[space...].dropFirst()), drawing: drawing)
    }
}
