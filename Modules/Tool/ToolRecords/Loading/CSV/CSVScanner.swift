// SPDX-License-Identifier: Apache-2.0

import Primitives
import Text

/// A cell in the bytes of a `CSVScanner`.
struct CSVCell {
    /// Without its quotes, or else without the spaces around it.
    var range: Range<Int>
    var isQuoted = false
    /// Written as `="007"`, which keeps a spreadsheet from reading a number.
    var isMarkedAsText = false

    var isEmpty: Bool { range.isEmpty }

    func text(in bytes: SharedBytes) -> String {
        guard isQuoted else { return bytes.text(in: range) }
        var text: [UInt8] = []
        text.reserveCapacity(range.count)
        var position = range.lowerBound
        while position < range.upperBound {
            text.append(bytes[position])
            position += bytes[position] == .quote ? 2 : 1
        }
        return String(decoding: text, as: UTF8.self)
    }

    /// Without an apostrophe at its start, which marks it as text for a spreadsheet.
    func unguarded(in bytes: SharedBytes) -> CSVCell {
        guard bytes[range.lowerBound] == .apostrophe else { return self }
        return CSVCell(range: range.dropFirst(), isQuoted: isQuoted, isMarkedAsText: true)
    }

    /// Without the spaces inside its quotes either.
    func trimmed(in bytes: SharedBytes) -> Range<Int> {
        var (start, end) = (range.lowerBound, range.upperBound)
        while start < end, bytes[start] == .space { start += 1 }
        while start < end, bytes[end - 1] == .space { end -= 1 }
        return start..<end
    }
}

/// Cuts a stream into rows and cells (RFC 4180). A quotation mark inside an unquoted cell is text.
struct CSVScanner {
    /// That of Excel.
    static let columnCountMax = 16_384

    var input: InputBuffer
    /// The cells of the last row, in `input.bytes`.
    private(set) var cells: [CSVCell] = []
    /// The line in which the last row begins.
    private(set) var line: Int64 = 0
    /// The last row in `input.bytes`, if it has several lines.
    private(set) var joinedLines: Range<Int>?
    private let delimiter: UInt8
    private let allowsQuotes: Bool

    init(_ input: InputBuffer, delimiter: UInt8, allowsQuotes: Bool) {
        self.input = input
        self.delimiter = delimiter
        self.allowsQuotes = allowsQuotes
    }

    /// - Returns: False if `input` has no further complete row.
    mutating func nextRow() throws(Failure) -> Bool {
        input.skipByteOrderMark()
        let bytes = input.bytes
        var position = input.position
        guard position < bytes.count else { return false }
        var lineCount = 1
        cells.removeAll(keepingCapacity: true)
        while true {
            cells.append(try readCell(in: bytes, at: &position, lineCount: &lineCount))
            guard position < bytes.count, bytes[position] == delimiter else { break }
            guard cells.count < Self.columnCountMax else {
                throw Failure("line \(input.line) has more than the limit of \(Self.columnCountMax) cells")
            }
            position += 1
        }
        try input.checkLength(upTo: position)
        // Only the next byte tells whether a carriage return is the whole line end.
        guard position + 1 < bytes.count || input.isComplete else { return false }
        try input.checkEncoding(upTo: position)
        joinedLines = lineCount > 1 ? input.position..<position : nil
        if position < bytes.count { position += bytes.endsLine(at: position) ? 1 : 2 }
        line = input.line
        input.advance(to: position, lineCount: lineCount)
        return true
    }

    /// Leaves `position` at a delimiter, a line end or the end of the bytes.
    private func readCell(in bytes: SharedBytes, at position: inout Int, lineCount: inout Int) throws(Failure)
        -> CSVCell
    {
        skipPadding(in: bytes, at: &position)
        let start = position
        if allowsQuotes, start < bytes.count {
            let isMarked = bytes[start] == UInt8(ascii: "=") && start + 1 < bytes.count && bytes[start + 1] == .quote
            if isMarked || bytes[start] == .quote {
                position += isMarked ? 2 : 1
                let range = try readQuoted(in: bytes, at: &position, lineCount: &lineCount)
                return CSVCell(range: range, isQuoted: true, isMarkedAsText: isMarked)
            }
        }
        var end = start
        while end < bytes.count, !endsCell(bytes[end]) { end += 1 }
        position = end
        while end > start, isPadding(bytes[end - 1]) { end -= 1 }
        return CSVCell(range: start..<end)
    }

    private func readQuoted(in bytes: SharedBytes, at position: inout Int, lineCount: inout Int) throws(Failure)
        -> Range<Int>
    {
        let (start, firstLine) = (position, input.line + Int64(lineCount - 1))
        while position < bytes.count {
            if bytes[position] != .quote {
                if bytes.endsLine(at: position) { lineCount += 1 }
                position += 1
            } else if position + 1 < bytes.count, bytes[position + 1] == .quote {
                position += 2
            } else {
                let end = position
                position += 1
                skipPadding(in: bytes, at: &position)
                guard position == bytes.count || endsCell(bytes[position]) else {
                    try input.checkEncoding(upTo: end)
                    throw Self.badQuotes(
                        "line \(firstLine) has a quoted cell with text after its closing quotation mark")
                }
                return start..<end
            }
        }
        guard !input.isComplete else {
            throw Self.badQuotes("line \(firstLine) has a quotation mark that is not closed")
        }
        return start..<position
    }

    private static func badQuotes(_ message: String) -> Failure {
        Failure(
            message,
            advice: [
                "Inside a quoted cell, write a quotation mark twice.",
                "If quotation marks are ordinary text in this file: --no-quotes",
            ])
    }

    private func skipPadding(in bytes: SharedBytes, at position: inout Int) {
        while position < bytes.count, isPadding(bytes[position]) { position += 1 }
    }

    private func isPadding(_ byte: UInt8) -> Bool { (byte == .space || byte == .tab) && byte != delimiter }

    private func endsCell(_ byte: UInt8) -> Bool { byte == delimiter || byte.isLineEnd }
}
