// SPDX-License-Identifier: Apache-2.0

package import Iceberg

// Iceberg cannot change most types of a column. So a column is widened by replacing it with one that has the same name
// and a new id, and by rewriting the files.
extension IcebergField {
    /// The comments of inferred columns whose values have not told their type yet. The innermost type is `string`.
    static let onlyNullNote = "No value has told its type yet", onlyEmptyNote = "Only empty objects so far"

    package var isProvisional: Bool { doc == Self.onlyNullNote || doc == Self.onlyEmptyNote }

    /// Gives it and all its parts new ids.
    mutating func renumber(after lastID: inout Int) {
        var parts = type.children
        for index in parts.indices { parts[index].renumber(after: &lastID) }
        switch type {
        case .structure: type = .structure(parts)
        case .list: type = .list(parts[0])
        case .map: type = .map(key: parts[0], value: parts[1])
        default: break
        }
        lastID += 1
        id = lastID
    }
}

extension IcebergSchema {
    /// Whether it lacks a column of `earlier` that may have values.
    package func dropsValues(of earlier: IcebergSchema) -> Bool {
        let ids = Set(allFields.map(\.id))
        return earlier.allFields.contains { field in
            // Readers need one field of a struct to tell whether it is null, and every file has the first.
            if let first = field.type.children.first, !ids.contains(first.id) { return true }
            return !ids.contains(field.id) && !(field.type == .string && field.doc == IcebergField.onlyNullNote)
        }
    }
}

extension IcebergType {
    /// The type of a column for the numbers of two versions of a schema; nil if there is none.
    func joined(with other: IcebergType) -> IcebergType? {
        switch (self, other) {
        case (.int, .float), (.int, .double), (.long, .float), (.long, .double): return .double
        case (.int, .decimal), (.long, .decimal):
            return Self.decimal(precision: RowPlan.longDigitCount, scale: 0).joined(with: other)
        case (.float, .int), (.double, .int), (.float, .long), (.double, .long), (.decimal, .int), (.decimal, .long):
            return other.joined(with: self)
        case (.decimal(let precision, let scale), .decimal(let finerPrecision, let finer)):
            guard scale <= finer else { return other.joined(with: self) }
            return RowPlan.precision(precision, scale: scale, atScale: finer).map {
                .decimal(precision: max($0, finerPrecision), scale: finer)
            }
        default: return nil
        }
    }

    /// The type within its lists and maps, or else itself.
    var innermost: IcebergType {
        switch self {
        case .list(let part), .map(_, let part): part.type.innermost
        default: self
        }
    }

    /// The same lists and maps around another type.
    func withInnermost(_ type: IcebergType) -> IcebergType {
        switch self {
        case .list(var element):
            element.type = element.type.withInnermost(type)
            return .list(element)
        case .map(let key, var value):
            value.type = value.type.withInnermost(type)
            return .map(key: key, value: value)
        default: return type
        }
    }

    /// Changes the fields of the struct that it is, or that its lists and maps have.
    mutating func editStruct(_ edit: (inout [IcebergField]) -> Void) {
        switch self {
        case .structure(var fields):
            edit(&fields)
            self = .structure(fields)
        case .list(var element):
            element.type.editStruct(edit)
            self = .list(element)
        case .map(let key, var value):
            value.type.editStruct(edit)
            self = .map(key: key, value: value)
        default: break
        }
    }
}
