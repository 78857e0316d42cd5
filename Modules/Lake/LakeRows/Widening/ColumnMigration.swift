// SPDX-License-Identifier: Apache-2.0

internal import Iceberg
internal import SchemaRegistry

// The columns that earlier versions have stored, and what a table has in their place.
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

    /// Makes the columns of strings wait for their first value, and removes those of further spellings of a name. An
    /// object with two spellings brings such a column back.
    mutating func forgetStringsAndSpellings() {
        var firsts: [[UInt8]: [UInt8]] = [:]
        self = compactMap { original -> IcebergField? in
            var field = original
            field.type.editStruct { $0.forgetStringsAndSpellings() }
            if field.type.innermost == .string, !field.isJSONText, !field.isProvisional, !field.isEncrypted {
                field.doc = IcebergField.onlyNullNote
            }
            let (folded, name) = (ColumnInference.foldedMember(of: field.name), ColumnInference.member(of: field.name))
            if firsts[folded] == nil { firsts[folded] = name }
            return firsts[folded] == name ? field : nil
        }
    }

    /// Replaces the columns in which version 0.4.0 has left Connect's logical types as Avro stores them. A field whose
    /// type differs between the versions of its schema stays, since no row tells which of them has written it.
    ///
    /// - Parameter types: Gets the logical type of each column that is replaced, by its former id.
    mutating func convertLogicalTypes(
        of sources: [SourceSchema], below path: [String] = [], noting types: inout [Int: ConnectLogicalType],
        lastID: inout Int
    ) {
        for index in indices {
            let inner = path + [ColumnName.field(of: self[index].name)]
            let found = sources.compactMap { $0.plan.kind(at: inner[...], from: $0.root) }
            guard let kind = found.first, let logical = kind.logicalType, let type = kind.columnType,
                found.allSatisfy({ $0.logicalType == logical }), !self[index].isJSONText
            else {
                self[index].type.editStruct {
                    $0.convertLogicalTypes(of: sources, below: inner, noting: &types, lastID: &lastID)
                }
                continue
            }
            let stored = self[index].type.innermost
            // A decimal that Avro itself declares has had its column already.
            if case .decimal = stored { continue }
            guard stored != type else { continue }
            let converted = self[index].type.withInnermost(type)
            types[self[index].id] = logical
            self[index].type = converted
            self[index].renumber(after: &lastID)
        }
    }
}

extension RowPlan {
    /// The kind of the values to which some names lead. A list, a map or a union with null adds none.
    fileprivate func kind(at path: ArraySlice<String>, from index: Int) -> Kind? {
        let node = nodes[index]
        let inner = members[node.members]
        switch node.kind {
        case .transparent, .list, .map:
            return inner.last { !nodes[$0.node].kind.isNull }.flatMap { kind(at: path, from: $0.node) }
        default:
            guard let name = path.first else { return node.kind }
            return inner.first { names[$0.name].own == name }.flatMap { kind(at: path.dropFirst(), from: $0.node) }
        }
    }
}

extension RowPlan.Kind {
    fileprivate var logicalType: ConnectLogicalType? {
        switch self {
        case .connect(let type): type
        case .decimal(let precision, let scale, _): .decimal(precision: precision, scale: scale)
        default: nil
        }
    }
}
