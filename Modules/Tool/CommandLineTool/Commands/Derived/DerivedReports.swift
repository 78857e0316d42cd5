// SPDX-License-Identifier: Apache-2.0

import Foundation
import Ledger
import PortalAPI
import Tenancy
import Text

/// A type of its own, because the `columns` of a `TableRow` would hide those of a `DerivedTopicView`.
struct DerivedRow: TableRow {
    static var columns: [Column] { [.text("TOPIC"), .text("INPUT"), .text("STATE"), .number("LAG"), .text("CAUSE")] }

    let topic, input: String
    let aggregate: DerivedAggregateView?
    let state: DerivedState
    let health: FlowHealth?
    let lag: Int64?
    let cause: String?

    var cells: [Cell] {
        let inputs = aggregate?.inputs.joined(separator: ", ") ?? input
        return [
            Cell(topic), Cell(inputs), state.cell(with: health), Cell(lag.map { "\($0)" } ?? ""), Cell(cause ?? ""),
        ]
    }
}

extension DerivedState {
    fileprivate func cell(with health: FlowHealth?) -> Cell {
        Cell(word(with: health), self == .running && health?.alarm == nil ? .good : .warning)
    }
}

extension DerivedTopicView: Tabular {
    func lines(on terminal: Terminal) -> [String] {
        var facts = Facts()
        facts.add("topic", Cell(topic))
        facts.add("state", state.cell(with: health))
        if let cause { facts.add("cause", Cell(cause)) }
        if let remedy = health?.remedy { facts.add("remedy", Cell(remedy)) }
        if let lag { facts.add("lag", Cell(Wording.count(lag, "record"))) }
        if let cost, let currency = currency.flatMap({ Currency($0) }) {
            facts.add("cost", Cell("\(currency.text(cost)) in the last 30 days"))
        }
        for input in inputs { facts.add("input", Cell(input)) }
        for lookup in lookups { facts.add("lookup", Cell(lookup)) }
        if let key { facts.add("key", Cell(key)) }
        if let aggregate {
            facts.add("key", Cell(aggregate.keyColumns.isEmpty ? "all" : aggregate.keyColumns.joined(separator: "/")))
            if let count = aggregate.groups { facts.add("groups", Cell("\(count)")) }
            if let keep = aggregate.keep { facts.add("keep", Cell(keep)) }
            if let count = aggregate.skippedRows, count > 0 {
                facts.add("skipped", Cell("\(Wording.count(count, "row")) of expired groups"))
            }
            if aggregate.anonymous { facts.add("anonymous", Cell("yes")) }
        }
        facts.add("dead letters", Cell(deadLetterTopic))
        let text = query.split(whereSeparator: \.isNewline).map { String($0).printable }
        return .sections(facts.lines(on: terminal), columns.lines(on: terminal), text, warnings.asWarnings)
    }
}

extension DerivedCheck: Tabular {
    func lines(on terminal: Terminal) -> [String] {
        let losses = loss.map { ["\($0.problem), so the edit needs --accept-loss \($0.name)"] } ?? []
        return .sections(
            columns.lines(on: terminal), (warnings ?? []) + losses + ["the query can keep running; nothing is done yet"]
        )
    }
}

extension [DerivedColumnView] {
    fileprivate func lines(on terminal: Terminal) -> [String] {
        Table(
            [.text("COLUMN"), .text("TYPE"), .text("MASKED"), .text("MADE FROM")],
            map { column in
                let type = column.type + (column.isEncrypted == true ? " (encrypted)" : "")
                return [column.name, type, column.isMasked ? "yes" : "no", column.sources.joined(separator: ", ")]
                    .map { Cell($0) }
            }
        ).lines(on: terminal)
    }
}

/// Reads the rows from the JSON text, because a decoder would round long integers and decimals.
struct DerivedPreviewReport: Report {
    let document: JSONValue
    private var preview: DerivedPreview

    init(_ body: [UInt8]) throws {
        document = try JSONValue(parsing: body, depthMax: 128)
        preview = try JSONDecoder().decode(DerivedPreview.self, from: Data(body))
        preview.rows = try JSONFields.elements(of: document["rows"] ?? []).map { try JSONFields.elements(of: $0) }
    }

    func lines(on terminal: Terminal) -> [String] {
        let rows = Table(
            preview.columns.map { .text($0.name.printable) },
            preview.rows.map { $0.map { Cell($0 == .null ? "NULL" : $0.stringValue ?? $0.text) } })
        let count = (preview.isCut ? "the last " : "") + Wording.count(preview.rows.count, "row")
        let sum = "\(count) from the latest \(Wording.count(Int64(preview.records), "record")) of \(preview.inputNames)"
        let failures = preview.failures.map {
            "\($0.place) would become a dead letter: \($0.error)".printable
        }
        return .sections(rows.section(on: terminal), [sum] + failures, preview.warnings.asWarnings)
    }
}
