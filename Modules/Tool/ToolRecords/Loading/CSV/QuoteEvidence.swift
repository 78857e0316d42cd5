// SPDX-License-Identifier: Apache-2.0

import Primitives
import Text

/// What the quotation marks of a table show about the program that wrote it.
struct QuoteEvidence {
    /// What begins a formula or JSON, or the apostrophe itself.
    private static let guardedStarts = Array("=+-@{['".utf8)

    private let layout: CSVLayout
    /// The first row that would also be several whole rows, if its quotation marks were text.
    private var doubtfulLine: Int64?
    /// Whether another row has quotes because it needs them.
    private var escapesByQuotes = false
    private var hasGuardedCell = false
    private var hasBareApostrophe = false

    init(_ layout: CSVLayout) { self.layout = layout }

    /// Whether an apostrophe at the start of a cell only protects it from spreadsheets, as in Myelin's exports.
    var hasGuards: Bool { layout.hasByteOrderMark && hasGuardedCell && !hasBareApostrophe }

    mutating func add(_ scanner: CSVStream) {
        let bytes = scanner.input.bytes
        let isDoubtful = scanner.joinedLines.map { areWholeRows(bytes.slice($0).array) } ?? false
        if isDoubtful { doubtfulLine = doubtfulLine ?? scanner.line }
        for cell in scanner.cells where !cell.isEmpty {
            if cell.isQuoted, !escapesByQuotes, !isDoubtful { escapesByQuotes = needsQuotes(cell, in: bytes) }
            guard bytes[cell.range.lowerBound] == .apostrophe else { continue }
            if !cell.isQuoted {
                if cell.isGuardedNumber(in: bytes) { hasGuardedCell = true } else { hasBareApostrophe = true }
            } else if !hasGuardedCell, cell.range.count > 1 {
                hasGuardedCell =
                    Self.guardedStarts.contains(bytes[cell.range.lowerBound + 1])
                    || layout.quotesSparingly && !needsQuotes(cell, in: bytes)
                    || cell.range.allSatisfy { bytes[$0] < UInt8(ascii: "A") }
            }
        }
    }

    /// Refuses a table in which two stray quotation marks may have joined rows.
    func checkJoinedLines() throws(Failure) {
        guard let doubtfulLine, !escapesByQuotes, !hasGuards else { return }
        throw Failure(
            "line \(doubtfulLine) has a quotation mark that joins it with lines that could be rows of their own",
            advice: [
                "If quotation marks are ordinary text in this file: --no-quotes",
                "If a cell has several lines: --quotes",
            ])
    }

    private func areWholeRows(_ text: [UInt8]) -> Bool {
        layout.cellCount > 1
            && text.split(whereSeparator: \.isLineEnd).allSatisfy { line in
                line.count { $0 == layout.delimiter } == layout.cellCount - 1
            }
    }

    private func needsQuotes(_ cell: CSVCell, in bytes: SharedBytes) -> Bool {
        cell.range.contains { bytes[$0] == layout.delimiter || bytes[$0] == .quote || bytes[$0].isLineEnd }
    }
}
