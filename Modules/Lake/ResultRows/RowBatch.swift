// SPDX-License-Identifier: Apache-2.0
package import Primitives
package import Text

/// Some rows of a query's result. As a sequence it gives their cells, row by row, and allocates nothing.
///
/// Each cell is stored as a 32-bit word, with its length above the three bits of its kind, and then its bytes.
package struct RowBatch: Sendable, Sequence {
    package struct Cell: Sendable {
        package enum Kind: UInt8, Sendable {
            /// Has no bytes.
            case null
            /// `true` or `false`.
            case boolean
            /// As JSON writes it, with all digits.
            case number
            /// UTF-8 without quotes or escapes. Times (RFC 3339), `NaN` and the infinities are text too.
            case text
            /// An array or an object, as compact JSON.
            case json
        }

        package let kind: Kind
        /// In the `bytes` of the batch.
        package let place: Range<Int>

        @inlinable package init(kind: Kind, place: Range<Int>) { (self.kind, self.place) = (kind, place) }
    }

    package struct Iterator: IteratorProtocol, Sendable {
        @usableFromInline let bytes: SharedBytes
        @usableFromInline var position = 0

        @inlinable package mutating func next() -> Cell? {
            guard position < bytes.count else { return nil }
            let (word, start) = (bytes.loadBigEndian(at: position) as UInt32, position + 4)
            guard let kind = Cell.Kind(rawValue: UInt8(word & 7)) else { preconditionFailure("a cell of kind \(word)") }
            position = start + Int(word >> 3)
            return Cell(kind: kind, place: start..<position)
        }
    }

    package let bytes: SharedBytes
    package let rowCount: Int
    package let columnCount: Int

    /// - Parameter bytes: Those of another batch.
    package init(bytes: SharedBytes, rowCount: Int, columnCount: Int) {
        (self.bytes, self.rowCount, self.columnCount) = (bytes, rowCount, columnCount)
    }

    /// - Precondition: Each row has `columnCount` values.
    package init(_ rows: [[JSONValue]], columnCount: Int) {
        var writer = ByteWriter()
        for row in rows {
            precondition(row.count == columnCount, "a row has \(row.count) values for \(columnCount) columns")
            for value in row {
                let kind: Cell.Kind =
                    switch value {
                    case .null: .null
                    case .boolean: .boolean
                    case .number: .number
                    case .string: .text
                    case .array, .object: .json
                    }
                let start = writer.beginCell()
                if kind != .null { writer.writeUTF8(value.stringValue ?? value.text) }
                writer.endCell(from: start, as: kind)
            }
        }
        self.init(bytes: writer.shared, rowCount: rows.count, columnCount: columnCount)
    }

    package func makeIterator() -> Iterator { Iterator(bytes: bytes) }

    package func text(of cell: Cell) -> String { bytes.text(in: cell.place) }

    package func value(of cell: Cell) throws(ParseError) -> JSONValue {
        switch cell.kind {
        case .null: .null
        case .boolean: .boolean(bytes[cell.place.lowerBound] == UInt8(ascii: "t"))
        case .number: .number(text(of: cell))
        case .text: .string(text(of: cell))
        case .json: try JSONValue(parsing: bytes.slice(cell.place))
        }
    }

    package func values() throws(ParseError) -> [[JSONValue]] {
        var (rows, row) = ([[JSONValue]](), [JSONValue]())
        for cell in self {
            row.append(try value(of: cell))
            if row.count == columnCount { rows.append(exchange(&row, with: [])) }
        }
        return rows
    }
}

extension ByteWriter {
    /// - Returns: Where the cell's bytes begin.
    @inline(__always)
    mutating func beginCell() -> Int {
        writeInteger(UInt32(0))
        return count
    }

    @inline(__always)
    mutating func endCell(from start: Int, as kind: RowBatch.Cell.Kind) {
        overwriteInteger(UInt32((count - start) << 3) | UInt32(kind.rawValue), at: start - 4)
    }

    @inline(__always)
    package mutating func write(_ place: Range<Int>, of bytes: SharedBytes) {
        unsafe bytes.withUnsafeBytes { unsafe writeBytes(UnsafeRawBufferPointer(rebasing: $0[place])) }
    }
}
