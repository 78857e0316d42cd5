// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Primitives

/// The charts of a cluster's history.
struct HistoryCharts {
    /// More marks would hide the lines.
    private static let eventCountMax = 6

    private let samples: [ClusterSample]
    private let events: [ClusterEvent]
    /// Says why the charts are shorter than their period.
    private let note: String?

    init(_ figures: ClusterFigures, over period: HistoryPeriod, _ events: [ClusterEvent]) {
        let steps = Self.shownSteps(isKnown: figures.samples.map { $0.bytesInPerSecond != nil })
        var samples = Array(figures.samples[steps])
        // The legend shows the last value. It has to agree with the brokers' rows, and must not be an old one.
        if period == .hour || figures.latest.bytesInPerSecond == nil {
            var latest = figures.latest
            let afterLast = samples[samples.count - 1].time.timestamp.advanced(byMilliseconds: 1_000)
            latest.time = Moment(max(afterLast, latest.time.timestamp))
            samples.append(latest)
        }
        self.samples = samples
        self.events = events.suffix(Self.eventCountMax)
        guard let first = samples.first(where: { $0.bytesInPerSecond != nil })?.time else {
            note = "not measured yet"
            return
        }
        let since =
            period == .hour || period == .day ? "\(first.text.dropFirst(11).prefix(5)) UTC" : Words.day(first.timestamp)
        note = steps.lowerBound == 0 ? nil : "measuring since \(since)"
    }

    /// Leaves out most of the time before the first figure, so that a young history fills its chart, and the step that
    /// has begun without a figure so far.
    static func shownSteps(isKnown: [Bool]) -> Range<Int> {
        let stepCountMin = 3
        let end = isKnown.last == false ? isKnown.count - 1 : isKnown.count
        return max(0, min(isKnown.firstIndex(of: true) ?? end, end - stepCountMin))..<end
    }

    var throughput: Panel {
        let series = [
            Chart.Series("In", samples.map(\.bytesInPerSecond)), Chart.Series("Out", samples.map(\.bytesOutPerSecond)),
        ]
        return panel("Throughput", series, .bytesPerSecond)
    }

    var latency: Panel {
        // The buckets of the brokers' histograms do not justify more digits.
        func rounded(_ milliseconds: Double?) -> Double? {
            milliseconds.map { $0 < 1 ? $0.inHundredths : ($0 * 10).rounded() / 10 }
        }
        let series = [
            Chart.Series("p50", samples.map { rounded($0.produceP50Milliseconds) }),
            Chart.Series("p99", samples.map { rounded($0.produceP99Milliseconds) }),
        ]
        return panel("Produce latency", series, .milliseconds)
    }

    private func panel(_ title: String, _ series: [Chart.Series], _ unit: ChartUnit) -> Panel {
        let marks = events.map { event in
            event.isWarning
                ? Chart.Event(event.label, at: event.since, until: event.until, isWarning: true)
                : Chart.Event("\(event.label) started", at: event.since)
        }
        let chart = Chart(.lines, over: .times(samples.map(\.time.timestamp)), series, unit: unit, events: marks)
        var panel = Panel(title, chart: chart, hasTable: false)
        panel.note = note
        return panel
    }
}
