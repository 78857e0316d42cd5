// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Primitives
internal import Tenancy
internal import Usage

// The chart of the records that were written.
extension TopicPages {
    /// The sum of some topics of one environment: the last hours by the minute, or the last days by the hour.
    ///
    /// - Parameter path: The page that has the chart.
    func trafficPanel(of topics: [OwnedTopic], at path: PagePath, _ visit: Visit) async -> Panel {
        func choice(standard: ChartPeriod) -> PeriodSwitch {
            PeriodSwitch([.hour, .threeHours, .day, .week], standard: standard, at: path, visit.query)
        }
        var periods = choice(standard: .hour)
        var rates = await writeRates(of: topics, during: periods.chosen)
        // A topic that is written now and then opens with its week.
        if rates?.contains(where: { $0.perSecond ?? 0 > 0 }) == false, visit.query.filled("period") == nil {
            periods = choice(standard: .week)
            rates = await writeRates(of: topics, during: .week)
        }
        var panel = Panel(title: "Traffic", text: "This information is currently unavailable.")
        if let rates, rates.contains(where: { $0.perSecond ?? 0 > 0 }) {
            let series = Chart.Series("Written", rates.map(\.perSecond))
            panel = Panel(
                "Traffic", chart: Chart(.lines, over: .times(rates.map(\.start)), [series], unit: .recordsPerSecond))
            if periods.chosen.milliseconds <= WriteMinute.keptMilliseconds {
                panel.text = "Records count when their broker reports them, up to a minute after they were written."
            }
        } else if rates != nil {
            panel.text = "No record was counted in \(periods.chosen.words). A new one can take a minute to appear."
        }
        panel.periods = periods
        return panel
    }

    /// The mean rate of each minute or hour; nil while the usage cannot be read.
    func writeRates(of topics: [OwnedTopic], during period: ChartPeriod) async
        -> [(start: Timestamp, perSecond: Double?)]?
    {
        guard period.milliseconds > WriteMinute.keptMilliseconds else {
            let minutes = try? await service.topics.minutes(of: topics)
            return minutes?.suffix(period.hourCount * 60).map { ($0.start, Double($0.recordCount) / 60) }
        }
        let now = service.clock.now
        let createdAt = topics.map(\.createdAt).min() ?? now
        return try? await service.topics.hours(of: topics, count: period.hourCount).map { start, recordCount in
            // The running hour is not over, and the first one began with the topic. A report covers up to a minute.
            let end = min(now, start.advanced(byMilliseconds: WriteWindow.milliseconds))
            guard createdAt < end || recordCount > 0 else { return (start, nil) }
            let milliseconds = max(60_000, end.rawValue - (createdAt < end ? max(start, createdAt) : start).rawValue)
            return (start, Double(recordCount) * 1_000 / Double(milliseconds))
        }
    }
}
