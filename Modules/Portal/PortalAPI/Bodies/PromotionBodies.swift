// SPDX-License-Identifier: Apache-2.0

package import Text

package struct PromotionWish: APIBody {
    /// The environment to promote to; absent: the next one in the portal's list.
    package var to: String?
    /// Why a new topic needs an exception, if it breaks a policy there.
    package var reason: String?

    package init(to: String? = nil, reason: String? = nil) { (self.to, self.reason) = (to, reason) }

    package static let example = PromotionWish(to: "production", reason: "The law demands ten years")
    package static let rules: [String: JSONValue] = ["reason": .text(1_000)]
}

/// What a promotion would do, or has done.
package struct PromotionView: APIBody {
    package struct Change: Codable, Sendable {
        package var field: String
        /// Absent if the target had no value.
        package var from: String?
        package var to: String

        package init(field: String, from: String?, to: String) { (self.field, self.from, self.to) = (field, from, to) }
    }

    /// The topic, and the names of the two environments.
    package var topic, from, to: String
    /// Whether the target lacked the topic.
    package var creates: Bool
    /// Empty if the target has everything already.
    package var changes: [Change]
    package var violations: [ViolationView]
    /// The request for an exception, if nothing was created because a policy stands against it.
    package var request: String?
    /// What masks cannot protect against; absent if the promotion brings none.
    package var maskWarning: String?
    /// What existing producers need; absent unless the request makes the topic replicate through the store.
    package var producerWarning: String?

    package init(
        topic: String, from: String, to: String, creates: Bool, changes: [Change], violations: [ViolationView],
        request: String?, maskWarning: String? = nil, producerWarning: String? = nil
    ) {
        (self.topic, self.from, self.to, self.creates) = (topic, from, to, creates)
        (self.changes, self.violations, self.request) = (changes, violations, request)
        self.maskWarning = maskWarning
        self.producerWarning = producerWarning
    }

    package static let example = PromotionView(
        topic: "payments.orders", from: "staging", to: "production", creates: false,
        changes: [Change(field: "partitions", from: "6", to: "24")], violations: [.example], request: "fJ2bx7Kq",
        maskWarning: MaskWarning.text, producerWarning: ReplicationVia.storeCaution)
    package static let schemaName = "Promotion"
}
