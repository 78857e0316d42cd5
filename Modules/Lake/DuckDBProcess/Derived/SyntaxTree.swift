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

    /// An expression for the text of a syntax tree.
    static func writing(_ node: JSONValue) -> String {
        let tree: JSONValue = ["error": false, "statements": [["node": node]]]
        return "json_deserialize_sql(\(SQL.encoded(tree.text)))"
    }

    /// The name of the function that a node of a plan calls.
    static func function(of node: JSONValue) -> String { node["qname"]?.list("path").last?.stringValue ?? "" }
}
