// SPDX-License-Identifier: Apache-2.0

package import Primitives
package import Usage

/// How far a chart looks back. The raw value is that of the parameter `period`.
package enum ChartPeriod: String, Sendable {
    case hour = "1h"
    case threeHours = "3h"
    case day = "24h"
    case week = "7d"
    case month = "30d"
    case quarter = "90d"
    case year = "1y"
    case twoYears = "2y"

    package var hourCount: Int {
        switch self {
        case .hour: 1
        case .threeHours: 3
        case .day: 24
        case .week: 7 * 24
        case .month: 30 * 24
        case .quarter: 90 * 24
        case .year: 365 * 24
        case .twoYears: 730 * 24
        }
    }

    package var milliseconds: Int64 { Int64(hourCount) * 3_600_000 }
    /// At least 1.
    package var dayCount: Int { max(1, hourCount / 24) }

    /// `24 h`
    package var label: String { "\(rawValue.dropLast()) \(rawValue.suffix(1))" }

    /// `the last 24 hours`
    package var words: String {
        switch self {
        case .hour: "the last hour"
        case .threeHours, .day: "the last \(hourCount) hours"
        case .week, .month, .quarter: "the last \(dayCount) days"
        case .year: "the last 12 months"
        case .twoYears: "the last 24 months"
        }
    }

    /// Its days, of which the last one contains `now`.
    package func days(until now: Timestamp) -> ClosedRange<Day> { Day(now).advanced(by: 1 - dayCount)...Day(now) }
}

/// The choice of a period for the charts of a page. A page has at most one.
package struct PeriodSwitch: PageContent {
    package static let template = Template("period-switch", PackageResources.period_switch_mustache)
    package static let examples = [PeriodSwitch([.hour, .day], standard: .hour, at: .home, FormValues("period=24h"))]

    package let chosen: ChartPeriod
    let choices: [PageLink]

    /// - Parameters:
    ///   - standard: The period if the query names none of those that are offered.
    ///   - path: The address of the page, with the other parameters that are to be kept.
    package init(_ offered: [ChartPeriod], standard: ChartPeriod, at path: PagePath, _ query: FormValues) {
        let asked = ChartPeriod(rawValue: query["period"])
        let chosen = offered.first { $0 == asked } ?? standard
        self.chosen = chosen
        choices = offered.map {
            PageLink($0.label, path.with("period", $0.rawValue).at("period"), isCurrent: $0 == chosen)
        }
    }
}
