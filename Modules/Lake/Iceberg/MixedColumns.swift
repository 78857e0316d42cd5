// SPDX-License-Identifier: Apache-2.0

package import Text

/// The comment of an inferred column of text names the kinds of values that it has had.
///
/// - SeeAlso: docs/reference/tables.md
extension ValueKinds {
    private static let notePrefix = "Text, because no other type holds all its "

    /// Reads the first sentence of a column's comment.
    package init?(note: String) {
        guard !note.utf8.starts(with: IcebergField.decimalTextNote.utf8) else {
            self = .numbers
            return
        }
        guard note.utf8.starts(with: Self.notePrefix.utf8) else { return nil }
        self.init(describedBy: note.dropFirst(Self.notePrefix.count).prefix { $0 != "." })
    }

    /// The sentence with which the comment of such a column begins; nil if it has only strings.
    package var note: String? { isSubset(of: .strings) ? nil : "\(Self.notePrefix)\(self)." }

    /// The type that a team most probably wants to declare.
    fileprivate var likelyType: String {
        contains(.numbers) ? "double" : contains(.times) ? "timestamptz" : contains(.booleans) ? "boolean" : "string"
    }
}

extension IcebergField {
    /// Begins the comment of a column of decimals that is text. Their schema decides its type, and no declaration does.
    package static let decimalTextNote = "Text, because no decimal type holds all that its schema allows."

    private static let scalePrefix = decimalTextNote + " Its scale is "
    /// Follows the note of a mixed column that has its mark from a schema, so that no declaration changes its type.
    private static let declaredTextNote = " Its schema declares it as text."

    package var isDecimalText: Bool { doc?.utf8.starts(with: Self.decimalTextNote.utf8) == true }

    /// The most decimal places that the schemas of such a column allow; nil if each value has its own scale.
    package var decimalTextScale: Int? {
        guard let doc, doc.hasPrefix(Self.scalePrefix) else { return nil }
        return Int(doc.dropFirst(Self.scalePrefix.count).prefix { $0 != "." })
    }

    /// The mark of this column once it also has decimals of a scale, or of any scale if that is nil.
    package func decimalTextMark(adding scale: Int?) -> String {
        guard let scale, let known = isDecimalText ? decimalTextScale : scale else { return Self.decimalTextNote }
        return "\(Self.scalePrefix)\(max(scale, known))."
    }

    /// Nil unless the column is text although it has values that are not plain strings. Such text does not compare as
    /// those values do. In a list or a map, it is about the innermost strings.
    package var mixedKinds: ValueKinds? {
        get { doc.flatMap(ValueKinds.init(note:)) }
        set { doc = newValue?.note }
    }

    /// The sentences at the start of the comment that mark a column with `mixedKinds`.
    package var textMark: String? {
        guard !isDecimalText else { return decimalTextMark(adding: decimalTextScale) }
        return mixedKinds?.note.map { isDeclaredText ? $0 + Self.declaredTextNote : $0 }
    }

    /// The comment without the `textMark`.
    package var unmarkedDoc: String? {
        guard let doc, let textMark, doc.hasPrefix(textMark) else { return doc }
        let words = doc.dropFirst(textMark.count).drop(while: \.isWhitespace)
        return words.isEmpty ? nil : String(words)
    }

    private var isDeclaredText: Bool {
        mixedKinds?.note.map { doc?.hasPrefix($0 + Self.declaredTextNote) == true } == true
    }

    /// The mark of this column once it also has the values of `other`, whose mark a schema has given.
    package func textMark(joining other: IcebergField) -> String? {
        guard let added = other.mixedKinds else { return textMark }
        if other.isDecimalText, isDecimalText || mixedKinds == nil {
            return decimalTextMark(adding: other.decimalTextScale)
        }
        return added.union(mixedKinds ?? []).note.map { $0 + Self.declaredTextNote }
    }

    /// Why the column is text and how to change that, if one can. It lacks the last full stop, and is nil for a column
    /// without `mixedKinds`.
    package func mixedKindsAdvice(at path: String, topic: String) -> String? {
        guard !isDecimalText else { return "'\(path)' is text, because no decimal type holds all its values" }
        guard let kinds = mixedKinds else { return nil }
        let cause = "'\(path)' is text, because no other type holds all its \(kinds)"
        guard !isDeclaredText else { return "\(cause). To change its type, cast it in the query that writes \(topic)" }
        return "\(cause). To declare its type, run 'myelin table create \(topic) --column \(path):\(kinds.likelyType)'"
            + (kinds.likelyType == "string" ? "" : ", or declare it as string if it is meant as text")
    }
}

extension IcebergSchema {
    /// The columns with `mixedKinds`, and the names that lead to each. A list or a map adds none.
    package var mixedColumns: [(path: [String], field: IcebergField)] { IcebergType.structure(fields).mixedColumns }
}

extension IcebergType {
    fileprivate var mixedColumns: [(path: [String], field: IcebergField)] {
        guard case .structure(let fields) = self else { return children.last?.type.mixedColumns ?? [] }
        return fields.flatMap { field -> [(path: [String], field: IcebergField)] in
            field.mixedKinds == nil
                ? field.type.mixedColumns.map { ([field.name] + $0.path, $0.field) } : [([field.name], field)]
        }
    }
}
