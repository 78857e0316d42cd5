// SPDX-License-Identifier: Apache-2.0

import Primitives
import Text

/// The first rows of a file that are not empty, cut at one delimiter.
struct CSVSample {
    typealias Row = (line: Int64, cells: [String])

    private static let rowCountMax = 100
    private static let delimiters = Array(",;\t|".utf8)

    let delimiter: UInt8
    private(set) var rows: [Row] = []
    /// What ended the sample early.
    private(set) var failure: Failure?
    /// How many cells most rows have.
    private(set) var cellCount = 0
    /// Whether the first row has a cell without quotes.
    private(set) var quotesSparingly = false
    /// Whether every delimiter between two unquoted values has a space beside it, so that spaces are only layout.
    var isPadded: Bool { hasPaddedDelimiter && !hasBareDelimiter }
    private var hasPaddedDelimiter = false, hasBareDelimiter = false
    /// The share of the rows that have `cellCount` cells.
    private var regularity = 0.0
    /// How many columns are left without the empty ones at the end.
    private var width = 0

    private init(of input: InputBuffer, from firstLine: Int64, delimiter: UInt8, _ options: FileOptions) {
        self.delimiter = delimiter
        var scanner = CSVStream(input, delimiter: delimiter, allowsQuotes: options.hasQuotes != false)
        do {
            while rows.count < Self.rowCountMax, try scanner.nextRow(), scanner.line <= options.lastLine ?? .max {
                guard scanner.line >= firstLine, !scanner.cells.allSatisfy(\.isEmpty) else { continue }
                if rows.isEmpty { quotesSparingly = scanner.cells.contains { !$0.isQuoted && !$0.isEmpty } }
                notePadding(of: scanner.cells)
                rows.append((scanner.line, scanner.cells.map { $0.text(in: input.bytes) }))
            }
        } catch {
            failure = error
        }
        let groups = Dictionary(grouping: rows, by: \.cells.count)
        guard let usual = groups.max(by: { ($0.value.count, $0.key) < ($1.value.count, $1.key) }) else { return }
        cellCount = usual.key
        regularity = Double(usual.value.count) / Double(rows.count + (failure == nil ? 0 : 1))
        width = usual.value.map { ($0.cells.lastIndex { !$0.isEmpty } ?? 0) + 1 }.max() ?? 0
    }

    private mutating func notePadding(of cells: [CSVCell]) {
        for (left, right) in zip(cells, cells.dropFirst())
        where !left.isQuoted && !right.isQuoted && !left.isEmpty && !right.isEmpty {
            let isPadded = right.range.lowerBound - left.range.upperBound > 1
            if isPadded { hasPaddedDelimiter = true } else { hasBareDelimiter = true }
        }
    }

    /// The sample for the given delimiter, or else for the one that makes the most regular table.
    static func best(of input: InputBuffer, from firstLine: Int64, delimiter: UInt8?, _ options: FileOptions)
        throws(Failure) -> CSVSample
    {
        func sample(_ delimiter: UInt8) -> CSVSample {
            CSVSample(of: input, from: firstLine, delimiter: delimiter, options)
        }
        let expected = sample(delimiter ?? (options.format == .tsv ? .tab : .comma))
        if delimiter != nil || options.format == .tsv && expected.cellCount > 1 { return expected }
        let tables = delimiters.map(sample).filter { $0.cellCount > 1 }.sorted { $0.regularity > $1.regularity }
        guard let best = tables.first else { return expected }
        guard tables.count == 1 || tables[1].regularity < best.regularity else {
            throw Failure(
                "both \(name(of: best.delimiter)) and \(name(of: tables[1].delimiter)) could separate the cells of "
                    + "line \(best.rows[0].line)",
                advice: ["Say which does: --delimiter \(name(of: tables[1].delimiter))"])
        }
        return best
    }

    static func name(of delimiter: UInt8) -> String { "'\(String(Unicode.Scalar(delimiter)).printable)'" }

    /// Whether a row above the names may be a title or a comment. A spreadsheet pads such a row with empty cells.
    func isTitle(_ row: Row) -> Bool {
        guard width > 1, !row.cells[0].isEmpty else { return false }
        return row.cells.dropFirst().allSatisfy(\.isEmpty) || row.cells.count < width - 1
            || row.cells[0].hasPrefix("#") && row.cells.count != cellCount
    }

    /// Refuses a row as the names unless the file shows that it has them, and that the rows above it are no data.
    func checkIsHeader(_ header: Row) throws(Failure) {
        let (above, below) = (rows.prefix { $0.line < header.line }, rows.drop { $0.line <= header.line })
        func cells(in column: Int) -> [String] {
            below.compactMap { $0.cells.dropFirst(column).first }.filter { !$0.isEmpty }
        }
        let filled = header.cells.indices.filter { !cells(in: $0).isEmpty }
        guard 2 * filled.count(where: { header.cells[$0].isEmpty }) <= filled.count else {
            throw Failure(
                "line \(header.line) should name the columns, but most of its cells are empty",
                advice: ["Give the number of the line with the names: --names-line \(below.first?.line ?? header.line)"]
            )
        }
        guard let title = above.last(where: { !$0.cells[0].hasPrefix("#") }) else { return }
        let isSetApart = header.line > title.line + 1
        let headsValues = filled.contains { 2 * cells(in: $0).count(where: Self.isNumberOrTime) > cells(in: $0).count }
        guard !isSetApart, !headsValues else { return }
        throw Failure(
            "line \(title.line) has fewer values than line \(header.line), and either could name the columns",
            advice: [
                "If line \(title.line) is a title: --names-line \(header.line)",
                "If \(Self.name(of: delimiter)) is part of the values, name another separator: --delimiter "
                    + Self.name(of: delimiter == .tab ? .comma : .tab),
            ])
    }

    /// Whether a cell is a value that no column is likely to be named after.
    static func isNumberOrTime(_ cell: String) -> Bool {
        let bytes = SharedBytes(cell)
        return DecimalMark.allCases.contains { CellNumber(0..<bytes.count, in: bytes, mark: $0) != nil }
            || TimeText.parts(of: cell) != nil
    }
}
