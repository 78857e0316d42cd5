// SPDX-License-Identifier: Apache-2.0

package import Iceberg

/// The types that a team has given to inferred columns. Such a column never widens. In a list or a map, the type
/// is that of the elements.
///
/// - SeeAlso: docs/reference/tables.md
package struct DeclaredTypes: Equatable, Sendable {
    package static let typeNames = "string, boolean, long, double, decimal(P, S), date, timestamp or timestamptz"

    private var types: [String: IcebergType] = [:]

    /// - Parameter names: The name of a type for each path, such as `store.zip`. An unknown type is left out.
    package init(_ names: [String: String] = [:]) {
        for (path, name) in names { types[Self.path(path)] = Self.type(named: name) }
    }

    /// The spelling by which paths are compared. Like SQL, it ignores letter case.
    private static func path(_ text: String) -> String { text.lowercased().replacing("_x2e", with: ".") }

    /// Whether a column can be declared so. It also takes the names that SQL has for the types.
    package static func isType(_ name: String) -> Bool { type(named: name) != nil }

    /// The same for equal declarations, and empty for none.
    package var text: String { types.map { "\($0.key):\($0.value)" }.sorted().joined(separator: "\n") }

    subscript(path: [String]) -> IcebergType? { types.isEmpty ? nil : types[Self.path(path.joined(separator: "."))] }
    package func declares(_ path: [String]) -> Bool { self[path] != nil }

    /// Gives the columns among and within `fields` their declared types.
    func apply(to fields: inout [IcebergField], below path: [String] = [], lastID: inout Int) {
        // Of several columns with one name, JSON fills the first.
        var seen: Set<String> = []
        for index in fields.indices {
            let field = fields[index]
            let inner = path + [ColumnName.field(of: field.name)]
            guard seen.insert(ColumnName.stem(of: field.name)).inserted else { continue }
            if let type = self[inner] {
                fields[index].mark = nil
                guard type != field.type.innermost || field.isProvisional || field.isJSONText else { continue }
                fields[index] = IcebergField(id: field.id, name: field.name, type: field.type.withInnermost(type))
                fields[index].renumber(after: &lastID)
            } else {
                fields[index].type.editStruct { apply(to: &$0, below: inner, lastID: &lastID) }
            }
        }
    }

    package static func type(named name: String) -> IcebergType? {
        let name = name.lowercased().filter { !$0.isWhitespace }
        switch name {
        case "string", "text", "varchar": return .string
        case "boolean", "bool": return .boolean
        case "long", "bigint", "integer", "int", "smallint", "tinyint": return .long
        case "double": return .double
        case "decimal": return .decimal(precision: RowPlan.precisionMax, scale: 9)
        case "date": return .date
        case "timestamp": return .timestamp
        case "timestamptz", "timestampwithtimezone": return .timestamptz
        default:
            guard let match = name.wholeMatch(of: #/decimal\((\d+),(\d+)\)/#), let precision = Int(match.1),
                let scale = Int(match.2), (1...RowPlan.precisionMax).contains(precision), scale <= precision
            else { return nil }
            return .decimal(precision: precision, scale: scale)
        }
    }
}
