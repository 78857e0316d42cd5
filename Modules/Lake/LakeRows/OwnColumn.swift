// SPDX-License-Identifier: Apache-2.0

package import Iceberg

/// The columns that a table has after those of its topic's schemas.
///
/// - SeeAlso: docs/reference/tables.md
package enum OwnColumn: String, CaseIterable, Sendable {
    case partition = "_partition"
    case offset = "_offset"
    case timestamp = "_timestamp"
    case key = "_key"
    case keyBytes = "_key_bytes"
    case headers = "_headers"
    case tombstone = "_tombstone"
    case type = "_type"
    case rest = "_rest"
    case value = "_value"
    case valueBytes = "_value_bytes"
    case error = "_error"
    case keyHash = "_key_hash"
    case subjectHashes = "_subject_hashes"
    case generation = "_generation"

    /// The comment of a column whose strings are JSON documents.
    package static let jsonTextNote = "JSON text"
    /// Ends the `_type` of a value without a schema id that was read by a guess which the masker does not make.
    package static let assumedSuffix = " (assumed)"
    /// The comment of `_value` once the table has columns from Connect's JSON.
    static let connectNote = "Kafka Connect's payloads are in columns"
    /// Replaces that once a payload has had a field `payload`, which the mask of this name then means.
    static let shadowedConnectNote = connectNote + ", and have a field of that name"
    /// The comment of `_key` once the table has the columns of Debezium's envelope.
    static let envelopeNote = "Key of a change event"
    /// The comment of `_rest` once the table has inferred a column.
    static let inferredNote = "JSON has inferred columns, and all its fields in _value"
    /// The comments of `_type`, in a table that does not infer columns and in one that does.
    static let rulesNote = "Column rules 2", inferringRulesNote = "Column rules 3"
    /// The `_type` of a row whose columns were inferred from a value without a schema id.
    static let plainType = "JSON"

    /// Whether the table gives columns to plain JSON, which it may not have had yet.
    package static func infersColumns(_ schema: IcebergSchema) -> Bool {
        type.field(in: schema)?.doc == inferringRulesNote
    }

    /// Whether version 0.4.0 has begun the table, and no worker has migrated it yet.
    package static func hasFirstRules(_ schema: IcebergSchema) -> Bool { type.field(in: schema)?.doc == nil }

    package static func hasInferredColumns(_ schema: IcebergSchema) -> Bool {
        rest.field(in: schema)?.doc == inferredNote
    }

    /// Whether the table's columns are inferred ones, which may only be named like those of Debezium's envelope.
    package static func hasOnlyPlainJSON(_ schema: IcebergSchema) -> Bool {
        hasInferredColumns(schema) && !hasConnectRows(schema) && key.field(in: schema)?.doc != envelopeNote
    }

    /// The names in records from which the table's columns may have been inferred.
    package static func inferredNames(in schema: IcebergSchema) -> [String] {
        guard hasInferredColumns(schema) else { return [] }
        let fields = schema.fields.filter { OwnColumn($0) == nil }
        return IcebergSchema(fields: fields).allFields.map { ColumnName.field(of: $0.name) }
    }

    /// Whether the records of some rows have their fields below `payload`, where a mask or a subject may name them.
    package static func hasConnectRows(_ schema: IcebergSchema) -> Bool { value.field(in: schema)?.doc != nil }

    /// Names that no field of a record gets at the top: these, the partition's, and Iceberg's metadata columns.
    static let reservedNames =
        allCases.map(\.rawValue) + [
            "_timestamp_day", "_file", "_pos", "_deleted", "_spec_id", "_change_type", "_change_ordinal",
            "_commit_snapshot_id", "_row_id", "_last_updated_sequence_number",
        ]

    /// How the comment begins of a column that a table gains when it needs it; nil for those that every table has.
    ///
    /// In a table of an earlier release, a record's field may have the name. The column then gets underscores after it.
    var note: String? {
        switch self {
        case .keyHash: "Keyed hash of the unmasked key"
        case .generation: "Rises when the topic loses records and reuses their offsets; null means 0"
        case .subjectHashes: "Sealed hashes for erasures"
        default: nil
        }
    }

    /// Nil for the column of a record's field.
    package init?(_ field: IcebergField) {
        guard field.name.hasPrefix("_"), let column = Self.allCases.first(where: { $0.matches(field) }) else {
            return nil
        }
        self = column
    }

    package func field(in schema: IcebergSchema) -> IcebergField? { schema.fields.last(where: matches) }

    /// The schema with this column, which it may have already.
    package func added(to schema: IcebergSchema, lastColumnID: Int) -> IcebergSchema {
        var columns = TableColumns(schema, lastID: lastColumnID)
        columns.require(self)
        return columns.schema
    }

    func matches(_ field: IcebergField) -> Bool {
        guard let note else { return field.name == rawValue }
        return field.name.hasPrefix(rawValue) && field.doc?.hasPrefix(note) == true
    }

    func newField(after lastID: inout Int) -> IcebergField {
        func field(_ name: String, _ type: IcebergType) -> IcebergField {
            lastID += 1
            return IcebergField(id: lastID, name: name, type: type)
        }
        let type: IcebergType
        switch self {
        case .partition, .generation: type = .int
        case .offset: type = .long
        case .timestamp: type = .timestamptz
        case .tombstone: type = .boolean
        case .key, .type, .rest, .value, .error: type = .string
        case .keyBytes, .valueBytes, .keyHash, .subjectHashes: type = .binary
        case .headers:
            let parts = [field("key", .string), field("value", .string), field("bytes", .binary)]
            type = .list(field("element", .structure(parts)))
        }
        return field(rawValue, type)
    }
}
