// SPDX-License-Identifier: Apache-2.0

public import Ledger
public import Primitives
public import Tenancy
public import Usage

/// How far the organisation has come, as a pure function of its facts. An `Onlooker` tells what an account may see.
///
/// - SeeAlso: docs/guides/costs.md
public struct AdoptionReport: Sendable {
    public let computedAt: Timestamp
    public let days: ClosedRange<Day>
    /// The part of `days` since the first tenant was created. The stage, scores and lead times need a week of it.
    public let period: ObservedPeriod
    /// The part of `days` in which all usage has cost `runningMonth.cost`.
    public let usagePeriod: ObservedPeriod
    /// What holds so far, even while it is too early to call it the organisation's stage.
    public let stage: AdoptionStage
    /// What the organisation's following stage needs, as a sentence; nil at the last one.
    public let next: String?
    /// Sorted by tenant.
    public let standings: [Standing]
    public let network: TeamNetwork
    public let portfolio: Portfolio
    public let goals: [GoalProgress]
    public let readiness: [ReadinessCategory]
    /// The figures of today.
    public let runningMonth: AdoptionMonth
    /// Ascending, up to the running month. A month in which no portal ran is missing.
    public let months: [AdoptionMonth]
    /// The caller stores them.
    public let newLeadTimes: [LeadTime]
    private let readings: [AdoptionFigure: FigureReading]

    public var currency: Currency { runningMonth.currency }

    public init(_ facts: AdoptionFacts) {
        let (analysis, today) = (Analysis(facts), Day(facts.now))
        let (standings, newLeadTimes) = (analysis.standings, analysis.newLeadTimes)
        let network = TeamNetwork(reads: analysis.crossReads, teams: analysis.activeTeams.map(\.name))
        let leadTimes = facts.leadTimes + newLeadTimes
        let period = facts.usage.period.since(facts.teams.map(\.createdAt).min() ?? facts.now).needing(.week)
        var readings: [AdoptionFigure: FigureReading] = [:]
        for figure in AdoptionFigure.allCases {
            readings[figure] = analysis.measure(figure, standings, network, leadTimes)
            readings[figure]?.isTooEarly = figure.isVerdict && period.isTooEarly
        }
        (self.period, usagePeriod) = (period, facts.usage.period.needing(.week))
        (computedAt, days, portfolio) = (facts.now, facts.usage.days, analysis.portfolio)
        (self.standings, self.network, self.newLeadTimes) = (standings, network, newLeadTimes)
        self.readings = readings
        stage = standings.organisationStage
        next = stage.next.map { next in
            let count = standings.lackingCount(for: next)
            return
                "\(count) more \(count == 1 ? "team has" : "teams have") to reach stage \(next.rawValue), \(next.name)."
        }
        goals = facts.goals.map { GoalProgress($0, at: readings[$0.figure]?.value, on: today) }
        readiness = analysis.readiness(leadTimes: leadTimes, goals: goals)
        let values = readings.compactMap { figure, found in found.value.map { (figure.rawValue, $0) } }
        let score = period.isTooEarly ? nil : readiness.flatMap(\.checks).score
        runningMonth = AdoptionMonth(
            month: today.month, figures: Dictionary(uniqueKeysWithValues: values),
            readiness: score.map { Int64(($0 * 100).rounded()) }, cost: facts.usage.cost,
            currency: facts.usage.currency, watchedSince: facts.watchedSince, wasTooEarly: period.isTooEarly)
        months = facts.months.filter { $0.month < today.month } + [runningMonth]
    }

    public subscript(figure: AdoptionFigure) -> FigureReading { readings[figure] ?? FigureReading(nil, []) }

    public func check(named name: String) throws(TenancyRefusal) -> ReadinessCheck {
        guard let check = readiness.flatMap(\.checks).first(where: { $0.name == name }) else {
            throw .notFound("check", name: name)
        }
        return check
    }
}

extension Analysis {
    fileprivate func measure(
        _ figure: AdoptionFigure, _ standings: [Standing], _ network: TeamNetwork, _ leadTimes: [LeadTime]
    ) -> FigureReading {
        switch figure {
        case .stage:
            let teams = standings.sorted { $0.stage.rawValue > $1.stage.rawValue }.map {
                Evidence(
                    kind: .tenant, name: $0.tenant, note: $0.next ?? "",
                    quantity: Quantity(Int64($0.stage.rawValue), .stage))
            }
            return FigureReading(Int64(standings.organisationStage.rawValue), teams)
        case .links:
            let links = network.links.map {
                Evidence(
                    kind: .tenant, name: $0.from, note: "read by \($0.to)", quantity: Quantity($0.byteCount, .bytes))
            }
            return FigureReading(counting: links)
        case .value:
            let hopes = portfolio.running.filter { $0.hope > 0 }.map {
                Evidence(
                    kind: .useCase, name: $0.declared.name, holds: !$0.declared.isUnconfirmed,
                    note: $0.declared.isUnconfirmed ? "unconfirmed" : $0.declared.value?.kind.rawValue ?? "",
                    quantity: Quantity($0.hope, .money))
            }
            return FigureReading(portfolio.running.confirmedValue, hopes)
        case .products:
            return FigureReading(
                counting: facts.products.filter(\.isPublished).map { Evidence(kind: .product, name: $0.name) })
        case .useCases:
            return FigureReading(
                counting: portfolio.running.filter(\.declared.stage.isInProduction).evidence(\.hasProductionTraffic))
        case .activeTeams: return FigureReading(counting: startedTeams)
        case .productReads: return FigureReading(shareOf: productReads)
        case .ownedTopics: return FigureReading(shareOf: ownedTopics)
        case .answeredQuestions: return FigureReading(shareOf: answeredQuestions)
        case .firstRecord: return FigureReading(medianOf: leadTimes.evidence(of: .firstRecord))
        case .firstRead: return FigureReading(medianOf: leadTimes.evidence(of: .firstRead))
        }
    }
}
