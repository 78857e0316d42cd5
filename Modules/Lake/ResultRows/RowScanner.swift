// SPDX-License-Identifier: Apache-2.0
package import Primitives
package import Text

/// Turns the lines that DuckDB prints, a JSON array for each row, into cells as an answer spells them.
package struct RowScanner: Sendable {
    private let spellings: [CellSpelling]
    private var cells = ByteWriter()
    /// Since the last `take`.
    package private(set) var rowCount = 0

    /// - Parameter types: As `DESCRIBE` prints them, one for each column.
    package init(types: [String]) { spellings = types.map(CellSpelling.init) }

    /// Since the last `take`.
    package var byteCount: Int { cells.count }

    /// - Parameter lines: Whole ones.
    /// - Returns: False if lines are left because the scanner holds `rowCountMax` rows.
    /// - Throws: For a value that is nested too deeply or repeats a name. The scanner is then of no further use.
    package mutating func scan(_ lines: SharedBytes, rowCountMax: Int = .max) throws(ParseError) -> Bool {
        guard lines.isUTF8(in: 0..<lines.count) else { throw ParseError("The rows are not valid UTF-8.") }
        var pass = Pass(lines: lines, cursor: JSONCursor(lines), cells: exchange(&cells, with: ByteWriter()))
        defer { swap(&cells, &pass.cells) }
        while !pass.cursor.isAtEnd {
            guard rowCount < rowCountMax else { return false }
            do { try pass.readRow(as: spellings) } catch { throw error.error(in: lines) }
            rowCount += 1
        }
        return true
    }

    package mutating func take() -> RowBatch {
        defer { cells.reset() }
        return RowBatch(bytes: cells.shared, rowCount: exchange(&rowCount, with: 0), columnCount: spellings.count)
    }
}

/// Copies values as they were printed, except for the tokens that get another spelling.
private struct Pass {
    let lines: SharedBytes
    var cursor: JSONCursor
    var cells: ByteWriter
    var names = JSONNames()
    /// Within an array or an object, the end of what `cells` has got of it.
    var copiedEnd = 0

    mutating func readRow(as spellings: [CellSpelling]) throws(JSONFault) {
        guard case .array = try cursor.readToken() else { throw cursor.expected("a row") }
        for spelling in spellings {
            guard try cursor.hasElement() else { throw cursor.expected("a cell") }
            let start = cells.beginCell()
            cells.endCell(from: start, as: try readCell(as: spelling))
        }
        guard try !cursor.hasElement() else { throw cursor.expected("the end of the row") }
    }

    @inline(__always)
    private mutating func readCell(as spelling: CellSpelling) throws(JSONFault) -> RowBatch.Cell.Kind {
        if let word = readNonFinite() {
            cells.write(word, of: lines)
            return .text
        }
        let start = cursor.position
        let token = try cursor.readToken()
        switch token {
        case .null: return .null
        case .boolean:
            cells.write(start..<cursor.position, of: lines)
            return .boolean
        case .number(let place):
            spelling.write(number: place, of: lines, to: &cells)
            return .number
        case .string(let string):
            if string.hasEscapes {
                cells.writeUTF8(string.text(in: lines))
            } else {
                spelling.write(text: string.content, of: lines, to: &cells)
            }
            return .text
        case .array, .object:
            copiedEnd = start
            try readRest(of: token, as: spelling)
            cells.write(copiedEnd..<cursor.position, of: lines)
            return .json
        }
    }

    private mutating func readRest(of token: JSONCursor.Token, as spelling: CellSpelling) throws(JSONFault) {
        guard case .object = token else {
            while try cursor.hasElement() { try readInner(as: spelling) }
            return
        }
        var (object, index) = (names.open(), 0)
        while try cursor.readName(of: &object, among: &names) != nil {
            try readInner(as: spelling.member(at: index))
            index += 1
        }
    }

    @inline(__always)
    private mutating func readInner(as spelling: CellSpelling) throws(JSONFault) {
        if let word = readNonFinite() {
            leaveOut(word)
            cells.writeUInt8(UInt8(ascii: "\""))
            cells.write(word, of: lines)
            cells.writeUInt8(UInt8(ascii: "\""))
            return
        }
        let token = try cursor.readToken()
        switch (token, spelling) {
        case (.array, _), (.object, _): try readRest(of: token, as: spelling)
        case (.number(let place), .float), (.number(let place), .amount):
            leaveOut(place)
            spelling.write(number: place, of: lines, to: &cells)
        case (.string(let string), .time):
            leaveOut(string.content)
            spelling.write(text: string.content, of: lines, to: &cells)
        default: break
        }
    }

    /// Copies all up to `place`, for which the caller writes something else.
    private mutating func leaveOut(_ place: Range<Int>) {
        cells.write(copiedEnd..<place.lowerBound, of: lines)
        copiedEnd = place.upperBound
    }

    /// Reads `NaN` or an infinity if one is next. DuckDB prints them bare, and JSON does not have them.
    @inline(__always)
    private mutating func readNonFinite() -> Range<Int>? {
        let start = cursor.position
        guard start + 2 < lines.count else { return nil }
        // A value of the type JSON keeps its own spelling of them, such as `-inf` or `nan`.
        let first = lines[start] == UInt8(ascii: "-") ? start + 1 : start
        let letter = Unicode.Scalar(lines[first] | 0x20)
        return letter == "i" || letter == "n" && lines[first + 1] != UInt8(ascii: "u") ? cursor.skipValue() : nil
    }
}
