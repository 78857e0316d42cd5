// SPDX-License-Identifier: Apache-2.0

package import Tenancy
package import Text

extension Webhook.Format: Choice {}

package struct NewWebhook: APIBody {
    package var url: String
    /// Absent: `slack` or `teams` for their own addresses, and `standard` for all others.
    package var format: Webhook.Format?

    package init(url: String, format: Webhook.Format? = nil) { (self.url, self.format) = (url, format) }

    package static let example = NewWebhook(url: "https://example.com/hooks", format: .standard)
    package static let rules: [String: JSONValue] = ["url": ["pattern": "^https?://", "maxLength": 1_000]]
}

package struct WebhookView: APIBody {
    package var id, url: String
    package var format: Webhook.Format
    package var last: DeliveryResult?

    package static let example = WebhookView(
        id: "fJ2bx7Kq", url: "https://example.com/hooks", format: .standard, last: .example)
    package static let schemaName = "Webhook"
}

extension WebhookView {
    package init(_ webhook: Webhook) {
        self.init(
            id: webhook.id, url: webhook.url, format: webhook.format ?? .standard,
            last: DeliveryResult(trouble: webhook.trouble, at: webhook.attemptedAt))
    }
}

/// Only this response contains the secret that signs the messages.
package struct CreatedWebhook: APIBody {
    package var id, url, secret: String
    /// Why nothing will be delivered, if the portal knows that already.
    package var trouble: String?

    package init(id: String, url: String, secret: String, trouble: String?) {
        (self.id, self.url, self.secret, self.trouble) = (id, url, secret, trouble)
    }

    package static let example = CreatedWebhook(
        id: "fJ2bx7Kq", url: "https://example.com/hooks", secret: "x7Kq…", trouble: "the host has a private address")
}
