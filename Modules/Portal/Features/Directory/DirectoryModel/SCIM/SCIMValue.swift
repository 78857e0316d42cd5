// SPDX-License-Identifier: Apache-2.0

package import Text

/// Reads a value of a request. The names of attributes are not case-sensitive (RFC 7643).
package struct SCIMValue {
    /// Bounds a user's row. No name or address is longer.
    private static let textByteCountMax = 1_024

    private let json: JSONValue

    init(_ json: JSONValue) { self.json = json }

    /// The object in the body of a request.
    package static func body(_ bytes: [UInt8]) throws -> JSONValue {
        let body: JSONValue
        do {
            body = try JSONValue(
                parsing: bytes.dropFirst(bytes.starts(with: [0xEF, 0xBB, 0xBF]) ? 3 : 0), depthMax: 32)
        } catch {
            throw SCIMRefusal(.invalidSyntax, "the body is not valid JSON: \(error)")
        }
        guard case .object = body else { throw SCIMRefusal(.invalidSyntax, "the body has to be a JSON object") }
        return body
    }

    /// - Parameter name: In lower case.
    func attribute(_ name: String) throws -> JSONValue? {
        let found = try attributes(of: "what has '\(name)'").filter { $0.name.lowercased() == name }
        guard found.count <= 1 else { throw SCIMRefusal(.invalidSyntax, "'\(name)' is given twice") }
        return found.first?.value
    }

    func attributes(of what: String) throws -> [JSONMember] {
        guard case .object(let members) = json else {
            throw SCIMRefusal(.invalidValue, "\(what) has to be an object, not \(json.excerpt)")
        }
        return members
    }

    /// The values of a multi-valued attribute, for which some clients send a single value.
    var elements: [JSONValue] {
        if case .array(let elements) = json { elements } else { json == .null ? [] : [json] }
    }

    /// Nil for null and for an empty text.
    func text(of name: String) throws -> String? {
        if json == .null { return nil }
        guard let text = json.stringValue, text.utf8.count <= Self.textByteCountMax else {
            throw SCIMRefusal(
                .invalidValue,
                "'\(name)' has to be a text of at most \(Self.textByteCountMax) bytes, not \(json.excerpt)")
        }
        return text.isEmpty ? nil : text
    }

    /// Entra ID sends `"True"` and `"False"`.
    func truth(of name: String) throws -> Bool {
        if case .boolean(let truth) = json { return truth }
        guard let truth = json.stringValue.flatMap({ Bool($0.trimmingSpaces.lowercased()) }) else {
            throw SCIMRefusal(.invalidValue, "'\(name)' has to be true or false, not \(json.excerpt)")
        }
        return truth
    }
}
