// SPDX-License-Identifier: Apache-2.0

package import PortalAPI
internal import Primitives
internal import Text

/// The chart of an answer: lines over a column of times, or bars for the values of any other column.
///
/// Rows that have the same place in the chart are added up.
package struct QueryChart: Sendable {
    /// A list from which the viewer chooses a column.
    struct Choice: Sendable {
        let field, caption: String
        let options: [FormField.Option]
    }

    /// What the heights stand for.
    private enum Measure: Equatable {
        case column(Int)
        case allColumns
        case rowCount
    }

    private static let categoryCountMax = 50
    private static let nameLengthMax = 60

    package let drawing: Chart
    /// Says what is drawn, and what is left out.
    package let explanation: String
    let choices: [Choice]
    /// Names the columns for which the choices are made.
    let shape: String

    /// Nil for an answer without rows.
    ///
    /// - Parameter values: The viewer's choices `x`, `y` and `split`. They count if `shape` names the same columns.
    package init?(_ answer: QueryAnswer, _ values: FormValues) {
        guard !answer.rows.isEmpty, !answer.columns.isEmpty else { return nil }
        // The columns that every table has begin with an underscore, and come last.
        let all =
            answer.columns.indices.filter { !answer.columns[$0].hasPrefix("_") }
            + answer.columns.indices.filter { answer.columns[$0].hasPrefix("_") }
        let named = all.map { (key: "column:\(answer.columns[$0])", label: answer.columns[$0], value: $0) }
        shape = String(answer.columns.joined(separator: ",").prefix(1_000))
        let wishes = values.exactly("shape") == shape ? values : FormValues("")
        var choices: [Choice] = []
        func choose<Value: Equatable>(
            _ field: String, _ caption: String, among options: [(key: String, label: String, value: Value)],
            standard: Value
        ) -> Value {
            let chosen = options.first { $0.key == wishes.exactly(field) }.map(\.value) ?? standard
            let listed = options.map { FormField.Option(choice: $0.key, text: $0.label, isChosen: $0.value == chosen) }
            choices.append(Choice(field: field, caption: caption, options: listed))
            return chosen
        }

        let x = choose("x", "X", among: named, standard: Self.standardAxis(among: all, of: answer))
        let figures = all.filter { $0 != x && answer.isFigure($0) }
        var measures = named.filter { figures.contains($0.value) }.map { ($0.key, $0.label, Measure.column($0.value)) }
        if figures.count > 1 { measures.append(("all", "All numbers", .allColumns)) }
        measures.append(("rows", "Number of rows", .rowCount))
        let lastFigure = figures.last { !answer.columns[$0].hasPrefix("_") }
        let measure = choose("y", "Y", among: measures, standard: lastFigure.map(Measure.column) ?? .rowCount)
        let labels = measure == .allColumns ? [] : all.filter { $0 != x && !answer.isFigure($0) && !answer.isTime($0) }
        var split: Int?
        if !labels.isEmpty {
            let options = named.filter { labels.contains($0.value) }.map { ($0.key, $0.label, Optional($0.value)) }
            // A result that is grouped by two columns gets a series for each value of the second.
            let second = answer.isUnique([x]) ? nil : labels.first { answer.isUnique([x, $0]) }
            split = choose("split", "Series", among: [("none", "One", nil)] + options, standard: second)
        }

        var sums = Sums(isOverTime: answer.isTime(x))
        for row in answer.rows {
            let step = answer.text(of: row[x], in: x, lengthMax: .max)
            let group = split.map { answer.text(of: row[$0], in: $0, lengthMax: .max) }
            switch measure {
            case .rowCount: sums.add(1, at: step, to: group ?? "Rows")
            case .column(let column): sums.add(Double(row[column].text), at: step, to: group ?? answer.columns[column])
            case .allColumns:
                for column in figures { sums.add(Double(row[column].text), at: step, to: answer.columns[column]) }
            }
        }
        (drawing, explanation) = Self.draw(sums, isCount: measure == .rowCount, isSplit: split != nil, of: answer)
        self.choices = choices
    }

    private static func standardAxis(among columns: [Int], of answer: QueryAnswer) -> Int {
        columns.first(where: answer.isTime) ?? columns.first { !answer.isFigure($0) } ?? columns[0]
    }

    private static func draw(_ sums: Sums, isCount: Bool, isSplit: Bool, of answer: QueryAnswer) -> (Chart, String) {
        var remarks: [String] = []
        if answer.isCut { remarks.append("Only the first \(Wording.count(answer.rows.count, "row")) count.") }
        if sums.hasAddedRows, !isCount { remarks.append("Rows with the same X are added up.") }
        var steps = sums.steps
        var axis = ChartAxis.categories(steps.prefix(categoryCountMax).map { String($0.prefix(nameLengthMax)) })
        if sums.isOverTime {
            let timed = steps.compactMap { step in (try? TypedTime(step, at: nil)).map { (step, $0.start) } }
                .sorted { $0.1 < $1.1 }
            if timed.count < steps.count { remarks.append("Rows without a time of the calendar are left out.") }
            steps = timed.map(\.0)
            axis = .times(timed.map(\.1))
        } else if steps.count > categoryCountMax {
            remarks.append("These are the first \(categoryCountMax) of \(Wording.count(steps.count, "bar")).")
            steps.removeLast(steps.count - categoryCountMax)
        }
        var names = sums.largestSeries(Chart.seriesCountMax)
        // Groups come in any order, and each is to keep its hue from run to run.
        if isSplit { names.sort() }
        if names.count < sums.names.count {
            remarks.append("These are the \(names.count) largest of \(Wording.grouped(sums.names.count)) series.")
        }
        let series = names.map { name in
            Chart.Series(String(name.prefix(nameLengthMax)), steps.map { sums.values[name]?[$0] })
        }
        let style: Chart.Style = sums.isOverTime ? .lines : isSplit ? .stackedBars : .bars
        let chart = Chart(style, over: axis, series, unit: isCount ? .count : .number, height: 340)
        return (chart, remarks.joined(separator: " "))
    }
}

/// The values of a chart by series and step, both in the order of the rows.
private struct Sums {
    let isOverTime: Bool
    private(set) var steps: [String] = []
    private(set) var names: [String] = []
    private(set) var values: [String: [String: Double]] = [:]
    private(set) var hasAddedRows = false
    private var knownSteps: Set<String> = []

    init(isOverTime: Bool) { self.isOverTime = isOverTime }

    mutating func add(_ value: Double?, at step: String, to name: String) {
        if knownSteps.insert(step).inserted { steps.append(step) }
        if values[name] == nil {
            names.append(name)
            values[name] = [:]
        }
        guard let value else { return }
        if values[name]?[step] != nil { hasAddedRows = true }
        values[name]?[step, default: 0] += value
    }

    func largestSeries(_ count: Int) -> [String] {
        let sizes = values.mapValues { $0.values.reduce(0) { $0 + abs($1) } }
        let largest = names.sorted { sizes[$0, default: 0] > sizes[$1, default: 0] }.prefix(count)
        return names.filter(largest.contains)
    }
}

extension QueryAnswer {
    /// Whether no two rows have the same values in all these columns.
    fileprivate func isUnique(_ columns: [Int]) -> Bool {
        Set(rows.map { row in columns.map { row[$0].text } }).count == rows.count
    }
}
