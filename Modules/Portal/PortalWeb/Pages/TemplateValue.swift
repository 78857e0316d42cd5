// SPDX-License-Identifier: Apache-2.0

internal import Mustache

/// A view, or a part of one, as a template reads it.
///
/// Mustache would reflect all stored members of a value for each name that it looks up. This reflects them once.
final class TemplateValue: MustacheParent, CustomStringConvertible {
    private let value: Any
    private lazy var members = Self.members(of: value)

    private init(_ value: Any) { self.value = value }

    /// Texts, numbers and other plain values stay as they are. Nil for an empty optional.
    static func wrapping(_ value: Any) -> Any? {
        // Most members have one of these types, and a mirror costs far more than the comparison.
        let type = type(of: value)
        if type == String.self || type == Bool.self { return value }
        if type == String?.self { return value as? String }
        if type == TableView.Cell.self || type == TableView.Row.self { return TemplateValue(value) }
        let mirror = Mirror(reflecting: value)
        return switch mirror.displayStyle {
        case .optional: mirror.children.first.flatMap { wrapping($0.value) }
        case .collection: mirror.children.map { wrapping($0.value) ?? $0.value }
        case .struct, .tuple: TemplateValue(value)
        default: value
        }
    }

    private static func members(of value: Any) -> [String: Any] {
        if type(of: value) == TableView.Cell.self, let cell = value as? TableView.Cell { return cell.templateMembers }
        if type(of: value) == TableView.Row.self, let row = value as? TableView.Row { return ["html": row.html] }
        let children = Mirror(reflecting: value).children
        var members = [String: Any](minimumCapacity: children.count)
        for child in children {
            if let name = child.label, let member = wrapping(child.value) { members[name] = member }
        }
        return members
    }

    var description: String { String(describing: value) }

    func child(named name: String) -> Any? { members[name] }
}
