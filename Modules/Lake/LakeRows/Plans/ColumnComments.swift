// SPDX-License-Identifier: Apache-2.0

package import Iceberg
internal import SchemaRegistry

// The documentation of fields becomes the comments of their columns. A comment also marks a column of JSON text.
extension IcebergField {
    /// Each version of the table's metadata has all comments.
    private static let commentLengthMax = 500
    private static let jsonTextPrefix = OwnColumn.jsonTextNote + ". "

    /// Whether the column's strings are JSON documents.
    package var isJSONText: Bool {
        guard let doc else { return false }
        return doc == OwnColumn.jsonTextNote || doc.utf8.starts(with: Self.jsonTextPrefix.utf8)
    }

    fileprivate func described(by field: FieldTree) -> IcebergField {
        guard !isOverflow, !isProvisional else { return self }
        let words = String(field.documentation.unicodeScalars.prefix(Self.commentLengthMax))
        let text = words.split(whereSeparator: \.isWhitespace).joined(separator: " ")
        var column = self
        column.type = type.described(by: field)
        // The schema of a derived topic passes on the mark of text that does not compare as its values do.
        let declared = IcebergField(id: id, name: name, type: type, doc: text.isEmpty ? nil : text)
        let passed = type.innermost == .string ? declared.mark?.joined(to: mark) : nil
        if isJSONText {
            column.doc = text.isEmpty ? OwnColumn.jsonTextNote : Self.jsonTextPrefix + text
        } else if let mark = passed ?? mark {
            column.doc = declared.doc
            column.mark = mark
        } else {
            column.doc = text.isEmpty ? nil : text
            // A schema's words must not become any other mark.
            if column.isJSONText || column.isOverflow || column.isProvisional || column.mark != nil {
                column.doc = "\"\(text)\""
            }
        }
        return column
    }
}

extension IcebergType {
    /// A column whose field the tree lacks keeps its comment.
    func described(by tree: FieldTree) -> IcebergType {
        switch self {
        case .structure(let columns):
            let fields = Dictionary(tree.children.map { (ColumnName.escaped($0.name), $0) }) { first, _ in first }
            return .structure(columns.map { fields[ColumnName.stem(of: $0.name)].map($0.described) ?? $0 })
        case .list(var element):
            element.type = element.type.described(by: tree.kind == .array ? tree.children.first ?? tree : tree)
            return .list(element)
        case .map(let key, var value):
            value.type = value.type.described(by: tree)
            return .map(key: key, value: value)
        default: return self
        }
    }
}
