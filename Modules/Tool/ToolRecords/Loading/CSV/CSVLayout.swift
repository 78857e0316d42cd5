// SPDX-License-Identifier: Apache-2.0

import Primitives
import Text

/// The delimiter of a table and the names of its columns, as the start of its file shows them.
struct CSVLayout {
    /// How much of the file has to be there, unless it is shorter.
    static let sampleByteCount = 1 << 20

    let delimiter: UInt8
    /// As the file writes them, so they can be empty or repeated.
    private(set) var names: [String] = []
    /// Rows that begin in a later line are data.
    private(set) var lastHeadLine: Int64 = 0
    /// How many cells most rows have.
    let cellCount: Int
    /// Whether the file's writer leaves out the quotes that a cell does not need. Those that remain have a meaning.
    let quotesSparingly: Bool
    let hasByteOrderMark: Bool
    /// Whether the spaces around an unquoted cell are part of its text.
    let keepsSpaces: Bool
    private(set) var notes: [String] = []

    init(of input: InputBuffer, _ options: FileOptions) throws(Failure) {
        var input = input
        input.skipByteOrderMark()
        hasByteOrderMark = input.position > 0
        let start = input.bytes.text(in: input.position..<min(input.position + 64, input.bytes.count))
        try Self.checkIsNotJSON(start)
        let declared = CSVScanner.declaredDelimiter(in: start)
        let firstLine = max(options.namesLine ?? 0, declared == nil ? 1 : 2)
        let sample = try CSVSample.best(of: input, from: firstLine, delimiter: options.delimiter ?? declared, options)
        guard let first = sample.rows.first else {
            throw sample.failure
                ?? Failure(input.isComplete ? "the input has no rows" : "no row ends in the first MiB of the input")
        }
        delimiter = sample.delimiter
        cellCount = sample.cellCount
        quotesSparingly = sample.quotesSparingly
        keepsSpaces = !(options.trims ?? sample.isPadded)
        if options.trims == nil, sample.isPadded {
            notes.append("every \(CSVSample.name(of: delimiter)) has a space beside it, so those spaces are dropped")
        }
        if options.format == .tsv, options.delimiter == nil, delimiter != .tab {
            notes.append("the cells are separated by \(CSVSample.name(of: delimiter)), not by tabs")
        }
        switch options.namesLine {
        case 0:
            names = Array(repeating: "", count: cellCount)
            lastHeadLine = firstLine - 1
        case let line?:
            guard first.line == line else { throw Failure("line \(line) is empty, or does not begin a row") }
            (names, lastHeadLine) = (first.cells, line)
        case nil:
            let header = sample.rows.first { !sample.isTitle($0) } ?? first
            (names, lastHeadLine) = (header.cells, header.line)
            try checkNames()
            try sample.checkIsHeader(header)
            if header.line > first.line {
                notes.append("line \(header.line) has the names of the columns; the lines above it are left out")
            }
        }
    }

    private static func checkIsNotJSON(_ start: String) throws(Failure) {
        let dense = start.filter { !$0.isWhitespace }
        guard ["{\"", "[{", "[[", "[\""].contains(where: dense.hasPrefix) else { return }
        throw Failure("line 1 begins like JSON, not like a table", advice: ["For JSON: --input json"])
    }

    /// Refuses a first row that is probably data. Years are common as names.
    private mutating func checkNames() throws(Failure) {
        let values = names.filter(CSVSample.isNumberOrTime)
        guard let first = values.first else { return }
        let other = values.first { !(1800...2200).contains(Int($0) ?? 0) }
        guard other == nil, values.count < names.count else {
            throw Failure(
                "line \(lastHeadLine) should name the columns, but '\(other ?? first)' looks like a value",
                advice: [
                    "If the file has no names: --names-line 0",
                    "If the names are in this line or in another, give its number: --names-line \(lastHeadLine)",
                ])
        }
        notes.append("line \(lastHeadLine) is read as the names of the columns, although it has the year \(first)")
    }
}
