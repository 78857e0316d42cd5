// SPDX-License-Identifier: Apache-2.0

import Primitives
import Text

/// Reads a whole table to check its rows and to decide the types of its columns.
struct CSVSurvey: FileSurvey {
    private let options: FileOptions
    private let fields: SchemaFields?
    /// Collects the start of the file, until that shows the layout.
    private var start: InputBuffer
    private var table: (layout: CSVLayout, rows: CSVRows)?
    private var quotes: QuoteEvidence?
    private var profiles: [ColumnProfile] = []
    /// The first row that begins with a word such as `Total`.
    private var total: CellExample?
    /// The first row, if it has only dashes, as one of units or a rule below the names may.
    private var dashesLine: Int64?
    private var lastRowLine: Int64?

    init(_ options: FileOptions, fields: SchemaFields?) {
        self.options = options
        self.fields = fields
        start = InputBuffer(options.encoding)
    }

    var input: InputBuffer {
        get { table?.rows.scanner.input ?? start }
        set {
            if table == nil { start = newValue }
            table?.rows.scanner.input = newValue
        }
    }

    mutating func advance() throws(Failure) -> FileReading? {
        if table == nil, start.isComplete || start.bytes.count >= CSVLayout.sampleByteCount {
            let layout = try CSVLayout(of: start, options)
            table = (layout, CSVRows(start, layout, options))
            quotes = QuoteEvidence(layout)
            profiles = layout.names.map { _ in ColumnProfile() }
        }
        guard let layout = table?.layout, var rows = table?.rows else { return nil }
        while try rows.next() { add(rows) }
        table?.rows = rows
        guard input.isComplete else { return nil }

        if let total, total.line == lastRowLine, options.lastLine == nil {
            throw Failure(
                "\(total), so the last row seems to sum up the others",
                advice: ["To leave it out: --last-line \(total.line - 1)", "To load it: --last-line \(total.line)"])
        }
        if let line = dashesLine, options.firstLine == nil {
            throw Failure(
                "line \(line) has only dashes, so it seems to belong to the names",
                advice: ["To leave it out: --first-line \(line + 1)", "To load it: --first-line \(line)"])
        }
        if options.hasQuotes == nil { try quotes?.checkJoinedLines() }
        let export = try ExportedRecord(layout)
        let plan = try ColumnPlan(
            layout, profiles, options, fields: fields, export: export, hasGuards: quotes?.hasGuards == true)
        let reader = CSVReader(CSVRows(InputBuffer(options.encoding), layout, options), plan)
        let repeats = rows.repeatedNamesLine.map { ["rows that repeat the names are left out, first line \($0)"] } ?? []
        return FileReading(
            reader: reader, notes: layout.notes + repeats + plan.notes, isChecked: export == nil, export: export,
            columns: plan.columns.map { ($0.name, $0.kind.rawValue) })
    }

    private mutating func add(_ rows: CSVRows) {
        let (bytes, line) = (rows.scanner.input.bytes, rows.scanner.line)
        for column in profiles.indices {
            if let cell = rows.cell(column, in: bytes) { profiles[column].add(cell, in: bytes, line: line) }
        }
        quotes?.add(rows.scanner)
        let first = rows.scanner.cells[0]
        if total == nil, lastRowLine != nil, case .total? = CellWord(first.range, in: bytes) {
            total = CellExample(first, in: bytes, line: line)
        }
        if lastRowLine == nil, rows.scanner.cells.allSatisfy({ $0.range.allSatisfy { bytes[$0] == UInt8(ascii: "-") } })
        {
            dashesLine = line
        }
        lastRowLine = line
    }
}
