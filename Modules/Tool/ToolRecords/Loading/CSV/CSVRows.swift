// SPDX-License-Identifier: Apache-2.0

import Primitives
import Text

/// The rows of a table that have data. Each has a cell for every named column.
struct CSVRows {
    var scanner: CSVStream
    private(set) var blankCount: Int64 = 0
    /// The first line that repeats the names, as files that were joined do.
    private(set) var repeatedNamesLine: Int64?
    private let layout: CSVLayout
    private let firstLine, lastLine: Int64
    private let nullTexts: [[UInt8]]
    private let firstName: [UInt8]
    /// How many columns are left without the unnamed ones at the end.
    private let namedCount: Int

    init(_ input: InputBuffer, _ layout: CSVLayout, _ options: FileOptions) {
        scanner = CSVStream(input, delimiter: layout.delimiter, allowsQuotes: options.hasQuotes != false)
        self.layout = layout
        firstLine = max(options.firstLine ?? 0, layout.lastHeadLine + 1)
        lastLine = options.lastLine ?? .max
        nullTexts = options.nullTexts.map { Array($0.utf8) }
        firstName = Array(layout.names[0].utf8)
        namedCount = (layout.names.lastIndex { !$0.isEmpty } ?? -1) + 1
    }

    /// Moves `scanner` to the next row with data.
    ///
    /// - Returns: False if the input has no further complete one.
    mutating func next() throws(Failure) -> Bool {
        while scanner.input.line <= lastLine {
            guard try scanner.nextRow() else { return false }
            guard scanner.line >= firstLine else { continue }
            if scanner.cells.allSatisfy(\.isEmpty) {
                blankCount += 1
            } else if repeatsNames {
                repeatedNamesLine = repeatedNamesLine ?? scanner.line
            } else {
                try checkCellCount()
                return true
            }
        }
        scanner.input.advance(to: scanner.input.bytes.count, lineCount: 0)
        return false
    }

    /// The current row's cell in a column; nil if it is empty, or stands for null.
    func cell(_ column: Int, in bytes: SharedBytes) -> CSVCell? {
        guard column < scanner.cells.count else { return nil }
        let cell = scanner.cells[column]
        let isNull = nullTexts.contains { $0.count == cell.range.count && bytes.has($0, at: cell.range.lowerBound) }
        return cell.isEmpty || isNull ? nil : cell
    }

    /// Whether the current row has `""` in a column, from a writer that leaves a missing value without quotes.
    func hasEmptyText(in column: Int) -> Bool {
        layout.quotesSparingly && layout.cellCount > 1 && column < scanner.cells.count
            && scanner.cells[column].isQuoted && scanner.cells[column].isEmpty
    }

    private var repeatsNames: Bool {
        let (first, bytes) = (scanner.cells[0].range, scanner.input.bytes)
        return namedCount > 1 && first.count == firstName.count && bytes.has(firstName, at: first.lowerBound)
            && scanner.cells.map { $0.text(in: bytes) } == layout.names
    }

    /// A missing cell, or a delimiter in an unquoted one, moves values into other columns. Only empty cells at the end
    /// may differ from the names, and only if most rows have them so.
    private func checkCellCount() throws(Failure) {
        let (count, expected) = (scanner.cells.count, layout.names.count)
        guard count != expected else { return }
        if count == layout.cellCount, count >= namedCount, scanner.cells.dropFirst(expected).allSatisfy(\.isEmpty) {
            return
        }
        throw Failure(
            "line \(scanner.line) has \(Wording.count(count, "cell")), but the table has "
                + Wording.count(expected, "column"),
            advice: [
                count > expected
                    ? "Put a cell that contains the delimiter in double quotes."
                    : "Give the row all its cells. If the data ends above it: --last-line \(scanner.line - 1)"
            ])
    }
}
