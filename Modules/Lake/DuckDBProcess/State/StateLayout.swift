// SPDX-License-Identifier: Apache-2.0
public import Iceberg

/// How the rows of a history table become *changes*, and which columns its current state has.
///
/// - SeeAlso: docs/contributing/decisions/0062-current-state.md
public struct StateLayout: Sendable {
    /// The columns of the basis whose statistics tell where the state may be wrong.
    public enum Tally: String, CaseIterable, Sendable {
        case incomplete, nulled, displaced, time

        public var id: Int {
            guard let field = StateLayout.bookkeeping.fields.first(where: { $0.name == rawValue }) else {
                preconditionFailure("the basis has no column \(self)")
            }
            return field.id
        }
    }

    /// The columns that each change has beside those of the state. docs/contributing/formats/iceberg.md describes them.
    public static let bookkeeping: IcebergSchema = {
        let first = 1 << 29
        func names(_ number: Int) -> IcebergType {
            .list(IcebergField(id: first + 100 + number, name: "element", type: .string))
        }
        let types: KeyValuePairs<String, IcebergType> = [
            "incomplete": .boolean, "hash": .binary, "slot": .int, "part": .int, "gen": .int, "off": .long,
            "epoch_day": .int, "stamp": .decimal(precision: 38, scale: 0), "op": .string, "origin": .string,
            "mark": .string, "lacks": names(0), "gives": names(1), "nulled": .boolean, "displaced": .boolean,
            "time": .long, "tx": .long, "committed": .long, "key_names": .string, "row_names": .string,
        ]
        return IcebergSchema(
            fields: types.enumerated().map { IcebergField(id: first + $0, name: $1.key, type: $1.value) })
    }()

    /// A stamp is a time in microseconds times this, plus the position in the database's log.
    static let stampFactor: Int128 = 10_000_000_000_000_000_000
    /// The field by which Debezium's `ExtractNewRecordState` marks a delete in a flattened event.
    private static let deletedName = "__deleted"
    private static let absent = "NULL::VARCHAR"

    public let history: IcebergSchema
    /// Its fields keep the ids that they have in the history.
    public let schema: IcebergSchema
    /// Nil unless the topic is a change stream.
    public let after: IcebergField?
    private let valueFields: [IcebergField]
    let unsent: UnsentValues
    let keyHash: String
    /// The comment of the hashes' column, which tells their secret apart.
    public let hashNote: String
    let generation: String

    /// - Parameters:
    ///   - own: The ids of the columns that do not come from the records' values.
    ///   - hidden: Those of them that the state of a keyed topic leaves out.
    ///   - isInferred: Whether the other columns repeat the JSON in `_value`.
    public init(
        of history: IcebergSchema, keyHash: IcebergField, generation: IcebergField?, own: Set<Int>, hidden: Set<Int>,
        isInferred: Bool = false
    ) {
        func field(_ name: String) -> IcebergField? { history.fields.first { $0.name == name } }
        let hasSource = field("source").map {
            $0.type == .string || $0.type.children.contains { $0.name == "connector" }
        }
        let isEnvelope = !isInferred && hasSource == true && field("op")?.type == .string && field("before") != nil
        let row = isEnvelope ? field("after") : nil
        self.history = history
        self.keyHash = SQL.name(keyHash.name)
        self.generation = generation.map { "coalesce(\(SQL.name($0.name)),0)" } ?? "0"
        after = row
        hashNote = keyHash.doc ?? ""
        valueFields = history.fields.filter { !own.contains($0.id) }
        if case .structure(let columns)? = row?.type {
            schema = IcebergSchema(fields: columns)
        } else {
            schema = IcebergSchema(fields: row.map { [$0] } ?? history.fields.filter { !hidden.contains($0.id) })
        }
        let wholeValue = valueFields.isEmpty || isInferred ? field("_value") : nil
        let document = row ?? wholeValue
        unsent = UnsentValues(
            fields: row == nil ? valueFields : schema.fields, document: document?.type == .string ? document : nil)
    }

    /// The state's columns are named by their ids here, so that none clashes with the bookkeeping.
    var changeSchema: IcebergSchema {
        IcebergSchema(
            fields: Self.bookkeeping.fields
                + schema.fields.map { IcebergField(id: $0.id, name: "c\($0.id)", type: $0.type) })
    }

