// SPDX-License-Identifier: Apache-2.0

internal import Ledger
internal import PortalAPI
internal import PortalService
internal import Primitives
internal import Tenancy

/// The figures above the map: those of the cluster for a platform administrator, and else those of the own teams.
struct HomeFigures: SubjectPages {
    /// The hours of more topics take too long to read for a sparkline.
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
                drawing: Sparkline(figures.samples.map(value)).html)
        }
        func bytes(_ name: String, _ value: (ClusterSample) -> Double?) -> Fact {
            fact(name, value) { Throughput(perSecond: $0).byteText }.withUnitApart
        }
        var lag = fact("Worst lag", \.worstLagMilliseconds) { Words.briefDuration(milliseconds: Int64(min($0, 1e18))) }
        lag.detailsHref = GroupPath.list.inEnvironment(of: visit)
        lag.isWarning = figures.latest.worstLagMilliseconds ?? 0 >= 60_000
        var partitions = fact("Partitions in sync", \.inSyncPartitionCount) { Words.grouped(Int64($0)) }
        if let inSync = figures.latest.inSyncPartitionCount, let all = figures.latest.partitionCount {
            partitions.unit = "of \(Words.grouped(Int64(all)))"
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
        fact.drawing = Sparkline(sums).html
        // One team near its budget is no matter for the whole platform.
        fact.isWarning = false
        return fact
    }

    // MARK: The own teams

    func ofTeams(_ figures: TeamFigures, _ map: SeenMap?, over period: ChartPeriod, _ visit: Visit) async throws
        -> [Fact]
    {
        let environment = try service.environment(visit.environment).name
        let topics = figures.topics.map(\.topic).filter { $0.environment == environment }
        let groups = figures.groups.filter { $0.environment == environment }
        let teams = map.map { map in map.viewer.teams.compactMap { map.graph.teams[$0]?.sum } } ?? []
        func rate(_ name: String, _ rates: [Double?], _ path: PagePath) -> Fact {
            let total = map?.isLive == true ? Throughput(perSecond: rates.compactMap(\.self).reduce(0, +)) : nil
            return Fact(
                fact: name, figure: total?.figure ?? "–", detailsHref: path.inEnvironment(of: visit),
                unit: total.map { _ in "records/s" })
        }
        var written = rate("Written to your topics", teams.map(\.writeRate), TopicPath.list)
        written.drawing = await writeTrend(of: topics, over: period)?.html
        let read = rate("Read by your applications", teams.map(\.readRate), ApplicationPath.list)
        return (topics.isEmpty ? [] : [written]) + [read] + lag(of: groups, over: period, visit)
    }

    func cost(of forecasts: [Outlook.Forecast], in currency: Currency?) -> Fact {
        guard let money = currency?.words else {
            return Fact(fact: "Cost this month", figure: "–", detailsHref: UsagePath.costs, unit: "not known yet")
        }
        let spent = forecasts.clampedSum(\.spent)
        var fact = Fact(fact: "Cost this month", figure: money(spent), detailsHref: UsagePath.costs).withUnitApart
        fact.isWarning = forecasts.contains { $0.budget?.level(at: $0.spent) ?? .within > .within }
        if !forecasts.isEmpty, !forecasts.period.isTooEarly {
            let forecast = forecasts.clampedSum(\.amount)
            fact.unit = [fact.unit, "est. \(money(forecast).prefix { $0 != " " })"].compactMap(\.self).joined(
                separator: " · ")
            let share = Double(spent) / Double(max(1, forecast))
            fact.drawing = MeterBar(share, tone: fact.isWarning ? .warning : .good, isWide: true).html
        }
        return fact
    }

    private func writeTrend(of topics: [OwnedTopic], over period: ChartPeriod) async -> Sparkline? {
        let countMax = period == .day ? Self.hourlyTopicCountMax : TeamFigures.topicCountMax - 1
        guard (1...countMax).contains(topics.count) else { return nil }
        return await TopicPages(self).writeRates(of: topics, during: period).map { Sparkline($0.map(\.perSecond)) }
    }

    private func lag(of groups: [GroupStatus], over period: ChartPeriod, _ visit: Visit) -> [Fact] {
        guard !groups.isEmpty else { return [] }
        let known = groups.filter { !$0.isStale && $0.cause != .unknown }
        let path = GroupPath.list.inEnvironment(of: visit)
        let isTroubled = known.contains(where: \.cause.needsAttention)
        var sums: [Timestamp: Double] = [:]
        for topic in groups.flatMap(\.topics) {
            let history = period == .hour ? topic.hour : period == .day ? topic.day : topic.hours
            for (time, lag) in history.samples { sums[time, default: 0] += Double(lag) }
        }
        let worst = known.map(\.lagMilliseconds).max()
        return [
            Fact(
                fact: "Lag", figure: known.isEmpty ? "–" : Words.grouped(known.clampedSum(\.lag)),
                isWarning: isTroubled,
                detailsHref: path, unit: "records",
                drawing: Sparkline(sums.sorted { $0.key < $1.key }.map(\.value)).html),
            Fact(
                fact: "Worst lag", figure: worst.map { Words.briefDuration(milliseconds: $0) } ?? "–",
                meaning: "of \(Words.count(Int64(groups.count), "consumer group"))", isWarning: isTroubled,
                detailsHref: path),
        ]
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
