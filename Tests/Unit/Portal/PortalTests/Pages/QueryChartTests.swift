// SPDX-License-Identifier: Apache-2.0

import PortalAPI
import PortalWeb
import Testing
import Text

@Suite("the chart of a query's answer")
struct QueryChartTests {
    private func chart(_ columns: KeyValuePairs<String, String>, _ rows: [[JSONValue]], form: String = "") throws
        -> QueryChart
    {
        let answer = QueryAnswer(
            columns: columns.map(\.key), types: columns.map(\.value), rows: rows, isCut: false, tables: [],
            milliseconds: 1)
        return try #require(QueryChart(answer, FormValues(form)))
    }

    @Test("a series over time is a line in the order of time, whatever the order of the rows")
    func line() throws {
        let rows: [[JSONValue]] = [["2027-01-04T12:00:00Z", 4], ["2027-01-04T10:00:00.5Z", 1], [.null, 9]]
        let chart = try chart(["hour": "TIMESTAMP WITH TIME ZONE", "n": "BIGINT"], rows)
        #expect(chart.drawing.plot.lines.count == 1 && chart.drawing.plot.bars.isEmpty)
        #expect(chart.drawing.alternative == "n: 1 at first, 4 at last, 4 at most (12:00).")
        #expect(chart.explanation == "Rows without a time of the calendar are left out.")
    }

    @Test("a result that is grouped by time and by a name has a line for each name")
    func split() throws {
        let rows: [[JSONValue]] = [["2027-01-04", "Rome", 1], ["2027-01-04", "Oslo", 2], ["2027-01-05", "Rome", 3]]
        let chart = try chart(["day": "DATE", "store": "VARCHAR", "n": "BIGINT"], rows)
        #expect(
            chart.drawing.plot.strips.map { $0.readings.map(\.words) } == [
                ["Oslo 2", "Rome 1"], ["Oslo no data", "Rome 3"],
            ])
    }

    @Test("categories are bars, and the chart says when it adds rows up or leaves bars out")
    func bars() throws {
        let rows: [[JSONValue]] = (0..<120).map { [.string("store \($0 % 60)"), 2] }
        let chart = try chart(["store": "VARCHAR", "n": "BIGINT"], rows)
        #expect(chart.drawing.plot.bars.count == 50 && chart.drawing.alternative == "n: 4 at most (store 0).")
        #expect(chart.explanation == "Rows with the same X are added up. These are the first 50 of 60 bars.")
    }

    @Test("the viewer's choice of columns holds only for the columns that it was made for")
    func choice() throws {
        let columns: KeyValuePairs = ["store": "VARCHAR", "a": "BIGINT", "b": "BIGINT"]
        let chosen = try chart(columns, [["Rome", 1, 2]], form: "shape=store,a,b&y=column:a")
        let stale = try chart(columns, [["Rome", 1, 2]], form: "shape=store,a&y=column:a")
        #expect(chosen.drawing.alternative.hasPrefix("a: 1") && stale.drawing.alternative.hasPrefix("b: 2"))
    }
}
