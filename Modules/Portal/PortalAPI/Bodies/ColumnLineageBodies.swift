// SPDX-License-Identifier: Apache-2.0

/// Says that a derived topic reads one field of another topic.
package struct ColumnEdge: APIBody {
    package var topic, field, derivedTopic: String
    /// The column that is made from the field; absent if only a condition uses it.
    package var column: String?
    /// Whether the column has the field's value unchanged.
    package var isCopy: Bool

    package init(topic: String, field: String, derivedTopic: String, column: String?, isCopy: Bool) {
        self.topic = topic
        self.field = field
        self.derivedTopic = derivedTopic
        self.column = column
        self.isCopy = isCopy
    }

    package static let example = ColumnEdge(
        topic: "payments.orders", field: "cents", derivedTopic: "reports.large-orders", column: "euros", isCopy: false)
}

/// A derived topic that a proposed schema would break.
package struct BrokenQuery: APIBody {
    package var topic, tenant, contact: String
    package var reasons: [String]

    package init(topic: String, tenant: String, contact: String, reasons: [String]) {
        self.topic = topic
        self.tenant = tenant
        self.contact = contact
        self.reasons = reasons
    }

    package var summary: String { "the derived topic \(topic): \(reasons.joined(separator: ", "))" }

    package static let example = BrokenQuery(
        topic: "reports.large-orders", tenant: "reports", contact: "#reports", reasons: ["cents is removed"])
}
