// SPDX-License-Identifier: Apache-2.0

package import ClusterSecurity
package import Text

extension WebhookScheme: Choice {}

/// An application that can only write one topic.
package struct NewSender: APIBody {
    package var name, topic: String
    package var environment: String?
    /// Absent: its key is only a password.
    package var signature: WebhookScheme?

    package init(name: String, topic: String, environment: String?, signature: WebhookScheme?) {
        self.name = name
        self.topic = topic
        self.environment = environment
        self.signature = signature
    }

    package static let example = NewSender(
        name: "stripe", topic: "payments.orders", environment: "production", signature: .stripe)
    package static let rules: [String: JSONValue] = ["name": .name]
}

/// The secret with which a service signs its webhooks. No answer has it.
package struct SenderSecret: APIBody {
    package var secret: String
    /// Whether the present key keeps working beside it.
    package var keep: Bool?

    package init(secret: String, keep: Bool?) {
        self.secret = secret
        self.keep = keep
    }

    package static let example = SenderSecret(secret: "the-secret-that-the-service-shows", keep: false)
}
