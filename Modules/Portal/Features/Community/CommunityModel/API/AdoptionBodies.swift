// SPDX-License-Identifier: Apache-2.0

package import Ledger
package import PortalAPI
internal import Primitives
internal import Tenancy
package import Text
package import Usage

extension AdoptionFigure: Choice {}
extension Evidence.Kind: Choice {}
extension GoalProgress.State: Choice {}
extension Quantity.Unit: Choice {}

/// The adoption report as one account may see it.
package struct AdoptionView: APIBody {
    package struct Tenant: Codable, Sendable {
        package var tenant: String
        package var stage: Int
        /// Null at the last stage.
        package var next: OrNull<String>
    }

    package struct Network: Codable, Sendable {
        /// The largest first.
        package var links: [Link]
        /// Can be more than `links` has.
        package var linkCount: Int
    }

    /// The applications of `to` have read topics of `from`.
    package struct Link: Codable, Sendable {
        package var from, to: String
        package var bytes: Int64
    }

    package struct Category: Codable, Sendable {
        package var pillar, category: String
        /// From 0 to 1; null if no check has facts.
        package var score: OrNull<Double>
        package var checks: [CheckView]
    }

    package struct MonthView: Codable, Sendable {
        package var month: Month
        /// Those that had facts.
        package var figures: [FigureView]
        package var readinessPercent: Int64?
        /// In place of the figure `value`, in a month that a release without confirmations has stored.
        package var unconfirmedValue: Int64?
        /// Only for accounts that see all costs.
        package var cost: Int64?
    }

    /// Keeps the answer quick in a large organisation.
    private static let linkCountMax = 1_000
    private static let monthCountMax = 36

    package var from, to: Day
    package var computedAt: Moment
    /// Behind `stage`, the scores and the figures.
    package var observed: ObservedView
    package var stage: Int
    package var next: OrNull<String>
    package var tenants: [Tenant]
    package var network: Network
    package var readiness: [Category]
    package var figures: [FigureView]
    package var goals: [GoalView]
    package var months: [MonthView]
    package var currency: Currency
    package var minorDigits: Int
    /// Of the 30 days: all usage, and that of the running use cases. Only for accounts that see all costs.
    package var cost, useCaseCost: Int64?
    package var warnings: [String]
}

extension AdoptionView {
    package init(_ report: AdoptionReport, goals: [GoalProgress], warnings: [String], for onlooker: Onlooker) {
        let links = report.network.links.prefix(Self.linkCountMax).map {
            Link(from: $0.from, to: $0.to, bytes: $0.byteCount)
        }
        let readiness = report.readiness.map {
            Category(
                pillar: $0.pillar.rawValue, category: $0.name, score: OrNull($0.score),
                checks: $0.checks.map(CheckView.init))
        }
        let months = report.months.suffix(Self.monthCountMax).map { month in
            MonthView(
                month: month.month,
                figures: AdoptionFigure.allCases.map { FigureView($0, at: month[$0]) }.filter { $0.value != nil },
                readinessPercent: month.readiness, unconfirmedValue: month.unconfirmedValue,
                cost: onlooker.seesAllCosts && month.currency == report.currency ? month.cost : nil)
        }
        self.init(
            from: report.days.lowerBound, to: report.days.upperBound, computedAt: Moment(report.computedAt),
            observed: ObservedView(report.period),
            stage: report.stage.rawValue, next: OrNull(report.next),
            tenants: report.standings.map {
                Tenant(tenant: $0.tenant, stage: $0.stage.rawValue, next: OrNull($0.next))
            },
            network: Network(links: links, linkCount: report.network.links.count), readiness: readiness,
            figures: AdoptionFigure.allCases.map {
                FigureView($0, at: report[$0].valueSoFar, isTooEarly: report[$0].isTooEarly)
            },
            goals: goals.map(GoalView.init), months: months, currency: report.currency,
            minorDigits: report.currency.digitCount, warnings: warnings)
        guard onlooker.seesAllCosts else { return }
        (cost, useCaseCost) = (report.runningMonth.cost, report.portfolio.running.clampedSum(\.cost))
    }

