// SPDX-License-Identifier: Apache-2.0

import Foundation
package import PortalAPI
package import Text

/// A list from the portal: as a table, or as a document with the API's own fields.
package struct BodyList: Report {
    package let document: JSONValue
    private let table: Table?
    private let empty: String

    /// - Parameters:
    ///   - name: The document's only field.
    ///   - empty: Stands in place of a table without rows.
    package init<Item: APIBody>(
        _ name: String, _ items: [Item], columns: [String], empty: String, row: (Item) -> [String]
    ) throws {
        document = .object([.init(name, try JSONValue(parsing: items.json()))])
        var table = Table(columns.map { .text($0) })
        for item in items { table.add(row(item).map { Cell($0) }) }
        (self.table, self.empty) = (items.isEmpty ? nil : table, empty)
    }

    package func lines(on terminal: Terminal) -> [String] { table?.lines(on: terminal) ?? [empty] }
}
