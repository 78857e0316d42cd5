// SPDX-License-Identifier: Apache-2.0

public import Tenancy
public import Usage

/// What the organisation wants a figure to reach by some day. A figure has at most one goal.
public struct Goal: Row, Hashable {
    public static let kind = "goal"

    public var figure: AdoptionFigure
    /// In the figure's unit, as is `baseline`.
    public var target: Int64
    public var due: Day
    /// Why it matters; may be empty.
    public var purpose: String
    /// The figure on the day `setOn`; nil if it had no facts.
    public var baseline: Int64?
    public var setOn: Day
    public var id: String { figure.rawValue }
}

/// A goal beside its live figure.
public struct GoalProgress: Hashable, Sendable {
    public enum State: String, Codable, CaseIterable, Sendable {
        case reached
        case onCourse = "on-course"
        case behind, missed
        /// The figure has no facts.
        case unknown
    }

    public let goal: Goal
    public let value: Int64?
    /// Where the straight line from the baseline to the target is today.
    public let expected: Int64
    public let state: State

    /// Nil if the figure has no facts.
    public var isOnCourse: Bool? { state == .unknown ? nil : state == .reached || state == .onCourse }

    public init(_ goal: Goal, at value: Int64?, on today: Day) {
        let start = goal.baseline ?? (goal.figure.isLowerBetter ? goal.target : 0)
        let dayCount = max(1, goal.setOn.distance(to: goal.due))
        let passedCount = min(dayCount, max(0, goal.setOn.distance(to: today)))
        let way = Int128(goal.target) - Int128(start)
        let expected = Int64(Int128(start) + way * Int128(passedCount) / Int128(dayCount))
        func meets(_ mark: Int64) -> Bool { value.map { goal.figure.isLowerBetter ? $0 <= mark : $0 >= mark } ?? false }
        (self.goal, self.value, self.expected) = (goal, value, expected)
        state =
            if meets(goal.target) { .reached } else if today > goal.due { .missed } else if value == nil {
                .unknown
            } else { meets(expected) ? .onCourse : .behind }
    }
}

/// The goals of adoption, and the figures of past months.
public struct AdoptionProgress<Base: Rows>: TenancySubject {
    package var rows: Base
    package init(rows: Base) { self.rows = rows }
}

extension AdoptionProgress<Draft> {
    /// Sets or replaces the goal of a figure. Only platform administrators may do this.
    ///
    /// - Parameter value: The live figure, from which a new target or date is approached.
    public mutating func setGoal(
        for figure: AdoptionFigure, target: Int64, due: Day, purpose: String, from value: Int64?, by account: Account
    ) throws -> Goal {
        try account.checkIsPlatformAdmin()
        let targetMax: Int64 =
            switch figure.unit {
            case .stage: Int64(AdoptionStage.nervousSystem.rawValue)
            case .percent: 100
            case .count, .seconds, .bytes, .money: UseCase.Value.amountMax
            }
        guard (1...targetMax).contains(target) else {
            throw TenancyRefusal.invalid(field: "target", "has to be from 1 to \(targetMax)", validValue: "")
        }
        let purpose = purpose.isEmpty ? "" : try draft.line(purpose, field: "purpose", countMax: 200, example: "")
        var goal = Goal(figure: figure, target: target, due: due, purpose: purpose, baseline: value, setOn: Day(now))
        // A pipeline that sets the same goal on every run must not move the line that the figure is held against.
        if let old = try find(Goal.self, goal.id), old.target == target, old.due == due {
            (goal.baseline, goal.setOn) = (old.baseline, old.setOn)
        } else if due < Day(now) {
            throw TenancyRefusal.invalid(field: "by", "is in the past", validValue: "\(Day(now).advanced(by: 90))")
        }
        put(goal)
        return goal
    }

    public mutating func deleteGoal(for figure: AdoptionFigure, by account: Account) throws {
        try account.checkIsPlatformAdmin()
        guard let goal = try find(Goal.self, figure.rawValue) else {
            throw TenancyRefusal.notFound("goal", name: figure.rawValue)
        }
        delete(goal)
    }
}
