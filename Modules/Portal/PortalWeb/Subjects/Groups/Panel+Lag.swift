// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import Primitives
package import Tenancy

extension Panel {
    /// More lines cannot be told apart.
    private static let lagLineCountMax = 4

    /// A chart of the lags that are highest now: those of a group's topics, or of a topic's groups.
    ///
    /// - Parameter path: The page that has the chart.
    package init(lagOf all: [(name: String, topic: TopicLag)], at path: PagePath, _ visit: Visit) {
        let periods = PeriodSwitch([.hour, .threeHours, .day], standard: .hour, at: path, visit.query)
        let period: LagPeriod = periods.chosen == .day ? .day : periods.chosen == .hour ? .hour : .hours
        let lines = all.sorted { $0.topic.lag > $1.topic.lag }.prefix(Self.lagLineCountMax)
        let histories = lines.map { Dictionary(period.history(of: $0.topic).samples.map { ($0.time, $0.lag) }) { $1 } }
        let known = histories.flatMap(\.keys)
        if let first = known.min(), let last = known.max(), first < last, let line = lines.first {
            let step = Int(period.history(of: line.topic).stepMilliseconds)
            // The history of a group whose coordinator does not answer can be much older than the others.
            let start = max(first.rawValue, last.rawValue - periods.chosen.milliseconds)
            let times = stride(from: start, through: last.rawValue, by: step).map { Timestamp($0) }
            let series = zip(lines, histories).map { line, lags in
                Chart.Series(line.name, whole: times.map { lags[$0] })
            }
            self.init("Lag", chart: Chart(.lines, over: .times(times), series, unit: .records))
        } else {
            self.init(title: "Lag", text: "The portal has only just begun to watch this lag.")
        }
        if all.count > lines.count { text = text ?? "The \(lines.count) of \(all.count) with the most lag now." }
        self.periods = periods
    }
}
