// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Text

/// Records as CSV (RFC 4180) that a spreadsheet opens without running or changing a cell.
///
/// - SeeAlso: docs/reference/topics.md
package struct RecordCSV: Sendable {
    private static let leading = ["_timestamp", "_partition", "_offset", "_key"]
    private static let trailing = ["_value", "_headers"]
    /// Spreadsheets show a longer integer with an exponent, and save it so.
    private static let digitCountMax = 11
    /// With these, digits still make a number, a date or a time.
    private static let numberWords =
        ("e am pm jan january feb february mar march apr april may jun june jul july aug august sep sept september "
        + "oct october nov november dec december").split(separator: " ").map { $0.utf8.reduce(0, word(_:and:)) }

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

    private static func cell(of field: RecordFields.Field?) -> String {
        guard let field, field.kind != .null else { return "" }
        if field.kind == .json, field.text == "true" || field.text == "false" { return field.text }
        return field.kind == .number ? figure(field.text) : cell(field.text, marksJSON: field.kind != .json)
    }

    private static func figure(_ number: String) -> String { isLong(number: number.utf8) ? "'\(number)" : number }

    /// Whether a number gets an apostrophe. A marked text always has quotation marks, so their absence tells a long
    /// number from one.
    @inline(__always)
    static func isLong(number: some Collection<UInt8>) -> Bool {
        number.count > digitCountMax && number.drop { $0 == 0x2d }.prefix { $0 &- 0x30 < 10 }.count > digitCountMax
    }

    /// Also marks a text that a spreadsheet would take for a number or a date, or a program for JSON.
    package static func cell(_ text: String?) -> String { cell(text, marksJSON: true) }

    /// For a cell that may stand for an object or an array. A text that only looks like one is marked.
    private static func cell(json: String?) -> String { cell(json, marksJSON: false) }

    private static func cell(_ text: String?, marksJSON: Bool) -> String {
        text.map { CSVWriter.cell($0, marksAsText: isMisread(SharedBytes($0), alsoAsJSON: marksJSON)) } ?? ""
    }

    /// Whether a reader would take a text for something else, unless it is marked.
    static func isMisread(_ text: SharedBytes, alsoAsJSON: Bool) -> Bool {
        guard !text.isEmpty else { return false }
        guard text[0] == UInt8(ascii: "[") || text[0] == UInt8(ascii: "{") else { return isConverted(text) }
        guard alsoAsJSON else { return false }
        var (cursor, names) = (JSONCursor(text), JSONNames())
        return (try? cursor.checkValue(&names)) != nil && cursor.isAtEnd
    }

    /// Whether a spreadsheet would make a number, a date or a truth value of a text. An ISO date keeps its meaning.
    private static func isConverted(_ text: SharedBytes) -> Bool {
        let all = 0..<text.count
        guard text.count <= 400 else { return false }
        guard all.contains(where: { text[$0] &- 0x30 < 10 }) else {
            return (4...5).contains(text.count) && [0x74, 0x66].contains(text[0] | 0x20)
                && ["true", "false"].contains(text.text(in: all).lowercased())
        }
        var letters: UInt64 = 0
        for index in 0...text.count {
            if index < text.count, (text[index] | 0x20) &- UInt8(ascii: "a") < 26 {
                letters = word(letters, and: text[index])
            } else if letters != 0, !numberWords.contains(exchange(&letters, with: 0)) {
                return false
            }
        }
        if text.count == 10, TimeText.parts(of: text)?.date != nil { return false }
        return text.isASCII(in: all) || !text.text(in: all).contains { $0.isLetter && !$0.isASCII }
    }

    /// The last twelve letters of a word in ASCII, in five bits each and without their case.
    private static func word(_ letters: UInt64, and letter: UInt8) -> UInt64 { letters &<< 5 | UInt64(letter & 31) }
}
