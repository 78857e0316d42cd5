// SPDX-License-Identifier: Apache-2.0

internal import SchemaRegistry

/// What a field is to the paths that pass it. Users name columns, and frameworks put fields of their own around those.
package enum FieldRole: Equatable, Sendable {
    case data
    /// `before` or `after` of a change event, or the data of a CloudEvent. A subject's path may begin below it.
    case row
    /// A framework's field, such as `source`. A path of one name ends here only if it is exactly that name, and the
    /// field is not shadowed, which means that the name can be a column's too.
    case own(isShadowed: Bool)
    /// `payload` in Connect's JSON. It is a framework's field, below which a subject's path may begin.
    case wrapper(isShadowed: Bool)
    /// The SQL statement behind a change event, which quotes rows in a form that no mask can follow.
    case statement
    /// The name that a `{key, value}` pair gives to its value. It is no step of a subject's path.
    case attribute

    /// The role of the field at a path from the top of a change event.
    ///
    /// - Parameter isScalar: Whether the field holds a string, number, boolean or null.
    package init(inEnvelope path: [String], isScalar: Bool, columns: @autoclosure () -> [String]) {
        guard path.count == 1 else {
            let isStatement = path.count == 2 && path[0] == "source" && Self.isStatement(path[1])
            self = isStatement ? .statement : isScalar && ChangeEvent.isOwnField(path) ? .own(isShadowed: true) : .data
            return
        }
        if ChangeEvent.rowFields.contains(path[0]) {
            self = .row
        } else if isScalar == ChangeEvent.isOwnField(path) {
            self = .own(isShadowed: Self.isShadowed(path[0], by: columns()))
        } else {
            self = .data
        }
    }

    /// For a field of `source`: MySQL's and Oracle's.
    static func isStatement(_ name: String) -> Bool { name == "query" || name == "redo_sql" }

    static func isShadowed(_ name: String, by columns: [String]) -> Bool {
        columns.contains { $0.utf8.count == name.utf8.count && $0.lowercased() == name.lowercased() }
    }
}
