// SPDX-License-Identifier: Apache-2.0
import Iceberg
import Text

extension ColumnCheck {
    /// The `DerivedColumn.textMarks` of each column of the result.
    ///
    /// - Parameter types: Those of the result's columns.
    func textMarks(of types: [SQLType], on schemas: [TableName: IcebergSchema], limits: QueryLimits)
        async throws(DuckDBFault) -> [[[String]: ColumnMark]]
    {
        let marked = MarkedColumn.all(in: schemas).filter { $0.kinds != nil }
        let (values, columns) = try await arrivals(of: marked, on: schemas, limits: limits)
        return types.enumerated().map { position, type in
            guard let value = values[position] else { return [:] }
            // A value that has lost its enum may be in any text of its column.
            let places = value.type.map { Self.enums(in: $0) } ?? type.textPaths.map { ($0, value.index) }
            var marks: [[String]: ColumnMark] = [:]
            for (path, index) in places where columns.indices.contains(index) { marks[path] = columns[index].mark }
            return marks
        }
    }

    /// The paths of the marked values within a type of a plan, with the indices of their columns.
    private static func enums(in type: JSONValue) -> [([String], Int)] {
        let details = type["type_info"] ?? .null
        switch type["id"]?.stringValue {
        case "LIST", "ARRAY": return enums(in: details["child_type"] ?? .null)
        case "MAP": return enums(in: details["child_type"]?["type_info"]?.list("child_types").last?["second"] ?? .null)
        case "STRUCT":
            return details.list("child_types").flatMap { member in
                enums(in: member["second"] ?? .null).map { ([QuerySyntax.text(member["first"])] + $0.0, $0.1) }
            }
        default: return MarkedPlan.index(in: details.text).map { [([], $0)] } ?? []
        }
    }
}

extension SQLType {
    fileprivate var textPaths: [[String]] {
        switch self {
        case .list(let inner), .map(_, let inner): inner.textPaths
        case .structure(let members):
            members.flatMap { member in member.type.textPaths.map { [member.name.lowercased()] + $0 } }
        default: self == .scalar("VARCHAR") ? [[]] : []
        }
    }
}
