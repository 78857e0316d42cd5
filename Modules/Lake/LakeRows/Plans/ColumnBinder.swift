// SPDX-License-Identifier: Apache-2.0

internal import Iceberg
internal import Primitives
internal import RecordPrivacy
internal import SchemaRegistry
internal import Text

/// Finds a column for each field of a schema, and adds or widens columns where the table has none that fits.
///
/// A field takes the first column that has its name and fits its type, or else one that has a former name of it. So the
/// result follows from the table's schema and the registry, and a worker that resumes comes to the same.
/// - SeeAlso: docs/reference/tables.md
struct ColumnBinder {
    private(set) var plan: RowPlan
    private(set) var lastID: Int
    /// The columns that the table has for masked fields.
    private(set) var maskedColumns: Set<Int> = []
    private(set) var hasLongName = false
    /// Whether a field without a column is skipped, instead of getting one.
    var isClosed = false
    /// The path of a field that was skipped although a column of another type has its name.
    private(set) var retypedField: String?
    /// The names of the columns that lead to the one at hand. An alias or a clash makes them differ from the fields'.
    private var columnPath: [String] = []

    init(_ plan: RowPlan, lastID: Int) {
        self.plan = plan
        self.lastID = lastID
    }

    /// - Parameter type: Of a column that the draft fits; nil for a new one.
    /// - Returns: The node that writes the column.
    mutating func bind(_ draft: ColumnDraft, to type: inout IcebergType?, at path: [String?]) -> Int {
        var node = plan.nodes[draft.node]
        var members = Array(plan.members[node.members])
        switch draft.form {
        case .masked, .absent: return draft.node
        case .primitive(let own):
            if let promotion = type.flatMap(node.kind.promotion) {
                node.kind = promotion.kind
                type = promotion.type
            } else if type?.widens(to: own) ?? true {
                type = own
            }
        case .text:
            type = .string
            if case .text = node.kind { break }
            (node.kind, members) = (.text, [RowPlan.Member(node: draft.node)])
        case .transparent:
            for (index, child) in draft.children.enumerated() { members[index].node = bind(child, to: &type, at: path) }
        case .structure:
            var fields = type?.children ?? []
            bind(draft.children, of: &members, to: &fields, at: path)
            type = .structure(fields)
            plan.positions[plan.members.count] = plan.positions[node.members.lowerBound]
        case .list, .map:
            let fields = (draft.form == .list ? ["element"] : ["key", "value"]).enumerated().map { index, name in
                var field = type?.children[index] ?? newField(name)
                var inner = type == nil ? nil : Optional(field.type)
                members[index].node = bind(draft.children[index], to: &inner, at: path + [nil])
                field.type = inner ?? .string
                return field
            }
            type = draft.form == .list ? .list(fields[0]) : .map(key: fields[0], value: fields[1])
        }
        let made = plan.add(node.kind, members)
        plan.paths.append(path)
        plan.columnPaths.append(columnPath)
        plan.nodes[made].column = plan.paths.count - 1
        plan.nodes[made].cellCount = type.map(Self.cellCount) ?? 1
        return made
    }

