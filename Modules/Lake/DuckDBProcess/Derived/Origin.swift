// SPDX-License-Identifier: Apache-2.0
import Iceberg

/// Where a value of a query comes from.
enum Origin: Equatable {
    /// The unchanged value of a field.
    case copy(SourceField, IcebergType)
    /// The JSON of a part of a field's text. Unlike a copy, a string still has its quotes.
    case json(SourceField)
    /// A value within a list, chosen by its position. It is not a copy, since `items[1].id` is not `items[2].id`.
    indirect case indexed(Origin)
    /// A column of a union, with its origin in each branch.
    case stacked([Origin])
    case computed(Set<SourceField>)

    init(from parts: some Sequence<Origin>) { self = .computed(Set(parts.flatMap(\.sources))) }

    var sources: Set<SourceField> {
        switch self {
        case .copy(let field, _), .json(let field): [field]
        case .indexed(let element): element.sources
        case .stacked(let branches): Set(branches.flatMap(\.sources))
        case .computed(let fields): fields
        }
    }

    /// The sources whose values it does not just pass on.
    var changedSources: Set<SourceField> {
        switch self {
        case .copy, .json: []
        case .indexed(let element): element.changedSources
        case .stacked(let branches): Set(branches.flatMap(\.changedSources))
        case .computed(let fields): fields
        }
    }

    /// The sources, except those that it passes on unchanged while another column of the row has their originals.
    func sources(lackingOriginalsIn row: [Origin]) -> Set<SourceField> {
        switch self {
        case .copy(let field, _): return row.contains { $0.copied?.hasOriginal(of: field) == true } ? [] : [field]
        case .indexed(let element): return element.sources(lackingOriginalsIn: row)
        case .stacked(let branches):
            return branches.indices.reduce(into: []) { found, index in
                let own = row.map {
                    if case .stacked(let all) = $0, all.count == branches.count { all[index] } else { $0 }
                }
                found.formUnion(branches[index].sources(lackingOriginalsIn: own))
            }
        case .json, .computed: return sources
        }
    }

    func editingSources(_ edit: (inout SourceField) -> Void) -> Origin {
        func edited(_ original: SourceField) -> SourceField {
            var field = original
            edit(&field)
            return field
        }
        return switch self {
        case .copy(let field, let type): .copy(edited(field), type)
        case .json(let field): .json(edited(field))
        case .indexed(let element): .indexed(element.editingSources(edit))
        case .stacked(let branches): .stacked(branches.map { $0.editingSources(edit) })
        case .computed(let fields): .computed(Set(fields.map(edited)))
        }
    }

    var copied: SourceField? { if case .copy(let field, _) = self { field } else { nil } }

    /// The field that it copies in each branch of a union; nil if any branch computes it.
    var copies: [SourceField]? {
        guard case .stacked(let branches) = self else { return copied.map { [$0] } }
        let all = branches.compactMap(\.copies)
        return all.count == branches.count ? Array(all.joined()) : nil
    }

    /// The origin of what an unknown function makes of this value.
    var rewritten: Origin { marking(\.isRewritten) }

    /// The origin of this time without its last digits.
    var truncated: Origin { marking(\.isTruncated) }

    /// The origin of a text or a number that has all digits of this time.
    var spelled: Origin {
        var fields = sources
        for var field in untruncated {
            field.isSpelled = true
            fields.insert(field)
        }
        return .computed(fields)
    }

    /// The sources whose times keep their last digits.
    var untruncated: Set<SourceField> {
        let truncated = sources.filter(\.isTruncated)
        return sources.filter { field in !truncated.contains { $0.contains(field) } }
    }

    private func marking(_ mark: WritableKeyPath<SourceField, Bool>) -> Origin {
        var fields = sources
        for var field in sources {
            field[keyPath: mark] = true
            fields.insert(field)
        }
        return .computed(fields)
    }

    /// The origin of an element, if this is a list of a table.
    var element: Origin? {
        guard case .copy(var field, .list(let element)) = self else { return nil }
        field.id = element.id
        return .copy(field, element.type)
    }

    /// The origin of a member, if this is a struct of a table.
    func member(_ name: String) -> Origin? {
        if case .indexed(let element) = self { return element.member(name).map(Origin.indexed) }
        guard case .copy(var field, .structure(let members)) = self else { return nil }
        let matches = members.filter { $0.name.lowercased() == name.lowercased() }
        guard matches.count == 1 else { return nil }
        field.id = matches[0].id
        field.path.append(matches[0].name)
        return .copy(field, matches[0].type)
    }

    /// The origin of what a JSON path finds, if this is text of a table and the path has only plain names.
    func extracting(_ path: String, asText: Bool) -> Origin? {
        var field: SourceField
        switch self {
        case .copy(let whole, .string), .json(let whole): field = whole
        default: return nil
        }
        let parts = path.split(separator: ".", omittingEmptySubsequences: false)
        let steps = parts[0] == "$" ? parts.dropFirst().map(Self.unquoted) : [path]
        let isPlain = steps.joined().allSatisfy { $0.isLetter || $0.isNumber || $0 == "_" || $0 == "-" }
        // A number may be a position in an array.
        guard isPlain, !steps.isEmpty, steps.allSatisfy({ !$0.isEmpty && Int($0) == nil }) else { return nil }
        field.jsonPath += steps
        return asText ? .copy(field, .string) : .json(field)
    }

    private static func unquoted(_ step: Substring) -> String {
        String(step.first == "\"" && step.last == "\"" ? step.dropFirst().dropLast() : step)
    }
}
