// SPDX-License-Identifier: Apache-2.0

import Text

/// Undoes what a table has done to the names of fields, so that its export loads back into the same columns.
///
/// A table escapes a dot and an empty name, and appends `__2` to a name that is taken in any letter case, or
/// that ends so itself.
enum ExportedNames {
    /// The fields of a table's columns. A number stays unless a table would add it again, because other programs
    /// number their columns in the same way.
    ///
    /// - Parameter known: The fields that the topic's records have.
    static func fields(of columns: [String], known: Set<String> = []) -> [String] {
        guard columns.contains(where: { $0.contains("__") || $0.contains("_x") }) else { return columns }
        let folded = Set(columns.map { $0.lowercased() })
        let names = Set(columns)
        let fields = columns.map { column in
            guard column != "_x" else { return "" }
            guard let stem = stem(of: column), !known.contains(column) else { return unescaped(column) }
            // The names of a table's own columns begin with an underscore.
            let isTaken = folded.contains(stem.lowercased()) || stem.hasPrefix("_") || known.contains(unescaped(stem))
            // Beside `a`, a column `a__2` is the same field in another type, and needs a name of its own.
            return unescaped(isTaken && !names.contains(stem) || self.stem(of: stem) != nil ? stem : column)
        }
        let counts = Dictionary(fields.map { ($0, 1) }, uniquingKeysWith: +)
        return zip(fields, columns).map { counts[$0] == 1 ? $0 : $1 }
    }

    /// The same for the objects in a cell.
    static func restoring(in value: JSONValue) -> JSONValue {
        switch value {
        case .array(let elements): return .array(elements.map(restoring))
        case .object(let members):
            let names = fields(of: members.map(\.name))
            return .object(zip(names, members).map { JSONMember($0, restoring(in: $1.value)) })
        case .null, .boolean, .number, .string: return value
        }
    }

    static func unescaped(_ name: String) -> String {
        name.replacing("_x2E", with: ".").replacing("_x5Fx2E", with: "_x2E")
    }

    private static func stem(of column: String) -> String? {
        let digits = column.reversed().prefix { $0.isASCII && $0.isNumber }
        let rest = column.dropLast(digits.count)
        return !digits.isEmpty && rest.count > 2 && rest.hasSuffix("__") ? String(rest.dropLast(2)) : nil
    }
}
