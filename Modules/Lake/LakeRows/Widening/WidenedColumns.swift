// SPDX-License-Identifier: Apache-2.0

package import Iceberg

// Iceberg cannot change most types of a column. So a column is widened by replacing it with one that has the same name
// and a new id, and by rewriting the files.
extension IcebergField {
    /// The comments of inferred columns whose values have not told their type yet. The innermost type is `string`.
    static let onlyNullNote = "No value has told its type yet", onlyEmptyNote = "Only empty objects so far"

    package var isProvisional: Bool { doc == Self.onlyNullNote || doc == Self.onlyEmptyNote }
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

extension [IcebergField] {
    /// Replaces the columns among which version 0.6.0 has split the numbers of a field by one.
    mutating func joinSplitNumbers(lastID: inout Int) {
        var joined: [IcebergField] = []
        for var field in self {
            field.type.editStruct { $0.joinSplitNumbers(lastID: &lastID) }
            let stem = ColumnName.stem(of: field.name)
            guard let index = joined.firstIndex(where: { ColumnName.stem(of: $0.name).utf8.elementsEqual(stem.utf8) }),
                let type = field.isOverflow ? field.type : joined[index].type.joined(with: field.type)
            else {
                joined.append(field)
                continue
            }
            lastID += 1
            (joined[index].id, joined[index].type) = (lastID, type)
        }
        self = joined
    }
}
