// SPDX-License-Identifier: Apache-2.0
import Text

/// Reads and changes the trees in which DuckDB describes a query or its plan.
enum SyntaxTree {
    /// The elements of an array, or the values of an object's members.
    static func parts(of node: JSONValue, except names: Set<String> = []) -> [JSONValue] {
        switch node {
        case .array(let elements): elements
        case .object(let members): members.filter { !names.contains($0.name) }.map(\.value)
        default: []
        }
    }

    /// The node with `value` at `path`, which leads through objects.
    static func setting(_ path: ArraySlice<String>, of node: JSONValue, to value: JSONValue) -> JSONValue {
        guard let name = path.first, case .object(let members) = node else { return value }
        let changed = setting(path.dropFirst(), of: node[name] ?? [:], to: value)
        return .object(members.filter { $0.name != name } + [JSONMember(name, changed)])
    }

    /// The object without some of its members.
    static func removing(_ names: Set<String>, from node: JSONValue) -> JSONValue {
        guard case .object(let members) = node else { return node }
        return .object(members.filter { !names.contains($0.name) })
    }

    /// The tree with what `replacement` gives for a node in place of that node and all within it.
    static func replacing(in node: JSONValue, by replacement: (JSONValue) -> JSONValue?) -> JSONValue {
        if let new = replacement(node) { return new }
        switch node {
        case .array(let elements): return .array(elements.map { replacing(in: $0, by: replacement) })
        case .object(let members):
            return .object(members.map { JSONMember($0.name, replacing(in: $0.value, by: replacement)) })
        default: return node
        }
    }

    /// The tree without names and places in the text, so that two spellings of an expression are equal.
    static func meaning(of node: JSONValue) -> JSONValue {
        switch removing(["alias", "query_location", "query_location_length"], from: node) {
        case .array(let elements): .array(elements.map(meaning))
        case .object(let members): .object(members.map { JSONMember($0.name, meaning(of: $0.value)) })
        default: node
        }
    }

    static func column(_ name: String) -> JSONValue {
        ["class": "COLUMN_REF", "type": "COLUMN_REF", "column_names": [.string(name)]]
    }

    static func constant(_ value: Bool) -> JSONValue {
        ["class": "CONSTANT", "type": "VALUE_CONSTANT", "literal": ["kind": "BOOLEAN", "text": .string("\(value)")]]
    }

    /// An expression for the text of a syntax tree.
    static func writing(_ node: JSONValue) -> String {
        let tree: JSONValue = ["error": false, "statements": [["node": node]]]
        return "json_deserialize_sql(\(SQL.encoded(tree.text)))"
    }

    /// The name of the function that a node of a plan calls.
    static func function(of node: JSONValue) -> String { node["qname"]?.list("path").last?.stringValue ?? "" }
}
