// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// A notice that waits to be sent to a webhook.
public struct WebhookMessage: Delivery {
    public static let kind = "message"

    public struct Content: Codable, Hashable, Sendable {
        /// The tenant that is told.
        public var tenant: String
        public var text: String
        public var path: String
        /// Nil in rows of an earlier release.
        public var about: String?
    }

    /// Sent as `webhook-id`, by which a receiver recognizes a repeated delivery.
    public var id: String
    public var webhook: String
    public var event: NoticeType
    /// The id of the request that it is about; empty if there is none.
    public var request: String
    /// Nil in an earlier release's message about a request.
    public var notice: Content?
    public var createdAt: Timestamp
    public var attemptCount = 0
    public var nextAttemptAt: Timestamp

    public var receiver: String { webhook }

    public func pausedUntil(in rows: some Rows) throws -> Timestamp? {
        try rows.find(Webhook.self, webhook)?.pausedUntil
    }

    public init(_ notice: Notice, to webhook: Webhook, at now: Timestamp) {
        id = "\(notice.deliveryID)-\(webhook.id)"
        (self.webhook, event, request) = (webhook.id, notice.type, notice.request ?? "")
        self.notice = Content(tenant: webhook.tenant, text: notice.text, path: notice.path, about: notice.about)
        (createdAt, nextAttemptAt) = (now, now)
    }
}

extension Deliveries {
    /// The webhook that a notice names, if its tenant has it.
    func destination(of notice: Notice) throws -> Webhook? {
        guard let name = notice.webhook, let tenant = notice.audience.tenant else { return nil }
        return try webhook(named: name, of: tenant)
    }
}

extension Deliveries<Draft> {
    mutating func queueWebhookMessages(for notice: Notice) throws {
        guard let tenant = notice.audience.tenant else { return }
        let webhooks =
            try destination(of: notice).map { [$0] }
            ?? all(Webhook.self, where: "tenant", is: tenant).filter { $0.takes(notice.type) }
        for webhook in webhooks {
            if let trouble = try enqueue(WebhookMessage(notice, to: webhook, at: now), by: "webhook") {
                try noteAttempt(atWebhook: webhook.id, Webhook.Failure(trouble))
            }
        }
    }
}
