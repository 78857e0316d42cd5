// SPDX-License-Identifier: Apache-2.0

/// The figures of a chart, and how they read as text.
///
/// It is a class because templates reflect the members of structs, and they need none of these.
final class ChartFigures: Sendable {
    let style: Chart.Style
    let axis: ChartAxis
    let series: [Chart.Series]
    let unit: ChartUnit
    private let links: [PagePath?]

    init(style: Chart.Style, axis: ChartAxis, series: [Chart.Series], unit: ChartUnit, links: [PagePath?]) {
        (self.style, self.axis, self.series, self.unit, self.links) = (style, axis, series, unit, links)
    }

    func link(at step: Int) -> PagePath? { links.indices.contains(step) ? links[step] : nil }

    /// The lowest and the highest value that is drawn, or zero if that is further out.
    var extent: ClosedRange<Double> {
        var values = series.flatMap(\.values).compactMap(\.self)
        if style == .stackedBars {
            values = (0..<axis.count).flatMap { step -> [Double] in
                let column = series.compactMap { $0.values[step] }
                return [column.filter { $0 < 0 }.reduce(0, +), column.filter { $0 > 0 }.reduce(0, +)]
            }
        }
        return values.reduce(0, min)...values.reduce(0, max)
    }

    func summary(of series: Chart.Series) -> String {
        let known = series.values.enumerated().compactMap { step, value in value.map { (step: step, value: $0) } }
        guard let first = known.first, let last = known.last, let most = known.max(by: { $0.value < $1.value }) else {
            return "\(series.name): unknown."
        }
        let peak = "\(unit.words(most.value)) at most (\(axis.caption(of: most.step)))."
        guard style == .lines else {
            return "\(series.name): " + (sum(of: series).map { "\($0) in all, " } ?? "") + peak
        }
        return "\(series.name): \(unit.words(first.value)) at first, \(unit.words(last.value)) at last, \(peak)"
    }

    /// The latest step comes first.
    var table: TableView? {
        let steps = axis.isTime ? Array((0..<axis.count).reversed()) : Array(0..<axis.count)
        let rows = steps.map { step -> [TableView.Cell] in
            let values = series.map { TableView.Cell($0.values[step].map(unit.words) ?? "–") }
            return [TableView.Cell(axis.caption(of: step), href: link(at: step))] + values
        }
        let sums = series.compactMap(sum)
        return TableView([axis.heading] + series.map(\.name), rows: rows, sum: sums.isEmpty ? nil : ["Total"] + sums)
    }

    /// Only amounts by day are known to add up.
    private func sum(of series: Chart.Series) -> String? {
        guard case .days = axis, style != .lines else { return nil }
        return unit.words(series.values.compactMap(\.self).reduce(0, +))
    }
}
