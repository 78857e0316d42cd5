// SPDX-License-Identifier: Apache-2.0

/// The geometry of a chart. Each `x` and `width` is a percentage, unless it says otherwise.
package struct ChartPlot: Sendable {
    package struct Bar: Sendable {
        package let x, y, width, height: Double
        let hue: Int
    }

    /// An event on the axis of time.
    package struct Mark: Sendable {
        package let x: Double
        /// Nil for an event without duration.
        package let extent: Double?
        let note: String
        /// Nil if the note would cover another one. The event then shows it on hover.
        let noteY: Int?
        let isTrouble, isInRightHalf: Bool
    }

    /// A strip of the plot that shows the values of one step while the pointer is over it.
    package struct Strip: Sendable {
        /// The place of the step. The strip begins at `start` from there.
        package let x, start, width: Double
        package let caption: String
        package let readings: [Reading]
        package let stepHref: PagePath?
        /// In pixels.
        let tipX, tipWidth, tipHeight: Int
        /// A narrow chart has no room for the tip on either side of such a step.
        let isCentral: Bool
    }

    package struct Reading: Sendable {
        let hue: Int
        package let words: String
        let wordsY: Int
        /// Where a line has its dot.
        let dotY: Double?
    }

    /// A value that stands above its bar.
    struct Figure: Sendable {
        let x, y: Double
        let words: String
    }

    /// A longer line shows the step with the highest value in each strip.
    private static let stripCountMax = 61
    private static let markCountMax = 12
    /// So many categories have room for their values above them and for level names below them.
    private static let roomyCategoryCountMax = 12
    /// A small value must still differ from none.
    private static let barHeightMin = 1.0
    /// The mean width of a character of the labels, in pixels, with some to spare.
    private static let characterWidth = 6.6

    let plotHeight: Double
    /// The width of the labels of `levels`, in pixels.
    let gutter: Int
    package let levels, ticks: [ChartAxis.Tick]
    let categories: [String]
    let isCrowded, hasBars, hasLinks: Bool
    package let lines: [ChartLine]
    package let bars: [Bar]
    let barFigures: [Figure]
    package let marks: [Mark]
    package let strips: [Strip]

    init(_ figures: ChartFigures, height: Double, events: [Chart.Event]) {
        let (axis, style) = (figures.axis, figures.style)
        let scale = ChartScale(figures.extent, stepMin: figures.unit.stepMin, height: height)
        let places = axis.places(in: style)
        plotHeight = height
        levels = scale.levels.map {
            ChartAxis.Tick(place: scale.y($0).inHundredths, label: $0 == 0 ? "0" : figures.unit.brief($0))
        }
        gutter = Self.width(of: levels.map(\.label))
        ticks = axis.ticks(in: style)
        categories = axis.isTime ? [] : (0..<axis.count).map(axis.caption)
        isCrowded = categories.count > Self.roomyCategoryCountMax
        hasBars = style != .lines
        lines = (hasBars ? [] : figures.series).enumerated().map { index, series in
            let heights = series.values.map { $0.map(scale.y) }
            return ChartLine(hue: index + 1, places: places, heights: heights, base: scale.y(0))
        }
        bars = hasBars ? Self.bars(of: figures, on: scale) : []
        let showsValues = hasBars && !axis.isTime && !isCrowded && figures.series.count == 1
        barFigures = zip(places, showsValues ? figures.series[0].values : []).compactMap { place, value in
            value.map {
                Figure(x: place.inHundredths, y: scale.y(max(0, $0)).inHundredths, words: figures.unit.words($0))
            }
        }
        marks = Self.marks(of: events, in: figures)
        strips = Self.strips(of: figures, at: places, on: scale)
        hasLinks = strips.contains { $0.stepHref != nil }
    }

    private static func bars(of figures: ChartFigures, on scale: ChartScale) -> [Bar] {
        let slot = 100 / Double(max(1, figures.axis.count))
        let isStacked = figures.style == .stackedBars
        // A few bars stay slim.
        let groupWidth = min(0.8 * slot, 11)
        let width = isStacked ? groupWidth : groupWidth / Double(max(1, figures.series.count))
        let zero = scale.y(0)
        var bars: [Bar] = []
        for step in 0..<figures.axis.count {
            var (upper, lower) = (zero, zero)
            for (index, series) in figures.series.enumerated() {
                guard let value = series.values[step], value != 0 else { continue }
                let height = max(barHeightMin, abs(scale.y(value) - zero))
                let x = (Double(step) + 0.5) * slot - groupWidth / 2 + (isStacked ? 0 : Double(index) * width)
                let y = value > 0 ? upper - height : lower
                bars.append(
                    Bar(
                        x: x.inHundredths, y: y.inHundredths, width: width.inHundredths, height: height.inHundredths,
                        hue: index + 1))
                guard isStacked else { continue }
                if value > 0 { upper -= height } else { lower += height }
            }
        }
        return bars
    }

    private static func marks(of events: [Chart.Event], in figures: ChartFigures) -> [Mark] {
        let spans = events.compactMap { event -> (event: Chart.Event, start: Double, end: Double)? in
            guard let start = figures.axis.place(of: event.start, in: figures.style),
                let end = figures.axis.place(of: event.end ?? event.start, in: figures.style), start <= 100, end >= 0
            else { return nil }
            return (event, max(0, start), min(100, end))
        }
        // The three latest events have a line each for their notes.
        return spans.sorted { $0.start > $1.start }.prefix(markCountMax).enumerated().map { index, span in
            Mark(
                x: span.start.inHundredths, extent: span.end > span.start ? (span.end - span.start).inHundredths : nil,
                note: span.event.label, noteY: index < 3 ? 10 + 14 * index : nil, isTrouble: span.event.isWarning,
                isInRightHalf: span.start > 50)
        }
    }

    private static func strips(of figures: ChartFigures, at places: [Double], on scale: ChartScale) -> [Strip] {
        let hasBars = figures.style != .lines
        func peak(at step: Int) -> Double { figures.series.compactMap { $0.values[step] }.max() ?? -.infinity }
        let length = hasBars ? 1 : max(1, (places.count + stripCountMax - 1) / stripCountMax)
        let steps = stride(from: 0, to: places.count, by: length).compactMap { first in
            (first..<min(first + length, places.count)).max { peak(at: $0) < peak(at: $1) }
        }
        return steps.enumerated().map { index, step in
            let x = places[step]
            let start = index == 0 ? 0 : (places[steps[index - 1]] + x) / 2
            let end = index == steps.count - 1 ? 100 : (x + places[steps[index + 1]]) / 2
            let readings = figures.series.enumerated().map { index, series -> Reading in
                let value = series.values[step]
                let name = figures.series.count > 1 ? "\(shortened(series.name)) " : ""
                return Reading(
                    hue: index + 1, words: name + (value.map(figures.unit.words) ?? "no data"), wordsY: 33 + 15 * index,
                    dotY: hasBars ? nil : value.map { scale.y($0).inHundredths })
            }
            var caption = shortened(figures.axis.caption(of: step))
            if case .times = figures.axis { caption += " UTC" }
            let tipWidth = width(of: [caption] + readings.map(\.words)) + 20
            return Strip(
                x: x.inHundredths, start: (start - x).inHundredths, width: (end - start).inHundredths, caption: caption,
                readings: readings, stepHref: figures.link(at: step), tipX: x > 50 ? -12 - tipWidth : 12,
                tipWidth: tipWidth, tipHeight: 28 + 15 * readings.count, isCentral: (25...75).contains(x))
        }
    }

    private static func width(of lines: [String]) -> Int {
        Int(Double(lines.map(\.count).max() ?? 0) * characterWidth)
    }

    /// Names often differ only at their ends.
    private static func shortened(_ name: String) -> String {
        name.count <= 24 ? name : "\(name.prefix(9))…\(name.suffix(14))"
    }
}
