// SPDX-License-Identifier: Apache-2.0

internal import Primitives
package import ResultRows
package import Text

/// The rows of a query's result as CSV, after a `RecordCSV.header` and with the same cells.
package struct ResultCSV: Sendable {
    /// The columns that have numbers or booleans as text, because their fields have values of several kinds.
    ///
    /// An export writes those values in their own kinds, and all text in quotation marks. As text, they would load back
    /// into a column that SQL compares as text without a refusal.
    package struct MixedColumns: Sendable {
        let positions: Set<Int>
        /// Of the mixed fields, by which they are found within structs.
        let names: Set<String>
        let kinds: ValueKinds

        package init(positions: Set<Int> = [], names: Set<String> = [], kinds: ValueKinds = []) {
            (self.positions, self.names, self.kinds) = (positions, names, kinds)
        }
    }

    private enum Column {
        case uniform, mixed
        /// Only some members are mixed.
        case mixedInStructs
    }

    private let columns: [Column]
    private let mixed: MixedColumns

    /// - Parameter types: DuckDB's names for the types of the columns.
    package init(types: [String], mixed: MixedColumns = MixedColumns()) {
        self.mixed = mixed
        columns = types.enumerated().map { position, type in
            guard mixed.positions.contains(position) else { return .uniform }
            return type.firstRange(of: "STRUCT(") == nil ? .mixed : .mixedInStructs
        }
    }

    package func lines(of batch: RowBatch) throws(ParseError) -> [UInt8] {
        var (file, position) = (ByteWriter(capacity: batch.bytes.count / 4 * 5), 0)
        for cell in batch {
            if columns[position] == .uniform {
                Self.write(cell, of: batch, quotesText: false, to: &file)
            } else {
                let value = restoringKinds(in: try batch.value(of: cell), isMixed: columns[position] == .mixed)
                let restored = RowBatch([[value]], columnCount: 1)
                for cell in restored { Self.write(cell, of: restored, quotesText: true, to: &file) }
            }
            position = position + 1 < columns.count ? position + 1 : 0
            if position == 0 { file.writeUInt8(UInt8(ascii: "\r")) }
            file.writeUInt8(position == 0 ? UInt8(ascii: "\n") : UInt8(ascii: ","))
        }
        return file.bytes
    }

    @inline(__always)
    private static func write(_ cell: RowBatch.Cell, of batch: RowBatch, quotesText: Bool, to file: inout ByteWriter) {
        let bytes = batch.bytes.slice(cell.place)
        switch cell.kind {
        case .null: break
        case .boolean: file.writeBytes(bytes)
        case .number:
            if RecordCSV.isLong(number: (0..<bytes.count).lazy.map { bytes[$0] }) { file.writeUInt8(UInt8(ascii: "'")) }
            file.writeBytes(bytes)
        case .text:
            let isMarked = RecordCSV.isMisread(bytes, alsoAsJSON: true)
            CSVWriter.write(cell: bytes, marksAsText: isMarked, alwaysQuotes: quotesText, to: &file)
        case .json: CSVWriter.write(cell: bytes, marksAsText: false, alwaysQuotes: false, to: &file)
        }
    }

    private func restoringKinds(in value: JSONValue, isMixed: Bool) -> JSONValue {
        switch value {
        case .string(let text) where isMixed:
            if mixed.kinds.contains(.booleans), let flag = Bool(text) { return .boolean(flag) }
            return mixed.kinds.contains(.numbers) && JSONNumber(validating: text) != nil ? .number(text) : value
        case .array(let elements): return .array(elements.map { restoringKinds(in: $0, isMixed: isMixed) })
        case .object(let members):
            return .object(
                members.map {
                    JSONMember($0.name, restoringKinds(in: $0.value, isMixed: isMixed || mixed.names.contains($0.name)))
                })
        default: return value
        }
    }
}
