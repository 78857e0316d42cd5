// SPDX-License-Identifier: Apache-2.0

import PortalWeb
import Testing

@Suite("the tables beside the SQL editor")
struct TableTreeTests {
    private let names = (1_000..<4_000).map { "team\($0 / 10).orders_\($0)" }

    @Test("of thousands of tables it lists the first ones and those of the query, and counts the rest")
    func bound() {
        let html = TableTree(names, search: "", open: ["team399.orders_3999": "COLUMNS"], in: nil).html
        #expect(html.ranges(of: "data-table=").count == 201)
        #expect(html.contains("COLUMNS") && html.contains("data-partial") && html.contains("2,799 more"))
    }

    @Test("the search finds a table beyond the first ones, in any letter case")
    func search() {
        let html = TableTree(names, search: "Orders_3456", open: [:], in: nil).html
        #expect(html.ranges(of: "data-table=").count == 1)
        #expect(html.contains("data-table=\"team345.orders_3456\"") && !html.contains("data-partial"))
    }
}
