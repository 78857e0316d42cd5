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

    /// An operation, or why a part of a request cannot be read.
    typealias Reading = Result<PatchOperation, any Error>

    /// The operations that give an empty resource the attributes of a POST or PUT.
    package static func all(setting resource: JSONValue) throws -> [PatchOperation] {
        try readings(setting: resource).map { try $0.get() }
    }

    /// The operations of a PATCH (RFC 7644).
    package static func all(inPatch message: JSONValue) throws -> [PatchOperation] {
        try readings(inPatch: message).map { try $0.get() }
    }

    static func readings(setting resource: JSONValue) -> [Reading] {
        attempt { try operations(.replace, of: resource) }.filter { (try? $0.get())?.value != .null }
    }

    static func readings(inPatch message: JSONValue) -> [Reading] {
        attempt {
            guard case .array(let elements)? = try SCIMValue(message).attribute("operations"), !elements.isEmpty else {
                throw SCIMRefusal(.invalidSyntax, "'Operations' has to be a list of at least one operation")
            }
            return elements.flatMap { element in attempt { try operations(in: element) } }
        }
    }

    /// Keeps a fault in one part of a request from hiding the others.
    private static func attempt(_ read: () throws -> [Reading]) -> [Reading] {
        do { return try read() } catch { return [.failure(error)] }
    }

    private static func operations(in element: JSONValue) throws -> [Reading] {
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
            return try operations(verb, at: path, value)
        }
        guard verb != .remove, let value else { throw SCIMRefusal(.noTarget, "'remove' needs a 'path'") }
        return try operations(verb, of: value)
    }

    private static func operations(_ verb: Verb, of object: JSONValue) throws -> [Reading] {
        try SCIMValue(object).attributes(of: "a 'value' without a 'path'").flatMap { member in
            attempt { try operations(verb, at: member.name, member.value) }
        }
    }

    /// There are none for an attribute that the portal does not keep.
    private static func operations(_ verb: Verb, at path: String, _ value: JSONValue?) throws -> [Reading] {
        // Some clients nest the core attributes under their schema, like those of an extension.
        if verb != .remove, let value,
            ResourceType.allCases.contains(where: { $0.schema.lowercased() == path.lowercased() })
        {
            return try operations(verb, of: value)
        }
        return try AttributePath(target: path).map { [.success(PatchOperation(verb: verb, path: $0, value: value))] }
            ?? []
    }

    /// The new value of a single-valued attribute.
    func text(of name: String) throws -> String? {
        try requirePlainPath()
        return try SCIMValue(newValue).text(of: name)
    }

    /// Nil for a removal.
    func truth(of name: String) throws -> Bool? {
        try requirePlainPath()
        return verb == .remove ? nil : try SCIMValue(newValue).truth(of: name)
    }

    func requiredText(of name: String) throws -> String {
        guard let text = try text(of: name), !text.trimmingSpaces.isEmpty else {
            throw SCIMRefusal(verb == .remove ? .mutability : .invalidValue, "'\(name)' is required")
        }
        return text
    }

    private func requirePlainPath() throws {
        guard path.isPlain else { throw SCIMRefusal(.invalidPath, "'\(path.name)' has a single, simple value") }
    }
}
