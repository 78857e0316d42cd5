// SPDX-License-Identifier: Apache-2.0

package import Text

/// A change of one attribute. The bodies of POST, PUT and PATCH are all read as lists of these.
package struct PatchOperation: Hashable, Sendable {
    enum Verb: String, Sendable { case add, remove, replace }

    let verb: Verb
    let path: AttributePath
    /// Nil only for a removal.
    let value: JSONValue?

    /// The value that a single-valued attribute gets.
    var newValue: JSONValue { verb == .remove ? .null : value ?? .null }

    /// The operations that give an empty resource the attributes of a POST or PUT.
    package static func all(setting resource: JSONValue) throws -> [PatchOperation] {
        try operations(.replace, of: resource).filter { $0.value != .null }
    }

    /// The operations of a PATCH (RFC 7644).
    package static func all(inPatch message: JSONValue) throws -> [PatchOperation] {
        guard case .array(let elements)? = try SCIMValue(message).attribute("operations"), !elements.isEmpty else {
            throw SCIMRefusal(.invalidSyntax, "'Operations' has to be a list of at least one operation")
        }
        return try elements.flatMap(operations(in:))
    }

    private static func operations(in element: JSONValue) throws -> [PatchOperation] {
        // A misspelt `value` would turn the removal of one member into that of all.
        for member in try SCIMValue(element).attributes(of: "an operation")
        where !["op", "path", "value", "name"].contains(member.name.lowercased()) {
            throw SCIMRefusal(.invalidSyntax, "an operation has 'op', 'path' and 'value', but not '\(member.name)'")
        }
        let word = try SCIMValue(element).attribute("op") ?? .null
        guard let verb = word.stringValue.flatMap({ Verb(rawValue: $0.lowercased()) }) else {
            throw SCIMRefusal(.invalidSyntax, "'op' has to be add, remove or replace, not \(word.excerpt)")
        }
        let value = try SCIMValue(element).attribute("value")
        guard value != nil || verb == .remove else { throw SCIMRefusal(.invalidValue, "'\(verb)' needs a 'value'") }
        if let path = try SCIMValue(SCIMValue(element).attribute("path") ?? .null).text(of: "path") {
            return [PatchOperation(verb: verb, path: try AttributePath(parsing: path), value: value)]
        }
        guard verb != .remove, let value else { throw SCIMRefusal(.noTarget, "'remove' needs a 'path'") }
        return try operations(verb, of: value)
    }

    private static func operations(_ verb: Verb, of object: JSONValue) throws -> [PatchOperation] {
        try SCIMValue(object).attributes(of: "a 'value' without a 'path'").map {
            PatchOperation(verb: verb, path: try AttributePath(parsing: $0.name), value: $0.value)
        }
    }

    /// The new value of a single-valued attribute.
    func text(of name: String) throws -> String? {
        try requirePlainPath()
        return try SCIMValue(newValue).text(of: name)
    }

    func requiredText(of name: String) throws -> String {
        guard let text = try text(of: name), !text.trimmingSpaces.isEmpty else {
            throw SCIMRefusal(verb == .remove ? .mutability : .invalidValue, "'\(name)' is required")
        }
        return text
    }

    func requirePlainPath() throws {
        guard path.isPlain else { throw SCIMRefusal(.invalidPath, "'\(path.name)' has a single, simple value") }
    }

    /// Passes over what clients send back as they have read it, and refuses every other attribute.
    func requireCommonAttribute(of type: ResourceType) throws {
        guard !["id", "meta", "schemas"].contains(path.name) else { return }
        throw SCIMRefusal(.invalidPath, "a \(type.rawValue) has no attribute '\(path.name)'")
    }
}
