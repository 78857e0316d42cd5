// SPDX-License-Identifier: Apache-2.0

package import Tenancy
package import Text

extension Webhook.Format: Choice {}

private let urlRule: JSONValue = ["pattern": "^https?://", "maxLength": 1_000]

package struct NewWebhook: APIBody {
    package var url: String
    /// Absent: `slack` or `teams` for their own addresses, and `standard` for all others.
    package var format: Webhook.Format?
    /// Absent: one that the portal makes up.
    package var name: String?
    /// Types such as `budget.exceeded`, categories such as `budget`, or `all`. Absent: `all`.
    package var notices: [String]?

    package init(url: String, format: Webhook.Format? = nil, name: String? = nil, notices: [String]? = nil) {
        (self.url, self.format, self.name, self.notices) = (url, format, name, notices)
    }

    package static let example = NewWebhook(
        url: "https://example.com/hooks", format: .standard, name: "on-call", notices: ["alert", "group.stalled"])
    package static let rules: [String: JSONValue] = ["url": urlRule, "name": .name]
}

/// What is absent stays as it is.
package struct WebhookEdit: APIBody {
    package var url: String?
    package var format: Webhook.Format?
    package var notices: [String]?

    package init(url: String? = nil, format: Webhook.Format? = nil, notices: [String]? = nil) {
        (self.url, self.format, self.notices) = (url, format, notices)
    }

    package static let example = WebhookEdit(url: "https://example.com/hooks", format: .standard, notices: ["alert"])
    package static let rules: [String: JSONValue] = ["url": urlRule]
}

package struct WebhookView: APIBody {
    package var id, name: String
    /// It may contain a token, so only the tenant's administrators get it, and `last`.
    package var url: String?
    package var format: Webhook.Format
    package var notices: [String]
    package var last: DeliveryResult?

    package static let example = WebhookView(
        id: "fJ2bx7Kq", name: "on-call", url: "https://example.com/hooks", format: .standard, notices: ["alert"],
        last: .example)
    package static let schemaName = "Webhook"
}

extension WebhookView {
    package init(_ webhook: Webhook, showsURL: Bool) {
        self.init(
            id: webhook.id, name: webhook.name, url: showsURL ? webhook.url : nil, format: webhook.format ?? .standard,
            notices: webhook.notices,
            last: showsURL ? DeliveryResult(trouble: webhook.trouble, at: webhook.attemptedAt) : nil)
    }
}

/// Only this response contains the secret that signs the messages.
package struct CreatedWebhook: APIBody {
    package var id, name, url, secret: String
    /// Why nothing will be delivered, if the portal knows that already.
    package var trouble: String?

    package static let example = CreatedWebhook(
        id: "fJ2bx7Kq", name: "on-call", url: "https://example.com/hooks", secret: "x7Kq…",
        trouble: "the host has a private address")
}

extension CreatedWebhook {
    package init(_ webhook: Webhook) {
        self.init(
            id: webhook.id, name: webhook.name, url: webhook.url, secret: webhook.secret, trouble: webhook.trouble)
    }
}

extension Webhook {
    /// Reads a choice of notices as people type it.
    package static func notices(in text: String) -> [String] {
        text.lowercased().split { $0 == "," || $0.isWhitespace }.map(String.init).filter { $0 != "none" }
    }

    package static func text(of notices: [String]) -> String {
        notices.isEmpty ? "none" : notices.joined(separator: ", ")
    }
}
