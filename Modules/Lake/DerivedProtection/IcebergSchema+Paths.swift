// SPDX-License-Identifier: Apache-2.0

internal import Iceberg
internal import Text

extension IcebergSchema {
    init(text: String) throws { try self.init(json: JSONValue(parsing: Array(text.utf8))) }

    /// The fields whose content is named by the record, not by the schema: maps, the values in a list of pairs with
    /// a `key`, and bytes, which can be a serialized record.
    var opaqueFields: [IcebergField] {
        allFields.flatMap { field -> [IcebergField] in
            switch field.type {
            case .map, .binary: [field]
            case .list(let pair) where pair.type.children.contains { $0.name == "key" }:
                IcebergSchema(fields: pair.type.children.filter { $0.name != "key" }).allFields
            default: []
            }
        }
    }

    /// Whether a path leads into a list.
    func hasList(along path: [String]) -> Bool {
        guard let field = fields.first(where: { $0.name == path.first }) else { return false }
        if case .list = field.type { return true }
        return IcebergSchema(fields: field.type.children).hasList(along: Array(path.dropFirst()))
    }

    /// The fields without named fields within them, at or below a path. A list adds no step, and a map is a leaf.
    func leaves(below path: [String]) -> [(path: [String], field: IcebergField)] {
        func leaves(of field: IcebergField, at place: [String]) -> [(path: [String], field: IcebergField)] {
            guard place.starts(with: path) || path.starts(with: place) else { return [] }
            switch field.type {
            case .structure(let inner): return inner.flatMap { leaves(of: $0, at: place + [$0.name]) }
            case .list(let element): return leaves(of: element, at: place)
            default: return [(place, field)]
            }
        }
        return fields.flatMap { leaves(of: $0, at: [$0.name]) }
    }
}
