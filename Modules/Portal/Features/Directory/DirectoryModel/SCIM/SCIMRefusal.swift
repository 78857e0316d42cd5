// SPDX-License-Identifier: Apache-2.0

package import Text

/// An error response (RFC 7644).
package struct SCIMRefusal: Error, Hashable, Sendable {
    /// The `scimType`.
    package enum Kind: String, Sendable {
        case invalidFilter, invalidPath, invalidSyntax, invalidValue, mutability, noTarget, tooMany, uniqueness
    }

    package let status: Int
    package let kind: Kind?
    package var detail: String

    package init(_ kind: Kind, _ detail: String) {
        (status, self.kind, self.detail) = (kind == .uniqueness ? 409 : 400, kind, detail)
    }

    package init(status: Int, _ detail: String) { (self.status, kind, self.detail) = (status, nil, detail) }

    package var json: JSONValue {
        JSONValue(omittingEmpty: [
            "schemas": ["urn:ietf:params:scim:api:messages:2.0:Error"], "status": .string("\(status)"),
            "scimType": kind.map { .string($0.rawValue) }, "detail": .string(detail),
        ])
    }
}
