// SPDX-License-Identifier: Apache-2.0

/// Writes CSV (RFC 4180) in which a spreadsheet runs no cell as a formula.
public enum CSVWriter {
    /// Cells that `cell` has made, or plain numbers, with the line break.
    public static func row(_ cells: [String]) -> String { cells.joined(separator: ",") + "\r\n" }

    /// A cell with any text. Nil gives an empty cell, and an empty text a pair of quotation marks.
    ///
    /// An apostrophe marks a text that a spreadsheet would take for a formula. A text that begins with an apostrophe
    /// gets another, so that a program can always take the first off.
    ///
    /// - Parameter marksAsText: Adds the apostrophe in any case, for a text that would be read as a number or a date.
    public static func cell(_ text: String?, marksAsText: Bool = false) -> String {
        guard let text else { return "" }
        let scalars = text.unicodeScalars
        let mark = marksAsText || needsMark(scalars) ? "'" : ""
        let isEmptyOrPadded = text.isEmpty || scalars.first == " " || scalars.last == " "
        guard !mark.isEmpty || isEmptyOrPadded || text.utf8.contains(where: ",;\"\t\r\n".utf8.contains) else {
            return text
        }
        let parts = text.utf8.split(separator: UInt8(ascii: "\""), omittingEmptySubsequences: false)
        return "\"\(mark)\(parts.map { String(decoding: $0, as: UTF8.self) }.joined(separator: "\"\""))\""
    }

    /// Spreadsheets skip blanks and control characters before a formula, and some accept the full-width signs.
    private static func needsMark(_ scalars: String.UnicodeScalarView) -> Bool {
        let firstVisible = scalars.first { !$0.properties.isWhitespace && !$0.isControl }
        return [scalars.first, firstVisible].contains { $0.map("=+-@＝＋－＠'\t\r\n".unicodeScalars.contains) == true }
    }
}
