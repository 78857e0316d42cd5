// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// A URL at which a tenant is notified of events.
public struct Webhook: Row {
    public static let kind = "webhook"

    public enum Event: String, Codable, CaseIterable, Sendable {
        /// A request waits for the tenant's decision.
        case requestOpened = "request.opened"
        /// A request of the tenant was decided on, or ended.
        case requestSettled = "request.settled"
        /// The tenant's cost of the month has passed its budget's warning threshold, or the budget itself.
        case budgetWarning = "budget.warning"
        case budgetExceeded = "budget.exceeded"
        /// A topic has used up the error budget of one of its objectives.
        case objectiveMissed = "objective.missed"
        /// An idle topic of the tenant has reached another step towards its deletion, or was brought back.
        case retirementChanged = "retirement.changed"
    }

    public var id: String
    public var tenant: String
    public var url: String
    /// The key that signs its messages. It only proves that they come from the portal, and is never shown again.
    public var secret: String
    /// Why the last delivery failed; nil if it succeeded.
    public var trouble: String?
    public var createdBy: String
    public var createdAt: Timestamp
}

/// The content of a message that is not about a request.
public struct Notice: Codable, Hashable, Sendable {
    public var tenant: String
    /// What happened, as a sentence for people.
    public var text: String
    /// The portal's page about it, such as `/topics/payments.orders`.
    public var path: String

    public init(to tenant: String, _ text: String, path: String) {
        self.tenant = tenant
        self.text = text
        self.path = path
    }
}

/// A pending webhook message. Any portal may send it, until it is delivered or the attempts run out.
public struct WebhookMessage: Row {
    public static let kind = "message"
    /// The delay between attempts doubles from 15 s, so the last attempt is about an hour after the first.
    public static let attemptCountMax = 9
    private static let firstPauseMilliseconds: Int64 = 15_000

    public var id: String
    public var webhook: String
    public var event: Webhook.Event
    /// Empty if the message has a notice instead.
    public var request: String
    public var notice: Notice?
    public var createdAt: Timestamp
    public var attemptCount = 0
    /// Moved forward when an attempt begins, so that no other portal starts one at the same time.
    public var nextAttemptAt: Timestamp

    fileprivate mutating func begin(at now: Timestamp) {
        nextAttemptAt = now.advanced(byMilliseconds: Self.firstPauseMilliseconds << Int64(attemptCount))
        attemptCount += 1
    }
}

extension Draft {
    /// Queues a message about a request for each of the tenant's webhooks.
    mutating func tell(_ tenant: String, _ event: Webhook.Event, about request: ApprovalRequest) throws {
        for webhook in try all(Webhook.self, where: "tenant", is: tenant) {
            let id = "\(request.id)-\(request.state.rawValue)-\(webhook.id)"
            put(
                WebhookMessage(
                    id: id, webhook: webhook.id, event: event, request: request.id, createdAt: now, nextAttemptAt: now))
        }
    }

    /// Queues a notice for each of its tenant's webhooks.
    ///
    /// - Parameter id: Identifies the occurrence, so that receivers can recognize a repeated delivery.
    public mutating func send(_ notice: Notice, as event: Webhook.Event, id: String) throws {
        for webhook in try all(Webhook.self, where: "tenant", is: notice.tenant) {
            put(
                WebhookMessage(
                    id: "\(id)-\(webhook.id)", webhook: webhook.id, event: event, request: "", notice: notice,
                    createdAt: now, nextAttemptAt: now))
        }
    }

    /// Claims a message for the caller to send. No other portal sends it until the next attempt is due.
    ///
    /// - Returns: The webhook, and the request if the message has one; nil if the message is not due, is gone, or
    ///   was given up.
    public mutating func claim(_ id: String) throws -> (Webhook, ApprovalRequest?)? {
        guard var message = try find(WebhookMessage.self, id), message.nextAttemptAt <= now else { return nil }
        let request = try find(ApprovalRequest.self, message.request)
        guard message.attemptCount < WebhookMessage.attemptCountMax,
            let webhook = try find(Webhook.self, message.webhook), request != nil || message.notice != nil
        else {
            delete(message)
            return nil
        }
        message.begin(at: now)
        put(message)
        return (webhook, request)
    }

    /// Records the result of a delivery. A failed message stays queued for a retry.
    public mutating func noteDelivery(of message: String, to webhook: String, trouble: String?) throws {
        if trouble == nil, let message = try find(WebhookMessage.self, message) { delete(message) }
        guard var webhook = try find(Webhook.self, webhook), webhook.trouble != trouble else { return }
        webhook.trouble = trouble
        put(webhook)
    }

    /// - Parameters:
    ///   - id: A unique id for the new webhook.
    ///   - secret: The key that signs its messages.
    public mutating func addWebhook(
        id: String, url: String, secret: String, of tenant: String, by account: Account
    ) throws -> Webhook {
        try self.tenant(tenant, for: account, as: .admin)
        let url = try text(url, "url", countMax: 1_000, example: "https://example.com/hooks")
        guard url.hasPrefix("https://") || url.hasPrefix("http://") else {
            throw TenancyRefusal.invalid(
                field: "url", "has to begin with https://", validValue: "https://example.com/hooks")
        }
        guard try all(Webhook.self, where: "tenant", is: tenant).count < 10 else {
            throw TenancyRefusal.conflict("tenant '\(tenant)' has 10 webhooks: remove one before")
        }
        let webhook = Webhook(
            id: id, tenant: tenant, url: url, secret: secret, createdBy: account.email, createdAt: now)
        put(webhook)
        return webhook
    }

    public mutating func removeWebhook(_ id: String, by account: Account) throws {
        guard let webhook = try find(Webhook.self, id), try role(of: account, in: webhook.tenant) != nil else {
            throw TenancyRefusal.notFound("webhook", name: id)
        }
        try tenant(webhook.tenant, for: account, as: .admin)
        delete(webhook)
    }
}
