// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import Primitives
internal import Text

/// The rows of an answer, with their chart behind a tab.
struct QueryResultView: PageContent {
    static let template = Template("query-result", PackageResources.query_result_mustache)
    /// The most rows that the page asks for. The chart has them all.
    static let rowCountMax = 1_000
    /// A table that is further behind its topic is not called fresh.
    private static let freshMillisecondsMax: Int64 = 120_000

    struct Cell: Sendable {
        let text: String
        /// The CSS classes.
        let look: String
    }

    struct Row: Sendable {
        let number: Int
        let cells: [Cell]
    }

    struct Source: Sendable {
        let name, state: String
        let tableHref: PagePath
    }

    let status: String
    let freshness: Tag?
    let heads: [Cell]
    let rows: [Row]
    /// Says how to get the rows that the page leaves out.
    let rest: String?
    let sources: [Source]
    let chart: QueryChart?
    let showsChart: Bool
    let deriveHref: PagePath

    /// - Parameters:
    ///   - values: Of the form, which says how to draw the chart.
    ///   - start: When the viewer asked.
    init(_ answer: QueryAnswer, _ values: FormValues, in environment: String?, at start: Timestamp) {
        let looks = answer.columns.indices.map { answer.isFigure($0) ? "n" : "" }
        heads = zip(answer.columns, looks).map { Cell(text: $0, look: $1) }
        let shown = answer.rows.prefix(max(1, SQLPages.cellCountMax / max(1, answer.columns.count)))
        let decimalCounts = answer.columns.indices.map { column in
            answer.isFigure(column) ? shown.compactMap { Self.decimalCount(of: $0[column].text) }.max() : nil
        }
        rows = shown.enumerated().map { index, row in
            let cells = row.indices.map { column in
                let text = answer.text(of: row[column], in: column, lengthMax: SQLPages.cellLengthMax)
                return Cell(
                    text: Self.padded(text, toDecimalCount: decimalCounts[column]),
                    look: row[column] == .null ? "\(looks[column]) quiet" : looks[column])
            }
            return Row(number: index + 1, cells: cells)
        }
        let isCut = answer.isCut || shown.count < answer.rows.count
        status =
            "\(isCut ? "First " : "")\(Wording.count(shown.count, "row")) · \(Wording.grouped(answer.milliseconds)) ms"
        rest = isCut ? "The query has more rows. A download has them all." : nil

        let lags = answer.tables.map { table in
            table.completeUntil.map { time -> Int64 in
                let lag = start.rawValue - time.timestamp.rawValue
                return lag <= 0 ? 0 : max(1_000, lag / 1_000 * 1_000)
            }
        }
        sources = zip(answer.tables, lags).map { table, lag in
            let progress =
                lag.map { $0 == 0 ? "Complete" : "Complete up to \(Wording.duration(milliseconds: $0)) ago" }
                ?? "An open transaction or a cluster link may hold back records"
            return Source(
                name: table.name,
                state:
                    "\(progress) · \(Wording.count(table.records, "row")) · \(Wording.decimalBytes(table.sizeBytes))",
                tableHref: LakePath.table(of: table.topic).with("environment", environment))
        }
        freshness = Self.freshness(of: lags)
        chart = QueryChart(answer, values)
        showsChart = chart != nil && values["view"] == "chart"
        deriveHref = DerivedPath.new.with("environment", environment)
    }

    /// Nil unless the text is a number with a point and without an exponent.
    private static func decimalCount(of text: String) -> Int? {
        guard let point = text.utf8.firstIndex(of: UInt8(ascii: ".")) else { return nil }
        let decimals = text.utf8[point...].dropFirst()
        return decimals.allSatisfy { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) } ? decimals.count : nil
    }

    /// Adds zeros, so that the points of amounts such as 12.5 and 20.67 stand below each other.
    private static func padded(_ text: String, toDecimalCount count: Int?) -> String {
        guard let count, count <= 4, let own = decimalCount(of: text) else { return text }
        return text + String(repeating: "0", count: max(0, count - own))
    }

    /// - Parameter lags: In milliseconds, for each table; nil if an open transaction makes that unknown.
    private static func freshness(of lags: [Int64?]) -> Tag? {
        guard !lags.contains(nil) else { return Tag("May lack records", .neutral, icon: .clock) }
        return lags.compactMap(\.self).max().map { lag in
            guard lag > 0 else { return Tag("Up to date", .good, icon: .check) }
            let words = "\(Wording.duration(milliseconds: lag)) behind the topic\(lags.count == 1 ? "" : "s")"
            return Tag(words, lag <= freshMillisecondsMax ? .good : .neutral, icon: .clock)
        }
    }

    static var examples: [QueryResultView] {
        var answer = QueryAnswer.example
        answer.rows += [["<Oslo>", -20_000], [.null, .null]]
        answer.isCut = true
        let now = Moment.example.timestamp.advanced(byMilliseconds: 8_000)
        return [QueryResultView(answer, FormValues("view=chart"), in: "test", at: now)]
    }
}

extension QueryAnswer {
    /// A cell as the page shows it.
    func text(of cell: JSONValue, in column: Int, lengthMax: Int) -> String {
        let text = SQLPages.text(of: cell, lengthMax: lengthMax)
        // The header of the page says that times are in UTC.
        guard isTime(column), text.dropFirst(10).first == "T" else { return text }
        return "\(text.prefix(10)) \(text.dropFirst(11).prefix { $0 != "Z" })"
    }

    func isTime(_ column: Int) -> Bool {
        types[column] == "DATE" || types[column].hasPrefix("TIMESTAMP") && !types[column].hasSuffix("]")
    }
}
