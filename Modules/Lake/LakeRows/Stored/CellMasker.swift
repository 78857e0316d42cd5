// SPDX-License-Identifier: Apache-2.0

internal import Iceberg
internal import RecordPrivacy
internal import SchemaRegistry
internal import Text

/// Masks what a row's JSON keeps from the masker: records in bytes, and fields that a mask finds by another name.
final class CellMasker {
    private struct Step: Hashable {
        let trail: MaskTrail
        let name: String
    }

    /// The keys of maps can be as many as the rows.
    private static let stepCountMax = 4_096

    private let nested: NestedRecords
    private let top: MaskTrail
    private let hidden: Set<Int>
    /// By the name of a field: its aliases, its former and later names, its `oneof`, and the branches of its union.
    private var synonyms: [String: [String]] = [:]
    private var steps: [Step: MaskTrail] = [:]
    /// The names of the row's attributes whose `key` has no column.
    private var strayKeys: [String] = []

    /// - Parameter hidden: The columns that the caller drops.
    init(_ masks: [String], hiding hidden: Set<Int>, _ nested: NestedRecords) {
        self.nested = nested
        self.hidden = hidden
        top = MaskTrail(masks)
        for plan in nested.family.map(\.plan) {
            for member in plan.members where member.name > 0 {
                let (own, others) = plan.names[member.name]
                for name in others.masking + others.former + plan.unseenBranches(of: member.node) {
                    guard FieldPath(name: name) != FieldPath(name: own), synonyms[own]?.contains(name) != true else {
                        continue
                    }
                    synonyms[own, default: []].append(name)
                }
            }
        }
    }

    /// - Returns: With the values that it has taken, and those that nested records have kept.
    func mask(_ row: StoredRow) -> (line: JSONValue, hidden: [JSONValue], shown: [JSONValue]) {
        nested.hidden = []
        nested.shown = []
        strayKeys = row.rest.filter { $0.member.name.hasSuffix(".key") }.compactMap(\.member.value.stringValue)
        let start = EventBinding.isBinary(row.headers) ? top.passing(nil, or: [EventBinding.dataName]) : top
        let line = mask(members: row.line, row.layout.fields, at: start, isElement: false)
        return (line, nested.hidden, nested.shown)
    }

    // MARK: Columns

    private func mask(cell: JSONValue, _ field: IcebergField, at outer: MaskTrail, isElement: Bool, isText: Bool)
        -> JSONValue
    {
        guard cell != .null else { return cell }
        var trail = hidden.contains(field.id) ? .complete : outer
        let isText = isText || field.isJSONText
        if trail.isComplete, trail.isDisguised {
            var shown = RowDocument(spellsOut: true)
            nested.hidden += Cell(shown.document(of: cell, field.type)).scalars()
            return .null
        }
        switch field.type {
        case .structure(let fields): return mask(members: cell, fields, at: trail, isElement: isElement)
        case .list(let element):
            return .array(
                Line.elements(cell).map { mask(cell: $0, element, at: trail, isElement: true, isText: isText) })
        case .map(_, let value):
            trail.isColumn = false
            return .array(
                Line.elements(cell).map { entry in
                    let next = trail.passing(Line.name(ofEntry: entry), or: [])
                    let masked = mask(cell: entry["v"] ?? .null, value, at: next, isElement: false, isText: isText)
                    return Cell(entry).setting("v", to: masked)
                })
        case .binary: return Self.recode(cell) { nested.mask(bytes: $0, at: trail) }
        case .string where isText:
            trail.isColumn = false
            guard let document = try? JSONValue(parsing: cell.stringValue ?? "") else { return .null }
            let masked = mask(document: document, at: trail, isElement: isElement)
            return masked == document ? cell : .string(masked.text)
        case .string: return mask(string: cell, at: trail)
        default: return cell
        }
    }

