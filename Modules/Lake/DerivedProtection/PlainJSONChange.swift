// SPDX-License-Identifier: Apache-2.0

package import Iceberg
internal import LakeRows
package import SchemaRegistry
package import Tenancy
internal import Text

/// What a proposed value schema does to the tables and queries that read a topic's plain JSON.
///
/// Each loss is a clause. Those about fields name them, so they are only for readers of the topic.
package struct PlainJSONChange {
    private let topic: String
    private let format: SchemaFormat
    private let columns: IcebergSchema
    /// The paths that the schema declares; nil if records may have any.
    private let declared: Set<[String]>?
    /// Whether records cannot have further fields at the top.
    private let isClosed: Bool

    package init(of topic: String, to new: ParsedSchema, _ proposal: SchemaDefinition, in registry: RegistryImage) {
        self.topic = topic
        format = proposal.format
        columns = SchemaChange.columns(of: topic, in: registry, after: proposal)
        declared = SchemaOutline(of: new).places.map { Set($0.map(\.path)) }
        isClosed = format != .json || (try? JSONValue(parsing: proposal.text))?["additionalProperties"] == false
    }

    /// For a table that has read plain JSON so far.
    ///
    /// - Parameter schema: Its columns; nil if the caller must not learn of them.
    package func losses(ofTable schema: IcebergSchema?, infersColumns: Bool) -> [String] {
        // Records that name their schemas have given it columns, so its `_value` is not in use.
        if let schema, !OwnColumn.hasInferredColumns(schema), schema.fields.contains(where: { OwnColumn($0) == nil }) {
            return []
        }
        guard infersColumns else {
            let remedy = format == .json ? ", unless 'myelin table create \(topic) --infer' comes first" : ""
            return ["_value is null for new records\(remedy)"]
        }
        let paths = schema?.fields.filter { OwnColumn($0) == nil }.map { [$0.name] } ?? []
        return valueLosses + (schema.map { losses(below: paths, of: $0) } ?? [])
    }

    /// - Parameter namesFields: False if the caller must not learn of the query's fields.
    package func losses(of query: QueryLineage, namesFields: Bool) throws -> [String] {
        guard let input = query.inputs.firstIndex(where: { $0.topic == topic }) else { return [] }
        let schema = try IcebergSchema(text: query.sources[input].schema)
        let used = query.usedFields.filter { $0.source == input }.map(\.path)
        let dataNames = schema.fields.filter { OwnColumn($0) == nil }.map(\.name)
        let paths = used.filter { dataNames.contains($0.first ?? "") }
        let isInferred = OwnColumn.infersColumns(schema)
        // A query of a schema's columns has `_value` only for the records that do not fit them.
        let readsValue = used.contains([OwnColumn.value.rawValue]) && (isInferred || paths.isEmpty)
        return (readsValue ? valueLosses : []) + (isInferred && namesFields ? losses(below: paths, of: schema) : [])
    }

    private var valueLosses: [String] { format == .json ? [] : ["_value is null for records that are not JSON"] }

    private func losses(below paths: [[String]], of schema: IcebergSchema) -> [String] {
        Set(paths.flatMap(schema.leaves).compactMap { loss(of: $0.field, at: $0.path.map(ColumnName.field)) }).sorted()
    }

    private func loss(of old: IcebergField, at path: [String]) -> String? {
        let name = path.joined(separator: ".")
        let successor = columns.leaves(below: []).first { leaf in
            let fields = leaf.path.map(ColumnName.field)
            return OwnColumn(leaf.field) == nil && (fields.starts(with: path) || path.starts(with: fields))
        }
        guard let successor else {
            // A tagged field is declared, and has no column whose type could be compared.
            let needed = format == .json ? Array(path.prefix(1)) : path
            return isClosed && declared?.contains(needed) == false ? "\(name) is removed" : nil
        }
        let isSameLevel = successor.path.count == path.count
        return fits(successor.field, into: old, isSameLevel: isSameLevel) ? nil : "\(name) gets another type"
    }

    private func fits(_ new: IcebergField, into old: IcebergField, isSameLevel: Bool) -> Bool {
        guard format == .json else {
            return isSameLevel && (new.type.description == old.type.description || new.type.widens(to: old.type))
        }
        // JSON text takes any value, and a map any object.
        if [new, old].contains(where: { $0.isJSONText || !$0.type.children.isEmpty }) { return true }
        return isSameLevel && Self.jsonType(of: new.type) == Self.jsonType(of: old.type)
    }

    private static func jsonType(of type: IcebergType) -> String {
        switch type {
        case .boolean: "boolean"
        case .int, .long, .float, .double, .decimal: "number"
        default: "string"
        }
    }
}
