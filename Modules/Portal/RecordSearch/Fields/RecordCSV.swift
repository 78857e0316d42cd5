// SPDX-License-Identifier: Apache-2.0

package import Text

/// Records as CSV (RFC 4180) that a spreadsheet opens without running or changing a cell.
///
/// - SeeAlso: docs/reference/topics.md
package struct RecordCSV: Sendable {
    private static let leading = ["_timestamp", "_partition", "_offset", "_key"]
    private static let trailing = ["_value", "_headers"]
    /// Spreadsheets show a longer integer with an exponent, and save it so.
    private static let digitCountMax = 11
    /// With these, digits still make a number, a date or a time.
    private static let numberWords = Set(
        ("e am pm jan january feb february mar march apr april may jun june jul july aug august sep sept september "
            + "oct october nov november dec december").split(separator: " "))

    private let columns: RecordColumns

    /// - Parameter rows: They decide the columns. A later record with another field has its whole value in `_value`.
    package init(for rows: some Sequence<RecordFields>) {
        columns = RecordColumns(of: rows, countMax: RecordFields.countMax)
    }

    package var header: String {
        let names = columns.names.map { (Self.leading + Self.trailing).contains($0) ? "value.\($0)" : $0 }
        return Self.header(Self.leading + names + Self.trailing)
    }

    /// - Parameter value: It is written only if the columns do not have all of it.
    package func line(
        time: String, partition: Int32, offset: Int64, key: String?, value: String?, fields: RecordFields?,
        headers: String?
    ) -> String {
        let cells = columns.cells(of: fields)
        // An empty cell stands for an absent field, so it cannot show a null.
        let shownCount = cells.count { $0 != nil && $0?.kind != .null }
        // The cells of a change event do not tell its own fields from the columns of its row.
        let isComplete =
            fields.map { $0.isComplete && !$0.hasDottedName && $0.change == nil && $0.all.count == shownCount } == true
        return CSVWriter.row(
            [time, "\(partition)", Self.figure("\(offset)"), Self.cell(json: key)] + cells.map(Self.cell(of:))
                + [Self.cell(json: isComplete ? nil : value), Self.cell(json: headers)])
    }

    /// Begins any table, such as the result of a query. Excel reads UTF-8 only after a byte order mark.
    package static func header(_ columns: [String]) -> String { "\u{feff}" + CSVWriter.row(columns.map { cell($0) }) }

    /// The rows after a `header`.
    ///
    /// - Parameter mixedColumns: The positions in which all text gets quotation marks, which tell it from numbers.
    package static func lines(_ rows: [[JSONValue]], mixedColumns: Set<Int> = []) -> String {
        rows.reduce(into: "") { text, row in
            text += CSVWriter.row(
                row.enumerated().map { position, value in
                    switch value {
                    case .null: ""
                    case .boolean: value.text
                    case .number(let text): figure(text)
                    case .string(let text): mixedColumns.contains(position) ? quoted(cell(text)) : cell(text)
                    case .array, .object: cell(json: value.text)
                    }
                })
        }
    }

    private static func quoted(_ cell: String) -> String {
        cell.utf8.first == UInt8(ascii: "\"") ? cell : "\"\(cell)\""
    }

    private static func cell(of field: RecordFields.Field?) -> String {
        guard let field, field.kind != .null else { return "" }
        if field.kind == .json, field.text == "true" || field.text == "false" { return field.text }
        return field.kind == .number ? figure(field.text) : cell(field.text, marksJSON: field.kind != .json)
    }

    /// A marked text always has quotation marks, so their absence tells a long number from one.
    private static func figure(_ number: String) -> String {
        number.utf8.drop { $0 == 0x2d }.prefix { $0 &- 0x30 < 10 }.count > digitCountMax ? "'\(number)" : number
    }

    /// Also marks a text that a spreadsheet would take for a number or a date, or a program for JSON.
    package static func cell(_ text: String?) -> String { cell(text, marksJSON: true) }

    /// For a cell that may stand for an object or an array. A text that only looks like one is marked.
    private static func cell(json: String?) -> String { cell(json, marksJSON: false) }

    private static func cell(_ text: String?, marksJSON: Bool) -> String {
        guard let text else { return "" }
        let isLikeJSON = marksJSON && "[{".utf8.contains(text.utf8.first ?? 0) && (try? JSONValue(parsing: text)) != nil
        return CSVWriter.cell(text, marksAsText: isLikeJSON || isConverted(text))
    }

    /// Whether a spreadsheet would make a number, a date or a truth value of a text. An ISO date keeps its meaning.
    private static func isConverted(_ text: String) -> Bool {
        guard text.utf8.count <= 400, !"[{".utf8.contains(text.utf8.first ?? 0) else { return false }
        guard text.utf8.contains(where: { $0 &- 0x30 < 10 }) else {
            return text.utf8.count <= 5 && ["true", "false"].contains(text.lowercased())
        }
        if text.utf8.count == 10, TimeText.parts(of: text)?.date != nil { return false }
        return text.lowercased().split { !$0.isLetter }.allSatisfy(numberWords.contains)
    }
}
