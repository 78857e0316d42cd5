// SPDX-License-Identifier: Apache-2.0

/// The body of an error response (RFC 9457).
package struct ProblemDetails: APIBody {
    /// The `ProblemCode`, as a URI.
    package var type: String
    package var title: String
    package var status: Int
    /// A sentence for people.
    package var detail: String
    /// The invalid member or parameter of the request.
    package var field: String?
    /// The broken rule, worded to follow the field's name: "has to be from 1 to 10000".
    package var rule: String?
    /// A value that would be accepted.
    package var validValue: String?
    /// The id of the request that waits for a second person, in place of the change.
    package var request: String?
    /// The product whose readers get notice first, and the id of the change that is proposed for it.
    package var product, change: String?
    /// The kind of thing that is missing or exists already, such as `tenant`.
    package var resource: String?
    /// The topic that is too long for a query, unless it gets a table.
    package var topic: String?

    package var code: ProblemCode { ProblemCode(type: type, status: status) }

    package init(
        _ code: ProblemCode, title: String, status: Int, detail: String, field: String? = nil,
        rule: String? = nil, validValue: String? = nil, request: String? = nil, product: String? = nil,
        change: String? = nil, resource: String? = nil, topic: String? = nil
    ) {
        type = code.type
        self.title = title
        self.status = status
        self.detail = detail
        self.field = field
        self.rule = rule
        self.validValue = validValue
        self.request = request
        self.product = product
        self.change = change
        self.resource = resource
        self.topic = topic
    }

    package static let example = ProblemDetails(
        .invalidValue, title: "Unprocessable Content", status: 422, detail: "'partitions' has to be from 1 to 10000",
        field: "partitions", rule: "has to be from 1 to 10000", validValue: "6", request: "fJ2bx7Kq",
        product: "payments.sales", change: "Qm4Tz8Lw", resource: "topic", topic: "payments.orders")
    package static let schemaName = "Problem"
}