    private mutating func bind(
        _ drafts: [ColumnDraft], of members: inout [RowPlan.Member], to fields: inout [IcebergField], at path: [String?]
    ) {
        let byName = Dictionary(grouping: fields.indices) {
            PropertyName(rawValue: ColumnName.stem(of: fields[$0].name))
        }
        func columns(named names: [String]) -> [Int] {
            names.flatMap { byName[PropertyName(rawValue: ColumnName.escaped($0))] ?? [] }
        }
        let names = members.map { plan.names[$0.name] }
        let ownNames = Set(names.map(\.own))
        var taken = Set(fields.map { $0.name.lowercased() } + (path.isEmpty ? OwnColumn.reservedNames : []))
        var claimed: Set<Int> = []
        for (index, draft) in drafts.enumerated() {
            let (own, others) = names[index]
            let candidates = columns(named: [own] + others.former.filter { !ownNames.contains($0) })
            // JSON text must not share a column with plain strings.
            let note = draft.innermostForm == .text ? OwnColumn.jsonTextNote : nil
            if draft.innermostForm == .masked { maskedColumns.formUnion(candidates.map { fields[$0].id }) }
            let unclaimed = candidates.filter { !claimed.contains($0) }
            let free = unclaimed.filter { fields[$0].isJSONText == (note != nil) && !fields[$0].isProvisional }
            var found = free.first { draft.fits(fields[$0].type) }
            if found == nil { found = free.first { draft.fits(fields[$0].type, promotingIn: plan) } }
            if found == nil, !isClosed { found = free.first { maybeWiden(&fields[$0], for: draft) } }
            var type = found.map { fields[$0].type }
            if found == nil, draft.hasColumns, isClosed {
                if !claimed.isSuperset(of: candidates) {
                    retypedField = (path.compactMap(\.self) + [own]).joined(separator: ".")
                }
            } else if found == nil, draft.hasColumns {
                if own.utf8.count > SchemaRefusal.nameByteCountMax { hasLongName = true }
                let provisional = unclaimed.first { fields[$0].isProvisional }
                var field = newField(provisional.map { fields[$0].name } ?? ColumnName.new(for: own, among: &taken))
                field.doc = note
                found = provisional ?? fields.count
                if let provisional { fields[provisional] = field } else { fields.append(field) }
            }
            guard let found else {
                members[index].isSkipped = true
                continue
            }
            claimed.insert(found)
            // The mark keeps SQL from comparing the decimals as text.
            let (kind, column) = (plan.nodes[draft.innermost.node].kind, fields[found])
            if kind.isDecimalText, !isClosed, column.mark?.isDecimalText != false {
                fields[found].mark = ColumnMark.decimalText(scale: kind.decimalTextScale).joined(to: column.mark)
            }
            columnPath.append(fields[found].name)
            members[index].node = bind(draft, to: &type, at: path + [own])
            columnPath.removeLast()
            members[index].key = plan.text("\(fields[found].id)", suffix: ":")
            fields[found].type = type ?? .string
        }
    }

    /// Replaces a column of numbers by one that also takes those of the draft, if there is such a type.
    private mutating func maybeWiden(_ field: inout IcebergField, for draft: ColumnDraft) -> Bool {
        let content = draft.content
        switch (content.form, field.type) {
        case (.primitive(let own), let present):
            guard let type = present.joined(with: own), draft.fits(type, promotingIn: plan) else { return false }
            field.type = type
        case (.list, .list(var element)):
            guard maybeWiden(&element, for: content.children[0]) else { return false }
            field.type = .list(element)
        case (.map, .map(var key, var value)) where key.type == .string:
            guard content.children[0].form == .primitive(.string), maybeWiden(&value, for: content.children[1]) else {
                return false
            }
            key.id = newField(key.name).id
            field.type = .map(key: key, value: value)
        default: return false
        }
        field.id = newField(field.name).id
        return true
    }

    private mutating func newField(_ name: String) -> IcebergField {
        lastID += 1
        return IcebergField(id: lastID, name: name, type: .string)
    }

    /// The elements of an inner list count when they are written.
    private static func cellCount(of type: IcebergType) -> Int {
        guard case .structure(let fields) = type else { return 1 }
        return fields.reduce(1) { $0 + cellCount(of: $1.type) }
    }
}

/// The name of a column is that of its field, with `__2`, `__3` and so on if another column has that in any case.
package enum ColumnName {
    static func new(for field: String, among taken: inout Set<String>) -> String {
        let name = escaped(field)
        // A name that ends like a numbered one always gets a number, so that `stem` finds it again.
        if stem(of: name) == name, taken.insert(name.lowercased()).inserted { return name }
        var number = 2
        while !taken.insert("\(name)__\(number)".lowercased()).inserted { number += 1 }
        return "\(name)__\(number)"
    }

    static func stem(of column: String) -> String {
        let digitCount = column.utf8.reversed().prefix { (0x30...0x39).contains($0) }.count
        let rest = column.utf8.dropLast(digitCount)
        guard digitCount > 0, rest.count > 2, rest.suffix(2).elementsEqual("__".utf8) else { return column }
        return String(decoding: rest.dropLast(2), as: UTF8.self)
    }

    /// Iceberg's readers take a dot for a step into a struct. The escapes are those of its own writers.
    static func escaped(_ field: String) -> String {
        guard !field.isEmpty else { return "_x" }
        return field.unicodeScalars.map {
            $0 == "." || $0.value < 0x20 ? "_x" + String($0.value, radix: 16, uppercase: true) : String($0)
        }.joined()
    }

    /// The name by which a mask finds a column.
    package static func field(of column: String) -> String {
        stem(of: column).replacing("_x2E", with: ".").replacing("_x5Fx2E", with: "_x2E")
    }
}
