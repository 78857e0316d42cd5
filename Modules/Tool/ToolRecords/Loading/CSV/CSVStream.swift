// SPDX-License-Identifier: Apache-2.0

import Primitives
import Text

/// The rows of a table that arrives in pieces.
struct CSVStream {
    var input: InputBuffer
    /// The line in which the last row begins.
    private(set) var line: Int64 = 0
    /// The last row in `input.bytes`, if it has several lines.
    private(set) var joinedLines: Range<Int>?
    private var scanner: CSVScanner

    init(_ input: InputBuffer, delimiter: UInt8, allowsQuotes: Bool) {
        self.input = input
        scanner = CSVScanner(delimiter: delimiter, allowsQuotes: allowsQuotes)
    }

    /// The cells of the last row, in `input.bytes`.
    var cells: [CSVCell] { scanner.cells }

    /// - Returns: False if `input` has no further complete row.
    mutating func nextRow() throws(Failure) -> Bool {
        input.skipByteOrderMark()
        let bytes = input.bytes
        guard input.position < bytes.count else { return false }
        let (end, lineCount) = try scanRow()
        try input.checkLength(upTo: end)
        // Only the next byte tells whether a carriage return is the whole line end.
        guard end + 1 < bytes.count || input.isComplete else { return false }
        try input.checkEncoding(upTo: end)
        joinedLines = lineCount > 1 ? input.position..<end : nil
        line = input.line
        input.advance(to: end == bytes.count ? end : end + (bytes.endsLine(at: end) ? 1 : 2), lineCount: lineCount)
        return true
    }

    private mutating func scanRow() throws(Failure) -> (end: Int, lineCount: Int) {
        do { return try scanner.readRow(in: input.bytes, at: input.position, isComplete: input.isComplete) } catch {
            switch error {
            case .tooManyCells:
                throw Failure("line \(input.line) has more than the limit of \(CSVScanner.columnCountMax) cells")
            case .unclosedQuote(let line):
                throw badQuotes("a quotation mark that is not closed", inLine: line)
            case .textAfterQuote(let line, let end):
                try input.checkEncoding(upTo: end)
                throw badQuotes("a quoted cell with text after its closing quotation mark", inLine: line)
            }
        }
    }

    private func badQuotes(_ fault: String, inLine line: Int) -> Failure {
        Failure(
            "line \(input.line + Int64(line)) has \(fault)",
            advice: [
                "Inside a quoted cell, write a quotation mark twice.",
                "If quotation marks are ordinary text in this file: --no-quotes",
            ])
    }
}
