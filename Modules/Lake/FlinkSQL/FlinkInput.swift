// SPDX-License-Identifier: Apache-2.0

internal import DataContracts
package import Iceberg
package import LakeRows
package import SchemaRegistry
internal import Tenancy
internal import Text

/// A topic that a query reads, and how Flink gets the columns that the topic has in Myelin's SQL.
package struct FlinkInput: Sendable {
    /// What the latest records of a topic are like.
    package struct Sample: Sendable {
        fileprivate var hasValues = false, hasOnlySchemaIDs = true, hasOnlyTextKeys = true

        package init() {}

        package mutating func add(key: [UInt8]?, value: [UInt8]?) {
            if let key, key.first == 0 || String(validating: key, as: UTF8.self) == nil { hasOnlyTextKeys = false }
            guard let value else { return }
            hasValues = true
            if value.first != 0 { hasOnlySchemaIDs = false }
        }
    }

    package let topic: String
    package let columns: IcebergSchema
    /// The latest one of the topic's values, if there is any.
    package var schema: ParsedSchema?
    package var sample = Sample()
    package var declaredTypes = DeclaredTypes()
    /// Whether the query reads the latest record of each key, and not all records.
    package var isCurrentState = false
    /// Whether the topic has masks. The script's application may see through them, and the output must not.
    package var isMasked = false

    package init(topic: String, columns: IcebergSchema) { (self.topic, self.columns) = (topic, columns) }

    /// Declares a table in the script.
    ///
    /// - Parameters:
    ///   - fields: The columns that the query reads; nil for DuckDB's own row number.
    ///   - members: The names that the query takes from any object, in lower case.
    ///   - mayUnnest: Whether the script can have an UNNEST.
    func scan(
        _ fields: [IcebergField?], members: Set<String>, mayUnnest: Bool, as table: FlinkScript.Table,
        in script: inout FlinkScript
    ) throws -> Steps.Scan {
        let values = try values()
        if case .avro(let avro) = values, let obstacle = script.obstacle(to: avro) {
            throw FlinkRefusal("Flink cannot read \(topic), because \(obstacle)")
        }
        let position = ["_partition", "_offset"].map { "CAST(\(Self.own($0)) AS STRING)" }
            .joined(separator: " || '-' || ")
        var json = JSONFields(topic: topic, position: Term("(\(position))", .text), unnests: mayUnnest)
        func column(_ field: IcebergField, among siblings: [IcebergField], at parent: [JSONFields.Name]) -> Column {
            let path = parent + [name(of: field, among: siblings)]
            if case .structure(let inner) = field.type {
                let named = inner.filter { members.contains($0.name.lowercased()) }
                return .structure(named.map { ($0.name, column($0, among: inner, at: path)) })
            }
            do throws(FlinkRefusal) {
                return .term(try term(of: field, at: path, in: values, or: &json))
            } catch {
                return .unusable(error)
            }
        }
        let translated = fields.map { field -> Column in
            guard let field else { return .unusable(FlinkRefusal(lacking: "rowid")) }
            return OwnColumn(field).map { metadata($0) } ?? column(field, among: columns.fields, at: [])
        }
        script.read(table, as: values, isUpsert: isCurrentState)
        var conditions = isCurrentState ? ["\(Self.own("_key")) IS NOT NULL"] : []
        // The format for Avro skips tombstones itself, as a derived topic does.
        if case .text = values { conditions.append("`_value_bytes` IS NOT NULL") }
        let key = isCurrentState ? "URL_ENCODE(TO_BASE64(\(Self.own("_key"))))" : position
        return Steps.Scan(
            table: json.source(table.sql()), columns: translated,
            condition: conditions.isEmpty ? nil : conditions.joined(separator: " AND "),
            key: key, isUpdating: isCurrentState)
    }

    private static func own(_ name: String) -> String { FlinkSettings.name(FlinkScript.ownPrefix + name) }

    /// An inferred column takes its field in any letter case, unless another column has a spelling of the same name.
    private func name(of field: IcebergField, among siblings: [IcebergField]) -> JSONFields.Name {
        let text = ColumnName.field(of: field.name)
        let alike = siblings.filter { ColumnName.field(of: $0.name).lowercased() == text.lowercased() }
        let spellings = Set(alike.filter { OwnColumn($0) == nil }.map { ColumnName.field(of: $0.name) })
        return JSONFields.Name(text: text, ignoresCase: OwnColumn.infersColumns(columns) && spellings.count <= 1)
    }

    private func values() throws -> FlinkScript.Values {
        let isChangeStream = OwnColumn.key.field(in: columns)?.doc != nil
        guard !OwnColumn.hasConnectRows(columns), !isChangeStream || !isCurrentState,
            !isCurrentState || !columns.fields.contains(where: { $0.name == "__deleted" })
        else {
            throw FlinkRefusal(
                lacking: "\(topic), which has change events or Kafka Connect's envelopes,",
                "Declare it in Flink's own SQL, with a format such as debezium-json")
        }
        switch schema {
        case .avro(let avro) where sample.hasOnlySchemaIDs: return .avro(avro)
        case .json: return .text
        case nil where !sample.hasValues || !sample.hasOnlySchemaIDs: return .text
        case .protobuf:
            throw FlinkRefusal(
                "\(topic) has Protobuf, and Apache Flink has no format for Protobuf with a schema registry. Write "
                    + "the job for Kafka Streams, whose settings you get from `myelin app create` with --program "
                    + "kafka-streams, or have the producers write Avro or JSON")
        default:
            throw FlinkRefusal("the records of \(topic) do not all name a schema of its own subject, as Flink needs")
        }
    }

    private func metadata(_ column: OwnColumn) -> Column {
        let name = Self.own(column.rawValue)
        switch column {
        case .partition: return .term(Term(name, .integer("INTEGER")))
        case .offset: return .term(Term(name, .long))
        case .timestamp: return .term(Term(timestamp: name, as: .instant))
        case .key where sample.hasOnlyTextKeys && !isMasked: return .term(Term(name, .text))
        case .value where schema == nil && !isMasked: return .term(Term("`_value`", .text))
        default: return .unusable(FlinkRefusal(lacking: "the column \(column.rawValue) of \(topic)"))
        }
    }

    private func term(
        of field: IcebergField, at names: [JSONFields.Name], in values: FlinkScript.Values, or json: inout JSONFields
    ) throws(FlinkRefusal) -> Term {
        let path = names.map(\.text)
        let name = path.joined(separator: ".")
        let refusal = FlinkRefusal(lacking: "the field \(name) of \(topic), with the type that it has there,")
        guard let type = TermType(field.type) else { throw refusal }
        if case .avro(let avro) = values {
            let reference = path.map(FlinkSettings.name).joined(separator: ".")
            switch (avro.flinkValue(at: path), type.isTime) {
            case (.plain(let stored), false) where stored == type.sql || stored == "INT" && type.sql == "BIGINT":
                return Term(reference, type)
            case (.plain("DATE"), true): return Term(timestamp: "CAST(\(reference) AS TIMESTAMP(3))", as: type)
            case (.plain("TIMESTAMP(3)"), true): return Term(timestamp: reference, as: type)
            case (.epoch(let unitMicroseconds), true): return Term("(\(reference) * \(unitMicroseconds))", type)
            default: throw refusal
            }
        }
        return json.text(at: names)
            .read(as: type, field: "\(name) of \(topic)", isDeclared: declaredTypes.declares(path))
    }
}

extension TermType {
    fileprivate init?(_ type: IcebergType) {
        switch type {
        case .boolean: self = .boolean
        case .int: self = .integer("INTEGER")
        case .long: self = .long
        case .float: self = .float
        case .double: self = .double
        case .decimal(let precision, let scale): self = .decimal(precision: precision, scale: scale)
        case .string: self = .text
        case .date: self = .date
        case .timestamp: self = .timestamp
        case .timestamptz: self = .instant
        default: return nil
        }
    }
}
