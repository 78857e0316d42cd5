// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Text

extension CSVWriter {
    /// Writes what `cell` makes of a text in UTF-8.
    ///
    /// - Parameter alwaysQuotes: Adds the quotation marks also to a text that needs none.
    static func write(cell text: SharedBytes, marksAsText: Bool, alwaysQuotes: Bool, to file: inout ByteWriter) {
        let quote = UInt8(ascii: "\"")
        // Only a text with another beginning can be empty or a formula.
        guard !text.isEmpty, text[0] &- 0x30 < 10 || (0x41..<0x7f).contains(text[0]) else {
            let cell = cell(text.text(in: 0..<text.count), marksAsText: marksAsText)
            return file.writeUTF8(alwaysQuotes && cell.utf8.first != quote ? "\"\(cell)\"" : cell)
        }
        let isSpecial = { (index: Int) in
            switch Unicode.Scalar(text[index]) {
            case ",", ";", "\"", "\t", "\r", "\n": true
            default: false
            }
        }
        guard marksAsText || alwaysQuotes || text[text.count - 1] == 0x20 || (0..<text.count).contains(where: isSpecial)
        else { return file.writeBytes(text) }
        unsafe withUnsafeTemporaryAllocation(of: UInt8.self, capacity: 2 * text.count + 3) { cell in
            var count = 0
            func append(_ byte: UInt8) {
                unsafe cell[count] = byte
                count &+= 1
            }
            append(quote)
            if marksAsText { append(UInt8(ascii: "'")) }
            for index in 0..<text.count {
                append(text[index])
                if text[index] == quote { append(quote) }
            }
            append(quote)
            unsafe file.writeBytes(UnsafeRawBufferPointer(start: cell.baseAddress, count: count))
        }
    }
}
