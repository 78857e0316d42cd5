// SPDX-License-Identifier: Apache-2.0

public import Ledger
public import Tenancy
public import Usage

/// The figures as they stood at the end of a month, or stand now in the running one.
public struct AdoptionMonth: Row, Hashable {
    public static let kind = "adoption-month"

    public var month: Month
    /// By the raw values of `AdoptionFigure`. A figure is absent without facts, and while it is too early for it.
    public var figures: [String: Int64]
    /// The share of all readiness checks with facts that hold, in percent; nil while it is too early.
    public var readiness: Int64?
    /// What the usage of the last 30 days has cost, for accounts that see all costs.
    public var cost: Int64
    public var currency: Currency
    /// The first day whose usage any report has seen.
    var watchedSince: Day
    /// Whether it was too early for verdicts. Nil in rows of an earlier release, which summed unconfirmed values too.
    var wasTooEarly: Bool?
    public var id: String { "\(month)" }

    /// The sum of values that an earlier release has stored.
    public var unconfirmedValue: Int64? { wasTooEarly == nil ? figures[AdoptionFigure.value.rawValue] : nil }

    public subscript(figure: AdoptionFigure) -> Int64? {
        figure == .value && unconfirmedValue != nil ? nil : figures[figure.rawValue]
    }

    public func isTooEarly(for figure: AdoptionFigure) -> Bool { wasTooEarly == true && figure.isVerdict }

    /// Whether more than the cost differs, which changes with every report of usage.
    public func differs(from other: AdoptionMonth) -> Bool {
        month != other.month || figures != other.figures || readiness != other.readiness
            || wasTooEarly != other.wasTooEarly
    }
}

extension AdoptionProgress<Draft> {
    /// Stores the running month and the lead times that have ended. Another portal may have stored them already.
    public mutating func note(_ month: AdoptionMonth, _ leadTimes: [LeadTime]) throws {
        if month.month == Day(now).month, try find(AdoptionMonth.self, month.id) != month { put(month) }
        for time in leadTimes where try find(LeadTime.self, time.id) == nil { put(time) }
    }
}
