// SPDX-License-Identifier: Apache-2.0

internal import DuckDBProcess
package import Iceberg
internal import LakeRows

/// Gives the saved columns of a query's source the types that its records need now. Names, order and ids stay.
package struct ColumnWidening {
    /// The fields that the columns may gain.
    package enum Additions: Comparable, Sendable {
        case none
        /// Those within objects.
        case members
        case all
    }

    package private(set) var schema: IcebergSchema
    private let additions: Additions
    private var lastID: Int

    /// - Parameter needed: The columns that hold the records. It may lack some of the saved ones.
    package init(of saved: IcebergSchema, to needed: IcebergSchema, adding additions: Additions) {
        schema = saved
        self.additions = additions
        lastID = saved.highestFieldID
        let fields = widen(saved.recordFields, to: needed.recordFields, mayAdd: additions == .all)
        schema.fields = fields + saved.fields.filter { OwnColumn($0) != nil }
    }

    private mutating func widen(_ saved: [IcebergField], to needed: [IcebergField], mayAdd: Bool) -> [IcebergField] {
        var fields = saved
        let positions = Dictionary(saved.indices.map { (saved[$0].name.lowercased(), $0) }) { first, _ in first }
        for field in needed {
            if let index = positions[field.name.lowercased()] {
                if saved[index].name == field.name { fields[index] = widen(saved[index], to: field) }
            } else if mayAdd {
                fields.append(renumbered(field))
            }
        }
        return fields
    }

    private mutating func widen(_ saved: IcebergField, to needed: IcebergField) -> IcebergField {
        var field = saved
        switch (saved.type, needed.type) {
        case (.structure(let members), .structure(let wider)):
            field.type = .structure(widen(members, to: wider, mayAdd: additions != .none))
        case (.list(let element), .list(let wider)): field.type = .list(widen(element, to: wider))
        case (.map(let key, let value), .map(_, let wider)): field.type = .map(key: key, value: widen(value, to: wider))
        default: field.type = renumbered(needed).type
        }
        // A comment also says how the values are read.
        if field.type != saved.type || saved.isProvisional || needed.isMarked(beyond: saved) { field.doc = needed.doc }
        return field
    }

    private mutating func renumbered(_ original: IcebergField) -> IcebergField {
        var field = original
        lastID += 1
        field.id = lastID
        switch original.type {
        case .structure(let members): field.type = .structure(members.map { renumbered($0) })
        case .list(let element): field.type = .list(renumbered(element))
        case .map(let key, let value): field.type = .map(key: renumbered(key), value: renumbered(value))
        default: break
        }
        return field
    }
}

extension IcebergSchema {
    /// Without the metadata columns.
    var recordFields: [IcebergField] { fields.filter { OwnColumn($0) == nil } }
}
