// SPDX-License-Identifier: Apache-2.0

package import Text

/// The attributes that a client wants in a response (RFC 7644).
package struct Projection: Sendable {
    private static let alwaysReturned = ["schemas", "id"]

    private let paths: [AttributePath]
    /// Whether `paths` are the attributes to return, rather than those to leave out.
    package let isInclusive: Bool

    /// - Parameter attributes: Paths with commas between them, as is `excludedAttributes`.
    package init(attributes: String?, excludedAttributes: String?) throws {
        guard attributes == nil || excludedAttributes == nil else {
            throw SCIMRefusal(.invalidValue, "'attributes' and 'excludedAttributes' cannot be combined")
        }
        isInclusive = attributes != nil
        paths = try (attributes ?? excludedAttributes ?? "").split(separator: ",").map {
            try AttributePath(parsing: String($0))
        }
    }

    /// - Parameter name: In lower case.
    package func returns(_ name: String) -> Bool {
        isInclusive ? paths.contains { $0.name == name } : !paths.contains { $0.name == name && $0.subAttribute == nil }
    }

    package func apply(to resource: JSONValue) -> JSONValue {
        guard case .object(let members) = resource else { return resource }
        return .object(
            members.compactMap { member in
                let name = member.name.lowercased()
                if Self.alwaysReturned.contains(name) { return member }
                guard returns(name) else { return nil }
                let parts = paths.filter { $0.name == name }.map(\.subAttribute)
                return parts.isEmpty || parts.contains(nil)
                    ? member : JSONMember(member.name, select(parts, member.value))
            })
    }

    private func select(_ parts: [String?], _ value: JSONValue) -> JSONValue {
        switch value {
        case .array(let elements): .array(elements.map { select(parts, $0) })
        case .object(let members): .object(members.filter { parts.contains($0.name.lowercased()) == isInclusive })
        default: value
        }
    }
}
