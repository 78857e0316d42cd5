// SPDX-License-Identifier: Apache-2.0

package import PortalAPI
import Text

/// How a `ListCommand` prints its items.
package struct ListFormat<Item: APIBody>: Sendable {
    private let name: String
    private let whenEmpty: String
    private let columns: [Column]
    private let cells: @Sendable (Item) -> [Cell]

    /// - Parameters:
    ///   - name: The document's only field.
    ///   - whenEmpty: Stands in place of a table without rows. `{name}` stands for the name of the command's target.
    package init(_ name: String, whenEmpty: String, columns: [String], row: @escaping @Sendable (Item) -> [String]) {
        self.name = name
        self.whenEmpty = whenEmpty
        self.columns = columns.map(Column.text)
        cells = { row($0).map { Cell($0) } }
    }

    /// For items that have their own columns.
    package init(_ name: String, whenEmpty: String) where Item: TableRow {
        self.name = name
        self.whenEmpty = whenEmpty
        columns = Item.columns
        cells = { $0.cells }
    }

    func listing(of rows: [Verbatim<Item>], for target: String?) -> Listing<Item> {
        let whenEmpty = target.map { self.whenEmpty.replacing("{name}", with: $0.printable) } ?? self.whenEmpty
        return Listing(name: name, rows: rows, whenEmpty: whenEmpty, columns: columns, cells: cells)
    }
}
