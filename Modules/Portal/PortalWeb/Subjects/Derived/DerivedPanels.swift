// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import Text

/// What the pages show of a query's result.
enum DerivedPanels {
    /// For the forms that can make an aggregate start over.
    static var lossField: FormField {
        FormField(
            name: "acceptLoss", label: "Accepted loss",
            help: "If the new totals would lack records, the refusal names that loss. Type its name to accept it.",
            isOptional: true, isName: true, autocomplete: "off")
    }

    static func columns(_ columns: [DerivedColumnView], key: String?, lookups: [String]) -> Panel {
        let rows: [[TableView.Cell]] = columns.map { column in
            var tags = column.name.lowercased() == key?.lowercased() ? [Tag("key")] : []
            if column.isMasked { tags.append(Tag("masked", .sensitive)) }
            if column.isEncrypted == true { tags.append(Tag("encrypted")) }
            return [
                .init(column.name, isCode: true, tags: tags), .init(column.type),
                .init(column.sources.isEmpty ? "no field" : column.sources.joined(separator: ", ")),
            ]
        }
        let timing =
            "The query sees \(lookups.joined(separator: " and ")) as of the time when it processes a record. "
            + "A later change there does not rewrite the output."
        return Panel(
            title: "Columns", text: lookups.isEmpty ? nil : timing,
            table: TableView(columns: [.text("Column"), .text("Type"), .text("Source")], rows: rows))
    }

    static func rows(of preview: DerivedPreview) -> Panel {
        let rows = preview.rows.suffix(max(1, SQLPages.cellCountMax / max(1, preview.columns.count)))
        let table = TableView(
            columns: preview.columns.map { .text($0.name) },
            rows: rows.map { $0.map { TableView.Cell(SQLPages.text(of: $0, lengthMax: SQLPages.cellLengthMax)) } })
        let isCut = preview.isCut || rows.count < preview.rows.count
        let count = (isCut ? "The last " : "") + Wording.count(rows.count, "row")
        let text =
            preview.records == 0
            ? "The query is valid, but \(preview.inputNames) has no record to try it on."
            : "\(count) from the latest \(Wording.count(Int64(preview.records), "record")) of \(preview.inputNames)."
        return Panel("Preview", text: text, [table])
    }

    static func failures(of preview: DerivedPreview) -> Panel? {
        let rows: [[TableView.Cell]] = preview.failures.map {
            [.init($0.topic == nil ? Words.capitalized($0.place) : $0.place), .init($0.error)]
        }
        return TableView(columns: [.text("Record"), .text("Error")], rows: rows).map {
            Panel(title: "Records that would become dead letters", table: $0)
        }
    }
}
