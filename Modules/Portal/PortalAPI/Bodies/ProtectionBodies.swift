// SPDX-License-Identifier: Apache-2.0

package import Tenancy

/// The protection that a change takes away from a topic.
package struct WeakeningView: APIBody {
    package struct Difference: Codable, Sendable {
        package var field: String
        /// Empty where there is no value.
        package var from, to: String
    }

    /// What the topic loses, as sentences.
    package var losses: [String]
    /// All that the change does.
    package var differences: [Difference]

    package static let example = WeakeningView(
        losses: ["Pages and masked grants show email."],
        differences: [Difference(field: "maskedFields", from: "email, iban", to: "iban")])
    package static let schemaName = "Weakening"
}

extension WeakeningView {
    package init(_ weakening: Weakening) {
        self.init(
            losses: weakening.losses,
            differences: weakening.differences.map { Difference(field: $0.field, from: $0.from, to: $0.to) })
    }
}
