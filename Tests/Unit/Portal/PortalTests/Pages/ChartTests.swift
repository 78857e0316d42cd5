// SPDX-License-Identifier: Apache-2.0

import PortalWeb
import Primitives
import Testing
import Usage

@Suite("the charts of the pages")
struct ChartTests {
    /// Its days begin on 1 January 1970.
    private func bars(_ series: [Int64]..., style: Chart.Style = .stackedBars) -> Chart {
        let days = Day(number: 0)...Day(number: series[0].count - 1)
        return Chart(style, over: .days(days), series.map { .init("Cost", whole: $0) }, unit: .count, height: 150)
    }

    private func line(_ values: [Double?], everySeconds seconds: Int64 = 600, events: [Chart.Event] = []) -> Chart {
        let times = values.indices.map { Timestamp(3_600_000 + Int64($0) * seconds * 1_000) }
        return Chart(.lines, over: .times(times), [.init("Lag", values)], unit: .number, events: events)
    }

    @Test("bars are as high as their values on a round scale, and a day without a value has none")
    func scale() {
        let chart = bars([30, 0, 120, 60])
        #expect(chart.plot.levels.map(\.label) == ["0", "50", "100", "150"])
        #expect(chart.plot.levels.map(\.place) == [150, 100, 50, 0])
        #expect(chart.plot.bars.map(\.height) == [30, 120, 60])
        #expect(chart.plot.bars.map(\.y) == [120, 30, 90])
        #expect(chart.plot.bars.map { $0.x + $0.width / 2 } == [12.5, 62.5, 87.5])
        #expect(chart.alternative == "Cost: 210 in all, 120 at most (3 Jan).")
    }

    @Test("series are stacked or stand side by side, and a credit hangs below the line of zero")
    func stacking() {
        let stacked = bars([60, -50], [40, 0]).plot
        #expect(stacked.levels.map(\.label) == ["−50", "0", "50", "100"])
        #expect(stacked.bars.map { [$0.y, $0.height] } == [[40, 60], [0, 40], [100, 50]])
        let pair = bars([150], [50], style: .bars).plot.bars
        #expect(pair.map(\.y) == [0, 100] && pair[0].x + pair[0].width == pair[1].x)
    }

    @Test(
        "every bar can be seen, and lies inside the chart",
        arguments: [[0], [1], [-1], [7, 7, 7], [1, 1 << 60], [-999, 1_001], Array(1...120)] as [[Int64]])
    func bounds(values: [Int64]) {
        let plot = bars(values).plot
        #expect((2...6).contains(plot.levels.count))
        #expect(plot.bars.count == values.count { $0 != 0 })
        for bar in plot.bars {
            #expect(bar.height >= 1 && bar.y >= 0 && bar.y + bar.height <= 150.01)
            #expect(bar.width > 0 && bar.x >= 0 && bar.x + bar.width <= 100)
        }
    }

    @Test("a line has a gap where nothing was measured, and its hover says so")
    func gap() {
        let chart = line([0, 40, nil, .nan, 20])
        #expect(chart.plot.lines.map(\.course) == ["M0 160 250 0"])
        #expect(chart.plot.lines.map(\.dots) == ["M1000 80h0"])
        #expect(chart.plot.ticks.map(\.label) == ["01:00", "01:15", "01:30"])
        #expect(chart.plot.strips.map { $0.readings[0].words } == ["0", "40", "no data", "no data", "20"])
        #expect(chart.alternative == "Lag: 0 at first, 20 at last, 40 at most (01:10).")
    }

    @Test("a single value is a dot at the end of the chart")
    func dot() {
        #expect(line([0]).plot.lines.map(\.dots) == ["M1000 160h0"])
    }

    @Test("small and large values have round levels")
    func levels() {
        #expect(line([0.01, 0.06]).plot.levels.map(\.label) == ["0", "0.02", "0.04", "0.06"])
        #expect(line([-1, 60]).plot.levels.map(\.label) == ["0", "20", "40", "60"])
        #expect(line([1_900_000]).plot.levels.map(\.label) == ["0", "500k", "1M", "1.5M", "2M"])
        #expect(
            line([-.greatestFiniteMagnitude, .greatestFiniteMagnitude]).plot.levels.allSatisfy { $0.place.isFinite })
    }

    @Test("durations have levels in whole hours, and a quarter has a label every three weeks")
    func calendar() {
        let days = Day(number: 0)...Day(number: 89)
        let series = Chart.Series("Wait", whole: days.map { _ in 54_000 })
        let plot = Chart(.bars, over: .days(days), [series], unit: .seconds(upTo: 54_000)).plot
        #expect(plot.levels.map(\.label) == ["0", "5 h", "10 h", "15 h"])
        #expect(plot.ticks.map(\.label) == ["6 Jan", "27 Jan", "17 Feb", "10 Mar", "31 Mar"])
    }

    @Test("a long line has bounded markup, and keeps its peak in the drawing and on hover")
    func thinning() {
        var values: [Double?] = (0..<5_000).map { $0.isMultiple(of: 2) ? 1 : nil }
        values[3_210] = 40
        let chart = line(values, everySeconds: 1)
        #expect(chart.html.utf8.count < 50_000)
        #expect(chart.plot.lines[0].course.contains(" 642.1 0 "))
        #expect(chart.plot.strips.contains { $0.caption == "01:53:30 UTC" && $0.readings[0].words == "40" })
    }

    @Test("an event is cut to the period, or left out")
    func events() {
        let events = [
            Chart.Event("Before", at: Timestamp(0)),
            Chart.Event("Slow disk", at: Timestamp(0), until: Timestamp(3_900_000), isWarning: true),
        ]
        let chart = line([1, 2], events: events)
        #expect(chart.plot.marks.map { [$0.x, $0.extent] } == [[0, 50]])
        #expect(chart.alternative.hasSuffix(" Slow disk."))
    }

    @Test("text of people stays text")
    func escaping() {
        let markup = "<script>\"&"
        let series = [Chart.Series(markup, [1]), Chart.Series(markup, [2])]
        let chart = Chart(.bars, over: .categories([markup]), series, unit: .number, links: [.home])
        let html = Panel("Result", chart: chart).html
        #expect(html.contains(">&lt;script&gt;&quot;&amp;</text>") && !html.contains("<script"))
    }

    @Test(
        "the period comes from the address",
        arguments: [("7d", .week), ("24h", .day), ("90d", .hour), ("", .hour)]
            as [(String, ChartPeriod)])
    func period(parameter: String, expected: ChartPeriod) {
        let periods = PeriodSwitch([.hour, .day, .week], standard: .hour, at: .home, FormValues("period=\(parameter)"))
        #expect(periods.chosen == expected)
    }
}
