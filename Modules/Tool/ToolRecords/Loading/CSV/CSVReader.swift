// SPDX-License-Identifier: Apache-2.0

import Primitives
import Text

/// Writes each row of a table as a JSON object.
struct CSVReader: RowReader {
    /// A column, with the JSON that is the same in every row.
    private struct Member {
        let column: ColumnPlan.Column
        /// The name and its colon.
        let prefix: [UInt8]
        let emptyValue: [UInt8]?
    }

    private var rows: CSVRows
    private let members: [Member]
    private let decimalMark: DecimalMark
    private let hasGuards, hasTableNames, keepsSpaces: Bool

    init(_ rows: CSVRows, _ plan: ColumnPlan) {
        self.rows = rows
        (decimalMark, hasGuards, hasTableNames) = (plan.decimalMark, plan.hasGuards, plan.hasTableNames)
        keepsSpaces = plan.keepsSpaces
        members = plan.columns.map { column in
            Member(
                column: column, prefix: Array("\(JSONValue.string(column.name).text):".utf8),
                emptyValue: column.emptyValue.map { Array($0.text.utf8) })
        }
    }

    var input: InputBuffer {
        get { rows.scanner.input }
        set { rows.scanner.input = newValue }
    }

    var blankCount: Int64 { rows.blankCount }

    mutating func writeRow(to json: inout [UInt8]) throws(Failure) -> Int64? {
        guard try rows.next() else { return nil }
        let bytes = rows.scanner.input.bytes
        json.append(UInt8(ascii: "{"))
        let start = json.count
        for member in members {
            let end = json.count
            if end > start { json.append(.comma) }
            json += member.prefix
            if let cell = rows.cell(member.column.index, in: bytes) {
                let valueStart = json.count
                if try write(hasGuards ? cell.unguarded(in: bytes) : cell, in: bytes, member.column, &json) {
                    if let blobs = member.column.blobs, let value = try? JSONValue(parsing: Array(json[valueStart...]))
                    {
                        guard let restored = blobs.restoring(in: value) else {
                            throw unclearBytes(cell, in: bytes, member.column)
                        }
                        json.replaceSubrange(valueStart..., with: restored.text.utf8)
                    }
                    continue
                }
            } else if member.column.takesEmptyText, rows.hasEmptyText(in: member.column.index) {
                json += [.quote, .quote]
                continue
            }
            if let value = member.emptyValue { json += value } else { json.removeLast(json.count - end) }
        }
        json.append(UInt8(ascii: "}"))
        return rows.scanner.line
    }

    private func unclearBytes(_ cell: CSVCell, in bytes: SharedBytes, _ column: ColumnPlan.Column) -> Failure {
        Failure(
            "\(CellExample(cell, in: bytes, line: rows.scanner.line)) in column '\(column.name)', which can be Base64, "
                + "or the bytes themselves as a query exports them",
            advice: [
                "For Base64: --text-column '\(column.name)'",
                "For an export: select _key too, which shows that the file is one.",
            ])
    }

    /// - Returns: False if the cell stands for a missing value, for which nothing is written.
    private func write(_ cell: CSVCell, in bytes: SharedBytes, _ column: ColumnPlan.Column, _ json: inout [UInt8])
        throws(Failure) -> Bool
    {
        let range = cell.trimmed(in: bytes)
        let expectation: String
        switch column.kind {
        case .text:
            // Spaces are no part of a time, or of a symbol that a schema names.
            let hasSpaces =
                keepsSpaces && column.takesEmptyText && cell.paddedRange != cell.range
                && TimeText.parts(of: bytes.slice(range)) == nil
            Self.writeString(hasSpaces ? cell.padded : cell, in: bytes, to: &json)
            return true
        case .mixed:
            switch cell.isQuoted ? nil : try? JSONValue(parsing: bytes.slice(cell.range)) {
            case .number?, .boolean?: json.append(cell.range, of: bytes)
            default: Self.writeString(cell, in: bytes, to: &json)
            }
            return true
        case .number:
            if let number = CellNumber(range, in: bytes, mark: decimalMark) {
                number.write(from: bytes, to: &json)
                return true
            }
            expectation = "a number"
        case .boolean:
            if let value = Self.boolean(range, in: bytes) {
                json += (value ? "true" : "false").utf8
                return true
            }
            expectation = "true or false"
        case .json:
            if let value = try? JSONValue(parsing: cell.text(in: bytes)) {
                json += (hasTableNames ? ExportedNames.restoring(in: value) : value).text.utf8
                return true
            }
            expectation = "an object or an array in JSON"
        }
        if column.kind != .json, case .missing? = range.isEmpty ? .missing : CellWord(range, in: bytes) { return false }
        throw Failure(
            "\(CellExample(cell, in: bytes, line: rows.scanner.line)) in column '\(column.name)', which takes "
                + expectation, advice: ["To read such a cell as empty: --null TEXT"])
    }

    /// Also takes 1, 0, yes and no, which only a schema makes booleans of.
    private static func boolean(_ range: Range<Int>, in bytes: SharedBytes) -> Bool? {
        if case .boolean(let value)? = CellWord(range, in: bytes) { return value }
        switch bytes.text(in: range).lowercased() {
        case "1", "yes": return true
        case "0", "no": return false
        default: return nil
        }
    }

    private static func writeString(_ cell: CSVCell, in bytes: SharedBytes, to json: inout [UInt8]) {
        guard cell.range.allSatisfy({ bytes[$0] >= .space && bytes[$0] != .quote && bytes[$0] != .backslash }) else {
            json += JSONValue.string(cell.text(in: bytes)).bytes(in: JSONStyle(.compact))
            return
        }
        json.append(.quote)
        json.append(cell.range, of: bytes)
        json.append(.quote)
    }
}
