// SPDX-License-Identifier: Apache-2.0

package import Settings
internal import Text

/// Follows the erasure subject of one source through a query.
package struct SubjectSearch {
    private static let keyPath = ["_key"]

    private let query: QueryLineage
    private let source: Int
    private let protection: Protection

    /// - Parameter source: An index in the query's sources.
    package init(for source: Int, under protection: Protection, in query: QueryLineage) {
        self.query = query
        self.source = source
        self.protection = protection
    }

    /// How a worker can name the source's people in a header; nil if it cannot, or must not.
    package var trace: SubjectTrace? {
        guard protection.subject != .unnamed else { return nil }
        var trace = SubjectTrace(subject: "\(protection.subject)")
        guard source > 0 else {
            // The author has left a masked field out, and no header may bring it back.
            if case .field = protection.subject, protection.mayMaskSubject,
                paths.contains(where: { column(among: fields(at: $0)) == nil })
            {
                return nil
            }
            trace.inInput = [trace.subject]
            return trace
        }
        guard givesValues else { return trace }
        guard !paths.isEmpty, !query.sources[source].isMixed else { return nil }
        for path in paths {
            let carriers = carriers(of: path)
            if let column = spelledColumn(among: carriers) {
                trace.inColumns.append(column)
            } else if let field = carriers.first(where: { $0.source == 0 }), let place = Self.place(of: field) {
                trace.inInput.append("\(place)")
            } else {
                return nil
            }
        }
        return trace
    }

    /// Where the output's own key and columns name the source's people; nil if they may not.
    var places: Set<ErasureSubject>? {
        guard source == 0 || givesValues else { return [] }
        guard !paths.isEmpty, !query.sources[source].isMixed else { return nil }
        var places: Set<ErasureSubject> = []
        for path in paths {
            let carriers = carriers(of: path)
            if query.keepsKey, query.dropsSubjectKeys != true,
                carriers.contains(where: { $0.source == 0 && $0.steps == Self.keyPath })
            {
                places.insert(.key)
            } else if let column = spelledColumn(among: carriers) {
                places.insert(.field(column))
            } else {
                return nil
            }
        }
        return places
    }

    /// Whether the query has the source's key or its subject as an unchanged column.
    package var isKeyOrSubjectSelected: Bool {
        column(among: fields(at: Self.keyPath)) != nil
            || !paths.isEmpty && paths.allSatisfy { column(among: fields(at: $0)) != nil }
    }

    /// A lookup that only filters leaves nothing of its people in the output.
    private var givesValues: Bool { query.columns.contains { $0.sources.contains { $0.source == source } } }

    /// Empty for a header, which no column stands for.
    private var paths: [[String]] { protection.subject == .key ? [Self.keyPath] : protection.subjectPaths }

    private func fields(at path: [String]) -> [LineageField] {
        guard path != Self.keyPath else {
            return [LineageField(source: source, topic: query.sources[source].topic, path: path)]
        }
        // The current state of a change stream has the row without its envelope.
        let isRow = source > 0 && path.count > 1 && ["before", "after"].contains(path[0])
        let spellings = [path] + (isRow ? [Array(path.dropFirst())] : [])
        return query.usedFields.filter { field in
            field.source == source && spellings.contains { Self.folded($0) == Self.folded(field.steps) }
        }
    }

    /// The fields that have the value at a path. A masked field may be blank, but then it has joined no row. Another
    /// lookup's field does not count, because an outer join can leave it null.
    private func carriers(of path: [String]) -> [LineageField] {
        let own = fields(at: path)
        let joined = query.equalities.filter { $0.contains(where: own.contains) }.joined()
        return (protection.mayMaskSubject ? [] : own) + joined.filter { source > 0 && $0.source == 0 }
    }

    private func column(among fields: [LineageField]) -> String? {
        query.columns.first { $0.copyOf.map(fields.contains) == true }?.name
    }

    /// Plain JSON has a field under its own name, which may differ from its column's or be no valid subject.
    private func spelledColumn(among fields: [LineageField]) -> String? {
        column(among: fields).flatMap { Self.isSpelledAsItIs($0) ? $0 : nil }
    }

    private static func isSpelledAsItIs(_ name: String) -> Bool {
        !name.contains("__") && !name.contains("_x2E")
            && name.allSatisfy { $0.isLetter || $0.isNumber || "_-".contains($0) }
    }

    /// Nil for a metadata column, and for a name that a subject cannot spell.
    private static func place(of field: LineageField) -> ErasureSubject? {
        guard field.steps != keyPath else { return .key }
        let isPlain = field.steps.allSatisfy { $0.first?.isLetter == true && !$0.contains("_x") && isSpelledAsItIs($0) }
        return isPlain ? .field(field.name) : nil
    }

    private static func folded(_ path: [String]) -> [String] { path.flatMap(FieldPath.steps(ofMember:)) }
}

extension Protection {
    /// Whether a masked reader may get a record without its subject. A key or a header can repeat any masked value.
    package var mayMaskSubject: Bool {
        guard case .field = subject else { return !maskedFields.isEmpty }
        return subjectPaths.contains(where: FieldMask(maskedFields).hides(wrappedField:))
    }

    var subjectPaths: [[String]] {
        guard case .field(let entry) = subject else { return [] }
        return FieldPath.list(entry.filter { !$0.isWhitespace }).map { path in
            path.split(whereSeparator: "./".contains).filter { $0 != "$" }.map(String.init)
        }
    }
}

extension FieldMask {
    /// Like `hides(field:)`, for a column that a record may have in the envelope of Connect, Debezium or CloudEvents.
    package func hides(wrappedField field: [String]) -> Bool {
        let envelopes = [[], ["payload"], ["after"], ["payload", "after"], ["data"]]
        return envelopes.contains { hides(field: $0 + field) && !hides(field: $0) }
    }
}
