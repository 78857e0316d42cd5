// SPDX-License-Identifier: Apache-2.0

package import Text

/// Says that a column does not compare as the values of its field do. It is the start of the column's comment, so every
/// engine shows it. In a list or a map, it is about the innermost values.
///
/// - SeeAlso: docs/reference/tables.md
package enum ColumnMark: Hashable, Sendable {
    /// Text that has had these kinds of values. If a schema has passed the mark on, no declaration changes the type.
    case mixed(ValueKinds, isFromSchema: Bool)
    /// Decimals as text, with the most decimal places that their schemas allow; nil if each has its own scale.
    case decimalText(scale: Int?)
    /// Timestamps of which some have had digits beyond microseconds.
    case cutTimes
    /// Numbers of which some have had more digits than the column.
    case roundedNumbers
    /// Dates or timestamps of which some stand for PostgreSQL's infinities. The column may have `cutTimes` too.
    case infinities(besideCutTimes: Bool)

    // Tables and schemas store these words.
    private static let mixedStart = "Text, because no other type holds all its "
    private static let fromSchemaSentence = " Its schema declares it as text."
    private static let decimalSentence = "Text, because no decimal type holds all that its schema allows."
    private static let scaleStart = " Its scale is "
    private static let cutSentence = "Cut to microseconds, while _rest has the times with nanoseconds."
    private static let roundedSentence = "Rounded, while _rest has the numbers with more digits."
    private static let infinitySentence = "The years 1 and 9999 stand for the infinities that _rest has."

    /// Nil for plain strings.
    package init?(textOf kinds: ValueKinds) {
        guard !kinds.isSubset(of: .strings) else { return nil }
        self = .mixed(kinds, isFromSchema: false)
    }

    /// Reads the `text` with which a comment begins.
    package init?(comment: String?) {
        func rest(of text: Substring, after start: String) -> Substring? {
            text.utf8.starts(with: start.utf8) ? Substring(text.utf8.dropFirst(start.utf8.count)) : nil
        }
        guard let comment = comment?[...] else { return nil }
        if let end = rest(of: comment, after: Self.decimalSentence) {
            self = .decimalText(scale: rest(of: end, after: Self.scaleStart).flatMap { Int($0.prefix { $0 != "." }) })
        } else if let end = rest(of: comment, after: Self.mixedStart) {
            let names = end.prefix { $0 != "." }
            let isFromSchema = end[names.endIndex...].hasPrefix("." + Self.fromSchemaSentence)
            self = .mixed(ValueKinds(describedBy: names), isFromSchema: isFromSchema)
        } else if let end = rest(of: comment, after: Self.infinitySentence) {
            self = .infinities(besideCutTimes: rest(of: end, after: " " + Self.cutSentence) != nil)
        } else if rest(of: comment, after: Self.cutSentence) != nil {
            self = .cutTimes
        } else if rest(of: comment, after: Self.roundedSentence) != nil {
            self = .roundedNumbers
        } else {
            return nil
        }
    }

    package var text: String {
        switch self {
        case .mixed(let kinds, let isFromSchema):
            "\(Self.mixedStart)\(kinds)." + (isFromSchema ? Self.fromSchemaSentence : "")
        case .decimalText(let scale): Self.decimalSentence + (scale.map { "\(Self.scaleStart)\($0)." } ?? "")
        case .cutTimes: Self.cutSentence
        case .roundedNumbers: Self.roundedSentence
        case .infinities(let isCut): Self.infinitySentence + (isCut ? " " + Self.cutSentence : "")
        }
    }

    /// The kinds of values that the column has as text; nil if it is not text.
    package var kinds: ValueKinds? {
        switch self {
        case .mixed(let kinds, _): kinds
        case .decimalText: .numbers
        case .cutTimes, .roundedNumbers, .infinities: nil
        }
    }

    package var isDecimalText: Bool { if case .decimalText = self { true } else { false } }
    package var hasCutTimes: Bool { self == .cutTimes || self == .infinities(besideCutTimes: true) }
    package var hasInfinities: Bool { if case .infinities = self { true } else { false } }

    /// The mark of a column of text that has had `earlier`, once a schema gives it this one.
    package func joined(to earlier: ColumnMark?) -> ColumnMark? {
        switch (self, earlier) {
        case (.cutTimes, _), (.roundedNumbers, _), (.infinities, _): earlier
        case (.decimalText, nil): self
        case (.decimalText(let scale?), .decimalText(let known?)?): .decimalText(scale: max(scale, known))
        case (.decimalText, .decimalText?): .decimalText(scale: nil)
        default: .mixed((kinds ?? []).union(earlier?.kinds ?? []), isFromSchema: true)
        }
    }

    /// Why the column has the mark, and how to change that if one can. It lacks the last full stop.
    package func advice(at path: String, topic: String) -> String {
        switch self {
        case .decimalText: return "'\(path)' is text, because no decimal type holds all its values"
        case .cutTimes, .infinities(besideCutTimes: true):
            return "'\(path)' has times with nanoseconds, and its column keeps only their microseconds"
        case .infinities: return "'\(path)' has infinities, which its column keeps as the years 1 and 9999"
        case .roundedNumbers: return "'\(path)' has numbers with more digits than its column, which has rounded them"
        case .mixed(let kinds, let isFromSchema):
            let cause = "'\(path)' is text, because no other type holds all its \(kinds)"
            guard !isFromSchema else {
                return "\(cause). To change its type, cast it in the query that writes \(topic)"
            }
            let types: [(kind: ValueKinds, name: String)] = [
                (.numbers, "double"), (.times, "timestamptz"), (.booleans, "boolean"),
            ]
            let likely = types.first { kinds.contains($0.kind) }?.name
            return "\(cause). To declare its type, run 'myelin table create \(topic) --column "
                + "\(path):\(likely ?? "string")'"
                + (likely == nil ? "" : ", or declare it as string if it is meant as text")
        }
    }
}

extension IcebergField {
    /// Setting it keeps the rest of the comment.
    package var mark: ColumnMark? {
        get { ColumnMark(comment: doc) }
        set {
            let parts = [newValue?.text, unmarkedDoc].compactMap(\.self)
            doc = parts.isEmpty ? nil : parts.joined(separator: " ")
        }
    }

    /// The comment without the `mark`.
    package var unmarkedDoc: String? {
        guard let doc, let text = mark?.text, doc.hasPrefix(text) else { return doc }
        let words = doc.dropFirst(text.count).drop(while: \.isWhitespace)
        return words.isEmpty ? nil : String(words)
    }
}

extension IcebergSchema {
    /// The columns with a `mark`, and the names that lead to each. A list or a map adds none.
    package var markedColumns: [(path: [String], field: IcebergField)] { IcebergType.structure(fields).markedColumns }

    /// Those of the `markedColumns` that are text.
    package var mixedColumns: [(path: [String], field: IcebergField)] {
        markedColumns.filter { $0.field.mark?.kinds != nil }
    }
}

extension IcebergType {
    fileprivate var markedColumns: [(path: [String], field: IcebergField)] {
        guard case .structure(let fields) = self else { return children.last?.type.markedColumns ?? [] }
        return fields.flatMap { field -> [(path: [String], field: IcebergField)] in
            field.mark == nil
                ? field.type.markedColumns.map { ([field.name] + $0.path, $0.field) } : [([field.name], field)]
        }
    }
}