    private func mask(members line: JSONValue, _ fields: [IcebergField], at trail: MaskTrail, isElement: Bool)
        -> JSONValue
    {
        let members = RowDocument.members(of: line, fields)
        let key = members.first { $0.name == "key" }.map { member in
            var shown = RowDocument()
            return shown.document(of: member.value, member.field.type)
        }
        let url = members.count == 2 ? members.first { $0.name == "type_url" }?.value.stringValue : nil
        return JSONValue(
            members.map { name, field, cell in
                if let url, name == "value", field.type == .binary {
                    let next = hidden.contains(field.id) ? .complete : trail
                    return ("\(field.id)", Self.recode(cell) { nested.mask(packed: $0, url: url, at: next) })
                }
                let next = step(to: name, from: trail, key: key, isElement: isElement)
                return ("\(field.id)", mask(cell: cell, field, at: next, isElement: false, isText: false))
            })
    }

    // MARK: JSON text

    private func mask(document: JSONValue, at trail: MaskTrail, isElement: Bool) -> JSONValue {
        if trail.isComplete, trail.isDisguised {
            nested.hidden += Cell(document).scalars()
            return .null
        }
        switch document {
        case .null, .boolean, .number: return document
        case .array(let elements): return .array(elements.map { mask(document: $0, at: trail, isElement: true) })
        case .string(let text):
            guard Base64.decodeCanonical(text) != nil else { return mask(string: document, at: trail) }
            return Self.recode(document) { nested.mask(bytes: $0, at: trail) }
        case .object(let members):
            if let url = Cell(document).packedType, let content = document["value"] {
                return Cell(document).setting(
                    "value", to: Self.recode(content) { nested.mask(packed: $0, url: url, at: trail) })
            }
            let key = document["key"]
            return JSONValue(
                members.map { member in
                    let next = step(to: member.name, from: trail, key: key, isElement: isElement)
                    return (member.name, mask(document: member.value, at: next, isElement: false))
                })
        }
    }

    // MARK: Both

    private func mask(string: JSONValue, at trail: MaskTrail) -> JSONValue {
        if let text = string.stringValue, text.utf8.first == 0 {
            let masked = nested.mask(bytes: Array(text.utf8), at: trail)
            return masked.flatMap { String(validating: $0, as: UTF8.self) }.map(JSONValue.string) ?? .null
        }
        return trail.isDisguised ? nested.mask(document: string, at: trail) ?? .null : string
    }

    /// - Parameter key: The member `key` beside it, which names the value of an attribute.
    private func step(to name: String, from outer: MaskTrail, key: JSONValue?, isElement: Bool) -> MaskTrail {
        var trail = outer
        let others = synonyms[name] ?? []
        if isElement, name == "value" || others.contains("value"), key != nil || !strayKeys.isEmpty {
            trail.isColumn = false
            trail = trail.passing(nil, or: key.map { [$0.stringValue ?? $0.text] } ?? strayKeys)
        }
        let step = Step(trail: trail, name: name)
        if let known = steps[step] { return known }
        if steps.count == Self.stepCountMax { steps = [:] }
        let next = trail.passing(name, or: others)
        if name.utf8.count <= SchemaRefusal.nameByteCountMax { steps[step] = next }
        return next
    }

    private static func recode(_ base64: JSONValue, by mask: ([UInt8]) -> [UInt8]?) -> JSONValue {
        guard let bytes = base64.stringValue.flatMap(Base64.decode), let masked = bytes.isEmpty ? [] : mask(bytes)
        else { return .null }
        return masked == bytes ? base64 : .string(Base64.encode(masked))
    }
}

extension RowPlan {
    /// A union with null is no level of a row, and a mask can name its branch all the same.
    fileprivate func unseenBranches(of node: Int) -> [String] {
        switch nodes[node].kind {
        case .transparent, .list, .map:
            members[nodes[node].members].filter { !nodes[$0.node].kind.isNull }
                .flatMap { ($0.name > 0 ? names[$0.name].others.masking : []) + unseenBranches(of: $0.node) }
        default: []
        }
    }
}
