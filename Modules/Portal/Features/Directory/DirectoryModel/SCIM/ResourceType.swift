// SPDX-License-Identifier: Apache-2.0

internal import Primitives
package import Text

/// The two kinds of resources, and the documents that describe them (RFC 7643).
///
/// `base` is the address of `/scim/v2` wherever it is a parameter.
package enum ResourceType: String, CaseIterable, Sendable {
    case user = "User"
    case group = "Group"

    /// The most resources in one page of a list.
    package static let resultCountMax = 500
    private static let core = "urn:ietf:params:scim:schemas:core:2.0:"

    var schema: String { Self.core + rawValue }
    package var endpoint: String { rawValue + "s" }

    package func location(of id: String, at base: String) -> String { "\(base)/\(endpoint)/\(id)" }

    func resource(id: String, _ attributes: JSONValue, created: Timestamp, modified: Timestamp, at base: String)
        -> JSONValue
    {
        let meta: JSONValue = [
            "resourceType": .string(rawValue), "created": .string(TimeText.format(created)),
            "lastModified": .string(TimeText.format(modified)), "location": .string(location(of: id, at: base)),
        ]
        let head: JSONValue = ["schemas": [.string(schema)], "id": .string(id)]
        return head.adding(attributes).adding(["meta": meta])
    }

    /// - Parameter startIndex: That of the first of `resources`, counted from 1.
    package static func list(_ resources: [JSONValue], startIndex: Int = 1, totalCount: Int) -> JSONValue {
        [
            "schemas": ["urn:ietf:params:scim:api:messages:2.0:ListResponse"], "totalResults": JSONValue(totalCount),
            "startIndex": JSONValue(startIndex), "itemsPerPage": JSONValue(resources.count),
            "Resources": .array(resources),
        ]
    }

    // MARK: Discovery

    package static func serviceProviderConfig(at base: String) -> JSONValue {
        let token: JSONValue = [
            "type": "oauthbearertoken", "name": "Bearer token", "primary": true,
            "description": "A token from the file that myelin.portal.scim.token.file names.",
        ]
        return document(
            "ServiceProviderConfig", at: "\(base)/ServiceProviderConfig",
            [
                "patch": ["supported": true], "filter": ["supported": true, "maxResults": JSONValue(resultCountMax)],
                "bulk": ["supported": false, "maxOperations": 0, "maxPayloadSize": 0], "sort": ["supported": false],
                "changePassword": ["supported": false], "etag": ["supported": false], "authenticationSchemes": [token],
            ])
    }

    package func typeDocument(at base: String) -> JSONValue {
        Self.document(
            "ResourceType", at: "\(base)/ResourceTypes/\(rawValue)",
            [
                "id": .string(rawValue), "name": .string(rawValue), "endpoint": .string("/\(endpoint)"),
                "schema": .string(schema),
            ])
    }

    package func schemaDocument(at base: String) -> JSONValue {
        Self.document(
            "Schema", at: "\(base)/Schemas/\(schema)",
            ["id": .string(schema), "name": .string(rawValue), "attributes": .array(attributes.map(\.json))])
    }

    private static func document(_ type: String, at location: String, _ content: JSONValue) -> JSONValue {
        let head: JSONValue = ["schemas": [.string(core + type)]]
        return head.adding(content).adding(["meta": ["resourceType": .string(type), "location": .string(location)]])
    }

    private var attributes: [Attribute] {
        switch self {
        case .user:
            let email = [
                Attribute(name: "value", isRequired: true), Attribute(name: "type"), Attribute(name: "display"),
                Attribute(name: "primary", type: "boolean"),
            ]
            return [
                Attribute(name: "userName", isRequired: true, isUnique: true), Attribute(name: "displayName"),
                Attribute(name: "name", type: "complex", parts: UserProfile.nameParts.map { Attribute(name: $0) }),
                Attribute(name: "emails", type: "complex", isRequired: true, isList: true, parts: email),
                Attribute(name: "active", type: "boolean"),
            ]
        case .group:
            let member = [
                Attribute(name: "value", mutability: "immutable"),
                Attribute(name: "$ref", type: "reference", mutability: "immutable"),
            ]
            return [
                Attribute(name: "displayName", isRequired: true, isUnique: true),
                Attribute(name: "members", type: "complex", isList: true, parts: member),
            ]
        }
    }
}

private struct Attribute {
    let name: String
    var type = "string"
    var isRequired = false
    var isUnique = false
    var isList = false
    var mutability = "readWrite"
    var parts: [Attribute] = []

    var json: JSONValue {
        JSONValue(omittingEmpty: [
            "name": .string(name), "type": .string(type), "multiValued": .boolean(isList),
            "required": .boolean(isRequired), "caseExact": false, "mutability": .string(mutability),
            "returned": "default", "uniqueness": isUnique ? "server" : "none",
            "referenceTypes": type == "reference" ? ["User"] : [], "subAttributes": .array(parts.map(\.json)),
        ])
    }
}
