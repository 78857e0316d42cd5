// SPDX-License-Identifier: Apache-2.0

internal import CommunityModel
internal import Ledger
internal import PortalWeb
internal import Usage

/// A small chart by month for each of some figures.
struct MonthCharts: PageContent {
    static let template = Template("month-charts", PackageResources.month_charts_mustache)
    static let examples = [
        MonthCharts(
            charts: [
                Entry(caption: "Links", latest: "4", figureHref: AdoptionPath.figure(.links), drawing: "<svg></svg>")
            ], table: TableView(["Month", "Links"], rows: [[.init("December 2027"), .init("4")]]))
    ]

    struct Entry: Sendable {
        let caption, latest: String
        let figureHref: PagePath
        let drawing: String
    }

    let charts: [Entry]
    let table: TableView?
}

extension Panel {
    /// The charts of some figures, and one table of them all.
    init(byMonth figures: [AdoptionFigure], of report: AdoptionReport, _ visit: Visit) {
        let periods = PeriodSwitch([.year, .twoYears], standard: .year, at: visit.path, visit.query)
        let (currency, last) = (report.currency, report.runningMonth.month)
        let months = last.advanced(by: periods.chosen == .year ? -11 : -23)...last
        let known = report.months.filter { months.contains($0.month) }
        let charts = figures.map { figure -> MonthCharts.Entry in
            let values = months.map { month in known.first { $0.month == month }?[figure] }
            var unit = ChartUnit(
                whole: { figure.words($0, in: currency) },
                brief: { figure.unit == .stage ? "\($0)" : figure.words($0, in: currency) })
            if figure.unit == .seconds { unit = .seconds(upTo: values.compactMap(\.self).max() ?? 0) }
            let chart = Chart(
                .bars, over: .months(months), [Chart.Series(figure.title, whole: values)], unit: unit,
                height: figures.count == 1 ? 160 : 56)
            return MonthCharts.Entry(
                caption: figure.title, latest: report.words(figure), figureHref: AdoptionPath.figure(figure),
                drawing: chart.html)
        }
        let rows = known.reversed().map { month -> [TableView.Cell] in
            [TableView.Cell(Words.month(month.month))] + figures.map { TableView.Cell(month.words($0, in: currency)) }
        }
        self.init(
            "By month",
            text: report.months.count > 1
                ? nil : "The charts begin with this month. Each month keeps its last figures.",
            [MonthCharts(charts: charts, table: TableView(["Month"] + figures.map(\.title), rows: rows))])
        self.periods = periods
    }
}