    package static let example = AdoptionView(
        from: .example, to: .example, computedAt: .example, observed: .example, stage: 2,
        next: OrNull("1 more team has to reach stage 3, mission-critical."),
        tenants: [Tenant(tenant: "payments", stage: 4, next: OrNull("Read a published product of another team."))],
        network: Network(links: [Link(from: "shop", to: "payments", bytes: 1_048_576)], linkCount: 1),
        readiness: [
            Category(pillar: "ways of working", category: "operating model", score: OrNull(0.75), checks: [.example])
        ], figures: [.example], goals: [.example],
        months: [
            MonthView(
                month: .example, figures: [.example], readinessPercent: 60, unconfirmedValue: 25_000_000, cost: 41_000)
        ],
        currency: .dollar, minorDigits: 2, cost: 41_000, useCaseCost: 12_000,
        warnings: ["All usage of 'test' is missing: its cluster does not answer."])
    package static let schemaName = "AdoptionReport"
}

package struct FigureView: APIBody {
    package var figure: AdoptionFigure
    package var unit: Quantity.Unit
    /// Absent if there are no facts.
    package var value: Int64?
    /// Whether `value` is only what holds so far. Absent in months, which keep no such figure.
    package var isTooEarly: Bool?

    init(_ figure: AdoptionFigure, at value: Int64?, isTooEarly: Bool? = nil) {
        (self.figure, unit, self.value, self.isTooEarly) = (figure, figure.unit, value, isTooEarly)
    }

    package static let example = FigureView(.links, at: 12, isTooEarly: false)
    package static let schemaName = "AdoptionFigure"
}

package struct CheckView: APIBody {
    package var name, title, advice: String
    /// Null if there are no facts.
    package var holds: OrNull<Bool>
    package var factCount, holdingCount, percentMin: Int

    package static let example = CheckView(
        name: "owned-topics", title: "Topics have an owner",
        advice: "A platform administrator can give a topic to a team.",
        holds: OrNull(true), factCount: 40, holdingCount: 39, percentMin: 95)
    package static let schemaName = "ReadinessCheck"
}

extension CheckView {
    fileprivate init(_ check: ReadinessCheck) {
        self.init(
            name: check.name, title: check.title, advice: check.advice, holds: OrNull(check.holds),
            factCount: check.evidence.count, holdingCount: check.holdingCount, percentMin: check.percentMin)
    }
}

/// One of the facts behind a figure or a check.
package struct EvidenceView: APIBody {
    package var kind: Evidence.Kind
    package var name, note: String
    package var environment, title: String?
    package var holds: Bool?
    package var value: Int64?
    package var unit: Quantity.Unit?

    package static let example = EvidenceView(
        kind: .topic, name: "shop.orders", note: "read by payments", environment: "production", title: "Orders",
        holds: true, value: 1_048_576, unit: .bytes)
    package static let schemaName = "AdoptionFact"
}

extension EvidenceView {
    package init(_ evidence: Evidence) {
        self.init(
            kind: evidence.kind, name: evidence.name, note: evidence.note, environment: evidence.environment,
            title: evidence.title, holds: evidence.holds, value: evidence.quantity?.number,
            unit: evidence.quantity?.unit)
    }
}

package struct NewGoal: APIBody {
    /// In the figure's unit.
    package var target: Int64
    package var by: Day
    package var purpose: String?

    package init(target: Int64, by: Day, purpose: String?) {
        (self.target, self.by, self.purpose) = (target, by, purpose)
    }

    package static let example = NewGoal(target: 5, by: .example, purpose: "Teams build on each other")
    package static let rules: [String: JSONValue] = ["target": .positive, "purpose": .text(200)]
}

package struct GoalView: APIBody {
    package var figure: AdoptionFigure
    package var unit: Quantity.Unit
    package var target: Int64
    package var by: Day
    package var purpose: String
    /// Absent if the figure has no facts, or it is too early for it.
    package var value: Int64?
    /// Where the figure should be today.
    package var expected: Int64
    package var state: GoalProgress.State

    package static let example = GoalView(
        figure: .links, unit: .count, target: 20, by: .example, purpose: "Teams build on each other", value: 12,
        expected: 11, state: .onCourse)
    package static let schemaName = "Goal"
}

extension GoalView {
    package init(_ progress: GoalProgress) {
        let goal = progress.goal
        self.init(
            figure: goal.figure, unit: goal.figure.unit, target: goal.target, by: goal.due, purpose: goal.purpose,
            value: progress.value, expected: progress.expected, state: progress.state)
    }
}
