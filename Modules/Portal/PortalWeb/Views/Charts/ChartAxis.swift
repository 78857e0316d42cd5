// SPDX-License-Identifier: Apache-2.0

package import Primitives
internal import Text
package import Usage

/// The steps of a chart from left to right. Times are in UTC.
package enum ChartAxis: Sendable {
    /// Ascending. A bar begins at its time, and the times of bars are equally far apart.
    case times([Timestamp])
    case days(ClosedRange<Day>)
    case months(ClosedRange<Month>)
    case categories([String])

    /// A label on an axis.
    package struct Tick: Sendable {
        package let place: Double
        package let label: String
    }

    /// More labels would touch each other on a phone.
    private static let tickCountMax = 5
    private static let tickSeconds: [Int64] = [
        1, 2, 5, 15, 30, 60, 120, 300, 900, 1_800, 3_600, 7_200, 10_800, 21_600, 43_200, 86_400, 2 * 86_400, 7 * 86_400,
        14 * 86_400,
    ]

    var count: Int {
        switch self {
        case .times(let times): times.count
        case .days(let days): days.count
        case .months(let months): months.count
        case .categories(let names): names.count
        }
    }

    var isTime: Bool { if case .categories = self { false } else { true } }

    /// The head of the first column in the chart's table.
    var heading: String {
        switch self {
        case .times: "Time (UTC)"
        case .days: "Day (UTC)"
        case .months: "Month"
        case .categories: "Name"
        }
    }

    func prefix(_ count: Int) -> ChartAxis {
        switch self {
        case .times(let times): .times(Array(times.prefix(count)))
        case .days(let days): .days(days.lowerBound...days.lowerBound.advanced(by: count - 1))
        case .months(let months): .months(months.lowerBound...months.lowerBound.advanced(by: count - 1))
        case .categories(let names): .categories(Array(names.prefix(count)))
        }
    }

    /// Names a step as exactly as it takes to tell it from its neighbours.
    func caption(of step: Int) -> String {
        switch self {
        case .days(let days): return Words.day(days.lowerBound.advanced(by: step))
        case .months(let months): return Words.month(months.lowerBound.advanced(by: step))
        case .categories(let names): return names[step]
        case .times(let times):
            let time = times[step]
            let span = Self.milliseconds(from: times[0], to: times[times.count - 1])
            let stride = span / Double(max(1, times.count - 1))
            let day = span > 300 * Double(Day.milliseconds) ? Words.date(time) : Words.day(time)
            if stride >= Double(Day.milliseconds), time.rawValue.isMultiple(of: Day.milliseconds) { return day }
            let clock = Self.clock(time, hasSeconds: span > 0 && stride < 60_000)
            return span < 23 * 3_600_000 ? clock : "\(day) \(clock)"
        }
    }

    /// The middle of each step, as a percentage of the width.
    func places(in style: Chart.Style) -> [Double] {
        if case .times(let times) = self, style == .lines { return times.map { place(of: $0, in: style) ?? 100 } }
        return (0..<count).map { (Double($0) + 0.5) * 100 / Double(count) }
    }

    /// The percentage of the width at which `time` lies, which may be outside; nil unless the axis spans some time.
    func place(of time: Timestamp, in style: Chart.Style) -> Double? {
        guard case .times(let times) = self, let first = times.first, let last = times.last, first < last else {
            return nil
        }
        // The last bar begins one step before the right edge.
        let width = style == .lines ? 100 : 100 * Double(count - 1) / Double(count)
        return width * Self.milliseconds(from: first, to: time) / Self.milliseconds(from: first, to: last)
    }

    /// Empty for categories, which all have their names below them.
    func ticks(in style: Chart.Style) -> [Tick] {
        let places = places(in: style)
        /// The labels of the last step and of those that are a multiple of `cycle` before it.
        func spaced(cycle: Int, _ label: (Int) -> String) -> [Tick] {
            let cycleCount = (count - 1) / (cycle * Self.tickCountMax) + 1
            let distance = count <= cycle ? (count + 3) / 4 : cycle * cycleCount
            return stride(from: count - 1, through: 0, by: -max(1, distance)).reversed().map {
                Tick(place: places[$0].inHundredths, label: label($0))
            }
        }
        switch self {
        case .categories: return []
        case .days: return spaced(cycle: 7, caption)
        case .months(let months): return spaced(cycle: 6) { Self.brief(months.lowerBound.advanced(by: $0)) }
        case .times(let times):
            let ticks = Self.roundTimes(among: times).compactMap { time, label in
                place(of: time, in: style).map { Tick(place: $0.inHundredths, label: label) }
            }
            return ticks.isEmpty ? Array(spaced(cycle: 1, caption).suffix(1)) : ticks
        }
    }

    private static func roundTimes(among times: [Timestamp]) -> [(Timestamp, String)] {
        guard let first = times.first?.withinCalendar, let last = times.last?.withinCalendar else { return [] }
        let span = last.rawValue - first.rawValue
        guard let seconds = tickSeconds.first(where: { span < $0 * 1_000 * Int64(tickCountMax) }) else {
            let months = Day(first).month...Day(last).month
            let starts = stride(from: months.lowerBound, through: months.upperBound, by: (months.count + 3) / 4)
            return starts.map { ($0.days.lowerBound.start, brief($0)) }.filter { $0.0 >= first }
        }
        let step = seconds * 1_000
        let starts = stride(from: (first.rawValue + step - 1) / step * step, through: last.rawValue, by: Int(step))
        return starts.map { Timestamp($0) }.filter { times[0] <= $0 && $0 <= times[times.count - 1] }.map { time in
            let isMidnight = time.rawValue.isMultiple(of: Day.milliseconds)
            return (time, isMidnight ? Words.day(time) : clock(time, hasSeconds: seconds < 60))
        }
    }

    private static func milliseconds(from start: Timestamp, to end: Timestamp) -> Double {
        Double(end.rawValue) - Double(start.rawValue)
    }

    private static func clock(_ time: Timestamp, hasSeconds: Bool) -> String {
        let civil = CivilTime(secondsSince1970: time.rawValue / 1_000)
        let parts = [civil.hour, civil.minute] + (hasSeconds ? [civil.second] : [])
        return parts.map { $0 < 10 ? "0\($0)" : "\($0)" }.joined(separator: ":")
    }

    /// `Dec 2027`
    private static func brief(_ month: Month) -> String {
        let words = Words.month(month)
        return "\(words.prefix(3)) \(words.suffix(4))"
    }
}
