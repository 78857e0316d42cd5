// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import Text

/// The form of a query, beside the tables that the person may read.
struct QueryEditor: PageContent {
    static let template = Template("query-editor", PackageResources.query_editor_mustache)

    struct Table: Sendable {
        let name: String
        let columnsHref, sampleHref: PagePath
    }

    let topicsHref = TopicPath.list
    let action: PagePath
    var keepHref = DerivedPath.new
    let csrf, query: String
    var problem: String?
    var tables: [Table] = []
    var omittedCount: Int?

    static let examples = [
        QueryEditor(action: SQLPath.page, csrf: "token", query: ""),
        QueryEditor(
            action: SQLPath.page, csrf: "token", query: "SELECT <b> FROM shop.orders",
            problem: "The query cannot be run.",
            tables: [Table(name: "shop.orders", columnsHref: SQLPath.columns, sampleHref: SQLPath.page)],
            omittedCount: 2),
    ]
}

/// A bar for each row of a short result: its last column of numbers, by the other columns before it.
struct QueryChart: PageContent {
    static let template = Template("query-chart", PackageResources.query_chart_mustache)

    struct Bar: Sendable {
        let label, figure: String
        /// Percentages of the chart's width.
        let x, width: Double
    }

    let title: String
    let bars: [Bar]

    init?(_ answer: QueryAnswer) {
        guard (2...50).contains(answer.rows.count), (2...5).contains(answer.columns.count),
            let shown = answer.columns.indices.dropFirst().last(where: answer.isFigure)
        else { return nil }
        let names = (0..<shown).filter { $0 == 0 || !answer.isFigure($0) }
        // Halved, so that the span of the largest numbers is finite too.
        let values = answer.rows.map { Double($0[shown].text).flatMap { $0.isFinite ? $0 / 2 : nil } ?? 0 }
        let (low, high) = (values.reduce(0, min), values.reduce(0, max))
        guard high > low else { return nil }
        title = "\(answer.columns[shown]) by \(names.map { answer.columns[$0] }.joined(separator: ", "))"
        bars = zip(answer.rows, values).map { row, value in
            Bar(
                label: names.map { SQLPages.text(of: row[$0], lengthMax: 40) }.joined(separator: ", "),
                figure: SQLPages.text(of: row[shown], lengthMax: 40),
                x: ((min(0, value) - low) / (high - low) * 100).inHundredths,
                width: (abs(value) / (high - low) * 100).inHundredths)
        }
    }

    static var examples: [QueryChart] {
        var answer = QueryAnswer.example
        answer.rows += [["<Oslo>", -20_000], [.null, .null]]
        return [QueryChart(answer)].compactMap(\.self)
    }
}
