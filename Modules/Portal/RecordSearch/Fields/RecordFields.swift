// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import SchemaRegistry
package import Text

/// The fields of a value that is a JSON object, as the cells of a row. A nested field is named by its path.
package struct RecordFields: Sendable {
    package struct Field: Equatable, Sendable {
        package enum Kind: Sendable {
            case null, text, number, masked
            /// True, false, a list, or an object that is empty or nested too deeply. The text is its JSON.
            case json
        }

        package let name: String
        package let kind: Kind
        package let text: String
        /// Whether the value is masked, or something within it is.
        package let hasMask: Bool
    }

    /// How many fields a record keeps. Masked ones may be as many again.
    package static let countMax = 200
    private static let depthMax = 4
    /// Each nested field repeats the names around it.
    private static let nameByteCountMax = 200

    package private(set) var all: [Field] = []
    /// Whether the fields have all of the value.
    package private(set) var isComplete = true
    /// Whether a name has a dot, so that its path could also be that of a nested field.
    private(set) var hasDottedName = false
    /// Set for a change event, whose fields are its operation, its changed columns and the columns of its row.
    package private(set) var change: RowChange?

    /// Nil unless the value is an object with members.
    ///
    /// - Parameters:
    ///   - value: As it is shown, and so masked.
    ///   - lengthMax: The characters to which each text is cut.
    ///   - envelope: The whole value. Its fields follow the row of a change event, or stand for any other value's.
    package init?(of value: String, lengthMax: Int = .max, envelope: String? = nil, _ budget: WorkBudget) {
        let document = JSONValue(document: SharedBytes(value), budget)
        guard case .object(let members)? = document?.withUniqueNames(), !members.isEmpty else { return nil }
        isComplete = document == .object(members)
        var names: Set<String> = []
        func add(_ members: [JSONMember], below parent: String, depth: Int) {
            for member in members {
                let name = parent + member.name
                if member.name.utf8.contains(UInt8(ascii: ".")) { hasDottedName = true }
                let isNamed = !member.name.isEmpty && name.utf8.count <= Self.nameByteCountMax
                if isNamed, case .object(let inner) = member.value, !inner.isEmpty, depth < Self.depthMax {
                    add(inner, below: name + ".", depth: depth + 1)
                } else if isNamed, all.count < Self.countMax * (member.value == maskedValue ? 2 : 1),
                    names.insert(name).inserted
                {
                    all.append(Field(name, member.value, lengthMax: lengthMax))
                } else {
                    isComplete = false
                }
            }
        }
        let event = ChangeEvent(.object(members))
        change = event.map { RowChange($0, lengthMax: lengthMax) }
        // The envelope's fields keep their names. A column of such a name is still there as `after.op`.
        var whole = event == nil || envelope != nil ? members : []
        if let envelope, envelope != value,
            case .object(let outer)? = JSONValue(document: SharedBytes(envelope), budget)
        {
            whole = outer
        }
        let cells = event?.cells.filter { cell in !whole.contains { $0.name == cell.name } } ?? []
        // The row only repeats the whole value, so it gives way if the fields are too many.
        add(whole, below: "", depth: 1)
        let wholeCount = all.count
        add(cells, below: "", depth: 1)
        all = Array(all[wholeCount...] + all[..<wholeCount])
    }

    /// About what the fields add to the memory of their record.
    package var byteCount: Int { all.reduce(0) { $0 + 16 + $1.name.utf8.count } }
}

extension RecordFields.Field {
    init(_ name: String, _ value: JSONValue, lengthMax: Int) {
        let kind: Kind =
            switch value {
            case .null: .null
            case .number: .number
            case .string: value == maskedValue ? .masked : .text
            case .boolean, .array, .object: .json
            }
        let text = value.stringValue ?? value.text
        let start = text.utf8.count > lengthMax ? String(text.unicodeScalars.prefix(lengthMax)) : text
        let hasMask = kind == .masked || text.utf8.contains(0xe2) && text.contains(maskedValue.text)
        self.init(
            name: name, kind: kind, text: start.utf8.count < text.utf8.count ? start + "…" : text, hasMask: hasMask)
    }
}

/// The columns of a table of records. They follow from what is shown, so they tell nothing about a masked value.
package struct RecordColumns: Sendable {
    package let names: [String]
    /// Whether some field has no column.
    package let hasMore: Bool

    /// - Parameters:
    ///   - countMax: Masked fields may have as many columns again, so that a table shows that it hides them.
    ///   - countInView: A table with more columns scrolls sideways, so its first masked ones move up into view.
    package init(of rows: some Sequence<RecordFields>, countMax: Int, countInView: Int = .max) {
        var (names, known, filled, masked) = ([String](), Set<String>(), Set<String>(), Set<String>())
        var hasMore = false
        for row in rows {
            hasMore = hasMore || !row.isComplete
            for (index, field) in row.all.enumerated() {
                if !known.contains(field.name) {
                    // The keys of a map can differ in every record.
                    guard known.count < RecordFields.countMax * (field.hasMask ? 3 : 2) else {
                        hasMore = true
                        continue
                    }
                    known.insert(field.name)
                    let next = row.all[index...].dropFirst().first { known.contains($0.name) }
                    names.insert(field.name, at: next.flatMap { names.firstIndex(of: $0.name) } ?? names.count)
                }
                if field.kind != .null { filled.insert(field.name) }
                if field.hasMask { masked.insert(field.name) }
            }
        }
        // An optional object that is null has the columns of its fields.
        let all = names.filter { name in filled.contains(name) || !names.contains { $0.hasPrefix(name + ".") } }
        let kept = Set(all.prefix(countMax) + all.filter(masked.contains).prefix(countMax))
        var shown = all.filter(kept.contains)
        if shown.count > countInView {
            let moved = shown.filter(masked.contains).prefix(countInView / 2).filter { !shown.prefix(2).contains($0) }
            shown.removeAll(where: moved.contains)
            shown.insert(contentsOf: moved, at: min(2, shown.count))
        }
        self.names = shown
        self.hasMore = hasMore || kept.count < all.count
    }

    /// For each column, the record's field.
    package func cells(of row: RecordFields?) -> [RecordFields.Field?] {
        let fields = Dictionary(row?.all.map { ($0.name, $0) } ?? []) { first, _ in first }
        return names.map { fields[$0] }
    }
}
