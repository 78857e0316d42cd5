// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Primitives
internal import RecordSearch
internal import SchemaRegistry
internal import Tenancy
internal import Text

/// One record, whole: beside the table of a search, or on a page of its own.
struct RecordPanel: PageContent {
    static let template = Template("record-panel", PackageResources.record_panel_mustache)
    private static let schemaFormats = ["avro": "Avro", "protobuf": "Protobuf", "json": "JSON Schema"]

    /// The links of a panel beside a table.
    struct Steps: Sendable {
        var previousHref, nextHref: PagePath?
        let closeHref: PagePath
    }

    struct Details: Sendable {
        struct Header: Sendable {
            let header, content: String
        }

        let moment: String
        let key: String
        /// How the value is stored, and the size.
        let storage: String
        let schemaHref: PagePath?
        /// Nil for a tombstone.
        let document: String?
        let isJSON: Bool
        let keyHref: PagePath?
        /// For an update of a row, a line about each column that changed.
        let changes: [String]
        let headers: [Header]
        /// Nil unless masks apply.
        let masking: Masking?
        /// The encrypted fields; nil if there are none.
        let encryptedNames: String?
        let clearTextWarning: String?
    }

    struct Masking: Sendable {
        let title: String
        let names: String
    }

    let partition: Int32
    let offset: Int64
    var steps: Steps?
    var permalink, editHref, traceHref: PagePath?
    var details: Details?
    /// Why there are no details.
    var absence: String?
    var isAudited = false

    static var examples: [RecordPanel] {
        let path = RecordPath.list(of: "payments.orders")
        var record = SeenRecord.example
        record.hasMasks = true
        let details = Details(
            record, search: RecordAddress(FormValues(""), base: path), marks: MatchMarks(), schema: path)
        let steps = Steps(previousHref: path, nextHref: path, closeHref: path)
        return [
            RecordPanel(
                partition: 2, offset: 41, steps: steps, permalink: path, editHref: path, traceHref: path,
                details: details, isAudited: true),
            RecordPanel(partition: 0, offset: 3, absence: "There is no record at offset 3 of partition 0."),
        ]
    }
}

extension SeenRecord {
    var clearTextWarning: String? {
        clearTextField.map {
            "At offset \(offset) of partition \(partition), "
                + EncryptedFields.warning(ofClearTextIn: $0, topic: "TOPIC")
        }
    }
}

extension RecordPanel.Details {
    /// - Parameter schema: The page of the topic's schema.
    init(_ record: SeenRecord, search: RecordAddress, marks: MatchMarks, schema: PagePath) {
        let html = RecordHTML(marks: marks)
        let isEncoded = record.format == "avro" || record.format == "protobuf"
        let value = (record.plainValue ?? record.value).map { html.document($0, dropsPadding: isEncoded) }
        let key = record.plainKey ?? record.key
        // A search cannot find what is masked or cut.
        let searchableKey = key.flatMap { record.isCut || record.hasMasks && $0.contains("•") ? nil : $0 }
        let schemaFormat = record.format.flatMap { RecordPanel.schemaFormats[$0] }
        let format =
            switch record.format {
            case _ where record.isTooLarge: "Too large to show whole"
            case nil: "Tombstone"
            case "binary": #"Binary, with bytes shown as \xNN"#
            default: schemaFormat ?? (value?.isJSON == true ? "JSON" : "Text")
            }
        let encrypted =
            record.encryptedFields.map { $0 == "*" ? "the value" : $0 }
            + record.encryptedKeyFields.map { $0 == "*" ? "the key" : "\($0) in the key" }
        let size = record.hasMasks ? nil : Wording.decimalBytes(Int64(record.byteCount))
        self.init(
            moment: String(Text.TimeText.format(record.timestamp).replacing("T", with: " ").prefix { $0 != "Z" }),
            key: key.map { html.whole($0) } ?? RecordHTML.quiet("none"),
            storage: [format, record.schemaID.map { "schema ID \($0)" }, size].compactMap(\.self).joined(
                separator: " · "),
            schemaHref: schemaFormat == nil ? nil : schema, document: value?.html, isJSON: value?.isJSON == true,
            keyHref: searchableKey.map { search.with(.key, SearchTerms.exact($0)).path },
            changes: Self.changes(of: record),
            headers: record.headers.map {
                Header(header: $0.name, content: $0.value.map { html.whole($0) } ?? RecordHTML.quiet("null"))
            }, masking: record.hasMasks ? RecordPanel.Masking(record) : nil,
            encryptedNames: encrypted.isEmpty ? nil : encrypted.joined(separator: ", "),
            clearTextWarning: record.clearTextWarning)
    }

    private static func changes(of record: SeenRecord) -> [String] {
        guard let change = record.fields?.change, change.operation == "update" else { return [] }
        guard let columns = change.columns else {
            return [RecordHTML.quiet("The database did not send the former row.")]
        }
        let html = RecordHTML()
        let lines = columns.map {
            "<span class=\"quiet\">\(html.text($0.after.name)):</span> \(html.field($0.before)) → \(html.field($0.after))"
        }
        return lines + (record.hasMasks ? [RecordHTML.quiet("Masked columns are not compared.")] : [])
    }
}

extension RecordPanel.Masking {
    fileprivate init(_ record: SeenRecord) {
        let names = record.fields?.all.filter(\.hasMask).map(\.name) ?? []
        let title = names.isEmpty ? "Masks apply" : Wording.count(names.count, "masked field")
        self.init(title: title, names: names.joined(separator: ", "))
    }
}
