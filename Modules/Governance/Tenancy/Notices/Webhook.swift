// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// A URL to which a tenant's notices are sent.
public struct Webhook: Row {
    public static let kind = "webhook"

    /// The form of the body.
    public enum Format: String, Codable, CaseIterable, Sendable {
        /// Myelin's own JSON, for programs.
        case standard
        case slack, teams

        /// The format that a host is known to take.
        public init(host: String) {
            let host = host.lowercased()
            let isOfTeams = [".webhook.office.com", ".api.powerplatform.com"].contains(where: host.hasSuffix)
            self = host == "hooks.slack.com" ? .slack : isOfTeams ? .teams : .standard
        }
    }

    /// Why an attempt has failed.
    public struct Failure: Sendable {
        public let reason: String
        /// Nil if the receiver has not answered.
        public let status: Int?
        public let pausedUntil: Timestamp?

        public init(_ reason: String, status: Int? = nil, pausedUntil: Timestamp? = nil) {
            (self.reason, self.status, self.pausedUntil) = (reason, status, pausedUntil)
        }
    }

    public var id: String
    public var tenant: String
    public var url: String
    /// The key that signs its messages. It only proves that they come from the portal, and is never shown again.
    public var secret: String
    /// Nil in rows of an earlier release, which means `standard`.
    public var format: Format?
    /// Why the last delivery failed; nil if it succeeded.
    public var trouble: String?
    /// When the last delivery ended.
    public var attemptedAt: Timestamp?
    /// The end of the last pause that the receiver has asked for with `Retry-After`.
    public var pausedUntil: Timestamp?
    public var createdBy: String
    public var createdAt: Timestamp
}

extension Deliveries<Draft> {
    /// - Parameters:
    ///   - id: A unique id for the new webhook.
    ///   - secret: The key that signs its messages.
    public mutating func addWebhook(
        id: String, url: String, secret: String, format: Webhook.Format = .standard, of tenant: String,
        by account: Account
    ) throws -> Webhook {
        try draft.tenant(tenant, for: account, as: .admin)
        let url = try draft.text(url, "url", countMax: 1_000, example: "https://example.com/hooks")
        guard ["https://", "http://"].contains(where: url.lowercased().hasPrefix) else {
            throw TenancyRefusal.invalid(
                field: "url", "has to begin with https:// or http://", validValue: "https://example.com/hooks")
        }
        guard try all(Webhook.self, where: "tenant", is: tenant).count < 10 else {
            throw TenancyRefusal.conflict(.limitReached, "tenant '\(tenant)' has 10 webhooks: remove one before")
        }
        let webhook = Webhook(
            id: id, tenant: tenant, url: url, secret: secret, format: format, createdBy: account.email, createdAt: now)
        put(webhook)
        return webhook
    }

    public mutating func removeWebhook(_ id: String, by account: Account) throws {
        delete(try webhook(id, for: account))
    }

    /// Records how a delivery to a webhook has ended.
    ///
    /// - Parameter failure: Nil if it succeeded.
    public mutating func noteAttempt(atWebhook id: String, _ failure: Webhook.Failure?) throws {
        guard var webhook = try find(Webhook.self, id) else { return }
        (webhook.trouble, webhook.attemptedAt) = (failure?.reason, now)
        webhook.pausedUntil = failure?.pausedUntil ?? webhook.pausedUntil
        put(webhook)
    }
}

extension Deliveries {
    /// For the administrators of the webhook's tenant.
    public func webhook(_ id: String, for account: Account) throws -> Webhook {
        guard let webhook = try find(Webhook.self, id), try rows.role(of: account, in: webhook.tenant) != nil else {
            throw TenancyRefusal.notFound("webhook", name: id)
        }
        try rows.tenant(webhook.tenant, for: account, as: .admin)
        return webhook
    }
}
