// SPDX-License-Identifier: Apache-2.0

/// The kinds of JSON values that an inferred column of text has had.
///
/// - SeeAlso: docs/reference/tables.md
package struct ValueKinds: OptionSet, Hashable, Sendable, CustomStringConvertible {
    package static let numbers = ValueKinds(rawValue: 1)
    /// Strings that are dates or times in ISO 8601.
    package static let times = ValueKinds(rawValue: 2)
    package static let booleans = ValueKinds(rawValue: 4)
    package static let objects = ValueKinds(rawValue: 8)
    package static let lists = ValueKinds(rawValue: 16)
    /// All other strings.
    package static let strings = ValueKinds(rawValue: 32)

    /// Tables store these words.
    private static let names: [(kind: ValueKinds, name: String)] = [
        (.numbers, "numbers"), (.times, "times"), (.booleans, "booleans"), (.objects, "objects"), (.lists, "lists"),
        (.strings, "strings"),
    ]
    private static let notePrefix = "Text, because no other type holds all its "

    package let rawValue: UInt8

    package init(rawValue: UInt8) { self.rawValue = rawValue }

    /// Reads the first sentence of a column's comment.
    package init?(note: String) {
        guard note.utf8.starts(with: Self.notePrefix.utf8) else { return nil }
        let words = note.dropFirst(Self.notePrefix.count).prefix { $0 != "." }.split { !$0.isLetter }
        self = ValueKinds(Self.names.filter { words.contains($0.name[...]) }.map(\.kind))
    }

    /// The sentence with which the comment of such a column begins; nil if it has only strings.
    package var note: String? { isSubset(of: .strings) ? nil : "\(Self.notePrefix)\(self)." }

    /// Such as "numbers, times and strings".
    package var description: String {
        let names = Self.names.filter { contains($0.kind) }.map(\.name)
        return [names.dropLast().joined(separator: ", "), names.last ?? ""].filter { !$0.isEmpty }
            .joined(separator: " and ")
    }

    /// The type that a team most probably wants to declare.
    fileprivate var likelyType: String {
        contains(.numbers) ? "double" : contains(.times) ? "timestamptz" : contains(.booleans) ? "boolean" : "string"
    }
}

extension IcebergField {
    /// Nil unless the column is text although it has values that are not plain strings. Such text does not compare as
    /// those values do. In a list or a map, it is about the innermost strings.
    package var mixedKinds: ValueKinds? {
        get { doc.flatMap(ValueKinds.init(note:)) }
        set { doc = newValue?.note }
    }

    /// Why the column is text and how to change that, without the last full stop; nil if it has no `mixedKinds`.
    package func mixedKindsAdvice(at path: String, topic: String) -> String? {
        mixedKinds.map { kinds in
            "'\(path)' is text, because no other type holds all its \(kinds). To declare its type, run "
                + "'myelin table create \(topic) --column \(path):\(kinds.likelyType)'"
                + (kinds.likelyType == "string" ? "" : ", or declare it as string if it is meant as text")
        }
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
