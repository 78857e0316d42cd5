// SPDX-License-Identifier: Apache-2.0

package import Primitives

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
        var file = ByteWriter(capacity: text.utf8.count + 3)
        write(cell: SharedBytes(text), marksAsText: marksAsText, alwaysQuotes: false, to: &file)
        return String(decoding: file.bytes, as: UTF8.self)
    }

    /// Like `cell`, for a text in UTF-8.
    ///
    /// - Parameter alwaysQuotes: Adds the quotation marks also to a text that needs none.
    package static func write(cell text: SharedBytes, marksAsText: Bool, alwaysQuotes: Bool, to file: inout ByteWriter)
    {
        let quote = UInt8(ascii: "\"")
        // Most texts begin like no formula, and need not be decoded.
        let isHarmless = text.isEmpty || text[0] &- 0x30 < 10 || (0x41..<0x7f).contains(text[0])
        let isMarked = marksAsText || !isHarmless && needsMark(text.text(in: 0..<text.count).unicodeScalars)
        let isEmptyOrPadded = text.isEmpty || text[0] == 0x20 || text[text.count - 1] == 0x20
        let isSpecial = { (index: Int) in
            switch Unicode.Scalar(text[index]) {
            case ",", ";", "\"", "\t", "\r", "\n": true
            default: false
            }
        }
        guard isMarked || alwaysQuotes || isEmptyOrPadded || (0..<text.count).contains(where: isSpecial) else {
            return file.writeBytes(text)
        }
        unsafe withUnsafeTemporaryAllocation(of: UInt8.self, capacity: 2 * text.count + 3) { cell in
            var count = 0
            func append(_ byte: UInt8) {
                unsafe cell[count] = byte
                count &+= 1
            }
            append(quote)
            if isMarked { append(UInt8(ascii: "'")) }
            for index in 0..<text.count {
                append(text[index])
                if text[index] == quote { append(quote) }
            }
            append(quote)
            unsafe file.writeBytes(UnsafeRawBufferPointer(start: cell.baseAddress, count: count))
        }
    }

    /// Spreadsheets skip blanks and control characters before a formula, and some accept the full-width signs.
    private static func needsMark(_ scalars: String.UnicodeScalarView) -> Bool {
        let firstVisible = scalars.first { !$0.properties.isWhitespace && !$0.isControl }
        return [scalars.first, firstVisible].contains { $0.map("=+-@＝＋－＠'\t\r\n".unicodeScalars.contains) == true }
    }
}
