// SPDX-License-Identifier: Apache-2.0

/// A column of a table that a query reads, or a part of one. It stands for all that is within it.
public struct SourceField: Hashable, Sendable, Comparable, CustomStringConvertible {
    public let table: TableName
    /// The id of the field in the table's schema.
    public var id: Int
    /// The names from the column inward. A list adds no step, and a map ends the path.
    public var path: [String]
    /// The names within the field's JSON text, such as `a` and `b` for `_value->>'$.a.b'`.
    public var jsonPath: [String]
    /// Marks a second entry for a field, which says that a function may have cut a part out of its text, or changed it.
    var isRewritten = false
    /// Marks a second entry for a field, which says that a function has dropped the last digits of its time.
    var isTruncated = false
    /// Marks a second entry for a field, which says that a function has put all digits of its time into another type.
    var isSpelled = false
    /// Tells the reads of one table apart, as in a self-join. It is empty under `ExpressionLineage.Focus.everything`.
    var scan: [Int] = []

    public init(table: TableName, id: Int, path: [String], jsonPath: [String] = []) {
        self.table = table
        self.id = id
        self.path = path
        self.jsonPath = jsonPath
    }

    public var description: String { ([table.description] + path + jsonPath).joined(separator: ".") }

    /// Whether `other` is this field or within it.
    public func contains(_ other: SourceField) -> Bool {
        table == other.table && (other.path + other.jsonPath).starts(with: path + jsonPath)
    }

    /// Whether it is the column with the originals of rounded numbers and cut times.
    var isWholeRest: Bool { path + jsonPath == ["_rest"] }

    /// Whether it is the `_rest` of the same row as `other`, or the member of that which is named after `other`.
    func hasOriginal(of other: SourceField) -> Bool {
        guard table == other.table, scan == other.scan, path == ["_rest"] else { return false }
        // A column with an escape or a number in its name is not spelled like its field.
        guard let key = jsonPath.first, !other.path.contains(where: { $0.contains("_x") || $0.contains("__") }) else {
            return true
        }
        // A key has the positions in lists too.
        return key.split(separator: ".").map(String.init).filter { Int($0) == nil }
            == other.path.filter { Int($0) == nil }
    }

    public static func < (left: SourceField, right: SourceField) -> Bool {
        (left.description, left.id) < (right.description, right.id)
    }
}

/// Two fields whose values are equal in the rows that a query has joined.
public struct FieldEquality: Hashable, Sendable {
    public let left: SourceField
    public let right: SourceField
}
