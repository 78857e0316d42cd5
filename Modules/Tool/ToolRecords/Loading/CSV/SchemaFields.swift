// SPDX-License-Identifier: Apache-2.0

import SchemaRegistry
import Text

/// The fields of a schema that the columns of a table fill.
struct SchemaFields {
    private let fields: [FieldTree]
    let format: SchemaFormat

    init(_ part: RecordEncoder.Part) {
        fields = FieldTree(of: part.schema, message: part.messageIndexes).children
        format = part.schema.format
    }

    /// The field of this name, or else the only one whose name differs just in case and punctuation.
    func field(for column: String) -> FieldTree? {
        if let exact = fields.first(where: { $0.name == column }) { return exact }
        let folded = Self.folded(column)
        let similar = fields.filter { Self.folded($0.name) == folded }
        return similar.count == 1 ? similar[0] : nil
    }

    /// The value of an empty cell; nil to leave the field out, so that it gets its default.
    func emptyValue(of field: FieldTree?) -> JSONValue? {
        guard let field else { return nil }
        if field.isRequired { return field.kind == .string && field.symbols.isEmpty ? .string("") : nil }
        // In JSON Schema, a field that may be absent may not always be null.
        if case .array(let types)? = JSONValue.object(field.keywords)["type"], types.contains("null") { return .null }
        return format == .avro ? JSONValue.null : .none
    }

    private static func folded(_ name: String) -> String { name.lowercased().filter { $0.isLetter || $0.isNumber } }
}
