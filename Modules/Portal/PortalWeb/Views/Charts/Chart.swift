// SPDX-License-Identifier: Apache-2.0

package import Primitives

/// Lines or bars with their axes. The style sheet shows the values of a step when the pointer is over it.
///
/// Horizontal measures are percentages and vertical ones pixels, so a chart fills any width and its text keeps its
/// size.
package struct Chart: PageContent {
    package static let template = Template("chart", PackageResources.chart_mustache)

    package enum Style: Sendable { case lines, bars, stackedBars }

    package struct Series: Sendable {
        let name: String
        /// One for each step of the axis; nil where the value is unknown.
        let values: [Double?]

        package init(_ name: String, _ values: [Double?]) {
            self.name = name
            self.values = values.map { value in value.flatMap { $0.isFinite ? $0 : nil } }
        }

        package init(_ name: String, whole values: [Int64?]) {
            self.init(name, values.map { value in value.map { Double($0) } })
        }
    }

    /// Something that happened at a time or during a period.
    package struct Event: Sendable {
        let label: String
        let start: Timestamp
        let end: Timestamp?
        let isWarning: Bool

        package init(_ label: String, at start: Timestamp, until end: Timestamp? = nil, isWarning: Bool = false) {
            (self.label, self.start, self.end, self.isWarning) = (label, start, end, isWarning)
        }
    }

    struct Key: Sendable {
        let hue: Int
        let name: String
        /// The value of a line at its last step.
        let latest: String?
    }

    /// There are five hues, and grey.
    package static let seriesCountMax = 6
    /// More bars would be thinner than three pixels on a phone.
    package static let barCountMax = 120

    /// What the chart shows, for screen readers.
    package let alternative: String
    package let plot: ChartPlot
    let legend: [Key]
    private let figures: ChartFigures

    /// - Parameters:
    ///   - series: Those beyond `seriesCountMax` are left out, and so are the bars beyond `barCountMax`.
    ///   - height: Of the plot, in pixels.
    ///   - events: Only an axis of times shows them.
    ///   - links: Where a click on each step leads.
    package init(
        _ style: Style, over axis: ChartAxis, _ series: [Series], unit: ChartUnit, height: Int = 160,
        events: [Event] = [], links: [PagePath?] = []
    ) {
        precondition(series.allSatisfy { $0.values.count == axis.count }, "a series lacks \(axis.count) values")
        let count = style == .lines ? axis.count : min(axis.count, Self.barCountMax)
        let drawn = series.prefix(Self.seriesCountMax).map { Series($0.name, Array($0.values.prefix(count))) }
        let figures = ChartFigures(style: style, axis: axis.prefix(count), series: drawn, unit: unit, links: links)
        self.figures = figures
        plot = ChartPlot(figures, height: Double(height), events: events)
        alternative = (drawn.map(figures.summary) + plot.marks.map { "\($0.note)." }).joined(separator: " ")
        legend = drawn.enumerated().compactMap { index, one in
            guard style == .lines || drawn.count > 1 else { return nil }
            let latest = style == .lines ? one.values.last?.map(unit.words) : nil
            return Key(hue: index + 1, name: one.name, latest: latest)
        }
    }

    /// The same figures as text; nil if there are none.
    package var table: TableView? { figures.table }
}

extension Panel {
    /// A chart below its title and legend.
    ///
    /// - Parameter hasTable: Whether the viewer can unfold the figures as a table.
    package init(_ title: String, chart: Chart, periods: PeriodSwitch? = nil, hasTable: Bool = true) {
        self.init(title: title, chart: chart, table: hasTable ? chart.table : nil, isFolded: true)
        self.periods = periods
    }
}

extension Double {
    package var inHundredths: Double { (self * 100).rounded() / 100 }
}