    /// A query of the changes that these rows of the history are. `op` is null in one that cannot be applied.
    ///
    /// - Parameter start: Takes only the rows of this generation from these offsets on, which are by partition.
    func changes(in rows: String, from start: (generation: Int, offsets: [Int64])?) -> String {
        let filter = start.map {
            " WHERE \(generation)=\($0.generation) AND _offset>=coalesce((\($0.offsets)::BIGINT[])[_partition+1],0)"
        }
        let table = ["db", "schema", "table"].map(source).joined(separator: ",")
        let hasKey = "coalesce(octet_length(\(keyHash)),0)>1"
        let mark =
            "CASE WHEN op='t' THEN 'truncate' WHEN op='r' AND \(source("snapshot")) LIKE 'first%' THEN 'first' "
            + "WHEN op='r' AND \(source("snapshot")) LIKE 'last%' THEN 'last' END"
        // An update has no former row unless the table has REPLICA IDENTITY FULL.
        let holes = unsent.holes(of: value, mayHideValues: after == nil ? nil : "op='u' AND \"before\" IS NULL")
        let rowNames = unsent.document.map { ofChangeEvent(Self.names(in: value($0))) } ?? "NULL"
        let bookkeeping: [String] = [
            "NULL", keyHash, "CASE WHEN \(hasKey) THEN ('0x'||left(hex(\(keyHash)),3))::INT END", "_partition",
            generation,
            "_offset", "floor(epoch_ms(_timestamp)/86400000)", stamp,
            "CASE WHEN NOT \(hasKey) THEN NULL WHEN _tombstone THEN 'd' \(operation) END",
            after == nil ? "NULL" : "CASE WHEN op IS NOT NULL THEN left(md5(concat_ws('.',\(table))),12) END",
            after == nil ? "NULL" : mark, holes, "NULL", "NULL", "NULL", ofChangeEvent("epoch_ms(_timestamp)"),
            "try_cast(\(source("txId")) AS BIGINT)", "try_cast(\(source("ts_ms")) AS BIGINT)", ofChangeEvent(keyNames),
            rowNames,
        ]
        let columns = zip(bookkeeping + schema.fields.map(newOrDeletedValue), changeSchema.fields).map {
            "(\($0))::\(SQL.type($1.type)) AS \(SQL.name($1.name))"
        }
        return "SELECT \(columns.joined(separator: ",")) FROM \(rows)\(filter ?? "")"
    }

    /// The cases that give `op` for a record with a key and a value.
    private var operation: String {
        guard after == nil else {
            return "WHEN op='d' THEN 'd' WHEN \"after\" IS NULL THEN NULL WHEN op IN ('c','u') THEN op "
                + "WHEN op='r' THEN CASE \(source("snapshot")) WHEN 'incremental' THEN 'u' ELSE 'r' END"
        }
        var hasContent = ["_error IS NULL"] + valueFields.map { "\(SQL.name($0.name)) IS NOT NULL" }
        // A row with inferred columns has its whole record, even if no value fits them.
        if unsent.document != nil, !valueFields.isEmpty {
            hasContent.append("_value IS NOT NULL AND _type IS NOT NULL")
        }
        return "WHEN \(deletedFlag)='true' THEN 'd' WHEN \(hasContent.joined(separator: " OR ")) THEN 'u'"
    }

    /// As text, and null unless the record is a flattened event.
    private var deletedFlag: String {
        let name = Self.deletedName
        guard let json = unsent.document.map(value) else {
            return valueFields.contains { $0.name == name } ? "\(name)::VARCHAR" : Self.absent
        }
        let flag = "(CASE WHEN contains(\(json),'\"\(name)\"') THEN try(\(json)->>'\(name)') END)"
        return valueFields.contains { $0.name == name } ? "coalesce(\(flag),\(name)::VARCHAR)" : flag
    }

    /// Other topics may have keys and values of many shapes, but all rows of a database's table have one.
    private func ofChangeEvent(_ value: String) -> String {
        "CASE WHEN \(after == nil ? deletedFlag : "op") IS NOT NULL THEN \(value) END"
    }

    /// Spares the usual key with one field from being parsed.
    private var keyNames: String {
        "CASE WHEN contains(_key,',') THEN \(Self.names(in: "_key")) "
            + "WHEN starts_with(_key,'{') THEN '[\"'||split_part(_key,'\"',2)||'\"]' END"
    }

    private static func names(in json: String) -> String { "try(to_json(json_keys(\(json)))::VARCHAR)" }

    /// Debezium's own clock gives the order in which it has sent its events, also in a replay. A tombstone has no such
    /// time, and takes that of the delete event before it.
    private var stamp: String {
        guard after != nil else { return "epoch_us(_timestamp)::HUGEINT*\(Self.stampFactor)" }
        func number(_ name: String) -> String {
            history.fields.contains { $0.name == name && $0.type == .long } ? "\(name)::HUGEINT" : "NULL"
        }
        let time = "coalesce(\(number("ts_us")),\(number("ts_ms"))*1000,epoch_us(_timestamp))"
        let position = "try_cast(coalesce(\(source("lsn")),\(source("pos")),\(source("scn"))) AS BIGINT)"
        return "CASE WHEN _tombstone THEN 0 ELSE least(greatest(\(time),0),\(Int64.max))::HUGEINT*\(Self.stampFactor)"
            + "+greatest(\(position),0) END"
    }

    /// A field of Debezium's `source` as text.
    private func source(_ name: String) -> String {
        let type = history.fields.first { $0.name == "source" }?.type
        if type == .string { return "try(\"source\"->>'\(name)')" }
        return type?.children.contains { $0.name == name } == true ? "\"source\"['\(name)']::VARCHAR" : Self.absent
    }

    private func value(_ field: IcebergField) -> String {
        after == nil || after == field ? SQL.name(field.name) : "\"after\"[\(SQL.literal(field.name))]"
    }

    /// A delete has the values of the row that it names, if it is from PostgreSQL, which has deferrable keys.
    private func newOrDeletedValue(_ field: IcebergField) -> String {
        guard let after, let before = history.fields.first(where: { $0.name == "before" }) else { return value(field) }
        let hasField = before.type.children.contains {
            $0.name == field.name && SQL.type($0.type) == SQL.type(field.type)
        }
        guard source("lsn") != Self.absent, hasField || after == field && before.type == .string else {
            return value(field)
        }
        let former = hasField ? "\"before\"[\(SQL.literal(field.name))]" : "\"before\""
        return "CASE WHEN op='d' AND \(source("lsn")) IS NOT NULL THEN \(former) ELSE \(value(field)) END"
    }
}
