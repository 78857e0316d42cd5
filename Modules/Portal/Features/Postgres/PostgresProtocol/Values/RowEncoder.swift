// SPDX-License-Identifier: Apache-2.0

package import Primitives
package import ResultRows
internal import Text

/// Turns the cells of a result into DataRow messages.
package struct RowEncoder: Sendable {
    private let columns: [PostgresColumn]
    private let cells: [CellEncoder]

    /// - Parameter formats: One for each column.
    package init(columns: [PostgresColumn], formats: [ValueFormat]) {
        self.columns = columns
        cells = zip(columns, formats).map { CellEncoder(type: $0.type, isBinary: $1 == .binary) }
    }

    /// - Throws: For a value that its type in PostgreSQL cannot hold.
    package func dataRows(of batch: RowBatch) throws(PostgresError) -> DataRows {
        precondition(batch.columnCount == cells.count, "\(batch.columnCount) cells for \(cells.count) columns")
        var (writer, iterator) = (ByteWriter(capacity: batch.bytes.count + 16 * batch.rowCount), batch.makeIterator())
        for _ in 0..<batch.rowCount {
            writer.write("D")
            try writer.writeWithLength(countsItself: true) { writer throws(PostgresError) in
                writer.writeInteger(UInt16(cells.count))
                for index in cells.indices {
                    guard let cell = iterator.next() else { preconditionFailure("a batch lacks a cell") }
                    do throws(PostgresError) {
                        try cells[index].writeField(batch.bytes.slice(cell.place), cell.kind, to: &writer)
                    } catch {
                        let message = "the column \"\(columns[index].name)\" cannot be sent: \(error.message)"
                        throw PostgresError(error.state, message, hint: error.hint)
                    }
                }
            }
        }
        return DataRows(bytes: writer.shared, count: batch.rowCount)
    }
}

/// Whole DataRow messages.
package struct DataRows: Sendable {
    package private(set) var bytes = SharedBytes.empty
    package private(set) var count = 0

    package init() {}

    init(bytes: SharedBytes, count: Int) { (self.bytes, self.count) = (bytes, count) }

    /// Removes the first rows, or all if there are no more than that.
    package mutating func take(_ wanted: Int) -> DataRows {
        guard wanted < count else { return exchange(&self, with: DataRows()) }
        var end = 0
        for _ in 0..<wanted { end += 1 + Int(bytes.loadBigEndian(at: end + 1) as Int32) }
        defer { self = DataRows(bytes: bytes.slice(end..<bytes.count), count: count - wanted) }
        return DataRows(bytes: bytes.slice(0..<end), count: wanted)
    }
}
