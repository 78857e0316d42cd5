// SPDX-License-Identifier: Apache-2.0

package import Primitives

/// A cell in the bytes that a `CSVScanner` has read.
public struct CSVCell {
    /// Without its quotes, or else without the spaces around it.
    public let range: Range<Int>
    public let isQuoted: Bool
    /// Written as `="007"`, which keeps a spreadsheet from reading a number.
    public let isMarkedAsText: Bool
    /// The same as `range`, but with the spaces around a cell that has no quotes.
    public let paddedRange: Range<Int>

    init(range: Range<Int>, isQuoted: Bool, isMarkedAsText: Bool, paddedRange: Range<Int>? = nil) {
        (self.range, self.isQuoted, self.isMarkedAsText) = (range, isQuoted, isMarkedAsText)
        self.paddedRange = paddedRange ?? range
    }

    @inlinable public var isEmpty: Bool { range.isEmpty }

    package func text(in bytes: SharedBytes) -> String {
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
    package func unguarded(in bytes: SharedBytes) -> CSVCell {
        guard bytes[range.lowerBound] == .apostrophe else { return self }
        return CSVCell(range: range.dropFirst(), isQuoted: isQuoted, isMarkedAsText: true)
    }

    /// With the spaces around it, unless it has quotes.
    package var padded: CSVCell { CSVCell(range: paddedRange, isQuoted: isQuoted, isMarkedAsText: isMarkedAsText) }

    /// Without the spaces inside its quotes either.
    package func trimmed(in bytes: SharedBytes) -> Range<Int> {
        var (start, end) = (range.lowerBound, range.upperBound)
        while start < end, bytes[start] == .space { start += 1 }
        while start < end, bytes[end - 1] == .space { end -= 1 }
        return start..<end
    }
}

/// Cuts rows into cells (RFC 4180). A quotation mark inside an unquoted cell is text.
package struct CSVScanner {
    /// A `line` is that of the cell's opening quotation mark, and is 0 for the row's first line.
    package enum Fault: Error {
        case tooManyCells
        case unclosedQuote(line: Int)
        /// `end` is the position of the closing quotation mark.
        case textAfterQuote(line: Int, end: Int)
    }

    /// That of Excel.
    package static let columnCountMax = 16_384

    /// Those of the last row.
    package private(set) var cells: [CSVCell] = []
    private let delimiter: UInt8
    private let allowsQuotes: Bool
    /// The line ends that the present row has had inside quotation marks.
    private var innerLineCount = 0

    package init(delimiter: UInt8, allowsQuotes: Bool = true) {
        self.delimiter = delimiter
        self.allowsQuotes = allowsQuotes
    }

    /// The delimiter that a first line such as `sep=;` declares for Excel.
    package static func declaredDelimiter(in start: String) -> UInt8? {
        let line = Array(start.lowercased().utf8.prefix { !$0.isLineEnd }.filter { $0 != .quote })
        guard line.count > 4, line.starts(with: "sep=".utf8), line[4] < 0x80 else { return nil }
        return line[5...].allSatisfy { $0 == line[4] } ? line[4] : nil
    }

    /// Reads the row at `start` into `cells`.
    ///
    /// - Parameter isComplete: False if more bytes may follow. The caller must then read a row again that reaches the
    ///   end of `bytes`.
    /// - Returns: The position of the row's line end, or else the end of `bytes`, and how many lines the row has.
    package mutating func readRow(in bytes: SharedBytes, at start: Int, isComplete: Bool = true) throws(Fault)
        -> (end: Int, lineCount: Int)
    {
        var position = start
        innerLineCount = 0
        cells.removeAll(keepingCapacity: true)
        while true {
            let cell = try readCell(in: bytes, at: &position, isComplete: isComplete)
            cells.append(cell)
            guard position < bytes.count, bytes[position] == delimiter else { return (position, innerLineCount + 1) }
            guard cells.count < Self.columnCountMax else { throw .tooManyCells }
            position += 1
        }
    }

    /// Leaves `position` at a delimiter, a line end or the end of the bytes.
    private mutating func readCell(in bytes: SharedBytes, at position: inout Int, isComplete: Bool) throws(Fault)
        -> CSVCell
    {
        let paddingStart = position
        skipPadding(in: bytes, at: &position)
        let start = position
        if allowsQuotes, start < bytes.count {
            let isMarked = bytes[start] == UInt8(ascii: "=") && start + 1 < bytes.count && bytes[start + 1] == .quote
            if isMarked || bytes[start] == .quote {
                position += isMarked ? 2 : 1
                let range = try readQuoted(in: bytes, at: &position, isComplete: isComplete)
                return CSVCell(range: range, isQuoted: true, isMarkedAsText: isMarked)
            }
        }
        var end = start
        while end < bytes.count, !endsCell(bytes[end]) { end += 1 }
        position = end
        while end > start, isPadding(bytes[end - 1]) { end -= 1 }
        return CSVCell(range: start..<end, isQuoted: false, isMarkedAsText: false, paddedRange: paddingStart..<position)
    }

    private mutating func readQuoted(in bytes: SharedBytes, at position: inout Int, isComplete: Bool) throws(Fault)
        -> Range<Int>
    {
        let (start, line) = (position, innerLineCount)
        while position < bytes.count {
            if bytes[position] != .quote {
                if bytes.endsLine(at: position) { innerLineCount += 1 }
                position += 1
            } else if position + 1 < bytes.count, bytes[position + 1] == .quote {
                position += 2
            } else {
                let end = position
                position += 1
                skipPadding(in: bytes, at: &position)
                guard position == bytes.count || endsCell(bytes[position]) else {
                    throw .textAfterQuote(line: line, end: end)
                }
                return start..<end
            }
        }
        guard !isComplete else { throw .unclosedQuote(line: line) }
        return start..<position
    }

    private func skipPadding(in bytes: SharedBytes, at position: inout Int) {
        while position < bytes.count, isPadding(bytes[position]) { position += 1 }
    }

    private func isPadding(_ byte: UInt8) -> Bool { (byte == .space || byte == .tab) && byte != delimiter }

    private func endsCell(_ byte: UInt8) -> Bool { byte == delimiter || byte.isLineEnd }
}
