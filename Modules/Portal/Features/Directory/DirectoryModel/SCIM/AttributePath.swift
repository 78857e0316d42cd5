// SPDX-License-Identifier: Apache-2.0

internal import Text

/// The target of an operation or a comparison, as in `emails[type eq "work"].value` (RFC 7644).
///
/// Its names are in lower case.
package struct AttributePath: Hashable, Sendable {
    /// Stands for all attributes of the enterprise extension.
    static let enterprise = "urn:ietf:params:scim:schemas:extension:enterprise:2.0:user"

    var name: String
    /// Selects the values of a multi-valued attribute that meet all of these.
    var filter: [Comparison] = []
    var subAttribute: String?

    var isPlain: Bool { filter.isEmpty && subAttribute == nil }
}

extension AttributePath {
    package init(parsing text: String) throws {
        var scanner = FilterScanner(text, refusingWith: .invalidPath)
        self = try scanner.path(isNested: false)
        try scanner.finish()
    }

    /// The target of an operation; nil if the portal does not keep that attribute.
    init?(target text: String) throws {
        var scanner = FilterScanner(text, refusingWith: .invalidPath)
        guard !Self.keptAttributes.contains(scanner.leadingName()) else {
            try self.init(parsing: text)
            return
        }
        // A path such as `/active` is no other attribute, but a form that the portal does not understand.
        let words = text.lowercased().prefix { $0 != "[" }.split {
            !$0.isLetter && !$0.isNumber && $0 != "_" && $0 != "-"
        }
        guard words.contains("extension") || words.last != "active" && words.last != "members" else {
            throw SCIMRefusal(.invalidPath, "\(JSONValue.string(text).excerpt) is not the path of an attribute")
        }
        return nil
    }

    private static let keptAttributes: Set = [
        "active", "displayname", "emails", "externalid", "members", "name", "username",
    ]
}

/// `path eq value`, the only operator that Entra ID and Okta send (RFC 7644).
package struct Comparison: Hashable, Sendable {
    var path: AttributePath
    var value: String

    /// Reads comparisons with `and` between them.
    package static func all(in filter: String) throws -> [Comparison] {
        var scanner = FilterScanner(filter, refusingWith: .invalidFilter)
        let comparisons = try scanner.comparisons(isNested: false)
        try scanner.finish()
        return comparisons
    }
}

private struct FilterScanner {
    private let text: String
    private let kind: SCIMRefusal.Kind
    private var rest: ArraySlice<UInt8>

    init(_ text: String, refusingWith kind: SCIMRefusal.Kind) {
        (self.text, self.kind, rest) = (text, kind, ArraySlice(text.utf8))
    }

    mutating func finish() throws {
        skipSpaces()
        guard rest.isEmpty else { throw refusal(expected: kind == .invalidFilter ? "'and' or the end" : "the end") }
    }

    mutating func comparisons(isNested: Bool) throws -> [Comparison] {
        var found: [Comparison] = []
        repeat {
            let path = try path(isNested: isNested)
            skipSpaces()
            if !path.filter.isEmpty, path.subAttribute == nil {
                // `members[value eq "1"]` is `members.value eq "1"`.
                found += path.filter.map {
                    Comparison(path: AttributePath(name: path.name, subAttribute: $0.path.name), value: $0.value)
                }
            } else {
                guard skip("eq ") else { throw refusal(expected: "'eq', which is the only operator here,") }
                found.append(Comparison(path: path, value: try value()))
            }
            skipSpaces()
        } while skip("and ")
        return found
    }

    /// The name with which a path begins, which may be empty.
    mutating func leadingName() -> String {
        skipCoreSchema()
        return take(while: Self.isOfName).lowercased()
    }

    mutating func path(isNested: Bool) throws -> AttributePath {
        skipCoreSchema()
        let isExtension = skip(AttributePath.enterprise)
        if isExtension, !skip(":") { return AttributePath(name: AttributePath.enterprise) }
        var path = AttributePath(name: try name())
        if isExtension { path.name = AttributePath.enterprise }
        guard !isNested else { return path }
        if skip("[") {
            path.filter = try comparisons(isNested: true)
            guard skip("]") else { throw refusal(expected: "'and' or ']'") }
        }
        if skip(".") { path.subAttribute = try name() }
        return path
    }

    private mutating func skipCoreSchema() {
        skipSpaces()
        _ = ResourceType.allCases.contains { skip($0.schema.lowercased() + ":") }
    }

    private static func isOfName(_ character: Character) -> Bool {
        character.isASCII && (character.isLetter || character.isNumber) || "$-_".contains(character)
    }

    private mutating func name() throws -> String {
        let name = take(while: Self.isOfName)
        guard !name.isEmpty else { throw refusal(expected: "the name of an attribute") }
        guard name.lowercased() != "urn" else {
            throw SCIMRefusal(kind, "\(JSONValue.string(text).excerpt) is of a schema that is not supported")
        }
        return name.lowercased()
    }

    /// A JSON string, or a word such as `true`.
    private mutating func value() throws -> String {
        skipSpaces()
        guard skip("\"") else {
            let word = take { $0 != " " && $0 != "]" }
            guard !word.isEmpty else { throw refusal(expected: "a value") }
            return word
        }
        var isEscaped = false
        let content = take { character in
            defer { isEscaped = !isEscaped && character == "\\" }
            return isEscaped || character != "\""
        }
        guard skip("\""), let value = try? JSONValue(parsing: "\"\(content)\"").stringValue else {
            throw refusal(expected: "the end of a valid JSON string")
        }
        return value
    }

    private mutating func take(while isTaken: (Character) -> Bool) -> String {
        let taken = rest.prefix { isTaken(Character(Unicode.Scalar($0))) }
        rest = rest.dropFirst(taken.count)
        return String(decoding: taken, as: UTF8.self)
    }

    /// - Parameter word: In lower case. It is found in any case.
    private mutating func skip(_ word: String) -> Bool {
        let isNext = String(decoding: rest.prefix(word.utf8.count), as: UTF8.self).lowercased() == word
        if isNext { rest = rest.dropFirst(word.utf8.count) }
        return isNext
    }

    private mutating func skipSpaces() { rest = rest.drop { $0 == UInt8(ascii: " ") } }

    private func refusal(expected: String) -> SCIMRefusal {
        SCIMRefusal(
            kind, "expected \(expected) at position \(rest.startIndex + 1) of \(JSONValue.string(text).excerpt)")
    }
}
