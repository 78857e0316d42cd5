// SPDX-License-Identifier: Apache-2.0

package import Text

package struct NewWebhook: APIBody {
    package var url: String

    package init(url: String) {
        self.url = url
    }

    package static let example = NewWebhook(url: "https://example.com/hooks")
    package static let rules: [String: JSONValue] = ["url": ["pattern": "^https?://", "maxLength": 1_000]]
}

package struct WebhookView: APIBody {
    package var id, url: String

    package init(id: String, url: String) {
        self.id = id
        self.url = url
    }

    package static let example = WebhookView(id: "fJ2bx7Kq", url: "https://example.com/hooks")
    package static let schemaName = "Webhook"
}

/// Only this response contains the secret that signs the messages.
package struct CreatedWebhook: APIBody {
    package var id, url, secret: String

    package init(id: String, url: String, secret: String) {
        self.id = id
        self.url = url
        self.secret = secret
    }

    package static let example = CreatedWebhook(id: "fJ2bx7Kq", url: "https://example.com/hooks", secret: "x7Kq…")
}
