// SPDX-License-Identifier: Apache-2.0

internal import Tenancy
internal import Usage

/// Percentages are texts, such as `"99.99"`, so that no client rounds them.
struct NewObjectives: APIBody {
    struct CompletenessTerms: Codable {
        var percent: String
        /// Absent: every group.
        var group: String?

        func target() throws -> CompletenessTarget {
            CompletenessTarget(try Percentage(percent, field: "completeness.percent"), group: group)
        }
    }

    struct FreshnessTerms: Codable {
        var percent: String
        /// Absent: every group.
        var group: String?
        var lagMinutes, silenceMinutes: Int64?

        func target() throws -> FreshnessTarget {
            FreshnessTarget(
                try Percentage(percent, field: "freshness.percent"), group: group, lagMinutesMax: lagMinutes,
                silenceMinutesMax: silenceMinutes)
        }
    }

    var completeness: CompletenessTerms?
    var freshness: FreshnessTerms?

    static let example = NewObjectives(
        completeness: CompletenessTerms(percent: "99.99", group: "payments.billing"),
        freshness: FreshnessTerms(percent: "99", group: "payments.billing", lagMinutes: 5, silenceMinutes: 60))
}

extension Percentage {
    /// - Throws: A refusal that names `field`.
    init(_ text: String, field: String) throws(TenancyRefusal) {
        guard let percentage = Percentage(text) else {
            throw .invalid(field: field, "has to be from 0 to 100, with at most four decimals", validValue: "99.99")
        }
        self = percentage
    }
}

/// An objective is absent if the topic does not have it.
struct ObjectivesStatus: APIBody {
    struct CompletenessStatus: Codable {
        var percent: String
        var group: String?
        /// In records.
        var budget: BudgetFigures
    }

    struct FreshnessStatus: Codable {
        var percent: String
        var group: String?
        var lagMinutes, silenceMinutes: Int64?
        /// In minutes.
        var budget: BudgetFigures
    }

    struct BudgetFigures: Codable {
        var since: Moment
        var total, bad, allowed, remaining: Int64
        var achievedPercent: String
        var isUsedUp: Bool
        var days: [DayFigures]
    }

    struct DayFigures: Codable {
        var day: String
        var total, bad: Int64
    }

    var completeness: CompletenessStatus?
    var freshness: FreshnessStatus?

    static let example = ObjectivesStatus(
        completeness: CompletenessStatus(
            percent: "99.99", group: "payments.billing",
            budget: BudgetFigures(
                since: .example, total: 100_000, bad: 1, allowed: 10, remaining: 9, achievedPercent: "99.999",
                isUsedUp: false, days: [DayFigures(day: "2027-12-31", total: 100_000, bad: 1)])),
        freshness: FreshnessStatus(
            percent: "99", group: "payments.billing", lagMinutes: 5, silenceMinutes: 60,
            budget: BudgetFigures(
                since: .example, total: 1_000, bad: 2, allowed: 432, remaining: 430, achievedPercent: "99.8",
                isUsedUp: false, days: [DayFigures(day: "2027-12-31", total: 1_000, bad: 2)])))
}

extension ObjectivesStatus {
    init(_ row: TopicObjectives?) {
        self.init(
            completeness: row?.completeness.map {
                CompletenessStatus(
                    percent: "\($0.target.percentage)", group: $0.target.group,
                    budget: BudgetFigures($0.budget, allowed: $0.allowed))
            },
            freshness: row?.freshness.map {
                FreshnessStatus(
                    percent: "\($0.target.percentage)", group: $0.target.group, lagMinutes: $0.target.lagMinutesMax,
                    silenceMinutes: $0.target.silenceMinutesMax, budget: BudgetFigures($0.budget, allowed: $0.allowed))
            })
    }
}

extension ObjectivesStatus.BudgetFigures {
    fileprivate init(_ budget: ErrorBudget, allowed: Int64) {
        self.init(
            since: Moment(budget.since), total: budget.total, bad: budget.bad, allowed: allowed,
            remaining: max(0, allowed - budget.bad), achievedPercent: "\(budget.achieved)",
            isUsedUp: budget.bad > allowed,
            days: budget.days.map { .init(day: "\(Day($0.start))", total: $0.total, bad: $0.bad) })
    }
}
